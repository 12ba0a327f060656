# SPDX-License-Identifier: GPL-2.0-or-later
"""Volumes of nodes that can hang or be slow, in a lab that was started with --volume.

A volume is ext4 on a loop device, whose file comes from a FUSE server, volume.c. A process that waits
for a volume cannot be killed, so three rules protect the host:

- The server and the node mount in their own namespaces only.
- The server is killed before the node. All I/O then fails, and what was not synced is lost. The kernel
  frees the loop device when the node has ended.
- The server ends each fault by itself after a time.
"""

import errno
import fcntl
import os
import struct
import subprocess
import time
from pathlib import Path

from lab import netns, preload
from lab.process import PROC, Process
from lab.state import CLEAN_ENV, REPOSITORY, LabError, State, write_atomically
from lab.topology import Topology

# The data volume is a node's /srv. The root volume has all its other directories that survive a reboot.
DATA, ROOT = KINDS = ("data", "root")
SIZE = 2 << 30
# The default and the maximum duration of a fault.
FAULT_S, MAX_FAULT_S = 300, 1200
# Without noinit_itable, a thread that all of the host's ext4 file systems share would use the volume.
MOUNT_OPTIONS = "errors=remount-ro,noinit_itable"

SOURCE = Path(__file__).with_name("volume.c")
# The program is not among the lab's files, because /run may be mounted with noexec.
PROGRAM = REPOSITORY / "build" / "lab" / "volume"
# The files in State.volume(). The server mounts IMAGE at SERVED.
IMAGE, SERVED, LIMIT, SERVER, LOG = "image", "served", "limit", "server.json", "server.log"

FUSE, LOOP_CONTROL = "/dev/fuse", "/dev/loop-control"
# From linux/loop.h. Of struct loop_config, only fd and info.lo_flags are set.
LOOP_CTL_GET_FREE, LOOP_CONFIGURE, LO_FLAGS_AUTOCLEAR = 0x4C82, 0x4C0A, 4
LOOP_CONFIG = struct.Struct("=I56xI240x")


def unavailable() -> str | None:
    """Return why this host cannot have volumes; None if it can."""
    for device in (FUSE, LOOP_CONTROL):
        try:
            os.close(os.open(device, os.O_RDWR))
        except OSError as error:
            return f"volumes need FUSE and loop devices, but {device}: {error.strerror}"
    return None


def require(kinds: list[str]) -> None:
    """Raise LabError if nodes cannot have these volumes."""
    for kind in kinds:
        if kind not in KINDS:
            raise LabError(f"there is no volume '{kind}'; allowed are {' and '.join(KINDS)}")
    if kinds and (reason := unavailable()):
        raise LabError(reason)


def prepare(state: State, topology: Topology, kinds: list[str]) -> None:
    """Create the volumes of all nodes. A root volume gets the files that its node has by now."""
    PROGRAM.parent.mkdir(parents=True, exist_ok=True)
    # Another lab may be running the program.
    built = PROGRAM.with_suffix(f".{state.name}")
    flags = _run("pkg-config", "--cflags", "--libs", "fuse3").split()
    preload.compile_c(SOURCE, built, *flags)
    built.rename(PROGRAM)
    for name in topology.nodes:
        for kind in kinds:
            directory = state.volume(name, kind)
            directory.mkdir(parents=True)
            (directory / SERVED).touch()
            with open(directory / IMAGE, "wb") as image:
                image.truncate(SIZE)
            files = ["-d", str(state.node(name))] if kind == ROOT else []
            _run("mkfs.ext4", "-q", "-E", "lazy_journal_init=1", *files, str(directory / IMAGE))


def _run(*argv: str) -> str:
    try:
        done = subprocess.run(argv, env=CLEAN_ENV, capture_output=True, text=True, check=False)
    except FileNotFoundError:
        raise LabError(f"volumes need {argv[0]}; run 'make deps'") from None
    if done.returncode != 0:
        raise LabError(f"{' '.join(argv)} failed; has 'make deps' run? {done.stderr.strip()}")
    return done.stdout


def kinds_of(state: State, node: str) -> list[str]:
    """Return the volumes that a node has."""
    return [kind for kind in KINDS if state.volume(node, kind).exists()]


# --- power ---------------------------------------------------------------------------------------


