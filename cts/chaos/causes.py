# SPDX-License-Identifier: GPL-2.0-or-later
"""Which effects an event of the schedule can cause, on which nodes and groups, and for how long.

Outages of AWS's API, IMDS, credentials and DNS, and clock changes cause no effect themselves. They
delay the recovery from other events, and only the parts that depend on them: fencing calls EC2 from
another node, and a start calls the services of its agent from a node where the group may run.
Delays do not count towards the time limits, and simultaneous delays count once.
"""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass

from harness.all_agents_cluster import FAILURE_TIMEOUT_S
from lab.history import ActivePeriod, Failure

from chaos import schedule
from chaos.history import Group, History, PlayedEvent

# --- limits in seconds, about twice the usual time of an idle machine ----------------------------

# Tolerance for late log entries, and for requests sent before an event: these wait for two seconds.
TOLERANCE_S = 3.0
# Corosync's token is three seconds or more, so a node that is silent for less than this is not
# lost.
TOKEN_S = 2.0
# Detection by Corosync takes 7 to 12 s (token, consensus), pcmk_delay_base 5, fencing 3 (the
# instance is "stopping" for 2), probes and starts of all groups 5, and the record's TTL or the
# balancer's health checks 10: at most 35 s.
FAILOVER_S = 60.0
# Detection, delay and fencing only.
FENCING_S = 40.0
# A planned move, or the repetition of a killed action, takes 2 s, and the TTL 10. Recovery after a
# missing answer from AWS takes no longer.
MOVE_S = 40.0
# Refused calls are repeated after pauses of up to 20 s. A request that hangs when the delaying event
# ends, or the start of a fence device, takes no longer.
RETRY_PAUSE_S = 30.0
# After a failed start Pacemaker retries when failure-timeout has passed.
RETRY_S = float(FAILURE_TIMEOUT_S)
# The limit with all delays: an outage of 40 s, an attempt that hangs into the next outage, which is
# 25 s later and as long, and another move. A service that is still down then does not recover by
# itself.
MAX_RECOVERY_S = 180.0

# AWS shows the new owner when a start succeeds. A balancer's health checks need three more seconds,
# the record's TTL is 10 s, and routes of other regions follow with the next monitor.
SHOWN_S = 20.0

OUTAGE, FAILOVER, RESTART, FENCING, FAILURE = "outage", "failover", "restart", "fencing", "failure"
_ALL = frozenset({OUTAGE, FAILOVER, RESTART, FENCING, FAILURE})
_MOVED = frozenset({OUTAGE, FAILOVER, RESTART})

EC2, ROUTE53 = "ec2", "route53"
# The AWS service that each agent calls in a start; nlb-health-probe and other projects' agents call
# none. The resource of an agent has the agent's name.
_CALLED_SERVICES = {
    "elastic-ip": EC2,
    "route-table-vip": EC2,
    "secondary-ip": EC2,
    "transit-gateway-vip": EC2,
    "route53-record": ROUTE53,
}
# The agent with routes in every region.
_AGENT_OF_ALL_REGIONS = "transit-gateway-vip"


@dataclass(frozen=True)
class _NeededCalls:
    """Calls to AWS that a recovery needs, from any of the nodes. Regions of None are all."""

    service: str
    nodes: set[str]
    regions: set[str] | None


@dataclass(frozen=True)
class _Delay:
    """A period with a delay. `after_s` is how long a call that began in it may continue."""

    began: float
    ended: float
    after_s: float


def possible_causes(
    history: History,
    effect: str,
    t: float,
    ended: float | None = None,
    *,
    group: Group | None = None,
    node: str | None = None,
) -> list[PlayedEvent]:
    """Return the events that can have caused an effect from `t` to `ended` on a group or a node,
    the latest first.
    """
    until = t if ended is None else ended
    return [
        event
        for event in sorted(history.troubles, key=lambda event: -event.began)
        if effect in effects(event, history)
        and event.began - TOLERANCE_S <= t
        and (group is None or affects_group(event, group, history))
        and (node is None or node in affected_nodes(event, history))
        and until <= deadline(history, event, effect, until, group)
    ]


def effects(event: PlayedEvent, history: History) -> frozenset[str]:
    """Return the possible effects of an event on the node or resource that it affects."""
    match event.kind:
        case schedule.KILL:
            return _ALL
        case schedule.FREEZE:
            return _ALL if event.ended - event.began > TOKEN_S else frozenset({OUTAGE})
        case schedule.CUT:
            return _ALL if event.params.get("nodes") else frozenset()
        case schedule.REGION:
            # Clients in other regions lose their connection; the cluster must not.
            return frozenset({OUTAGE}) if event.params.get("network") else frozenset()
        case schedule.STANDBY | schedule.MOVE:
            return _MOVED
        case schedule.KILL_AGENT:
            return _agent_effects(event, history)
    return frozenset()


