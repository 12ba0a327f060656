# SPDX-License-Identifier: GPL-2.0-or-later
"""Each check of the audit fails on a record with its fault, and passes on one without."""

import bz2
import datetime
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from harness import audit
from harness.audit import Audit

NODES = ("db-a", "db-b")
A, B = NODES
CIB = """<cib><configuration><resources>
  <template id="routed" class="ocf"><instance_attributes>
    <nvpair name="cidr_routes" value="0.0.0.0/0, 192.168.0.0/16"/>
    <nvpair name="route_tables" value="rtb-named"/>
  </instance_attributes></template>
  <primitive id="nat" template="routed"/>
  <primitive id="fence" class="stonith"/>
  <group id="web"><primitive id="vip" class="ocf"><instance_attributes>
    <nvpair name="ip" value="10.1.0.10"/>
  </instance_attributes></primitive></group>
  <clone id="db-clone"><primitive id="db" class="ocf"/></clone>
</resources></configuration></cib>"""


class Recorded:
    """The files of a lab, in which each entry is one second later than the last."""

    def __init__(self, directory: Path):
        self._directory = directory
        self._events: list[dict[str, Any]] = []
        self.addresses: dict[str, set[str]] = {node: set() for node in NODES}
        self.topology = SimpleNamespace(nodes=NODES, clusters={"one": NODES})
        self.files = SimpleNamespace(
            rescued_log=lambda name: directory / f"pacemaker-{name}.log",
            node=lambda name: directory / name,
            volume=lambda name, kind: directory / name / kind,
            events=lambda: self._events,
        )
        self._write(A, "var-lib-pacemaker/pengine/pe-input-0.bz2", bz2.compress(CIB.encode()))
        self._write(B, "var-lib-pacemaker/pengine/pe-input-0.bz2", bz2.compress(b"<cib/>")[:20])
        self.audit = Audit(self)
        self.t = time.monotonic()

    def is_running(self, _name: str) -> bool:
        return True

    def _write(self, node: str, path: str, content: bytes) -> None:
        file = self._directory / node / path
        file.parent.mkdir(parents=True, exist_ok=True)
        with file.open("ab") as output:
            output.write(content)

    def play(self, *steps: str) -> None:
        """Record steps such as "start vip db-a", "stop vip db-a ok" and "off db-a"."""
        for step in steps:
            self.t += 1
            match step.split(maxsplit=3):
                case ["off", node]:
                    self._events.append({"t": self.t, "kind": "kill", "node": node})
                    continue
                case [action, name, node]:
                    text = f"Requesting local execution of {action} operation for {name} on {node}"
                case [action, name, node, result]:
                    text = f"Result of {action} operation for {name} on {node}: {result}"
            wall = self.t + time.time() - time.monotonic()
            stamp = datetime.datetime.fromtimestamp(wall, datetime.UTC).strftime("%b %d %X.%f")
            line = f"{stamp[:-3]} {node} pacemaker-controld  [9] (f) \tnotice: {text} | key\n"
            self._write(node, "log/pacemaker/pacemaker.log", line.encode())

    def request(self, change: dict[str, Any], node: str = A, program: str = "ocf-aws/1") -> None:
        self.t += 1
        cause = {"node": node, "action": "Call", "program": program}
        self._events.append({"t": self.t, "kind": "aws", **cause, "changes": [change]})

    @property
    def broken(self) -> list[str]:
        return [text.split(":")[0] for text in self.audit.violations()]


