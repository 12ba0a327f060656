# SPDX-License-Identifier: GPL-2.0-or-later
"""What a lab with machines can have, and the steps from their boot to a cluster."""

import subprocess
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from lab import node
from lab.machines import guest, image, seed
from lab.state import REPOSITORY, LabError, State
from lab.topology import Topology

PACKAGES = REPOSITORY / "build" / "packages"
# These options of a lab work by mounts or libraries of this host, which a machine does not see.
_FOR_NAMESPACES = {"clocks": "--clocks", "watchdog": "--watchdog", "volumes": "--volume"}
# Machines need seconds to find each other. Until then, those with quorum would fence the others.
_START_PACEMAKER = """
timeout 300 sh -c 'until corosync-quorumtool -s | grep -qx "Nodes: *{count}"; do sleep 1; done' ||
    {{ echo "Corosync has not found all nodes" >&2; exit 1; }}
systemctl enable --now pacemaker
"""


def built_package() -> Path:
    """Return the package that `make deb` has built."""
    found = sorted(PACKAGES.glob("ocf-aws_*.deb"))
    if not found:
        raise LabError(
            f"machines install a package, but there is none in {PACKAGES}; run 'make deb'"
        )
    return found[-1]


def with_agent_of_postgresql(package: Path) -> list[Path]:
    """Return a package of ocf-aws, and ocf-aws-postgresql of that version if it lies beside it."""
    beside = package.with_name(package.name.replace("ocf-aws_", "ocf-aws-postgresql_"))
    return [package, beside] if beside != package and beside.exists() else [package]


def add(document: dict[str, Any], clients: Collection[str], package: Path | None) -> None:
    """Make the nodes of a lab.json and some clients machines. Raises LabError if they cannot be."""
    for key, option in _FOR_NAMESPACES.items():
        if document[key]:
            raise LabError(f"{option} is for namespaces only; leave out this or --machines")
    if "clusters" in document:
        raise LabError("--machines needs a scenario with one cluster")
    if "stack" in document and clients:
        raise LabError("--machine-client is not possible with a stack")
    if any("copy_of" in client for client in document["clients"].values()):
        raise LabError("--copies is for namespaces only; leave out this or --machines")
    possible = [name for name in document["clients"] if name != document["quorum_device"]]
    for name in clients:
        if name not in possible:
            raise LabError(f"--machine-client {name}: allowed are {', '.join(possible)}")
    if package and not package.is_file():
        raise LabError(f"--package {package}: there is no such file; 'make deb' builds one")
    document["machines"] = [*document["nodes"], *clients]
    document["package"] = str((package or built_package()).resolve())


def prepare(
    state: State, topology: Topology, document: dict[str, Any], progress: Callable[[str], None]
) -> None:
    """Create the disks of the machines, and the image if there is none."""
    for name in document["machines"]:
        if len(topology.member(name).enis) > 1:
            raise LabError(f"a machine has one interface, but '{name}' of this scenario has more")
    built = image.provide(progress)
    for name in document["machines"]:
        if "stack" in document:
            seed.prepare_instance(state, topology, name, built / image.EC2_DISK)
        else:
            packages = with_agent_of_postgresql(Path(document["package"]))
            seed.prepare_node(state, name, built / image.NODE_DISK, packages)


def install(state: State, topology: Topology, names: Collection[str], with_cluster: bool) -> None:
    """Wait until machines have booted; install ocf-aws on the nodes, and start their cluster."""
    script = f"dpkg --install {guest.PACKAGES}/*.deb\n"
    if with_cluster:
        units = "corosync corosync-qdevice" if topology.quorum_device else "corosync"
        script += f"systemctl enable --now {units}\n"
        script += _START_PACEMAKER.format(count=len(topology.nodes))

    def one(name: str) -> None:
        node.wait_reachable(state, name)
        if name in topology.nodes:
            argv = node.command(state, name, ["sh", "-ec", f"{script}sync"])
            done = subprocess.run(
                argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
            )
            if done.returncode != 0:
                raise LabError(f"the set-up of '{name}' failed: {done.stderr.strip()}")

    with ThreadPoolExecutor() as pool:
        list(pool.map(one, names))
