# SPDX-License-Identifier: GPL-2.0-or-later
"""A failover prefers a node that serves all clients to one that IAM denies a route table."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.clusters import idle, logged_lab, started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from lab.handle import Lab
from lab.topology import VIP

pytestmark = pytest.mark.long

LAB_NAME = lab_name("deniednode")


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with logged_lab(LAB_NAME, scenario="three-zones", nodes=3, agents=agents) as lab:
        yield lab


@pytest.mark.parametrize(
    ("name", "denied", "has_data", "winner"),
    [
        ("one", ["n2"], False, "n3"),
        ("all", ["n2", "n3"], False, "n3"),
        ("begun", ["n2"], True, "n3"),
    ],
)
def test_denied_node_lets_the_next_one_try(
    lab: Lab, name: str, denied: list[str], has_data: bool, winner: str
) -> None:
    cloud = Ec2(lab)
    data = f"pcs -f /srv/cib resource create {name}-data ocf:pacemaker:Dummy --group {name}-group"
    script = f"""pcs cluster cib /srv/cib
        {data if has_data else ""}
        pcs -f /srv/cib resource create {name} ocf:aws:route-table-vip ip={VIP} \
            disable_source_dest_check=true --group {name}-group
        pcs -f /srv/cib constraint location {name}-group prefers n1=20 n2=10
        pcs cluster cib-push /srv/cib --config"""
    try:
        lab.exec("n1", "sh", "-ec", script)
        idle(lab)
        match = {"RouteTableId": cloud.table("private-c")}
        for node in denied:
            lab.fault("ec2", "denied", action="ReplaceRoute", node=node, match=match)
        lab.exec("n1", "crm_resource", "--ban", "--resource", f"{name}-group", "--node", "n1")
        idle(lab)
        assert started_on(lab, name) == winner
        assert cloud.owners() == ({winner, "n1"} if winner in denied else {winner})
    finally:
        lab.clear_faults()
        lab.exec("n1", "cibadmin", "--delete-all", "--force", "--xpath", "//rsc_location | //group")
        idle(lab)
