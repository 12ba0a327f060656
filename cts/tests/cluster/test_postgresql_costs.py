# SPDX-License-Identifier: GPL-2.0-or-later
"""What a database on three nodes does before a planned move, so that clients need not wait for it."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.lab_names import lab_name
from harness.replicated_postgresql import (
    Writer,
    sql,
    wait_healthy,
    written_cluster,
)
from harness.verbs import Verbs
from lab.handle import Lab

pytestmark = pytest.mark.long

Cluster = tuple[Lab, Writer]


@pytest.fixture(scope="module")
def cluster(agents: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    record = tmp_path_factory.mktemp("costs") / "client.jsonl"
    with written_cluster(lab_name("pgcosts"), 3, record, agents=agents) as made:
        yield made


@pytest.mark.parametrize("place", ["active node", "standby"])
def test_switchover_writes_checkpoints_first(cluster: Cluster, place: str) -> None:
    lab, writer = cluster
    active = wait_healthy(lab)
    target = next(node for node in lab.topology.nodes if node != active)

    def checkpoints() -> int:
        logs = lab.exec(active, "sh", "-c", "cat /var/log/postgresql/*").stdout
        return logs.count("checkpoint starting: immediate force wait")

    sql(lab, active, "SELECT pg_logical_emit_message(true, '', repeat('x', 3000000))")
    before = checkpoints()
    where = active if place == "active node" else target
    said = Verbs(lab).verb(where, "switchover", "db", "--to", target)
    assert f"writing a checkpoint on {active}\nmoving" in said
    assert checkpoints() >= before + 2
    assert writer.losses(wait_healthy(lab)) == []
