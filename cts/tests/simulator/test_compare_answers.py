# SPDX-License-Identifier: GPL-2.0-or-later
"""tools.answers: recorded answers against the lab's AWS on loopback."""

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from lab.state import REPOSITORY
from tools.answers import recordings, simulated
from tools.answers.__main__ import report
from tools.answers.actions import ACTIONS

REQUEST = "POST / HTTP/1.1\n\nAction=Any\n\n"
EC2 = "Content-Type: text/xml;charset=UTF-8\nTransfer-Encoding: chunked\n"
ERROR = (
    "<Response><Errors><Error><Code>{}</Code><Message>x1</Message></Error></Errors>"
    "<RequestID>x2</RequestID></Response>"
)
SOURCE = "".join(
    path.read_text() for top in ("common", "agents") for path in (REPOSITORY / top).glob("*/*.c")
)


@pytest.fixture(scope="module")
def aws() -> Iterator[simulated.Simulated]:
    with simulated.running() as running:
        yield running


def compared(aws: simulated.Simulated, directory: Path, name: str, text: str) -> list[str]:
    """Return the report on one file."""
    (directory / f"{name}-1.http").write_text(text)
    return report(aws, recordings.read_all(directory)).splitlines()


def marked(lines: list[str]) -> list[str]:
    return [line.removeprefix("  ! ") for line in lines if line.startswith("  ! ")]


def test_the_lab_accepts_the_request_of_each_action(aws: simulated.Simulated) -> None:
    assert {name: aws.ask(name).code for name in ACTIONS} == dict.fromkeys(ACTIONS, "")


def test_actions_and_elements_are_those_of_the_agents() -> None:
    verbs = "Assign|Associate|Assume|Change|Create|Describe|Disassociate|Get|List|Modify|Replace"
    called = set(re.findall(rf'"((?:{verbs}|Search|Start|Stop|Unassign)[A-Z]\w+)"', SOURCE))
    elements = {name for name in called if name.endswith(("Response", "Result", "Info"))}
    # CreateRouteTable is the origin of a route, and ReplaceUnhealthy a process of Auto Scaling.
    assert called - elements - {"CreateRouteTable", "ReplaceUnhealthy"} == ACTIONS.keys() - {
        "ListHostedZones"
    }
    read = {name for item in ACTIONS.values() for path in item.read for name in path.split("/")}
    # The agents take the items of these lists whatever their name is.
    items = {"ResourceRecord", "ResourceRecordSet", "VPC"}
    assert {name for name in read if not re.search(rf'["/]{name}["/]', SOURCE)} == items


@pytest.mark.parametrize(
    ("status", "code"),
    [
        (412, "DryRunOperation"),
        (403, "UnauthorizedOperation"),
        (403, "SignatureDoesNotMatch"),
        (503, "RequestLimitExceeded"),
        (400, "InvalidRouteTableID.NotFound"),
    ],
)
def test_same_error(aws: simulated.Simulated, tmp_path: Path, status: int, code: str) -> None:
    text = f"HTTP/1.1 {status}\n{EC2}\n{ERROR.format(code)}"
    lines = compared(aws, tmp_path, "ReplaceRoute", text)
    assert lines[0] == f"ReplaceRoute {status} {code}"
    assert marked(lines) == []
    assert not any("not compared" in line for line in lines)


def test_status_and_headers_differ(aws: simulated.Simulated, tmp_path: Path) -> None:
    head = "HTTP/1.1 409\nContent-Type: text/html\nx-amzn-RequestId: x2\n"
    text = f"{REQUEST}{head}\n{ERROR.format('DryRunOperation')}"
    assert compared(aws, tmp_path, "ReplaceRoute", text)[1:] == [
        "  ! status: AWS 409, lab 412",
        "  ! header date: AWS none, lab present",
        "    header content-type: AWS text/html, lab text/xml;charset=UTF-8",
        "    header transfer-encoding: AWS none, lab chunked",
        "recordings: 1, differences: 4, in what the agents read (!): 2",
    ]


def test_elements_and_forms_differ(aws: simulated.Simulated, tmp_path: Path) -> None:
    """The action of a file without a request is that of its root element."""
    body = (
        '<GetChangeResponse xmlns="https://route53.amazonaws.com/doc/2013-04-01/"><ChangeInfo>'
        "<Id>/change/C1</Id><SubmittedAt>soon</SubmittedAt><New><Part>1</Part></New>"
        "</ChangeInfo></GetChangeResponse>"
    )
    lines = compared(aws, tmp_path, "GET-change", f"HTTP/1.1 200 OK\r\n\r\n{body}")
    assert [line for line in lines if "ChangeInfo/" in line] == [
        "  ! ChangeInfo/Status: AWS none, lab text",
        "    ChangeInfo/New: AWS elements, lab none",
        "    ChangeInfo/SubmittedAt: AWS text, lab time",
    ]


def test_empty_list_is_no_difference(aws: simulated.Simulated, tmp_path: Path) -> None:
    body = "<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>"
    lines = compared(aws, tmp_path, "DescribeInstances", f"HTTP/1.1 200\n{EC2}\n{body}")
    assert [line for line in lines if "reservationSet" in line] == []


@pytest.mark.parametrize(
    ("name", "status", "body", "remark"),
    [
        ("CreateVpc", 200, "<CreateVpcResponse/>", "not compared: no agent calls"),
        ("CreateVpc", 400, ERROR.format("VpcLimitExceeded"), "status and code not compared"),
        ("StartInstances", 400, ERROR.format("Rare"), "status and code not compared"),
        ("StartInstances", 502, "(not XML)", "not compared: AWS did not send"),
        ("DescribeRouteTables", 200, "(too large)", "body not compared"),
    ],
)
def test_says_what_it_cannot_compare(
    aws: simulated.Simulated, tmp_path: Path, name: str, status: int, body: str, remark: str
) -> None:
    lines = compared(aws, tmp_path, name, f"HTTP/1.1 {status}\n{EC2}\n{body}")
    assert lines[1].startswith(f"    {remark}")
    assert marked(lines) == []


def test_bad_input_is_named(tmp_path: Path) -> None:
    def refusal(directory: str) -> str:
        argv = [sys.executable, "-m", "tools.answers", directory]
        done = subprocess.run(
            argv, cwd=REPOSITORY / "cts", capture_output=True, text=True, check=False
        )
        assert done.returncode == 2
        return done.stderr

    assert "name the directory" in refusal("")
    assert f"{tmp_path} is not a directory with files *.http" in refusal(str(tmp_path))
    (tmp_path / "notes.http").write_text("nothing")
    assert "notes.http is not a recording" in refusal(str(tmp_path))
