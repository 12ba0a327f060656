# SPDX-License-Identifier: GPL-2.0-or-later
"""transit-gateway-vip, run directly on nodes in three regions: results, changes, requests and
messages.
"""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.agent_runner import Outcome, Runner
from harness.ec2 import ROUTE, ROUTE6
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS, WRONG, WRONG_HERE
from harness.transit_gateways import (
    BLACKHOLE,
    OSAKA,
    REGIONS,
    SINGAPORE,
    TOKYO,
    Transit,
    agent_without_leaks,
    commands,
    slowed_answers,
)
from lab.handle import Lab
from lab.topology import VIP, VIP6

LAB_NAME = lab_name("tgw")
# n1 and n3 are in Tokyo, n2 is in Osaka; Singapore has clients only.
NODES = 3
CLIENTS = ("tokyo", "osaka", "singapore")
BOTH = f"{VIP} {VIP6}"
STANDBY = {"OCF_RESKEY_CRM_meta_role": "Stopped"}
# The calls for a region with warm caches: its VPC tables, and each of its two Transit Gateway
# tables.
LOOK = ["DescribeRouteTables", "SearchTransitGatewayRoutes", "SearchTransitGatewayRoutes"]


@pytest.fixture(scope="module")
def first(labs: Callable[[str], Lab]) -> Transit:
    """Nodes in two regions and clients in three; all routes lead to n1."""
    return Transit(labs("regions"))


@pytest.fixture
def cloud(first: Transit) -> Transit:
    first.reset()
    return first


@pytest.fixture
def vip(cloud: Transit) -> Iterator[Runner]:
    """The agent with only the address as parameter."""
    yield from agent_without_leaks(cloud)


@pytest.fixture
def here(vip: Runner) -> Runner:
    """The resource is active on n1, whose caches are warm."""
    assert vip.start("n1").code == OK
    assert vip.monitor("n1").code == OK
    return vip


def looks(vip: Runner, where: str, **more: Any) -> list[Outcome]:
    """Run a probe and a recurring monitor at the same time, because both confirm a loss for some
    seconds.
    """
    begun = [
        vip.begin(where, "monitor", interval_ms=interval, **more) for interval in (None, 10000)
    ]
    return [vip.end(running) for running in begun]


# --- start, monitor and stop ---------------------------------------------------------------


@pytest.mark.basic
def test_life_cycle_moves_between_regions(vip: Runner, cloud: Transit) -> None:
    for active, other in (("n2", "n1"), ("n3", "n2"), ("n1", "n3")):
        assert vip.probe(active).code == NOT_RUNNING
        started = vip.start(active)
        assert (started.code, started.stderr) == (OK, "")
        assert cloud.targets() == cloud.wanted(active)
        assert cloud.owners() == {active}
        assert cloud.addresses(active)[VIP]["prefixlen"] == 32
        assert [seen.code for seen in looks(vip, active)] == [OK, OK]
        assert [seen.code for seen in looks(vip, other)] == [NOT_RUNNING, NOT_RUNNING]
        stopped = vip.stop(active)
        assert (stopped.code, stopped.stderr, stopped.requests) == (OK, "", [])
        assert not cloud.has(active)
        assert cloud.targets() == cloud.wanted(active), "stop leaves the routes"
        assert vip.probe(active).code == NOT_RUNNING


@pytest.mark.parametrize("ip", [VIP, VIP6])
def test_clients_of_all_regions_reach_the_node_that_started(
    vip: Runner, cloud: Transit, ip: str
) -> None:
    for active in ("n2", "n1"):
        assert vip.start(active, ip=ip).code == OK
        with cloud.lab.serving(active):
            for client in CLIENTS:
                assert cloud.lab.ask(ip, client) == active
        assert vip.stop(active, ip=ip).code == OK


