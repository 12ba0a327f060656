# SPDX-License-Identifier: GPL-2.0-or-later
"""Breaks things on a node. Each function first registers how its change is undone."""

import contextlib
import os
import signal
import time
import urllib.parse
import uuid
from functools import partial
from typing import Any, Dict, List, Tuple

from acceptance.remote import aws, node, processes, recovery
from acceptance.remote.commands import Failed, attempt, run

TABLE = "ocf_aws_acceptance"
# The kernel removes the elements of the set after their timeout, which ends the cut even if this
# program is killed.
_RULES = """
table inet {table} {{
    set active {{
        type nf_proto; flags timeout
        elements = {{ ipv4 timeout {seconds}s, ipv6 timeout {seconds}s }}
    }}
    chain incoming {{
        type filter hook input priority -10
        meta nfproto != @active return
        {incoming}
    }}
    chain outgoing {{
        type filter hook output priority -10
        meta nfproto != @active return
        {outgoing}
    }}
}}
"""
_NEIGHBOURS = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } return"
_EXPERIMENT_ENDED = ("completed", "stopped", "failed", "cancelled")


# --- the cluster ---------------------------------------------------------------------------------


def standby() -> None:
    """Move all resources away. The attribute is not part of the configuration."""
    name = run("crm_node", "--name").strip()
    attribute = ("crm_attribute", "--node", name, "--name", "standby", "--lifetime", "reboot")
    recovery.later(partial(run, *attribute, "--delete"))
    run(*attribute, "--update", "on")


def operate(*argv: str) -> Tuple[int, str]:
    """Run a command of ocf-aws, which removes its own constraints. Its output becomes one line."""
    code, output = attempt(*argv, timeout_s=recovery.timeout_s())
    return code, " ".join(output.split())


def stop_cluster() -> None:
    """Leave the cluster cleanly. The recovery starts it again."""
    for unit in ("pacemaker", "corosync"):
        run("systemctl", "stop", unit, timeout_s=recovery.timeout_s())


def _probe_if_unnoticed() -> None:
    """Make the cluster find a fault that no monitor has reported."""
    seen = recovery.status()
    if seen is not None and all(failure.degraded for failure in seen.failures):
        run("crm_resource", "--refresh", "--node", run("crm_node", "--name").strip())


def expect_repair() -> None:
    """Announce a fault that the cluster must repair on this node."""
    recovery.later(_probe_if_unnoticed)


def kill_listeners(port: int, resource: processes.Resource) -> None:
    """Kill the processes of a resource that listen on a port."""
    pids = {
        one["pid"] for one in node.listeners([resource]) if one["port"] == port and one["owner"]
    }
    if not pids:
        raise Failed(f"no process of {resource['id']} listens on port {port}")
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(int(pid), signal.SIGKILL)


def remove_address(address: str) -> None:
    length, interface = node.addresses()[address]
    run("ip", "address", "delete", f"{address}/{length}", "dev", interface)


def take_over(resource: str, overrides: List[str]) -> None:
    """Point a resource's routes, address or record at this node, without the cluster."""
    command = ("crm_resource", "--resource", resource, "--force")
    try:
        run(*command, "--force-start", *overrides)
    finally:
        run(*command, "--force-stop", *overrides)


# --- the network ---------------------------------------------------------------------------------


def end_cut() -> None:
    run("nft", "-f", "-", stdin=f"add table inet {TABLE}\ndelete table inet {TABLE}\n")


def _cut(seconds: float, incoming: List[str], outgoing: List[str]) -> None:
    end_cut()
    rules = {"incoming": "\n".join(incoming), "outgoing": "\n".join(outgoing)}
    run("nft", "-f", "-", stdin=_RULES.format(table=TABLE, seconds=int(seconds), **rules))


def _end_cut_after_fencing() -> None:
    """If the cut ended while both sides are fencing, each could stop the other."""
    while "expires" in attempt("nft", "list", "set", "inet", TABLE, "active")[1]:
        seen = recovery.status()
        if seen and seen.has_quorum and not seen.unclean and seen.online != set(seen.nodes):
            break
        time.sleep(1)
    end_cut()


def _match(side: str, address: str) -> str:
    return f"{'ip6' if ':' in address else 'ip'} {side} {address}"


def isolate(seconds: float) -> None:
    """Drop all packets but those of ssh."""
    port = int(os.environ["SSH_CONNECTION"].split()[3])
    recovery.later(_end_cut_after_fencing)
    _cut(
        seconds,
        ["iif lo return", f"tcp dport {port} return", _NEIGHBOURS, "drop"],
        ["oif lo return", f"tcp sport {port} return", _NEIGHBOURS, "drop"],
    )


def cut_peers(seconds: float) -> None:
    """Drop all packets between this node and the other nodes."""
    peers = node.peer_addresses()
    recovery.later(_end_cut_after_fencing)
    _cut(
        seconds,
        [_match("saddr", peer) + " drop" for peer in peers],
        [_match("daddr", peer) + " drop" for peer in peers],
    )


def cut_api(seconds: float, region: str) -> None:
    """Drop root's new HTTPS connections: the addresses of AWS's endpoints change too often for a
    narrower rule. Open connections, such as that of Session Manager, go on.
    """
    url = urllib.parse.urlsplit(aws.proxy() or aws.endpoint("ec2", region))
    port = url.port or (80 if url.scheme == "http" else 443)
    recovery.later(end_cut)
    _cut(seconds, [], [f"meta skuid 0 tcp dport {port} tcp flags & (syn | ack) == syn drop"])


def cut_metadata(seconds: float) -> None:
    recovery.later(end_cut)
    services = ("169.254.169.254", "fd00:ec2::254")
    _cut(seconds, [], [_match("daddr", address) + " tcp dport 80 drop" for address in services])


# --- AWS Fault Injection Service -----------------------------------------------------------------


def experiment_state(region: str, experiment: str) -> Dict[str, str]:
    """Return the "status" of an experiment, and its "reason"."""
    return aws.fis(region, f"GET /experiments/{experiment}")["experiment"]["state"]


def _stop_experiment(region: str, experiment: str) -> None:
    state = experiment_state(region, experiment)["status"]
    if state not in _EXPERIMENT_ENDED:
        if state != "stopping":
            aws.fis(region, f"DELETE /experiments/{experiment}")
        raise Failed(f"the experiment {experiment} has not ended yet")


def start_experiment(region: str, template: Dict[str, Any]) -> str:
    """Start an experiment from a temporary template, and return its id."""
    token = {"clientToken": str(uuid.uuid4())}
    created = aws.fis(region, "POST /experimentTemplates", dict(template, **token))
    name = created["experimentTemplate"]["id"]
    recovery.later(partial(aws.fis, region, f"DELETE /experimentTemplates/{name}"))
    started = aws.fis(region, "POST /experiments", dict(token, experimentTemplateId=name))
    experiment = started["experiment"]["id"]
    recovery.later(partial(_stop_experiment, region, experiment))
    return experiment
