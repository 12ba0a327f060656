# SPDX-License-Identifier: GPL-2.0-or-later
"""A client that sends requests until it is killed: `python -m lab.client URL [--interval S]
[--timeout S]`.

The URL is http://..., postgresql://... or mariadb://... A web server's answer is taken as its name.
PostgreSQL's name is its cluster_name, and MariaDB's the version in its greeting. With idle://... each
connection stays silent until the timeout, and its error is RESET if it was reset before.

The client sends one request each interval, on a new connection, whether or not the last one is
answered. It prints a line of JSON when a request ends: "t" and "wall" are monotonic and wall-clock
seconds at the start of the request, "ms" is its duration, "ok" whether it was answered, "who" the
answer, "error" the reason of a failure.

By default the system resolves the host name for every request. With `--resolve A` (or AAAA) the
client behaves like an application with a DNS cache: it queries DNS itself and keeps the answer for
its TTL.
"""

import argparse
import asyncio
import importlib
import json
import re
import sys
import time
import urllib.parse
from dataclasses import dataclass
from pathlib import Path
from typing import NoReturn

from dnslib import QTYPE, RCODE, DNSError, DNSRecord

INTERVAL_S = 0.05
TIMEOUT_S = 0.5
RESOLV_CONF = Path("/etc/resolv.conf")
# Supported schemes, with their default ports.
PORTS = {"http": 80, "postgresql": 5432, "mariadb": 3306, "idle": 80}
RESET = "the open connection was reset"


@dataclass(frozen=True)
class Outage:
    """A time without service, in seconds of the monotonic clock."""

    began: float
    ended: float

    @property
    def seconds(self) -> float:
        return self.ended - self.began


@dataclass(frozen=True)
class _Service:
    """The service to request: `path` of a web server, or a database."""

    scheme: str
    host: str
    port: int
    path: str


@dataclass(frozen=True)
class Request:
    """One request and its result."""

    t: float
    wall: float
    ms: float
    ok: bool
    who: str | None
    error: str | None


def read(file: Path) -> list[Request]:
    """Return the requests recorded so far, in the order they were sent."""
    lines = file.read_text().split("\n")
    # The last line may be incomplete.
    return sorted((Request(**json.loads(line)) for line in lines[:-1]), key=lambda r: r.t)


def outages(requests: list[Request]) -> list[Outage]:
    """Return the outages: each lasts from the first lost request to the next answered one."""
    found = []
    began = None
    for request in requests:
        if not request.ok and began is None:
            began = request.t
        elif request.ok and began is not None:
            found.append(Outage(began, request.t))
            began = None
    if began is not None:
        found.append(Outage(began, requests[-1].t))
    return found


class _Question(asyncio.DatagramProtocol):
    """One query to a name server; `answer` is done when the reply has arrived."""

    def __init__(self, question: DNSRecord) -> None:
        self._question = question
        self.answer: asyncio.Future[DNSRecord] = asyncio.get_running_loop().create_future()

    def datagram_received(self, data: bytes, _: tuple[str, int]) -> None:
        try:
            reply = DNSRecord.parse(data)
        except DNSError as error:
            self._fail(ConnectionError(f"invalid answer from the name server: {error}"))
            return
        if reply.header.id == self._question.header.id and not self.answer.done():
            self.answer.set_result(reply)

    def error_received(self, error: Exception) -> None:
        self._fail(error)

    def _fail(self, error: Exception) -> None:
        if not self.answer.done():
            self.answer.set_exception(error)


class Names:
    """A DNS cache that keeps each address for its TTL."""

    def __init__(self, kind: str, server: str) -> None:
        self._kind = kind
        self._server = server
        self._kept: dict[str, tuple[str, float]] = {}
        self._asking = asyncio.Lock()

    async def address(self, name: str) -> str:
        """Return the address of a name. Raises OSError when there is none."""
        async with self._asking:
            address, expires = self._kept.get(name, ("", 0.0))
            if time.monotonic() >= expires:
                address, ttl_s = await self._ask(name)
                self._kept[name] = (address, time.monotonic() + ttl_s)
        return address

    async def _ask(self, name: str) -> tuple[str, int]:
        question = DNSRecord.question(name, self._kind)
        transport, protocol = await asyncio.get_running_loop().create_datagram_endpoint(
            lambda: _Question(question), remote_addr=(self._server, 53)
        )
        try:
            transport.sendto(question.pack())
            reply = await protocol.answer
        finally:
            transport.close()
        found = [rr for rr in reply.rr if QTYPE.get(rr.rtype) == self._kind]
        if not found:
            code = RCODE.get(reply.header.rcode)
            raise ConnectionError(f"{name} has no address: the name server returned {code}")
        # The shortest TTL of a CNAME chain counts.
        return str(found[0].rdata), min(rr.ttl for rr in reply.rr)


