# SPDX-License-Identifier: GPL-2.0-or-later
"""The pauses and the limit of a wait, on a simulated clock."""

from itertools import count
from types import SimpleNamespace

import pytest
from lab import state


def test_pause_does_not_grow_with_a_condition_that_takes_minutes(monkeypatch):
    pauses, clock = [], count(step=120)
    simulated = SimpleNamespace(monotonic=lambda: next(clock), sleep=pauses.append)
    monkeypatch.setattr(state, "time", simulated)
    state.until(lambda: pauses, 600, "one pause")
    assert pauses == [state.LONGEST_PAUSE_S]


@pytest.mark.parametrize(("load", "waited_s"), [(0.1, 180), (4, 180), (8, 360), (28, 540)])
def test_limit_grows_with_the_load_of_the_host(monkeypatch, load, waited_s):
    pauses = []
    simulated = SimpleNamespace(monotonic=lambda: sum(pauses), sleep=pauses.append)
    host = SimpleNamespace(getloadavg=lambda: (load, load, load), cpu_count=lambda: 2)
    monkeypatch.setattr(state, "time", simulated)
    monkeypatch.setattr(state, "os", host)
    with pytest.raises(state.LabError, match=f"gave up after {waited_s} s waiting for a miracle"):
        state.until(lambda: False, 180, "a miracle", 1)
