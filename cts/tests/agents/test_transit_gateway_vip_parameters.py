# SPDX-License-Identifier: GPL-2.0-or-later
"""transit-gateway-vip, run directly on nodes in three regions: parameters, preflight, and roles by
region.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from harness.agent_runner import Runner
from harness.aws_daemon import allow, trusting
from harness.ec2 import ROLE
from harness.lab_names import lab_name
from harness.ocf import (
    DEGRADED,
    DENIED,
    FAILED,
    OK,
    WRONG,
    WRONG_HERE,
    InvalidValue,
    errors,
)
from harness.transit_gateways import OSAKA, REGIONS, SINGAPORE, TOKYO, Transit, agent_without_leaks
from lab.handle import Lab
from lab.topology import VIP, VIP6

LAB_NAME = lab_name("tgw_set")
# n1 and n3 are in Tokyo, n2 is in Osaka; Singapore has clients only.
NODES = 3
# A table on a client's route.
NEEDED = f"{SINGAPORE}/hub/vpcs"


@pytest.fixture(scope="module")
def first(labs: Callable[[str], Lab]) -> Transit:
    """Nodes in two regions and clients in three; all routes lead to n1."""
    return Transit(labs("regions"))


@pytest.fixture
def cloud(first: Transit) -> Transit:
    first.reset()
    return first


@pytest.fixture
def vip(cloud: Transit) -> Iterator[Runner]:
    """The agent with only the address as parameter."""
    yield from agent_without_leaks(cloud)


# --- parameters ----------------------------------------------------------------------------


@pytest.mark.parametrize("regions", [f"{TOKYO} {OSAKA}", f"{OSAKA},{TOKYO}", TOKYO])
def test_other_regions_are_not_changed(vip: Runner, cloud: Transit, regions: str) -> None:
    before = cloud.targets()
    started = vip.start("n2", regions=regions)
    assert (started.code, started.stderr) == (OK, "")
    assert {entry["region"] for entry in started.asked("ec2")} == {TOKYO, OSAKA}
    alone = {name: to for name, to in before.items() if name.startswith(SINGAPORE)}
    assert cloud.targets() == cloud.wanted("n2") | alone
    assert vip.monitor("n2", regions=regions).code == OK


def test_reload_brings_new_parameters_into_effect(vip: Runner, cloud: Transit) -> None:
    assert vip.start("n2", regions=TOKYO).code == OK
    assert vip("n2", "reload-agent").code == OK
    assert cloud.targets() == cloud.wanted("n2")
    assert cloud.has("n2")


INVALID_VALUES = [
    InvalidValue({"ip": ""}, WRONG, ('ip=""', "IPv4 or IPv6")),
    InvalidValue({"ip": None}, WRONG, ("ip is not set", "required")),
    InvalidValue({"ip": "10.1.0"}, WRONG, ('ip="10.1.0"', "IPv4 or IPv6")),
    InvalidValue({"ip": f"{VIP}/24"}, WRONG, (f'ip="{VIP}/24"', "without a prefix")),
    InvalidValue({"ip": f"{VIP} {VIP}"}, WRONG, (f'ip="{VIP} {VIP}"', "once")),
    InvalidValue({"regions": "tokyo!"}, WRONG, ('regions="tokyo!"', TOKYO)),
    InvalidValue({"regions": f"{TOKYO} {TOKYO}"}, WRONG, ("regions=", "once")),
    InvalidValue({"interface": "nope"}, WRONG_HERE, ('interface="nope"', "eth0")),
    InvalidValue({"assign_address": "maybe"}, WRONG, ('assign_address="maybe"', "true or false")),
    InvalidValue({"label": "a-label-too-long"}, WRONG, ('label="a-label-too-long"', "characters")),
    InvalidValue({"create_routes": "maybe"}, WRONG, ('create_routes="maybe"', "true or false")),
    InvalidValue(
        {"disable_source_dest_check": "2"},
        WRONG,
        ('disable_source_dest_check="2"', "true or false"),
    ),
    InvalidValue({"role_arn": "nope"}, WRONG, ('role_arn="nope"', "arn:aws:iam::")),
    InvalidValue(
        {"role_arn": f"{OSAKA}=nope"}, WRONG, (f'role_arn="{OSAKA}=nope"', "arn:aws:iam::")
    ),
    InvalidValue({"endpoint_url": "ftp://x"}, WRONG, ('endpoint_url="ftp://x"', "https://")),
]


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
@pytest.mark.parametrize("action", ["validate-all", "start"])
def test_invalid_value_is_refused(
    vip: Runner, cloud: Transit, action: str, bad: InvalidValue
) -> None:
    bad.check(vip("n2", action, **bad.parameters))
    assert (cloud.targets(), cloud.has("n2")) == (cloud.wanted("n1"), False)


@pytest.mark.parametrize("bad", INVALID_VALUES, ids=str)
def test_stop_with_an_invalid_value_succeeds(
    vip: Runner, cloud: Transit, bad: InvalidValue
) -> None:
    before = cloud.addresses("n2")
    stopped = vip.stop("n2", **bad.parameters)
    assert (stopped.code, stopped.requests) == (OK, [])
    assert cloud.addresses("n2") == before


# --- the preflight --------------------------------------------------------------------------


def test_preflight_of_a_good_configuration(vip: Runner, cloud: Transit) -> None:
    """All twelve routes are tested on the active node, too. Equal results share a line."""
    for where in ("n1", "n2"):
        checked = vip(where, "validate-all", depth=10)
        assert (checked.code, checked.reasons) == (OK, [])
        lines = checked.stderr.splitlines()
        assert all(line.startswith("ok: ") for line in lines)
        for word in (VIP, *REGIONS):
            assert word in checked.stderr
        assert sum(f"of {VIP}/32 in " in line for line in lines) == 2
        replaced = [call for call in checked.calls() if call.startswith("Replace")]
        assert Counter(replaced) == {"ReplaceRoute": 6, "ReplaceTransitGatewayRoute": 6}
    assert (cloud.targets(), cloud.has("n2")) == (cloud.wanted("n1"), False)


def test_preflight_reports_missing_routes(vip: Runner, cloud: Transit) -> None:
    cloud.set_target(NEEDED, None)
    cloud.lab.fault("ec2", "denied", action="ReplaceTransitGatewayRoute", region=OSAKA)
    checked = vip("n2", "validate-all", depth=10, ip=f"{VIP} 10.2.0.5")
    found = "\n".join(errors(checked))
    assert "IAM denies ec2:ReplaceTransitGatewayRoute" in found
    assert 'ip="10.2.0.5" lies inside 10.2.0.0/16' in found
    assert cloud.id(NEEDED) in found
    assert checked.code in (DENIED, WRONG)
    assert len(checked.reasons) == 1


@pytest.mark.parametrize(
    ("table", "network"),
    [
        (f"{OSAKA}/main/private-a", "10.4.0.0/16"),
        (f"{OSAKA}/hub/vpcs", "10.4.0.0/16"),
        (f"{SINGAPORE}/hub/peers", "2001:db8:104::/56"),
    ],
)
def test_preflight_checks_the_return_path(
    vip: Runner, cloud: Transit, table: str, network: str
) -> None:
    """Singapore's packets reach the node, but its answers would not reach Singapore."""
    good = vip("n2", "validate-all", depth=10, ip=f"{VIP} {VIP6}")
    assert good.code == OK
    assert good.stderr.count("replies reach ") == 4, "two networks of each of two other VPCs"
    cloud.set_target(table, None, network)
    checked = vip("n2", "validate-all", depth=10, ip=f"{VIP} {VIP6}")
    assert checked.code == FAILED
    (line,) = errors(checked)
    assert all(word in line for word in (cloud.id(table), network, f"({SINGAPORE})"))
    cloud.lab.exec("n2", *line.rpartition(": ")[2].split())
    assert vip("n2", "validate-all", depth=10, ip=f"{VIP} {VIP6}").stderr == good.stderr


