# SPDX-License-Identifier: GPL-2.0-or-later
"""Two peered regions, with clients on premises behind a VPN to each."""

import re
from collections.abc import Iterator

import pytest
from harness.agent_runner import AGENTS
from harness.lab_cli import aws_lab
from harness.lab_names import lab_name
from lab import netns, power
from lab.handle import Lab
from lab.state import LabError
from lab.topology import OSAKA, PREMISES_CIDR, REGION, SCENARIOS, VIP, ZONE

HOST = f"db.{ZONE}"


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    scenario = SCENARIOS["peered-regions"](2)
    scenario["zones"][0]["records"] = [{"name": HOST, "type": "A", "ttl": 0, "values": [VIP]}]
    for region, target in ((REGION, "n1"), (OSAKA, f"pcx:{REGION}/main")):
        vpc = scenario["regions"][region]["vpcs"]["main"]
        vpc["route_tables"]["private"]["routes"][f"{VIP}/32"] = target
    options = {"with_cluster": False, "source_dest_check": False, "round_trip_ms": 0}
    with Lab.running(lab_name("premises"), scenario=scenario, agents=AGENTS, **options) as lab:
        yield lab


def arrives(lab: Lab, source: str, node: str, address: str | None = None) -> bool:
    count = ["awk", "/^Icmp: [0-9]/ {print $2}", "/proc/net/snmp"]
    before = lab.exec(node, *count).stdout
    lab.exec(source, "ping", "-c1", "-W2", address or node, check=False)
    return lab.exec(node, *count).stdout != before


def resolves(lab: Lab, *server: str) -> bool:
    dig = ["dig", "+short", "+tries=1", "+time=3", HOST, *server]
    return lab.exec("office", *dig, check=False).stdout == f"{VIP}\n"


def test_peering_and_vpn_carry_only_the_addresses_of_their_vpcs(lab: Lab) -> None:
    for source, target in (("n1", "n2"), ("office", "n1"), ("office", "n2")):
        lab.exec(source, "ping", "-c1", "-w10", target)
    lab.exec("n1", "ip", "address", "add", f"{VIP}/32", "dev", "eth0")
    assert arrives(lab, "tokyo", "n1", VIP)
    assert not arrives(lab, "osaka", "n1", VIP)
    tokyo, far = lab.topology.vpcs[0], lab.topology.member("osaka").enis[0].ip
    routes = [
        f"route add {to} via inet6 {tokyo.link_address} dev {tokyo.port}" for to in (VIP, far)
    ]
    netns.ip_batch(lab.files.netns("premises"), routes)
    assert not arrives(lab, "office", "n1", VIP)
    assert not arrives(lab, "office", "osaka")


def test_names_resolve_on_premises_while_one_vpn_is_left(lab: Lab) -> None:
    assert not resolves(lab, "@10.0.0.2")
    aws_lab("--lab", lab.name, "region", "cut-vpn", REGION)
    assert resolves(lab)
    assert arrives(lab, "n2", "n1") and not arrives(lab, "office", "n1")
    lab.cut_region(OSAKA)
    assert not resolves(lab) and not arrives(lab, "n2", "n1")
    lab.heal_region(REGION)
    assert resolves(lab)


def test_packets_between_the_regions_are_delayed(lab: Lab) -> None:
    lab.set_round_trip(70)
    times = re.findall(r"time=([\d.]+)", lab.exec("n1", "ping", "-Ac3", "-w20", "n2").stdout)
    assert min(map(float, times)) >= 70
    with pytest.raises(LabError, match="allowed are 0 to 1000 ms"):
        lab.set_round_trip(-1)


def test_address_on_lo_is_gone_after_a_power_loss_unless_it_has_a_label(lab: Lab) -> None:
    show = ["ip", "-o", "address", "show", "dev", "lo"]
    lab.exec("n2", "ip", "address", "add", "10.1.2.250/32", "dev", "lo", "label", "lo:vpn")
    before = set(lab.exec("n2", *show).stdout.splitlines())
    for address in (VIP, "2001:db8::10"):
        lab.exec("n2", "ip", "address", "add", address, "dev", "lo")
    power.switch(lab.files, lab.topology, "n2", "reset")
    assert set(lab.exec("n2", *show).stdout.splitlines()) == before


def test_validation_names_the_gateway_that_cannot_carry_an_address(lab: Lab) -> None:
    validate = ["env", "OCF_CHECK_LEVEL=10", f"OCF_RESKEY_ip={VIP}", "OCF_RESOURCE_INSTANCE=vip"]
    validate += ["/usr/lib/ocf/resource.d/aws/route-table-vip", "validate-all"]

    def named() -> list[str]:
        done = lab.exec("n1", *validate, check=False)
        return re.findall(
            rf"clients behind (\w+)-\w+ cannot reach {VIP}", done.stdout + done.stderr
        )

    vpc = lab.control.topology()["regions"][REGION]["vpcs"]["main"]
    table = {"RouteTableId": vpc["route_tables"]["private"]["id"]}
    for kind, network in (("pcx", "10.2.0.0/16"), ("vgw", PREMISES_CIDR)):
        assert kind in named()
        lab.control.aws(REGION, "ec2", "DeleteRoute", **table, DestinationCidrBlock=network)
    assert named() == []
