# SPDX-License-Identifier: GPL-2.0-or-later
"""The Python interface to a lab, for the demo, the tests and the benchmark."""

import contextlib
import json
import os
import shutil
import subprocess
import sys
import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from lab import (
    clock,
    cluster,
    copies,
    lifecycle,
    netns,
    node,
    own_names,
    power,
    rebuild,
    route_trace,
    stack,
    volume,
)
from lab.aws.client import Control
from lab.aws.settings import PROFILES, Settings
from lab.machines import guest, set_up
from lab.state import CLEAN_ENV, LabError, State, slowdown, until, write_atomically
from lab.topology import (
    REGION,
    Topology,
    describe,
    disable_source_dest_check,
    enable_cross_zone,
)
from lab.watchdog import Reset, resets

EXEC_TIMEOUT_S = 120
SWITCH_TIMEOUT_S = 60
# Suffixes of the logs and records among a lab's files.
COLLECTED = (".log", ".json", ".jsonl")
SERVICE = Path(__file__).with_name("service.py")
SERVICE_PORT = 8080
ANSWER_S = 1
ROUND_TRIP_MAX_MS = 1000
SYSTEMCTL = Path(__file__).with_name("systemctl")


def _round_trip(milliseconds: int) -> int:
    if not 0 <= milliseconds <= ROUND_TRIP_MAX_MS:
        raise LabError(f"--round-trip {milliseconds}: allowed are 0 to {ROUND_TRIP_MAX_MS} ms")
    return milliseconds


