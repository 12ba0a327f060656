# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks of row L4: allowed results of actions with too little memory."""

from types import SimpleNamespace

import pytest
from faults.agents import AGENTS, MONITOR, REPAIR, START, STOP, VALIDATE, Agent
from faults.low_memory import NOT_BEGUN, OUT_OF_MEMORY, LimitedMemory
from harness.agent_runner import REASON, Outcome
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK

HEAD = f"{REASON}unknown if clients served: "
WHY = f"{HEAD}out of memory\n"
BY_NAME = {agent.name: agent for agent in AGENTS}
ROUTE, ELASTIC = BY_NAME["route-table-vip"], BY_NAME["elastic-ip"]


def problems_of(agent: Agent, action: str, outcome: Outcome, owners: set[str]) -> list[str]:
    """Return the problems found in a result."""
    looked = LimitedMemory.__new__(LimitedMemory)
    looked.action, looked.where, looked.lab = action, "n1", None
    looked.agent = SimpleNamespace(
        **{
            name: getattr(agent, name)
            for name in ("stays_at_aws", "other", "at_aws", "remote_calls")
        },
        drift=agent.drift,
        owners=lambda _lab: owners,
    )
    looked.runner = SimpleNamespace(learn_secrets=lambda _where: None, secrets={"s" * 40})
    return list(looked._wrong(outcome))


@pytest.mark.parametrize(
    ("agent", "action", "code", "stderr", "owners"),
    [
        (ROUTE, MONITOR, NOT_BEGUN, "cannot allocate memory", {"n1"}),
        (ROUTE, MONITOR, DEGRADED, WHY, {"n1"}),
        (ROUTE, MONITOR, DEGRADED, OUT_OF_MEMORY, {"n1"}),
        (ROUTE, MONITOR, DEGRADED, WHY + OUT_OF_MEMORY, {"n1"}),
        (ROUTE, START, OK, "", {"n3"}),
        (ROUTE, START, FAILED, WHY, {"n1", "n3"}),
        (ROUTE, STOP, OK, "", {"n1"}),
        (ROUTE, REPAIR, DEGRADED, WHY, {"n1", "n3"}),
        (ELASTIC, STOP, OK, "", set()),
        (ELASTIC, STOP, OK, "WARNING: stopped; next start updates AWS\n", {"n1"}),
    ],
)
def test_allowed_result_without_memory(
    agent: Agent, action: str, code: int, stderr: str, owners: set[str]
) -> None:
    assert problems_of(agent, action, Outcome(action, code, "", stderr), owners) == []


@pytest.mark.parametrize(
    ("action", "code", "stderr", "owners", "said"),
    [
        (MONITOR, NOT_RUNNING, WHY, {"n1"}, "exit code 7"),
        (MONITOR, DEGRADED, "", {"n1"}, "0 exit reasons"),
        (MONITOR, DEGRADED, WHY * 2, {"n1"}, "2 exit reasons"),
        (MONITOR, DEGRADED, WHY * 2 + OUT_OF_MEMORY, {"n1"}, "2 exit reasons"),
        (MONITOR, DEGRADED, f"{HEAD}{'x' * 102}\n", {"n1"}, "cannot be shown"),
        (MONITOR, OK, "", {"n3"}, "the resource is on ['n3'], not on one of [{'n1'}]"),
        (VALIDATE, DEGRADED, WHY, {"n1"}, "exit code 190"),
        (START, OK, "", {"n1"}, "the resource is on ['n1'], not on one of [{'n3'}]"),
        (START, FAILED, WHY, set(), "the resource is on []"),
        (REPAIR, OK, "", {"n1", "n3"}, "the resource is on ['n1', 'n3']"),
        (STOP, OK, "", set(), "the resource is on []"),
        (STOP, FAILED, f"{HEAD}{'s' * 40}\n", {"n1"}, "a secret is in its output"),
    ],
)
def test_forbidden_result_without_memory(
    action: str, code: int, stderr: str, owners: set[str], said: str
) -> None:
    (wrong,) = problems_of(ROUTE, action, Outcome(action, code, "", stderr), owners)
    assert said in wrong
