# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays the steps of a PostgreSQL story in a lab."""

import shutil
import subprocess
import time
from collections.abc import Callable

from harness import postgresql_version
from harness.replicated_postgresql import CLONE, Writer, promoted, sql
from lab import cluster, power
from lab.handle import Lab
from lab.state import LabError, until

from chaos.postgresql_cluster import address, answer, is_idle, view
from chaos.postgresql_story import FROM_SNAPSHOT, Kind, Step

# The cluster has reacted when its status has not changed for longer than the interval of the database's
# monitor. With some troubles it never comes to rest.
_QUIET_S, _REACTION_S = 7, 60
# The status shows the loss of a node only after the token and the consensus timeout of Corosync.
_DETECTION_S = 9
_LOSSES = (Kind.POWER_LOSS, Kind.FREEZE, Kind.CUT, Kind.ISOLATION)
_SHUTDOWN_S = 60
# The manual promises nothing for a snapshot that is younger than the last monitor. A story may suspend
# the monitors in its first step, so this time passes before it.
_SNAPSHOT_AGE_S = 20

_POSTMASTER = "$(head -n 1 /srv/postgresql/postmaster.pid)"
# A checkpointer that waits for a long fsync does nothing else, like one that is stopped.
_CHECKPOINTER = f"$(pgrep --parent {_POSTMASTER} --full checkpointer)"
_SETTINGS, _TYPING_ERROR = "/srv/postgresql/postgresql.conf", "work_mem = 64mb"
_CUT_REPLICATION = """
nft add table inet story
nft add chain inet story input '{ type filter hook input priority 0; }'
nft add rule inet story input tcp sport 5432 drop
"""
_LIMIT_REPLICATION = """
tc qdisc add dev eth0 root handle 1: htb
tc class add dev eth0 parent 1: classid 1:1 htb rate "$2"kbit
tc filter add dev eth0 parent 1: protocol ip u32 match ip dst "$1" match ip sport 5432 0xffff flowid 1:1
"""
# Writes 6 MB of WAL, which takes over a minute at the highest limit.
_BATCH_JOB = "SELECT pg_logical_emit_message(false, 'batch', repeat('x', 6000000))"

End = Callable[[], object]


