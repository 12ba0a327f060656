# SPDX-License-Identifier: GPL-2.0-or-later
"""A client that writes numbered rows until it is killed.

    python -m harness.database_writer CONNINFO SECONDS_BETWEEN_ROWS PATIENCE_IN_SECONDS NUMBER_BEFORE_FIRST

It prints a line of JSON for each row: "t" is the monotonic time of the answer, "number" the row's
number, "node" the node that has acknowledged its commit, or "error" the reason why none has. A row
without an answer may exist or not. Its number is never used again.
"""

import json
import signal
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg

PAUSE_AFTER_ERROR_S = 0.05


def _expire(_number: int, _frame: Any) -> None:
    raise TimeoutError("no answer in time")


@contextmanager
def _patience(seconds: float) -> Iterator[None]:
    """Raise TimeoutError in the with statement when it takes too long.

    A timeout of psycopg would cancel the commit, and the server acknowledges a cancelled commit
    although no standby has confirmed it.
    """
    signal.setitimer(signal.ITIMER_REAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


def _connect(conninfo: str) -> tuple[psycopg.Connection, str]:
    """Return a connection, and the name of the node."""
    connection = psycopg.connect(conninfo, autocommit=True)
    row = connection.execute("SELECT current_setting('cluster_name')").fetchone()
    assert row is not None  # a SELECT without FROM returns one row
    return connection, row[0]


def main() -> None:
    """Write rows until killed."""
    conninfo, pause_s, patience_s = sys.argv[1], float(sys.argv[2]), float(sys.argv[3])
    signal.signal(signal.SIGALRM, _expire)
    connection: psycopg.Connection | None = None
    number, node = int(sys.argv[4]), ""
    while True:
        number += 1
        result: dict[str, Any] = {"number": number}
        try:
            with _patience(patience_s):
                if connection is None:
                    connection, node = _connect(conninfo)
                connection.execute("INSERT INTO written (number) VALUES (%s)", [number])
            result["node"] = node
        except (psycopg.Error, TimeoutError) as error:
            result["error"] = str(error)
            if connection is not None:
                connection.close()
                connection = None
        print(json.dumps({"t": time.monotonic(), **result}), flush=True)
        time.sleep(max(PAUSE_AFTER_ERROR_S, pause_s) if "error" in result else pause_s)


if __name__ == "__main__":
    main()
