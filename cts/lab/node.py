# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes and clients: their files, their start, and commands inside them."""

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from lab import clock, process, volume, watchdog
from lab.machines import guest
from lab.process import PROC, Process
from lab.state import CLEAN_ENV, LabError, State, until, write_atomically
from lab.topology import Topology

HOST_BUNDLES = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/var/lib/ca-certificates/ca-bundle.pem",
)
HASHED_DIRECTORY = Path("/etc/ssl/certs")
# Directories of a node that start as empty copies of the host's, with owners and modes.
LIKE_HOST = {
    "etc-pacemaker": "/etc/pacemaker",
    "etc-swanctl": "/etc/swanctl",
    "log": "/var/log",
    "var-lib-corosync": "/var/lib/corosync",
    "var-lib-pacemaker": "/var/lib/pacemaker",
}
# The key of Pacemaker Remote, which all nodes of a cluster have.
REMOTE_KEY = Path("/etc/pacemaker/authkey")
# The machine on which a test suite runs. It has the network of the first client, but not its name:
# a suite runs the commands for a node of its own name on this host.
TEST_SUITE = "test-suite"
# As in Amazon's own images.
RESOLV_CONF = "nameserver {}\noptions timeout:2 attempts:5\n"
# The signal that makes process 1 shut the machine down; systemd uses the same.
SHUTDOWN_SIGNAL = signal.SIGRTMIN + 4
BOOT_TIMEOUT_S = 300
_MAX_HOST_NAME = 64
# Namespaces a command enters: mount, uts, ipc, net, pid.
_ENTER = ("-m", "-u", "-i", "-n", "-p")


def host_name(node: str) -> str:
    """Return what `uname -n` prints on a node: its name, or its first part if the name is too long."""
    return node if len(node) <= _MAX_HOST_NAME else node.partition(".")[0]


def hide_hosts(state: State, name: str, hidden: set[str]) -> None:
    """Comment out exactly these names in the /etc/hosts of a node."""
    # The file is mounted in the node, so it must be changed in place.
    with (state.node(name) / "hosts").open("r+") as file:
        lines = [line.removeprefix("#") for line in file]
        file.seek(0)
        file.writelines(f"#{line}" if line.split()[-1] in hidden else line for line in lines)
        file.truncate()


def prepare(state: State, topology: Topology) -> None:
    """Write the files that replace the host's inside the nodes."""
    hosts = ["127.0.0.1 localhost", "::1 localhost ip6-localhost"]
    for member in topology.members.values():
        if member.copy_of is None:
            hosts += [f"{address} {member.name}" for address in member.addresses]
    hosts += [f"{address} {host}" for host, address in sorted(topology.endpoints.items())]
    suite = next((member for member in topology.members.values() if not member.in_cluster), None)
    hosts += [f"{address} {TEST_SUITE}" for address in suite.addresses] if suite else []
    for name, member in topology.members.items():
        directory = state.node(name)
        directory.mkdir(parents=True)
        (directory / "hosts").write_text("\n".join(hosts) + "\n")
        (directory / "hostname").write_text(f"{host_name(member.copy_of or name)}\n")
        (directory / "resolv.conf").write_text(RESOLV_CONF.format(member.vpc.resolvers[0]))
        for own, of_host in LIKE_HOST.items():
            _copy_directories(Path(of_host), directory / own)
        if REMOTE_KEY.exists():
            key = shutil.copy2(REMOTE_KEY, directory / "etc-pacemaker")
            shutil.chown(key, REMOTE_KEY.stat().st_uid, REMOTE_KEY.stat().st_gid)
    host_bundle = next((Path(path) for path in HOST_BUNDLES if os.path.exists(path)), None)
    trusted = host_bundle.read_text() if host_bundle else ""
    write_atomically(state.trust_pem, trusted + state.ca_pem.read_text())
    _prepare_trust_dir(state)


def _prepare_trust_dir(state: State) -> None:
    """Copy the host's hashed directory and add the lab's authority."""
    if HASHED_DIRECTORY.is_dir():
        shutil.copytree(HASHED_DIRECTORY, state.trust_dir, symlinks=True)
    else:
        state.trust_dir.mkdir()
    subject_hash = subprocess.run(
        ["openssl", "x509", "-noout", "-subject_hash", "-in", state.ca_pem],
        check=True,
        stdout=subprocess.PIPE,
        text=True,
    ).stdout.strip()
    shutil.copyfile(state.ca_pem, state.trust_dir / f"{subject_hash}.0")


