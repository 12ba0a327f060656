# SPDX-License-Identifier: GPL-2.0-or-later
"""Labs whose machines are the instances of a CloudFormation stack, and set themselves up."""

import shutil
from pathlib import Path
from typing import Any

from lab.aws.client import Control
from lab.state import LabError, State, until
from lab.topology import Topology

# The programs that stand in for those of Debian's image.
IMAGE = Path(__file__).with_name("image")
# The set-up changes files in these directories. Each machine has its own layer over the host's.
WRITABLE = ("/etc", "/usr/share", "/var/lib")
# The cluster of one node that Debian's package configures.
DEFAULT_CLUSTER = Path("/etc/corosync/corosync.conf")
# Longer than any wait condition, which fails the stack by itself.
CREATE_TIMEOUT_S = 12 * 3600


def require(document: dict[str, Any]) -> None:
    """Raise LabError if a lab.json with a stack has options that contradict the template."""
    refused = {
        "--no-cluster": not document["cluster"],
        "--quorum-device": document["quorum_device"],
        "--watchdog": document["watchdog"],
        "--volume": document["volumes"],
    }
    for option, given in refused.items():
        if given:
            raise LabError(
                f"{option} is not possible with a stack, whose template sets the nodes up"
            )
    if document["fence_agent"] != "fence_ec2_instance":
        raise LabError("a stack fences with fence_ec2_instance: run 'make', and omit --fence-agent")
    if not shutil.which("dpkg-deb"):
        raise LabError("a stack needs a host with Debian, as its template does")


def prepare(state: State, topology: Topology) -> None:
    """Write the files that Debian's packages leave in the nodes' own directories."""
    for name in topology.nodes:
        directory = state.node(name) / "etc-corosync"
        directory.mkdir()
        shutil.copy(DEFAULT_CLUSTER, directory)


def wait_created(control: Control) -> None:
    """Wait until the stack is complete. Raises LabError with the reason if it fails."""

    def ended() -> dict[str, Any] | None:
        stack = control.stack()
        return None if stack["status"] == "CREATE_IN_PROGRESS" else stack

    stack = until(ended, CREATE_TIMEOUT_S, "the stack", interval_s=0.5)
    if stack["status"] != "CREATE_COMPLETE":
        raise LabError(f"{stack['status']}: {stack['reason']}")
