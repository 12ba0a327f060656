# SPDX-License-Identifier: GPL-2.0-or-later
"""The network namespaces: AWS's side, a router for each VPC, one for each node and client.

    NAME-NODE  eth0 --veth-- [bridge of the subnet] NAME-vpc-REGION-VPC  aws --veth-- NAME-aws
                                                                         igw --veth-- NAME-internet
    [NAME-vpc-REGION-VPC] --veth-- NAME-tgw-REGION-GATEWAY --veth-- [another NAME-tgw-...]

A load balancer's NAME-nlb-BALANCER has an interface in each of its subnets, like a node. Machines
of a subnet reach each other only through the router. lab.dataplane and lab.mapping add the routes
and addresses, from AWS's state.
"""

import hashlib
import ipaddress
import json
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

from lab.state import CLEAN_ENV, LabError, State
from lab.topology import (
    INTERNET_TABLE,
    PEERING_TABLE,
    Balancer,
    Eni,
    Member,
    Network,
    Topology,
    TransitGateway,
    Vpc,
)

NETNS_DIR = Path("/run/netns")
METADATA_ADDRESSES = ("169.254.169.254/32", "fd00:ec2::254/128")
_MAX_LINK_NAME = 15

_MEMBER_SYSCTLS = (
    # A redirect would bypass the router, and with it the next change of a route.
    "net.ipv4.conf.all.accept_redirects=0",
    "net.ipv6.conf.all.accept_redirects=0",
    "net.ipv6.conf.default.accept_redirects=0",
    "net.ipv4.conf.default.rp_filter=0",
    "net.ipv4.conf.all.rp_filter=0",
    "net.ipv6.conf.default.accept_dad=0",
    "net.ipv6.conf.default.accept_ra=0",
)
_ROUTER_SYSCTLS = (
    *_MEMBER_SYSCTLS,
    "net.ipv4.ip_forward=1",
    "net.ipv6.conf.all.forwarding=1",
    # Client and active node may share a subnet, but packets must pass the router.
    "net.ipv4.conf.all.send_redirects=0",
    "net.ipv4.conf.default.send_redirects=0",
    # The router answers ARP for every address it has a route to, also within the same subnet.
    "net.ipv4.conf.default.proxy_arp_pvlan=1",
    "net.ipv6.conf.default.proxy_ndp=1",
)

# Cuts and refused addresses of one member; each is an element of a set.
_MEMBER_FILTER = """
table inet lab {
    set refuse4 { type ipv4_addr; counter; }
    set refuse6 { type ipv6_addr; counter; }
    set drop4 { type ipv4_addr; flags interval; }
    set drop6 { type ipv6_addr; flags interval; }
    set cut4 { type ipv4_addr; flags interval; }
    set cut6 { type ipv6_addr; flags interval; }
    chain out {
        type filter hook output priority 0;
        ip daddr @refuse4 meta l4proto tcp reject with tcp reset
        ip6 daddr @refuse6 meta l4proto tcp reject with tcp reset
        ip daddr @drop4 drop
        ip6 daddr @drop6 drop
        ip daddr @cut4 drop
        ip6 daddr @cut6 drop
    }
    counter metadata { }
    chain in {
        type filter hook input priority 0;
        ip saddr @cut4 drop
        ip6 saddr @cut6 drop
        # The kernel's answer where nobody listens; what breaks off later has a sequence.
        ip saddr 169.254.169.254 tcp sequence 0 tcp flags & rst == rst counter name metadata
        ip6 saddr fd00:ec2::254 tcp sequence 0 tcp flags & rst == rst counter name metadata
    }
}
"""
# Drops all packets to the given endpoints of AWS.
_AWS_FILTER = """
table inet lab {
    set cut4 { type ipv4_addr; }
    chain in {
        type filter hook input priority 0;
        ip daddr @cut4 drop
    }
}
"""
# A router with this table drops all packets.
_CLOSED = """
table inet closed {
    chain forward {
        type filter hook forward priority 0; policy drop;
    }
}
"""
_OPEN = "add table inet closed; delete table inet closed"
# A router with this table drops pings.
_NO_PING = """
table inet closed {
    chain forward {
        type filter hook forward priority 0;
        icmp type { echo-request, echo-reply } drop
    }
}
"""
# A router with this table drops all packets of some links.
_CLOSED_LINKS = """
table inet closed {
    chain arriving { type filter hook prerouting priority 0; iifname { %s } drop; }
    chain leaving { type filter hook postrouting priority 0; oifname { %s } drop; }
}
"""
# The copies of nodes have the addresses of their originals, and reach AWS from others.
_COPY_TRANSLATION = """
table ip copies {
    chain arriving {
        type filter hook prerouting priority raw;
        iifname "aws" ip daddr set ip daddr map { %s }
    }
    chain leaving {
        type filter hook postrouting priority 0;
        oifname "aws" ip saddr set ip saddr map { %s }
    }
}
"""
_BLOCKS = {"refuse": "refuse", "drop": "drop"}


