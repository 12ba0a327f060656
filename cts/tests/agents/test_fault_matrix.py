# SPDX-License-Identifier: GPL-2.0-or-later
"""The tester of `make faults` notices misbehaviour, and on_unknown decides the monitors."""

import dataclasses
from collections.abc import Callable, Iterator

import pytest
from faults.agents import AGENTS, MONITOR
from faults.cells import PLAIN, AgentTester
from faults.requirements import required
from faults.rows import NOTHING
from faults.run import NODES as MATRIX_NODES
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


@pytest.mark.parametrize(("policy", "code"), [("degraded", DEGRADED), ("ok", OK), ("fail", FAILED)])
def test_on_unknown_decides_the_recurring_monitor(
    tester: AgentTester, policy: str, code: int
) -> None:
    tester.prepare()
    done = tester.on_unknown(policy)
    assert done.code == code
    assert "IAM denies" in done.reason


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
