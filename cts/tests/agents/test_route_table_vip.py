# SPDX-License-Identifier: GPL-2.0-or-later
"""route-table-vip, run directly on the nodes of a lab: results, changes, requests and messages."""

import json
import subprocess
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from harness import connect_proxy
from harness.agent_runner import RSCTMP, Runner
from harness.aws_daemon import allow, trusting
from harness.clusters import logged_lab
from harness.ec2 import END_TIMEOUT_S, ROLE, ROUTE, ROUTE6, SLOW_MS, Ec2
from harness.lab_names import lab_name
from harness.ocf import (
    DEGRADED,
    DENIED,
    FAILED,
    NOT_RUNNING,
    OK,
    SHORT_MS,
    WRONG,
    WRONG_HERE,
    InvalidValue,
)
from lab import netns, node
from lab.handle import Lab
from lab.state import until
from lab.topology import REGION, VIP, VIP6

AGENT = "route-table-vip"
LAB_NAME = lab_name("vip")
TABLES = ("private-a", "private-c")
# The first monitor after a start also reads the source/destination check.
FIRST_MONITOR = ["DescribeRouteTables", "DescribeNetworkInterfaces"]


def reset(cloud: Ec2) -> None:
    """Point all routes to n1 and remove the address from all nodes."""
    for table in TABLES:
        for destination in (ROUTE, ROUTE6):
            cloud.set_route(table, cloud.eni("n1"), destination)
    for where in cloud.lab.topology.nodes:
        for index, on in enumerate((False, True)):
            cloud.set_check(cloud.eni(where, index), on)
        cloud.remove(where, VIP, VIP6)


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """Two nodes with two interfaces each and without a cluster."""
    options = {"scenario": "two-interfaces", "with_cluster": False, "agents": agents}
    with logged_lab(LAB_NAME, **options) as lab:
        for where in lab.topology.nodes:
            lab.exec(where, "sysctl", "-qw", "net.ipv4.ip_forward=1")
        yield lab


@pytest.fixture
def cloud(machines: Lab) -> Ec2:
    """AWS in its initial state."""
    cloud = Ec2(machines)
    cloud.remove_faults()
    reset(cloud)
    return cloud


@pytest.fixture
def vip(machines: Lab, cloud: Ec2) -> Iterator[Runner]:
    """The agent with only the address as parameter. After the test no output may contain a
    secret.
    """
    runner = Runner(machines, AGENT, ip=VIP)
    runner.clean()
    yield runner
    runner.check_secrets()


@pytest.fixture
def here(vip: Runner) -> Runner:
    """The resource is active on n1, whose caches are warm."""
    assert vip.start("n1").code == OK
    assert vip.monitor("n1").code == OK
    return vip


@pytest.fixture
def ten_tables(cloud: Ec2) -> Iterator[list[str]]:
    """Add eight route tables with a route for the address; returns the names of all ten."""
    names = [f"extra-{number}" for number in range(3, 11)]
    ids = []
    for name in names:
        tags = [{"ResourceType": "route-table", "Tags": [{"Key": "Name", "Value": name}]}]
        made = cloud.call("CreateRouteTable", VpcId=cloud.vpc(), TagSpecifications=tags)
        ids.append(made["RouteTable"]["RouteTableId"])
        cloud.change_route("Create", name, ROUTE, cloud.eni("n1"))
    yield [*TABLES, *names]
    for table_id in ids:
        cloud.call("DeleteRouteTable", RouteTableId=table_id)


# --- start, monitor and stop ---------------------------------------------------------------


@pytest.mark.basic
def test_life_cycle_moves_between_nodes(vip: Runner, cloud: Ec2) -> None:
    for active, other in (("n2", "n1"), ("n1", "n2")):
        assert vip.probe(active).code == NOT_RUNNING
        assert vip.start(active).code == OK
        assert cloud.owners() == {active}
        assert cloud.addresses(active)[VIP]["prefixlen"] == 32
        assert vip.probe(active).code == OK
        assert vip.monitor(active).code == OK
        assert vip.probe(other).code == NOT_RUNNING
        assert vip.monitor(other).code == NOT_RUNNING
        assert vip.stop(active).code == OK
        assert not cloud.has(active)
        assert cloud.owners() == {active}, "stop leaves the routes"
        assert vip.probe(active).code == NOT_RUNNING


def test_client_reaches_the_node_that_started(vip: Runner, machines: Lab) -> None:
    for active in ("n2", "n1"):
        assert vip.start(active).code == OK
        for client in machines.topology.members.keys() - machines.topology.nodes.keys():
            machines.exec(client, "ping", "-c1", "-W2", VIP)
        assert vip.stop(active).code == OK


def test_denied_credentials_are_not_cached(here: Runner, cloud: Ec2) -> None:
    """Another role may have been attached to the instance since."""
    assert here.monitor("n2").code == NOT_RUNNING
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute")
    assert here.start("n2").code == DENIED
    cloud.lab.clear_faults()
    assert here.stop("n2").code == OK
    started = here.start("n2")
    assert started.code == OK
    assert any("security-credentials" in call for call in started.calls("imds"))
    assert "n2" in cloud.owners()


@pytest.mark.parametrize("ip", [VIP6, f"{VIP} {VIP6}", f"{VIP6},{VIP}"])
def test_ipv6_and_several_addresses(vip: Runner, cloud: Ec2, machines: Lab, ip: str) -> None:
    addresses = ip.replace(",", " ").split()
    routes = [ROUTE6 if ":" in address else ROUTE for address in addresses]
    assert vip.start("n2", ip=ip).code == OK
    for address, route in zip(addresses, routes, strict=True):
        assert cloud.owners(route) == {"n2"}
        assert cloud.addresses("n2")[address]["prefixlen"] == (128 if ":" in address else 32)
        machines.exec("client", "ping", "-c1", "-W2", address)
    first = vip.monitor("n2", ip=ip)
    assert (first.code, first.calls()) == (OK, FIRST_MONITOR)
    cloud.set_route("private-a", cloud.eni("n1"), routes[-1])
    assert vip.monitor("n2", ip=ip).code == DEGRADED
    assert vip.stop("n2", ip=ip).code == OK
    assert not set(addresses) & cloud.addresses("n2").keys()


def test_address_missing_of_two_is_not_running(vip: Runner, cloud: Ec2, machines: Lab) -> None:
    both = f"{VIP} {VIP6}"
    assert vip.start("n1", ip=both).code == OK
    machines.exec("n1", "ip", "address", "del", f"{VIP6}/128", "dev", "eth0")
    found = vip.monitor("n1", ip=both)
    assert found.code == NOT_RUNNING
    assert VIP6 in found.reason
    assert vip.start("n1", ip=both).code == OK
    assert cloud.has("n1", VIP6)


