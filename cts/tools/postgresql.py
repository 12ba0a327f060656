# SPDX-License-Identifier: GPL-2.0-or-later
"""Shows PostgreSQL with replicated data: what a client sees when the active node fails.

`make demo-postgresql` kills the active node once. `make bench-postgresql` repeats each fault and
prints a table; all figures are written to build/postgresql. The exit code is 0 only if no
acknowledged commit was lost and all nodes replicated at the end.
"""

import argparse
import itertools
import json
import statistics
import sys
from collections.abc import Iterator
from dataclasses import asdict

from harness import replicated_postgresql
from harness.agent_runner import AGENTS, BUILD
from harness.progress import logs_kept_on_error, say
from harness.replicated_postgresql import FAULTS, Result
from lab.aws.client import ControlError
from lab.state import LabError, clean_up_on_sigterm

OUTPUT = BUILD / "postgresql"
DEMO = "active node killed"


def run(name: str, faults: list[str], results: list[Result]) -> None:
    """Apply the faults one after the other, and append what the client saw."""
    say("starting a lab with three nodes, one in each zone")
    running = replicated_postgresql.three_zones(name, agents=AGENTS, progress=say)
    with running as lab, logs_kept_on_error(lab, OUTPUT):
        say("creating the databases with xml/scenarios/postgresql-node.sh")
        replicated_postgresql.prepare(lab)
        say("loading the configuration xml/scenarios/postgresql.xml")
        replicated_postgresql.load(lab)
        with replicated_postgresql.writing(lab, OUTPUT / "client.jsonl", say) as writer:
            for fault in faults:
                results.append(writer.observe(fault))


def table(results: list[Result]) -> Iterator[str]:
    """Yield the lines of a table with a row for each fault."""
    yield "| event | runs | commits acknowledged | lost | without a commit: median | longest |"
    yield "|---|---|---|---|---|---|"
    for fault in FAULTS:
        mine = [result for result in results if result.fault == fault]
        if mine:
            outages = [result.outage_s for result in mine]
            yield (
                f"| {fault} | {len(mine)} | {sum(result.acknowledged for result in mine)} "
                f"| {sum(len(result.lost) for result in mine)} "
                f"| {statistics.median(outages):.1f} s | {max(outages):.1f} s |"
            )


def summary(result: Result) -> Iterator[str]:
    """Yield what happened, in sentences."""
    yield f"{result.victim} was active and lost its power. {result.heir} is active now."
    yield f"For {result.outage_s:.1f} s no commit succeeded."
    yield f"{result.acknowledged} commits were acknowledged before and after; lost: {len(result.lost)}."
    yield f"{result.victim} was fenced, has booted, and replicates from {result.heir}."


def main() -> int:
    """Run the demo or the measurement; returns 0 if no acknowledged commit was lost."""
    parser = argparse.ArgumentParser(description=__doc__.split("\n", 1)[0])
    parser.add_argument("--runs", type=int, help="repeat each fault so many times")
    parser.add_argument("--faults", choices=FAULTS, nargs="+", default=list(FAULTS))
    parser.add_argument(
        "--lab", default="pg_demo", metavar="NAME", help="the lab's name (%(default)s)"
    )
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    repeated = itertools.chain.from_iterable([arguments.faults] * (arguments.runs or 0))
    results: list[Result] = []
    failed = False
    try:
        run(arguments.lab, list(repeated) or [DEMO], results)
    except (LabError, ControlError) as error:
        say(f"FAILED: {error}")
        failed = True
    (OUTPUT / "results.json").write_text(json.dumps([asdict(r) for r in results], indent=1) + "\n")
    lines = table(results) if arguments.runs else itertools.chain(*map(summary, results))
    print("\n".join(lines))
    return 1 if failed or any(result.lost for result in results) else 0


if __name__ == "__main__":
    sys.exit(main())
