# SPDX-License-Identifier: GPL-2.0-or-later
"""Transit Gateways and several regions in the lab's AWS: answers and refusals of EC2."""

import functools
import operator
import re
import threading
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness import aws_daemon
from harness.aws_daemon import ACCOUNT, ROLE, Aws, allow, error_of, refusal, refused, where
from lab.aws.client import ControlError
from lab.aws.cloud import Cloud
from lab.aws.endpoints import resolve
from lab.aws.faults import AWS_KINDS, WIRE_KINDS, FaultTable
from lab.aws.lab_json import LabError
from lab.aws.seed import Seeder
from lab.state import until
from moto.backends import get_backend

TOKYO, OSAKA, SINGAPORE = "ap-northeast-1", "ap-northeast-3", "ap-southeast-1"
VIP, VIP6 = "10.1.0.10/32", "2001:db8:200::10/128"
NETS = {TOKYO: (0, 100), OSAKA: (2, 102), SINGAPORE: (4, 104)}
WAIT_S = 10
KINDS = ("attachments", "peering_attachments", "route_tables", "vpc_attachments")
LISTS = ["describe_transit_gateways", *(f"describe_transit_gateway_{kind}" for kind in KINDS)]
# Ids of a gateway, an attachment and a route table that do not exist.
NO_GATEWAY, NO_ATTACHMENT, NO_TABLE = (
    f"{kind}-0badc0de0badc0de0" for kind in ("tgw", "tgw-attach", "tgw-rtb")
)
ATTACHMENT_NOT_FOUND = "InvalidTransitGatewayAttachmentID.NotFound"
FIRST, SECOND = "i-0a000000000000001", "i-0a000000000000002"


def _vpc(region: str) -> dict[str, Any]:
    second, third = NETS[region]
    subnets = {
        f"private-{zone}": {
            "cidr": f"10.{second}.{number}.0/24",
            "az": f"{region}{zone}",
            "cidr6": f"2001:db8:{third}:{number}::/64",
        }
        for zone, number in (("a", 2), ("c", 4))
    }
    target = "n1" if region == TOKYO else "tgw:hub"
    tables = {name: {"subnets": [name], "routes": {VIP: target, VIP6: target}} for name in subnets}
    cidr6 = f"2001:db8:{third}::/56"
    return aws_daemon.vpc(f"10.{second}", cidr6, subnets=subnets, route_tables=tables)


def _region(region: str) -> dict[str, Any]:
    to = "vpc:main" if region == TOKYO else f"peering:{TOKYO}/hub"
    routes = {VIP: to, VIP6: to}
    tables = {"vpcs": {"routes": routes}, "peers": {"routes": dict(routes), "propagated": ["main"]}}
    vpcs = {"main": {"table": "vpcs", "subnets": ["private-a", "private-c"]}}
    hub = {"vpcs": vpcs, "route_tables": tables}
    return {"vpcs": {"main": _vpc(region)}, "transit_gateways": {"hub": hub}}


def _machine(region: str, host: int, **more: Any) -> dict[str, Any]:
    second, third = NETS[region]
    ip, ip6 = f"10.{second}.2.{host}", f"2001:db8:{third}:2::{host}"
    return aws_daemon.machine("private-a", ip, ip6=ip6, region=region, **more)


def _lab() -> dict[str, Any]:
    regions = {region: _region(region) for region in NETS}
    # A second gateway in Tokyo, whose other routes are not affected by the tests.
    routes = {
        "192.0.2.0/24": f"peering:{TOKYO}/hub",
        "203.0.113.0/24": "blackhole",
        "198.51.100.0/24": {"propagated": f"peering:{TOKYO}/hub"},
    }
    second = {"vpcs": {}, "route_tables": {"main": {"routes": routes}}}
    regions[TOKYO]["transit_gateways"]["second"] = second
    pairs = [(TOKYO, OSAKA), (OSAKA, SINGAPORE), (TOKYO, SINGAPORE)]
    peerings = [
        {"from": f"{one}/hub", "to": f"{two}/hub", "tables": ["peers", "peers"]}
        for one, two in pairs
    ]
    peerings.append({"from": f"{TOKYO}/hub", "to": f"{TOKYO}/second", "tables": ["peers", "main"]})
    return {
        "name": "pytest",
        "api_net": "198.18.0.0/24",
        "regions": regions,
        "peerings": peerings,
        "nodes": {
            "n1": _machine(TOKYO, 10, role=ROLE, instance=FIRST, source_dest_check=False),
            "n2": _machine(OSAKA, 10, role=ROLE, instance=SECOND, source_dest_check=False),
        },
        "clients": {"singapore": _machine(SINGAPORE, 100)},
    }


def _state(aws: Aws, region: str) -> dict[str, Any]:
    return aws.control.state()["regions"][region]


class Ec2:
    """AWS with the role of n1: a client for each region, and the ids of lab.json's names."""

    def __init__(self, aws: Aws) -> None:
        self.aws = aws
        self.clients = {region: aws.client(region=region) for region in NETS}
        self.tokyo = self.clients[TOKYO]

    def hub(self, region: str = TOKYO, name: str = "hub") -> dict[str, Any]:
        return self.aws.topology["regions"][region]["transit_gateways"][name]

    def gateway(self, region: str = TOKYO, name: str = "hub") -> str:
        return self.hub(region, name)["id"]

    def table(self, name: str, region: str = TOKYO, hub: str = "hub") -> str:
        return self.hub(region, hub)["route_tables"][name]["id"]

    def vpc_attachment(self, region: str = TOKYO) -> str:
        return self.hub(region)["vpcs"]["main"]["attachment"]

    def peering(self, to: str = f"{OSAKA}/hub") -> list[str]:
        """Return the attachments of both sides of a peering of Tokyo's hub."""
        peerings, ends = self.aws.topology["peerings"], (f"{TOKYO}/hub", to)
        return next(p["attachments"] for p in peerings if (p["from"], p["to"]) == ends)

    def vpc(self, region: str = TOKYO) -> dict[str, Any]:
        return self.aws.topology["regions"][region]["vpcs"]["main"]

    def describe(self, kind: str, region: str = TOKYO, **params: Any) -> list[dict[str, Any]]:
        """Return the list in the answer of a call such as describe_transit_gateway_attachments."""
        answer = getattr(self.clients[region], f"describe_transit_gateway_{kind}")(**params)
        return _items(answer)

    def attached(self, id_: str, kind: str = "attachments", region: str = TOKYO) -> dict[str, Any]:
        (found,) = self.describe(kind, region, TransitGatewayAttachmentIds=[id_])
        return found

    def search(self, table: str, *filters: dict, region: str = TOKYO, **more: Any) -> Any:
        search = self.clients[region].search_transit_gateway_routes
        return search(TransitGatewayRouteTableId=table, Filters=filters, **more)

    def routes(self, table: str, *filters: tuple[str, str]) -> dict[str, dict[str, Any]]:
        """Return the routes of a Transit Gateway route table in Tokyo."""
        answer = self.search(table, *(where(*each) for each in filters or [("type", "*")]))
        assert answer["AdditionalRoutesAvailable"] is False
        return {route["DestinationCidrBlock"]: route for route in answer["Routes"]}

    def write(self, verb: str, table: str, cidr: str, to: str | None = None, **more: Any) -> Any:
        """Write a route in Tokyo; returns the route in the answer."""
        method = getattr(self.tokyo, f"{verb}_transit_gateway_route")
        more |= {"TransitGatewayAttachmentId": to} if to else {}
        return method(TransitGatewayRouteTableId=table, DestinationCidrBlock=cidr, **more)["Route"]

    create = functools.partialmethod(write, "create")
    replace = functools.partialmethod(write, "replace")
    delete = functools.partialmethod(write, "delete")


