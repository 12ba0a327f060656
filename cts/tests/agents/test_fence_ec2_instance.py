# SPDX-License-Identifier: GPL-2.0-or-later
"""fence_ec2_instance, run directly on the nodes of a lab."""

import json
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from harness.aws_daemon import allow
from harness.ec2 import ROLE, Ec2, actions_of
from harness.lab_names import lab_name
from lab.handle import Lab
from lab.state import REPOSITORY, until

AGENT = "fence_ec2_instance"
LAB_NAME = lab_name("fence")
NODE, TARGET = "n1", "n2"
OK, FAILED, OFF = 0, 1, 2
SCHEMA = "/usr/share/cluster/relaxng/metadata.rng"
POLICY = json.loads((REPOSITORY / "xml" / "iam" / f"{AGENT}.json").read_text())


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    with Lab.running(LAB_NAME, with_cluster=False, agents=agents) as lab:
        yield lab


@pytest.fixture(autouse=True)
def cloud(machines: Lab) -> Iterator[Ec2]:
    """AWS without faults, and both nodes running."""
    cloud = Ec2(machines)
    yield cloud
    cloud.remove_faults()
    machines.repair()


def fence(machines: Lab, action: str, *options: str) -> subprocess.CompletedProcess:
    target = machines.topology.member(TARGET).instance
    return machines.exec(NODE, AGENT, "-o", action, "-n", target, *options, check=False)


def calls(machines: Lab, service: str = "ec2") -> list[str]:
    """The actions that the node has called since the last clear_requests()."""
    return [item["action"] for item in machines.requests() if item["service"] == service]


@pytest.mark.basic
def test_reboot_of_a_dead_node(machines: Lab) -> None:
    machines.kill(TARGET)
    assert fence(machines, "status").returncode == OK
    assert fence(machines, "reboot").returncode == OK
    until(partial(machines.is_running, TARGET), 60, "the node to boot")


def test_off_waits_for_the_operating_system_if_told_to(machines: Lab) -> None:
    machines.control.settings(stopping_s=3)
    assert fence(machines, "off", "--skip-os-shutdown=0").returncode == OK
    assert machines.instance_state(TARGET) == "stopped"
    assert not machines.is_running(TARGET)
    assert fence(machines, "status").returncode == OFF
    assert fence(machines, "on").returncode == OK
    assert fence(machines, "status").returncode == OK


def test_off_takes_over_a_stop_that_does_not_end(machines: Lab, cloud: Ec2) -> None:
    """Somebody has stopped the instance, whose OS does not shut down."""
    machines.control.settings(stopping_s=None)
    machines.freeze(TARGET)
    cloud.call("StopInstances", InstanceIds=[machines.topology.member(TARGET).instance])
    assert machines.instance_state(TARGET) == "stopping"
    assert fence(machines, "off").returncode == OK
    assert machines.instance_state(TARGET) == "stopped"


def test_off_fails_while_the_instance_does_not_stop(machines: Lab) -> None:
    machines.control.settings(stopping_s=None)
    machines.freeze(TARGET)
    done = fence(machines, "off", "--skip-os-shutdown=0", "--power-timeout=10")
    assert done.returncode == FAILED
    assert "is still stopping" in done.stderr
    assert "stonith_admin --confirm" in done.stderr


def waits_in_background(machines: Lab) -> bool:
    return machines.exec(NODE, "pgrep", "-f", f"^{AGENT} ", check=False).returncode == 0


def test_reboot_goes_on_after_the_agent_has_handed_over(machines: Lab) -> None:
    """The process that waits survives a kill of the process group, which Pacemaker may send."""
    machines.control.settings(stopping_s=None)
    machines.freeze(TARGET)
    target = machines.topology.member(TARGET).instance
    reboot = f"{AGENT} -o reboot -n {target} --skip-os-shutdown=0 --next-level-after=3"
    script = f"{reboot}; echo $?; kill -KILL 0"
    done = machines.exec(NODE, "setsid", "--wait", "sh", "-c", script, check=False)
    assert done.stdout == f"{FAILED}\n"
    assert "is left to the next fencing level" in done.stderr
    assert "confirm" not in done.stderr
    assert machines.instance_state(TARGET) == "stopping"
    assert waits_in_background(machines)
    ended = {"InstanceIds": [target], "Force": True, "SkipOsShutdown": True}
    Ec2(machines).call("StopInstances", **ended)
    until(lambda: machines.instance_state(TARGET) == "running", 60, "the instance to start")
    until(lambda: not waits_in_background(machines), 30, "the process to end")


@pytest.mark.parametrize(("action", "kind"), [("StopInstances", "denied"), (None, "hang")])
def test_agent_hands_over_when_ec2_refuses_or_is_silent(
    machines: Lab, action: str | None, kind: str
) -> None:
    machines.fault("ec2", kind, action=action)
    done = fence(machines, "reboot", "--next-level-after=2")
    assert done.returncode == FAILED
    assert "is left to the next fencing level" in done.stderr
    assert "confirm" not in done.stderr
    assert not waits_in_background(machines)
    assert machines.instance_state(TARGET) == "running"


@pytest.fixture
def on_demand_again(machines: Lab) -> Iterator[None]:
    yield
    machines.control.make_instance(TARGET, "on-demand")
    machines.control.settings(spot_request_s=0)


