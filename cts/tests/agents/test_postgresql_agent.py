# SPDX-License-Identifier: GPL-2.0-or-later
"""ocf:aws:postgresql as a plain resource, with a real PostgreSQL on a node without a cluster.

Only exit codes, clients and the processes of the node judge the agent.
"""

import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from harness.postgresql_alone import Node
from harness.postgresql_version import programs
from lab.handle import Lab
from lab.state import until

HOME = "/srv/db"
DATA, LOG, SOCKETS = f"{HOME}/postgresql", f"{HOME}/log/db.log", "/run/postgresql"
PID_FILE = f"{DATA}/postmaster.pid"
WAIT_S = 120
# The timeouts that `setup` gives a stop, and one for actions that must reach theirs.
STOP_MS, BRIEF_MS = 120000, 10000

CREATE = """
install -d -o postgres /tmp/template
pg initdb -D /tmp/template --no-sync --auth-local=peer --auth-host=trust --locale=C >/dev/null
printf '%s\\n' fsync=off max_connections=8 shared_buffers=16MB wal_level=logical autovacuum=off \
    >>/tmp/template/postgresql.conf
"""
RESET = f"""
rm -rf {HOME} {SOCKETS}/.s.PGSQL.*
install -d -o postgres {HOME} {HOME}/log
cp -a /tmp/template {DATA}
"""


class Database:
    """The agent on n1, and what an administrator and the clients do there."""

    def __init__(self, lab: Lab):
        given = {"pgdata": DATA, "bindir": programs(), "logfile": LOG}
        self.agent = Runner(lab, "postgresql", instance="db-postgres", **given)
        self.node = Node(lab, "n1")
        self.sh = self.node.sh

    def __call__(self, action: str, timeout_ms: int = STOP_MS, **more: str) -> int:
        """Return the exit code of an action; "monitor" is the recurring one."""
        run = getattr(self.agent, action)
        return run("n1", timeout_ms=timeout_ms, **more).code

    def sql(self, *commands: str, database: str = "template1") -> str:
        argv = ["psql", "-XqAtw", "-h", "127.0.0.1", "-U", "postgres", "-v", "ON_ERROR_STOP=1"]
        argv += [f"--command={command}" for command in commands]
        return self.node.lab.exec("n1", *argv, database, timeout_s=WAIT_S).stdout.strip()

    def append(self, file: str, *lines: str) -> None:
        write = 'file=$0; printf "%s\\n" "$@" >>"$file"'
        self.node.lab.exec("n1", "sh", "-ec", write, f"{DATA}/{file}", *lines)

    def detach(self, command: str, directory: str = "/") -> str:
        """Start a process as postgres, and return its pid."""
        as_postgres = "setsid setpriv --reuid=postgres --regid=postgres --init-groups"
        script = f"cd {directory}; {as_postgres} {command} </dev/null >/dev/null 2>&1 & echo $!"
        return self.sh(script).strip()

    def pids(self, *options: str) -> list[str]:
        """Return living processes of the user postgres."""
        argv = ["pgrep", "-u", "postgres", "-r", "R,S,D,T", *options]
        return self.node.lab.exec("n1", *argv, check=False).stdout.split()

    def wait_for(self, title: str) -> str:
        """Return the pid of the process of the server that has these words in its title."""
        return until(lambda: self.pids("-f", f"^postgres: .*{title}"), WAIT_S, title)[0]

    @property
    def postmaster(self) -> str:
        return self.sh(f"head -n 1 {PID_FILE}").strip()

    def stop(self, timeout_ms: int = STOP_MS) -> None:
        assert self("stop", timeout_ms) == OK
        assert self.pids("-x", "postgres") == []
        assert self("probe") == NOT_RUNNING

    def assert_rows_survive_a_stop(self) -> None:
        """Crash recovery would empty the unlogged table."""
        self.stop()
        assert self("start") == OK
        assert self.sql("SELECT n FROM logged UNION ALL SELECT n FROM unlogged") == "1\n2"


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    with Lab.running(lab_name("pgagent"), with_cluster=False, agents=agents) as lab:
        Node(lab, "n1").sh(CREATE)
        yield lab


@pytest.fixture
def stopped(machines: Lab) -> Iterator[Database]:
    """A new database that has never run."""
    db = Database(machines)
    db.agent.clean()
    db.sh(RESET)
    yield db
    print(db.agent.log("n1"), db.node.attempt(f"tail -n 40 {LOG}").stdout)
    # The node has its own process ids, so these are the processes of this test.
    while left := db.pids():
        db.node.attempt(f"kill -KILL {' '.join(left)}")


