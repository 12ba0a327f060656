# SPDX-License-Identifier: GPL-2.0-or-later
"""The scenarios of the lab, and a typed view of the lab that AWS has created.

The dictionary of a scenario is written to lab.json. The AWS daemon creates everything in it, adds
ids and MAC addresses and writes topology.json, which Topology reads.
"""

import copy
import ipaddress
import json
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property, lru_cache
from pathlib import Path
from typing import Any

from lab import neighbourhood, peered_vpcs
from lab.aws.balancer_dns import CROSS_ZONE
from lab.state import REPOSITORY, LabError, State

REGION = "ap-northeast-1"
OSAKA, SINGAPORE = "ap-northeast-3", "ap-southeast-1"
VIP = "10.1.0.10"
SECONDARY = "10.0.2.50"
VIP6 = "2001:db8:200::10"
MAX_NODES = 8
INTERNET_CIDR = "198.51.100.0/24"
PREMISES_CIDR = "172.16.0.0/24"
ZONE = "corp.example."
RECORD_TTL_S = 10
# Addresses that move between nodes of one region only.
OWN_ADDRESSES = {REGION: "10.1.1.10", OSAKA: "10.1.2.10"}
OWN_NETWORKS = {REGION: "10.1.1.0/24", OSAKA: "10.1.2.0/24"}
# The regions that a VPN connects, with the second number of their addresses.
VPN_SITES = {REGION: 0, OSAKA: 2}
CITIES = {REGION: "tokyo", OSAKA: "osaka"}
# The name of the transit gateway of each region.
HUB = "hub"
# The number of a router's routing table for packets from the internet.
INTERNET_TABLE = 99
# The same for packets from a peered VPC, and from a virtual private gateway.
PEERING_TABLE = 98
# The subnets, and the third number of their addresses.
SUBNETS = {"public-a": 1, "private-a": 2, "public-c": 3, "private-c": 4}
PRIVATE = {name: number for name, number in SUBNETS.items() if name.startswith("private")}
# An Elastic IP, and the address of n1 in the public zone.
PUBLIC_IP = "52.9.0.12"
# A client in the internet.
OUTSIDE = {"internet": True, "ip": "198.51.100.100"}
# Port and HTTP health check of a load balancer's target group.
WEB_PORT = 8080
WEB_CHECK = {"protocol": "HTTP", "port": 3998, "path": "/"}
TEMPLATE = REPOSITORY / "xml" / "cloudformation" / "cluster.yaml"
# A public key of zeros, because the lab has no sshd.
_SSH_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + "A" * 43


# --- scenarios -----------------------------------------------------------------------------


@dataclass(frozen=True)
class _Place:
    """A region with one VPC, called main: 10.NUMBER.0.0/16, with an IPv6 block if `six`."""

    region: str
    number: int
    six: bool

    @property
    def cidrs(self) -> list[str]:
        return [f"10.{self.number}.0.0/16", *([f"{self._prefix6}::/56"] if self.six else [])]

    @property
    def _prefix6(self) -> str:
        return f"2001:db8:10{self.number}"

    def subnet(self, number: int, zone: str) -> dict[str, Any]:
        """The lab.json entry of a subnet."""
        return {
            "cidr": f"10.{self.number}.{number}.0/24",
            "az": f"{self.region}{zone}",
            "cidr6": f"{self._prefix6}:{number}::/64" if self.six else None,
        }

    def member(self, subnet: str, host: int) -> dict[str, Any]:
        """The lab.json entry of a machine in one of the subnets."""
        number = SUBNETS[subnet]
        return {
            "region": self.region,
            "vpc": "main",
            "subnet": subnet,
            "ip": f"10.{self.number}.{number}.{host}",
            "ip6": f"{self._prefix6}:{number}::{host}" if self.six else None,
        }

    def node(self, subnet: str, host: int) -> dict[str, Any]:
        """The lab.json entry of a node of the cluster."""
        return {**self.member(subnet, host), "role": "ocf-aws-node"}

    def vpc(self, subnets: dict[str, Any], route_tables: dict[str, Any]) -> dict[str, Any]:
        """The lab.json entry of the VPC."""
        cidr, cidr6 = (*self.cidrs, None)[:2]
        return {"cidr": cidr, "cidr6": cidr6, "subnets": subnets, "route_tables": route_tables}

    def vip_routes(self, target: str) -> dict[str, str]:
        """The routes of the virtual IP addresses."""
        return dict.fromkeys([f"{VIP}/32", f"{VIP6}/128"][: len(self.cidrs)], target)


# The regions that are connected by transit gateways.
_PLACES = {
    region: _Place(region, number, six=True)
    for region, number in ((REGION, 0), (OSAKA, 2), (SINGAPORE, 4))
}