def path(namespace: str) -> Path:
    """Return the path of a network namespace."""
    return NETNS_DIR / namespace


def run(argv: list[str], stdin: str | None = None) -> str:
    """Run a tool and return its output. Raises LabError with its error output."""
    try:
        done = subprocess.run(
            argv, input=stdin, env=CLEAN_ENV, capture_output=True, text=True, check=False
        )
    except FileNotFoundError:
        raise LabError(f"{argv[0]} is not installed; run 'make deps'") from None
    if done.returncode != 0:
        said = (done.stderr or done.stdout).strip()
        raise LabError(f"{' '.join(argv)} ended with {done.returncode}: {said}")
    return done.stdout


def inside(namespace: str, argv: list[str]) -> list[str]:
    """Return the command line that runs argv in a network namespace."""
    return ["nsenter", f"--net={path(namespace)}", "--", *argv]


def ip_batch(namespace: str | None, commands: Iterable[str], *options: str) -> None:
    """Run several `ip` commands in one process; the first that fails raises LabError.

    The option "-6" is for commands without an address that would show the family.
    """
    where = ["-n", namespace] if namespace else []
    text = "".join(f"{command}\n" for command in commands)
    if text:
        run(["ip", *options, *where, "-batch", "-"], text)


def create_aws(name: str) -> None:
    """Create the namespace of the AWS daemon."""
    namespace = f"{name}-aws"
    ip_batch(None, [f"netns add {namespace}"])
    ip_batch(namespace, ["link set lo up"])
    run(inside(namespace, ["nft", "-f", "-"]), _AWS_FILTER)


def create(topology: Topology) -> None:
    """Create and connect all other namespaces. create_aws() must have been called."""
    name = topology.name
    routers = {network: f"{name}-{network.namespace_part}" for network in topology.networks}
    gateways = [f"{name}-{item.namespace_part}" for item in topology.transit_gateways]
    members = [f"{name}-{member.name}" for member in topology.machines.values()]
    namespaces = (*routers.values(), *gateways, *members)
    ip_batch(None, [f"netns add {namespace}" for namespace in namespaces])
    for network, namespace in routers.items():
        _create_router(network, namespace)
    for namespace in gateways:
        _sysctl(namespace, _ROUTER_SYSCTLS)
    if topology.internet is not None:
        # Packets to an Elastic IP that is not associated are dropped.
        ip_batch(routers[topology.internet], ["route add blackhole default"])
    for vpc in topology.vpcs:
        _connect_aws(topology, vpc, routers[vpc])
        if vpc.gateway and topology.internet is not None:
            _connect_internet(topology, vpc, routers[vpc], routers[topology.internet])
        if vpc.vpn_gateway and topology.premises is not None:
            _connect_premises(name, vpc, topology.premises)
    for gateway in topology.transit_gateways:
        _connect_transit(topology, gateway)
    for one, other in topology.vpc_peerings.values():
        _link(name, one, other, is_long=one.region != other.region)
        for here, there in ((one, other), (other, one)):
            sources = [cidr for subnet in there.subnets.values() for cidr in subnet.cidrs]
            _route_arriving(routers[here], there.port, PEERING_TABLE, sources)
    ip_batch(f"{name}-aws", [f"addr add {ip}/32 dev lo" for ip in set(topology.endpoints.values())])
    for member in topology.machines.values():
        namespace = f"{name}-{member.name}"
        _sysctl(namespace, _MEMBER_SYSCTLS)
        run(inside(namespace, ["nft", "-f", "-"]), _MEMBER_FILTER)
        ip_batch(None, _member_links(routers[member.vpc], namespace, member))
        # Linux names the interfaces of an instance ens5, ens6 ... or eth0, eth1 ...
        ip_batch(
            namespace,
            [
                f"link property add dev {eni.device} altname ens{5 + eni.device_index}"
                for eni in member.enis
            ],
        )
        ip_batch(
            routers[member.vpc],
            [
                command
                for eni in member.enis
                for port in [_port(member, eni.device_index)]
                for command in (
                    f"link set {port} master {eni.subnet.bridge} up",
                    f"link set {port} type bridge_slave isolated on",
                )
            ],
        )
        # Packets leave by the interface that has their source address, as in AWS's own images. Any
        # other interface would drop them by its source/destination check.
        for option, family in (("-4", "ip"), ("-6", "ip6")):
            rules = [
                f"rule add pref {_own_table(eni)} from {ip} lookup {_own_table(eni)}"
                for eni in _with_own_table(member)
                for ip in [getattr(eni, family)]
                if ip
            ]
            ip_batch(namespace, rules, option)
        configure_member(name, member)


