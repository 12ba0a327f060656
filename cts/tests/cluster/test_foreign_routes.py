# SPDX-License-Identifier: GPL-2.0-or-later
"""Which routes the agents leave alone if the user names no route table.

The tests run the agents directly. The cluster only tells them which nodes it has.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.clusters import logged_lab
from harness.ec2 import ROUTE, Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, OK
from lab.handle import Lab
from lab.topology import VIP

LAB_NAME = lab_name("foreign")
DEFAULT = "0.0.0.0/0"
PRIVATE = ("private-a", "private-c")


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """Two nodes in a VPC whose table `public` leads to the internet gateway."""
    with logged_lab(LAB_NAME, scenario="public", agents=agents) as lab:
        # The audit learns from this resource which destinations the agents may change.
        create = f"pcs resource create idle ocf:aws:route-table-vip ip={VIP} cidr_routes={DEFAULT}"
        lab.exec("n1", *create.split(), "--disabled", "--wait")
        for node in lab.topology.nodes:
            lab.exec(node, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        yield lab


@pytest.fixture
def cloud(lab: Lab) -> Ec2:
    """The private subnets use n1 as their NAT instance, and for the address."""
    cloud = Ec2(lab)
    cloud.remove_faults()
    for table in PRIVATE:
        for destination in (DEFAULT, ROUTE):
            cloud.set_route(table, cloud.eni("n1"), destination)
    for node in lab.topology.nodes:
        cloud.set_check(cloud.eni(node), False)
        cloud.remove(node, VIP)
    return cloud


@pytest.fixture
def gateway(cloud: Ec2) -> Runner:
    runner = Runner(cloud.lab, "route-table-vip", cidr_routes=DEFAULT)
    runner.clean()
    return runner


def test_route_to_the_internet_gateway_is_left_alone(gateway: Runner, cloud: Ec2) -> None:
    """The role may change only the private tables, and nothing advises to allow more."""
    before = cloud.targets(DEFAULT)
    public = cloud.table("public")
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", match={"RouteTableId": public})
    for outcome in (gateway("n2", "validate-all", depth=10), gateway.start("n2")):
        assert outcome.code == OK
        assert f"WARNING: route left alone: {public} routes {DEFAULT} " in outcome.stderr
        assert "IAM denies" not in outcome.stderr
    seen = gateway.monitor("n2", on_drift="repair")
    assert (seen.code, seen.stderr, cloud.writes(seen)) == (OK, "", [])
    assert gateway.stop("n2").code == OK
    assert cloud.targets(DEFAULT) == before | dict.fromkeys(PRIVATE, cloud.eni("n2"))


def test_route_to_another_instance_is_taken_only_if_named(gateway: Runner, cloud: Ec2) -> None:
    for table in PRIVATE:
        cloud.set_route(table, cloud.eni("client"), DEFAULT)
    refused = gateway.start("n2")
    assert (refused.code, cloud.writes(refused)) == (FAILED, [])
    assert refused.reason.endswith("set route_tables")

    assert gateway.start("n2", route_tables=cloud.table("private-a")).code == OK
    assert gateway.stop("n2").code == OK
    assert gateway.start("n1").code == OK
    assert gateway.monitor("n1", on_drift="repair").code == OK
    found = cloud.targets(DEFAULT)
    assert [found[table] for table in PRIVATE] == [cloud.eni("n1"), cloud.eni("client")]


def test_ticket_makes_no_stranger_a_node(gateway: Runner, cloud: Ec2) -> None:
    cloud.set_route("private-c", cloud.eni("client"), DEFAULT)
    cloud.lab.exec("n2", "pcs", "constraint", "ticket", "add", "site", "idle")
    try:
        for outcome in (gateway("n2", "validate-all", depth=10), gateway.start("n2")):
            assert outcome.code == OK
            assert f"route left alone: {cloud.table('private-c')} " in outcome.stderr
    finally:
        cloud.lab.exec("n2", "pcs", "constraint", "ticket", "remove", "site", "idle")
    found = cloud.targets(DEFAULT)
    assert [found[table] for table in PRIVATE] == [cloud.eni("n2"), cloud.eni("client")]


def test_route_that_is_given_away_is_reported_and_not_repaired(gateway: Runner, cloud: Ec2) -> None:
    assert gateway.start("n1").code == OK
    cloud.set_route("private-c", cloud.eni("client"), DEFAULT)
    seen = gateway.monitor("n1", on_drift="repair")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    assert cloud.table("private-c") in seen.reason


def test_route_to_a_deleted_interface_is_taken(gateway: Runner, cloud: Ec2) -> None:
    (nic,) = cloud.call("DescribeNetworkInterfaces", NetworkInterfaceIds=[cloud.eni("n1")])[
        "NetworkInterfaces"
    ]
    old = cloud.call("CreateNetworkInterface", SubnetId=nic["SubnetId"])["NetworkInterface"]
    cloud.set_route("private-c", old["NetworkInterfaceId"], DEFAULT)
    cloud.call("DeleteNetworkInterface", NetworkInterfaceId=old["NetworkInterfaceId"])
    assert gateway.start("n2").code == OK
    assert {cloud.targets(DEFAULT)[table] for table in PRIVATE} == {cloud.eni("n2")}


@pytest.mark.parametrize("agent", ["route-table-vip", "transit-gateway-vip"])
def test_address_behind_another_instance_degrades_only_the_monitor(cloud: Ec2, agent: str) -> None:
    vip = Runner(cloud.lab, agent, ip=VIP)
    vip.clean()
    cloud.set_route("private-c", cloud.eni("client"))
    says = f"{cloud.table('private-c')} routes {ROUTE} to no"
    for outcome in (vip("n2", "validate-all", depth=10), vip.start("n2")):
        assert (outcome.code, says in outcome.stderr) == (OK, True)
    seen = vip.monitor("n2", on_drift="repair")
    assert (seen.code, cloud.writes(seen), says in seen.stderr) == (DEGRADED, [], True)
    found = cloud.targets()
    assert [found[table] for table in PRIVATE] == [cloud.eni("n2"), cloud.eni("client")]


@pytest.mark.parametrize("agent", ["route-table-vip", "transit-gateway-vip"])
def test_route_that_was_given_away_is_left_alone_without_lists(cloud: Ec2, agent: str) -> None:
    vip = Runner(cloud.lab, agent, ip=VIP)
    vip.clean()
    assert vip("n2", "validate-all", depth=10).code == OK
    cloud.set_route("private-c", cloud.eni("client"))
    cloud.lab.fault("ec2", "e503", lists=True)
    assert vip.start("n2", api_timeout="2s", timeout_ms=60000).code == OK
    cloud.lab.clear_faults()
    assert vip.monitor("n2").code == DEGRADED
    found = cloud.targets()
    assert [found[table] for table in PRIVATE] == [cloud.eni("n2"), cloud.eni("client")]


def test_only_interface_in_the_known_tables_is_not_taken_for_the_owner(cloud: Ec2) -> None:
    """The table that leads to the real owner is new, so a read by id misses it."""
    vip = Runner(cloud.lab, "route-table-vip", ip=VIP)
    vip.clean()
    cloud.change_route("Delete", "private-a")
    assert vip("n2", "validate-all", depth=10).code == OK
    cloud.set_route("private-a", cloud.eni("n1"))
    cloud.set_route("private-c", cloud.eni("client"))
    cloud.lab.fault("ec2", "e503", lists=True)
    waited = vip.start("n2", api_timeout="1s", timeout_ms=5000, grace_ms=60000)
    assert (waited.code, cloud.writes(waited)) == (FAILED, [])


def test_slow_cluster_makes_no_stranger_a_node(cloud: Ec2) -> None:
    slow = "printf '#!/bin/sh\\nexec sleep 600\\n' | install -D /dev/stdin /srv/slow/cibadmin"
    cloud.lab.exec("n2", "sh", "-ec", slow)
    vip = Runner(cloud.lab, "route-table-vip", ip=VIP, on_drift="repair")
    cloud.set_route("private-c", cloud.eni("client"))
    assert vip.start("n2").code == OK
    seen = vip.monitor("n2", environment={"PATH": "/srv/slow:/usr/sbin:/usr/bin"})
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    assert "does not end in time" in seen.stderr