@pytest.fixture
def record(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Recorded:
    monkeypatch.setattr(audit, "addresses", lambda lab, node: lab.addresses[node])
    return Recorded(tmp_path)


@pytest.mark.parametrize(
    ("steps", "is_wrong"),
    [
        ([f"start vip {A}", f"start vip {B}"], True),
        ([f"start vip {A}", f"start vip {B}", f"stop vip {A} ok"], True),
        ([f"start vip {A}", f"stop vip {A} error", f"start vip {B}"], True),
        ([f"start vip {A}", f"probe vip {A} ok", f"start vip {B}"], True),
        ([f"start vip {A}", f"stop vip {A} ok", f"start vip {B}"], False),
        ([f"start vip {A}", f"probe vip {A} not running", f"start vip {B}"], False),
        ([f"start vip {A}", f"off {A}", f"start vip {B}"], False),
        ([f"start fence {A}", f"start fence {B}"], False),
        ([f"start db {A}", f"start db {B}", f"promote db {A}"], False),
        ([f"promote db {A}", f"promote db {B}"], True),
        ([f"promote db {A}", f"demote db {A} error", f"promote db {B}"], True),
        ([f"promote db {A}", f"demote db {A} ok", f"promote db {B}"], False),
        ([f"promote db {A}", f"off {A}", f"promote db {B}"], False),
    ],
)
def test_resource_on_two_nodes(record: Recorded, steps: list[str], is_wrong: bool) -> None:
    record.play(*steps)
    assert record.broken == [audit.ONE_OWNER] * is_wrong


def test_clusters_may_use_the_same_name(record: Recorded) -> None:
    record.topology.clusters = {"one": [A], "other": [B]}
    record.play(f"start vip {A}", f"start vip {B}")
    assert record.broken == []


def test_earlier_violation_is_not_reported(record: Recorded) -> None:
    record.t -= 100
    record.play(f"start vip {A}", f"start vip {B}")
    record.request({"what": "other-instance", "id": "i-1", "new": "stopped"})
    assert record.broken == []


@pytest.mark.parametrize(("address", "is_wrong"), [("10.1.0.10", True), ("10.9.9.9", False)])
def test_address_on_two_nodes(record: Recorded, address: str, is_wrong: bool) -> None:
    record.addresses[A].add(address)
    assert record.broken == []
    record.addresses[B].add(address)
    assert record.broken == [audit.ONE_OWNER] * is_wrong


@pytest.mark.parametrize(
    ("change", "caller", "is_wrong"),
    [
        ({"what": "other-instance", "id": "i-1"}, {}, True),
        ({"what": "instance", "node": "client"}, {}, True),
        ({"what": "instance", "node": B}, {}, False),
        ({"what": "other-instance", "id": "i-1"}, {"node": "client"}, False),
        ({"what": "other-instance", "id": "i-1"}, {"program": "aws-cli/2.9"}, False),
    ],
)
def test_stopped_instance(record: Recorded, change: dict, caller: dict, is_wrong: bool) -> None:
    record.request({**change, "old": "running", "new": "stopping"}, **caller)
    assert record.broken == [audit.OWN_INSTANCES] * is_wrong


@pytest.mark.parametrize("what", ["route", "tgw-route"])
@pytest.mark.parametrize(
    ("destination", "table", "old", "new", "is_wrong"),
    [
        ("10.1.0.10/32", "rtb-found", "eni-a", "eni-b", False),
        ("10.1.0.10/32", "rtb-found", None, "eni-b", False),
        ("192.168.0.0/16", "rtb-found", "eni-a", "eni-b", False),
        ("10.1.0.11/32", "rtb-found", "eni-a", "eni-a", False),
        ("10.1.0.11/32", "rtb-found", "eni-a", "eni-b", True),
        ("10.1.0.0/24", "rtb-found", "eni-a", None, True),
        ("0.0.0.0/0", "rtb-found", "igw-1", "eni-b", True),
        ("0.0.0.0/0", "rtb-named", "igw-1", "eni-b", False),
    ],
)
def test_changed_route(
    record: Recorded, what: str, destination: str, table: str, old: str, new: str, is_wrong: bool
) -> None:
    route = {"what": what, "table": table, "table_id": table, "destination": destination}
    record.request({**route, "old": old and {"target": old}, "new": new and {"target": new}})
    assert record.broken == [audit.OWN_ROUTES] * is_wrong


def test_lost_rows(record: Recorded) -> None:
    stored = {1, 2, 3, 4}
    record.audit.expect_rows(lambda: {1, 2, 4}, lambda: stored)
    assert record.broken == []
    stored -= {2, 3}
    assert record.audit.violations() == ["no lost row: 1 of 3 acknowledged rows are missing: 2"]


def test_only_the_named_promise_is_waived(record: Recorded) -> None:
    record.audit.expect_rows(lambda: {1}, set)
    record.play(f"start vip {A}", f"start vip {B}")
    (left,) = record.audit.violations(waived=[audit.NO_LOST_ROW])
    assert left == f"one owner: vip was started on {A} and {B} until the end"
    with pytest.raises(ValueError, match="cannot waive"):
        record.audit.violations(waived=["one ownr"])
