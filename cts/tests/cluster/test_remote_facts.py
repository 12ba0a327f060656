# SPDX-License-Identifier: GPL-2.0-or-later
"""What the nodes of two regions read from real databases. Here n1 is active, and n2 has a copy."""

import time

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node, inside
from harness.replicated_postgresql import (
    SCENARIOS,
    SCRIPT,
    SETTLE_S,
    configure,
    open_subtransactions,
    repeat_checkpoint,
    without_free_connection,
)
from lab.handle import Lab
from lab.state import until

DATA = "/srv/postgresql"
PG_CTL = f"pg pg_ctl -D {DATA} -l /dev/null"
PROMOTE = f"pg touch {DATA}/standby.signal; {PG_CTL} start; {PG_CTL} promote"
NO_TICKET = "find_in_cib() { :; }; read_ticket"
WATCH = inside(f"{NO_TICKET}; withdraw() {{ :; }}; name=n2; watch_passive")
BEAT = inside("""ticket_element='<ticket_state id="db" epoch="1700000000"/>'; beat""")
RESTORE = "pg pg_dumpall -h /tmp {} | grep -v 'ROLE replicator' >/srv/all.sql; pg psql -h /tmp -qf /srv/all.sql template1"
TABLE_OF_0_3_0 = """DROP TABLE ocf_aws.heartbeat; CREATE TABLE ocf_aws.heartbeat AS
    SELECT 0::bigint AS time, 0::bigint AS granted, ''::text AS acknowledged;
    GRANT SELECT ON ocf_aws.heartbeat TO replicator"""


@pytest.fixture(scope="module")
def nodes(agents):
    with Lab.running(lab_name("pgfacts"), agents=agents, with_cluster=False) as lab:
        yield Node(lab, "n1"), Node(lab, "n2")


def found(node, other):
    node.reset()
    configure(node.lab, node.name, remote=other.address)
    node.sh(CREATE)
    node.sh(inside("found_lineage; record_end"))


@pytest.fixture
def pair(nodes):
    active, copy = nodes
    copy.reset()
    configure(copy.lab, copy.name, remote=active.address)
    found(active, copy)
    copy.sh(f"{SCRIPT} standby {active.address}")
    copy.sh(inside(f"mark_copied; start_passive {active.address}"))
    return nodes


def described(asker, node):
    return asker.sh(inside(f"describe_all {node.address}")).split()[1:]


def wait_heartbeat(active, copy):
    began = int(time.time())
    until(lambda: active.sh(BEAT) == "all\n", SETTLE_S, "the copy to replicate")
    replayed = (
        f"SELECT pg_last_wal_replay_lsn() >= '{active.sql('SELECT pg_current_wal_flush_lsn()')}'"
    )

    def has_arrived():
        role, *rest = described(active, copy)
        return role == "passive" and rest[3] == "1700000000" and int(rest[4]) >= began

    until(has_arrived, SETTLE_S, "the heartbeat")
    until(lambda: copy.sql(replayed) == "t", SETTLE_S, "the replay")


def test_copy_shows_the_end_of_its_wal(pair):
    active, copy = pair
    active.sql("SELECT pg_switch_wal()")
    wait_heartbeat(active, copy)

    def ends():
        return {
            described(active, copy)[1],
            described(copy, active)[1],
            copy.sh(inside("wal_end")).strip(),
        }

    until(lambda: len(ends()) == 1, SETTLE_S, "the same position")
    assert described(copy, active)[0] == "primary"


@pytest.mark.parametrize(
    "change",
    [
        pytest.param(RESTORE.format(""), id="dump"),
        pytest.param(RESTORE.format("--clean"), id="clean dump"),
        pytest.param(RESTORE.format("--clean --no-privileges"), id="dump without rights"),
        pytest.param(f'pg psql -h /tmp -c "{TABLE_OF_0_3_0}"; {RESTORE.format("")}', id="0.3.0"),
        pytest.param("pg psql -h /tmp -c 'DROP SCHEMA ocf_aws CASCADE'", id="dropped"),
        pytest.param(
            "pg psql -h /tmp -c 'CREATE ROLE shop; ALTER TABLE ocf_aws.heartbeat OWNER TO shop'",
            id="other owner",
        ),
    ],
)
def test_heartbeat_survives(pair, change):
    active, copy = pair
    active.sh(change)
    if "privileges" not in change:
        role, _end, _lineage, _record, granted, written = described(copy, active)
        assert role == "primary" and granted.isdigit() and written.isdigit()
    wait_heartbeat(active, copy)
    assert copy.sql("SELECT count(*) FROM ocf_aws.heartbeat") == "1"
    assert copy.sql("SELECT tableowner FROM pg_tables WHERE schemaname = 'ocf_aws'") == "postgres"


