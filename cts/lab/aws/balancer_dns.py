# SPDX-License-Identifier: GPL-2.0-or-later
"""The DNS names of Network Load Balancers: one address for each enabled zone that is healthy.

A zone is healthy while each of the balancer's target groups has a healthy target in it; with
cross-zone load balancing a healthy target in any zone is enough. If no zone is healthy, the answer
contains the addresses of all zones.
Source: https://repost.aws/knowledge-center/elb-dns-cross-zone-balance-configuration
"""

import random
from collections.abc import Callable
from typing import Any

CROSS_ZONE = "load_balancing.cross_zone.enabled"
TTL_S = 60
# Returns whether a target is healthy, by the ids of its target group and the target.
IsHealthy = Callable[[str, str], bool]


def cross_zone(balancer: dict[str, Any], group: dict[str, Any]) -> bool:
    """Return whether a balancer's addresses use a target group's targets in all zones."""
    own = group["attributes"][CROSS_ZONE]
    return (own if own in ("true", "false") else balancer["attributes"][CROSS_ZONE]) == "true"


def _has_healthy_target(
    balancer: dict[str, Any],
    group: dict[str, Any],
    zone: str,
    zones_of_targets: dict[str, str],
    is_healthy: IsHealthy,
) -> bool:
    return any(
        is_healthy(group["id"], target["id"])
        for target in group["targets"]
        if target["use"] == "active"
        and (cross_zone(balancer, group) or zones_of_targets[target["id"]] == zone)
    )


def addresses(balancer: dict[str, Any], region: dict[str, Any], is_healthy: IsHealthy) -> list[str]:
    """Return the addresses of a balancer's DNS name, from a region's part of a snapshot."""
    zones = {subnet["id"]: subnet["az"] for subnet in region["subnets"]}
    zones_of_targets = {
        eni["instance"]: zones[eni["subnet"]]
        for eni in region["enis"]
        if eni["instance"] and eni["device_index"] == 0
    }
    used = {arn for listener in balancer["listeners"] for arn in listener["target_groups"]}
    groups = [group for group in region["target_groups"] if group["id"] in used]
    healthy = [
        address
        for subnet, address in balancer["addresses"].items()
        if all(
            _has_healthy_target(balancer, group, zones[subnet], zones_of_targets, is_healthy)
            for group in groups
        )
    ]
    return healthy or list(balancer["addresses"].values())


def hosted_zones(regions: dict[str, Any], is_healthy: IsHealthy) -> list[dict[str, Any]]:
    """Return hosted zones with the names of all balancers, in the form of Route 53's zones."""
    return [
        _hosted_zone(name, region, is_healthy)
        for name, region in regions.items()
        if region["load_balancers"]
    ]


def _hosted_zone(name: str, region: dict[str, Any], is_healthy: IsHealthy) -> dict[str, Any]:
    zone = f"elb.{name}.amazonaws.com."
    records = [_record(zone, "SOA", [f"ns.{zone} hostmaster.{zone} 1 7200 900 1209600 60"])]
    for balancer in region["load_balancers"]:
        found = addresses(balancer, region, is_healthy)
        if balancer["type"] == "network" and found:
            # Clients use the first address, so the order is random.
            values = random.sample(found, len(found))
            records.append(_record(f"{balancer['dns_name'].lower()}.", "A", values))
    return {"name": zone, "private": False, "vpcs": [], "records": records}


def _record(name: str, kind: str, values: list[str]) -> dict[str, Any]:
    routing = {"set_identifier": None, "weight": None, "failover": None}
    return {"name": name, "type": kind, "ttl": TTL_S, "values": values, **routing}
