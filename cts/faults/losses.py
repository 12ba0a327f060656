# SPDX-License-Identifier: GPL-2.0-or-later
"""Real losses: an agent's resource is changed or removed by somebody else.

These are rows of the fault matrix. An outage of AWS must not stop a healthy service, but the next
recurring monitor must detect every real loss.
"""

import signal
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from harness.agent_runner import Runner
from harness.ec2 import END_TIMEOUT_S, ROUTE, Ec2
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, WRONG
from harness.transit_gateways import TOKYO, Transit
from lab.handle import Lab
from lab.process import Process
from lab.state import until
from lab.topology import PUBLIC_IP, SECONDARY, VIP, ZONE

# The node that runs the resource, nodes in the same and in another region that may take it over,
# and route tables in the scenario with several regions.
HOME, OTHER, FAR = "n1", "n3", "n2"
TABLES = (f"{TOKYO}/main/private-a", f"{TOKYO}/main/private-c")


def _do_nothing(_lab: Lab) -> None:
    """Do nothing; the next start repairs most losses."""


@dataclass(frozen=True)
class Loss:
    """One way in which an agent's resource is lost while it runs on HOME."""

    # Causes the loss; None: AWS assigns the resource to the node that may take it over.
    cause: Callable[[Lab], None] | None
    # Exit code of the recurring monitor.
    code: int
    # Texts that name what was lost and where.
    says: tuple[str, ...]
    # The nodes that AWS then leads clients to; None stands for a route without a node.
    owners: frozenset[str | None]
    # The writes of a stop and of a start on the other node; None: as without a loss.
    stop_writes: int | None = None
    start_writes: int | None = None
    # Exit code and texts of a start on the other node.
    start: int = OK
    start_says: tuple[str, ...] = ()
    # The start succeeds with a warning.
    start_warns: bool = False
    # The nodes that AWS leads clients to after the start; None: the other node after a success,
    # else as before it.
    start_owners: frozenset[str | None] | None = None
    # Only a monitor with a higher depth detects the loss.
    deep_only: bool = False
    # Only a recurring monitor detects the loss, from its cache.
    needs_cache: bool = False
    # Exit code of a probe; None: that of the monitor, or OK if the monitor is degraded.
    probe: int | None = None
    # A stop succeeds with a warning; `stopped` is the exit code of a probe after it.
    stop_warns: bool = False
    stopped: int = NOT_RUNNING
    # Texts that say why the drift cannot be repaired: a reload warns, a repair reports the drift.
    no_repair_says: tuple[str, ...] = ()
    # Restores what a start does not.
    undo: Callable[[Lab], None] = _do_nothing

    @property
    def probe_code(self) -> int:
        """Exit code of a probe."""
        if self.probe is not None:
            return self.probe
        return OK if self.code == DEGRADED else self.code


def _unharmed(_lab: Lab) -> None:
    """Do nothing: the resource is complete, and the node lacks something that only some actions
    need.
    """


NOBODY: frozenset[str | None] = frozenset()


def _on(*owners: str | None) -> frozenset[str | None]:
    return frozenset(owners)


# --- routes of a VPC -----------------------------------------------------------------------


def _tables(lab: Lab) -> list[str]:
    return sorted(Ec2(lab).targets())


def _point_all(lab: Lab, eni: str) -> None:
    for table in _tables(lab):
        Ec2(lab).set_route(table, eni)


def _create_unattached_eni(lab: Lab) -> str:
    """Create an ENI that is not attached."""
    subnet = lab.topology.vpcs[0].subnets["private-a"].id
    made = Ec2(lab).call("CreateNetworkInterface", SubnetId=subnet)
    return made["NetworkInterface"]["NetworkInterfaceId"]


def _delete_eni(lab: Lab, eni: str) -> None:
    Ec2(lab).call("DeleteNetworkInterface", NetworkInterfaceId=eni)


def _routes_to_deleted_eni(lab: Lab) -> None:
    eni = _create_unattached_eni(lab)
    _point_all(lab, eni)
    _delete_eni(lab, eni)


def _one_route_to_hole(lab: Lab) -> None:
    eni = _create_unattached_eni(lab)
    Ec2(lab).set_route(_tables(lab)[0], eni)
    _delete_eni(lab, eni)


def _one_route_to_other(lab: Lab) -> None:
    Ec2(lab).set_route(_tables(lab)[0], Ec2(lab).eni(OTHER))


def _delete_routes(lab: Lab) -> None:
    for table in _tables(lab):
        Ec2(lab).change_route("Delete", table)


