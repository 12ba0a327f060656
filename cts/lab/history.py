# SPDX-License-Identifier: GPL-2.0-or-later
"""The events of a lab in time, from AWS's records and Pacemaker's logs.

All times are seconds of the monotonic clock, which all machines of a lab share.
"""

import datetime
import itertools
import math
import re
import time
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab import volume
from lab.handle import Lab
from lab.node import LIKE_HOST, path_in

# "Nov 21 20:05:20.123 n1 pacemaker-controld  [31] (function) \tnotice: text"
_LOG_LINE = re.compile(r"(\w{3} \d\d [\d:]{8}\.\d{3}) (\S+) \S+\s*\[\d+\] \(\w+\)\s+\w+: (.*)")
# Pacemaker 3 has other capitals in these results.
_SPELLING = re.compile(r"(Result of \w+ operation for \S+ on \S+: )(OK|Not running)\b")
_OPERATION = re.compile(r"Result of (start|stop) operation for (\S+) on (\S+): (\w+)")
_REQUESTED = re.compile(r"Requesting local execution of (\w+) operation for (\S+) on (\S+)")
_DISCARDED = re.compile(r"Discarding attempt to perform action (\w+) on (\S+) in state")
# The agent postgresql refuses with these words, before it has changed anything.
_WITHHELD = re.compile(r"Result of (promote) operation for (\S+) on .*this region may no longer be")
# The results that undo an action. A probe says "ok" of an instance that is not promoted.
_ON = r"operation for (?P<resource>\S+) on (?P<node>\S+):"
_ENDS = {
    "start": re.compile(rf"Result of (?:stop(?=.*: ok)|probe(?=.*: not running)) {_ON}"),
    "promote": re.compile(rf"Result of (?:stop|demote|probe) {_ON} (?:ok|not running)"),
}
_FENCED = re.compile(r"Operation '(?:reboot|off)' targeting (\S+) by (\S+) for .*: OK")
_LOST = re.compile(r"Node (\S+) state is now lost")
# Each failure has an attribute of its own, with the second in which it happened.
_FAILED = re.compile(r"Setting last-failure-(\S+)#(\w+)\[(\S+)\]\D*: .* -> (\d+)")
_ALARM = re.compile(r"Setting reach-(\S+)\[(\S+)\].* -> 0: ")
# Lines without one of these texts are irrelevant.
_TOLD = re.compile(
    "Result of|Requesting local|Discarding|Operation '|is now lost|Setting last-failure"
)
_EXECUTED = re.compile(r"executing - rsc:(\S+) action:(\w+)|(\S+) (\w+) \(call \d+.*\) exited")
_RESULT = re.compile(r"Result of (\w+) operation for (\S+) on (\S+): (.*) \| .*key=(\S+)")


@dataclass(frozen=True)
class RouteChange:
    """AWS has changed the target of a route. A node is None when the route leads to no node."""

    t: float
    table: str
    destination: str
    old: str | None
    new: str | None


@dataclass(frozen=True)
class HealthChange:
    """A load balancer has changed the state of a target; None means that it does not check the
    target.
    """

    t: float
    target_group: str
    node: str
    old: str | None
    new: str | None


@dataclass(frozen=True)
class Operation:
    """A start or stop that Pacemaker has finished on a node."""

    t: float
    action: str
    resource: str
    node: str
    result: str


@dataclass(frozen=True)
class Execution:
    """The time in which an agent has run an action other than a monitor."""

    began: float
    ended: float
    node: str
    resource: str
    action: str


@dataclass(frozen=True)
class ActivePeriod:
    """The period in which a node may have had a resource active: from the request of the start to
    the end of the stop, or of the node. `ended` is infinite while the period lasts.
    """

    node: str
    began: float
    ended: float


@dataclass(frozen=True)
class Failure:
    """An action that the cluster counts as failed: its fail-count was raised."""

    t: float
    action: str  # the name and the interval in milliseconds, such as monitor_10000
    resource: str
    node: str
    result: str


@dataclass(frozen=True)
class Alarm:
    """instance-health has set the attribute reach-RESOURCE of a node to 0."""

    t: float
    resource: str
    node: str


@dataclass(frozen=True)
class NodeEvent:
    """The cluster's finding about a node: "lost" or "fenced"; or that of EC2: "stopped"."""

    t: float
    what: str
    node: str


