# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws upgrade` on a cluster of version 0.4.0: its refusals, and its interruptions.

The tests follow each other on one cluster.
"""

import subprocess

import pytest
from harness import release, services, setup, status, upgrading
from harness.audit import switched
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.verbs import INCOMPLETE, REFUSED, WRONG_CALL, Verbs
from lab.state import until
from lab.topology import VIP

pytestmark = pytest.mark.long

MAINTENANCE = ("crm_attribute", "--name", "maintenance-mode")
CONVERTED = "//nvpair[@name='external_monitor30_cmd' or @name='OCF_CHECK_LEVEL' and @value=30]"
# As version 0.4.0 has set up nginx and the check of a volume, with the times for a busy machine.
RESOURCES = f"""<configuration><resources>
<group id="web">
  <meta_attributes id="web-meta"><nvpair id="stay" name="resource-stickiness" value="100"/></meta_attributes>
  <primitive id="web-vip" class="ocf" provider="aws" type="route-table-vip">
    <instance_attributes id="vip"><nvpair id="ip" name="ip" value="{VIP}"/>
      <nvpair id="sd" name="disable_source_dest_check" value="true"/></instance_attributes>
    <operations><op id="vip-monitor" name="monitor" interval="30s"/></operations>
  </primitive>
  <primitive id="web-service" class="ocf" provider="heartbeat" type="nginx">
    <instance_attributes id="nginx"><nvpair id="file" name="configfile" value="/srv/nginx.conf"/></instance_attributes>
    <operations><op id="nginx-monitor" name="monitor" interval="30s"/></operations>
  </primitive>
</group>
<clone id="volume-clone"><primitive id="volume" class="ocf" provider="heartbeat" type="Filesystem">
  <instance_attributes id="mount"><nvpair id="device" name="device" value="/srv"/>
    <nvpair id="directory" name="directory" value="/run/volume-check"/>
    <nvpair id="fstype" name="fstype" value="none"/><nvpair id="bind" name="options" value="bind"/>
    <nvpair id="unmount" name="force_unmount" value="safe"/></instance_attributes>
  <operations><op id="volume-monitor" name="monitor" interval="30s" on-fail="fence">
    <instance_attributes id="deep"><nvpair id="level" name="OCF_CHECK_LEVEL" value="20"/></instance_attributes>
  </op></operations>
</primitive></clone>
<clone id="health-clone"><primitive id="health" class="ocf" provider="aws" type="instance-health">
  <operations><op id="health-monitor" name="monitor" interval="10s"/></operations>
