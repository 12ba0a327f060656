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
        if verdict > Verdict.PASSED:
            self.verdict = max(self.verdict, verdict)

    def fail(self, text: str) -> None:
        self.note(text, Verdict.FAILED)

    def skip(self, reason: str) -> None:
        """Say that something was not tested. That hides no failure or warning."""
        self.notes.append(reason)
        if self.verdict == Verdict.PASSED:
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
    # The names of the cases that apply, but were not selected.
    left_out: list[str] = field(default_factory=list)
    # Why the run has ended early.
    aborted: str = ""

    @property
    def verdict(self) -> Verdict:
        results = [one.verdict for one in (*self.checks, *self.cases)]
        return Verdict.FAILED if self.aborted else max([Verdict.PASSED, *results])

    @property
    def is_complete(self) -> bool:
        skipped = any(one.verdict == Verdict.SKIPPED for one in (*self.checks, *self.cases))
        return bool(self.cases) and not skipped and not self.left_out

    @property
    def conclusion(self) -> str:
        """Return the verdict in words, which never claim more than was tested."""
        if self.is_complete or self.verdict == Verdict.FAILED:
            return self.verdict.word
        return tr("incomplete ({verdict} as far as tested)", verdict=self.verdict.word)
