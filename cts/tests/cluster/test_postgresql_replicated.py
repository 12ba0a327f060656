# SPDX-License-Identifier: GPL-2.0-or-later
"""What has gone wrong with PostgreSQL on two and three nodes, judged only by clients and public commands.

A client writes all the time. After each test all databases replicate, no row is missing, and no node
has been fenced.
"""

import contextlib
import subprocess
import time

import pytest
from harness import status
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.postgresql_two_nodes import switch_over
from harness.replicated_postgresql import (
    CLONE,
    SETTLE_S,
    active_node,
    sql,
    stalled,
    wait_healthy,
    without_free_connection,
    written_cluster,
)
from harness.verbs import INCOMPLETE
from lab.state import until

pytestmark = pytest.mark.long

DATA = "/srv/postgresql"
POSTMASTER = f"$(head -n 1 {DATA}/postmaster.pid)"
# Both monitors run twice in this time.
MONITORS_S = 13
RESTART = "ocf-aws stop db; ocf-aws start db"
# A job in the background must not keep the output of its command.
DETACH = "exec >/dev/null 2>&1 </dev/null"
# Each recovery gets a hundredth of the time at first, as if it had much more to replay.
SLOW_RECOVERY = f"""{DETACH}
while [ -e /tmp/slow ]; do
    pid=$(pgrep -u postgres -f '^postgres: .*startup') || {{ sleep 0.05; continue; }}
    end=$(($(date +%s) + 150))
    while [ -e /tmp/slow ] && [ "$(date +%s)" -lt "$end" ] && kill -STOP $pid; do
        sleep 1; kill -CONT $pid; sleep 0.005
    done
    while [ -e /tmp/slow ] && kill -0 $pid; do sleep 1; done
done &
"""


@pytest.fixture(scope="module", params=[2, 3], ids=["two", "three"])
def cluster(request, agents, tmp_path_factory):
    record = tmp_path_factory.mktemp("client") / "client.jsonl"
    with written_cluster(
        lab_name(f"pgof{request.param}"), request.param, record, agents=agents
    ) as running:
        yield running


@pytest.fixture(scope="module")
def lab(cluster):
    return cluster[0]


@pytest.fixture(scope="module")
def writer(cluster):
    return cluster[1]


@pytest.fixture
def nodes(lab, writer):
    """The active node, and then the standbys."""
    active = wait_healthy(lab)
    yield [Node(lab, name) for name in sorted(lab.topology.nodes, key=active.__ne__)]
    lab.exec(active, "sh", "-ec", "crm_resource --cleanup; crm_resource --wait", timeout_s=SETTLE_S)
    active = wait_healthy(lab)
    writer.wait_served_by(active)
    assert writer.losses(active) == []
    assert lab.cluster().find(".//fence_event") is None


def assert_undisturbed(lab, writer, active):
    time.sleep(MONITORS_S)
    assert (active_node(lab), failures(lab)) == (active.name, [])
    writer.wait_served_by(active.name)


def assert_switches_over(lab, writer):
    result = writer.observe("switchover", switch_over)
    assert (result.lost, failures(lab)) == ([], [])


@contextlib.contextmanager
def appended(nodes, line):
    for node in nodes:
        node.sh(f"echo '{line}' >>{DATA}/postgresql.conf")
    try:
        yield
    finally:
        for node in nodes:
            node.sh(f"sed -i '$d' {DATA}/postgresql.conf")


def test_standbys_replicate_over_tls_from_the_address_of_the_node(nodes):
    active, *standbys = nodes
    query = (
        "SELECT ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE state = 'streaming'"
    )
    assert active.sql(query).split() == ["t"] * len(standbys)
    for node in standbys:
        assert node.sql("SELECT sender_host FROM pg_stat_wal_receiver") == active.address


def test_clean_stop_keeps_unlogged_tables(nodes):
    active = nodes[0]
    active.sql("CREATE UNLOGGED TABLE carts AS SELECT generate_series(1, 1000)")
    active.sh(RESTART)
    assert active.sql("SELECT count(*) FROM carts") == "1000"
    active.sql("DROP TABLE carts")


def test_typing_error_stops_only_a_database_that_starts_with_it(lab, writer, nodes):
    active, standby, *_ = nodes
    with appended(nodes, "work_mem = 64mb"):
        assert_undisturbed(lab, writer, active)
        standby.sh(f"kill -QUIT {POSTMASTER}")

        def shows_the_reason():
            return "work_mem" in active.attempt("ocf-aws status").stdout

        until(lambda: any(each["task"] == "start" for each in failures(lab)), SETTLE_S, "a start")
        until(shows_the_reason, SETTLE_S, "the reason", 1)
        writer.wait_served_by(active.name)
        assert lab.online() == set(lab.topology.nodes)


