# SPDX-License-Identifier: GPL-2.0-or-later
"""Run the whole fault matrix, or some agents and rows of it, in several labs in parallel.

Writes a table of all cells as HTML and JSON. The last line is `faults: N cells, N right, N wrong`,
and the exit code is 1 if a cell is wrong. Combinations that are not applicable are counted
separately; the table has the reasons.
"""

import argparse
import contextlib
import os
import shutil
import sys
import threading
import time
import traceback
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from harness.agent_runner import AGENTS as PROGRAMS
from harness.agent_runner import BUILD
from harness.resource_usage import with_resource_usage
from lab.aws.client import ControlError
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm

from faults import concurrency, crash, low_memory, report
from faults.agents import ACTIONS, AGENTS, Agent
from faults.cells import CONDITIONS, NATIVE, AgentTester, Conditions
from faults.checks import Cell
from faults.requirements import Required, required
from faults.rows import NOTHING, ROWS, Row

# The cells use the nodes n1 to n3.
NODES = 3
# Labs mostly wait; with more than four, two processors are the bottleneck.
LABS = 4
# The number of rows in a task.
CHUNK = 4
# The rows with custom runners start first, because they take longest.
CUSTOM_ROWS = [*crash.ROWS, *concurrency.ROWS, *low_memory.ROWS]
ALL_ROWS = {row.id: row for row in (*CUSTOM_ROWS, *ROWS, *crash.THOROUGH)}


def default_rows(conditions: Conditions) -> str:
    """Return the ids of the default rows. Under a checker such as valgrind the rows with custom
    runners are left out: strace and timing do not work there.
    """
    rows = ROWS if conditions is not NATIVE else [*CUSTOM_ROWS, *ROWS]
    return " ".join(row.id for row in rows)


@dataclass(frozen=True)
class Task:
    """Some rows of one agent."""

    agent: Agent
    rows: list[Row]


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


class MatrixRun:
    """All tasks and their results so far."""

    def __init__(self, name: str, programs: Path, conditions: Conditions, tasks: list[Task]):
        self.name, self.programs, self.conditions = name, programs, conditions
        self.cells: list[Cell] = []
        self._tasks = tasks
        self._stopped = threading.Event()
        self._lock = threading.Lock()

    def work(self, number: int) -> None:
        """Run tasks in a lab until none is left."""
        scenario = None
        while (task := self._take(scenario)) is not None:
            scenario = task.agent.scenario
            try:
                with self._lab(number, scenario) as lab:
                    while task is not None and self._run(lab, task):
                        task = self._take(scenario, alone=True)
            except LabError as error:
                if task is None:
                    raise
                self._record_failure(task, task.rows, f"the lab did not start: {error}")

    def stop(self) -> None:
        """Start no further tasks."""
        self._stopped.set()
        with self._lock:
            self._tasks.clear()

    def _take(self, scenario: str | None, alone: bool = False) -> Task | None:
        """Return the next task of a scenario; another task if there is none, unless `alone`."""
        with self._lock:
            same = [task for task in self._tasks if task.agent.scenario == scenario]
            chosen = next(iter(same if same or alone else self._tasks), None)
            if chosen is not None:
                self._tasks.remove(chosen)
            return chosen

    @contextlib.contextmanager
    def _lab(self, number: int, scenario: str) -> Iterator[Lab]:
        options = {"nodes": NODES, "with_cluster": False, "agents": self.programs}
        # As in cts/tests/conftest.py: the rows count calls.
        with Lab.running(
            f"{self.name}{number}", scenario=scenario, source_dest_check=False, **options
        ) as lab:
            # Only the rows about PENDING changes need them.
            lab.control.settings(quotas=False, insync_delay_s=0)
            yield lab

    def _run(self, lab: Lab, task: Task) -> bool:
        """Run a task; returns False if the lab must not be used again."""
        left = list(task.rows)
        try:
            tester = AgentTester(lab, task.agent, self.conditions)
            tester.runner.clean()
            for row in task.rows:
                if self._stopped.is_set():
                    break
                began = time.monotonic()
                cells = list(tester.run(row))
                left.remove(row)
                self._add(cells, time.monotonic() - began)
            tester.finish()
        except AssertionError, ControlError, LabError, LookupError, OSError:
            self._record_failure(task, left or task.rows[-1:], traceback.format_exc())
            return False
        return True

    def _add(self, cells: list[Cell], seconds: float) -> None:
        wrong = [cell for cell in cells if cell.wrong]
        not_applicable = sum(cell.not_applicable is not None for cell in cells)
        with self._lock:
            self.cells += cells
            print(
                f"{cells[0].agent} {cells[0].row}: {len(cells) - not_applicable - len(wrong)} right, "
                f"{len(wrong)} wrong, {not_applicable} not applicable ({seconds:.1f} s)",
                *wrong,
                sep="\n",
                flush=True,
            )

    def _record_failure(self, task: Task, rows: list[Row], why: str) -> None:
        """Record rows that could not be completed as wrong, whatever the cause."""
        self._add([Cell(task.agent.name, row.id, "all", wrong=(why,)) for row in rows], 0)


