# SPDX-License-Identifier: GPL-2.0-or-later
"""With record_dir, every agent records its calls, and the files reveal nothing about the lab."""

import json
import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest
from faults.agents import health_probe_parameters
from harness.agent_metadata import REQUIRED, WITHOUT_POLICY
from harness.agent_runner import Runner, agents, contains_secret
from harness.aws_daemon import ACCOUNT, allow
from harness.ec2 import ROLE
from harness.lab_names import lab_name
from harness.ocf import OK
from lab.aws.seed import trusting
from lab.handle import Lab
from lab.state import until
from lab.topology import REGION, SECONDARY, VIP, VIP6, ZONE
from tools.answers import recordings
from tools.answers.actions import ACTIONS

pytestmark = pytest.mark.long

LAB_NAME = lab_name("recordings")
NODE, NODES = "n2", 2
BOOT_S = 60
FENCE = "fence_ec2_instance"
CALLERS = [*sorted(set(agents()) - WITHOUT_POLICY), FENCE]
EXTERNAL_ID, ROLE_NAME = "open-sesame-4711", "payroll-failover"
IP6 = "2001:db8:100:2::50"
# Ids, IPv4 addresses, IPv6 and MAC addresses, and ids of hosted zones.
IDENTIFIER = re.compile(
    r"(?<=-)[0-9a-f]{16,17}\b|\b\d+(?:\.\d+){3}\b|\b(?:[0-9a-f]{0,4}:){3,}[0-9a-f]*|\bZ[0-9A-Z]{12,}"
)
NAMES = {"n1", "n2", "main", "web", "hub", "nlb", "private-a", "private-c", "db", "corp"}


@dataclass(frozen=True)
class Recorded:
    """What one agent has done and written."""

    directory: Path
    called: set[tuple[str, int]]  # actions with the status of their answers
    secrets: set[str]


def act(lab: Lab, agent: str, **shared: str) -> set[str]:
    """Run the actions of an agent with cold caches; returns the credentials that it has used."""
    runner = Runner(lab, agent, **shared, **REQUIRED.get(agent, {}))
    runner.clean()
    if agent == FENCE:
        options = [f"--{name.replace('_', '-')}={value}" for name, value in shared.items()]
        for action in ("monitor", "list", "reboot"):
            lab.exec(NODE, FENCE, "-o", action, "-n", lab.topology.member("n1").instance, *options)
        until(lambda: lab.is_running("n1"), BOOT_S, "the fenced node to boot")
    else:
        if agent == "nlb-health-probe":
            runner.parameters |= health_probe_parameters(lab) | {"drain": "1s"}
        elif agent.endswith("-vip"):
            runner.parameters |= {"ip": f"{VIP} {VIP6}"}
        elif agent == "secondary-ip":
            runner.parameters |= {"ip": f"{SECONDARY} {IP6}"}
        runner(NODE, "validate-all", depth=10)
        assert runner.start(NODE).code == OK
        runner.monitor(NODE, depth=20)
        assert runner.stop(NODE).code == OK
    return runner.learn_secrets(NODE)


@pytest.fixture(scope="module")
def machines(labs: Callable[[str], Lab]) -> Lab:
    lab = labs("everything")
    lab.control.settings(stopping_without_os_s=0, pending_s=0)
    lab.control.set_policy(ROLE, [allow("*")])
    return lab


@pytest.fixture(scope="module")
def role(machines: Lab) -> str:
    trust = json.dumps(trusting(f"arn:aws:iam::{ACCOUNT}:root"))
    made = machines.control.aws(
        REGION, "iam", "CreateRole", RoleName=ROLE_NAME, AssumeRolePolicyDocument=trust
    )
    machines.control.set_policy(ROLE_NAME, [allow("*")])
    return made["Role"]["Arn"]


