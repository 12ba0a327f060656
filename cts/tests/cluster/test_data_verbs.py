# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws rejoin`, `discard` and `resume` for PostgreSQL, while a client writes."""

import contextlib
import json

import pytest
from harness import status
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.replicated_postgresql import (
    SCRIPT,
    SETTLE_S,
    active_node,
    load,
    prepare,
    stalled,
    three_zones,
    wait_healthy,
    wait_reason,
    writing,
)
from lab.state import until

pytestmark = pytest.mark.long

# The command and its program die when the old data is gone, and the new data is not in its place.
KILLED = r"""mkdir -p /srv/bin
cat >/srv/bin/sync <<'END'
#!/bin/sh
/bin/sync "$@" || exit
[ ! -e /srv/postgresql.ocf-aws-discarded ] || kill -KILL $PPID $(ps -o ppid= $PPID)
END
chmod -R 755 /srv/bin
PATH=/srv/bin:$PATH ocf-aws discard db --yes
"""
# The directories keep their file system, and the one above them gets a small one.
NO_ROOM_BESIDE = """mkdir /run/whole; mount --bind /srv /run/whole; mount --make-private /run/whole
mount -t tmpfs -o size=32m,mode=755 small /srv
for d in $(ls /run/whole | grep -xE 'postgresql(-node|-state)?'); do
    mkdir /srv/$d; mount --bind /run/whole/$d /srv/$d
done"""


@pytest.fixture(scope="module", params=[2, 3])
def cluster(request, agents, tmp_path_factory):
    # PostgreSQL and Pacemaker ignore the case of these names in some places, and not in others.
    options = {"agents": agents, "node_names": ["DB1", "DB2", "DB3"][: request.param]}
    with three_zones(lab_name(f"pgverbs{request.param}"), request.param, **options) as lab:
        prepare(lab)
        load(lab)
        with writing(lab, tmp_path_factory.mktemp("client") / "record.jsonl") as writer:
            yield lab, writer


@pytest.fixture
def nodes(cluster):
    """The active node, and then the standbys."""
    lab, writer = cluster
    active = wait_healthy(lab)
    yield [Node(lab, name) for name in sorted(lab.topology.nodes, key=active.__ne__)]
    assert wait_healthy(lab) == active
    writer.wait_write()
    assert writer.losses(active) == []
    assert lab.cluster().find(".//fence_event") is None
    left = lab.exec(active, "cibadmin", "--query", "--scope=constraints").stdout
    assert "unfinished" not in left and "ocf-aws-operation" not in left


def test_standby_is_restarted_but_not_erased_unasked(nodes):
    active, standby, *_ = nodes
    for command in ("rejoin db", "discard db --yes"):
        assert "has the active database" in active.refusal(f"ocf-aws {command}")
    assert "active already" in standby.refusal("ocf-aws resume db --force --yes")
    standby.sh("touch /srv/postgresql/mine")
    assert "add --yes" in standby.refusal("ocf-aws discard db </dev/null")
    assert f"replicates from {active.name}" in standby.sh("PGPORT=1 ocf-aws rejoin db")
    standby.sh("rm /srv/postgresql/mine")


def test_json_has_the_refusal_and_the_change_of_a_program(nodes):
    active, standby, *_ = nodes
    refused = json.loads(active.attempt("ocf-aws rejoin db --json").stdout)
    assert (refused["result"], refused["changed"]) == ("refused", False)
    assert "has the active database" in refused["error"]
    done = json.loads(standby.attempt("ocf-aws rejoin db --json").stdout)
    assert (done["result"], done["changed"], done["error"]) == ("done", True, None)


def test_rewind_saves_the_wal_that_it_removes_or_asks(nodes):
    former, *standbys = nodes
    lab, saved = former.lab, "/srv/postgresql-wal-before-rewind-*"
    with contextlib.ExitStack() as stalls:
        for standby in standbys:
            stalls.enter_context(stalled(lab, standby.name))
        former.sql("CREATE TABLE only_here ()")
        former.sh(f"pcs node standby {former.name} --wait")
    until(lambda: active_node(lab), SETTLE_S, "a promotion", 1)
    has_table = "grep -qr only_here /srv/postgresql/pg_wal"
    former.sh(f"{NO_ROOM_BESIDE}\npcs node unstandby {former.name}")
    wait_reason(lab, former.name, "ocf-aws rejoin")
    asked = former.attempt("ocf-aws rejoin db </dev/null 2>&1")
    assert asked.returncode != 0 and "there is no room" in asked.stdout
    former.sh(has_table)
    if len(standbys) == 1:
        assert "replicates from" in former.sh("ocf-aws rejoin db --yes")
        former.sh(f"test ! -e {saved}")
    else:
        # Otherwise the agent's next attempt might come first.
        former.sh(f"pcs node standby {former.name} --wait; mount -o remount,size=1g /srv")
        said = former.sh(f"{SCRIPT} rejoin")
        assert "when standby mode" in said and former.sh(f"ls -d {saved}") in said
        former.sh(f"grep -q only_here {saved}/*")
    former.sh("crm_standby --update on; crm_resource --wait; umount -R /srv; umount -l /run/whole")
    former.sh("crm_standby --delete")
    wait_healthy(lab)
    assert former.sql("SELECT to_regclass('only_here')") == ""
    former.sh(f"ocf-aws switchover db --to {former.name}")


