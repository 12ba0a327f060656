# SPDX-License-Identifier: GPL-2.0-or-later
"""Enforces security groups in the routers of the VPCs, which all packets of an interface pass.

Each interface has a chain for each direction, and its own record of connections. The kernel's
connection tracking would be one for the whole router: an interface that takes an address over would
inherit the connections of the previous one, which it does not on AWS.
"""

import ipaddress
from collections.abc import Iterator
from typing import Any

from lab import netns
from lab.mapping import link_local
from lab.state import State
from lab.topology import Topology, Vpc

Item = dict[str, Any]

# The shortest default of EC2 for established connections of TCP.
_IDLE_S = 350
_FAMILIES = {"ip": "ipv4_addr", "ip6": "ipv6_addr"}
# The ends of a packet that are the interface and its peer: source or destination.
_ENDS = {"in": ("d", "s"), "out": ("s", "d")}
# These packets answer or continue others, and have no ports.
_ALWAYS = (
    "icmp type { echo-reply, destination-unreachable, time-exceeded } accept",
    "icmpv6 type { echo-reply, destination-unreachable, time-exceeded, packet-too-big } accept",
    "ip frag-off & 0x1fff != 0 accept",
    "frag frag-off != 0 accept",
)


class Firewall:
    """Applies the security groups of snapshots to one lab. A change ends no open connection."""

    def __init__(self, topology: Topology, state: State):
        self._topology = topology
        self._state = state
        self._applied: dict[Vpc, str] = {}

    def apply(self, snapshot: Item) -> None:
        """Replace the rules of each router in one transaction. Raises LabError."""
        for vpc in self._topology.vpcs:
            script = "\n".join(_Region(snapshot["regions"][vpc.region]).commands(vpc))
            if script != self._applied.get(vpc):
                router = self._state.netns(vpc.namespace_part)
                netns.run(netns.inside(router, ["nft", "-f", "-"]), script + "\n")
                self._applied[vpc] = script


def _family(address: str) -> str:
    return "ip6" if ":" in address else "ip"


def _chain(name: str, rules: list[str], hook: str = "") -> Iterator[str]:
    yield f"add chain inet groups {name} {hook}"
    yield f"flush chain inet groups {name}"
    yield from (f"add rule inet groups {name} {rule}" for rule in rules)


def _stateful(eni: str, direction: str, matches: list[str]) -> Iterator[str]:
    """Yield the chain that drops a packet, unless it matches or its connection is known."""
    own, peer = _ENDS[direction]
    admit, known, record = f"{eni}-{direction}-admit", [], []
    for family, address in _FAMILIES.items():
        flows, with_ports = f"{eni}-{family}", "meta l4proto { tcp, udp }"
        kind = f"{address} . {address} . inet_proto . inet_service . inet_service"
        limits = f"flags dynamic, timeout; timeout {_IDLE_S}s; size 262144;"
        yield f"add set inet groups {flows} {{ type {kind}; {limits} }}"
        key = f"{family} {own}addr . {family} {peer}addr . meta l4proto"
        key += f" . th {own}port . th {peer}port"
        known.append(f"{with_ports} {key} @{flows}")
        record.append(f"{with_ports} update @{flows} {{ {key} }}")
    yield from _chain(admit, record)
    rules = [f"{match} goto {admit}" for match in (*known, *matches)]
    yield from _chain(f"{eni}-{direction}", [*rules, "counter drop"])


def _service(rule: Item) -> str:
    """Return the match for the protocol and the ports of a rule."""
    protocol, ports = rule["protocol"], rule["ports"]
    if protocol == "all":
        return ""
    if ports and protocol in ("tcp", "udp"):
        return f"{protocol} dport >= {ports[0]} {protocol} dport <= {ports[1]}"
    if ports and protocol in ("icmp", "icmpv6"):
        return f"{protocol} type {ports[0]}"
    return f"meta l4proto {protocol}"


def _covers(rule: Item, port: int) -> bool:
    low, high = rule["ports"] or (port, port)
    return rule["protocol"] in ("all", "tcp") and low <= port <= high


