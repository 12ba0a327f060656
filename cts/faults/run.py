# SPDX-License-Identifier: GPL-2.0-or-later
"""`make faults`: the whole fault matrix, and the sample of it that pytest runs."""

import argparse
import traceback
from collections.abc import Iterator
from dataclasses import asdict, replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from harness import suite
from harness.agent_runner import AGENTS as PROGRAMS
from harness.resource_usage import with_resource_usage
from harness.suite import Case, Result
from lab.handle import Lab

from faults import concurrency, crash, low_memory, report
from faults.agents import ACTIONS, AGENTS, Agent
from faults.cells import CONDITIONS, NATIVE, AgentTester
from faults.checks import Cell, Observations
from faults.requirements import Required, required
from faults.rows import NOTHING, ROWS, Row

# The cells use the nodes n1 to n3.
NODES = 3
# The rows with custom runners start first, because they take longest.
CUSTOM_ROWS = [*crash.ROWS, *concurrency.ROWS, *low_memory.ROWS]

type Plan = tuple[Agent, Row]


def affects(agent: Agent, row: Row) -> bool:
    """Return whether the fault of a row affects an agent."""
    if row.custom_runner is not None or row is NOTHING:
        return agent.service in row.only
    cells = [required(agent, row, action) for action in ACTIONS]
    return any(isinstance(cell, Required) and cell.is_affected for cell in cells)


def sample() -> list[tuple[Agent, Row]]:
    """Return a sample of the matrix that covers every row, and all agents about equally.

    Each row is run with one of the agents that it affects: the one with the fewest rows so far, and
    in case of a tie the next in the list. New rows are included automatically.
    """
    load = dict.fromkeys(range(len(AGENTS)), 0)
    chosen, turn = [], 0
    for row in ROWS:
        order = [(turn + i) % len(AGENTS) for i in range(len(AGENTS))]
        fit = [index for index in order if affects(AGENTS[index], row)]
        index = min(fit, key=lambda index: load[index])
        load[index] += 1
        turn = index + 1
        chosen.append((AGENTS[index], row))
    return sorted(chosen, key=lambda pair: AGENTS.index(pair[0]))


def _cell(stored: dict[str, Any]) -> Cell:
    return replace(Cell(**stored), seen=stored["seen"] and Observations(**stored["seen"]))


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
            Case(f"{agent.name}.{row.id}", agent.scenario, (agent, row))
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
                    yield self._play(lab, *case.plan)

    def _play(self, lab: Lab, agent: Agent, row: Row) -> Result:
        cells: list[Cell] = []
        try:
            tester = AgentTester(lab, agent, self._conditions)
            tester.runner.clean()
            cells += tester.run(row)
            tester.finish()
        except AssertionError:
            cells.append(Cell(agent.name, row.id, "all", wrong=(traceback.format_exc(),)))
        ran = sum(cell.not_applicable is None for cell in cells)
        wrong = [str(cell) for cell in cells if cell.wrong]
        return Result(f"{ran} cells", wrong, figures=list(map(asdict, cells)))

    def report(self, played: list[tuple[Case[Plan], Result]]) -> Result:
        cells = [_cell(stored) for _case, result in played for stored in result.figures or ()]
        plans = [case.plan for case, result in played if result.figures]
        agents = list({agent.name: agent for agent, _row in plans}.values())
        rows = list({row.id: row for _agent, row in plans}.values())
        report.write(self.directory, agents, rows, cells, self._conditions.name)
        ran = [cell for cell in cells if cell.not_applicable is None]
        counts = f"{len(ran)} cells, {sum(bool(cell.wrong) for cell in ran)} wrong"
        text = f"{counts}, and {len(cells) - len(ran)} that are not applicable"
        return Result(
            f"{text}: {self.directory / 'faults.html'}", [] if ran else ["no cell has run"]
        )

    def logs(self, case: Case[Plan]) -> Path:
        return self.directory / "faults.html"
