# SPDX-License-Identifier: GPL-2.0-or-later
"""Tests `ocf-aws check` against the truth: `python -m truth [--draws N] [--seed N]`.

Each draw applies a fault to a healthy cluster, runs check, asks as the clients, follows the
remedies, kills the active node, and asks again. The exit code is 0 only if all draws were played
and none is wrong.
"""

import argparse
import dataclasses
import itertools
import random
import shutil
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from harness.progress import say
from lab.aws.client import ControlError
from lab.state import LabError, clean_up_on_sigterm

from truth import report
from truth.draws import Draw, draw
from truth.play import Player
from truth.report import Result
from truth.services import SERVICES
from truth.site import Site, formed

DRAWS, LABS = 60, 4
# A further lab for a kind takes as long as this many draws.
WORTH_A_LAB = 3
ERRORS = (LabError, ControlError, subprocess.SubprocessError)


class Run:
    """Hands the draws to the labs. A lab keeps its kind of service for as long as it is healthy."""

    def __init__(self, draws: list[Draw], directory: Path):
        self.results: list[Result] = []
        self._waiting = {kind: [one for one in draws if one.kind == kind] for kind in SERVICES}
        self._labs = dict.fromkeys(SERVICES, 0)
        self._numbers = itertools.count(1)
        self._directory = directory
        self._lock = threading.Lock()

    def cancel(self) -> None:
        with self._lock:
            for waiting in self._waiting.values():
                waiting.clear()

    def work(self) -> None:
        while first := self._open_lab():
            try:
                self._use_lab(first)
            finally:
                with self._lock:
                    self._labs[first.kind] -= 1

    def _open_lab(self) -> Draw | None:
        """Return the first draw for a new lab, of the kind that needs one most."""

        def need(kind: str) -> tuple[bool, float]:
            waiting, labs = len(self._waiting[kind]), self._labs[kind]
            return waiting > 0 and labs == 0, waiting / (labs + 1)

        with self._lock:
            kind = max(SERVICES, key=need)
            if need(kind) < (False, WORTH_A_LAB):
                return None
            self._labs[kind] += 1
            return self._waiting[kind].pop(0)

    def _next(self, kind: str) -> Draw | None:
        with self._lock:
            return self._waiting[kind].pop(0) if self._waiting[kind] else None

    def _record(self, result: Result) -> None:
        self.results.append(result)
        say(report.lines(result))

    def _use_lab(self, first: Draw) -> None:
        name = f"truth{next(self._numbers)}"
        say(f"{name}: setting up {first.kind}")
        current: Draw | None = first
        try:
            with formed(lab_name(name), self._directory / name) as site:
                player = Player(site, SERVICES[first.kind])
                while current:
                    site.log = self._directory / f"{current}.log"
                    site.note(f"the logs of the nodes are in {name}")
                    is_healthy = self._play(site, player, current)
                    current = self._next(first.kind) if is_healthy else None
        except ERRORS as error:
            if current is None:
                raise
            self._record(Result(current, None, f"{name}: {error}"))

    def _play(self, site: Site, player: Player, one: Draw) -> bool:
        """Record the result of a draw, and return whether the cluster is healthy again."""
        scene = player.scene()
        cell = player.play(scene, one.fault)
        try:
            player.recover(scene)
        except ERRORS as error:
            site.note(str(error))
            say(f"{one}: its lab is given up: {error}")
            self._record(Result(one, cell))
            return False
        lost_rows = cell.lost_rows | site.lost_rows()
        site.acknowledged -= lost_rows
        self._record(Result(one, dataclasses.replace(cell, lost_rows=lost_rows)))
        return True


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m truth", description=__doc__)
    parser.add_argument("--draws", type=int, help=f"default: {DRAWS}, or one for each --fault")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    parser.add_argument("--labs", type=int, default=LABS, help="how many run at once")
    parser.add_argument("--fault", nargs="+", default=[], help="names, or patterns such as aws-*")
    parser.add_argument("--kind", nargs="+", choices=SERVICES, default=list(SERVICES))
    parser.add_argument("--output", type=Path, default=BUILD / "truth")
    options = parser.parse_args()
    count = options.draws or (None if options.fault else DRAWS)
    try:
        draws = draw(options.seed, count, options.fault, options.kind)
    except ValueError as error:
        parser.error(str(error))

    clean_up_on_sigterm()
    directory = options.output / f"seed-{options.seed}"
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True)
    say(f"{len(draws)} draws of the seed {options.seed}; the logs are in {directory}")
    run = Run(draws, directory)
    with ThreadPoolExecutor(options.labs) as pool:
        try:
            for worker in [pool.submit(run.work) for _ in range(options.labs)]:
                worker.result()
        finally:
            run.cancel()
    table = report.table(run.results)
    (directory / "table.txt").write_text(f"{table}\n")
    print(f"\n{table}")
    return int(any(result.has_failed for result in run.results))


if __name__ == "__main__":
    sys.exit(main())
