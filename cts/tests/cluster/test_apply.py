# SPDX-License-Identifier: GPL-2.0-or-later
"""Three tiers from one file: built, changed, reverted, exported, failed over and removed.

The tests follow each other on one cluster.
"""

import json
import subprocess

import pytest
from harness import services, setup, status, upgrading
from harness.lab_names import lab_name
from harness.setup import DIFFERS, REFUSED, SAME, Operator, draw, file_of, formed, served_by
from lab.handle import SERVICE
from lab.state import until
from lab.topology import SCENARIOS, WEB_PORT

pytestmark = pytest.mark.long

NAME, DATABASE, ORDERS, FRONT = "erp", "10.200.0.11", "10.200.0.12", "10.200.0.13"
FILE = f"""\
services:
  front:
    service: nginx
    nginx-config: /srv/nginx.conf
    port: {WEB_PORT}
    ip: {FRONT}
  erpdb:
    service: PostgreSQL
    data: replication
    ip: {DATABASE}
  orders:
    service: scripts
    start: pg_isready -h {DATABASE} && {{ python3 {SERVICE} 8000 & }}
    stop: "true"
    check-url: http://localhost:8000/
    ip: [{ORDERS}]
    after: erpdb
"""
ORDERS_URL = f"http://{ORDERS}:8000/"


@pytest.fixture(scope="module")
def operator(agents):
    with formed(lab_name("apply"), SCENARIOS["three-zones"](2), draw(), agents=agents) as lab:
        services.nginx(lab)
        operator = Operator(lab)
        operator.write_file(NAME, FILE)
        yield operator


def configuration(operator):
    return operator.lab.exec(operator.nodes[0], "cibadmin", "-Q", "-o", "configuration").stdout


def epoch(operator):
    return upgrading.cib(operator.lab, operator.nodes[0]).get("epoch")


def timeout_of_start(operator):
    cib = upgrading.cib(operator.lab, operator.nodes[0])
    return cib.find(".//primitive[@id='orders-service']//op[@name='start']").get("timeout")


def test_nothing_changes_before_aws_is_prepared(operator):
    before = configuration(operator)
    planned = operator.plan(NAME)
    assert planned.returncode == DIFFERS
    assert f"{operator.nodes[1]} could not be asked" in planned.stdout
    refused = operator.try_apply(NAME)
    assert refused.returncode == REFUSED
    assert "aws.sh" in refused.stdout
    assert configuration(operator) == before


def test_one_command_builds_all_tiers(operator):
    lab = operator.lab
    operator.run_aws(NAME)
    operator.apply(NAME)
    assert lab.exec("client", "curl", "-sf", ORDERS_URL).stdout.strip() in operator.nodes
    assert served_by(lab, "client", f"http://{FRONT}:{WEB_PORT}/") in operator.nodes
    assert lab.cluster().find("failures/failure") is None
    operator.wait_well()


def test_second_apply_changes_nothing(operator):
    before = epoch(operator)
    assert operator.plan(NAME).returncode == SAME
    done = operator.lab.exec(
        operator.nodes[0], "ocf-aws", "apply", "--json", f"/root/{file_of(NAME)}", timeout_s=300
    )
    outcome = json.loads(done.stdout)
    assert (outcome["result"], outcome["changed"], outcome["changes"]) == ("done", False, [])
    assert "Nothing to change" in done.stderr
    assert epoch(operator) == before


def test_secret_is_on_all_nodes_and_nowhere_else(operator):
    lab, first = operator.lab, operator.nodes[0]
    (secret,) = {
        lab.exec(node, "cat", "/etc/ocf-aws/postgresql.password").stdout.strip()
        for node in operator.nodes
    }
    assert len(secret) == 32
    assert secret not in operator.execute(first, "ocf-aws", "report").stdout
    places = ["/var/log", "/var/lib/pacemaker", "/root"]
    for node in operator.nodes:
        assert lab.exec(node, "grep", "-rlsF", secret, *places, check=False).stdout == ""
        assert lab.exec(node, "find", "/run", "-name", "ocf-aws-job.*", check=False).stdout == ""


