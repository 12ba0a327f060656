# SPDX-License-Identifier: GPL-2.0-or-later
"""An action spares what another running resource of the cluster holds.

Pacemaker runs the resource `first` on n1. Most tests run the second resource directly.
"""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from harness import owners
from harness.agent_runner import Outcome, Runner
from harness.clusters import failures, idle, logged_lab, started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import FAILED, OK
from lab.handle import Lab
from lab.topology import PUBLIC_IP, SECONDARY, VIP, ZONE

pytestmark = pytest.mark.long

LAB_NAME = lab_name("rivals")
NETWORK, OTHER_PUBLIC_IP = "192.168.50.0/24", "52.9.0.77"
ROUTED = {"ip": VIP, "disable_source_dest_check": "true"}
RECORD = {"name": f"db.{ZONE}", "zone": ZONE, "wait_insync": "false"}
# The parameters of each agent, and whether AWS leads its clients to n1.
SAME: dict[str, tuple[dict[str, str], Callable[[Ec2], bool]]] = {
    "route-table-vip": (ROUTED, lambda cloud: cloud.owners() == {"n1"}),
    "transit-gateway-vip": (ROUTED, lambda cloud: cloud.owners() == {"n1"}),
    "secondary-ip": (
        {"ip": SECONDARY},
        lambda cloud: cloud.interface_of(SECONDARY) == cloud.eni("n1"),
    ),
    "elastic-ip": (
        {"public_ip": PUBLIC_IP},
        lambda cloud: cloud.elastic_ip(PUBLIC_IP).get("NetworkInterfaceId") == cloud.eni("n1"),
    ),
    "route53-record": (
        RECORD | {"delete_on_stop": "true"},
        lambda cloud: owners.of_record(cloud.lab) == {"n1"},
    ),
}


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """n1 and n3 are in one subnet."""
    with logged_lab(LAB_NAME, scenario="complete", nodes=3, agents=agents) as lab:
        for node in lab.topology.nodes:
            lab.exec(node, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        yield lab


@pytest.fixture
def cloud(lab: Lab) -> Iterator[Ec2]:
    yield Ec2(lab)
    lab.clear_faults()
    added = "//rsc_location | //rsc_colocation | //group"
    lab.exec("n1", "cibadmin", "--delete-all", "--force", "--xpath", added)
    idle(lab)


def create(lab: Lab, name: str, agent: str, /, **parameters: str) -> None:
    """Add a resource in a group of its own, which may run only on n1."""
    words = " ".join(f"{key}={value}" for key, value in parameters.items())
    script = f"""pcs resource create {name} ocf:aws:{agent} {words} --group {name}-group --disabled
        pcs constraint location {name}-group avoids n2 n3
        pcs resource enable {name}"""
    lab.exec("n1", "sh", "-ec", script)
    idle(lab)


def second(lab: Lab, agent: str, node: str, action: str, **more: Any) -> Outcome:
    environment = {"OCF_RESKEY_CRM_meta_on_node": node} | more.pop("environment", {})
    return Runner(lab, agent)(
        node, action, instance="second", timeout_ms=60000, environment=environment, **more
    )


@pytest.mark.parametrize("agent", SAME)
def test_same_address_stays_with_the_running_resource(lab: Lab, cloud: Ec2, agent: str) -> None:
    parameters, is_on_n1 = SAME[agent]
    create(lab, "first", agent, **parameters)
    refused = second(lab, agent, "n3", "start", **parameters)
    assert (refused.code, "in use by the resource first on n1" in refused.reason) == (FAILED, True)
    assert second(lab, agent, "n3", "stop", **parameters).code == OK
    assert is_on_n1(cloud)

    for action in ("start", "stop"):
        assert second(lab, agent, "n1", action, **parameters).code == OK
    assert is_on_n1(cloud)
    assert "ip" not in parameters or cloud.has("n1", parameters["ip"])


def test_same_network_in_another_table_moves(lab: Lab, cloud: Ec2) -> None:
    """Two gateways serve one zone each, and both have been on n1."""
    tables = ("private-a", "private-c")
    for table in tables:
        cloud.set_route(table, cloud.eni("n1"), NETWORK)
    routes = {"cidr_routes": NETWORK, "disable_source_dest_check": "true"}
    agent, (held, free) = "route-table-vip", map(cloud.table, tables)
    create(lab, "first", agent, route_tables=held, **routes)
    assert second(lab, agent, "n3", "start", **routes).code == FAILED
    assert second(lab, agent, "n3", "start", route_tables=free, **routes).code == OK
    assert second(lab, agent, "n3", "stop", route_tables=free, **routes).code == OK
    assert cloud.targets(NETWORK) == {"private-a": cloud.eni("n1"), "private-c": cloud.eni("n3")}


def test_second_elastic_ip_fails_and_names_private_ip(lab: Lab, cloud: Ec2) -> None:
    allocation = cloud.allocate(OTHER_PUBLIC_IP)
    create(lab, "first", "elastic-ip", public_ip=PUBLIC_IP)
    command = f"pcs resource create other ocf:aws:elastic-ip public_ip={OTHER_PUBLIC_IP}"
    refused = lab.exec("n2", *command.split(), "--agent-validation", check=False)
    assert (refused.returncode, "set private_ip" in refused.stderr) == (1, True)

    create(lab, "other", "elastic-ip", allocation_id=allocation)
    (failure,) = failures(lab)
    assert "Elastic IP of first; set private_ip" in str(failure)
    assert SAME["elastic-ip"][1](cloud)

    create(lab, "address", "secondary-ip", ip=SECONDARY)
    lab.exec("n1", "pcs", "resource", "update", "other", f"private_ip={SECONDARY}")
    lab.exec("n1", "pcs", "resource", "cleanup", "other")
    idle(lab)
    assert (started_on(lab, "first"), started_on(lab, "other")) == ("n1", "n1")
    assert cloud.elastic_ip_target(OTHER_PUBLIC_IP) == (cloud.eni("n1"), SECONDARY)
    assert SAME["elastic-ip"][1](cloud)


def test_elastic_ip_is_not_its_own_rival_in_an_update(lab: Lab, cloud: Ec2) -> None:
    new = "52.9.0.78"
    cloud.allocate(new)
    create(lab, "first", "elastic-ip", public_ip=PUBLIC_IP)
    for change in (f"public_ip={new}", "api_timeout=6s"):
        updated = lab.exec("n2", "pcs", "resource", "update", "first", change, "--agent-validation")
        assert "misconfigured" not in updated.stderr
        idle(lab)
    assert cloud.elastic_ip(new).get("NetworkInterfaceId") == cloud.eni("n1")

    command = f"pcs resource create other ocf:aws:elastic-ip public_ip={PUBLIC_IP}"
    refused = lab.exec("n2", *command.split(), "--agent-validation", check=False)
    assert (refused.returncode, "set private_ip" in refused.stderr) == (1, True)


@pytest.mark.parametrize("tie", ["group", "colocation"])
@pytest.mark.parametrize("agent", ["elastic-ip", "route53-record"])
def test_refused_start_does_not_move_the_running_resource(
    lab: Lab, cloud: Ec2, agent: str, tie: str
) -> None:
    if agent == "elastic-ip":
        address = f"52.9.0.{80 + len(tie)}"
        cloud.allocate(address)
        first, other = f"public_ip={PUBLIC_IP}", f"public_ip={address}"
    else:
        first = " ".join(f"{key}={value}" for key, value in RECORD.items())
        other = f"{first} value=10.0.9.9"
    group = "first-group" if tie == "group" else "other-group"
    script = f"""pcs resource create first ocf:aws:{agent} {first} --group first-group
        pcs resource meta first resource-stickiness=100
        pcs resource create other ocf:aws:{agent} {other} --group {group} --disabled --force"""
    if tie == "colocation":
        script += "; pcs constraint colocation add other-group with first-group"
    lab.exec("n1", "sh", "-ec", script)
    idle(lab)
    node = started_on(lab, "first")
    lab.exec("n1", "pcs", "resource", "enable", "other")
    idle(lab)
    assert (len(failures(lab)), started_on(lab, "first")) == (1, node)


@pytest.mark.parametrize("fits_on", [None, "n3"])
def test_rules_move_the_running_resource_only_to_a_node_where_both_fit(
    lab: Lab, cloud: Ec2, fits_on: str | None
) -> None:
    other, address = ("fitting", "52.9.0.71") if fits_on else ("colliding", "52.9.0.70")
    cloud.allocate(address)
    cloud.assign(cloud.eni("n3"), SECONDARY)
    own = {name: node.enis[0].ip for name, node in lab.topology.nodes.items()}

    def primitive(name: str, public_ip: str, private_ips: dict[str, str]) -> str:
        sets = "".join(
            f"""<instance_attributes id="{name}-{node}"><rule id="{name}-{node}-r" score="0">
            <expression id="{name}-{node}-e" attribute="#uname" operation="eq" value="{node}"/></rule>
            <nvpair id="{name}-{node}-ip" name="private_ip" value="{ip}"/></instance_attributes>"""
            for node, ip in private_ips.items()
        )
        return f"""<group id="both"><primitive id="{name}" class="ocf" provider="aws" type="elastic-ip">
            {sets}<instance_attributes id="{name}-all">
            <nvpair id="{name}-public" name="public_ip" value="{public_ip}"/></instance_attributes>
            </primitive></group>"""

    add = ("cibadmin", "--modify", "--allow-create", "--scope=resources", "--xml-text")
    lab.exec("n1", *add, primitive("first", PUBLIC_IP, own))
    lab.exec("n1", "pcs", "constraint", "location", "both", "prefers", "n1=1000", "n3=10")
    idle(lab)
    lab.exec("n1", *add, primitive(other, address, own | ({fits_on: SECONDARY} if fits_on else {})))
    idle(lab)
    assert (started_on(lab, "first"), started_on(lab, other)) == (fits_on or "n1", fits_on)
    assert len(failures(lab)) <= 1


@pytest.mark.parametrize("why", ["leaves", "unknown"])
def test_start_waits_for_no_resource_that_leaves_or_is_unknown(
    lab: Lab, cloud: Ec2, why: str
) -> None:
    """Only the agent sees the changed CIB, so Pacemaker has not begun the stop."""
    create(lab, "first", "route-table-vip", **ROUTED)
    if why == "leaves":
        script = (
            "cibadmin -Q >/srv/cib.xml; CIB_file=/srv/cib.xml crm_resource --ban -r first -N n1"
        )
        lab.exec("n3", "sh", "-ec", script)
    environment = {"CIB_file": "/srv/cib.xml" if why == "leaves" else "/srv/missing.xml"}
    started = second(lab, "route-table-vip", "n3", "start", environment=environment, **ROUTED)
    assert (started.code, cloud.owners()) == (OK, {"n3"})
    assert second(lab, "route-table-vip", "n3", "stop", **ROUTED).code == OK
