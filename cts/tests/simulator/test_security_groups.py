# SPDX-License-Identifier: GPL-2.0-or-later
"""Packets obey security groups, in a lab that enforces them."""

import contextlib

import pytest
from harness import closed_network, owners
from harness.closed_network import STRANGER, answering
from harness.clusters import logged_lab
from harness.ec2 import Ec2
from harness.held_connections import in_background
from harness.lab_names import lab_name
from lab.state import until
from lab.topology import PUBLIC_IP, REGION, SCENARIOS, VIP, VIP6, WEB_PORT

N1, N2, CLIENT = "10.0.2.10", "10.0.4.10", "10.0.2.100"
# Both ends of a connection of UDP. The client prints what it receives.
ASK = f"""import socket
s = socket.socket(type=socket.SOCK_DGRAM); s.bind(("", 7001)); s.sendto(b"?", ("{VIP}", 7000))
print("sent", flush=True)
while True: print(s.recv(99).decode(), flush=True)"""
ANSWER = f"""import socket, sys
s = socket.socket(type=socket.SOCK_DGRAM); s.bind(("{VIP}", 7000))
s.sendto(sys.argv[1].encode(), ("{CLIENT}", 7001))"""


@pytest.fixture(scope="module")
def lab(agents):
    scenario, balanced = SCENARIOS["dns"](2), SCENARIOS["nlb"](2)
    scenario |= {key: balanced[key] for key in ("target_groups", "load_balancers")}
    for node in scenario["nodes"].values():
        node["source_dest_check"] = False
    options = {"scenario": closed_network.close(scenario), "with_cluster": False, "agents": agents}
    with logged_lab(lab_name("groups"), **options) as started:
        for node in started.topology.nodes:
            for address in (VIP, VIP6):
                started.exec(node, "ip", "address", "add", address, "dev", "lo")
        yield started


@contextlib.contextmanager
def rule(lab, direction, network, low, high=None, protocol="tcp"):
    """Add a rule to the group of the nodes, for a with statement."""
    vpc = lab.control.topology()["regions"][REGION]["vpcs"]["main"]
    ranges, key = ("Ipv6Ranges", "CidrIpv6") if ":" in network else ("IpRanges", "CidrIp")
    ports = {"IpProtocol": protocol, "FromPort": low, "ToPort": high or low}
    request = {"GroupId": vpc["security_groups"]["nodes"]["id"]}
    request["IpPermissions"] = [ports | {ranges: [{key: network}]}]
    Ec2(lab).call(f"AuthorizeSecurityGroup{direction}", **request)
    try:
        yield
    finally:
        Ec2(lab).call(f"RevokeSecurityGroup{direction}", **request)


def reaches(lab, source, place):
    return bool(answering(lab, source, place, wait_s=30))


def is_dropped(lab, source, *places):
    return not answering(lab, source, *places, wait_s=1)


@pytest.mark.parametrize(
    ("source", "network", "host"),
    [
        ("client", "10.0.2.0/24", N1),
        ("client", "10.0.2.0/24", VIP),
        ("client", "2001:db8:100:2::/64", VIP6),
        ("outside", "198.51.100.0/24", PUBLIC_IP),
    ],
)
def test_inbound_rule_admits_its_ports_and_their_answers(lab, source, network, host):
    with rule(lab, "Ingress", network, 9000, 9001):
        assert reaches(lab, source, f"{host}:9000")
        assert reaches(lab, source, f"{host}:9001")
        assert is_dropped(lab, source, f"{host}:8999", f"{host}:9002")
        assert is_dropped(lab, "client-c", f"{host}:9000")
    assert is_dropped(lab, source, f"{host}:9000")


def test_connection_needs_a_rule_at_both_ends(lab):
    lab.exec("client-c", "ping", "-c1", "-w30", CLIENT)
    assert lab.exec("n1", "ping", "-c1", "-w1", CLIENT, check=False).returncode == 1
    assert reaches(lab, "n1", f"{N2}:2224")
    with rule(lab, "Ingress", f"{N1}/32", 9000):
        assert is_dropped(lab, "n1", f"{N2}:9000")
        with rule(lab, "Egress", f"{N2}/32", 9000):
            assert reaches(lab, "n1", f"{N2}:9000")


def test_stranger_is_kept_out_by_the_groups_alone(lab):
    closed_network.check_shut_out(lab, VIP, 9000)
    with rule(lab, "Ingress", "10.0.0.0/16", 9000), pytest.raises(AssertionError, match=VIP):
        closed_network.check_shut_out(lab, VIP, 9000)


def test_connection_outlasts_its_rule_and_is_known_to_one_interface_only(lab):
    with contextlib.ExitStack() as stack:
        with rule(lab, "Ingress", f"{CLIENT}/32", 7000, protocol="udp"):
            received = stack.enter_context(in_background(lab, "client", "python3", "-c", ASK))
        lab.exec("n1", "python3", "-c", ANSWER, "known")
        lab.exec("n2", "python3", "-c", ANSWER, "unknown")
        with rule(lab, "Egress", f"{CLIENT}/32", 7001, protocol="udp"):
            lab.exec("n2", "python3", "-c", ANSWER, "allowed")
        until(lambda: "allowed" in received.read_text(), 60, "the last answer")
        assert received.read_text().split() == ["sent", "known", "allowed"]


def test_targets_admit_the_clients_and_the_health_checks_of_a_balancer(lab):
    balancer = lab.topology.balancers["nlb"].addresses[0]
    probe = ["python3", "-um", "http.server", "3998"]
    with lab.serving("n1"), in_background(lab, "n1", *probe):
        assert is_dropped(lab, "client", f"{balancer}:80")
        with rule(lab, "Ingress", f"{CLIENT}/32", WEB_PORT):
            assert lab.exec("client", "curl", "-sm30", balancer).stdout == "n1"
            assert is_dropped(lab, STRANGER, f"{balancer}:80")
        assert not owners.of_target_group(lab, "web")
        with rule(lab, "Ingress", "10.0.0.0/16", 3998):
            until(lambda: owners.of_target_group(lab, "web"), 120, "a healthy target", 1)
