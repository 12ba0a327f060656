# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs an agent on the nodes of a lab as Pacemaker's executor does, and keeps the results."""

import contextlib
import os
import re
import signal
import subprocess
import time
import uuid
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab import netns, node, priority, state
from lab.aws.request_log import rounds
from lab.handle import Lab
from lab.process import PROC, Process, in_namespace
from lab.state import until

from harness import executor

BUILD = state.BUILD
AGENTS = BUILD / "agents"
INSTALLED = "/usr/lib/ocf/resource.d/aws"
RSCTMP = "/run/resource-agents"
# Temporary files; the writer renames or removes them.
ASIDE = ".new-*"
REASON = "ocf-exit-reason:"
REASON_MAX = 128
TIMEOUT_MS = 20000
# The interval of recurring monitors. None of them comes in turn, because such a monitor does not
# repeat what the last one has said.
INTERVAL_MS = 3600000
BEGIN_TIMEOUT_S = 10
# Poll interval for a finished action whose stdout a child process still holds.
HELD_S = 1
# The nodes' path. The file is also in the node's directory of the lab.
LOG_FILE = "/tmp/agent.log"
# The length of the shortest secret, a secret access key.
SECRET_MIN = 40
# How entries of running_params.c and repeated_warning.c begin.
NOT_SECRET = re.compile(r"OCF_RESKEY_\w+=|\d+ \d+ \d+\n")
# Exit code of `timeout -s KILL` after it has killed the command.
KILLED = 128 + signal.SIGKILL
MARK = "OCF_AWS_TEST_MARK"

# Texts that no output may contain.
FORBIDDEN = re.compile(
    r"AWS4-HMAC-SHA256|Authorization:|Signature=|X-Amz-Security-Token", re.IGNORECASE
)
SANITIZER = re.compile(r"\w+Sanitizer|runtime error:")


def agents() -> list[str]:
    """Return the names of all agents that were built."""
    found = [path.name for path in AGENTS.iterdir() if not path.suffix and os.access(path, os.X_OK)]
    return sorted(found)


def _operation(action: str, interval_ms: int | None) -> str:
    """Return the operation under which the executor's environment for an action was recorded."""
    if action == "monitor":
        return executor.PROBE if interval_ms is None else executor.MONITOR
    if action == "validate-all":
        return executor.VALIDATE
    # The executor treats all other actions alike, including those that an agent does not know.
    return action if action in ("stop", "reload-agent", "meta-data") else "start"


def ocf_environment(
    agent: str,
    action: str,
    *,
    instance: str = "vip",
    timeout_ms: int = TIMEOUT_MS,
    interval_ms: int | None = None,
    depth: int | None = None,
    clone: bool = False,
    **parameters: str,
) -> dict[str, str]:
    """Return the variables that Pacemaker sets for an action, from a recording; a monitor without
    an interval is a probe. Parameters are given without OCF_RESKEY_.
    """
    recorded = executor.environment(_operation(action, interval_ms), clone=clone)
    own = {
        "OCF_RESOURCE_INSTANCE": instance,
        "OCF_RESOURCE_TYPE": agent,
        "OCF_RESKEY_CRM_meta_timeout": str(timeout_ms),
        "OCF_RESKEY_CRM_meta_interval": str(interval_ms),
        "OCF_RESKEY_CRM_meta_name": action,
        "OCF_RESKEY_CRM_meta_id": instance,
        "OCF_RESKEY_CRM_meta_type": agent,
    }
    found = {name: own.get(name, value) for name, value in recorded.items()}
    if depth is not None:
        found["OCF_CHECK_LEVEL"] = str(depth)
    return found | {f"OCF_RESKEY_{name}": value for name, value in parameters.items()}


def contains_secret(text: str, secrets: Iterable[str]) -> bool:
    """Return whether a public text contains a secret."""
    return bool(FORBIDDEN.search(text)) or any(secret in text for secret in secrets)


