# SPDX-License-Identifier: GPL-2.0-or-later
"""The attribute reach-RESOURCE of instance-health, under faults on the path to an address.

A verdict takes a minute, so each case has its own resource, and all faults happen at the same time.
The tests build on each other. The lab has no security groups or network ACLs; packet filters in the
router of the VPC stand in for them. The nodes run no pcsd.
"""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.clusters import failures, logged_lab
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.service_watch import SETTLE_S
from lab import history, netns
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import VIP, VIP6

pytestmark = pytest.mark.long

LAB_NAME = lab_name("reach")
N1, N2, N3 = "10.0.2.10", "10.0.4.10", "10.0.2.11"
VERDICT_S = 60 + SETTLE_S
# The node and the addresses of each resource.
RESOURCES = {
    "firewall": ("n1", f"{VIP} {VIP6}"),  # the node's firewall drops the second address
    "acl": ("n1", "10.1.0.11"),  # a network ACL closes the subnet of n2
    "no-icmp": ("n1", "10.1.0.12"),  # pings are forbidden
    "no-icmp-acl": ("n1", "10.1.0.13"),  # pings are forbidden, and later everything else
    "lossy": ("n1", "10.1.0.14"),  # half of all packets are lost
    "disabled": ("n1", "10.1.0.15"),
    "no-route": ("n1", "10.1.0.16"),  # the subnet of n2 has no route
    "loopback": ("n1", "10.1.0.17"),  # n2 has the address, too
    "check": ("n2", "10.1.0.18"),  # the source/destination check is turned on again
    "walled": ("n3", "10.1.0.19"),  # a firewall blocks pings and TCP from n2 to n3
}
# The security groups let only the interfaces' own addresses begin a connection.
FROM_THE_START = """
    ip saddr 10.1.0.0/24 icmp type echo-request drop
    ip saddr 10.1.0.0/24 tcp flags == syn drop
    ip daddr { 10.1.0.12, 10.1.0.13 } icmp type echo-request drop
"""
FAULTS = f"""
    ip saddr {N2} ip daddr 10.1.0.11 drop
    ip daddr 10.1.0.13 drop
    ip daddr 10.1.0.14 numgen inc mod 2 == 0 drop
    ip saddr {N2} ip daddr {{ 10.1.0.19, {N3} }} icmp type echo-request drop
    ip saddr {N2} ip daddr {{ 10.1.0.19, {N3} }} tcp flags == syn drop
"""
STOPPED = "0: {} has stopped answering, but {} answers; "


def drop(lab: Lab, namespace: str, hook: str, rules: str) -> None:
    chain = f"chain {hook} {{ type filter hook {hook} priority 0;\n{rules}\n}}"
    command = netns.inside(f"{lab.name}-{namespace}", ["nft", "-f", "-"])
    netns.run(command, f"table inet reach {{ {chain}\n}}\n")


def drop_in_vpc(lab: Lab, rules: str) -> None:
    drop(lab, lab.topology.vpcs[0].namespace_part, "forward", rules)


def shown(lab: Lab) -> dict[tuple[str, str], str]:
    """Return the values of reach-RESOURCE by node and resource."""
    return {
        (node.attrib["name"], each.attrib["name"].removeprefix("reach-")): each.attrib["value"]
        for node in lab.cluster().findall("./node_attributes/node")
        for each in node.findall("attribute")
        if each.attrib["name"].startswith("reach-")
    }


def wait_for(lab: Lab, expected: dict[tuple[str, str], str | None]) -> None:
    """Wait until the attributes begin with the given texts. None stands for no attribute."""

    def wrong() -> dict[tuple[str, str], str | None]:
        values = shown(lab)
        return {
            key: values.get(key)
            for key, text in expected.items()
            if (key in values if text is None else not values.get(key, "").startswith(text))
        }

    try:
        until(lambda: not wrong(), VERDICT_S, "the attributes", 1)
    except LabError:
        assert wrong() == {}


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """n1 and n3 share a subnet, and n2 is in another one."""
    options = {"nodes": 3, "scenario": "dual-stack", "source_dest_check": False}
    with logged_lab(LAB_NAME, agents=agents, **options) as lab:
        cloud = Ec2(lab)
        drop_in_vpc(lab, FROM_THE_START)
        commands = ["primitive health ocf:aws:instance-health op monitor interval=10s timeout=30s"]
        commands += ["clone health-clone health"]
        for name, (node, addresses) in RESOURCES.items():
            for table in ["private-a"] if name == "no-route" else ["private-a", "private-c"]:
                cloud.set_route(table, cloud.eni(node), f"{addresses.split()[0]}/32")
            commands += [f'primitive {name} ocf:aws:route-table-vip params ip="{addresses}"']
            commands += [f"location {name}-place {name} inf: {node}"]
        load = 'printf "%s\\n" "$@" | crm --force configure load update -'
        lab.exec("n1", "sh", "-c", load, "sh", *commands)
        lab.exec("n1", "crm_resource", "--wait")
        yield lab


