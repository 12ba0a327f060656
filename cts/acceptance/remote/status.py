# SPDX-License-Identifier: GPL-2.0-or-later
"""The state of a cluster as one node sees it, read from the XML of crm_mon."""

import html
import xml.etree.ElementTree as ET
from typing import Dict, List, NamedTuple, Optional, Set

# The status of a cluster is complete only with these options.
COMMAND = ("crm_mon", "--output-as=xml", "--inactive", "--include=all", "--fence-history=3")
_DEGRADED = ("190", "191")
_SUCCESS = ("0", "8")
_BANNED = -1000000
# Pacemaker 2.0, and builds that are compatible with it as on SLES 15, print the old names.
_ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}


class Instance(NamedTuple):
    """A resource, or one instance of a clone."""

    resource: str
    role: str
    node: Optional[str]
    # Neither failed nor in the middle of an action.
    steady: bool


class Failure(NamedTuple):
    """A line of "Failed Resource Actions"."""

    resource: str
    action: str
    node: str
    reason: str
    degraded: bool

    def __str__(self) -> str:
        return f"{self.resource} {self.action} on {self.node}: {self.reason}"


class Action(NamedTuple):
    """The last start, stop, promotion or demotion of a resource on a node."""

    resource: str
    name: str
    node: str
    call: str
    seconds: float


def _is(element: ET.Element, name: str) -> bool:
    return element.get(name) == "true"


def _resource_id(text: str) -> str:
    """Remove the number of a clone's instance."""
    return text.partition(":")[0]


class Status:
    """One output of crm_mon."""

    def __init__(self, text: str):
        # Warnings may come before the XML.
        self._root = root = ET.fromstring(text[text.index("<pacemaker-result") :])
        nodes = root.findall("./nodes/node[@type='member']")
        self.nodes = [node.attrib["name"] for node in nodes]
        self.unclean = {node.attrib["name"] for node in nodes if _is(node, "unclean")}
        self.online = {
            node.attrib["name"]
            for node in nodes
            if _is(node, "online") and not _is(node, "pending")
        } - self.unclean
        dc = root.find("./summary/current_dc[@present='true']")
        self.dc = None if dc is None else dc.get("name")
        self.has_quorum = dc is not None and _is(dc, "with_quorum")
        self.instances = [
            Instance(
                _resource_id(element.attrib["id"]),
                _ROLES.get(element.attrib["role"], element.attrib["role"]),
                node,
                not _is(element, "failed") and element.get("pending", "Monitoring") == "Monitoring",
            )
            for element in root.iterfind("./resources//resource")
            for node in [found.get("name") for found in element.iterfind("node")] or [None]
        ]
        self.failures = [
            Failure(
                _resource_id(element.attrib["op_key"].rsplit("_", 2)[0]),
                element.get("task", ""),
                element.attrib["node"],
                html.unescape(element.get("exitreason", "")) or element.attrib["exitstatus"],
                element.get("exitcode") in _DEGRADED,
            )
            for element in root.iterfind("./failures/failure")
            if not self._has_ended(element)
        ]

    def _has_ended(self, failure: ET.Element) -> bool:
        """Return whether a line is a degraded result whose fault is over. crm_mon keeps it."""
        if failure.get("exitcode") not in _DEGRADED:
            return False
        resource = _resource_id(failure.attrib["op_key"].rsplit("_", 2)[0])
        monitor = ("monitor", failure.attrib["interval"] + "ms")
        # The history of a resource is in the order of time.
        results = [
            action.get("rc")
            for node in self._root.iterfind("./node_history/node")
            if node.get("name") == failure.get("node")
            for history in node.iterfind("resource_history")
            if _resource_id(history.attrib["id"]) == resource
            for action in history.iterfind("operation_history")
            if action.get("task") == "stop"
            or (action.get("task"), action.get("interval")) == monitor
        ]
        return bool(results) and results[-1] in _SUCCESS

    def runs(self, resource: str, node: str) -> bool:
        """Return whether a resource is started on a node, and has not failed."""
        return any(
            (one.resource, one.node) == (resource, node) and one.steady and one.role != "Stopped"
            for one in self.instances
        )

    def actions(self) -> Set[Action]:
        return {
            Action(
                _resource_id(resource.attrib["id"]),
                action.attrib["task"],
                node.attrib["name"],
                action.attrib["call"],
                float(action.get("exec-time", "0").rstrip("ms")) / 1000,
            )
            for node in self._root.iterfind("./node_history/node")
            for resource in node.iterfind("resource_history")
            for action in resource.iterfind("operation_history")
            if action.get("task") in ("start", "stop", "promote", "demote")
        }

    def banned(self, names: List[str]) -> Set[str]:
        """Return the nodes on which one of these resources, groups or clones must not run."""
        return {
            ban.attrib["node"]
            for ban in self._root.iterfind("./bans/ban")
            if ban.get("resource") in names
            and int(ban.attrib["weight"]) <= _BANNED
            and not (_is(ban, "promoted-only") or _is(ban, "master_only"))
        }

    def promotion_scores(self) -> Dict[str, List[int]]:
        """Return the positive scores of each promotable resource, the highest first. Agents give a
        standby its full score when it has all data.
        """
        scores: Dict[str, List[int]] = {
            _resource_id(element.attrib["id"]): []
            for element in self._root.iterfind(".//clone[@multi_state='true']/resource")
        }
        for attribute in self._root.iterfind("./node_attributes/node/attribute"):
            prefix, _, resource = attribute.attrib["name"].partition("-")
            value = attribute.get("value", "").replace("INFINITY", "1000000")
            if prefix == "master" and resource in scores and value.isdigit() and int(value) > 0:
                scores[resource].append(int(value))
        return {resource: sorted(found, reverse=True) for resource, found in scores.items()}

    def fencing(self, result: str) -> Set[str]:
        """Return the nodes whose latest fencing is "pending", or has "failed"."""
        latest: Dict[str, str] = {}
        for event in self._root.iterfind("./fence_history/fence_event"):
            latest.setdefault(event.attrib["target"], event.attrib["status"])
        return {node for node, found in latest.items() if found == result}

    def problems(self) -> List[str]:
        """Return why the cluster is not healthy, in the words of crm_mon."""
        found = [] if self.has_quorum else ["partition WITHOUT quorum"]
        for option, wrong in (("stonith-enabled", "false"), ("maintenance-mode", "true")):
            if self._root.find(f"./summary/cluster_options[@{option}='{wrong}']") is not None:
                found.append(f"{option}={wrong}")
        for node in self._root.iterfind("./nodes/node"):
            name = node.attrib["name"]
            states = [state for state in ("unclean", "standby", "maintenance") if _is(node, state)]
            if states or not _is(node, "online") or _is(node, "pending"):
                found.append(f"node {name}: {', '.join(states) or 'offline'}")
        for result in ("pending", "failed"):
            found += [f"fencing of {node}: {result}" for node in sorted(self.fencing(result))]
        found += map(str, self.failures)
        found += [f"{one.resource}: not settled" for one in self.instances if not one.steady]
        unmanaged = self._root.iterfind("./resources//resource[@managed='false']")
        found += [f"{element.get('id')}: unmanaged" for element in unmanaged]
        # Instances of clones may be stopped by design.
        for path in ("./resources/resource", "./resources/group/resource"):
            found += [
                f"{element.get('id')}: Stopped"
                for element in self._root.iterfind(path + "[@role='Stopped']")
                if element.get("target_role", "").lower() != "stopped"
            ]
        return found
