# SPDX-License-Identifier: GPL-2.0-or-later
"""The running cluster of a story, with what its operator knows and can do."""

import contextlib
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable
from typing import Any

from harness.audit import Audit, switched
from lab import cluster
from lab.aws.client import ControlError
from lab.handle import SYSTEMCTL, Lab
from lab.state import LabError, until

from chaos.stories import configuration
from chaos.stories.configuration import TAG
from chaos.stories.plot import Setting

# The limits are far above the usual times, because several labs may share a machine.
WHOLE_S = 180
SWITCH_S = 120
LOOK_S = 1.0
# The next monitor of a fence device records a node that has joined.
RECORD_S = 2 * configuration.MONITOR_S


class Violation(Exception):
    """The cluster has broken a promise, so the story cannot go on."""


class Site:
    """A lab without a cluster gets the cluster of a setting."""

    def __init__(self, lab: Lab, setting: Setting):
        self.lab, self.setting = lab, setting
        self.audit = Audit(lab)
        self.snapshots: dict[str, str] = {}
        self.kinds = dict.fromkeys(setting.nodes, "on-demand")
        self.on_standby: str | None = None
        self.read_lag_s = 0
        self._named = {node: self.instance(node) for node in setting.nodes}  # by map or tag
        self._joined: dict[str, float] = {}  # when each instance was first seen as a member

    def start(self) -> None:
        """Configure and start the cluster, and back up its nodes."""
        lab = self.lab
        for node in self.setting.nodes:
            self.tag(node, self.instance(node))
            file = lab.files.node(node) / "var-lib-pacemaker" / "cib" / "cib.xml"
            file.write_text(configuration.cib(self.setting, lab.topology))
            lab.exec(node, str(SYSTEMCTL), "enable", "corosync", "pacemaker")
            lab.start_cluster(node)
        self.wait_whole()
        self.snapshots = {node: lab.snapshot(node) for node in self.setting.nodes}

    def other(self, node: str) -> str:
        """Return the other one of the two nodes."""
        return next(name for name in self.setting.nodes if name != node)

    # --- AWS ---

    def instance(self, node: str) -> str:
        """Return the id of the instance that a node has now."""
        return str(self.lab.topology.member(node).instance)

    def ec2(self, node: str, action: str, **parameters: Any) -> Any:
        """Call EC2 in the region of a node, as the operator."""
        region = self.lab.topology.member(node).region
        return self.lab.control.aws(region, "ec2", action, **parameters)

    def tag(self, node: str, instance: str) -> None:
        """Give an instance the tag of a node."""
        self.ec2(node, "CreateTags", Resources=[instance], Tags=[{"Key": TAG, "Value": node}])

    def switch(self, node: str, state: str) -> None:
        """Bring the instance of a node into the state "running" or "stopped"."""

        def reached() -> bool:
            now = self.lab.instance_state(node)
            action = {"running": "StopInstances", "stopped": "StartInstances"}.get(now)
            if now != state and action is not None:
                # EC2 refuses to start a Spot Instance for a while, and a node may be quicker.
                with contextlib.suppress(ControlError):
                    self.ec2(node, action, InstanceIds=[self.instance(node)])
            return now == state

        until(reached, SWITCH_S, f"the instance of {node} to be {state}", LOOK_S)

    def stopped(self, since: float) -> set[str]:
        """Return the nodes that a node has stopped."""
        return {node for _t, node in switched(self.lab, "StopInstances", since)}

    def replace(self, node: str, predecessor: str, from_snapshot: bool, renamed: bool) -> None:
        """Boot a node on a new instance."""
        self.lab.replace(node, predecessor, self.snapshots[node] if from_snapshot else None)
        self.kinds[node] = "on-demand"
        if renamed:
            self.rename(node)

    def rename(self, node: str) -> None:
        """Correct the tags and the map after a node has got a new instance."""
        old, self._named[node] = self._named[node], self.instance(node)
        if self.lab.instance_state(old) != "terminated":
            self.ec2(node, "DeleteTags", Resources=[old], Tags=[{"Key": TAG}])
        self.tag(node, self.instance(node))
        for device, nodes in configuration.devices(self.setting).items():
            if self.setting.names == "map" and node in nodes:
                value = configuration.host_map(nodes, self._named)
                change = ["--set-parameter", "pcmk_host_map", "--parameter-value", value]
                self.lab.exec(self.other(node), "crm_resource", "--resource", device, *change)

    def is_known(self, node: str) -> bool:
        """Return whether the cluster has had the means to learn the instance of a node."""
        instance = self.instance(node)
        if self.setting.names != "nothing" and self._named[node] == instance:
            return True
        query = ["crm_attribute", "--node", node, "--name", "ec2-instance", "--query", "--quiet"]
        recorded = self.lab.exec(self.other(node), *query, check=False).stdout.strip()
        member_s = time.monotonic() - self._joined[instance]
        return recorded == instance or member_s > RECORD_S + self.read_lag_s

    # --- the cluster ---

    def status(self, node: str) -> ET.Element | None:
        """Return the XML of crm_mon on a node; None if it is off or runs no cluster."""
        with contextlib.suppress(LabError):
            return cluster.status(self.lab.files, node)
        return None

    def wait(self, condition: Callable[[], Any], limit_s: float, otherwise: str) -> None:
        """Wait for what the cluster must do by itself. Raises Violation."""
        deadline = time.monotonic() + limit_s
        while not condition():
            if time.monotonic() > deadline:
                raise Violation(f"{otherwise} after {limit_s:g} s")
            time.sleep(LOOK_S)

    def serves(self, node: str) -> bool:
        """Return whether the client is answered by the node on which `node` sees the service."""
        status = self.status(node)
        path = f".//resource[@id='{self.setting.resources['service']}'][@role='Started']/node"
        active = [] if status is None else [each.get("name") for each in status.findall(path)]
        return len(active) == 1 and self.lab.ask(self.setting.address) == active[0]

    def wait_whole(self) -> None:
        """Wait until both nodes are online, nothing is left to do, and the client is served."""

        def all_online(node: str) -> bool:
            status = self.status(node)
            return (
                status is not None
                and cluster.online(status) == set(self.setting.nodes)
                and status.find("./nodes/node[@unclean='true']") is None
                and status.find(".//fence_event[@status='pending']") is None
            )

        nodes = self.setting.nodes
        self.wait(lambda: all(map(all_online, nodes)), WHOLE_S, "recovery: a node is not online")
        for node in nodes:
            self._joined.setdefault(self.instance(node), time.monotonic())
        wait = ["crm_resource", "--wait", "--timeout=10s"]
        self.wait(
            lambda: self.lab.exec(nodes[0], *wait, check=False).returncode == 0,
            WHOLE_S,
            "recovery: the cluster still has actions to run",
        )
        self.wait(lambda: self.serves(nodes[0]), WHOLE_S, "recovery: the client is not served")
