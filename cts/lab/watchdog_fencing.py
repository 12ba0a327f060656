# SPDX-License-Identifier: GPL-2.0-or-later
"""Configures a cluster to fence by watchdog: alone, or as the second level after EC2.

All values come from the installed script, the example of corosync.conf and a recorded configuration.
"""

import re
import shutil
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Collection
from dataclasses import dataclass
from functools import cached_property

from lab import node, watchdog
from lab.state import CLEAN_ENV, EXAMPLES, REPOSITORY, TEMPLATES, LabError, State

NODE_SCRIPT = REPOSITORY / "agents" / "watchdog" / "watchdog"
COROSYNC_CONF = EXAMPLES / "watchdog-corosync.conf"
BOTH_LEVELS = "watchdog-ec2.xml"
# The node's /etc/systemd/system, in its directory.
UNIT_FILES = "etc-systemd-system"
# The directory in State.watchdog(NODE) below which NODE_SCRIPT writes.
STAGED = "staged"


def ready_configuration(name: str) -> ET.Element:
    return ET.parse(TEMPLATES / name).getroot()


@dataclass(frozen=True)
class WatchdogFencing:
    """The settings of one cluster."""

    nodes: Collection[str]
    token_ms: int | None  # None is Corosync's default
    after_ec2: bool

    @cached_property
    def _first_level(self) -> dict[str, str]:
        """The options of fence_ec2_instance in the ready configuration."""
        device = _find(ready_configuration(BOTH_LEVELS), ".//*[@type='fence_ec2_instance']")
        pairs = device.iterfind("instance_attributes/nvpair")
        return {pair.attrib["name"]: pair.attrib["value"] for pair in pairs}

    @cached_property
    def values(self) -> dict[str, int]:
        """The output of `watchdog values`, such as start_delay."""
        printed = re.findall(r"^(\w+)=(\d+)", self._run("values"), re.MULTILINE)
        return {name: int(value) for name, value in printed}

    @cached_property
    def properties(self) -> dict[str, str]:
        """The cluster properties that `watchdog values` decides."""
        printed = dict(re.findall(r"^(\w+)=(\w+)", self._run("values"), re.MULTILINE))
        names = ("stonith-watchdog-timeout", "stonith-timeout", "no-quorum-policy")
        return {name: printed[name.replace("-", "_")] for name in names}

    def _run(self, command: str, **environment: str) -> str:
        argv = ["sh", str(NODE_SCRIPT), command, f"nodes={len(self.nodes)}"]
        if self.token_ms:
            argv.append(f"token={self.token_ms}")
        if self.after_ec2:
            seconds = self._first_level["next_level_after"].removesuffix("s")
            argv.append(f"next_level_after={seconds}")
        done = subprocess.run(
            argv, env=CLEAN_ENV | environment, capture_output=True, text=True, check=False
        )
        if done.returncode != 0:
            raise LabError(done.stderr.strip())
        return done.stdout

    def device_settings(self) -> str:
        """Return the additional lines of the section quorum.device in corosync.conf."""
        timeout_ms = self.values["device_timeout_ms"]
        (heuristics,) = re.findall(r"\n *heuristics \{[^}]*\}", COROSYNC_CONF.read_text())
        return f"\n        timeout: {timeout_ms}\n        sync_timeout: {timeout_ms}{heuristics}"

    def add_to_cib(self, text: str) -> str:
        """Return a CIB with fencing by watchdog. Its devices fence-NODE become the first level."""
        cib = ET.fromstring(text)
        properties = _find(cib, ".//cluster_property_set")
        for name, value in self.properties.items():
            _set(properties, name, value)
        if self.after_ec2:
            ready = ready_configuration(BOTH_LEVELS)
            _find(cib, ".//resources").append(_find(ready, ".//primitive[@id='watchdog']"))
            levels = ET.SubElement(_find(cib, "configuration"), "fencing-topology")
            for target in self.nodes:
                options = _find(cib, f".//primitive[@id='fence-{target}']/instance_attributes")
                for name, value in self._first_level.items():
                    _set(options, name, value)
                for index, device in (("1", f"fence-{target}"), ("2", "watchdog")):
                    level = {"target": target, "index": index, "devices": device}
                    ET.SubElement(levels, "fencing-level", level, id=f"level-{target}-{index}")
        return ET.tostring(cib, encoding="unicode")

    def prepare(self, state: State) -> None:
        """Configure and enable sbd on the nodes. The drop-in files wait for delay_next_starts()."""
        for name in self.nodes:
            staged = state.watchdog(name) / STAGED
            (staged / "etc").mkdir(parents=True)
            (staged / "etc/default").symlink_to(state.node(name) / watchdog.DEFAULTS)
            self._run("install", DESTDIR=str(staged))
            # This is the file that `systemctl enable sbd` creates.
            enabled = state.node(name) / UNIT_FILES / "corosync.service.requires/sbd.service"
            enabled.parent.mkdir(parents=True)
            enabled.touch()


def delay_next_starts(state: State, name: str) -> None:
    """Install the drop-in files that delay Corosync. The first start of a lab needs no delay."""
    staged = state.watchdog(name) / STAGED / "etc/systemd/system"
    shutil.copytree(staged, node.path_in(state, name, "/etc/systemd/system"), dirs_exist_ok=True)


def _find(parent: ET.Element, path: str) -> ET.Element:
    (found,) = parent.findall(path)
    return found


def _set(pairs: ET.Element, name: str, value: str) -> None:
    pair = pairs.find(f"nvpair[@name='{name}']")
    if pair is None:
        pair = ET.SubElement(pairs, "nvpair", id=f"{pairs.get('id')}-{name}", name=name)
    pair.set("value", value)