@pytest.mark.parametrize("ip", [VIP6, BOTH, f"{VIP6},{VIP}"])
def test_ipv6_and_several_addresses(vip: Runner, cloud: Transit, ip: str) -> None:
    addresses = ip.replace(",", " ").split()
    assert vip.start("n2", ip=ip).code == OK
    for address, route in ((VIP, ROUTE), (VIP6, ROUTE6)):
        assert cloud.targets(route) == cloud.wanted("n2" if address in addresses else "n1", route)
        assert cloud.has("n2", address) == (address in addresses)
    assert vip.monitor("n2", ip=ip).code == OK
    cloud.set_target(f"{SINGAPORE}/hub/vpcs", cloud.attachment(SINGAPORE, "peering", TOKYO), ROUTE6)
    seen = vip.monitor("n2", ip=ip)
    assert seen.code == DEGRADED
    assert SINGAPORE in seen.reason
    assert vip.stop("n2", ip=ip).code == OK
    assert not set(addresses) & cloud.addresses("n2").keys()


def test_start_takes_its_own_vpc_back_despite_a_stale_read(here: Runner, cloud: Transit) -> None:
    assert here.stop("n1").code == OK
    cloud.lab.control.settings(read_delay_s=60)
    own = [table for table, target in cloud.targets().items() if target == cloud.eni("n1")]
    cloud.set_targets(dict.fromkeys(own, cloud.eni("tokyo")))
    started = here.start("n1")
    assert (started.code, started.stderr) == (OK, ""), "what it reads is of before"
    assert cloud.owners() == {"n1"}


@pytest.mark.parametrize("taker", ["n2", "n3"])
@pytest.mark.parametrize("drift", ["report", "repair"])
def test_takeover_is_reported_by_the_old_owner(
    here: Runner, cloud: Transit, taker: str, drift: str
) -> None:
    """The new owner may be in another region, or in the same VPC, where only that VPC's routes
    change.
    """
    assert here.start(taker).code == OK
    for seen in looks(here, "n1", on_drift=drift):
        assert (seen.code, cloud.writes(seen)) == (NOT_RUNNING, [])
        assert ROUTE in seen.reason
    assert cloud.targets() == cloud.wanted(taker)


# --- number of calls and round trips --------------------------------------------------------


def _all_wrong(cloud: Transit) -> None:
    """Assert that none of the twelve tables has the correct route for n2."""
    wrong = cloud.wanted("n1") | dict.fromkeys(
        (f"{SINGAPORE}/main/private-a", f"{SINGAPORE}/main/private-c"),
        cloud.create_unattached_eni(SINGAPORE),
    )
    assert len(wrong) == 12
    cloud.set_targets(wrong)


def test_start_over_three_regions_with_twelve_tables(vip: Runner, cloud: Transit) -> None:
    _all_wrong(cloud)
    with slowed_answers(cloud):
        started = vip.start("n2")
    assert (started.code, started.stderr) == (OK, "")
    for region in REGIONS:
        assert started.rounds("ec2", region) <= 4
        assert len(cloud.writes(started, region)) == 4
    # Two other regions need no more rounds than one: requests go to both in parallel.
    assert started.rounds("ec2", TOKYO, SINGAPORE) <= 3
    assert len(cloud.writes(started)) == 12
    assert cloud.targets() == cloud.wanted("n2")


def test_dual_stack_takes_no_more_round_trips(vip: Runner, cloud: Transit) -> None:
    with slowed_answers(cloud):
        started = vip.start("n2", ip=BOTH)
    assert (started.code, started.stderr) == (OK, "")
    for region in REGIONS:
        assert started.rounds("ec2", region) <= 4
    assert started.rounds("ec2", TOKYO, SINGAPORE) <= 3
    assert len(cloud.writes(started)) == 2 * 12


def test_own_region_comes_first(vip: Runner, cloud: Transit) -> None:
    started = vip.start("n2")
    own, others = started.asked("ec2", OSAKA), started.asked("ec2", TOKYO, SINGAPORE)
    written = [entry for entry in own if entry["action"].startswith("Replace")]
    assert len(written) == 4
    assert max(entry["ended"] for entry in written) <= min(entry["started"] for entry in others)
    assert cloud.targets() == cloud.wanted("n2")