def route_changes(lab: Lab, destination: str) -> list[RouteChange]:
    """Return the changes of a route, from AWS's records."""
    owners = {
        eni.id: member.name for member in lab.topology.members.values() for eni in member.enis
    }
    replacements = [event for event in lab.files.events() if event["kind"] == "replace"]
    owners |= {eni: event["node"] for event in replacements for eni in event["old_enis"]}

    def owner(route: dict | None) -> str | None:
        return owners.get(route["target"]) if route and route["state"] == "active" else None

    return [
        RouteChange(
            event["t"], change["table"], destination, owner(change["old"]), owner(change["new"])
        )
        for event in lab.files.events()
        if event["kind"] == "aws"
        for change in event["changes"]
        if change["what"] == "route" and change["destination"] == destination
    ]


def health_changes(lab: Lab, target_group: str) -> list[HealthChange]:
    """Return the changes of target health in a target group."""
    return [
        HealthChange(event["t"], target_group, event["target"], event["old"], event["new"])
        for event in lab.files.events()
        if event["kind"] == "health"
        and event["target_group"] == target_group
        and event["old"] != event["new"]
    ]


def takeovers(changes: list[RouteChange]) -> list[RouteChange]:
    """Return the changes after which all route tables led to a new node."""
    owners: dict[str, str | None] = {}
    for change in changes:
        owners.setdefault(change.table, change.old)
    agreed = _agreed(owners)
    found = []
    for change in changes:
        owners[change.table] = change.new
        now = _agreed(owners)
        if now and now != agreed:
            found.append(change)
            agreed = now
    return found


def _agreed(owners: dict[str, str | None]) -> str | None:
    values = set(owners.values())
    return values.pop() if len(values) == 1 else None


def operations(lab: Lab) -> list[Operation]:
    """Return every start and stop, oldest first."""
    return [
        Operation(t, *found.groups())
        for t, _node, text in _log(lab)
        if (found := _OPERATION.search(text))
    ]


def executions(lab: Lab) -> Iterator[Execution]:
    """Yield the actions that have ended."""
    begun = {}
    for t, node, text in _log(lab, _EXECUTED):
        found = _EXECUTED.search(text)
        if found and found[1]:
            begun[node, found[1], found[2]] = t
        elif found and (key := (node, found[3], found[4])) in begun:
            yield Execution(begun.pop(key), t, *key)


def active_periods(lab: Lab, resource: str) -> list[ActivePeriod]:
    """Return the periods in which nodes may have had a resource active, ordered by their end."""
    return all_active_periods(lab, "start").get(resource, [])


def all_active_periods(lab: Lab, action: str) -> dict[str, list[ActivePeriod]]:
    """Return the periods of each resource in which it may have been started (the action "start"),
    or promoted ("promote").
    """
    turns: dict[str, list[tuple[float, str, str]]] = defaultdict(list)
    for t, node, text in _log(lab):
        if (found := _REQUESTED.search(text)) and found[1] == action:
            turns[found[2]].append((t, "begin", found[3]))
        elif (found := _DISCARDED.search(text) or _WITHHELD.search(text)) and found[1] == action:
            # The node has refused the request, for example because it had to join again.
            own = [turn for turn in turns[found[2]] if turn[1:] == ("begin", node)]
            if own:
                turns[found[2]].remove(own[-1])
        elif (found := _ENDS[action].search(text)) is not None:
            turns[found["resource"]].append((t, "end", found["node"]))
    power = [
        (event["t"], "hibernate" if event.get("hibernated") else "end", event["node"])
        for event in lab.files.events()
        if _is_power_loss(event)
    ]
    power += [(e["t"], "boot", e["node"]) for e in lab.files.events() if e["kind"] == "boot"]
    return {resource: _periods(sorted([*own, *power])) for resource, own in turns.items()}


def power_losses(lab: Lab) -> list[tuple[float, str]]:
    """Return each time that a machine lost its power, with its name."""
    return [(event["t"], event["node"]) for event in lab.files.events() if _is_power_loss(event)]


def _is_power_loss(event: dict[str, Any]) -> bool:
    return event["kind"] == "kill" or (event["kind"] == "power" and event["state"] == "off")


def _periods(turns: list[tuple[float, str, str]]) -> list[ActivePeriod]:
    since: dict[str, float] = {}
    hibernating: set[str] = set()  # these nodes resume with the resource
    found = []
    for t, what, node in turns:
        if what == "begin" or (what == "boot" and node in hibernating):
            since.setdefault(node, t)
        hibernating.discard(node)
        if what in ("end", "hibernate") and node in since:
            found.append(ActivePeriod(node, since.pop(node), t))
            if what == "hibernate":
                hibernating.add(node)
    return found + [ActivePeriod(node, began, math.inf) for node, began in since.items()]


