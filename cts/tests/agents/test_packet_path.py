# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults that cut clients off although AWS leads them to the right node: the source/destination
check, and replies that leave by the wrong interface.
"""

import json
import shlex
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.aws_daemon import allow
from harness.clusters import logged_lab
from harness.ec2 import ROLE, Ec2, actions_of
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, OK, SHORT_MS, WRONG_HERE, errors
from lab import netns
from lab.handle import Lab
from lab.state import REPOSITORY, until
from lab.topology import PUBLIC_IP, SCENARIOS, VIP, VIP6

LAB_NAME = lab_name("path")
READ, WRITE = "DescribeNetworkInterfaces", "ModifyNetworkInterfaceAttribute"
MAY_DISABLE = {"disable_source_dest_check": "true"}
STANDBY = {"OCF_RESKEY_CRM_meta_role": "Stopped"}
# The lab gives eth1 this routing table, and a rule for its own addresses.
TABLE = "10001"
ETH1, ETH1_6 = "10.0.2.50", "2001:db8:100:2::50"


@dataclass(frozen=True)
class Case:
    agent: str
    # The source address of replies.
    address: str

    @property
    def parameters(self) -> dict[str, str]:
        if self.agent == "elastic-ip":
            return {"public_ip": PUBLIC_IP, "private_ip": self.address}
        return {"ip": self.address}

    @property
    def ip(self) -> str:
        return "ip -6" if ":" in self.address else "ip"

    def __str__(self) -> str:
        return f"{self.agent}-{self.address}"


ROUTED = [
    Case(agent, ip) for agent in ("route-table-vip", "transit-gateway-vip") for ip in (VIP, VIP6)
]
ALL = [
    *ROUTED,
    Case("secondary-ip", "10.0.2.70"),
    Case("secondary-ip", "2001:db8:100:2::70"),
    Case("elastic-ip", ETH1),
]


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """Regions with Transit Gateways, in which n1 has a second interface."""
    scenario = SCENARIOS["regions"](2)
    n1 = scenario["nodes"]["n1"]
    n1["extra_enis"] = [{"subnet": n1["subnet"], "ip": ETH1, "ip6": ETH1_6}]
    with logged_lab(LAB_NAME, scenario=scenario, with_cluster=False, agents=agents) as lab:
        cloud = Ec2(lab)
        gateway = cloud.call("CreateInternetGateway")["InternetGateway"]["InternetGatewayId"]
        cloud.call("AttachInternetGateway", InternetGatewayId=gateway, VpcId=cloud.vpc())
        cloud.allocate(PUBLIC_IP)
        yield lab


@pytest.fixture
def cloud(machines: Lab) -> Ec2:
    """AWS without faults, and n1 with the network of a node that has just booted."""
    cloud = Ec2(machines)
    cloud.remove_faults()
    netns.configure_member(LAB_NAME, machines.topology.member("n1"))
    for index in (0, 1):
        cloud.set_check(cloud.eni("n1", index), on=False)
    return cloud


@pytest.fixture
def agent(cloud: Ec2, case: Case) -> Iterator[Runner]:
    runner = Runner(cloud.lab, case.agent, **case.parameters)
    runner.clean()
    yield runner
    cloud.remove_faults()
    assert runner.stop("n1").code == OK
    runner.check_secrets()


@pytest.fixture
def on_eth1(agent: Runner, cloud: Ec2, case: Case) -> Iterator[Runner]:
    """The agent on the second interface, with its own IAM policy and without a routing rule."""
    agent.parameters["interface"] = "eth1"
    cloud.set_check(cloud.eni("n1"), on=True)
    policy = json.loads((REPOSITORY / "xml" / "iam" / f"{case.agent}.json").read_text())
    cloud.lab.control.set_policy(ROLE, [policy])
    rule = shlex.split(f"{case.ip} rule del from {case.address}")
    cloud.lab.exec("n1", *rule, check=False)
    yield agent
    cloud.lab.exec("n1", *rule, check=False)


def run(cloud: Ec2, command: str) -> None:
    cloud.lab.exec("n1", *shlex.split(command))


def answers(cloud: Ec2, case: Case) -> bool:
    """Connect to a closed port. Linux prefers the incoming interface for replies to IPv6 pings."""
    connect = ("timeout", "1", "bash", "-c", f": </dev/tcp/{case.address}/9")
    return "refused" in cloud.lab.exec("tokyo", *connect, check=False).stderr


def wait_for_answer(cloud: Ec2, case: Case) -> None:
    until(lambda: answers(cloud, case), 20, f"an answer from {case.address}")


def allow_all_but(cloud: Ec2, case: Case, denied: str) -> None:
    policy = json.loads((REPOSITORY / "xml" / "iam" / f"{case.agent}.json").read_text())
    left = [action for action in actions_of(policy) if action != f"ec2:{denied}"]
    cloud.lab.control.set_policy(ROLE, [allow(*left)])


# --- the source/destination check -----------------------------------------------------------


@pytest.mark.parametrize("case", ROUTED, ids=str)
def test_check_that_is_turned_on_again(agent: Runner, cloud: Ec2, case: Case) -> None:
    eni = cloud.eni("n1")
    assert agent.start("n1").code == OK
    assert [agent.monitor("n1").calls().count(READ) for _ in range(2)] == [1, 0]
    assert READ not in agent.monitor("n2", environment=STANDBY).calls()

    cloud.set_check(eni, on=True)
    agent.empty_cache("n1")
    seen = agent.monitor("n1", on_drift="repair")
    assert (seen.code, cloud.writes(seen), answers(cloud, case)) == (DEGRADED, [], False)
    assert seen.reason.startswith(f"clients not served: source/dest check of {eni} is on; ")
    assert f"--network-interface-id {eni} --no-source-dest-check" in agent.log("n1")

    allow_all_but(cloud, case, WRITE)
    denied = agent.monitor("n1", **MAY_DISABLE)
    assert (denied.code, f"add ec2:{WRITE}" in denied.reason) == (DEGRADED, True)

    cloud.remove_faults()
    repaired = agent.monitor("n1", **MAY_DISABLE)
    assert (repaired.code, cloud.writes(repaired)) == (OK, [WRITE])
    wait_for_answer(cloud, case)


@pytest.mark.long
@pytest.mark.parametrize("case", ROUTED[:1], ids=str)
def test_check_is_found_by_one_request(agent: Runner, cloud: Ec2) -> None:
    assert agent.start("n1", **MAY_DISABLE).code == OK
    cloud.set_check(cloud.eni("n1"), on=True)
    cloud.lab.clear_requests()
    until(lambda: agent.monitor("n1").code == DEGRADED, 120, "a monitor to find the check")
    assert [entry["action"] for entry in cloud.lab.control.requests()].count(READ) == 1


@pytest.mark.parametrize("case", ROUTED[::3], ids=str)
def test_adopted_address_gets_the_check_turned_off(agent: Runner, cloud: Ec2, case: Case) -> None:
    """The cluster runs no start if a probe finds the routes and the address at a node."""
    eni = cloud.eni("n1")
    cloud.move_routes("n1", f"{case.address}/{128 if ':' in case.address else 32}")
    run(cloud, f"ip address add {case.address} dev lo")
    assert agent.probe("n1", **MAY_DISABLE).code == OK
    for action, interval_ms in (("monitor", 10000), ("reload-agent", None), ("start", None)):
        cloud.set_check(eni, on=True)
        for parameters in ({}, MAY_DISABLE):
            checked = agent("n1", "validate-all", depth=10, **parameters)
            assert any(f"source/dest check of {eni} is on" in line for line in errors(checked))
        assert agent("n1", action, interval_ms=interval_ms, **MAY_DISABLE).code == OK
        wait_for_answer(cloud, case)


@pytest.mark.parametrize("case", ROUTED[::3], ids=str)
def test_check_that_cannot_be_read_is_no_fault(agent: Runner, cloud: Ec2, case: Case) -> None:
    assert agent.start("n1").code == OK
    allow_all_but(cloud, case, READ)
    seen = [agent.monitor("n1", on_unknown="fail") for _ in range(2)]
    assert [(each.code, each.calls().count(READ)) for each in seen] == [(OK, 1), (OK, 0)]


# --- the interface by which replies leave ---------------------------------------------------


@pytest.mark.parametrize("case", ALL, ids=str)
def test_rule_is_lost(on_eth1: Runner, cloud: Ec2, case: Case) -> None:
    rule = f"from {case.address} lookup"
    refused = on_eth1.start("n1")
    assert (refused.code, cloud.writes(refused)) == (WRONG_HERE, [])
    assert f"{case.ip} rule add {rule} TABLE" in refused.reason
    assert on_eth1.stop("n1").code == OK

    run(cloud, f"{case.ip} rule add {rule} {TABLE}")
    assert on_eth1.start("n1").code == OK
    assert on_eth1.monitor("n1").code == OK
    wait_for_answer(cloud, case)

    run(cloud, f"{case.ip} rule del {rule} {TABLE}")
    assert not answers(cloud, case)
    for is_denied in (False, True):
        if is_denied:
            cloud.lab.control.set_policy(ROLE, [allow("sts:GetCallerIdentity")])
        seen = on_eth1.monitor("n1", timeout_ms=SHORT_MS if is_denied else 20000)
        assert seen.code == DEGRADED
        assert seen.reason.startswith("clients not served: replies leave by eth0, not eth1; ")
        assert f"{case.ip} rule add {rule} TABLE" in seen.reason


@pytest.mark.parametrize("case", ALL, ids=str)
def test_link_down_and_up_empties_the_table(on_eth1: Runner, cloud: Ec2, case: Case) -> None:
    run(cloud, f"{case.ip} rule add from {case.address} lookup {TABLE}")
    # Otherwise the kernel removes the IPv6 address, and the resource is simply not running.
    run(cloud, "sysctl -w net.ipv6.conf.eth1.keep_addr_on_down=1")
    assert on_eth1.start("n1").code == OK
    run(cloud, "ip link set eth1 down")
    run(cloud, "ip link set eth1 up")
    remedy = f"{case.ip} route add default via GATEWAY dev eth1 table {TABLE}"
    seen = on_eth1.monitor("n1")
    assert (seen.code, remedy in seen.reason, answers(cloud, case)) == (DEGRADED, True, False)
    assert any(remedy in line for line in errors(on_eth1("n1", "validate-all", depth=10)))

    gateways = cloud.lab.topology.member("n1").enis[1].subnet.gateways
    gateway = gateways[":" in case.address].partition("/")[0]
    run(cloud, remedy.replace("GATEWAY", gateway))
    assert on_eth1.monitor("n1").code == OK
    wait_for_answer(cloud, case)


@pytest.mark.parametrize("case", ROUTED[:1], ids=str)
@pytest.mark.parametrize("doubt", ["check unknown", "route to clients"])
def test_start_succeeds_if_replies_may_leave(
    on_eth1: Runner, cloud: Ec2, case: Case, doubt: str
) -> None:
    if doubt == "check unknown":
        allow_all_but(cloud, case, READ)
    else:
        run(cloud, "ip route add 10.0.2.96/28 via 10.0.2.1 dev eth1")
    assert on_eth1.start("n1").code == OK
    seen = on_eth1.monitor("n1")
    assert seen.code == DEGRADED
    assert seen.reason.startswith("unknown if clients served: replies leave by eth0")