@pytest.mark.parametrize("ip", [VIP, BOTH])
def test_warm_monitor_is_one_round_trip_a_region(vip: Runner, cloud: Transit, ip: str) -> None:
    assert vip.start("n1", ip=ip).code == OK
    assert vip.monitor("n1", ip=ip).code == OK
    with slowed_answers(cloud):
        warm = vip.monitor("n1", ip=ip)
    assert (warm.code, warm.stderr, warm.calls("imds")) == (OK, "", [])
    for region in REGIONS:
        assert set(warm.calls("ec2", region)) == set(LOOK)
        assert warm.rounds("ec2", region) == 1
    assert warm.rounds() == 1, "the regions are asked at once"
    if ip == VIP:
        assert sorted(warm.calls()) == sorted(LOOK * len(REGIONS))


def test_probe_calls_only_its_own_region(here: Runner, cloud: Transit) -> None:
    for empty_cache in (False, True):
        if empty_cache:
            here.empty_cache("n1")
        probed = here.probe("n1")
        assert (probed.code, cloud.writes(probed)) == (OK, [])
        assert {entry["region"] for entry in probed.asked("ec2")} == {TOKYO}
    idle = here.probe("n2")
    assert (idle.code, idle.requests) == (NOT_RUNNING, [])


def test_probe_ignores_other_regions(here: Runner, cloud: Transit) -> None:
    cloud.set_target(f"{SINGAPORE}/hub/vpcs", BLACKHOLE)
    probed = here.probe("n1")
    assert (probed.code, probed.stderr) == (OK, "")


def test_role_stopped_monitor_warms_the_caches(here: Runner, cloud: Transit) -> None:
    cold = here("n2", "monitor", interval_ms=11000, environment=STANDBY)
    assert (cold.code, cloud.writes(cold)) == (NOT_RUNNING, [])
    assert cold.calls("imds") != []
    started = here.start("n2")
    assert (started.code, started.calls("imds")) == (OK, [])
    assert cloud.targets() == cloud.wanted("n2")


# --- verdicts ------------------------------------------------------------------------------


def _to(target: Callable[[Transit], str | None], *tables: str) -> Callable[[Transit], None]:
    """Return a function that sets the target of tables."""
    return lambda cloud: cloud.set_targets(dict.fromkeys(tables, target(cloud)))


def _nowhere(_cloud: Transit) -> None:
    """Return a function that deletes a route."""


def _hole(_cloud: Transit) -> str:
    return BLACKHOLE


def _dead_eni(region: str) -> Callable[[Transit], str]:
    return lambda cloud: cloud.create_unattached_eni(region)


def _eni(node: str) -> Callable[[Transit], str]:
    return lambda cloud: cloud.eni(node)


def _peer(region: str, to: str) -> Callable[[Transit], str]:
    return lambda cloud: cloud.attachment(region, "peering", to)


