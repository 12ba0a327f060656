# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator who protects a service with `ocf-aws setup`, `plan` and `apply`, from a cluster that is only formed."""

import contextlib
import random
import re
import shlex
import subprocess
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab.cluster import corosync_conf
from lab.handle import Lab
from lab.state import EXAMPLES, until
from lab.topology import VIP, VIP6

from harness import aws_cli, machines, status
from harness.clusters import logged_lab
from harness.held_connections import Held, wait_shared
from harness.manual import administrator
from harness.workstation import connected

# aws.sh starts the AWS CLI up to sixty times, and apply takes long on a machine.
SCRIPT_S = 1200
HOME = "/root"
SAME, REFUSED, DIFFERS, WRONG_CALL = range(4)  # exit statuses of plan
INCOMPLETE = 2  # the exit status of apply and remove if they fail after a change
ACKNOWLEDGED = "/tmp/acknowledged"
# With this cibadmin the nodes get prepared, but the cluster does not get the service.
REFUSING_CIBADMIN = """[ "$1" != --patch ] || ! grep -q '<primitive' "$3" || exit 1
exec /usr/sbin/cibadmin "$@" """
_FORM = """
printf %s "$1" >/etc/corosync/corosync.conf
(umask 077 && printf %s "$2" >/etc/corosync/authkey)
rm -f /var/lib/pacemaker/cib/*
systemctl enable corosync pacemaker
systemctl start corosync pacemaker
sync
"""


def file_of(name: str) -> str:
    return f"{name}/{name}.yaml"


def example_text(example: str) -> str:
    """Return an example without the keys that stand in for a cluster."""
    text = (EXAMPLES / f"{example}.yaml").read_text()
    text = re.sub(r"^  (region|nodes): .*\n", "", text, flags=re.MULTILINE)
    return re.sub(r"^cluster:\n(  #.*\n)*(?=services:)", "", text, flags=re.MULTILINE)


def new_account(scenario: dict[str, Any]) -> dict[str, Any]:
    """Take the roles of the nodes, and the routes of the virtual addresses, out of a scenario."""
    for node in scenario["nodes"].values():
        del node["role"]
    for region in scenario["regions"].values():
        for owner in (*region["vpcs"].values(), *region.get("transit_gateways", {}).values()):
            for table in owner["route_tables"].values():
                for destination in (f"{VIP}/32", f"{VIP6}/128"):
                    table["routes"].pop(destination, None)
    return scenario


@dataclass(frozen=True)
class Drawn:
    """Names and addresses that no file of the product can know."""

    name: str
    ip: str
    node_names: list[str]
    node_hosts: list[int]


def draw(nodes: int = 2, prefixes: tuple[str, ...] = ("ip", "sv")) -> Drawn:
    """Return other names each time. They are printed, for pytest to show after a failure."""
    word = random.choice(("shop", "Kessai", "erp_prod", "a-1"))
    drawn = Drawn(
        name=f"{word}{random.randrange(100)}",
        ip=f"192.168.{random.randrange(256)}.{random.randrange(1, 255)}",
        node_names=[f"{random.choice(prefixes)}-{n}" for n in random.sample(range(99), nodes)],
        node_hosts=random.sample(range(11, 99), nodes),
    )
    print(drawn)
    return drawn


def join(lab: Lab, cluster: str, node: str, only: tuple[str, ...] = ()) -> None:
    """Start the cluster on a node that has no configuration. `only` names its nodes, if not all."""
    settings = corosync_conf(lab.topology, cluster, only)
    key = f"the key of {cluster} " * 16
    lab.exec(node, "sh", "-ec", _FORM, "sh", settings, key, timeout_s=machines.SETTLE_S)


def form_all(lab: Lab) -> None:
    for cluster, nodes in lab.topology.clusters.items():
        for node in nodes:
            join(lab, cluster, node)


def wait_formed(lab: Lab) -> None:
    until(lambda: machines.are_all_online(lab), machines.SETTLE_S, "the cluster to form", 2)


@contextlib.contextmanager
def formed(
    name: str,
    scenario: dict[str, Any],
    drawn: Drawn,
    form: Callable[[Lab], None] = form_all,
    **options: Any,
) -> Iterator[Lab]:
    """Run a cluster without any configuration, in an account that is not prepared for it."""
    options |= {"node_names": drawn.node_names, "node_hosts": drawn.node_hosts}
    with logged_lab(name, scenario=new_account(scenario), with_cluster=False, **options) as lab:
        form(lab)
        wait_formed(lab)
        yield lab


