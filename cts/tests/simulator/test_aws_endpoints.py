# SPDX-License-Identifier: GPL-2.0-or-later
"""The lab's AWS with botocore as its client, on loopback and without privileges."""

import copy
import functools
import json
import operator
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from email.utils import parsedate_to_datetime
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import botocore.exceptions
import pytest
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials, InstanceMetadataProvider
from botocore.utils import InstanceMetadataFetcher
from harness import aws_daemon
from harness.aws_daemon import (
    ACCOUNT,
    REGION,
    ROLE,
    VIP,
    Aws,
    allow,
    error_of,
    refusal,
    refused,
    where,
)
from lab.aws import policy
from lab.aws.client import ControlError
from lab.aws.cloud import Cloud
from lab.aws.endpoints import resolve
from lab.aws.power import Power
from lab.aws.quotas import group_of, uses
from lab.aws.request_log import rounds
from lab.aws.seed import Seeder
from lab.aws.settings import Settings
from lab.state import until

OTHER_REGION = "us-west-2"
VIP6 = "2001:db8:1::10/128"
ROLES = f"arn:aws:iam::{ACCOUNT}:role"
IMAGE = {"ImageId": "ami-0123456789abcdef0", "MinCount": 1, "MaxCount": 1}


def _vpc(prefix: str, routes: dict[str, str], **more: str) -> dict[str, Any]:
    tables = {f"private-{zone}": {"subnets": [zone], "routes": routes} for zone in "ac"}
    tables["public"] = {"subnets": [], "routes": {"0.0.0.0/0": "igw"}}
    return aws_daemon.vpc(prefix, route_tables=tables, **more)


_node = functools.partial(aws_daemon.machine, source_dest_check=False, role=ROLE)
# The VPC is in 127.0.0.0/8, so that a test can connect from a node's own address.
_MAIN = _vpc("127.10", {VIP: "n1", VIP6: "n1"}, cidr6="2001:db8:100::/56")
LAB = {
    "name": "pytest",
    "api_net": "198.18.0.0/24",
    "regions": {
        REGION: {"vpcs": {"main": _MAIN, "other": _vpc("127.20", {})}},
        OTHER_REGION: {"vpcs": {"main": _vpc("127.30", {}, region=OTHER_REGION)}},
    },
    "nodes": {
        "n1": _node("a", "127.10.2.10", ip6="2001:db8:100:2::10"),
        "n2": _node("c", "127.10.4.10", extra_enis=[{"subnet": "a", "ip": "127.10.2.20"}]),
        "stranger": aws_daemon.machine("a", "127.20.2.10", vpc="other"),
    },
    "clients": {"client": aws_daemon.machine("a", "127.10.2.100")},
}


@pytest.fixture(scope="module")
def daemon(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Aws]:
    with aws_daemon.running(tmp_path_factory.mktemp("aws"), LAB) as aws:
        # These tests are about the endpoints; the agents' permissions have their own tests.
        routes = ("ec2:ReplaceRoute", "ec2:CreateRoute", "ec2:ModifyNetworkInterfaceAttribute")
        machines = ("ec2:StartInstances", "ec2:StopInstances", "ec2:RebootInstances")
        aws.control.set_policy(ROLE, [allow("ec2:Describe*", *routes, *machines)])
        yield aws


@pytest.fixture
def aws(daemon: Aws) -> Iterator[Aws]:
    """The daemon with its initial routes, no faults and an empty request log."""
    yield daemon
    daemon.control.clear_faults()
    daemon.control.settings(read_delay_s=0, clock_offset_s=0, quotas=True, latency_ms=0)
    daemon.control.settings(page_token_s=3600, terminated_s=3600, quotas_recover=True)
    for table in ("private-a", "private-c"):
        daemon.call("ReplaceRoute", **route_to(daemon, "n1", table))
    daemon.control.clear_requests()


@pytest.fixture(scope="module")
def ec2(daemon: Aws) -> Any:
    return daemon.client()


@pytest.fixture(scope="module")
def administrator(daemon: Aws) -> Credentials:
    """The keys of a user with all permissions."""
    daemon.call("iam:CreateUser", UserName="admin")
    document = json.dumps(allow("*"))
    daemon.call("iam:PutUserPolicy", UserName="admin", PolicyName="all", PolicyDocument=document)
    key = daemon.call("iam:CreateAccessKey", UserName="admin")["AccessKey"]
    return Credentials(key["AccessKeyId"], key["SecretAccessKey"])


def route_to(aws: Aws, node: str, table: str = "private-a", cidr: str = VIP) -> dict[str, str]:
    """Return the parameters of a call that writes a route."""
    family = "DestinationIpv6CidrBlock" if ":" in cidr else "DestinationCidrBlock"
    return {"RouteTableId": aws.table(table), family: cidr, "NetworkInterfaceId": aws.eni(node)}


def target(aws: Aws, destination: str = VIP) -> str:
    """Return the interface that the route in private-a really leads to."""
    return aws.routes(aws.table("private-a"))[destination]["NetworkInterfaceId"]


def seen_target(aws: Aws, ec2: Any) -> str:
    """Return the interface that a client reads in the route in private-a."""
    (table,) = ec2.describe_route_tables(RouteTableIds=[aws.table("private-a")])["RouteTables"]
    return aws_daemon.by_destination(table)[VIP]["NetworkInterfaceId"]


def described(ec2: Any, instance: str) -> dict[str, Any]:
    return ec2.describe_instances(InstanceIds=[instance])["Reservations"][0]["Instances"][0]


# Calls and answers.


def test_credentials_from_imds_are_accepted(aws: Aws) -> None:
    fetcher = InstanceMetadataFetcher(base_url=aws.urls["imds"]["n1"] + "/", timeout=5)
    credentials = InstanceMetadataProvider(fetcher).load()
    identity = aws.client("sts", credentials=credentials).get_caller_identity()
    assert identity["Account"] == ACCOUNT
    assert identity["Arn"].endswith(f":assumed-role/{ROLE}/{aws.instance('n1')}")


def test_replace_route_moves_the_route_and_is_recorded(aws: Aws, ec2: Any) -> None:
    table = aws.table("private-a")
    headers = ec2.replace_route(**route_to(aws, "n2"))["ResponseMetadata"]["HTTPHeaders"]
    assert re.fullmatch(r"[0-9a-f-]{36}", headers["x-amzn-requestid"])
    assert "date" in headers
    route = aws.routes(table)[VIP]
    assert route["NetworkInterfaceId"] == aws.eni("n2")
    assert (route["InstanceId"], route["InstanceOwnerId"]) == (aws.instance("n2"), ACCOUNT)
    assert (route["State"], route["Origin"]) == ("active", "CreateRoute")
    place = {"region": REGION, "table": "private-a", "table_id": table, "destination": VIP}
    old, new = ({"target": aws.eni(node), "state": "active"} for node in ("n1", "n2"))
    assert aws.last_event()["action"] == "ReplaceRoute"
    assert aws.last_event()["changes"] == [{"what": "route", **place, "old": old, "new": new}]


def test_answer_has_one_request_id_the_namespace_and_return(aws: Aws) -> None:
    status, headers, body = aws.post("ReplaceRoute", route_to(aws, "n1"))
    assert status == 200
    assert b'xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"' in body
    assert f"<requestId>{headers['x-amzn-RequestId']}</requestId>".encode() in body
    assert b"<return>true</return>" in body


def test_error_has_the_shape_of_the_service(aws: Aws) -> None:
    status, headers, body = aws.post("Nonsense")
    assert status == 400
    assert b"<Response><Errors><Error><Code>InvalidAction</Code>" in body
    assert f"<RequestID>{headers['x-amzn-RequestId']}</RequestID>".encode() in body
    status, _, body = aws.post("Nonsense", service="sts")
    assert status == 400
    assert b"<ErrorResponse xmlns=" in body and b"<Type>Sender</Type>" in body


READS = {"route53": "list_hosted_zones", "elbv2": "describe_target_groups", "iam": "list_roles"}


@pytest.mark.parametrize("service", READS)
def test_every_service_answers(aws: Aws, administrator: Credentials, service: str) -> None:
    answer = getattr(aws.client(service, credentials=administrator), READS[service])()
    assert answer["ResponseMetadata"]["HTTPStatusCode"] == 200
    with refused("AccessDenied", 403, "no identity-based policy allows"):
        getattr(aws.client(service), READS[service])()


# Differences between moto and EC2.


def test_dry_run_changes_nothing(aws: Aws, ec2: Any) -> None:
    check = {"NetworkInterfaceId": aws.eni("n1"), "SourceDestCheck": {"Value": True}}
    for call, params in (
        (ec2.replace_route, route_to(aws, "n2")),
        (ec2.create_route, route_to(aws, "n1", cidr="10.1.0.77/32")),
        (ec2.modify_network_interface_attribute, check),
        (ec2.describe_route_tables, {}),
        (ec2.describe_vpcs, {}),
        (ec2.describe_network_interfaces, {}),
    ):
        with refused("DryRunOperation", 412):
            call(**params, DryRun=True)
    with refused("UnauthorizedOperation", 403):
        ec2.create_vpc(CidrBlock="10.9.0.0/16", DryRun=True)
    assert target(aws) == aws.eni("n1")


