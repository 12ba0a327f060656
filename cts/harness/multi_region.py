# SPDX-License-Identifier: GPL-2.0-or-later
"""Clusters over several regions with ready configurations, and a client in each region."""

import itertools
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from lab import cluster, history
from lab.handle import Lab
from lab.state import TEMPLATES, LabError, until
from lab.topology import VIP, VIP6

from harness.clusters import degraded
from harness.service_watch import SETTLE_S, Watch, WatchedGroup
from harness.services import WEB_PORT

CLIENTS = ("tokyo", "osaka", "singapore")
GROUP, ADDRESS, PROGRAM = "web", "vip", "service"
AGENT = "transit-gateway-vip"
# Elements that the cluster adds itself, or the lab before the scenario.
NOT_CONFIGURED = {
    "cluster-infrastructure",
    "cluster-name",
    "dc-deadtime",
    "dc-version",
    # written by the fence device
    "ec2-instance",
    "ec2-region",
    "ec2-vpc",
    "fencing-problem",
    "have-watchdog",
    "last-lrm-refresh",
    "master-db",  # the promotion score of a database
}
# Elements with ids chosen by the user, whose order matters.
NAMED = {"node", "primitive", "group", "clone"}
ORDERED = {"primitive"}
URL = f"http://{VIP}:{WEB_PORT}/"

MONITOR_S = 5
# How long a region that is back may have stale routes: twice the monitors' interval.
STALE_S = 10
# An attempt to fence that hangs delays everything else until its timeout.
FAILOVER_S = 150


# --- configurations ----------------------------------------------------------------------------


def load(lab: Lab, scenario: str, node: str = "n1") -> None:
    """Load a ready configuration into a node's cluster."""
    file = str(TEMPLATES / f"{scenario}.xml")
    lab.exec(node, "pcs", "cluster", "cib-push", file, "scope=configuration")
    lab.exec(node, "crm_resource", "--wait")


def of_file(scenario: str, own_values: dict[str, str] | None = None) -> Any:
    """Return the normalized contents of a ready configuration, with other values for some names."""
    (configuration,) = ET.parse(TEMPLATES / f"{scenario}.xml").getroot().iterfind("configuration")
    for name, value in (own_values or {}).items():
        (pair,) = configuration.iterfind(f".//nvpair[@name='{name}']")
        pair.set("value", value)
    return _meaning(configuration)


def of_cluster(lab: Lab) -> Any:
    """Return the normalized configuration of n1's cluster."""
    found = ET.fromstring(lab.exec("n1", "cibadmin", "--query", "--scope", "configuration").stdout)
    return _meaning(found)


def _meaning(element: ET.Element) -> Any:
    """Normalize an element: remove irrelevant order and unreferenced ids."""
    attributes = {
        key: value for key, value in element.items() if key != "id" or element.tag in NAMED
    }
    children = [
        _meaning(child)
        for child in element
        if not (child.tag == "nvpair" and child.get("name") in NOT_CONFIGURED)
    ]
    # The attributes of a node may all be the cluster's own.
    children = [child for child in children if child[0] != "instance_attributes" or child[2]]
    children.sort(key=lambda child: "" if child[0] in ORDERED else repr(child))
    return (element.tag, sorted(attributes.items()), children)


# --- clients -------------------------------------------------------------------------------------


def by_address(region: str) -> WatchedGroup:
    """Return how the route tables of one region show the owner of the group."""

    def owners(lab: Lab) -> set[str | None]:
        found = (lab.reaches(destination) for destination in (f"{VIP}/32", f"{VIP6}/128"))
        return {way.node for regions in found for way in regions[region].values()}

    return WatchedGroup(GROUP, [ADDRESS, PROGRAM], PROGRAM, owners)


