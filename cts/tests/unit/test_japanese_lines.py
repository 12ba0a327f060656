# SPDX-License-Identifier: GPL-2.0-or-later
"""Browsers show a line break as a space, so Japanese pages break lines only between sentences."""

import re
from itertools import pairwise

import pytest
from harness.pages import without_blocks
from lab.state import REPOSITORY

PAGES = [REPOSITORY / "README.ja.md", *sorted((REPOSITORY / "docs" / "ja").rglob("*.md"))]
JAPANESE = re.compile("[ぁ-んァ-ン]")
NOT_PROSE = re.compile(r"\s*(#|\||<!--|!\[|$)")
LIST_ITEM = re.compile(r"\s*(-|\d+\.) ")
QUOTED = re.compile(r"`[^`]*`|\([^()]*\)|「[^」]*」|\[[^\]]*\]")


def wrong_lines(text):
    """Return the lines that end inside a sentence or hold two sentences."""
    wrong = []
    for line, following in pairwise([*without_blocks(text).splitlines(), ""]):
        if NOT_PROSE.match(line) or not JAPANESE.search(line):
            continue
        continued = not NOT_PROSE.match(following) and not LIST_ITEM.match(following)
        sentences = QUOTED.sub("", line).replace("。**", "")
        if "。" in sentences[:-1] or (continued and not line.endswith(("。", "。**"))):
            wrong.append(line)
    return wrong


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(REPOSITORY)))
def test_one_sentence_per_line(page):
    assert wrong_lines(page.read_text()) == []


def test_broken_and_joined_sentences_are_found():
    text = "途中で、\n改行します。\n\n- 一つ目です。二つ目です。\n- 正しい行です。\n"
    assert wrong_lines(text) == ["途中で、", "- 一つ目です。二つ目です。"]