def test_bad_route_requests_are_refused_and_change_nothing(aws: Aws, ec2: Any) -> None:
    """None removes a parameter."""
    good, before = route_to(aws, "n1"), aws.routes(aws.table("private-a"))
    by_instance = {"NetworkInterfaceId": None, "InstanceId": aws.instance("n2")}
    for code, text, change in (
        ("InvalidParameterValue", "There is no route", {"DestinationCidrBlock": "10.1.0.99/32"}),
        ("InvalidParameterValue", "not a valid CIDR", {"DestinationCidrBlock": "10.1.0.10"}),
        ("InvalidParameterValue", "subnet CIDR", {"DestinationCidrBlock": "127.10.2.77/32"}),
        ("InvalidParameterValue", "different networks", route_to(aws, "stranger")),
        ("InvalidRouteTableID.NotFound", "does not exist", {"RouteTableId": "rtb-12345678"}),
        ("InvalidRouteTableId.Malformed", "rtb-xyz", {"RouteTableId": "rtb-xyz"}),
        ("InvalidNetworkInterfaceID.NotFound", "", {"NetworkInterfaceId": "eni-12345678"}),
        ("InvalidNetworkInterfaceId.Malformed", "", {"NetworkInterfaceId": "eni-1"}),
        ("InvalidParameterCombination", "", {"GatewayId": "igw-12345678"}),
        ("MissingParameter", "", {"NetworkInterfaceId": None}),
        ("MissingParameter", "", {"DestinationCidrBlock": None}),
        ("InvalidInstanceID", "multiple interfaces", by_instance),
    ):
        with refused(code, 400, text):
            ec2.replace_route(**{name: value for name, value in (good | change).items() if value})
    with refused("RouteAlreadyExists", 400):
        ec2.create_route(**good)
    assert aws.routes(aws.table("private-a")) == before


def test_parameters_are_checked_against_the_model(aws: Aws) -> None:
    for code, params in {
        "UnknownParameter": {"RouteTableId": "rtb-12345678", "DestinationIPv6CidrBlock": VIP6},
        "MissingParameter": {"DestinationCidrBlock": VIP},
        "InvalidParameterValue": {"RouteTableId": "rtb-12345678", "DryRun": "yes"},
    }.items():
        assert refusal(aws.post("ReplaceRoute", params)) == (400, code)
    for version in (None, "2001-01-01"):
        assert refusal(aws.post("DescribeVpcs", {"Version": version})) == (400, "InvalidAction")


def test_ipv6_routes(aws: Aws, ec2: Any) -> None:
    for node, destination in (("n2", VIP6), ("n1", "2001:0db8:0001:0:0:0:0:0010/128")):
        ec2.replace_route(**route_to(aws, node, cidr=destination))
        assert target(aws, VIP6) == aws.eni(node)
    with refused("RouteAlreadyExists", 400):
        ec2.create_route(**route_to(aws, "n1", cidr=VIP6))


def test_describe_filters(aws: Aws, ec2: Any) -> None:
    def found(*filters: dict[str, Any]) -> set[str]:
        tables = ec2.describe_route_tables(Filters=filters)["RouteTables"]
        return {table["RouteTableId"] for table in tables}

    with_vip = {aws.table("private-a"), aws.table("private-c")}
    by_vip = where("route.destination-cidr-block", VIP)
    assert found(by_vip) == found(where("route.destination-ipv6-cidr-block", VIP6)) == with_vip
    assert found(by_vip, where("vpc-id", aws.vpc("other"))) == set()
    assert len(found(where("vpc-id", aws.vpc()))) == 4
    assert found(where("route.state", "blackhole")) == set()
    assert found(where("route.instance-id", aws.instance("n1"))) == with_vip
    with refused("InvalidParameterValue", 400, "The filter 'bogus' is invalid"):
        found(where("bogus", "x"))


def test_describe_pages(aws: Aws, ec2: Any) -> None:
    pages = ec2.get_paginator("describe_route_tables").paginate(MaxResults=5)
    assert [len(page["RouteTables"]) for page in pages] == [5, 3]
    too_few = aws.post("DescribeRouteTables", {"MaxResults": "4"})
    assert refusal(too_few) == (400, "InvalidParameterValue")
    pages = ec2.get_paginator("describe_network_interfaces").paginate(MaxResults=5)
    assert sum(len(page["NetworkInterfaces"]) for page in pages) == 5
    with refused("InvalidParameterCombination", 400, "maxResults"):
        ec2.describe_network_interfaces(MaxResults=5, NetworkInterfaceIds=[aws.eni("n1")])


def test_page_token_is_valid_for_its_request_and_a_limited_time(aws: Aws, ec2: Any) -> None:
    describe = functools.partial(ec2.describe_route_tables, MaxResults=5)
    token = describe()["NextToken"]
    assert len(describe(NextToken=token)["RouteTables"]) == 3
    other = {"Filters": [where("vpc-id", aws.vpc())]}
    for wrong in ({"NextToken": "nonsense!"}, {"NextToken": token, **other}):
        with refused("InvalidParameterValue", 400, "The token is invalid."):
            describe(**wrong)
    aws.control.settings(page_token_s=0)
    with refused("InvalidParameterValue", 400, "The token is invalid."):
        describe(NextToken=token)


def test_static_route_beside_a_propagated_one(aws: Aws) -> None:
    table, call = aws.table("private-a"), aws.call

    def found(destination: str) -> list[tuple[str, str]]:
        (read,) = call("DescribeRouteTables", RouteTableIds=[table])["RouteTables"]
        return [
            (route["Origin"], route.get("GatewayId") or route["NetworkInterfaceId"])
            for route in read["Routes"]
            if route.get("DestinationCidrBlock") == destination
        ]

    gateway = call("CreateVpnGateway", Type="ipsec.1")["VpnGateway"]["VpnGatewayId"]
    propagation = {"GatewayId": gateway, "RouteTableId": table}
    with pytest.raises(ControlError, match=r"Gateway\.NotAttached"):
        call("EnableVgwRoutePropagation", **propagation)
    call("AttachVpnGateway", VpnGatewayId=gateway, VpcId=aws.vpc())
    made = call("CreateCustomerGateway", Type="ipsec.1", BgpAsn=65000, IpAddress="192.0.2.1")
    customer = {"CustomerGatewayId": made["CustomerGateway"]["CustomerGatewayId"]}
    made = call("CreateVpnConnection", Type="ipsec.1", VpnGatewayId=gateway, **customer)
    connection = made["VpnConnection"]["VpnConnectionId"]
    for cidr in (VIP, "10.77.0.0/16"):
        call("CreateVpnConnectionRoute", DestinationCidrBlock=cidr, VpnConnectionId=connection)
    static, propagated = ("CreateRoute", aws.eni("n1")), ("EnableVgwRoutePropagation", gateway)
    assert found(VIP) == [static]
    call("EnableVgwRoutePropagation", **propagation)
    assert found(VIP) == [propagated, static]
    assert found("10.77.0.0/16") == [propagated]
    with refused("InvalidParameterValue", 400, "There is no route defined"):
        aws.client().replace_route(**route_to(aws, "n1", cidr="10.77.0.0/16"))
    call("DisableVgwRoutePropagation", **propagation)
    assert found(VIP) == [static]


def test_route_to_a_prefix_list(aws: Aws, ec2: Any) -> None:
    offices = {"PrefixListName": "offices", "AddressFamily": "IPv4", "MaxEntries": 5}
    offices["Entries"] = [{"Cidr": "10.88.0.0/16"}, {"Cidr": "10.89.0.0/16"}]
    made = aws.call("CreateManagedPrefixList", **offices)["PrefixList"]["PrefixListId"]
    route = {"RouteTableId": aws.table("private-a"), "DestinationPrefixListId": made}
    ec2.create_route(**route, NetworkInterfaceId=aws.eni("n1"))
    with refused("RouteAlreadyExists", 400):
        ec2.create_route(**route, NetworkInterfaceId=aws.eni("n1"))
    ec2.replace_route(**route, NetworkInterfaceId=aws.eni("n2"))
    with refused("InvalidPrefixListID.NotFound", 400, "pl-0badc0de0badc0de0"):
        wrong = {**route, "DestinationPrefixListId": "pl-0badc0de0badc0de0"}
        ec2.create_route(**wrong, NetworkInterfaceId=aws.eni("n1"))
    (table,) = ec2.describe_route_tables(RouteTableIds=[route["RouteTableId"]])["RouteTables"]
    (found,) = [item for item in table["Routes"] if "DestinationPrefixListId" in item]
    assert (found["DestinationPrefixListId"], found["NetworkInterfaceId"]) == (made, aws.eni("n2"))
    assert "DestinationCidrBlock" not in found
    tables = aws.control.state()["regions"][REGION]["route_tables"]
    (own,) = [table for table in tables if table["id"] == route["RouteTableId"]]
    leads = {item["destination"]: item["target"] for item in own["routes"]}
    assert leads["10.88.0.0/16"] == leads["10.89.0.0/16"] == aws.eni("n2")
    aws.call("DeleteRoute", **route)


