# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws status` with the ready configurations of PostgreSQL, whose monitors only read."""

import contextlib
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import postgresql_version, status
from harness.clusters import started_on
from harness.lab_names import lab_name
from harness.replicated_postgresql import (
    CLONE,
    PASSWORD_FILE,
    load,
    prepare,
    sql,
    stalled,
    three_zones,
    wait_healthy,
    without_free_connection,
)
from harness.status import CRITICAL, OK, SETTLE_S, WARNING
from lab.handle import Lab
from lab.state import until

pytestmark = pytest.mark.long

DATA = "/srv/postgresql"
SECRET = "hunter2"


@pytest.fixture(scope="module", params=[2, 3], ids=["two", "three"])
def lab(request: pytest.FixtureRequest, agents: Path) -> Iterator[Lab]:
    with three_zones(lab_name(f"pgstatus{request.param}"), request.param, agents=agents) as lab:
        prepare(lab)
        load(lab)
        yield lab


@pytest.fixture(autouse=True)
def _without_problems(lab: Lab) -> Iterator[None]:
    """The cluster has no problem before and after each test."""
    status.wait_for(lab, "n1", None)
    yield
    status.wait_for(lab, "n2", None)


def roles(lab: Lab) -> list[str]:
    active = wait_healthy(lab)
    return [active, *(node for node in lab.topology.nodes if node != active)]


def test_standbys_that_do_not_replicate(lab: Lab) -> None:
    """First one standby is cut off. Without any, commits wait."""
    active, *standbys = roles(lab)
    size = len(lab.topology.nodes)
    status.record(lab, active, f"postgresql-{size}")
    # A standby that cannot reach the other one reports that one's port as closed.
    with stalled(lab, standbys[0], reachable=standbys[1:]):
        if len(standbys) == 1:
            now = status.wait_for(lab, standbys[0], "commits-wait")
            status.record(lab, active, f"commits-wait-{size}")
        else:
            now = status.wait_for(lab, standbys[0], "standby-not-replicating")
            answers = {each["node"]: each["takeover"] for each in now.services[CLONE]["standbys"]}
            assert (now.code, answers) == (WARNING, {standbys[0]: "no", standbys[1]: "yes"})
            status.record(lab, active, "standby-not-replicating")
            with stalled(lab, standbys[1]):
                now = status.wait_for(lab, standbys[0], "commits-wait")
                status.record(lab, active, f"commits-wait-{size}")
        service = now.services[CLONE]
        assert (now.code, service["clients"], service["failover"]) == (CRITICAL, "lost", "no")


def test_address_on_a_standby(lab: Lab) -> None:
    active, standby, *_more = roles(lab)
    lab.exec(active, "pcs", "constraint", "delete", "vip-with-active")
    assert status.ask(lab, active).problems == {"address-not-with-promoted"}
    lab.exec(active, "pcs", "resource", "move", "vip", standby, "--wait=100")
    now = status.wait_for(lab, active, "address-apart")
    assert (now.code, now.services[CLONE]["clients"]) == (CRITICAL, "lost")
    status.record(lab, active, "address-apart")
    lab.exec(active, "sh", "-ec", now.finding("address-not-with-promoted")["command"])
    until(lambda: started_on(lab, "vip") == active, SETTLE_S, "the address to return", 1)
    assert status.wait_for(lab, standby, None).code == OK


def check(lab: Lab) -> status.Status:
    return status.ask(lab, "n1", "check")


def takeover(now: status.Status, node: str, service: str = CLONE) -> str:
    return next(s["takeover"] for s in now.services[service]["standbys"] if s["node"] == node)


@contextlib.contextmanager
def appended(lab: Lab, node: str, path: str, line: str) -> Iterator[None]:
    """Give a file one more line for the duration of a with statement."""
    lab.exec(node, "sh", "-c", 'echo "$1" >>"$2"', "sh", line, path)
    try:
        yield
    finally:
        lab.exec(node, "sed", "-i", "$d", path)


@contextlib.contextmanager
def loaded(lab: Lab, nodes: list[str], file: str, line: str) -> Iterator[None]:
    """The same for a configuration file on some nodes, whose databases load it."""
    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.callback(sql, lab, node, "SELECT pg_reload_conf()")
            stack.enter_context(appended(lab, node, f"{DATA}/{file}", line))
            sql(lab, node, "SELECT pg_reload_conf()")
        yield


