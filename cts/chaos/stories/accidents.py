# SPDX-License-Identifier: GPL-2.0-or-later
"""Accidents that need fencing, with what the cluster must do then and what is left to the operator.

The cluster must fence the lost node and no other, must not report that while the node runs, and
must start the node again. It may ask for the operator instead only if it cannot know the node's
instance.
"""

import contextlib
import subprocess
import threading
import time
from collections.abc import Iterator
from typing import Any

from harness import audit
from lab import history
from lab.handle import SYSTEMCTL

from chaos.stories.site import WHOLE_S, Site, Violation

# Errors of EC2, stale reads and a slow stop take up to 35, twice 30 and 20 s of this.
FENCED_S = 180
STARTED_S = 120

Errors = dict[str, Any] | None


class Accidents:
    """A method for each of plot.ACCIDENTS. Each returns when both nodes have power again."""

    def __init__(self, site: Site):
        self._site, self._lab = site, site.lab

    def split(self, node: str, errors: Errors) -> None:
        """The nodes lose each other, and both reach EC2."""
        with self._fencing(errors, node, self._site.other(node)):
            self._lab.cut(node, self._site.other(node))

    def isolate(self, node: str, errors: Errors) -> None:
        """A node loses the other one and AWS."""
        with self._fencing(errors, node):
            self._lab.cut(node, "aws")
            self._lab.cut(node, self._site.other(node))

    def freeze(self, node: str, errors: Errors) -> None:
        """A node hangs."""
        with self._fencing(errors, node):
            self._lab.freeze(node)

    def crash(self, node: str, errors: Errors) -> None:
        """A node dies, and EC2 reports it as running."""
        with self._fencing(errors, node):
            self._lab.kill(node)

    def fence(self, node: str, errors: Errors) -> None:
        """The operator has a healthy node fenced."""
        argv = ["stonith_admin", "--reboot", node, f"--timeout={FENCED_S}"]
        command = self._lab.command(self._site.other(node), *argv)
        with contextlib.ExitStack() as stack, self._fencing(errors, node):
            quiet: dict[str, Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
            stack.callback(stack.enter_context(subprocess.Popen(command, **quiet)).kill)

    def retire(self, node: str, errors: Errors) -> None:
        """The host of a node fails, and EC2 stops the instance."""
        with self._fencing(errors, node, comes_back=False):
            self._lab.kill(node)
            self._site.ec2(node, "StopInstances", InstanceIds=[self._site.instance(node)])
        self._site.switch(node, "running")

    def hibernate(self, node: str, errors: Errors, from_snapshot: bool, renamed: bool) -> None:
        """An instance hibernates. It would resume with its resources, so the operator replaces it."""
        self._lab.control.make_instance(node, "hibernation")
        began = time.monotonic()
        with self._fencing(errors, node, comes_back=False):
            self._lab.hibernate(node)
        if audit.switched(self._lab, "StartInstances", began):
            raise Violation(f"fencing: {node} hibernated, and was started with its processes")
        self._site.replace(node, "terminated", from_snapshot, renamed)

    def terminate(
        self, node: str, address: str, errors: Errors, from_snapshot: bool, renamed: bool
    ) -> None:
        """An instance is terminated. Its address goes to a stranger or to the node's successor,
        before or after the node is fenced, or to nobody.
        """
        lab, site = self._lab, self._site
        ip, stranger = lab.topology.member(node).enis[0].ip, None
        may_ask = address in ("reused", "successor")
        with self._fencing(errors, node, may_ask=may_ask, comes_back=False):
            lab.terminate(node)
            if address == "reused":
                stranger = lab.launch(like=node, address=ip)
            elif address == "successor":
                site.replace(node, "terminated", from_snapshot, renamed=False)
        if address == "reused later":
            stranger = lab.launch(like=node, address=ip)
            # After a restart Pacemaker fences the nodes that it has not seen.
            with self._fencing(None, node, may_ask=True, comes_back=False):
                lab.exec(site.other(node), str(SYSTEMCTL), "stop", "pacemaker")
                lab.start_cluster(site.other(node))
        if stranger is not None:
            lab.terminate(stranger)
        if address == "successor":
            site.switch(node, "running")
        else:
            site.replace(node, "terminated", from_snapshot, renamed)

    # --- what follows every accident ---

    @contextlib.contextmanager
    def _fencing(
        self, errors: Errors, *lost: str, may_ask: bool = False, comes_back: bool = True
    ) -> Iterator[None]:
        """The with statement causes an accident after which one of the nodes `lost` must be fenced."""
        site = self._site
        may_ask = may_ask or not any(map(site.is_known, lost))
        was_off = [node for node in lost if not self._lab.is_running(node)]
        began = time.monotonic()
        with self._failing(errors):
            yield
            fenced, by_operator = self._wait_fenced(lost, began, may_ask)
        if fenced is not None:
            if fenced.node not in was_off and not self._lost_power(fenced.node, began, fenced.t):
                raise Violation(f"fencing: {fenced.node} counts as fenced while it is running")
            survivor = site.other(fenced.node)
            if survivor != site.on_standby:
                site.wait(
                    lambda: site.serves(survivor) or len(self._site.stopped(began)) > 1,
                    WHOLE_S,
                    f"takeover: {survivor} does not serve the client",
                )
        self._lab.heal()
        stopped = self._site.stopped(began)
        if wrong := stopped - set(lost):
            raise Violation(f"fencing: {wrong.pop()} was stopped instead of {lost[0]}")
        if len(stopped) > 1:
            if not self._may_stop_each_other(errors):
                raise Violation("fencing: the nodes have stopped each other")
            for node in lost:
                site.switch(node, "stopped")
                site.switch(node, "running")
        elif comes_back and fenced is not None:
            if by_operator:
                site.switch(fenced.node, "running")
            site.wait(
                lambda: self._lab.instance_state(fenced.node) == "running",
                STARTED_S,
                f"fencing: {fenced.node} is still off",
            )

    @contextlib.contextmanager
    def _failing(self, errors: Errors) -> Iterator[None]:
        """Let EC2 fail for a time, at most for the duration of a with statement."""
        if errors is None:
            yield
            return
        rule = self._lab.fault("ec2", errors["kind"], action=errors["action"])
        over = threading.Event()

        def end() -> None:
            over.wait(errors["seconds"])
            self._lab.clear_faults(rule)

        ending = threading.Thread(target=end)
        ending.start()
        try:
            yield
        finally:
            over.set()
            ending.join()

    def _wait_fenced(
        self, lost: tuple[str, ...], began: float, may_ask: bool
    ) -> tuple[history.NodeEvent | None, bool]:
        """Return the fencing, None if both nodes were stopped, and whether the operator did it."""

        def fencings() -> list[history.NodeEvent]:
            found = history.verdicts(self._lab)
            return [each for each in found if each.what == "fenced" and each.t > began]

        def is_decided() -> bool:
            if found := self._site.audit.violations(waived=[audit.ONE_OWNER]):
                raise Violation(found[0])
            return bool(fencings()) or len(self._site.stopped(began)) > 1

        self._site.wait(
            lambda: is_decided() or (may_ask and all(map(self._asks_about, lost))),
            FENCED_S,
            f"fencing: {' or '.join(lost)} is not fenced{' and nobody is told' if may_ask else ''}",
        )
        if is_decided():
            return next(iter(fencings()), None), False
        node = lost[0]
        if self._lab.instance_state(node) != "terminated":
            self._site.switch(node, "stopped")
        confirmed = time.monotonic()
        self._lab.exec(self._site.other(node), "pcs", "stonith", "confirm", node, "--force")
        return history.NodeEvent(confirmed, "fenced", node), True

    def _asks_about(self, node: str) -> bool:
        """Return whether the fence agent has asked the operator to fence a node."""
        status = self._site.status(self._site.other(node))
        return status is not None and any(
            attribute.get("name") == f"fencing-{node}" for attribute in status.iter("attribute")
        )

    def _may_stop_each_other(self, errors: Errors) -> bool:
        """Return whether the loser of a split may act before it can learn that it has lost."""
        site = self._site
        skips_os = self._lab.control.settings()["skip_os_shutdown"]
        keeps_power = not skips_os or "xen" in site.kinds.values()
        if site.setting.skip_race_check:
            return keeps_power or errors is not None
        return keeps_power and site.read_lag_s > 0

    def _lost_power(self, node: str, since: float, until_t: float) -> bool:
        return any(
            since <= t <= until_t for t, name in history.power_losses(self._lab) if name == node
        )
