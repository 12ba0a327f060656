# SPDX-License-Identifier: GPL-2.0-or-later
"""Until the hand-over, the operator can go back to the original of an imported database."""

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node
from harness.replicated_postgresql import SCRIPT, SETTINGS, configure
from lab.handle import Lab
from lab.state import until

ORIGINAL = "/srv/old"
START = f"pg pg_ctl -s -D {ORIGINAL} -l /srv/logs/old -o '-k {ORIGINAL}' start"
STOP = f"pg pg_ctl -s -D {ORIGINAL} stop"
PSQL = f"pg psql -qAt -h {ORIGINAL} -c"


@pytest.fixture(scope="module")
def lab(agents):
    with Lab.running(lab_name("pgoriginal"), agents=agents, with_cluster=False) as running:
        yield running


@pytest.fixture
def first(lab):
    for name in lab.topology.nodes:
        Node(lab, name).reset()
        configure(lab, name)
        Node(lab, name).sh(f"echo import={ORIGINAL} >>{SETTINGS}")
    node = Node(lab, "n1")
    node.sh(f"install -d -o postgres -m 700 /srv/logs {ORIGINAL}; pg initdb -N {ORIGINAL}")
    return node


def import_and_go_back(first):
    first.sh(CREATE)
    Node(first.lab, "n2").sh(f"{SCRIPT} prepare")
    first.sh(f"pg pg_ctl -s -D /srv/postgresql stop; {START}")


def test_copy_does_not_take_the_rows_of_a_subscription(first):
    publisher, table = "pg psql -qAt -h /srv/pub -p 5544 -c", "'CREATE TABLE t (i int PRIMARY KEY)'"
    first.sh(f"""install -d -o postgres -m 700 /srv/pub; pg initdb -N /srv/pub
        pg pg_ctl -s -D /srv/pub -l /srv/logs/pub -o '-k /srv/pub -p 5544 -c wal_level=logical' start
        {publisher} {table} -c 'CREATE PUBLICATION p FOR TABLE t'; {START}; {PSQL} {table}
        {PSQL} "CREATE SUBSCRIPTION s CONNECTION 'host=/srv/pub port=5544' PUBLICATION p" """)
    is_ready = f"""{PSQL} "SELECT 1 FROM pg_subscription_rel WHERE srsubstate = 'r'" """
    until(lambda: first.sh(is_ready), 60, "the subscription", 0.5)
    first.sh(f"{STOP}; {publisher} 'INSERT INTO t SELECT generate_series(1, 100)'")
    import_and_go_back(first)
    first.sh(f"{publisher} 'INSERT INTO t VALUES (101)'")
    until(lambda: first.sh(f"{PSQL} 'SELECT 1 FROM t WHERE i = 101'"), 60, "the last row", 0.5)
    assert first.sh(f"{PSQL} 'SELECT count(*) FROM t'") == "101\n"


def test_copy_adds_nothing_to_the_archive(first):
    settings = "'archive_mode = on' \"archive_command = 'cp %p /srv/archive/%f'\""
    first.sh(f"""install -d -o postgres /srv/archive
        printf '%s\\n' {settings} >>{ORIGINAL}/postgresql.conf
        {START}; {PSQL} 'CREATE TABLE t ()'; {STOP}""")
    archived = first.sh("cksum /srv/archive/*")
    import_and_go_back(first)
    assert first.sh("cksum /srv/archive/*") == archived
