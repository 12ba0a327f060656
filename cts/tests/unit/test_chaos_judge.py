# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks of chaos runs: for each rule a history that violates it, and one that almost does."""

import itertools
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from chaos import causes, judge, record, report, schedule, told
from chaos.__main__ import figures
from chaos.causes import MAX_RECOVERY_S, MOVE_S, RETRY_PAUSE_S
from chaos.history import (
    AnswerPeriod,
    AwsOwners,
    FinalOwners,
    Group,
    History,
    PlayedEvent,
    Power,
    Told,
)
from lab.history import ActivePeriod, Alarm, Failure, NodeEvent, Operation
from lab.watchdog import Reset

LENGTH_S = 300.0
NODES = ("n1", "n2")
VIP, SERVICE = "elastic-ip", "service"

KILL_N1 = PlayedEvent(schedule.KILL, "n1", ("n1",), {}, 100.0, 100.0)
FENCED_N1 = NodeEvent(112.0, "fenced", "n1")
OFF_N1 = Power(100.0, "n1", "off")


def api(began: float, ended: float, kind: str = "refuse", node: str | None = None) -> PlayedEvent:
    nodes = (node,) if node else ()
    return PlayedEvent(schedule.API, "ec2", nodes, {"kind": kind, "node": node}, began, ended)


def freeze(began: float, ended: float, node: str = "n1") -> PlayedEvent:
    return PlayedEvent(schedule.FREEZE, node, (node,), {}, began, ended)


def cut(began: float, ended: float) -> PlayedEvent:
    return PlayedEvent(schedule.CUT, "n1", ("n1",), {"nodes": True, "aws": False}, began, ended)


def route53(began: float, ended: float) -> PlayedEvent:
    """Return an outage of a service that the group does not use."""
    return PlayedEvent(schedule.API, "route53", (), {"kind": "hang"}, began, ended)


def on_node(what: str, node: str, began: float, ended: float, **params: Any) -> PlayedEvent:
    return PlayedEvent(what, node, (node,), params, began, ended)


def agent_killed(t: float, action: str, node: str = "n1") -> PlayedEvent:
    params = {"action": action, "standby": False, "signal": "KILL", "after_ms": 10}
    return PlayedEvent(schedule.KILL_AGENT, VIP, (node,), params, t, t)


def history(
    *tenures: tuple[str, float, float],
    troubles: tuple[PlayedEvent, ...] = (),
    stops: bool = True,
    **more: Any,
) -> History:
    """Return a run in which nodes have a group one after the other, and answer while they have it.

    With `stops` they stop it cleanly.
    """
    operations = []
    for node, began, ended in tenures:
        operations += [Operation(began, "start", name, node, "ok") for name in (VIP, SERVICE)]
        if stops and ended < LENGTH_S:
            operations += [Operation(ended, "stop", name, node, "ok") for name in (SERVICE, VIP)]
    answers = []
    for (node, began, ended), after in zip(tenures, [*tenures[1:], None], strict=True):
        answers.append(AnswerPeriod(max(began, 0.0), ended, node))
        if after and after[1] > ended:
            answers.append(AnswerPeriod(ended, after[1], None))
    last = tenures[-1][0]
    group = Group(
        name="web",
        resources=(VIP, SERVICE),
        nodes=NODES,
        answers=tuple(answers),
        shown=tuple(AwsOwners(began, (node,)) for node, began, _ended in tenures),
        holdings={
            name: tuple(ActivePeriod(node, began, ended) for node, began, ended in tenures)
            for name in (VIP, SERVICE)
        },
        end=FinalOwners(last, (last,), (last,)),
    )
    return _with_stops(History(1, LENGTH_S, NODES, (group,), troubles, tuple(operations), **more))


def _with_stops(run: History) -> History:
    """Let EC2 stop the instance of each node that was fenced."""
    fenced = (each for each in run.verdicts if each.what == "fenced")
    stopped = tuple(NodeEvent(each.t - 1, "stopped", each.node) for each in fenced)
    return replace(run, stopped=stopped)


def changed(found: History, **fields: Any) -> History:
    """Return the same run with other fields of its group."""
    (group,) = found.groups
    return replace(found, groups=(replace(group, **fields),))


