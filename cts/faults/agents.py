# SPDX-License-Identifier: GPL-2.0-or-later
"""The agents of the fault matrix: their actions, and the calls to AWS that each action makes."""

from collections.abc import Callable
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any

from harness import owners
from harness.agent_runner import INTERVAL_MS, Runner
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from harness.transit_gateways import Transit
from lab.aws.request_log import is_read
from lab.handle import Lab
from lab.topology import PUBLIC_IP, REGION, SECONDARY, VIP, ZONE

from faults.drift import DRIFTS, Drift, place_record
from faults.losses import GROUP

# The node that has the resource at the start of each cell.
ACTIVE = "n1"
# In a lab with several regions: a region with clients and no node.
REMOTE = "ap-southeast-1"

PROBE, PROBE_STANDBY = "probe", "probe-standby"
MONITOR, DEEP, STANDBY = "monitor", "monitor-deep", "monitor-standby"
RELOAD, REPAIR, VALIDATE = "reload", "repair", "validate"
STOP, START = "stop", "start"
# Actions that restore a part that has drifted.
REPAIRS = (RELOAD, REPAIR)


@dataclass(frozen=True)
class Action:
    """One way to run an agent; `healthy` is its exit code when nothing is wrong."""

    # Runs on the node that may take the resource over.
    on_standby: bool
    verb: str
    healthy: int
    # Exit code if a permanent fault blocks a required call.
    code_if_blocked: int
    options: dict[str, Any] = field(default_factory=dict)
    environment: dict[str, str] = field(default_factory=dict)


_RECURRING = {"interval_ms": INTERVAL_MS}
_PREFLIGHT = {"depth": 10}
_STOPPED = {"OCF_RESKEY_CRM_meta_role": "Stopped"}
ACTIONS = {
    PROBE: Action(False, "monitor", OK, OK, {}),
    PROBE_STANDBY: Action(True, "monitor", NOT_RUNNING, NOT_RUNNING, {}),
    MONITOR: Action(False, "monitor", OK, DEGRADED, _RECURRING),
    DEEP: Action(False, "monitor", OK, DEGRADED, _RECURRING),
    STANDBY: Action(True, "monitor", NOT_RUNNING, NOT_RUNNING, _RECURRING, _STOPPED),
    # The service keeps running, whatever the result.
    RELOAD: Action(False, "reload-agent", OK, OK),
    VALIDATE: Action(True, "validate-all", OK, FAILED, _PREFLIGHT),
    REPAIR: Action(False, "monitor", OK, DEGRADED, _RECURRING | {"on_drift": "repair"}),
    STOP: Action(False, "stop", OK, OK),
    START: Action(True, "start", OK, FAILED),
}
# In this order. The actions of one step run at the same time, on different nodes.
STEPS = (
    (PROBE, VALIDATE),
    (MONITOR, STANDBY),
    (DEEP,),
    # This probe does not call AWS, so the drift of the same step does not affect it.
    (RELOAD, PROBE_STANDBY),
    (REPAIR,),
    (STOP,),
    (START,),
)


