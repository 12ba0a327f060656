# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster that `setup` of the last release has made is upgraded while it serves, and gets each verb."""

import pytest
from harness import release, setup, status, upgrading, verbs
from harness.audit import switched
from harness.closed_network import CLIENTS
from harness.released_setup import ReleasedOperator
from harness.replicated_postgresql import wait_healthy
from lab.state import until
from truth.services import OWN

pytestmark = pytest.mark.long


def processes(operator):
    pids = ["cat", "/srv/shop/log/pid", "/srv/postgresql/postmaster.pid"]
    return [operator.attempt(node, *pids).stdout for node in operator.nodes]


def upgrade(operator):
    before = processes(operator)
    active, standby = operator.roles("db")
    upgrading.begin_maintenance(operator.lab, active)
    for node in (standby, active):
        release.uncover(operator.lab, node)
        upgrading.announce_packages(operator.lab, node)
    for node in (standby, active):
        operator.verb(node, "upgrade", "--yes")
    wait_healthy(operator.lab)
    shown = status.ask(operator.lab, active, "check")
    assert shown.finding("upgrade-needed") is None
    assert [one["state"] for one in shown.services.values()] == ["running", "running"]
    assert processes(operator) == before


@pytest.fixture
def drawn():
    return setup.draw()


@pytest.fixture
def operator(agents, drawn):
    released = release.build(release.ALL[-1]) / "build"
    with verbs.formed("verbsupgrade", drawn, agents=agents) as operator:
        for node in operator.nodes:
            release.cover(operator.lab, node, released)
        former = ReleasedOperator(operator.lab)
        OWN.protect(former)
        options = f"--service postgresql --data replication --ip {drawn.ip} --clients {CLIENTS}"
        former.protect("db", *options.split())
        yield operator


def test_exported_file_restarts_nothing(operator):
    first = operator.nodes[0]
    for by_hand in (
        "pcs resource update shop-service op start timeout=360s",
        "pcs resource meta db migration-threshold=5",
        "pcs constraint order start db-address then start shop-service id=by-hand",
    ):
        operator.run(first, *by_hand.split())
    upgrade(operator)
    exported = operator.run(first, "ocf-aws", "export")
    assert "start-timeout: 360s" in exported
    assert "migration-threshold: 5" in exported
    assert "#   rsc_order by-hand" in exported
    operator.write_file("all", exported)
    planned = operator.plan("all")
    assert planned.returncode != setup.REFUSED
    assert "This interrupts" not in planned.stdout
    with upgrading.undisturbed(operator.lab):
        assert "create-" not in operator.run_aws("all", "--verbose").replace("create-tags", "")
        operator.apply("all")
    operator.wait_well()
    assert operator.plan("all").returncode == setup.SAME
    assert 'id="by-hand"' in operator.section("constraints")


def test_each_verb_after_an_upgrade(operator, drawn):
    lab = operator.lab
    write, read = setup.create_table(operator, "db-vip", drawn.ip)
    with verbs.writing(lab, f"curl -sf -m 2 {OWN.url} && {write}"):
        upgrade(operator)
        for name in ("shop", "db"):
            operator.switch_over(name, 1)
        active, standby = operator.roles("db")
        for node in (standby, active):
            operator.verb(node, "repair", "db", "--yes")
        operator.verb(standby, "rejoin", "db")
        operator.verb(standby, "discard", "db", "--yes")
        assert "already" in operator.verb(standby, "resume", "db", code=verbs.REFUSED)
        operator.patch_all(operator.reboot)
        operator.shut_down_and_start()
        operator.run(active, "pcs", "resource", "update", "health", "notify_command=/bin/true")
        operator.verb(active, "notify", "--test")
        until(lambda: "ocf-aws drain" in operator.verb(standby, "history"), 60, "the history", 2)
        operator.attempt(active, "ocf-aws", "check")
        for name, service in status.ask(lab, active).services.items():
            assert service["failover"] == "yes", name
    assert setup.lost_writes(lab, "client", read) == set()
    assert switched(lab, "StopInstances", 0) == []
