# SPDX-License-Identifier: GPL-2.0-or-later
"""elastic-ip, run directly on the nodes of a lab: results, changes, requests and messages."""

import json
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from harness.agent_runner import RSCTMP, Runner
from harness.clusters import logged_lab
from harness.ec2 import ROLE, Ec2, actions_of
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
    errors,
)
from lab.handle import Lab
from lab.state import REPOSITORY

AGENT = "elastic-ip"
LAB_NAME = lab_name("eip")
# The text of the first is the beginning of the second.
WEB, OTHER = "52.9.0.12", "52.9.0.123"
NOBODYS = "52.9.0.99"
ALL = "0.0.0.0/0"
PRIMARY = {"n1": "10.0.2.10", "n2": "10.0.4.10"}
# A second private address of eth0, and the address of eth1.
SECOND = {"n1": "10.0.2.60", "n2": "10.0.4.60"}
PRIMARY1 = {"n1": "10.0.2.50", "n2": "10.0.4.50"}
READ = "DescribeAddresses"
STANDBY = {"CRM_meta_role": "Stopped"}
POLICY = json.loads((REPOSITORY / "xml" / "iam" / f"{AGENT}.json").read_text())


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """Two nodes with two interfaces each, an internet gateway, and two Elastic IPs."""
    options = {"scenario": "two-interfaces", "with_cluster": False, "agents": agents}
    with logged_lab(LAB_NAME, **options) as lab:
        cloud = Ec2(lab)
        gateway = cloud.call("CreateInternetGateway")["InternetGateway"]["InternetGatewayId"]
        cloud.call("AttachInternetGateway", InternetGatewayId=gateway, VpcId=cloud.vpc())
        for table in map(cloud.table, ("private-a", "private-c")):
            cloud.call(
                "CreateRoute", RouteTableId=table, DestinationCidrBlock=ALL, GatewayId=gateway
            )
        for public_ip in (WEB, OTHER):
            cloud.allocate(public_ip)
        for where, address in SECOND.items():
            cloud.assign(cloud.eni(where), address)
        yield lab


@pytest.fixture
def cloud(machines: Lab) -> Ec2:
    """AWS without faults, and with no Elastic IP associated."""
    cloud = Ec2(machines)
    cloud.remove_faults()
    for public_ip in (WEB, OTHER):
        cloud.disassociate(public_ip)
    return cloud


@pytest.fixture
def eip(machines: Lab, cloud: Ec2) -> Iterator[Runner]:
    """The agent with only the address as parameter. After the test no output may contain a
    secret.
    """
    runner = Runner(machines, AGENT, public_ip=WEB)
    runner.clean()
    yield runner
    runner.check_secrets()


@pytest.fixture
def here(eip: Runner) -> Runner:
    """The resource is active on n1, whose caches are warm."""
    assert eip.start("n1").code == OK
    return eip


def at(cloud: Ec2, where: str) -> tuple[str, str]:
    """Return the target of the Elastic IP when a node has it."""
    return cloud.eni(where), PRIMARY[where]


# --- start, monitor and stop ---------------------------------------------------------------


@pytest.mark.parametrize("by", ["public_ip", "allocation_id"])
@pytest.mark.basic
def test_life_cycle_moves_between_nodes(eip: Runner, cloud: Ec2, by: str) -> None:
    named = {"public_ip": WEB}
    if by == "allocation_id":
        named = {"public_ip": None, by: cloud.elastic_ip(WEB)["AllocationId"]}
    for active, other in (("n2", "n1"), ("n1", "n2")):
        assert eip.probe(active, **named).code == NOT_RUNNING
        assert eip.start(active, **named).code == OK
        assert cloud.elastic_ip_target(WEB) == at(cloud, active)
        assert eip.probe(active, **named).code == OK
        warm = eip.monitor(active, **named)
        assert (warm.code, warm.calls(), len(warm.calls("imds"))) == (OK, [], 1)
        assert eip.probe(other, **named).code == NOT_RUNNING
        assert eip.monitor(other, **named).code == NOT_RUNNING
        assert eip.stop(active, **named).code == OK
        assert cloud.elastic_ip_target(WEB) is None
        assert eip.probe(active, **named).code == NOT_RUNNING


