# SPDX-License-Identifier: GPL-2.0-or-later
"""The VPCs and the cluster configuration of a story's setting."""

import json
import xml.etree.ElementTree as ET
from typing import Any

from lab import cluster
from lab.handle import SERVICE, SERVICE_PORT
from lab.topology import SCENARIOS, VIP, Topology

from chaos.stories.plot import Setting

TAG = "pacemaker"
DELAY = "5s"
MONITOR_S = 30  # of fence devices


def scenario(setting: Setting) -> dict[str, Any]:
    """Return the lab's scenario with routes to the setting's address, and with only one client."""
    text = json.dumps(SCENARIOS["textbook" if setting.regions == 1 else "regions"](2))
    document = json.loads(text.replace(f'"{VIP}/32"', f'"{setting.address}/32"'))
    return document | {"clients": {"client": next(iter(document["clients"].values()))}}


def devices(setting: Setting) -> dict[str, tuple[str, ...]]:
    """Return the fence devices, each with the nodes that it fences."""
    name = setting.resources["fence"]
    if setting.one_device:
        return {name: setting.nodes}
    return {f"{name}-{node}": (node,) for node in setting.nodes}


def host_map(nodes: tuple[str, ...], instances: dict[str, str]) -> str:
    """Return the pcmk_host_map of a device."""
    return ";".join(f"{node}:{instances[node]}" for node in nodes)


def cib(setting: Setting, topology: Topology) -> str:
    """Return the first CIB: that of the lab, with the setting's fence devices and service."""
    root = ET.fromstring(cluster.first_cib(topology, topology.nodes))
    (options,) = root.iter("cluster_property_set")
    (defaults,) = root.findall(".//rsc_defaults/meta_attributes")
    (resources,) = root.iter("resources")
    (constraints,) = root.iter("constraints")
    resources.clear()
    constraints.clear()
    _add_pairs(defaults, {"failure-timeout": "30s"})
    if setting.delay == "priority":
        _add_pairs(options, {"priority-fencing-delay": DELAY})

    for name, nodes in devices(setting).items():
        parameters = _device_parameters(setting, topology, nodes)
        _add_primitive(resources, name, "stonith:fence_ec2_instance", parameters, f"{MONITOR_S}s")
        if not setting.one_device:
            place = {"id": f"{name}-elsewhere", "rsc": name, "node": nodes[0], "score": "-INFINITY"}
            ET.SubElement(constraints, "rsc_location", place)

    names = setting.resources
    group = ET.SubElement(resources, "group", id=names["group"])
    meta = ET.SubElement(group, "meta_attributes", id=f"{names['group']}-meta")
    _add_pairs(meta, {"priority": "10"})
    agent = "route-table-vip" if setting.regions == 1 else "transit-gateway-vip"
    address = {"ip": setting.address, "disable_source_dest_check": "true"}
    _add_primitive(group, names["vip"], f"ocf:aws:{agent}", address, "10s")
    program = {"binfile": "/usr/bin/python3", "cmdline_options": f"{SERVICE} {SERVICE_PORT}"}
    program["pidfile"] = "/run/service.pid"
    _add_primitive(group, names["service"], "ocf:heartbeat:anything", program, "10s")
    return ET.tostring(root, encoding="unicode")


def _device_parameters(
    setting: Setting, topology: Topology, nodes: tuple[str, ...]
) -> dict[str, str]:
    parameters = {"region": topology.member(nodes[0]).region, "pcmk_reboot_timeout": "180s"}
    if setting.names == "map":
        instances = {name: str(member.instance) for name, member in topology.nodes.items()}
        parameters["pcmk_host_map"] = host_map(nodes, instances)
    elif not setting.one_device:
        parameters["pcmk_host_list"] = nodes[0]
    if setting.names == "tag":
        parameters["tag"] = TAG
    if setting.skip_race_check:
        parameters["skip_race_check"] = "1"
    if setting.delay == "node" and setting.nodes[0] in nodes:
        # Pacemaker 2.1.5 takes the first entry whose name is a prefix: db1 also matches db10.
        by_node = f"{setting.nodes[1]}:0s;{setting.nodes[0]}:{DELAY}"
        parameters["pcmk_delay_base"] = by_node if setting.one_device else DELAY
    return parameters


def _add_primitive(
    parent: ET.Element, name: str, agent: str, parameters: dict[str, str], interval: str
) -> None:
    standard, *provider, kind = agent.split(":")
    attributes = {"id": name, "class": standard, "type": kind}
    primitive = ET.SubElement(parent, "primitive", attributes)
    if provider:
        primitive.set("provider", provider[0])
    _add_pairs(ET.SubElement(primitive, "instance_attributes", id=f"{name}-options"), parameters)
    operations = ET.SubElement(primitive, "operations")
    for action, every in (("start", "0s"), ("stop", "0s"), ("monitor", interval)):
        operation = {"id": f"{name}-{action}", "name": action, "interval": every, "timeout": "60s"}
        ET.SubElement(operations, "op", operation)


def _add_pairs(parent: ET.Element, pairs: dict[str, str]) -> None:
    for name, value in pairs.items():
        ET.SubElement(parent, "nvpair", id=f"{parent.get('id')}-{name}", name=name, value=value)
