# SPDX-License-Identifier: GPL-2.0-or-later
"""transit-gateway-vip while a region is unreachable, and after it returns (row R2 of the fault
matrix).
"""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.agent_runner import RSCTMP, Outcome, Runner
from harness.clusters import in_maintenance
from harness.ec2 import ROUTE6
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS
from harness.transit_gateways import (
    BLACKHOLE,
    OSAKA,
    SINGAPORE,
    TOKYO,
    Transit,
    agent_without_leaks,
)
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP, VIP6

pytestmark = pytest.mark.long

LAB_NAME = lab_name("tgw_loss")
NODES = 3
# The maximum time that the agent waits for a region. On a busy machine, a healthy region can take
# more than a second.
CAP = "4s"
WRITE = "ReplaceTransitGatewayRoute"
PEERS, VPCS = f"{SINGAPORE}/hub/peers", f"{SINGAPORE}/hub/vpcs"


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
    """The agent with the address and short timeouts."""
    yield from agent_without_leaks(cloud, api_timeout=CAP)


def lose(cloud: Transit, region: str, kind: str = "hang", **more: Any) -> None:
    """Make a region unreachable."""
    cloud.lab.fault("ec2", kind, region=region, **more)


def check_warning(started: Outcome, *words: str) -> None:
    """Check that the start succeeded, with a one-line warning for each region that it could not
    change.
    """
    assert (started.code, started.reasons) == (OK, [])
    for warning, word in zip(started.stderr.splitlines(), words, strict=True):
        assert warning.startswith("WARNING: ")
        assert word in warning


def check_pending(vip: Runner, cloud: Transit, where: str, *regions: str, **more: Any) -> None:
    """Check that the recurring monitor names the regions and writes nothing."""
    seen = vip.monitor(where, **more)
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    assert [region for region in regions if region not in seen.reason] == []


def check_finished(vip: Runner, cloud: Transit, where: str, writes: int, **more: Any) -> None:
    """Check that the recurring monitor writes the deferred routes, and that the next one writes
    nothing.
    """
    seen = vip.monitor(where, **more)
    assert (seen.code, seen.stderr, len(cloud.writes(seen))) == (OK, "", writes)
    assert cloud.targets() == cloud.wanted(where)
    again = vip.monitor(where, **more)
    assert (again.code, again.stderr, cloud.writes(again)) == (OK, "", [])


def those_of(targets: dict[str, str], region: str) -> dict[str, str]:
    """Return the tables of one region."""
    return {name: target for name, target in targets.items() if name.startswith(region)}


# --- a start ---------------------------------------------------------------------------------


@pytest.mark.parametrize("warm", [False, True])
def test_silent_region_delays_the_start_by_one_attempt(
    vip: Runner, cloud: Transit, warm: bool, record_property: Callable[[str, object], None]
) -> None:
    """The region accepts connections and never answers. No request is repeated, so only one timeout
    is lost.
    """
    if warm:
        assert vip.start("n2", api_timeout="5s").code == OK
        assert vip.stop("n2").code == OK
        cloud.reset()
    lose(cloud, SINGAPORE)
    cloud.lab.clear_requests()
    started = vip.start("n2", api_timeout="5s")
    check_warning(started, SINGAPORE)
    silent = started.asked("ec2", SINGAPORE)
    twice = Counter(entry["action"] for entry in silent) - Counter(set(LOOKS))
    assert not twice - Counter({"SearchTransitGatewayRoutes": 1}), "none again"
    own = started.asked("ec2", OSAKA)
    written = [entry for entry in own if entry["action"].startswith("Replace")]
    assert len(written) == 4
    assert max(entry["ended"] for entry in written) <= min(entry["started"] for entry in silent)
    wanted = cloud.wanted("n2")
    for region in (OSAKA, TOKYO):
        assert those_of(cloud.targets(), region) == those_of(wanted, region)
    answered = started.asked("ec2", OSAKA, TOKYO)
    spread = max(entry["ended"] for entry in answered) - answered[0]["started"]
    record_property("seconds_of_a_start_with_a_silent_region", round(spread, 2))


LOOKS = (
    "DescribeRouteTables",
    "DescribeTransitGatewayAttachments",
    "DescribeTransitGatewayPeeringAttachments",
    "DescribeTransitGatewayRouteTables",
    "SearchTransitGatewayRoutes",
)


@pytest.mark.parametrize("kind", ["hang", "refuse", "drop", "e503", "throttle"])
def test_monitor_writes_the_routes_of_a_returned_region(
    vip: Runner, cloud: Transit, kind: str
) -> None:
    lose(cloud, SINGAPORE, kind)
    before = cloud.targets()
    check_warning(vip.start("n2"), SINGAPORE)
    assert cloud.targets() == cloud.wanted("n2") | those_of(before, SINGAPORE)
    for _ in range(2):
        check_pending(vip, cloud, "n2", SINGAPORE)
    assert vip.probe("n2").code == OK
    cloud.lab.clear_faults()
    check_finished(vip, cloud, "n2", 2)


