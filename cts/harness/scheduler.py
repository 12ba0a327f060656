# SPDX-License-Identifier: GPL-2.0-or-later
"""Asks Pacemaker's scheduler what it would do with a configuration."""

import os
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

DRBD_UP_TO_DATE = "10000"
SYNCHRONOUS_STANDBY = "100"


class Simulation:
    """A cluster in a file, in which all nodes are online and the service runs."""

    def __init__(self, configuration: Path, service: str, file: Path):
        self.file, self.service = file, service
        self.cib = ET.parse(configuration)
        self.cib.getroot().set("dc-uuid", "1")
        self.cib.write(file)
        self.nodes = [node.attrib["uname"] for node in self.cib.iterfind(".//nodes/node")]
        # sbd sets this, and a cluster without any fencing starts nothing.
        self.tool("crm_attribute", "--name=have-watchdog", "--update=true")
        self.run(*(f"--node-up={node}" for node in self.nodes), "--ticket-grant=web")
        for node in self.nodes:
            if self.cib.find(".//primitive[@id='db']") is None:
                self.set(node, "master-drbd", DRBD_UP_TO_DATE)
            else:
                self.set(node, "master-db", SYNCHRONOUS_STANDBY)
        first = self.run()
        assert first is not None
        self.first = first
        self.others = [node for node in self.nodes if node != self.first]

    def tool(self, *argv: str) -> str:
        environment = os.environ | {"CIB_file": str(self.file)}
        return subprocess.run(
            argv, env=environment, capture_output=True, text=True, check=True
        ).stdout

    def set(self, node: str, name: str, value: str | None) -> None:
        change = ["--delete"] if value is None else ["--update", value]
        self.tool("crm_attribute", "--node", node, "--lifetime=reboot", "--name", name, *change)

    def run(self, *events: str) -> str | None:
        """Let the cluster react, and return the node of the service."""
        file = str(self.file)
        # A promotion, and the start that depends on it, may need a transition each.
        for now in (events, ()):
            self.tool("crm_simulate", "-QS", "--quorum=true", "-x", file, "-O", file, *now)
        status = ET.fromstring(self.tool("crm_mon", "--output-as=xml"))
        node = status.find(f".//resource[@id='{self.service}'][@role='Started']/node")
        return None if node is None else node.get("name")

    def fail(self, times: int) -> list[str | None]:
        """Let the monitor fail on the first node. Returns the service's node after each failure."""
        (monitor,) = self.cib.iterfind(f".//primitive[@id='{self.service}']//op[@name='monitor']")
        interval_ms = 1000 * int(monitor.attrib["interval"].removesuffix("s"))
        failure = f"--op-inject={self.service}_monitor_{interval_ms}@{self.first}=7"
        return [self.run(failure) for _ in range(times)]
