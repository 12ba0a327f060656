# SPDX-License-Identifier: GPL-2.0-or-later
"""Records a run in a lab, and creates its history from the lab's files."""

import contextlib
import itertools
import re
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from collections.abc import Set as AbstractSet
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, BinaryIO

from harness.agent_runner import ASIDE, Runner
from harness.all_agents_cluster import AllAgentsCluster
from harness.all_agents_cluster import Group as Configured
from harness.events import ask, wait_recorded
from harness.service_watch import STEADY_ANSWERS, Watch
from lab import client, history
from lab.cluster import watchdog_fencing
from lab.handle import Lab
from lab.history import ActivePeriod
from lab.process import PROC, Process
from lab.state import LabError, until

from chaos.action_killer import EXECUTOR
from chaos.history import (
    AnswerPeriod,
    AwsOwners,
    FinalOwners,
    Group,
    History,
    PlayedEvent,
    Power,
    Told,
)
from chaos.play import CHAOS

OWNERS = "owners"
# Events after which AWS may lead clients to another node.
_LEADS = (b'"kind": "aws"', b'"kind": "health"')
_LOOK_S = 0.25
# After all failures are undone: time for monitors, the TTL, clients and one failure-timeout.
AGREE_S = 150
# The tickles after a start take a minute. No action takes as long, except a start that waits for AWS.
ENDED_S = 75
LISTENER = "nlb-health-probe"
# The agents that reset connections, and the setting that makes packets follow each agent late.
_RESETTING = {
    "route-table-vip": "route_delay_s",
    "transit-gateway-vip": "route_delay_s",
    "secondary-ip": "address_delay_s",
    "elastic-ip": "association_delay_s",
}
_LAGS = _RESETTING | {LISTENER: "balancer_delay_s"}
# The servers close a silent connection after a minute.
_IDLE_EVERY_S, _IDLE_S = 2.0, 50.0


# --- during the run ------------------------------------------------------------------------------


@contextmanager
def owners_recorded(cluster: AllAgentsCluster) -> Iterator[None]:
    """Add the owner of each group at AWS to the lab's event record after each change."""
    lab, over = cluster.lab, threading.Event()
    seen: dict[str, tuple[str | None, ...]] = {}

    def look() -> None:
        for name, group in cluster.groups.items():
            now = _sorted(group.owners(lab))
            if now != seen.get(name):
                seen[name] = now
                lab.files.event(OWNERS, group=name, nodes=now)

    def watch(events: BinaryIO) -> None:
        incomplete = b""  # the last line, as far as it has been written
        while not over.wait(_LOOK_S):
            added, _, incomplete = (incomplete + events.read()).rpartition(b"\n")
            if any(kind in added for kind in _LEADS):
                look()

    with open(lab.files.events_jsonl, "rb") as events, ThreadPoolExecutor(1) as pool:
        look()
        watching = pool.submit(watch, events)
        try:
            yield
        finally:
            over.set()
        watching.result()


@contextmanager
def idle_clients(cluster: AllAgentsCluster, records: dict[str, Path]) -> Iterator[None]:
    """Keep connections of all ages open to the groups whose agents reset connections."""
    with contextlib.ExitStack() as stack:
        for name, group in cluster.groups.items():
            if group.agent in _RESETTING:
                url, file = f"idle:{group.url.partition(':')[2]}", _idle_record(records[name])
                asking = cluster.lab.asking(url, file, group.client, None, _IDLE_EVERY_S, _IDLE_S)
                stack.enter_context(asking)
        yield


def _idle_record(record: Path) -> Path:
    return record.with_suffix(".idle.jsonl")


# --- end of the run ------------------------------------------------------------------------------


def wait_agreed(cluster: AllAgentsCluster, records: dict[str, Path]) -> dict[str, FinalOwners]:
    """Return the owners of each group at the end, as soon as all agree or after AGREE_S."""
    watches = {
        name: Watch(cluster.lab, group, records[name]) for name, group in cluster.groups.items()
    }
    ends: dict[str, FinalOwners] = {}

    def agreed() -> bool:
        ends.update({name: _end(watch) for name, watch in watches.items()})
        return all(end.agreed for end in ends.values())

    # If they do not agree, judge.py reports it.
    with contextlib.suppress(LabError):
        until(agreed, AGREE_S, "the cluster, AWS and the clients to agree", 1)
    return ends


