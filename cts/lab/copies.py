# SPDX-License-Identifier: GPL-2.0-or-later
"""Copies of the nodes in VPCs with the same addresses, as in a test of a restore from backups."""

import copy
import ipaddress
from typing import Any

from lab import power, rebuild, snapshots
from lab.aws.client import Control
from lab.state import LabError, State, until
from lab.topology import Topology

# AWS's side tells machines apart by their address, so a copy reaches it from one of these.
_API_SOURCES = ipaddress.ip_network("198.19.250.0/24")
_START_TIMEOUT_S = 60


def name_of(original: str) -> str:
    """Return the name of the copy of a node, a VPC or a route table."""
    return f"{original}-copy"


def add(lab: dict[str, Any]) -> None:
    """Add a copy of each node and of its VPC to a lab.json. The VPCs have no gateways, and only the
    routes that lead to nodes. Raises LabError.
    """
    if "stack" in lab or lab["watchdog"] or lab["volumes"]:
        raise LabError("--copies is not possible with a stack, --watchdog or --volume")
    for (name, node), source in zip(lab["nodes"].items(), _API_SOURCES.hosts(), strict=False):
        if name_of(name) in lab["nodes"] | lab["clients"]:
            raise LabError(f"--copies: another machine has the name '{name_of(name)}'")
        vpcs = lab["regions"][node["region"]]["vpcs"]
        vpcs[name_of(node["vpc"])] = _vpc(vpcs[node["vpc"]], lab["nodes"])
        own = {"vpc": name_of(node["vpc"]), "instance": None, "api_source": str(source)}
        lab["clients"][name_of(name)] = copy.deepcopy(node) | own | {"copy_of": name}


def _vpc(original: dict[str, Any], nodes: dict[str, Any]) -> dict[str, Any]:
    tables = {
        name_of(name): {
            "subnets": table["subnets"],
            "routes": {to: name_of(via) for to, via in table["routes"].items() if via in nodes},
        }
        for name, table in original["route_tables"].items()
    }
    return copy.deepcopy(original) | {"route_tables": tables, "internet_gateway": False}


def start(state: State, name: str, snapshot: str | None) -> str:
    """Boot the copy of a node from a snapshot, by default a new one; returns the copy's name."""
    topology, control = Topology.load(state), Control(state.dir)
    member = topology.members.get(name_of(topology.member(name).name))
    if member is None or member.copy_of != name:
        raise LabError(f"'{name}' has no copy: only the nodes of a lab with --copies have one")
    instance = rebuild.instance_of(state, member.name)
    if (found := control.instance_state(instance)) != "stopped":
        raise LabError(f"the instance of '{member.name}' is {found}; stop it first")
    snapshot = snapshot or rebuild.snapshot(state, name)
    snapshots.require(state, snapshot)
    with power.locked(state, topology, member.name):
        power.off(state, topology, member.name)
        snapshots.put_back(state, member.name, snapshot)
    control.aws(member.region, "ec2", "StartInstances", InstanceIds=[instance])
    until(lambda: control.instance_state(instance) == "running", _START_TIMEOUT_S, "the copy")
    return member.name
