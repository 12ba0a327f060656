# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster of two nodes that loses its active node during an incident of lab/incidents.py."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from lab.handle import Lab
from lab.incidents import INCIDENTS

from harness import status, web_group
from harness.service_watch import Watch

# The same node dies each time, because only the other one has a fencing delay.
VICTIM, HEIR = "n2", "n1"
# In this incident no call to EC2 works, so there is no failover.
BLOCKING = "api-name-unresolved"
TAKEOVER_S = 600


@contextmanager
def running(name: str, **options: Any) -> Iterator[Lab]:
    """Run a lab with the group of web_group.py and instance-health."""
    with web_group.in_new_lab(name, **options) as lab:
        for command in (
            "resource defaults update resource-stickiness=100",
            "property set node-health-strategy=migrate-on-red",
            "resource create health ocf:aws:instance-health clone",
            "resource meta health-clone allow-unhealthy-nodes=true",
        ):
            lab.exec(HEIR, "pcs", *command.split())
        yield lab


@contextmanager
def losing_active_node(lab: Lab, incident: str | None, record: Path) -> Iterator[Watch]:
    """Wait for a healthy cluster, begin the incident, and kill VICTIM, which is active."""
    lab.repair()
    with web_group.watching(lab, record) as watch:
        if watch.active != VICTIM:
            group = ["crm_resource", "--resource", web_group.GROUP]
            lab.exec(HEIR, *group, "--move", "--node", VICTIM)
            watch.wait_served_by(VICTIM)
            lab.exec(HEIR, *group, "--clear")
            watch.begin()
        status.wait_for(lab, HEIR, None)
        if incident is not None:
            INCIDENTS[incident].begin(lab.control)
        lab.kill(VICTIM)
        yield watch
