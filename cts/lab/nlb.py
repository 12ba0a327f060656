# SPDX-License-Identifier: GPL-2.0-or-later
"""Network Load Balancers that forward real packets, by HAProxy.

A balancer has one address in each of its subnets, like the nodes of a balancer on AWS. Each address
has its own backend for each target group and checks the targets from that address. Each target is
also an unchecked backup server: a backend without a healthy target fails open. Targets are added
and removed while HAProxy runs. A change of listeners or health checks starts a new process, which
takes over the health of the targets.
"""

import logging
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from lab.aws.balancer_dns import cross_zone
from lab.balancer_flows import Flow, forget, idle_times
from lab.haproxy import HAProxy, Key, quote
from lab.state import LabError, State
from lab.topology import Balancer, Eni, Topology

log = logging.getLogger(__name__)

POLL_S = 0.2
# AWS forgets a TCP flow after this idle time. HAProxy's timeouts tell the client, so they are longer.
IDLE_S = 350
# HAProxy's command that ends all sessions of a server spares those that the client has half closed.
# They would keep a removed server, which could not be added again, until this timeout.
HALF_CLOSED_S = 3
OPEN = ".open"
_UNHEALTHY_ENDS = "target_health_state.unhealthy.connection_termination.enabled"
_PROXY_PROTOCOL = "proxy_protocol_v2.enabled"
_DRAINED_ENDS = "deregistration_delay.connection_termination.enabled"

# Values of HAProxy's check_status: no result yet, success, and the failures that AWS distinguishes.
_PASSED_OR_UNKNOWN = ("", "UNK", "INI", "L4OK", "L6OK", "L7OK", "L7OKC")
_TIMEOUTS = ("L4TOUT", "L6TOUT", "L7TOUT")


class Health(NamedTuple):
    """State, reason and description of a target, as in DescribeTargetHealth."""

    state: str
    reason: str | None = None
    description: str | None = None


HEALTHY = Health("healthy")
CHECKING = Health("initial", "Elb.InitialHealthChecking", "Initial health checks in progress")
FAILED = Health("unhealthy", "Target.FailedHealthChecks", "Health checks failed")
TIMED_OUT = Health("unhealthy", "Target.Timeout", "Request timed out")
DRAINING = Health(
    "draining", "Target.DeregistrationInProgress", "Target deregistration is in progress"
)
BROKEN = Health(
    "unavailable",
    "Elb.InternalError",
    "Target health is unavailable due to an internal error",
)


@dataclass(frozen=True)
class Target:
    """A target of a target group, with the names of both."""

    group: str
    id: str
    group_name: str
    node: str | None


@dataclass(frozen=True)
class Server:
    """A target as a server of HAProxy; `check` has the options of its health check."""

    target: Target
    address: str
    check: str
    draining: bool
    ends_when_drained: bool
    ends_when_unhealthy: bool = True


@dataclass(frozen=True)
class Plan:
    """The wanted configuration of one balancer's HAProxy: frontends, backends by name, and their
    servers.

    An empty plan means that no HAProxy runs.
    """

    frontends: str = ""
    backends: dict[str, str] = field(default_factory=dict)
    servers: dict[Key, Server] = field(default_factory=dict)
    binds: dict[str, str] = field(default_factory=dict)  # ADDRESS:PORT of each frontend

    @property
    def active(self) -> dict[Key, Server]:
        """The servers that are health-checked."""
        return {key: server for key, server in self.servers.items() if not server.draining}

    def differs_only_in_servers(self, other: Plan) -> bool:
        """Return whether the two plans differ at most in their servers, which can change at run
        time.
        """
        return (self.frontends, self.backends) == (other.frontends, other.backends)

    def config(self, servers: dict[Key, str]) -> str:
        """Return the text of HAProxy's configuration with these initial servers."""
        text = self.frontends
        for backend, options in self.backends.items():
            text += f"\nbackend {backend}\n{options}"
            for (of, name), definition in servers.items():
                if of == backend:
                    text += f"    server {name} {definition}\n"
        return text


# --- the plan of a balancer ----------------------------------------------------------------


