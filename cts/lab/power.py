# SPDX-License-Identifier: GPL-2.0-or-later
"""Power and network failures of nodes, recorded with their time."""

import contextlib
import fcntl
import signal
from collections.abc import Iterator

from lab import clock, netns, node, process, volume, watchdog
from lab.process import Process
from lab.state import LabError, State
from lab.topology import Topology

AWS = "aws"
# The time from power on to the start of services, as on a fast instance. Without it a fenced node
# would be back before the other one can take over.
BOOT_S = 10


def off(state: State, topology: Topology, name: str) -> None:
    """Take the power away: no shutdown, and no packet that ends a connection."""
    netns.unplug(state.name, topology.member(name))
    volume.power_off(state, name)
    first = node.running(state, name)
    if first:
        if volume.ROOT in volume.kinds_of(state, name):
            _rescue_log(state, name, first)
        process.end_namespace(first)
    _end_hibernation(state, topology, name)


def _rescue_log(state: State, name: str, first: Process) -> None:
    """Keep the part of Pacemaker's log that is only in memory, because the history needs it. A sync
    would save other files too. The volume is off already, so a read cannot hang.
    """
    log = process.PROC / str(first.pid) / "root/var/log/pacemaker/pacemaker.log"
    try:
        lines = log.read_bytes().splitlines(keepends=True)
    except OSError as error:  # there is no log before the first start
        state.event("log-not-rescued", node=name, error=str(error))
        return
    with state.rescued_log(name).open("a+b") as rescued:
        rescued.seek(0)
        known = set(rescued)
        rescued.writelines(line for line in lines if line not in known)


def on(state: State, topology: Topology, name: str) -> None:
    """Boot a node that is off, with its initial network, or resume one that is hibernated."""
    if first := node.running(state, topology.member(name).name):
        if state.hibernated(name).exists():
            node.thaw(state, name, first)
            _end_hibernation(state, topology, name)
        return
    netns.configure_member(state.name, topology.member(name))
    clock.boot(state, name)
    node.boot(state, name, BOOT_S)


def hibernate(state: State, topology: Topology, name: str) -> None:
    """Stop all processes of a node and its watchdog, and disconnect it."""
    if node.has_power(state, topology.member(name).name):
        node.freeze(state, name)
        if timer := watchdog.timer(state, name):
            timer.signal(signal.SIGSTOP)
        netns.set_carrier(state.name, topology.member(name), on=False)
        state.hibernated(name).touch()
        state.event("power", node=name, state="off", hibernated=True)


def _end_hibernation(state: State, topology: Topology, name: str) -> None:
    if state.hibernated(name).exists():
        netns.set_carrier(state.name, topology.member(name), on=True)
        if timer := watchdog.timer(state, name):
            timer.signal(signal.SIGCONT)
        state.hibernated(name).unlink()


def shut_down(state: State, topology: Topology, name: str) -> None:
    """Press the power button: the OS shuts down, if it still can."""
    first = node.running(state, topology.member(name).name)
    if first:
        first.signal(node.SHUTDOWN_SIGNAL)
        state.event("shutdown", node=name)


def switch(
    state: State, topology: Topology, name: str, how: str, instance: str | None = None
) -> None:
    """Switch a node: "shutdown" presses the power button, "off" takes the power away, "on" boots,
    "reset" does both, "hibernate" keeps its processes for the next "on". With `instance`, a node
    that has another instance by now is left alone.
    """
    with locked(state, topology, name):
        if instance in (None, Topology.load(state).member(name).instance):
            switch_locked(state, name, how)


def switch_by_watchdog(
    state: State, topology: Topology, name: str, how: str, cause: str, boot: Process
) -> None:
    """Switch a node as its watchdog does. `boot` is process 1 at the time when the watchdog was
    started: a node that has lost its power since then is left alone.
    """
    with locked(state, topology, name):
        if boot.alive:
            state.event("watchdog", node=name, cause=cause)
            switch_locked(state, name, how)


