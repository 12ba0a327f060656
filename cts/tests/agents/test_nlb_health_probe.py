# SPDX-License-Identifier: GPL-2.0-or-later
"""nlb-health-probe, run directly on the nodes of a lab: its listener and the health checks."""

import itertools
import json
import os
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from faults.crash import ENVIRONMENT, TRACE
from harness import connection_flood
from harness.agent_runner import (
    BEGIN_TIMEOUT_S,
    BUILD,
    INSTALLED,
    RSCTMP,
    Outcome,
    Runner,
    ocf_environment,
)
from harness.aws_daemon import allow
from harness.clusters import keep_connections, logged_lab
from harness.lab_names import lab_name
from harness.manual import administrator
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS, WRONG, WRONG_HERE
from lab.handle import Lab
from lab.haproxy import HAProxy
from lab.process import PROC, Process
from lab.state import until
from lab.topology import REGION

AGENT = "nlb-health-probe"
TCP_PORT, HTTP_PORT = "3999", "3998"
OTHER_PORT = "4000"
WAIT_S = 20
HEALTHY_S = 30
MAX_MEMORY_KIB = 32 << 10
SANITIZED = BUILD.name == "sanitize"
LAB_NAME = lab_name("nlb_probe")
FLOOD = Path(connection_flood.__file__)
FLOOD_S = 600
IDLE, SLOW, NOISY = 10000, 1000, 50
SLOW_BYTES = 6 * SLOW
NOBODY = 65534
WITHOUT_PTRACE = ("setpriv", "--bounding-set", "-sys_ptrace")
ROLE = "ocf-aws-node"

pytestmark = pytest.mark.usefixtures("probe")


@pytest.fixture(scope="module")
def machines(agents: Path) -> Iterator[Lab]:
    """Two nodes without a cluster, a client in each zone, and a balancer that checks the nodes."""
    options = {"scenario": "nlb", "with_cluster": False, "agents": agents}
    with logged_lab(LAB_NAME, **options) as lab:
        yield lab


@pytest.fixture
def probe(machines: Lab) -> Iterator[Runner]:
    """The agent with a TCP listener. After the test no listener may be left."""
    runner = Runner(machines, AGENT, port=TCP_PORT)
    runner.clean()
    yield runner
    machines.repair()
    machines.control.set_policy(ROLE, None)
    for where in machines.topology.nodes:
        for instance in ("vip", "other"):
            assert runner.stop(where, instance=instance).code == OK
        assert runner.processes(where) == []
    runner.check_secrets()


@pytest.fixture
def here(probe: Runner) -> Runner:
    """The listener is running on n1."""
    assert probe.start("n1").code == OK
    return probe


@pytest.fixture
def web(probe: Runner) -> Runner:
    """The HTTP listener is running on n1."""
    probe.parameters |= {"port": HTTP_PORT, "protocol": "http", "path": "/health"}
    assert probe.start("n1").code == OK
    return probe


def listener(runner: Runner, where: str = "n1") -> Process:
    """Return the only listener of a node."""
    (one,) = runner.processes(where)
    return one


def address(lab: Lab, where: str = "n1") -> str:
    return lab.topology.member(where).enis[0].ip


def is_open(lab: Lab, port: str = TCP_PORT, where: str = "n1") -> bool:
    """Return whether the port accepts a client's connection."""
    argv = ["timeout", "2", "bash", "-c", f"exec 3<>/dev/tcp/{address(lab, where)}/{port}"]
    return lab.exec("client", *argv, check=False).returncode == 0


def ask(lab: Lab, path: str, *options: str) -> str:
    """Return the status of a client's HTTP request."""
    url = f"http://{address(lab)}:{HTTP_PORT}{path}"
    argv = ["curl", "-s", "-m", "5", "-o", "/dev/null", "-w", "%{http_code}", *options, url]
    return lab.exec("client", *argv, check=False).stdout


def status_of(process: Process, name: str) -> str:
    """Return a line of /proc/PID/status."""
    text = (PROC / str(process.pid) / "status").read_text()
    return re.search(rf"^{name}:[ \t]*(.*)$", text, re.MULTILINE)[1]


