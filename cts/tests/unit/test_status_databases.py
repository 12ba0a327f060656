# SPDX-License-Identifier: GPL-2.0-or-later
"""What `ocf-aws status` makes of the reports about PostgreSQL, in changes of a recorded cluster.

cluster/test_status_postgresql.py shows that real databases give such reports.
"""

import json
import lzma
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from harness.agent_runner import BUILD

RECORDS = Path(__file__).with_name("status")
ACTIVE, STANDBY = "n1", "n2"


class Cluster:
    """The record of a healthy cluster, changed so that its standby has started 14 s ago."""

    def __init__(self, record: str = "postgresql-2") -> None:
        text = lzma.decompress((RECORDS / f"{record}.xz").read_bytes()).decode()
        self.root = ET.fromstring(text[text.index("<snapshot ") :])
        for op in self.root.findall(f".//node_state[@uname='{STANDBY}']//lrm_resource[@id='db']/*"):
            op.set("last-rc-change", str(self.now - 14))
        # Each node has looked after the last change on the other one.
        for node in (ACTIVE, STANDBY):
            self.part(node).set("at", str(self.now - 1))

    @property
    def now(self) -> int:
        return int(self.root.attrib["at"])

    def wait(self, seconds: int) -> None:
        self.root.set("at", str(self.now + seconds))

    def part(self, node: str) -> ET.Element:
        return self.root.find(f"report[@node='{node}']/part[@kind='database']")

    def fact(self, node: str, name: str) -> dict[str, str]:
        return self.part(node).find(f"finding[@name='{name}']").attrib

    def report(self, on: str, finding: str, **values: str) -> None:
        """Let a node find something now."""
        self.part(on).set("at", str(self.now))
        ET.SubElement(self.part(on), "finding", values, id=finding, resource="db")

    def add_rules(self, node: str, *rules: str) -> None:
        """Each rule is a name for its words, a method, and perhaps a single host."""
        for line, rule in enumerate(rules, 20):
            words, method, *host = rule.split()
            values = {"value": words, "type": "host", "method": method, "host": "".join(host)}
            self.report(node, "fact", kind="database-rule", name=f"pg_hba.conf:{line}", **values)

    def set_attribute(self, node: str, name: str, value: str) -> None:
        pairs = self.root.find(f".//node_state[@uname='{node}']/transient_attributes/*")
        pairs[:] = [pair for pair in pairs if pair.get("name") != name]
        ET.SubElement(pairs, "nvpair", id=f"{node}-{name}", name=name, value=value)

    def status(self) -> dict:
        done = subprocess.run(
            [BUILD / "bin" / "ocf-aws", "status", "--from=/dev/stdin", "--json"],
            input=ET.tostring(self.root),
            capture_output=True,
            check=False,
        )
        return json.loads(done.stdout)

    def problems(self) -> set[str]:
        found = self.status()["findings"]
        return {f["id"] for f in found if f["severity"] not in ("ok", "note")} - {"no-failover"}

    def verdict(self) -> tuple[set[str], str]:
        return self.problems(), self.status()["services"][0]["failover"]


HEALTHY: tuple[set[str], str] = (set(), "yes")


@pytest.fixture
def cluster() -> Cluster:
    return Cluster()


@pytest.mark.parametrize(
    ("name", "active", "standby", "finding", "answer"),
    [
        ("max_connections", "100 100", "100 100", None, "yes"),
        ("max_connections", "200 200", "100 200", "standby-limit-low", "no"),
        ("max_connections", "100 200", "100 100", "standby-limit-pending", "yes"),
        ("max_connections", "100 100", "100 50", "standby-limit-pending", "yes"),
        ("max_connections", "100 200", "200 200", None, "yes"),
        ("max_connections", "100 100", "200 200", "standby-setting-differs", "yes"),
        ("listen_addresses", "* *", "localhost localhost", "standby-setting-refuses", "no"),
        ("listen_addresses", "* *", "10.1.0.1 10.1.0.1", "standby-setting-refuses", "no"),
        ("listen_addresses", "* *", "::1,10.1.0.10 0.0.0.0", None, "yes"),
        ("listen_addresses", "10.0.4.10 10.0.4.10", "10.0.2.10 10.0.2.10", None, "yes"),
        ("port", "5432 5432", "5432 5433", "database-would-close", "yes"),
    ],
)
def test_settings(
    cluster: Cluster, name: str, active: str, standby: str, finding: str | None, answer: str
) -> None:
    """Each node has a value in use, and one in its files."""
    for node, values in (ACTIVE, active), (STANDBY, standby):
        cluster.fact(node, name).update(zip(("value", "next"), values.split(), strict=True))
    assert cluster.verdict() == ({finding} - {None}, answer)