@pytest.fixture(scope="module", params=CALLERS)
def recorded(request: pytest.FixtureRequest, machines: Lab, role: str) -> Recorded:
    """The recordings of an agent that assumes a role, and whose first calls are refused."""
    directory = f"/tmp/{request.param}"
    machines.clear_requests()
    machines.fault("sts", "throttle", count=1)
    machines.fault("ec2", "badsig", count=1)
    shared = {"record_dir": directory, "role_arn": role, "external_id": EXTERNAL_ID}
    secrets = act(machines, request.param, **shared)
    machines.clear_faults()
    asked = [item for item in machines.requests() if item["service"] not in ("imds", "dns")]
    called = {(item["action"], item["status"]) for item in asked}
    return Recorded(machines.files.node(NODE) / directory.lstrip("/"), called, secrets)


def test_each_call_is_recorded_for_root_alone(recorded: Recorded) -> None:
    found = {(item.action, item.answer.status) for item in recordings.read_all(recorded.directory)}
    assert found == recorded.called > {("AssumeRole", 200), ("AssumeRole", 400)}
    assert {action for action, _status in found} <= ACTIONS.keys()
    assert recorded.directory.stat().st_mode & 0o777 == 0o700
    assert {path.stat().st_mode & 0o777 for path in recorded.directory.iterdir()} == {0o600}


def assert_anonymous(lab: Lab, directory: Path, secrets: set[str]) -> None:
    known = json.dumps([lab.control.topology(), lab.state()])
    hidden = set(IDENTIFIER.findall(known)) - {"0.0.0.0", "127.0.0.1"}
    assert {VIP, VIP6, lab.topology.member(NODE).instance.removeprefix("i-")} < hidden
    hidden |= {ACCOUNT, ZONE.rstrip("."), ROLE, ROLE_NAME, EXTERNAL_ID, SECONDARY, IP6}
    for path in directory.iterdir():
        text = path.read_text()
        assert not contains_secret(text, secrets), path
        assert not re.search(r"A[KS]IA|AROA|[0-9a-f]{8}-[0-9a-f]{4}-", text), path
        values = re.sub(r"<[^>]*>|Name=association\.main", " ", text)
        values = values.replace("%3A", ":").replace("%2F", "/")
        assert [item for item in hidden if item in values] == [], path
        assert NAMES.isdisjoint(re.findall(r"[\w-]+", values)), path


def test_files_have_no_credential_id_name_or_address(machines: Lab, recorded: Recorded) -> None:
    # The token of IMDS, and secret key and session token of the node's role and the assumed one.
    assert len(recorded.secrets) >= 5
    assert_anonymous(machines, recorded.directory, recorded.secrets)


def test_denial_that_names_the_caller_is_anonymous(machines: Lab) -> None:
    runner = Runner(machines, "route-table-vip", ip=VIP, record_dir="/tmp/denied")
    machines.fault("ec2", "denied")
    runner(NODE, "validate-all", depth=10)
    machines.clear_faults()
    directory = machines.files.node(NODE) / "tmp/denied"
    assert "is not authorized to perform" in next(directory.glob("*-403-*")).read_text()
    assert_anonymous(machines, directory, runner.learn_secrets(NODE))


def test_full_disk_changes_no_result(machines: Lab) -> None:
    fill = "mkdir /tmp/full; mount -t tmpfs -o size=4k,mode=700 tmpfs /tmp/full; echo >/tmp/full/x"
    machines.exec(NODE, "sh", "-ec", fill)
    runner = Runner(machines, "route-table-vip", ip=VIP, record_dir="/tmp/full")
    runner.clean()
    outcomes = [runner.start(NODE), runner.monitor(NODE), runner.stop(NODE)]
    assert [(item.code, item.reasons) for item in outcomes] == [(OK, [])] * 3
    assert 'not recorded: record_dir="/tmp/full": No space left on device' in runner.log(NODE)
    assert machines.exec(NODE, "ls", "-A", "/tmp/full").stdout == "x\n"
