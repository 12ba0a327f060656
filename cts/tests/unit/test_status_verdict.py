# SPDX-License-Identifier: GPL-2.0-or-later
"""What the verdict of `ocf-aws status` rests on, in changes of recorded clusters.

cluster/test_status_service.py shows that real nodes give such reports.
"""

import json
import re
import xml.etree.ElementTree as ET
from pathlib import Path
from xml.sax.saxutils import quoteattr

import pytest
from harness.status import CRITICAL, OK, WARNING
from tests.unit.test_report_secrets import cluster
from tests.unit.test_status_output import (
    ANSWERS,
    CONSTRAINTS,
    GROUP,
    NEVER_ON_N2,
    OFFLINE,
    add,
    later,
    meta,
    problems,
    put,
    recorded,
    remove,
    run,
    snapshot,
    status,
)


def changed(record: str, *changes) -> str:
    root = snapshot(record)
    for change in changes:
        change(root)
    return ET.tostring(root, encoding="unicode")


def judged(text: str, *arguments: str) -> dict:
    return json.loads(status(text, "--json", *arguments).stdout)


def fact(node: str, kind: str, **values: str):
    return put(f"report[@node='{node}']//finding[@kind='{kind}']", **values)


def finding(answer: dict, wanted: str) -> dict:
    return next(each for each in answer["findings"] if each["id"] == wanted)


@pytest.mark.parametrize("record", ANSWERS)
def test_all_forms_agree(record: str) -> None:
    answer, done = judged(recorded(record)), status(recorded(record))
    (service,) = answer["services"]
    first, _blank, _titles, row, *_more = done.stdout.splitlines()
    assert first.startswith(answer["status"] + ": ")
    assert done.returncode == answer["code"]
    is_served = service["clients"] == "served" and service["evidence"] == "answer"
    assert ("  served  " in row) == is_served
    assert (": served" in first) <= is_served
    works = service["up"] and service["failover"] == "yes"
    assert ("a failover would work" in first.replace("unknown if a", "")) == works
    assert first.endswith("and a failover would work") == (done.returncode == OK)


NEVER = {"connected": "", "answered": ""}
SETTLED = later(60)
# For each case: the changes of "served", the exit code, the evidence, and the findings.
ASKED = {
    "a path that was never open": (
        [fact("n2", "answer", value="silent", **NEVER), SETTLED],
        (OK, "local", []),
    ),
    "a server that has never answered": (
        [fact("n2", "answer", value="no-reply", answered=""), SETTLED],
        (OK, "connection", []),
    ),
    "a path that was open": (
        [fact("n2", "answer", value="silent"), SETTLED],
        (CRITICAL, "local", ["service-unreachable"]),
    ),
    "a path that was open before the first move": (
        [fact("n2", "answer", value="silent", **NEVER), fact("n1", "answer", reached="1"), SETTLED],
        (WARNING, "local", ["path-closed-since-move"]),
    ),
    "a port that only the loopback address has": (
        [
            fact("n2", "answer", value="refused"),
            fact("n1", "answer", value="refused"),
            fact("n1", "listeners", value="127.0.0.1 ::1"),
            SETTLED,
        ],
        (CRITICAL, "ping", ["service-listens-locally"]),
    ),
    "a hang that only the active node can see": (
        [
            fact("n2", "answer", value="silent", **NEVER),
            fact("n1", "answer", value="no-reply"),
            SETTLED,
        ],
        (CRITICAL, "ping", ["service-hangs"]),
    ),
    "a port that is translated for other hosts": (
        [fact("n1", "answer", value="refused"), SETTLED],
        (OK, "answer", []),
    ),
    "answers from before a restart": (
        [put(".//lrm_rsc_op[@id='server_last_0'][@operation='start']", **{"call-id": "999"})],
        (OK, "ping", []),
    ),
}


@pytest.mark.parametrize("case", ASKED)
def test_answers(case: str) -> None:
    changes, expected = ASKED[case]
    answer = judged(changed("served", *changes))
    assert (answer["code"], answer["services"][0]["evidence"], problems(answer)) == expected


@pytest.mark.parametrize(("node", "failover"), [("n1", "yes"), ("n2", "unknown")])
def test_incomplete_report_is_unknown(node: str, failover: str) -> None:
    loss = add(f"report[@node='{node}']/part[@kind='node']", '<finding id="report-incomplete"/>')
    answer = judged(changed("served", loss))
    assert (answer["status"], problems(answer)) == ("UNKNOWN", ["report-incomplete"])
    assert answer["services"][0]["failover"] == failover


