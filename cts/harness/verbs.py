# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator who uses the commands of `ocf-aws` that change a cluster."""

import contextlib
import json
import re
import subprocess
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from lab.handle import Lab
from lab.state import until
from lab.topology import SCENARIOS

from harness import setup, status
from harness.closed_network import close
from harness.lab_names import lab_name

DONE, REFUSED, INCOMPLETE, WRONG_CALL = range(4)
_WRITING = "/tmp/writing"


@dataclass
class Verbs(setup.Operator):
    def verb(self, node: str, *words: str, code: int = DONE) -> str:
        done = self.attempt(node, "ocf-aws", *words)
        assert done.returncode == code, done.stdout
        return done.stdout

    def outcome(self, node: str, *words: str) -> dict[str, Any]:
        """Give a command with --json, and return its object."""
        done = self.lab.exec(node, "ocf-aws", *words, "--json", check=False, timeout_s=600)
        print(done.stderr)
        outcome: dict[str, Any] = json.loads(done.stdout)
        assert outcome["result"] == ("done", "refused", "incomplete", "error")[done.returncode]
        return outcome

    def at_once(self, *words: str) -> list[str]:
        """Give the same command on all nodes."""
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda node: self.verb(node, *words), self.nodes))

    def roles(self, service: str) -> list[str]:
        """Return all nodes, beginning with the active one."""
        active = status.ask(self.lab, self.nodes[0]).services[service]["active"]
        at = self.nodes.index(active)
        return self.nodes[at:] + self.nodes[:at]

    def section(self, scope: str) -> str:
        return self.lab.exec(self.nodes[0], "cibadmin", "--query", "--scope", scope).stdout

    def has_leftovers(self) -> bool:
        text = self.section("configuration")
        return any(word in text for word in ("ocf-aws-operation", "aws-drained", "aws-stopped"))

    def switch_over(self, service: str, times: int) -> None:
        """Give the command in turn on the active node, on the target, and on any third node."""
        for turn in range(times):
            nodes = self.roles(service)
            said = self.verb(nodes[turn % len(nodes)], "switchover", service, "--to", nodes[1])
            assert f"{service} runs on {nodes[1]} and answers; clients waited" in said
            assert self.roles(service)[0] == nodes[1]
            assert not self.has_leftovers()

    def reboot(self, *nodes: str) -> None:
        for node in nodes:
            self.lab.exec(node, "sync", "--file-system", "/var/lib/pacemaker")
            self.lab.kill(node)
        self.lab.repair()
        for node in nodes:
            self.attempt(node, "systemctl", "is-system-running", "--wait")

    def patch_all(self, work: Callable[[str], None]) -> None:
        """Tell all nodes at the same moment, as Patch Manager may."""
        away: set[str] = set()

        def patch(node: str) -> None:
            self.verb(node, "drain", "--timeout=18min")
            away.add(node)
            work(node)
            assert away == {node}
            away.remove(node)
            self.verb(node, "undrain")

        with ThreadPoolExecutor() as pool:
            list(pool.map(patch, self.nodes))

    def shut_down_and_start(self) -> None:
        self.verb(self.nodes[0], "stop", "--all")
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: self.run(node, "systemctl", "stop", "corosync"), self.nodes))
        self.reboot(*self.nodes)
        self.verb(self.nodes[-1], "start", "--all")


@contextlib.contextmanager
def formed(name: str, drawn: setup.Drawn, **options: object) -> Iterator[Verbs]:
    scenario = close(SCENARIOS["three-zones"](len(drawn.node_names)))
    with setup.formed(lab_name(name), scenario, drawn, setup.form_all, **options) as lab:
        yield Verbs(lab)


@contextlib.contextmanager
def writing(lab: Lab, command: str) -> Iterator[None]:
    """Let the client write all the time. It must succeed again at the end."""

    def count() -> int:
        return len(lab.exec("client", "cat", setup.ACKNOWLEDGED).stdout)

    lab.exec("client", "touch", _WRITING, setup.ACKNOWLEDGED)
    loop = f"while [ -e {_WRITING} ]; do {setup.write(command)}; sleep 0.2; done >/dev/null 2>&1"
    with subprocess.Popen(lab.command("client", "sh", "-c", loop)):
        try:
            yield
            before = count()
            until(lambda: count() > before, status.SETTLE_S, "a write")
        finally:
            lab.exec("client", "rm", _WRITING)


def agreed(command: str) -> str:
    """Add --yes to a command that would ask."""
    asks = re.match("ocf-aws (discard|resume|take-over|repair|upgrade)\\b", command)
    return f"{command} --yes" if asks else command
