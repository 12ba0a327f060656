# SPDX-License-Identifier: GPL-2.0-or-later
"""Undoes what the test has changed on a node, and makes the cluster healthy again.

The operator's side calls these functions after each case. The node calls them itself when the
connection ends.
"""

import contextlib
import fcntl
import os
import threading
import time
from typing import Any, Callable, Dict, List, Optional

from acceptance.remote import aws, node
from acceptance.remote.commands import Failed, attempt, run
from acceptance.remote.status import Status

# A stopped instance is started after this time even if the cluster has not fenced it.
_FENCING_S = 60
_LOCK_FILE = "/run/ocf-aws-acceptance.lock"

_lock: Optional[int] = None
_undo: List[Callable[[], Any]] = []
_plan: Dict[str, Any] = {}
_stopped_since: Dict[str, float] = {}
_one_at_a_time = threading.Lock()


def lock() -> None:
    """Keep other tests away from this node until the process ends."""
    global _lock
    if _lock is None:
        descriptor = os.open(_LOCK_FILE, os.O_RDWR | os.O_CREAT, 0o600)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os.close(descriptor)
            raise Failed("another acceptance test is running or restoring this node") from None
        _lock = descriptor


def arm(plan: Dict[str, Any]) -> None:
    """Make this connection responsible for the recovery of its node.

    `plan` has the "node" of this machine, "instances" as {node: [region, id]}, the operator's
    "rejoin" command or None, and "timeout_s".
    """
    lock()
    _plan.update(plan)


def disarm() -> None:
    """Leave the cluster alone when the connection ends: it is healthy, and nothing is changed."""
    _plan["timeout_s"] = 0


def timeout_s() -> float:
    return _plan["timeout_s"]


def later(step: Callable[[], Any]) -> None:
    """Register the step that undoes a change. Call this before the change."""
    _undo.append(step)


def undo() -> None:
    """Undo the changes, the last one first. A step that fails stays registered."""
    with _one_at_a_time:
        errors = []
        for step in reversed(list(_undo)):
            try:
                step()
                _undo.remove(step)
            except Failed as error:
                errors.append(str(error))
        if errors:
            raise Failed("; ".join(errors))


def status() -> Optional[Status]:
    text = node.crm_mon()
    return None if text is None else Status(text)


def _start_cluster() -> None:
    """Start the cluster if the boot has not done so, as on the nodes of SAP HANA."""
    _code, state = attempt("systemctl", "is-system-running")
    if state.strip() in ("running", "degraded"):
        run("systemctl", "start", "--no-block", "pacemaker")


def _start_instance(name: str, seen: Status) -> None:
    region, instance = _plan["instances"][name]
    if aws.instance_state(region, instance) != "stopped":
        _stopped_since.pop(name, None)
        return
    # The fence agent must see the state "stopped" first.
    waited_s = time.monotonic() - _stopped_since.setdefault(name, time.monotonic())
    if name not in seen.unclean or waited_s > _FENCING_S:
        aws.require_ec2(region, "StartInstances", {"InstanceId.1": instance})


def _clean_up(seen: Status) -> None:
    here = _plan["node"]
    failures = [failure for failure in seen.failures if failure.node == here]
    if _plan["rejoin"] and any(failure.action == "start" for failure in failures):
        # The command may contain a password, and its output may repeat it.
        code, _output = attempt("sh", "-c", _plan["rejoin"], timeout_s=timeout_s())
        if code != 0:
            raise Failed(f"--rejoin has ended with {code}; run it on {here} to see why")
    # A degraded monitor is no failure, and counts only until its cause has ended.
    if not all(failure.degraded for failure in failures):
        run("crm_resource", "--cleanup", "--node", here)
    if here in seen.fencing("failed"):
        run("stonith_admin", "--cleanup", "--history", here)


def step() -> List[str]:
    """Do what this node can do now for a healthy cluster. Returns the problems that it has seen."""
    undo()
    seen = status()
    if seen is None:
        _start_cluster()
        return [f"no cluster runs on {_plan['node']}"]
    for name in sorted(_plan["instances"].keys() - seen.online):
        _start_instance(name, seen)
    # crmadmin waits for ever if the DC has just lost its power.
    if seen.dc is None or "S_IDLE" not in attempt("crmadmin", "-S", seen.dc, timeout_s=5)[1]:
        return seen.problems() or ["the cluster is in a transition"]
    _clean_up(seen)
    return seen.problems()


def finish() -> None:
    """Recover without the operator. Nobody reads errors, so a step that fails is repeated."""
    deadline = time.monotonic() + _plan.get("timeout_s", 0)
    # The cluster may not have noticed the last fault yet, so it must stay healthy for a while.
    healthy = 0
    while healthy < 15 and time.monotonic() < deadline:
        problems = True
        with contextlib.suppress(Failed):
            problems = bool(step())
        healthy = 0 if problems else healthy + 1
        time.sleep(2)
