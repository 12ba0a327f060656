# SPDX-License-Identifier: GPL-2.0-or-later
"""The lab's regions: packets over transit gateways, lost regions, and a cluster over two."""

import subprocess
from collections.abc import Iterator
from contextlib import contextmanager

import pytest
from harness.ec2 import ROUTE, ROUTE6
from harness.lab_cli import aws_lab, traces
from harness.lab_names import lab_name
from harness.transit_gateways import BLACKHOLE, Transit
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import OSAKA, REGION, SINGAPORE, VIP, VIP6

pytestmark = pytest.mark.long

NAME, CHAIN, FAR = lab_name("regions"), lab_name("chain"), lab_name("far")
CLIENTS = ("tokyo", "osaka", "singapore")
REBOOT_S = 90
TIMED_OUT = 28  # curl's exit code
# Connects immediately, sends a request after a line of input, and prints what arrives within two
# seconds.
_ASK_LATER = """
import socket, sys
connection = socket.create_connection((sys.argv[1], 80))
print("connected", flush=True)
sys.stdin.readline()
connection.settimeout(2)
connection.sendall(b"GET / HTTP/1.0\\r\\nHost: " + sys.argv[1].encode() + b"\\r\\n\\r\\n")
try:
    print("answer" if connection.recv(1) else "end")
except TimeoutError:
    print("nothing")
"""


@contextmanager
def _served(name: str, scenario: str) -> Iterator[Lab]:
    """Run a lab without a cluster in which both nodes have the addresses and answer."""
    options = {"with_cluster": False, "source_dest_check": False}
    with Lab.running(name, scenario=scenario, **options) as lab:
        for node in lab.topology.nodes:
            for address in (f"{VIP}/32", f"{VIP6}/128"):
                lab.exec(node, "ip", "address", "replace", address, "dev", "eth0")
        with lab.serving(*lab.topology.nodes):
            yield lab


@pytest.fixture(scope="module")
def mesh() -> Iterator[Lab]:
    with _served(NAME, "regions") as lab:
        yield lab


@pytest.fixture
def aws(mesh: Lab) -> Iterator[Transit]:
    """The lab's AWS. After the test all routes are restored and no region is cut off."""
    aws = Transit(mesh)
    before = {destination: aws.targets(destination) for destination in (ROUTE, ROUTE6)}
    yield aws
    mesh.heal()
    for destination, targets in before.items():
        aws.set_targets(targets, destination)


def who(lab: Lab, address: str = VIP) -> dict[str, str | None]:
    """Return which node answers each client at an address."""
    return {where: lab.ask(address, where) for where in CLIENTS}


def everywhere(node: str) -> dict[str, str]:
    return dict.fromkeys(CLIENTS, node)


def api(lab: Lab, where: str, region: str) -> str:
    """Send a request without credentials to EC2 of a region; returns the HTTP status, or curl's
    exit code after two seconds of silence.
    """
    url = f"https://ec2.{region}.amazonaws.com/"
    asked = lab.exec(
        where, "curl", "-s", "-m", "2", "-o", "/dev/null", "-w", "%{http_code}", url, check=False
    )
    return asked.stdout if asked.returncode == 0 else str(asked.returncode)


# --- packets ---


@pytest.mark.parametrize(("address", "destination"), [(VIP, ROUTE), (VIP6, ROUTE6)])
def test_packets_all_routes_moved_all_clients_follow(
    aws: Transit, address: str, destination: str
) -> None:
    """Clients of three regions immediately reach the node that all tables lead to."""
    for node in ("n1", "n2", "n1"):
        aws.set_targets(aws.wanted(node, destination), destination)
        assert who(aws.lab, address) == everywhere(node)


def test_packets_own_addresses_cross_regions_both_families(aws: Transit) -> None:
    """Machines reach each other by their own addresses over any two gateways."""
    members = aws.lab.topology.members
    for where, to in (("n1", "n2"), ("arbiter", "n1"), ("osaka", "arbiter"), ("n2", "tokyo")):
        for address in members[to].addresses:
            aws.lab.exec(where, "ping", "-c1", "-W5", address)


def test_packets_gateway_blackhole_drops_its_clients_alone(aws: Transit) -> None:
    """A blackhole in one gateway's table only affects clients of its VPC."""
    aws.set_target(f"{OSAKA}/hub/vpcs", BLACKHOLE)
    assert who(aws.lab) == {**everywhere("n1"), "osaka": None}


