# SPDX-License-Identifier: GPL-2.0-or-later
"""The hooks and `rejoin` with real databases, but without a cluster. The tests call them as the
resource agents do.
"""

import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node
from harness.postgresql_version import programs
from harness.replicated_postgresql import (
    ALERT,
    SCRIPT,
    SETTLE_S,
    configure,
    open_subtransactions,
    repeat_checkpoint,
    sql,
    stalled,
    without_free_connection,
)
from lab.handle import Lab
from lab.state import until

DATA, OWN, STATE = "/srv/postgresql", "/srv/postgresql-node", "/srv/postgresql-state"
AS_POSTGRES = "runuser -u postgres --"
PG_CTL = f"{AS_POSTGRES} {programs()}/pg_ctl -D {DATA} -l {OWN}/test.log"
# The queries of the agent pgsql.
ROLE = "select pg_is_in_recovery()"
STANDBYS = "select application_name,upper(state),upper(sync_state) from pg_stat_replication"
SYNC, POTENTIAL = "n2|STREAMING|SYNC\n", "n2|STREAMING|POTENTIAL\n"
DECIDE = "/usr/libexec/ocf-aws/decide"


def shell(lab: Lab, node: str, script: str) -> str:
    return lab.exec(node, "sh", "-ec", f"cd /; {script}", timeout_s=SETTLE_S).stdout


def ask(lab: Lab, node: str, query: str, **meta: str) -> subprocess.CompletedProcess[str]:
    parameters = {"pgctl": f"{programs()}/pg_ctl", "pgdata": DATA, "tmpdir": OWN}
    parameters |= {"socketdir": "/tmp", "node_list": "n1 n2"}
    parameters |= {f"CRM_meta_{name}": value for name, value in meta.items()}
    argv = [*AS_POSTGRES.split(), "env", "--chdir=/"]
    argv += [f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()]
    argv += [f"{SCRIPT}-psql", "-U", "postgres", "template1", "-h", "/tmp", "-Atc", query]
    return lab.exec(node, *argv, check=False)


def start_standby(lab: Lab, node: str, source: str) -> None:
    host = lab.topology.nodes[source].enis[0].ip
    conninfo = f"host={host} user=replicator application_name={node} passfile={OWN}/pgpass"
    shell(lab, node, f"""echo "primary_conninfo = '{conninfo}'" >{OWN}/recovery.conf""")
    shell(lab, node, f"{AS_POSTGRES} touch {DATA}/standby.signal; {PG_CTL} start")


def add_spare_segments(lab: Lab, node: str, first: int) -> None:
    """Give later names to a used segment, as PostgreSQL does. Links need no space."""
    names = " ".join(f"00000001{n >> 8:08X}{n & 255:08X}" for n in range(first, 500))
    link = f"set *; cp -a $1 old; for n in {names}; do ln -f old $n; done; rm old"
    shell(lab, node, f"cd {DATA}/pg_wal; {link}")


@pytest.fixture
def pair(agents: Path) -> Iterator[Lab]:
    """The active database on n1, and its synchronous standby on n2."""
    with Lab.running(lab_name("pghooks"), agents=agents, with_cluster=False) as lab:
        for node in ("n1", "n2"):
            configure(lab, node)
        Node(lab, "n1").sh(CREATE)
        shell(lab, "n2", f"{SCRIPT} standby {lab.topology.nodes['n1'].enis[0].ip}")
        start_standby(lab, "n2", "n1")
        setting = r"synchronous_standby_names = '\"n2\"'"
        shell(lab, "n1", f'echo "{setting}" >{OWN}/rep_mode.conf; {PG_CTL} reload')
        until(lambda: ask(lab, "n1", STANDBYS).stdout == SYNC, SETTLE_S, "a synchronous standby")
        yield lab


