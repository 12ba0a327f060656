# SPDX-License-Identifier: GPL-2.0-or-later
"""The machines of the CloudFormation stack form a cluster by themselves, or the stack fails."""

import xml.etree.ElementTree as ET

import pytest
from harness import stack
from harness.clusters import failures, logged_lab, started_on
from harness.lab_names import lab_name
from harness.stack import SETUP_LOG, answer
from lab.aws.cloudformation.template import load
from lab.handle import Lab
from lab.state import LabError, until
from lab.topology import TEMPLATE

NAME = lab_name("stack")
SETTLE_S = 180
# As if the security group lacked the port of Corosync.
NO_COROSYNC = (
    "add table inet test; add chain inet test in { type filter hook input priority 0; }; "
    "add rule inet test in iifname eth0 udp dport 5405 drop"
)

pytestmark = pytest.mark.long


def in_cib(element, sets):
    return {pair.get("name"): pair.get("value") for pair in element.findall(f"{sets}/nvpair")}


def in_variables(sets):
    return {pair["name"]: pair["value"] for item in sets for pair in item["attrs"]}


class TestCompleteStack:
    """The tests share one stack, which the last one deletes."""

    @pytest.fixture(scope="class")
    @staticmethod
    def cluster(agents):
        with logged_lab(NAME, scenario="cloudformation", agents=agents) as running:
            yield running

    def test_client_is_served_by_a_healthy_cluster(self, cluster):
        assert cluster.online() == {"n1", "n2"}
        assert answer(cluster) == started_on(cluster, "web-service")
        assert failures(cluster) == []
        for node in ("n1", "n2"):
            check = ["env", "OCF_CHECK_LEVEL=10", "crm_resource", "-r", "web-vip", "--validate"]
            done = cluster.exec(node, *check)
            assert "WARNING" not in done.stdout + done.stderr

    def test_file_describes_the_cluster(self, cluster):
        """The recording that the manual turns on by pcs is listed, and is no difference."""
        for value in ("/var/log/pacemaker/ocf-aws", ""):
            cluster.exec("n1", "pcs", "resource", "update", "web-vip", f"record_dir={value}")
            done = cluster.exec("n1", "ocf-aws", "plan", "web.yaml", timeout_s=SETTLE_S)
            assert ("record_dir" in done.stdout) == bool(value)

    def test_ansible_variables_describe_the_same_cluster(self, cluster):
        variables = load(TEMPLATE.with_name("ha_cluster.yml"))
        role = {name.removeprefix("ha_cluster_"): value for name, value in variables.items()}
        cib = ET.fromstring(cluster.exec("n1", "cibadmin", "--query", "-o", "configuration").stdout)
        properties = in_variables(role["cluster_properties"]) | {
            "cluster-name": role["cluster_name"]
        }
        assert properties.items() <= in_cib(cib, "crm_config/*").items()
        assert in_variables(role["resource_defaults"]["meta_attrs"]) == in_cib(
            cib, "rsc_defaults/*"
        )
        primitives = {item.get("id"): item for item in cib.iter("primitive")}
        for wanted in role["resource_primitives"]:
            found = primitives.pop(wanted["id"])
            agent = filter(None, map(found.get, ("class", "provider", "type")))
            assert wanted["agent"] == ":".join(agent)
            parameters = in_variables(wanted.get("instance_attrs", []))
            if "clients" in parameters:
                parameters["clients"] = f"{cluster.topology.member('client').enis[0].ip}/32"
            assert parameters == in_cib(found, "instance_attributes")
            assert in_variables(wanted.get("meta_attrs", [])) == in_cib(found, "meta_attributes")
            for operation in wanted.get("operations", []):
                (op,) = found.findall(f"operations/op[@name='{operation['action']}']")
                settings = op.attrib | in_cib(op, "instance_attributes")
                assert in_variables([operation]).items() <= settings.items()
        assert primitives == {}
        (location,) = role["constraints_location"]
        (rule,) = cib.findall(f"constraints/*[@rsc='{location['resource']['id']}']/rule")
        assert location["options"] == [{"name": "score", "value": rule.get("score")}]
        assert [set(words.split()) for words in location["rule"].split(" or ")] == [
            {value for name, value in expression.items() if name != "id"} for expression in rule
        ]
        (group,), (clone,) = role["resource_groups"], role["resource_clones"]
        members = cib.findall(f"resources/group[@id='{group['id']}']/primitive")
        assert group["resource_ids"] == [member.get("id") for member in members]
        found = cib.find(f"resources/group[@id='{group['id']}']")
        assert in_variables(group["meta_attrs"]) == in_cib(found, "meta_attributes")
        found = cib.find(f"resources/clone[@id='{clone['resource_id']}-clone']")
        assert in_variables(clone["meta_attrs"]) == in_cib(found, "meta_attributes")

    def test_fenced_node_comes_back_without_a_second_setup(self, cluster):
        active = answer(cluster)
        (other,) = {"n1", "n2"} - {active}
        log = cluster.exec(active, "cat", SETUP_LOG).stdout
        cluster.kill(active)
        until(lambda: answer(cluster) == other, SETTLE_S, "the other node to serve the client")
        until(lambda: cluster.online() == {"n1", "n2"}, SETTLE_S, "the fenced node to come back")
        cluster.exec(active, "systemctl", "is-system-running", "--wait")
        assert cluster.exec(active, "cat", SETUP_LOG).stdout == log
        cluster.exec(
            active, "pcs", "resource", "move", "web", active, "--wait=120", timeout_s=SETTLE_S
        )
        assert answer(cluster) == active

    def test_role_has_allowed_every_call(self, cluster):
        assert [call for call in cluster.requests() if call["status"] == 403] == []

    def test_deletion_leaves_nothing(self, cluster):
        cluster.control.delete_stack()
        assert stack.inventory(cluster.control) == {}
        assert not any(map(cluster.is_running, cluster.topology.members))
        assert "Traceback" not in cluster.files.daemon_log.read_text()


def test_stack_fails_with_another_package(agents):
    scenario = stack.scenario(PackageSha256="0" * 64)
    with (
        pytest.raises(LabError, match=r"CREATE_FAILED.*checksum did NOT match"),
        Lab.running(NAME, scenario=scenario, agents=agents),
    ):
        pass


def test_stack_fails_with_the_network_of_another_vpc(agents):
    scenario = stack.scenario(**stack.EXISTING_VPC, VpcCidr="172.16.0.0/16")
    with (
        pytest.raises(LabError, match=r"CREATE_FAILED.*VpcCidr=172.16.0.0/16 does not contain"),
        Lab.running(NAME, scenario=scenario, agents=agents),
    ):
        pass


def test_stack_fails_if_no_cluster_forms(agents):
    """This stack is in an existing VPC, so that the set-up runs there too."""

    def close_port(step):
        if step.startswith("stack:"):
            Lab(NAME).exec("n2", "nft", NO_COROSYNC)

    scenario = stack.scenario(**stack.EXISTING_VPC)
    with (
        pytest.raises(LabError, match=r"CREATE_FAILED.*both nodes to join the cluster"),
        Lab.running(NAME, scenario=scenario, agents=agents, progress=close_port),
    ):
        pass
