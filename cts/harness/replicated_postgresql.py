# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL on two or three nodes, with its ready configuration, and faults while a client writes.

with three_zones(name, nodes=2, agents=agents) as lab:
    prepare(lab)
    load(lab)
    with writing(lab, record) as writer:
        result = writer.observe("power loss", lambda lab, active, others: lab.kill(active))
"""

import bisect
import contextlib
import itertools
import json
import re
import shlex
import subprocess
import sys
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TextIO

from lab import cluster
from lab.handle import Lab
from lab.state import CLEAN_ENV, TEMPLATES, LabError, until
from lab.topology import VIP

from harness import postgresql_version
from harness.clusters import logged_lab

CLONE, RESOURCE = "db-clone", "db"
SETTLE_S = 180
SCRIPT = "/usr/libexec/ocf-aws/postgresql"
SETTINGS = "/etc/ocf-aws/postgresql.conf"
PASSWORD_FILE = "/etc/ocf-aws/postgresql.password"
_CLIENT = "host={} dbname=postgres user=app password=app target_session_attrs=read-write"
# The pause and the patience of a client that does not take all of a machine's processor.
_ON_MACHINES = ["0.5", "15"]
_TABLE = """
SET synchronous_commit = local;
SET password_encryption = 'scram-sha-256';
CREATE ROLE app LOGIN PASSWORD 'app';
CREATE TABLE written (number bigint PRIMARY KEY);
GRANT ALL ON written TO app;
"""
# It tries several times, because a monitor may give a connection back.
_POOL = """
import ctypes, sys, time
pq = ctypes.CDLL("libpq.so.5")
pq.PQconnectdb.restype, pq.PQerrorMessage.restype = ctypes.c_void_p, ctypes.c_char_p
for _ in range(10):
    while not (error := pq.PQerrorMessage(ctypes.c_void_p(pq.PQconnectdb(b"host=/tmp")))):
        pass
    time.sleep(0.1)
print(error)
sys.stdin.read()
"""

# Does something to a cluster, given its active node and the others.
Fault = Callable[[Lab, str, list[str]], None]


@dataclass(frozen=True)
class Commit:
    """An acknowledged commit."""

    t: float
    number: int
    node: str


@dataclass(frozen=True)
class Result:
    """A fault, and what the client saw."""

    fault: str
    victim: str  # the active node before the fault
    heir: str  # and after it
    acknowledged: int  # the commits since the previous result
    lost: list[int]  # the numbers of acknowledged rows that do not exist
    outage_s: float  # the longest time without a commit


# --- the cluster ---------------------------------------------------------------------------------


@contextlib.contextmanager
def three_zones(name: str, nodes: int = 3, **options: Any) -> Iterator[Lab]:
    """Run a lab with each node in another zone, and with the options of logged_lab()."""
    with logged_lab(name, scenario="three-zones", nodes=nodes, **options) as lab:
        # The first CIB of the lab has an older schema than that of a new cluster.
        lab.exec(next(iter(lab.topology.nodes)), "pcs", "cluster", "cib-upgrade")
        yield lab


def scenario(lab: Lab) -> str:
    """Return the name of the ready configuration for the lab's number of nodes."""
    return "postgresql-two-nodes" if len(lab.topology.nodes) == 2 else "postgresql"


def prepare(lab: Lab, password: str = "password-of-the-lab", **settings: str) -> None:
    """Create the databases with the installed program, and hand them over to the cluster."""
    first, *others = lab.topology.nodes
    for node in lab.topology.nodes:
        configure(lab, node, password, **settings)
    lab.exec(first, SCRIPT, "prepare", timeout_s=SETTLE_S)
    create_table(lab, first)
    for node in others:
        lab.exec(node, SCRIPT, "prepare", timeout_s=SETTLE_S)
    lab.exec(first, SCRIPT, "hand-over")


