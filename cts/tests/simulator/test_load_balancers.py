# SPDX-License-Identifier: GPL-2.0-or-later
"""Network Load Balancers in the lab: the API, packets and DNS names."""

import contextlib
import json
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from harness.aws_daemon import REGION, ROLE, Aws, allow, machine, refusal, refused, running, vpc
from harness.ec2 import Ec2
from harness.lab_cli import aws_lab, traces
from harness.lab_names import lab_name
from lab import client, history, netns, nlb, process
from lab.aws.balancer_dns import addresses
from lab.aws.client import ControlError
from lab.balancer_flows import idle_times
from lab.handle import Lab
from lab.nlb import CHECKING, FAILED, HEALTHY, TIMED_OUT, combine_health, target_health
from lab.state import State, until

NAME = lab_name("nlb")
OTHER = lab_name("nlbother")
ELB = "elasticloadbalancing"
DESCRIBE = f"{ELB}:DescribeTargetHealth"
DB_PORT, WEB_PORT, WEB_LISTENER = 5432, 8080, 80
DB_CHECK, WEB_CHECK = 3999, 3998
CONNECT_S = 2
FOLLOW_S = 90
STOP_S = 30
NODES = ("n1", "n2")


# --- the API, without packets ----------------------------------------------------------------


def _group(serves: int, targets: list[str], **health_check: Any) -> dict[str, Any]:
    return {**_MAIN, "port": serves, "health_check": health_check, "targets": targets}


_MAIN = {"region": REGION, "vpc": "main"}
_LISTENERS = [
    {"port": DB_PORT, "target_group": "db"},
    {"port": WEB_LISTENER, "target_group": "web"},
]


LAB = {
    "name": "pytest",
    "api_net": "198.18.0.0/24",
    "regions": {REGION: {"vpcs": {"main": vpc("10.0"), "other": vpc("10.9")}}},
    "nodes": {
        "n1": machine("a", "10.0.2.10", role=ROLE),
        "n2": machine("c", "10.0.4.10", role=ROLE),
        "far": machine("d", "10.0.6.10"),
        "stranger": machine("a", "10.9.2.10", vpc="other"),
    },
    "clients": {},
    "target_groups": {
        "db": _group(DB_PORT, ["n1", "n2", "far"], interval_s=10, timeout_s=5, healthy=3),
        "web": _group(WEB_PORT, ["n1"], protocol="HTTP", port=WEB_CHECK, path="/up?x='1'"),
        "idle": _group(7, ["n1"]),
    },
    "load_balancers": {"nlb": {**_MAIN, "subnets": ["a", "c"], "listeners": _LISTENERS}},
}


@pytest.fixture(scope="module")
def daemon(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Aws]:
    with running(tmp_path_factory.mktemp("aws"), LAB) as aws:
        aws.control.set_policy(ROLE, [allow(f"{ELB}:*", "ec2:StopInstances", "ec2:StartInstances")])
        yield aws


@pytest.fixture(scope="module")
def elb(daemon: Aws) -> Any:
    return daemon.client("elbv2")


def arn(aws: Aws | Lab, group: str) -> str:
    """Return the ARN of a target group of a daemon or a lab."""
    return aws.control.topology()["target_groups"][group]["arn"]


def described(elb: Any, group_arn: str, **more: Any) -> dict[str, dict[str, Any]]:
    """Return the answer of DescribeTargetHealth by instance."""
    answer = elb.describe_target_health(TargetGroupArn=group_arn, **more)
    return {item["Target"]["Id"]: item for item in answer["TargetHealthDescriptions"]}


def told(state: str, reason: str, description: str) -> dict[str, str]:
    """Return a target's health as the API tells it."""
    return {"State": state, "Reason": reason, "Description": description}


def test_api_seeded_as_lab_json_says(daemon: Aws, elb: Any) -> None:
    """Names, ARNs and health checks are like those of a Network Load Balancer on AWS."""
    balancer = daemon.topology["load_balancers"]["nlb"]
    assert [eni["ip"] for eni in balancer["enis"]] == ["10.0.2.4", "10.0.4.4"]
    (found,) = elb.describe_load_balancers()["LoadBalancers"]
    assert found["LoadBalancerArn"] == balancer["arn"]
    assert (found["Type"], found["Scheme"]) == ("network", "internal")
    assert ":loadbalancer/net/nlb/" in balancer["arn"]
    assert found["DNSName"].endswith(f".elb.{REGION}.amazonaws.com")
    listeners = elb.describe_listeners(LoadBalancerArn=balancer["arn"])["Listeners"]
    assert sorted(item["Port"] for item in listeners) == [WEB_LISTENER, DB_PORT]
    listed = elb.describe_target_groups()["TargetGroups"]
    groups = {item["TargetGroupName"]: item for item in listed}
    db, web = groups["db"], groups["web"]
    assert (db["HealthCheckProtocol"], db["HealthCheckPort"]) == ("TCP", "traffic-port")
    assert (db["HealthCheckIntervalSeconds"], db["HealthCheckTimeoutSeconds"]) == (10, 5)
    assert (db["HealthyThresholdCount"], db["UnhealthyThresholdCount"]) == (3, 2)
    assert (web["HealthCheckPath"], web["Matcher"]) == ("/up?x='1'", {"HttpCode": "200-399"})
    # These are AWS's defaults.
    for group, timeout_s in ((groups["idle"], 10), (web, 6)):
        assert group["HealthCheckIntervalSeconds"] == 30
        assert group["HealthCheckTimeoutSeconds"] == timeout_s
        assert (group["HealthyThresholdCount"], group["UnhealthyThresholdCount"]) == (5, 2)


