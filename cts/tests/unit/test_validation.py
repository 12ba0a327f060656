# SPDX-License-Identifier: GPL-2.0-or-later
"""Errors that `validate-all` finds on any host, and checks that it must not make."""

import pytest
from harness.agent_metadata import CONFIGURATION, REQUIRED, parameters, run
from harness.agent_runner import agents

NAMES = {agent: {each.name for each in parameters(agent)} for agent in REQUIRED}
ADDRESSES = [
    (agent, name) for agent in REQUIRED for name in ("ip", "value") if name in NAMES[agent]
]


def test_every_agent_is_in_the_tables() -> None:
    assert set(agents()) == set(REQUIRED)


@pytest.mark.parametrize("agent", [agent for agent in REQUIRED if "interface" in NAMES[agent]])
def test_validation_does_not_check_this_host(agent: str) -> None:
    """pcs runs it on the user's host, which may not be a node."""
    given = REQUIRED[agent] | {"interface": "ens99"}
    done = run(agent, "validate-all", **given)
    assert (done.code, done.stderr) == (0, "")


@pytest.mark.parametrize(
    ("address", "kind"),
    [
        ("0.0.0.0", "unspecified"),
        ("::", "unspecified"),
        ("127.0.0.1", "loopback"),
        ("::1", "loopback"),
        ("169.254.169.254", "link-local"),
        ("fe80::1", "link-local"),
        ("224.0.0.1", "multicast"),
        ("ff02::1", "multicast"),
        ("255.255.255.255", "broadcast"),
    ],
)
@pytest.mark.parametrize(("agent", "name"), ADDRESSES)
def test_unreachable_address_is_refused(agent: str, name: str, address: str, kind: str) -> None:
    done = run(agent, "validate-all", **REQUIRED[agent] | {name: address})
    assert done.code in CONFIGURATION
    assert f'{name}="{address}"' in done.reason
    assert f"not a{'n' if kind[0] in 'aeiou' else ''} {kind} address" in done.reason