def broken(found: History) -> set[str]:
    """Return the rules that a run violates."""
    return {violation.invariant for violation in judge.violations(found)}


CALM = history(("n1", -10.0, LENGTH_S))
# Killed, fenced, and started on the other node.
LOST = {"stops": False, "verdicts": (FENCED_N1,), "power": (OFF_N1,)}
FAILED_OVER = history(("n1", -10.0, 100.0), ("n2", 115.0, LENGTH_S), troubles=(KILL_N1,), **LOST)


def without(**changes: Any) -> History:
    """Return the failover with other fields of the run."""
    return _with_stops(replace(FAILED_OVER, **changes))


def fell(back_s: float, *more: PlayedEvent) -> History:
    """Return the failover with a given end and additional events."""
    tenures = ("n1", -10.0, 100.0), ("n2", back_s, LENGTH_S)
    return history(*tenures, troubles=(KILL_N1, *more), **LOST)


def restarted(*troubles: PlayedEvent, **more: Any) -> History:
    """Return a run in which the group restarts on its node."""
    return history(("n1", -10.0, 100.0), ("n1", 102.0, LENGTH_S), troubles=troubles, **more)


def moved(*troubles: PlayedEvent, **more: Any) -> History:
    """Return a run with a planned move."""
    return history(("n1", -10.0, 100.0), ("n2", 103.0, LENGTH_S), troubles=troubles, **more)


def answered(run: History, *turns: tuple[float, str | None]) -> History:
    """Return a run in which n1 answers clients at first, and others from the given times on."""
    periods = itertools.pairwise([(0.0, "n1"), *turns, (LENGTH_S, None)])
    return changed(run, answers=tuple(AnswerPeriod(t, end, who) for (t, who), (end, _) in periods))


def silent(began: float, ended: float, *troubles: PlayedEvent) -> History:
    """Return a run with an outage while the cluster does nothing."""
    return answered(replace(CALM, troubles=troubles), (began, None), (ended, "n1"))


def also_held(began: float, ended: float) -> History:
    """Return a run in which the other node has the service too."""
    held = dict(CALM.groups[0].holdings)
    held[SERVICE] = (*held[SERVICE], ActivePeriod("n2", began, ended))
    return changed(CALM, holdings=held)


def shown(turns: dict[float, tuple[str, ...]], *troubles: PlayedEvent) -> History:
    """Return a run in which AWS leads to other nodes while clients are still served."""
    owners = (AwsOwners(t, nodes) for t, nodes in {-10.0: ("n1",), **turns}.items())
    return changed(replace(CALM, troubles=troubles), shown=tuple(owners))


def fenced(t: float, node: str = "n1") -> NodeEvent:
    return NodeEvent(t, "fenced", node)


def fenced_in_vain(trouble: PlayedEvent) -> History:
    """Return a run in which the group stays where it is, although its node is fenced."""
    return _with_stops(replace(CALM, troubles=(trouble,), verdicts=(fenced(103),)))


def failed(action: str, t: float, *troubles: PlayedEvent, base: History = CALM) -> History:
    """Return a run with a failed action on the first node."""
    failure = Failure(t, action, VIP, "n1", "error")
    return replace(base, troubles=troubles, failures=(failure,))


STANDBY = PlayedEvent(schedule.STANDBY, "n1", ("n1",), {}, 98.0, 120.0)
SKEWED_N1 = on_node(schedule.CLOCK, "n1", 99, 120, seconds=7200)
MOVE = PlayedEvent(schedule.MOVE, "web", ("n1",), {}, 98.0, 120.0)