@contextmanager
def running(lab: Lab, where: str, *argv: str, **options: Any) -> Iterator[subprocess.Popen]:
    """Run a program of the test on a machine, for a with statement."""
    command = lab.command(where, *argv)
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, **options)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


# --- start, monitor and stop ---------------------------------------------------------------


@pytest.mark.parametrize("protocol", ["tcp", "http"])
@pytest.mark.basic
def test_life_cycle(probe: Runner, machines: Lab, protocol: str) -> None:
    probe.parameters["protocol"] = protocol
    assert probe.probe("n1").code == NOT_RUNNING
    assert not is_open(machines)
    assert probe.start("n1").code == OK
    assert is_open(machines)
    for check in (probe.probe, probe.monitor):
        assert check("n1").code == OK
        assert check("n2").code == NOT_RUNNING
    assert probe.stop("n1").code == OK
    assert not is_open(machines)
    assert probe.probe("n1").code == NOT_RUNNING
    assert probe.processes("n1") == []


def test_start_twice_leaves_the_listener(here: Runner) -> None:
    first = listener(here)
    again = here.start("n1")
    assert (again.code, again.stderr) == (OK, "")
    assert listener(here) == first


def test_stop_twice_is_fine(here: Runner) -> None:
    for _ in range(2):
        stopped = here.stop("n1")
        assert (stopped.code, stopped.stderr) == (OK, "")


def test_two_resources_on_one_node(here: Runner, machines: Lab) -> None:
    other = {"instance": "other", "port": OTHER_PORT}
    assert here.start("n1", **other).code == OK
    assert len(here.processes("n1")) == 2
    assert here.stop("n1").code == OK
    assert here.monitor("n1", **other).code == OK
    assert is_open(machines, OTHER_PORT)
    assert not is_open(machines)
    assert here.monitor("n1").code == NOT_RUNNING


def test_instance_of_an_anonymous_clone_is_one_resource(here: Runner) -> None:
    """The executor uses the name of the resource, crm_resource adds a number."""
    assert here.monitor("n1", instance="vip:0").code == OK
    unique = {"CRM_meta_globally_unique": "true"}
    assert here.monitor("n1", instance="vip:0", **unique).code == NOT_RUNNING


def test_listener_inherits_nothing_from_the_start(here: Runner) -> None:
    process = listener(here)
    directory = PROC / str(process.pid)
    assert (directory / "environ").read_bytes() == b""
    assert os.readlink(directory / "cwd") == "/"
    assert status_of(process, "Uid").split() == [str(NOBODY)] * 4
    assert status_of(process, "Groups") == ""
    assert status_of(process, "CapEff") == "0" * 16
    assert status_of(process, "NoNewPrivs") == "1"
    assert status_of(process, "SigBlk") == "0" * 16
    assert os.getsid(process.pid) == process.pid
    targets = [os.readlink(link) for link in (directory / "fd").iterdir()]
    known = re.compile(r"/dev/null|socket:.*|anon_inode:\[eventpoll\]|pipe:.*")
    assert [target for target in targets if not known.fullmatch(target)] == []
    assert sum(target.startswith("socket:") for target in targets) == 2, "control and port"


@pytest.mark.parametrize("bind", ["10.0.2.10", "127.0.0.1,10.0.2.10", "0.0.0.0,[::]"])
def test_listens_only_on_the_given_addresses(probe: Runner, machines: Lab, bind: str) -> None:
    probe.parameters["bind"] = bind.replace("[::]", "::")
    assert probe.start("n1").code == OK
    assert is_open(machines)
    listening = machines.exec("n1", "ss", "-Hltn", f"sport = :{TCP_PORT}").stdout
    assert {line.split()[3].rpartition(":")[0] for line in listening.splitlines()} == set(
        bind.split(",")
    )
    assert probe.monitor("n1").code == OK


# --- answers -------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("path", "options", "status"),
    [
        ("/health", [], "200"),
        ("/health", ["--http1.0"], "200"),
        ("/health", ["-I"], "200"),
        ("/health?from=nlb", [], "200"),
        ("/healthy", [], "404"),
        ("/", [], "404"),
        ("/health", ["-X", "DELETE"], "400"),
        ("/health", ["-d", "x=1"], "400"),
        ("/health", ["-H", "X: " + "x" * 3000], "400"),
    ],
)
def test_http(web: Runner, machines: Lab, path: str, options: list[str], status: str) -> None:
    assert ask(machines, path, *options) == status
    assert web.monitor("n1").code == OK


