# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays one failure in a cluster, from a stable service to a complete cluster again."""

import contextlib
import json
import time
from collections.abc import Callable
from pathlib import Path

from harness import owners
from harness.audit import Audit
from harness.service_watch import SETTLE_S, STEADY_ANSWERS
from lab import client, history, power
from lab.state import LabError, until

from tools.watchdog.cluster import CLIENT, GROUP, POLL_S, Cluster
from tools.watchdog.failures import Failure, Loser
from tools.watchdog.record import Record
from tools.watchdog.setups import SLOW_STOP_S, Setup

CLIENT_INTERVAL_S = 0.1
# While other labs boot, answers take up to 3 s. A failover takes longer than this timeout.
CLIENT_TIMEOUT_S = 6


def play(
    cluster: Cluster, setup: Setup, failure: Failure, timeout_s: float = CLIENT_TIMEOUT_S
) -> Record:
    """Return the record of a failure. The cluster can be used again if the record has no violation.

    A request of the client is lost after `timeout_s`.
    """
    lab = cluster.lab
    audit = Audit(lab)
    if failure.service_on and failure.service_on != cluster.active:
        cluster.move(failure.service_on)
        cluster.settle()
    active = cluster.active
    # The target group has the name of the resource group.
    until(
        lambda: owners.of_target_group(lab, GROUP) == {active},
        SETTLE_S,
        f"the load balancer to use {active}",
        POLL_S,
    )
    answers = lab.files.dir / "client.jsonl"
    with lab.asking(cluster.url, answers, CLIENT, None, CLIENT_INTERVAL_S, timeout_s):
        until(lambda: _is_steady(answers), SETTLE_S, "the client to be served", POLL_S)
        failed = _fail(cluster, setup, failure)
        back = _recover(cluster, setup, failure, failed)
        if back is not None:
            _happens(lambda: _is_steady(answers), SETTLE_S)
            # A node that has stopped feeding its watchdog is reset within this time.
            time.sleep(cluster.values["watchdog_timeout"])
    since, ended = cluster.judged_until, time.monotonic()
    calls = [call for call in lab.requests() if call["t"] > since and call["service"] != "imds"]
    record = Record(
        setup=setup,
        failure=failure,
        limit_s=setup.ec2.limit_s(cluster.values),
        health_checks_s=_health_checks_s(cluster),
        active=active,
        failed=failed,
        back=back,
        periods=[period for period in cluster.service.periods if period.ended > since],
        requests=client.read(answers),
        went_down=cluster.went_down,
        resets=[reset.node for reset in lab.resets() if reset.t > since],
        stops=[stop.node for stop in history.stops(lab) if stop.t > since],
        aws_calls=[f"{call['service']}:{call['action']}" for call in calls],
        audited=tuple(audit.violations()),
    )
    cluster.end_run(ended)
    return record


def _fail(cluster: Cluster, setup: Setup, failure: Failure) -> float:
    """Begin the failure and return its time. Wait until a node is down, and until EC2 is done."""
    lab, loser = cluster.lab, failure.loser_in(setup.layout)
    patience_s = cluster.values["outage_limit"] + SLOW_STOP_S
    # Without a preference no service would return to the node, and a late stop could do no harm.
    is_tempted = setup.ec2.is_late and loser is Loser.ACTIVE
    with cluster.preferring(cluster.active) if is_tempted else contextlib.nullcontext():
        if setup.layout.by_ec2:
            setup.ec2.begin(lab)
        failure.prepare(cluster)
        failed = time.monotonic()
        failure.begin(cluster)
        if loser is not Loser.NONE:
            _happens(lambda: cluster.went_down, patience_s)
        # The earlier the network is back, the more likely is a second reset.
        lab.heal()
        if loser is not Loser.NONE and setup.ec2.stops:
            _happens(lambda: any(stop.t > failed for stop in history.stops(lab)), patience_s)
    return failed


def _recover(cluster: Cluster, setup: Setup, failure: Failure, failed: float) -> float | None:
    """Return the time at which all nodes are online again; None if that does not happen."""
    lab, limit_s = cluster.lab, cluster.values["outage_limit"]
    if failure.takes_power and not setup.ec2.stops:
        # Only here an operator has to start the node.
        time.sleep(max(0, failed + limit_s - time.monotonic()))
        for name in cluster.went_down:
            power.switch(lab.files, lab.topology, name, "on")
    if not _happens(cluster.is_complete, limit_s + SETTLE_S):
        return None
    back = time.monotonic()
    if setup.layout.by_ec2:
        lab.repair()
    cluster.settle()
    return back


def _happens(condition: Callable[[], object], timeout_s: float) -> bool:
    """Wait for a condition. If it does not come, the judge reports that from the record."""
    try:
        until(condition, timeout_s, "a step of the run", POLL_S)
    except LabError:
        return False
    return True


def _is_steady(answers: Path) -> bool:
    """Return whether all of the latest requests were answered."""
    requests = client.read(answers)
    # Requests that are still open are not in the file yet.
    latest = requests[-STEADY_ANSWERS - round(CLIENT_TIMEOUT_S / CLIENT_INTERVAL_S) :]
    return len(latest) >= STEADY_ANSWERS and all(request.ok for request in latest)


def _health_checks_s(cluster: Cluster) -> float:
    """Return the time of the checks that make a target healthy, and of one that came too early."""
    groups = json.loads(cluster.lab.files.lab_json.read_text())["target_groups"]
    check = groups[GROUP]["health_check"]
    return check["interval_s"] * (check["healthy"] + 1)