def test_start_takes_it_from_the_other_node(here: Runner, cloud: Ec2) -> None:
    assert here.start("n2").code == OK
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n2")
    stopped = here.stop("n1")
    assert (stopped.code, stopped.stderr, cloud.writes(stopped)) == (OK, "", [])
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n2")
    assert here.monitor("n2").code == OK


def test_manually_associated_address_is_taken_over(eip: Runner, cloud: Ec2) -> None:
    cloud.associate(WEB, cloud.eni("n1"))
    assert eip.probe("n1").code == NOT_RUNNING, "nobody started it"
    started = eip.start("n1")
    assert (started.code, cloud.writes(started)) == (OK, ["AssociateAddress"])
    assert eip.monitor("n1").code == OK
    assert eip.stop("n1").code == OK
    assert cloud.elastic_ip_target(WEB) is None


# --- several addresses and interfaces ------------------------------------------------------


def test_several_resources_of_a_node(eip: Runner, cloud: Ec2) -> None:
    of_other = {"instance": "other", "public_ip": OTHER, "private_ip": SECOND["n1"]}
    for action in ("start", "monitor", "start"):
        both = [eip.begin("n1", action), eip.begin("n1", action, **of_other)]
        assert [eip.end(one).code for one in both] == [OK, OK]
        assert cloud.elastic_ip_target(WEB) == at(cloud, "n1")
        assert cloud.elastic_ip_target(OTHER) == (cloud.eni("n1"), SECOND["n1"])
    assert eip.stop("n1", **of_other).code == OK
    assert cloud.elastic_ip_target(OTHER) is None
    assert eip.monitor("n1").code == OK


@pytest.mark.parametrize(("mine", "others"), [(WEB, OTHER), (OTHER, WEB)])
def test_address_is_not_confused_with_a_longer_one(
    eip: Runner, cloud: Ec2, mine: str, others: str
) -> None:
    here = {"instance": others, "public_ip": others, "private_ip": SECOND["n1"]}
    lost = {"instance": mine, "public_ip": mine}
    assert eip.start("n1", **here).code == OK
    assert eip.probe("n1", **lost).code == NOT_RUNNING
    assert eip.start("n1", **lost).code == OK
    assert cloud.elastic_ip_target(mine) == at(cloud, "n1")
    cloud.associate(mine, cloud.eni("n2"))
    for depth in (0, 10):
        assert eip.monitor("n1", depth=depth, **here).code == OK
        assert eip.monitor("n1", depth=depth, **lost).code == NOT_RUNNING
    stopped = eip.stop("n1", **lost)
    assert (stopped.code, cloud.writes(stopped)) == (OK, [])
    assert cloud.elastic_ip_target(others) == (cloud.eni("n1"), SECOND["n1"])


def test_second_interface(eip: Runner, cloud: Ec2) -> None:
    own = {"interface": "eth1"}
    assert eip.start("n1", **own).code == OK
    assert cloud.elastic_ip_target(WEB) == (cloud.eni("n1", 1), PRIMARY1["n1"])
    warm = eip.monitor("n1", **own)
    assert (warm.code, warm.calls()) == (OK, [])
    cloud.associate(WEB, cloud.eni("n1"))
    seen = eip.monitor("n1", **own)
    assert seen.code == NOT_RUNNING, "another interface of the same node"
    assert cloud.eni("n1") in seen.reason
    assert eip.start("n1", **own).code == OK
    assert cloud.elastic_ip_target(WEB) == (cloud.eni("n1", 1), PRIMARY1["n1"])
    assert eip.stop("n1", **own).code == OK
    assert cloud.elastic_ip_target(WEB) is None


def test_private_ip_is_the_associated_address(eip: Runner, cloud: Ec2) -> None:
    own = {"private_ip": SECOND["n1"]}
    assert eip.start("n1", **own).code == OK
    assert cloud.elastic_ip_target(WEB) == (cloud.eni("n1"), SECOND["n1"])
    warm = eip.monitor("n1", **own)
    assert (warm.code, warm.calls()) == (OK, [])
    assert eip.stop("n1", **own).code == OK
    assert cloud.elastic_ip_target(WEB) is None


