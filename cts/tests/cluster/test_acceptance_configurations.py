# SPDX-License-Identifier: GPL-2.0-or-later
"""Each ready configuration raises no alarm, and the acceptance test plays what applies to it."""

import contextlib
import shutil
from dataclasses import dataclass

import pytest
from acceptance.cases import NAMES
from harness import (
    multi_region,
    replicated_postgresql,
    sap,
    services,
    stand_ins,
    status,
    vpn,
)
from harness.clusters import BY_ELASTIC_IP, BY_SECONDARY_IP, logged_lab
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.stand_ins import ANY_CLONE, PROMOTABLE, Agent
from harness.workstation import connected, wait_restored
from lab.handle import SERVICE, Lab
from lab.state import EXAMPLES, TEMPLATES, until
from lab.topology import PUBLIC_IP, SECONDARY
from tools.watchdog.cluster import Cluster as WatchdogCluster
from tools.watchdog.setups import SETUPS

pytestmark = [pytest.mark.long, pytest.mark.own_lab]

# The times of EC2 do not depend on the configuration.
CASES = [name for name in NAMES if name != "stop-times"]
# No stand-in watches the server that answers in its place.
WITHOUT_KILL = [name for name in CASES if name != "kill"]
# These cases try the agents that call AWS, and those the fencing and the quorum.
OF_AGENTS, OF_FENCING = ("api", "metadata"), ("isolate", "split")
# The cases that a configuration leaves to another one, which has the same agents or the same fencing.
PLAYED_ELSEWHERE = {
    "postgresql": OF_AGENTS,
    "sap-hana": OF_AGENTS + OF_FENCING,
    "sap-ascs-ers": OF_AGENTS + OF_FENCING,
    "two-regions-quorum": OF_AGENTS,
    "two-regions-dns": OF_FENCING,
    "watchdog-ec2": OF_AGENTS,
    "elastic-ip": OF_FENCING,
    "secondary-ip": OF_FENCING,
}


@dataclass
class Prepared:
    lab: Lab
    played: int  # the number of cases that apply, without those that are played elsewhere
    client: str = "client"
    cluster: str | None = None
    options: tuple[str, ...] = ()
    cases: tuple[str, ...] = tuple(CASES)


def serve_at_boot(lab, port):
    """Answer on a port of each node, for an agent whose stand-in runs no server."""
    server = f"#!/bin/sh\nsetsid -f python3 {SERVICE} {port} >/dev/null 2>&1\n"
    for node in lab.topology.nodes:
        script = lab.files.node(node) / "etc-pacemaker" / "server"
        script.write_text(server)
        script.chmod(0o755)
        drop_in = lab.files.node(node) / "etc-systemd-system/corosync.service.d/server.conf"
        drop_in.write_text("[Service]\nExecStartPre=/etc/pacemaker/server\n")
        lab.exec(node, "/etc/pacemaker/server")


@contextlib.contextmanager
def postgresql(name, agents):
    with replicated_postgresql.three_zones(name, agents=agents) as lab:
        replicated_postgresql.prepare(lab)
        replicated_postgresql.load(lab)
        yield Prepared(lab, 7)


@contextlib.contextmanager
def postgresql_two_nodes(name, agents):
    with replicated_postgresql.three_zones(name, nodes=2, agents=agents) as lab:
        replicated_postgresql.prepare(lab)
        replicated_postgresql.load(lab)
        yield Prepared(lab, 9, options=(f"--rejoin={replicated_postgresql.SCRIPT} rejoin",))


@contextlib.contextmanager
def sap_hana(name, agents):
    """The nodes do not start the cluster at boot."""
    instance = ("SID", "InstanceNumber")
    with replicated_postgresql.three_zones(name, nodes=2, agents=agents) as lab:
        topology = Agent("heartbeat", "SAPHanaTopology", "Dummy", instance, ANY_CLONE)
        hana = Agent("heartbeat", "SAPHana", "Stateful", instance, PROMOTABLE)
        stand_ins.install(lab, (topology, hana))
        sap.add_directory(lab, "/hana")
        sap.add_hana_hook(lab)
        serve_at_boot(lab, 30013)
        for node in lab.topology.nodes:
            lab.exec(node, "mkdir", "-p", "/hana/data", "/hana/log")
            lab.exec(node, "systemctl", "disable", "pacemaker", "corosync")
        multi_region.load(lab, "sap-hana")
        lab.exec("n1", "pcs", "resource", "meta", "hana-clone", "maintenance=")
        yield Prepared(lab, 5, cases=tuple(WITHOUT_KILL))


@contextlib.contextmanager
def sap_ascs_ers(name, agents):
    with logged_lab(name, agents=agents) as lab:
        lab.exec("n1", "cibadmin", "--upgrade", "--force")
        sap.install(lab)
        cloud = Ec2(lab)
        for table in cloud.targets():
            cloud.set_route(table, cloud.eni("n1"), f"{sap.ERS.address}/32")
        hosts = "".join(f"{one.address} {one.host}\n" for one in (sap.ASCS, sap.ERS))
        for node in lab.topology.nodes:
            lab.exec(node, "sh", "-c", 'printf %s "$1" >>/etc/hosts', "sh", hosts)
        multi_region.load(lab, "sap-ascs-ers")
        # ASCS has several programs, so none of them is killed.
        yield Prepared(lab, 11)


def web_server(configuration, played, client, **options):
    @contextlib.contextmanager
    def prepare(name, agents):
        with logged_lab(name, agents=agents, **options) as lab:
            services.nginx(lab)
            multi_region.load(lab, configuration)
            yield Prepared(lab, played, client)

    return prepare


