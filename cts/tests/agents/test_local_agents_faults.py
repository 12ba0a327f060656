# SPDX-License-Identifier: GPL-2.0-or-later
"""generic-service, instance-health, ipsec-tunnel and postgresql under the faults that can affect them.

They do not call AWS, so they are not in the fault matrix. test_generic_service.py, and
test_instance_health.py and test_vpn.py in cluster/, test what they do.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_metadata import REQUIRED, WITHOUT_POLICY, provide
from harness.agent_runner import INTERVAL_MS, Runner
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS
from lab.handle import Lab

LAB_NAME = lab_name("local")
HEALTH, TUNNEL = "instance-health", "ipsec-tunnel"
# How the fault matrix limits the other agents.
MAX_MEMORY = 64 << 20
LIMITS = {
    "descriptors": ("prlimit", "--nofile=16"),
    "memory": ("prlimit", f"--data={MAX_MEMORY}"),
}
# Faults of the metadata service, with the problem and the remedy in the exit reason.
METADATA = {
    "refuse": ("cannot connect", "check the firewall of this node"),
    "hang": ("does not answer", "check the firewall of this node"),
    "e503": ("HTTP status 503",),
    "e403": ("is disabled", "enable it in the metadata options"),
}
HANGING_TOOLS = """
mkdir -p /srv/hanging
for tool in attrd_updater cibadmin crm_attribute; do
    printf '#!/bin/sh\\nexec sleep 600\\n' >/srv/hanging/$tool
    chmod 755 /srv/hanging/$tool
done
"""


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """A node without a cluster, so that no attribute can be set either."""
    with Lab.running(LAB_NAME, nodes=1, with_cluster=False, agents=agents) as lab:
        yield lab


@pytest.fixture(params=sorted(WITHOUT_POLICY))
def runner(machines: Lab, request: pytest.FixtureRequest) -> Iterator[Runner]:
    """One of the agents, stopped."""
    machines.clear_faults()
    provide(machines, request.param)
    runner = Runner(machines, request.param, **REQUIRED[request.param])
    runner.clean()
    yield runner
    machines.clear_faults()
    assert runner.stop("n1").code == OK
    runner.check_secrets()


def healthy(runner: Runner) -> int:
    """Return the monitor's exit code without a fault. There is no IPsec daemon."""
    return DEGRADED if runner.agent == TUNNEL else OK


@pytest.mark.parametrize("limit", LIMITS)
def test_limited_resources(runner: Runner, limit: str) -> None:
    if (runner.agent, limit) == ("postgresql", "descriptors"):
        pytest.skip("the server inherits the limit, and needs more")
    wrapper = LIMITS[limit]
    for action, code in (("start", OK), ("monitor", healthy(runner)), ("stop", OK)):
        options = {"interval_ms": INTERVAL_MS} if action == "monitor" else {}
        assert runner("n1", action, wrapper=wrapper, **options).code == code
    assert runner.probe("n1").code == NOT_RUNNING


def test_state_directory_that_cannot_be_written(runner: Runner) -> None:
    """A start must leave a state file. What already runs goes on."""
    assert (runner.start("n1").code, runner.stop("n1").code) == (OK, OK)  # creates the directory
    with runner.state_read_only("n1"):
        started = runner.start("n1")
        # The processes of a database show that it runs.
        assert started.code == (OK if runner.agent == "postgresql" else FAILED)
        assert started.code == OK or "Read-only file system" in started.reason
    assert runner.start("n1").code == OK
    with runner.state_read_only("n1"):
        assert runner.monitor("n1").code == healthy(runner)
        assert runner.stop("n1").code == OK


def test_stop_is_in_time_while_the_tools_of_pacemaker_hang(runner: Runner) -> None:
    """Pacemaker fences a node whose stop times out."""
    assert runner.start("n1").code == OK
    runner.lab.exec("n1", "sh", "-ec", HANGING_TOOLS)
    path = {"PATH": "/srv/hanging:/usr/sbin:/usr/bin"}
    assert runner.stop("n1", timeout_ms=4000, environment=path).code == OK


@pytest.mark.parametrize("kind", METADATA)
def test_metadata_service_fails(machines: Lab, kind: str) -> None:
    """Start, probe and stop succeed, and the monitor reports it."""
    runner = Runner(machines, HEALTH)
    runner.clean()
    machines.fault("imds", kind)
    try:
        assert runner.start("n1").code == OK
        runner.empty_cache("n1")
        seen = runner.monitor("n1", timeout_ms=SHORT_MS)
        assert seen.code == DEGRADED
        assert all(text in seen.reason for text in METADATA[kind])
        assert runner.probe("n1").code == OK
    finally:
        machines.clear_faults()
        assert runner.stop("n1").code == OK


def test_without_an_ipsec_daemon(machines: Lab) -> None:
    runner = Runner(machines, TUNNEL, **REQUIRED[TUNNEL])
    runner.clean()
    assert runner.start("n1").code == OK
    seen = runner.monitor("n1")
    assert seen.code == DEGRADED
    assert "tunnel down: no IPsec daemon answers; start " in seen.reason
    assert runner.stop("n1").code == OK
