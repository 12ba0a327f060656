# SPDX-License-Identifier: GPL-2.0-or-later
"""Draws stories for a PostgreSQL cluster. The same seed gives the same story.

A commit is rarely lost by one fault. So a story first lets troubles overlap, at most one for each thing
that a commit depends on: the standbys, the volumes, replication and the operator. Then, usually, the
active node fails, or all nodes do.
"""

import random
from dataclasses import dataclass, replace
from enum import Enum

# A role is an index into the nodes, with the one that is active at that moment first.
ACTIVE = 0
_ROLES = ("the active node", "the standby", "the other standby")


class Kind(Enum):
    """What happens. In the text, {node} is a role and {value} a number of VALUES."""

    POWER_LOSS = "{node} loses its power"
    FREEZE = "{node} freezes"
    CUT = "{node} is cut off from the other nodes"
    ISOLATION = "{node} is cut off from the other nodes and from AWS"
    DATABASE_KILLED = "the database of {node} is killed"
    STANDBY_MODE = "{node} is put in standby mode"
    PATCHING = "the cluster is stopped on {node} for patching"
    RESTORE = "{node} is restored from its snapshot"
    REPLACEMENT = "{node} is replaced by a new instance from its snapshot"
    SLOW_VOLUME = "the data volume of {node} has {value} IOPS"
    LONG_CHECKPOINT = "a checkpoint of {node} does not end"
    LAG = "replication to {node} has {value} kbit/s, and a batch job writes"
    REPLICATION_CUT = "replication to {node} is cut"
    MOVE = "the database is moved to {node}"
    CLEANUP = "the resources are cleaned up"
    MAINTENANCE = "the cluster is in maintenance mode"
    PROMOTED_BY_HAND = "a DBA promotes the database of {node}"
    RESTARTED_BY_HAND = "a DBA restarts the database of {node}"
    STOPPED_BY_HAND = "a DBA stops the database of {node}"
    TYPING_ERROR = "a DBA leaves a typing error in postgresql.conf on {node}"
    ALL_POWER_LOSS = "all nodes lose their power"
    ALL_SHUT_DOWN = "all nodes are shut down"
    BOOT = "{node} boots first"


VALUES = {Kind.SLOW_VOLUME: (20, 50, 100), Kind.LAG: (128, 256, 512)}
FROM_SNAPSHOT = (Kind.RESTORE, Kind.REPLACEMENT)
ALL_OFF = (Kind.ALL_POWER_LOSS, Kind.ALL_SHUT_DOWN)
MISTAKES = (Kind.PROMOTED_BY_HAND, Kind.RESTARTED_BY_HAND, Kind.STOPPED_BY_HAND, Kind.TYPING_ERROR)
# The kinds and their weights.
_FAILURES = {
    Kind.POWER_LOSS: 4,
    Kind.ISOLATION: 4,
    Kind.FREEZE: 1,
    Kind.CUT: 1,
    Kind.DATABASE_KILLED: 2,
}
_PLANNED = {Kind.STANDBY_MODE: 24, Kind.PATCHING: 6}
_OF_VOLUMES = {Kind.LONG_CHECKPOINT: 2, Kind.SLOW_VOLUME: 1}
_OF_REPLICATION = {Kind.LAG: 3, Kind.REPLICATION_CUT: 1}
_OF_OPERATORS = {Kind.MOVE: 1, Kind.CLEANUP: 1, Kind.MAINTENANCE: 1}
# These are over when their step is.
_MOMENTARY = (*FROM_SNAPSHOT, Kind.MOVE, Kind.CLEANUP)
# The cluster does not react to these, so there is nothing to wait for.
_UNNOTICED = (Kind.SLOW_VOLUME, Kind.LONG_CHECKPOINT, Kind.LAG, Kind.MAINTENANCE, Kind.TYPING_ERROR)
_LONGEST_PAUSE_S = 8


@dataclass(frozen=True)
class Step:
    """The beginning or the end of a trouble. A trouble ends on the node on which it began."""

    kind: Kind
    role: int = ACTIVE
    value: int = 0
    ends: bool = False
    pause_s: int | None = None  # until the next step; None waits until the cluster has reacted

    def describe(self, node: str | None = None) -> str:
        """Return the step in words, with the name of its node if that is known."""
        role = _ROLES[self.role] + (f" ({node})" if node else "")
        text = self.kind.value.format(node=role, value=self.value)
        return f"end of: {text}" if self.ends else text

    def __str__(self) -> str:
        return self.describe() + ("" if self.pause_s is None else f", and {self.pause_s} s pass")


