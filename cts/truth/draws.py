# SPDX-License-Identifier: GPL-2.0-or-later
"""Draws faults and kinds of service from a seed."""

import fnmatch
import random
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from truth import aws_faults, cluster_faults, node_faults
from truth.fault import ALL, Fault

FAULTS = (*node_faults.FAULTS, *cluster_faults.FAULTS, *aws_faults.FAULTS)


@dataclass(frozen=True)
class Draw:
    number: int
    kind: str
    fault: Fault

    def __str__(self) -> str:
        return f"{self.number:03}-{self.kind}-{self.fault.name}"


def draw(
    seed: int, count: int | None, patterns: Sequence[str] = (), kinds: Sequence[str] = ALL
) -> list[Draw]:
    """No fault comes again before all have come, and it gets its kind that has the fewest draws.

    Without a count each fault comes once. Raises ValueError for a pattern that selects nothing.
    """
    possible = {fault.name: fault for fault in FAULTS if set(fault.kinds) & set(kinds)}
    names: set[str] = set()
    for pattern in patterns or ["*"]:
        if not (matches := fnmatch.filter(possible, pattern)):
            raise ValueError(f"no fault matches '{pattern}'; there are {', '.join(possible)}")
        names.update(matches)
    chance, used = random.Random(seed), Counter[str]()
    left: list[str] = []
    draws = []
    for number in range(1, (count or len(names)) + 1):
        left = left or chance.sample(sorted(names), len(names))
        fault = possible[left.pop()]
        suited = [kind for kind in fault.kinds if kind in kinds]
        kind = min(chance.sample(suited, len(suited)), key=used.__getitem__)
        used[kind] += 1
        draws.append(Draw(number, kind, fault))
    return draws
