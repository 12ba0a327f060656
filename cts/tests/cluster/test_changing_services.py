# SPDX-License-Identifier: GPL-2.0-or-later
"""`apply` changes a service in a running cluster, and `remove` takes it out."""

import xml.etree.ElementTree as ET

import pytest
from harness import release, setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.setup import DIFFERS, REFUSED, SAME, WRONG_CALL, Operator, served_by
from lab.state import REPOSITORY
from lab.topology import SCENARIOS, VIP, enable_cross_zone

pytestmark = pytest.mark.long

# The file, the CIB and the steps each quote in another way.
CHECK = """--check=test "a b" = 'a b' && pgrep -f '^python3.*/service.py'"""


def server(port):
    return [f"--start=python3 {REPOSITORY}/cts/lab/service.py {port} &", f"--check-port={port}"]


WEB = ["--service=scripts", "--stop=true", *server(8080), f"--ip={VIP}", "--more-ports=443"]


@pytest.fixture(scope="module")
def operator(agents):
    """The cluster has a resource of somebody else but no fencing, and AWS has the routes and the role."""
    scenario = SCENARIOS["nlb"](2)
    enable_cross_zone(scenario)
    with logged_lab(
        lab_name("change"), scenario=scenario, with_cluster=False, agents=agents
    ) as lab:
        setup.form_all(lab)
        setup.wait_formed(lab)
        ledger = '<primitive id="ledger" class="ocf" provider="pacemaker" type="Dummy"/>'
        lab.exec("n1", "cibadmin", "--create", "-o", "resources", "-X", ledger)
        lab.exec("n1", "crm_attribute", "--name=stonith-enabled", "--update=false")
        yield Operator(lab)


def configuration(operator, section="configuration"):
    return operator.lab.exec("n1", "cibadmin", "--query", "-o", section).stdout


def ocf_aws(operator, node, *arguments, code=0):
    done = operator.attempt(node, "ocf-aws", *arguments)
    assert done.returncode == code, done.stdout
    return done.stdout


def write(operator, node, directory, *options):
    return ocf_aws(operator, node, "setup", "--name=web", f"--output={directory}", *options)


def plan(operator, node, directory, code=DIFFERS):
    before = configuration(operator)
    arguments = ["plan", f"{directory}/web.yaml", f"--output={directory}"]
    said = ocf_aws(operator, node, *arguments, code=code)
    assert configuration(operator) == before
    return said


def apply(operator, node, directory, code=0):
    return ocf_aws(operator, node, "apply", "--yes", f"{directory}/web.yaml", code=code)


def remove(operator, node):
    before = configuration(operator)
    assert "This interrupts: web" in ocf_aws(operator, node, "remove", "web", "--dry-run")
    assert configuration(operator) == before
    ocf_aws(operator, node, "remove", "web", "--yes")
    assert "web" not in configuration(operator)
    left = {one.get("id") for one in ET.fromstring(configuration(operator, "resources"))}
    assert left == {"ledger", "fence", "health-clone"}
    for each in operator.nodes:
        assert operator.run(each, "ip", "address", "show", "to", VIP) == ""
    assert "is no service" in ocf_aws(operator, node, "remove", "web", "--yes", code=WRONG_CALL)


def install_by_release(operator, commit, *options):
    # The scripts call the ocf-aws of their own release.
    old = ["sh", "-c", f'PATH={release.build(commit)}/build/bin:$PATH exec "$@"', "sh"]
    operator.run("n1", *old, "ocf-aws", "setup", "--name=web", "--output=old", *options)
    operator.run("n1", *old, "sh", "old/cluster.sh", "xml")
    operator.run("n1", "rm", "-r", "old")


