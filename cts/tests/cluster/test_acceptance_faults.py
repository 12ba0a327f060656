# SPDX-License-Identifier: GPL-2.0-or-later
"""Each case of the acceptance test fails when the cluster has a fault that it is meant to find."""

import contextlib
from functools import partial

import pytest
from harness import web_group
from harness.audit import ONE_OWNER
from harness.clusters import started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.workstation import connected, wait_restored

pytestmark = pytest.mark.long

AGENT = "/usr/sbin/fence_ec2_instance"
# It answers everything like the real agent, but only claims to have fenced.
PRETENDING_AGENT = f"""
cp {AGENT} /run/fence_ec2_instance
echo '#!/bin/sh' >/run/pretender
cat >>/run/pretender <<'E'
options=$(cat)
case $options in *action=reboot* | *action=off*) exit 0 ;; esac
echo "$options" | /run/fence_ec2_instance "$@"
E
chmod 755 /run/pretender
mount --bind /run/pretender {AGENT}
"""


@pytest.fixture(scope="module")
def workstation(agents, tmp_path_factory):
    with (
        web_group.in_new_lab(lab_name("acceptance_faults"), agents=agents) as lab,
        connected(lab, tmp_path_factory.mktemp("workstation")) as found,
    ):
        yield found


@pytest.fixture(scope="module")
def lab(workstation):
    return workstation.lab


@pytest.fixture(autouse=True)
def _healthy(lab):
    wait_restored(lab)


def standby_of(lab):
    return next(name for name in lab.topology.nodes if name != started_on(lab, web_group.ADDRESS))


def failure(workstation, case, plant=lambda: None, correct=lambda: None):
    """Play a case that must fail, and return the report. `plant` runs after the checks, which
    would find most faults. After the case, the faults of AWS end and `correct` runs.
    """
    run = workstation.start("--disrupt", f"--case={case}", "--timeout=90")
    run.read_until("Type yes")
    plant()
    run.type("yes")
    run.read_until("restoring:")
    workstation.lab.clear_faults()
    correct()
    assert run.finish() == 1
    assert next(iter(run.verdicts().values())) == "FAILED"
    assert "could not be restored" not in run.report()
    return run.report()


@contextlib.contextmanager
def changed(lab, *change):
    """Change a resource with pcs, for the duration of a with statement."""
    before = lab.exec("n1", "cibadmin", "--query", "--scope", "resources").stdout
    lab.exec("n1", "pcs", "resource", *change)
    lab.exec("n1", "crm_resource", "--wait")
    try:
        yield
    finally:
        lab.exec("n1", "cibadmin", "--replace", "--scope", "resources", "--xml-text", before)
        lab.exec("n1", "crm_resource", "--wait")


def test_wrong_policy(workstation, lab):
    def plant():
        lab.fault("ec2", "denied", action="ReplaceRoute", node=standby_of(lab))

    assert "IAM denies ec2:ReplaceRoute" in failure(workstation, "move", plant)


def test_check_that_stays_on(workstation, lab):
    cloud = Ec2(lab)
    for node in lab.topology.nodes:
        cloud.set_check(cloud.eni(node), False)
    eni = cloud.eni(standby_of(lab))
    with changed(lab, "update", web_group.ADDRESS, "disable_source_dest_check=false"):
        report = failure(
            workstation, "move-back", *(partial(cloud.set_check, eni, on) for on in (True, False))
        )
    assert "in vain for the service to answer again" in report
    assert "source/dest" in report


@pytest.mark.parametrize(
    ("case", "resource"),
    [("kill", web_group.PROGRAM), ("address", web_group.ADDRESS), ("redirect", web_group.ADDRESS)],
)
def test_resource_without_monitor(workstation, lab, case, resource):
    with changed(lab, "op", "remove", resource, "monitor"):
        report = failure(workstation, case)
    assert f"[monitor-missing] {resource}: " in report
    assert "in vain for a monitor to notice the fault" in report


def test_fencing_that_fails(workstation, lab):
    def plant():
        lab.fault("ec2", "denied", action="DescribeInstances", node=standby_of(lab))

    assert "unclean" in failure(workstation, "power-off", plant)


def failure_with_pretended_fencing(workstation, lab, case):
    def plant():
        for node in lab.topology.nodes:
            lab.exec(node, "sh", "-ec", PRETENDING_AGENT)

    try:
        return failure(workstation, case, plant)
    finally:
        for node in lab.topology.nodes:
            lab.exec(node, "umount", "--lazy", AGENT, check=False)


def test_fencing_that_does_not_reach_a_stopped_instance(workstation, lab):
    report = failure_with_pretended_fencing(workstation, lab, "power-off")
    assert "in vain for fencing to start i-" in report


@pytest.mark.breaks(ONE_OWNER)
@pytest.mark.parametrize("case", ["isolate", "split"])
def test_fencing_that_does_not_fence(workstation, lab, case):
    report = failure_with_pretended_fencing(workstation, lab, case)
    assert "ran the service at the same time" in report or "but was not reset" in report
    assert "no further case is played" in report


def test_monitor_that_fails_without_the_api(workstation, lab):
    with changed(lab, "update", web_group.ADDRESS, "on_unknown=fail"):
        assert "vip monitor on" in failure(workstation, "api")


def test_monitor_that_needs_the_metadata_service(workstation, lab):
    hook = "test -e /run/service.pid && curl -s -m 2 -o /dev/null http://169.254.169.254/"
    with changed(lab, "update", web_group.PROGRAM, f"monitor_hook={hook}"):
        assert "service monitor on" in failure(workstation, "metadata")


def test_instance_that_may_not_be_started(workstation, lab):
    def plant():
        lab.fault("ec2", "denied", action="StartInstances", count=1)

    assert "ec2:StartInstances: UnauthorizedOperation" in failure(workstation, "stop-times", plant)
