# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws history` in a cluster that `apply` has made. The tests build on each other."""

import json
import time
from collections.abc import Iterator
from typing import Any

import pytest
from harness import events
from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from lab import power
from lab.state import until
from truth.services import OWN, POSTGRESQL
from truth.site import HEALTHY_S, Site, formed

pytestmark = pytest.mark.long

NODES = ("n1", "n2")
FILE = "/var/lib/pacemaker/ocf-aws/history.xml"


@pytest.fixture(scope="module")
def site() -> Iterator[Site]:
    with formed(lab_name("events"), BUILD / "check" / "events") as site:
        site.protect(OWN)
        wait_saved(site, 'name="shop"')
        yield site


def wait_saved(site: Site, text: str) -> None:
    def is_saved() -> bool:
        return all(text in site.lab.exec(n, "cat", FILE, check=False).stdout for n in NODES)

    until(is_saved, HEALTHY_S, f"{text} on all disks", 2)


def other(node: str) -> str:
    return NODES[node == NODES[0]]


def dc(site: Site) -> str:
    return site.lab.cluster().find("summary/current_dc").get("name")


def change(site: Site, *commands: str) -> None:
    site.script("n1", "\n".join(f"{each}; crm_resource --wait" for each in commands), {})


def move(site: Site, to: str) -> None:
    change(site, f"crm_resource -r shop --move --node {to}", "crm_resource -r shop --clear")


def latest(site: Site, node: str, service: str, *expected: tuple) -> dict[str, Any]:
    """Wait until the history ends with these events, and return the last."""

    def if_told() -> dict[str, Any] | None:
        found = events.ask(site.lab, node, service)["events"][: len(expected)]
        told = [(e["kind"], e["from"], e["to"], e["cause"]["id"]) for e in reversed(found)]
        return found[0] if tuple(told) == expected else None

    try:
        return until(if_told, HEALTHY_S, f"the events {expected}", 3)
    finally:
        site.note(site.lab.exec(node, "ocf-aws", "history").stdout)


def have_fenced(site: Site, node: str, script: str, cause: str) -> dict[str, Any]:
    """Run a script on the node of the service that gets it fenced, and return the failover."""
    if site.require_active(OWN) != node:
        move(site, node)
    events.wait_recorded(site.lab, node)
    site.script(node, script, {})
    until(lambda: site.has_started(OWN, other(node)), HEALTHY_S, "the failover", 1)
    until(lambda: site.lab.online() == set(NODES), HEALTHY_S, "both nodes", 2)
    failover = latest(site, other(node), "shop", ("failover", node, other(node), cause))
    # The next DC may fence the node once more.
    fencings = [e for e in events.ask(site.lab, other(node))["events"] if e["kind"] == "fencing"]
    assert (failover["began"], failover["cause"]) in [(e["began"], e["cause"]) for e in fencings]
    return failover


def test_quick_moves_before_and_during_a_standby_of_the_dc(site: Site) -> None:
    first = dc(site)
    second = other(first)
    if site.active(OWN) != first:
        move(site, first)
    move(site, second)
    move(site, first)
    change(site, f"crm_standby --node {first} --update on")
    away = ("switchover", first, second, "standby")
    events.wait_recorded(site.lab, first)
    change(site, f"crm_standby --node {first} --delete")
    there, back = ("switchover", first, second, "moved"), ("switchover", second, first, "moved")
    latest(site, second, "shop", there, back, away)


def test_status_and_a_saved_report_name_the_last_event(site: Site) -> None:
    last = events.ask(site.lab, "n1")["events"][0]
    assert last["text"] in site.script("n2", "ocf-aws status || true", {})
    saved = "ocf-aws report | ocf-aws status --json --from /dev/stdin || true"
    assert last["id"] in site.script("n2", saved, {})
    refused = site.lab.exec("n1", "ocf-aws", "history", "shoe", check=False)
    assert (refused.returncode, "the cluster has: shop" in refused.stderr) == (3, True)


