# SPDX-License-Identifier: GPL-2.0-or-later
"""The services of the daemon that simulates AWS; lab.aws.__main__ starts it."""

import json
import logging
import math
import os
import socket
import ssl
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from lab import priority
from lab.aws import instances, pages, pki
from lab.aws.auth import Authorizer, CredentialStore
from lab.aws.changes import differences
from lab.aws.cloud import Cloud
from lab.aws.cloudformation.stack import Stack
from lab.aws.context import Context
from lab.aws.control import Control
from lab.aws.dns import NameServers
from lab.aws.endpoints import Endpoint, resolve
from lab.aws.faults import FaultTable
from lab.aws.gateway import Gateway
from lab.aws.httpd import Server, listen
from lab.aws.imds import Imds, RoleCredentials, Validity, Where
from lab.aws.lab_json import LabError
from lab.aws.power import Power
from lab.aws.propagation import Propagation
from lab.aws.seed import Seeder, stacks
from lab.aws.sts import Issuer, Sts
from lab.aws.turnover import Turnover

log = logging.getLogger(__name__)


def _write_json(path: Path, document: Any) -> None:
    """Write a file atomically."""
    temporary = path.with_suffix(".new")
    temporary.write_text(json.dumps(document, indent=2) + "\n")
    temporary.rename(path)