class _Region:
    """Translates a region of a snapshot into commands of nft."""

    def __init__(self, region: Item):
        self._region = region
        self._rules = {group["id"]: group["rules"] for group in region["security_groups"]}
        self._balancers = {
            place: balancer
            for balancer in region["load_balancers"]
            for place in balancer["addresses"].items()
        }

    def commands(self, vpc: Vpc) -> Iterator[str]:
        yield "add table inet groups"
        leaving, arriving = [], []
        clients: list[str] = []
        for eni in (eni for eni in self._region["enis"] if eni["vpc"] == vpc.id):
            name, groups = eni["id"], self._groups(eni)
            if balancer := self._balancer(eni):
                clients += self._unwanted_clients(balancer, eni["ips"][0])
                if not groups:
                    continue  # A balancer without groups passes everything.
            yield from _stateful(name, "out", self._matches(groups, "out"))
            yield from _stateful(name, "in", [*self._matches(groups, "in"), *self._relayed(eni)])
            leaving.append(f'iifname "br*" ether saddr {eni["mac"]} jump {name}-out')
            arriving += [
                f'oifname "br*" rt {_family(hop)} nexthop {hop} jump {name}-in'
                for hop in (*eni["ips"], *eni["ips6"], link_local(eni["mac"]))
            ]
        hook = "{ type filter hook forward priority 0; }"
        yield from _chain("forward", [*_ALWAYS, *leaving, *clients, *arriving], hook)

    def _balancer(self, eni: Item) -> Item | None:
        return self._balancers.get((eni["subnet"], eni["ips"][0]))

    def _groups(self, eni: Item) -> list[str]:
        return (self._balancer(eni) or eni)["groups"]

    def _allowed(self, groups: list[str], direction: str) -> Iterator[tuple[Item, str]]:
        """Yield each rule with each of its networks. A group stands for its members' addresses."""
        for rule in (rule for group in groups for rule in self._rules.get(group, [])):
            if rule["direction"] == direction:
                members = [eni for eni in self._region["enis"] if rule["peer"] in self._groups(eni)]
                addresses = [ip for eni in members for ip in (*eni["ips"], *eni["ips6"])]
                for network in (*rule["networks"], *addresses):
                    yield rule, str(ipaddress.ip_network(network, strict=False))

    def _matches(self, groups: list[str], direction: str) -> list[str]:
        _, peer = _ENDS[direction]
        return [
            f"{_family(network)} {peer}addr {network} {_service(rule)}"
            for rule, network in self._allowed(groups, direction)
        ]

    # On AWS the groups of a target see the client's address. HAProxy sends from its own, so they are
    # applied where the client reaches the balancer.

    def _preserving(self, balancer: Item) -> Iterator[tuple[int, Item, Item]]:
        """Yield the listener's port, the target and its interface, where targets see the clients."""
        primary = {eni["instance"]: eni for eni in self._region["enis"] if eni["device_index"] == 0}
        return (
            (listener["port"], target, primary[target["id"]])
            for listener in balancer["listeners"]
            for group in self._region["target_groups"]
            if group["id"] in listener["target_groups"]
            and group["attributes"].get("preserve_client_ip.enabled") == "true"
            for target in group["targets"]
            if target["id"] in primary
        )

    def _unwanted_clients(self, balancer: Item, address: str) -> Iterator[str]:
        """Yield rules that drop the new connections of a client that some target does not admit."""
        for port, target, eni in self._preserving(balancer):
            allowed = self._allowed(eni["groups"], "in")
            rules = [(rule, network) for rule, network in allowed if _covers(rule, target["port"])]
            # A rule for the balancer's group admits all that the balancer passes on.
            if not any(rule["peer"] in balancer["groups"] for rule, _ in rules):
                others = " ".join(f"ip saddr != {one}" for _, one in rules if _family(one) == "ip")
                yield f"ip daddr {address} tcp dport {port} tcp flags syn {others} counter drop"

    def _relayed(self, eni: Item) -> Iterator[str]:
        """Yield matches for what HAProxy passes on to an interface. Health checks need a rule."""
        for (_, address), balancer in self._balancers.items():
            for _, target, interface in self._preserving(balancer):
                if interface is eni and target["port"] != target["check_port"]:
                    yield f"ip saddr {address} tcp dport {target['port']}"
