# SPDX-License-Identifier: GPL-2.0-or-later
"""The services that are measured, each behind route-table-vip and with a client."""

import contextlib
import functools
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from harness import replicated_postgresql, services
from harness.agent_runner import AGENTS
from harness.clusters import logged_lab, started_on
from harness.manual import run
from harness.recommended import RECOMMENDED
from harness.status import ADD_HEALTH
from lab import client
from lab.handle import Lab
from lab.topology import VIP

ADDRESS = "vip"
# A client's own pauses count as ours, so they are short.
INTERVAL_S, PATIENCE_S = 0.04, 0.2
_MOVE = 'crm_resource -r group --move -N "$0"; crm_resource --wait; crm_resource -r group --clear'
_AS_BY_SETUP = """
pcs resource meta group priority=10
pcs property set priority-fencing-delay={fencing_delay}
cibadmin --delete --xpath "//nvpair[@name='pcmk_delay_base']"
"""


@dataclass(frozen=True)
class System:
    lab: Lab
    service: str  # its resource
    move: Callable[[str, str], object]  # from a node to a node
    ready: Callable[[], str | None]  # returns the active node, if another one can take over
    answers: Callable[[], list[tuple[float, str]]]  # the time and the node of each
    held_port: int | None = None  # that of a server for lab.held_client


@contextlib.contextmanager
def _group(make: Callable[[Lab], services.Service], name: str, record: Path) -> Iterator[System]:
    """Each node has its own data, so a database needs no promotion of DRBD and no mount."""
    with logged_lab(name, agents=AGENTS) as lab:
        service = make(lab)
        is_web = service.scheme == "http"
        address = [
            ADDRESS,
            "ocf:aws:route-table-vip",
            f"ip={VIP}",
            "disable_source_dest_check=true",
        ]
        create, grouped = ["pcs", "resource", "create"], ["--group", "group"]
        lab.exec("n1", *create, *address, *(grouped if is_web else []))
        lab.exec(
            "n1", *create, service.name, *service.pcs, "op", "monitor", "interval=10s", *grouped
        )
        if not is_web:
            lab.exec("n1", "pcs", "constraint", "colocation", "add", ADDRESS, "with", "group")
        run(lab, "n1", ADD_HEALTH + _AS_BY_SETUP.format(**RECOMMENDED))
        with lab.asking(f"{service.scheme}://{VIP}:{service.port}/", record, interval_s=INTERVAL_S):
            yield System(
                lab,
                service.name,
                lambda _active, heir: lab.exec(heir, "sh", "-ec", _MOVE, heir),
                lambda: started_on(lab, ADDRESS),
                lambda: [
                    (one.t + one.ms / 1000, one.who) for one in client.read(record) if one.who
                ],
                service.port if is_web else None,
            )


@contextlib.contextmanager
def _replicated(nodes: int, name: str, record: Path) -> Iterator[System]:
    database = replicated_postgresql
    with database.three_zones(name, nodes, agents=AGENTS) as lab:
        database.prepare(lab)
        database.load(lab)
        with database.writing(lab, record, pause_s=INTERVAL_S, patience_s=PATIENCE_S) as writer:
            yield System(
                lab,
                database.RESOURCE,
                lambda active, heir: lab.exec(
                    active, "ocf-aws", "switchover", "db", "--to", heir, timeout_s=database.SETTLE_S
                ),
                lambda: database.healthy_active_node(lab),
                lambda: [(commit.t, commit.node) for commit in writer.commits(0)],
            )
            lost = writer.losses(database.wait_healthy(lab))
            assert not lost, f"acknowledged, but lost: {lost}"


SYSTEMS = {
    "nginx": functools.partial(_group, services.nginx),
    "postgresql": functools.partial(_group, services.postgresql),
    "mariadb": functools.partial(_group, services.mariadb),
    "postgresql-two-nodes": functools.partial(_replicated, 2),
    "postgresql-three-nodes": functools.partial(_replicated, 3),
}
