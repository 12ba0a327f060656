# SPDX-License-Identifier: GPL-2.0-or-later
"""Run the given C unit tests and parts of pytest's tests. The last line has the counts."""

import argparse
import json
import os
import re
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from xml.etree import ElementTree

from harness import journal
from lab.state import BUILD
from pytest import ExitCode

from tools import promises, work_units
from tools.work_units import SECONDS, TESTS

_PROCESSORS = os.cpu_count() or 1
# The markers of each part, and how many of its tests run at once on each processor. Tests mostly wait,
# most of the thorough ones have no cluster, and a lab of machines keeps a processor busy.
PARTS = {
    "basic": ("basic", 2.5),
    "promises": ("not machines", 2.5),
    "thorough": ("not basic and not long", 4),
    "long": ("long and not manual and not machines", 2.5),
    "manual": ("manual", 2.5),
    "machines": ("machines and not setup", 1),
    "setup": ("setup", 1),
}
PYTEST = [sys.executable, "-m", "pytest"]
# The first process compiles the tests for all others.
WITH_BYTECODE = os.environ | {"PYTHONDONTWRITEBYTECODE": ""}
# Each model of PostgreSQL needs over a minute of a processor, which it shares with the labs.
UNIT_TEST_TIMEOUT_S = 1200
# cmocka prints the name of a failed test twice: at once and at the end.
_FAILED = re.compile(r"^\[  (?:FAILED|ERROR)  ?\] ([A-Za-z]\w*)$", re.MULTILINE)
# The line of skip_because() in common/tests/harness.h, and the next one of cmocka.
_SKIPPED = re.compile(r"^\[  REASON  \] (.*)\n\[  SKIPPED \] (\w+)$", re.MULTILINE)


# Numbers of tests that have "passed", "failed" or were "skipped".
Count = Counter[str]


def failed_tests(output: str) -> set[str]:
    """Return the names of the failed tests in the output of a cmocka program."""
    return set(_FAILED.findall(output))