# --- verdicts ------------------------------------------------------------------------------


def _one_elsewhere(cloud: Ec2) -> str:
    cloud.set_route("private-c", cloud.eni("n2"))
    return f"{cloud.table('private-c')} routes {ROUTE} to {cloud.eni('n2')}"


def _create_unattached_eni(cloud: Ec2) -> str:
    """Create an ENI that is not attached; a route to it is a blackhole."""
    subnet = cloud.lab.topology.vpcs[0].subnets["private-a"].id
    made = cloud.call("CreateNetworkInterface", SubnetId=subnet)
    return made["NetworkInterface"]["NetworkInterfaceId"]


def _one_blackhole(cloud: Ec2) -> str:
    eni = _create_unattached_eni(cloud)
    cloud.set_route("private-a", eni)
    return f"{cloud.table('private-a')} blackholes {ROUTE}"


def _all_stolen(cloud: Ec2) -> str:
    for table in TABLES:
        cloud.set_route(table, cloud.eni("n2"))
    return f"{ROUTE} to {cloud.eni('n2')}"


def _all_deleted(cloud: Ec2) -> str:
    for table in TABLES:
        cloud.change_route("Delete", table)
    return f"the VPC has no route to {ROUTE}"


def _address_removed(cloud: Ec2) -> str:
    cloud.lab.exec("n1", "ip", "address", "del", ROUTE, "dev", "eth0")
    return f"{VIP} is not on this node"


@pytest.mark.parametrize(
    ("arrange", "probe", "monitor"),
    [
        pytest.param(_one_elsewhere, OK, DEGRADED, id="one_elsewhere"),
        pytest.param(_one_blackhole, OK, DEGRADED, id="R4_blackhole"),
        pytest.param(_all_stolen, NOT_RUNNING, NOT_RUNNING, id="R5_stolen"),
        pytest.param(_all_deleted, NOT_RUNNING, NOT_RUNNING, id="R6_deleted"),
        pytest.param(_address_removed, NOT_RUNNING, NOT_RUNNING, id="R7_address_removed"),
    ],
)
def test_monitor_reports_changes(
    here: Runner, cloud: Ec2, arrange: Callable[[Ec2], str], probe: int, monitor: int
) -> None:
    says = arrange(cloud)
    before = cloud.targets()
    for seen, code in ((here.probe("n1"), probe), (here.monitor("n1"), monitor)):
        assert seen.code == code
        assert says in seen.reason
        assert cloud.writes(seen) == []
    assert cloud.targets() == before


def test_start_repairs_a_partial_loss(here: Runner, cloud: Ec2) -> None:
    _one_elsewhere(cloud)
    assert here.start("n1").code == OK
    assert cloud.owners() == {"n1"}


STANDBY = {"OCF_RESKEY_CRM_meta_role": "Stopped"}


def test_role_stopped_monitor_warms_the_caches(here: Runner, cloud: Ec2) -> None:
    cold = here("n2", "monitor", interval_ms=11000, environment=STANDBY)
    assert cold.code == NOT_RUNNING
    assert cold.calls() == ["DescribeRouteTables"]
    assert cold.calls("imds") != []
    started = here.start("n2")
    assert (started.code, started.calls("imds")) == (OK, [])
    assert cloud.owners() == {"n2"}


def test_depth_10_reads_the_source_dest_check(here: Runner, cloud: Ec2) -> None:
    eni = cloud.eni("n1")
    cloud.set_check(eni, True)
    assert here.monitor("n1").code == OK
    deep = here.monitor("n1", depth=10)
    assert deep.code == DEGRADED
    assert eni in deep.reason
    cloud.set_check(eni, False)
    assert here.monitor("n1", depth=10).code == OK


# --- parameters ----------------------------------------------------------------------------


def test_cidr_routes_move_without_an_address(vip: Runner, cloud: Ec2) -> None:
    network = "192.168.50.0/24"
    routes = {"cidr_routes": network, "route_tables": cloud.table("private-a")}
    cloud.set_route("private-a", cloud.eni("n1"), network)
    try:
        checked = vip("n2", "validate-all", depth=10, cidr_routes=network)
        assert (checked.code, "set route_tables" in checked.reason) == (FAILED, True)
        refused = vip.start("n2", cidr_routes=network)
        assert (refused.code, cloud.writes(refused)) == (FAILED, []), "n1 is no known node"
        assert vip.start("n2").code == OK
        assert vip.start("n2", **routes).code == OK
        assert cloud.targets(network) == {"private-a": cloud.eni("n2")}
        assert cloud.owners() == {"n2"}
        assert set(cloud.addresses("n2")) & {VIP, "192.168.50.0"} == {VIP}
        cloud.set_route("private-a", cloud.eni("n1"), network)
        assert vip.monitor("n2", **routes).code == DEGRADED
    finally:
        cloud.change_route("Delete", "private-a", network)


def test_routes_without_an_address_of_their_own(vip: Runner, cloud: Ec2) -> None:
    """A state file shows where the resource runs, also while EC2 does not answer."""
    network = "192.168.50.0/24"
    routes = {"ip": None, "cidr_routes": network, "route_tables": cloud.table("private-a")}
    cloud.set_route("private-a", cloud.eni("n1"), network)
    try:
        assert vip.probe("n1", **routes).code == NOT_RUNNING
        assert vip.start("n2", **routes).code == OK
        assert cloud.targets(network) == {"private-a": cloud.eni("n2")}
        assert (vip.monitor("n2", **routes).code, vip.probe("n1", **routes).code) == (
            OK,
            NOT_RUNNING,
        )
        cloud.lab.fault("ec2", "refuse")
        assert vip.probe("n2", timeout_ms=SHORT_MS, **routes).code == OK
        assert vip.probe("n1", timeout_ms=SHORT_MS, **routes).code == NOT_RUNNING
        cloud.lab.clear_faults()
        assert vip.stop("n2", **routes).code == OK
        assert vip.probe("n2", **routes).code == NOT_RUNNING
        assert cloud.targets(network) == {"private-a": cloud.eni("n2")}, "the next start moves it"
    finally:
        cloud.lab.clear_faults()
        cloud.change_route("Delete", "private-a", network)


def test_other_route_tables_are_not_changed(vip: Runner, cloud: Ec2) -> None:
    named = cloud.table("private-c")
    assert vip.start("n2", route_tables=named).code == OK
    assert cloud.targets() == {"private-a": cloud.eni("n1"), "private-c": cloud.eni("n2")}
    assert vip.monitor("n2", route_tables=named).code == OK


