# SPDX-License-Identifier: GPL-2.0-or-later
"""Prepares and inspects the Transit Gateways of a lab, for tests of transit-gateway-vip.

A route table is named "REGION/OWNER/NAME"; its owner is a VPC or a Transit Gateway.
"""

import re
from collections.abc import Iterator, Mapping
from collections.abc import Set as AbstractSet
from contextlib import contextmanager
from dataclasses import dataclass

from lab.handle import Lab
from lab.topology import VIP, VIP6

from harness.agent_runner import Runner
from harness.ec2 import ROUTE, ROUTE6, SLOW_MS, Ec2
from harness.owners import of_all_route_tables

TOKYO, OSAKA, SINGAPORE = REGIONS = ("ap-northeast-1", "ap-northeast-3", "ap-southeast-1")
BLACKHOLE = "blackhole"
COMMAND = re.compile(
    r"aws ec2 create-transit-gateway-route --region [a-z0-9-]+"
    r" --transit-gateway-route-table-id tgw-rtb-[0-9a-f]{17} --destination-cidr-block \S+"
    r" --transit-gateway-attachment-id tgw-attach-[0-9a-f]{17}"
)


@dataclass(frozen=True)
class Table:
    """A route table with its static routes: {destination: target}."""

    region: str
    id: str
    routes: dict[str, str]

    @property
    def of_gateway(self) -> bool:
        return self.id.startswith("tgw-rtb-")


class Transit(Ec2):
    """The routes of a lab in all its regions."""

    def __init__(self, lab: Lab):
        super().__init__(lab)
        self._first = self.tables()

    def reset(self) -> None:
        """Restore AWS's initial state, and remove the addresses from all nodes."""
        self.remove_faults()
        for name, table in self._first.items():
            for destination in (ROUTE, ROUTE6):
                self.set_target(name, table.routes.get(destination), destination)
        for where in self.lab.topology.nodes:
            self.remove(where, VIP, VIP6)

    def in_region(self, region: str) -> Ec2:
        """Return the EC2 state of one region."""
        return Ec2(self.lab, region)

    # --- route tables ---

    def tables(self) -> dict[str, Table]:
        found = {}
        for region, content in self.lab.state()["regions"].items():
            vpcs = {vpc["id"]: vpc["name"] for vpc in content["vpcs"]}
            for table in content["route_tables"]:
                routes = {item["destination"]: item["target"] for item in table["routes"]}
                name = f"{region}/{vpcs[table['vpc']]}/{table['name']}"
                found[name] = Table(region, table["id"], routes)
            for gateway in content["transit_gateways"]:
                for table in gateway["tables"]:
                    routes = {
                        item["destination"]: item["attachment"] or BLACKHOLE
                        for item in table["routes"]
                        if item["type"] == "static"
                    }
                    name = f"{region}/{gateway['name']}/{table['name']}"
                    found[name] = Table(region, table["id"], routes)
        return found

    def id(self, table: str) -> str:
        return self.tables()[table].id

    def targets(self, destination: str = ROUTE) -> dict[str, str]:
        """Return the target in each route table that has the destination: {table: target}."""
        return {
            name: table.routes[destination]
            for name, table in self.tables().items()
            if destination in table.routes
        }

    def owners(self, destination: str = ROUTE) -> AbstractSet[str | None]:
        """Return the nodes that the tables finally lead to; None for one that leads to no node."""
        return of_all_route_tables(self.lab, destination)

    def set_target(
        self, name: str, target: str | None, destination: str = ROUTE, again: bool = False
    ) -> None:
        """Set a route's target: an ENI, a gateway, an attachment or BLACKHOLE; None deletes the
        route.

        A route that is already correct is written only with `again`.
        """
        table = self.tables()[name]
        present = table.routes.get(destination)
        if target == present and not again:
            return
        six = ":" in destination
        params: dict[str, str | bool] = {"RouteTableId": table.id}
        params["DestinationIpv6CidrBlock" if six else "DestinationCidrBlock"] = destination
        verb = "Delete" if target is None else "Replace" if present else "Create"
        if table.of_gateway:
            call = f"{verb}TransitGatewayRoute"
            params = {"TransitGatewayRouteTableId": table.id, "DestinationCidrBlock": destination}
            field = "TransitGatewayAttachmentId"
        else:
            call = f"{verb}Route"
            eni = target is not None and target.startswith("eni-")
            field = "NetworkInterfaceId" if eni else "TransitGatewayId"
        if target == BLACKHOLE:
            params |= {"Blackhole": True} if table.of_gateway else {}
        elif target is not None:
            params[field] = target
        self.in_region(table.region).call(call, **params)

    def set_targets(self, targets: Mapping[str, str | None], destination: str = ROUTE) -> None:
        """Set the targets of several routes: {table: target}."""
        for name, target in targets.items():
            self.set_target(name, target, destination)

    # --- correct targets of routes ---

    def attachment(self, region: str, kind: str, to: str | None = None) -> str:
        """Return the only attachment of this kind in a region, or the one to another region."""
        (found,) = (
            item["id"]
            for item in self.lab.state()["regions"][region]["tgw_attachments"]
            if item["type"] == kind and to in (None, item["peer_region"])
        )
        return found

    def gateway(self, region: str) -> str:
        """Return the only Transit Gateway of a region."""
        (found,) = self.lab.state()["regions"][region]["transit_gateways"]
        return found["id"]

    def wanted(
        self, active: str, destination: str = ROUTE, via: dict[str, str] | None = None
    ) -> dict[str, str]:
        """Return the correct targets of all routes when a node is active, for regions with one VPC
        and one gateway each.

        `via` maps regions that are not peered with the node's to the region in between.
        """
        home = self.lab.topology.member(active).region
        found = {}
        for name, table in self.tables().items():
            if destination not in table.routes:
                continue
            if table.of_gateway and table.region == home:
                found[name] = self.attachment(home, "vpc")
            elif table.of_gateway:
                next_hop = (via or {}).get(table.region, home)
                found[name] = self.attachment(table.region, "peering", next_hop)
            else:
                own = table.region == home
                found[name] = self.eni(active) if own else self.gateway(table.region)
        return found

    def create_unattached_eni(self, region: str) -> str:
        """Create an ENI that is not attached; a route to it is a blackhole."""
        vpc = next(item for item in self.lab.topology.vpcs if item.region == region)
        subnet = vpc.subnets["private-a"].id
        made = self.in_region(region).call("CreateNetworkInterface", SubnetId=subnet)
        return made["NetworkInterface"]["NetworkInterfaceId"]


