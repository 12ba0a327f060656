# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults at AWS. Each undo also works after a remedy or a failover has mended the fault."""

import json
from collections.abc import Callable
from functools import partial
from typing import Any

from harness.closed_network import CLIENTS

from truth.fault import ALL, Fault, Scene
from truth.judge import Unknowable

# The client whose subnet the faults of routes affect.
_CLIENT = "client-c"


def _eni(scene: Scene, machine: str) -> str:
    return scene.site.lab.topology.member(machine).enis[0].id


def _interface(scene: Scene, machine: str) -> dict[str, Any]:
    found = scene.site.ec2("DescribeNetworkInterfaces", NetworkInterfaceIds=[_eni(scene, machine)])
    return found["NetworkInterfaces"][0]


def _association(scene: Scene) -> dict[str, Any]:
    """Return the association of the client's subnet with its route table."""
    subnet = _interface(scene, _CLIENT)["SubnetId"]
    tables = scene.site.ec2("DescribeRouteTables")["RouteTables"]
    return next(
        one for table in tables for one in table["Associations"] if one.get("SubnetId") == subnet
    )


def _route(scene: Scene) -> dict[str, str]:
    table = _association(scene)["RouteTableId"]
    return {"RouteTableId": table, "DestinationCidrBlock": f"{scene.service.address}/32"}


def _restore_route(scene: Scene, route: dict[str, str]) -> None:
    site = scene.site
    (table,) = site.ec2("DescribeRouteTables", RouteTableIds=[route["RouteTableId"]])["RouteTables"]
    destinations = [one.get("DestinationCidrBlock") for one in table["Routes"]]
    call = "ReplaceRoute" if route["DestinationCidrBlock"] in destinations else "CreateRoute"
    target = site.active(scene.service) or scene.standby
    site.ec2(call, **route, NetworkInterfaceId=_eni(scene, target))


def _delete_route(scene: Scene) -> None:
    route = _route(scene)
    scene.at_aws.append(partial(_restore_route, scene, route))
    scene.site.ec2("DeleteRoute", **route)


def _misdirect_route(scene: Scene) -> None:
    """As Terraform does with the target that it knows."""
    scene.at_aws.append(partial(_restore_route, scene, _route(scene)))
    scene.site.ec2("ReplaceRoute", **_route(scene), NetworkInterfaceId=_eni(scene, scene.standby))


def _new_table(has_route: bool, scene: Scene) -> None:
    ec2 = scene.site.ec2

    def associate(table: str) -> None:
        current = _association(scene)["RouteTableAssociationId"]
        ec2("ReplaceRouteTableAssociation", AssociationId=current, RouteTableId=table)

    vpc = _interface(scene, _CLIENT)["VpcId"]
    new = ec2("CreateRouteTable", VpcId=vpc)["RouteTable"]["RouteTableId"]
    scene.at_aws.append(partial(associate, _association(scene)["RouteTableId"]))
    scene.at_aws.append(partial(ec2, "DeleteRouteTable", RouteTableId=new))
    associate(new)
    if has_route:
        ec2("CreateRoute", **_route(scene), NetworkInterfaceId=_eni(scene, scene.active))


def _modify(scene: Scene, node: str, **attribute: Any) -> Callable[[], object]:
    call = "ModifyNetworkInterfaceAttribute"
    return partial(scene.site.ec2, call, NetworkInterfaceId=_eni(scene, node), **attribute)


def _check_source(place: str, scene: Scene) -> None:
    node = getattr(scene, place)
    scene.at_aws.append(_modify(scene, node, SourceDestCheck={"Value": False}))
    _modify(scene, node, SourceDestCheck={"Value": True})()


def _group_of_setup(groups: list[dict[str, str]]) -> str:
    return next(one["GroupId"] for one in groups if one["GroupName"].startswith("ocf-aws-"))


def _detach_group(place: str, scene: Scene) -> None:
    node = getattr(scene, place)
    groups = _interface(scene, node)["Groups"]
    ids = [one["GroupId"] for one in groups]
    scene.at_aws.append(_modify(scene, node, Groups=ids))
    _modify(scene, node, Groups=[one for one in ids if one != _group_of_setup(groups)])()