def test_nfs_is_not_exported_to_the_vpc_unasked(operator):
    nfs = ["setup", "--name=files", "--service=nfs", "--disk=n1=vol-1,n2=vol-2", f"--ip={VIP}"]
    assert "--clients NETWORK,... is missing" in ocf_aws(operator, "n1", *nfs, code=WRONG_CALL)
    ocf_aws(operator, "n1", *nfs, "--clients=10.0.2.0/24")
    # The nodes lack the volumes.
    ocf_aws(operator, "n1", "plan", "files.yaml", "--output=files", code=REFUSED)
    sheet = operator.run("n1", "cat", "files/sheet.md")
    assert "10.0.2.0/24" in sheet and "10.0.0.0/16" not in sheet


def test_service_is_changed_on_another_node_and_removed(operator):
    defaults = ET.fromstring(configuration(operator)).findall("rsc_defaults//nvpair")
    write(operator, "n1", "web", *WEB, CHECK)
    assert f"ip {VIP}" in plan(operator, "n1", "web")
    apply(operator, "n1", "web")
    assert "Nothing to change" in plan(operator, "n1", "web", SAME)
    made = ET.fromstring(configuration(operator))
    assert len(made.findall("rsc_defaults//nvpair")) == len(defaults)
    assert made.find(".//nvpair[@name='check']").get("value") == CHECK.partition("=")[2]
    expiry = ["--resource=web-vip", "--meta", "--get-parameter=failure-timeout"]
    assert operator.run("n1", "crm_resource", *expiry).strip() == "60s"
    twice = operator.attempt("n2", "ocf-aws", "setup", "--name=b", *WEB[:4], "--ip=10.1.0.20")
    assert "the resource web-service has the same value" in twice.stdout

    before = configuration(operator)
    write(operator, "n2", "web", "--ip=10.1.0.20")
    assert "first have the aws.sh" in apply(operator, "n2", "web", code=REFUSED)
    assert configuration(operator) == before
    group = operator.lab.control.topology()["target_groups"]["web"]["arn"]
    balanced = ["--probe-port=3998", f"--target-group={group}"]
    assert "more-ports" in write(operator, "n2", "web", f"--ip={VIP}", *server(8081), *balanced)
    said = plan(operator, "n2", "web")
    assert "check-port 8080 -> 8081" in said and "restart web-service" in said
    assert "This interrupts: web" in said
    apply(operator, "n2", "web")
    assert served_by(operator.lab, "client", f"http://{VIP}:8081/") in operator.nodes
    assert "check-port 8081 -> 8080" in plan(operator, "n1", "web")

    write(operator, "n2", "web", "--without=probe-port,check")
    assert "restart" not in apply(operator, "n2", "web")
    assert "web-probe" not in configuration(operator)
    remove(operator, "n1")


def test_service_without_a_record_is_changed_and_removed(operator):
    install_by_release(operator, release.FOURTH, *WEB, "--clients=10.0.2.0/24")
    exported = ocf_aws(operator, "n2", "export")
    assert "web has no record of its options" in exported
    assert server(8080)[0].partition("=")[2] in exported

    present = ["--clients=10.0.2.0/24", "--more-ports=443"]
    write(operator, "n1", "found", *present, "--check-url=http://localhost:8080/")
    assert "restart" not in apply(operator, "n1", "found")
    assert 'name="check_url"' in configuration(operator)
    later = write(operator, "n2", "later")
    assert "10.0.2.0/24" in later and "more-ports" in later
    remove(operator, "n2")


def test_service_without_a_target_group_keeps_its_rules_and_is_removed(operator):
    install_by_release(operator, release.FIFTH, *WEB, "--probe-port=3998", "--clients=10.0.2.0/24")
    write(operator, "n1", "open")
    apply(operator, "n1", "open")

    write(operator, "n2", "open", "--check-url=http://localhost:8080/")
    assert "stay open to the whole VPC" in plan(operator, "n2", "open")
    assert "in:3998=vpc" in operator.run("n2", "cat", "open/aws.sh")
    for change in ("--more-ports=444", "--clients=10.0.2.0/25", "--probe-port=3999"):
        refused = operator.attempt("n2", "ocf-aws", "setup", "--name=web", change)
        assert "--target-group ARN is missing" in refused.stdout
    remove(operator, "n2")
