# SPDX-License-Identifier: GPL-2.0-or-later
"""A link that delays its packets. Many kernels lack netem, so a process passes them on.

    python -m lab.delay_line FILE NAMESPACE DEVICE NAMESPACE DEVICE

It creates both devices, and goes into the background. FILE has the round trip in milliseconds, and
may change at any time.
"""

import collections
import contextlib
import fcntl
import os
import select
import struct
import subprocess
import sys
import time
from pathlib import Path

_TUNSETIFF, _IFF_TAP, _IFF_NO_PI = 0x400454CA, 0x0002, 0x1000
_FRAME_MAX = 65536


def _create(namespace: str, name: str) -> int:
    device, first_name = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK), f"tap{os.getpid()}"
    fcntl.ioctl(device, _TUNSETIFF, struct.pack("16sH", first_name.encode(), _IFF_TAP | _IFF_NO_PI))
    move = ["ip", "link", "set", first_name, "netns", namespace, "name", name]
    subprocess.run([*move, "txqueuelen", "10000"], check=True)
    return device


def _relay(setting: Path, one: int, other: int) -> None:
    under_way: collections.deque[tuple[float, int, bytes]] = collections.deque()
    while True:
        wait_s = max(0, under_way[0][0] - time.monotonic()) if under_way else None
        for source in select.select([one, other], [], [], wait_s)[0]:
            due = time.monotonic() + int(setting.read_bytes()) / 2000
            target = other if source == one else one
            with contextlib.suppress(BlockingIOError):
                while True:
                    under_way.append((due, target, os.read(source, _FRAME_MAX)))
        while under_way and under_way[0][0] <= time.monotonic():
            with contextlib.suppress(OSError):  # that end is not up yet
                os.write(*under_way.popleft()[1:])


def main() -> None:
    ends = _create(*sys.argv[2:4]), _create(*sys.argv[4:6])
    if os.fork() == 0:
        os.setsid()
        setting = Path(sys.argv[1])
        with open(setting.with_suffix(".log"), "ab") as log:
            os.dup2(log.fileno(), sys.stdout.fileno())
            os.dup2(log.fileno(), sys.stderr.fileno())
        _relay(setting, *ends)


if __name__ == "__main__":
    main()
