# SPDX-License-Identifier: GPL-2.0-or-later
"""Rows with concurrent agents: M1 runs several on one resource, M2 runs fifty resources on a
node.
"""

import hashlib
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness.agent_runner import ASIDE, INTERVAL_MS, Outcome, Runner
from harness.ocf import DEGRADED, NOT_RUNNING, OK
from lab.aws import quotas

from faults.agents import ACTIVE, MONITOR
from faults.cells import AgentTester, files_of
from faults.checks import Cell
from faults.crash import PATIENCE
from faults.rows import CREDENTIALS, Row

TIMES = 3
MANY = 50
# The start timeout in the agents' metadata.
START_MS = 180000
FIRST_PORT = 4000
# The allowed factor over the calls of a single agent. REREAD applies within the quotas: some agents
# read again after another's change. REFUSED applies beyond them: refused calls are repeated after
# 0.25 s on average, then after twice the pause each time, for about ten seconds. The measured
# factor is up to 1.9.
REREAD, REFUSED = 1.25, 3
RECURRING = {"interval_ms": INTERVAL_MS}
# See common/base/state.c.
_HEADER = re.compile(rb"ocf-aws cache 1 ([0-9a-f]{16}) ([0-9a-f]{64})\n")


def damaged_files(directory: Path) -> Iterator[str]:
    """Yield problems in a node's cache: incomplete files and temporary files."""
    for path in sorted(directory.iterdir()):
        data = path.read_bytes() if path.is_file() else b""
        header = _HEADER.match(data)
        if path.match(ASIDE):
            yield f"{path.name} was left behind"
        elif header is None:
            # Markers, locks and sockets are empty, and the file of Route 53's rate limit has a
            # number.
            if data and not path.name.startswith("pace-"):
                yield f"{path.name} is not a cache entry: {data[:80]!r}"
        else:
            rest = data[header.end() :]
            found = (len(rest), hashlib.sha256(rest).hexdigest().encode())
            if found != (int(header[1], 16), header[2]):
                yield f"{path.name} is incomplete"


