# SPDX-License-Identifier: GPL-2.0-or-later
"""Events that AWS announces in the metadata of an instance before it stops or reboots the instance."""

import json
from collections.abc import Callable
from typing import Any

from lab.aws.times import event_time, iso_time

Tree = dict[str, Any]


def _spot(at: float) -> tuple[str, str]:
    notice = {"action": "terminate", "time": iso_time(at)}
    return "spot/instance-action", json.dumps(notice)


def _maintenance(at: float) -> tuple[str, str]:
    event = {
        "NotBefore": event_time(at),
        "Code": "system-reboot",
        "Description": "scheduled reboot",
        "EventId": "instance-event-0d59937288b749b32",
        "NotAfter": event_time(at + 7200),
        "State": "active",
    }
    return "events/maintenance/scheduled", json.dumps([event], indent=2)


def _rebalance(at: float) -> tuple[str, str]:
    return "events/recommendations/rebalance", json.dumps({"noticeTime": iso_time(at)})


def _autoscaling(_: float) -> tuple[str, str]:
    return "autoscaling/target-lifecycle-state", "Terminated"


KINDS: dict[str, Callable[[float], tuple[str, str]]] = {
    "spot": _spot,
    "maintenance": _maintenance,
    "rebalance": _rebalance,
    "autoscaling": _autoscaling,
}


class InstanceEvents:
    """The events of one instance."""

    def __init__(self) -> None:
        self._announced: dict[str, tuple[str, str]] = {}

    def announce(self, kind: str, at: float) -> None:
        """Announce an event of one of KINDS for this time."""
        self._announced = {**self._announced, kind: KINDS[kind](at)}

    def withdraw(self, kind: str | None) -> None:
        """Withdraw the event of a kind, or all events."""
        self._announced = {
            name: value for name, value in self._announced.items() if kind not in (name, None)
        }

    def add_to(self, meta: Tree) -> None:
        """Add the events to the metadata. The list of maintenance is there even when it is empty."""
        for path, value in [("events/maintenance/scheduled", "[]"), *self._announced.values()]:
            *folders, name = path.split("/")
            below = meta
            for folder in folders:
                below = below.setdefault(folder, {})
            below[name] = value