class AllClientsWatch(Watch):
    """A watch of the group with clients in all regions.

    Inherited properties for one client, such as answered_by, use the first.
    """

    def __init__(
        self,
        lab: Lab,
        records: dict[str, Path],
        watched: Callable[[str], WatchedGroup] = by_address,
        cluster: str | None = None,
    ):
        """`watched` returns the watched group as seen from a region."""
        self.of = {
            client: Watch(lab, watched(lab.topology.member(client).region), record, cluster)
            for client, record in records.items()
        }
        first = next(iter(self.of.values()))
        super().__init__(lab, first.group, first.record, cluster)

    def begin(self) -> None:
        """Wait until all clients are served and the cluster is healthy; the test begins then."""
        super().begin()
        active = self.active
        assert active is not None, f"{self.group.name} is not running"
        self.wait_everywhere(active)
        for watch in self.of.values():
            watch.began = self.began

    def wait_everywhere(self, node: str, but: str | None = None) -> None:
        """Wait until a node serves all clients, except those of one region."""
        for client, watch in self.of.items():
            if self.region(client) != but:
                watch.wait_served_by(node)

    def region(self, machine: str) -> str:
        """Return the region of a node or client."""
        return self.lab.topology.member(machine).region

    def nodes_of(self, region: str) -> list[str]:
        return [name for name, node in self.lab.topology.nodes.items() if node.region == region]

    def record_outages(self, scenario: str, what: str, agent: str = AGENT, **more: Any) -> None:
        for client, watch in self.of.items():
            watch.record_outage(agent, what, scenario=scenario, client=client, **more)

    def degraded(self) -> str | None:
        """Return the exit reason if the address's monitor is degraded now."""
        dc = self.lab.cluster(self.cluster).findall("./summary/current_dc")[0].attrib["name"]
        found = degraded(self.lab, dc).items()
        return next((reason for (resource, _node), reason in found if resource == ADDRESS), None)

    def started_in(self, region: str) -> list[str]:
        """Return the nodes of a region that have started the address since the test began."""
        started = [node for *what, node in self.operations if what == ["start", ADDRESS]]
        return [node for node in started if node in self.nodes_of(region)]

    def wait_active_in(self, region: str) -> str:
        """Wait until the cluster runs the service in a region; returns the node."""

        def found() -> str | None:
            active = self.active
            return active if active in self.nodes_of(region) else None

        return until(found, FAILOVER_S, f"the service to start in {region}", 0.2)

    def wait_led_to(self, node: str, region: str, within_s: float) -> None:
        """Wait until all route tables of a region lead to a node."""
        owners = by_address(region).owners
        until(lambda: owners(self.lab) == {node}, within_s, f"{region} to lead to {node}", 0.2)

    def wait_stopped(self, node: str) -> None:
        """Wait until a node's log shows that it has stopped the address."""
        stopped = ("stop", ADDRESS, node)
        until(lambda: stopped in self.operations, SETTLE_S, f"{node} to stop the address", 0.2)


@contextmanager
def clients(lab: Lab, url: str, directory: Path, **options: Any) -> Iterator[dict[str, Path]]:
    """Run clients in all regions, with the options of Lab.asking(); yields their result files."""
    records = {client: directory / f"{client}.jsonl" for client in CLIENTS}
    with ExitStack() as stack:
        for client, record in records.items():
            stack.enter_context(lab.asking(url, record, where=client, **options))
        yield records


@contextmanager
def asking(lab: Lab, url: str, directory: Path, **options: Any) -> Iterator[AllClientsWatch]:
    """Run clients in all regions during a test, which begins when the service is stable."""
    with clients(lab, url, directory, **options) as records:
        watch = AllClientsWatch(lab, records)
        watch.begin()
        yield watch
        held = history.active_periods(lab, ADDRESS)
        # Otherwise the audit would not find a second owner in the logs.
        assert {holding.node for holding in held} >= set(watch.answered_by)


def move(lab: Lab, group: str, node: str) -> None:
    """Move a group to a node, as an operator does."""
    lab.exec("n1", "pcs", "resource", "move", group, node, "--wait=60")


# --- failures ------------------------------------------------------------------------------------


def cut_between(lab: Lab, some: list[str], others: list[str]) -> None:
    """Drop all packets between two sets of machines."""
    for one, other in itertools.product(some, others):
        lab.cut(one, other)


def lose_region(lab: Lab, region: str) -> None:
    """Cut a region's network and API; its machines still reach each other."""
    lab.cut_region(region)
    for name, member in lab.topology.nodes.items():
        if member.region == region:
            lab.cut(name, "aws")


def wait_fencing_pending(lab: Lab, nodes: list[str]) -> None:
    """Wait until the cluster tries to fence one of these nodes and considers all of them lost.

    Under load Pacemaker does this step by step.
    """

    def tries() -> bool:
        try:
            status = lab.cluster()
        except LabError:  # the DC is lost too, and another one is being elected
            return False
        pending = status.findall("./fence_history/fence_event[@status='pending']")
        targets = {event.get("target") for event in pending}
        return bool(targets & set(nodes)) and not cluster.online(status) & set(nodes)

    until(tries, SETTLE_S, f"the cluster to fence {' or '.join(nodes)}", 0.2)


def confirm_region_lost(watch: AllClientsWatch, region: str) -> None:
    """Confirm the loss of a region, once it has stopped the service and the cluster is stable."""
    lost = watch.nodes_of(region)
    survivors = [name for name in watch.lab.topology.nodes if name not in lost]
    watch.wait_stopped(watch.answered_by[0])
    wait_fencing_pending(watch.lab, lost)
    assert [watch.started_in(watch.region(name)) for name in survivors] == [[] for _ in survivors]
    confirm_lost(watch.lab, survivors[0], lost)


def confirm_lost(lab: Lab, where: str, nodes: list[str]) -> None:
    """Confirm on one node of the cluster that other nodes are off, as an operator does."""
    for name in nodes:
        lab.exec(where, "pcs", "stonith", "confirm", name, "--force")
