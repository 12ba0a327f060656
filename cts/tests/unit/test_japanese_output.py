# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws` shows the English messages of agents and scripts in Japanese."""

import json
import re

import pytest
from tests.unit.test_status_output import RECORDS, recorded, run, status

JAPANESE = "ja_JP.UTF-8"
# Words that English sentences have, and commands and names do not.
ENGLISH = re.compile(
    r"(?<![\w./=-])(the|an?|is|are|was|has|have|not?|cannot|does|of|to|in|and|or|with)(?= )"
)
# Commands, and libcurl's words.
QUOTED = re.compile(r"^ {11}\S.*|\(Failed to connect [^()]*\)")


@pytest.mark.parametrize("name", sorted(path.stem for path in RECORDS.glob("*.xz")))
def test_recorded_cluster_shows_no_english_sentence(name: str) -> None:
    lines = status(recorded(name), "-v", LANG=JAPANESE).stdout.splitlines()
    for each in json.loads(status(recorded(name), "--json", LANG=JAPANESE).stdout)["findings"]:
        lines += [each["cause"] or "", each["remedy"] or ""]
    assert [line for line in lines if ENGLISH.search(QUOTED.sub("", line))] == []


def test_list_of_findings_shows_no_english_sentence() -> None:
    lines = run("explain", LANG=JAPANESE).stdout.splitlines()
    assert lines
    assert [line for line in lines if ENGLISH.search(line)] == []
