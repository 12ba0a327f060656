# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures what no document of AWS says."""

from __future__ import annotations

import contextlib
import ipaddress
import re
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator

from acceptance import checks
from acceptance.cluster import Cluster, Node
from acceptance.configuration import Resource
from acceptance.language import tr
from acceptance.remote import aws, faults
from acceptance.remote.commands import Failed
from acceptance.trial import Trial

STOP_OPTIONS = ((), ("Force",), ("SkipOsShutdown",), ("Force", "SkipOsShutdown"))
_POLL_S = 0.5


def label(options: tuple[str, ...]) -> str:
    return " + ".join(options) or tr("no option")


def _time(seconds: float) -> str:
    return tr("{seconds:.1f} s", seconds=seconds)


# --- during cases --------------------------------------------------------------------------------


def propagation(trial: Trial, resource: Resource, began: float) -> None:
    """Measure when the client first felt a change in AWS that was requested at `began`."""
    first = trial.record.answers_between(0)[-1].address
    answers = trial.record.answers_between(began)
    last = began
    for answer in answers:
        if not answer.answered or answer.address != first:
            what = tr(
                "A change of {id} ({agent}) reaches clients", id=resource.id, agent=resource.agent
            )
            # A request fails only after its timeout, so the last answer is the better clock.
            trial.measure(what, _time(last - began))
            return
        last = answer.time


def _read_own_state(victim: Node, running: list[float], stop: threading.Event) -> None:
    # The calls end with the operating system.
    with contextlib.suppress(Failed):
        while not stop.wait(_POLL_S / 2):
            at, state = victim.machine.timed(aws.instance_state, victim.region, victim.instance)
            if state == "running":
                running.append(at)


def stop_time(options: tuple[str, ...], trial: Trial) -> None:
    """Stop and start the instance of the standby. It leaves the cluster first, so nobody fences it."""
    victim, caller = trial.standby, trial.active.machine
    which = {"InstanceId.1": victim.instance}

    def wait_for(state: str) -> float:
        def reached() -> float | None:
            time.sleep(_POLL_S / 2)
            at, found = caller.timed(aws.instance_state, victim.region, victim.instance)
            return at if found == state else None

        return trial.wait(reached, tr("{node} to be {state}", node=victim.name, state=state))

    victim.machine.call(faults.stop_cluster, timeout_s=trial.cluster.timeout_s)
    running: list[float] = []
    stop = threading.Event()
    threading.Thread(target=_read_own_state, args=(victim, running, stop), daemon=True).start()
    try:
        stopping = which | dict.fromkeys(options, "true")
        accepted, _text = caller.timed(aws.require_ec2, victim.region, "StopInstances", stopping)
        stopped = wait_for("stopped")
    finally:
        stop.set()
    started, _text = caller.timed(aws.require_ec2, victim.region, "StartInstances", which)
    trial.measure(
        f"StopInstances ({label(options)}), {victim.identity['instanceType']}",
        tr(
            "stopped after {stop}; the node read itself as running for {own}; running {start} after "
            "StartInstances",
            stop=_time(stopped - accepted),
            own=_time(max([accepted, *running]) - accepted),
            start=_time(wait_for("running") - started),
        ),
    )
    trial.expect_calm(0)


# --- without a change ----------------------------------------------------------------------------


def _of_node(cluster: Cluster, one: Node) -> Iterator[tuple[str, str]]:
    if one.facts["pauses_s"] is None:
        pauses = tr("unknown; this Corosync has no statistics")
    else:
        pauses = ", ".join(map(_time, one.facts["pauses_s"])) or tr("none")
    token = _time(one.facts["token_s"])
    yield (
        tr("{node}: pauses that Corosync has recorded (token {token})", node=one.name, token=token),
        pauses,
    )
    missing = tr("none; softdog is available") if one.facts["has_softdog"] else tr("none")
    yield tr("{node}: watchdog", node=one.name), ", ".join(one.facts["watchdogs"]) or missing
    if cluster.ec2_devices:
        which = {"InstanceId.1": one.instance}
        kind = _elements(one, "DescribeInstances", which, "instanceLifecycle") or "on-demand"
        attribute = {"InstanceId": one.instance, "Attribute": "disableApiStop"}
        protected = _elements(one, "DescribeInstanceAttribute", attribute, "value")
        stop = checks.dry_run(one, one.region, "StopInstances", which)
        yield (
            tr("{node}: purchase option; stop protection; dry run of a stop", node=one.name),
            f"{kind}; {protected}; {stop}",
        )


def _elements(caller: Node, action: str, parameters: dict[str, str], tag: str) -> str:
    """Return the texts of the elements with a tag in EC2's answer, or the error."""
    try:
        error, text = caller.machine.call(aws.ec2, caller.region, action, parameters)
    except Failed as failure:
        return str(failure)
    return error or " ".join(found.text or "" for found in ET.fromstring(text).iter(tag))


def _search_for_several_routes(caller: Node, resource: Resource) -> str:
    tables = _elements(
        caller, "DescribeTransitGatewayRouteTables", {}, "transitGatewayRouteTableId"
    )
    # The network for documentation has no route. It comes first, in case EC2 reads only one value.
    wanted = ["192.0.2.1/32", *(str(ipaddress.ip_network(ip)) for ip in resource.words("ip"))]
    search = {f"Filter.1.Value.{number}": value for number, value in enumerate(wanted, 1)}
    search["Filter.1.Name"] = "route-search.exact-match"
    for table in re.findall(r"tgw-rtb-\w+", tables):
        search["TransitGatewayRouteTableId"] = table
        if found := _elements(caller, "SearchTransitGatewayRoutes", search, "destinationCidrBlock"):
            return found
    return tr("none") if tables.startswith("tgw-rtb-") else tables


def _of_resource(caller: Node, resource: Resource) -> Iterator[tuple[str, str]]:
    """Ask what the agents assume of EC2, but nobody has seen in a real account."""
    if resource.agent == "transit-gateway-vip":
        what = tr("SearchTransitGatewayRoutes with several destinations finds")
        yield what, _search_for_several_routes(caller, resource)
    if resource.agent not in ("elastic-ip", "secondary-ip"):
        return
    mac = caller.machine.call(aws.metadata, "meta-data/mac")
    path = f"meta-data/network/interfaces/macs/{mac}/interface-id"
    interface = {"NetworkInterfaceId": caller.machine.call(aws.metadata, path)}
    if resource.agent == "elastic-ip":
        which = {"PublicIp.1": resource.parameter("public_ip")}
        allocation = resource.parameter("allocation_id")
        allocation = allocation or _elements(caller, "DescribeAddresses", which, "allocationId")
        association = interface | {"AllocationId": allocation, "AllowReassociation": "true"}
        answer = checks.dry_run(caller, caller.region, "AssociateAddress", association)
        yield tr("A dry run of AssociateAddress answers"), answer
    elif any(":" in address for address in resource.words("ip")):
        # No interface has this address, so the call changes nothing.
        loopback = interface | {"Ipv6Addresses.1": "::1"}
        answer = _elements(caller, "UnassignIpv6Addresses", loopback, "networkInterfaceId")
        yield tr("UnassignIpv6Addresses for ::1 answers"), answer


def read(cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield what was measured, and its value. Call this first: a reboot loses Corosync's pauses."""
    for one in cluster.nodes.values():
        yield from _of_node(cluster, one)
    for resource in cluster.ours:
        running = [
            one for one in cluster.nodes.values() if cluster.first.runs(resource.id, one.name)
        ]
        for caller in running[:1]:
            yield from _of_resource(caller, resource)
