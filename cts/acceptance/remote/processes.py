# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the resource to which a process belongs.

Pacemaker does not know the processes of a resource. A process belongs to one only if it, or one of
its ancestors, has a mark that the resource's agent or systemd has left. A port or a name is no mark.
"""

import os
import re
from typing import Any, Dict, Iterator, List, Optional

from acceptance.remote.commands import attempt, read

# A resource has "id", "standard", "agent" and "parameters".
Resource = Dict[str, Any]


def _nginx_pid_file(parameters: Dict[str, str]) -> str:
    built = dict(
        re.findall(r"--([a-z-]+)=(\S+)", attempt(parameters.get("httpd", "nginx"), "-V")[1])
    )
    settings = read(parameters.get("configfile") or built.get("conf-path", ""))
    found = re.search(r"^\s*pid\s+\"?([^\s;\"]+)", settings, re.MULTILINE)
    return found.group(1) if found else built.get("pid-path", "")


def _pid_file(resource: Resource) -> str:
    agent, parameters = resource["agent"], resource["parameters"]
    if agent in ("pgsql", "pgsqlms", "postgresql") and resource["standard"] == "ocf":
        data = parameters.get("datadir") or parameters.get("pgdata", "/var/lib/pgsql/data")
        return data + "/postmaster.pid"
    if agent == "nginx":
        return _nginx_pid_file(parameters)
    default = f"/run/anything_{resource['id']}.pid" if agent == "anything" else ""
    return parameters.get("pidfile") or parameters.get("pid") or default


def _has_mark(pid: str, resource: Resource) -> bool:
    parameters = resource["parameters"]
    name = parameters.get("unit") if resource["agent"] == "generic-service" else None
    if name or resource["standard"] != "ocf":
        unit = re.escape(re.sub(r"\.service$", "", name or resource["agent"]))
        return bool(re.search(rf"/{unit}\.service(/|$)", read(f"/proc/{pid}/cgroup"), re.MULTILINE))
    entries = read(f"/proc/{pid}/environ").split("\0")
    environment = {name: value for name, _, value in (one.partition("=") for one in entries)}
    if environment.get("OCF_RESOURCE_INSTANCE", "").partition(":")[0] == resource["id"]:
        return True
    if resource["agent"] == "SAPInstance":
        arguments = read(f"/proc/{pid}/cmdline").split("\0")
        profiles = [os.path.basename(one) for one in arguments if one.startswith("pf=")]
        return parameters.get("InstanceName") in profiles
    if resource["agent"] in ("SAPHana", "SAPHanaController"):
        instance = (environment.get("SAPSYSTEMNAME", ""), environment.get("TINSTANCE", ""))
        return instance == (parameters.get("SID"), parameters.get("InstanceNumber"))
    return read(_pid_file(resource)).split()[:1] == [pid]


def _lineage(pid: str) -> Iterator[str]:
    """Yield a process and its ancestors, but not process 1."""
    while int(pid) > 1:
        yield pid
        fields = read(f"/proc/{pid}/stat").rpartition(")")[2].split()
        pid = fields[1] if fields else "0"


def owner(pid: str, resources: List[Resource]) -> Optional[str]:
    """Return the id of the resource to which a process belongs; None if it is none of these."""
    for member in _lineage(pid):
        for resource in resources:
            if _has_mark(member, resource):
                return resource["id"]
    return None
