# SPDX-License-Identifier: GPL-2.0-or-later
"""Request quotas: a token bucket for each account, region and group of actions.

The lab enforces them, and tests compare a request log with them.
"""

import bisect
import threading
import time
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

# Actions that change routes share one small bucket of EC2.
_ROUTE_CHANGES = {
    "ReplaceRoute",
    "CreateRoute",
    "DeleteRoute",
    "ReplaceTransitGatewayRoute",
    "CreateTransitGatewayRoute",
    "DeleteTransitGatewayRoute",
}
_ASSIGNMENTS = {
    "AssignIpv6Addresses",
    "AssignPrivateIpAddresses",
    "UnassignIpv6Addresses",
    "UnassignPrivateIpAddresses",
}
# Actions with a bucket of their own.
_OF_THEIR_OWN = {*_ASSIGNMENTS, "StartInstances"}
# Parameters that make a read of EC2 one with a filter or with pages.
_SELECTIVE = ("Filter.", "MaxResults", "NextToken")


@dataclass(frozen=True)
class Limit:
    """The capacity of a bucket, and the tokens it gains each second."""

    capacity: float
    rate: float


# Sources:
# EC2: Amazon EC2 Developer Guide, Request throttling for the Amazon EC2 API. On EC2 each action has
# its own bucket. Here actions of a kind share one, which is stricter. Reads that neither filter nor
# ask for pages, such as those of one resource by its id, have half the quota of the others.
# Elastic Load Balancing: its User Guide, Request throttling for the Elastic Load Balancing API.
# Route 53: its API Reference, Throttling for Amazon Route 53 API requests.
LIMITS = {
    ("ec2", "describe"): Limit(100.0, 20.0),
    ("ec2", "describe by id"): Limit(50.0, 10.0),
    ("ec2", "route"): Limit(50.0, 5.0),
    ("ec2", "change"): Limit(50.0, 5.0),
    ("ec2", "StartInstances"): Limit(5.0, 2.0),
    ("elasticloadbalancing", "describe"): Limit(40.0, 10.0),
    ("route53", "all"): Limit(50.0, 10.0),
    **{("ec2", action): Limit(100.0, 5.0) for action in _ASSIGNMENTS},
}


class _Bucket:
    """A bucket that starts full; times are seconds of the monotonic clock."""

    def __init__(self, limit: Limit, now: float) -> None:
        self._limit = limit
        self._filled = now
        self.tokens = limit.capacity

    def fill(self, now: float) -> None:
        """Add the tokens gained since the last call."""
        more = (now - self._filled) * self._limit.rate
        self.tokens = min(self._limit.capacity, self.tokens + more)
        self._filled = now


def group_of(service: str, action: str, params: Mapping[str, str]) -> str:
    """Return the group of requests that share a bucket with a request; (service, group) is in
    LIMITS.
    """
    if service == "route53":
        return "all"
    if action in _ROUTE_CHANGES:
        return "route"
    if action in _OF_THEIR_OWN:
        return action
    if not action.startswith(("Describe", "Get", "Search")):
        return "change"
    selective = service != "ec2" or any(name.startswith(_SELECTIVE) for name in params)
    return "describe" if selective else "describe by id"


class Quotas:
    """All buckets; they start full."""

    def __init__(self) -> None:
        self._buckets: dict[tuple[str, str, str, str], _Bucket] = {}
        self._lock = threading.Lock()

    def take(self, account: str, region: str, service: str, group: str, recovers: bool) -> bool:
        """Take a token for one request; False if the bucket is empty."""
        limit = LIMITS.get((service, group))
        if limit is None:
            return True
        now = time.monotonic()
        with self._lock:
            key = (account, region, service, group)
            bucket = self._buckets.setdefault(key, _Bucket(limit, now))
            if recovers:
                bucket.fill(now)
            if bucket.tokens < 1.0:
                return False
            bucket.tokens -= 1.0
            return True

    def refill(self) -> None:
        """Fill every bucket."""
        with self._lock:
            self._buckets.clear()


@dataclass(frozen=True)
class Use:
    """The tokens that a series of requests takes from one bucket."""

    region: str
    service: str
    group: str
    actions: dict[str, int]  # number of requests by action
    per_s: float  # average rate
    most: int  # highest number in any one second
    least: float  # lowest number of tokens left; negative if the requests exceed the quota
    limit: Limit

    @property
    def requests(self) -> int:
        """The total number of requests."""
        return sum(self.actions.values())


def uses(entries: Iterable[dict[str, Any]], seconds: float) -> list[Use]:
    """Compute the use of each bucket by a request log of a number of seconds.

    Raises KeyError for a request whose quota is not in LIMITS.
    """
    found: dict[tuple[str, str, str], list[dict[str, Any]]] = {}
    for entry in sorted(entries, key=lambda item: item["t"]):
        key = (entry["region"], entry["service"], entry["quota"])
        found.setdefault(key, []).append(entry)
    return [_use(key, of_key, seconds) for key, of_key in sorted(found.items())]


def _use(key: tuple[str, str, str], entries: list[dict[str, Any]], seconds: float) -> Use:
    region, service, group = key
    limit, times = LIMITS[service, group], [entry["t"] for entry in entries]
    bucket = _Bucket(limit, times[0])
    least = limit.capacity
    for t in times:
        bucket.fill(t)
        bucket.tokens -= 1.0
        least = min(least, bucket.tokens)
    most = max(index + 1 - bisect.bisect_right(times, t - 1.0) for index, t in enumerate(times))
    actions = dict(Counter(entry["action"] for entry in entries))
    return Use(region, service, group, actions, len(times) / seconds, most, least, limit)
