# SPDX-License-Identifier: GPL-2.0-or-later
"""Gives the nodes of `make compare` the ClusterLabs agents of another release of Debian.

The agents are scripts, so they run with the Pacemaker, AWS CLI and boto3 of this machine.
"""

from pathlib import Path

from lab.handle import Lab

from tools.debian_archive import SHOW
from tools.platforms.toolchain import run

# Debian 13 and later have a package for each fence agent.
PACKAGES = ("resource-agents", "fence-agents-aws", "fence-agents-common")
# The agents and their libraries.
REPLACED = (
    "usr/lib/ocf/resource.d/heartbeat",
    "usr/lib/ocf/lib/heartbeat",
    "usr/sbin/fence_aws",
    "usr/share/fence",
)
_DROP_IN = "etc-systemd-system/pacemaker.service.d/compare.conf"


def installed(*packages: str) -> list[str]:
    """Return names and versions of those of the packages that this machine has."""
    listed = run("dpkg-query", f"{SHOW}\n", "--show").splitlines()
    return [line for line in listed if line.split()[0] in packages and len(line.split()) == 2]


def use(lab: Lab, root: Path) -> None:
    """Mount the unpacked agents over those of this machine on each node, now and at each boot."""
    mounts = [["mount", "--bind", str(root / path), f"/{path}"] for path in REPLACED]
    lines = ["[Service]", *(f"ExecStartPre={' '.join(mount)}" for mount in mounts)]
    for node in lab.topology.nodes:
        drop_in = lab.files.node(node) / _DROP_IN
        drop_in.parent.mkdir(exist_ok=True)
        drop_in.write_text("\n".join(lines) + "\n")
        for mount in mounts:
            lab.exec(node, *mount)
