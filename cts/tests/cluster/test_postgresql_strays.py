# SPDX-License-Identifier: GPL-2.0-or-later
"""A DBA promotes a standby of a replicated PostgreSQL by hand, while a client writes."""

import pytest
from harness import status
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.replicated_postgresql import (
    CLONE,
    SCRIPT,
    SETTLE_S,
    active_node,
    promoted,
    sql,
    wait_healthy,
    waiting,
    written_cluster,
)
from lab.state import until

pytestmark = [pytest.mark.long, pytest.mark.own_lab]


def promote_by_hand(lab, node):
    assert sql(lab, node, "SELECT pg_promote()") == "t\n"


def started_at(lab, node):
    return sql(lab, node, "SELECT pg_postmaster_start_time()")


@pytest.mark.parametrize("nodes", [2, 3])
def test_real_primary_keeps_serving_and_the_stray_is_copied_again(agents, tmp_path, nodes):
    name = lab_name(f"stray{nodes}")
    with written_cluster(name, nodes, tmp_path / "client.jsonl", agents=agents) as (lab, writer):
        active = wait_healthy(lab)
        stray = next(node for node in lab.topology.nodes if node != active)
        since = started_at(lab, active)
        promote_by_hand(lab, stray)
        finding = status.wait_for(lab, active, "database-stray").finding("database-stray")
        assert finding["node"] == stray
        assert (
            "a failover would work" not in lab.exec(active, "ocf-aws", "status", check=False).stdout
        )
        lab.exec(active, "crm_resource", "--wait", timeout_s=SETTLE_S)
        writer.wait_write()
        assert (active_node(lab), started_at(lab, active)) == (active, since)

        refused = lab.exec(stray, "ocf-aws", "rejoin", "db", check=False, timeout_s=SETTLE_S)
        assert "promoted outside the cluster" in refused.stderr
        lab.exec(stray, "sh", "-c", f"{finding['command']} --yes", timeout_s=SETTLE_S)
        assert wait_healthy(lab) == active
        assert writer.observe("active node killed").lost == []


def test_standby_is_not_rewound_against_a_stray(agents, tmp_path):
    """The stray is writable when maintenance mode ends, and its address comes before the active one."""
    name = lab_name("straysrc")
    with written_cluster(name, 3, tmp_path / "client.jsonl", agents=agents) as (lab, writer):
        stray, active, standby = lab.topology.nodes
        assert wait_healthy(lab) == stray
        lab.exec(stray, "pcs", "resource", "move", CLONE, active, "--promoted", timeout_s=SETTLE_S)
        until(lambda: wait_healthy(lab) == active, SETTLE_S, "the switchover", 1)
        lab.exec(active, "pcs", "property", "set", "maintenance-mode=true")
        lab.exec(active, "crm_resource", "--wait")
        promote_by_hand(lab, stray)
        writer.wait_write()
        Node(lab, standby).sh("pg pg_ctl -D /srv/postgresql stop")
        lab.exec(active, "pcs", "property", "set", "maintenance-mode=false")
        lab.exec(active, "crm_resource", "--wait", timeout_s=SETTLE_S)
        writer.wait_write()
        assert "rewind" not in lab.exec(standby, "ls", "/srv").stdout
        assert (active_node(lab), writer.losses(active)) == (active, [])


def test_stray_is_not_promoted_and_is_no_second_node_unless_forced(agents, tmp_path):
    """In maintenance mode no monitor sees the promotion."""
    name = lab_name("strayoff")
    with written_cluster(name, 3, tmp_path / "client.jsonl", agents=agents) as (lab, writer):
        active = wait_healthy(lab)
        stray, intact = (node for node in lab.topology.nodes if node != active)
        lab.exec(active, "pcs", "property", "set", "maintenance-mode=true")
        lab.exec(active, "crm_resource", "--wait")
        promote_by_hand(lab, stray)
        writer.wait_write()
        lab.exec(active, "pcs", "node", "standby", active)
        lab.exec(active, "pcs", "property", "set", "maintenance-mode=false")

        def reasons():
            shown = waiting(lab.cluster())
            return shown if {stray, intact} <= set(shown) else None

        shown = until(reasons, SETTLE_S, "both databases to be refused", 1)
        assert "promoted outside the cluster" in shown[stray]
        assert "commits may be only on" in shown[intact]
        assert promoted(lab.cluster()) is None

        lab.exec(intact, SCRIPT, "resume", "--force")
        until(lambda: active_node(lab) == intact, SETTLE_S, "the forced promotion", 1)
        lab.exec(intact, "pcs", "node", "unstandby", active)
        status.wait_for(lab, intact, "database-stray")
        assert writer.losses(intact) == []
