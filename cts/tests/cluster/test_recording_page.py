# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands of docs/develop/recording.md, in a cluster whose service runs."""

import re
from pathlib import Path

import pytest
from harness import web_group
from harness.clusters import logged_lab, started_on
from harness.lab_names import lab_name
from harness.manual import commands, run
from harness.service_watch import SETTLE_S
from harness.web_group import ADDRESS, PROGRAM
from lab.handle import Lab
from lab.state import until

pytestmark = [pytest.mark.long, pytest.mark.manual]

DIRECTORY = "/var/log/pacemaker/ocf-aws"
REQUESTED = re.compile(r"Requesting local execution of (\S+) operation for (\S+) on ")


def operations(lab: Lab) -> list[tuple[str, str]]:
    """Return the operations on the group's resources so far, except monitors."""
    logs = [
        lab.exec(node, "cat", "/var/log/pacemaker/pacemaker.log").stdout
        for node in lab.topology.nodes
    ]
    return sorted(
        (action, resource)
        for action, resource in REQUESTED.findall("".join(logs))
        if resource in (ADDRESS, PROGRAM) and action not in ("probe", "monitor")
    )


def files(lab: Lab, node: str) -> str:
    return lab.exec(node, "ls", DIRECTORY, check=False).stdout


def test_recording_is_turned_on_and_off_without_a_restart(agents: Path) -> None:
    turn_on, turn_off, collect = commands("docs/develop/recording.md", "Record")
    with logged_lab(lab_name("recording"), agents=agents) as lab:
        # The manual's cluster has one fence device for all nodes.
        lab.exec("n1", "pcs", "stonith", "create", "fence", "fence_ec2_instance")
        web_group.create(lab)
        active, fencer = started_on(lab, ADDRESS), started_on(lab, "fence")
        before = operations(lab)
        assert before == [("start", PROGRAM), ("start", ADDRESS)]
        assert files(lab, active) == files(lab, fencer) == ""

        run(lab, "n1", turn_on)
        lab.exec("n1", "crm_resource", "--wait")
        fencer = started_on(lab, "fence")
        until(lambda: "DescribeRouteTables-200" in files(lab, active), SETTLE_S, "a recording")
        until(lambda: "DescribeInstances-200" in files(lab, fencer), SETTLE_S, "one of fencing")

        run(lab, "n1", turn_off)
        lab.exec("n1", "crm_resource", "--wait")
        assert operations(lab) == [("reload-agent", ADDRESS)] * 2 + before
        assert "record_dir" not in lab.exec("n1", "cibadmin", "-Q", "-o", "resources").stdout
        listed = run(lab, active, f"cd /tmp; {collect}tar -tf answers-{active}.tar.gz")
        assert "ocf-aws/DescribeRouteTables-200-" in listed
