# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws setup` with --nodes and --region, with which it asks neither a cluster nor AWS."""

import itertools
import os
import pty
import re
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

import pytest
from harness import release
from harness.agent_runner import BUILD
from harness.multi_region import SCENARIOS, _meaning
from lab.state import REPOSITORY

PROGRAM = BUILD / "bin" / "ocf-aws"
TWO = "--nodes a=10.0.2.10,b=10.0.4.10"
THREE = f"{TWO},c=10.0.6.10"
NGINX = "--name web --service nginx --clients 10.0.0.0/16 --ip 10.1.0.10"
POSTGRESQL = "--name db --service postgresql --programs /usr/bin --clients 10.0.0.0/16"
REMOTE = f"{POSTGRESQL} --dns-name db.corp.example --remote-nodes"
MIRROR = f"""{POSTGRESQL} --dns-name db.corp.example --disk a=vol-1,b=vol-2
    --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2"""
FAR = "10.2.2.10,10.2.4.10"
IN_TWO_REGIONS = [
    MIRROR,
    f"{MIRROR} --asynchronous",
    f"{REMOTE} {FAR}",
    f"{REMOTE} {FAR} --replica",
]
GROUP = "--target-group arn:aws:elasticloadbalancing:eu-central-1:111111111111:targetgroup/web/0a1b"
REFUSED = 3


def argv(directory, options, *more):
    nodes = [] if "--nodes" in options else TWO.split()
    place = ["--region", "eu-central-1", "--output", str(directory)]
    return [str(PROGRAM), "setup", *nodes, *place, *options.split(), *more]


def setup(directory, options, *more, language="C"):
    return subprocess.run(
        argv(directory, options, *more),
        env={"PATH": os.environ["PATH"], "LANG": language},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )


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


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    """The directory with the files of all combinations."""
    top = tmp_path_factory.mktemp("pairs")
    for number, options in enumerate(
        [*itertools.starmap(options_of, combinations()), *IN_TWO_REGIONS]
    ):
        done = setup(top / str(number), options)
        assert (done.returncode, done.stderr) == (0, ""), options
        (top / f"{number}.xml").write_text((top / str(number) / "cluster.xml").read_text())
    return top


def test_all_choices_are_combined():
    text = subprocess.check_output([PROGRAM, "setup", "--help"], env={"LANG": "C"}, text=True)
    offered = set(re.findall(r"^      ([a-z]\S*?)(?::UNIT)? ", text, re.MULTILINE))
    assert offered == {service.partition(":")[0] for service in (*SERVICES, *DATA, *FENCING)}


def test_vpn_gateway_does_not_open_the_port_of_its_own_service(tmp_path):
    options = f"--name shop --service nginx --ip 10.1.0.10 --clients 10.0.2.0/24 {SERVICES['vpn']}"
    done = setup(tmp_path / "open", options)
    assert done.returncode == REFUSED and "--forwarded-ports" in done.stderr
    assert setup(tmp_path / "named", f"{options} --forwarded-ports 443").returncode == 0
    assert setup(tmp_path / "apart", f"{options} --gateways b").returncode == 0


def test_pacemaker_accepts_each_pair(written):
    for file in written.glob("*.xml"):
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


