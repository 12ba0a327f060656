# SPDX-License-Identifier: GPL-2.0-or-later
"""Failover with each agent, in a real cluster, in a group with a typical service.

For each agent, the active node is put on standby, it loses its power, the agent's changes are undone
by hand, and AWS fails during a switchover. A client sends requests during the tests. Its outages are
recorded in build/check/outages.jsonl, with the cluster's share: detection and fencing.
"""

import contextlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from harness import clusters, owners, services
from harness.clusters import BY_ELASTIC_IP, BY_NAME, BY_ROUTE, BY_SECONDARY_IP, Access
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.owners import RECORD
from harness.service_watch import SETTLE_S, Watch, WatchedGroup
from lab import history
from lab.handle import Lab
from lab.state import until
from lab.topology import PUBLIC_IP, RECORD_TTL_S, REGION, SECONDARY, VIP, ZONE

LAB_NAME = lab_name("methods")
GROUP, ADDRESS = "group", "address"
MONITOR_S = 5
PROBE_PORT = 3999
TARGET_GROUP = "db"

pytestmark = pytest.mark.long


@dataclass(frozen=True)
class Method:
    """One agent in a typical configuration."""

    access: Access
    service: Callable[[Lab], services.Service]
    damage: Callable[[Lab, str], None]
    options: str
    agent_first: bool = True


# --- undoing the agents' changes by hand -------------------------------------


def _remove_address(lab: Lab, node: str) -> None:
    lab.exec(node, "ip", "address", "del", f"{VIP}/32", "dev", "eth0")


def _disassociate(lab: Lab, _node: str) -> None:
    Ec2(lab).call("DisassociateAddress", AssociationId=owners.elastic_ip(lab)["association"])


def _unassign(lab: Lab, _node: str) -> None:
    Ec2(lab).unassign([SECONDARY])


def _point_record_elsewhere(lab: Lab, _node: str) -> None:
    """Change all values: if one of them stayed, the agent would only report drift."""
    changes = []
    for kind, value in (("A", "192.0.2.1"), ("AAAA", "2001:db8:ffff::1")):
        values = {"TTL": RECORD_TTL_S, "ResourceRecords": [{"Value": value}]}
        record = {"Name": RECORD, "Type": kind, **values}
        changes.append({"Action": "UPSERT", "ResourceRecordSet": record})
    params = {"HostedZoneId": owners.private_zone(lab)["id"], "ChangeBatch": {"Changes": changes}}
    lab.control.aws(REGION, "route53", "ChangeResourceRecordSets", **params)


def _healthy_targets(lab: Lab) -> set[str]:
    return owners.of_target_group(lab, TARGET_GROUP)


def _kill_listener(lab: Lab, node: str) -> None:
    lab.exec(node, "pkill", "-KILL", "-f", "^probe-listener")


BY_BALANCER = Access("nlb-health-probe", "nlb", "", _healthy_targets, resolve="A")
_ROUTE = f"ip={VIP} disable_source_dest_check=true"
_RECORD = f"name={RECORD} zone={ZONE} zone_visibility=private"
_PROBE = f"port={PROBE_PORT}"
PROBE = Method(BY_BALANCER, services.postgresql, _kill_listener, _PROBE, agent_first=False)
METHODS = [
    Method(BY_ROUTE, services.nginx, _remove_address, _ROUTE),
    Method(BY_ELASTIC_IP, services.nginx, _disassociate, f"public_ip={PUBLIC_IP}"),
    Method(BY_SECONDARY_IP, services.postgresql, _unassign, f"ip={SECONDARY}"),
    Method(BY_NAME, services.postgresql, _point_record_elsewhere, _RECORD, agent_first=False),
    PROBE,
]


# --- the cluster ---------------------------------------------------------------------------


@dataclass(frozen=True)
class Cluster:
    """A lab whose cluster runs the group of one agent."""

    lab: Lab
    method: Method
    url: str
    watched: WatchedGroup


