# SPDX-License-Identifier: GPL-2.0-or-later
"""pidfd_open(2) and pidfd_send_signal(2).

Python has both only if it was built with the headers of Linux 5.3, which conda-forge's is not.
"""

import ctypes
import os

# The same on x86_64 and arm64.
_SYS_PIDFD_SEND_SIGNAL = 424
_SYS_PIDFD_OPEN = 434

_libc = ctypes.CDLL(None, use_errno=True)


def _syscall(*arguments: int) -> int:
    result = _libc.syscall(*map(ctypes.c_long, arguments))
    if result < 0:
        number = ctypes.get_errno()
        raise OSError(number, os.strerror(number))
    return result


def open_process(pid: int) -> int:
    """Return a descriptor of a process. Raises ProcessLookupError when there is none."""
    return _syscall(_SYS_PIDFD_OPEN, pid, 0)


def send_signal(descriptor: int, number: int) -> None:
    """Send a signal to the process of a descriptor. Raises ProcessLookupError if it has ended."""
    _syscall(_SYS_PIDFD_SEND_SIGNAL, descriptor, number, 0, 0)
