# SPDX-License-Identifier: GPL-2.0-or-later
"""One run of each failure of `make chaos OF=watchdog`, without its limits of time."""

import math
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from harness.service_watch import PATIENT_S
from tools.watchdog import judge
from tools.watchdog.cluster import Cluster
from tools.watchdog.failures import FAILURES
from tools.watchdog.play import play
from tools.watchdog.setups import SETUPS, Layout

pytestmark = pytest.mark.long

LAB_NAME = lab_name("wd_failures")
LOGS = BUILD / "check" / LAB_NAME
# The order lets runs share a cluster, and leaves the service on n2 for the split.
RUNS = [
    ("two-nodes", "stop-hangs"),
    ("two-nodes", "split-n2-active"),
    ("two-nodes", "idle-killed"),
    ("two-nodes", "device-lost"),
    ("two-nodes", "killed"),
    ("ec2-refusing", "cut-off"),
    ("ec2-slow", "frozen"),
]


@pytest.fixture(scope="module")
def running() -> Iterator[ExitStack]:
    """Holds the one cluster that runs at a time."""
    with ExitStack() as stack:
        yield stack


@pytest.fixture(scope="module")
def cluster_of(agents: Path, running: ExitStack) -> Callable[[Layout], Cluster]:
    """Returns the running cluster if it has the layout, and otherwise a new one."""
    clusters: dict[Layout, Cluster] = {}

    def find(layout: Layout) -> Cluster:
        if layout not in clusters:
            running.close()
            clusters[layout] = running.enter_context(
                Cluster.running(LAB_NAME, layout, agents, LOGS)
            )
            running.callback(clusters.clear)
        return clusters[layout]

    return find


@pytest.mark.parametrize(("setup", "failure"), RUNS)
def test_failure(setup, failure, cluster_of, running):
    cluster = cluster_of(SETUPS[setup].layout)
    try:
        record = play(cluster, SETUPS[setup], FAILURES[failure], PATIENT_S)
        assert judge.violations(replace(record, limit_s=math.inf, health_checks_s=math.inf)) == []
    except BaseException:
        # The next test gets a new cluster.
        cluster.lab.collect(LOGS / f"{setup}.{failure}")
        running.close()
        raise
