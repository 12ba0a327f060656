# SPDX-License-Identifier: GPL-2.0-or-later
"""Records what each node and the client see during a case. Times are those of time.monotonic()."""

from __future__ import annotations

import contextlib
import itertools
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from acceptance.cluster import Cluster, Node
from acceptance.connection import Machine, Unreachable
from acceptance.language import tr
from acceptance.remote import client, node
from acceptance.remote.commands import Failed
from acceptance.remote.status import Status
from acceptance.services import Service

INTERVAL_S = 0.5
# A slow node is asked less often, or the test would cause the timeouts that it then reports.
_SLOW_INTERVAL_S = 3
# Nodes learn of a stop and the following start at slightly different times.
_OVERLAP_S = 1


class View(NamedTuple):
    """The status on a node."""

    time: float
    node: str
    status: Status


class Answer(NamedTuple):
    """The result of a request."""

    time: float
    answered: bool
    address: str


@dataclass
class Record:
    service: Service
    views: list[View] = field(default_factory=list)
    answers: list[Answer] = field(default_factory=list)
    # Why the record is incomplete.
    error: Failed | None = None
    # Set this to ask the nodes no longer. The client goes on.
    enough_views: threading.Event = field(default_factory=threading.Event)

    def views_of(self, name: str, since: float = 0) -> list[View]:
        return [view for view in self.views if view.node == name and view.time >= since]

    def answers_between(self, since: float, until: float = float("inf")) -> list[Answer]:
        return sorted(answer for answer in self.answers if since <= answer.time <= until)

    def is_answered(self, since: float, for_s: float) -> bool:
        """Return whether all requests of the last `for_s` seconds were answered, all after `since`."""
        latest = reversed(self.answers_between(since))
        good = list(itertools.takewhile(lambda answer: answer.answered, latest))
        return bool(good) and good[0].time - good[-1].time >= for_s

    def longest_silence(self, since: float, until: float) -> tuple[float, float] | None:
        """Return the answers before and after the longest time in which requests failed."""
        found, last, failed = [], since, False
        for answer in [*self.answers_between(since, until), Answer(until, True, "")]:
            if answer.answered:
                if failed:
                    found.append((last, answer.time))
                last = answer.time
            failed = not answer.answered
        return max(found, key=lambda silence: silence[1] - silence[0], default=None)

    def owners_at_once(self) -> list[str]:
        """Return two nodes that have both reported the service as their own at the same time."""
        periods = []
        for name in {view.node for view in self.views}:
            for owns, group in itertools.groupby(self.views_of(name), self._owns):
                times = [view.time for view in group]
                if owns:
                    periods.append((times[0], times[-1], name))
        for one, other in itertools.combinations(periods, 2):
            if min(one[1], other[1]) - max(one[0], other[0]) > _OVERLAP_S:
                return sorted([one[2], other[2]])
        return []

    def _owns(self, view: View) -> bool:
        return self.service.runs_on(view.status, view.node)


# A node that is off, or has no cluster, runs nothing.
_NOTHING = Status("<pacemaker-result/>")


def _watch_node(one: Node, boot: str, record: Record) -> None:
    connections = one.machine.connections
    while not record.enough_views.is_set():
        asked, pause_s = time.monotonic(), INTERVAL_S
        try:
            at, text = one.machine.timed(node.crm_mon, timeout_s=5)
            pause_s = min(max(2 * (time.monotonic() - asked), INTERVAL_S), _SLOW_INTERVAL_S)
            if one.machine.connections != connections:
                if one.machine.call(node.boot) == boot:
                    raise Failed(tr("the connection to {host} has ended", host=one.machine.host))
                connections = one.machine.connections
        except Unreachable:
            at, text = time.monotonic(), None
        except Failed as error:
            record.error = error
            return
        record.views.append(View(at, one.name, _NOTHING if text is None else Status(text)))
        record.enough_views.wait(pause_s)


def _watch_client(asker: Machine, record: Record, stop: threading.Event) -> None:
    try:
        while not stop.wait(INTERVAL_S):
            for at, answered, address in asker.call(client.results, len(record.answers)):
                record.answers.append(Answer(at - asker.offset_s, answered, address))
    except Failed as error:
        record.error = error


@contextlib.contextmanager
def observing(
    cluster: Cluster,
    asker: Machine,
    service: Service,
    boots: dict[str, str],
    interval_s: float | None,
) -> Iterator[Record]:
    """Fill a record for the duration of a with statement. `boots` has node.boot() of each node."""
    record, stop = Record(service), threading.Event()
    asker.call(client.start, service.target, interval_s)
    threading.Thread(target=_watch_client, args=(asker, record, stop), daemon=True).start()
    for one in cluster.nodes.values():
        threading.Thread(
            target=_watch_node, args=(one, boots[one.name], record), daemon=True
        ).start()
    try:
        yield record
    finally:
        stop.set()
        record.enough_views.set()
        with contextlib.suppress(Unreachable):
            asker.call(client.stop, timeout_s=5)