def configure_member(name: str, member: Member | Balancer) -> None:
    """Set the network of a node, client or balancer to that of a machine that has just booted.

    Addresses, routes and tables of nftables that software has added since are removed. An address
    of lo with a label, such as lo:vpn, stays: it stands for one in the network configuration.
    """
    namespace = f"{name}-{member.name}"
    commands = ["link set lo up", "addr flush dev lo scope global label lo"]
    commands += [
        f"addr replace {address} dev lo"
        for address in METADATA_ADDRESSES
        if member.enis[0].ip6 or ":" not in address
    ]
    for eni in member.enis:
        # Setting the link down removes these routes too, and IPv6 renews the link-local address.
        commands += [f"link set {eni.device} down", f"addr flush dev {eni.device}"]
        commands += [f"link set {eni.device} address {eni.mac}"]
        commands += [f"addr add {address} dev {eni.device}" for address in eni.addresses]
        commands += [f"link set {eni.device} up"]
        for gateway in eni.subnet.gateways[: len(eni.addresses)]:
            via = gateway.partition("/")[0]
            everywhere = "::/0" if ":" in via else "0.0.0.0/0"
            route = f"route add {everywhere} via {via} dev {eni.device}"
            if eni.device_index == 0:
                commands.append(route)
            if eni in _with_own_table(member):
                commands.append(f"{route} table {_own_table(eni)}")
    ip_batch(namespace, commands)
    for table in run(inside(namespace, ["nft", "list", "tables"])).splitlines():
        if table != "table inet lab":
            run(inside(namespace, ["nft", f"delete {table}"]))


def unplug(name: str, member: Member) -> None:
    """Set a member's links down, as in a power loss."""
    ip_batch(f"{name}-{member.name}", [f"link set {eni.device} down" for eni in member.enis])


def set_carrier(name: str, member: Member, on: bool) -> None:
    """Switch the router's ends of a member's links. The member keeps its addresses and routes."""
    ports = [_port(member, eni.device_index) for eni in member.enis]
    commands = [f"link set {port} {'up' if on else 'down'}" for port in ports]
    ip_batch(f"{name}-{member.vpc.namespace_part}", commands)


def delete(name: str, parts: Iterable[str]) -> None:
    """Remove the lab's existing namespaces with everything in them."""
    present = [f"{name}-{part}" for part in parts if path(f"{name}-{part}").exists()]
    ip_batch(None, [f"netns del {namespace}" for namespace in present])


def block(name: str, node: str, addresses: list[str], how: str) -> None:
    """Make addresses refuse ("refuse") or drop ("drop") a node's packets."""
    if how not in _BLOCKS:
        raise LabError(f"'{how}' is not a way to block an address; allowed: {', '.join(_BLOCKS)}")
    unblock(name, node, addresses)
    _change_set(name, node, ["add"], [_BLOCKS[how]], addresses)


def unblock(name: str, node: str, addresses: list[str]) -> None:
    """Undo block(); does nothing if nothing is blocked."""
    _remove_from_sets(name, node, list(_BLOCKS.values()), addresses)


def refused(name: str, node: str) -> dict[str, int]:
    """Return the number of refused connections of a node by address. METADATA_ADDRESSES[0] counts
    those to the metadata service by IPv4 and IPv6.
    """
    listing = run(inside(f"{name}-{node}", ["nft", "-j", "list", "table", "inet", "lab"]))
    objects = json.loads(listing)["nftables"]
    sets = {item["set"]["name"]: item["set"] for item in objects if "set" in item}
    (metadata,) = (item["counter"]["packets"] for item in objects if "counter" in item)
    elements = [element["elem"] for element in sets["refuse4"].get("elem", [])]
    found = {element["val"]: element["counter"]["packets"] for element in elements}
    return found | {METADATA_ADDRESSES[0]: metadata}


def cut(name: str, node: str, addresses: list[str]) -> None:
    """Drop all packets between a node or client and these addresses or networks."""
    _change_set(name, node, ["add"], ["cut"], addresses)


def mend(name: str, node: str, addresses: list[str]) -> None:
    """Undo cut() for these addresses or networks; ignores those that are not cut."""
    _remove_from_sets(name, node, ["cut"], addresses)


