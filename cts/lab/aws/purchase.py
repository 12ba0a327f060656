# SPDX-License-Identifier: GPL-2.0-or-later
"""Instances that EC2 does not stop or start like others: Spot Instances, Xen types, and those with
stop protection or hibernation.

Sources: EC2 User Guide, "Manage your Spot Instances" and "Enable stop protection for your EC2
instances"; the texts are those that users report.
"""

from dataclasses import dataclass
from typing import Any

from moto.ec2.exceptions import FilterNotImplementedError
from moto.ec2.models.instances import Instance
from moto.ec2.utils import random_spot_request_id

from lab.aws.errors import AwsError
from lab.aws.launch import TYPE

# What an instance can be made, with the type of its Spot request.
KINDS = {
    "on-demand": None,
    "protected": None,
    "xen": None,
    "hibernation": None,
    "spot": "one-time",
    "spot-fleet": "persistent",
    "spot-persistent": "persistent",
}
_FLEET_TAG = "aws:ec2:fleet-id"
_XEN_TYPE = "t2.micro"


@dataclass
class _Request:
    """A Spot request with a running instance, as moto's DescribeSpotInstanceRequests shows it."""

    id: str
    instance_id: str
    type: str
    state: str = "active"
    product_description: str = "Linux/UNIX"

    @property
    def spot_instance_request_id(self) -> str:
        return self.id

    @property
    def instance_interruption_behavior(self) -> str:
        return "terminate" if self.type == "one-time" else "stop"

    def get_filter_value(self, name: str, _: str | None = None) -> str | None:
        """Return the value that a filter compares."""
        if name not in ("instance-id", "spot-instance-request-id", "state", "type"):
            raise FilterNotImplementedError(name, "DescribeSpotInstanceRequests")
        return getattr(self, name.replace("-", "_"))


def make(backend: Any, instance: Instance, kind: str) -> None:
    """Change how an instance was bought and configured: one of KINDS."""
    backend.spot_instance_requests.pop(instance.__dict__.get("spot_instance_request_id"), None)
    backend.tags.get(instance.id, {}).pop(_FLEET_TAG, None)
    instance.disable_api_stop = kind == "protected"
    instance.instance_type = _XEN_TYPE if kind == "xen" else TYPE
    instance.hibernation_options = {"Configured": kind == "hibernation"}
    instance.instance_lifecycle = instance.spot_instance_request_id = None
    request_type = KINDS[kind]
    if request_type is not None:
        request = _Request(random_spot_request_id(), instance.id, request_type)
        backend.spot_instance_requests[request.id] = request
        instance.instance_lifecycle, instance.spot_instance_request_id = "spot", request.id
    if kind == "spot-fleet":
        instance.add_tags({_FLEET_TAG: "fleet-0123456789abcdef0"})


def check_stop(backend: Any, instance: Instance) -> None:
    """Refuse to stop an instance like EC2."""
    request = backend.spot_instance_requests.get(instance.__dict__.get("spot_instance_request_id"))
    if request is not None and request.type == "one-time":
        text = f"You can't stop the Spot Instance '{instance.id}' because it is associated with a "
        text += "one-time Spot Instance request. You can only stop Spot Instances associated with "
        raise AwsError("UnsupportedOperation", f"{text}persistent Spot Instance requests.")
    if _FLEET_TAG in backend.tags.get(instance.id, {}):
        text = "You can't stop the Spot Instance, it is in a fleet, which does not support stop"
        raise AwsError("UnsupportedOperation", text)
    if instance.disable_api_stop:
        text = f"The instance '{instance.id}' may not be stopped. Modify its 'disableApiStop' "
        raise AwsError("OperationNotPermitted", f"{text}instance attribute and try again.")


def check_skip_os_shutdown(instance: Instance) -> None:
    """Refuse SkipOsShutdown like EC2."""
    if instance.instance_type == _XEN_TYPE:
        text = "SkipOsShutdown is not supported on Xen instance types."
        raise AwsError("OperationNotPermitted", text)


def check_hibernate(instance: Instance) -> None:
    """Refuse to hibernate an instance like EC2."""
    if not (instance.hibernation_options or {}).get("Configured"):
        text = "The instance can't be hibernated because it was not configured at launch for "
        raise AwsError("UnsupportedHibernationConfiguration", f"{text}hibernation: {instance.id}")


def check_start(instance: Instance, stopped_s: float, request_s: float | None) -> None:
    """Refuse to start a Spot Instance that has been stopped for less than `request_s`."""
    is_spot = instance.__dict__.get("spot_instance_request_id") is not None
    if is_spot and (request_s is None or stopped_s < request_s):
        text = f"You can't start the Spot Instance '{instance.id}' because the associated Spot "
        text += "Instance request is not in an appropriate state to support start."
        raise AwsError("IncorrectSpotRequestState", text)
