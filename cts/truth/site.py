# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster with enforced security groups, its operator, and its clients."""

import contextlib
import json
import shlex
import subprocess
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness import closed_network, setup
from harness.agent_runner import BUILD
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import REGION, SCENARIOS

from truth.reading import Reading
from truth.services import POSTGRESQL, Service

CLIENTS = ("client", "client-c")
FIRST_NODES = ("n1", "n2")
HEALTHY_S = 240
COMMAND_S = 300
ANSWER_S = 3
# `sql STATEMENT...` in a script of a node.
_FUNCTIONS = """
sql() { printf '%s;\\n' "$@" | runuser -u postgres -- env --chdir=/ psql -h /tmp -qAt -v ON_ERROR_STOP=1; }
"""
_SCHEMA = r"""
sql "CREATE ROLE shop LOGIN PASSWORD 'secret'" 'CREATE DATABASE shop OWNER shop' '\c shop' \
    'SET ROLE shop' 'CREATE TABLE orders (id serial)'
"""


def within(seconds: float, condition: Callable[[], Any], interval_s: float = 1) -> bool:
    """Return whether a condition becomes true in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() >= deadline:
            return False
        time.sleep(interval_s)
    return True


@dataclass
class _Operator(setup.Operator):
    """Writes to a log, because several work at once. Not all instances are nodes of the cluster."""

    members: tuple[str, ...] = FIRST_NODES
    note: Callable[[str], None] = print

    @property
    def nodes(self) -> list[str]:
        return list(self.members)

    def attempt(self, where: str, *argv: str) -> subprocess.CompletedProcess:
        line = f"cd {setup.HOME}; exec {shlex.join(argv)} 2>&1"
        done = self.lab.exec(where, "sh", "-c", line, timeout_s=setup.SCRIPT_S, check=False)
        self.note(f"{where}: {shlex.join(argv)}\n{done.stdout}exit code {done.returncode}")
        return done

    def run(self, where: str, *argv: str) -> str:
        done = self.attempt(where, *argv)
        if done.returncode != 0:
            raise LabError(f"{where}: {argv[-1]} ended with {done.returncode}: {done.stdout}")
        return done.stdout


class Site:
    """Methods raise LabError when something cannot be done. `log` is the file of their notes."""

    def __init__(self, lab: Lab, log: Path):
        self.lab = lab
        self.log = log
        self.operator = _Operator(lab, note=self.note)
        self.acknowledged: set[int] = set()
        # Keeps one thread from asking a node while another one reboots it.
        self.power = threading.Lock()

    def note(self, text: str) -> None:
        with self.log.open("a") as file:
            print(f"--- {time.strftime('%T')} {text}", file=file)

    @property
    def running(self) -> list[str]:
        return list(filter(self.lab.is_running, self.operator.nodes))

    # --- the operator ---

    def script(self, node: str, text: str, variables: dict[str, str]) -> str:
        """Run a shell script, which ends at its first error, and return its output."""
        assignments = [f"{name}={value}" for name, value in variables.items()]
        argv = ["env", *assignments, "sh", "-ec", _FUNCTIONS + text]
        done = self.lab.exec(node, *argv, check=False, timeout_s=COMMAND_S)
        if done.returncode != 0:
            self.note(f"{node}: this script has failed:\n{text}")
            raise LabError(f"{node}: a script ended with {done.returncode}: {done.stderr.strip()}")
        return done.stdout

    def aws(self, service: str, operation: str, **parameters: Any) -> Any:
        return self.lab.control.aws(REGION, service, operation, **parameters)

    def ec2(self, operation: str, **parameters: Any) -> Any:
        return self.aws("ec2", operation, **parameters)

    def install(self, service: Service, *nodes: str) -> None:
        for node in nodes:
            self.script(node, service.install, service.variables)

    def apply(self, service: Service, *options: str) -> None:
        """Run `ocf-aws setup`, aws.sh and `ocf-aws apply`."""
        self.operator.write_files(service.name, *options)
        self.operator.run_aws(service.name)
        self.operator.apply(service.name)

    def protect(self, service: Service) -> None:
        self.install(service, *self.operator.nodes)
        reach = f"--ip={service.address}", f"--clients={closed_network.CLIENTS}"
        self.apply(service, *service.options, *reach)

    def create_table(self) -> None:
        self.script(self.require_active(POSTGRESQL), _SCHEMA, {})

    # --- Pacemaker ---

    def active(self, service: Service) -> str | None:
        """Return the running node that has the address of the service."""
        for node in self.running:
            shown = self.lab.exec(node, "ip", "-o", "address", "show", "to", service.address)
            if shown.stdout:
                return node
        return None

    def require_active(self, service: Service) -> str:
        return until(lambda: self.active(service), HEALTHY_S, f"{service.name} to start", 1)

    def has_started(self, service: Service, node: str) -> bool:
        """Return whether Pacemaker runs the service itself on a node, as the active one."""
        found = self.lab.exec(node, "crm_mon", "--output-as=xml", check=False)
        if found.returncode != 0:
            return False
        wanted = (
            "[@role='Promoted']" if service is POSTGRESQL else f"[@id='{service.name}-service']"
        )
        return (
            ET.fromstring(found.stdout).find(f".//resource{wanted}/node[@name='{node}']")
            is not None
        )

    def is_idle(self) -> bool:
        for node in self.running:
            asked = ["crmadmin", "--timeout=3s", "--status", node]
            if "S_IDLE" in self.lab.exec(node, *asked, check=False).stdout:
                return True
        return False

    # --- ocf-aws ---

    def read(self, node: str, command: str) -> Reading:
        done = self.lab.exec(node, "ocf-aws", command, "--json", check=False, timeout_s=COMMAND_S)
        try:
            return Reading(done.returncode, json.loads(done.stdout))
        except ValueError:
            said = done.stdout + done.stderr
            raise LabError(f"{node}: {command} ended with {done.returncode}: {said}") from None

    def show(self, node: str) -> subprocess.CompletedProcess:
        """Run `ocf-aws status` for a reader, and keep its text in the log."""
        return self.operator.attempt(node, "ocf-aws", "status")

    def check_until_well(self, node: str, seconds: float) -> Reading:
        """Return the first check that is 0, or the last one. A check costs more than a status."""
        deadline = time.monotonic() + seconds
        while True:
            within(deadline - time.monotonic(), self.is_idle)
            reading = self.read(node, "check")
            if reading.code == 0 or time.monotonic() >= deadline:
                return reading
            within(10, lambda: self.read(node, "status").code == 0, 2)

    # --- the clients ---

    def _query(self, client: str, statement: str) -> subprocess.CompletedProcess:
        login = f"host={POSTGRESQL.address} user=shop password=secret connect_timeout={ANSWER_S}"
        argv = ["timeout", str(2 * ANSWER_S), "psql", login, "-qAtc", statement]
        return self.lab.exec(client, *argv, check=False)

    def _is_served(self, service: Service, client: str) -> bool:
        if service is POSTGRESQL:
            done = self._query(client, "INSERT INTO orders DEFAULT VALUES RETURNING id")
            if done.returncode == 0:
                self.acknowledged.add(int(done.stdout))
            return done.returncode == 0
        url = f"http://{service.address}:{service.port}/"
        done = self.lab.exec(client, "curl", "-sf", "-m", str(ANSWER_S), url, check=False)
        return done.stdout in [f"{service.name} {node}" for node in self.running]

    def unserved(self, service: Service, seconds: float) -> frozenset[str]:
        """Return the clients that get no answer of the service itself, or no commit, in time."""

        def is_served(client: str) -> bool:
            return within(seconds, lambda: self._is_served(service, client))

        with ThreadPoolExecutor() as pool:
            served = dict(zip(CLIENTS, pool.map(is_served, CLIENTS), strict=True))
        self.note(f"served: {served}")
        return frozenset(client for client in CLIENTS if not served[client])

    def lost_rows(self) -> frozenset[int]:
        """Return the acknowledged rows that the database lacks; none while no client can read."""
        for client in CLIENTS if self.acknowledged else ():
            done = self._query(client, "SELECT id FROM orders")
            if done.returncode == 0:
                return frozenset(self.acknowledged - set(map(int, done.stdout.split())))
        return frozenset()


@contextlib.contextmanager
def formed(name: str, directory: Path, instances: int = 2) -> Iterator[Site]:
    """Run a cluster of two nodes without any configuration. Its logs are kept in a directory."""
    scenario = setup.new_account(closed_network.close(SCENARIOS["textbook"](instances)))
    directory.mkdir(parents=True, exist_ok=True)
    with Lab.running(name, scenario=scenario, with_cluster=False, agents=BUILD / "agents") as lab:
        try:
            site = Site(lab, directory / "operator.log")
            _form(site)
            yield site
        finally:
            lab.collect(directory / "lab")


def _form(site: Site) -> None:
    lab = site.lab
    (cluster,) = lab.topology.clusters
    for node in FIRST_NODES:
        setup.join(lab, cluster, node, FIRST_NODES)
    until(lambda: site.is_idle() and lab.online() == set(FIRST_NODES), HEALTHY_S, "the cluster", 1)
    # The nodes see the load of the host, at which Pacemaker would run one action at a time.
    for name, value in (("load-threshold", "10000%"), ("node-action-limit", "30")):
        lab.exec(FIRST_NODES[0], "crm_attribute", "--name", name, "--update", value)
