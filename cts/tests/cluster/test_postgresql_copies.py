# SPDX-License-Identifier: GPL-2.0-or-later
"""Scripts for PostgreSQL that an operator has copied to /srv, and the way to the installed programs."""

import re
from pathlib import Path

import pytest
from harness import manual, release, status
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.multi_region import SCENARIOS
from harness.postgresql_two_nodes import switch_over
from harness.replicated_postgresql import (
    COPY,
    PASSWORD_FILE,
    SCRIPT,
    install_copies,
    load,
    mount_own_ocf_functions,
    prepare_with_copies,
    sql,
    three_zones,
    wait_healthy,
    writing,
)
from lab.handle import Lab

FILES = [
    "postgresql.xml",
    "postgresql-node.sh",
    "postgresql-rejoin.conf",
    "postgresql-two-nodes.xml",
    "postgresql-two-nodes-alert.sh",
    "postgresql-two-nodes-psql.sh",
]
FUNCTIONS = "/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs"


@pytest.fixture
def released(tmp_path: Path) -> Path:
    """A directory with the files of 0.2.0."""
    for name in FILES:
        (tmp_path / name).write_text(release.file(release.THIRD, f"xml/scenarios/{name}") or "")
    return tmp_path


def findings(lab: Lab, node: str) -> set[str]:
    found = status.ask(lab, node, "check").problems
    return {name for name in found if name.startswith("scripts-")}


def start_times(lab: Lab) -> list[str]:
    return [sql(lab, node, "SELECT pg_postmaster_start_time()") for node in lab.topology.nodes]


@pytest.mark.long
@pytest.mark.parametrize("nodes", [2, 3])
def test_copies_of_the_release_are_migrated_while_a_client_writes(
    agents: Path, released: Path, nodes: int
) -> None:
    (migrate,) = manual.commands("docs/operate/postgresql.md", "Update the scripts")
    with three_zones(lab_name(f"pgmigrate{nodes}"), nodes, agents=agents) as lab:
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
            assert [findings(lab, node) for node in lab.topology.nodes] == [set()] * nodes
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
            assert writer.observe("switchover", switch_over).lost == []


@pytest.mark.long
@pytest.mark.parametrize("nodes", [2, 3])
def test_copies_of_the_present_scripts_fail_over(agents: Path, tmp_path: Path, nodes: int) -> None:
    """The configuration names the copies, as that of 0.2.0 does."""
    for name in ("postgresql.xml", "postgresql-two-nodes.xml"):
        text = (SCENARIOS / name).read_text().replace('"ocf-aws"', '"heartbeat"')
        text = re.sub(rf"{SCRIPT}-(psql|alert)", r"/srv/postgresql-two-nodes-\1.sh", text)
        (tmp_path / name).write_text(text)
    with three_zones(lab_name(f"pgcopies{nodes}"), nodes, agents=agents) as lab:
        prepare_with_copies(lab)
        load(lab, tmp_path)
        with writing(lab, tmp_path / "client.jsonl") as writer:
            assert writer.observe("active node killed").lost == []


def test_copy_refuses_an_agent_that_cannot_start_a_database(agents: Path) -> None:
    with Lab.running(lab_name("pgrefuse"), agents=agents, with_cluster=False) as lab:
        mount_own_ocf_functions(lab, "n1")
        install_copies(lab, "n1")
        lab.exec("n1", "sh", "-ec", f"echo '# crm_attribute -p $@' >>{FUNCTIONS}")
        refused = lab.exec("n1", COPY, "first", check=False)
        assert (refused.returncode, "--promotion" in refused.stderr) == (1, True)
        lab.exec("n1", "test", "!", "-e", "/srv/postgresql")
