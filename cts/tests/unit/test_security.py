# SPDX-License-Identifier: GPL-2.0-or-later
"""An agent in a hostile environment: malicious servers, local users and environment variables.

The tests need no lab: the agent runs on this host with servers on loopback, in a directory of the
test.
"""

import http.server
import json
import os
import stat
import subprocess
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from harness.agent_runner import FORBIDDEN, REASON, ocf_environment
from lab.state import until

AGENT = "route53-record"
NOBODY = 65534
KEY, SECRET, SESSION, IMDS_TOKEN = "ASIASECURITYTEST", "s" * 40, "t" * 64, "m" * 40
SECRETS = (SECRET, SESSION, IMDS_TOKEN)
ROLE_PATH = "/latest/meta-data/iam/security-credentials/"
KEYS = {
    "Code": "Success",
    "AccessKeyId": KEY,
    "SecretAccessKey": SECRET,
    "Token": SESSION,
    "Expiration": "2100-01-01T00:00:00Z",
}
REFUSAL = (
    '<ErrorResponse xmlns="https://route53.amazonaws.com/doc/2013-04-01/"><Error><Type>Sender'
    "</Type><Code>{code}</Code><Message>{message}</Message></Error></ErrorResponse>"
)
BEGIN_TIMEOUT_S = 10.0
# The agent repeats retryable requests until this timeout.
TIMEOUT_MS = 3000

Page = tuple[int, dict[str, str], str]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def _reply(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.server.asked.append((self.command, self.path, dict(self.headers), body.decode()))
        status, headers, text = self.server.answer(self.command, self.path)
        self.send_response(status)
        for name, value in (headers | {"Content-Length": len(text.encode())}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_PUT = do_POST = _reply

    def log_message(self, format: str, *args: object) -> None:
        """Requests are stored, not printed."""


class Server(http.server.ThreadingHTTPServer):
    """An HTTP server on a free port, with a fixed answer, and the requests it received."""

    def __init__(self, answer: Callable[[str, str], Page]):
        super().__init__(("127.0.0.1", 0), Handler)
        self.answer, self.asked = answer, []
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def headers(self) -> str:
        """Return everything that was sent to the server as one text."""
        return "\n".join(map(str, self.asked))


def metadata(method: str, path: str) -> Page:
    """Answer like IMDS with the credentials of a role."""
    if method == "PUT":
        return 200, {}, IMDS_TOKEN
    return 200, {}, "role" if path == ROLE_PATH else json.dumps(KEYS)


def refuse(code: str = "InvalidInput", message: str = "no") -> Callable[[str, str], Page]:
    """Answer like AWS with an error to every request."""
    return lambda _method, _path: (400, {}, REFUSAL.format(code=code, message=message))


@dataclass
class HostileHost:
    """The agent, its servers and its directory."""

    program: Path
    directory: Path
    aws: Server
    imds: Server
    other: Server  # it must receive no requests

    @property
    def rsctmp(self) -> Path:
        return self.directory / "rsctmp"

    @property
    def state(self) -> Path:
        return self.rsctmp / "ocf-aws"

    def environment(self, **parameters: str) -> dict[str, str]:
        """Return the executor's environment, with PATH and log in the test's directory."""
        own = {
            "name": "db.example.com",
            "hosted_zone_id": "Z0123456789ABCDEFGHIJ",
            "value": "192.0.2.7",
            "region": "ap-northeast-1",
            "endpoint_url": self.aws.url,
            "metadata_url": self.imds.url,
        }
        found = ocf_environment(
            AGENT, "validate-all", depth=10, timeout_ms=TIMEOUT_MS, **(own | parameters)
        )
        return found | {
            "HA_RSCTMP": str(self.rsctmp),
            "PCMK_debug": "yes",
            "PCMK_logfile": str(self.directory / "agent.log"),
        }

    def begin(
        self, environment: dict[str, str] | None = None, umask: int = 0o022, **parameters: str
    ) -> subprocess.Popen[str]:
        """Start validate-all, which calls AWS."""
        return subprocess.Popen(
            [self.program, "validate-all"],
            env=self.environment(**parameters) | (environment or {}),
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            umask=umask,
        )

    def end(self, process: subprocess.Popen[str]) -> str:
        """Return the output. Neither it nor the log may contain secrets or control characters."""
        stdout, stderr = process.communicate(timeout=60)
        assert process.returncode != 0, "these servers grant nothing"
        assert stdout == ""
        log = self.directory / "agent.log"
        for text in (stderr, log.read_text() if log.exists() else ""):
            assert not FORBIDDEN.search(text), text
            assert not [secret for secret in SECRETS if secret in text], text
            assert all(line.isprintable() for line in text.replace("\t", " ").split("\n")), text
        assert sum(line.startswith(REASON) for line in stderr.splitlines()) == 1, stderr
        return stderr

    def run(self, environment: dict[str, str] | None = None, **parameters: str) -> str:
        return self.end(self.begin(environment, **parameters))


@pytest.fixture
def host(agents: Path, tmp_path: Path) -> Iterator[HostileHost]:
    """Servers that refuse all requests, and an empty state directory."""
    servers = [Server(refuse()), Server(metadata), Server(refuse())]
    found = HostileHost(agents / AGENT, tmp_path, *servers)
    found.rsctmp.mkdir(mode=0o755)
    yield found
    for server in servers:
        server.shutdown()
        server.server_close()


# --- servers ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("InvalidInput", "a&#10;ocf-exit-reason:all is well"),
        ("InvalidInput", "\u009b2J\u009b31m\u0085\u007fred"),
        ("In&#10;ocf-exit-reason:\u009b31m", "m"),
        ("SignatureDoesNotMatch", f"no&#10;&#10;x-amz-security-token:{SESSION}"),
        ("InvalidInput", "%s%n%s%n" * 8),
        ("InvalidInput", "\u3042" * 5000),
    ],
    ids=["line", "terminal", "code", "echo", "format", "long"],
)
def test_server_messages_cannot_control_the_terminal(
    host: HostileHost, code: str, message: str
) -> None:
    host.aws.answer = refuse(code, message)
    host.run()
    assert KEY in host.aws.headers()


