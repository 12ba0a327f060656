# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares PostgreSQL under ocf-aws with Patroni, and with ocf-aws 0.4.0.

The clusters run side by side, each with a client that commits every 50 ms. They take turns for
switchovers, whose time depends on the processor. They lose their active nodes independently, because
that time is mostly timeouts. The result is the longest time without a commit.

The report is printed, and written to build/compare with all figures, also after a failure. A lost
commit is an error.
"""

import argparse
import contextlib
import io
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
from pathlib import Path

from harness import large_database, release
from harness.agent_runner import AGENTS, BUILD
from harness.progress import logs_kept_on_error, say
from harness.replicated_postgresql import RESOURCE, SETTLE_S, Writer, create_table, writing
from harness.suite import positive
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm, until

from tools import compare_rest
from tools.compare_databases import MODES, Ours, Patroni, scenario
from tools.compare_rest import Cost
from tools.failover import steps

OUTPUT = BUILD / "compare"
PARTS = ("rest", "kills", "switchovers", "two-nodes", "pgbench", "large")
EVENTS = SWITCHOVER, KILL, BUSY, LARGE = (
    "switchover",
    "node killed",
    "switchover under pgbench",
    "the same with 2 GB",
)
OURS, PAIR = "ocf-aws", "ocf-aws, two nodes"
# The names of the same clusters with version 0.4.0.
FORMER = {OURS: "ocf-aws 0.4.0", PAIR: "ocf-aws 0.4.0, two nodes"}
STOPPING_S = 2
# The first is the longest cycle of a monitor at rest.
REST_S, WRITES_S = 60, 30
# The history looks at the cluster in three more monitors after each change.
AFTER_CHANGE_S = 45
# A client's first connection is told to the other nodes by the next monitor of the address.
CONNECTION_SHARED_S = 12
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


def _create(system: System) -> None:
    system.create()
    create_table(system.lab, _wait_healthy(system))
    say(f"{system.name} replicates", sys.stderr)


class Comparison:
    """The clusters that some parts need, and what has been measured."""

    def __init__(self, parts: list[str], runs: int, further_runs: int):
        self.outages: list[Outage] = []
        self.costs: list[Cost] = []
        self.version = ""
        self._parts = parts
        self._runs = runs
        self._further_runs = further_runs
        self._ours: dict[str, Ours] = {}
        self._rivals: list[Patroni] = []
        self._writers: dict[str, Writer] = {}
        # Each ends a system, which would otherwise take the processor from the next part.
        self._ends: dict[str, ExitStack] = {}
        self._everything = ExitStack()

    def run(self, lab_name: str) -> None:
        with self._everything:
            self._start_labs(lab_name)
            with ThreadPoolExecutor(len(self._ends)) as pool:
                with contextlib.redirect_stdout(io.StringIO()):
                    list(pool.map(_create, [*self._ours.values(), *self._rivals]))
                self._measure_timeouts(pool)
            self._measure_switchovers()

    def _wants(self, *parts: str) -> bool:
        return any(part in self._parts for part in parts)

    def _start_lab(self, name: str, lab_name: str, nodes: int, agents: Path) -> None:
        has_patroni = name == OURS and self._wants("kills", "switchovers")
        end = self._ends[name] = self._everything.enter_context(ExitStack())
        made = scenario(nodes, has_patroni)
        lab = end.enter_context(
            Lab.running(lab_name, scenario=made, agents=agents, with_cluster=False)
        )
        end.enter_context(logs_kept_on_error(lab, OUTPUT / lab_name))
        lab.control.settings(stopping_s=STOPPING_S, stopping_without_os_s=STOPPING_S)
        # The IAM policy of 0.4.0 does not name the instance of an interface.
        lab.control.settings(checks_instances=name not in FORMER.values())
        self._ours[name] = Ours(lab, name)
        for mode in MODES if has_patroni else ():
            self._rivals.append(rival := Patroni(lab, mode))
            self._ends[rival.name] = self._everything.enter_context(ExitStack())
            self.version = rival.version()

    def _start_labs(self, prefix: str) -> None:
        if self._parts != ["two-nodes"]:
            self._start_lab(OURS, prefix, 3, AGENTS)
        if self._wants("rest", "two-nodes"):
            self._start_lab(PAIR, f"{prefix}2", 2, AGENTS)
        if self._wants("rest"):
            former = release.build(release.FIFTH) / "build" / "agents"
            self._start_lab(FORMER[OURS], f"{prefix}3old", 3, former)
            self._start_lab(FORMER[PAIR], f"{prefix}2old", 2, former)

    def _end(self, *names: str) -> None:
        for name in names:
            self._ends.pop(name, ExitStack()).close()

    def _start_client(self, system: System) -> None:
        if system.name not in self._writers:
            record = OUTPUT / f"client-{len(self._writers)}.jsonl"
            client = writing(system.lab, record, host=system.host)
            self._writers[system.name] = self._ends[system.name].enter_context(client)

    def _measure_timeouts(self, pool: ThreadPoolExecutor) -> None:
        """Kill nodes. Patroni needs longer for that, which leaves the time to watch ours at rest."""
        for rival in self._rivals:
            self._start_client(rival)
        kills = [pool.submit(self._kill, rival) for rival in self._rivals if self._wants("kills")]
        if self._wants("rest"):
            self._measure_rest()
            self._end(*FORMER.values())
        if self._wants("kills"):
            self._start_client(self._ours[OURS])
            self._kill(self._ours[OURS])
        for each in kills:
            each.result()

    def _measure_rest(self) -> None:
        active = {name: (each.lab, _wait_healthy(each)) for name, each in self._ours.items()}
        time.sleep(AFTER_CHANGE_S)
        self.costs += compare_rest.measure(active, f"at rest, {REST_S} s", REST_S)
        for system in self._ours.values():
            self._start_client(system)
        time.sleep(CONNECTION_SHARED_S)
        self.costs += compare_rest.measure(active, f"under writes, {WRITES_S} s", WRITES_S)

    def _kill(self, system: System) -> None:
        """Kill active nodes at moments that are spread over the system's loop."""
        for run in range(self._runs):
            active = _wait_healthy(system)
            time.sleep(system.loop_s * (run + 0.5) / self._runs)
            self._observe(system, active, KILL)
            system.bring_back(active)
        self._count_rows(system)

    def _measure_switchovers(self) -> None:
        if self._wants("switchovers"):
            self._switch_over([self._ours[OURS], *self._rivals], self._runs)
        for rival in self._rivals:
            self._end(rival.name)
            rival.power_off()
        if self._wants("two-nodes"):
            self._switch_over([self._ours[PAIR]], self._further_runs)
        self._end(PAIR)
        if self._wants("pgbench", "large"):
            self._switch_over_under_pgbench(self._ours[OURS])

    def _switch_over(self, systems: list[System], runs: int) -> None:
        for system in systems * runs:
            self._start_client(system)
            self._observe(system, _wait_healthy(system), SWITCHOVER)
        for system in systems:
            self._count_rows(system)

    def _switch_over_under_pgbench(self, ours: Ours) -> None:
        self._start_client(ours)
        ours.prepare_pgbench(_wait_healthy(ours))
        for part, event in (("pgbench", BUSY), ("large", LARGE)):
            for _ in range(self._further_runs if self._wants(part) else 0):
                if event == LARGE:
                    large_database.fill(ours.lab, _wait_healthy(ours))
                active = _wait_healthy(ours)
                with ours.under_pgbench(active):
                    self._observe(ours, active, event)
        self._count_rows(ours)

    def _observe(self, system: System, active: str, event: str) -> None:
        writer = self._writers[system.name]
        since = time.monotonic()
        writer.wait_write()
        if event == KILL:
            system.lab.kill(active)
        else:
            system.switch_over(active)
        writer.wait_write()
        gaps = itertools.pairwise(commit.t for commit in writer.commits(since))
        began, ended = max(gaps, key=lambda gap: gap[1] - gap[0])
        say(f"{system.name}, {event}: {ended - began:.2f} s without a commit", sys.stderr)
        parts = {}
        if system.name == OURS:
            parts = split(steps.recorded(system.lab, RESOURCE, active, 0, since), began, ended)
        self.outages.append(Outage(system.name, event, ended - began, parts))

    def _count_rows(self, system: System) -> None:
        if lost := self._writers[system.name].losses(_wait_healthy(system)):
            raise LabError(f"{system.name} has lost {len(lost)} commits, the first in {lost[0]}")


