# SPDX-License-Identifier: GPL-2.0-or-later
"""Stop, Start, Reboot and TerminateInstances switch the lab's machines."""

import logging
import math
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import Any, Protocol

from moto.ec2.models.instances import StateReason

from lab.aws import purchase
from lab.aws.cloud import Cloud
from lab.aws.errors import AwsError
from lab.aws.instances import RUNNING, STOPPED, TERMINATED, set_state
from lab.aws.settings import Settings

log = logging.getLogger(__name__)


@dataclass(frozen=True)
class _Action:
    """The effect of an action: on the machine, and the states of its instance during and after it.
    Also the states in which the action does nothing, or is refused.
    """

    what: str
    during: tuple[str, int]
    after: tuple[str, int]
    idle: tuple[str, ...]
    refused: tuple[str, ...]


_GONE = ("shutting-down", "terminated")
_ACTIONS = {
    "StopInstances": _Action("off", ("stopping", 64), STOPPED, ("stopped",), _GONE),
    "TerminateInstances": _Action(
        "off", ("shutting-down", 32), TERMINATED, ("stopped", "terminated"), ()
    ),
    "StartInstances": _Action("on", ("pending", 0), RUNNING, ("running",), ("stopping", *_GONE)),
    "RebootInstances": _Action("reset", RUNNING, RUNNING, (), ("stopping", "stopped", *_GONE)),
}
_HIBERNATE = replace(_ACTIONS["StopInstances"], what="hibernate")
_HIBERNATED = "Client.UserInitiatedHibernate"
# EC2's words for an instance in a wrong state.
_REFUSALS = {
    "StopInstances": ("This", "stopped"),
    "StartInstances": ("The", "started"),
    "RebootInstances": ("The", "rebooted"),
}
# EC2's reasons to stop an instance again whose start it has accepted, with their texts.
START_FAILURES = {
    "Client.InternalError": "Client error on launch",  # no access to the key of a volume
    "Server.InsufficientInstanceCapacity": "Insufficient capacity.",
}
# Poll interval for the shutdown of an OS and for changed settings.
_LOOK_S = 0.1


class Machines(Protocol):
    """The interface to the lab's machines."""

    def switch(self, node: str, how: str) -> bool:
        """Switch a machine by one of the values of _Action, or "shutdown" for the power button;
        returns whether it worked.
        """

    def runs(self, node: str) -> bool:
        """Return whether the machine is on. After a shutdown of its OS or a power loss it is
        off.
        """


def _is_true(params: dict[str, Any], name: str) -> bool:
    return str(params.get(name, "")).lower() == "true"


