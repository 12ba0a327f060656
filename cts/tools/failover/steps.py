# SPDX-License-Identifier: GPL-2.0-or-later
"""Says what clients have waited for at each moment of an outage."""

import itertools
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from lab import history
from lab.handle import Lab
from lab.topology import VIP

# Of steps that overlap, the first share counts. All time without a step is ours, even that in which
# Pacemaker passes from one action to the next.
SHARES = DETECTION, FENCING, AWS, SERVICE, OURS = "detection", "fencing", "AWS", "service", "ours"


@dataclass(frozen=True, order=True)
class Step:
    began: float
    ended: float
    share: str
    what: str


def split(steps: Iterable[Step], began: float, ended: float) -> dict[str, float]:
    """Return the seconds of each share. Their sum is the length of the outage."""
    ranked = sorted(steps, key=lambda step: SHARES.index(step.share))
    inner = {t for step in ranked for t in (step.began, step.ended) if began < t < ended}
    seconds = dict.fromkeys(SHARES, 0.0)
    for start, end in itertools.pairwise([began, *sorted(inner), ended]):
        running = (step.share for step in ranked if step.began <= start and end <= step.ended)
        seconds[next(running, OURS)] += end - start
    return seconds


def recorded(lab: Lab, service: str, left: str, route_delay_s: float, since: float) -> list[Step]:
    """Return the steps since a time, in which the resource `service` has left a node."""
    steps = [*_of_lost_node(lab, since)]
    steps += [
        Step(call["started"], call["ended"], AWS, f"{call['action']} by {call['node']}")
        for call in lab.control.requests(since=since)
        if call["service"] == "ec2" and "DryRun" not in call["parameters"]
    ]
    steps += [
        Step(change.t, change.t + route_delay_s, AWS, f"packets follow {change.table}")
        for change in history.route_changes(lab, f"{VIP}/32")
        if change.new not in (None, left)
    ]
    steps += [
        Step(
            one.began,
            one.ended,
            SERVICE if one.resource == service else OURS,
            f"{one.action} of {one.resource} on {one.node}",
        )
        for one in history.executions(lab)
    ]
    return sorted(step for step in steps if step.began >= since)


def _of_lost_node(lab: Lab, since: float) -> Iterator[Step]:
    def logged(text: str) -> list[float]:
        return [t for t, _node in history.messages(lab, text) if t > since]

    def reported(state: str) -> float:
        return next(stop.t for stop in history.stops(lab, state) if stop.t > since)

    if requested := logged("Requesting fencing"):
        yield Step(since, requested[0], DETECTION, "the cluster gives the node up")
        # Pacemaker rounds the end of its delay to a full second.
        for t in logged("Delaying 'reboot' action"):
            yield Step(t, logged("reboot begins")[0], FENCING, "the fencing delay")
        yield Step(reported("stopping"), reported("stopped"), FENCING, "EC2 stops the instance")
