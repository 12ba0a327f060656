# SPDX-License-Identifier: GPL-2.0-or-later
"""For each action: a request that succeeds in the lab, and the elements that the agents read."""

from dataclasses import dataclass

from lab.topology import SECONDARY, VIP, ZONE

ELB, ROUTE53 = "elasticloadbalancing", "route53"
FREE_IP6 = "2001:db8:100:2::50"
FREE_ROUTE = "10.1.9.9/32"


@dataclass(frozen=True)
class Action:
    """One action of AWS's APIs."""

    # Form fields; for Route 53 a path. simulated.py fills the {placeholders}.
    request: str = ""
    # Paths below the root element of the answer.
    read: tuple[str, ...] = ()
    service: str = "ec2"
    # An action that prepares the lab for this one.
    after: str | None = None
    # The document that is posted to Route 53.
    body: str | None = None


def _below(parent: str, names: str) -> tuple[str, ...]:
    return tuple(f"{parent}/{name}" for name in names.split())


def _assumed(action: str, request: str) -> Action:
    names = "AccessKeyId SecretAccessKey SessionToken Expiration"
    read = _below(f"{action}Result/Credentials", names)
    return Action(f"RoleArn={{role}}&RoleSessionName=answers{request}", read, "sts")


READ_OF_ERRORS = (
    *_below("Errors/Error", "Code Message"),
    *_below("Error", "Code Message Messages/Message"),
    "Message",
    "Messages/Message",
)
_STATE_BEFORE = ("instancesSet/item/previousState/name",)
_ZONE = "Id Name Config/PrivateZone"
_CHANGE = _below("ChangeInfo", "Id Status")
_ROUTE = "RouteTableId={table}&NetworkInterfaceId={eni}&DestinationCidrBlock="
_TGW_ROUTE = (
    "TransitGatewayRouteTableId={tgw_table}&TransitGatewayAttachmentId={attachment}"
    "&DestinationCidrBlock="
)
_IPV4 = f"NetworkInterfaceId={{eni}}&PrivateIpAddress.1={SECONDARY}"
_IPV6 = f"NetworkInterfaceId={{eni}}&Ipv6Addresses.1={FREE_IP6}"
_UPSERT = (
    '<ChangeResourceRecordSetsRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">'
    "<ChangeBatch><Changes><Change><Action>UPSERT</Action><ResourceRecordSet>"
    f"<Name>db.{ZONE}</Name><Type>A</Type><TTL>10</TTL><ResourceRecords><ResourceRecord>"
    f"<Value>{SECONDARY}</Value></ResourceRecord></ResourceRecords></ResourceRecordSet>"
    "</Change></Changes></ChangeBatch></ChangeResourceRecordSetsRequest>"
)