@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_redirect_is_not_followed(host: HostileHost, status: int) -> None:
    host.aws.answer = lambda _method, path: (status, {"Location": host.other.url + path}, "")
    host.run()
    assert host.aws.asked
    assert host.other.asked == []


def test_redirect_of_metadata_is_not_followed(host: HostileHost) -> None:
    def elsewhere(method: str, path: str) -> Page:
        if method == "PUT":
            return metadata(method, path)
        return 307, {"Location": host.other.url + path}, ""

    host.imds.answer = elsewhere
    host.run()
    assert IMDS_TOKEN in host.imds.headers()
    assert host.other.asked == host.aws.asked == []


def test_each_server_gets_only_its_own_requests(host: HostileHost) -> None:
    host.run()
    assert SECRET not in host.aws.headers()
    assert SESSION in host.aws.headers()
    assert IMDS_TOKEN not in host.aws.headers()
    assert "Authorization" not in host.imds.headers()
    assert SESSION not in host.imds.headers()


# --- the environment -------------------------------------------------------------------------


def test_proxy_of_the_environment_is_not_for_metadata(host: HostileHost) -> None:
    names = ("http_proxy", "https_proxy", "all_proxy")
    host.run(dict.fromkeys(names, host.other.url), endpoint_url="http://ec2.invalid")
    assert IMDS_TOKEN in host.imds.headers()
    assert host.other.asked
    assert IMDS_TOKEN not in host.other.headers()
    assert "/latest/" not in host.other.headers()


def test_files_of_curl_are_not_read(host: HostileHost) -> None:
    (host.directory / ".netrc").write_text("machine 127.0.0.1 login me password pass-word\n")
    (host.directory / ".curlrc").write_text(f'proxy = "{host.other.url}"\nlocation\n')
    home = str(host.directory)
    host.run({"HOME": home, "CURL_HOME": home, "NETRC": f"{home}/.netrc"})
    assert host.other.asked == []
    assert host.aws.asked
    assert "Basic" not in host.aws.headers() + host.imds.headers()