def test_archive_that_is_behind_holds_up_a_switchover(lab: Lab) -> None:
    restart = f"ocf-aws stop {CLONE}; ocf-aws start {CLONE}"
    for node in lab.topology.nodes:
        sql(lab, node, "ALTER SYSTEM SET archive_mode = on")
        sql(lab, node, "ALTER SYSTEM SET archive_command = 'test ! -e /tmp/no-archive'")
    lab.exec("n1", "sh", "-ec", restart, timeout_s=3 * SETTLE_S)
    active = roles(lab)[0]
    lab.exec(active, "touch", "/tmp/no-archive")
    try:
        sql(lab, active, "SELECT pg_create_restore_point('any'), pg_switch_wal()")
        assert "archive-behind" not in check(lab).problems
        lab.exec(active, "sh", "-ec", f"touch -cd-3min {DATA}/pg_wal/archive_status/*.ready")
        move = ("ocf-aws", "switchover", CLONE, "--dry-run")
        refused = lab.exec(active, *move, check=False, timeout_s=SETTLE_S)
        assert (refused.returncode, "[archive-behind]" in refused.stdout) == (1, True)
        lab.exec(active, *move, "--force", timeout_s=SETTLE_S)
    finally:
        lab.exec(active, "rm", "/tmp/no-archive")
        sql(lab, active, "SELECT pg_create_restore_point('any'), pg_switch_wal()")


RULE = "host all all 192.0.2.0/24 scram-sha-256"
LDAP = f"host all all 192.0.2.0/24 ldap ldapserver=a ldapbasedn=b ldapbindpasswd={SECRET}"
CONF, HBA, IDENT = "postgresql.conf", "pg_hba.conf", "pg_ident.conf"
AUTO = "postgresql.auto.conf"
# Where a line is added, to which file, and then the finding and the first standby's answer.
EDITS = [
    ("active", HBA, RULE, "standby-rule-missing", "no"),
    ("active", IDENT, "staff alice shop", "standby-rule-missing", "no"),
    ("standby", HBA, LDAP, "standby-rules-differ", "yes"),
    ("active", HBA, f"host all all 192.0.2.0/24 ldap {SECRET}", "database-file-wrong", "yes"),
    ("standby", HBA, "host all", "standby-file-wrong", "no"),
    ("active", CONF, "work_mem = 9MB", "standby-setting-differs", "yes"),
    ("active", CONF, f"ssl_passphrase_command = '{SECRET}'", "standby-setting-differs", "yes"),
    ("active", CONF, "max_connections = 200", "standby-limit-pending", "yes"),
    ("standby", CONF, "default_transaction_read_only = on", "standby-setting-refuses", "no"),
    ("standby", CONF, "listen_addresses = localhost", "database-would-close", "yes"),
    ("standby", CONF, "recovery_min_apply_delay = 1ms", "standby-replay-delayed", "yes"),
    ("active", CONF, "synchronous_commit = local", "commits-unsafe", "yes"),
    ("standby", CONF, "synchronous_standby_names = '*'", "standby-names-overridden", "no"),
    ("all", AUTO, "restore_command = 'cp /mnt/%f %p'", "restore-command-unlimited", "yes"),
    ("all", AUTO, "restore_command = 'timeout 2 cp /mnt/%f %p'", None, "yes"),
    ("all", CONF, "fsync = off", "commits-unsafe", "yes"),
    ("all", CONF, "max_connections = 200", None, "yes"),
    ("all", HBA, RULE, None, "yes"),
]


def test_asynchronous_replication_is_not_green(lab: Lab) -> None:
    for file in (AUTO, CONF):
        with loaded(lab, roles(lab)[:1], file, "synchronous_standby_names = ''"):
            now = check(lab)
        assert "standby-names-overridden" in now.problems
        assert now.services[CLONE]["failover"] == "no"