# --- errors --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("parameters", "code", "said"),
    [
        ({"port": "0"}, WRONG, 'port="0": allowed is a port number from 1 to 65535'),
        ({"port": "65536"}, WRONG, 'port="65536": allowed is a port number from 1 to 65535'),
        ({"port": "http"}, WRONG, 'port="http"'),
        ({"path": "health"}, WRONG, 'path="health": allowed is /'),
        ({"path": "/a b"}, WRONG, 'path="/a b": allowed is /'),
        ({"protocol": "udp"}, WRONG, 'protocol="udp": allowed is tcp or http'),
        ({"bind": "10.0.2.0/24"}, WRONG, 'bind="10.0.2.0/24"'),
        ({"bind": "localhost"}, WRONG, 'bind="localhost"'),
        ({"target_group_arn": "db"}, WRONG, 'target_group_arn="db": allowed is arn:aws:'),
        ({"bind": "10.0.4.10"}, WRONG_HERE, "10.0.4.10:3999: this node does not have the address"),
        ({"bind": "2001:db8::9"}, WRONG_HERE, "[2001:db8::9]:3999: this node does not have"),
    ],
)
def test_wrong_value(probe: Runner, parameters: dict[str, str], code: int, said: str) -> None:
    started = probe.start("n1", **parameters)
    assert started.code == code
    assert said in started.stderr
    assert started.reasons
    assert probe.processes("n1") == []


def test_port_in_use_names_the_process(probe: Runner, machines: Lab) -> None:
    with running(machines, "n1", sys.executable, "-m", "http.server", TCP_PORT) as server:
        until(lambda: is_open(machines), WAIT_S, "the other server to listen")
        started = probe.start("n1")
        assert started.code == FAILED
        assert f"cannot listen on *:{TCP_PORT}: Address already in use, by python" in started.reason
        said = int(re.search(r"\(pid (\d+)\)", started.reason)[1])
        name = machines.exec("n1", "cat", f"/proc/{said}/cmdline").stdout
        assert "http.server" in name
        checked = probe("n1", "validate-all", depth=10)
        assert checked.code == FAILED
        assert f"*:{TCP_PORT}" in checked.reason
        assert probe.monitor("n1").code == NOT_RUNNING
        assert probe.stop("n1").code == OK
        assert server.poll() is None
        assert is_open(machines)


def test_preflight_of_a_free_port_and_of_one_in_use_by_itself(here: Runner) -> None:
    assert "ok: the listener runs on this node" in here("n1", "validate-all", depth=10).stderr
    free = here("n2", "validate-all", depth=10)
    assert (free.code, free.stderr) == (OK, f"ok: *:{TCP_PORT} is free\n")


def test_state_directory_of_another_user(probe: Runner, machines: Lab) -> None:
    """The agent does not use the directory, and does not need it."""
    machines.exec("n1", "install", "-d", "-m", "777", f"{RSCTMP}/ocf-aws")
    for action in (probe.start, probe.monitor, probe.stop):
        assert action("n1").code == OK
    machines.exec("n1", "rmdir", f"{RSCTMP}/ocf-aws")


# --- interrupted and parallel actions --------------------------------------------------------


def test_killed_listener_is_seen_and_replaced(here: Runner, machines: Lab) -> None:
    first = listener(here)
    first.signal(signal.SIGKILL)
    until(lambda: not first.alive, WAIT_S, "the listener to end")
    found = here.monitor("n1")
    assert found.code == NOT_RUNNING
    assert "the listener process is not running" in found.reason
    assert not is_open(machines)
    assert here.start("n1").code == OK
    assert listener(here) != first
    assert is_open(machines)


def test_listener_that_hangs_has_failed(here: Runner) -> None:
    first = listener(here)
    first.signal(signal.SIGSTOP)
    for check in (here.monitor, here.probe):
        found = check("n1")
        assert found.code == FAILED
        assert "does not answer" in found.reason
    assert here.start("n1").code == OK
    assert listener(here) != first


