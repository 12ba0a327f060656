# SPDX-License-Identifier: GPL-2.0-or-later
"""Returns the nodes that AWS leads clients to, for each kind of resource.

A target that is not a node is returned as AWS shows it.
"""

from typing import Any

from lab import history
from lab.handle import Lab
from lab.topology import PUBLIC_IP, REGION, SECONDARY, ZONE

RECORD = f"db.{ZONE}"


def _region(lab: Lab) -> dict[str, Any]:
    return lab.state()["regions"][REGION]


def of_routes(lab: Lab, ip: str) -> set[str]:
    """Return the owners by the route tables of the VPC in Tokyo."""
    return set(lab.route_owners(f"{ip}/32").values())


def of_all_route_tables(lab: Lab, *destinations: str) -> set[str | None]:
    """Return the owners by the tables of all VPCs and transit gateways; None stands for no node."""
    found = (lab.reaches(destination).values() for destination in destinations)
    return {way.node for ways in found for tables in ways for way in tables.values()}


def elastic_ip(lab: Lab) -> dict[str, Any]:
    """Return AWS's entry of the Elastic IP that moves."""
    addresses = _region(lab)["addresses"]
    return next(each for each in addresses if each["public_ip"] == PUBLIC_IP)


def of_elastic_ip(lab: Lab) -> set[str]:
    """Return the owners by the association of the Elastic IP."""
    eni = elastic_ip(lab)["eni"]
    return {each["node"] for each in _region(lab)["enis"] if each["id"] == eni}


def of_secondary(lab: Lab) -> set[str]:
    """Return the owners by the interfaces that have the secondary address."""
    return {each["node"] for each in _region(lab)["enis"] if SECONDARY in each["ips"]}


def private_zone(lab: Lab) -> dict[str, Any]:
    """Return AWS's entry of the private zone."""
    return next(zone for zone in lab.state()["zones"] if zone["private"] and zone["name"] == ZONE)


def record_values(lab: Lab, *types: str) -> list[str]:
    """Return the values of the record that moves; `types` are A by default."""
    records = private_zone(lab)["records"]
    return [
        value
        for record in records
        if record["name"] == RECORD and record["type"] in (types or ("A",))
        for value in record["values"]
    ]


def of_record(lab: Lab, *types: str) -> set[str]:
    """Return the owners by the record in Route 53; `types` are A by default."""
    nodes = {ip: name for name, node in lab.topology.nodes.items() for ip in node.addresses}
    return {nodes.get(value, value) for value in record_values(lab, *types)}


def of_target_group(lab: Lab, name: str) -> set[str]:
    """Return the targets that the load balancer considers healthy."""
    now: dict[str, str | None] = {}
    for change in history.health_changes(lab, name):
        now[change.node] = change.new
    return {node for node, state in now.items() if state == "healthy"}