OWN = (f"{TOKYO}/main/private-a", f"{TOKYO}/main/private-c")
# Drifts that leave the service running: the change, the table that the monitor names, and whether a
# repair restores it. Exception: if all tables of a VPC in another region lead to interfaces of that
# VPC, they belong to another node and are not changed.
DRIFTS = {
    "R5-own-vpc": (_to(_eni("n3"), OWN[1]), OWN[1], True),
    "R4-own-vpc": (_to(_dead_eni(TOKYO), OWN[0]), OWN[0], True),
    "R5-own-tgw": (_to(_peer(TOKYO, OSAKA), f"{TOKYO}/hub/vpcs"), f"{TOKYO}/hub/vpcs", True),
    "R5-own-tgw-peers": (
        _to(_peer(TOKYO, OSAKA), f"{TOKYO}/hub/peers"),
        f"{TOKYO}/hub/peers",
        True,
    ),
    "R4-own-tgw": (_to(_hole, f"{TOKYO}/hub/peers"), f"{TOKYO}/hub/peers", False),
    "R6-own-tgw": (_to(_nowhere, f"{TOKYO}/hub/peers"), f"{TOKYO}/hub/peers", False),
    "R5-other-vpc": (_to(_eni("n2"), f"{OSAKA}/main/private-a"), f"{OSAKA}/main/private-a", True),
    "taken-other-vpc": (
        _to(_eni("n2"), f"{OSAKA}/main/private-a", f"{OSAKA}/main/private-c"),
        f"{OSAKA}/main/private-a",
        False,
    ),
    "R4-other-vpc": (
        _to(_dead_eni(SINGAPORE), f"{SINGAPORE}/main/private-c"),
        f"{SINGAPORE}/main/private-c",
        True,
    ),
    "R5-other-tgw": (
        _to(_peer(SINGAPORE, OSAKA), f"{SINGAPORE}/hub/vpcs"),
        f"{SINGAPORE}/hub/vpcs",
        True,
    ),
    "R5-other-tgw-peers": (
        _to(_peer(OSAKA, SINGAPORE), f"{OSAKA}/hub/peers"),
        f"{OSAKA}/hub/peers",
        True,
    ),
    "R4-other-tgw": (_to(_hole, f"{OSAKA}/hub/vpcs"), f"{OSAKA}/hub/vpcs", False),
    "R6-other-tgw": (_to(_nowhere, f"{SINGAPORE}/hub/vpcs"), f"{SINGAPORE}/hub/vpcs", False),
}


@pytest.mark.parametrize("drift", DRIFTS)
def test_monitor_reports_drift_and_repairs_it_if_configured(
    here: Runner, cloud: Transit, drift: str
) -> None:
    arrange, table, mended = DRIFTS[drift]
    arrange(cloud)
    before = cloud.targets()
    probed = here.probe("n1")
    assert (probed.code, cloud.writes(probed)) == (OK, [])
    seen = here.monitor("n1")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    assert cloud.id(table) in seen.stderr
    assert table.partition("/")[0] in seen.stderr
    assert cloud.targets() == before
    repaired = here.monitor("n1", on_drift="repair")
    if mended:
        assert (repaired.code, len(cloud.writes(repaired))) == (OK, 1)
        assert cloud.targets() == cloud.wanted("n1")
    else:
        assert (repaired.code, cloud.writes(repaired)) == (DEGRADED, [])
        assert cloud.targets() == before


@pytest.mark.parametrize("table", [f"{SINGAPORE}/hub/vpcs", f"{OSAKA}/hub/peers"])
def test_static_blackhole_outlasts_a_move(here: Runner, cloud: Transit, table: str) -> None:
    cloud.set_target(table, BLACKHOLE)
    assert here.stop("n1").code == OK
    for outcome in (here("n2", "validate-all", depth=10), here.start("n2")):
        assert outcome.code == OK
        assert f"{cloud.id(table)} has a static blackhole" in outcome.stderr
    assert cloud.targets() == cloud.wanted("n2") | {table: BLACKHOLE}
    seen = here.monitor("n2")
    assert (seen.code, "static blackhole" in seen.reason) == (DEGRADED, True)


def test_route_of_a_table_that_no_client_needs_may_be_missing(here: Runner, cloud: Transit) -> None:
    for table in (f"{OSAKA}/hub/peers", f"{TOKYO}/hub/vpcs"):
        cloud.set_target(table, None)
    seen = here.monitor("n1")
    assert (seen.code, seen.stderr) == (OK, "")