def _items(answer: dict[str, Any]) -> list[dict[str, Any]]:
    (items,) = [value for value in answer.values() if isinstance(value, list)]
    return items


def _ids(items: list[dict[str, Any]], key: str = "TransitGatewayAttachmentId") -> list[str]:
    return sorted(item[key] for item in items)


def _leads(route: dict[str, Any]) -> str:
    (attachment,) = route["TransitGatewayAttachments"]
    return attachment["TransitGatewayAttachmentId"]


def _pair(table: str, attachment: str) -> dict[str, str]:
    """Return the parameters of an association or a propagation."""
    return {"TransitGatewayRouteTableId": table, "TransitGatewayAttachmentId": attachment}


@pytest.fixture(scope="module")
def aws(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Aws]:
    with aws_daemon.running(tmp_path_factory.mktemp("aws"), _lab()) as daemon:
        daemon.control.set_policy(ROLE, [allow("ec2:*")])
        yield daemon


@pytest.fixture(scope="module")
def _clients(aws: Aws) -> Ec2:
    return Ec2(aws)


@pytest.fixture
def ec2(aws: Aws, _clients: Ec2) -> Iterator[Ec2]:
    """AWS without faults; tests create the resources they change."""
    yield _clients
    aws.control.clear_faults()
    aws.control.settings(read_delay_s=0, quotas=True, quotas_recover=True)
    aws.control.set_policy(ROLE, [allow("ec2:*")])


@pytest.fixture
def table(ec2: Ec2) -> Iterator[str]:
    """Create an empty route table of Tokyo's hub."""
    answer = ec2.tokyo.create_transit_gateway_route_table(TransitGatewayId=ec2.gateway())
    made = answer["TransitGatewayRouteTable"]["TransitGatewayRouteTableId"]
    yield made
    ec2.aws.call("DeleteTransitGatewayRouteTable", TransitGatewayRouteTableId=made)


@pytest.fixture
def attachment(ec2: Ec2) -> Iterator[str]:
    """Create a VPC with an attachment to Tokyo's hub; returns the attachment."""
    tokyo = ec2.tokyo
    vpc = tokyo.create_vpc(CidrBlock="10.8.0.0/16")["Vpc"]["VpcId"]
    subnet = tokyo.create_subnet(VpcId=vpc, CidrBlock="10.8.1.0/24")["Subnet"]["SubnetId"]
    answer = tokyo.create_transit_gateway_vpc_attachment(
        TransitGatewayId=ec2.gateway(), VpcId=vpc, SubnetIds=[subnet]
    )
    made = answer["TransitGatewayVpcAttachment"]["TransitGatewayAttachmentId"]
    yield made
    states = {item["id"]: item["state"] for item in _state(ec2.aws, TOKYO)["tgw_attachments"]}
    if states[made] == "available":
        ec2.aws.call("DeleteTransitGatewayVpcAttachment", TransitGatewayAttachmentId=made)
    ec2.aws.call("DeleteSubnet", SubnetId=subnet)
    ec2.aws.call("DeleteVpc", VpcId=vpc)


# Contents of lab.json.


def test_instances_have_the_ids_asked_for(aws: Aws) -> None:
    assert [aws.instance("n1"), aws.instance("n2")] == [FIRST, SECOND]
    answer = aws.call("DescribeInstances", OSAKA, InstanceIds=[SECOND])
    assert answer["Reservations"][0]["Instances"][0]["InstanceId"] == SECOND
    assert aws.metadata("meta-data/instance-id", "n1") == FIRST


def test_the_state_has_gateways_tables_and_attachments(aws: Aws, ec2: Ec2) -> None:
    found = _state(aws, OSAKA)
    hub, tokyo = ec2.hub(OSAKA), ec2.hub()
    (mine,) = set(ec2.peering())
    vpc = hub["vpcs"]["main"]["attachment"]
    attachments = {item["id"]: item for item in found["tgw_attachments"]}
    assert attachments[mine] == {
        "id": mine,
        "tgw": hub["id"],
        "type": "peering",
        "resource": tokyo["id"],
        "table": hub["route_tables"]["peers"]["id"],
        "state": "available",
        "peer_region": TOKYO,
        "subnets": [],
    }
    assert attachments[vpc]["table"] == hub["route_tables"]["vpcs"]["id"]
    assert attachments[vpc]["peer_region"] is None
    (gateway,) = found["transit_gateways"]
    assert (gateway["id"], gateway["name"]) == (hub["id"], "hub")
    tables = {table["name"]: table for table in gateway["tables"]}
    assert tables["vpcs"]["associations"] == [vpc]
    routes = {route["destination"]: route for route in tables["peers"]["routes"]}
    static = {"attachment": mine, "type": "static", "state": "active"}
    assert routes[VIP] == {"destination": VIP, **static}
    assert routes[VIP6] == {"destination": VIP6, **static}
    assert routes["10.2.0.0/16"]["attachment"] == vpc
    assert routes["10.2.0.0/16"]["type"] == "propagated"
    assert routes["2001:db8:102::/56"]["type"] == "propagated"
    private = next(item for item in found["route_tables"] if item["name"] == "private-a")
    targets = {route["destination"]: route["target"] for route in private["routes"]}
    assert targets[VIP] == targets[VIP6] == hub["id"]


def test_a_region_has_addresses_of_its_own(aws: Aws) -> None:
    services = aws.topology["services"]
    addresses = [item["address"] for item in services]
    assert len(set(addresses)) == len(addresses)
    for region in NETS:
        mine = {item["service"] for item in services if item["region"] == region}
        assert mine == {"ec2", "sts", "sns", "elasticloadbalancing", "autoscaling"}


@pytest.fixture
def cloud() -> Iterator[Cloud]:
    """An empty cloud in this process."""
    regions = get_backend("ec2")[ACCOUNT]
    regions.reset()
    yield Cloud()
    regions.reset()


_HUB = ("regions", TOKYO, "transit_gateways", "hub")
_ROUTES = (*_HUB, "route_tables", "vpcs", "routes")
_TABLES = ("regions", TOKYO, "vpcs", "main", "route_tables")