def test_healthy_addresses_answer(lab: Lab) -> None:
    expected = {
        (node, name): "here 10.0." if node == active else "1"
        for name, (active, _addresses) in RESOURCES.items()
        for node in lab.topology.nodes
    }
    wait_for(lab, expected | {("n2", "no-route"): "unknown: "})
    assert shown(lab)["n1", "firewall"] == f"here {N1} 2001:db8:100:2::10"


def test_faults_on_the_path(lab: Lab) -> None:
    """No action fails, nothing moves, and the clone does not call AWS."""
    began, cloud = time.monotonic(), Ec2(lab)
    drop_in_vpc(lab, FAULTS)
    drop(lab, "n1", "input", f"ip6 daddr {VIP6} drop")
    cloud.set_check(cloud.eni("n2"), True)
    lab.exec("n2", "ip", "address", "add", "10.1.0.17/32", "dev", "lo")
    lab.exec("n1", "pcs", "resource", "disable", "disabled")
    lab.clear_requests()
    alarms = {
        ("n2", "firewall"): STOPPED.format(VIP6, "n1 (2001:db8:100:2::10)"),
        ("n3", "firewall"): STOPPED.format(VIP6, "n1 (2001:db8:100:2::10)"),
        ("n2", "acl"): STOPPED.format("10.1.0.11", f"n1 ({N1})"),
        ("n2", "no-icmp-acl"): "0: ",
        ("n3", "no-icmp-acl"): "0: ",
        ("n1", "check"): STOPPED.format("10.1.0.18", f"n2 ({N2})"),
        ("n3", "check"): "0: ",
    }
    others = {
        ("n3", "acl"): "1",
        ("n2", "no-icmp"): "1",
        ("n2", "lossy"): "1",
        ("n2", "no-route"): "unknown: 10.1.0.16 has never answered this node",
        ("n2", "loopback"): "unknown: this node cannot ping 10.1.0.17",
        ("n3", "loopback"): "1",
        ("n2", "walled"): f"unknown: neither 10.1.0.19 nor n3 ({N3}) answers; allow ping",
    }
    wait_for(lab, alarms | others | {(node, "disabled"): None for node in lab.topology.nodes})
    found = history.alarms(lab)
    print("seconds until the alarms:", [round(alarm.t - began, 1) for alarm in found])
    assert {(alarm.node, alarm.resource) for alarm in found} == set(alarms)
    assert failures(lab) == []
    changes = [(op.action, op.resource) for op in history.operations(lab) if op.t > began]
    assert changes == [("stop", "disabled")]
    actions = {request["action"] for request in lab.requests() if request["service"] != "imds"}
    assert actions <= {"DescribeInstances", "StopInstances"}  # the monitors of the fence devices
    lab.exec("n2", "ip", "address", "delete", "10.1.0.17/32", "dev", "lo")


def test_clone_that_stops_or_restarts_during_a_fault(lab: Lab) -> None:
    """A stop discards what the node has learned, as a reboot does."""
    for node in ("n1", "n3"):
        lab.exec("n1", "pcs", "resource", "ban", "health-clone", node, "--wait=60")
    until(lambda: {node for node, _ in shown(lab)} == {"n2"}, SETTLE_S, "the attributes to go")
    # A stop that cannot reach the CIB leaves such an attribute behind.
    lab.exec("n1", "attrd_updater", "--name=reach-disabled", f"--update=here {N1}")
    lab.exec("n1", "pcs", "resource", "clear", "health-clone", "n3")
    expected = {
        ("n2", "acl"): "unknown: 10.1.0.11 does not answer, and n1 does not report",
        ("n3", "check"): "unknown: 10.1.0.18 has never answered this node",
        ("n2", "disabled"): None,
        ("n3", "disabled"): None,
    }
    wait_for(lab, expected)


def test_repair_and_parameter(lab: Lab) -> None:
    cloud = Ec2(lab)
    cloud.set_check(cloud.eni("n2"), False)
    wait_for(lab, {("n3", "check"): "1"})
    lab.exec("n1", "pcs", "resource", "update", "health", "check_reach=false")
    wait_for(lab, {(node, name): None for node in ("n2", "n3") for name in RESOURCES})