@pytest.mark.parametrize("kind", ["refuse", "denied"])
def test_preflight_with_a_silent_region(vip: Runner, cloud: Transit, kind: str) -> None:
    cloud.lab.fault("ec2", kind, region=SINGAPORE)
    checked = vip("n2", "validate-all", depth=10, api_timeout="1s")
    assert checked.code in (FAILED, DENIED)
    assert any(SINGAPORE in line for line in errors(checked))


# --- roles by region ------------------------------------------------------------------------


@pytest.fixture
def roles(cloud: Transit) -> Iterator[dict[str, str]]:
    """One role for Tokyo and one for Singapore; the nodes' own role has no permissions there."""

    def iam(operation: str, **params: Any) -> Any:
        return cloud.lab.control.aws(TOKYO, "iam", operation, **params)

    trust = trusting(iam("GetRole", RoleName=ROLE)["Role"]["Arn"])
    names = {TOKYO: "mover-tokyo", SINGAPORE: "mover-singapore"}
    found = {}
    for region, name in names.items():
        made = iam("CreateRole", RoleName=name, AssumeRolePolicyDocument=trust)
        cloud.lab.control.set_policy(name, [_only(region, "ec2:*")])
        found[region] = made["Role"]["Arn"]
    cloud.lab.control.set_policy(ROLE, [_only(OSAKA, "ec2:*"), allow("sts:AssumeRole")])
    yield found
    for name in names.values():
        cloud.lab.control.set_policy(name, [])
        iam("DeleteRole", RoleName=name)