def _agent_effects(event: PlayedEvent, history: History) -> frozenset[str]:
    """A killed start moves the group, a killed stop causes fencing, and a killed monitor restarts
    the group on the same node, or on another if the start there is delayed.
    """
    match event.params["action"]:
        case "start":
            return _MOVED | {FAILURE}
        case "stop":
            return _ALL
    restart = frozenset({OUTAGE, RESTART, FAILURE})
    return restart | {FAILOVER} if delaying_events(history, event) else restart


def is_kill(event: PlayedEvent, *actions: str) -> bool:
    """Return whether an event killed one of these actions of an agent."""
    return event.kind == schedule.KILL_AGENT and event.params["action"] in actions


def affected_nodes(event: PlayedEvent, history: History) -> set[str]:
    """Return the nodes that may be lost by an event."""
    # When two nodes lose each other, either may fence the other.
    return set(history.nodes) if _splits_pair(event, history) else set(event.nodes)


def _splits_pair(event: PlayedEvent, history: History) -> bool:
    cut_off = event.kind == schedule.CUT and bool(event.params.get("nodes"))
    return cut_off and len(history.nodes) == 2


def affects_group(event: PlayedEvent, group: Group, history: History) -> bool:
    """Return whether an event affects a group: by name, or through a node that runs it."""
    if event.target == group.name or event.target in group.resources:
        return True
    # A node whose stop fails is fenced, and loses all its groups.
    if event.kind == schedule.MOVE or is_kill(event, "start", "monitor"):
        return False
    if event.kind == schedule.REGION:
        return True
    hit = affected_nodes(event, history)
    return any(
        holding.node in hit
        and holding.began - TOLERANCE_S <= event.began <= holding.ended + TOLERANCE_S
        for found in group.holdings.values()
        for holding in found
    )


# --- time limits ---------------------------------------------------------------------------------


def deadline(
    history: History, event: PlayedEvent, effect: str, until: float, group: Group | None
) -> float:
    """Return until when an event can explain an effect that lasts until a given time.

    The time counts from the start of the event, not its end: a node that is lost for long is
    fenced, and one that returns earlier recovers within the same limit. After a completed step, the
    fencing or all starts, the remaining time counts from that step.
    """
    case = _PossibleCause(history, event, until, group)
    if effect == FENCING:
        within_s = FENCING_S + history.second_level_s
        bounds = [case.bound(event.began, within_s, _fencing_calls(history))]
        if history.second_level_s:
            # The second level needs no AWS. An outage can only delay an action that is already
            # running, and Pacemaker waits for that before it fences.
            bounds.append(event.began + within_s + RETRY_PAUSE_S)
    else:
        bounds = [case.since_event(), *case.since_fencing(), *case.since_start()]
    lag_s = group.lag_s if group and effect == OUTAGE else 0.0
    return min(*bounds, event.began + MAX_RECOVERY_S) + lag_s


@dataclass(frozen=True)
class _PossibleCause:
    """An event and an effect that it may explain, on a group or on a node."""

    history: History
    event: PlayedEvent
    until: float
    group: Group | None

    def since_event(self) -> float:
        """Return the limit by the time since the event."""
        in_order = self.event.kind in schedule.PLANNED_KINDS
        in_order = in_order or is_kill(self.event, "start", "monitor")
        return self._starts_ended(self.event.began, MOVE_S if in_order else FAILOVER_S)

    def since_fencing(self) -> Iterator[float]:
        """Return the limit by the time since the fencing that the event caused."""
        nodes = affected_nodes(self.event, self.history)
        times = (fencing.t for fencing in self.history.fencings if fencing.node in nodes)
        fenced = [t for t in times if self.event.began < t <= self.until]
        if self.group and fenced and FENCING in effects(self.event, self.history):
            yield self._starts_ended(min(fenced), MOVE_S)

    def since_start(self) -> Iterator[float]:
        """Return the limit by the time since the last start of the group, if it stayed there."""
        if self.group is None:
            return
        for active in active_periods(self.history, self.group):
            stayed = active.ended > active.began + SHOWN_S
            if stayed and self.event.began < active.began <= self.until:
                needs = list(_start_calls(self.history, self.group))
                yield self.bound(active.began, SHOWN_S, needs)

    def _starts_ended(self, since: float, within_s: float) -> float:
        """Return when all starts must have ended, including retries after failed ones."""
        needs = list(_needed_calls(self.history, self.event))
        latest = self.bound(since, within_s, needs)
        for failure in start_failures(self.history, self.group) if self.group else ():
            if self.event.began - RETRY_S <= failure.t <= min(latest, self.until):
                latest = max(latest, self.bound(failure.t + RETRY_S, MOVE_S, needs))
        return latest

    def bound(self, since: float, within_s: float, needs: list[_NeededCalls]) -> float:
        """Return the time plus a number of seconds in which the needed calls were not delayed."""
        delays = []
        for other in _delays_of(self.history, self.event, needs):
            began = max(since, _delays_from(self.history, self.event, other))
            ended, hangs_until = max(since, other.ended), other.ended + RETRY_PAUSE_S
            if hangs_until > since:
                delays.append(_Delay(began, ended, hangs_until - ended))
        begun = [delay for delay in _merged(delays) if delay.began <= self.until]
        return _limit_without_delays(since, within_s, begun)


