# SPDX-License-Identifier: GPL-2.0-or-later
"""The request log, for counting calls and sequential round trips."""

import re
import threading
import time
from collections import deque
from collections.abc import Iterable
from typing import Any

from lab.aws.httpd import Reply, Request

_MAX_ENTRIES = 200_000
# How long a reader waits for answers that are being sent.
_SETTLE_S = 1.0
_SECRET = re.compile(
    "(Identity|Security-?)Token|TokenCode|Password|Secret|Signature$|Credential|UserData|"
    "PrivateKey|SharedKey|Assertion",
    re.IGNORECASE,
)


def is_read(action: str) -> bool:
    """Return whether an action does not change AWS's state."""
    return action.startswith(("Describe", "Get", "List", "Search", "Lookup", "Simulate"))


def loggable(params: dict[str, str]) -> dict[str, str]:
    """Return the parameters of a request for its entry, without the values of secrets."""
    return {
        name: "(hidden)" if _SECRET.search(name) else value
        for name, value in params.items()
        if name not in ("Action", "Version")
    }


class RequestLog:
    """One entry for each request; the oldest entries are dropped first.

    An entry exists before its client has the whole answer, so a client that has its answer finds
    the request in the log.
    """

    def __init__(self) -> None:
        self._entries: deque[dict[str, Any]] = deque(maxlen=_MAX_ENTRIES)
        self._sending = 0
        self._changed = threading.Condition()

    def record(self, request: Request, reply: Reply, **details: Any) -> None:
        """Log a request whose answer is about to be sent; `details` describe it."""
        entry = {
            "t": request.started,
            "wall": request.wall,
            "parameters": {},
            **details,
            "bytes_in": request.size,
            "bytes_out": 0,
            "started": request.started,
            "ended": time.monotonic(),
            "tls_new": request.tls_new,
        }
        waits = reply.delivery != "hang"

        def sent(ended: float, size: int) -> None:
            with self._changed:
                entry.update(ended=ended, bytes_out=size)
                self._sending -= waits
                self._changed.notify_all()

        with self._changed:
            self._entries.append(entry)
            self._sending += waits
        reply.sent = sent

    def record_handshake(self, node: str | None, error: Exception) -> None:
        """Log a connection that failed before a request."""
        now = time.monotonic()
        entry = dict.fromkeys(("region", "service", "action", "quota", "fault"))
        entry |= {"t": now, "wall": time.time(), "node": node, "status": 0, "tls_new": True}
        entry |= {"code": f"TLS: {error}", "parameters": {}, "bytes_in": 0, "bytes_out": 0}
        with self._changed:
            self._entries.append({**entry, "started": now, "ended": now})

    def entries(self, since: float = 0) -> list[dict[str, Any]]:
        """Return the requests that started at `since` or later, ordered by their start."""
        with self._changed:
            self._changed.wait_for(lambda: self._sending == 0, _SETTLE_S)
            copies = [dict(entry) for entry in self._entries if entry["started"] >= since]
        return sorted(copies, key=lambda entry: entry["started"])

    def clear(self) -> None:
        """Remove all entries."""
        with self._changed:
            self._changed.wait_for(lambda: self._sending == 0, _SETTLE_S)
            self._entries.clear()


def rounds(entries: Iterable[dict[str, Any]]) -> int:
    """Return the number of sequential round trips of the entries.

    This is the length of the longest chain of requests that each began after the previous one was
    answered; overlapping requests count once. A request begins when the daemon reads it. To see
    requests overlap, delay the answers with the setting latency_ms.
    """
    count, answered = 0, float("-inf")
    for entry in sorted(entries, key=lambda item: item["ended"]):
        if entry["started"] >= answered:
            count += 1
            answered = entry["ended"]
    return count
