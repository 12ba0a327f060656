# SPDX-License-Identifier: GPL-2.0-or-later
"""The demo: an operator applies the file of a service and switches it over; then its node dies.

A client sends requests all the time. The exit code is 0 only if the right node served it after each
step, and the history has both. The report and a picture are written to build/demo.
"""

import argparse
import contextlib
import json
import os
import shlex
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from harness import held_connections, services, setup, status
from harness.progress import logs_kept_on_error, say
from lab import client
from lab.aws.client import ControlError
from lab.client import Request
from lab.handle import SERVICE_PORT, Lab
from lab.state import REPOSITORY, LabError, clean_up_on_sigterm, until
from lab.topology import SCENARIOS, VIP

from tools.demo_report import NAME, ROUTE, SERVICE_RESOURCE, VIP_RESOURCE, Step, write_report

URL = f"http://{VIP}:{SERVICE_PORT}/"
PROGRAM = "/srv/web.py"
FILE = f"{NAME}.yaml"
DEFINITION = f"""\
services:
  {NAME}:
    service: scripts
    start: python3 {PROGRAM} {SERVICE_PORT} &
    stop: "true"
    check-port: {SERVICE_PORT}
    ip: {VIP}
"""
ANSWER_TIMEOUT_S = 90
SCREEN_LINES = 40
# The number of consecutive answers after which the client counts as served.
STEADY_ANSWERS = 20


class Presenter(setup.Operator):
    """An operator whose terminal is shown, in the language of the viewer."""

    def attempt(self, where: str, *argv: str) -> subprocess.CompletedProcess[str]:
        # The variables before aws.sh are the administrator's credentials.
        typed = argv[argv.index("sh") :] if argv[0] == "env" else argv
        print(f"\n{where}# {shlex.join(typed)}", flush=True)
        done = self.execute(where, "env", f"LC_MESSAGES={os.environ.get('LANG', 'C')}", *argv)
        lines = done.stdout.splitlines()
        if len(lines) > SCREEN_LINES and done.returncode == 0:
            lines[3:-1] = [f"... {len(lines[3:-1])} more lines"]
        print(*lines, sep="\n", flush=True)
        if done.returncode != (setup.DIFFERS if "plan" in argv else 0):
            raise LabError(f"that command has ended with {done.returncode}")
        return done


@contextlib.contextmanager
def new_cluster(name: str, agents: Path, logs: Path) -> Iterator[Lab]:
    """Run two nodes without any configuration, in an account that is not prepared for them."""
    scenario = setup.new_account(SCENARIOS["three-zones"](2))
    running = Lab.running(name, scenario=scenario, agents=agents, with_cluster=False, progress=say)
    with running as lab, logs_kept_on_error(lab, logs):
        setup.form_all(lab)
        setup.wait_formed(lab)
        yield lab


def set_up(operator: Presenter) -> None:
    """Install the service on the nodes, and go from its file to a cluster without problems."""
    lab, first = operator.lab, operator.nodes[0]
    for node in operator.nodes:
        lab.exec(node, "cp", str(services.SERVICE), PROGRAM)
    lab.exec(first, "sh", "-c", 'printf %s "$0" >"$1"', DEFINITION, f"{setup.HOME}/{FILE}")
    operator.run(first, "cat", FILE)
    operator.attempt(first, "ocf-aws", "plan", FILE)
    operator.copy_files("aws.sh", operator.desk, source=first)
    operator.run(operator.desk, *operator.as_administrator(), "sh", "aws.sh")
    operator.run(first, "ocf-aws", "apply", "--yes", FILE)
    operator.wait_well()


def wait_served(record: Path, by: str, since: float) -> list[Request]:
    """Wait until only one node answers the client; returns its requests since then."""

    def steady() -> list[Request]:
        requests = [request for request in client.read(record) if request.t >= since]
        last = requests[-STEADY_ANSWERS:]
        served = len(last) == STEADY_ANSWERS and all(request.who == by for request in last)
        return requests if served else []

    return until(steady, ANSWER_TIMEOUT_S, f"the client to be served by {by}", interval_s=0.2)


def observe(operator: Presenter, title: str, record: Path, action: Callable[[str], object]) -> Step:
    """Do something to the active node and wait until the other one serves the client.

    Raises LabError if client, AWS and cluster do not agree on that in time.
    """
    lab, victim = operator.lab, operator.active(SERVICE_RESOURCE)
    (new_node,) = set(operator.nodes) - {victim}
    wait_served(record, victim, time.monotonic())
    with held_connections.of_each_kind(lab, "client", VIP, SERVICE_PORT) as held:
        held_connections.wait_shared(lab, "client", VIP, new_node, VIP_RESOURCE)
        began = time.monotonic()
        action(victim)
        requests = wait_served(record, new_node, began)
        ended = {kind: one.wait_ended() for kind, one in held.items()}
    step = Step(title, began, victim, new_node, requests, ended)
    say(f"the client is served by {new_node}: {step.summary}")
    say(f"open connections have ended: {step.summary_of_held}")
    owners = {**lab.route_owners(ROUTE), "the cluster": operator.active(SERVICE_RESOURCE)}
    if set(owners.values()) != {new_node}:
        raise LabError(f"the client is served by {new_node}, but the owners are {owners}")
    return step


def wait_recorded(lab: Lab, node: str, kind: str) -> None:
    def is_recorded() -> bool:
        events = json.loads(lab.exec(node, "ocf-aws", "history", "--json").stdout)["events"]
        return any(event["kind"] == kind for event in events)

    until(is_recorded, status.SETTLE_S, f"the {kind} in the history", 1)


def run(lab: Lab, record: Path) -> list[Step]:
    """Run the demo in a new cluster, and return its switchover and its failover."""
    operator = Presenter(lab)
    first = operator.nodes[0]

    def switch_over(active: str) -> None:
        operator.run(active, "ocf-aws", "switchover", NAME)

    def kill(active: str) -> None:
        say(f"{active} loses its power; AWS still reports it as running")
        lab.kill(active)

    set_up(operator)
    operator.run(first, "ocf-aws", "status")
    with lab.asking(URL, record):
        say(f"a client in another subnet sends requests to {URL} all the time")
        moved = observe(operator, "Switchover", record, switch_over)
        wait_recorded(lab, first, "switchover")
        killed = observe(operator, "Node killed", record, kill)
        status.wait_for(lab, killed.new_node, None)
        say(f"{killed.victim} was fenced, has booted, and can take over again")
        wait_served(record, killed.new_node, time.monotonic())
    wait_recorded(lab, first, "failover")
    operator.run(first, "ocf-aws", "history")
    return [moved, killed]


def main() -> int:
    """Run the demo; returns 0 if the right node served the client after each step."""
    parser = argparse.ArgumentParser(prog="demo", description=__doc__.split("\n", 1)[0])
    parser.add_argument("--agents", type=Path, default=REPOSITORY / "build" / "agents")
    parser.add_argument("--output", type=Path, default=REPOSITORY / "build" / "demo")
    parser.add_argument(
        "--lab", default="demo", metavar="NAME", help="the lab's name (%(default)s)"
    )
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    arguments.output.mkdir(parents=True, exist_ok=True)
    record = arguments.output / "client.jsonl"
    try:
        say("starting a lab with two nodes and a client")
        with new_cluster(arguments.lab, arguments.agents, arguments.output) as lab:
            steps = run(lab, record)
            write_report(arguments.output, lab, steps, record)
    except (LabError, ControlError) as error:
        say(f"FAILED: {error}")
        return 1
    print(f"Report: {arguments.output / 'report.html'}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
