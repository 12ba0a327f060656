# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes whose operating system has configured the address too, or has removed it: how an agent
recognizes a started resource.
"""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import pytest
from faults.agents import ACTIVE, AGENTS, Agent
from harness.agent_runner import INTERVAL_MS, RSCTMP, Runner
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, NOT_RUNNING, OK, SHORT_MS
from lab.handle import Lab

LAB_NAME, NODES = lab_name("configured"), 3
ADDRESS_AGENTS = [
    agent
    for agent in AGENTS
    if agent.name in ("route-table-vip", "secondary-ip", "transit-gateway-vip")
]


@dataclass(frozen=True)
class MovableAddress:
    """An agent, the address that it moves, and the nodes that can have it."""

    agent: Agent
    run: Runner
    ip: str

    def configure(self, where: str) -> None:
        """Configure the address in the operating system of a node, as some guides advise."""
        self.run.lab.exec(where, "ip", "address", "add", f"{self.ip}/32", "dev", "eth0")

    def outage(self) -> None:
        """Block AWS's API, but not the metadata service."""
        self.run.lab.fault("ec2", "refuse")


@pytest.fixture(params=ADDRESS_AGENTS, ids=lambda agent: agent.name)
def address(labs: Callable[[str], Lab], request: pytest.FixtureRequest) -> Iterator[MovableAddress]:
    agent = request.param
    lab = labs(agent.scenario)
    parameters = agent.parameters(lab)
    address = MovableAddress(agent, Runner(lab, agent.name, **parameters), parameters["ip"])
    address.run.clean()
    yield address
    cloud = Ec2(lab)
    cloud.remove_faults()
    for where in lab.topology.nodes:
        cloud.remove(where, address.ip)


def test_node_without_a_start_is_not_running_in_an_outage(address: MovableAddress) -> None:
    """Otherwise the cluster would find it active on two nodes, and stop it on both."""
    assert address.run.start(ACTIVE).code == OK
    address.configure(address.agent.other)
    address.outage()
    standby = address.run.probe(address.agent.other, timeout_ms=SHORT_MS)
    assert standby.code == NOT_RUNNING
    assert "not started on this node" in standby.reason
    assert address.run.probe(ACTIVE, timeout_ms=SHORT_MS).code == OK


def test_earlier_address_is_adopted_while_aws_responds(address: MovableAddress) -> None:
    address.agent.place(address.run.lab, ACTIVE)
    address.configure(ACTIVE)
    assert address.run.probe(ACTIVE).code == OK
    assert address.run.monitor(ACTIVE).code == OK
    address.outage()
    assert address.run.probe(ACTIVE, timeout_ms=SHORT_MS).code == OK, "the cluster runs it here"


def test_start_writes_everything_if_only_the_address_was_configured(
    address: MovableAddress,
) -> None:
    """Reads may be stale. A start without the marker of an earlier one writes everything."""
    address.agent.place(address.run.lab, address.agent.other)
    address.configure(address.agent.other)
    address.run.lab.control.settings(read_delay_s=60)
    address.agent.place(address.run.lab, ACTIVE)
    assert address.run.start(address.agent.other, timeout_ms=60000).code == OK
    assert address.agent.other in address.agent.owners(address.run.lab)


def test_lost_state_directory_stops_no_resource(address: MovableAddress) -> None:
    assert address.run.start(ACTIVE).code == OK
    address.run.lab.exec(ACTIVE, "rm", "-rf", f"{RSCTMP}/ocf-aws")
    address.outage()
    assert address.run.monitor(ACTIVE, timeout_ms=SHORT_MS).code in (OK, DEGRADED)
    assert address.run.probe(ACTIVE, timeout_ms=SHORT_MS).code == OK


def test_renamed_resource_keeps_running(address: MovableAddress) -> None:
    """The resource is deleted and created again in maintenance mode, without a stop."""
    assert address.run.start(ACTIVE).code == OK
    address.outage()
    assert address.run.probe(ACTIVE, instance="renamed", timeout_ms=SHORT_MS).code == OK


def test_node_is_not_running_after_a_stop(address: MovableAddress) -> None:
    assert address.run.start(ACTIVE).code == OK
    assert address.run.stop(ACTIVE).code == OK
    address.configure(ACTIVE)
    address.outage()
    assert address.run.probe(ACTIVE, timeout_ms=SHORT_MS).code == NOT_RUNNING


def test_stop_removes_an_address_of_cloud_init(address: MovableAddress) -> None:
    """There it has the network's prefix length. If a stop left it, the node would keep sending
    packets for the address to itself.
    """
    address.agent.place(address.run.lab, ACTIVE)
    address.run.lab.exec(ACTIVE, "ip", "address", "add", f"{address.ip}/24", "dev", "eth0")
    assert address.run.probe(ACTIVE).code == OK
    assert address.run.monitor(ACTIVE).code == OK
    address.outage()
    stopped = address.run.stop(ACTIVE)
    assert stopped.code == OK
    assert "kept on its interface" not in stopped.stderr
    assert not Ec2(address.run.lab).has(ACTIVE, address.ip)


# --- an address that another program has removed -------------------------------------------------


@pytest.fixture
def removed(address: MovableAddress) -> MovableAddress:
    assert address.run.start(ACTIVE).code == OK
    Ec2(address.run.lab).remove(ACTIVE, address.ip)
    return address


def assert_stays_removed(address: MovableAddress, **options: object) -> None:
    assert address.run(ACTIVE, "monitor", **options).code == NOT_RUNNING
    assert not Ec2(address.run.lab).has(ACTIVE, address.ip)


def test_only_a_recurring_monitor_with_repair_adds_it_again(removed: MovableAddress) -> None:
    assert_stays_removed(removed, interval_ms=INTERVAL_MS)
    assert_stays_removed(removed, on_drift="repair")
    repaired = removed.run.monitor(ACTIVE, on_drift="repair")
    cloud = Ec2(removed.run.lab)
    assert (repaired.code, cloud.writes(repaired), cloud.has(ACTIVE, removed.ip)) == (OK, [], True)


@pytest.mark.parametrize("event", ["takeover", "outage", "stop"])
def test_it_is_not_added_again_without_proof(removed: MovableAddress, event: str) -> None:
    if event == "takeover":
        # The metadata service still shows a secondary address here.
        removed.run.lab.control.settings(imds_delay_s=60)
        removed.agent.place(removed.run.lab, removed.agent.other)
    elif event == "outage":
        removed.outage()
    else:
        assert removed.run.stop(ACTIVE).code == OK
        removed.agent.place(removed.run.lab, ACTIVE)
    short = {"timeout_ms": SHORT_MS} if event == "outage" else {}
    assert_stays_removed(removed, interval_ms=INTERVAL_MS, on_drift="repair", **short)
