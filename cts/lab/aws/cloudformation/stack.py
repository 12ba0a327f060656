# SPDX-License-Identifier: GPL-2.0-or-later
"""A stack: creates the resources of a template in the order of their references, and deletes them."""

import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from botocore.exceptions import BotoCoreError, ClientError

from lab.aws.cloud import ACCOUNT, Cloud, partition_of
from lab.aws.cloudformation.resources import TYPES, WAIT_CONDITION, Account, Life
from lab.aws.cloudformation.template import Attributes, Template
from lab.aws.errors import AwsError
from lab.aws.lab_json import LabError
from lab.aws.power import Power
from lab.aws.settings import Settings

_TERMINATE_TIMEOUT_S = 30
_DELETION = {"node": None, "service": "cloudformation", "action": "DeleteStack"}


@dataclass(frozen=True)
class _Wait:
    """A wait condition; the deadline is a time of the monotonic clock."""

    name: str
    handle: str
    count: int
    deadline: float


class Stack:
    """Creates a stack. Raises LabError if the parameters are invalid or AWS refuses a resource."""

    def __init__(
        self, cloud: Cloud, region: str, name: str, template: Path, parameters: dict[str, str]
    ) -> None:
        self.account = Account(cloud, region, self._terminate)
        self.resources: dict[str, Attributes] = {}
        # The daemon replaces this by the one that switches its machines.
        self.power = Power(cloud, Settings(), None)
        self._lives: list[Life] = []
        self._waits: list[_Wait] = []
        self._failure: str | None = None
        known = {
            "AWS::AccountId": ACCOUNT,
            "AWS::Partition": partition_of(region),
            "AWS::Region": region,
            "AWS::StackName": name,
        }
        zones = self.account.ec2.describe_availability_zones()["AvailabilityZones"]
        names = [zone["ZoneName"] for zone in zones]
        self._template = Template(template, parameters, known, names, self._resource)
        self._declared = self._template.resources()
        # The resources at the end of a template come first, so that a missing dependency shows.
        for logical_id in reversed(self._declared):
            self._resource(logical_id)
        outputs = self._template.evaluate(self._template.sections["Outputs"])
        self._outputs = {key: output["Value"] for key, output in outputs.items()}

    def _resource(self, name: str) -> Attributes:
        """Return the attributes of a resource, which is created at the first reference."""
        if name in self.resources:
            return self.resources[name]
        if name not in self._declared:
            raise LabError(f"the stack has no resource {name}, or its condition is false")
        declared = self._declared[name]
        if declared["Type"] not in TYPES:
            raise LabError(f"{name}: the lab does not implement the type {declared['Type']}")
        first = declared.get("DependsOn", [])
        for other in [first] if isinstance(first, str) else first:
            self._resource(other)
        self._template.evaluate(declared.get("Metadata"))
        properties = self._template.evaluate(declared.get("Properties", {}))
        life = TYPES[declared["Type"]](self.account, name, properties)
        try:
            self.resources[name] = next(life)
        except (AwsError, BotoCoreError, ClientError) as error:
            raise LabError(f"CREATE_FAILED: {name}: {error}") from error
        self._lives.append(life)
        if declared["Type"] == WAIT_CONDITION:
            deadline = time.monotonic() + int(properties["Timeout"])
            self._waits.append(_Wait(name, properties["Handle"], properties["Count"], deadline))
        return self.resources[name]

    def describe(self) -> dict[str, Any]:
        """Return the status, the reason of a failure, the outputs, and the ids of the resources."""
        with self.account.cloud.lock:
            status = self._status()
            return {
                "status": status,
                "reason": self._failure,
                "outputs": self._outputs if status == "CREATE_COMPLETE" else {},
                "resources": {name: item["Ref"] for name, item in self.resources.items()},
            }

    def _status(self) -> str:
        if not self._lives:
            return "DELETE_COMPLETE"
        self._waits = [wait for wait in self._waits if not self._is_over(wait)]
        if self._failure:
            return "CREATE_FAILED"
        return "CREATE_IN_PROGRESS" if self._waits else "CREATE_COMPLETE"

    def _is_over(self, wait: _Wait) -> bool:
        """Return whether a wait condition has succeeded or failed; records the reason of a failure."""
        signals = list(self.account.signals[wait.handle].values())
        if failed := [signal for signal in signals if signal["Status"] != "SUCCESS"]:
            self._failure = f"{wait.name}: received a failure: {failed[0]['Reason']}"
        elif len(signals) >= wait.count:
            return True
        elif time.monotonic() >= wait.deadline:
            self._failure = f"{wait.name}: timed out with {len(signals)} of {wait.count} signals"
        return self._failure is not None

    def delete(self) -> None:
        """Delete the resources in the reverse order of their creation."""
        self._waits = []
        while self._lives:
            next(self._lives.pop(), None)
            self.account.cloud.changed(_DELETION)
        self.resources = {}

    def _terminate(self, instance: str) -> None:
        request = {"InstanceIds": [instance]}
        with self.account.cloud.change(_DELETION):
            done = self.power.before(None, self.account.region, "TerminateInstances", request)
            self.account.ec2.terminate_instances(**request)
            done()
        self.power.wait(_TERMINATE_TIMEOUT_S)
