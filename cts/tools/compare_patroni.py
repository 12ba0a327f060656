# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares PostgreSQL on three nodes under ocf-aws and under Patroni.

The clusters run side by side, each with a client that commits every 50 ms. They take turns for
switchovers, whose time depends on the processor. They lose their active nodes independently, because
that time is mostly timeouts. The result is the longest time without a commit.

The report is printed, and written to build/compare with all figures. A lost commit is an error.
"""

import argparse
import itertools
import json
import os
import statistics
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import asdict, dataclass, field

from harness.agent_runner import AGENTS, BUILD
from harness.progress import logs_kept_on_error, say
from harness.replicated_postgresql import RESOURCE, SETTLE_S, Writer, create_table, writing
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm, until

from tools.compare_databases import Ours, Patroni, scenario
from tools.failover import steps

OUTPUT = BUILD / "compare"
EVENTS = SWITCHOVER, KILL = "switchover", "node killed"
STOPPING_S = 2
BETWEEN, RECONNECTING = "between actions", "standbys and client reconnect"

System = Ours | Patroni


@dataclass(frozen=True)
class Outage:
    system: str
    event: str
    seconds: float
    parts: dict[str, float] = field(default_factory=dict)


# --- measuring -----------------------------------------------------------------------------------


def split(found: list[steps.Step], began: float, ended: float) -> dict[str, float]:
    """Return the seconds of each action in an outage. Of overlapping ones, the first share counts."""
    # Calls to AWS are part of an action, or of a monitor for which nobody waits.
    ranked = [
        one for one in found if one.share != steps.AWS and one.began < ended and began < one.ended
    ]
    ranked.sort(key=lambda one: steps.SHARES.index(one.share))
    last = max(one.ended for one in ranked)
    inner = {t for one in ranked for t in (one.began, one.ended) if began < t < ended}
    parts: dict[str, float] = {}
    for start, end in itertools.pairwise([began, *sorted(inner), ended]):
        running = (one.what for one in ranked if one.began <= start and end <= one.ended)
        name = next(running, BETWEEN if start < last else RECONNECTING).split(" on ")[0]
        parts[name] = parts.get(name, 0) + end - start
    return parts


def _wait_healthy(system: System) -> str:
    return until(system.healthy_active, 2 * SETTLE_S, f"all databases of {system.name}", 1)


def _observe(system: System, writer: Writer, event: str, delay_s: float = 0) -> Outage:
    active = _wait_healthy(system)
    time.sleep(delay_s)
    since = time.monotonic()
    writer.wait_write()
    if event == SWITCHOVER:
        system.switch_over(active)
    else:
        system.lab.kill(active)
    writer.wait_write()
    gaps = itertools.pairwise(commit.t for commit in writer.commits(since))
    began, ended = max(gaps, key=lambda gap: gap[1] - gap[0])
    say(f"{system.name}, {event}: {ended - began:.2f} s without a commit", sys.stderr)
    parts = {}
    if isinstance(system, Ours):
        parts = split(steps.recorded(system.lab, RESOURCE, active, 0, since), began, ended)
    if event == KILL:
        system.bring_back(active)
    return Outage(system.name, event, ended - began, parts)


def _create(system: System) -> None:
    system.create()
    create_table(system.lab, _wait_healthy(system))
    say(f"{system.name} replicates", sys.stderr)


def _kill(system: System, writer: Writer, runs: int) -> list[Outage]:
    """Kill active nodes at moments that are spread over the system's loop, and count the rows."""
    delays = (system.loop_s * (run + 0.5) / runs for run in range(runs))
    outages = [_observe(system, writer, KILL, delay_s) for delay_s in delays]
    if lost := writer.losses(_wait_healthy(system)):
        raise LabError(f"{system.name} has lost {len(lost)} commits, the first in {lost[0]}")
    return outages


def measure(lab: Lab, systems: list[System], runs: int) -> list[Outage]:
    lab.control.settings(stopping_s=STOPPING_S, stopping_without_os_s=STOPPING_S)
    with ExitStack() as clients, ThreadPoolExecutor() as pool:
        list(pool.map(_create, systems))
        pairs = [
            (one, clients.enter_context(writing(lab, OUTPUT / f"client-{n}.jsonl", host=one.host)))
            for n, one in enumerate(systems)
        ]
        outages = [_observe(*pair, SWITCHOVER) for pair in pairs * runs]
        for kills in pool.map(lambda pair: _kill(pair[0], pair[1], runs), pairs):
            outages += kills
    return outages


# --- the report ----------------------------------------------------------------------------------


def report(outages: list[Outage]) -> Iterator[str]:
    """Yield the lines of the report."""

    def of(system: str, event: str) -> list[Outage]:
        return [one for one in outages if (one.system, one.event) == (system, event)]

    def median(system: str, event: str) -> float:
        return statistics.median(one.seconds for one in of(system, event))

    def cell(system: str, event: str) -> str:
        seconds = [one.seconds for one in of(system, event)]
        return f"{median(system, event):.1f} ({min(seconds):.1f} to {max(seconds):.1f})"

    rivals = sorted({one.system for one in outages} - {Ours.name})
    yield f"| seconds without a commit: median (range) | {' | '.join(EVENTS)} |"
    yield "|---|---|---|"
    for system in (Ours.name, *rivals):
        yield f"| {system} | {' | '.join(cell(system, event) for event in EVENTS)} |"
    yield ""
    for rival in rivals:
        moved, killed = (median(Ours.name, event) / median(rival, event) for event in EVENTS)
        stop_s = max(0, STOPPING_S + median(rival, KILL) - median(Ours.name, KILL))
        yield (
            f"{rival}: {Ours.name} takes {moved:.2f} of its time for a switchover, and "
            f"{killed:.2f} for a killed node. Patroni wins if EC2 needs more than {stop_s:.0f} s "
            f"to stop an instance; here it needs {STOPPING_S} s."
        )
    yield ""
    yield f"| seconds of {Ours.name}: median | {' | '.join(EVENTS)} |"
    yield "|---|---|---|"
    for part in dict.fromkeys(name for one in outages for name in one.parts):
        columns = ([one.parts.get(part, 0) for one in of(Ours.name, event)] for event in EVENTS)
        yield f"| {part} | {' | '.join(f'{statistics.median(each):.2f}' for each in columns)} |"


def main() -> None:
    """Run the comparison and write its report."""
    parser = argparse.ArgumentParser(prog="compare", description=__doc__.split("\n", 1)[0])
    parser.add_argument("--runs", type=int, default=3, help="of each event (%(default)s)")
    parser.add_argument("--lab", default="compare", help="the lab's name (%(default)s)")
    arguments = parser.parse_args()
    if arguments.runs < 1:
        parser.error("--runs must be at least 1")
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    running = Lab.running(arguments.lab, scenario=scenario(), agents=AGENTS, with_cluster=False)
    with running as lab, logs_kept_on_error(lab, OUTPUT):
        strict = Patroni(lab, "strict")
        version = strict.version()
        outages = measure(lab, [Ours(lab), strict, Patroni(lab, "default")], arguments.runs)
    load = f"load average of the last 5 minutes {os.getloadavg()[1]:.1f} on {os.cpu_count()} CPUs"
    text = "\n".join([*report(outages), "", f"{version}, {arguments.runs} runs, {load}"])
    figures = json.dumps([asdict(one) for one in outages], indent=1)
    (OUTPUT / "patroni.json").write_text(figures + "\n")
    (OUTPUT / "patroni.md").write_text(text + "\n")
    print(text)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"compare: {error}")