def test_consumer_that_confirms_nothing_does_not_hold_up_a_switchover(lab, writer, nodes):
    active = nodes[0]
    for node in nodes:
        sql(lab, node.name, "ALTER SYSTEM SET wal_level = logical")
    active.sh(RESTART)
    consumer = "pg env PGOPTIONS=--wal_sender_timeout=0 pg_recvlogical -h /tmp -d postgres -S cdc"
    active.sh(f"{consumer} --create-slot; {DETACH}; {consumer} --start -nf - &")
    streams = "SELECT 1 FROM pg_stat_replication WHERE usename = 'postgres' AND state = 'streaming'"
    until(lambda: active.sql(streams), SETTLE_S, "the consumer")
    pid = active.sh("pgrep -u postgres -x pg_recvlogical").strip()
    active.sh(f"kill -STOP {pid}")
    try:
        result = writer.observe("switchover", lambda *_: active.sh("ocf-aws switchover db --yes"))
    finally:
        active.sh(f"kill -KILL {pid}")
    assert (result.outage_s < 30, failures(lab)) == (True, [])
    active.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots")


def test_crashed_database_is_replaced_and_follows_by_itself(writer, nodes):
    def crash(_lab, _active, _others):
        nodes[0].sh(f"kill -KILL {POSTMASTER}")

    result = writer.observe("crash", crash)
    assert result.heir != result.victim


@pytest.mark.parametrize("fault", ["refuse", "hang"])
def test_switchover_returns_if_aws_fails_in_the_middle(lab, writer, nodes, fault):
    active, standby, *_ = nodes
    command = lab.command(active.name, "ocf-aws", "switchover", "db", "--to", standby.name)
    # The check is over at this line, and the routes move only after two stops.
    try:
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as moving:
            assert any(line.startswith("moving") for line in moving.stdout)
            lab.fault("ec2", fault)
            said = moving.stdout.read()
        assert (moving.returncode, f"runs on {active.name}" in said) == (INCOMPLETE, True), said
        writer.wait_served_by(active.name)
    finally:
        lab.clear_faults()


def test_database_without_a_free_connection_is_alive(lab, nodes):
    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.enter_context(without_free_connection(lab, node.name))
        time.sleep(MONITORS_S)
        assert (active_node(lab), failures(lab)) == (nodes[0].name, [])


def test_preferences_of_the_administrator_change_nothing(lab, writer, nodes):
    liar = "CREATE FUNCTION public.pg_is_in_recovery() RETURNS bool RETURN true"
    settings = (
        "search_path = public, pg_catalog",
        "default_transaction_isolation = serializable",
        "statement_timeout = 1",
    )
    databases = [f"DATABASE {name}" for name in ("postgres", "template1")]
    # The tests' own sessions go on working.
    usual = "search_path = pg_catalog, public", "default_transaction_isolation = 'read committed'"
    usual += ("statement_timeout = 0",)
    changes = [f"ALTER {each} SET {setting}" for each in databases for setting in settings]
    changes += [f"ALTER ROLE app SET {setting}" for setting in usual]
    psql = "pg env PGOPTIONS='-c statement_timeout=0' psql -X -h /tmp -v ON_ERROR_STOP=1"
    active, standby, *_ = nodes
    for node in nodes:
        node.sh(r"mount -t tmpfs home ~postgres; printf '%s\n' '\timing' >~postgres/.psqlrc")
    active.sh(f'{psql} -c "{"; ".join([liar, *changes])}"')
    try:
        assert_undisturbed(lab, writer, active)
        active.sh(f"ocf-aws switchover db --to {standby.name}")
        assert_undisturbed(lab, writer, standby)
    finally:
        undo = [f"ALTER {each} RESET ALL" for each in (*databases, "ROLE app")]
        undo.append("DROP FUNCTION public.pg_is_in_recovery()")
        Node(lab, active_node(lab)).sh(f'{psql} -c "{"; ".join(undo)}"')
        for node in nodes:
            node.sh("umount ~postgres")


def test_dump_may_drop_the_database_postgres_for_a_while(lab, nodes):
    active = nodes[0]
    psql = "pg psql -h /tmp template1 -v ON_ERROR_STOP=1"
    active.sh(f"""{psql} -c 'ALTER DATABASE postgres ALLOW_CONNECTIONS false' \
        -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres'" \
        -c 'ALTER DATABASE postgres RENAME TO away'""")
    try:
        time.sleep(MONITORS_S)
        assert (active_node(lab), failures(lab)) == (active.name, [])
    finally:
        active.sh(f"""{psql} -c 'ALTER DATABASE away RENAME TO postgres' \
            -c 'ALTER DATABASE postgres ALLOW_CONNECTIONS true'""")


