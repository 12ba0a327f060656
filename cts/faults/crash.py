# SPDX-License-Identifier: GPL-2.0-or-later
"""Crash safety: kills an agent at each point of an action and checks the recovery.

A cell of the rows K1 (SIGTERM) and K2 (SIGKILL) is one run that ends at one point. Then follows one
of these: the same action again, a stop and a start on the other node, or a start on the other node
alone, as after fencing. In the end exactly one node must have the resource, and the other must
report "not running".

The rows that end in "-all" try every point with every recovery. Most points leave the same behind as
an earlier one, because only a reading call lies between them; these are followed by a stop only.
"""

import re
import signal
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness.agent_runner import (
    ASIDE,
    INTERVAL_MS,
    LOG_FILE,
    REASON_MAX,
    Outcome,
    Runner,
    Running,
)
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from lab.aws.request_log import is_read
from lab.state import until

from faults.agents import ACTIVE, REMOTE
from faults.cells import AgentTester
from faults.checks import Cell
from faults.crash_points import Point, crashing, listing, points, reached
from faults.drift import Drift
from faults.rows import Row

# The nodes' path of strace's output.
TRACE = "/tmp/trace"
# The leak sanitizer does not work in a traced process.
ENVIRONMENT = {"ASAN_OPTIONS": "detect_leaks=0"}

START, STOP, REPAIR, RELOAD = "start", "stop", "repair", "reload"
LEAVE, FINISH = "leave", "finish"
ACTIONS = {
    START: "a start",
    STOP: "a stop",
    REPAIR: "a monitor that repairs",
    RELOAD: "a reload that has something to change",
    LEAVE: "a start while another region is dead",
    FINISH: "the monitor that finishes such a start",
}
# The recovery after the crash.
AGAIN, STOPPED, FENCED = "again", "stopped", "fenced"
RECOVERIES = (AGAIN, STOPPED, FENCED)
KILL = "SIGKILL"
SIGNALS = {"SIGTERM": ("K1", "asked to end"), KILL: ("K2", "killed")}
# Exit code of timeout(1) when a signal has ended the command.
TERMINATED = 128 + signal.SIGTERM
LATE_S = 20
# Runs of an action differ: with one call less it does not reach its last points and is repeated.
TRIES = 5
# The timeout of one attempt; a slow region must not fail these tests.
PATIENCE = "10s"
# The start time of the writer in the name of a temporary file: see common/base/state.c.
AGED = re.compile(r"-[0-9a-f]{16}-")


def _pacemaker_action(action: str) -> tuple[str, dict[str, Any]]:
    """Return Pacemaker's name of an action, and its options."""
    if action in (REPAIR, FINISH):
        repair = {"on_drift": "repair"} if action == REPAIR else {}
        return "monitor", {"interval_ms": INTERVAL_MS, **repair}
    return {STOP: "stop", RELOAD: "reload-agent"}.get(action, "start"), {}


# What differs between two runs that leave the same behind: the checksums of state files, times,
# credentials, and ids that AWS gives when it associates an address.
CHANGING = re.compile(r"ocf-aws cache .*|ASIA\w+|eipassoc-\w+|[\w-]{30,}|\d{7,}")


