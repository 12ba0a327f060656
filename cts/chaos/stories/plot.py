# SPDX-License-Identifier: GPL-2.0-or-later
"""Draws a story: a cluster of two nodes, and what happens to it. A seed and a number decide it.

A story is a few rounds of chores, each followed by an accident. Chores are the planned work of an
operator and quiet changes at AWS; they fence nobody, and what they leave behind stays. Any step may
follow any other, so the story knows nothing of the faults that it may find.
"""

import random
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from typing import Any

ROUNDS = (2, 3)
CHORES_IN_A_ROUND = (1, 3)
# Steps that concern the same node build on each other.
SAME_NODE = 0.8

_NODE_NAMES = (
    ("{word}1", "{word}10"),
    ("{word}-a", "{word}-c"),
    ("{word}01.corp.example", "{word}02.corp.example"),
    ("PRD{word}01", "PRD{word}02"),
    ("ip-{0}", "ip-{1}"),
    ("ip-{0}.{regions[0]}.compute.internal", "ip-{1}.{regions[1]}.compute.internal"),
)
_RESOURCE_NAMES = ("{word}-{role}", "rsc_{role}_{word}_00", "{word}.{role}", "{role}")
_WORDS = ("db", "sap", "node", "billing", "mq", "hana")
_NETWORKS = ("10.1", "10.200", "172.20", "192.168", "100.64")
_REGIONS = ("ap-northeast-1", "ap-northeast-3")
# The subnets of the two nodes in the lab's scenarios, by the number of regions.
_SUBNETS = {1: ("10-0-2", "10-0-4"), 2: ("10-0-2", "10-2-2")}


@dataclass(frozen=True)
class Setting:
    """The cluster of a story."""

    regions: int
    nodes: tuple[str, ...]
    hosts: tuple[int, ...]  # the last byte of each node's address
    address: str  # of the service
    resources: dict[str, str]  # the names of the "group", its "vip" and "service", and of "fence"
    names: str  # what names the instances for the fence devices: "nothing", "map" or "tag"
    skip_race_check: bool
    one_device: bool  # for both nodes
    delay: str  # of fencing: for one "node", or by "priority" for the node with the service


@dataclass(frozen=True)
class Step:
    """A chore or an accident: a method of chores.Chores or accidents.Accidents with its arguments."""

    kind: str
    node: str
    arguments: dict[str, Any] = field(default_factory=dict)

    def __str__(self) -> str:
        given = "".join(f" {name}={value}" for name, value in self.arguments.items())
        return f"{self.kind} {self.node}{given}"


@dataclass(frozen=True)
class Story:
    """A cluster, and the steps that are played in it."""

    setting: Setting
    steps: tuple[Step, ...]

    def __str__(self) -> str:
        setting = " ".join(f"{name}={value}" for name, value in asdict(self.setting).items())
        return "\n".join([setting, *(f"    {step}" for step in self.steps)])


# The arguments of a step: each is one of some values, or is drawn by a function.
Choices = dict[str, tuple[Any, ...] | Callable[[random.Random], Any]]
YES_OR_NO = (True, False)


def _errors(rng: random.Random) -> dict[str, Any] | None:
    """Return errors of EC2 that begin with an accident, or None."""
    if rng.random() < 0.5:
        return None
    kind = rng.choice(("e503", "e503", "e500", "throttle", "reset", "html502", "lost", "hang"))
    action = rng.choice((None, "StopInstances", "StopInstances", "DescribeInstances"))
    return {"kind": kind, "action": action, "seconds": rng.randint(10, 35)}


# How the operator replaces an instance, and whether map and tags are corrected.
_REPLACEMENT: Choices = {"from_snapshot": YES_OR_NO, "renamed": (True, False, False)}
_ACCIDENT: Choices = {"errors": _errors}

# Each kind of step with its weight.
CHORES: dict[str, tuple[int, Choices]] = {
    "replace": (8, {"predecessor": ("terminated", "stopped"), **_REPLACEMENT}),
    "restore": (1, {}),
    "back_up": (1, {}),
    "try_backup": (1, {}),
    "rename": (1, {}),
    "launch_copy": (1, {"stopped": YES_OR_NO}),
    "standby": (1, {}),
    "move": (2, {}),
    "cleanup": (1, {}),
    "maintenance": (1, {"restart": YES_OR_NO}),
    "patch": (4, {"stop_instance": (True, True, False)}),
    "rest": (1, {"seconds": (10, 35)}),
    "instance_kind": (4, {"kind": ("xen", "spot-persistent", "spot-persistent", "on-demand")}),
    "slow_stops": (5, {"seconds": (4, 10, 20), "os_shutdown": (True, False, False)}),
    "stale_reads": (3, {"seconds": (5, 20, 30)}),
    "large_account": (1, {"instances": (3000, 10000)}),
}
ACCIDENTS: dict[str, tuple[int, Choices]] = {
    "split": (6, _ACCIDENT),
    "isolate": (2, _ACCIDENT),
    "freeze": (2, _ACCIDENT),
    "fence": (2, _ACCIDENT),
    "crash": (1, _ACCIDENT),
    "retire": (1, _ACCIDENT),
    "hibernate": (1, _ACCIDENT | _REPLACEMENT),
    "terminate": (
        3,
        {"address": ("unused", "reused", "reused later", "successor"), **_ACCIDENT, **_REPLACEMENT},
    ),
}


def draw(seed: int, number: int) -> Story:
    """Return one of the stories of a seed."""
    rng = random.Random(f"{seed}/{number}")
    setting = _setting(rng)
    nodes = rng.sample(setting.nodes, 2)

    def step(kinds: dict[str, tuple[int, Choices]]) -> Step:
        (kind,) = rng.choices(list(kinds), [weight for weight, _choices in kinds.values()])
        arguments = {
            name: values(rng) if callable(values) else rng.choice(values)
            for name, values in kinds[kind][1].items()
        }
        return Step(kind, nodes[rng.random() > SAME_NODE], arguments)

    steps = []
    for _round in range(rng.randint(*ROUNDS)):
        steps += [step(CHORES) for _ in range(rng.randint(*CHORES_IN_A_ROUND))]
        steps.append(step(ACCIDENTS))
    return Story(setting, tuple(steps))


def _setting(rng: random.Random) -> Setting:
    regions = rng.choice((1, 1, 2))
    word = rng.choice(_WORDS)
    # AWS reserves the first four addresses of a subnet, and the lab's client has 100.
    hosts = tuple(rng.sample([*range(5, 100), *range(101, 255)], 2))
    dashed = [f"{subnet}-{host}" for subnet, host in zip(_SUBNETS[regions], hosts, strict=True)]
    places = (_REGIONS[0], _REGIONS[regions - 1])
    form = rng.choice(_RESOURCE_NAMES)
    return Setting(
        regions=regions,
        nodes=tuple(
            name.format(*dashed, word=word, regions=places) for name in rng.choice(_NODE_NAMES)
        ),
        hosts=hosts,
        address=f"{rng.choice(_NETWORKS)}.{rng.randrange(256)}.{rng.randrange(1, 255)}",
        resources={
            role: form.format(word=word, role=role) for role in ("group", "vip", "service", "fence")
        },
        names=rng.choice(("nothing", "map", "tag")),
        skip_race_check=rng.random() < 0.2,
        one_device=regions == 1 and rng.choice(YES_OR_NO),
        delay=rng.choice(("node", "priority")),
    )
