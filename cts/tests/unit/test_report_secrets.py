# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws report` on a recorded cluster, whose configuration and programs show secrets."""

import json
import xml.etree.ElementTree as ET
from pathlib import Path
from xml.sax.saxutils import quoteattr

import pytest
from tests.unit.test_status_output import ENVIRONMENT, problems, run, snapshot, status


def cluster(root: ET.Element, folder: Path, crm_mon: str = "") -> str:
    """Return a PATH whose programs show this snapshot."""
    (folder / "cib").write_bytes(ET.tostring(root.findall("cib")[0]))
    (folder / "text").write_text(crm_mon + "\n")
    reports = "".join(
        f'<attribute name="aws-report" host="{each.get("node")}" '
        f"value={quoteattr(ET.tostring(each, encoding='unicode').strip())}/>"
        for each in root.findall("report")
    )
    (folder / "reports").write_text(f"<pacemaker-result>{reports}</pacemaker-result>")
    programs = {
        "cibadmin": f"cat {folder}/cib",
        "corosync-quorumtool": "printf 'Total votes: 2\\nQuorum: 1\\nFlags: 2Node Quorate\\n'",
        "crm_mon": f"cat {folder}/text",
        "attrd_updater": f'case "$*" in *aws-report*) cat {folder}/reports ;;'
        f" *aws-history*) cat {folder}/history || exit 78 ;; *) exit 78 ;; esac",
    }
    for name, commands in programs.items():
        (folder / name).write_text(f"#!/bin/sh\n{commands}\n")
        (folder / name).chmod(0o755)
    return f"{folder}:{ENVIRONMENT['PATH']}"


# Lines whose secret is known by its form. Each has another secret in place of {}.
FORMS = [
    "cannot connect with user=app password={}",
    'PGPASSWORD="two {}" psql',
    "Password: two {}",
    '"api_key": "{}"',
    "login --token {} failed",
    "Authorization: Bearer {}",
    "no answer from https://app:{}@host/",
    "no answer from https://host/hook?id={}",
]
PARAMETERS = {
    "passwd": "{}",
    "password": "{}, of which an exit reason has only the beginning",
    "secret_key": "{}",
    "ready": "mysql -p{}",
    "start": "app --password {}",
    "proxy": "http://app:{}@proxy.example",
}
HARMLESS = [
    "3 passed, and one is not authorised",
    "    token: 3000",
    "metadata service refuses the session token [token-short]",
    'password authentication failed for user "app"',
    "monkey: started by postgresql",
]
# crm_mon, an exit reason, a node's report and a monitor's attribute.
PLACES = 4


@pytest.fixture(scope="module")
def report(tmp_path_factory: pytest.TempPathFactory) -> str:
    """Return the report of a cluster that has all these lines in each of the places."""
    root = snapshot("healthy")
    resource = ET.SubElement(
        root.findall(".//resources")[0],
        "primitive",
        {"id": "job", "class": "ocf", "provider": "pacemaker", "type": "Dummy"},
    )
    pairs = ET.SubElement(resource, "instance_attributes", id="job-parameters")
    ET.SubElement(pairs, "nvpair", id="job-word", name="db_pass", value="postgres")
    lines = [form.format(f"Form{i}x") for i, form in enumerate(FORMS)] + HARMLESS
    for i, (name, value) in enumerate(PARAMETERS.items()):
        ET.SubElement(pairs, "nvpair", id=f"job-{i}", name=name, value=value.format(f"Value{i}x"))
        lines.append(f"{i} refused: Value{i}x")
    text = "\n".join(lines)
    root.findall(".//lrm_rsc_op")[0].set("exit-reason", text)
    for line in lines:
        ET.SubElement(root.findall("report/part")[0], "finding", id="agent-warning", error=line)
    fault = f'<finding id="degraded" error={quoteattr(text)}/>'
    attributes = root.findall(".//transient_attributes/instance_attributes")[0]
    ET.SubElement(attributes, "nvpair", id="fault", name="aws-fault-job", value=fault)
    return run("report", PATH=cluster(root, tmp_path_factory.mktemp("cluster"), text)).stdout


