# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays failures in clusters that fence by watchdog, and compares them with the manual's promises.

The table is printed and written to build/watchdog, with the logs of each wrong run.
"""

import argparse
import contextlib
import os
import shutil
import subprocess
import sys
import threading
from collections import Counter, defaultdict, deque
from concurrent.futures import ThreadPoolExecutor

from harness.agent_runner import AGENTS, BUILD
from harness.progress import say
from lab.state import LabError, clean_up_on_sigterm

from tools.watchdog import judge, report
from tools.watchdog.cluster import DEFAULT_TOKEN_MS, Cluster
from tools.watchdog.failures import FAILURES
from tools.watchdog.play import play
from tools.watchdog.report import Result, Run
from tools.watchdog.setups import SETUPS, Layout

OUTPUT = BUILD / "watchdog"
# The clusters mostly wait, but outages are judged by the clock, so the host must not be overloaded.
LABS_AT_ONCE = min(8, 2 * (os.cpu_count() or 1))


class Player:
    """Plays runs in several labs at once. A cluster is used again until a run is wrong."""

    def __init__(self, runs: list[Run], token_ms: int):
        self.results: list[Result] = []
        self._total = len(runs)
        self._token_ms = token_ms
        self._waiting: defaultdict[Layout, deque[Run]] = defaultdict(deque)
        for run in runs:
            self._waiting[run.setup.layout].append(run)
        self._labs: Counter[Layout] = Counter()
        self._choosing = threading.Lock()
        self._starting = threading.Lock()
        self._reporting = threading.Lock()

    def play_all(self, labs: int) -> None:
        with ThreadPoolExecutor(labs) as pool:
            try:
                list(pool.map(self._keep_lab_busy, range(labs)))
            finally:
                # After an interruption, each lab ends its current run and is removed.
                for runs in self._waiting.values():
                    runs.clear()

    def _keep_lab_busy(self, number: int) -> None:
        while layout := self._join_busiest():
            self._play_in_lab(layout, number)

    def _join_busiest(self) -> Layout | None:
        """Return the layout with the most waiting runs for each lab; None if no run is waiting."""
        with self._choosing:
            waiting = [layout for layout, runs in self._waiting.items() if runs]
            if not waiting:
                return None
            layout = max(
                waiting, key=lambda each: len(self._waiting[each]) / (self._labs[each] + 1)
            )
            self._labs[layout] += 1
            return layout

    def _next(self, layout: Layout) -> Run | None:
        try:
            return self._waiting[layout].popleft()
        except IndexError:
            return None

    def _play_in_lab(self, layout: Layout, number: int) -> None:
        name = f"watchdog_{number}"
        cluster = None
        with contextlib.ExitStack() as running:
            while run := self._next(layout):
                try:
                    if cluster is None:
                        logs = OUTPUT / str(run)
                        start = Cluster.running(name, layout, AGENTS, logs, self._token_ms)
                        with self._starting:
                            cluster = running.enter_context(start)
                    record = play(cluster, run.setup, run.failure)
                    result = Result(run, record, judge.violations(record))
                except (LabError, subprocess.TimeoutExpired) as error:
                    result = Result(run, None, [str(error)])
                if result.violations and cluster is not None:
                    cluster.lab.collect(OUTPUT / str(run))
                    running.close()
                    cluster = None
                self._report(result)

    def _report(self, result: Result) -> None:
        with self._reporting:
            self.results.append(result)
            say(f"{len(self.results)}/{self._total} {result}", sys.stderr)
            (OUTPUT / "table.txt").write_text(report.text(self.results))


def _positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"'{text}' is not a positive number")
    return int(text)


def main() -> int:
    """Play the runs that the command line selects; returns 0 if all are right."""
    parser = argparse.ArgumentParser(prog="watchdog", description=__doc__)
    add = parser.add_argument
    add("--setup", choices=SETUPS, nargs="+", default=list(SETUPS))
    add("--failure", choices=FAILURES, nargs="+", default=list(FAILURES))
    add("--runs", type=_positive, help="of each failure; default: 5 in two-nodes, otherwise 3")
    add("--labs", type=_positive, default=LABS_AT_ONCE, help="how many run at once")
    add("--token", type=_positive, default=DEFAULT_TOKEN_MS, help="of Corosync, in milliseconds")
    arguments = parser.parse_args()
    runs = [
        Run(setup, failure, number + 1)
        for setup in (SETUPS[name] for name in dict.fromkeys(arguments.setup))
        for failure in (FAILURES[name] for name in dict.fromkeys(arguments.failure))
        if failure.occurs_in(setup.layout)
        for number in range(arguments.runs or setup.runs)
    ]
    if not runs:
        parser.error("none of these failures is played in these set-ups")
    clean_up_on_sigterm()
    shutil.rmtree(OUTPUT, ignore_errors=True)
    OUTPUT.mkdir(parents=True)
    # Each failure is played once before any is repeated, so that a defect shows early.
    player = Player(sorted(runs, key=lambda run: run.number), arguments.token)
    player.play_all(arguments.labs)
    print(report.text(player.results), end="")
    if any(result.violations for result in player.results):
        print(f"The logs of the wrong runs are in {OUTPUT}.")
    return 0 if report.is_right(player.results) else 1


if __name__ == "__main__":
    sys.exit(main())