@contextlib.contextmanager
def _running(name: str, method: Method, agents: Path) -> Iterator[Cluster]:
    """Run a lab, and create the group with pcs, in the order that the agent needs."""
    access = method.access
    options = {"scenario": access.scenario, "cross_zone": method is PROBE, "agents": agents}
    with clusters.logged_lab(name, access.agent, **options) as lab:
        service = method.service(lab)
        monitor = ["op", "monitor", f"interval={MONITOR_S}s"]
        agent = [f"ocf:aws:{access.agent}", *method.options.split(), *monitor]
        resources = {ADDRESS: agent, service.name: [*service.pcs, *monitor]}
        if not method.agent_first:
            resources = dict(reversed(resources.items()))
        lab.exec("n1", "pcs", "resource", "defaults", "update", "resource-stickiness=100")
        for resource, what in resources.items():
            lab.exec("n1", "pcs", "resource", "create", resource, *what, "--group", GROUP)
        host = access.host or lab.topology.balancers["nlb"].dns_name
        watched = WatchedGroup(GROUP, list(resources), service.name, access.owners)
        yield Cluster(lab, method, f"{service.scheme}://{host}:{service.port}/", watched)


@pytest.fixture(scope="module", params=METHODS, ids=lambda method: method.access.agent)
def cluster(agents: Path, request: pytest.FixtureRequest) -> Iterator[Cluster]:
    with _running(LAB_NAME, request.param, agents) as cluster:
        yield cluster


@pytest.fixture
def watch(cluster: Cluster, tmp_path: Path) -> Iterator[Watch]:
    """A client during the test, which begins when the service is stable."""
    record, access = tmp_path / "client.jsonl", cluster.method.access
    with cluster.lab.asking(cluster.url, record, where=access.client, resolve=access.resolve):
        watch = Watch(cluster.lab, cluster.watched, record)
        watch.begin()
        yield watch
        cluster.lab.repair()


def test_planned_move(cluster: Cluster, watch: Watch) -> None:
    """The active node is put on standby: the other one takes over, and no node is fenced."""
    first = watch.active
    heir = watch.other(first)
    with clusters.on_standby(cluster.lab, first):
        watch.wait_served_by(heir)
    watch.record_outage(cluster.method.access.agent, "planned move")
    assert watch.answered_by == [first, heir]
    assert watch.fail_count(ADDRESS) == 0
    assert watch.fenced == []


def test_switchover_without_aws(cluster: Cluster, watch: Watch) -> None:
    """The service returns while AWS is still down. The load balancer's probe needs no AWS."""
    lab, first = cluster.lab, watch.active
    command = ["ocf-aws", "switchover", GROUP, "--to", watch.other(first), "--force"]
    for api in ("ec2", "route53"):
        lab.fault(api, "refuse")
    try:
        done = lab.exec(first, *command, check=False, timeout_s=170)
        assert done.returncode == (0 if cluster.method is PROBE else 2), done.stderr
        watch.wait_served_by(watch.other(first) if cluster.method is PROBE else first)
    finally:
        lab.clear_faults()
        lab.exec(first, "crm_resource", "--cleanup")
    assert watch.fenced == []


def test_node_killed(cluster: Cluster, watch: Watch) -> None:
    """The active node loses its power: it is fenced once, and the other one takes over."""
    victim = watch.active
    heir = watch.other(victim)
    cluster.lab.kill(victim)
    watch.wait_served_by(heir)
    found = {
        verdict.what: verdict.t
        for verdict in history.verdicts(cluster.lab)
        if verdict.t >= watch.began and verdict.node == victim
    }
    killed = next(
        event["t"]
        for event in cluster.lab.files.events()
        if event["kind"] == "kill" and event["t"] >= watch.began
    )
    detection, fencing = found["lost"] - killed, found["fenced"] - found["lost"]
    times = {"detection_s": detection, "fencing_s": fencing}
    watch.record_outage(cluster.method.access.agent, "node killed", **times)
    assert watch.answered_by == [victim, heir]
    assert watch.fenced == [victim]
    watch.wait_online()


def test_undone_by_hand(cluster: Cluster, watch: Watch) -> None:
    """The agent's changes are undone by hand: the monitor detects it and the cluster repairs it."""
    node = watch.active
    cluster.method.damage(cluster.lab, node)
    mended = ("start", ADDRESS, node)
    until(lambda: mended in watch.operations, SETTLE_S, "the cluster to see and mend it")
    watch.wait_served_by(node)
    watch.record_outage(cluster.method.access.agent, "undone by hand")
    assert watch.answered_by == [node]
    assert watch.fail_count(ADDRESS) == 1
    assert watch.fenced == []