def test_end_of_the_wal_is_found_without_reading_each_spare_segment(pair: Lab) -> None:
    counting = f"""
        mkdir /srv/counting; cd /srv/counting; ln -s {programs()}/* .; rm pg_waldump
        printf '#!/bin/sh\\necho >>{OWN}/calls; exec %s "$@"' {programs()}/pg_waldump >pg_waldump
        chmod 755 pg_waldump
    """
    for table in range(3):
        sql(pair, "n1", f"SELECT pg_switch_wal(); CREATE TABLE t{table} ()")
    shell(pair, "n1", f"{PG_CTL} -m immediate stop")
    replayed = (
        "SELECT n - '0/0' FROM pg_last_wal_replay_lsn() n WHERE n = pg_last_wal_receive_lsn()"
    )
    end = int(until(lambda: sql(pair, "n2", replayed), SETTLE_S, "the replay"))
    shell(pair, "n2", f"{PG_CTL} -m immediate stop; {counting}")
    add_spare_segments(pair, "n2", (end >> 24) + 1)
    configure(pair, "n2", programs="/srv/counting")
    shell(pair, "n2", f"{SCRIPT} rejoin")
    assert shell(pair, "n2", f"cat {STATE}/end") == f"00000001-{end:016X}\n"
    assert int(shell(pair, "n2", f"wc -l <{OWN}/calls")) <= 10


def test_promotion_finds_few_spare_segments_and_all_records(pair: Lab) -> None:
    """A standby that was restarted does not report the records that it has yet to replay."""
    sql(pair, "n2", "SELECT pg_wal_replay_pause()")
    for table in range(20):
        sql(pair, "n1", f"SELECT pg_switch_wal(); CREATE TABLE t{table} ()")
    last = int(sql(pair, "n1", "SELECT pg_current_wal_lsn() - '0/0'")) >> 24
    for node in ("n1", "n2"):
        shell(pair, node, f"{PG_CTL} -m immediate stop")
    add_spare_segments(pair, "n2", last + 1)
    shell(pair, "n2", f"{PG_CTL} -o --recovery_min_apply_delay=1h start")
    assert ask(pair, "n2", ROLE, name="promote").stdout == "t\n"
    assert int(sql(pair, "n2", "SELECT max(name) FROM pg_ls_waldir()")[8:], 16) == last + 16
    shell(pair, "n2", f"{PG_CTL} promote")
    sql(pair, "n2", "TABLE t19")
    ask(pair, "n2", ROLE, name="monitor")
    until(lambda: "spare" not in shell(pair, "n2", f"ls {DATA}/pg_wal"), SETTLE_S, "the removal")


def test_start_leaves_the_lock_of_a_database_that_may_need_a_rewind(pair: Lab) -> None:
    def refusal(role: str) -> str:
        shown = (
            f'<resource id="db" resource_agent="ocf:ocf-aws:pgsql" role="{role}" failed="false">'
        )
        shell(pair, "n1", f"echo '{shown}' >/srv/shown")
        start = f"PATH=/srv:$PATH OCF_RESKEY_CRM_meta_name=start {SCRIPT} guard 2>&1"
        return shell(pair, "n1", f"{start} || true; test -e {OWN}/PGSQL.lock")

    shell(pair, "n1", "echo 'cat /srv/shown' >/srv/crm_mon; chmod 755 /srv/crm_mon")
    shell(pair, "n1", "echo 'exit 78' >/srv/attrd_updater; chmod 755 /srv/attrd_updater")
    shell(pair, "n2", f"{PG_CTL} stop")
    sql(pair, "n1", "SET synchronous_commit = local; CREATE TABLE later ()")
    shell(pair, "n1", f"{PG_CTL} -m immediate stop")
    assert "was not shut down" in refusal("Unpromoted")
    shell(pair, "n2", f"{PG_CTL} start; {PG_CTL} promote")
    assert "has records that the active one lacks" in refusal("Promoted")


def test_full_database_answers_and_a_stopped_one_does_not(pair: Lab) -> None:
    with without_free_connection(pair, "n1"), without_free_connection(pair, "n2"):
        assert [ask(pair, node, ROLE).stdout for node in ("n1", "n2")] == ["f\n", "t\n"]
        assert ask(pair, "n1", STANDBYS).stdout == SYNC
        assert shell(pair, "n1", f"{SCRIPT} check-role") == "usable\n"
        shell(pair, "n2", f"{PG_CTL} stop")
        assert "has all records of this one" in shell(pair, "n2", f"{SCRIPT} rejoin")
        source = pair.topology.nodes["n1"].enis[0].ip
        shell(pair, "n2", f"find {DATA} -mindepth 1 -delete; {SCRIPT} standby {source}")
    failed = ask(pair, "n2", ROLE)
    assert (failed.returncode, failed.stdout, "psql: error" in failed.stderr) == (2, "", True)


