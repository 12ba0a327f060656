# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates the peerings of lab.json between VPCs."""

from collections.abc import Iterator
from typing import Any

from lab.aws.cloud import Cloud
from lab.aws.lab_json import lookup, need
from lab.peered_vpcs import place


def build(cloud: Cloud, topology: dict[str, Any]) -> None:
    """Create all peerings and add their ids; the VPCs must exist. Raises LabError."""
    vpcs = {
        f"{region}/{name}": vpc
        for region, content in topology["regions"].items()
        for name, vpc in content["vpcs"].items()
    }
    for peering, ends in _all(topology):
        one, other = (lookup(vpcs, "/".join(end), "peered VPC")["id"] for end in ends)
        (region, _), (peer_region, _) = ends
        created = cloud.client("ec2", region).create_vpc_peering_connection(
            VpcId=one, PeerVpcId=other, PeerRegion=peer_region
        )
        peering["id"] = created["VpcPeeringConnection"]["VpcPeeringConnectionId"]
        accepter = cloud.client("ec2", peer_region)
        accepter.accept_vpc_peering_connection(VpcPeeringConnectionId=peering["id"])


def between(topology: dict[str, Any], region: str, vpc: str, peer: str) -> str:
    """Return the id of the peering of a region's VPC with another one. Raises LabError."""
    peers = {
        "/".join(end): peering["id"]
        for peering, ends in _all(topology)
        for end in ends
        if end != (region, vpc) and (region, vpc) in ends
    }
    return lookup(peers, "/".join(place(region, peer)), f"VPC {vpc!r}: peer")


def _all(topology: dict[str, Any]) -> Iterator[tuple[dict[str, Any], list[tuple[str, str]]]]:
    for region, content in topology["regions"].items():
        for peering in content.get("vpc_peerings", []):
            need(peering, "VPC peering", "vpcs")
            yield peering, [place(region, name) for name in peering["vpcs"]]
