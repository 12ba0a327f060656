# SPDX-License-Identifier: GPL-2.0-or-later
"""How `discard` and `standby` give a node a new copy of a database that has a tablespace."""

import itertools

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node, inside
from harness.replicated_postgresql import SCRIPT, configure
from lab.handle import Lab

VOLUME, SPACE = "/srv/volume", "/srv/a b=c"
DATA = f"{VOLUME}/postgresql"
REPLACE = "in_cluster=$(whether cluster_runs); replace_data 10.0.2.10"
DIGEST = f"find {DATA} '{SPACE}'/PG_* /srv/postgresql-state -type f -exec cksum {{}} + | sort"
# Ends the program before the step with the number $last.
INTERRUPT = """
count() { steps=$((${steps-0} + 1)); [ "$steps" != "$last" ] || exit 99; }
mv() { count; command mv "$@"; }
rm() { count; command rm "$@"; }
runuser() { case $* in *" mv "* | *" ln "* | *" rm "* | *basebackup*) count ;; esac; command runuser "$@"; }
"""


@pytest.fixture(scope="module")
def source(agents):
    with Lab.running(lab_name("pgreplace"), agents=agents, with_cluster=False) as lab:
        node = Node(lab, "n1")
        node.reset()
        configure(lab, "n1")
        node.sh(CREATE)
        node.sh(f"""install -d -o postgres '{SPACE}'
            pg psql -h /tmp -c "CREATE TABLESPACE far LOCATION '{SPACE}'" """)
        node.sql("CREATE TABLE t (age text) TABLESPACE far; INSERT INTO t VALUES ('')")
        yield node


@pytest.fixture
def node(source):
    """A node whose copy says "old", while the source says "new"."""
    node = Node(source.lab, "n2")
    node.reset()
    configure(node.lab, "n2", data=DATA)
    source.sql("UPDATE t SET age = 'old'")
    node.sh(f"""install -d -o postgres {VOLUME} '{SPACE}'; mount -t tmpfs -o size=400M,mode=755 none {VOLUME}
        {SCRIPT} standby {source.address}""")
    source.sql("UPDATE t SET age = 'new'")
    return node


def age(node):
    return node.sh(f"""pg touch {DATA}/standby.signal; pg pg_ctl -s -D {DATA} -l /dev/null start
        pg psql -h /tmp -Atc 'TABLE t'; pg pg_ctl -s -D {DATA} stop""").strip()


def assert_replaced(node):
    assert age(node) == "new"
    assert node.sh(f"find {VOLUME} '{SPACE}' -maxdepth 1 -name '*ocf-aws*'") == ""
    assert node.sh(f"readlink {DATA}/pg_tblspc/*") == f"{SPACE}\n"


@pytest.mark.parametrize(("size", "erases_first"), [("400M", False), ("110M", True)])
def test_data_is_erased_first_only_without_room(node, size, erases_first):
    node.sh(f"mount -o remount,size={size} {VOLUME}")
    assert ("erased before the copy" in node.sh(inside(REPLACE))) == erases_first
    assert_replaced(node)


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ("pg truncate -s 0 /srv/postgresql-node/pgpass", "on 10.0.2.10 cannot be read"),
        (f"mount -o remount,size=70M {VOLUME}", f"Enlarge the volume: {VOLUME} lacks"),
        (f"mount --bind {DATA} {DATA}", "is a mount point, which"),
        (f"mount --bind {DATA}/pg_wal {DATA}/pg_wal", "is a mount point inside"),
        (f"chown root '{SPACE}'", "cannot write the tablespace"),
        (f"rm {DATA}/pg_tblspc/*", "tablespace of another or a former database"),
    ],
)
def test_obstacle_is_found_before_any_change(node, change, message):
    before = node.sh(f"{change}; {DIGEST}")
    said = node.refusal(inside(REPLACE))
    assert node.sh(DIGEST) == before
    assert message in said


def test_failed_copy_leaves_the_old_data(node, source):
    before = node.sh(DIGEST)
    source.sh("install -m 600 /dev/null /srv/postgresql/of-root")
    said = node.refusal(inside(REPLACE))
    source.sh("rm /srv/postgresql/of-root")
    assert "Permission denied" in said
    assert node.sh(DIGEST) == before


@pytest.mark.long
def test_interruption_leaves_whole_data_or_none(node, source):
    seen = []
    for last in itertools.count(1):
        source.sql(f"UPDATE t SET age = 'round {last}'")
        done = node.attempt(inside(f"last={last}{INTERRUPT}{REPLACE}"))
        if done.returncode == 0:
            break
        assert done.returncode == 99, done.stderr
        if node.sh(f"find {VOLUME} -maxdepth 1 -name postgresql") == "":
            seen.append("none")
        else:
            seen.append("new" if age(node) == f"round {last}" else "old")
        source.sql("UPDATE t SET age = 'new'")
        node.sh(inside(REPLACE))
        assert_replaced(node)
    assert [state for state, _ in itertools.groupby(seen)] == ["old", "none", "new"]