@contextlib.contextmanager
def locked(state: State, topology: Topology, name: str) -> Iterator[None]:
    """Wait for other switches of a node. Otherwise a reset could boot a node that EC2 has stopped."""
    with open(state.node(topology.member(name).name) / "power.lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def switch_locked(state: State, name: str, how: str) -> None:
    """Like switch(), for a caller that holds the node's lock."""
    # The node may have got other interfaces while the caller waited for the lock.
    topology = Topology.load(state)
    if how == "shutdown":
        shut_down(state, topology, name)
    if how == "hibernate":
        hibernate(state, topology, name)
    if how in ("off", "reset"):
        off(state, topology, name)
        state.event("power", node=name, state="off")
    if how in ("on", "reset"):
        on(state, topology, name)
        state.event("boot", node=name)


def kill(state: State, topology: Topology, name: str) -> None:
    """Take the power from a node without telling AWS: EC2 still reports it as running."""
    with locked(state, topology, name):
        _require_running(state, topology, name)
        state.event("kill", node=name)
        off(state, topology, name)


def freeze(state: State, topology: Topology, name: str) -> None:
    """Stop all processes of a node; its kernel still answers."""
    node.freeze(state, topology.member(name).name)
    state.event("freeze", node=name)


def thaw(state: State, topology: Topology, name: str) -> None:
    """Continue the processes of a frozen node."""
    node.thaw(state, name, _require_running(state, topology, name))
    state.event("thaw", node=name)


def cut(state: State, topology: Topology, left: str, right: str) -> None:
    """Drop all packets between two nodes, clients or balancers, or between one and AWS's endpoints."""
    for name, addresses in _ends(topology, left, right):
        netns.cut(state.name, name, addresses)
    state.event("cut", between=[left, right])


def mend(state: State, topology: Topology, left: str, right: str) -> None:
    """Undo one cut()."""
    for name, addresses in _ends(topology, left, right):
        netns.mend(state.name, name, addresses)
    state.event("heal", between=[left, right])


def _ends(topology: Topology, left: str, right: str) -> list[tuple[str, list[str]]]:
    """Return the machines of a cut, and the addresses that each of them loses."""
    if left == right:
        raise LabError(f"cannot cut '{left}' from itself")
    if AWS in (left, right):
        one = topology.machine(right if left == AWS else left)
        return [(one.name, [topology.api_net])]
    one, other = topology.machine(left), topology.machine(right)
    return [(one.name, other.addresses), (other.name, one.addresses)]


def heal(state: State, topology: Topology) -> None:
    """Undo every cut, including those of regions."""
    for name in topology.machines:
        netns.heal(state.name, name)
    for region in topology.regions:
        _reopen_region(state, topology, region)
    if topology.internet is not None:
        heal_internet(state, topology)
    state.event("heal")


def cut_internet(state: State, topology: Topology, only_ping: bool = False) -> None:
    """Drop all packets in the internet, or only pings."""
    netns.close_router(_internet(state, topology), only_ping)
    state.event("cut-internet", only_ping=only_ping)


def heal_internet(state: State, topology: Topology) -> None:
    """Undo cut_internet()."""
    netns.open_router(_internet(state, topology))
    state.event("heal-internet")


def _internet(state: State, topology: Topology) -> str:
    if topology.internet is None:
        raise LabError("the lab has no internet; use another scenario, such as vpn")
    return state.netns(topology.internet.namespace_part)


def cut_region(
    state: State, topology: Topology, region: str, api: bool = True, network: bool = True
) -> None:
    """Simulate the loss of a region: its endpoints (api) or its links to other regions and to
    the premises (network) drop all packets.

    This affects all machines, those of the region included. Machines of one VPC still reach each
    other. Global services such as IAM and Route 53 belong to no region.
    """
    topology.require_region(region)
    gateways, vpcs = topology.gateways_of(region), topology.vpcs_of(region)
    links = {
        vpc: [one.port for one in topology.neighbours_of(vpc).values() if one not in vpcs]
        + ["igw"] * (vpc.gateway and not gateways)
        for vpc in vpcs
    }
    if network and not gateways and not any(links.values()):
        raise LabError(f"region {region} has no link to cut; use --api to cut only its API")
    if api:
        netns.swallow(state.name, topology.endpoint_addresses[region])
    if network:
        for gateway in gateways:
            netns.close_router(state.netns(gateway.namespace_part))
        for vpc in filter(links.get, vpcs):
            netns.close_links(state.netns(vpc.namespace_part), links[vpc])
    state.event("cut-region", region=region, api=api, network=network)


def cut_vpn(state: State, topology: Topology, region: str) -> None:
    """Drop all packets between the premises and a region; heal_region() undoes it."""
    topology.require_region(region)
    if topology.premises is None:
        raise LabError("the lab has no premises; use another scenario, such as peered-regions")
    for vpc in topology.vpcs_of(region):
        netns.close_links(state.netns(vpc.namespace_part), [topology.premises.port])
    state.event("cut-vpn", region=region)


def heal_region(state: State, topology: Topology, region: str) -> None:
    """Undo cut_region() for a region."""
    topology.require_region(region)
    _reopen_region(state, topology, region)
    state.event("heal-region", region=region)


def _reopen_region(state: State, topology: Topology, region: str) -> None:
    netns.answer(state.name, topology.endpoint_addresses[region])
    for gateway in topology.gateways_of(region):
        netns.open_router(state.netns(gateway.namespace_part))
    for vpc in topology.vpcs_of(region):
        netns.open_router(state.netns(vpc.namespace_part))


def _require_running(state: State, topology: Topology, name: str) -> Process:
    return node.require_running(state, topology.member(name).name)