@dataclass
class Operator:
    """Runs the commands that `setup` prints, and nothing else."""

    lab: Lab
    desk: str = "client"  # the machine with the AWS CLI
    cluster: str | None = None  # in a lab with several
    plain_cli: bool = False  # start the AWS CLI anew for each call
    _key: list[str] = field(default_factory=list)

    @property
    def nodes(self) -> list[str]:
        return list(self.lab.topology.cluster(self.cluster))

    def execute(self, where: str, *argv: str) -> subprocess.CompletedProcess:
        """Run a command that may fail; `stdout` has both of its streams."""
        line = f"cd {HOME}; exec {shlex.join(argv)} 2>&1"
        return self.lab.exec(where, "sh", "-c", line, timeout_s=SCRIPT_S, check=False)

    def attempt(self, where: str, *argv: str) -> subprocess.CompletedProcess:
        """Execute a command, and print its output."""
        done = self.execute(where, *argv)
        print(f"{where}:\n{done.stdout}")
        return done

    def run(self, where: str, *argv: str) -> str:
        done = self.attempt(where, *argv)
        assert done.returncode == 0, done.stdout
        return done.stdout

    def write_files(self, name: str, *options: str) -> None:
        """Have `setup` write NAME/NAME.yaml on the first node, and plan it."""
        self.run(self.nodes[0], "ocf-aws", "setup", "--name", name, "--output", name, *options)
        self.plan(name)

    def write_file(self, name: str, text: str) -> None:
        """Save a text as NAME/NAME.yaml on the first node."""
        script = 'mkdir -p "$1" && printf %s "$2" >"$1/$1.yaml"'
        self.run(self.nodes[0], "sh", "-c", script, "sh", name, text)

    def adapt(self, example: str, name: str, *options: str) -> None:
        """Save an example of one service with another name and the values of options, and plan it."""
        text = example_text(example)
        self.write_file(name, re.sub(r"(?<=\nservices:\n)  \S+:", f"  {name}:", text))
        # setup prints the new text of a file that it has not written.
        argv = ["ocf-aws", "setup", "--name", name, "--output", name, *options]
        self.write_file(name, self.run(self.nodes[0], *argv))
        self.plan(name)

    def plan(self, name: str, *options: str) -> subprocess.CompletedProcess:
        """Plan the file, which the nodes may refuse, and give the desk NAME/aws.sh."""
        first = self.nodes[0]
        done = self.attempt(first, "ocf-aws", "plan", file_of(name), "--output", name, *options)
        assert done.returncode in (SAME, REFUSED, DIFFERS), done.stdout
        self.copy_files(f"{name}/aws.sh", self.desk, source=first)
        return done

    def copy_files(self, name: str, *targets: str, source: str) -> None:
        pack = self.lab.command(source, "tar", "-C", HOME, "-c", name)
        archive = subprocess.run(pack, capture_output=True, check=True).stdout
        for machine in targets:
            unpack = self.lab.command(machine, "tar", "-C", HOME, "-x")
            subprocess.run(unpack, input=archive, check=True)

    def as_administrator(self) -> list[str]:
        """Return the prefix of a command on the desk that uses the AWS CLI."""
        self._key = self._key or administrator(self.lab)
        cli = [] if self.plain_cli else aws_cli.preloaded(self.lab, self.desk)
        return ["env", *self._key, *cli]

    def try_aws(
        self, name: str, *options: str, env: Sequence[str] = (), shell: str = "sh"
    ) -> subprocess.CompletedProcess:
        """Run aws.sh, which may fail. `env` has more arguments of env(1)."""
        script = [*shell.split(), f"{name}/aws.sh", *options]
        return self.attempt(self.desk, *self.as_administrator(), *env, *script)

    def run_aws(self, name: str, *options: str) -> str:
        return self.run(self.desk, *self.as_administrator(), "sh", f"{name}/aws.sh", *options)

    def try_apply(self, name: str, *options: str) -> subprocess.CompletedProcess:
        """Apply the file on the first node, which may fail."""
        first = self.nodes[0]
        argv = ["ocf-aws", "apply", "--yes", file_of(name), "--output", name, *options]
        if not self.lab.topology.has_machines:
            return self.attempt(first, *argv)

        def primitives() -> set[str]:
            query = ["cibadmin", "--query", "--scope", "resources"]
            text = self.lab.exec(first, *query, check=False).stdout
            return set(re.findall(r'<primitive [^>]*\bid="([^"]+)"', text))

        known = primitives()
        with ThreadPoolExecutor() as pool:
            command = pool.submit(self.attempt, first, *argv)
            # The first monitors run while apply still waits for the last start.
            while not command.done():
                until(lambda: command.done() or primitives() - known, SCRIPT_S, "resources", 5)
                if (present := primitives()) - known:
                    machines.stretch_cluster(self.lab, first, known)
                    known.update(present)
            return command.result()

    def remove(self, name: str) -> str:
        """Remove a service, and give the desk the aws.sh that takes --remove."""
        said = self.run(self.nodes[0], "ocf-aws", "remove", "--yes", name, "--output", name)
        self.copy_files(f"{name}/aws.sh", self.desk, source=self.nodes[0])
        return said

    def apply(self, name: str, *options: str) -> str:
        """Apply the file, and give the desk the aws.sh that takes --revoke."""
        done = self.try_apply(name, *options)
        assert done.returncode == 0, done.stdout
        self.copy_files(f"{name}/aws.sh", self.desk, source=self.nodes[0])
        return done.stdout

    def protect(self, name: str, *options: str) -> None:
        """Go from the options to a cluster without problems."""
        self.write_files(name, *options)
        self.run_files(name)

    def run_files(self, name: str) -> None:
        self.run_aws(name)
        self.apply(name)
        self.wait_well()

    def wait_well(self) -> None:
        first = self.nodes[0]
        for node in self.nodes:
            status.wait_for(self.lab, node, None)
        # When all nodes check at once, the simulator of a busy machine may answer too late.
        until(lambda: status.ask(self.lab, first, "check").code == 0, status.SETTLE_S, "a check")

    def active(self, name: str) -> str:
        """Return the node on which a resource, or the last member of a group, is started."""
        path = f".//resource[@id='{name}'][@role='Started']/node"
        return until(lambda: self._node_at(path), machines.SETTLE_S, f"{name} to start", 2)

    def _node_at(self, path: str) -> str | None:
        found = self.lab.cluster(self.cluster).find(path)
        return None if found is None else found.get("name")

    @contextlib.contextmanager
    def resetting(self, held: Held, client: str, address: str, resource: str) -> Iterator[None]:
        """Expect the failover in a with statement to end a connection that a client holds."""
        for standby in set(self.nodes) - {self.active(resource)}:
            wait_shared(self.lab, client, address, standby, resource)
        assert held.ended is None
        yield
        held.wait_ended()

    def accept(self, directory: Path, client: str, *options: str, case: str = "power-off") -> None:
        """Pass a case of the acceptance test, by default that the active node loses its power."""
        with connected(self.lab, directory, client) as workstation:
            run = workstation.start("--disrupt", "--yes", f"--case={case}", *options)
            assert run.finish() == 0
            assert run.played()


