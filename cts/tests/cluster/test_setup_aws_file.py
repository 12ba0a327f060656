# SPDX-License-Identifier: GPL-2.0-or-later
"""One aws.sh for all services of a file, beside other files and what version 0.4.0 has created."""

import collections
import json
import re

import pytest
from harness import release
from harness.aws_script import EVERYTHING, matching, opened, plan_of
from lab.aws.request_log import is_read
from lab.topology import PUBLIC_IP, VIP

pytestmark = [pytest.mark.long, pytest.mark.own_lab]


@pytest.fixture
def account(agents, worker_id):
    with opened(f"awsfile_{worker_id}", "neighbourhood", agents) as found:
        yield found


def numbered(*numbers):
    """Return services that each have an address, a name and a port."""
    return {
        f"service-{n}": f"--ip 10.1.0.{100 + n} --dns-name service-{n}.corp.example "
        f"--check-port {8000 + n}"
        for n in numbers
    }


def named_in_policies(account):
    policies = [its for key, its in account.state().items() if key.startswith("policy ")]
    return sorted(int(n) for n in re.findall(r"service-(\d+)\.corp", json.dumps(policies)))


def test_thirty_services_fit_one_role_and_the_tags_of_an_interface(account):
    account.write_file("all", numbered(*range(30)))
    earlier = len(account.lab.requests())
    account.run(name="all")
    assert named_in_policies(account) == list(range(30))
    for node in account.lab.topology.nodes.values():
        assert len(matching(account.state(), f"tag {node.enis[0].id} ocf-aws-")) == 30
    actions = [request["action"] for request in account.lab.requests()[earlier:]]
    reads = collections.Counter(action for action in actions if is_read(action))
    assert [action for action, n in reads.items() if n > 3] == ["ListResourceRecordSets"]
    assert "Nothing to do" in account.run("--revoke", name="all")


def test_two_files_share_a_role_and_take_only_their_own(account):
    first = account.state()
    account.write_file("one", numbered(1, 2))
    account.run(name="one")
    account.write_file("other", numbered(3))
    account.run(name="other")
    assert "Nothing to do" in account.run("--revoke", name="one")

    # A service that the file no longer names is left alone.
    account.write_file("one", numbered(1))
    assert "Nothing to do" in account.run("--revoke", name="one")
    assert "needs fencing for service-2 service-3" in account.refusal(*EVERYTHING, name="one")
    account.run("--remove", name="one")
    assert named_in_policies(account) == [2, 3]
    assert not matching(account.state(), "10.1.0.101")
    account.write_file("rest", numbered(2, 3))
    assert "Nothing to do" in account.run("--revoke", name="rest")
    account.run(*EVERYTHING, name="rest")
    assert account.state() == first


def test_rule_stays_until_no_service_of_the_file_needs_it(account):
    def write(web, shop):
        ways = {"web": f"--ip {VIP}", "shop": "--ip 10.1.0.11 --check-port 8081"}
        clients = {"web": web, "shop": shop}
        account.write_file("web", {one: f"{ways[one]} --clients {clients[one]}" for one in ways})
        account.run()

    near, far, former = "10.0.0.0/16", "172.16.0.0/24", "172.17.0.0/24"
    write(f"{near},{far},{former}", f"{near},{far},{former}")
    write(near, f"{near},{far}")
    said = account.run("--revoke")
    assert len(re.findall(r"^- tag sgr-\S+ \S+:web:rule", said, re.MULTILINE)) == 1
    assert matching(account.state(), f" out tcp/1024-65535 {far}")
    assert not matching(account.state(), former)