def test_checks_without_aws_find_nothing_in_any_pair(written):
    program = BUILD / "tests" / "test_cluster_settings"
    environment = os.environ | {"OCF_AWS_CONFIGURATIONS": str(written)}
    done = subprocess.run(
        [program], env=environment, cwd=REPOSITORY, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert str(written / "0.xml") in done.stdout


def test_shellcheck_accepts_each_script(written):
    """Variables that a step uses without naming them would end a script half way."""
    scripts, seen = [], set()
    for file in sorted(written.glob("*/*.sh")):
        lines = {line.partition("=")[0] for line in file.read_text().splitlines()}
        scripts += [file] * (not lines <= seen)
        seen |= lines
    # SC2034: a step names the variables of all its variants.
    # SC2030, SC2031: aws.sh keeps variables local by subshells; lint-steps checks the others.
    argv = ["shellcheck", "--exclude=SC2034,SC2030,SC2031", *scripts]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize(
    ("service", "wanted"),
    [
        ("postgresql", {"postgresql_db_t=/data/postgresql"}),
        ("mariadb", {"mysqld_db_t=/data/mariadb", "mysqld_etc_t=/data/my.cnf"}),
        ("samba", {"samba_share_t=/data/data", "samba_etc_t=/data/smb.conf"}),
        ("nginx", {"httpd_sys_content_t=/data"}),
        ("nfs", set()),
        ("scripts", set()),
    ],
)
def test_disk_is_labelled_between_filling_and_unmounting(service, wanted, tmp_path):
    """test_setup_node_script.py runs the steps that turn `labels` into rules of SELinux."""
    options = options_of(service, "disk", "ec2", ["--ip"])
    assert setup(tmp_path, options, "--directory", "/data", "--import", "/old").returncode == 0
    labels = re.findall(r"^labels='?([^'\n]*)", (tmp_path / "node.sh").read_text(), re.MULTILINE)
    assert set(" ".join(labels).split()) >= wanted
    script = (tmp_path / "cluster.sh").read_text()
    order = re.findall(r"^ +(fill_disk|restorecon|release_disk)\b", script, re.MULTILINE)
    assert order == ["fill_disk", "restorecon", "release_disk"]


def test_sheets_have_each_setting_with_a_reason(written):
    for file in written.glob("*.xml"):
        sheets = [(written / file.stem / name).read_text() for name in ("sheet.md", "sheet.ja.md")]
        for pair in ET.parse(file).iter("nvpair"):
            assert all(pair.get("name") in one and pair.get("value") in one for one in sheets)
        for sheet in sheets:
            assert not re.search(r"\|  \|$|---\|\n.*(As above|同上)", sheet, re.MULTILINE), sheet
        assert (written / file.stem / "cluster.crm").read_bytes().isascii()


# --- the ready configurations --------------------------------------------------------------------

# What has changed on purpose since the last release: the elements to take out of both versions.
CHANGED = [
    ".//nvpair[@name='external_monitor30_cmd']",
    ".//primitive[@type='nginx']//op/instance_attributes",
    ".//nvpair[@name='AUTOMATED_REGISTER']",
    ".//primitive[@id='db'][@type='pgsql']",
    ".//primitive[@id='db-copy']",
    ".//rsc_location[@id='only-complete-data']",
    ".//alert[@id='db-alert']/..",
    ".//primitive[@id='db'][@type='pgsqlms']",
    ".//primitive[@id='db'][@type='postgresql']",
    ".//primitive[@id='postgres']",
    ".//rsc_order[@id='promote-then-address']",
    ".//rsc_order[@id='demote-then-no-address']",
]


def meaning(file):
    # The check of the volume has another provider.
    text = file.read_text().replace('"ocf-aws" type="Filesystem"', '"heartbeat" type="Filesystem"')
    configuration = ET.fromstring(text).find("configuration")
    for path in CHANGED:
        changed = configuration.findall(path)
        for parent in configuration.iter():
            parent[:] = [child for child in parent if child not in changed]
    return _meaning(configuration)


def test_ready_configurations_mean_what_they_meant():
    released = release.build(release.ALL[-1]) / "build/scenarios"
    files = sorted(SCENARIOS.glob("*.xml"))
    assert len(files) == 16
    for file in files:
        assert meaning(file) == meaning(released / file.name), file.name


# --- input ---------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("options", "said"),
    [
        (f"{POSTGRESQL} --ip 10.1.0.1 --data replication --quorum-device", "Take --data disk"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --data none", "would lose its data"),
        (f"{POSTGRESQL} --ip 10.1.0.1", "--disk NODE=VOLUME,... is missing"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1", "--disk lacks the node b"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,a=vol-2", '--disk has "a" twice'),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,b=vol-1", '--disk has "vol-1" twice'),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,x=vol-2", "x is no node"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=sdf,b=sdf", '--disk "a=sdf" is not valid; allowed'),
        (f"{POSTGRESQL} --ip 10.1.0.1 {THREE} --data disk", "is for two nodes, but there are 3"),
        (f"{REMOTE} 10.2.2.10", "give both nodes"),
        (f"{REMOTE} 10.2.2.10,10.0.4.10", "10.0.4.10 is a node of this cluster"),
        (f"{REMOTE} {FAR} {THREE}", "needs two nodes in each region"),
        (f"{REMOTE} {FAR} --replica --import /srv/old", "leave out --import"),
        (f"{REMOTE} {FAR} --booth-ip 10.1.1.1", "leave out --booth-ip"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --remote-nodes {FAR}", "a way to the active region"),
        (f"{NGINX} --remote-nodes {FAR}", "only for --service postgresql"),
        (f"{NGINX} --asynchronous", "--asynchronous has no effect here"),
        (f"{NGINX} --fencing watchdog", "needs a third vote"),
        (f"{NGINX} --fencing watchdog --quorum-device --token 5", "from 2000 to 60000"),
        (f"{NGINX} --fencing sbd", "allowed is one of ec2+watchdog, ec2, watchdog, fence_aws"),
        (f"{NGINX} --data replication", "only for --service postgresql"),
        (f"{NGINX} --start /opt/start", "--start has no effect here"),
        (f"{NGINX} --ip 10.1.0.11", "--ip is given twice"),
        (f"{NGINX} --port 65536", "a port from 1 to 65535"),
        (f"{NGINX} --more-ports 90-80", "7000-7010 or udp/514"),
        (f"{NGINX} --more-ports 90,tcp/90", "twice"),
        (f"{NGINX} --more-ports 3000-4000 --probe-port 3998 {GROUP}", "is a port of the service"),
        (f"{POSTGRESQL} --ip 10.1.0.1 --disk a=vol-1,b=vol-2 --port udp/1", "one TCP port"),
        (f"{NGINX} --dns-name a.xcorp.example --dns-zone corp.example", "outside --dns-zone"),
        (f"{NGINX} --without ip", "an option that is not also given"),
        (f"{NGINX} --without pi", '--without "pi" is not valid'),
        ("--sid ha1", "three capital letters"),
        ("--instance-number 0", "two digits"),
        ("--check-url http://localhost:80800/", "a port from 1 to 65535"),
        ("--check-url http://:80/", "with a host"),
        ("--check pg_isready -h x", "put the whole command of --check in quotes"),
        (f"{NGINX} --port", '--port "" is not valid'),
        (f"{NGINX} --probe-port 80 {GROUP}", "is a port of the service"),
        (f"{NGINX} --probe-port 3998", "--target-group ARN is missing"),
        (f"{NGINX} --prot 80", '"--prot" is no option'),
        (f"{NGINX} --nginx-config /etc/../x", "an absolute path"),
        (f"{NGINX} --nodes a=10.0.2.10", "only one node"),
        (
            f"{NGINX} --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2",
            "cannot leave its VPC",
        ),
        ("--name web --service nginx --ip 10.1.0.10/32", "without a prefix length"),
        ("--name web --service nginx", "Clients need a way"),
        ("--name web --service nginx --elastic-ip 52.9.0.12", "--clients NETWORK,... is missing"),
        ("--name web --service systemd --ip 10.1.0.1", "systemd:UNIT"),
        ("--name web --service systemd:a;b --ip 10.1.0.1", "systemd:UNIT"),
        ("--name web --service systemd:web --ip 10.1.0.1", "--check-port, --check-url or --check"),
        ("--name a'b --service nginx --ip 10.1.0.1", "up to 24 letters"),
        ("--name 受注 --service nginx --ip 10.1.0.1", '"<U+53D7><U+6CE8>" is not valid'),
        ("--name fence --service nginx --ip 10.1.0.1 --clients ::/0", "choose another name"),
        (
            "--name f --service nfs --disk a=vol-1,b=vol-2 --dns-name f.a.b --clients ::/0",
            "Give --ip",
        ),
    ],
)
def test_what_cannot_work_is_refused_and_nothing_is_written(options, said, tmp_path):
    done = setup(tmp_path / "out", options)
    assert (done.returncode, done.stdout) == (REFUSED, "")
    assert said in done.stderr
    assert not setup(tmp_path / "out", options, language="ja_JP.UTF-8").stderr.isascii() or (
        "--token" in options
    )
    assert not (tmp_path / "out").exists()


def test_commands_stay_text(tmp_path):
    text = """a 'b' "c" $(touch x) `d` \\ {name} <e> & | ; # --> ]]>"""
    options = "--name shop --service scripts --stop true --check true --ip 10.1.0.10"
    assert setup(tmp_path, options, "--start", text).returncode == 0
    assert ET.parse(tmp_path / "cluster.xml").find(".//nvpair[@name='start']").get("value") == text
    # The function shows the words that pcs would get.
    script = 'pcs() { printf "%s\\n" "$@"; }; cibadmin() { :; }; . ./cluster.pcs'
    words = subprocess.check_output(["sh", "-c", script], cwd=tmp_path, text=True)
    assert f"start={text}" in words.splitlines()
    assert not (tmp_path / "x").exists()


def test_second_run_keeps_the_password_and_an_edited_file(tmp_path):
    options = f"{POSTGRESQL} --ip 10.1.0.10 --data replication"
    assert setup(tmp_path / "one", options).returncode == 0
    assert setup(tmp_path / "two", options).returncode == 0
    file = tmp_path / "one" / "password"
    password = file.read_text()
    assert password != (tmp_path / "two" / "password").read_text()
    assert file.stat().st_mode & 0o777 == 0o600
    assert [one for one in file.parent.iterdir() if password.strip() in one.read_text()] == [file]

    (tmp_path / "one" / "node.sh").write_text("edited")
    assert setup(tmp_path / "one", options).returncode == 0
    assert file.read_text() == password
    assert [one.read_text() for one in file.parent.glob("*~")] == ["edited"]


def test_omitted_options_keep_their_values_until_they_are_cleared(tmp_path):
    named = "--dns-name a.b.corp.example --dns-zone corp.example"
    ports = "--more-ports 443,7000-7010,udp/514"
    assert setup(tmp_path, f"{NGINX} {named} {ports}").returncode == 0
    assert "+ --port 81\n" in setup(tmp_path, "--name web --port 81").stdout
    assert named in (tmp_path / "sheet.md").read_text()
    assert setup(tmp_path, "--name web --without dns-name").returncode == 0
    sheet = (tmp_path / "sheet.md").read_text()
    assert f"--port 81 {ports}" in sheet and "corp.example" not in sheet


def test_administrator_of_aws_gets_no_secret(tmp_path):
    options = "--name a --service scripts --stop true --check true --ip 10.1.0.10 --clients ::/0"
    said = setup(tmp_path, f"{options} --disk a=vol-1,b=vol-2", "--start", "run -p Tiger").stdout
    assert "Copy only aws.sh" in said and "only for the nodes: drbd-secret" in said
    for secret in ("Tiger", (tmp_path / "drbd-secret").read_text().strip()):
        assert secret not in (tmp_path / "aws.sh").read_text()


def test_directory_that_cannot_be_written_is_named(tmp_path):
    done = setup(tmp_path / "no" / "such", NGINX)
    assert done.returncode == REFUSED
    assert "No such file or directory; choose another directory with --output" in done.stderr


def on_terminal(directory: Path, options: str, keys: bytes) -> str:
    """Return the questions of a run that gets these keys."""
    keyboard, terminal = pty.openpty()
    os.write(keyboard, keys)
    command = argv(directory, options)
    done = subprocess.run(
        command, stdin=terminal, env={}, capture_output=True, text=True, check=True, timeout=60
    )
    os.close(keyboard)
    os.close(terminal)
    return done.stderr


@pytest.mark.parametrize(("keys", "ready"), [(b"\n", ""), (b"shop -t\n", " --ready 'shop -t'")])
def test_terminal_is_asked_until_its_answers_are_valid(
    keys: bytes, ready: str, tmp_path: Path
) -> None:
    needed = b"my shop\nshop\nsystemd:shop\n10.1.0.10\n8080\n"
    asked = on_terminal(tmp_path, "--clients 10.0.0.0/16", needed + keys)
    assert '--name "my shop" is not valid' in asked
    assert asked.count("--ready COMMAND: ") == 1
    answers = f"--name shop --service systemd:shop .* --ip 10.1.0.10 --check-port 8080{ready}\n"
    assert re.search(answers, (tmp_path / "sheet.md").read_text())


def test_complete_command_line_asks_nothing_and_names_ready(tmp_path: Path) -> None:
    options = "--name a --service systemd:a --check-port 80 --ip 10.1.0.10 --clients 10.0.0.0/16"
    assert on_terminal(tmp_path, options, b"") == ""
    assert "Note: With --ready COMMAND" in setup(tmp_path, options).stdout
    assert "Note: With --ready" not in setup(tmp_path, options, "--ready", "true").stdout


@pytest.mark.parametrize(
    ("options", "named"),
    [
        (NGINX, []),
        (f"{POSTGRESQL} --ip 10.1.0.10 --data replication", ["db-clone"]),
        (f"{REMOTE} {FAR}", ["db-clone"]),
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
    assert setup(tmp_path, options).returncode == 0
    pair = "meta_attributes/nvpair[@name='aws-service-name'][@value='db']"
    tops = ET.parse(tmp_path / "cluster.xml").iterfind(".//resources/*")
    assert [top.get("id") for top in tops if top.find(pair) is not None] == named
    commands = (tmp_path / "cluster.pcs").read_text()
    assert len(re.findall('aws-service-name(=db|" value="db")', commands)) == len(named)
    assert "aws-service-name" not in (tmp_path / "cluster.crm").read_text()
    assert ("\nshown_name=db\n" in (tmp_path / "cluster.sh").read_text()) == bool(named)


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
    assert setup(tmp_path, f"--name web --service nginx --ip 10.1.0.10 {more}").returncode == 0
    pairs = ET.parse(tmp_path / "cluster.xml").iterfind(".//nvpair[@name='clients']")
    assert [pair.get("value") for pair in pairs] == clients


@pytest.mark.parametrize(("clients", "values"), [("", []), (",2001:db8::/48", ["true"])])
def test_name_gets_an_aaaa_record_only_for_ipv6_clients(
    clients: str, values: list[str], tmp_path: Path
) -> None:
    options = f"--name web --service nginx --dns-name a.corp.example --clients 10.0.0.0/16{clients}"
    assert setup(tmp_path, options).returncode == 0
    pairs = ET.parse(tmp_path / "cluster.xml").iterfind(".//nvpair[@name='create_aaaa']")
    assert [pair.get("value") for pair in pairs] == values


def test_nodes_ask_the_service_only_by_the_rules_that_are_wanted(tmp_path: Path) -> None:
    inbound, outbound = "in:80 .*10.0.2.10,10.0.4.10", "out:80 .*10.1.0.10,10.0.2.10,10.0.4.10"
    for more, wanted in (("", [True, True]), ("--no-outbound-rules", [True, False])):
        assert setup(tmp_path, f"{NGINX} {more}").returncode == 0
        sheet = (tmp_path / "sheet.md").read_text().replace("`", "")
        assert [bool(re.search(rule, sheet)) for rule in (inbound, outbound)] == wanted


def test_ticket_has_a_name_that_pcs_accepts(tmp_path):
    options = f"{REMOTE} {FAR}".replace("--name db ", "--name Erp_prod_1 ")
    assert setup(tmp_path / "out", options).returncode == 0
    text = "".join(file.read_text() for file in (tmp_path / "out").iterdir())
    assert set(re.findall(r'ticket(?:="?| add )(Erp[\w-]+)', text)) == {"Erp-prod-1"}