def test_region_that_was_cut_off_shows_when_the_other_one_last_replicated(pair):
    active, copy = pair
    wait_heartbeat(active, copy)
    copy.sh(inside("stop_passive"))
    cut = time.time()
    assert described(active, copy) == ["silent"]

    def writes_later():
        return active.sh(BEAT) == "none\n" and int(active.sh(inside("heartbeat time"))) > cut

    until(writes_later, SETTLE_S, "a later heartbeat")
    assert 0 < int(active.sh(inside("complete_until"))) <= cut


def test_database_that_refuses_the_login_is_not_absent(pair):
    active, copy = pair
    active.sql("ALTER ROLE replicator NOLOGIN")
    assert described(copy, active) == ["unreadable"]
    founder = "is_first() { :; }; cluster_runs() { :; }; has_quorum() { :; }; is_founder"
    assert "again with --replica" in copy.refusal(inside(founder))
    assert copy.sh(inside(f"{NO_TICKET}; watch_disconnected")).startswith("behind ")


def test_full_database_still_tells_its_role(pair):
    active, copy = pair
    with without_free_connection(active.lab, active.name):
        assert described(copy, active)[0] == "primary"
        assert "too many clients" in copy.refusal(inside("stop_passive; run_pg_rewind"))
    copy.sh(inside("test ! -e $rewinding"))


def leave_subtransactions_open(active, copy):
    open_subtransactions(active.lab, active.name)
    repeat_checkpoint(active.lab, active.name, copy.name)


def raise_max_connections(active, copy):
    active.sh(f"pg pg_ctl -D {DATA} -l /dev/null restart -o '-c max_connections=200'")
    until(lambda: copy.sql("SELECT pg_is_wal_replay_paused()") == "t", SETTLE_S, "the pause")
    release = "any_state() { :; }; name=n1 managed=yes; judge_release ''"
    active.sql("CREATE TABLE unreplayed ()")
    until(
        lambda: described(active, copy)[1] == described(copy, active)[1], SETTLE_S, "the same end"
    )
    assert "paused its replay" in active.refusal(inside(release))


def fetch_half_a_segment(active, copy):
    """The source has failed over, and is lost while it sends the first segment of its timeline."""
    copy.sh(f"{PG_CTL} -m immediate stop")
    active.sh(f"{PG_CTL} -m immediate stop; {PROMOTE}")
    segment = active.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
    history = active.sh(f"cat {DATA}/pg_wal/00000002.history")
    copy.sh(f"""cd {DATA}/pg_wal; printf '{history}' | pg tee 00000002.history
        pg dd if=00000001{segment[8:]} of={segment} bs=8K count=2; pg truncate -s 16M {segment}""")
    assert copy.sh(inside("wal_end")).startswith("00000001-")


def go_back_to_older_data(active, copy):
    active.sh(f"""pg pg_ctl -D {DATA} -m immediate stop; rm -r {DATA}; mv /srv/old {DATA}
        pg touch {DATA}/standby.signal; pg pg_ctl -D {DATA} -l /dev/null start; pg pg_ctl -D {DATA} promote""")
    until(lambda: "history" in copy.sh(f"ls {DATA}/pg_wal"), SETTLE_S, "the foreign timeline")
    assert "they are erased" in copy.sh(inside(f"{NO_TICKET}; start_passive ''; judge_discard"))
    assert copy.sql("TABLE t") == "0"


@pytest.mark.parametrize(
    "story",
    [
        leave_subtransactions_open,
        raise_max_connections,
        fetch_half_a_segment,
        go_back_to_older_data,
    ],
)
def test_copy_that_would_not_open_as_a_standby_can_take_over(pair, story):
    active, copy = pair
    active.sh(
        f"pg pg_ctl -D {DATA} stop; cp -a {DATA} /srv/old; pg pg_ctl -D {DATA} -l /dev/null start"
    )
    active.sql("CREATE TABLE t AS SELECT 0 AS i")
    wait_heartbeat(active, copy)
    story(active, copy)
    active.sh(f"pg pg_ctl -D {DATA} -m immediate stop")
    copy.sh(inside(f"{NO_TICKET}; stop_passive; read_own_data; make_startable"))
    copy.sh(f"pg pg_ctl -D {DATA} -l /dev/null start")
    assert copy.sql("SELECT i, pg_is_in_recovery() FROM t") == "0|t"


