# SPDX-License-Identifier: GPL-2.0-or-later
"""Processes of the lab, identified by pid and start time because pids are reused."""

import contextlib
import json
import os
import select
import signal
from collections.abc import Callable, Collection, Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

from lab.pidfd import open_process, send_signal
from lab.state import LabError, until, write_atomically

END_TIMEOUT_S = 10
FREEZE_TIMEOUT_S = 5
PROC = Path("/proc")


@dataclass(frozen=True)
class Process:
    """A process by its pid and its start time, in clock ticks since boot."""

    pid: int
    started: int

    @classmethod
    def of(cls, pid: int) -> Process:
        """Return the process that has this pid now. Raises ProcessLookupError when there is none."""
        return cls(pid, int(_stat(pid)[19]))

    @classmethod
    def recorded(cls, file: Path) -> Process | None:
        """Return the process that record() wrote to a file, if it is still running."""
        if not file.exists():
            return None
        process = cls(**json.loads(file.read_text()))
        return process if process.alive else None

    def record(self, file: Path) -> None:
        """Write pid and start time to a file, for recorded()."""
        write_atomically(file, json.dumps(asdict(self)))

    @property
    def alive(self) -> bool:
        """Return whether the process is running; a zombie is not."""
        try:
            stat = _stat(self.pid)
        except ProcessLookupError:
            return False
        return int(stat[19]) == self.started and stat[0] not in "ZX"

    @property
    def stopped(self) -> bool:
        """Return whether SIGSTOP has taken effect; also true if the process has ended."""
        try:
            return _stat(self.pid)[0] in "TtZX"
        except ProcessLookupError:
            return True

    @property
    def waits_in_kernel(self) -> bool:
        """Return whether the process is in an uninterruptible wait, such as for a volume."""
        try:
            return _stat(self.pid)[0] == "D"
        except ProcessLookupError:
            return False

    @property
    def name(self) -> str:
        """The first 15 characters of the program's name; empty if the process has ended."""
        try:
            return (PROC / str(self.pid) / "comm").read_text().rstrip("\n")
        except FileNotFoundError, ProcessLookupError:
            return ""

    def signal(self, number: int) -> None:
        """Send a signal to this process, never to a later one with the same pid."""
        with self._pidfd() as pidfd:
            if pidfd is not None:
                send_signal(pidfd, number)

    def kill(self) -> None:
        """Kill the process and wait for its end. Killing process 1 of a namespace ends all its
        processes.
        """
        with self._pidfd() as pidfd:
            if pidfd is None:
                return
            send_signal(pidfd, signal.SIGKILL)
            readable, _, _ = select.select([pidfd], [], [], END_TIMEOUT_S)
            if not readable:
                raise LabError(f"process {self.pid} did not end within {END_TIMEOUT_S} s")

    @contextlib.contextmanager
    def _pidfd(self) -> Iterator[int | None]:
        try:
            pidfd = open_process(self.pid)
        except ProcessLookupError:
            yield None
            return
        try:
            # The pidfd is opened before the check, so it cannot refer to a later process.
            yield pidfd if self.alive else None
        except ProcessLookupError:
            pass  # It has ended since the check, and needs no signal.
        finally:
            os.close(pidfd)


def in_namespace(kind: str, inodes: set[int]) -> list[Process]:
    """Return all processes whose namespace of a kind ("net", "pid") is one of these."""
    found = []
    # This runs after each action of a test. pathlib and stat() would take five times as long.
    links = {f"{kind}:[{inode}]" for inode in inodes}
    for pid in filter(str.isdigit, os.listdir(PROC)):
        try:
            if os.readlink(f"/proc/{pid}/ns/{kind}") in links:
                process = Process.of(int(pid))
                if process.alive:
                    found.append(process)
        except FileNotFoundError, ProcessLookupError, PermissionError:
            # The process has ended, or its namespaces are not readable: it is none of the lab's.
            continue
    return found


def stop(find: Callable[[], list[Process]], in_kernel_too: bool = False) -> None:
    """Stop the processes that a function returns, and wait until they have stopped. With
    `in_kernel_too` it is enough that a process stops when its system call returns.
    """

    def all_stopped() -> bool:
        # The next round finds processes that were forked meanwhile.
        running = [process for process in find() if not process.stopped]
        for process in running:
            process.signal(signal.SIGSTOP)
        return all(in_kernel_too and process.waits_in_kernel for process in running)

    until(all_stopped, FREEZE_TIMEOUT_S, "all processes to stop", interval_s=0.005)


def _sharing(kind: str, first: Process) -> list[Process]:
    return in_namespace(kind, {(PROC / str(first.pid) / "ns" / kind).stat().st_ino})


def freeze(first: Process) -> None:
    """Stop every process of the pid namespace that has this process 1."""
    stop(lambda: _sharing("pid", first))


def thaw(first: Process, but: Collection[Process] = ()) -> None:
    """Undo freeze()."""
    # nsenter stops itself when its command is stopped, and is outside the pid namespace.
    for process in dict.fromkeys([*_sharing("pid", first), *_sharing("net", first)]):
        if process not in but:
            process.signal(signal.SIGCONT)


def end_namespace(first: Process) -> None:
    """Kill every process of the pid namespace that has this process 1, also if they are frozen."""
    # The namespace ends only when each stopped nsenter has gone on, and has waited for its command.
    if first.stopped:
        with contextlib.suppress(FileNotFoundError):  # it has ended
            for process in set(_sharing("pid", first)) - {first}:
                with contextlib.suppress(ProcessLookupError):
                    process.signal(signal.SIGKILL)
            for process in set(_sharing("net", first)) - {first}:
                with contextlib.suppress(ProcessLookupError):
                    process.signal(signal.SIGCONT)
    first.kill()


@contextlib.contextmanager
def paused(first: Process, but: Collection[str]) -> Iterator[None]:
    """Stop the processes of a pid namespace for a with statement, except programs with these names.
    Processes that were stopped before stay stopped.
    """
    stopped_before = [process for process in _sharing("net", first) if process.stopped]
    try:
        stop(lambda: [item for item in _sharing("pid", first) if item.name not in but], True)
        yield
    finally:
        thaw(first, stopped_before)


def _stat(pid: int) -> list[str]:
    """Return the fields of /proc/PID/stat from the third, the state, on (proc(5))."""
    try:
        text = (PROC / str(pid) / "stat").read_text()
    except FileNotFoundError, ProcessLookupError:
        raise ProcessLookupError(f"no process {pid}") from None
    return text.rpartition(")")[2].split()
