# SPDX-License-Identifier: GPL-2.0-or-later
"""AWS's state: moto's backends in this process, with the interface that other modules use."""

import contextlib
import copy
import io
import threading
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from typing import Any
from urllib.parse import unquote, urlsplit

from botocore.awsrequest import AWSResponse
from botocore.config import Config
from moto.backends import get_backend
from moto.moto_server.werkzeug_app import create_backend_app
from werkzeug.test import run_wsgi_app

from lab.aws import (
    addresses,
    ec2_corrections,
    economy,
    elbv2,
    iam,
    instance_filters,
    route53,
    security_groups,
    transit_gateways,
    transit_gateways_api,
    vpcroutes,
)
from lab.aws.accounts import Accounts
from lab.aws.endpoints import SERVICES

ACCOUNT = "123456789012"
_acting = ContextVar("account", default=ACCOUNT)
_MAX_VERSIONS = 256
Answer = tuple[int, list[tuple[str, str]], bytes]
Listener = Callable[[dict[str, Any], dict[str, Any], dict[str, Any]], None]


def partition_of(region: str) -> str:
    """Return the partition in the ARNs of a region."""
    if region.startswith("cn-"):
        return "aws-cn"
    return "aws-us-gov" if region.startswith("us-gov-") else "aws"


class _Body(io.BytesIO):
    """A response body with the method that botocore calls."""

    def stream(self, **_: Any) -> Iterator[bytes]:
        yield self.read()


