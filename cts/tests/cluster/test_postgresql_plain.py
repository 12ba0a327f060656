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


def test_standby_needs_the_libraries_of_the_active_node(active):
    (standby,) = (Node(active.lab, name) for name in {*active.lab.topology.nodes} - {active.name})
    library = f"{postgresql_version.programs()}/../lib/auto_explain.so"
    install = f"install -D {library} /srv/lib/own.so"
    active.sh(
        f"""{install}; {PSQL} "ALTER SYSTEM SET shared_preload_libraries = '/srv/lib/own'" """
    )
    missing = until(lambda: finding(active, "program-missing"), SETTLE_S, "the finding", 1)
    assert "/srv/lib/own.so" in missing["cause"]
    standby.sh(install)
    assert not finding(active, "program-missing")
    active.sh(f"ocf-aws switchover shop --force --to {standby.name}")
    assert "/srv/lib/own" in standby.sh(f"{PSQL} 'SHOW shared_preload_libraries'")


def test_database_that_stays_in_recovery_is_not_served(active):
    active.sh("pg touch /srv/disk/pg/standby.signal; pcs resource restart postgres")
    status.wait_for(active.lab, active.name, "database-in-recovery")
    active.sh(f"{PSQL} 'SELECT pg_promote()'")
    assert not finding(active, "database-in-recovery")
