# SPDX-License-Identifier: GPL-2.0-or-later
"""VPCs and Transit Gateways that other accounts own and share with the nodes' account by RAM."""

from collections.abc import Callable, Iterator

import pytest
from harness.agent_runner import Runner
from harness.aws_daemon import allow
from harness.ec2 import ROLE
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, DENIED, OK, errors
from harness.transit_gateways import OSAKA, REGIONS, TOKYO, Transit, agent_without_leaks
from lab.handle import Lab
from lab.topology import VIP

LAB_NAME = lab_name("accounts")
# n1 is in Tokyo, n2 in Osaka.
NODES = 2
NETWORK, GATEWAYS = "222222222222", "333333333333"
PARAMETER = "transit_gateway_role_arn"


@pytest.fixture(scope="module")
def first(labs: Callable[[str], Lab]) -> Transit:
    return Transit(labs("regions"))


@pytest.fixture
def cloud(first: Transit) -> Iterator[Transit]:
    """Everything belongs to the nodes' account, which may assume roles."""
    first.reset()
    first.lab.control.set_policy(ROLE, [allow("ec2:*", "sts:AssumeRole")])
    yield first
    for resource in (*_gateways(first), *_vpcs(first).values()):
        first.lab.control.give(resource, None)
    first.lab.control.set_policy(ROLE)


def _gateways(cloud: Transit) -> list[str]:
    return [cloud.gateway(region) for region in REGIONS]


def _vpcs(cloud: Transit) -> dict[str, str]:
    """Return the VPC of each region."""
    return {vpc.region: vpc.id for vpc in cloud.lab.topology.vpcs}


@pytest.fixture
def gateway_role(cloud: Transit) -> str:
    """Another account owns all Transit Gateways and has a role for the nodes."""
    for gateway in _gateways(cloud):
        cloud.lab.control.give(gateway, GATEWAYS)
    return cloud.lab.control.role_of(GATEWAYS, "vip-gateways", [allow("ec2:*")])


@pytest.fixture
def vpc_role(cloud: Transit) -> str:
    """Another account owns all VPCs and has a role for the nodes."""
    for vpc in _vpcs(cloud).values():
        cloud.lab.control.give(vpc, NETWORK)
    return cloud.lab.control.role_of(NETWORK, "vip-routes", [allow("ec2:*")])


@pytest.fixture
def vip(cloud: Transit) -> Iterator[Runner]:
    yield from agent_without_leaks(cloud)


@pytest.fixture
def table_vip(cloud: Transit) -> Iterator[Runner]:
    runner = Runner(cloud.lab, "route-table-vip", ip=VIP)
    runner.clean()
    yield runner
    runner.check_secrets()


def test_shared_gateway_without_the_owners_role_is_reported(
    vip: Runner, cloud: Transit, gateway_role: str
) -> None:
    """AWS returns empty lists and no error, so the other regions cannot be found."""
    del gateway_role
    started = vip.start("n2")
    assert started.code == OK, "clients in the node's own region are served"
    assert f"WARNING: {OSAKA}: " in started.stderr
    assert PARAMETER in started.stderr
    seen = vip.monitor("n2")
    assert seen.code == DEGRADED
    assert OSAKA in seen.reason
    assert PARAMETER in seen.reason
    checked = vip("n2", "validate-all", depth=10)
    assert checked.code != OK
    assert any(f"{PARAMETER}={OSAKA}=ARN" in line for line in errors(checked))


def test_role_of_the_gateways_owner_moves_all_routes(
    vip: Runner, cloud: Transit, gateway_role: str
) -> None:
    role = {PARAMETER: gateway_role}
    started = vip.start("n2", **role)
    assert (started.code, started.stderr) == (OK, "")
    assert cloud.targets() == cloud.wanted("n2")
    assert vip.monitor("n2", **role).code == OK
    assert errors(vip("n2", "validate-all", depth=10, **role)) == []


def test_gateway_hidden_in_another_region_is_reported(
    vip: Runner, cloud: Transit, gateway_role: str
) -> None:
    """The role only works in the node's region, where a peering leads to the others."""
    role = {PARAMETER: f"{OSAKA}={gateway_role}"}
    started = vip.start("n2", **role)
    assert started.code == OK
    assert f"WARNING: {TOKYO}: " in started.stderr
    assert f"{PARAMETER}={TOKYO}=ARN" in started.stderr
    seen = vip.monitor("n2", **role)
    assert seen.code == DEGRADED
    assert PARAMETER in seen.reason


def test_vpcs_gateways_and_nodes_of_three_accounts(
    vip: Runner, cloud: Transit, gateway_role: str, vpc_role: str
) -> None:
    roles = {
        PARAMETER: gateway_role,
        "role_arn": " ".join(f"{region}={vpc_role}" for region in REGIONS),
        "disable_source_dest_check": "true",
    }
    started = vip.start("n2", **roles)
    assert (started.code, started.stderr) == (OK, "")
    assert cloud.targets() == cloud.wanted("n2")
    assert vip.monitor("n2", depth=10, **roles).code == OK
    assert errors(vip("n2", "validate-all", depth=10, **roles)) == []


def test_shared_vpc_changes_the_nodes_interface_with_its_own_credentials(
    table_vip: Runner, cloud: Transit, vpc_role: str
) -> None:
    """The owner of a shared VPC may not change the interfaces of participants."""
    roles = {"role_arn": vpc_role, "disable_source_dest_check": "true"}
    started = table_vip.start("n1", **roles)
    assert (started.code, started.stderr) == (OK, "")
    assert table_vip.monitor("n1", depth=10, **roles).code == OK
    assert errors(table_vip("n1", "validate-all", depth=10, **roles)) == []
    assert table_vip.stop("n1", **roles).code == OK
    cloud.lab.control.set_policy(ROLE, [allow("sts:AssumeRole")])
    denied = table_vip.start("n1", **roles)
    assert denied.code == DENIED
    assert "ModifyNetworkInterfaceAttribute" in denied.stderr


def test_shared_vpc_without_its_owners_role_is_denied(
    table_vip: Runner, cloud: Transit, vpc_role: str
) -> None:
    del vpc_role
    table = next(name for name, to in cloud.targets().items() if to == cloud.eni("n1"))
    cloud.set_target(table, cloud.create_unattached_eni(TOKYO))
    denied = table_vip.start("n1")
    assert denied.code == DENIED
    assert "ReplaceRoute" in denied.reason
    checked = table_vip("n1", "validate-all", depth=10)
    assert checked.code == DENIED
    assert f"belongs to account {NETWORK}" in checked.stderr


def test_own_vpc_is_not_blamed_for_a_missing_permission(table_vip: Runner, cloud: Transit) -> None:
    cloud.lab.control.set_policy(ROLE, [allow("ec2:Describe*")])
    checked = table_vip("n1", "validate-all", depth=10)
    assert "may not change" in checked.stderr
    assert "belongs to account" not in checked.stderr


@pytest.mark.usefixtures("gateway_role")
def test_check_says_that_it_has_not_seen_the_gateway(table_vip: Runner, cloud: Transit) -> None:
    checked = table_vip("n1", "validate-all", depth=10, disable_source_dest_check="true")
    assert checked.code == OK
    assert f"the route tables of {cloud.gateway(TOKYO)} were not seen" in checked.stderr
