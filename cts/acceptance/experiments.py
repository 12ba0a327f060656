# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases whose fault is made by AWS Fault Injection Service (FIS)."""

from __future__ import annotations

import math
import xml.etree.ElementTree as ET
from typing import Any

from acceptance.language import tr
from acceptance.remote import aws, faults
from acceptance.remote.commands import Failed
from acceptance.trial import Trial, monitor_time_s

# The calls of the agents' monitors.
_OPERATIONS = (
    "DescribeAddresses,DescribeInstances,DescribeNetworkInterfaces,DescribeRouteTables,"
    "DescribeTransitGatewayRouteTables,SearchTransitGatewayRoutes"
)


def _run(trial: Trial, role: str, action: dict[str, Any], target: dict[str, Any]) -> None:
    """Start an experiment and wait until it runs. The standby does that, because it survives."""
    template = {
        "description": "ocf-aws acceptance test",
        "roleArn": role,
        "stopConditions": [{"source": "none"}],
        "targets": {"target": target | {"selectionMode": "ALL"}},
        "actions": {"fault": action},
    }
    caller, region = trial.standby.machine, trial.active.region
    experiment = caller.call(faults.start_experiment, region, template)

    def runs() -> bool:
        state = caller.call(faults.experiment_state, region, experiment)
        if state["status"] not in ("pending", "initiating", "running"):
            raise Failed(f"FIS {experiment}: {state['status']}: {state.get('reason', '')}")
        return state["status"] == "running"

    trial.wait(runs, tr("the experiment to run"))
    trial.result.note(f"FIS {experiment}")


def _duration(seconds: float) -> str:
    return f"PT{math.ceil(seconds / 60)}M"


def api_errors(role: str, trial: Trial) -> None:
    active = trial.active
    for_s = monitor_time_s(trial.service.resources)
    partition, account = role.split(":")[1], active.identity["accountId"]
    own_role = f"arn:{partition}:iam::{account}:role/{active.machine.call(aws.role_name)}"
    parameters = {"service": "ec2", "operations": _OPERATIONS, "percentage": "100"}
    action = {
        "actionId": "aws:fis:inject-api-unavailable-error",
        # The errors may begin minutes after the experiment.
        "parameters": parameters | {"duration": _duration(for_s + trial.cluster.timeout_s)},
        "targets": {"Roles": "target"},
    }
    _run(trial, role, action, {"resourceType": "aws:iam:role", "resourceArns": [own_role]})

    def refused() -> bool:
        which = {"InstanceId.1": active.instance}
        error, _text = active.machine.call(aws.ec2, active.region, "DescribeInstances", which)
        return error not in ("", "UnauthorizedOperation")

    trial.wait(refused, tr("EC2 to answer with errors"))
    trial.expect_calm(for_s)


def pause_volumes(role: str, trial: Trial) -> None:
    active = trial.active
    which = {"InstanceId.1": active.instance}
    text = active.machine.call(aws.require_ec2, active.region, "DescribeInstances", which)
    instance = ET.fromstring(text)
    volumes = [
        item.findtext("ebs/volumeId")
        for item in instance.iterfind(".//blockDeviceMapping/item")
        if item.findtext("deviceName") != instance.findtext(".//rootDeviceName")
    ]
    if not volumes:
        trial.result.skip(tr("{node} has no data volume", node=active.name))
        return
    prefix = f"arn:{role.split(':')[1]}:ec2:{active.region}:{active.identity['accountId']}:volume/"
    action = {
        "actionId": "aws:ebs:pause-volume-io",
        "parameters": {"duration": _duration(trial.cluster.timeout_s)},
        "targets": {"Volumes": "target"},
    }
    arns = [f"{prefix}{volume}" for volume in volumes]
    _run(trial, role, action, {"resourceType": "aws:ec2:ebs-volume", "resourceArns": arns})
    trial.expect_failover()
