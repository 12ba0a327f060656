# SPDX-License-Identifier: GPL-2.0-or-later
"""An ssh connection to a machine, over which the functions of acceptance.remote are called."""

from __future__ import annotations

import contextlib
import itertools
import json
import queue
import shlex
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from acceptance.language import tr
from acceptance.remote import client, node, server
from acceptance.remote.commands import Failed

Result = TypeVar("Result")

CONNECT_S = 45
CALL_S = 60
_HEARTBEAT_S = 10
_SSH_OPTIONS = ("BatchMode=yes", "ConnectTimeout=15", "ServerAliveInterval=5")
# Each module imports only those before it.
_MODULES = (
    *("commands", "status", "aws", "processes", "node"),
    *("recovery", "faults", "client", "held", "server"),
)
# The functions of these modules may run twice.
_REPEATABLE = (node.__name__, client.__name__)
# Loads the modules from the first line of the input. sudo removes the variable SSH_CONNECTION.
_LOADER = """
import json, os, sys, types
os.environ["SSH_CONNECTION"] = sys.argv[1]
for name, source in json.loads(input()):
    sys.modules[name] = module = types.ModuleType(name)
    exec(compile(source, name, "exec"), vars(module))
module.serve()
"""
_PYTHON = 'python3 -I -c "exec(\\"$0\\")" "$SSH_CONNECTION"'
_AS_ROOT = 'sudo="sudo -n"; [ "$(id -u)" != 0 ] || sudo=; exec $sudo '


class Unreachable(Failed):
    """A machine does not answer."""


def _program() -> str:
    folder = Path(server.__file__).parent
    sources = [(f"acceptance.remote.{name}", (folder / f"{name}.py")) for name in _MODULES]
    modules = [(name, path.read_text(encoding="utf-8")) for name, path in sources]
    return json.dumps([("acceptance", ""), ("acceptance.remote", ""), *modules])


def _remote_command(as_root: bool) -> str:
    # The loader is passed as one line, because not every login shell accepts more.
    loader = json.dumps(_LOADER)[1:-1]
    return shlex.join(["sh", "-c", (_AS_ROOT if as_root else "exec ") + _PYTHON, loader])


class _Session:
    """One process of ssh. Threads may call at the same time."""

    def __init__(self, host: str, argv: list[str]):
        self._host = host
        self._errors = tempfile.TemporaryFile("w+", errors="replace")  # noqa: SIM115
        # Ctrl-C must not reach ssh: the connection is needed for the recovery.
        self._ssh = subprocess.Popen(
            argv,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self._errors,
            encoding="utf-8",
            errors="replace",
            start_new_session=True,
        )
        self._numbers = itertools.count()
        self._waiting: dict[int, queue.SimpleQueue[dict[str, Any] | None]] = {}
        self._writing = threading.Lock()
        self.ended = threading.Event()
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        assert self._ssh.stdout is not None
        for line in self._ssh.stdout:
            # Start-up files of the shell may print something, too.
            if line.startswith("{") and line.endswith("}\n"):
                answer = json.loads(line)
                if waiting := self._waiting.get(answer["id"]):
                    waiting.put(answer)
        self._ssh.wait()
        self.ended.set()
        for waiting in list(self._waiting.values()):
            waiting.put(None)

    def exchange(self, line: Callable[[int], str], timeout_s: float) -> dict[str, Any]:
        """Send the line that is made from a new number, and return the answer with that number."""
        assert self._ssh.stdin is not None
        number = next(self._numbers)
        waiting = self._waiting[number] = queue.SimpleQueue()
        try:
            # If ssh has ended, the reader reports that.
            with self._writing, contextlib.suppress(OSError, ValueError):
                self._ssh.stdin.write(line(number) + "\n")
                self._ssh.stdin.flush()
            answer = None if self.ended.is_set() else waiting.get(timeout=timeout_s)
        except queue.Empty:
            raise Unreachable(tr("{host} does not answer", host=self._host)) from None
        finally:
            del self._waiting[number]
        if answer is None:
            self._errors.seek(0)
            said = self._errors.read().strip()
            raise Unreachable(tr("ssh to {host} has ended: {said}", host=self._host, said=said))
        return answer

    def close(self) -> None:
        """End ssh. The other side then recovers its node, if that is necessary."""
        assert self._ssh.stdin is not None
        with contextlib.suppress(OSError):
            self._ssh.stdin.close()
        self._ssh.terminate()
        self._ssh.wait()


class Machine:
    """A node or the client. A call connects again if the connection has ended."""

    def __init__(self, host: str, ssh: list[str], as_root: bool):
        self.host = host
        options = [word for option in _SSH_OPTIONS for word in ("-o", option)]
        self._argv = [*ssh, *options, "-T", "--", host, _remote_command(as_root)]
        self._session: _Session | None = None
        self._connecting = threading.Lock()
        self._closed = False
        # The number of connections so far.
        self.connections = 0
        # The machine's clock minus time.monotonic() here.
        self.offset_s = 0.0
        # Calls that each new connection makes first.
        self.greeting: list[tuple[Callable[..., Any], tuple[Any, ...]]] = []

    def _invoke(
        self, session: _Session, function: Callable[..., Any], arguments: Any, timeout_s: float
    ) -> dict[str, Any]:
        call = {"module": function.__module__, "function": function.__name__}
        line = lambda number: json.dumps(call | {"id": number, "arguments": arguments})
        answer = session.exchange(line, timeout_s)
        if "error" in answer:
            raise Failed(f"{self.host}: {answer['error']}")
        return answer

    def _measure_offset(self, session: _Session) -> None:
        def measure() -> tuple[float, float]:
            before = time.monotonic()
            there = self._invoke(session, server.clock, (), CALL_S)["result"]
            after = time.monotonic()
            return after - before, there - (before + after) / 2

        _round_trip_s, self.offset_s = min(measure() for _ in range(3))

    def _beat(self, session: _Session) -> None:
        while not session.ended.wait(_HEARTBEAT_S):
            with contextlib.suppress(Unreachable):
                self._invoke(session, server.clock, (), _HEARTBEAT_S)

    def _connect(self) -> _Session:
        with self._connecting:
            if self._closed:
                raise Unreachable(tr("{host} does not answer", host=self.host))
            if self._session is None or self._session.ended.is_set():
                session = self._session = _Session(self.host, self._argv)
                try:
                    session.exchange(lambda _number: _program(), CONNECT_S)
                    self._measure_offset(session)
                    for function, arguments in self.greeting:
                        self._invoke(session, function, arguments, CALL_S)
                except BaseException:
                    session.close()
                    raise
                self.connections += 1
                threading.Thread(target=self._beat, args=(session,), daemon=True).start()
            return self._session

    def timed(
        self, function: Callable[..., Result], *arguments: Any, timeout_s: float = CALL_S
    ) -> tuple[float, Result]:
        """Call a function there. Returns when it has ended, as time.monotonic(), and its result."""
        answer = self._invoke(self._connect(), function, arguments, timeout_s)
        return answer["time"] - self.offset_s, answer["result"]

    def call(
        self, function: Callable[..., Result], *arguments: Any, timeout_s: float = CALL_S
    ) -> Result:
        """Call a function there. One that only reads survives the end of its connection."""
        session = self._connect()
        try:
            return self._invoke(session, function, arguments, timeout_s)["result"]
        except Unreachable:
            if not session.ended.is_set() or function.__module__ not in _REPEATABLE:
                raise
        return self.timed(function, *arguments, timeout_s=timeout_s)[1]

    def close(self) -> None:
        self._closed = True
        if self._session is not None:
            self._session.close()
