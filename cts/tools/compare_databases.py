# SPDX-License-Identifier: GPL-2.0-or-later
"""The clusters of PostgreSQL that `make compare` compares. Those of Patroni share a lab with ours."""

import contextlib
import ipaddress
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness import postgresql_version, setup
from harness.postgresql_two_nodes import switch
from harness.replicated_postgresql import SETTLE_S, healthy_active_node, sql
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import SCENARIOS, VIP

# `cts/deps patroni` unpacks the packages here.
UNPACKED = Path(sys.prefix) / "patroni"
_PATRONI = (
    "env",
    f"PYTHONPATH={UNPACKED}/usr/lib/python3/dist-packages",
    f"{UNPACKED}/usr/bin/patroni",
)
MODES = ("strict", "default")
_SETTINGS = "/srv/patroni.yml"
_PGBENCH = f"host={VIP} dbname=postgres user=app password=app"
_WARM_UP_TRANSACTIONS = 2000
_DETACHED = 'cd /; setsid "$@" </dev/null >>"/var/log/$0.log" 2>&1 &'


def scenario(nodes: int, has_patroni: bool) -> dict[str, Any]:
    """Return nodes in different zones, and beside each a machine for each mode of Patroni."""
    made = setup.new_account(SCENARIOS["three-zones"](nodes))
    for name, node in made["nodes"].items():
        for offset, mode in enumerate(MODES if has_patroni else (), 1):
            address = str(ipaddress.ip_address(node["ip"]) + offset)
            place = {"subnet": node["subnet"], "ip": address}
            made["clients"][f"{mode}-{name}"] = made["clients"]["client"] | place
    return made


class Ours:
    """The cluster that `ocf-aws apply` creates."""

    host = VIP
    # A fault may come at any moment of this period. Corosync's heartbeat has no long one.
    loop_s = 0

    def __init__(self, lab: Lab, name: str):
        self.lab = lab
        self.name = name

    def create(self) -> None:
        setup.form_all(self.lab)
        setup.wait_formed(self.lab)
        # The nodes see the load of the host, at which Pacemaker would run one action at a time.
        self.lab.exec("n1", "crm_attribute", "--name=load-threshold", "--update=10000%")
        operator = setup.Operator(self.lab)
        operator.write_files("db", "--service=postgresql", "--data=replication", f"--ip={VIP}")
        operator.run_aws("db")
        operator.apply("db")

    def healthy_active(self) -> str | None:
        if (active := healthy_active_node(self.lab)) is None:
            return None
        self.lab.exec(active, "crm_resource", "--wait", timeout_s=SETTLE_S)
        return healthy_active_node(self.lab)

    def switch_over(self, active: str) -> None:
        nodes = list(self.lab.topology.nodes)
        target = nodes[nodes.index(active) - 1]
        self.lab.exec(active, "ocf-aws", "switchover", "db", "--to", target, timeout_s=2 * SETTLE_S)

    def bring_back(self, machine: str) -> None:
        until(lambda: self.lab.is_running(machine), SETTLE_S, f"the fencing to start {machine}", 1)

    def prepare_pgbench(self, active: str) -> None:
        sql(self.lab, active, "GRANT CREATE ON SCHEMA public TO app")
        self.lab.exec("client", *_pgbench("--initialize", "--scale=10"), timeout_s=SETTLE_S)

    @contextlib.contextmanager
    def under_pgbench(self, active: str) -> Iterator[None]:
        """Run four clients without a pause. They end when they lose their connections."""
        query = "SELECT count(*) FROM pgbench_history"
        wanted = int(sql(self.lab, active, query)) + _WARM_UP_TRANSACTIONS
        argv = self.lab.command("client", *_pgbench("--no-vacuum", "--client=4", "--time=3600"))
        with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as load:
            try:
                until(lambda: int(sql(self.lab, active, query)) > wanted, SETTLE_S, "pgbench", 1)
                yield
            finally:
                load.kill()


def _pgbench(*options: str) -> list[str]:
    return [f"{postgresql_version.programs()}/pgbench", *options, _PGBENCH]


