# SPDX-License-Identifier: GPL-2.0-or-later
"""A restart on the same node while the API of AWS is down."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import owners
from harness.agent_runner import Runner
from harness.clusters import IDLE_S, degraded, idle, logged_lab, started_on, wait_all_online
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from lab.handle import Lab
from lab.state import until
from lab.topology import PUBLIC_IP, REGION, VIP, ZONE

pytestmark = pytest.mark.long

# Longer than a start waits before it does without AWS.
START_MS = 16000
WITHOUT_AWS = "started without a confirmation from AWS"


def shell(lab: Lab, script: str) -> None:
    lab.exec("n1", "sh", "-ec", script)
    idle(lab)


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """The resource `vip` is disabled, so that the tests can run its agent in Pacemaker's place."""
    with logged_lab(lab_name("restart"), scenario="public", agents=agents) as lab:
        shell(lab, f"pcs resource create vip ocf:aws:route-table-vip ip={VIP} --disabled")
        cloud = Ec2(lab)
        for table in ("private-a", "private-c"):
            cloud.set_route(table, cloud.eni("n1"))
        for node in lab.topology.nodes:
            cloud.set_check(cloud.eni(node), False)
        vpc = {"VPCRegion": REGION, "VPCId": cloud.vpc()}
        lab.control.aws(
            REGION,
            "route53",
            "CreateHostedZone",
            Name=ZONE,
            CallerReference="1",
            VPC=vpc,
            HostedZoneConfig={"PrivateZone": True},
        )
        yield lab


@pytest.fixture
def vip(lab: Lab) -> Iterator[Runner]:
    """The address is active on n1."""
    runner = Runner(lab, "route-table-vip", ip=VIP)
    assert runner.start("n1").code == OK
    yield runner
    lab.clear_faults()
    assert runner.stop("n1").code == OK


def start_in_outage(agent: Runner, **more: object) -> int:
    for service in ("ec2", "route53"):
        agent.lab.fault(service, "refuse")
    return agent.start("n1", timeout_ms=START_MS, **more).code


def test_cluster_restarts_a_service_with_its_address(lab: Lab) -> None:
    def starts() -> int:
        return lab.exec("n1", "cat", "/var/log/pacemaker/pacemaker.log").stdout.count(WITHOUT_AWS)

    shell(
        lab,
        """pcs resource create app ocf:pacemaker:Dummy --disabled
           pcs resource group add web app vip
           pcs constraint location web prefers n1
           pcs resource update vip op monitor interval=10s timeout=8s
           pcs resource enable app vip""",
    )
    try:
        lab.fault("ec2", "refuse")
        for _ in range(2):
            before = starts()
            lab.exec("n1", "crm_resource", "--fail", "--resource", "app", "--node", "n1")
            until(lambda before=before: starts() > before, IDLE_S, "the start of the address", 1)
            idle(lab)
            assert started_on(lab, "vip") == "n1"
            assert Ec2(lab).has("n1")
            assert ("vip", "n1") in degraded(lab, "n1")
    finally:
        lab.clear_faults()
        shell(lab, "pcs resource disable vip --wait; pcs resource delete app")


def test_restart_while_only_writes_fail(vip: Runner) -> None:
    eager = {"disable_source_dest_check": "true"}
    assert vip.monitor("n1", **eager).code == OK
    assert vip.stop("n1", **eager).code == OK
    for action in ("ReplaceRoute", "ModifyNetworkInterfaceAttribute"):
        vip.lab.fault("ec2", "throttle", action=action)
    assert vip.start("n1", timeout_ms=30000, **eager).code == OK
    assert Ec2(vip.lab).has("n1")


def test_restart_after_a_start_on_the_other_node_waits(vip: Runner) -> None:
    assert vip.stop("n1").code == OK
    shell(vip.lab, "pcs resource ban vip n1; pcs resource enable vip")
    assert started_on(vip.lab, "vip") == "n2"
    shell(vip.lab, "pcs resource disable vip --wait; pcs resource clear vip")
    assert vip.stop("n1").code == OK
    assert start_in_outage(vip) == FAILED


def test_restart_after_a_node_has_come_and_gone_waits(vip: Runner) -> None:
    lab = vip.lab
    erase = """cibadmin --delete --xpath "//node_state[@uname='n2']/lrm" """  # as fencing does
    lab.stop_cluster("n2")
    try:
        lab.exec("n1", "sh", "-ec", erase)
        assert vip.stop("n1").code == OK
        lab.start_cluster("n2")
        wait_all_online(lab)
        lab.stop_cluster("n2")
        lab.exec("n1", "sh", "-ec", erase)
        assert start_in_outage(vip) == FAILED
    finally:
        lab.clear_faults()
        lab.start_cluster("n2")
        wait_all_online(lab)
        idle(lab)


def test_restart_with_a_ticket_waits(vip: Runner) -> None:
    shell(vip.lab, "pcs constraint ticket add site vip id=with-site")
    try:
        assert vip.stop("n1").code == OK
        assert start_in_outage(vip) == FAILED
    finally:
        shell(vip.lab, "pcs constraint remove with-site")


def test_restart_after_a_loss_of_the_routes_waits(vip: Runner) -> None:
    Ec2(vip.lab).move_routes("n2")
    assert vip.monitor("n1").code == NOT_RUNNING
    assert vip.stop("n1").code == OK
    assert start_in_outage(vip) == FAILED


def test_restart_with_other_parameters_waits(vip: Runner) -> None:
    assert vip.stop("n1").code == OK
    assert start_in_outage(vip, cidr_routes="192.168.0.0/16") == FAILED


@pytest.mark.parametrize(
    ("agent", "parameters"),
    [
        ("elastic-ip", {"public_ip": PUBLIC_IP}),
        (
            "route53-record",
            {"name": owners.RECORD, "zone": ZONE, "delete_on_stop": "1"},
        ),
    ],
)
def test_restart_needs_a_stop_that_has_released_nothing(
    lab: Lab, agent: str, parameters: dict[str, str]
) -> None:
    lab.control.settings(insync_delay_s=0)
    runner = Runner(lab, agent, **parameters)
    try:
        assert runner.start("n1").code == OK
        lab.fault("ec2", "refuse")
        lab.fault("route53", "refuse")
        assert runner.stop("n1").code == OK
        assert runner.start("n1", timeout_ms=START_MS).code == OK
        assert runner.monitor("n1", depth=10, timeout_ms=4000).code == DEGRADED
        lab.clear_faults()
        assert runner.stop("n1").code == OK
        assert start_in_outage(runner) == FAILED
    finally:
        lab.clear_faults()
