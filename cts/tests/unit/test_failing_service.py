# SPDX-License-Identifier: GPL-2.0-or-later
"""Where Pacemaker's scheduler puts a service that keeps failing."""

import copy
import functools
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from harness.definition import design
from harness.scheduler import Simulation

NGINX = "--service nginx"
NFS = "--service nfs --disk a=vol-1,b=vol-2 --ip 10.1.0.10"
REGIONS = """--nodes a=10.0.2.10,b=10.0.4.10,c=10.2.2.10 --regions a=eu-west-1,b=eu-west-1,c=eu-west-2
    --instances a=i-1,b=i-2,c=i-3 --transit-gateway-ip 10.1.0.10 --transit-gateways eu-west-1=tgw-1"""
VPN = """--nodes a=10.0.2.10,b=10.0.4.10,c=10.0.1.10,d=10.0.3.10 --gateways c,d --vpn-connection far
    --vpn-networks 10.2.0.0/16 --ping-source 10.1.1.250 --ping-target 10.1.2.250"""
# The options, and the resource that fails. Its agent has no opinion on where it runs.
SERVICES = {
    "nginx": (f"{NGINX} --ip 10.1.0.10", "service"),
    "unit": ("--service systemd:shop --check-port 80 --ip 10.1.0.10", "service"),
    "nfs-server": (NFS, "server"),
    "nfs-export": (NFS, "export"),
    "two-regions": (f"{NGINX} {REGIONS}", "service"),
    "ticket": (
        f"{NGINX} --ticket --transit-gateway-ip 10.1.0.10 --transit-gateways eu-central-1=tgw-1",
        "service",
    ),
    "name": (f"{NGINX} --dns-name web.a.b --ip 10.1.0.10", "service"),
    "vpn": (f"{NGINX} --dns-name web.a.b --ip 10.1.0.10 --ticket {VPN}", "service"),
    "watchdog": (f"{NGINX} --fencing watchdog --quorum-device", "service"),
}
BEHIND_AN_ADDRESS = [name for name in SERVICES if name != "watchdog"]


@pytest.fixture(scope="module")
def started(tmp_path_factory: pytest.TempPathFactory) -> Callable[[str], Simulation]:
    """Returns the cluster of a service, which is started only once."""

    @functools.cache
    def start(name: str) -> Simulation:
        options, resource = SERVICES[name]
        directory = tmp_path_factory.mktemp("started")
        design(directory, f"--name web --prefix none --clients 10.0.0.0/16 {options}")
        return Simulation(directory / "cib.xml", resource, directory / "cib.xml")

    return start


@pytest.fixture(params=SERVICES)
def cluster(
    request: pytest.FixtureRequest, started: Callable[[str], Simulation], tmp_path: Path
) -> Simulation:
    own = copy.copy(started(request.param))
    own.file = Path(shutil.copy(own.file, tmp_path))
    return own


def test_third_failure_moves_the_service(cluster: Simulation) -> None:
    once, twice, thrice = cluster.fail(3)
    assert once == twice == cluster.first
    assert thrice in cluster.others


def test_service_is_restarted_if_no_other_node_can_take_it(cluster: Simulation) -> None:
    for node in cluster.others:
        if cluster.cib.find(".//primitive[@type='drbd']") is None:
            cluster.set(node, "standby", "on")
        else:
            cluster.set(node, "master-drbd", "10")  # the disk is inconsistent
    assert cluster.fail(3) == [cluster.first] * 3


@pytest.mark.parametrize("cluster", BEHIND_AN_ADDRESS, indirect=True)
def test_service_stays_until_aws_answers_again(cluster: Simulation) -> None:
    cluster.set(cluster.first, "unknown-vip", "1")
    assert cluster.fail(3) == [cluster.first] * 3
    cluster.set(cluster.first, "unknown-vip", None)
    assert cluster.run() in cluster.others
