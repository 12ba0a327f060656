# SPDX-License-Identifier: GPL-2.0-or-later
"""The lab itself: namespaces, packets and nodes, and its complete removal."""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import pcs
from harness.ec2 import Ec2
from harness.lab_cli import aws_lab, whoami
from harness.lab_names import lab_name
from lab import client, cluster, netns
from lab.handle import SERVICE_PORT, Lab
from lab.state import LabError, State, until
from lab.topology import REGION, VIP, VIP6

NAME = lab_name("net")
OTHER = lab_name("other")
ABSENT = lab_name("none")
NAMES = ("eth0", "ens5")
FOLLOW_S = 5
# Time for an instance to stop and start, and for its cluster to leave.
SWITCH_S = 60


@pytest.fixture(scope="module")
def machines() -> Iterator[Lab]:
    """A lab with IPv4 and IPv6 and without a cluster, whose nodes receive packets to any address."""
    options = {"with_cluster": False, "source_dest_check": False}
    with Lab.running(NAME, scenario="dual-stack", **options) as running:
        yield running


@pytest.fixture(autouse=True)
def _repaired(request: pytest.FixtureRequest) -> Iterator[None]:
    yield
    if "machines" in request.fixturenames:
        request.getfixturevalue("machines").repair()
    if State(OTHER).exists:  # a failed test must not affect the next one
        aws_lab("--lab", OTHER, "down")


@pytest.fixture
def served(machines: Lab) -> Iterator[Lab]:
    """Both nodes have the addresses and answer, which no cluster would allow."""
    nodes = machines.topology.nodes
    for name in nodes:
        for address in (f"{VIP}/32", f"{VIP6}/128"):
            machines.exec(name, "ip", "address", "replace", address, "dev", "eth0")
    with machines.serving(*nodes):
        yield machines


@pytest.mark.parametrize("address", [VIP, VIP6])
@pytest.mark.parametrize("where", ["client", "client-c", "n1"])
def test_packets_route_replaced_reach_its_target(served: Lab, address: str, where: str) -> None:
    """The client's packets follow the route table of its own subnet immediately."""
    bits = 128 if ":" in address else 32
    for name in ("n2", "n1", "n2"):
        Ec2(served).move_routes(name, f"{address}/{bits}")
        # A machine that has the address itself answers its own requests.
        assert served.ask(address, where) == ("n1" if where == "n1" else name)


def test_packets_route_replaced_loses_at_most_one_request(served: Lab, tmp_path: Path) -> None:
    """While both nodes answer, a change of the route loses one request at most."""
    record = tmp_path / "client.jsonl"
    changes = ("n2", "n1") * 5
    with served.asking(f"http://{VIP}:{SERVICE_PORT}/", record):
        for name in changes:
            Ec2(served).move_routes(name)
            until(
                lambda name=name: [r.who for r in client.read(record)][-1:] == [name],
                FOLLOW_S,
                f"{name} to answer",
            )
    assert len([request for request in client.read(record) if not request.ok]) <= len(changes)


def test_packets_source_dest_check_on_dropped(served: Lab) -> None:
    """An interface with the check on receives no packets for foreign addresses."""
    cloud, eni = Ec2(served), served.topology.member("n2").enis[0]
    cloud.move_routes("n2")
    cloud.set_check(eni.id, on=True)
    assert served.ask(VIP) is None
    assert served.ask(eni.ip) == "n2"
    cloud.set_check(eni.id, on=False)
    assert served.ask(VIP) == "n2"


def test_packets_without_a_route_are_dropped(served: Lab) -> None:
    """Packets without a route are dropped without an ICMP error."""
    asked = served.exec("client", "ping", "-c1", "-W1", "10.77.0.1", check=False)
    assert "100% packet loss" in asked.stdout
    assert "nreachable" not in asked.stdout


def test_instance_stopped_route_is_blackhole(served: Lab) -> None:
    """StopInstances, called by a node, switches the other one off."""
    victim = served.topology.member("n2")
    Ec2(served).move_routes("n2")
    ec2 = ["aws", "ec2", "--region", REGION]
    served.exec("n1", *ec2, "stop-instances", "--instance-ids", victim.instance)
    until(lambda: served.instance_state("n2") == "stopped", SWITCH_S, "n2 to be stopped")
    assert not served.is_running("n2")
    assert set(served.route_owners(f"{VIP}/32").values()) == {"blackhole"}
    served.exec("n1", *ec2, "start-instances", "--instance-ids", victim.instance)
    until(lambda: served.instance_state("n2") == "running", SWITCH_S, "n2 to run again")
    assert served.is_running("n2")
    held = served.exec("n2", "ip", "-o", "address", "show", "dev", "eth0").stdout
    assert VIP not in held, "a machine that has booted knows nothing of the addresses it held"


