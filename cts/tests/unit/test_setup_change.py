# SPDX-License-Identifier: GPL-2.0-or-later
"""What cluster.sh plans for a cluster that has services, with Pacemaker's tools on a CIB in a file.

No agent runs here. cluster/test_setup_changing.py has the whole scripts in a real cluster.
"""

import os
import re
import shlex
import shutil
import subprocess
import xml.etree.ElementTree as ET

import pytest
from harness import release
from harness.agent_runner import BUILD

PROGRAM = BUILD / "bin" / "ocf-aws"
NODES = "a=10.0.2.10 b=10.0.4.10"
NET = "--clients 10.0.0.0/16"
DISK = "--disk a=vol-1,b=vol-2"
GROUP = "--target-group arn:aws:elasticloadbalancing:eu-west-1:111111111111:targetgroup/web/0a1b"
OWN = """--service scripts --start "run 'a b'" --stop true"""
WEB = f"--name web {OWN} --check-port 8080 --ip 10.1.0.10 --more-ports 443 {NET}"
SECOND = f"--name web-2 {NET} --ip 10.1.0.20"
SHOP = f"{SECOND} --service systemd:shop --check-port 9000"
DB = f"--name web --service postgresql --programs /opt/pg --ip 10.1.0.10 {NET}"
SERVICES = [
    WEB,
    f"{DB} {DISK} --port 5433 --directory /data",
    f"{DB} --data replication --volume /data",
    f"{DB} --dns-name db.a.b --remote-nodes 10.2.0.1,10.2.0.2",
    f"""{DB} {DISK} --dns-name db.a.b --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2
        --region-ips eu-west-2=10.1.2.10 --asynchronous""",
    f"--name web {NET} --service nginx --elastic-ip 52.9.0.12 --secondary-ip 10.0.2.50",
    f"--name web {NET} --service mariadb {DISK} --dns-name a.b.c.d --dns-zone c.d",
    f"--name web {NET} --service nfs {DISK} --ip 10.1.0.10 --route-tables rtb-1,rtb-2",
    f"--name web {NET} --service samba --samba-user u {DISK} --ip 10.1.0.10,2001:db8::1",
    f"--name web {NET} --service nat --route-tables rtb-1",
    f"""--name web {NET} --service sap-ascs-ers --ascs HA1_ASCS00_a --ers HA1_ERS10_e
        --ers-ip 10.1.0.99 --ip 10.1.0.10""",
]
DUMMY = 'class="ocf" provider="heartbeat" type="Dummy"'