@dataclass(frozen=True)
class Agent:
    """The data of an agent that calls AWS."""

    name: str
    service: str
    # Returns the agent's parameters, and creates the objects they refer to.
    parameters: Callable[[Lab], dict[str, str]]
    # Returns the nodes that have the resource according to AWS. For agents whose resource exists
    # only on nodes, these report it.
    owners: Callable[[Lab], AbstractSet[str | None]]
    # Assigns the resource to a node at AWS; does nothing if the resource exists only on nodes.
    place: Callable[[Lab, str], None]
    # The calls of each action to the service, when nothing is wrong and the caches are warm.
    # Actions that are not listed make no calls.
    calls: dict[str, tuple[str, ...]]
    # A stop leaves the assignment at AWS, and the next owner replaces it.
    stays_at_aws: bool = False
    # Actions that use instance metadata with warm caches. With cold caches every call to AWS needs
    # them.
    metadata_actions: frozenset[str] = frozenset()
    # The depth at which a monitor always calls AWS; None means depth 0.
    depth: int | None = None
    # The result of such a monitor in this lab, when nothing is wrong.
    deep_code: int = OK
    deep_texts: tuple[str, ...] = ()
    # The lab's scenario, and the node that may take over. It is in the subnet of the active node,
    # so that a secondary address can move.
    scenario: str = "complete"
    other: str = "n3"
    # Those of its calls that go to REMOTE.
    remote_calls: dict[str, tuple[str, ...]] = field(default_factory=dict)

    # Additional calls of a monitor with an empty cache.
    cold_calls: tuple[str, ...] = ()
    # Its calls are rate-limited on the node, so no quota refuses them.
    rate_limited: bool = False

    # The maximum number of parallel calls of one kind to one region.
    parallel_calls: int = 1
    # Actions that send all their calls in parallel, so no fault can occur between two of them.
    in_parallel: frozenset[str] = frozenset()

    @property
    def at_aws(self) -> bool:
        """Whether the owner is recorded at AWS, and not on each node."""
        return self.service != "elasticloadbalancing"

    def node(self, action: str) -> str:
        """Return the node on which an action runs."""
        return self.other if ACTIONS[action].on_standby else ACTIVE

    @property
    def words(self) -> dict[str, str]:
        """The placeholders in the texts of a row: the service, and its error codes."""
        if self.service == "ec2":
            own = {"throttled": "RequestLimitExceeded", "expired": "RequestExpired"}
        else:
            own = {"throttled": "Throttling", "expired": "ExpiredToken"}
        return {"service": self.service, **own}

    @property
    def drift(self) -> Drift | None:
        """The agent's drift; None if the agent has no part that can drift."""
        return DRIFTS.get(self.name)

    def writes(self, action: str) -> int:
        """Return how many calls of an action change AWS. A preflight only checks permissions."""
        return 0 if action == VALIDATE else _writes(self.calls.get(action, ()))

    def remote_writes(self, action: str) -> int:
        """Return how many of them go to REMOTE."""
        return _writes(self.remote_calls.get(action, ()))


def _writes(calls: tuple[str, ...]) -> int:
    return sum(not is_read(call) for call in calls)


def _eni(lab: Lab, where: str) -> str:
    return lab.topology.member(where).enis[0].id


def _ec2(lab: Lab, operation: str, **params: Any) -> Any:
    return lab.control.aws(REGION, "ec2", operation, **params)


_ROUTE = f"{VIP}/32"


def _place_routes(lab: Lab, where: str) -> None:
    for table in lab.state()["regions"][REGION]["route_tables"]:
        if any(route["destination"] == _ROUTE for route in table["routes"]):
            given = {"RouteTableId": table["id"], "DestinationCidrBlock": _ROUTE}
            _ec2(lab, "ReplaceRoute", NetworkInterfaceId=_eni(lab, where), **given)


def _place_elastic_ip(lab: Lab, where: str) -> None:
    given = {"AllocationId": owners.elastic_ip(lab)["id"], "AllowReassociation": True}
    _ec2(lab, "AssociateAddress", NetworkInterfaceId=_eni(lab, where), **given)


def _place_secondary(lab: Lab, where: str) -> None:
    given = {"PrivateIpAddresses": [SECONDARY], "AllowReassignment": True}
    _ec2(lab, "AssignPrivateIpAddresses", NetworkInterfaceId=_eni(lab, where), **given)


_PORT = 3999


