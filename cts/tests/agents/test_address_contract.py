# SPDX-License-Identifier: GPL-2.0-or-later
"""The behaviour that the agents which move an IP address share, run directly on the nodes of a lab."""

import signal
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.agent_runner import Runner
from harness.ec2 import END_TIMEOUT_S, Ec2
from harness.lab_names import lab_name
from harness.ocf import CONFIRM_MS, DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS, WRONG_HERE, errors
from harness.transit_gateways import Transit
from lab.handle import Lab
from lab.state import until
from lab.topology import PUBLIC_IP, REGION, SECONDARY, VIP

LAB_NAME, NODES = lab_name("contract"), 3
# In the subnet of n1 and n3, like SECONDARY.
SECONDARY6 = "2001:db8:100:2::6"


class Address(ABC):
    """An agent, and the state of its address at AWS."""

    agent: str
    ip: str
    parameter, scenario = "ip", "complete"
    # The node that takes the address over from n1.
    standby = "n2"
    # The node that has the address at AWS before a test.
    initial: str | None = None
    # The calls that find the owner, change it, and release the address. A route is never released.
    read: str
    takes: tuple[str, ...]
    release: str | None = None
    # The exit reasons after another interface has taken the address, and after its release.
    stolen: str
    released: str

    def __init__(self, lab: Lab):
        self.lab, self.cloud = lab, Ec2(lab)
        self.run = Runner(lab, self.agent, **{self.parameter: self.ip})

    @abstractmethod
    def place(self, where: str | None) -> None:
        """Give the address to a node at AWS, or to none."""

    @abstractmethod
    def is_at(self, where: str | None) -> bool:
        """Return whether AWS has the address at a node, or at none."""

    def is_on(self, where: str) -> bool:
        """Return whether the operating system of a node has the address."""
        return self.cloud.has(where, self.ip)

    def reset(self) -> None:
        self.cloud.remove_faults()
        self.place(self.initial)
        for where in ("n1", self.standby):
            self.cloud.remove(where, *self.ip.split())
            # Only an address that AWS has not assigned to the interface needs the check off.
            region = Ec2(self.lab, self.lab.topology.member(where).region)
            region.set_check(region.eni(where), on=self.release is not None)
        self.run.clean()


class ElasticIp(Address):
    agent, parameter, ip = "elastic-ip", "public_ip", PUBLIC_IP
    read, takes, release = "DescribeAddresses", ("AssociateAddress",), "DisassociateAddress"
    stolen = "{ip} is associated with {eni}, not with this node"
    released = "{ip} is associated with no interface"

    def place(self, where: str | None) -> None:
        if where:
            self.cloud.associate(self.ip, self.cloud.eni(where))
        else:
            self.cloud.disassociate(self.ip)

    def is_at(self, where: str | None) -> bool:
        eni = where and self.lab.topology.member(where).enis[0]
        return self.cloud.elastic_ip_target(self.ip) == (eni and (eni.id, eni.ip))


class SecondaryIp(Address):
    agent, ip, standby = "secondary-ip", SECONDARY, "n3"
    read = "DescribeNetworkInterfaces"
    takes, release = ("AssignPrivateIpAddresses",), "UnassignPrivateIpAddresses"
    stolen = "{ip} is assigned to {eni}, not to this node"
    released = "{ip} is assigned to no interface in AWS"

    def place(self, where: str | None) -> None:
        if where:
            self.cloud.assign(self.cloud.eni(where), *self.ip.split())
        else:
            self.cloud.unassign(self.ip.split())

    def is_at(self, where: str | None) -> bool:
        holders = set(map(self.cloud.interface_of, self.ip.split()))
        return holders == {where and self.cloud.eni(where)}


class SecondaryIpv6(SecondaryIp):
    ip = SECONDARY6
    takes, release = ("AssignIpv6Addresses",), "UnassignIpv6Addresses"