def test_pause_for_a_low_limit_is_not_to_be_resumed(cluster: Cluster) -> None:
    cluster.report(STANDBY, "standby-replay-paused", node=STANDBY)
    assert cluster.verdict() == ({"standby-replay-paused"}, "no")
    cluster.fact(ACTIVE, "max_connections").update(value="200", next="200")
    assert cluster.verdict() == ({"standby-limit-low"}, "no")


@pytest.mark.parametrize(
    ("active", "standby", "finding", "answer"),
    [
        (["a md5"], [], "standby-rule-missing", "no"),
        (["a reject"], [], "standby-rules-differ", "yes"),
        (["a md5"], ["a md5", "b cert"], "standby-rules-differ", "yes"),
        (["a md5"], ["b reject", "a md5"], "standby-rule-refuses", "no"),
        (["a md5", "b reject"], ["b reject", "a md5"], "standby-rule-refuses", "no"),
        (["a md5", "b md5"], ["b md5", "a md5", "b md5"], None, "yes"),
        (["a md5 10.0.2.10"], ["b md5 10.0.4.10"], None, "yes"),
        (["a md5 10.0.2.100"], [], "standby-rule-missing", "no"),
    ],
)
def test_rules(
    cluster: Cluster, active: list[str], standby: list[str], finding: str | None, answer: str
) -> None:
    cluster.add_rules(ACTIVE, *active)
    cluster.add_rules(STANDBY, *standby)
    assert cluster.verdict() == ({finding} - {None}, answer)


@pytest.mark.parametrize("is_checked", [True, False], ids=["checked", "silent"])
def test_edit_counts_when_the_other_node_has_looked(cluster: Cluster, is_checked: bool) -> None:
    """A node that finds nothing new publishes no report."""
    cluster.add_rules(ACTIVE, "a md5")
    cluster.fact(ACTIVE, "changed")["value"] = str(cluster.now)
    assert cluster.verdict() == HEALTHY
    if is_checked:
        cluster.part(STANDBY).set("at", str(cluster.now))
    else:
        cluster.wait(90)
    assert cluster.verdict() == ({"standby-rule-missing"}, "no")


@pytest.mark.parametrize("node", [ACTIVE, STANDBY])
def test_node_of_an_earlier_version_is_not_compared(cluster: Cluster, node: str) -> None:
    cluster.wait(100)
    cluster.part(node)[:] = [f for f in cluster.part(node) if f.get("id") != "fact"]
    assert cluster.verdict() == HEALTHY


def test_report_from_the_former_role_does_not_count(cluster: Cluster) -> None:
    cluster.fact(STANDBY, "role")["value"] = "active"
    cluster.report(STANDBY, "database-read-only")
    assert cluster.verdict() == HEALTHY


def interrupt(cluster: Cluster) -> None:
    since = str(cluster.now)
    cluster.report(ACTIVE, "commits-wait", port="5432", since=since)
    cluster.report(ACTIVE, "standby-not-replicating", node=STANDBY, port="5432", since=since)


def test_interruption_after_a_start_passes_for_two_minutes(cluster: Cluster) -> None:
    interrupt(cluster)
    cluster.wait(119)
    assert cluster.problems() == {"commits-resuming", "standby-connecting"}
    assert cluster.status()["code"] == 1
    cluster.wait(1)
    assert cluster.problems() == {"commits-wait", "standby-not-replicating"}


def test_interruption_without_a_reason_is_an_error_at_once(cluster: Cluster) -> None:
    cluster.wait(30)
    interrupt(cluster)
    assert cluster.problems() == {"commits-wait", "standby-not-replicating"}


def test_interruption_while_the_standby_is_patched(cluster: Cluster) -> None:
    cluster.wait(100)
    pairs = cluster.root.find(f".//nodes/node[@uname='{STANDBY}']/instance_attributes")
    ET.SubElement(pairs, "nvpair", id="patched", name="standby", value="on")
    interrupt(cluster)
    assert cluster.status()["code"] == 1 and "commits-resuming" in cluster.problems()
    cluster.wait(120)
    assert "commits-wait" in cluster.problems()


def test_commits_that_wait_are_shown_before_the_next_check(cluster: Cluster) -> None:
    cluster.wait(100)
    why = f"commits wait until {STANDBY} replicates again, is stopped or is fenced"
    cluster.set_attribute(ACTIVE, "db-waiting", why)
    assert cluster.verdict() == ({"commits-wait", "standby-not-replicating"}, "no")
    interrupt(cluster)
    assert [one["id"] for one in cluster.status()["findings"]].count("commits-wait") == 1


