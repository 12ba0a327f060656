# SPDX-License-Identifier: GPL-2.0-or-later
"""Which test files `make check` starts, and in which order."""

from pathlib import Path
from xml.etree import ElementTree

from tools.check import TESTS, files_with, longest_first, measured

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


def test_order_unmeasured_then_longest() -> None:
    files = [TESTS / name for name in ("a/short.py", "a/new.py", "b/long.py")]
    ordered = longest_first(files, {"a/short.py": 1, "b/long.py": 9})
    assert [file.name for file in ordered] == ["new.py", "long.py", "short.py"]


def test_files_are_selected_by_marker_unless_one_is_broken(tmp_path: Path) -> None:
    (tmp_path / "test_quick.py").write_text("def test(): ...")
    (tmp_path / "test_slow.py").write_text("import pytest\n@pytest.mark.long\ndef test(): ...")
    assert files_with("not long", tmp_path) == [tmp_path / "test_quick.py"]
    (tmp_path / "test_broken.py").write_text("import missing")
    assert files_with("not long", tmp_path) == [tmp_path]
