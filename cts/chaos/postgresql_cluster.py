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

from harness import replicated_postgresql as postgresql
from lab import cluster, volume
from lab.handle import Lab
from lab.state import TEMPLATES, LabError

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
    """What is tested: the directories of the ready configurations and of the agents."""

    templates: Path
    agents: Path

    @classmethod
    def of(cls, agents: Path) -> Product:
        """The build of a release up to 0.4.0 has templates of its own."""
        own = agents.with_name("scenarios")
        return cls(own if own.is_dir() else TEMPLATES, agents)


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
    """Create the databases and load the product's ready configuration."""
    # The first CIB of the lab has an older schema than that of a new cluster.
    lab.exec(next(iter(lab.topology.nodes)), "pcs", "cluster", "cib-upgrade")
    postgresql.prepare(lab)
    postgresql.load(lab, product.templates)


def answer(lab: Lab, node: str, *argv: str) -> str | None:
    """Return the output of a quick command; None if it fails, or if the node is off or silent."""
    try:
        return str(lab.exec(node, *argv, timeout_s=_ANSWER_S).stdout)
    except LabError, subprocess.TimeoutExpired:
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