def _textbook(nodes: int, six: bool = False) -> dict[str, Any]:
    """VPC 10.0.0.0/16 with a public and a private subnet in two zones, as AWS's guides draw it."""
    place = _Place(REGION, 0, six)
    private = list(PRIVATE)
    members = {
        f"n{index + 1}": place.node(private[index % 2], 10 + index // 2) for index in range(nodes)
    }
    route_tables = {
        "public": {"subnets": ["public-a", "public-c"], "routes": {}},
        "private-a": {"subnets": ["private-a"], "routes": place.vip_routes("n1")},
        "private-c": {"subnets": ["private-c"], "routes": place.vip_routes("n1")},
    }
    return {
        "regions": {REGION: {"vpcs": {"main": place.vpc(_subnets(place), route_tables)}}},
        "nodes": members,
        "clients": {
            "client": place.member("private-a", 100),
            "client-c": place.member("private-c", 100),
        },
    }


def _three_zones(nodes: int) -> dict[str, Any]:
    """The textbook VPC with a private subnet in a third zone; the nodes are placed in each in turn."""
    place = _Place(REGION, 0, six=False)
    lab = _textbook(nodes)
    vpc = lab["regions"][REGION]["vpcs"]["main"]
    third, number = "private-d", 6
    vpc["subnets"][third] = place.subnet(number, "d")
    vpc["route_tables"][third] = {"subnets": [third], "routes": place.vip_routes("n1")}
    subnets = [*PRIVATE.items(), (third, number)]
    for index, member in enumerate(lab["nodes"].values()):
        member["subnet"], number = subnets[index % 3]
        member["ip"] = f"10.0.{number}.{10 + index // 3}"
        member["instance"] = _instance_id(index)
    return lab


def _instance_id(index: int) -> str:
    """A fixed id, so that a CIB can name the instances to be fenced."""
    return f"i-0a{index + 1:015}"


def _dual_stack(nodes: int) -> dict[str, Any]:
    """The textbook VPC with IPv6 as well, and a route for an IPv6 address."""
    return _textbook(nodes, six=True)


def _ten_tables(nodes: int) -> dict[str, Any]:
    """The textbook VPC with eight more route tables that hold the route."""
    lab = _textbook(nodes)
    tables = lab["regions"][REGION]["vpcs"]["main"]["route_tables"]
    for number in range(3, 11):
        tables[f"extra-{number}"] = {"subnets": [], "routes": {f"{VIP}/32": "n1"}}
    return lab


def _two_interfaces(nodes: int) -> dict[str, Any]:
    """The dual-stack VPC; every node has a second interface, whose source/destination check is
    always on.
    """
    lab = _dual_stack(nodes)
    for member in lab["nodes"].values():
        network, _, host = member["ip"].rpartition(".")
        member["extra_enis"] = [
            {
                "subnet": member["subnet"],
                "ip": f"{network}.{int(host) + 40}",
                "source_dest_check": True,
            }
        ]
    return lab


def _nlb(nodes: int) -> dict[str, Any]:
    """The textbook VPC with a Network Load Balancer in both private subnets.

    Port 5432 leads to port 5432 of the nodes, with health checks by TCP on port 3999, which the
    agent nlb-health-probe answers. Port 80 leads to port 8080, with health checks by HTTP on port
    3998.
    """

    lab = _textbook(nodes)
    targets = list(lab["nodes"])
    lab["target_groups"] = {
        "db": _target_group(targets, 5432, {"protocol": "TCP", "port": 3999}),
        "web": _target_group(targets, WEB_PORT, WEB_CHECK),
    }
    lab["load_balancers"] = {"nlb": _balancer({5432: "db", 80: "web"})}
    return lab


def _target_group(targets: list[str], port: int, health_check: dict[str, Any]) -> dict[str, Any]:
    return {
        "region": REGION,
        "vpc": "main",
        "port": port,
        # The fastest health check that AWS offers; its defaults are 30 s, 5 successes and 2
        # failures.
        "health_check": {
            "interval_s": 5,
            "timeout_s": 2,
            "healthy": 2,
            "unhealthy": 2,
            **health_check,
        },
        "attributes": {"deregistration_delay.timeout_seconds": "5"},
        "targets": targets,
    }


def _balancer(target_groups: dict[int, str]) -> dict[str, Any]:
    """A balancer in both private subnets with a listener for each port and target group."""
    return {
        "region": REGION,
        "vpc": "main",
        "subnets": list(PRIVATE),
        "listeners": [{"port": port, "target_group": name} for port, name in target_groups.items()],
    }


def _dns(nodes: int) -> dict[str, Any]:
    """The dual-stack VPC with two hosted zones of one name, private and public; their records point
    to n1.

    A client in the internet uses the public zone; each node has an Elastic IP.
    """
    lab = _dual_stack(nodes)
    region = lab["regions"][REGION]
    _connect_to_internet(lab)
    first_public = ipaddress.ip_address(PUBLIC_IP)
    region["elastic_ips"] = {
        node: {"public_ip": str(first_public + number), "node": node}
        for number, node in enumerate(lab["nodes"])
    }
    first = lab["nodes"]["n1"]

    def zone(private: bool, ip: str) -> dict[str, Any]:
        db, web = f"db.{ZONE}", f"web.{ZONE}"
        records = [{"name": db, "type": "A", "ttl": RECORD_TTL_S, "values": [ip]}]
        if private:
            values = [first["ip6"]]
            records.append({"name": db, "type": "AAAA", "ttl": RECORD_TTL_S, "values": values})
        for identifier, weight, value in (("blue", 3, ip), ("green", 1, "192.0.2.1")):
            weighted = {"set_identifier": identifier, "weight": weight, "values": [value]}
            records.append({"name": web, "type": "A", "ttl": RECORD_TTL_S, **weighted})
        vpcs = {"vpcs": [f"{REGION}/main"]} if private else {}
        return {"name": ZONE, "private": private, **vpcs, "records": records}

    lab["zones"] = [zone(True, first["ip"]), zone(False, PUBLIC_IP)]
    return lab


def _connect_to_internet(lab: dict[str, Any]) -> None:
    """Connect the subnets of Tokyo to the internet, and add a client in the internet."""
    vpc = lab["regions"][REGION]["vpcs"]["main"]
    vpc["internet_gateway"] = True
    for table in vpc["route_tables"].values():
        table["routes"]["0.0.0.0/0"] = "igw"
    lab["clients"]["outside"] = dict(OUTSIDE)


def _complete(nodes: int) -> dict[str, Any]:
    """The VPC of the scenario dns, with an address or record for every agent."""
    lab = _dns(nodes)
    lab["regions"][REGION]["elastic_ips"] = {"web": {"public_ip": PUBLIC_IP, "node": None}}
    return lab


def _neighbourhood(nodes: int) -> dict[str, Any]:
    """The scenario complete with a load balancer that has no targets yet, among other teams."""
    lab = _complete(nodes)
    lab["target_groups"] = {"web": _target_group([], WEB_PORT, {"interval_s": 30})}
    lab["load_balancers"] = {"nlb": _balancer({80: "web"})}
    return neighbourhood.around(lab)


def _public(nodes: int) -> dict[str, Any]:
    """The textbook VPC with an internet gateway; nodes and client are in the public subnets.

    One Elastic IP is not associated, the other belongs to the client. The text of the first is the
    beginning of the second.
    """
    lab = _textbook(nodes)
    content = lab["regions"][REGION]
    vpc = content["vpcs"]["main"]
    vpc["internet_gateway"] = True
    vpc["route_tables"]["public"]["routes"]["0.0.0.0/0"] = "igw"
    content["elastic_ips"] = {
        "web": {"public_ip": PUBLIC_IP, "node": None},
        "other": {"public_ip": f"{PUBLIC_IP}3", "node": "client"},
    }
    for member in (*lab["nodes"].values(), lab["clients"]["client"]):
        member["subnet"] = member["subnet"].replace("private", "public")
        member["ip"] = _in_subnet(vpc, member["subnet"], member["ip"])
    lab["clients"]["outside"] = dict(OUTSIDE)
    return lab


def _one_subnet(nodes: int) -> dict[str, Any]:
    """The dual-stack VPC with all nodes in one subnet, where secondary addresses can move."""
    lab = _dual_stack(nodes)
    for index, member in enumerate(lab["nodes"].values()):
        member["subnet"] = "private-a"
        member["ip"], member["ip6"] = f"10.0.2.{10 + index}", f"2001:db8:100:2::{10 + index}"
    return lab


def _mesh(nodes: int) -> dict[str, Any]:
    """Three regions, each peered with both others."""
    return _regions(nodes, [(REGION, OSAKA), (OSAKA, SINGAPORE), (REGION, SINGAPORE)])


def _chain(nodes: int) -> dict[str, Any]:
    """Three regions; Osaka and Singapore reach each other only through Tokyo."""
    return _regions(nodes, [(REGION, OSAKA), (REGION, SINGAPORE)])


def _regions(nodes: int, peerings: list[tuple[str, str]]) -> dict[str, Any]:
    """Dual-stack VPCs in Tokyo, Osaka and Singapore, each with a transit gateway called hub.

    The nodes are placed in Tokyo and Osaka alternately, and each region has a client. The arbiter
    in Singapore is a machine for a quorum device or for booth.
    """
    places = _PLACES
    private = list(PRIVATE)
    members = {
        f"n{index + 1}": {
            **places[(REGION, OSAKA)[index % 2]].node(private[index // 2 % 2], 10 + index // 4),
            "instance": _instance_id(index),
        }
        for index in range(nodes)
    }
    hops = {region: _next_hops(region, peerings) for region in places}
    return {
        "regions": {
            region: _region_with_hub(place, list(places.values()), hops[region])
            for region, place in places.items()
        },
        "peerings": [
            {"from": f"{one}/{HUB}", "to": f"{other}/{HUB}", "tables": ["peers", "peers"]}
            for one, other in peerings
        ],
        "nodes": members,
        "clients": {
            "tokyo": places[REGION].member("private-a", 100),
            "osaka": places[OSAKA].member("private-a", 100),
            "singapore": places[SINGAPORE].member("private-a", 100),
            "arbiter": places[SINGAPORE].member("private-a", 200),
        },
    }


def _region_with_hub(
    place: _Place, places: list[_Place], next_hops: dict[str, str]
) -> dict[str, Any]:
    """One of the regions, with routes to all VPCs and with the virtual IP addresses routed to n1."""
    to_others = {cidr: f"tgw:{HUB}" for other in places if other != place for cidr in other.cidrs}
    to_vip = place.vip_routes("n1" if place.region == REGION else f"tgw:{HUB}")
    route_tables = {
        subnet: {"subnets": [subnet], "routes": to_vip | to_others} for subnet in PRIVATE
    }
    subnets = {
        subnet: place.subnet(number, subnet.rpartition("-")[2])
        for subnet, number in PRIVATE.items()
    }

    def towards(region: str) -> str:
        return "vpc:main" if region == place.region else f"peering:{next_hops[region]}/{HUB}"

    routes = {cidr: towards(other.region) for other in places for cidr in other.cidrs}
    routes |= place.vip_routes(towards(REGION))
    hub = {
        "vpcs": {"main": {"table": "vpcs", "subnets": list(PRIVATE)}},
        "route_tables": {"vpcs": {"routes": dict(routes)}, "peers": {"routes": dict(routes)}},
    }
    return {"vpcs": {"main": place.vpc(subnets, route_tables)}, "transit_gateways": {HUB: hub}}


def _next_hops(origin: str, peerings: list[tuple[str, str]]) -> dict[str, str]:
    """Return the next region on a shortest way from one region to each other."""
    pairs = [pair for a, b in peerings for pair in ((a, b), (b, a))]
    found = {b: b for a, b in pairs if a == origin}
    reached = list(found)
    for region in reached:
        for a, b in pairs:
            if a == region and b != origin and b not in found:
                found[b] = found[region]
                reached.append(b)
    return found


def _with_own_address(lab: dict[str, Any], home: str, node: str) -> None:
    """Add an address that moves only inside one region, first routed to a node of it.

    In other regions its routes never change.
    """
    destination = f"{OWN_ADDRESSES[home]}/32"
    for region, content in lab["regions"].items():
        here = region == home
        for table in content["vpcs"]["main"]["route_tables"].values():
            table["routes"][destination] = node if here else f"tgw:{HUB}"
        for table in content["transit_gateways"][HUB]["route_tables"].values():
            table["routes"][destination] = "vpc:main" if here else f"peering:{home}/{HUB}"


def _with_own_addresses(lab: dict[str, Any]) -> dict[str, Any]:
    """The regions with an additional address in each that has nodes; the first node has it."""
    if len(lab["nodes"]) < len(OWN_ADDRESSES):
        raise LabError(f"this scenario needs --nodes {len(OWN_ADDRESSES)} or more")
    for index, home in enumerate(OWN_ADDRESSES):
        _with_own_address(lab, home, f"n{index + 1}")
    return lab


def _two_clusters(nodes: int) -> dict[str, Any]:
    """The regions with a cluster in each that has nodes, and an address for its booth site."""
    lab = _with_own_addresses(_mesh(nodes))
    lab["clusters"] = {
        name: [node for node, member in lab["nodes"].items() if member["region"] == region]
        for name, region in (("tokyo", REGION), ("osaka", OSAKA))
    }
    return lab


def _regions_dns(nodes: int) -> dict[str, Any]:
    """The regions with an address in each, and a private zone for all VPCs with a record for n1."""
    lab = _with_own_addresses(_mesh(nodes))
    lab["zones"] = [_zone_of_all(lab, OWN_ADDRESSES[REGION])]
    return lab


def _zone_of_all(lab: dict[str, Any], ip: str) -> dict[str, Any]:
    """A private zone for the VPCs of all regions, with a record for an address."""
    return {
        "name": ZONE,
        "private": True,
        "vpcs": [f"{region}/main" for region in lab["regions"]],
        "records": [{"name": f"db.{ZONE}", "type": "A", "ttl": RECORD_TTL_S, "values": [ip]}],
    }


def _vpn(nodes: int) -> dict[str, Any]:
    """Tokyo and Osaka, which only VPN gateways connect, through the internet.

    There is a cluster in each region, with two gateways and every second one of the nodes. The
    routes to the other region first lead to the first gateway. Each region has an address of its
    own, and a record in a private zone names that of Tokyo.
    """
    lab: dict[str, Any] = {"regions": {}, "nodes": {}, "clients": {}, "clusters": {}}
    places = {region: _Place(region, number, six=False) for region, number in VPN_SITES.items()}
    for number, (region, place) in enumerate(places.items()):
        city = CITIES[region]
        others = [other for other in places if other != region]
        members = {
            f"n{index + 1}": place.node(("private-a", "private-c")[index // 2 % 2], 10 + index // 4)
            for index in range(number, nodes, len(places))
        }
        gateways = {
            # A machine that forwards packets needs the check of its interface off.
            f"{city}-gw{index}": place.node(subnet, 20) | {"source_dest_check": False}
            for index, subnet in enumerate(("public-a", "public-c"), 1)
        }
        first = next(iter(gateways))
        to_others = {
            cidr: first for other in others for cidr in (*places[other].cidrs, OWN_NETWORKS[other])
        }
        here = {f"{OWN_ADDRESSES[region]}/32": next(iter(members), first)}
        lab["regions"][region] = {
            "vpcs": {
                "main": {
                    **place.vpc(_subnets(place), _tables_by_subnet(here, to_others)),
                    "internet_gateway": True,
                }
            },
            "elastic_ips": {
                name: {"public_ip": f"52.9.{number + 1}.{index}", "node": name}
                for index, name in enumerate(gateways, 1)
            },
        }
        lab["nodes"] |= members | gateways
        lab["clusters"][city] = [*members, *gateways]
        lab["clients"][f"{city}-client"] = place.member("private-a", 100)
    for index, member in enumerate(lab["nodes"].values()):
        member["instance"] = _instance_id(index)
    lab["zones"] = [_zone_of_all(lab, OWN_ADDRESSES[REGION])]
    return lab


def _peered_regions(nodes: int) -> dict[str, Any]:
    """Tokyo and Osaka with a VPC peering, an empty private zone for both, and a client on premises.

    The premises have a VPN to each region, and a DNS server that forwards to an inbound endpoint of
    Route 53 Resolver in each.
    """
    tokyo, osaka = (_Place(region, number, six=False) for region, number in VPN_SITES.items())
    lab: dict[str, Any] = {"regions": {}, "nodes": {}, "clients": {}}
    for here, there in ((tokyo, osaka), (osaka, tokyo)):
        routes = {there.cidrs[0]: f"pcx:{there.region}/main", PREMISES_CIDR: "vgw"}
        vpc = here.vpc(_subnets(here), {"private": {"subnets": list(PRIVATE), "routes": routes}})
        vpc["inbound_endpoint"] = here.member("private-a", 253)["ip"]
        lab["regions"][here.region] = {"vpcs": {"main": vpc}}
        lab["clients"][CITIES[here.region]] = here.member("private-a", 100)
    lab["regions"][REGION]["vpc_peerings"] = [{"vpcs": ["main", f"{OSAKA}/main"]}]
    for index in range(nodes):
        node = (tokyo, osaka)[index % 2].node(list(PRIVATE)[index // 2 % 2], 10 + index // 4)
        lab["nodes"][f"n{index + 1}"] = node | {"instance": _instance_id(index)}
    lab["clients"]["office"] = {"premises": True, "ip": "172.16.0.100"}
    lab["zones"] = [_zone_of_all(lab, "") | {"records": []}]
    return lab


def _subnets(place: _Place) -> dict[str, Any]:
    """A public and a private subnet in two zones."""
    return {name: place.subnet(number, name[-1]) for name, number in SUBNETS.items()}


def _tables_by_subnet(here: dict[str, str], to_others: dict[str, str]) -> dict[str, Any]:
    """A route table for the public subnets, where the gateways are, and one for each private subnet.

    The gateways forward packets to the addresses of this region, so their table needs these routes.
    """
    public = {"subnets": ["public-a", "public-c"], "routes": {"0.0.0.0/0": "igw"} | here}
    return {"public": public} | {
        subnet: {"subnets": [subnet], "routes": here | to_others} for subnet in PRIVATE
    }


def _everything(nodes: int) -> dict[str, Any]:
    """The regions with an address or record for every agent at the same time.

    The nodes of each region share a subnet, so that the Elastic IP and the secondary address can
    move. Tokyo has at least two nodes, which are the balancer's targets.
    """
    lab = _mesh(nodes)
    in_tokyo = max(2, nodes // 2)
    for index, member in enumerate(lab["nodes"].values()):
        far = index >= in_tokyo
        place = _PLACES[OSAKA if far else REGION]
        member |= place.node("private-a", 10 + index - far * in_tokyo)
    _connect_to_internet(lab)
    lab["regions"][REGION]["elastic_ips"] = {"web": {"public_ip": PUBLIC_IP, "node": None}}
    _with_own_address(lab, REGION, "n1")
    lab["zones"] = [_zone_of_all(lab, lab["nodes"]["n1"]["ip"])]
    targets = list(lab["nodes"])[:in_tokyo]
    lab["target_groups"] = {"web": _target_group(targets, WEB_PORT, WEB_CHECK)}
    lab["load_balancers"] = {"nlb": _balancer({80: "web"})}
    return lab


def _cloudformation(nodes: int) -> dict[str, Any]:
    """The stack of the shipped template, with a VPC of its own. The lab provides the package."""
    if nodes != 2:
        raise LabError(f"--nodes {nodes}: the template of the scenario cloudformation has 2 nodes")

    def instance(resource: str) -> dict[str, str]:
        return {"region": REGION, "vpc": "main", "resource": resource}

    return {
        "stack": {
            "name": "ocf-aws",
            "region": REGION,
            "template": str(TEMPLATE),
            "parameters": {"ImageId": "ami-0123456789abcdef0", "SshPublicKey": _SSH_KEY},
        },
        "regions": {REGION: {"vpcs": {"main": {"resource": "Vpc", "internet_gateway": True}}}},
        "nodes": {"n1": instance("Node1"), "n2": instance("Node2")},
        "clients": {"client": instance("Client")},
    }


def _in_subnet(vpc: dict[str, Any], subnet: str, ip: str) -> str:
    """Return the address with the same host number in another subnet."""
    host = int(ip.rpartition(".")[2])
    return str(ipaddress.ip_network(vpc["subnets"][subnet]["cidr"])[host])


SCENARIOS: dict[str, Callable[[int], dict[str, Any]]] = {
    "textbook": _textbook,
    "three-zones": _three_zones,
    "dual-stack": _dual_stack,
    "ten-tables": _ten_tables,
    "two-interfaces": _two_interfaces,
    "public": _public,
    "one-subnet": _one_subnet,
    "peered-vpcs": lambda nodes: peered_vpcs.spread(_textbook(nodes)),
    "nlb": _nlb,
    "dns": _dns,
    "complete": _complete,
    "neighbourhood": _neighbourhood,
    "regions": _mesh,
    "regions-chain": _chain,
    "regions-two-clusters": _two_clusters,
    "regions-dns": _regions_dns,
    "peered-regions": _peered_regions,
    "everything": _everything,
    "vpn": _vpn,
    "cloudformation": _cloudformation,
}


def enable_cross_zone(lab: dict[str, Any]) -> None:
    """Switch cross-zone load balancing on for every balancer of a lab.json. Raises LabError."""
    if not lab.get("load_balancers"):
        raise LabError(
            "--cross-zone: the scenario has no load balancer; use another one, such as nlb"
        )
    for balancer in lab["load_balancers"].values():
        balancer.setdefault("attributes", {})[CROSS_ZONE] = "true"


def disable_source_dest_check(lab: dict[str, Any]) -> None:
    """Switch the source/destination check of the first interface of every node of a lab.json off."""
    for member in lab["nodes"].values():
        member["source_dest_check"] = False


def describe(name: str, scenario: str | dict[str, Any], nodes: int) -> dict[str, Any]:
    """Return the contents of lab.json for a scenario, given by name or as a dictionary.

    Raises LabError if the scenario is not possible.
    """
    if isinstance(scenario, dict):
        return {"name": name, "api_net": "198.18.0.0/24", **copy.deepcopy(scenario)}
    if scenario not in SCENARIOS:
        raise LabError(f"scenario '{scenario}' is unknown; there are {', '.join(SCENARIOS)}")
    if not 1 <= nodes <= MAX_NODES:
        raise LabError(f"--nodes {nodes}: a lab has from 1 to {MAX_NODES} nodes")
    return {"name": name, "api_net": "198.18.0.0/24", **SCENARIOS[scenario](nodes)}


# --- typed view ----------------------------------------------------------------------------


@dataclass(frozen=True)
class Subnet:
    """One subnet: a bridge in its VPC's router, with its own routing table."""

    name: str
    id: str
    index: int
    cidr: str
    cidr6: str | None

    @property
    def bridge(self) -> str:
        return f"br{self.index}"

    @property
    def table(self) -> int:
        """The kernel routing table for packets from this subnet."""
        return 100 + self.index

    @property
    def gateways(self) -> list[str]:
        """The router's addresses in this subnet with prefix length: the first host of each network."""
        return [_first_host(cidr) for cidr in self.cidrs]

    @property
    def cidrs(self) -> list[str]:
        return [self.cidr] + ([self.cidr6] if self.cidr6 else [])


@dataclass(frozen=True, eq=False)
class Network:
    """A namespace that routes between its subnets and to other networks: a VPC, the internet, or the
    premises.
    """

    name: str
    id: str | None
    cidr: str
    subnets: dict[str, Subnet]

    @property
    def namespace_part(self) -> str:
        """The part of its namespace's name after NAME-."""
        return self.name

    @property
    def resolvers(self) -> list[str]:
        """The address of the resolver: the network address plus two."""
        return [str(ipaddress.ip_network(self.cidr).network_address + 2)]

    @property
    def port(self) -> str:
        """The name of the other end of a link from this network's router."""
        return self.name

    @property
    def link_address(self) -> str:
        """The address of its router on the links to other routers."""
        return "fe80::3:0"


@dataclass(frozen=True, eq=False)
class Vpc(Network):
    """One VPC; with a gateway it is connected to the internet."""

    id: str
    region: str
    index: int
    gateway: bool
    vpn_gateway: str | None  # the id of its virtual private gateway, which leads to the premises
    inbound_endpoint: str | None  # the address of its resolver for other networks

    @property
    def namespace_part(self) -> str:
        return f"vpc-{self.region}-{self.name}"

    @property
    def resolvers(self) -> list[str]:
        """Its own address, the one that is the same in every VPC, and the inbound endpoint."""
        return [*super().resolvers, "169.254.169.253", *filter(None, [self.inbound_endpoint])]

    @property
    def tables(self) -> list[int]:
        """The kernel routing tables in its router."""
        return [PEERING_TABLE, INTERNET_TABLE, *(subnet.table for subnet in self.subnets.values())]

    @property
    def port(self) -> str:
        return f"vpc{self.index}"

    @property
    def link_address(self) -> str:
        return f"fe80::1:{self.index:x}"

    @property
    def aws_side(self) -> str:
        """The address of the AWS side on the link to this VPC's router."""
        return f"198.19.{self.index}.1"

    @property
    def router_side(self) -> str:
        return f"198.19.{self.index}.2"

    @property
    def internet_side(self) -> str:
        """The address of the internet's side on the link to this VPC's router."""
        return f"198.19.{self.index + 100}.1"

    @property
    def gateway_side(self) -> str:
        return f"198.19.{self.index + 100}.2"


@dataclass(frozen=True, eq=False)
class TransitGateway:
    """A transit gateway: a namespace with a link to each attached VPC's router and to each peer.

    `vpcs` has for each VPC the subnet whose route table is used for packets from the gateway.
    """

    name: str
    id: str
    region: str
    index: int
    vpcs: dict[Vpc, Subnet]
    peers: list[TransitGateway]

    @property
    def namespace_part(self) -> str:
        """The part of its namespace's name after NAME-."""
        return f"tgw-{self.region}-{self.name}"

    @property
    def port(self) -> str:
        """The name of the other end of a link from this gateway."""
        return f"tgw{self.index}"

    @property
    def link_address(self) -> str:
        """Its address on all its links."""
        return f"fe80::2:{self.index:x}"

    @property
    def neighbours(self) -> dict[int, Vpc | TransitGateway]:
        """The neighbours by the number of the kernel routing table for packets from them."""
        return dict(enumerate([*self.vpcs, *self.peers], 100))


@dataclass(frozen=True)
class Eni:
    """One network interface of an instance."""

    id: str
    mac: str
    device_index: int
    subnet: Subnet
    ip: str
    ip6: str | None

    @property
    def device(self) -> str:
        return f"eth{self.device_index}"

    @property
    def addresses(self) -> list[str]:
        """The interface's addresses with the prefix length of the subnet."""
        pairs = zip([self.ip, self.ip6], self.subnet.cidrs, strict=False)
        return [f"{ip}/{cidr.rpartition('/')[2]}" for ip, cidr in pairs if ip]


@dataclass(frozen=True)
class Member:
    """A node of the cluster, or a client; a client in the internet is not an instance of AWS."""

    name: str
    instance: str | None
    region: str
    vpc: Network
    enis: list[Eni]
    in_cluster: bool
    copy_of: str | None = None  # see lab.copies
    api_source: str | None = None  # the address from which a copy reaches AWS

    @property
    def addresses(self) -> list[str]:
        return [ip for eni in self.enis for ip in (eni.ip, eni.ip6) if ip]


@dataclass(frozen=True)
class Balancer:
    """A Network Load Balancer: a namespace with an interface in each of its subnets."""

    load_balancer: str
    id: str
    dns_name: str
    vpc: Vpc
    enis: list[Eni]

    @property
    def name(self) -> str:
        """The part of its namespace's name after NAME-."""
        return f"nlb-{self.load_balancer}"

    @property
    def addresses(self) -> list[str]:
        return [eni.ip for eni in self.enis]


@dataclass(frozen=True)
class ElasticIp:
    """An Elastic IP from lab.json."""

    name: str
    id: str
    public_ip: str
    region: str


@dataclass(frozen=True)
class Topology:
    """The lab as AWS has created it."""

    name: str
    api_net: str
    endpoints: dict[str, str]
    endpoint_addresses: dict[str, list[str]]
    vpcs: list[Vpc]
    transit_gateways: list[TransitGateway]
    vpc_peerings: dict[str, list[Vpc]]  # the two VPCs, by the id of their peering
    internet: Network | None
    premises: Network | None
    elastic_ips: dict[str, ElasticIp]
    members: dict[str, Member]
    balancers: dict[str, Balancer]
    quorum_device: str | None  # the client that corosync-qnetd runs on
    agents: Path | None  # the directory of the ocf:aws agents in their build
    fence_agent: str
    fenced_by_watchdog: bool  # whether the lab configures sbd; never in a lab without a cluster
    has_machines: bool  # whether the nodes are those of lab.machines
    clusters: dict[str, dict[str, Member]]  # the nodes of each cluster

    @classmethod
    def load(cls, state: State) -> Topology:
        """Read topology.json. It exists after the daemon has created everything, and changes when a
        node gets a new instance.
        """
        return _parsed(state.topology_json.read_text())

    @classmethod
    def from_document(cls, document: dict[str, Any]) -> Topology:
        vpcs = [
            Vpc(
                name=name,
                id=vpc["id"],
                region=region,
                index=index,
                cidr=vpc["cidr"],
                gateway=bool(vpc.get("internet_gateway")),
                vpn_gateway=vpc.get("vgw"),
                inbound_endpoint=vpc.get("inbound_endpoint"),
                subnets={
                    subnet_name: Subnet(
                        subnet_name, subnet["id"], number, subnet["cidr"], subnet["cidr6"]
                    )
                    for number, (subnet_name, subnet) in enumerate(vpc["subnets"].items())
                },
            )
            for index, (region, name, vpc) in enumerate(
                (region, name, vpc)
                for region, content in document["regions"].items()
                for name, vpc in content["vpcs"].items()
            )
        ]
        by_name = {(vpc.region, vpc.name): vpc for vpc in vpcs}

        def interfaces(vpc: Vpc, entry: dict[str, Any]) -> list[Eni]:
            return [
                Eni(
                    eni["id"],
                    eni["mac"],
                    eni["device_index"],
                    vpc.subnets[eni["subnet"]],
                    eni["ip"],
                    eni["ip6"],
                )
                for eni in entry["enis"]
            ]

        def member(name: str, entry: dict[str, Any], in_cluster: bool) -> Member:
            vpc = by_name[entry["region"], entry["vpc"]]
            enis = interfaces(vpc, entry)
            copied = entry.get("copy_of"), entry.get("api_source")
            return Member(name, entry["instance"], entry["region"], vpc, enis, in_cluster, *copied)

        def balancer(name: str, entry: dict[str, Any]) -> Balancer:
            vpc = by_name[entry["region"], entry["vpc"]]
            enis = interfaces(vpc, entry)
            return Balancer(name, entry["arn"], entry["dns_name"], vpc, enis)

        members = {n: member(n, e, True) for n, e in document["nodes"].items()}
        internet, premises = _internet(document), _premises(document)
        for number, (name, entry) in enumerate(document["clients"].items()):
            if outside := [one for one in (internet, premises) if one and entry.get(one.name)]:
                members[name] = _outsider(name, number, outside[0], entry["ip"])
            else:
                members[name] = member(name, entry, False)
        elastic_ips = {
            name: ElasticIp(name, item["id"], item["public_ip"], region)
            for region, content in document["regions"].items()
            for name, item in content.get("elastic_ips", {}).items()
        }
        balancers = {n: balancer(n, e) for n, e in document.get("load_balancers", {}).items()}
        clusters = document.get("clusters", {document["name"]: document["nodes"]})
        return cls(
            name=document["name"],
            api_net=document["api_net"],
            endpoints=document["endpoints"],
            endpoint_addresses={
                region: [
                    item["address"] for item in document["services"] if item["region"] == region
                ]
                for region in document["regions"]
            },
            vpcs=vpcs,
            transit_gateways=_transit_gateways(document, by_name),
            vpc_peerings={
                peering["id"]: [by_name[peered_vpcs.place(region, one)] for one in peering["vpcs"]]
                for region, content in document["regions"].items()
                for peering in content.get("vpc_peerings", [])
            },
            internet=internet,
            premises=premises,
            elastic_ips=elastic_ips,
            members=members,
            balancers=balancers,
            quorum_device=document.get("quorum_device"),
            agents=Path(document["agents"]) if document.get("agents") else None,
            fence_agent=document.get("fence_agent", "fence_aws"),
            fenced_by_watchdog=bool(document.get("watchdog") and document["cluster"]),
            has_machines="machines" in document,
            clusters={name: {n: members[n] for n in nodes} for name, nodes in clusters.items()},
        )

    @property
    def networks(self) -> list[Network]:
        """The VPCs, and the internet and the premises if the lab has them."""
        return [*self.vpcs, *filter(None, [self.internet, self.premises])]

    @property
    def regions(self) -> list[str]:
        return list(self.endpoint_addresses)

    def require_region(self, region: str) -> None:
        """Raise LabError with the available regions if this is none of them."""
        if region not in self.regions:
            raise LabError(
                f"lab '{self.name}' has no region '{region}'; it has {', '.join(self.regions)}"
            )

    def gateways_of(self, region: str) -> list[TransitGateway]:
        """The transit gateways of a region."""
        return [gateway for gateway in self.transit_gateways if gateway.region == region]

    def vpcs_of(self, region: str) -> list[Vpc]:
        return [vpc for vpc in self.vpcs if vpc.region == region]

    def neighbours_of(self, vpc: Vpc) -> dict[str, Network]:
        """The peered VPCs and the premises, by the id that a route of a VPC has as its target."""
        found: dict[str, Network] = {
            peering: end
            for peering, ends in self.vpc_peerings.items()
            for end in ends
            if vpc in ends and end is not vpc
        }
        if vpc.vpn_gateway and self.premises:
            found[vpc.vpn_gateway] = self.premises
        return found

    @cached_property
    def nodes(self) -> dict[str, Member]:
        """The members that run a cluster."""
        return {name: member for name, member in self.members.items() if member.in_cluster}

    def cluster(self, name: str | None) -> dict[str, Member]:
        """Return the nodes of a cluster; None means the only one. Raises LabError if it does not
        exist.
        """
        if name is None and len(self.clusters) == 1:
            return self.nodes
        if name not in self.clusters:
            raise LabError(f"lab '{self.name}' has the clusters {', '.join(self.clusters)}")
        return self.clusters[name]

    def member(self, name: str) -> Member:
        """Return a node or client. Raises LabError if it does not exist."""
        try:
            return self.members[name]
        except KeyError:
            raise LabError(
                f"lab '{self.name}' has no node '{name}'; it has {', '.join(self.members)}"
            ) from None

    @property
    def machines(self) -> dict[str, Member | Balancer]:
        """Everything that is connected to a subnet: the members, and balancers as nlb-NAME."""
        return self.members | {item.name: item for item in self.balancers.values()}

    def machine(self, name: str) -> Member | Balancer:
        """Return a machine. Raises LabError if it does not exist."""
        if name not in self.machines:
            raise LabError(
                f"lab '{self.name}' has no node '{name}'; it has {', '.join(self.machines)}"
            )
        return self.machines[name]


@lru_cache(maxsize=16)
def _parsed(text: str) -> Topology:
    return Topology.from_document(json.loads(text))


def namespace_parts(document: dict[str, Any]) -> list[str]:
    """Return the names of the lab's network namespaces after NAME-, from lab.json or topology.json."""
    vpcs = [
        f"vpc-{region}-{name}"
        for region, content in document["regions"].items()
        for name in content["vpcs"]
    ]
    gateways = [
        f"tgw-{region}-{name}"
        for region, content in document["regions"].items()
        for name in content.get("transit_gateways", {})
    ]
    balancers = [f"nlb-{name}" for name in document.get("load_balancers", {})]
    outside = [one.namespace_part for one in (_internet(document), _premises(document)) if one]
    machines = [*balancers, *document["nodes"], *document["clients"]]
    return ["aws", *vpcs, *gateways, *outside, *machines]


def _transit_gateways(
    document: dict[str, Any], vpcs: dict[tuple[str, str], Vpc]
) -> list[TransitGateway]:
    entries = [
        (region, name, entry)
        for region, content in document["regions"].items()
        for name, entry in content.get("transit_gateways", {}).items()
    ]

    def attached(region: str, entry: dict[str, Any]) -> dict[Vpc, Subnet]:
        return {
            vpcs[region, name]: vpcs[region, name].subnets[attachment["subnets"][0]]
            for name, attachment in entry["vpcs"].items()
        }

    found = {
        f"{region}/{name}": TransitGateway(
            name, entry["id"], region, index, attached(region, entry), []
        )
        for index, (region, name, entry) in enumerate(entries)
    }
    for peering in document.get("peerings", []):
        one, other = found[peering["from"]], found[peering["to"]]
        one.peers.append(other)
        other.peers.append(one)
    return list(found.values())


def _internet(document: dict[str, Any]) -> Network | None:
    """Return the internet if the lab has clients in it or a VPC with a gateway to it."""
    vpcs = [vpc for content in document["regions"].values() for vpc in content["vpcs"].values()]
    outsiders = any(client.get("internet") for client in document["clients"].values())
    if not outsiders and not any(vpc.get("internet_gateway") for vpc in vpcs):
        return None
    return _outside("internet", INTERNET_CIDR)


def _premises(document: dict[str, Any]) -> Network | None:
    has_clients = any(client.get("premises") for client in document["clients"].values())
    return _outside("premises", PREMISES_CIDR) if has_clients else None


def _outside(name: str, cidr: str) -> Network:
    return Network(name, None, cidr, {name: Subnet(name, "", 0, cidr, None)})


def _outsider(name: str, number: int, network: Network, ip: str) -> Member:
    (subnet,) = network.subnets.values()
    eni = Eni("", f"02:00:00:00:00:{number:02x}", 0, subnet, ip, None)
    return Member(name, None, "", network, [eni], False)


def _first_host(cidr: str) -> str:
    network = ipaddress.ip_network(cidr)
    return f"{network.network_address + 1}/{network.prefixlen}"
