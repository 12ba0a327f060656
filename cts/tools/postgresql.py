# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures what a client of a replicated PostgreSQL sees when a node fails.

`make bench OF=postgresql` repeats each fault on three nodes and on two, and prints a table; all figures
are written to build/postgresql. The exit code is 0 only if no acknowledged commit was lost and all nodes
replicated at the end. With --sizes it compares the failover of an empty database with that of a large
one in the same cluster.
"""

import argparse
import contextlib
import json
import statistics
import sys
from collections.abc import Iterator
from dataclasses import asdict

from harness import large_database, replicated_postgresql
from harness.agent_runner import AGENTS, BUILD
from harness.postgresql_two_nodes import CASES, Case, kill_standby
from harness.progress import logs_kept_on_error, say
from harness.replicated_postgresql import FAULTS, Result
from harness.suite import positive
from lab.aws.client import ControlError
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm

OUTPUT = BUILD / "postgresql"
KILLED = "active node killed"
LARGE = f"{KILLED}, {large_database.DESCRIPTION}"
PAUSE_BETWEEN_ROWS_S = 0.005
ON_TWO_NODES = (
    "planned move",
    "active node killed",
    "active node frozen until it is off",
    "network between the nodes cut",
    "standby killed",
)
# The faults that are measured, by the number of nodes.
MEASURED: dict[int, dict[str, Case]] = {
    3: {name: Case(fault, fails_over=True) for name, fault in FAULTS.items()}
    | {"standby killed": Case(kill_standby, fails_over=False)},
    2: {name: CASES[name] for name in ON_TWO_NODES},
}


@contextlib.contextmanager
def _databases(name: str, nodes: int, has_small_segments: bool) -> Iterator[Lab]:
    """Run a lab with databases that replicate."""
    say(f"starting a lab with {nodes} nodes, each in another zone")
    running = replicated_postgresql.three_zones(name, nodes, agents=AGENTS, progress=say)
    with running as lab, logs_kept_on_error(lab, OUTPUT):
        say("creating the databases")
        (large_database if has_small_segments else replicated_postgresql).prepare(lab)
        say(f"loading the ready configuration {replicated_postgresql.scenario(lab)}.xml")
        replicated_postgresql.load(lab)
        yield lab


def run(name: str, nodes: int, faults: list[str], results: list[Result]) -> None:
    """Apply the faults one after the other, and append what the client saw."""
    record = OUTPUT / f"client-{nodes}.jsonl"
    with (
        _databases(name, nodes, LARGE in faults) as lab,
        replicated_postgresql.writing(lab, record, say, PAUSE_BETWEEN_ROWS_S) as writer,
    ):
        for fault in faults:
            if fault == LARGE:
                say(f"each node has at least {large_database.grow(lab)} spare segments")
            case = MEASURED[nodes][KILLED if fault == LARGE else fault]
            results.append(writer.observe(fault, case.fault, case.fails_over))


def table(results: dict[int, list[Result]]) -> Iterator[str]:
    """Yield the lines of a table with a row for each number of nodes and each fault."""
    yield "| nodes | event | runs | commits acknowledged | lost | without a commit: median | longest |"
    yield "|---|---|---|---|---|---|---|"
    for nodes, observed in results.items():
        for fault in (*MEASURED[nodes], LARGE):
            mine = [result for result in observed if result.fault == fault]
            if mine:
                outages = [result.outage_s for result in mine]
                yield (
                    f"| {nodes} | {fault} | {len(mine)} "
                    f"| {sum(result.acknowledged for result in mine)} "
                    f"| {sum(len(result.lost) for result in mine)} "
                    f"| {statistics.median(outages):.1f} s | {max(outages):.1f} s |"
                )


def main() -> int:
    """Run the measurement; returns 0 if no acknowledged commit was lost."""
    parser = argparse.ArgumentParser(description=__doc__.split("\n", 1)[0])
    parser.add_argument("--runs", type=positive, default=3, help="of each fault (%(default)s)")
    parser.add_argument("--nodes", type=int, choices=(3, 2), help="only so many nodes")
    parser.add_argument("--sizes", action="store_true", help=f"compare '{KILLED}' with '{LARGE}'")
    names = list(MEASURED[3] | MEASURED[2])
    parser.add_argument("--faults", choices=names, nargs="+", default=names)
    parser.add_argument(
        "--lab", default="pg_bench", metavar="NAME", help="the lab's name (%(default)s)"
    )
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    sizes = [arguments.nodes] if arguments.nodes else list(MEASURED)
    results: dict[int, list[Result]] = {nodes: [] for nodes in sizes}
    failed = False
    try:
        for nodes, observed in results.items():
            chosen = [name for name in arguments.faults if name in MEASURED[nodes]]
            faults = chosen * arguments.runs
            if arguments.sizes:
                faults = sorted([KILLED, LARGE] * arguments.runs)
            if faults:
                run(arguments.lab, nodes, faults, observed)
    except (LabError, ControlError) as error:
        say(f"FAILED: {error}")
        failed = True
    flat = [(nodes, result) for nodes, observed in results.items() for result in observed]
    figures = [{"nodes": nodes, **asdict(result)} for nodes, result in flat]
    (OUTPUT / "results.json").write_text(json.dumps(figures, indent=1) + "\n")
    print("\n".join(table(results)))
    return 1 if failed or any(result.lost for _nodes, result in flat) else 0


if __name__ == "__main__":
    sys.exit(main())
