# SPDX-License-Identifier: GPL-2.0-or-later
"""The active node dies during an incident that AWS has had. `make bench OF=incidents` has the times."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import incident_cluster, owners, status
from harness.clusters import started_on
from harness.incident_cluster import BLOCKING, HEIR, TAKEOVER_S, losing_active_node
from harness.lab_names import lab_name
from lab.handle import Lab
from lab.incidents import INCIDENTS
from lab.state import until

pytestmark = pytest.mark.long

LAB_NAME = lab_name("incidents")


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with incident_cluster.running(LAB_NAME, scenario="dns", agents=agents) as lab:
        lab.control.settings(insync_delay_s=0)
        yield lab


def test_status_names_the_error_that_a_start_waits_for(lab: Lab) -> None:
    INCIDENTS["route53-api-down"].begin(lab.control)
    record = ["ocf:aws:route53-record", f"name={owners.RECORD}", "zone=corp.example"]
    lab.exec(HEIR, "pcs", "resource", "create", "name", *record)
    try:
        for node in lab.topology.nodes:
            finding = status.wait_for(lab, node, "start-waits").finding("start-waits")
            assert "ListHostedZonesByName" in json.dumps(finding)
        lab.exec("client", "getent", "ahosts", owners.RECORD)
        lab.clear_faults()
        until(lambda: started_on(lab, "name"), TAKEOVER_S, "the start to end")
        assert status.ask(lab, HEIR).finding("start-waits") is None
    finally:
        lab.clear_faults()
        lab.exec(HEIR, "pcs", "resource", "delete", "name")


@pytest.mark.parametrize("incident", [name for name in INCIDENTS if name != BLOCKING])
def test_address_fails_over_during_the_incident(lab: Lab, incident: str, tmp_path: Path) -> None:
    with losing_active_node(lab, incident, tmp_path / "client.jsonl") as watch:
        watch.wait_served_by(HEIR, TAKEOVER_S)


def test_failover_waits_until_the_name_of_the_api_resolves(lab: Lab, tmp_path: Path) -> None:
    def is_explained() -> bool:
        now = status.ask(lab, HEIR)
        return "node-unclean" in now.problems and "cannot resolve" in json.dumps(now.findings)

    with losing_active_node(lab, BLOCKING, tmp_path / "client.jsonl") as watch:
        until(is_explained, TAKEOVER_S, "the status to name the error", 2)
        assert (watch.fenced, watch.changes) == ([], [])
        lab.clear_faults()
        watch.wait_served_by(HEIR, TAKEOVER_S)
