# SPDX-License-Identifier: GPL-2.0-or-later
"""The cluster under test: its nodes, what it was like at first, and the way back to that."""

from __future__ import annotations

import contextlib
import time
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, TypeVar

from acceptance.configuration import Configuration
from acceptance.connection import Machine, Unreachable
from acceptance.language import tr
from acceptance.remote import aws, node, recovery, server
from acceptance.remote.commands import Failed
from acceptance.remote.status import Status

Item = TypeVar("Item")
Result = TypeVar("Result")

# The parameters by which a resource reaches AWS.
_WAY_TO_AWS = ("endpoint_url", "metadata_url", "proxy", "ca_file")
_POLL_S = 2
_EC2_FENCE_AGENTS = ("fence_ec2_instance", "fence_aws")


def at_once(function: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    """Call a function for all items in parallel. An interruption does not wait for the calls."""
    pool = ThreadPoolExecutor(max_workers=16)
    try:
        return list(pool.map(function, items))
    finally:
        pool.shutdown(wait=False)


@dataclass
class Node:
    machine: Machine
    facts: dict[str, Any]  # see node.facts()
    identity: dict[str, str]  # see aws.identity()

    @property
    def name(self) -> str:
        return self.facts["name"]

    @property
    def region(self) -> str:
        return self.identity["region"]

    @property
    def instance(self) -> str:
        return self.identity["instanceId"]


def _status(machine: Machine) -> Status:
    text = machine.call(node.crm_mon)
    if text is None:
        raise Failed(tr("no cluster runs on {host}; start it there", host=machine.host))
    return Status(text)


def _roles(status: Status) -> Counter[tuple[str, str]]:
    return Counter((one.resource, one.role) for one in status.instances if one.node is not None)


class Cluster:
    """Raises Failed if the machines are not exactly the nodes of one running cluster."""

    def __init__(self, machines: list[Machine], rejoin: str | None, timeout_s: float):
        self.timeout_s = timeout_s
        self._rejoin = rejoin
        self._any = machines[0]
        self.first = at_once(_status, machines)[0]
        self.configuration = Configuration(self._any.call(node.configuration))
        self.ours = [one for one in self.configuration.resources if one.is_ours]
        self.ec2_devices = [
            one for one in self.configuration.resources if one.agent in _EC2_FENCE_AGENTS
        ]
        self.nodes = {found.name: found for found in at_once(self._meet, machines)}
        if sorted(self.nodes) != sorted(self.first.nodes) or len(self.nodes) != len(machines):
            raise Failed(
                tr(
                    "the hosts {hosts} are the nodes {found}; name each of the nodes {nodes} once",
                    hosts=", ".join(machine.host for machine in machines),
                    found=", ".join(self.nodes),
                    nodes=", ".join(self.first.nodes),
                )
            )

    def _meet(self, machine: Machine) -> Node:
        way = {
            name: one.parameter(name)
            for one in [*self.ours, *self.ec2_devices]
            for name in _WAY_TO_AWS
            if one.parameter(name)
        }
        machine.greeting.append((aws.configure, (way,)))
        machine.call(aws.configure, way)
        return Node(machine, machine.call(node.facts), machine.call(aws.identity))

    def status(self) -> Status:
        """Return the status on the first node."""
        return _status(self._any)

    def problems(self) -> list[str]:
        """Return why the cluster is not healthy, or not as it was at first."""
        status = self.status()
        found = status.problems()
        for resource, role in _roles(self.first) - _roles(status):
            found.append(tr("{resource} is not {role} again", resource=resource, role=role))
        first = self.first.promotion_scores()
        for resource, scores in status.promotion_scores().items():
            wanted = first.get(resource, [])
            if len(scores) < max(len(wanted), 2) or any(a < b for a, b in zip(scores, wanted)):
                found.append(tr("no standby of {resource} has all data", resource=resource))
        now = Configuration(self._any.call(node.configuration)).fixed
        for section, content in self.configuration.fixed.items():
            if now.get(section) != content:
                found.append(tr("the CIB's section {section} has changed", section=section))
        return found

    def _arm(self, one: Node) -> None:
        # Without access to EC2, nobody stops an instance or can start one.
        reachable = self.nodes.values() if self.ec2_devices else []
        plan = {
            "node": one.name,
            "instances": {peer.name: [peer.region, peer.instance] for peer in reachable},
            "rejoin": self._rejoin,
            "timeout_s": self.timeout_s,
        }
        one.machine.call(recovery.arm, plan)

    def arm(self) -> None:
        """Let each node restore the cluster if its connection ends."""
        # The program of an earlier connection keeps the node's lock until it notices the silence.
        deadline = time.monotonic() + server.SILENCE_S + 5 * _POLL_S
        while True:
            try:
                at_once(self._arm, self.nodes.values())
                return
            except Failed:
                if time.monotonic() > deadline:
                    raise
            time.sleep(_POLL_S)

    def _step(self, one: Node) -> list[str]:
        try:
            self._arm(one)
            return one.machine.call(recovery.step, timeout_s=self.timeout_s)
        except Failed as error:
            return [str(error)]

    def restore(self, progress: Callable[[str], None]) -> list[str]:
        """Undo all changes and wait until the cluster is as at first. Returns what is still wrong
        after the timeout. `progress` gets the problem that it waits for.
        """
        deadline = time.monotonic() + self.timeout_s
        problems = {name: [tr("checking {node}", node=name)] for name in self.nodes}
        pool = ThreadPoolExecutor(len(self.nodes))
        done = False

        # A node that is off must not delay the others, one of which starts it.
        def work(one: Node) -> None:
            while not done:
                problems[one.name] = self._step(one)
                time.sleep(_POLL_S)

        workers = [pool.submit(work, one) for one in self.nodes.values()]
        try:
            healthy = 0
            while healthy < 2:
                found = [problem for own in problems.values() for problem in own]
                try:
                    found = found or self.problems()
                except Failed as error:
                    found = [str(error)]
                if found and time.monotonic() > deadline:
                    return list(dict.fromkeys(found))
                if found:
                    progress(found[0])
                healthy = 0 if found else healthy + 1
                time.sleep(_POLL_S)
        finally:
            done = True
            pool.shutdown(wait=False)
        for worker in workers:
            worker.result()
        for one in self.nodes.values():
            with contextlib.suppress(Unreachable):
                one.machine.call(recovery.disarm)
        return []