# Histories by the rules that they violate.
HISTORIES = {
    (): {
        "calm": CALM,
        "killed": FAILED_OVER,
        "moved": moved(MOVE),
        "record-is-late": answered(moved(MOVE), (100.4, "n2")),
        "blip": silent(100, 100.9),
        "frozen": silent(100, 102, freeze(100, 101.5)),
        "slow-failover": fell(151),
        "hindered": fell(190, api(90, 130)),
        "answers-soon-after-its-start": answered(FAILED_OVER, (100, None), (134, "n2")),
        "standby": moved(STANDBY),
        "start-killed": moved(agent_killed(99, "start")),
        "monitor-killed-no-api": moved(agent_killed(99, "monitor"), api(95, 140)),
        "by-a-killed-monitor": restarted(agent_killed(99, "monitor")),
        "cut-off": without(troubles=(cut(100, 130),)),
        "fenced-for-a-killed-stop": without(troubles=(agent_killed(99, "stop"),)),
        "killed-and-failed": failed("monitor_10000", 100, agent_killed(99, "monitor")),
        "start-hindered": failed("start_0", 103, MOVE, api(95, 110), base=moved(MOVE)),
        "failed-when-thawed": failed("monitor_10000", 100, freeze(90, 99)),
        "soon-put-right": shown({100: ("n2",), 119: ("n1",)}),
        "nowhere-for-a-moment": shown({290: ()}),
        "could-not-be-put-right": shown({100: ("n2",), 150: ("n1",)}, api(99, 140)),
    },
    ("one owner",): {
        "held-by-two": also_held(100, 101),
        "overlap-in-a-move": history(("n1", -10, 100), ("n2", 99.9, LENGTH_S), troubles=(MOVE,)),
    },
    ("answered by owner",): {
        "two-answer": answered(FAILED_OVER, (100, None), (115, "n2"), (150, "n1"), (151, "n2")),
        "old-node-goes-on": answered(moved(MOVE), (102, "n2")),
    },
    ("clients served",): {
        "outage-of-nothing": silent(100, 102),
        "outage-of-the-api": silent(100, 102, api(90, 120)),
        "outage-of-imds": silent(100, 102, on_node(schedule.IMDS, "n1", 90, 120, kind="hang")),
        "outage-of-credentials": silent(100, 102, on_node(schedule.ROTATE, "n1", 99, 99)),
        "outage-of-the-clock": silent(100, 102, SKEWED_N1),
        "frozen-afterwards": silent(100, 102, freeze(104, 105.5)),
        "n2-frozen": silent(100, 102, freeze(100, 101.5, "n2")),
        "answers-long-after-its-start": answered(FAILED_OVER, (100, None), (136, "n2")),
    },
    ("failover explained",): {
        "moved-by-a-short-freeze": moved(freeze(99, 100)),
        "monitor-killed": moved(agent_killed(99, "monitor")),
    },
    ("failover explained", "clients served"): {
        "too-slow": fell(153),
        "hindered-too-slow": fell(205, api(90, 130)),
        "api-back": fell(LENGTH_S - 1, api(90, 130)),
        "only-the-dead-hindered": fell(190, api(90, 130, node="n1")),
        "hindered-later": fell(190, api(182, 186)),
        "moved-by-itself": moved(),
        "moved-by-the-api": moved(api(90, 130)),
        "moved-to-the-frozen": moved(freeze(90, 130, "n2")),
        "the-other-on-standby": moved(replace(STANDBY, nodes=("n2",), target="n2")),
    },
    ("restart explained", "clients served"): {
        "restarted": restarted(),
        "by-the-api": restarted(api(90, 130)),
        "by-another-monitor": restarted(replace(agent_killed(99, "monitor"), target="other")),
    },
    ("fenced first",): {
        "never-fenced": without(verdicts=()),
        "fenced-later": without(verdicts=(fenced(120),)),
    },
    ("fenced first", "fencing explained"): {
        "the-other-fenced": without(verdicts=(fenced(112, "n2"),)),
    },
    ("fencing explained",): {
        "fenced-twice": without(verdicts=(FENCED_N1, fenced(125))),
        "both-fenced": without(troubles=(cut(100, 130),), verdicts=(FENCED_N1, fenced(113, "n2"))),
        "fenced-for-a-short-freeze": fenced_in_vain(freeze(100, 101.5)),
        "fenced-for-the-api": fenced_in_vain(api(90, 130)),
    },
    ("fencing explained", "failover explained", "clients served"): {
        "fenced-by-itself": without(troubles=()),
    },
    ("fail-count explained",): {
        "monitor-failed": failed("monitor_10000", 100),
        "failed-by-api": failed("monitor_10000", 100, api(90, 130)),
        "start-failed": failed("start_0", 103, MOVE, base=moved(MOVE)),
        "failed-when-the-other-thawed": failed("monitor_10000", 100, freeze(90, 99, "n2")),
    },
    ("owner in AWS",): {
        "led-elsewhere": shown({100: ("n2",), 125: ("n1",)}),
        "astray-in-turns": shown({100: ("n1", "n2"), 112: ("n2",), 124: ("n1",)}),
    },
    ("recovered",): {"broken": replace(CALM, broken=(100.0,))},
    ("all agree",): {
        "not-running": changed(CALM, end=FinalOwners(None, (), (None,))),
        "aws-disagrees": changed(CALM, end=FinalOwners("n1", ("n2",), ("n1",))),
        "some-unanswered": changed(CALM, end=FinalOwners("n1", ("n1",), ("n1", None))),
    },
    ("nothing left",): {"something-left": replace(CALM, left=("a file",))},
    ("audit",): {"found-by-the-audit": replace(CALM, audited=("own routes: a route",))},
}


