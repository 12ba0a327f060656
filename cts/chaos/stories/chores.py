# SPDX-License-Identifier: GPL-2.0-or-later
"""Planned work of an operator, and quiet changes at AWS. None of it may get a node fenced."""

import time

from harness.clusters import clear_degraded
from lab import copies
from lab.state import until

from chaos.stories.configuration import TAG
from chaos.stories.site import LOOK_S, SWITCH_S, Site

# The time that EC2 needs for a page of DescribeInstances in a large account.
PAGE_MS = 500
# How long EC2 refuses to start a Spot Instance that has stopped.
SPOT_REQUEST_S = 20
# How long the copy of a node runs, which is enough to fence.
TRIAL_S = 20


class Chores:
    """A method for each of plot.CHORES. The cluster is whole before each."""

    def __init__(self, site: Site):
        self._site, self._lab = site, site.lab

    def replace(self, node: str, predecessor: str, from_snapshot: bool, renamed: bool) -> None:
        """Move a node to a new instance, with the same name and address."""
        self._lab.stop_cluster(node)
        self._site.replace(node, predecessor, from_snapshot, renamed)

    def restore(self, node: str) -> None:
        """Put the last backup in place of a node's disks."""
        self._lab.stop_cluster(node)
        self._lab.restore(node, self._site.snapshots[node])

    def back_up(self, node: str) -> None:
        """Take a snapshot of a running node."""
        self._site.snapshots[node] = self._lab.snapshot(node)

    def try_backup(self, node: str) -> None:
        """Boot the backup of a node in another VPC, and let it try to run the service alone."""
        lab = self._lab
        copy = lab.start_copy(node, self._site.snapshots[node])
        until(lambda: self._site.status(copy) is not None, SWITCH_S, f"{copy} to boot", LOOK_S)
        lab.exec(copy, "corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1")
        time.sleep(TRIAL_S)
        # The copy may have started the other one, to fence it.
        for name in (copy, copies.name_of(self._site.other(node))):
            self._site.switch(name, "stopped")

    def rename(self, node: str) -> None:
        """Correct map and tags, which may have aged."""
        self._site.rename(node)

    def launch_copy(self, node: str, stopped: bool) -> None:
        """Launch another instance from the template of a node, which has its tag."""
        copy = self._lab.launch(like=node, tags={TAG: node})
        if stopped:
            self._site.ec2(node, "StopInstances", InstanceIds=[copy])

    def standby(self, node: str) -> None:
        """Put a node on standby and leave it there, or end the standby of an earlier step."""
        earlier = self._site.on_standby
        self._set_standby(earlier or node, "off" if earlier else "on")
        self._site.on_standby = None if earlier else node

    def move(self, node: str) -> None:
        """Move the service to a node, by a standby of the other one that ends again."""
        if self._site.on_standby is None:
            other = self._site.other(node)
            self._set_standby(other, "on")
            self._site.wait_whole()
            self._set_standby(other, "off")

    def cleanup(self, node: str) -> None:
        """Forget failures, and probe all resources again."""
        self._lab.exec(node, "crm_resource", "--cleanup")
        self._lab.exec(node, "crm_resource", "--refresh")

    def maintenance(self, node: str, restart: bool) -> None:
        """Restart the cluster software of a node, or clean up, while the service is not managed."""
        mode = ["crm_attribute", "--name", "maintenance-mode", "--update"]
        clear_degraded(self._lab, node)
        self._lab.exec(node, *mode, "true")
        self._site.wait_whole()
        if restart:
            self._lab.stop_cluster(node)
            self._lab.start_cluster(node)
        else:
            self.cleanup(node)
        self._site.wait_whole()
        self._lab.exec(node, *mode, "false")

    def patch(self, node: str, stop_instance: bool) -> None:
        """Take a node out of the cluster for an update, with or without a stop of its instance."""
        self._lab.stop_cluster(node)
        if stop_instance:
            self._site.switch(node, "stopped")
            self._site.switch(node, "running")
        else:
            self._lab.start_cluster(node)

    def rest(self, _node: str, seconds: int) -> None:
        """Do nothing, so that monitors run."""
        time.sleep(seconds)

    def instance_kind(self, node: str, kind: str) -> None:
        """Change the type or the purchase option of an instance."""
        self._lab.control.settings(spot_request_s=SPOT_REQUEST_S)
        self._lab.control.make_instance(node, kind)
        self._site.kinds[node] = kind

    def slow_stops(self, _node: str, seconds: int, os_shutdown: bool) -> None:
        """Let instances keep their power for a while after EC2 has accepted a stop."""
        slow = {"skip_os_shutdown": False, "stopping_s": seconds, "os_shutdown": os_shutdown}
        self._lab.control.settings(**slow)

    def stale_reads(self, _node: str, seconds: int) -> None:
        """Let DescribeInstances show the past from now on."""
        if not self._site.read_lag_s:
            self._lab.fault("ec2", "stale", action="DescribeInstances", param=seconds)
            self._site.read_lag_s = seconds

    def large_account(self, _node: str, instances: int) -> None:
        """Fill the account with other instances."""
        if not self._lab.control.settings()["other_instances"]:
            self._lab.control.settings(other_instances=instances)
            self._lab.fault("ec2", "slow", action="DescribeInstances", param=PAGE_MS)

    def _set_standby(self, node: str, value: str) -> None:
        self._lab.exec(node, "crm_standby", "--node", node, "--update", value)
