# SPDX-License-Identifier: GPL-2.0-or-later
"""What the tests with real clusters have in common."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from lab.handle import Lab
from lab.topology import PUBLIC_IP, REGION, SECONDARY, VIP

from harness import owners
from harness.agent_runner import BUILD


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


@contextmanager
def logged_lab(name: str, suffix: str = "", **options: Any) -> Iterator[Lab]:
    """Run a lab with the options of Lab.up(), and keep its logs in build/check/NAME[-SUFFIX].

    After a failure they are also in NAME-failed, where the next test does not overwrite them.
    """
    with Lab.running(name, **options) as lab:
        try:
            yield lab
        except Exception:
            lab.collect(BUILD / "check" / f"{name}-failed")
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