@pytest.mark.parametrize("action", ["off", "reboot"])
def test_state_of_an_earlier_stop_is_no_success(machines: Lab, cloud: Ec2, action: str) -> None:
    target = [machines.topology.member(TARGET).instance]
    cloud.call("StopInstances", InstanceIds=target, SkipOsShutdown=True)
    until(lambda: machines.instance_state(TARGET) == "stopped", 60, "the instance to stop")
    machines.fault("ec2", "stale", action="DescribeInstances", param=600)
    cloud.call("StartInstances", InstanceIds=target)
    until(lambda: machines.instance_state(TARGET) == "running", 60, "the instance to run")
    machines.control.settings(skip_os_shutdown=False, os_shutdown=False, stopping_s=None)
    assert fence(machines, action, "--power-timeout=3").returncode == FAILED
    assert machines.instance_state(TARGET) == "stopping"


@pytest.mark.usefixtures("on_demand_again")
def test_xen_instance_is_stopped_with_a_shutdown(machines: Lab) -> None:
    machines.control.make_instance(TARGET, "xen")
    machines.control.settings(stopping_s=1)
    assert fence(machines, "off").returncode == OK
    assert machines.instance_state(TARGET) == "stopped"


@pytest.mark.usefixtures("on_demand_again")
def test_hibernated_instance_is_not_resumed(machines: Lab) -> None:
    machines.control.make_instance(TARGET, "hibernation")
    machines.control.settings(stopping_s=1)
    machines.hibernate(TARGET)
    done = fence(machines, "reboot")
    assert machines.instance_state(TARGET) == "stopped"
    assert done.returncode == OK
    assert "is hibernated" in done.stderr


@pytest.mark.usefixtures("on_demand_again")
def test_spot_instance_is_started_when_its_request_allows_it(machines: Lab) -> None:
    machines.control.make_instance(TARGET, "spot-persistent")
    machines.control.settings(spot_request_s=6)
    assert fence(machines, "reboot").returncode == OK
    until(lambda: machines.instance_state(TARGET) == "running", 60, "the instance to start")
    until(lambda: not waits_in_background(machines), 30, "the process to end")


def test_search_of_a_large_account_outlasts_api_timeout(machines: Lab, cloud: Ec2) -> None:
    target = machines.topology.member(TARGET).instance
    cloud.call("CreateTags", Resources=[target], Tags=[{"Key": "node", "Value": TARGET}])
    machines.control.settings(other_instances=3000)
    machines.fault("ec2", "slow", action="DescribeInstances", param=800)
    options = ["--tag=node", "--api-timeout=3s", "--power-timeout=30"]
    done = machines.exec(NODE, AGENT, "-o", "off", "-n", TARGET, *options, check=False)
    machines.control.settings(other_instances=0)
    assert done.returncode == OK, done.stderr
    assert machines.instance_state(TARGET) == "stopped"


def test_off_passes_ids_while_filters_fail(machines: Lab) -> None:
    by_filter = {"Filter.1.Name": "instance-id"}
    machines.fault("ec2", "e503", action="DescribeInstances", match=by_filter)
    done = fence(machines, "off", "--power-timeout=60")
    assert done.returncode == OK, done.stderr
    assert machines.instance_state(TARGET) == "stopped"
    unknown = machines.exec(NODE, AGENT, "-o", "status", "-n", "i-0123456789abcdef0", check=False)
    assert "does not exist in region" in unknown.stderr


def test_off_repeats_requests_that_failed(machines: Lab) -> None:
    for kind in ("reset", "throttle", "expired"):
        machines.fault("ec2", kind, count=2)
    assert fence(machines, "off").returncode == OK
    assert machines.instance_state(TARGET) == "stopped"


def test_monitor_makes_off_independent_of_metadata_and_sts(machines: Lab) -> None:
    assert machines.exec(NODE, AGENT, "-o", "monitor").returncode == OK
    machines.fault("imds", "refuse")
    machines.fault("sts", "refuse")
    machines.clear_requests()
    assert fence(machines, "off").returncode == OK
    assert calls(machines, "imds") == []


def test_policy_is_sufficient_and_minimal(machines: Lab) -> None:
    def attempt(action: str, without: str | None = None) -> tuple[int, str]:
        allowed = [name for name in actions_of(POLICY) if name != without]
        machines.control.set_policy(ROLE, [allow(*allowed)])
        done = fence(machines, action)
        return done.returncode, done.stderr

    machines.control.set_policy(ROLE, [POLICY])
    assert fence(machines, "off").returncode == OK
    assert fence(machines, "on").returncode == OK
    for missing in ("ec2:DescribeInstances", "ec2:StopInstances"):
        code, text = attempt("off", missing)
        assert code == FAILED
        assert f"IAM denies {missing}" in text
    assert attempt("off")[0] == OK
    code, text = attempt("on", "ec2:StartInstances")
    assert code == FAILED
    assert "IAM denies ec2:StartInstances" in text


def test_list_names_both_instances(machines: Lab) -> None:
    done = machines.exec(NODE, AGENT, "-o", "list-status")
    listed = dict(line.split(",", 1) for line in done.stdout.splitlines())
    for name in (NODE, TARGET):
        assert listed[machines.topology.member(name).instance].endswith(",ON")


def test_metadata_matches_the_schema_of_fence_agents(machines: Lab, tmp_path: Path) -> None:
    metadata = tmp_path / "metadata.xml"
    metadata.write_text(machines.exec(NODE, AGENT, "-o", "metadata").stdout)
    argv = ["xmllint", "--noout", "--relaxng", SCHEMA, str(metadata)]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def test_cluster_tools_know_the_agent(machines: Lab) -> None:
    metadata = machines.exec(NODE, "stonith_admin", "--metadata", "--agent", AGENT).stdout
    assert f'<resource-agent name="{AGENT}"' in metadata
    assert "skip_race_check" in machines.exec(NODE, "pcs", "stonith", "describe", AGENT).stdout
    option = "region=ap-northeast-1"
    machines.exec(NODE, "stonith_admin", "--validate", "--agent", AGENT, "--option", option)
