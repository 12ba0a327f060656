# SPDX-License-Identifier: GPL-2.0-or-later
"""What a monitor changes, and what it only reports.

Pacemaker starts the resources, and the tests run the monitors, so that they see each result.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from harness.agent_runner import Runner
from harness.clusters import idle, logged_lab
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, NOT_RUNNING, OK
from lab.handle import Lab
from lab.topology import VIP

pytestmark = pytest.mark.long

TABLE = "private-c"
RARELY = "op monitor interval=1h"


def shell(lab: Lab, script: str) -> None:
    lab.exec("n1", "sh", "-ec", script)
    idle(lab)


@contextmanager
def during(lab: Lab, begin: str, end: str) -> Iterator[None]:
    shell(lab, begin)
    try:
        yield
    finally:
        shell(lab, end)


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with logged_lab(lab_name("changes"), agents=agents) as lab:
        shell(
            lab,
            f"""pcs resource create vip ocf:aws:route-table-vip ip={VIP} {RARELY} \\
                    --group web --disabled
                pcs constraint location web prefers n1
                pcs resource enable vip""",
        )
        yield lab


@pytest.fixture
def cloud(lab: Lab) -> Ec2:
    """All routes lead to n1, which runs the resource."""
    cloud = Ec2(lab)
    cloud.remove_faults()
    cloud.move_routes("n1")
    cloud.set_check(cloud.eni("n1"), False)
    return cloud


@pytest.fixture
def vip(lab: Lab) -> Runner:
    return Runner(lab, "route-table-vip", ip=VIP)


def meta(resource: str, name: str, value: str) -> tuple[str, str]:
    command = f"crm_resource -r {resource} --meta --force"
    return f"{command} -p {name} -v {value}", f"{command} -d {name}"


BY_RULE = """cibadmin --modify --allow-create -o configuration -X '<configuration><rsc_defaults>
    <meta_attributes id="window">
      <rule id="w1" score="0"><date_expression id="w2" operation="gt" start="2020-01-01"/></rule>
      <nvpair id="w3" name="is-managed" value="false"/>
    </meta_attributes></rsc_defaults></configuration>'"""
HANDS_OFF = {
    "resource": meta("vip", "is-managed", "false"),
    "group": meta("web", "is-managed", "false"),
    "group in maintenance": meta("web", "maintenance", "true"),
    "node": ("pcs node maintenance n1", "pcs node unmaintenance n1"),
    "cluster": (
        "crm_attribute -n maintenance-mode -v true",
        "crm_attribute -n maintenance-mode -D",
    ),
    "rule": (BY_RULE, "cibadmin --delete --xpath \"//*[@id='window']\""),
}


@pytest.mark.parametrize("how", HANDS_OFF)
def test_monitor_of_an_unmanaged_resource_only_reports(cloud: Ec2, vip: Runner, how: str) -> None:
    eager = {"on_drift": "repair", "disable_source_dest_check": "true", "depth": 10}
    with during(cloud.lab, *HANDS_OFF[how]):
        cloud.set_route(TABLE, cloud.eni("n2"))
        cloud.set_check(cloud.eni("n1"), True)
        for seen in (vip.monitor("n1", **eager), vip.monitor("n1")):
            assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    seen = vip.monitor("n1", **eager)
    assert seen.code == OK
    assert cloud.writes(seen) == ["ModifyNetworkInterfaceAttribute", "ReplaceRoute"]


def test_address_of_an_unmanaged_resource_is_not_added_again(cloud: Ec2, vip: Runner) -> None:
    with during(cloud.lab, *HANDS_OFF["resource"]):
        cloud.remove("n1", VIP)
        assert vip.monitor("n1", on_drift="repair").code == NOT_RUNNING
        assert not cloud.has("n1")
    assert vip.monitor("n1", on_drift="repair").code == OK