def test_standby_that_has_missed_too_much_is_told_to_copy(nodes):
    active, standby, *_ = nodes
    standby.sh("systemctl stop pacemaker corosync")
    active.sh(
        "pg psql -h /tmp -c 'ALTER SYSTEM SET wal_keep_size = 0' -c 'SELECT pg_reload_conf()'"
    )
    for _ in range(2):
        active.write_segments(2)
        active.sh("pg psql -h /tmp -c CHECKPOINT")
    active.sh("pg psql -h /tmp -c 'ALTER SYSTEM RESET wal_keep_size' -c 'SELECT pg_reload_conf()'")
    assert "no longer has the WAL" in standby.refusal("ocf-aws rejoin db")
    standby.sh("touch /srv/postgresql/mine")
    assert "start the cluster" in standby.sh("ocf-aws discard db --yes")
    standby.sh("test ! -e /srv/postgresql/mine; systemctl start corosync pacemaker")


def test_half_made_copy_stays_stopped_when_the_ban_expires(nodes):
    active, standby, *others = nodes
    standby.refusal(KILLED)
    for other in others:
        assert "only standby that replicates" in other.refusal("ocf-aws rejoin db")
    expired = "[ $(date +%s) -gt $(crm_attribute -Gq --name ocf-aws-operation-end --default=0) ]"
    until(lambda: active.attempt(expired).returncode == 0, status.SETTLE_S, "the ban to expire", 3)
    active.sh(f"crm_resource --refresh --resource db --node {standby.name}; crm_resource --wait")
    assert active.lab.cluster().find(f".//failure[@node='{standby.name}'][@task='start']") is None
    standby.sh(status.ask(active.lab, active.name).finding("database-unfinished")["command"])


def test_volume_that_is_not_mounted_gets_no_copy_unasked(nodes):
    standby = nodes[1]
    standby.sh("systemctl stop pacemaker corosync; mount -t tmpfs root-disk /srv")
    assert "Mount its volume" in standby.refusal("ocf-aws rejoin db")
    assert "hides the commits" in standby.attempt("ocf-aws discard db </dev/null 2>&1").stdout
    assert standby.sh("ls /srv") == ""
    standby.sh("umount /srv; mv /srv/postgresql /srv/data; ln -s data /srv/postgresql")
    assert "erased before" in standby.attempt("ocf-aws discard db </dev/null 2>&1").stdout
    standby.sh(
        "rm /srv/postgresql; mv /srv/data /srv/postgresql; systemctl start corosync pacemaker"
    )


def test_consent_to_a_new_place_is_none_to_erase(nodes):
    """The operator mounts the volume while the first question waits."""
    standby = nodes[1]
    standby.sh("systemctl stop pacemaker corosync; touch /srv/postgresql/mine")
    standby.sh("mount -t tmpfs root-disk /srv; : >/tmp/said")
    said = standby.attempt(
        """{ until grep -q 'Type yes' /tmp/said; do sleep 0.2; done
        umount -l /srv; printf 'yes\\nno\\n'; } | script -qfec 'ocf-aws discard db' /tmp/said"""
    ).stdout
    assert said.count("Type yes") == 2
    standby.sh("rm /srv/postgresql/mine; systemctl start corosync pacemaker")


def test_repair_confines_the_check_of_the_volume_too(nodes):
    nodes[0].sh("ocf-aws repair db --yes")
    assert "volume-clone-on-data-nodes" in nodes[0].sh("cibadmin --query --scope=constraints")


def test_stopped_database_is_not_resumed(nodes):
    nodes[0].sh("ocf-aws stop db")
    assert "ocf-aws start db" in nodes[1].refusal("ocf-aws resume db")
    nodes[0].sh("ocf-aws start db")


def test_only_the_last_active_database_is_resumed_without_force(nodes):
    active, standby, *others = nodes
    lab = active.lab
    for node in (standby, *others, active):
        active.sh(f"pcs node standby {node.name} --wait")
    active.sh(f"pcs node unstandby {standby.name} --wait")
    wait_reason(lab, standby.name, "ocf-aws resume")
    assert "may lack commits" in standby.refusal("ocf-aws resume db")
    assert "add --yes" in standby.refusal("ocf-aws resume db --force </dev/null")
    assert active_node(lab) is None
    active.sh(f"pcs node standby {standby.name} --wait; systemctl restart pacemaker")
    until(lambda: active.attempt("pcs node unstandby --wait").returncode == 0, SETTLE_S, "pcs", 1)
    wait_reason(lab, active.name, "ocf-aws resume")
    force = "--force --yes" if others else ""
    assert f"{active.name} is the active node" in active.sh(f"ocf-aws resume db {force}")
    active.sh("pcs node unstandby --all")


def test_start_needs_the_node_on_which_the_data_was_stopped(nodes):
    """An operator may have worked on that copy meanwhile, and a rewind would erase the work."""
    active, standby, *_ = nodes
    active.sh("ocf-aws stop --all; pcs node standby")
    for what in ("db", "--all"):
        assert f"stopped on {active.name}" in standby.refusal(f"ocf-aws start {what}")
    active.sh("ocf-aws undrain; ocf-aws start db")
