# SPDX-License-Identifier: GPL-2.0-or-later
"""The agents that `make compare` compares, in pairs that do the same work.

Those of ClusterLabs are configured as their metadata and the guides of Red Hat and AWS recommend:
default parameters, and `aws configure` on each node.
"""

import xml.etree.ElementTree as ET
from collections.abc import Callable
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, replace

from harness import owners, services
from harness.aws_daemon import allow
from harness.ec2 import ROLE, Ec2
from harness.service_watch import WatchedGroup
from lab.cluster import first_cib
from lab.handle import Lab
from lab.topology import OWN_ADDRESSES, PUBLIC_IP, REGION, SECONDARY, ZONE

VIP = OWN_ADDRESSES[REGION]
# What the metadata of awseip and awsvip recommends. pcs takes the timeouts of start and stop from the
# metadata by itself.
MONITOR_S = 20
# The nodes' path.
_CIB = "/tmp/compare.xml"


@dataclass(frozen=True)
class Agent:
    """An agent, with the resources that its users create."""

    name: str
    resources: Callable[[Lab], dict[str, list[str]]]  # returns arguments of pcs by resource
    monitor_timeout_s: int = 30


@dataclass(frozen=True)
class Pair:
    """Two agents that do the same work, and a client of their service."""

    theirs: Agent
    ours: Agent
    client: str
    host: str
    port: int
    owners: Callable[[Lab], AbstractSet[str | None]]
    resolve: str | None = None
    service_first: bool = False

    @property
    def agents(self) -> tuple[Agent, Agent]:
        return self.theirs, self.ours

    @property
    def url(self) -> str:
        return f"http://{self.host}:{self.port}/"


def _aws_vpc_move_ip(lab: Lab) -> dict[str, list[str]]:
    cloud = Ec2(lab)
    tables = map(cloud.table, cloud.targets(f"{VIP}/32"))
    options = [f"ip={VIP}", f"routing_table={','.join(tables)}", "interface=eth0"]
    return {"vpc-ip": ["ocf:heartbeat:aws-vpc-move-ip", *options]}


def _awseip(lab: Lab) -> dict[str, list[str]]:
    options = [f"elastic_ip={PUBLIC_IP}", f"allocation_id={owners.elastic_ip(lab)['id']}"]
    return {"eip": ["ocf:heartbeat:awseip", *options]}


def _awsvip(_lab: Lab) -> dict[str, list[str]]:
    return {
        "private-ip": ["ocf:heartbeat:awsvip", f"secondary_private_ip={SECONDARY}"],
        "local-ip": ["ocf:heartbeat:IPaddr2", f"ip={SECONDARY}"],
    }


def _aws_vpc_route53(lab: Lab) -> dict[str, list[str]]:
    options = [f"hostedzoneid={owners.private_zone(lab)['id']}", f"fullname={owners.RECORD}"]
    return {"dns": ["ocf:heartbeat:aws-vpc-route53", *options]}


def _ours(name: str, *options: str) -> Agent:
    return Agent(name, lambda _lab: {name: [f"ocf:aws:{name}", *options]})


PAIRS = [
    Pair(
        theirs=Agent("aws-vpc-move-ip", _aws_vpc_move_ip),
        ours=_ours("route-table-vip", f"ip={VIP}"),
        client="tokyo",
        host=VIP,
        port=8081,
        owners=lambda lab: owners.of_routes(lab, VIP),
    ),
    Pair(
        theirs=Agent("awseip", _awseip),
        ours=_ours("elastic-ip", f"public_ip={PUBLIC_IP}"),
        client="outside",
        host=PUBLIC_IP,
        port=8082,
        owners=owners.of_elastic_ip,
    ),
    Pair(
        theirs=Agent("awsvip", _awsvip),
        ours=_ours("secondary-ip", f"ip={SECONDARY}"),
        client="tokyo",
        host=SECONDARY,
        port=8083,
        owners=owners.of_secondary,
    ),
    Pair(
        theirs=Agent("aws-vpc-route53", _aws_vpc_route53, monitor_timeout_s=180),
        ours=_ours("route53-record", f"name={owners.RECORD}", f"zone={ZONE}"),
        client="tokyo",
        host=owners.RECORD.rstrip("."),
        port=8084,
        owners=owners.of_record,
        resolve="A",
        service_first=True,
    ),
]


def configure_aws(lab: Lab) -> None:
    """Give the nodes the permissions of both sides, and the AWS CLI its profile `default`."""
    lab.control.set_policy(ROLE, [allow("ec2:*", "route53:*")])
    for node in lab.topology.nodes:
        for name, value in (("region", REGION), ("output", "text")):
            lab.exec(node, "aws", "configure", "set", f"default.{name}", value)


def fence_by(lab: Lab, agent: str, home: str) -> None:
    """Replace the fence devices by those that a new lab has for a fence agent."""
    topology = replace(lab.topology, fence_agent=agent)
    for device in ET.fromstring(first_cib(topology, topology.nodes)).iter("primitive"):
        text = ET.tostring(device, encoding="unicode")
        lab.exec(home, "cibadmin", "--replace", "--scope", "resources", "--xml-text", text)


def create(lab: Lab, agents: list[tuple[Pair, Agent]], home: str) -> list[WatchedGroup]:
    """Create a group with a service for each agent. All begin at the same node."""
    lab.exec(home, "pcs", "cluster", "cib", _CIB)
    groups = [_create(lab, pair, agent, home) for pair, agent in agents]
    lab.exec(home, "pcs", "cluster", "cib-push", _CIB, "--config")
    return groups


def _create(lab: Lab, pair: Pair, agent: Agent, home: str) -> WatchedGroup:
    """Add a group to the prepared CIB."""
    group, program = f"{agent.name}-group", f"{agent.name}-service"
    resources = {**agent.resources(lab), program: services.node_name(program, pair.port).pcs}
    if pair.service_first:
        resources = dict(reversed(resources.items()))
    monitor = ["op", "monitor", f"interval={MONITOR_S}s", f"timeout={agent.monitor_timeout_s}s"]
    for name, what in resources.items():
        created = ["resource", "create", name, *what, *monitor, "--group", group]
        lab.exec(home, "pcs", "-f", _CIB, *created)
    lab.exec(home, "pcs", "-f", _CIB, "constraint", "location", group, "prefers", f"{home}=1")
    return WatchedGroup(group, list(resources), program, pair.owners)
