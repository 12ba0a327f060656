# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks of the fault matrix: each with a result that it must reject."""

import dataclasses
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from faults.agents import ACTIONS, AGENTS, MONITOR, STEPS, STOP, VALIDATE
from faults.cells import MAX_MEMORY, PLAIN
from faults.checks import Result, check_result
from faults.requirements import Required, required
from faults.rows import CREDENTIALS, ROWS, SESSION
from harness import resource_usage
from harness.agent_runner import KILLED, REASON, Outcome, contains_secret
from harness.ocf import DEGRADED
from lab.process import Process

(ROUTE,) = (agent for agent in AGENTS if agent.name == "route-table-vip")
(DENIED,) = (row for row in ROWS if row.id == "A1")
SECRET = "x" * 40
CAUSE = 'IAM denies ec2:DescribeRouteTables; allow it for Resource "*"'
REASON_LINE = f"{REASON}unknown if clients served, up here: {CAUSE}\n"
# One request in the format of the lab's log.
ASKED = {
    "service": "ec2",
    "region": "ap-northeast-1",
    "action": "DescribeRouteTables",
    "fault": "denied",
    "code": "UnauthorizedOperation",
}


SERVED = {**ASKED, "fault": None, "code": None}
# The right outcome of a monitor without permissions.
WARNED = Outcome("monitor", DEGRADED, "", REASON_LINE, [ASKED])


def wanted_of(row: str, action: str = MONITOR) -> Required:
    wanted = required(ROUTE, next(each for each in ROWS if each.id == row), action)
    assert isinstance(wanted, Required)
    return wanted


def checked(
    row: str = "A1", outcome: Outcome = WARNED, wanted: Required | None = None, **changes: Any
) -> Any:
    """Return the cell of an action on n1, by default of a monitor, under the fault of a row."""
    figures = resource_usage.ResourceUsage(outcome.code, 20, 18000, 0.1)
    limits = {"deadline_s": 2.5, "figures": figures, "limit": PLAIN.limit}
    result = dataclasses.replace(Result(MONITOR, outcome, "", {"n1"}, [], **limits), **changes)
    return check_result(ROUTE.name, row, result, wanted or wanted_of(row))


def healthy(*requests: dict[str, Any], stderr: str = "") -> Outcome:
    return Outcome("monitor", 0, "", stderr, list(requests))


def test_cell_with_nothing_wrong_is_right() -> None:
    cell = checked()
    assert cell.wrong == ()
    assert cell.evidence == ""


def test_wrong_cell_has_its_evidence() -> None:
    evidence = checked(files=["/tmp/left"]).evidence
    assert "action=DescribeRouteTables" in evidence and "/tmp/left" in evidence


WRITE = {**SERVED, "action": "ReplaceRoute"}
TOO_BIG = resource_usage.ResourceUsage(190, 1, (MAX_MEMORY >> 10) + 1, 1)
RENEWAL = {**ASKED, "service": "imds", "action": "GET /iam/security-credentials/ocf-aws-node"}


@pytest.mark.parametrize(
    ("outcome", "changes", "said"),
    [
        ({"code": 0}, {}, "exit code 0, not 190"),
        ({"code": KILLED}, {}, "killed at its timeout, of 2.5 s"),
        ({"code": -signal.SIGKILL}, {}, "killed at its timeout"),
        ({"left": [Process(1, 1)]}, {}, "1 processes were left behind"),
        ({"stderr": ""}, {}, "0 exit reasons"),
        ({"stderr": REASON_LINE * 2}, {}, "2 exit reasons"),
        ({"stderr": f"{REASON_LINE[:-1]}{'!' * 128}\n"}, {}, "exit reason that cannot be shown"),
        ({"stderr": f"{REASON_LINE[:-1]}\a\n"}, {}, "exit reason that cannot be shown"),
        ({"stderr": f"{REASON_LINE[:-1]}, request 12345678-1\n"}, {}, "a request id is truncated"),
        ({"stderr": f"{REASON}something\n"}, {}, "the output lacks ["),
        ({"stderr": f"{REASON_LINE}WARNING: stale\n"}, {}, "a warning"),
        ({"requests": [ASKED, WRITE]}, {}, "1 writes executed, not 0"),
        ({"requests": [ASKED] * 99}, {}, "too many requests: 99 times ec2"),
        ({}, {"refused": {("imds", ""): 21}}, "too many requests: 21 connections refused, imds"),
        ({}, {"ended_early": "not read-only"}, "the fault ended before the action: not read-only"),
        ({"requests": [RENEWAL] * 2}, {}, "credentials renewed 2 times"),
        ({}, {"owners": {"n1", "n3"}}, "the resource is on ['n1', 'n3'], not on ['n1']"),
        ({}, {"owners": set()}, "the resource is on [], not on ['n1']"),
        ({}, {"action": STOP, "probe": 0}, "a probe after the stop returned 0"),
        ({}, {"files": ["/tmp/x"]}, "files left: /tmp/x"),
        ({}, {"log": "pcmk: out of memory"}, "bytes needed"),
        ({}, {"figures": TOO_BIG}, "bytes needed"),
        ({}, {"figures": None}, "nothing was measured"),
        ({}, {"contains_secret": True}, "a secret is in its output"),
        ({}, {"reports": ["Invalid read of size 1"]}, "Invalid read"),
    ],
)
def test_each_check_can_fail(outcome: dict[str, Any], changes: dict[str, Any], said: str) -> None:
    assert said in "\n".join(checked("A1", dataclasses.replace(WARNED, **outcome), **changes).wrong)