def _revoke_clients(scene: Scene) -> None:
    port = scene.service.port
    permission = {"IpProtocol": "tcp", "FromPort": port, "ToPort": port}
    rule = {
        "GroupId": _group_of_setup(_interface(scene, scene.active)["Groups"]),
        "IpPermissions": [permission | {"IpRanges": [{"CidrIp": CLIENTS}]}],
    }
    scene.site.ec2("RevokeSecurityGroupIngress", **rule)
    scene.at_aws.append(partial(scene.site.ec2, "AuthorizeSecurityGroupIngress", **rule))


def _iam(scene: Scene) -> Callable[..., Any]:
    """Return a function that calls IAM for the role of the nodes."""
    roles = [one["RoleName"] for one in scene.site.aws("iam", "ListRoles")["Roles"]]
    (role,) = (name for name in roles if name.startswith("ocf-aws-"))
    return partial(scene.site.aws, "iam", RoleName=role)


def _deny(action: str, scene: Scene) -> None:
    iam = partial(_iam(scene), PolicyName="guard-rail")
    statement = {"Effect": "Deny", "Action": action, "Resource": "*"}
    document = {"Version": "2012-10-17", "Statement": [statement]}
    iam("PutRolePolicy", PolicyDocument=json.dumps(document))
    scene.at_aws.append(partial(iam, "DeleteRolePolicy"))


def _delete_policy(scene: Scene) -> None:
    names = _iam(scene)("ListRolePolicies")["PolicyNames"]
    (name,) = (one for one in names if one.endswith(f"-{scene.service.name}"))
    iam = partial(_iam(scene), PolicyName=name)
    document = json.dumps(iam("GetRolePolicy")["PolicyDocument"])
    scene.at_aws.append(partial(iam, "PutRolePolicy", PolicyDocument=document))
    iam("DeleteRolePolicy")


def _announce_interruption(scene: Scene) -> None:
    control = scene.site.lab.control
    scene.at_aws.append(partial(control.withdraw_event, scene.standby))
    control.announce_event(scene.standby, "spot", 120)


# Lab.repair() undoes the following faults.


def _make_active(kind: str, scene: Scene) -> None:
    scene.site.lab.control.make_instance(scene.active, kind)


def _cut_off(place: str, scene: Scene) -> None:
    scene.site.lab.cut(getattr(scene, place), "aws")


def _fail_on_standby(service: str, kind: str, scene: Scene) -> None:
    scene.site.lab.fault(service, kind, node=scene.standby)


_KNOWABLE: dict[str, Callable[[Scene], None]] = {
    "route-deleted": _delete_route,
    "route-to-standby": _misdirect_route,
    "new-table-without-route": partial(_new_table, False),
    "new-table-not-in-policy": partial(_new_table, True),
    "source-check-on-active": partial(_check_source, "active"),
    "source-check-on-standby": partial(_check_source, "standby"),
    "group-detached-from-active": partial(_detach_group, "active"),
    "group-detached-from-standby": partial(_detach_group, "standby"),
    "routes-denied": partial(_deny, "ec2:ReplaceRoute"),
    "stop-denied": partial(_deny, "ec2:StopInstances"),
    "policy-deleted": _delete_policy,
    "stop-protection": partial(_make_active, "protected"),
    "one-time-spot": partial(_make_active, "spot"),
    "standby-to-be-reclaimed": _announce_interruption,
    "active-without-api": partial(_cut_off, "active"),
    "standby-without-api": partial(_cut_off, "standby"),
    "standby-without-metadata": partial(_fail_on_standby, "imds", "refuse"),
    "standby-behind-tls-proxy": partial(_fail_on_standby, "ec2", "badcert"),
}
FAULTS = (
    *(Fault(f"aws-{name}", ALL, apply) for name, apply in _KNOWABLE.items()),
    Fault("aws-rule-for-clients-revoked", ALL, _revoke_clients, Unknowable.CLIENTS),
)
