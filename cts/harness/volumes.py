# SPDX-License-Identifier: GPL-2.0-or-later
"""What the tests of volumes have in common."""

import os
from pathlib import Path

import pytest
from lab import node, volume
from lab.handle import Lab
from lab.state import REPOSITORY

_UNAVAILABLE = volume.unavailable()
# Skips a test on a host without FUSE or loop devices.
needs_volumes = pytest.mark.skipif(_UNAVAILABLE is not None, reason=_UNAVAILABLE or "")

_FUNCTIONS = (REPOSITORY / "agents/drbd/volumes.sh").read_text()
# The product's function as a command, which takes paths.
VOLUME_IDS = ("sh", "-uc", f'{_FUNCTIONS}\nvolume_ids "$@"', "sh")


def device(lab: Lab, name: str, path: str = "/srv") -> Path:
    """Return the directory in /sys of the block device that has a file of a node."""
    number = node.path_in(lab.files, name, path).stat().st_dev
    return Path(f"/sys/dev/block/{os.major(number)}:{os.minor(number)}").resolve(strict=True)


def contents(lab: Lab, name: str, *paths: str) -> list[str]:
    """Return checksum and name of all files at or below some paths of a node."""
    found = lab.exec(name, "find", *paths, "-type", "f", "-exec", "cksum", "{}", "+")
    return sorted(found.stdout.splitlines())


def lose_power(lab: Lab, *names: str) -> None:
    """Take the power from nodes, and boot them again."""
    for name in names:
        lab.kill(name)
    lab.repair()
