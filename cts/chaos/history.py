# SPDX-License-Identifier: GPL-2.0-or-later
"""The record of a run, from clients, AWS and the cluster, as data that can be saved as JSON.

All times are seconds since the start of the run. Periods that were still open at its end have that
as their end.
"""

import dataclasses
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any, get_args, get_origin, get_type_hints

from lab.history import ActivePeriod, Alarm, Failure, NodeEvent, Operation
from lab.watchdog import Reset


@dataclass(frozen=True)
class AnswerPeriod:
    """A period in which `who` answered a client's requests; None stands for no answer."""

    began: float
    ended: float
    who: str | None


@dataclass(frozen=True)
class AwsOwners:
    """The nodes that AWS leads a group's clients to from a time on; None stands for no node."""

    t: float
    nodes: tuple[str | None, ...]


@dataclass(frozen=True)
class FinalOwners:
    """The owner of a group after all failures have been undone, by cluster, AWS and client."""

    cluster: str | None
    aws: tuple[str | None, ...]
    client: tuple[str | None, ...]

    @property
    def agreed(self) -> bool:
        """Whether all three name the same node."""
        return self.cluster is not None and set(self.aws) == {self.cluster} == set(self.client)


@dataclass(frozen=True)
class Group:
    """A group of resources with its record."""

    name: str
    resources: tuple[str, ...]  # in the order of their start
    nodes: tuple[str, ...]  # the nodes on which it may run
    answers: tuple[AnswerPeriod, ...]
    shown: tuple[AwsOwners, ...]
    holdings: dict[str, tuple[ActivePeriod, ...]]  # of each resource, by their start
    end: FinalOwners
    client: str = ""  # the machine of the client
    lag_s: float = 0.0  # how late the lab's profile lets packets follow the group
    reset_connections: tuple[tuple[float, ...], ...] = ()  # when each was opened, and reset
    follows_address: bool = False  # its clients depend on neither DNS nor a load balancer


@dataclass(frozen=True)
class PlayedEvent:
    """An executed event of the schedule. `nodes` are the nodes it was applied to."""

    kind: str
    target: str
    nodes: tuple[str, ...]
    params: dict[str, Any]
    began: float
    ended: float

    def __str__(self) -> str:
        where = f" ({', '.join(self.nodes)})" if self.nodes and self.nodes != (self.target,) else ""
        given = "".join(f" {k}={v}" for k, v in self.params.items() if v not in (None, False))
        return f"{self.kind} {self.target}{where}{given}"


@dataclass(frozen=True)
class Power:
    """A node was switched: "off" also after a power loss, "on" when it started to boot."""

    t: float
    node: str
    state: str


@dataclass(frozen=True)
class Told:
    """An event as `ocf-aws history --json` has it."""

    id: str
    kind: str
    service: str | None
    left: str | None
    to: str | None
    began: float
    ended: float
    outage: float | None
    outage_is: str | None
    cause: dict[str, Any]


@dataclass(frozen=True)
class History:
    """The complete record of a run."""

    seed: int
    ended: float
    nodes: tuple[str, ...]
    groups: tuple[Group, ...]
    troubles: tuple[PlayedEvent, ...]
    operations: tuple[Operation, ...] = ()  # starts and stops
    failures: tuple[Failure, ...] = ()
    verdicts: tuple[NodeEvent, ...] = ()  # nodes that were lost or fenced
    stopped: tuple[NodeEvent, ...] = ()  # nodes whose instance EC2 has reported as stopped
    power: tuple[Power, ...] = ()
    broken: tuple[float, ...] = ()  # times of a cleanup by the operator
    missed: tuple[PlayedEvent, ...] = ()  # kill-agent events that found no action to kill
    regions: dict[str, str] = dataclasses.field(default_factory=dict)  # the region of each node
    left: tuple[str, ...] = ()  # processes and files that should not exist
    alarms: tuple[Alarm, ...] = ()  # attributes reach-RESOURCE that were set to 0
    # The time that fencing takes if EC2 does not stop a node; 0 in a cluster without watchdogs.
    second_level_s: float = 0.0
    resets: tuple[Reset, ...] = ()  # nodes that were reset by their watchdogs
    audited: tuple[str, ...] = ()  # the violations that harness.audit has found
    # The history on each node at the end.
    told: dict[str, tuple[Told, ...]] = dataclasses.field(default_factory=dict)

    @property
    def fencings(self) -> list[NodeEvent]:
        """The nodes that were fenced, also before the run."""
        return [verdict for verdict in self.verdicts if verdict.what == "fenced"]

    def save(self, file: Path) -> None:
        """Write the record as JSON."""
        file.write_text(json.dumps(dataclasses.asdict(self), indent=1))

    @classmethod
    def load(cls, file: Path) -> History:
        """Read a file written by save()."""
        return _made(cls, json.loads(file.read_text()))


def _made(kind: Any, value: Any) -> Any:
    """Create a value of a type in this file from its JSON."""
    if isinstance(kind, type) and dataclasses.is_dataclass(kind):
        fields = get_type_hints(kind)
        return kind(**{name: _made(fields[name], each) for name, each in value.items()})
    if get_origin(kind) is tuple:
        return tuple(_made(get_args(kind)[0], each) for each in value)
    if get_origin(kind) is dict:
        return {key: _made(get_args(kind)[1], each) for key, each in value.items()}
    return value
