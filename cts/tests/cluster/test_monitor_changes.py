# SPDX-License-Identifier: GPL-2.0-or-later
"""What a monitor changes, and what it only reports.

Pacemaker starts the resources, and the tests run the monitors, so that they see each result.
"""

import xml.etree.ElementTree as ET
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from harness import owners
from harness.agent_runner import Runner
from harness.clusters import idle, logged_lab, started_on, wait_all_online
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from lab.handle import Lab
from lab.topology import REGION, SECONDARY, VIP

pytestmark = pytest.mark.long

TABLE = "private-c"
LEASE = "ocf-aws-operation"
RARELY = "op monitor interval=1h"


def shell(lab: Lab, script: str) -> None:
    lab.exec("n1", "sh", "-ec", script)
    idle(lab)


@contextmanager
def during(lab: Lab, begin: str, end: str) -> Iterator[None]:
    shell(lab, begin)
    try:
        yield
    finally:
        shell(lab, end)


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with logged_lab(lab_name("changes"), agents=agents) as lab:
        Ec2(lab).set_check(Ec2(lab).eni("n1"), False)  # a monitor remembers it for a minute
        shell(
            lab,
            f"""pcs resource create vip ocf:aws:route-table-vip ip={VIP} {RARELY} \\
                    --group web --disabled
                pcs constraint location web prefers n1
                pcs resource enable vip""",
        )
        yield lab


@pytest.fixture
def cloud(lab: Lab) -> Ec2:
    """All routes lead to n1, which runs the resource."""
    cloud = Ec2(lab)
    cloud.remove_faults()
    cloud.move_routes("n1")
    cloud.set_check(cloud.eni("n1"), False)
    return cloud


@pytest.fixture
def vip(lab: Lab) -> Runner:
    return Runner(lab, "route-table-vip", ip=VIP)


def meta(resource: str, name: str, value: str) -> tuple[str, str]:
    command = f"crm_resource -r {resource} --meta --force"
    return f"{command} -p {name} -v {value}", f"{command} -d {name}"


BY_RULE = """cibadmin --modify --allow-create -o configuration -X '<configuration><rsc_defaults>
    <meta_attributes id="window">
      <rule id="w1" score="0"><date_expression id="w2" operation="gt" start="2020-01-01"/></rule>
      <nvpair id="w3" name="is-managed" value="false"/>
    </meta_attributes></rsc_defaults></configuration>'"""
HANDS_OFF = {
    "resource": meta("vip", "is-managed", "false"),
    "group": meta("web", "is-managed", "false"),
    "group in maintenance": meta("web", "maintenance", "true"),
    "node": ("pcs node maintenance n1", "pcs node unmaintenance n1"),
    "cluster": (
        "crm_attribute -n maintenance-mode -v true",
        "crm_attribute -n maintenance-mode -D",
    ),
    "rule": (BY_RULE, "cibadmin --delete --xpath \"//*[@id='window']\""),
}


@pytest.mark.parametrize("how", HANDS_OFF)
def test_monitor_of_an_unmanaged_resource_only_reports(cloud: Ec2, vip: Runner, how: str) -> None:
    eager = {"on_drift": "repair", "disable_source_dest_check": "true", "depth": 10}
    with during(cloud.lab, *HANDS_OFF[how]):
        cloud.set_route(TABLE, cloud.eni("n2"))
        cloud.set_check(cloud.eni("n1"), True)
        for seen in (vip.monitor("n1", **eager), vip.monitor("n1")):
            assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])
    seen = vip.monitor("n1", **eager)
    assert seen.code == OK
    assert cloud.writes(seen) == ["ModifyNetworkInterfaceAttribute", "ReplaceRoute"]


def test_address_of_an_unmanaged_resource_is_not_added_again(cloud: Ec2, vip: Runner) -> None:
    with during(cloud.lab, *HANDS_OFF["resource"]):
        cloud.remove("n1", VIP)
        assert vip.monitor("n1", on_drift="repair").code == NOT_RUNNING
        assert not cloud.has("n1")
    assert vip.monitor("n1", on_drift="repair").code == OK


# --- a link that leads to the standby ------------------------------------------------------


