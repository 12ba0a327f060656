# SPDX-License-Identifier: GPL-2.0-or-later
"""What operators do to the system under a running database, on machines with DRBD and systemd."""

import time

import pytest
from harness import machines, replicated_disk, status
from harness.lab_names import lab_name
from harness.machines import APT, run
from harness.replicated_disk import Case, play, wait_healthy
from harness.replicated_postgresql import writing
from harness.undisturbed import assert_undisturbed
from lab import history
from lab.topology import VIP

pytestmark = [pytest.mark.long, pytest.mark.machines]

RESTART_NETWORKD = "systemctl restart systemd-networkd"


@pytest.fixture(scope="module")
def cluster():
    with replicated_disk.postgresql(lab_name("system")) as lab:
        yield lab


@pytest.fixture(scope="module")
def client(cluster, tmp_path_factory):
    with writing(cluster, tmp_path_factory.mktemp("client") / "client.jsonl") as writer:
        yield writer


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
