# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares the records of runs with the promises of the manual."""

import math
import statistics
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from harness.audit import two_owners

from tools.watchdog.failures import Loser
from tools.watchdog.record import Record, Times
from tools.watchdog.setups import EC2_ALONE, QUICK

# Takeovers of one cluster differ by this much, with the phases of Corosync's token and of the fence
# agent's polling.
SAME_TIME_S = 1.0


def violations(record: Record) -> list[str]:
    """Return the promises that a run has broken."""
    loser = record.failure.loser_in(record.setup.layout)
    may_move = loser is Loser.ANY and record.active in record.went_down
    moves = loser is Loser.ACTIVE or record.failure.is_planned or may_move
    return [
        *record.audited,
        *(text for _t, text in two_owners("the service had processes", record.periods)),
        *(_failover(record) if moves else _no_outage(record)),
        *_nodes(record, loser),
        *_closed_network(record),
    ]


def _failover(record: Record) -> Iterator[str]:
    outage_s, last_loss_s = record.outage_s, record.last_loss_s
    if outage_s is None:
        yield "no other node answered the client"
        return
    if outage_s > record.limit_s:
        yield f"the outage took {outage_s:.1f} s; the limit is {record.limit_s:g} s"
    if last_loss_s is not None and last_loss_s > outage_s + record.health_checks_s:
        yield f"a request was lost {last_loss_s - outage_s:.1f} s after the failover"
    if [period.ended for period in record.starts] != [math.inf]:
        nodes = ", ".join(period.node for period in record.starts) or "no node"
        yield f"the service must start once and keep running, but it started on {nodes}"


def _no_outage(record: Record) -> Iterator[str]:
    if not any(request.ok and request.t > record.failed for request in record.requests):
        yield "the client had no answer after the failure"
    elif lost := sum(not request.ok for request in record.requests):
        yield f"the client lost {lost} requests, but there must be no outage"
    for period in record.periods:
        if record.failed < period.ended < math.inf:
            yield f"the service ended on {period.node} after {period.ended - record.failed:.1f} s"


def _nodes(record: Record, loser: Loser) -> Iterator[str]:
    down = record.went_down
    is_expected = {
        Loser.NONE: not down,
        Loser.ACTIVE: down == [record.active],
        Loser.IDLE: len(down) == 1 and record.active not in down,
        Loser.ANY: len(down) == 1,
    }
    if not is_expected[loser]:
        yield f"{' and '.join(down) or 'no node'} went down instead of {loser.value}"
    # A node without power has no watchdog that could reset it.
    allowed_resets = 0 if record.failure.takes_power else 1
    for name, count in Counter(record.resets).items():
        if count > allowed_resets:
            yield f"{name} was reset again by its watchdog"
    for name, count in Counter(record.stops).items():
        if count > 1:
            yield f"{name} was stopped again by EC2"
    if record.setup.ec2.stops and down and not record.stops:
        yield "EC2 stopped no node"
    if record.back is None:
        yield "a node did not come back"


def _closed_network(record: Record) -> Iterator[str]:
    if record.aws_calls and not record.setup.layout.by_ec2:
        yield f"requests to AWS in a closed network: {', '.join(sorted(set(record.aws_calls)))}"


@dataclass(frozen=True)
class SideBySide:
    """The median times of a takeover with a quick EC2. The outage would also contain the phase of the
    load balancer's health checks.
    """

    with_watchdog_s: float
    without_s: float

    @property
    def is_same(self) -> bool:
        return abs(self.with_watchdog_s - self.without_s) <= SAME_TIME_S


def side_by_side(runs: list[Times]) -> SideBySide | None:
    """Compare the failures that ran with and without a watchdog; None if there are none."""
    timed = [(run, run.takeover_s) for run in runs if run.takeover_s is not None]
    sides = (QUICK.name, EC2_ALONE.name)
    quick, alone = ({r.failure for r, _time in timed if r.setup == side} for side in sides)
    if not quick & alone:
        return None
    common = [(run, time) for run, time in timed if run.failure in quick & alone]
    medians = (statistics.median(time for r, time in common if r.setup == side) for side in sides)
    return SideBySide(*medians)