def run_unit(program: Path, wrapper: Sequence[str] = ()) -> tuple[Count, str]:
    """Run one cmocka program; returns its counts and a report. A crash, a timeout and missing output
    count as failures.
    """
    environment = dict(os.environ, CMOCKA_MESSAGE_OUTPUT="STDOUT")
    try:
        done = subprocess.run(
            [*wrapper, program],
            env=environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            timeout=UNIT_TEST_TIMEOUT_S,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return Count(failed=1), f"{program.name}: timed out after {UNIT_TEST_TIMEOUT_S} s"
    skipped = _SKIPPED.findall(done.stdout)
    count = Count(
        passed=len(re.findall(r"^\[       OK \]", done.stdout, re.MULTILINE)),
        failed=len(failed_tests(done.stdout)),
        skipped=len(skipped),
    )
    crashed = done.returncode != 0 and count["failed"] == 0
    silent = count.total() == 0
    if crashed or silent:
        count["failed"] += 1
    report = f"{program.name}: {count['passed']} passed, {count['failed']} failed"
    if done.returncode != 0 or silent:
        report = f"--- {program.name}, exit code {done.returncode}\n{done.stdout}\n{report}"
    reasons = [f"SKIPPED {program.name}: {test}: {reason}" for reason, test in skipped]
    return count, "\n".join([report, *reasons])


def measured(report: ElementTree.Element) -> dict[str, float]:
    """Return the duration of each file's tests from pytest's report."""
    seconds: defaultdict[str, float] = defaultdict(float)
    for case in report.iter("testcase"):
        # "tests.unit.test_check" is relative to the folder of pytest.ini. A class may follow.
        _, folder, file, *_ = case.attrib["classname"].split(".")
        seconds[f"{folder}/{file}.py"] += float(case.attrib["time"])
    return {file: round(total) for file, total in seconds.items()}


def files_with(mark: str, folder: Path) -> list[Path]:
    """Return the files that have tests with a marker, so that no process imports the others.

    If one cannot be imported, the result is the folder, and the run reports the error.
    """
    # Unlike -qq, this level does not add up with a -v in PYTEST_ADDOPTS.
    command = [*PYTEST, "--collect-only", "--verbosity=-2", "-m", mark]
    command += [f"--rootdir={folder}", str(folder)]
    done = subprocess.run(command, env=WITH_BYTECODE, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        return [folder]
    names = re.findall(r"^(.+\.py): \d+$", done.stdout, re.MULTILINE)
    return [folder / name for name in names]


def run_pytest(options: argparse.Namespace, part: str, more: list[str]) -> Count:
    """Run the tests of a part that the command line selects, and read pytest's report."""
    report, (mark, share) = options.reports / f"{part}.xml", PARTS[part]
    report.unlink(missing_ok=True)
    tests = options.only.split() or (
        promises.tests(options.on_debian13) if options.promises else files_with(mark, TESTS)
    )
    command = [*PYTEST, f"--junit-xml={report}", "-rfEs", "-m", mark]
    command += ["-p", work_units.__name__, f"--units={report.with_suffix('.units')}"]
    command += [f"--slice={options.slice}"]
    command += ["-n", str(options.at_once or int(share * _PROCESSORS)), "--no-loadscope-reorder"]
    # Each test of the part `setup` has its own lab.
    command += [f"--dist={'worksteal' if part == 'setup' else 'loadscope'}"]
    command += [*more, *tests, *options.pytest.split()]
    with subprocess.Popen(command) as done:
        try:
            done.wait()
        except KeyboardInterrupt:
            # pytest has the signal too, and removes its labs.
            done.wait()
            sys.exit("interrupted" + "; the same command resumes" * options.resume)
    if not report.exists():
        return Count(failed=1)
    found = ElementTree.fromstring(report.read_bytes())
    if options.remember:
        known = json.loads(SECONDS.read_text())
        known.setdefault(report.stem, {}).update(measured(found))
        SECONDS.write_text(json.dumps(known, indent=1, sort_keys=True) + "\n")
    count = Count()
    for suite in found.iter("testsuite"):
        bad = int(suite.get("failures", 0)) + int(suite.get("errors", 0))
        skipped = int(suite.get("skipped", 0))
        ran = int(suite.get("tests", 0))
        count.update(Count(passed=ran - bad - skipped, failed=bad, skipped=skipped))
    # All tests may have passed earlier, or belong to other parts.
    if done.returncode not in (ExitCode.OK, ExitCode.NO_TESTS_COLLECTED) and count["failed"] == 0:
        count["failed"] = 1
    return count


def run_resuming(options: argparse.Namespace) -> tuple[Count, str]:
    """Run what an earlier run of the same command has left; returns the counts and a remark."""
    arguments = {k: v for k, v in vars(options).items() if k not in ("at_once", "afresh")}
    total, kept = Count(), []
    with journal.opened("check", arguments, options.afresh) as book:
        # pytest starts a new process for one that has crashed, which must select the same tests.
        passed = options.reports / f"{book.file.name}.passed"
        passed.write_text(json.dumps(list(book.values)))
        print(f"parts: {' '.join(options.part)}{book.remark(book.values)}", flush=True)
        for part in options.part:
            left_out = options.reports / f"{part}.kept"
            left_out.write_text("[]")
            total.update(
                run_pytest(options, part, [f"--journal={book.file}", f"--passed={passed}"])
            )
            kept += json.loads(left_out.read_text())
        total.update(book.values[test] for test in kept)
        if total["failed"]:
            print("The same command runs only what has not passed.")
        else:
            book.end()
        return total, book.remark(kept)


def main() -> int:
    """Run the tests that the command line selects."""
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--part", action="append", choices=PARTS, required=True, help="may be repeated")
    add("--reports", type=Path, default=BUILD / "check", help="the directory for JUnit's files")
    add("--resume", action="store_true", help="leave out what has passed in an unfinished run")
    add("--afresh", action="store_true", help="forget that run")
    add("--only", default="", help="files, folders or tests for pytest; all if none")
    add("--promises", action="store_true", help=f"only the tests of {promises.TABLE.name}")
    add("--on-debian13", action="store_true", help="of that table, the tests for Debian 13")
    add("--slice", default="1/1", help="only slice K of N, such as 2/3")
    add("--pytest", default="", help="further arguments for pytest")
    add("--at-once", type=int, help="number of pytest's processes")
    add("--remember", action="store_true", help=f"store the files' durations in {SECONDS.name}")
    add("tests", nargs="*", type=Path, help="unit test programs")
    arguments = parser.parse_args()

    total, remark = Count(), ""
    arguments.reports.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        unit_tests = pool.map(run_unit, arguments.tests)
        if arguments.resume:
            total, remark = run_resuming(arguments)
        else:
            for part in arguments.part:
                total.update(run_pytest(arguments, part, []))
        # The reasons for skipped tests stand last.
        for count, report in sorted(unit_tests, key=lambda result: result[0]["skipped"]):
            total.update(count)
            print(report)
    if arguments.promises and total["skipped"]:
        print("The test of a promise must not be skipped: it counts as failed.")
        total["failed"] += total.pop("skipped")
    skipped = f", {total['skipped']} skipped" if total["skipped"] else ""
    print(f"{total['passed']} passed, {total['failed']} failed{skipped}{remark}")
    return 1 if total["failed"] or not total["passed"] else 0


if __name__ == "__main__":
    sys.exit(main())
