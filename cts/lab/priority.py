# SPDX-License-Identifier: GPL-2.0-or-later
"""CPU priority for programs that have deadlines.

AWS does not answer later because a node is busy, and a node is not slower because another is. In
the lab they share the processors with each other, with other labs and with the tests.
"""

import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

# A thread with this niceness gets nine times the share of one with 0.
URGENT = -10


@contextlib.contextmanager
def niceness(value: int) -> Iterator[None]:
    """Set the niceness of this thread for a with statement, if it has the permission. Threads and
    processes that it starts meanwhile keep the value.
    """
    before = current()
    _set(value)
    try:
        yield
    finally:
        _set(before)


def prefer_session(leader: int) -> None:
    """Make the session urgent that a process leads, if there is one and this process has the permission.

    A kernel with autogroups shares the processors equally between sessions, and the niceness of a
    thread counts only within its session. Source: sched(7).
    """
    with contextlib.suppress(FileNotFoundError, PermissionError, ProcessLookupError):
        if os.getsid(leader) == leader:
            Path(f"/proc/{leader}/autogroup").write_text(str(URGENT))


def current() -> int:
    """Return the niceness of this thread."""
    return os.getpriority(os.PRIO_PROCESS, 0)


def _set(value: int) -> None:
    with contextlib.suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, value)