@pytest.mark.parametrize(
    ("run", "invariants"),
    [
        pytest.param(run, set(invariants), id=name)
        for invariants, runs in HISTORIES.items()
        for name, run in runs.items()
    ],
)
def test_each_history_violates_the_expected_rules(run: History, invariants: set[str]) -> None:
    assert broken(run) == invariants, judge.violations(run)


def test_killed_stop_causes_fencing() -> None:
    """After a killed stop the node is fenced, and all its groups move."""
    stop = replace(agent_killed(100, "stop"), target="other")
    assert broken(without(troubles=(stop,))) == set()
    elsewhere = replace(stop, nodes=("n2",))
    assert {"fencing explained", "failover explained"} <= broken(without(troubles=(elsewhere,)))
    start = replace(agent_killed(100, "start"), target="other")
    assert {"fencing explained", "failover explained"} <= broken(without(troubles=(start,)))


def test_fencing_needs_a_stopped_instance() -> None:
    """Fencing succeeded without an answer of EC2, or with that of an earlier fencing."""
    assert broken(replace(FAILED_OVER, stopped=())) == {"fenced when stopped"}
    earlier = (NodeEvent(50.0, "fenced", "n1"), FENCED_N1)
    before = (NodeEvent(49.0, "stopped", "n1"),)
    run = replace(FAILED_OVER, verdicts=earlier, stopped=before)
    assert "fenced when stopped" in broken(run)


def with_watchdogs(run: History, *resets: Reset) -> History:
    """Return the run in a cluster with both fencing levels, in which EC2 stops no instance."""
    off = tuple(Power(reset.t, reset.node, "off") for reset in resets)
    return replace(run, second_level_s=26, stopped=(), resets=resets, power=(*run.power, *off))


FROZEN = replace(FAILED_OVER, troubles=(freeze(100, 140),), power=())
RESET_N1 = Reset(105.0, "n1", "timeout")


def test_second_level_needs_a_node_without_power() -> None:
    assert broken(with_watchdogs(FAILED_OVER)) == set()
    assert broken(with_watchdogs(FROZEN, RESET_N1)) == set()
    assert broken(with_watchdogs(FROZEN)) == {"fenced when stopped"}
    too_late = replace(RESET_N1, t=FENCED_N1.t + 1)
    assert broken(with_watchdogs(FROZEN, too_late)) == {"fenced when stopped"}


@pytest.mark.parametrize(
    "run",
    [
        with_watchdogs(CALM, RESET_N1),
        with_watchdogs(replace(CALM, troubles=(api(90, 130),)), RESET_N1),
        with_watchdogs(replace(CALM, troubles=(freeze(100, 101),)), RESET_N1),
        with_watchdogs(FROZEN, RESET_N1, Reset(106.0, "n2", "sbd")),
        with_watchdogs(FROZEN, RESET_N1, Reset(130.0, "n1", "sbd")),
        with_watchdogs(FAILED_OVER, Reset(130.0, "n1", "sbd")),
    ],
    ids=["calm", "outage", "short freeze", "other node", "twice", "after a power loss"],
)
def test_reset_of_a_healthy_node(run: History, tmp_path: Path) -> None:
    assert broken(run) == {"reset explained"}
    run.save(tmp_path / "history.json")
    assert History.load(tmp_path / "history.json") == run


def test_outage_of_ec2_does_not_excuse_a_late_second_level() -> None:
    def fenced_at(t: float) -> History:
        run = fell(t + 3, api(95, 190))
        return _with_stops(replace(run, verdicts=(fenced(t),)))

    assert broken(fenced_at(200)) == set()
    assert broken(with_watchdogs(fenced_at(190))) == set()
    assert broken(with_watchdogs(fenced_at(200))) == {"fencing explained"}