def test_client_without_routes_is_reported_until_reconfigured(here: Runner, cloud: Transit) -> None:
    """A VPC counts as a client's because of its route. If the route is gone, only the operator can
    say whether that was intended.
    """
    tables = [f"{SINGAPORE}/main/private-a", f"{SINGAPORE}/main/private-c"]
    for table in (*tables, f"{SINGAPORE}/hub/vpcs"):
        cloud.set_target(table, None)
    seen = here.monitor("n1")
    assert seen.code == DEGRADED
    assert any(
        f"{SINGAPORE}: {cloud.id(name)} has lost its route" in seen.stderr for name in tables
    )
    assert "(and 1 more problem)" in seen.stderr
    told = here.start("n1")
    assert (told.code, cloud.writes(told)) == (OK, [])
    seen = here.monitor("n1")
    assert (seen.code, seen.stderr) == (OK, "")


LOSSES = {
    "R5-stolen": (_to(_eni("n3"), *OWN), ROUTE),
    "R6-deleted": (_to(_nowhere, *OWN), f"{ROUTE}"),
    "R7-address": (lambda cloud: cloud.remove("n1", VIP), f"{VIP} is not on this node"),
}


# test_configured_address.py has the repair of an address that was only removed.
@pytest.mark.parametrize(
    "loss, drift",
    [(loss, "report") for loss in LOSSES]
    + [(loss, "repair") for loss in LOSSES if loss != "R7-address"],
)
def test_loss_is_reported_and_never_reversed(
    here: Runner, cloud: Transit, loss: str, drift: str
) -> None:
    arrange, says = LOSSES[loss]
    arrange(cloud)
    before = cloud.targets()
    for seen in looks(here, "n1", on_drift=drift):
        assert (seen.code, cloud.writes(seen)) == (NOT_RUNNING, [])
        assert says in seen.reason
    assert cloud.targets() == before


def test_deleted_interface_is_reported(here: Runner, cloud: Transit) -> None:
    """Row R3: the node's own routes lead to a deleted ENI, while the address is on this node."""
    eni = cloud.create_unattached_eni(TOKYO)
    cloud.set_targets(dict.fromkeys(OWN, eni))
    cloud.call("DeleteNetworkInterface", NetworkInterfaceId=eni)
    seen = here.monitor("n1")
    assert seen.code == NOT_RUNNING
    assert "blackhole" in seen.reason
    assert here.start("n1").code == OK
    assert cloud.targets() == cloud.wanted("n1")


def test_depth_10_reads_the_source_dest_check(here: Runner, cloud: Transit) -> None:
    eni = cloud.eni("n1")
    cloud.set_check(eni, True)
    try:
        assert here.monitor("n1").code == OK
        deep = here.monitor("n1", depth=10)
        assert deep.code == DEGRADED
        assert eni in deep.reason
        again = here.start("n1", disable_source_dest_check="true")
        assert "ModifyNetworkInterfaceAttribute" in again.calls()
        assert here.monitor("n1", depth=10).code == OK
    finally:
        cloud.set_check(eni, False)


# --- missing routes -------------------------------------------------------------------------


MISSING = [f"{SINGAPORE}/hub/vpcs", f"{TOKYO}/hub/peers"]


@pytest.mark.parametrize("table", MISSING)
@pytest.mark.parametrize("route", [ROUTE, ROUTE6])
def test_command_in_the_message_creates_the_missing_route(
    vip: Runner, cloud: Transit, table: str, route: str
) -> None:
    ip = route.partition("/")[0]
    cloud.set_target(table, None, route)
    started = vip.start("n1", ip=ip)
    assert started.code == OK
    seen = vip.monitor("n1", ip=ip)
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    checked = vip("n1", "validate-all", depth=10, ip=ip)
    assert checked.code == WRONG
    assert seen.reason.endswith(" pacemaker.log")
    (command,) = commands(started.stderr)
    assert commands(checked.stderr) == commands(seen.stderr) == [command]
    cloud.lab.exec("n1", *command.split())
    assert cloud.targets(route) == cloud.wanted("n1", route)
    mended = vip.monitor("n1", ip=ip)
    assert (mended.code, mended.stderr) == (OK, "")


