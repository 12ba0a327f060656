# SPDX-License-Identifier: GPL-2.0-or-later
"""The resources that the clusters of a lab have had, also those that were deleted since.

Pacemaker's scheduler saves the CIB of each transition. These files are read, not the live CIB, so
that the cluster may be split or off. Of machines, whose disks this host cannot read, only the live
CIB counts.
"""

import bz2
import ipaddress
import re
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import dataclass

from lab.handle import Lab
from lab.history import node_directory
from lab.machines import guest

Network = ipaddress.IPv4Network | ipaddress.IPv6Network


@dataclass(frozen=True)
class Resource:
    """One version of a primitive."""

    name: str
    is_fence_device: bool
    is_clone: bool
    parameters: tuple[tuple[str, str], ...]

    def values(self, *names: str) -> list[str]:
        """Return the items of some parameters, which may be lists."""
        given = (value for name, value in self.parameters if name in names)
        return [item for value in given for item in re.split(r"[\s,;、]+", value) if item]

    def networks(self, *names: str) -> set[Network]:
        """Return the addresses and CIDR blocks among the items of some parameters."""
        return {found for item in self.values(*names) if (found := network(item))}


def network(text: str) -> Network | None:
    """Return an address or a CIDR block as a network; None for any other text."""
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError:
        return None


def resources(lab: Lab, since: float) -> set[Resource]:
    """Return all versions of resources from a time of the monotonic clock on."""
    wall = since + time.time() - time.monotonic()
    found: set[Resource] = set()
    for name in lab.topology.nodes:
        if lab.is_running(name) and guest.is_reachable(lab.files, name):
            live = lab.exec(name, "cibadmin", "--query", check=False)
            if live.returncode == 0:
                found.update(_of_cib(ET.fromstring(live.stdout)))
        directory = node_directory(lab, name, "var-lib-pacemaker") / "pengine"
        saved = sorted((file.stat().st_mtime, file) for file in directory.glob("pe-*.bz2"))
        # The last earlier file has the configuration of the beginning.
        first = max(0, sum(written < wall for written, _file in saved) - 1)
        for _written, file in saved[first:]:
            try:
                cib = ET.fromstring(bz2.decompress(file.read_bytes()))
            except ValueError, OSError, ET.ParseError:
                continue  # it is being written, or its node lost the power meanwhile
            found.update(_of_cib(cib))
    return found


def _of_cib(cib: ET.Element) -> Iterator[Resource]:
    section = "./configuration/resources"
    cloned = set(cib.findall(f"{section}/clone//primitive"))
    templates = {each.get("id"): each for each in cib.findall(f"{section}/template")}
    for primitive in cib.findall(f"{section}//primitive"):
        parts = [primitive, templates.get(primitive.get("template"), primitive)]
        pairs = (pair for part in parts for pair in part.findall("./instance_attributes/nvpair"))
        yield Resource(
            name=primitive.attrib["id"],
            is_fence_device=any(part.get("class") == "stonith" for part in parts),
            is_clone=primitive in cloned,
            parameters=tuple(sorted({(p.get("name", ""), p.get("value", "")) for p in pairs})),
        )
