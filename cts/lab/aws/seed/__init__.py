# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates everything in lab.json in moto, and describes the result as topology.json."""

import copy
import json
import re
from typing import Any

from lab.aws import ec2_corrections, launch, policy
from lab.aws.cloud import ACCOUNT, Cloud
from lab.aws.endpoints import Endpoint
from lab.aws.lab_json import LabError, lookup, need
from lab.aws.seed import (
    hosted_zones,
    load_balancers,
    security_groups,
    transit_gateways,
    vpc_peerings,
)
from lab.state import REPOSITORY

_TRUST = {
    "Version": "2012-10-17",
    "Statement": [
        {
            "Effect": "Allow",
            "Principal": {"Service": "ec2.amazonaws.com"},
            "Action": "sts:AssumeRole",
        }
    ],
}
# Permissions of the cluster's fence device, in addition to the agents' policies.
_FENCING = {
    "Version": "2012-10-17",
    "Statement": [
        {
            "Effect": "Allow",
            "Action": [
                "ec2:DescribeInstances",
                "ec2:StartInstances",
                "ec2:StopInstances",
                "ec2:RebootInstances",
                "ec2:DescribeTags",
            ],
            "Resource": "*",
        }
    ],
}


def trusting(principal: str) -> dict[str, Any]:
    """Return a trust policy that lets an AWS principal assume the role."""
    statement = {"Effect": "Allow", "Principal": {"AWS": principal}, "Action": "sts:AssumeRole"}
    return {"Version": "2012-10-17", "Statement": [statement]}


def default_policies() -> dict[str, Any]:
    """Return the policies of a node's role: those of xml/iam, and the one for fencing."""
    directory = REPOSITORY / "xml" / "iam"
    found = {path.stem: json.loads(path.read_text()) for path in sorted(directory.glob("*.json"))}
    return {**found, "lab-fencing": _FENCING}


def _not_of_stack(entries: dict[str, Any]) -> list[tuple[str, Any]]:
    """Return the VPCs or machines of lab.json without those that seed.stacks creates."""
    return [(name, entry) for name, entry in entries.items() if "resource" not in entry]


def _is_outside(machine: dict[str, Any]) -> bool:
    return bool(machine.get("internet") or machine.get("premises"))


