# SPDX-License-Identifier: GPL-2.0-or-later
"""The events that `ocf-aws history` shows."""

import json
from typing import Any

from lab.handle import Lab
from lab.state import until

# Several monitors of instance-health, one of which may be a deep one.
RECORDED_S = 90


def ask(lab: Lab, node: str, *arguments: str) -> dict[str, Any]:
    """Return the answer of a node."""
    return json.loads(lab.exec(node, "ocf-aws", "history", "--json", *arguments).stdout)


def wait_recorded(lab: Lab, node: str) -> None:
    """Wait until no service has an event that the history still lacks."""
    until(lambda: not ask(lab, node)["pending"], RECORDED_S, "the history to be complete", 2)
