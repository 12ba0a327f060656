# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL on DRBD, set up from its template, on machines. A client writes all the time."""

import pytest
from harness import ready_configurations, replicated_disk, status
from harness.lab_names import lab_name
from harness.machines import SETTLE_S
from harness.replicated_disk import CASES, play
from harness.replicated_postgresql import writing
from harness.workstation import connected

pytestmark = [pytest.mark.long, pytest.mark.machines]


@pytest.fixture(scope="module")
def cluster():
    with replicated_disk.postgresql(lab_name("drbd")) as lab:
        yield lab


@pytest.fixture(scope="module")
def client(cluster, tmp_path_factory):
    with writing(cluster, tmp_path_factory.mktemp("client") / "client.jsonl") as writer:
        yield writer


def test_checks_find_nothing(cluster):
    assert ready_configurations.findings(cluster) == []
    status.wait_for(cluster, "n1", None)


def test_acceptance_test_passes(cluster, tmp_path):
    with connected(cluster, tmp_path) as workstation:
        assert len(workstation.play(["move", "kill", "power-off"], f"--timeout={SETTLE_S}")) == 3


@pytest.mark.parametrize("name", CASES, ids=lambda name: name.replace(" ", "_"))
def test_no_commit_is_lost(cluster, client, name):
    play(cluster, client, CASES[name])
