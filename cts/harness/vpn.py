# SPDX-License-Identifier: GPL-2.0-or-later
"""The VPN tunnels between the gateways of the scenario `vpn`."""

import ipaddress

from lab.handle import SYSTEMCTL, Lab
from lab.topology import CITIES, OWN_NETWORKS, VPN_SITES, Member

from harness.setup import Operator

SECRET = "of-the-lab-only"
# The acceptance test logs in across the tunnel. Answers of PostgreSQL may meet another gateway.
_FORWARDED = "22,5432,32768-65535"
CONNECTION = """
connections {{
    {name} {{
        version = 2
        remote_addrs = {peer}
        dpd_delay = 5s
        local {{
            auth = psk
            id = {own}
        }}
        remote {{
            auth = psk
            id = {peer}
        }}
        children {{
            {name} {{
                local_ts = {here}
                remote_ts = {there}
            }}
        }}
    }}
}}
secrets {{
    ike-{name} {{
        id-own = {own}
        id-peer = {peer}
        secret = {secret}
    }}
}}
"""


def gateways(lab: Lab, region: str) -> list[Member]:
    """Return the VPN gateways of a region."""
    found = lab.topology.cluster(CITIES[region]).values()
    return [member for member in found if "-gw" in member.name]


def networks(region: str) -> list[str]:
    """Return the networks of a region that the other region reaches through the tunnel."""
    return [f"10.{VPN_SITES[region]}.0.0/16", OWN_NETWORKS[region]]


def clients(region: str) -> str:
    """Return the subnets of a region, without that of harness.closed_network's stranger."""
    return f"10.{VPN_SITES[region]}.0.0/17"


def other(region: str) -> str:
    """Return the region at the other end of the tunnels."""
    (found,) = VPN_SITES.keys() - {region}
    return found


def peer_of(lab: Lab, gateway: Member) -> Member:
    """Return the gateway at the other end of a gateway's tunnel."""
    number = gateways(lab, gateway.region).index(gateway)
    return gateways(lab, other(gateway.region))[number]


def configure(lab: Lab) -> None:
    """Configure and start strongSwan on all gateways. A connection is named after the far city."""
    for region in VPN_SITES:
        for gateway in gateways(lab, region):
            far = other(region)
            text = CONNECTION.format(
                name=CITIES[far],
                own=public_ip(lab, gateway),
                peer=public_ip(lab, peer_of(lab, gateway)),
                here=",".join(networks(region)),
                there=",".join(networks(far)),
                secret=SECRET,
            )
            (lab.files.node(gateway.name) / "etc-swanctl" / "swanctl.conf").write_text(text)
            # strongSwan needs an address in each network that it tunnels, if it encrypts in user
            # space.
            inside = f"{inner_address(region)}/32"
            lab.exec(gateway.name, "ip", "addr", "add", inside, "dev", "lo", "label", "lo:vpn")
            lab.exec(gateway.name, "sysctl", "-qw", "net.ipv4.ip_forward=1")
            lab.exec(gateway.name, str(SYSTEMCTL), "start", "strongswan")


def inner_address(region: str) -> str:
    return str(ipaddress.ip_network(OWN_NETWORKS[region])[250])


def protect(operator: Operator) -> None:
    """Set up the cluster of each region's gateways with `ocf-aws apply`, Tokyo's last."""
    lab = operator.lab
    configure(lab)
    for region in reversed(VPN_SITES):
        far, operator.cluster = other(region), CITIES[region]
        peers = ",".join(public_ip(lab, gateway) for gateway in gateways(lab, far))
        choices = f"""--service vpn --vpn-connection {CITIES[far]}
            --vpn-networks {",".join(networks(far))}
            --vpn-peers {peers} --vpn-local-networks {clients(region)},{OWN_NETWORKS[region]}
            --forwarded-ports {_FORWARDED}
            --ping-source {inner_address(region)} --ping-target {inner_address(far)}"""
        operator.adapt(f"seed-8-{CITIES[region]}-gateways", "gateway", *choices.split())
        operator.run_aws("gateway")
        operator.apply("gateway")


def public_ip(lab: Lab, gateway: Member) -> str:
    """Return the Elastic IP of a gateway."""
    return lab.topology.elastic_ips[gateway.name].public_ip
