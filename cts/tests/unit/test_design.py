# SPDX-License-Identifier: GPL-2.0-or-later
"""What a file becomes, for each pair of choices: the CIB, aws.sh, the sheets and the steps."""

import itertools
import os
import re
import shlex
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from harness import pcs
from harness.agent_runner import BUILD
from harness.definition import PROGRAM, TWO, design
from lab.state import REPOSITORY

THREE = f"{TWO},c=10.0.6.10"
NGINX = "--name web --service nginx --clients 10.0.0.0/16 --ip 10.1.0.10"
POSTGRESQL = "--name db --service postgresql --programs /usr/bin --clients 10.0.0.0/16"
REMOTE = f"{POSTGRESQL} --dns-name db.corp.example --remote-nodes 10.2.2.10,10.2.4.10"
MIRROR = f"""{POSTGRESQL} --dns-name db.corp.example --disk a=vol-1,b=vol-2
    --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2"""
IN_TWO_REGIONS = [MIRROR, f"{MIRROR} --asynchronous", REMOTE, f"{REMOTE} --replica"]
GROUP = "--target-group arn:aws:elasticloadbalancing:eu-central-1:111111111111:targetgroup/web/0a1b"

# --- each pair of choices ------------------------------------------------------------------------

SERVICES = {
    "systemd:shop": "--check-port 8080",
    "scripts": "--start /opt/start --stop /opt/stop --check /opt/check --user shop",
    "nginx": "",
    "postgresql": "--programs /usr/bin",
    "mariadb": "",
    "nfs": "",
    "samba": "--samba-user office",
    "sap-hana": "--sid HA1 --instance-number 00",
    "sap-ascs-ers": "--ascs HA1_ASCS00_a --ers HA1_ERS10_e --ers-ip 10.1.0.99",
    "nat": "--route-tables rtb-1",
    "vpn": "--vpn-connection far --vpn-networks 10.2.0.0/16 --ping-source 10.1.1.1 --ping-target 10.1.2.1",
}
DATA = {"none": "", "disk": "--disk a=vol-1,b=/dev/sdf", "replication": ""}
WAYS = {
    "": "",
    "--ip": "10.1.0.10",
    "--dns-name": "shop.corp.example",
    "--elastic-ip": "52.9.0.12",
    "--secondary-ip": "10.0.2.50",
    "--probe-port": f"3998 {GROUP}",
    "--transit-gateway-ip": "10.1.0.11 --transit-gateways eu-central-1=tgw-1",
}
FENCING = ["ec2", "ec2+watchdog", "watchdog", "fence_aws"]
# The choices of data that a service has, if they are not "none" and "disk".
DATA_OF = {"postgresql": ["disk", "replication"]}
DATA_OF |= {service: ["disk"] for service in ("mariadb", "nfs", "samba")}
DATA_OF |= {service: ["none"] for service in ("sap-hana", "sap-ascs-ers", "nat", "vpn")}


def options_of(service, data, fencing, ways):
    has_watchdog = "watchdog" in fencing
    nodes = (
        THREE if has_watchdog and data == "replication" else TWO + " --quorum-device" * has_watchdog
    )
    instances = ",".join(f"{node}=i-{node}" for node in re.findall(r"(\w)=10", nodes))
    return f"""{nodes} --instances {instances} --name shop --clients 10.0.0.0/16 --fencing {fencing}
        --service {service} {SERVICES[service]} --data {data} {DATA[data]}
        {" ".join(f"{way} {WAYS[way]}" for way in ways)}"""


def can_work(service, ways):
    addresses = set(ways) & {"--ip", "--secondary-ip", "--transit-gateway-ip"}
    return {
        "nfs": len(addresses) == 1,
        "sap-ascs-ers": "--ip" in ways,
        "nat": True,
        "vpn": not any(ways),
    }.get(service, any(ways))


