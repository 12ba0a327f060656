# SPDX-License-Identifier: GPL-2.0-or-later
"""What the agents on the active node of a database cost while nothing happens."""

import os
import time
from collections.abc import Iterator
from dataclasses import dataclass

from lab.handle import Lab

# The agents, with the programs that they start, are the children of Pacemaker's executor.
_READ = "cat /proc/$(pgrep -ox pacemaker-execd)/stat; wc -l </var/log/pacemaker/pacemaker.log"
_CHILDREN_TIMES = slice(13, 15)  # of the fields after the name; see proc(5)


@dataclass(frozen=True)
class Cost:
    system: str
    state: str
    cpu_ms_per_s: float
    log_lines: int


def _totals(lab: Lab, node: str) -> tuple[float, float, int]:
    """Return the time, the agents' seconds of the processor, and the lines of Pacemaker's log."""
    stat, lines = lab.exec(node, "sh", "-ec", _READ).stdout.splitlines()
    ticks = sum(map(int, stat.rpartition(")")[2].split()[_CHILDREN_TIMES]))
    return time.monotonic(), ticks / os.sysconf("SC_CLK_TCK"), int(lines)


def measure(active: dict[str, tuple[Lab, str]], state: str, seconds: float) -> Iterator[Cost]:
    """Watch the active nodes of several systems at once, so that all see the same load."""
    before = {system: _totals(*place) for system, place in active.items()}
    time.sleep(seconds)
    for system, place in active.items():
        began, cpu_before_s, lines_before = before[system]
        ended, cpu_s, lines = _totals(*place)
        cpu_ms_per_s = 1000 * (cpu_s - cpu_before_s) / (ended - began)
        yield Cost(system, state, cpu_ms_per_s, lines - lines_before)
