# SPDX-License-Identifier: GPL-2.0-or-later
"""The signer of common/aws/sigv4.c, compared with botocore's."""

import json
import random
import string
import subprocess
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from urllib.parse import quote

import botocore.auth
import pytest
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from harness.agent_runner import BUILD

TOOL = BUILD / "tests" / "tool_sigv4"
SEED = 20261121
RANDOM_REQUESTS = 3000

FORM = "application/x-www-form-urlencoded; charset=utf-8"
UNICODE = "äßéøλжשदकあ漢字한🚑\u0301"
REGIONS = [
    "us-east-1",
    "ap-northeast-1",
    "cn-northwest-1",
    "us-gov-west-1",
    "eusc-de-east-1",
    "us-iso-east-1",
]


@dataclass
class Request:
    """A request as the agents send it, with the credentials and the time for its signature."""

    method: str = "POST"
    scheme: str = "https"
    host: str = "ec2.ap-northeast-1.amazonaws.com"
    port: int | None = None
    path: str = "/"
    query: str = ""
    content_type: str | None = FORM
    body: str = ""
    service: str = "ec2"
    region: str = "ap-northeast-1"
    time_s: int = 1790000000
    access_key_id: str = "AKIDEXAMPLE"
    secret_access_key: str = "a/secret+for/tests"
    session_token: str = ""

    @property
    def host_header(self) -> str:
        """Return the Host header that an HTTP client sends."""
        default = {"http": 80, "https": 443}[self.scheme]
        return self.host if self.port in (None, default) else f"{self.host}:{self.port}"

    @property
    def url(self) -> str:
        port = "" if self.port is None else f":{self.port}"
        query = f"?{self.query}" if self.query else ""
        return f"{self.scheme}://{self.host}{port}{self.path}{query}"

    def tool_line(self) -> str:
        """Return the request in tool_sigv4's input format."""
        values = asdict(self) | {"host": self.host_header}
        return json.dumps({name: value for name, value in values.items() if value is not None})


def by_tool(requests: list[Request]) -> list[dict]:
    """Sign with the library; returns one answer for each request."""
    done = subprocess.run(
        [TOOL],
        input="".join(f"{r.tool_line()}\n" for r in requests),
        capture_output=True,
        text=True,
        check=True,
        timeout=60,
    )
    answers = [json.loads(line) for line in done.stdout.splitlines()]
    assert len(answers) == len(requests)
    return answers


def by_botocore(request: Request, monkeypatch: pytest.MonkeyPatch) -> dict:
    """Sign with botocore, in tool_sigv4's output format."""
    now = datetime.fromtimestamp(request.time_s, UTC)
    monkeypatch.setattr(botocore.auth, "get_current_datetime", lambda: now)
    aws = AWSRequest(method=request.method, url=request.url, data=request.body.encode())
    if request.content_type is not None:
        aws.headers["Content-Type"] = request.content_type
    credentials = Credentials(
        request.access_key_id, request.secret_access_key, request.session_token or None
    )
    botocore.auth.SigV4Auth(credentials, request.service, request.region).add_auth(aws)
    return {
        "date": aws.headers["X-Amz-Date"],
        "authorization": aws.headers["Authorization"],
        "token": aws.headers["X-Amz-Security-Token"],
    }


def random_text(rng: random.Random, alphabet: str, longest: int) -> str:
    """Return a random string, often empty or short."""
    return "".join(rng.choices(alphabet, k=rng.choice([0, 1, 2, 5, rng.randint(0, longest)])))


def random_query(rng: random.Random) -> str:
    """Return parameters in the order of their names, with values as route53.c encodes them."""
    names = ["dnsname", "hostedzoneid", "identifier", "maxitems", "name", "type"]
    values = [random_text(rng, string.printable[:94] + UNICODE, 16) for _ in names]
    pairs = [
        f"{name}={quote(value, safe='-_.~')}" for name, value in zip(names, values, strict=True)
    ]
    return "&".join(sorted(rng.sample(pairs, rng.randint(0, len(pairs)))))


def random_request(rng: random.Random) -> Request:
    """Return a random form or Route 53 request to AWS or to a custom endpoint."""
    scheme = rng.choice(["https", "https", "http"])
    service = rng.choice(["ec2", "route53", "sts", "elasticloadbalancing"])
    region = rng.choice(REGIONS)
    hosts = [f"{service}.{region}.amazonaws.com", "127.0.0.1", "vpce-0a1.example.internal", "[::1]"]
    rest = service == "route53"
    method = rng.choice(["GET", "POST"]) if rest else "POST"
    base = rng.choice(["", "", "/gateway", "/a%20b/", "/~x/%E6%BC%A2/(1)"])
    has_body = method == "POST"
    return Request(
        method=method,
        scheme=scheme,
        host=rng.choice(hosts),
        port=rng.choice([None, None, 80, 443, 8443, 5000]),
        path=f"{base}/2013-04-01/hostedzone/Z1/rrset" if rest else f"{base}/",
        query=random_query(rng) if rest else "",
        content_type=None if not has_body else "application/xml" if rest else FORM,
        body=random_text(rng, string.printable[:94] + "\n" + UNICODE, 2000) if has_body else "",
        service=service,
        region=region,
        time_s=rng.randint(0, 4102444800),  # up to the year 2100
        access_key_id="AKIA" + "".join(rng.choices(string.ascii_uppercase + string.digits, k=16)),
        secret_access_key="".join(rng.choices(string.ascii_letters + "+/", k=40)),
        session_token=random_text(rng, string.ascii_letters + string.digits + "+/=", 3000),
    )


def test_random_requests_signed_like_botocore(monkeypatch: pytest.MonkeyPatch) -> None:
    """AWS accepts the signature that its SDK makes."""
    rng = random.Random(SEED)
    requests = [random_request(rng) for _ in range(RANDOM_REQUESTS)]
    for request, answer in zip(requests, by_tool(requests), strict=True):
        assert answer == by_botocore(request, monkeypatch), request


def test_another_secret_signs_differently() -> None:
    """The comparison detects a wrong key."""
    right, wrong = by_tool([Request(), Request(secret_access_key="a/secret+for/testt")])
    assert right["authorization"] != wrong["authorization"]


@pytest.mark.parametrize(
    "request_",
    [
        Request(content_type="a\r\nX-C: b"),
        Request(query="a=\n"),
        Request(session_token="a\nb"),
        Request(region="us-east-1\n"),
    ],
)
def test_line_breaks_are_refused(request_: Request) -> None:
    """The signer refuses requests that would be sent differently from what was signed."""
    (answer,) = by_tool([request_])
    assert list(answer) == ["error"]
