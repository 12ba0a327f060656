# SPDX-License-Identifier: GPL-2.0-or-later
"""The stack of the shipped template in the simulated AWS, without machines."""

import base64
import json
import re
import subprocess
from contextlib import contextmanager

import pytest
from botocore.awsrequest import AWSRequest
from harness import aws_daemon, stack
from harness.aws_daemon import REGION, VIP, error_of, refusal
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import describe


@contextmanager
def created(directory, **parameters):
    with aws_daemon.running(directory, describe("stack", stack.scenario(**parameters), 2)) as aws:
        yield aws


@pytest.fixture(scope="module")
def aws(tmp_path_factory):
    """A stack in a VPC of its own, which still waits for its signals."""
    with created(tmp_path_factory.mktemp("stack")) as running:
        yield running


def id_of(aws, resource):
    return aws.control.stack()["resources"][resource]


def user_data(aws, resource):
    asked = {"InstanceId": id_of(aws, resource), "Attribute": "userData"}
    answer = aws.call("DescribeInstanceAttribute", **asked)
    return base64.b64decode(answer["UserData"]["Value"]).decode()


def signal(aws, name, status="SUCCESS", **headers):
    body = json.dumps({"Status": status, "UniqueId": name, "Reason": f"of {name}", "Data": ""})
    url = id_of(aws, "SetupHandle")
    return aws.send(AWSRequest("PUT", url, {"Host": url.split("/")[2], **headers}, body))


def test_instances_require_imdsv2_and_have_encrypted_volumes(aws):
    options = [instance["MetadataOptions"] for instance in stack.instances(aws.control)]
    assert [(o["HttpTokens"], o["HttpPutResponseHopLimit"]) for o in options] == [
        ("required", 1)
    ] * 3
    assert [volume["Encrypted"] for volume in aws.call("DescribeVolumes")["Volumes"]] == [True] * 3


def test_nodes_are_in_two_zones_and_reach_the_internet(aws):
    region = aws.control.state()["regions"][REGION]
    assert len({subnet["az"] for subnet in region["subnets"]}) == 2
    assert {address["eni"] for address in region["addresses"]} == {
        aws.eni(name) for name in ("n1", "n2", "client")
    }
    for subnet in region["subnets"]:
        (table,) = [table for table in region["route_tables"] if subnet["id"] in table["subnets"]]
        assert aws.routes(table["id"])["0.0.0.0/0"]["GatewayId"] == id_of(aws, "Gateway")


@pytest.mark.parametrize("resource", ["Node1", "Client"])
def test_user_data_are_a_clean_script_without_the_password(aws, resource):
    script = user_data(aws, resource)
    secret = aws.call("secretsmanager:GetSecretValue", SecretId=id_of(aws, "Password"))
    assert re.fullmatch(r"[A-Za-z0-9]{32}", secret["SecretString"])
    assert secret["SecretString"] not in script
    subprocess.run(["shellcheck", "-"], input=script, text=True, check=True)


def test_role_is_limited_to_the_resources_of_the_stack(aws):
    ec2, denied = aws.client(), "UnauthorizedOperation"
    for resource, code in (("Node2", "DryRunOperation"), ("Client", denied)):
        for call in (ec2.stop_instances, ec2.start_instances):
            assert error_of(call, InstanceIds=[id_of(aws, resource)], DryRun=True) == code
    asked = {"InstanceId": id_of(aws, "Client"), "Attribute": "userData"}
    assert error_of(ec2.describe_instance_attribute, **asked) == denied

    route = {"DestinationCidrBlock": VIP, "NetworkInterfaceId": aws.eni("n2"), "DryRun": True}
    codes = {
        table["id"]: error_of(ec2.replace_route, RouteTableId=table["id"], **route)
        for table in aws.control.state()["regions"][REGION]["route_tables"]
    }
    own = [codes.pop(id_of(aws, f"RouteTable{number}")) for number in (1, 2)]
    assert (own, list(codes.values())) == (["DryRunOperation"] * 2, [denied])

    manager = aws.client("secretsmanager")
    other = aws.call("secretsmanager:CreateSecret", Name="other", SecretString="x")["ARN"]
    assert error_of(manager.get_secret_value, SecretId=id_of(aws, "Password")) is None
    assert error_of(manager.get_secret_value, SecretId=other) == "AccessDenied"


def test_stack_is_complete_after_a_signal_of_each_machine(aws):
    with_type = signal(aws, "client", **{"Content-Type": "application/json"})
    assert refusal(with_type) == (403, "SignatureDoesNotMatch")
    for name in ("n1", "n1", "n2", "client"):
        assert aws.control.stack()["status"] == "CREATE_IN_PROGRESS"
        assert signal(aws, name)[0] == 200
    assert aws.control.stack()["status"] == "CREATE_COMPLETE"


def test_failed_stack_is_deleted_without_remains(tmp_path):
    with created(tmp_path) as aws:
        assert len(stack.inventory(aws.control)) == 14
        signal(aws, "n2", "FAILURE")
        failed = aws.control.stack()
        assert (failed["status"], failed["outputs"]) == ("CREATE_FAILED", {})
        assert failed["reason"].endswith("of n2")
        aws.control.delete_stack()
        assert stack.inventory(aws.control) == {}


def test_existing_vpc_is_left_as_it_was(tmp_path):
    with created(tmp_path, **stack.EXISTING_VPC) as aws:
        tables = [aws.table("private-a"), aws.table("private-c")]
        assert [aws.routes(table)[VIP]["NetworkInterfaceId"] for table in tables] == [
            aws.eni("n1")
        ] * 2
        assert [node["subnet"] for node in aws.topology["nodes"].values()] == [
            "private-a",
            "private-c",
        ]
        before = stack.inventory(aws.control)
        assert "Addresses" not in before
        route = {"DestinationCidrBlock": VIP, "NetworkInterfaceId": aws.eni("n2")}
        for table in tables:
            aws.client().replace_route(RouteTableId=table, **route)
        aws.control.delete_stack()
        kept = ("Vpcs", "Subnets", "RouteTables")
        assert stack.inventory(aws.control) == {kind: before[kind] for kind in kept}
        assert [list(aws.routes(table)) for table in tables] == [["10.0.0.0/16"]] * 2


@pytest.mark.long
def test_stack_fails_without_signals(tmp_path):
    with created(tmp_path, SetupTimeout="30") as aws:
        signal(aws, "n1")
        reason = until(lambda: aws.control.stack()["reason"], 60, "the timeout", interval_s=1)
        assert reason == "Setup: timed out with 1 of 3 signals"


@pytest.mark.parametrize(
    ("options", "message"),
    [({"nodes": 3}, "has 2 nodes"), ({"with_cluster": False}, "--no-cluster is not possible")],
)
def test_options_that_contradict_the_template_are_refused(options, message):
    with pytest.raises(LabError, match=message):
        Lab.up("refused", scenario="cloudformation", **options)