def test_asynchronous_defaults_are_not_green(lab: Lab) -> None:
    active = roles(lab)[0]
    unsafe = {
        'ROLE "Web Shop"': "off",
        "DATABASE postgres": "local",
        "ROLE postgres IN DATABASE template1": "FALSE",
        "ROLE ALL": "remote_write",
    }
    harmless = {"ROLE team": "off", "ROLE postgres": "true", "DATABASE template1": "remote_apply"}
    sql(lab, active, 'CREATE USER "Web Shop"; CREATE ROLE team')
    for owner, value in (unsafe | harmless).items():
        sql(lab, active, f"ALTER {owner} SET synchronous_commit = '{value}'")
    found = [one for one in check(lab).findings if one["id"].startswith("commits-unsafe")]
    assert sorted(one["cause"].split(" is ")[-1] for one in found) == sorted(
        f"{value} for {owner}" for owner, value in unsafe.items()
    )
    for one in found:
        sql(lab, active, re.findall("ALTER .* synchronous_commit", one["remedy"])[0])
    assert check(lab).code == OK
    with loaded(lab, [active], CONF, "synchronous_commit = off"):
        assert "commits-unsafe" in check(lab).problems
    for owner in harmless:
        sql(lab, active, f"ALTER {owner} RESET synchronous_commit")


def test_password_of_the_replication_is_replaced(lab: Lab) -> None:
    active, *standbys = roles(lab)

    def problems() -> set[str]:
        return check(lab).problems - {"no-failover"}

    def write_password(node: str, password: str) -> None:
        lab.exec(node, "sh", "-c", f'printf "%s\\n" "$0" >{PASSWORD_FILE}', password)

    def repair(node: str, *options: str) -> int:
        return lab.exec(node, "ocf-aws", "repair", "db", *options, check=False).returncode

    def accepts(password: str) -> bool:
        server = f"host={lab.topology.member(active).enis[0].ip} user=replicator dbname=postgres"
        argv = ("env", f"PGPASSWORD={password}", "psql", server, "-c", "")
        return lab.exec(standbys[0], *argv, check=False).returncode == 0

    leaked, new = lab.exec(active, "cat", PASSWORD_FILE).stdout.rstrip("\n"), "new:pass\\word"
    assert accepts(leaked)
    sql(lab, active, f"ALTER ROLE replicator PASSWORD '{new}'")
    assert repair(active) != 0 and not accepts(leaked)
    write_password(active, new)
    assert (repair(active), accepts(leaked)) == (0, False)
    assert problems() == {"replication-password-rejected"}
    assert takeover(check(lab), standbys[0]) == "no"
    for node in standbys:
        write_password(node, new)
        assert repair(node) == 0
    assert problems() == set()

    for node in (active, *standbys):
        write_password(node, "third")
    assert problems() == {"replication-password-differs"}
    assert repair(standbys[0]) == 1
    assert [repair(active, "--yes"), *map(repair, standbys)] == [0] * (1 + len(standbys))
    assert (accepts(new), accepts("third")) == (False, True)
    sql(lab, active, "SELECT pg_terminate_backend(pid) FROM pg_stat_replication")
    wait_healthy(lab)


def test_missing_program_is_reported(lab: Lab) -> None:
    standby, program = roles(lab)[1], f"{postgresql_version.programs()}/pg_rewind"
    lab.exec(standby, "mount", "--bind", "/dev/null", program)
    try:
        now = check(lab)
    finally:
        lab.exec(standby, "umount", program)
    assert program in now.finding("program-missing")["cause"]
    assert takeover(now, standby) == "no"
    assert check(lab).code == OK


def test_edits_of_the_configuration(lab: Lab) -> None:
    active, standby, *more = roles(lab)
    places = {"active": [active], "standby": [standby], "all": [active, standby, *more]}
    wrong = []
    for place, file, line, finding, answer in EDITS:
        with loaded(lab, places[place], file, line):
            now = check(lab)
            assert SECRET not in lab.exec(active, "ocf-aws", "report").stdout
        seen = (now.problems - {"no-failover"}, takeover(now, standby))
        if seen != ({finding} - {None}, answer):
            wrong.append((place, line, seen))
    assert wrong == []


def test_rule_that_a_standby_has_not_loaded(lab: Lab) -> None:
    active, standby, *more = roles(lab)
    # PostgreSQL gives the time of a file in whole seconds.
    is_later = "SELECT date_trunc('second', now()) > pg_conf_load_time() + interval '1 s'"
    until(lambda: sql(lab, standby, is_later).strip() == "t", SETTLE_S, "a second after the reload")
    with contextlib.ExitStack() as stack:
        stack.callback(sql, lab, standby, "SELECT pg_reload_conf()")
        stack.enter_context(appended(lab, standby, f"{DATA}/{HBA}", RULE))
        stack.enter_context(loaded(lab, [active, *more], HBA, RULE))
        now = check(lab)
        assert now.finding("standby-rules-not-loaded") and takeover(now, standby) == "no"
        sql(lab, standby, "SELECT pg_reload_conf()")
        assert check(lab).code == OK


