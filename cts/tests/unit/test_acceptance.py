# SPDX-License-Identifier: GPL-2.0-or-later
"""The parts of the acceptance test that need no cluster."""

import ast
import os
import re
import shlex
import subprocess
import sys
import urllib.request
import xml.etree.ElementTree as ET
from types import SimpleNamespace

import pytest
from acceptance import cli, report
from acceptance.cases import NAMES
from acceptance.configuration import Configuration, seconds
from acceptance.connection import Machine, Unreachable
from acceptance.japanese import JAPANESE
from acceptance.observer import Answer, Record, View
from acceptance.remote import aws, commands, server, status
from acceptance.results import Outage, Result, Run, Verdict
from acceptance.services import Service
from acceptance.trial import failover_limit_s, split
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from lab.state import REPOSITORY
from lab.watchdog_fencing import WatchdogFencing

PACKAGE = REPOSITORY / "cts" / "acceptance"
SOURCES = sorted(PACKAGE.rglob("*.py"))
SCENARIOS = REPOSITORY / "xml" / "scenarios"


def configuration(name):
    cib = ET.parse(SCENARIOS / f"{name}.xml")
    return Configuration(ET.tostring(cib.find("configuration"), "unicode"))


# --- the source ----------------------------------------------------------------------------------


@pytest.mark.parametrize("path", SOURCES, ids=lambda path: str(path.relative_to(PACKAGE)))
def test_source_needs_only_the_standard_library_of_an_old_python(path):
    version = (3, 6) if path.parent.name == "remote" else (3, 9)
    tree = ast.parse(path.read_text(), feature_version=version)
    imported = {node.module for node in ast.walk(tree) if isinstance(node, ast.ImportFrom)}
    imported |= {
        name.name for node in ast.walk(tree) if isinstance(node, ast.Import) for name in node.names
    }
    assert {name.split(".")[0] for name in imported} <= {"acceptance", *sys.stdlib_module_names}


def test_each_text_has_a_translation_with_the_same_fields():
    calls = (node for path in SOURCES for node in ast.walk(ast.parse(path.read_text())))
    texts = {
        call.args[0].value
        for call in calls
        if isinstance(call, ast.Call) and getattr(call.func, "id", "") == "tr"
    }
    assert texts == JAPANESE.keys()
    for english, japanese in JAPANESE.items():
        assert sorted(re.findall("{.*?}", english)) == sorted(re.findall("{.*?}", japanese))


@pytest.mark.parametrize("page", ["docs/acceptance-test.md", "docs/ja/acceptance-test.md"])
def test_page_names_each_case_and_option(page, capsys):
    with pytest.raises(SystemExit):
        cli.main(["--help"])
    options = set(re.findall(r"--[a-z-]+", capsys.readouterr().out)) - {"--help"}
    text = (REPOSITORY / page).read_text()
    assert [word for word in [*options, *(f"`{name}`" for name in NAMES)] if word not in text] == []


# --- options -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("--disrupt", "--disrupt needs --client"),
        ("--yes", "--yes needs --disrupt"),
        ("--case move", "--case needs --disrupt"),
        ("--client n1", "--client n1 is a node"),
        ("--client c --disrupt --case reboot", "invalid choice: 'reboot'"),
        ("--port 0", "--port: '0' is not a number from 1 to 65535"),
        ("--timeout 10min", "--timeout: '10min' is not a number from 30 to 7200"),
        ("--connect db.example", "--connect: 'db.example' is not HOST:PORT"),
        ("--connect http://db:80", "--connect: 'http://db:80' is not HOST:PORT"),
        ("--fis-role fis", "--fis-role: 'fis' is not arn:aws:iam::ACCOUNT:role/NAME"),
        ("--ssh no-such-program", "'no-such-program' does not begin with an installed program"),
        ("--output /no/such", "--output /no/such is not a directory"),
    ],
)
def test_wrong_option_is_named(arguments, message, capsys):
    with pytest.raises(SystemExit) as ended:
        cli.main(["--ssh=false", *shlex.split(arguments), "n1", "n2"])
    assert ended.value.code == 2
    assert message in capsys.readouterr().err


# --- the connection ------------------------------------------------------------------------------


@pytest.fixture
def machine():
    """A machine behind an ssh that runs the command here, after a greeting of the shell."""
    local = ["sh", "-c", 'echo Welcome; for last; do :; done; exec sh -c "$last"', "ssh"]
    found = Machine("n1", local, as_root=False)
    yield found
    found.close()


