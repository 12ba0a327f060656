# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares what `ocf-aws history` tells with the logs, the schedule and the clients of a run."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass

from chaos import schedule
from chaos.causes import affected_nodes
from chaos.history import Group, History, PlayedEvent, Told

# For the end of an event, and for the length of an outage.
WITHIN_S = 2.0
# How long an event of the schedule may precede the beginning of its effect.
EFFECT_S = 30.0
PLANNED = ("standby", "moved")


@dataclass(frozen=True)
class Fact:
    """A group has been started completely, or a node has been fenced."""

    t: float
    group: Group | None
    left: str
    to: str | None

    def __str__(self) -> str:
        if self.group is None:
            return f"the fencing of {self.left}"
        return f"the start of {self.group.name} on {self.to} after {self.left}"

    def is_told_by(self, told: Told) -> bool:
        """Return whether an event has the service, the nodes and the end of this fact."""
        about = self.group.name if self.group else None, self.left, self.to
        return (told.service, told.left, told.to) == about and abs(told.ended - self.t) <= WITHIN_S


def facts(history: History) -> list[Fact]:
    """Return the events of the run according to Pacemaker's logs."""
    found = [Fact(each.t, None, each.node, None) for each in history.fencings]
    for group in history.groups:
        starts = [
            each
            for each in history.operations
            if (each.action, each.resource, each.result) == ("start", group.resources[-1], "ok")
        ]
        found += [Fact(new.t, group, old.node, new.node) for old, new in itertools.pairwise(starts)]
    return [fact for fact in found if fact.t >= 0]


def is_true(history: History) -> Iterator[tuple[float, str]]:
    """All nodes tell each event once, with its nodes, cause and outage, and tell nothing else."""
    if not history.told:
        return
    (first, events), *others = history.told.items()
    for node, own in others:
        if own != events:
            yield history.ended, f"{node} and {first} tell different histories"
    known = facts(history)
    for fact in known:
        found = [told for told in events if fact.is_told_by(told)]
        if len(found) != 1:
            yield fact.t, f"{fact} is told {len(found)} times"
            continue
        for fault in _faults(history, fact, found[0]):
            yield fact.t, f"{fact}: {fault}"
    for told in events:
        if told.ended >= 0 and not any(fact.is_told_by(told) for fact in known):
            yield told.ended, f"the logs do not have {told}"


def _faults(history: History, fact: Fact, told: Told) -> Iterator[str]:
    if not _has_true_cause(history, told):
        yield f"the record does not show the cause {told.cause}"
    if fact.group is None:
        return
    moved = "switchover" if told.cause["id"] in PLANNED else "failover"
    has_left = any(
        held.node != fact.left and told.began - WITHIN_S <= held.began <= fact.t
        for held in fact.group.holdings[fact.group.resources[0]]
    )
    if told.kind != (moved if has_left else "restart"):
        yield f"it is called a {told.kind}"
    if fact.group.follows_address:
        waited_s = client_outage_s(fact.group, told)
        if (
            told.outage is None
            or not -WITHIN_S <= waited_s - told.outage <= WITHIN_S + fact.group.lag_s
        ):
            yield f"the outage is told as {told.outage} s; that of the client was {waited_s:.1f} s"


def _has_true_cause(history: History, told: Told) -> bool:
    cause = told.cause

    def recent(*kinds: str) -> list[PlayedEvent]:
        return [
            event
            for event in history.troubles
            if event.kind in kinds and -WITHIN_S <= told.began - event.began <= EFFECT_S
        ]

    if cause["node"] not in (None, told.left):
        return False
    match cause["id"]:
        case "node-lost":
            return any(
                told.left in affected_nodes(e, history) for e in recent(*schedule.NODE_KINDS)
            )
        case "standby":
            return any(told.left in event.nodes for event in recent(schedule.STANDBY))
        case "moved":
            return any(event.target == told.service for event in recent(schedule.MOVE))
        case "action-failed":
            # Pacemaker raises no fail-count for a failure while the cluster has no DC.
            is_killed = any(
                (event.target, event.params["action"]) == (cause["subject"], cause["action"])
                and told.left in event.nodes
                for event in recent(schedule.KILL_AGENT)
            )
            return is_killed or any(
                (each.resource, each.node) == (cause["subject"], told.left)
                and each.action.startswith(cause["action"])
                and abs(told.began - each.t) <= EFFECT_S
                for each in history.failures
            )
    return False


def client_outage_s(group: Group, told: Told) -> float:
    """Return how long the client of a group had no answer during an event.

    A node that has lost the others may go on serving until it is fenced, which they cannot know.
    If the history gives only an upper limit for that reason, this time counts as outage too.
    """
    silent = [
        period
        for period in group.answers
        if period.who is None and period.began < told.ended and told.began < period.ended
    ]
    if not silent:
        return 0.0
    began = min(silent[0].began, told.began) if told.outage_is == "at-most" else silent[0].began
    return silent[-1].ended - began
