# SPDX-License-Identifier: GPL-2.0-or-later
"""Where Pacemaker's scheduler puts a service of a ready configuration that keeps failing."""

import copy
import functools
import shutil
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path

import pytest
from harness import ready_configurations
from harness.scheduler import Simulation

# The agents of these services have no opinion on where they run.
AGENTS = ("nginx", "nfsserver", "exportfs", "pgsql")
SERVICES = [
    pytest.param((path, service.attrib["id"]), id=f"{path.stem}-{service.get('id')}")
    for path in ready_configurations.files()
    for service in ET.parse(path).iterfind(".//resources/group/primitive")
    if service.get("type") in AGENTS
]
BEHIND_AN_ADDRESS = [one for one in SERVICES if not str(one.id).startswith(("drbd", "watchdog"))]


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