def test_private_ip_missing_on_the_interface(eip: Runner, cloud: Ec2) -> None:
    refused = eip.start("n1", private_ip="10.0.2.99")
    assert refused.code == FAILED
    for word in ("10.0.2.99", cloud.eni("n1"), "private_ip"):
        assert word in refused.reason
    assert cloud.elastic_ip_target(WEB) is None


def test_default_is_the_primary_address(eip: Runner, cloud: Ec2) -> None:
    cloud.associate(WEB, cloud.eni("n1"), SECOND["n1"])
    assert eip.start("n1").code == OK
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n1")
    assert eip.monitor("n1").code == OK


# --- drift ---------------------------------------------------------------------------------


@pytest.mark.parametrize("private_ip", [None, PRIMARY["n1"]])
def test_another_private_address_is_drift(here: Runner, cloud: Ec2, private_ip: str | None) -> None:
    own = {"private_ip": private_ip}
    cloud.associate(WEB, cloud.eni("n1"), SECOND["n1"])
    for depth in (0, 10):
        seen = here.monitor("n1", depth=depth, **own)
        assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
        assert f"{WEB} is associated with {SECOND['n1']}" in seen.reason
    probed = here.probe("n1", on_drift="repair", **own)
    assert (probed.code, cloud.writes(probed)) == (OK, [])
    repaired = here.monitor("n1", on_drift="repair", **own)
    assert (repaired.code, cloud.writes(repaired)) == (OK, ["AssociateAddress"])
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n1")


def test_stop_releases_the_address_despite_drift(here: Runner, cloud: Ec2) -> None:
    cloud.associate(WEB, cloud.eni("n1"), SECOND["n1"])
    assert here.stop("n1").code == OK
    assert cloud.elastic_ip_target(WEB) is None


def test_reload_leads_to_the_new_private_address(here: Runner, cloud: Ec2) -> None:
    own = {"private_ip": SECOND["n1"]}
    assert here("n1", "reload-agent", **own).code == OK
    assert cloud.elastic_ip_target(WEB) == (cloud.eni("n1"), SECOND["n1"])
    assert here.monitor("n1", **own).code == OK
    assert here("n1", "reload-agent").code == OK
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n1")


def test_reload_of_a_stopped_resource(eip: Runner, cloud: Ec2) -> None:
    assert eip("n1", "reload-agent", private_ip=SECOND["n1"]).code == NOT_RUNNING
    assert cloud.elastic_ip_target(WEB) is None


# --- losses --------------------------------------------------------------------------------


@pytest.mark.parametrize("by", ["public_ip", "allocation_id"])
def test_address_that_was_released(eip: Runner, cloud: Ec2, by: str) -> None:
    allocation = cloud.allocate("52.9.0.200")
    named = {"public_ip": None, by: "52.9.0.200" if by == "public_ip" else allocation}
    assert eip.start("n1", **named).code == OK
    cloud.disassociate("52.9.0.200")
    cloud.call("ReleaseAddress", AllocationId=allocation)
    for look in (eip.monitor, eip.probe):
        seen = look("n1", **named)
        assert seen.code == NOT_RUNNING
        assert named[by] in seen.reason
    refused = eip.start("n1", **named)
    assert refused.code == WRONG_HERE, "another node may be in its account"
    for word in (by, named[by]):
        assert word in refused.reason
    assert eip.stop("n1", **named).code == OK


# --- writes --------------------------------------------------------------------------------


def test_round_trips_of_start_and_stop(eip: Runner) -> None:
    started = eip.start("n1")
    assert started.calls() == [READ, "AssociateAddress", READ]
    eip.stop("n1")
    warm = eip.start("n1")
    assert (warm.calls(), warm.calls("imds")) == ([READ, "AssociateAddress", READ], [])
    stopped = eip.stop("n1")
    assert (stopped.calls(), stopped.calls("imds")) == ([READ, "DisassociateAddress"], [])