def _delete_one_route(lab: Lab) -> None:
    Ec2(lab).change_route("Delete", _tables(lab)[0])


def _create_routes(lab: Lab) -> None:
    for table in ("private-a", "private-c"):
        Ec2(lab).set_route(table, Ec2(lab).eni(HOME))


def _remove_address(address: str) -> Callable[[Lab], None]:
    return lambda lab: Ec2(lab).remove(HOME, address)


def _gone(address: str) -> tuple[str, ...]:
    return (f"{address} is not on this node",)


EXTRA = [f"extra-{number}" for number in range(3, 11)]


def _create_tables(lab: Lab) -> None:
    """Add route tables with the route, up to ten."""
    cloud = Ec2(lab)
    for name in EXTRA:
        tags = [{"ResourceType": "route-table", "Tags": [{"Key": "Name", "Value": name}]}]
        cloud.call("CreateRouteTable", VpcId=cloud.vpc(), TagSpecifications=tags)
        cloud.set_route(name, cloud.eni(HOME))


def _delete_tables(lab: Lab) -> None:
    for name in EXTRA:
        Ec2(lab).call("DeleteRouteTable", RouteTableId=Ec2(lab).table(name))


def refuse_one_table(lab: Lab, where: str) -> None:
    """Deny a node's writes to one route table of its region."""
    cloud = Ec2(lab, lab.topology.member(where).region)
    table = cloud.table(min(cloud.targets()))
    lab.fault("ec2", "denied", action="ReplaceRoute", node=where, match={"RouteTableId": table})


# --- routes over regions -------------------------------------------------------------------


def _home_routes_to_deleted_eni(lab: Lab, tables: tuple[str, ...] = TABLES) -> None:
    cloud = Transit(lab)
    eni = cloud.create_unattached_eni(TOKYO)
    cloud.set_targets(dict.fromkeys(tables, eni))
    _delete_eni(lab, eni)


def _one_home_route_to_hole(lab: Lab) -> None:
    _home_routes_to_deleted_eni(lab, TABLES[:1])


def _lead(target: str | None, *tables: str) -> Callable[[Lab], None]:
    targets = dict.fromkeys(tables, target)
    return lambda lab: Transit(lab).set_targets(targets)


def _create_home_routes(lab: Lab) -> None:
    _lead(Transit(lab).eni(HOME), *TABLES)(lab)


def _one_home_route_to_other(lab: Lab) -> None:
    _lead(Transit(lab).eni(OTHER), TABLES[0])(lab)


# --- addresses and records -----------------------------------------------------------------


def _elastic_ip_to_deleted_eni(lab: Lab) -> None:
    eni = _create_unattached_eni(lab)
    Ec2(lab).associate(PUBLIC_IP, eni)
    _delete_eni(lab, eni)


def _disassociate(lab: Lab) -> None:
    Ec2(lab).disassociate(PUBLIC_IP)


def _secondary_to_deleted_eni(lab: Lab) -> None:
    eni = _create_unattached_eni(lab)
    Ec2(lab).assign(eni, SECONDARY)
    _delete_eni(lab, eni)


def _unassign(lab: Lab) -> None:
    Ec2(lab).unassign([SECONDARY])


NAME = f"db.{ZONE}"


def _delete_records(lab: Lab) -> None:
    region = lab.topology.vpcs[0].region
    zone = {"HostedZoneId": next(zone["id"] for zone in lab.state()["zones"] if zone["private"])}
    sets = lab.control.aws(region, "route53", "ListResourceRecordSets", **zone)
    changes = [
        {"Action": "DELETE", "ResourceRecordSet": record}
        for record in sets["ResourceRecordSets"]
        if record["Name"] == NAME
    ]
    batch = {"ChangeBatch": {"Changes": changes}}
    lab.control.aws(region, "route53", "ChangeResourceRecordSets", **zone, **batch)


# --- a port --------------------------------------------------------------------------------


PORT_AGENT, GROUP = "nlb-health-probe", "faults"


def _wait_stopped(process: Process, what: str) -> None:
    until(lambda: process.stopped, END_TIMEOUT_S, what)


def _to_listener(number: signal.Signals) -> Callable[[Lab], None]:
    def send(lab: Lab) -> None:
        for process in Runner(lab, PORT_AGENT).processes(HOME):
            process.signal(number)
            _wait_stopped(process, "its end" if number == signal.SIGKILL else "its rest")

    return send


