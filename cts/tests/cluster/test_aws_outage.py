# SPDX-License-Identifier: GPL-2.0-or-later
"""Outages of AWS or the metadata service under a cluster that uses all agents: no resource moves.

Each outage takes half a minute, or OUTAGE_MINUTES, on two nodes, or OUTAGE_NODES. The requests are
compared with AWS's quotas, and the figures are written to build/check/outage.json.
"""

import json
import os
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import asdict
from pathlib import Path
from typing import Any

import pytest
from harness import all_agents_cluster
from harness.agent_runner import BUILD
from harness.all_agents_cluster import MONITOR_S, AllAgentsCluster
from harness.clusters import degraded
from harness.lab_names import lab_name
from harness.service_watch import PATIENT_S, SETTLE_S, Watch
from lab.aws import quotas
from lab.state import until

pytestmark = pytest.mark.long

NODES = int(os.environ.get("OUTAGE_NODES", "2"))
LAB_NAME = lab_name(f"outage{NODES}")
OUTAGE_S = 60 * float(os.environ.get("OUTAGE_MINUTES", "0.5"))
# Cached credentials only last for some minutes.
IMDS_OUTAGE_S = min(OUTAGE_S, 180)
FIGURES = BUILD / "check" / "outage.json"
SAMPLE_S = 2
# EC2 User Guide, Access instance metadata: 1024 packets a second for each interface, to all
# services at link-local addresses. One request with its connection sends this many.
LINK_LOCAL_PACKETS, PACKETS_OF_REQUEST = 1024, 6


@pytest.fixture(scope="module")
def cluster(agents: Path) -> Iterator[AllAgentsCluster]:
    with all_agents_cluster.bring_up(LAB_NAME, NODES, agents) as cluster:
        FIGURES.unlink(missing_ok=True)
        yield cluster


@pytest.fixture
def watches(cluster: AllAgentsCluster, tmp_path: Path) -> Iterator[dict[str, Watch]]:
    """A client for each group during the test, which begins when all are served."""
    cluster.lab.repair()
    with cluster.watching(tmp_path, PATIENT_S) as watches:
        yield watches


def _attributes(cluster: AllAgentsCluster) -> dict[str, str]:
    """Return the transient attributes of the nodes, which include failures."""
    nodes = ET.fromstring(cluster.lab.exec("n1", "cibadmin", "--query", "--scope", "status").stdout)
    pairs = nodes.iterfind(".//transient_attributes//nvpair")
    return {pair.get("name"): pair.get("value") for pair in pairs}


def _failed(cluster: AllAgentsCluster, attributes: dict[str, str]) -> set[str]:
    """Return the attributes for failures of the groups' resources."""
    resources = [name for group in cluster.groups.values() for name in group.resources]
    kinds = ("fail-count", "last-failure")
    beginnings = tuple(f"{kind}-{resource}#" for kind in kinds for resource in resources)
    return {name for name in attributes if name.startswith(beginnings)}


class _FenceDevices:
    """The highest fail-counts of the fence devices.

    They may rise: start and monitor of a fence device ask EC2 and fail without an answer, and
    Pacemaker counts that until failure-timeout. Which devices are affected depends on
    the time of their monitors, which run each minute. So these counts are recorded, but not
    checked. No other failure is allowed.
    """

    ASKING = ("start_0", "monitor_60000")

    def __init__(self, cluster: AllAgentsCluster):
        self.failed: dict[str, str] = {}
        self._devices = {f"fence-{node}" for node in cluster.lab.topology.nodes}

    def look(self, attributes: dict[str, str]) -> None:
        """Update the counts."""
        for name, value in attributes.items():
            device, _, action = name.removeprefix("fail-count-").partition("#")
            if device in self._devices:
                assert action in self.ASKING, f"{name}={value}"
                # The value is a number, or "INFINITY" after a failed start.
                self.failed[f"{device} {action}"] = max(
                    value, self.failed.get(f"{device} {action}", "0"), key=float
                )


def _asking(cluster: AllAgentsCluster, seconds: float) -> set[str]:
    """Return the agents whose monitors call AWS within such a time."""
    longest = max(seconds / 2, MONITOR_S)
    return {group.agent for group in cluster.groups.values() if group.api_s <= longest}


def _degraded(cluster: AllAgentsCluster) -> dict[str, str]:
    """Return the agents whose monitor reports an unknown state, with the reasons."""
    return {agent: reason for (agent, _node), reason in degraded(cluster.lab, "n1").items()}


class _Refused:
    """Refused connections as entries of a request log. The lab only counts them, so they are spread
    evenly between two reads of the counters.
    """

    def __init__(self, cluster: AllAgentsCluster):
        self.entries: list[dict[str, Any]] = []
        self._lab = cluster.lab
        # The counters of the metadata service include earlier tests.
        self._seen = self._counts()
        self._looked = time.monotonic()

    def _counts(self) -> dict[tuple[str, str, str], int]:
        return {
            (node, *which): count
            for node in self._lab.topology.nodes
            for which, count in self._lab.refused(node).items()
        }

    def sample(self) -> None:
        """Add the connections since the last call."""
        counts, now = self._counts(), time.monotonic()
        for (node, service, region), count in counts.items():
            more = count - self._seen[node, service, region]
            # Monitors only send read requests.
            entry = {"node": node, "service": service, "region": region, "action": "Describe"}
            entry["quota"] = quotas.group_of(service, "Describe", {"MaxResults": "100"})
            for number in range(1, more + 1):
                t = self._looked + (now - self._looked) * number / more
                self.entries.append({**entry, "t": t})
        self._seen, self._looked = counts, now