class Daemon:
    """All services of the daemon."""

    def __init__(self, state_dir: Path, standalone: bool) -> None:
        self.state_dir = state_dir
        self.issuer = Issuer()
        self._standalone = standalone
        self._niceness = priority.current()
        self._stop = threading.Event()
        self._servers: list[Server] = []
        self._events = (state_dir / "events.jsonl").open("a", buffering=1)
        lab = json.loads((state_dir / "lab.json").read_text())
        cloud = Cloud()
        seeder = Seeder(cloud, lab)
        seeder.check()
        endpoints = resolve(list(lab["regions"]), lab["api_net"], stacks.endpoints(lab))
        self.topology = seeder.build(endpoints)
        self.stack: Stack | None = None
        services = None
        if "stack" in lab:
            self.stack, services = stacks.build(cloud, self.topology)
        cloud.changed({"node": None, "service": None, "action": "seed"})
        self._dataplane = None if standalone else self._make_dataplane()
        if self._dataplane is not None:
            cloud.target_health = self._dataplane.target_health
        cloud.subscribe(self._changed)
        # A client in the internet is not an instance.
        self.machines = {
            name: machine
            for group in ("nodes", "clients")
            for name, machine in self.topology.get(group, {}).items()
            if "instance" in machine
        }
        self.turnover = Turnover(cloud, self.topology, self.machines)
        home = cloud.regions[0]
        store, authorizer = CredentialStore(cloud, home), Authorizer(cloud, home)
        self.context = Context(
            cloud, endpoints, self._addresses(), self._fault_table(endpoints), store, authorizer
        )
        self._propagation = Propagation(self.context.settings, cloud.snapshot())
        self.dns = NameServers(self.context)
        self.dns.view.follow(cloud.snapshot())
        self.gateway = Gateway(
            self.context,
            Sts(cloud, store, authorizer, self.issuer, home),
            Power(cloud, self.context.settings, None if standalone else self),
            self._rotate,
            services,
        )
        if self.stack is not None:
            self.stack.power = self.gateway.power
        roles = RoleCredentials(store)
        self.imds = {
            name: Imds(self.context, name, machine["region"], machine["instance"], roles)
            for name, machine in self.machines.items()
        }
        self.follow_settings()

    def _rotate(self, node: str, lifetime_s: float) -> None:
        """Expire the credentials of a node's role and issue new ones; clients have no role."""
        if self.imds[node].role() is not None:
            self.imds[node].rotate(Validity(lifetime_s), expire_old=True)

    def _addresses(self) -> dict[str, str]:
        return {
            address: name
            for name, machine in self.machines.items()
            for eni in machine["enis"]
            for address in (
                [machine["api_source"]] if "copy_of" in machine else [eni["ip"], eni["ip6"]]
            )
            if address
        }

    def _fault_table(self, endpoints: list[Endpoint]) -> FaultTable:
        block, unblock = (None, None) if self._standalone else self._packet_filter()
        return FaultTable(
            self.machines,
            endpoints,
            block=block,
            unblock=unblock,
            gate_imds=lambda node, closed: self.imds[node].gate(closed),
            hide_names=None if self._standalone else self._hide_names,
        )

    # Functions of the rest of the lab.

    def _hide_names(self, name: str, hidden: bool) -> None:
        from lab import node
        from lab.state import State

        names = {host for endpoint in self.context.endpoints for host in endpoint.names}
        node.hide_hosts(State(self.topology["name"]), name, names if hidden else set())

    def _make_dataplane(self) -> Any:
        from lab.dataplane import DataPlane

        return DataPlane(self.topology)

    def _packet_filter(self) -> Any:
        from lab import netns

        name = self.topology["name"]

        def block(node: str, addresses: list[str], how: str) -> None:
            netns.block(name, node, addresses, how)

        def unblock(node: str, addresses: list[str]) -> None:
            netns.unblock(name, node, addresses)

        return block, unblock

    def switch(self, node: str, how: str) -> bool:
        """Switch a machine on or off; see lab.power.switch()."""
        command = [sys.executable, "-m", "lab.cli", "--lab", self.topology["name"]]
        instance = self.machines[node]["instance"]
        # A machine that boots must not inherit the priority of the servers.
        with priority.niceness(self._niceness):
            done = subprocess.run([*command, "_power", how, node, instance], check=False)
        return done.returncode == 0

    def runs(self, node: str) -> bool:
        """Return whether a machine is on."""
        from lab.node import has_power
        from lab.state import State

        return has_power(State(self.topology["name"]), node)

    # Changes of AWS's state.

    def _changed(self, cause: dict[str, Any], old: dict[str, Any], new: dict[str, Any]) -> None:
        now = {"t": time.monotonic(), "wall": time.time(), "kind": "aws"}
        event = {**now, **cause, "changes": differences(old, new)}
        self._events.write(json.dumps(event) + "\n")
        self.dns.view.follow(new)
        if self._dataplane is not None:
            for delay_s in self._propagation.add(new, time.monotonic()):
                timer = threading.Timer(delay_s, self._follow)
                timer.daemon = True
                timer.start()
            self._follow()

    def _follow(self) -> None:
        try:
            self.sync()
        except Exception:
            # AWS's state has changed already, so the request must still succeed.
            log.exception("the data plane could not apply AWS's state")

    def sync(self) -> dict[str, Any]:
        """Apply AWS's state to the data plane again."""
        with self.context.cloud.lock:
            if self._dataplane is not None and not self._stop.is_set():
                self._dataplane.apply(self._propagation.in_effect(time.monotonic()))
        return {}

    def follow_instance(self, node: str) -> None:
        """Show the new instance of a node in its metadata and in topology.json."""
        self.imds[node].move_to(self.machines[node]["instance"])
        _write_json(self.state_dir / "topology.json", self.topology)

    def follow_settings(self) -> None:
        """Apply settings and faults that change how AWS's state is read."""
        settings, faults, cloud = self.context.settings, self.context.faults, self.context.cloud
        # Old states are kept for the longest possible delay of a read.
        cloud.keep_s = max(settings.read_delay_s, settings.imds_delay_s, faults.max_lag_s())
        cloud.ledger.list_errors = settings.change_batch_lists
        pages.TOKENS.lifetime_s = settings.page_token_s
        pages.OtherInstances.count = int(settings.other_instances)
        instances.Terminated.listed_s = settings.terminated_s
        delay_s = settings.insync_delay_s
        cloud.ledger.delay_s = math.inf if delay_s is None else delay_s
        if not faults.holds_changes():
            cloud.ledger.release()

    # Serving.

    def start(self, listen_address: str, port_https: int, port_http: int, imds: list[str]) -> None:
        """Open every port, then write the topology."""
        names = [name for endpoint in self.context.endpoints for name in endpoint.names]
        addresses = [endpoint.address for endpoint in self.context.endpoints]
        if self._standalone:
            names.append("localhost")
            addresses.append(listen_address)
        chain, untrusted = pki.prepare(self.state_dir, names, addresses)
        tls = self._tls(chain, untrusted)
        serve = self.gateway.serve
        self._servers = [
            Server(listen(listen_address, port_https), serve, tls, self._handshake_failed),
            Server(listen(listen_address, port_http), serve),
            Server(self._control_socket(), Control(self).serve),
        ]
        for item in imds:
            node, address, port = _parse_imds(item, list(self.imds))
            self.imds[node].open(Where([address], port))
        priority.prefer_session(os.getpid())
        with priority.niceness(priority.URGENT):
            for server in self._servers:
                server.start()
        if self._standalone:
            https, plain = (server.socket.getsockname()[1] for server in self._servers[:2])
            self.topology["standalone"] = {
                "https": f"https://{listen_address}:{https}",
                "http": f"http://{listen_address}:{plain}",
                "imds": {node: item.url() for node, item in self.imds.items() if item.url()},
            }
        (self.state_dir / "daemon.pid").write_text(f"{os.getpid()}\n")
        _write_json(self.state_dir / "topology.json", self.topology)

    def stop(self) -> dict[str, Any]:
        """Make run() return."""
        self._stop.set()
        return {}

    def run(self) -> None:
        """Serve until stop() is called, then close everything."""
        self._stop.wait()
        closing = [imds.close for imds in self.imds.values()]
        closing += [self.dns.close, *(server.stop for server in self._servers)]
        with ThreadPoolExecutor(len(closing)) as pool:
            for done in [pool.submit(close) for close in closing]:
                done.result()
        if self._dataplane is not None:
            self._dataplane.close()
        for name in ("control.sock", "daemon.pid", "topology.json", "server.pem", "untrusted.pem"):
            (self.state_dir / name).unlink(missing_ok=True)
        self._events.close()

    def _control_socket(self) -> socket.socket:
        path = self.state_dir / "control.sock"
        path.unlink(missing_ok=True)
        control = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        control.bind(str(path))
        path.chmod(0o600)
        control.listen(64)
        return control

    def _tls(self, chain: Path, untrusted: Path) -> ssl.SSLContext:
        contexts = []
        for path in (chain, untrusted):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.minimum_version = ssl.TLSVersion.TLSv1_2
            context.load_cert_chain(path)
            contexts.append(context)
        trusted, wrong = contexts

        def choose(connection: ssl.SSLSocket, name: str | None, _: ssl.SSLContext) -> None:
            endpoint = self.gateway.endpoint(name)
            node = self.context.machine_at(connection.getpeername()[0])
            service = endpoint.service if endpoint else None
            region = endpoint.region if endpoint else None
            if self.context.faults.bad_certificate(service, region, node):
                connection.context = wrong

        # typeshed lacks the socket type of wrap_socket(), and clients that send no server name.
        trusted.sni_callback = choose  # type: ignore[assignment]
        return trusted

    def _handshake_failed(self, peer: tuple, error: Exception) -> None:
        self.context.requests.record_handshake(self.context.machine_at(peer[0]), error)


def _parse_imds(text: str, nodes: list[str]) -> tuple[str, str, int]:
    node, _, rest = text.partition("=")
    address, _, port = rest.rpartition(":")
    if node not in nodes or not address or not port.isdigit() or int(port) > 65535:
        known = ", ".join(nodes)
        raise LabError(f"--imds: {text!r} is invalid; allowed: NODE=ADDR:PORT ({known})")
    return node, address.strip("[]"), int(port)
