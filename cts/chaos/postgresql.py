# SPDX-License-Identifier: GPL-2.0-or-later
"""`make chaos OF=postgresql`: stories for the ready configurations of PostgreSQL."""

import argparse
import contextlib
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Any

from harness import remote_database, suite
from harness.audit import Audit
from harness.progress import say
from harness.replicated_postgresql import Writer, sql, wait_healthy, writing
from harness.suite import Case, Result
from lab import volume
from lab.handle import Lab
from lab.state import LabError

from chaos import options as common
from chaos import postgresql_cluster, regions_play, regions_story
from chaos.postgresql_cluster import Product, answer, draw_names
from chaos.postgresql_operator import RECOVERY_S, Operator
from chaos.postgresql_play import Player
from chaos.postgresql_story import Step, draw

STORIES = 30
TWO_REGIONS = 4  # nodes
_ROW_INTERVAL_S = 0.1


def _result(violations: list[str], steps: int, failed: int, commits: int, did: list[str]) -> Result:
    text = (
        f"{steps - failed} of {steps} steps, {commits} commits; operator: {', '.join(did) or '-'}"
    )
    return Result(text, violations, figures={"commits": commits, "failed_steps": failed})


def play(lab: Lab, writer: Writer, steps: list[Step], note: Callable[[str], None]) -> Result:
    """Play a story in a healthy cluster, let the operator attend to it, and audit the result."""
    active = wait_healthy(lab)
    writer.wait_served_by(active)
    began = time.monotonic()
    audit = Audit(lab)
    player = Player(lab, writer, active, note)
    player.play(steps)
    operator = Operator(lab, lambda: writer.commits(0)[-1].node, note)
    violations = []
    if operator.attend():
        try:
            writer.wait_served_by(wait_healthy(lab))
        except LabError as error:
            violations.append(f"the service is not back: {error}")
    else:
        violations.append(f"the databases do not replicate after {RECOVERY_S} s with an operator")
    for node in lab.topology.nodes:
        note(f"{node}: {answer(lab, node, 'crm_mon', '-1Arf') or 'no cluster runs'}")
    primaries = _primaries(lab)
    if len(primaries) != 1:
        violations.append(f"instead of one primary there are: {', '.join(primaries) or 'none'}")
    if primaries:
        acknowledged = {commit.number for commit in writer.commits(0)}
        audit.expect_rows(lambda: acknowledged, partial(_stored, lab, primaries[0]))
    violations += audit.violations()
    commits = len(writer.commits(began))
    return _result(violations, len(steps), player.failed_steps, commits, operator.actions)


def play_in_regions(
    system: remote_database.System, steps: list[regions_story.Step], note: Callable[[str], None]
) -> Result:
    player = regions_play.Player(system, note)
    player.play(steps)
    return _result(
        player.judge(), len(steps), player.failed_steps, player.acknowledged, player.advice
    )


def _primaries(lab: Lab) -> list[str]:
    query = ["runuser", "-u", "postgres", "--", "psql", "--host=/tmp", "-Atc"]
    query.append("SELECT pg_is_in_recovery()")
    return [node for node in lab.topology.nodes if answer(lab, node, *query) == "f\n"]


def _stored(lab: Lab, node: str) -> set[int]:
    return set(map(int, sql(lab, node, "SELECT number FROM written").split()))


# The seed of a story, and its steps.
type Plan = tuple[int, list[Any]]


class Stories(suite.Suite[Plan]):
    """Draws each story from its own seed, and plays it while a client writes. Then an operator
    follows the manual, and the audit ends the story.
    """

    name, target = "postgresql", "chaos OF=postgresql"
    labs, counted = 3, f"of stories, from --seed on ({STORIES})"

    @staticmethod
    def add_options(parser: argparse.ArgumentParser) -> None:
        add = parser.add_argument
        add("--nodes", type=int, choices=(2, 3, 4), default=2, help="4 is two regions (2)")
        add(
            "--names",
            type=int,
            help="the seed of names and addresses (that of a lab's first story)",
        )
        common.add_release(parser)

    def draw(self) -> list[Case[Plan]]:
        self._agents = common.agents(self.options)
        first, nodes = self.options.seed, self.options.nodes
        cases = []
        for seed in range(first, first + (self.options.count or STORIES)):
            steps: list[Any] = (
                regions_story.draw(seed) if nodes == TWO_REGIONS else draw(seed, nodes)
            )
            about = "\n".join(map(str, steps))
            cases.append(Case(f"{nodes}-nodes-{seed}", "story", (seed, steps), about))
        return cases

    def play(self, name: str, first: Case[Plan], cases: Iterator[Case[Plan]]) -> Iterator[Result]:
        volume.require(list(volume.KINDS))
        nodes, case = self.options.nodes, first
        names = first.plan[0] if self.options.names is None else self.options.names
        player: Callable[..., Result]
        with contextlib.ExitStack() as stack:
            enter = stack.enter_context
            if nodes == TWO_REGIONS:
                records = self.directory / name
                records.mkdir(exist_ok=True)
                system = enter(remote_database.running(name, False, self._agents, records))
                stack.callback(lambda: system.lab.collect(self.logs(case)))
                player = partial(play_in_regions, system)
            else:
                product = Product.of(self._agents)
                drawn = draw_names(names, nodes)
                lab = enter(postgresql_cluster.running(name, nodes, product, **drawn))
                stack.callback(lambda: lab.collect(self.logs(case)))
                postgresql_cluster.set_up(lab, product)
                writer = enter(
                    writing(lab, lab.files.dir / "writer.jsonl", pause_s=_ROW_INTERVAL_S)
                )
                player = partial(play, lab, writer)
            for case in cases:
                with self.logs(case).with_suffix(".txt").open("w") as file:
                    result = player(case.plan[1], partial(say, file=file))
                if nodes != TWO_REGIONS:
                    result = replace(result, summary=f"{result.summary}; --names={names}")
                yield result

    def report(self, played: list[tuple[Case[Plan], Result]]) -> Result:
        commits = sum(result.figures["commits"] for _case, result in played if result.figures)
        return Result(f"{commits} acknowledged commits")


if __name__ == "__main__":
    sys.exit(suite.main(Stories))
