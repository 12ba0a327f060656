# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster behind a load balancer, configured from the ready files watchdog*."""

import os
import re
import time
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from harness import services
from harness.progress import logs_kept_on_error
from harness.service_watch import SETTLE_S
from lab import cluster, node, quorum
from lab.handle import Lab
from lab.process import Process
from lab.state import LabError, until
from lab.watchdog_fencing import COROSYNC_CONF, NODE_SCRIPT, WatchdogFencing, ready_configuration

from tools.watchdog.processes import ProcessWatch
from tools.watchdog.setups import CLOSED, Layout

DEFAULT_TOKEN_MS = 3000
CLIENT, DEVICE = "client", "client-c"
GROUP = "web"
# The command lines of the service's processes begin with this.
SERVICE_TITLE = "nginx: "
POLL_S = 0.5
AUTHKEY_BYTES = 256
# A new cluster has none of the settings in the lab's first CIB.
_REMOVE_SETTINGS_OF_LAB = """
crm_attribute --delete --name dc-deadtime
crm_attribute --delete --name stonith-max-attempts
cibadmin --delete --xml-text '<meta_attributes id="rsc-options"/>'
"""


class Cluster:
    """A running cluster. `values` are those of `watchdog values`."""

    def __init__(self, lab: Lab, layout: Layout, token_ms: int):
        self.lab = lab
        self.layout = layout
        self.nodes = list(lab.topology.nodes)
        self.service = ProcessWatch(lab, SERVICE_TITLE)
        self._fencing = WatchdogFencing(self.nodes, token_ms, layout.by_ec2)
        self.values = self._fencing.values
        # Each run is judged from the end of the previous one, so that no event is left out.
        self.judged_until = time.monotonic()
        self._boots = self._current_boots()

    @classmethod
    @contextmanager
    def running(
        cls, name: str, layout: Layout, agents: Path, logs: Path, token_ms: int = DEFAULT_TOKEN_MS
    ) -> Iterator[Cluster]:
        """Run a cluster for the duration of a with statement. After an error `logs` has its logs."""
        with (
            Lab.running(
                name,
                nodes=layout.nodes,
                scenario="nlb",
                cross_zone=True,
                agents=agents,
                with_cluster=False,
                quorum_device=DEVICE if layout.has_device else None,
                fence_agent=cluster.NO_FENCE_AGENT,
                watchdog=layout.by_watchdog,
                syslog=True,
            ) as lab,
            logs_kept_on_error(lab, logs),
        ):
            made = cls(lab, layout, token_ms)
            with made.service.running():
                made._start()
                yield made

    # --- configuration ---

    def _start(self) -> None:
        lab = self.lab
        if not self.layout.by_ec2:
            CLOSED.begin(lab)
        services.nginx(lab)
        if self.layout.has_device:
            lab.exec(DEVICE, "systemctl", "start", "corosync-qnetd")
        authkey = os.urandom(AUTHKEY_BYTES)
        for name in self.nodes:
            directory = lab.files.node(name) / "etc-corosync"
            (directory / "corosync.conf").write_text(self._corosync_conf())
            (directory / "authkey").touch(0o400)
            (directory / "authkey").write_bytes(authkey)
            # Corosync starts before the script delays it. Only a node that was fenced must wait.
            lab.exec(name, "systemctl", "start", "corosync")
        settings = [f"{name}={self.values[name]}" for name in ("token", "next_level_after")]
        settings.append(f"nodes={len(self.nodes)}")
        for name in self.nodes:
            if self.layout.by_watchdog:
                lab.exec(name, str(NODE_SCRIPT), "install", *settings)
            lab.exec(name, "systemctl", "enable", "--now", "pacemaker")
        cluster.wait_formed(lab.files, lab.topology)
        lab.exec(self.nodes[0], "sh", "-ec", _REMOVE_SETTINGS_OF_LAB)
        merge = ["--modify", "--allow-create", "--scope=configuration"]
        lab.exec(self.nodes[0], "cibadmin", *merge, "--xml-text", self._configuration())
        self.settle()

    def _corosync_conf(self) -> str:
        """Return the shipped corosync.conf, changed as its comments say."""
        topology = self.lab.topology
        members = "".join(
            f"    node {{\n        name: {name}\n        nodeid: {number}\n"
            f"        ring0_addr: {member.enis[0].ip}\n    }}\n"
            for number, (name, member) in enumerate(topology.nodes.items(), 1)
        )
        changes = {
            r"(?<=cluster_name: )\S+": topology.name,
            r"(?<=  token: )\d+": self.values["token"],
            r"(?<=^nodelist \{\n).*?(?=^\})": members,
            r"(?<=timeout: )\d+": self.values["device_timeout_ms"],
            r"(?<=  host: )\S+": topology.member(DEVICE).enis[0].ip,
        }
        if not self.layout.has_device:
            changes[r"^    device \{.*?^    \}\n"] = ""
        text = COROSYNC_CONF.read_text()
        for pattern, new in changes.items():
            text, count = re.subn(pattern, str(new), text, flags=re.MULTILINE | re.DOTALL)
            if count == 0:
                raise LabError(f"nothing in watchdog-corosync.conf matches {pattern}")
        return text

    def _configuration(self) -> str:
        """Return the recorded configuration of Pacemaker, changed as its comments say."""
        file = "watchdog-ec2.xml" if self.layout.by_ec2 else "watchdog.xml"
        cib = ready_configuration(file)
        (root,) = cib.findall("configuration")
        for name, value in self._fencing.properties.items():
            (option,) = root.findall(f".//nvpair[@name='{name}']")
            option.set("value", value)
        (nodes,) = root.findall("nodes")
        nodes[:] = [
            ET.Element("node", id=str(number), uname=name)
            for number, name in enumerate(self.nodes, 1)
        ]
        if not self.layout.by_watchdog:
            _remove_second_level(root)
        return ET.tostring(cib, encoding="unicode")

    # --- state ---

    @property
    def url(self) -> str:
        """The service at the load balancer's address in the client's zone."""
        (balancer,) = self.lab.topology.balancers.values()
        return f"http://{balancer.addresses[0]}/"

    @property
    def active(self) -> str:
        """The node with the service's processes. Raises LabError unless there is exactly one."""
        found = self.service.active
        if len(found) != 1:
            raise LabError(f"the service runs on {len(found)} nodes")
        return found[0]

    def other(self, name: str) -> str:
        """Return the first node but this one."""
        return next(other for other in self.nodes if other != name)

    def _current_boots(self) -> dict[str, Process | None]:
        return {name: node.running(self.lab.files, name) for name in self.nodes}

    @property
    def went_down(self) -> list[str]:
        """The nodes that have been off since the previous run, for any reason."""
        return [name for name, boot in self._current_boots().items() if boot != self._boots[name]]

    def end_run(self, ended: float) -> None:
        """Assign all later events to the next run."""
        self.judged_until, self._boots = ended, self._current_boots()

    def is_complete(self) -> bool:
        """Return whether all nodes are online. crm_mon runs only when all have booted."""
        boots = self._current_boots().values()
        if not all(boot and Path(f"/proc/{boot.pid}/root/run/booted").exists() for boot in boots):
            return False
        status = cluster.status(self.lab.files, self.nodes[0])
        return status is not None and cluster.online(status) == set(self.nodes)

    def settle(self) -> None:
        """Wait until the cluster is idle, and each node may take the service."""
        first = self.nodes[0]
        # The ready configuration has a constraint of its own, for a service that keeps failing.
        added = "//rsc_location[not(.//expression[starts-with(@attribute, 'fail-count-')])]"
        query = ["cibadmin", "--query", "--xpath", added]

        def has_no_constraints() -> bool:
            return not self.lab.exec(first, *query, check=False).stdout

        until(self.is_complete, SETTLE_S, "all nodes to be online", POLL_S)
        quorum.wait_voting(self.lab.files, self.lab.topology)
        until(has_no_constraints, SETTLE_S, "the fence agent to delete its constraint", POLL_S)
        self.lab.exec(first, "crm_resource", "--wait", f"--timeout={SETTLE_S}s")

    # --- changes ---

    def move(self, target: str) -> None:
        """Move the service as an operator does."""
        group = ["crm_resource", "--resource", GROUP]
        self.lab.exec(target, *group, "--move", "--node", target)
        until(lambda: self.service.active == [target], SETTLE_S, f"the move to {target}")
        self.lab.exec(target, *group, "--clear")

    @contextmanager
    def preferring(self, name: str) -> Iterator[None]:
        """Make the service return to a node as soon as it can, for the duration of a with statement."""
        constraint = f'<rsc_location id="preferred" rsc="{GROUP}" node="{name}" score="INFINITY"/>'
        change = ["--scope=constraints", "--xml-text", constraint]
        self.lab.exec(self.other(name), "cibadmin", "--create", *change)
        yield
        self.lab.exec(self.other(name), "cibadmin", "--delete", *change)


def _remove_second_level(configuration: ET.Element) -> None:
    for path in (
        "fencing-topology",
        "primitive[@id='watchdog']",
        "nvpair[@name='stonith-watchdog-timeout']",
        "nvpair[@name='next_level_after']",
    ):
        (parent,) = configuration.findall(f".//{path}/..")
        (element,) = parent.findall(path)
        parent.remove(element)
