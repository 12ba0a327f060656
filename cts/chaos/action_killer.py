# SPDX-License-Identifier: GPL-2.0-or-later
"""Kills a running action of an agent shortly after Pacemaker has started it."""

import contextlib
import os
import signal
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from harness.agent_runner import INSTALLED
from lab import node
from lab.handle import Lab
from lab.pidfd import send_signal
from lab.process import PROC

# The poll interval; the shortest actions take a few milliseconds.
LOOK_S = 0.004
# The name of a new child of Pacemaker's executor, before it executes the agent.
EXECUTOR = "pacemaker-execd"


@dataclass
class ActionKiller:
    """Selects and kills an action of a resource. For monitors it selects a recurring one, on the
    active node or, with `standby`, on another.
    """

    resource: str
    agent: str
    action: str
    standby: bool = False
    # The directories of processes that are other actions or programs.
    _others: set[Path] = field(default_factory=set)

    def kill(
        self,
        lab: Lab,
        nodes: Iterable[str],
        number: signal.Signals,
        after_s: float,
        given_up: Callable[[], bool],
    ) -> str | None:
        """Send a signal to the next such action on any node, a given time after its start.

        Returns the node; None if `give_up` returned true before any action ran that long.
        """
        while not given_up():
            for name in nodes:
                for process in self._running(lab, name):
                    time.sleep(after_s)
                    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                        if is_running(process):
                            send_signal(process, number)
                            return name
            time.sleep(LOOK_S)
        return None

    def _running(self, lab: Lab, name: str) -> Iterator[int]:
        """Return the actions that run on a node, as descriptors of their directories in /proc."""
        first = node.running(lab.files, name)
        if first is None:
            return
        # The node's own /proc contains only the node's processes.
        proc = PROC / str(first.pid) / "root" / "proc"
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if not _is_own(proc, first.pid):
                return
            pids = [pid for pid in os.listdir(proc) if pid.isdigit()]
            for directory in (proc / pid for pid in pids):
                if directory in self._others:
                    continue
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    process = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
                    try:
                        if self._is(process, directory):
                            yield process
                    finally:
                        os.close(process)

    def _is(self, process: int, directory: Path) -> bool:
        program, *arguments = _words(process, "cmdline")
        if program != f"{INSTALLED}/{self.agent}":
            if not program.endswith(EXECUTOR):
                self._others.add(directory)
            return False
        given = dict(entry.partition("=")[::2] for entry in _words(process, "environ"))
        if (given.get("OCF_RESOURCE_INSTANCE"), arguments[:1]) != (self.resource, [self.action]):
            return False
        recurs = given.get("OCF_RESKEY_CRM_meta_interval", "0") != "0"
        on_standby = given.get("OCF_RESKEY_CRM_meta_role") == "Stopped"
        return self.action != "monitor" or (recurs and on_standby == self.standby)


def _is_own(proc: Path, first: int) -> bool:
    """Return whether /proc is the node's own. While a node starts it briefly sees the host's, which
    has the processes of all labs.
    """
    space = PROC / str(first) / "ns" / "pid"
    try:
        return (proc / "1" / "ns" / "pid").stat().st_ino == space.stat().st_ino
    except PermissionError:  # the process belongs to another container
        return False


def is_running(process: int) -> bool:
    """Return whether a process is running. A zombie still accepts signals, but is not."""
    # The format is "pid (name) state ..."; the name may contain any character.
    return _read(process, "stat").rpartition(")")[2].split()[0] not in ("Z", "X")


def _words(process: int, file: str) -> list[str]:
    return _read(process, file).split("\0")


def _read(process: int, file: str) -> str:
    with open(os.open(file, os.O_RDONLY, dir_fd=process), encoding="utf-8", errors="replace") as f:
        return f.read()
