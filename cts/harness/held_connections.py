# SPDX-License-Identifier: GPL-2.0-or-later
"""Clients that keep their connections, and what the cluster knows of these."""

import contextlib
import re
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from lab import held_client
from lab.handle import Lab
from lab.state import until

KINDS = SENDS, WAITS = "sends", "waits"
WAIT_S = 180
_SERVER = """
import resource, socket, sys
resource.setrlimit(resource.RLIMIT_NOFILE, resource.getrlimit(resource.RLIMIT_NOFILE)[1:] * 2)
server = socket.create_server(("::", int(sys.argv[1])), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096)
print(flush=True)
held = list(iter(server.accept, None))
"""
# Runs a command in a new network namespace, whose port 80 is published as the node's port $0.
_CONTAINER = """
[ ! -e /sys/class/net/docker0 ] || ip link delete docker0 || [ ! -e /sys/class/net/docker0 ]
sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
nft "add table inet docker; delete table inet docker; table inet docker { chain published {
    type nat hook prerouting priority -100
    tcp dport $0 dnat ip to 172.17.0.2:80
    tcp dport $0 dnat ip6 to [fd00:17::2]:80
}; }"
exec 3</proc/self/ns/net
exec unshare --net sh -ec '
configure="ip address add 172.17.0.\\$1/24 dev \\$0
    ip address add fd00:17::\\$1/64 dev \\$0 nodad
    ip link set \\$0 up"
ip link add inside type veth peer name docker0 netns /proc/self/fd/3
nsenter --net=/proc/self/fd/3 sh -ec "$configure" docker0 1
sh -ec "$configure" inside 2
ip route add default via 172.17.0.1
ip route add default via fd00:17::1
exec "$@"' sh "$@"
"""


@dataclass(frozen=True)
class Held:
    """A running lab.held_client."""

    count: int
    _record: Path

    @property
    def ends(self) -> list[float]:
        """The times at which connections have ended so far."""
        return list(map(float, self._record.read_text().split("\n")[1:-1]))

    @property
    def ended(self) -> float | None:
        """The time at which the last connection ended; None while one is open."""
        ends = self.ends
        return max(ends) if len(ends) == self.count else None

    def wait_ended(self) -> float:
        return until(lambda: self.ended, WAIT_S, "the client's connections to end", 0.2)


@contextlib.contextmanager
def in_background(lab: Lab, where: str, *argv: str) -> Iterator[Path]:
    """Run a command for a with statement, which begins at its first line. Yields its output file."""
    with tempfile.NamedTemporaryFile() as file:
        command, record = lab.command(where, *argv), Path(file.name)
        program = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file)

        def has_begun() -> bool:
            has_ended, has_line = program.poll() is not None, "\n" in record.read_text()
            assert has_line or not has_ended, f"{argv[0]} on {where} has ended without output"
            return has_line

        try:
            until(has_begun, WAIT_S, f"{argv[0]} on {where}", 0.1)
            yield record
        finally:
            program.kill()
            program.wait()


def serving(lab: Lab, where: str, port: int) -> contextlib.AbstractContextManager[Path]:
    """Run a server that accepts any number of connections, and never answers."""
    return in_background(lab, where, "python3", "-c", _SERVER, str(port))


def serving_behind_dnat(lab: Lab, node: str, port: int) -> contextlib.AbstractContextManager[Path]:
    """As serving(), with the network of `docker run -p PORT:80`. The node keeps the rule."""
    server = ["python3", "-c", _SERVER, "80"]
    return in_background(lab, node, "sh", "-ec", _CONTAINER, str(port), *server)


@contextlib.contextmanager
def holding(
    lab: Lab, where: str, host: str, port: int, kind: str = WAITS, count: int = 1
) -> Iterator[Held]:
    """Keep connections open for a with statement."""
    argv = ["python3", "-I", held_client.__file__, host, str(port), kind, str(count)]
    with in_background(lab, where, *argv) as record:
        yield Held(count, record)


@contextlib.contextmanager
def querying(lab: Lab, where: str, connection: str) -> Iterator[Held]:
    """As holding(), with a query that PostgreSQL never answers."""
    script = """psql "$0 keepalives=0" -qAt -c 'SELECT 1' -c 'SELECT pg_sleep(1e6)'
        python3 -c 'import time; print(time.monotonic())'"""
    with in_background(lab, where, "sh", "-c", script, connection) as record:
        assert record.read_text() == "1\n", f"{where} cannot connect"
        yield Held(1, record)


@contextlib.contextmanager
def of_each_kind(lab: Lab, where: str, host: str, port: int) -> Iterator[dict[str, Held]]:
    with contextlib.ExitStack() as stack:
        yield {kind: stack.enter_context(holding(lab, where, host, port, kind)) for kind in KINDS}


def _shared(lab: Lab, node: str, resource: str) -> Iterator[str]:
    """Yield the connections that a node has got, as common/vip/connections.h encodes them."""
    number, has_more = 0, True
    while has_more:
        name = f"#aws-connections-{resource}#{number}"
        shown = lab.exec(
            node, "attrd_updater", "--query", "--node", node, "--name", name, check=False
        ).stdout
        digits = "0" * 72
        for rest in re.findall(r"([0-9a-f]+),", shown):
            digits = digits[: -len(rest)] + rest
            yield digits
        number, has_more = number + 1, "+" in shown


def shared_ports(lab: Lab, node: str, resource: str, to_port: int | None = None) -> list[int]:
    """Return the client's port of each connection that a node would reset after a takeover."""
    return [
        int(digits[-4:], 16)
        for digits in _shared(lab, node, resource)
        if to_port in (None, int(digits[32:36], 16))
    ]


def client_ports(lab: Lab, client: str, host: str) -> set[int]:
    """Return the ports from which a client is connected to an address."""
    lines = lab.exec(client, "ss", "-Htn", "state", "established", "dst", f"[{host}]").stdout
    return {int(line.split()[2].rpartition(":")[2]) for line in lines.splitlines()}


def wait_shared(lab: Lab, client: str, host: str, node: str, resource: str) -> None:
    """Wait until a node knows all connections that a client has to an address."""

    def is_known() -> bool:
        return client_ports(lab, client, host) <= set(shared_ports(lab, node, resource))

    until(is_known, WAIT_S, f"{node} to know the connections of {resource}", 0.5)