async def _ask_database(host: str, port: int) -> str:
    """Return the name of a database. Raises OSError when it does not answer the query."""
    import psycopg

    try:
        connection = await psycopg.AsyncConnection.connect(
            host=host, port=port, user="postgres", dbname="postgres"
        )
        async with connection:
            cursor = await connection.execute("SELECT current_setting('cluster_name')")
            row = await cursor.fetchone()
    except psycopg.Error as error:
        raise ConnectionError(str(error)) from error
    assert row is not None  # a SELECT without FROM returns one row
    return row[0]


async def _ask(service: _Service, names: Names | None) -> str:
    host = await names.address(service.host) if names else service.host
    if service.scheme == "postgresql":
        return await _ask_database(host, service.port)
    reader, writer = await asyncio.open_connection(host, service.port)
    try:
        if service.scheme == "idle":
            await _stay_idle(reader)
        if service.scheme == "mariadb":
            return _name_in_greeting(await reader.read(1024))
        writer.write(f"GET {service.path} HTTP/1.0\r\n\r\n".encode())
        return _name_in_page(await reader.read(-1))
    finally:
        writer.close()


async def _stay_idle(reader: asyncio.StreamReader) -> NoReturn:
    try:
        await reader.read(-1)
    except ConnectionResetError as error:
        raise ConnectionError(RESET) from error
    raise ConnectionError("the server has closed the connection")


def _name_in_greeting(packet: bytes) -> str:
    found = re.match(rb"\x0a(?:5\.5\.5-)?([^\0]+)\0", packet[4:])
    if found is None:
        raise ConnectionError(f"greeted with {packet[:60]!r}")
    return found[1].decode()


def _name_in_page(answer: bytes) -> str:
    head, _, body = answer.partition(b"\r\n\r\n")
    status = head.split(b"\r\n", 1)[0].split()
    if status[1:2] != [b"200"]:
        raise ConnectionError(f"answered {head[:60]!r}")
    if not body.strip():
        raise ConnectionError("the answer has no body: its server has ended")
    return body.decode().strip()


async def _record(service: _Service, timeout_s: float, names: Names | None) -> None:
    started, wall = time.monotonic(), time.time()
    who = error = None
    try:
        who = await asyncio.wait_for(_ask(service, names), timeout_s)
    except TimeoutError:
        error = f"no answer within {timeout_s:g} s"
    except OSError as failure:
        error = str(failure)
    ms = round((time.monotonic() - started) * 1000, 3)
    result = {"t": started, "wall": wall, "ms": ms, "ok": who is not None, "who": who}
    print(json.dumps({**result, "error": error}), flush=True)


def _service(url: str) -> _Service:
    """Parse a URL. Raises ArgumentTypeError when it is invalid."""
    try:
        parts = urllib.parse.urlsplit(url)
        host, port = parts.hostname, parts.port
    except ValueError as error:
        raise argparse.ArgumentTypeError(f"'{url}' is not a URL: {error}") from error
    if parts.scheme not in PORTS or not host:
        allowed = "http://HOST[:PORT][/PATH] or postgresql://HOST[:PORT], or the same with mariadb or idle"
        raise argparse.ArgumentTypeError(f"'{url}' is not {allowed}")
    return _Service(parts.scheme, host, port or PORTS[parts.scheme], parts.path or "/")


def _name_server() -> str:
    """Return the first name server of resolv.conf. Ends the program when there is none."""
    found = re.search(r"^nameserver[ \t]+(\S+)", RESOLV_CONF.read_text(), re.MULTILINE)
    if found is None:
        sys.exit(f"lab.client: --resolve needs a line 'nameserver ADDRESS' in {RESOLV_CONF}")
    return found[1]


async def _ask_for_ever(
    service: _Service, interval_s: float, timeout_s: float, names: Names | None
) -> None:
    pending: set[asyncio.Task] = set()
    due = time.monotonic()
    while True:
        request = asyncio.create_task(_record(service, timeout_s, names))
        pending.add(request)
        request.add_done_callback(pending.discard)
        due += interval_s
        await asyncio.sleep(max(0, due - time.monotonic()))


def main() -> None:
    """Send requests until killed."""
    parser = argparse.ArgumentParser(
        prog="lab.client", description="Send requests continuously and print their results."
    )
    parser.add_argument("url", type=_service)
    parser.add_argument("--interval", type=float, default=INTERVAL_S, metavar="SECONDS")
    parser.add_argument("--timeout", type=float, default=TIMEOUT_S, metavar="SECONDS")
    parser.add_argument(
        "--resolve", choices=("A", "AAAA"), help="query DNS, and cache the answer for its TTL"
    )
    arguments = parser.parse_args()
    if arguments.url.scheme == "postgresql":
        # The import is slow: other clients do without it, and it must not delay the first request.
        importlib.import_module("psycopg")
    names = Names(arguments.resolve, _name_server()) if arguments.resolve else None
    asyncio.run(_ask_for_ever(arguments.url, arguments.interval, arguments.timeout, names))


if __name__ == "__main__":
    main()
