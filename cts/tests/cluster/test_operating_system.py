# SPDX-License-Identifier: GPL-2.0-or-later
"""What operators do to the system under a running database, on machines with DRBD and systemd."""

import time

import pytest
from harness import machines, release, replicated_disk, status
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, run
from harness.replicated_disk import Case, play, wait_healthy
from harness.replicated_postgresql import writing
from lab import history
from lab.machines.guest import PACKAGE
from lab.state import until
from lab.topology import VIP

pytestmark = [pytest.mark.long, pytest.mark.machines]

APT = "DEBIAN_FRONTEND=noninteractive apt-get install --quiet --yes"
RESTART_NETWORKD = "systemctl restart systemd-networkd"


@pytest.fixture(scope="module")
def cluster():
    with replicated_disk.postgresql(lab_name("system")) as lab:
        yield lab


@pytest.fixture(scope="module")
def client(cluster, tmp_path_factory):
    with writing(cluster, tmp_path_factory.mktemp("client") / "client.jsonl") as writer:
        yield writer


def postmaster(lab, node):
    """Return the pid and the start time of the database."""
    return lab.exec(node, "head", "-n3", "/srv/db/postgresql/postmaster.pid").stdout


def wait_two_monitors(lab, node):
    """The second monitor of the address begins after the cluster has reacted to the first."""
    since = time.monotonic()

    def reads():
        asked = (each for each in lab.control.requests(since=since) if each["node"] == node)
        return sum(each["action"] == "DescribeRouteTables" for each in asked)

    until(lambda: reads() >= 3, SETTLE_S, "the monitors of the address", 2)


def assert_undisturbed(lab, client, commands):
    active = wait_healthy(lab)
    before, began = postmaster(lab, active), time.monotonic()
    run(lab, commands, active)
    wait_two_monitors(lab, active)
    client.wait_write()
    assert [each for each in history.operations(lab) if each.t > began] == []
    assert (wait_healthy(lab), postmaster(lab, active)) == (active, before)
    assert client.losses(active) == []


@pytest.mark.parametrize(
    "commands",
    [RESTART_NETWORKD, "netplan apply", f"{APT} --reinstall systemd"],
    ids=["networkd", "netplan", "systemd"],
)
def test_database_keeps_its_process(cluster, client, commands):
    assert_undisturbed(cluster, client, commands)


def test_node_without_the_setting_is_named_and_repaired(cluster, client):
    active = wait_healthy(cluster)
    repair = "crm_resource --resource vip --set-parameter on_drift --parameter-value repair"
    run(cluster, f"{repair}; crm_resource --wait", active)
    began = time.monotonic()
    assert_undisturbed(cluster, client, "rm -r /etc/systemd/network/*.d; " + RESTART_NETWORKD)
    assert [
        t for t, _ in history.messages(cluster, f"{VIP} is not on this node; added") if t > began
    ]

    found = status.ask(cluster, active, "check").finding("networkd-removes-address")
    assert found["on"] == active
    run(cluster, found["command"], active)
    assert status.ask(cluster, active, "check").finding("networkd-removes-address") is None
    run(
        cluster,
        "crm_resource --resource vip --delete-parameter on_drift; crm_resource --wait",
        active,
    )
    assert_undisturbed(cluster, client, RESTART_NETWORKD)


@pytest.mark.parametrize("turn", ["first", "second"])
def test_reboot_moves_the_database_once(cluster, client, turn):
    def reboot(scene):
        began, boot = time.monotonic(), machines.boot_id(cluster, scene.active)
        with scene.until_it_boots(scene.active):
            cluster.exec(scene.active, "systemctl", "reboot", check=False)
        assert wait_healthy(cluster) == scene.standby
        assert machines.boot_id(cluster, scene.active) != boot
        done = [each for each in history.operations(cluster) if each.t > began]
        assert {each.result for each in done} == {"ok"}
        database = [(each.action, each.node) for each in done if each.resource == "postgres"]
        assert database == [("stop", scene.active), ("start", scene.standby)]

    play(cluster, client, Case(reboot, heir="standby", fenced=None))


def test_upgrade_by_apt_from_the_last_release(cluster, client):
    """The agent of that release starts the address, by a move."""
    for node in cluster.topology.nodes:
        machines.copy(cluster, release.package(release.THIRD), node, "/tmp/released.deb")
    run(cluster, f"{APT} --allow-downgrades /tmp/released.deb; ! test -e /usr/bin/ocf-aws")
    play(cluster, client, replicated_disk.CASES["planned move"])
    assert_undisturbed(cluster, client, f"{APT} {PACKAGE}")
    run(cluster, f"{APT} {PACKAGE}")
    status.wait_for(cluster, "n1", None)