def _only(region: str, *actions: str) -> dict[str, Any]:
    """Return a policy for one region."""
    return allow(*actions, Condition={"StringEquals": {"aws:RequestedRegion": region}})


@pytest.mark.parametrize("separator", [" ", ","])
def test_role_of_a_region_is_used_only_there(
    vip: Runner, cloud: Transit, roles: dict[str, str], separator: str
) -> None:
    pairs = {"role_arn": separator.join(f"{region}={arn}" for region, arn in roles.items())}
    started = vip.start("n2", **pairs)
    assert (started.code, started.stderr) == (OK, "")
    assert started.calls("sts") == ["AssumeRole"] * 2
    assert cloud.targets() == cloud.wanted("n2")
    warm = vip.monitor("n2", **pairs)
    assert (warm.code, warm.calls("sts"), warm.calls("imds")) == (OK, [], [])


def test_missing_role_affects_one_region(
    vip: Runner, cloud: Transit, roles: dict[str, str]
) -> None:
    started = vip.start("n2", role_arn=f"{TOKYO}={roles[TOKYO]}")
    assert started.code == OK
    assert "IAM denies ec2:" in started.stderr
    assert started.calls("sts") == ["AssumeRole"]
    written = {entry["region"] for entry in started.asked("ec2") if "Replace" in entry["action"]}
    assert written == {TOKYO, OSAKA}
    seen = vip.monitor("n2", role_arn=f"{TOKYO}={roles[TOKYO]}")
    assert seen.code == DEGRADED
    assert SINGAPORE in seen.stderr


def test_one_role_for_all_other_regions(vip: Runner, cloud: Transit, roles: dict[str, str]) -> None:
    """An ARN without a region applies to every region that has no own entry."""
    cloud.lab.control.set_policy("mover-tokyo", [allow("ec2:*")])
    cloud.lab.control.set_policy(ROLE, [allow("sts:AssumeRole")])
    started = vip.start("n2", role_arn=roles[TOKYO])
    assert (started.code, started.stderr) == (OK, "")
    assert started.calls("sts") == ["AssumeRole"]
    assert cloud.targets() == cloud.wanted("n2")
