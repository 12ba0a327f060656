# SPDX-License-Identifier: GPL-2.0-or-later
"""fence_ec2_instance as the fence agent of a cluster with a virtual IP address."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from harness.clusters import started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.service_watch import ADVICE_S, SETTLE_S
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP

AGENT = "fence_ec2_instance"
LAB_NAME = lab_name("fencing")
# Pacemaker's default interval for the monitor of a fence device that pcs creates.
MONITOR_S = 60
# The operating system does not shut down before Pacemaker has stopped its resources.
SLOW_STOP = ("ocf:heartbeat:Delay", "startdelay=0", "mondelay=0", "stopdelay=60")


@pytest.fixture(scope="module")
def nodes(agents: Path) -> Iterator[Lab]:
    """A cluster whose only fence device has no options, and so no map of nodes to instances."""
    with Lab.running(LAB_NAME, agents=agents) as lab:
        for name in lab.topology.nodes:
            lab.exec("n1", "pcs", "stonith", "delete", f"fence-{name}")
        lab.exec("n1", "pcs", "stonith", "create", "fence", AGENT)
        address = ["ocf:aws:route-table-vip", f"ip={VIP}", "disable_source_dest_check=true"]
        lab.exec("n1", "pcs", "resource", "create", "vip", *address, "--wait=60")
        yield lab


@pytest.fixture(autouse=True)
def _stable(nodes: Lab) -> Iterator[None]:
    """Before each test all nodes are online, and the cluster has nothing to do."""
    until(lambda: nodes.online() == set(nodes.topology.nodes), SETTLE_S, "all nodes to be online")
    nodes.exec("n1", "crm_resource", "--wait")
    yield
    nodes.repair()


def is_on(lab: Lab, node: str) -> bool:
    return started_on(lab, "vip") == node and set(lab.route_owners(f"{VIP}/32").values()) == {node}


def crm_mon(lab: Lab, node: str) -> str:
    return lab.exec(node, "crm_mon", "-1A").stdout


def other(lab: Lab, node: str) -> str:
    return next(name for name in lab.topology.nodes if name != node)


def test_killed_node_is_fenced(nodes: Lab) -> None:
    victim = started_on(nodes, "vip")
    nodes.kill(victim)
    until(partial(is_on, nodes, other(nodes, victim)), SETTLE_S, "the address to move")
    history = nodes.exec(other(nodes, victim), "stonith_admin", "--history", victim).stdout
    assert f"reboot of {victim} successful" in history


def validate(lab: Lab, node: str) -> str:
    checked = ["env", "OCF_CHECK_LEVEL=10", "crm_resource", "--validate", "--resource", "vip"]
    done = lab.exec(node, *checked, check=False)
    return done.stdout + done.stderr


def test_swapped_map_is_reported_and_does_no_harm(nodes: Lab) -> None:
    """Without a look at the truth, the node that should fence would stop itself."""
    victim = started_on(nodes, "vip")
    heir = other(nodes, victim)
    ids = {name: nodes.topology.member(name).instance for name in (victim, heir)}
    swapped = f"pcmk_host_map={victim}:{ids[heir]};{heir}:{ids[victim]}"
    nodes.exec("n1", "pcs", "stonith", "update", "fence", swapped)
    nodes.exec("n1", "crm_resource", "--wait")
    assert f'{victim} is {ids[victim]}, but fence has "{ids[heir]}" for it' in validate(nodes, heir)
    nodes.kill(victim)
    until(partial(is_on, nodes, heir), SETTLE_S, "the address to move")
    assert nodes.instance_state(heir) == "running"
    nodes.exec(heir, "pcs", "stonith", "update", "fence", "pcmk_host_map=")


def test_instance_that_ec2_does_not_stop_is_shown_beforehand(nodes: Lab) -> None:
    active = started_on(nodes, "vip")
    heir = other(nodes, active)
    nodes.control.make_instance(active, "protected")
    assert f"{active} cannot be fenced, its instance has stop protection" in validate(nodes, heir)
    assert "--no-disable-api-stop" in crm_mon(nodes, heir)
    nodes.control.make_instance(active, "on-demand")
    assert "cannot be fenced" not in validate(nodes, heir)
    assert "fencing-problem" not in crm_mon(nodes, heir)


def test_node_that_does_not_start_is_shown_until_it_is_back(nodes: Lab) -> None:
    """EC2 accepts the start, and cannot use the key of the disks."""
    victim = started_on(nodes, "vip")
    heir = other(nodes, victim)
    nodes.control.settings(start_fails="Client.InternalError")
    nodes.kill(victim)
    shown = f"{victim} does not start (Client.InternalError)"
    until(lambda: shown in crm_mon(nodes, heir), MONITOR_S + SETTLE_S, "crm_mon to show the node")
    nodes.control.settings(start_fails=None)
    Ec2(nodes).call("StartInstances", InstanceIds=[nodes.topology.member(victim).instance])
    gone = MONITOR_S + SETTLE_S
    until(lambda: shown not in crm_mon(nodes, heir), gone, "the message to go away")


@pytest.fixture
def long_token(nodes: Lab) -> Iterator[None]:
    """Corosync then needs longer to give a node up than the node needs to boot."""

    def edit(script: str) -> None:
        for node in nodes.topology.nodes:
            nodes.exec(node, "sh", "-ec", f"sed -i '{script}' /etc/corosync/corosync.conf; sync")
        nodes.exec("n1", "corosync-cfgtool", "-R")

    edit("/^totem {/a token: 10000")
    yield
    edit("s/^token: 10000/token: 3000/")


@pytest.mark.long
@pytest.mark.usefixtures("long_token")
def test_member_that_is_fenced_joins_again(nodes: Lab) -> None:
    """A node that boots too early hears of its own fencing, and shuts its cluster down."""
    victim = started_on(nodes, "vip")
    heir = other(nodes, victim)
    nodes.exec(heir, "stonith_admin", "--reboot", victim)
    until(partial(is_on, nodes, heir), SETTLE_S, "the address to move")
    until(lambda: nodes.online() == {victim, heir}, SETTLE_S, f"{victim} to join again")


@pytest.mark.long
def test_operator_confirms_that_a_node_is_down(nodes: Lab) -> None:
    """EC2 never reports the instance as stopped."""
    victim = started_on(nodes, "vip")
    heir = other(nodes, victim)
    nodes.control.settings(stopping_without_os_s=None)
    nodes.kill(victim)
    advice = f"pcs stonith confirm {victim}"
    until(lambda: advice in crm_mon(nodes, heir), ADVICE_S, "crm_mon to show the command")
    assert not is_on(nodes, heir)
    nodes.exec(heir, "pcs", "stonith", "confirm", victim, "--force")
    until(partial(is_on, nodes, heir), SETTLE_S, "the address to move")
    assert nodes.instance_state(victim) == "stopping"
    assert advice not in crm_mon(nodes, heir)


def test_node_that_is_being_stopped_fences_nobody(nodes: Lab) -> None:
    """Two nodes have lost each other, and EC2 is already stopping this one."""
    nodes.exec("n1", "pcs", "resource", "create", "slow", *SLOW_STOP, "--wait")
    loser = started_on(nodes, "slow")
    peer = other(nodes, loser)
    ids = {name: nodes.topology.member(name).instance for name in (loser, peer)}
    cloud = Ec2(nodes)
    nodes.control.settings(stopping_s=None)
    cloud.call("StopInstances", InstanceIds=[ids[loser]])
    done = nodes.exec(loser, AGENT, "-o", "off", "-n", ids[peer], check=False)
    cloud.call("StopInstances", InstanceIds=[ids[loser]], SkipOsShutdown=True)
    assert done.returncode == 1
    assert "this node's own instance is stopping" in done.stderr
    assert nodes.instance_state(peer) == "running"