UNASKED = [fact(node, "answer", active="none") for node in ("n1", "n2")]


@pytest.mark.parametrize(
    ("changes", "clients", "served", "up"),
    [
        ([], "served", ["1"], True),
        ([fact("n2", "answer", via="node")], "served", ["1"], True),
        (UNASKED[1:], "served", ["1"], True),
        (UNASKED, "unknown", [], True),
        (ASKED["a path that was never open"][0], "unknown", [], True),
        (ASKED["a server that has never answered"][0], "unknown", [], True),
        (ASKED["a path that was open"][0], "some-lost", ["0"], False),
    ],
    ids=["answer", "at its node", "alone", "not asked", "no path", "no reply", "a loss"],
)
def test_programs_read_served_only_after_an_answer(changes, clients, served, up) -> None:
    text = changed("served", *changes)
    metrics = status(text, "--prometheus").stdout
    (service,) = judged(text)["services"]
    assert service["clients"] == clients
    assert re.findall(r"^ocf_aws_service_served\S+ (.*)", metrics, re.MULTILINE) == served
    assert service["up"] == up
    assert f'ocf_aws_service_up{{service="web"}} {up:d}\n' in metrics


def test_silence_after_a_start_passes_for_a_bounded_time() -> None:
    def at(seconds: int) -> list[str]:
        root = snapshot("served")
        start = root.find(".//lrm_rsc_op[@id='server_last_0'][@operation='start']")
        root.set("at", str(int(start.attrib["last-rc-change"]) + seconds))
        fact("n2", "answer", value="silent")(root)
        return problems(judged(ET.tostring(root, encoding="unicode")))

    assert (at(10), at(100)) == (["service-not-answering-yet"], ["service-unreachable"])


def test_answer_ages_while_nothing_is_monitored() -> None:
    maintenance = '<nvpair id="p" name="maintenance-mode" value="true"/>'
    text = changed("served", add(".//cluster_property_set", maintenance), later(200))
    assert judged(text)["services"][0]["evidence"] is None


FILES = "U=/srv/web/start {}=/srv/web/server"


@pytest.mark.parametrize(
    ("active", "standby", "expected"),
    [
        ("u", "a", ["no-failover", "file-missing"]),
        ("a", "a", []),  # a branch of the script that no node takes
        ("o", "a", []),  # the service has made it
        ("m", "a", []),  # a link into the replicated disk
    ],
)
def test_active_node_shows_which_files_matter(active: str, standby: str, expected: list) -> None:
    states = [fact(n, "files", value=FILES.format(s)) for n, s in (("n1", active), ("n2", standby))]
    assert problems(judged(changed("served", *states))) == expected


@pytest.mark.parametrize(
    ("active", "standby", "is_taken"),
    [
        ("*", "127.0.0.1", True),
        ("10.1.0.10", "*", True),
        ("10.1.0.10", "10.1.0.11", False),
        ("", "*", False),
    ],
)
def test_port_is_taken_if_the_service_could_not_bind(active, standby, is_taken) -> None:
    text = changed(
        "served", fact("n1", "listeners", value=active), fact("n2", "listeners", value=standby)
    )
    assert ("port-taken" in problems(judged(text))) == is_taken


def test_ignored_presumption_does_not_decide() -> None:
    missing = fact("n2", "files", value=FILES.format("a"))
    answer = judged(
        changed("served", missing, add(GROUP, meta("aws-ignore-findings", "file-missing")))
    )
    assert (answer["code"], answer["services"][0]["failover"]) == (OK, "yes")


def test_node_that_never_runs_the_service_needs_nothing() -> None:
    missing = fact("n2", "files", value=FILES.format("a"))
    answer = judged(changed("served", missing, add(CONSTRAINTS, NEVER_ON_N2)))
    assert problems(answer) == ["no-standby"]
    assert 'id="l"' in finding(answer, "no-standby")["command"]


def test_file_differs_only_when_all_nodes_have_looked_since_its_change() -> None:
    def with_change(age_s: int) -> list[str]:
        root = snapshot("served")
        oldest = min(int(part.attrib["at"]) for part in root.findall("report/part[@kind='node']"))
        fact("n2", "file", value="0123456789ab", changed=str(oldest - age_s))(root)
        return problems(judged(ET.tostring(root, encoding="unicode")))

    assert (with_change(-1), with_change(0)) == ([], ["file-differs"])


