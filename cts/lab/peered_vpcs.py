# SPDX-License-Identifier: GPL-2.0-or-later
"""The scenario with a cluster in two peered VPCs of one region."""

from typing import Any

PEER = "peer"


def place(region: str, reference: str) -> tuple[str, str]:
    """Return region and name of the VPC that a region calls NAME, or REGION/NAME."""
    other, _, name = reference.rpartition("/")
    return other or region, name


def spread(lab: dict[str, Any]) -> dict[str, Any]:
    """Add the VPC 10.2.0.0/16 to the textbook scenario, with a subnet like private-c and all
    machines of that subnet. The private route tables lead to the other VPC over a peering.
    """
    (region,) = lab["regions"].values()
    main = region["vpcs"]["main"]
    region["vpcs"][PEER] = {
        "cidr": "10.2.0.0/16",
        "cidr6": None,
        "subnets": {PEER: main["subnets"]["private-c"] | {"cidr": "10.2.4.0/24"}},
        "route_tables": {PEER: {"subnets": [PEER], "routes": {main["cidr"]: "pcx:main"}}},
    }
    region["vpc_peerings"] = [{"vpcs": ["main", PEER]}]
    for name in ("private-a", "private-c"):
        main["route_tables"][name]["routes"]["10.2.0.0/16"] = f"pcx:{PEER}"
    for machine in (lab["nodes"] | lab["clients"]).values():
        if machine["subnet"] == "private-c":
            host = machine["ip"].rpartition(".")[2]
            machine |= {"vpc": PEER, "subnet": PEER, "ip": f"10.2.4.{host}"}
    return lab
