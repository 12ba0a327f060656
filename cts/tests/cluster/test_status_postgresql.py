# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws status` with the ready configurations of PostgreSQL, whose monitors only read."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import status
from harness.clusters import started_on
from harness.lab_names import lab_name
from harness.replicated_postgresql import CLONE, load, prepare, stalled, three_zones, wait_healthy
from harness.status import CRITICAL, OK, SETTLE_S, WARNING
from lab.handle import Lab
from lab.state import until

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", params=[2, 3], ids=["two", "three"])
def lab(request: pytest.FixtureRequest, agents: Path) -> Iterator[Lab]:
    with three_zones(lab_name(f"pgstatus{request.param}"), request.param, agents=agents) as lab:
        prepare(lab)
        load(lab)
        yield lab


@pytest.fixture(autouse=True)
def _without_problems(lab: Lab) -> Iterator[None]:
    """The cluster has no problem before and after each test."""
    status.wait_for(lab, "n1", None)
    yield
    status.wait_for(lab, "n2", None)


def roles(lab: Lab) -> list[str]:
    active = wait_healthy(lab)
    return [active, *(node for node in lab.topology.nodes if node != active)]


def test_standbys_that_do_not_replicate(lab: Lab) -> None:
    """First one standby is cut off. Without any, commits wait."""
    active, *standbys = roles(lab)
    size = len(lab.topology.nodes)
    status.record(lab, active, f"postgresql-{size}")
    with stalled(lab, standbys[0]):
        if len(standbys) == 1:
            now = status.wait_for(lab, standbys[0], "commits-wait")
            status.record(lab, active, f"commits-wait-{size}")
        else:
            now = status.wait_for(lab, standbys[0], "standby-not-replicating")
            answers = {each["node"]: each["takeover"] for each in now.services[CLONE]["standbys"]}
            assert (now.code, answers) == (WARNING, {standbys[0]: "no", standbys[1]: "yes"})
            status.record(lab, active, "standby-not-replicating")
            with stalled(lab, standbys[1]):
                now = status.wait_for(lab, standbys[0], "commits-wait")
                status.record(lab, active, f"commits-wait-{size}")
        service = now.services[CLONE]
        assert (now.code, service["clients"], service["failover"]) == (CRITICAL, "lost", "no")


def test_address_on_a_standby(lab: Lab) -> None:
    active, standby, *_more = roles(lab)
    lab.exec(active, "pcs", "constraint", "delete", "vip-with-active")
    assert status.ask(lab, active).problems == {"address-not-with-promoted"}
    lab.exec(active, "pcs", "resource", "move", "vip", standby, "--wait=100")
    now = status.wait_for(lab, active, "address-apart")
    assert (now.code, now.services[CLONE]["clients"]) == (CRITICAL, "lost")
    status.record(lab, active, "address-apart")
    lab.exec(active, "sh", "-ec", now.finding("address-not-with-promoted")["command"])
    until(lambda: started_on(lab, "vip") == active, SETTLE_S, "the address to return", 1)
    assert status.wait_for(lab, standby, None).code == OK