def test_move_passes_for_a_bounded_time() -> None:
    answer = judged(changed("service-moving", later(200)))
    assert (answer["code"], problems(answer)[0]) == (CRITICAL, "move-stands-still")


@pytest.mark.parametrize(
    ("seconds", "code", "expected"),
    [(0, WARNING, "standby-joining"), (150, CRITICAL, "standby-not-promotable")],
)
def test_guard_of_the_data_is_never_offered_for_removal(seconds, code, expected) -> None:
    """A standby has this score until the active node has vouched for it."""
    score = put(".//node_state[@uname='n2']//nvpair[@name='master-db']", value="-INFINITY")
    answer = judged(changed("postgresql-2", score, later(seconds)))
    assert (answer["code"], answer["services"][0]["standbys"][0]["finding"]) == (code, expected)
    assert "no-standby" not in problems(answer)


def test_deleted_database_does_not_wait() -> None:
    left = '<nvpair id="w" name="db-waiting" value="waits for the other node"/>'
    assert problems(judged(changed("served", add(".//transient_attributes/*", left)))) == []


def test_advice_of_a_foreign_agent_to_force_is_not_repeated() -> None:
    root, node = snapshot("healthy"), ".//node_state[@uname='n2']"
    failure = f"""<lrm_rsc_op id="service_last_failure_0" operation="start" rc-code="1" op-status="0"
        call-id="999" interval="0" last-rc-change="{root.attrib["at"]}" transition-key="1:1:0:a"
        exit-reason="My data may be inconsistent. You have to remove /var/lib/pgsql/tmp/PGSQL.lock file to force start."/>"""
    add(f"{node}//lrm_resource[@id='service']", failure)(root)
    count = '<nvpair id="f" name="fail-count-service#start_0" value="INFINITY"/>'
    add(f"{node}/transient_attributes/*", count)(root)
    cause = finding(judged(ET.tostring(root, encoding="unicode")), "action-failed")["cause"]
    assert "remove" not in cause


def test_service_has_the_name_that_its_user_gave_it() -> None:
    text = changed(
        "served", add(GROUP, meta("aws-service-name", "shop")), add(CONSTRAINTS, NEVER_ON_N2)
    )
    for name in ("shop", "web", "vip"):
        answer = judged(text, name)
        assert answer["services"][0]["name"] == "shop"
    assert "keep shop from" in finding(answer, "no-standby")["cause"]
    assert 'service="shop"' in status(text, "--prometheus").stdout


def test_wrong_meta_attribute_is_named() -> None:
    answer = judged(changed("served", add(GROUP, meta("aws-service-port", "80800"))))
    assert '"80800"' in finding(answer, "wrong-meta-attribute")["cause"]


THIRD_IS_OFF = [
    put("quorum", votes="2", needed="2", expected="3"),
    remove(".//node_state[@uname='n3']", "lrm"),
    put(".//node_state[@uname='n3']", **OFFLINE),
]
IN_STANDBY = (
    '<instance_attributes id="s"><nvpair id="s1" name="standby" value="on"/></instance_attributes>'
)


@pytest.mark.parametrize(
    ("record", "changes", "expected"),
    [
        ("postgresql-3", THIRD_IS_OFF, "last-vote"),
        (
            "postgresql-3",
            [*THIRD_IS_OFF, add(".//nodes/node[@uname='n3']", IN_STANDBY)],
            "vote-away",
        ),
        ("served", [put("quorum", needed="2", expected="3", **{"two-nodes": "0"})], "vote-away"),
    ],
    ids=["lost", "patched", "being added"],
)
def test_missing_vote_is_an_error_unless_it_is_planned(record, changes, expected) -> None:
    found = set(problems(judged(changed(record, *changes))))
    assert found & {"last-vote", "vote-away", "two-node-missing"} == {expected}


def test_constraint_of_a_move_is_left_only_after_the_move() -> None:
    prefer = '<rsc_location id="cli-prefer-web" rsc="web" node="{}" score="INFINITY"/>'
    during = changed("served", add(CONSTRAINTS, prefer.format("n2")))
    after = changed("served", add(CONSTRAINTS, prefer.format("n1")), later(30))
    assert (problems(judged(during)), problems(judged(after))) == (
        ["service-moving"],
        ["move-left"],
    )


