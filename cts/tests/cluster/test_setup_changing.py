# SPDX-License-Identifier: GPL-2.0-or-later
"""A service of `ocf-aws setup` is changed and removed in a running cluster."""

import shlex
import xml.etree.ElementTree as ET

import pytest
from harness import release, setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.setup import Operator, served_by
from lab.state import REPOSITORY
from lab.topology import SCENARIOS, VIP, enable_cross_zone

pytestmark = pytest.mark.long

# Each tool quotes in another way.
CHECK = """--check=test "a b" = 'a b' && pgrep -f '^python3.*/service.py'"""


def server(port):
    return [f"--start=python3 {REPOSITORY}/cts/lab/service.py {port} &", f"--check-port={port}"]


WEB = ["--service=scripts", "--stop=true", *server(8080), f"--ip={VIP}", "--more-ports=443"]


@pytest.fixture(scope="module")
def operator(agents):
    """The cluster has a resource of somebody else, and AWS has the routes and the role."""
    scenario = SCENARIOS["nlb"](2)
    enable_cross_zone(scenario)
    with logged_lab(
        lab_name("change"), scenario=scenario, with_cluster=False, agents=agents
    ) as lab:
        setup.form_all(lab)
        setup.wait_formed(lab)
        ledger = '<primitive id="ledger" class="ocf" provider="pacemaker" type="Dummy"/>'
        lab.exec("n1", "cibadmin", "--create", "-o", "resources", "-X", ledger)
        yield Operator(lab)


def configuration(operator, section="configuration"):
    return operator.lab.exec("n1", "cibadmin", "--query", "-o", section).stdout


def write(operator, node, directory, *options):
    return operator.run(node, "ocf-aws", "setup", "--name=web", f"--output={directory}", *options)


def remove(operator, node, directory):
    before = configuration(operator, "resources")
    script = ["sh", f"{directory}/cluster.sh", "--remove"]
    assert "~ stop web-service on n" in operator.run(node, *script, "--dry-run")
    assert configuration(operator, "resources") == before
    operator.run(node, *script)
    assert "web" not in configuration(operator)
    left = {one.get("id") for one in ET.fromstring(configuration(operator, "resources"))}
    assert left == {"ledger", "fence", "health-clone"}
    for each in operator.nodes:
        assert operator.run(each, "ip", "address", "show", "to", VIP) == ""
    assert "nothing to change" in operator.run(node, *script)


def test_nfs_is_not_exported_to_the_vpc_unasked(operator):
    nfs = ["--name=files", "--service=nfs", "--disk=n1=vol-1,n2=vol-2", f"--ip={VIP}"]
    refused = operator.attempt("n1", "ocf-aws", "setup", *nfs)
    assert refused.returncode != 0
    assert "--clients NETWORK,... is missing" in refused.stdout
    operator.run("n1", "ocf-aws", "setup", *nfs, "--clients=10.0.2.0/24")
    assert "10.0.0.0/16" not in operator.run("n1", "cat", "files/cluster.xml")


@pytest.mark.parametrize("form", ["crm", "pcs"])
def test_service_is_changed_on_another_node_and_removed(operator, form):
    defaults = ET.fromstring(configuration(operator)).findall("rsc_defaults//nvpair")
    write(operator, "n1", form, *WEB, CHECK)
    assert "+ resource web-vip" in operator.run("n1", "sh", f"{form}/cluster.sh", "--dry-run")
    assert "web" not in configuration(operator)
    assert setup.complaints(operator.run("n1", "sh", f"{form}/cluster.sh", form)) == []
    assert "nothing to change" in operator.run("n1", "sh", f"{form}/cluster.sh")
    made = ET.fromstring(configuration(operator))
    assert len(made.findall("rsc_defaults//nvpair")) == len(defaults)
    expiry = ["--resource=web-vip", "--meta", "--get-parameter=failure-timeout"]
    assert operator.run("n1", "crm_resource", *expiry).strip() == "60s"
    twice = operator.attempt("n2", "ocf-aws", "setup", "--name=b", *WEB[:4], "--ip=10.1.0.20")
    assert "the resource web-service has the same value" in twice.stdout

    before = configuration(operator, "resources")
    write(operator, "n2", form, "--ip=10.1.0.20")
    assert "run aws.sh" in operator.attempt("n2", "sh", f"{form}/cluster.sh").stdout
    group = operator.lab.control.topology()["target_groups"]["web"]["arn"]
    said = write(
        operator, "n2", form, *server(8081), "--probe-port=3998", f"--target-group={group}"
    )
    assert "--more-ports 443" in said and "~ --check-port 8080 -> 8081" in said
    assert "~ restart web-service" in operator.run("n2", "sh", f"{form}/cluster.sh", "--dry-run")
    assert configuration(operator, "resources") == before
    operator.run("n2", "sh", f"{form}/cluster.sh")
    assert served_by(operator.lab, "client", f"http://{VIP}:8081/") in operator.nodes
    assert "has changed since" in operator.attempt("n1", "sh", f"{form}/cluster.sh").stdout

    write(operator, "n2", form, "--without=probe-port,check")
    assert "restart" not in operator.run("n2", "sh", f"{form}/cluster.sh")
    assert "web-probe" not in configuration(operator)
    remove(operator, "n1", form)


def test_service_without_a_record_is_changed_and_removed(operator):
    old = release.build(release.FOURTH) / "build/bin/ocf-aws"
    operator.run("n1", str(old), "setup", "--name=web", *WEB, "--clients=10.0.2.0/24")
    operator.run("n1", "sh", "web/cluster.sh", "xml")
    lost = operator.attempt("n1", "ocf-aws", "setup", "--name=web")
    assert "give --clients once" in lost.stdout
    start = shlex.quote(server(8080)[0].partition("=")[2])
    assert f"--start {start}" in write(operator, "n2", "guessed", "--clients=10.0.2.0/24")

    present = ["--clients=10.0.2.0/24", "--more-ports=443"]
    write(operator, "n1", "web", *present, "--check-url=http://localhost:8080/")
    assert "restart" not in operator.run("n1", "sh", "web/cluster.sh")
    assert 'name="check_url"' in configuration(operator)
    assert "--clients 10.0.2.0/24 --more-ports 443" in write(operator, "n2", "later")
    remove(operator, "n2", "later")


def test_service_without_a_target_group_keeps_its_rules_and_is_removed(operator):
    old = release.build(release.FIFTH) / "build/bin/ocf-aws"
    options = [*WEB, "--probe-port=3998", "--clients=10.0.2.0/24"]
    operator.run("n1", str(old), "setup", "--name=web", "--output=open", *options)
    operator.run("n1", "sh", "open/cluster.sh", "xml")
    assert "stay open to the whole VPC" in write(operator, "n1", "open")
    operator.run("n1", "sh", "open/cluster.sh")

    write(operator, "n2", "open", "--check-url=http://localhost:8080/")
    assert "in:3998=vpc" in operator.run("n2", "cat", "open/aws.sh")
    for change in ("--more-ports=444", "--clients=10.0.2.0/25", "--probe-port=3999"):
        refused = operator.attempt("n2", "ocf-aws", "setup", "--name=web", change)
        assert "--target-group ARN is missing" in refused.stdout
    remove(operator, "n2", "open")