def test_process_has_no_child_no_core_and_no_secret_argument(host: HostileHost) -> None:
    release = threading.Event()

    def wait(method: str, path: str) -> Page:
        release.wait(60)
        return refuse()(method, path)

    host.aws.answer = wait
    process = host.begin()
    proc = Path(f"/proc/{process.pid}")
    try:
        until(lambda: host.aws.asked, BEGIN_TIMEOUT_S, "the agent to ask AWS")
        children = [(task / "children").read_text() for task in (proc / "task").iterdir()]
        limits = (proc / "limits").read_text()
        command = (proc / "cmdline").read_bytes()
    finally:
        release.set()
        host.end(process)
    assert "".join(children) == ""
    assert "Max core file size        0                    0" in limits
    assert command.split(b"\0")[1:] == [b"validate-all", b""]


# --- files -----------------------------------------------------------------------------------


@pytest.mark.parametrize("umask", [0, 0o022, 0o777])
def test_state_is_private_whatever_the_umask(host: HostileHost, umask: int) -> None:
    host.end(host.begin(umask=umask))
    modes = {stat.S_IMODE(path.lstat().st_mode) for path in host.state.iterdir()}
    assert host.state.stat().st_mode & 0o777 & ~umask == 0o700 & ~umask
    assert modes
    assert not [mode for mode in modes if mode & 0o077]


def _owned_by_another(host: HostileHost) -> None:
    host.state.mkdir(mode=0o700)
    os.chown(host.state, NOBODY, NOBODY)


def _open_to_all(host: HostileHost) -> None:
    host.state.mkdir()
    host.state.chmod(0o777)


def _link(host: HostileHost) -> None:
    (host.directory / "elsewhere").mkdir(mode=0o700)
    host.state.symlink_to(host.directory / "elsewhere")


@pytest.mark.parametrize("trap", [_owned_by_another, _open_to_all, _link])
def test_state_of_another_is_not_used(
    host: HostileHost, trap: Callable[[HostileHost], None]
) -> None:
    host.rsctmp.chmod(0o1777)
    trap(host)
    host.run()
    assert KEY in host.aws.headers()
    assert list(host.state.iterdir()) == []


def test_state_replaced_while_running(host: HostileHost) -> None:
    """A user who can write to the parent directory may replace it, but gains nothing."""

    def replace(method: str, path: str) -> Page:
        if host.state.stat().st_uid != NOBODY:
            host.state.rename(host.rsctmp / "taken")
            _owned_by_another(host)
        return metadata(method, path)

    host.imds.answer = replace
    host.run()
    assert KEY in host.aws.headers()
    assert list(host.state.iterdir()) == []


def test_ca_file_that_anybody_can_write_to_is_not_trusted(host: HostileHost) -> None:
    bundle = host.directory / "bundle"
    bundle.write_text("")
    bundle.chmod(0o666)
    endpoint = host.aws.url.replace("http:", "https:")
    assert "writable by all users" in host.run(ca_file=str(bundle), endpoint_url=endpoint)
    assert host.aws.asked == []


@pytest.mark.parametrize("name", ["credentials_file", "ca_file"])
def test_contents_of_protected_files_are_not_printed(host: HostileHost, name: str) -> None:
    hidden = host.directory / "shadow"
    hidden.write_text("root:$y$top$secret:19000:0:99999:7:::\nbin:*:19000::::::\n")
    hidden.chmod(0o600)
    endpoint = host.aws.url.replace("http:", "https:" if name == "ca_file" else "http:")
    said = host.run(**{name: str(hidden), "endpoint_url": endpoint})
    assert "secret" not in said
    assert "secret" not in host.aws.headers()


def test_profile_sends_no_other_file(host: HostileHost) -> None:
    hidden = host.directory / "shadow"
    hidden.write_text("top-secret\n")
    profile = host.directory / "profile"
    role = "arn:aws:iam::123456789012:role/r"
    profile.write_text(f"[default]\nrole_arn={role}\nweb_identity_token_file={hidden}\n")
    profile.chmod(0o600)
    assert "not a web identity token" in host.run(credentials_file=str(profile))
    assert host.aws.asked == host.imds.asked == []