def test_repeated_message_makes_no_node_act(operator):
    """The job of a real apply is sent again, to a worker that is called with the same session."""
    lab, (first, second) = operator.lab, operator.nodes
    file = "/etc/apt/apt.conf.d/52ocf-aws-front"
    spy = '#!/bin/sh\necho "$*" >>/srv/sent\nPATH=${PATH#*:} exec attrd_updater "$@"'
    install = 'mkdir -p /srv/spy; echo "$0" >/srv/spy/attrd_updater; chmod 755 /srv/spy/*'
    lab.exec(first, "sh", "-ec", install, spy)
    lab.exec(second, "rm", file)
    operator.run(first, "sh", "-c", f"PATH=/srv/spy:$PATH ocf-aws apply --yes {file_of(NAME)}")
    lab.exec(second, "rm", file)

    def ask(name):
        return lab.exec(first, "attrd_updater", "-Q", "-N", second, "-n", name, check=False).stdout

    def is_idle():
        return lab.exec(second, "pgrep", "-f", "ocf-aws node-job", check=False).returncode != 0

    until(is_idle, 60, "the worker to end")
    sent = [line.split() for line in lab.exec(first, "cat", "/srv/sent").stdout.splitlines()]
    sent = [words for words in sent if second in words and "--update" in words]
    call = next(words for words in sent if "aws-job-call" in words)
    jobs = [words for words in sent if "aws-job" in words]
    assert len(jobs) > 3
    lab.exec(first, "attrd_updater", *call)
    until(lambda: not is_idle(), 60, "a worker")
    for words in jobs:
        lab.exec(first, "attrd_updater", *words)
        until(lambda words=words: words[-1] in ask("aws-job"), 30, "the message to arrive")
    lab.exec(first, "attrd_updater", *jobs[-2])
    until(is_idle, 90, "the worker to give up")
    assert lab.exec(second, "test", "-e", file, check=False).returncode == 1
    operator.apply(NAME)
    lab.exec(second, "test", "-e", file)


def test_change_and_its_revert_restart_nothing(operator):
    before = configuration(operator)
    tuned = "    start-timeout: 5min\n    resources:\n      orders-vip: {meta: {priority: 7}}\n"
    with upgrading.undisturbed(operator.lab):
        operator.write_file(NAME, FILE + tuned)
        planned = operator.plan(NAME).stdout
        assert "start-timeout" in planned
        assert "orders-vip: priority 7" in planned
        assert "No service is interrupted" in planned
        assert "AWS must change" not in planned
        operator.apply(NAME)
        assert timeout_of_start(operator) == "5min"
        operator.write_file(NAME, FILE)
        operator.apply(NAME)
    assert timeout_of_start(operator) == "120s"
    assert 'name="priority" value="7"' not in configuration(operator)
    assert configuration(operator).count("<nvpair") == before.count("<nvpair")


def test_change_moves_nothing_that_could_not_start(operator):
    lab, first = operator.lab, operator.nodes[0]
    (other,) = set(operator.nodes) - {operator.active("erpdb-address")}
    operator.run(first, "ocf-aws", "switchover", "orders", "--to", other)
    before = configuration(operator)
    operator.write_file("moved", FILE.replace("after: erpdb", "with: erpdb"))
    for kind, node in (("refuse", None), ("denied", operator.active("erpdb-address"))):
        lab.fault("ec2", kind, node=node)
        refused = operator.try_apply("moved")
        lab.clear_faults()
        assert (refused.returncode, "orders" in refused.stdout) == (REFUSED, True)
    assert configuration(operator) == before
    operator.wait_well()


def test_changes_by_hand_are_exported_or_reset(operator):
    first = operator.nodes[0]
    by_hand = '<op id="orders-service-start" timeout="300"/>'
    with upgrading.undisturbed(operator.lab):
        operator.run(first, "cibadmin", "--modify", "--xml-text", by_hand)
        operator.run(first, "crm_resource", "-r", "front", "--meta", "-p", "owner", "-v", "web")
        operator.write_file("exported", operator.run(first, "ocf-aws", "export"))
        assert operator.plan("exported").returncode == SAME
        said = operator.apply(NAME)
    assert "start timeout 300 -> 120s" in said
    assert "owner (front)" in said
    assert timeout_of_start(operator) == "120s"
    assert 'name="owner"' in configuration(operator)