def test_stop_ends_a_listener_that_hangs(here: Runner) -> None:
    first = listener(here)
    first.signal(signal.SIGSTOP)
    stopped = here.stop("n1", drain="1s")
    assert stopped.code == OK
    assert "WARNING: not drained" in stopped.stderr
    assert not first.alive


# Ways to lose the state directory: removed by an administrator or by systemd-tmpfiles (which
# spares sockets in use), hidden by a mount, and on a full or read-only file system.
LOST = {
    "directory removed": f"rm -rf {RSCTMP}/ocf-aws",
    "files removed": f"find {RSCTMP}/ocf-aws -type f -delete",
    "directory unusable": f"rm -rf {RSCTMP}/ocf-aws && touch {RSCTMP}/ocf-aws",
    "mounted over": f"mount -t tmpfs -o mode=755 lost {RSCTMP}",
    "read-only and empty": f"mount -t tmpfs -o ro lost {RSCTMP}",
    "full": f"mount -t tmpfs -o nr_inodes=1,mode=755 lost {RSCTMP}",
}


@contextmanager
def lost(lab: Lab, way: str) -> Iterator[None]:
    """Remove or hide the agent's state directory on n1, for a with statement."""
    lab.exec("n1", "sh", "-ec", LOST[way])
    try:
        yield
    finally:
        lab.exec("n1", "sh", "-c", f"umount {RSCTMP} || rm -f {RSCTMP}/ocf-aws", check=False)


@pytest.mark.parametrize("way", LOST)
def test_listener_without_the_state_directory(here: Runner, machines: Lab, way: str) -> None:
    """Monitor, start, drain and stop work as usual."""
    process = listener(here)
    with lost(machines, way):
        assert here.probe("n1").code == OK
        assert here.monitor("n1").code == OK
        assert here.monitor("n1", instance="other").code == NOT_RUNNING
        assert here.start("n1").code == OK
        assert listener(here) == process
        interrupt_drain(here, lambda: not is_open(machines))
        assert here.monitor("n1").code == NOT_RUNNING


def test_without_permission_to_inspect_processes(here: Runner) -> None:
    """Containers lack this capability."""
    for action in ("monitor", "stop"):
        assert here.end(here.begin("n1", action, wrapper=WITHOUT_PTRACE)).code == OK
    assert here.processes("n1") == []


def test_listener_of_another_network_namespace_does_not_count(here: Runner) -> None:
    """A container may have a resource of the same name."""
    for action, code in [("monitor", NOT_RUNNING), ("stop", OK)]:
        assert here.end(here.begin("n1", action, wrapper=("unshare", "--net"))).code == code
    assert here.monitor("n1").code == OK


def as_user(uid: int) -> list[str]:
    """Return the prefix of a command for another user. The command ends with its parent."""
    return ["setpriv", f"--reuid={uid}", f"--regid={uid}", "--clear-groups", "--pdeathsig=KILL"]


@pytest.mark.parametrize(("uid", "wrapper"), [(NOBODY, ()), (NOBODY - 1, WITHOUT_PTRACE)])
def test_process_with_the_arguments_of_the_listener_is_never_signalled(
    probe: Runner, machines: Lab, uid: int, wrapper: tuple[str, ...]
) -> None:
    argv = [*as_user(uid), "bash", "-c", "exec -a probe-listener yes vip"]
    with running(machines, "n1", *argv, stdout=-1) as other:
        assert other.stdout.readline() == b"vip\n"
        for action, code in [("monitor", NOT_RUNNING), ("stop", OK)]:
            assert probe.end(probe.begin("n1", action, wrapper=wrapper)).code == code
        assert other.poll() is None


# Begins each program below, which uses the name of the listener's control socket.
CONTROL = """
import hashlib, signal, socket, sys
name = "\\0ocf-aws/" + hashlib.sha256(b"listener nlb-health-probe vip").hexdigest()
control = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
"""

TAKE_NAME = f"""{CONTROL}
control.bind(name)
control.listen(0)
if sys.argv[1] == "full":
    socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET).connect(name)
print("taken", flush=True)
signal.pause()
"""