class ConcurrentAgents:
    """Concurrent agents of one kind."""

    def __init__(self, tester: AgentTester, row: str):
        self.row = row
        self.lab, self.agent = tester.lab, tester.agent
        parameters = self.agent.parameters(self.lab) | {"api_timeout": PATIENCE}
        self.runner = Runner(self.lab, self.agent.name, **parameters)

    def run_few(self) -> Iterator[Cell]:
        """M1: several agents at one resource, on one node and on two."""
        for turn in range(1, TIMES + 1):
            yield self._cell(f"start and two monitors {turn}", self._on_one_node())
        for turn in range(1, TIMES + 1):
            if self.agent.at_aws:
                yield self._cell(f"starts on two nodes {turn}", self._on_two_nodes())
        if not (self.agent.at_aws):
            why = "each node has a listener of its own"
            yield Cell(self.agent.name, self.row, "starts on two nodes", not_applicable=why)

    def run_many(self) -> Iterator[Cell]:
        """M2: the resources of a big cluster, all at the same time and under quotas."""
        self.lab.control.settings(quotas=True)
        try:
            for name, cold, action, options in (
                ("start, cold", True, "start", {}),
                ("monitor", False, "monitor", RECURRING),
                ("monitor, cold", True, "monitor", RECURRING),
                ("stop, cold", True, "stop", {}),
            ):
                if cold:
                    self.runner.empty_cache(ACTIVE)
                if action == "start" and self.agent.at_aws:
                    self.agent.place(self.lab, self.agent.other)
                yield self._cell(name, self._at_once(MANY, action, cold, options))
        finally:
            self.lab.control.settings(quotas=False)

    def _cell(self, name: str, wrong: Iterator[str]) -> Cell:
        nodes = (ACTIVE, self.agent.other)
        files = {where: files_of(self.lab, where) for where in nodes}
        found = list(wrong)
        for where in nodes:
            found += damaged_files(self.runner.state_dir(where))
            left = files_of(self.lab, where) - files[where]
            found += (f"{path} was left on {where}" for path in sorted(left))
        if self.runner.outputs_with_secrets():
            found.append("a secret is in an output or log")
        return Cell(self.agent.name, self.row, name, wrong=tuple(found))

    # --- M1 ---

    def _stop_all(self) -> None:
        for where in (ACTIVE, self.agent.other):
            outcome = self.runner.stop(where)
            assert outcome.code == OK, outcome
            self.runner.empty_cache(where)

    def _on_one_node(self) -> Iterator[str]:
        self._stop_all()
        actions: dict[str, dict[str, Any]] = {"start": {}, "monitor": RECURRING}
        begun = [
            self.runner.begin(ACTIVE, action, **actions[action])
            for action in ("monitor", "start", "monitor")
        ]
        first, start, second = map(self.runner.end, begun)
        yield from self._expect_code(start, OK)
        for monitor in (first, second):
            yield from self._expect_code(monitor, OK, NOT_RUNNING, DEGRADED)
        yield from self._check_only_owner(ACTIVE)

    def _on_two_nodes(self) -> Iterator[str]:
        self._stop_all()
        begun = [
            self.runner.begin(where, "start", timeout_ms=START_MS)
            for where in (ACTIVE, self.agent.other)
        ]
        starts = dict(zip((ACTIVE, self.agent.other), map(self.runner.end, begun), strict=True))
        if self.agent.remote_calls and any(
            self.runner.monitor(where).code == DEGRADED for where in starts
        ):
            yield from self._shared()
            return
        owners = self.agent.owners(self.lab)
        if len(owners) != 1 or not owners <= set(starts):
            yield f"the resource is on {sorted(map(str, owners))}: {starts}"
            return
        (owner,) = starts.keys() & owners
        yield from self._expect_code(starts.pop(owner), OK)
        yield from self._check_only_owner(owner)

    def _shared(self) -> Iterator[str]:
        """Check two starts over several regions: each node may have some of the routes, also of the
        Transit Gateways alone. Monitors report that, until one node is stopped and the other
        started. Pacemaker itself never starts a resource on two nodes.
        """
        for where in (ACTIVE, self.agent.other):
            yield from self._expect_code(self.runner.monitor(where), DEGRADED, NOT_RUNNING)
        yield from self._expect_code(self.runner.stop(self.agent.other), OK)
        yield from self._expect_code(self.runner.start(ACTIVE), OK)
        yield from self._check_only_owner(ACTIVE)

    def _check_only_owner(self, owner: str) -> Iterator[str]:
        """Check that only one node has the resource, and that the monitors of both agree."""
        owners = self.agent.owners(self.lab)
        if owners != {owner}:
            yield f"the resource is on {sorted(map(str, owners))}, not on {owner}"
        loser = self.agent.other if owner == ACTIVE else ACTIVE
        yield from self._expect_code(self.runner.monitor(owner), OK)
        yield from self._expect_code(self.runner.monitor(loser), NOT_RUNNING)

    def _expect_code(self, outcome: Outcome, *codes: int) -> Iterator[str]:
        if outcome.code not in codes:
            yield f"not exit code {' or '.join(map(str, codes))}, but {outcome}"

    # --- M2 ---

    def _at_once(
        self, count: int, action: str, cold: bool, options: dict[str, Any]
    ) -> Iterator[str]:
        """Run an action for many resources. Each must succeed; together they must stay within the
        quotas and not fetch credentials again.
        """
        self.lab.clear_requests()
        begun = [
            self.runner.begin(
                ACTIVE,
                action,
                timeout_ms=START_MS,
                **self._named(number),
                **options,
            )
            for number in range(count)
        ]
        for outcome in map(self.runner.end, begun):
            # Writes that a remote region does not finish in time are left to later monitors.
            late = self.agent.remote_calls and outcome.code in (OK, DEGRADED)
            # All resources share one address at AWS, so a stop may find it released by another.
            warned = outcome.stderr and action != "stop"
            if not late and (outcome.code != OK or warned):
                yield f"{outcome}"
        yield from self._budget(count, cold, self._calls_of_one(action, cold))

    def _calls_of_one(self, action: str, cold: bool) -> tuple[str, ...]:
        """Return the calls of a single resource. At least one call is allowed, because an agent
        asks AWS when the metadata service is too busy.
        """
        calls = self.agent.calls.get(MONITOR if action == "monitor" else action, ())
        if cold and calls:
            # Every agent may find the cache empty before the first one has filled it.
            calls += tuple((Counter(self.agent.cold_calls) - Counter(calls)).elements())
        return calls or ("Describe",)

    def _budget(self, count: int, cold: bool, calls: tuple[str, ...]) -> Iterator[str]:
        asked = [entry for entry in self.lab.requests() if entry["node"] == ACTIVE]
        renewals = sum(CREDENTIALS in (entry["action"] or "") for entry in asked)
        if renewals > (count if cold else 0):
            yield f"credentials fetched {renewals} times"
        made = [entry for entry in asked if entry["service"] == self.agent.service]
        most = count * len(calls) * (REFUSED if self._is_short(count, calls) else REREAD)
        if "DescribeRouteTables" in calls:
            # Each monitor may find that the read of the source/destination check is due.
            most += min(count, sum(each["action"] == "DescribeNetworkInterfaces" for each in made))
        if len(made) > most:
            yield f"too many requests: {len(made)} calls of {count} resources, not {most:g}"
        refused = [entry for entry in made if entry["code"] == self.agent.words["throttled"]]
        if refused and self.agent.rate_limited:
            yield f"a quota refused {len(refused)} calls of a rate-limited agent"

    def _is_short(self, count: int, calls: tuple[str, ...]) -> bool:
        """Return whether the calls of all resources exceed the capacity of a quota."""
        service = self.agent.service
        # An Elastic IP is read by its id, which has a smaller quota than reads with a filter.
        groups = Counter(
            quotas.group_of(service, call, {} if call == "DescribeAddresses" else {"Filter.1": ""})
            for call in calls
        )
        room = {group: quotas.LIMITS[service, group].capacity for group in groups}
        short = any(count * times > room[group] for group, times in groups.items())
        return short and not self.agent.rate_limited

    def _named(self, number: int) -> dict[str, Any]:
        """Return parameters that make a resource unique on its node."""
        own = {} if self.agent.at_aws else {"port": str(FIRST_PORT + number)}
        return {"instance": f"r{number}", **own}


ROWS = [
    Row(
        "M1",
        "some agents at one resource",
        custom_runner=lambda tester, row: ConcurrentAgents(tester, row.id).run_few(),
    ),
    Row(
        "M2",
        "fifty resources at once",
        custom_runner=lambda tester, row: ConcurrentAgents(tester, row.id).run_many(),
    ),
]
