# SPDX-License-Identifier: GPL-2.0-or-later
"""A short outage of the EC2 API: the cluster does nothing, then or later, and needs no cleanup."""

import time
import xml.etree.ElementTree as ET
from collections import Counter
from pathlib import Path

import pytest
from harness import status
from harness.clusters import degraded, logged_lab, started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED
from harness.service_watch import SETTLE_S
from lab import history
from lab.handle import Lab
from lab.state import until
from lab.topology import VIP

# The address and the failure-timeout of each resource. The first expires during the test.
ADDRESSES = {"expiring": (VIP, "5s"), "lasting": ("10.1.0.11", "0")}
ADDRESS = """
<primitive id="{0}" class="ocf" provider="aws" type="route-table-vip">
  <instance_attributes id="{0}-parameters">
    <nvpair id="{0}-ip" name="ip" value="{1}"/>
    <nvpair id="{0}-check" name="disable_source_dest_check" value="true"/>
  </instance_attributes>
  <meta_attributes id="{0}-meta">
    <nvpair id="{0}-expiry" name="failure-timeout" value="{2}"/>
  </meta_attributes>
  <operations>
    <op id="{0}-start" name="start" interval="0" timeout="180s"/>
    <op id="{0}-monitor" name="monitor" interval="3s" timeout="10s"/>
  </operations>
</primitive>"""
DEFAULTS = "pcs resource defaults update resource-stickiness=100 failure-timeout=60s"
# The DC logs this when it makes the nodes join again, as after each election.
JOIN = "-> S_INTEGRATION"


def configure(lab: Lab) -> None:
    cloud = Ec2(lab)
    lab.exec("n1", "sh", "-ec", DEFAULTS + status.ADD_HEALTH)
    for name, (address, expiry) in ADDRESSES.items():
        for table in cloud.targets():
            cloud.set_route(table, cloud.eni("n1"), f"{address}/32")
        text = ADDRESS.format(name, address, expiry)
        lab.exec("n1", "cibadmin", "--create", "--scope=resources", "--xml-text", text)
    lab.exec("n1", "crm_resource", "--wait")
    assert status.ask(lab, "n1", "check").problems == set()


def are_degraded(lab: Lab) -> set[str]:
    return {resource for resource, _node in degraded(lab, "n1")} & ADDRESSES.keys()


def kept_results(lab: Lab) -> list[dict[str, str]]:
    """Return the entries for the degraded results of the addresses in the status section."""
    section = ET.fromstring(lab.exec("n1", "cibadmin", "--query", "--scope=status").stdout)
    return [
        entry.attrib
        for name in ADDRESSES
        for entry in section.iterfind(f".//*[@id='{name}_last_failure_0'][@rc-code='{DEGRADED}']")
    ]


def let_monitors_run(lab: Lab) -> None:
    """Wait until each address has been read from AWS three more times."""
    lab.clear_requests()

    def have_run() -> bool:
        asked = Counter(value for each in lab.requests() for value in each["parameters"].values())
        return all(asked[f"{address}/32"] >= 3 for address, _expiry in ADDRESSES.values())

    until(have_run, SETTLE_S, "the monitors to run", 0.5)


def clear_as_the_manual_says(lab: Lab) -> None:
    """Pacemaker schedules the monitor with the new timeout for ever, unless it is refreshed."""
    lab.exec(
        "n1", "cibadmin", "--modify", "--xml-text", '<op id="expiring-monitor" timeout="11s"/>'
    )
    lab.exec("n1", "pcs", "resource", "refresh", "expiring")
    lab.exec("n1", "pcs", "resource", "cleanup", "lasting")
    until(lambda: not kept_results(lab), SETTLE_S, "the results to be cleared", 0.5)
    lab.exec("n1", "crm_resource", "--wait", f"--timeout={SETTLE_S}s", timeout_s=2 * SETTLE_S)


def test_cluster_stays_calm_and_status_recovers(agents: Path) -> None:
    with logged_lab(lab_name("end_of_outage"), agents=agents) as lab:
        configure(lab)
        places = {name: started_on(lab, name) for name in ADDRESSES}
        joins = len(history.messages(lab, JOIN))
        assert joins, "the log has the first join"
        began = time.monotonic()

        lab.fault("ec2", "refuse")
        until(lambda: are_degraded(lab) == ADDRESSES.keys(), SETTLE_S, "degraded monitors", 0.5)
        status.wait_for(lab, "n2", "monitor-cannot-tell")
        kept = kept_results(lab)
        assert len(kept) == len(ADDRESSES)

        lab.clear_faults()
        until(lambda: not are_degraded(lab), SETTLE_S, "the monitors to succeed", 0.5)
        let_monitors_run(lab)
        assert len(history.messages(lab, JOIN)) == joins
        assert kept_results(lab) == kept, "only Pacemaker writes the status section"
        for node in lab.topology.nodes:
            status.wait_for(lab, node, None)

        # Without the reports of the nodes, the status has only Pacemaker's results to go by.
        lab.exec("n1", "pcs", "resource", "disable", "health-clone")
        assert status.wait_for(lab, "n1", "no-report").problems == {"no-report"}

        clear_as_the_manual_says(lab)
        assert len(history.messages(lab, JOIN)) == joins
        assert {name: started_on(lab, name) for name in ADDRESSES} == places
        done = [each for each in history.operations(lab) if each.t > began]
        assert [each for each in done if each.resource in ADDRESSES] == []
        assert history.stops(lab, "stopping") == []


@pytest.mark.own_lab
@pytest.mark.parametrize("begins", ["during", "after"])
def test_monitors_resume_after_maintenance_mode(agents: Path, begins: str) -> None:
    """Pacemaker takes a monitor for running as long as it has kept its degraded result."""

    def entries(condition: str) -> int:
        section = ET.fromstring(lab.exec("n1", "cibadmin", "--query", "--scope=status").stdout)
        return len(section.findall(f".//lrm_rsc_op{condition}"))

    with logged_lab(lab_name(f"resumed_{begins}"), agents=agents) as lab:
        configure(lab)
        deep = "health monitor interval=11s timeout=20s OCF_CHECK_LEVEL=10"
        lab.exec("n1", "sh", "-ec", f"pcs resource op add {deep} --force; crm_resource --wait")
        began = time.monotonic()
        lab.fault("ec2", "denied", action="DescribeRouteTables")
        until(lambda: entries(f"[@rc-code='{DEGRADED}']") == 4, SETTLE_S, "degraded monitors", 1)
        if begins == "after":
            lab.clear_faults()
            status.wait_for(lab, "n1", None)
        lab.exec("n1", "crm_attribute", "--name=maintenance-mode", "--update=true")
        running = "[@operation='monitor'][@rc-code='0'][@interval!='0']"
        until(lambda: not entries(running), SETTLE_S, "the monitors to end", 1)
        lab.clear_faults()
        lab.exec("n1", "crm_attribute", "--name=maintenance-mode", "--delete")

        wanted = {"expiring_monitor_3000": 1, "lasting_monitor_3000": 1, "health_monitor_11000": 2}
        until(
            lambda: all(entries(f"[@id='{key}'][@rc-code='0']") == n for key, n in wanted.items()),
            SETTLE_S,
            "the monitors to resume",
            1,
        )
        status.wait_for(lab, "n1", None)
        done = [each for each in history.operations(lab) if each.t > began]
        assert [each for each in done if each.resource in ADDRESSES] == []