def _end(watch: Watch) -> FinalOwners:
    last = {request.who for request in watch.requests[-STEADY_ANSWERS:]}
    active = None
    # Possibly no node is online.
    with contextlib.suppress(LabError):
        active = watch.active
    return FinalOwners(active, _sorted(watch.group.owners(watch.lab)), _sorted(last))


def _sorted(names: AbstractSet[str | None]) -> tuple[str | None, ...]:
    return tuple(sorted(names, key=str))


def find_remains(cluster: AllAgentsCluster, ends: dict[str, FinalOwners]) -> tuple[str, ...]:
    """Return processes of agents that no action waits for, and temporary files, if they stay."""
    lab = cluster.lab
    listening = {
        ends[name].cluster
        for name, group in cluster.groups.items()
        if LISTENER in group.agents.values()
    }
    agents = sorted({agent for group in cluster.groups.values() for agent in group.agents.values()})

    return lasting(
        lambda: [
            what for node in lab.topology.nodes for what in _left_on(lab, node, agents, listening)
        ],
        ENDED_S,
    )


def lasting(look: Callable[[], list[str]], timeout_s: float) -> tuple[str, ...]:
    """Return the result of the last look, which is the first empty one or that at the timeout.

    Another look after an empty one could find an agent that instance-health is just validating.
    """
    found: list[str] = []

    def is_empty() -> bool:
        found[:] = look()
        return not found

    with contextlib.suppress(LabError):
        until(is_empty, timeout_s, "the agents to end", 0.5)
    return tuple(found)


def _left_on(lab: Lab, node: str, agents: list[str], listening: set[str | None]) -> Iterator[str]:
    for agent in agents:
        runner = Runner(lab, agent)
        alone = [process for process in runner.processes(node) if not _has_executor(process)]
        # A start leaves one listener running intentionally.
        allowed = 1 if agent == LISTENER and node in listening else 0
        for process in alone[allowed:]:
            yield f"a process of {agent}, {process.pid}, is left on {node}"
    # All agents share one directory.
    for file in runner.state_dir(node).glob(ASIDE):
        yield f"the temporary file {file.name} is left on {node}"