def configure(lab: Lab, node: str, password: str = "password-of-the-lab", **settings: str) -> None:
    """Write the settings and the password of a node. Arguments replace the lab's settings."""
    usual = {"network": "10.0.0.0/16", "active": VIP, "programs": postgresql_version.programs()}
    pairs = (usual | settings_for_nodes(lab) | settings).items()
    text = "".join(f"{name}={shlex.quote(value)}\n" for name, value in pairs)
    install_text(lab, node, SETTINGS, "644", text)
    install_text(lab, node, PASSWORD_FILE, "600", f"{password}\n")


def settings_for_nodes(lab: Lab) -> dict[str, str]:
    """Return the settings that follow from the nodes of a lab. Only the releases need `agent`."""
    nodes = lab.topology.nodes
    return {
        "agent": "pgsql" if len(nodes) == 2 else "pgsqlms",
        "nodes": " ".join(f"{name}={each.enis[0].ip}" for name, each in nodes.items()),
    }


def install_text(lab: Lab, node: str, target: str, mode: str, text: str) -> None:
    """Install a text as a file. The nodes do not see the host's temporary files."""
    command = (
        'printf %s "$1" >/run/new-file; install -D -m "$2" /run/new-file "$3"; rm /run/new-file'
    )
    lab.exec(node, "sh", "-ec", command, "sh", text, mode, target)


def create_table(lab: Lab, node: str) -> None:
    """Create the role and the table of the client that writes."""
    sql(lab, node, _TABLE)


def load(lab: Lab, files: Path = TEMPLATES) -> None:
    """Load the ready configuration for the lab's nodes, and wait until all databases replicate."""
    text = postgresql_version.adapted((files / f"{scenario(lab)}.xml").read_text())
    own: dict[str, str] = {}
    for number, (name, node) in enumerate(lab.topology.nodes.items(), 1):
        own |= {f"n{number}": name, f"10.0.{2 * number}.10": node.enis[0].ip}
    text = re.sub(r"\b(n\d|10\.0\.\d\.10)\b", lambda found: own.get(found[0], found[0]), text)
    push = 'printf %s "$1" >/run/own.xml; pcs cluster cib-push /run/own.xml scope=configuration'
    first = next(iter(lab.topology.nodes))
    lab.exec(first, "sh", "-ec", push, "sh", text)
    lab.exec(first, "crm_resource", "--wait", timeout_s=2 * SETTLE_S)
    wait_healthy(lab)


@contextlib.contextmanager
def written_cluster(
    name: str, nodes: int, record: Path, **options: Any
) -> Iterator[tuple[Lab, Writer]]:
    """Run a lab with the ready configuration, replicating databases and a client that writes."""
    with three_zones(name, nodes, **options) as lab:
        prepare(lab)
        load(lab)
        with writing(lab, record) as writer:
            yield lab, writer


def sql(lab: Lab, node: str, query: str) -> str:
    """Run a query on a node's own database; returns the rows as lines."""
    psql = ["psql", "--host=/tmp", "--quiet", "--tuples-only", "--no-align", f"--command={query}"]
    return lab.exec(node, "runuser", "-u", "postgres", "--", *psql).stdout


def promoted(status: ET.Element) -> str | None:
    """Return the node with the promoted database in the XML of crm_mon; None if there is none."""
    found = status.findall(
        f".//clone[@id='{CLONE}']/resource[@role='Promoted'][@failed='false']/node"
    )
    return found[0].get("name") if len(found) == 1 else None


def active_node(lab: Lab) -> str | None:
    """Return the node with the promoted database; None if there is none."""
    return promoted(lab.cluster())


def waiting(status: ET.Element) -> dict[str, str]:
    """Return the nodes whose databases say why they are not promoted, each with the reason."""
    return {
        node.attrib["name"]: reason.attrib["value"]
        for node in status.iterfind("./node_attributes/node")
        for reason in node.iterfind("./attribute[@name='db-waiting']")
    }


