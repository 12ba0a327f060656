# SPDX-License-Identifier: GPL-2.0-or-later
"""Each example file plans without a cluster, and Pacemaker accepts and starts the result."""

import itertools
import os
import re
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from lab.state import REPOSITORY

FOLDER = REPOSITORY / "xml" / "examples"
DIFFERS = 2
# The promotion score of a node with current data.
SCORE = "10000"

each_example = pytest.mark.parametrize(
    "example", sorted(FOLDER.glob("*.yaml")), ids=lambda path: path.stem
)


def run(cib: Path, *argv: str | Path) -> subprocess.CompletedProcess:
    environment = {"PATH": os.environ["PATH"], "CIB_file": str(cib)}
    return subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)


def bring_up(cib: Path) -> ET.Element:
    """Let all nodes join with current data and all tickets, and return the status of the cluster."""
    tree = ET.parse(cib)
    tree.getroot().set("dc-uuid", "1")
    tree.write(cib)
    nodes = [node.attrib["uname"] for node in tree.iterfind(".//nodes/node")]
    tickets = {one.attrib["ticket"] for one in tree.iterfind(".//rsc_ticket")}
    simulate = ["crm_simulate", "-QS", "--quorum=true", "-x", cib, "-O", cib]
    # sbd sets this, and a cluster without any fencing starts nothing.
    steps = [["crm_attribute", "--name=have-watchdog", "--update=true"]]
    events = [f"--node-up={node}" for node in nodes] + [f"--ticket-grant={one}" for one in tickets]
    steps += [simulate + events]
    promotable = tree.iterfind(".//clone//nvpair[@name='promotable']/../../primitive")
    attributes = [f"master-{one.get('id')}" for one in promotable]
    # The agent of a database in two regions sets this on the nodes that have a copy.
    attributes += ["db-member"] * (tree.find(".//*[@attribute='db-member']") is not None)
    for name, node in itertools.product(attributes, nodes):
        steps += [["crm_attribute", "-N", node, "-n", name, "-v", SCORE, "--lifetime=reboot"]]
    # A promotion, and the start that depends on it, may need a transition each.
    for step in [*steps, simulate, simulate, ["crm_mon", "--output-as=xml", "--inactive"]]:
        done = run(cib, *step)
        assert done.returncode == 0, done.stderr
    return ET.fromstring(done.stdout)


@each_example
def test_example_gives_a_cluster_that_starts_everything(example: Path, tmp_path: Path) -> None:
    cib = tmp_path / "cib.xml"
    # The file does not exist yet, so no cluster answers.
    done = run(cib, BUILD / "bin" / "ocf-aws", "plan", example, "--output", tmp_path)
    assert (done.returncode, done.stderr) == (DIFFERS, "")
    assert run(cib, "sh", "-n", tmp_path / "aws.sh").returncode == 0

    resources = bring_up(cib).findall("resources//resource[@managed='true']")
    started = {one.get("id") for one in resources if one.get("active") == "true"}
    assert started and started == {one.get("id") for one in resources}
    done = run(cib, "crm_verify", "--verbose", "--xml-file", cib)
    assert done.returncode == 0, done.stdout + done.stderr


@each_example
def test_example_names_only_files_that_exist(example: Path) -> None:
    comments = "\n".join(re.findall("^ *# .*", example.read_text(), re.MULTILINE))
    for page in re.findall(r"docs/[a-z/-]+\.md", comments):
        assert (REPOSITORY / page).exists()
    for neighbour in re.findall(r"[a-z0-9-]+\.(?:yaml|conf)\b", comments):
        assert (FOLDER / neighbour).exists()
