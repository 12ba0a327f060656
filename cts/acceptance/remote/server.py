# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the functions that the operator's side calls, and recovers the node when that side is gone.

Each line of the input is a call, and each line of the output the result of one, in JSON.
"""

import contextlib
import json
import os
import select
import signal
import sys
import threading
import time
import traceback
from typing import Any, Dict, Iterator, List

from acceptance.remote import recovery
from acceptance.remote.commands import Failed

# The operator's side calls more often. A connection that breaks may never report its end.
SILENCE_S = 60

_writing = threading.Lock()


def clock() -> float:
    return time.time()


def _write(document: Dict[str, Any]) -> None:
    with _writing, contextlib.suppress(BrokenPipeError):
        sys.stdout.write(json.dumps(document) + "\n")
        sys.stdout.flush()


def _answer(call: Dict[str, Any]) -> None:
    try:
        function = getattr(sys.modules[call["module"]], call["function"])
        outcome = {"result": function(*call["arguments"])}
    except Failed as error:
        outcome = {"error": str(error)}
    except Exception:  # noqa: BLE001 - the operator's side reports it
        outcome = {"error": traceback.format_exc()}
    _write(dict(outcome, id=call["id"], time=clock()))


def _lines() -> Iterator[bytes]:
    """Yield the lines of the input until its end, or until it is silent."""
    rest = b""
    while select.select([0], [], [], SILENCE_S)[0]:
        data = os.read(0, 65536)
        if not data:
            return
        *lines, rest = (rest + data).split(b"\n")
        yield from lines


def serve() -> None:
    signal.signal(signal.SIGHUP, lambda _number, _frame: None)
    calls: List[threading.Thread] = []
    try:
        _write({"id": 0, "result": None, "time": clock()})
        for line in _lines():
            calls = [call for call in calls if call.is_alive()]
            calls.append(threading.Thread(target=_answer, args=(json.loads(line.decode()),)))
            calls[-1].start()
    finally:
        for call in calls:
            call.join()
        recovery.finish()