class Player:
    """Plays one story in a healthy cluster."""

    def __init__(self, lab: Lab, writer: Writer, active: str, note: Callable[[str], None]):
        self._lab = lab
        self._writer = writer
        self._active = active  # the node that was last seen promoted
        self._note = note
        self._snapshots: dict[str, str] = {}
        self._troubles: dict[tuple[Kind, int], tuple[str, End]] = {}
        self._unreachable: set[str] = set()
        self._limited: set[str] = set()  # the nodes that send slowly, also after a reboot
        self._has_typing_error = False
        self.failed_steps = 0

    def play(self, steps: list[Step]) -> None:
        """Play all steps, and then end the faults that are left and start all nodes."""
        if any(step.kind in FROM_SNAPSHOT for step in steps):
            self._snapshots = {node: self._lab.snapshot(node) for node in self._lab.topology.nodes}
            time.sleep(_SNAPSHOT_AGE_S)
        for step in steps:
            try:
                self._take(step)
            except (LabError, subprocess.TimeoutExpired) as error:
                # An earlier trouble may have taken away the node, its database or the quorum.
                self._note(f"the step has failed: {error}")
                self.failed_steps += 1
            if step.pause_s is None:
                time.sleep(_DETECTION_S if step.kind in _LOSSES and not step.ends else 0)
                self._await_reaction()
            else:
                time.sleep(step.pause_s)
        for snapshot in self._snapshots.values():
            shutil.rmtree(self._lab.files.snapshots / snapshot)
        self._note("all faults end, and all nodes are started")
        until(self._end_faults, _REACTION_S, "all faults to end", 2)

    def _end_faults(self) -> bool:
        """Return False if a node is switched off meanwhile: the cluster may still be fencing it."""
        try:
            self._lab.repair()
            self._end_lag()
            for node in self._lab.topology.nodes:
                self._continue_checkpoint(node)
                self._mend_replication(node)
            if self._has_typing_error:
                self._correct_typing_error()
        except LabError as error:
            self._note(str(error))
            return False
        return not self._limited

    def _take(self, step: Step) -> None:
        key = step.kind, step.role
        if step.ends:
            if key in self._troubles:
                node, end = self._troubles.pop(key)
                self._note(step.describe(node))
                end()
            return
        self._status()
        node = [self._active, *self._others(self._active)][step.role]
        self._note(step.describe(node))
        if ending := self._begin(step, node):
            self._troubles[key] = node, ending

    def _begin(self, step: Step, node: str) -> End | None:
        """Begin a trouble; returns the function that ends it, if it lasts."""
        lab = self._lab
        match step.kind:
            case Kind.POWER_LOSS:
                lab.kill(node)
                return lambda: self._await_return(node)
            case Kind.FREEZE:
                lab.freeze(node)
                self._unreachable.add(node)
                return lambda: self._thaw(node)
            case Kind.CUT:
                return self._cut(node, self._others(node))
            case Kind.ISOLATION:
                return self._cut(node, [power.AWS, *self._others(node)])
            case Kind.DATABASE_KILLED:
                self._shell(node, f"kill -KILL {_POSTMASTER} $(pgrep --parent {_POSTMASTER})")
                return lambda: None  # the cluster restarts it
            case Kind.STANDBY_MODE:
                self._pcs("node", "standby", node)
                return lambda: self._pcs("node", "unstandby", node)
            case Kind.PATCHING:
                self._pcs("node", "standby", node, f"--wait={_REACTION_S}")
                lab.stop_cluster(node)
                return lambda: self._end_patching(node)
            case Kind.RESTORE | Kind.REPLACEMENT:
                self._go_back(node, step.kind)
            case Kind.SLOW_VOLUME:
                lab.slow_volume(node, step.value)
                return lambda: lab.release_volume(node)
            case Kind.LONG_CHECKPOINT:
                self._shell(node, f"kill -STOP {_CHECKPOINTER}")
                return lambda: self._continue_checkpoint(node)
            case Kind.LAG:
                self._lag(node, step.value)
                return self._end_lag
            case Kind.REPLICATION_CUT:
                self._shell(node, _CUT_REPLICATION)
                return lambda: self._mend_replication(node)
            case Kind.MOVE:
                self._move(node)
            case Kind.CLEANUP:
                self._pcs("resource", "cleanup")
                self._pcs("resource", "refresh", CLONE)
            case Kind.MAINTENANCE:
                self._pcs("property", "set", "maintenance-mode=true")
                return lambda: self._pcs("property", "set", "maintenance-mode=false")
            case Kind.PROMOTED_BY_HAND:
                self._pg_ctl(node, "promote")
            case Kind.RESTARTED_BY_HAND:
                self._pg_ctl(node, "restart")
            case Kind.STOPPED_BY_HAND:
                self._pg_ctl(node, "stop")
            case Kind.TYPING_ERROR:
                self._shell(node, f"echo '{_TYPING_ERROR}' >>{_SETTINGS}; sync {_SETTINGS}")
                self._has_typing_error = True
            case Kind.ALL_POWER_LOSS:
                self._all_lose_power()
            case Kind.ALL_SHUT_DOWN:
                self._shut_all_down()
            case Kind.BOOT:
                self._switch(node, "on")
                self._await_cluster(node)
        return None

    # --- the cluster ---

    def _others(self, node: str) -> list[str]:
        return [other for other in self._lab.topology.nodes if other != node]

    def _reachable(self) -> list[str]:
        nodes = filter(self._lab.is_running, self._lab.topology.nodes)
        return [node for node in nodes if node not in self._unreachable]

    def _status(self) -> list[dict[str, str]] | None:
        """Return the nodes, their attributes and the resources; None while the cluster acts."""
        seen = view(self._lab, self._reachable())
        if seen is None:
            return []
        asked, status = seen
        self._active = promoted(status) or self._active
        if not is_idle(self._lab, asked, status):
            return None
        parts = ("./nodes/node", "./node_attributes/node/attribute", "./resources//resource")
        found = [each.attrib for part in parts for each in status.iterfind(part)]
        # An attribute with a position in the WAL changes all the time.
        return [each for each in found if len(each.get("value", "")) < 8 or ":" in each["value"]]

    def _await_reaction(self) -> None:
        began = changed = time.monotonic()
        before = None
        while (now := time.monotonic()) < min(changed + _QUIET_S, began + _REACTION_S):
            time.sleep(1.5)
            status = self._status()
            if status is None or status != before:
                before, changed = status, now

    def _await_return(self, node: str) -> None:
        def is_online() -> bool:
            seen = view(self._lab, [node])
            return seen is not None and node in cluster.online(seen[1])

        until(is_online, _REACTION_S, f"{node} to join the cluster", 2)

    def _await_cluster(self, node: str) -> None:
        """Wait until the cluster runs on a node. It may wait for the other nodes instead."""
        deadline = time.monotonic() + _REACTION_S / 2
        while time.monotonic() < deadline and not answer(self._lab, node, "crm_mon", "-1"):
            time.sleep(2)

    def _pcs(self, *arguments: str) -> None:
        seen = view(self._lab, self._reachable())
        if seen is None:
            raise LabError("no node has quorum")
        self._lab.exec(seen[0], "pcs", *arguments, timeout_s=2 * _REACTION_S)

    def _shell(self, node: str, script: str, *arguments: str) -> None:
        self._lab.exec(node, "sh", "-ec", script, "sh", *arguments, timeout_s=_REACTION_S)

    def _switch(self, node: str, how: str) -> None:
        power.switch(self._lab.files, self._lab.topology, node, how)

    # --- troubles ---

    def _pg_ctl(self, node: str, command: str) -> None:
        pg_ctl = f"{postgresql_version.programs()}/pg_ctl -D /srv/postgresql -l /dev/null -t 20"
        self._shell(node, f"cd /; runuser -u postgres -- {pg_ctl} {command}")

    def _correct_typing_error(self) -> None:
        """A rewind copies the file to other nodes."""
        for node in self._lab.topology.nodes:
            self._shell(node, f"sed -i '/^{_TYPING_ERROR}$/d' {_SETTINGS}")
        self._pcs("resource", "cleanup")
        self._has_typing_error = False

    def _thaw(self, node: str) -> None:
        self._unreachable.discard(node)
        if self._lab.is_running(node):
            self._lab.thaw(node)
        self._await_return(node)

    def _cut(self, node: str, peers: list[str]) -> End:
        def mend() -> None:
            for peer in peers:
                self._lab.mend(node, peer)
            self._unreachable.discard(node)
            self._await_return(node)

        for peer in peers:
            self._lab.cut(node, peer)
        # The active one of two nodes survives if it reaches AWS.
        if len(peers) > 1 or node != self._active:
            self._unreachable.add(node)
        return mend

    def _end_patching(self, node: str) -> None:
        self._lab.start_cluster(node)
        self._await_return(node)
        self._pcs("node", "unstandby", node)

    def _go_back(self, node: str, how: Kind) -> None:
        """Give a standby the volumes of its snapshot, and start it."""
        last = self._writer.commits(0)[-1].node
        if node in (self._active, last):
            raise LabError(f"{node} has become active, and may have the only copy of commits")
        self._unreachable.discard(node)
        if how == Kind.RESTORE:
            self._lab.restore(node, self._snapshots[node])
        else:
            self._lab.replace(node, snapshot=self._snapshots[node])
        self._await_cluster(node)

    def _continue_checkpoint(self, node: str) -> None:
        # The database may have ended meanwhile.
        answer(self._lab, node, "sh", "-c", f"kill -CONT {_CHECKPOINTER}")

    def _lag(self, node: str, kbit_s: int) -> None:
        for sender in filter(self._lab.is_running, self._others(node)):
            self._shell(sender, _LIMIT_REPLICATION, address(self._lab, node), str(kbit_s))
            self._limited.add(sender)
        sql(self._lab, self._active, _BATCH_JOB)

    def _end_lag(self) -> None:
        for sender in list(filter(self._lab.is_running, self._limited)):
            self._shell(sender, "if tc qdisc | grep -q htb; then tc qdisc del dev eth0 root; fi")
            self._limited.remove(sender)

    def _mend_replication(self, node: str) -> None:
        self._shell(node, "nft add table inet story; nft delete table inet story")

    def _move(self, node: str) -> None:
        try:
            self._pcs("resource", "move", CLONE, node, "--promoted", f"--wait={_REACTION_S}")
        finally:
            self._pcs("resource", "clear", CLONE)

    def _all_lose_power(self) -> None:
        for node in self._lab.topology.nodes:
            self._switch(node, "off")

    def _shut_all_down(self) -> None:
        """Press all power buttons. As on EC2, a node that does not shut down loses its power."""
        nodes = self._lab.topology.nodes
        for node in nodes:
            self._switch(node, "shutdown")
        deadline = time.monotonic() + _SHUTDOWN_S
        while time.monotonic() < deadline and any(map(self._lab.is_running, nodes)):
            time.sleep(1)
        self._all_lose_power()
