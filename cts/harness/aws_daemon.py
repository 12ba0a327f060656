# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the lab's AWS daemon alone on loopback, for tests of the API."""

import contextlib
import http.client
import json
import os
import re
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit

import botocore.session
import pytest
import urllib3.util.connection
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.config import Config
from botocore.credentials import Credentials
from botocore.exceptions import ClientError
from lab.aws.client import Control
from lab.state import REPOSITORY, until

REGION, ACCOUNT, ROLE = "ap-northeast-1", "123456789012", "ocf-aws-node"
VIP = "10.1.0.10/32"
START_TIMEOUT_S, ENDS_S = 120.0, 30.0
ENVIRONMENT = {"PATH": os.environ["PATH"], "PYTHONPATH": str(REPOSITORY / "cts")}
# The status, the headers and the body.
Answer = tuple[int, dict[str, str], bytes]
_API_VERSIONS = {
    "ec2": "2016-11-15",
    "sts": "2011-06-15",
    "elasticloadbalancing": "2015-12-01",
    "autoscaling": "2011-01-01",
}


def machine(subnet: str, ip: str, **more: Any) -> dict[str, Any]:
    """Return a node or client for lab.json."""
    return {"region": REGION, "vpc": "main", "subnet": subnet, "ip": ip, "ip6": None, **more}


def vpc(prefix: str, cidr6: str | None = None, region: str = REGION, **more: Any) -> dict[str, Any]:
    """Return a VPC for lab.json, with a subnet in each of the zones a, c and d. Only a has IPv6."""
    subnets: dict[str, dict[str, str | None]] = {
        zone: {"cidr": f"{prefix}.{number}.0/24", "az": f"{region}{zone}", "cidr6": None}
        for zone, number in (("a", 2), ("c", 4), ("d", 6))
    }
    subnets["a"]["cidr6"] = cidr6 and cidr6.replace("::/56", ":2::/64")
    own = {"cidr": f"{prefix}.0.0/16", "cidr6": cidr6, "subnets": subnets, "route_tables": {}}
    return own | more


class Aws:
    """A daemon under test, with clients for it."""

    def __init__(self, state_dir: Path, process: subprocess.Popen) -> None:
        self.state_dir = state_dir
        self.process = process
        self.control = Control(state_dir)
        self.topology = self.control.topology()
        self.urls = self.topology["standalone"]
        self._session = botocore.session.Session()

    def call(self, action: str, region: str = REGION, **params: Any) -> Any:
        """Call AWS without any checks. An action without a service, such as "iam:", is EC2's."""
        service, _, operation = action.rpartition(":")
        return self.control.aws(region, service or "ec2", operation, **params)

    def last_event(self) -> dict[str, Any]:
        return json.loads((self.state_dir / "events.jsonl").read_text().splitlines()[-1])

    def eni(self, node: str, index: int = 0) -> str:
        machines = {**self.topology["nodes"], **self.topology["clients"]}
        return machines[node]["enis"][index]["id"]

    def instance(self, node: str) -> str:
        return self.topology["nodes"][node]["instance"]

    def table(self, name: str, vpc: str = "main") -> str:
        return self.topology["regions"][REGION]["vpcs"][vpc]["route_tables"][name]["id"]

    def vpc(self, name: str = "main") -> str:
        return self.topology["regions"][REGION]["vpcs"][name]["id"]

    def credentials(self, node: str = "n1", **options: Any) -> Credentials:
        document = self.control.rotate(node, **options)
        return Credentials(document["AccessKeyId"], document["SecretAccessKey"], document["Token"])

    def client(
        self,
        service: str = "ec2",
        region: str = REGION,
        credentials: Credentials | None = None,
        read_timeout_s: float = 20.0,
        **config: Any,
    ) -> Any:
        """Return a botocore client without retries that uses AWS's real host names."""
        chosen = credentials or self.credentials()
        limits = {"read_timeout": read_timeout_s, "connect_timeout": 5}
        return self._session.create_client(
            service,
            region,
            aws_access_key_id=chosen.access_key,
            aws_secret_access_key=chosen.secret_key,
            aws_session_token=chosen.token,
            verify=str(self.state_dir / "ca.pem"),
            config=Config(**limits, proxies={}, retries={"total_max_attempts": 1}, **config),
        )

    def routes(self, table: str) -> dict[str, dict[str, Any]]:
        (found,) = self.call("DescribeRouteTables", RouteTableIds=[table])["RouteTables"]
        return by_destination(found)

    def post(
        self,
        action: str,
        params: dict[str, str | None] | None = None,
        *,
        service: str = "ec2",
        credentials: Credentials | None = None,
        scope: tuple[str, str] | None = None,
        change: Callable[[AWSRequest], Any] = lambda _request: None,
    ) -> Answer:
        """Send a signed form that botocore has not checked; `change` modifies it after signing."""
        fields = {"Action": action, "Version": _API_VERSIONS[service], **(params or {})}
        body = urlencode({name: value for name, value in fields.items() if value is not None})
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        request = AWSRequest("POST", f"https://{service}.{REGION}.amazonaws.com/", headers, body)
        self.sign(request, scope or (service, REGION), credentials)
        change(request)
        return self.send(request)

    def sign(
        self, request: AWSRequest, scope: tuple[str, str], credentials: Credentials | None = None
    ) -> None:
        request.headers["Host"] = urlsplit(request.url).hostname
        SigV4Auth(credentials or self.credentials(), *scope).add_auth(request)

    def send(self, request: AWSRequest) -> Answer:
        """Send a request without TLS."""
        path = "/" + request.prepare().url.split("/", 3)[3]
        headers = dict(request.headers.items())
        return _ask(self.urls["http"], request.method, path, headers, request.data or None, 20)

    def imds(self, path: str, token: str | None, node: str = "n1", timeout_s: float = 5) -> Answer:
        headers = {"X-aws-ec2-metadata-token": token} if token else {}
        return _ask(self.urls["imds"][node], "GET", f"/latest/{path}", headers, None, timeout_s)

    def ask_for_token(self, node: str = "n1", ttl: str = "60", **more: str) -> Answer:
        headers = {"X-aws-ec2-metadata-token-ttl-seconds": ttl, **more}
        return _ask(self.urls["imds"][node], "PUT", "/latest/api/token", headers, None, 5)

    def imds_token(self, node: str = "n1", ttl: str = "60") -> str:
        status, _, token = self.ask_for_token(node, ttl)
        assert status == 200
        return token.decode()

    def metadata(self, path: str, node: str = "n1") -> str:
        status, _, body = self.imds(path, self.imds_token(node), node)
        assert status == 200, path
        return body.decode()


