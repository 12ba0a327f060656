# SPDX-License-Identifier: GPL-2.0-or-later
"""Scenarios with the stack of xml/cloudformation, and an inventory of the account that it is in."""

from typing import Any

from lab.aws.client import Control
from lab.handle import Lab
from lab.topology import REGION, SCENARIOS

SETUP_LOG = "/var/log/ocf-aws-setup.log"

Parameter = str | list[str]
# The parameters for the private subnets of the textbook VPC.
EXISTING_VPC: dict[str, Parameter] = {
    "VpcId": ["main"],
    "Subnet1Id": ["main", "subnets", "private-a"],
    "Subnet2Id": ["main", "subnets", "private-c"],
    "RouteTable1Id": ["main", "route_tables", "private-a"],
    "RouteTable2Id": ["main", "route_tables", "private-c"],
}
# For each kind of resource: the service, the operation that lists it, and the key of its id.
_KINDS = {
    "Addresses": ("ec2", "DescribeAddresses", "AllocationId"),
    "InternetGateways": ("ec2", "DescribeInternetGateways", "InternetGatewayId"),
    "KeyPairs": ("ec2", "DescribeKeyPairs", "KeyName"),
    "LaunchTemplates": ("ec2", "DescribeLaunchTemplates", "LaunchTemplateId"),
    "NetworkInterfaces": ("ec2", "DescribeNetworkInterfaces", "NetworkInterfaceId"),
    "RouteTables": ("ec2", "DescribeRouteTables", "RouteTableId"),
    "SecurityGroups": ("ec2", "DescribeSecurityGroups", "GroupName"),
    "Subnets": ("ec2", "DescribeSubnets", "SubnetId"),
    "Volumes": ("ec2", "DescribeVolumes", "VolumeId"),
    "Vpcs": ("ec2", "DescribeVpcs", "VpcId"),
    "InstanceProfiles": ("iam", "ListInstanceProfiles", "InstanceProfileName"),
    "Roles": ("iam", "ListRoles", "RoleName"),
    "SecretList": ("secretsmanager", "ListSecrets", "ARN"),
}


def scenario(**parameters: Parameter) -> dict[str, Any]:
    """Return the scenario cloudformation with more parameters. With VpcId it has the textbook VPC,
    without the routes of the virtual address.
    """
    lab = SCENARIOS["cloudformation"](2)
    lab["stack"]["parameters"] |= parameters
    if "VpcId" in parameters:
        lab["regions"] = SCENARIOS["textbook"](2)["regions"]
        for table in lab["regions"][REGION]["vpcs"]["main"]["route_tables"].values():
            table["routes"] = {}
    return lab


def answer(lab: Lab) -> str:
    """Return the name of the node whose web server answers the client; empty if none does."""
    url = lab.control.stack()["outputs"]["WebServer"]
    return lab.exec("client", "curl", "-fs", "-m", "3", url, check=False).stdout.strip()


def instances(control: Control) -> list[dict[str, Any]]:
    """Return the instances that are not terminated."""
    reservations = control.aws(REGION, "ec2", "DescribeInstances")["Reservations"]
    found = [instance for item in reservations for instance in item["Instances"]]
    return [instance for instance in found if instance["State"]["Name"] != "terminated"]


def inventory(control: Control) -> dict[str, list[str]]:
    """Return the ids of the account's resources, for each kind of which it has any."""
    found = {"Instances": [instance["InstanceId"] for instance in instances(control)]}
    for kind, (service, operation, key) in _KINDS.items():
        # A secret that waits for its deletion is left, too.
        more = {"IncludePlannedDeletion": True} if service == "secretsmanager" else {}
        found[kind] = [item[key] for item in control.aws(REGION, service, operation, **more)[kind]]
    # Each VPC has a default group, which moto keeps when the VPC is deleted.
    found["SecurityGroups"] = [name for name in found["SecurityGroups"] if name != "default"]
    return {kind: ids for kind, ids in found.items() if ids}
