# SPDX-License-Identifier: GPL-2.0-or-later
"""Which tests the targets run, in which order, and what they say about skipped ones."""

import math
import subprocess
import sys
from argparse import ArgumentTypeError
from pathlib import Path
from xml.etree import ElementTree

import pytest
from lab.state import REPOSITORY
from tools.check import WITH_BYTECODE, files_with, measured, run_unit
from tools.work_units import TESTS, estimate, slice_of_all, slices

REPORT = """
<testsuites><testsuite>
<testcase classname="tests.unit.test_a" name="test_one" time="1.4"/>
<testcase classname="tests.unit.test_a.TestClass" name="test_two[x.y]" time="2.4"/>
<testcase classname="tests.agents.test_b" name="test_three" time="60.1"/>
</testsuite></testsuites>
"""


def test_report_times_of_a_file_are_added_up() -> None:
    found = measured(ElementTree.fromstring(REPORT))
    assert found == {"unit/test_a.py": 4, "agents/test_b.py": 60}


def test_units_of_a_file_share_its_time() -> None:
    units = {"shared": ["a.py"] * 2, "own": ["a.py"], "new": ["b.py"]}
    assert estimate(units, {"a.py": 30}) == {"shared": 20, "own": 10, "new": math.inf}


def test_slices_are_even_and_begin_with_the_longest() -> None:
    durations = {"a": 1, "b": 9, "c": 5, "d": 3, "new": math.inf, "e": 2}
    assert slices(durations, 1) == [["new", "b", "c", "d", "e", "a"]]
    assert slices(durations, 2) == [["new", "c", "a"], ["b", "d", "e"]]


def test_files_are_selected_by_marker_unless_one_is_broken(tmp_path: Path) -> None:
    (tmp_path / "test_quick.py").write_text("def test(): ...")
    (tmp_path / "test_slow.py").write_text("import pytest\n@pytest.mark.long\ndef test(): ...")
    assert files_with("not long", tmp_path) == [tmp_path / "test_quick.py"]
    (tmp_path / "test_broken.py").write_text("import missing")
    assert files_with("not long", tmp_path) == [tmp_path]


def test_selection_of_files_ignores_the_verbosity_of_the_user(tmp_path, monkeypatch) -> None:
    (tmp_path / "test_quick.py").write_text("def test(): ...")
    monkeypatch.setitem(WITH_BYTECODE, "PYTEST_ADDOPTS", "-vv")
    assert files_with("not long", tmp_path) == [tmp_path / "test_quick.py"]


# Each test writes its name and its process into a file.
SAMPLE = """
import os, pytest
@pytest.fixture(autouse=True)
def record(request):
    with open(request.path.with_name("ran"), "a") as file:
        print(request.node.name, os.getpid(), file=file)
@pytest.mark.parametrize("n", range(4))
def test_shared(n): ...
@pytest.mark.own_lab
@pytest.mark.parametrize("n", range(4))
def test_own(n): ...
@pytest.mark.own_lab("x")
@pytest.mark.parametrize("n", range(4))
def test_named(n): ...
def test_left_out(): pytest.skip("no FUSE here")
"""


def run_sample(place: Path, *options: str, text: str = SAMPLE) -> subprocess.CompletedProcess[str]:
    (place / "test_sample.py").write_text(text)
    command = [sys.executable, "-m", "tools.check", f"--reports={place}", "--at-once=2"]
    command += ["--part=thorough", f"--only={place}/test_sample.py", *options]
    return subprocess.run(command, cwd=TESTS.parent, capture_output=True, text=True, check=False)


def ran(place: Path) -> list[list[str]]:
    return [line.split() for line in (place / "ran").read_text().splitlines()]


def test_only_tests_with_own_labs_leave_the_process_of_their_file(tmp_path: Path) -> None:
    done = run_sample(tmp_path)
    shared, own, named = (
        {process for name, process in ran(tmp_path) if kind in name}
        for kind in ("shared", "own", "named")
    )
    assert (len(shared), len(named)) == (1, 1)
    assert own - shared != set()
    assert "no FUSE here" in done.stdout
    assert (done.returncode, done.stdout.splitlines()[-1]) == (0, "12 passed, 0 failed, 1 skipped")


def test_slices_have_each_test_once_and_a_promise_is_not_skipped(tmp_path: Path) -> None:
    codes = [run_sample(tmp_path, f"--slice={k}/2", "--promises").returncode for k in (1, 2)]
    names = [name for name, _process in ran(tmp_path)]
    assert len(names) == len(set(names)) == 13
    assert sorted(codes) == [0, 1]


FAILS_ONCE = """
@pytest.fixture
def lab(request):
    yield
    assert request.path.with_name("mended").exists()
@pytest.mark.own_lab("x")
def test_teardown(lab): ...
"""


def test_resumed_run_repeats_only_the_unit_that_has_failed(tmp_path: Path) -> None:
    def run() -> tuple[int, str, list[str]]:
        (tmp_path / "ran").write_text("")
        done = run_sample(tmp_path, "--resume", text=SAMPLE + FAILS_ONCE)
        return done.returncode, done.stdout.splitlines()[-1], [name for name, _ in ran(tmp_path)]

    code, _last, names = run()
    assert (code, len(names)) == (1, 14)
    (tmp_path / "mended").touch()
    code, last, names = run()
    assert (code, names) == (0, [*(f"test_named[{n}]" for n in range(4)), "test_teardown"])
    assert last.startswith("13 passed, 0 failed, 1 skipped; 9 from an earlier run")
    assert len(run()[2]) == 14, "a finished run begins anew"


HALF_REMOVED = """
import pytest
from lab.handle import Lab
@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    lab = Lab("none")
    lab.files.dir = tmp_path_factory.mktemp("lab")
    yield lab
    raise OSError("the lab is only half removed")
@pytest.fixture
def _repaired_lab(): ...
def test(lab): ...
"""


def test_failed_teardown_of_a_lab_is_reported(tmp_path: Path) -> None:
    done = run_sample(tmp_path, "--pytest=-p tests.conftest", text=HALF_REMOVED)
    assert "INTERNALERROR" not in done.stdout
    assert "OSError: the lab is only half removed" in done.stdout
    assert done.returncode == 1


@pytest.mark.parametrize("value", ["0/3", "4/3", "2", "a/b"])
def test_wrong_slice_is_refused(value: str) -> None:
    with pytest.raises(ArgumentTypeError, match=f"'{value}': allowed is K/N"):
        slice_of_all(value)


def test_skipped_unit_test_is_counted_once_with_its_reason(tmp_path: Path) -> None:
    source = """#include "tests/harness.h"
    static void runs(void **state) {}
    static void is_left_out(void **state) { skip_because("no %s", "VLANs"); }
    int main(void) {
        const struct CMUnitTest tests[] = {cmocka_unit_test(runs), cmocka_unit_test(is_left_out)};
        return cmocka_run_group_tests(tests, NULL, NULL);
    }"""
    program = tmp_path / "test_x"
    cc = ["cc", "-D_GNU_SOURCE", f"-I{REPOSITORY}/common", "-xc", "-", "-lcmocka", "-o", program]
    subprocess.run(cc, input=source, text=True, check=True)
    count, report = run_unit(program)
    assert (count["passed"], count["failed"], count["skipped"]) == (1, 0, 1)
    assert report.endswith("SKIPPED test_x: is_left_out: no VLANs")