def wait_reason(lab: Lab, node: str, reason: str = "") -> None:
    """Wait until crm_mon shows why a database, or its commits, wait."""

    def is_shown() -> bool:
        try:
            shown = waiting(lab.cluster())
        except LabError:  # no node runs its cluster yet
            return False
        return node in shown and reason in shown[node]

    until(is_shown, SETTLE_S, f"{node} to say '{reason}'", 1)


def healthy_active_node(lab: Lab) -> str | None:
    """Return the active node if all others replicate from it and could be promoted; otherwise None."""
    nodes = set(lab.topology.nodes)
    query = "SELECT lower(application_name) FROM pg_stat_replication WHERE state = 'streaming'"
    query += " AND usename = 'replicator'"
    try:
        status = lab.cluster()
        active = promoted(status)
        scores = status.findall(f".//attribute[@name='master-{RESOURCE}']")
        promotable = [score for score in scores if not score.get("value", "-").startswith("-")]
        if active is None or cluster.online(status) != nodes or len(promotable) != len(nodes):
            return None
        standbys = {node.lower() for node in nodes - {active}}
        return active if set(sql(lab, active, query).split()) == standbys else None
    except LabError:  # a node is being switched off, or a database is being stopped
        return None


def wait_healthy(lab: Lab) -> str:
    """Wait until all nodes replicate; returns the active one."""
    return until(lambda: healthy_active_node(lab), SETTLE_S, "all databases to replicate", 1)


# --- faults --------------------------------------------------------------------------------------


@contextlib.contextmanager
def stalled(lab: Lab, standby: str, reachable: Iterable[str] = ()) -> Iterator[None]:
    """Let a standby receive no WAL for the duration of a with statement. It reaches no database
    except those of the given nodes.
    """
    spared = "".join(f"ip saddr != {lab.topology.member(node).enis[0].ip} " for node in reachable)
    chain = f"chain input {{ type filter hook input priority 0; {spared}tcp sport 5432 drop; }}"
    lab.exec(standby, "nft", f"table inet stalled {{ {chain}; }}")
    try:
        yield
    finally:
        lab.exec(standby, "nft", "delete table inet stalled")


@contextlib.contextmanager
def without_free_connection(lab: Lab, node: str) -> Iterator[None]:
    """Let a superuser take all connections of a database for the duration of a with statement."""
    argv = lab.command(node, "runuser", "-u", "postgres", "--", "/usr/bin/python3", "-uc", _POOL)
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as pool:
        if pool.stdout is None or b"too many clients" not in pool.stdout.readline():
            raise LabError(f"the connections of {node} cannot be used up")
        yield


def open_subtransactions(lab: Lab, active: str) -> None:
    """Leave a job running whose transaction has 100 subtransactions, and make a checkpoint."""
    insert = "BEGIN INSERT INTO job VALUES (i); EXCEPTION WHEN others THEN END"
    loop = f"CREATE TABLE job (i int); FOR i IN 1..100 LOOP {insert}; END LOOP"
    detached = 'runuser -u postgres -- psql -h /tmp -c "$0" >/dev/null 2>&1 </dev/null &'
    lab.exec(active, "sh", "-c", detached, f"DO $$ BEGIN {loop}; PERFORM pg_sleep(3600); END $$")
    sleeping = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    until(lambda: sql(lab, active, sleeping), SETTLE_S, "the job")
    sql(lab, active, "CHECKPOINT")


def repeat_checkpoint(lab: Lab, active: str, standby: str) -> None:
    """Let the next start of a standby begin at the last checkpoint of the active database."""
    query = "SELECT checkpoint_lsn FROM pg_control_checkpoint()"
    wanted = sql(lab, active, query)
    until(lambda: sql(lab, standby, f"CHECKPOINT; {query}") == wanted, SETTLE_S, "a restart point")


def _move(lab: Lab, active: str, others: list[str]) -> None:
    lab.exec(active, "pcs", "resource", "move", CLONE, others[0], "--promoted")