class SecondaryDualStack(SecondaryIp):
    ip = f"{SECONDARY} {SECONDARY6}"


class RouteTableVip(Address):
    agent, ip, initial = "route-table-vip", VIP, "n1"
    read, takes = "DescribeRouteTables", ("ReplaceRoute",)

    def place(self, where: str) -> None:
        self.cloud.move_routes(where)

    def is_at(self, where: str) -> bool:
        return self.cloud.owners() == {where}


class TransitGatewayVip(RouteTableVip):
    """The standby node is in another region."""

    agent, scenario = "transit-gateway-vip", "regions"
    takes = ("ReplaceRoute", "ReplaceTransitGatewayRoute")

    def place(self, where: str) -> None:
        transit = Transit(self.lab)
        transit.set_targets(transit.wanted(where))

    def is_at(self, where: str) -> bool:
        transit = Transit(self.lab)
        return transit.targets() == transit.wanted(where)


# Agents that assign the address to an interface, and agents that route it there.
ASSIGNING, ROUTING = (ElasticIp, SecondaryIp), (RouteTableVip, TransitGatewayVip)


def for_each(*kinds: type[Address]) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("address", kinds, indirect=True)


@pytest.fixture
def address(labs: Callable[[str], Lab], request: pytest.FixtureRequest) -> Iterator[Address]:
    """The resource is stopped everywhere. After the test no output may contain a secret."""
    address = request.param(labs(request.param.scenario))
    address.reset()
    yield address
    address.run.check_secrets()


@pytest.fixture
def run(address: Address) -> Runner:
    return address.run


@pytest.fixture
def here(address: Address, run: Runner) -> Runner:
    """The resource is active on n1, whose caches are warm."""
    assert run.start("n1").code == OK
    if isinstance(address, ROUTING):
        assert run.monitor("n1").code == OK  # the first monitor reads the source/destination check
    return run


# --- start and stop ------------------------------------------------------------------------


@for_each(*ASSIGNING, *ROUTING)
def test_start_twice_writes_nothing(address: Address, here: Runner) -> None:
    again = here.start("n1")
    assert (again.code, again.stderr, address.cloud.writes(again)) == (OK, "", [])


@for_each(*ASSIGNING, *ROUTING)
def test_stop_twice_is_fine(address: Address, here: Runner) -> None:
    for writes in ([address.release] if address.release else [], []):
        stopped = here.stop("n1")
        assert (stopped.code, stopped.stderr, address.cloud.writes(stopped)) == (OK, "", writes)
        assert address.release or stopped.requests == []


@for_each(*ASSIGNING, *ROUTING)
def test_start_writes_despite_a_stale_read(address: Address, here: Runner) -> None:
    """The standby node has had the address for a moment, and reads do not show that yet."""
    address.lab.control.settings(read_delay_s=60)
    assert here.stop("n1").code == OK
    address.place(address.standby)
    started = here.start("n1")
    assert (started.code, started.stderr) == (OK, "")
    assert set(address.cloud.writes(started)) == set(address.takes)
    assert address.is_at("n1")


@for_each(*ASSIGNING, SecondaryIpv6, *ROUTING)
def test_start_without_write_permission_uses_the_current_state(
    address: Address, here: Runner
) -> None:
    if address.release:
        address.lab.fault("ec2", "denied", action=address.release)
    assert here.stop("n1").code == OK
    address.lab.fault("ec2", "denied", action=address.takes[0], region=REGION)
    started = here.start("n1")
    assert (started.code, started.reasons) == (OK, [])
    (warning,) = started.stderr.splitlines()
    assert warning.startswith("WARNING: active according to AWS; writing it again failed: ")
    assert f"ec2:{address.takes[0]}" in warning
    assert here.monitor("n1").code == OK


@for_each(ElasticIp, SecondaryDualStack, *ROUTING)
def test_two_starts_at_once_both_succeed(address: Address, run: Runner) -> None:
    both = [run.begin(address.standby, "start") for _ in range(2)]
    assert [run.end(one).code for one in both] == [OK, OK]
    assert address.is_at(address.standby)
    assert run.monitor(address.standby).code == OK


