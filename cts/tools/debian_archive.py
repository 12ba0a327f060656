# SPDX-License-Identifier: GPL-2.0-or-later
"""Unpacks packages of another release of Debian. This machine keeps its own."""

import shutil
from collections.abc import Iterable
from pathlib import Path

from tools.platforms.toolchain import run

ARCHIVE = "http://deb.debian.org/debian"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
SHOW = "--showformat=${Package} ${Version}"


def unpack(suite: str, packages: Iterable[str], root: Path) -> list[str]:
    """Download packages of a suite and unpack them in an empty `root`; returns their versions.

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
    run("env", f"--chdir={state}", *apt, "download", *packages)
    versions = []
    for package in sorted(state.glob("*.deb")):
        run("dpkg-deb", "--extract", package, root)
        versions.append(run("dpkg-deb", SHOW, "--show", package))
    shutil.rmtree(state)
    return versions