def combinations():
    """Yield few combinations, which together have each pair of choices that can work."""
    seen = set()
    some_ways = [("",), *itertools.combinations(WAYS, 2)]
    possible = [
        (service, data, fencing, ways)
        for service, fencing, ways in itertools.product(SERVICES, FENCING, some_ways)
        for data in DATA_OF.get(service, ["none", "disk"])
        if can_work(service, ways)
    ]
    pairs = {one: set(itertools.combinations((*one[:3], *one[3]), 2)) for one in possible}
    while pairs[best := max(possible, key=lambda one: len(pairs[one] - seen))] - seen:
        seen |= pairs[best]
        yield best


# --- the designs of the generated scripts --------------------------------------------------------

# Its lines are "design N OPTIONS", and "N,... FACT" for what those designs have had.
RECORD = (REPOSITORY / "cts/recorded/designs.txt").read_text().splitlines()
RECORDED = [line.split(maxsplit=2)[2] for line in RECORD if line.startswith("design ")]
# What has changed on purpose since the record.
CHANGED = [
    # The keys are recorded for `export` and for the next plan.
    r"nvpair name=\S+-setup-(options|nodes|port) ",
    # A new node waits for `apply`.
    r"rsc_location\S*( id=\S+)?-on-prepared-nodes",
]


def of_cib(element, path=""):
    """Yield a line for each element. The ids of values and their sets mean nothing."""
    is_anonymous = re.fullmatch("nvpair|.*_attributes|cluster_property_set", element.tag)
    pairs = sorted(one for one in element.attrib.items() if one[0] != "id" or not is_anonymous)
    if element.tag == "group":
        pairs.append(("members", ",".join(one.get("id") for one in element.iterfind("primitive"))))
    if pairs:
        yield " ".join([f"{path}{element.tag}", *map("=".join, pairs)])
    own = "" if is_anonymous or "id" not in element.attrib else f":{element.get('id')}"
    for child in element:
        yield from of_cib(child, f"{path}{element.tag}{own}/")


def facts(cib, aws_values, files):
    """Return the meaning of a CIB, of the values of aws.sh, and of the files for the nodes."""
    sections = ET.parse(cib).find("configuration")
    found = {line for section in sections for line in of_cib(section)}
    found |= {f"aws.sh {one}" for one in shlex.split(aws_values) if not one.endswith("=")}
    for file in files:
        lines = (line.strip() for line in file.read_text().splitlines())
        found |= {f"{file.name} {line}" for line in lines if line and line[0] != "#"}
    return {line for line in found if not any(re.search(one, line) for one in CHANGED)}


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    """The directories of the recorded designs, and of all other combinations."""
    top = tmp_path_factory.mktemp("pairs")
    known = [set(options.split()) for options in RECORDED]
    every = [*itertools.starmap(options_of, combinations()), *IN_TWO_REGIONS]
    more = [one for one in every if not any(set(one.split()) <= words for words in known)]
    return [design(top / str(n), options) for n, options in enumerate([*RECORDED, *more])]


def cibs(written):
    return [files.parent / "cib.xml" for files in written]


@pytest.mark.parametrize("number", range(len(RECORDED)))
def test_design_means_what_the_generated_scripts_meant(written, number):
    files = written[number]
    script = (files.parent / "aws.sh").read_text()
    values = re.search(rf"\('{files.name}'\)\n(.*?)^ +;;$", script, re.MULTILINE | re.DOTALL)[1]
    for_nodes = [file for file in files.iterdir() if file.name != "variables"]
    rows = (line.partition(" ") for line in RECORD)
    recorded = {fact for numbers, _, fact in rows if str(number) in numbers.split(",")}
    assert facts(files.parent / "cib.xml", values, for_nodes) == recorded, RECORDED[number]


# --- each design ---------------------------------------------------------------------------------


def test_all_choices_are_combined():
    text = subprocess.check_output([PROGRAM, "setup", "--help"], env={"LANG": "C"}, text=True)
    offered = set(re.findall(r"^      ([a-z]\S*?)(?::UNIT)? ", text, re.MULTILINE))
    assert offered == {service.partition(":")[0] for service in (*SERVICES, *DATA, *FENCING)}


