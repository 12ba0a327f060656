# SPDX-License-Identifier: GPL-2.0-or-later
"""The observations of one run, and the times that follow from them."""

from dataclasses import dataclass
from typing import NamedTuple

from lab.client import Request
from lab.history import ActivePeriod

from tools.watchdog.failures import Failure
from tools.watchdog.setups import Setup


class Times(NamedTuple):
    """What the table has of a run."""

    setup: str
    failure: str
    limit_s: float
    outage_s: float | None  # 0 if no request was lost
    takeover_s: float | None
    reserve_s: float | None
    back_s: float | None  # None if no node went down


@dataclass(frozen=True)
class Record:
    """One failure in one cluster. Points in time are those of the monotonic clock.

    The properties are seconds, and None for what has not happened.
    """

    setup: Setup
    failure: Failure
    limit_s: float  # of the outage
    health_checks_s: float  # how long the load balancer may need to use only the new node
    active: str  # the node that had the service
    failed: float
    back: float | None  # when all nodes were online again
    periods: list[ActivePeriod]  # of the service's processes
    requests: list[Request]  # of the client
    went_down: list[str]
    resets: list[str]  # the node of each reset by a watchdog
    stops: list[str]  # the node of each stop by EC2
    aws_calls: list[str]  # without those to the metadata service
    audited: tuple[str, ...] = ()  # the violations that harness.audit has found

    @property
    def starts(self) -> list[ActivePeriod]:
        """The periods that began after the failure."""
        return [period for period in self.periods if period.began > self.failed]

    @property
    def takeover_s(self) -> float | None:
        """From the failure until the service was started again."""
        return self.starts[0].began - self.failed if self.starts else None

    @property
    def reserve_s(self) -> float | None:
        """From the end of the service on the old node to its start on the new one."""
        if not self.starts:
            return None
        began = self.starts[0].began
        return began - max(period.ended for period in self.periods if period.began < began)

    @property
    def outage_s(self) -> float | None:
        """From the failure to the first answer of another node."""
        answers = (
            request.t + request.ms / 1000
            for request in self.requests
            if request.ok and request.who != self.active
        )
        return min((t - self.failed for t in answers), default=None)

    @property
    def last_loss_s(self) -> float | None:
        """From the failure to the last request without an answer."""
        lost = (request.t - self.failed for request in self.requests if not request.ok)
        return max(lost, default=None)

    @property
    def times(self) -> Times:
        outage_s = 0 if self.last_loss_s is None else self.outage_s
        back_s = self.back - self.failed if self.back is not None and self.went_down else None
        names = self.setup.name, self.failure.name
        return Times(*names, self.limit_s, outage_s, self.takeover_s, self.reserve_s, back_s)
