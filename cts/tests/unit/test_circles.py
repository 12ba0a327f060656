# SPDX-License-Identifier: GPL-2.0-or-later
"""No source file uses another one that uses it in turn, directly or through further files."""

import subprocess
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from lab.state import REPOSITORY

FOLDERS = [REPOSITORY / "common", *sorted({c.parent for c in REPOSITORY.glob("agents/*/*.c")})]


def symbols(sources: list[str], option: str) -> list[tuple[str, str]]:
    """Pairs of a source file and a global symbol of its object."""
    objects = [source.removesuffix(".c") + ".o" for source in sources]
    argv = ["nm", "--portability", "--print-file-name", "--extern-only", option, *objects]
    lines = subprocess.check_output(argv, cwd=BUILD / "obj", text=True).splitlines()
    return [(file.removesuffix(".o:") + ".c", name) for file, name, *_ in map(str.split, lines)]


def uses_in(folder: Path) -> dict[str, set[str]]:
    """For each source file of the folder, the files of the folder whose symbols it uses."""
    paths = [path.relative_to(REPOSITORY) for path in folder.rglob("*.c")]
    sources = [str(path) for path in paths if "tests" not in path.parts]
    homes = {name: source for source, name in symbols(sources, "--defined-only")}
    uses: dict[str, set[str]] = {source: set() for source in sources}
    for source, name in symbols(sources, "--undefined-only"):
        if name in homes:
            uses[source].add(homes[name])
    return uses


def circles(uses: dict[str, set[str]]) -> set[frozenset[str]]:
    """The groups of files in which each file reaches all others."""
    reached = {source: set(used) for source, used in uses.items()}
    for between, beyond in reached.items():
        for found in reached.values():
            if between in found:
                found |= beyond
    return {
        frozenset(other for other in found if source in reached[other])
        for source, found in reached.items()
        if source in found
    }


def test_circle_through_a_third_file_is_found() -> None:
    uses = {"a": {"b"}, "b": {"c"}, "c": {"a", "d"}, "d": set(), "e": {"a"}}
    assert circles(uses) == {frozenset("abc")}


@pytest.mark.parametrize("folder", FOLDERS, ids=lambda path: path.name)
def test_files_form_no_circle(folder: Path) -> None:
    uses = uses_in(folder)
    assert uses
    assert [sorted(circle) for circle in circles(uses)] == []