@pytest.mark.parametrize("table", MISSING)
def test_create_routes_creates_missing_gateway_routes(
    vip: Runner, cloud: Transit, table: str
) -> None:
    cloud.set_target(table, None)
    started = vip.start("n1", create_routes="true")
    assert (started.code, started.stderr) == (OK, "")
    assert cloud.writes(started).count("CreateTransitGatewayRoute") == 1
    assert len(cloud.writes(started)) == len(cloud.targets())
    assert cloud.targets() == cloud.wanted("n1")
    assert vip.monitor("n1", create_routes="true").code == OK


def test_create_routes_with_on_drift_repair(here: Runner, cloud: Transit) -> None:
    cloud.set_target(MISSING[0], None)
    both = {"create_routes": "true", "on_drift": "repair"}
    assert here.monitor("n1", create_routes="true").code == DEGRADED
    repaired = here.monitor("n1", **both)
    assert (repaired.code, cloud.writes(repaired)) == (OK, ["CreateTransitGatewayRoute"])
    assert cloud.targets() == cloud.wanted("n1")


@pytest.mark.parametrize("create", ["false", "true"])
def test_no_route_in_the_own_vpc_is_wrong_for_its_nodes_only(
    vip: Runner, cloud: Transit, create: str
) -> None:
    cloud.set_targets(dict.fromkeys((f"{OSAKA}/main/private-a", f"{OSAKA}/main/private-c")))
    before = cloud.targets()
    failed = vip.start("n2", create_routes=create)
    assert (failed.code, cloud.writes(failed)) == (WRONG_HERE, [])
    assert f"--destination-cidr-block {ROUTE}" in failed.stderr
    assert "aws ec2 create-route " in failed.stderr
    assert (cloud.targets(), cloud.has("n2")) == (before, False)
    assert vip.start("n1").code == OK, "a node whose VPC has the route starts"


@pytest.fixture
def announced(cloud: Transit) -> Iterator[str]:
    """Return a gateway's table that has only a propagated route from a router behind the
    gateway.
    """
    table = f"{SINGAPORE}/hub/vpcs"
    cloud.set_target(table, None)
    known = cloud.id(table)
    announce = cloud.lab.control.announce
    announce(SINGAPORE, known, ROUTE, cloud.attachment(SINGAPORE, "peering", OSAKA))
    yield table
    announce(SINGAPORE, known, ROUTE, None)


def test_propagated_route_is_reported_with_the_command(
    vip: Runner, cloud: Transit, announced: str
) -> None:
    started = vip.start("n1")
    assert (started.code, len(cloud.writes(started))) == (OK, len(cloud.targets()))
    seen = vip.monitor("n1", on_drift="repair")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    for outcome in (started, seen):
        assert cloud.id(announced) in outcome.stderr
    assert "propagated" in seen.stderr
    (command,) = commands(started.stderr)
    cloud.lab.exec("n1", *command.split())
    assert cloud.targets() == cloud.wanted("n1")
    mended = vip.monitor("n1")
    assert (mended.code, mended.stderr) == (OK, "")


# --- refused writes -------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("table", "call", "match"),
    [
        (f"{OSAKA}/main/private-a", "ReplaceRoute", "RouteTableId"),
        (f"{OSAKA}/hub/vpcs", "ReplaceTransitGatewayRoute", "TransitGatewayRouteTableId"),
    ],
)
@pytest.mark.parametrize("kind", ["denied", "e500"])
def test_one_table_of_the_own_region_refuses(
    vip: Runner, cloud: Transit, table: str, call: str, match: str, kind: str
) -> None:
    """Row R1: the start fails and names the table, and the other three are written."""
    bad = cloud.id(table)
    before = cloud.targets()
    cloud.lab.fault("ec2", kind, action=call, match={match: bad})
    failed = vip.start("n2", timeout_ms=SHORT_MS)
    assert failed.code == FAILED
    assert bad in failed.reason
    wanted = {
        name: before[name] if name == table else target
        for name, target in cloud.wanted("n2").items()
        if name.startswith(OSAKA)
    }
    assert {name: to for name, to in cloud.targets().items() if name.startswith(OSAKA)} == wanted