@pytest.mark.parametrize("i", range(len(FORMS)), ids=FORMS)
def test_secret_is_known_by_its_form(i: int, report: str) -> None:
    assert f"Form{i}x" not in report


@pytest.mark.parametrize("i", range(len(PARAMETERS)), ids=list(PARAMETERS))
def test_secret_of_a_parameter_is_removed_everywhere(i: int, report: str) -> None:
    assert f"Value{i}x" not in report
    assert report.count(f"{i} refused: ****") >= PLACES


@pytest.mark.parametrize("line", HARMLESS)
def test_harmless_line_stays(line: str, report: str) -> None:
    assert f"\n{line}\n" in report


def test_masked_report_can_be_read(report: str) -> None:
    assert json.loads(status(report, "--json").stdout)["services"]


@pytest.mark.parametrize("name", ["route-lost", "stop-protected", "commits-wait-2"])
def test_report_gives_the_verdict_of_its_cluster(name: str, tmp_path: Path) -> None:
    root = snapshot(name)
    report = run("report", PATH=cluster(root, tmp_path)).stdout
    # A saved report is judged at its own time, and the record has the quorum.
    saved = ET.fromstring(report[report.index("<snapshot ") :])
    saved.attrib = root.attrib
    saved.findall("quorum")[0].attrib = root.findall("quorum")[0].attrib
    before, after = (
        json.loads(status(ET.tostring(each, encoding="unicode"), "--json").stdout)
        for each in (root, saved)
    )
    assert (after["services"], problems(after)) == (before["services"], problems(before))


# The messages that quote a script of the user. Only the mark counts, not the words before it.
QUOTES = [
    "start exited with 3, output: {}",
    "any other words, output: {}",
    # Version 0.4.0 has stored these.
    "start exited with 3: {}",
    "stop command got signal 9: {}",
    "check command does not exit in time: {}",
    "check_port: nothing listens on 127.0.0.1:8080: {}",
    "check_url: HTTP 503 from 127.0.0.1:8080: {}",
    'the program ends with code 1 and the output "{}"',
]
PRINTED = "licence Xq7Zk; then: Xq7Zk <a>"


@pytest.mark.parametrize("locale", ["C", "ja_JP.UTF-8"])
@pytest.mark.parametrize("quote", QUOTES)
def test_output_of_scripts_is_left_out_unless_asked(
    quote: str, locale: str, tmp_path: Path
) -> None:
    text = quote.format(PRINTED)
    root = snapshot("healthy")
    root.findall(".//lrm_rsc_op")[0].set("exit-reason", f"clients not served: {text}")
    ET.SubElement(root.findall("report/part")[0], "finding", id="agent-warning", error=text)
    sender = f'<sender claim="1"><finding id="degraded" error={quoteattr(text)}/></sender>'
    attributes = root.findall(".//transient_attributes/instance_attributes")[0]
    ET.SubElement(attributes, "nvpair", id="sender", name="aws-sender-command", value=sender)
    history = (
        '<history><event id="a" kind="restart" service="web" from="n1" to="n1">'
        f'<cause id="action-failed" detail={quoteattr(text)}/></event></history>'
    )
    (tmp_path / "history").write_text(
        f'<pacemaker-result><attribute name="aws-history" host="n1" value={quoteattr(history)}/>'
        "</pacemaker-result>"
    )
    path = cluster(root, tmp_path, text)

    report = run("report", PATH=path, LANG=locale).stdout
    assert "Xq7Zk" not in report
    assert quote.partition("{}")[0].rstrip('"') + "****" in report
    saved = json.loads(status(report, "--json").stdout)
    assert saved["last_event"]["cause"]["text"].endswith("****")
    assert text in run("report", "--script-output", PATH=path, LANG=locale).stdout