def test_address_allocated_just_before_the_start_is_found(eip: Runner, cloud: Ec2) -> None:
    """A script allocates the address, then creates the resource; EC2 does not show it yet."""
    new = "52.9.0.201"
    cloud.lab.control.settings(read_delay_s=3)
    allocation = cloud.allocate(new)
    started = eip.start("n1", public_ip=new)
    assert (started.code, started.reasons) == (OK, [])
    cloud.lab.control.settings(read_delay_s=0)
    assert eip.stop("n1", public_ip=new).code == OK
    cloud.call("ReleaseAddress", AllocationId=allocation)


# --- the state directory --------------------------------------------------------------------


@pytest.mark.parametrize("options", ["ro", "nr_inodes=1"])
def test_start_without_a_marker_changes_nothing(here: Runner, cloud: Ec2, options: str) -> None:
    """Without a marker the agent could not tell a stopped node from a started one."""
    with here.state_mounted("n2", options):
        failed = here.start("n2")
        assert (failed.code, cloud.writes(failed)) == (FAILED, [])
        assert RSCTMP in failed.reason
        assert here.stop("n2").code == OK
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n1")
    assert here.monitor("n1").code == OK


def test_full_state_directory_allows_monitor_and_stop(
    eip: Runner, cloud: Ec2, machines: Lab
) -> None:
    with eip.state_mounted("n1", "size=64k"):
        assert eip.start("n1").code == OK
        machines.exec("n1", "sh", "-c", f"cat /dev/zero >{RSCTMP}/rest", check=False)
        seen = eip.monitor("n1")
        assert (seen.code, seen.reasons) == (OK, [])
        assert eip.stop("n1").code == OK
        assert eip.probe("n1").code == NOT_RUNNING
    assert cloud.elastic_ip_target(WEB) is None


def test_stop_succeeds_if_its_marker_cannot_be_removed(here: Runner, cloud: Ec2) -> None:
    """A failed stop would cause fencing. Afterwards no action reports the resource as running."""
    with here.state_read_only("n1"):
        assert (here.monitor("n1").code, here.probe("n1").code) == (OK, OK)
        stopped = here.stop("n1")
        assert stopped.code == OK
        assert "state file remains" in stopped.stderr
        assert RSCTMP in stopped.stderr
        assert cloud.elastic_ip_target(WEB) is None
        assert here.probe("n1").code == NOT_RUNNING
        assert here.monitor("n1", **STANDBY).code == NOT_RUNNING
        assert here.start("n2").code == OK
        assert here.probe("n1").code == NOT_RUNNING
        cloud.lab.fault("ec2", "refuse")
        asleep = here.probe("n1", timeout_ms=SHORT_MS)
        assert asleep.code == FAILED
        assert here.monitor("n1", timeout_ms=SHORT_MS, **STANDBY).code == NOT_RUNNING
        assert here.stop("n1").code == OK
    assert cloud.elastic_ip_target(WEB) == at(cloud, "n2")


def test_unreadable_state_directory_of_a_standby_node(here: Runner, machines: Lab) -> None:
    """Without a marker it is not running there; on the active node it is still running."""
    for where in ("n1", "n2"):
        machines.exec(where, "mkdir", "-p", RSCTMP)
        machines.exec(where, "install", "-d", f"{RSCTMP}/ocf-aws")
        machines.exec(where, "chmod", "777", f"{RSCTMP}/ocf-aws")
    assert here.monitor("n2", **STANDBY).code == NOT_RUNNING
    assert here.probe("n2").code == NOT_RUNNING
    assert here.monitor("n1").code == OK
    assert here.stop("n1").code == OK


# --- invalid parameters --------------------------------------------------------------------


