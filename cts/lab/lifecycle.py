# SPDX-License-Identifier: GPL-2.0-or-later
"""Starts and removes labs."""

import json
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable
from typing import Any

from lab import booth, clock, cluster, netns, node, stack, volume, watchdog, watchdog_fencing
from lab.aws.client import Control
from lab.machines import set_up
from lab.process import in_namespace
from lab.state import CLEAN_ENV, LabError, State, until, write_atomically
from lab.topology import Network, Topology, namespace_parts

DAEMON_START_TIMEOUT_S = 60
END_TIMEOUT_S = 5


def up(
    state: State,
    document: dict[str, Any],
    progress: Callable[[str], None],
    on_failure: Callable[[Exception], None],
) -> Topology:
    """Build the lab that the document (the contents of lab.json) describes.

    `progress` is called with a text for each step. When a step fails, everything built so far is
    removed and the error is raised. If the network is built by then, `on_failure` is called first.
    """
    with state.locked():
        _require_free(state, progress)
        state.dir.mkdir(parents=True)
        write_atomically(state.lab_json, json.dumps(document, indent=2))
        try:
            return _build(state, document, progress)
        except BaseException as error:
            try:
                if isinstance(error, Exception) and state.network_built.exists():
                    on_failure(error)
            finally:
                progress("failed; removing the incomplete lab")
                _remove(state)
            raise


def down(state: State) -> bool:
    """Remove a lab, even if it is incomplete. Returns whether there was one."""
    with state.locked():
        if not state.exists:
            return False
        _remove(state)
        return True


def _require_free(state: State, progress: Callable[[str], None]) -> None:
    """Raise LabError if a lab of this name is running. Remove the remains of one whose processes
    are dead.
    """
    if not state.exists:
        return
    if in_namespace("net", _namespace_inodes(state, _parts(state))):
        raise LabError(
            f"lab '{state.name}' is already running: remove it with "
            f"'aws-lab --lab {state.name} down', or choose another name with --lab"
        )
    progress(f"removing the remains of an earlier lab '{state.name}', whose processes are dead")
    _remove(state)


def _parts(state: State) -> list[str]:
    """Return the parts of the lab that have a namespace each."""
    if not state.lab_json.exists():
        return []
    return namespace_parts(json.loads(state.lab_json.read_text()))


def _namespace_inodes(state: State, parts: list[str]) -> set[int]:
    paths = [netns.path(state.netns(part)) for part in parts]
    return {path.stat().st_ino for path in paths if path.exists()}


def _build(state: State, document: dict[str, Any], progress: Callable[[str], None]) -> Topology:
    progress("AWS: endpoints and instances")
    netns.create_aws(state.name)
    _start_daemon(state)
    topology = Topology.load(state)
    progress(f"network: {len(topology.vpcs)} VPC, {len(topology.members)} machines")
    if document["round_trip_ms"] is not None:
        write_atomically(state.round_trip, str(document["round_trip_ms"]))
    netns.create(topology)
    state.network_built.touch()
    control = Control(state.dir)
    control.sync()
    node.prepare(state, topology)
    if document["watchdog"]:
        watchdog.prepare(state, topology)
    has_stack = "stack" in document
    if has_stack:
        stack.prepare(state, topology)
    else:
        cluster.prepare(state, topology, starts_at_boot=document["cluster"])
    booth.prepare(state, topology)
    if document["clocks"]:
        clock.prepare(state, topology)
    if document["volumes"]:
        volume.prepare(state, topology, document["volumes"])
    if "machines" in document:
        set_up.prepare(state, topology, document, progress)
    for network in topology.networks:
        namespace = str(netns.path(state.netns(network.namespace_part)))
        if network is topology.premises:
            _start_forwarder(state, topology, network)
        else:
            control.open_dns(network.id, namespace, network.resolvers)
    for name, member in topology.members.items():
        if has_stack or member.in_cluster or member.copy_of:
            control.open_imds(name, str(netns.path(state.netns(name))))
    booted = {name: member for name, member in topology.members.items() if not member.copy_of}
    progress(f"booting {', '.join(booted)}")
    # The cluster is last: it looks for its quorum device when it starts.
    for member in sorted(booted.values(), key=lambda member: member.in_cluster):
        node.boot(state, member.name)
    if "machines" in document and not has_stack:
        progress("machines: systemd, and the package of ocf-aws")
        set_up.install(state, topology, document["machines"], document["cluster"])
    if has_stack:
        progress("stack: the machines run their user data")
        stack.wait_created(control)
    elif document["cluster"]:
        progress("cluster: corosync and pacemaker")
        cluster.wait_formed(state, topology)
        cluster.enable_startup_fencing(state, topology)
        if topology.fence_agent != cluster.NO_FENCE_AGENT:
            progress(f"cluster: fencing by {topology.fence_agent}")
            cluster.wait_fencing(state, topology)
    if topology.fenced_by_watchdog:
        progress("cluster: fencing by watchdog")
        cluster.wait_sbd(state, topology)
        for name in topology.nodes:
            watchdog_fencing.delay_next_starts(state, name)
    return topology


def _start_forwarder(state: State, topology: Topology, premises: Network) -> None:
    """Start the DNS server of the premises. It caches, and asks all inbound endpoints at once."""
    dnsmasq = ["dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--pid-file"]
    dnsmasq += [f"--listen-address={premises.resolvers[0]}", "--bind-interfaces", "--all-servers"]
    dnsmasq += ["--user=root", f"--log-facility={state.dir / 'premises-dns.log'}"]
    dnsmasq += [f"--server={vpc.inbound_endpoint}" for vpc in topology.vpcs if vpc.inbound_endpoint]
    netns.run(netns.inside(state.netns(premises.namespace_part), dnsmasq))


def _start_daemon(state: State) -> None:
    argv = netns.inside(state.netns("aws"), [sys.executable, "-m", "lab.aws", str(state.dir)])
    with open(state.daemon_log, "ab") as log:
        daemon = subprocess.Popen(
            argv,
            env=CLEAN_ENV,
            cwd="/",
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )

    def ready() -> bool:
        if daemon.poll() is not None:
            last = "\n".join(state.daemon_log.read_text().splitlines()[-5:])
            raise LabError(f"the AWS daemon ended with {daemon.returncode}:\n{last}")
        return state.topology_json.exists() and state.control_socket.exists()

    until(ready, DAEMON_START_TIMEOUT_S, f"the AWS daemon to be ready (see {state.daemon_log})")


def _remove(state: State) -> None:
    parts = _parts(state)
    if parts:
        document = json.loads(state.lab_json.read_text())
        for name in (*document["nodes"], *document["clients"]):
            # The watchdog is first, because it could boot the node again.
            if timer := watchdog.timer(state, name):
                timer.kill()
            volume.power_off(state, name)
            if first := node.running(state, name):
                first.kill()
    # This ends the daemon and every other process in the lab's namespaces.
    _end_all(_namespace_inodes(state, parts))
    netns.delete(state.name, parts)
    shutil.rmtree(state.dir)


def _end_all(inodes: set[int]) -> None:
    """End every process in these network namespaces, with SIGTERM first."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        for process in in_namespace("net", inodes):
            process.signal(number)
        try:
            until(lambda: not in_namespace("net", inodes), END_TIMEOUT_S, "processes to end")
            return
        except LabError:
            if number == signal.SIGKILL:
                raise
