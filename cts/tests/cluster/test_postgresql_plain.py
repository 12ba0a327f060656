# SPDX-License-Identifier: GPL-2.0-or-later
"""A database that `pcs resource create` has put on a disk. A bind mount stands in for that."""

import tempfile

import pytest
from harness import postgresql_version, status
from harness.clusters import logged_lab, started_on
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.replicated_postgresql import SETTLE_S
from lab.state import BUILD, until

PSQL = "pg psql -h /run/postgresql -qAt -v ON_ERROR_STOP=1 -c"
CREATE = """
pcs property set stonith-enabled=false
pcs resource create disk ocf:heartbeat:Filesystem device={device} directory=/srv/disk fstype=none \\
    options=bind force_unmount=safe --group shop --wait=60
"""
DATABASE = """
install -d -o postgres -m 700 /srv/disk/pg; pg initdb -N /srv/disk/pg
echo "listen_addresses = '*'" >>/srv/disk/pg/postgresql.conf
pcs resource create postgres ocf:aws:postgresql pgdata=/srv/disk/pg bindir={programs} --group shop \\
    --wait=60
pcs resource create health ocf:aws:instance-health clone --wait=60
"""


@pytest.fixture(scope="module")
def lab(agents):
    with (
        tempfile.TemporaryDirectory(dir=BUILD) as device,
        logged_lab(lab_name("pgplain"), agents=agents) as running,
    ):
        for node in running.topology.nodes:
            running.exec(node, "mkdir", "-p", "/srv/disk")
        Node(running, "n1").sh(f"chmod 755 {device}{CREATE.format(device=device)}")
        active = Node(running, started_on(running, "disk"))
        active.sh(DATABASE.format(programs=postgresql_version.programs()))
        yield running


@pytest.fixture
def active(lab):
    return Node(lab, started_on(lab, "postgres"))


@pytest.fixture
def standby(active):
    (name,) = {*active.lab.topology.nodes} - {active.name}
    return Node(active.lab, name)


def finding(node, name):
    return status.ask(node.lab, node.name, "check").finding(name)


def test_tablespace_beside_the_disk_rules_out_a_failover(active):
    active.sh(f"""install -d -o postgres /srv/fast /srv/disk/far
        {PSQL} "CREATE TABLESPACE far LOCATION '/srv/disk/far'" """)
    assert not finding(active, "database-beside-disk")
    active.sh(f"""{PSQL} "CREATE TABLESPACE fast LOCATION '/srv/fast'" """)
    now = status.ask(active.lab, active.name, "check")
    assert "/srv/fast" in now.finding("database-beside-disk")["cause"]
    assert now.services["shop"]["failover"] == "no"
    active.sh("mv /srv/fast /srv/away")
    assert finding(active, "database-directory-missing")
    active.sh(f"mv /srv/away /srv/fast; {PSQL} 'DROP TABLESPACE fast'")


def test_tablespace_on_the_disk_of_another_service_rules_out_a_failover(active, standby):
    standby.sh("mkdir -p /srv/other /srv/files")
    active.sh(f"""mkdir -p /srv/other /srv/files
        pcs resource create files ocf:heartbeat:Filesystem device=/srv/other directory=/srv/files \\
            fstype=none options=bind force_unmount=safe --disabled
        pcs constraint location files prefers {active.name}=50; pcs resource enable files --wait=60
        install -d -o postgres /srv/files/pg
        {PSQL} "CREATE TABLESPACE files LOCATION '/srv/files/pg'" """)
    assert "/srv/files/pg" in finding(active, "database-beside-disk")["cause"]
    active.sh(f"{PSQL} 'DROP TABLESPACE files'; pcs resource delete files")


def test_library_that_no_node_has_rules_out_a_failover(active):
    change = f'{PSQL} "ALTER SYSTEM SET shared_preload_libraries = %s"'
    active.sh(change % "'pg_stat_statements', 'auto_explain'")
    assert not finding(active, "database-cannot-move")
    active.sh(change % "'pg_stat_statements,auto_explain'")
    assert "postgresql.auto.conf:" in finding(active, "database-cannot-move")["cause"]
    active.sh(change % "DEFAULT")


def test_standby_needs_a_key_that_postgresql_accepts(active, standby):
    make = """install -d -m 755 /srv/tls; cd /srv/tls
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout key -out crt; chmod 644 crt"""
    standby.sh(make)
    active.sh(f"""{make}; chown postgres key
        {PSQL} "ALTER SYSTEM SET ssl_cert_file = '/srv/tls/crt'" -c "ALTER SYSTEM SET ssl = on" \\
            -c "ALTER SYSTEM SET ssl_key_file = '/srv/tls/key'" """)
    of_root = until(lambda: finding(active, "database-file-unusable"), SETTLE_S, "the finding", 1)
    assert "/srv/tls/key" in of_root["cause"]
    standby.sh("chmod 644 /srv/tls/key")
    assert finding(active, "database-file-unusable")
    standby.sh("chown root:postgres /srv/tls/key; chmod 640 /srv/tls/key")
    assert not finding(active, "database-file-unusable")


def test_standby_needs_the_libraries_of_the_active_node(active, standby):
    library = f"{postgresql_version.programs()}/../lib/auto_explain.so"
    install = f"install -D {library} /srv/lib/own.so"
    active.sh(
        f"""{install}; {PSQL} "ALTER SYSTEM SET shared_preload_libraries = '/srv/lib/own'" """
    )
    missing = until(lambda: finding(active, "database-file-unusable"), SETTLE_S, "the finding", 1)
    assert "/srv/lib/own.so" in missing["cause"]
    standby.sh(install)
    assert not finding(active, "database-file-unusable")
    active.sh(f"ocf-aws switchover shop --force --to {standby.name}")
    assert "/srv/lib/own" in standby.sh(f"{PSQL} 'SHOW shared_preload_libraries'")


def test_database_that_stays_in_recovery_is_not_served(active):
    active.sh("pg touch /srv/disk/pg/standby.signal; pcs resource restart postgres")
    status.wait_for(active.lab, active.name, "database-in-recovery")
    active.sh(f"{PSQL} 'SELECT pg_promote()'")
    assert not finding(active, "database-in-recovery")