@pytest.mark.parametrize(
    ("path", "value", "complaint"),
    [
        (("nodes", "n1", "instance"), "i-1", "'n1': instance 'i-1' is not an id"),
        ((*_HUB, "vpcs"), None, f"Transit Gateway {TOKYO}/hub has no 'vpcs'"),
        ((*_HUB, "vpcs", "main", "subnets"), None, "VPC 'main' has no 'subnets'"),
        ((*_HUB, "vpcs", "x"), {"table": "x", "subnets": []}, "VPC 'x' does not exist"),
        ((*_HUB, "vpcs", "main", "table"), "x", "'x' does not exist; allowed: vpcs, peers"),
        (("peerings",), [{"from": "a"}], "peering has no 'to'"),
        ((*_ROUTES, VIP), "vpc:x", "VPC 'x' does not exist; allowed: main"),
        ((*_ROUTES, VIP), "peering:x/hub", "peer 'x/hub' does not exist; allowed: "),
        ((*_ROUTES, VIP), "n1", "target 'n1' is invalid; allowed: vpc:NAME"),
        ((*_ROUTES, VIP), {}, f"route {VIP} has no 'propagated'"),
        ((*_TABLES, "private-a", "routes", VIP), "tgw:x", "'x' does not exist; allowed: hub"),
    ],
)
def test_lab_json_is_checked(cloud: Cloud, path: tuple, value: Any, complaint: str) -> None:
    """None removes an entry."""
    lab = _lab()
    place = functools.reduce(operator.getitem, path[:-1], lab)
    place[path[-1]] = value
    if value is None:
        del place[path[-1]]
    seeder = Seeder(cloud, lab)
    with pytest.raises(LabError, match=re.escape(complaint)):
        seeder.check()
        seeder.build(resolve(list(lab["regions"]), lab["api_net"]))


# Describing.


def test_gateways_are_found_by_id_and_filter(ec2: Ec2) -> None:
    hub, second = ec2.gateway(), ec2.gateway(name="second")

    def found(**wanted: Any) -> list[str]:
        return _ids(_items(ec2.tokyo.describe_transit_gateways(**wanted)), "TransitGatewayId")

    assert found() == sorted([hub, second])
    assert found(TransitGatewayIds=[second]) == [second]
    for name, value in {
        "options.amazon-side-asn": "64513",
        "tag:Name": "second",
        "transit-gateway-id": second,
    }.items():
        assert found(Filters=[where(name, value)]) == [second], name
    assert found(Filters=[where("state", "deleted")]) == []
    assert found(Filters=[where("state", "deleted", "available")]) == found()
    with refused("InvalidTransitGatewayID.NotFound", 400, NO_GATEWAY):
        found(TransitGatewayIds=[NO_GATEWAY])
    with refused("InvalidTransitGatewayID.Malformed", 400):
        found(TransitGatewayIds=["tgw-x"])
    with refused("InvalidParameterValue", 400, "The filter 'colour' is invalid"):
        found(Filters=[where("colour", "red")])


def test_a_gateway_is_described_as_on_aws(ec2: Ec2) -> None:
    (found,) = ec2.clients[OSAKA].describe_transit_gateways()["TransitGateways"]
    assert found["TransitGatewayId"] == ec2.gateway(OSAKA)
    assert found["TransitGatewayArn"].startswith(f"arn:aws:ec2:{OSAKA}:{ACCOUNT}:transit-gateway/")
    assert (found["State"], found["OwnerId"]) == ("available", ACCOUNT)
    assert found["Options"]["DefaultRouteTableAssociation"] == "disable"
    assert "AssociationDefaultRouteTableId" not in found["Options"]
    assert found["Tags"] == [{"Key": "Name", "Value": "hub"}]


def test_an_attachment_is_listed_as_each_side_sees_it(ec2: Ec2) -> None:
    def rows(region: str) -> dict[str, dict[str, Any]]:
        found = ec2.describe("attachments", region, Filters=[where("resource-type", "peering")])
        return {row["TransitGatewayAttachmentId"]: row for row in found}

    (both,) = set(ec2.peering())
    for region, peer in ((TOKYO, OSAKA), (OSAKA, TOKYO)):
        row = rows(region)[both]
        assert row["TransitGatewayId"] == ec2.gateway(region)
        assert row["ResourceId"] == ec2.gateway(peer)
        table = ec2.table("peers", region)
        association = {"TransitGatewayRouteTableId": table, "State": "associated"}
        assert row["Association"] == association
        assert (row["State"], row["ResourceOwnerId"]) == ("available", ACCOUNT)
    mine, theirs = ec2.peering(f"{TOKYO}/second")
    assert mine != theirs
    sides = {item: rows(TOKYO)[item] for item in (mine, theirs)}
    hub, second = ec2.gateway(), ec2.gateway(name="second")
    assert (sides[mine]["TransitGatewayId"], sides[mine]["ResourceId"]) == (hub, second)
    assert (sides[theirs]["TransitGatewayId"], sides[theirs]["ResourceId"]) == (second, hub)


def test_attachments_are_found_by_filter(ec2: Ec2) -> None:
    main = ec2.vpc_attachment()

    def found(**wanted: Any) -> list[str]:
        return _ids(ec2.describe("attachments", **wanted))

    def among(name: str, value: str) -> list[str]:
        return found(Filters=[where(name, value), where("state", "available")])

    for name, value in {
        "association.transit-gateway-route-table-id": ec2.table("vpcs"),
        "resource-id": ec2.vpc()["id"],
        "resource-type": "vpc",
        "tag:Name": "main",
        "transit-gateway-attachment-id": main,
    }.items():
        assert among(name, value) == [main], name
    _, theirs = ec2.peering(f"{TOKYO}/second")
    assert among("transit-gateway-id", ec2.gateway(name="second")) == [theirs]
    assert found(TransitGatewayAttachmentIds=[theirs]) == [theirs]
    with refused(ATTACHMENT_NOT_FOUND, 400, NO_ATTACHMENT):
        found(TransitGatewayAttachmentIds=[NO_ATTACHMENT])
    with refused("InvalidTransitGatewayAttachmentID.Malformed", 400):
        found(TransitGatewayAttachmentIds=[NO_GATEWAY])


def test_vpc_attachments_have_their_subnets(ec2: Ec2) -> None:
    (found,) = ec2.describe("vpc_attachments", Filters=[where("vpc-id", ec2.vpc()["id"])])
    assert found["TransitGatewayAttachmentId"] == ec2.vpc_attachment()
    assert found["SubnetIds"] == [subnet["id"] for subnet in ec2.vpc()["subnets"].values()]
    assert found["Options"]["Ipv6Support"] == "enable"


def test_route_tables_are_found_by_id_and_filter(ec2: Ec2) -> None:
    def found(**wanted: Any) -> list[str]:
        return _ids(ec2.describe("route_tables", **wanted), "TransitGatewayRouteTableId")

    main = ec2.table("main", hub="second")
    assert found(TransitGatewayRouteTableIds=[main]) == [main]
    for name, value in {
        "transit-gateway-id": ec2.gateway(name="second"),
        "transit-gateway-route-table-id": main,
        "tag:Name": "main",
    }.items():
        assert found(Filters=[where(name, value)]) == [main], name
    assert found(Filters=[where("default-association-route-table", "true")]) == []
    with refused("InvalidRouteTableID.NotFound", 400, NO_TABLE):
        found(TransitGatewayRouteTableIds=[NO_TABLE])


