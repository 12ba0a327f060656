# SPDX-License-Identifier: GPL-2.0-or-later
"""Chaos test of a cluster that uses all agents: `python -m chaos [--minutes M] [--seed N]`.

It runs with two nodes that EC2 fences, and then with four nodes that have watchdogs as a second
fencing level. A schedule drawn from the seed is executed in a lab, while the answers to clients and
the states of AWS and the cluster are recorded. Then the records are checked. Meanwhile another
process plays the stories of the same seed in small clusters. The exit code is 0 only without a
violation.
"""

import argparse
import contextlib
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from harness.agent_runner import BUILD
from harness.all_agents_cluster import AllAgentsCluster, bring_up
from harness.audit import Audit
from harness.progress import say
from lab.aws.client import ControlError
from lab.state import LabError, clean_up_on_sigterm

from chaos import judge, record, report, schedule
from chaos import options as common
from chaos.history import History
from chaos.messages import Subscriber
from chaos.play import Player
from chaos.schedule import Targets

MINUTES, SIZES = 5.0, (2, 4)
# The number of outages that are printed after a run, the longest first.
OUTAGES = 5


def targets(cluster: AllAgentsCluster) -> Targets:
    """Return everything that events can affect."""
    groups = cluster.groups
    return Targets(
        nodes={name: node.region for name, node in cluster.lab.topology.nodes.items()},
        groups={name: group.nodes for name, group in groups.items()},
        agents={resource: a for group in groups.values() for resource, a in group.agents.items()},
    )


def run(options: argparse.Namespace, nodes: int, directory: Path) -> History:
    """Run the cluster once and write all results to a directory."""
    directory.mkdir(parents=True, exist_ok=True)
    say(f"starting a lab with {nodes} nodes, services and clients")
    name = f"{options.lab}{nodes}"
    with bring_up(name, nodes, options.agents, health=True, watchdog=nodes > 2) as cluster:
        subscriber = Subscriber(cluster.lab)
        audit = Audit(cluster.lab)
        events = schedule.make(options.seed, options.minutes, targets(cluster))
        (directory / "schedule.txt").write_text(schedule.text(events))
        print(schedule.text(events), end="", flush=True)
        with (
            cluster.clients(directory) as records,
            record.idle_clients(cluster, records),
            record.owners_recorded(cluster),
        ):
            record.wait_agreed(cluster, records)
            began = time.monotonic()
            say(f"starting {len(events)} events")
            with subscriber.outage(60 * options.minutes):
                Player(cluster, events).run()
            say("all failures are undone; waiting until the cluster, AWS and the clients agree")
            ends = record.wait_agreed(cluster, records)
            left = record.find_remains(cluster, ends)
            history = record.read(cluster, options.seed, began, records, ends, left)
            history = replace(history, audited=tuple(audit.violations()))
            told = record.read_told(cluster.lab, began, directory / "history.txt")
            history = replace(history, told=told)
        unsent = subscriber.violations(history.troubles)
        history = replace(history, audited=history.audited + unsent)
    history.save(directory / "history.json")
    say(f"the lab was removed; its logs are in {BUILD / 'check' / name}")
    return history


def print_result(history: History, directory: Path) -> None:
    """Write the report of a run, and print its violations and longest outages."""
    report.write(directory / "report.html", history)
    resets = f", {len(history.resets)} resets by watchdogs" if history.second_level_s else ""
    say(f"{len(history.nodes)} nodes: {figures([history])}{resets}; {directory / 'report.html'}")
    for violation in judge.violations(history):
        print(f"    {violation}", flush=True)
    for outage in judge.outages(history)[:OUTAGES]:
        print(f"    {outage}", flush=True)


def figures(histories: list[History]) -> str:
    """Return the numbers of events, failovers and violations."""
    events = sum(len(history.troubles) for history in histories)
    moves = sum(len(judge.failovers(history)) for history in histories)
    wrong = sum(len(judge.violations(history)) for history in histories)
    missed = sum(len(history.missed) for history in histories)
    more = f" ({missed} more found no agent to kill)" if missed else ""
    reset = sum(len(group.reset_connections) for one in histories for group in one.groups)
    more += f"; {reset} idle connections were reset" if reset else ""
    return f"{events} events, {moves} failovers, {wrong} violations{more}"


def parse() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(prog="chaos", description=__doc__.split("\n", 1)[0])
    add = parser.add_argument
    add("--minutes", type=float, default=MINUTES, help="duration of each run (%(default)s)")
    add("--nodes", type=int, nargs="+", choices=SIZES, default=SIZES, help="one run for each (2 4)")
    add("--no-stories", action="store_true", help="play only the schedule of accidents")
    add("--judge", type=Path, nargs="+", metavar="DIRECTORY", help="only check earlier runs again")
    return common.parse(parser)


@contextlib.contextmanager
def stories_beside(options: argparse.Namespace) -> Iterator[subprocess.Popen[bytes]]:
    """Play stories for as long as all runs take. They end early if the with statement fails."""
    given = {name: getattr(options, name) for name in ("seed", "agents", "output", "lab")}
    given["minutes"] = options.minutes * len(options.nodes)
    arguments = [f"--{name}={value}" for name, value in given.items()]
    with subprocess.Popen([sys.executable, "-m", "chaos.stories", *arguments]) as stories:
        try:
            yield stories
        except BaseException:
            stories.terminate()
            raise


def main() -> int:
    """Run and check; returns 0 without violations."""
    options = parse()
    clean_up_on_sigterm()
    histories = []
    no_stories = options.judge or options.no_stories
    try:
        if not options.judge:
            say(f"seed {options.seed}, {options.minutes:g} minutes for each number of nodes")
        places = options.judge or [options.output / f"{options.seed}-{n}" for n in options.nodes]
        with contextlib.nullcontext() if no_stories else stories_beside(options) as stories:
            for number, directory in enumerate(places):
                if options.judge:
                    history = History.load(directory / "history.json")
                else:
                    history = run(options, options.nodes[number], directory)
                print_result(history, directory)
                histories.append(history)
    except (LabError, ControlError) as error:
        say(f"FAILED: {error}")
        return 1
    except KeyboardInterrupt:
        say("interrupted; the lab was removed")
        return 130
    stories_failed = stories is not None and stories.returncode != 0
    print(f"chaos: {figures(histories)}{'; stories have FAILED, see above' * stories_failed}")
    return 1 if stories_failed or any(map(judge.violations, histories)) else 0


if __name__ == "__main__":
    sys.exit(main())
