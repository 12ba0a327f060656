# SPDX-License-Identifier: GPL-2.0-or-later
"""The audit that ends every test of a cluster and every story, like those of Pacemaker's CTS.

    audit = Audit(lab)
    audit.expect_rows(acknowledged, stored)     # with a database
    ...
    assert not audit.violations()

It checks the promises that hold whatever has happened. It reads the records of the lab and of
Pacemaker afterwards, so it costs nothing meanwhile and misses no short violation. It does not ask
the cluster, which may be wrong, split or off.
"""

import json
import math
import subprocess
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from functools import cache
from itertools import chain
from typing import Any

from lab import history, volume
from lab.handle import Lab
from lab.history import ActivePeriod
from lab.machines import guest
from lab.state import LabError

from harness import configured
from harness.configured import Network, Resource

ONE_OWNER = "one owner"
OWN_INSTANCES = "own instances"
OWN_ROUTES = "own routes"
NO_LOST_ROW = "no lost row"
PROMISES = (ONE_OWNER, OWN_INSTANCES, OWN_ROUTES, NO_LOST_ROW)

# The parameters that name destinations of routes.
DESTINATIONS = ("ip", "cidr_routes")
# The User-Agent of the AWS CLI. No agent of this project uses it, so its caller is the operator.
OPERATOR = "aws-cli/"
SHOWN_ROWS = 10

# The event of a request, and one of its changes.
Change = tuple[dict[str, Any], dict[str, Any]]
Rows = Callable[[], AbstractSet[int]]
# Reading the configurations takes time, and most audits do not need them.
Resources = Callable[[], AbstractSet[Resource]]


class Audit:
    """Checks what has happened in a lab since this object was created."""

    def __init__(self, lab: Lab):
        self._lab = lab
        self._began = time.monotonic()
        self._rows: list[tuple[Rows, Rows]] = []

    def expect_rows(self, acknowledged: Rows, stored: Rows) -> None:
        """Also check a database. The functions return the ids of the rows whose commit a client has
        seen acknowledged, and of those that the primary has; violations() calls them.
        """
        self._rows.append((acknowledged, stored))

    def violations(self, waived: Collection[str] = ()) -> list[str]:
        """Return the violations of PROMISES, each as "PROMISE: what happened".

        `waived` are promises that were broken on purpose. A fault of a root volume ends, because
        the logs are on it.
        """
        if unknown := set(waived) - set(PROMISES):
            raise ValueError(f"cannot waive {sorted(unknown)}: the promises are {PROMISES}")
        lab = self._lab
        for name in filter(lab.is_running, lab.topology.nodes):
            if lab.files.volume(name, volume.ROOT).exists():
                lab.release_volume(name, volume.ROOT)
        resources = cache(lambda: configured.resources(lab, self._began))
        checks = {
            ONE_OWNER: chain(self._active_twice(resources), self._addresses_twice(resources)),
            OWN_INSTANCES: self._other_instances(),
            OWN_ROUTES: self._other_routes(resources),
            NO_LOST_ROW: self._lost_rows(),
        }
        return [
            f"{promise}: {text}"
            for promise, found in checks.items()
            if promise not in waived
            for text in dict.fromkeys(found)
        ]

    def _active_twice(self, resources: Resources) -> Iterator[str]:
        """No resource is started on two nodes of a cluster, and no clone is promoted on two."""

        def may_start_twice(name: str) -> bool:
            # Pacemaker moves a fence device without waiting for the fencing of its node.
            return any(r.is_clone or r.is_fence_device for r in resources() if r.name == name)

        for action, role in (("start", "started"), ("promote", "promoted")):
            for name, periods in history.all_active_periods(self._lab, action).items():
                for nodes in self._lab.topology.clusters.values():
                    own = [period for period in periods if period.node in nodes]
                    found = list(two_owners(f"{name} was {role}", own, self._began))
                    if found and not (action == "start" and may_start_twice(name)):
                        yield from (text for _t, text in found)

    def _addresses_twice(self, resources: Resources) -> Iterator[str]:
        """No address of a resource is configured on two nodes now, whatever the agents reported."""
        holders: dict[Network | None, list[str]] = defaultdict(list)
        for name in filter(self._lab.is_running, self._lab.topology.nodes):
            for address in addresses(self._lab, name):
                holders[configured.network(address)].append(name)
        for ip, nodes in holders.items():
            if ip and len(nodes) > 1:
                users = [each for each in resources() if ip in each.networks("ip")]
                # With this setting the operating system may have the address on all nodes.
                users = [each for each in users if each.values("assign_address") != ["false"]]
                if users and not any(each.is_clone for each in users):
                    yield f"the address {ip.network_address} is on {' and '.join(nodes)}"

    def _other_instances(self) -> Iterator[str]:
        """A node stops and starts no instance but that of a node."""
        for request, change in _changes_by_nodes(self._lab, self._began):
            is_client = change["what"] == "instance" and (
                change["node"] not in self._lab.topology.nodes
            )
            if is_client or change["what"] == "other-instance":
                instance = change.get("id") or change["node"]
                yield f"{_caller(request)} made {instance} {change['new']}, which is no node's instance"

    def _other_routes(self, resources: Resources) -> Iterator[str]:
        """A node changes only routes to the destinations of resources. A route to an internet
        gateway is a resource's only in a table that the resource names.
        """
        for request, change in _changes_by_nodes(self._lab, self._began):
            if change["what"] not in ("route", "tgw-route"):
                continue
            old, new = (change[side] and change[side]["target"] for side in ("old", "new"))
            if old == new:
                continue  # the route became a blackhole, because its target has stopped
            destination = configured.network(change["destination"])
            users = [each for each in resources() if destination in each.networks(*DESTINATIONS)]
            if (old or "").startswith("igw-"):
                users = [r for r in users if change["table_id"] in r.values("route_tables")]
            if not users:
                route = f"the route to {change['destination']} in {change['table']}"
                yield f"{_caller(request)} changed {route} from {old} to {new}, which is no resource's"

    def _lost_rows(self) -> Iterator[str]:
        """The database has each row whose commit was acknowledged."""
        for acknowledged, stored in self._rows:
            # In this order, because a client may still be writing.
            expected = set(acknowledged())
            if lost := sorted(expected - stored()):
                shown = ", ".join(map(str, lost[:SHOWN_ROWS]))
                more = ", ..." if len(lost) > SHOWN_ROWS else ""
                yield f"{len(lost)} of {len(expected)} acknowledged rows are missing: {shown}{more}"