def test_api_health_without_packets(daemon: Aws, elb: Any) -> None:
    """A target without a health check result is initial; one that no balancer uses is unused."""
    health = described(elb, arn(daemon, "db"))
    n1, far = health[daemon.instance("n1")], health[daemon.instance("far")]
    assert n1["Target"] == {"Id": daemon.instance("n1"), "Port": DB_PORT}
    assert n1["HealthCheckPort"] == str(DB_PORT)
    initial = told("initial", "Elb.RegistrationInProgress", "Target registration is in progress")
    assert n1["TargetHealth"] == initial
    assert far["TargetHealth"]["State"] == "unused"
    assert far["TargetHealth"]["Reason"] == "Target.NotInUse"
    assert "Availability Zone" in far["TargetHealth"]["Description"]
    (web,) = described(elb, arn(daemon, "web")).values()
    assert web["HealthCheckPort"] == str(WEB_CHECK)
    (idle,) = described(elb, arn(daemon, "idle")).values()
    assert idle["TargetHealth"]["Reason"] == "Target.NotInUse"


def test_api_health_of_a_target_that_is_not_registered(daemon: Aws, elb: Any) -> None:
    """A target that is not in the group, or not with this port, is reported as unused."""
    for target in ({"Id": daemon.instance("n2")}, {"Id": daemon.instance("n1"), "Port": 9}):
        (found,) = described(elb, arn(daemon, "web"), Targets=[target]).values()
        assert found["TargetHealth"]["State"] == "unused"
        assert found["TargetHealth"]["Reason"] == "Target.NotRegistered"


def test_api_stopped_instance_is_unused(daemon: Aws, elb: Any) -> None:
    """Stopped instances are not health-checked."""
    ec2, instance = daemon.client(), daemon.instance("n2")
    ec2.stop_instances(InstanceIds=[instance])
    health = described(elb, arn(daemon, "db"))[instance]["TargetHealth"]
    assert health == told("unused", "Target.InvalidState", "Target is in the stopped state")
    ec2.start_instances(InstanceIds=[instance])
    health = described(elb, arn(daemon, "db"))[instance]["TargetHealth"]
    assert health["State"] == "initial"


def test_api_deregistered_target_drains_first(daemon: Aws, elb: Any) -> None:
    """It is listed as draining until it is registered again."""
    group, targets = arn(daemon, "web"), [{"Id": daemon.instance("n1")}]
    elb.deregister_targets(TargetGroupArn=group, Targets=targets)
    (found,) = described(elb, group).values()
    reason, text = "Target.DeregistrationInProgress", "Target deregistration is in progress"
    assert found["TargetHealth"] == told("draining", reason, text)
    elb.register_targets(TargetGroupArn=group, Targets=targets)
    (found,) = described(elb, group).values()
    assert found["TargetHealth"]["State"] == "initial"


def test_api_end_of_draining_is_a_change(daemon: Aws, elb: Any) -> None:
    """After the delay the target is removed from the list, and the event record has the time."""
    group, targets = arn(daemon, "idle"), [{"Id": daemon.instance("n1")}]
    delay = [{"Key": "deregistration_delay.timeout_seconds", "Value": "1"}]
    elb.modify_target_group_attributes(TargetGroupArn=group, Attributes=delay)
    elb.deregister_targets(TargetGroupArn=group, Targets=targets)

    def recorded() -> dict[str, Any] | None:
        last = daemon.last_event()
        return last if last["action"] == "drained" else None

    (change,) = until(recorded, FOLLOW_S, "the end of draining to be recorded")["changes"]
    assert [target["use"] for target in change["old"]["targets"]] == ["draining"]
    assert change["new"]["targets"] == []
    assert described(elb, group) == {}
    elb.register_targets(TargetGroupArn=group, Targets=targets)


def test_api_refusals(daemon: Aws, elb: Any) -> None:
    """Invalid requests are refused with AWS's error codes."""
    db, web = arn(daemon, "db"), arn(daemon, "web")
    stranger, n2 = ([{"Id": daemon.instance(node)}] for node in ("stranger", "n2"))
    other_port = {"Id": daemon.instance("n1"), "Port": 1}
    missing = db[:-1] + ("1" if db.endswith("0") else "0")
    for code, call, group, params in (
        ("TargetGroupNotFound", elb.describe_target_health, missing, {}),
        ("InvalidTarget", elb.register_targets, db, {"Targets": [{"Id": "i-00000000000000000"}]}),
        ("InvalidTarget", elb.register_targets, db, {"Targets": stranger}),
        ("InvalidTarget", elb.deregister_targets, web, {"Targets": n2}),
        ("InvalidTarget", elb.deregister_targets, web, {"Targets": [other_port]}),
        ("ValidationError", elb.modify_target_group, web, {"HealthCheckPath": "no-slash"}),
        ("ValidationError", elb.modify_target_group, web, {"HealthCheckPort": "65536"}),
        ("ValidationError", elb.modify_target_group, web, {"Matcher": {"HttpCode": "200-99999"}}),
    ):
        with refused(code, 400):
            call(TargetGroupArn=group, **params)


@pytest.mark.parametrize(
    ("name", "value"),
    [("HealthCheckIntervalSeconds", "4"), ("HealthCheckTimeoutSeconds", "121")]
    + [(f"{kind}ThresholdCount", value) for kind in ("Healthy", "Unhealthy") for value in "1x"],
)
def test_api_numbers_of_a_health_check(daemon: Aws, name: str, value: str) -> None:
    """AWS's limits also apply to requests that botocore has not checked."""
    params = {"TargetGroupArn": arn(daemon, "db"), name: value}
    answer = daemon.post("ModifyTargetGroup", params, service=ELB)
    assert refusal(answer) == (400, "ValidationError")
    assert f"'{value}' must be between".encode() in answer[2]


