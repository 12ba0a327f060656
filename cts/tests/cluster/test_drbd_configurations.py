# SPDX-License-Identifier: GPL-2.0-or-later
"""The three forms of each configuration with DRBD are the same. test_drbd.py and test_nfs.py run the XML.

These nodes share the kernel of the host, so the cluster must start and probe nothing.
"""

import pytest
from harness import multi_region, stand_ins
from harness.lab_names import lab_name
from harness.multi_region import SCENARIOS, SCRIPT_S
from harness.replicated_postgresql import three_zones

pytestmark = [pytest.mark.long, pytest.mark.manual]

IDLE = {"stop-all-resources": "true", "enable-startup-probes": "false"}
LOAD = {
    "pcs": "./{}.sh",
    "crm": "crm configure load update {}-crmsh.conf",
}


@pytest.fixture(scope="module")
def cluster(agents):
    with three_zones(lab_name("drbdforms"), nodes=2, agents=agents) as lab:
        yield lab


@pytest.mark.parametrize("tool", LOAD)
@pytest.mark.parametrize("name", ["drbd-postgresql", "nfs"])
def test_commands_create_the_ready_configuration(cluster, name, tool):
    stand_ins.remove_configuration(cluster)
    cluster.exec("n1", "pcs", "property", "set", *map("=".join, IDLE.items()))
    script = f"cd {SCENARIOS}; {LOAD[tool].format(name)}"
    cluster.exec("n1", "sh", "-ec", script, timeout_s=SCRIPT_S)
    assert multi_region.of_cluster(cluster, without=IDLE) == multi_region.of_file(name)