def test_since_leaves_out_what_has_ended_earlier(site: Site) -> None:
    def listed(since: str) -> list[Any]:
        found: list[Any] = json.loads(
            site.lab.exec("n1", "ocf-aws", "history", "--json", "--since", since).stdout
        )["events"]
        return found

    everything = events.ask(site.lab, "n1")["events"]
    assert listed("1d") == everything
    last_s = int(everything[0]["ended"])
    later = [each for each in everything if each["ended"] >= last_s]
    assert listed(time.strftime("%FT%TZ", time.gmtime(last_s))) == later != everything
    refused = site.lab.exec("n1", "ocf-aws", "history", "--since=today", check=False)
    assert (refused.returncode, '"today": allowed is' in refused.stderr) == (3, True)


def test_the_dc_is_lost_while_it_starts_the_service(site: Site) -> None:
    lost, survivor = dc(site), site.require_active(OWN)
    slow = "sed -i '1a [ -e /srv/shop/log/late ] || { touch /srv/shop/log/late; sleep 600; }'"
    site.script(lost, f"{slow} /srv/shop/bin/start", {})
    site.script(survivor, f"crm_resource -r shop --move --node {lost}", {})
    site.script(lost, "until [ -e /srv/shop/log/late ]; do sleep 0.2; done", {})
    site.lab.kill(lost)
    fencing, returned = (
        ("fencing", lost, None, "node-lost"),
        ("switchover", survivor, survivor, "moved"),
    )
    until(lambda: site.has_started(OWN, survivor), HEALTHY_S, "the return", 1)
    site.script(survivor, "crm_resource -r shop --clear", {})
    event = latest(site, survivor, "shop", fencing, returned)
    assert (event["tried"], event["setback"]["id"]) == (lost, "node-lost")
    until(lambda: site.lab.online() == set(NODES), HEALTHY_S, "both nodes", 2)
    site.install(OWN, lost)
    wait_saved(site, event["id"])


@pytest.mark.parametrize("is_dc", [False, True], ids=["other", "dc"])
def test_a_failed_stop_of_another_resource_has_a_node_fenced(site: Site, is_dc: bool) -> None:
    """The fencer of the DC passes the request to its peer, which then names itself as the client."""
    node = dc(site) if is_dc else other(dc(site))
    change(
        site,
        "pcs resource create job ocf:pacemaker:Dummy op_sleep=2 op stop timeout=1s --disabled",
        f"pcs constraint location job avoids {other(node)}",
        "pcs resource enable job",
    )
    try:
        event = have_fenced(site, node, "pcs resource disable job", "action-failed")
    finally:
        change(site, "pcs resource delete job")
    assert (event["cause"]["subject"], event["cause"]["action"]) == ("job", "stop")
    assert event["outage_is"] == "at-most"


def test_an_operator_fences_a_node_from_itself(site: Site) -> None:
    node = dc(site)
    script = f"setsid --fork stonith_admin --reboot {node} >/dev/null 2>&1"
    cause = have_fenced(site, node, script, "fencing-requested")["cause"]
    assert cause["text"] == f"pacemaker-fenced on {node} asked to fence {node}"


def test_all_nodes_lose_their_power_and_one_its_copy(site: Site) -> None:
    before = [event["id"] for event in events.ask(site.lab, "n1")["events"]]
    # A node that has just returned gets the last events with its next monitor.
    wait_saved(site, before[0])
    site.script("n1", f"truncate --size=100 {FILE}", {})
    for node in NODES:
        site.lab.kill(node)
    for node in NODES:
        power.switch(site.lab.files, site.lab.topology, node, "on")
    site.require_active(OWN)
    wait_saved(site, before[0])
    events.wait_recorded(site.lab, "n1")
    new, *old = events.ask(site.lab, "n1")["events"]
    assert [event["id"] for event in old] == before
    assert (new["cause"]["id"], new["outage"]) == ("unknown", None)


def test_a_database_switches_over(site: Site) -> None:
    site.protect(POSTGRESQL)
    wait_saved(site, f'name="{POSTGRESQL.name}"')
    site.check_until_well("n1", HEALTHY_S)
    old = site.require_active(POSTGRESQL)
    site.script(old, f"crm_standby --node {old} --update on", {})
    event = latest(site, old, POSTGRESQL.name, ("switchover", old, other(old), "standby"))
    assert ("promote", other(old)) in [(step["name"], step["node"]) for step in event["steps"]]
