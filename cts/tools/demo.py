# SPDX-License-Identifier: GPL-2.0-or-later
"""The demo: a planned move and a failover, as seen by a client that sends requests all the time.

`make demo` runs it as root. The exit code is 0 only if the right node served the client after each
step. The report and a picture are written to build/demo.
"""

import argparse
import html
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from harness import held_connections, services
from harness.progress import logs_kept_on_error, say
from lab import client, history, timeline
from lab.aws.client import ControlError
from lab.client import Request
from lab.handle import SERVICE_PORT, Lab
from lab.state import REPOSITORY, LabError, clean_up_on_sigterm, until
from lab.timeline import Bar, Lane, Moment, Panel
from lab.topology import VIP

NAME = "demo"
AGENT = "ocf:aws:route-table-vip"
URL = f"http://{VIP}:{SERVICE_PORT}/"
ROUTE = f"{VIP}/32"
GROUP = "web"
VIP_RESOURCE, SERVICE_RESOURCE = "vip", "service"
ANSWER_TIMEOUT_S = 60
REJOIN_TIMEOUT_S = 60
# The number of consecutive answers after which the client counts as served.
STEADY_ANSWERS = 20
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
        return (
            ", ".join(
                f"one that {kind} after {max(t - lost, 0):.2f} s" for kind, t in self.ended.items()
            )
            or "not by this agent"
        )


def pcs(lab: Lab, *arguments: str) -> None:
    """Run pcs on the first node that is up, and print the command."""
    node = next(name for name in lab.topology.nodes if lab.is_running(name))
    say(f"{node}# pcs {' '.join(arguments)}")
    lab.exec(node, "pcs", *arguments)


def create_resources(lab: Lab, agent: str) -> None:
    """Create the address and a service that needs it, like a user."""
    pcs(lab, "resource", "defaults", "update", "resource-stickiness=100")
    options = [f"ip={VIP}", "disable_source_dest_check=true"]
    pcs(lab, "resource", "create", VIP_RESOURCE, agent, *options, "--group", GROUP)
    service = services.node_name(SERVICE_RESOURCE, SERVICE_PORT).pcs
    pcs(lab, "resource", "create", SERVICE_RESOURCE, *service, "--group", GROUP, "--wait=60")


def active_node(lab: Lab) -> str:
    """Return the node on which the cluster runs the service. Raises LabError if there is none."""
    running = f".//resource[@id='{SERVICE_RESOURCE}'][@active='true']/node"
    for entry in lab.cluster().iterfind(running):
        return entry.attrib["name"]
    raise LabError(f"'{SERVICE_RESOURCE}' is not running in the cluster")


def wait_served(record: Path, by: str, since: float) -> list[Request]:
    """Wait until only one node answers the client; returns its requests since then."""

    def steady() -> list[Request]:
        requests = [request for request in client.read(record) if request.t >= since]
        last = requests[-STEADY_ANSWERS:]
        served = len(last) == STEADY_ANSWERS and all(request.who == by for request in last)
        return requests if served else []

    return until(steady, ANSWER_TIMEOUT_S, f"the client to be served by {by}", interval_s=0.2)


def resets_connections(lab: Lab) -> bool:
    """Return whether the agent of the address does that. Those of --agent and --agents may not."""
    (resource,) = lab.cluster().findall(f"./resources//resource[@id='{VIP_RESOURCE}']")
    shown = lab.exec(
        "n1",
        "crm_resource",
        "--show-metadata",
        resource.attrib["resource_agent"].replace("::", ":"),
    )
    return "reset_connections" in shown.stdout


def observe(lab: Lab, title: str, record: Path, action: Callable[[str, str], None]) -> Step:
    """Do something to the active node and wait until the other one serves the client.

    Raises LabError if client, AWS and cluster do not agree on that in time.
    """
    victim = active_node(lab)
    new_node = next(name for name in lab.topology.nodes if name != victim)
    with held_connections.of_each_kind(lab, "client", VIP, SERVICE_PORT) as held:
        if resets_connections(lab):
            held_connections.wait_shared(lab, "client", VIP, new_node, VIP_RESOURCE)
        else:
            held.clear()
        began = time.monotonic()
        action(victim, new_node)
        requests = wait_served(record, new_node, began)
        ended = {kind: one.wait_ended() for kind, one in held.items()}
    step = Step(title, began, victim, new_node, requests, ended)
    say(f"the client is served by {new_node}: {step.summary}")
    say(f"open connections have ended: {step.summary_of_held}")
    owners = lab.route_owners(ROUTE)
    if set(owners.values()) != {new_node}:
        raise LabError(f"the client is served by {new_node}, but AWS routes {ROUTE} to {owners}")
    if active_node(lab) != new_node:
        raise LabError(
            f"the client is served by {new_node}, the cluster runs it on {active_node(lab)}"
        )
    say(f"AWS: {', '.join(f'{table} -> {owner}' for table, owner in sorted(owners.items()))}")
    return step


def run(lab: Lab, agent: str, record: Path) -> list[Step]:
    """Run the two steps of the demo."""
    create_resources(lab, agent)
    with lab.asking(URL, record):
        first = active_node(lab)
        wait_served(record, first, time.monotonic())
        say(f"a client in another subnet sends requests to {URL} all the time; {first} answers")

        def move(_victim: str, new_node: str) -> None:
            pcs(lab, "resource", "move", GROUP, new_node)

        moved = observe(lab, "Planned move", record, move)

        def kill(victim: str, _heir: str) -> None:
            say(f"# aws-lab kill {victim}        (power loss; AWS still reports it as running)")
            lab.kill(victim)

        failed_over = observe(lab, "Node killed", record, kill)
        everyone = set(lab.topology.nodes)
        until(lambda: lab.online() == everyone, REJOIN_TIMEOUT_S, "the fenced node to come back")
        say(f"{failed_over.victim} was fenced, has booted and is back in the cluster")
        wait_served(record, failed_over.new_node, time.monotonic())
    return [moved, failed_over]


# --- report --------------------------------------------------------------------------------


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


def main() -> int:
    """Run the demo; returns 0 if the right node served the client after each step."""
    parser = argparse.ArgumentParser(prog="demo", description=__doc__.split("\n", 1)[0])
    parser.add_argument("--agent", default=AGENT, help="agent of the address (%(default)s)")
    parser.add_argument("--agents", type=Path, default=REPOSITORY / "build" / "agents")
    parser.add_argument("--output", type=Path, default=REPOSITORY / "build" / "demo")
    parser.add_argument("--lab", default=NAME, metavar="NAME", help="the lab's name (%(default)s)")
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    arguments.output.mkdir(parents=True, exist_ok=True)
    record = arguments.output / "client.jsonl"
    try:
        say("starting a lab with two nodes and a client")
        running = Lab.running(arguments.lab, agents=arguments.agents, progress=say)
        with running as lab, logs_kept_on_error(lab, arguments.output):
            steps = run(lab, arguments.agent, record)
            write_report(arguments.output, lab, steps, record)
        say("the lab was removed")
    except (LabError, ControlError) as error:
        say(f"FAILED: {error}")
        return 1
    for step in steps:
        print(f"{step.title:<14} {step.victim} to {step.new_node}: {step.summary}")
    print(f"Report: {arguments.output / 'report.html'}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