def test_monitor_writes_the_routes_of_a_slow_region(vip: Runner, cloud: Transit) -> None:
    patient = {"api_timeout": "10s", "timeout_ms": 60000}
    lose(cloud, SINGAPORE, "refuse")
    check_warning(vip.start("n2"), SINGAPORE)
    cloud.lab.clear_faults()
    lose(cloud, SINGAPORE, "slow", param=2500)
    check_finished(vip, cloud, "n2", 2, **patient)


def test_second_start_writes_deferred_routes(vip: Runner, cloud: Transit) -> None:
    lose(cloud, SINGAPORE)
    check_warning(vip.start("n2"), SINGAPORE)
    cloud.lab.clear_faults()
    again = vip.start("n2")
    assert (again.code, again.stderr) == (OK, "")
    assert cloud.targets() == cloud.wanted("n2")
    assert vip.monitor("n2").code == OK


def test_deferred_routes_of_both_addresses_are_written(vip: Runner, cloud: Transit) -> None:
    both = {"ip": f"{VIP} {VIP6}"}
    lose(cloud, SINGAPORE)
    check_warning(vip.start("n2", **both), SINGAPORE)
    cloud.lab.clear_faults()
    check_finished(vip, cloud, "n2", 4, **both)
    assert cloud.targets(ROUTE6) == cloud.wanted("n2", ROUTE6)


def test_both_other_regions_are_unreachable(vip: Runner, cloud: Transit) -> None:
    """The remaining node can still start, and each region is written when it returns."""
    lose(cloud, TOKYO)
    lose(cloud, SINGAPORE)
    before = cloud.targets()
    check_warning(vip.start("n2"), TOKYO, SINGAPORE)
    check_pending(vip, cloud, "n2", TOKYO, SINGAPORE)
    cloud.lab.clear_faults()
    lose(cloud, SINGAPORE)

    def is_written() -> bool:
        """A monitor leaves a region that answers too slowly to the next one."""
        assert vip.monitor("n2").code == DEGRADED
        return cloud.targets() == cloud.wanted("n2") | those_of(before, SINGAPORE)

    until(is_written, 60, f"a monitor to write the routes of {TOKYO}")
    cloud.lab.clear_faults()
    check_finished(vip, cloud, "n2", 2)


def test_active_region_is_lost_and_returns(vip: Runner, cloud: Transit) -> None:
    """The old node sees that it has lost the address and does not take it back."""
    assert vip.start("n1").code == OK
    lose(cloud, TOKYO, node="n2")
    check_warning(vip.start("n2"), TOKYO)
    seen = vip.monitor("n1")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    cloud.lab.clear_faults()
    check_finished(vip, cloud, "n2", 4)
    lost = vip.monitor("n1")
    assert (lost.code, cloud.writes(lost)) == (NOT_RUNNING, [])


# --- deferred writes --------------------------------------------------------------------------


@pytest.fixture
def half_done(vip: Runner, cloud: Transit) -> Runner:
    """n2 has started, but could not write Singapore's gateway tables after reading them."""
    lose(cloud, SINGAPORE, "e503", action=WRITE)
    check_warning(vip.start("n2"), SINGAPORE)
    cloud.lab.clear_faults()
    return vip


def test_deferred_writes_wait_for_the_end_of_maintenance(half_done: Runner, cloud: Transit) -> None:
    seen = half_done.monitor("n2", environment=in_maintenance(cloud.lab, "n2"))
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    check_finished(half_done, cloud, "n2", 2)


def test_failed_writes_are_repeated_later(half_done: Runner, cloud: Transit) -> None:
    check_finished(half_done, cloud, "n2", 2)


@pytest.mark.parametrize("changed", [BLACKHOLE, None])
def test_manually_changed_table_is_not_overwritten(
    half_done: Runner, cloud: Transit, changed: str | None
) -> None:
    cloud.set_target(VPCS, changed)
    seen = half_done.monitor("n2")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [WRITE])
    left = {name: to for name, to in cloud.wanted("n2").items() if name != VPCS}
    assert cloud.targets() == left | ({VPCS: changed} if changed else {})
    again = half_done.monitor("n2")
    assert (again.code, cloud.writes(again)) == (DEGRADED, [])
    for outcome in (seen, again):
        assert cloud.id(VPCS) in outcome.stderr
        assert SINGAPORE in outcome.stderr
    repaired = half_done.monitor("n2", on_drift="repair", create_routes="true")
    assert repaired.code == (DEGRADED if changed else OK)
    assert cloud.targets() == cloud.wanted("n2") | ({VPCS: changed} if changed else {})


def test_deferred_routes_wait_while_another_node_is_active(vip: Runner, cloud: Transit) -> None:
    """When another node takes the address, the deferred writes are not this node's task any
    longer.
    """
    lose(cloud, SINGAPORE)
    check_warning(vip.start("n2"), SINGAPORE)
    cloud.set_target(f"{TOKYO}/hub/vpcs", cloud.attachment(TOKYO, "vpc"))
    before = cloud.targets()
    cloud.lab.clear_faults()
    for _ in range(2):
        seen = vip.monitor("n2")
        assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    assert cloud.targets() == before