def test_api_error_document(daemon: Aws) -> None:
    answer = daemon.post("DescribeTargetHealth", {"TargetGroupArn": "none"}, service=ELB)
    assert refusal(answer) == (400, "TargetGroupNotFound")
    assert b"<ErrorResponse" in answer[2]


def test_api_needs_permission(daemon: Aws) -> None:
    """The permission is checked; a policy with the action and resource * is sufficient."""
    daemon.control.set_policy(ROLE, [allow("ec2:*")])
    elbv2 = daemon.client("elbv2")
    with refused("AccessDenied", 403, DESCRIBE):
        described(elbv2, arn(daemon, "db"))
    daemon.control.set_policy(ROLE, [allow(DESCRIBE)])
    assert described(elbv2, arn(daemon, "db"))
    daemon.control.set_policy(ROLE, [allow(f"{ELB}:*", "ec2:StopInstances", "ec2:StartInstances")])


# --- interpretation of health checks ---------------------------------------------------------


@pytest.mark.parametrize(
    ("status", "check", "before", "expected"),
    [
        ("UP", "L4OK", None, HEALTHY),
        ("UP 1/2", "L4CON", HEALTHY, HEALTHY),
        ("DOWN", "INI", None, CHECKING),
        ("DOWN 1/2", "L4OK", CHECKING, CHECKING),
        ("DOWN 1/2", "L7OK", TIMED_OUT, TIMED_OUT),
        ("DOWN 1/2", "* L7OK", HEALTHY, FAILED),
        ("DOWN", "* L4TOUT", HEALTHY, TIMED_OUT),
        ("DOWN", "L7TOUT", CHECKING, TIMED_OUT),
        ("DOWN", "L4CON", None, FAILED),
        ("DOWN", "L7RSP", HEALTHY, FAILED),
    ],
)
def test_health_from_haproxy_states(status: str, check: str, before: Any, expected: Any) -> None:
    """HAProxy's states are translated to AWS's; a recovering target keeps its previous state."""
    row = {"status": status, "check_status": check, "check_code": ""}
    assert target_health(row, before) == expected


class HeldServers:
    """A replacement for HAProxy: a server can be deleted only while no connection holds it."""

    alive = True

    def __init__(self) -> None:
        self.statuses: dict[tuple[str, str], str] = {}
        self.held = False

    def servers(self) -> dict[tuple[str, str], dict[str, str]]:
        """Return the rows of HAProxy's statistics."""
        row = {"scur": "0", "check_status": "L7OK", "check_code": "200"}
        return {key: {**row, "status": status} for key, status in self.statuses.items()}

    def command(self, *commands: str, answer: str = "") -> None:
        """Apply commands that change a server's state."""
        for words in (command.split() for command in commands):
            if words[:2] in (["add", "server"], ["set", "server"]):
                key = tuple(words[2].split("/"))
                if words[0] == "add" or words[4] == "maint":
                    self.statuses[key] = "MAINT"
                elif words[3:5] == ["state", "ready"]:
                    self.statuses[key] = "UP"

    def try_command(self, command: str, answer: str) -> bool:
        """Delete a server unless it is held."""
        if not self.held:
            del self.statuses[tuple(command.split()[-1].split("/"))]
        return not self.held


def test_removed_target_returns_while_a_connection_is_open() -> None:
    """The server is added again, and does not stay in maintenance."""
    haproxy = HeldServers()
    balancer = nlb._RunningBalancer(
        SimpleNamespace(name="nlb", load_balancer="nlb"), State(lab_name("held"))
    )
    balancer._haproxy = haproxy
    target = nlb.Target("arn", "i-1", "web", "n1")
    server = nlb.Server(target, "10.0.2.10:8080", "check", draining=False, ends_when_drained=False)
    wanted = nlb.Plan("frontend", {"web": ""}, {("web", "i-1"): server})
    for plan, held in ((wanted, False), (nlb.Plan("frontend", {"web": ""}), True), (wanted, True)):
        balancer._plan, haproxy.held = plan, held
        balancer.update()
    assert set(haproxy.statuses.values()) == {"MAINT"}
    haproxy.held = False
    balancer.update()
    balancer.update()
    assert set(haproxy.statuses.values()) == {"UP"}
    assert len(haproxy.statuses) == 2


def test_health_changes_when_all_addresses_agree() -> None:
    """When a state is reported, it is true for every address of the balancer."""
    assert combine_health([HEALTHY, HEALTHY], FAILED) == HEALTHY
    assert combine_health([TIMED_OUT, FAILED], HEALTHY) == TIMED_OUT
    assert combine_health([FAILED, HEALTHY], HEALTHY) == HEALTHY
    assert combine_health([FAILED, HEALTHY], FAILED) == FAILED
    assert combine_health([CHECKING, FAILED], None) == CHECKING


# --- the balancer's name -----------------------------------------------------------------------

ZONE_A, ZONE_C = "10.0.2.4", "10.0.4.4"