class Patroni:
    """Patroni with etcd, its default timings and synchronous_mode."""

    loop_s = 10

    def __init__(self, lab: Lab, mode: str):
        self.lab = lab
        self.name = f"Patroni, {mode}"
        self._is_strict = mode == "strict"
        machines = (f"{mode}-{node}" for node in lab.topology.nodes)
        self._addresses = {each: lab.topology.member(each).enis[0].ip for each in machines}
        # The client tries each machine, with the shortest timeout that libpq allows.
        self.host = f"{','.join(self._addresses.values())} connect_timeout=2"

    def version(self) -> str:
        return self.lab.exec("client", *_PATRONI, "--version").stdout.strip()

    def create(self) -> None:
        install = f'printf %s "$0" >{_SETTINGS}; install -d -o postgres -m 700 /srv/patroni'
        for machine in self._addresses:
            self.lab.exec(machine, "sh", "-ec", install, json.dumps(self._settings(machine)))
            self._start(machine)

    def healthy_active(self) -> str | None:
        roles = self._roles()
        if len(roles) == len(self._addresses) and self._has_standbys(roles["leader"]):
            return roles["leader"]
        return None

    def switch_over(self, active: str) -> None:
        target = self._roles()["sync_standby"]
        request = json.dumps({"leader": active, "candidate": target})
        self._ask(active, "switchover", "--data", request)
        until(lambda: self._has_standbys(target), SETTLE_S, f"the standbys of {target}", 1)

    def bring_back(self, machine: str) -> None:
        switch(self.lab, machine, "on")
        self._start(machine)

    def power_off(self) -> None:
        for machine in self._addresses:
            switch(self.lab, machine, "off")

    def _ask(self, machine: str, path: str, *options: str) -> str:
        url = f"http://{self._addresses[machine]}:8008/{path}"
        return self.lab.exec(machine, "curl", "-sSf", *options, url).stdout

    def _roles(self) -> dict[str, str]:
        """Return a machine for each role that a running database has."""
        try:
            members = json.loads(self._ask(next(iter(self._addresses)), "cluster"))["members"]
        except LabError:  # Patroni is starting
            return {}
        running = (each for each in members if each["state"] in ("running", "streaming"))
        return {each["role"]: each["name"] for each in running}

    def _has_standbys(self, machine: str) -> bool:
        query = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"
        return int(sql(self.lab, machine, query)) == len(self._addresses) - 1

    def _start(self, machine: str) -> None:
        own = f"http://{self._addresses[machine]}"
        peers = ",".join(f"{name}=http://{ip}:2380" for name, ip in self._addresses.items())
        etcd = [f"{UNPACKED}/usr/bin/etcd", f"--name={machine}", "--data-dir=/srv/etcd"]
        etcd += [f"--{kind}-peer-urls={own}:2380" for kind in ("listen", "initial-advertise")]
        etcd += [f"--{kind}-client-urls={own}:2379" for kind in ("listen", "advertise")]
        self.lab.exec(machine, "sh", "-c", _DETACHED, "etcd", *etcd, f"--initial-cluster={peers}")
        patroni = ["runuser", "-u", "postgres", "--", *_PATRONI, _SETTINGS]
        self.lab.exec(machine, "sh", "-c", _DETACHED, "patroni", *patroni)

    def _settings(self, machine: str) -> dict[str, Any]:
        def at(port: int) -> dict[str, str]:
            address = f"{self._addresses[machine]}:{port}"
            return {"listen": address, "connect_address": address}

        users = {"superuser": "postgres", "replication": "replicator"}
        return {
            "scope": "db",
            "name": machine,
            "restapi": at(8008),
            "etcd3": {"hosts": [f"{ip}:2379" for ip in self._addresses.values()]},
            # The device would be that of the host.
            "watchdog": {"mode": "off"},
            "bootstrap": {
                "initdb": ["data-checksums"],
                "dcs": {
                    "synchronous_mode": True,
                    "synchronous_mode_strict": self._is_strict,
                    "postgresql": {"use_pg_rewind": True},
                },
            },
            "postgresql": {
                **at(5432),
                "bin_dir": postgresql_version.programs(),
                "data_dir": "/srv/patroni/data",
                "pgpass": "/srv/patroni/pgpass",
                "use_unix_socket": True,
                "parameters": {"unix_socket_directories": "/tmp"},
                "pg_hba": ["local all all peer", "host all,replication all all scram-sha-256"],
                "authentication": {
                    purpose: {"username": user, "password": "password-of-the-lab"}
                    for purpose, user in users.items()
                },
            },
        }