def test_cut_of_four() -> None:
    """Of four nodes the one that is cut off is fenced, of two either of them."""
    run = without(troubles=(replace(cut(100, 130), nodes=("n2",), target="n2"),))
    assert broken(run) == set()
    of_four = replace(run, nodes=("n1", "n2", "n3", "n4"))
    assert broken(of_four) == {"fencing explained", "failover explained", "clients served"}


def test_failed_start_is_retried() -> None:
    """After failed starts the cluster retries when failure-timeout has passed."""
    failure = Failure(135.0, "start_0", VIP, "n2", "error")
    assert broken(fell(200)) == {"clients served", "failover explained"}
    run = replace(fell(200), failures=(failure,))
    assert broken(run) == {"fail-count explained"}


def bound(event: PlayedEvent, *delaying_events: PlayedEvent, **more: Any) -> float:
    """Return how long an event explains an outage of a group that may run on two of three nodes."""
    run = history(("n1", -10.0, LENGTH_S), troubles=(event, *delaying_events), **more)
    run = replace(run, nodes=tuple(REGIONS))
    return judge.deadline(run, event, "outage", LENGTH_S, run.groups[0]) - event.began


REGIONS = {"n1": "tokyo", "n2": "tokyo", "n3": "osaka"}
IMDS_N1, IMDS_N2, IMDS_N3 = (on_node(schedule.IMDS, n, 90, 130, kind="refuse") for n in REGIONS)
SKEWED_N2 = on_node(schedule.CLOCK, "n2", 90, 130, seconds=7200)
TOKYO_API = PlayedEvent(schedule.REGION, "tokyo", (), {"api": True, "network": False}, 90, 130)
OTHER_REGION = PlayedEvent(schedule.API, "ec2", (), {"kind": "refuse", "region": "osaka"}, 90, 130)
# An event, and an outage of a service that its fencing or start does not need, or needs.
UNRELATED = {
    "service-that-nobody-asks": (KILL_N1, route53(90, 130)),
    "on-the-lost-node": (KILL_N1, IMDS_N1),
    "clock-of-one-that-may-fence": (KILL_N1, SKEWED_N2),
    "credentials": (KILL_N1, on_node(schedule.ROTATE, "n2", 99, 99, expire_old=True)),
    "long-over": (KILL_N1, on_node(schedule.IMDS, "n2", 20, 60, kind="hang")),
    "too-late": (KILL_N1, api(165, 180)),
    "move-and-another-service": (MOVE, route53(90, 130)),
    "move-and-a-clock": (MOVE, SKEWED_N2),
    "move-and-another-node": (MOVE, IMDS_N3),
    "move-and-another-region": (MOVE, OTHER_REGION),
}
NEEDED = {
    "api": (KILL_N1, api(90, 130)),
    "api-of-the-survivor": (KILL_N1, api(90, 130, node="n2")),
    "imds": (KILL_N1, IMDS_N2),
    "imds-of-one-that-may-fence": (KILL_N1, IMDS_N3),
    "dns": (KILL_N1, on_node(schedule.DNS, "n2", 90, 130, kind="hang")),
    "cut-from-aws": (KILL_N1, on_node(schedule.CUT, "n2", 90, 130, aws=True)),
    "region": (KILL_N1, TOKYO_API),
    "fence-devices-of-another-region": (KILL_N1, OTHER_REGION),
    "hangs-beyond-its-end": (KILL_N1, api(50, 95, kind="hang")),
    "move-and-its-service": (MOVE, api(90, 130)),
    "move-and-its-node": (MOVE, IMDS_N2),
}


@pytest.mark.parametrize("case", UNRELATED)
def test_unrelated_outage_does_not_extend_the_limit(case: str) -> None:
    event, other = UNRELATED[case]
    assert bound(event, other, regions=REGIONS) == bound(event, regions=REGIONS)


@pytest.mark.parametrize("case", NEEDED)
def test_outage_of_a_needed_service_extends_the_limit(case: str) -> None:
    event, other = NEEDED[case]
    assert bound(event, regions=REGIONS) < bound(event, other, regions=REGIONS) <= MAX_RECOVERY_S


