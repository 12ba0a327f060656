# SPDX-License-Identifier: GPL-2.0-or-later
"""Where Pacemaker's scheduler puts a service of a ready configuration that keeps failing."""

import copy
import functools
import os
import shutil
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path

import pytest
from acceptance.configuration import seconds
from harness import ready_configurations

# The agents of these services have no opinion on where they run.
AGENTS = ("nginx", "nfsserver", "exportfs", "pgsql")
SERVICES = [
    pytest.param((path, service.attrib["id"]), id=f"{path.stem}-{service.get('id')}")
    for path in ready_configurations.files()
    for service in ET.parse(path).iterfind(".//resources/group/primitive")
    if service.get("type") in AGENTS
]
BEHIND_AN_ADDRESS = [one for one in SERVICES if not str(one.id).startswith(("drbd", "watchdog"))]
DRBD_UP_TO_DATE = "10000"


class Simulation:
    """A cluster in a file, in which all nodes are online and the service runs."""

    def __init__(self, configuration: Path, service: str, file: Path):
        self.file, self.service = file, service
        self.cib = ET.parse(configuration)
        self.cib.getroot().set("dc-uuid", "1")
        self.cib.write(file)
        self.nodes = [node.attrib["uname"] for node in self.cib.iterfind(".//nodes/node")]
        # sbd sets this, and a cluster without any fencing starts nothing.
        self._tool("crm_attribute", "--name=have-watchdog", "--update=true")
        self.run(*(f"--node-up={node}" for node in self.nodes), "--ticket-grant=web")
        for node in self.nodes:
            self.set(node, "master-drbd", DRBD_UP_TO_DATE)
        first = self.run()
        assert first is not None
        self.first = first
        self.others = [node for node in self.nodes if node != self.first]

    def _tool(self, *argv: str) -> str:
        environment = os.environ | {"CIB_file": str(self.file)}
        return subprocess.run(
            argv, env=environment, capture_output=True, text=True, check=True
        ).stdout

    def set(self, node: str, name: str, value: str | None) -> None:
        change = ["--delete"] if value is None else ["--update", value]
        self._tool("crm_attribute", "--node", node, "--lifetime=reboot", "--name", name, *change)

    def run(self, *events: str) -> str | None:
        """Let the cluster react, and return the node of the service."""
        file = str(self.file)
        # A promotion, and the start that depends on it, may need a transition each.
        for now in (events, ()):
            self._tool("crm_simulate", "-QS", "--quorum=true", "-x", file, "-O", file, *now)
        status = ET.fromstring(self._tool("crm_mon", "--output-as=xml"))
        node = status.find(f".//resource[@id='{self.service}'][@role='Started']/node")
        return None if node is None else node.get("name")

    def fail(self, times: int) -> list[str | None]:
        """Let the monitor fail on the first node. Returns the service's node after each failure."""
        (monitor,) = self.cib.iterfind(f".//primitive[@id='{self.service}']//op[@name='monitor']")
        interval_ms = int(1000 * seconds(monitor.attrib["interval"]))
        failure = f"--op-inject={self.service}_monitor_{interval_ms}@{self.first}=7"
        return [self.run(failure) for _ in range(times)]


@pytest.fixture(scope="module")
def started(tmp_path_factory: pytest.TempPathFactory) -> Callable[[Path, str], Simulation]:
    """Returns the cluster of a configuration and a service, which is started only once."""

    @functools.cache
    def start(configuration: Path, service: str) -> Simulation:
        return Simulation(configuration, service, tmp_path_factory.mktemp("started") / "cib.xml")

    return start


@pytest.fixture(params=SERVICES)
def cluster(
    request: pytest.FixtureRequest, started: Callable[[Path, str], Simulation], tmp_path: Path
) -> Simulation:
    own = copy.copy(started(*request.param))
    own.file = Path(shutil.copy(own.file, tmp_path))
    return own


def test_third_failure_moves_the_service(cluster: Simulation) -> None:
    once, twice, thrice = cluster.fail(3)
    assert once == twice == cluster.first
    assert thrice in cluster.others


def test_service_is_restarted_if_no_other_node_can_take_it(cluster: Simulation) -> None:
    for node in cluster.others:
        if cluster.cib.find(".//primitive[@type='drbd']") is None:
            cluster.set(node, "standby", "on")
        else:
            cluster.set(node, "master-drbd", "10")  # the disk is inconsistent
    assert cluster.fail(3) == [cluster.first] * 3


@pytest.mark.parametrize("cluster", BEHIND_AN_ADDRESS, indirect=True)
def test_service_stays_until_aws_answers_again(cluster: Simulation) -> None:
    cluster.set(cluster.first, "unknown-vip", "1")
    assert cluster.fail(3) == [cluster.first] * 3
    cluster.set(cluster.first, "unknown-vip", None)
    assert cluster.run() in cluster.others