ACTIONS = {
    "AssignIpv6Addresses": Action(_IPV6),
    "AssignPrivateIpAddresses": Action(f"{_IPV4}&AllowReassignment=true"),
    "AssociateAddress": Action(
        "AllocationId={allocation}&NetworkInterfaceId={eni}&AllowReassociation=true"
    ),
    "AssumeRole": _assumed("AssumeRole", ""),
    "AssumeRoleWithWebIdentity": _assumed("AssumeRoleWithWebIdentity", "&WebIdentityToken={token}"),
    "ChangeResourceRecordSets": Action("hostedzone/{zone}/rrset/", _CHANGE, ROUTE53, body=_UPSERT),
    "CreateRoute": Action(_ROUTE + FREE_ROUTE),
    "CreateTransitGatewayRoute": Action(_TGW_ROUTE + FREE_ROUTE),
    "DescribeAddresses": Action(
        read=_below(
            "addressesSet/item",
            "publicIp allocationId associationId networkInterfaceId privateIpAddress",
        ),
        after="AssociateAddress",
    ),
    "DescribeAutoScalingGroups": Action(
        "AutoScalingGroupNames.member.1=none",
        (
            "DescribeAutoScalingGroupsResult/AutoScalingGroups/member/SuspendedProcesses/member/ProcessName",
        ),
        "autoscaling",
    ),
    "DescribeInstanceAttribute": Action(
        "InstanceId={instance}&Attribute=disableApiStop", ("disableApiStop/value",)
    ),
    "DescribeInstances": Action(
        read=_below(
            "reservationSet/item/instancesSet/item",
            "instanceId vpcId instanceState/name stateReason/code rootDeviceType instanceLifecycle "
            "hibernationOptions/configured "
            "tagSet/item/key tagSet/item/value networkInterfaceSet/item/privateIpAddress "
            "networkInterfaceSet/item/privateIpAddressesSet/item/privateIpAddress "
            "networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address",
        ),
        after="AssociateAddress",
    ),
    "DescribeNetworkInterfaces": Action(
        read=_below(
            "networkInterfaceSet/item",
            "networkInterfaceId sourceDestCheck attachment/instanceId "
            "privateIpAddressesSet/item/privateIpAddress privateIpAddressesSet/item/primary "
            "ipv6AddressesSet/item/ipv6Address ipv6AddressesSet/item/isPrimaryIpv6",
        ),
        after="AssociateAddress",
    ),
    "DescribeRouteTables": Action(
        read=(
            "nextToken",
            *_below("routeTableSet/item", "routeTableId vpcId"),
            *_below(
                "routeTableSet/item/routeSet/item",
                "destinationCidrBlock destinationIpv6CidrBlock destinationPrefixListId origin "
                "state networkInterfaceId transitGatewayId gatewayId natGatewayId instanceId "
                "vpcPeeringConnectionId localGatewayId carrierGatewayId coreNetworkArn "
                "egressOnlyInternetGatewayId odbNetworkArn",
            ),
        )
    ),
    "DescribeSpotInstanceRequests": Action(read=("spotInstanceRequestSet/item/type",)),
    "DescribeTargetGroupAttributes": Action(
        "TargetGroupArn={group}",
        _below("DescribeTargetGroupAttributesResult/Attributes/member", "Key Value"),
        ELB,
    ),
    "DescribeTargetGroups": Action(
        "TargetGroupArns.member.1={group}",
        _below(
            "DescribeTargetGroupsResult/TargetGroups/member",
            "HealthCheckIntervalSeconds UnhealthyThresholdCount",
        ),
        ELB,
    ),
    "DescribeTargetHealth": Action(
        "TargetGroupArn={group}",
        _below(
            "DescribeTargetHealthResult/TargetHealthDescriptions/member",
            "Target/Id Target/Port TargetHealth/State TargetHealth/Reason TargetHealth/Description",
        ),
        ELB,
    ),
    "DescribeTransitGatewayAttachments": Action(
        read=(
            "nextToken",
            *_below(
                "transitGatewayAttachments/item",
                "transitGatewayAttachmentId transitGatewayId state resourceType resourceId "
                "association/state association/transitGatewayRouteTableId",
            ),
        )
    ),
    "DescribeTransitGatewayPeeringAttachments": Action(
        read=(
            "nextToken",
            *_below(
                "transitGatewayPeeringAttachments/item",
                "state requesterTgwInfo/transitGatewayId requesterTgwInfo/region "
                "requesterTgwInfo/coreNetworkId accepterTgwInfo/transitGatewayId "
                "accepterTgwInfo/region accepterTgwInfo/coreNetworkId",
            ),
        )
    ),
    "DescribeTransitGatewayRouteTables": Action(
        read=(
            "nextToken",
            *_below(
                "transitGatewayRouteTables/item",
                "transitGatewayRouteTableId transitGatewayId state",
            ),
        )
    ),
    "DisassociateAddress": Action("AssociationId={association}", after="AssociateAddress"),
    "GetChange": Action("change/{change}", _CHANGE, ROUTE53, after="ChangeResourceRecordSets"),
    "GetHostedZone": Action(
        "hostedzone/{zone}", (*_below("HostedZone", _ZONE), "VPCs/VPC/VPCId"), ROUTE53
    ),
    # No agent calls it, but other programs have recorded it.
    "ListHostedZones": Action("hostedzone", service=ROUTE53),
    "ListHostedZonesByName": Action(
        f"hostedzonesbyname?dnsname={ZONE}&maxitems=100",
        (
            "IsTruncated",
            "NextDNSName",
            "NextHostedZoneId",
            *_below("HostedZones/HostedZone", _ZONE),
        ),
        ROUTE53,
    ),
    "ListResourceRecordSets": Action(
        "hostedzone/{zone}/rrset?maxitems=16",
        (
            *("IsTruncated", "NextRecordName", "NextRecordType", "NextRecordIdentifier"),
            *_below(
                "ResourceRecordSets/ResourceRecordSet",
                "Name Type TTL SetIdentifier TrafficPolicyInstanceId "
                "ResourceRecords/ResourceRecord/Value",
            ),
        ),
        ROUTE53,
    ),
    "ModifyNetworkInterfaceAttribute": Action(
        "NetworkInterfaceId={eni}&SourceDestCheck.Value=false"
    ),
    "ReplaceRoute": Action(f"{_ROUTE}{VIP}/32"),
    "ReplaceTransitGatewayRoute": Action(f"{_TGW_ROUTE}{VIP}/32"),
    "SearchTransitGatewayRoutes": Action(
        "TransitGatewayRouteTableId={tgw_table}&Filter.1.Name=state&Filter.1.Value.1=active",
        (
            "additionalRoutesAvailable",
            *_below(
                "routeSet/item",
                "destinationCidrBlock prefixListId type state "
                "transitGatewayAttachments/item/transitGatewayAttachmentId",
            ),
        ),
    ),
    "StartInstances": Action("InstanceId.1={instance}", _STATE_BEFORE),
    "StopInstances": Action("InstanceId.1={instance}&Force=true", _STATE_BEFORE),
    "UnassignIpv6Addresses": Action(_IPV6, after="AssignIpv6Addresses"),
    "UnassignPrivateIpAddresses": Action(_IPV4, after="AssignPrivateIpAddresses"),
}
