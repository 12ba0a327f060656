# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays a story of two regions, follows the advice of `ocf-aws status`, and judges the result."""

import math
import re
import time
from collections.abc import Callable
from dataclasses import dataclass

from harness import remote_database, status, verbs
from harness.audit import Audit
from harness.remote_database import Site, System
from harness.replicated_postgresql import SCRIPT, Commit, sql
from lab.state import LabError, until

from chaos.regions_story import Kind, Step

RECOVERY_S = 600
# Then the operator presses Ctrl-C.
_PATIENCE_S = 150
_ADVISED = ("no-region-active", "unreplicated-data-kept", "action-failed", "start-failed")


def _advice(finding: dict[str, str]) -> str:
    """The remedy of a failed action ends with its command, because the cause must be removed first."""
    return finding["command"] or re.findall("(?:crm_resource|ocf-aws) .*", finding["remedy"])[0]


@dataclass
class _Loss:
    """The commits that a forced takeover has said it gives up."""

    nodes: list[str]
    since: float
    until: float = math.inf

    def has(self, commit: Commit) -> bool:
        return commit.node in self.nodes and self.since < commit.t < self.until


class Player:
    def __init__(self, system: System, note: Callable[[str], None]):
        self._system, self._lab, self._note = system, system.lab, note
        self._sites = sorted((system.tokyo, system.osaka), key=lambda one: not one.active())
        self._wait_served()
        self._began, self._audit = time.monotonic(), Audit(self._lab)
        self._given_up = {one.number for one in self._commits(0)} - self._stored()
        self._snapshots: dict[str, str] = {}
        self._in_maintenance: set[Site] = set()
        self._losses: list[_Loss] = []
        self._is_cut = self._was_forced_blindly = False
        self.failed_steps = self.acknowledged = 0
        self.advice: list[str] = []

    def _active(self) -> str:
        return until(lambda: self._sites[0].active() or self._sites[1].active(), 60, "a primary", 2)

    def _wait_served(self) -> None:
        for site in self._sites:
            site.wait_well()
        for writer in self._system.writers.values():
            writer.wait_served_by(self._active())

    def _stored(self) -> set[int]:
        return set(map(int, sql(self._lab, self._active(), "TABLE written").split()))

    def _commits(self, since: float) -> list[Commit]:
        return [one for each in self._system.writers.values() for one in each.commits(since)]

    def _run(self, site: Site, node: str, command: str) -> tuple[bool, str]:
        began = time.monotonic()
        line = f"timeout --signal=INT {_PATIENCE_S} {verbs.agreed(command)} 2>&1"
        done = self._lab.exec(node, "sh", "-c", line, check=False, timeout_s=2 * _PATIENCE_S)
        self._note(f"{node}# {command}\n{done.stdout}[{done.returncode}]")
        if "to cancel" in done.stdout:
            for loss in (one for one in self._losses if node in one.nodes):
                loss.until = min(loss.until, began)
        if "--force" in command and "all commits of the other region up to" in done.stdout:
            (other,) = set(self._sites) - {site}
            promised = remote_database.complete_until({"cause": done.stdout})
            self._losses.append(_Loss(other.nodes, promised - time.time() + time.monotonic()))
            self._was_forced_blindly |= self._is_cut
        return done.returncode == 0, done.stdout

    def _take(self, step: Step) -> bool:
        """Returns False if the product has refused the step."""
        lab, site = self._lab, self._sites[step.region]
        running = list(filter(lab.is_running, site.nodes)) or site.nodes
        match step.kind:
            case Kind.CUT | Kind.CUT_WITH_API:
                lab.cut_region(site.region, api=step.kind is Kind.CUT_WITH_API)
                self._is_cut = True
            case Kind.MEND:
                lab.heal()
                self._is_cut = False
            case Kind.POWER_LOSS:
                lab.kill(site.active() or running[0])
            case Kind.RESTART:
                site.switch("off", site.nodes)
                site.switch("on", site.nodes)
                site.wait_joined()
                lab.exec(site.nodes[0], "crm_resource", "--wait", "--timeout=60s")
            case Kind.RESTORE:
                # Only a copy is sure to have no commit of its own.
                node = site.nodes[-1]
                lab.exec(node, "test", "-e", "/srv/postgresql-state/copied")
                lab.restore(node, self._snapshots[node])
            case Kind.MAINTENANCE:
                site.set_maintenance(site not in self._in_maintenance, running[0])
                self._in_maintenance ^= {site}
            case Kind.KILLED_BEFORE_GRANT | Kind.KILLED_AFTER_GRANT:
                return site.kill_at_ticket(
                    running[0], "take-over", step.kind is Kind.KILLED_AFTER_GRANT
                )
            case _:
                command = f"ocf-aws {step.kind.value} db"
                return any(self._run(site, node, command)[0] for node in running)
        return True

    def play(self, steps: list[Step]) -> None:
        for step in (one for one in steps if one.kind is Kind.RESTORE):
            node = self._sites[step.region].nodes[-1]
            self._snapshots[node] = self._lab.snapshot(node)
        for step in steps:
            self._note(str(step))
            try:
                self.failed_steps += not self._take(step)
            except LabError as error:  # an earlier step has taken its node away
                self._note(str(error))
                self.failed_steps += 1

    def _attend(self, site: Site) -> bool:
        """Do what status advises in a region. Returns whether there was nothing to do."""
        site.wait_joined()
        shown = status.ask(self._lab, site.nodes[0])
        self._note(f"{site.cluster}: {sorted(shown.problems)}")
        for finding in (one for one in shown.findings if one["id"] in _ADVISED):
            node, command = finding["node"], _advice(finding)
            is_done, said = self._run(site, node, command)
            if "each have commits" in said:
                is_done, said = self._run(site, node, command := f"{command} --force")
            self.advice += [command.removeprefix(f"{SCRIPT} ")] * is_done
        return shown.code == status.OK

    def judge(self) -> list[str]:
        """End all faults, follow the advice, and return the violations."""
        self._lab.repair()
        self._is_cut = False
        try:
            for site in self._in_maintenance:
                site.wait_joined()
                site.set_maintenance(False, site.nodes[0])
            until(lambda: sum(map(self._attend, self._sites)) == 2, RECOVERY_S, "status 0", 5)
            self._wait_served()
        except LabError as error:
            return [f"the advice does not bring the service back: {error}"]
        commits = self._commits(0)
        owed = {c.number for c in commits if not any(one.has(c) for one in self._losses)}
        self.acknowledged = len(self._commits(self._began))
        self._audit.expect_rows(lambda: owed - self._given_up, self._stored)
        twice = remote_database.promoted_twice(self._lab, self._began)
        return self._audit.violations() + twice * (not self._was_forced_blindly)