@pytest.mark.parametrize("queue", ["empty", "full"])
def test_name_taken_by_another_user(probe: Runner, machines: Lab, queue: str) -> None:
    """The process is not mistaken for the listener, gets no signal, and makes no stop fail."""
    argv = [*as_user(NOBODY), "python3", "-c", TAKE_NAME, queue]
    with running(machines, "n1", *argv, stdout=-1) as other:
        assert other.stdout.readline() == b"taken\n"
        assert probe.monitor("n1").code == NOT_RUNNING
        started = probe.start("n1")
        assert started.code == FAILED
        assert "the control socket: Address already in use; see ss -xap" in started.reason
        assert probe.stop("n1").code == OK
        assert other.poll() is None
    until(lambda: probe.start("n1").code == OK, WAIT_S, "the name to be free")


DRAIN = f"""{CONTROL}
control.connect(name)
control.send((0x70726231).to_bytes(4, sys.byteorder) + (2).to_bytes(4, sys.byteorder))
print(len(control.recv(1024)))
"""


def test_other_users_cannot_drain(here: Runner, machines: Lab) -> None:
    refused = machines.exec("n1", *as_user(NOBODY), "python3", "-c", DRAIN, check=False)
    # The connection was closed before or after the request.
    assert refused.stdout == "0\n" or re.search("BrokenPipe|ConnectionReset", refused.stderr)
    assert here.monitor("n1").code == OK
    assert int(machines.exec("n1", sys.executable, "-c", DRAIN).stdout) > 0
    assert here.monitor("n1").code == FAILED


def test_stop_cleans_up_after_a_killed_start(probe: Runner, machines: Lab) -> None:
    variables = ocf_environment(AGENT, "start", port=TCP_PORT)
    argv = ["env", *(f"{name}={value}" for name, value in variables.items())]
    left = set()
    for tick in itertools.count(1):
        killed = ["timeout", "-s", "KILL", f"{0.001 * tick:.3f}"]
        machines.exec("n1", *argv, *killed, f"{INSTALLED}/{AGENT}", "start", check=False)
        left.add(len(probe.processes("n1")))
        assert probe.stop("n1").code == OK
        assert probe.processes("n1") == []
        assert not is_open(machines)
        if tick >= 40 and left == {0, 1}:
            break  # killed before the listener started, and then after it
    assert probe.start("n1").code == OK


# strace outlives the agent, as long as there is a listener to trace.
STRACE = ("strace", "-D", "-f", "-o", TRACE)
CALL = re.compile(r"(\d+) +(\w+)\(")
SERVES = "accept4"


def listeners_beginning(lab: Lab) -> list[tuple[str, int]]:
    """Return the system calls of a listener until it serves: their names and numbers.

    Calls that the agent itself also reaches are left out: strace counts for each process, and must
    kill the listener, not the agent.
    """
    trace = (lab.files.node("n1") / TRACE.lstrip("/")).read_text(errors="replace")
    calls = [match.groups() for match in map(CALL.match, trace.splitlines()) if match]
    agent, _ = calls[0]
    most = Counter(call for pid, call in calls if pid == agent)
    own, found = Counter(), []
    for call in (call for pid, call in calls if pid != agent):
        own[call] += 1
        if call == SERVES:
            break
        if own[call] > most[call]:
            found.append((call, own[call]))
    return found


def test_listener_killed_before_it_serves(probe: Runner, machines: Lab) -> None:
    """The start fails immediately with a reason, nothing is left behind, and the next start
    succeeds.
    """
    options = {"environment": ENVIRONMENT}
    listed = probe.end(probe.begin("n1", "start", wrapper=STRACE, **options), check=False)
    assert listed.code == OK
    points = listeners_beginning(machines)
    assert {"setsid", "setresuid", "epoll_ctl"} <= {call for call, _ in points}
    assert probe.stop("n1").code == OK
    for call, number in points:
        inject = ("-e", f"inject={call}:signal=SIGKILL:when={number}")
        begun = probe.begin("n1", "start", wrapper=(*STRACE, *inject), **options)
        killed = probe.end(begun, check=False)
        why = "clients not served by this node: the listener exited at once: signal 9"
        assert (killed.code, killed.reason) == (FAILED, why), (call, number)
        assert probe.processes("n1") == []
        assert probe.monitor("n1").code == NOT_RUNNING
        assert not is_open(machines)
        assert probe.start("n1").code == OK
        assert is_open(machines)
        assert probe.stop("n1").code == OK


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT, signal.SIGKILL])
def test_start_ended_by_a_signal_leaves_no_listener(probe: Runner, number: signal.Signals) -> None:
    """The listener does not listen on its control socket yet, so no later action could find it."""
    # Only the listener makes this call. strace lets it end after the delay.
    delay = ("-e", "inject=getppid:delay_enter=5000000")
    start = probe.begin("n1", "start", wrapper=(*STRACE, *delay), environment=ENVIRONMENT)
    until(lambda: len(probe.processes("n1")) == 2, BEGIN_TIMEOUT_S, "the listener to begin")
    processes = probe.processes("n1")
    pids = [str(process.pid) for process in processes]
    (agent,) = (process for process in processes if status_of(process, "PPid") not in pids)
    agent.signal(number)
    assert probe.end(start, check=False).code == FAILED or number == signal.SIGKILL
    until(lambda: probe.processes("n1") == [], WAIT_S, "the listener to end")