def test_instance_stopped_cluster_leaves_cleanly(lab: Lab) -> None:
    """The OS shuts down with Pacemaker, so the other node has no reason to fence it."""
    lab.control.settings(stopping_s=60)
    victim = lab.topology.member("n2")
    ec2 = ["aws", "ec2", "--region", REGION]
    lab.exec("n1", *ec2, "stop-instances", "--force", "--instance-ids", victim.instance)
    until(lambda: not lab.is_running("n2"), SWITCH_S, "the OS of n2 to shut down")
    assert lab.instance_state("n2") == "stopping"
    log = (lab.files.node("n2") / "log" / "pacemaker" / "pacemaker.log").read_text()
    assert "Exiting pacemakerd | with status 0" in log.splitlines()[-1]

    def has_left() -> bool:
        node = lab.cluster().find("./nodes/node[@name='n2']")
        assert node.get("unclean") == "false"
        return node.get("online") == "false"

    until(has_left, SWITCH_S, "n1 to see n2 leave the cluster")


def test_killed_node_is_still_running_in_aws(machines: Lab) -> None:
    """A node without power does not answer, but AWS still reports it as running."""
    machines.kill("n2")
    assert not machines.is_running("n2")
    assert machines.instance_state("n2") == "running"
    address = machines.topology.member("n2").enis[0].ip
    assert machines.exec("n1", "ping", "-c1", "-W1", address, check=False).returncode != 0
    with pytest.raises(LabError, match="node 'n2' is off"):
        machines.exec("n2", "true")


def test_boot_forgets_the_rules_of_the_firewall(machines: Lab) -> None:
    machines.exec("n2", "nft", "add table inet own")
    machines.kill("n2")
    machines.repair()
    assert machines.exec("n2", "nft", "list tables").stdout == "table inet lab\n"


def test_frozen_node_continues_after_thaw(served: Lab) -> None:
    """All processes stop, the kernel still answers, and the processes continue after thaw."""
    own = served.topology.member("n1").enis[0].ip
    served.freeze("n1")
    assert served.ask(own) is None
    assert served.exec("n2", "ping", "-c1", "-W1", own).returncode == 0
    served.thaw("n1")
    assert served.ask(own) == "n1"


def test_frozen_node_with_a_running_command_can_lose_its_power(served: Lab) -> None:
    served.freeze("n1")
    served.kill("n1")
    assert not served.is_running("n1")


def test_hibernated_node_is_silent_and_resumes_with_its_processes(served: Lab) -> None:
    node = served.topology.member("n2")

    def switch(action: str, state: str) -> None:
        served.control.aws(REGION, "ec2", action, InstanceIds=[node.instance])
        until(lambda: served.instance_state("n2") == state, SWITCH_S, f"n2 to be {state}")

    served.control.settings(stopping_s=None, pending_s=0)
    served.control.make_instance("n2", "hibernation")
    assert aws_lab("--lab", NAME, "hibernate", "n2").returncode == 0
    assert served.instance_state("n2") == "stopping" and not served.is_running("n2")
    assert served.exec("n1", "ping", "-c1", "-W1", node.enis[0].ip, check=False).returncode != 0
    served.control.settings(stopping_s=0)
    switch("StopInstances", "stopped")
    switch("StartInstances", "running")
    for address in node.addresses:
        until(lambda address=address: served.ask(address) == "n2", SWITCH_S, "the old service")
    switch("StopInstances", "stopped")
    switch("StartInstances", "running")
    assert served.ask("127.0.0.1", "n2") is None


def test_cut_and_heal(machines: Lab) -> None:
    """A cut drops the packets of one pair of machines, in both directions, for IPv4 and IPv6."""

    def reaches(source: str, target: str) -> bool:
        pings = [
            machines.exec(source, "ping", "-c1", "-W1", address, check=False).returncode == 0
            for address in machines.topology.member(target).addresses
        ]
        assert len(set(pings)) == 1
        return pings[0]

    assert reaches("n1", "n2")
    machines.cut("n1", "n2")
    assert not reaches("n1", "n2") and not reaches("n2", "n1")
    assert reaches("client", "n1") and reaches("client", "n2")
    machines.cut("client", "n2")
    machines.mend("n2", "n1")
    assert reaches("n1", "n2") and not reaches("client", "n2")
    machines.mend("n1", "client")
    assert not reaches("client", "n2"), "what is not cut is not mended"
    machines.heal()
    assert reaches("client", "n2")