@pytest.fixture
def db(stopped: Database) -> Database:
    """A running database with a row in a table, and one in an unlogged table."""
    assert stopped("start") == OK
    stopped.sql(
        "CREATE TABLE logged AS SELECT 1 AS n", "CREATE UNLOGGED TABLE unlogged AS SELECT 2 AS n"
    )
    return stopped


# --- the usual life --------------------------------------------------------------------------------


def test_unlogged_rows_survive_a_stop_and_a_start(db: Database) -> None:
    assert (db("probe"), db("monitor")) == (OK, OK)
    db.detach("psql -c 'BEGIN; INSERT INTO logged VALUES (3); SELECT pg_sleep(600)' template1")
    db.wait_for("SELECT")
    db.assert_rows_survive_a_stop()


def test_repeated_actions_change_nothing(db: Database) -> None:
    postmaster = db.postmaster
    assert (db("start"), db.postmaster) == (OK, postmaster)
    db.stop()
    db.stop()
    assert db("monitor") == NOT_RUNNING


@pytest.mark.parametrize("missing", ["pgdata", "bindir"])
def test_node_without_the_disk_or_the_programs_has_no_database(
    stopped: Database, missing: str
) -> None:
    given = {missing: "/srv/none"}
    assert (stopped("probe", **given), stopped("stop", **given)) == (NOT_RUNNING, OK)
    start = stopped.agent.start("n1", **given)
    # The code 6 would keep it from all nodes.
    assert (start.code in (OK, 6), "/srv/none" in start.reason) == (False, True)


def test_standby_of_a_disk_passes_the_validation(stopped: Database) -> None:
    assert stopped.agent("n1", "validate-all", pgdata="/srv/none", depth=10).code == OK


def test_parameters_decide_the_port_and_the_socket(stopped: Database) -> None:
    stopped.append("postgresql.conf", "port = 6000", "unix_socket_directories = '/none'")
    stopped.agent.parameters |= {"pgport": "5433", "socketdir": "/run/db-sockets"}
    assert (stopped("start"), stopped("monitor")) == (OK, OK)
    assert stopped.sh("pg psql -XAt -h /run/db-sockets -p 5433 -c 'SHOW port'") == "5433\n"
    stopped.stop()


def test_server_of_the_former_agent_is_found_and_stopped(stopped: Database) -> None:
    given = {"pgctl": f"{programs()}/pg_ctl", "pgdata": DATA, "socketdir": "/tmp"}
    stopped.append("postgresql.conf", "unix_socket_directories = '/tmp'")
    variables = " ".join(f"OCF_RESKEY_{name}={value}" for name, value in given.items())
    stopped.sh(f"OCF_ROOT=/usr/lib/ocf {variables} /usr/lib/ocf/resource.d/heartbeat/pgsql start")
    stopped.agent.parameters["socketdir"] = "/tmp"
    assert (stopped("probe"), stopped("monitor")) == (OK, OK)
    stopped.stop()


# --- monitor ---------------------------------------------------------------------------------------


def test_monitor_starts_no_program_and_logs_nothing(db: Database) -> None:
    quiet = {"environment": {"PCMK_debug": "no"}}
    assert db.agent.monitor("n1", **quiet).code == OK
    before = (db.agent.log("n1"), db.sh(f"cat {LOG}"))
    trace = ["strace", "-f", "-qq", "-e", "trace=execve,execveat", "-o", "/tmp/trace"]
    done = db.agent.monitor("n1", wrapper=trace, **quiet)
    assert (done.code, done.stdout, done.stderr) == (OK, "", "")
    assert re.findall(r'execve\w*\(.*?"(.*?)"', db.sh("cat /tmp/trace")) == [db.agent.program]
    assert (db.agent.log("n1"), db.sh(f"cat {LOG}")) == before


def test_database_without_a_free_connection_is_alive(db: Database) -> None:
    for _ in range(8):
        db.detach("psql -c 'SELECT pg_sleep(600)' template1")
    until(lambda: len(db.pids("-f", "^postgres: .*SELECT")) == 8, WAIT_S, "the sessions")
    assert "too many clients" in db.node.refusal("pg psql -c ''")
    assert (db("monitor"), db("probe")) == (OK, OK)
    db.assert_rows_survive_a_stop()


def test_database_postgres_may_be_dropped(db: Database) -> None:
    db.sql("DROP DATABASE postgres")
    assert db("monitor") == OK
    db.assert_rows_survive_a_stop()
    assert db("monitor") == OK