def heal(name: str, node: str) -> None:
    """Undo every cut() of a node or client."""
    run(inside(f"{name}-{node}", ["nft", "flush set inet lab cut4; flush set inet lab cut6"]))


def swallow(name: str, addresses: list[str]) -> None:
    """Drop all packets to these endpoints of AWS, on open connections as well."""
    _change_set(name, "aws", ["add"], ["cut"], addresses)


def answer(name: str, addresses: list[str]) -> None:
    """Undo swallow(); ignores endpoints that are reachable."""
    _remove_from_sets(name, "aws", ["cut"], addresses)


def close_router(namespace: str, only_ping: bool = False) -> None:
    """Drop all packets at a router, or only pings."""
    open_router(namespace)
    run(inside(namespace, ["nft", "-f", "-"]), _NO_PING if only_ping else _CLOSED)


def close_links(namespace: str, links: list[str]) -> None:
    """Drop all packets on some links of a router."""
    run(inside(namespace, ["nft", "-f", "-"]), _CLOSED_LINKS % ((", ".join(links),) * 2))


def open_router(namespace: str) -> None:
    """Undo close_router() and close_links(); does nothing if the router is open."""
    run(inside(namespace, ["nft", _OPEN]))


def _change_set(
    name: str, node: str, verbs: list[str], bases: list[str], addresses: list[str]
) -> None:
    """Apply several operations to sets of a member's filter in one transaction."""
    elements = [
        f"element inet lab {base}{ipaddress.ip_network(address).version} {{ {address} }}"
        for base in bases
        for address in addresses
    ]
    commands = [f"{verb} {element}" for verb in verbs for element in elements]
    run(inside(f"{name}-{node}", ["nft", "; ".join(commands)]))


def _remove_from_sets(name: str, node: str, bases: list[str], addresses: list[str]) -> None:
    # Deleting a missing element is an error, adding an existing one is not: so add first.
    _change_set(name, node, ["add", "delete"], bases, addresses)


def _create_router(network: Network, namespace: str) -> None:
    """Create a router with a bridge for each subnet."""
    _sysctl(namespace, _ROUTER_SYSCTLS)
    commands = ["link set lo up"]
    commands += [f"addr add {address}/32 dev lo" for address in network.resolvers]
    for subnet in network.subnets.values():
        commands.append(f"link add {subnet.bridge} type bridge")
        commands += [f"addr add {ip} dev {subnet.bridge}" for ip in subnet.gateways]
        commands.append(f"link set {subnet.bridge} up")
    ip_batch(namespace, commands)
    _sysctl(
        namespace,
        [
            f"net.{family}.neigh.{subnet.bridge}.proxy_delay=0"
            for subnet in network.subnets.values()
            for family in ("ipv4", "ipv6")
        ],
    )


def _connect_aws(topology: Topology, vpc: Vpc, namespace: str) -> None:
    """Create the link to AWS's endpoints and a routing table for each subnet."""
    peer, aws = vpc.port, f"{topology.name}-aws"
    ip_batch(None, [f"link add aws netns {namespace} type veth peer name {peer} netns {aws}"])
    commands = [f"addr add {vpc.router_side}/30 dev aws", "link set aws up"]
    commands.append(f"route add {topology.api_net} via {vpc.aws_side}")
    ip_batch(namespace, commands)
    for subnet in vpc.subnets.values():
        _route_arriving(namespace, subnet.bridge, subnet.table)
    sources = [subnet.cidr for subnet in vpc.subnets.values()]
    if copies := [item for item in topology.members.values() if item.vpc is vpc and item.copy_of]:
        sources = [f"{item.api_source}/32" for item in copies]
        outbound = ", ".join(f"{item.enis[0].ip} : {item.api_source}" for item in copies)
        inbound = ", ".join(f"{item.api_source} : {item.enis[0].ip}" for item in copies)
        run(inside(namespace, ["nft", "-f", "-"]), _COPY_TRANSLATION % (inbound, outbound))
    ip_batch(
        aws,
        [f"addr add {vpc.aws_side}/30 dev {peer}", f"link set {peer} up"]
        + [f"route add {source} via {vpc.router_side}" for source in sources],
    )


def _connect_internet(topology: Topology, vpc: Vpc, namespace: str, internet: str) -> None:
    """Create the VPC's internet gateway, a link. lab.mapping decides which addresses pass it."""
    peer = vpc.port
    is_long = vpc.region != topology.regions[0]
    _wire(topology.name, (namespace, "igw"), (internet, peer), is_long)
    ip_batch(
        namespace,
        [
            f"addr add {vpc.gateway_side}/30 dev igw",
            "link set igw up",
        ],
    )
    _route_arriving(namespace, "igw", INTERNET_TABLE)
    ip_batch(internet, [f"addr add {vpc.internet_side}/30 dev {peer}", f"link set {peer} up"])