def test_packets_gateway_route_missing_drops(aws: Transit) -> None:
    aws.set_target(f"{SINGAPORE}/hub/vpcs", None)
    assert who(aws.lab) == {**everywhere("n1"), "singapore": None}


def test_packets_association_decides_the_table(aws: Transit) -> None:
    """Packets from a peer use the table that the peering is associated with."""
    aws.set_target(f"{REGION}/hub/peers", BLACKHOLE)
    assert who(aws.lab) == {"tokyo": "n1", "osaka": None, "singapore": None}
    attachment = aws.attachment(REGION, "peering", OSAKA)
    try:
        associate(aws, attachment, "vpcs")
        assert who(aws.lab) == {"tokyo": "n1", "osaka": "n1", "singapore": None}
    finally:
        associate(aws, attachment, "peers")


def associate(aws: Transit, attachment: str, table: str) -> None:
    """Associate an attachment in Tokyo with another table of the gateway."""
    attachments = aws.lab.state()["regions"][REGION]["tgw_attachments"]
    (row,) = (item for item in attachments if item["id"] == attachment)
    old = {"TransitGatewayAttachmentId": attachment, "TransitGatewayRouteTableId": row["table"]}
    aws.call("DisassociateTransitGatewayRouteTable", **old)
    new = {**old, "TransitGatewayRouteTableId": aws.id(f"{REGION}/hub/{table}")}
    aws.call("AssociateTransitGatewayRouteTable", **new)


def test_packets_in_a_routing_loop_are_dropped(aws: Transit) -> None:
    """When two gateways route packets to each other, the packets are dropped without an error."""
    aws.set_target(f"{REGION}/hub/peers", aws.attachment(REGION, "peering", OSAKA))
    pinged = aws.lab.exec("osaka", "ping", "-c1", "-W1", VIP, check=False)
    assert "100% packet loss" in pinged.stdout
    assert aws.lab.ask(VIP, "tokyo") == "n1"


def test_packets_pass_the_region_in_between() -> None:
    """Singapore and Osaka are only peered with Tokyo, so packets between them pass its gateway."""
    with _served(CHAIN, "regions-chain") as lab:
        aws = Transit(lab)
        assert who(lab) == everywhere("n1")
        aws.set_targets(aws.wanted("n2", via={SINGAPORE: REGION}))
        assert who(lab) == everywhere("n2")
        lab.cut_region(REGION, api=False)
        assert who(lab) == {"tokyo": None, "osaka": "n2", "singapore": None}


# --- region failures ----


def test_cut_region_network_only_its_own_clients_are_served(aws: Transit) -> None:
    """No packet passes the region's gateway; those in its VPC and between other regions do."""
    lab = aws.lab
    lab.cut_region(REGION, api=False)
    assert who(lab) == {"tokyo": "n1", "osaka": None, "singapore": None}
    assert lab.ask(lab.topology.member("n2").enis[0].ip, "singapore") == "n2"
    assert api(lab, "n2", REGION) != str(TIMED_OUT)
    lab.heal_region(REGION)
    assert who(lab) == everywhere("n1")


def test_cut_region_api_is_unreachable_from_everywhere(aws: Transit) -> None:
    """No machine in any region reaches the endpoints; other packets pass."""
    lab = aws.lab
    answered = api(lab, "n1", REGION)
    lab.cut_region(REGION, network=False)
    for where in ("n1", "n2"):
        assert api(lab, where, REGION) == str(TIMED_OUT)
        assert api(lab, where, OSAKA) == answered
    assert who(lab) == everywhere("n1")
    lab.heal_region(REGION)
    assert api(lab, "n2", REGION) == answered


def test_cut_region_api_affects_open_connections(aws: Transit) -> None:
    """Requests on existing connections get no answer either."""
    lab = aws.lab
    host = f"ec2.{REGION}.amazonaws.com"
    command, pipe = lab.command("n2", "python3", "-c", _ASK_LATER, host), subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True) as connection:
        assert connection.stdout.readline() == "connected\n"
        lab.cut_region(REGION, network=False)
        lab.clear_requests()
        assert connection.communicate("ask\n")[0] == "nothing\n"
    assert [entry for entry in lab.requests() if entry["service"] == "ec2"] == []