def with_cib(lab: Lab, change: Callable[[ET.Element], None]) -> dict[str, str]:
    """Return the environment in which Pacemaker's tools on n1 see a changed copy of the CIB."""
    cib = ET.fromstring(lab.exec("n1", "cibadmin", "--query").stdout)
    change(cib)
    lab.exec("n1", "sh", "-c", 'printf %s "$0" >/tmp/cib.xml', ET.tostring(cib, "unicode"))
    return {"CIB_file": "/tmp/cib.xml"}


def remove(cib: ET.Element, path: str) -> None:
    for parent in cib.findall(f"{path}/.."):
        for found in parent.findall(path.rpartition("/")[2]):
            parent.remove(found)


def assert_only_reported(cloud: Ec2, vip: Runner, **more: object) -> None:
    cloud.set_route(TABLE, cloud.eni("n2"))
    seen = vip.monitor("n1", **more)
    assert (seen.code, cloud.writes(seen)) == (DEGRADED, [])


def assert_taken_back(cloud: Ec2, vip: Runner, **more: object) -> None:
    cloud.set_route(TABLE, cloud.eni("n2"))
    seen = vip.monitor("n1", **more)
    assert (seen.code, cloud.writes(seen)) == (OK, ["ReplaceRoute"])
    assert cloud.owners() == {"n1"}


@pytest.mark.parametrize("agent", ["route-table-vip", "transit-gateway-vip"])
def test_route_to_the_standby_is_taken_back(cloud: Ec2, agent: str) -> None:
    vip = Runner(cloud.lab, agent, ip=VIP)
    assert_only_reported(cloud, vip, on_drift="report")
    assert_taken_back(cloud, vip)


def test_standby_without_a_recorded_instance_is_recognized(cloud: Ec2, vip: Runner) -> None:
    cib = with_cib(cloud.lab, lambda cib: remove(cib, ".//nvpair[@name='ec2-instance']"))
    assert_taken_back(cloud, vip, environment=cib)
    cloud.lab.fault("ec2", "denied", action="DescribeNetworkInterfaces")
    named = " ".join(map(cloud.table, cloud.targets()))
    assert_only_reported(cloud, vip, environment=cib, route_tables=named)


def test_only_the_route_to_the_standby_is_taken_back(cloud: Ec2, vip: Runner) -> None:
    cloud.set_route("public", cloud.eni("client"))
    try:
        cloud.set_route(TABLE, cloud.eni("n2"))
        seen = vip.monitor("n1", route_tables=" ".join(map(cloud.table, cloud.targets())))
        assert seen.code == DEGRADED
        assert cloud.targets()[TABLE] == cloud.eni("n1")
        assert cloud.targets()["public"] == cloud.eni("client")
    finally:
        cloud.change_route("Delete", "public")


def test_resource_whose_routes_have_all_moved_is_lost(cloud: Ec2, vip: Runner) -> None:
    cloud.move_routes("n2")
    seen = vip.monitor("n1")
    assert (seen.code, cloud.writes(seen)) == (NOT_RUNNING, [])


def start_on_standby(cib: ET.Element) -> None:
    (probe,) = cib.findall(".//node_state[@uname='n2']//lrm_resource[@id='vip']/*")
    probe.attrib |= {"operation": "start", "operation_key": "vip_start_0", "call-id": "-1"}
    probe.attrib |= {"rc-code": "193", "op-status": "-1"}


DOUBTS: dict[str, Callable[[ET.Element], None]] = {
    "no quorum": lambda cib: cib.set("have-quorum", "0"),
    "a start has begun": start_on_standby,
    "not probed": lambda cib: remove(cib, ".//node_state[@uname='n2']/lrm"),
}


@pytest.mark.parametrize("doubt", DOUBTS)
def test_route_stays_while_the_standby_may_own_it(cloud: Ec2, vip: Runner, doubt: str) -> None:
    assert_only_reported(cloud, vip, environment=with_cib(cloud.lab, DOUBTS[doubt]))


