# SPDX-License-Identifier: GPL-2.0-or-later
"""Stories for the ready configurations of PostgreSQL: `python -m chaos.postgresql [--nodes N]`.

Each story is drawn from its own seed, and played while a client writes. Then an operator follows the
manual, and the audit ends the story. A cluster without a violation plays the next one. The exit code
is 0 without a violation, 1 with one, and 2 if a story could not be played.
"""

import argparse
import multiprocessing
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path

from harness import remote_database
from harness.audit import Audit
from harness.progress import say
from harness.replicated_postgresql import Writer, sql, wait_healthy, writing
from lab import volume
from lab.aws.client import ControlError
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm

from chaos import options as common_options
from chaos import postgresql_cluster, regions_play, regions_story
from chaos.postgresql_cluster import Product, answer, draw_names
from chaos.postgresql_operator import RECOVERY_S, Operator
from chaos.postgresql_play import Player
from chaos.postgresql_story import Step, draw

STORIES, LABS = 30, 3
PLAIN = "plain"
TWO_REGIONS = 4  # nodes
_ROW_INTERVAL_S = 0.1
_ERRORS = (LabError, ControlError, subprocess.TimeoutExpired)


@dataclass
class Outcome:
    """How a story has ended."""

    violations: list[str] = field(default_factory=list)
    error: str | None = None  # why it could not be played to its end
    commits: int = 0
    failed_steps: int = 0
    operator: list[str] = field(default_factory=list)

    @property
    def is_right(self) -> bool:
        return not self.violations and self.error is None


def play(lab: Lab, writer: Writer, steps: list[Step], note: Callable[[str], None]) -> Outcome:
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
    return Outcome(violations, None, commits, player.failed_steps, operator.actions)


def play_in_regions(
    system: remote_database.System, steps: list[regions_story.Step], note: Callable[[str], None]
) -> Outcome:
    player = regions_play.Player(system, note)
    player.play(steps)
    return Outcome(player.judge(), None, player.acknowledged, player.failed_steps, player.advice)


def _draw(seed: int, nodes: int) -> list[Step] | list[regions_story.Step]:
    return regions_story.draw(seed) if nodes == TWO_REGIONS else draw(seed, nodes)


def _primaries(lab: Lab) -> list[str]:
    query = ["runuser", "-u", "postgres", "--", "psql", "--host=/tmp", "-Atc"]
    query.append("SELECT pg_is_in_recovery()")
    return [node for node in lab.topology.nodes if answer(lab, node, *query) == "f\n"]


def _stored(lab: Lab, node: str) -> set[int]:
    return set(map(int, sql(lab, node, "SELECT number FROM written").split()))


@dataclass(frozen=True)
class Run:
    """What all stories of a run have in common."""

    nodes: int
    product: Product
    output: Path
    names: str | None = None  # PLAIN or a seed; by default the seed of a cluster's first story
    commit: str | None = None

    def in_lab(self, name: str, seeds: list[int]) -> list[Outcome]:
        """Play stories one after the other, in a new cluster after each that has gone wrong."""
        outcomes: list[Outcome] = []
        while left := seeds[len(outcomes) :]:
            outcomes += self._in_one_cluster(name, left)
        return outcomes

    def _in_one_cluster(self, name: str, seeds: list[int]) -> Iterator[Outcome]:
        names = self.names or str(seeds[0])
        if self.nodes == TWO_REGIONS:
            records = self.output / name
            records.mkdir(exist_ok=True)
            with remote_database.running(
                name, False, ["xml"] * 2, self.product.agents, records
            ) as system:
                yield from self._stories(system.lab, partial(play_in_regions, system), seeds, names)
            return
        options = {} if names == PLAIN else draw_names(int(names), self.nodes)
        with postgresql_cluster.running(name, self.nodes, self.product, **options) as lab:
            say(f"{name}: setting up {', '.join(lab.topology.nodes)}")
            try:
                postgresql_cluster.set_up(lab, self.product)
            except _ERRORS as error:
                outcome = Outcome(error=f"the set-up has failed: {error}")
                self._report(lab, seeds[0], names, outcome)
                yield outcome
                return
            with writing(lab, lab.files.dir / "writer.jsonl", pause_s=_ROW_INTERVAL_S) as writer:
                yield from self._stories(lab, partial(play, lab, writer), seeds, names)

    def _stories(
        self, lab: Lab, player: Callable[..., Outcome], seeds: list[int], names: str
    ) -> Iterator[Outcome]:
        for seed in seeds:
            outcome = self._story(player, seed)
            if not outcome.is_right:
                self._report(lab, seed, names, outcome)
            yield outcome
            if not outcome.is_right:
                return

    def _place(self, seed: int) -> Path:
        return self.output / f"postgresql-{self.nodes}-{seed}"

    def _story(self, player: Callable[..., Outcome], seed: int) -> Outcome:
        began = time.monotonic()
        steps = _draw(seed, self.nodes)
        with open(self._place(seed).with_suffix(".txt"), "w") as journal:
            try:
                outcome = player(steps, partial(say, file=journal))
            except _ERRORS as error:
                return Outcome(error=str(error))
        if outcome.is_right:
            done = f"{len(steps) - outcome.failed_steps} of {len(steps)} steps"
            figures = f"{done}, {outcome.commits} commits, {time.monotonic() - began:.0f} s"
            say(f"story {seed}: right; {figures}; operator: {', '.join(outcome.operator) or '-'}")
        return outcome

    def _report(self, lab: Lab, seed: int, names: str, outcome: Outcome) -> None:
        place = self._place(seed)
        again = f"NODES={self.nodes} STORIES=1 SEED={seed} NAMES={names}"
        lines = [
            *(f"VIOLATION: {violation}" for violation in outcome.violations),
            *([f"NOT PLAYED: {outcome.error}"] if outcome.error else []),
            *(f"{number}. {step}" for number, step in enumerate(_draw(seed, self.nodes), 1)),
            f"operator: {', '.join(outcome.operator) or '-'}",
            f"logs: {place} and {place.with_suffix('.txt')}",
            f"again: make chaos-postgresql {again}"
            + (f" AGENTS_OF={self.commit}" * bool(self.commit)),
        ]
        say("\n    ".join([f"story {seed} on {', '.join(lab.topology.nodes)}:", *lines]))
        lab.collect(place)


