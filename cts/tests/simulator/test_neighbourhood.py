# SPDX-License-Identifier: GPL-2.0-or-later
"""Other teams and accounts, AWS's limits, and the inventory, as the AWS CLI meets them."""

import json
import shlex

import pytest
from harness import aws_cli, inventory, neighbours
from harness.aws_daemon import ACCOUNT, ROLE, allow
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.setup import Operator
from lab.aws.seed import trusting
from lab.topology import REGION

DEFAULTS = [f"AWS_DEFAULT_REGION={REGION}", "AWS_DEFAULT_OUTPUT=text"]


@pytest.fixture(scope="module")
def lab(agents):
    options = {"scenario": "neighbourhood", "with_cluster": False, "agents": agents}
    with logged_lab(lab_name("neighbours"), **options) as started:
        yield started


@pytest.fixture(scope="module")
def administrator(lab):
    return [*Operator(lab).as_administrator(), *DEFAULTS]


@pytest.fixture(scope="module")
def aws(lab, administrator):
    """Return a function that runs the CLI, and returns its output or its error."""

    def run(line, *documents, env=(), error=None):
        argv = ["aws", *shlex.split(line), *map(json.dumps, documents)]
        done = lab.exec("client", *administrator, *env, *argv, check=error is None)
        assert error is None or error in done.stderr
        return done.stdout.strip()

    return run


@pytest.fixture(scope="module")
def region(lab):
    return lab.control.topology()["regions"][REGION]


def as_node(lab):
    return neighbours.variables(lab.control.rotate("n1"))


@pytest.mark.parametrize("line", ["describe-vpcs", "describe-vpcs --vpc-ids x", "create-route"])
def test_preloaded_cli_answers_like_the_plain_one(lab, administrator, line):
    plain = [word for word in administrator if aws_cli.DIRECTORY not in word]
    one, other = (
        lab.exec("client", *prefix, "aws", "ec2", *line.split(), check=False)
        for prefix in (plain, administrator)
    )
    assert (one.returncode, one.stdout, one.stderr) == (
        other.returncode,
        other.stdout,
        other.stderr,
    )


def test_script_is_killed_after_a_changing_call(lab, administrator, region):
    vpc, before = region["vpcs"]["main"]["id"], lab.control.inventory()
    step = f"aws ec2 describe-vpcs; x=$(aws ec2 create-tags --resources {vpc} --tags Key=$k,Value=)"
    script = ["sh", "-c", f"for k in a b c; do {step}; done"]
    lab.control.clear_requests()
    done = lab.exec("client", *administrator, *aws_cli.killed_after(2), *script, check=False)
    assert done.returncode != 0
    assert inventory.changes(before, lab.control.inventory()) == [f"+ tag {vpc} {k}" for k in "ab"]
    assert inventory.writes(lab) == ["CreateTags"] * 2


def test_inventory_shows_each_change_and_its_undoing(lab, aws, region):
    main, machine = region["vpcs"]["main"], lab.topology.member("client")
    eni, group = machine.enis[0].id, main["security_groups"]["billing"]["id"]
    table = region["transit_gateways"]["hub"]["route_tables"]["isolated"]["id"]
    targets = lab.control.topology()["target_groups"]["web"]["arn"]
    route = f"--transit-gateway-route-table-id {table} --destination-cidr-block 10.7.0.0/16"
    rule = f"--group-id {group} --protocol udp --port 7-9 --cidr 10.7.0.0/16"
    tags, trust = "--tags Key=a,Value=b", json.dumps(trusting(ACCOUNT))
    # The entries, and a command with the words that make and that undo the change.
    steps = [
        (
            f"+ route {table} 10.7.0.0/16",
            f"ec2 %s {route}",
            "create-transit-gateway-route --blackhole",
            "delete-transit-gateway-route",
        ),
        (f"+ tag {table} a", f"ec2 %s-tags --resources {table} {tags}", "create", "delete"),
        (
            f"+ rule {group} in udp/7-9 10.7.0.0/16",
            f"ec2 %s-security-group-ingress {rule}",
            "authorize",
            "revoke",
        ),
        (
            f"~ interface {eni}",
            f"ec2 modify-network-interface-attribute --network-interface-id {eni} %s",
            "--no-source-dest-check",
            "--source-dest-check",
        ),
        (
            f"+ target {targets} {machine.instance}",
            f"elbv2 %s-targets --target-group-arn {targets} --targets Id={machine.instance}",
            "register",
            "deregister",
        ),
        (
            f"~ target-group {targets}",
            f"elbv2 modify-target-group --target-group-arn {targets} --health-check-protocol %s",
            "HTTP",
            "TCP",
        ),
        (
            f"+ tag {targets} a",
            f"elbv2 %s --resource-arns {targets}",
            f"add-tags {tags}",
            "remove-tags --tag-keys a",
        ),
        (
            "+ role r, + tag role/r a",
            "iam %s --role-name r",
            f"create-role {tags} --assume-role-policy-document '{trust}'",
            "delete-role",
        ),
        (
            "+ profile p, + tag profile/p a",
            "iam %s --instance-profile-name p",
            f"create-instance-profile {tags}",
            "delete-instance-profile",
        ),
    ]
    first = lab.control.inventory()
    for entries, command, make, undo in steps:
        aws(command % make)
        assert ", ".join(inventory.changes(first, lab.control.inventory())) == entries
        aws(command % undo)
        assert lab.control.inventory() == first