def test_answers_come_in_pages(ec2: Ec2, table: str) -> None:
    blocks = {f"10.9.{number}.0/24" for number in range(7)}
    for block in blocks:
        ec2.create(table, block, ec2.vpc_attachment())
    first = ec2.search(table, where("type", "static"), MaxResults=5)
    assert (len(first["Routes"]), first["AdditionalRoutesAvailable"]) == (5, True)
    rest = ec2.search(table, where("type", "static"), MaxResults=5, NextToken=first["NextToken"])
    assert rest["AdditionalRoutesAvailable"] is False
    assert "NextToken" not in rest
    routes = first["Routes"] + rest["Routes"]
    assert {route["DestinationCidrBlock"] for route in routes} == blocks
    for operation in LISTS:
        with refused("InvalidParameterValue", 400, "Value ( x ) for parameter NextToken"):
            getattr(ec2.tokyo, operation)(NextToken="x")


def test_route_tables_come_in_pages(ec2: Ec2) -> None:
    client, gateway = ec2.clients[SINGAPORE], ec2.gateway(SINGAPORE)
    made = [client.create_transit_gateway_route_table(TransitGatewayId=gateway) for _ in range(4)]
    pages = client.get_paginator("describe_transit_gateway_route_tables").paginate(MaxResults=5)
    assert [len(_items(page)) for page in pages] == [5, 1]
    for answer in made:
        table = answer["TransitGatewayRouteTable"]["TransitGatewayRouteTableId"]
        client.delete_transit_gateway_route_table(TransitGatewayRouteTableId=table)


# Searching routes.


def test_routes_say_where_they_lead(ec2: Ec2) -> None:
    def to(kind: str, resource: str, attachment: str) -> list[dict[str, str]]:
        named = {"ResourceType": kind, "ResourceId": resource}
        return [{"TransitGatewayAttachmentId": attachment, **named}]

    (exact,) = ec2.routes(ec2.table("peers"), ("route-search.exact-match", VIP)).values()
    vpc = to("vpc", ec2.vpc()["id"], ec2.vpc_attachment())
    assert exact.pop("TransitGatewayAttachments") == vpc
    assert exact == {"DestinationCidrBlock": VIP, "Type": "static", "State": "active"}
    main = ec2.routes(ec2.table("main", hub="second"))
    _, theirs = ec2.peering(f"{TOKYO}/second")
    assert main["192.0.2.0/24"]["TransitGatewayAttachments"] == to("peering", ec2.gateway(), theirs)
    hole = main["203.0.113.0/24"]
    assert (hole["State"], hole["Type"]) == ("blackhole", "static")
    assert "TransitGatewayAttachments" not in hole


def test_routes_are_found_by_filter(ec2: Ec2, table: str) -> None:
    main, (peer, _) = ec2.vpc_attachment(), ec2.peering()
    for block in ("10.0.0.0/8", "10.20.0.0/16", "10.20.30.0/24", "2001:db8:200::/48", VIP6):
        ec2.create(table, block, main)
    ec2.create(table, "10.20.30.40/32", Blackhole=True)
    ec2.create(table, "10.30.0.0/16", peer)

    exact, longest = "route-search.exact-match", "route-search.longest-prefix-match"
    nested = ["10.0.0.0/8", "10.20.0.0/16", "10.20.30.0/24", "10.20.30.40/32"]
    for name, value, expected in (
        (exact, "10.20.0.0/16", ["10.20.0.0/16"]),
        (exact, "10.20.0.0/17", []),
        (exact, "2001:DB8:200:0::10/128", [VIP6]),
        (longest, "10.20.30.41/32", ["10.20.30.0/24"]),
        (longest, "10.20.30.40", ["10.20.30.40/32"]),
        (longest, "10.20.0.0/15", ["10.0.0.0/8"]),
        (longest, "2001:db8:200::11/128", ["2001:db8:200::/48"]),
        (longest, "192.0.2.1/32", []),
        ("route-search.subnet-of-match", "10.20.0.0/16", nested[1:]),
        ("route-search.supernet-of-match", "10.20.30.0/24", nested[:-1]),
        ("state", "blackhole", ["10.20.30.40/32"]),
        ("type", "propagated", []),
        ("attachment.transit-gateway-attachment-id", peer, ["10.30.0.0/16"]),
        ("attachment.resource-id", ec2.gateway(OSAKA), ["10.30.0.0/16"]),
        ("attachment.resource-type", "peering", ["10.30.0.0/16"]),
    ):
        assert list(ec2.routes(table, (name, value))) == expected, (name, value)
    assert ec2.routes(table, (exact, "10.20.0.0/16"), ("state", "blackhole")) == {}
    with refused("InvalidParameterValue", 400, "The filter 'tag:Name' is invalid"):
        ec2.routes(table, ("tag:Name", "x"))
    with refused("InvalidParameterValue", 400, "10.0.0"):
        ec2.routes(table, (exact, "10.0.0"))
    with refused("InvalidRouteTableID.NotFound", 400, NO_TABLE):
        ec2.routes(NO_TABLE)
    with refused("InvalidRouteTableId.Malformed", 400):
        ec2.routes("rtb-0badc0de0badc0de0")


def test_invalid_requests_are_refused(aws: Aws, ec2: Ec2, table: str) -> None:
    named = {"TransitGatewayRouteTableId": table}
    search = named | {"Filter.1.Name": "type", "Filter.1.Value.1": "static"}
    write = {"DestinationCidrBlock": VIP, "TransitGatewayAttachmentId": ec2.vpc_attachment()}
    for action, params, code in (
        ("SearchTransitGatewayRoutes", named, "MissingParameter"),
        ("SearchTransitGatewayRoutes", search | {"MaxResults": "4"}, "InvalidParameterValue"),
        ("SearchTransitGatewayRoutes", search | {"Colour": "red"}, "UnknownParameter"),
        ("DescribeTransitGatewayAttachments", {"MaxResults": 1001}, "InvalidParameterValue"),
        ("DescribeTransitGatewayPeeringAttachments", {"MaxResults": 1001}, "InvalidParameterValue"),
        ("DescribeTransitGatewayRouteTables", {"MaxResults": 1001}, "InvalidParameterValue"),
        ("CreateTransitGatewayRoute", write, "MissingParameter"),
        ("ReplaceTransitGatewayRoute", write, "MissingParameter"),
    ):
        assert refusal(aws.post(action, params)) == (400, code), action


# Changing routes.


def test_a_route_is_created_replaced_and_deleted(ec2: Ec2, table: str) -> None:
    main, (peer, _) = ec2.vpc_attachment(), ec2.peering()

    for destination in (VIP, VIP6):
        assert _leads(ec2.create(table, destination, main)) == main
        assert _leads(ec2.replace(table, destination, peer)) == peer
        (seen,) = ec2.routes(table, ("route-search.exact-match", destination)).values()
        assert seen["TransitGatewayAttachments"][0]["ResourceId"] == ec2.gateway(OSAKA)
        hole = ec2.replace(table, destination, Blackhole=True)
        assert hole == {"DestinationCidrBlock": destination, "Type": "static", "State": "blackhole"}
        assert ec2.delete(table, destination)["State"] == "deleted"
        assert ec2.routes(table) == {}


def test_a_destination_loses_its_host_bits(ec2: Ec2, table: str) -> None:
    ec2.create(table, "10.7.1.1/16", ec2.vpc_attachment())
    assert list(ec2.routes(table)) == ["10.7.0.0/16"]


