# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads an agent's metadata on this host, without AWS or a cluster."""

import os
import re
import subprocess
from dataclasses import dataclass
from xml.etree import ElementTree

from lab.handle import Lab
from lab.topology import PUBLIC_IP, SECONDARY, VIP, ZONE

from harness import postgresql_version
from harness.agent_runner import AGENTS, Outcome, ocf_environment

# Exit codes for wrong parameters, on this node or on all.
CONFIGURATION = (2, 6)
# Latin, Greek, Cyrillic, Hebrew, Arabic, Devanagari, Thai, Han, Hiragana, Hangul.
TEN_SCRIPTS = "\u00e9\u03b1\u0436\u05d0\u0639\u0939\u0e44\u6f22\u3042\ud55c"
# Sufficient parameters that match the lab: the required ones, and one of each choice.
REQUIRED = {
    "elastic-ip": {"public_ip": PUBLIC_IP},
    "generic-service": {
        "start": "touch /run/service-up",
        "stop": "rm -f /run/service-up",
        "check": "test -e /run/service-up",
    },
    "instance-health": {},
    "ipsec-tunnel": {"connection": "osaka"},
    "nlb-health-probe": {"port": "9000"},
    "postgresql": {"pgdata": "/srv/database", "bindir": postgresql_version.programs()},
    "route-table-vip": {"ip": VIP},
    "route53-record": {"name": f"db.{ZONE}", "zone": ZONE},
    "secondary-ip": {"ip": SECONDARY},
    "transit-gateway-vip": {"ip": VIP},
}
# Agents that do not call AWS.
WITHOUT_POLICY = {"generic-service", "instance-health", "ipsec-tunnel", "postgresql"}

# Keeps agents away from the host's own state directory and from Pacemaker's log.
HERE = {"HA_RSCTMP": "/proc/none", "PCMK_logfile": "none", "PCMK_logfacility": "none"}


def provide(lab: Lab, agent: str) -> None:
    """Give n1 what the agent needs to start with its REQUIRED parameters."""
    if agent == "postgresql":
        script = """[ -d "$0" ] || { install -d -o postgres "$0"
            runuser -u postgres -- env --chdir=/ "$1/initdb" --no-sync "$0"; }"""
        lab.exec("n1", "sh", "-ec", script, REQUIRED[agent]["pgdata"], REQUIRED[agent]["bindir"])


def run(agent: str, *arguments: str, **parameters: str) -> Outcome:
    """Run an agent on this host, without AWS or a cluster."""
    environment = {"PATH": os.environ["PATH"]}
    if parameters:
        environment |= ocf_environment(agent, *arguments[:1]) | HERE
        environment |= {f"OCF_RESKEY_{name}": value for name, value in parameters.items()}
    done = subprocess.run(
        [AGENTS / agent, *arguments],
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    return Outcome(" ".join(arguments), done.returncode, done.stdout, done.stderr)


@dataclass(frozen=True)
class Parameter:
    """One parameter in the metadata."""

    name: str
    type: str
    default: str | None

    @property
    def wrong(self) -> str | None:
        """Return a value that is invalid according to the metadata."""
        if self.type == "boolean":
            return "maybe"
        if self.type == "integer" or re.fullmatch(r"\d+(ms|s|min)?", self.default or ""):
            return "-1"
        if self.name.endswith("_url") or self.name.endswith("proxy"):
            return "ftp://nowhere"
        # The default of pgdba is the name of a user, and no choice.
        if re.fullmatch(r"[a-z]+", self.default or "") and self.name != "pgdba":
            return "no-such-choice"
        return None

    @property
    def only_tunes(self) -> bool:
        """Return whether a start uses the default instead of a wrong value."""
        is_duration = re.fullmatch(r"\d+(ms|s|min)?", self.default or "") is not None
        others = ("on_unknown", "on_drift", "reset_connections", "notify_")
        return (is_duration and self.name != "pgport") or self.name.startswith(others)


def metadata(agent: str) -> ElementTree.Element:
    return ElementTree.fromstring(run(agent, "meta-data").stdout)


def parameters(agent: str) -> list[Parameter]:
    return [
        Parameter(entry.attrib["name"], content.attrib["type"], content.get("default"))
        for entry in metadata(agent).iterfind("parameters/parameter")
        for content in entry.iterfind("content")
    ]