def test_missing_route_names_the_command(vip: Runner, cloud: Ec2) -> None:
    cloud.change_route("Delete", "private-c")
    named = cloud.table("private-c")
    failed = vip.start("n2", route_tables=named)
    assert failed.code == WRONG
    command = f"aws ec2 create-route --route-table-id {named} --destination-cidr-block {ROUTE} "
    assert command + f"--network-interface-id {cloud.eni('n2')}" in failed.stderr
    assert (cloud.targets(), cloud.has("n2")) == ({"private-a": cloud.eni("n1")}, False)


def test_start_does_without_a_named_table_that_lacks_the_route(vip: Runner, cloud: Ec2) -> None:
    cloud.change_route("Delete", "private-c")
    named = {"route_tables": " ".join(map(cloud.table, TABLES))}
    started = vip.start("n2", **named)
    assert started.code == OK
    assert f"aws ec2 create-route --route-table-id {cloud.table('private-c')}" in started.stderr
    assert (cloud.targets(), cloud.has("n2")) == ({"private-a": cloud.eni("n2")}, True)
    assert vip.monitor("n2", **named).code == DEGRADED


def test_start_does_without_a_named_table_that_was_deleted(vip: Runner, cloud: Ec2) -> None:
    gone = "rtb-0123456789abcdef0"
    assert vip.start("n2", route_tables=f"{gone} rtb-0fedcba9876543210").code == WRONG
    named = {"route_tables": " ".join([gone, *map(cloud.table, TABLES)])}
    started = vip.start("n2", **named)
    assert (started.code, cloud.owners()) == (OK, {"n2"})
    assert gone in started.stderr
    assert vip.monitor("n2", **named).code == DEGRADED


@pytest.mark.parametrize("extra", ["deleted", "public"])
def test_monitor_sees_the_routes_beside_a_useless_named_table(
    vip: Runner, cloud: Ec2, extra: str
) -> None:
    useless = "rtb-0123456789abcdef0" if extra == "deleted" else cloud.table(extra)
    named = {"route_tables": " ".join([useless, *map(cloud.table, TABLES)])}
    assert vip.start("n2", **named).code == OK
    seen = vip.monitor("n2", **named)
    assert (seen.code, useless in seen.reason) == (DEGRADED, True)
    assert not seen.reason.startswith("clients not served")

    cloud.set_route("private-c", cloud.eni("n1"))
    assert vip.monitor("n2", on_drift="repair", **named).code == DEGRADED
    assert cloud.owners() == {"n2"}

    for table in TABLES:
        cloud.set_route(table, cloud.eni("n1"))
    assert vip.monitor("n2", **named).code == NOT_RUNNING


def test_no_route_anywhere_is_wrong_everywhere(vip: Runner, cloud: Ec2) -> None:
    _all_deleted(cloud)
    failed = vip.start("n1")
    assert failed.code == WRONG
    assert (
        failed.reason
        == f"clients not served by this node: no route to {ROUTE} in any route table of the VPC; run the aws command in pacemaker.log"
    )
    for text in (failed.stderr, vip.log("n1")):
        assert f"--destination-cidr-block {ROUTE} --network-interface-id {cloud.eni('n1')}" in text
    assert (cloud.targets(), cloud.has("n1")) == ({}, False)


def test_create_routes_creates_what_is_missing(vip: Runner, cloud: Ec2) -> None:
    cloud.change_route("Delete", "private-c")
    named = f"{cloud.table('private-a')} {cloud.table('private-c')}"
    started = vip.start("n2", route_tables=named, create_routes="true")
    assert started.code == OK
    assert sorted(cloud.writes(started)) == ["CreateRoute", "ReplaceRoute"]
    assert cloud.targets() == dict.fromkeys(TABLES, cloud.eni("n2"))


def test_unreadable_marker_is_not_treated_as_missing(vip: Runner, machines: Lab) -> None:
    """The state directory is writable for others and therefore ignored, so the marker's state is
    unknown.

    If the cluster keeps the resource stopped, it counts as stopped unless something shows
    otherwise.
    """
    own = {"assign_address": "false"}
    directory = "/run/resource-agents/ocf-aws"
    assert vip.start("n2", **own).code == OK
    machines.exec("n2", "chmod", "777", directory)
    try:
        seen = vip.monitor("n2", **own)
        assert seen.code == DEGRADED
        assert f"unknown if clients served: other users can write to {directory}" in seen.reason
        assert vip.probe("n2", **own).code == FAILED
        assert vip.monitor("n2", environment=STANDBY, **own).code == NOT_RUNNING
        stopped = vip.stop("n2", **own)
        assert (stopped.code, "state file remains" in stopped.stderr) == (OK, True)
        assert vip.start("n1", **own).code == OK
        assert vip.probe("n2", **own).code == NOT_RUNNING, "the routes lead elsewhere"
        assert vip.start("n2", **own).code == FAILED
    finally:
        machines.exec("n2", "chmod", "700", directory)
    assert vip.monitor("n1", **own).code == OK
    for where in ("n1", "n2"):
        assert vip.stop(where, **own).code == OK
        assert vip.probe(where, **own).code == NOT_RUNNING


def test_stop_succeeds_if_its_marker_cannot_be_removed(vip: Runner, cloud: Ec2) -> None:
    """The routes lead here until another node takes them, which does not prove that the resource is
    running.
    """
    own = {"assign_address": "false"}
    assert vip.start("n2", **own).code == OK
    with vip.state_read_only("n2"):
        assert vip.monitor("n2", **own).code == OK
        assert vip.stop("n2", **own).code == OK
        assert vip.probe("n2", **own).code == FAILED, "which has the cluster stop it"
        assert vip.monitor("n2", environment=STANDBY, **own).code == NOT_RUNNING
        assert vip.start("n1", **own).code == OK
        assert vip.probe("n2", **own).code == NOT_RUNNING
    assert vip.stop("n1", **own).code == OK


def test_second_interface_is_the_target(vip: Runner, cloud: Ec2) -> None:
    started = vip.start("n2", interface="eth1", disable_source_dest_check="true")
    assert started.code == OK
    assert set(cloud.targets().values()) == {cloud.eni("n2", 1)}
    assert cloud.addresses("n2")[VIP]["ifname"] == "eth1"
    assert vip.monitor("n2", interface="eth1", depth=10).code == OK
    cloud.set_route("private-a", cloud.eni("n2", 0))
    assert vip.monitor("n2", interface="eth1").code == DEGRADED, "another ENI of the same node"


def test_second_interface_needs_no_rule_if_the_first_lets_replies_out(vip: Runner) -> None:
    assert "rule add" not in vip("n2", "validate-all", depth=10, interface="eth1").stderr


