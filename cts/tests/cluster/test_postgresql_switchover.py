# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws switchover` of a replicated PostgreSQL, while a client writes."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.replicated_postgresql import (
    CLONE,
    SETTLE_S,
    Writer,
    wait_healthy,
    written_cluster,
)
from lab.handle import Lab

pytestmark = pytest.mark.long

SWITCHOVER = ("ocf-aws", "switchover", "db")

Cluster = tuple[Lab, Writer]


@pytest.fixture(scope="module", params=[2, 3])
def cluster(
    request: pytest.FixtureRequest, agents: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Cluster]:
    record = tmp_path_factory.mktemp("client") / "client.jsonl"
    name = lab_name(f"pgswitch{request.param}")
    with written_cluster(name, request.param, record, agents=agents) as running:
        yield running


def roles(lab: Lab) -> tuple[str, str]:
    """Return the active node and the last of the others."""
    active = wait_healthy(lab)
    return active, [node for node in lab.topology.nodes if node != active][-1]


def constraints(lab: Lab) -> str:
    return lab.exec("n1", "cibadmin", "--query", "--scope", "constraints").stdout


@pytest.mark.parametrize("is_named", [True, False])
def test_other_node_becomes_active(cluster: Cluster, is_named: bool) -> None:
    lab, writer = cluster
    (active, standby), before = roles(lab), constraints(lab)
    writer.wait_served_by(active)
    lab.exec(active, *SWITCHOVER, *["--to", standby] * is_named, timeout_s=SETTLE_S)
    heir = wait_healthy(lab)
    assert heir == standby if is_named else heir != active
    assert constraints(lab) == before
    assert failures(lab) == []
    writer.wait_served_by(heir)
    assert writer.losses(heir) == []
    assert "already" in lab.exec(active, *SWITCHOVER, "--to", heir).stdout


@pytest.mark.parametrize(
    ("change", "undo", "message"),
    [
        ("pcs node standby {0} --wait", "pcs node unstandby {0}", "[node-in-standby]"),
        ("pcs resource ban vip {0}", "pcs resource clear vip", "[ban-left]"),
        (f"pcs resource unmanage {CLONE}", f"pcs resource manage {CLONE}", "[resource-unmanaged]"),
        (
            f"pcs resource ban {CLONE} {{0}} --promoted",
            f"pcs resource clear {CLONE}",
            "[ban-left]",
        ),
    ],
)
def test_node_that_could_not_take_over_is_refused(
    cluster: Cluster, change: str, undo: str, message: str
) -> None:
    lab, _writer = cluster
    active, standby = roles(lab)
    lab.exec(active, *change.format(standby).split())
    before = constraints(lab)
    refused = lab.exec(active, *SWITCHOVER, "--to", standby, check=False, timeout_s=SETTLE_S)
    after = constraints(lab)
    lab.exec(active, *undo.format(standby).split())
    assert (refused.returncode, after) == (1, before)
    assert message in refused.stderr
    assert wait_healthy(lab) == active
