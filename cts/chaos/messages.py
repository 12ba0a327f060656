# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks that SNS gets one message for each event of the history, although it fails for a while."""

import contextlib
import itertools
import threading
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from harness import notifications
from harness.notifications import Message
from harness.progress import say
from lab.handle import Lab
from lab.state import LabError, until

from chaos import schedule
from chaos.history import PlayedEvent

DELIVERED_S = 300
# A node that is lost so close to a delivery may not have told the others of it.
UNRECORDED_S = 5
_LOSSES = (schedule.KILL, schedule.FREEZE, schedule.CUT, schedule.REGION)


def _may_repeat(message: Message, troubles: Sequence[PlayedEvent]) -> bool:
    return any(
        trouble.kind in _LOSSES and abs(trouble.began - message.t) < UNRECORDED_S
        for trouble in troubles
    )


def compare(
    events: dict[str, str], old: set[str], messages: list[Message], troubles: Sequence[PlayedEvent]
) -> Iterator[str]:
    """Yield the violations. `old` are the events from before the topic was configured."""
    for name, kind in events.items():
        copies = [message for message in messages if message.id == name]
        if name in old and copies:
            yield f"the {kind} {name} is older than the topic, and was sent"
        if name not in old and not copies:
            yield f"no message has arrived for the {kind} {name}"
        for first, second in itertools.pairwise(copies):
            if not _may_repeat(first, troubles):
                yield f"the {kind} {name} was sent by {first.node}, and again by {second.node}"
    for message in messages:
        if message.is_event and message.id not in events:
            yield f"the history lacks the event of the message {message.id}: {message.subject}"


class Subscriber:
    """Configures a topic in a quiet cluster. It does nothing with a release that has no messages."""

    def __init__(self, lab: Lab):
        self._lab, self._node = lab, next(iter(lab.topology.nodes))
        self._is_supported = "notify_topic" in self._run(
            "crm_resource", "--show-metadata=ocf:aws:instance-health"
        )
        if not self._is_supported:
            return
        topic = notifications.create_topic(lab)
        notifications.allow_publishing(lab, topic)
        # The player expects the status 0 between its events, also while SNS fails.
        ignored = "aws-ignore-findings=message-not-delivered"
        self._run("pcs", "resource", "defaults", "update", ignored)
        self._old = set(notifications.recorded(lab, self._node))
        self._run("pcs", "resource", "update", "health", f"notify_topic={topic}")
        self._run("ocf-aws", "notify", "--test")
        # An event that was recorded while the senders started may count as old, or as new.
        self._doubtful = set(notifications.recorded(lab, self._node)) - self._old

    def _run(self, *argv: str) -> str:
        return self._lab.exec(self._node, *argv, timeout_s=DELIVERED_S).stdout

    @contextlib.contextmanager
    def outage(self, run_s: float) -> Iterator[None]:
        """Let SNS fail during the second third of a run."""
        over = threading.Event()

        def play() -> None:
            if self._is_supported and not over.wait(run_s / 3):
                say("SNS fails")
                rule = self._lab.fault("sns", "e503")
                over.wait(run_s / 3)
                if any(fault["id"] == rule for fault in self._lab.control.faults()):
                    self._lab.clear_faults(rule)
                say("SNS is back")

        with ThreadPoolExecutor() as pool:
            played = pool.submit(play)
            try:
                yield
            finally:
                over.set()
            played.result()

    def _compare(self, troubles: Sequence[PlayedEvent]) -> tuple[str, ...]:
        messages = notifications.published(self._lab)
        skipped = self._old | (self._doubtful - {message.id for message in messages})
        events = notifications.recorded(self._lab, self._node)
        return tuple(compare(events, skipped, messages, troubles))

    def violations(self, troubles: Sequence[PlayedEvent] = ()) -> tuple[str, ...]:
        """Wait for the last messages, and compare all with the history."""
        if not self._is_supported:
            return ()
        try:
            until(lambda: not self._compare(troubles), DELIVERED_S, "the messages", 2)
        except LabError:
            return self._compare(troubles)
        count = sum(message.is_event for message in notifications.published(self._lab))
        say(f"{count} messages have arrived for the events of the history")
        return ()