def test_simultaneous_delays_count_once() -> None:
    """Overlapping delays count from the first start to the last end."""
    one = bound(KILL_N1, api(95, 135))
    assert bound(KILL_N1, api(95, 125), IMDS_N2, api(105, 135)) == one
    assert one == 35 + RETRY_PAUSE_S + MOVE_S


def test_delays_extend_the_limit_only_up_to_a_maximum() -> None:
    """A service that never returns is a violation."""
    outages = [api(t, t + 20, kind="hang") for t in range(90, 290, 30)]
    assert bound(KILL_N1, *outages) == MAX_RECOVERY_S


def test_outage_on_a_returned_node_extends_the_limit() -> None:
    """After its boot the node may start the group, so an outage there causes a delay."""
    event = on_node(schedule.IMDS, "n1", 120, 150, kind="hang")
    assert bound(KILL_N1, event, power=(OFF_N1, Power(115.0, "n1", "on"))) > bound(KILL_N1)


def test_other_groups_of_a_lost_node_extend_the_limit() -> None:
    """Pacemaker starts a lost node's groups one after the other; a moved group does not wait."""
    run = history(("n1", -10.0, LENGTH_S), troubles=(KILL_N1, MOVE, route53(90, 130)))
    (group,) = run.groups
    held = dict.fromkeys(("mail", "route53-record"), group.holdings[VIP])
    other = replace(group, name="mail", resources=tuple(held), holdings=held)
    both = replace(run, groups=(group, other))
    for event, longer in ((KILL_N1, True), (MOVE, False)):
        alone, together = (
            judge.deadline(each, event, "outage", LENGTH_S, group) for each in (run, both)
        )
        assert (together > alone) == longer


def test_one_event_moves_a_group_once() -> None:
    """A second failover needs another event, or a failed start."""
    tenures = ("n1", -10.0, 100.0), ("n2", 103.0, 110.0), ("n1", 112.0, LENGTH_S)
    twice = history(*tenures, troubles=(MOVE,))
    assert broken(twice) == {"failover explained"}
    (wrong,) = judge.violations(twice)
    assert "web moved from n2 to n1; move web (n1) already explains another one" in str(wrong)
    back = replace(MOVE, nodes=("n2",), began=109.0)
    assert broken(history(*tenures, troubles=(MOVE, back))) == set()
    killed = agent_killed(104, "start", "n2")
    assert broken(history(*tenures, troubles=(MOVE, killed))) == set()
    failure = Failure(104.0, "start_0", VIP, "n2", "error")
    moves = judge.failovers(history(*tenures, troubles=(MOVE, killed), failures=(failure,)))
    assert [move.cause for move in moves] == [MOVE, killed]


def test_failed_start_allows_another_move() -> None:
    """After a delayed start has failed, the next one is on another node."""
    tenures = ("n1", -10.0, 100.0), ("n2", 103.0, 110.0), ("n1", 112.0, LENGTH_S)
    failure = Failure(109.0, "start_0", VIP, "n2", "error")
    run = history(*tenures, troubles=(MOVE, api(95, 108)), failures=(failure,))
    assert broken(run) == set()
    once_more = (*tenures[:2], ("n1", 112.0, 114.0), ("n2", 116.0, LENGTH_S))
    run = history(*once_more, troubles=(MOVE, api(95, 108)), failures=(failure,))
    assert broken(run) == {"failover explained"}


def test_one_event_restarts_a_group_once() -> None:
    """A second restart needs another event."""
    tenures = ("n1", -10.0, 100.0), ("n1", 102.0, 105.0), ("n1", 107.0, LENGTH_S)
    killed = agent_killed(99, "monitor")
    assert broken(history(*tenures, troubles=(killed,))) == {"restart explained"}
    again = agent_killed(104, "monitor")
    assert broken(history(*tenures, troubles=(killed, again))) == set()


