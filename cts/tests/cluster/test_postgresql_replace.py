# SPDX-License-Identifier: GPL-2.0-or-later
"""How `discard` and `standby` give a node a new copy of a database that has a tablespace.

The cluster is stopped, so the node has only its saved configuration.
"""

import itertools

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import CREATE, Node
from harness.replicated_postgresql import SCRIPT, SETTINGS, SETTLE_S, configure, install_text
from lab.handle import Lab
from lab.state import TEMPLATES, until

VOLUME, SPACE = "/srv/volume", "/srv/a b=c"
DATA = f"{VOLUME}/postgresql"
REPLACE = "ocf-aws discard db --yes"
SAVED_CIB = "/var/lib/pacemaker/cib/cib.xml"
DIGEST = f"find {DATA} '{SPACE}'/PG_* /srv/postgresql-state -type f -exec cksum {{}} + | sort"
# Runs the commands $before ahead of each program that changes the data or writes it to the disk.
WATCHED = r"""mkdir -p /run/bin; : >/run/steps
for name in setpriv sync rm; do cat >/run/bin/$name <<END
#!/bin/sh
case "\$(id -u) $name \$*" in
"0 setpriv "*" mv "* | "0 setpriv "*" ln "* | "0 setpriv "*" rm "* | *basebackup* | "0 sync"* | "0 rm"*)
    echo >>/run/steps
    $before
esac
exec /usr/bin/$name "\$@"
END
done
chmod -R 755 /run/bin
PATH=/run/bin:$PATH """


@pytest.fixture(scope="module")
def source(agents):
    with Lab.running(lab_name("pgreplace"), agents=agents, with_cluster=False) as lab:
        node = Node(lab, "n1")
        node.reset()
        configure(lab, "n1")
        node.sh(CREATE)
        node.sh(f"""install -d -o postgres '{SPACE}'
            pg env PGOPTIONS=--synchronous_commit=local psql -h /tmp -c "CREATE TABLESPACE far LOCATION '{SPACE}'" """)
        node.sql("CREATE TABLE t (age text) TABLESPACE far; INSERT INTO t VALUES ('')")
        yield node


@pytest.fixture
def node(source):
    """A node whose copy says "old", while the source says "new"."""
    node = Node(source.lab, "n2")
    node.reset()
    configure(node.lab, "n2", data=DATA)
    text = (TEMPLATES / "postgresql-two-nodes.xml").read_text()
    install_text(node.lab, "n2", SAVED_CIB, "600", text)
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
    assert ("erased before the copy" in node.sh(REPLACE)) == erases_first
    assert_replaced(node)


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ("pg truncate -s 0 /srv/postgresql-node/pgpass", "No active database answers"),
        (f"mount -o remount,size=70M {VOLUME}", f"Enlarge the volume: {VOLUME} lacks"),
        (f"mount --bind {DATA}/pg_wal {DATA}/pg_wal", "is a mount point inside"),
        (f"chown root '{SPACE}'", "cannot write the tablespace"),
        (f"rm {DATA}/pg_tblspc/*", "tablespace of another or a former database"),
    ],
)
def test_obstacle_is_found_before_any_change(node, change, message):
    before = node.sh(f"{change}; {DIGEST}")
    said = node.refusal(REPLACE)
    assert node.sh(DIGEST) == before
    assert message in said


@pytest.mark.parametrize(
    "change",
    [f"mount --bind {DATA} {DATA}", f"mv {DATA} {VOLUME}/real; ln -s real {DATA}"],
    ids=["mount point", "link"],
)
def test_directory_that_cannot_be_renamed_is_filled_in_place(node, change):
    node.sh(f"{change}; mkdir {DATA}/of-root; touch {DATA}/of-root/file")
    node.sh(f"{REPLACE}; test ! -e {DATA}/of-root")
    assert_replaced(node)