@pytest.mark.parametrize(
    ("levels", "is_fenced"),
    [(["gone"], False), (["fence-n1,gone"], False), (["gone", "fence-n1"], True)],
)
def test_one_fencing_level_must_have_all_its_devices(levels: list[str], is_fenced: bool) -> None:
    level = '<fencing-level id="l{0}" index="{0}" target="n1" devices="{1}"/>'
    topology = "".join(level.format(*each) for each in enumerate(levels, 1))
    text = changed(
        "served", add(".//configuration", f"<fencing-topology>{topology}</fencing-topology>")
    )
    assert judged(text)["services"][0]["failover"] == ("yes" if is_fenced else "no")


@pytest.mark.parametrize(
    ("name", "failover"), [("/srv/web/start", "unknown"), ("/usr/lib/ocf/resource.d/a/b", "yes")]
)
def test_differing_file_of_the_user_is_a_doubt(name: str, failover: str) -> None:
    path = "report[@node='{}']//finding[@name='/srv/web/start']"
    text = changed(
        "served", put(path.format("n1"), name=name), put(path.format("n2"), name=name, value="0")
    )
    answer = judged(text)
    assert (problems(answer), answer["services"][0]["failover"]) == (["file-differs"], failover)


def test_level_with_the_device_of_another_node() -> None:
    level = '<fencing-level id="l" index="1" target="n1" devices="fence-n2"/>'
    topology = add(".//configuration", f"<fencing-topology>{level}</fencing-topology>")
    found = problems(judged(changed("served", topology)))
    assert "fencing-level-wrong" in found and "fence-device-banned" not in found


def test_ban_of_a_fence_device_shows_before_the_nodes_report_it() -> None:
    ban = add(CONSTRAINTS, '<rsc_location id="b" rsc="fence-n1" node="n2" score="-INFINITY"/>')
    answer = judged(changed("served", ban))
    assert "fence-device-banned" in problems(answer)
    assert answer["services"][0]["failover"] == "no"


@pytest.mark.parametrize(("seconds", "expected"), [(0, "operation-running"), (45, "no-standby")])
def test_ban_of_a_command_is_a_passing_state(seconds: int, expected: str) -> None:
    """The scheduler has the real time, so the ban of this record must not end."""
    end = int(snapshot("postgresql-named").get("at")) + 40
    lease = f"""<cluster_property_set id="ocf-aws-operation">
      <nvpair id="ocf-aws-operation-holder" name="ocf-aws-operation" value="switchover db (root@n2)"/>
      <nvpair id="ocf-aws-operation-end" name="ocf-aws-operation-end" value="{end}"/>
      </cluster_property_set>"""
    ban = """<rsc_location id="ocf-aws-operation-1" rsc="db-clone"><rule id="r" score="-INFINITY">
        <expression id="e" attribute="#uname" operation="eq" value="n2"/>
        <date_expression id="d" operation="lt" end="2999-01-01T00:00:00Z"/>
      </rule></rsc_location>"""
    changes = add(".//crm_config", lease), add(CONSTRAINTS, ban), later(seconds)
    found = problems(judged(changed("postgresql-named", *changes)))
    assert set(found) & {"operation-running", "no-standby"} == {expected}


def test_cause_names_a_database_as_its_user_does() -> None:
    name = put(".//nvpair[@name='aws-service-name']", value="kessai")
    limit = put("report[@node='n2']//finding[@name='max_connections']", value="50")
    found = finding(judged(changed("postgresql-named", name, limit)), "standby-limit-low")
    assert "kessai" in found["cause"]


def test_fence_device_from_a_template_is_usable() -> None:
    root = snapshot("served")
    device = root.find(".//primitive[@id='fence-n1']")
    agent = {name: device.attrib.pop(name) for name in ("class", "type")}
    root.find(".//resources").insert(0, ET.Element("template", agent, id="fencing"))
    device.set("template", "fencing")
    found = problems(judged(ET.tostring(root, encoding="unicode")))
    assert "fence-device-unusable" not in found


@pytest.mark.parametrize(("root", "found"), [("/srv/html", ["file-missing"]), ("/srv/other", [])])
def test_root_of_nginx_is_missing_only_where_it_is_named(root: str, found: list[str]) -> None:
    facts = [
        add(
            f"report[@node='{node}']/part[@kind='self-test']",
            f'<finding id="fact" kind="{kind}" name="{name}" value="{value}"/>',
        )
        for node, kind, name, value in (
            ("n1", "root", "/srv/html", "exists"),
            ("n2", "root", root, ""),
            ("n2", "listens", "8080", "1"),
        )
    ]
    answer = judged(changed("served", *facts))
    assert [each for each in problems(answer) if each != "no-failover"] == found


