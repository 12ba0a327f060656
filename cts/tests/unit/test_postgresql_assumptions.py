# SPDX-License-Identifier: GPL-2.0-or-later
"""What agents/postgresql/tests/imitated_*.c assume about PostgreSQL, asked of the real one."""

import contextlib
import os
import re
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor

import pytest
from harness import plain_postgresql
from harness.plain_postgresql import as_postgres
from lab.state import until

WAIT_S = 60
COMMIT = "INSERT INTO t VALUES (1)"
WAITING = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
SENDERS = "FROM pg_stat_replication WHERE state = 'streaming'"


class Database(plain_postgresql.Database):
    def set(self, name, value):
        self.sql(f"ALTER SYSTEM SET {name} = '{value}'")
        self.sql("SELECT pg_reload_conf()")

    def wait_for(self, query):
        return until(lambda: self.sql(query), WAIT_S, query)

    def wait_for_log(self, text):
        until(lambda: text in (self.data / "log").read_text(), WAIT_S, text)

    def start_standby(self):
        (self.data / "standby.signal").touch()
        self.start()

    def admit(self, source):
        self.set("primary_conninfo", f"host={source.data} target_session_attrs=primary")

    def follow(self, source):
        self.admit(source)
        return source.wait_for(f"SELECT pid {SENDERS}")

    def promote(self):
        as_postgres("pg_ctl", "promote", "-D", self.data)

    def require_standby(self):
        """Make commits wait, as a vouching does."""
        self.set("synchronous_standby_names", "*")
        self.wait_for("SELECT 1 WHERE current_setting('synchronous_standby_names') = '*'")
        self.sql("CHECKPOINT; CHECKPOINT")

    def timeline(self):
        return int(self.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")[:8], 16)

    def rows(self):
        return int(self.sql("SELECT count(*) FROM t"))

    @contextlib.contextmanager
    def frozen(self, kind):
        pid = int(self.wait_for(f"SELECT pid FROM pg_stat_activity WHERE backend_type = '{kind}'"))
        os.kill(pid, signal.SIGSTOP)
        try:
            yield
        finally:
            os.kill(pid, signal.SIGCONT)


@pytest.fixture(scope="module")
def template():
    with plain_postgresql.new_data() as data:
        with (data / "postgresql.conf").open("a") as settings:
            settings.write("wal_log_hints = on\nwal_retrieve_retry_interval = 100ms\n")
        database = Database(data)
        database.start()
        database.sql("CREATE TABLE t (n int)")
        database.stop("fast")
        yield database


@pytest.fixture
def client():
    """Runs commits that may wait. It ends after the servers."""
    with ThreadPoolExecutor() as pool:
        yield pool


@pytest.fixture
def pair(template, client):
    """A primary, and a standby with the same data that has no source yet."""
    both = template.copy("a"), template.copy("b")
    both[0].start()
    both[1].start_standby()
    yield both
    for each in both:
        each.stop()
        shutil.rmtree(each.data)


def test_only_a_promotion_begins_a_timeline(pair):
    a, b = pair
    a.sql(COMMIT)
    a.stop()
    a.start()
    assert (a.timeline(), a.rows()) == (1, 1)
    b.promote()
    assert b.timeline() == 2


def test_databases_that_do_not_know_each_other_take_the_same_number(pair):
    a, b = pair
    b.promote()
    a.stop()
    a.start_standby()
    a.promote()
    assert a.timeline() == b.timeline() == 2


def test_shutdown_delivers_its_checkpoint(pair):
    a, b = pair
    b.follow(a)
    a.stop("fast")
    checkpoint = re.search(r"checkpoint location: +(\S+)", as_postgres("pg_controldata", a.data))[1]
    assert b.sql(f"SELECT pg_last_wal_receive_lsn() > '{checkpoint}'") == "t"


def test_standby_accepts_only_a_primary(pair):
    a, b = pair
    a.sql(COMMIT)
    a.stop("fast")
    a.start_standby()
    b.admit(a)
    b.wait_for_log("server is in hot standby mode")
    assert b.rows() == 0


def test_standby_accepts_no_earlier_timeline(pair):
    a, b = pair
    b.promote()
    b.stop("fast")
    b.start_standby()
    a.sql(COMMIT)
    b.admit(a)
    b.wait_for_log("of the primary is behind recovery timeline")
    assert b.rows() == 0


def test_standby_that_is_ahead_confirms_commits_that_it_lacks(pair, client):
    a, b = pair
    b.stop("fast")
    (b.data / "standby.signal").unlink()
    b.start()
    b.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 100000))")
    b.stop("fast")
    b.start_standby()
    a.require_standby()
    commit = client.submit(a.sql, COMMIT)
    a.wait_for(WAITING)
    b.admit(a)
    commit.result(WAIT_S)
    assert b.rows() == 0


def test_rewind_does_nothing_on_the_same_timeline(pair):
    a, b = pair
    b.stop("fast")
    (b.data / "standby.signal").unlink()
    b.start()
    b.sql(COMMIT)
    b.stop("fast")
    as_postgres("pg_rewind", "--no-sync", "-D", b.data, f"--source-server=host={a.data}")
    b.start()
    assert (a.rows(), b.rows()) == (0, 1)


def test_commit_waits_until_a_standby_has_it(pair, client):
    a, b = pair
    a.require_standby()
    commit = client.submit(a.sql, COMMIT)
    a.wait_for(WAITING)
    b.follow(a)
    commit.result(WAIT_S)
    a.stop()
    b.promote()
    assert b.rows() == 1


def test_empty_setting_releases_a_commit_that_waits(pair, client):
    a, _ = pair
    a.require_standby()
    commit = client.submit(a.sql, COMMIT)
    a.wait_for(WAITING)
    a.set("synchronous_standby_names", "")
    commit.result(WAIT_S)


def test_commits_wait_only_when_the_checkpointer_has_read_the_setting(pair, client):
    a, b = pair
    b.follow(a)
    with b.frozen("walreceiver"):
        with a.frozen("checkpointer"):
            a.set("synchronous_standby_names", "*")
            a.wait_for(f"SELECT 1 {SENDERS} AND sync_state = 'sync'")
            client.submit(a.sql, COMMIT).result(WAIT_S)
        a.sql("CHECKPOINT; CHECKPOINT")
        client.submit(a.sql, COMMIT)
        a.wait_for(WAITING)


def test_silent_standby_is_still_shown_and_a_new_connection_has_another_id(pair):
    a, b = pair
    first = b.follow(a)
    with b.frozen("walreceiver"):
        a.sql(COMMIT)
        assert a.sql(f"SELECT pid {SENDERS} AND flush_lsn < pg_current_wal_flush_lsn()") == first
    a.sql(f"SELECT pg_terminate_backend({first})")
    a.wait_for(f"SELECT 1 {SENDERS} AND pid <> {first}")
