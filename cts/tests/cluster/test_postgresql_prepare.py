# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands prepare, hand-over and copy-data of the program postgresql: mistakes, failures, and data
that exists.
"""

import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from harness import postgresql_version
from harness.lab_names import lab_name
from harness.postgresql_two_nodes import switch_over
from harness.replicated_postgresql import (
    PASSWORD_FILE,
    SCRIPT,
    SETTLE_S,
    configure,
    create_table,
    load,
    sql,
    three_zones,
    wait_healthy,
    writing,
)
from lab.handle import Lab

VERSION, PROGRAMS = postgresql_version.installed(), postgresql_version.programs()
SOURCE, ETC = "/srv/old/main", f"/etc/postgresql/{VERSION}/main"
LINK = "/tmp/.s.PGSQL.5432"
# A database of Debian with one row, whose WAL is elsewhere and whose settings do not suit a cluster.
DEBIAN = f"""
mount -t tmpfs tmpfs /etc/postgresql
install -d -o postgres -g postgres /srv/old /run/postgresql /var/log/postgresql
pg_createcluster -d {SOURCE} -p 5433 {VERSION} main -- --waldir=/srv/old/wal
printf '%s\\n' "work_mem = 7MB" "INCLUDE = '../more.conf' # a comment" >{ETC}/conf.d/own.conf
printf '%s\\n' "wal_level minimal" "max_wal_senders=0" "password_encryption = md5" >{ETC}/more.conf
echo "host all shop 192.0.2.0/24 reject" >>{ETC}/pg_hba.conf
echo "host all app 10.0.0.0/16 scram-sha-256" >>{ETC}/pg_hba.conf
pg_ctlcluster {VERSION} main start
runuser -u postgres -- psql -p 5433 -c "CREATE TABLE orders AS SELECT 42 AS id" \\
    -c "ALTER SYSTEM SET synchronous_commit = off" -c "ALTER SYSTEM SET synchronous_standby_names = 'x'"
pg_ctlcluster {VERSION} main stop
"""
DIGEST = f"find /srv/old {ETC} -type f -exec sha256sum {{}} + | sort | sha256sum"


def shell(lab: Lab, node: str, script: str) -> str:
    return lab.exec(node, "sh", "-ec", f"cd /; {script}", timeout_s=SETTLE_S).stdout


def succeeds(lab: Lab, node: str, *arguments: str) -> str:
    return lab.exec(node, SCRIPT, *arguments, timeout_s=SETTLE_S).stdout


def refusal(lab: Lab, node: str, *arguments: str) -> str:
    done = lab.exec(node, SCRIPT, *arguments, check=False, timeout_s=SETTLE_S)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stderr


def with_failing(lab: Lab, node: str, program: str, pattern: str) -> None:
    """Run prepare, and end it after a call of a program with arguments that match a pattern."""
    script = f"""
        install -d -m 755 /run/failing
        echo '#!/bin/sh' >/run/failing/{program}
        cat >>/run/failing/{program} <<E
