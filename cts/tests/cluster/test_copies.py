# SPDX-License-Identifier: GPL-2.0-or-later
"""A restored copy of a cluster leaves its original alone until it is adopted."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from harness import owners
from harness.clusters import logged_lab
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.service_watch import SETTLE_S
from lab.handle import Lab
from lab.state import until
from lab.topology import PUBLIC_IP, VIP, ZONE

pytestmark = [pytest.mark.long, pytest.mark.own_lab]

RESOURCES = {
    "public": ["ocf:aws:elastic-ip", f"public_ip={PUBLIC_IP}"],
    "name": ["ocf:aws:route53-record", f"name={owners.RECORD}", f"zone={ZONE}"],
    "vip": ["ocf:aws:route-table-vip", f"ip={VIP}"],
}
REFUSAL = "this cluster is a copy"


def crm_mon(lab: Lab, node: str) -> str:
    return lab.exec(node, "crm_mon", "-1A", check=False).stdout


def records(lab: Lab, on: str) -> dict[str, str]:
    query = ["crm_attribute", "--name", "ec2-instance", "--query", "--quiet", "--node"]
    return {n: lab.exec(on, *query, n, check=False).stdout.strip() for n in lab.topology.nodes}


def writes(lab: Lab) -> list[str]:
    """Return what the copies have asked AWS to change."""
    return [
        r["action"]
        for r in lab.requests()
        if str(r["node"]).endswith("-copy")
        and r["service"] in ("ec2", "route53")
        and not r["action"].startswith(("Describe", "List", "Get"))
        and "DryRun" not in r["parameters"]
        # Route 53 has no dry run, so `check` sends a change that cannot succeed.
        and (r["service"] == "ec2" or r["status"] == 200)
    ]


def remove_fencing(lab: Lab) -> None:
    """Delete the fence devices, and what they have recorded."""
    lab.exec("n1", "pcs", "property", "set", "stonith-enabled=false")
    for node in lab.topology.nodes:
        lab.exec("n1", "pcs", "stonith", "delete", f"fence-{node}")
    recorded = "//nodes//nvpair[starts-with(@name, 'ec2-')]"
    lab.exec("n1", "cibadmin", "--delete-all", "--force", "--xpath", recorded)


@contextmanager
def production(name: str, agents: Path, *resources: str, has_devices: bool = True) -> Iterator[Lab]:
    options = {"agents": agents, "scenario": "complete", "nodes": 2, "with_copies": True}
    with logged_lab(lab_name(name), **options) as lab:
        lab.control.settings(insync_delay_s=1)
        if not has_devices:
            remove_fencing(lab)
        for resource in resources:
            lab.exec("n1", "pcs", "resource", "create", resource, *RESOURCES[resource])
        until(lambda: are_started(lab, "n1", *resources), SETTLE_S, "the resources")
        for node in lab.topology.nodes:
            lab.exec(node, "ocf-aws", "check", check=False)
        assert records(lab, "n1") == {n.name: n.instance for n in lab.topology.nodes.values()}
        yield lab


def are_started(lab: Lab, on: str, *resources: str) -> bool:
    lines = crm_mon(lab, on).splitlines()
    return all(any(f"* {r}\t" in x and "Started" in x for x in lines) for r in resources)


def wait_for_refusals(lab: Lab, copy: str, n: int) -> None:
    """Wait until `n` starts have failed, or until the copy has done harm."""
    until(lambda: crm_mon(lab, copy).count(REFUSAL) >= n or writes(lab), SETTLE_S, "the starts")
    assert writes(lab) == []


def test_copy_takes_nothing_until_it_is_adopted(agents: Path) -> None:
    with production("copies", agents, *RESOURCES) as lab:
        original = records(lab, "n1")
        assert "no copy" in lab.exec("n1", "ocf-aws", "adopt").stdout
        lab.clear_requests()
        copy, other = lab.start_copy("n1"), lab.start_copy("n2")
        wait_for_refusals(lab, copy, 2 * len(RESOURCES))
        checked = lab.exec(copy, "ocf-aws", "check", check=False)
        assert (checked.returncode, "[cluster-is-copy]" in checked.stdout) == (2, True)
        fenced = lab.exec(copy, "fence_ec2_instance", "-o", "off", "-n", "n2", check=False)
        assert (fenced.returncode, REFUSAL in fenced.stderr) == (1, True)
        refused = lab.exec(copy, "ocf-aws", "adopt", check=False)
        assert (refused.returncode, f"{original['n1']} is running" in refused.stderr) == (1, True)
        lab.fault("ec2", "denied", action="DescribeInstances")
        refused = lab.exec(copy, "ocf-aws", "adopt", check=False)
        assert (refused.returncode, "--force" in refused.stderr) == (1, True)
        lab.clear_faults()
        lab.exec(copy, "ocf-aws", "adopt", "--force", "--dry-run")
        assert (writes(lab), records(lab, copy)) == ([], original)

        lab.exec(other, "systemctl", "stop", "pacemaker")
        refused = lab.exec(copy, "ocf-aws", "adopt", "--force", check=False)
        assert (refused.returncode, "n2 is not online" in refused.stderr) == (1, True)
        assert records(lab, copy) == original

        lab.exec(other, "systemctl", "start", "pacemaker")
        until(lambda: "Online: [ n1 n2 ]" in crm_mon(lab, copy), SETTLE_S, "both nodes")
        lab.exec(copy, "ocf-aws", "adopt", "--force")
        assert records(lab, copy) == {
            n: lab.topology.member(f"{n}-copy").instance for n in lab.topology.nodes
        }
        until(lambda: are_started(lab, copy, "name", "vip"), SETTLE_S, "the copy to serve")


def test_copy_without_a_fence_device_takes_nothing(agents: Path) -> None:
    with production("copiesnf", agents, "name", has_devices=False) as lab:
        lab.clear_requests()
        copy, _other = lab.start_copy("n1"), lab.start_copy("n2")
        wait_for_refusals(lab, copy, 2)
        # Only the probes can have told that.
        told = lab.exec(copy, "attrd_updater", "--query", "--all", "--name", "ec2-runs-on").stdout
        assert all(lab.topology.member(f"{n}-copy").instance in told for n in lab.topology.nodes)

        # A maintenance of the original does not end the drill.
        for node in lab.topology.nodes.values():
            refused = lab.exec(copy, "ocf-aws", "adopt", check=False)
            assert (refused.returncode, node.instance in refused.stderr) == (1, True)
            Ec2(lab).call("StopInstances", InstanceIds=[node.instance])
            until(lambda n=node.name: lab.instance_state(n) == "stopped", SETTLE_S, "the stop")
        assert "[cluster-is-copy]" in lab.exec(copy, "ocf-aws", "check", check=False).stdout
        lab.exec(copy, "ocf-aws", "adopt")
        until(lambda: are_started(lab, copy, "name"), SETTLE_S, "the copy to serve")


def test_node_that_was_not_restored_is_removed_within_the_copy(agents: Path) -> None:
    with production("copiesone", agents, "name", has_devices=False) as lab:
        copy = lab.start_copy("n1")
        until(lambda: "Online: [ n1 ]" in crm_mon(lab, copy), SETTLE_S, "the copy")
        advice = lab.exec(copy, "ocf-aws", "adopt", "--force", check=False).stderr
        commands = re.search(r"and run: (.*?)\. ", " ".join(advice.split()))
        assert commands and "pcs" not in commands[1], advice

        conf = "/etc/corosync/corosync.conf"
        without_n2 = re.sub(
            r"node \{[^}]*name: n2\b[^}]*\}", "", lab.exec(copy, "cat", conf).stdout
        )
        lab.exec(copy, "sh", "-c", f'printf %s "$1" >{conf}', "sh", without_n2)
        lab.exec(copy, "sh", "-ec", commands[1])
        lab.exec(copy, "ocf-aws", "adopt", "--force")
        until(lambda: are_started(lab, copy, "name"), SETTLE_S, "the copy to serve")
        assert "Online: [ n1 n2 ]" in crm_mon(lab, "n1")