class Lab:
    """A running lab. Methods raise LabError when something cannot be done."""

    def __init__(self, name: str):
        self.name = name
        self.files = State(name)
        self.control = Control(self.files.dir)

    @classmethod
    def up(
        cls,
        name: str,
        nodes: int | None = None,
        scenario: str | dict[str, Any] = "textbook",
        agents: Path | None = None,
        with_cluster: bool = True,
        quorum_device: str | None = None,
        clocks: bool = False,
        syslog: bool = False,
        cross_zone: bool = False,
        source_dest_check: bool = True,
        fence_agent: str | None = None,
        watchdog: bool = False,
        volumes: Collection[str] = (),
        progress: Callable[[str], None] = lambda _text: None,
        node_names: Sequence[str] | None = None,
        node_hosts: Sequence[int] | None = None,
        with_copies: bool = False,
        machines: bool = False,
        machine_clients: Collection[str] = (),
        package: Path | None = None,
        round_trip_ms: int | None = None,
        on_failure: Callable[[Lab, Exception], None] = lambda _lab, _error: None,
    ) -> Lab:
        """Start a lab, as `aws-lab up` does. Without `agents` the nodes have no ocf:aws agents.

        `scenario` is a scenario's name or a dictionary of the same form, which then defines the
        nodes. `quorum_device` is the name of the client that runs corosync-qnetd. With `clocks` the
        clocks of nodes can be set. With `syslog` nodes write /var/log/messages. With `cross_zone`
        every load balancer has cross-zone load balancing on, which is off by default. Without
        `source_dest_check` the first interface of each node receives packets to any address.
        `fence_agent` is one of cluster.FENCE_AGENTS; by default the first one that the nodes have.
        With `watchdog` the nodes have a watchdog and sbd, and `fence_agent` may be "none".
        `volumes` are those of volume.KINDS that each node has. `node_names` replace n1, n2 ..., and
        `node_hosts` the last numbers of the nodes' addresses. There are two nodes by default, or one
        for each name or number. `with_copies` prepares for start_copy(). With `machines` the nodes and
        `machine_clients` are those of lab.machines, and the nodes install `package`.
        `round_trip_ms` delays the packets between regions. $AWS_LAB_PROFILE names one of PROFILES.
        `on_failure` can read the logs of a lab that has failed to start, before it is removed.
        """
        profile = os.environ.get("AWS_LAB_PROFILE")
        if profile and profile not in PROFILES:
            raise LabError(f"AWS_LAB_PROFILE={profile}: allowed are {', '.join(PROFILES)}")
        if agents and not agents.is_dir():
            raise LabError(f"there are no agents in {agents}; run 'make' first")
        count = own_names.count_nodes(nodes, node_names or (), node_hosts or ())
        document = describe(name, scenario, count)
        if node_hosts:
            own_names.renumber(document, node_hosts)
        if node_names:
            own_names.rename(document, node_names)
        if cross_zone:
            enable_cross_zone(document)
        if not source_dest_check:
            disable_source_dest_check(document)
        document["agents"] = agents and str(agents.resolve())
        document["cluster"] = with_cluster
        document["quorum_device"] = quorum_device
        document["clocks"] = clocks
        document["round_trip_ms"] = round_trip_ms and _round_trip(round_trip_ms)
        # sbd logs only to syslog. A node with a syslog also has a /dev of its own.
        document["syslog"] = syslog or watchdog
        document["watchdog"] = watchdog
        document["volumes"] = sorted(set(volumes))
        volume.require(document["volumes"])
        document["fence_agent"] = fence_agent or cluster.default_fence_agent(agents, machines)
        if quorum_device not in (None, *document["clients"]):
            clients = ", ".join(document["clients"])
            raise LabError(f"'{quorum_device}' cannot be the quorum device: there are {clients}")
        if "stack" in document:
            stack.require(document)
        if with_copies:
            copies.add(document)
        if machines:
            set_up.add(document, machine_clients, package)
        elif machine_clients or package:
            raise LabError("--machine-client and --package need --machines")
        if with_cluster:
            cluster.require_fencing(document)
        lab = cls(name)
        lifecycle.up(lab.files, document, progress, lambda error: on_failure(lab, error))
        if profile:
            lab.control.settings(**PROFILES[profile])
        return lab

    @classmethod
    @contextlib.contextmanager
    def running(cls, name: str, **options: Any) -> Iterator[Lab]:
        """Start a lab for the duration of a with statement; the options are those of up()."""
        lab = cls.up(name, **options)
        try:
            yield lab
        finally:
            lab.down()

    def down(self) -> None:
        """Remove the lab."""
        lifecycle.down(self.files)

    def repair(self) -> None:
        """End all faults, cuts and freezes, and start all machines that are off. A machine whose
        instance is terminated stays off, and so does a stopped copy.
        """
        self.clear_faults()
        self.heal()
        for name in self.topology.nodes:
            for kind in volume.kinds_of(self.files, name):
                self.release_volume(name, kind)
        times = ("stopping_s", "stopping_without_os_s", "pending_s")
        names = (*times, "spot_request_s", "start_fails", "skip_os_shutdown", "os_shutdown")
        self.control.settings(**{name: getattr(Settings, name) for name in names})
        for name, member in self.topology.members.items():
            state = until(partial(self._settled, name), SWITCH_TIMEOUT_S, f"AWS to switch {name}")
            if state == "terminated" or (state == "stopped" and member.copy_of):
                continue
            if member.instance is not None:
                self.control.make_instance(name, "on-demand")
            if state == "stopped":
                started = {"InstanceIds": [member.instance]}
                self.control.aws(member.region, "ec2", "StartInstances", **started)
                until(partial(self._settled, name), SWITCH_TIMEOUT_S, f"{name} to start")
            elif not self.is_running(name):
                power.switch(self.files, self.topology, name, "on")
            self.thaw(name)

    def _settled(self, name: str) -> str | None:
        state = self.instance_state(name)
        return state if state in ("running", "stopped", "terminated") else None

    def collect(self, directory: Path) -> None:
        """Copy all logs and records to a directory, where they outlive the lab. The logs on a root
        volume are copied only if its node is running, and its fault ends first.
        """
        shutil.rmtree(directory, ignore_errors=True)
        for file in self.files.dir.rglob("*"):
            if file.is_relative_to(self.files.snapshots):
                continue
            if file.is_file() and (file.suffix in COLLECTED or file.name == "messages"):
                copy = directory / file.relative_to(self.files.dir)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(file, copy)
        for name in filter(self.is_running, self.topology.nodes):
            if volume.ROOT in volume.kinds_of(self.files, name):
                self.release_volume(name, volume.ROOT)
                logs = node.path_in(self.files, name, "/var/log")
                shutil.copytree(logs, directory / "nodes" / name / "log", dirs_exist_ok=True)
        for name in self.topology.members:
            if self.is_running(name) and guest.is_reachable(self.files, name):
                journal = self.exec(name, "journalctl", "--merge", "-oshort-precise", check=False)
                (directory / "nodes" / name / "journal.log").write_text(journal.stdout)
        (directory / "requests.json").write_text(json.dumps(self.requests(), indent=1))

    @property
    def topology(self) -> Topology:
        """The lab as it is now: replace() changes the instance and interfaces of a node."""
        return Topology.load(self.files)

    # --- commands inside the machines ---

    def command(self, where: str, *argv: str) -> list[str]:
        """Return the command line that runs argv on a node or client."""
        return node.command(self.files, self.topology.member(where).name, list(argv))

    def exec(
        self, where: str, *argv: str, check: bool = True, timeout_s: float = EXEC_TIMEOUT_S
    ) -> subprocess.CompletedProcess:
        """Run a command on a node or client and return its outcome with text output."""
        node.wait_reachable(self.files, self.topology.member(where).name)
        command = self.command(where, *argv)
        done = subprocess.run(
            command, capture_output=True, text=True, timeout=timeout_s * slowdown(), check=False
        )
        if check and done.returncode != 0:
            said = (done.stderr or done.stdout).strip()
            raise LabError(f"{where}: {' '.join(argv)} ended with {done.returncode}: {said}")
        return done

    @contextlib.contextmanager
    def serving(self, *names: str) -> Iterator[None]:
        """Run an HTTP server on nodes or clients that answers with the machine's name, for ask()
        and asking().
        """
        programs = []
        try:
            for name in names:
                service = self.command(name, "/usr/bin/python3", str(SERVICE), str(SERVICE_PORT))
                programs.append(subprocess.Popen(service, stdin=subprocess.DEVNULL))
                until(
                    partial(self._has_service, name),
                    SWITCH_TIMEOUT_S,
                    f"the service on {name}",
                )
            yield
        finally:
            for program in programs:
                program.kill()
                program.wait()

    def ask(self, host: str, where: str = "client") -> str | None:
        """Return the name of the machine that answers at an address; None when none does."""
        name = f"[{host}]" if ":" in host else host
        url = f"http://{name}:{SERVICE_PORT}/"
        asked = self.exec(where, "curl", "-s", "-m", str(ANSWER_S), url, check=False)
        return asked.stdout if asked.returncode == 0 else None

    @contextlib.contextmanager
    def asking(
        self,
        url: str,
        output: Path,
        where: str = "client",
        resolve: str | None = None,
        interval_s: float | None = None,
        timeout_s: float | None = None,
    ) -> Iterator[None]:
        """Run a client that sends requests for the duration of a with statement. Read its results
        with lab.client.read(output).

        With `resolve` (A or AAAA) it keeps the address of the URL's host for its TTL. Interval and
        timeout default to those of lab.client.
        """
        argv = ["env", f"PYTHONPATH={CLEAN_ENV['PYTHONPATH']}", sys.executable, "-m", "lab.client"]
        given = {"resolve": resolve, "interval": interval_s, "timeout": timeout_s}
        options = [f"--{name}={value}" for name, value in given.items() if value is not None]
        command = self.command(where, *argv, url, *options)
        with open(output, "wb") as file:
            asker = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file)
        try:
            yield
        finally:
            asker.kill()
            asker.wait()

    # --- AWS ---

    def state(self) -> dict[str, Any]:
        """Return AWS's state, as `aws-lab state --json` prints it."""
        return self.control.state()

    def route_owners(self, destination: str, region: str = REGION) -> dict[str, str]:
        """Return the direct target of a destination in each VPC route table of a region: {name of
        the table: node or state}.
        """
        owners = {}
        content = self.state()["regions"][region]
        nodes = {eni["id"]: eni["node"] for eni in content["enis"]}
        for table in content["route_tables"]:
            for route in table["routes"]:
                if route["destination"] == destination:
                    target = nodes.get(route["target"], route["target"])
                    active = route["state"] == "active"
                    owners[table["name"]] = target if active else route["state"]
        return owners

    def reaches(self, destination: str) -> dict[str, dict[str, route_trace.RoutePath]]:
        """Return where a destination is finally routed to, by region and route table. Only tables
        with a route to exactly this destination are included, those of transit gateways too.
        """
        return route_trace.follow(self.state(), destination)

    def instance_state(self, name: str) -> str:
        """Return the state of a node's instance, or of the one with an id, such as "running".
        Machines outside AWS are always running.
        """
        if name in self.topology.members and self.topology.member(name).instance is None:
            return "running"
        return self.control.instance_state(rebuild.instance_of(self.files, name))

    def requests(self) -> list[dict[str, Any]]:
        """Return every call to AWS and to the metadata service since the last clear_requests()."""
        return self.control.requests()

    def clear_requests(self) -> None:
        self.control.clear_requests()

    def _has_service(self, name: str) -> bool:
        return self.ask("127.0.0.1", name) == name

    def refused(self, *nodes: str) -> dict[tuple[str, str], int]:
        """Count the connections that the fault `refuse` has refused to the given nodes, or to all,
        by service and region. The metadata service is "imds", without a region.

        The request log does not contain refused connections. Removing a rule resets its counts,
        except those of the metadata service.
        """
        counts: Counter[str] = Counter()
        for name in nodes or self.topology.nodes:
            counts.update(netns.refused(self.name, name))
        services = self.control.topology()["services"]
        found = {(item["service"], item["region"]): counts[item["address"]] for item in services}
        return found | {("imds", ""): counts[netns.METADATA_ADDRESSES[0]]}

    def fault(self, service: str, kind: str, **more: Any) -> int:
        """Add a fault rule with the fields of lab.aws.faults.Rule; returns its id."""
        return self.control.add_fault(service, kind, **more)["id"]

    def clear_faults(self, rule_id: int | None = None) -> None:
        """Remove one fault rule, or all."""
        self.control.clear_faults(rule_id)

    # --- instances that come and go ---

    def launch(
        self, like: str, address: str | None = None, tags: dict[str, str] | None = None
    ) -> str:
        """Create an instance without a machine in the subnet of a node; returns its id."""
        return self.control.launch(like, address, tags)

    def terminate(self, which: str) -> None:
        """Terminate the instance of a node, or the one with an id. Its addresses are free again."""
        rebuild.terminate(self.files, which)

    def replace(
        self, name: str, predecessor: str = "terminated", snapshot: str | None = None
    ) -> str:
        """Boot a node on a new instance without tags, which has the node's addresses; returns its
        id. The old instance is "terminated", or stays "stopped" with its tags and other addresses.
        """
        return rebuild.replace(self.files, name, predecessor, snapshot)

    def snapshot(self, name: str) -> str:
        """Save the disks of a node, for restore() or replace(); returns the snapshot's name."""
        return rebuild.snapshot(self.files, name)

    def restore(self, name: str, snapshot: str) -> None:
        """Boot a node from a snapshot on the same instance. A stopped instance stays stopped."""
        rebuild.restore(self.files, name, snapshot)

    def start_copy(self, name: str, snapshot: str | None = None) -> str:
        """Boot a copy of a node in another VPC with the same addresses, from a snapshot or from its
        disks as they are now, in a lab that was started `with_copies`. Returns the copy's name.
        """
        return copies.start(self.files, name, snapshot)

    # --- failures ----

    def kill(self, name: str) -> None:
        power.kill(self.files, self.topology, name)

    def hibernate(self, name: str) -> None:
        """Hibernate a node's instance, which make_instance() has configured for it. This returns
        when the machine has stopped; its instance may still be "stopping".
        """
        asked = {"InstanceIds": [rebuild.instance_of(self.files, name)], "Hibernate": True}
        self.control.aws(self.topology.member(name).region, "ec2", "StopInstances", **asked)
        until(lambda: not self.is_running(name), SWITCH_TIMEOUT_S, f"{name} to hibernate")

    def freeze(self, name: str) -> None:
        power.freeze(self.files, self.topology, name)

    def thaw(self, name: str) -> None:
        power.thaw(self.files, self.topology, name)

    def cut(self, left: str, right: str) -> None:
        power.cut(self.files, self.topology, left, right)

    def mend(self, left: str, right: str) -> None:
        """Undo one cut; heal() undoes all."""
        power.mend(self.files, self.topology, left, right)

    def heal(self) -> None:
        power.heal(self.files, self.topology)

    def cut_region(self, region: str, api: bool = True, network: bool = True) -> None:
        power.cut_region(self.files, self.topology, region, api, network)

    def heal_region(self, region: str) -> None:
        power.heal_region(self.files, self.topology, region)

    def cut_vpn(self, region: str) -> None:
        power.cut_vpn(self.files, self.topology, region)

    def set_round_trip(self, milliseconds: int) -> None:
        """Change the delay between the regions."""
        if not self.files.round_trip.exists():
            raise LabError("the lab has no delay between its regions; start it with --round-trip")
        write_atomically(self.files.round_trip, str(_round_trip(milliseconds)))

    def cut_internet(self) -> None:
        """Drop all packets in the internet; heal() undoes it."""
        power.cut_internet(self.files, self.topology)

    def hang_volume(
        self, name: str, kind: str = volume.DATA, seconds: float = volume.FAULT_S
    ) -> None:
        """Let all I/O of a node's volume wait, in a lab that was started with `volumes`."""
        volume.hang(self.files, name, kind, seconds)

    def slow_volume(
        self, name: str, iops: int, kind: str = volume.DATA, seconds: float = volume.FAULT_S
    ) -> None:
        """Limit a node's volume to a number of operations per second."""
        volume.slow(self.files, name, iops, kind, seconds)

    def release_volume(self, name: str, kind: str = volume.DATA) -> None:
        """Undo hang_volume() or slow_volume()."""
        volume.release(self.files, name, kind)

    def clock(self, name: str, seconds: float) -> None:
        """Set a node's clock ahead by a number of seconds, in a lab that was started with `clocks`."""
        clock.set_error(self.files, self.topology, name, seconds)

    def is_running(self, name: str) -> bool:
        """Return whether a machine has power; a hibernated one has not."""
        return node.has_power(self.files, name)

    def resets(self) -> list[Reset]:
        """Return all resets of nodes by their watchdogs, oldest first."""
        return resets(self.files, self.topology)

    # --- the cluster ---

    def start_cluster(self, name: str) -> None:
        """Start corosync and Pacemaker on a node, as at boot."""
        self.exec(name, str(SYSTEMCTL), "start", "pacemaker")

    def stop_cluster(self, name: str) -> None:
        """Stop Pacemaker and corosync on a node cleanly."""
        self.exec(name, str(SYSTEMCTL), "stop", "corosync")

    def cluster(self, of: str | None = None) -> ET.Element:
        """Return the XML of crm_mon from the first node that sees a DC; a node that is booting does
        not.

        `name` is required in a lab with several clusters. In a split cluster the answer is from a
        partition with quorum.
        """
        without_quorum = None
        for name in self.topology.cluster(of):
            if self.is_running(name):
                status = cluster.status(self.files, name)
                if status is not None and cluster.has_dc(status):
                    if cluster.has_quorum(status):
                        return status
                    without_quorum = status
        if without_quorum is None:
            raise LabError("no node of the cluster responds")
        return without_quorum

    def online(self, of: str | None = None) -> set[str]:
        """Return the nodes that are online in the cluster, or in one of several clusters."""
        return cluster.online(self.cluster(of))