class Power:
    """Switches the machine of an instance like EC2.

    Stopping, terminating or rebooting an instance first asks its OS to shut down, even with Force.
    The machine runs until the OS is down or `stopping_s` is over. SkipOsShutdown takes the power
    away immediately, also from an instance that is already stopping; the instance stays "stopping"
    for `stopping_without_os_s`. A hibernation stops the machine at once, lasts `stopping_s`, and is
    not changed by another stop. Without machines every action ends immediately.
    """

    def __init__(self, cloud: Cloud, settings: Settings, machines: Machines | None) -> None:
        self._cloud = cloud
        self._settings = settings
        self._machines = machines
        self._threads: list[threading.Thread] = []
        self._skipped: set[str] = set()  # instances that are stopped without waiting for their OS
        self._stopped: dict[str, float] = {}  # instance -> since when it is stopped
        self._latest: dict[str, str] = {}  # instance -> the action that decides about its state

    def before(
        self, caller: str | None, region: str, action: str, params: dict[str, Any]
    ) -> Callable[[], None]:
        """Check the instances' states like EC2, and remember them before moto changes them.

        `caller` is the node that sends the request, for the event record; `params` are its
        parameters, from a query or from JSON. Call the result after moto has accepted the request.
        Raises AwsError.
        """
        if action not in _ACTIONS:
            return lambda: None
        instance_ids = params.get("InstanceIds") or [
            value for name, value in params.items() if name.startswith("InstanceId.")
        ]
        backend = self._cloud.backend("ec2", region)
        found = map(backend.get_instance_by_id, instance_ids)
        chosen = [item for item in found if item is not None]
        for instance in chosen:
            if instance.state in _ACTIONS[action].refused:
                article, verb = _REFUSALS[action]
                text = f"{article} instance '{instance.id}' is not in a state from which it can be "
                raise AwsError("IncorrectInstanceState", f"{text}{verb}.")
            self._check_kind(backend, instance, action, params)
        states = {item.id: (item.state, item.state_code) for item in chosen}
        reasons = {item.id: item.state_reason for item in chosen}

        def done() -> None:
            for instance in chosen:
                effect, before = _ACTIONS[action], states[instance.id]
                if action == "StopInstances" and before in (effect.during, effect.after):
                    instance.state_reason = reasons[instance.id]
                elif _is_true(params, "Hibernate") and self._can_hibernate(instance.id):
                    effect = _HIBERNATE
                    text = f"{_HIBERNATED}: User initiated hibernate"
                    instance.state_reason = StateReason(text, _HIBERNATED)
                skips = self._settings.skip_os_shutdown and _is_true(params, "SkipOsShutdown")
                if skips and instance.state_reason.code != _HIBERNATED:
                    self._skipped.add(instance.id)
                cause = {"node": caller, "service": "ec2", "action": action}
                self._begin(cause, effect, instance, before)

        return done

    def _check_kind(self, backend: Any, instance: Any, action: str, params: dict[str, Any]) -> None:
        """Refuse an action that this kind of instance does not allow."""
        if action == "StopInstances":
            purchase.check_stop(backend, instance)
        if action == "StartInstances" and instance.state == "stopped":
            stopped_s = time.monotonic() - self._stopped.get(instance.id, -math.inf)
            purchase.check_start(instance, stopped_s, self._settings.spot_request_s)
        if _is_true(params, "SkipOsShutdown"):
            purchase.check_skip_os_shutdown(instance)
        if _is_true(params, "Hibernate"):
            purchase.check_hibernate(instance)

    def _can_hibernate(self, instance_id: str) -> bool:
        """EC2 stops an instance normally if its OS does not react."""
        node = self._cloud.owners.get(instance_id)
        return self._machines is None or node is None or self._machines.runs(node)

    def _finish(self, instance: Any, action: _Action, failure: str | None) -> None:
        """Set the state after an action; an instance whose start has failed is stopped again."""
        set_state(instance, action.after if failure is None else STOPPED)
        if failure is not None:
            instance.state_reason = StateReason(f"{failure}: {START_FAILURES[failure]}", failure)
        if instance.state == "stopped":
            self._stopped.setdefault(instance.id, time.monotonic())
        else:
            self._stopped.pop(instance.id, None)

    def _begin(
        self, cause: dict[str, Any], action: _Action, instance: Any, before: tuple[str, int]
    ) -> None:
        region = instance.ec2_backend.region_name
        node = self._cloud.owners.get(instance.id)
        is_idle = before[0] in action.idle
        failure = self._settings.start_fails if action.what == "on" and not is_idle else None
        if self._machines is None or node is None or is_idle:
            self._skipped.discard(instance.id)
            self._finish(instance, action, failure)
            return
        set_state(instance, action.during)
        self._latest[instance.id] = cause["action"]
        if before == action.during != action.after:
            return  # the machine is being switched already
        thread = threading.Thread(
            target=self._run,
            args=(self._machines, cause, action, region, instance.id, node, failure),
            daemon=True,
        )
        self._threads = [item for item in self._threads if item.is_alive()] + [thread]
        thread.start()

    def _run(
        self,
        machines: Machines,
        cause: dict[str, Any],
        action: _Action,
        region: str,
        instance_id: str,
        node: str,
        failure: str | None,
    ) -> None:
        began = time.monotonic()
        if action.what in ("off", "reset"):
            asks_os = self._settings.os_shutdown and instance_id not in self._skipped
            if asks_os and machines.runs(node):
                machines.switch(node, "shutdown")
            # A reboot ends with the shutdown of the OS; a stopping instance keeps its state for the
            # whole time.
            while instance_id not in self._skipped and not self._is_over("stopping_s", began):
                if action.what == "reset" and not machines.runs(node):
                    break
                time.sleep(_LOOK_S)
        lasts = {"on": "pending_s", "hibernate": "stopping_s"}.get(action.what)
        if instance_id in self._skipped:
            lasts, began = "stopping_without_os_s", time.monotonic()
            self._skipped.discard(instance_id)
        if instance_id not in self._cloud.owners:
            return  # the instance has lost its machine meanwhile
        if failure is None and not machines.switch(node, action.what):
            # The machine may still be running, so the instance must not be reported as stopped.
            log.error("%s: switching %s %s failed", cause["action"], node, action.what)
            return
        while lasts and not self._is_over(lasts, began):
            time.sleep(_LOOK_S)
        with self._cloud.change(cause):
            instance = self._cloud.backend("ec2", region).get_instance_by_id(instance_id)
            # An instance may be terminated while it stops.
            is_latest = self._latest[instance_id] == cause["action"]
            if instance is not None and is_latest and instance_id in self._cloud.owners:
                self._finish(instance, action, failure)

    def _is_over(self, setting: str, began: float) -> bool:
        """Return whether a state has lasted long enough; the setting may change meanwhile."""
        lasts_s = getattr(self._settings, setting)
        return lasts_s is not None and time.monotonic() - began >= lasts_s

    def wait(self, timeout_s: float) -> None:
        """Wait until no machine is being switched."""
        for thread in self._threads:
            thread.join(timeout_s)