def _connect_transit(topology: Topology, gateway: TransitGateway) -> None:
    """Create a transit gateway's links to its VPCs, and to the peers that follow it in the list."""
    namespace = f"{topology.name}-{gateway.namespace_part}"
    for table, neighbour in gateway.neighbours.items():
        _route_arriving(namespace, neighbour.port, table)
    for vpc, subnet in gateway.vpcs.items():
        router = f"{topology.name}-{vpc.namespace_part}"
        _link(topology.name, gateway, vpc)
        _route_arriving(router, gateway.port, subnet.table)
    for peer in gateway.peers:
        if peer.index > gateway.index:
            _link(topology.name, gateway, peer, is_long=peer.region != gateway.region)


def _connect_premises(name: str, vpc: Vpc, premises: Network) -> None:
    """Create a VPN to a virtual private gateway, which announces only the network of its VPC."""
    router = f"{name}-{vpc.namespace_part}"
    _link(name, vpc, premises)
    _route_arriving(router, premises.port, PEERING_TABLE)
    route = f"route add {vpc.cidr} via inet6 {vpc.link_address} dev {vpc.port}"
    ip_batch(f"{name}-{premises.namespace_part}", [route])
    # The answers of an inbound endpoint follow the route table of its subnet.
    for subnet in vpc.subnets.values():
        endpoint = vpc.inbound_endpoint
        if endpoint and ipaddress.ip_address(endpoint) in ipaddress.ip_network(subnet.cidr):
            ip_batch(router, [f"rule add pref 90 from {endpoint} lookup {subnet.table}"])


def _wire(name: str, one: tuple[str, str], other: tuple[str, str], is_long: bool) -> None:
    """Create a link between two ends, each a namespace and a device."""
    setting = State(name).round_trip
    if is_long and setting.exists():
        line = [sys.executable, "-m", "lab.delay_line", str(setting), *one, *other]
        run(inside(f"{name}-aws", line))
    else:
        ends = f"{one[1]} netns {one[0]} type veth peer name {other[1]} netns {other[0]}"
        ip_batch(None, [f"link add {ends}"])


def _link(
    name: str, one: Network | TransitGateway, other: Network | TransitGateway, is_long: bool = False
) -> None:
    """Connect two routers; each end of the link is named after the other router."""
    one_router, router = (f"{name}-{each.namespace_part}" for each in (one, other))
    _wire(name, (one_router, other.port), (router, one.port), is_long)
    for here, there, namespace in ((one, other, one_router), (other, one, router)):
        address = f"addr add {here.link_address}/64 dev {there.port} nodad"
        ip_batch(namespace, [address, f"link set {there.port} up"])


def _route_arriving(
    namespace: str, link: str, table: int, sources: Iterable[str] = ("0.0.0.0/0", "::/0")
) -> None:
    """Use a routing table for the packets that arrive over a link from these networks."""
    for family in ("-4", "-6"):
        rules = [
            f"rule add pref {table} from {source} iif {link} lookup {table}"
            for source in sources
            if (":" in source) == (family == "-6")
        ]
        # Packets without a route in AWS's route tables are dropped; they must not reach table main.
        ip_batch(namespace, [*rules, f"rule add pref 1000 iif {link} blackhole"], family)


def _member_links(router: str, namespace: str, member: Member | Balancer) -> list[str]:
    return [
        f"link add {eni.device} address {eni.mac} netns {namespace} type veth "
        f"peer name {_port(member, eni.device_index)} netns {router}"
        for eni in member.enis
    ]


def _port(member: Member | Balancer, device_index: int) -> str:
    """Return the name of the router's end of an interface."""
    name = member.name
    if len(f"{name}.{device_index}") > _MAX_LINK_NAME:
        name = hashlib.sha256(name.encode()).hexdigest()[:12]
    return f"{name}.{device_index}"


def _with_own_table(member: Member | Balancer) -> list[Eni]:
    """Return the interfaces that need a routing table of their own: those of machines with
    several.
    """
    return member.enis if len(member.enis) > 1 else []


def _own_table(eni: Eni) -> int:
    return 10000 + eni.device_index


def _sysctl(namespace: str, settings: Iterable[str]) -> None:
    run(inside(namespace, ["sysctl", "-q", "-w", *settings]))