class Crash:
    """Crashes of one agent on ACTIVE by one signal."""

    def __init__(self, tester: AgentTester, row: str, signal_name: str):
        self.row, self.signal = row, signal_name
        self.lab, self.agent = tester.lab, tester.agent
        parameters = self.agent.parameters(self.lab) | {"api_timeout": PATIENCE}
        self.runner = Runner(self.lab, self.agent.name, **parameters)

    def run(self, action: str, thorough: bool = False) -> Iterator[Cell]:
        """Crash at some points of an action, each followed by one kind of recovery, or at all points,
        each followed by every kind.
        """
        why = self._why_not(action)
        if why is not None:
            yield Cell(self.agent.name, self.row, action, not_applicable=why)
            return
        yield from self._all(action) if thorough else self._some(action)
        if self._drift is not None:
            self._drift.undo(self.lab)
        self.runner.check_secrets()

    def _some(self, action: str) -> Iterator[Cell]:
        # An agent handles SIGTERM only while it waits, so many points are equivalent. A reload
        # consists of the same steps as a repair. Both need fewer points.
        each = (1 if self.signal == KILL else 2) * (3 if action == RELOAD else 1)
        for index, point in enumerate(self.points(action)[::each]):
            yield self.cell(action, point, RECOVERIES[index % len(RECOVERIES)])

    def _all(self, action: str) -> Iterator[Cell]:
        seen = set()
        for point in self.points(action):
            _outcome, wrong = self._crash(action, point)
            left = self._left_behind()
            wrong += self._succeeds(self.runner.stop(ACTIVE))
            wrong += self._check_cleanup()
            yield Cell(self.agent.name, self.row, f"{action} before {point}", wrong=tuple(wrong))
            if left not in seen:
                seen.add(left)
                yield from (self.cell(action, point, recovery) for recovery in RECOVERIES)

    def _why_not(self, action: str) -> str | None:
        if action in (LEAVE, FINISH) and not self.agent.remote_calls:
            return "the agent only works in its own region"
        if action == RELOAD and self._drift is None:
            return "the agent has nothing to change"
        return None

    @property
    def _drift(self) -> Drift | None:
        """The agent's drift, if it needs no additional parameters."""
        drift = self.agent.drift
        return None if drift is None or drift.parameters else drift

    def points(self, action: str) -> list[Point]:
        """Return the points at which an action can be interrupted. These are the second run's: the
        first one also ends what went before, such as a warning.
        """
        for _ in range(2):
            self._arrange(action)
            self._end(self._begin(action, listing(TRACE)))
        found = points(self._trace(), LOG_FILE)
        assert found, f"{self.agent.name}: {action} does nothing"
        return found

    def cell(self, action: str, point: Point, recovery: str) -> Cell:
        """Crash at one point and check the recovery."""
        name = f"{action} before {point}, {recovery}"
        outcome, wrong = self._crash(action, point)
        wrong += self._check_next_action(action) if recovery != FENCED else ()
        wrong += {AGAIN: self._again, STOPPED: self._stopped, FENCED: self._fenced}[recovery](
            action
        )
        wrong += self._check_cleanup()
        if wrong:
            wrong.insert(0, f"{point} is {point.shown}, {outcome}")
        return Cell(self.agent.name, self.row, name, wrong=tuple(wrong))

    def _crash(self, action: str, point: Point) -> tuple[Outcome, list[str]]:
        for left in reversed(range(TRIES)):
            self._arrange(action)
            outcome = self._begin(action, crashing(TRACE, point, self.signal)).wait()
            self.lab.clear_faults()
            if not left or reached(self._trace(), point):
                break
            # A run with fewer connections has fewer threads and sends, so its numbers are lower.
            same = [each for each in points(self._trace(), LOG_FILE) if each.call == point.call]
            point = same[-1] if same else point
        return outcome, list(self._check_interrupted(point, outcome))

    def _left_behind(self) -> str:
        """Return all that a recovery can find: AWS's state, and the node's addresses, processes and
        files, without unfinished ones, which nobody reads.
        """
        files = {
            path.name: CHANGING.sub("", content.decode())
            for path, content in self.runner.state_files(ACTIVE).items()
            if not path.match(ASIDE)
        }
        aws = CHANGING.sub("", repr(self.lab.state()))
        addresses = self.lab.exec(ACTIVE, "ip", "-brief", "address").stdout
        return repr((aws, addresses, len(self.runner.processes(ACTIVE)), files))

    # --- before the crash ---

    def _arrange(self, action: str) -> None:
        """Prepare ACTIVE for an action, with empty caches."""
        other = self.agent.other
        self._expect(OK, self.runner.stop(other))
        if action in (START, LEAVE, FINISH):
            self._expect(OK, self.runner.stop(ACTIVE))
            if self.agent.at_aws:
                self.agent.place(self.lab, other)
        else:
            self._expect(OK, self.runner.start(ACTIVE))
        if action in (REPAIR, RELOAD) and self._drift is not None:
            self._drift.cause(self.lab, other)
        self.runner.empty_cache(ACTIVE)
        if action in (LEAVE, FINISH):
            self.lab.fault(self.agent.service, "refuse", region=REMOTE)
        if action == FINISH:
            self._expect(OK, self.runner.start(ACTIVE))
            self.lab.clear_faults()

    def _begin(self, action: str, wrapper: tuple[str, ...]) -> Running:
        verb, options = _pacemaker_action(action)
        return self.runner.begin(ACTIVE, verb, wrapper=wrapper, environment=ENVIRONMENT, **options)

    def _end(self, running: Running) -> None:
        self._expect(OK, self.runner.end(running))

    def _expect(self, code: int, outcome: Outcome) -> None:
        assert outcome.code == code, outcome

    def _trace(self) -> list[str]:
        path = self.lab.files.node(ACTIVE) / TRACE.lstrip("/")
        return path.read_text(errors="replace").splitlines()

    # --- after the crash: checks that yield problems ---

    def _check_interrupted(self, point: Point, outcome: Outcome) -> Iterator[str]:
        """Check that the action ended by the signal and left no process behind."""
        if not reached(self._trace(), point):
            yield f"the action did not reach the point: {self._trace()[-3:]}"
        violations = [text for text in outcome.violations if not text.startswith("killed")]
        yield from violations
        if self.signal == KILL and len(violations) == len(outcome.violations):
            yield "the signal did not end the action"
        if self.signal != KILL and outcome.code not in (OK, TERMINATED, -signal.SIGTERM):
            yield from self._check_exit_reason(outcome)

    def _check_exit_reason(self, outcome: Outcome) -> Iterator[str]:
        for reason in outcome.reasons:
            if len(reason.encode()) > REASON_MAX or not reason.isprintable():
                yield f"exit reason that cannot be shown: {reason!r}"
        if len(outcome.reasons) != 1:
            yield f"{len(outcome.reasons)} exit reasons: {outcome.stderr}"

    def _check_next_action(self, action: str) -> Iterator[str]:
        """Check that the next probe or monitor returns a valid code."""
        starts = action in (START, LEAVE)
        outcome = self.runner.probe(ACTIVE) if starts else self.runner.monitor(ACTIVE)
        legal = {OK, NOT_RUNNING} | (set() if starts else {DEGRADED})
        if not self.agent.at_aws:
            # A listener that does not work properly is reported as failed.
            legal.add(FAILED)
        if outcome.code not in legal:
            yield f"next action: {outcome}"
        elif outcome.code != OK:
            yield from self._check_exit_reason(outcome)

    def _again(self, action: str) -> Iterator[str]:
        """Repeat the interrupted action, which must succeed."""
        if action == STOP:
            yield from self._stop_crashed()
            if not self.agent.stays_at_aws:
                yield from self._owned_by(None)
            return
        verb, options = _pacemaker_action(action)
        yield from self._succeeds(self.runner(ACTIVE, verb, **options))
        yield from self._check_only_owner(ACTIVE)

    def _stopped(self, _action: str) -> Iterator[str]:
        """Recover like Pacemaker: stop where it failed, then start on the other node."""
        yield from self._stop_crashed()
        yield from self._succeeds(self.runner.start(self.agent.other))
        yield from self._check_only_owner(self.agent.other)

    def _fenced(self, _action: str) -> Iterator[str]:
        """Start on the other node, as after fencing. A later stop on the old node must not take
        anything away from it.
        """
        yield from self._succeeds(self.runner.start(self.agent.other))
        if self.agent.at_aws:
            yield from self._owned_by(self.agent.other)
        yield from self._stop_crashed()
        yield from self._check_only_owner(self.agent.other)

    def _stop_crashed(self) -> Iterator[str]:
        yield from self._succeeds(self.runner.stop(ACTIVE))
        if self.runner.processes(ACTIVE):
            yield "a process is left after a stop"
        code = self.runner.probe(ACTIVE).code
        if code != NOT_RUNNING:
            yield f"a probe after the stop returned {code}"

    def _succeeds(self, outcome: Outcome) -> Iterator[str]:
        if outcome.code != OK or outcome.stderr:
            yield f"next action: {outcome}"

    def _check_only_owner(self, where: str) -> Iterator[str]:
        """Check that only one node has the resource, and that monitor and probe agree."""
        yield from self._owned_by(where)
        other = self.agent.other if where == ACTIVE else ACTIVE
        for outcome, code in (
            (self.runner.monitor(where), OK),
            (self.runner.probe(other), NOT_RUNNING),
        ):
            if outcome.code != code:
                yield f"{where} has the resource; not exit code {code}, but {outcome}"

    def _owned_by(self, where: str | None) -> Iterator[str]:
        owners = self.agent.owners(self.lab)
        if owners != {where} - {None}:
            yield f"the resource is on {sorted(map(str, owners))}, not on {where}"

    def _asides(self) -> list[Path]:
        return sorted(self.runner.state_dir(ACTIVE).glob(ASIDE))

    def _check_cleanup(self) -> Iterator[str]:
        """Check that temporary files are removed when the next file is written a minute later."""
        if not self._asides():
            return
        for path in self._asides():
            path.rename(path.with_name(AGED.sub("-0000000000000000-", path.name)))
        self.runner.learn_secrets(ACTIVE)
        for path in self.runner.state_dir(ACTIVE).iterdir():
            if path.is_file() and path.stat().st_size > 0 and not path.match(ASIDE):
                path.unlink()
        self.runner.start(ACTIVE)
        yield from (f"{path.name} is never removed" for path in self._asides())


