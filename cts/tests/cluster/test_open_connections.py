# SPDX-License-Identifier: GPL-2.0-or-later
"""Clients that keep their connections learn of a move, with all four agents of addresses at once.

The server is no resource, so a planned move leaves its connections open, as a promotable one does.
"""

import contextlib
import time
import xml.etree.ElementTree as ET
from itertools import pairwise

import pytest
from harness import status
from harness.agent_runner import INSTALLED, INTERVAL_MS, ocf_environment
from harness.clusters import logged_lab, started_on
from harness.held_connections import (
    SENDS,
    WAIT_S,
    client_ports,
    holding,
    serving,
    serving_behind_dnat,
    shared_ports,
    wait_shared,
)
from harness.lab_names import lab_name
from harness.machines import are_all_online
from lab import client, history
from lab.aws.settings import PROFILES
from lab.handle import SERVICE_PORT
from lab.state import until
from lab.topology import OWN_ADDRESSES, PUBLIC_IP, REGION, SCENARIOS, SECONDARY, VIP, VIP6

OWN = OWN_ADDRESSES[REGION]
OWN6, SECONDARY6 = "2001:db8:201::10", "2001:db8:100:2::50"
PORT, PUBLISHED = 7000, 7100
RESOURCES = {
    "route-table-vip": {"ip": f"{OWN} {OWN6}"},
    "transit-gateway-vip": {"ip": f"{VIP} {VIP6}"},
    "secondary-ip": {"ip": f"{SECONDARY} {SECONDARY6}"},
    "elastic-ip": {"public_ip": PUBLIC_IP},
}
CONNECT = """import socket, sys
socket.create_connection((sys.argv[1], sys.argv[2]), source_address=("", int(sys.argv[3])))"""
ROUTED = "route-table-vip"
# Each way in, as client, address and resource.
WAYS = [
    ("tokyo", OWN, ROUTED),
    ("tokyo", OWN6, ROUTED),
    ("singapore", VIP, "transit-gateway-vip"),
    ("singapore", VIP6, "transit-gateway-vip"),
    ("tokyo", SECONDARY, "secondary-ip"),
    ("tokyo", SECONDARY6, "secondary-ip"),
    ("outside", PUBLIC_IP, "elastic-ip"),
]


@pytest.fixture(scope="module")
def cluster(agents):
    group = ET.Element("group", id="all")
    for agent, parameters in RESOURCES.items():
        one = ET.SubElement(
            group, "primitive", {"class": "ocf"}, provider="aws", type=agent, id=agent
        )
        values = ET.SubElement(one, "instance_attributes", id=f"{agent}-values")
        for name, value in parameters.items():
            ET.SubElement(values, "nvpair", id=f"{agent}-{name}", name=name, value=value)
        operations = ET.SubElement(one, "operations")
        for name, interval in (("start", "0"), ("monitor", "4s")):
            ET.SubElement(
                operations, "op", id=f"{agent}-{name}", name=name, interval=interval, timeout="60s"
            )
    scenario = SCENARIOS["everything"](2)
    for table in scenario["regions"][REGION]["vpcs"]["main"]["route_tables"].values():
        table["routes"][f"{OWN6}/128"] = "n1"
    options = {"scenario": scenario, "agents": agents, "source_dest_check": False}
    with logged_lab(lab_name("held"), **options) as lab:
        lab.exec(
            "n1", "cibadmin", "--create", "--scope=resources", "-X", ET.tostring(group).decode()
        )
        yield lab


@pytest.fixture
def nodes(cluster):
    """The active node, on which the server runs, and the standby."""
    until(lambda: are_all_online(cluster), WAIT_S, "both nodes", 1)
    cluster.exec("n1", "crm_resource", "--wait")
    active = until(lambda: started_on(cluster, "elastic-ip"), WAIT_S, "the addresses", 1)
    with serving(cluster, active, PORT):
        yield active, "n2" if active == "n1" else "n1"
    cluster.repair()
    cluster.control.settings(**PROFILES["fast"])


def move(lab, _active, standby):
    script = 'crm_resource -r all --move -N "$0"; crm_resource --wait; crm_resource -r all --clear'
    lab.exec(standby, "sh", "-ec", script, standby)


def cut_off(lab, active, standby):
    lab.cut(active, "aws")
    lab.cut(active, standby)


EVENTS = {
    "killed": lambda lab, active, _standby: lab.kill(active),
    "frozen": lambda lab, active, _standby: lab.freeze(active),
    "cut off": cut_off,
    "moved": move,
}


