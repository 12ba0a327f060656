# SPDX-License-Identifier: GPL-2.0-or-later
"""Records on which nodes a service runs, from their processes and not from the cluster's opinion.

A frozen process counts as running, because it may continue at any moment. A node without power has
no processes.
"""

import contextlib
import math
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from lab import node
from lab.handle import Lab
from lab.history import ActivePeriod

INTERVAL_S = 0.1


class ProcessWatch:
    """The periods in which nodes had a process whose command line begins with `title`."""

    def __init__(self, lab: Lab, title: str):
        self._lab = lab
        self._title = title.encode()
        self._lock = threading.Lock()
        self._ended: list[ActivePeriod] = []
        self._since: dict[str, float] = {}

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Watch for the duration of a with statement. An error of the watch is raised at its end."""
        stop = threading.Event()
        self._look()
        with ThreadPoolExecutor(1) as pool:
            watching = pool.submit(self._look_until, stop)
            try:
                yield
            finally:
                stop.set()
                watching.result()

    @property
    def active(self) -> list[str]:
        """The nodes on which the service runs now."""
        with self._lock:
            return list(self._since)

    @property
    def periods(self) -> list[ActivePeriod]:
        """All periods so far, ordered by their beginning."""
        with self._lock:
            lasting = [ActivePeriod(name, began, math.inf) for name, began in self._since.items()]
            return sorted(self._ended + lasting, key=lambda period: period.began)

    def _look_until(self, stop: threading.Event) -> None:
        while not stop.wait(INTERVAL_S):
            self._look()

    def _look(self) -> None:
        now = time.monotonic()
        found = {name for name in self._lab.topology.nodes if self._runs_on(name)}
        with self._lock:
            for name in self._since.keys() - found:
                self._ended.append(ActivePeriod(name, self._since.pop(name), now))
            for name in found:
                self._since.setdefault(name, now)

    def _runs_on(self, name: str) -> bool:
        first = node.running(self._lab.files, name)
        if first is None:
            return False
        # The node's own /proc lists only its processes. Until the node has mounted it, the host's
        # is there, with the processes of all nodes.
        proc = f"/proc/{first.pid}/root/proc"
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if os.stat(proc).st_dev != os.stat("/proc").st_dev:
                pids = filter(str.isdigit, os.listdir(proc))
                return any(self._has_title(f"{proc}/{pid}/cmdline") for pid in pids)
        return False

    def _has_title(self, file: str) -> bool:
        try:
            with open(file, "rb", buffering=0) as command_line:
                return command_line.read(len(self._title)) == self._title
        except FileNotFoundError, ProcessLookupError:
            return False
