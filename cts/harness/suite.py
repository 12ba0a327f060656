# SPDX-License-Identifier: GPL-2.0-or-later
"""Draws, plays and reports the cases of a slow test, such as chaos or the fault matrix.

Each lab has a process of its own, so that an interruption removes all labs at once. A lab plays
cases of one kind, and is given up after one that is not right.
"""

import argparse
import fnmatch
import multiprocessing
import random
import shlex
import signal
import subprocess
import sys
import traceback
from abc import ABC, abstractmethod
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field, replace
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess
from pathlib import Path
from typing import Any, ClassVar

from lab.aws.client import ControlError
from lab.handle import Lab
from lab.state import BUILD, ROOT, LabError, clean_up_on_sigterm

from harness import journal
from harness.progress import say

ERRORS = (LabError, ControlError, subprocess.SubprocessError)
# A kind gets a further lab only if each of its labs then has so many cases to play.
_WORTH_A_LAB = 2
_FORK = multiprocessing.get_context("fork")


@dataclass(frozen=True)
class Case[T]:
    name: str
    kind: str  # cases of one kind can be played in the same lab
    plan: T
    about: str = ""  # the drawn steps, a line each


@dataclass(frozen=True)
class Result:
    """How a case has ended. It is stored as JSON."""

    summary: str = ""
    violations: list[str] = field(default_factory=list)
    error: str = ""  # why the case could not be played to its end
    figures: Any = None  # for the report of the suite

    @property
    def word(self) -> str:
        return "wrong" if self.violations else "not played" if self.error else "right"


class Suite[T](ABC):
    """A slow test. Its docstring is the text of --help."""

    name: ClassVar[str]
    target: ClassVar[str]  # the arguments of make
    labs: ClassVar[int]
    # What --count counts, and its default.
    counted: ClassVar[str | None] = None
    is_drawn: ClassVar[bool] = True

    def __init__(self, options: argparse.Namespace):
        self.options = options
        self.directory = BUILD / self.name / (str(options.seed) if self.is_drawn else "")

    @staticmethod
    @abstractmethod
    def add_options(parser: argparse.ArgumentParser) -> None: ...

    @abstractmethod
    def draw(self) -> list[Case[T]]:
        """Return the cases, the same for the same options. Raises ValueError for bad options."""

    @abstractmethod
    def play(self, name: str, first: Case[T], cases: Iterator[Case[T]]) -> Iterator[Result]:
        """Start the lab `name`, and yield a result for each case, or return early.

        `cases` begins with `first`. An exception is the error of the latest case.
        """

    def report(self, played: list[tuple[Case[T], Result]]) -> Result:
        """Return the table of a whole run as the summary, and violations that no single case has."""
        return Result()

    def logs(self, case: Case[T]) -> Path:
        return self.directory / case.name


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"'{text}' is not allowed; give a number from 1 on")
    return int(text)


def table_of(rows: Sequence[Sequence[str]]) -> str:
    """Return a table in Markdown. The first row is its head."""
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    ruled = [rows[0], ["-" * width for width in widths], *rows[1:]]
    return "\n".join(f"| {' | '.join(map(str.ljust, row, widths, strict=True))} |" for row in ruled)


def _parser(kind: type[Suite[Any]]) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=f"make {kind.target}", description=kind.__doc__)
    kind.add_options(parser)
    add = parser.add_argument
    if kind.is_drawn:
        add("--seed", type=int, help="random by default")
    if kind.counted:
        add("--count", type=positive, help=kind.counted)
    add("--only", nargs="+", default=["*"], metavar="CASE", help="names, or patterns such as a*")
    add("--labs", type=positive, default=kind.labs, help="how many run at once (%(default)s)")
    add("--list", action="store_true", help="only print the cases")
    add("--afresh", action="store_true", help="do not resume an interrupted run")
    return parser


def _selected[T](cases: list[Case[T]], patterns: list[str]) -> list[Case[T]]:
    names: set[str] = set()
    for pattern in patterns:
        if not (matches := fnmatch.filter([case.name for case in cases], pattern)):
            raise ValueError(f"no case matches '{pattern}'; --list prints them")
        names.update(matches)
    return [case for case in cases if case.name in names]


@dataclass
class _Worker:
    process: BaseProcess
    number: int  # of its latest case