def test_replay_that_does_not_advance(lab: Lab) -> None:
    """First it is paused, then the process that replays is stopped."""
    active, standby, *_more = roles(lab)
    sql(lab, standby, "SELECT pg_wal_replay_pause()")
    now = check(lab)
    sql(lab, standby, "SELECT pg_wal_replay_resume()")
    assert now.finding("standby-replay-paused") and takeover(now, standby) == "no"
    pid = sql(lab, standby, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
    lab.exec(standby, "kill", "-STOP", pid.strip())
    try:
        sql(lab, active, "SELECT txid_current()")
        assert takeover(status.wait_for(lab, active, "standby-replay-stuck"), standby) == "no"
    finally:
        lab.exec(standby, "kill", "-CONT", pid.strip())
    assert check(lab).code == OK


def test_clients_that_are_refused(lab: Lab) -> None:
    nodes = roles(lab)
    with without_free_connection(lab, nodes[0]):
        now = check(lab)
    assert now.finding("database-connections-full")
    assert (now.code, now.services[CLONE]["clients"]) == (CRITICAL, "some-lost")
    with loaded(lab, nodes, CONF, "default_transaction_read_only = on"):
        assert check(lab).problems == {"database-read-only"}


def test_full_volume_of_a_tablespace(lab: Lab) -> None:
    active, standby, *_more = nodes = roles(lab)
    mount = "mkdir /srv/space; mount -t tmpfs -o size=40m,mode=700,uid=postgres none /srv/space"
    for node in nodes:
        lab.exec(node, "sh", "-ec", mount)
    sql(lab, active, "CREATE TABLESPACE space LOCATION '/srv/space'")
    for node, size, finding in [
        (standby, "20M", "standby-volume-full"),
        (active, "20M", "database-volume-low"),
        (active, "40M", "database-volume-full"),
    ]:
        lab.exec(node, "fallocate", "--length", size, "/srv/space/filler")
        now = check(lab)
        lab.exec(node, "rm", "/srv/space/filler")
        assert now.problems - {"no-failover"} == {finding}
    sql(lab, active, "DROP TABLESPACE space")


@pytest.mark.parametrize("agent", ["aws:postgresql bindir={}", "heartbeat:pgsql pgctl={}/pg_ctl"])
def test_database_that_moves_with_its_files(lab: Lab, agent: str) -> None:
    """It runs on n1 only, as on a replicated disk."""
    programs, data = postgresql_version.programs(), "/srv/moving"
    # No Filesystem brings the directory, so `check` asks for it on the standbys.
    for node in lab.topology.nodes:
        lab.exec(node, "install", "-d", "-o", "postgres", "-m", "700", data)
    lab.exec("n1", "runuser", "-u", "postgres", "--", f"{programs}/initdb", "--no-sync", data)
    lab.exec("n1", "sh", "-c", f"echo 'port = 5433' >>{data}/{CONF}")
    create = (
        f"pcs resource create moving ocf:{agent.format(programs)} pgdata={data}"
        " pgport=5433 --disabled; pcs constraint location moving prefers n1=1"
        "; pcs resource enable moving --wait=100"
    )
    lab.exec("n1", "sh", "-ec", create)
    try:
        until(lambda: takeover(check(lab), "n2", "moving") == "yes", SETTLE_S, "the checks", 1)
        wrong = [(CONF, "shared_buffers = much"), (HBA, "host all")]
        # Our agent gives the port on the command line.
        for file, line in wrong if agent.startswith("aws") else [*wrong, (CONF, "port = 1")]:
            with appended(lab, "n1", f"{data}/{file}", line):
                now = check(lab)
            assert now.finding("database-cannot-move"), line
            assert (now.code, now.services["moving"]["failover"]) == (CRITICAL, "no")
    finally:
        lab.exec("n1", "pcs", "resource", "delete", "moving")
        lab.exec("n1", "rm", "-r", data)
