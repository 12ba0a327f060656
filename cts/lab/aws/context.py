# SPDX-License-Identifier: GPL-2.0-or-later
"""Objects that all request handlers of a lab share."""

import time
from dataclasses import dataclass, field

from lab.aws.auth import Authorizer, CredentialStore
from lab.aws.cloud import Cloud
from lab.aws.endpoints import Endpoint
from lab.aws.faults import FaultTable
from lab.aws.request_log import RequestLog
from lab.aws.settings import Settings


@dataclass
class Context:
    """The components of a lab's AWS; `machines` maps a source address to a node or client."""

    cloud: Cloud
    endpoints: list[Endpoint]
    machines: dict[str, str]
    faults: FaultTable
    store: CredentialStore
    authorizer: Authorizer
    requests: RequestLog = field(default_factory=RequestLog)
    settings: Settings = field(default_factory=Settings)

    def now(self) -> float:
        """Return the time of the services' clock."""
        return time.time() + self.settings.clock_offset_s

    def machine_at(self, address: str) -> str | None:
        """Return the node or client with a source address."""
        return self.machines.get(address.removeprefix("::ffff:"))