def test_source_dest_check_of_an_instance_is_its_interfaces(aws: Aws, ec2: Any) -> None:
    def checks() -> tuple[bool, bool]:
        instance = described(ec2, aws.instance("n1"))
        return instance["SourceDestCheck"], instance["NetworkInterfaces"][0]["SourceDestCheck"]

    on, off = ({"SourceDestCheck": {"Value": value}} for value in (True, False))
    assert checks() == (False, False)
    ec2.modify_network_interface_attribute(NetworkInterfaceId=aws.eni("n1"), **on)
    assert checks() == (True, True)
    aws.call("ModifyInstanceAttribute", InstanceId=aws.instance("n1"), **off)
    assert checks() == (False, False)


def test_unknown_table_is_named(aws: Aws, ec2: Any) -> None:
    with refused("InvalidRouteTableID.NotFound", 400, "rtb-00000000"):
        ec2.describe_route_tables(RouteTableIds=[aws.table("private-a"), "rtb-00000000"])


def _spare_instance(aws: Aws) -> tuple[str, str]:
    subnet = aws.topology["regions"][REGION]["vpcs"]["main"]["subnets"]["a"]["id"]
    made = aws.call("CreateNetworkInterface", SubnetId=subnet)["NetworkInterface"]
    interface = {"DeviceIndex": 0, "NetworkInterfaceId": made["NetworkInterfaceId"]}
    (started,) = aws.call("RunInstances", **IMAGE, NetworkInterfaces=[interface])["Instances"]
    return started["InstanceId"], made["NetworkInterfaceId"]


def test_route_is_a_blackhole_without_a_running_instance(aws: Aws) -> None:
    instance, eni = _spare_instance(aws)
    route = {"RouteTableId": aws.table("private-c"), "DestinationCidrBlock": "10.1.0.20/32"}
    for action, params, state in (
        ("CreateRoute", {**route, "NetworkInterfaceId": eni}, ("active", instance)),
        ("StopInstances", {"InstanceIds": [instance]}, ("blackhole", instance)),
        ("StartInstances", {"InstanceIds": [instance]}, ("active", instance)),
        ("TerminateInstances", {"InstanceIds": [instance]}, ("blackhole", None)),
        ("DeleteNetworkInterface", {"NetworkInterfaceId": eni}, ("blackhole", None)),
    ):
        aws.call(action, **params)
        found = aws.routes(aws.table("private-c"))["10.1.0.20/32"]
        assert (found["State"], found.get("InstanceId")) == state, action
        assert found["NetworkInterfaceId"] == eni
    aws.call("DeleteRoute", **route)


def test_stop_and_start_as_a_fence_agent_does(aws: Aws, ec2: Any) -> None:
    instance = aws.instance("n2")
    answer = ec2.stop_instances(InstanceIds=[instance], Force=True)["StoppingInstances"][0]
    assert answer["CurrentState"]["Name"] == "stopping"
    assert described(ec2, instance)["State"]["Name"] == "stopped"
    with refused("IncorrectInstanceState", 400):
        ec2.reboot_instances(InstanceIds=[instance])
    ec2.start_instances(InstanceIds=[instance])
    assert described(ec2, instance)["State"]["Name"] == "running"
    ec2.reboot_instances(InstanceIds=[instance])
    assert described(ec2, instance)["State"]["Name"] == "running"


def test_terminated_instance_is_listed_without_interfaces(aws: Aws, ec2: Any) -> None:
    """EC2 forgets it after an hour. Other instances are still described with it."""
    instance, eni = _spare_instance(aws)
    assert described(ec2, instance)["PrivateIpAddress"]
    aws.call("TerminateInstances", InstanceIds=[instance])
    found = described(ec2, instance)
    assert (found["State"]["Name"], found["NetworkInterfaces"]) == ("terminated", [])
    assert not {"PrivateIpAddress", "SubnetId", "VpcId"} & set(found)
    listed = ec2.describe_instances()["Reservations"]
    assert {instance, aws.instance("n1")} <= {item["Instances"][0]["InstanceId"] for item in listed}
    with refused("IncorrectInstanceState", 400, f"The instance '{instance}' is not in a state"):
        ec2.start_instances(InstanceIds=[instance])
    aws.control.settings(terminated_s=0)
    with refused("InvalidInstanceID.NotFound", 400, instance):
        described(ec2, instance)
    aws.call("DeleteNetworkInterface", NetworkInterfaceId=eni)


def test_spot_and_protected_instances_are_not_stopped(aws: Aws, ec2: Any) -> None:
    instance = aws.instance("n2")

    def protection() -> bool:
        answer = ec2.describe_instance_attribute(InstanceId=instance, Attribute="disableApiStop")
        return answer["DisableApiStop"]["Value"]

    def request_type() -> str:
        sir = described(ec2, instance)["SpotInstanceRequestId"]
        answer = ec2.describe_spot_instance_requests(SpotInstanceRequestIds=[sir])
        (request,) = answer["SpotInstanceRequests"]
        assert request["InstanceId"] == instance
        return request["Type"]

    assert not protection()
    assert not {"InstanceLifecycle", "SpotInstanceRequestId"} & set(described(ec2, instance))
    for kind, request, text in (
        ("spot", "one-time", "associated with a one-time Spot Instance request"),
        ("spot-fleet", "persistent", "it is in a fleet"),
    ):
        aws.control.make_instance("n2", kind)
        assert (described(ec2, instance)["InstanceLifecycle"], request_type()) == ("spot", request)
        assert aws.metadata("meta-data/instance-life-cycle", "n2") == "spot"
        with refused("UnsupportedOperation", 400, text):
            ec2.stop_instances(InstanceIds=[instance], Force=True)
    aws.control.make_instance("n2", "protected")
    assert protection()
    with refused("OperationNotPermitted", 400, "Modify its 'disableApiStop' instance attribute"):
        ec2.stop_instances(InstanceIds=[instance], Force=True)
    assert described(ec2, instance)["State"]["Name"] == "running"
    aws.call("ModifyInstanceAttribute", InstanceId=instance, DisableApiStop={"Value": False})
    assert not protection()
    aws.control.make_instance("n2", "spot-persistent")
    assert request_type() == "persistent"
    ec2.stop_instances(InstanceIds=[instance])
    ec2.start_instances(InstanceIds=[instance])
    aws.control.make_instance("n2", "on-demand")
    assert "InstanceLifecycle" not in described(ec2, instance)
    assert aws.metadata("meta-data/instance-life-cycle", "n2") == "on-demand"
    with pytest.raises(ControlError, match="kind: 'rented' is invalid; allowed: on-demand, "):
        aws.control.make_instance("n2", "rented")


def test_dry_run_tells_whether_a_stop_is_allowed(aws: Aws, ec2: Any) -> None:
    stop = {"InstanceIds": [aws.instance("n2")], "DryRun": True}
    with refused("DryRunOperation", 412, "Request would have succeeded, but DryRun flag is set."):
        ec2.stop_instances(**stop)
    with refused("UnauthorizedOperation", 403, "is not authorized to perform: ec2:TerminateInst"):
        ec2.terminate_instances(**stop)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("instance-id", "{instance}"),
        ("private-ip-address", "127.10.4.10"),
        ("network-interface.addresses.private-ip-address", "127.10.2.20"),
        ("tag:Name", "n2"),
        ("tag:Name", "?2"),
        ("instance-id", "{instance}*"),
    ],
)
def test_instances_are_found_by_filter(aws: Aws, ec2: Any, name: str, value: str) -> None:
    def found(*filters: dict[str, Any]) -> list[str]:
        listed = ec2.describe_instances(Filters=list(filters))["Reservations"]
        return [item["InstanceId"] for group in listed for item in group["Instances"]]

    instance = aws.instance("n2")
    wanted = where(name, "unknown", value.format(instance=instance))
    running = where("instance-state-name", "running")
    assert found(wanted, running, where("vpc-id", aws.vpc())) == [instance]
    assert found(wanted, where("vpc-id", aws.vpc("other"))) == []


