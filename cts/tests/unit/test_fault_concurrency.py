# SPDX-License-Identifier: GPL-2.0-or-later
"""The allowed number of calls by concurrent agents, in row M2."""

from types import SimpleNamespace
from typing import Any

from faults.agents import AGENTS, Agent
from faults.concurrency import ConcurrentAgents

BY_NAME = {agent.name: agent for agent in AGENTS}
ROUTE, RECORD = BY_NAME["route-table-vip"], BY_NAME["route53-record"]


def problems_of(
    agent: Agent, action: str, made: list[dict[str, Any]], cold: bool = False
) -> list[str]:
    """Return the problems found in the calls of fifty resources."""
    concurrency = ConcurrentAgents.__new__(ConcurrentAgents)
    concurrency.agent = agent
    known = {"node": "n1", "service": agent.service, "action": "Describe", "code": None}
    concurrency.lab = SimpleNamespace(requests=lambda: [known | entry for entry in made])
    return list(concurrency._budget(50, cold, concurrency._calls_of_one(action, cold)))


def test_concurrent_agents_within_the_quotas_make_few_additional_calls() -> None:
    assert problems_of(ROUTE, "monitor", [{}] * 62) == []
    assert problems_of(ROUTE, "monitor", [{}] * 63) == [
        "too many requests: 63 calls of 50 resources, not 62.5"
    ]
    # A quota refuses some of a hundred simultaneous changes, and the agents repeat them.
    assert problems_of(ROUTE, "start", [{}] * 600) == []
    assert problems_of(ROUTE, "start", [{}] * 601) != []
    # So it does with a hundred reads by id.
    assert problems_of(BY_NAME["elastic-ip"], "start", [{}] * 255) == []


def test_rate_limited_agents_are_never_refused() -> None:
    assert problems_of(RECORD, "monitor", [{}] * 50) == []
    assert problems_of(RECORD, "monitor", [{"code": "Throttling"}]) == [
        "a quota refused 1 calls of a rate-limited agent"
    ]


def test_each_agent_may_find_the_cache_empty() -> None:
    # A start lists, changes and lists again; with a cold cache it looks up the zone first.
    assert problems_of(RECORD, "start", [{}] * 187) == []
    assert problems_of(RECORD, "start", [{}] * 188) != []
    assert problems_of(RECORD, "start", [{}] * 250, cold=True) == []
    assert problems_of(RECORD, "start", [{}] * 251, cold=True) != []


def test_each_agent_fetches_credentials_at_most_once() -> None:
    renewal = {"service": "imds", "action": "GET /iam/security-credentials/ocf-aws-node"}
    assert problems_of(ROUTE, "monitor", [renewal] * 50, cold=True) == []
    assert problems_of(ROUTE, "monitor", [renewal] * 51, cold=True) != []
    assert problems_of(ROUTE, "monitor", [renewal]) == ["credentials fetched 1 times"]