def _kill(lab: Lab, active: str, _others: list[str]) -> None:
    lab.kill(active)


def _freeze(lab: Lab, active: str, others: list[str]) -> None:
    """Freeze a node until its fencing is requested, so that it continues while it is fenced. A node
    that continues earlier rejoins the cluster and keeps the service.
    """

    def fencings() -> int:
        history = lab.exec(others[0], "stonith_admin", "--history", active, "--output-as=xml")
        return history.stdout.count("<fence_event ")

    before = fencings()
    lab.freeze(active)
    until(lambda: fencings() > before, SETTLE_S, f"the fencing of {active}")
    # The node may be off already.
    with contextlib.suppress(LabError, FileNotFoundError):
        lab.thaw(active)


def _freeze_until_off(lab: Lab, active: str, others: list[str]) -> None:
    """Freeze a node, and delay its fencing until each standby has given up its connection and has
    opened a new one, which the kernel of the frozen node accepts.
    """

    source = f"{lab.topology.member(active).enis[0].ip}:5432"

    def connections(node: str) -> set[str]:
        found = lab.exec(node, "ss", "-Htn", "state", "established", "dst", source).stdout
        return {line.split()[2] for line in found.splitlines()}

    before = {node: connections(node) for node in others}
    refusal = lab.fault("ec2", "denied", action="StopInstances")
    lab.freeze(active)
    until(
        lambda: all(connections(node) - before[node] for node in others),
        SETTLE_S,
        "the standbys to connect to the frozen node",
        0.5,
    )
    lab.clear_faults(refusal)


@contextlib.contextmanager
def until_it_boots(lab: Lab, node: str, timeout_s: float = SETTLE_S) -> Iterator[None]:
    """At the end of a with statement, wait until a node has been fenced and boots."""
    began = time.monotonic()

    def boots() -> bool:
        events = (event for event in lab.files.events() if event["t"] > began)
        return any(event["kind"] == "boot" and event["node"] == node for event in events)

    yield
    until(boots, timeout_s, f"{node} to be fenced", 0.3)


def _cut(lab: Lab, active: str, others: list[str]) -> None:
    for other in others:
        lab.cut(active, other)


def _until_another_is_promoted(fault: Fault) -> Fault:
    """Keep the fenced node away until the standbys have found out which of them has the newer data.

    A node of the lab boots within seconds. If it returns earlier, it is rightly promoted again,
    because its data is the newest, and there is no failover to observe.
    """

    def apply(lab: Lab, active: str, others: list[str]) -> None:
        def has_heir() -> bool:
            status = cluster.status(lab.files, others[0])
            return status is not None and promoted(status) in others

        if len(others) == 1:  # there is nothing to compare
            fault(lab, active, others)
            return
        with until_it_boots(lab, active):
            fault(lab, active, others)
        _cut(lab, active, others)
        until(has_heir, SETTLE_S, "a standby to be promoted", 1)
        lab.heal()

    return apply


# The faults of three nodes. Another node takes over in each of them.
FAULTS: dict[str, Fault] = {
    "planned move": _move,
    "active node killed": _until_another_is_promoted(_kill),
    "active node frozen": _until_another_is_promoted(_freeze),
    "active node frozen until it is off": _until_another_is_promoted(_freeze_until_off),
    "active node cut off": _until_another_is_promoted(_cut),
}


# --- the client ----------------------------------------------------------------------------------


