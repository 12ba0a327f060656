# SPDX-License-Identifier: GPL-2.0-or-later
"""Executes a schedule in a lab, and records each event in the lab's event record.

    {"kind": "chaos", "phase": "began", "number": 7, "what": "freeze", "target": "route",
     "nodes": ["n1"], "params": {}}
    {"kind": "chaos", "phase": "ended", "number": 7}

`nodes` are the nodes that the event was applied to; the list is empty if it affects all of them.
The phase "missed" replaces both others when a kill-agent event has found no action to kill. The
phase "broken" means that the cluster was not healthy in time before an event, or after the last
one; the player then cleans up like an operator. It is also recorded if `ocf-aws status` keeps up an
alarm at a quiet moment: while the cluster is healthy, and no event is in progress.
"""

import contextlib
import itertools
import signal
import subprocess
import threading
import time
import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from typing import Any

from harness import status as ocf_aws
from harness.all_agents_cluster import AllAgentsCluster, Group
from harness.progress import say
from lab import power
from lab.state import LabError, until

from chaos import schedule
from chaos.action_killer import ActionKiller
from chaos.schedule import AWS, Event

CHAOS = "chaos"
# A failover takes up to 40 s, and the return of the node as long. An outage of the API delays both,
# and an attempt to fence that hangs is ended after a minute.
HEALTHY_S = 240
# fence_ec2_instance bans services from a node for this long if EC2 has not answered a stop.
BAN_S = 300
BANS = "//rsc_location[starts-with(@id, 'fence_ec2_instance.')]"
LOOK_S = 1.0


