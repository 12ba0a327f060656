# SPDX-License-Identifier: GPL-2.0-or-later
"""What `ocf-aws status` says about the keys `after`, `needs` and `with`, in a recorded cluster.

cluster/test_relations.py has the commands that change such a cluster.
"""

import copy
import hashlib
import xml.etree.ElementTree as ET

import pytest
from harness.status import CRITICAL, OK, WARNING
from tests.unit.test_status_output import CONSTRAINTS, Change, add, problems, status
from tests.unit.test_status_verdict import changed, finding, judged

TIMER = """
<group id="job">
  <primitive id="job-service" class="ocf" provider="aws" type="generic-service">
    <instance_attributes id="job-attributes">
      <nvpair id="job-unit" name="unit" value="job.timer"/>
    </instance_attributes>
    <operations>
      <op id="job-start" name="start" interval="0" timeout="120s"/>
      <op id="job-stop" name="stop" interval="0" timeout="120s"/>
      <op id="job-monitor" name="monitor" interval="10s" timeout="30s"/>
    </operations>
  </primitive>
</group>"""
# Pacemaker's digest of the parameters. With another one it would restart the resource.
DIGEST = hashlib.md5(b' <parameters unit="job.timer"/>\n', usedforsecurity=False).hexdigest()
AFTER = [
    add(CONSTRAINTS, '<rsc_order id="after" first="web" then="job-service" symmetrical="false"/>')
]
NEEDS = [add(CONSTRAINTS, '<rsc_order id="needs" first="web" then="job-service"/>')]
TIE = '<rsc_colocation id="with" rsc="job" with-rsc="web" score="INFINITY" influence="{}"/>'
WITH = [*NEEDS, add(CONSTRAINTS, TIE.format("false"))]
DISABLED = add(
    ".//group[@id='web']",
    '<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes>',
)


def job(**results: tuple[str, int]) -> Change:
    """Add the service job, with the last action and its exit code for each node."""

    def change(root: ET.Element) -> None:
        add(".//resources", TIMER)(root)
        for node, (action, code) in (
            {"n1": ("monitor", 7), "n2": ("monitor", 7)} | results
        ).items():
            state = f".//node_state[@uname='{node}']"
            key = f"1:1:{7 if action == 'monitor' else 0}:f53062fd-aecd-4251-b136-dba45345c0e2"
            add(
                f"{state}//lrm_resources",
                f"""<lrm_resource id="job-service" class="ocf" provider="aws" type="generic-service">
                <lrm_rsc_op id="job-service_last_{"failure_" * (code == 1)}0" operation="{action}"
                  operation_key="job-service_{action}_0" transition-key="{key}" on_node="{node}"
                  transition-magic="0:{code};{key}" call-id="90" rc-code="{code}" op-status="0"
                  interval="0" last-rc-change="1798766905" op-digest="{DIGEST}"/></lrm_resource>""",
            )(root)
            if code == 1:
                resource = root.find(f"{state}//lrm_resource[@id='job-service']")
                stop = {"id": "job-service_last_0", "operation": "stop", "call-id": "91"}
                stop |= {"operation_key": "job-service_stop_0", "transition-magic": f"0:0;{key}"}
                ET.SubElement(resource, "lrm_rsc_op", resource[0].attrib | stop | {"rc-code": "0"})
                count = '<nvpair id="f" name="fail-count-job-service#start_0" value="INFINITY"/>'
                add(f"{state}/transient_attributes/instance_attributes", count)(root)
            report = root.find(f"report[@node='{node}']")
            for part in report.findall("part[@resource='web']") + report.findall(
                "part[@resource='server']"
            ):
                name = "job" if part.get("resource") == "web" else "job-service"
                report.append(ET.Element("part", part.attrib | {"resource": name}))

    return change


RUNS = job(n1=("start", 0))


def ban(resource: str, node: str) -> Change:
    return add(
        CONSTRAINTS, f'<rsc_location id="ban" rsc="{resource}" node="{node}" score="-INFINITY"/>'
    )


def prepared(resource: str, *nodes: str) -> Change:
    name = f"{resource}-on-prepared-nodes"
    terms = "".join(
        f'<expression id="{name}-{node}" attribute="#uname" operation="ne" value="{node}"/>'
        for node in nodes
    )
    rule = f'<rule id="{name}-rule" score="-INFINITY" boolean-op="and">{terms}</rule>'
    location = f'<rsc_location id="{name}" rsc="{resource}" resource-discovery="never">'
    return add(CONSTRAINTS, f"{location}{rule}</rsc_location>")


def services(*changes: Change) -> tuple[dict, dict[str, dict]]:
    answer = judged(changed("served", *changes))
    return answer, {each["name"]: each for each in answer["services"]}


