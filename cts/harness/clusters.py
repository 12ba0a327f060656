# SPDX-License-Identifier: GPL-2.0-or-later
"""What the tests with real clusters have in common."""

import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import PUBLIC_IP, REGION, SECONDARY, VIP

from harness import last_events, owners
from harness.agent_runner import BUILD
from harness.ocf import DEGRADED

IDLE_S = 240


@dataclass(frozen=True)
class Access:
    """How a client reaches a service through an agent, in the scenario that is made for it."""

    agent: str
    scenario: str
    host: str  # empty for the name of the load balancer, which only a running lab knows
    owners: Callable[[Lab], set[str]]
    client: str = "client"
    resolve: str | None = None


BY_ROUTE = Access("route-table-vip", "textbook", VIP, lambda lab: owners.of_routes(lab, VIP))
BY_ELASTIC_IP = Access("elastic-ip", "public", PUBLIC_IP, owners.of_elastic_ip, client="outside")
BY_SECONDARY_IP = Access("secondary-ip", "one-subnet", SECONDARY, owners.of_secondary)
BY_NAME = Access("route53-record", "dns", owners.RECORD.rstrip("."), owners.of_record, resolve="A")


def _keep_evidence(lab: Lab, error: Exception) -> None:
    lab.collect(BUILD / "check" / f"{lab.name}-failed")
    for title, events in last_events.of_nodes(lab):
        error.add_note(f"{title}:\n{events}")


@contextmanager
def logged_lab(name: str, suffix: str = "", **options: Any) -> Iterator[Lab]:
    """Run a lab with the options of Lab.up(), and keep its logs in build/check/NAME[-SUFFIX].

    After a failure, also of the lab's start, they are in NAME-failed, where the next test does not
    overwrite them, and the exception has the last events of the nodes.
    """
    with Lab.running(name, on_failure=_keep_evidence, **options) as lab:
        try:
            yield lab
        except Exception as error:
            _keep_evidence(lab, error)
            raise
        finally:
            lab.collect(BUILD / "check" / (f"{name}-{suffix}" if suffix else name))


@contextmanager
def on_standby(lab: Lab, node: str) -> Iterator[None]:
    lab.exec(node, "pcs", "node", "standby", node)
    try:
        yield
    finally:
        lab.exec(node, "pcs", "node", "unstandby", node)


def _is_idle(lab: Lab) -> bool:
    states = [lab.exec("n1", "crmadmin", "--status", node).stdout for node in lab.topology.nodes]
    if not any("S_IDLE" in state for state in states):
        return False
    plan = lab.exec("n1", "crm_simulate", "--live-check", "--output-as=xml").stdout
    return not list(ET.fromstring(plan).iterfind("actions/*"))


def idle(lab: Lab) -> None:
    """Wait until the cluster has nothing left to do.

    `crm_resource --wait` of Pacemaker 3.0 takes a monitor that has failed for one that runs.
    """
    until(lambda: _is_idle(lab), IDLE_S, "the cluster to have nothing left to do", 0.5)


def started_on(lab: Lab, resource: str, cluster: str | None = None) -> str | None:
    """Return the node on which a resource is started."""
    node = lab.cluster(cluster).find(f".//resource[@id='{resource}'][@role='Started']/node")
    return None if node is None else node.get("name")


def attribute(lab: Lab, node: str, name: str) -> str | None:
    """Return a node attribute as `crm_mon -A` shows it."""
    path = f"./node_attributes/node[@name='{node}']/attribute[@name='{name}']"
    found = lab.cluster().find(path)
    return None if found is None else found.get("value")


def keep_connections(lab: Lab, *target_groups: str) -> None:
    """Keep connections to unhealthy targets, which a load balancer ends by default."""
    keep = {"Key": "target_health_state.unhealthy.connection_termination.enabled", "Value": "false"}
    for name in target_groups:
        arn = lab.control.topology()["target_groups"][name]["arn"]
        params = {"TargetGroupArn": arn, "Attributes": [keep]}
        lab.control.aws(REGION, "elasticloadbalancing", "ModifyTargetGroupAttributes", **params)


def degraded(lab: Lab, node: str) -> dict[tuple[str, str], str]:
    """Return the exit reason for each resource and node whose monitor is degraded now.

    crm_mon cannot tell: it keeps a degraded result after the fault, or hides it during a long one.
    """
    status = ET.fromstring(lab.exec(node, "cibadmin", "--query", "--scope", "status").stdout)
    found = {}
    for state in status.iterfind("node_state"):
        for resource in state.iterfind(".//lrm_resource"):
            for result in resource.iterfind(f"*[@rc-code='{DEGRADED}']"):
                if not any(_ends(other, result) for other in resource):
                    key = (resource.attrib["id"], state.attrib["uname"])
                    found[key] = result.get("exit-reason", "")
    return found


def clear_degraded(lab: Lab, node: str) -> None:
    """In maintenance mode, a past degraded result keeps `crm_resource --wait` from returning."""
    section = ET.fromstring(lab.exec(node, "cibadmin", "--query", "--scope=status").stdout)
    resources = section.iterfind(f".//lrm_rsc_op[@rc-code='{DEGRADED}']/..")
    for resource in sorted({one.attrib["id"] for one in resources}):
        lab.exec(node, "crm_resource", "--resource", resource, "--refresh")
    lab.exec(node, "crm_resource", "--wait")


def _ends(other: ET.Element, result: ET.Element) -> bool:
    """Return whether an entry of a resource's history makes the result of a monitor a past one."""
    if other.get("interval") not in ("0", result.get("interval")):
        return False
    return int(other.get("last-rc-change", 0)) > int(result.attrib["last-rc-change"])


def failures(lab: Lab) -> list[dict[str, str]]:
    """Return the failed actions in crm_mon, without the degraded results whose fault has ended."""
    shown = [each.attrib for each in lab.cluster().iterfind("./failures/failure")]
    return [
        each
        for each in shown
        if each["exitcode"] != str(DEGRADED)
        or (each["op_key"].rsplit("_", 2)[0], each["node"]) in degraded(lab, each["node"])
    ]


def wait_all_online(lab: Lab, cluster: str | None = None, seconds: float = IDLE_S) -> None:
    """Wait for all nodes of a cluster, which may have just been started."""

    def are_online() -> bool:
        try:
            return lab.online(cluster) == set(lab.topology.cluster(cluster))
        except LabError:  # there is no DC yet
            return False

    until(are_online, seconds, "all nodes to be online", 0.5)


def in_maintenance(lab: Lab, node: str) -> dict[str, str]:
    """Return the environment in which Pacemaker's tools on a node without a cluster see one in
    maintenance mode.
    """
    script = "cibadmin --empty >$CIB_file; crm_attribute --name maintenance-mode --update true"
    lab.exec(node, "env", "CIB_file=/tmp/maintenance.xml", "sh", "-ec", script)
    return {"CIB_file": "/tmp/maintenance.xml"}
