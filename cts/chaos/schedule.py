# SPDX-License-Identifier: GPL-2.0-or-later
"""The schedule of a run: random events from a seed. The same seed gives the same schedule.

    schedule.make(seed=1, minutes=20, targets=targets)

There are two kinds of events. Disruptive events happen one at a time, and only when the cluster is
healthy: nodes die, freeze or lose each other, groups are moved by plan, and starts fail. The others
are outages that a healthy service must not notice. They overlap with everything, and may delay the
failover of a dead node, so they end before Pacemaker gives up fencing.

Events that need an operator afterwards are left out. A region that loses its network for longer
than Corosync's token, or network and API together, leaves two halves that cannot fence each other,
and nothing moves by itself. Therefore a region loses either its network for less than the token, or
only its API.
"""

import json
import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

AWS = "aws"

# Kinds of events, with their target and parameters. Instead of a node, a group stands for the node
# that runs it at that moment.
KILL = "kill"  # a node or group: power loss
FREEZE = "freeze"  # a node or group: all its processes are stopped, and continue after `lasts`
CUT = "cut"  # a node or group: {"nodes": from all other nodes, "aws": from AWS's endpoints}
REGION = "region"  # a region: {"api": bool, "network": bool}
STANDBY = "standby"  # a node or group: on standby for `lasts`
MOVE = "move"  # a group: planned move to another of its nodes
API = "api"  # a service or "*": {"kind": of the fault, "node": or None, "region": or None}
IMDS = "imds"  # a node: {"kind": of the fault}
DNS = "dns"  # a node: {"kind": of the fault}
ROTATE = "rotate"  # a node: {"expire_old": bool}
KILL_AGENT = "kill-agent"  # a resource: {"action", "standby", "signal", "after_ms"}
CLOCK = "clock"  # a node: {"seconds": ahead of the other nodes}

KINDS = (KILL, FREEZE, CUT, REGION, STANDBY, MOVE, API, IMDS, DNS, ROTATE, KILL_AGENT, CLOCK)
# Events after which a node may lose its resources or be fenced. A cut from AWS alone is none of
# them.
NODE_KINDS = (KILL, FREEZE, CUT, REGION)
# Events that move resources by plan.
PLANNED_KINDS = (STANDBY, MOVE)

# Corosync's token is 3 s or more. The shortest freeze and the cut of a region's network end well
# before that, the middle ones after it, before or during the fencing.
_SHORT_S, _MIDDLE_S, _LONG_S = (0.5, 1.5), (4, 10), (30, 60)
_OUTAGE_S = (8, 40)
_BEGIN_S = 10
# Pauses between disruptive events: for fencing, a boot and the return, or for a move.
_FENCING_PAUSE_S, _MOVE_PAUSE_S = 75, 25
_PAUSE_S = (0, 30)
# Pauses between two outages, and between two outages of the API, so that fencing can succeed.
_OUTAGE_PAUSE_S = (6, 30)
_API_PAUSE_S = 25
# The time without events at the end of a run.
QUIET_S = 45
# The maximum time until an agent is killed, in milliseconds. Half of the times are below its square
# root: a monitor takes some tens, a start 100 to 400 with its first write in between.
_AFTER_MS = 500
# AWS refuses requests that are signed with such a clock error. The agents correct it by AWS's own
# time.
AWS_SKEW_S = 300
_TOLERATED_SKEW_S, _SKEW_S = (20, 240), (3600, 6 * 3600)


@dataclass(frozen=True)
class Targets:
    """Everything that events can affect, with the names in the lab and the cluster."""

    nodes: dict[str, str]  # the region of each node
    groups: dict[str, tuple[str, ...]]  # the nodes on which each group may run
    # the agent of each resource without "ocf:aws:"; other projects' agents are left out
    agents: dict[str, str]

    @property
    def regions(self) -> list[str]:
        """The regions that have nodes."""
        return sorted(set(self.nodes.values()))