def plan(balancer: Balancer, region: dict[str, Any]) -> Plan:
    """Return the plan of a balancer for a region's snapshot.

    Raises LabError if the lab does not support the configuration.
    """
    entries = [item for item in region["load_balancers"] if item["id"] == balancer.id]
    groups = {group["id"]: group for group in region["target_groups"]}
    # A listener of a Network Load Balancer has one target group.
    listeners = [
        (listener["port"], groups[listener["target_groups"][0]])
        for entry in entries
        for listener in entry["listeners"]
        if listener["protocol"] == "TCP" and listener["target_groups"][0] in groups
    ]
    if not listeners:
        return Plan()
    used = {group["id"]: group for _port, group in listeners}
    frontends = _defaults()
    backends: dict[str, str] = {}
    servers: dict[Key, Server] = {}
    binds: dict[str, str] = {}
    for eni in balancer.enis:
        place = eni.subnet.name
        for port, group in listeners:
            name = f"{port}.{place}"
            binds[name] = f"{eni.ip}:{port}"
            frontends += _frontend(name, binds[name], _backend(group, eni))
        for group in used.values():
            backends[_backend(group, eni)] = _options(eni.ip, group)
            cross = cross_zone(entries[0], group)
            servers |= {
                (_backend(group, eni), f"{target['id']}.{target['serial']}"): server
                for target, server in _servers(region, eni.subnet.id, group, cross)
            }
    return Plan(frontends, backends, servers, binds)


def _backend(group: dict[str, Any], eni: Eni) -> str:
    return f"{group['name']}.{eni.subnet.name}"


def _servers(
    region: dict[str, Any], subnet: str, group: dict[str, Any], cross_zone: bool
) -> Iterator[tuple[dict[str, Any], Server]]:
    """Return the targets that the balancer's address in a subnet uses."""
    zones = {item["id"]: item["az"] for item in region["subnets"]}
    primary = {
        eni["instance"]: eni
        for eni in region["enis"]
        if eni["instance"] and eni["device_index"] == 0
    }
    for target in group["targets"]:
        eni = primary.get(target["id"])
        if eni is None or target["use"] == "unused":
            continue
        if cross_zone or zones[eni["subnet"]] == zones[subnet]:
            yield target, _server(group, target, eni["ips"][0])


def _defaults() -> str:
    return f"""\
defaults
    mode tcp
    retries 0
    timeout client {2 * IDLE_S}s
    timeout server {2 * IDLE_S}s
    timeout server-fin {HALF_CLOSED_S}s
    timeout connect 10s
"""


def _frontend(name: str, bind: str, backend: str) -> str:
    return f"""
frontend {name}
    bind {bind}
    default_backend {backend}
"""


def _options(address: str, group: dict[str, Any]) -> str:
    """Return the options of a backend without its servers. Raises LabError."""
    check = group["health_check"]
    lines = ["balance roundrobin", "option allbackups", f"source {address}"]
    # This comment makes the text differ when the options of the servers differ.
    lines.append(f"# {_check_options(group)}")
    lines.append(f"timeout connect {check['timeout_s']}s")
    lines.append(f"timeout check {check['timeout_s']}s")
    if check["protocol"] not in ("TCP", "HTTP"):
        raise LabError(
            f"target group '{group['name']}': the lab does not support health checks by "
            f"{check['protocol']}, only by TCP and HTTP"
        )
    if check["protocol"] == "TCP":
        # HAProxy's default check resets the connection before the target's program can accept it.
        lines += ["option tcp-check", f"tcp-check connect linger{_proxy(group, ' send-proxy')}"]
    else:
        lines.append("option httpchk")
        lines.append(
            f"http-check send meth GET uri {quote(check['path'])} ver HTTP/1.1 "
            f"hdr Host {address} hdr User-Agent ELB-HealthChecker/2.0"
        )
        lines.append(f"http-check expect status {check['codes']}")
    return "".join(f"    {line}\n" for line in lines)


def _check_options(group: dict[str, Any]) -> str:
    check = group["health_check"]
    options = f"inter {check['interval_s']}s rise {check['healthy']} fall {check['unhealthy']}"
    return options + _proxy(group, " check-send-proxy")


def _proxy(group: dict[str, Any], options: str) -> str:
    """Return the options if connections and health checks begin with a proxy protocol header."""
    return options if group["attributes"][_PROXY_PROTOCOL] == "true" else ""


def _server(group: dict[str, Any], target: dict[str, Any], address: str) -> Server:
    return Server(
        Target(group["id"], target["id"], group["name"], target["node"]),
        f"{address}:{target['port']}{_proxy(group, ' send-proxy-v2')}",
        f"check port {target['check_port']} {_check_options(group)}",
        target["use"] == "draining",
        group["attributes"][_DRAINED_ENDS] == "true",
        group["attributes"][_UNHEALTHY_ENDS] == "true",
    )


# --- target health --------------------------------------------------------------------------


def target_health(row: dict[str, str], before: Health | None) -> Health:
    """Return the health of a server from its row of HAProxy's statistics and its previous health."""
    status = row["check_status"].removeprefix("* ")
    if row["status"].startswith("UP"):
        return HEALTHY
    if status in _PASSED_OR_UNKNOWN:
        # Not enough checks have passed yet, or none has run in a new process.
        if before is None:
            return CHECKING
        return {HEALTHY: FAILED, BROKEN: CHECKING}.get(before, before)
    if status in _TIMEOUTS:
        return TIMED_OUT
    if status == "L7STS":
        text = f"Health checks failed with these codes: [{row['check_code']}]"
        return Health("unhealthy", "Target.ResponseCodeMismatch", text)
    return FAILED