def test_one_event_explains_a_failure_once() -> None:
    """A killed agent explains one failure, and a frozen node one for each action."""
    killed = agent_killed(99, "monitor")
    one = Failure(100.0, "monitor_10000", VIP, "n1", "error")
    other = Failure(101.0, "monitor_67000", VIP, "n1", "error")
    run = replace(CALM, troubles=(killed,), failures=(one, other))
    assert broken(run) == {"fail-count explained"}
    frozen = replace(run, troubles=(freeze(90, 99),))
    assert broken(frozen) == set()
    again = replace(one, t=110.0)
    assert broken(replace(frozen, failures=(one, again))) == {"fail-count explained"}


def test_each_event_explains_one_fencing() -> None:
    """Each of two events explains one fencing, even if the later one could explain both."""
    kills = KILL_N1, replace(KILL_N1, began=102.0, ended=102.0)
    fencings = NodeEvent(112.0, "fenced", "n1"), NodeEvent(141.0, "fenced", "n1")
    assert broken(without(troubles=kills, verdicts=fencings)) == set()
    assert broken(without(troubles=kills[1:], verdicts=fencings)) == {"fencing explained"}


def test_a_node_that_its_own_fencing_takes_away_is_fenced_once_more() -> None:
    def verdicts(*times: tuple[float, str]) -> set[str]:
        seen = tuple(NodeEvent(t, what, "n1") for t, what in times)
        return broken(without(troubles=(KILL_N1,), verdicts=seen))

    lost, lost_again = (106.0, "lost"), (111.9, "lost")
    first, second, third = (112.0, "fenced"), (120.0, "fenced"), (128.0, "fenced")
    assert verdicts(lost, lost_again, first, second) == set()
    assert verdicts(lost, first, second) == {"fencing explained"}
    assert verdicts(lost, first, (119.0, "lost"), second) == {"fencing explained"}
    assert verdicts(lost, lost_again, first, second, third) == {"fencing explained"}


def test_failovers() -> None:
    (failover,) = judge.failovers(FAILED_OVER)
    assert (failover.group, failover.left, failover.to) == ("web", "n1", "n2")
    assert failover.cause == KILL_N1
    assert judge.failovers(CALM) == judge.failovers(restarted()) == []


def test_violation_names_time_and_nearby_events() -> None:
    (first, _second) = judge.violations(moved(api(90, 130)))
    assert "web for 3.0 s, until +103.0 s; no event explains it" in str(first)
    text = str(judge.violations(fell(190))[0])
    assert "kill n1 explains it until +152.0 s" in text


def test_longest_outages_are_printed(tmp_path: Path) -> None:
    """Each outage has its group, duration and limit."""
    run = changed(FAILED_OVER, client="tokyo")
    (outage,) = judge.outages(run)
    assert (outage.lasted_s, outage.bound_s, outage.cause) == (15.0, 35.0, KILL_N1)
    assert str(outage).strip() == (
        "100.0 s  web (tokyo) without an answer for 15.0 of 35.0 s; kill n1"
    )
    report.write(tmp_path / "report.html", run)
    page = (tmp_path / "report.html").read_text()
    assert "<td>tokyo</td><td class=number>15.0</td><td class=number>35.0</td><td>43%</td>" in page


def test_kill_events_without_effect_are_counted_separately(tmp_path: Path) -> None:
    missed = replace(agent_killed(99, "monitor"), nodes=())
    run = replace(FAILED_OVER, missed=(missed,))
    assert figures(run).startswith("1 events, 1 failovers (1 more found no agent to kill); longest")
    assert figures(FAILED_OVER).startswith("1 events, 1 failovers; longest outage: ")
    report.write(tmp_path / "report.html", run)
    page = (tmp_path / "report.html").read_text()
    assert "Not counted, because there was no agent to kill: kill-agent elastic-ip" in page
    # An event that killed nothing explains nothing.
    assert broken(replace(restarted(), missed=(missed,))) == broken(restarted())


def test_json(tmp_path: Path) -> None:
    """A saved and loaded history is unchanged."""
    file = tmp_path / "history.json"
    missed = replace(agent_killed(99, "monitor"), nodes=())
    run = replace(FAILED_OVER, missed=(missed,), regions={"n1": "tokyo"})
    run.save(file)
    assert History.load(file) == run


def test_holding_without_a_duration_is_no_active_period() -> None:
    run = history(("n1", -10.0, LENGTH_S), ("n2", LENGTH_S, LENGTH_S))
    assert [period.node for period in causes.active_periods(run, run.groups[0])] == ["n1"]