def test_source_dest_check_is_turned_off(vip: Runner, cloud: Ec2) -> None:
    eni = cloud.eni("n1", 1)
    found = cloud.call("DescribeNetworkInterfaces", NetworkInterfaceIds=[eni])
    assert found["NetworkInterfaces"][0]["SourceDestCheck"]
    started = vip.start("n1", interface="eth1", disable_source_dest_check="true")
    assert started.code == OK
    assert "ModifyNetworkInterfaceAttribute" in started.calls()
    found = cloud.call("DescribeNetworkInterfaces", NetworkInterfaceIds=[eni])
    assert not found["NetworkInterfaces"][0]["SourceDestCheck"]


def test_unknown_limit_fails_the_monitor(here: Runner, machines: Lab) -> None:
    impatient = {"unknown_limit": "1ms"}
    machines.fault("ec2", "wrongroot")
    assert here.monitor("n1", **impatient).code == DEGRADED
    over = here.monitor("n1", **impatient)
    assert over.code == FAILED
    assert "unknown_limit" in over.reason
    machines.clear_faults()
    assert here.monitor("n1", **impatient).code == OK
    machines.fault("ec2", "wrongroot")
    assert here.monitor("n1", **impatient).code == DEGRADED, "an answer ends the silence"


def test_on_drift_repair_restores_a_part(here: Runner, cloud: Ec2) -> None:
    says = _one_elsewhere(cloud)
    probed = here.probe("n1", on_drift="repair")
    assert (probed.code, cloud.writes(probed)) == (OK, [])
    assert says in probed.reason
    repaired = here.monitor("n1", on_drift="repair")
    assert (repaired.code, cloud.writes(repaired)) == (OK, ["ReplaceRoute"])
    assert cloud.owners() == {"n1"}


@pytest.mark.parametrize("arrange", [_all_stolen, _all_deleted])
def test_on_drift_repair_never_takes_over(
    here: Runner, cloud: Ec2, arrange: Callable[[Ec2], str]
) -> None:
    arrange(cloud)
    before = cloud.targets()
    seen = here.monitor("n1", on_drift="repair")
    assert (seen.code, cloud.writes(seen)) == (NOT_RUNNING, [])
    assert cloud.targets() == before


def test_reload_brings_new_parameters_into_effect(here: Runner, cloud: Ec2) -> None:
    network = "192.168.51.0/24"
    cloud.set_route("private-a", cloud.eni("n2"), network)
    try:
        routes = {"cidr_routes": network, "route_tables": cloud.table("private-a")}
        assert here("n1", "reload-agent", **routes).code == OK
        assert cloud.targets(network) == {"private-a": cloud.eni("n1")}
        assert cloud.owners() == {"n1"}
        assert cloud.has("n1")
    finally:
        cloud.change_route("Delete", "private-a", network)


def test_reload_of_a_stopped_resource(vip: Runner, cloud: Ec2) -> None:
    assert vip("n2", "reload-agent").code == NOT_RUNNING
    assert cloud.owners() == {"n1"}


def test_reload_while_aws_is_silent_keeps_the_service(here: Runner, machines: Lab) -> None:
    machines.fault("ec2", "wrongroot")
    reloaded = here("n1", "reload-agent", timeout_ms=SHORT_MS)
    assert reloaded.code == OK
    assert "unknown if clients served, not reloaded" in reloaded.reason


def test_reload_to_a_table_without_the_route_keeps_the_service(here: Runner, cloud: Ec2) -> None:
    """The message contains the command that creates the route. Monitors report the missing route
    until it exists.
    """
    named = f"{cloud.table('private-a')} {cloud.table('private-c')}"
    cloud.change_route("Delete", "private-c")
    reloaded = here("n1", "reload-agent", route_tables=named)
    assert reloaded.code == OK
    assert "unknown if clients served, not reloaded" in reloaded.reason
    assert f"--route-table-id {cloud.table('private-c')}" in reloaded.stderr
    assert here.monitor("n1", route_tables=named).code == DEGRADED
    assert cloud.has("n1")


# --- credentials, endpoints and proxies ----------------------------------------------------


@pytest.fixture
def other_role(cloud: Ec2) -> Iterator[str]:
    """A role that may change routes; the node's own role may only assume it."""

    def iam(operation: str, **params: Any) -> Any:
        return cloud.lab.control.aws(REGION, "iam", operation, **params)

    caller = iam("GetRole", RoleName=ROLE)["Role"]["Arn"]
    name = "vip-mover"
    trust = trusting(caller, Condition={"StringEquals": {"sts:ExternalId": "lab-42"}})
    role = iam("CreateRole", RoleName=name, AssumeRolePolicyDocument=trust)["Role"]
    cloud.lab.control.set_policy(name, [allow("ec2:*")])
    cloud.lab.control.set_policy(ROLE, [allow("sts:AssumeRole")])
    yield role["Arn"]
    cloud.lab.control.set_policy(name, [])
    iam("DeleteRole", RoleName=name)


def test_role_arn_is_assumed_once(vip: Runner, cloud: Ec2, other_role: str) -> None:
    role = {"role_arn": other_role, "external_id": "lab-42"}
    started = vip.start("n2", **role)
    assert started.code == OK
    assert started.calls("sts") == ["AssumeRole"]
    assert cloud.owners() == {"n2"}
    assert vip.monitor("n2", **role).calls("sts") == []
    warm = vip.monitor("n2", **role)
    assert (warm.code, warm.calls("sts"), warm.calls("imds")) == (OK, [], [])
    assert vip.start("n1").code == DENIED, "the node's own role may do nothing"


def test_role_arn_with_another_external_id_is_denied(vip: Runner, other_role: str) -> None:
    denied = vip.start("n2", role_arn=other_role, external_id="lab-43")
    assert denied.code == DENIED
    assert "sts:AssumeRole" in denied.reason


@pytest.fixture
def user_key(cloud: Ec2) -> Iterator[dict[str, str]]:
    """Create the access key of a user with all EC2 permissions."""

    def iam(operation: str, **params: Any) -> Any:
        return cloud.lab.control.aws(REGION, "iam", operation, UserName="mover", **params)

    iam("CreateUser")
    iam("PutUserPolicy", PolicyName="all", PolicyDocument=json.dumps(allow("ec2:*")))
    yield iam("CreateAccessKey")["AccessKey"]
    iam("DeleteUserPolicy", PolicyName="all")
    for key in iam("ListAccessKeys")["AccessKeyMetadata"]:
        iam("DeleteAccessKey", AccessKeyId=key["AccessKeyId"])
    iam("DeleteUser")


def _write_profile(machines: Lab, where: str, profile: str, key: dict[str, str]) -> str:
    """Write a credentials file to a node; returns its path there."""
    path = machines.files.node(where) / "tmp" / "credentials"
    path.write_text(
        f"[{profile}]\naws_access_key_id = {key['AccessKeyId']}\n"
        f"aws_secret_access_key = {key['SecretAccessKey']}\n"
    )
    path.chmod(0o600)
    return "/tmp/credentials"