class Writer:
    """A client that writes all the time, and its record."""

    def __init__(self, lab: Lab, record: TextIO, progress: Callable[[str], None]):
        self._lab = lab
        self._record = record
        self._incomplete = ""  # the last line, as far as it has been written
        self._commits: list[Commit] = []
        self._reported = 0  # the commits that are part of a result
        self._lost: set[int] = set()
        self._progress = progress

    def commits(self, since: float) -> list[Commit]:
        """Return the commits that were acknowledged since a monotonic time."""
        *lines, self._incomplete = (self._incomplete + self._record.read()).split("\n")
        answers = map(json.loads, lines)
        self._commits += [Commit(**answer) for answer in answers if "node" in answer]
        first = bisect.bisect_left(self._commits, since, key=lambda commit: commit.t)
        return self._commits[first:]

    def wait_served_by(self, node: str) -> None:
        """Wait until a node acknowledges commits."""
        began = time.monotonic()

        def served() -> bool:
            return any(commit.node == node for commit in self.commits(began))

        until(served, SETTLE_S, f"{node} to acknowledge commits", 0.2)

    def wait_write(self) -> None:
        """Wait until a commit that begins from now on is acknowledged."""
        began = time.monotonic()
        until(lambda: len(self.commits(began)) > 1, SETTLE_S, "the client to commit", 0.2)

    def losses(self, active: str) -> list[str]:
        """Return the rows that were acknowledged so far, but that a node does not have."""
        self.commits(0)
        return [f"row {number}" for number in sorted(self._missing(active))]

    def observe(
        self, name: str, fault: Fault | None = None, fails_over: bool | None = True
    ) -> Result:
        """Apply a fault, by default the one with this name in FAULTS, and wait until all nodes
        replicate again.

        With `fails_over` another node must commit first. Without it, the fault must not return before
        the cluster has noticed it.
        """
        lab, say = self._lab, self._progress
        victim = wait_healthy(lab)
        self.wait_served_by(victim)
        others = [name for name in lab.topology.nodes if name != victim]
        say(f"{victim} is active, with {' and '.join(others)} as standby; a client writes")
        began = time.monotonic()
        say(name)
        (fault or FAULTS[name])(lab, victim, others)
        if fails_over:
            until(lambda: self._node_after(victim, began), SETTLE_S, "another node to commit", 0.2)
            say(f"{self._node_after(victim, began)} commits; waiting for {victim} to replicate")
        heir = wait_healthy(lab)
        self.wait_served_by(heir)
        times = [began, *(commit.t for commit in self.commits(began))]
        lost = self._missing(heir) - self._lost
        result = Result(
            fault=name,
            victim=victim,
            heir=heir,
            acknowledged=len(self._commits) - self._reported,
            lost=sorted(lost),
            outage_s=max(later - earlier for earlier, later in itertools.pairwise(times)),
        )
        self._reported = len(self._commits)
        self._lost |= lost
        say(f"all nodes replicate; no commit succeeded for {result.outage_s:.1f} s")
        return result

    def _node_after(self, victim: str, began: float) -> str | None:
        """Return the node that commits instead of the victim; None if none does yet."""
        return next((each.node for each in self.commits(began) if each.node != victim), None)

    def _missing(self, active: str) -> set[int]:
        """Return the numbers of all rows that do not exist although they were acknowledged."""
        found = sql(self._lab, active, "SELECT number FROM written")
        return {commit.number for commit in self._commits} - set(map(int, found.split()))


@contextlib.contextmanager
def writing(
    lab: Lab,
    record: Path,
    progress: Callable[[str], None] = lambda _text: None,
    pause_s: float = 0.05,
    patience_s: float = 3.0,
    client: str = "client",
    host: str = VIP,
    first: int = 0,
) -> Iterator[Writer]:
    """Run a client that writes for the duration of a with statement, with a pause between rows."""
    argv = ["env", f"PYTHONPATH={CLEAN_ENV['PYTHONPATH']}", sys.executable]
    argv += ["-m", "harness.database_writer", _CLIENT.format(host)]
    argv += _ON_MACHINES if lab.topology.has_machines else [str(pause_s), str(patience_s)]
    with open(record, "wb") as output, open(record) as answers:
        process = subprocess.Popen(
            lab.command(client, *argv, str(first)), stdin=subprocess.DEVNULL, stdout=output
        )
        try:
            yield Writer(lab, answers, progress)
        finally:
            process.kill()
            process.wait()
