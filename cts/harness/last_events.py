# SPDX-License-Identifier: GPL-2.0-or-later
"""What the nodes did last, for the report of a failed test. CI keeps only the output."""

import re

from lab import node, volume
from lab.handle import Lab
from lab.state import LabError

EVENT = re.compile(r"^\w+ \d+ (\S+) .*?\t((?:notice|warning|error|crit): .{,120})", re.MULTILINE)
LINES = 25
PANIC = re.compile(r"^Kernel panic .*(?:\n(?:CPU:|Stack:|Call Trace:| ).*)*", re.MULTILINE)


def of_nodes(lab: Lab) -> list[tuple[str, str]]:
    """Return a title and a text for each node's Pacemaker, and for each panic of a machine."""
    try:
        nodes = lab.topology.nodes
    except (LabError, OSError) as error:
        # A teardown that has failed leaves a part of the lab.
        return [(f"Lab {lab.name}", f"its nodes cannot be listed: {error}")]
    events = [(f"Pacemaker on {name}", _events(lab, name)) for name in nodes]
    return events + [(f"Kernel of {name}", one) for name in nodes for one in _panics(lab, name)]


def _panics(lab: Lab, name: str) -> list[str]:
    """To the cluster, a fault of user-mode Linux looks like the loss of a node."""
    console = lab.files.node(name) / "console.log"
    return PANIC.findall(console.read_text(errors="replace")) if console.exists() else []


def _events(lab: Lab, name: str) -> str:
    try:
        log = _log(lab, name)
    except (LabError, OSError) as error:
        return f"its log cannot be read: {error}"
    return "\n".join(map(" ".join, EVENT.findall(log)[-LINES:]))


def _log(lab: Lab, name: str) -> str:
    """A log on a root volume can be read only while its node runs."""
    logs = lab.files.dir / "nodes" / name / "log"
    if volume.ROOT in volume.kinds_of(lab.files, name):
        lab.release_volume(name, volume.ROOT)
        logs = node.path_in(lab.files, name, "/var/log")
    return (logs / "pacemaker" / "pacemaker.log").read_text(errors="replace")
