# SPDX-License-Identifier: GPL-2.0-or-later
"""One cluster over two regions with two nodes each, and a quorum device in a third region.

The ready configuration is two-regions-quorum.xml. Failover is automatic inside a region,
and also between regions if fencing can prove that the lost nodes are off. Clients in all three
regions send requests during the tests. The event record must show that the address was never active
twice.
"""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import multi_region, ready_configurations, region_loss_chart
from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from harness.multi_region import ADDRESS, GROUP, MONITOR_S, STALE_S, URL, AllClientsWatch
from harness.service_watch import SETTLE_S
from lab import quorum
from lab.handle import Lab
from lab.state import until
from lab.timeline import Moment
from lab.topology import OSAKA, REGION

pytestmark = pytest.mark.long

LAB_NAME = lab_name("geo_quorum")
LAB_OPTIONS = {"scenario": "regions", "nodes": 4, "quorum_device": "arbiter"}
SCENARIO = "two-regions-quorum"
PICTURE = BUILD / "check" / "region-lost.svg"


@pytest.fixture
def watch(loaded: Lab, tmp_path: Path) -> Iterator[AllClientsWatch]:
    """Clients during the test, which begins with the service in its home region."""
    loaded.repair()
    with multi_region.asking(loaded, URL, tmp_path) as watch:
        if watch.region(watch.active) != REGION:
            multi_region.move(loaded, GROUP, watch.nodes_of(REGION)[0])
            watch.begin()
        yield watch


def test_validation_finds_nothing(loaded: Lab) -> None:
    """The check that the manual ends a set-up with is content on each node."""
    assert ready_configurations.findings(loaded) == []


def test_planned_move(watch: AllClientsWatch) -> None:
    """The operator moves the service to the other region and back; no node is fenced."""
    first = watch.active
    heir = watch.nodes_of(OSAKA)[0]
    multi_region.move(watch.lab, GROUP, heir)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "planned move")
    assert watch.answered_by == [first, heir]
    multi_region.move(watch.lab, GROUP, first)
    watch.wait_everywhere(first)
    assert watch.fail_count(ADDRESS) == 0
    assert watch.fenced == []


def test_node_killed_is_replaced_in_its_region(watch: AllClientsWatch) -> None:
    """The active node dies: the other node of its region takes over, and keeps the service."""
    victim = watch.active
    (heir,) = set(watch.nodes_of(REGION)) - {victim}
    watch.lab.kill(victim)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "node killed")
    watch.wait_online()
    until(
        lambda: quorum.voting(watch.lab.files, victim), SETTLE_S, f"the device to vote on {victim}"
    )
    watch.wait_everywhere(heir)
    assert watch.answered_by == [victim, heir]
    assert watch.fenced == [victim]


def test_region_without_network_is_fenced_and_replaced(watch: AllClientsWatch) -> None:
    """Only the home region's API is reachable: its nodes are fenced, and the other takes over."""
    first = watch.active
    watch.lab.cut_region(REGION, api=False)
    heir = watch.wait_active_in(OSAKA)
    watch.wait_everywhere(heir, but=REGION)
    watch.lab.heal_region(REGION)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "region's network lost")
    assert first in watch.fenced
    assert watch.answered_by == [first, heir]
    watch.wait_online()


def test_split_between_regions_one_side_continues(watch: AllClientsWatch) -> None:
    """The regions lose each other, but not the arbiter: the quorum device votes for one of them.

    That is the home region, because it has the node with the lowest id. The service is running in
    the other region and stops there before it starts at home.
    """
    loser = watch.nodes_of(OSAKA)[0]
    multi_region.move(watch.lab, GROUP, loser)
    watch.begin()
    multi_region.cut_between(watch.lab, watch.nodes_of(REGION), watch.nodes_of(OSAKA))
    heir = watch.wait_active_in(REGION)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "regions lose each other")
    assert loser in watch.fenced
    assert watch.answered_by == [loser, heir]
    watch.lab.heal()
    watch.wait_online()
    watch.wait_everywhere(heir)


def test_split_between_regions_home_keeps_the_service(watch: AllClientsWatch) -> None:
    """The service is running in the region that the device votes for: no client notices."""
    first = watch.active
    others = watch.nodes_of(OSAKA)
    multi_region.cut_between(watch.lab, watch.nodes_of(REGION), others)
    until(lambda: set(watch.fenced) == set(others), SETTLE_S, "home to fence the other side")
    watch.lab.heal()
    watch.wait_online()
    watch.wait_everywhere(first)
    watch.record_outages(SCENARIO, "regions lose each other, the service is on the side that stays")
    assert set(watch.fenced) == set(others)
    assert [what for what in watch.operations if what[2] == first] == []
    assert [seen.answered_by for seen in watch.of.values()] == [[first]] * len(watch.of)


def test_region_lost_with_its_api_waits_for_the_operator(watch: AllClientsWatch) -> None:
    """Nobody can prove that the home region is off: nothing moves until the operator confirms it.

    The home region has no quorum and stops the service itself. When it is back, its routes are
    changed to the new place.
    """
    lost = watch.nodes_of(REGION)
    multi_region.lose_region(watch.lab, REGION)
    began = time.monotonic()
    moments = [Moment(began, "Tokyo is lost, with its API")]
    multi_region.confirm_region_lost(watch, REGION)
    moments.append(Moment(time.monotonic(), f"the operator: {' and '.join(lost)} are off"))
    times = {"confirmed_s": moments[-1].t - began}
    heir = watch.wait_active_in(OSAKA)
    watch.wait_everywhere(heir, but=REGION)
    moments.append(Moment(time.monotonic(), "Osaka and Singapore are served"))
    reason = until(watch.degraded, SETTLE_S, "a monitor to miss the region")
    assert REGION in reason

    watch.lab.heal()
    moments.append(Moment(time.monotonic(), "Tokyo is back"))
    watch.wait_led_to(heir, REGION, STALE_S)
    moments.append(Moment(time.monotonic(), f"every route of Tokyo leads to {heir}"))
    times["stale_s"] = moments[-1].t - moments[-2].t
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "region lost with its API", **times)
    region_loss_chart.draw(watch, "A region is lost, and comes back", moments, PICTURE)
    assert watch.fenced == []
    watch.wait_online()
    watch.wait_everywhere(heir)
    watch.wait_monitor_succeeds(ADDRESS, MONITOR_S)
