# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes that are guests of user-mode Linux: power, cuts, faults and commands."""

import pytest
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, boot_id, machines
from lab import history, power
from lab.handle import Lab
from lab.machines import set_up
from lab.state import LabError, until
from lab.topology import REGION

NODE = "db-1.example.internal"
EC2 = f"https://ec2.{REGION}.amazonaws.com/"
REFUSED, TIMED_OUT = 7, 28  # exit codes of curl
LATE_COROSYNC = """
mkdir -p /etc/systemd/system/corosync.service.d
printf '[Service]\\nExecStartPre=sleep 30\\n' >/etc/systemd/system/corosync.service.d/late.conf
systemctl daemon-reload
"""


@pytest.mark.parametrize(
    "options, said",
    [
        ({"machines": True, "clocks": True}, "--clocks is for namespaces only"),
        ({"machines": True, "volumes": ["data"]}, "--volume is for namespaces only"),
        ({"machines": True, "machine_clients": ["n1"]}, "n1: allowed are client, client-c"),
        ({"machine_clients": ["client"]}, "need --machines"),
    ],
)
def test_what_machines_cannot_have_is_refused(options, said):
    name = lab_name("noguest")
    with pytest.raises(LabError, match=said):
        Lab.up(name, **options)
    assert not Lab(name).files.exists


@pytest.mark.long
@pytest.mark.machines
def test_late_node_is_not_fenced_while_the_cluster_forms(monkeypatch):
    """With a quorum device, the node that starts first has quorum alone."""
    name, install = lab_name("late"), set_up.install

    def install_with_delay(*arguments):
        Lab(name).exec("n1", "sh", "-ec", LATE_COROSYNC)
        install(*arguments)

    monkeypatch.setattr(set_up, "install", install_with_delay)
    with machines(name, quorum_device="client-c") as lab:
        assert history.power_losses(lab) == []


@pytest.fixture(scope="module")
def one():
    with machines(lab_name("guest"), node_names=[NODE], with_cluster=False) as lab:
        yield lab


@pytest.mark.long
@pytest.mark.machines
class TestOneMachine:
    def test_commands_get_their_arguments_unchanged(self, one):
        done = one.exec(
            NODE, "sh", "-c", 'uname -n; echo "$1" >&2; exit 3', "-", "a 'b' $c", check=False
        )
        assert (done.returncode, done.stdout, done.stderr) == (3, f"{NODE}\n", "a 'b' $c\n")

    def test_cuts_and_faults_reach_its_packets(self, one):
        def curl():
            return one.exec(
                NODE, "curl", "--silent", "--max-time", "20", EC2, check=False
            ).returncode

        assert curl() == 0
        one.fault("ec2", "refuse")
        assert curl() == REFUSED
        one.clear_faults()
        one.cut(NODE, "aws")
        assert curl() == TIMED_OUT
        one.heal()
        assert curl() == 0

    def test_frozen_machine_does_not_answer_and_goes_on(self, one):
        def answers():
            return one.exec("client", "ping", "-c1", "-W3", NODE, check=False).returncode == 0

        boot = boot_id(one, NODE)
        one.freeze(NODE)
        assert not answers()
        one.thaw(NODE)
        until(answers, SETTLE_S, "an answer")
        assert boot_id(one, NODE) == boot

    def test_power_loss_loses_what_was_not_synced_and_a_shutdown_does_not(self, one):
        def restart(how):
            power.switch(one.files, one.topology, NODE, how)
            until(lambda: not one.is_running(NODE), SETTLE_S, "the machine to be off")
            power.switch(one.files, one.topology, NODE, "on")
            return one.exec(NODE, "sh", "-c", "cat /srv/[ab]").stdout

        no_writeback = "sysctl vm.dirty_writeback_centisecs=0"
        one.exec(NODE, "sh", "-ec", f"{no_writeback}; echo synced >/srv/a; sync; echo lost >/srv/b")
        assert restart("off") == "synced\n"
        one.exec(NODE, "sh", "-c", "echo kept >/srv/b")
        assert restart("shutdown") == "synced\nkept\n"