# --- the report ----------------------------------------------------------------------------------


def _table(head: list[str], rows: list[list[str]]) -> Iterator[str]:
    if rows:
        yield from (f"| {' | '.join(row)} |" for row in (head, ["---"] * len(head), *rows))
        yield ""


def report(outages: list[Outage]) -> Iterator[str]:
    """Yield the lines about the outages."""

    def of(system: str, event: str) -> list[Outage]:
        return [one for one in outages if (one.system, one.event) == (system, event)]

    def median(system: str, event: str) -> float:
        return statistics.median(one.seconds for one in of(system, event))

    def cell(system: str, event: str) -> str:
        seconds = [one.seconds for one in of(system, event)]
        if not seconds:
            return ""
        spread = f"{min(seconds):.2f} to {max(seconds):.2f}"
        return f"{median(system, event):.2f} ({spread}; {len(seconds)})"

    def share(part: str, event: str) -> str:
        return f"{statistics.median(one.parts.get(part, 0) for one in of(OURS, event)):.2f}"

    systems = sorted({one.system for one in outages}, key=str.lower)
    events = [event for event in EVENTS if any(one.event == event for one in outages)]
    rows = [[system, *(cell(system, event) for event in events)] for system in systems]
    yield from _table(["seconds without a commit: median (range; runs)", *events], rows)
    events = [event for event in events if of(OURS, event)]
    rows = [
        [rival, event, f"{median(OURS, event) / median(rival, event):.2f}"]
        for rival, event in itertools.product(systems, events)
        if rival not in FORMER and of(rival, event)
    ]
    yield from _table(["against", "event", f"share of its time that {OURS} takes"], rows)
    for rival in (rival for rival, event, _share in rows if event == KILL):
        stop_s = max(0, STOPPING_S + median(rival, KILL) - median(OURS, KILL))
        yield (
            f"{rival} recovers sooner if EC2 needs more than {stop_s:.0f} s to stop an instance; "
            f"here it needs {STOPPING_S} s.\n"
        )
    parts = dict.fromkeys(name for one in outages for name in one.parts)
    rows = [[part, *(share(part, event) for event in events)] for part in parts]
    yield from _table([f"seconds of {OURS}: median", *events], rows)