case "\\$*" in {pattern}) ;; *) exec $(command -v {program}) "\\$@" ;; esac
kill -STOP \\$PPID
$(command -v {program}) "\\$@"
sleep 1
kill -KILL 0
E
        chmod 755 /run/failing/{program}
        if PATH=/run/failing:$PATH setsid --wait {SCRIPT} prepare >/dev/null 2>&1; then exit 1; fi
        rm -r /run/failing
    """
    shell(lab, node, script)


@pytest.fixture(scope="class")
def lab(agents: Path) -> Iterator[Lab]:
    with Lab.running(lab_name("pgcopy"), agents=agents, with_cluster=False) as lab:
        shell(lab, "n1", DEBIAN)
        yield lab


class TestCopyData:
    def test_copy_of_debian_runs_without_the_original(self, lab: Lab) -> None:
        before = shell(lab, "n1", DIGEST)
        assert f" MiB from {SOURCE}" in succeeds(lab, "n1", "copy-data", SOURCE, "/srv/copy")
        control = f"runuser -u postgres -- {PROGRAMS}/pg_ctl -D /srv/copy -l /dev/null -s"
        query = "SELECT id, current_setting('work_mem'), current_setting('wal_level') FROM orders"
        script = f"""
            mv /srv/old /srv/away; mv {ETC} {ETC}.away
            {control} start
            runuser -u postgres -- {PROGRAMS}/psql -p 5433 -Atc "{query}"
            {control} stop
            mv /srv/away /srv/old; mv {ETC}.away {ETC}
        """
        assert shell(lab, "n1", script) == "42|7MB|minimal\n"
        assert shell(lab, "n1", DIGEST) == before
        assert "is not empty" in refusal(lab, "n1", "copy-data", SOURCE, "/srv/copy")
        succeeds(lab, "n1", "copy-data", "/srv/copy", "/srv/copy of the copy")

    @pytest.mark.parametrize(
        ("change", "message"),
        [
            ("rm PG_VERSION", "is not a data directory"),
            ("echo 99 >PG_VERSION", "programs of PostgreSQL 99 are not found"),
            ("truncate -s 10 global/pg_control", "is not readable"),
            ("printf x | dd of=global/pg_control bs=1 seek=30 conv=notrunc", "is damaged"),
            ("touch standby.signal", "is a standby"),
            ("ln -s /srv/space pg_tblspc/16400", "tablespaces outside, in /srv/space"),
            ("rm postmaster.opts", "has no postgresql.conf"),
        ],
    )
    def test_unsuitable_source_is_refused(self, lab: Lab, change: str, message: str) -> None:
        shell(lab, "n1", f"rm -rf /srv/bad; cp -aL {SOURCE} /srv/bad; cd /srv/bad; {change}")
        assert message in refusal(lab, "n1", "copy-data", "/srv/bad", "/srv/target")
        assert "target" not in shell(lab, "n1", "ls /srv")

    @pytest.mark.parametrize(
        ("target", "message"),
        [
            (f"{SOURCE}/inside", "which is part of it"),
            ("/srv", "is a mount point"),
            ("/srv/missing/data", "There is no directory /srv/missing"),
        ],
    )
    def test_unsuitable_target_is_refused(self, lab: Lab, target: str, message: str) -> None:
        assert message in refusal(lab, "n1", "copy-data", SOURCE, target)

    def test_slow_copy_shows_its_progress(self, lab: Lab) -> None:
        """The copy goes on only when its progress has been shown."""
        script = f"""
            mkdir /run/slow
            printf '%s\\n' '#!/bin/sh' 'until grep -q "of about" /run/slow/said; do sleep 1; done' \\
                'exec /bin/cp "$@"' >/run/slow/cp
            chmod 755 /run/slow/cp; install -m 644 /dev/null /run/slow/said
            PATH=/run/slow:$PATH {SCRIPT} copy-data {SOURCE} /srv/slow >/run/slow/said
            cat /run/slow/said
        """
        assert re.search(r"\d+ of about [1-9]\d* MiB", shell(lab, "n1", script))

    def test_running_and_crashed_sources_are_refused(self, lab: Lab) -> None:
        shell(lab, "n1", f"pg_ctlcluster {VERSION} main start")
        assert "is running" in refusal(lab, "n1", "copy-data", SOURCE, "/srv/target")
        shell(lab, "n1", f"pg_ctlcluster {VERSION} main stop -m immediate")
        assert "not shut down cleanly" in refusal(lab, "n1", "copy-data", SOURCE, "/srv/target")
        shell(lab, "n1", f"pg_ctlcluster {VERSION} main start; pg_ctlcluster {VERSION} main stop")


def test_prepare_shows_why_it_fails(agents: Path) -> None:
    mistakes = {
        "allowed are 2 to": {"nodes": "n1=10.0.2.10"},
        '"a/b=10.0.2.10": allowed is NAME=ADDRESS': {"nodes": "a/b=10.0.2.10 n2=10.0.4.10"},
        'has "all"; allowed are addresses': {"network": "10.0.0.0/16 all"},
        "allowed is an absolute path": {"data": "/srv/it's"},
        "There is no /opt/pg_ctl": {"programs": "/opt"},
        "password is empty": {"password": ""},
        "is not a data directory": {"import": "/srv/nothing"},
    }
    listen = "python3 -m http.server --bind :: 5432 >/dev/null 2>&1 &"
    with Lab.running(lab_name("pgreason"), agents=agents) as lab:
        assert "There is no /etc/ocf-aws/postgresql.conf" in refusal(lab, "n1", "prepare")
        for message, settings in mistakes.items():
            configure(lab, "n1", **settings)
            assert message in refusal(lab, "n1", "prepare")
        configure(lab, "n1")
        shell(lab, "n1", f"chmod 644 {PASSWORD_FILE}")
        assert "Others than root can read" in refusal(lab, "n1", "prepare")
        configure(lab, "n1")
        shell(lab, "n1", "mkdir -p /srv/postgresql; echo mine >/srv/postgresql/file")
        assert "prepare has not created" in refusal(lab, "n1", "prepare")
        assert shell(lab, "n1", "cat /srv/postgresql/*; rm /srv/postgresql/file") == "mine\n"
        lab.stop_cluster("n1")
        assert "cluster does not run on this node" in refusal(lab, "n1", "prepare")
        lab.start_cluster("n1")
        shell(lab, "n1", f"{listen} until ss -Hltn sport 5432 | grep -q .; do sleep 0.1; done")
        assert "already in use" in refusal(lab, "n1", "prepare")


@pytest.mark.long
def test_prepare_goes_on_after_failures_and_replaces_a_node(agents: Path, tmp_path: Path) -> None:
    with three_zones(lab_name("pgagain"), 3, agents=agents) as lab:
        for node in lab.topology.nodes:
            configure(lab, node, network="10.0.0.0/16 10.1.0.0/24")
        with_failing(lab, "n1", "runuser", "*archive_mode*")
        with_failing(lab, "n1", "sync", "*incomplete")
        with_failing(lab, "n1", "sync", "/srv")
        succeeds(lab, "n1", "prepare")
        create_table(lab, "n1")
        assert "has not been copied to n2 n3" in refusal(lab, "n1", "hand-over")
        assert "is for the first node, n1" in refusal(lab, "n2", "hand-over")
        with_failing(lab, "n2", "sync", "*incomplete")
        assert "has not been copied to n2 n3" in refusal(lab, "n1", "hand-over")
        succeeds(lab, "n2", "prepare")
        shell(lab, "n3", f"cp -p {PASSWORD_FILE} /run/right; echo wrong >{PASSWORD_FILE}")
        assert "must be the same on all nodes" in refusal(lab, "n3", "prepare")
        assert "has not been copied to n3" in refusal(lab, "n1", "hand-over")
        shell(lab, "n3", f"cp -p /run/right {PASSWORD_FILE}")
        for _round in range(2):
            for node in lab.topology.nodes:
                succeeds(lab, node, "prepare")
            succeeds(lab, "n1", "hand-over")
        shell(lab, "n2", f"echo other >{PASSWORD_FILE}")
        assert "other settings or another password" in refusal(lab, "n2", "prepare")
        load(lab)

        with writing(lab, tmp_path / "client.jsonl") as writer:
            writer.wait_served_by("n1")
            started = sql(lab, "n1", "SELECT pg_postmaster_start_time()")
            for node in lab.topology.nodes:
                assert "the cluster runs the database" in succeeds(lab, node, "prepare")
            succeeds(lab, "n1", "hand-over")
            assert sql(lab, "n1", "SELECT pg_postmaster_start_time()") == started
            assert writer.observe("switchover", switch_over).heir == "n2"

            # The new first node has no CIB, and must not create a second database.
            lab.stop_cluster("n1")
            shell(lab, "n1", "rm -r /srv/postgresql* /var/lib/pacemaker/cib/*")
            succeeds(lab, "n1", "prepare")
            # A restored volume may be older than the link in /tmp.
            shell(lab, "n1", "sed -i /^unix_socket_directories/d /srv/postgresql-node/node.conf")
            lab.start_cluster("n1")
            assert wait_healthy(lab) == "n2"
            assert sql(lab, "n2", "SELECT count(*) FROM pg_replication_slots") == "0\n"
            result = writer.observe("switchover", switch_over)
            assert (result.heir, result.lost) == ("n1", [])


@pytest.mark.long
@pytest.mark.parametrize("nodes", [2, 3])
def test_imported_database_fails_over(agents: Path, tmp_path: Path, nodes: int) -> None:
    """All nodes prepare at once. The standbys have no virtual IP address to replicate through."""
    with three_zones(lab_name(f"pgimport{nodes}"), nodes, agents=agents) as lab:
        shell(lab, "n1", DEBIAN)
        before = shell(lab, "n1", DIGEST)
        for node in lab.topology.nodes:
            configure(lab, node, active="", **{"import": SOURCE})
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: succeeds(lab, node, "prepare"), lab.topology.nodes))
        create_table(lab, "n1")
        succeeds(lab, "n1", "hand-over")
        assert shell(lab, "n1", DIGEST) == before
        load(lab)
        # A cleaner of /tmp removes the links to the sockets.
        for node in lab.topology.nodes:
            shell(lab, node, f"rm {LINK}")
        for node in lab.topology.nodes:
            shell(lab, node, f"until [ -S {LINK} ]; do sleep 0.2; done")
        with writing(lab, tmp_path / "client.jsonl") as writer:
            result = writer.observe("active node killed")
        assert result.lost == []
        query = "SELECT id, current_setting('work_mem'), current_setting('synchronous_commit')"
        assert sql(lab, result.heir, f"{query} FROM orders") == "42|7MB|on\n"
        rules = "SELECT auth_method FROM pg_hba_file_rules WHERE user_name = '{shop}'"
        assert sql(lab, result.heir, rules) == "reject\n"