def _targets(verb: str) -> Callable[[Lab], None]:
    """Deregister HOME from the agent's target group, or register it again."""

    def change(lab: Lab) -> None:
        region = lab.topology.vpcs[0].region

        def elb(operation: str, **params: Any) -> Any:
            return lab.control.aws(region, "elasticloadbalancing", operation, **params)

        groups = elb("DescribeTargetGroups")["TargetGroups"]
        (arn,) = (item["TargetGroupArn"] for item in groups if item["TargetGroupName"] == GROUP)
        target = {"Id": lab.topology.nodes[HOME].instance}
        elb(f"{verb}Targets", TargetGroupArn=arn, Targets=[target])

    return change


# --- losses by row and agent ---------------------------------------------------------------

ROUTES, REGIONS = "route-table-vip", "transit-gateway-vip"
ELASTIC, SECOND, RECORD, PORT = "elastic-ip", "secondary-ip", "route53-record", PORT_AGENT

_NO_ENI = "no interface of AWS stands behind it"
_NO_ROUTE = "no route stands behind it"
_NO_ADDRESS = "it has no address on the interface"
_NOT_AT_AWS = "AWS has nothing of it that could be taken"
_HOLE = "blackholes"
_NO_PROCESS = "nothing of it runs between two actions"

# By the id of the row: its title, and the loss of each agent or the reason why there is none.
LOSSES: dict[str, tuple[str, dict[str, Loss | str]]] = {
    "R3": (
        "the interface that it leads to is gone",
        {
            ROUTES: Loss(_routes_to_deleted_eni, NOT_RUNNING, ("rtb-", _HOLE), _on("blackhole")),
            ELASTIC: Loss(
                _elastic_ip_to_deleted_eni,
                NOT_RUNNING,
                (f"{PUBLIC_IP} is associated with no interface",),
                NOBODY,
                stop_writes=0,
            ),
            SECOND: Loss(
                _secondary_to_deleted_eni,
                NOT_RUNNING,
                (f"{SECONDARY} is assigned to no interface in AWS",),
                NOBODY,
                stop_writes=0,
            ),
            REGIONS: Loss(
                _home_routes_to_deleted_eni, NOT_RUNNING, (TOKYO, "rtb-", _HOLE), _on(None)
            ),
            RECORD: _NO_ENI,
            PORT: _NO_ENI,
        },
    ),
    "R4": (
        "one of its routes is a blackhole",
        {
            ROUTES: Loss(_one_route_to_hole, DEGRADED, ("rtb-", _HOLE), _on(HOME, "blackhole")),
            REGIONS: Loss(
                _one_home_route_to_hole, DEGRADED, (TOKYO, "rtb-", _HOLE), _on(HOME, None)
            ),
            **dict.fromkeys((ELASTIC, SECOND, RECORD, PORT), _NO_ROUTE),
        },
    ),
    "R5": (
        "stolen by another node",
        {
            ROUTES: Loss(None, NOT_RUNNING, ("rtb-", " to eni-"), _on(OTHER)),
            ELASTIC: Loss(
                None,
                NOT_RUNNING,
                (f"{PUBLIC_IP} is associated with eni-", "not with this node"),
                _on(OTHER),
                stop_writes=0,
            ),
            SECOND: Loss(
                None,
                NOT_RUNNING,
                (f"{SECONDARY} is assigned to eni-", "not to this node"),
                _on(OTHER),
                stop_writes=0,
            ),
            RECORD: Loss(None, NOT_RUNNING, (NAME,), _on(OTHER), start_writes=0),
            REGIONS: Loss(None, NOT_RUNNING, (TOKYO, "rtb-"), _on(FAR)),
            PORT: _NOT_AT_AWS,
        },
    ),
    "R5-part": (
        "a part of it stolen by another node",
        {
            ROUTES: Loss(_one_route_to_other, DEGRADED, ("rtb-", " to eni-"), _on(HOME, OTHER)),
            REGIONS: Loss(_one_home_route_to_other, DEGRADED, (TOKYO, "rtb-"), _on(HOME, OTHER)),
            **dict.fromkeys((ELASTIC, SECOND, RECORD), "it is one and has no parts"),
            PORT: _NOT_AT_AWS,
        },
    ),
    "R6": (
        "deleted at AWS",
        {
            ROUTES: Loss(
                _delete_routes,
                NOT_RUNNING,
                (f"the VPC has no route to {ROUTE}",),
                NOBODY,
                start=WRONG,
                start_says=(f"no route to {ROUTE}", "run the aws command in pacemaker.log"),
                start_writes=0,
                undo=_create_routes,
            ),
            ELASTIC: Loss(
                _disassociate,
                NOT_RUNNING,
                (f"{PUBLIC_IP} is associated with no interface",),
                NOBODY,
                stop_writes=0,
            ),
            SECOND: Loss(
                _unassign,
                NOT_RUNNING,
                (f"{SECONDARY} is assigned to no interface in AWS",),
                NOBODY,
                stop_writes=0,
            ),
            RECORD: Loss(_delete_records, NOT_RUNNING, (NAME,), NOBODY),
            REGIONS: Loss(
                _lead(None, *TABLES),
                NOT_RUNNING,
                (TOKYO, ROUTE),
                _on(None),
                start_writes=10,
                undo=_create_home_routes,
            ),
            PORT: Loss(
                _targets("Deregister"),
                DEGRADED,
                ("target i-", ": Target.DeregistrationInProgress; "),
                _on(HOME),
                deep_only=True,
                undo=_targets("Register"),
            ),
        },
    ),
    "R6-part": (
        "a part of it deleted at AWS",
        {
            ROUTES: Loss(
                _delete_one_route,
                DEGRADED,
                ("rtb-", f"has lost its route to {ROUTE}", "create the route"),
                _on(HOME),
                needs_cache=True,
                start_writes=1,
                undo=_create_routes,
            ),
            REGIONS: Loss(
                _lead(None, TABLES[0]),
                DEGRADED,
                (TOKYO, "rtb-", f"has lost its route to {ROUTE}"),
                _on(HOME, None),
                needs_cache=True,
                start_writes=11,
                undo=_create_home_routes,
            ),
            **dict.fromkeys((ELASTIC, SECOND, RECORD), "it is one and has no parts"),
            PORT: _NOT_AT_AWS,
        },
    ),
    "R7": (
        "removed from the node by hand",
        {
            ROUTES: Loss(_remove_address(VIP), NOT_RUNNING, _gone(VIP), _on(HOME)),
            SECOND: Loss(_remove_address(SECONDARY), NOT_RUNNING, _gone(SECONDARY), _on(HOME)),
            REGIONS: Loss(_remove_address(VIP), NOT_RUNNING, _gone(VIP), _on(HOME)),
            PORT: Loss(
                _to_listener(signal.SIGKILL),
                NOT_RUNNING,
                ("the listener process is not running",),
                NOBODY,
            ),
            **dict.fromkeys((ELASTIC, RECORD), _NO_ADDRESS),
        },
    ),
    "R7-stuck": (
        "stuck on the node",
        {
            PORT: Loss(
                _to_listener(signal.SIGSTOP), FAILED, ("listener process (pid ",), _on(HOME)
            ),
            **dict.fromkeys((ROUTES, ELASTIC, SECOND, RECORD, REGIONS), _NO_PROCESS),
        },
    ),
}

