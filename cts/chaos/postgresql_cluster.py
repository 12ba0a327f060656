# SPDX-License-Identifier: GPL-2.0-or-later
"""The cluster in which PostgreSQL stories are played: its names, its set-up, and a view of it."""

import contextlib
import random
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness import manual, pages
from harness import replicated_postgresql as postgresql
from harness.replicated_postgresql import SCRIPT
from lab import cluster, volume
from lab.handle import Lab
from lab.state import LabError

# A node that is frozen, or whose volume is slow, may not answer at all.
_ANSWER_S = 10
# {0} counts the nodes from 1, {1} is the address with hyphens, and {2} makes each name the beginning
# of the next one.
_NAMES = (
    "ip-{1}",
    "ip-{1}.ap-northeast-1.compute.internal",
    "db0{0}.corp.example",
    "PGSRV0{0}",
    "{0}a-orders",
    "pg{2}",
)
# The subnets of the nodes in the scenario three-zones. The clients have 100.
_SUBNETS, _HOSTS = ("10.0.2", "10.0.4", "10.0.6"), (*range(4, 100), *range(101, 255))


@dataclass(frozen=True)
class Product:
    """What is tested: a source tree with its scripts and manual, and the agents that were built from it."""

    tree: Path
    agents: Path


def draw_names(seed: int, nodes: int) -> dict[str, Any]:
    """Return the options of Lab.up() for the names and addresses of a seed."""
    chance = random.Random(f"names {seed}")
    form, hosts = chance.choice(_NAMES), chance.sample(_HOSTS, nodes)
    addresses = [f"{subnet}.{host}" for subnet, host in zip(_SUBNETS, hosts, strict=False)]
    names = [
        form.format(number, address.replace(".", "-"), "1" * number)
        for number, address in enumerate(addresses, 1)
    ]
    return {"node_names": names, "node_hosts": hosts}


@contextlib.contextmanager
def running(name: str, nodes: int, product: Product, **names: Any) -> Iterator[Lab]:
    """Run a lab without resources, whose nodes lose at a power loss what they have not synced."""
    options = {"scenario": "three-zones", "agents": product.agents, "volumes": volume.KINDS}
    with Lab.running(name, nodes=nodes, **options, **names) as lab:
        yield lab


def address(lab: Lab, node: str) -> str:
    """Return a node's own address."""
    return lab.topology.nodes[node].enis[0].ip


def set_up(lab: Lab, product: Product) -> None:
    """Create the databases and load the ready configuration, as the product's own manual says."""
    first, *others = nodes = lab.topology.nodes
    name = postgresql.scenario(lab)
    scenarios = product.tree / "xml" / "scenarios"
    blocks = pages.blocks(pages.section(product.tree / "docs" / f"{name}.md", "Set-up"))
    installation = "".join(each for each in blocks if "/usr/share/" in each or "/usr/lib/" in each)
    listed = " ".join(f"{node}={address(lab, node)}" for node in nodes)
    for node in nodes:
        postgresql.mount_own_ocf_functions(lab, node)
        manual.run(lab, node, installation.replace("/usr/share/ocf-aws/scenarios", str(scenarios)))
        lab.exec(node, "sed", "-i", f's/^nodes=.*/nodes="{listed}"/', SCRIPT)
    lab.exec(first, SCRIPT, "first")
    postgresql.create_table(lab, first)
    for node in others:
        lab.exec(node, SCRIPT, "standby", address(lab, first))
    lab.exec(first, SCRIPT, "stop")
    configuration = _configuration(lab, scenarios / f"{name}.xml")
    lab.exec(first, "pcs", "cluster", "cib-upgrade")
    lab.exec(first, "cibadmin", "--replace", "--scope=configuration", "--xml-text", configuration)
    postgresql.wait_healthy(lab)


def _configuration(lab: Lab, file: Path) -> str:
    """Return a ready configuration with the names and addresses of the lab's nodes."""
    (configuration,) = ET.parse(file).getroot().iterfind("configuration")
    nodes = lab.topology.nodes
    for entry, node in zip(configuration.iterfind("nodes/node"), nodes, strict=True):
        entry.set("uname", node)
    own = {"node_list": " ".join(nodes), "master_ip": ",".join(address(lab, n) for n in nodes)}
    for name, value in own.items():
        for pair in configuration.iterfind(f".//nvpair[@name='{name}']"):
            pair.set("value", value)
    return ET.tostring(configuration, encoding="unicode")


def answer(lab: Lab, node: str, *argv: str) -> str | None:
    """Return the output of a quick command; None if it fails, or if the node is off or silent."""
    try:
        return str(lab.exec(node, *argv, timeout_s=_ANSWER_S).stdout)
    except (LabError, subprocess.TimeoutExpired):
        return None


def view(lab: Lab, nodes: Iterable[str]) -> tuple[str, ET.Element] | None:
    """Return the first of some nodes that has a DC and quorum, and its XML of crm_mon."""
    for node in nodes:
        if text := answer(lab, node, "crm_mon", "--output-as=xml", "--inactive"):
            status = ET.fromstring(text)
            if cluster.has_quorum(status):
                return node, status
    return None


def is_idle(lab: Lab, node: str, status: ET.Element) -> bool:
    """Return whether the cluster has no action under way."""
    (dc,) = status.iterfind("./summary/current_dc")
    return "S_IDLE" in (answer(lab, node, "crmadmin", "--status", dc.attrib["name"]) or "")
