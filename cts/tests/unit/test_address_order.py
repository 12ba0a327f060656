# SPDX-License-Identifier: GPL-2.0-or-later
"""What waits for what when Pacemaker's scheduler moves a database."""

import re

import pytest
from harness.definition import TWO, design
from harness.scheduler import Simulation

DATABASE = """--name db --prefix none --service postgresql --programs /usr/bin --ip 10.1.0.10
    --clients 10.0.0.0/16"""
DESIGNS = {
    "postgresql": f"--data replication {TWO},c=10.0.6.10",
    "postgresql-two-nodes": "--data replication",
    "drbd-postgresql": "--disk a=vol-1,b=vol-2",
}
REPLICATED = pytest.mark.parametrize("name", ["postgresql", "postgresql-two-nodes"])


def started(name, directory):
    design(directory, f"{DATABASE} {DESIGNS[name]}")
    return Simulation(directory / "cib.xml", "vip", directory / "cib.xml")


def awaited(name, directory):
    """Return a function that names all actions for which one action of a planned move waits."""
    cluster, graph = started(name, directory), directory / "graph"
    cluster.set(cluster.first, "standby", "on")
    cluster.tool("crm_simulate", "-QS", "-x", str(cluster.file), "-D", str(graph))
    edges = re.findall(r'^"(.+)" -> "(.+)" \[ style = bold', graph.read_text(), re.MULTILINE)

    def before(action):
        found = {first for first, then in edges if then.startswith(f"{action}_0")}
        while more := {first for first, then in edges if then in found} - found:
            found |= more
        return {each.partition("_0")[0] for each in found}

    return before


@REPLICATED
def test_routes_do_not_wait_for_the_promotion_but_clients_do(name, tmp_path):
    before = awaited(name, tmp_path)
    assert {"address_stop", "vip_stop"} <= before("vip_start")
    assert "db_promote" not in before("vip_start")
    assert "vip_start" not in before("db_promote")
    assert {"db_promote", "vip_start"} <= before("address_start")


@REPLICATED
def test_address_leaves_before_the_demotion(name, tmp_path):
    assert "address_stop" in awaited(name, tmp_path)("db_demote")


def test_address_stops_in_a_later_transition_than_the_demotion(tmp_path):
    cluster = started("postgresql", tmp_path)
    file = str(cluster.file)
    cluster.tool("crm_resource", "-r", "db-clone", "--meta", "-p", "target-role", "-v", "Stopped")
    plan = cluster.tool("crm_simulate", "-R", "-x", file, "-i", f"db_demote_0@{cluster.first}=0")
    assert re.search(r"Stop +address", plan)
    assert "(blocked)" not in plan


def test_address_and_database_on_a_disk_do_not_wait_for_each_other(tmp_path):
    before = awaited("drbd-postgresql", tmp_path)
    assert before("vip_start") == {"vip_stop"}
    assert "drbd_promote" in before("postgres_start")
    assert "vip_start" not in before("postgres_start")


def test_database_on_a_disk_leaves_a_node_on_which_its_address_cannot_start(tmp_path):
    cluster = started("drbd-postgresql", tmp_path)
    cluster.set(cluster.first, "fail-count-vip#start_0", "INFINITY")
    cluster.run()
    assert [cluster.run()] == cluster.others
