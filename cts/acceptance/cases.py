# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases that break something, and which of them apply to a service."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from acceptance import checks, drill, experiments, measurements, open_connections
from acceptance.cluster import Cluster
from acceptance.configuration import Resource, is_true
from acceptance.connection import Machine, Unreachable
from acceptance.language import tr
from acceptance.remote import aws, commands, faults
from acceptance.services import ADDRESS_AGENTS, REDIRECTING_AGENTS, Service, present_addresses
from acceptance.trial import Broken, Trial, monitor_time_s

NAMES = (
    *("move", "move-back", "kill", "address", "redirect", "power-off", "isolate", "split"),
    *("api", "metadata", "volume", "stop-times", "drill"),
)
_FAILOVERS = ("move", "move-back", "power-off", "isolate", "split", "volume")
# EC2 may refuse the start of a Spot Instance for a while.
_RESTART_S = 300
# The exit code of ocf-aws for a change that has begun and failed.
_INCOMPLETE = 2


@dataclass(frozen=True)
class Case:
    name: str
    title: str
    promise: str
    play: Callable[[Trial], None]
    # Why the case does not apply.
    obstacle: str = ""


def _move(trial: Trial) -> None:
    trial.active.machine.call(faults.standby)
    trial.expect_move()


def _switch_over(trial: Trial) -> None:
    """The command refuses SAP and a service with a preferred node."""
    words = ("ocf-aws", "switchover", trial.service.name, "--to", trial.standby.name, "--force")
    code, said = trial.active.machine.call(
        faults.operate, *words, timeout_s=trial.cluster.timeout_s
    )
    if code == _INCOMPLETE:
        raise Broken(said)
    if code != 0:
        trial.result.note(tr("moved by standby mode instead: {refusal}", refusal=said))
        trial.active.machine.call(faults.standby)
    trial.expect_move()


def planned_move(name: str, title: str, play: Callable[[Trial], None] = _move) -> Case:
    promise = tr("Another node serves the clients. No action fails, and no node is fenced.")
    return Case(name, title, promise, play)


def inapplicable(name: str) -> Case:
    """Return a case that the operator has selected, but for which the cluster has no resource."""
    return Case(name, name, "", lambda _trial: None, tr("no resource to which this case applies"))


def _kill(trial: Trial) -> None:
    listener = trial.service.listener
    assert listener is not None
    trial.active.machine.call(faults.expect_repair)
    trial.active.machine.call(faults.kill_listeners, listener.port, listener.resource.description)
    trial.expect_repair(listener.resource)


def _remove_address(resource: Resource, trial: Trial) -> None:
    trial.active.machine.call(faults.expect_repair)
    for address in present_addresses(resource, trial.active):
        trial.active.machine.call(faults.remove_address, address)
    trial.expect_repair(resource)


def _redirect(resource: Resource, trial: Trial) -> None:
    # The standby must only change AWS: it gets no address, and its stop deletes no record.
    overrides = ["assign_address=false"] if resource.agent in ADDRESS_AGENTS else []
    if resource.agent == "route53-record":
        overrides = ["value=192.0.2.1", "wait_insync=false", "delete_on_stop=false"]
    trial.active.machine.call(faults.expect_repair)
    began = time.monotonic()
    trial.standby.machine.call(
        faults.take_over, resource.id, overrides, timeout_s=commands.TIMEOUT_S
    )
    trial.expect_repair(resource)
    measurements.propagation(trial, resource, began)


def _restarts_by_fencing(cluster: Cluster) -> bool:
    """Return whether all fencing goes through EC2, and ends with a start of the instance."""
    configuration = cluster.configuration
    devices = [one for one in configuration.resources if one.is_fence_device]
    actions = {one.parameter("pcmk_reboot_action", "reboot") for one in devices}
    actions.add(configuration.property("stonith-action", "reboot"))
    has_watchdog = is_true(configuration.property("have-watchdog"))
    return actions == {"reboot"} and devices == cluster.ec2_devices and not has_watchdog


def _expect_restart(trial: Trial) -> None:
    """The test has stopped the instance itself, so only a start shows that fencing has reached it."""
    active = trial.active
    if not _restarts_by_fencing(trial.cluster):
        trial.result.note(tr("this case does not show that fencing stops the node; isolate does"))
        return

    def is_started() -> bool:
        state = trial.standby.machine.call(aws.instance_state, active.region, active.instance)
        return state in ("pending", "running")

    what = tr(
        "fencing to start {instance}, the instance of {node}",
        instance=active.instance,
        node=active.name,
    )
    trial.wait(is_started, what, _RESTART_S)


def _power_off(trial: Trial) -> None:
    options = {"InstanceId.1": trial.active.instance, "Force": "true", "SkipOsShutdown": "true"}
    is_held = open_connections.hold(trial)
    trial.standby.machine.call(aws.require_ec2, trial.active.region, "StopInstances", options)
    if is_held:
        open_connections.send_when_lost(trial)
    trial.expect_failover()
    trial.judge_time()
    if is_held:
        open_connections.measure(trial)
    _expect_restart(trial)


def _end_cut(trial: Trial) -> None:
    # A node that was fenced has no cut any more.
    with contextlib.suppress(Unreachable):
        trial.active.machine.call(faults.end_cut, timeout_s=5)


def _cut(function: Callable[[float], None], may_stay: bool, trial: Trial) -> None:
    # Session Manager loses its connection at once, and the answer with it.
    with contextlib.suppress(Unreachable):
        trial.active.machine.call(function, trial.cluster.timeout_s, timeout_s=5)
    try:
        trial.expect_failover(may_stay)
    except Broken:
        # After any other error, the recovery ends the cut when the fencing is over.
        _end_cut(trial)
        raise
    trial.judge_time()


