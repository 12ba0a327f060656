# SPDX-License-Identifier: GPL-2.0-or-later
"""The files of a machine on this host, and commands inside it.

Commands go through one connection of ssh, which lab.machines.init keeps open: a new one for each
command would take a second.
"""

import shlex
from pathlib import Path

from lab.process import PROC, Process
from lab.state import CLEAN_ENV, State

# The files in directory(). IMAGE is a symbolic link to a root disk, and ROOT has the changes to it.
IMAGE, ROOT, DATA, SEED, CONNECTION = "image", "root", "data", "seed.tar", "ssh"
KERNEL_NAME = "linux"
# The machine's directory with the packages of ocf-aws.
PACKAGES = "/var/cache/ocf-aws-packages"


def directory(state: State, name: str) -> Path:
    return state.node(name) / "machine"


def key(state: State) -> Path:
    """Return the file with the private key that root has on all machines of a lab."""
    return state.dir / "machines.key"


def is_machine(state: State, name: str) -> bool:
    return directory(state, name).exists()


def is_reachable(state: State, name: str) -> bool:
    """Return whether a machine has booted far enough to run commands."""
    return (directory(state, name) / CONNECTION).exists()


def command(state: State, name: str, argv: list[str], terminal: bool = False) -> list[str]:
    """Return the command line that runs argv in a machine, with a clean environment."""
    environment = [f"{key}={value}" for key, value in CLEAN_ENV.items() if key != "PYTHONPATH"]
    # Without the proxy, ssh would look for the machine in this host's network if it has no connection.
    options = [f"-oControlPath={directory(state, name) / CONNECTION}", "-oProxyCommand=false"]
    if terminal:
        options.append("-t")
    line = shlex.join(["exec", "env", "-i", *environment, *argv])
    return ["ssh", "-Fnone", "-oLogLevel=ERROR", *options, "machine", line]


def kernel(first: Process) -> Process | None:
    """Return the process of a machine's kernel, given its process 1 on this host."""
    children = (PROC / str(first.pid) / "task" / str(first.pid) / "children").read_text().split()
    found = (Process.of(int(pid)) for pid in children)
    return next((child for child in found if child.name == KERNEL_NAME), None)
