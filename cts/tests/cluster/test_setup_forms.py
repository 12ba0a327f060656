# SPDX-License-Identifier: GPL-2.0-or-later
"""The pcs script, the file for crmsh and the XML of a ready configuration mean the same,
and load without a warning.

The tools change a CIB in a file. test_sap_*.py load those of SAP, whose agents are not installed,
and test_watchdog_page.py those for which pcs wants a running sbd.
"""

import xml.etree.ElementTree as ET

import pytest
from harness import ready_configurations, setup
from harness.lab_names import lab_name
from harness.multi_region import SCENARIOS, SCRIPT_S, _meaning, of_file
from lab.handle import Lab

pytestmark = pytest.mark.long

NAMES = [
    file.stem
    for file in ready_configurations.files("*.xml")
    if not file.stem.startswith(("sap-", "watchdog")) and not file.stem.endswith("-osaka")
]
# A template must be complete. In the files of `setup`, cluster.sh sets this attribute instead.
UNKNOWN_TO_OLD_CRMSH = "unknown attribute 'allow-unhealthy-nodes'"
LOAD = {
    "pcs": """
        pcs() {
            case $1:${2-} in
            cluster:cib) cp /tmp/cib.xml "$3" ;;
            cluster:cib-push) cp "$3" /tmp/cib.xml ;;
            *) command pcs "$@" ;;
            esac
        }
        . "$0.sh"
    """,
    "crm": 'CIB_file=/tmp/cib.xml crm configure load update "$0-crmsh.conf"',
}


@pytest.fixture(scope="module")
def lab(agents):
    with Lab.running(lab_name("forms"), nodes=1, agents=agents, with_cluster=False) as running:
        yield running


@pytest.mark.parametrize("tool", LOAD)
@pytest.mark.parametrize("name", NAMES)
def test_form_means_what_the_xml_means(lab, name, tool):
    empty = ET.fromstring(lab.exec("n1", "cibadmin", "--empty").stdout)
    empty.set("have-quorum", "1")
    for node in ET.parse(SCENARIOS / f"{name}.xml").iterfind(".//nodes/node"):
        ET.SubElement(empty.find(".//nodes"), "node", node.attrib)
    lab.exec("n1", "sh", "-c", 'printf %s "$0" >/tmp/cib.xml', ET.tostring(empty).decode())
    load = ["sh", "-ec", LOAD[tool], str(SCENARIOS / name)]
    done = lab.exec("n1", *load, timeout_s=SCRIPT_S)
    complaints = setup.complaints(done.stdout + done.stderr)
    assert [line for line in complaints if UNKNOWN_TO_OLD_CRMSH not in line] == []
    made = ET.fromstring(lab.exec("n1", "cat", "/tmp/cib.xml").stdout).find("configuration")
    assert _meaning(made) == of_file(name)


@pytest.mark.parametrize(
    ("edit", "said"),
    [
        ("s/heartbeat:nginx/heartbeat:none/", "the agent ocf:heartbeat:none is not installed"),
        ("s/configfile/config/", "the agent ocf:heartbeat:nginx has no parameter config;"),
    ],
)
def test_pcs_script_refuses_what_the_installed_agents_lack(lab, edit, said):
    prepare = 'cd /tmp; cibadmin --empty | tee empty.xml >cib.xml; sed "$0" "$1" >edited.sh'
    lab.exec("n1", "sh", "-ec", prepare, edit, str(SCENARIOS / "fence-aws.sh"))
    done = lab.exec("n1", "sh", "-ec", LOAD["pcs"], "/tmp/edited", timeout_s=SCRIPT_S, check=False)
    assert done.returncode == 1
    assert said in done.stderr
    lab.exec("n1", "cmp", "/tmp/empty.xml", "/tmp/cib.xml")
