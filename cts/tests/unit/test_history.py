# SPDX-License-Identifier: GPL-2.0-or-later
"""The history of resources, from logs and events."""

import datetime
import math
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from lab import history
from lab.handle import Lab

NODES = ("n1", "n2")
REQUESTED = "Requesting local execution of start operation for vip on {} | key"
OFF = {"kind": "power", "state": "off"}
BOOT = {"kind": "boot"}
STOPPED = "Result of stop operation for vip on {}: ok | rc=0"


def recorded(directory: Path, log: list[tuple[float, str, str]], events: list[dict]) -> Lab:
    """Write the files of a lab: log lines as (time, node, text), and events."""
    offset = time.time() - time.monotonic()
    for node in NODES:
        file = directory / node / "log" / "pacemaker" / "pacemaker.log"
        file.parent.mkdir(parents=True)
        with open(file, "w") as lines:
            for t, _node, text in (entry for entry in log if entry[1] == node):
                moment = datetime.datetime.fromtimestamp(t + offset, datetime.UTC)
                stamp = moment.strftime("%b %d %H:%M:%S.%f")[:-3]
                line = f"{stamp} {node} pacemaker-controld  [9] (f) \tnotice: {text}\n"
                lines.write(line.format(node))
    files = SimpleNamespace(
        node=lambda name: directory / name,
        volume=lambda name, kind: directory / name / kind,
        rescued_log=lambda name: directory / f"pacemaker-{name}.log",
        events=lambda: events,
    )
    return SimpleNamespace(topology=SimpleNamespace(nodes=dict.fromkeys(NODES)), files=files)


@pytest.mark.parametrize(
    ("second", "events", "several"),
    [
        pytest.param(31, [], False, id="stopped-before"),
        pytest.param(29, [], True, id="stopped-after"),
        pytest.param(21, [{"t": 20.0, "node": "n1", **OFF}], False, id="fenced"),
        pytest.param(21, [{"t": 22.0, "node": "n1", "kind": "kill"}], True, id="died-after"),
        pytest.param(21, [{"t": 20.0, "node": "n2", **OFF}], True, id="another-off"),
    ],
)
def test_resource_active_on_several_nodes(
    tmp_path: Path, second: float, events: list[dict], several: bool
) -> None:
    """A node has a resource until it has stopped it, or is off."""
    now = time.monotonic() - 100
    for event in events:
        event["t"] += now
    log = [(now + 10, "n1", REQUESTED), (now + second, "n2", REQUESTED), (now + 30, "n1", STOPPED)]
    lab = recorded(tmp_path, log, events)
    held = history.active_periods(lab, "vip")
    assert [each.node for each in held] == ["n1", "n2"]
    assert held[-1].ended == math.inf
    assert bool(history.active_on_several(held)) == several
    assert history.active_periods(lab, "other") == []


@pytest.mark.parametrize(("then", "several"), [([BOOT], True), ([OFF, BOOT], False), ([], False)])
def test_hibernated_node_resumes_with_its_resources(
    tmp_path: Path, then: list[dict], several: bool
) -> None:
    now = time.monotonic() - 100
    switches = [{**OFF, "hibernated": True}, *then]
    events = [{"t": now + 20 + 10 * n, "node": "n1", **each} for n, each in enumerate(switches)]
    lab = recorded(tmp_path, [(now + 10, "n1", REQUESTED), (now + 25, "n2", REQUESTED)], events)
    assert bool(history.active_on_several(history.active_periods(lab, "vip"))) == several


@pytest.mark.parametrize("result", ["stop: ok", "stop: OK", "probe: Not running (why)"])
def test_results_of_pacemaker_2_and_3_end_a_start(tmp_path: Path, result: str) -> None:
    now = time.monotonic() - 100
    ended = "Result of {} operation for vip on n1: {}".format(*result.split(": "))
    lab = recorded(tmp_path, [(now + 10, "n1", REQUESTED), (now + 20, "n1", ended)], [])
    (held,) = history.active_periods(lab, "vip")
    assert round(held.ended - now) == 20


def test_refused_start_does_not_count(tmp_path: Path) -> None:
    """A node that must join again refuses the start."""
    now = time.monotonic() - 100
    refused = "Discarding attempt to perform action start on {} in state S_PENDING (shutdown=false)"
    log = [
        (now + 10, "n1", REQUESTED),
        (now + 20, "n1", STOPPED),
        (now + 30, "n2", REQUESTED),
        (now + 30, "n2", refused.format("other")),
        (now + 31, "n1", REQUESTED),
        (now + 30, "n2", refused.format("vip")),
        (now + 40, "n1", REQUESTED),
    ]
    held = history.active_periods(recorded(tmp_path, log, []), "vip")
    assert [(each.node, round(each.began - now)) for each in held] == [("n1", 10), ("n1", 31)]


def test_failures(tmp_path: Path) -> None:
    """Each failure is returned once with its result, however many nodes log it."""
    now = time.monotonic() - 100
    result = "Result of monitor operation for vip on {}: Error (why: it | broke) | CIB update 2, key=vip_monitor_5000"
    noted = "Setting last-failure-vip#monitor_5000[n1]: {} | from n2 with no write delay"
    again = noted.format("1795325292 -> 1795325392")
    log = [
        (now + 10, "n1", result),
        (now + 11, "n1", noted.format("(unset) -> 1795325292")),
        (now + 11, "n2", noted.format("(unset) -> 1795325292")),
        (now + 40, "n2", noted.format("(unset) -> 1795325292")),
        (now + 70, "n2", noted.format("1795325292 -> (unset)")),
        (now + 80, "n2", again),
    ]
    found = history.failures(recorded(tmp_path, log, []))
    assert [round(failure.t - now) for failure in found] == [11, 80]
    first = found[0]
    assert (first.action, first.resource, first.node) == ("monitor_5000", "vip", "n1")
    assert first.result == "Error (why: it | broke)"


@pytest.mark.parametrize(
    "ended",
    [
        pytest.param("2026-12-31T23:59:50", id="old-year"),
        pytest.param("2027-01-01T00:00:10", id="new-year"),
        pytest.param("2028-02-29T12:00:00", id="leap-day"),
    ],
)
@pytest.mark.parametrize("zone", ["UTC", "Asia/Tokyo", "America/New_York"])
def test_log_time_is_independent_of_year_and_time_zone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, ended: str, zone: str
) -> None:
    """Half a minute around `ended`, read in several time zones."""
    monkeypatch.setenv("TZ", zone)
    time.tzset()
    now = datetime.datetime.fromisoformat(f"{ended}+00:00").timestamp()
    monkeypatch.setattr(time, "time", lambda: now)
    moments = [time.monotonic() + shift for shift in (-15, 15)]
    lab = recorded(tmp_path, [(t, "n1", STOPPED) for t in moments], [])
    try:
        found = [operation.t for operation in history.operations(lab)]
    finally:
        monkeypatch.undo()
        time.tzset()
    assert found == pytest.approx(moments, abs=0.1)
