# SPDX-License-Identifier: GPL-2.0-or-later
"""No node asks a service through its Elastic IP or load balancer, so the checks must read AWS."""

import pytest
from harness import setup, status
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from lab.state import REPOSITORY
from lab.topology import PUBLIC_IP, REGION, SCENARIOS

pytestmark = pytest.mark.long


def service(port):
    start = f"--start=python3 {REPOSITORY}/cts/lab/service.py {port} &"
    return [
        "--service=scripts",
        start,
        "--stop=true",
        f"--check-port={port}",
        "--clients=0.0.0.0/0",
    ]


@pytest.fixture(scope="module")
def operator(agents):
    scenario, balanced = SCENARIOS["complete"](2), SCENARIOS["nlb"](2)
    scenario |= {key: balanced[key] for key in ("target_groups", "load_balancers")}
    with setup.formed(lab_name("public_ways"), scenario, setup.draw(), agents=agents) as lab:
        operator = setup.Operator(lab)
        ways = [f"--elastic-ip={PUBLIC_IP}", "--probe-port=3999", f"--target-group={group(lab)}"]
        operator.protect("web", *service(5432), *ways)
        yield operator


def group(lab):
    return lab.control.topology()["target_groups"]["db"]["arn"]


def failover(operator):
    return status.ask(operator.lab, operator.nodes[0], "check").services["web"]["failover"]


@pytest.fixture
def standby(operator):
    assert failover(operator) == "yes"
    (node,) = set(operator.nodes) - {operator.active("web-probe")}
    return node


def test_standby_that_is_no_target(operator, standby):
    lab = operator.lab

    def call(action, **parameters):
        return lab.control.aws(
            REGION, "elasticloadbalancing", action, TargetGroupArn=group(lab), **parameters
        )

    node = lab.topology.nodes[standby]
    listed = [each["Target"] for each in call("DescribeTargetHealth")["TargetHealthDescriptions"]]
    targets = [each for each in listed if each["Id"] in (node.instance, node.enis[0].ip)]
    call("DeregisterTargets", Targets=targets)
    try:
        assert failover(operator) == "no"
    finally:
        call("RegisterTargets", Targets=targets)


def test_standby_in_a_private_subnet(operator, standby):
    cloud, table = Ec2(operator.lab), ("private-a", "private-c")[operator.nodes.index(standby)]
    route = {"RouteTableId": cloud.table(table), "DestinationCidrBlock": "0.0.0.0/0"}
    gateway = cloud.targets("0.0.0.0/0")[table]
    cloud.call("DeleteRoute", **route)
    try:
        assert failover(operator) == "no"
    finally:
        cloud.call("CreateRoute", **route, GatewayId=gateway)


def test_second_elastic_ip(operator, standby):
    second = ["--name=shop", *service(8081), "--elastic-ip=52.9.0.99"]
    assert "only one Elastic IP" in operator.attempt(standby, "ocf-aws", "setup", *second).stdout
    by_hand = "pcs resource create second ocf:aws:elastic-ip public_ip=52.9.0.99"
    operator.run(standby, *by_hand.split(), "meta", "is-managed=false")
    now = status.wait_for(operator.lab, standby, "elastic-ips-collide")
    assert now.services["web"]["failover"] == "no"
