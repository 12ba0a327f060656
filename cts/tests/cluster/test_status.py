# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws status` names each fault on all nodes, and is content again after the repair.

The deep monitor has its usual interval of ten minutes, so no test relies on it. No test runs a
cleanup. STATUS_MOVES sets the number of planned moves.
"""

import os
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import status, web_group
from harness.aws_daemon import allow
from harness.clusters import attribute, on_standby, started_on
from harness.ec2 import ROLE, Ec2
from harness.lab_names import lab_name
from harness.status import CRITICAL, OK, SETTLE_S, UNKNOWN, WARNING, Status
from harness.web_group import ADDRESS, GROUP
from lab.handle import Lab
from lab.state import until
from tests.unit.test_japanese_output import stray_english

pytestmark = pytest.mark.long

MOVES = int(os.environ.get("STATUS_MOVES", "2"))


@pytest.fixture(scope="module")
def by_hand(agents: Path) -> Iterator[tuple[Lab, list[Status]]]:
    """A cluster, and what it said before it had instance-health: status, then check on each node."""
    with web_group.in_new_lab(lab_name("status"), agents=agents) as lab:
        status.record(lab, "n1", "by-hand")
        said = [status.ask(lab, "n1"), *(status.ask(lab, node, "check") for node in ("n1", "n2"))]
        yield lab, said


@pytest.fixture(scope="module")
def lab(by_hand: tuple[Lab, list[Status]]) -> Lab:
    """The cluster after the remedy that creates the clone."""
    lab, (first, *_checks) = by_hand
    shell(lab, first.finding("no-instance-health")["command"])
    for node in lab.topology.nodes:
        until(lambda node=node: attribute(lab, node, "ready-vip"), SETTLE_S, "the deep monitor", 1)
    return lab


@pytest.fixture(autouse=True)
def _without_problems(lab: Lab) -> Iterator[None]:
    """The cluster has no problem before and after each test."""
    status.wait_for(lab, "n1", None)
    yield
    lab.clear_faults()
    status.wait_for(lab, "n2", None)


def shell(lab: Lab, script: str, node: str = "n1") -> None:
    lab.exec(node, "sh", "-ec", script)


def roles(lab: Lab) -> tuple[str, str]:
    """Return the active node and the standby."""
    return ("n1", "n2") if started_on(lab, ADDRESS) == "n1" else ("n2", "n1")


def shown(lab: Lab, finding: str, code: int, clients: str, failover: str) -> Status:
    """Wait for a finding, and check what both nodes say."""
    for node in ("n1", "n2"):
        now = status.wait_for(lab, node, finding)
        service = now.services[GROUP]
        assert (now.code, status.clients_of(service), service["failover"]) == (
            code,
            clients,
            failover,
        )
    status.record(lab, "n1", finding)
    return now


def test_cluster_without_instance_health_says_what_it_cannot_know(
    by_hand: tuple[Lab, list[Status]],
) -> None:
    _lab, (first, *checks) = by_hand
    assert (first.code, first.problems) == (UNKNOWN, {"no-instance-health"})
    assert (status.clients_of(first.services[GROUP]), first.services[GROUP]["failover"]) == (
        "up",
        "unknown",
    )
    assert [each.code for each in checks] == [UNKNOWN, OK]
    assert "on n1" in checks[1].finding("check-not-asked")["cause"]


def test_status_calls_no_aws_service(lab: Lab) -> None:
    calls = lab.exec("n1", "strace", "-f", "-e", "trace=connect", "ocf-aws", "status", "-v")
    assert "connect(" in calls.stderr
    assert "AF_INET" not in calls.stderr
    assert calls.stdout.count("by ReplaceRoute: allowed") == len(Ec2(lab).targets())
    status.record(lab, "n1", "healthy")


def test_checks_that_pass_are_named_in_japanese(lab: Lab) -> None:
    said = lab.exec("n1", "env", "LANG=ja_JP.UTF-8", "ocf-aws", "check", "-v").stdout
    assert "ReplaceRoute のドライランに成功しました (rtb-" in said
    assert "すべてのノードのフェンシング" in said
    assert stray_english(said.splitlines()) == []


SETTINGS = {
    "start-timeout-short": "pcs resource update vip op start on-fail=restart",
    "monitor-ignored": "pcs resource update service op monitor interval=5s on-fail=ignore",
    "health-strategy-missing": "pcs property unset node-health-strategy",
    "fencing-delay-missing": "pcs stonith update fence-n1 pcmk_delay_base=; "
    "pcs stonith update fence-n2 pcmk_delay_base=",
}


@pytest.mark.parametrize("finding", SETTINGS)
def test_setting_is_mended_by_its_command(lab: Lab, finding: str) -> None:
    shell(lab, SETTINGS[finding])
    found = status.ask(lab, "n2").finding(finding)
    assert found is not None
    status.record(lab, "n1", finding)
    shell(lab, found["command"])


PLANNED = {
    "node-in-standby": "pcs node standby {standby}",
    "maintenance-mode": "pcs property set maintenance-mode=true",
    "resource-unmanaged": "pcs resource unmanage web",
}


@pytest.mark.parametrize("finding", PLANNED)
def test_work_of_an_operator_is_a_warning(lab: Lab, finding: str) -> None:
    shell(lab, PLANNED[finding].format(standby=roles(lab)[1]))
    shell(lab, shown(lab, finding, WARNING, "up", "no").finding(finding)["command"])


def test_ban_that_stays_is_critical(lab: Lab) -> None:
    """Just after a move, which leaves a ban for a moment, it is only a warning."""
    shell(lab, f"pcs resource ban web {roles(lab)[1]}")
    shell(lab, shown(lab, "no-failover", CRITICAL, "up", "no").finding("ban-left")["command"])


def test_tables_that_the_role_may_not_change(lab: Lab) -> None:
    """The failed start renews the results, and so does the repair, without `ocf-aws check`."""
    active, standby = roles(lab)
    policy = [allow("ec2:*"), allow("ec2:ReplaceRoute", effect="Deny")]
    lab.control.set_policy(ROLE, policy)
    try:
        shell(lab, f"crm_resource --move -r {GROUP} -N {standby}")
        now = status.wait_for(lab, active, "iam-denied")
        assert now.code == CRITICAL
        assert "rtb-" in now.finding("iam-denied")["cause"]
        until(lambda: attribute(lab, standby, "ready-vip") != "1", SETTLE_S, "ready-vip", 1)
        status.record(lab, "n1", "iam-denied")
        shell(lab, status.wait_for(lab, active, "move-left").finding("move-left")["command"])
    finally:
        lab.control.set_policy(ROLE, None)
    until(lambda: attribute(lab, standby, "ready-vip") == "1", SETTLE_S, "ready-vip", 1)


def test_lost_route_outlasts_the_failure_timeout(lab: Lab) -> None:
    cloud, (active, _standby) = Ec2(lab), roles(lab)
    table = next(iter(cloud.targets()))
    shell(lab, "pcs resource meta vip failure-timeout=1s")
    cloud.change_route("Delete", table)
    now = status.wait_for(lab, "n2", "some-clients-lost")
    assert (now.code, now.services[GROUP]["clients"]) == (CRITICAL, "some-lost")
    status.record(lab, "n1", "route-lost")
    shell(lab, "pcs resource meta vip failure-timeout=")
    assert status.ask(lab, "n1").finding("some-clients-lost") is not None
    cloud.set_route(table, cloud.eni(active))


def test_repair_by_the_monitor_stays_visible(lab: Lab) -> None:
    cloud, (_active, standby) = Ec2(lab), roles(lab)
    shell(lab, "pcs resource update vip on_drift=repair --wait=60")
    cloud.set_route(next(iter(cloud.targets())), cloud.eni(standby))
    assert status.wait_for(lab, standby, "repaired").finding("repaired")["severity"] == "note"
    status.record(lab, "n1", "repaired")
    shell(lab, "pcs resource update vip on_drift= --wait=60")


def test_outage_of_the_api(lab: Lab) -> None:
    lab.fault("ec2", "refuse")
    now = status.wait_for(lab, "n1", "no-answer")
    assert now.code == CRITICAL
    until(lambda: status.ask(lab, "n1").services[GROUP]["failover"] == "no", SETTLE_S, "no", 2)
    status.record(lab, "n1", "no-answer")


def test_node_that_cannot_be_fenced(lab: Lab) -> None:
    instance = lab.topology.member(roles(lab)[0]).instance
    Ec2(lab).call("ModifyInstanceAttribute", InstanceId=instance, DisableApiStop={"Value": True})
    assert status.ask(lab, "n1", "check").problems == {"stop-protected"}
    command = shown(lab, "stop-protected", CRITICAL, "up", "no").finding("stop-protected")
    assert instance in command["command"]
    Ec2(lab).call("ModifyInstanceAttribute", InstanceId=instance, DisableApiStop={"Value": False})


def test_check_uses_the_environment_of_pacemaker(lab: Lab) -> None:
    """A proxy that only the shell has neither fails nor passes the check."""
    validate = (
        f"https_proxy=http://127.0.0.1:9 OCF_CHECK_LEVEL=10 crm_resource --validate -r {ADDRESS}"
    )
    done = lab.exec("n1", "sh", "-ec", validate)
    assert "https_proxy" in done.stdout + done.stderr


def test_file_that_differs_can_be_ignored(lab: Lab) -> None:
    lab.exec("n2", "sh", "-c", "echo '# a change' >>/etc/corosync/corosync.conf")
    assert status.ask(lab, "n1", "check").problems == {"file-differs"}
    shown(lab, "file-differs", WARNING, "up", "yes")
    shell(lab, "pcs resource defaults update aws-ignore-findings=file-differs")
    assert status.ask(lab, "n1").code == OK
    lab.exec("n2", "sed", "-i", "$d", "/etc/corosync/corosync.conf")
    shell(lab, "pcs resource defaults update aws-ignore-findings=")
    assert status.ask(lab, "n1", "check").code == OK


def test_failed_start_outlasts_the_failure_timeout(lab: Lab) -> None:
    """Dummy cannot start where the directory of its state file is missing."""
    active, standby = roles(lab)
    lab.exec(active, "mkdir", "/run/job")
    job = "job ocf:pacemaker:Dummy state=/run/job/state meta failure-timeout=20s"
    shell(lab, f"pcs resource create {job} --group {GROUP} --wait=60")
    shell(lab, f"crm_resource --move -r {GROUP} -N {standby}")
    status.wait_for(lab, active, "action-failed")
    shell(lab, f"crm_resource --clear -r {GROUP}; crm_resource --wait")
    shown(lab, "start-failed", WARNING, "up", "unknown")
    lab.exec(standby, "mkdir", "/run/job")
    assert status.wait_for(lab, active, None).finding("failed-earlier") is not None
    shell(lab, "pcs resource delete job")


def test_operator_says_that_a_failed_start_is_repaired(lab: Lab) -> None:
    """The agent's validation does not know why this start fails."""
    active, standby = roles(lab)
    job = f"job ocf:pacemaker:Dummy fail_start_on={standby} meta failure-timeout=20s"
    shell(lab, f"pcs resource create {job}; crm_resource --move -r job -N {standby}")
    status.wait_for(lab, active, "action-failed")
    shell(lab, "crm_resource --clear -r job")
    repaired = "ocf-aws check --repaired"
    assert (
        repaired in status.wait_for(lab, active, "start-failed").finding("start-failed")["remedy"]
    )
    shell(lab, repaired)
    shell(lab, "pcs resource delete job")