def _require_silence(trial: Trial, function: Callable[..., Any], *arguments: Any) -> None:
    """Make sure that a cut works: otherwise its case would pass without having tested anything."""
    try:
        trial.active.machine.call(function, *arguments)
    except Unreachable:
        raise
    except commands.Failed:
        return
    raise commands.Failed(tr("the cut has no effect on {node}", node=trial.active.name))


def _cut_api(trial: Trial) -> None:
    for_s, active = monitor_time_s(trial.service.resources), trial.active
    active.machine.call(faults.cut_api, 2 * for_s, active.region)
    _require_silence(trial, aws.ec2, active.region, "DescribeRegions", {})
    trial.expect_calm(for_s)


def _cut_metadata(trial: Trial) -> None:
    for_s = monitor_time_s(trial.service.resources)
    trial.active.machine.call(faults.cut_metadata, 2 * for_s)
    _require_silence(trial, aws.identity)
    trial.expect_calm(for_s)


def _cannot_stop(cluster: Cluster) -> str:
    if not cluster.ec2_devices:
        return tr("no fence device uses EC2")
    caller, target = list(cluster.nodes.values())[:2]
    code = checks.dry_run(caller, target.region, "StopInstances", {"InstanceId.1": target.instance})
    return "" if code == checks.ALLOWED else f"ec2:StopInstances: {code}"


def _of_resources(service: Service) -> Iterator[Case]:
    repaired = tr(
        "A monitor notices it within its interval and timeout, and the cluster reacts as on-fail says."
    )
    listener = service.listener
    program = f"{listener.program}, TCP {listener.port}" if listener else "?"
    unknown = tr("no single program is known to belong to the service's resources; see --port")
    title = tr("Service killed ({program})", program=program)
    yield Case("kill", title, repaired, _kill, "" if listener else unknown)
    for one in service.resources:
        assigns = is_true(one.parameter("assign_address", "true"))
        if one.agent in ADDRESS_AGENTS and one.words("ip") and assigns:
            title = tr("Address of {id} removed by hand", id=one.id)
            yield Case("address", title, repaired, partial(_remove_address, one))
        if one.agent in REDIRECTING_AGENTS:
            title = tr("Target of {id} changed by hand in AWS", id=one.id)
            yield Case("redirect", title, repaired, partial(_redirect, one))


def plan(
    cluster: Cluster, service: Service, fis_role: str | None, remote: Machine | None = None
) -> Iterator[Case]:
    """Yield the cases for a service, the least harmful first. `remote` is in another cluster."""
    data = drill.data_of(cluster, service)
    is_database = data is not None and data.is_database
    # These cases would leave the service waiting for an operator.
    manual = _FAILOVERS if data and not is_database else ()
    yields = is_database and any(one.on_fail == "stop" for one in service.resources)
    for case in _in_one_cluster(cluster, service, fis_role):
        is_manual = case.name in manual or (yields and case.name == "redirect")
        yield replace(case, obstacle=tr("only an operator fails over")) if is_manual else case
    if data and drill.crosses_regions(service):
        title = tr("Planned move to the other region and back")
        promise = tr("Each region takes over with all data, and serves the clients.")
        lacking = tr("name a node there with --other-region") if is_database and not remote else ""
        play = partial(drill.play, data.name, remote if is_database else None)
        yield Case("drill", title, promise, play, lacking)


def _in_one_cluster(cluster: Cluster, service: Service, fis_role: str | None) -> Iterator[Case]:
    yield planned_move("move", tr("Planned move"), _switch_over)
    yield planned_move("move-back", tr("Planned move back"))
    yield from _of_resources(service)

    cannot_stop = _cannot_stop(cluster)
    without_nft = [one.name for one in cluster.nodes.values() if not one.facts["has_nft"]]
    cannot_cut = without_nft and tr("install nftables on {nodes}", nodes=", ".join(without_nft))
    taken = tr("The node is fenced, and only then another node serves the clients.")
    given_up = tr("The node counts as fenced, and only then another node serves the clients.")
    yield Case("power-off", tr("Active node powered off by EC2"), given_up, _power_off, cannot_stop)
    isolate = partial(_cut, faults.isolate, False)
    yield Case("isolate", tr("Active node cut off"), taken, isolate, cannot_cut or "")
    one_side = tr("One side is fenced, and the other one serves the clients.")
    cut_peers = partial(_cut, faults.cut_peers, True)
    yield Case("split", tr("Nodes cut from each other"), one_side, cut_peers, cannot_cut or "")

    calm = tr("Nothing stops or moves, no node is fenced, and clients miss no answer.")
    if fis_role:
        errors = partial(experiments.api_errors, fis_role)
        yield Case("api", tr("Errors of EC2's API, by AWS FIS"), calm, errors)
    else:
        yield Case("api", tr("EC2's API unreachable"), calm, _cut_api, cannot_cut or "")
    yield Case(
        "metadata", tr("Metadata service unreachable"), calm, _cut_metadata, cannot_cut or ""
    )

    if any(one.checks_volume for one in cluster.configuration.resources):
        pause = partial(experiments.pause_volumes, fis_role or "")
        obstacle = "" if fis_role else tr("name a role for AWS FIS with --fis-role")
        yield Case("volume", tr("Volumes paused, by AWS FIS"), taken, pause, obstacle)

    for options in measurements.STOP_OPTIONS:
        title = tr("Standby stopped and started ({options})", options=measurements.label(options))
        yield Case("stop-times", title, calm, partial(measurements.stop_time, options), cannot_stop)
