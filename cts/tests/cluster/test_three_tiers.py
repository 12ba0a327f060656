# SPDX-License-Identifier: GPL-2.0-or-later
"""The example three-tiers.yaml builds production and staging in one account. The tests follow each other."""

import pytest
from harness import services, setup, status, upgrading, verbs
from harness.closed_network import CLIENTS, check_shut_out, close
from harness.lab_names import lab_name
from harness.setup import SAME, Operator, draw, example_text, formed, served_by
from lab import history
from lab.handle import SERVICE
from lab.state import until
from lab.topology import REGION, SCENARIOS, WEB_PORT, ZONE

pytestmark = pytest.mark.long

# The metadata service of the lab has port 80, and the stranger must stay outside.
PRODUCTION = (
    example_text("three-tiers")
    .replace("nginx\n", f"nginx\n    nginx-config: /srv/nginx.conf\n    port: {WEB_PORT}\n")
    .replace("10.0.0.0/16", CLIENTS)
)
STAGING = PRODUCTION.replace("10.200.0.", "10.201.0.").replace("erp.corp", "staging.corp")
INSTALL = f"""
cd /etc/systemd/system
echo 'ExecStart=exec python3 {SERVICE} 8000' >orders.service
echo 'ExecStart=exec sleep 6007' >nightly.service
touch nightly.timer
install -D /bin/true /srv/ops/notify
"""


@pytest.fixture(scope="module")
def lab(agents):
    scenario = SCENARIOS["textbook"](4)
    scenario["clusters"] = {"production": ["n1", "n2"], "staging": ["n3", "n4"]}
    scenario["zones"] = [{"name": ZONE, "private": True, "vpcs": [f"{REGION}/main"], "records": []}]
    with formed(lab_name("tiers"), close(scenario), draw(4), agents=agents) as running:
        services.nginx(running)
        for node in running.topology.nodes:
            running.exec(node, "sh", "-ec", INSTALL)
        yield running


def build(operator, text):
    operator.write_file("erp", text)
    operator.plan("erp")
    operator.run_aws("erp")
    operator.apply("erp")


def check_served(operator, network, host):
    lab = operator.lab
    for url in (f"http://{network}.12:8000/", f"http://{host}.corp.example:{WEB_PORT}/"):
        assert served_by(lab, "client", url) in operator.nodes
    lab.exec("client", "pg_isready", "-h", f"{network}.11")
    active = operator.active("erpdb-address")
    until(lambda: operator.active("nightly-service") == active, status.SETTLE_S, "the job", 1)
    lab.exec(active, "systemctl", "is-active", "nightly.timer")


def test_three_commands_build_production(lab):
    production = Operator(lab, cluster="production")
    build(production, PRODUCTION)
    check_served(production, "10.200.0", "erp")
    check_shut_out(lab, "10.200.0.11", 5432)
    production.wait_well()


def test_same_file_with_other_addresses_builds_staging(lab):
    production, staging = (Operator(lab, cluster=name) for name in ("production", "staging"))

    def operations():
        return [each for each in history.operations(lab) if each.node in production.nodes]

    until(lambda: upgrading.is_at_rest(lab, production.nodes[0]), status.SETTLE_S, "rest", 2)
    before = operations()
    build(staging, STAGING)
    check_served(staging, "10.201.0", "staging")
    for operator in (staging, production):
        operator.wait_well()
    assert production.plan("erp").returncode == SAME
    assert operations() == before


def test_production_fails_over_under_a_writer(lab):
    production = Operator(lab, cluster="production")
    insert, read = setup.create_table(production, "erpdb-address", "10.200.0.11")
    active = production.active("erpdb-address")
    with verbs.writing(lab, insert):
        until(lambda: setup.succeeds(lab, f"sed -n 3p {setup.ACKNOWLEDGED} | grep ."), 60, "rows")
        lab.kill(active)
        until(lambda: setup.succeeds(lab, setup.write(insert)), 240, "a commit elsewhere", 1)
    assert setup.lost_writes(lab, "client", read) == set()
    assert production.active("erpdb-address") != active
    check_served(production, "10.200.0", "erp")
    check_served(Operator(lab, cluster="staging"), "10.201.0", "staging")