def active_periods(history: History, group: Group) -> Iterator[ActivePeriod]:
    """Return the periods in which a node had the whole group, from the end of its last start."""
    last = group.resources[-1]
    started = sorted(
        (operation.t, operation.node)
        for operation in history.operations
        if (operation.action, operation.resource, operation.result) == ("start", last, "ok")
    )
    for holding in group.holdings[last]:
        ready = [
            t for t, node in started if node == holding.node and holding.began <= t <= holding.ended
        ]
        if holding.ended <= holding.began:
            continue
        ended = min(
            held.ended
            for found in group.holdings.values()
            for held in found
            if held.node == holding.node and held.ended > holding.began
        )
        if ready and max(ready[0], 0) < ended:
            yield ActivePeriod(holding.node, max(ready[0], 0), ended)


def start_failures(history: History, group: Group) -> list[Failure]:
    """Return the failed starts of a group's resources, oldest first."""
    own = (failure for failure in history.failures if failure.resource in group.resources)
    return sorted((each for each in own if each.action == "start_0"), key=lambda each: each.t)


def _limit_without_delays(t: float, within_s: float, delays: list[_Delay]) -> float:
    """Return when a number of seconds outside the given periods has passed since a time. Calls that
    began in the last period may continue after it, and then succeed.
    """
    latest = t + within_s
    for span in delays:
        if span.ended < t:
            continue
        if span.began > t + within_s:
            break
        within_s -= max(0.0, span.began - t)
        t = span.ended
        latest = max(latest, t + within_s, t + span.after_s + MOVE_S)
    return latest


def _merged(spans: Iterable[_Delay]) -> list[_Delay]:
    """Merge overlapping periods, in order of time."""
    merged: list[_Delay] = []
    for each in sorted(spans, key=lambda span: span.began):
        if merged and each.began <= merged[-1].ended:
            last = merged.pop()
            ended, after_s = max(last.ended, each.ended), max(last.after_s, each.after_s)
            merged.append(_Delay(last.began, ended, after_s))
        else:
            merged.append(each)
    return merged


# --- delaying events -----------------------------------------------------------------------------


def delaying_events(history: History, event: PlayedEvent) -> list[PlayedEvent]:
    """Return the events that delay a start or fencing after an event."""
    return _delays_of(history, event, list(_needed_calls(history, event)))


def _delays_of(
    history: History, event: PlayedEvent, needs: list[_NeededCalls]
) -> list[PlayedEvent]:
    """Return the events that delay some of these calls after an event."""
    return [
        other
        for other in history.troubles
        if other is not event
        and other.began <= event.began + MAX_RECOVERY_S
        and event.began <= other.ended + RETRY_PAUSE_S
        and _delays_from(history, event, other) <= max(event.began, other.ended)
        and any(_delays(other, need) for need in needs)
    ]


def _needed_calls(history: History, event: PlayedEvent) -> Iterator[_NeededCalls]:
    """Return the calls to AWS that the recovery from an event needs: those of fencing, and of the
    starts of all affected groups.

    A group that waits delays the others: a node under load runs one action at a time, and Pacemaker
    starts nothing new until running actions have ended.
    """
    if _empties_node(event) or _device_failed(history, event):
        yield from _fencing_calls(history)
    for group in history.groups:
        if affects_group(event, group, history):
            yield from _start_calls(history, group)


def _fencing_calls(history: History) -> list[_NeededCalls]:
    """Return the calls of fencing, from any node because Pacemaker chooses one."""
    # The region is any, because each node's fence device calls the region of its own node.
    return [_NeededCalls(EC2, set(history.nodes), None)]