@pytest.mark.parametrize(
    "relation", [[], AFTER, NEEDS, WITH], ids=["none", "after", "needs", "with"]
)
def test_service_without_clients_is_healthy_without_a_finding(relation: list[Change]) -> None:
    answer, found = services(RUNS, *relation)
    assert answer["code"] == OK
    assert [each for each in answer["findings"] if "job" in str(each["resource"])] == []
    assert [(each["up"], each["failover"]) for each in found.values()] == [(True, "yes")] * 2
    assert "  has none  " in status(changed("served", RUNS, *relation)).stdout


def test_colocation_with_influence_makes_one_service() -> None:
    assert len(services(RUNS, add(CONSTRAINTS, TIE.format("true")))[1]) == 1


def test_failed_companion_leaves_its_host_served() -> None:
    text = changed("served", job(n1=("start", 1), n2=("start", 1)), *WITH)
    assert status(text).stdout.startswith(
        "CRITICAL: job: not running; web: served, and a failover would work\n"
    )
    assert status(text, "web").returncode == OK


def test_companion_that_cannot_follow_leaves_the_failover_of_its_host() -> None:
    _, found = services(job(n1=("start", 0), n2=("start", 1)), *WITH)
    assert (found["web"]["failover"], found["job"]["failover"]) == ("yes", "no")


def test_companion_cannot_fail_over_without_its_host() -> None:
    missing = add(
        "report[@node='n2']/part[@kind='needs'][@resource='web']",
        '<finding id="ready-command-fails" resource="server" error="no licence" standby="1"/>',
    )
    _, found = services(RUNS, missing, *WITH)
    assert [each["standbys"][0]["finding"] for each in found.values()] == [
        "ready-command-fails"
    ] * 2
    assert services(RUNS, missing)[1]["job"]["failover"] == "yes"
    assert services(RUNS, ban("web", "n2"), *WITH)[1]["job"]["failover"] == "never"


def test_companions_of_each_other_are_judged() -> None:
    back = '<rsc_colocation id="back" rsc="web" with-rsc="job" score="INFINITY" influence="false"/>'
    assert (
        len(services(RUNS, add(CONSTRAINTS, TIE.format("false")), add(CONSTRAINTS, back))[1]) == 2
    )


@pytest.mark.parametrize("relation", [AFTER, NEEDS, WITH], ids=["after", "needs", "with"])
def test_service_that_is_held_back_names_the_other_one(relation: list[Change]) -> None:
    text = changed("served", job(), DISABLED, *relation)
    assert (judged(text)["code"], problems(judged(text))) == (
        CRITICAL,
        ["service-held-back", "service-disabled"],
    )
    assert "  waits for web  " in status(text).stdout


def test_start_that_waits_for_another_one_says_so() -> None:
    def stop_server(root: ET.Element) -> None:
        path = ".//node_state[@uname='{}']//lrm_resource[@id='server']"
        root.find(path.format("n1"))[:] = copy.deepcopy(root.find(path.format("n2"))[:])

    answer, found = services(job(), stop_server, *AFTER)
    assert found["job"]["state"] == "moving"
    assert "job waits for web" in finding(answer, "service-starts-later")["cause"]


def test_service_that_outlives_the_other_one_cannot_fail_over() -> None:
    answer, found = services(RUNS, DISABLED, *AFTER)
    assert (found["job"]["up"], found["job"]["failover"]) == (True, "no")
    assert "takeover-held-back" in problems(answer)


@pytest.mark.parametrize("relation", [[], AFTER, NEEDS], ids=["none", "after", "needs"])
def test_service_cannot_fail_over_without_the_one_that_it_waits_for(relation: list[Change]) -> None:
    denied = '<finding id="iam-denied" resource="vip" error="IAM denies ec2:ReplaceRoute"/>'
    _, found = services(RUNS, *relation, add("report[@node='n2']/part[@kind='resource']", denied))
    assert (found["web"]["failover"], found["job"]["failover"]) == (
        "no",
        "no" if relation else "yes",
    )


def test_node_that_apply_has_not_prepared_is_named() -> None:
    assert services(RUNS, prepared("web", "n1", "n2"), prepared("job", "n1", "n2"))[0]["code"] == OK
    changes = [RUNS, prepared("web", "n1", "n2"), prepared("job", "n1")]
    answer, found = services(*changes)
    assert (answer["code"], problems(answer)) == (WARNING, ["node-not-prepared"])
    assert found["web"]["failover"] == "yes"
    assert finding(answer, "node-not-prepared")["cause"].endswith(": job")
    shown = status(changed("served", *changes)).stdout
    assert "NO [node-not-prepared]" in shown
    assert "ocf-aws apply FILE" in shown
    assert problems(services(*changes, ban("job", "n2"))[0]) == []