@dataclass(frozen=True)
class Outcome:
    """The result of one action."""

    action: str
    code: int
    stdout: str
    stderr: str
    # Requests of the node to AWS and the metadata service during the action, ordered by their
    # start.
    requests: list[dict[str, Any]] = field(repr=False, default_factory=list)
    # Processes that the action has left behind.
    left: list[Process] = field(default_factory=list)

    @property
    def violations(self) -> list[str]:
        """Violations of rules that hold for every action."""
        found = []
        # timeout(1) kills itself together with the command.
        if self.code in (KILLED, -signal.SIGKILL):
            found.append("killed at its timeout")
        if SANITIZER.search(self.stderr):
            found.append("a sanitizer reported an error")
        if self.left:
            found.append(f"{len(self.left)} processes were left behind")
        return found

    @property
    def reasons(self) -> list[str]:
        """The exit reasons; Pacemaker keeps the last."""
        lines = self.stderr.splitlines()
        return [line.removeprefix(REASON) for line in lines if line.startswith(REASON)]

    @property
    def reason(self) -> str:
        """The exit reason; asserts that there is exactly one, and that Pacemaker can show it."""
        (reason,) = self.reasons
        assert len(reason.encode()) <= REASON_MAX, reason
        return reason

    def asked(self, service: str, *regions: str) -> list[dict[str, Any]]:
        """Return the requests to one service, in some regions or in all."""
        return [
            entry
            for entry in self.requests
            if entry["service"] == service and (not regions or entry["region"] in regions)
        ]

    def calls(self, service: str = "ec2", *regions: str) -> list[str]:
        """Return the actions of the requests to one service, in some regions or in all."""
        return [entry["action"] for entry in self.asked(service, *regions)]

    def rounds(self, service: str = "ec2", *regions: str) -> int:
        """Return the number of sequential round trips to one service, in some regions or in all."""
        return rounds(self.asked(service, *regions))


def processes_of(lab: Lab, where: str) -> list[Process]:
    return in_namespace("net", {netns.path(lab.files.netns(where)).stat().st_ino})


def processes_with(lab: Lab, where: str, mark: str) -> list[Process]:
    """Return all processes of a node that have inherited a mark in their environment."""
    needle = f"{MARK}={mark}".encode()
    found = []
    for process in processes_of(lab, where):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            environment = (PROC / str(process.pid) / "environ").read_bytes()
            if needle in environment.split(b"\0"):
                found.append(process)
    return found


class Running:
    """An action that is running."""

    def __init__(self, lab: Lab, where: str, program: str, action: str, argv: list[str], mark: str):
        self._lab, self._where, self._mark = lab, where, mark
        self._program, self._action = program, action
        self._began = time.monotonic()
        with priority.niceness(priority.URGENT):
            self._process = subprocess.Popen(
                node.command(lab.files, where, argv),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
                text=True,
                start_new_session=True,
            )
        priority.prefer_session(self._process.pid)

    def _processes(self) -> list[Process]:
        return processes_with(self._lab, self._where, self._mark)

    def agent_pid(self) -> int | None:
        """The pid of the agent itself; None before its start and after its end."""
        for process in self._processes():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if os.readlink(PROC / str(process.pid) / "exe") == self._program:
                    return process.pid
        return None

    def requests(self) -> list[dict[str, Any]]:
        """The node's requests since the start of the action."""
        return [
            entry
            for entry in self._lab.control.requests(since=self._began)
            if entry["node"] == self._where
        ]

    def signal(self, number: signal.Signals) -> None:
        """Send a signal to the agent only."""
        os.kill(until(self.agent_pid, BEGIN_TIMEOUT_S, f"{self._action} to run"), number)

    def kill(self) -> None:
        """Kill the agent, as the executor does at a timeout."""
        self.signal(signal.SIGKILL)
        self._process.wait()

    def ended(self) -> bool:
        """Return whether the action has ended, so that outcome() does not wait."""
        return self._process.poll() is not None

    def wait(self) -> Outcome:
        """Wait for the end of the action, however it ends; processes left behind are killed."""
        left = []
        while True:
            try:
                stdout, stderr = self._process.communicate(timeout=HELD_S)
                break
            except subprocess.TimeoutExpired:
                if self.ended():
                    # A process that still holds the output open was left behind.
                    left += self._kill_left()
        code = self._process.returncode
        left += self._kill_left()
        return Outcome(self._action, code, stdout, stderr, self.requests(), left)

    def _is_server(self, process: Process) -> bool:
        """A start of postgresql leaves its server, which has the environment but is not of root."""
        if (Path(self._program).name, self._action) != ("postgresql", "start"):
            return False
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            return "\nUid:\t0\t" not in (PROC / str(process.pid) / "status").read_text()
        return True

    def _kill_left(self) -> list[Process]:
        left = [process for process in self._processes() if not self._is_server(process)]
        for process in left:
            process.kill()
        return left

    def outcome(self) -> Outcome:
        """Wait for the end; asserts that it comes before the timeout and leaves no process."""
        outcome = self.wait()
        assert not outcome.violations, f"{', '.join(outcome.violations)}: {outcome}"
        return outcome