def _empties_node(event: PlayedEvent) -> bool:
    """Return whether an event takes all resources from a node, including fence devices."""
    lost = event.kind in schedule.NODE_KINDS and event.kind != schedule.REGION
    return lost or event.kind == schedule.STANDBY or is_kill(event, "stop")


def _device_failed(history: History, event: PlayedEvent) -> bool:
    """Return whether a fence device failed around the time of an event. Pacemaker then restarts it,
    and all moves wait for that.
    """
    ours = {resource for group in history.groups for resource in group.resources}
    return any(
        failure.resource not in ours
        and event.began - RETRY_PAUSE_S <= failure.t <= event.began + MOVE_S
        for failure in history.failures
    )


def _start_calls(history: History, group: Group) -> Iterator[_NeededCalls]:
    """Return the calls of the starts of a group's resources, on the nodes where it may run."""
    for resource in group.resources:
        if resource in _CALLED_SERVICES:
            everywhere = resource == _AGENT_OF_ALL_REGIONS or not history.regions
            regions = None if everywhere else {history.regions[node] for node in group.nodes}
            yield _NeededCalls(_CALLED_SERVICES[resource], set(group.nodes), regions)


def delays_group(history: History, other: PlayedEvent, group: Group) -> bool:
    """Return whether an event delays the calls to AWS of a group's agent."""
    return any(_delays(other, need) for need in _start_calls(history, group))


def _delays(other: PlayedEvent, need: _NeededCalls) -> bool:
    """Return whether an event delays some of these calls."""
    if other.nodes and not need.nodes & set(other.nodes):
        return False
    match other.kind:
        case schedule.API:
            region = other.params.get("region")
            concerned = need.regions is None or region is None or region in need.regions
            return other.target in (need.service, "*") and concerned
        case schedule.REGION:
            concerned = need.regions is None or other.target in need.regions
            # Route 53 belongs to no region.
            return bool(other.params.get("api")) and need.service == EC2 and concerned
        case schedule.CUT:
            return bool(other.params.get("aws"))
        case schedule.IMDS | schedule.DNS:
            return True
    return False


def _delays_from(history: History, event: PlayedEvent, other: PlayedEvent) -> float:
    """Return from when on an event can delay the recovery: a lost node neither fences nor starts
    anything before it is back.
    """
    backs = (_returned(history, event, node) for node in other.nodes)
    return max(other.began, min(backs, default=other.began))


def _returned(history: History, event: PlayedEvent, node: str) -> float:
    """Return when a node takes part in the recovery from an event."""
    lost = _empties_node(event) and event.kind != schedule.STANDBY
    if not lost or node not in event.nodes or _splits_pair(event, history):
        return event.began
    ends = [event.ended] if event.kind in (schedule.FREEZE, schedule.CUT) else []
    booted = [
        power.t
        for power in history.power
        if (power.node, power.state) == (node, "on") and power.t > event.began
    ]
    return min([*ends, *booted], default=float("inf"))


# --- assigning causes to effects -----------------------------------------------------------------


def assign_causes(wanted: Sequence[Sequence[Hashable]]) -> list[Hashable | None]:
    """Assign a different cause to each effect, so that as few effects as possible remain without
    one. The causes of an effect are in order of preference.
    """
    taken: dict[Hashable, int] = {}

    def place(number: int, tried: set[Hashable]) -> bool:
        for cause in wanted[number]:
            if cause not in tried:
                tried.add(cause)
                if cause not in taken or place(taken[cause], tried):
                    taken[cause] = number
                    return True
        return False

    for number in range(len(wanted)):
        place(number, set())
    given = {number: cause for cause, number in taken.items()}
    return [given.get(number) for number in range(len(wanted))]


def causes_of(
    history: History, effect: str, times: list[float], group: Group
) -> list[PlayedEvent | None]:
    """Return the event that caused each move of a group, or each restart of a resource; None if all
    possible events already caused another one.

    An event causes one move and one restart of a group. A failed start allows one more of each.
    """
    found = [possible_causes(history, effect, t, group=group) for t in times]
    wanted: list[list[Hashable]] = [
        [*map(id, events), *_failed_since(events, t, start_failures(history, group))]
        for events, t in zip(found, times, strict=True)
    ]
    return [
        # For a failed start, this is the event that made the start necessary.
        next((event for event in events if id(event) == cause), events[0] if cause else None)
        for events, cause in zip(found, assign_causes(wanted), strict=True)
    ]


def _failed_since(events: list[PlayedEvent], t: float, failures: list[Failure]) -> list[Failure]:
    """Return the starts that failed between the first of some events and a time."""
    began = min((event.began for event in events), default=float("inf"))
    return [each for each in failures if began - TOLERANCE_S <= each.t <= t + TOLERANCE_S]