def test_instances_are_found_by_ipv6_address(aws: Aws, ec2: Any) -> None:
    for name in ("ipv6-address", "network-interface.ipv6-addresses.ipv6-address"):
        wanted = where(name, "2001:db8:100:2::10")
        (found,) = ec2.describe_instances(Filters=[wanted])["Reservations"]
        assert found["Instances"][0]["InstanceId"] == aws.instance("n1")
    with refused("InvalidParameterValue", 400, "The filter 'colour' is invalid"):
        ec2.describe_instances(Filters=[where("colour", "red")])


class Machine:
    """A simulated machine whose OS shuts down only when the test says so."""

    def __init__(self, *, shuts_down: bool) -> None:
        self._shuts_down = shuts_down
        self.is_on = True
        self.did: list[str] = []

    def switch(self, _node: str, how: str) -> bool:
        self.did.append(how)
        self.is_on = how in ("on", "reset") or (how == "shutdown" and not self._shuts_down)
        return True

    def runs(self, _node: str) -> bool:
        return self.is_on


@functools.cache
def own_cloud() -> tuple[Any, str]:
    """A cloud in this process with such a machine, and the id of its instance n1."""

    lab, cloud = copy.deepcopy(LAB), Cloud()
    topology = Seeder(cloud, lab).build(resolve([REGION], lab["api_net"]))
    return cloud, topology["nodes"]["n1"]["instance"]


class Instance:
    """A running instance and its machine."""

    def __init__(self, *, shuts_down: bool = True) -> None:

        self.cloud, self.id = own_cloud()
        self.ec2 = self.cloud.client("ec2", REGION)
        self.ec2.start_instances(InstanceIds=[self.id])
        self.machine = Machine(shuts_down=shuts_down)
        self.settings = Settings(stopping_s=None, stopping_without_os_s=None, pending_s=None)
        self.power = Power(self.cloud, self.settings, self.machine)

    def act(self, action: str, **more: bool) -> None:
        params = {"InstanceIds": [self.id], **more}
        done = self.power.before("n2", REGION, action, params)
        self.cloud.method(self.ec2, action)(**params)
        done()

    @property
    def state(self) -> str:
        return self.cloud.backend("ec2", REGION).get_instance(self.id).state

    def awaits_switch(self) -> None:
        until(lambda: self.machine.did, 5, "the machine to be shut down or switched off")

    def awaits(self, state: str, **settings: float) -> None:
        """Wait for a state, after changing how long the transitions take."""
        vars(self.settings).update(settings)
        until(lambda: self.state == state, 5, f"the instance to be {state}")


def test_settings_decide_how_long_an_instance_stops_and_starts() -> None:
    instance = Instance()
    instance.act("StopInstances")
    instance.awaits_switch()
    instance.act("StopInstances")
    assert (instance.state, instance.machine.did) == ("stopping", ["shutdown"])
    instance.awaits("stopped", stopping_s=0)
    assert instance.machine.did == ["shutdown", "off"]
    instance.act("StartInstances")
    until(lambda: instance.machine.is_on, 5, "the machine to be switched on")
    assert instance.state == "pending"
    instance.awaits("running", pending_s=0)


def test_ec2_accepts_a_start_and_takes_it_back() -> None:
    instance = Instance()
    instance.settings.stopping_s = 0
    instance.act("StopInstances")
    instance.awaits("stopped")
    instance.settings.start_fails = "Client.InternalError"
    instance.act("StartInstances")
    assert instance.state == "pending"
    instance.awaits("stopped", pending_s=0)
    assert not instance.machine.is_on
    assert described(instance.ec2, instance.id)["StateReason"] == {
        "Code": "Client.InternalError",
        "Message": "Client.InternalError: Client error on launch",
    }
    instance.settings.start_fails = None
    instance.act("StartInstances")
    instance.awaits("running")


def test_force_first_asks_the_os_to_shut_down() -> None:
    instance = Instance(shuts_down=False)
    instance.act("StopInstances", Force=True)
    instance.awaits_switch()
    assert instance.machine.is_on
    assert instance.state == "stopping"
    instance.awaits("stopped", stopping_s=0)
    assert not instance.machine.is_on


def test_stop_that_does_not_reach_the_os() -> None:
    instance = Instance()
    instance.settings.os_shutdown = False
    instance.act("StopInstances")
    instance.awaits("stopped", stopping_s=0)
    assert instance.machine.did == ["off"]


def test_skip_os_shutdown_powers_off_immediately() -> None:
    instance = Instance(shuts_down=False)
    instance.act("StopInstances", SkipOsShutdown=True)
    instance.awaits_switch()
    assert (instance.state, instance.machine.did) == ("stopping", ["off"])
    instance.awaits("stopped", stopping_without_os_s=0)


def test_skip_os_shutdown_ends_a_running_stop() -> None:
    instance = Instance(shuts_down=False)
    instance.act("StopInstances", Force=True)
    instance.awaits_switch()
    instance.settings.stopping_without_os_s = 0
    instance.act("StopInstances", SkipOsShutdown=True)
    instance.awaits("stopped")
    assert instance.machine.did == ["shutdown", "off"]


def test_instance_is_terminated_while_it_is_fenced() -> None:
    """The end of the stop does not bring the instance back to "stopped"."""
    instance = Instance(shuts_down=False)
    subnet = described(instance.ec2, instance.id)["SubnetId"]
    instance.id = instance.ec2.run_instances(**IMAGE, SubnetId=subnet)["Instances"][0]["InstanceId"]
    instance.cloud.owners[instance.id] = "n1"
    instance.act("StopInstances", Force=True)
    instance.awaits_switch()
    instance.act("TerminateInstances")
    assert instance.state == "shutting-down"
    instance.settings.stopping_s = 0
    instance.power.wait(5)
    assert instance.state == "terminated"


def test_reboot_waits_for_the_os_to_shut_down() -> None:
    instance = Instance()
    instance.act("RebootInstances")
    instance.power.wait(5)
    assert (instance.state, instance.machine.did) == ("running", ["shutdown", "reset"])


def test_reads_lag_behind_writes(aws: Aws, ec2: Any) -> None:
    aws.control.settings(read_delay_s=60)
    ec2.replace_route(**route_to(aws, "n2"))
    assert (seen_target(aws, ec2), target(aws)) == (aws.eni("n1"), aws.eni("n2"))
    aws.control.settings(read_delay_s=1)
    until(lambda: seen_target(aws, ec2) == aws.eni("n2"), 5, "the read to catch up with the write")


def first_error(most: int, call: Callable[..., Any], **params: Any) -> str | None:
    """Repeat a call until it fails, at most so many times."""
    return next(filter(None, (error_of(call, **params) for _ in range(most))), None)


def test_quota_of_route_changes(aws: Aws, ec2: Any) -> None:
    aws.control.settings(quotas_recover=False)
    assert first_error(51, ec2.replace_route, **route_to(aws, "n1")) == "RequestLimitExceeded"
    ec2.describe_vpcs()
    aws.control.settings(quotas=False)
    ec2.replace_route(**route_to(aws, "n1"))


def test_reads_by_id_have_half_the_quota_of_reads_with_a_filter(aws: Aws, ec2: Any) -> None:
    node = aws.instance("n1")
    aws.control.settings(quotas=True, quotas_recover=False)
    assert first_error(100, ec2.describe_instances, Filters=[where("instance-id", node)]) is None
    aws.control.settings(quotas=True)
    assert first_error(51, ec2.describe_instances, InstanceIds=[node]) == "RequestLimitExceeded"


def test_records_are_part_of_the_state(aws: Aws) -> None:
    name, values = "vip.example.com.", [{"Value": "10.1.0.10"}]
    made = aws.call("route53:CreateHostedZone", Name="example.com.", CallerReference="1")
    zone = made["HostedZone"]["Id"]
    document = json.dumps(allow("route53:*", resource=f"arn:aws:route53:::{zone[1:]}"))
    aws.call("iam:PutRolePolicy", RoleName=ROLE, PolicyName="dns", PolicyDocument=document)
    route53 = aws.client("route53")
    record = {"Name": name, "Type": "A", "TTL": 10, "ResourceRecords": values}
    batch = {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": record}]}
    route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch=batch)
    records = route53.list_resource_record_sets(HostedZoneId=zone, StartRecordName=name[:-1])
    assert records["ResourceRecordSets"][0]["ResourceRecords"] == values
    with refused("AccessDenied", 403, "route53:ListHostedZones"):
        route53.list_hosted_zones()
    unset = dict.fromkeys(("set_identifier", "weight", "failover"))
    expected = {"name": name, "type": "A", "ttl": 10, "values": ["10.1.0.10"], **unset}
    assert expected in aws.control.state()["zones"][0]["records"]
    assert aws.last_event()["changes"][0]["what"] == "record"