def test_hooks_answer_for_a_standby_that_subtransactions_keep_closed(pair: Lab) -> None:
    open_subtransactions(pair, "n1")
    repeat_checkpoint(pair, "n1", "n2")
    shell(pair, "n1", f"{PG_CTL} -m immediate stop")
    position = "select pg_last_wal_replay_lsn(),pg_last_wal_receive_lsn()"
    replayed = f"{position} WHERE pg_last_wal_replay_lsn() = pg_last_wal_receive_lsn()"
    before = until(lambda: sql(pair, "n2", replayed), SETTLE_S, "the replay")
    shell(pair, "n2", f"{PG_CTL} -m immediate -W restart")
    until(lambda: ask(pair, "n2", ROLE).stdout == "t\n", SETTLE_S, "the start", 0.5)
    assert ask(pair, "n2", "SELECT").returncode == 2
    # PostgreSQL prepares segments of zeros, and the directory may list one of them first.
    empty = " ".join(f"00000001{number:016X}" for number in range(20, 120))
    shell(pair, "n2", f"cd {DATA}/pg_wal; {AS_POSTGRES} truncate --size=16M {empty}")
    assert ask(pair, "n2", position).stdout == before
    shell(pair, "n2", f"{PG_CTL} -W promote")
    until(lambda: ask(pair, "n2", ROLE, name="promote").stdout != "t\n", SETTLE_S, "the promotion")
    assert sql(pair, "n2", ROLE) == "f\n"


def test_queries_ignore_the_search_path_of_the_database(pair: Lab) -> None:
    own = "CREATE FUNCTION public.btrim(text, text) RETURNS text RETURN 'other'"
    sql(pair, "n1", f"{own}; ALTER DATABASE postgres SET search_path = public, pg_catalog")
    assert ask(pair, "n1", STANDBYS).stdout == SYNC


def test_queries_ignore_the_preferences_of_the_administrator(pair: Lab) -> None:
    shell(pair, "n2", r"mount -t tmpfs home ~postgres; printf '%s\n' '\timing' >~postgres/.psqlrc")
    settings = "default_transaction_isolation=serializable statement_timeout=100"
    shell(pair, "n2", f"printf '%s\\n' {settings} >>{DATA}/postgresql.conf; {PG_CTL} restart")
    assert ask(pair, "n2", ROLE).stdout == "t\n"
    assert ask(pair, "n2", "SELECT 1 FROM pg_sleep(0.2)").stdout == "1\n"


def test_failure_of_decide_neither_fails_a_monitor_nor_lets_commits_go_on(pair: Lab) -> None:
    for node in ("n1", "n2"):
        pair.exec(node, "mount", "--bind", "/bin/false", DECIDE)
        assert ask(pair, node, ROLE).returncode == 0
    assert ask(pair, "n2", ROLE, name="promote").returncode == 1
    assert "is not repaired" in shell(pair, "n2", f"{PG_CTL} stop; {SCRIPT} rejoin")
    stopped = {"notify_type": "post", "notify_operation": "stop", "notify_stop_uname": "n2"}
    answer = ask(pair, "n1", STANDBYS, **stopped)
    assert (answer.returncode, answer.stdout) == (0, POTENTIAL)
    shell(pair, "n1", f"test -e {STATE}/replicated; umount {DECIDE}")
    assert ask(pair, "n1", STANDBYS).stdout == ""
    shell(pair, "n1", f"test ! -e {STATE}/replicated")


def test_restored_standby_is_not_promoted_before_it_has_caught_up(pair: Lab) -> None:
    snapshot = pair.snapshot("n2")
    sql(pair, "n1", "CREATE TABLE later ()")
    pair.restore("n2", snapshot)
    shell(pair, "n2", f"{SCRIPT} rejoin")
    with stalled(pair, "n2"):
        start_standby(pair, "n2", "n1")
        assert ask(pair, "n2", ROLE).stdout == "t\n"
        refused = ask(pair, "n2", ROLE, name="promote")
        assert (refused.returncode, "was restored" in refused.stderr) == (1, True)

    def is_accepted() -> bool:
        ask(pair, "n2", ROLE)
        return ask(pair, "n2", ROLE, name="promote").returncode == 0

    until(is_accepted, SETTLE_S, "the volume to be accepted", 0.5)


