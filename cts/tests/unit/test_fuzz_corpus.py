# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs each libFuzzer target with its committed corpus, so that no earlier finding returns."""

import re
import subprocess

import pytest
from lab.state import REPOSITORY
from tools import fuzz


# Building the targets is slow.
@pytest.mark.long
@pytest.mark.parametrize("target", fuzz.targets())
def test_corpus_has_no_finding(target: str) -> None:
    program = fuzz.PROGRAMS / f"fuzz_{target}"
    assert program.exists(), f"{program} is not there; run: make fuzz-build"
    outcome = fuzz.replay(target)
    assert not outcome.is_finding, fuzz.tell(outcome)


def test_every_corpus_has_a_target() -> None:
    assert sorted(fuzz.corpora()) == fuzz.targets()


def test_fuzz_selects_targets() -> None:
    """A name selects its target, or else those that begin with it."""

    def linked(names: str) -> subprocess.CompletedProcess[str]:
        argv = ["make", "-n", "B=build/none", f"FUZZ={names}", "fuzz-programs"]
        return subprocess.run(argv, cwd=REPOSITORY, capture_output=True, text=True, check=False)

    found = re.findall(r" -o build/none/tests/fuzz_(\w+)", linked("ec2 dns").stdout)
    assert sorted(found) == ["dns_name", "ec2"]
    assert 'FUZZ="dnss": no such target, only address' in linked("ec2 dnss").stderr
