# SPDX-License-Identifier: GPL-2.0-or-later
"""OpenTofu applies the form of `aws.sh --terraform`. The provider is large, so CI lacks it:

micromamba create -p $PWD/build/tofu -c conda-forge opentofu terraform-provider-aws
"""

import re

import pytest
from harness import release
from harness.audit import OWN_ROUTES
from harness.aws_script import matching, opened
from harness.setup import HOME, served_by
from lab.state import REPOSITORY
from lab.topology import VIP

TOFU = REPOSITORY / "build" / "tofu"

pytestmark = [
    pytest.mark.long,
    pytest.mark.skipif(not TOFU.exists(), reason=f"{TOFU} is missing; see the head of this file"),
]


def tofu(account, command, *options):
    argv = [f"{TOFU}/bin/tofu", "-chdir=web/terraform", command, "-no-color", *options]
    return account.operator.run("client", *account.operator.as_administrator(), *argv)


def initialize(account):
    # The package has the provider under the name of Terraform's registry.
    account.lab.exec("client", "mkdir", f"{HOME}/plugins")
    source = f"{TOFU}/plugins/registry.terraform.io"
    account.lab.exec("client", "cp", "-rs", source, f"{HOME}/plugins/registry.opentofu.org")
    tofu(account, "init", f"-plugin-dir={HOME}/plugins")


def take_over(lab, node):
    """Run the agent as the cluster does, with the permissions that the form has given."""
    server = f"setsid --fork python3 {REPOSITORY}/cts/lab/service.py 8080 >/dev/null 2>&1"
    lab.exec(node, "sh", "-c", server)
    variables = f"OCF_RESOURCE_INSTANCE=vip OCF_RESKEY_CRM_meta_timeout=180000 OCF_RESKEY_ip={VIP}"
    agent = "/usr/lib/ocf/resource.d/aws/route-table-vip"
    lab.exec(node, "env", *variables.split(), agent, "start", timeout_s=180)
    assert served_by(lab, "office", f"http://{VIP}:8080/") == node


@pytest.mark.breaks(OWN_ROUTES)  # the agent runs without a cluster
def test_form_serves_a_client_and_does_not_undo_a_failover(agents):
    with opened("awstofu", "neighbourhood", agents) as account:
        lab = account.lab
        account.write(f"""--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/16
            --dns-name shop.corp.example --probe-port 3990 --target-group {{targets[web]}}""")
        said = account.run("--terraform")
        initialize(account)
        tofu(account, "apply", "-auto-approve")
        # These are the arguments of the user's own resources.
        for instance, name in re.findall(r'(i-\w+): iam_instance_profile = "(.*)"', said):
            profile = {"InstanceId": instance, "IamInstanceProfile": {"Name": name}}
            account.call("ec2", "AssociateIamInstanceProfile", **profile)
        for node in lab.topology.nodes.values():
            assert f"{node.instance}: source_dest_check = false" in said
            off = {"NetworkInterfaceId": node.enis[0].id, "SourceDestCheck": {"Value": False}}
            account.call("ec2", "ModifyNetworkInterfaceAttribute", **off)
        left = re.findall(r"^[-+~] (\w+)", account.run("--dry-run", "--revoke"), re.MULTILINE)
        assert set(left) <= {"tag", "health"}

        take_over(lab, "n1")
        lab.kill("n1")
        take_over(lab, "n2")
        tofu(account, "plan", "-detailed-exitcode")
        account.run("--terraform")
        tofu(account, "plan", "-detailed-exitcode")
        assert "Terraform manages web" in account.refusal("--remove")


@pytest.mark.own_lab
def test_change_keeps_old_routes_until_revoked_and_the_port_of_another_service(agents):
    def applied():
        tofu(account, "apply", "-auto-approve")
        return "\n".join(account.state())

    with opened("awstofu2", "neighbourhood", agents) as account:
        account.write(f"--ip {VIP}")
        account.run("--terraform")
        initialize(account)
        applied()
        account.write("--ip 10.1.0.11", name="shop")
        account.run(name="shop")
        account.write("--ip 10.1.0.20 --check-port 8081")
        account.run("--terraform")
        assert f"{VIP}/32" in applied()
        account.run("--terraform", "--revoke")
        state = applied()
        assert f"{VIP}/32" not in state
        assert "in tcp/8080-8080 10.0.0.0/16" in state
        assert "in tcp/8081-8081 10.0.0.0/16" in state


@pytest.mark.own_lab
def test_form_of_0_4_0_becomes_that_of_a_file_and_loses_one_service(agents):
    def applied(*options, name="web"):
        account.run("--terraform", *options, name=name)
        if name != "web":
            account.operator.run("client", "sh", "-c", f"cp {name}/terraform/ocf-* web/terraform")
        before = account.state()
        tofu(account, "apply", "-auto-approve")
        return [change for change in account.changes(before) if change[0] == "-"]

    web, shop = f"--ip {VIP} --dns-name web2.corp.example", "--ip 10.1.0.11 --check-port 8081"
    with opened("awstofu3", "neighbourhood", agents) as account:
        account.write_as_release(release.FIFTH, web)
        account.operator.run_aws("web", "--terraform")
        initialize(account)
        tofu(account, "apply", "-auto-approve")
        account.write_file("web", {"shop": shop, "web": web})
        assert applied() == []
        (gone,) = applied("--revoke")
        assert re.fullmatch(r"- policy \S+ \S+-web", gone)

        account.write(shop, name="shop")
        applied("--remove", name="shop")
        state = account.state()
        for text in (":shop:", "10.1.0.11", "tcp/8081"):
            assert not matching(state, text)
        assert matching(state, "policy ", "web2.corp.example", "ReplaceRoute")
        assert matching(state, "route ", f"{VIP}/32")