@pytest.mark.parametrize(
    ("cross_zone", "healthy", "expected"),
    [
        ("false", ["db n1", "web n1", "db n2", "web n2"], [ZONE_A, ZONE_C]),
        ("false", ["db n1", "web n1"], [ZONE_A]),
        ("false", ["db n1", "web n1", "db n2"], [ZONE_A]),
        ("false", ["db n1", "web n2"], [ZONE_A, ZONE_C]),
        ("false", [], [ZONE_A, ZONE_C]),
        ("true", ["db n1", "web n1"], [ZONE_A, ZONE_C]),
    ],
    ids=["all", "one-zone", "half-a-zone", "no-whole-zone", "none", "cross-zone"],
)
def test_name_has_the_addresses_of_healthy_zones(
    cross_zone: str, healthy: list[str], expected: list[str]
) -> None:
    """A healthy zone has a healthy target in each target group. Without one, all zones are used."""
    attribute = "load_balancing.cross_zone.enabled"
    subnets = {"subnet-a": ZONE_A, "subnet-c": ZONE_C}
    balancer = {
        "attributes": {attribute: cross_zone},
        "addresses": subnets,
        "listeners": [{"target_groups": ["db"]}, {"target_groups": ["web"]}],
    }
    region = {
        "subnets": [{"id": subnet, "az": subnet[-1]} for subnet in subnets],
        "enis": [
            {"instance": node, "device_index": 0, "subnet": subnet}
            for node, subnet in zip(NODES, subnets, strict=True)
        ],
        "target_groups": [
            {
                "id": group,
                "attributes": {attribute: "use_load_balancer_configuration"},
                "targets": [{"id": node, "use": "active"} for node in NODES],
            }
            for group in ("db", "web")
        ],
    }
    found = addresses(balancer, region, lambda group, target: f"{group} {target}" in healthy)
    assert found == expected


# --- packets ---------------------------------------------------------------------------------

# Answers health checks. Each address that sends checks gets the given answers in turn, and then the
# last one repeatedly: an HTTP status, "accept", "silent" or "garbage". Each answer is printed.
_PROBE = """
import socket, sys
answers, seen, held = sys.argv[2].split(","), {}, []
listener = socket.create_server(("", int(sys.argv[1])))
while True:
    connection, peer = listener.accept()
    number = seen[peer[0]] = seen.get(peer[0], 0) + 1
    answer = answers[min(number, len(answers)) - 1]
    if answer == "silent":
        held.append(connection)
    elif answer != "accept":
        connection.recv(4096)
        text = "nonsense" if answer == "garbage" else f"HTTP/1.1 {answer} X"
        connection.sendall(f"{text}\\r\\nContent-Length: 0\\r\\n\\r\\n".encode())
    if answer != "silent":
        connection.close()
    print(peer[0], answer, flush=True)
"""
# Answers each line of a connection, and each HTTP request, with the name of the machine.
_SERVICE = """
import socket, socketserver, sys
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            if line.startswith(b"GET"):
                self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + socket.gethostname().encode())
                return
            self.wfile.write(socket.gethostname().encode() + b"\\n")
socketserver.ThreadingTCPServer.daemon_threads = True
socketserver.ThreadingTCPServer(("", int(sys.argv[1])), Handler).serve_forever()
"""
# Copies lines between a connection and its own input and output; ends with the connection.
_CALLER = """
import select, socket, sys
connection = socket.create_connection((sys.argv[1], int(sys.argv[2])), 5)
while True:
    for ready in select.select([connection, sys.stdin.buffer], [], [])[0]:
        data = connection.recv(4096) if ready is connection else sys.stdin.buffer.readline()
        if not data:
            sys.exit()
        if ready is connection:
            sys.stdout.buffer.write(data)
            sys.stdout.buffer.flush()
        else:
            connection.sendall(data)
"""


# Accepts connections and keeps them open.
_HOLDER = """
import socket, sys
listener, held = socket.create_server(("", int(sys.argv[1]))), []
while True:
    held.append(listener.accept())
"""
# Closes some connections for writing, and waits for the other side to close them.
_HALF_CLOSER = """
import socket, sys
made = [socket.create_connection((sys.argv[1], int(sys.argv[2])), 5) for _ in range(4)]
for connection in made:
    connection.shutdown(socket.SHUT_WR)
print("half closed", flush=True)
for connection in made:
    connection.recv(1)
"""


@pytest.fixture(scope="module")
def served() -> Iterator[Lab]:
    """Services on both nodes' ports, no answer to health checks, and cross-zone load balancing."""
    with (
        Lab.running(NAME, scenario="nlb", with_cluster=False, cross_zone=True) as lab,
        contextlib.ExitStack() as programs,
    ):
        serve(lab, programs, DB_PORT)
        serve(lab, programs, WEB_PORT)
        yield lab


def serve(lab: Lab, programs: contextlib.ExitStack, port: int) -> None:
    """Start the service on both nodes, and wait until it answers."""
    for node in NODES:
        programs.enter_context(program(lab, node, "-c", _SERVICE, str(port)))
        ip = lab.topology.member(node).enis[0].ip
        until(lambda ip=ip: answering_machine(lab, ip, port), FOLLOW_S, "the service")


@contextlib.contextmanager
def program(lab: Lab, where: str, *arguments: str, **streams: Any) -> Iterator[subprocess.Popen]:
    """Run a Python program on a machine, for a with statement."""
    started = subprocess.Popen(lab.command(where, "/usr/bin/python3", *arguments), **streams)
    try:
        yield started
    finally:
        started.kill()
        started.wait()


def answers_in(record: Path) -> dict[str, list[str]]:
    """Return the answers to health checks so far, by the address that sent the check."""
    found: dict[str, list[str]] = {}
    for source, answer in map(str.split, record.read_text().splitlines()):
        found.setdefault(source, []).append(answer)
    return found


