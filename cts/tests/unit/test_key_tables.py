# SPDX-License-Identifier: GPL-2.0-or-later
"""reference/file.md agrees with the keys that `ocf-aws` reads."""

import re
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest
from harness.pages import BLOCK
from lab.state import BUILD
from tools.key_tables import LANGUAGES, Language, keys, tables, with_tables

in_each_language = pytest.mark.parametrize("language", LANGUAGES, ids=lambda each: each.locale)


def examples(language: Language) -> list[str]:
    return [text for _, kind, text in BLOCK.findall(language.page.read_text()) if kind == "yaml"]


@in_each_language
def test_tables_are_current(language: Language) -> None:
    assert language.page.read_text() == with_tables(language), "run: make generated"


@in_each_language
def test_each_key_has_one_row_of_four_cells(language: Language) -> None:
    of_service, of_cluster = keys(language)
    lines = tables(language).splitlines()
    rows = [re.split(r"(?<!\\)\|", line)[1:-1] for line in lines if line.startswith("| `")]
    named = [row[0].strip(" `") for row in rows if len(row) == 4]
    assert sorted(named) == sorted(of_service | of_cluster)


def test_section_after_the_tables_is_not_overwritten(tmp_path: Path) -> None:
    page = tmp_path / "file.md"
    page.write_text("# File\n\n## Keys\n\n### Old\n\n## By hand\n")
    with pytest.raises(ValueError, match="does not end with"):
        with_tables(replace(LANGUAGES[0], page=page))


def test_examples_are_valid_files(tmp_path: Path) -> None:
    english, japanese = map(examples, LANGUAGES)
    assert english == japanese != []
    for text in english:
        (tmp_path / "example.yaml").write_text(text)
        # A CIB that cannot be read keeps the command from a cluster on this machine.
        planned = subprocess.run(
            [BUILD / "bin/ocf-aws", "plan", "example.yaml"],
            cwd=tmp_path,
            env={"PATH": "/usr/sbin:/usr/bin", "CIB_file": str(tmp_path / "none")},
            capture_output=True,
            text=True,
            check=False,
        )
        assert planned.returncode == 2, planned.stdout + planned.stderr
