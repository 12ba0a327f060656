# SPDX-License-Identifier: GPL-2.0-or-later
"""The table of `make truth`."""

from collections import Counter
from dataclasses import dataclass

from truth.draws import Draw
from truth.judge import Cell, judge

_ROW = "{:<48} {:<5} {:<9} {:<8} {:<6} {:<6} {:<6} {:<10} {}"
HEAD = _ROW.format(
    "DRAW", "CHECK", "CLIENTS", "FAILOVER", "SERVED", "REMEDY", "KILLED", "VERDICT", "FINDINGS"
)


@dataclass(frozen=True)
class Result:
    draw: Draw
    cell: Cell | None  # None if the draw could not be played
    error: str = ""

    @property
    def word(self) -> str:
        if self.cell is None:
            return "NOT PLAYED"
        verdict = judge(self.cell)
        return "WRONG" if verdict.wrong else "unknowable" if verdict.excused else "right"

    @property
    def has_failed(self) -> bool:
        return self.word.isupper()


def _served(unserved: frozenset[str]) -> str:
    return "no" if unserved else "yes"


def lines(result: Result) -> str:
    """Return the row of a draw, and a line for each reason why it is not right."""
    cell = result.cell
    if cell is None:
        return f"{_ROW.format(str(result.draw), *'------', result.word, '')}\n    {result.error}"
    reading, verdict = cell.faulty.reading, judge(cell)
    row = _ROW.format(
        str(result.draw),
        reading.code,
        reading.service.get("clients") or "-",
        reading.service.get("failover") or "-",
        _served(cell.faulty.unserved),
        cell.remedied.reading.code if cell.remedied else "-",
        _served(cell.after_kill),
        result.word,
        " ".join(reading.ids),
    )
    excuses = [f"{text} ({cell.unknowable.value})" for text in verdict.excused if cell.unknowable]
    return "\n    ".join([row.rstrip(), *verdict.wrong, *excuses])


def table(results: list[Result]) -> str:
    ordered = sorted(results, key=lambda result: result.draw.number)
    counts = Counter(result.word.lower() for result in results)
    summary = ", ".join(f"{count} {word}" for word, count in counts.most_common())
    return "\n".join([HEAD, *map(lines, ordered), "", f"{len(results)} draws: {summary}"])