def test_profile_with_only_a_region_uses_the_instance_role(vip: Runner, machines: Lab) -> None:
    """AWS's guide for SAP runs `aws configure --profile cluster`, which leaves such a file in
    root's home.
    """
    directory = machines.files.node("n2") / "tmp" / "home" / ".aws"
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "config").write_text(f"[profile cluster]\nregion = {REGION}\noutput = text\n")
    (directory / "config").chmod(0o600)
    assert vip.start("n2", profile="cluster", environment={"HOME": "/tmp/home"}).code == OK


def test_profile_of_a_credentials_file(
    vip: Runner, machines: Lab, user_key: dict[str, str]
) -> None:
    vip.secrets.add(user_key["SecretAccessKey"])
    machines.control.set_policy(ROLE, [])
    file = _write_profile(machines, "n2", "mover", user_key)
    started = vip.start("n2", credentials_file=file, profile="mover")
    assert started.code == OK
    assert not any("security-credentials" in call for call in started.calls("imds"))
    wrong = vip.monitor("n2", credentials_file=file, profile="nobody")
    assert wrong.code == DEGRADED
    assert '"nobody"' in wrong.reason


def test_keys_of_the_environment(vip: Runner, machines: Lab, user_key: dict[str, str]) -> None:
    vip.secrets.add(user_key["SecretAccessKey"])
    machines.control.set_policy(ROLE, [])
    environment = {
        "AWS_ACCESS_KEY_ID": user_key["AccessKeyId"],
        "AWS_SECRET_ACCESS_KEY": user_key["SecretAccessKey"],
    }
    assert vip.start("n2", environment=environment).code == OK


def test_endpoint_url_replaces_the_endpoint(vip: Runner, cloud: Ec2) -> None:
    plain = "http://{service}.{region}.amazonaws.com"
    started = vip.start("n2", endpoint_url=plain)
    assert (started.code, cloud.owners()) == (OK, {"n2"})
    assert not any(entry["tls_new"] for entry in started.requests)
    for name in ("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_EC2"):
        warm = vip.monitor("n2", environment={name: plain})
        assert warm.code == OK
        assert warm.calls()[0] == "DescribeRouteTables"
        assert not any(entry["tls_new"] for entry in warm.requests)


def test_endpoint_that_does_not_resolve_is_unknown(here: Runner) -> None:
    seen = here.monitor("n1", endpoint_url="https://ec2.nowhere.invalid", timeout_ms=SHORT_MS)
    assert seen.code == DEGRADED
    assert "ec2.nowhere.invalid" in seen.reason


def test_metadata_url_by_ipv6(vip: Runner, machines: Lab) -> None:
    netns.block(LAB_NAME, "n2", ["169.254.169.254"], "refuse")
    try:
        assert vip.start("n2", metadata_url="http://[fd00:ec2::254]").code == OK
    finally:
        netns.unblock(LAB_NAME, "n2", ["169.254.169.254"])


def test_ca_file_is_the_only_authority(vip: Runner, machines: Lab) -> None:
    directory = machines.files.node("n2") / "tmp"
    (directory / "lab.pem").write_text(machines.files.ca_pem.read_text())
    assert vip.start("n2", ca_file="/tmp/lab.pem").code == OK
    others = "/etc/ssl/certs/ISRG_Root_X1.pem"
    distrusting = vip.monitor("n2", ca_file=others, timeout_ms=SHORT_MS)
    assert distrusting.code == DEGRADED
    assert "certificate" in distrusting.reason
    assert vip.monitor("n2", environment={"AWS_CA_BUNDLE": "/tmp/lab.pem"}).code == OK


def test_authority_only_in_the_bundle_is_trusted(vip: Runner, machines: Lab) -> None:
    """An administrator may have added the authority to the bundle and not to the hashed
    directory.
    """
    added = [path for path in machines.files.trust_dir.glob("*.0") if not path.is_symlink()]
    assert len(added) == 1
    aside = added[0].with_suffix(".aside")
    added[0].rename(aside)
    try:
        assert vip.start("n2").code == OK
        assert vip.monitor("n2").code == OK
    finally:
        aside.rename(added[0])


@pytest.fixture
def proxy(machines: Lab) -> Iterator[Callable[[], list[str]]]:
    """A proxy at port 3128 of n2; calling it returns the requested destinations."""
    log = machines.files.node("n2") / "tmp" / "proxy.log"
    script = Path(connect_proxy.__file__)
    argv = node.command(machines.files, "n2", ["/usr/bin/python3", str(script), "3128"])
    with open(log, "w", encoding="ascii") as output:
        process = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=output)
    until(lambda: log.read_text(), END_TIMEOUT_S, "the proxy to listen")
    yield lambda: log.read_text().splitlines()[1:]
    process.kill()
    process.wait()


@pytest.mark.parametrize(
    "how",
    [{"proxy": "http://127.0.0.1:3128"}, {"environment": {"https_proxy": "http://127.0.0.1:3128"}}],
)
def test_proxy_is_for_aws_and_not_for_metadata(
    vip: Runner, proxy: Callable[[], list[str]], how: dict[str, Any]
) -> None:
    assert vip.start("n2", **how).code == OK
    assert set(proxy()) == {"CONNECT ec2.ap-northeast-1.amazonaws.com:443"}


def test_unreachable_proxy_is_named(here: Runner) -> None:
    seen = here.monitor("n1", proxy="http://127.0.0.1:9", timeout_ms=SHORT_MS)
    assert seen.code == DEGRADED
    assert "cannot connect to proxy 127.0.0.1:9" in seen.reason


# --- faults of AWS; most are also rows of the fault matrix ---------------------------------


@dataclass(frozen=True)
class Fault:
    """One row of the fault matrix, with the text of the exit reason."""

    id: str
    service: str
    kind: str
    says: str
    more: dict[str, Any] = field(default_factory=dict)


IMDS_FAULTS = [
    Fault("I2_dropped", "imds", "drop", "does not answer"),
    Fault("I3_busy", "imds", "e503", "503"),
]


def check_unknown(vip: Runner, cloud: Ec2, fault: Fault) -> None:
    """Run all four actions while AWS is unavailable and the resource is active on n1."""
    cloud.lab.fault(fault.service, fault.kind, **fault.more)
    begun = {
        "probe": vip.begin("n1", "monitor", interval_ms=0, timeout_ms=SHORT_MS),
        "monitor": vip.begin("n1", "monitor", interval_ms=10000, timeout_ms=SHORT_MS),
        "other": vip.begin("n2", "monitor", interval_ms=10000, timeout_ms=SHORT_MS),
        "start": vip.begin("n2", "start", timeout_ms=SHORT_MS),
    }
    ended = {name: vip.end(running) for name, running in begun.items()}
    codes = {name: outcome.code for name, outcome in ended.items()}
    assert codes == {"probe": OK, "monitor": DEGRADED, "other": NOT_RUNNING, "start": FAILED}
    for name in ("probe", "monitor", "start"):
        assert fault.says in ended[name].reason
    assert not cloud.has("n2")
    assert cloud.has("n1")
    stopped = vip.stop("n1")
    assert (stopped.code, stopped.reasons, stopped.requests) == (OK, [], [])
    assert not cloud.has("n1")
    assert cloud.owners() == {"n1"}
    assert "assert" not in vip.log("n1") + vip.log("n2")


