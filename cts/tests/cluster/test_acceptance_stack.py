# SPDX-License-Identifier: GPL-2.0-or-later
"""From the template to the report: the whole acceptance test on the cluster of the stack."""

import re
import shutil

import pytest
from harness.agent_runner import BUILD
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.workstation import connected, wait_restored

pytestmark = pytest.mark.long


def test_all_cases_pass(agents, tmp_path):
    """The report is kept as build/check/acceptance.html."""
    with (
        logged_lab(lab_name("acceptance_stack"), scenario="cloudformation", agents=agents) as lab,
        connected(lab, tmp_path) as workstation,
    ):
        wait_restored(lab)
        run = workstation.start("--disrupt", "--yes")
        code = run.finish()
    for page in tmp_path.glob("acceptance-*.html"):
        shutil.copyfile(page, BUILD / "check" / "acceptance.html")
    assert code == 0
    assert set(run.verdicts("Checks").values()) == {"passed"}
    assert run.played() == list(run.verdicts())
    assert len([title for title in run.played() if not title.endswith("first node")]) == 14
    assert len(re.findall(r"^StopInstances \(.*: stopped after", run.report(), re.MULTILINE)) == 4
    assert "A change of web-vip (route-table-vip) reaches clients" in run.report()
