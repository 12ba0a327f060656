# SPDX-License-Identifier: GPL-2.0-or-later
"""The results and the table of `make truth`."""

from harness.suite import Result, table_of

from truth.judge import Cell, judge

_HEAD = (
    "draw",
    "check",
    "clients",
    "failover",
    "served",
    "remedy",
    "killed",
    "verdict",
    "findings",
)


def _served(unserved: frozenset[str]) -> str:
    return "no" if unserved else "yes"


def result(cell: Cell) -> Result:
    """Judge a draw. The figures are its row of the table."""
    reading, verdict = cell.faulty.reading, judge(cell)
    excuses = [f"{text} ({cell.unknowable.value})" for text in verdict.excused if cell.unknowable]
    row = [
        str(reading.code),
        reading.service.get("clients") or "-",
        reading.service.get("failover") or "-",
        _served(cell.faulty.unserved),
        str(cell.remedied.reading.code) if cell.remedied else "-",
        _served(cell.after_kill),
        "WRONG" if verdict.wrong else "unknowable" if verdict.excused else "right",
        " ".join(reading.ids),
    ]
    summary = "; ".join([f"check {reading.code} {row[-1]}".strip(), *excuses])
    return Result(summary, list(verdict.wrong), figures=row)


def table(played: list[tuple[str, Result]]) -> str:
    return table_of([_HEAD, *((name, *each.figures) for name, each in played if each.figures)])