def test_cut_region_both_healed_with_everything_else(aws: Transit) -> None:
    """By default both are lost, and repeated calls have no effect. heal() also restores regions."""
    lab = aws.lab
    for _ in range(2):
        lab.cut_region(OSAKA)
    assert api(lab, "n1", OSAKA) == str(TIMED_OUT)
    assert who(lab) == {**everywhere("n1"), "osaka": None}
    lab.heal()
    assert api(lab, "n1", OSAKA) != str(TIMED_OUT)
    assert who(lab) == everywhere("n1")
    (cut, *_) = [event for event in lab.files.events() if event["kind"] == "cut-region"][-2:]
    assert (cut["region"], cut["api"], cut["network"]) == (OSAKA, True, True)


def test_cut_region_command_can_cut_one_part(aws: Transit) -> None:
    """Only the named part is lost. For an unknown region the error lists the existing ones."""
    lab = aws.lab
    command = ("--lab", NAME, "region")
    assert aws_lab(*command, "cut", OSAKA, "--network").returncode == 0
    assert api(lab, "n1", OSAKA) != str(TIMED_OUT)
    assert lab.ask(VIP, "osaka") is None
    assert aws_lab(*command, "heal", OSAKA).returncode == 0
    assert lab.ask(VIP, "osaka") == "n1"
    refused = aws_lab(*command, "cut", "eu-west-1")
    assert refused.returncode == 1
    for region in ("eu-west-1", REGION, OSAKA, SINGAPORE):
        assert region in refused.stderr


# --- machines and tables ----------


def test_metadata_each_node_its_own_region(aws: Transit) -> None:
    metadata = "http://169.254.169.254/latest"
    script = (
        f'token=$(curl -s -X PUT -H "X-aws-ec2-metadata-token-ttl-seconds: 60" {metadata}/api/token)'
        f' && curl -s -H "X-aws-ec2-metadata-token: $token" {metadata}/meta-data/placement/region'
    )
    for node, region in (("n1", REGION), ("n2", OSAKA)):
        assert aws.lab.exec(node, "sh", "-c", script).stdout == region


def test_arbiter_has_directories_of_its_own(aws: Transit) -> None:
    """Files that a cluster daemon writes there are not visible on other machines."""
    for directory in ("/etc/corosync", "/run", "/var/lib/corosync", "/srv"):
        file = f"{directory}/written-by-the-arbiter"
        aws.lab.exec("arbiter", "touch", file)
        assert aws.lab.exec("singapore", "test", "-e", file, check=False).returncode == 1


def test_state_shown_with_gateways_and_the_node_they_reach(aws: Transit) -> None:
    """Each route of the address, in a VPC or a gateway, is shown with the node it reaches."""
    aws.set_target(f"{SINGAPORE}/hub/vpcs", BLACKHOLE)
    shown = aws_lab("--lab", NAME, "state").stdout
    lines = [line for line in shown.splitlines() if f" {ROUTE} " in line]
    assert len(lines) == 12
    assert len([line for line in lines if line.endswith(" n1")]) == 9
    lost = [line for line in lines if "nowhere: " in line]
    assert len(lost) == 3  # that table, and the two of the VPC that lead to it
    assert all(f"{SINGAPORE} hub/vpcs" in line for line in lost)
    for word in ("VPC main", f"peer in {OSAKA}", "hub/peers"):
        assert word in shown


def test_region_unknown_or_without_gateway_refused(aws: Transit) -> None:
    with pytest.raises(LabError, match=f"no region 'nowhere'; it has {REGION}"):
        aws.lab.heal_region("nowhere")


# --- the cluster ---


def test_cluster_over_regions_forms_and_fences() -> None:
    """Corosync runs over the gateways, and a node fences its peer by the other region's API."""
    with Lab.running(FAR, scenario="regions") as lab:
        assert lab.online() == {"n1", "n2"}
        lab.clear_requests()
        lab.kill("n2")
        until(
            lambda: ("n1", OSAKA) in stopped(lab), REBOOT_S, "n1 to have n2 stopped by Osaka's API"
        )
        until(lambda: lab.online() == {"n1", "n2"}, REBOOT_S, "n2 to come back")
    assert traces(FAR) == []


def stopped(lab: Lab) -> set[tuple[str, str]]:
    """Return which node stopped an instance, and in which region."""
    return {
        (entry["node"], entry["region"])
        for entry in lab.requests()
        if entry["action"] == "StopInstances" and entry["status"] == 200
    }