class Seeder:
    """Creates the resources of one lab."""

    def __init__(self, cloud: Cloud, lab: dict[str, Any]) -> None:
        self._cloud = cloud
        self._lab = lab
        self._topology = copy.deepcopy(lab)
        self._enis: dict[str, str] = {}  # "n1", "n1:1" -> ENI id

    def check(self) -> None:
        """Check all parts of lab.json. Raises LabError."""
        need(self._lab, "lab", "name", "api_net", "regions", "nodes")
        for region, content in self._lab["regions"].items():
            need(content, f"region {region!r}", "vpcs")
            for name, vpc in _not_of_stack(content["vpcs"]):
                need(vpc, f"VPC {name!r}", "cidr", "subnets", "route_tables")
                for subnet, found in vpc["subnets"].items():
                    need(found, f"subnet {subnet!r}", "cidr", "az")
        for name, machine in _not_of_stack(self._lab["nodes"] | self._lab.get("clients", {})):
            if _is_outside(machine):
                need(machine, f"machine {name!r}", "ip")
                continue
            need(machine, f"machine {name!r}", "region", "vpc", "subnet", "ip")
            instance = machine.get("instance")
            if instance is not None and not re.fullmatch("i-[0-9a-f]{17}", instance):
                raise LabError(
                    f"machine {name!r}: instance {instance!r} is not an id such as i-0a...1"
                )
            for eni in machine.get("extra_enis", []):
                need(eni, f"extra interface of {name!r}", "subnet", "ip")
        transit_gateways.check(self._lab)
        load_balancers.check(self._lab)
        hosted_zones.check(self._lab)

    def build(self, endpoints: list[Endpoint]) -> dict[str, Any]:
        """Create everything; returns the topology. Raises LabError."""
        topology = self._topology
        topology["account"] = ACCOUNT
        topology["endpoints"] = {name: item.address for item in endpoints for name in item.names}
        topology["services"] = [
            {
                "service": item.service,
                "region": item.region,
                "address": item.address,
                "names": item.names,
            }
            for item in endpoints
        ]
        self._cloud.regions = list(topology["regions"])
        for region in topology["regions"]:
            self._clear_default_vpc(region)
            for name, vpc in _not_of_stack(topology["regions"][region]["vpcs"]):
                self._vpc(region, name, vpc)
                security_groups.build(self._ec2(region), vpc)
        transit_gateways.build(self._cloud, topology)
        vpc_peerings.build(self._cloud, topology)
        for group in ("nodes", "clients"):
            for name, machine in _not_of_stack(topology.get(group, {})):
                if not _is_outside(machine):
                    self._machine(name, machine)
        for region in topology["regions"]:
            for name, vpc in _not_of_stack(topology["regions"][region]["vpcs"]):
                for table in vpc["route_tables"].values():
                    self._routes(region, name, vpc, table)
            for name, wanted in topology["regions"][region].get("elastic_ips", {}).items():
                self._elastic_ip(region, name, wanted)
        load_balancers.build(self._cloud, topology)
        hosted_zones.seed(self._cloud, topology)
        return topology

    def _ec2(self, region: str) -> Any:
        return self._cloud.client("ec2", region)

    def _tag(self, kind: str, name: str) -> list[dict[str, Any]]:
        return [{"ResourceType": kind, "Tags": [{"Key": "Name", "Value": name}]}]

    def _clear_default_vpc(self, region: str) -> None:
        """Delete the default VPC that moto creates."""
        ec2 = self._ec2(region)
        for vpc in ec2.describe_vpcs()["Vpcs"]:
            mine = [{"Name": "vpc-id", "Values": [vpc["VpcId"]]}]
            for subnet in ec2.describe_subnets(Filters=mine)["Subnets"]:
                ec2.delete_subnet(SubnetId=subnet["SubnetId"])
            ec2.delete_vpc(VpcId=vpc["VpcId"])

    def _vpc(self, region: str, name: str, vpc: dict[str, Any]) -> None:
        ec2 = self._ec2(region)
        created = ec2.create_vpc(CidrBlock=vpc["cidr"], TagSpecifications=self._tag("vpc", name))[
            "Vpc"
        ]
        vpc["id"] = created["VpcId"]
        ec2.modify_vpc_attribute(VpcId=vpc["id"], EnableDnsHostnames={"Value": True})
        if vpc.get("internet_gateway"):
            self._internet_gateway(region, name, vpc)
        if vpc.get("cidr6"):
            ec2_corrections.associate_ipv6(
                self._cloud.backend("ec2", region), vpc["id"], vpc["cidr6"]
            )
        mine = [{"Name": "vpc-id", "Values": [vpc["id"]]}]
        main = ec2.describe_route_tables(Filters=mine)["RouteTables"][0]["RouteTableId"]
        vpc["main_route_table"] = main
        ec2.create_tags(Resources=[main], Tags=[{"Key": "Name", "Value": f"{name}-main"}])
        for subnet_name, subnet in vpc["subnets"].items():
            options = {"Ipv6CidrBlock": subnet["cidr6"]} if subnet.get("cidr6") else {}
            subnet["id"] = ec2.create_subnet(
                VpcId=vpc["id"],
                CidrBlock=subnet["cidr"],
                AvailabilityZone=subnet["az"],
                TagSpecifications=self._tag("subnet", subnet_name),
                **options,
            )["Subnet"]["SubnetId"]
        for table_name, table in vpc["route_tables"].items():
            table["id"] = ec2.create_route_table(
                VpcId=vpc["id"], TagSpecifications=self._tag("route-table", table_name)
            )["RouteTable"]["RouteTableId"]
            for subnet_name in table.get("subnets", []):
                subnet = lookup(vpc["subnets"], subnet_name, f"route table {table_name!r}: subnet")
                ec2.associate_route_table(RouteTableId=table["id"], SubnetId=subnet["id"])

    def _machine(self, name: str, machine: dict[str, Any]) -> None:
        region = machine["region"]
        vpcs = lookup(self._topology["regions"], region, f"{name}: region")["vpcs"]
        vpc = lookup(vpcs, machine["vpc"], f"{name}: vpc")
        machine["enis"] = launch.interfaces(self._cloud, vpc, name, machine)
        enis = [eni["id"] for eni in machine["enis"]]
        self._enis |= {name: enis[0]} | {f"{name}:{index}": eni for index, eni in enumerate(enis)}
        if machine.get("role"):
            self._role(region, machine["role"])
        instance = launch.instance(
            self._cloud, region, enis, {"Name": name}, machine.get("role"), machine.get("instance")
        )
        if "copy_of" in machine:
            self._ec2(region).stop_instances(InstanceIds=[instance])
        machine["instance"] = instance
        if self._cloud.account == ACCOUNT:
            self._cloud.owners[instance] = name

    def _role(self, region: str, name: str) -> None:
        iam = self._cloud.client("iam", region)
        if any(role["RoleName"] == name for role in iam.list_roles()["Roles"]):
            return
        iam.create_role(RoleName=name, AssumeRolePolicyDocument=json.dumps(_TRUST))
        iam.create_instance_profile(InstanceProfileName=name)
        iam.add_role_to_instance_profile(InstanceProfileName=name, RoleName=name)
        set_policies(self._cloud, region, name, default_policies())

    def _routes(self, region: str, name: str, vpc: dict[str, Any], table: dict[str, Any]) -> None:
        ec2 = self._ec2(region)
        for destination, target in table.get("routes", {}).items():
            family = "DestinationIpv6CidrBlock" if ":" in destination else "DestinationCidrBlock"
            if target == "local":
                if destination not in (vpc["cidr"], vpc.get("cidr6")):
                    raise LabError(f"route {destination}: 'local' is for the VPC's own blocks")
                continue
            if target == "igw":
                chosen = {"GatewayId": self._internet_gateway(region, name, vpc)}
            elif target.startswith("tgw:"):
                hub = transit_gateways.reference(
                    self._topology, f"{region}/{target.removeprefix('tgw:')}"
                )
                chosen = {"TransitGatewayId": hub["id"]}
            elif target.startswith("pcx:"):
                peering = vpc_peerings.between(self._topology, region, name, target[len("pcx:") :])
                chosen = {"VpcPeeringConnectionId": peering}
            elif target == "vgw":
                chosen = {"GatewayId": self._vpn_gateway(region, vpc)}
            else:
                eni = lookup(self._enis, target, f"route {destination}: target")
                chosen = {"NetworkInterfaceId": eni}
            ec2.create_route(RouteTableId=table["id"], **{family: destination}, **chosen)

    def _elastic_ip(self, region: str, name: str, wanted: dict[str, Any]) -> None:
        ec2 = self._ec2(region)
        need(wanted, f"Elastic IP {name!r}", "public_ip")
        address = ec2.allocate_address(
            Address=wanted["public_ip"], TagSpecifications=self._tag("elastic-ip", name)
        )
        wanted["id"] = address["AllocationId"]
        if wanted.get("node"):
            eni = lookup(self._enis, wanted["node"], f"Elastic IP {name!r}: node")
            ec2.associate_address(AllocationId=wanted["id"], NetworkInterfaceId=eni)

    def _internet_gateway(self, region: str, name: str, vpc: dict[str, Any]) -> str:
        if "igw" not in vpc:
            ec2 = self._ec2(region)
            vpc["igw"] = ec2.create_internet_gateway(
                TagSpecifications=self._tag("internet-gateway", name)
            )["InternetGateway"]["InternetGatewayId"]
            ec2.attach_internet_gateway(InternetGatewayId=vpc["igw"], VpcId=vpc["id"])
        return vpc["igw"]

    def _vpn_gateway(self, region: str, vpc: dict[str, Any]) -> str:
        if "vgw" not in vpc:
            ec2 = self._ec2(region)
            vpc["vgw"] = ec2.create_vpn_gateway(Type="ipsec.1")["VpnGateway"]["VpnGatewayId"]
            ec2.attach_vpn_gateway(VpnGatewayId=vpc["vgw"], VpcId=vpc["id"])
        return vpc["vgw"]


def set_policies(cloud: Cloud, region: str, role: str, documents: dict[str, Any]) -> None:
    """Replace all inline policies of a role. Raises PolicyError."""
    for document in documents.values():
        policy.load(document)
    iam = cloud.client("iam", region)
    texts = {name: json.dumps(document) for name, document in documents.items()}
    # Most tests begin by restoring the default, which the role usually has.
    if cloud.backend("iam", region).get_role(role).policies == texts:
        return
    for name in iam.list_role_policies(RoleName=role)["PolicyNames"]:
        iam.delete_role_policy(RoleName=role, PolicyName=name)
    for name, text in texts.items():
        iam.put_role_policy(RoleName=role, PolicyName=name, PolicyDocument=text)