def test_services_are_refused_together_and_their_sum_counts(account):
    account.write_file("web", {"web": f"--ip {VIP}", "shop": "--ip 10.0.77.1 --check-port 81"})
    assert "aws.sh: shop: 10.0.77.1/32 is inside 10.0.0.0/16" in account.refusal()
    ports = {
        name: f"--ip 10.1.0.{n} --check-port 80{n} --more-ports "
        + ",".join(str(100 * n + i) for i in range(35))
        for name, n in (("web", 11), ("shop", 12))
    }
    account.write_file("web", ports)
    assert "72 inbound rules" in account.refusal()

    account.write(f"--ip {VIP}")
    eni = account.lab.topology.nodes["n1"].enis[0].id
    tags = [{"Key": f"own-{n}", "Value": ""} for n in range(50)]
    account.call("ec2", "CreateTags", Resources=[eni], Tags=tags)
    assert re.search(rf"{eni} would have 5\d tags", account.refusal())


def test_stage_decides_what_the_script_may_do_and_the_plan_is_short(account):
    def refused(stage, *options):
        account.set_stage(stage)
        earlier = len(account.lab.requests())
        done = account.operator.try_aws("web", *options)
        assert (done.returncode, len(account.lab.requests())) == (1, earlier)
        return done.stdout

    account.write(f"--ip {VIP}")
    said = account.operator.run_aws("web", "--dry-run")
    assert {"route", "rule", "policy"} <= {line.split()[1] for line in plan_of(said)}
    assert not re.search(r"^ +aws |^. tag ", said, re.MULTILINE)
    for options in (["--revoke"], ["--terraform", "--revoke"]):
        assert "then ocf-aws apply" in refused("planned", *options)
    for stage in ("planned", "applied"):
        assert "run ocf-aws remove" in refused(stage, "--remove")
    for options in ([], ["--revoke"], ["--terraform"]):
        assert "only removes web" in refused("removed", *options)


def test_objects_of_0_4_0_are_kept_and_its_policies_go_last(account):
    first = account.state()
    services = numbered(1) | {"web": f"--elastic-ip {PUBLIC_IP} --dns-name shop.corp.example"}
    for name, options in services.items():
        account.write_as_release(release.FIFTH, options, name)
        account.operator.run_aws(name)
    (address,) = account.call("ec2", "DescribeAddresses", PublicIps=[PUBLIC_IP])["Addresses"]
    eni = account.lab.topology.nodes["n1"].enis[0].id
    held = {"AllocationId": address["AllocationId"], "NetworkInterfaceId": eni}
    account.call("ec2", "AssociateAddress", AllowReassociation=True, **held)

    before = account.state()
    account.write_file("all", services)
    said = account.run("--revoke", name="all")
    calls = re.findall(r"^  iam (\S+)", said, re.MULTILINE)
    assert calls == ["put-role-policy"] * 2 + ["delete-role-policy"] * 2
    changed = {tuple(change.split()[:2]) for change in account.changes(before)}
    assert {kind for sign, kind in changed if sign != "+"} == {"policy"}
    assert named_in_policies(account) == [1]
    account.run(*EVERYTHING, "--adopt", "in-use", name="all")
    assert not matching(account.state(), "ocf-aws-")
    assert not [change for change in account.changes(first) if change.split()[1] == "route"]


def test_full_role_of_0_4_0_keeps_its_policies(account):
    account.write_as_release(release.FIFTH, numbered(1)["service-1"])
    account.operator.run_aws("web")
    state = account.state()
    role = matching(state, "policy ", "service-1.corp")[0].split()[1]
    used = 0
    for name in account.call("iam", "ListRolePolicies", RoleName=role)["PolicyNames"]:
        found = account.call("iam", "GetRolePolicy", RoleName=role, PolicyName=name)
        used += len(json.dumps(found["PolicyDocument"]).replace(" ", ""))
    bucket = "arn:aws:s3:::" + "x" * (10240 - used - 800)
    statement = {"Effect": "Allow", "Action": "s3:GetObject", "Resource": bucket}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    account.call("iam", "PutRolePolicy", RoleName=role, PolicyName="own", PolicyDocument=document)
    account.write(numbered(1)["service-1"])
    account.run("--revoke")
    assert matching(account.state(), "policy ", "service-1.corp") == [f"policy {role} {role}-web"]