def test_function_runs_on_the_other_side(machine):
    assert machine.call(commands.run, "echo", "引用 '\"$") == "引用 '\"$\n"
    with pytest.raises(commands.Failed, match=r"^n1: sh -c echo no; false: no$"):
        machine.call(commands.run, "sh", "-c", "echo no; false")


def test_call_after_the_end_of_a_connection_connects_again(machine):
    with pytest.raises(Unreachable, match="ssh to n1 has ended"):
        machine.call(commands.run, "sh", "-c", "kill -KILL $PPID")
    assert machine.call(server.clock) > 0


def test_error_of_ssh_is_shown():
    refusing = Machine("n1", ["sh", "-c", "echo Permission denied >&2; exit 255"], as_root=False)
    with pytest.raises(Unreachable, match="ssh to n1 has ended: Permission denied"):
        refusing.call(server.clock)
    refusing.close()


@pytest.mark.parametrize(("method", "path", "body"), [("POST", "/", b"A=1"), ("GET", "/a/B1", b"")])
def test_signature_is_that_of_botocore(method, path, body):
    url, headers = f"https://fis.eu-west-1.amazonaws.com{path}", {"Content-Type": "text/plain"}
    theirs = AWSRequest(method, url, dict(headers), body)
    SigV4Auth(Credentials("id", "secret", "token"), "fis", "eu-west-1").add_auth(theirs)
    ours = urllib.request.Request(url, body or None, headers, method=method)
    keys = {"AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "token"}
    aws.sign(ours, body, "eu-west-1/fis", theirs.headers["X-Amz-Date"], keys)
    assert ours.get_header("Authorization") == theirs.headers["Authorization"]


# --- configuration and status --------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("10", 10),
        ("10s", 10),
        ("500ms", 0.5),
        ("2min", 120),
        ("1h", 3600),
        ("PT1M30S", 90),
        ("", 0),
    ],
)
def test_durations(text, expected):
    assert seconds(text) == expected


def test_resources_of_ready_configurations():
    found = {one.id: one for one in configuration("two-regions-dns").resources}
    assert found["vip"].parents == ["web"]
    assert sorted(found["vip"].words("ip")) == ["10.1.1.10", "10.1.2.10"]
    assert found["vip"].notices_within_s == 35
    found = {one.id: one for one in configuration("sap-ascs-ers").resources}
    assert found["ascs-sapstartsrv"].notices_within_s is None
    found = {one.id: one for one in configuration("postgresql").resources}
    assert [name for name, one in found.items() if one.checks_volume] == ["volume"]
    assert [name for name, one in found.items() if one.is_cloned] == ["volume", "db"]


@pytest.fixture
def simulated(tmp_path):
    """Returns what crm_mon says of the configuration fence-aws after some events."""

    def simulate(*events):
        cib = ET.parse(SCENARIOS / "fence-aws.xml")
        cib.getroot().set("dc-uuid", "1")
        first, started, last = (tmp_path / name for name in ("first", "started", "last"))
        cib.write(first)
        up = ["--node-up=n1", "--node-up=n2", "--quorum=true", "--simulate"]
        subprocess.run(["crm_simulate", "-Q", "-x", first, *up, "-O", started], check=True)
        subprocess.run(["crm_simulate", "-Q", "-x", started, *events, "-O", last], check=True)
        environment = os.environ | {"CIB_file": str(last)}
        done = subprocess.run(
            status.COMMAND, env=environment, capture_output=True, text=True, check=True
        )
        return status.Status(done.stdout)

    return simulate


def test_status_of_a_healthy_cluster(simulated):
    seen = simulated("--run")
    assert seen.problems() == []
    assert seen.online == {"n1", "n2"}
    assert [seen.runs("vip", name) for name in seen.nodes].count(True) == 1


def test_status_with_a_lost_node(simulated):
    seen = simulated("--node-fail=n2", "--run")
    assert (seen.online, seen.unclean) == ({"n1"}, {"n2"})
    assert "node n2: unclean" in seen.problems()


