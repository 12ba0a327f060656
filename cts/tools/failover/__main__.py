# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures how long clients wait in a planned move and after a killed node, and for what.

It prints a table of medians in seconds, and writes the steps of each run to build/failover.
"""

import argparse
import contextlib
import os
import statistics
import sys
import time
from collections.abc import Iterator
from typing import TextIO

from harness import held_connections
from harness.agent_runner import BUILD
from harness.held_connections import KINDS, WAIT_S
from harness.machines import are_all_online
from harness.progress import say
from lab.aws.settings import PROFILES
from lab.state import LabError, clean_up_on_sigterm, until
from lab.topology import VIP

from tools.failover import steps
from tools.failover.systems import ADDRESS, SYSTEMS, System

OUTPUT = BUILD / "failover"
EVENTS = MOVE, KILL = "planned move", "node killed"
CONNECTS = "connects"
COLUMNS = (CONNECTS, *KINDS, *steps.SHARES)
# After a start the cluster checks whether the next failover would work. Runs must not overlap that.
QUIET_S = 8


def _settle(system: System) -> str:
    """Wait until a failover is possible; returns the active node."""
    until(lambda: are_all_online(system.lab), WAIT_S, "all nodes", 1)
    system.lab.exec("n1", "crm_resource", "--wait", timeout_s=WAIT_S)
    quiet = time.monotonic() + QUIET_S
    active = until(system.ready, WAIT_S, "a standby", 1)
    until(lambda: any(t > quiet for t, _ in system.answers()), WAIT_S, "an answer", 0.5)
    return active


def measure(system: System, profile: str, event: str, log: TextIO) -> dict[str, float]:
    """Play an event once, and return the seconds of its columns."""
    lab, active = system.lab, _settle(system)
    other = next(node for node in lab.topology.nodes if node != active)
    with contextlib.ExitStack() as stack:
        held = {}
        if port := system.held_port:
            held = stack.enter_context(held_connections.of_each_kind(lab, "client", VIP, port))
            held_connections.wait_shared(lab, "client", VIP, other, ADDRESS)
        since = time.monotonic()
        if event == KILL:
            lab.kill(active)
        else:
            system.move(active, other)

        def first_answer() -> float:
            return min((t for t, who in system.answers() if t > since and who != active), default=0)

        served = until(first_answer, WAIT_S, "another node to answer", 2)
        lost = max(since, *(t for t, who in system.answers() if who == active))
        seconds = {kind: max(served, one.wait_ended()) - lost for kind, one in held.items()}
    lab.exec(other, "crm_resource", "--wait", timeout_s=WAIT_S)
    found = steps.recorded(lab, system.service, active, PROFILES[profile]["route_delay_s"], since)
    seconds |= {CONNECTS: served - lost} | steps.split(found, lost, served)
    summary = f"{profile}, {event}: " + ", ".join(f"{k} {s:.2f}" for k, s in seconds.items())
    say(summary, sys.stderr)
    print(summary, file=log)
    for step in (step for step in found if step.began < served):
        times = f"{step.began - lost:7.3f} {step.ended - lost:7.3f}"
        print(f"{times}  {step.share:<9}  {step.what}", file=log, flush=True)
    return seconds


def rows(name: str, options: argparse.Namespace) -> Iterator[list[str]]:
    """Measure one service."""
    say(f"starting a lab with {name}", sys.stderr)
    running = SYSTEMS[name](options.lab, OUTPUT / f"{name}.jsonl")
    with running as system, open(OUTPUT / f"{name}.txt", "w") as log:
        for profile in options.profile:
            system.lab.control.settings(**PROFILES[profile])
            for event in EVENTS:
                runs = [measure(system, profile, event, log) for _ in range(options.runs)]
                medians = {key: statistics.median(run[key] for run in runs) for key in runs[0]}
                cells = [f"{medians[key]:.2f}" if key in medians else "" for key in COLUMNS]
                yield [name, profile, event, *cells]


def main() -> None:
    parser = argparse.ArgumentParser(prog="failover", description=__doc__.split("\n", 1)[0])
    add = parser.add_argument
    add("--service", choices=SYSTEMS, nargs="+", default=list(SYSTEMS), help="all by default")
    add("--profile", choices=PROFILES, nargs="+", default=list(PROFILES), help="both by default")
    add("--runs", type=int, default=5, help="of each event (%(default)s)")
    add("--lab", default="failover", help="the lab's name (%(default)s)")
    options = parser.parse_args()
    if options.runs < 1:
        parser.error(f"--runs is {options.runs}; allowed is 1 or more")
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    head = ["resource", "profile", "event", *COLUMNS]
    table = [row for name in options.service for row in rows(name, options)]
    for row in (head, ["---"] * len(head), *table):
        print(f"| {' | '.join(row)} |")
    print(f"\nload average of the last 5 minutes {os.getloadavg()[1]:.1f} on {os.cpu_count()} CPUs")


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"failover: {error}")
