# SPDX-License-Identifier: GPL-2.0-or-later
"""Looks for false alarms of `ocf-aws status`: `python -m truth.false_alarms [--minutes M]`.

One cluster gets all kinds of service, goes through an operator's ordinary work, and is then left
alone. Each node is asked all the time. The exit code is 0 only without a false alarm.
"""

import argparse
import shutil
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from harness.progress import say
from lab.state import clean_up_on_sigterm, until

from truth import chores
from truth.judge import alarms_at_rest, alarms_during_work
from truth.reading import Reading
from truth.services import POSTGRESQL, SERVICES, Service
from truth.site import FIRST_NODES, HEALTHY_S, Site, formed, within

MINUTES = 60.0
CHORES = ("node", "switchover", "patching", "service")
# The pauses between two rounds of status, and between two checks in the quiet time.
WORK_POLL_S, QUIET_POLL_S, CHECK_S = 2, 10, 300
# After a chore the status must be 0 within SETTLE_S, and stay so for STAY_S. Both are longer than
# the minute after which a node asks a service again.
SETTLE_S, STAY_S = 150, 70


class Watch:
    """Asks the nodes, and counts the false alarms by step."""

    def __init__(self, site: Site):
        self.alarms: Counter[tuple[str, str]] = Counter()
        self.answers = 0
        self._site = site

    def _readings(self, command: str = "status") -> list[tuple[str, Reading]]:
        """A check runs on all nodes, so one is asked for it."""
        with self._site.power:
            nodes = self._site.running[: 1 if command == "check" else None]
            self.answers += len(nodes)
            return [(node, self._site.read(node, command)) for node in nodes]

    def _count(self, step: str, node: str, reading: Reading, alarms: Iterable[str]) -> None:
        for alarm in alarms:
            if (step, alarm) not in self.alarms:
                say(f"FALSE ALARM {step}, on {node}: {alarm}")
                self._site.note(f"false alarm {step}, on {node}: {reading.problems}")
            self.alarms[step, alarm] += 1

    def _during_work(self, step: str, passing: set[str], unprepared: str | None = None) -> bool:
        """Ask each node once, and return whether all say 0."""
        readings = self._readings()
        for node, reading in readings:
            self._count(step, node, reading, alarms_during_work(reading, unprepared))
            passing.update(reading.ids)
        return all(reading.code == 0 for _, reading in readings)

    def _at_rest(self, step: str, command: str = "status") -> None:
        for node, reading in self._readings(command):
            self._count(step, node, reading, alarms_at_rest(reading))

    def work(self, name: str, chore: Callable[[], None], unprepared: str | None = None) -> None:
        say(name)
        passing: set[str] = set()
        with ThreadPoolExecutor() as pool:
            done = pool.submit(chore)
            while not done.done():
                self._during_work(f"during {name}", passing, unprepared)
                time.sleep(WORK_POLL_S)
            done.result()
        self.settle(name, passing)

    def settle(self, name: str, passing: set[str]) -> None:
        """Follow the status from the last command of a chore on."""
        step = f"after {name}"

        def is_idle() -> bool:
            self._during_work(step, passing)
            return self._site.is_idle()

        until(is_idle, HEALTHY_S, f"Pacemaker to be idle {step}", WORK_POLL_S)
        began = time.monotonic()
        if within(SETTLE_S, partial(self._during_work, step, passing), WORK_POLL_S):
            seen = ", ".join(sorted(passing)) or "nothing"
            say(f"    0 after {time.monotonic() - began:.0f} s; until then: {seen}")
        self.rest(step, STAY_S)

    def rest(self, step: str, seconds: float) -> None:
        """Require 0 of each status, and of a check now and then and at the end."""
        end = time.monotonic() + seconds
        while (now := time.monotonic()) < end:
            check_at = min(now + CHECK_S, end)
            while time.monotonic() < check_at:
                self._at_rest(step)
                time.sleep(QUIET_POLL_S)
            self._at_rest(step, "check")


def _work(site: Site, watch: Watch, services: list[Service], wanted: list[str]) -> None:
    """A database on two nodes takes no third, so it comes after the chore `node`."""
    first, *others = services
    # Until its first set-up the cluster has no fencing, which is a true alarm.
    say(f"the set-up of {first.name}")
    site.protect(first)
    watch.settle(f"the set-up of {first.name}", set())
    stateless = [service for service in services if service is not POSTGRESQL]
    for service in filter(stateless.__contains__, others):
        watch.work(f"the set-up of {service.name}", partial(site.protect, service))
    if "node" in wanted and stateless:
        chores.prepare_node(site, stateless)
        watch.work("adding a node", partial(chores.add_node, site, stateless), chores.NEW_NODE)
        watch.work("removing a node", partial(chores.remove_node, site, stateless))
    if POSTGRESQL in others:
        watch.work(f"the set-up of {POSTGRESQL.name}", partial(site.protect, POSTGRESQL))
    for service in services if "switchover" in wanted else ():
        watch.work(f"the switchover of {service.name}", partial(chores.switch_over, site, service))
    if "patching" in wanted:
        active = site.require_active(services[-1])
        (standby,) = set(FIRST_NODES) - {active}
        for service in stateless:
            if site.active(service) == standby:
                move = partial(chores.switch_over, site, service)
                watch.work(f"moving {service.name} off {standby}", move)
        watch.work(f"patching {standby}", partial(chores.patch, site, standby))
    if "service" in wanted and stateless and others:
        last = stateless[-1]
        watch.work(f"removing {last.name}", partial(chores.remove_service, site, last))
        watch.work(f"adding {last.name} again", partial(site.protect, last))


def _only_set_up(site: Site, services: list[Service]) -> None:
    for service in services:
        say(f"the set-up of {service.name}")
        site.protect(service)
    site.check_until_well(FIRST_NODES[0], HEALTHY_S)


def main() -> int:
    parser = argparse.ArgumentParser(prog="make truth OF=false-alarms", description=__doc__)
    parser.add_argument("--minutes", type=float, default=MINUTES, help="of the quiet time")
    parser.add_argument(
        "--work",
        nargs="+",
        choices=(*CHORES, "set-up", "none"),
        default=list(CHORES),
        help="the chores; all but none include the set-up",
    )
    parser.add_argument("--kind", nargs="+", choices=SERVICES, default=list(SERVICES))
    parser.add_argument("--output", type=Path, default=BUILD / "truth")
    options = parser.parse_args()
    services = [service for kind, service in SERVICES.items() if kind in options.kind]
    is_only_quiet = options.work == ["none"]
    name = "quiet" if is_only_quiet else "work"

    clean_up_on_sigterm()
    directory = options.output / f"false-alarms-{name}"
    shutil.rmtree(directory, ignore_errors=True)
    say(f"the logs are in {directory}")
    with formed(lab_name(name), directory, instances=2 + ("node" in options.work)) as site:
        watch = Watch(site)
        if is_only_quiet:
            _only_set_up(site, services)
        else:
            _work(site, watch, services, options.work)
        say(f"the quiet time of {options.minutes:g} minutes")
        watch.rest("in the quiet time", 60 * options.minutes)
    for (step, alarm), count in watch.alarms.items():
        print(f"{count:5} times {step}: {alarm}")
    print(f"{len(watch.alarms)} kinds of false alarm in {watch.answers} answers")
    return int(bool(watch.alarms))


if __name__ == "__main__":
    sys.exit(main())
