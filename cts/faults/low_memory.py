# SPDX-License-Identifier: GPL-2.0-or-later
"""Row L4 of the fault matrix: runs each action under many memory limits.

The limits range from one at which no program starts to one that is sufficient. Each run must return
a correct result or fail with a reason: a healthy service is never "not running", a missing one is
never "running", nothing crashes or is left behind, and the owner at AWS matches the result.
"""

from collections.abc import Iterator
from dataclasses import replace

from harness.agent_runner import REASON, TIMEOUT_MS, Outcome, contains_secret
from harness.ocf import DEGRADED, FAILED, OK, SHORT_MS

from faults.agents import ACTIONS, ACTIVE, DEEP, REPAIR, REPAIRS, START, STOP, VALIDATE, Agent
from faults.cells import NATIVE, PLAIN, AgentTester, files_of
from faults.checks import Cell, unreadable
from faults.rows import Row

# KiB of data. Programs with these libraries start from about 1700 on. From 3000 on the memory is
# sufficient, except for requests to several regions at once.
LIMITS_KIB = (*range(1600, 2800, 75), 3000, 4500, 8000, 32768)
# Exit code of the dynamic linker when the program cannot be loaded.
NOT_BEGUN = 127
OUT_OF_MEMORY = f"{REASON}unknown if clients served: out of memory; check this node with free -m\n"


def _allowed(action: str) -> set[int]:
    codes = {ACTIONS[action].healthy, FAILED, NOT_BEGUN}
    return codes if action in (START, STOP, VALIDATE) else codes | {DEGRADED}


def _before_memory_ran_out(outcome: Outcome) -> Outcome:
    """Memory can run out after an action has printed its exit reason. The action then ends with a
    second reason, which is the one that Pacemaker keeps.
    """
    before = replace(outcome, stderr=outcome.stderr.removesuffix(OUT_OF_MEMORY))
    return before if before.reasons else outcome


def _possible_owners(agent: Agent, action: str, outcome: Outcome) -> list[set[str | None]]:
    """Return the possible owners after an action; a failed action may have done a part of its
    work.
    """
    here: set[str | None] = {ACTIVE}
    there: set[str | None] = {agent.other}
    done = outcome.code == OK and not outcome.stderr
    if action == START and not agent.at_aws:
        return [there] if done else [set(), there]
    if action == START:
        # While only some regions have been changed, a route may lead to no node.
        nowhere: set[str | None] = {None} if agent.remote_calls else set()
        partly = [here, there, here | there]
        return [there] if done else [*partly, *(owners | nowhere for owners in partly)]
    if action == STOP and not agent.stays_at_aws:
        return [set()] if done else [here, set()]
    if action in REPAIRS and agent.drift is not None:
        return [here] if done else [here, set(agent.drift.owners)]
    return [here]


class LimitedMemory:
    """Runs one action of an agent under several limits."""

    def __init__(self, tester: AgentTester, action: str):
        self.tester, self.action = tester, action
        self.lab, self.agent, self.runner = tester.lab, tester.agent, tester.runner
        self.where = self.agent.node(action)
        self.codes: set[int] = set()

    def run(self) -> Iterator[str]:
        """Run the action under each limit and yield the problems."""
        for kib in LIMITS_KIB:
            self._undo()
            files = files_of(self.lab, self.where)
            outcome = self._run(kib)
            self.codes.add(outcome.code)
            for wrong in (*self._wrong(outcome), *self._left(files)):
                yield f"{kib} KiB: {wrong}"
        if ACTIONS[self.action].healthy not in self.codes and self.action != DEEP:
            yield f"no run succeeded; exit codes: {sorted(self.codes)}"

    def _undo(self) -> None:
        """Undo the effects of the action."""
        self.tester.undo_drift()
        if self.action == STOP:
            assert self.runner.start(ACTIVE).code == OK
        elif self.action == START:
            assert self.runner.stop(self.agent.other).code == OK
            if self.agent.at_aws:
                self.agent.place(self.lab, ACTIVE)
        elif self.action in REPAIRS:
            self.tester.drift()

    def _run(self, kib: int) -> Outcome:
        wrapper = ("prlimit", f"--data={kib << 10}")
        # Without memory for the resolver's thread an action retries until its timeout.
        timeout_ms = TIMEOUT_MS if kib == LIMITS_KIB[-1] else SHORT_MS
        running = self.tester.begin(self.action, timeout_ms, wrapper=wrapper, api_timeout="10s")
        return self.runner.end(running, check=False)

    def _wrong(self, outcome: Outcome) -> Iterator[str]:
        yield from outcome.violations
        if outcome.code not in _allowed(self.action):
            yield f"exit code {outcome.code}: {outcome.stderr}"
        if outcome.code != NOT_BEGUN:
            yield from unreadable(_before_memory_ran_out(outcome))
        owners = self.agent.owners(self.lab)
        allowed = _possible_owners(self.agent, self.action, outcome)
        if owners not in allowed:
            yield f"the resource is on {sorted(map(str, owners))}, not on one of {allowed}: {outcome}"
        self.runner.learn_secrets(self.where)
        if contains_secret(outcome.stdout + outcome.stderr, self.runner.secrets):
            yield "a secret is in its output"

    def _left(self, files: set[str]) -> Iterator[str]:
        left = sorted(files_of(self.lab, self.where) - files)
        if left:
            yield f"files left: {', '.join(left)}"


def _why_not(tester: AgentTester, action: str) -> str | None:
    if action == DEEP and tester.agent.depth is None:
        return "its monitor of depth 0 already calls AWS"
    if action == REPAIR and tester.agent.drift is None:
        return "the agent has no part that can drift"
    if NATIVE is not PLAIN or tester.conditions is not PLAIN:
        return "the checker needs more memory than the agent"
    return None


def run(tester: AgentTester, row: Row) -> Iterator[Cell]:
    """Run all actions of an agent under the limits."""
    for action in ACTIONS:
        why = _why_not(tester, action)
        wrong = () if why else tuple(LimitedMemory(tester, action).run())
        yield Cell(tester.agent.name, row.id, action, not_applicable=why, wrong=wrong)


ROWS = [Row("L4", "memory runs out", custom_runner=run)]
