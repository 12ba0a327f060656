# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults at AWS and on the way there: `ocf-aws check` names each, `ocf-aws status` shows it on all
nodes, and both are content again after the repair. No test runs a cleanup.
"""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import connect_proxy, status, web_group
from harness.clusters import started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.status import CRITICAL, OK, SETTLE_S, Status
from harness.transit_gateways import attached
from harness.web_group import ADDRESS, GROUP
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """The table `public` has no route to the address."""
    with web_group.in_new_lab(lab_name("status_faults"), scenario="public", agents=agents) as lab:
        shell(lab, status.ADD_HEALTH)
        yield lab


@pytest.fixture(autouse=True)
def _without_problems(lab: Lab) -> Iterator[None]:
    status.wait_for(lab, "n1", None)
    yield
    lab.clear_faults()
    assert status.wait_for(lab, "n2", None).code == OK


def shell(lab: Lab, script: str, node: str = "n1") -> None:
    lab.exec(node, "sh", "-ec", script)


def roles(lab: Lab) -> tuple[str, str]:
    """Return the active node and the standby."""
    return ("n1", "n2") if started_on(lab, ADDRESS) == "n1" else ("n2", "n1")


def named(lab: Lab, finding: str, record: str = "") -> Status:
    """Check on one node, and return the status of the other one."""
    assert finding in status.ask(lab, "n1", "check").problems
    now = status.ask(lab, "n2")
    assert finding in now.problems
    status.record(lab, "n2", record or finding)
    return now


def paste(lab: Lab, command: str) -> None:
    """Make the call of an `aws ec2` command, with the rights of an administrator."""
    program, service, action, *words = command.split()
    assert (program, service) == ("aws", "ec2")
    pairs = zip(words[::2], words[1::2], strict=True)
    options = {name.title().replace("-", ""): value for name, value in pairs}
    assert options.pop("Region") == lab.topology.member("n1").region
    Ec2(lab).call(action.title().replace("-", ""), **options)


def test_lost_route_is_shown_after_a_move(lab: Lab) -> None:
    cloud, (_active, standby) = Ec2(lab), roles(lab)
    cloud.change_route("Delete", "private-c")
    status.wait_for(lab, "n1", "some-clients-lost")
    shell(lab, f"pcs resource move {GROUP} {standby} --wait=100")
    now = named(lab, "route-lost")
    assert (now.code, now.services[GROUP]["clients"]) == (CRITICAL, "some-lost")
    paste(lab, now.finding("route-lost")["command"])
    assert lab.ask(VIP, "client-c") == standby


def test_subnet_of_an_attachment_without_the_route(lab: Lab) -> None:
    """A lookup that fails is no success."""
    lookup = {"action": "DescribeNetworkInterfaces", "match": {"Filter.2.Name": "description"}}
    with attached(Ec2(lab)):
        lab.fault("ec2", "e500", **lookup)
        named(lab, "lookup-failed")
        lab.clear_faults()
        found = named(lab, "attachment-lacks-route").finding("attachment-lacks-route")
        paste(lab, found["command"])
        status.wait_for(lab, "n1", None)


def test_gateway_that_does_not_forward(lab: Lab) -> None:
    cloud, network = Ec2(lab), "192.168.50.0/24"
    cloud.set_route("private-a", cloud.eni("n1"), network)
    for node in lab.topology.nodes:
        shell(lab, "sysctl -qw net.ipv4.ip_forward=0", node)
    routes = f"routes ocf:aws:route-table-vip cidr_routes={network} disable_source_dest_check=true"
    shell(lab, f"pcs resource create {routes} --wait=60")
    now = named(lab, "forwarding-off")
    assert (now.code, now.services["routes"]["failover"]) == (CRITICAL, "no")
    for node in lab.topology.nodes:
        shell(lab, now.finding("forwarding-off")["command"], node)
    status.wait_for(lab, "n1", None)
    shell(lab, "pcs resource delete routes")


def test_proxy_that_only_the_shell_has(lab: Lab) -> None:
    """The proxy runs on the standby, and AWS refuses the connections of Pacemaker's agents there."""
    _active, standby = roles(lab)
    lab.fault("ec2", "refuse", node=standby)
    proxy = lab.command(standby, "/usr/bin/python3", connect_proxy.__file__, "3128")
    with subprocess.Popen(proxy, stdout=subprocess.PIPE) as running:
        try:
            running.stdout.readline()
            check = ["env", "https_proxy=http://127.0.0.1:3128", "ocf-aws", "check", "--json"]
            answer = json.loads(lab.exec(standby, *check, check=False).stdout)
        finally:
            running.kill()
        assert running.stdout.read() == b""
    assert answer["code"] == CRITICAL
    assert named(lab, "no-answer", "standby-refused").services[GROUP]["failover"] == "no"


# The fault of the standby, and its finding.
OF_STANDBY = {
    "denied": ({"action": "DescribeRouteTables"}, "iam-denied"),
    "badsig": ({}, "credentials"),
    "throttle": ({}, "no-answer"),
    "e500": ({"action": "ReplaceRoute"}, "no-answer"),
}


@pytest.mark.parametrize("kind", OF_STANDBY)
def test_standby_that_cannot_use_ec2(lab: Lab, kind: str) -> None:
    selectors, finding = OF_STANDBY[kind]
    lab.fault("ec2", kind, node=roles(lab)[1], **selectors)
    service = named(lab, finding, f"standby-{kind}").services[GROUP]
    assert (service["up"], service["failover"]) == (True, "no")


def test_standby_that_may_not_fence(lab: Lab) -> None:
    lab.fault("ec2", "denied", node=roles(lab)[1], action="StopInstances")
    assert named(lab, "stop-denied").services[GROUP]["failover"] == "no"


def test_firewall_of_the_active_node(lab: Lab) -> None:
    active, standby = roles(lab)
    until(lambda: "reach-vip" in lab.exec("n1", "crm_mon", "-1A").stdout, SETTLE_S, "a ping", 2)
    rule = f"chain in {{ type filter hook input priority 0; ip daddr {VIP} drop; }}"
    lab.exec(active, "nft", f"table inet wall {{ {rule}; }}")
    try:
        assert status.wait_for(lab, standby, "address-silent").code == CRITICAL
        status.record(lab, standby, "address-silent")
    finally:
        lab.exec(active, "nft", "delete table inet wall")


def test_maintenance_that_aws_announces(lab: Lab) -> None:
    _active, standby = roles(lab)
    lab.control.announce_event(standby, "maintenance", 240)
    try:
        status.wait_for(lab, "n1", "node-unhealthy")
        assert named(lab, "aws-event").services[GROUP]["failover"] == "no"
    finally:
        lab.control.withdraw_event(standby)


def test_validation_that_hangs(lab: Lab) -> None:
    """For example, the agent's file is on a disk that does not answer."""
    _active, standby = roles(lab)
    agent = "/usr/lib/ocf/resource.d/aws/route-table-vip"
    hanging = f"""cp {agent} /tmp/agent; cp {agent} /tmp/hanging
printf '#!/bin/sh\\n[ $1 != validate-all ] || exec sleep infinity\\nexec /tmp/agent $1' >/tmp/hanging
mount --bind /tmp/hanging {agent}"""
    shell(lab, hanging, standby)
    try:
        now = named(lab, "validation-failed")
    finally:
        lab.exec(standby, "umount", "--lazy", agent)
    assert "did not finish within 10 s" in now.finding("validation-failed")["cause"]
    assert now.services[GROUP]["failover"] == "no"