def test_password_is_replaced_while_the_database_serves(operator):
    """The failover of the next test needs the new password on both nodes."""
    lab, file = operator.lab, "/etc/ocf-aws/postgresql.password"
    old = lab.exec(operator.nodes[0], "cat", file).stdout
    with upgrading.undisturbed(lab):
        said = operator.run(operator.nodes[1], "ocf-aws", "rotate", "erpdb", "--yes")
    (new,) = {lab.exec(node, "cat", file).stdout for node in operator.nodes}
    assert new != old
    assert new.strip() not in said
    operator.wait_well()
    assert operator.plan(NAME).returncode == SAME


def test_all_tiers_fail_over_under_a_writer(operator):
    lab = operator.lab
    insert, read = setup.create_table(operator, "erpdb-address", DATABASE)
    loop = f"while [ ! -e /tmp/enough ]; do {setup.write(insert)}; sleep 0.2; done"
    active = operator.active("erpdb-address")
    with subprocess.Popen(lab.command("client", "sh", "-c", loop), stderr=subprocess.DEVNULL):
        try:
            until(
                lambda: setup.succeeds(lab, f"sed -n 3p {setup.ACKNOWLEDGED} | grep ."), 60, "rows"
            )
            lab.kill(active)
            until(lambda: setup.succeeds(lab, setup.write(insert)), 240, "a commit elsewhere", 1)
        finally:
            lab.exec("client", "touch", "/tmp/enough")
    assert served_by(lab, "client", ORDERS_URL) in operator.nodes
    assert served_by(lab, "client", f"http://{FRONT}:{WEB_PORT}/") in operator.nodes
    assert setup.lost_writes(lab, "client", read) == set()
    until(lambda: lab.is_running(active), status.SETTLE_S, f"{active} to boot", 1)
    setup.wait_formed(lab)
    operator.wait_well()


def test_interrupted_removal_leaves_the_check_of_the_volume(operator):
    first, tool = operator.nodes[0], "/srv/failing/cibadmin"
    fails = """#!/bin/sh
        PATH=${PATH#*:} cibadmin "$@" || exit
        [ "$1" != --patch ] || ! grep -q Stopped "$3" || kill -INT $PPID"""
    operator.run(
        first, "sh", "-ec", f'mkdir /srv/failing; echo "$0" >{tool}; chmod 755 {tool}', fails
    )
    operator.remove("orders")
    remove = "PATH=/srv/failing:$PATH ocf-aws remove --yes erpdb"
    assert operator.attempt(first, "sh", "-c", remove).returncode == setup.INCOMPLETE
    assert "Stopped" in configuration(operator)
    operator.run(first, "crm_resource", "--wait")
    operator.run(first, "ocf-aws", "start", "erpdb")
    assert "Stopped" not in configuration(operator)
    operator.apply(NAME)


def test_check_that_asks_the_active_node_is_reported(operator):
    file = f"services: {{jobs: {{service: scripts, start: 'python3 {SERVICE} 8100 &', stop: 'true', check: '%s'}}}}"
    addresses = [operator.run(node, "hostname", "-I").split()[0] for node in operator.nodes]
    asks = [f"curl -sf -m 2 http://{address}:8100/" for address in addresses]
    operator.write_file("jobs", file % " || ".join(asks))
    refused = operator.try_apply("jobs")
    assert refused.returncode == setup.INCOMPLETE
    assert "the check of jobs also passes on" in refused.stdout
    operator.write_file("jobs", file % "curl -sf -m 2 http://localhost:8100/")
    operator.apply("jobs")
    operator.remove("jobs")


def test_service_is_removed_only_after_those_that_name_it(operator):
    first = operator.nodes[0]
    refused = operator.attempt(first, "ocf-aws", "remove", "--yes", "erpdb")
    assert refused.returncode == REFUSED
    assert "orders" in refused.stdout
    operator.remove("orders")
    operator.remove("erpdb")
    assert "orders" not in configuration(operator)
    assert 'id="db-clone"' not in configuration(operator)
    assert served_by(operator.lab, "client", f"http://{FRONT}:{WEB_PORT}/") in operator.nodes


def test_removed_database_returns_with_its_rows(operator):
    operator.apply(NAME)
    read = f"timeout 5 psql '{setup.as_shop(DATABASE)}' -qAtc 'SELECT n FROM t'"
    assert setup.lost_writes(operator.lab, "client", read) == set()