def test_planned_move_is_at_most_a_warning(lab: Lab) -> None:
    seen: set[str] = set()
    for _move in range(MOVES):
        active, standby = roles(lab)
        command = lab.command(active, "pcs", "resource", "move", GROUP, standby, "--wait=100")
        with subprocess.Popen(command, stdout=subprocess.DEVNULL) as move:
            while move.poll() is None:
                now = status.ask(lab, standby)
                assert now.code != CRITICAL, now.problems
                seen |= now.problems
        assert move.returncode == 0
        assert status.wait_for(lab, active, None).services[GROUP]["active"] == standby
    assert seen <= {"service-moving"}


def test_move_is_named(lab: Lab) -> None:
    """The start waits for EC2 until the test has seen it."""
    active, standby = roles(lab)
    lab.fault("ec2", "e503", action="ReplaceRoute", node=standby)
    with on_standby(lab, active):
        now = status.wait_for(lab, active, "service-moving")
        assert (now.code, now.services[GROUP]["destination"]) == (WARNING, standby)
        status.record(lab, "n1", "service-moving")
        lab.clear_faults()


def test_lost_node_is_critical_until_it_is_fenced(lab: Lab) -> None:
    active, standby = roles(lab)
    lab.fault("ec2", "e503", action="StopInstances")
    lab.kill(active)
    now = status.wait_for(lab, standby, "node-unclean")
    assert (now.code, now.services[GROUP]["clients"]) == (CRITICAL, "lost")
    status.record(lab, standby, "node-unclean")
    lab.clear_faults()
    until(lambda: lab.online() == {active, standby}, SETTLE_S, "the node to be back", 2)


def test_report_has_no_secret(lab: Lab) -> None:
    secrets = "passwd=hunter2 fake=https://user:hunter2@proxy.example"
    shell(lab, f"pcs resource create job ocf:pacemaker:Dummy {secrets} --disabled")
    report = lab.exec("n1", "ocf-aws", "report").stdout
    shell(lab, "pcs resource delete job")
    assert 'name="passwd"' in report
    assert "hunter2" not in report
