# SPDX-License-Identifier: GPL-2.0-or-later
"""AWS's whole state in a form that tests compare: an entry for each thing that a call can change.

A key is "KIND ID DETAIL", with "in ACCOUNT" at its end for another account. Nothing in it depends on
the time, or on the order of the calls that have led to the state.
"""

import json
from collections.abc import Iterator
from typing import Any

from lab.aws.cloud import ACCOUNT, Cloud

Entries = Iterator[tuple[str, Any]]

# Collections of moto's EC2 backend that the cloud's snapshot lacks. Only their ids are listed.
_OTHERS = {
    "endpoint": "vpc_end_points",
    "internet-gateway": "internet_gateways",
    "nat-gateway": "nat_gateways",
    "network-acl": "network_acls",
    "peering": "vpc_pcxs",
    "volume": "volumes",
    "vpn-gateway": "vpn_gateways",
}


def take(cloud: Cloud) -> dict[str, Any]:
    """Return the inventory of the lab's account and of its twins."""
    found: dict[str, Any] = {}
    with cloud.lock:
        for account in (ACCOUNT, *cloud.twins):
            suffix = "" if account == ACCOUNT else f" in {account}"
            with cloud.acting_as(account):
                found |= {key + suffix: value for key, value in _account(cloud)}
    return found


def _without(item: dict[str, Any], *keys: str) -> dict[str, Any]:
    return {key: value for key, value in item.items() if key not in ("id", *keys)}


def _account(cloud: Cloud) -> Entries:
    snapshot = cloud.snapshot()
    for name, region in snapshot["regions"].items():
        ec2 = cloud.backend("ec2", name)
        entries = [*_networks(name, region), *_instances(ec2, region)]
        yield from entries
        # moto keeps the tags of what is deleted.
        for resource in {key.split()[1] for key, _ in entries}:
            yield from _tags(resource, ec2.tags.get(resource, {}))
        yield from _balancers(cloud.backend("elasticloadbalancing", name), region)
    yield from _zones(cloud.backend("route53", cloud.regions[0]), snapshot["zones"])
    yield from _iam(cloud.backend("iam", cloud.regions[0]))


def _tags(resource: str, tags: dict[str, Any]) -> Entries:
    for key, value in tags.items():
        yield f"tag {resource} {key}", value


def _table(table: dict[str, Any]) -> Entries:
    yield f"route-table {table['id']}", _without(table, "routes")
    for route in table["routes"]:
        yield f"route {table['id']} {route['destination']}", _without(route, "destination")


def _networks(name: str, region: dict[str, Any]) -> Entries:
    for kind, items in (("vpc", "vpcs"), ("subnet", "subnets"), ("address", "addresses")):
        for item in region[items]:
            yield f"{kind} {item['id']}", _without(item)
    for table in region["route_tables"]:
        yield from _table(table)
    for gateway in region["transit_gateways"]:
        yield f"transit-gateway {gateway['id']}", _without(gateway, "tables")
        for table in gateway["tables"]:
            yield from _table(table)
    for attachment in region["tgw_attachments"]:
        yield f"attachment {attachment['id']} {name}", _without(attachment)
    for group in region["security_groups"]:
        yield f"group {group['id']}", _without(group, "rules")
        for rule in group["rules"]:
            ports = "/{}-{}".format(*rule["ports"]) if rule["ports"] else ""
            what = f"{rule['direction']} {rule['protocol']}{ports} {rule['peer']}"
            yield f"rule {group['id']} {what}", [rule["description"], rule["tags"]]


def _instances(ec2: Any, region: dict[str, Any]) -> Entries:
    for eni in region["enis"]:
        yield f"interface {eni['id']}", _without(eni, "groups")
        for group in eni["groups"]:
            yield f"interface-group {eni['id']} {group}", None
    for instance in ec2.all_instances():
        yield f"instance {instance.id}", [instance.state, instance.instance_type]
    for instance, association in ec2.iam_instance_profile_associations.items():
        yield f"instance-profile {instance}", association.iam_instance_profile.arn
    for kind, collection in _OTHERS.items():
        for resource in getattr(ec2, collection):
            yield f"{kind} {resource}", None


def _balancers(elb: Any, region: dict[str, Any]) -> Entries:
    for balancer in region["load_balancers"]:
        yield f"balancer {balancer['id']}", _without(balancer)
    for arn, group in elb.target_groups.items():
        settings = {key: str(value) for key, value in vars(group).items() if "health" in key}
        yield f"target-group {arn}", settings | getattr(group, "matcher", {})
        yield f"target-group-attributes {arn}", dict(group.attributes)
        for target in group.targets.values():
            yield f"target {arn} {target['Id']}", int(target["Port"])
    for arn in (*elb.load_balancers, *elb.target_groups):
        yield from _tags(arn, elb.tagging_service.get_tag_dict_for_resource(arn))


def _zones(route53: Any, zones: list[dict[str, Any]]) -> Entries:
    for zone in zones:
        yield f"zone {zone['id']}", _without(zone, "records")
        yield from _tags(zone["id"], route53.resource_tags.get(zone["id"], {}))
        for record in zone["records"]:
            names = filter(None, (record[key] for key in ("name", "type", "set_identifier")))
            yield f"record {zone['id']} {' '.join(names)}", record


def _iam_tags(resource: str, tags: Any) -> Entries:
    """moto has the tags of some objects in a list, and those of others by their keys."""
    listed = tags.values() if isinstance(tags, dict) else tags or []
    return _tags(resource, {tag["Key"]: tag["Value"] for tag in listed})


def _iam(iam: Any) -> Entries:
    """Users are left out: tests create one when they first need an administrator."""
    for role in iam.roles.values():
        trust = json.loads(role.assume_role_policy_document)
        yield f"role {role.name}", {"trust": trust, "boundary": role.permissions_boundary_arn}
        yield from _iam_tags(f"role/{role.name}", role.tags)
        for name, text in role.policies.items():
            yield f"policy {role.name} {name}", json.loads(text)
        for arn in role.managed_policies:
            yield f"attached-policy {role.name} {arn}", None
    for profile in iam.instance_profiles.values():
        yield f"profile {profile.name}", None
        yield from _iam_tags(f"profile/{profile.name}", profile.tags)
        for role in profile.roles:
            yield f"profile-role {profile.name} {role.name}", None
    for arn, managed in iam.managed_policies.items():
        yield f"managed-policy {arn}", [version.document for version in managed.versions]