def combine_health(states: list[Health], before: Health | None) -> Health:
    """Combine the results of a balancer's addresses: the state changes when all of them agree."""
    if len({health.state for health in states}) == 1:
        return states[0]
    return before or CHECKING


# --- running balancers -----------------------------------------------------------------------


class _RunningBalancer:
    """The HAProxy of one balancer."""

    def __init__(self, balancer: Balancer, state: State):
        self.balancer = balancer
        self._haproxy = HAProxy(state, balancer.name)
        self._namespace = state.netns(balancer.name)
        self._next_idle = time.monotonic() + IDLE_S  # no connection expires earlier
        self._plan = Plan()
        # Servers that are draining, and whether their connections end when draining ends.
        self._drained: dict[Key, bool] = {}
        self._states: dict[Key, Health] = {}
        self._targets: dict[Target, Health] = {}
        self._trouble: str | None = None

    def change_plan(self, wanted: Plan) -> None:
        """Change to a new plan. Raises LabError when HAProxy refuses it or has died."""
        if self._plan.frontends and not self._haproxy.alive:
            raise LabError(self._haproxy.last_output())
        if not wanted.frontends:
            self._haproxy.stop()
        elif not wanted.differs_only_in_servers(self._plan):
            self._replace_process(wanted)
        self._plan = wanted

    def _replace_process(self, wanted: Plan) -> None:
        """Start a new HAProxy process, in which healthy targets receive connections immediately."""
        healthy = [key for key in wanted.active if self._states.get(key) == HEALTHY]
        servers = {
            _backup_key(key): f"{server.address} backup" for key, server in wanted.active.items()
        }
        for key in healthy:
            server = wanted.servers[key]
            servers[key] = f"{server.address} {server.check}"
        self._haproxy.configure(wanted.config(servers))
        for key in healthy:
            # Otherwise a single failed check would make the target unhealthy.
            self._haproxy.command(f"set server {'/'.join(key)} health up")
        self._drained.clear()

    def update(self) -> dict[Target, Health]:
        """Apply the plan's servers and return the health of the targets."""
        if not self._plan.frontends:
            return {}
        rows, trouble = {}, None
        try:
            if not self._haproxy.alive:
                raise LabError(self._haproxy.last_output())
            rows = self._converge()
            self._forget_unhealthy(rows)
            self._forget_idle()
        except (OSError, LabError) as error:
            trouble = str(error)
            if trouble != self._trouble:
                log.error("load balancer %s: %s", self.balancer.load_balancer, trouble)
        self._trouble = trouble
        self._states = {
            key: self._health(key, server, rows) for key, server in self._plan.servers.items()
        }
        found: dict[Target, list[Health]] = {}
        for key, server in self._plan.servers.items():
            found.setdefault(server.target, []).append(self._states[key])
        self._targets = {
            target: combine_health(states, self._targets.get(target))
            for target, states in found.items()
        }
        return self._targets

    def _forget_unhealthy(self, rows: dict[Key, dict[str, str]]) -> None:
        """Forget the connections of targets that have just failed, unless their backend fails open.

        Source: "Health checks for Network Load Balancer target groups". It promises no reset when
        another target becomes healthy later, so there is none.
        """
        active = self._plan.active
        healthy = {
            key for key in active if key in rows and target_health(rows[key], None) == HEALTHY
        }
        served = {backend for backend, _name in healthy}
        failed = {
            key
            for key in active.keys() - healthy
            if self._states.get(key) == HEALTHY
            and active[key].ends_when_unhealthy
            and key[0] in served
        }
        if failed:
            flows = [
                Flow(self._plan.binds[frontend], client)
                for client, frontend, key in self._haproxy.sessions()
                if _checked_key(key) in failed
            ]
            forget(self._namespace, flows)

    def _forget_idle(self) -> None:
        """Forget the clients' connections that have carried no data for IDLE_S."""
        now = time.monotonic()
        if now < self._next_idle:
            return
        binds = self._plan.binds.values()
        idle = {flow: s for flow, s in idle_times(self._namespace).items() if flow.local in binds}
        forget(self._namespace, [flow for flow, s in idle.items() if s >= IDLE_S])
        self._next_idle = now + IDLE_S - max((s for s in idle.values() if s < IDLE_S), default=0)

    def _health(self, key: Key, server: Server, rows: dict[Key, dict[str, str]]) -> Health:
        if server.draining:
            return DRAINING
        if self._trouble:
            return BROKEN
        before = self._states.get(key)
        return target_health(rows[key], before) if key in rows else before or CHECKING

    def stop(self) -> None:
        """End HAProxy."""
        self._haproxy.stop()

    def _converge(self) -> dict[Key, dict[str, str]]:
        """Add and remove servers. A server with open connections is removed by a later call.

        Returns HAProxy's rows from before the changes.
        """
        rows = self._haproxy.servers()
        for key, row in rows.items():
            # A server in maintenance was to be removed, but may be in the plan again: remove it
            # first.
            if _checked_key(key) not in self._plan.servers or row["status"] == "MAINT":
                self._remove(key, row)
        for key, server in self._plan.servers.items():
            if server.draining:
                self._drain(key, server, rows)
                continue
            if key not in rows:
                self._add(key, server)
            if _backup_key(key) not in rows:
                self._add_unchecked(_backup_key(key), server)
        return rows

    def _add(self, key: Key, server: Server) -> None:
        """Add a server that receives no connections until its checks have passed."""
        name = "/".join(key)
        self._haproxy.command(
            f"add server {name} {server.address} weight 0 {server.check}",
            answer="New server registered.",
        )
        # HAProxy considers a new server healthy. Without weight it gets no connections meanwhile.
        self._haproxy.command(
            f"enable health {name}",
            f"set server {name} state ready",
            f"set server {name} health down",
            f"set server {name} weight 1",
        )

    def _add_unchecked(self, key: Key, server: Server) -> None:
        name = "/".join(key)
        self._haproxy.command(
            f"add server {name} {server.address} backup", answer="New server registered."
        )
        self._haproxy.command(f"set server {name} state ready")

    def _drain(self, key: Key, server: Server, rows: dict[Key, dict[str, str]]) -> None:
        """Accept no new connections for a server; existing ones continue."""
        if key in self._drained:
            return
        for name in (key, _backup_key(key)):
            if name in rows:
                self._haproxy.command(f"set server {'/'.join(name)} state drain")
        self._drained[key] = server.ends_when_drained

    def _remove(self, key: Key, row: dict[str, str]) -> None:
        """Remove a server. After draining its connections may continue, and then it stays."""
        if row["scur"] != "0" and not self._drained.get(_checked_key(key), True):
            return
        name = "/".join(key)
        if row["status"] != "MAINT":
            self._haproxy.command(f"set server {name} state maint")
        # Repeated in each call, because a connection that is being established is missed at first.
        self._haproxy.command(f"shutdown sessions server {name}")
        self._haproxy.try_command(f"del server {name}", "Server deleted.")