def test_server_that_refuses_the_login_is_alive(db: Database) -> None:
    db.sh(f"sed -i '1i local all all reject\\nlocal replication all reject' {DATA}/pg_hba.conf")
    db.sql("SELECT pg_reload_conf()")
    until(lambda: db.node.attempt("pg psql -c ''").returncode != 0, WAIT_S, "the reload")
    assert db("monitor") in (OK, DEGRADED)
    db.assert_rows_survive_a_stop()


@pytest.mark.parametrize(
    ("file", "line"),
    [("postgresql.conf", "work_mem = = 4MB"), ("pg_hba.conf", "host all all tust")],
)
def test_typing_error_fails_only_the_next_start(db: Database, file: str, line: str) -> None:
    db.append(file, line)
    assert db("monitor") == OK
    db.sql("SELECT pg_reload_conf()")
    assert (db("monitor"), db("probe")) == (OK, OK)
    db.stop()
    began = time.monotonic()
    start = db.agent.start("n1", timeout_ms=600000)
    assert (start.code, file in start.stderr) == (FAILED, True)
    assert "does not start: FATAL" in start.reason
    assert time.monotonic() - began < WAIT_S
    db.stop()
    db.sh(f"sed -i '$d' {DATA}/{file}")
    assert db("start") == OK
    db.assert_rows_survive_a_stop()


# --- processes -------------------------------------------------------------------------------------


def test_stale_pid_file_that_names_another_process_of_postgres(db: Database) -> None:
    stale = db.sh(f"tail -n +2 {PID_FILE}")
    db.stop()
    other = db.detach("sleep 600", DATA)
    lock = f"{SOCKETS}/.s.PGSQL.5432.lock"
    db.append("postmaster.pid", other, *stale.splitlines())
    db.sh(f"cp {PID_FILE} {lock}; chown postgres: {PID_FILE} {lock}")
    assert db("probe") in (NOT_RUNNING, FAILED)
    assert db("start") == OK
    db.assert_rows_survive_a_stop()
    assert other in db.pids()


def test_stop_sends_no_signal_to_the_process_of_a_stale_pid_file(stopped: Database) -> None:
    other = stopped.detach("sleep 600")
    stopped.append("postmaster.pid", other, DATA)
    stopped.sh(f"chown postgres: {PID_FILE}")
    stopped.stop()
    assert stopped.pids() == [other]


@pytest.mark.parametrize("action", ["stop", "start"])
def test_orphans_of_a_killed_postmaster_are_ended(db: Database, action: str) -> None:
    """A busy backend does not notice that the postmaster has died, and keeps its shared memory."""
    db.detach("psql -c 'DO $$BEGIN LOOP END LOOP; END$$' template1")
    orphan = db.wait_for("DO")
    db.sh(f"kill -KILL {db.postmaster}")
    assert db("monitor") in (FAILED, NOT_RUNNING)
    # Pacemaker would not stop a resource that its probe has found stopped.
    assert db("probe") == FAILED
    assert db(action) == OK
    assert orphan not in db.pids()
    assert db("start") == OK
    assert db.sql("SELECT n FROM logged") == "1"


def test_shell_of_an_administrator_in_the_data_directory_survives(db: Database) -> None:
    shell = db.detach("sh -c 'sleep 600; true'", DATA)
    db.assert_rows_survive_a_stop()
    db.sh(f"kill -KILL {db.postmaster}")
    db.stop()
    assert shell in db.pids()


def test_another_database_of_the_node_is_left_alone(db: Database) -> None:
    other = f"{DATA}-2"
    db.sh(f"cp -a /tmp/template {other}; pg pg_ctl -D {other} -o '-p 5433' -l {HOME}/log/2 start")
    assert (db("stop"), db("probe")) == (OK, NOT_RUNNING)
    assert db.sh("pg psql -XAt -p 5433 -c 'SELECT 1'") == "1\n"


def test_frozen_postmaster_fails_the_monitor_and_is_stopped(db: Database) -> None:
    db.sh(f"kill -STOP {db.postmaster}")
    assert db("monitor", BRIEF_MS) == FAILED
    db.stop(3 * BRIEF_MS)
    assert db("start") == OK
    assert db.sql("SELECT n FROM logged") == "1"


# --- a stop that PostgreSQL would not finish -------------------------------------------------------