def power_on(state: State, node: str) -> None:
    """Start the servers of a node that is about to boot."""
    # The servers are still running if the node has shut down by itself.
    power_off(state, node)
    for kind in kinds_of(state, node):
        directory = state.volume(node, kind)
        files = [str(directory / name) for name in (IMAGE, LIMIT, SERVED)]
        argv = ["unshare", "--mount", "--propagation=slave", str(PROGRAM), *files]
        with open(directory / LOG, "ab") as log:
            server = subprocess.Popen(
                netns.inside(state.netns("aws"), argv),
                env=CLEAN_ENV,
                cwd="/",
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=log,
                start_new_session=True,
            )
        Process.of(server.pid).record(directory / SERVER)
        assert server.stdout is not None  # it is a pipe
        with server.stdout:
            if not server.stdout.readline():
                said = (directory / LOG).read_text().strip()
                raise LabError(f"the {kind} volume of {node} did not start: {said}")


def power_off(state: State, node: str) -> None:
    """Make all I/O of a node's volumes fail, so that its processes can end. Their faults end, too."""
    for kind in kinds_of(state, node):
        if server := _server(state, node, kind):
            server.kill()
        (state.volume(node, kind) / LIMIT).unlink(missing_ok=True)


def servers(state: State, node: str) -> list[Process]:
    """Return the running servers of a node's volumes."""
    return [server for kind in kinds_of(state, node) if (server := _server(state, node, kind))]


def _server(state: State, node: str, kind: str) -> Process | None:
    return Process.recorded(state.volume(node, kind) / SERVER)


def attach(state: State, node: str, kind: str) -> Path:
    """Return a new loop device for a volume. It exists until this process and its forks have ended,
    and it is unmounted.
    """
    server = _server(state, node, kind)
    if server is None:
        raise LabError(f"the server of the {kind} volume of {node} has ended")
    served = PROC / str(server.pid) / "root" / (state.volume(node, kind) / SERVED).relative_to("/")
    with open(served, "r+b", buffering=0) as file, open(LOOP_CONTROL, "rb") as control:
        configuration = LOOP_CONFIG.pack(file.fileno(), LO_FLAGS_AUTOCLEAR)
        while True:
            device = Path(f"/dev/loop{fcntl.ioctl(control, LOOP_CTL_GET_FREE)}")
            held = os.open(device, os.O_RDWR)
            try:
                fcntl.ioctl(held, LOOP_CONFIGURE, configuration)
                return device
            except OSError as error:
                os.close(held)
                if error.errno != errno.EBUSY:  # EBUSY: another process has taken the device
                    raise


# --- faults --------------------------------------------------------------------------------------


def hang(state: State, node: str, kind: str = DATA, seconds: float = FAULT_S) -> None:
    """Let all I/O of a volume wait, without an error."""
    _limit(state, node, kind, 0, seconds)
    state.event("volume-hang", node=node, volume=kind, seconds=seconds)


def slow(state: State, node: str, iops: int, kind: str = DATA, seconds: float = FAULT_S) -> None:
    """Limit a volume to a number of operations per second."""
    if iops < 1:
        raise LabError(f"--iops {iops}: the value must be 1 or more; 'volume hang' stops all I/O")
    _limit(state, node, kind, iops, seconds)
    state.event("volume-slow", node=node, volume=kind, iops=iops, seconds=seconds)


def release(state: State, node: str, kind: str = DATA) -> None:
    """End the fault of a volume, if it has one. The I/O that has waited completes."""
    _require_volume(state, node, kind)
    limit = state.volume(node, kind) / LIMIT
    if limit.exists():
        limit.unlink(missing_ok=True)
        state.event("volume-release", node=node, volume=kind)


def _limit(state: State, node: str, kind: str, iops: int, seconds: float) -> None:
    if not 0 < seconds <= MAX_FAULT_S:
        raise LabError(
            f"--seconds {seconds:g}: the value must be above 0, and {MAX_FAULT_S} at most"
        )
    _require_volume(state, node, kind)
    if _server(state, node, kind) is None:
        raise LabError(f"node '{node}' is off")
    write_atomically(state.volume(node, kind) / LIMIT, f"{iops} {time.monotonic() + seconds}\n")


def _require_volume(state: State, node: str, kind: str) -> None:
    if kind not in kinds_of(state, node):
        raise LabError(
            f"'{node}' has no {kind} volume: "
            f"only the nodes of a lab that was started with --volume {kind} have one"
        )
