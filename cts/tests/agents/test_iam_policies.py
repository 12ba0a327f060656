# SPDX-License-Identifier: GPL-2.0-or-later
"""The policies in xml/iam are sufficient for every agent, and need each of their permissions."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

import pytest
from faults.agents import health_probe_parameters
from harness.agent_metadata import WITHOUT_POLICY
from harness.agent_runner import Outcome, Runner, agents
from harness.aws_daemon import allow
from harness.ec2 import ROLE, ROUTE, ROUTE6, Ec2, actions_of
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, DENIED, FAILED, NOT_RUNNING, OK, errors
from harness.transit_gateways import SINGAPORE, Transit
from lab.handle import Lab
from lab.state import REPOSITORY
from lab.topology import PUBLIC_IP, REGION, SECONDARY, VIP, VIP6, ZONE

LAB_NAME = lab_name("permissions")
# The resource is on another node at first.
NODE, ELSEWHERE, NODES = "n3", "n1", 3
IP6 = "2001:db8:100:2::50"
DENIALS = re.compile(r"IAM denies (\w+:\w+)[;,]")


@dataclass(frozen=True)
class Use:
    """A way to run an agent that uses all its permissions."""

    # Returns the agent's parameters, and creates the objects they refer to.
    prepare: Callable[[Ec2], dict[str, str]]
    # The depth of its monitor, and the monitor's result when nothing is wrong.
    depth: int = 10
    monitored: int = OK
    scenario: str = "complete"
    # Permissions that the preflight does not need, or cannot test without using them.
    untried: frozenset[str] = field(default_factory=frozenset)
    # Permissions that only the preflight needs.
    preflight_only: frozenset[str] = field(default_factory=frozenset)


def _route_table_vip(cloud: Ec2) -> dict[str, str]:
    """One route is missing, the others have another target, and the source/destination check is
    on.
    """
    for table in ("private-a", "private-c"):
        for route in (ROUTE, ROUTE6):
            cloud.set_route(table, cloud.eni(ELSEWHERE), route)
    cloud.change_route("Delete", "private-c", ROUTE)
    cloud.set_check(cloud.eni(NODE), True)
    return {
        "ip": f"{VIP} {VIP6}",
        "route_tables": f"{cloud.table('private-a')} {cloud.table('private-c')}",
        "create_routes": "true",
        "disable_source_dest_check": "true",
    }


def _elastic_ip(cloud: Ec2) -> dict[str, str]:
    cloud.associate(PUBLIC_IP, cloud.eni(ELSEWHERE))
    return {"public_ip": PUBLIC_IP}


def _secondary_ip(cloud: Ec2) -> dict[str, str]:
    cloud.assign(cloud.eni(ELSEWHERE), SECONDARY, IP6)
    return {"ip": f"{SECONDARY} {IP6}"}


def _route53_record(cloud: Ec2) -> dict[str, str]:
    """The name has a value that belongs to no node."""
    zones = cloud.lab.control.aws(REGION, "route53", "ListHostedZones")["HostedZones"]
    (zone,) = (item["Id"] for item in zones if item["Config"]["PrivateZone"])
    value = {"Name": f"db.{ZONE}", "Type": "A", "TTL": 10}
    value["ResourceRecords"] = [{"Value": "192.0.2.1"}]
    batch = {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": value}]}
    change = {"HostedZoneId": zone, "ChangeBatch": batch}
    cloud.lab.control.aws(REGION, "route53", "ChangeResourceRecordSets", **change)
    cloud.lab.control.settings(insync_delay_s=1)
    return {"name": f"db.{ZONE}", "zone": ZONE}


def _transit_gateway_vip(cloud: Ec2) -> dict[str, str]:
    """One route is missing, the others have another target, and the source/destination check is
    on.
    """
    transit = Transit(cloud.lab)
    for route in (ROUTE, ROUTE6):
        transit.set_targets(transit.wanted("n2", route), route)
    transit.set_target(f"{SINGAPORE}/hub/vpcs", None, ROUTE)
    transit.set_check(transit.eni(NODE), True)
    return {
        "ip": f"{VIP} {VIP6}",
        "create_routes": "true",
        "disable_source_dest_check": "true",
    }


USES = {
    "elastic-ip": Use(_elastic_ip),
    "nlb-health-probe": Use(
        # With `drain` the preflight also reads the health check's settings.
        lambda cloud: health_probe_parameters(cloud.lab) | {"drain": "1s"},
        depth=20,
        monitored=DEGRADED,
        preflight_only=frozenset(("elasticloadbalancing:DescribeTargetGroups",)),
    ),
    "route-table-vip": Use(_route_table_vip, untried=frozenset(("ec2:DescribeNetworkInterfaces",))),
    "route53-record": Use(_route53_record),
    "secondary-ip": Use(_secondary_ip),
    "transit-gateway-vip": Use(
        _transit_gateway_vip,
        scenario="regions",
        untried=frozenset(("ec2:DescribeNetworkInterfaces",)),
    ),
}


def policy_of(agent: str) -> dict[str, Any]:
    """Return the policy that users are told to attach."""
    return json.loads((REPOSITORY / "xml" / "iam" / f"{agent}.json").read_text())


UNUSED = {
    # Only a node with two interfaces needs this; test_packet_path.py tests that.
    ("elastic-ip", "ec2:DescribeNetworkInterfaces"),
    # Its lack is only a note; test_elastic_ip.py tests that.
    ("elastic-ip", "ec2:DescribeRouteTables"),
    # Only a resource without `drain` uses this; test_nlb_health_probe.py tests that.
    ("nlb-health-probe", "elasticloadbalancing:DescribeTargetGroupAttributes"),
}
TAKEN = [
    (agent, item)
    for agent in sorted(USES)
    for item in actions_of(policy_of(agent))
    if (agent, item) not in UNUSED
]


def run_all(machines: Lab, agent: str, *allowed: str | dict[str, Any]) -> dict[str, Outcome]:
    """Run all actions of an agent, with cold caches and these permissions."""
    use = USES[agent]
    cloud = Ec2(machines)
    cloud.remove_faults()
    runner = Runner(machines, agent, **use.prepare(cloud))
    runner.clean()
    documents = [item if isinstance(item, dict) else allow(item) for item in allowed]
    machines.control.set_policy(ROLE, documents)
    try:
        steps = (("validate-all", 10), ("start", None), ("monitor", use.depth), ("stop", None))
        return {
            action: runner(NODE, action, depth=depth, interval_ms=10000 if depth else None)
            for action, depth in steps
        }
    finally:
        cloud.remove_faults()
        assert runner.stop(NODE).code == OK
        runner.check_secrets()


def test_every_agent_with_a_policy_is_tested() -> None:
    policies = {path.stem for path in (REPOSITORY / "xml" / "iam").glob("*.json")}
    # test_fence_ec2_instance.py tests the policy of the fence agent.
    assert set(USES) == policies - {"fence_ec2_instance"} == set(agents()) - WITHOUT_POLICY


@pytest.mark.parametrize("agent", sorted(USES))
def test_policy_is_sufficient(labs: Callable[[str], Lab], agent: str) -> None:
    done = run_all(labs(USES[agent].scenario), agent, policy_of(agent))
    codes = {action: outcome.code for action, outcome in done.items()}
    monitored = USES[agent].monitored
    assert codes == {"validate-all": OK, "start": OK, "monitor": monitored, "stop": OK}
    assert not any(DENIALS.search(outcome.stderr) for outcome in done.values())


@pytest.mark.parametrize(("agent", "missing"), TAKEN)
def test_each_permission_is_needed_and_named(
    labs: Callable[[str], Lab], agent: str, missing: str
) -> None:
    left = [item for item in actions_of(policy_of(agent)) if item != missing]
    done = run_all(labs(USES[agent].scenario), agent, *left)
    said = {action: DENIALS.findall(outcome.stderr) for action, outcome in done.items()}
    named = {item for items in said.values() for item in items}
    assert named == {missing}
    found = any(missing in line for line in errors(done["validate-all"]))
    assert found == (missing not in USES[agent].untried)
    call = missing.partition(":")[2]
    needed = [action for action in done if action != "validate-all" and call in done[action].stderr]
    only = missing in USES[agent].preflight_only
    assert bool(needed) != only, "it is asked for and never used"
    codes = {action: outcome.code for action, outcome in done.items()}
    assert codes["validate-all"] == (DENIED if found else OK)
    is_partial = re.search(r"\([1-9]\d* of \d+ (routes )?moved", done["start"].stderr) is not None
    assert codes["start"] in (OK, DENIED if missing in said["start"] and not is_partial else FAILED)
    assert codes["monitor"] in (OK, DEGRADED, NOT_RUNNING)
    assert codes["stop"] == OK
