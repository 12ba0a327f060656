# SPDX-License-Identifier: GPL-2.0-or-later
"""The lab's volumes: they hang, are slow and lose power, and leave nothing behind on the host."""

import contextlib
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.lab_cli import aws_lab, traces
from harness.lab_names import lab_name
from harness.volumes import contents, device, lose_power, needs_volumes
from lab import history, power, volume
from lab.handle import Lab
from lab.state import LabError, until
from lab.watchdog_fencing import NODE_SCRIPT

pytestmark = needs_volumes

NAME = lab_name("volumes")
WAIT_S = 60
PLACES = {"data": "/srv", "root": "/var/log"}


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    with Lab.running(NAME, with_cluster=False, watchdog=True, volumes=volume.KINDS) as running:
        yield running


def write(directory: str) -> list[str]:
    """Return a command that writes a block and waits for the volume."""
    return ["dd", "if=/dev/zero", f"of={directory}/written", "count=1", "oflag=sync", "status=none"]


@contextlib.contextmanager
def blocked_writer(lab: Lab, directory: str) -> Iterator[subprocess.Popen]:
    """Start a write on n1 that must wait for the volume."""
    in_flight = device(lab, "n1", directory) / "inflight"
    writer = subprocess.Popen(lab.command("n1", *write(directory)))
    try:
        until(lambda: in_flight.read_text().split() != ["0", "0"], WAIT_S, "I/O to begin")
        with pytest.raises(subprocess.TimeoutExpired):
            writer.wait(0.5)
        yield writer
    finally:
        writer.kill()
        writer.wait()


def loop_devices(name: str) -> list[str]:
    """Return the files of the loop devices that a lab has."""
    found = []
    for file in Path("/sys/block").glob("loop*/loop/backing_file"):
        with contextlib.suppress(OSError):  # the device has been freed meanwhile
            found.append(file.read_text())
    return [file for file in found if f"/{name}/" in file]


@pytest.mark.parametrize(("kind", "other"), [("data", "root"), ("root", "data")])
def test_one_volume_hangs_until_it_is_released(lab: Lab, kind: str, other: str) -> None:
    assert aws_lab("--lab", NAME, "volume", "hang", "n1", kind).returncode == 0
    with blocked_writer(lab, PLACES[kind]) as writer:
        lab.exec("n1", *write(PLACES[other]))
        lab.exec("n2", *write(PLACES[kind]))
        assert writer.poll() is None
        assert aws_lab("--lab", NAME, "volume", "release", "n1", kind).returncode == 0
        assert writer.wait(WAIT_S) == 0


def test_hang_ends_by_itself(lab: Lab) -> None:
    began = time.monotonic()
    lab.hang_volume("n1", seconds=1)
    lab.exec("n1", *write("/srv"))
    assert time.monotonic() - began >= 1


def test_slow_volume_keeps_its_limit(lab: Lab) -> None:
    """5 MiB are at least twenty operations."""
    assert aws_lab("--lab", NAME, "volume", "slow", "n1", "--iops", "20").returncode == 0
    began = time.monotonic()
    lab.exec("n1", "dd", "if=/dev/zero", "of=/srv/large", "bs=1M", "count=5", "conv=fsync")
    assert time.monotonic() - began >= 1


@pytest.mark.parametrize("place", PLACES.values())
def test_power_loss_loses_what_was_not_synced(lab: Lab, place: str) -> None:
    """The kernel would write the second file by itself after half a minute."""
    lab.exec("n1", "sh", "-ec", f"cd {place}; echo kept >synced; sync synced .; echo lost >cached")
    lose_power(lab, "n1")
    files = (f"{place}/synced", f"{place}/cached")
    assert lab.exec("n1", "cat", *files, check=False).stdout == "kept\n"


def test_history_keeps_what_a_power_loss_removes_from_the_log(lab: Lab) -> None:
    """Without the stop or the demotion, the audit would find two owners."""
    log = "/var/log/pacemaker/pacemaker.log"
    head = (
        "Dec 27 05:42:12.733 n1 pacemaker-controld  [31] (log_executor_event) \tnotice: Result of"
    )
    for action in ("start", "stop"):
        line = f"{head} {action} operation for db on n1: ok"
        lab.exec("n1", "sh", "-ec", f'echo "$0" >>{log}', line)
        if action == "start":
            lab.exec("n1", "sync", "--file-system", log)
        lose_power(lab, "n1")
    assert "stop" not in lab.exec("n1", "cat", log).stdout
    assert [operation.action for operation in history.operations(lab)] == ["start", "stop"]


def test_power_loss_ends_a_hang(lab: Lab) -> None:
    lab.hang_volume("n1")
    with blocked_writer(lab, "/srv") as writer:
        lab.kill("n1")
        assert writer.wait(WAIT_S) != 0
    until(lambda: len(loop_devices(NAME)) == 2, WAIT_S, "the loop devices of n1 to be freed")
    power.switch(lab.files, lab.topology, "n1", "on")
    lab.exec("n1", *write("/srv"))


def test_files_of_the_watchdog_script_survive_a_power_loss(lab: Lab) -> None:
    """Without them sbd has another timeout than the cluster assumes, or does not start."""
    files = ("/etc/default/sbd", "/etc/systemd/system")
    before = contents(lab, "n2", *files)
    lab.exec("n2", str(NODE_SCRIPT), "install", "token=10000")
    installed = contents(lab, "n2", *files)
    lose_power(lab, "n2")
    assert contents(lab, "n2", *files) == installed != before


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("hang n1 --seconds 1201", "--seconds 1201: the value must be above 0, and 1200 at most"),
        ("slow n1 --iops 0", "--iops 0: the value must be 1 or more"),
        ("release client", "'client' has no data volume"),
    ],
)
def test_wrong_arguments_are_named(lab: Lab, arguments: str, message: str) -> None:
    done = aws_lab("--lab", lab.name, "volume", *arguments.split())
    assert done.returncode == 1
    assert message in done.stderr


def test_volume_of_a_node_that_is_off_cannot_hang(lab: Lab) -> None:
    lab.kill("n2")
    with pytest.raises(LabError, match="node 'n2' is off"):
        lab.hang_volume("n2")


def test_unknown_volume_is_refused() -> None:
    with pytest.raises(LabError, match="no volume 'swap'; allowed are data and root"):
        Lab.up(f"{NAME}_swap", volumes=["swap"])


def test_down_ends_a_hang_and_leaves_nothing() -> None:
    """Another process removes the lab, as after a test that has crashed."""
    name = lab_name("hung")
    with Lab.running(name, nodes=1, with_cluster=False, volumes=["data"]) as running:
        assert str(running.files.dir) not in Path("/proc/self/mountinfo").read_text()
        assert len(loop_devices(name)) == 1
        with pytest.raises(LabError, match="started with --volume root"):
            running.hang_volume("n1", "root")
        running.hang_volume("n1")
        with blocked_writer(running, "/srv") as writer:
            assert aws_lab("--lab", name, "down").returncode == 0
            assert writer.wait(WAIT_S) != 0
        until(lambda: not loop_devices(name), WAIT_S, "the loop device to be freed")
        assert traces(name) == []