@for_each(*ASSIGNING, SecondaryIpv6)
def test_stop_keeps_the_assignment_of_a_new_owner(address: Address, here: Runner) -> None:
    """The stop's read is stale and does not show the new owner."""
    address.lab.control.settings(read_delay_s=60)
    address.place(address.standby)
    stopped = here.stop("n1")
    assert (stopped.code, stopped.reasons) == (OK, [])
    assert stopped.stderr == "" or isinstance(address, SecondaryIp)
    assert address.cloud.writes(stopped) == [address.release]
    assert address.is_at(address.standby)


# --- parameters ----------------------------------------------------------------------------


@for_each(SecondaryIp, *ROUTING)
def test_label_is_on_the_address(address: Address, run: Runner) -> None:
    assert run.start("n1", label="vip1").code == OK
    assert address.cloud.addresses("n1")[address.ip]["label"] == "eth0:vip1"
    assert run.stop("n1", label="vip1").code == OK
    assert not address.is_on("n1")


@for_each(SecondaryIp, *ROUTING)
def test_label_too_long_for_the_interface(address: Address, run: Runner) -> None:
    refused = run.start(address.standby, label="elevenchars")
    assert refused.code == WRONG_HERE
    assert 'label="elevenchars"' in refused.reason
    assert address.is_at(address.initial)
    assert not address.is_on(address.standby)


@for_each(*ROUTING)
def test_assign_address_false_uses_a_marker(address: Address, run: Runner) -> None:
    run.parameters["assign_address"] = "false"
    assert run.probe("n2").code == NOT_RUNNING
    assert run.start("n2").code == OK
    assert not address.is_on("n2")
    assert address.is_at("n2")
    assert run.monitor("n2").code == OK
    stopped = run.stop("n2")
    assert (stopped.code, stopped.requests) == (OK, [])
    assert run.monitor("n2").code == NOT_RUNNING


# --- losses --------------------------------------------------------------------------------


@for_each(*ASSIGNING)
@pytest.mark.parametrize("loss", ["stolen", "released"])
@pytest.mark.parametrize("options", [{}, {"on_drift": "repair"}, {"depth": 10}], ids=str)
def test_loss_is_reported_and_never_repaired(
    address: Address, here: Runner, loss: str, options: dict[str, Any]
) -> None:
    owner, says = (
        (address.standby, address.stolen) if loss == "stolen" else (None, address.released)
    )
    address.place(owner)
    lost = here.monitor("n1", **options)
    assert (lost.code, address.cloud.writes(lost)) == (NOT_RUNNING, [])
    assert says.format(ip=address.ip, eni=address.cloud.eni(address.standby)) in lost.reason
    assert len(lost.calls()) > 1, "one read is not believed"
    assert here.probe("n1", **options).code == NOT_RUNNING
    assert address.is_at(owner)


@for_each(*ASSIGNING)
def test_loss_in_a_stale_read_is_ignored(address: Address, here: Runner) -> None:
    address.place(address.standby)
    address.lab.control.settings(read_delay_s=3, imds_delay_s=3)
    address.place("n1")
    seen = here.monitor("n1")
    assert (seen.code, seen.reasons) == (OK, [])
    assert seen.calls() != []


# --- outages of AWS and metadata ------------------------------------------------------------


@for_each(*ASSIGNING, SecondaryIpv6)
@pytest.mark.parametrize("kind", ["refuse", "hang", "e503", "denied"])
def test_stop_without_aws_warns_and_the_next_start_takes_it(
    address: Address, here: Runner, kind: str
) -> None:
    address.lab.fault("ec2", kind, node="n1")
    stopped = here.stop("n1", timeout_ms=SHORT_MS)
    assert (stopped.code, stopped.reasons) == (OK, [])
    (warning,) = stopped.stderr.splitlines()
    assert warning.startswith("WARNING: ")
    assert address.read in warning or "ec2" in warning
    assert not address.is_on("n1")
    assert address.is_at("n1")
    assert here.probe("n1", timeout_ms=SHORT_MS).code == NOT_RUNNING
    assert here.start(address.standby).code == OK
    assert address.is_at(address.standby)