@pytest.mark.parametrize(("wrong_s", "is_false"), [(0, True), (30, True), (70, False)])
def test_alarm_needs_a_minute_of_wrong_routes(wrong_s: float, is_false: bool) -> None:
    shown = (AwsOwners(-10.0, ("n1",)), AwsOwners(200.0 - wrong_s, (None,)))
    run = changed(replace(CALM, alarms=(Alarm(200.0, VIP, "n2"),)), shown=shown)
    assert ("alarm explained" in broken(run)) == is_false


@pytest.mark.parametrize(
    ("opened", "reset", "rules"),
    [(90, 116, set()), (116, 117, {"connections spared"}), (20, 60, {"connections spared"})],
)
def test_only_connections_of_the_lost_node_may_be_reset(opened, reset, rules):
    assert broken(changed(FAILED_OVER, reset_connections=((opened, reset),))) == rules


def test_slow_profile_adds_its_lag_to_the_limit_of_an_outage():
    late = answered(FAILED_OVER, (100, None), (115 + causes.SHOWN_S + 4, "n2"))
    assert broken(changed(late, lag_s=3)) == {"clients served"}
    assert broken(changed(late, lag_s=5)) == set()


LOSS = {"id": "node-lost", "node": "n1"}
TOLD_FENCING = Told("a", "fencing", None, "n1", None, 100.0, 112.0, None, None, LOSS)
TOLD_FAILOVER = Told("b", "failover", "web", "n1", "n2", 100.0, 114.0, 14.0, "at-most", LOSS)


@pytest.mark.parametrize(
    ("changes", "fault"),
    [
        ([{"outage": 15.9}], None),
        ([], "told 0 times"),
        ([{}, {"id": "c"}], "told 2 times"),
        ([{"left": "n2"}], "told 0 times"),
        ([{}, {"ended": 200.0}], "the logs do not have"),
        ([{"kind": "restart"}], "called a restart"),
        ([{"cause": {"id": "standby", "node": "n1"}}], "does not show the cause"),
        ([{"cause": {"id": "unknown", "node": None}}], "does not show the cause"),
        ([{"began": 90.0, "outage": 24.0}], "does not show the cause"),
        ([{"outage": 16.1}], "that of the client was 14.0 s"),
        ([{"outage": 11.9}], "that of the client was 14.0 s"),
    ],
)
def test_history_of_a_failover(changes: list[dict[str, Any]], fault: str | None) -> None:
    events = (TOLD_FENCING, *(replace(TOLD_FAILOVER, **change) for change in changes))
    tenures = ("n1", -10.0, 100.0), ("n2", 114.0, LENGTH_S)
    run = history(*tenures, troubles=(KILL_N1,), verdicts=(FENCED_N1,), told={"n1": events})
    run = replace(run, groups=(replace(run.groups[0], follows_address=True),))
    found = [each.text for each in judge.violations(run) if each.invariant == "history true"]
    assert (fault in found[0]) if fault else not found


def test_process_is_left_only_if_every_look_finds_one() -> None:
    looks = iter([["a tickler"], [], ["a validation"]])
    assert record.lasting(lambda: next(looks), 60) == ()
    assert record.lasting(lambda: ["an agent"], 0) == ("an agent",)


@pytest.mark.parametrize(
    ("change", "is_shown"),
    [
        ({}, True),
        ({"target": SERVICE}, False),
        ({"nodes": ("n2",)}, False),
        ({"params": {"action": "start"}}, False),
        ({"began": 10.0}, False),
    ],
)
def test_killed_monitor_is_a_cause_without_a_fail_count(change, is_shown) -> None:
    killed = PlayedEvent(schedule.KILL_AGENT, VIP, ("n1",), {"action": "monitor"}, 98.0, 98.0)
    cause = {"id": "action-failed", "node": "n1", "subject": VIP, "action": "monitor"}
    restart = Told("a", "restart", "web", "n1", "n1", 100.0, 101.0, 1.0, "at-least", cause)
    tenures = ("n1", -10.0, 100.0), ("n1", 101.0, LENGTH_S)
    run = history(*tenures, troubles=(replace(killed, **change),), told={"n1": (restart,)})
    found = [text for _, text in told.is_true(run)]
    assert not found if is_shown else "does not show the cause" in found[0]
