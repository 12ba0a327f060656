# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws status` while one of the two databases that `ocf-aws apply` has made is away."""

from pathlib import Path

import pytest
from harness import setup, status, verbs
from harness.closed_network import CLIENTS
from harness.status import OK, WARNING

pytestmark = pytest.mark.long


def test_database_that_commits_alone_is_shown(agents: Path) -> None:
    drawn = setup.Drawn(name="db", ip="10.1.0.10", node_names=["n1", "n2"], node_hosts=[11, 12])
    with verbs.formed("pgalone", drawn, agents=agents) as operator:
        lab = operator.lab
        options = f"--service postgresql --data replication --ip {drawn.ip} --clients {CLIENTS}"
        operator.protect("db", *options.split())
        active, standby = operator.roles("db")
        assert status.ask(lab, active, "check").code == OK
        status.record(lab, active, "postgresql-named")

        operator.verb(active, "drain", standby)
        now = status.wait_for(lab, active, "commits-alone")
        status.record(lab, active, "commits-alone")
        service = now.services["db"]
        assert (now.code, service["up"], service["failover"]) == (WARNING, True, "no")

        operator.verb(active, "undrain", standby)
        now = status.ask(lab, active)
        assert (now.finding("commits-alone"), now.services["db"]["failover"]) == (None, "yes")
