# SPDX-License-Identifier: GPL-2.0-or-later
"""The chaos test finds messages that are missing, repeated, replayed or invented."""

import pytest
from chaos import messages, schedule
from chaos.history import PlayedEvent
from harness.notifications import Message

KILL = PlayedEvent(schedule.KILL, "n1", ("n1",), {}, 100, 100)


@pytest.mark.parametrize(
    ("sent", "complaint"),
    [
        ([(10, "new")], ""),
        ([(99, "new"), (130, "new")], ""),
        ([], "no message"),
        ([(10, "new"), (101, "new")], "and again"),
        ([(10, "new"), (11, "old")], "older than the topic"),
        ([(10, "new"), (11, "other")], "the history lacks"),
    ],
)
def test_compare(sent: list[tuple[int, str]], complaint: str) -> None:
    arrived = [Message(t, "n1", "failover", "", f"\nID: {name}\n") for t, name in sent]
    found = messages.compare({"old": "start", "new": "failover"}, {"old"}, arrived, [KILL])
    assert [complaint in text for text in found] == [True] * bool(complaint)