def _count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"'{text}' is not allowed; give a number from 1 on")
    return int(text)


def _names(text: str) -> str:
    if text != PLAIN and not text.removeprefix("-").isdecimal():
        raise argparse.ArgumentTypeError(f"'{text}' is not allowed; give '{PLAIN}' or a seed")
    return text


def parse() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(prog="chaos.postgresql", description=__doc__.split("\n")[0])
    add = parser.add_argument
    add("--nodes", type=int, choices=(2, 3, 4), default=2, help="4 is two regions (%(default)s)")
    add("--stories", type=_count, default=STORIES, help="how many, from --seed on (%(default)s)")
    add("--labs", type=_count, default=LABS, help="how many run at once (%(default)s)")
    add("--names", type=_names, help=f"the seed of names and addresses, or '{PLAIN}' for n1 to n3")
    add("--list", action="store_true", help="only print the stories")
    return common_options.parse(parser)


def _leave_interrupt_to_parent() -> None:
    """The parent ends its workers by SIGTERM, and a second signal would interrupt their clean-up."""
    signal.signal(signal.SIGINT, lambda _number, _frame: None)
    clean_up_on_sigterm()


def main() -> int:
    """Play the stories; returns the exit code."""
    options = parse()
    seeds = list(range(options.seed, options.seed + options.stories))
    if options.list:
        for seed in seeds:
            print("\n    ".join([f"story {seed}:", *map(str, _draw(seed, options.nodes))]))
        return 0
    clean_up_on_sigterm()
    labs = min(options.labs, len(seeds))
    shares = [(f"{options.lab}pg{options.nodes}_{n + 1}", seeds[n::labs]) for n in range(labs)]
    try:
        volume.require(list(volume.KINDS))
        options.output.mkdir(parents=True, exist_ok=True)
        product = Product(options.agents.with_name("scenarios"), options.agents)
        run = Run(options.nodes, product, options.output, options.names, options.release)
        say(f"stories {seeds[0]} to {seeds[-1]} on {options.nodes} nodes; logs in {options.output}")
        with multiprocessing.Pool(labs, _leave_interrupt_to_parent) as pool:
            outcomes = [each for share in pool.starmap(run.in_lab, shares, 1) for each in share]
    except _ERRORS as error:
        say(f"FAILED: {error}")
        return 2
    except KeyboardInterrupt:
        say("interrupted; the labs were removed")
        return 130
    wrong = sum(bool(outcome.violations) for outcome in outcomes)
    unplayed = sum(outcome.error is not None for outcome in outcomes)
    commits = sum(outcome.commits for outcome in outcomes)
    figures = f"{commits} acknowledged commits, {wrong} with violations, {unplayed} not played"
    print(f"chaos-postgresql: {len(outcomes)} stories on {options.nodes} nodes, {figures}")
    return 1 if wrong else 2 if unplayed else 0


if __name__ == "__main__":
    sys.exit(main())
