# SPDX-License-Identifier: GPL-2.0-or-later
"""secondary-ip, run directly on the nodes of a lab: results, changes, requests and messages."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from harness.agent_runner import Runner
from harness.aws_daemon import allow
from harness.clusters import logged_lab
from harness.ec2 import END_TIMEOUT_S, ROLE, SLOW_MS, Ec2, actions_of
from harness.lab_names import lab_name
from harness.ocf import (
    DEGRADED,
    DENIED,
    FAILED,
    NOT_RUNNING,
    OK,
    WRONG,
    WRONG_HERE,
    InvalidValue,
    errors,
)
from lab.handle import Lab
from lab.state import REPOSITORY, until

AGENT = "secondary-ip"
LAB_NAME = lab_name("secondary")
# The text of the first is the beginning of the second.
IP, LONGER = "10.0.2.6", "10.0.2.60"
IP6, LONGER6 = "2001:db8:100:2::6", "2001:db8:100:2::60"
ALL = (IP, LONGER, IP6, LONGER6)
# n1 and n3 are in one subnet, n2 is in another.
OWN, OWN1, OTHERS = "10.0.2.10", "10.0.2.50", "10.0.2.11"
READ = "DescribeNetworkInterfaces"
ASSIGN, UNASSIGN = "AssignPrivateIpAddresses", "UnassignPrivateIpAddresses"
ASSIGN6, UNASSIGN6 = "AssignIpv6Addresses", "UnassignIpv6Addresses"
POLICY = json.loads((REPOSITORY / "xml" / "iam" / f"{AGENT}.json").read_text())


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """Three nodes with two interfaces each."""
    options = {"scenario": "two-interfaces", "nodes": 3, "with_cluster": False, "agents": agents}
    with logged_lab(LAB_NAME, **options) as lab:
        yield lab


@pytest.fixture
def cloud(machines: Lab) -> Ec2:
    """AWS without faults, and with none of the addresses assigned."""
    cloud = Ec2(machines)
    cloud.remove_faults()
    cloud.unassign(ALL)
    for where in machines.topology.nodes:
        cloud.remove(where, *ALL)
    return cloud


@pytest.fixture
def second(machines: Lab, cloud: Ec2) -> Iterator[Runner]:
    """The agent with only the address as parameter. After the test no output may contain a
    secret.
    """
    runner = Runner(machines, AGENT, ip=IP)
    runner.clean()
    yield runner
    runner.check_secrets()


@pytest.fixture
def here(second: Runner) -> Runner:
    """The resource is active on n1, whose caches are warm."""
    assert second.start("n1").code == OK
    return second


def family(ip: str) -> list[str]:
    """Return the addresses of a parameter."""
    return ip.replace(",", " ").split()


def holders(cloud: Ec2, ip: str = IP) -> set[str | None]:
    """Return the interfaces that have the addresses."""
    return {cloud.interface_of(address) for address in family(ip)}


def on(cloud: Ec2, where: str, ip: str = IP) -> list[int]:
    """Return the prefix lengths of the addresses that a node has."""
    present = cloud.addresses(where)
    return [present[item]["prefixlen"] for item in family(ip) if item in present]


# --- start, monitor and stop ---------------------------------------------------------------


@pytest.mark.parametrize(
    "ip", [IP, IP6, f"{IP} {LONGER}", f"{IP},{IP6}", f"{LONGER6} {LONGER} {IP} {IP6}"]
)
@pytest.mark.basic
def test_life_cycle_moves_between_nodes(second: Runner, cloud: Ec2, ip: str) -> None:
    prefixes = [128 if ":" in address else 32 for address in family(ip)]
    for active, other in (("n3", "n1"), ("n1", "n3")):
        assert second.probe(active, ip=ip).code == NOT_RUNNING
        assert second.start(active, ip=ip).code == OK
        assert holders(cloud, ip) == {cloud.eni(active)}
        assert on(cloud, active, ip) == prefixes
        assert second.probe(active, ip=ip).code == OK
        warm = second.monitor(active, ip=ip)
        assert (warm.code, warm.calls(), len(warm.calls("imds"))) == (OK, [], 2)
        for look in (second.probe, second.monitor):
            seen = look(other, ip=ip)
            assert (seen.code, seen.requests) == (NOT_RUNNING, [])
        assert second.stop(active, ip=ip).code == OK
        assert (holders(cloud, ip), on(cloud, active, ip)) == ({None}, [])
        assert second.probe(active, ip=ip).code == NOT_RUNNING


@pytest.mark.parametrize("ip", [IP, IP6, f"{IP} {IP6}"])
def test_start_takes_it_from_the_other_node(
    second: Runner, cloud: Ec2, machines: Lab, ip: str
) -> None:
    for active, other in (("n1", "n3"), ("n3", "n1")):
        assert second.start(active, ip=ip).code == OK
        assert holders(cloud, ip) == {cloud.eni(active)}
        for address in family(ip):
            machines.exec("client-c", "ping", "-c1", "-W2", address)
        stopped = second.stop(other, ip=ip)
        assert (stopped.code, stopped.stderr, cloud.writes(stopped)) == (OK, "", [])
        assert holders(cloud, ip) == {cloud.eni(active)}
        assert second.monitor(active, ip=ip).code == OK


@pytest.mark.parametrize("prefix", [None, 32, 24])
def test_manually_assigned_address_is_taken_over(
    second: Runner, cloud: Ec2, machines: Lab, prefix: int | None
) -> None:
    cloud.assign(cloud.eni("n1"), IP)
    if prefix:
        machines.exec("n1", "ip", "address", "add", f"{IP}/{prefix}", "dev", "eth0")
    probed = second.probe("n1")
    assert probed.code == (OK if prefix else NOT_RUNNING)
    started = second.start("n1")
    assert (started.code, cloud.writes(started)) == (OK, [ASSIGN])
    assert second.monitor("n1").code == OK
    assert second.stop("n1").code == OK
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])


@pytest.mark.parametrize("ip", [IP, IP6])
def test_start_writes_despite_a_read_from_before_the_stop(
    second: Runner, cloud: Ec2, ip: str
) -> None:
    assert second.start("n1", ip=ip).code == OK
    cloud.lab.control.settings(read_delay_s=60)
    assert second.stop("n1", ip=ip).code == OK
    assert holders(cloud, ip) == {None}
    assert second.start("n1", ip=ip).code == OK, "what it reads is of before the stop"
    assert holders(cloud, ip) == {cloud.eni("n1")}


def test_start_writes_all_addresses_if_only_some_are_assigned(second: Runner, cloud: Ec2) -> None:
    both = f"{IP} {LONGER}"
    cloud.assign(cloud.eni("n1"), IP)
    cloud.lab.control.settings(read_delay_s=60)
    cloud.assign(cloud.eni("n3"), IP)
    running = second.begin("n1", "start", ip=both)
    until(lambda: holders(cloud, both) == {cloud.eni("n1")}, END_TIMEOUT_S, "both to be here")
    cloud.lab.control.settings(read_delay_s=0)
    assert second.end(running).code == OK


def test_start_waits_for_the_owner_of_an_ipv6_address(second: Runner, cloud: Ec2) -> None:
    """An IPv6 address must be unassigned from its owner, so the owner must be known."""
    assert second.start("n1", ip=IP6).code == OK
    cloud.lab.control.settings(read_delay_s=60)
    assert second.stop("n1", ip=IP6).code == OK
    cloud.assign(cloud.eni("n3"), IP6)
    running = second.begin("n1", "start", ip=IP6)
    until(lambda: str(running.requests()).count(ASSIGN6) > 1, END_TIMEOUT_S, "a second try")
    cloud.lab.control.settings(read_delay_s=0)
    assert second.end(running).code == OK
    assert holders(cloud, IP6) == {cloud.eni("n1")}


def test_own_ipv6_address_is_never_unassigned(second: Runner, cloud: Ec2) -> None:
    """If AWS failed between unassigning and assigning it, a working address would be lost."""
    assert second.start("n1", ip=IP6).code == OK
    cloud.remove("n1", IP6)
    for denied in ([], [ASSIGN6]):
        for action in denied:
            cloud.lab.fault("ec2", "denied", action=action)
        started = second.start("n1", ip=IP6)
        assert started.code == OK
        assert UNASSIGN6 not in started.calls()
        assert holders(cloud, IP6) == {cloud.eni("n1")}
        cloud.remove("n1", IP6)


# --- several addresses and interfaces ------------------------------------------------------


@pytest.mark.parametrize(
    ("present", "missing", "calls"),
    [
        # One call for each owner.
        (IP, LONGER, [ASSIGN] * 2),
        (LONGER, IP, [ASSIGN] * 2),
        (IP, IP6, [ASSIGN, ASSIGN6, UNASSIGN6]),
        # EC2 refuses to assign the IPv6 address again, and the metadata confirm that it is here.
        (IP6, IP, [ASSIGN, ASSIGN6]),
    ],
)
def test_one_of_two_addresses_is_already_assigned(
    second: Runner, cloud: Ec2, present: str, missing: str, calls: list[str]
) -> None:
    """The read may be stale, so the start writes all addresses."""
    both = f"{present} {missing}"
    cloud.assign(cloud.eni("n1"), present)
    cloud.assign(cloud.eni("n3"), missing)
    started = second.start("n1", ip=both)
    assert started.code == OK
    assert sorted(cloud.writes(started)) == sorted(calls)
    assert holders(cloud, both) == {cloud.eni("n1")}
    assert len(on(cloud, "n1", both)) == 2
    assert second.monitor("n1", ip=both).code == OK


def test_several_resources_of_a_node(second: Runner, cloud: Ec2) -> None:
    others = [{"instance": ip.replace(":", "-"), "ip": ip} for ip in ALL[1:]]
    for action in ("start", "monitor", "start"):
        running = [second.begin("n1", action, **options) for options in ({}, *others)]
        assert [second.end(one).code for one in running] == [OK] * len(ALL)
        assert holders(cloud, " ".join(ALL)) == {cloud.eni("n1")}
    assert second.stop("n1").code == OK
    assert holders(cloud) == {None}
    assert holders(cloud, " ".join(ALL[1:])) == {cloud.eni("n1")}
    for options in others:
        assert second.monitor("n1", **options).code == OK


@pytest.mark.parametrize(
    ("mine", "others"), [(IP, LONGER), (LONGER, IP), (IP6, LONGER6), (LONGER6, IP6)]
)
def test_address_is_not_confused_with_a_longer_one(
    second: Runner, cloud: Ec2, mine: str, others: str
) -> None:
    def options(ip: str) -> dict[str, str]:
        return {"instance": ip.replace(":", "-"), "ip": ip}

    assert second.start("n1", **options(others)).code == OK
    assert second.probe("n1", **options(mine)).code == NOT_RUNNING
    assert second.start("n1", **options(mine)).code == OK
    cloud.assign(cloud.eni("n3"), mine)
    for depth in (0, 10):
        assert second.monitor("n1", depth=depth, **options(others)).code == OK
        assert second.monitor("n1", depth=depth, **options(mine)).code == NOT_RUNNING
    stopped = second.stop("n1", **options(mine))
    assert (stopped.code, cloud.writes(stopped)) == (OK, [])
    assert on(cloud, "n1", f"{mine} {others}") == [128 if ":" in others else 32]
    assert holders(cloud, others) == {cloud.eni("n1")}


def test_second_interface(second: Runner, cloud: Ec2) -> None:
    own = {"interface": "eth1"}
    cloud.set_check(cloud.eni("n1"), on=False)  # so that replies may leave by eth0
    assert second.start("n1", **own).code == OK
    assert holders(cloud) == {cloud.eni("n1", 1)}
    assert cloud.addresses("n1")[IP]["ifname"] == "eth1"
    warm = second.monitor("n1", **own)
    assert (warm.code, warm.calls()) == (OK, [])
    cloud.assign(cloud.eni("n1"), IP)
    assert second.monitor("n1", **own).code == NOT_RUNNING, "another interface of the same node"
    assert second.start("n1", **own).code == OK
    assert second.stop("n1", **own).code == OK
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])


def test_assign_address_false_does_not_change_the_interface(second: Runner, cloud: Ec2) -> None:
    own = {"assign_address": "false"}
    assert second.probe("n1", **own).code == NOT_RUNNING
    assert second.start("n1", **own).code == OK
    assert (holders(cloud), on(cloud, "n1")) == ({cloud.eni("n1")}, [])
    warm = second.monitor("n1", **own)
    assert (warm.code, warm.calls(), len(warm.calls("imds"))) == (OK, [], 2)
    assert second.stop("n1", **own).code == OK
    assert holders(cloud) == {None}
    stopped = second.probe("n1", **own)
    assert (stopped.code, stopped.requests) == (NOT_RUNNING, [])


# --- drift and losses -----------------------------------------------------------------------


@pytest.mark.parametrize("denied", [ASSIGN6, UNASSIGN6])
def test_denied_address_is_left_to_the_monitor(second: Runner, cloud: Ec2, denied: str) -> None:
    both = {"ip": f"{IP} {IP6}"}
    for address in (IP, IP6):
        cloud.assign(cloud.eni("n3"), address)
    cloud.lab.fault("ec2", "denied", action=denied)
    assert second.start("n1", **both).code == OK
    assert holders(cloud, IP) == {cloud.eni("n1")}
    seen = second.monitor("n1", **both)
    assert seen.code == DEGRADED
    assert f"IAM denies ec2:{denied}" in seen.reason
    cloud.lab.clear_faults()
    assert second.monitor("n1", **both).code == OK
    assert holders(cloud, both["ip"]) == {cloud.eni("n1")}


def test_denied_address_is_taken_after_its_owner_is_gone(second: Runner, cloud: Ec2) -> None:
    both = {"ip": f"{IP} {IP6}"}
    cloud.assign(cloud.eni("n3"), IP)
    cloud.lab.fault("ec2", "denied", action=ASSIGN)
    assert second.start("n1", **both).code == OK
    cloud.lab.clear_faults()
    cloud.unassign([IP])
    assert second.monitor("n1", **both).code == OK
    assert holders(cloud, both["ip"]) == {cloud.eni("n1")}


def test_one_of_two_elsewhere_is_drift(second: Runner, cloud: Ec2) -> None:
    both = {"ip": f"{IP} {LONGER}"}
    assert second.start("n1", **both).code == OK
    cloud.assign(cloud.eni("n3"), LONGER)
    for depth in (0, 10):
        seen = second.monitor("n1", depth=depth, **both)
        assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
        assert f"{LONGER} is assigned to {cloud.eni('n3')}" in seen.reason
    probed = second.probe("n1", on_drift="repair", **both)
    assert (probed.code, cloud.writes(probed)) == (OK, [])
    repaired = second.monitor("n1", on_drift="repair", **both)
    assert (repaired.code, cloud.writes(repaired)) == (OK, [ASSIGN])
    assert holders(cloud, both["ip"]) == {cloud.eni("n1")}


# test_configured_address.py has the repair of an address that was only removed.
@pytest.mark.parametrize("options", [{}, {"depth": 10}], ids=str)
def test_removed_address_is_reported(here: Runner, cloud: Ec2, options: dict[str, Any]) -> None:
    cloud.remove("n1", IP)
    lost = here.monitor("n1", **options)
    assert (lost.code, cloud.writes(lost)) == (NOT_RUNNING, [])
    assert f"{IP} is not on this node" in lost.reason
    assert len(lost.calls()) != 1, "one read is not believed, and a local loss needs none"
    assert here.probe("n1", **options).code == NOT_RUNNING
    assert holders(cloud) == {cloud.eni("n1")}


# --- writes --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("ip", "start", "stop"),
    [
        (IP, [READ, ASSIGN, READ], [READ, UNASSIGN]),
        (f"{IP} {LONGER}", [READ, ASSIGN, READ], [READ, UNASSIGN]),
        (IP6, [READ, ASSIGN6, READ], [READ, UNASSIGN6]),
        (
            f"{IP} {IP6}",
            [READ, READ, ASSIGN, ASSIGN6, READ, READ],
            [READ, READ, UNASSIGN, UNASSIGN6],
        ),
    ],
)
def test_round_trips_of_start_and_stop(
    second: Runner, cloud: Ec2, ip: str, start: list[str], stop: list[str]
) -> None:
    cloud.lab.control.settings(latency_ms=SLOW_MS)
    started = second.start("n1", ip=ip)
    assert sorted(started.calls()) == sorted(start)
    assert started.rounds() <= 3
    stopped = second.stop("n1", ip=ip)
    assert (sorted(stopped.calls()), stopped.calls("imds")) == (sorted(stop), [])
    assert stopped.rounds() <= 2


def test_ipv6_of_another_node_is_taken_first(second: Runner, cloud: Ec2) -> None:
    assert second.start("n3", ip=IP6).code == OK
    taken = second.start("n1", ip=IP6)
    assert taken.calls() == [READ, UNASSIGN6, ASSIGN6, READ]
    given = {entry["action"]: entry for entry in taken.requests}
    assert given[UNASSIGN6]["ended"] <= given[ASSIGN6]["started"]


def test_owner_of_an_ipv6_address_after_a_stale_read(second: Runner, cloud: Ec2) -> None:
    """EC2 refuses an address that another interface has, which a stale read did not show."""
    cloud.lab.control.settings(read_delay_s=3)
    cloud.assign(cloud.eni("n3"), IP6)
    started = second.start("n1", ip=IP6)
    assert started.code == OK
    assert started.calls().count(UNASSIGN6) == 1
    assert cloud.writes(started)[0] == ASSIGN6
    assert holders(cloud, IP6) == {cloud.eni("n1")}


def test_impossible_ipv6_address_fails(second: Runner) -> None:
    refused = second.start("n1", ip="2001:db8:100:4::77")
    assert refused.code == FAILED
    assert "2001:db8:100:4::77" in refused.reason
    assert 1 < refused.calls().count(ASSIGN6) <= 5


@pytest.mark.parametrize("call", [UNASSIGN6, ASSIGN6])
def test_lost_answer_while_an_ipv6_address_moves(second: Runner, cloud: Ec2, call: str) -> None:
    assert second.start("n3", ip=IP6).code == OK
    cloud.lab.fault("ec2", "lost", action=call, count=1)
    assert second.start("n1", ip=IP6).code == OK
    assert holders(cloud, IP6) == {cloud.eni("n1")}


# --- the state directory --------------------------------------------------------------------


@pytest.mark.parametrize("options", ["ro", "nr_inodes=1"])
def test_unusable_state_directory_is_ignored(second: Runner, cloud: Ec2, options: str) -> None:
    with second.state_mounted("n1", options):
        assert second.start("n1").code == OK
        seen = second.monitor("n1")
        assert (seen.code, seen.reasons) == (OK, [])
        assert second.stop("n1").code == OK
        assert second.probe("n1").code == NOT_RUNNING
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])


# --- addresses that cannot move --------------------------------------------------------------


@pytest.mark.parametrize(
    ("ip", "left"), [(OWN, {OWN}), (OWN1, {OWN1}), (f"{IP} {OWN}", {OWN}), (OTHERS, set())]
)
def test_primary_address_is_refused_and_never_removed(
    second: Runner, cloud: Ec2, ip: str, left: set[str]
) -> None:
    before = cloud.addresses("n1")
    for action, depth in (("start", None), ("validate-all", 10)):
        refused = second("n1", action, depth=depth, ip=ip)
        assert (refused.code, cloud.writes(refused)) == (WRONG, [])
        wrong = family(ip)[-1]
        for word in (f'ip="{wrong}" is the primary address', "use a secondary address"):
            assert word in refused.reason
    seen = second.monitor("n1", ip=ip)
    assert seen.code in (DEGRADED, NOT_RUNNING)
    stopped = second.stop("n1", ip=ip)
    assert (stopped.code, stopped.reasons, cloud.writes(stopped)) == (OK, [], [])
    for address in left:
        assert f"{address}/24" in stopped.stderr
    assert cloud.addresses("n1") == before
    assert holders(cloud, OTHERS) == {cloud.eni("n3")}


def test_stop_keeps_a_primary_address_after_a_changed_parameter(here: Runner, cloud: Ec2) -> None:
    """The parameter was changed to a wrong value while the resource was running."""
    assert here.stop("n1", ip=OWN).code == OK
    assert cloud.has("n1", OWN)
    assert on(cloud, "n1") == []


def test_stop_leaves_an_address_that_has_gone_to_another_resource(second: Runner) -> None:
    other = {"instance": "split-off", "ip": IP}
    assert second.start("n1", ip=f"{IP} {IP6}").code == OK
    assert (second.monitor("n1", ip=IP6).code, second.monitor("n1", **other).code) == (OK, OK)
    assert second.stop("n1", ip=IP6).code == OK
    assert (second.monitor("n1", **other).code, second.stop("n1", **other).code) == (OK, OK)


def test_name_of_a_renamed_resource_can_be_used_again(second: Runner) -> None:
    other = {"instance": "renamed", "ip": IP}
    assert (second.start("n1", ip=IP).code, second.monitor("n1", **other).code) == (OK, OK)
    assert second.probe("n1", ip=IP6).code == NOT_RUNNING
    assert (second.start("n1", ip=IP6).code, second.stop("n1", ip=IP6).code) == (OK, OK)
    assert (second.monitor("n1", **other).code, second.stop("n1", **other).code) == (OK, OK)


def test_stop_releases_an_address_that_was_dropped_while_running(
    second: Runner, cloud: Ec2
) -> None:
    """After a refresh in maintenance mode, the monitor gets the new value without a restart."""
    assert second.start("n1", ip=f"{IP} {IP6}").code == OK
    assert second.monitor("n1", ip=IP6).code == OK
    assert second.stop("n1", ip=IP6).code == OK
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])


def test_stop_unassigns_all_but_the_primary_address(here: Runner, cloud: Ec2) -> None:
    here.empty_cache("n1")  # otherwise the stop uses the parameters of the start
    assert here.stop("n1", ip=f"{IP} {OTHERS}").code == OK
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])
    assert holders(cloud, OTHERS) == {cloud.eni("n3")}


def test_address_of_another_subnet(second: Runner, cloud: Ec2) -> None:
    checked = second("n2", "validate-all", depth=10)
    assert checked.code == WRONG_HERE
    for word in (f'ip="{IP}" lies outside', "choose an address of that subnet"):
        assert word in checked.reason
    failed = second.start("n2")
    assert failed.code == FAILED
    assert IP in failed.reason
    assert second.stop("n2").code == OK
    assert (holders(cloud), on(cloud, "n2")) == ({None}, [])


# --- invalid parameters --------------------------------------------------------------------


INVALID_VALUES = [
    InvalidValue({"ip": ""}, WRONG, ('ip=""', "IPv4 or IPv6")),
    InvalidValue({"ip": None}, WRONG, ("ip is not set", "required")),
    InvalidValue({"ip": "10.0.2"}, WRONG, ('ip="10.0.2"', "IPv4 or IPv6")),
    InvalidValue({"ip": "10.0.2.06"}, WRONG, ('ip="10.0.2.06"', "IPv4 or IPv6")),
    InvalidValue({"ip": f"{IP}/24"}, WRONG, (f'ip="{IP}/24"', "without a prefix")),
    InvalidValue({"ip": f"{IP} {IP}"}, WRONG, (f'ip="{IP} {IP}"', "once")),
    InvalidValue({"interface": "nope"}, WRONG_HERE, ('interface="nope"', "eth0")),
    InvalidValue({"assign_address": "maybe"}, WRONG, ('assign_address="maybe"', "true or false")),
    InvalidValue({"label": "a-label-too-long"}, WRONG, ('label="a-label-too-long"', "characters")),
]


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
@pytest.mark.parametrize("action", ["validate-all", "start"])
def test_invalid_value_is_refused(
    second: Runner, cloud: Ec2, action: str, bad: InvalidValue
) -> None:
    bad.check(second("n1", action, **bad.parameters))
    assert (holders(cloud), on(cloud, "n1")) == ({None}, [])


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
def test_stop_with_an_invalid_value_succeeds_and_keeps_other_owners(
    second: Runner, cloud: Ec2, bad: InvalidValue
) -> None:
    cloud.assign(cloud.eni("n3"), IP)
    cloud.assign(cloud.eni("n1"), LONGER)
    before = cloud.addresses("n1")
    stopped = second.stop("n1", **bad.parameters)
    assert (stopped.code, stopped.reasons, cloud.writes(stopped)) == (OK, [], [])
    assert cloud.addresses("n1") == before


# --- preflight and permissions --------------------------------------------------------------


ACTIONS = actions_of(POLICY)
BOTH = f"{IP} {LONGER} {IP6}"


@pytest.mark.parametrize("active", [None, "n1", "n3"])
def test_policy_is_sufficient(second: Runner, cloud: Ec2, active: str | None) -> None:
    cloud.lab.control.set_policy(ROLE, [POLICY])
    if active:
        assert second.start(active, ip=BOTH).code == OK

    def state() -> tuple[Any, ...]:
        return tuple(map(cloud.interface_of, ALL)), cloud.addresses("n1")

    before = state()
    checked = second("n1", "validate-all", depth=10, ip=BOTH)
    assert (checked.code, checked.reasons) == (OK, [])
    lines = checked.stderr.splitlines()
    assert all(line.startswith("ok: ") for line in lines)
    for word in (*ACTIONS, *family(BOTH)):
        assert word in checked.stderr
    assert state() == before
    for action in ("start", "monitor", "reload-agent", "stop"):
        done = second("n1", action, ip=BOTH, depth=10)
        assert (done.code, done.stderr) == (OK, ""), action
    assert holders(cloud, BOTH) == {None}


def test_preflight_checks_only_permissions_of_the_address_family(
    second: Runner, cloud: Ec2
) -> None:
    four = [item for item in ACTIONS if "Ipv6" not in item]
    cloud.lab.control.set_policy(ROLE, [allow(*four)])
    assert second("n1", "validate-all", depth=10).code == OK
    assert second("n1", "validate-all", depth=10, ip=IP6).code == DENIED


@pytest.mark.parametrize("where", ["n1", "n3"])
@pytest.mark.parametrize("denied", [ASSIGN, UNASSIGN, ASSIGN6, UNASSIGN6])
def test_preflight_finds_a_denied_write_on_active_and_standby_nodes(
    second: Runner, cloud: Ec2, where: str, denied: str
) -> None:
    assert second.start("n1", ip=BOTH).code == OK
    cloud.lab.fault("ec2", "denied", action=denied)
    checked = second(where, "validate-all", depth=10, ip=BOTH)
    assert checked.code == DENIED
    (line,) = errors(checked)
    assert f"IAM denies ec2:{denied}" in line


def test_preflight_needs_permission_for_the_interface_of_the_active_node(
    second: Runner, cloud: Ec2
) -> None:
    """An IPv6 address must be unassigned from the other node first."""
    assert second.start("n1", ip=IP6).code == OK
    own = f"arn:aws:ec2:*:*:network-interface/{cloud.eni('n3')}"
    policies = [allow(*ACTIONS, resource=own), allow(f"ec2:{READ}")]
    cloud.lab.control.set_policy(ROLE, policies)
    checked = second("n3", "validate-all", depth=10, ip=IP6)
    assert checked.code == DENIED
    (line,) = errors(checked)
    assert f"IAM denies ec2:{UNASSIGN6}" in line


def test_preflight_lists_every_finding(second: Runner, cloud: Ec2) -> None:
    cloud.lab.control.set_policy(ROLE, [allow(f"ec2:{READ}")])
    outside = "10.0.4.77"
    checked = second("n1", "validate-all", depth=10, ip=f"{outside} {IP}")
    found = errors(checked)
    wanted = [f'ip="{outside}"', f"IAM denies ec2:{ASSIGN}", f"IAM denies ec2:{UNASSIGN}"]
    assert all(word in line for word, line in zip(wanted, found, strict=True)), found
    assert checked.code == DENIED