INVALID_VALUES = [
    InvalidValue({"public_ip": "52.9.0"}, WRONG, ('public_ip="52.9.0"', "IPv4")),
    InvalidValue({"public_ip": "2001:db8::1"}, WRONG, ('public_ip="2001:db8::1"', "IPv4")),
    InvalidValue({"public_ip": f"{WEB} {OTHER}"}, WRONG, (f'public_ip="{WEB} {OTHER}"', "IPv4")),
    InvalidValue({"public_ip": f"{WEB}/24"}, WRONG, (f'public_ip="{WEB}/24"', "without a prefix")),
    InvalidValue({"public_ip": ""}, WRONG, ("public_ip",)),
    InvalidValue({"public_ip": None}, WRONG, ("allocation_id", "public_ip", "none is set")),
    InvalidValue(
        {"public_ip": None, "allocation_id": "eipalloc-xyz"},
        WRONG,
        ('allocation_id="eipalloc-xyz"', "eipalloc-0123"),
    ),
    InvalidValue(
        {"public_ip": None, "allocation_id": "eipassoc-0123456789abcdef0"},
        WRONG,
        ('allocation_id="eipassoc-0123456789abcdef0"', "eipalloc-0123"),
    ),
    InvalidValue({"private_ip": "10.0.2"}, WRONG, ('private_ip="10.0.2"', "IPv4")),
    InvalidValue({"private_ip": "::1"}, WRONG, ('private_ip="::1"', "IPv4")),
    InvalidValue({"interface": "nope"}, WRONG_HERE, ('interface="nope"', "eth0")),
]


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
@pytest.mark.parametrize("action", ["validate-all", "start"])
def test_invalid_value_is_refused(eip: Runner, cloud: Ec2, action: str, bad: InvalidValue) -> None:
    bad.check(eip("n1", action, **bad.parameters))
    assert cloud.elastic_ip_target(WEB) is None


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
def test_stop_with_an_invalid_value_succeeds_and_keeps_other_owners(
    eip: Runner, cloud: Ec2, bad: InvalidValue
) -> None:
    for public_ip, where in ((WEB, "n2"), (OTHER, "n1")):
        cloud.associate(public_ip, cloud.eni(where))
    stopped = eip.stop("n1", **bad.parameters)
    assert (stopped.code, stopped.reasons, cloud.writes(stopped)) == (OK, [], [])


def test_id_and_address_together(eip: Runner, cloud: Ec2) -> None:
    """The agent awseip requires both parameters."""
    ids = {public_ip: cloud.elastic_ip(public_ip)["AllocationId"] for public_ip in (WEB, OTHER)}
    assert eip.start("n1", allocation_id=ids[WEB]).code == OK
    assert eip.monitor("n1", allocation_id=ids[WEB]).code == OK
    refused = eip.start("n2", allocation_id=ids[OTHER])
    assert (refused.code, cloud.writes(refused)) == (WRONG, [])
    for word in (f'public_ip="{WEB}"', ids[OTHER], OTHER):
        assert word in refused.reason


def test_node_without_a_way_to_the_api_is_told_of_the_endpoint(eip: Runner, cloud: Ec2) -> None:
    cloud.lab.fault("ec2", "drop", node="n2")
    checked = eip("n2", "validate-all", depth=10, timeout_s=10)
    assert checked.code != OK
    assert "without the Elastic IP" in checked.stderr


def test_displaced_public_address_is_named(eip: Runner, cloud: Ec2) -> None:
    """AWS replaces the node's own Elastic IP without an error."""
    cloud.associate(OTHER, cloud.eni("n1"))
    checked = eip("n1", "validate-all", depth=10)
    assert checked.code == OK
    (line,) = [line for line in checked.stderr.splitlines() if "replaces" in line]
    for word in (OTHER, PRIMARY["n1"], WEB, "private_ip"):
        assert word in line
    kept = eip("n1", "validate-all", depth=10, private_ip=SECOND["n1"])
    assert "replaces" not in kept.stderr


@pytest.mark.parametrize(
    "named",
    [
        {"public_ip": NOBODYS},
        {"public_ip": None, "allocation_id": "eipalloc-0123456789abcdef0"},
    ],
    ids=str,
)
def test_address_of_another_account(eip: Runner, named: dict[str, str]) -> None:
    name, value = list(named.items())[-1]
    # A start reads again, because the address may have been allocated a moment ago.
    for action, depth, reads in (("start", None, 4), ("validate-all", 10, 1)):
        refused = eip("n1", action, depth=depth, **named)
        assert (refused.code, refused.calls()) == (WRONG_HERE, [READ] * reads)
        for word in (name, value):
            assert word in refused.reason
    assert eip.stop("n1", **named).code == OK