def test_second_account_has_the_same_addresses_and_its_own_state(lab, aws):
    theirs = neighbours.second_account(lab)
    assert aws("sts get-caller-identity --query Account", env=theirs) == neighbours.STAGING
    find = "ec2 describe-instances --filters Name=private-ip-address,Values=10.0.2.10"
    find += " --query Reservations[].Instances[].InstanceId"
    own, stranger = aws(find), aws(find, env=theirs)
    assert lab.topology.nodes["n1"].instance == own != stranger
    aws(f"ec2 describe-instances --instance-ids {own}", env=theirs, error="NotFound")
    before = lab.control.inventory()
    aws(f"ec2 create-tags --resources {stranger} --tags Key=a,Value=b", env=theirs)
    changed = inventory.changes(before, lab.control.inventory())
    assert changed == [f"+ tag {stranger} a in {neighbours.STAGING}"]


def test_shared_network_names_its_owner(lab, aws, region):
    main, hub, owner = region["vpcs"]["main"], region["transit_gateways"]["hub"], "2" * 12
    table = main["route_tables"]["private-a"]["id"]
    for shared in (main, hub):
        lab.control.give(shared["id"], owner)
    try:
        for kind in ("vpcs", "subnets", "route-tables"):
            line = f"ec2 describe-{kind} --filters Name=vpc-id,Values={main['id']}"
            assert set(aws(f"{line} --query *[].OwnerId").split()) == {owner}
        assert aws("ec2 describe-transit-gateways --query *[].OwnerId") == owner
        aws(f"ec2 create-tags --resources {table} --tags Key=a,Value=b", error="Unauthorized")
    finally:
        for shared in (main, hub):
            lab.control.give(shared["id"], None)


def test_limits_of_security_groups(lab, aws, region):
    create = f"ec2 create-security-group --vpc-id {region['vpcs']['main']['id']} --query GroupId"
    aws(f'{create} --group-name g --description "it\'s"', error="InvalidParameterValue")
    groups = [aws(f"{create} --group-name g{number} --description d") for number in range(6)]
    eni = lab.topology.nodes["n2"].enis[0].id
    attach = f"ec2 modify-network-interface-attribute --network-interface-id {eni} --groups "
    aws(attach + " ".join(groups), error="SecurityGroupsPerInterfaceLimitExceeded")
    aws(attach + " ".join(groups[:5]))
    aws(f"ec2 delete-security-group --group-id {groups[0]}", error="DependencyViolation")
    aws(f"ec2 delete-security-group --group-id {groups[5]}")
    aws(attach + groups[5], error="InvalidGroup.NotFound")


def test_inline_policies_of_a_role_share_one_limit(lab, aws):
    lab.control.set_policy("billing", [])
    half = allow("s3:GetObject", resource="arn:aws:s3:::" + "a" * 5200)
    put = "iam put-role-policy --role-name billing --policy-name %s --policy-document"
    aws(put % "one", half)
    aws(put % "one", half)
    aws(put % "other", half, error="LimitExceeded")


def test_boundary_limits_a_role_and_its_simulation(lab, aws):
    lab.control.set_policy(ROLE, [allow("ec2:*")])
    create = "iam create-policy --policy-name b --query Policy.Arn --policy-document"
    boundary = aws(create, allow("ec2:DescribeVpcs", "iam:*"))
    aws(f"iam put-role-permissions-boundary --role-name {ROLE} --permissions-boundary {boundary}")
    try:
        aws("ec2 describe-vpcs", env=as_node(lab))
        aws("ec2 describe-subnets", env=as_node(lab), error="no permissions boundary allows")
        aws("iam list-roles", env=as_node(lab), error="no identity-based policy allows")
        simulated = aws(f"""iam simulate-principal-policy
            --policy-source-arn arn:aws:iam::{ACCOUNT}:role/{ROLE}
            --action-names ec2:DescribeVpcs ec2:DescribeSubnets
            --query EvaluationResults[].[EvalDecision,PermissionsBoundaryDecisionDetail.*][][]""")
        assert simulated.split() == ["allowed", "True", "implicitDeny", "False"]
    finally:
        aws(f"iam delete-role-permissions-boundary --role-name {ROLE}")


def test_policy_limits_the_names_of_records(lab, aws):
    names = {"route53:ChangeResourceRecordSetsNormalizedRecordNames": ["a.corp.example"]}
    limited = allow("route53:*", Condition={"ForAllValues:StringEquals": names})
    lab.control.set_policy(ROLE, [limited])
    zone = lab.control.topology()["zones"][1]["id"]
    line = f"route53 change-resource-record-sets --hosted-zone-id {zone} --change-batch"

    def batch(*hosts):
        record = {"Type": "A", "TTL": 1, "ResourceRecords": [{"Value": "10.0.0.9"}]}
        sets = [record | {"Name": f"{host}.corp.example."} for host in hosts]
        return {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": one} for one in sets]}

    before = lab.control.inventory()
    aws(line, batch("a", "b"), env=as_node(lab), error="AccessDenied")
    aws(line, batch("A"), env=as_node(lab))
    changed = inventory.changes(before, lab.control.inventory())
    assert changed == [f"+ record {zone} a.corp.example. A"]


def test_neighbours_reach_the_nodes(lab):
    for neighbour in ("billing", "office", "partner"):
        lab.exec(neighbour, "ping", "-c1", "-w30", "10.0.2.10")
