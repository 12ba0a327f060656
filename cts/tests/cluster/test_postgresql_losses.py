# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws` says what a replicated PostgreSQL is about to lose, before it is lost."""

import contextlib
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import status
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.replicated_postgresql import CLONE, SETTLE_S, load, prepare, sql, wait_healthy
from harness.verbs import DONE, REFUSED
from lab.handle import Lab
from lab.state import until

pytestmark = pytest.mark.long

ZONE = "data-in-one-zone"
# The name would be a connection string if it were given to psql as an argument.
SHOP = "web shop=1"
CARTS = "CREATE UNLOGGED TABLE carts AS SELECT generate_series(1, 1000)"
NAMED_CARTS = f"empties the unlogged tables of the database {SHOP} (1): public.carts\n"
DROP_SLOTS = "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
# Each node asks its database twice in this time.
TWO_CHECKS_S = 85


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with logged_lab(lab_name("pglosses"), scenario="one-subnet", agents=agents) as lab:
        lab.exec("n1", "pcs", "cluster", "cib-upgrade")
        prepare(lab)
        for node in lab.topology.nodes:
            Node(lab, node).sh("echo wal_level = logical >>/srv/postgresql/postgresql.conf")
        load(lab)
        yield lab


@pytest.fixture
def nodes(lab: Lab) -> Iterator[list[Node]]:
    """All nodes, beginning with the active one. It has an empty database SHOP."""
    active = wait_healthy(lab)
    sql(lab, active, f'CREATE DATABASE "{SHOP}"')
    until(lambda: status.ask(lab, active).problems <= {ZONE}, SETTLE_S, "no other problem", 2)
    yield [Node(lab, name) for name in sorted(lab.topology.nodes, key=lambda one: one != active)]
    sql(lab, wait_healthy(lab), f'DROP DATABASE "{SHOP}"')
    for node in lab.topology.nodes:
        sql(lab, node, DROP_SLOTS)


def in_shop(node: Node, query: str) -> str:
    return node.sh(f"pg env PGDATABASE='{SHOP}' psql -h /tmp -Atqc '{query}'").strip()


def run(node: Node, words: str, code: int, answer: str = "") -> str:
    """Run ocf-aws without a terminal, or with one on which the operator gives an answer."""
    line = f"ocf-aws {words}"
    typed = f"echo {answer} | script -qec '{line}' /dev/null"
    done = node.attempt(typed if answer else f"{line} </dev/null 2>&1")
    assert done.returncode == code, done.stdout
    return done.stdout


def check(node: Node) -> status.Status:
    return status.ask(node.lab, node.name, "check")


@contextlib.contextmanager
def settings(nodes: list[Node], **values: str) -> Iterator[None]:
    def alter(clauses: list[str]) -> None:
        for node in nodes:
            for clause in clauses:
                sql(node.lab, node.name, f"ALTER SYSTEM {clause}")
            node.sql("SELECT pg_reload_conf()")

    alter([f"SET {name} = '{value}'" for name, value in values.items()])
    try:
        yield
    finally:
        alter([f"RESET {name}" for name in values])


def test_nodes_in_one_zone_are_reported(lab: Lab, nodes: list[Node]) -> None:
    now = check(nodes[1])
    assert (now.code, now.problems) == (status.WARNING, {ZONE})
    assert "ap-northeast-1a" in now.finding(ZONE)["cause"]
    nodes[1].sh(f"pcs resource meta {CLONE} aws-ignore-findings={ZONE}")
    assert status.ask(lab, nodes[1].name).code == status.OK


def test_move_that_loses_rows_needs_consent(lab: Lab, nodes: list[Node]) -> None:
    active, standby, *_more = nodes
    in_shop(active, CARTS)
    assert NAMED_CARTS in run(standby, "switchover db --force", REFUSED)
    assert NAMED_CARTS in run(standby, "switchover db --dry-run", DONE)
    assert "the answer was not yes" in run(active, "drain", REFUSED, answer="no")
    assert wait_healthy(lab) == active.name
    assert in_shop(active, "SELECT count(*) FROM carts") == "1000"

    said = run(standby, f"switchover db --to {standby.name}", DONE, answer="yes")
    assert (said.count("Type yes"), said.count("checking all nodes")) == (1, 2)
    assert wait_healthy(lab) == standby.name
    assert in_shop(standby, "SELECT count(*) FROM carts") == "0"

    # The table is empty now, so nothing is at stake.
    assert "unlogged" not in run(active, f"switchover db --to {active.name}", DONE)
    assert wait_healthy(lab) == active.name


def test_slot_is_named_before_a_move_and_reported_after_it(lab: Lab, nodes: list[Node]) -> None:
    active, standby, *_more = nodes
    active.sql("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')")
    named = f"leaves the logical replication slot orders behind on {active.name}"
    assert named in run(standby, f"drain {active.name}", REFUSED)
    assert named in run(standby, "switchover db --yes", DONE)
    assert wait_healthy(lab) != active.name
    left = check(standby).finding("slot-left-on-standby")
    assert f"pg_drop_replication_slot('orders') on {active.name}" in left["remedy"]
    assert active.sql("SELECT slot_name FROM pg_replication_slots") == "orders"


def test_database_that_cannot_be_listed_is_a_doubt(nodes: list[Node]) -> None:
    active, standby, *_more = nodes
    in_shop(active, CARTS)
    active.sql(f'ALTER DATABASE "{SHOP}" ALLOW_CONNECTIONS false')
    said = run(standby, "switchover db", REFUSED)
    assert "it is unknown which unlogged tables" in said and SHOP in said


def test_checks_at_rest_stay_out_of_the_databases(nodes: list[Node]) -> None:
    def connections() -> int:
        return int(nodes[0].sql(f"SELECT sessions FROM pg_stat_database WHERE datname = '{SHOP}'"))

    in_shop(nodes[0], CARTS)
    until(connections, SETTLE_S, "the statistics")
    before = connections()
    time.sleep(TWO_CHECKS_S)
    # The deep monitor may run once in this time.
    assert connections() <= before + 1


def test_slot_that_holds_wal_is_reported_and_kept(nodes: list[Node]) -> None:
    active, standby, *_more = nodes
    with settings(nodes, max_wal_size="64MB", wal_keep_size="32MB"):
        active.sql("SELECT pg_create_physical_replication_slot('backup', true)")
        active.sql("SELECT pg_replication_slot_advance('backup', pg_current_wal_flush_lsn())")
        active.write_segments(2)
        assert "slot-holds-wal" not in check(standby).problems
        active.write_segments(4)
        assert "slot backup" in check(standby).finding("slot-holds-wal")["cause"]
        active.sql("CHECKPOINT")
        assert active.sql("SELECT wal_status FROM pg_replication_slots") == "extended"


def test_standby_that_is_far_behind_cannot_take_over(nodes: list[Node]) -> None:
    active, standby, *_more = nodes

    def takeover() -> tuple[str, bool]:
        now = check(standby)
        answers = {each["node"]: each["takeover"] for each in now.services[CLONE]["standbys"]}
        return answers[standby.name], "standby-far-behind" in now.problems

    with settings([standby], recovery_min_apply_delay="1h"):
        active.write_segments(2)
        assert takeover() == ("yes", False)
        active.write_segments(18)
        assert takeover() == ("no", True)
    until(lambda: takeover() == ("yes", False), SETTLE_S, "the standby to catch up")
