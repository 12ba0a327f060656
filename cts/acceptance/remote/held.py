# SPDX-License-Identifier: GPL-2.0-or-later
"""Keeps two connections to the service, from the client's machine. One waits, and one will send."""

import contextlib
import socket
import threading
import time
from typing import Dict, Optional

from acceptance.remote.commands import Failed

KINDS = ("waits", "sends")
_CONNECT_S = 5


class _Held:
    def __init__(self, host: str, port: int):
        self.connection = socket.create_connection((host, port), _CONNECT_S)
        self.connection.settimeout(None)
        self.ended: Optional[float] = None
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        with contextlib.suppress(OSError):
            while self.connection.recv(4096):
                pass
        self.ended = time.time()


_held: Dict[str, _Held] = {}


def connect(host: str, port: int) -> None:
    close()
    try:
        _held.update((kind, _Held(host, port)) for kind in KINDS)
    except OSError as error:
        raise Failed(f"{host}:{port}: {error}") from None


def send() -> None:
    """Call this when the server is gone, so that it never gets the byte."""
    with contextlib.suppress(OSError, KeyError):  # ends() reports both
        _held["sends"].connection.send(b"\n")


def ends() -> Dict[str, Optional[float]]:
    """Return the time at which each connection has ended."""
    if not _held:
        raise Failed("the connection to the client was interrupted")
    return {kind: one.ended for kind, one in _held.items()}


def close() -> None:
    while _held:
        connection = _held.popitem()[1].connection
        with connection, contextlib.suppress(OSError):
            connection.shutdown(socket.SHUT_RDWR)
