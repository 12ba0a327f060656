# SPDX-License-Identifier: GPL-2.0-or-later
"""A database that an earlier version has set up is upgraded node by node, while a client writes."""

from pathlib import Path

import pytest
from harness import release
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_two_nodes import switch_over
from harness.replicated_postgresql import (
    SETTLE_S,
    load,
    prepare,
    sql,
    three_zones,
    wait_healthy,
    without_free_connection,
    writing,
)
from lab.handle import Lab
from lab.state import until

REVIEWED = "/run/ocf-aws-postgresql.reviewed"


def upgrade(lab: Lab, node: str) -> None:
    """Uncover the present programs, and wait for their first monitor."""

    def has(path: str) -> bool:
        return lab.exec(node, "test", "-s", path, check=False).returncode == 0

    started = sql(lab, node, "SELECT pg_postmaster_start_time()")
    assert not has(REVIEWED)
    release.uncover(lab, node)
    until(lambda: has(REVIEWED) and has("/srv/postgresql-node/volumes"), SETTLE_S, "a monitor", 1)
    assert sql(lab, node, "SELECT pg_postmaster_start_time()") == started


def wait_monitors(lab: Lab, node: str) -> None:
    """Wait until the database has refused more connections than two monitors ask for."""
    count = "cat /var/log/postgresql/*.log | grep -c 'too many clients'"

    def refusals() -> int:
        return int(lab.exec(node, "sh", "-c", count).stdout)

    enough = refusals() + 15
    until(lambda: refusals() > enough or failures(lab), SETTLE_S, "monitors", 1)


@pytest.mark.long
@pytest.mark.parametrize("nodes", [2, 3])
@pytest.mark.parametrize("commit", [release.FOURTH, release.FIFTH], ids=["0.3.0", "0.4.0"])
def test_upgraded_database_fails_over(
    agents: Path, tmp_path: Path, commit: str, nodes: int
) -> None:
    released = release.build(commit) / "build"
    with three_zones(lab_name(f"pgupgrade{nodes}"), nodes, agents=agents) as lab:
        for node in lab.topology.nodes:
            release.cover(lab, node, released)
        prepare(lab)
        load(lab, released / "scenarios")
        with writing(lab, tmp_path / "client.jsonl") as writer:
            first = wait_healthy(lab)
            second, *rest = (node for node in lab.topology.nodes if node != first)
            upgrade(lab, second)
            # The last release takes over from this one, and the other way round.
            for heir in (second, first) if commit == release.ALL[-1] else ():
                result = writer.observe("switchover", switch_over)
                assert (result.heir, result.lost) == (heir, [])
            for node in (*rest, first):
                upgrade(lab, node)
                writer.wait_write()
            with without_free_connection(lab, first):
                wait_monitors(lab, first)
            assert (wait_healthy(lab), failures(lab)) == (first, [])
            assert writer.observe("active node killed").lost == []