@pytest.fixture
def answering(served: Lab, tmp_path: Path) -> Any:
    """Returns a context manager that answers health checks on a node, and yields its record."""

    @contextlib.contextmanager
    def answer(node: str, port: int = DB_CHECK, answers: str = "accept") -> Iterator[Path]:
        record = tmp_path / f"{node}.{port}"
        with (
            open(record, "w") as file,
            program(served, node, "-c", _PROBE, str(port), answers, stdout=file),
        ):
            yield record

    return answer


def answering_machine(lab: Lab, host: str, port: int, where: str = "client") -> str | None:
    """Return the name of the machine that answers; None if none does."""
    url = f"http://{host}:{port}/"
    asked = lab.exec(where, "curl", "-s", "-m", str(CONNECT_S), url, check=False)
    return asked.stdout if asked.returncode == 0 else None


def answers(lab: Lab, port: int, number: int = 4) -> list[set[str | None]]:
    """Send requests from clients in both zones; returns who answered at each address."""
    clients = ["client"] * number + ["client-c"] * number
    addresses = lab.topology.balancers["nlb"].addresses
    return [{answering_machine(lab, host, port, who) for who in clients} for host in addresses]


def elb_call(lab: Lab, operation: str, group: str, **more: Any) -> Any:
    """Call the API about a target group, without permission checks."""
    return lab.control.aws(REGION, ELB, operation, TargetGroupArn=arn(lab, group), **more)


def health(lab: Lab, group: str = "db") -> dict[str, dict[str, str]]:
    """Return the health of each node from DescribeTargetHealth."""
    nodes = {member.instance: name for name, member in lab.topology.nodes.items()}
    return {
        nodes[item["Target"]["Id"]]: item["TargetHealth"]
        for item in elb_call(lab, "DescribeTargetHealth", group)["TargetHealthDescriptions"]
    }


def wait_for_health(lab: Lab, group: str = "db", **states: str) -> None:
    """Wait until nodes have these states."""

    def so() -> bool:
        now = health(lab, group)
        return all(now.get(node, {}).get("State") == state for node, state in states.items())

    until(so, FOLLOW_S, f"{group} to be {states}")


def transitions(lab: Lab, since: float, group: str, node: str) -> list[str]:
    """Return the states of a node in the event record since a time of the monotonic clock."""
    changes = history.health_changes(lab, group)
    return [change.new for change in changes if change.node == node and change.t > since]


@pytest.mark.long
def test_packets_go_where_the_probe_answers(served: Lab, answering: Any) -> None:
    """With cross-zone load balancing every address leads all clients to the healthy node."""
    for active, standby in (NODES, NODES[::-1]):
        with answering(active) as probe:
            wait_for_health(served, **{active: "healthy", standby: "unhealthy"})
            assert answers(served, DB_PORT) == [{active}] * 2
            # The balancer sends checks from each of its addresses.
            assert set(answers_in(probe)) == set(served.topology.balancers["nlb"].addresses)


@pytest.mark.long
def test_state_as_text(served: Lab, answering: Any) -> None:
    """`aws-lab state` shows the balancer, its listeners and each target's health."""
    with answering("n2"):
        wait_for_health(served, n1="unhealthy", n2="healthy")
        shown = aws_lab("--lab", NAME, "state").stdout
    lines = [line.split() for line in shown.splitlines()]
    assert ["nlb", str(DB_PORT), "db"] in [line[:3] for line in lines]
    assert ["db", "n2", str(DB_PORT), "healthy"] in lines
    assert ["db", "n1", str(DB_PORT), "unhealthy", "Target.FailedHealthChecks"] in lines


@pytest.mark.long
def test_cut_from_the_balancer(served: Lab, answering: Any) -> None:
    """Health checks of a node that only the balancer cannot reach time out, and then recover."""
    with answering("n1"):
        wait_for_health(served, n1="healthy")
        served.cut("n1", "nlb-nlb")
        try:
            wait_for_health(served, n1="unhealthy")
            assert health(served)["n1"]["Reason"] == "Target.Timeout"
            own = served.topology.member("n1").enis[0].ip
            assert answering_machine(served, own, DB_PORT) == "n1"
        finally:
            served.heal()
        wait_for_health(served, n1="healthy")


@pytest.mark.long
def test_packets_http_check(served: Lab, answering: Any) -> None:
    """HTTP health checks with a path and a status; the listener's port is not the targets'."""
    with answering("n1", WEB_CHECK, "503"), answering("n2", WEB_CHECK, "301"):
        wait_for_health(served, "web", n1="unhealthy", n2="healthy")
        assert answers(served, WEB_LISTENER) == [{"n2"}] * 2


@pytest.mark.long
def test_packets_without_healthy_targets_fail_open(served: Lab) -> None:
    """Without a healthy target all targets get connections."""
    wait_for_health(served, n1="unhealthy", n2="unhealthy")
    assert answers(served, DB_PORT) == [set(NODES)] * 2