def health_probe_parameters(lab: Lab) -> dict[str, str]:
    """Create a target group that no load balancer uses, so that its health never changes."""

    def elb(operation: str, **params: Any) -> Any:
        return lab.control.aws(REGION, "elasticloadbalancing", operation, **params)

    groups = elb("DescribeTargetGroups")["TargetGroups"]
    arns = [group["TargetGroupArn"] for group in groups if group["TargetGroupName"] == GROUP]
    if not arns:
        options = {"Name": GROUP, "Protocol": "TCP", "Port": _PORT, "TargetType": "instance"}
        made = elb("CreateTargetGroup", VpcId=lab.topology.vpcs[0].id, **options)
        arns = [made["TargetGroups"][0]["TargetGroupArn"]]
        targets = [{"Id": node.instance} for node in lab.topology.nodes.values()]
        elb("RegisterTargets", TargetGroupArn=arns[0], Targets=targets)
    return {"port": str(_PORT), "target_group_arn": arns[0]}


def _listening(lab: Lab) -> set[str]:
    runner = Runner(lab, "nlb-health-probe")
    return {where for where in lab.topology.nodes if runner.processes(where)}


def _place_nothing(_lab: Lab, where: str) -> None:
    raise AssertionError(f"AWS cannot assign a listener to {where}")


def _place_everywhere(lab: Lab, where: str) -> None:
    transit = Transit(lab)
    for table, target in transit.wanted(where).items():
        transit.set_target(table, target, again=True)


_FIND_ROUTES, _FIND_ADDRESS, _FIND_HOLDER = (
    "DescribeRouteTables",
    "DescribeAddresses",
    "DescribeNetworkInterfaces",
)
_LIST_RECORDS = "ListResourceRecordSets"

# The calls for each region: its VPC tables, and each of its two Transit Gateway tables. A start
# ignores the cached gateways.
_GATEWAYS = (
    "DescribeTransitGatewayRouteTables",
    "DescribeTransitGatewayAttachments",
    "DescribeTransitGatewayPeeringAttachments",
)
_LOOK = (_FIND_ROUTES, "SearchTransitGatewayRoutes", "SearchTransitGatewayRoutes")
_TURN = ("ReplaceTransitGatewayRoute", "ReplaceTransitGatewayRoute")
_DRIFTED = ("ReplaceRoute", *_TURN)
_OWN_TABLES = ("ReplaceRoute", "ReplaceRoute", *_TURN)

# A validation lists all tables of the VPC. One lacks the route, so it lists the interfaces too.
_SUBNETS = (_FIND_ROUTES, _FIND_HOLDER)