def watchdog(setup, played):
    @contextlib.contextmanager
    def prepare(name, agents):
        with WatchdogCluster.running(name, SETUPS[setup].layout, agents, agents.parent) as cluster:
            balancer = cluster.lab.topology.balancers["nlb"].addresses[0]
            yield Prepared(cluster.lab, played, options=(f"--connect={balancer}:80",))

    return prepare


@contextlib.contextmanager
def confirm_failover(name, agents):
    with logged_lab(name, agents=agents, scenario="regions-two-clusters", nodes=4) as lab:
        services.nginx(lab)
        for machine in ("arbiter", *lab.topology.nodes):
            directory = lab.files.node(machine) / "etc-booth"
            shutil.copyfile(EXAMPLES / "confirm-failover-booth.conf", directory / "booth.conf")
            (directory / "booth.key").write_text("of-the-lab-only")
            (directory / "booth.key").chmod(0o600)
            shutil.chown(directory / "booth.key", "hacluster", "haclient")
        lab.exec("arbiter", "systemctl", "start", "booth@booth")
        for city, node in (("tokyo", "n1"), ("osaka", "n2")):
            multi_region.load(lab, f"confirm-failover-{city}", node)
        lab.exec("arbiter", "booth", "grant", "-w", "-F", "-s", "10.1.1.10", "web")
        yield Prepared(lab, 10, "tokyo", "tokyo")


@contextlib.contextmanager
def vpn_gateways(name, agents):
    with logged_lab(name, agents=agents, scenario="vpn", nodes=4) as lab:
        services.nginx(lab)
        vpn.configure(lab)
        for city, node in (("tokyo", "n1"), ("osaka", "n2")):
            multi_region.load(lab, f"vpn-{city}", node)
        lab.exec("n1", "crm_ticket", "--ticket", "web", "--grant", "--force")
        yield Prepared(lab, 11, "tokyo-client", "tokyo")


def by_agent(access, played, *parameters):
    """No ready configuration has these agents."""

    @contextlib.contextmanager
    def prepare(name, agents):
        with logged_lab(name, agents=agents, scenario=access.scenario) as lab:
            group = ["op", "monitor", "interval=10s", "timeout=30s", "--group", "web"]
            create = ["pcs", "resource", "create"]
            lab.exec("n1", "pcs", "resource", "defaults", "update", "failure-timeout=60s")
            lab.exec("n1", *create, "address", f"ocf:aws:{access.agent}", *parameters, *group)
            lab.exec("n1", *create, "server", *services.nginx(lab).pcs, *group)
            yield Prepared(lab, played)

    return prepare


FOUR = {"nodes": 4, "quorum_device": "arbiter"}
CONFIGURATIONS = {
    "postgresql": postgresql,
    "postgresql-two-nodes": postgresql_two_nodes,
    "sap-hana": sap_hana,
    "sap-ascs-ers": sap_ascs_ers,
    "fence-aws": web_server(
        "fence-aws", 10, "client", scenario="three-zones", fence_agent="fence_aws"
    ),
    "two-regions": web_server("two-regions", 10, "singapore", scenario="regions"),
    "two-regions-quorum": web_server(
        "two-regions-quorum", 8, "singapore", scenario="regions", **FOUR
    ),
    "two-regions-dns": web_server(
        "two-regions-dns", 9, "singapore", scenario="regions-dns", **FOUR
    ),
    "watchdog": watchdog("two-nodes", 7),
    "watchdog-ec2": watchdog("ec2-quick", 6),
    "confirm-failover": confirm_failover,
    "vpn": vpn_gateways,
    "elastic-ip": by_agent(BY_ELASTIC_IP, 7, f"public_ip={PUBLIC_IP}"),
    "secondary-ip": by_agent(BY_SECONDARY_IP, 8, f"ip={SECONDARY} 2001:db8:100:2::6"),
}
# test_drbd.py and test_nfs.py do the same on their own clusters.
ON_MACHINES = ("drbd-postgresql", "nfs")


def test_no_ready_configuration_is_left_out():
    names = {path.stem for path in TEMPLATES.glob("*.xml")}
    assert {name.removesuffix("-tokyo").removesuffix("-osaka") for name in names} <= {
        *CONFIGURATIONS,
        *ON_MACHINES,
    }


def assert_no_problem(name, prepared):
    lab = prepared.lab
    for node in lab.topology.nodes:
        status.wait_for(lab, node, None)
    first = next(iter(lab.topology.cluster(prepared.cluster)))
    # When all nodes check at once, the simulator of a busy machine may answer too late.
    until(lambda: status.ask(lab, first, "check").code == status.OK, status.SETTLE_S, "a check")
    status.record(lab, first, f"ready-{name}")


@pytest.mark.parametrize("name", CONFIGURATIONS)
def test_configuration(name, agents, tmp_path):
    with CONFIGURATIONS[name](lab_name(f"a{list(CONFIGURATIONS).index(name)}"), agents) as prepared:
        if not name.endswith("-ip"):  # no ready configuration
            assert_no_problem(name, prepared)
        with connected(prepared.lab, tmp_path, prepared.client, prepared.cluster) as workstation:
            wait_restored(prepared.lab, prepared.cluster)
            cases = [one for one in prepared.cases if one not in PLAYED_ELSEWHERE.get(name, ())]
            assert len(workstation.play(cases, *prepared.options)) == prepared.played