@pytest.mark.parametrize("taker", ["n2", "n3"])
def test_takeover_discards_deferred_routes(vip: Runner, cloud: Transit, taker: str) -> None:
    """n1 still has the address, as in a split cluster, and was never stopped."""
    cloud.set_targets(cloud.wanted("n2"))
    lose(cloud, SINGAPORE)
    check_warning(vip.start("n1"), SINGAPORE)
    cloud.lab.clear_faults()
    assert vip.start(taker).code == OK
    lost = vip.monitor("n1")
    assert (lost.code, cloud.writes(lost)) == (NOT_RUNNING, [])
    assert cloud.targets() == cloud.wanted(taker)
    # The test restores all tables except Singapore's. If n1 had deferred writes, it would now write
    # them.
    cloud.set_targets(cloud.wanted("n1") | {VPCS: BLACKHOLE, PEERS: BLACKHOLE})
    check_pending(vip, cloud, "n1", SINGAPORE)
    assert cloud.targets()[VPCS] == BLACKHOLE


def test_stop_discards_deferred_routes(vip: Runner, cloud: Transit) -> None:
    lose(cloud, SINGAPORE)
    check_warning(vip.start("n2"), SINGAPORE)
    stopped = vip.stop("n2")
    assert (stopped.code, stopped.stderr, stopped.requests) == (OK, "", [])
    cloud.lab.clear_faults()
    cloud.lab.exec("n2", "ip", "address", "add", f"{VIP}/32", "dev", "eth0")
    check_pending(vip, cloud, "n2", SINGAPORE)


def test_stop_while_all_regions_are_unreachable(vip: Runner, cloud: Transit) -> None:
    assert vip.start("n2").code == OK
    cloud.lab.fault("ec2", "hang")
    stopped = vip.stop("n2")
    assert (stopped.code, stopped.stderr, stopped.requests) == (OK, "", [])
    assert not cloud.has("n2")


# --- without a usable state directory ---------------------------------------------------------


def test_full_state_directory_keeps_the_marker(vip: Runner, cloud: Transit) -> None:
    with vip.state_mounted("n2", "size=64k"):
        cloud.lab.exec("n2", "dd", "if=/dev/zero", f"of={RSCTMP}/full", check=False)
        lose(cloud, SINGAPORE)
        check_warning(vip.start("n2"), SINGAPORE)
        check_pending(vip, cloud, "n2", SINGAPORE)
        cloud.lab.clear_faults()
        check_finished(vip, cloud, "n2", 2)


def test_missing_state_directory_turns_deferred_routes_into_drift(
    vip: Runner, cloud: Transit
) -> None:
    with vip.state_mounted("n2", "nr_inodes=1"):
        lose(cloud, SINGAPORE)
        check_warning(vip.start("n2"), "deferred writes not stored", SINGAPORE)
        check_pending(vip, cloud, "n2", SINGAPORE)
        cloud.lab.clear_faults()
        check_pending(vip, cloud, "n2", SINGAPORE)
        assert vip.monitor("n2", on_drift="repair").code == OK
        assert cloud.targets() == cloud.wanted("n2")


# --- the own region ----------------------------------------------------------------------------


@pytest.mark.parametrize("kind", ["hang", "refuse", "e500"])
def test_own_region_is_unreachable(vip: Runner, cloud: Transit, kind: str) -> None:
    assert vip.start("n1").code == OK
    lose(cloud, TOKYO, kind)
    policies = {"degraded": DEGRADED, "ok": OK, "fail": FAILED}
    for policy, code in policies.items():
        seen = vip.monitor("n1", on_unknown=policy, timeout_ms=SHORT_MS)
        assert (seen.code, cloud.writes(seen)) == (code, [])
    probe = vip.begin("n1", "monitor", timeout_ms=SHORT_MS)
    failed = vip.start("n3", timeout_ms=SHORT_MS)
    assert (failed.code, vip.end(probe).code, cloud.writes(failed)) == (FAILED, OK, [])
    assert cloud.targets() == cloud.wanted("n1")
    stopped = vip.stop("n1")
    assert (stopped.code, stopped.stderr, stopped.requests) == (OK, "", [])


def test_state_is_unknown_without_the_own_region(vip: Runner, cloud: Transit) -> None:
    assert vip.start("n1").code == OK
    lose(cloud, TOKYO)
    cloud.set_target(VPCS, BLACKHOLE)
    seen = vip.monitor("n1", on_unknown="ok", on_drift="repair", timeout_ms=SHORT_MS)
    assert (seen.code, cloud.writes(seen)) == (OK, [])


def test_silent_region_of_a_running_service(vip: Runner, cloud: Transit) -> None:
    """The region fails while the service is running: monitors name it and write nothing, and
    recover later.
    """
    assert vip.start("n1").code == OK
    lose(cloud, SINGAPORE)
    for _ in range(2):
        check_pending(vip, cloud, "n1", SINGAPORE)
    probed = vip.probe("n1")
    assert (probed.code, probed.stderr) == (OK, "")
    cloud.lab.clear_faults()
    seen = vip.monitor("n1")
    assert (seen.code, seen.stderr, cloud.writes(seen)) == (OK, "", [])
