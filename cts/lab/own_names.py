# SPDX-License-Identifier: GPL-2.0-or-later
"""Gives the nodes of a scenario other names and addresses than n1, n2 ... and the host number 10."""

import ipaddress
import re
from collections.abc import Iterator, Sequence
from typing import Any

from lab.node import TEST_SUITE
from lab.state import LabError
from lab.topology import namespace_parts

# A name is part of file names, which have 255 characters at most.
MAX_NAME = 200
_LABEL = r"[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_HOST_NAME = re.compile(rf"{_LABEL}(\.{_LABEL})*")
# Targets of routes in lab.json, and names in the machines' /etc/hosts.
_RESERVED = ("igw", "tgw", "pcx", "vgw", "local", "localhost", TEST_SUITE)
# AWS reserves the first four addresses of a subnet, and the last.
_FIRST_HOST = 4


def count_nodes(nodes: int | None, names: Sequence[str], hosts: Sequence[int]) -> int:
    """Return the number of nodes: as given, else one for each name or host number, else two."""
    count = (len(names) or len(hosts) or 2) if nodes is None else nodes
    for option, values in (("--node-names", names), ("--node-hosts", hosts)):
        if values and len(values) != count:
            raise LabError(f"{option}: {len(values)} given, but {count} nodes need one each")
    return count


def rename(lab: dict[str, Any], names: Sequence[str]) -> None:
    """Rename the first nodes of a lab.json. Raises LabError."""
    new = dict(zip(_first_nodes(lab, "--node-names", len(names)), names, strict=True))
    taken = {part.lower() for part in (*namespace_parts(lab), *_RESERVED) if part not in new}
    for name in names:
        if len(name) > MAX_NAME or not _HOST_NAME.fullmatch(name):
            raise LabError(
                f"--node-names: '{name}' is invalid; allowed are host names of up to {MAX_NAME} "
                "letters, digits, hyphens and dots, with up to 63 between two dots"
            )
        if name.lower() in taken:
            raise LabError(f"--node-names: '{name}' is the name of another part of the lab")
        taken.add(name.lower())

    def renamed(reference: str) -> str:
        """Return a reference to a node, or to one of its interfaces such as "n1:1"."""
        name, colon, index = reference.partition(":")
        return new.get(name, name) + colon + index

    lab["nodes"] = {renamed(name): entry for name, entry in lab["nodes"].items()}
    for members in lab.get("clusters", {}).values():
        members[:] = map(renamed, members)
    for group in lab.get("target_groups", {}).values():
        group["targets"] = list(map(renamed, group["targets"]))
    for region in lab["regions"].values():
        for address in region.get("elastic_ips", {}).values():
            address["node"] = address.get("node") and renamed(address["node"])
        for vpc in region["vpcs"].values():
            for table in vpc["route_tables"].values():
                table["routes"] = {to: renamed(via) for to, via in table.get("routes", {}).items()}


def renumber(lab: dict[str, Any], hosts: Sequence[int]) -> None:
    """Set the host numbers of the addresses of the first nodes of a lab.json. Raises LabError."""
    new: dict[str, str] = {}
    for name, host in zip(_first_nodes(lab, "--node-hosts", len(hosts)), hosts, strict=True):
        node = lab["nodes"][name]
        subnet = lab["regions"][node["region"]]["vpcs"][node["vpc"]]["subnets"][node["subnet"]]
        network = ipaddress.ip_network(subnet["cidr"])
        last = network.num_addresses - 2
        if not _FIRST_HOST <= host <= last:
            raise LabError(f"--node-hosts: {host} is invalid; allowed: {_FIRST_HOST} to {last}")
        own = {"ip": str(network[host])}
        if node.get("ip6"):
            own["ip6"] = str(ipaddress.ip_network(subnet["cidr6"])[int(str(host), 16)])
        new |= {node[family]: address for family, address in own.items()}
        node |= own
    used = list(_addresses(lab))
    for place in used:
        if used.count(place) > 1:
            raise LabError(f"--node-hosts: two machines would have {place[-1]}; choose another")
    for zone in lab.get("zones", []):
        for record in zone["records"]:
            record["values"] = [new.get(value, value) for value in record["values"]]


def _first_nodes(lab: dict[str, Any], option: str, count: int) -> list[str]:
    if "stack" in lab:
        raise LabError(f"{option} is not possible with a stack, whose template sets the nodes up")
    if count > len(lab["nodes"]):
        raise LabError(f"{option}: {count} given, but the scenario has {len(lab['nodes'])} nodes")
    # The scenario vpn has its gateways between n1 and n2.
    numbered = sorted(name for name in lab["nodes"] if re.fullmatch(r"n\d", name))
    return list(dict.fromkeys([*numbered, *lab["nodes"]]))[:count]


def _addresses(lab: dict[str, Any]) -> Iterator[tuple[str, str, str]]:
    """Yield region, VPC and IPv4 address of each interface."""
    for machine in (lab["nodes"] | lab["clients"]).values():
        for interface in (machine, *machine.get("extra_enis", [])):
            yield machine.get("region"), machine.get("vpc"), interface["ip"]
    for balancer in lab.get("load_balancers", {}).values():
        subnets = lab["regions"][balancer["region"]]["vpcs"][balancer["vpc"]]["subnets"]
        for name in balancer["subnets"]:
            address = ipaddress.ip_network(subnets[name]["cidr"])[_FIRST_HOST]
            yield balancer["region"], balancer["vpc"], str(address)
