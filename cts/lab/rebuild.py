# SPDX-License-Identifier: GPL-2.0-or-later
"""What operators do to the instance of a node: terminate it, replace it, save and restore its disks."""

from lab import power, snapshots
from lab.aws.client import PREDECESSORS, Control
from lab.state import LabError, State
from lab.topology import Member, Topology


def instance_of(state: State, which: str) -> str:
    """Return the instance of a machine; an instance id stands for itself."""
    topology = Topology.load(state)
    if which.startswith("i-") and which not in topology.members:
        return which
    instance = topology.member(which).instance
    if instance is None:
        raise LabError(f"'{which}' is in the internet, and has no instance")
    return instance


def terminate(state: State, which: str) -> None:
    """Terminate the instance of a machine, or the one with an id, without a shutdown."""
    instance, control = instance_of(state, which), Control(state.dir)
    topology = Topology.load(state)
    name = next(
        (item.name for item in topology.members.values() if item.instance == instance), None
    )
    if name is None:
        control.terminate(instance)
        return
    with power.locked(state, topology, name):
        state.event("terminate", node=name, instance=instance)
        power.switch_locked(state, name, "off")
        control.terminate(instance)


def replace(state: State, name: str, predecessor: str, snapshot: str | None) -> str:
    """Boot a node on a new instance, with its own disks or those of a snapshot; returns the id."""
    if predecessor not in PREDECESSORS:
        raise LabError(
            f"predecessor '{predecessor}' is invalid; allowed: {', '.join(PREDECESSORS)}"
        )
    if snapshot is not None:
        snapshots.require(state, snapshot)
    control = Control(state.dir)
    with power.locked(state, Topology.load(state), name):
        old = _node(state, name)
        control.replace(name, predecessor, dry_run=True)
        power.switch_locked(state, name, "off")
        instance = control.replace(name, predecessor)
        if snapshot is not None:
            snapshots.put_back(state, name, snapshot)
        state.event(
            "replace",
            node=name,
            instance=instance,
            old_instance=old.instance,
            old_enis=[eni.id for eni in old.enis],
            snapshot=snapshot,
        )
        power.switch_locked(state, name, "on")
    return instance


def snapshot(state: State, name: str) -> str:
    """Save the disks of a node, which may be running; returns the name of the snapshot."""
    with power.locked(state, Topology.load(state), name):
        return snapshots.take(state, _node(state, name).name)


def restore(state: State, name: str, snapshot: str) -> None:
    """Put a snapshot in place of a node's disks. The node boots, unless its instance is stopped."""
    snapshots.require(state, snapshot)
    with power.locked(state, Topology.load(state), name):
        found = Control(state.dir).instance_state(instance_of(state, _node(state, name).name))
        if found in ("shutting-down", "terminated"):
            raise LabError(f"the instance of '{name}' is {found}; use 'replace' with the snapshot")
        power.switch_locked(state, name, "off")
        snapshots.put_back(state, name, snapshot)
        state.event("restore", node=name, snapshot=snapshot)
        if found in ("pending", "running"):
            power.switch_locked(state, name, "on")


def _node(state: State, name: str) -> Member:
    nodes = Topology.load(state).nodes
    if name not in nodes:
        raise LabError(f"'{name}' is no node of a cluster; allowed: {', '.join(nodes)}")
    return nodes[name]
