# SPDX-License-Identifier: GPL-2.0-or-later
"""The files of a lab, its lock and its event record."""

import contextlib
import fcntl
import json
import os
import re
import signal
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path("/run/aws-lab")
REPOSITORY = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("OCF_AWS_BUILD", REPOSITORY / "build"))
EXAMPLES = REPOSITORY / "xml" / "examples"
# The templates of 0.4.0. The clusters that users have made from them must keep working.
TEMPLATES = REPOSITORY / "cts" / "recorded" / "templates"
DEFAULT_NAME = "lab"
LONG_PAUSE_S = 1.0
LONGEST_PAUSE_S = 15
# Time limits are chosen for this load average on each processor.
USUAL_LOAD = 2
MAX_SLOWDOWN = 3
# Dashes are not allowed: they separate the parts of a namespace's name.
NAME_PATTERN = re.compile(r"[a-z][a-z0-9_]{0,31}")

# Programs of a lab do not inherit the caller's proxies, CA bundles or credentials.
CLEAN_ENV = {
    "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "LANG": "C.UTF-8",
    # As in images of EC2. Pacemaker's log does not contain the time zone.
    "TZ": "UTC0",
    "PYTHONPATH": str(REPOSITORY / "cts"),
}


class LabError(Exception):
    """An error that the user of the lab can understand and fix."""


def slowdown() -> float:
    """Return the factor for a time limit. It must end a wait in vain, and not one on a busy host."""
    load = max(os.getloadavg()[:2]) / (os.cpu_count() or 1)
    return min(max(load / USUAL_LOAD, 1), MAX_SLOWDOWN)


def until[T](
    condition: Callable[[], T | None], timeout_s: float, what: str, interval_s: float = 0.05
) -> T:
    """Evaluate `condition` until it is true and return its value.

    The pauses are longer if the condition takes long, such as a command on a node: otherwise waiting
    would keep a processor busy. They grow during a long wait for such a condition. Raises LabError
    with `what` after timeout_s seconds, multiplied by slowdown().
    """
    first = time.monotonic()
    while True:
        began = time.monotonic()
        value = condition()
        if value:
            return value
        now = time.monotonic()
        if now - first >= timeout_s * slowdown():
            raise LabError(f"gave up after {now - first:.0f} s waiting for {what}")
        took = now - began
        grown = min(20 * took, (now - first) / 5, LONG_PAUSE_S)
        time.sleep(max(interval_s, min(3 * took, LONGEST_PAUSE_S), grown))


def clean_up_on_sigterm() -> None:
    """Raise SystemExit on SIGTERM, so that an incomplete lab is removed as after an error."""
    signal.signal(signal.SIGTERM, lambda number, _frame: sys.exit(128 + number))


def write_atomically(path: Path, text: str) -> None:
    """Replace a file so that readers see either the old text or the new one."""
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    temporary.write_text(text)
    temporary.rename(path)


class State:
    """The directory /run/aws-lab/NAME of one lab."""

    def __init__(self, name: str):
        if not NAME_PATTERN.fullmatch(name):
            raise LabError(
                f"'{name}' cannot name a lab: use a letter, then up to 31 of a-z, 0-9 and _"
            )
        self.name = name
        self.dir = ROOT / name

    @property
    def exists(self) -> bool:
        return self.dir.is_dir()

    @property
    def lab_json(self) -> Path:
        return self.dir / "lab.json"

    @property
    def topology_json(self) -> Path:
        return self.dir / "topology.json"

    @property
    def control_socket(self) -> Path:
        return self.dir / "control.sock"

    @property
    def daemon_pid(self) -> Path:
        return self.dir / "daemon.pid"

    @property
    def daemon_log(self) -> Path:
        return self.dir / "daemon.log"

    @property
    def ca_pem(self) -> Path:
        return self.dir / "ca.pem"

    @property
    def trust_pem(self) -> Path:
        """The certificate authorities that nodes trust: the host's and the lab's own."""
        return self.dir / "trust.pem"

    @property
    def trust_dir(self) -> Path:
        """The same authorities as a directory with file names by hash, for OpenSSL."""
        return self.dir / "certs"

    @property
    def events_jsonl(self) -> Path:
        return self.dir / "events.jsonl"

    @property
    def round_trip(self) -> Path:
        """This file has the delay between the regions in milliseconds, if the lab has one."""
        return self.dir / "round-trip"

    @property
    def network_built(self) -> Path:
        """This file exists as soon as the namespaces can take routes."""
        return self.dir / "network-built"

    @property
    def booth_dir(self) -> Path:
        """The files of boothd; only in a lab with several clusters."""
        return self.dir / "booth"

    @property
    def snapshots(self) -> Path:
        """The directory with a subdirectory for each snapshot."""
        return self.dir / "snapshots"

    def node(self, node: str) -> Path:
        """The directory of one node or client."""
        return self.dir / "nodes" / node

    def rescued_log(self, node: str) -> Path:
        """The lines that Pacemaker had logged on a node's root volume when its power was cut."""
        return self.dir / f"pacemaker-{node}.log"

    def hibernated(self, node: str) -> Path:
        """This file exists while a node is hibernated."""
        return self.node(node) / "hibernated"

    def clock(self, node: str) -> Path:
        """The file with a node's clock offset; only in a lab that was started with --clocks."""
        return self.node(node) / "clock"

    def watchdog(self, node: str) -> Path:
        """The files of a node's watchdog; only in a lab that was started with --watchdog."""
        return self.node(node) / "watchdog"

    def volume(self, node: str, kind: str) -> Path:
        """The files of a node's volume; only in a lab that was started with --volume."""
        return self.dir / "volumes" / node / kind

    def netns(self, part: str) -> str:
        """Return the name of one of the lab's network namespaces."""
        return f"{self.name}-{part}"

    def event(self, kind: str, **fields: Any) -> None:
        """Append an event with its time to the event record."""
        line = json.dumps({"t": time.monotonic(), "wall": time.time(), "kind": kind, **fields})
        # A single write in append mode keeps lines of several writers apart.
        with open(self.events_jsonl, "ab", buffering=0) as events:
            events.write(line.encode() + b"\n")

    def events(self) -> list[dict[str, Any]]:
        """Return all recorded events, oldest first."""
        if not self.events_jsonl.exists():
            return []
        with open(self.events_jsonl, encoding="utf-8") as events:
            return sorted((json.loads(line) for line in events), key=lambda event: event["t"])

    @contextlib.contextmanager
    def locked(self) -> Iterator[None]:
        """Lock the lab against other `up` and `down` commands of the same name."""
        ROOT.mkdir(mode=0o755, exist_ok=True)
        with open(ROOT / f".{self.name}.lock", "w", encoding="ascii") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise LabError(
                    f"another command is starting or removing lab '{self.name}'; wait for it, "
                    "or choose another name with --lab"
                ) from None
            yield


def running_labs() -> list[str]:
    """Return the names of the labs on this machine."""
    if not ROOT.is_dir():
        return []
    return sorted(path.name for path in ROOT.iterdir() if (path / "lab.json").is_file())
