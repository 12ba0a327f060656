# SPDX-License-Identifier: GPL-2.0-or-later
"""The judges of `make truth` and `make truth OF=false-alarms` accept the truth, and find each untruth."""

from dataclasses import replace
from typing import Any

import pytest
from truth import report
from truth.draws import FAULTS, draw
from truth.fault import ALL
from truth.judge import Cell, Look, Unknowable, alarms_at_rest, alarms_during_work, judge
from truth.reading import WORDS, Reading, contradictions, text_contradictions

NOBODY: frozenset[str] = frozenset()
ONE, BOTH = frozenset({"client"}), frozenset({"client", "client-c"})
TEXT = """OK: web: served, and a failover would work

SERVICE  ADDRESS    ACTIVE  CLIENTS  STANDBY  CAN TAKE OVER          LAST RAN THERE
web      10.1.0.10  n1      served   n2       yes (checked 4 s ago)  never (watched since 09:30)
"""


def finding(severity: str, **more: str) -> dict[str, Any]:
    empty = dict.fromkeys(("node", "on", "remedy", "command"))
    return empty | {"id": "some-id", "severity": severity} | more


def reading(code: int = 0, *findings: dict[str, Any], **changed: Any) -> Reading:
    service = {"name": "web", "state": "running", "active": "n1", "clients": "served"}
    service |= {"up": changed.get("clients", "served") == "served", "evidence": "answer"}
    service |= {"failover": "yes"} | changed
    standbys = [{"node": "n2", "takeover": service["failover"]}]
    usual = [finding(("note", "warning", "error", "unknown")[code])]
    said = {"status": WORDS[code], "code": code, "findings": list(findings) or usual}
    return Reading(code, said | {"services": [{"standbys": standbys} | service]})


def cell(said: Reading, before: frozenset[str], after: frozenset[str], **more: Any) -> Cell:
    return Cell(Look(said, before), after, **({"is_taken_over": not after} | more))


GREEN, WARNED = reading(), reading(1)
NO_FAILOVER, LOST = reading(2, failover="no"), reading(2, clients="lost")
MENDED = {"commands": ("mend",), "remedied": Look(GREEN, NOBODY)}
RIGHT = {
    "green and served": cell(GREEN, NOBODY, NOBODY),
    "a failed takeover was foretold": cell(NO_FAILOVER, NOBODY, BOTH),
    "too cautious": cell(NO_FAILOVER, NOBODY, NOBODY),
    "the takeover helps lost clients": cell(LOST, BOTH, NOBODY),
    "lost clients stay lost after a takeover": cell(LOST, BOTH, BOTH, is_taken_over=True),
    "the remedy works": cell(LOST, BOTH, NOBODY, **MENDED),
}
WRONG = {
    "check was 0, and unserved: client": cell(GREEN, ONE, NOBODY),
    "check was 0, and unserved after the kill": cell(GREEN, NOBODY, ONE, is_taken_over=True),
    "check said up": cell(WARNED, BOTH, NOBODY),
    "failover: yes, and unserved after the kill: client, client-c": cell(LOST, BOTH, BOTH),
    "failover: yes": cell(WARNED, NOBODY, ONE, is_taken_over=True),
    "was 0, and unserved after": cell(NO_FAILOVER, NOBODY, BOTH, **MENDED),
    "was 0, and unserved:": cell(LOST, BOTH, NOBODY, remedied=Look(GREEN, ONE)),
    "still finds some-id after: mend": cell(
        WARNED, NOBODY, NOBODY, commands=("mend",), remedied=Look(WARNED, NOBODY)
    ),
    "rows are lost: [7]": cell(NO_FAILOVER, NOBODY, NOBODY, lost_rows=frozenset({7})),
    "the table lacks": cell(GREEN, NOBODY, NOBODY, disagreements=("the table lacks web",)),
    "0 with clients: served and failover: no": cell(reading(failover="no"), NOBODY, NOBODY),
}


@pytest.mark.parametrize("case", RIGHT)
def test_truth_is_right(case: str) -> None:
    verdict = judge(RIGHT[case])
    assert (verdict.wrong, verdict.excused) == ([], [])


@pytest.mark.parametrize("reason", WRONG)
def test_untruth_is_wrong_for_its_reason(reason: str) -> None:
    (found,) = judge(WRONG[reason]).wrong
    assert reason in found