def test_copy_does_not_connect_to_another_history_of_its_source(pair):
    """The source goes back to a snapshot, and its promotion repeats the number of a timeline."""
    active, copy = pair

    def wait_state(state):
        until(lambda: copy.sh(WATCH).startswith(state), SETTLE_S, state, 2)

    def attempts():
        lines = "grep -cE 'no password supplied|started streaming'"
        return int(copy.sh(f"cat /var/log/postgresql/* | {lines}"))

    wait_state("following")
    active.sh(f"{PG_CTL} stop; cp -a {DATA} /srv/old; {PROMOTE}")
    active.sql("CREATE TABLE t AS SELECT generate_series(1, 20000)")
    wait_state("following")
    wait_heartbeat(active, copy)
    active.sh(f"{PG_CTL} -m immediate stop; rm -r {DATA}; mv /srv/old {DATA}")
    active.sh(inside('write_lineage "$(read_lineage; echo "$(wal_end) n1 1700000900")"'))
    active.sh(PROMOTE)
    before = attempts()
    until(lambda: attempts() > before, SETTLE_S, "an attempt to connect", 0.5)
    assert active.sql("TABLE pg_stat_replication") == ""
    wait_state("kept")
    copy.sh(inside("start_passive ''"))
    assert copy.sql("SELECT count(*) FROM t") == "20000"


def test_grant_that_cannot_serve_at_once_is_revoked(pair):
    _active, copy = pair
    grant = """name=n2; stop_passive; { read_lineage; echo "$(wal_end) n2 1700000900"; } >$taking_over
        echo "<ticket_state granted=\\"true\\" lineage=\\"$(digest "$(cat $taking_over)")\\"/>" >/srv/ticket
        find_in_cib() { cat /srv/ticket; }; revoke() { : >/srv/ticket; }
        withdraw() { :; }; resume_of_two() { :; }"""
    is_revoked = inside("test ! -s /srv/ticket; test ! -e $taking_over")
    assert "other region is active" in copy.refusal(inside(f"{grant}; watch"))
    copy.sh(is_revoked)
    pair[0].sql("ALTER ROLE replicator NOLOGIN")
    assert "does not say whether" in copy.refusal(inside(f"{grant}; watch"))
    copy.sh(is_revoked)
    copy.sh(f"echo shared_preload_libraries=missing >>{DATA}/postgresql.conf")
    assert "is cancelled" in copy.refusal(inside(f"{grant}; conclude_takeover"))
    copy.sh(is_revoked)


def test_node_with_newer_data_is_no_silent_region(pair):
    active, copy = pair
    copy.sh(inside("start_passive ''"))
    active.sql("CREATE TABLE newer ()")
    active.sh(inside("create_durably $passive; start_passive ''"))
    off = copy.lab.topology.member("client").enis[0].ip
    watch = f'{NO_TICKET}; remote="$remote {off}"; watch_disconnected'
    assert copy.sh(inside(watch)).startswith("released ")


def test_resume_gives_up_no_commit_without_a_new_epoch(pair):
    alone = """create_durably $replicated; has_promoted() { false; }; values() { :; }; value() { :; }
        resume --force"""
    assert "release db --force" in pair[0].refusal(inside(alone))


def test_copy_with_a_restored_tablespace_does_not_take_over(pair):
    active, copy = pair
    for node in pair:
        node.sh("install -d -o postgres /srv/space")
    active.sh("""pg psql -h /tmp -c "CREATE TABLESPACE space LOCATION '/srv/space'" """)
    wait_heartbeat(active, copy)
    copy.sh(WATCH)
    copy.sh("sed -i s/vol-/vol-f/ /srv/postgresql-node/tablespace-volumes")
    assert copy.sh(WATCH) == "unusable\n"
    assert "tablespace was restored" in copy.refusal(inside("read_own_data"))


def test_late_read_of_a_new_route_is_no_evidence(pair):
    script = """find_in_cib() { :; }; ticket_element='<ticket_state epoch="1700000000"/>'
        locate_clients() { echo "vip/ap-northeast-1 $location"; }; date() { echo "$clock"; }
        location=here clock=1700000010; record_reached
        location=elsewhere; for clock in 1700000015 1700000040; do clients_left_now; done"""
    assert pair[0].sh(inside(script)).split() == ["unknown", "yes"]


def test_verbs_work_on_a_passive_node_without_its_cluster(pair):
    active, copy = pair
    copy.sh(f"cp {SCENARIOS}/postgresql-two-nodes.xml /var/lib/pacemaker/cib/cib.xml")
    assert "add --yes" in copy.refusal("ocf-aws discard db </dev/null")
    assert f"new copy of the database on {active.address}" in copy.sh("ocf-aws discard db --yes")
    assert "the cluster compares" in copy.sh("ocf-aws rejoin db")
    copy.sh("rm /var/lib/pacemaker/cib/cib.xml")


def test_advice_about_a_foreign_database_leads_to_a_copy(pair):
    active, copy = pair
    found(active, copy)
    assert f"move {DATA} away" in copy.refusal(f"{SCRIPT} discard")
    copy.sh(f"mv {DATA} /srv/away; {SCRIPT} discard")
    copy.sh(inside(f"start_passive {active.address}"))
    wait_heartbeat(active, copy)


def test_begin_leaves_data_alone_that_has_served_under_0_3_0(pair):
    active, copy = pair
    wait_heartbeat(active, copy)
    assert copy.sh(inside(f"{NO_TICKET}; begin")).startswith("this region stays passive")
