# SPDX-License-Identifier: GPL-2.0-or-later
"""The network card of a machine: its network namespace, which forwards between eth0 and a tap device.

    [machine] eth0 --tap0-- NAME-NODE --eth0-- [bridge of the subnet]

The namespace keeps the metadata service and the filter of cuts and faults, and answers DHCP.
"""

import ipaddress
import json

from lab import netns
from lab.state import State
from lab.topology import Member

TAP = "tap0"
_TAP_MAC = "02:00:00:00:00:01"
# The namespace has no address in the subnet, so it knows the router by this one.
_ROUTER = "169.254.0.1"
_INBOUND_TABLE = 10
# The rules of the chains `in` and `out` of lab.netns, for the packets of the machine.
_FILTER = """
add chain inet lab forward { type filter hook forward priority 0; }
flush chain inet lab forward
table inet lab {
    chain forward {
        ip daddr @refuse4 meta l4proto tcp reject with tcp reset
        ip daddr @drop4 drop
        ip daddr @cut4 drop
        ip saddr @cut4 drop
    }
}
"""


def connect(state: State, member: Member) -> None:
    """Hand the address of a member's namespace over to its machine."""
    namespace, eni = state.netns(member.name), member.enis[0]
    show = ["ip", "-json", "-netns", state.netns(member.vpc.namespace_part), "link", "show"]
    (bridge,) = json.loads(netns.run([*show, eni.subnet.bridge]))
    links = json.loads(netns.run(["ip", "-json", "-netns", namespace, "link", "show"]))
    commands = []
    if any(link["ifname"] == TAP for link in links):  # from the last boot
        commands += [f"link del {TAP}", f"rule del pref {_INBOUND_TABLE}"]
    commands += [
        f"addr flush dev {eni.device}",
        f"tuntap add {TAP} mode tap",
        f"link set {TAP} address {_TAP_MAC} up",
        f"addr add {eni.subnet.gateways[0]} dev {TAP} noprefixroute",
        f"route add {eni.ip} dev {TAP}",
        f"neigh replace {_ROUTER} lladdr {bridge['address']} dev {eni.device}",
        f"route replace default via {_ROUTER} dev {eni.device} onlink",
        # Whatever AWS delivers is for the machine, also packets to a virtual address.
        f"route add default via {eni.ip} dev {TAP} onlink table {_INBOUND_TABLE}",
        f"rule add pref {_INBOUND_TABLE} iif {eni.device} lookup {_INBOUND_TABLE}",
    ]
    netns.ip_batch(namespace, commands)
    settings = ["net.ipv4.ip_forward=1"]
    for link in (TAP, eni.device):
        settings += [f"net.ipv4.conf.{link}.proxy_arp=1", f"net.ipv4.neigh.{link}.proxy_delay=0"]
    netns.run(netns.inside(namespace, ["sysctl", "-q", "-w", *settings]))
    netns.run(netns.inside(namespace, ["nft", "-f", "-"]), _FILTER)


def dhcp_server(member: Member) -> list[str]:
    """Return the command line of the server that gives a machine its address."""
    eni = member.enis[0]
    subnet = ipaddress.ip_network(eni.subnet.cidr)
    return [
        "dnsmasq",
        "--keep-in-foreground",
        "--conf-file=/dev/null",
        "--pid-file=",
        "--log-facility=-",
        "--port=0",
        "--bind-interfaces",
        f"--interface={TAP}",
        "--leasefile-ro",
        "--no-ping",
        "--dhcp-authoritative",
        f"--dhcp-range={subnet.network_address},static,{subnet.netmask},1h",
        f"--dhcp-host={eni.mac},{eni.ip}",
        f"--dhcp-option=option:dns-server,{member.vpc.resolvers[0]}",
    ]
