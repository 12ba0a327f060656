# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults of routes and forwarding that cut clients off although each start succeeds."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.clusters import logged_lab, on_standby, started_on
from harness.ec2 import ROUTE, Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, DENIED, OK
from harness.service_watch import PATIENT_S
from harness.transit_gateways import attached
from lab.handle import Lab
from lab.state import until
from lab.topology import REGION, VIP

LAB_NAME = lab_name("route_findings")
AGENT = "route-table-vip"
PRIVATE = ("private-a", "private-c")
NETWORK = "192.168.50.0/24"


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """Two nodes in a VPC whose table `public` has no route to the address."""
    with logged_lab(LAB_NAME, scenario="public", agents=agents) as lab:
        # The audit learns from these resources which destinations the agents may change.
        for name, parameter in (("vip", f"ip={VIP}"), ("idle", f"cidr_routes={NETWORK}")):
            create = f"pcs resource create {name} ocf:aws:{AGENT} {parameter} --disabled"
            more = "op monitor interval=2s timeout=30s meta resource-stickiness=100"
            lab.exec("n1", *create.split(), *more.split())
        yield lab


@pytest.fixture
def cloud(lab: Lab) -> Ec2:
    cloud = Ec2(lab)
    cloud.remove_faults()
    for table in PRIVATE:
        cloud.set_route(table, cloud.eni("n1"))
    if "public" in cloud.targets():
        cloud.change_route("Delete", "public")
    for node in lab.topology.nodes:
        cloud.set_check(cloud.eni(node), False)
    return cloud


def runner(cloud: Ec2, **parameters: str) -> Runner:
    made = Runner(cloud.lab, AGENT, **parameters)
    made.clean()
    return made


def test_gateway_that_does_not_forward(lab: Lab, cloud: Ec2) -> None:
    gateway = runner(cloud, cidr_routes=NETWORK)
    cloud.set_route("private-a", cloud.eni("n1"), NETWORK)
    lab.exec("n2", "sysctl", "-qw", "net.ipv4.ip_forward=0")
    checked = gateway("n2", "validate-all", depth=10)
    assert checked.code == OK
    assert "sysctl -w net.ipv4.ip_forward=1 | tee -a /etc/sysctl.d/" in checked.stderr
    assert gateway.start("n2").code == OK
    seen = gateway.monitor("n2")
    assert (seen.code, "IP forwarding is off" in seen.reason) == (DEGRADED, True)
    lab.exec("n2", *seen.reason.partition("run ")[2].split())
    assert gateway.monitor("n2").code == OK
    assert "does not forward" not in gateway("n2", "validate-all", depth=10).stderr
    assert gateway.stop("n2").code == OK


def test_table_that_the_role_may_not_change(lab: Lab, cloud: Ec2) -> None:
    table = cloud.table("private-c")
    lab.fault("ec2", "denied", action="ReplaceRoute", match={"RouteTableId": table})
    checked = runner(cloud, ip=VIP)("n2", "validate-all", depth=10)
    assert checked.code == DENIED
    assert checked.stderr.count("arn:") == 1
    assert f"add arn:*:ec2:{REGION}:*:route-table/{table} to the Resource" in checked.stderr


def test_subnet_of_an_attachment_without_the_route(lab: Lab, cloud: Ec2) -> None:
    vip = runner(cloud, ip=VIP)
    command = (
        f"aws ec2 create-route --region {REGION} --route-table-id {cloud.table('public')} "
        f"--destination-cidr-block {ROUTE} --network-interface-id {cloud.eni('n1')}\n"
    )

    def told(agent: Runner = vip) -> str:
        return agent("n2", "validate-all", depth=10).stderr

    with attached(cloud):
        assert told().count(command) == 1
        assert command in told(Runner(lab, "transit-gateway-vip", ip=VIP))
        lookup = {"action": "DescribeNetworkInterfaces", "match": {"Filter.2.Name": "description"}}
        lab.fault("ec2", "denied", **lookup)
        assert "attachment" not in told()
        lab.clear_faults()
        lab.fault("ec2", "throttle", **lookup)
        assert "Transit Gateway attachments not checked" in told()
        lab.clear_faults()
        cloud.set_route("public", cloud.eni("n1"))
        assert "attachment" not in told()


def test_lost_route_stays_visible_when_the_service_moves(lab: Lab, cloud: Ec2) -> None:
    def is_reported_by(node: str) -> bool:
        asked = "OCF_CHECK_LEVEL=10 crm_resource --validate --resource vip"
        done = lab.exec(node, "env", *asked.split(), check=False)
        return "has lost its route" in done.stdout + done.stderr

    def is_shared() -> bool:
        return (
            "aws-lost-routes" in lab.exec("n1", "cibadmin", "--query", "--scope=resources").stdout
        )

    runner(cloud, ip=VIP)
    cloud.set_route("public", cloud.eni("n1"))
    lab.exec("n1", "pcs", "resource", "enable", "vip")
    first = until(lambda: started_on(lab, "vip"), PATIENT_S, "the start")
    (second,) = set(lab.topology.nodes) - {first}
    cloud.change_route("Delete", "public")
    until(is_shared, PATIENT_S, "the monitor to find the loss")
    with on_standby(lab, first):
        until(lambda: started_on(lab, "vip") == second, PATIENT_S, "the move")
    until(lambda: is_reported_by(second), PATIENT_S, "the next node to report the loss")
    assert not is_reported_by(first)
    lab.exec(second, "crm_resource", "--resource", "vip", "--force-start")
    assert (is_reported_by(second), is_shared()) == (False, False)
    with on_standby(lab, second):
        until(lambda: started_on(lab, "vip") == first, PATIENT_S, "the move back")
    assert not is_reported_by(first)
