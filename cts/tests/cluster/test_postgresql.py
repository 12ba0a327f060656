# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL on three nodes: no acknowledged commit is lost, and a fenced node replicates again.

The ready configuration is postgresql.xml, and its other files prepare and repair the
databases. A client writes all the time.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import ready_configurations, replicated_postgresql
from harness.lab_names import lab_name
from harness.replicated_postgresql import FAULTS, Writer, three_zones
from lab.handle import Lab

pytestmark = pytest.mark.long

LAB_NAME = lab_name("postgresql")


@pytest.fixture(scope="module")
def cluster(agents: Path) -> Iterator[Lab]:
    """Three nodes with the ready configuration and replicating databases."""
    with three_zones(LAB_NAME, agents=agents) as lab:
        replicated_postgresql.prepare(lab)
        replicated_postgresql.load(lab)
        yield lab


@pytest.fixture(scope="module")
def writer(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Writer]:
    """A client that writes during all tests."""
    record = tmp_path_factory.mktemp("client") / "client.jsonl"
    with replicated_postgresql.writing(cluster, record) as writer:
        yield writer


def test_validation_finds_nothing(cluster: Lab) -> None:
    """The check that the manual ends a set-up with is content on each node."""
    assert ready_configurations.findings(cluster) == []


@pytest.mark.parametrize("fault", FAULTS)
def test_no_acknowledged_commit_is_lost(writer: Writer, fault: str) -> None:
    """Another node becomes active, and the former one replicates from it without an operator."""
    result = writer.observe(fault)
    assert result.lost == []
    assert result.heir != result.victim