def test_interfaces_have_two_names(machines: Lab) -> None:
    links = [machines.exec("n1", "ip", "-o", "link", "show", name).stdout for name in NAMES]
    assert links[0] == links[1]


def test_aws_real_names_and_trust(machines: Lab) -> None:
    """Debian's AWS CLI and curl reach the lab by AWS's names, with trusted certificates."""
    answer = whoami(machines, "n1")
    assert answer.returncode == 0, answer.stderr
    assert machines.topology.member("n1").instance in json.loads(answer.stdout)["Arn"]
    machines.exec("n1", "curl", "-sS", f"https://ec2.{REGION}.amazonaws.com/")


def test_cut_from_aws(machines: Lab) -> None:
    machines.cut("n1", "aws")
    assert whoami(machines, "n1").returncode != 0
    assert whoami(machines, "n2").returncode == 0
    machines.mend("n1", "aws")
    assert whoami(machines, "n1").returncode == 0


def test_block_refuse_and_drop(machines: Lab) -> None:
    """A blocked address refuses or drops packets. Repeated calls have no effect."""
    address = machines.topology.endpoints[f"ec2.{REGION}.amazonaws.com"]
    url = f"https://{address}/"

    def connects() -> int:
        return machines.exec("n1", "curl", "-sk", "-m1", url, check=False).returncode

    could_not_connect, timed_out = 7, 28
    for how, expected in (("refuse", could_not_connect), ("drop", timed_out)):
        netns.block(NAME, "n1", [address], how)
        netns.block(NAME, "n1", [address], how)
        assert connects() == expected
    netns.unblock(NAME, "n1", [address])
    netns.unblock(NAME, "n1", [address])
    assert connects() == 0


@pytest.mark.parametrize(
    ("service", "url", "known"),
    [
        ("ec2", f"https://ec2.{REGION}.amazonaws.com/", REGION),
        ("imds", "http://169.254.169.254/latest/meta-data/", ""),
    ],
)
def test_refused_connections_are_counted(machines: Lab, service: str, url: str, known: str) -> None:
    """Accepted connections, and those of other nodes, are not counted."""
    before = machines.refused("n1")
    machines.fault(service, "refuse", node="n1")
    for where in ("n1", "n1", "n2"):
        machines.exec(where, "curl", "-sk", "-m5", url, check=False)
    counts = machines.refused("n1")
    machines.clear_faults()
    machines.exec("n1", "curl", "-sk", "-m5", url)
    assert {key: counts[key] - before[key] for key in counts if counts[key] != before[key]} == {
        (service, known): 2
    }


def test_node_own_directories_and_environment(machines: Lab, monkeypatch) -> None:
    """A node sees neither the files of the host or of another node, nor the caller's variables."""
    monkeypatch.setenv("AWS_CA_BUNDLE", "/nowhere")
    assert "AWS_CA_BUNDLE" not in machines.exec("n1", "env").stdout
    for directory in ("/run", "/tmp", "/dev/shm", "/var/log", "/root"):
        machines.exec("n1", "touch", f"{directory}/mark-of-n1")
        assert machines.exec("n2", "test", "-e", f"{directory}/mark-of-n1", check=False).returncode
        assert not Path(directory, "mark-of-n1").exists()
    assert machines.exec("n1", "hostname").stdout == "n1\n"
    assert machines.exec("n1", "cat", "/proc/1/comm").stdout.startswith("python")
    assert not machines.exec("n1", "getent", "hosts", "nowhere.example", check=False).stdout


def test_drop_in_file_runs_commands_before_a_unit(machines: Lab) -> None:
    """As with systemd, the unit does not start if one of them fails."""
    commands = "".join(
        f"ExecStartPre={each}\n" for each in ("touch /srv/a", "false", "touch /srv/b")
    )
    directory = "/etc/systemd/system/corosync.service.d"
    write = 'mkdir "$1" && printf "[Service]\n%s" "$2" >"$1/test.conf"'
    machines.exec("n1", "sh", "-c", write, "sh", directory, commands)
    assert machines.exec("n1", "systemctl", "start", "corosync", check=False).returncode != 0
    assert machines.exec("n1", "ls", "/srv").stdout.split() == ["a"]
    machines.exec("n1", "rm", "-r", directory, "/srv/a")