def test_writes_are_refused_and_destroy_nothing(ec2: Ec2, table: str) -> None:
    main, osaka = ec2.vpc_attachment(), ec2.vpc_attachment(OSAKA)
    _, foreign = ec2.peering(f"{TOKYO}/second")
    ec2.create(table, VIP, main)
    before = ec2.routes(table)
    for write in (ec2.create, ec2.replace):
        for code, text, route in (
            ("InvalidRouteTableID.NotFound", NO_TABLE, (NO_TABLE, VIP, main)),
            (ATTACHMENT_NOT_FOUND, NO_ATTACHMENT, (table, VIP, NO_ATTACHMENT)),
            (ATTACHMENT_NOT_FOUND, osaka, (table, VIP, osaka)),
            ("InvalidParameterValue", "different Transit Gateways", (table, VIP, foreign)),
            ("InvalidParameterValue", "not a valid CIDR block", (table, "10.1.0.10", main)),
            ("MissingParameter", "", (table, VIP)),
        ):
            with refused(code, 400, text):
                write(*route)
        with refused("InvalidParameterCombination", 400):
            write(table, VIP, main, Blackhole=True)
        assert ec2.routes(table) == before
    with refused("RouteAlreadyExists", 400, VIP):
        ec2.create(table, VIP, Blackhole=True)
    with refused("InvalidRoute.NotFound", 400, VIP6):
        ec2.replace(table, VIP6, main)
    with refused("InvalidRoute.NotFound", 400, VIP6):
        ec2.delete(table, VIP6)
    with refused("InvalidRouteTableID.NotFound", 400, NO_TABLE):
        ec2.delete(NO_TABLE, VIP)
    assert ec2.routes(table) == before


def test_dry_runs_change_nothing(ec2: Ec2, table: str) -> None:
    main, peer = ec2.vpc_attachment(), ec2.peering()[0]
    ec2.create(table, VIP, main)
    before = ec2.routes(table)
    for verb, *route in (("create", VIP6, main), ("replace", VIP, peer), ("delete", VIP)):
        with refused("DryRunOperation", 412):
            ec2.write(verb, table, *route, DryRun=True)
    assert ec2.routes(table) == before
    for operation in LISTS:
        with refused("DryRunOperation", 412):
            getattr(ec2.tokyo, operation)(DryRun=True)


# Deleted attachments, and the routes that lead to them.


def _leave(ec2: Ec2, attachment: str) -> None:
    answer = ec2.tokyo.delete_transit_gateway_vpc_attachment(TransitGatewayAttachmentId=attachment)
    assert answer["TransitGatewayVpcAttachment"]["State"] == "deleted"


def test_a_route_to_a_deleted_attachment_is_a_blackhole(
    ec2: Ec2, table: str, attachment: str
) -> None:
    ec2.create(table, VIP, attachment)
    assert ec2.routes(table)[VIP]["State"] == "active"
    _leave(ec2, attachment)
    found = ec2.routes(table)[VIP]
    assert (found["State"], _leads(found)) == ("blackhole", attachment)
    with refused("IncorrectState", 400, attachment):
        ec2.replace(table, VIP, attachment)
    ec2.replace(table, VIP, ec2.vpc_attachment())
    assert ec2.routes(table)[VIP]["State"] == "active"


def test_a_vpc_can_route_to_a_gateway_it_is_attached_to(ec2: Ec2, attachment: str) -> None:
    hub, tokyo = ec2.gateway(), ec2.tokyo

    def table_of_vpc(*filters: dict[str, Any]) -> dict[str, Any]:
        vpc = where("vpc-id", ec2.attached(attachment)["ResourceId"])
        (found,) = tokyo.describe_route_tables(Filters=[*filters, vpc])["RouteTables"]
        return found

    def routes() -> list[tuple[str, str]]:
        found = aws_daemon.by_destination(table_of_vpc())
        return [(found[each]["TransitGatewayId"], found[each]["State"]) for each in (VIP, VIP6)]

    table = table_of_vpc()["RouteTableId"]
    to_hub = {"RouteTableId": table, "TransitGatewayId": hub}
    tokyo.create_route(DestinationCidrBlock=VIP, **to_hub)
    tokyo.create_route(DestinationIpv6CidrBlock=VIP6, **to_hub)
    assert routes() == [(hub, "active")] * 2
    assert table_of_vpc(where("route.transit-gateway-id", hub))["RouteTableId"] == table
    for write in (tokyo.replace_route, tokyo.create_route):
        for gateway in (ec2.gateway(name="second"), NO_GATEWAY, ec2.gateway(OSAKA)):
            with refused("InvalidTransitGatewayID.NotFound", 400, gateway):
                write(RouteTableId=table, DestinationCidrBlock=VIP, TransitGatewayId=gateway)
    assert routes() == [(hub, "active")] * 2
    tokyo.replace_route(DestinationCidrBlock=VIP, **to_hub)
    _leave(ec2, attachment)
    assert routes() == [(hub, "blackhole")] * 2
    with refused("InvalidTransitGatewayID.NotFound", 400, hub):
        tokyo.replace_route(DestinationCidrBlock=VIP, **to_hub)


def test_a_route_moves_between_an_interface_and_a_gateway(aws: Aws, ec2: Ec2) -> None:
    table = aws.table("private-a")
    targets = {"TransitGatewayId": ec2.gateway(), "NetworkInterfaceId": aws.eni("n1")}
    for kind, target in targets.items():
        ec2.tokyo.replace_route(RouteTableId=table, DestinationCidrBlock=VIP, **{kind: target})
        route = aws.routes(table)[VIP]
        assert {each: route[each] for each in targets if each in route} == {kind: target}


def test_a_vpc_is_attached_once_with_a_subnet_in_each_zone(ec2: Ec2, attachment: str) -> None:
    row, hub = ec2.attached(attachment, "vpc_attachments"), ec2.gateway()
    attach = functools.partial(ec2.tokyo.create_transit_gateway_vpc_attachment, VpcId=row["VpcId"])
    private = ec2.vpc()["subnets"]["private-a"]["id"]
    for code, text, gateway, subnets in (
        ("DuplicateTransitGatewayAttachment", hub, hub, row["SubnetIds"]),
        ("InvalidParameterValue", private, hub, [private]),
        ("DuplicateSubnetsInSameZone", "", hub, row["SubnetIds"] * 2),
        ("InvalidSubnetID.NotFound", "", hub, ["subnet-0badc0de0badc0de0"]),
        ("InvalidTransitGatewayID.NotFound", NO_GATEWAY, NO_GATEWAY, row["SubnetIds"]),
    ):
        with refused(code, 400, text):
            attach(TransitGatewayId=gateway, SubnetIds=subnets)
    # A peering is not listed among the VPC attachments.
    with refused(ATTACHMENT_NOT_FOUND, 400, ec2.peering()[0]):
        _leave(ec2, ec2.peering()[0])


# Route tables: associations and propagations.


