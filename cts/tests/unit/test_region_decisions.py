# SPDX-License-Identifier: GPL-2.0-or-later
"""The comparison of two regions' databases, with the cases that its model leaves out."""

import subprocess

import pytest
from harness.agent_runner import BUILD


def at(timeline, lsn):
    return f"{timeline:08X}-{lsn:016X}"


FIRST = f"7,{at(1, 10)}:t1:1000"
FORCED = f"{FIRST},{at(2, 50)}:o1:2000"
AGAIN = f"{FIRST},{at(2, 50)}:t1:2000"


def database(end, lineage, epoch, written, role="passive", record="-"):
    return f"10.0.0.1 {role} {end} {lineage} {record} {epoch} {written}"


OLD = database(at(2, 60), FIRST, 1000, 1900)
NEW = database(at(3, 55), FORCED, 2000, 2100)


def run(question, **facts):
    pairs = [f"{name.replace('_', '-')}={value}" for name, value in facts.items()]
    argv = [BUILD / "libexec" / "decide", question, *pairs]
    return subprocess.run(argv, capture_output=True, text=True, check=False)


def standing(own, other):
    done = run("may-take-over", own=own, sibling=own, remote=other, force="no", can_promote="yes")
    return done.stdout.split()[2]


@pytest.mark.parametrize(
    ("own", "other", "there", "back"),
    [
        pytest.param(NEW, database(at(2, 50), FIRST, 1000, 1900), "covered", "newer", id="planned"),
        pytest.param(NEW, OLD, "given-up", "newer", id="forced"),
        pytest.param(
            NEW, database(at(2, 60), FIRST, 1000, 2200), "diverged", "diverged", id="false alarm"
        ),
        pytest.param(
            NEW, database(at(2, 60), FIRST, 0, 0), "diverged", "diverged", id="no heartbeat"
        ),
        pytest.param(
            NEW,
            database(at(3, 70), FIRST, 3000, 3100),
            "newer",
            "given-up",
            id="forced back by 0.3.0",
        ),
        pytest.param(
            database(at(2, 50), FORCED, 1000, 1800), OLD, "newer", "covered", id="cancelled"
        ),
        pytest.param(
            NEW, database(at(3, 55), FIRST, 2000, 2100), "covered", "covered", id="file lags"
        ),
        pytest.param(
            OLD,
            database(at(3, 55), FIRST, 1000, 1800, record="stray:0::"),
            "diverged",
            "diverged",
            id="promoted by hand",
        ),
        pytest.param(NEW, database(at(1, 5), "8", 0, 1), "diverged", "diverged", id="foreign"),
    ],
)
def test_standing(own, other, there, back):
    assert (standing(own, other), standing(other, own)) == (there, back)


@pytest.mark.parametrize(
    "other", ["", "10.0.0.1", "10.0.0.1 passive", OLD + " 1", OLD.replace(":", "")]
)
def test_malformed_answer_is_not_silence(other):
    assert standing(NEW, other) == "unreadable"
    done = run("may-take-over", own=other, sibling=NEW, remote=NEW, force="yes", can_promote="yes")
    assert (done.returncode, done.stdout) == (2, "")


def may_serve(lineage, epoch, other):
    own = database("-", lineage, epoch, 0, "standby")
    return run(
        "may-serve", own=own, remote=other, replicates="no", clients_left="unknown"
    ).stdout.strip()


def test_grants_of_0_3_0_count_without_a_line():
    assert may_serve(FIRST, 1000, NEW) == "no"
    assert may_serve(FIRST, 3000, NEW) == "yes"
    assert may_serve(FORCED, 2000, database(at(3, 70), FIRST, 3000, 3100, "primary")) == "no"
    # A node of that version writes the time of the ticket instead of its epoch.
    assert may_serve(FORCED, 2000, database(at(3, 55), FORCED, 2001, 2100)) == "yes"


def test_of_two_grants_in_one_second_one_serves():
    verdicts = {
        may_serve(own, 2000, database(at(2, 50), other, 1000, 1900, "standby"))
        for own, other in ((FORCED, AGAIN), (AGAIN, FORCED))
    }
    assert verdicts == {"yes", "no"}


def test_foreign_database_neither_supersedes_nor_replaces():
    foreign = database(at(3, 55), "8" + FORCED, 2000, 2100, "primary")
    assert may_serve(FIRST, 1000, foreign) == "yes"
    assert run("may-discard", own=OLD, source=foreign, shared="").stdout == "foreign\n"


@pytest.mark.parametrize(
    ("shared", "acknowledged", "verdict"),
    [
        (at(2, 60), "", "follow"),
        (at(2, 50), at(2, 50), "rewind"),
        (at(2, 50), at(2, 51), "keep"),
        (at(2, 50), "", "keep"),
        ("", at(2, 40), "keep"),
    ],
)
def test_copy_after_a_failover_inside_the_active_region(shared, acknowledged, verdict):
    source = database(at(3, 55), FIRST, 1000, 1950, "primary")
    done = run(
        "may-follow-source", own=OLD, source=source, shared=shared, acknowledged=acknowledged
    )
    assert done.stdout == f"{verdict}\n"