def active_on_several(found: list[ActivePeriod]) -> list[tuple[ActivePeriod, ActivePeriod]]:
    """Return pairs of different nodes that may have had a resource active at the same time."""
    return [
        (one, other)
        for one, other in itertools.combinations(found, 2)
        if one.node != other.node and one.began < other.ended and other.began < one.ended
    ]


def failures(lab: Lab) -> list[Failure]:
    """Return the raised fail-counts, each as the first node logged it."""
    results: dict[tuple[str, str, str], str] = {}
    found: dict[tuple[str, ...], Failure] = {}
    for t, _node, text in _log(lab):
        if match := _RESULT.search(text):
            _action, resource, node, result, key = match.groups()
            results[resource, key.removeprefix(f"{resource}_"), node] = result
        elif match := _FAILED.search(text):
            resource, action, node, _second = match.groups()
            # A node that joins receives all existing attributes and logs them again.
            result = results.get((resource, action, node), "no result in the logs")
            found.setdefault(match.groups(), Failure(t, action, resource, node, result))
    return list(found.values())


def alarms(lab: Lab) -> list[Alarm]:
    """Return each time that a node set one of its attributes reach-RESOURCE to 0."""
    return [
        Alarm(t, *found.groups())
        for t, node, text in _log(lab, _ALARM)
        if (found := _ALARM.search(text)) and found.group(2) == node
    ]


def verdicts(lab: Lab) -> list[NodeEvent]:
    """Return when nodes were found lost and when they were fenced, each from the first report."""
    found = []
    for t, _node, text in _log(lab):
        for what, pattern in (("lost", _LOST), ("fenced", _FENCED)):
            match = pattern.search(text)
            if match:
                found.append(NodeEvent(t, what, match.group(1)))
    # Several daemons on several nodes report the same event within a moment.
    return [
        verdict
        for index, verdict in enumerate(found)
        if not any(
            (verdict.what, verdict.node) == (earlier.what, earlier.node)
            and verdict.t - earlier.t < 5
            for earlier in found[:index]
        )
    ]


def stops(lab: Lab, state: str = "stopped") -> list[NodeEvent]:
    """Return when EC2 began to report the instances of nodes as "stopped", or as "stopping"."""
    return [
        NodeEvent(event["t"], state, change["node"])
        for event in lab.files.events()
        if event["kind"] == "aws"
        for change in event["changes"]
        if change["what"] == "instance" and change["new"] == state
    ]


def messages(lab: Lab, part: str) -> list[tuple[float, str]]:
    """Return the time and the node of each line in the Pacemaker logs that contains a text."""
    return [(t, node) for t, node, _text in _log(lab, re.compile(re.escape(part)))]


def node_directory(lab: Lab, name: str, directory: str) -> Path:
    """Return one of node.LIKE_HOST. On a root volume it has files only while the node is running."""
    if lab.files.volume(name, volume.ROOT).exists() and lab.is_running(name):
        return path_in(lab.files, name, LIKE_HOST[directory])
    return lab.files.node(name) / directory


def _lines_of(lab: Lab, name: str) -> list[str]:
    """Return the lines of a node's Pacemaker log, even those that a power loss has removed."""
    own = node_directory(lab, name, "log") / "pacemaker" / "pacemaker.log"
    rescued, present = (
        log.read_text(errors="replace").splitlines() if log.exists() else []
        for log in (lab.files.rescued_log(name), own)
    )
    known = set(rescued)
    return rescued + [line for line in present if line not in known]


def _log(lab: Lab, relevant: re.Pattern[str] = _TOLD) -> Iterator[tuple[float, str, str]]:
    """Return (time, node, text) of the relevant lines in all nodes' Pacemaker logs, in order of
    time. Lines of one node with the same time keep their order.
    """
    now = time.time()
    to_monotonic = time.monotonic() - now
    lines = []
    for name in lab.topology.nodes:
        for line in _lines_of(lab, name):
            spelt = _SPELLING.sub(lambda result: result[1] + result[2].lower(), line)
            found = _LOG_LINE.match(spelt) if relevant.search(spelt) else None
            if found:
                stamp, node, text = found.groups()
                lines.append((_wall(stamp, now) + to_monotonic, node, text))
    return iter(sorted(lines, key=lambda line: line[0]))


def _wall(stamp: str, now: float) -> float:
    """Return the time of a log line. The log has neither time zone nor year: the zone is that of
    the nodes, the year the one closest to now.
    """
    today = datetime.datetime.fromtimestamp(now, datetime.UTC)
    found = datetime.datetime.strptime(f"{today.year} {stamp} +0000", "%Y %b %d %H:%M:%S.%f %z")
    years = round((today - found) / datetime.timedelta(days=365))
    return found.replace(year=found.year + years).timestamp()
