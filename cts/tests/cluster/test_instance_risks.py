# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws check` names nodes that would come back as a second owner, or as an empty instance."""

import json
from pathlib import Path

import pytest
from harness import auto_scaling
from harness.clusters import logged_lab
from harness.lab_names import lab_name

pytestmark = pytest.mark.long

RISKS = {"node-can-hibernate", "node-in-auto-scaling", "auto-scaling-not-checked"}


def test_hibernation_and_auto_scaling_are_warnings(agents: Path) -> None:
    def risks() -> dict[str, str]:
        checked = json.loads(lab.exec("n1", "ocf-aws", "check", "--json", check=False).stdout)
        return {f["id"]: f["severity"] for f in checked["findings"] if f["id"] in RISKS}

    with logged_lab(lab_name("risks"), agents=agents) as lab:
        assert risks() == {}
        lab.control.make_instance("n2", "hibernation")
        assert risks() == {"node-can-hibernate": "warning"}
        lab.control.make_instance("n2", "on-demand")
        with auto_scaling.group_of(lab, "n2") as group:
            assert risks() == {"node-in-auto-scaling": "warning"}
            group("SuspendProcesses", ScalingProcesses=["ReplaceUnhealthy"])
            assert risks() == {}
            lab.fault("autoscaling", "denied")
            assert risks() == {"auto-scaling-not-checked": "warning"}
