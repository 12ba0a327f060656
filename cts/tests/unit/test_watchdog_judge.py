# SPDX-License-Identifier: GPL-2.0-or-later
"""The judge of `make chaos OF=watchdog` accepts right runs, and finds each broken promise."""

import math
from dataclasses import replace

import pytest
from harness.suite import Result
from lab.client import Request
from lab.history import ActivePeriod
from tools.watchdog import judge, report
from tools.watchdog.failures import FAILURES
from tools.watchdog.record import Record
from tools.watchdog.setups import SETUPS


def requests(**seconds: range) -> list[Request]:
    """Return a request for each second until 90. Those that no node answers are lost."""
    answers = {t: who for who, times in seconds.items() for t in times}
    return [Request(t, t, 0, t in answers, answers.get(t), None) for t in range(-5, 90)]


def periods(ended: float, began: float) -> list[ActivePeriod]:
    return [ActivePeriod("n1", -60, ended), ActivePeriod("n2", began, math.inf)]


FAILOVER = Record(
    setup=SETUPS["two-nodes"],
    failure=FAILURES["cut-off"],
    limit_s=25,
    health_checks_s=15,
    active="n1",
    failed=0,
    back=50,
    periods=periods(14, 21),
    requests=requests(n1=range(-5, 0), n2=range(22, 90)),
    went_down=["n1"],
    resets=["n1"],
    stops=[],
    aws_calls=[],
)
SPLIT = replace(
    FAILOVER,
    failure=FAILURES["split-n1-active"],
    periods=[ActivePeriod("n1", -60, math.inf)],
    requests=requests(n1=range(-5, 90)),
    went_down=["n2"],
    resets=["n2"],
)
DEVICE_LOST = replace(SPLIT, failure=FAILURES["device-lost"], went_down=[], resets=[])
LATE_STOP = replace(FAILOVER, setup=SETUPS["ec2-slow"], stops=["n1"], aws_calls=["ec2:Stop"])
SPLIT_OF_THREE = replace(FAILOVER, setup=SETUPS["three-nodes"], failure=SPLIT.failure)


def losing(record: Record, t: int) -> Record:
    """Return a record in which one more request is lost."""
    lost = Request(t, t, 0, False, None, "refused")
    return replace(record, requests=[lost if each.t == t else each for each in record.requests])


@pytest.mark.parametrize(
    "record",
    [
        FAILOVER,
        losing(FAILOVER, 37),
        replace(FAILOVER, requests=requests(n1=range(-5, 0), n2=range(25, 90))),
        SPLIT,
        DEVICE_LOST,
        LATE_STOP,
        SPLIT_OF_THREE,
        replace(SPLIT, setup=SPLIT_OF_THREE.setup),
    ],
)
def test_right_run(record):
    assert judge.violations(record) == []


WRONG = {
    "had processes on n1 and n2 for 0.2 s": replace(FAILOVER, periods=periods(21.2, 21)),
    "own instances": replace(FAILOVER, audited=("own instances: a stranger was stopped",)),
    "the outage took 26.0 s; the limit is 25 s": replace(
        FAILOVER, requests=requests(n1=range(-5, 0), n2=range(26, 90))
    ),
    "no other node answered": replace(FAILOVER, requests=requests(n1=range(-5, 0))),
    "a request was lost 16.0 s after the failover": losing(FAILOVER, 38),
    "but it started on n2, n1": replace(
        LATE_STOP,
        periods=[FAILOVER.periods[0], ActivePeriod("n2", 21, 55), ActivePeriod("n1", 56, 67)],
    ),
    "the client lost 1 requests": losing(SPLIT, 9),
    "no answer after the failure": replace(SPLIT, requests=SPLIT.requests[:5]),
    "the service ended on n1 after 8.0 s": replace(SPLIT, periods=periods(8, 9)),
    "n1 went down instead of one idle node": replace(SPLIT, went_down=["n1"]),
    "n1 and n2 went down instead of the active node": replace(FAILOVER, went_down=["n1", "n2"]),
    "n2 went down instead of no node": replace(DEVICE_LOST, went_down=["n2"]),
    "n1 and n3 went down instead of one node": replace(SPLIT_OF_THREE, went_down=["n1", "n3"]),
    "n1 was reset again": replace(FAILOVER, resets=["n1", "n1"]),
    "n2 was reset again": replace(SPLIT, failure=FAILURES["idle-killed"]),
    "n1 was stopped again": replace(LATE_STOP, stops=["n1", "n1"]),
    "EC2 stopped no node": replace(LATE_STOP, stops=[]),
    "a node did not come back": replace(FAILOVER, back=None),
    "in a closed network: sts:Ask": replace(FAILOVER, aws_calls=["sts:Ask"]),
}


@pytest.mark.parametrize("expected", WRONG)
def test_wrong_run(expected):
    (found,) = judge.violations(WRONG[expected])
    assert expected in found


@pytest.mark.parametrize(
    ("setup", "limit_s"),
    [("ec2-quick", 12), ("ec2-refusing", 25), ("ec2-slow", 35), ("ec2-silent", 35)],
)
def test_limit_depends_on_ec2(setup, limit_s):
    values = {"outage_limit": 35, "next_level_after": 10, "stonith_watchdog_timeout": 15}
    assert SETUPS[setup].ec2.limit_s(values) == limit_s


@pytest.mark.parametrize(("takeover_s", "is_right"), [(9.5, True), (10.5, False)])
def test_side_by_side(takeover_s, is_right):
    quick = replace(LATE_STOP, setup=SETUPS["ec2-quick"], periods=periods(7, takeover_s))
    alone = replace(LATE_STOP, setup=SETUPS["ec2-alone"], periods=periods(7, 9))
    # This failure has no counterpart and does not count.
    unmatched = replace(quick, failure=FAILURES["stop-hangs"], periods=periods(7, 20))
    whole = report.whole([report.result(record) for record in (quick, alone, unmatched)])
    assert (whole.word == "right") is is_right
    assert f"is {takeover_s} s with a watchdog and 9.0 s without" in str(whole)


def test_table_has_right_and_wrong_runs():
    records = FAILOVER, WRONG["the outage took 26.0 s; the limit is 25 s"]
    results = [*map(report.result, records), Result(error="the lab did not start")]
    lines = report.whole(results).summary.splitlines()
    row = [cell.strip() for cell in lines[2].strip("|").split("|")]
    assert row == [
        "two-nodes",
        "cut-off",
        "1 of 2",
        "22.0 / 24.0 / 26.0",
        "25",
        "21.0",
        "7.0",
        "50.0",
    ]
