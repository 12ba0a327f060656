# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks that each fence device would stop the right instance.

The test has no rule of its own for that. It asks the fence agent, and compares the answer with what
the node's metadata service says.
"""

from __future__ import annotations

import re
from typing import NamedTuple

from acceptance.cluster import Cluster, Node
from acceptance.configuration import Resource
from acceptance.language import tr
from acceptance.remote import commands, node
from acceptance.results import Result, Verdict

_INSTANCE = r"i-[0-9a-f]+"
# Agents up to 0.2.0 refuse the action with these words, and with the exit code of any failure.
_REFUSAL = 'action="identify": unrecognized action'


class Finding(NamedTuple):
    verdict: Verdict  # SKIPPED if the device could not be checked
    text: str = ""
    # False if the agent has found no instance for the node.
    knows_node: bool = True


def _host_map(device: Resource) -> dict[str, str]:
    return dict(re.findall(r"([^\s;:=]+)[:=]([^\s;]+)", device.parameter("pcmk_host_map")))


def covers(device: Resource, name: str) -> bool | None:
    """Return whether Pacemaker uses a device for a node; None if it asks the agent about that."""
    listed = [*_host_map(device), *re.findall(r"[^\s,;]+", device.parameter("pcmk_host_list"))]
    check = device.parameter("pcmk_host_check", "static-list" if listed else "dynamic-list")
    if check == "static-list":
        return name.lower() in map(str.lower, listed)
    return True if check == "none" else None


def plug_of(device: Resource, name: str) -> str:
    """Return how Pacemaker names a node to the agent."""
    mapped = {host.lower(): value for host, value in _host_map(device).items()}
    return device.parameter("plug") or device.parameter("port") or mapped.get(name.lower(), name)


def _compare(instance: str, target: Node) -> Finding:
    if instance == target.instance:
        return Finding(Verdict.PASSED)
    text = tr(
        "the device takes {found} for {node}, whose instance is {instance}; correct its map or tag",
        found=instance,
        node=target.name,
        instance=target.instance,
    )
    return Finding(Verdict.FAILED, text)


def _not_checked(reason: str) -> Finding:
    return Finding(Verdict.SKIPPED, tr("not checked: {reason}", reason=reason))


def _ask(device: Resource, caller: Node, target: Node) -> Finding:
    if any(len(set(values)) > 1 for values in device.values.values()):
        return _not_checked(tr("the parameters of the device depend on rules"))
    plug = plug_of(device, target.name)
    # The agent may overrule a wrong map today, but relies on it once the instance is terminated.
    if re.fullmatch(_INSTANCE, plug) and (plug != target.instance or device.agent == "fence_aws"):
        return _compare(plug, target)
    if device.agent == "fence_aws":
        return _not_checked(tr("pcmk_host_map names no instance for {node}", node=target.name))
    code, output = caller.machine.call(
        node.identify, device.id, device.parameters, target.name, plug, timeout_s=commands.TIMEOUT_S
    )
    if code == 0 and (found := re.search(rf"^({_INSTANCE}) \S+$", output, re.MULTILINE)):
        return _compare(found[1], target)
    if _REFUSAL in output:
        return _not_checked(tr("the fence agent on {node} is too old", node=caller.name))
    return Finding(
        Verdict.FAILED, f"{caller.name}: {' '.join(output.split()) or code}", knows_node=False
    )


def _of_pair(cluster: Cluster, caller: Node, target: Node) -> list[Finding]:
    """Return the findings of the devices with which one node would fence another one."""
    listed: list[Finding] = []
    asked: list[Finding] = []
    for device in cluster.ec2_devices:
        is_listed = covers(device, target.name)
        if is_listed is False or caller.name in cluster.first.banned([device.id, *device.parents]):
            continue
        found = _ask(device, caller, target)
        (listed if is_listed else asked).append(found._replace(text=f"{device.id}: {found.text}"))
    # A device without a list of nodes need not know a node that another device knows.
    if any(one.verdict == Verdict.PASSED for one in listed + asked):
        asked = [one for one in asked if one.knows_node]
    reason = tr(
        "{caller} has no device for EC2 that fences {target}",
        caller=caller.name,
        target=target.name,
    )
    return listed + asked or [_not_checked(reason)]


def check(cluster: Cluster) -> Result:
    result = Result("instances", tr("Fencing finds the instance of each node"))
    if not cluster.ec2_devices:
        result.skip(tr("no fence device uses EC2"))
        return result
    nodes = cluster.nodes.values()
    pairs = [(caller, target) for caller in nodes for target in nodes if caller is not target]
    findings = [finding for pair in pairs for finding in _of_pair(cluster, *pair)]
    for found in dict.fromkeys(findings or [_not_checked(tr("a failover needs two nodes"))]):
        if found.verdict == Verdict.FAILED:
            result.fail(found.text)
        elif found.verdict == Verdict.SKIPPED:
            result.skip(found.text)
    return result
