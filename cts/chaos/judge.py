# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks the record of a run: no effect without a cause, and none that lasts too long.

The checks need only the record, not the lab. An outage of a client, a failover, a restart, a
fencing, a reset by a watchdog and a raised fail-count each need an event of the schedule as their
cause. The event must have affected the same node or resource, be recent enough, and not be the cause
of another such effect on the group. causes.py decides which event can cause what.
"""

import dataclasses
import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from harness.audit import two_owners
from lab.history import ActivePeriod, Failure, NodeEvent

from chaos import schedule, told
from chaos.causes import (
    FAILOVER,
    FAILOVER_S,
    FAILURE,
    FENCING,
    OUTAGE,
    RESTART,
    RETRY_PAUSE_S,
    SHOWN_S,
    TOLERANCE_S,
    active_periods,
    affected_nodes,
    affects_group,
    assign_causes,
    causes_of,
    deadline,
    delaying_events,
    delays_group,
    effects,
    is_kill,
    possible_causes,
)
from chaos.history import AnswerPeriod, Group, History, PlayedEvent

# The time from the end of a service to its line in the log.
LOG_DELAY_S = 0.5
# Four requests in a row. Scheduling on the host can cause shorter gaps; restarts are found in the
# log anyway.
IGNORED_OUTAGE_S = 1.0
# instance-health sets reach-RESOURCE to 0 after 60 s of silence. The margin allows for the time that
# the node and the lab take to log the alarm and the change at AWS.
SILENCE_S, SILENCE_MARGIN_S = 60.0, 5.0

# When and how an invariant was violated.
Findings = Iterator[tuple[float, str]]


@dataclass(frozen=True)
class Violation:
    """A violated rule."""

    t: float
    invariant: str
    text: str

    def __str__(self) -> str:
        return f"{self.t:8.1f} s  {self.invariant}: {self.text}"


@dataclass(frozen=True)
class Failover:
    """A group that started on another node, with the event that caused it, if there is one."""

    t: float
    group: str
    left: str
    to: str
    cause: PlayedEvent | None


def violations(history: History) -> list[Violation]:
    """Return all violations, oldest first."""
    found = [
        Violation(t, invariant, text)
        for invariant, check in _INVARIANTS.items()
        for t, text in check(history)
    ]
    return sorted(found, key=lambda violation: violation.t)


def failovers(history: History) -> list[Failover]:
    """Return every move of a group to another node, planned or not, oldest first."""
    found = [failover for group in history.groups for failover in _moves(history, group)]
    return sorted(found, key=lambda failover: failover.t)


def _moves(history: History, group: Group) -> Iterator[Failover]:
    moves = [
        (earlier, later)
        for earlier, later in itertools.pairwise(group.holdings[group.resources[0]])
        if earlier.node != later.node and later.began >= 0
    ]
    causes = causes_of(history, FAILOVER, [later.began for _earlier, later in moves], group)
    for (earlier, later), cause in zip(moves, causes, strict=True):
        yield Failover(later.began, group.name, earlier.node, later.node, cause)


# --- the invariants ------------------------------------------------------------------------------


def _one_owner(history: History) -> Findings:
    """At most one node has a resource at a time, and a node that is off has none."""
    for group in history.groups:
        for resource, found in group.holdings.items():
            yield from two_owners(f"{resource} was", found)


def _audited(history: History) -> Findings:
    """The audit has found nothing at the end."""
    return ((history.ended, text) for text in history.audited)


def _answered_by_owner(history: History) -> Findings:
    """Only the node that has the group answers its clients."""
    for group in history.groups:
        held = [holding for found in group.holdings.values() for holding in found]
        for period in group.answers:
            if period.who is not None and not _had_group(held, period):
                what = f"{period.who} answered clients of {group.name}"
                yield period.began, f"{what} until +{period.ended:.1f} s, without having it"


def _had_group(held: list[ActivePeriod], period: AnswerPeriod) -> bool:
    """Return whether the answering node had the group for the whole period. The first answers may
    belong to requests from before the start. After the stop there must be none.
    """
    covered = None
    for holding in sorted(held, key=lambda holding: holding.began):
        since = period.began if covered is None else covered
        if (
            holding.node == period.who
            and holding.began - TOLERANCE_S <= since <= holding.ended + LOG_DELAY_S
        ):
            covered = max(since, holding.ended + LOG_DELAY_S)
    return covered is not None and covered >= period.ended


def _connections_spared(history: History) -> Findings:
    """A connection is reset only if its group was stopped or lost since it was opened."""
    for group in history.groups:
        for opened, reset in group.reset_connections:
            # A service resets connections that it has not accepted yet, before its stop has ended.
            until = min(reset + TOLERANCE_S, history.ended)
            if all(
                any(held.began <= opened and until <= held.ended for held in found)
                for found in group.holdings.values()
            ):
                yield reset, f"a connection to the active node of {group.name} was reset"


@dataclass(frozen=True)
class Outage:
    """A period without an answer to a group's clients, with the last event that can have caused it,
    and until when that event explains it.
    """

    group: Group
    period: AnswerPeriod
    cause: PlayedEvent | None
    explained_until: float

    @property
    def t(self) -> float:
        """The start of the outage."""
        return self.period.began

    @property
    def lasted_s(self) -> float:
        """The duration of the outage."""
        return self.period.ended - self.period.began

    @property
    def bound_s(self) -> float:
        """The allowed duration of the outage."""
        return max(0.0, self.explained_until - self.period.began)

    def __str__(self) -> str:
        client = f" ({self.group.client})" if self.group.client else ""
        return (
            f"{self.t:8.1f} s  {self.group.name}{client} without an answer for "
            f"{self.lasted_s:.1f} of {self.bound_s:.1f} s; {self.cause or 'no cause'}"
        )


def outages(history: History) -> list[Outage]:
    """Return all outages longer than IGNORED_OUTAGE_S, the longest first."""
    found = [
        _outage(history, group, period)
        for group in history.groups
        for period in group.answers
        if period.who is None and period.ended - period.began > IGNORED_OUTAGE_S
    ]
    return sorted(found, key=lambda outage: -outage.lasted_s)


def _outage(history: History, group: Group, period: AnswerPeriod) -> Outage:
    """If no event explains the whole outage, its cause is the last that can have begun it."""
    earlier = [
        event
        for event in history.troubles
        if OUTAGE in effects(event, history)
        and event.began - TOLERANCE_S <= period.began
        and affects_group(event, group, history)
    ]
    enough = possible_causes(history, OUTAGE, period.began, period.ended, group=group)
    cause = max(enough or earlier, key=lambda event: event.began, default=None)
    until = deadline(history, cause, OUTAGE, period.ended, group) if cause else period.began
    return Outage(group, period, cause, until)


def _clients_served(history: History) -> Findings:
    """A client gets no answer only after an event that affects it, and only for a limited time."""
    for outage in outages(history):
        what = f"no answer for clients of {outage.group.name} for {outage.lasted_s:.1f} s"
        what += f", until +{outage.period.ended:.1f} s"
        if outage.cause is None:
            yield outage.t, f"{what}; no event explains it"
        elif outage.period.ended > (limit := outage.explained_until):
            yield outage.t, f"{what}; {outage.cause} explains it until +{limit:.1f} s"


def _failovers_explained(history: History) -> Findings:
    """A group moves only if its node was affected, by plan, or after its agent was killed, and once
    for each event.
    """
    for group in history.groups:
        for move in _moves(history, group):
            if move.cause is None:
                why = _describe_unexplained(history, FAILOVER, move.t, group=group)
                yield move.t, f"{move.group} moved from {move.left} to {move.to}; {why}"


def _describe_unexplained(history: History, effect: str, t: float, **where: Any) -> str:
    """Describe the events around a time: none explains the effect, or it explains another one."""
    spent = possible_causes(history, effect, t, **where)
    return f"{spent[0]} already explains another one" if spent else _describe_events_at(history, t)


def _fenced_first(history: History) -> Findings:
    """The resources of a lost node start elsewhere only after that node was fenced."""
    for group in history.groups:
        for resource, found in group.holdings.items():
            for earlier, later in itertools.pairwise(found):
                lost = not _stopped(history, resource, earlier)
                apart = earlier.node != later.node and earlier.ended <= later.began
                fencings = (each.t for each in history.fencings if each.node == earlier.node)
                fenced = any(earlier.began < t <= later.began + TOLERANCE_S for t in fencings)
                if later.began >= 0 and lost and apart and not fenced:
                    why = f"{earlier.node}, which was lost with it, had not been fenced"
                    yield later.began, f"{resource} started on {later.node}, and {why}"


def _fenced_when_stopped(history: History) -> Findings:
    """Fencing succeeds only after EC2 has reported the instance as stopped. With watchdogs it is
    enough that the node has lost its power.
    """
    ends = [(stop.t, stop.node) for stop in history.stopped]
    missing = "EC2 had not reported its instance as stopped"
    if history.second_level_s:
        ends += [(power.t, power.node) for power in history.power if power.state == "off"]
        missing = "it had neither been stopped nor reset"
    last: dict[str, float] = {}
    for fencing in history.fencings:
        since = last.get(fencing.node, float("-inf"))
        last[fencing.node] = fencing.t
        ended = any(node == fencing.node and since < t <= fencing.t for t, node in ends)
        if fencing.t >= 0 and not ended:
            yield fencing.t, f"{fencing.node} was fenced, but {missing}"


def _stopped(history: History, resource: str, holding: ActivePeriod) -> bool:
    """Return whether a node stopped a resource cleanly."""
    return any(
        (operation.action, operation.resource, operation.node, operation.result)
        == ("stop", resource, holding.node, "ok")
        and abs(operation.t - holding.ended) < LOG_DELAY_S
        for operation in history.operations
    )


def _restarts_explained(history: History) -> Findings:
    """A group restarts on its node only after its agent was killed or the node was affected."""
    for group in history.groups:
        for resource, found in group.holdings.items():
            again = [
                later
                for earlier, later in itertools.pairwise(found)
                if earlier.node == later.node and later.began >= 0
            ]
            causes = causes_of(history, RESTART, [later.began for later in again], group)
            for later, cause in zip(again, causes, strict=True):
                if cause is None:
                    why = _describe_unexplained(history, RESTART, later.began, group=group)
                    yield later.began, f"{resource} was restarted on {later.node}; {why}"


def _is_repeated(history: History, fencing: NodeEvent) -> bool:
    """A node that is back before its fencing is lost again by it, and Pacemaker then asks again."""
    before = [v.what for v in history.verdicts if v.node == fencing.node and v.t < fencing.t]
    return before[-3:] == ["lost", "lost", "fenced"]


def _fencings_explained(history: History) -> Findings:
    """A node is fenced only if it was affected or a stop was killed, and once for each event."""
    fencings = [f for f in history.fencings if f.t >= 0 and not _is_repeated(history, f)]
    causes = [possible_causes(history, FENCING, each.t, node=each.node) for each in fencings]
    shares = assign_causes([[id(cause) for cause in each] for each in causes])
    for fencing, share in zip(fencings, shares, strict=True):
        if share is None:
            why = _describe_unexplained(history, FENCING, fencing.t, node=fencing.node)
            yield fencing.t, f"{fencing.node} was fenced; {why}"


def _resets_explained(history: History) -> Findings:
    """A watchdog resets only a node that may be fenced, and once for each event. A power loss
    explains no reset, because the node is healthy when it has booted again.
    """
    causes = [
        [
            id(event)
            for event in possible_causes(history, FENCING, reset.t, node=reset.node)
            if event.kind != schedule.KILL
        ]
        for reset in history.resets
    ]
    for reset, share in zip(history.resets, assign_causes(causes), strict=True):
        if share is None:
            what = f"the watchdog reset the healthy node {reset.node} ({reset.cause})"
            yield reset.t, f"{what}; {_describe_events_at(history, reset.t)}"


def _failures_explained(history: History) -> Findings:
    """A fail-count rises only after an agent was killed, its node was affected, or a necessary
    start was delayed, and once for each of these.
    """
    owners = {resource: group for group in history.groups for resource in group.resources}
    failures = [each for each in history.failures if each.resource in owners and each.t >= 0]
    causes = [
        list(_failure_causes(history, failure, owners[failure.resource])) for failure in failures
    ]
    for failure, found, share in zip(failures, causes, assign_causes(causes), strict=True):
        if share is None:
            spent = "its possible causes already explain other failures" if found else None
            why = spent or _describe_events_at(history, failure.t)
            what = f"{failure.action} of {failure.resource} failed on {failure.node}"
            yield failure.t, f"{what} ({failure.result}); {why}"


def _failure_causes(history: History, failure: Failure, group: Group) -> Iterator[tuple]:
    """Return the possible causes of a failed action. A killed agent causes one failure. An affected
    node, and each event that delays a start, cause one failure of each action.
    """
    action = failure.resource, failure.action, failure.node
    for event in possible_causes(history, FAILURE, failure.t):
        if event.kind == schedule.KILL_AGENT:
            # After a failed stop the node is fenced, and its other resources are lost too.
            if affects_group(event, group, history):
                yield (id(event), *(action if is_kill(event, "stop") else ()))
        elif failure.node in affected_nodes(event, history):
            yield id(event), *action
    if failure.action == "start_0":
        moving = possible_causes(history, FAILOVER, failure.t, group=group)
        restarting = possible_causes(history, RESTART, failure.t, group=group)
        for event in moving + restarting:
            for delaying in delaying_events(history, event):
                if delaying.began <= failure.t <= delaying.ended + RETRY_PAUSE_S:
                    yield id(delaying), *action


def _owner_in_aws(history: History) -> Findings:
    """AWS leads clients of a group to the active node and to no other."""
    for group in history.groups:
        for active in active_periods(history, group):
            for began, ended, nodes in _wrong_owner_periods(group, active):
                if (
                    ended - began <= SHOWN_S + group.lag_s
                    or _were_writes_delayed(history, group, active.node, began, ended)
                    or possible_causes(history, OUTAGE, began, ended, group=group)
                ):
                    continue
                names = ", ".join(sorted(node or "nowhere" for node in nodes)) or "nowhere"
                what = f"AWS led clients of {group.name} to {names} until +{ended:.1f} s"
                yield began, f"{what}, while the cluster ran it on {active.node}"


def _wrong_owner_periods(
    group: Group, active: ActivePeriod
) -> Iterator[tuple[float, float, set[str | None]]]:
    """Return the periods in which AWS did not lead to the active node, and where it led last."""
    ends = [shown.t for shown in group.shown[1:]] + [active.ended]
    turns = [
        (max(shown.t, active.began), min(end, active.ended), set(shown.nodes))
        for shown, end in zip(group.shown, ends, strict=True)
    ]
    turns = [(began, ended, nodes) for began, ended, nodes in turns if began < ended]
    for wrong, found in itertools.groupby(turns, key=lambda turn: turn[2] != {active.node}):
        if wrong:
            periods = list(found)
            yield periods[0][0], periods[-1][1], periods[-1][2]


def _were_writes_delayed(
    history: History, group: Group, node: str, began: float, ended: float
) -> bool:
    """Return whether a group's node could not write to AWS until a moment before the end."""
    here = dataclasses.replace(group, nodes=(node,))
    return any(
        delays_group(history, event, here)
        and event.began <= began + TOLERANCE_S
        and ended <= event.ended + SHOWN_S
        for event in history.troubles
    )