def test_aws_drops_all_packets(here: Runner, cloud: Ec2) -> None:
    check_unknown(here, cloud, Fault("N2_dropped", "ec2", "drop", "does not answer"))


@pytest.mark.parametrize("fault", IMDS_FAULTS, ids=lambda fault: fault.id)
def test_metadata_is_unavailable(here: Runner, cloud: Ec2, fault: Fault) -> None:
    here.empty_cache("n1")
    here.empty_cache("n2")
    check_unknown(here, cloud, fault)


@pytest.mark.parametrize("kind", ["refuse", "hang", "drop", "e503", "e403", "norole"])
def test_warm_caches_need_no_metadata(here: Runner, machines: Lab, kind: str) -> None:
    machines.fault("imds", kind)
    seen = here.monitor("n1", timeout_ms=SHORT_MS)
    assert (seen.code, seen.reasons, seen.calls("imds")) == (OK, [], [])


# --- faults without an effect --------------------------------------------------------------


def test_expiring_credentials_are_renewed_first(vip: Runner, machines: Lab) -> None:
    machines.control.rotate("n1", lifetime_s=120)
    assert vip.start("n1").code == OK
    vip.learn_secrets("n1")
    machines.control.rotate("n1")
    renewed = vip.monitor("n1")
    assert (renewed.code, renewed.calls()) == (OK, FIRST_MONITOR)
    assert any("security-credentials" in call for call in renewed.calls("imds"))


def test_expired_credentials_move_a_service_while_metadata_is_silent(
    vip: Runner, machines: Lab
) -> None:
    """AWS still accepts the expired keys of an instance that cannot get new ones."""
    keys = machines.control.rotate("n2", lifetime_s=5, grace_s=3600)
    assert vip.start("n2").code == OK
    assert vip.start("n1").code == OK
    assert vip.stop("n2").code == OK
    machines.fault("imds", "refuse")
    expires_s = datetime.fromisoformat(keys["Expiration"]).timestamp()
    until(lambda: time.time() > expires_s, END_TIMEOUT_S, "the keys to expire")
    assert vip.start("n2").code == OK
    assert vip.monitor("n2").code == OK


@pytest.mark.parametrize("off_s", [-86400, 3600])
def test_wrong_clock_costs_the_node_one_refused_request(
    here: Runner, machines: Lab, off_s: int
) -> None:
    machines.fault("ec2", "skew", param=off_s)
    for refused in (1, 0, 0):
        seen = here.monitor("n1")
        assert (seen.code, seen.reasons) == (OK, [])
        assert len(seen.calls()) == 1 + refused
    machines.clear_faults()
    assert [len(here.monitor("n1").calls()) for _ in range(2)] == [2, 1]


def test_invalid_metadata_token_is_renewed(here: Runner, machines: Lab) -> None:
    """Row I4 with a cached token and no cached value, as for a monitor after hours."""
    directory = f"{RSCTMP}/ocf-aws"
    keep_token = f'cd {directory} && for f in *; do grep -q eni- "$f" && rm "$f"; done'
    machines.exec("n1", "sh", "-c", keep_token, check=False)
    machines.fault("imds", "e401", count=1)
    assert here.monitor("n1").code == OK


# --- faults of writes ----------------------------------------------------------------------


def test_one_table_of_ten_does_not_answer(vip: Runner, cloud: Ec2, ten_tables: list[str]) -> None:
    bad = ten_tables[4]
    cloud.lab.fault("ec2", "e500", action="ReplaceRoute", match={"RouteTableId": cloud.table(bad)})
    failed = vip.start("n2", timeout_ms=SHORT_MS)
    assert failed.code == FAILED
    assert cloud.table(bad) in failed.reason
    assert "check AWS Health" in failed.reason
    wanted = dict.fromkeys(ten_tables, cloud.eni("n2")) | {bad: cloud.eni("n1")}
    assert cloud.targets() == wanted


def test_denied_table_is_left_to_the_monitor(vip: Runner, cloud: Ec2) -> None:
    bad = cloud.table("private-c")
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", match={"RouteTableId": bad})
    for _ in ("failover", "restart"):
        assert vip.stop("n2").code == OK
        started = vip.start("n2")
        assert started.code == OK
        assert f"takeover not completed: IAM denies ec2:ReplaceRoute on {bad}" in started.stderr
        assert cloud.targets() == {"private-a": cloud.eni("n2"), "private-c": cloud.eni("n1")}
    seen = vip.monitor("n2")
    assert seen.code == DEGRADED
    assert seen.reason.startswith(f"some clients not served: IAM denies ec2:ReplaceRoute on {bad}")

    cloud.lab.clear_faults()
    assert vip.monitor("n2", on_drift="report").code == OK
    assert cloud.owners() == {"n2"}
    cloud.set_route("private-c", cloud.eni("n1"))
    assert cloud.writes(vip.monitor("n2", on_drift="report")) == []


def test_denied_table_that_somebody_has_changed_is_drift(vip: Runner, cloud: Ec2) -> None:
    named = " ".join(map(cloud.table, TABLES))
    bad = cloud.table("private-c")
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", match={"RouteTableId": bad})
    assert vip.start("n2", route_tables=named).code == OK
    cloud.lab.clear_faults()
    cloud.set_route("private-c", cloud.eni("client"))
    seen = vip.monitor("n2", route_tables=named)
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])


def test_start_that_may_change_nothing_fails_despite_a_right_route(vip: Runner, cloud: Ec2) -> None:
    cloud.set_route("private-c", cloud.eni("n2"))
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute")
    assert vip.start("n2").code == DENIED


def test_writes_denied_names_the_action(vip: Runner, cloud: Ec2) -> None:
    cloud.lab.control.set_policy(ROLE, [allow("ec2:DescribeRouteTables")])
    failed = vip.start("n2")
    assert failed.code == DENIED
    assert "ec2:ReplaceRoute" in failed.reason
    assert cloud.owners() == {"n1"}


