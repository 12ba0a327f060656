# SPDX-License-Identifier: GPL-2.0-or-later
"""Replicated PostgreSQL follows changes of the CIB without a command on any node."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_two_nodes import switch
from harness.replicated_postgresql import (
    CLONE,
    SETTLE_S,
    Writer,
    active_node,
    wait_healthy,
    written_cluster,
)
from lab.handle import Lab
from lab.state import LabError, until

pytestmark = pytest.mark.long

Cluster = tuple[Lab, Writer]
SIGNAL = "/srv/postgresql/promote"


@pytest.fixture(scope="module", params=[2, 3])
def cluster(
    request: pytest.FixtureRequest, agents: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Cluster]:
    record = tmp_path_factory.mktemp("client") / "client.jsonl"
    name = lab_name(f"pgmoves{request.param}")
    with written_cluster(name, request.param, record, agents=agents) as running:
        yield running


def roles(lab: Lab) -> tuple[str, str]:
    active = wait_healthy(lab)
    return active, next(node for node in lab.topology.nodes if node != active)


def change(lab: Lab, *options: str) -> None:
    lab.exec("n1", "crm_resource", "--resource", CLONE, *options)


def settle(lab: Lab) -> None:
    lab.exec("n1", "crm_resource", "--wait", timeout_s=SETTLE_S)


def move(lab: Lab, target: str) -> None:
    change(lab, "--move", "--promoted", "--node", target)


def server(cluster: Cluster) -> str:
    """Wait until all nodes replicate, check the rows, and return the active node."""
    lab, writer = cluster
    settle(lab)
    active = wait_healthy(lab)
    writer.wait_served_by(active)
    assert writer.losses(active) == []
    return active


def test_former_active_database_follows(cluster: Cluster) -> None:
    lab, writer = cluster
    _active, standby = roles(lab)
    move(lab, standby)
    writer.wait_served_by(standby)
    change(lab, "--clear")
    assert (server(cluster), failures(lab)) == (standby, [])


def test_banned_database_follows_when_the_ban_ends(cluster: Cluster) -> None:
    lab, _writer = cluster
    active = wait_healthy(lab)
    change(lab, "--ban", "--node", active)
    until(lambda: active_node(lab) not in (None, active), SETTLE_S, "another active database", 1)
    change(lab, "--clear")
    assert server(cluster) != active
    assert failures(lab) == []


def test_move_that_ends_before_the_promotion_leaves_an_active_database(cluster: Cluster) -> None:
    lab, _writer = cluster
    active = wait_healthy(lab)
    for node in set(lab.topology.nodes) - {active}:
        change(lab, "--ban", "--promoted", "--node", node)
    change(lab, "--ban", "--node", active)
    settle(lab)
    change(lab, "--clear")
    server(cluster)
    assert failures(lab) == []


@pytest.mark.parametrize("reboots", [False, True])
def test_stopped_database_starts_where_it_was(cluster: Cluster, reboots: bool) -> None:
    lab, _writer = cluster
    active = wait_healthy(lab)
    change(lab, "--meta", "--set-parameter=target-role", "--parameter-value=Stopped")
    settle(lab)
    if reboots:
        for how in ("off", "on"):
            for node in lab.topology.nodes:
                switch(lab, node, how)
        until(lambda: are_online(lab), SETTLE_S, "all nodes", 1)
    change(lab, "--meta", "--delete-parameter=target-role")
    assert (server(cluster), failures(lab)) == (active, [])


def are_online(lab: Lab) -> bool:
    with contextlib.suppress(LabError):
        return lab.online() == set(lab.topology.nodes)
    return False


def test_other_database_is_promoted_after_a_failed_promotion(cluster: Cluster) -> None:
    lab, _writer = cluster
    _active, standby = roles(lab)
    lab.exec(standby, "mkdir", SIGNAL)
    move(lab, standby)
    until(lambda: failures(lab), SETTLE_S, "the promotion to fail")
    change(lab, "--clear")
    assert server(cluster) != standby
    lab.exec(standby, "rmdir", SIGNAL)
    change(lab, "--cleanup")
