# SPDX-License-Identifier: GPL-2.0-or-later
"""Takeovers while EC2 lists nothing, but reads by id and writes work."""

from collections.abc import Callable, Iterator

import pytest
from harness.agent_runner import INTERVAL_MS, Runner
from harness.clusters import in_maintenance
from harness.ec2 import ROUTE, Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, OK
from harness.transit_gateways import Transit
from lab.handle import Lab
from lab.incidents import INCIDENTS
from lab.state import until
from lab.topology import VIP

LAB_NAME = lab_name("lists")
NODES = 2
TABLES = ("private-a", "private-c")
IP, IP6 = "10.0.2.60", "2001:db8:100:2::60"
LONG_MS = 120000
ROUTE_AGENTS = pytest.mark.parametrize("agent", ["route-table-vip", "transit-gateway-vip"])


@pytest.fixture
def cloud(labs: Callable[[str], Lab]) -> Iterator[Ec2]:
    """The routes of the two private tables lead to n1."""
    cloud = Ec2(labs("one-subnet"))
    cloud.remove_faults()
    for table in TABLES:
        cloud.set_route(table, cloud.eni("n1"))
    cloud.set_check(cloud.eni("n2"), False)
    yield cloud
    for table in cloud.targets():
        cloud.change_route("Delete", table)
    cloud.remove("n2", VIP, IP, IP6)
    cloud.unassign([IP, IP6])


def standby(cloud: Ec2, agent: str, ip: str = VIP) -> Runner:
    """Return an agent that n2 has validated, as instance-health does."""
    runner = Runner(cloud.lab, agent, ip=ip)
    runner.clean()
    assert runner("n2", "validate-all", depth=10, timeout_ms=LONG_MS).code == OK
    return runner


def take_over(
    runner: Runner, kind: str = "e503", api_timeout: str = "2s", first_code: int = DEGRADED
) -> None:
    runner.lab.fault("ec2", kind, lists=True)
    started = runner.start("n2", api_timeout=api_timeout, timeout_ms=LONG_MS)
    assert started.code == OK, started.stderr
    # The service may wait for the first monitor, which must end without a list.
    first = runner.begin("n2", "monitor", interval_ms=INTERVAL_MS, timeout_ms=2 * LONG_MS)
    until(first.ended, LONG_MS / 1000, "the first monitor to end")
    assert runner.end(first).code == first_code
    runner.lab.clear_faults()
    assert "reading by id" in runner.log("n2")


@pytest.mark.parametrize("kind", ["throttle", "hang"])
def test_start_reads_the_tables_by_id(cloud: Ec2, kind: str) -> None:
    take_over(standby(cloud, "route-table-vip"), kind)
    assert cloud.owners() == {"n2"}


def test_ordinary_start_makes_no_further_request(cloud: Ec2) -> None:
    started = standby(cloud, "route-table-vip").start("n2", api_timeout="15s")
    read, write = "DescribeRouteTables", "ReplaceRoute"
    assert (started.code, started.calls()) == (OK, [read, write, write, read])


@ROUTE_AGENTS
def test_deleted_table_and_changed_route_are_not_written(cloud: Ec2, agent: str) -> None:
    table = cloud.call("CreateRouteTable", VpcId=cloud.vpc())["RouteTable"]["RouteTableId"]
    route = {"DestinationCidrBlock": ROUTE, "NetworkInterfaceId": cloud.eni("n1")}
    cloud.call("CreateRoute", RouteTableId=table, **route)
    vip = standby(cloud, agent)
    cloud.call("DeleteRouteTable", RouteTableId=table)
    cloud.change_route("Delete", "private-c")
    take_over(vip)
    assert cloud.targets() == {"private-a": cloud.eni("n2")}


@ROUTE_AGENTS
def test_monitor_moves_only_the_route_that_the_start_has_missed(cloud: Ec2, agent: str) -> None:
    old, new = cloud.eni("n1"), cloud.eni("n2")
    vip = standby(cloud, agent)
    cloud.set_route("public", old)
    take_over(vip)
    cloud.set_route("private-c", old)

    assert cloud.writes(vip.monitor("n2", environment=in_maintenance(cloud.lab, "n2"))) == []
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", count=1)
    assert "takeover not completed" in vip.monitor("n2").stderr
    assert vip.monitor("n2").code == DEGRADED
    assert cloud.targets() == {"private-a": new, "private-c": old, "public": new}

    cloud.set_route("public", old)
    assert cloud.writes(vip.monitor("n2")) == []