def _alarms_explained(history: History) -> Findings:
    """A node sets reach-RESOURCE to 0 only if AWS has led clients elsewhere for a minute. No other
    event breaks the path to an address while its node still answers.
    """
    for alarm in history.alarms:
        since, until = alarm.t - SILENCE_S + SILENCE_MARGIN_S, alarm.t - SILENCE_MARGIN_S
        if not any(
            began <= since and until <= ended
            for group in history.groups
            if alarm.resource in group.resources
            for active in active_periods(history, group)
            for began, ended, _nodes in _wrong_owner_periods(group, active)
        ):
            what = f"{alarm.node} set reach-{alarm.resource} to 0 without a fault on the path"
            yield alarm.t, f"{what}; {_describe_events_at(history, alarm.t)}"


def _recovered(history: History) -> Findings:
    """The cluster recovers from every event without a cleanup by an operator."""
    for t in history.broken:
        yield t, "the cluster or its status did not recover by itself"


def _all_agree(history: History) -> Findings:
    """At the end the cluster, AWS and the client name the same node for every group."""
    for group in history.groups:
        end = group.end
        if not end.agreed:
            aws, client = (
                ", ".join(sorted(who or "nobody" for who in seen)) or "nobody"
                for seen in (end.aws, end.client)
            )
            where = f"on {end.cluster or 'no node'} by the cluster, on {aws} by AWS"
            yield history.ended, f"{group.name} is {where}, and {client} answers"


def _nothing_left(history: History) -> Findings:
    """No process of an agent and no temporary file is left behind."""
    for what in history.left:
        yield history.ended, what


def _describe_events_at(history: History, t: float) -> str:
    """Describe the events around a time, for the reader of the report."""
    near = [
        f"{event} from +{event.began:.1f} to +{event.ended:.1f} s"
        for event in history.troubles
        if event.began - TOLERANCE_S <= t <= event.ended + FAILOVER_S
    ]
    return "events at that time: " + "; ".join(near) if near else "no event at that time"


_INVARIANTS = {
    "one owner": _one_owner,
    "answered by owner": _answered_by_owner,
    "connections spared": _connections_spared,
    "clients served": _clients_served,
    "failover explained": _failovers_explained,
    "fenced first": _fenced_first,
    "fenced when stopped": _fenced_when_stopped,
    "restart explained": _restarts_explained,
    "fencing explained": _fencings_explained,
    "reset explained": _resets_explained,
    "fail-count explained": _failures_explained,
    "owner in AWS": _owner_in_aws,
    "alarm explained": _alarms_explained,
    "recovered": _recovered,
    "all agree": _all_agree,
    "nothing left": _nothing_left,
    "history true": told.is_true,
    "audit": _audited,
}
