# SPDX-License-Identifier: GPL-2.0-or-later
"""The agent reads the end of the WAL by itself. Here PostgreSQL says whether it is right.

The judge is a copy of the data that starts as a standby: it replays all that PostgreSQL accepts.
"""

import random
import shutil
import subprocess

import pytest
from harness import plain_postgresql, postgresql_version
from harness.agent_runner import BUILD
from harness.plain_postgresql import as_postgres
from lab.state import until

SEGMENT = 1 << 20
WAITING = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval'"


def number(lsn):
    high, low = lsn.split("/")
    return int(high, 16) << 32 | int(low, 16)


class Database(plain_postgresql.Database):
    def write(self, size):
        """Write one record, and flush it. Returns the LSN of its end."""
        emit = f"SELECT pg_logical_emit_message(true, '', repeat('x', {size}))"
        return number(self.sql(emit))

    def damage(self, lsn):
        """Change a byte of the first timeline, as a write that a power loss has torn does."""
        with (self.data / f"pg_wal/{1:08X}{0:08X}{lsn // SEGMENT:08X}").open("r+b") as segment:
            segment.seek(lsn % SEGMENT)
            segment.write(b"?")

    def read_by_agent(self):
        argv = [BUILD / "tests/tool_wal_end", postgresql_version.programs(), self.data]
        return subprocess.run(argv, capture_output=True, text=True, check=False).stdout.strip()

    def replayed(self):
        copy = self.copy("judge")
        (copy.data / "standby.signal").touch()
        copy.start()
        try:
            until(lambda: copy.sql(WAITING), 60, "the replay to end", 0.05)
            return number(copy.sql("SELECT pg_last_wal_replay_lsn()"))
        finally:
            copy.stop()
            shutil.rmtree(copy.data)

    def assert_end_is_found(self, timeline=1):
        assert self.read_by_agent() == f"{timeline:08X}-{self.replayed():016X}"


@pytest.fixture(scope="module")
def template():
    with plain_postgresql.new_data() as data:
        yield Database(data)


@pytest.fixture
def database(template):
    copy = template.copy("data")
    copy.start()
    yield copy
    copy.stop()
    shutil.rmtree(copy.data)


def test_clean_shutdown_with_spare_segments(database):
    database.write(5 * SEGMENT)
    database.sql("ALTER SYSTEM SET min_wal_size = '64MB'")
    database.stop("fast")
    as_postgres("pg_ctl", "start", "-D", database.data, "-l", database.data / "log", "-o",
                f"-k {database.data} -c listen_addresses= -c fsync=off")  # fmt: skip
    database.stop("fast")
    last = max(each.name for each in database.data.glob("pg_wal/0*"))
    assert int(last[16:], 16) > database.replayed() // SEGMENT
    database.assert_end_is_found()


def test_switch_takes_the_rest_of_its_segment(database):
    database.write(100)
    database.sql("SELECT pg_switch_wal()")
    database.stop()
    database.assert_end_is_found()


@pytest.mark.parametrize("seed", range(4))
def test_records_of_any_size_with_a_torn_one(database, seed):
    draw = random.Random(seed)
    sizes = [
        draw.choice([1, 8150, 20000, SEGMENT, 2 * SEGMENT]) + draw.randrange(64) for _ in range(5)
    ]
    for size in sizes:
        database.write(size)
    end = database.write(30000)
    database.stop()
    database.assert_end_is_found()
    whole = database.read_by_agent()
    database.damage(end - draw.randrange(8, 29000))
    assert database.read_by_agent() < whole
    database.assert_end_is_found()


def test_record_that_a_crash_has_cut_is_skipped_after_the_restart(database):
    end = database.write(2 * SEGMENT)
    database.stop()
    for segment in database.data.glob("pg_wal/0*"):
        if int(segment.name[16:], 16) >= end // SEGMENT:
            segment.unlink()
    database.assert_end_is_found()
    database.start()
    database.write(100)
    database.stop()
    database.assert_end_is_found()


def test_latest_timeline_counts(database):
    database.write(100)
    database.stop("fast")
    (database.data / "standby.signal").touch()
    database.start()
    database.sql("SELECT pg_promote()")
    database.write(100)
    database.stop()
    database.assert_end_is_found(timeline=2)


def test_promotion_that_has_ended_before_its_history_does_not_count(database):
    last = database.data / f"pg_wal/{1:08X}{0:08X}{database.write(100) // SEGMENT:08X}"
    database.stop()
    shutil.copy(last, last.with_name(f"{2:08X}{last.name[8:]}"))
    database.assert_end_is_found()


def test_wal_that_ends_before_the_checkpoint_is_an_error(database):
    database.write(100)
    database.stop("fast")
    database.damage(database.replayed() - 16)
    assert "ends before the last checkpoint" in database.read_by_agent()