@dataclass(frozen=True)
class Event:
    """A failure or a planned action. It starts `t` seconds after the start of the run or later, and
    lasts `lasts` seconds; 0 is for events without an end.
    """

    t: float
    kind: str
    target: str
    params: dict[str, Any] = field(default_factory=dict)
    lasts: float = 0.0

    @property
    def ends(self) -> float:
        """The planned end of the event."""
        return self.t + self.lasts

    @property
    def disruptive(self) -> bool:
        """Whether the event is disruptive, so that it must wait for a healthy cluster."""
        if self.kind in (CUT, REGION):
            return bool(self.params.get("nodes") or self.params.get("network"))
        if self.kind == KILL_AGENT:
            return self.params["action"] != "monitor"
        if self.kind == CLOCK:
            return abs(self.params["seconds"]) >= AWS_SKEW_S
        return self.kind in (*NODE_KINDS, *PLANNED_KINDS) or self.params.get("kind") == "denied"

    def __str__(self) -> str:
        given = json.dumps(self.params, sort_keys=True) if self.params else ""
        return f"{self.t:7.1f} {self.lasts:6.1f}  {self.kind:<10}  {self.target:<16}  {given}"


def text(events: list[Event]) -> str:
    """Format a schedule as a table."""
    head = "      t  lasts  event       target            parameters\n"
    return head + "".join(f"{event}".rstrip() + "\n" for event in events)


def make(seed: int, minutes: float, targets: Targets) -> list[Event]:
    """Return the events of a run, in the order of their start. There are none in the last `QUIET_S`
    seconds.

    Raises ValueError if a group has fewer than two nodes, or a name is ambiguous.
    """
    _check(targets)
    draw = _RandomEvents(random.Random(seed), targets)
    ends = minutes * 60 - QUIET_S
    disruptive = list(_disruptive_events(draw, ends))
    return sorted([*disruptive, *_outage_events(draw, ends, disruptive)], key=lambda event: event.t)


def _check(targets: Targets) -> None:
    for group, nodes in targets.groups.items():
        if len(nodes) < 2 or not set(nodes) <= set(targets.nodes):
            raise ValueError(
                f"group {group} needs at least two of the nodes, but has {', '.join(nodes)}"
            )
    for name in targets.groups:
        if name in targets.nodes or name in targets.regions:
            raise ValueError(f"'{name}' is the name of a group and of something else")


EventMaker = Callable[[float], Event]


