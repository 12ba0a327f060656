# SPDX-License-Identifier: GPL-2.0-or-later
"""Following routes over regions, in snapshots of AWS's state with and without errors."""

import copy
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.aws_daemon import running
from lab import route_trace
from lab.topology import OSAKA, REGION, SINGAPORE, VIP, VIP6, describe, disable_source_dest_check

ROUTE = f"{VIP}/32"
Snapshot = dict[str, Any]


@pytest.fixture(scope="module")
def snapshots(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Snapshot]]:
    """The state of AWS in both scenarios; each test modifies its own copy."""
    found = {}
    for scenario in ("regions", "regions-chain"):
        document = describe("pytest", scenario, 2)
        disable_source_dest_check(document)
        with running(tmp_path_factory.mktemp("aws"), document) as aws:
            found[scenario] = aws.control.state()
    yield found


@pytest.fixture
def mesh(snapshots: dict[str, Snapshot]) -> Snapshot:
    return copy.deepcopy(snapshots["regions"])


@pytest.fixture
def chain(snapshots: dict[str, Snapshot]) -> Snapshot:
    return copy.deepcopy(snapshots["regions-chain"])


def _table(snapshot: Snapshot, region: str, name: str) -> dict[str, Any]:
    """Return a route table by the name in the results."""
    content, (owner, _, table) = snapshot["regions"][region], name.partition("/")
    if owner == "main":
        return next(item for item in content["route_tables"] if item["name"] == table)
    (gateway,) = content["transit_gateways"]
    return next(item for item in gateway["tables"] if item["name"] == table)


def _route(snapshot: Snapshot, region: str, name: str, destination: str = ROUTE) -> dict[str, Any]:
    routes = _table(snapshot, region, name)["routes"]
    return next(item for item in routes if item["destination"] == destination)


def _attachment(snapshot: Snapshot, region: str, to: str | None) -> dict[str, Any]:
    """Return the attachment of a region's VPC (None), or the one to another region."""
    attachments = snapshot["regions"][region]["tgw_attachments"]
    return next(item for item in attachments if item["peer_region"] == to)


def _eni(snapshot: Snapshot, node: str) -> dict[str, Any]:
    regions = snapshot["regions"].values()
    return next(eni for region in regions for eni in region["enis"] if eni["node"] == node)


@pytest.mark.parametrize("scenario", ["regions", "regions-chain"])
@pytest.mark.parametrize("destination", [ROUTE, f"{VIP6}/128"])
def test_follow_new_lab_twelve_tables_lead_to_n1(
    snapshots: dict[str, Snapshot], scenario: str, destination: str
) -> None:
    """Each region has two tables in the VPC and two in the gateway."""
    found = route_trace.follow(snapshots[scenario], destination)
    assert list(found) == [REGION, OSAKA, SINGAPORE]
    for ways in found.values():
        assert set(ways) == {"main/private-a", "main/private-c", "hub/vpcs", "hub/peers"}
        assert {way.node for way in ways.values()} == {"n1"}


def test_follow_two_hops_returns_every_table_on_the_path(chain: Snapshot) -> None:
    """From Singapore to Osaka through Tokyo."""
    to_osaka = _attachment(chain, REGION, OSAKA)["id"]
    for name in ("hub/vpcs", "hub/peers"):
        _route(chain, REGION, name)["attachment"] = to_osaka
        _route(chain, OSAKA, name)["attachment"] = _attachment(chain, OSAKA, None)["id"]
    _route(chain, OSAKA, "main/private-a")["target"] = _eni(chain, "n2")["id"]
    way = route_trace.follow(chain, ROUTE)[SINGAPORE]["main/private-c"]
    assert way.node == "n2"
    assert way.tables == (
        f"{SINGAPORE} main/private-c",
        f"{SINGAPORE} hub/vpcs",
        f"{REGION} hub/peers",
        f"{OSAKA} hub/peers",
        f"{OSAKA} main/private-a",
    )