def test_exec_caller_gone_command_ends(machines: Lab) -> None:
    running = subprocess.Popen(machines.command("n1", "sleep", "1000"))
    until(lambda: "sleep" in machines.exec("n1", "ps", "axo", "comm").stdout, 5, "sleep to run")
    running.kill()
    running.wait()
    until(lambda: "sleep" not in machines.exec("n1", "ps", "axo", "comm").stdout, 5, "its end")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--lab", "no-dash", "up"], "'no-dash' cannot name a lab"),
        (["--lab", ABSENT, "status"], f"lab '{ABSENT}' is not up: .* running: .*{NAME}"),
        (["--lab", NAME, "up"], f"lab '{NAME}' is already running: .*--lab {NAME} down"),
        (["--lab", NAME, "exec", "n9", "--", "true"], "no node 'n9'; it has n1, n2, client"),
        (["--lab", NAME, "exec", "n1"], "the command is missing"),
        (["--lab", NAME, "kill", "n9"], "no node 'n9'"),
        (["--lab", NAME, "cut", "n1", "n1"], "cannot cut 'n1' from itself"),
        (["--lab", NAME, "heal", "n1"], "heal needs the two ends of a cut, or no argument"),
        (["--lab", NAME, "fault", "clear", "7"], "id: 7 is invalid; .* there are no rules"),
        (["--lab", NAME, "fault", "add", "ec2", "no-such-kind"], "kind.*no-such-kind.*refuse"),
        (["--lab", OTHER, "up", "--scenario", "nope"], "'nope' is unknown; there are textbook"),
        (["--lab", OTHER, "up", "--nodes", "0"], "--nodes 0: a lab has from 1 to"),
        (["--lab", OTHER, "up", "--agents", "/nowhere"], "no agents in /nowhere"),
    ],
)
def test_wrong_command_names_the_allowed_values(
    machines: Lab, arguments: list[str], message: str
) -> None:
    """The error is one line that names the wrong argument, and nothing is changed."""
    done = aws_lab(*arguments)
    assert done.returncode == 1
    assert done.stdout == ""
    assert len(done.stderr.splitlines()) == 1
    assert re.search(message, done.stderr)
    assert not State(OTHER).exists


def test_command_exec_passes_code_and_streams(machines: Lab) -> None:
    done = aws_lab("--lab", NAME, "exec", "n1", "--", "sh", "-c", "hostname; echo oops >&2; exit 7")
    assert (done.returncode, done.stdout, done.stderr) == (7, "n1\n", "oops\n")


def test_command_requests_and_state(machines: Lab) -> None:
    """The request log and AWS's state are available as JSON and as text."""
    machines.clear_requests()
    whoami(machines, "n2")
    log = json.loads(aws_lab("--lab", NAME, "requests", "--json").stdout)
    assert [entry["node"] for entry in log if entry["action"] == "GetCallerIdentity"] == ["n2"]
    assert "GetCallerIdentity" in aws_lab("--lab", NAME, "requests", "--clear").stdout
    assert json.loads(aws_lab("--lab", NAME, "requests", "--json").stdout) == []
    assert json.loads(aws_lab("--lab", NAME, "state", "--json").stdout) == machines.state()
    assert f"{VIP}/32" in aws_lab("--lab", NAME, "state").stdout


def test_command_faults_and_cuts_end_one_by_one(machines: Lab) -> None:
    """Other faults and cuts stay active when one ends."""
    first, second = machines.fault("ec2", "e500"), machines.fault("imds", "hang", node="n2")
    listed = aws_lab("--lab", NAME, "fault", "list").stdout.splitlines()
    assert [line.split()[:3] for line in listed[1:]] == [
        [str(first), "ec2", "e500"],
        [str(second), "imds", "hang"],
    ]
    assert aws_lab("--lab", NAME, "fault", "clear", str(first)).returncode == 0
    assert [rule["id"] for rule in machines.control.faults()] == [second]
    assert aws_lab("--lab", NAME, "fault", "clear").returncode == 0
    assert machines.control.faults() == []
    machines.cut("n1", "aws")
    machines.cut("n2", "aws")
    assert aws_lab("--lab", NAME, "heal", "aws", "n1").returncode == 0
    assert whoami(machines, "n1").returncode == 0
    assert whoami(machines, "n2").returncode != 0


def test_pcs_can_change_the_first_configuration(machines: Lab, tmp_path: Path) -> None:
    cib = tmp_path / "cib.xml"
    cib.write_text(cluster.first_cib(machines.topology, machines.topology.nodes))
    pcs.change_file(cib)