@contextlib.contextmanager
def parameter(lab, name, value):
    change = f"crm_resource --resource {ROUTED}"
    lab.exec("n1", "sh", "-ec", f"{change} -p {name} -v {value}; crm_resource --wait")
    yield
    lab.exec("n1", "sh", "-ec", f"{change} -d {name}; crm_resource --wait")


def wait_monitors(lab, node):
    """Wait until a monitor of each resource has begun and ended. Two of them make this call."""
    since = time.monotonic()

    def reads():
        found = [one for one in lab.control.requests(since=since) if one["node"] == node]
        return [(one["region"], one["action"]) for one in found].count(
            (REGION, "DescribeRouteTables")
        )

    until(lambda: reads() >= 6, WAIT_S, "the monitors", 1)


def is_tickling(lab, node):
    return lab.exec(node, "pgrep", "-f", f"^tickle-ack {ROUTED}", check=False).returncode == 0


def test_quiet_cluster_writes_nothing_and_other_connections_are_not_listed(cluster, nodes):
    active, standby = nodes
    own, outside = (cluster.topology.member(name).enis[0].ip for name in (active, "outside"))
    with (
        holding(cluster, "tokyo", own, PORT),
        serving(cluster, "outside", PORT),
        holding(cluster, "outside", PUBLIC_IP, PORT, count=2),
    ):
        wait_shared(cluster, "outside", PUBLIC_IP, standby, "elastic-ip")
        logged = list(history.messages(cluster, "aws-connections"))
        with holding(cluster, active, outside, PORT):
            wait_monitors(cluster, active)
        assert [len(shared_ports(cluster, standby, name)) for name in RESOURCES] == [0, 0, 0, 2]
        assert logged and len(list(history.messages(cluster, "aws-connections"))) == len(logged)
    assert "aws-connections" not in cluster.exec(active, "cibadmin", "--query").stdout


def test_list_follows_a_standby_that_rejoins_and_connections_that_end(cluster, nodes):
    active, standby = nodes
    with serving(cluster, active, PORT + 1), holding(cluster, "tokyo", OWN, PORT + 1):
        wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
        cluster.stop_cluster(standby)
        cluster.start_cluster(standby)
        until(lambda: are_all_online(cluster), WAIT_S, "both nodes", 1)
        wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
        assert "aws-connections" not in cluster.exec(active, "cibadmin", "--query").stdout
    until(lambda: not shared_ports(cluster, standby, ROUTED), WAIT_S, "an empty list", 1)


@pytest.mark.parametrize(
    ("event", "profile", "count"),
    [
        ("killed", "fast", 4),
        *(pytest.param(event, "slow", 10000, marks=pytest.mark.long) for event in EVENTS),
    ],
)
def test_all_connections_end(cluster, nodes, tmp_path, event, profile, count):
    """Each agent has `count` connections. The delays are printed, for `pytest -rP`."""
    active, standby = nodes
    cluster.control.settings(**PROFILES[profile])
    with contextlib.ExitStack() as stack:
        enter, clients = stack.enter_context, {}
        enter(cluster.serving(standby))
        for port, (where, host, resource) in enumerate(WAYS, PORT + 1):
            share = count // [way[2] for way in WAYS].count(resource)
            enter(serving(cluster, active, port))
            clients[host] = [
                enter(holding(cluster, where, host, port, count=share)),
                enter(holding(cluster, where, host, port, SENDS)),
            ]
        for where, host, resource in WAYS:
            wait_shared(cluster, where, host, standby, resource)
            url = f"http://{f'[{host}]' if ':' in host else host}:{SERVICE_PORT}/"
            enter(cluster.asking(url, tmp_path / host, where, interval_s=0.2))
        assert not any(one.ends for held in clients.values() for one in held)
        EVENTS[event](cluster, active, standby)
        for host, held in clients.items():
            ended = max(one.wait_ended() for one in held)
            print(f"{host}: ended {ended - first_answer(tmp_path / host):.1f} s after the takeover")


def first_answer(record):
    """A single request may get through while a change takes effect, so two in a row must."""

    def served():
        pairs = pairwise(sorted(client.read(record), key=lambda one: one.t))
        return [one.t for one, following in pairs if one.ok and following.ok]

    return until(served, WAIT_S, "an answer")[0]