def draw(seed: int, nodes: int) -> list[Step]:
    """Return the story of a seed for two or three nodes."""
    chance = random.Random(f"story {seed} {nodes}")
    steps: list[Step] = []
    while len(steps) < 2:
        steps = _overlapping_troubles(chance, nodes)
        steps += _failures(chance, nodes, any(step.kind in FROM_SNAPSHOT for step in steps))
    if chance.random() < 0.7:
        _add_mistake(chance, steps, nodes)
    return [replace(step, pause_s=_pause(chance, step)) for step in steps]


def _pick(chance: random.Random, kinds: dict[Kind, int]) -> Kind:
    return chance.choices(list(kinds), list(kinds.values()))[0]


def _overlapping_troubles(chance: random.Random, nodes: int) -> list[Step]:
    """Return the troubles before the last failure. Their times count in phases: a node leaves at 1, and
    returns at 2 if at all. Each trouble begins most often in the phase in which it can do harm.
    """
    timed: list[tuple[float, Step]] = []

    def add(kinds: dict[Kind, int], role: int, begins: float, ends: float | None) -> None:
        kind = _pick(chance, kinds)
        step = Step(kind, role, chance.choice(VALUES.get(kind, (0,))))
        timed.append((begins, step))
        if ends is not None and kind not in _MOMENTARY:
            timed.append((ends, replace(step, ends=True)))

    def add_in_phase(kinds: dict[Kind, int], role: int, weights: list[int], ends: float) -> None:
        begins = chance.choices(range(3), weights)[0] + chance.random()
        add(kinds, role, begins, chance.uniform(begins, 3) if happens(ends) else None)

    def happens(probability: float) -> bool:
        return chance.random() < probability

    standby = chance.randrange(1, nodes)
    if happens(0.95):
        # While the standby of two nodes is away nothing can take over, so it returns more often.
        returns = 2 if happens(0.9 if nodes == 2 else 0.2) else None
        if happens(0.1):
            add(_PLANNED | _FAILURES, ACTIVE, 1, returns)
        else:
            # Never the active node: an older copy of it lacks commits that may be nowhere else.
            add(_PLANNED | _FAILURES | dict.fromkeys(FROM_SNAPSHOT, 2), standby, 1, returns)
    if happens(0.9):
        add_in_phase(_OF_VOLUMES, ACTIVE if happens(0.9) else standby, [1, 10, 1], ends=0.1)
    if happens(0.9):
        if nodes > 2 and happens(0.85):
            add_in_phase(_OF_REPLICATION, nodes - standby, [10, 1, 1], ends=0.1)
        else:
            add_in_phase(_OF_REPLICATION, standby, [1, 1, 10], ends=0.1)
    if happens(0.3):
        add_in_phase(_OF_OPERATORS, chance.randrange(1, nodes), [1, 1, 1], ends=1)
    return [step for _time, step in sorted(timed, key=lambda each: each[0])]


def _failures(chance: random.Random, nodes: int, restored: bool) -> list[Step]:
    (ending,) = chance.choices(("one", "two", "all", "none"), (11, 4, 4, 1))
    if ending == "none":
        return []
    if ending == "all":
        steps = [Step(chance.choices(ALL_OFF, (3, 1))[0])]
        if not restored and chance.random() < 0.6:
            steps.append(Step(chance.choice(FROM_SNAPSHOT), chance.randrange(1, nodes)))
        elif chance.random() < 0.7:
            steps.append(Step(Kind.BOOT, chance.randrange(nodes)))
        return steps
    steps = [Step(_pick(chance, _FAILURES))]
    if ending == "two":
        steps.append(Step(_pick(chance, _FAILURES), chance.randrange(nodes)))
    return steps


def _add_mistake(chance: random.Random, steps: list[Step], nodes: int) -> None:
    """Insert a mistake of a DBA before the last failure."""
    kinds = [step.kind for step in steps]
    # A database that was promoted by hand counts as absent. Beside one that was restored, or after
    # all nodes were off, only an operator who accepts a loss could go on.
    may_promote = not any(kind in (*FROM_SNAPSHOT, *ALL_OFF) for kind in kinds)
    kind = chance.choice(
        [each for each in MISTAKES if may_promote or each != Kind.PROMOTED_BY_HAND]
    )
    role = chance.randrange(1 if kind == Kind.PROMOTED_BY_HAND else 0, nodes)
    last = next((index for index, each in enumerate(kinds) if each in ALL_OFF), len(steps) - 1)
    steps.insert(chance.randint(0, last), Step(kind, role))


def _pause(chance: random.Random, step: Step) -> int | None:
    if step.kind in _UNNOTICED or step.kind in ALL_OFF:
        return chance.randint(1, 3)
    return chance.randint(0, _LONGEST_PAUSE_S) if chance.random() < 0.1 else None