# --- drain ---------------------------------------------------------------------------------


def interrupt_drain(runner: Runner, refused: Callable[[], bool]) -> None:
    """Kill a stop while the listener refuses health checks, and stop again with a short `drain`."""
    process = listener(runner)
    began = time.monotonic()
    stop = runner.begin("n1", "stop", drain="600s", timeout_ms=900000)
    until(refused, WAIT_S, "health checks to be refused")
    assert not stop.ended()
    stop.kill()
    found = runner.monitor("n1")
    assert found.code == FAILED
    assert "refuses health checks" in found.reason
    assert process.alive
    stopped = runner.stop("n1", drain="4s")
    assert (stopped.code, stopped.stderr) == (OK, "")
    assert time.monotonic() - began >= 4
    assert not process.alive


def test_drain_by_tcp(here: Runner, machines: Lab) -> None:
    interrupt_drain(here, lambda: not is_open(machines))


def test_drain_by_http(web: Runner, machines: Lab) -> None:
    interrupt_drain(web, lambda: ask(machines, "/health") == "503")


def test_drain_is_limited_by_the_stop_timeout(here: Runner) -> None:
    stopped = here.stop("n1", drain="1h", timeout_ms=5000)
    assert stopped.code == OK
    # The agent subtracts the time that the listener has already drained, and rounds down.
    warning = r"WARNING: drain: shortened to 1s of (3599|3600)s; increase the stop timeout"
    assert re.search(warning, stopped.stderr)
    assert here.processes("n1") == []


def test_drain_longer_than_the_stop_timeout_warns(probe: Runner) -> None:
    checked = probe("n1", "validate-all", drain="60s")
    assert checked.code == OK
    assert checked.stderr == "WARNING: drain: 60s needs op stop timeout=65s or more\n"
    assert probe("n1", "validate-all", drain="25s").stderr == ""


def test_drain_shorter_than_the_health_check_warns(probe: Runner, machines: Lab) -> None:
    """The preflight compares it with the target group's health check."""
    arn = target_group(machines, "db")
    with health_check(machines, arn, HealthCheckIntervalSeconds=30, UnhealthyThresholdCount=2):

        def preflight(drain: str) -> Outcome:
            return probe("n1", "validate-all", depth=10, drain=drain, target_group_arn=arn)

        short = preflight("20s")
        assert short.code == OK
        assert "WARNING: drain: 20s is too short: the target group needs 60s" in short.stderr
        assert "(30s x 2); set drain=105s" in short.stderr
        assert "too short" not in preflight("65s").stderr


# --- without AWS ---------------------------------------------------------------------------


def test_no_route_to_aws_or_metadata(probe: Runner, machines: Lab) -> None:
    machines.cut("n1", "aws")
    machines.fault("imds", "refuse")
    machines.clear_requests()
    for action, code in [
        ("monitor", NOT_RUNNING),
        ("start", OK),
        ("start", OK),
        ("monitor", OK),
        ("reload-agent", OK),
        ("validate-all", OK),
        ("stop", OK),
        ("stop", OK),
    ]:
        done = probe("n1", action, timeout_ms=SHORT_MS, depth=20)
        assert done.code == code, (action, done.stderr)
    assert [entry for entry in machines.requests() if entry["node"] == "n1"] == []


# --- health checks and target health ---------------------------------------------------------