@pytest.mark.long
def test_packets_cross_zone_off(served: Lab, answering: Any) -> None:
    """Without cross-zone load balancing each address uses only its own zone's targets."""
    balancer = served.topology.balancers["nlb"]

    def cross_zone(value: str) -> None:
        attribute = {"Key": "load_balancing.cross_zone.enabled", "Value": value}
        call = "ModifyLoadBalancerAttributes"
        served.control.aws(REGION, ELB, call, LoadBalancerArn=balancer.id, Attributes=[attribute])

    with answering("n1"), answering("n2"):
        wait_for_health(served, n1="healthy", n2="healthy")
        cross_zone("false")
        try:
            wait_for_health(served, n1="healthy", n2="healthy")
            assert answers(served, DB_PORT) == [{"n1"}, {"n2"}]
        finally:
            cross_zone("true")
        both = [set(NODES)] * 2
        until(lambda: answers(served, DB_PORT, 2) == both, FOLLOW_S, "each address to use both")


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("503,200,200,200,503", []),
        ("503,200,200,200,200,503,503,200", ["healthy"]),
        ("503,200,200,200,200,200,503,503,503,503", ["healthy", "unhealthy"]),
    ],
    ids=["three-good", "four-good-two-bad", "three-bad"],
)
@pytest.mark.long
def test_thresholds_count_checks(
    served: Lab, answering: Any, script: str, expected: list[str]
) -> None:
    """Four successes or three failures in a row are needed, whatever their duration."""
    wait_for_health(served, "web", n1="unhealthy")
    counts = {"HealthyThresholdCount": 4, "UnhealthyThresholdCount": 3}
    elb_call(served, "ModifyTargetGroup", "web", **counts)
    since, wanted = time.monotonic(), len(script.split(",")) + 1
    try:
        with answering("n1", WEB_CHECK, script) as probe:
            until(
                lambda: [len(each) > wanted for each in answers_in(probe).values()] == [True, True],
                FOLLOW_S,
                f"more than {wanted} checks from each address",
            )
            assert transitions(served, since, "web", "n1") == expected
    finally:
        counts = dict.fromkeys(counts, 2)
        elb_call(served, "ModifyTargetGroup", "web", **counts)


@pytest.mark.parametrize(
    ("answer", "reason", "description"),
    [
        ("silent", "Target.Timeout", "Request timed out"),
        ("503", "Target.ResponseCodeMismatch", "Health checks failed with these codes: [503]"),
        ("garbage", "Target.FailedHealthChecks", "Health checks failed"),
        (None, "Target.FailedHealthChecks", "Health checks failed"),
    ],
)
@pytest.mark.long
def test_health_reasons_as_the_aws_cli_shows_them(
    served: Lab, answering: Any, answer: str | None, reason: str, description: str
) -> None:
    """The command runs on a node, with the permissions of the project's own policies."""
    wanted = told("unhealthy", reason, description)
    command = ["aws", "elbv2", "describe-target-health", "--region", REGION, "--output", "json"]
    command += ["--target-group-arn", arn(served, "web")]
    with answering("n1", WEB_CHECK, answer) if answer else contextlib.nullcontext():
        until(lambda: health(served, "web")["n1"] == wanted, FOLLOW_S, f"{reason}")
        shown = json.loads(served.exec("n2", *command).stdout)["TargetHealthDescriptions"]
    of_n1 = served.topology.member("n1").instance
    found = {item["Target"]["Id"]: item for item in shown}[of_n1]
    assert found["TargetHealth"] == wanted
    assert found["Target"] == {"Id": of_n1, "Port": WEB_PORT}
    assert found["HealthCheckPort"] == str(WEB_CHECK)


class Call:
    """An open connection from a client through the balancer."""

    def __init__(self, running: subprocess.Popen):
        self._program = running

    def says(self) -> str | None:
        """Return the machine at the other end; None when the connection has ended."""
        with contextlib.suppress(BrokenPipeError):
            self._program.stdin.write("who\n")
            self._program.stdin.flush()
        return self._program.stdout.readline().strip() or None

    def wait_ended(self) -> None:
        """Wait until the other side ends the connection."""
        self._program.wait(FOLLOW_S)


@contextlib.contextmanager
def connected(lab: Lab, to: str) -> Iterator[Call]:
    """Connect to a node through the balancer's first address."""
    arguments = ["-c", _CALLER, lab.topology.balancers["nlb"].addresses[0], str(DB_PORT)]
    streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with contextlib.ExitStack() as programs:
        # The balancer chooses the target, so several connections may be needed.
        calls = (
            Call(programs.enter_context(program(lab, "client", *arguments, **streams)))
            for _ in range(2 * len(NODES))
        )
        yield next(call for call in calls if call.says() == to)


@contextlib.contextmanager
def attribute(lab: Lab, name: str, value: str) -> Iterator[None]:
    """Change an attribute of the target group from its default, for a with statement."""
    call = "ModifyTargetGroupAttributes"
    elb_call(lab, call, "db", Attributes=[{"Key": name, "Value": value}])
    try:
        yield
    finally:
        other = "false" if value == "true" else "true"
        elb_call(lab, call, "db", Attributes=[{"Key": name, "Value": other}])


def established(lab: Lab) -> int:
    """Return the number of connections that the client believes to have."""
    listed = lab.exec("client", "ss", "-Htn", "state", "established", "dport", str(DB_PORT))
    return len(listed.stdout.splitlines())


@pytest.mark.parametrize("ends", [True, False], ids=["ended", "kept"])
@pytest.mark.long
def test_connection_when_its_target_gets_unhealthy(served: Lab, answering: Any, ends: bool) -> None:
    """A client is reset only when it sends, and not if the target group's attribute forbids it."""
    name = "target_health_state.unhealthy.connection_termination.enabled"
    kept = contextlib.nullcontext() if ends else attribute(served, name, "false")
    with kept, answering("n2"), contextlib.ExitStack() as probe:
        probe.enter_context(answering("n1"))
        wait_for_health(served, n1="healthy", n2="healthy")
        with connected(served, "n1") as call, connected(served, "n2") as other:
            before = established(served)
            probe.close()
            wait_for_health(served, n1="unhealthy")
            assert other.says() == "n2"
            assert established(served) == before
            assert call.says() == (None if ends else "n1")


