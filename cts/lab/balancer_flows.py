# SPDX-License-Identifier: GPL-2.0-or-later
"""Ends connections of a load balancer without telling their clients, as AWS does.

The socket is destroyed while its packets are dropped. The kernel then answers the client's next
packet with a reset.
"""

import re
from typing import NamedTuple

from lab.netns import inside, run
from lab.state import LabError

# The kernel limits the size of a filter of ss.
_BATCH = 100
_SILENCE = """
table ip silence {
    chain out {
        type filter hook output priority 0;
        ip saddr . tcp sport . ip daddr . tcp dport { %s } drop
    }
}
"""


class Flow(NamedTuple):
    """The ends of a connection, each as ADDRESS:PORT."""

    local: str
    peer: str


def idle_times(namespace: str) -> dict[Flow, float]:
    """Return the established connections, with the seconds since each has carried data."""
    found = {}
    for line in run(inside(namespace, ["ss", "-4HOtin", "state", "established"])).splitlines():
        # ss omits a time of 0.
        times = [re.search(rf"\b{name}:(\d+)", line) for name in ("lastsnd", "lastrcv")]
        found[Flow(*line.split()[2:4])] = min(int(ms[1]) if ms else 0 for ms in times) / 1000
    return found


def forget(namespace: str, flows: list[Flow]) -> None:
    """End connections silently. Raises LabError."""
    if not flows:
        return
    elements = ", ".join(":".join(flow).replace(":", " . ") for flow in flows)
    run(inside(namespace, ["nft", "-f", "-"]), _SILENCE % elements)
    try:
        for first in range(0, len(flows), _BATCH):
            batch = flows[first : first + _BATCH]
            wanted = " or ".join(f"( src {flow.local} and dst {flow.peer} )" for flow in batch)
            run(inside(namespace, ["ss", "-4tn", "--kill", wanted]))
        if idle_times(namespace).keys() & flows:
            raise LabError("cannot end connections: the kernel needs CONFIG_INET_DIAG_DESTROY")
    finally:
        run(inside(namespace, ["nft", "delete table ip silence"]))
