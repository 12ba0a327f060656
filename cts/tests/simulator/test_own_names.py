# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes with other names and addresses than those of the scenarios."""

import json
import re

import pytest
from harness.lab_cli import aws_lab, whoami
from harness.lab_names import lab_name
from lab import own_names
from lab.handle import Lab
from lab.state import State
from lab.topology import SCENARIOS, VIP, describe

NAME = lab_name("names")
NAMES = ["ip-10-0-2-37", f"db-Prod-02-{'x' * 52}.ap-northeast-1.corp.example"]


def test_cluster_forms_with_own_names_and_addresses() -> None:
    options = ["--node-names", ",".join(NAMES), "--node-hosts", "37,201"]
    done = aws_lab("--lab", NAME, "up", "--scenario", "dual-stack", *options)
    lab = Lab(NAME)
    try:
        assert done.returncode == 0, done.stderr
        assert lab.online() == set(NAMES)
        assert set(lab.route_owners(f"{VIP}/32").values()) == {NAMES[0]}
        second = lab.topology.member(NAMES[1])
        assert second.addresses == ["10.0.4.201", "2001:db8:100:4::201"]
        assert lab.exec(NAMES[1], "crm_node", "--name").stdout.strip() == NAMES[1]
        assert second.instance in whoami(lab, NAMES[1]).stdout
        lab.exec("client", "ping", "-c1", "-w10", NAMES[1])
    finally:
        lab.down()


@pytest.mark.parametrize("scenario", sorted(set(SCENARIOS) - {"cloudformation"}))
def test_scenario_keeps_no_old_name_or_address(scenario: str) -> None:
    lab = describe(NAME, scenario, 2)
    old = filter(None, [lab["nodes"][name][key] for name in ("n1", "n2") for key in ("ip", "ip6")])
    own_names.renumber(lab, [37, 201])
    own_names.rename(lab, NAMES)
    for region in lab["regions"].values():
        region["elastic_ips"] = list(region.get("elastic_ips", {}).values())
    words = set(re.findall(r'"([^"]+)"', json.dumps(lab)))
    assert not words & {"n1", "n2", *old}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--node-names", "a,../b"], "'../b' is invalid; allowed are host names"),
        (["--node-names", "db,DB"], "'DB' is the name of another part"),
        (["--node-names", "a,client"], "'client' is the name of another part"),
        (["--node-names", "a,b", "--nodes", "3"], "2 given, but 3 nodes need one each"),
        (["--node-hosts", "3,10"], "3 is invalid; allowed: 4 to 254"),
        (["--node-hosts", "100,10"], "two machines would have 10.0.2.100"),
        (["--node-hosts", "4,10", "--scenario", "nlb"], "two machines would have 10.0.2.4"),
        (["--node-names", "a,b", "--scenario", "cloudformation"], "not possible with a stack"),
    ],
)
def test_wrong_name_or_number_is_refused(options: list[str], message: str) -> None:
    done = aws_lab("--lab", NAME, "up", *options)
    assert done.returncode == 1 and message in done.stderr
    assert not State(NAME).exists
