# SPDX-License-Identifier: GPL-2.0-or-later
"""A second VPC in the region: a peered one, and one with copies of the nodes."""

import pytest
from harness.lab_cli import aws_lab, whoami
from harness.lab_names import lab_name
from lab import cluster
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import REGION, VIP

NAME = lab_name("vpcs")
FORM_S = 120


def test_peering_carries_only_the_addresses_of_its_vpcs() -> None:
    options = {"with_cluster": False, "source_dest_check": False}
    with Lab.running(NAME, scenario="peered-vpcs", **options) as lab:

        def arrives(source: str, target: str, *options: str) -> bool:
            """Return whether a ping of a node arrives at the other one, whatever its answer does."""
            other = "n2" if source == "n1" else "n1"
            count = ["awk", "/^Icmp: [0-9]/ {print $2}", "/proc/net/snmp"]
            before = lab.exec(other, *count).stdout
            lab.exec(source, "ping", "-c1", "-W2", *options, target, check=False)
            return lab.exec(other, *count).stdout != before

        ((peering, (_, peer)),) = lab.topology.vpc_peerings.items()
        assert lab.topology.member("n2").vpc is peer
        assert arrives("n1", "n2") and arrives("n2", "n1")
        table = lab.control.topology()["regions"][REGION]["vpcs"]["peer"]["route_tables"]["peer"]
        route = {"RouteTableId": table["id"], "DestinationCidrBlock": f"{VIP}/32"}
        lab.control.aws(REGION, "ec2", "CreateRoute", **route, VpcPeeringConnectionId=peering)
        lab.exec("n1", "ip", "address", "add", f"{VIP}/32", "dev", "eth0")
        lab.exec("client", "ping", "-c1", "-w10", VIP)
        assert not arrives("n2", VIP)
        assert not arrives("n1", "n2", "-I", VIP)
        lab.control.aws(REGION, "ec2", "DeleteVpcPeeringConnection", VpcPeeringConnectionId=peering)
        assert lab.route_owners("10.0.0.0/16")["peer"] == "blackhole"
        assert not arrives("n1", "n2")


def test_copy_of_a_node_has_its_cluster_and_addresses_in_another_vpc() -> None:
    with Lab.running(NAME, nodes=1, with_copies=True) as lab:
        original, copy = lab.topology.member("n1"), lab.topology.member("n1-copy")
        assert copy.addresses == original.addresses and copy.vpc.id != original.vpc.id
        lab.exec("n1", "touch", "/srv/saved")
        lab.repair()
        assert lab.instance_state("n1-copy") == "stopped" and not lab.is_running("n1-copy")
        assert aws_lab("--lab", NAME, "copy", "n1").stdout == "n1-copy\n"
        with pytest.raises(LabError, match="'n1-copy' is running; stop it first"):
            lab.start_copy("n1")
        assert lab.exec("n1-copy", "sh", "-c", "uname -n; ls /srv").stdout == "n1\nsaved\n"
        for member in (original, copy):
            lab.clear_requests()
            assert member.instance in whoami(lab, member.name).stdout
            asked = [entry for entry in lab.requests() if entry["action"] == "GetCallerIdentity"]
            assert [entry["node"] for entry in asked] == [member.name]
        assert lab.exec("n1-copy", "ping", "-c1", "-W1", "client", check=False).returncode != 0

        def is_online() -> bool:
            status = cluster.status(lab.files, "n1-copy")
            return status is not None and cluster.online(status) == {"n1"}

        until(is_online, FORM_S, "the cluster of the copy")