def test_missing_health_checks_are_degraded(here: Runner, machines: Lab) -> None:
    """Checks by the agent itself and by other programs on the node do not count."""
    silent = {"probe_timeout": "3s", "port": OTHER_PORT, "instance": "other"}
    assert here.start("n1", **silent).code == OK

    def told() -> Outcome | None:
        machines.exec("n1", "bash", "-c", f"exec 3<>/dev/tcp/10.0.2.10/{OTHER_PORT}")
        found = here.monitor("n1", **silent)
        return found if found.code == DEGRADED else None

    found = until(told, WAIT_S, "the silence to be noticed")
    assert "clients probably not served: no health check for " in found.reason
    assert here.probe("n1", **silent).code == OK
    assert here("n1", "reload-agent", **silent).code == OK
    assert is_open(machines, OTHER_PORT)
    assert here.monitor("n1", **silent).code == OK


@contextmanager
def health_check(lab: Lab, arn: str, **settings: int) -> Iterator[None]:
    """Change settings of a target group's health check, for a with statement."""

    def call(action: str, **options: Any) -> Any:
        return lab.control.aws(REGION, "elasticloadbalancing", action, **options)

    (group,) = call("DescribeTargetGroups", TargetGroupArns=[arn])["TargetGroups"]
    call("ModifyTargetGroup", TargetGroupArn=arn, **settings)
    try:
        yield
    finally:
        before = {name: group[name] for name in settings}
        call("ModifyTargetGroup", TargetGroupArn=arn, **before)


def target_group(lab: Lab, name: str) -> str:
    document = json.loads(lab.files.topology_json.read_text())
    return document["target_groups"][name]["arn"]


def test_target_health_at_depth_20(here: Runner, machines: Lab) -> None:
    asked = {"target_group_arn": target_group(machines, "db")}

    def health(where: str = "n1", **more: Any) -> Outcome:
        return here.monitor(where, depth=20, **asked, **more)

    until(lambda: health().code == OK, HEALTHY_S, "the balancer to find the node healthy")
    warm = health()
    assert warm.calls("elasticloadbalancing") == ["DescribeTargetHealth"]
    assert warm.calls("imds") == []
    assert here.monitor("n1", **asked).requests == [], "depth 0 does not ask"
    assert here.start("n1", depth=20, **asked).requests == []
    here.start("n2", port=OTHER_PORT)
    found = health("n2", port=OTHER_PORT)
    assert found.code == DEGRADED
    assert f"target {machines.topology.member('n2').instance}:" in found.reason
    assert ": health checks fail; after a move wait 1 min" in found.reason


@pytest.mark.parametrize(("group", "port"), [("db", TCP_PORT), ("web", HTTP_PORT)])
def test_health_checks_with_a_proxy_protocol_header(
    probe: Runner, machines: Lab, group: str, port: str
) -> None:
    """With the target group's attribute health checks begin with this header too."""
    protocol = "http" if group == "web" else "tcp"
    probe.parameters |= {"port": port, "protocol": protocol}
    arn = target_group(machines, group)

    def proxy_protocol(value: str) -> None:
        attribute = {"Key": "proxy_protocol_v2.enabled", "Value": value}
        call = "ModifyTargetGroupAttributes"
        options = {"TargetGroupArn": arn, "Attributes": [attribute]}
        machines.control.aws(REGION, "elasticloadbalancing", call, **options)

    proxy_protocol("true")
    try:
        assert probe.start("n1").code == OK
        until(
            lambda: probe.monitor("n1", depth=20, target_group_arn=arn).code == OK,
            HEALTHY_S,
            "the balancer to find the node healthy",
        )
    finally:
        proxy_protocol("false")


def test_target_health_when_aws_is_silent_or_refuses(here: Runner, machines: Lab) -> None:
    asked = {"target_group_arn": target_group(machines, "db"), "depth": 20}
    machines.fault("elasticloadbalancing", "refuse")
    silent = here.monitor("n1", timeout_ms=SHORT_MS, **asked)
    assert silent.code == DEGRADED
    assert silent.reason.startswith("unknown if clients served, up here")
    assert here.monitor("n1", timeout_ms=SHORT_MS, on_unknown="ok", **asked).code == OK
    assert here.probe("n1", timeout_ms=SHORT_MS, **asked).code == OK
    machines.clear_faults()
    machines.control.set_policy(ROLE, [])
    denied = here.monitor("n1", **asked)
    assert denied.code == DEGRADED
    assert "elasticloadbalancing:DescribeTargetHealth" in denied.reason