@ROUTE_AGENTS
@pytest.mark.long
def test_start_waits_if_the_known_tables_lack_the_route(cloud: Ec2, agent: str) -> None:
    """A missing route is otherwise a configuration error, after four reads."""
    vip = standby(cloud, agent)
    for table in TABLES:
        cloud.change_route("Delete", table)
    cloud.lab.fault("ec2", "throttle", lists=True)
    running = vip.begin("n2", "start", api_timeout="1s", timeout_ms=LONG_MS)

    def reads() -> int:
        answers = [(each["action"], each["status"]) for each in running.requests()]
        return answers.count(("DescribeRouteTables", 200))

    until(lambda: reads() > 4 or running.ended(), LONG_MS / 1000, "five reads by id")
    cloud.set_route("private-a", cloud.eni("n1"))
    assert vip.end(running).code == OK


def test_nothing_is_written_without_a_read(cloud: Ec2) -> None:
    vip = standby(cloud, "route-table-vip")
    cloud.lab.fault("ec2", "e503", action="DescribeRouteTables")
    failed = vip.start("n2", api_timeout="1s", timeout_ms=3000, grace_ms=LONG_MS)
    assert (failed.code, cloud.writes(failed), cloud.has("n2")) == (FAILED, [], False)


def test_start_goes_on_when_the_name_of_the_api_resolves_again(cloud: Ec2) -> None:
    vip = standby(cloud, "route-table-vip")
    INCIDENTS["api-name-unresolved"].begin(cloud.lab.control)
    running = vip.begin("n2", "start", timeout_ms=LONG_MS)
    until(lambda: "cannot resolve" in vip.log("n2"), LONG_MS / 1000, "a failed lookup")
    cloud.lab.clear_faults()
    assert (vip.end(running).code, cloud.owners()) == (OK, {"n2"})


def test_secondary_addresses_are_taken_from_the_known_interface(cloud: Ec2) -> None:
    cloud.assign(cloud.eni("n1"), IP, IP6)
    take_over(standby(cloud, "secondary-ip", f"{IP} {IP6}"), first_code=OK)
    assert {cloud.interface_of(IP), cloud.interface_of(IP6)} == {cloud.eni("n2")}


def test_first_monitor_waits_for_no_list_while_the_metadata_lags(cloud: Ec2) -> None:
    cloud.assign(cloud.eni("n1"), IP)
    second = standby(cloud, "secondary-ip", IP)
    cloud.lab.fault("imds", "stale", param=600)
    take_over(second)


def test_secondary_address_of_an_unseen_interface_stays_there(cloud: Ec2) -> None:
    cloud.assign(cloud.eni("n1"), IP)
    second = standby(cloud, "secondary-ip", IP)
    cloud.unassign([IP])
    cloud.assign(cloud.eni("client"), IP)
    cloud.lab.fault("ec2", "e503", lists=True)
    failed = second.start("n2", api_timeout="1s", timeout_ms=4000, grace_ms=LONG_MS)
    assert (failed.code, cloud.interface_of(IP)) == (FAILED, cloud.eni("client"))


@pytest.mark.long
def test_all_regions_are_read_by_id_and_completed(labs: Callable[[str], Lab]) -> None:
    cloud = Transit(labs("regions"))
    cloud.reset()
    before, wanted = cloud.targets(), cloud.wanted("n2")
    late = next(name for name, target in before.items() if target == cloud.eni("n1"))
    cloud.set_target(late, None)
    vip = standby(cloud, "transit-gateway-vip")
    cloud.set_target(late, before[late])

    take_over(vip, api_timeout="10s")
    assert cloud.targets() == wanted | {late: before[late]}
    assert vip.monitor("n2", api_timeout="10s", timeout_ms=LONG_MS).code == OK
    assert cloud.targets() == wanted


@pytest.mark.long
@pytest.mark.parametrize("kind", ["e503", "hang"])
def test_guard_of_a_region_sees_by_id_what_a_start_sees(
    labs: Callable[[str], Lab], kind: str
) -> None:
    cloud = Transit(labs("regions"))
    for table, target in cloud.wanted("n1").items():
        cloud.set_target(table, target)
    vip = standby(cloud, "transit-gateway-vip")
    cloud.lab.fault("ec2", kind, lists=True)
    asked = vip("n2", "validate-all", depth=10, environment={"OCF_AWS_LOCATE": "1"})
    cloud.lab.clear_faults()
    assert " elsewhere" in asked.stdout