@contextmanager
def audited(lab: Lab) -> Iterator[Audit]:
    """End a with statement of a tool with the audit. Raises LabError with the violations."""
    audit = Audit(lab)
    yield audit
    if found := audit.violations():
        raise LabError("; ".join(found))


def two_owners(
    what: str, periods: Iterable[ActivePeriod], since: float = -math.inf
) -> Iterator[tuple[float, str]]:
    """Return each time from `since` on at which a second node became active, with a description."""
    for one, other in history.active_on_several(list(periods)):
        began, ended = max(one.began, other.began), min(one.ended, other.ended)
        if began >= since:
            lasted = "until the end" if ended == math.inf else f"for {ended - began:.1f} s"
            yield began, f"{what} on {one.node} and {other.node} {lasted}"


def switched(lab: Lab, action: str, since: float) -> list[tuple[float, str]]:
    """Return when agents, also those of copies, have stopped or started the instance of a node."""
    return [
        (request["t"], change["node"])
        for request, change in _changes_by_agents(lab, since)
        if request["action"] == action
        and change["what"] == "instance"
        and change["node"] in lab.topology.nodes
    ]


def _changes_by_nodes(lab: Lab, since: float) -> Iterator[Change]:
    found = _changes_by_agents(lab, since)
    return (change for change in found if change[0]["node"] in lab.topology.nodes)


def _changes_by_agents(lab: Lab, since: float) -> Iterator[Change]:
    """Return the changes that agents on any machine have made at AWS."""
    for event in lab.files.events():
        if event["t"] >= since and "program" in event and not event["program"].startswith(OPERATOR):
            yield from ((event, change) for change in event["changes"])


def _caller(request: dict[str, Any]) -> str:
    return f"{request['action']} of {request['node']}"


def addresses(lab: Lab, node: str) -> set[str]:
    """Return the addresses that the kernel of a node has, also if the node is frozen. A machine that
    does not answer has none.
    """
    argv = ["ip", "-json", "-netns", lab.files.netns(node), "address", "show"]
    if guest.is_machine(lab.files, node):
        if not guest.is_reachable(lab.files, node):
            return set()
        argv = lab.command(node, "ip", "-json", "address", "show")
    links = json.loads(subprocess.run(argv, capture_output=True, check=True).stdout)
    entries = (entry for link in links for entry in link["addr_info"])
    return {entry["local"] for entry in entries if entry["scope"] == "global"}