def _copy_directories(source: Path, target: Path) -> None:
    """Copy a directory and its direct subdirectories, without files."""
    target.mkdir()
    for path in [source, *source.iterdir()] if source.is_dir() else []:
        if path.is_dir() and not path.is_symlink():
            copy = target / path.relative_to(source)
            copy.mkdir(exist_ok=True)
            shutil.copystat(path, copy)
            shutil.chown(copy, path.stat().st_uid, path.stat().st_gid)


def running(state: State, node: str) -> Process | None:
    """Return process 1 of the node; None while it is off."""
    return Process.recorded(state.node(node) / "init.json")


def has_power(state: State, node: str) -> bool:
    """Return whether a node is on. A hibernated one is off, although its processes exist."""
    return running(state, node) is not None and not state.hibernated(node).exists()


def path_in(state: State, node: str, path: str) -> Path:
    """Return the path by which this host reaches a file of a running node, also on a volume."""
    return PROC / str(require_running(state, node).pid) / "root" / path.lstrip("/")


def require_running(state: State, node: str) -> Process:
    """Return process 1 of the node. Raises LabError while it is off."""
    first = running(state, node)
    if first is None:
        raise LabError(f"node '{node}' is off")
    if state.hibernated(node).exists():
        raise LabError(f"node '{node}' is hibernated")
    return first


def boot(state: State, node: str, boot_s: float = 0) -> None:
    """Boot a node that is off; its cluster starts boot_s seconds later.

    Raises LabError with the end of the node's console log if it cannot start.
    """
    if running(state, node):
        raise LabError(f"node '{node}' is already running")
    volume.power_on(state, node)
    console_log = state.node(node) / "console.log"
    module = "lab.machines.init" if guest.is_machine(state, node) else "lab.init"
    with open(console_log, "ab") as console:
        starter = subprocess.Popen(
            [sys.executable, "-m", module, state.name, node, str(boot_s)],
            env=CLEAN_ENV,
            cwd="/",
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=console,
            text=True,
            start_new_session=True,
        )
        assert starter.stdin is not None and starter.stdout is not None  # they are pipes
        with starter:
            ready = ""
            pid = starter.stdout.readline().strip()
            if pid:
                Process.of(int(pid)).record(state.node(node) / "init.json")
                starter.stdin.write("go\n")
                starter.stdin.flush()
                ready = starter.stdout.readline()
    if not ready:
        last = console_log.read_text().splitlines()[-1:]
        raise LabError(f"node '{node}' did not start: {' '.join(last) or 'there is no output'}")


def freeze(state: State, node: str) -> None:
    """Stop all processes of a node. Of a machine the kernel stops, too."""
    first = require_running(state, node)
    if not guest.is_machine(state, node):
        process.freeze(first)
    elif kernel := guest.kernel(first):
        # The kernel traces the other processes, and would take their stop for a fault.
        process.stop(lambda: [kernel])


def thaw(state: State, node: str, first: Process) -> None:
    """Undo freeze()."""
    if not guest.is_machine(state, node):
        process.thaw(first)
    elif kernel := guest.kernel(first):
        kernel.signal(signal.SIGCONT)


def wait_reachable(state: State, node: str) -> None:
    """Wait until a node can run commands: a machine has to boot first. Raises LabError if it is off."""
    if guest.is_machine(state, node):
        what = f"'{node}' to boot (see {state.node(node) / 'console.log'})"
        until(
            lambda: require_running(state, node) and guest.is_reachable(state, node),
            BOOT_TIMEOUT_S,
            what,
        )


def command(state: State, node: str, argv: list[str], terminal: bool = False) -> list[str]:
    """Return the command line that runs argv inside a node, with a clean environment.

    With `terminal` the command of a machine gets one. That of a namespace has the caller's.
    """
    first = require_running(state, node)
    if guest.is_machine(state, node):
        return guest.command(state, node, argv, terminal)
    variables = CLEAN_ENV | clock.environment(state, node)
    environment = [f"{key}={value}" for key, value in variables.items() if key != "PYTHONPATH"]
    if "TERM" in os.environ:
        environment.append(f"TERM={os.environ['TERM']}")
    # nsenter stays outside the namespaces; when it is killed, the command must end as well.
    enter = ["nsenter", "-t", str(first.pid), *_ENTER, "setpriv", "--pdeathsig", "KILL"]
    if state.watchdog(node).exists():
        dropped = ",".join(f"-{name}" for name in watchdog.DROPPED_CAPABILITIES)
        enter.append(f"--bounding-set={dropped}")
    return [*enter, "--", "env", "-i", "--chdir=/root", *environment, *argv]
