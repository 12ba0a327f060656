# SPDX-License-Identifier: GPL-2.0-or-later
"""Shows that commands on the active machine do not disturb the database on a replicated disk."""

import time

from lab import history
from lab.handle import Lab
from lab.state import until

from harness.machines import SETTLE_S, run
from harness.replicated_disk import Client, wait_healthy


def _postmaster(lab: Lab, node: str) -> str:
    """Return the pid and the start time of the database."""
    return lab.exec(node, "head", "-n3", "/srv/db/postgresql/postmaster.pid").stdout


def _wait_two_monitors(lab: Lab, node: str) -> None:
    """The second monitor of the address begins after the cluster has reacted to the first."""
    since = time.monotonic()

    def reads() -> int:
        asked = (each for each in lab.control.requests(since=since) if each["node"] == node)
        return sum(each["action"] == "DescribeRouteTables" for each in asked)

    until(lambda: reads() >= 3, SETTLE_S, "the monitors of the address", 2)


def assert_undisturbed(lab: Lab, client: Client, commands: str) -> None:
    active = wait_healthy(lab)
    before, began = _postmaster(lab, active), time.monotonic()
    run(lab, commands, active)
    _wait_two_monitors(lab, active)
    client.wait_write()
    assert [each for each in history.operations(lab) if each.t > began] == []
    assert (wait_healthy(lab), _postmaster(lab, active)) == (active, before)
    assert client.losses(active) == []
