# SPDX-License-Identifier: GPL-2.0-or-later
"""Clusters whose agents cannot run in the lab.

Example agents of Pacemaker act in their place, under the same names, so that the configurations
stay unchanged.
"""

import xml.etree.ElementTree as ET
from dataclasses import dataclass
from pathlib import Path

from lab import history
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import VIP

from harness import owners
from harness.clusters import failures
from harness.multi_region import ADDRESS

SETTLE_S = 180
EMPTY = """<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">{}</cluster_property_set></crm_config>
<nodes>{}</nodes><resources/><constraints/>
</configuration>"""
# A new cluster has these properties. If they were removed, the DC would add them at some later time.
OF_PACEMAKER = ("have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name")

# --- the agents that cannot run in the lab -------------------------------------------------------

AGENTS = "/usr/lib/ocf/resource.d"
# The directory of a node's own agents, and the script that mounts them. Both survive a reboot, and
# are not on the data volume.
OWN_AGENTS, MOUNT = "/etc/pacemaker/agents", "/etc/pacemaker/mount-agents"
MOUNT_SCRIPT = f"""#!/bin/sh
set -eu
for provider in {OWN_AGENTS}/*; do
    agents={AGENTS}/${{provider##*/}}
    mkdir -p "$agents"
    mount -t overlay overlay -o "lowerdir=$provider:$agents" "$agents"
done
"""
STAND_IN = """#!/bin/sh
[ "$1" != meta-data ] || exec cat "$0.xml"
exec {} "$@"
"""
# Where the example agent Stateful keeps its role.
STATE = "/run/Stateful-{}.state"
# What `ocf-aws apply`, pcs and crm check of an agent that is not installed: the names of its parameters and actions.
METADATA = """<?xml version="1.0"?>
<resource-agent name="{name}">
<version>1.0</version>
<longdesc lang="en">{name}</longdesc>
<shortdesc lang="en">{name}</shortdesc>
<parameters>{parameters}</parameters>
<actions>{actions}</actions>
</resource-agent>
"""
PARAMETER = """<parameter name="{0}">
<longdesc lang="en">{0}</longdesc>
<shortdesc lang="en">{0}</shortdesc>
<content type="string"/>
</parameter>"""
ACTION = '<action name="{}" timeout="20"/>'


@dataclass(frozen=True)
class Agent:
    """An agent that cannot run in the lab, and the example agent that acts in its place."""

    provider: str
    name: str
    acting: str  # the name of an example agent, or the absolute path of a script
    # Those of the example; none if the agent is installed, so that it has metadata.
    parameters: tuple[str, ...] = ()
    actions: tuple[str, ...] = ()

    def metadata(self, lab: Lab) -> str:
        """Return the metadata that the stand-in prints."""
        if not self.parameters:
            agent = f"ocf:{self.provider}:{self.name}"
            return lab.exec("n1", "crm_resource", "--show-metadata", agent).stdout
        parameters = "\n".join(map(PARAMETER.format, self.parameters))
        actions = "\n".join(map(ACTION.format, self.actions))
        return METADATA.format(name=self.name, parameters=parameters, actions=actions)


ANY_CLONE = ("start", "stop", "monitor")
PROMOTABLE = (*ANY_CLONE, "promote", "demote")


@dataclass(frozen=True)
class Example:
    """An example configuration of two nodes."""

    promotable: str  # the resource that the cluster promotes
    roles: tuple[str, str]  # of the promotable resource on n1 and n2, before the cluster manages it
    agents: tuple[Agent, ...]


