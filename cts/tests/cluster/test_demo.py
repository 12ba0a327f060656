# SPDX-License-Identifier: GPL-2.0-or-later
"""The README shows what the demo prints, apart from times."""

import re

import pytest
from harness.lab_names import lab_name
from harness.pages import transcripts
from lab.state import REPOSITORY
from tools import demo

pytestmark = [pytest.mark.long, pytest.mark.manual]

LOCALES = {"README.md": "C", "README.ja.md": "ja_JP.UTF-8"}


def lines_without_times(text):
    return set(re.sub(r"\d+([-:.]\d+)+", "TIME", text).splitlines())


@pytest.mark.parametrize("page", LOCALES)
def test_transcript_of_the_readme(page, agents, tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("LANG", LOCALES[page])
    with demo.new_cluster(lab_name("demo"), agents, tmp_path) as lab:
        demo.run(lab, tmp_path / "client.jsonl")
    (shown,) = transcripts((REPOSITORY / page).read_text())
    assert lines_without_times(shown) - lines_without_times(capsys.readouterr().out) == {"..."}
