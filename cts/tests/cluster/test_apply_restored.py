# SPDX-License-Identifier: GPL-2.0-or-later
"""A stored CIB makes no node act. test_systems_on_machines.py has a new node with an empty volume."""

import pytest
from harness import postgresql_version, setup, status
from harness.lab_names import lab_name
from harness.setup import Operator, draw, formed
from lab.state import until
from lab.topology import SCENARIOS

pytestmark = pytest.mark.long

EXISTING = f"""
install -d -o postgres -g postgres -m 700 /srv/old
runuser -u postgres -- {postgresql_version.programs()}/initdb -D /srv/old
"""
# It keeps the call for the other node's worker.
SPY = """#!/bin/sh
PATH=${PATH#*:} attrd_updater "$@" || exit
case $* in *aws-job-call*--update*) echo "$*" >/srv/call ;; esac"""
FILES = "find /srv/old /srv/postgresql* /etc/ocf-aws -type f -printf '%p %s %T@\\n' | sort"


def test_restored_cib_imports_nothing(agents):
    drawn = draw()
    with formed(lab_name("restored"), SCENARIOS["three-zones"](2), drawn, agents=agents) as lab:
        operator = Operator(lab)
        first, second = operator.nodes
        lab.exec(first, "sh", "-ec", EXISTING)
        options = f"--service=postgresql --data=replication --import=/srv/old --ip={drawn.ip}"
        operator.write_files("db", *options.split())
        operator.run_aws("db")
        bare = {node: lab.snapshot(node) for node in operator.nodes}
        install = 'mkdir /srv/spy; echo "$0" >/srv/spy/attrd_updater; chmod 755 /srv/spy/*'
        lab.exec(first, "sh", "-ec", install, SPY)
        operator.run(first, "sh", "-c", "PATH=/srv/spy:$PATH ocf-aws apply --yes db/db.yaml")
        call = lab.exec(first, "cat", "/srv/call").stdout.split()
        stored = lab.exec(first, "cibadmin", "--query", "--scope=configuration").stdout

        for node in operator.nodes:
            lab.freeze(node)
        for node, snapshot in bare.items():
            lab.restore(node, snapshot)
        setup.wait_formed(lab)

        def files():
            return [operator.execute(node, "sh", "-c", FILES).stdout for node in operator.nodes]

        def has_worker():
            return operator.execute(second, "pgrep", "-f", "ocf-aws [n]ode-job").returncode == 0

        before = files()
        assert "/srv/old/PG_VERSION" in before[0]
        lab.exec(first, "cibadmin", "--replace", "--scope=configuration", "--xml-text", stored)
        # A CIB that was saved in the middle of apply also has this attribute.
        lab.exec(first, "attrd_updater", *call)
        until(has_worker, status.SETTLE_S, "a worker", 1)
        until(lambda: not has_worker(), status.SETTLE_S, "the worker to give up", 1)
        assert status.ask(lab, first, "check").code == status.CRITICAL
        assert files() == before