def test_root_certificate_of_postgres_does_not_end_the_replication(lab, writer, nodes):
    """libpq verifies the server as soon as that file exists."""
    for node in nodes:
        node.sh("""mount -t tmpfs -o uid=postgres home ~postgres; cd ~postgres; pg mkdir .postgresql
            pg openssl req -x509 -newkey ed25519 -nodes -subj /CN=other -keyout key \
                -out .postgresql/root.crt""")
    try:
        assert_switches_over(lab, writer)
        nodes[0].sh("ocf-aws discard db --yes")
    finally:
        for node in nodes:
            node.sh("umount ~postgres")


def test_backup_that_is_started_beside_a_standby_confirms_no_commit(lab, nodes):
    """It has the settings of the standby, and with them its source and its name."""
    active, standby, *_ = nodes
    ctl = "pg pg_ctl -s -D /srv/trial"
    standby.sh(f"""install -d -o postgres -m 700 /srv/trial
        pg env PGPASSFILE=/srv/postgresql-node/pgpass \\
            pg_basebackup -h {standby.address} -U replicator -c fast -N -D /srv/trial
        {ctl} -o '-p 5433 -c logging_collector=off' -l /srv/trial/trial.log start""")
    try:
        attempt = "grep -E 'started streaming|could not connect' /srv/trial/trial.log"
        until(lambda: standby.attempt(attempt).stdout, SETTLE_S, "its first connection", 0.5)
        assert active.sql("SELECT count(*) FROM pg_stat_replication") == str(len(nodes) - 1)
        # A snapshot of the running standby has this link.
        standby.sh(f"cp -a {DATA}/global/pgsql_tmp_ocf_aws /srv/trial/global")
        until(
            lambda: status.ask(lab, active.name, "check").finding("standby-has-twin"),
            SETTLE_S,
            "the finding",
            1,
        )
    finally:
        standby.sh(f"{ctl} -m immediate stop; rm -r /srv/trial")


def test_promotion_does_not_wait_for_the_removal_of_spare_segments(nodes):
    """PostgreSQL would sync the directory for each of them, and log it at this level."""
    heir = nodes[1]
    current = nodes[0].sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
    first = (int(current[8:16], 16) << 8) + int(current[16:], 16) + 5
    later = range(first, first + 500)
    names = " ".join(f"{current[:8]}{n >> 8:08X}{n & 255:08X}" for n in later)
    # PostgreSQL reuses some of them, so they cannot be links to one file.
    heir.sh(f"cd {DATA}/pg_wal; pg truncate -s 16M {names}")
    with appended([heir], "log_min_messages = debug2"):
        heir.sql("SELECT pg_reload_conf()")
        nodes[0].sh(f"ocf-aws switchover db --force --to {heir.name}")
    heir.sql("SELECT pg_reload_conf()")
    log = heir.sh("cat /var/log/postgresql/*.log")
    assert log.count("removing write-ahead log file") < 50
    files = f"find {DATA}/pg_wal -type f | wc -l"
    until(lambda: int(heir.sh(files)) < len(later) / 2, SETTLE_S, "the removal", 1)


def test_long_recovery_ends(lab, writer, nodes):
    """All databases crash at once."""
    for node in nodes:
        node.sql("CHECKPOINT")
    sql(lab, nodes[0].name, "CREATE TABLE big AS SELECT generate_series(1, 2000000)")
    try:
        for node in nodes:
            node.sh(f"touch /tmp/slow; kill -STOP {POSTMASTER}")
        for node in nodes:
            node.sh(f"kill -QUIT {POSTMASTER}; kill -CONT {POSTMASTER}")
        for node in nodes:
            until(lambda node=node: node.attempt("pgrep -x postgres").returncode, 60, "the crash")
            node.sh(SLOW_RECOVERY)
        began = time.monotonic()
        until(lambda: len(writer.commits(began)) > 1, 330, "the recovery", 1)
    finally:
        for node in nodes:
            node.sh("rm /tmp/slow")
    sql(lab, wait_healthy(lab), "DROP TABLE big")


def test_standby_that_is_far_behind_cannot_take_over(lab, nodes):
    active, standby, *_ = nodes

    def is_unfit():
        standbys = status.ask(lab, active.name).services[CLONE]["standbys"]
        return {each["node"]: each["takeover"] for each in standbys}[standby.name] == "no"

    with appended([standby], "recovery_min_apply_delay = 1h"):
        standby.sql("SELECT pg_reload_conf()")
        active.write_segments(20)
        until(is_unfit, 30, "the status to refuse the standby", 1)
    standby.sql("SELECT pg_reload_conf()")