def tasks_of(agents: list[Agent], rows: list[Row]) -> list[Task]:
    """Return tasks with all rows for all agents, the slowest first."""
    slow_first = sorted(agents, key=lambda agent: agent.scenario, reverse=True)
    chunks = [rows[i : i + CHUNK] for i in range(0, len(rows), CHUNK)]
    return [Task(agent, chunk) for agent in slow_first for chunk in chunks]


def run(
    name: str, labs: int, programs: Path, conditions: Conditions, tasks: list[Task]
) -> MatrixRun:
    """Run tasks in a number of labs in parallel."""
    state = MatrixRun(name, programs, conditions, tasks)
    # Threads suffice: the work is done by other processes.
    with ThreadPoolExecutor(labs) as pool:
        workers = [pool.submit(state.work, number) for number in range(labs)]
        try:
            for worker in workers:
                worker.result()
        finally:
            state.stop()
    return state


def _chosen(kind: str, names: str, known: dict) -> list:
    """Return the entries with these names, or all. Raises LabError for an unknown name."""
    wanted = names.replace(",", " ").split() or list(known)
    unknown = [name for name in wanted if name not in known]
    if unknown:
        raise LabError(f"no {kind} {', '.join(unknown)}: there are {', '.join(known)}")
    return [entry for name, entry in known.items() if name in wanted]


def main() -> int:
    """Run the command."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--agents", default="", help="names; all when none is given")
    parser.add_argument("--rows", default="", help="ids; all when none is given")
    parser.add_argument(
        "--labs", type=int, default=LABS, help="number of parallel labs, default %(default)s"
    )
    parser.add_argument("--lab", default="faults", help="beginning of the labs' names")
    parser.add_argument("--under", choices=CONDITIONS, help="run the agents under this checker")
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    conditions = CONDITIONS.get(arguments.under, NATIVE)
    output = BUILD / "-".join(filter(None, ("faults", arguments.under)))
    try:
        agents = _chosen("agent", arguments.agents, {agent.name: agent for agent in AGENTS})
        rows = _chosen("row", arguments.rows or default_rows(conditions), ALL_ROWS)
    except LabError as error:
        print(f"faults: {error}", file=sys.stderr)
        return 2
    shutil.rmtree(output, ignore_errors=True)
    output.mkdir(parents=True)
    programs = with_resource_usage(PROGRAMS, output / "agents")
    began = time.monotonic()
    tasks = tasks_of(agents, rows)
    cells = run(arguments.lab, arguments.labs, programs, conditions, tasks).cells
    shutil.rmtree(programs)
    about = f"{conditions.name}, {time.monotonic() - began:.0f} seconds in {arguments.labs} labs"
    report.write(output, agents, rows, cells, about)
    ran = [cell for cell in cells if cell.not_applicable is None]
    wrong = sum(bool(cell.wrong) for cell in ran)
    table = os.path.relpath(output / "faults.html")
    print(f"{len(cells) - len(ran)} combinations are not applicable; reasons in {table}")
    print(f"faults: {len(ran)} cells, {len(ran) - wrong} right, {wrong} wrong")
    return 1 if wrong or not ran else 0


if __name__ == "__main__":
    sys.exit(main())
