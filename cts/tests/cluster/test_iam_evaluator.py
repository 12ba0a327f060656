# SPDX-License-Identifier: GPL-2.0-or-later
"""By an independent evaluator, our policies allow each call of the agents, and no write on the
objects of others.

The lab's own IAM allows the nodes everything here, so that it hides no call.
"""

import contextlib
import functools
import json
import xml.etree.ElementTree as ET

import pytest
from harness import iam_evaluator, notifications, services, status
from harness.agent_runner import Runner
from harness.audit import OWN_ROUTES
from harness.aws_daemon import allow
from harness.aws_script import WAYS, opened
from harness.iam_evaluator import Witness, allowed
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, OK
from harness.setup import HOME, Operator, draw, formed, served_by
from lab.state import REPOSITORY, until
from lab.topology import REGION, SCENARIOS, SECONDARY, VIP, VIP6, WEB_PORT

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(
        not iam_evaluator.INSTALLED.exists(), reason="the evaluator is missing; run cts/deps iam"
    ),
]

SHIPPED = {
    path.stem: json.loads(path.read_text()) for path in (REPOSITORY / "xml/iam").glob("*.json")
}
ROUTES = "ReplaceRoute ModifyNetworkInterfaceAttribute"
# The scenario, the options, the agent, and calls without which the case would prove too little.
CASES = {
    "ip": ("neighbourhood", f"--ip {VIP},{VIP6} --clients 10.0.2.0/24", "route-table-vip", ROUTES),
    "name": (*WAYS["name"], "route53-record", "ChangeResourceRecordSets GetChange"),
    "elastic": (*WAYS["elastic"], "elastic-ip", "AssociateAddress DisassociateAddress"),
    "balancer": (
        *WAYS["balancer"],
        "nlb-health-probe",
        "DescribeTargetHealth DescribeTargetGroups",
    ),
    "fencing": (*WAYS["name"], "fence_ec2_instance", "StopInstances StartInstances"),
    "secondary": (
        "one-subnet",
        f"--secondary-ip {SECONDARY},2001:db8:100:2::50",
        "secondary-ip",
        "AssignPrivateIpAddresses UnassignPrivateIpAddresses AssignIpv6Addresses UnassignIpv6Addresses",
    ),
    "regions": (*WAYS["regions"], "transit-gateway-vip", f"{ROUTES} ReplaceTransitGatewayRoute"),
}


@pytest.fixture(scope="module")
def accounts(agents):
    """Returns the account of a scenario. Only the lab of the last one runs."""
    with contextlib.ExitStack() as running:

        @functools.lru_cache(maxsize=1)
        def find(scenario):
            running.close()
            return running.enter_context(opened("evaluator", scenario, agents))

        yield find


def allow_everything(lab):
    for role in lab.control.aws(REGION, "iam", "ListRoles")["Roles"]:
        if role["RoleName"].startswith("ocf-aws-"):
            policy = {"PolicyName": "everything", "PolicyDocument": json.dumps(allow("*"))}
            lab.control.aws(REGION, "iam", "PutRolePolicy", RoleName=role["RoleName"], **policy)


def move_resource(lab, witness, agent, parameters):
    """Let each node take the resource from the other, and give it up."""
    run = functools.partial(Runner(lab, agent, **parameters), timeout_ms=180000)
    for node in ("n1", "n2"):
        run(node, "monitor")
        run(node, "validate-all", depth=10)
        assert run(node, "start").code == OK
        witness.look()
        for depth in (0, 10, 20):
            assert run(node, "monitor", interval_ms=10000, depth=depth).code in (OK, DEGRADED)
    for node in ("n2", "n1"):
        assert run(node, "stop").code == OK
    if agent == "nlb-health-probe":  # `apply` gives no drain, but a user may add one
        run("n1", "validate-all", depth=10, drain="1s")


def fence_each_node(lab):
    for node, target in (("n1", "n2"), ("n2", "n1")):
        plug = lab.topology.member(target).instance
        for action in ("monitor", "list", "status", "off", "on"):
            lab.exec(node, "fence_ec2_instance", "-o", action, "-n", plug, timeout_s=180)
        until(functools.partial(lab.is_running, target), 120, f"{target} to boot", 1)


def faults_of(policy, needed, foreign):
    lacking = [f"denied: {one}" for one in needed - allowed([policy], needed)]
    return sorted(lacking + [f"allowed: {one}" for one in allowed([policy], foreign)])


def judge(witness, policy, calls):
    needed, foreign = witness.accesses()
    print(f"{len(needed)} accesses, and {len(foreign)} writes on the objects of others")
    assert {one.action.partition(":")[2] for one in needed} >= set(calls.split())
    assert foreign or calls.startswith("Describe")
    assert faults_of(policy, needed, foreign) == []
    # The evaluator can tell: it finds fault with each access under a policy that is wrong for it.
    assert allowed([allow("*")], foreign) == foreign
    assert allowed([allow("s3:GetObject")], needed) == set()
    return needed


@pytest.mark.breaks(OWN_ROUTES)  # the agents run without a cluster
@pytest.mark.parametrize("case", CASES)
def test_policy_fits_the_calls_of_the_agent(accounts, case):
    scenario, options, agent, calls = CASES[case]
    account = accounts(scenario)
    lab = account.lab
    lab.control.settings(quotas=False, insync_delay_s=1)
    account.write(options)
    account.operator.run_aws("web")
    policy = json.loads(account.read("web/policy.json"))
    configured = ET.fromstring(account.read("web/cib.xml"))
    pairs = configured.iterfind(f".//primitive[@type='{agent}']/instance_attributes/nvpair")
    allow_everything(lab)
    witness = Witness(lab)
    if case == "fencing":
        fence_each_node(lab)
    else:
        move_resource(lab, witness, agent, {one.get("name"): one.get("value") for one in pairs})
    needed = judge(witness, policy, calls)
    assert needed - allowed([SHIPPED[agent]], needed) == set()


def test_each_shipped_policy_has_a_case():
    assert {agent for _, _, agent, _ in CASES.values()} == set(SHIPPED)


@pytest.mark.own_lab
def test_policy_fits_the_calls_of_a_cluster(agents):
    """Checks, notifications and fencing make some calls only in a cluster."""
    drawn = draw()
    with formed(lab_name("evaluated"), SCENARIOS["three-zones"](2), drawn, agents=agents) as lab:
        operator, url = Operator(lab), f"http://{drawn.ip}:{WEB_PORT}/"
        services.nginx(lab)
        options = f"""--service nginx --nginx-config /srv/nginx.conf --port {WEB_PORT}
            --ip {drawn.ip} --notify-topic {notifications.create_topic(lab)}"""
        operator.write_files(drawn.name, *options.split())
        operator.run_aws(drawn.name)
        policy = json.loads(lab.exec("client", "cat", f"{HOME}/{drawn.name}/policy.json").stdout)
        allow_everything(lab)
        witness = Witness(lab)
        operator.apply(drawn.name)
        operator.wait_well()
        active = served_by(lab, "client", url)
        lab.kill(active)
        assert served_by(lab, "client", url) != active
        until(lambda: lab.is_running(active), status.SETTLE_S, f"{active} to boot", 1)
        until(lambda: notifications.published(lab), status.SETTLE_S, "a notification", 1)
        judge(witness, policy, f"{ROUTES} StopInstances StartInstances Publish")
