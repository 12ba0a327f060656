# SPDX-License-Identifier: GPL-2.0-or-later
"""Replicated PostgreSQL as version 0.2.0 has set it up, with copies of its scripts in /srv."""

import shlex
from pathlib import Path

from lab.handle import Lab

from harness import release
from harness.postgresql_version import adapted
from harness.replicated_postgresql import create_table, install_text, settings_for_nodes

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


def extract(directory: Path) -> Path:
    """Write the files of 0.2.0 into a directory, and return that."""
    for name in FILES:
        (directory / name).write_text(release.file(release.THIRD, f"xml/scenarios/{name}") or "")
    return directory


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
