# SPDX-License-Identifier: GPL-2.0-or-later
"""Gives the nodes of `make compare` the ClusterLabs agents of another release of Debian.

The agents are scripts, so they run with the Pacemaker, AWS CLI and boto3 of this machine. Their
packages are only unpacked: the machine keeps its own.
"""

import shutil
from pathlib import Path

from lab.handle import Lab

from tools.platforms.toolchain import run

ARCHIVE = "http://deb.debian.org/debian"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
# Debian 13 and later have a package for each fence agent.
PACKAGES = ("resource-agents", "fence-agents-aws", "fence-agents-common")
# The agents and their libraries.
REPLACED = (
    "usr/lib/ocf/resource.d/heartbeat",
    "usr/lib/ocf/lib/heartbeat",
    "usr/sbin/fence_aws",
    "usr/share/fence",
)
_SHOW = "--showformat=${Package} ${Version}"
_DROP_IN = "etc-systemd-system/pacemaker.service.d/compare.conf"


def installed(*packages: str) -> list[str]:
    """Return names and versions of those of the packages that this machine has."""
    listed = run("dpkg-query", f"{_SHOW}\n", "--show").splitlines()
    return [line for line in listed if line.split()[0] in packages and len(line.split()) == 2]


def unpack(suite: str, root: Path) -> list[str]:
    """Download the packages of a suite and unpack them in an empty `root`; returns their versions.

    Raises PlatformError with the message of apt if the suite or a package does not exist.
    """
    if root.exists():
        shutil.rmtree(root)
    state = root / "apt"
    (state / "lists" / "partial").mkdir(parents=True)
    (state / "sources.list").write_text(f"deb [signed-by={KEYRING}] {ARCHIVE} {suite} main\n")
    (state / "status").touch()
    settings = {
        "Dir::Etc::SourceList": state / "sources.list",
        "Dir::Etc::SourceParts": "-",
        "Dir::Cache": state,
        "Dir::State": state,
        "Dir::State::status": state / "status",
    }
    apt = ["apt-get", "-q", *(f"-o{name}={value}" for name, value in settings.items())]
    run(*apt, "update")
    run("env", f"--chdir={state}", *apt, "download", *PACKAGES)
    versions = []
    for package in sorted(state.glob("*.deb")):
        run("dpkg-deb", "--extract", package, root)
        versions.append(run("dpkg-deb", _SHOW, "--show", package))
    shutil.rmtree(state)
    return versions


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