def test_tablespace_that_was_restored_alone_is_never_accepted(pair: Lab) -> None:
    device = "/sys/dev/block/$(mountpoint -d /srv/space)/device"
    mount = "mkdir /srv/space; mount -t tmpfs -o uid=postgres space /srv/space"
    for node in ("n1", "n2"):
        shell(pair, node, f"{mount}; mkdir -p {device}; echo vol0000000a >{device}/serial")
    sql(pair, "n1", "CREATE TABLESPACE space LOCATION '/srv/space'")
    until(lambda: shell(pair, "n2", f"ls {DATA}/pg_tblspc"), SETTLE_S, "the tablespace")
    for volume, restored in (("a", "no"), ("-unreadable", "no"), ("b", "yes")):
        shell(pair, "n2", f"echo vol0000000{volume} >{device}/serial")
        ask(pair, "n2", ROLE, name="monitor")
        assert shell(pair, "n2", f"{SCRIPT} is-restored") == f"{restored}\n"
    assert "restored alone" in pair.exec("n2", SCRIPT, "resume", "--force", check=False).stderr
    assert ask(pair, "n2", ROLE, name="promote").returncode == 1


def test_monitor_waits_for_a_database_that_a_dump_creates_again(pair: Lab) -> None:
    sql(pair, "n1", "ALTER DATABASE template1 RENAME TO away")
    with ThreadPoolExecutor() as pool:
        monitor = pool.submit(ask, pair, "n1", ROLE)
        refusals = "$(cat /var/log/postgresql/* /srv/*/*.log | grep -c 'template1. does not')"
        back = f"{AS_POSTGRES} psql -h /tmp -c 'ALTER DATABASE away RENAME TO template1'"
        shell(pair, "n1", f"until [ {refusals} -ge 2 ]; do sleep 0.1; done; {back}")
    assert monitor.result().stdout == "f\n"


def test_restored_data_is_saved_before_a_rewind(pair: Lab) -> None:
    for node in ("n1", "n2"):
        shell(pair, node, "install -d -o postgres /srv/space")
    sql(pair, "n1", "CREATE TABLESPACE space LOCATION '/srv/space'")
    with stalled(pair, "n2"):
        later = "CREATE TABLE later TABLESPACE space AS SELECT 7"
        sql(pair, "n1", f"SET synchronous_commit = local; {later}")
        sql(pair, "n1", "CHECKPOINT")
        pair.restore("n1", pair.snapshot("n1"))
        shell(pair, "n2", f"{PG_CTL} promote")
    with ThreadPoolExecutor() as pool, without_free_connection(pair, "n2"):
        rejoin = pool.submit(shell, pair, "n1", f"{SCRIPT} rejoin | tee /run/said")
        waits = "cat /run/said || true"
        until(lambda: "free connection" in shell(pair, "n1", waits), SETTLE_S, "the rewind", 1)
    said = rejoin.result()
    assert ("the data is saved" in said, "is not repaired" in said) == (True, False), said
    shell(pair, "n1", f"{PG_CTL} -D {DATA}-before-rewind-* start")
    assert sql(pair, "n1", "TABLE later") == "7\n"


@pytest.mark.parametrize("has_room", [True, False])
def test_rewind_saves_the_wal_that_it_removes_or_asks(pair: Lab, has_room: bool) -> None:
    with stalled(pair, "n2"):
        sql(pair, "n1", "SET synchronous_commit = local; CREATE TABLE only_here ()")
        shell(pair, "n1", f"{PG_CTL} -m immediate stop")
        shell(pair, "n2", f"{PG_CTL} promote")
    saved = f"{DATA}-wal-before-rewind-*"
    if not has_room:
        # The data keeps its own file system, and the directory above it gets a small one.
        small = "mkdir /run/old; mount --rbind /srv /run/old; mount -t tmpfs -o size=32m small /srv"
        each = 'mkdir "/srv/${d##*/}"; mount --bind "$d" "/srv/${d##*/}"'
        shell(pair, "n1", f"{small}; for d in /run/old/*/; do d=${{d%/}}; {each}; done")
    said = shell(pair, "n1", f"{SCRIPT} rejoin")
    has_table = f"grep -qr only_here {DATA}/pg_wal"
    if has_room:
        shell(pair, "n1", f"! {has_table} && grep -q only_here {saved}/*")
        shell(pair, "n1", f"{programs()}/pg_waldump --limit=1 $(ls {saved}/* | head -n 1)")
    else:
        assert "there is no room" in said
        shell(pair, "n1", f"{has_table}; test -e {OWN}/PGSQL.lock; ! ls -d {DATA}-wal*")
        asking = f"OCF_AWS_SERVICE=db OCF_AWS_GRANTED=$granted {SCRIPT} rejoin 5>/run/asked"
        shell(
            pair, "n1", f"granted=; {asking}; grep -x consent:unsaved-wal /run/asked; {has_table}"
        )
        shell(pair, "n1", f"granted=consent:unsaved-wal; {asking}; ! {has_table}")