def install(lab: Lab, agents: tuple[Agent, ...]) -> None:
    """Let the example agents act on all nodes, also after a reboot."""
    metadata = {agent: agent.metadata(lab) for agent in agents}
    for node in lab.topology.nodes:
        files = lab.files.node(node)
        for agent, text in metadata.items():
            program = files / "etc-pacemaker" / "agents" / agent.provider / agent.name
            program.parent.mkdir(parents=True, exist_ok=True)
            program.write_text(STAND_IN.format(Path(AGENTS, "pacemaker", agent.acting)))
            program.chmod(0o755)
            program.with_suffix(".xml").write_text(text)
        mount = files / "etc-pacemaker" / Path(MOUNT).name
        mount.write_text(MOUNT_SCRIPT)
        mount.chmod(0o755)
        drop_in = files / "etc-systemd-system" / "corosync.service.d" / "agents.conf"
        drop_in.parent.mkdir(exist_ok=True)
        drop_in.write_text(f"[Service]\nExecStartPre={MOUNT}\n")
        lab.exec(node, MOUNT)


# --- the cluster ---------------------------------------------------------------------------------


def remove_configuration(lab: Lab) -> None:
    """Make the cluster as new: without resources and settings."""
    nodes = [f'<node id="{n}" uname="{node}"/>' for n, node in enumerate(lab.topology.nodes, 1)]
    # A node that a test has killed may still be booting.
    until(lambda: lab.online() == set(lab.topology.nodes), SETTLE_S, "all nodes to be online")
    # Without its configuration, a promoted resource would be stopped before it is demoted.
    lab.exec("n1", "pcs", "property", "set", "stop-all-resources=true")
    lab.exec("n1", "crm_resource", "--wait")
    properties = lab.exec("n1", "cibadmin", "--query", "--scope", "crm_config").stdout
    kept = [one for one in ET.fromstring(properties).iter() if one.get("name") in OF_PACEMAKER]
    empty = EMPTY.format("".join(ET.tostring(one, "unicode") for one in kept), "".join(nodes))
    lab.exec("n1", "cibadmin", "--replace", "--scope", "configuration", "--xml-text", empty)


@dataclass(frozen=True)
class Cluster:
    """Two nodes with an example configuration."""

    lab: Lab
    example: Example

    @property
    def clone(self) -> str:
        return f"{self.example.promotable}-clone"

    def _promoted(self) -> str | None:
        """Return the only promoted node, if it has the address and the other is a standby."""
        try:
            status = self.lab.cluster()
        except LabError:  # the DC is lost, and another one is being elected
            return None
        instances = {
            (one.get("role"), one[0].get("name"))
            for one in status.findall(f".//clone[@id='{self.clone}']/resource[@active='true']")
        }
        promoted = [node for role, node in instances if role == "Promoted"]
        if len(instances) != len(self.lab.topology.nodes) or len(promoted) != 1:
            return None
        path = f".//resource[@id='{ADDRESS}'][@role='Started']/node[@name='{promoted[0]}']"
        started = status.find(path) is not None
        owns = owners.of_routes(self.lab, VIP) == set(promoted)
        return promoted[0] if started and owns else None

    def wait_settled(self, expected: str | None = None) -> str:
        """Wait until the expected node, or any, is promoted and has the address, and the other one is
        its standby; returns the promoted one.
        """

        def found() -> str | None:
            promoted = self._promoted()
            return promoted if expected in (promoted, None) else None

        what = f"{expected or 'a node'} to be promoted, with the address and a standby"
        active = until(found, SETTLE_S, what, 0.5)
        self.lab.exec(active, "crm_resource", "--wait", timeout_s=SETTLE_S)
        return active

    def standby(self, active: str) -> str:
        return next(node for node in self.lab.topology.nodes if node != active)

    def times(
        self, action: str, resources: tuple[str, ...], node: str, began: float
    ) -> list[float]:
        """Return when the last of these actions since a time succeeded, for each resource."""
        found = []
        for resource in resources:
            text = f"Result of {action} operation for {resource} on {node}: ok"
            found.append(max(t for t, _node in history.messages(self.lab, text) if t >= began))
        return found

    def assert_taken_over(self, active: str, began: float) -> None:
        """Check that a node was promoted since a time, and that no action failed."""
        self.wait_settled(active)
        assert self.times("promote", (self.example.promotable,), active, began)
        assert failures(self.lab) == []
