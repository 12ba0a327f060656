# SPDX-License-Identifier: GPL-2.0-or-later
"""The CloudFormation stack on machines, which cloud-init, apt and systemd set up."""

import pytest
from harness import machines, stack, status
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.machines import SETTLE_S
from harness.replicated_postgresql import until_it_boots
from lab.state import until

pytestmark = [pytest.mark.long, pytest.mark.machines]

NODES = {"n1", "n2"}


@pytest.fixture(scope="module")
def cluster():
    """The lab is up once the stack has reached CREATE_COMPLETE."""
    with logged_lab(lab_name("cloud_init"), scenario="cloudformation", machines=True) as lab:
        yield lab


def test_cloud_init_has_set_up_a_healthy_cluster(cluster):
    for node in NODES:
        assert "status: done" in cluster.exec(node, "cloud-init", "status", "--wait").stdout
    assert stack.answer(cluster) in NODES
    status.wait_for(cluster, "n1", None)


@pytest.mark.parametrize("turn", ["first", "second"])
def test_active_node_comes_back_after_a_reboot(cluster, turn):
    """cloud-init runs again, and must neither rename the node nor repeat the set-up."""
    active = stack.answer(cluster)
    (other,) = NODES - {active}
    log = cluster.exec(active, "cat", stack.SETUP_LOG).stdout
    boot = machines.boot_id(cluster, active)
    with until_it_boots(cluster, active, SETTLE_S):
        cluster.exec(active, "systemctl", "reboot", check=False)
    until(lambda: machines.are_all_online(cluster), SETTLE_S, f"{active} to come back", 5)
    cluster.exec(active, "cloud-init", "status", "--wait", timeout_s=SETTLE_S)
    assert machines.boot_id(cluster, active) != boot
    assert cluster.exec(active, "hostname").stdout == f"{active}\n"
    assert cluster.exec(active, "cat", stack.SETUP_LOG).stdout == log
    assert stack.answer(cluster) == other
    status.wait_for(cluster, active, None)