class _RandomEvents:
    """Draws random events."""

    def __init__(self, rng: random.Random, targets: Targets):
        self.rng = rng
        self.nodes = sorted(targets.nodes)
        self.groups = sorted(targets.groups)
        self.regions = targets.regions
        self.agents = targets.agents

    def seconds(self, bounds: tuple[float, float]) -> float:
        return round(self.rng.uniform(*bounds), 1)

    def shuffled(self, cards: list[EventMaker]) -> Iterator[EventMaker]:
        """Yield all cards in random order, again and again."""
        while True:
            deck = list(cards)
            self.rng.shuffle(deck)
            yield from deck

    def disruptive_cards(self) -> list[EventMaker]:
        cards: list[EventMaker] = [self.kill, self.kill]
        cards += [partial(self.freeze, bounds) for bounds in (_SHORT_S, _MIDDLE_S, _LONG_S)]
        cards += [partial(self.cut, nodes=True, aws=aws) for aws in (False, True)]
        cards += [self.standby, self.move]
        cards += [partial(self.api, "denied"), partial(self.clock, _SKEW_S)]
        if self.agents:
            cards += [partial(self.kill_agent, action) for action in ("start", "stop")]
        if len(self.regions) > 1:
            cards += [partial(self.region, _SHORT_S, api=False, network=True)]
        return cards

    def outage_cards(self) -> list[EventMaker]:
        faults = ("refuse", "hang", "e500", "throttle", "throttle")
        cards: list[EventMaker] = [partial(self.api, kind) for kind in faults]
        cards += [partial(self.cut, nodes=False, aws=True)]
        cards += [partial(self.on_node, IMDS, kind) for kind in ("refuse", "hang", "e503")]
        cards += [self.dns, partial(self.clock, _TOLERATED_SKEW_S), self.rotate, self.rotate]
        if self.agents:
            cards += [partial(self.kill_agent, "monitor")]
        if len(self.regions) > 1:
            cards += [partial(self.region, _OUTAGE_S, api=True, network=False)]
        return cards

    def target(self) -> str:
        """Return a node, or mostly a group, whose node has something to lose."""
        return self.rng.choice(self.groups if self.rng.random() < 0.7 else self.nodes)

    def kill(self, t: float) -> Event:
        return Event(t, KILL, self.target())

    def freeze(self, bounds: tuple[float, float], t: float) -> Event:
        return Event(t, FREEZE, self.target(), lasts=self.seconds(bounds))

    def cut(self, t: float, **params: bool) -> Event:
        return Event(t, CUT, self.target(), params, self.seconds(_OUTAGE_S))

    def region(self, bounds: tuple[float, float], t: float, **params: bool) -> Event:
        return Event(t, REGION, self.rng.choice(self.regions), params, self.seconds(bounds))

    def standby(self, t: float) -> Event:
        return Event(t, STANDBY, self.target(), lasts=self.seconds((20, 30)))

    def move(self, t: float) -> Event:
        return Event(t, MOVE, self.rng.choice(self.groups), lasts=self.seconds((20, 30)))

    def api(self, kind: str, t: float) -> Event:
        services = ["ec2", "ec2", "*"]
        if "route53-record" in self.agents.values():
            services.append("route53")
        service = self.rng.choice(services)
        node = self.rng.choice([None, None, *self.nodes])
        several = len(self.regions) > 1 and service == "ec2"
        region = self.rng.choice([None, *self.regions]) if several else None
        params = {"kind": kind, "node": node, "region": region}
        return Event(t, API, service, params, self.seconds(_OUTAGE_S))

    def dns(self, t: float) -> Event:
        return self.on_node(DNS, self.rng.choice(["hang", "servfail"]), t)

    def on_node(self, what: str, kind: str, t: float) -> Event:
        return Event(t, what, self.rng.choice(self.nodes), {"kind": kind}, self.seconds(_OUTAGE_S))

    def clock(self, bounds: tuple[int, int], t: float) -> Event:
        params = {"seconds": self.rng.choice([-1, 1]) * self.rng.randint(*bounds)}
        return Event(t, CLOCK, self.rng.choice(self.nodes), params, self.seconds(_OUTAGE_S))

    def rotate(self, t: float) -> Event:
        params = {"expire_old": self.rng.random() < 0.5}
        return Event(t, ROTATE, self.rng.choice(self.nodes), params)

    def kill_agent(self, action: str, t: float) -> Event:
        within_s = 20 if action == "monitor" else 30
        params = {
            "action": action,
            # On a node that does not run the resource, or not yet.
            "standby": action == "start",
            "signal": self.rng.choice(["KILL", "TERM"]),
            "after_ms": round(_AFTER_MS ** self.rng.random()),
        }
        return Event(t, KILL_AGENT, self.rng.choice(sorted(self.agents)), params, within_s)


def _disruptive_events(draw: _RandomEvents, ends: float) -> Iterator[Event]:
    t = float(_BEGIN_S)
    for card in draw.shuffled(draw.disruptive_cards()):
        event = card(round(t, 1))
        fences = event.kind in NODE_KINDS or event.params.get("action") == "stop"
        over = event.ends + _MOVE_PAUSE_S
        over = max(over, event.t + _FENCING_PAUSE_S) if fences else over
        if over > ends:
            return
        yield event
        t = over + draw.seconds(_PAUSE_S)


def _outage_events(draw: _RandomEvents, ends: float, disruptive: list[Event]) -> Iterator[Event]:
    free: dict[str, float] = {}
    t = float(_BEGIN_S)
    for card in draw.shuffled(draw.outage_cards()):
        event = card(t)
        key = _exclusive_key(event)
        event = replace(event, t=round(max(t, free.get(key, t)), 1))
        if event.ends > ends:
            return
        if not any(_conflicts(event, other) for other in disruptive):
            yield event
            free[key] = event.ends + (_API_PAUSE_S if key == API else 1)
        t = event.t + draw.seconds(_OUTAGE_PAUSE_S)


def _exclusive_key(event: Event) -> str:
    """Return a key that is equal for events that must not overlap."""
    return API if event.kind in (API, REGION, CUT) else f"{event.kind} {event.target}"


def _conflicts(event: Event, disruptive: Event) -> bool:
    """Return whether an outage must not overlap a disruptive event, because one would undo the
    other, or a start would fail permanently.
    """
    if event.t > disruptive.ends + _MOVE_PAUSE_S or disruptive.t > event.ends + _MOVE_PAUSE_S:
        return False
    restarts = disruptive.kind == KILL_AGENT or disruptive.params.get("kind") == "denied"
    return (event.kind in (CUT, CLOCK) and event.kind == disruptive.kind) or (
        event.kind == KILL_AGENT and restarts
    )
