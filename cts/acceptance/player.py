# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays the cases one after the other, and restores the cluster after each."""

from __future__ import annotations

import time
from dataclasses import dataclass
from functools import partial

from acceptance import cases
from acceptance.cases import Case
from acceptance.cluster import Cluster, at_once
from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.observer import observing
from acceptance.remote import node
from acceptance.remote.commands import Failed
from acceptance.results import Result, Run, Verdict
from acceptance.screen import Screen
from acceptance.services import Service
from acceptance.trial import STEADY_S, Broken, Trial

# How often a case is played at most, if connections end meanwhile.
_PLAYS = 3


@dataclass
class Player:
    cluster: Cluster
    asker: Machine
    run: Run
    screen: Screen
    # Between two requests of the client; None for its default.
    interval_s: float | None = None
    # The test repairs a cluster only after it has begun to break it.
    has_begun: bool = False

    def _boots(self) -> dict[str, str]:
        nodes = self.cluster.nodes
        return dict(zip(nodes, at_once(lambda one: one.machine.call(node.boot), nodes.values())))

    def _restore(self) -> None:
        def progress(problem: str) -> None:
            self.screen.progress(tr("restoring: {problem}", problem=problem))

        self.screen.next_phase()
        if problems := self.cluster.restore(progress):
            raise Failed(
                tr(
                    "the cluster could not be restored; see crm_mon -1A: {problems}",
                    problems="; ".join(problems),
                )
            )

    def _play(self, case: Case, trial: Trial) -> None:
        try:
            trial.begin()
            case.play(trial)
        except (Broken, Failed) as error:
            trial.result.fail(str(error))
            # The cluster's own messages say what to do.
            for view in trial.record.views_of(trial.standby.name)[-1:]:
                problems = view.status.problems() if view.status.nodes else []
                trial.result.notes += [one for one in problems if one not in trial.result.notes]
        trial.time_outage()

    def _check_fencing(self, trial: Trial, alive: set[str]) -> None:
        """Raise Failed if fencing does not work: another case could damage the data."""
        not_reset = sorted(trial.lost.intersection(alive))
        for name in not_reset:
            trial.result.fail(tr("{node} counted as fenced, but was not reset", node=name))
        if not_reset or trial.record.owners_at_once():
            raise Failed(tr("fencing does not work, so no further case is played"))

    def _check_return(self, trial: Trial, since: float) -> None:
        """Judge what clients have seen while the cluster was restored."""
        try:
            answered = partial(trial.record.is_answered, since, STEADY_S)
            trial.wait(answered, tr("the service to answer again"))
        except (Broken, Failed) as error:
            trial.result.fail(str(error))
        if trial.result.verdict == Verdict.FAILED or (trial.noticed and not trial.served):
            # The outage has ended only with the recovery.
            trial.time_outage()
        elif silence := trial.record.longest_silence(since, time.monotonic()):
            trial.result.note(
                tr(
                    "while the cluster was restored, clients had no answer for {seconds:.1f} s",
                    seconds=silence[1] - silence[0],
                ),
                Verdict.WARNING,
            )

    def play(self, case: Case, service: Service, result: Result) -> None:
        """Fill in the result of a case. Raises Failed if the test cannot go on.

        A tunnel to a machine may end at any time, that of EC2 Instance Connect after an hour. The
        client then stops asking, or the node undoes the fault, so that play says nothing.
        """
        measured = len(self.run.measurements)
        for number in range(1, _PLAYS + 1):
            hosts = ", ".join(self._play_once(case, service, result))
            if not hosts:
                return
            ended = tr("the connection to {host} has ended", host=hosts)
            if number == _PLAYS:
                result.fail(ended)
                return
            again = tr("played again: {reason}", reason=ended)
            self.screen.say(f"    {again}")
            result.verdict, result.notes, result.outage = Verdict.PASSED, [again], None
            del self.run.measurements[measured:]

    def _play_once(self, case: Case, service: Service, result: Result) -> list[str]:
        """Returns the hosts whose connection has ended although they kept running."""
        if problems := "; ".join(self.cluster.problems()):
            if not self.has_begun:
                raise Failed(tr("the cluster is not healthy: {problems}", problems=problems))
            # A monitor that began during the last case may fail after its end.
            result.note(
                tr("restored before the case: {problems}", problems=problems), Verdict.WARNING
            )
            self._restore()
        status, boots = self.cluster.status(), self._boots()
        active = self.cluster.nodes[str(service.active(status))]
        standbys = service.standbys(self.cluster, status, active)
        if not standbys:
            result.fail(tr("no other node may run {name}", name=service.name))
            return []
        self.has_begun = True
        self.cluster.arm()
        with observing(self.cluster, self.asker, service, boots, self.interval_s) as record:
            machines = [self.asker, *(one.machine for one in self.cluster.nodes.values())]
            connections = {machine: machine.connections for machine in machines}
            trial = Trial(
                self.cluster,
                service,
                record,
                result,
                status,
                active,
                standbys[0],
                lambda what: self.screen.progress(tr("waiting for {what}", what=what)),
                lambda what, value: self.run.measurements.append((what, value)),
                self.asker,
            )
            self._play(case, trial)
            record.enough_views.set()
            ended = time.monotonic()
            self._restore()
            alive = {name for name, boot in self._boots().items() if boot == boots[name]}
            self._check_fencing(trial, alive)
            self._check_return(trial, ended)
        running = [self.asker, *(self.cluster.nodes[name].machine for name in sorted(alive))]
        return [one.host for one in running if one.connections != connections[one]]

    def play_all(self, plan: list[tuple[Service, Case]]) -> None:
        for number, (service, case) in enumerate(plan, 1):
            self._report(case, service, f"[{number}/{len(plan)}]")
        # With more than two nodes, the test cannot choose where a service goes.
        service = next(service for service, case in plan if not case.obstacle)
        has_moved = service.active(self.cluster.status()) != service.active(self.cluster.first)
        if has_moved and len(self.cluster.nodes) == 2:
            title = tr("Planned move to the first node")
            self._report(cases.planned_move("return", title), service, "[+]")

    def _report(self, case: Case, service: Service, number: str) -> None:
        result = Result(case.name, f"{service.name}: {case.title}", case.promise)
        self.run.cases.append(result)
        self.screen.say(f"{number} {result.title}")
        try:
            if case.obstacle:
                result.skip(case.obstacle)
            else:
                self.play(case, service, result)
        except Failed as error:
            result.fail(str(error))
            raise
        except KeyboardInterrupt:
            if result.verdict != Verdict.FAILED:
                # A warning would count as a case that has succeeded.
                result.verdict = Verdict.SKIPPED
                result.note(tr("interrupted"))
            if self.has_begun:
                self.screen.say(
                    tr("Restoring the cluster. After another Ctrl-C the nodes do it alone.")
                )
                self._restore()
            raise
        finally:
            self.screen.result(result)
