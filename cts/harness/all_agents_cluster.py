# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster that uses all agents, each in a group with a service, and a client for each group.

Two nodes are both in one subnet of Tokyo. Four nodes are in Tokyo and Osaka, with a quorum device
in Singapore. Constraints keep a group in Tokyo if its address cannot leave a subnet, a VPC or a
load balancer. The resources are created with pcs, with the monitors of the README and the deeper
ones.
"""

import time
from collections.abc import Callable, Iterator
from collections.abc import Set as AbstractSet
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.handle import Lab
from lab.topology import OWN_ADDRESSES, PUBLIC_IP, REGION, SECONDARY, VIP, VIP6, ZONE

from harness import owners, services
from harness.clusters import logged_lab
from harness.service_watch import Watch, WatchedGroup
from harness.status import ADD_HEALTH

SCENARIO = "everything"
ARBITER = "arbiter"
TARGET_GROUP, PROBE_PORT = "web", 3998
# The monitor interval. That of the record is longer, because Route 53 allows ten requests a
# second.
MONITOR_S, DEEP_S = 10, 67
RECORD_MONITOR_S = 60
# After a failed start, for example without AWS's API, the cluster retries on the same node.
FAILURE_TIMEOUT_S = 60
# Six clients run beside the cluster for up to an hour, so they send few requests.
INTERVAL_S, TIMEOUT_S = 0.25, 2.0
SETTLE_S = 240
# The nodes' path.
_CIB = "/tmp/everything.xml"


@dataclass(frozen=True)
class Group(WatchedGroup):
    """A group of the cluster. The name of its agent is also the name of the agent's resource."""

    agent: str
    nodes: tuple[str, ...]  # the nodes on which it may run
    client: str
    url: str
    resolve: str | None
    monitor_s: int  # the interval of the agent's monitor
    api_s: int  # the interval of the agent's monitor that calls AWS

    @property
    def agents(self) -> dict[str, str]:
        """The agents by the name of their resource."""
        return {self.agent: self.agent}


@dataclass(frozen=True)
class AllAgentsCluster:
    """The lab and the groups of its cluster."""

    lab: Lab
    groups: dict[str, Group]

    @contextmanager
    def clients(self, directory: Path, timeout_s: float = TIMEOUT_S) -> Iterator[dict[str, Path]]:
        """Run a client for each group, for a with statement; yields their result files."""
        records = {name: directory / f"{name}.jsonl" for name in self.groups}
        with ExitStack() as stack:
            for name, group in self.groups.items():
                client = group.client, group.resolve, INTERVAL_S, timeout_s
                stack.enter_context(self.lab.asking(group.url, records[name], *client))
            yield records

    @contextmanager
    def watching(self, directory: Path, timeout_s: float = TIMEOUT_S) -> Iterator[dict[str, Watch]]:
        """Run clients, and yield a watch for each group as soon as all clients are served."""
        with self.clients(directory, timeout_s) as records:
            watches = {
                name: Watch(self.lab, group, records[name]) for name, group in self.groups.items()
            }
            for watch in watches.values():
                watch.wait_served(SETTLE_S)
            began = time.monotonic()
            for watch in watches.values():
                watch.began = began
            yield watches

    def check_takeover(self, watches: dict[str, Watch]) -> None:
        """Kill n1 of two nodes, and check that it is fenced and that n2 takes all groups over.

        Fencing boots n1 again, but it stays out of the cluster. On a busy host, Pacemaker starts one
        resource at a time, and would give n1 the groups that are still waiting.
        """
        assert "n1" in {watch.active for watch in watches.values()}, "n1 has nothing to take over"
        self.lab.exec("n1", "systemctl", "disable", "pacemaker", "corosync")
        self.lab.kill("n1")
        for watch in watches.values():
            watch.wait_served_by("n2", SETTLE_S)
            assert watch.fenced == ["n1"], f"fenced: {watch.fenced}"


@dataclass(frozen=True)
class _Plan:
    """The configuration of a group."""

    agent: str
    options: list[str]
    service: services.Service
    client: str
    host: str
    owners: Callable[[Lab], AbstractSet[str | None]]
    far: bool = False  # it may run in the other region too
    deep: int | None = None  # the check level of its deeper monitor
    # only the deeper monitor calls AWS; the others check the node and its metadata
    local: bool = False
    service_first: bool = False
    port: int | None = None  # the port for clients, if it is not the service's
    resolve: str | None = None
    monitor_s: int = MONITOR_S

    def monitors(self) -> list[str]:
        """Return the agent's monitors as arguments of pcs."""
        ops = ["op", "monitor", f"interval={self.monitor_s}s", "timeout=30s"]
        if self.deep:
            level = f"OCF_CHECK_LEVEL={self.deep}"
            ops += ["op", "monitor", f"interval={DEEP_S}s", "timeout=30s", level]
        return ops