def test_restart_in_place_ends_no_connection(cluster, nodes):
    """The new start finds its own connections in the list. The last one shows that it has tickled."""
    active, standby = nodes
    role = f"crm_resource -r {ROUTED} --meta -p target-role -v $0; crm_resource --wait"
    with (
        holding(cluster, "tokyo", OWN, PORT) as kept,
        serving(cluster, active, PORT + 1),
        holding(cluster, "tokyo", OWN, PORT + 1) as lost,
    ):
        cluster.exec(active, "crm_resource", "-r", "all", "--ban", "-N", standby)
        cluster.exec(active, "sh", "-ec", role, "Stopped")
        cluster.exec(active, "ss", "--kill", "--tcp", "sport", "=", str(PORT + 1))
        assert lost.ends == []
        cluster.exec(active, "sh", "-ec", f"{role}; crm_resource -r all --clear", "Started")
        lost.wait_ended()
        until(lambda: not is_tickling(cluster, active), WAIT_S, "the tickles to end", 0.5)
        assert kept.ends == []


def test_planned_move_ends_a_young_connection_and_spares_the_nodes_own(cluster, nodes):
    active, standby = nodes
    own = cluster.topology.member(active).enis[0].ip
    with holding(cluster, "tokyo", own, PORT) as ssh, holding(cluster, "tokyo", OWN, PORT) as held:
        move(cluster, active, standby)
        held.wait_ended()
        assert ssh.ends == []


@pytest.mark.long
def test_second_failover_ends_what_the_first_could_not(cluster, nodes):
    """The client is unreachable until the node that took over is lost too."""
    active, standby = nodes
    deaf = "table ip deaf { chain in { type filter hook input priority 0; tcp sport 7000 drop; }; }"
    with holding(cluster, "tokyo", OWN, PORT) as held:
        wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
        cluster.exec("tokyo", "nft", deaf)
        cluster.kill(active)
        until(lambda: is_tickling(cluster, standby), WAIT_S, "the takeover", 1)
        until(lambda: are_all_online(cluster), WAIT_S, "both nodes", 1)
        wait_shared(cluster, "tokyo", OWN, active, ROUTED)
        cluster.kill(standby)
        cluster.exec("tokyo", "nft", "delete table ip deaf")
        assert held.ends == []
        held.wait_ended()


@pytest.mark.long
def test_tickles_wait_for_an_address_that_another_resource_adds(cluster, nodes):
    """As in the configuration for NFS. A stop ends the wait."""
    active, standby = nodes

    def address(node, change):
        cluster.exec(node, "ip", "address", change, f"{OWN}/32", "dev", "lo")
        cluster.exec(node, "ip", "address", change, f"{OWN6}/128", "dev", "lo")

    with parameter(cluster, "assign_address", "false"):
        address(active, "add")
        with holding(cluster, "tokyo", OWN, PORT) as held:
            wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
            address(active, "del")
            cluster.exec(active, "ss", "--kill", "--tcp", "sport", "=", str(PORT))
            wait_monitors(cluster, active)
            move(cluster, active, standby)
            assert is_tickling(cluster, standby)
            move(cluster, standby, active)
            until(lambda: not is_tickling(cluster, standby), WAIT_S, "the tickles to end", 0.5)
            assert held.ends == []
            address(active, "add")
            held.wait_ended()
        address(active, "del")


@pytest.mark.long
def test_parameter_turns_it_off(cluster, nodes):
    active, standby = nodes
    with holding(cluster, "tokyo", OWN, PORT) as held:
        wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
        with parameter(cluster, "reset_connections", "false"):
            until(lambda: not shared_ports(cluster, standby, ROUTED), WAIT_S, "an empty list", 1)
            move(cluster, active, standby)
            wait_monitors(cluster, standby)
            assert held.ends == []


@pytest.mark.long
def test_more_connections_than_the_limit_are_named(cluster, nodes):
    active, standby = nodes
    with contextlib.ExitStack() as stack:
        for port in range(PORT + 1, PORT + 6):
            stack.enter_context(serving(cluster, active, port))
            stack.enter_context(holding(cluster, "tokyo", OWN, port, count=10001))
        until(lambda: len(shared_ports(cluster, standby, ROUTED)) == 50000, WAIT_S, "the list", 2)
        assert "too-many-connections" in status.ask(cluster, active, "check").problems
    until(lambda: not shared_ports(cluster, standby, ROUTED), WAIT_S, "an empty list", 2)
    assert "too-many-connections" not in status.ask(cluster, active, "check").problems


# --- behind DNAT. These tests come last, because their nodes go on tracking connections. ---------


def test_dnat_only_connections_of_clients_are_listed(cluster, nodes):
    active, standby = nodes
    own = cluster.topology.member(active).enis[0].ip

    def listed():
        return [len(shared_ports(cluster, standby, name, PUBLISHED)) for name in RESOURCES]

    with (
        serving_behind_dnat(cluster, active, PUBLISHED),
        holding(cluster, "tokyo", own, PUBLISHED),
        holding(cluster, "tokyo", OWN, PUBLISHED),
        holding(cluster, "tokyo", OWN6, PUBLISHED),
        holding(cluster, "outside", PUBLIC_IP, PUBLISHED, count=3),
    ):
        until(lambda: listed() == [2, 0, 0, 3], WAIT_S, "the clients of the resources", 1)


