# SPDX-License-Identifier: GPL-2.0-or-later
"""EC2 with Xen types, hibernation, Spot requests, large accounts and shared VPCs, without machines."""

from collections.abc import Iterator
from typing import Any

import pytest
from botocore.credentials import Credentials
from harness import aws_daemon
from harness.aws_daemon import ROLE, Aws, allow, refused, where

LAB = {
    "name": "pytest",
    "api_net": "198.18.0.0/24",
    "regions": {aws_daemon.REGION: {"vpcs": {"main": aws_daemon.vpc("10.0")}}},
    "nodes": {
        "n1": aws_daemon.machine("a", "10.0.2.10", role=ROLE),
        "n2": aws_daemon.machine("c", "10.0.4.10", role=ROLE),
    },
    "clients": {},
}


@pytest.fixture(scope="module")
def daemon(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Aws]:
    with aws_daemon.running(tmp_path_factory.mktemp("aws"), LAB) as aws:
        # These tests start instances more often than EC2's quota allows.
        aws.control.settings(quotas=False)
        yield aws


@pytest.fixture
def aws(daemon: Aws) -> Iterator[Aws]:
    daemon.control.set_policy(ROLE, [allow("ec2:*")])
    yield daemon
    daemon.control.clear_faults()
    daemon.control.settings(spot_request_s=0, other_instances=0)
    daemon.control.make_instance("n2", "on-demand")
    daemon.call("StartInstances", InstanceIds=[daemon.instance("n2")])


@pytest.fixture
def ec2(aws: Aws) -> Any:
    return aws.client()


@pytest.fixture
def n2(aws: Aws) -> dict[str, list[str]]:
    return {"InstanceIds": [aws.instance("n2")]}


def described(ec2: Any, which: dict[str, list[str]]) -> dict[str, Any]:
    return ec2.describe_instances(**which)["Reservations"][0]["Instances"][0]


def test_xen_type_refuses_to_skip_the_shutdown(aws: Aws, ec2: Any, n2: dict) -> None:
    aws.control.make_instance("n2", "xen")
    with refused("DryRunOperation"):
        ec2.stop_instances(**n2, SkipOsShutdown=True, DryRun=True)
    with refused("OperationNotPermitted", 400, "not supported on Xen instance types"):
        ec2.stop_instances(**n2, SkipOsShutdown=True)
    assert described(ec2, n2)["State"]["Name"] == "running"
    ec2.stop_instances(**n2, Force=True, SkipOsShutdown=False)
    assert described(ec2, n2)["State"]["Name"] == "stopped"


def test_hibernation_is_configured_asked_for_and_reported(aws: Aws, ec2: Any, n2: dict) -> None:
    with refused("UnsupportedHibernationConfiguration"):
        ec2.stop_instances(**n2, Hibernate=True)
    aws.control.make_instance("n2", "hibernation")
    assert described(ec2, n2)["HibernationOptions"] == {"Configured": True}
    for first, reason in ((True, "Hibernate"), (False, "Shutdown")):
        ec2.stop_instances(**n2, Hibernate=first)
        ec2.stop_instances(**n2, Hibernate=not first)
        assert described(ec2, n2)["StateReason"]["Code"] == f"Client.UserInitiated{reason}"
        ec2.start_instances(**n2)
        assert "StateReason" not in described(ec2, n2)


def test_spot_instance_cannot_start_right_after_its_stop(aws: Aws, ec2: Any, n2: dict) -> None:
    aws.control.settings(spot_request_s=3600)
    ec2.stop_instances(**n2)
    ec2.start_instances(**n2)
    aws.control.make_instance("n2", "spot-persistent")
    ec2.stop_instances(**n2)
    with refused("IncorrectSpotRequestState", 400):
        ec2.start_instances(**n2)
    aws.control.settings(spot_request_s=0.001)
    ec2.start_instances(**n2)


def test_answer_of_a_stop_is_true_while_reads_are_stale(aws: Aws, ec2: Any, n2: dict) -> None:
    def states(changes: list[dict[str, Any]]) -> list[str]:
        return [changes[0][key]["Name"] for key in ("PreviousState", "CurrentState")]

    ec2.stop_instances(**n2)
    assert states(ec2.stop_instances(**n2)["StoppingInstances"]) == ["stopped", "stopped"]
    aws.control.add_fault("ec2", "stale", param=600)
    assert states(ec2.start_instances(**n2)["StartingInstances"]) == ["stopped", "pending"]
    assert states(ec2.start_instances(**n2)["StartingInstances"]) == ["running", "running"]
    assert described(ec2, n2)["State"]["Name"] == "stopped"
    assert states(ec2.stop_instances(**n2)["StoppingInstances"]) == ["running", "stopping"]


def test_pages_are_cut_before_they_are_filtered(aws: Aws, ec2: Any, n2: dict) -> None:
    def sizes(**asked: Any) -> list[int]:
        pages = ec2.get_paginator("describe_instances").paginate(**asked)
        return [len(page["Reservations"]) for page in pages]

    by_address = [where("private-ip-address", "10.0.4.10")]
    assert sizes(Filters=by_address, MaxResults=1000) == [1]
    aws.control.settings(other_instances=3000)
    assert sizes(Filters=by_address, MaxResults=1000) == [0, 0, 0, 1]
    assert sizes(Filters=by_address) == [1]
    assert sizes(Filters=[where("instance-id", aws.instance("n2"))], MaxResults=5) == [1]
    assert sizes(**n2) == [1]
    with refused("InvalidParameterCombination"):
        ec2.describe_instances(**n2, MaxResults=5)


def test_table_of_a_shared_vpc_has_its_owner_in_its_arn(aws: Aws) -> None:
    owner = "210987654321"
    (table,) = aws.call("DescribeRouteTables")["RouteTables"]
    route = {"RouteTableId": table["RouteTableId"], "DestinationCidrBlock": aws_daemon.VIP}
    aws.control.give(aws.vpc(), owner)
    for account, code in (
        (aws_daemon.ACCOUNT, "UnauthorizedOperation"),
        (owner, "DryRunOperation"),
    ):
        policy = allow("ec2:DeleteRoute", resource=f"arn:aws:ec2:*:{account}:route-table/*")
        role = aws.control.role_of(owner, "routes", [policy])
        aws.control.set_policy(ROLE, [allow("sts:AssumeRole")])
        keys = aws.client("sts").assume_role(RoleArn=role, RoleSessionName="test")["Credentials"]
        theirs = Credentials(keys["AccessKeyId"], keys["SecretAccessKey"], keys["SessionToken"])
        with refused(code):
            aws.client(credentials=theirs).delete_route(**route, DryRun=True)
    aws.control.give(aws.vpc(), None)