@pytest.mark.parametrize(
    ("table", "call", "match"),
    [
        (f"{TOKYO}/main/private-a", "ReplaceRoute", "RouteTableId"),
        (f"{SINGAPORE}/hub/vpcs", "ReplaceTransitGatewayRoute", "TransitGatewayRouteTableId"),
    ],
)
def test_refused_in_another_region_is_a_warning(
    vip: Runner, cloud: Transit, table: str, call: str, match: str
) -> None:
    bad = cloud.id(table)
    before = cloud.targets()
    cloud.lab.fault("ec2", "denied", action=call, match={match: bad})
    started = vip.start("n2")
    assert started.code == OK
    (warning,) = started.stderr.splitlines()
    assert warning.startswith("WARNING: ")
    assert f"ec2:{call}" in warning
    assert bad in started.stderr + vip.log("n2")
    assert cloud.targets() == cloud.wanted("n2") | {table: before[table]}
    for drift in ("report", "repair"):
        seen = vip.monitor("n2", on_drift=drift)
        assert seen.code == DEGRADED
        assert bad in seen.stderr
        assert table.partition("/")[0] in seen.stderr
    cloud.lab.clear_faults()
    assert vip.monitor("n2", on_drift="repair").code == OK
    assert cloud.targets() == cloud.wanted("n2")


def test_denied_table_of_the_own_region_is_left_to_the_monitor(vip: Runner, cloud: Transit) -> None:
    table = f"{OSAKA}/main/private-a"
    before = cloud.targets()
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", match={"RouteTableId": cloud.id(table)})
    assert vip.start("n2").code == OK
    assert cloud.targets() == cloud.wanted("n2") | {table: before[table]}
    seen = vip.monitor("n2")
    assert seen.code == DEGRADED
    assert f"IAM denies ec2:ReplaceRoute on {cloud.id(table)}" in seen.reason
    cloud.lab.clear_faults()
    assert vip.monitor("n2").code == OK
    assert cloud.targets() == cloud.wanted("n2")


@pytest.mark.parametrize("is_changed", [False, True])
def test_denied_table_of_the_own_region_holds_up_no_other_region(
    vip: Runner, cloud: Transit, is_changed: bool
) -> None:
    """A route that somebody has changed since the start may be the sign of a takeover."""
    table = f"{OSAKA}/main/private-a"
    cloud.lab.fault(
        "ec2", "denied", action="ReplaceRoute", node="n2", match={"RouteTableId": cloud.id(table)}
    )
    outage = cloud.lab.fault("ec2", "denied", region=SINGAPORE, node="n2")
    assert vip.start("n2").code == OK
    if is_changed:
        cloud.set_target(table, cloud.create_unattached_eni(OSAKA))
    before = cloud.targets()
    cloud.lab.clear_faults(outage)
    assert vip.monitor("n2").code == DEGRADED
    assert cloud.targets() == (
        before if is_changed else cloud.wanted("n2") | {table: before[table]}
    )


def test_reads_of_another_region_are_denied(vip: Runner, cloud: Transit) -> None:
    cloud.lab.fault("ec2", "denied", region=SINGAPORE)
    started = vip.start("n2")
    assert started.code == OK
    assert "IAM denies ec2:" in started.stderr
    seen = vip.monitor("n2")
    assert seen.code == DEGRADED
    assert SINGAPORE in seen.stderr
    cloud.lab.clear_faults()
    assert vip.monitor("n2", on_drift="repair").code == OK
    assert cloud.targets() == cloud.wanted("n2")


def test_few_descriptors_are_enough(vip: Runner, cloud: Transit) -> None:
    assert vip.start("n2", ip=BOTH, wrapper=["prlimit", "--nofile=16"]).code == OK
    for route in (ROUTE, ROUTE6):
        assert cloud.targets(route) == cloud.wanted("n2", route)
