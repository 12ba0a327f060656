# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates the peerings of lab.json between VPCs of one region."""

from __future__ import annotations

from typing import Any

from lab.aws.cloud import Cloud
from lab.aws.lab_json import lookup, need


def build(cloud: Cloud, topology: dict[str, Any]) -> None:
    """Create all peerings and add their ids; the VPCs must exist. Raises LabError."""
    for region, content in topology["regions"].items():
        ec2 = cloud.client("ec2", region)
        for peering in content.get("vpc_peerings", []):
            need(peering, "VPC peering", "vpcs")
            one, other = (lookup(content["vpcs"], name, "peered VPC") for name in peering["vpcs"])
            created = ec2.create_vpc_peering_connection(VpcId=one["id"], PeerVpcId=other["id"])
            peering["id"] = created["VpcPeeringConnection"]["VpcPeeringConnectionId"]
            ec2.accept_vpc_peering_connection(VpcPeeringConnectionId=peering["id"])


def between(region: dict[str, Any], vpc: str, peer: str) -> str:
    """Return the id of the peering of two VPCs of a region. Raises LabError."""
    peers = {
        name: peering["id"]
        for peering in region.get("vpc_peerings", [])
        for name in peering["vpcs"]
        if name != vpc and vpc in peering["vpcs"]
    }
    return lookup(peers, peer, f"VPC {vpc!r}: peer")