class DelayedWrites(Crash):
    """Kills a start whose writes AWS has received but not executed yet. AWS executes them later."""

    def run_delayed(self) -> Iterator[Cell]:
        """Run this for agents that write to AWS."""
        if self.agent.writes(START) == 0:
            why = "the agent writes nothing at AWS"
            yield Cell(self.agent.name, self.row, START, not_applicable=why)
        else:
            yield Cell(self.agent.name, self.row, START, wrong=tuple(self._run()))

    def _run(self) -> Iterator[str]:
        self._arrange(START)
        sent = self._kill_while_writing()
        yield from self._succeeds(self.runner.start(self.agent.other))
        yield from self._owned_by(self.agent.other)
        self.lab.clear_requests()
        self.lab.clear_faults()
        until(lambda: len(self._carried_out()) == sent, LATE_S, "the writes to be carried out")
        codes = {entry["code"] for entry in self._carried_out()}
        if self.agent.owners(self.lab) == {self.agent.other}:
            # AWS refuses a batch of changes if the record has changed since.
            if codes != {"InvalidChangeBatch"}:
                yield f"the delayed writes changed nothing, with the error codes {codes}"
        else:
            yield from self._check_loss_reported(self.runner.monitor(self.agent.other))
            yield from self._succeeds(self.runner.stop(self.agent.other))
            yield from self._succeeds(self.runner.start(self.agent.other))
        yield from self._stop_crashed()
        yield from self._check_only_owner(self.agent.other)

    def _kill_while_writing(self) -> int:
        """Kill a start that waits for the answers to its writes; returns their number."""
        kinds = {call for call in self.agent.calls[START] if not is_read(call)}
        for call in kinds:
            self.lab.fault(self.agent.service, "held", action=call, node=ACTIVE)
        running = self.runner.begin(ACTIVE, START)
        held = until(self._held_writes, LATE_S, "the start to write")
        running.kill()
        return held

    def _held_writes(self) -> int:
        """Return the number of writes that AWS holds; 0 until all calls of the first round have
        arrived.
        """
        held = sum(rule["hits"] for rule in self.lab.control.faults())
        return held if held >= self._first_writes() else 0

    def _first_writes(self) -> int:
        """Return the number of writes in the first round. With several regions it has only those to
        the own region.
        """
        return self.agent.writes(START) if not self.agent.remote_calls else 4

    def _carried_out(self) -> list[dict[str, Any]]:
        return [entry for entry in self.lab.requests() if entry["fault"] == "held"]

    def _check_loss_reported(self, outcome: Outcome) -> Iterator[str]:
        if outcome.code not in (NOT_RUNNING, DEGRADED):
            yield f"another node has the resource; not exit code {NOT_RUNNING} or {DEGRADED}, but {outcome}"
        else:
            yield from self._check_exit_reason(outcome)


def _row(name: str, action: str, thorough: bool) -> Row:
    number, what = SIGNALS[name]
    return Row(
        f"{number}-{action}" + ("-all" if thorough else ""),
        f"{what} at the points of {ACTIONS[action]}"
        + (", and all that may follow" if thorough else ""),
        custom_runner=lambda tester, row: Crash(tester, row.id, name).run(action, thorough),
    )


LATE = Row(
    "K2-late",
    "killed, and AWS carries out its writes when another has taken over",
    custom_runner=lambda tester, row: DelayedWrites(tester, row.id, KILL).run_delayed(),
)
ROWS = [*(_row(name, action, False) for name in SIGNALS for action in ACTIONS), LATE]
# A reload consists of the same steps as a repair.
THOROUGH = [_row(name, action, True) for name in SIGNALS for action in ACTIONS if action != RELOAD]