# A loss of each agent that its monitor notices at once.
NOTICED_BY_ALL = LOSSES["R7"][1] | {name: LOSSES["R5"][1][name] for name in (ELASTIC, RECORD)}


# --- refused calls ------------------------------------------------------------------------

ONE_REFUSES: dict[str, Loss | str] = {
    ROUTES: Loss(
        _create_tables,
        OK,
        (),
        _on(HOME),
        start_warns=True,
        start_writes=9,
        start_owners=_on(HOME, OTHER),
        undo=_delete_tables,
    ),
    REGIONS: Loss(
        _unharmed,
        OK,
        (),
        _on(HOME),
        start_warns=True,
        start_writes=11,
        # From the table that refuses the write the way leads to a gateway that leads back.
        start_owners=_on(FAR, None),
    ),
    **dict.fromkeys((ELASTIC, SECOND, RECORD), "what it changes is one object"),
    PORT: _NOT_AT_AWS,
}


# --- missing resources of a node -----------------------------------------------------------

# A start fails if its marker cannot be written, because later actions need it. Other files are
# optional.
_unwritten = partial(
    Loss,
    start=FAILED,
    start_says=("Read-only file system",),
    start_writes=0,
    no_repair_says=("Read-only file system",),
)
READ_ONLY: dict[str, Loss | str] = {
    **dict.fromkeys((ROUTES, SECOND, REGIONS, PORT), Loss(_unharmed, OK, (), _on(HOME))),
    ELASTIC: _unwritten(_unharmed, OK, (), _on(HOME), stop_warns=True),
    # The name points here before and after a stop, and the stop cannot remove the marker, so a
    # probe cannot see a difference.
    RECORD: _unwritten(
        _unharmed,
        OK,
        ("unknown if clients served", "Read-only file system"),
        _on(HOME),
        probe=FAILED,
        stop_warns=True,
        stopped=FAILED,
    ),
}
