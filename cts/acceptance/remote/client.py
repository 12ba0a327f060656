# SPDX-License-Identifier: GPL-2.0-or-later
"""Asks the service again and again, from the client's machine."""

import http.client
import socket
import struct
import threading
import time
from typing import Any, Dict, List, Optional, Tuple

from acceptance.remote.commands import Failed, attempt

INTERVAL_S = 0.2
# Commands cost more than connections.
COMMAND_INTERVAL_S = 0.5
TIMEOUT_S = 2
_POSTGRESQL_PORT = 5432
# PostgreSQL answers a request for GSSAPI encryption with one letter, and logs nothing.
_GSSENC_REQUEST = struct.pack("!II", 8, 80877104)

# The time of the result, whether there was an answer, and the address that was asked.
_results: List[Tuple[float, bool, str]] = []
_asking = threading.Event()


def _exchange(connection: socket.socket, protocol: str, host: str) -> bool:
    if protocol == "postgresql":
        connection.sendall(_GSSENC_REQUEST)
        return connection.recv(1) in (b"N", b"G")
    if protocol == "http":
        name = f"[{host}]" if ":" in host else host
        connection.sendall(f"GET / HTTP/1.0\r\nHost: {name}\r\n\r\n".encode())
        with http.client.HTTPResponse(connection) as answer:
            answer.begin()
            return answer.status < 500
    return True


def ask(target: Dict[str, Any]) -> Tuple[bool, str]:
    """Ask once. `target` has "host", "port" and "protocol", or a "command"."""
    if target.get("command"):
        return attempt("sh", "-c", target["command"], timeout_s=5 * TIMEOUT_S)[0] == 0, ""
    try:
        with socket.create_connection((target["host"], target["port"]), TIMEOUT_S) as connection:
            address = connection.getpeername()[0]
            return _exchange(connection, target["protocol"], target["host"]), address
    except (OSError, http.client.HTTPException):
        return False, ""


def find_protocol(host: str, port: int) -> Optional[str]:
    """Return the most demanding protocol in which a port answers; None if it does not answer."""
    for protocol in ("tcp", "postgresql" if port == _POSTGRESQL_PORT else "http"):
        if not ask({"host": host, "port": port, "protocol": protocol})[0]:
            return None if protocol == "tcp" else "tcp"
    return protocol


def _record(target: Dict[str, Any]) -> None:
    answered, address = ask(target)
    _results.append((time.time(), answered, address))


def _keep_asking(target: Dict[str, Any], interval_s: float, stop: threading.Event) -> None:
    while not stop.wait(interval_s):
        threading.Thread(target=_record, args=(target,), daemon=True).start()


def start(target: Dict[str, Any], interval_s: Optional[float]) -> None:
    global _asking
    stop()
    _asking = threading.Event()
    del _results[:]
    interval_s = interval_s or (COMMAND_INTERVAL_S if target.get("command") else INTERVAL_S)
    threading.Thread(target=_keep_asking, args=(target, interval_s, _asking), daemon=True).start()


def stop() -> None:
    _asking.set()


def results(first: int) -> List[Tuple[float, bool, str]]:
    """Return the results since start(), beginning with the number `first`."""
    if _asking.is_set() or first > len(_results):
        raise Failed("the connection to the client was interrupted")
    return _results[first:]


stop()