def test_deleted_interface_is_reported(here: Runner, cloud: Ec2) -> None:
    """Row R3: the routes lead to a deleted ENI, while the address is on this node."""
    eni = _create_unattached_eni(cloud)
    for table in TABLES:
        cloud.set_route(table, eni)
    cloud.call("DeleteNetworkInterface", NetworkInterfaceId=eni)
    seen = here.monitor("n1")
    assert seen.code == NOT_RUNNING
    assert "blackhole" in seen.reason
    assert here.start("n1").code == OK
    assert cloud.owners() == {"n1"}


# --- the cache -----------------------------------------------------------------------------


def test_unusable_state_directory(here: Runner) -> None:
    seen = here.monitor("n1", environment={"HA_RSCTMP": "/proc/nowhere"})
    assert (seen.code, seen.reasons) == (OK, [])
    assert "DescribeRouteTables" in seen.calls()
    assert seen.calls("imds")


@pytest.mark.parametrize(
    "damage", ["echo rubbish >{}", ": >{}", "chmod 644 {}", "ln -sf /dev/zero {}"]
)
def test_damaged_cache_is_not_used(here: Runner, machines: Lab, damage: str) -> None:
    here.learn_secrets("n1")
    each = damage.format('"$f"')
    machines.exec("n1", "sh", "-c", f"cd {RSCTMP}/ocf-aws && for f in *; do {each}; done")
    seen = here.monitor("n1")
    assert (seen.code, seen.reasons) == (OK, [])
    assert seen.calls("imds")
    assert here.monitor("n1").calls("imds") == []


def test_few_descriptors_are_enough(here: Runner, ten_tables: list[str], cloud: Ec2) -> None:
    assert here.start("n2", wrapper=["prlimit", "--nofile=16"]).code == OK
    assert cloud.targets() == dict.fromkeys(ten_tables, cloud.eni("n2"))


# --- how often AWS is asked ----------------------------------------------------------------


def test_warm_monitor_is_one_call(here: Runner) -> None:
    warm = here.monitor("n1")
    assert (warm.code, warm.calls(), warm.calls("imds")) == (OK, ["DescribeRouteTables"], [])


def test_warm_monitor_of_ten_tables_is_one_call(vip: Runner, ten_tables: list[str]) -> None:
    assert vip.start("n1").code == OK
    assert vip.monitor("n1").calls() == FIRST_MONITOR
    warm = vip.monitor("n1")
    assert (warm.code, warm.calls(), warm.calls("imds")) == (OK, ["DescribeRouteTables"], [])


def test_start_of_ten_tables_is_three_round_trips(
    vip: Runner, cloud: Ec2, ten_tables: list[str]
) -> None:
    cloud.lab.control.settings(latency_ms=SLOW_MS)
    started = vip.start("n2")
    assert started.code == OK
    reads = ["DescribeRouteTables"] * 2
    assert sorted(started.calls()) == reads + ["ReplaceRoute"] * len(ten_tables)
    assert started.rounds() <= 3
    assert cloud.targets() == dict.fromkeys(ten_tables, cloud.eni("n2"))


# --- invalid parameters --------------------------------------------------------------------


INVALID_VALUES = [
    InvalidValue({"ip": ""}, WRONG, ("ip is not set, but required",)),
    InvalidValue({"ip": "10.1.0"}, WRONG, ('ip="10.1.0"', "IPv4 or IPv6")),
    InvalidValue({"ip": "10.1.0.10/24"}, WRONG, ('ip="10.1.0.10/24"', "without a prefix")),
    InvalidValue({"ip": f"{VIP} {VIP}"}, WRONG, (f'ip="{VIP} {VIP}"', "once")),
    InvalidValue({"route_tables": "rtb-xyz"}, WRONG, ('route_tables="rtb-xyz"', "rtb-0123")),
    InvalidValue({"interface": "nope"}, WRONG_HERE, ('interface="nope"', "eth0")),
    InvalidValue({"create_routes": "maybe"}, WRONG, ('create_routes="maybe"', "true or false")),
    InvalidValue({"create_routes": "true"}, WRONG, ('create_routes="true"', "route_tables")),
    InvalidValue(
        {"cidr_routes": "192.168.1.1/24"}, WRONG, ('cidr_routes="192.168.1.1/24"', "host bits")
    ),
    InvalidValue({"endpoint_url": "ftp://x"}, WRONG, ('endpoint_url="ftp://x"', "https://")),
    InvalidValue({"label": "a-label-too-long"}, WRONG, ('label="a-label-too-long"', "characters")),
]


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
@pytest.mark.parametrize("action", ["validate-all", "start"])
def test_invalid_value_is_refused(vip: Runner, cloud: Ec2, action: str, bad: InvalidValue) -> None:
    bad.check(vip("n2", action, **bad.parameters))
    assert (cloud.owners(), cloud.has("n2")) == ({"n1"}, False)


def test_missing_required_parameter(vip: Runner) -> None:
    refused = vip("n2", "validate-all", ip=None)
    assert refused.code == WRONG
    assert "ip is not set, but required" in refused.reason


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
def test_stop_with_an_invalid_value_succeeds(vip: Runner, cloud: Ec2, bad: InvalidValue) -> None:
    before = cloud.addresses("n2")
    stopped = vip.stop("n2", **bad.parameters)
    assert (stopped.code, stopped.requests) == (OK, [])
    assert cloud.addresses("n2") == before
    assert cloud.owners() == {"n1"}


@pytest.mark.parametrize("bad", [{"api_timeout": "-1"}, {"assign_address": "maybe"}])
def test_stop_with_an_invalid_value_releases_the_address(
    here: Runner, cloud: Ec2, bad: dict[str, str]
) -> None:
    assert here.stop("n1", **bad).code == OK
    assert not cloud.has("n1")


def test_unknown_parameter_is_warned_about(vip: Runner) -> None:
    warned = vip("n2", "validate-all", route_table="rtb-0123456789abcdef0")
    assert warned.code == OK
    (line,) = warned.stderr.splitlines()
    for word in ('route_table="rtb-0123456789abcdef0"', "no such parameter", "route_tables?"):
        assert word in line


def test_named_table_that_does_not_exist(vip: Runner, cloud: Ec2) -> None:
    unknown = {"route_tables": "rtb-0123456789abcdef0"}
    for action, depth in (("start", None), ("validate-all", 10)):
        refused = vip("n2", action, depth=depth, **unknown)
        assert refused.code == WRONG
        assert "route_tables: " in refused.reason
        assert "rtb-0123456789abcdef0" in refused.stderr
        assert set(refused.calls()) == {"DescribeRouteTables"}
    assert cloud.owners() == {"n1"}


def test_route_created_just_before_the_start_is_found(vip: Runner, cloud: Ec2) -> None:
    """A script creates the route, then the resource; EC2 does not show the route yet."""
    _all_deleted(cloud)
    cloud.lab.control.settings(read_delay_s=3)
    cloud.change_route("Create", "private-a", ROUTE, cloud.eni("n2"))
    started = vip.start("n1")
    assert (started.code, started.reasons) == (OK, [])
    assert cloud.owners() == {"n1"}