@for_each(*ASSIGNING)
def test_metadata_behind_a_start_and_a_stop(address: Address, run: Runner) -> None:
    address.lab.control.settings(imds_delay_s=60)
    assert run.start("n1").code == OK
    seen = run.monitor("n1")
    assert (seen.code, seen.calls()) == (OK, [address.read])
    assert run.stop("n1").code == OK
    probed = run.probe("n1")
    assert (probed.code, probed.requests) == (NOT_RUNNING, [])


@for_each(*ASSIGNING)
def test_depth_10_reads_from_aws_instead_of_metadata(address: Address, here: Runner) -> None:
    deep = here.monitor("n1", depth=10)
    assert (deep.code, deep.calls()) == (OK, [address.read])
    address.lab.control.settings(imds_delay_s=60)
    address.place(address.standby)
    assert here.monitor("n1").code == OK
    assert here.monitor("n1", depth=10).code == NOT_RUNNING


@for_each(*ASSIGNING)
@pytest.mark.parametrize("kind", ["refuse", "hang", "e503", "e403"])
def test_metadata_dead_and_aws_alive(address: Address, here: Runner, kind: str) -> None:
    address.lab.fault("imds", kind)
    seen = here.monitor("n1", timeout_ms=SHORT_MS)
    assert (seen.code, seen.reasons, seen.calls()) == (OK, [], [address.read])
    address.place(address.standby)
    hurried = here.monitor("n1", timeout_ms=SHORT_MS)
    assert (hurried.code, "no time to read again" in hurried.reason) == (DEGRADED, True)
    assert here.probe("n1", timeout_ms=CONFIRM_MS).code == NOT_RUNNING


@for_each(*ASSIGNING)
@pytest.mark.parametrize("depth", [0, 10])
def test_loss_while_ec2_does_not_answer_is_not_called_serving(
    address: Address, here: Runner, depth: int
) -> None:
    """Only the metadata service shows the loss, as when an Elastic IP was the path to the API."""
    address.place(None)
    address.lab.fault("ec2", "refuse")
    seen = here.monitor("n1", timeout_ms=SHORT_MS, depth=depth)
    assert seen.code == DEGRADED, "an API that does not answer stops nothing"
    assert seen.reason.startswith("clients probably not served: someone took the IP, and ")
    assert "cannot connect to AWS API" in seen.reason
    address.lab.clear_faults()
    assert here.monitor("n1").code == NOT_RUNNING


@for_each(*ASSIGNING)
@pytest.mark.parametrize("kind", ["refuse", "hang"])
def test_without_aws_and_metadata_the_local_state_decides(
    address: Address, here: Runner, kind: str
) -> None:
    for service in ("imds", "ec2"):
        address.lab.fault(service, kind)
    seen = here.monitor("n1", timeout_ms=SHORT_MS)
    assert seen.code == DEGRADED
    assert "unknown if clients served, up here" in seen.reason
    assert here.probe("n1", timeout_ms=SHORT_MS).code == OK
    for look in (here.monitor, here.probe):
        other = look(address.standby, timeout_ms=SHORT_MS)
        assert (other.code, other.requests) == (NOT_RUNNING, [])


@for_each(*ASSIGNING, *ROUTING)
def test_preflight_without_metadata(address: Address, run: Runner) -> None:
    address.lab.fault("imds", "refuse")
    checked = run("n1", "validate-all", depth=10, timeout_ms=SHORT_MS)
    assert checked.code == FAILED
    assert errors(checked)


# --- writes --------------------------------------------------------------------------------


