# SPDX-License-Identifier: GPL-2.0-or-later
"""The state of AWS as packets meet it, which lags behind what the API shows."""

import math
from typing import Any

from lab.aws.settings import Settings

Snapshot = dict[str, Any]

_DELAYS = ("route_delay_s", "association_delay_s", "address_delay_s")


class Propagation:
    """Keeps the snapshots that are in effect, or will be. Times are seconds of any one clock."""

    def __init__(self, settings: Settings, first: Snapshot):
        self._settings, self._latest = settings, first
        # For each delay, the snapshots with the times at which they take effect.
        self._queues = {name: [(-math.inf, first)] for name in _DELAYS}

    def add(self, snapshot: Snapshot, now: float) -> set[float]:
        """Record a change; returns the delays after which further parts of it take effect."""
        self._latest = snapshot
        for name, queue in self._queues.items():
            queue.append((now + getattr(self._settings, name), snapshot))
        return {getattr(self._settings, name) for name in _DELAYS} - {0}

    def in_effect(self, now: float) -> Snapshot:
        """Return the snapshot for the data plane."""
        routes, associations, addresses = (self._due(name, now)["regions"] for name in _DELAYS)
        regions = {}
        for name, region in self._latest["regions"].items():
            regions[name] = region | {
                "route_tables": _with_old(region, routes[name], "route_tables", "routes"),
                "transit_gateways": [
                    gateway | {"tables": _with_old(gateway, old, "tables", "routes")}
                    for gateway, old in _pairs(region, routes[name], "transit_gateways")
                ],
                "addresses": associations[name]["addresses"],
                "enis": _with_old(region, addresses[name], "enis", "ips", "ips6"),
                "target_groups": list(map(self._reacting_late, region["target_groups"])),
            }
        return self._latest | {"regions": regions}

    def _due(self, name: str, now: float) -> Snapshot:
        queue = self._queues[name]
        del queue[: max(index for index, (due, _) in enumerate(queue) if due <= now)]
        return queue[0][1]

    def _reacting_late(self, group: Snapshot) -> Snapshot:
        if not self._settings.balancer_delay_s:
            return group
        check = group["health_check"]
        more = math.ceil(self._settings.balancer_delay_s / check["interval_s"])
        return group | {"health_check": check | {"unhealthy": check["unhealthy"] + more}}


def _pairs(new: Snapshot, old: Snapshot, kind: str) -> list[tuple[Snapshot, Snapshot]]:
    """Return each object of a kind with its older self. A new object stands for itself."""
    before = {item["id"]: item for item in old[kind]}
    return [(item, before.get(item["id"], item)) for item in new[kind]]


def _with_old(new: Snapshot, old: Snapshot, kind: str, *keys: str) -> list[Snapshot]:
    return [item | {key: was[key] for key in keys} for item, was in _pairs(new, old, kind)]