def test_an_attachment_has_one_table(ec2: Ec2, table: str, attachment: str) -> None:
    tokyo, own, other = ec2.tokyo, _pair(table, attachment), _pair(ec2.table("vpcs"), attachment)
    associate = tokyo.associate_transit_gateway_route_table
    assert associate(**own)["Association"]["TransitGatewayRouteTableId"] == table
    with refused("Resource.AlreadyAssociated", 400, attachment):
        associate(**other)
    found = tokyo.get_transit_gateway_route_table_associations(TransitGatewayRouteTableId=table)
    assert _ids(_items(found)) == [attachment]
    with refused("IncorrectState", 400, table):
        tokyo.delete_transit_gateway_route_table(TransitGatewayRouteTableId=table)
    with refused("InvalidAssociation.NotFound", 400):
        tokyo.disassociate_transit_gateway_route_table(**other)
    tokyo.disassociate_transit_gateway_route_table(**own)
    assert "Association" not in ec2.attached(attachment)
    with refused("InvalidParameterValue", 400, "different Transit Gateways"):
        associate(**_pair(ec2.table("main", hub="second"), attachment))


def test_the_blocks_of_a_vpc_propagate(ec2: Ec2, table: str, attachment: str) -> None:
    tokyo, main, block = ec2.tokyo, ec2.vpc_attachment(), "10.8.0.0/16"
    enable = tokyo.enable_transit_gateway_route_table_propagation
    enable(**_pair(table, main))
    enable(**_pair(table, attachment))
    with refused("TransitGatewayRouteTablePropagation.Duplicate", 400, main):
        enable(**_pair(table, main))
    with refused("UnsupportedOperation", 400, "peering"):
        enable(**_pair(table, ec2.peering()[0]))
    found = ec2.routes(table, ("type", "propagated"))
    assert list(found) == ["10.0.0.0/16", block, "2001:db8:100::/56"]
    assert _leads(found[block]) == attachment
    # The first attachment that propagates a destination wins.
    ec2.aws.control.announce(TOKYO, table, block, main)
    assert _leads(ec2.routes(table, ("type", "propagated"))[block]) == attachment
    ec2.aws.control.announce(TOKYO, table, block, None)
    # A propagated route can be neither replaced nor deleted; a static one hides it.
    with refused("InvalidRoute.NotFound", 400, block):
        ec2.replace(table, block, main)
    with refused("InvalidRoute.NotFound", 400, block):
        ec2.delete(table, block)
    assert ec2.create(table, block, main)["Type"] == "static"
    assert list(ec2.routes(table, ("type", "static"))) == [block]
    ec2.delete(table, block)
    assert ec2.routes(table)[block]["Type"] == "propagated"
    _leave(ec2, attachment)
    assert block not in ec2.routes(table)
    found = tokyo.get_transit_gateway_route_table_propagations(TransitGatewayRouteTableId=table)
    assert _ids(_items(found)) == [main]
    tokyo.disable_transit_gateway_route_table_propagation(**_pair(table, main))
    assert ec2.routes(table) == {}
    with refused("TransitGatewayRouteTablePropagation.NotFound", 400, main):
        tokyo.disable_transit_gateway_route_table_propagation(**_pair(table, main))


def test_ipv6_blocks_propagate_only_with_support(ec2: Ec2, table: str, attachment: str) -> None:
    row = ec2.attached(attachment, "vpc_attachments")
    assert row["Options"]["Ipv6Support"] == "disable"
    ec2.aws.call("AssociateVpcCidrBlock", VpcId=row["VpcId"], AmazonProvidedIpv6CidrBlock=True)
    ec2.tokyo.enable_transit_gateway_route_table_propagation(**_pair(table, attachment))
    assert list(ec2.routes(table)) == ["10.8.0.0/16"]


def test_a_router_behind_an_attachment_announces_routes(aws: Aws, ec2: Ec2, table: str) -> None:
    main = ec2.vpc_attachment()
    aws.control.announce(TOKYO, table, VIP, main)
    found = ec2.routes(table)[VIP]
    assert (found["Type"], found["State"]) == ("propagated", "active")
    with refused("InvalidRoute.NotFound", 400, VIP):
        ec2.replace(table, VIP, main)
    second = ec2.routes(ec2.table("main", hub="second"), ("type", "propagated"))
    assert list(second) == ["198.51.100.0/24"]
    aws.control.announce(TOKYO, table, VIP, None)
    assert ec2.routes(table) == {}
    _, foreign = ec2.peering(f"{TOKYO}/second")
    with pytest.raises(ControlError, match=f"attachment: '{foreign}' is invalid"):
        aws.control.announce(TOKYO, table, VIP, foreign)
    with pytest.raises(ControlError, match="table: 'x' is invalid"):
        aws.control.announce(TOKYO, "x", VIP, main)
    with pytest.raises(ControlError, match="region: 'mars' is invalid"):
        aws.control.announce("mars", table, VIP, main)


def test_a_gateway_associates_new_attachments_by_default(ec2: Ec2) -> None:
    osaka = ec2.clients[OSAKA]
    gateway = osaka.create_transit_gateway(Description="a new one")["TransitGateway"]
    default = gateway["Options"]["AssociationDefaultRouteTableId"]
    assert gateway["Options"]["PropagationDefaultRouteTableId"] == default
    named = {"TransitGatewayId": gateway["TransitGatewayId"]}
    vpc, subnets = ec2.vpc(OSAKA)["id"], [ec2.vpc(OSAKA)["subnets"]["private-a"]["id"]]
    answer = osaka.create_transit_gateway_vpc_attachment(**named, VpcId=vpc, SubnetIds=subnets)
    made = answer["TransitGatewayVpcAttachment"]["TransitGatewayAttachmentId"]
    assert ec2.attached(made, region=OSAKA)["Association"]["TransitGatewayRouteTableId"] == default
    routes = ec2.search(default, where("type", "propagated"), region=OSAKA)["Routes"]
    assert [route["DestinationCidrBlock"] for route in routes] == ["10.2.0.0/16"]
    with refused("IncorrectState", 400, made):
        osaka.delete_transit_gateway(**named)
    osaka.delete_transit_gateway_vpc_attachment(TransitGatewayAttachmentId=made)
    osaka.delete_transit_gateway(**named)
    with refused("InvalidTransitGatewayID.NotFound", 400):
        osaka.describe_transit_gateways(TransitGatewayIds=[gateway["TransitGatewayId"]])
    with refused("InvalidRouteTableID.NotFound", 400, default):
        osaka.describe_transit_gateway_route_tables(TransitGatewayRouteTableIds=[default])


def test_a_gateway_is_not_modified_here(ec2: Ec2) -> None:
    with refused("UnsupportedOperation", 400):
        ec2.tokyo.modify_transit_gateway(TransitGatewayId=ec2.gateway(), Description="x")


# Peerings.


def _ask(ec2: Ec2, mine: str, peer: str, region: str, account: str = ACCOUNT) -> dict[str, Any]:
    answer = ec2.tokyo.create_transit_gateway_peering_attachment(
        TransitGatewayId=mine, PeerTransitGatewayId=peer, PeerAccountId=account, PeerRegion=region
    )
    return answer["TransitGatewayPeeringAttachment"]