def test_pacemaker_accepts_each_pair(written):
    for file in cibs(written):
        cib = ET.parse(file).getroot()
        cib.set("have-quorum", "1")
        for node in cib.iterfind(".//nodes/node"):
            online = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
            ET.SubElement(cib.find("status"), "node_state", node.attrib | online)
        if cib.find(".//nvpair[@name='stonith-watchdog-timeout']") is not None:
            of_sbd = {"id": "sbd", "name": "have-watchdog", "value": "true"}
            ET.SubElement(cib.find(".//cluster_property_set"), "nvpair", of_sbd)
        text = ET.tostring(cib, encoding="unicode")
        verify = ["crm_verify", "-VV", "--xml-pipe"]
        done = subprocess.run(verify, input=text, capture_output=True, text=True, check=False)
        assert (done.returncode, done.stderr) == (0, ""), file


def test_checks_without_aws_find_nothing_in_any_pair(written, tmp_path):
    for number, file in enumerate(cibs(written)):
        cib = ET.parse(file)
        ET.indent(cib)
        cib.write(tmp_path / f"{number}.xml")
    program = BUILD / "tests" / "test_cluster_settings"
    environment = os.environ | {"OCF_AWS_CONFIGURATIONS": str(tmp_path)}
    done = subprocess.run(
        [program], env=environment, cwd=REPOSITORY, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert str(tmp_path / "0.xml") in done.stdout


def test_resource_that_waits_for_the_operator_does_so_for_ever(written):
    """When a failure expires, Pacemaker starts a resource again that it has stopped for it. It would
    then take the address or record back from the other region.
    """
    expiries = {
        tuple(one.get("value") for one in resource.iterfind("*/nvpair[@name='failure-timeout']"))
        for file in cibs(written)
        for resource in ET.parse(file).iter("primitive")
        if resource.find("operations/op[@on-fail='stop']") is not None
    }
    assert expiries == {("0",)}


def test_clients_reach_the_address_on_interfaces_as_aws_creates_them(written):
    """AWS drops packets to an address of a route while the source/destination check is on."""
    disabled = {
        resource.find("*/nvpair[@name='disable_source_dest_check'][@value='true']") is not None
        for file in cibs(written)
        for resource in ET.parse(file).iter("primitive")
        if resource.get("type") in ("route-table-vip", "transit-gateway-vip")
        and resource.find("instance_attributes/nvpair[@name='ip']") is not None
    }
    assert disabled == {True}


def test_pcs_can_change_the_configuration(tmp_path):
    pcs.change_file(design(tmp_path, MIRROR).parent / "cib.xml")


def test_sheets_have_each_setting_with_a_reason(written):
    for file in cibs(written):
        sheets = [file.with_name(name).read_text() for name in ("sheet.md", "sheet.ja.md")]
        for pair in ET.parse(file).iter("nvpair"):
            name, value = pair.get("name"), pair.get("value")
            assert "-setup-" in name or all(name in one and value in one for one in sheets), file
        for sheet in sheets:
            assert not re.search(r"\|  \|$|---\|\n.*(As above|同上)", sheet, re.MULTILINE), sheet


def test_shellcheck_accepts_aws_sh(written):
    # SC2030, SC2031: it keeps variables local by subshells.
    argv = ["shellcheck", "--exclude=SC2034,SC2030,SC2031", written[0].parent / "aws.sh"]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


# --- single choices ------------------------------------------------------------------------------


def cib_of(directory, options):
    return ET.parse(design(directory, options).parent / "cib.xml")


@pytest.mark.parametrize(
    ("service", "wanted"),
    [
        ("postgresql", {"postgresql_db_t=/data/postgresql"}),
        ("mariadb", {"mysqld_db_t=/data/mariadb", "mysqld_etc_t=/data/my.cnf"}),
        ("samba", {"samba_share_t=/data/data", "samba_etc_t=/data/smb.conf"}),
        ("nginx", {"httpd_sys_content_t=/data"}),
    ],
)
def test_disk_has_the_labels_of_its_service(service, wanted, tmp_path):
    """cluster/test_node_steps.py runs the steps that turn `labels` into rules of SELinux."""
    options = options_of(service, "disk", "ec2", ["--ip"])
    files = design(tmp_path, options, "--directory", "/data", "--import", "/old")
    variables = dict(one.split("=", 1) for one in shlex.split((files / "variables").read_text()))
    assert set(variables["labels"].split()) >= wanted


@pytest.mark.parametrize(
    ("options", "named"),
    [
        (NGINX, []),
        (f"{POSTGRESQL} --ip 10.1.0.10 --data replication", ["db-clone"]),
        (REMOTE, ["db-clone"]),
        (MIRROR, []),
        *(
            (f"--name db --clients 10.0.0.0/16 --service {kind} {SERVICES[kind]} {way}", [top])
            for kind, way, top in [
                ("sap-hana", "--ip 10.1.0.10", "db-hana-clone"),
                ("sap-ascs-ers", "--ip 10.1.0.10", "db-ascs"),
                ("vpn", "", "db-routes"),
            ]
        ),
    ],
)
def test_service_is_given_its_name_where_no_group_has_it(
    options: str, named: list[str], tmp_path: Path
) -> None:
    pair = "meta_attributes/nvpair[@name='aws-service-name'][@value='db']"
    tops = cib_of(tmp_path, options).iterfind(".//resources/*")
    assert [top.get("id") for top in tops if top.find(pair) is not None] == named


@pytest.mark.parametrize(
    ("more", "clients"),
    [
        ("--clients 10.0.0.0/24,10.0.6.0/24", ["10.0.0.0/24 10.0.6.0/24"]),
        ("--clients 10.0.0.0/16 --route-tables rtb-1", []),
        ("--clients " + ",".join(f"10.0.{n}.0/24" for n in range(33)), []),
    ],
)
def test_address_knows_the_clients_that_aws_sh_routes(
    more: str, clients: list[str], tmp_path: Path
) -> None:
    options = f"--name web --service nginx --ip 10.1.0.10 {more}"
    pairs = cib_of(tmp_path, options).iterfind(".//nvpair[@name='clients']")
    assert [pair.get("value") for pair in pairs] == clients


@pytest.mark.parametrize(("clients", "values"), [("", []), (",2001:db8::/48", ["true"])])
def test_name_gets_an_aaaa_record_only_for_ipv6_clients(
    clients: str, values: list[str], tmp_path: Path
) -> None:
    options = f"--name web --service nginx --dns-name a.corp.example --clients 10.0.0.0/16{clients}"
    pairs = cib_of(tmp_path, options).iterfind(".//nvpair[@name='create_aaaa']")
    assert [pair.get("value") for pair in pairs] == values


def test_nodes_ask_the_service_only_by_the_rules_that_are_wanted(tmp_path: Path) -> None:
    inbound, outbound = "in:80 .*10.0.2.10,10.0.4.10", "out:80 .*10.1.0.10,10.0.2.10,10.0.4.10"
    for more, wanted in (("", [True, True]), ("--no-outbound-rules", [True, False])):
        design(tmp_path, f"{NGINX} {more}")
        sheet = (tmp_path / "sheet.md").read_text().replace("`", "")
        assert [bool(re.search(rule, sheet)) for rule in (inbound, outbound)] == wanted


def test_ticket_has_a_name_that_pcs_accepts(tmp_path):
    design(tmp_path, REMOTE.replace("--name db ", "--name Erp_prod_1 "))
    text = "".join(file.read_text() for file in tmp_path.rglob("*.*"))
    assert set(re.findall(r'ticket="?(Erp[\w-]+)', text)) == {"Erp-prod-1"}