def test_delayed_standby_rules_out_a_failover_to_the_other_one(lab, nodes):
    """Commits would wait for it, and it connects only when it has replayed all that it has."""
    active, delayed, *others = nodes
    with appended([delayed], "recovery_min_apply_delay = 1h"):
        delayed.sql("SELECT pg_reload_conf()")
        standbys = status.ask(lab, active.name, "check").services[CLONE]["standbys"]
    delayed.sql("SELECT pg_reload_conf()")
    expected = {delayed.name: "yes"} | {node.name: "no" for node in others}
    assert {each["node"]: each["takeover"] for each in standbys} == expected


def test_standby_that_has_paused_its_replay_does_not_block_a_failover(lab, writer, nodes):
    """It is the only one with the last commits."""
    active, paused, *others = nodes
    paused.sql("SELECT pg_wal_replay_pause()")
    with contextlib.ExitStack() as stack:
        for node in others:
            stack.enter_context(stalled(lab, node.name, [paused.name]))
        active.write_segments(20)
        writer.wait_write()
        active.sh(f"kill -KILL {POSTMASTER}; pcs resource ban {CLONE} {active.name} --promoted")
        try:
            writer.wait_served_by(paused.name)
        finally:
            active.sh(f"pcs resource clear {CLONE}")


def test_standby_takes_over_from_a_full_volume(lab, writer, nodes):
    """The former primary then follows, although its WAL ends with an unfinished record."""
    active = nodes[0]
    wal = f"{DATA}/pg_wal"
    active.sh(f"""ocf-aws stop db; mkdir -p /srv/small; mount -t tmpfs -o size=2G small /srv/small
        mv {wal} /srv/small; pg ln -s /srv/small/pg_wal {wal}; ocf-aws start db""")
    assert wait_healthy(lab) == active.name
    active.sh('mount -o remount,size="$(du -sk /srv/small | cut -f 1)k" /srv/small')
    try:
        message = "SELECT pg_logical_emit_message(true, '', repeat('x', 30000000))"
        until(lambda: active.attempt(f'pg psql -h /tmp -c "{message}"').returncode, 60, "a crash")
        heir = until(lambda: {active_node(lab)} - {active.name, None}, SETTLE_S, "a failover", 1)
        writer.wait_served_by(*heir)
    finally:
        active.sh("mount -o remount,size=4G /srv/small")


def test_settings_from_before_the_upgrade_are_converted(lab, nodes):
    """A restored volume brings them back."""
    standby = nodes[1]
    standby.sh(f"""sed -i /^include_if_exists/d /srv/postgresql-node/node.conf
        kill -QUIT {POSTMASTER}""")
    until(lambda: "lack an include" in str(failures(lab)), SETTLE_S, "the reason", 1)
    standby.sh("ocf-aws repair db")


def test_slot_that_only_the_active_node_has_rules_out_a_failover(lab, nodes):
    active, standby, *_ = nodes
    with appended([standby], "primary_slot_name = mine"):
        now = status.ask(lab, active.name, "check")
    assert "primary_slot_name" in now.finding("database-would-not-follow")["cause"]
    assert now.services[CLONE]["failover"] == "no"


def test_lost_include_is_reported_before_a_reload_and_repaired(lab, nodes):
    active, standby, *_ = nodes
    standby.sh(f"sed -i /^include_if_exists/d {DATA}/postgresql.conf")
    assert status.ask(lab, active.name, "check").finding("database-would-not-follow")
    standby.sh("ocf-aws repair db")
    assert not status.ask(lab, active.name, "check").finding("database-would-not-follow")


def test_standby_gets_its_score_back_after_a_crash_of_the_attribute_daemon(lab, nodes):
    standby = nodes[1]
    daemon = standby.sh("pgrep -x pacemaker-attrd")
    standby.sh(f"kill -KILL {daemon}")
    until(
        lambda: standby.attempt("pgrep -x pacemaker-attrd").stdout not in ("", daemon), 60, "attrd"
    )
    time.sleep(MONITORS_S)
    assert wait_healthy(lab) == nodes[0].name


def test_standby_catches_up_after_more_than_a_gigabyte(lab, nodes):
    """This is the last test, because each rewind would copy these segments."""
    active, standby, *_ = nodes
    if int(active.sh(f"df -B 1G --output=avail {DATA} | tail -n 1")) < 20:
        pytest.skip("the volume is too small")
    standby.sh("ocf-aws drain")
    active.write_segments(75)
    active.sql("CHECKPOINT")
    standby.sh("ocf-aws undrain")
    status.wait_for(lab, active.name, None)
