# SPDX-License-Identifier: GPL-2.0-or-later
"""Schedules are reproducible, have all kinds of events, and a cluster can survive them."""

import itertools
from collections.abc import Iterator

import pytest
from chaos import schedule
from chaos.schedule import AWS_SKEW_S, Event, Targets

TOKYO, OSAKA = "ap-northeast-1", "ap-northeast-3"
AGENTS = {"vip": "route-table-vip", "record": "route53-record", "probe": "nlb-health-probe"}
TWO = Targets({"n1": TOKYO, "n2": TOKYO}, {"db": ("n1", "n2"), "web": ("n1", "n2")}, AGENTS)
FOUR = Targets(
    {"n1": TOKYO, "n2": OSAKA, "n3": TOKYO, "n4": OSAKA},
    {"db": ("n1", "n3"), "far": ("n1", "n2", "n3", "n4"), "web": ("n2", "n4")},
    AGENTS,
)
SEEDS = range(40)
MINUTES = 20


@pytest.fixture(params=[TWO, FOUR], ids=["two", "four"])
def targets(request: pytest.FixtureRequest) -> Targets:
    return request.param


def schedules(targets: Targets, minutes: float = MINUTES) -> Iterator[list[Event]]:
    """Yield the schedule of each seed."""
    return (schedule.make(seed, minutes, targets) for seed in SEEDS)


def test_seed_reproduces_its_schedule(targets: Targets) -> None:
    printed = [schedule.text(events) for events in schedules(targets)]
    assert printed == [schedule.text(events) for events in schedules(targets)]
    assert len(set(printed)) == len(printed)


def test_long_runs_have_everything(targets: Targets) -> None:
    """Twenty minutes have at least forty events, and three such runs have all possible kinds."""
    wanted = set(schedule.KINDS)
    if len(targets.regions) == 1:
        wanted.remove(schedule.REGION)
    runs = list(schedules(targets))
    for three in zip(runs, runs[1:], runs[2:], strict=False):
        assert {event.kind for events in three for event in events} == wanted
    for events in runs:
        assert len(events) >= 40
        # On average a node loses power or network at least every three minutes.
        assert sum(event.disruptive and event.kind in schedule.NODE_KINDS for event in events) >= 6


@pytest.mark.parametrize("minutes", [3, 5, MINUTES])
def test_no_events_at_the_end(targets: Targets, minutes: float) -> None:
    """A run has events from its start, even a short one, and none in its last seconds."""
    for events in schedules(targets, minutes):
        assert events == sorted(events, key=lambda event: event.t)
        assert any(event.disruptive for event in events)
        assert all(event.t >= 0 and event.lasts >= 0 for event in events)
        assert max(event.ends for event in events) <= minutes * 60 - schedule.QUIET_S


def test_one_node_event_at_a_time(targets: Targets) -> None:
    """Between two disruptive events the cluster has time to recover."""
    for events in schedules(targets):
        disruptive = [event for event in events if event.disruptive]
        for one, next_one in itertools.pairwise(disruptive):
            assert next_one.t >= one.ends + 20
            if one.kind in schedule.NODE_KINDS:
                assert next_one.t >= one.t + 60


def test_outages_of_the_api_have_pauses(targets: Targets) -> None:
    """Outages are short and have pauses, so that fencing succeeds before Pacemaker gives up."""
    for events in schedules(targets):
        api = [
            event
            for event in events
            if not event.disruptive and event.kind in (schedule.API, schedule.CUT, schedule.REGION)
        ]
        assert all(event.lasts <= 40 for event in api)
        for one, next_one in itertools.pairwise(api):
            assert next_one.t >= one.ends + 20


def test_conflicting_events_do_not_overlap(targets: Targets) -> None:
    """A node has one outage of a kind at a time, and no start while calls are denied."""
    for events in schedules(targets):
        outages = [event for event in events if event.kind in (schedule.IMDS, schedule.DNS)]
        clocks = [event for event in events if event.kind == schedule.CLOCK]
        for one, other in itertools.combinations([*outages, *clocks], 2):
            if (one.kind, one.target) == (other.kind, other.target):
                assert one.ends < other.t
        killed = [event for event in events if event.kind == schedule.KILL_AGENT]
        denied = [event for event in events if event.params.get("kind") == "denied"]
        for one, other in itertools.product(killed, denied):
            assert one.ends + 20 < other.t or other.ends + 20 < one.t
        far_off = [event for event in clocks if abs(event.params["seconds"]) >= AWS_SKEW_S]
        assert all(event.disruptive for event in far_off)


def test_targets_exist(targets: Targets) -> None:
    nodes, groups = set(targets.nodes), set(targets.groups)
    allowed = {
        schedule.REGION: set(targets.regions),
        schedule.MOVE: groups,
        schedule.API: {"ec2", "route53", "*"},
        schedule.KILL_AGENT: set(targets.agents),
        **dict.fromkeys((schedule.KILL, schedule.FREEZE, schedule.CUT), nodes | groups),
        schedule.STANDBY: nodes | groups,
    }
    for events in schedules(targets):
        for event in events:
            assert event.target in allowed.get(event.kind, nodes)


def test_agents_are_killed_at_all_stages() -> None:
    """Some are killed before their first request, some during one, some starts after a write."""
    after_ms = [
        event.params["after_ms"]
        for events in schedules(FOUR)
        for event in events
        if event.kind == schedule.KILL_AGENT
    ]
    assert min(after_ms) >= 1
    assert max(after_ms) <= 500
    for below_ms, share in ((8, 1 / 3), (63, 2 / 3), (100, 0.74)):
        assert abs(sum(ms < below_ms for ms in after_ms) / len(after_ms) - share) < 0.1


def test_a_group_needs_two_nodes() -> None:
    """Otherwise the loss of one node would end the service."""
    with pytest.raises(ValueError, match="group db needs at least two of the nodes"):
        schedule.make(1, MINUTES, Targets(TWO.nodes, {"db": ("n1",)}, AGENTS))


def test_ambiguous_name_is_refused() -> None:
    """A target is either a node or a group."""
    with pytest.raises(ValueError, match="'n1' is the name of a group and of something else"):
        schedule.make(1, MINUTES, Targets(TWO.nodes, {"n1": ("n1", "n2")}, AGENTS))
