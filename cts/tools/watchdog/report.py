# SPDX-License-Identifier: GPL-2.0-or-later
"""The results of the runs as text."""

import statistics
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from tools.watchdog import judge
from tools.watchdog.failures import FAILURES, Failure
from tools.watchdog.record import Record
from tools.watchdog.setups import SETUPS, Setup

LEGEND = """\
Seconds after the failure; outage, takeover and back as min / median / max.
outage: the first answer of another node, through the load balancer; 0 if no request was lost
takeover: the start of the service's process on another node
reserve: the shortest time between the service's end on one node and its start on another
back: all nodes are online again; * if the node has no power and is started by hand"""
_COLUMNS = ("set-up", "failure", "right", "outage", "limit", "takeover", "reserve", "back")


@dataclass(frozen=True)
class Run:
    """One failure that is to be played."""

    setup: Setup
    failure: Failure
    number: int

    def __str__(self) -> str:
        return f"{self.setup.name}.{self.failure.name}.{self.number}"


@dataclass(frozen=True)
class Result:
    """A run and its violations. A run that an error has ended has no record."""

    run: Run
    record: Record | None
    violations: list[str]

    def __str__(self) -> str:
        if self.violations or self.record is None:
            return f"WRONG {self.run}: {'; '.join(self.violations)}"
        return f"right {self.run}: outage {_spread([_outage_s(self.record)])} s"


def _outage_s(record: Record) -> float | None:
    return 0 if record.last_loss_s is None else record.outage_s


def _spread(times: Iterable[float | None]) -> str:
    known = [time for time in times if time is not None]
    if len(set(known)) <= 1:
        return f"{known[0]:.1f}" if known else "-"
    return f"{min(known):.1f} / {statistics.median(known):.1f} / {max(known):.1f}"


def _row(results: list[Result]) -> tuple[str, ...]:
    setup, failure = results[0].run.setup, results[0].run.failure
    records = [result.record for result in results if result.record is not None]
    reserves = [record.reserve_s for record in records if record.reserve_s is not None]
    by_hand = " *" if failure.takes_power and not setup.ec2.stops else ""
    return (
        setup.name,
        failure.name,
        f"{sum(not result.violations for result in results)} of {len(results)}",
        _spread(map(_outage_s, records)),
        f"{records[0].limit_s:g}" if reserves else "-",
        _spread(record.takeover_s for record in records),
        _spread([min(reserves, default=None)]),
        _spread(record.back_s for record in records if record.went_down) + by_hand,
    )


def _table(results: list[Result]) -> Iterator[str]:
    groups = (
        [result for result in results if (result.run.setup, result.run.failure) == (setup, failure)]
        for setup in SETUPS.values()
        for failure in FAILURES.values()
    )
    rows = [_COLUMNS, *map(_row, filter(None, groups))]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    rows.insert(1, tuple("-" * width for width in widths))
    for row in rows:
        yield f"| {' | '.join(map(str.ljust, row, widths, strict=True))} |"


def _comparison(results: list[Result]) -> judge.SideBySide | None:
    return judge.side_by_side([result.record for result in results if result.record is not None])


def is_right(results: list[Result]) -> bool:
    """Return whether all promises were kept."""
    comparison = _comparison(results)
    is_same = comparison is None or comparison.is_same
    return is_same and not any(result.violations for result in results)


def text(results: list[Result]) -> str:
    """Return the table, the side-by-side comparison and the violations."""
    lines = [*_table(results), "", LEGEND, ""]
    if comparison := _comparison(results):
        lines.append(
            f"{'right' if comparison.is_same else 'WRONG'} side by side: with a quick EC2 the median "
            f"takeover is {comparison.with_watchdog_s:.1f} s with a watchdog and "
            f"{comparison.without_s:.1f} s without"
        )
    wrong = [result for result in results if result.violations]
    lines += [*map(str, wrong), f"{len(results) - len(wrong)} right, {len(wrong)} wrong"]
    return "\n".join(lines) + "\n"