def test_route_to_a_node_in_maintenance_stays(cloud: Ec2, vip: Runner) -> None:
    with during(cloud.lab, "pcs node maintenance n2", "pcs node unmaintenance n2"):
        assert_only_reported(cloud, vip)


def test_route_to_a_node_that_has_left_stays(cloud: Ec2, vip: Runner) -> None:
    cloud.lab.stop_cluster("n2")
    try:
        assert_only_reported(cloud, vip)
    finally:
        cloud.lab.start_cluster("n2")
        wait_all_online(cloud.lab)
        idle(cloud.lab)


def test_route_of_another_resource_stays(cloud: Ec2, vip: Runner) -> None:
    lab, routes = cloud.lab, f"cidr_routes={VIP}/32 route_tables={cloud.table(TABLE)}"
    create = f"""pcs resource create other ocf:aws:route-table-vip {routes} {RARELY} --disabled --force
                 pcs constraint location other avoids n1
                 pcs resource enable other"""
    cloud.set_route(TABLE, cloud.eni("n2"))  # its start would not take the route from n1
    with during(lab, create, "pcs resource delete other"):
        assert started_on(lab, "other") == "n2"
        assert_only_reported(cloud, vip)
        cloud.move_routes("n1")
        cloud.set_route("private-a", cloud.eni("n2"))
        assert vip.monitor("n1").code == OK


def test_planned_move_does_not_leave_a_denied_table(cloud: Ec2, vip: Runner) -> None:
    def mark_move(cib: ET.Element) -> None:
        lease = ET.SubElement(cib.find(".//crm_config"), "cluster_property_set", id=LEASE)
        for name, value in {"origin": "n2", "moving": "vip", "end": "9999999999"}.items():
            ET.SubElement(lease, "nvpair", id=f"{LEASE}-{name}", name=name, value=value)

    cloud.move_routes("n2")
    match = {"RouteTableId": cloud.table(TABLE)}
    cloud.lab.fault("ec2", "denied", action="ReplaceRoute", match=match)
    assert vip.start("n1", environment=with_cib(cloud.lab, mark_move)).code == FAILED
    assert vip.start("n1").code == OK


def run_on_n1(lab: Lab, agent: str, **parameters: str) -> Runner:
    options = " ".join(f"'{name}={value}'" for name, value in parameters.items())
    shell(
        lab,
        f"""pcs resource create vip ocf:aws:{agent} {options} {RARELY} --disabled
            pcs constraint location vip prefers n1
            pcs resource enable vip""",
    )
    return Runner(lab, agent, **parameters)


@pytest.mark.own_lab
def test_secondary_address_on_the_standby_is_taken_back(agents: Path) -> None:
    with logged_lab(lab_name("strayip"), scenario="one-subnet", agents=agents) as lab:
        cloud, spare = Ec2(lab), "10.0.2.51"
        second = run_on_n1(lab, "secondary-ip", ip=f"{SECONDARY} {spare}")
        cloud.assign(cloud.eni("n2"), spare)
        assert second.monitor("n1", depth=10).code == OK
        assert cloud.interface_of(spare) == cloud.eni("n1")


@pytest.mark.own_lab
def test_record_of_the_standby_is_taken_back(agents: Path) -> None:
    def point(address: str) -> None:
        record = {"Name": owners.RECORD, "Type": "A", "TTL": 10}
        record["ResourceRecords"] = [{"Value": address}]
        batch = {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": record}]}
        zone = {"HostedZoneId": owners.private_zone(lab)["id"], "ChangeBatch": batch}
        lab.control.aws(REGION, "route53", "ChangeResourceRecordSets", **zone)

    with logged_lab(lab_name("strayname"), scenario="dns", agents=agents) as lab:
        lab.control.settings(insync_delay_s=0)
        host = owners.RECORD.rstrip(".")
        zone = host.partition(".")[2]
        name = run_on_n1(lab, "route53-record", name=host, zone=zone, zone_visibility="both")
        point(lab.topology.member("client").enis[0].ip)
        assert name.monitor("n1").code == DEGRADED
        point(lab.topology.member("n2").enis[0].ip)
        assert name.monitor("n1").code == OK
        assert owners.record_values(lab) == [lab.topology.member("n1").enis[0].ip]