# --- preflight and permissions --------------------------------------------------------------


ACTIONS = actions_of(POLICY)


@pytest.mark.parametrize("addresses", ["all", "one"])
@pytest.mark.parametrize("active", [None, "n1", "n2"])
def test_policy_is_sufficient(eip: Runner, cloud: Ec2, active: str | None, addresses: str) -> None:
    """The policy of `ocf-aws setup` names one address."""
    allowed = "*" if addresses == "all" else cloud.elastic_ip(WEB)["AllocationId"]
    policy = json.dumps(POLICY).replace("elastic-ip/*", f"elastic-ip/{allowed}")
    cloud.lab.control.set_policy(ROLE, [json.loads(policy)])
    if active:
        assert eip.start(active).code == OK
    before = cloud.elastic_ip_target(WEB)
    checked = eip("n1", "validate-all", depth=10)
    assert (checked.code, checked.reasons) == (OK, [])
    assert all(line.startswith("ok: ") for line in checked.stderr.splitlines())
    # The source/destination check is only read if replies leave by another interface.
    tried = set(ACTIONS) - {"ec2:DescribeNetworkInterfaces"}
    for word in (*tried, cloud.elastic_ip(WEB)["AllocationId"]):
        assert word in checked.stderr
    assert cloud.elastic_ip_target(WEB) == before
    for action in ("start", "monitor", "reload-agent", "stop"):
        done = eip("n1", action, private_ip=SECOND["n1"], depth=10)
        assert (done.code, done.stderr) == (OK, ""), action
    assert cloud.elastic_ip_target(WEB) is None


@pytest.mark.parametrize("where", ["n1", "n2"])
@pytest.mark.parametrize("denied", ["AssociateAddress", "DisassociateAddress"])
def test_preflight_finds_a_denied_write_on_active_and_standby_nodes(
    eip: Runner, cloud: Ec2, where: str, denied: str
) -> None:
    assert eip.start("n1").code == OK
    before = cloud.elastic_ip_target(WEB)
    cloud.lab.fault("ec2", "denied", action=denied)
    checked = eip(where, "validate-all", depth=10)
    assert checked.code == DENIED
    (line,) = errors(checked)
    assert f"IAM denies ec2:{denied}" in line
    assert cloud.elastic_ip_target(WEB) == before


def test_preflight_tells_a_nat_instance_from_a_firewall(eip: Runner, cloud: Ec2) -> None:
    route = {"RouteTableId": cloud.table("private-c"), "DestinationCidrBlock": ALL}
    gateway, appliance = cloud.targets(ALL)["private-c"], cloud.eni("client")
    subnet = "10.0.4.0/24"
    with ExitStack() as undo:
        cloud.set_route("private-c", appliance, ALL)
        undo.callback(cloud.call, "ReplaceRoute", **route, GatewayId=gateway)
        assert "serves nobody" in eip("n2", "validate-all", depth=10).stderr
        cloud.set_route("private-a", appliance, subnet)
        undo.callback(cloud.change_route, "Delete", "private-a", subnet)
        checked = eip("n2", "validate-all", depth=10)
        assert (checked.code, "serves nobody" in checked.stderr) == (OK, False)


def test_preflight_finds_a_private_subnet(eip: Runner, cloud: Ec2) -> None:
    route = {"RouteTableId": cloud.table("private-c"), "DestinationCidrBlock": ALL}
    gateway = cloud.targets(ALL)["private-c"]
    cloud.call("DeleteRoute", **route)
    try:
        assert "serves nobody" not in eip("n1", "validate-all", depth=10).stderr
        assert "serves nobody" in eip("n2", "validate-all", depth=10).stderr
        cloud.lab.fault("ec2", "denied", action="DescribeRouteTables")
        denied = eip("n2", "validate-all", depth=10)
        assert (denied.code, "allow ec2:DescribeRouteTables" in denied.stderr) == (OK, True)
    finally:
        cloud.call("CreateRoute", **route, GatewayId=gateway)
