# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads facts of a node. Nothing here changes it."""

import glob
import json
import os
import re
import socket
from typing import Any, Dict, List, Optional, Tuple

from acceptance.remote import processes, status
from acceptance.remote.commands import Failed, attempt, read, run

_LOCAL = ("127.", "[::1]", "169.254.", "[fd00:ec2:", "[::ffff:127.")


def crm_mon() -> Optional[str]:
    """Return the XML of crm_mon; None if no cluster runs on this node."""
    code, output = attempt(*status.COMMAND, timeout_s=10)
    return output if code == 0 else None


def configuration() -> str:
    return run("cibadmin", "--query", "--scope", "configuration")


def boot() -> str:
    """Return a text that changes with each boot of a machine or container."""
    started = read("/proc/1/stat").rpartition(")")[2].split()[19]
    return read("/proc/sys/kernel/random/boot_id") + " " + started


def _corosync_keys() -> Dict[str, str]:
    return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", run("corosync-cmapctl"), re.MULTILINE))


def _pauses_s() -> Optional[List[float]]:
    """Return the pauses that Corosync has recorded; None for Corosync 2, which has no statistics."""
    code, output = attempt("corosync-cmapctl", "-m", "stats")
    delays = re.findall(r"^stats\.schedmiss\.\d+\.delay \(\w+\) = (.*)$", output, re.MULTILINE)
    return [float(delay) / 1000 for delay in delays] if code == 0 and "stats." in output else None


def facts() -> Dict[str, Any]:
    """Return the name, versions, Corosync's times in seconds, and the watchdog of this node."""
    name = run("crm_node", "--name").strip()
    keys = _corosync_keys()
    system = re.search(r'^PRETTY_NAME="?([^"\n]*)', read("/etc/os-release"), re.MULTILINE)
    root = os.environ.get("OCF_ROOT", "/usr/lib/ocf")
    _code, metadata = attempt(root + "/resource.d/aws/route-table-vip", "meta-data")
    version = re.search(r'<resource-agent [^>]*version="([^"]*)"', metadata)
    drivers = [read(path) for path in sorted(glob.glob("/sys/class/watchdog/*/identity"))]
    return {
        "name": name,
        "system": system.group(1) if system else "",
        "kernel": os.uname().release,
        "pacemaker": run("crm_mon", "--version").splitlines()[0],
        "agents": version.group(1) if version else "",
        "token_s": int(keys["runtime.config.totem.token"]) / 1000,
        "consensus_s": int(keys["runtime.config.totem.consensus"]) / 1000,
        "pauses_s": _pauses_s(),
        "watchdogs": drivers or glob.glob("/dev/watchdog"),
        "has_softdog": attempt("modinfo", "softdog")[0] == 0,
        "has_nft": attempt("nft", "--version")[0] == 0,
    }


def peer_addresses() -> List[str]:
    """Return the addresses at which Corosync reaches the other nodes."""
    keys = _corosync_keys()
    own = "nodelist.node." + keys["nodelist.local_node_pos"] + "."
    hosts = [
        value
        for key, value in keys.items()
        if re.match(r"nodelist\.node\.\d+\.ring\d+_addr$", key) and not key.startswith(own)
    ]
    return sorted({str(found[4][0]) for host in hosts for found in socket.getaddrinfo(host, None)})


def addresses() -> Dict[str, Tuple[str, str]]:
    """Return the prefix length and the interface of each address."""
    found = re.findall(
        r"^\d+: (\S+)\s+inet6? (\S+)/(\d+)", run("ip", "-o", "address"), re.MULTILINE
    )
    return {address: (length, interface) for interface, address, length in found}


def listeners(resources: List[processes.Resource]) -> List[Dict[str, Any]]:
    """Return each process with a TCP port that other machines can reach: its "port", "pid" and
    "program", and its "owner" among these resources or None. The kernel has an empty pid.
    """
    found = []
    for line in run("ss", "--listening", "--tcp", "--numeric", "--processes").splitlines()[1:]:
        address, _, port = line.split()[3].rpartition(":")
        if address.startswith(_LOCAL):
            continue
        for program, pid in re.findall(r'\("([^"]*)",pid=(\d+)', line) or [("", "")]:
            owner = processes.owner(pid, resources) if pid else None
            found.append({"port": int(port), "pid": pid, "program": program, "owner": owner})
    return found


def check(language: str) -> Dict[str, Any]:
    """Return the answer of `ocf-aws check`."""
    locale = "ja_JP.UTF-8" if language == "ja" else "C"
    _, output = attempt("env", "LC_ALL=" + locale, "ocf-aws", "check", "--json")
    try:
        return json.loads(output)
    except ValueError:
        raise Failed("ocf-aws check: " + output.strip()) from None
