# SPDX-License-Identifier: GPL-2.0-or-later
"""The kernel and the root disks that all machines start from: `python -m lab.machines.image` builds them."""

import fcntl
import hashlib
import platform
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from lab.state import REPOSITORY, LabError

RECIPE = Path(__file__).with_name("build-image")
CACHE = REPOSITORY / "build" / "machines"
KERNEL, LIBRARIES = "linux", "libraries"
NODE_DISK, EC2_DISK = "node.img", "ec2.img"
SUITES = ("bookworm", "trixie")


def _suite() -> str:
    """Machines have the release of this host, because they install a package that it has built."""
    system = platform.freedesktop_os_release()
    if system.get("VERSION_CODENAME") not in SUITES:
        raise LabError(f"machines need a host with Debian 12 or 13, not {system['PRETTY_NAME']}")
    return system["VERSION_CODENAME"]


def provide(progress: Callable[[str], None]) -> Path:
    """Return the directory of the image. It is built unless the cache has one of the same recipe."""
    built = CACHE / f"{_suite()}-{hashlib.sha256(RECIPE.read_bytes()).hexdigest()[:12]}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not built.exists():
            progress(f"machines: building the image in {CACHE}, which takes some minutes")
            _build(built)
    return built


def _build(built: Path) -> None:
    unfinished = CACHE / "unfinished"
    shutil.rmtree(unfinished, ignore_errors=True)
    unfinished.mkdir()
    # The mounts of mmdebstrap end with this namespace, also if it is killed.
    argv = ["unshare", "--mount", str(RECIPE), str(unfinished), _suite()]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        said = "\n".join(done.stderr.splitlines()[-10:])
        raise LabError(f"{RECIPE.name} failed; has 'make deps' run?\n{said}")
    unfinished.rename(built)


if __name__ == "__main__":
    provide(print)