@pytest.mark.long
def test_dnat_restart_in_place_ends_no_connection(cluster, nodes):
    """A client that sends would notice if a tickle had disturbed the translation."""
    active, standby = nodes
    with (
        serving_behind_dnat(cluster, active, PUBLISHED),
        holding(cluster, "tokyo", OWN, PUBLISHED, SENDS) as kept,
    ):
        wait_shared(cluster, "tokyo", OWN, standby, ROUTED)
        cluster.exec(active, "crm_resource", "-r", "all", "--ban", "-N", standby)
        cluster.exec(active, "crm_resource", "-r", ROUTED, "--restart")
        cluster.exec(active, "crm_resource", "-r", "all", "--clear")
        until(lambda: not is_tickling(cluster, active), WAIT_S, "the tickles to end", 0.5)
        assert kept.ends == []


@pytest.mark.long
def test_dnat_table_that_cannot_be_read_is_named_and_sockets_are_still_shared(cluster, nodes):
    """The monitor has a name of its own, so that the cluster's monitors cannot write its list."""
    active, standby = nodes
    variables = ocf_environment(ROUTED, "monitor", instance="weak", interval_ms=INTERVAL_MS, ip=OWN)
    variables |= {"OCF_RESKEY_CRM_meta_on_node": active, "PCMK_logfile": "/tmp/weak.log"}
    monitor = ["env", *map("=".join, variables.items()), f"{INSTALLED}/{ROUTED}", "monitor"]
    with serving_behind_dnat(cluster, active, PUBLISHED), holding(cluster, "tokyo", OWN, PORT):
        cluster.exec(active, "touch", "/tmp/weak.log")
        cluster.exec(active, "setpriv", "--bounding-set=-net_admin", *monitor)
        logged = cluster.exec(active, "cat", "/tmp/weak.log").stdout
        assert "cannot list connections behind DNAT: Operation not permitted" in logged
        wait_shared(cluster, "tokyo", OWN, standby, "weak")


@pytest.mark.long
@pytest.mark.parametrize("event", ["moved", "killed"])
def test_dnat_connections_end(cluster, nodes, event):
    """The standby has the container too, so its rule meets the answers to the tickles."""
    active, standby = nodes
    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.enter_context(serving_behind_dnat(cluster, node, PUBLISHED))
        clients = [
            stack.enter_context(holding(cluster, where, host, PUBLISHED, count=50))
            for where, host, _resource in WAYS
        ]
        clients.append(stack.enter_context(holding(cluster, "tokyo", OWN, PUBLISHED, SENDS)))
        for where, host, resource in WAYS:
            wait_shared(cluster, where, host, standby, resource)
        assert not any(one.ends for one in clients)
        EVENTS[event](cluster, active, standby)
        for one in clients:
            one.wait_ended()


@pytest.mark.long
@pytest.mark.parametrize("answers", [True, False], ids=["reset", "unreachable"])
def test_dnat_client_connects_again_from_the_same_port(cluster, nodes, answers):
    """As a client of NFS does. What the node has tracked of a tickle must not hide the rule."""
    active, standby = nodes
    away = f"""table inet away {{
        chain in {{ type filter hook input priority 0; tcp sport {PUBLISHED} drop; }}
        chain out {{ type filter hook output priority 0; tcp dport {PUBLISHED} drop; }}
    }}"""
    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.enter_context(serving_behind_dnat(cluster, node, PUBLISHED))
        with (
            holding(cluster, "tokyo", OWN, PUBLISHED) as v4,
            holding(cluster, "tokyo", OWN6, PUBLISHED) as v6,
        ):
            ports = {host: client_ports(cluster, "tokyo", host).pop() for host in (OWN, OWN6)}
            if answers:
                move(cluster, active, standby)
                v4.wait_ended()
                v6.wait_ended()
            else:
                cluster.exec("tokyo", "nft", away)
                move(cluster, active, standby)
                cluster.exec("tokyo", "ss", "--kill", "--tcp", "dport", "=", str(PUBLISHED))
            until(lambda: not is_tickling(cluster, standby), WAIT_S, "the tickles to end", 0.5)
        cluster.exec("tokyo", "nft", "add table inet away; delete table inet away")
        for host, port in ports.items():
            cluster.exec("tokyo", "python3", "-c", CONNECT, host, str(PUBLISHED), str(port))