def _states(ec2: Ec2, attachment: str, *regions: str) -> set[str]:
    """Return the states of a peering, as seen in some regions."""
    return {ec2.attached(attachment, "peering_attachments", each)["State"] for each in regions}


def test_regions_peer_with_one_attachment_id(ec2: Ec2, table: str) -> None:
    tokyo, osaka = ec2.clients[TOKYO], ec2.clients[OSAKA]
    far = osaka.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
    asked = _ask(ec2, ec2.gateway(), far, OSAKA)
    attachment = {"TransitGatewayAttachmentId": asked["TransitGatewayAttachmentId"]}
    (both,) = attachment.values()
    assert asked["State"] == "pendingAcceptance"
    assert "AccepterTransitGatewayAttachmentId" not in asked
    for region in (TOKYO, OSAKA):
        found, side = ec2.attached(both, "peering_attachments", region), {"OwnerId": ACCOUNT}
        mine = {**side, "TransitGatewayId": ec2.gateway(), "Region": TOKYO}
        assert found["RequesterTgwInfo"] == mine
        assert found["AccepterTgwInfo"] == {**side, "TransitGatewayId": far, "Region": OSAKA}
        assert found["State"] == found["Status"]["Code"] == "pendingAcceptance"
    with refused("IncorrectState", 400, both):
        ec2.create(table, VIP, both)
    with refused("InvalidParameterValue", 400, "Cannot accept"):
        tokyo.accept_transit_gateway_peering_attachment(**attachment)
    osaka.accept_transit_gateway_peering_attachment(**attachment)
    with refused("IncorrectState", 400, both):
        osaka.accept_transit_gateway_peering_attachment(**attachment)
    assert _states(ec2, both, TOKYO, OSAKA) == {"available"}
    ec2.create(table, VIP, both)
    assert ec2.routes(table)[VIP]["State"] == "active"
    # Deleting one side deletes both.
    osaka.delete_transit_gateway_peering_attachment(**attachment)
    assert _states(ec2, both, TOKYO, OSAKA) == {"deleted"}
    assert ec2.routes(table)[VIP]["State"] == "blackhole"
    osaka.delete_transit_gateway(TransitGatewayId=far)


def test_gateways_of_a_region_peer_with_an_attachment_each(ec2: Ec2, table: str) -> None:
    tokyo = ec2.tokyo
    near = tokyo.create_transit_gateway()["TransitGateway"]["TransitGatewayId"]
    asked = _ask(ec2, ec2.gateway(), near, TOKYO)
    mine, theirs = asked["TransitGatewayAttachmentId"], asked["AccepterTransitGatewayAttachmentId"]
    assert mine != theirs
    with refused("InvalidParameterValue", 400, "as the source of the peering request"):
        tokyo.accept_transit_gateway_peering_attachment(TransitGatewayAttachmentId=mine)
    tokyo.accept_transit_gateway_peering_attachment(TransitGatewayAttachmentId=theirs)
    assert _states(ec2, mine, TOKYO) == _states(ec2, theirs, TOKYO) == {"available"}
    found = ec2.describe("peering_attachments", Filters=[where("transit-gateway-id", near)])
    assert _ids(found) == [theirs]
    ec2.create(table, VIP, mine)
    with refused("InvalidParameterValue", 400, "different Transit Gateways"):
        ec2.create(table, VIP6, theirs)
    tokyo.delete_transit_gateway_peering_attachment(TransitGatewayAttachmentId=mine)
    assert _states(ec2, theirs, TOKYO) == {"deleted"}
    tokyo.delete_transit_gateway(TransitGatewayId=near)


def test_a_peering_can_be_rejected(ec2: Ec2) -> None:
    asked = _ask(ec2, ec2.gateway(name="second"), ec2.gateway(OSAKA), OSAKA)
    attachment = {"TransitGatewayAttachmentId": asked["TransitGatewayAttachmentId"]}
    ec2.clients[OSAKA].reject_transit_gateway_peering_attachment(**attachment)
    (both,) = attachment.values()
    assert _states(ec2, both, TOKYO) == {"rejected"}
    ec2.tokyo.delete_transit_gateway_peering_attachment(**attachment)
    assert _states(ec2, both, OSAKA) == {"deleted"}


def test_a_peering_needs_a_peer(ec2: Ec2) -> None:
    hub = ec2.gateway()
    with refused("InvalidTransitGatewayID.NotFound", 400, NO_GATEWAY):
        _ask(ec2, hub, NO_GATEWAY, OSAKA)
    with refused("InvalidTransitGatewayID.NotFound", 400):
        _ask(ec2, hub, ec2.gateway(OSAKA), SINGAPORE)
    with refused("InvalidParameterValue", 400, "itself"):
        _ask(ec2, hub, hub, TOKYO)
    with refused("InvalidParameterValue", 400, "No peer 210987654321"):
        _ask(ec2, hub, ec2.gateway(OSAKA), OSAKA, account="210987654321")


# Permissions, quotas, faults, log and events.


def test_each_permission_is_needed(aws: Aws, ec2: Ec2, table: str) -> None:
    main = ec2.vpc_attachment()
    calls: dict[str, Callable[[], Any]] = {
        "DescribeTransitGatewayAttachments": lambda: ec2.describe("attachments"),
        "DescribeTransitGatewayPeeringAttachments": lambda: ec2.describe("peering_attachments"),
        "DescribeTransitGatewayRouteTables": lambda: ec2.describe("route_tables"),
        "SearchTransitGatewayRoutes": lambda: ec2.routes(table),
        "CreateTransitGatewayRoute": lambda: ec2.create(table, VIP, main),
        "ReplaceTransitGatewayRoute": lambda: ec2.replace(table, VIP, main),
        "DeleteTransitGatewayRoute": lambda: ec2.delete(table, VIP),
    }
    for action, call in calls.items():
        aws.control.set_policy(ROLE, [allow(*(f"ec2:{item}" for item in calls if item != action))])
        with refused("UnauthorizedOperation", 403, f"perform: ec2:{action}"):
            call()
        aws.control.set_policy(ROLE, [allow(f"ec2:{action}")])
        call()


def test_permission_can_be_for_one_table(aws: Aws, ec2: Ec2, table: str) -> None:
    main = ec2.vpc_attachment()
    arn = f"arn:aws:ec2:{TOKYO}:{ACCOUNT}:transit-gateway"
    resources = [f"{arn}-route-table/{table}", f"{arn}-attachment/*"]
    aws.control.set_policy(ROLE, [allow("ec2:*", resource=resources)])
    ec2.create(table, VIP, main)
    assert list(ec2.routes(table)) == [VIP]
    other = ec2.table("vpcs")
    with refused("UnauthorizedOperation", 403, f"transit-gateway-route-table/{other}"):
        ec2.replace(other, VIP, main)
    with refused("UnauthorizedOperation", 403):
        ec2.describe("attachments")


def test_permission_can_be_for_one_region(aws: Aws, ec2: Ec2) -> None:
    condition = {"StringEquals": {"aws:RequestedRegion": TOKYO}}
    aws.control.set_policy(ROLE, [allow("ec2:*", Condition=condition)])
    ec2.tokyo.describe_transit_gateways()
    with refused("UnauthorizedOperation", 403):
        ec2.clients[OSAKA].describe_transit_gateways()


