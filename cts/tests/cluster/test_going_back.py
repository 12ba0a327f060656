# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster with all agents goes back to the last release, by the steps of docs/operate/changes.md."""

from pathlib import Path

import pytest
from harness import all_agents_cluster, release
from harness.agent_runner import INSTALLED
from harness.all_agents_cluster import SETTLE_S
from harness.lab_names import lab_name
from harness.manual import commands, instance, run
from harness.ocf import DEGRADED
from lab.handle import Lab

pytestmark = [pytest.mark.long, pytest.mark.manual]

NODES = ("n1", "n2")
FENCE_AGENT = "/usr/sbin/fence_ec2_instance"


def install(lab: Lab, node: str, build: Path) -> None:
    """Replace the agents of one node, until it boots. The nodes share the installed files."""
    lab.exec(node, "mount", "--bind", str(build / "agents"), INSTALLED)
    lab.exec(node, "mount", "--bind", str(build / "fence" / "fence_ec2_instance"), FENCE_AGENT)
    assert lab.exec(node, FENCE_AGENT, "--version").stdout == "0.1.0\n"


def test_released_agents_take_over_and_fence(agents: Path, tmp_path: Path) -> None:
    """They find the state files and node attributes that the new agents have left."""
    released = release.build(release.SECOND) / "build"
    (fencing,) = commands("docs/set-up/cluster.md", "Fencing")
    add_map, leave, join = commands("docs/operate/changes.md", "Going back")
    with all_agents_cluster.bring_up(lab_name("going_back"), 2, agents, health=True) as cluster:
        lab = cluster.lab
        # The lab's devices have maps, and the device of the manual has none.
        run(lab, "n1", fencing + "pcs stonith delete fence-n1; pcs stonith delete fence-n2")
        with cluster.watching(tmp_path) as watches:
            run(lab, "n1", add_map, *(instance(lab, node) for node in NODES))
            for node, other in zip(NODES, reversed(NODES), strict=True):
                run(lab, node, leave)
                for watch in watches.values():
                    watch.wait_served_by(other, SETTLE_S)
                install(lab, node, released)
                run(lab, node, join)
                lab.exec(node, "crm_resource", "--wait", timeout_s=SETTLE_S)
            # The load balancer finds a node healthy only some time after a move, and crm_mon
            # keeps that warning.
            failures = [each.attrib for each in lab.cluster().iterfind("./failures/failure")]
            assert [each for each in failures if each["exitcode"] != str(DEGRADED)] == []
            cluster.check_takeover(watches)
