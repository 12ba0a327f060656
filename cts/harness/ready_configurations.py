# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the recorded configurations, and validates them as the manual says."""

import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path

from lab.handle import Lab
from lab.state import TEMPLATES


def files(pattern: str = "*.xml") -> list[Path]:
    """Return the ready files that match a pattern. There is at least one."""
    found = sorted(TEMPLATES.glob(pattern))
    assert found, f"there is no {TEMPLATES / pattern}"
    return found


def findings(
    lab: Lab,
    cluster: str | None = None,
    may_run: Callable[[str, str], bool] = lambda _resource, _node: True,
) -> list[str]:
    """Validate each ocf:aws resource on each node of a cluster on which it may run; return all lines
    but the good ones.

    `cluster` is required in a lab with several clusters.
    """
    nodes = list(lab.topology.cluster(cluster))
    query = ["cibadmin", "--query", "--scope", "resources"]
    resources = ET.fromstring(lab.exec(nodes[0], *query).stdout)
    names = [found.get("id", "") for found in resources.iterfind(".//primitive[@provider='aws']")]
    assert names
    found = []
    for node in nodes:
        for name in filter(lambda name: may_run(name, node), names):
            validate = ["OCF_CHECK_LEVEL=10", "crm_resource", "--resource", name, "--validate"]
            done = lab.exec(node, "env", *validate, check=False)
            lines = (done.stdout + done.stderr).splitlines()
            good = [line for line in lines if line.startswith("ok: ")]
            assert good, f"{name} on {node}: {lines}"
            headline = f"Operation validate for {name} "
            found += [
                f"{name} on {node}: {line}"
                for line in lines
                if line and line not in good and not line.startswith(headline)
            ]
    return found
