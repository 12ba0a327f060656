# SPDX-License-Identifier: GPL-2.0-or-later
"""The command line of `make chaos OF=watchdog`."""

import argparse
import contextlib
import multiprocessing
import os
import sys
from collections.abc import Iterator

from harness import suite
from harness.agent_runner import AGENTS
from harness.suite import Case, Result

from tools.watchdog import report
from tools.watchdog.cluster import DEFAULT_TOKEN_MS, Cluster
from tools.watchdog.failures import FAILURES, Failure
from tools.watchdog.play import play
from tools.watchdog.setups import EC2_ALONE, QUICK, SETUPS, Setup

# The comparison of QUICK with EC2_ALONE needs medians.
COMPARED_RUNS = 3

type Plan = tuple[Setup, Failure]


class Watchdog(suite.Suite[Plan]):
    """Plays failures in clusters that fence by watchdog, and compares them with the manual's
    promises. A case is named SET-UP.FAILURE.RUN.
    """

    name, target, is_drawn = "watchdog", "chaos OF=watchdog", False
    # The clusters mostly wait, but outages are judged by the clock, so the host must not be overloaded.
    labs = min(8, 2 * (os.cpu_count() or 1))
    counted = f"of runs of each failure (1, and {COMPARED_RUNS} where two set-ups are compared)"

    @staticmethod
    def add_options(parser: argparse.ArgumentParser) -> None:
        about = "of Corosync, in milliseconds (%(default)s)"
        parser.add_argument("--token", type=suite.positive, default=DEFAULT_TOKEN_MS, help=about)

    def draw(self) -> list[Case[Plan]]:
        """Each failure comes once before any is repeated, so that a defect shows early."""
        self._starting = multiprocessing.get_context("fork").Lock()
        return [
            Case(f"{setup.name}.{failure.name}.{run + 1}", setup.layout.name, (setup, failure))
            for run in range(self.options.count or COMPARED_RUNS)
            for setup in SETUPS.values()
            for failure in FAILURES.values()
            if failure.occurs_in(setup.layout)
            if run == 0
            or self.options.count
            or (setup in (QUICK, EC2_ALONE) and failure.occurs_in(EC2_ALONE.layout))
        ]

    def play(self, name: str, first: Case[Plan], cases: Iterator[Case[Plan]]) -> Iterator[Result]:
        layout, case = first.plan[0].layout, first
        with contextlib.ExitStack() as stack:
            with self._starting:
                start = Cluster.running(name, layout, AGENTS, self.logs(first), self.options.token)
                cluster = stack.enter_context(start)
            stack.callback(lambda: cluster.lab.collect(self.logs(case)))
            for case in cases:
                yield report.result(play(cluster, *case.plan))

    def report(self, played: list[tuple[Case[Plan], Result]]) -> Result:
        return report.whole([result for _case, result in played])


if __name__ == "__main__":
    sys.exit(suite.main(Watchdog))
