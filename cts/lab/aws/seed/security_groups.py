# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates the security groups of a VPC of lab.json.

A group is {"in": RULES, "out": RULES}. A rule is [PORT, PEER]: "tcp/22" or "all", and a network or
the name of a group. Without "out" a group keeps the rule of AWS that allows all outbound traffic.
"""

from typing import Any

from lab.aws.lab_json import lookup


def build(ec2: Any, vpc: dict[str, Any]) -> None:
    """Create the groups and add their ids. Raises LabError."""
    groups = vpc.get("security_groups", {})
    for name, group in groups.items():
        created = ec2.create_security_group(VpcId=vpc["id"], GroupName=name, Description=name)
        group["id"] = created["GroupId"]
    for group in groups.values():
        if "out" in group:
            (found,) = ec2.describe_security_groups(GroupIds=[group["id"]])["SecurityGroups"]
            defaults = found["IpPermissionsEgress"]
            ec2.revoke_security_group_egress(GroupId=group["id"], IpPermissions=defaults)
        for direction, authorize in (
            ("in", ec2.authorize_security_group_ingress),
            ("out", ec2.authorize_security_group_egress),
        ):
            if rules := [_permission(groups, *rule) for rule in group.get(direction, [])]:
                authorize(GroupId=group["id"], IpPermissions=rules)


def _permission(groups: dict[str, Any], port: str, peer: str) -> dict[str, Any]:
    found: dict[str, Any] = {"IpProtocol": "-1"}
    if port != "all":
        protocol, number = port.split("/")
        found = {"IpProtocol": protocol, "FromPort": int(number), "ToPort": int(number)}
    if ":" in peer:
        return found | {"Ipv6Ranges": [{"CidrIpv6": peer}]}
    if "/" in peer:
        return found | {"IpRanges": [{"CidrIp": peer}]}
    return found | {"UserIdGroupPairs": [{"GroupId": lookup(groups, peer, "security group")["id"]}]}