@contextmanager
def slowed_answers(cloud: Transit) -> Iterator[None]:
    """Delay AWS's answers, so that parallel calls visibly overlap on a busy machine too."""
    cloud.lab.control.settings(latency_ms=SLOW_MS)
    try:
        yield
    finally:
        cloud.lab.control.settings(latency_ms=0)


def agent_without_leaks(cloud: Transit, **parameters: str) -> Iterator[Runner]:
    """Yield the agent with the address for one test, then check that no secret was revealed."""
    runner = Runner(cloud.lab, "transit-gateway-vip", ip=VIP, **parameters)
    runner.clean()
    yield runner
    runner.check_secrets()


def commands(text: str) -> list[str]:
    """Return the commands in a text that create routes of Transit Gateways."""
    return sorted({found.group(0) for found in COMMAND.finditer(text)})


@contextmanager
def attached(cloud: Ec2) -> Iterator[None]:
    """Attach the VPC to a Transit Gateway by a subnet that uses the table `public`."""
    (table,) = cloud.call("DescribeRouteTables", RouteTableIds=[cloud.table("public")])[
        "RouteTables"
    ]
    where = {"VpcId": table["VpcId"]}
    subnet = cloud.call("CreateSubnet", CidrBlock="10.0.200.0/28", **where)["Subnet"]["SubnetId"]
    cloud.call("AssociateRouteTable", RouteTableId=table["RouteTableId"], SubnetId=subnet)
    gateway = cloud.call("CreateTransitGateway")["TransitGateway"]["TransitGatewayId"]
    where["TransitGatewayId"] = gateway
    made = cloud.call("CreateTransitGatewayVpcAttachment", SubnetIds=[subnet], **where)
    attachment = made["TransitGatewayVpcAttachment"]["TransitGatewayAttachmentId"]
    description = f"Network Interface for Transit Gateway Attachment {attachment}"
    cloud.call("CreateNetworkInterface", SubnetId=subnet, Description=description)
    back = {"RouteTableId": cloud.table("private-a"), "DestinationCidrBlock": "172.16.0.0/16"}
    cloud.call("CreateRoute", TransitGatewayId=gateway, **back)
    try:
        yield
    finally:
        cloud.call("DeleteRoute", **back)