def test_file_that_the_source_cannot_read_is_found_before_any_change(node, source):
    before = node.sh(f"mount -o remount,size=110M {VOLUME}; {DIGEST}")
    source.sh("install -m 600 /srv/postgresql/postgresql.conf /srv/postgresql/saved.conf")
    try:
        assert "saved.conf" in node.refusal(REPLACE)
    finally:
        source.sh("rm /srv/postgresql/saved.conf")
    assert node.sh(DIGEST) == before


def test_program_erases_nothing_unasked(node, source):
    before = node.sh(DIGEST)
    assert "add --yes" in node.refusal(f"{SCRIPT} discard </dev/null")
    assert "is not empty" in node.refusal(f"{SCRIPT} standby {source.address}")
    assert node.sh(DIGEST) == before


def test_other_database_is_not_replaced(node):
    node.sh(
        f"rm -r {DATA} '{SPACE}'/*; install -d -o postgres {DATA}; pg initdb --no-sync -D {DATA}"
    )
    assert "is not a copy of this one" in node.refusal(REPLACE)


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("data=srv", 'data= in /etc/ocf-aws/postgresql.conf is "srv"; allowed is an absolute path'),
        ("nodes='n1=10.0.2.10 n3=10.0.6.10'", "has no address of this node"),
        ("nodes='n1=10.0.2.10 n2'", 'nodes has "n2"'),
        ("network=", "must set nodes= and network="),
        ("ticket='db", "The shell cannot read"),
        ("exit", "The shell cannot read"),
    ],
)
def test_wrong_setting_is_named(source, line, message):
    node = Node(source.lab, "n2")
    configure(node.lab, "n2")
    assert message in node.refusal(f'echo "{line}" >>{SETTINGS}; {SCRIPT} standby {source.address}')


def test_settings_are_read_as_the_shell_reads_them(node):
    node.sh(
        f"""printf '%s\\n' 'v={VOLUME}; echo hello' 'data="$v"/postgresql/ # here' >>{SETTINGS}"""
    )
    node.sh(REPLACE)
    assert_replaced(node)


def test_long_copy_shows_its_progress_and_ends_with_the_command(node):
    """Nobody would renew the ban of a program that outlives ocf-aws."""
    before = node.sh(DIGEST)
    slow = """before='case $* in *basebackup*) set -- "$@" --max-rate=100k; esac'"""
    node.sh(f"{slow}\n{WATCHED}{REPLACE} >/run/said 2>&1 </dev/null & echo $! >/run/pid")
    until(lambda: " MiB after " in node.sh("cat /run/said"), SETTLE_S, "a line of progress")
    node.sh("kill -KILL $(cat /run/pid)")
    left = f"pgrep -f '[p]g_basebackup|{SCRIPT[:-1]}[l] discard'"
    until(lambda: node.attempt(left).returncode == 1, SETTLE_S, "the end of the copy")
    assert node.sh(DIGEST) == before


def test_failed_copy_leaves_the_old_data(node, source):
    before = node.sh(DIGEST)
    source.sh("install -m 600 /dev/null /srv/postgresql/of-root")
    said = node.refusal(REPLACE)
    source.sh("rm /srv/postgresql/of-root")
    assert "Permission denied" in said
    assert node.sh(DIGEST) == before


@pytest.mark.long
def test_interruption_leaves_whole_data_or_none(node, source):
    seen = []
    for last in itertools.count(1):
        source.sql(f"UPDATE t SET age = 'round {last}'")
        kill = f"[ $(wc -l </run/steps) != {last} ] || {{ kill -KILL $PPID; exit 1; }}"
        done = node.attempt(f"before='{kill}'\n{WATCHED}{REPLACE}")
        if done.returncode == 0:
            break
        assert "interrupted" in done.stderr
        if node.sh(f"find {VOLUME} -maxdepth 1 -name postgresql") == "":
            seen.append("none")
        else:
            seen.append("new" if age(node) == f"round {last}" else "old")
        source.sql("UPDATE t SET age = 'new'")
        node.sh(REPLACE)
        assert_replaced(node)
    assert [state for state, _ in itertools.groupby(seen)] == ["old", "none", "new"]