def _let_pass(
    cluster: AllAgentsCluster, seconds: float
) -> tuple[list[dict[str, Any]], dict[str, str]]:
    """Wait for the outage to end, at least until the monitors have noticed it.

    Returns the requests during the outage, and the failures of fence devices.
    """
    lab, refused, devices = cluster.lab, _Refused(cluster), _FenceDevices(cluster)
    lab.clear_requests()
    asking, everybody = _asking(cluster, seconds), set(lab.topology.nodes)
    ends = time.monotonic() + seconds

    def over() -> bool:
        refused.sample()
        assert lab.online() == everybody
        attributes = _attributes(cluster)
        assert _failed(cluster, attributes) == set()
        devices.look(attributes)
        return time.monotonic() >= ends and set(_degraded(cluster)) >= asking

    until(over, seconds + SETTLE_S, "the end of the outage", SAMPLE_S)
    logged = [entry for entry in lab.requests() if entry["service"] is not None]
    return logged + refused.entries, devices.failed


def _note(
    name: str, requests: list[dict[str, Any]], seconds: float, devices: dict[str, str]
) -> list[quotas.Use]:
    """Compare requests with AWS's quotas, and record the figures."""
    found = quotas.uses((item for item in requests if item["service"] != "imds"), seconds)
    FIGURES.parent.mkdir(parents=True, exist_ok=True)
    figures = json.loads(FIGURES.read_text()) if FIGURES.exists() else {}
    figures[name] = {
        "nodes": NODES,
        "seconds": round(seconds, 1),
        "uses": list(map(asdict, found)),
        "fence_devices": devices,
    }
    FIGURES.write_text(json.dumps(figures, indent=1))
    print(f"{name}: fail-counts of fence devices: {devices or 'none'}")
    for use in found:
        print(
            f"{name}: {use.service} {use.region} {use.group}: {use.requests} requests, "
            f"{use.per_s:.2f} a second, {use.most} at most (quota {use.limit.rate:g}); "
            f"{use.least:.1f} of {use.limit.capacity:g} tokens left; {use.actions}"
        )
    return found


def _check_nothing_happened(cluster: AllAgentsCluster, watches: dict[str, Watch]) -> None:
    """Check that no resource has moved or failed, and that the monitors report the outage."""
    for name, watch in watches.items():
        group = cluster.groups[name]
        watch.wait_monitor_succeeds(group.agent, group.api_s)
        watch.wait_served_by(watch.active)
        assert watch.lost == []
        assert len(watch.answered_by) == 1
        assert watch.operations == []
        assert watch.fenced == []
    assert _failed(cluster, _attributes(cluster)) == set()


def test_every_api_refuses_and_then_throttles(
    cluster: AllAgentsCluster, watches: dict[str, Watch]
) -> None:
    """All services of AWS refuse connections for minutes, then throttle every call."""
    for kind in ("refuse", "throttle"):
        cluster.lab.clear_faults()
        cluster.lab.fault("*", kind)
        began = time.monotonic()
        requests, devices = _let_pass(cluster, OUTAGE_S)
        uses = _note(kind, requests, time.monotonic() - began, devices)
        assert {use.service for use in uses} >= {"ec2"}
        assert [use for use in uses if use.least < 0 or use.per_s > use.limit.rate] == []
        reasons = _degraded(cluster)
        print(f"{kind}: {reasons}")
        for agent in _asking(cluster, MONITOR_S):
            # Pacemaker keeps the first reason. That monitor may still have reached some regions.
            note = "" if agent == "transit-gateway-vip" else ", up here"
            assert reasons[agent].startswith(f"unknown if clients served{note}")
    cluster.lab.clear_faults()
    _check_nothing_happened(cluster, watches)


def test_metadata_is_unavailable_and_credentials_are_expired(
    cluster: AllAgentsCluster, watches: dict[str, Watch]
) -> None:
    """The metadata service refuses connections and then hangs, and the credentials are expired."""
    for kind in ("refuse", "hang"):
        cluster.lab.clear_faults()
        cluster.lab.fault("imds", kind)
        for node in cluster.lab.topology.nodes:
            cluster.lab.control.rotate(node, expire_old=True)
        requests, devices = _let_pass(cluster, IMDS_OUTAGE_S)
        print(f"imds {kind}: fail-counts of fence devices: {devices or 'none'}")
        assert {item["code"] for item in requests if item["service"] == "ec2"} != {None}
        times = sorted((item["node"], item["t"]) for item in requests if item["service"] == "imds")
        most = max(
            (sum(one[0] == node and t <= one[1] < t + 1 for one in times) for node, t in times),
            default=0,
        )
        print(f"imds {kind}: {len(times)} requests, {most} a second and node at most")
        assert most * PACKETS_OF_REQUEST < LINK_LOCAL_PACKETS
    cluster.lab.clear_faults()
    _check_nothing_happened(cluster, watches)
