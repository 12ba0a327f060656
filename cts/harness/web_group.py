# SPDX-License-Identifier: GPL-2.0-or-later
"""A virtual IP address with a service behind it, as a group of a cluster, and a client."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from lab.handle import SERVICE_PORT, Lab
from lab.topology import VIP

from harness import owners, services
from harness.clusters import logged_lab
from harness.service_watch import Watch, WatchedGroup

GROUP, ADDRESS, PROGRAM = "web", "vip", "service"
URL = f"http://{VIP}:{SERVICE_PORT}/"
MONITOR_S = 5
WATCHED = WatchedGroup(GROUP, [ADDRESS, PROGRAM], PROGRAM, lambda lab: owners.of_routes(lab, VIP))


def create(lab: Lab) -> None:
    """Create the group with pcs, and wait until it runs."""
    monitor = ["op", "monitor", f"interval={MONITOR_S}s", "--group", GROUP]
    address = ["ocf:aws:route-table-vip", f"ip={VIP}", "disable_source_dest_check=true"]
    lab.exec("n1", "pcs", "resource", "create", ADDRESS, *address, *monitor)
    program = services.node_name(PROGRAM, SERVICE_PORT).pcs
    lab.exec("n1", "pcs", "resource", "create", PROGRAM, *program, *monitor, "--wait=60")


@contextmanager
def in_new_lab(name: str, **options: Any) -> Iterator[Lab]:
    """Run a lab with the group. Its cluster uses a node again after a failed start."""
    with logged_lab(name, **options) as lab:
        lab.exec("n1", "pcs", "resource", "defaults", "update", "failure-timeout=60s")
        create(lab)
        yield lab


@contextmanager
def watching(lab: Lab, record: Path, timeout_s: float | None = None) -> Iterator[Watch]:
    """Run a client for the duration of a with statement, which begins when the service is stable."""
    with lab.asking(URL, record, timeout_s=timeout_s):
        watch = Watch(lab, WATCHED, record)
        watch.begin()
        yield watch