class Cloud:
    """moto behind one lock, because moto is not thread-safe."""

    def __init__(self) -> None:
        ec2_corrections.install()
        addresses.install()
        instance_filters.install()
        transit_gateways_api.install()
        iam.install()
        elbv2.install(self)
        self.ledger = route53.Ledger()
        route53.install(self.ledger)
        economy.cache_lookups()
        self.lock = threading.RLock()
        self.regions: list[str] = []
        self.accounts = Accounts(ACCOUNT)
        self.accounts.install()
        self.twins: list[str] = []  # accounts with a state of their own; see lab.aws.seed.twin
        self.owners: dict[str, str] = {}  # instance id -> name of the node or client
        self.keep_s = 0.0
        # Returns the result of health checks. Without a data plane there are none.
        self.target_health: elbv2.View = lambda _group, _target: None
        self._apps: dict[str, Any] = {}
        self._clients: dict[tuple[str, str], Any] = {}
        self._versions: deque[tuple[float, dict[str, Any]]] = deque(maxlen=_MAX_VERSIONS)
        self._listeners: list[Listener] = []
        self._last: dict[str, Any] = {}

    # Calls.

    @property
    def account(self) -> str:
        """The account whose state this thread uses."""
        return _acting.get()

    @contextlib.contextmanager
    def acting_as(self, account: str) -> Iterator[None]:
        """Let calls, backends and snapshots be those of an account, for a with statement."""
        token = _acting.set(account)
        try:
            with self.lock:
                yield
        finally:
            _acting.reset(token)

    def call(
        self,
        service: str,
        host: str,
        method: str,
        target: str,
        headers: list[tuple[str, str]],
        body: bytes,
    ) -> Answer:
        """Pass one HTTP request to moto; the caller has checked it."""
        path, _, query = target.partition("?")
        environ: dict[str, Any] = {
            "REQUEST_METHOD": method,
            "SCRIPT_NAME": "",
            "PATH_INFO": unquote(path, "latin-1"),
            "RAW_URI": target,
            "QUERY_STRING": query,
            "SERVER_NAME": host,
            "SERVER_PORT": "443",
            "SERVER_PROTOCOL": "HTTP/1.1",
            "wsgi.version": (1, 0),
            "wsgi.url_scheme": "https",
            "wsgi.input": io.BytesIO(body),
            "wsgi.errors": io.StringIO(),
            "wsgi.multithread": True,
            "wsgi.multiprocess": False,
            "wsgi.run_once": False,
        }
        for name, value in headers:
            environ["HTTP_" + name.upper().replace("-", "_")] = value
        environ["HTTP_HOST"] = host
        environ["HTTP_X_MOTO_ACCOUNT_ID"] = self.account
        environ["CONTENT_TYPE"] = environ.pop("HTTP_CONTENT_TYPE", "")
        environ["CONTENT_LENGTH"] = str(len(body))
        environ.pop("HTTP_CONTENT_LENGTH", None)
        with self.lock:
            if service not in self._apps:
                self._apps[service] = create_backend_app(SERVICES.get(service, service))
            answer, status, answer_headers = run_wsgi_app(self._apps[service], environ)
            return int(status.split()[0]), list(answer_headers), b"".join(answer)

    def client(self, service: str, region: str) -> Any:
        """Return a botocore client whose requests go directly to moto, unchecked."""
        key = (service, region)
        with self.lock:
            if key not in self._clients:
                client = economy.session().create_client(
                    SERVICES.get(service, service),
                    region,
                    aws_access_key_id="lab",
                    aws_secret_access_key="lab",
                    config=Config(retries={"total_max_attempts": 1}),
                )

                def short_circuit(request: Any, **_: Any) -> AWSResponse:
                    return self._short_circuit(service, request)

                client.meta.events.register("before-send", short_circuit)
                self._clients[key] = client
            return self._clients[key]

    @staticmethod
    def method(client: Any, operation: str) -> Callable[..., dict[str, Any]] | None:
        """Return a client's method for an operation such as DescribeVpcs; None if there is none."""
        names = {api: name for name, api in client.meta.method_to_api_mapping.items()}
        return getattr(client, names[operation]) if operation in names else None

    def _short_circuit(self, service: str, request: Any) -> AWSResponse:
        parts = urlsplit(request.url)
        body = request.body or b""
        headers = [
            (name, value.decode() if isinstance(value, bytes) else value)
            for name, value in request.headers.items()
        ]
        target = parts.path + (f"?{parts.query}" if parts.query else "")
        status, answer_headers, answer = self.call(
            service,
            parts.netloc,
            request.method,
            target or "/",
            headers,
            body.encode() if isinstance(body, str) else body,
        )
        return AWSResponse(request.url, status, dict(answer_headers), _Body(answer))

    def backend(self, service: str, region: str, account: str | None = None) -> Any:
        """Return moto's backend of a service in a region (for IAM and Route 53 in its
        partition).
        """
        accounts = get_backend(SERVICES[service])[account or self.account]
        if service in ("iam", "route53"):
            return accounts[partition_of(region)]
        return accounts[region]

    # Changes.

    def subscribe(self, listener: Listener) -> None:
        """Call `listener(cause, old snapshot, new snapshot)` after each change, one call at a
        time.
        """
        self._listeners.append(listener)

    @contextlib.contextmanager
    def change(self, cause: dict[str, Any]) -> Iterator[None]:
        """Change the state in a with statement; a copy of the old state is kept for stale reads."""
        with self.lock:
            self._keep_version()
            try:
                yield
            finally:
                self.changed(cause)

    def changed(self, cause: dict[str, Any]) -> None:
        """Compare the state with the previous one and notify the listeners of a change."""
        with self.acting_as(ACCOUNT):
            new = self.snapshot()
            if new == self._last:
                return
            old, self._last = self._last, new
            for listener in self._listeners:
                listener(cause, old, new)

    # Stale reads.

    def _keep_version(self) -> None:
        now = time.monotonic()
        while self._versions and self._versions[0][0] < now - self.keep_s:
            self._versions.popleft()
        if self.keep_s <= 0:
            return
        # Copies share moto's images, which never change and are most of a backend's size.
        backends = {
            region: copy.deepcopy(
                backend, {id(item): item for item in (backend.amis, backend.snapshots)}
            )
            for region in self.regions
            for backend in [self.backend("ec2", region)]
        }
        self._versions.append((now, backends))

    @contextlib.contextmanager
    def as_of(self, region: str, lag_s: float) -> Iterator[None]:
        """Make EC2 of `region` answer from its state `lag_s` seconds ago, for a with statement."""
        with self.lock:
            then = time.monotonic() - lag_s
            old = next((items for when, items in self._versions if when >= then), None)
            if lag_s <= 0 or old is None or region not in old:
                yield
                return
            accounts = get_backend("ec2")[ACCOUNT]
            live = accounts[region]
            accounts[region] = old[region]
            try:
                yield
            finally:
                accounts[region] = live

    # The snapshot.

    def snapshot(self) -> dict[str, Any]:
        """Return AWS's current state, in the form of /state and the data plane."""
        with self.lock:
            regions = {region: self._region(region) for region in self.regions}
            zones = route53.snapshot(self.backend("route53", self.regions[0])) if regions else []
            return {"regions": regions, "zones": zones}

    def _region(self, region: str) -> dict[str, Any]:
        ec2 = self.backend("ec2", region)
        gateways = {
            gateway.vpc.id: gateway.id for gateway in ec2.internet_gateways.values() if gateway.vpc
        }
        elb = self.backend("elasticloadbalancing", region)
        return {
            "vpcs": [
                {
                    "id": vpc.id,
                    "name": self._name(vpc),
                    "cidrs": _cidrs(vpc, ipv6=False),
                    "cidrs6": _cidrs(vpc, ipv6=True),
                    "internet_gateway": gateways.get(vpc.id),
                }
                for vpc in ec2.vpcs.values()
            ],
            "subnets": [
                {
                    "id": subnet.id,
                    "name": self._name(subnet),
                    "vpc": subnet.vpc_id,
                    "cidr": subnet.cidr_block,
                    "cidr6": subnet_cidr6(subnet),
                    "az": subnet.availability_zone,
                }
                for zone in ec2.subnets.values()
                for subnet in zone.values()
            ],
            "route_tables": [self._route_table(table) for table in ec2.route_tables.values()],
            "enis": [self._eni(eni) for eni in ec2.enis.values()],
            "security_groups": security_groups.snapshot(ec2),
            "addresses": [
                {
                    "id": address.allocation_id,
                    "public_ip": address.public_ip,
                    "eni": address.eni.id if address.eni else None,
                    "private_ip": address.private_ip_address,
                    "association": address.association_id,
                }
                for address in ec2.addresses
            ],
            "load_balancers": elbv2.load_balancers(elb),
            "target_groups": elbv2.target_groups(elb, self.owners),
            "transit_gateways": transit_gateways.gateways(ec2, self._name),
            "tgw_attachments": transit_gateways.attachments(ec2),
        }

    def _name(self, resource: Any) -> str:
        # moto's get_tags() is slow: it searches the tags of all resources.
        return resource.ec2_backend.tags.get(resource.id, {}).get("Name", resource.id)

    def _route_table(self, table: Any) -> dict[str, Any]:
        return {
            "id": table.id,
            "name": self._name(table),
            "vpc": table.vpc_id,
            "main": table.main_association_id is not None,
            "subnets": [
                item for item in table._associations.values() if item.startswith("subnet-")
            ],
            "routes": [
                {
                    "destination": destination,
                    "target": ec2_corrections.target(route),
                    "state": route.state,
                    "origin": route.origin,
                }
                for route in sorted(table.routes, key=_precedence)
                for destination in vpcroutes.networks(route)
            ],
        }

    def _eni(self, eni: Any) -> dict[str, Any]:
        instance = eni.instance
        return {
            "id": eni.id,
            "mac": eni.mac_address,
            "node": self.owners.get(instance.id) if instance else None,
            "device_index": eni.device_index if instance else None,
            "subnet": eni.subnet.id,
            "vpc": eni.subnet.vpc_id,
            "ips": addresses.private_addresses(eni),
            "ips6": addresses.ipv6_addresses(eni),
            "source_dest_check": bool(eni.source_dest_check),
            "groups": sorted(group.id for group in eni.group_set),
            "instance": instance.id if instance else None,
            "instance_state": instance.state if instance else None,
        }


def _precedence(route: Any) -> int:
    """Return the sort key of a route: the last of several routes to one destination is used. Static
    routes win over propagated ones, and other static routes over those from a prefix list.
    """
    if route.origin == vpcroutes.PROPAGATED:
        return 0
    return 1 if route.destination_prefix_list is not None else 2


def _cidrs(vpc: Any, *, ipv6: bool) -> list[str]:
    return [item["cidr_block"] for item in vpc.get_cidr_block_association_set(ipv6=ipv6)]


def subnet_cidr6(subnet: Any) -> str | None:
    """Return the IPv6 block of one of moto's subnets."""
    blocks = list(subnet.ipv6_cidr_block_associations.values())
    return blocks[0]["ipv6CidrBlock"] if blocks else None
