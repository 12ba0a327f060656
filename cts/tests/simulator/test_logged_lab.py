# SPDX-License-Identifier: GPL-2.0-or-later
"""What remains of a lab that has failed to start in a test."""

import shutil

import pytest
from harness.agent_runner import BUILD
from harness.clusters import logged_lab
from harness.lab_cli import traces
from harness.lab_names import lab_name
from lab import cluster
from lab.state import LabError


def test_logs_outlive_a_lab_that_fails_to_start(monkeypatch):
    def fail(*_arguments):
        raise LabError("no fencing")

    name = lab_name("unstarted")
    kept = BUILD / "check" / f"{name}-failed"
    shutil.rmtree(kept, ignore_errors=True)
    monkeypatch.setattr(cluster, "wait_fencing", fail)
    with pytest.raises(LabError, match="no fencing") as raised, logged_lab(name):
        pass
    assert traces(name) == []
    assert "S_PENDING" in (kept / "nodes/n1/log/pacemaker/pacemaker.log").read_text()
    assert any(note.startswith("Pacemaker on n2:\n") for note in raised.value.__notes__)
    shutil.rmtree(kept)
