# SPDX-License-Identifier: GPL-2.0-or-later
"""Puts the things of other teams around a cluster. README.md has the map."""

from typing import Any

BILLING_VIP, BILLING_PUBLIC_IP = "10.1.9.9", "52.9.0.99"
OFFICE, SANDBOX, PARTNER = "10.2.0.0/16", "10.3.0.0/16", "10.9.0.0/16"


def around(lab: dict[str, Any]) -> dict[str, Any]:
    """Add the neighbours to a scenario that has only the textbook VPC."""
    ((name, region),) = lab["regions"].items()
    _add_billing(lab, name)
    _add_networks(region)
    for vpc, ip in (("office", "10.2.4.100"), ("partner", "10.9.4.100")):
        lab["clients"][vpc] = {"region": name, "vpc": vpc, "subnet": vpc, "ip": ip, "ip6": None}
    # The partner's zone has the name of the cluster's, and is listed before it.
    lab["zones"] = [
        _zone("corp.example.", f"{name}/partner", "10.9.4.100"),
        *lab.get("zones", []),
        _zone("billing.example.", f"{name}/main", BILLING_VIP),
    ]
    return lab


def _zone(name: str, vpc: str, ip: str) -> dict[str, Any]:
    record = {"name": f"www.{name}", "type": "A", "ttl": 300, "values": [ip]}
    return {"name": name, "private": True, "vpcs": [vpc], "records": [record]}


def _add_billing(lab: dict[str, Any], name: str) -> None:
    """Add a server to the nodes' VPC, with one of each thing that a cluster has."""
    region, place = lab["regions"][name], {"region": name, "vpc": "main"}
    main = region["vpcs"]["main"]
    main["internet_gateway"] = True
    main["subnets"]["billing"] = {"cidr": "10.0.9.0/24", "cidr6": None, "az": f"{name}a"}
    main["route_tables"]["billing"] = {"subnets": ["billing"], "routes": {"0.0.0.0/0": "igw"}}
    for table in main["route_tables"].values():
        table["routes"][f"{BILLING_VIP}/32"] = "billing"
    main.setdefault("security_groups", {})["billing"] = {"in": [["tcp/8080", "10.0.0.0/8"]]}
    lab["clients"]["billing"] = place | {
        "subnet": "billing",
        "ip": "10.0.9.100",
        "ip6": None,
        "role": "billing",
        "security_groups": ["billing"],
        "source_dest_check": False,
    }
    address = {"public_ip": BILLING_PUBLIC_IP, "node": "billing"}
    region.setdefault("elastic_ips", {})["billing"] = address
    group = {"port": 8080, "health_check": {"protocol": "HTTP"}, "targets": ["billing"]}
    lab.setdefault("target_groups", {})["billing"] = place | group


def _add_networks(region: dict[str, Any]) -> None:
    """Add a peered VPC, and two behind a Transit Gateway, which isolates the second."""
    main = region["vpcs"]["main"]
    for name, cidr, way in (
        ("office", OFFICE, "tgw:hub"),
        ("sandbox", SANDBOX, "tgw:hub"),
        ("partner", PARTNER, "pcx:main"),
    ):
        subnet = {"cidr": cidr.replace("0.0/16", "4.0/24"), "cidr6": None}
        region["vpcs"][name] = {
            "cidr": cidr,
            "cidr6": None,
            "subnets": {name: main["subnets"]["private-c"] | subnet},
            "route_tables": {name: {"subnets": [name], "routes": {main["cidr"]: way}}},
        }
    for table in main["route_tables"].values():
        table["routes"] |= {OFFICE: "tgw:hub", PARTNER: "pcx:partner"}
    region["vpc_peerings"] = [{"vpcs": ["main", "partner"]}]
    attachments = {
        "main": {"table": "production", "subnets": ["private-a", "private-c"]},
        "office": {"table": "production", "subnets": ["office"]},
        "sandbox": {"table": "isolated", "subnets": ["sandbox"]},
    }
    tables = {
        "production": {"routes": {}, "propagated": ["main", "office"]},
        "isolated": {"routes": {}, "propagated": ["sandbox"]},
    }
    region["transit_gateways"] = {"hub": {"vpcs": attachments, "route_tables": tables}}
