# SPDX-License-Identifier: GPL-2.0-or-later
"""Starting and removing labs: several at a time, after a crash, and interrupted."""

import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import AGENTS, Runner
from harness.lab_cli import AWS_LAB, aws_lab, traces, whoami
from harness.lab_names import lab_name
from lab import cluster, netns, node, process
from lab.handle import Lab
from lab.state import State, until
from lab.topology import REGION, VIP

NAME = lab_name("start")
OTHER = lab_name("second")

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def _removed() -> Iterator[None]:
    yield
    if State(OTHER).exists:  # a failed test must not affect the next one
        aws_lab("--lab", OTHER, "down")


def _checks_destination(lab: Lab) -> bool:
    enis = lab.state()["regions"][REGION]["enis"]
    return next(eni["source_dest_check"] for eni in enis if eni["node"] == "n1")


def test_parallel_labs_leave_nothing_behind() -> None:
    """A second lab does not affect the first, and leaves nothing behind."""
    options = {"nodes": 1, "with_cluster": False}
    with Lab.running(NAME, **options) as first:
        with Lab.running(OTHER, source_dest_check=False, **options) as other:
            assert (_checks_destination(first), _checks_destination(other)) == (True, False)
            assert other.exec("n1", "hostname").stdout == "n1\n"
            assert whoami(other, "n1").stdout != whoami(first, "n1").stdout
            assert traces(OTHER)
        assert traces(OTHER) == []
        assert whoami(first, "n1").returncode == 0
        assert aws_lab("--lab", OTHER, "down").returncode == 0


@pytest.mark.skipif(not Path("/proc/self/autogroup").exists(), reason="a kernel without autogroups")
def test_simulator_and_tested_agent_are_preferred_to_the_nodes() -> None:
    with Lab.running(NAME, nodes=1, with_cluster=False, agents=AGENTS) as lab:
        group = Path("/proc", lab.files.daemon_pid.read_text().strip(), "autogroup")
        assert group.read_text().endswith(" nice -10\n")
        assert lab.exec("n1", "cat", "/proc/1/autogroup").stdout.endswith(" nice 0\n")
        runner = Runner(lab, "route-table-vip", ip=VIP)
        start = runner.held("n1", "start", "DescribeRouteTables")
        assert Path(f"/proc/{start.agent_pid()}/autogroup").read_text().endswith(" nice -10\n")
        start.kill()


def test_node_that_boots_after_the_others_have_quorum_is_not_fenced(monkeypatch) -> None:
    boot = node.boot

    def has_quorum(state: State) -> bool:
        seen = cluster.status(state, "n1")
        return seen is not None and cluster.has_quorum(seen)

    def boot_last_one_late(state: State, name: str) -> None:
        if name == "n3":
            until(lambda: has_quorum(state), cluster.FORM_TIMEOUT_S, "quorum of n1 and n2")
            subprocess.run(node.command(state, "n1", ["crm_resource", "--wait"]), check=True)
        boot(state, name)

    monkeypatch.setattr(node, "boot", boot_last_one_late)
    with Lab.running(NAME, nodes=3, agents=AGENTS) as lab:
        assert [event for event in lab.files.events() if event.get("state") == "off"] == []
        # From now on Pacemaker's default holds.
        assert "startup-fencing" not in lab.exec("n3", "cibadmin", "--query").stdout


def test_down_after_daemon_was_killed() -> None:
    """`down` removes a lab with a dead daemon, a frozen node and a running command."""
    lab = Lab.up(OTHER, with_cluster=False)
    command = subprocess.Popen(lab.command("n2", "sleep", "1000"))
    lab.freeze("n1")
    daemon = process.Process.of(int(lab.files.daemon_pid.read_text()))
    daemon.signal(signal.SIGKILL)
    until(lambda: not daemon.alive, 5, "the daemon's end")
    assert "does not answer" in aws_lab("--lab", OTHER, "state").stderr
    assert aws_lab("--lab", OTHER, "down").returncode == 0
    command.wait(timeout=5)
    assert traces(OTHER) == []


def test_up_over_the_remains_of_a_dead_lab_removes_them() -> None:
    """Remains of a killed lab do not count as a running one."""
    lab = Lab.up(OTHER, with_cluster=False)
    inodes = {path.stat().st_ino for path in netns.NETNS_DIR.glob(f"{OTHER}-*")}
    for running in process.in_namespace("net", inodes):
        running.signal(signal.SIGKILL)
    until(lambda: not process.in_namespace("net", inodes), 5, "all of the lab to be dead")
    assert lab.files.exists
    done = aws_lab("--lab", OTHER, "up", "--no-cluster")
    assert done.returncode == 0
    assert f"earlier lab '{OTHER}'" in done.stdout + done.stderr
    assert aws_lab("--lab", OTHER, "up").returncode == 1
    assert aws_lab("--lab", OTHER, "down").returncode == 0
    assert traces(OTHER) == []


def test_up_that_fails_leaves_nothing(tmp_path: Path) -> None:
    """If a namespace with the same name exists, `up` reports it and removes what it has built."""
    netns.ip_batch(None, [f"netns add {OTHER}-n2"])
    done = aws_lab("--lab", OTHER, "up", "--no-cluster")
    assert done.returncode == 1
    assert f"{OTHER}-n2" in done.stderr
    assert traces(OTHER) == []


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_up_interrupted_leaves_nothing(number: signal.Signals) -> None:
    """Ctrl-C, or the end of a CI job, during `up`."""
    # Background jobs of a shell ignore SIGINT, and the tests may be one.
    command = ["env", "--default-signal=INT,TERM", AWS_LAB, "--lab", OTHER, "up"]
    starting = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    until(lambda: State(OTHER).topology_json.exists(), 30, "the lab to be half built")
    starting.send_signal(number)
    assert starting.wait(timeout=30) == 128 + number
    assert traces(OTHER) == []


def test_up_while_another_up_runs_is_refused() -> None:
    """The second of two simultaneous calls reports the first."""
    with State(OTHER).locked():
        done = aws_lab("--lab", OTHER, "up")
    assert done.returncode == 1
    assert "another command is starting or removing lab" in done.stderr
