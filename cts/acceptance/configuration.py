# SPDX-License-Identifier: GPL-2.0-or-later
"""The resources and properties of a cluster, read from its CIB."""

from __future__ import annotations

import copy
import re
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from typing import Any

_DEFAULT_TIMEOUT = "20s"
_SERVERS = ("generic-service", "postgresql")
_UNITS_S = {"": 1, "ms": 0.001, "msec": 0.001, "s": 1, "sec": 1, "m": 60, "min": 60}
_UNITS_S |= {"us": 1e-6, "usec": 1e-6, "h": 3600, "hr": 3600, "d": 86400}


def seconds(duration: str) -> float:
    """Convert a duration of Pacemaker, such as 10, 2min or PT1M30S."""
    parts = re.findall(r"(-?[\d.]+)\s*([a-su-z]*)", duration.lower())
    return sum(float(number) * _UNITS_S.get(unit, 1) for number, unit in parts)


def is_true(value: str) -> bool:
    return value.lower() in ("true", "yes", "on", "y", "1")


@dataclass(frozen=True)
class Resource:
    """A primitive."""

    id: str
    standard: str  # such as ocf or systemd
    agent: str  # the type alone, such as route-table-vip
    is_ours: bool  # of ocf-aws; one of _SERVERS counts as the server of another agent
    is_fence_device: bool
    is_cloned: bool
    parents: list[str]  # its group and its clone
    # All values of each parameter. With rules, the value depends on the node.
    values: dict[str, list[str]]
    # The interval and timeout of its most frequent monitor, added; None without a monitor.
    notices_within_s: float | None
    on_fail: str  # of its first monitor
    checks_volume: bool
    interval_s: float = 0  # of its most frequent monitor

    def parameter(self, name: str, default: str = "") -> str:
        return self.values.get(name, [default])[0]

    @property
    def parameters(self) -> dict[str, str]:
        return {name: values[0] for name, values in self.values.items()}

    @property
    def description(self) -> dict[str, Any]:
        """Return the resource for remote.processes."""
        found = {"id": self.id, "standard": self.standard, "agent": self.agent}
        return found | {"parameters": self.parameters}

    def words(self, name: str) -> list[str]:
        """Return the items of a list, for all nodes."""
        found = re.findall(r"[^\s,、]+", " ".join(self.values.get(name, [])))
        return [word.partition("/")[0] for word in found] if name == "ip" else found


def _pairs(element: ET.Element, path: str) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for pair in element.iterfind(path + "/nvpair"):
        found.setdefault(pair.attrib["name"], []).append(pair.get("value", ""))
    return found


def _expand(root: ET.Element) -> None:
    """Replace each id-ref by what it refers to, and add its template to each primitive."""
    known = {(one.tag, one.get("id")): one for one in root.iter()}
    # Pairs come first, because a set that is referred to may refer to pairs.
    for tag in ("nvpair", "instance_attributes", "meta_attributes", "operations"):
        for one in root.findall(f".//{tag}[@id-ref]"):
            original = known[tag, one.attrib.pop("id-ref")]
            one.attrib = original.attrib | one.attrib
            one.extend(copy.deepcopy(original))
    for one in root.findall(".//primitive[@template]"):
        template = copy.deepcopy(known["template", one.attrib["template"]])
        one.attrib = template.attrib | one.attrib
        own_names = _pairs(one, "./instance_attributes")
        own_actions = {(op.get("name"), op.get("role")) for op in one.iterfind("./operations/op")}
        for part in template:
            if part.tag == "instance_attributes":
                part[:] = [pair for pair in part if pair.get("name") not in own_names]
            elif part.tag == "operations":
                part[:] = [op for op in part if (op.get("name"), op.get("role")) not in own_actions]
        one.extend(template)


def _colocations(root: ET.Element) -> list[set[str]]:
    """Return the ids that each colocation keeps on one node."""
    return [
        {one.get("rsc", ""), one.get("with-rsc", "")} - {""}
        | {member.attrib["id"] for member in one.iter("resource_ref")}
        for one in root.iterfind("./constraints/rsc_colocation")
        if not one.get("score", "").startswith(("-", "0"))
    ]


class Configuration:
    """The section "configuration" of a CIB."""

    def __init__(self, text: str):
        root = ET.fromstring(text)
        # Agents keep state in the properties and in the attributes of nodes, so those are left out.
        self.fixed = {
            section.tag: ET.canonicalize(ET.tostring(section), strip_text=True)
            for section in root
            if section.tag not in ("crm_config", "nodes")
        }
        _expand(root)
        self._colocations = _colocations(root)
        properties = _pairs(root, "./crm_config/cluster_property_set")
        self._properties = {name: values[0] for name, values in properties.items()}
        defaults = _pairs(root, "./op_defaults/meta_attributes")
        self._timeout = defaults.get("timeout", [_DEFAULT_TIMEOUT])[0]
        self._parents = {child: parent for parent in root.iter() for child in parent}
        self.resources = [
            self._resource(found) for found in root.iterfind("./resources//primitive")
        ]

    def companions(self, resource: Resource) -> list[Resource]:
        """Return a resource and those that its group and colocations keep on its node."""
        bonds = [{one.id, *one.parents} for one in self.resources] + self._colocations
        names = {resource.id}
        while more := {name for bond in bonds if bond & names for name in bond} - names:
            names |= more
        return [one for one in self.resources if one.id in names]

    def property(self, name: str, default: str = "") -> str:
        """Pacemaker 3.0.2 has new names for the properties of fencing, which outrank the old ones."""
        new_name = name.replace("stonith-", "fencing-", 1)
        return self._properties.get(new_name, self._properties.get(name, default))

    def _resource(self, element: ET.Element) -> Resource:
        parents = [self._parents[element]]
        while parents[-1].tag != "resources":
            parents.append(self._parents[parents[-1]])
        monitors = element.findall("./operations/op[@name='monitor']")
        times = [
            (seconds(op.attrib["interval"]), seconds(op.get("timeout", self._timeout)))
            for op in monitors
            if is_true(op.get("enabled", "true")) and op.get("role") != "Stopped"
        ]
        recurring = [(interval, timeout) for interval, timeout in times if interval > 0]
        levels = _pairs(element, "./operations/op/instance_attributes").get("OCF_CHECK_LEVEL", [])
        return Resource(
            id=element.attrib["id"],
            standard=element.get("class", ""),
            agent=element.get("type", ""),
            is_ours=element.get("provider") == "aws" and element.get("type") not in _SERVERS,
            is_fence_device=element.get("class") == "stonith",
            is_cloned=any(parent.tag in ("clone", "master", "bundle") for parent in parents),
            parents=[parent.attrib["id"] for parent in parents[:-1]],
            values=_pairs(element, "./instance_attributes"),
            notices_within_s=sum(min(recurring)) if recurring else None,
            on_fail=monitors[0].get("on-fail", "restart") if monitors else "",
            checks_volume=element.get("type") == "Filesystem" and "20" in levels,
            interval_s=min(recurring)[0] if recurring else 0,
        )