@pytest.mark.parametrize(("score", "services"), [("10", 2), ("INFINITY", 1)])
def test_preference_makes_no_single_service_of_two(score: str, services: int) -> None:
    group = """<group id="crm"><primitive id="a" class="ocf" provider="aws" type="route-table-vip"/>
      <primitive id="b" class="ocf" provider="heartbeat" type="Dummy"/></group>"""
    near = f'<rsc_colocation id="near" rsc="crm" with-rsc="web" score="{score}"/>'
    answer = judged(changed("served", add(".//resources", group), add(CONSTRAINTS, near)))
    assert len(answer["services"]) == services


@pytest.mark.parametrize("pending", [None, "demote", "stop"])
def test_failed_start_of_the_former_primary_is_no_outage(pending: str | None) -> None:
    """The old monitor in its history makes Pacemaker show that instance as promoted, too."""
    root = snapshot("postgresql-2")
    history = root.find("*/status/node_state[@uname='n2']//lrm_resource[@id='db']")
    history.remove(history.find("*[@interval='4000']"))
    last = history.find("*[@id='db_last_0']")
    key = last.get("transition-key")
    last.attrib |= {"rc-code": "1", "transition-magic": f"0:1;{key}"}
    last.set("last-rc-change", root.get("at"))
    ET.SubElement(history, "lrm_rsc_op", last.attrib | {"id": "db_last_failure_0"})
    if pending is not None:
        last.attrib |= {"operation": pending, "operation_key": f"db_{pending}_0", "call-id": "-1"}
        last.attrib |= {"rc-code": "193", "op-status": "-1", "transition-magic": f"-1:193;{key}"}
        last.set("last-rc-change", str(int(root.get("at")) + 1))
    states = root.find("*/status")
    states[:] = sorted(states, key=lambda state: state.get("uname", ""), reverse=True)
    states.find("*[@uname='n2']//nvpair[@name='master-db']").set("value", "-INFINITY")
    answer = judged(ET.tostring(root, encoding="unicode"))
    (service,) = answer["services"]
    assert (service["active"], service["up"]) == ("n1", True)
    assert answer["code"] != OK, "n2 cannot take over"


def test_plan_that_ends_halfway_is_a_move() -> None:
    """Between demotion and promotion, the scheduler cannot yet stop the address."""
    root = snapshot("postgresql-named")
    history = root.find(".//lrm_rsc_op[@operation='promote']/..")
    history[:] = [history.find("*[@operation='promote']")]
    history[0].attrib.update(operation="demote", operation_key="db_demote_0")
    address = root.find(".//primitive[@type='IPaddr2']").get("id")
    root.find(".//rsc_order[@first-action='promote']").set("symmetrical", "false")
    for constraint in (
        f'<rsc_order id="o" first="db-clone" first-action="demote" then="{address}" then-action="stop" symmetrical="false"/>',
        '<rsc_location id="l" rsc="db-clone" role="Promoted" node="n2" score="INFINITY"/>',
    ):
        add(CONSTRAINTS, constraint)(root)
    assert "service-moving" in problems(judged(ET.tostring(root, encoding="unicode")))


def test_blocked_service_is_not_said_to_recover():
    root = snapshot("healthy")
    primitive = root.find(".//primitive[@id='vip']")
    for op in primitive.findall("operations/op[@name='stop']"):
        primitive.find("operations").remove(op)
    stop = {"id": "o", "name": "stop", "interval": "0", "on-fail": "block"}
    ET.SubElement(primitive.find("operations"), "op", stop)
    history = root.find(".//lrm_resource[@id='vip']/*[@operation='start']/..")
    last = history.find("*[@operation='start']")
    last.attrib |= {"operation": "stop", "operation_key": "vip_stop_0", "call-id": "999"}
    last.attrib |= {"rc-code": "1", "transition-magic": f"0:1;{last.get('transition-key')}"}
    ET.SubElement(history, "lrm_rsc_op", last.attrib | {"id": "vip_last_failure_0"})
    counts = root.find(".//node_state[@uname='n1']/transient_attributes/*")
    for name, value in (("fail-count", "INFINITY"), ("last-failure", last.get("last-rc-change"))):
        ET.SubElement(counts, "nvpair", id=name, name=f"{name}-vip#stop_0", value=value)
    found = problems(judged(ET.tostring(root, encoding="unicode")))
    assert "service-blocked" in found and "service-recovering" not in found


