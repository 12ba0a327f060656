# SPDX-License-Identifier: GPL-2.0-or-later
"""Watches a group of resources in a cluster, as seen by the client, AWS and the cluster."""

import json
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab import client, history
from lab.handle import Lab
from lab.state import LabError, until

from harness.agent_runner import BUILD

SETTLE_S = 90
# fence_ec2_instance waits two minutes for a stop before it asks for an operator.
ADVICE_S = 120 + SETTLE_S
STEADY_ANSWERS = 10
# The client timeout for tests that allow no lost request, also on a busy machine.
PATIENT_S = 30
OUTAGES = BUILD / "check" / "outages.jsonl"


@dataclass(frozen=True)
class WatchedGroup:
    """A group of resources, and how to find its owner at AWS."""

    name: str
    resources: list[str]  # in the order of their start
    program: str  # the resource that answers the client
    owners: Callable[[Lab], AbstractSet[str | None]]  # returns the nodes that AWS leads clients to


class Watch:
    """The history of a group since the test began, as seen by client, AWS and cluster."""

    def __init__(self, lab: Lab, group: WatchedGroup, record: Path, cluster: str | None = None):
        """`cluster` is needed in a lab with several clusters."""
        self.lab = lab
        self.cluster = cluster
        self.group = group
        self.record = record
        self.began = time.monotonic()

    def begin(self) -> None:
        """Wait until client, AWS and cluster agree; the test begins then."""
        self.wait_online()
        # A cleanup removes results and starts new probes; it must be over before the test begins.
        node = next(iter(self.lab.topology.cluster(self.cluster)))
        self.lab.exec(node, "crm_resource", "--cleanup")
        self.lab.exec(node, "crm_resource", "--wait")
        active = until(lambda: self.active, SETTLE_S, "the cluster to run the service")
        self.wait_served_by(active)
        self.began = self.requests[-STEADY_ANSWERS].t

    @property
    def active(self) -> str | None:
        """The one node on which the cluster runs the service; None if there is none."""
        nodes = self.lab.cluster(self.cluster).findall(
            f".//resource[@id='{self.group.program}'][@active='true'][@failed='false']/node"
        )
        return nodes[0].get("name") if len(nodes) == 1 else None

    def other(self, node: str) -> str:
        """Return the other one of two nodes."""
        return next(name for name in self.lab.topology.cluster(self.cluster) if name != node)

    @property
    def requests(self) -> list[client.Request]:
        """The client's requests since the test began."""
        return [request for request in client.read(self.record) if request.t >= self.began]

    @property
    def answered_by(self) -> list[str]:
        """The nodes that answered the client, one entry for each change."""
        answers = [request.who for request in self.requests if request.who is not None]
        return [who for index, who in enumerate(answers) if answers[index - 1 : index] != [who]]

    @property
    def lost(self) -> list[client.Request]:
        """The requests without an answer."""
        return [request for request in self.requests if not request.ok]

    @property
    def outages(self) -> list[client.Outage]:
        """The periods without an answer."""
        return client.outages(self.requests)

    def record_outage(self, agent: str, what: str, **more: Any) -> None:
        """Record the client's longest outage."""
        missed = [outage.seconds for outage in self.outages]
        entry = {"agent": agent, "what": what, "outage_s": max(missed, default=0.0)}
        entry |= {"lost": len(self.lost), "requests": len(self.requests), **more}
        rounded = {k: round(v, 2) if isinstance(v, float) else v for k, v in entry.items()}
        OUTAGES.parent.mkdir(parents=True, exist_ok=True)
        with open(OUTAGES, "a") as file:
            file.write(json.dumps(rounded) + "\n")

    def _is_served_by(self, node: str) -> bool:
        last = self.requests[-STEADY_ANSWERS:]
        return (
            len(last) == STEADY_ANSWERS
            and {request.who for request in last} == {node}
            and self.group.owners(self.lab) == {node}
            and self.active == node
        )

    def wait_served_by(self, node: str, timeout_s: float = SETTLE_S) -> None:
        """Wait until client, AWS and cluster agree that a node has the service."""
        try:
            until(lambda: self._is_served_by(node), timeout_s, f"{node} to serve the client", 0.2)
        except LabError as error:
            answers = [request.who for request in self.requests[-STEADY_ANSWERS:]]
            error.add_note(f"{self.group.name}: the client's last answers are from {answers}")
            error.add_note(f"AWS leads to {self.group.owners(self.lab)}")
            try:
                error.add_note(f"the cluster runs it on {self.active}")
            except LabError as silence:
                error.add_note(f"the cluster does not answer: {silence}")
            raise

    def wait_served(self, timeout_s: float) -> None:
        """Wait until the service runs on any node, and the client reaches it there."""
        node = until(lambda: self.active, timeout_s, f"{self.group.name} to run")
        self.wait_served_by(node)

    def wait_online(self) -> None:
        """Wait until all nodes of the cluster are online."""
        everyone = set(self.lab.topology.cluster(self.cluster))
        what = "all nodes to be online"
        until(lambda: self.lab.online(self.cluster) == everyone, SETTLE_S, what, 0.2)

    def fail_count(self, resource: str) -> int:
        """Return the number of failures of a resource on all nodes."""
        histories = self.lab.cluster(self.cluster).findall(f".//resource_history[@id='{resource}']")
        return sum(int(entry.get("fail-count", 0)) for entry in histories)

    def wait_monitor_succeeds(self, resource: str, interval_s: int) -> None:
        """Wait until the recurring monitor of a resource has succeeded on the active node."""
        # crm_mon shows the last failure until it is cleaned up.
        monitor = f"lrm_rsc_op[@id='{resource}_monitor_{interval_s}000']"
        node = self.active
        assert node is not None, f"{self.group.name} is not running"
        operation = f"//node_state[@uname='{node}']//{monitor}"

        def succeeded() -> bool:
            argv = ["cibadmin", "--query", "--xpath", operation]
            found = self.lab.exec(node, *argv, check=False)
            return found.returncode == 0 and ET.fromstring(found.stdout).get("rc-code") == "0"

        until(succeeded, SETTLE_S, f"the monitor of {resource} to succeed", 0.2)

    @property
    def operations(self) -> list[tuple[str, str, str]]:
        """Starts and stops of the group since the test began: (action, resource, node)."""
        return [
            (operation.action, operation.resource, operation.node)
            for operation in history.operations(self.lab)
            if operation.t >= self.began and operation.resource in self.group.resources
        ]

    @property
    def changes(self) -> list[dict[str, Any]]:
        """The changes of AWS's state since the test began."""
        events = [event for event in self.lab.files.events() if event["kind"] == "aws"]
        return [change for each in events if each["t"] >= self.began for change in each["changes"]]

    @property
    def fenced(self) -> list[str]:
        """The nodes for which AWS has received a StopInstances request since the test began."""
        return [stop.node for stop in history.stops(self.lab, "stopping") if stop.t >= self.began]