</primitive></clone>
</resources>
<op_defaults><meta_attributes id="ops"><nvpair id="time" name="timeout" value="180s"/></meta_attributes></op_defaults>
</configuration>"""


@pytest.fixture(scope="module")
def operator(agents):
    with logged_lab(lab_name("upgradecommand"), agents=agents) as lab:
        services.nginx(lab)
        for node in lab.topology.nodes:
            release.cover(lab, node, release.build(release.FIFTH) / "build")
        lab.exec("n1", "cibadmin", "--modify", "--scope=configuration", "--xml-text", RESOURCES)
        operator = Verbs(lab)
        operator.active("web-service")
        yield operator


@pytest.fixture
def old(operator):
    """The operator of a cluster whose nginx has the settings of 0.4.0 again."""
    operator.run("n1", "cibadmin", "--delete-all", "--force", "--xpath", CONVERTED)
    until(lambda: upgrading.is_at_rest(operator.lab, "n1"), status.SETTLE_S, "the restart", 1)
    assert "upgrade-needed" in problems(operator)
    return operator


def problems(operator, node="n1"):
    return status.ask(operator.lab, node).problems


def assert_converted(operator):
    configuration = operator.section("configuration")
    assert "nginx-accepts" in configuration
    assert "ocf-aws-upgrade" not in configuration
    assert not operator.has_leftovers()
    assert not problems(operator) & {"upgrade-needed", "upgrade-unfinished"}


def half_way(operator, node, script):
    """Return an upgrade that runs a script when it has written its change, before the probes."""
    program = f'#!/bin/sh\n[ "$1" != --refresh ] || {{ {script}; }}\nPATH=${{PATH#*:}} exec crm_resource "$@"'
    write = 'mkdir -p /srv/hook; echo "$0" >/srv/hook/crm_resource; chmod 755 /srv/hook/*'
    operator.lab.exec(node, "sh", "-ec", write, program)
    return ["sh", "-c", "PATH=/srv/hook:$PATH exec ocf-aws upgrade --yes"]


def test_nothing_changes_before_all_nodes_have_the_version_and_the_operator_agrees(operator):
    lab, before = operator.lab, operator.section("resources")
    with upgrading.undisturbed(lab):
        release.uncover(lab, "n2")
        assert "upgrade-needed" in problems(operator, "n2")
        assert "n1 has not reported" in operator.verb("n2", "upgrade", "--yes", code=REFUSED)
        release.uncover(lab, "n1")
        assert "web-service: let the monitor" in operator.verb("n1", "upgrade", "--dry-run")
        assert "add --yes" in operator.verb("n1", "upgrade", code=REFUSED)
        assert "/none" in operator.verb("n1", "upgrade", "--secret=/none", code=WRONG_CALL)
        assert operator.section("resources") == before


def test_node_that_does_not_answer_is_not_judged_by_its_last_report(operator):
    """Its next monitor is an hour away, which to the command is like a node that is very busy."""

    def monitor_each(interval):
        op = f'<op id="health-monitor" interval="{interval}"/>'
        operator.run("n1", "cibadmin", "--modify", "--scope=resources", "--xml-text", op)
        until(lambda: upgrading.is_at_rest(operator.lab, "n1"), status.SETTLE_S, "the monitor", 1)

    monitor_each("1h")
    try:
        said = operator.verb("n1", "upgrade", "--dry-run", "--timeout=0", code=REFUSED)
    finally:
        monitor_each("10s")
    assert "while waiting for the check of this node" in said


def test_all_nodes_may_run_it_at_once_and_nothing_restarts(operator):
    with upgrading.undisturbed(operator.lab):
        said = operator.at_once("upgrade", "--yes")
        assert sum("converting the configuration" in each for each in said) == 1
        assert_converted(operator)
        assert 'provider="heartbeat" type="Filesystem"' not in operator.section("resources")
        assert "Nothing is left" in operator.verb("n1", "upgrade")


def test_killed_command_is_reported_and_finished_on_another_node(old):
    with upgrading.undisturbed(old.lab):
        assert old.attempt("n1", *half_way(old, "n1", "kill -KILL $PPID; exit")).returncode != 0
        status.wait_for(old.lab, "n2", "upgrade-unfinished")
        assert "finishing an interrupted upgrade" in old.verb("n2", "upgrade")
    assert_converted(old)


def test_maintenance_mode_of_the_operator_stays(old):
    with upgrading.undisturbed(old.lab):
        old.run("n1", *MAINTENANCE, "--update", "true")
        assert "stays in maintenance mode" in old.verb("n2", "upgrade", "--yes")
        assert "maintenance-mode" in problems(old)
        old.run("n1", *MAINTENANCE, "--update", "false")
    assert_converted(old)


def test_service_that_the_probe_does_not_find_is_not_started_unasked(old):
    active, _ = old.roles("web")
    stop = "kill $(cat /run/nginx.pid); while [ -e /run/nginx.pid ]; do sleep 0.1; done"
    done = old.attempt(active, *half_way(old, active, stop))
    assert (done.returncode, "start web-service" in done.stdout) == (INCOMPLETE, True)
    assert {"maintenance-mode", "upgrade-unfinished"} <= problems(old)
    assert "add --yes" in old.verb(active, "upgrade", code=INCOMPLETE)
    old.verb(active, "upgrade", "--yes")
    assert old.active("web-service") == active
    assert_converted(old)


def test_node_that_reboots_half_way_rejoins_and_is_not_fenced(old):
    lab, (active, standby) = old.lab, old.roles("web")
    nginx = lab.exec(active, "cat", "/run/nginx.pid").stdout
    command = half_way(old, standby, "touch /srv/hook/reached; sleep 600")
    with subprocess.Popen(lab.command(standby, *command)):
        lab.exec(
            standby, "sh", "-c", "until [ -e /srv/hook/reached ]; do sleep 1; done", timeout_s=300
        )
        old.reboot(standby)
    setup.wait_formed(lab)
    old.verb(standby, "upgrade", "--yes")
    assert_converted(old)
    assert lab.exec(active, "cat", "/run/nginx.pid").stdout == nginx
    assert switched(lab, "StopInstances", 0) == []


def test_interrupt_lets_it_end_maintenance_mode(old):
    with upgrading.undisturbed(old.lab):
        old.run("n1", *half_way(old, "n1", "kill -INT $PPID"))
    assert_converted(old)


def test_unmanaged_resource_is_converted_too(old):
    with upgrading.undisturbed(old.lab):
        old.run("n1", "pcs", "resource", "unmanage", "web-service")
        old.verb("n1", "upgrade", "--yes")
        old.run("n1", "pcs", "resource", "manage", "web-service")
    assert_converted(old)


def test_node_that_is_away_is_awaited(old):
    active, standby = old.roles("web")
    old.run(standby, "systemctl", "stop", "pacemaker", "corosync")
    assert f"{standby} is not online" in old.verb(active, "upgrade", "--yes", code=REFUSED)
    assert "cannot ask the cluster" in old.verb(standby, "upgrade", "--yes", code=WRONG_CALL)
    old.run(active, "pcs", "resource", "meta", "web-service", "aws-ignore-findings=upgrade-needed")
    assert "upgrade-needed" not in problems(old, active)
    said = old.verb(active, "upgrade")
    assert "To convert" not in said and "Nothing is left" not in said
    assert f"has not checked these nodes, so run the same command there: {standby}" in said
