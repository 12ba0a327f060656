# SPDX-License-Identifier: GPL-2.0-or-later
"""The runner of the slow tests shares labs, reports each case, and resumes."""

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from lab.state import REPOSITORY, until

# A file with the name of a case says how it ends. A lab is a file too.
SAMPLE = """
import sys, time
from harness.suite import BUILD, Case, LabError, Result, Suite, main

class Sample(Suite):
    name, target, labs = "sample", "sample", 1
    def add_options(parser): ...
    def draw(self):
        return [Case(name, name[0], None, "its steps") for name in ("a1", "a2", "a3", "b1")]
    def play(self, name, first, cases):
        (BUILD / "lab").touch()
        try:
            for case in cases:
                with open(BUILD / "played", "a") as file:
                    print(case.name, first.name, self.options.seed, file=file)
                told = BUILD / case.name
                match told.exists() and told.read_text():
                    case "hangs": time.sleep(600)
                    case "breaks": raise LabError("no lab")
                    case "dies": sys.exit(9)
                    case "wrong": yield Result(violations=["two owners"])
                    case _: yield Result()
        finally:
            (BUILD / "lab").unlink()

sys.exit(main(Sample))
"""


def start(build: Path, *options: str, **endings: str) -> subprocess.Popen[str]:
    (build / "played").write_text("")
    for name in ("a1", "a2", "a3", "b1"):
        (build / name).write_text(endings.get(name, ""))
    return subprocess.Popen(
        [sys.executable, "-c", SAMPLE, *options],
        env=os.environ | {"OCF_AWS_BUILD": str(build), "PYTHONPATH": str(REPOSITORY / "cts")},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        # A shell ignores SIGINT in its background jobs, and their children inherit that.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # noqa: PLW1509
    )


def run(build: Path, *options: str, **endings: str) -> tuple[int, str]:
    with start(build, *options, **endings) as process:
        said = process.communicate()[0]
    return process.returncode, said


def played(build: Path, column: int = 0) -> list[str]:
    """Return the cases, the first cases of their labs, or their seeds."""
    return [line.split()[column] for line in (build / "played").read_text().splitlines()]


def interrupt(build: Path, number: int = signal.SIGTERM, **endings: str) -> None:
    with start(build, a3="hangs", **endings) as process:
        until(lambda: "a3" in played(build) or process.poll() is not None, 120, "the third case")
        process.send_signal(number)
        process.communicate()
    assert process.returncode == 130
    assert not (build / "lab").exists()


def test_lab_is_kept_until_a_case_is_wrong(tmp_path: Path) -> None:
    code, said = run(tmp_path, "--seed=7", a2="wrong")
    assert dict(zip(played(tmp_path), played(tmp_path, 1), strict=True)) == {
        "a1": "a1",
        "a2": "a1",
        "a3": "a3",
        "b1": "b1",
    }
    assert code == 1
    assert "a2: wrong\n    two owners\n    its steps\n" in said
    assert '--seed=7 --only=a2"\nsample: 4 cases, 3 right, 1 wrong, 0 not played' in said


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_interrupted_run_resumes_with_its_seed(tmp_path: Path, number: int) -> None:
    interrupt(tmp_path, number)
    seeds = set(played(tmp_path, 2))
    code, said = run(tmp_path, "--labs=1")
    assert (code, played(tmp_path), set(played(tmp_path, 2))) == (0, ["a3", "b1"], seeds)
    assert "4 right, 0 wrong, 0 not played; 2 from an earlier run" in said
    assert "OTHER CODE" not in said
    run(tmp_path)
    assert len(played(tmp_path)) == 4, "a finished run begins anew"


def test_violation_outlives_an_interruption(tmp_path: Path) -> None:
    interrupt(tmp_path, a1="wrong")
    assert run(tmp_path)[0] == 1
    assert "a1" not in played(tmp_path)


def test_results_of_other_code_are_named(tmp_path: Path) -> None:
    interrupt(tmp_path)
    (tmp_path / "agents").mkdir()
    (tmp_path / "agents" / "elastic-ip").write_text("rebuilt")
    assert "with results of OTHER CODE: 2 of " in run(tmp_path)[1].splitlines()[-1]


@pytest.mark.parametrize("option", ["--afresh", "--seed=1"])
def test_other_run_takes_nothing_over(tmp_path: Path, option: str) -> None:
    interrupt(tmp_path)
    assert "earlier run" not in run(tmp_path, option)[1]
    assert len(played(tmp_path)) == 4


def test_half_a_line_of_the_journal_loses_only_its_case(tmp_path: Path) -> None:
    interrupt(tmp_path)
    (journal,) = (tmp_path / "journals").iterdir()
    journal.write_text(journal.read_text()[:-9])
    assert (run(tmp_path)[0], played(tmp_path)) == (0, ["a2", "a3", "b1"])


@pytest.mark.parametrize(("ending", "why"), [("breaks", "no lab"), ("dies", "exit code 9")])
def test_case_that_was_not_played_fails_and_comes_again(tmp_path, ending, why) -> None:
    code, said = run(tmp_path, a2=ending)
    assert code == 2
    assert f"a2: not played\n    {why}" in said
    assert (run(tmp_path)[0], played(tmp_path)) == (0, ["a2"])


@pytest.mark.parametrize(
    ("option", "message"),
    [
        ("--labs=0", "--labs: '0' is not allowed; give a number from 1 on"),
        ("--only=c*", "no case matches 'c*'"),
    ],
)
def test_bad_option_is_refused(tmp_path: Path, option: str, message: str) -> None:
    code, said = run(tmp_path, option)
    assert (code, played(tmp_path)) == (2, [])
    assert message in said