@pytest.mark.parametrize(("code", "degraded"), [(7, False), (190, True)])
def test_status_with_a_failed_monitor(simulated, code, degraded):
    healthy = simulated("--run")
    (node,) = (name for name in healthy.nodes if healthy.runs("vip", name))
    seen = simulated(f"--op-inject=vip_monitor_10000@{node}={code}", "--run")
    assert [(one.resource, one.node, one.degraded) for one in seen.failures] == [
        ("vip", node, degraded)
    ]
    assert seen.runs("vip", node) == degraded
    assert seen.problems() != []


# --- verdicts ------------------------------------------------------------------------------------


def record_of(answers):
    """One character a second: + is an answer, - a failed request, and a blank no request."""
    found = [Answer(at, sign == "+", "") for at, sign in enumerate(answers) if sign != " "]
    return Record(Service("web", []), answers=found)


@pytest.mark.parametrize(
    ("answers", "silence"),
    [("++++", None), ("+-+---++", (2, 6)), ("++--", (1, 4)), ("+    +-+", (5, 7))],
)
def test_longest_silence(answers, silence):
    assert record_of(answers).longest_silence(0, len(answers)) == silence


def test_answers_must_be_steady_and_recent():
    assert record_of("--++++").is_answered(0, 3)
    assert not record_of("--++++").is_answered(3, 3)
    assert not record_of("++++-+").is_answered(0, 3)


@pytest.mark.parametrize(
    ("n1", "n2", "owners"),
    [
        ("xxx.....", "....xxxx", []),
        ("xxxxxx..", "...xxxxx", ["n1", "n2"]),
        ("xx....xx", "...xx...", []),
    ],
)
def test_two_owners(n1, n2, owners):
    service = SimpleNamespace(runs_on=lambda runs, _node: runs)
    views = [
        View(at, name, sign == "x")
        for name, signs in (("n1", n1), ("n2", n2))
        for at, sign in enumerate(signs)
    ]
    assert Record(service, views).owners_at_once() == owners


@pytest.mark.parametrize(
    ("noticed", "fenced", "service_s", "parts"),
    [(17, 22, 3, (7, 5, 5, 3)), (0, 0, 3, (0, 0, 17, 3)), (17, 0, 50, (7, 0, 0, 13))],
)
def test_parts_add_up_to_the_outage(noticed, fenced, service_s, parts):
    assert split((10, 30), noticed, fenced, service_s) == Outage(*parts)


@pytest.mark.parametrize("token_ms", [3000, 15000])
@pytest.mark.parametrize("by_ec2", [False, True])
@pytest.mark.parametrize("nodes", [("n1", "n2"), ("n1", "n2", "n3")])
def test_limit_is_that_of_the_manual(token_ms, by_ec2, nodes):
    """The manual rounds each term up to whole seconds."""
    values = WatchdogFencing(nodes, token_ms, by_ec2).values
    token_s = token_ms / 1000 + 0.65 * (len(nodes) - 2)
    node = SimpleNamespace(facts={"token_s": token_s, "consensus_s": 1.2 * token_s})
    properties = {"have-watchdog": "true"}
    properties["stonith-watchdog-timeout"] = str(values["stonith_watchdog_timeout"])
    device = SimpleNamespace(parameter={"next_level_after": str(values["next_level_after"])}.get)
    cluster = SimpleNamespace(
        nodes=dict.fromkeys(nodes, node),
        configuration=SimpleNamespace(property=properties.get),
        ec2_devices=[device] * by_ec2,
    )
    assert failover_limit_s(cluster, 1000) == pytest.approx(values["outage_limit"], abs=2)


# --- the report ----------------------------------------------------------------------------------


def test_worst_verdict_counts():
    run = Run("", checks=[Result("a", "", verdict=Verdict.SKIPPED)])
    assert run.verdict == Verdict.PASSED
    run.cases += [Result("b", "", verdict=one) for one in (Verdict.FAILED, Verdict.WARNING)]
    assert run.verdict == Verdict.FAILED
    assert Run("", aborted="interrupted").verdict == Verdict.FAILED


def test_page_needs_no_other_file_and_escapes_what_the_cluster_says():
    said = "<img src=x>"
    result = Result("a", said, said, notes=[said], outage=Outage(1, 2, 3, 4))
    run = Run(said, cluster=said, nodes=[{"node": said}], checks=[result], cases=[result])
    run.measurements.append((said, said))
    run.aborted = said
    page = report.page(run)
    assert re.findall(r"<(?:img|script|link)|url\(", page) == []
    assert "&lt;img src=x&gt;" in page
    assert "<b>10.0</b>" in page