@pytest.mark.parametrize(
    ("before_s", "code"), [(5, CRITICAL), (3600, WARNING)], ids=["its cause", "long ago"]
)
def test_slow_start_after_a_failure_is_critical(before_s: int, code: int) -> None:
    root = snapshot("service-moving")
    start = root.find(".//lrm_rsc_op[@op-status='-1'][@operation='start']")
    history = root.find("*/status/node_state[@uname='n1']//lrm_resource[@id='vip']")
    history.insert(0, failure := ET.Element("lrm_rsc_op", history.find("*[@interval='0']").attrib))
    failure.attrib.update(
        {"id": "vip_last_failure_0", "operation": "monitor", "operation_key": "vip_monitor_10000"}
        | {"interval": "10000", "rc-code": "7", "call-id": "1", "exec-time": "0"}
        | {"last-rc-change": str(int(start.attrib["last-rc-change"]) - before_s)}
    )
    later(100)(root)
    answer = judged(ET.tostring(root, encoding="unicode"))
    assert (answer["code"], answer["services"][0]["state"]) == (code, "moving")


@pytest.mark.parametrize(
    ("event", "code"),
    [
        ('<trouble node="n1" fenced="1"><cause id="node-lost"/></trouble>', CRITICAL),
        ('<op name="monitor"><cause id="action-failed"/></op>', CRITICAL),
        ('<cause id="standby"/><op name="stop"/>', WARNING),
    ],
    ids=["a lost node", "a failure that Pacemaker has forgotten", "a planned move"],
)
def test_history_tells_why_a_service_starts(event: str, code: int, tmp_path: Path) -> None:
    path = cluster(snapshot("service-moving"), tmp_path)
    record = f'<history><state version="2"><service id="web"><open>{event}</open></service></state></history>'
    older = '<history><state version="1"><service id="web"><open><trouble/></open></service></state></history>'
    copies = "".join(
        f'<attribute name="aws-history" host="{node}" value={quoteattr(text)}/>'
        for node, text in (("n1", older), ("n2", record))
    )
    (tmp_path / "history").write_text(f"<pacemaker-result>{copies}</pacemaker-result>")
    # The snapshot of a report can be judged at the time of the record.
    report = run("report", PATH=path).stdout
    saved = ET.fromstring(report[report.index("<snapshot ") :])
    saved.attrib = snapshot("service-moving").attrib
    assert judged(ET.tostring(saved, encoding="unicode"))["code"] == code


def failed_start(node: str, finding_id: str = "start-failed"):
    return add(
        f"report[@node='{node}']/part[@kind='history']",
        f'<finding id="{finding_id}" resource="service" action="start" at="1798353800" reason="error"/>',
    )


N1_IS_BACK = put(".//nvpair[@name='standby']", value="off")
DENIED = add(
    "report[@node='n2']/part[@resource='vip']", '<finding id="iam-denied" resource="vip"/>'
)


@pytest.mark.parametrize(
    ("changes", "is_down"),
    [
        ([N1_IS_BACK, failed_start("n1"), failed_start("n2")], True),
        ([failed_start("n2")], True),
        ([DENIED, failed_start("n2", "failed-earlier")], True),
        ([N1_IS_BACK, failed_start("n2")], False),
        ([failed_start("n1")], False),
    ],
    ids=["on both", "on the only node", "of an own agent", "a test of a repair", "elsewhere"],
)
def test_start_that_fails_everywhere_is_no_move(changes, is_down: bool) -> None:
    """Pacemaker has forgotten the failures after failure-timeout, and starts the service on n2."""
    text = changed("service-moving", *changes)
    summary, _blank, _titles, row, *_more = status(text).stdout.splitlines()
    found = set(problems(judged(text))) & {"service-moving", "start-repeated"}
    assert found == {"start-repeated" if is_down else "service-moving"}
    assert (summary == "CRITICAL: web: clients are not served") == is_down
    assert ("taking over now" in row) != is_down


def test_stopped_database_is_to_be_started_by_its_name() -> None:
    advice = "commits may be only on n1; start all databases, or accept a loss with: ocf-aws resume db --force"
    waits = add(
        ".//node_state[@uname='n2']/transient_attributes/*",
        f'<nvpair id="w" name="db-waiting" value="{advice}"/>',
    )
    stop = add(
        ".//clone[@id='db-clone']/meta_attributes",
        '<nvpair id="s" name="target-role" value="Stopped"/>',
    )
    assert "ocf-aws resume" in status(changed("postgresql-named", waits)).stdout
    shown = status(changed("postgresql-named", waits, stop)).stdout
    assert ("ocf-aws start db\n" in shown, "resume" in shown, "db-clone" in shown) == (
        True,
        False,
        False,
    )
