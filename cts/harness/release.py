# SPDX-License-Identifier: GPL-2.0-or-later
"""The released agents, which users upgrade from."""

import fcntl
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from lab.handle import Lab
from lab.state import REPOSITORY

# The first one, and one that also has the agents that do not call AWS and the fence agent.
FIRST = "a137a52a0bdd990e61116094af2d499558220f59"
SECOND = "dec7c98dab209abade15889778afe678022b0e3b"
# Version 0.2.0.
THIRD = "58382189f4391e30b09949f195db1feefb8b30f6"
# Version 0.3.0.
FOURTH = "d93813be0cd1ae4ee078c893e91eea2ec4ee9750"
# Version 0.4.0.
FIFTH = "686750d1f922e55b977937491a133e130751f206"
ALL = (FIRST, SECOND, THIRD, FOURTH, FIFTH)
_PLACES = {
    "libexec": "/usr/libexec/ocf-aws",
    "provider": "/usr/lib/ocf/resource.d/ocf-aws",
    "agents": "/usr/lib/ocf/resource.d/aws",
    "bin/ocf-aws": "/usr/bin/ocf-aws",
}


def _git(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["git", "-C", REPOSITORY, *arguments], capture_output=True, text=True, check=False
    )


def make(tree: Path, *arguments: str) -> None:
    """Run make in a tree. The variables of the make that runs the tests do not affect it."""
    clean = {name: os.environ[name] for name in ("PATH", "HOME") if name in os.environ}
    done = subprocess.run(
        ["make", "-C", tree, *arguments], env=clean, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr


def find(name: str) -> str | None:
    """Return the commit that a tag or an abbreviation names; None if this clone has none."""
    found = _git("rev-parse", "--verify", "--end-of-options", f"{name}^{{commit}}")
    return found.stdout.strip() if found.returncode == 0 else None


def build(commit: str = FIRST) -> Path:
    """Build a release from its commit, once. Returns its tree; the agents are in build/ there."""
    tree = REPOSITORY / "build" / f"released-{commit[:8]}"
    done = tree / "done"
    tree.parent.mkdir(exist_ok=True)
    # Tests that run in parallel may need the same release.
    with tree.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not done.exists():
            _extract(commit, tree)
            # The optimiser would take most of the time.
            make(tree, f"-j{os.cpu_count()}", "CFLAGS=-O0", "all")
            done.touch()
    return tree


def package(commit: str) -> Path:
    """Build the Debian package of a release from its commit, once."""
    place = REPOSITORY / "build" / f"released-package-{commit[:8]}"
    if not any(place.glob("ocf-aws_*.deb")):
        place.mkdir(exist_ok=True)
        _extract(commit, place / "source")
        options = f"DEB_BUILD_OPTIONS=nocheck noopt parallel={os.cpu_count()}"
        argv = [
            "env",
            "-i",
            f"PATH={os.environ['PATH']}",
            options,
            "dpkg-buildpackage",
            "-b",
            "--no-sign",
        ]
        done = subprocess.run(
            argv, cwd=place / "source", capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
    return next(place.glob("ocf-aws_*.deb"))


def _require(commit: str) -> None:
    if not (REPOSITORY / ".git").exists():
        pytest.skip(f"a source archive lacks commit {commit}: use a clone")
    found = _git("cat-file", "-e", f"{commit}^{{commit}}")
    if found.returncode != 0 and _git("rev-parse", "--is-shallow-repository").stdout == "true\n":
        pytest.skip(f"this clone is shallow and lacks commit {commit}: git fetch --unshallow")
    assert found.returncode == 0, found.stderr


def file(commit: str, path: str) -> str | None:
    """Return the text of a file of a release; None if the release does not have it."""
    _require(commit)
    shown = _git("show", f"{commit}:{path}")
    return shown.stdout if shown.returncode == 0 else None


def _extract(commit: str, tree: Path) -> None:
    _require(commit)
    shutil.rmtree(tree, ignore_errors=True)
    tree.mkdir(parents=True)
    archive = tree / "source.tar"
    made = _git("archive", "-o", str(archive), commit)
    assert made.returncode == 0, made.stderr
    subprocess.run(["tar", "-x", "-C", tree, "-f", archive], check=True)


def agents(build: Path) -> dict[str, Path]:
    """Return the agents in a directory of a build, the fence agent included, by their names."""
    found = [*build.glob("agents/*"), *build.glob("fence/*")]
    return {path.name: path for path in found if not path.suffix}


def cover(lab: Lab, node: str, build: Path) -> None:
    """Hide the programs of a node behind those of another build."""
    for name, place in _PLACES.items():
        copy = f"/srv/released-{Path(name).name}"
        lab.exec(node, "cp", "-a", str(build / name), copy)
        lab.exec(node, "mount", "--bind", copy, place)


def uncover(lab: Lab, node: str) -> None:
    """Upgrade a node to the present programs."""
    lab.exec(node, "umount", "--lazy", *_PLACES.values())