def _has_executor(process: Process) -> bool:
    """Return whether Pacemaker's executor waits for the process, or the process has ended."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        status = _proc(process.pid, "status")
        parent = re.search(r"^PPid:\s*(\d+)$", status, re.MULTILINE)
        assert parent is not None, status
        return _proc(int(parent[1]), "comm").strip() == EXECUTOR
    return True


def _proc(pid: int, file: str) -> str:
    return (PROC / str(pid) / file).read_text()


# --- after the run -------------------------------------------------------------------------------


def read(
    cluster: AllAgentsCluster,
    seed: int,
    began: float,
    records: dict[str, Path],
    ends: dict[str, FinalOwners],
    left: tuple[str, ...],
) -> History:
    """Return the history of a run that began at a time of the monotonic clock and ends now."""
    lab = cluster.lab
    events = [event | {"t": event["t"] - began} for event in lab.files.events()]
    played = [event for event in events if event["kind"] == CHAOS]
    ended = time.monotonic() - began

    def since(found: Iterable[Any]) -> tuple[Any, ...]:
        return tuple(replace(each, t=each.t - began) for each in found)

    return History(
        seed=seed,
        ended=ended,
        nodes=tuple(lab.topology.nodes),
        groups=tuple(
            _group(lab, group, events, records[name], ends[name], (began, ended))
            for name, group in cluster.groups.items()
        ),
        troubles=tuple(_troubles(played, ended)),
        operations=since(history.operations(lab)),
        failures=since(history.failures(lab)),
        verdicts=since(history.verdicts(lab)),
        stopped=since(history.stops(lab)),
        power=tuple(_power(events)),
        missed=tuple(
            PlayedEvent(event["what"], event["target"], (), event["params"], event["t"], event["t"])
            for event in played
            if event["phase"] == "missed"
        ),
        regions={name: member.region for name, member in lab.topology.nodes.items()},
        broken=tuple(event["t"] for event in played if event["phase"] == "broken"),
        left=left,
        alarms=since(history.alarms(lab)),
        second_level_s=_second_level_s(lab),
        resets=since(lab.resets()),
    )


def read_told(lab: Lab, began: float, file: Path) -> dict[str, tuple[Told, ...]]:
    """Return the history that each node tells, and save it as text."""
    first = next(iter(lab.topology.nodes))
    zero = time.time() - time.monotonic() + began
    # If an event stays unrecorded, the judge reports it.
    with contextlib.suppress(LabError):
        wait_recorded(lab, first)
    file.write_text(lab.exec(first, "ocf-aws", "history").stdout)

    def told(event: dict[str, Any]) -> Told:
        same = ("id", "kind", "service", "to", "outage", "outage_is", "cause")
        times = {name: event[name] - zero for name in ("began", "ended")}
        return Told(left=event["from"], **times, **{name: event[name] for name in same})

    return {node: tuple(map(told, ask(lab, node)["events"])) for node in lab.topology.nodes}


def _second_level_s(lab: Lab) -> float:
    fencing = watchdog_fencing(lab.topology, lab.topology.nodes)
    if fencing is None:
        return 0.0
    return fencing.values["next_level_after"] + fencing.values["stonith_watchdog_timeout"]


def _group(
    lab: Lab,
    group: Configured,
    events: list[dict[str, Any]],
    record: Path,
    end: FinalOwners,
    run: tuple[float, float],
) -> Group:
    began, ended = run
    shown = [event for event in events if event["kind"] == OWNERS and event["group"] == group.name]
    idle = client.read(_idle_record(record)) if group.agent in _RESETTING else []
    return Group(
        name=group.name,
        resources=tuple(group.resources),
        nodes=group.nodes,
        answers=tuple(_answers(client.read(record), *run)),
        shown=tuple(AwsOwners(event["t"], tuple(event["nodes"])) for event in shown),
        holdings={
            resource: tuple(
                ActivePeriod(held.node, held.began - began, min(held.ended - began, ended))
                for held in sorted(
                    history.active_periods(lab, resource), key=lambda held: held.began
                )
            )
            for resource in group.resources
        },
        end=end,
        client=group.client,
        follows_address=group.agent in _RESETTING,
        lag_s=lab.control.settings()[_LAGS[group.agent]] if group.agent in _LAGS else 0.0,
        reset_connections=tuple(
            (one.t - began, one.t + one.ms / 1000 - began)
            for one in idle
            if one.error == client.RESET
        ),
    )


def _answers(requests: list[client.Request], began: float, ended: float) -> Iterator[AnswerPeriod]:
    """Return the periods in which each node answered; each ends where the next one begins."""
    seen = [request for request in requests if 0 <= request.t - began <= ended]
    runs = itertools.groupby(seen, key=lambda request: request.who)
    turns = [(next(found).t - began, who) for who, found in runs]
    if turns:
        ends = [t for t, _who in turns[1:]] + [seen[-1].t - began]
        for (t, who), end in zip(turns, ends, strict=True):
            yield AnswerPeriod(t, end, who)


def _power(events: list[dict[str, Any]]) -> Iterator[Power]:
    for event in events:
        if event["kind"] == "boot":
            yield Power(event["t"], event["node"], "on")
        elif event["kind"] == "kill" or (event["kind"] == "power" and event["state"] == "off"):
            yield Power(event["t"], event["node"], "off")


def _troubles(played: list[dict[str, Any]], ended: float) -> Iterator[PlayedEvent]:
    """Return the executed events; those without an end last until the end of the run."""
    ends = {event["number"]: event["t"] for event in played if event["phase"] == "ended"}
    for event in played:
        if event["phase"] == "began":
            what = event["what"], event["target"], tuple(event["nodes"]), event["params"]
            yield PlayedEvent(*what, event["t"], ends.get(event["number"], ended))
