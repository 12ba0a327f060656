# SPDX-License-Identifier: GPL-2.0-or-later
"""Puts nodes of a lab into an Auto Scaling group. The lab's groups replace no instance."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from lab.handle import Lab

GROUP = "web servers"


@contextmanager
def group_of(lab: Lab, node: str) -> Iterator[Callable[..., Any]]:
    """Attach a node to a new group, and yield a function that calls an action for that group."""
    member = lab.topology.member(node)

    def call(action: str, **parameters: Any) -> Any:
        named = {"AutoScalingGroupName": GROUP, **parameters}
        return lab.control.aws(member.region, "autoscaling", action, **named)

    instances = [member.instance]
    zones = [f"{member.region}a"]
    sizes = {"MinSize": 0, "MaxSize": 1}
    call("CreateAutoScalingGroup", InstanceId=member.instance, AvailabilityZones=zones, **sizes)
    call("AttachInstances", InstanceIds=instances)
    try:
        yield call
    finally:
        call("DetachInstances", InstanceIds=instances, ShouldDecrementDesiredCapacity=True)
        call("DeleteAutoScalingGroup")
