# SPDX-License-Identifier: GPL-2.0-or-later
"""A sample of the fault matrix; `make faults` runs all of it."""

import dataclasses
from collections.abc import Callable, Iterator

import pytest
from faults import concurrency, low_memory
from faults.agents import AGENTS, MONITOR
from faults.cells import PLAIN, AgentTester
from faults.requirements import required
from faults.rows import NOTHING, ROWS, Row
from faults.run import NODES as MATRIX_NODES
from faults.run import affects, sample
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, OK
from lab.handle import Lab

pytestmark = pytest.mark.long

LAB_NAME, NODES = lab_name("faults"), MATRIX_NODES


@pytest.fixture(scope="module", params=AGENTS, ids=lambda agent: agent.name)
def tester(labs: Callable[[str], Lab], request: pytest.FixtureRequest) -> Iterator[AgentTester]:
    """One agent with a resource to move."""
    tester = AgentTester(labs(request.param.scenario), request.param)
    tester.runner.clean()
    yield tester
    tester.finish()


@pytest.mark.parametrize(
    ("tester", "row"),
    [pytest.param(agent, row, id=f"{agent.name}-{row.id}") for agent, row in sample()],
    indirect=["tester"],
)
def test_row_of_the_matrix(tester: AgentTester, row: Row) -> None:
    wrong = [cell for cell in tester.run(row) if cell.wrong]
    assert not wrong, "\n".join(f"{cell}\n{cell.seen.evidence}" for cell in wrong)


CUSTOM_ROWS = [
    ("route-table-vip", concurrency.ONCE),
    ("route53-record", concurrency.FEW),
    ("elastic-ip", low_memory.FEW),
]


@pytest.mark.parametrize(
    ("tester", "row"),
    [
        pytest.param(agent, row, id=f"{name}-{row.id}")
        for name, row in CUSTOM_ROWS
        for agent in AGENTS
        if agent.name == name
    ],
    indirect=["tester"],
)
def test_row_with_custom_runner(tester: AgentTester, row: Row) -> None:
    cells = list(tester.run(row))
    assert [str(cell) for cell in cells if cell.wrong] == []
    assert any(cell.not_applicable is None for cell in cells)


@pytest.mark.parametrize(("policy", "code"), [("degraded", DEGRADED), ("ok", OK), ("fail", FAILED)])
def test_on_unknown_decides_the_recurring_monitor(
    tester: AgentTester, policy: str, code: int
) -> None:
    tester.prepare()
    done = tester.on_unknown(policy)
    assert done.code == code
    assert "IAM denies" in done.reason


def test_sample_covers_every_row_and_every_agent() -> None:
    chosen = sample()
    assert sorted(row.id for _, row in chosen) == sorted(row.id for row in ROWS)
    assert all(affects(agent, row) for agent, row in chosen)
    # Rows that affect all agents are distributed evenly, the others go to the agents they affect.
    counts = [sum(agent is one for agent, _ in chosen) for one in AGENTS]
    assert min(counts) >= len(ROWS) // (2 * len(AGENTS))


# Commands that a wrapper of the agent runs, and the problem that the checks must then report.
MISBEHAVIOUR = {
    "sleep 60 &": "processes were left behind",
    "sleep 60": "killed at its timeout",
    "touch /run/left": "files left: /run/left",
    "touch /run/resource-agents/ocf-aws/.new-left": "files left: /run/resource-agents",
    "cat /run/resource-agents/ocf-aws/* >&2": "a secret is in its output",
    "cat /run/resource-agents/ocf-aws/* >>/tmp/agent.log": "a secret is in its output",
    "echo leak >/tmp/report.1": "leak",
    "head -c 64M /dev/zero | tail -c 64M >/dev/null": "bytes needed",
}


@pytest.mark.parametrize(("does", "said"), MISBEHAVIOUR.items())
def test_misbehaving_agent_makes_a_cell_wrong(
    labs: Callable[[str], Lab], does: str, said: str
) -> None:
    agent = next(agent for agent in AGENTS if agent.name == "route-table-vip")
    wrapper = ("sh", "-c", f'{does}\nexec "$@"', "sh")
    tester = AgentTester(labs(agent.scenario), agent, dataclasses.replace(PLAIN, wrapper=wrapper))
    tester.runner.clean()
    tester.prepare()
    row = dataclasses.replace(NOTHING, timeout_ms=2500) if "timeout" in said else NOTHING
    (cell,) = tester.step(row, {MONITOR: required(agent, row, MONITOR)})
    assert said in "\n".join(cell.wrong)
