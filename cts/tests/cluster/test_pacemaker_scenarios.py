# SPDX-License-Identifier: GPL-2.0-or-later
"""Scenarios of Pacemaker's own test suite, with a virtual IP address and a client.

The client sends requests all the time. AWS's state, the cluster's status and the client's record
must agree.
"""

import contextlib
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import web_group
from harness.clusters import on_standby
from harness.ec2 import Ec2
from harness.service_watch import PATIENT_S, SETTLE_S, Watch
from harness.web_group import ADDRESS, GROUP, URL
from lab import cluster
from lab.client import read
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP


@pytest.fixture(scope="module")
def group(lab: Lab) -> None:
    """The address and a service behind it."""
    web_group.create(lab)


@pytest.fixture
def watch(lab: Lab, group: None, tmp_path: Path) -> Iterator[Watch]:
    """A client during the test."""
    with web_group.watching(lab, tmp_path / "client.jsonl") as watch:
        yield watch


def test_flip(lab: Lab, watch: Watch) -> None:
    """The active node leaves the cluster cleanly, and comes back."""
    first = watch.active
    heir = watch.other(first)
    lab.stop_cluster(first)
    watch.wait_served_by(heir)
    lab.start_cluster(first)
    watch.wait_online()
    watch.wait_served_by(heir)
    assert watch.answered_by == [first, heir]
    assert watch.fail_count(ADDRESS) == 0
    assert watch.fenced == []


def _remove_address(lab: Lab, node: str) -> None:
    lab.exec(node, "ip", "address", "del", f"{VIP}/32", "dev", "eth0")


def _steal_routes(lab: Lab, node: str) -> None:
    Ec2(lab).move_routes(next(name for name in lab.topology.nodes if name != node))


@contextlib.contextmanager
def _preferred(lab: Lab, node: str) -> Iterator[None]:
    """Prefer a node for the group, because Pacemaker may choose another after a complete stop."""
    lab.exec(node, "pcs", "constraint", "location", "add", "here", GROUP, node, "10")
    yield
    lab.exec(node, "pcs", "constraint", "location", "remove", "here")


@pytest.mark.parametrize("damage", [_remove_address, _steal_routes])
def test_resource_recover(lab: Lab, watch: Watch, damage) -> None:
    """The address is removed by hand: the monitor detects it and the cluster repairs it."""
    node = watch.active
    with _preferred(lab, node):
        damage(lab, node)
        until(lambda: watch.fail_count(ADDRESS) == 1, SETTLE_S, "the monitor to see the loss")
        watch.wait_served_by(node)
    assert watch.lost
    assert watch.answered_by == [node]
    assert ("start", ADDRESS, node) in watch.operations
    assert watch.fenced == []


def test_standby_loop(lab: Lab, watch: Watch) -> None:
    """Each node in turn is put on standby, and the service moves away."""
    expected = [watch.active]
    for _ in lab.topology.nodes:
        leaving = expected[-1]
        heir = watch.other(leaving)
        with on_standby(lab, leaving):
            watch.wait_served_by(heir)
        expected.append(heir)
    assert watch.answered_by == expected
    assert watch.fail_count(ADDRESS) == 0
    assert watch.fenced == []


@contextlib.contextmanager
def _unnoticed_maintenance(watch: Watch, record: Path) -> Iterator[None]:
    """Run a with statement in maintenance mode, and check that the client loses no request."""
    lab, node = watch.lab, watch.active
    with lab.asking(URL, record, timeout_s=PATIENT_S):
        lab.exec("n1", "pcs", "property", "set", "maintenance-mode=true")
        try:
            yield
        finally:
            lab.exec("n1", "pcs", "property", "set", "maintenance-mode=false")
        lab.exec("n1", "crm_resource", "--wait")
        watch.wait_served_by(node)
    assert {(request.ok, request.who) for request in read(record)} == {(True, node)}
    assert watch.answered_by == [node]
    assert watch.operations == []
    assert watch.fenced == []


def test_maintenance_mode(lab: Lab, watch: Watch, tmp_path: Path) -> None:
    """Corosync and Pacemaker restart on one node after the other."""
    with _unnoticed_maintenance(watch, tmp_path / "patient.jsonl"):
        for name in lab.topology.nodes:
            lab.stop_cluster(name)
            lab.start_cluster(name)
            watch.wait_online()


def test_reattach(lab: Lab, watch: Watch, tmp_path: Path) -> None:
    """The whole cluster is stopped and started, as for an upgrade."""
    with _unnoticed_maintenance(watch, tmp_path / "patient.jsonl"):
        for name in lab.topology.nodes:
            lab.stop_cluster(name)
        for name in lab.topology.nodes:
            lab.start_cluster(name)
        cluster.wait_formed(lab.files, lab.topology)


@pytest.mark.basic
def test_node_killed(lab: Lab, watch: Watch) -> None:
    """The active node loses its power and is fenced."""
    victim = watch.active
    heir = watch.other(victim)
    lab.kill(victim)
    watch.wait_served_by(heir)
    watch.record_outage("route-table-vip", "killed")
    watch.wait_online()
    watch.wait_served_by(heir)
    assert watch.answered_by == [victim, heir]
    assert watch.fenced == [victim]
    assert lab.instance_state(victim) == "running"


def test_split_brain(lab: Lab, watch: Watch) -> None:
    """The active node reaches only its clients. The other one starts when that node is off."""
    victim = watch.active
    heir = watch.other(victim)
    lab.cut(victim, "aws")
    lab.cut(victim, heir)
    until(lambda: ("start", ADDRESS, heir) in watch.operations, SETTLE_S, "the takeover")
    lab.heal()
    watch.wait_served_by(heir)
    watch.wait_online()
    assert watch.answered_by == [victim, heir]
    assert watch.fenced == [victim]
