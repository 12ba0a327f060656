# SPDX-License-Identifier: GPL-2.0-or-later
"""Requirements of Pacemaker's Cluster Test Suite: ssh, a syslog, and commands on the nodes."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.lab_names import lab_name
from lab.handle import Lab
from lab.state import REPOSITORY, until
from lab.topology import REGION

BOOT_S = 60
UNREACHABLE = 255
SYSLOG = re.compile(
    r"^\w{3} [ \d]\d \d\d:\d\d:\d\d n1 pacemaker-controld\[\d+\]:  notice: ", re.MULTILINE
)


@pytest.fixture(scope="module")
def nodes() -> Iterator[Lab]:
    with Lab.running(lab_name("ssh"), syslog=True) as lab:
        yield lab


def run(lab: Lab, *argv: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
    """Run a command like a test suite on this host."""
    command = [REPOSITORY / "cts" / "aws-lab", "--lab", lab.name, "with-ssh", "--", *argv]
    return subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)


def ssh(lab: Lab, node: str, command: str) -> subprocess.CompletedProcess[str]:
    """Run ssh with the options of the suite."""
    return run(lab, "ssh", "-l", "root", "-n", "-x", "-o", "ConnectTimeout=10", node, command)


def reboot(lab: Lab, node: str) -> None:
    """Reboot an instance, and wait for its new OS."""
    first = (lab.files.node(node) / "init.json").read_text()
    instance = lab.topology.member(node).instance
    lab.control.aws(REGION, "ec2", "RebootInstances", InstanceIds=[instance])
    until(
        lambda: lab.is_running(node) and (lab.files.node(node) / "init.json").read_text() != first,
        BOOT_S,
        f"{node} to boot",
    )


def test_command_has_its_shell_output_and_exit_code(nodes: Lab) -> None:
    done = ssh(nodes, "n2", "uname -n &> /tmp/name; cat /tmp/name; exit 3")
    assert (done.returncode, done.stdout) == (3, "n2\n")


def test_command_reads_standard_input_unless_told_not_to(nodes: Lab) -> None:
    assert run(nodes, "ssh", "-oConnectTimeout=10", "n1", "cat", stdin="text").stdout == "text"
    assert run(nodes, "ssh", "-xn", "n1", "cat; echo end", stdin="text").stdout == "end\n"


def test_suite_knows_the_address_of_its_own_machine(nodes: Lab) -> None:
    address = nodes.topology.member("client").enis[0].ip
    assert run(nodes, "sh", "-c", "getent ahostsv4 $(uname -n)").stdout.startswith(address)


def test_suite_is_no_machine_of_the_lab(nodes: Lab) -> None:
    """A suite runs the commands for a node of its own name on this host."""
    assert run(nodes, "uname", "-n").stdout.strip() not in nodes.topology.members


def test_node_has_its_own_configuration_of_pacemaker(nodes: Lab) -> None:
    file = Path("/etc/pacemaker/of-a-test")
    assert ssh(nodes, "n1", f"touch {file}").returncode == 0
    assert not file.exists()


def test_files_are_copied_both_ways(nodes: Lab, tmp_path: Path) -> None:
    (tmp_path / "there").write_text("text")
    assert run(nodes, "scp", "-B", "-q", str(tmp_path / "there"), "root@n1:/tmp/x").returncode == 0
    assert run(nodes, "scp", "-B", "-q", "n1:/tmp/x", str(tmp_path / "back")).returncode == 0
    assert (tmp_path / "back").read_text() == "text"


def test_syslog_has_pacemakers_messages(nodes: Lab) -> None:
    assert SYSLOG.search(ssh(nodes, "n1", "cat /var/log/messages").stdout)


def test_iptables_drops_what_a_host_sends(nodes: Lab) -> None:
    for verb, code in (("-A", 1), ("-D", 0)):
        assert ssh(nodes, "n1", f"iptables {verb} INPUT -s client -j DROP").returncode == 0
        assert run(nodes, "ping", "-c1", "-W1", "n1").returncode == code


def test_disabled_cluster_does_not_start_at_boot(nodes: Lab) -> None:
    """wait-for-boot returns after the boot, including the start of an enabled cluster."""
    assert ssh(nodes, "n2", "systemctl disable pacemaker").returncode == 0
    reboot(nodes, "n2")
    assert ssh(nodes, "n2", "systemctl is-active pacemaker").stdout == "inactive\n"
    assert ssh(nodes, "n2", "systemctl enable pacemaker").returncode == 0
    reboot(nodes, "n2")
    assert "S_" in ssh(nodes, "n2", "crmadmin -S n2").stdout


def test_node_that_is_off_is_unreachable(nodes: Lab) -> None:
    nodes.kill("n2")
    assert ssh(nodes, "n2", "true").returncode == UNREACHABLE
