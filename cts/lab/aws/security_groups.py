# SPDX-License-Identifier: GPL-2.0-or-later
"""Security groups: the checks that moto 5.2.5 lacks, and their part of the snapshot."""

import re
from collections.abc import Iterator
from typing import Any

from lab.aws.errors import AwsError

# The default quota. moto itself limits the rules of a group to 60.
PER_INTERFACE = 5
_TEXT = re.compile(r"[a-zA-Z0-9. _\-:/()#,@\[\]+=&;{}!$*]{0,255}")


def _all(backend: Any) -> Iterator[Any]:
    for vpc in backend.vpcs:
        yield from backend.groups.get(vpc, {}).values()


def _check_texts(_backend: Any, params: dict[str, str]) -> None:
    for name, value in params.items():
        if name.endswith(("Description", "GroupName")) and not _TEXT.fullmatch(value):
            text = f"Value ({value}) for parameter {name} is invalid. Valid are strings less than "
            text += "256 characters from the following set: a-zA-Z0-9. _-:/()#,@[]+=&;{}!$*"
            raise AwsError("InvalidParameterValue", text)


def _check_unused(backend: Any, params: dict[str, str]) -> None:
    wanted = params.get("GroupId")
    used = {group.id for eni in backend.enis.values() for group in eni.group_set}
    used |= {
        rule.source_group["GroupId"]
        for group in _all(backend)
        for rule in (*group.ingress_rules, *group.egress_rules)
        if rule.source_group and group.id != wanted
    }
    if wanted in used:
        raise AwsError("DependencyViolation", f"resource {wanted} has a dependent object")


def _check_interface(backend: Any, params: dict[str, str]) -> None:
    wanted = {value for name, value in params.items() if name.startswith("SecurityGroupId.")}
    if not wanted:
        return
    if "SourceDestCheck.Value" in params:
        raise AwsError(
            "InvalidParameterCombination", "Fields for multiple attribute types specified"
        )
    vpc = backend.get_network_interface(params["NetworkInterfaceId"]).vpc_id
    if unknown := wanted - set(backend.groups[vpc]):
        text = f"The security group '{min(unknown)}' does not exist in VPC '{vpc}'"
        raise AwsError("InvalidGroup.NotFound", text)
    if len(wanted) > PER_INTERFACE:
        text = "The maximum number of security groups per interface has been reached."
        raise AwsError("SecurityGroupsPerInterfaceLimitExceeded", text)


CHECKS = {
    "AuthorizeSecurityGroupEgress": _check_texts,
    "AuthorizeSecurityGroupIngress": _check_texts,
    "CreateSecurityGroup": _check_texts,
    "DeleteSecurityGroup": _check_unused,
    "ModifyNetworkInterfaceAttribute": _check_interface,
}


def snapshot(backend: Any) -> list[dict[str, Any]]:
    """Return the groups of a region. The "peer" of a rule is a network, a group or a prefix list;
    "networks" is empty for a group. The "ports" of ICMP are type and code.
    """
    return [
        {
            "id": group.id,
            "name": group.name,
            "vpc": group.vpc_id,
            "rules": [_rule(backend, rule) for rule in (*group.ingress_rules, *group.egress_rules)],
        }
        for group in _all(backend)
    ]


def _rule(backend: Any, rule: Any) -> dict[str, Any]:
    network = rule.cidr_ipv4 or rule.cidr_ipv6
    networks = [network] if network else []
    if (listed := backend.managed_prefix_lists.get(rule.prefix_list_id)) is not None:
        networks = [entry["Cidr"] for entry in listed.entries.get(listed.version) or []]
    return {
        "direction": "out" if rule.is_egress else "in",
        "protocol": "all" if rule.ip_protocol == "-1" else rule.ip_protocol,
        "ports": None if rule.from_port in (None, -1) else [rule.from_port, rule.to_port],
        "peer": network or rule.prefix_list_id or rule.source_group["GroupId"],
        "networks": networks,
        "description": rule.description,
        "tags": dict(backend.tags.get(rule.id, {})),
    }
