# SPDX-License-Identifier: GPL-2.0-or-later
"""EC2's instances where moto 5.2.5 differs: their end, and the answers of stops and starts."""

import time
from collections.abc import Callable
from typing import Any, ClassVar

from moto.core.responses import ActionResult
from moto.ec2.models.instances import Instance, InstanceBackend
from moto.ec2.responses import EC2Response

# States with their codes.
RUNNING = ("running", 16)
STOPPED = ("stopped", 80)
TERMINATED = ("terminated", 48)


class Terminated:
    """The instances that were terminated; EC2 lists them for about an hour."""

    listed_s: float = 3600.0
    forgotten: ClassVar[set[str]] = set()  # the ids of those that are no longer listed


def set_state(instance: Instance, state: tuple[str, int]) -> None:
    """Set the name and the code of an instance's state."""
    instance._state.name, instance._state.code = state
    if state == TERMINATED:
        _end(instance)


def _with_true_state(
    original: Callable[[EC2Response], ActionResult], goal: tuple[str, int]
) -> Callable[[EC2Response], ActionResult]:
    def method(response: EC2Response) -> ActionResult:
        """moto reports a transition even if the instance has the final state already."""
        answer = original(response)
        (changes,) = answer.result.values()
        for change in changes:
            if change["PreviousState"].name == goal[0]:
                change["CurrentState"] = {"Name": goal[0], "Code": goal[1]}
        return answer

    return method


def _end(instance: Instance) -> None:
    """Let a terminated instance lose its interfaces, which moto does not do."""
    for interface in list(instance.nics.values()):
        instance.detach_eni(interface)
    instance._subnet_id = None
    instance.__dict__.setdefault("lab_ended", time.monotonic())


def _of_primary(name: str) -> property:
    """Return an attribute of the primary interface; a terminated instance has none."""
    return property(lambda instance: getattr(instance.nics.get(0), name, None))


def _private_name(original: property) -> property:
    return property(
        lambda instance: original.fget(instance) if instance.nics else ""  # type: ignore[misc]
    )


def _listed(
    original: Callable[[InstanceBackend, Any], list[Any]],
) -> Callable[[InstanceBackend, Any], list[Any]]:
    def all_reservations(backend: InstanceBackend, filters: Any = None) -> list[Any]:
        """Forget the instances that ended long ago, with their reservations."""
        since = time.monotonic() - Terminated.listed_s
        for name, reservation in list(backend.reservations.items()):
            ends = [item.__dict__.get("lab_ended") for item in reservation.instances]
            if ends and all(when is not None and when <= since for when in ends):
                Terminated.forgotten.update(item.id for item in reservation.instances)
                del backend.reservations[name]
        return original(backend, filters)

    return all_reservations


def install() -> None:
    """Correct moto's instances in this process."""
    for name in ("private_ip", "private_ip_address"):
        setattr(Instance, name, _of_primary("private_ip_address"))
    for name in ("public_ip", "public_ip_address"):
        setattr(Instance, name, _of_primary("public_ip"))
    Instance.private_dns_name = _private_name(Instance.private_dns_name)
    InstanceBackend.all_reservations = _listed(InstanceBackend.all_reservations)
    for verb, goal in (("start", RUNNING), ("stop", STOPPED), ("terminate", TERMINATED)):
        name = f"{verb}_instances"
        setattr(EC2Response, name, _with_true_state(getattr(EC2Response, name), goal))