def test_reload_with_a_table_that_does_not_exist_ends(here: Runner, cloud: Ec2) -> None:
    named = f"{cloud.table('private-a')} rtb-0123456789abcdef0"
    reloaded = here("n1", "reload-agent", timeout_ms=60000, route_tables=named)
    assert reloaded.code == OK
    assert "unknown if clients served, not reloaded: route_tables: " in reloaded.reason
    assert len(reloaded.calls()) <= 5
    assert cloud.writes(reloaded) == []
    seen = here.monitor("n1", route_tables=named, on_drift="repair")
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])


def test_propagated_route_beside_the_static_one_changes_nothing(here: Runner, cloud: Ec2) -> None:
    """AWS uses the static route, but lists the propagated one first."""
    gateway = cloud.call("CreateVpnGateway", Type="ipsec.1")["VpnGateway"]["VpnGatewayId"]
    cloud.call("AttachVpnGateway", VpnGatewayId=gateway, VpcId=cloud.vpc())
    customer = cloud.call(
        "CreateCustomerGateway", Type="ipsec.1", BgpAsn=65000, IpAddress="192.0.2.1"
    )
    connection = cloud.call(
        "CreateVpnConnection",
        Type="ipsec.1",
        CustomerGatewayId=customer["CustomerGateway"]["CustomerGatewayId"],
        VpnGatewayId=gateway,
    )["VpnConnection"]["VpnConnectionId"]
    cloud.call("CreateVpnConnectionRoute", DestinationCidrBlock=ROUTE, VpnConnectionId=connection)
    tables = [cloud.table(name) for name in TABLES]
    try:
        for table in tables:
            cloud.call("EnableVgwRoutePropagation", GatewayId=gateway, RouteTableId=table)
        assert here.monitor("n1").code == OK
        assert here.start("n2").code == OK
        assert cloud.owners() == {"n2"}
    finally:
        for table in tables:
            cloud.call("DisableVgwRoutePropagation", GatewayId=gateway, RouteTableId=table)


def test_deleted_route_table_stops_no_resource(here: Runner, cloud: Ec2) -> None:
    lost = f"{cloud.table('private-a')} rtb-0123456789abcdef0"
    seen = here.monitor("n1", route_tables=lost)
    assert seen.code == DEGRADED
    assert "rtb-0123456789abcdef0" in seen.reason


# --- preflight -----------------------------------------------------------------------------


def test_preflight_of_a_good_configuration(vip: Runner, cloud: Ec2) -> None:
    checked = vip("n2", "validate-all", depth=10)
    assert checked.code == OK
    assert checked.reasons == []
    lines = checked.stderr.splitlines()
    assert all(line.startswith("ok: ") for line in lines)
    for word in (VIP, "DescribeRouteTables", cloud.eni("n2")):
        assert word in checked.stderr
    assert (cloud.owners(), cloud.has("n2")) == ({"n1"}, False)


@pytest.mark.parametrize("where", ["n1", "n2"])
def test_preflight_tests_each_route_on_active_and_standby_nodes(
    here: Runner, cloud: Ec2, where: str
) -> None:
    allowed = here(where, "validate-all", depth=10)
    assert allowed.calls().count("ReplaceRoute") == len(TABLES)
    assert allowed.stderr.count("ReplaceRoute") == 1, "equal results share a line"
    cloud.lab.fault(
        "ec2", "denied", action="ReplaceRoute", match={"RouteTableId": cloud.table("private-c")}
    )
    denied = here(where, "validate-all", depth=10)
    assert denied.code == DENIED
    assert cloud.table("private-c") in denied.reason
    assert "IAM denies ec2:ReplaceRoute" in denied.reason
    assert cloud.owners() == {"n1"}


def test_preflight_lists_every_finding(vip: Runner, cloud: Ec2) -> None:
    inside = "10.0.0.5"
    cloud.lab.control.set_policy(
        ROLE, [allow("ec2:DescribeRouteTables", "ec2:DescribeNetworkInterfaces")]
    )
    checked = vip("n2", "validate-all", depth=10, ip=f"{VIP} {inside}", interface="eth1")
    assert checked.code == WRONG
    errors = [line for line in checked.stderr.splitlines() if line.startswith("ERROR: ")]
    wanted = {
        f'ip="{inside}" lies inside 10.0.0.0/16': "outside",
        f"create-route --route-table-id RTB --destination-cidr-block {inside}/32": "",
        "ReplaceRoute of": "and 1 more: IAM denies ec2:ReplaceRoute",
        f"source/dest check of {cloud.eni('n2', 1)} is on": "--no-source-dest-check",
    }
    for what, how_to_mend in wanted.items():
        assert any(what in line and how_to_mend in line for line in errors), (what, errors)
    assert len(errors) == len(wanted)
    assert len(checked.reasons) == 1


def test_preflight_checks_the_interfaces_of_this_node(vip: Runner) -> None:
    checked = vip("n2", "validate-all", depth=10, interface="nope")
    assert checked.code == WRONG_HERE
    assert 'interface="nope"' in checked.reason


def test_preflight_refuses_an_address_of_the_vpc(vip: Runner) -> None:
    checked = vip("n2", "validate-all", depth=10, ip="10.0.0.5")
    assert checked.code == WRONG
    assert 'ip="10.0.0.5"' in checked.reason
    assert "outside" in checked.reason


def test_preflight_without_permission_to_read(vip: Runner, cloud: Ec2) -> None:
    cloud.lab.control.set_policy(ROLE, [])
    checked = vip("n2", "validate-all", depth=10)
    assert checked.code == DENIED
    assert "ec2:DescribeRouteTables" in checked.stderr


# --- secrets -------------------------------------------------------------------------------


def test_search_for_secrets_covers_their_places(here: Runner, machines: Lab) -> None:
    """Checks that the search for secrets works: with full verbosity the log has the texts around
    them.
    """
    machines.fault("ec2", "badsig", count=1)
    here.monitor("n1")
    credentials = machines.exec(
        "n1",
        "sh",
        "-c",
        "T=$(curl -s -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 60' "
        "http://169.254.169.254/latest/api/token); "
        'curl -s -H "X-aws-ec2-metadata-token: $T" '
        f"http://169.254.169.254/latest/meta-data/iam/security-credentials/{ROLE}",
    ).stdout
    known = json.loads(credentials)
    assert {known["SecretAccessKey"], known["Token"]} <= here.learn_secrets("n1")
    assert len(here.secrets) >= 3, "secret key, session token, token of the metadata service"
    assert "debug" in here.log("n1")