@for_each(*ASSIGNING, SecondaryIpv6)
@pytest.mark.parametrize("kind", ["lost", "stale"])
def test_write_without_an_answer_is_verified_and_not_repeated(
    address: Address, run: Runner, kind: str
) -> None:
    (call,) = address.takes
    more = {"action": call, "count": 1} if kind == "lost" else {"param": 1.5}
    address.lab.fault("ec2", kind, **more)
    started = run.start("n1")
    assert (started.code, address.cloud.writes(started)) == (OK, [call])
    assert address.is_at("n1")


@for_each(*ASSIGNING)
def test_lost_answer_to_the_stop(address: Address, here: Runner) -> None:
    address.lab.fault("ec2", "lost", action=address.release, count=1)
    assert here.stop("n1").code == OK
    assert address.is_at(None)
    assert not address.is_on("n1")


# --- interrupted actions -------------------------------------------------------------------


def interrupt(run: Runner, where: str, action: str, call: str, number: signal.Signals) -> None:
    """Send a signal to an action that waits for an answer, and check that it fails at once."""
    running = run.held(where, action, call)
    running.signal(number)
    until(running.ended, END_TIMEOUT_S, f"the {action} to end")
    ended = run.end(running)
    assert ended.code == FAILED
    assert "signal" in ended.reason
    run.lab.clear_faults()


@for_each(*ASSIGNING)
@pytest.mark.parametrize("step", ["read", "write"])
@pytest.mark.parametrize("action", ["start", "stop"])
def test_signal_ends_an_action_at_once(
    address: Address, here: Runner, action: str, step: str
) -> None:
    where, write = (
        (address.standby, address.takes[0]) if action == "start" else ("n1", address.release)
    )
    interrupt(here, where, action, address.read if step == "read" else write, signal.SIGTERM)
    assert here.start(address.standby).code == OK
    assert address.is_at(address.standby)


CALLS_OF_A_START = [
    (RouteTableVip, "DescribeRouteTables"),
    (RouteTableVip, "ReplaceRoute"),
    (TransitGatewayVip, "DescribeRouteTables"),
    (TransitGatewayVip, "SearchTransitGatewayRoutes"),
    (TransitGatewayVip, "ReplaceTransitGatewayRoute"),
]


@pytest.mark.parametrize(("address", "call"), CALLS_OF_A_START, indirect=["address"])
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_signal_ends_a_start_at_once(
    address: Address, run: Runner, call: str, number: signal.Signals
) -> None:
    interrupt(run, "n2", "start", call, number)
    assert run.start("n1").code == OK
    assert address.is_at("n1")


@pytest.mark.parametrize(("address", "call"), CALLS_OF_A_START, indirect=["address"])
def test_start_elsewhere_after_a_killed_start(address: Address, run: Runner, call: str) -> None:
    run.held("n2", "start", call).kill()
    address.lab.clear_faults()
    assert run.stop("n2").code == OK
    assert run.start("n1").code == OK
    assert address.is_at("n1")
    assert not address.is_on("n2")


@for_each(*ASSIGNING, SecondaryIpv6)
@pytest.mark.parametrize("stale", [False, True])
def test_start_killed_after_its_write(address: Address, run: Runner, stale: bool) -> None:
    """The stop that follows may read the state from before the write."""
    address.lab.control.settings(read_delay_s=60)
    running = run.begin("n1", "start")
    until(lambda: address.takes[0] in str(running.requests()), END_TIMEOUT_S, "the write")
    running.kill()
    assert address.is_at("n1")
    address.lab.control.settings(read_delay_s=60 if stale else 0)
    assert run.stop("n1").code == OK
    assert address.is_at("n1" if stale else None)
    assert not address.is_on("n1")
    assert run.probe("n1").code == NOT_RUNNING
    address.lab.control.settings(read_delay_s=0)
    assert run.start(address.standby).code == OK
    assert address.is_at(address.standby)