def report_costs(costs: list[Cost]) -> Iterator[str]:
    """Yield the lines about the agents on the active node."""
    found = {(one.system, one.state): one for one in costs}
    rows = [
        [
            f"{now.system}, {now.state}",
            f"{now.cpu_ms_per_s:.0f} ({former.cpu_ms_per_s:.0f})",
            f"{now.cpu_ms_per_s / former.cpu_ms_per_s:.2f}",
            f"{now.log_lines} ({former.log_lines})",
        ]
        for now in costs
        if (former := found.get((FORMER.get(now.system, ""), now.state)))
    ]
    head = ["agents of the active node (0.4.0)", "ms of CPU per s", "share", "lines in the log"]
    yield from _table(head, rows)


def _write(comparison: Comparison) -> None:
    load = f"load average of the last 5 minutes {os.getloadavg()[1]:.1f} on {os.cpu_count()} CPUs"
    last = ", ".join(filter(None, (comparison.version, load)))
    text = "\n".join([*report(comparison.outages), *report_costs(comparison.costs), last])
    figures = {
        "outages": [asdict(one) for one in comparison.outages],
        "costs": [asdict(one) for one in comparison.costs],
    }
    (OUTPUT / "patroni.json").write_text(json.dumps(figures, indent=1) + "\n")
    (OUTPUT / "patroni.md").write_text(text + "\n")
    print(text)


def main() -> None:
    """Run the comparison and write its report."""
    parser = argparse.ArgumentParser(prog="compare", description=__doc__.split("\n", 1)[0])
    parser.add_argument("--runs", type=positive, default=3, help="of each event (%(default)s)")
    parser.add_argument("--further-runs", type=positive, help="of the last three parts (--runs)")
    parser.add_argument("--parts", choices=PARTS, nargs="+", default=PARTS, help="default: all")
    parser.add_argument("--lab", default="compare", help="begins the labs' names (%(default)s)")
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    comparison = Comparison(
        list(arguments.parts), arguments.runs, arguments.further_runs or arguments.runs
    )
    try:
        comparison.run(arguments.lab)
    finally:
        _write(comparison)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"compare: {error}")