def test_node_takes_the_record_before_it_follows_at_boot(pair: Lab) -> None:
    shell(pair, "n1", f"{PG_CTL} stop")
    shell(pair, "n2", "echo 'exit 78' >/srv/attrd_updater; chmod 755 /srv/attrd_updater")
    record = f"cat {DATA}/ocf-aws-promotion"
    # The attribute is never accepted without a cluster, but the file is written first.
    guard = f"PATH=/srv:$PATH OCF_RESKEY_CRM_meta_name=promote {SCRIPT} guard || true"
    shell(pair, "n2", f"{guard}; {PG_CTL} promote")
    assert "has all records" in shell(pair, "n1", f"{SCRIPT} rejoin")
    assert shell(pair, "n1", record) == shell(pair, "n2", record) != ""


def test_socket_returns_after_the_restore_of_one_volume(pair: Lab) -> None:
    """The snapshot of the data, or that of the system, is from before `secure`."""
    for restore in (
        f"sed -i /unix_socket/d {OWN}/node.conf",
        "rm /etc/tmpfiles.d/ocf-aws-* /tmp/.s.PGSQL.5432",
    ):
        shell(pair, "n2", f"{PG_CTL} stop; {restore}; {SCRIPT} rejoin; {PG_CTL} start")
        assert sql(pair, "n2", ROLE) == "t\n"


@pytest.mark.parametrize("is_twin", [True, False])
def test_timelines_with_the_same_number_and_origin_are_told_apart(pair: Lab, is_twin: bool) -> None:
    """`resume --force` promotes a database at the LSN at which a lost one was promoted."""
    shell(pair, "n1", f"{PG_CTL} stop; : >{OWN}/rep_mode.conf")
    start_standby(pair, "n1", "n2")
    if is_twin:
        shell(pair, "n2", f"{PG_CTL} stop; : >{OWN}/recovery.conf")
        shell(pair, "n1", f"{PG_CTL} promote; rm {STATE}/replicated; {PG_CTL} stop")
        shell(pair, "n2", f"{PG_CTL} start; {PG_CTL} promote")
    else:
        shell(pair, "n2", f"{PG_CTL} promote")
        sql(pair, "n2", "CREATE TABLE followed ()")
        query = "SELECT to_regclass('followed')"
        until(lambda: sql(pair, "n1", query).strip(), SETTLE_S, "n1 to follow")
        shell(pair, "n1", f"{PG_CTL} stop")
    history = f"cat {DATA}/pg_wal/00000002.history"
    assert shell(pair, "n1", history) == shell(pair, "n2", history)
    sql(pair, "n2", "CREATE TABLE longer AS SELECT generate_series(1, 10000)")
    said = shell(pair, "n1", f"{SCRIPT} rejoin")
    assert ("that the active one lacks" if is_twin else "has all records of this one") in said


def test_files_of_postgres_are_read_with_its_permissions(pair: Lab) -> None:
    shell(pair, "n2", f"{PG_CTL} stop; install -m 600 {STATE}/end /srv/private")
    shell(pair, "n2", f"{AS_POSTGRES} ln -sf /srv/private {OWN}/confirmed")
    assert "confirmed: Permission denied" in shell(pair, "n2", f"{SCRIPT} rejoin")


def test_other_users_cannot_open_the_locks(agents: Path) -> None:
    """A stand-in for flock tells whether the user nobody can read the locked file."""
    flock = """#!/bin/sh
        runuser -u nobody -- test -r "$(readlink /proc/$$/fd/9)" && echo open || echo closed
        exit 1"""
    with Lab.running(lab_name("pglocks"), agents=agents, with_cluster=False) as lab:
        configure(lab, "n1")
        Node(lab, "n1").sh(CREATE)
        shell(lab, "n1", f"echo '{flock}' >/srv/flock; chmod 755 /srv/flock")
        for hook in (
            f"CRM_alert_kind=resource CRM_alert_rsc=db {ALERT}",
            f"OCF_RESKEY_CRM_meta_name=start {SCRIPT} guard",
        ):
            assert shell(lab, "n1", f"PATH=/srv:$PATH {hook} || true") == "closed\n"