class Player:
    """Executes events, each in its own thread. Events that need a healthy cluster wait for it.

    All effects are undone at the end, even after an error.
    """

    def __init__(self, cluster: AllAgentsCluster, events: list[Event]):
        self._cluster, self._lab = cluster, cluster.lab
        self._events = events
        self._numbers = itertools.count(1)
        self._over = threading.Event()
        self._actions: dict[str, Callable[[Event], None]] = {
            schedule.KILL: self._kill,
            schedule.FREEZE: self._freeze,
            schedule.CUT: self._cut,
            schedule.REGION: self._region,
            schedule.STANDBY: self._standby,
            schedule.MOVE: self._move,
            schedule.API: self._api,
            schedule.IMDS: self._fault_on_node,
            schedule.DNS: self._fault_on_node,
            schedule.ROTATE: self._rotate,
            schedule.KILL_AGENT: self._kill_agent,
            schedule.CLOCK: self._clock,
        }

    def run(self) -> None:
        """Execute all events, and wait until the cluster is healthy again."""
        try:
            with ThreadPoolExecutor(max(1, len(self._events))) as pool:
                try:
                    played = self._play(pool)
                    wait(played)
                except BaseException:
                    self._over.set()
                    raise
            for event in played:
                event.result()
            self._wait_healthy("the end")
            self._wait_without_alarm("the end")
        finally:
            self._lab.repair()
            for name in self._lab.topology.nodes:
                self._lab.clock(name, 0)

    def _play(self, pool: ThreadPoolExecutor) -> list[Future]:
        """Start all events at their time, until one fails; returns those that were started."""
        began = time.monotonic()
        played: list[Future] = []
        disruptive: Future | None = None
        for event in self._events:
            if self._over.wait(max(0.0, began + event.t - time.monotonic())):
                break
            if event.disruptive:
                asked = time.monotonic()
                if disruptive is not None:
                    wait([disruptive])
                self._wait_healthy(f"{event.kind} {event.target}")
                if all(each.done() for each in played):
                    self._wait_without_alarm(f"{event.kind} {event.target}")
                # All later events are delayed by the same time.
                began += time.monotonic() - asked
            begun = pool.submit(self._actions[event.kind], event)
            begun.add_done_callback(self._stop_at_failure)
            played.append(begun)
            disruptive = begun if event.disruptive else disruptive
        return played

    def _stop_at_failure(self, done: Future) -> None:
        if done.exception() is not None:
            self._over.set()

    # --- event record ---

    @contextlib.contextmanager
    def _recorded(self, event: Event, *nodes: str) -> Iterator[None]:
        """Record start and end of an event, and the nodes it is applied to."""
        number = next(self._numbers)
        where = f" ({', '.join(nodes)})" if nodes and nodes != (event.target,) else ""
        given = "".join(f" {name}={value}" for name, value in event.params.items())
        say(f"{event.kind} {event.target}{where}{given}")
        about = {"what": event.kind, "target": event.target, "params": event.params}
        self._lab.files.event(CHAOS, phase="began", number=number, nodes=list(nodes), **about)
        try:
            yield
        finally:
            self._lab.files.event(CHAOS, phase="ended", number=number)

    @contextlib.contextmanager
    def _lasting(self, event: Event, *nodes: str) -> Iterator[contextlib.ExitStack]:
        """Record an event and wait for its duration. The stack undoes it, also after an error."""
        with self._recorded(event, *nodes), contextlib.ExitStack() as undo:
            yield undo
            self._over.wait(event.lasts)

    # --- the cluster ---

    def _wait_healthy(self, before: str) -> None:
        """Wait until all nodes are online and all resources are running. If that fails, record it
        and clean up, as an operator would.
        """
        limit_s = HEALTHY_S + (BAN_S if self._lab.topology.fenced_by_watchdog else 0)
        for _attempt in range(2):
            try:
                until(self._is_healthy_or_over, limit_s, "the cluster to be healthy", LOOK_S)
                return
            except LabError as error:
                say(f"BROKEN before {before}: {error}")
                self._lab.files.event(CHAOS, phase="broken", before=before, after_s=limit_s)
            with contextlib.suppress(LabError):
                self._in_cluster("crm_resource", "--cleanup")

    def _wait_without_alarm(self, before: str) -> None:
        """Wait until `ocf-aws status` is 0 on each node, without a check or a cleanup."""
        began, nodes = time.monotonic(), list(self._lab.topology.nodes)
        if self._over.is_set():
            return
        try:
            for node in nodes:
                ocf_aws.wait_for(self._lab, node, None)
            say(f"quiet moment: ocf-aws status is 0 after {time.monotonic() - began:.0f} s")
        except LabError as error:
            say(f"FALSE ALARM before {before}: {error}")
            self._lab.files.event(CHAOS, phase="broken", before=before, after_s=ocf_aws.SETTLE_S)

    def _is_healthy_or_over(self) -> bool:
        if self._over.is_set():
            return True
        with contextlib.suppress(LabError):
            status = self._lab.cluster()
            entries = status.findall("./nodes/node")
            usable = [
                entry.get("name")
                for entry in entries
                if entry.get("online") == "true"
                and not {entry.get(what) for what in ("pending", "standby", "unclean")} & {"true"}
            ]
            return (
                set(usable) == set(self._lab.topology.nodes)
                and all(self._runs(status, resource) for resource in self._resources())
                and not self._has_banned_node()
            )
        return False

    def _has_banned_node(self) -> bool:
        """Return whether the fence agent keeps services off a node that EC2 may still stop."""
        query = ["cibadmin", "--query", "--xpath", BANS]
        node = next(iter(self._lab.topology.nodes))
        return self._lab.exec(node, *query, check=False).returncode == 0

    def _resources(self) -> list[str]:
        return [name for group in self._cluster.groups.values() for name in group.resources]

    @staticmethod
    def _runs(status: ET.Element, resource: str) -> bool:
        (entry,) = status.findall(f".//resource[@id='{resource}']")
        return (
            (entry.get("role"), entry.get("failed")) == ("Started", "false")
            and len(entry.findall("node")) == 1
            and entry.get("pending") in (None, "Monitoring")
        )

    def _in_cluster(self, *argv: str) -> None:
        """Run a command of the cluster on a node that is online."""
        where = next(iter(sorted(self._lab.online())))
        self._lab.exec(where, *argv)

    def _active(self, group: str) -> str | None:
        """Return the node that runs a group."""
        first = self._cluster.groups[group].resources[0]
        nodes = self._lab.cluster().findall(f".//resource[@id='{first}']/node")
        return nodes[0].get("name") if nodes else None

    def _node(self, target: str) -> str:
        group = self._cluster.groups.get(target)
        return target if group is None else self._active(target) or group.nodes[0]

    # --- actions --------

    def _kill(self, event: Event) -> None:
        name = self._node(event.target)
        with self._recorded(event, name):
            self._lab.kill(name)
        if self._lab.topology.fenced_by_watchdog:
            self._boot_if_left_off(name)

    def _boot_if_left_off(self, name: str) -> None:
        """Boot a node without power that was fenced without EC2, as its operator would have to."""

        def fenced() -> bool:
            entry = f"./nodes/node[@name='{name}'][@online='false'][@unclean='false']"
            with contextlib.suppress(LabError):
                return self._over.is_set() or self._lab.cluster().find(entry) is not None
            return False

        # If the node is never fenced, the next wait for a healthy cluster records that.
        with contextlib.suppress(LabError):
            until(fenced, HEALTHY_S, f"{name} to be fenced", LOOK_S)
            if self._lab.instance_state(name) == "running" and not self._lab.is_running(name):
                say(f"{name} was fenced without EC2 and has no power; booting it")
                power.switch(self._lab.files, self._lab.topology, name, "on")

    def _freeze(self, event: Event) -> None:
        name = self._node(event.target)
        with self._recorded(event, name):
            self._lab.freeze(name)
            self._over.wait(event.lasts)
            # The node may have been fenced meanwhile.
            with contextlib.suppress(LabError, FileNotFoundError):
                self._lab.thaw(name)

    def _cut(self, event: Event) -> None:
        name = self._node(event.target)
        others = [other for other in self._lab.topology.nodes if other != name]
        ends = (others if event.params["nodes"] else []) + ([AWS] if event.params["aws"] else [])
        with self._lasting(event, name) as undo:
            for end in ends:
                undo.callback(self._lab.mend, name, end)
                self._lab.cut(name, end)

    def _region(self, event: Event) -> None:
        inside = [n for n, m in self._lab.topology.nodes.items() if m.region == event.target]
        # The loss of the endpoints affects all nodes.
        with self._lasting(event, *(inside if event.params["network"] else [])) as undo:
            undo.callback(self._lab.heal_region, event.target)
            self._lab.cut_region(event.target, **event.params)

    def _standby(self, event: Event) -> None:
        name = self._node(event.target)
        with self._lasting(event, name) as undo:
            undo.callback(self._in_cluster, "pcs", "node", "unstandby", name)
            self._in_cluster("pcs", "node", "standby", name)

    def _move(self, event: Event) -> None:
        with self._moving(event):
            self._over.wait(event.lasts)

    @contextlib.contextmanager
    def _moving(self, event: Event) -> Iterator[None]:
        """Move a group to its next node, for a with statement."""
        group = event.target
        active = self._active(group)
        if active is None:
            raise LabError(f"{group} cannot be moved: it is not running")
        nodes = self._cluster.groups[group].nodes
        to = next(name for name in nodes[nodes.index(active) + 1 :] + nodes if name != active)
        move = ["crm_resource", "--resource", group]
        with self._recorded(event, active):
            command = self._lab.command(active, *move, "--move", "--node", to)
            with subprocess.Popen(
                command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
            ) as done:
                try:
                    yield
                finally:
                    said = done.communicate()[0]
                    self._in_cluster(*move, "--clear")
            if done.returncode != 0:
                raise LabError(f"{group} cannot be moved to {to}: {said.decode().strip()}")

    def _api(self, event: Event) -> None:
        self._fault(event, event.target, **event.params)

    def _fault_on_node(self, event: Event) -> None:
        self._fault(event, event.kind, node=event.target, **event.params)

    def _fault(self, event: Event, service: str, kind: str, node: str | None, **more: Any) -> None:
        with self._lasting(event, *([node] if node else [])) as undo:
            rule = self._lab.fault(service, kind, node=node, **more)
            undo.callback(self._lab.clear_faults, rule)

    def _rotate(self, event: Event) -> None:
        with self._recorded(event, event.target):
            self._lab.control.rotate(event.target, expire_old=event.params["expire_old"])

    def _clock(self, event: Event) -> None:
        with self._lasting(event, event.target) as undo:
            undo.callback(self._lab.clock, event.target, 0)
            self._lab.clock(event.target, event.params["seconds"])

    def _kill_agent(self, event: Event) -> None:
        group = next(
            name for name, group in self._cluster.groups.items() if event.target in group.resources
        )
        moves = event.params["action"] != "monitor"
        move = Event(event.t, schedule.MOVE, group, lasts=event.lasts)
        with self._moving(move) if moves else contextlib.nullcontext():
            self._kill_action(event, self._cluster.groups[group])

    def _kill_action(self, event: Event, group: Group) -> None:
        until_t = time.monotonic() + event.lasts
        action, standby = event.params["action"], event.params["standby"]
        killer = ActionKiller(event.target, group.agents[event.target], action, standby)
        node = killer.kill(
            self._lab,
            group.nodes,
            signal.Signals[f"SIG{event.params['signal']}"],
            event.params["after_ms"] / 1000,
            lambda: self._over.is_set() or time.monotonic() > until_t,
        )
        if node is None:
            say(f"{event.kind} {event.target}: found no action to kill")
            about = {"what": event.kind, "target": event.target, "params": event.params}
            self._lab.files.event(CHAOS, phase="missed", **about)
            return
        with self._recorded(event, node):
            pass