def test_interfaces_in_use_stay(aws: Aws, administrator: Credentials) -> None:
    ec2 = aws.client(credentials=administrator)
    with refused("InvalidParameterValue", 400, "currently in use"):
        ec2.delete_network_interface(NetworkInterfaceId=aws.eni("n1"))
    nics = ec2.describe_network_interfaces(NetworkInterfaceIds=[aws.eni("n1")])
    attachment = nics["NetworkInterfaces"][0]["Attachment"]["AttachmentId"]
    with refused("OperationNotPermitted", 400, "device index 0"):
        ec2.detach_network_interface(AttachmentId=attachment)


# Signatures and credentials.


MISMATCH, AUTH_FAILURE = (403, "SignatureDoesNotMatch"), (401, "AuthFailure")


@pytest.mark.parametrize(
    ("header", "changed", "expected"),
    [
        ("X-Amz-Date", lambda date: date[:-2] + ("1Z" if date.endswith("0Z") else "0Z"), MISMATCH),
        ("Authorization", lambda value: value[:-4] + "0000", MISMATCH),
        ("Authorization", lambda value: value.replace(";x-amz-security-token", ""), MISMATCH),
        ("Authorization", None, AUTH_FAILURE),
        ("X-Amz-Security-Token", None, AUTH_FAILURE),
    ],
    ids=["date", "signature", "unsigned-token", "no-signature", "no-token"],
)
def test_signature_covers_the_headers(aws: Aws, header: str, changed: Any, expected: Any) -> None:
    def change(request: AWSRequest) -> None:
        if changed:
            request.headers.replace_header(header, changed(request.headers[header]))
        else:
            del request.headers[header]

    assert refusal(aws.post("DescribeVpcs", change=change)) == expected


def test_signature_covers_the_body(aws: Aws) -> None:
    def change(request: AWSRequest) -> None:
        request.data += "&MaxResults=5"

    assert refusal(aws.post("DescribeVpcs", change=change)) == MISMATCH


def test_wrong_keys(aws: Aws) -> None:
    good = aws.credentials()
    wrong = Credentials(good.access_key, "x" * 40, good.token)
    unknown = Credentials("AKIAIOSFODNN7EXAMPLE", "x" * 40)
    assert refusal(aws.post("DescribeVpcs", credentials=wrong)) == MISMATCH
    assert refusal(aws.post("DescribeVpcs", credentials=unknown)) == AUTH_FAILURE
    with refused("InvalidClientTokenId", 403):
        aws.client("sts", credentials=unknown).get_caller_identity()


def test_scope_must_be_the_endpoints(aws: Aws) -> None:
    assert refusal(aws.post("DescribeVpcs", scope=("ec2", OTHER_REGION))) == AUTH_FAILURE
    assert refusal(aws.post("DescribeVpcs", scope=("sts", REGION))) == MISMATCH


def test_clock_may_be_five_minutes_off(aws: Aws) -> None:
    credentials = aws.credentials()
    ec2, sts = aws.client(credentials=credentials), aws.client("sts", credentials=credentials)
    for offset in (-240, 240):
        aws.control.settings(clock_offset_s=offset)
        ec2.describe_vpcs()
    for offset, text in ((-600, "Signature not yet current"), (600, "Signature expired")):
        aws.control.settings(clock_offset_s=offset)
        with refused("AuthFailure", 401):
            ec2.describe_vpcs()
        with refused("SignatureDoesNotMatch", 403, text):
            sts.get_caller_identity()


def test_credentials_expire_and_rotate(aws: Aws) -> None:
    old = aws.credentials()
    aws.control.rotate("n1", expire_old=True)
    with refused("RequestExpired", 400):
        aws.client(credentials=old).describe_vpcs()
    with refused("ExpiredToken", 403):
        aws.client("sts", credentials=old).get_caller_identity()
    short = aws.control.rotate("n1", lifetime_s=100)
    path = f"meta-data/iam/security-credentials/{ROLE}"
    assert json.loads(aws.metadata(path))["AccessKeyId"] == short["AccessKeyId"]
    aws.control.settings(clock_offset_s=95)
    renewed = json.loads(aws.metadata(path))
    assert renewed["AccessKeyId"] != short["AccessKeyId"]
    assert renewed["Expiration"] > short["Expiration"]


def test_expired_credentials_may_be_accepted_for_longer(aws: Aws) -> None:
    """AWS does that for instances while it cannot issue new credentials."""
    client = aws.client(credentials=aws.credentials(lifetime_s=100, grace_s=1000))
    aws.control.settings(clock_offset_s=200)
    client.describe_vpcs()


def test_random_requests_signed_by_botocore_are_accepted(aws: Aws) -> None:
    for text in ("ü é/%20+&=~", "日本語", "a b  c", "*'();:@$,[]", "tab\tnewline\n"):
        params = {"Filter.1.Name": "tag:Name", "Filter.1.Value.1": text}
        query = {"Action": "DescribeVpcs", "Version": "2016-11-15", **params}
        get = AWSRequest("GET", f"https://ec2.{REGION}.amazonaws.com/", params=query)
        aws.sign(get, ("ec2", REGION))
        for status, _, body in (aws.post("DescribeVpcs", params), aws.send(get)):
            assert status == 200, body


# Permissions.


def create_role(aws: Aws, name: str, action: str = "sts:AssumeRole", **trust: Any) -> str:
    """Create a role, which by default the nodes' role may assume; returns its ARN."""
    nodes = {"Effect": "Allow", "Principal": {"AWS": f"{ROLES}/{ROLE}"}, "Action": action}
    document = json.dumps({"Statement": [nodes | trust]})
    aws.call("iam:CreateRole", RoleName=name, AssumeRolePolicyDocument=document)
    return f"{ROLES}/{name}"


def session(aws: Aws, assumed: dict[str, Any]) -> Any:
    """Return a client of EC2 with the credentials from an answer of STS."""
    keys = operator.itemgetter("AccessKeyId", "SecretAccessKey", "SessionToken")
    return aws.client(credentials=Credentials(*keys(assumed["Credentials"])))


def test_policy_decides_by_action_and_table(aws: Aws) -> None:
    role = "test-role"
    assumed = aws.client("sts").assume_role(RoleArn=create_role(aws, role), RoleSessionName="s1")
    assert assumed["AssumedRoleUser"]["Arn"].endswith(":assumed-role/test-role/s1")
    ec2 = session(aws, assumed)
    with refused("UnauthorizedOperation", 403, "ec2:DescribeVpcs"):
        ec2.describe_vpcs()
    own = f"arn:aws:ec2:{REGION}:{ACCOUNT}:route-table/{aws.table('private-a')}"
    aws.control.set_policy(role, [allow("ec2:Describe*"), allow("ec2:ReplaceRoute", resource=own)])
    ec2.describe_vpcs()
    ec2.replace_route(**route_to(aws, "n2"))
    with refused("UnauthorizedOperation", 403, aws.table("private-c")):
        ec2.replace_route(**route_to(aws, "n2", "private-c"))
    denial = allow("ec2:replaceroute", resource=own, effect="Deny")
    aws.control.set_policy(role, [allow("ec2:*"), denial])
    with refused("UnauthorizedOperation", 403, "explicit deny"):
        ec2.replace_route(**route_to(aws, "n1"))
    ec2.replace_route(**route_to(aws, "n2", "private-c"))
    # A resource-level permission does not cover actions without resources.
    aws.control.set_policy(role, [allow("ec2:DescribeRouteTables", resource=own)])
    with refused("UnauthorizedOperation", 403):
        ec2.describe_route_tables()
    aws.control.set_policy(role)
    ec2.describe_route_tables()
    aws.control.set_policy(role, [])
    aws.call("iam:DeleteRole", RoleName=role)


def test_policies_that_cannot_be_evaluated_are_refused(
    aws: Aws, administrator: Credentials
) -> None:
    condition = {"DateLessThan": {"aws:CurrentTime": "2030-01-01T00:00:00Z"}}
    with pytest.raises(ControlError, match="'DateLessThan' is not supported"):
        aws.control.set_policy(ROLE, [allow("ec2:*", Condition=condition)])
    with pytest.raises(ControlError, match="policy variable"):
        aws.control.set_policy(ROLE, [allow("ec2:*", resource="arn:aws:x:::${aws:username}")])
    bad = json.dumps(allow("ec2:*", Condition=condition))
    iam = aws.client("iam", credentials=administrator)
    with refused("MalformedPolicyDocument", 400, "'DateLessThan' is not supported"):
        iam.put_role_policy(RoleName=ROLE, PolicyName="bad", PolicyDocument=bad)
    with pytest.raises(ControlError, match="'DateLessThan' is not supported"):
        aws.call("iam:PutRolePolicy", RoleName=ROLE, PolicyName="bad", PolicyDocument=bad)
    with pytest.raises(ControlError, match="role: 'nobody' is invalid"):
        aws.control.set_policy("nobody", [allow("ec2:*")])


