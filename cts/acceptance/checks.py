# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks that only read."""

from __future__ import annotations

from collections.abc import Iterator

from acceptance import fencing
from acceptance.cluster import Cluster, Node, at_once
from acceptance.language import tr
from acceptance.remote import aws, commands, node
from acceptance.results import Result, Verdict
from acceptance.services import Service

ALLOWED = "DryRunOperation"
# A fence device with one of these does not use the role of the instance.
_OTHER_CREDENTIALS = ("role_arn", "profile", "credentials_file", "access_key")


def dry_run(caller: Node, region: str, action: str, parameters: dict[str, str]) -> str:
    """Return ALLOWED, or why a node cannot call an action of EC2."""
    try:
        return caller.machine.call(aws.ec2, region, action, parameters | {"DryRun": "true"})[0]
    except commands.Failed as error:
        return str(error)


def _health(cluster: Cluster, services: list[Service]) -> Result:
    result = Result("health", tr("The cluster is healthy"))
    for problem in cluster.problems():
        result.fail(problem)
    if not cluster.ours:
        result.fail(tr("the cluster has no resource with an agent of ocf:aws"))
    elif not services:
        text = tr("no resource leads clients to one active node, so there are no cases")
        result.note(text, Verdict.WARNING)
    return result


def _monitors(cluster: Cluster) -> Result:
    result = Result("monitors", tr("Each resource has a monitor"))
    for one in cluster.configuration.resources:
        # The vendors' guides forbid a monitor of SAPStartSrv.
        if one.notices_within_s is None and one.agent != "SAPStartSrv":
            text = tr(
                "{id} has no monitor; add one with: pcs resource op add {id} monitor interval=10s",
                id=one.id,
            )
            result.note(text, Verdict.WARNING)
    return result


def _validation(cluster: Cluster) -> Iterator[Result]:
    for resource in cluster.ours:
        title = tr("--validate finds nothing wrong with {id}", id=resource.id)
        result = Result(f"validate:{resource.id}", title)
        banned = cluster.first.banned([resource.id, *resource.parents])
        nodes = [one for one in cluster.nodes.values() if one.name not in banned]

        def validate(one: Node, name: str = resource.id) -> tuple[int, str]:
            return one.machine.call(node.validate, name, timeout_s=commands.TIMEOUT_S)

        if not nodes:
            result.skip(tr("{id} may run on no node", id=resource.id))
        for one, (code, output) in zip(nodes, at_once(validate, nodes)):
            lines = output.strip().splitlines()
            errors = [line for line in lines if line.startswith("ERROR")]
            for line in errors or (lines[:1] or [str(code)] if code != 0 else []):
                result.fail(f"{one.name}: {line}")
            for line in lines:
                if line.startswith("WARNING"):
                    result.note(f"{one.name}: {line}", Verdict.WARNING)
        yield result


def _role(cluster: Cluster) -> Result:
    result = Result("role", tr("Each node may stop and start the others"))
    if not cluster.ec2_devices:
        result.skip(tr("no fence device uses EC2"))
        return result
    if any(one.parameter(name) for one in cluster.ec2_devices for name in _OTHER_CREDENTIALS):
        result.skip(tr("a fence device does not use the role of the instance; see --validate"))
        return result
    calls = [
        (caller, target, action)
        for caller in cluster.nodes.values()
        for target in cluster.nodes.values()
        for action in ("StopInstances", "StartInstances")
        if caller is not target
    ]

    # One after the other, because EC2 allows only five starts at once.
    for caller, target, action in calls:
        code = dry_run(caller, target.region, action, {"InstanceId.1": target.instance})
        if code != ALLOWED:
            result.fail(
                tr(
                    "{caller} cannot call ec2:{action} for {target}: {code}; attach the policy "
                    "fence_ec2_instance.json to its role",
                    caller=caller.name,
                    action=action,
                    target=target.name,
                    code=code,
                )
            )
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
    yield _monitors(cluster)
    yield from _validation(cluster)
    yield _role(cluster)
    yield fencing.check(cluster)
    yield from (_answer(service, has_client) for service in services)