def _backup_key(key: Key) -> Key:
    """Return the key of the same server without checks, the backup."""
    return key[0], f"{key[1]}{OPEN}"


def _checked_key(key: Key) -> Key:
    """Return the key of the same server with checks."""
    return key[0], key[1].removesuffix(OPEN)


class Balancers:
    """All balancers of a lab, and the thread that updates them."""

    def __init__(self, topology: Topology, state: State):
        self._state = state
        self._running = [_RunningBalancer(item, state) for item in topology.balancers.values()]
        self._health: dict[Target, Health] = {}
        self._lock = threading.Lock()
        self._end = threading.Event()
        self._watcher = threading.Thread(target=self._watch, daemon=True)

    def apply(self, snapshot: dict[str, Any]) -> None:
        """Apply a snapshot of AWS's state. Raises LabError."""
        with self._lock:
            for running in self._running:
                region = snapshot["regions"][running.balancer.vpc.region]
                running.change_plan(plan(running.balancer, region))
            self._look()
            if self._running and not self._watcher.is_alive() and not self._end.is_set():
                self._watcher.start()

    def health(self, group: str, target: str) -> Health | None:
        """Return the result of the health checks of a target; None before the first one."""
        return next(
            (
                health
                for known, health in self._health.items()
                if (known.group, known.id) == (group, target)
            ),
            None,
        )

    def close(self) -> None:
        """Stop the thread and the balancers."""
        self._end.set()
        if self._watcher.is_alive():
            self._watcher.join()
        for running in self._running:
            running.stop()

    def _watch(self) -> None:
        while not self._end.wait(POLL_S):
            with self._lock:
                self._look()

    def _look(self) -> None:
        before = self._health
        now: dict[Target, Health] = {}
        for running in self._running:
            found = running.update()
            now |= found
            for target, health in found.items():
                self._record(running.balancer, target, before.get(target), health)
        for target, health in before.items():
            if target not in now:
                self._record(None, target, health, None)
        self._health = now

    def _record(
        self, balancer: Balancer | None, target: Target, old: Health | None, new: Health | None
    ) -> None:
        if old == new:
            return
        self._state.event(
            "health",
            load_balancer=balancer.load_balancer if balancer else None,
            target_group=target.group_name,
            target=target.node or target.id,
            old=old and old.state,
            new=new and new.state,
            reason=new and new.reason,
        )