def test_policy_elements() -> None:
    def decide(document: dict, action: str, resource: str = "*") -> policy.Decision:
        context = {"aws:requestedregion": REGION}
        return policy.evaluate(policy.load(document), action, resource, context)

    allowed, denied = policy.Decision.ALLOW, policy.Decision.IMPLICIT_DENY
    assert decide(allow("ec2:Describe?pcs"), "ec2:DescribeVpcs") is allowed
    assert decide(allow("ec2:[D]escribeVpcs"), "ec2:DescribeVpcs") is denied
    inverse = {"Statement": {"Effect": "Allow", "NotAction": "ec2:*", "Resource": "*"}}
    assert decide(inverse, "ec2:DescribeVpcs") is denied
    assert decide(inverse, "route53:GetChange") is allowed
    here = {"StringEquals": {"aws:RequestedRegion": REGION}}
    there = {"StringNotEquals": {"aws:RequestedRegion": [REGION, "x"]}}
    assert decide(allow("ec2:*", Condition=here), "ec2:DescribeVpcs") is allowed
    assert decide(allow("ec2:*", Condition=there), "ec2:DescribeVpcs") is denied
    with pytest.raises(policy.PolicyError, match="Effect"):
        policy.load({"Statement": {"Effect": "Maybe", "Action": "*", "Resource": "*"}})


def test_assume_role_needs_the_external_id(aws: Aws) -> None:
    arn = create_role(aws, "with-id", Condition={"StringEquals": {"sts:ExternalId": "secret-id"}})
    sts, call = aws.client("sts"), {"RoleArn": arn, "RoleSessionName": "s1"}
    with refused("AccessDenied", 403, "sts:AssumeRole"):
        sts.assume_role(**call)
    with refused("AccessDenied", 403):
        sts.assume_role(**call, ExternalId="wrong")
    sts.assume_role(**call, ExternalId="secret-id")
    with refused("ValidationError", 400, "1 hour session limit for roles assumed by role chaining"):
        sts.assume_role(**call, ExternalId="secret-id", DurationSeconds=7200)
    with refused("AccessDenied", 403):
        sts.assume_role(RoleArn=call["RoleArn"] + "-not", RoleSessionName="s1")


@pytest.mark.parametrize(
    ("given", "says"),
    [
        (
            {"RoleSessionName": "s"},
            "'roleSessionName' failed to satisfy constraint: Member must have",
        ),
        ({"RoleSessionName": "n1/vip"}, "regular expression pattern: [\\w+=,.@-]*"),
        ({"ExternalId": "x"}, "greater than or equal to 2"),
        ({"DurationSeconds": 899}, "greater than or equal to 900"),
        ({"DurationSeconds": 43201}, "less than or equal to 43200"),
        ({"RoleArn": "vip", "ExternalId": "a b"}, "2 validation errors detected"),
    ],
)
def test_sts_refuses_what_its_model_does_not_allow(aws: Aws, given: dict, says: str) -> None:
    call = {"RoleArn": f"{ROLES}/any", "RoleSessionName": "s1"}
    sts = aws.client("sts", parameter_validation=False)
    with refused("ValidationError", 400, says):
        sts.assume_role(**call | given)


def test_web_identity(aws: Aws) -> None:
    provider = {"Federated": f"arn:aws:iam::{ACCOUNT}:oidc-provider/oidc.lab.invalid"}
    pod = {"StringEquals": {"oidc.lab.invalid:sub": "pod-1"}}
    action = "sts:AssumeRoleWithWebIdentity"
    arn = create_role(aws, "web", action, Principal=provider, Condition=pod)
    aws.control.set_policy("web", [allow("ec2:DescribeVpcs")])

    def assume(token: str) -> dict[str, Any]:
        params = {"RoleArn": arn, "RoleSessionName": "s1", "WebIdentityToken": token}
        return aws.client("sts").assume_role_with_web_identity(**params)

    token = aws.control.web_identity("pod-1", "sts.amazonaws.com")
    session(aws, assume(token)).describe_vpcs()
    with refused("AccessDenied", 403):
        assume(aws.control.web_identity("pod-2", "sts.amazonaws.com"))
    with refused("InvalidIdentityToken", 400):
        assume(token[:-8] + "AAAAAAAA")
    with refused("ExpiredTokenException", 400):
        assume(aws.control.web_identity("pod-1", "sts.amazonaws.com", lifetime_s=-1))


# Faults.


@pytest.mark.parametrize(
    ("kind", "code", "status"),
    [
        ("throttle", "RequestLimitExceeded", 503),
        ("e500", "InternalError", 500),
        ("e503", "Unavailable", 503),
        ("denied", "UnauthorizedOperation", 403),
        ("expired", "ExpiredToken", 400),
        ("reqexpired", "RequestExpired", 400),
        ("badsig", "SignatureDoesNotMatch", 403),
        ("skew", "AuthFailure", 401),
    ],
)
def test_fault_answers_an_error(aws: Aws, ec2: Any, kind: str, code: str, status: int) -> None:
    aws.control.add_fault("ec2", kind, action="ReplaceRoute", count=1)
    with refused(code, status):
        ec2.replace_route(**route_to(aws, "n2"))
    assert target(aws) == aws.eni("n1")
    ec2.replace_route(**route_to(aws, "n2"))
    assert [entry["fault"] for entry in aws.control.requests()] == [kind, None]


def test_fault_codes_of_other_services(aws: Aws) -> None:
    sts = aws.client("sts")
    for kind, code, status in (
        ("throttle", "Throttling", 400),
        ("denied", "AccessDenied", 403),
        ("skew", "SignatureDoesNotMatch", 403),
    ):
        aws.control.add_fault("sts", kind, count=1)
        with refused(code, status):
            sts.get_caller_identity()
    aws.control.add_fault("sts", "mix", count=4)
    codes = [error_of(sts.get_caller_identity) for _ in range(4)]
    assert codes == ["InternalError", "ServiceUnavailable"] * 2


def test_skew_shows_in_the_date_header(aws: Aws) -> None:
    aws.control.add_fault("ec2", "skew", param=-600)
    answer = aws.post("DescribeVpcs")
    assert refusal(answer) == AUTH_FAILURE
    assert -605 < parsedate_to_datetime(answer[1]["Date"]).timestamp() - time.time() < -595