def test_system_call_unknown_to_valgrind_is_not_applicable() -> None:
    cell = checked(reports=["--7-- WARNING: unhandled amd64-linux syscall: 434\n"])
    assert cell.not_applicable == "valgrind does not support the system call 434"


def test_fault_without_effect_is_wrong() -> None:
    (wrong,) = checked("T1", healthy(SERVED)).wrong
    assert "the fault had no effect: no throttle" in wrong


def test_end_of_a_warning_must_be_logged() -> None:
    text = "active again without a fault"
    assert checked("E2", healthy(SERVED)).wrong == (f"Pacemaker's log lacks '{text}'",)
    assert checked("E2", healthy(SERVED), log=f"monitor: {text}").wrong == ()


@pytest.mark.parametrize("row", [row.id for row in ROWS if row.id.startswith("L")])
def test_agent_without_cache_requests_everything(row: str) -> None:
    session = {**RENEWAL, "action": "PUT /latest/api/token"}
    for asked, missing in (([], SESSION), ([session], CREDENTIALS), ([RENEWAL], SESSION)):
        (wrong,) = checked(row, healthy(*asked)).wrong
        assert "not requested, so a cache was used: " in wrong
        assert missing in wrong
    assert checked(row, healthy(session, RENEWAL)).wrong == ()


def test_fault_that_refuses_no_connection_is_wrong() -> None:
    said = f"{REASON}unknown if clients served, up here: cannot connect to x; check the firewall of this node\n"
    outcome = Outcome("monitor", DEGRADED, "", said)
    assert checked("N1", outcome, refused={("ec2", "ap-northeast-1"): 1}).wrong == ()
    (wrong,) = checked("N1", outcome, refused={("ec2", "ap-northeast-1"): 0}).wrong
    assert wrong == "the fault had no effect: no connection was refused"


@pytest.mark.parametrize(
    ("head", "problem"),
    [
        ("", "does not say whether clients are served"),
        ("unknown if clients served, perhaps: ", "does not say whether clients are served"),
        ("clients are served: ", "begins with 'clients are served'"),
        ("clients not served: ", "begins with 'clients not served'"),
    ],
)
def test_monitor_that_cannot_ask_aws_claims_nothing(head: str, problem: str) -> None:
    outcome = dataclasses.replace(WARNED, stderr=f"{REASON}{head}{CAUSE}\n")
    (wrong,) = checked(outcome=outcome).wrong
    assert problem in wrong


def test_preflight_lists_errors() -> None:
    """Success prints only lines with "ok"; an error is in its own line and in the exit reason."""
    well, denied = wanted_of(ROWS[0].id, VALIDATE), wanted_of("A1", VALIDATE)
    says = 'ec2:DescribeRouteTables: IAM denies ec2:DescribeRouteTables; allow it for Resource "*"'
    traced = dataclasses.replace(denied, traces=())
    for code, stderr, wanted, wrong in (
        (0, "ok: x\nok: y\n", well, ""),
        (0, "ok: x\nhm\n", well, "unexpected output: hm"),
        (0, f"ERROR: {says}\n", well, "a finding"),
        (4, f"ok: x\nERROR: {says}\n{REASON}{says}\n", traced, ""),
        (4, f"ok: x\n{REASON}{says}\n", traced, "no finding"),
        (0, "ok: x\n", traced, "exit code 0, not 4"),
    ):
        outcome = Outcome("validate-all", code, "", stderr)
        wanted = dataclasses.replace(wanted, calls=None)
        found = "\n".join(checked("A1", outcome, wanted, action=VALIDATE).wrong)
        assert wrong in found, stderr
        assert bool(wrong) == bool(found), found


def test_every_action_has_its_step() -> None:
    steps = [action for step in STEPS for action in step]
    assert sorted(steps) == sorted(ACTIONS)
    for agent in AGENTS:
        for step in STEPS:
            nodes = [agent.node(action) for action in step]
            assert len(set(nodes)) == len(nodes), "one action a node"


def test_healthy_action_prints_nothing_and_makes_the_known_calls() -> None:
    output, calls = checked(ROWS[0].id, healthy(SERVED, SERVED, stderr="hm\n")).wrong
    assert output.startswith("unexpected output")
    assert calls.startswith("calls were")


def test_resource_is_not_running_after_a_stop() -> None:
    stop = ROWS[0].id, Outcome("stop", 0, "", ""), wanted_of(ROWS[0].id, STOP)
    assert checked(*stop, action=STOP).wrong == ()
    assert checked(*stop, action=STOP, probe=0).wrong == ("a probe after the stop returned 0",)


@pytest.mark.parametrize(
    ("text", "is_secret"),
    [
        (f"key {SECRET}", True),
        ("X-Amz-Security-Token: 1", True),
        ("AKIDEXAMPLE", False),
    ],
)
def test_secrets_are_found(text: str, is_secret: bool) -> None:
    assert contains_secret(text, {SECRET}) == is_secret


def test_resource_usage_is_measured(tmp_path: Path) -> None:
    program, figures = resource_usage.build(tmp_path / "meter"), tmp_path / "figures"
    big = "bytearray(64 << 20).count(1)"
    for code in (f"{big}; raise SystemExit(7)", "import os; os.kill(os.getpid(), 9)"):
        done = subprocess.run([program, figures, sys.executable, "-c", code], check=False)
        assert done.returncode in (7, -signal.SIGKILL)
    exited, killed = resource_usage.read(figures.read_text())
    assert (exited.code, killed.code) == (7, -signal.SIGKILL)
    assert exited.peak_kib > 64 << 10
    # It must be the memory of the killed program, not of this process.
    assert killed.peak_kib < 64 << 10
    assert exited.cpu_ms > 0
    assert exited.seconds > 0