def test_a_region_has_quotas_of_its_own(aws: Aws, ec2: Ec2) -> None:
    def write(region: str) -> str | None:
        route = _pair(ec2.table("vpcs", region), ec2.vpc_attachment(region))
        replace = ec2.clients[region].replace_transit_gateway_route
        return error_of(replace, **route, DestinationCidrBlock=VIP, DryRun=True)

    aws.control.settings(quotas=True, quotas_recover=False)
    codes = (write(OSAKA) for _ in range(100))
    assert next(code for code in codes if code != "DryRunOperation") == "RequestLimitExceeded"
    assert write(TOKYO) == "DryRunOperation"
    ec2.clients[OSAKA].describe_transit_gateways()


def _fault_table(blocked: set[str]) -> FaultTable:
    """Return rules for one node, which keep the addresses that they block in a set."""
    return FaultTable(
        ["n1"],
        resolve(list(NETS), "198.18.0.0/24"),
        block=lambda _node, addresses, _how: blocked.update(addresses),
        unblock=lambda _node, addresses: blocked.difference_update(addresses),
    )


def _addresses_in_osaka(aws: Aws) -> dict[str, str]:
    services = aws.topology["services"]
    return {item["service"]: item["address"] for item in services if item["region"] == OSAKA}


def test_no_request_waits_for_packet_filters() -> None:
    """DNS and other services look up their rules while packet filters are being changed."""
    under_way, done = threading.Event(), threading.Event()

    def block(*_: Any) -> None:
        under_way.set()
        assert done.wait(WAIT_S)

    table = FaultTable(["n1"], resolve(list(NETS), "198.18.0.0/24"), block=block)
    adding = threading.Thread(target=table.add, args=[{"service": "ec2", "kind": "refuse"}])
    adding.start()
    try:
        assert under_way.wait(WAIT_S)
        asked = threading.Thread(target=table.take, args=["dns", None, "A name.", "n1", {}])
        asked.start()
        asked.join(WAIT_S)
        assert not asked.is_alive()
    finally:
        done.set()
        adding.join()


@pytest.mark.parametrize("kind", sorted(AWS_KINDS))
def test_any_fault_can_be_of_one_region(aws: Aws, kind: str) -> None:
    blocked: set[str] = set()
    table = _fault_table(blocked)
    # Route 53 is not in the lab's regions; its own faults are for the region in its signatures.
    service, action = "ec2", "ReplaceTransitGatewayRoute"
    if kind in ("pending", "prior", "protected"):
        service, action = "route53", "ChangeResourceRecordSets"
    table.add({"service": service, "kind": kind, "region": OSAKA})
    if kind in WIRE_KINDS:
        assert blocked == {_addresses_in_osaka(aws)["ec2"]}
        table.clear()
        assert blocked == set()
    elif kind == "badcert":
        assert not table.bad_certificate("ec2", TOKYO, "n1")
        assert table.bad_certificate("ec2", OSAKA, "n1")
    else:
        assert table.take(service, TOKYO, action, "n1", {}).names == []
        assert table.take(service, OSAKA, action, "n1", {}).names == [kind]


def test_a_region_can_be_cut_off_by_its_addresses(aws: Aws) -> None:
    blocked: set[str] = set()
    _fault_table(blocked).add({"service": "*", "kind": "drop", "region": OSAKA})
    assert blocked == set(_addresses_in_osaka(aws).values())
    assert len(blocked) == 4


def test_faults_of_a_region_leave_the_others_alone(aws: Aws, ec2: Ec2) -> None:
    action, exact = "SearchTransitGatewayRoutes", where("route-search.exact-match", VIP)
    aws.control.add_fault("ec2", "throttle", region=OSAKA, action=action)
    aws.control.clear_requests()
    ec2.search(ec2.table("vpcs"), exact)
    with refused("RequestLimitExceeded", 503):
        ec2.search(ec2.table("vpcs", OSAKA), exact, region=OSAKA)
    seen = [(e["region"], e["action"], e["status"], e["fault"]) for e in aws.control.requests()]
    assert seen == [(TOKYO, action, 200, None), (OSAKA, action, 503, "throttle")]


def test_reads_lag_in_a_region(aws: Aws, ec2: Ec2, table: str, attachment: str) -> None:
    main, peer = ec2.vpc_attachment(), ec2.peering()[0]
    ec2.create(table, VIP, main)
    aws.control.add_fault("ec2", "stale", region=TOKYO, param=60)
    aws.control.add_fault("ec2", "stale", region=OSAKA, param=60)

    def seen() -> str:
        return _leads(ec2.routes(table, ("route-search.exact-match", VIP))[VIP])

    ec2.replace(table, VIP, peer)
    assert seen() == main
    _leave(ec2, attachment)
    assert ec2.attached(attachment)["State"] == "available"
    aws.control.clear_faults()
    assert seen() == peer
    aws.control.settings(read_delay_s=1)
    ec2.replace(table, VIP, main)
    until(lambda: seen() == main, 5, "the read to catch up with the write")


def test_changes_are_events(aws: Aws, ec2: Ec2, table: str, attachment: str) -> None:

    main = ec2.vpc_attachment()
    ec2.create(table, VIP, attachment)
    place = {"what": "tgw-route", "region": TOKYO, "table": table, "table_id": table}
    route = {"target": attachment, "state": "active", "type": "static"}
    created = {**place, "destination": VIP, "old": None, "new": route}
    event = aws.last_event()
    assert event["action"] == "CreateTransitGatewayRoute"
    assert event["changes"] == [created]
    ec2.replace(table, VIP, main)
    moved = {**created, "old": route, "new": {**route, "target": main}}
    assert aws.last_event()["changes"] == [moved]
    ec2.tokyo.associate_transit_gateway_route_table(**_pair(table, attachment))
    changes = {change["what"]: change for change in aws.last_event()["changes"]}
    assert changes["tgw-table"]["new"]["associations"] == [attachment]
    assert changes["tgw_attachment"]["new"]["table"] == table
    _leave(ec2, attachment)
    changes = {change["what"]: change for change in aws.last_event()["changes"]}
    assert changes["tgw_attachment"]["new"]["state"] == "deleted"


def test_shared_gateway_shows_a_participant_only_its_own_attachment(aws: Aws, ec2: Ec2) -> None:
    """The list of tables is empty, without an error."""
    table = ec2.table("peers")
    aws.control.give(ec2.gateway(), "333333333333")
    try:
        for kind in KINDS:
            gateways = {row.get("TransitGatewayId") for row in ec2.describe(kind)}
            assert (ec2.gateway() in gateways) == (kind in ("attachments", "vpc_attachments"))
        seen = {
            (row["ResourceType"], row["TransitGatewayOwnerId"])
            for row in ec2.describe("attachments")
            if row["TransitGatewayId"] == ec2.gateway()
        }
        assert seen == {("vpc", "333333333333")}
        with refused("InvalidRouteTableID.NotFound"):
            ec2.routes(table)
        with refused("UnauthorizedOperation", 403):
            ec2.replace(table, VIP, ec2.vpc_attachment())
    finally:
        aws.control.give(ec2.gateway(), None)
    assert ec2.routes(table)
