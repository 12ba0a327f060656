# SPDX-License-Identifier: GPL-2.0-or-later
"""What a run has found."""

from __future__ import annotations

import enum
from dataclasses import dataclass, field
from datetime import datetime

from acceptance.language import tr


class Verdict(enum.IntEnum):
    """A greater value is worse."""

    SKIPPED = 0
    PASSED = 1
    WARNING = 2
    FAILED = 3

    @property
    def word(self) -> str:
        return (tr("skipped"), tr("passed"), tr("warning"), tr("FAILED"))[self]


@dataclass(frozen=True)
class Outage:
    """The longest time without an answer, in its parts; all in seconds."""

    detection: float = 0
    fencing: float = 0
    takeover: float = 0
    service: float = 0

    @property
    def total(self) -> float:
        return self.detection + self.fencing + self.takeover + self.service


@dataclass
class Result:
    """The outcome of a check or a case."""

    name: str
    title: str
    promise: str = ""
    verdict: Verdict = Verdict.PASSED
    notes: list[str] = field(default_factory=list)
    outage: Outage | None = None
    began: datetime = field(default_factory=lambda: datetime.now().astimezone())

    def note(self, text: str, verdict: Verdict = Verdict.PASSED) -> None:
        self.notes.append(text)
        self.verdict = max(self.verdict, verdict)

    def fail(self, text: str) -> None:
        self.note(text, Verdict.FAILED)

    def skip(self, reason: str) -> None:
        self.notes.append(reason)
        self.verdict = Verdict.SKIPPED


@dataclass
class Run:
    """The contents of the report."""

    command: str
    began: datetime = field(default_factory=lambda: datetime.now().astimezone())
    cluster: str = ""
    # A row for each node, by the titles of the columns.
    nodes: list[dict[str, str]] = field(default_factory=list)
    checks: list[Result] = field(default_factory=list)
    cases: list[Result] = field(default_factory=list)
    # What was measured, and its value.
    measurements: list[tuple[str, str]] = field(default_factory=list)
    # Why the run has ended early.
    aborted: str = ""

    @property
    def verdict(self) -> Verdict:
        results = [one.verdict for one in (*self.checks, *self.cases)]
        return Verdict.FAILED if self.aborted else max([Verdict.PASSED, *results])