@pytest.mark.long
def test_connection_stays_when_the_balancer_fails_open(served: Lab, answering: Any) -> None:
    """In a failover, the active node is unhealthy before the standby is healthy."""
    with contextlib.ExitStack() as probe:
        probe.enter_context(answering("n1"))
        wait_for_health(served, n1="healthy", n2="unhealthy")
        with connected(served, "n1") as call:
            probe.close()
            wait_for_health(served, n1="unhealthy")
            assert call.says() == "n1"
            with answering("n2"):
                wait_for_health(served, n2="healthy")
                assert call.says() == "n1"


@pytest.mark.long
def test_connection_that_is_idle_is_forgotten_silently(
    served: Lab, answering: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A second watcher of the lab's balancer has a shorter timeout."""
    monkeypatch.setattr(nlb, "IDLE_S", 1)
    balancer = served.topology.balancers["nlb"]
    bind = f"{balancer.addresses[0]}:{DB_PORT}"
    watcher = nlb._RunningBalancer(balancer, served.files)
    watcher._haproxy, watcher._plan = HeldServers(), nlb.Plan("frontend", binds={"db": bind})

    def is_forgotten() -> bool:
        watcher.update()
        return all(flow.local != bind for flow in idle_times(served.files.netns(balancer.name)))

    with answering("n1"):
        wait_for_health(served, n1="healthy", n2="unhealthy")
        with connected(served, "n1") as call:
            until(is_forgotten, FOLLOW_S, "the idle timeout", 0.5)
            assert established(served) == 1
            assert call.says() is None


@contextlib.contextmanager
def deregistered(lab: Lab, node: str) -> Iterator[None]:
    """Deregister a node from the target group, for a with statement; it may still be draining."""
    target = {"Targets": [{"Id": lab.topology.member(node).instance}]}
    elb_call(lab, "DeregisterTargets", "db", **target)
    try:
        yield
    finally:
        elb_call(lab, "RegisterTargets", "db", **target)


@pytest.mark.parametrize("ends", [True, False], ids=["ended", "kept"])
@pytest.mark.long
def test_deregistered_target_drains(served: Lab, answering: Any, ends: bool) -> None:
    """It gets no new connections. Old ones stay open during the delay, and may then be ended."""
    name = "deregistration_delay.connection_termination.enabled"
    ended = attribute(served, name, "true") if ends else contextlib.nullcontext()
    with ended, answering("n1"), answering("n2"):
        wait_for_health(served, n1="healthy", n2="healthy")
        with connected(served, "n1") as call, deregistered(served, "n1"):
            assert health(served)["n1"]["Reason"] == "Target.DeregistrationInProgress"
            assert answers(served, DB_PORT, 2) == [{"n2"}] * 2
            until(lambda: "n1" not in health(served), FOLLOW_S, "the end of draining")
            if ends:
                call.wait_ended()
            else:
                assert call.says() == "n1"
        assert health(served)["n1"]["State"] == "initial"
        wait_for_health(served, n1="healthy")
        assert answers(served, DB_PORT) == [set(NODES)] * 2


@pytest.mark.long
def test_registered_target_gets_no_connection_before_its_checks_pass(
    served: Lab, answering: Any, tmp_path: Path
) -> None:
    """The number of checks is the healthy threshold."""
    record = tmp_path / "client.jsonl"
    address = served.topology.balancers["nlb"].addresses[0]
    elb_call(served, "ModifyTargetGroup", "db", HealthyThresholdCount=4)
    with contextlib.ExitStack() as stack:
        stack.callback(elb_call, served, "ModifyTargetGroup", "db", HealthyThresholdCount=2)
        stack.enter_context(answering("n2"))
        wait_for_health(served, n2="healthy")
        with deregistered(served, "n1"):
            until(lambda: "n1" not in health(served), FOLLOW_S, "the end of draining")
            probe = stack.enter_context(answering("n1"))
            stack.enter_context(served.asking(f"http://{address}:{DB_PORT}/", record))
        until(
            lambda: "n1" in {request.who for request in client.read(record)},
            FOLLOW_S,
            "requests to reach n1",
        )
        assert len(answers_in(probe)[address]) >= 4


@pytest.mark.long
def test_changes_of_the_target_group_lose_no_request(
    served: Lab, answering: Any, tmp_path: Path
) -> None:
    """The new HAProxy process takes over the sockets and the health of the targets."""
    record = tmp_path / "client.jsonl"
    address = served.topology.balancers["nlb"].addresses[0]
    with answering("n1"):
        wait_for_health(served, n1="healthy", n2="unhealthy")
        with served.asking(f"http://{address}:{DB_PORT}/", record):
            for count in (3, 4, 2):
                asked = len(client.read(record))
                elb_call(served, "ModifyTargetGroup", "db", HealthyThresholdCount=count)
                assert health(served)["n1"]["State"] == "healthy"
                until(
                    lambda asked=asked: len(client.read(record)) > asked + 3, FOLLOW_S, "requests"
                )
    assert {request.who for request in client.read(record)} == {"n1"}


@pytest.fixture
def own() -> Iterator[Lab]:
    """A lab of its own for tests that damage it."""
    with Lab.running(OTHER, scenario="nlb", with_cluster=False) as lab:
        wait_for_health(lab, n1="unhealthy", n2="unhealthy")
        yield lab


def resolved(lab: Lab, where: str = "client") -> list[str]:
    """Return the addresses that a machine gets for the balancer's name."""
    found = lab.exec(where, "getent", "ahosts", lab.topology.balancers["nlb"].dns_name).stdout
    return sorted({line.split()[0] for line in found.splitlines()})


@pytest.mark.long
def test_name_follows_the_health_of_each_zone(own: Lab, tmp_path: Path) -> None:
    """By default each address uses its own zone's targets, and a zone without healthy targets
    leaves the DNS answer.
    """
    in_a, in_c = own.topology.balancers["nlb"].addresses
    assert resolved(own) == resolved(own, "client-c") == [in_a, in_c]
    with contextlib.ExitStack() as programs:
        serve(own, programs, DB_PORT)
        # With no healthy target in either zone, both addresses serve their own zone's node.
        assert tuple(answering_machine(own, host, DB_PORT) for host in (in_a, in_c)) == NODES
        for port, answer in ((DB_CHECK, "accept"), (WEB_CHECK, "200")):
            programs.enter_context(program(own, "n2", "-c", _PROBE, str(port), answer))
        wait_for_health(own, n2="healthy")
        wait_for_health(own, "web", n2="healthy")
        assert resolved(own) == resolved(own, "client-c") == [in_c]
        url = f"http://{own.topology.balancers['nlb'].dns_name}:{DB_PORT}/"
        record = tmp_path / "client.jsonl"
        with own.asking(url, record, resolve="A"):
            until(lambda: len(client.read(record)) > len(NODES), FOLLOW_S, "requests")
        assert {request.who for request in client.read(record)} == {"n2"}
    wait_for_health(own, n2="unhealthy")
    assert resolved(own) == [in_a, in_c]


def restart_and_check(lab: Lab, node: str) -> None:
    """Start a stopped instance, and check that health checks start over."""
    until(lambda: lab.instance_state(node) == "stopped", STOP_S, f"{node} to be stopped")
    since = time.monotonic()
    Ec2(lab).call("StartInstances", InstanceIds=[lab.topology.member(node).instance])
    until(
        lambda: transitions(lab, since, "db", node)[:2] == ["initial", "unhealthy"],
        FOLLOW_S,
        f"{node} to be checked again",
    )


@pytest.mark.long
def test_stopped_instance_gets_no_connection(own: Lab) -> None:
    """A stopped instance is unused. After a start its health checks start over."""
    Ec2(own).call("StopInstances", InstanceIds=[own.topology.member("n2").instance])
    wait_for_health(own, n2="unused")
    assert health(own)["n2"]["Reason"] == "Target.InvalidState"
    restart_and_check(own, "n2")


@pytest.mark.long
def test_stopped_instance_comes_back_despite_half_closed_connections(own: Lab) -> None:
    """HAProxy's command to end sessions spares half-closed ones, and these keep the server."""
    address = own.topology.balancers["nlb"].addresses[0]
    arguments = ["-c", _HALF_CLOSER, address, str(DB_PORT)]
    with contextlib.ExitStack() as programs:
        for node in NODES:
            programs.enter_context(program(own, node, "-c", _HOLDER, str(DB_PORT)))
            ip = own.topology.member(node).enis[0].ip
            until(lambda ip=ip: accepts(own, ip), FOLLOW_S, "the holder")
            programs.enter_context(program(own, node, "-c", _PROBE, str(DB_CHECK), "accept"))
        wait_for_health(own, n1="healthy", n2="healthy")
        streams = {"stdout": subprocess.PIPE, "text": True}
        caller = programs.enter_context(program(own, "client", *arguments, **streams))
        assert caller.stdout.readline() == "half closed\n"
        # The balancer must not see the end of the holder's connections.
        own.cut("n2", "nlb-nlb")
        Ec2(own).call("StopInstances", InstanceIds=[own.topology.member("n2").instance])
        wait_for_health(own, n2="unused")
        restart_and_check(own, "n2")


def accepts(lab: Lab, host: str) -> bool:
    """Return whether the port accepts connections."""
    connect = f"exec 3<>/dev/tcp/{host}/{DB_PORT}"
    return lab.exec("client", "bash", "-c", connect, check=False).returncode == 0


def haproxies(lab: Lab) -> list[process.Process]:
    """Return the processes in the balancer's namespace."""
    namespace = netns.path(lab.files.netns("nlb-nlb"))
    return process.in_namespace("net", {namespace.stat().st_ino})


@pytest.mark.long
def test_dead_balancer_is_reported(own: Lab) -> None:
    """The health of its targets is unavailable, in the event record too, and changes fail."""
    (haproxy,) = haproxies(own)
    since = time.monotonic()
    haproxy.kill()
    wait_for_health(own, n1="unavailable", n2="unavailable")
    assert health(own)["n1"]["Reason"] == "Elb.InternalError"
    assert transitions(own, since, "db", "n1") == ["unavailable"]
    with pytest.raises(ControlError, match="HAProxy of nlb-nlb has ended"):
        own.control.sync()
    assert "HAProxy of nlb-nlb has ended" in own.files.daemon_log.read_text()


def test_haproxy_has_a_clean_environment_and_ends(monkeypatch: pytest.MonkeyPatch) -> None:
    """HAProxy does not inherit the caller's environment, and ends with the lab."""
    monkeypatch.setenv("HTTPS_PROXY", "http://nowhere.example")
    with Lab.running(OTHER, scenario="nlb", with_cluster=False) as lab:
        (haproxy,) = haproxies(lab)
        environment = Path("/proc", str(haproxy.pid), "environ").read_text()
        assert "nowhere.example" not in environment
        elb_call(lab, "ModifyTargetGroup", "db", HealthyThresholdCount=3)
        until(lambda: len(haproxies(lab)) == 1, FOLLOW_S, "the end of the one before")
    assert traces(OTHER) == []
