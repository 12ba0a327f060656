# SPDX-License-Identifier: GPL-2.0-or-later
"""The Makefile has the targets that its help and the pages name, and installs all pages."""

import re
import subprocess

import pytest
from harness.pages import all_pages
from lab.state import REPOSITORY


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


def test_slices_have_all_slow_targets_whole() -> None:
    words = value("$(foreach each,$(SLICES),$(SLICE_$(each)))").split()
    assert {"check-long", "check-manual", "check-machines", "check-setup"} <= set(words)
    parts = [word.removeprefix("PYTEST=--slice=") for word in words if "=" in word]
    assert parts == [f"{number}/{len(parts)}" for number in range(1, len(parts) + 1)]
