# SPDX-License-Identifier: GPL-2.0-or-later
"""Gives the nodes of a lab the programs of a package, instead of those of the build."""

import subprocess
from pathlib import Path

from lab.machines import set_up
from lab.state import REPOSITORY, LabError

PACKAGES = REPOSITORY / "build" / "packages"
INSTALLED = "usr/lib/ocf/resource.d/aws"
# The directories of a build, and where the nodes see them.
_PLACES = {
    "agents": INSTALLED,
    "provider": "usr/lib/ocf/resource.d/ocf-aws",
    "bin": "usr/bin",
    "fence": "usr/sbin",
    "libexec": "usr/libexec/ocf-aws",
}


def as_build(root: Path) -> Path:
    """Arrange an installation in a directory like a build. Return the `agents` for a lab."""
    for name, place in _PLACES.items():
        (root / place).rename(root / name)
    return root / "agents"


def of_deb(root: Path) -> Path:
    """Unpack the packages of `make deb` into a directory. Return the `agents` for a lab."""
    found = list(PACKAGES.glob("ocf-aws_*.deb"))
    if len(found) != 1:
        raise LabError(f"{PACKAGES} has {len(found)} packages instead of one; run 'make deb'")
    for package in set_up.with_agent_of_postgresql(found[0]):
        subprocess.run(["dpkg-deb", "--extract", package, root], check=True)
    return as_build(root)