class _Run[T]:
    """Hands the cases to the labs, and records their results."""

    def __init__(self, suite: Suite[T], cases: list[Case[T]], book: journal.Journal):
        self._suite, self._cases, self._journal = suite, cases, book
        known = {c.name: Result(**book.values[c.name]) for c in cases if c.name in book.values}
        # A violation stays, because a second attempt may have other timing and hide it.
        self.results = {name: each for name, each in known.items() if each.word != "not played"}
        self._waiting = [n for n, case in enumerate(cases) if case.name not in self.results]
        self._workers: dict[Connection, _Worker] = {}

    def play(self) -> None:
        prefix = self._journal.file.name
        for left in ROOT.glob(f"{prefix}_*/"):
            Lab(left.name).down()
        try:
            while self._waiting or self._workers:
                while len(self._workers) < self._suite.options.labs and (kind := self._needy()):
                    self._start(prefix, kind)
                ready = wait(list(self._workers))
                for pipe in [each for each in self._workers if each in ready]:
                    self._listen(pipe)
        finally:
            for worker in self._workers.values():
                worker.process.terminate()
            for worker in self._workers.values():
                worker.process.join()

    def _needy(self) -> str | None:
        """Return the kind that needs a new lab most."""
        labs = Counter(self._cases[worker.number].kind for worker in self._workers.values())
        waiting = Counter(self._cases[number].kind for number in self._waiting)
        needs = {kind: (not labs[kind], n / (labs[kind] + 1)) for kind, n in waiting.items()}
        worthy = [kind for kind, need in needs.items() if need >= (False, _WORTH_A_LAB)]
        return max(worthy, key=needs.__getitem__, default=None)

    def _take(self, kind: str) -> int | None:
        number = next((n for n in self._waiting if self._cases[n].kind == kind), None)
        if number is not None:
            self._waiting.remove(number)
            say(f"{self._cases[number].name} begins")
        return number

    def _start(self, prefix: str, kind: str) -> None:
        number = self._take(kind)
        assert number is not None
        ours, theirs = _FORK.Pipe()
        process = _FORK.Process(target=self._serve, args=(f"{prefix}_{number}", number, theirs))
        self._workers[ours] = _Worker(process, number)
        process.start()
        theirs.close()

    def _serve(self, name: str, at: int, pipe: Connection) -> None:
        """The process of a lab. It sends a Result, the text of an error, or None for the next case."""

        def assigned() -> Iterator[Case[T]]:
            number: int | None = at
            while number is not None:
                yield self._cases[number]
                pipe.send(None)
                number = pipe.recv()

        def end(_number: int, _frame: object) -> None:
            signal.signal(signal.SIGTERM, lambda *_: None)
            sys.exit(1)

        # Without these copies, the pipe breaks if the parent is killed.
        for parents_end in self._workers:
            parents_end.close()
        # The parent sends SIGTERM, and a second signal would interrupt the removal of the lab.
        signal.signal(signal.SIGINT, lambda *_: None)
        signal.signal(signal.SIGTERM, end)
        try:
            for result in self._suite.play(name, self._cases[at], assigned()):
                pipe.send(result)
        except ERRORS as error:
            pipe.send(str(error) or repr(error))
        except Exception:  # noqa: BLE001 the parent reports it
            pipe.send(traceback.format_exc())

    def _listen(self, pipe: Connection) -> None:
        worker = self._workers[pipe]
        case = self._cases[worker.number]
        result = self.results.get(case.name)
        try:
            message = pipe.recv()
        except EOFError:
            self._workers.pop(pipe).process.join()
            pipe.close()
            if result is None:
                self._record(case, Result(error=f"exit code {worker.process.exitcode} of its lab"))
            return
        if isinstance(message, Result):
            self._record(case, message)
        elif isinstance(message, str):
            self._record(case, replace(result or Result(), error=message))
        else:
            following = self._take(case.kind) if result and result.word == "right" else None
            worker.number = worker.number if following is None else following
            pipe.send(following)

    def _record(self, case: Case[T], result: Result) -> None:
        self.results[case.name] = result
        self._journal.add({case.name: asdict(result)})
        say(f"{len(self.results)}/{len(self._cases)} {_lines(case.name, result)}")


def _lines(name: str, result: Result) -> str:
    head = f"{name}: {result.word}; {result.summary}".removesuffix("; ")
    return "\n    ".join(filter(None, [head, *result.violations, result.error]))


def _report[T](suite: Suite[T], played: list[tuple[Case[T], Result]], remark: str) -> int:
    whole = suite.report(played)
    lines = [whole.summary, *whole.violations]
    seed = [f"--seed={suite.options.seed}"] if suite.is_drawn else []
    for case, result in played:
        if result.word != "right":
            again = shlex.join([*sys.argv[1:], *seed, f"--only={case.name}"])
            more = [*case.about.splitlines(), f"logs: {suite.logs(case)}"]
            more.append(f'again: make {suite.target} OPTIONS="{again}"')
            lines.append("\n    ".join([_lines(case.name, result), *more]))
    words = Counter(result.word for _case, result in played)
    counts = f"{words['right']} right, {words['wrong']} wrong, {words['not played']} not played"
    as_a_whole = "; wrong as a whole" * bool(whole.violations)
    lines.append(f"{suite.name}: {len(played)} cases, {counts}{as_a_whole}{remark}")
    text = "\n".join(filter(None, lines))
    (suite.directory / "report.txt").write_text(f"{text}\n")
    print(f"\n{text}")
    return 1 if words["wrong"] or whole.violations else 2 if words["not played"] else 0


def main[T](kind: type[Suite[T]]) -> int:
    """Run a suite. Returns 0 if all is right, 1 after a violation, and 2 if a case was not played."""
    parser = _parser(kind)
    options = parser.parse_args()
    arguments = {k: v for k, v in vars(options).items() if k not in ("labs", "afresh")}
    clean_up_on_sigterm()
    with journal.opened(kind.name, arguments, options.afresh) as book:
        if kind.is_drawn and options.seed is None:
            options.seed = book.values.get("seed", random.randrange(10**6))
        try:
            suite = kind(options)
            cases = _selected(suite.draw(), options.only)
        except ValueError as error:
            parser.error(str(error))
        if options.list:
            print("\n".join("\n    ".join([one.name, *one.about.splitlines()]) for one in cases))
            book.end()
            return 0
        if kind.is_drawn:
            book.add({"seed": options.seed})
        suite.directory.mkdir(parents=True, exist_ok=True)
        run = _Run(suite, cases, book)
        kept = list(run.results)
        say(f"{len(cases)} cases{book.remark(kept)}; the logs are in {suite.directory}")
        try:
            run.play()
        except KeyboardInterrupt, SystemExit:
            say("interrupted; the labs were removed, and the same command resumes")
            return 130
        code = _report(suite, [(one, run.results[one.name]) for one in cases], book.remark(kept))
        if code == 2:
            say("the same command plays the cases that are left", sys.stderr)
        else:
            book.end()
        return code
