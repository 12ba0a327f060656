# SPDX-License-Identifier: GPL-2.0-or-later
"""Scripts for PostgreSQL that an operator has copied to /srv, and the way to the installed programs."""

import shlex
from pathlib import Path

import pytest
from harness import manual, release, status
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_version import adapted
from harness.replicated_postgresql import (
    PASSWORD_FILE,
    SCRIPT,
    create_table,
    install_text,
    load,
    settings_for_nodes,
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
COPY = "/srv/postgresql-node.sh"
_HELPER_COPIES = ("/srv/postgresql-two-nodes-alert.sh", "/srv/postgresql-two-nodes-psql.sh")
_DROP_IN = "/etc/systemd/system/corosync.service.d/postgresql.conf"
_CORRECT_OCF_FUNCTIONS = """
sed -i 's/crm_attribute -p /crm_attribute --promotion /' /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
"""
# The nodes share the host's /usr, so each mounts a copy of the functions that an operator corrects.
# Its drop-in file runs before that of the database.
_OWN_OCF_FUNCTIONS = """
cp -a /usr/lib/ocf/lib/heartbeat /srv/ocf-functions
mount="mount --bind /srv/ocf-functions /usr/lib/ocf/lib/heartbeat"
$mount
mkdir -p /etc/systemd/system/corosync.service.d
printf '[Service]\\nExecStartPre=%s\\n' "$mount" \\
    >/etc/systemd/system/corosync.service.d/ocf-functions.conf
"""


@pytest.fixture
def released(tmp_path: Path) -> Path:
    """A directory with the files of 0.2.0."""
    for name in FILES:
        (tmp_path / name).write_text(release.file(release.THIRD, f"xml/scenarios/{name}") or "")
    return tmp_path


def prepare_with_copies(lab: Lab, files: Path) -> None:
    """Create the databases as the manual of 0.2.0 says, with the scripts of a directory."""
    first, *others = lab.topology.nodes
    for node in lab.topology.nodes:
        install_copies(lab, node, files)
        if len(others) == 1:
            lab.exec(node, "sh", "-ec", _OWN_OCF_FUNCTIONS + _CORRECT_OCF_FUNCTIONS)
    lab.exec(first, COPY, "first")
    create_table(lab, first)
    for node in others:
        lab.exec(node, COPY, "standby", lab.topology.nodes[first].enis[0].ip)
    lab.exec(first, COPY, "stop")


def install_copies(lab: Lab, node: str, files: Path) -> None:
    """Copy the scripts of a directory to /srv of a node, with the settings for the lab's nodes."""
    for target in _HELPER_COPIES if len(lab.topology.nodes) == 2 else ():
        install_text(lab, node, target, "755", adapted((files / Path(target).name).read_text()))
    lines = adapted((files / Path(COPY).name).read_text()).splitlines()
    for name, value in settings_for_nodes(lab).items():
        (index,) = (index for index, line in enumerate(lines) if line.startswith(f"{name}="))
        lines[index] = f"{name}={shlex.quote(value)}"
    install_text(lab, node, COPY, "700", "\n".join(lines) + "\n")
    install_text(lab, node, _DROP_IN, "644", (files / "postgresql-rejoin.conf").read_text())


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
            assert writer.observe("planned move").lost == []
