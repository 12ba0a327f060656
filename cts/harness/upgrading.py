# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator who upgrades a cluster by the manual, and the proof that nothing was restarted."""

import contextlib
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from pathlib import Path

from lab import history
from lab.handle import Lab
from lab.machines import set_up
from lab.state import until

from harness import machines
from harness.verbs import Verbs

PACKAGE = "/tmp/new.deb"


def cib(lab: Lab, node: str) -> ET.Element:
    return ET.fromstring(lab.exec(node, "cibadmin", "--query").stdout)


def is_at_rest(lab: Lab, node: str) -> bool:
    """Return whether the scheduler has no action left, not even the first run of a monitor."""
    plan = lab.exec(node, "crm_simulate", "--live-check", "--simulate", "--output-as=xml").stdout
    is_pending = cib(lab, node).find(".//lrm_rsc_op[@op-status='-1']") is not None
    return ET.fromstring(plan).find("transition/rsc_action") is None and not is_pending


@contextlib.contextmanager
def undisturbed(lab: Lab) -> Iterator[None]:
    """Expect no start, stop, promotion, failure or fencing until all monitors run again."""
    first = next(iter(lab.topology.nodes))
    until(lambda: is_at_rest(lab, first), machines.SETTLE_S, "the cluster to rest", 2)
    assert history.operations(lab), "the logs show no start, so they would show no restart"
    began = time.monotonic()
    yield
    assert cib(lab, first).find(".//nvpair[@name='maintenance-mode'][@value='true']") is None
    until(lambda: is_at_rest(lab, first), machines.SETTLE_S, "the monitors to run again", 2)
    assert [each for each in history.operations(lab) if each.t > began] == []
    assert [each for each in history.failures(lab) if each.t > began] == []
    assert [each for each in history.stops(lab, "stopping") if each.t > began] == []
    promotions = history.all_active_periods(lab, "promote").values()
    assert [each for periods in promotions for each in periods if each.began > began] == []


def install(lab: Lab, package: Path, node: str) -> None:
    """Install a package of ocf-aws, with ocf-aws-postgresql if that release has one."""
    copies = {f"/tmp/{each.name}": each for each in set_up.with_agent_of_postgresql(package)}
    for path, each in copies.items():
        machines.copy(lab, each, node, path)
    machines.run(lab, f"{machines.APT} {' '.join(copies)}; sync", node)


def begin_maintenance(lab: Lab, node: str) -> None:
    lab.exec(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    # After a degraded monitor, this never sees the cluster come to rest.
    lab.exec(node, "crm_resource", "--wait", "--timeout=20s", check=False)


def announce_packages(lab: Lab, node: str) -> None:
    """Do what the scripts of the two packages do after their installation."""
    announce = 'attrd_updater --private --name $0 --update "$(ocf-aws --version)"'
    for name in ("aws-version", "aws-postgresql-version"):
        lab.exec(node, "sh", "-ec", announce, name)
    lab.exec(node, "ocf-aws", "hold-former-database")


def in_maintenance(lab: Lab, package: Path, blocks: list[str]) -> None:
    """Upgrade machines between the manual's blocks that begin and end maintenance mode."""
    begin, end = blocks
    machines.run(lab, begin)
    for node in lab.topology.nodes:
        install(lab, package, node)
    for node in lab.topology.nodes:
        assert "will do this" not in Verbs(lab).verb(node, "upgrade", "--yes")
    machines.run(lab, end)


def assert_disk_is_current(lab: Lab, prefix: str) -> None:
    """Compare a converted PostgreSQL on the disk db with what `apply` makes today."""
    now = cib(lab, "n1")
    assert now.find(f".//primitive[@id='{prefix}drbd'][@provider='ocf-aws']") is not None
    database = now.find(f".//primitive[@id='{prefix}postgres'][@provider='aws']")
    assert database is not None
    names = {pair.get("name") for pair in database.iterfind("instance_attributes/nvpair")}
    assert names - {"pgport"} == {"bindir", "pgdata", "socketdir", "logfile"}
    for node in lab.topology.nodes:
        assert "ocf-aws/drbd-fence-peer /" in lab.exec(node, "drbdadm", "dump", "db").stdout
    add_node = """cibadmin --query >/tmp/cib; export CIB_file=/tmp/cib
        cibadmin --create --scope=nodes --xml-text '<node id="3" uname="n3"/>'
        crm_simulate --xml-file=/tmp/cib --node-up=n3 --simulate --output-as=xml"""
    plan = ET.fromstring(lab.exec("n1", "sh", "-ec", add_node).stdout)
    used = {each.get("resource", "") for each in plan.iterfind("transition/rsc_action[@node='n3']")}
    assert used
    assert not any(name.startswith((f"{prefix}drbd", f"{prefix}volume")) for name in used)