AGENTS = [
    Agent(
        "route-table-vip",
        "ec2",
        lambda _lab: {"ip": VIP},
        lambda lab: owners.of_routes(lab, VIP),
        _place_routes,
        {
            **dict.fromkeys((PROBE, MONITOR, STANDBY), (_FIND_ROUTES,)),
            RELOAD: (_FIND_ROUTES, _FIND_ROUTES, "ReplaceRoute", _FIND_ROUTES),
            REPAIR: (_FIND_ROUTES, "ReplaceRoute", _FIND_ROUTES),
            VALIDATE: (_FIND_ROUTES, "ReplaceRoute", "ReplaceRoute", _FIND_HOLDER, *_SUBNETS),
            START: (_FIND_ROUTES, "ReplaceRoute", "ReplaceRoute", _FIND_ROUTES),
        },
        stays_at_aws=True,
    ),
    Agent(
        "elastic-ip",
        "ec2",
        lambda _lab: {"public_ip": PUBLIC_IP},
        owners.of_elastic_ip,
        _place_elastic_ip,
        {
            **dict.fromkeys((DEEP, STANDBY), (_FIND_ADDRESS,)),
            RELOAD: (_FIND_ADDRESS, _FIND_ADDRESS, "AssociateAddress"),
            REPAIR: (_FIND_ADDRESS, "AssociateAddress"),
            VALIDATE: (_FIND_ADDRESS, "AssociateAddress", "DisassociateAddress", _FIND_ROUTES),
            STOP: (_FIND_ADDRESS, "DisassociateAddress"),
            START: (_FIND_ADDRESS, "AssociateAddress", _FIND_ADDRESS),
        },
        metadata_actions=frozenset((PROBE, MONITOR)),
        depth=10,
    ),
    Agent(
        "secondary-ip",
        "ec2",
        lambda _lab: {"ip": SECONDARY},
        owners.of_secondary,
        _place_secondary,
        {
            **dict.fromkeys((DEEP, STANDBY), (_FIND_HOLDER,)),
            RELOAD: (_FIND_HOLDER, _FIND_HOLDER, "AssignPrivateIpAddresses"),
            REPAIR: (_FIND_HOLDER, "AssignPrivateIpAddresses"),
            VALIDATE: (_FIND_HOLDER, "AssignPrivateIpAddresses", "UnassignPrivateIpAddresses"),
            STOP: (_FIND_HOLDER, "UnassignPrivateIpAddresses"),
            START: (_FIND_HOLDER, "AssignPrivateIpAddresses", _FIND_HOLDER),
        },
        metadata_actions=frozenset((PROBE, MONITOR)),
        depth=10,
    ),
    Agent(
        "route53-record",
        "route53",
        lambda _lab: {"name": f"db.{ZONE}", "zone": ZONE},
        lambda lab: owners.of_record(lab, "A", "AAAA"),
        place_record,
        {
            **dict.fromkeys((PROBE, MONITOR, STANDBY), (_LIST_RECORDS,)),
            RELOAD: (_LIST_RECORDS, _LIST_RECORDS, "ChangeResourceRecordSets", _LIST_RECORDS),
            REPAIR: (_LIST_RECORDS, "ChangeResourceRecordSets", _LIST_RECORDS),
            VALIDATE: (
                "ListHostedZonesByName",
                _LIST_RECORDS,
                "GetHostedZone",
                "GetChange",
                "ChangeResourceRecordSets",
            ),
            START: (_LIST_RECORDS, "ChangeResourceRecordSets", _LIST_RECORDS),
        },
        stays_at_aws=True,
        cold_calls=("ListHostedZonesByName",),
        rate_limited=True,
    ),
    Agent(
        "nlb-health-probe",
        "elasticloadbalancing",
        health_probe_parameters,
        _listening,
        _place_nothing,
        {
            DEEP: ("DescribeTargetHealth",),
            VALIDATE: ("DescribeTargetHealth", "DescribeTargetGroupAttributes"),
        },
        depth=20,
        deep_code=DEGRADED,
        deep_texts=(": Target.NotInUse; ",),
    ),
    Agent(
        "transit-gateway-vip",
        "ec2",
        lambda _lab: {"ip": VIP},
        lambda lab: Transit(lab).owners(),
        _place_everywhere,
        {
            PROBE: _LOOK,
            **dict.fromkeys((MONITOR, STANDBY), _LOOK * 3),
            RELOAD: (*_LOOK * 5, *_GATEWAYS * 3, *_DRIFTED),
            REPAIR: (*_LOOK * 9, *_GATEWAYS * 3, *_DRIFTED),
            # It also reads the return path and the interfaces of the attachments, and tries each write.
            VALIDATE: (
                *(*_LOOK * 5, _FIND_ROUTES, *_GATEWAYS * 3),
                *(*_OWN_TABLES * 3, _FIND_HOLDER, _FIND_HOLDER, *_SUBNETS),
            ),
            # It writes every route, and at the end it reads its own region again.
            START: (*_LOOK * 4, *_GATEWAYS * 3, *_OWN_TABLES * 3),
        },
        stays_at_aws=True,
        scenario="regions",
        other="n2",
        remote_calls={
            MONITOR: _LOOK,
            STANDBY: _LOOK,
            RELOAD: (*_LOOK, *_GATEWAYS, _TURN[0]),
            # A repair does not change other regions while one of them is silent.
            REPAIR: (*_LOOK, *_GATEWAYS, *_TURN),
            VALIDATE: _LOOK,
            START: (*_LOOK, *_GATEWAYS, *_OWN_TABLES),
        },
        cold_calls=_GATEWAYS * 3,
        parallel_calls=2,
        in_parallel=frozenset((PROBE, MONITOR, STANDBY)),
    ),
]