def test_lagging_logical_consumer_does_not_hold_up_a_stop(db: Database) -> None:
    db.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')")
    consumer = db.detach("pg_recvlogical -d template1 --slot=feed --start --no-loop -f /dev/null")
    streaming = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"
    until(lambda: db.sql(streaming) == "1", WAIT_S, "the consumer")
    db.sh(f"kill -STOP {consumer}")
    db.sql("CREATE TABLE changes AS SELECT generate_series(1, 100000)")
    began = time.monotonic()
    db.stop()
    # PostgreSQL itself would wait for wal_sender_timeout, which is a minute.
    assert time.monotonic() - began < 30
    assert db("start") == OK
    assert (
        db.sql("SELECT n FROM unlogged", "SELECT slot_name FROM pg_replication_slots") == "2\nfeed"
    )


def test_hanging_archive_command_does_not_fail_a_stop(db: Database) -> None:
    db.append("postgresql.conf", "archive_mode = on", "archive_command = 'sleep 600; true'")
    db.assert_rows_survive_a_stop()
    db.sql("CREATE TABLE changes ()", "SELECT pg_switch_wal()")
    until(lambda: db.pids("-x", "sleep"), WAIT_S, "the archiver")
    db.stop(3 * BRIEF_MS)
    # The command has its working directory on the disk, which is unmounted next.
    assert db.pids() == []
    assert db("start") == OK
    assert db.sql("SELECT n FROM unlogged") == "2"


# --- recovery --------------------------------------------------------------------------------------


def prepare_slow_recovery(db: Database, segments: int) -> None:
    """Crash the database. Its recovery then gets each segment only while the file `go` exists."""
    for number in range(segments):
        db.sql(f"INSERT INTO logged VALUES ({number})", "SELECT pg_switch_wal()")
    wait = f"sleep 1; until [ -e {HOME}/go ]; do sleep 1; done"
    db.sh(f"""pg pg_ctl -D {DATA} -m immediate stop; cp -a {DATA}/pg_wal {HOME}/archive
        ls {DATA}/pg_wal/0* | tail -n +2 | xargs rm; pg touch {DATA}/recovery.signal {HOME}/go""")
    restore = f"restore_command = '{wait}; cp {HOME}/archive/%f %p'"
    db.append("postgresql.conf", restore, "hot_standby = off")


def test_start_waits_for_a_recovery(db: Database) -> None:
    prepare_slow_recovery(db, 3)
    assert db("start") == OK
    assert db.sql("INSERT INTO logged VALUES (0)", "SELECT count(*) FROM logged") == "5"


def test_recovery_that_outlasts_the_start_goes_on(db: Database) -> None:
    prepare_slow_recovery(db, 15)
    assert db("start", BRIEF_MS) == OK
    postmaster, codes = db.postmaster, []

    def is_over() -> bool:
        codes.append(db("monitor"))
        return codes[-1] != DEGRADED

    until(is_over, WAIT_S, "the end of the recovery", 2)
    assert (codes[0], codes[-1], db.postmaster) == (DEGRADED, OK, postmaster)
    assert db.sql("SELECT count(*) FROM logged") == "16"


def test_recovery_can_be_stopped(db: Database) -> None:
    prepare_slow_recovery(db, 15)
    assert db("start", BRIEF_MS) == OK
    db.sh(f"rm {HOME}/go")
    db.stop()
    assert db.pids() == []


# --- the user postgres is not root -----------------------------------------------------------------


@pytest.mark.parametrize(
    "link", [LOG, PID_FILE, f"{DATA}/postmaster.opts", f"{SOCKETS}/.s.PGSQL.5432.lock"]
)
def test_link_of_postgres_gives_no_access_to_a_file_of_root(db: Database, link: str) -> None:
    secret, text = "/srv/of-root", "FATAL:  only-for-root"
    db.stop()
    db.sh(f"install -m 600 /dev/null {secret}; echo '{text}' >{secret}; pg ln -sf {secret} {link}")
    agent = db.agent
    outcomes = [agent.probe("n1"), agent.start("n1"), agent.monitor("n1"), agent.stop("n1")]
    assert outcomes[-1].code == OK
    assert db.sh(f"stat -c '%U %a' {secret}; cat {secret}") == f"root 600\n{text}\n"
    assert "only-for-root" not in f"{outcomes}{agent.log('n1')}"


def test_link_of_postgres_gives_it_no_directory_of_root(stopped: Database) -> None:
    private, sockets = "/srv/private", f"{HOME}/sockets"
    stopped.sh(f"rm -rf {private}; install -d -m 700 {private}; pg ln -s {private} {sockets}")
    for given in (
        {"socketdir": f"{sockets}/new"},
        {"socketdir": sockets},
        {"logfile": f"{sockets}/log"},
    ):
        stopped("start", **given)
        assert stopped("stop", **given) == OK
    assert stopped.sh(f"find {private} -printf '%u %m\\n'") == "root 700\n"
