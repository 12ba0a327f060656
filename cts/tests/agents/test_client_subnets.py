# SPDX-License-Identifier: GPL-2.0-or-later
"""The validation of route-table-vip names subnets whose route table lacks the route."""

import itertools
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.ec2 import ROUTE, Ec2
from harness.lab_names import lab_name
from harness.ocf import OK
from lab.handle import Lab
from lab.topology import VIP

NUMBERS = itertools.count(200)
VPC = "10.0.0.0/16"


class Subnet:
    """A new subnet, which uses the main table."""

    def __init__(self, cloud: Ec2):
        self.cloud = cloud
        self.network = f"10.0.{next(NUMBERS)}.0/24"
        made = cloud.call("CreateSubnet", VpcId=cloud.vpc(), CidrBlock=self.network)
        self.id = made["Subnet"]["SubnetId"]

    def add_machine(self) -> None:
        self.cloud.call(
            "RunInstances", ImageId="ami-12345678", SubnetId=self.id, MinCount=1, MaxCount=1
        )

    def add_table(self) -> str:
        table = self.cloud.call("CreateRouteTable", VpcId=self.cloud.vpc())["RouteTable"]
        self.cloud.call("AssociateRouteTable", RouteTableId=table["RouteTableId"], SubnetId=self.id)
        return str(table["RouteTableId"])


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with Lab.running(lab_name("subnets"), with_cluster=False, agents=agents) as running:
        yield running


@pytest.fixture
def cloud(lab: Lab) -> Ec2:
    cloud = Ec2(lab)
    cloud.remove_faults()
    cloud.set_check(cloud.eni("n2"), False)
    return cloud


def findings(cloud: Ec2, about: str, **parameters: str) -> dict[str, dict[str, str]]:
    """Return the values of the findings that mention a text. No finding may fail the validation."""
    runner = Runner(cloud.lab, "route-table-vip", ip=VIP)
    done = runner(
        "n2", "validate-all", depth=10, environment={"OCF_AWS_FINDINGS": "1"}, **parameters
    )
    assert done.code == OK, done.stderr
    found = ET.fromstring(done.stdout[done.stdout.index("<ocf-aws-findings>") :])
    return {one.attrib["id"]: one.attrib for one in found if about in " ".join(one.attrib.values())}


def test_new_table_is_an_error_only_for_known_clients(cloud: Ec2) -> None:
    subnet = Subnet(cloud)
    table = subnet.add_table()
    assert findings(cloud, table, clients=VPC) == {}
    subnet.add_machine()
    assert list(findings(cloud, table)) == ["subnets-lack-route"]
    assert list(findings(cloud, table, clients="10.0.0.0/20")) == ["subnets-lack-route"]
    (kind, values), *others = findings(cloud, table, clients=VPC).items()
    assert (kind, values["subnets"], others) == ("clients-lack-route", subnet.id, [])
    eni = cloud.targets()["private-a"]
    assert values["creation"].endswith(
        f"--route-table-id {table} --destination-cidr-block {ROUTE} --network-interface-id {eni}"
    )
    cloud.call(
        "CreateRoute", RouteTableId=table, DestinationCidrBlock=ROUTE, NetworkInterfaceId=eni
    )
    assert findings(cloud, subnet.id, clients=VPC) == {}


def test_subnet_without_a_table_uses_the_main_one(cloud: Ec2) -> None:
    subnet = Subnet(cloud)
    subnet.add_machine()
    filters = {"vpc-id": cloud.vpc(), "association.main": "true"}
    (main,) = cloud.call(
        "DescribeRouteTables", Filters=[{"Name": n, "Values": [v]} for n, v in filters.items()]
    )["RouteTables"]
    found = findings(cloud, subnet.id, clients=subnet.network)["clients-lack-route"]
    assert (found["table"], found["subnets"]) == (main["RouteTableId"], subnet.id)


def test_wider_route_that_may_pass_packets_on_is_a_warning(cloud: Ec2) -> None:
    subnet = Subnet(cloud)
    subnet.add_machine()
    route = {"RouteTableId": subnet.add_table(), "DestinationCidrBlock": "0.0.0.0/0"}
    cloud.call("CreateRoute", NetworkInterfaceId=cloud.eni("n1"), **route)
    assert list(findings(cloud, subnet.id, clients=VPC)) == ["clients-take-detour"]
    gateway = cloud.call("CreateInternetGateway")["InternetGateway"]["InternetGatewayId"]
    cloud.call("AttachInternetGateway", InternetGatewayId=gateway, VpcId=cloud.vpc())
    cloud.call("ReplaceRoute", GatewayId=gateway, **route)
    assert list(findings(cloud, subnet.id, clients=VPC)) == ["clients-lack-route"]


@pytest.mark.parametrize("fault", ["denied", "e500"])
def test_interfaces_that_cannot_be_listed_give_notes(cloud: Ec2, fault: str) -> None:
    subnet = Subnet(cloud)
    subnet.add_machine()
    subnet.add_table()
    cloud.lab.fault("ec2", fault, action="DescribeNetworkInterfaces", match={"MaxResults": "250"})
    assert list(findings(cloud, subnet.id, clients=VPC)) == ["subnets-lack-route"]
    assert "subnets-not-checked" in findings(cloud, cloud.vpc(), clients=VPC)


def test_machines_of_managed_workloads_are_asked_for(cloud: Ec2) -> None:
    subnet = Subnet(cloud)
    table = subnet.add_table()
    subnet.add_machine()
    cloud.lab.control.clear_requests()
    assert "clients-lack-route" in findings(cloud, table, clients=subnet.network)
    assert {
        one["parameters"].get("IncludeManagedResources")
        for one in cloud.lab.requests()
        if one["action"] == "DescribeNetworkInterfaces" and "MaxResults" in one["parameters"]
    } == {"true"}
