# SPDX-License-Identifier: GPL-2.0-or-later
"""The picture and the page that show the steps of the demo."""

import html
import time
from dataclasses import dataclass
from pathlib import Path

from lab import client, history, timeline
from lab.client import Request
from lab.handle import Lab
from lab.timeline import Bar, Lane, Moment, Panel
from lab.topology import VIP

ROUTE = f"{VIP}/32"
NAME = "web"
VIP_RESOURCE, SERVICE_RESOURCE = f"{NAME}-vip", f"{NAME}-service"
# The time in the picture before an event, and after the client is served again.
BEFORE_S, AFTER_S = 1.0, 1.5


@dataclass(frozen=True)
class Step:
    """An action on the active node and its effect on the client."""

    title: str
    began: float
    victim: str
    new_node: str
    requests: list[Request]
    # For each kind of client that keeps its connection, the time at which that has ended.
    ended: dict[str, float]

    @property
    def lost(self) -> list[Request]:
        return [request for request in self.requests if not request.ok]

    @property
    def served_again(self) -> float:
        """The time of the first request that the new node answered."""
        return next(request.t for request in self.requests if request.who == self.new_node)

    @property
    def outage_s(self) -> float:
        """The time from the first lost request to the first one that the new node answered."""
        return self.served_again - self.lost[0].t if self.lost else 0.0

    @property
    def summary(self) -> str:
        """The effect on the client in one line."""
        return (
            f"{self.outage_s:.2f} s without an answer, "
            f"{len(self.lost)} of {len(self.requests)} requests lost"
        )

    @property
    def summary_of_held(self) -> str:
        """How long the clients with an open connection did not know that it was lost."""
        lost = self.lost[0].t if self.lost else self.served_again
        return ", ".join(
            f"one that {kind} after {max(t - lost, 0):.2f} s" for kind, t in self.ended.items()
        )


def panel(lab: Lab, step: Step, requests: list[Request]) -> Panel:
    began, ended = step.began - BEFORE_S, step.served_again + AFTER_S
    changes = history.route_changes(lab, ROUTE)
    tables = sorted({change.table for change in changes})
    lanes = [
        Lane(name, _service_bars(lab, name, began, ended)) for name in sorted(lab.topology.nodes)
    ]
    lanes += [
        Lane(f"route in {table}", _route_bars(changes, table, began, ended)) for table in tables
    ]
    moments = [moment for moment in _moments(lab, step) if began <= moment.t <= ended]
    shown = [request for request in requests if began <= request.t <= ended]
    title = f"{step.title}: {step.victim} to {step.new_node}"
    subtitle = f"The client: {step.summary}"
    return Panel(title, subtitle, step.began, began, ended, lanes, shown, moments)


def _route_bars(
    changes: list[history.RouteChange], table: str, began: float, ended: float
) -> list[Bar]:
    mine = [change for change in changes if change.table == table]
    before = [change for change in mine if change.t <= began]
    owner = before[-1].new if before else mine[0].old
    bars, since = [], began
    for change in [change for change in mine if began < change.t < ended]:
        bars.append(Bar(since, change.t, owner, f"to {owner}" if owner else "nowhere"))
        owner, since = change.new, change.t
    bars.append(Bar(since, ended, owner, f"to {owner}" if owner else "nowhere"))
    return bars


def _service_bars(lab: Lab, name: str, began: float, ended: float) -> list[Bar]:
    """Return the periods in which a node serves, is only up, or is off."""
    states = {"start": "serves", "stop": "up", "kill": "off", "power": "off", "boot": "up"}
    turns = [
        (operation.t, states[operation.action])
        for operation in history.operations(lab)
        if operation.resource == SERVICE_RESOURCE and operation.node == name
    ]
    turns += [
        (event["t"], states[event["kind"]])
        for event in lab.files.events()
        if event["kind"] in states and event["node"] == name
    ]
    bars, since, state = [], began, "up"
    for t, following in [*sorted(turns), (ended, "")]:
        if following == state:
            continue
        until_t = min(t, ended)
        if until_t > since:
            node = None if state == "off" else name
            bars.append(Bar(since, until_t, node, state, strong=state != "up"))
            since = until_t
        state = following
    return bars


def _moments(lab: Lab, step: Step) -> list[Moment]:
    """Return all events that get a number in the picture, in any order."""
    moments = [Moment(step.served_again, f"client answered by {step.new_node}")]
    if step.lost:
        moments.append(Moment(step.lost[0].t, "first request lost"))
    verdicts = {"lost": "{} is lost for the cluster", "fenced": "{} is fenced"}
    moments += [Moment(v.t, verdicts[v.what].format(v.node)) for v in history.verdicts(lab)]
    events = {"kill": "{} loses its power", "power": "AWS has switched {} off", "boot": "{} boots"}
    moments += [
        Moment(event["t"], events[event["kind"]].format(event["node"]))
        for event in lab.files.events()
        if event["kind"] in events
    ]
    done = {"start": "{} started on {}", "stop": "{} stopped on {}"}
    moments += [
        Moment(operation.t, done[operation.action].format(operation.resource, operation.node))
        for operation in history.operations(lab)
        if operation.resource in (VIP_RESOURCE, SERVICE_RESOURCE)
    ]
    moments += [
        Moment(change.t, f"every route leads to {change.new}")
        for change in history.takeovers(history.route_changes(lab, ROUTE))
    ]
    return moments


def write_report(directory: Path, lab: Lab, steps: list[Step], record: Path) -> None:
    """Write timeline.svg and report.html."""
    requests = client.read(record)
    picture = timeline.draw(
        [panel(lab, step, requests) for step in steps], list(lab.topology.nodes)
    )
    (directory / "timeline.svg").write_text(picture)
    rows = "".join(
        f"<tr><td>{html.escape(step.title)}</td><td>{step.victim} to {step.new_node}</td>"
        f"<td>{step.outage_s:.2f} s</td><td>{len(step.lost)}</td>"
        f"<td>{step.summary_of_held}</td></tr>"
        for step in steps
    )
    versions = lab.exec("n1", "pacemakerd", "--version").stdout.splitlines()[0]
    text = f"""<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>ocf-aws: move and failover</title>
<style>
body {{ font-family: system-ui, sans-serif; max-width: 1000px; margin: 2em auto; color: #1a202c }}
table {{ border-collapse: collapse }}
td, th {{ border-bottom: 1px solid #cbd5e0; padding: .4em 1.2em .4em 0; text-align: left }}
img {{ max-width: 100% }}
</style></head><body>
<h1>A virtual IP address moves between two zones</h1>
<p>Two nodes in different subnets of a VPC, the address {VIP} outside of it, a route in each
private route table. A client sends a request every {client.INTERVAL_S * 1000:.0f} ms and gives
each {client.TIMEOUT_S:g} s. Made {time.strftime("%Y-%m-%d %H:%M:%S %Z")}
with {html.escape(versions)}.</p>
<table><tr><th>Step</th><th>Service</th><th>Without an answer</th><th>Requests lost</th>
<th>Open connections end</th></tr>
{rows}</table>
<p><img src="timeline.svg" alt="Who answered, where the routes led, and which node was up"></p>
</body></html>
"""
    (directory / "report.html").write_text(text)
