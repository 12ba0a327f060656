# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the services of a cluster: which resources lead clients to them, and where clients ask."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass, field
from typing import Any, NamedTuple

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
# Stands for the operator's command, which may contain a password.
_REQUEST = "--request"
# These agents serve the cluster, not clients. What SAPStartSrv starts belongs to a SAPInstance.
_NO_SERVERS = ("drbd", "booth-site", "SAPStartSrv")


class UnknownService(Exception):
    """The operator's options do not name one service of the cluster."""


@dataclass(frozen=True)
class Hints:
    """What the operator has said about the service."""

    resource: str | None = None
    port: int | None = None
    connect: tuple[str, int] | None = None
    request: str | None = None


class Listener(NamedTuple):
    """A program of a resource, and its port."""

    resource: Resource
    program: str
    port: int


@dataclass
class Service:
    """The AWS resources of a group, or one that is in no group."""

    name: str
    resources: list[Resource]
    # The resources that may serve the clients.
    servers: list[Resource] = field(default_factory=list)
    # None unless exactly one program of the servers listens.
    listener: Listener | None = None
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
        if "command" in self.target:
            return _REQUEST
        return "{host}:{port} ({protocol})".format(**self.target)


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


def _servers(service: Service, cluster: Cluster) -> list[Resource]:
    """Return the resources that run with the service; all others if no constraint names any."""
    configuration = cluster.configuration

    def may_serve(one: Resource) -> bool:
        return not (one.is_ours or one.is_fence_device or one.agent in _NO_SERVERS)

    companions = list(filter(may_serve, configuration.companions(service.resources[0])))
    return companions or list(filter(may_serve, configuration.resources))


def _standard_port(server: Resource) -> int | None:
    """Return the port of clients for agents that have several, or whose server is the kernel."""
    number = server.parameter("InstanceNumber")
    if server.agent in ("SAPHana", "SAPHanaController") and number.isdigit():
        return 30013 + 100 * int(number)
    return 2049 if server.agent == "nfsserver" else None


def _find_ports(service: Service, active: Node, hints: Hints) -> list[int]:
    """Return the ports of the service's resources, and set its listener."""
    servers = {one.id: one for one in service.servers}
    found = active.machine.call(node.listeners, [one.description for one in service.servers])
    named = (
        [hints.port] if hints.port else sorted(filter(None, map(_standard_port, service.servers)))
    )
    owned = [one for one in found if one["owner"] and (not named or one["port"] in named)]
    ports = named or sorted({one["port"] for one in owned})
    if len({(one["owner"], one["program"]) for one in owned}) == 1:
        first = min(owned, key=lambda one: one["port"])
        service.listener = Listener(servers[first["owner"]], first["program"], first["port"])
    return ports


def _find_target(
    service: Service, places: list[tuple[str, int]], asker: Machine, hints: Hints
) -> None:
    service.was_asked = True
    if hints.request:
        if asker.call(client.ask, {"command": hints.request})[0]:
            service.target = {"command": hints.request}
        asked = _REQUEST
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
    service.servers = _servers(service, cluster)
    ports = _find_ports(service, active, hints)
    host = None if hints.connect or hints.request else _host(service, active)
    places = [hints.connect] if hints.connect else [(host, port) for port in ports if host]
    if asker is None:
        service.silence = tr("name a machine of the clients with --client")
    elif places or hints.request:
        _find_target(service, places, asker, hints)
    elif host:
        service.silence = tr("no resource is known to listen on a port; name it with --port")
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

    def is_with_group(address: Resource) -> bool:
        companions = cluster.configuration.companions(address)
        return any(hints.resource in one.parents for one in companions)

    services = [
        Service(name, resources)
        for name, resources in groups.items()
        if hints.resource in (None, name, *(one.id for one in resources))
        or (hints.resource not in groups and is_with_group(resources[0]))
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