def test_follow_route_of_one_address_missing_longer_prefix_decides(mesh: Snapshot) -> None:
    """The results contain only tables with exactly this route, but the packet may be routed by
    others on the way.
    """
    vpcs = _table(mesh, OSAKA, "hub/vpcs")
    vpcs["routes"].remove(_route(mesh, OSAKA, "hub/vpcs"))
    vpcs["routes"].append({**_route(mesh, OSAKA, "hub/peers"), "destination": "10.1.0.0/16"})
    found = route_trace.follow(mesh, ROUTE)[OSAKA]
    assert "hub/vpcs" not in found
    assert found["main/private-a"].node == "n1"


def test_follow_static_and_propagated_the_static_one_counts(mesh: Snapshot) -> None:
    """AWS uses the static one of two routes to the same destination, in any order."""
    routes = _table(mesh, SINGAPORE, "hub/vpcs")["routes"]
    announced = _attachment(mesh, SINGAPORE, None)["id"]
    propagated = {**_route(mesh, SINGAPORE, "hub/vpcs"), "attachment": announced}
    for place in (0, len(routes)):
        routes.insert(place, {**propagated, "type": "propagated"})
        assert route_trace.follow(mesh, ROUTE)[SINGAPORE]["main/private-a"].node == "n1"
        routes.pop(place)


# Failures between Osaka and n1.


def _no_route(aws: Snapshot) -> None:
    _table(aws, REGION, "hub/peers")["routes"].remove(_route(aws, REGION, "hub/peers"))


def _peering_gone_there(aws: Snapshot) -> None:
    aws["regions"][REGION]["tgw_attachments"].remove(_attachment(aws, REGION, OSAKA))


def _loop(aws: Snapshot) -> None:
    _route(aws, REGION, "hub/peers")["attachment"] = _attachment(aws, REGION, OSAKA)["id"]


def _interface_gone(aws: Snapshot) -> None:
    aws["regions"][REGION]["enis"].remove(_eni(aws, "n1"))


def _set(find: Callable[..., dict], *which: Any, **values: Any) -> Callable[[Snapshot], None]:
    return lambda aws: find(aws, *which).update(values)


OSAKA_VPC, OSAKA_HUB = f"{OSAKA} main/private-a", f"{OSAKA} hub/vpcs"
TOKYO_HUB, UNAVAILABLE = f"{REGION} hub/peers", ("not available", "tgw-attach-")


@pytest.mark.parametrize(
    ("break_it", "says"),
    [
        (_set(_route, OSAKA, "hub/vpcs", state="blackhole"), (OSAKA_HUB, ROUTE, "blackhole")),
        (_no_route, (TOKYO_HUB, VIP, "no route")),
        (
            _set(_attachment, OSAKA, None, state="deleted"),
            (OSAKA_VPC, "no available attachment", "tgw-"),
        ),
        (_set(_attachment, REGION, None, state="deleted"), (TOKYO_HUB, *UNAVAILABLE)),
        (_set(_attachment, OSAKA, REGION, state="deleting"), (OSAKA_HUB, *UNAVAILABLE)),
        (_peering_gone_there, (OSAKA_HUB, REGION, "no available peering")),
        (_set(_attachment, REGION, OSAKA, table=None), (REGION, "tgw-attach-", "no route table")),
        (_loop, ("loop", TOKYO_HUB)),
        (_set(_eni, "n1", source_dest_check=True), ("n1", "source/destination check")),
        (_set(_eni, "n1", instance_state="stopped"), ("n1", "stopped")),
        (_set(_eni, "n1", node=None), ("eni-", "not attached to a machine")),
        (_interface_gone, (f"{REGION} main/private-a", "eni-", "not a network interface")),
    ],
)
def test_follow_broken_link_returns_the_reason(mesh: Snapshot, break_it: Any, says: tuple) -> None:
    break_it(mesh)
    way = route_trace.follow(mesh, ROUTE)[OSAKA]["main/private-a"]
    assert way.node is None
    for word in says:
        assert word in way.reason


def test_addresses_single_addresses_of_both_families(mesh: Snapshot) -> None:
    assert route_trace.addresses(mesh) == [ROUTE, f"{VIP6}/128"]
