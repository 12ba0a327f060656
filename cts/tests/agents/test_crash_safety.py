# SPDX-License-Identifier: GPL-2.0-or-later
"""A sample of `make faults OPTIONS=--crash`, which kills every agent at every point."""

from collections.abc import Callable, Iterator

import pytest
from faults.agents import AGENTS
from faults.cells import AgentTester
from faults.crash import RECOVERIES, START, STOP, Crash
from faults.crash_points import SENDS
from harness.lab_names import lab_name
from lab.handle import Lab

pytestmark = pytest.mark.long

LAB_NAME, NODES = lab_name("crash"), 3


@pytest.fixture(scope="module", params=AGENTS, ids=lambda agent: agent.name)
def tester(labs: Callable[[str], Lab], request: pytest.FixtureRequest) -> Iterator[AgentTester]:
    """One agent with a resource to move."""
    tester = AgentTester(labs(request.param.scenario), request.param)
    tester.runner.clean()
    tester.prepare()
    yield tester
    tester.finish()


@pytest.mark.parametrize(
    ("signal", "action"), [("SIGKILL", START), ("SIGKILL", STOP), ("SIGTERM", START)]
)
def test_crash_at_the_last_sends(tester: AgentTester, signal: str, action: str) -> None:
    crash = Crash(tester, "sample", signal)
    points = crash.points(action)
    sends = [point for point in points if point.call in SENDS] or points
    chosen = zip(sends[-len(RECOVERIES) :], RECOVERIES, strict=False)
    cells = [crash.cell(action, point, recovery) for point, recovery in chosen]
    wrong = [cell for cell in cells if cell.wrong]
    assert not wrong, "\n" + "\n".join(map(str, wrong))