def leave_basics(operator: Operator) -> None:
    """Give a cluster fencing and instance-health, which stay when their first service is removed."""
    commands = ["--start=touch /run/first", "--stop=rm -f /run/first", "--check=test -e /run/first"]
    operator.write_files("first", "--service=scripts", *commands)
    operator.apply("first")
    operator.remove("first")


def changes(output: str) -> list[str]:
    """Return the lines of a plan that name a change."""
    return re.findall(r"^[-+~] .*", output, re.MULTILINE)


def served_by(lab: Lab, client: str, url: str) -> str:
    """Wait until a URL answers, and return the answer: the name of a node."""
    curl = ["curl", "-sf", "--max-time", "2", url]
    return until(lambda: lab.exec(client, *curl, check=False).stdout.strip(), 120, url, 1)


def succeeds(lab: Lab, command: str) -> bool:
    return lab.exec("client", "sh", "-c", command, check=False).returncode == 0


def as_shop(address: str) -> str:
    """Return the connection string of the user that create_table() creates."""
    return f"host={address} dbname=postgres user=shop password=secret"


def create_table(operator: Operator, follower: str, address: str) -> tuple[str, str]:
    """Return the commands with which the client writes a row to PostgreSQL, and reads all."""
    lab = operator.lab
    schema = "CREATE USER shop PASSWORD 'secret'; CREATE TABLE t (n bigint); GRANT ALL ON t TO shop"
    as_postgres = ["runuser", "-u", "postgres", "--", "psql", "-h", "/tmp", "-c"]
    lab.exec(operator.active(follower), *as_postgres, schema)
    psql = f"timeout 5 psql '{as_shop(address)}' -qAtc"
    read = f"{psql} 'SELECT n FROM t'"
    until(lambda: succeeds(lab, read), 120, read, 1)
    return f'{psql} "INSERT INTO t VALUES ($n)"', read


def write(command: str) -> str:
    """Return a line that writes a new number $n by a command, and records it if that succeeds."""
    return f"n=$(date +%s%N); {command} && echo $n >>{ACKNOWLEDGED}"


def writer(command: str) -> str:
    """Return the option with which each request of the acceptance test writes."""
    return f"--request={write(command)}"


def lost_writes(lab: Lab, client: str, stored: str) -> set[str]:
    """Return the acknowledged numbers that a command of the client does not print."""
    acknowledged = set(lab.exec(client, "cat", ACKNOWLEDGED).stdout.split())
    print(f"{len(acknowledged)} writes were acknowledged")
    assert len(acknowledged) > 2
    return acknowledged - set(lab.exec(client, "sh", "-ec", stored).stdout.split())
