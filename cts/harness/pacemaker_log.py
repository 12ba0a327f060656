# SPDX-License-Identifier: GPL-2.0-or-later
"""What Pacemaker did last, for the report of a failed test. CI keeps only the output."""

import re

from lab import node, volume
from lab.handle import Lab
from lab.state import LabError

EVENT = re.compile(r"^\w+ \d+ (\S+) .*?\t((?:notice|warning|error|crit): .{,120})", re.MULTILINE)
LINES = 25


def last_events(lab: Lab) -> list[tuple[str, str]]:
    """Return a title and the last events for each node."""
    return [(f"Pacemaker on {name}", _events(lab, name)) for name in lab.topology.nodes]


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