class Cluster:
    def __init__(self, directory):
        self.directory = directory
        self.file = directory / "cib.xml"
        # An agent would call AWS.
        (directory / "crm_resource").symlink_to("/bin/true")
        self.env = {"PATH": f"{directory}:{os.environ['PATH']}", "CIB_file": str(self.file)}

    def run(self, *argv, check=True):
        done = subprocess.run(
            argv,
            env=self.env,
            cwd=self.directory,
            input="",
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0 or not check, done.stderr
        return done

    def write(self, options, program=PROGRAM):
        (self.directory / "sheet.md").unlink(missing_ok=True)
        facts = ["--nodes", NODES, "--region", "eu-west-1", "--output", "."]
        self.run(program, "setup", *facts, *shlex.split(options))
        return ET.parse(self.directory / "cluster.xml")

    def install(self, options, program=PROGRAM):
        """Start a cluster with one service, without a record of its options."""
        tree = self.write(options, program)
        tree.getroot().set("have-quorum", "1")
        tree.write(self.file)
        self.settle("--node-up=a", "--node-up=b")

    def settle(self, *events):
        self.run("crm_simulate", "-x", self.file, "--simulate", "--save-output=next.xml", *events)
        (self.directory / "next.xml").replace(self.file)

    def edit(self, section, text):
        self.run(
            "cibadmin",
            "--modify",
            "--allow-create",
            "-o",
            section,
            "-X",
            f"<{section}>{text}</{section}>",
        )

    def compare(self, options, *more):
        facts = [f"nodes={NODES}", "region=eu-west-1", "this_node=a", f"work={self.directory}"]
        wanted = f"wanted_options={shlex.join(shlex.split(options))}".replace("""'"'"'""", r"'\''")
        return self.run(PROGRAM, "setup-compare", *facts, wanted, *more, check=False)

    def apply(self, options, *more):
        done = self.compare(options, *more)
        assert done.returncode == 0, done.stderr
        diff = self.run(
            "crm_diff", "--no-version", "-o", "before.xml", "-n", "after.xml", check=False
        )
        assert diff.returncode == bool(done.stdout)
        if done.stdout:
            self.run("cibadmin", "--patch", "-X", diff.stdout)
            self.settle()
        return [line for line in done.stdout.splitlines() if not re.search("^note|-setup-", line)]

    def refusal(self, options, *more):
        done = self.compare(options, *more)
        assert done.returncode != 0
        return done.stderr

    def write_second(self, options):
        """Write cluster.xml without what `setup` on a node would find in the cluster."""
        tree = self.write(options)
        resources = tree.find(".//resources")
        resources[:] = [one for one in resources if one.get("id") not in ("fence", "health-clone")]
        tree.write(self.directory / "cluster.xml")

    def values(self, path, attribute="id"):
        return [one.get(attribute) for one in ET.parse(self.file).iterfind(f"configuration/{path}")]


@pytest.fixture
def empty(tmp_path):
    return Cluster(tmp_path)


@pytest.fixture
def web(empty):
    empty.install(WEB)
    assert empty.apply(WEB) == []
    return empty


@pytest.mark.long
@pytest.mark.parametrize("commit", [None, release.FOURTH])
@pytest.mark.parametrize("options", SERVICES, ids=range(len(SERVICES)))
def test_service_is_understood_changed_and_removed(empty, options, commit):
    if commit and "postgresql" in options:
        pytest.skip("`ocf-aws upgrade` must convert it first")
    empty.install(options, release.build(commit) / "build/bin/ocf-aws" if commit else PROGRAM)
    before = empty.values("resources//*") + empty.values("constraints/*")
    assert empty.apply(options) == []
    plan = empty.apply("--name web --probe-port 3998")
    assert "+ resource web-probe (nlb-health-probe) port=3998 protocol=http" in plan
    assert [line for line in plan if not line.startswith(("+ ", "~ start"))] == []
    assert "- --probe-port 3998" in empty.apply("--name web", "without=probe-port")
    assert empty.values("resources//*") + empty.values("constraints/*") == before

    fencing = empty.values("resources/*[@class='stonith']")
    empty.apply(options, "removing=yes")
    assert empty.values("resources/*") == [*fencing, "health-clone"]
    assert set(empty.values("constraints/*", "rsc")) <= set(fencing)
    has_data = "--disk" in options or "postgresql" in options
    records = empty.values("crm_config/*[@id='ocf-aws']/*", "name")
    assert records == ["web-setup-left-data"] * has_data
    assert empty.values("alerts/*") == []
    assert empty.apply(options, "removing=yes") == []


def test_change_shows_restarts_and_keeps_what_an_operator_has_set(web):
    web.run("cibadmin", "--modify", "-X", '<op id="web-service-stop" timeout="999s"/>')
    web.run("cibadmin", "--modify", "-X", '<nvpair id="web-vip-attributes-ip" value="10.1.0.77"/>')
    web.settle()
    plan = web.apply("--name web --user shop --dns-name web.a.b")
    assert "~ resource web-service: user '' -> shop" in plan
    assert any(line.startswith("~ restart web-service on ") for line in plan), plan
    assert not any("web-vip" in line for line in plan)
    assert "999s" in web.values("resources//op", "timeout")
    assert web.values("resources//nvpair[@name='value']", "value") == ["10.1.0.77"]
    (record,) = web.values("crm_config//*[@name='web-setup-options']", "value")
    assert {"443", "run 'a b'", "shop"} <= set(shlex.split(record))


def test_ready_command_is_set_recalled_and_cleared(web: Cluster) -> None:
    ready = "resources//*[@id='web-service']/*/nvpair[@name='ready']"
    assert "~ resource web-service: ready '' -> 'shop -t'" in web.apply(
        "--name web --ready 'shop -t'"
    )
    web.run("cibadmin", "--modify", "-X", f'<nvpair id="{web.values(ready)[0]}" value="by hand"/>')
    web.settle()
    assert "~ --ready 'by hand' -> true" in web.apply("--name web --ready true")
    assert "- --ready true" in web.apply("--name web", "without=ready")
    assert web.values(ready) == []


NAMED = "resources/*/meta_attributes/nvpair[@name='aws-service-name']"


@pytest.mark.parametrize("names", [["web"], []])
def test_installed_service_keeps_its_name(empty: Cluster, names: list[str]) -> None:
    """A database that was converted from 0.3.0 has no name of its own."""
    options = f"{DB} --data replication"
    empty.install(options)
    if not names:
        empty.run("cibadmin", "--delete-all", "--force", "--xpath", f"//{NAMED}")
    assert empty.apply(options) == []
    assert empty.apply("--name web --probe-port 3998") != []
    assert empty.values(NAMED, "value") == names
    assert empty.values("crm_config//*[@name='web-setup-port']", "value") == ["5432"]


def test_former_primary_of_hana_is_overwritten_only_on_request(empty):
    options = f"--name web {NET} --service sap-hana --sid HA1 --instance-number 00 --ip 10.1.0.10"
    path = "resources//nvpair[@name='AUTOMATED_REGISTER']"
    empty.install(options)
    assert empty.values(path, "value") == ["false"]
    assert "allowed are true and false" in empty.refusal(f"{options} --automated-register yes")
    empty.install(f"{options} --automated-register true")  # as versions up to 0.4.0 did
    assert empty.apply(options) == []
    assert empty.values(path, "value") == ["true"]
    empty.run("cibadmin", "--delete", "--xpath=//nvpair[@name='maintenance']")
    empty.apply("--name web --automated-register false")
    assert empty.values(path, "value") == ["false"]


def test_only_a_new_mariadb_gets_its_socket_below_run_mysql(empty):
    options = f"--name web {NET} --service mariadb {DISK} --ip 10.1.0.10"
    empty.install(options)
    assert empty.values("resources//nvpair[@name='socket']", "value") == ["/run/mysql/web/socket"]
    assert "socket = /run/mysql/web/socket\n" in (empty.directory / "my.cnf").read_text()
    empty.file.write_text(empty.file.read_text().replace("/run/mysql/web/", "/run/web-mariadb/"))
    assert empty.apply(options) == []


def test_new_member_gets_its_place_in_the_group(web):
    web.apply("--name web --secondary-ip 10.0.2.50")
    assert web.values("resources/group/primitive") == ["web-vip", "web-sip", "web-service"]


@pytest.mark.parametrize(
    ("options", "said"),
    [
        (DISK, '--data cannot change from "none"'),
        ("--service nginx", '--service cannot change from "scripts"'),
        ("--fencing fence_aws --instances a=i-1,b=i-2", "fencing serves the whole cluster"),
        ("--without ip --transit-gateway-ip 10.1.0.9", "would turn from route-table-vip"),
    ],
)
def test_change_that_cannot_be_applied_is_refused(web, options, said):
    assert said in web.refusal(f"--name web {options}", "without=ip" * ("--without" in options))


@pytest.mark.parametrize(
    ("section", "text", "said"),
    [
        ("constraints", '<rsc_order id="o" first="web" then="ledger"/>', "ties ledger to web"),
        ("resources", f'<group id="web"><primitive id="x" {DUMMY}/></group>', "x is in web"),
        ("configuration", '<tags><tag id="t"><obj_ref id="web"/></tag></tags>', "the tag t"),
        (
            "rsc_defaults",
            '<meta_attributes id="m"><nvpair id="n" name="is-managed" value="0"/></meta_attributes>',
            "does not manage web-vip",
        ),
    ],
)
def test_removal_that_would_do_harm_is_refused(web, section, text, said):
    web.edit("resources", f'<primitive id="ledger" {DUMMY}/>')
    web.edit(section, text)
    assert said in web.refusal(WEB, "removing=yes")


def test_resource_of_somebody_else_is_not_removed(web):
    web.edit("resources", f'<group id="web-2"><primitive id="web-2-service" {DUMMY}/></group>')
    assert "setup has not made web-2" in web.refusal(SHOP, "removing=yes")


def test_removal_passes_the_marker_of_the_quorum_device_on(web):
    web.edit("resources", f'<group id="web"><primitive id="active" {DUMMY}/></group>')
    web.edit("resources", f'<group id="shop"><primitive id="x" {DUMMY}/></group>')
    web.edit("constraints", '<rsc_location id="cli-ban" rsc="web" node="a" score="-INFINITY"/>')
    web.apply(WEB, "removing=yes")
    assert web.values("resources/*") == ["fence", "health-clone", "shop", "active"]
    assert web.values("constraints/*") == ["active-with-shop"]


@pytest.mark.parametrize(
    ("options", "said"),
    [
        (f"{SECOND} {OWN} --check-port 9000", "--start: the resource web-service has the same"),
        (SHOP.replace("9000", "8080"), "Port 8080 belongs to another service"),
        (f"{SHOP} --check-url http://localhost:8080/", "Port 8080 belongs"),
        (f"{SECOND} --service nginx --port 8080", "Port 8080 belongs"),
        (f"{SHOP} --probe-port 8080 {GROUP}", "Port 8080 belongs"),
        (SHOP.replace("shop", "erp.service"), "the resource erp runs this unit"),
        (SHOP.replace("0.20", "0.10"), "10.1.0.10 belongs to another resource"),
    ],
)
def test_same_service_under_another_name_is_refused(web, options, said):
    web.edit("resources", '<primitive id="erp" class="systemd" type="erp"/>')
    web.write_second(options)
    assert said in web.refusal(options)


def test_gateway_does_not_open_the_port_of_a_service(web):
    options = "--name nat --service nat --route-tables rtb-1 --clients 10.0.0.0/8"
    web.write_second(options)
    assert "would also open port 8080" in web.refusal(options)
    web.write_second(f"{options} --forwarded-ports 443")
    assert "+ group nat" in web.apply(f"{options} --forwarded-ports 443")


def test_service_is_not_added_behind_the_open_ports_of_a_gateway(empty):
    options = "--name nat --service nat --route-tables rtb-1 --clients 10.0.0.0/8"
    empty.install(options)
    empty.apply(options)
    empty.write_second(SHOP)
    assert "First give it --forwarded-ports" in empty.refusal(SHOP)
    empty.apply("--name nat --forwarded-ports 443")
    assert "+ group web-2" in empty.apply(SHOP)


def test_files_for_an_empty_cluster_add_no_default_to_other_services(web):
    web.write_second(SHOP)
    assert "+ group web-2" in web.compare(SHOP).stdout
    web.run("cibadmin", "--delete", "-X", '<nvpair id="rsc-options-failure-timeout"/>')
    assert "would set failure-timeout also for web-vip web-service" in web.refusal(SHOP)


def test_replaced_node_keeps_its_place_and_gets_its_region(empty):
    options = f"""{WEB} --dns-name a.b.c --regions a=eu-west-1,b=eu-west-2 --instances a=i-1,b=i-2
        --region-ips eu-west-2=10.1.2.10"""
    empty.install(options)
    empty.apply(options)
    empty.run("cibadmin", "--delete", "-X", '<instance_attributes id="nodes-1"/>')
    plan = empty.apply(options, "nodes=b=10.0.4.10 a=10.0.2.99")
    assert plan == ["~ node a: region '' -> eu-west-1"]


def test_fence_device_with_a_replaced_instance_is_refused(empty):
    options = f"{WEB} --fencing fence_aws --instances a=i-1,b=i-2"
    empty.install(options)
    empty.apply(options)
    assert "give --instances again" in empty.refusal("--name web", "recorded_instances=b=i-3")
    assert "pcmk_host_map again, with b:i-3" in empty.refusal("--name web --instances a=i-1,b=i-3")


def test_data_is_neither_moved_nor_replaced_and_its_place_outlives_the_service(empty):
    options = f"{DB} {DISK} --import /srv/old"
    place, left = "/dev/disk/by-partlabel/web-drbd", "crm_config//*[@name='web-setup-left-data']"
    empty.install(options)
    empty.apply(options)
    said = empty.refusal("--name web --data replication", "without=disk")
    assert f"current data is in {place}" in said
    assert "cannot change the port on the disk" in empty.refusal("--name web --port 5433")
    assert "has data already" in empty.refusal("--name web --import /srv/other")
    assert empty.apply("--name web", "without=import") == ["- --import /srv/old"]
    assert "has data already" in empty.refusal(options)
    for _ in range(2):
        empty.apply(options, "removing=yes")
        assert empty.values(left, "value") == [place]
    empty.write_second(WEB)
    assert f"has left its data in {place}" in empty.refusal(WEB)
    empty.write_second(options)
    empty.apply(options)
    assert empty.values(left) == []


@pytest.mark.long
@pytest.mark.parametrize("commit", [release.FOURTH, release.FIFTH])
@pytest.mark.parametrize("data", [DISK, "--data replication"])
def test_database_with_the_former_agent_needs_an_upgrade(empty, commit, data):
    """The cluster has no record of the options, and its resources do not name the volumes."""
    empty.install(f"{DB} {data}", release.build(commit) / "build/bin/ocf-aws")
    for options in (f"{DB} {data}", f"--name web {NET} {data} --probe-port 3998"):
        assert re.search("first run:? ocf-aws upgrade", empty.refusal(options))


def test_programs_of_a_converted_database_change_and_its_socket_stays(empty):
    empty.install(f"{DB} {DISK}")
    tree = ET.parse(empty.file)
    tree.find(".//nvpair[@name='bindir']").set("id", "web-postgres-aws-bindir")
    tree.find(".//nvpair[@name='socketdir']").set("value", "/tmp")
    tree.write(empty.file)
    empty.apply(f"{DB} {DISK}")
    empty.apply("--name web --programs /opt/new")
    assert empty.values("resources//nvpair[@name='bindir']", "value") == ["/opt/new"]
    assert empty.values("resources//nvpair[@name='socketdir']", "value") == ["/tmp"]


@pytest.mark.parametrize(
    ("agent", "service"),
    [
        ('class="systemd" type="nginx.service"', "nginx"),
        ('class="systemd" type="postgresql@15-main"', f"postgresql --programs /opt/pg {DISK}"),
        ('class="ocf" provider="heartbeat" type="nginx"', "systemd:nginx --check-port 81"),
    ],
)
def test_same_server_as_another_kind_of_service_is_refused(web, agent, service):
    web.edit("resources", f'<primitive id="erp" {agent}/>')
    web.write_second(f"{SECOND} --service {service}")
    assert "the resource erp runs this unit" in web.refusal(f"{SECOND} --service {service}")


def test_restart_for_a_private_parameter_is_shown(web):
    """Unlike the controller, crm_simulate records no digest without the private parameters."""
    tree = ET.parse(web.file)
    for op in tree.iterfind(".//lrm_resource[@id='web-service']/*"):
        op.set("op-secure-params", " user ")
    tree.write(web.file)
    ask = [
        shutil.which("crm_resource"),
        "--digests",
        "-r",
        "web-service",
        "-N",
        "a",
        "--output-as=xml",
    ]
    digest = ET.fromstring(web.run(*ask).stdout).find(".//digest[@type='nonprivate']").get("hash")
    for op in tree.iterfind(".//*[@op-secure-params]"):
        op.set("op-secure-digest", digest)
    tree.write(web.file)
    assert "~ restart web-service" in web.compare("--name web --user shop").stdout


def test_one_service_has_the_notifications_of_the_cluster(web):
    def parameters():
        return web.values("resources//*[@id='health']/instance_attributes/*", "value")

    topic = "arn:aws:sns:eu-west-1:123456789012:ops"
    assert "the ARN of an SNS topic" in web.refusal("--name web --notify-topic ops")
    web.apply(f"--name web --notify-topic {topic} --notify-language ja")
    web.apply("--name web --probe-port 3998")
    assert parameters() == [topic, "ja"]
    second = f"{SHOP} --notify-command /srv/mail"
    web.write_second(second)
    assert "Another service has" in web.refusal(second)
    web.apply("--name web", "without=notify-topic")
    assert parameters() == []
    assert "~ resource health: notify_command '' -> /srv/mail" in web.compare(second).stdout
    web.apply("--name web --notify-command /srv/page")
    assert parameters() == ["/srv/page"]
    web.apply(WEB, "removing=yes")
    assert parameters() == []


def test_change_of_the_port_names_the_step_that_closes_the_old_one(empty):
    setup = [PROGRAM, "setup", "--nodes", NODES, "--region", "eu-west-1"]
    assert "--revoke" not in empty.run(*setup, *shlex.split(WEB)).stdout
    said = empty.run(*setup, "--name", "web", "--check-port", "8081").stdout
    assert "sh web/aws.sh --revoke\n" in said.partition("4. ocf-aws check")[2]
