# SPDX-License-Identifier: GPL-2.0-or-later
"""`make chaos`: accidents in clusters that use all agents, and stories of small clusters."""

import argparse
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

from harness import suite
from harness.agent_runner import BUILD
from harness.all_agents_cluster import AllAgentsCluster, bring_up
from harness.audit import Audit
from harness.progress import say
from harness.suite import Case, Result

from chaos import judge, record, report, schedule
from chaos import options as common
from chaos.history import History
from chaos.messages import Subscriber
from chaos.play import Player
from chaos.schedule import Targets
from chaos.stories import plot
from chaos.stories.play import play as play_story

MINUTES, SIZES, STORIES = 5.0, (2, 4), 3


def targets(cluster: AllAgentsCluster) -> Targets:
    """Return everything that events can affect."""
    groups = cluster.groups
    return Targets(
        nodes={name: node.region for name, node in cluster.lab.topology.nodes.items()},
        groups={name: group.nodes for name, group in groups.items()},
        agents={resource: a for group in groups.values() for resource, a in group.agents.items()},
    )


def run(options: argparse.Namespace, name: str, nodes: int, agents: Path, directory: Path) -> None:
    """Play the schedule of the seed in a new cluster, and write its records to a directory."""
    directory.mkdir(parents=True, exist_ok=True)
    with bring_up(name, nodes, agents, health=True, watchdog=nodes > 2) as cluster:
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
    say(f"the logs of the nodes are in {BUILD / 'check' / name}")


def figures(history: History) -> str:
    """Return the numbers of events and failovers, and the longest outage."""
    text = f"{len(history.troubles)} events, {len(judge.failovers(history))} failovers"
    if history.missed:
        text += f" ({len(history.missed)} more found no agent to kill)"
    if history.second_level_s:
        text += f", {len(history.resets)} resets by watchdogs"
    if reset := sum(len(group.reset_connections) for group in history.groups):
        text += f"; {reset} idle connections were reset"
    return text + "".join(f"; longest outage: {each}" for each in judge.outages(history)[:1])


# The number of nodes for the accidents, or a story.
type Plan = int | plot.Story


class Chaos(suite.Suite[Plan]):
    """Plays a schedule of accidents on two nodes that EC2 fences, and then on four that also have
    watchdogs. Stories are played beside them.
    """

    name = target = "chaos"
    labs, counted = 2, f"of stories ({STORIES})"

    @staticmethod
    def add_options(parser: argparse.ArgumentParser) -> None:
        add = parser.add_argument
        add("--minutes", type=float, default=MINUTES, help="of each schedule (%(default)s)")
        add(
            "--judge", action="store_true", help="only judge the recorded accidents of --seed again"
        )
        common.add_release(parser)

    def draw(self) -> list[Case[Plan]]:
        self._agents = common.agents(self.options)
        cases: list[Case[Plan]] = [Case(f"accidents-{n}", "accidents", n) for n in SIZES]
        for number in range(0 if self.options.judge else self.options.count or STORIES):
            story = plot.draw(self.options.seed, number + 1)
            cases.append(Case(f"story-{number + 1}", "story", story, str(story)))
        return cases

    def play(self, name: str, first: Case[Plan], cases: Iterator[Case[Plan]]) -> Iterator[Result]:
        for case in cases:
            yield self._play(name, case)

    def _play(self, name: str, case: Case[Plan]) -> Result:
        logs = self.logs(case)
        if isinstance(case.plan, plot.Story):
            found = play_story(
                case.plan, name, self._agents, logs, lambda text: say(f"{case.name}: {text}")
            )
            return Result(f"{len(case.plan.steps)} steps", found)
        if not self.options.judge:
            run(self.options, f"{name}n{case.plan}", case.plan, self._agents, logs)
        history = History.load(logs / "history.json")
        report.write(logs / "report.html", history)
        violations = list(map(str, judge.violations(history)))
        return Result(f"{figures(history)}; {logs / 'report.html'}", violations)


if __name__ == "__main__":
    sys.exit(suite.main(Chaos))
