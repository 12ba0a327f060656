# SPDX-License-Identifier: GPL-2.0-or-later
"""The NFS server on a replicated disk, set up as docs/nfs.md says.

The lab has no NFS server: example agents of Pacemaker stand in for nfsserver and exportfs. The
disk has a stand-in for DRBD's kernel module.
"""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import multi_region, ready_configurations, replicated_disk
from harness.lab_names import lab_name
from harness.multi_region import ADDRESS
from harness.pages import blocks, section
from harness.replicated_disk import CASES, wait_healthy
from harness.stand_ins import SETTLE_S, Agent, install
from lab import history
from lab.handle import Lab
from lab.state import REPOSITORY, until

pytestmark = [
    pytest.mark.long,
    pytest.mark.manual,
    pytest.mark.skipif(
        replicated_disk.unavailable() is not None, reason=str(replicated_disk.unavailable())
    ),
]

_DISABLE_UNIT, CREATE, ALTERNATIVES = blocks(section(REPOSITORY / "docs" / "nfs.md", "Set-up"))
GROUP = ("filesystem", "server", "export", ADDRESS)
FILE = "/srv/nfs/data/file"


@pytest.fixture(scope="module")
def cluster(agents: Path) -> Iterator[Lab]:
    """Two nodes that pcs has configured."""
    with replicated_disk.two_nodes(lab_name("nfs"), agents=agents) as lab:
        install(lab, tuple(Agent("heartbeat", name, "Dummy") for name in ("nfsserver", "exportfs")))
        replicated_disk.create_disk(lab, "nfs")
        replicated_disk.run(lab, CREATE)
        replicated_disk.load(lab, ALTERNATIVES, replicated_disk.BY_PCS)
        wait_healthy(lab)
        yield lab


def test_pcs_commands_create_the_ready_configuration(cluster: Lab) -> None:
    assert multi_region.of_cluster(cluster) == multi_region.of_file("nfs")


def test_settings_are_complete(cluster: Lab) -> None:
    """Neither Pacemaker nor the address's agent finds anything to improve."""
    checked = cluster.exec("n1", "crm_verify", "--live-check", "--verbose")
    assert checked.stdout + checked.stderr == ""
    assert ready_configurations.findings(cluster) == []


def times(
    lab: Lab, action: str, resources: tuple[str, ...], node: str, since: float
) -> list[float]:
    """Return when an action has succeeded since a time, for each resource that it has."""
    texts = (f"Result of {action} operation for {name} on {node}: ok" for name in resources)
    return [t for text in texts for t, _node in history.messages(lab, text) if t >= since]


@pytest.mark.parametrize("fault", ["planned move", "active node killed"])
def test_standby_takes_over(cluster: Lab, fault: str) -> None:
    """The file is on the other node, and the address leaves first and comes last."""
    active = wait_healthy(cluster)
    (heir,) = set(cluster.topology.nodes) - {active}
    cluster.exec(active, "sh", "-ec", f"echo {fault} >{FILE}; sync {FILE} $(dirname {FILE})")
    began = time.monotonic()
    CASES[fault].fault(cluster, active, [heir])
    until(lambda: times(cluster, "start", (ADDRESS,), heir, began), SETTLE_S, "the address", 1)
    assert wait_healthy(cluster) == heir
    assert cluster.exec(heir, "cat", FILE).stdout == f"{fault}\n"
    stops = times(cluster, "stop", GROUP[::-1], active, began)
    starts = times(cluster, "start", GROUP, heir, began)
    assert (len(stops), len(starts)) == (len(GROUP) if fault == "planned move" else 0, len(GROUP))
    assert stops + starts == sorted(stops + starts)
    assert cluster.cluster().findall("./failures/failure") == []


def test_standby_is_fenced_when_the_nodes_lose_each_other(cluster: Lab) -> None:
    active = wait_healthy(cluster)
    (standby,) = set(cluster.topology.nodes) - {active}
    began = time.monotonic()
    CASES["network between the nodes cut"].fault(cluster, active, [standby])
    assert wait_healthy(cluster) == active
    assert {event.node for event in history.stops(cluster) if event.t >= began} == {standby}
    assert cluster.cluster().findall("./failures/failure") == []


def test_crm_creates_the_ready_configuration(cluster: Lab) -> None:
    """This is the last test, because it loads the configuration anew."""
    replicated_disk.load(cluster, ALTERNATIVES, replicated_disk.BY_CRM)
    wait_healthy(cluster)
    assert multi_region.of_cluster(cluster) == multi_region.of_file("nfs")
