# SPDX-License-Identifier: GPL-2.0-or-later
"""The audit understands the records of a real cluster: it finds promises that are broken there."""

from pathlib import Path

import pytest
from harness import audit
from harness.agent_runner import Runner
from harness.audit import Audit
from harness.clusters import logged_lab, started_on
from harness.lab_names import lab_name
from lab.state import until
from lab.topology import REGION, VIP

SETTLE_S = 90


@pytest.mark.breaks(audit.ONE_OWNER, audit.OWN_INSTANCES, audit.OWN_ROUTES)
def test_audit_finds_broken_promises(agents: Path) -> None:
    with logged_lab(lab_name("audit"), agents=agents, source_dest_check=False) as lab:
        checked = Audit(lab)
        create = ["pcs", "resource", "create"]
        lab.exec("n1", *create, "vip", "ocf:aws:route-table-vip", f"ip={VIP}")
        lab.exec("n1", *create, "db", "ocf:pacemaker:Stateful", "promotable", "--wait=90")
        until(lambda: started_on(lab, "vip"), SETTLE_S, "the address")
        assert checked.violations() == []

        table = lab.state()["regions"][REGION]["route_tables"][-1]["id"]
        stray = {"ip": "10.1.0.99", "create_routes": "true", "route_tables": table}
        Runner(lab, "route-table-vip", **stray).start("n1")
        client = lab.topology.member("client").instance
        lab.exec("n1", "fence_ec2_instance", "--action=off", f"--plug={client}")
        lab.exec("n1", "pcs", "property", "set", "stonith-enabled=false")
        lab.exec("n1", "crm_resource", "--wait")
        lab.cut("n1", "n2")
        expected = (
            "one owner: vip was started on",
            "one owner: db was promoted on",
            f"one owner: the address {VIP} is on n1 and n2",
            "own instances: StopInstances of n1 made client",
            "own routes: CreateRoute of n1 changed the route to 10.1.0.99/32",
        )

        def all_found() -> bool:
            found = "\n".join(checked.violations())
            return all(text in found for text in expected)

        until(all_found, SETTLE_S, f"the audit to find {expected}", 1)