def _ask(
    url: str, method: str, path: str, headers: dict[str, str], body: Any, timeout_s: float
) -> Answer:
    connection = http.client.HTTPConnection(urlsplit(url).netloc, timeout=timeout_s)
    with contextlib.closing(connection):
        connection.request(method, path, body, headers)
        answer = connection.getresponse()
        return answer.status, dict(answer.getheaders()), answer.read()


def _start(state_dir: Path, lab: dict[str, Any]) -> Aws:
    (state_dir / "lab.json").write_text(json.dumps(lab))
    log = (state_dir / "daemon.log").open("wb")
    command = [sys.executable, "-m", "lab.aws", str(state_dir), "--listen", "127.0.0.1"]
    command += ["--port-https", "0", "--port-http", "0"]
    for node in ("n1", "n2"):
        command += ["--imds", f"{node}=127.0.0.1:0"]
    process = subprocess.Popen(command, stdout=log, stderr=log, env=ENVIRONMENT)

    def ready() -> bool:
        assert process.poll() is None, (state_dir / "daemon.log").read_text()
        return (state_dir / "topology.json").exists()

    try:
        until(ready, START_TIMEOUT_S, "the daemon to get ready")
        return Aws(state_dir, process)
    except BaseException:
        # A process that failed to start is only known here.
        process.kill()
        process.wait()
        raise


SOURCE: list[tuple[str, int] | None] = [None]


@contextlib.contextmanager
def sending_from(address: str) -> Iterator[None]:
    """Let botocore connect from a node's address, for a with statement."""
    SOURCE[0] = (address, 0)
    try:
        yield
    finally:
        SOURCE[0] = None


@contextlib.contextmanager
def running(state_dir: Path, lab: dict[str, Any]) -> Iterator[Aws]:
    """Run a daemon for the duration of a with statement, and check that it ends cleanly.

    Meanwhile AWS's host names resolve to it, as with /etc/hosts in a lab.
    """
    aws = _start(state_dir, lab)
    https_port = int(aws.urls["https"].rpartition(":")[2])
    genuine = urllib3.util.connection.create_connection

    def connect(address: tuple[str, int], *args: Any, **options: Any) -> socket.socket:
        host, port = address
        if host.endswith((".amazonaws.com", ".api.aws")):
            host, port = "127.0.0.1", https_port
        options["source_address"] = SOURCE[0]
        return genuine((host, port), *args, **options)

    urllib3.util.connection.create_connection = connect
    try:
        yield aws
    finally:
        urllib3.util.connection.create_connection = genuine
        aws.process.send_signal(signal.SIGTERM)
        code = aws.process.wait(ENDS_S)
    assert code == 0, (state_dir / "daemon.log").read_text()
    left = {path.name for path in state_dir.iterdir()}
    assert left == {"lab.json", "daemon.log", "events.jsonl", "ca.pem"}


@contextlib.contextmanager
def refused(code: str, status: int | None = None, text: str = "") -> Iterator[None]:
    """Expect AWS to answer with this error, in a with statement."""
    with pytest.raises(ClientError) as caught:
        yield
    answer = caught.value.response
    assert answer["Error"]["Code"] == code, answer["Error"]
    assert text in answer["Error"]["Message"]
    if status is not None:
        assert answer["ResponseMetadata"]["HTTPStatusCode"] == status


def error_of(call: Callable[..., Any], *arguments: Any, **params: Any) -> str | None:
    """Return the error code that AWS answers a call with; None if the call succeeds."""
    try:
        call(*arguments, **params)
    except ClientError as error:
        return error.response["Error"]["Code"]
    return None


def refusal(answer: Answer) -> tuple[int, str]:
    """Return the status and the only error code of an answer."""
    (code,) = re.findall("<Code>([^<]+)</Code>", answer[2].decode())
    return answer[0], code


def by_destination(table: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the routes of a table from DescribeRouteTables."""
    routes = table["Routes"]
    return {r.get("DestinationCidrBlock") or r["DestinationIpv6CidrBlock"]: r for r in routes}


def where(name: str, *values: str) -> dict[str, Any]:
    """Return a filter of EC2."""
    return {"Name": name, "Values": list(values)}


def allow(*actions: str, resource: Any = "*", effect: str = "Allow", **more: Any) -> dict:
    """Return a policy document with one statement."""
    statement = {"Effect": effect, "Action": list(actions), "Resource": resource, **more}
    return {"Version": "2012-10-17", "Statement": [statement]}


def trusting(caller: str, **more: Any) -> str:
    """Return a trust policy that lets one role assume another."""
    statement = {"Effect": "Allow", "Principal": {"AWS": caller}, "Action": "sts:AssumeRole"}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement | more]})