def test_fault_damages_the_body(aws: Aws) -> None:
    def under(kind: str, **more: Any) -> aws_daemon.Answer:
        aws.control.add_fault("ec2", kind, count=1, **more)
        return aws.post("DescribeVpcs")

    _, headers, half = under("truncate")
    whole = aws.post("DescribeVpcs")[2]
    whole = re.sub(rb"(?<=<requestId>)[^<]*", headers["x-amzn-RequestId"].encode(), whole)
    assert half == whole[: len(whole) // 2]
    assert under("wrongroot")[2].startswith(b"<Unexpected>")
    with pytest.raises(UnicodeDecodeError):
        under("badutf8")[2].decode()
    status, _, body = under("empty")
    assert (status, body) == (200, b"")
    status, headers, _ = under("html502")
    assert (status, headers["Content-Type"]) == (502, "text/html")
    assert b"<!ENTITY e11 " in under("bomb", param="entity")[2]
    assert b"<a><a><a>" in under("bomb", param="nesting")[2]
    body = under("huge", param=3)[2]
    assert 2.9e6 < len(body) < 3.2e6 and body.endswith(b"</DescribeVpcsResponse>")


def test_fault_breaks_the_connection(aws: Aws) -> None:
    # Without TLS, because Python's ssl module reports a reset as the end of the data.
    aws.control.add_fault("ec2", "reset", count=1)
    with pytest.raises(ConnectionResetError):
        aws.post("DescribeVpcs")
    aws.control.add_fault("ec2", "hang", count=1)
    impatient = aws.client(read_timeout_s=0.3)
    with pytest.raises(botocore.exceptions.ReadTimeoutError):
        impatient.describe_vpcs()
    impatient.describe_vpcs()


def test_lost_answer_of_an_executed_write(aws: Aws, ec2: Any) -> None:
    aws.control.add_fault("ec2", "lost", action="ReplaceRoute", count=1)
    with pytest.raises(botocore.exceptions.HTTPClientError):
        ec2.replace_route(**route_to(aws, "n2"))
    assert target(aws) == aws.eni("n2")
    entry = aws.control.requests()[-1]
    assert (entry["status"], entry["bytes_out"], entry["fault"]) == (0, 0, "lost")


def test_held_request_is_executed_after_its_sender_has_ended(aws: Aws, ec2: Any) -> None:
    rule = aws.control.add_fault("ec2", "held", action="ReplaceRoute")
    with pytest.raises(botocore.exceptions.ReadTimeoutError):
        aws.client(read_timeout_s=0.3).replace_route(**route_to(aws, "n2"))
    assert [found["hits"] for found in aws.control.faults()] == [1]
    assert target(aws) == aws.eni("n1")
    aws.control.clear_faults(rule["id"])
    until(lambda: target(aws) == aws.eni("n2"), 5, "the write")


def test_slow_and_latency(aws: Aws, ec2: Any) -> None:
    aws.control.add_fault("ec2", "slow", count=1, param=300)
    start = time.monotonic()
    ec2.describe_vpcs()
    assert time.monotonic() - start >= 0.3
    aws.control.settings(latency_ms=200)
    start = time.monotonic()
    ec2.describe_vpcs()
    assert time.monotonic() - start >= 0.2


def test_stale_reads_by_rule(aws: Aws, ec2: Any) -> None:
    aws.control.add_fault("ec2", "stale", action="DescribeRouteTables", param=30)
    ec2.replace_route(**route_to(aws, "n2"))
    assert seen_target(aws, ec2) == aws.eni("n1")
    aws.control.clear_faults()
    assert seen_target(aws, ec2) == aws.eni("n2")


def test_bad_certificate_of_one_service(aws: Aws) -> None:
    credentials = aws.credentials()
    aws.control.add_fault("ec2", "badcert", count=1)
    aws.client("sts", credentials=credentials).get_caller_identity()
    with pytest.raises(botocore.exceptions.SSLError):
        aws.client(credentials=credentials).describe_vpcs()
    aws.client(credentials=credentials).describe_vpcs()
    assert "Traceback" not in (aws.state_dir / "daemon.log").read_text()
    assert any("TLS" in (entry["code"] or "") for entry in aws.control.requests())


def test_rule_selects_by_parameter_region_and_node(aws: Aws, ec2: Any) -> None:
    aws.control.add_fault("ec2", "denied", match={"RouteTableId": aws.table("private-c")})
    ec2.replace_route(**route_to(aws, "n1"))
    with refused("UnauthorizedOperation"):
        ec2.replace_route(**route_to(aws, "n1", "private-c"))
    aws.control.clear_faults()
    aws.control.add_fault("*", "e500", region=OTHER_REGION)
    ec2.describe_vpcs()
    with refused("InternalError"):
        aws.client(region=OTHER_REGION).describe_vpcs()
    aws.control.clear_faults()
    aws.control.add_fault("ec2", "e503", node="n2")
    with aws_daemon.sending_from("127.10.2.10"):
        aws.client().describe_vpcs()
    with aws_daemon.sending_from("127.10.4.10"), refused("Unavailable", 503):
        aws.client().describe_vpcs()
    assert [entry["node"] for entry in aws.control.requests()[-2:]] == ["n1", "n2"]


def test_rules_are_listed_counted_and_removed(aws: Aws, ec2: Any) -> None:
    first = aws.control.add_fault("ec2", "e500", count=2)
    second = aws.control.add_fault("sts", "e500")
    with refused("InternalError"):
        ec2.describe_vpcs()
    hits = [(rule["id"], rule["hits"]) for rule in aws.control.faults()]
    assert hits == [(first["id"], 1), (second["id"], 0)]
    aws.control.clear_faults(first["id"])
    assert [rule["id"] for rule in aws.control.faults()] == [second["id"]]
    ec2.describe_vpcs()


@pytest.mark.parametrize(
    ("rule", "text"),
    [
        ({"service": "s3", "kind": "e500"}, "service: 's3' is invalid; allowed: ec2"),
        ({"service": "ec2", "kind": "explode"}, "kind: 'explode' is invalid; allowed: bad"),
        ({"service": "ec2", "kind": "e500", "nodes": "n1"}, "field: 'nodes'"),
        ({"service": "ec2", "kind": "e500", "node": "n9"}, "node: 'n9' .* allowed: n1, n2"),
        ({"service": "ec2", "kind": "e500", "region": "mars"}, "region: 'mars'"),
        ({"service": "ec2", "kind": "e500", "count": 0}, "count: 0 .* from 1"),
        ({"service": "ec2", "kind": "e500", "param": 3}, "param: 3 .* null for e500"),
        ({"service": "ec2", "kind": "slow", "param": "x"}, "param: 'x' .* milliseconds"),
        ({"service": "ec2", "kind": "badcert", "action": "X"}, "action: 'X' .* null for badcert"),
        ({"service": "ec2", "kind": "refuse"}, "kind: 'refuse' .* no namespaces"),
        ({"service": "imds", "kind": "throttle"}, "kind: 'throttle'"),
    ],
)
def test_invalid_rules_name_field_value_and_choices(aws: Aws, rule: dict, text: str) -> None:
    with pytest.raises(ControlError, match=text):
        aws.control._call("POST", "/faults", rule)
    assert aws.control.faults() == []


def test_bad_control_requests(aws: Aws) -> None:
    cases = [
        (lambda: aws.control.settings(read_delay_s=-1), "read_delay_s: -1 .* from 0"),
        (lambda: aws.control.settings(quotas="on"), "quotas: 'on' .* true, false"),
        (lambda: aws.control.settings(colour=1), "field: 'colour'"),
        (lambda: aws.control.settings(start_fails="x"), "start_fails: 'x' .* Client.Int.*, null"),
        (lambda: aws.control.rotate("n9"), "node: 'n9'"),
        (lambda: aws.control.rotate(["n1"]), r"node: \['n1'\]"),
        (lambda: aws.control.rotate("stranger"), "node: 'stranger' .* a node with a role"),
        (lambda: aws.control.open_imds("n1", "/no/such"), "netns: '/no/such'"),
        (lambda: aws.control.aws("mars", "ec2", "DescribeVpcs"), "region: 'mars'"),
        (lambda: aws.control.aws(REGION, "ec2", "Nonsense"), "operation: 'Nonsense'"),
        (lambda: aws.control.aws(REGION, "ec2", "DescribeVpcs", X=1), "Unknown parameter"),
        (lambda: aws.control._call("POST", "/faults", [1]), "body: "),
        (lambda: aws.control._call("GET", "/nonsense"), "request: '/nonsense'"),
    ]
    for call, text in cases:
        with pytest.raises(ControlError, match=text):
            call()


# Instance metadata.


INSTANCE_ID = "meta-data/instance-id"


def test_imds_needs_a_token(aws: Aws) -> None:
    assert aws.imds(INSTANCE_ID, None)[0] == aws.imds(INSTANCE_ID, "nonsense")[0] == 401
    token = aws.imds_token(ttl="1")
    status, _, body = aws.imds(INSTANCE_ID, token)
    assert (status, body.decode()) == (200, aws.instance("n1"))
    until(lambda: aws.imds(INSTANCE_ID, token)[0] == 401, 5, "the token to expire")
    assert aws.imds(INSTANCE_ID, aws.imds_token("n1"), "n2")[0] == 401
    for ttl in ("0", "21601", "x", ""):
        assert aws.ask_for_token(ttl=ttl)[0] == 400
    assert aws.ask_for_token(**{"X-Forwarded-For": "1.2.3.4"})[0] == 403
    assert aws.imds("meta-data/nonsense", aws.imds_token())[0] == 404


def test_imds_tree(aws: Aws) -> None:
    mac = aws.metadata("meta-data/mac", "n2")
    macs = "meta-data/network/interfaces/macs/"
    listed = aws.metadata(macs, "n2").split("\n")
    assert len(listed) == 2 and f"{mac}/" in listed
    assert aws.metadata(f"{macs}{mac}/interface-id", "n2") == aws.eni("n2")
    assert aws.metadata(f"{macs}{mac}/device-number", "n2") == "0"
    assert aws.metadata(f"{macs}{mac}/vpc-id", "n2") == aws.vpc()
    assert aws.metadata(f"{macs}{mac}/vpc-ipv4-cidr-blocks", "n2") == "127.10.0.0/16"
    assert aws.metadata(f"{macs}{mac}/subnet-ipv4-cidr-block", "n2") == "127.10.4.0/24"
    assert aws.metadata("meta-data/placement/region") == REGION
    assert aws.metadata("meta-data/placement/availability-zone", "n2") == "ap-northeast-1c"
    assert aws.metadata("meta-data/iam/security-credentials/") == ROLE
    assert "InstanceProfileArn" in json.loads(aws.metadata("meta-data/iam/info"))
    document = json.loads(aws.metadata("dynamic/instance-identity/document"))
    assert (document["region"], document["instanceId"]) == (REGION, aws.instance("n1"))
    own = aws.metadata("meta-data/mac")
    assert aws.metadata(f"{macs}{own}/ipv6s") == "2001:db8:100:2::10"
    assert aws.metadata(f"{macs}{own}/vpc-ipv6-cidr-blocks") == "2001:db8:100::/56"


def test_imds_follows_aws(aws: Aws) -> None:
    base = f"meta-data/network/interfaces/macs/{aws.metadata('meta-data/mac')}"
    eni = {"NetworkInterfaceId": aws.eni("n1")}
    aws.call("AssignPrivateIpAddresses", **eni, PrivateIpAddresses=["127.10.2.50"])
    assert aws.metadata(f"{base}/local-ipv4s") == "127.10.2.10\n127.10.2.50"
    aws.call("UnassignPrivateIpAddresses", **eni, PrivateIpAddresses=["127.10.2.50"])
    address = aws.call("AllocateAddress", Domain="vpc")
    association = aws.call("AssociateAddress", **eni, AllocationId=address["AllocationId"])
    public = address["PublicIp"]
    assert aws.metadata("meta-data/public-ipv4") == public
    assert aws.metadata(f"{base}/ipv4-associations/") == public
    assert aws.metadata(f"{base}/ipv4-associations/{public}") == "127.10.2.10"
    aws.call("DisassociateAddress", AssociationId=association["AssociationId"])
    assert "public-ipv4" not in aws.metadata("meta-data/").split("\n")


def test_imds_faults(aws: Aws) -> None:
    def get() -> int:
        return aws.imds(INSTANCE_ID, token)[0]

    token = aws.imds_token()
    for kind, status in (("e503", 503), ("e401", 401), ("e403", 403)):
        aws.control.add_fault("imds", kind, node="n1", count=1)
        assert (get(), get()) == (status, 200)
    aws.control.add_fault("imds", "e401", count=1)
    assert aws.imds_token() and get() == 401
    aws.control.add_fault("imds", "norole", node="n1")
    assert get() == 200
    assert aws.imds("meta-data/iam/security-credentials/", token)[0] == 404
    aws.control.clear_faults()
    aws.control.add_fault("imds", "hang", count=1)
    with pytest.raises(TimeoutError):
        aws.imds("meta-data/", None, timeout_s=0.3)
    aws.control.add_fault("imds", "refuse", node="n1")
    with pytest.raises(ConnectionRefusedError):
        get()
    assert aws.imds_token("n2")
    aws.control.clear_faults()
    assert get() == 200
    faults = [entry["fault"] for entry in aws.control.requests()]
    assert {"e503", "e401", "e403", "norole", "hang"} <= set(faults)


# The request log.


def test_request_has_ended_when_its_answer_is_there(aws: Aws) -> None:
    """Otherwise a client's next request would seem to overlap with this one."""
    client = aws.client()
    aws.control.clear_requests()
    answered = []
    for _ in range(30):
        client.describe_vpcs()
        answered.append(time.monotonic())
    ended = [entry["ended"] for entry in aws.control.requests()]
    assert all(map(operator.le, ended, answered, strict=True))


def test_requests_have_their_parameters_without_secrets(aws: Aws, ec2: Any) -> None:
    described(ec2, aws.instance("n2"))
    token = aws.control.web_identity("someone", "sts")
    asked = {"RoleArn": f"{ROLES}/none", "RoleSessionName": "logged", "WebIdentityToken": token}
    aws.post("AssumeRoleWithWebIdentity", asked, service="sts")
    aws.imds_token()
    assert [entry["parameters"] for entry in aws.control.requests()] == [
        {"InstanceId.1": aws.instance("n2")},
        asked | {"WebIdentityToken": "(hidden)"},
        {},
    ]


def test_requests_and_round_trips_are_counted(aws: Aws) -> None:
    client = aws.client()
    client.describe_vpcs()
    aws.control.clear_requests()
    # Long enough that all eight threads have sent their requests before the first answer.
    aws.control.settings(latency_ms=1000, quotas=False)
    with aws_daemon.sending_from("127.10.2.10"), ThreadPoolExecutor(8) as pool:
        client.describe_route_tables()
        routes = [route_to(aws, "n1", table) for table in ("private-a", "private-c")] * 4
        list(pool.map(lambda route: client.replace_route(**route), routes))
        client.describe_route_tables()
    entries = aws.control.requests()
    assert len(entries) == 10
    assert rounds(entries) == 3
    first = entries[0]
    assert (first["service"], first["region"]) == ("ec2", REGION)
    assert (first["action"], first["status"]) == ("DescribeRouteTables", 200)
    assert first["bytes_in"] > 200 and first["bytes_out"] > 500
    assert any(entry["tls_new"] for entry in entries[1:])
    assert not entries[-1]["tls_new"]


def test_requests_are_compared_with_quotas() -> None:
    """The quota includes tokens gained meanwhile, and each region has its own bucket."""

    def sent(number: int, t: float, action: str, region: str = "one") -> list[dict[str, Any]]:
        quota = group_of("ec2", action, {"Filter.1.Name": "vpc-id"})
        entry = {"t": t, "service": "ec2", "region": region, "action": action, "quota": quota}
        return [entry] * number

    reads = sent(60, 100, "DescribeAddresses") + sent(80, 101, "SearchTransitGatewayRoutes")
    entries = reads + sent(7, 100.5, "DescribeAddresses", "two") + sent(1, 100, "ReplaceRoute")
    one, route, two = uses(entries, seconds=14)
    assert (one.region, one.group, one.requests) == ("one", "describe", 140)
    assert one.actions == {"DescribeAddresses": 60, "SearchTransitGatewayRoutes": 80}
    assert (one.per_s, one.most, one.least) == (10, 80, 100 - 60 + 20 - 80)
    assert (route.region, route.group, route.least) == ("one", "route", 49)
    assert (two.region, two.most, two.least) == ("two", 7, 93)
    with pytest.raises(KeyError):
        uses([{"t": 0, "service": "sqs", "region": "one", "quota": "change"}], seconds=1)


def test_rounds_counts_the_longest_chain() -> None:
    def entries(*spans: tuple[float, float]) -> list[dict[str, float]]:
        return [{"started": start, "ended": end} for start, end in spans]

    assert rounds([]) == 0
    assert rounds(entries((0, 1), (0.5, 1.5))) == 1
    assert rounds(entries((0, 1), (1, 2), (1.2, 1.8), (3, 4))) == 3


def test_state_has_what_the_data_plane_needs(aws: Aws) -> None:
    region = aws.control.state()["regions"][REGION]
    enis = {eni["id"]: eni for eni in region["enis"]}
    own = enis[aws.eni("n1")]
    assert (own["node"], own["ips"], own["instance_state"]) == ("n1", ["127.10.2.10"], "running")
    assert own["source_dest_check"] is False
    assert enis[aws.eni("client")]["source_dest_check"] is True
    second = enis[aws.eni("n2", 1)]
    assert (second["device_index"], second["node"]) == (1, "n2")
    table = next(item for item in region["route_tables"] if item["name"] == "private-a")
    route = {"target": aws.eni("n1"), "state": "active", "origin": "CreateRoute"}
    assert {"destination": VIP, **route} in table["routes"]


def test_endpoints_are_botocores(aws: Aws) -> None:
    names = aws.topology["endpoints"]
    for service in ("ec2", "sts", "elbv2", "route53", "iam"):
        client = aws.client(service)
        assert urlsplit(client.meta.endpoint_url).hostname in names
    assert {f"ec2.{REGION}.api.aws", f"ec2-fips.{REGION}.amazonaws.com"} <= set(names)
    assert names["route53.amazonaws.com"] == names["route53.global.api.aws"]
    pairs = {(item["service"], item["region"]) for item in aws.topology["services"]}
    assert len(set(names.values())) == len(pairs)


def python(*arguments: str) -> subprocess.CompletedProcess[str]:
    options = {"capture_output": True, "text": True, "env": aws_daemon.ENVIRONMENT, "timeout": 30}
    return subprocess.run([sys.executable, *arguments], **options, check=False)


def test_daemon_cannot_connect_to_other_hosts() -> None:
    code = """
import socket, sys
from lab.aws.__main__ import _forbid_outgoing
sys.addaudithook(_forbid_outgoing)
socket.create_connection(("127.0.0.1", 9), timeout=1)
"""
    assert "PermissionError: the lab's AWS does not connect to" in python("-c", code).stderr


@pytest.mark.parametrize(
    ("kind", "machine", "text"),
    [
        ("nodes", _node("no", "127.10.2.11"), "x: subnet 'no' does not exist; allowed: a, c"),
        ("clients", {"region": REGION, "vpc": "main", "subnet": "a"}, "machine 'x' has no 'ip'"),
    ],
)
def test_bad_lab_is_refused(tmp_path: Path, kind: str, machine: dict[str, Any], text: str) -> None:
    (tmp_path / "lab.json").write_text(json.dumps(LAB | {kind: LAB[kind] | {"x": machine}}))
    done = python("-m", "lab.aws", str(tmp_path), "--listen", "127.0.0.1")
    assert done.returncode == 1
    assert text in done.stderr
    assert "Traceback" not in done.stderr
    assert not (tmp_path / "topology.json").exists()


def test_running_instance_has_no_state_reason(aws: Aws) -> None:
    status, headers, body = aws.post("DescribeInstances", {"InstanceId.1": aws.instance("n1")})
    assert (status, headers["Content-Type"]) == (200, "text/xml;charset=UTF-8")
    assert b"<name>running</name>" in body
    assert b"stateReason" not in body
