# SPDX-License-Identifier: GPL-2.0-or-later
"""The results of the runs as text."""

import statistics
from collections.abc import Iterable

from harness.suite import Result, table_of

from tools.watchdog import judge
from tools.watchdog.failures import FAILURES
from tools.watchdog.record import Record, Times
from tools.watchdog.setups import SETUPS

LEGEND = """\
Seconds after the failure; outage, takeover and back as min / median / max.
outage: the first answer of another node, through the load balancer; 0 if no request was lost
takeover: the start of the service's process on another node
reserve: the shortest time between the service's end on one node and its start on another
back: all nodes are online again; * if the node has no power and is started by hand"""
_COLUMNS = ("set-up", "failure", "right", "outage", "limit", "takeover", "reserve", "back")


def _spread(times: Iterable[float | None]) -> str:
    known = [time for time in times if time is not None]
    if len(set(known)) <= 1:
        return f"{known[0]:.1f}" if known else "-"
    return f"{min(known):.1f} / {statistics.median(known):.1f} / {max(known):.1f}"


def result(record: Record) -> Result:
    """Judge a run."""
    times = record.times
    return Result(f"outage {_spread([times.outage_s])} s", judge.violations(record), figures=times)


def _row(results: list[Result]) -> tuple[str, ...]:
    runs = [Times(*each.figures) for each in results]
    setup, failure = SETUPS[runs[0].setup], FAILURES[runs[0].failure]
    reserves = [run.reserve_s for run in runs if run.reserve_s is not None]
    by_hand = " *" if failure.takes_power and not setup.ec2.stops else ""
    return (
        setup.name,
        failure.name,
        f"{sum(each.word == 'right' for each in results)} of {len(results)}",
        _spread(run.outage_s for run in runs),
        f"{runs[0].limit_s:g}" if reserves else "-",
        _spread(run.takeover_s for run in runs),
        _spread([min(reserves, default=None)]),
        _spread(run.back_s for run in runs) + by_hand,
    )


def whole(results: list[Result]) -> Result:
    """Return the table and the side-by-side comparison."""
    played = [each for each in results if each.figures]
    groups: dict[tuple[str, ...], list[Result]] = {}
    for each in played:
        groups.setdefault(tuple(each.figures[:2]), []).append(each)
    text = f"{table_of([_COLUMNS, *map(_row, groups.values())])}\n\n{LEGEND}\n"
    comparison = judge.side_by_side([Times(*each.figures) for each in played])
    if comparison is None:
        return Result(text)
    said = (
        f"with a quick EC2 the median takeover is {comparison.with_watchdog_s:.1f} s with a "
        f"watchdog and {comparison.without_s:.1f} s without"
    )
    return Result(f"{text}\n{said}") if comparison.is_same else Result(text, [f"wrong: {said}"])
