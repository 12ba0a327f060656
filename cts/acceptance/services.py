# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the services of a cluster: which resources lead clients to them, and where clients ask."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass, field
from typing import Any

from acceptance.cluster import Cluster, Node, at_once
from acceptance.configuration import Resource, seconds
from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.remote import aws, client, node
from acceptance.remote.status import Status

ADDRESS_AGENTS = ("route-table-vip", "transit-gateway-vip", "secondary-ip")
# These agents change something in AWS when the service moves.
REDIRECTING_AGENTS = (*ADDRESS_AGENTS, "elastic-ip", "route53-record")
_PROBE = "nlb-health-probe"
# ssh, mail, DNS, rpcbind, pcsd, Pacemaker Remote, LLMNR, the quorum device, Hawk, DRBD, Cockpit,
# exporters of Prometheus, booth and Zabbix.
_OTHER_PORTS = {22, 25, 53, 111, 2224, 3121, 5355, 5403, 7630, *range(7788, 7800), 9090}
_OTHER_PORTS |= {9100, 9664, 9929, 10050}


class UnknownService(Exception):
    """The operator's options do not name one service of the cluster."""


@dataclass(frozen=True)
class Hints:
    """What the operator has said about the service."""

    resource: str | None = None
    port: int | None = None
    connect: tuple[str, int] | None = None
    request: str | None = None


@dataclass
class Service:
    """The AWS resources of a group, or one that is in no group."""

    name: str
    resources: list[Resource]
    # The port and program on the active node; None if they are not known for certain.
    port: int | None = None
    program: str = ""
    # How the client asks; see client.ask(). None if it has got no answer, for the reason `silence`.
    target: dict[str, Any] | None = None
    silence: str = ""
    # Whether the client had a place to ask at all.
    was_asked: bool = False
    _ids: list[str] = field(init=False)

    def __post_init__(self) -> None:
        self._ids = [one.id for one in self.resources]

    def runs_on(self, status: Status, name: str) -> bool:
        return all(status.runs(resource, name) for resource in self._ids)

    def active(self, status: Status) -> str | None:
        return next((name for name in status.nodes if self.runs_on(status, name)), None)

    def standbys(self, cluster: Cluster, status: Status, active: Node) -> list[Node]:
        """Return the other nodes that may run the service, those of the same region first."""
        banned = status.banned([self.name, *self._ids]) | {active.name}
        found = [one for one in cluster.nodes.values() if one.name not in banned]
        return sorted(found, key=lambda one: one.region != active.region)

    @property
    def ttl_s(self) -> float:
        """Return for how long clients may keep an old answer of DNS."""
        records = [one for one in self.resources if one.agent == "route53-record"]
        return max((seconds(one.parameter("ttl", "10s")) for one in records), default=0)

    @property
    def question(self) -> str:
        assert self.target is not None
        return self.target.get("command") or "{host}:{port} ({protocol})".format(**self.target)


def present_addresses(resource: Resource, active: Node) -> list[str]:
    """Return the addresses of a resource that its node has."""
    present = active.machine.call(node.addresses)
    wanted = [str(ipaddress.ip_interface(word).ip) for word in resource.words("ip")]
    return [address for address in wanted if address in present]


def _host(service: Service, active: Node) -> str | None:
    """Return the name or address that clients use."""
    by_agent = {one.agent: one for one in reversed(service.resources)}
    if record := by_agent.get("route53-record"):
        return record.parameter("name").rstrip(".")
    if elastic := by_agent.get("elastic-ip"):
        if elastic.parameter("public_ip"):
            return elastic.parameter("public_ip")
        which = {"AllocationId.1": elastic.parameter("allocation_id")}
        text = active.machine.call(aws.require_ec2, active.region, "DescribeAddresses", which)
        return re.findall("<publicIp>(.*?)</publicIp>", text)[0]
    found = [address for one in service.resources for address in present_addresses(one, active)]
    return found[0] if found else None


def _programs(one: Node) -> dict[int, str]:
    """Return the program of each port; an empty name for the kernel."""
    found = one.machine.call(node.listeners)
    return {port["port"]: min(port["processes"].values(), default="") for port in found}


def _find_port(service: Service, cluster: Cluster, active: Node, hints: Hints) -> list[int]:
    """Set the service's port if only one program can be meant. Returns the possible ports."""
    programs = _programs(active)
    probes = {int(one.parameter("port", "0")) for one in cluster.ours if one.agent == _PROBE}
    ports = programs.keys() - _OTHER_PORTS - probes
    # A standby usually does not run the service. A replicated database is the exception.
    others = [one for one in cluster.nodes.values() if one is not active]
    only_here = ports.difference(*at_once(_programs, others))
    found = [hints.port] if hints.port else sorted(only_here or ports)
    names = {programs.get(port, "") for port in found}
    if len(names) == 1 and "" not in names and "systemd" not in names:
        service.port, service.program = found[0], names.pop()
    return found


def _find_target(
    service: Service, places: list[tuple[str, int]], asker: Machine, hints: Hints
) -> None:
    service.was_asked = True
    if hints.request:
        if asker.call(client.ask, {"command": hints.request})[0]:
            service.target = {"command": hints.request}
        asked = hints.request
    else:
        protocols = at_once(lambda place: asker.call(client.find_protocol, *place), places)
        for (host, port), protocol in reversed(list(zip(places, protocols))):
            if protocol:
                service.target = {"host": host, "port": port, "protocol": protocol}
        asked = ", ".join(f"{host}:{port}" for host, port in places)
    service.silence = tr(
        "{client} gets no answer from {asked}; check its route and the security groups, or name the "
        "service with --port or --connect",
        client=asker.host,
        asked=asked,
    )


def _examine(service: Service, cluster: Cluster, asker: Machine | None, hints: Hints) -> None:
    name = service.active(cluster.first)
    if name is None:
        service.silence = tr("the service does not run")
        return
    active = cluster.nodes[name]
    ports = _find_port(service, cluster, active, hints)
    host = None if hints.connect or hints.request else _host(service, active)
    places = [hints.connect] if hints.connect else [(host, port) for port in ports if host]
    if asker is None:
        service.silence = tr("name a machine of the clients with --client")
    elif places or hints.request:
        _find_target(service, places, asker, hints)
    else:
        service.silence = tr("say with --connect HOST:PORT where clients reach the service")


def find(cluster: Cluster, asker: Machine | None, hints: Hints) -> list[Service]:
    """Return the services that have one active node; only that of `hints.resource` if it is set."""
    groups: dict[str, list[Resource]] = {}
    for one in cluster.ours:
        if one.agent in (*REDIRECTING_AGENTS, _PROBE) and not one.is_cloned:
            groups.setdefault([*one.parents, one.id][0], []).append(one)
    # The address of a booth site serves the cluster, not clients.
    for one in cluster.configuration.resources:
        if one.agent == "booth-site" and one.parents:
            groups.pop(one.parents[0], None)
    services = [
        Service(name, resources)
        for name, resources in groups.items()
        if hints.resource in (None, name, *(one.id for one in resources))
    ]
    if hints.resource and not services:
        raise UnknownService(
            tr(
                "--resource {given}: the cluster has no such service; allowed: {allowed}",
                given=hints.resource,
                allowed=", ".join(groups),
            )
        )
    if len(services) > 1 and (hints.port or hints.connect or hints.request):
        raise UnknownService(
            tr(
                "--port, --connect and --request need --resource; allowed: {allowed}",
                allowed=", ".join(groups),
            )
        )
    for service in services:
        _examine(service, cluster, asker, hints)
    return services
