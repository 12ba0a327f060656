# SPDX-License-Identifier: GPL-2.0-or-later
"""One cluster over two regions, and a DNS name for the address of the active region.

The ready configuration is two-regions-dns.xml. Clients in all three regions resolve the
name and keep the answer for its TTL.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import multi_region, ready_configurations, services, status
from harness.lab_names import lab_name
from harness.multi_region import ADDRESS, GROUP, PROGRAM, AllClientsWatch
from harness.service_watch import WatchedGroup
from lab.handle import Lab
from lab.topology import OSAKA, OWN_ADDRESSES, REGION, ZONE

pytestmark = pytest.mark.long

LAB_NAME = lab_name("geo_dns")
LAB_OPTIONS = {"scenario": "regions-dns", "nodes": 4, "quorum_device": "arbiter"}
SCENARIO = "two-regions-dns"
AGENT = "route53-record"
NAME = f"db.{ZONE}".rstrip(".")
RECORD = "name"  # the resource
URL = f"http://{NAME}:{services.WEB_PORT}/"


def record_values(lab: Lab) -> list[str]:
    """Return the values of the name in Route 53."""
    (zone,) = lab.state()["zones"]
    return next(record["values"] for record in zone["records"] if record["type"] == "A")


def by_name(region: str) -> WatchedGroup:
    """Return the group as clients in a region reach it by name."""

    def owners(lab: Lab) -> set[str | None]:
        return {
            way.node
            for address in record_values(lab)
            for way in lab.reaches(f"{address}/32")[region].values()
        }

    return WatchedGroup(GROUP, [ADDRESS, PROGRAM, RECORD], PROGRAM, owners)


@pytest.fixture
def watch(loaded: Lab, tmp_path: Path) -> Iterator[AllClientsWatch]:
    """Clients during the test, which begins when the service is stable."""
    loaded.repair()
    with multi_region.clients(loaded, URL, tmp_path, resolve="A") as records:
        watch = AllClientsWatch(loaded, records, by_name)
        watch.begin()
        yield watch


def test_validation_finds_nothing(loaded: Lab) -> None:
    """crm_resource ignores the rule that gives Osaka its address, but `ocf-aws check` does not."""

    def needs_no_rule(resource, node):
        return resource != ADDRESS or loaded.topology.member(node).region == REGION

    assert ready_configurations.findings(loaded, may_run=needs_no_rule) == []
    status.wait_for(loaded, "n1", None)
    assert status.ask(loaded, "n1", "check").problems == set()


def test_planned_move_to_the_other_region(watch: AllClientsWatch) -> None:
    """The operator moves the service, and the name gets the other region's address."""
    first = watch.active
    other = OSAKA if watch.region(first) == REGION else REGION
    heir = watch.nodes_of(other)[0]
    multi_region.move(watch.lab, GROUP, heir)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "planned move", AGENT)
    assert record_values(watch.lab) == [OWN_ADDRESSES[other]]
    assert watch.answered_by == [first, heir]
    assert watch.fail_count(ADDRESS) == watch.fail_count(RECORD) == 0
    assert watch.fenced == []


def test_node_killed_is_replaced_in_its_region(watch: AllClientsWatch) -> None:
    """The other node of the region has the same address, so Route 53 needs no change."""
    multi_region.move(watch.lab, GROUP, watch.nodes_of(REGION)[0])
    watch.begin()
    watch.lab.clear_requests()
    victim = watch.active
    (heir,) = set(watch.nodes_of(REGION)) - {victim}
    watch.lab.kill(victim)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "node killed", AGENT)
    assert record_values(watch.lab) == [OWN_ADDRESSES[REGION]]
    assert "ChangeResourceRecordSets" not in [entry["action"] for entry in watch.lab.requests()]
    assert watch.answered_by == [victim, heir]
    assert watch.fenced == [victim]
    watch.wait_online()


def test_last_node_of_a_region_killed_is_replaced_in_the_other(watch: AllClientsWatch) -> None:
    """Clients reach the other region when their cached answer expires."""
    first = watch.active
    home = watch.region(first)
    (neighbour,) = set(watch.nodes_of(home)) - {first}
    watch.lab.stop_cluster(neighbour)
    watch.lab.kill(first)
    heir = watch.wait_active_in(OSAKA if home == REGION else REGION)
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "region's nodes lost", AGENT)
    assert watch.answered_by == [first, heir]
    assert watch.fenced == [first]
    watch.lab.start_cluster(neighbour)
    watch.wait_online()


def test_region_lost_with_its_api_waits_for_the_operator(watch: AllClientsWatch) -> None:
    """The lost region stops the service. When the operator confirms that it is off, the name gets
    the other region's address.
    """
    multi_region.move(watch.lab, GROUP, watch.nodes_of(REGION)[0])
    watch.begin()
    multi_region.lose_region(watch.lab, REGION)
    multi_region.confirm_region_lost(watch, REGION)
    heir = watch.wait_active_in(OSAKA)
    watch.wait_everywhere(heir, but=REGION)
    assert record_values(watch.lab) == [OWN_ADDRESSES[OSAKA]]
    watch.lab.heal()
    watch.wait_everywhere(heir)
    watch.record_outages(SCENARIO, "region lost with its API", AGENT)
    assert watch.fenced == []
    watch.wait_online()
    watch.wait_everywhere(heir)