def _plans(lab: Lab) -> dict[str, _Plan]:
    own = OWN_ADDRESSES[REGION]
    (target_group,) = lab.state()["regions"][REGION]["target_groups"]
    probe = [f"port={PROBE_PORT}", "protocol=http", f"target_group_arn={target_group['id']}"]
    return {
        "route": _Plan(
            agent="route-table-vip",
            options=[f"ip={own}", "disable_source_dest_check=true"],
            service=services.node_name("inventory", 8081),
            client="tokyo",
            host=own,
            owners=lambda lab: owners.of_routes(lab, own),
            deep=10,
        ),
        "elastic": _Plan(
            agent="elastic-ip",
            options=[f"public_ip={PUBLIC_IP}"],
            service=services.node_name("shop", 8082),
            client="outside",
            host=PUBLIC_IP,
            owners=owners.of_elastic_ip,
            deep=10,
            local=True,
        ),
        "secondary": _Plan(
            agent="secondary-ip",
            options=[f"ip={SECONDARY}"],
            service=services.postgresql(lab),
            client="tokyo",
            host=SECONDARY,
            owners=owners.of_secondary,
            deep=10,
            local=True,
        ),
        "record": _Plan(
            agent="route53-record",
            options=[f"name={owners.RECORD}", f"zone={ZONE}"],
            service=services.node_name("mail", 8083),
            client="osaka",
            host=owners.RECORD.rstrip("."),
            owners=owners.of_record,
            far=True,
            deep=20,
            service_first=True,
            resolve="A",
            monitor_s=RECORD_MONITOR_S,
        ),
        "balanced": _Plan(
            agent="nlb-health-probe",
            options=probe,
            service=services.nginx(lab),
            client="tokyo",
            host=lab.topology.balancers["nlb"].addresses[0],
            owners=lambda lab: owners.of_target_group(lab, TARGET_GROUP),
            deep=20,
            local=True,
            service_first=True,
            port=80,
        ),
        "transit": _Plan(
            agent="transit-gateway-vip",
            options=[f"ip={VIP} {VIP6}", "disable_source_dest_check=true"],
            service=services.node_name("billing", 8084),
            client="singapore",
            host=VIP,
            owners=lambda lab: owners.of_all_route_tables(lab, f"{VIP}/32", f"{VIP6}/128"),
            far=True,
        ),
    }


def _create(lab: Lab, name: str, plan: _Plan) -> Group:
    """Create a group in the prepared CIB."""
    service = plan.service
    ours = [f"ocf:aws:{plan.agent}", *plan.options, *plan.monitors()]
    monitor = ["op", "monitor", f"interval={MONITOR_S}s", "timeout=30s"]
    resources = {plan.agent: ours, service.name: [*service.pcs, *monitor]}
    if plan.service_first:
        resources = dict(reversed(resources.items()))
    for resource, what in resources.items():
        _pcs(lab, "resource", "create", resource, *what, "--group", name)
    nodes_by_name = lab.topology.nodes
    at_home = [node for node, member in nodes_by_name.items() if member.region == REGION]
    nodes = list(nodes_by_name) if plan.far else at_home
    elsewhere = [node for node in nodes_by_name if node not in nodes]
    if elsewhere:
        _pcs(lab, "constraint", "location", name, "avoids", *elsewhere)
    return Group(
        name=name,
        resources=list(resources),
        program=service.name,
        owners=plan.owners,
        agent=plan.agent,
        nodes=tuple(nodes),
        client=plan.client,
        url=f"{service.scheme}://{plan.host}:{plan.port or service.port}/",
        resolve=plan.resolve,
        monitor_s=plan.monitor_s,
        api_s=DEEP_S if plan.local else plan.monitor_s,
    )


def _pcs(lab: Lab, *arguments: str) -> None:
    lab.exec("n1", "pcs", "-f", _CIB, *arguments)


@contextmanager
def bring_up(
    name: str,
    nodes: int,
    agents: Path,
    fence_agent: str | None = None,
    health: bool = False,
    watchdog: bool = False,
) -> Iterator[AllAgentsCluster]:
    """Run a lab whose cluster has started all groups, for the duration of a with statement.

    With `health`, a clone of instance-health checks the nodes and pings the addresses. With `watchdog`, which
    needs four nodes, watchdogs are the second fencing level.
    Raises LabError if that fails. The lab's logs are kept in build/check/NAME.
    """
    options: dict[str, Any] = {"nodes": nodes, "agents": agents, "fence_agent": fence_agent}
    options["quorum_device"] = ARBITER if nodes > 2 else None
    options["watchdog"] = watchdog
    # With cross-zone load balancing any address of the balancer reaches the active node.
    with logged_lab(name, scenario=SCENARIO, clocks=True, cross_zone=True, **options) as lab:
        # The limits of outages are the same for all groups, so Route 53 is as fast as EC2.
        lab.control.settings(insync_delay_s=0)
        lab.exec("n1", "pcs", "cluster", "cib", _CIB)
        _pcs(lab, "resource", "defaults", "update", f"failure-timeout={FAILURE_TIMEOUT_S}s")
        groups = {key: _create(lab, key, plan) for key, plan in _plans(lab).items()}
        if health:
            for command in ADD_HEALTH.strip().splitlines():
                _pcs(lab, *command.split()[1:])
        lab.exec("n1", "pcs", "cluster", "cib-push", _CIB)
        lab.exec("n1", "crm_resource", "--wait", timeout_s=SETTLE_S)
        yield AllAgentsCluster(lab, groups)