def test_commits_are_alone_until_the_standby_is_offered(cluster: Cluster) -> None:
    cluster.report(ACTIVE, "commits-alone", database=ACTIVE)
    assert cluster.verdict() == HEALTHY
    cluster.set_attribute(STANDBY, "master-db", "-INFINITY")
    assert cluster.verdict() == ({"commits-alone", "standby-joining"}, "no")


def test_third_node_of_two_databases_is_reported(cluster: Cluster) -> None:
    ET.SubElement(cluster.root.find(".//configuration/nodes"), "node", id="3", uname="n3")
    (found,) = (one for one in cluster.status()["findings"] if one["id"] == "database-third-node")
    assert found["values"]["added"] == "n3"


def test_database_with_the_former_agent_is_to_be_upgraded() -> None:
    """The record is of an earlier version. The new package has removed its agent."""
    cluster = Cluster("postgresql-former")
    assert cluster.problems() == {"upgrade-needed"}
    for history in cluster.root.findall(".//lrm_resource[@id='db']"):
        history[:] = [probe := history.find("*[@id='db_last_0']")]
        key = "1:1:7:" + probe.attrib["transition-key"].split(":")[-1]
        probe.attrib |= {"operation": "monitor", "operation_key": "db_monitor_0"}
        probe.attrib |= {"rc-code": "5", "op-status": "7"}
        probe.attrib |= {"transition-key": key, "transition-magic": f"7:5;{key}"}
        ET.SubElement(history, "lrm_rsc_op", probe.attrib | {"id": "db_last_failure_0"})
    (service,) = cluster.status()["services"]
    assert (service["state"], service["clients"]) == ("unknown", "unknown")
    assert cluster.problems() == {"upgrade-needed"}


def test_start_of_all_databases_passes_for_two_minutes(cluster: Cluster) -> None:
    for state in cluster.root.iter("node_state"):
        history = state.find(".//lrm_resource[@id='db']")
        history[:] = [history.find("*[@id='db_last_0']")]
        history[0].attrib.update(operation="start", operation_key="db_start_0")
        history[0].set("last-rc-change", str(cluster.now))
        state.find(".//nvpair[@name='master-db']").set("value", "-INFINITY")
    assert cluster.problems() == {"database-starting"}
    cluster.wait(120)
    assert cluster.problems() == {"none-promoted"}


def test_new_database_passes_before_its_first_probe(cluster: Cluster) -> None:
    for state in cluster.root.iter("node_state"):
        for path in (".//lrm_resource[@id='db']", ".//nvpair[@name='master-db']"):
            state.find(f"{path}/..").remove(state.find(path))
    assert cluster.problems() == {"database-starting"}


def test_rules_that_only_the_standby_has_edited_since_its_reload(cluster: Cluster) -> None:
    times = cluster.fact(STANDBY, "changed")
    times["edited"] = str(int(times["loaded"]) + 1)
    assert cluster.verdict() == ({"standby-rules-unknown"}, "unknown")


def test_standby_whose_database_has_crashed_keeps_its_score(cluster: Cluster) -> None:
    state = cluster.root.find(f".//node_state[@uname='{STANDBY}']")
    history = state.find(".//lrm_resource[@id='db']")
    monitor = history.find("*[@id='db_monitor_4000']").attrib
    failed = {"id": "db_last_failure_0", "rc-code": "7", "last-rc-change": str(cluster.now)}
    failed["transition-magic"] = f"0:7;{monitor['transition-key']}"
    ET.SubElement(history, "lrm_rsc_op", monitor | failed)
    pairs = state.find("transient_attributes/instance_attributes")
    ET.SubElement(pairs, "nvpair", id="count", name="fail-count-db#monitor_4000", value="1")
    assert cluster.verdict() == ({"action-failed"}, "no")


def test_interruption_when_a_drained_standby_has_left(cluster: Cluster) -> None:
    state = cluster.root.find(f".//node_state[@uname='{STANDBY}']")
    state[:] = []
    state.attrib.update(in_ccm="false", crmd="offline", join="down", expected="down")
    test_interruption_while_the_standby_is_patched(cluster)


def test_node_that_has_just_booted_knows_nothing(cluster: Cluster) -> None:
    cluster.root.find("cib/status").clear()
    del cluster.root.find("cib").attrib["dc-uuid"]
    assert (cluster.status()["code"], cluster.problems()) == (3, {"no-coordinator"})
