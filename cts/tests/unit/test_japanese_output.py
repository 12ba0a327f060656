# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws` shows the English messages of agents and scripts in Japanese."""

import json
import re
import xml.etree.ElementTree as ET

import pytest
from lint import messages
from tests.unit.test_status_output import RECORDS, recorded, run, snapshot, status

JAPANESE = "ja_JP.UTF-8"
PLACEHOLDER = re.compile(r"%(?:([1-9])\$)?s")
# Words that English sentences have, and commands and names do not.
ENGLISH = re.compile(
    r"(?<![\w./=-])(the|an?|is|are|was|has|have|not?|cannot|does|of|to|in|and|or|with)(?= )"
)
# Commands, and libcurl's words.
QUOTED = re.compile(r"^ {11}\S.*|\(Failed to connect [^()]*\)")


def shown(texts: list[str], locale: str = JAPANESE) -> list[str]:
    """Return how `status` shows these messages of a node."""
    root = snapshot("healthy")
    for i, text in enumerate(texts):
        ET.SubElement(root, "finding", id="agent-warning", error=text, number=str(i))
    answer = json.loads(status(ET.tostring(root, encoding="unicode"), "--json", LANG=locale).stdout)
    found = {
        int(each["values"]["number"]): each
        for each in answer["findings"]
        if "number" in each["values"]
    }
    assert [found[i]["values"]["error"] for i in range(len(texts))] == texts
    return [found[i]["cause"] for i in range(len(texts))]


def filled(text: str) -> str:
    """Return a format with the arguments x1, x2 and so on."""
    numbers = iter(range(1, 10))
    return PLACEHOLDER.sub(lambda found: f"x{found[1] or next(numbers)}", text)


def test_each_message_has_a_translation() -> None:
    assert messages.untranslated() == {}, "add them to agents/ocf-aws/ja.po"


def test_messages_are_found_in_the_source() -> None:
    c = 'err_set(e, X, "%.20s has %" PRIu64 " routes", a, n); log_info("only in the log");'
    shell = 'reason="${node#* } has newer data" advice="; run here: $0 resume"'
    assert list(messages.c_messages(c)) == ["%s has %s routes"]
    assert list(messages.shell_messages(shell)) == ["%s has newer data", "run here: %s resume"]


def test_translations_have_the_placeholders_of_their_messages() -> None:
    def arguments(text: str) -> list[str]:
        return sorted(re.findall(r"x\d|%", filled(text)))

    wrong = [e for e in messages.entries() if arguments(e.english) != arguments(e.japanese)]
    assert wrong == []
    assert [e for e in messages.entries() if "%" in filled(e.english) or not e.japanese] == []


def test_each_translation_is_chosen_for_its_message() -> None:
    entries = messages.entries()
    found = zip(shown([filled(e.english) for e in entries]), entries, strict=True)
    assert [text for text, e in found if text != filled(e.japanese)] == []


@pytest.mark.parametrize(
    ("english", "japanese"),
    [
        (
            "clients not served: IAM denies ec2:ReplaceRoute, request 1-2",
            "クライアントが利用不可: IAM が ec2:ReplaceRoute を拒否しています、リクエスト ID 1-2",
        ),
        (
            "rtb-1 has no route to 10.1.0.10/32 (and 2 more problems); create the route",
            "rtb-1 に 10.1.0.10/32 へのルートがありません (ほかに問題 2 件)。ルートを作成する",
        ),
        (
            'port="not found": allowed is true or false',
            'port="not found": 指定できる値: true または false',
        ),
        ("cannot run psql: Permission denied", "psql を実行できません: Permission denied"),
        (
            "start exited with 127: sh: java: not found",
            "start が終了コード 127 で終了しました。出力:「sh: java: not found」",
        ),
    ],
)
def test_message_is_translated_clause_by_clause(english: str, japanese: str) -> None:
    assert shown([english]) == [japanese]
    assert shown([english], "C") == [english]


def test_unknown_text_stays_as_it_is() -> None:
    texts = [
        "The state of the volume is unclear (really; see below), so it failed",
        ")) ((: ; %s %1$s %n",
        "a of " * 200,
        "(" * 500,
    ]
    assert shown(texts) == texts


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
