# SPDX-License-Identifier: GPL-2.0-or-later
"""The Makefile has the targets that its help and the pages name, and installs all pages."""

import re
import subprocess

import pytest
from harness.pages import all_pages
from lab.state import REPOSITORY
from tools.check import PARTS


def make(*arguments: str) -> str:
    argv = ["env", "MAKEFLAGS=", "LC_ALL=C", "make", "--no-print-directory", *arguments]
    return subprocess.check_output(argv, cwd=REPOSITORY, text=True)


def value(expression: str) -> str:
    return make(f"--eval=value: ; @echo {expression}", "value")


@pytest.fixture(scope="module")
def database() -> str:
    return make("--print-data-base", "help")


@pytest.fixture(scope="module")
def targets(database: str) -> set[str]:
    """The targets with a prerequisite or a recipe. A name in .PHONY alone has neither."""
    return set(re.findall(r"^([\w-]+):(?: \S|\n(?:#.*\n)*\t)", database, re.MULTILINE))


def test_default_target_builds(database: str) -> None:
    assert ".DEFAULT_GOAL := all" in database.splitlines()


def test_help_names_a_dozen_targets_that_exist(targets: set[str]) -> None:
    named = set(re.findall(r"^make (\S+)", make("help"), re.MULTILINE))
    assert len(named) == 12
    assert named - targets == set()


def test_pages_name_targets_that_exist(targets: set[str]) -> None:
    text = "".join(page.read_text() for page in all_pages())
    assert set(re.findall(r"`make ([a-z][\w-]*)", text)) - targets == set()


def test_all_pages_are_installed() -> None:
    installed = {REPOSITORY / name for name in value("$(DOCS) $(EXAMPLES)").split()}
    assert {page for page in all_pages() if page.parent.name != ".github"} - installed == set()


def test_nights_have_all_slow_parts_whole() -> None:
    script = (REPOSITORY / ".ci" / "night").read_text()
    slow = set(value("$(SLOW_PARTS)").split())
    assert slow == set(re.findall(r"PART=(\w+)", script)) == set(PARTS) - {"basic", "promises"}
    slices = re.findall(r"--slice=(\S+)", script)
    assert slices == [f"{number}/{len(slices)}" for number in range(1, len(slices) + 1)]


@pytest.mark.parametrize(("target", "name"), [("chaos", "OF"), ("check-slow", "PART")])
def test_unknown_selection_is_refused(target: str, name: str, capfd) -> None:
    with pytest.raises(subprocess.CalledProcessError):
        make("--assume-old=deps", "--assume-old=built", target, f"{name}=nothing")
    assert f'{name}="nothing": allowed' in capfd.readouterr().err