class Runner:
    """Runs one agent without a cluster, and keeps every outcome for check_secrets()."""

    def __init__(self, lab: Lab, agent: str, **parameters: str):
        self.lab, self.agent, self.parameters = lab, agent, parameters
        # The nodes' path.
        self.program = f"{INSTALLED}/{agent}"
        self.secrets: set[str] = set()
        self._said: list[str] = []

    def begin(
        self,
        where: str,
        action: str,
        *,
        timeout_ms: int = TIMEOUT_MS,
        grace_ms: int = 0,
        environment: dict[str, str] | None = None,
        wrapper: Iterable[str] = (),
        **more: Any,
    ) -> Running:
        """Start an action, which is killed `grace_ms` after its timeout.

        `more` is passed to ocf_environment(); None removes a parameter. `wrapper` is a command line
        prefix.
        """
        mark = uuid.uuid4().hex
        self._log_file(where).touch()  # Pacemaker creates it, and an agent does not
        options = {**self.parameters, **more}
        known = {name: value for name, value in options.items() if value is not None}
        variables = ocf_environment(self.agent, action, timeout_ms=timeout_ms, **known)
        variables |= {"PCMK_debug": "yes", "PCMK_logfile": LOG_FILE, MARK: mark}
        variables |= environment or {}
        argv = ["env", *(f"{name}={value}" for name, value in variables.items())]
        # Like the executor, this kills the whole process group at the timeout.
        argv += ["timeout", "-s", "KILL", f"{(timeout_ms + grace_ms) / 1000}"]
        argv += [*wrapper, self.program, *action.split()]
        return Running(self.lab, where, self.program, action, argv, mark)

    def __call__(self, where: str, action: str, **more: Any) -> Outcome:
        """Run an action to its end."""
        return self.end(self.begin(where, action, **more))

    def end(self, running: Running, *, check: bool = True) -> Outcome:
        """Wait for the end of an action; with `check` assert that it violated no rule."""
        outcome = running.outcome() if check else running.wait()
        self._said += [outcome.stdout, outcome.stderr]
        return outcome

    def probe(self, where: str, **more: Any) -> Outcome:
        """Run the monitor that Pacemaker uses to find out whether a resource is active."""
        return self(where, "monitor", **more)

    def monitor(self, where: str, **more: Any) -> Outcome:
        """Run the recurring monitor."""
        return self(where, "monitor", interval_ms=INTERVAL_MS, **more)

    def start(self, where: str, **more: Any) -> Outcome:
        return self(where, "start", **more)

    def stop(self, where: str, **more: Any) -> Outcome:
        return self(where, "stop", **more)

    def held(self, where: str, action: str, call: str, **more: Any) -> Running:
        """Start an action that waits for the answer to one kind of call to EC2."""
        self.lab.fault("ec2", "hang", action=call)
        running = self.begin(where, action, timeout_ms=60000, api_timeout="50s", **more)
        until(
            lambda: any(entry["action"] == call for entry in running.requests()),
            BEGIN_TIMEOUT_S,
            f"the {action} to call {call}",
        )
        return running

    # --- addresses of a node -----

    def processes(self, where: str) -> list[Process]:
        """Return the agent's processes on a node, including those that a start has left running
        intentionally.

        outcome() ignores the latter, because they do not inherit the environment of the action.
        """
        found = []
        for process in processes_of(self.lab, where):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                program = os.readlink(PROC / str(process.pid) / "exe")
                if program.removesuffix(" (deleted)") == self.program:  # deleted by an upgrade
                    found.append(process)
        return found

    def _log_file(self, where: str) -> Path:
        return self.lab.files.node(where) / LOG_FILE.lstrip("/")

    def log(self, where: str) -> str:
        """Return the agent's lines in Pacemaker's log on a node since the last clean()."""
        path = self._log_file(where)
        return path.read_text() if path.exists() else ""

    def state_dir(self, where: str) -> Path:
        """Return the directory of the agents' state on a node, as a path of this host."""
        first = node.running(self.lab.files, where)
        assert first is not None, f"{where} is off"
        return PROC / str(first.pid) / "root" / RSCTMP.lstrip("/") / "ocf-aws"

    def empty_cache(self, where: str) -> None:
        """Empty the caches of a node. The markers of started resources are empty, and stay."""
        self.learn_secrets(where)
        for entry, content in self.state_files(where).items():
            if content:
                entry.unlink(missing_ok=True)

    def state_files(self, where: str) -> dict[Path, bytes]:
        """Read the state files of a node. A tickler that ends meanwhile removes its own."""
        found = {}
        for entry in sorted(filter(Path.is_file, self.state_dir(where).glob("*"))):
            with contextlib.suppress(FileNotFoundError):
                found[entry] = entry.read_bytes()
        return found

    def clean(self) -> None:
        """Forget the outcomes, and empty the caches and logs of all nodes."""
        self._said.clear()
        for where in self.lab.topology.nodes:
            self.lab.exec(where, "rm", "-rf", f"{RSCTMP}/ocf-aws", LOG_FILE)

    @contextlib.contextmanager
    def state_mounted(self, where: str, options: str) -> Iterator[None]:
        """Mount a tmpfs with these options over a node's state directory, for a with statement."""
        self.lab.exec(where, "mkdir", "-p", RSCTMP)
        self.lab.exec(where, "mount", "-t", "tmpfs", "-o", options, "tmpfs", RSCTMP)
        try:
            yield
        finally:
            self.lab.exec(where, "umount", RSCTMP)

    @contextlib.contextmanager
    def state_read_only(self, where: str) -> Iterator[None]:
        """Make the state directory of a node read-only, for a with statement."""
        self.lab.exec(where, "mount", "--bind", RSCTMP, RSCTMP)
        self.lab.exec(where, "mount", "-o", "remount,bind,ro", RSCTMP)
        try:
            yield
        finally:
            self.lab.exec(where, "umount", RSCTMP)

    def learn_secrets(self, where: str) -> set[str]:
        """Return the secrets in a node's cache, and remember them.

        An entry has one line about itself, then either a token, or key, secret, session token, time
        of expiry and source. The id of a key is not a secret. The parameters of a resource and what
        its last monitor said are none either.
        """
        dump = ""
        for entry in self.state_dir(where).glob("*"):
            if entry.is_file():
                content = entry.read_text(errors="replace").partition("\n")[2]
                dump += "" if NOT_SECRET.match(content) else f"{content}\n"
        words = {word for word in dump.split() if len(word) >= SECRET_MIN}
        found = {word for word in words if not word.startswith("arn:")}
        self.secrets |= found
        return found

    def outputs_with_secrets(self) -> list[str]:
        """Return the outcomes and logs since the last clean() that contain a secret."""
        for where in self.lab.topology.nodes:
            self.learn_secrets(where)
        texts = [*self._said, *map(self.log, self.lab.topology.nodes)]
        return [text for text in texts if contains_secret(text, self.secrets)]

    def check_secrets(self) -> None:
        """Assert that no outcome and no log since the last clean() contains a secret."""
        found = self.outputs_with_secrets()
        assert not found, found[0]
