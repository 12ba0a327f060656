# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks that only read. `ocf-aws check` judges the cluster; this adds what only the test knows."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from acceptance import language
from acceptance.cluster import Cluster, Node
from acceptance.language import tr
from acceptance.remote import aws, commands, node
from acceptance.results import Result, Verdict
from acceptance.services import Service

ALLOWED = "DryRunOperation"
_VERDICTS = {"note": Verdict.PASSED, "warning": Verdict.WARNING, "error": Verdict.FAILED}
# With these findings, a check on one node does not speak for the others.
_EARLIER_RESULTS = "check-not-asked"
_UNASKED = {"no-instance-health", "no-report", _EARLIER_RESULTS}


def dry_run(caller: Node, region: str, action: str, parameters: dict[str, str]) -> str:
    """Return ALLOWED, or why a node cannot call an action of EC2."""
    try:
        return caller.machine.call(aws.ec2, region, action, parameters | {"DryRun": "true"})[0]
    except commands.Failed as error:
        return str(error)


def _health(cluster: Cluster, services: list[Service]) -> Result:
    """Each case begins in this state, and must end in it."""
    result = Result("health", tr("The cluster is healthy"))
    for problem in cluster.problems():
        result.fail(problem)
    if not cluster.ours:
        result.fail(tr("the cluster has no resource with an agent of ocf:aws"))
    elif not services:
        text = tr("no resource leads clients to one active node, so there are no cases")
        result.note(text, Verdict.WARNING)
    return result


def _ask(cluster: Cluster) -> list[dict[str, Any]]:
    """Return the findings of `ocf-aws check`."""
    found = []
    for one in cluster.nodes.values():
        answer = one.machine.call(node.check, language.current, timeout_s=commands.TIMEOUT_S)
        # On the last node, the earlier results are those that this loop has asked for.
        found = [each for each in answer["findings"] if each["id"] != _EARLIER_RESULTS]
        if not _UNASKED & {each["id"] for each in answer["findings"]}:
            break
    return found


def findings(cluster: Cluster) -> Result:
    result = Result("check", tr("ocf-aws check finds no problem"))
    for finding in _ask(cluster):
        subject = " ".join(filter(None, (finding["on"], finding["resource"])))
        parts = [finding["cause"], finding["remedy"], finding["command"]]
        text = (
            f"[{finding['id']}] {subject + ': ' if subject else ''}{'; '.join(filter(None, parts))}"
        )
        if finding["severity"] == "unknown":
            result.skip(text)
        elif finding["severity"] in _VERDICTS:
            result.note(text, _VERDICTS[finding["severity"]])
    return result


def maps(cluster: Cluster) -> Result:
    """The cases make fence devices stop instances, so no device may name a stranger's. Only this
    test has the word of each node's own metadata for that.
    """
    result = Result("instances", tr("No fence device names a wrong instance"))
    for device in cluster.ec2_devices:
        entries = " ".join(device.values.get("pcmk_host_map", []))
        for name, instance in re.findall(r"([^\s;:=]+)[:=](i-[0-9a-f]+)", entries):
            for one in cluster.nodes.values():
                if one.name.lower() == name.lower() and one.instance != instance:
                    text = tr(
                        "{device} takes {found} for {node}, whose instance is {instance}; correct "
                        "its pcmk_host_map",
                        device=device.id,
                        found=instance,
                        node=one.name,
                        instance=one.instance,
                    )
                    result.fail(text)
    return result


def _answer(service: Service, has_client: bool) -> Result:
    result = Result(f"client:{service.name}", tr("Clients reach {name}", name=service.name))
    if service.target is not None:
        result.note(service.question)
    elif service.was_asked:
        result.fail(service.silence)
    elif has_client:
        result.note(tr("not checked: {reason}", reason=service.silence), Verdict.WARNING)
    else:
        result.skip(service.silence)
    return result


def run(cluster: Cluster, services: list[Service], has_client: bool) -> Iterator[Result]:
    yield _health(cluster, services)
    yield findings(cluster)
    yield maps(cluster)
    yield from (_answer(service, has_client) for service in services)
