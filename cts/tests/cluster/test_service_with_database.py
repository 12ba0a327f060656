# SPDX-License-Identifier: GPL-2.0-or-later
"""An own service that cannot start without a database of the same cluster."""

import pytest
from harness import setup, verbs
from harness.closed_network import CLIENTS
from harness.replicated_postgresql import SETTLE_S, sql
from lab import history
from lab.handle import SERVICE
from lab.state import until

pytestmark = pytest.mark.long

SHOP = "10.1.0.77"


def test_no_start_fails_in_a_full_start_or_after_the_loss_of_the_database(agents):
    drawn = setup.draw()
    with verbs.formed("needs_db", drawn, agents=agents) as operator:
        lab, first = operator.lab, operator.nodes[0]
        database = f"--service postgresql --data replication --ip {drawn.ip} --clients {CLIENTS}"
        operator.protect("db", *database.split())
        sql(lab, operator.roles("db")[0], "CREATE ROLE shop LOGIN PASSWORD 'secret'")
        query = f"PGPASSWORD=secret timeout 10 psql -h {drawn.ip} -U shop postgres -c SELECT"
        shop = [
            f"--start={query} || exit 1; python3 {SERVICE} 8080 &",
            "--stop=true",
            "--check-port=8080",
        ]
        shop += ["--service=scripts", f"--ip={SHOP}", f"--clients={CLIENTS}"]
        operator.protect("shop", *shop, "--needs=db")

        operator.verb(first, "stop", "--all")
        operator.verb(first, "start", "--all")
        operator.wait_well()

        lost, left = operator.roles("db")
        starts = len(history.messages(lab, f"Result of start operation for shop-service on {left}"))
        lab.control.settings(start_fails="Server.InsufficientInstanceCapacity")
        lab.kill(lost)
        until(
            lambda: history.messages(lab, f"Result of start operation for shop-service on {left}")[
                starts:
            ],
            SETTLE_S,
            "a start beside the database",
            2,
        )
        assert setup.served_by(lab, "client", f"http://{SHOP}:8080/") == left
        assert history.messages(lab, "fail-count-shop-service#start") == []
