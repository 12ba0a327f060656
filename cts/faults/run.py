# SPDX-License-Identifier: GPL-2.0-or-later
"""`make faults`: the whole fault matrix."""

import argparse
import traceback
from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

from harness import suite
from harness.agent_runner import AGENTS as PROGRAMS
from harness.resource_usage import with_resource_usage
from harness.suite import Case, Result
from lab.handle import Lab

from faults import concurrency, crash, low_memory
from faults.agents import AGENTS, Agent
from faults.cells import CONDITIONS, NATIVE, AgentTester
from faults.checks import Cell
from faults.rows import ROWS, Row

# The cells use the nodes n1 to n3.
NODES = 3
# The rows with custom runners start first, because they take longest.
CUSTOM_ROWS = [*crash.ROWS, *concurrency.ROWS, *low_memory.ROWS]

type Plan = tuple[Agent, Row]


class Matrix(suite.Suite[Plan]):
    """Runs every agent, in every action, under every fault. A case is named AGENT.ROW, and has a
    cell for each action.
    """

    name = target = "faults"
    # Labs mostly wait; with more than four, two processors are the bottleneck.
    labs, is_drawn = 4, False

    @staticmethod
    def add_options(parser: argparse.ArgumentParser) -> None:
        add = parser.add_mutually_exclusive_group().add_argument
        add("--crash", action="store_true", help="instead, kill each action before each step")
        add("--under", choices=CONDITIONS, help="run the agents under this checker")

    def draw(self) -> list[Case[Plan]]:
        self._conditions = CONDITIONS.get(self.options.under, NATIVE)
        self.directory /= "crash" if self.options.crash else self.options.under or ""
        # The custom runners need strace and timing, which do not work under a checker.
        rows = ROWS if self.options.under else [*CUSTOM_ROWS, *ROWS]
        return [
            Case(f"{agent.name}.{row.id}", agent.scenario, (agent, row), row.what)
            for agent in AGENTS
            for row in (crash.THOROUGH if self.options.crash else rows)
        ]

    def play(self, name: str, first: Case[Plan], cases: Iterator[Case[Plan]]) -> Iterator[Result]:
        with TemporaryDirectory(dir=self.directory) as place:
            programs = with_resource_usage(PROGRAMS, Path(place, "agents"))
            # As in cts/tests/conftest.py: the rows count calls.
            options = {"nodes": NODES, "with_cluster": False, "source_dest_check": False}
            with Lab.running(name, scenario=first.kind, agents=programs, **options) as lab:
                # Only the rows about PENDING changes need them.
                lab.control.settings(quotas=False, insync_delay_s=0)
                for case in cases:
                    yield self._play(lab, case)

    def _play(self, lab: Lab, case: Case[Plan]) -> Result:
        agent, row = case.plan
        cells: list[Cell] = []
        try:
            tester = AgentTester(lab, agent, self._conditions)
            tester.runner.clean()
            cells += tester.run(row)
            tester.finish()
        except AssertionError:
            cells.append(Cell(agent.name, row.id, "all", wrong=(traceback.format_exc(),)))
        if wrong := [cell for cell in cells if cell.wrong]:
            self.logs(case).write_text("".join(f"{cell}\n{cell.evidence}\n" for cell in wrong))
        ran = sum(cell.not_applicable is None for cell in cells)
        reasons = dict.fromkeys(cell.not_applicable for cell in cells if cell.not_applicable)
        summary = f"{ran} cells" + "".join(f"; not applicable: {why}" for why in reasons)
        return Result(summary, list(map(str, wrong)), figures=ran)

    def report(self, played: list[tuple[Case[Plan], Result]]) -> Result:
        ran = sum(result.figures or 0 for _case, result in played)
        return Result(f"{ran} cells, {self._conditions.name}", [] if ran else ["no cell has run"])