@pytest.mark.parametrize(
    ("kind", "wrong", "excused"),
    [(None, 3, 0), (Unknowable.TRIAL, 2, 1), (Unknowable.CLIENTS, 1, 2)],
)
def test_unknowable_kind_excuses_only_what_it_hides(
    kind: Unknowable | None, wrong: int, excused: int
) -> None:
    verdict = judge(cell(GREEN, ONE, ONE, lost_rows=frozenset({1}), unknowable=kind))
    assert (len(verdict.wrong), len(verdict.excused)) == (wrong, excused)


@pytest.mark.parametrize(
    "said",
    [
        replace(GREEN, json=GREEN.json | {"status": "WARNING"}),
        reading(0, finding("warning")),
        reading(1, finding("warning"), finding("error")),
        reading(1, finding("note")),
        reading(0, clients="some-lost"),
        reading(1, standbys=[{"node": "n2", "takeover": "no"}]),
    ],
)
def test_json_that_contradicts_itself_is_found(said: Reading) -> None:
    assert len(list(contradictions(said))) == 1


def test_text_agrees_only_with_its_own_json() -> None:
    assert list(text_contradictions(GREEN, 0, TEXT)) == []
    assert list(text_contradictions(GREEN, 1, TEXT))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("OK:", "WARNING:"),
        ("served, and a failover would work", "running, but no failover is possible"),
        ("served, and a failover would work", "clients are not served"),
        ("web      10", "db       10"),
        ("n1 ", "n2 "),
        ("served   n2", "NOT SERVED  n2"),
        ("yes (checked 4 s ago)", "NO [not-ready]"),
    ],
)
def test_text_that_differs_from_the_json_is_found(old: str, new: str) -> None:
    assert len(list(text_contradictions(GREEN, 0, TEXT.replace(old, new)))) == 1


def test_first_line_must_not_promise_what_the_table_denies() -> None:
    text = TEXT.replace("OK", "CRITICAL").replace("yes (checked 4 s ago)", "NO [not-ready]")
    (found,) = text_contradictions(NO_FAILOVER, 2, text)
    assert "first line" in found


@pytest.mark.parametrize(
    ("one", "is_alarm"),
    [
        (finding("warning", remedy="wait until it has ended"), False),
        (finding("unknown"), False),
        (finding("error"), True),
        (finding("error", on="n3"), False),
        (finding("warning", remedy="add a node, or remove the location constraint"), True),
        (finding("warning", command="pcs constraint delete only-complete-data"), True),
    ],
)
def test_work_allows_only_harmless_warnings(one: dict[str, Any], is_alarm: bool) -> None:
    assert bool(list(alarms_during_work(reading(1, one), unprepared="n3"))) == is_alarm


def test_rest_allows_only_0() -> None:
    assert [bool(list(alarms_at_rest(reading(code)))) for code in range(4)] == [0, 1, 1, 1]


def test_draws_follow_the_seed_and_repeat_no_fault() -> None:
    draws = draw(1, 60)
    assert draws == draw(1, 60) != draw(2, 60)
    assert len({one.fault.name for one in draws}) == 60
    assert {one.kind for one in draws} == set(ALL)
    assert all(one.kind in one.fault.kinds for one in draws)
    assert len(draw(1, None)) == len(FAULTS)


def test_draws_are_selected_by_patterns_and_kinds() -> None:
    draws = draw(1, None, ["*-unit-m*", "active-hangs"], ["unit"])
    names = ["active-hangs", "standby-unit-masked", "standby-unit-missing"]
    assert sorted((one.fault.name, one.kind) for one in draws) == [(n, "unit") for n in names]
    with pytest.raises(ValueError, match="no fault matches 'standby-unit-masked'"):
        draw(1, None, ["standby-unit-masked"], ["nginx"])


def test_only_a_wrong_draw_has_violations() -> None:
    hidden = cell(GREEN, NOBODY, BOTH, unknowable=Unknowable.TRIAL)
    results = list(map(report.result, [cell(GREEN, NOBODY, NOBODY), hidden, cell(GREEN, ONE, ONE)]))
    assert [result.word for result in results] == ["right", "right", "wrong"]
    rows = report.table([("draw", result) for result in results]).splitlines()[2:]
    assert [row.split("|")[8].strip() for row in rows] == ["right", "unknowable", "WRONG"]
