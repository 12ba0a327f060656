# SPDX-License-Identifier: GPL-2.0-or-later
"""Scripts for PostgreSQL on two nodes that are copied to /srv, and the way to the installed programs."""

from pathlib import Path

import pytest
from harness import manual, status
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_copies import COPY, extract, prepare_with_copies
from harness.replicated_postgresql import (
    PASSWORD_FILE,
    SCRIPT,
    load,
    sql,
    three_zones,
    wait_healthy,
    writing,
)
from lab.handle import Lab


def findings(lab: Lab, node: str) -> set[str]:
    found = status.ask(lab, node, "check").problems
    return {name for name in found if name.startswith("scripts-")}


def start_times(lab: Lab) -> list[str]:
    return [sql(lab, node, "SELECT pg_postmaster_start_time()") for node in lab.topology.nodes]


@pytest.mark.long
def test_copies_of_the_release_are_migrated_while_a_client_writes(
    agents: Path, tmp_path: Path
) -> None:
    released = extract(tmp_path)
    (migrate,) = manual.commands("docs/operate/postgresql.md", "Update the scripts")
    with three_zones(lab_name("pgmigrate"), 2, agents=agents) as lab:
        prepare_with_copies(lab, released)
        load(lab, released)
        first, *others = lab.topology.nodes
        with writing(lab, released / "client.jsonl") as writer:
            writer.wait_served_by(first)
            started, copy = start_times(lab), lab.exec(first, "cat", COPY).stdout
            assert findings(lab, first) == {"scripts-copied"}
            assert f"still uses {COPY}" in lab.exec(first, SCRIPT, "resume", check=False).stderr
            assert f"same command on: {' '.join(others)}" in manual.run(lab, first, migrate)
            assert findings(lab, first) == {"scripts-half-migrated"}
            for node in others:
                manual.run(lab, node, migrate)
                writer.wait_write()
            lab.exec(first, SCRIPT, "migrate")
            assert [findings(lab, node) for node in lab.topology.nodes] == [set(), set()]
            assert (wait_healthy(lab), start_times(lab)) == (first, started)
            assert failures(lab) == []
            saved = lab.exec(first, "cat", "/etc/ocf-aws/former-copies/postgresql-node.sh")
            assert saved.stdout == copy
            assert lab.exec(first, "stat", "-c", "%U %a", PASSWORD_FILE).stdout == "root 600\n"

            # The links and the correction of resource-agents are no longer needed.
            undo = """
                rm -f /srv/postgresql*.sh /etc/systemd/system/corosync.service.d/ocf-functions.conf
                ! mountpoint -q /usr/lib/ocf/lib/heartbeat || umount --lazy /usr/lib/ocf/lib/heartbeat
            """
            for node in lab.topology.nodes:
                lab.exec(node, "sh", "-ec", undo)
            assert writer.observe("active node killed").lost == []
            assert writer.observe("planned move").lost == []