def test_target_group_that_keeps_connections_is_named(probe: Runner, machines: Lab) -> None:
    def validate(**more: str) -> str:
        arn = target_group(machines, "db")
        done = probe("n1", "validate-all", depth=10, target_group_arn=arn, **more)
        assert done.code == OK
        return done.stderr

    keep_connections(machines, "db")
    assert "keeps connections" not in validate(drain="15s")
    (remedy,) = re.findall(r"aws elbv2 modify-target-group-attributes .*=true", validate())
    machines.exec("client", "env", *administrator(machines), *remedy.split())
    assert "keeps connections" not in validate()
    # The policy of the last release is still enough.
    machines.control.set_policy(ROLE, [allow("elasticloadbalancing:DescribeTargetHealth")])
    assert re.search("not checked.*DescribeTargetGroupAttributes", validate())


def test_target_group_without_the_node(here: Runner, machines: Lab) -> None:
    arn = target_group(machines, "db")
    missing = here.monitor("n1", depth=20, target_group_arn=f"{arn[:-16]}{'0' * 16}")
    assert missing.code == DEGRADED
    assert missing.reasons


# --- under load ----------------------------------------------------------------------------

HAPROXY = """
defaults
    timeout connect 2s
    timeout client 2s
    timeout server 2s
    timeout check 2s
    default-server check inter 200ms fall 1 rise 1
backend tcp
    mode tcp
    server n1 {address}:{tcp}
backend http
    mode http
    option httpchk GET /health
    server n1 {address}:{http}
"""


@pytest.fixture
def haproxy(machines: Lab) -> Iterator[HAProxy]:
    """HAProxy on a client, which checks both ports of n1. Its checks must never fail."""
    checker = HAProxy(machines.files, "client")
    where = {"address": address(machines), "tcp": TCP_PORT, "http": HTTP_PORT}
    checker.configure(HAPROXY.format(**where))
    yield checker
    checker.stop()


@pytest.mark.parametrize("protocol", ["tcp", "http"])
@pytest.mark.long
def test_health_checks_are_answered_under_a_flood(
    probe: Runner, machines: Lab, tmp_path: Path, protocol: str, request: pytest.FixtureRequest
) -> None:
    port = {"tcp": TCP_PORT, "http": HTTP_PORT}[protocol]
    probe.parameters |= {"port": port, "protocol": protocol, "path": "/health"}
    assert probe.start("n1").code == OK
    process = listener(probe)
    checker = request.getfixturevalue("haproxy")
    key = (protocol, "n1")
    until(lambda: checker.servers()[key]["status"] == "UP", WAIT_S, "HAProxy to see it up")
    sizes = map(str, (IDLE, SLOW, NOISY))
    argv = [sys.executable, str(FLOOD), address(machines), port, *sizes]
    output = tmp_path / "flood.jsonl"

    def done() -> dict[str, int]:
        lines = output.read_text().split("\n")[:-1]
        return json.loads(lines[-1]) if lines else {}

    def enough() -> bool:
        so_far = done()
        assert checker.servers()[key]["status"] == "UP"
        return (
            so_far.get("idle", 0) >= IDLE
            and so_far.get("noisy", 0) >= 2 * NOISY
            and so_far.get("slow bytes", 0) >= SLOW_BYTES
        )

    with open(output, "wb") as file, running(machines, "client-c", *argv, stdout=file) as flood:
        until(enough, FLOOD_S, "the flood to have done its worst", 0.2)
        assert flood.poll() is None
        monitored = probe.monitor("n1")
        assert (monitored.code, monitored.stderr) == (OK, "")
    server = checker.servers()[key]
    assert (server["status"], server["chkfail"], server["chkdown"]) == ("UP", "0", "0")
    peak = int(status_of(process, "VmHWM").removesuffix(" kB"))
    assert SANITIZED or peak < MAX_MEMORY_KIB
    assert int(status_of(process, "Threads")) == 1
    assert listener(probe) == process
