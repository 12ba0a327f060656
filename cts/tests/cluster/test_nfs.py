# SPDX-License-Identifier: GPL-2.0-or-later
"""The NFS server on DRBD, set up from its template, on machines. A client holds a lock and syncs."""

import time

import pytest
from harness import nfs_client, ready_configurations, replicated_disk, status
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, run
from harness.replicated_disk import CASES, Case, play, wait_healthy
from harness.workstation import connected
from lab import history
from lab.state import until

pytestmark = [pytest.mark.long, pytest.mark.machines]

# Longer than the grace period of the server.
THROTTLED_S = 100
# These test the disk alone, so test_drbd.py is enough.
OF_THE_DISK = {"nodes lose each other", *(name for name in CASES if name.startswith("volume"))}
NAMES = [name for name in CASES if name not in OF_THE_DISK]


@pytest.fixture(scope="module")
def cluster():
    with replicated_disk.nfs(lab_name("nfs"), machine_clients=[nfs_client.CLIENT]) as lab:
        yield lab


@pytest.fixture(scope="module")
def client(cluster, tmp_path_factory):
    with nfs_client.writing(cluster, tmp_path_factory.mktemp("client") / "written") as writer:
        yield writer


def test_checks_find_nothing(cluster):
    assert ready_configurations.findings(cluster) == []
    status.wait_for(cluster, "n1", None)


def test_acceptance_test_passes(cluster, tmp_path):
    """The server runs in the kernel, so it has no process to kill."""
    with connected(cluster, tmp_path, "client-c") as workstation:
        assert len(workstation.play(["move", "power-off"], f"--timeout={SETTLE_S}")) == 2


@pytest.mark.parametrize("name", NAMES, ids=lambda name: name.replace(" ", "_"))
def test_no_write_and_no_lock_is_lost(cluster, client, name):
    play(cluster, client, CASES[name])


def test_slow_ec2_does_not_use_up_the_grace_period(cluster, client):
    def move_while_throttled(scene):
        began = time.monotonic()
        throttle = cluster.fault("ec2", "throttle", action="ReplaceRoute")
        run(cluster, f"crm_standby --node {scene.active} --update on", scene.active)
        start = f"Requesting local execution of start operation for vip on {scene.standby}"
        until(
            lambda: [t for t, _ in history.messages(cluster, start) if t > began],
            SETTLE_S,
            start,
            2,
        )
        time.sleep(THROTTLED_S)
        cluster.clear_faults(throttle)
        client.wait_write()
        run(cluster, f"crm_standby --node {scene.active} --delete", scene.active)

    play(cluster, client, Case(move_while_throttled, heir="standby", fenced=None))


def test_check_names_what_systemd_runs_beside_the_cluster(cluster):
    """The operator has installed the server again, and then has only stopped it."""
    (standby,) = set(cluster.topology.nodes) - {wait_healthy(cluster)}
    run(cluster, "systemctl enable nfs-server; systemctl start nfsdcld", standby)
    found = status.ask(cluster, standby, "check")
    assert {"unit-enabled", "nfs-clients-kept-locally"} <= found.problems
    for name in ("unit-enabled", "nfs-clients-kept-locally"):
        run(cluster, found.finding(name)["command"], standby)
    assert (
        not {"unit-enabled", "nfs-clients-kept-locally"}
        & status.ask(cluster, standby, "check").problems
    )
