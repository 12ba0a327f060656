# SPDX-License-Identifier: GPL-2.0-or-later
"""What aws.sh finds among neighbours before its first change. No test here lets it change AWS."""

import contextlib
import json
import re

import pytest
from harness import aws_cli, neighbours
from harness.aws_script import WAYS, offered, opened, plan_of
from harness.ec2 import Ec2
from lab.neighbourhood import BILLING_PUBLIC_IP, BILLING_VIP
from lab.topology import VIP

pytestmark = pytest.mark.long

OWNER = "222222222222"


@pytest.fixture(scope="module")
def account(agents):
    with opened("awsno", "neighbourhood", agents) as found:
        yield found


@pytest.fixture
def undo():
    with contextlib.ExitStack() as stack:
        yield stack.callback


def policy(action, resource="*"):
    statement = {"Effect": "Allow", "Action": action, "Resource": resource}
    return json.dumps({"Version": "2012-10-17", "Statement": [statement]})


def test_things_of_others_are_refused_together(account):
    account.write(f"""--ip {BILLING_VIP},10.9.4.100,10.2.4.100,10.0.77.1 --secondary-ip 10.0.2.77
        --elastic-ip {BILLING_PUBLIC_IP} --dns-name web.corp.example
        --probe-port 3990 --target-group {{targets[billing]}} --role nobody""")
    said = account.refusal()
    for cause in (
        f"leads {BILLING_VIP}/32 to eni-",
        "part of 10.9.0.0/16, which rtb-",
        "part of 10.2.0.0/16, which tgw-rtb-",
        "10.0.77.1/32 is inside 10.0.0.0/16",
        "different subnets",
        f"{BILLING_PUBLIC_IP} is in use",
        "web.corp.example has a routing policy",
        "would fail the new health check",
        "role nobody:",
    ):
        assert cause in said
    assert "(billing), which is no node; allocate another address" in said
    assert not re.search("(delete|deregister|disassociate) (it|that)", said)


def test_things_of_others_in_the_same_file_are_refused(account):
    group = "--target-group {targets[web]}"
    shop = f"{group} --probe-port 3991 --check-port 8081"
    account.write_file("web", {"web": f"{group} --probe-port 3990", "shop": shop})
    assert re.search(r"shop: target-group \S+ belongs to \S+:web;", account.refusal())


def test_targets_on_another_port_are_refused(account):
    account.write(f"{WAYS['balancer'][1]} --check-port 8400 --more-ports udp/8080")
    assert "sends clients to tcp port 8080" in account.refusal()
    account.write(f"{WAYS['balancer'][1]} --check-port 8400 --more-ports 8000-10000")
    assert plan_of(account.run("--dry-run"))


def test_record_of_a_node_and_clients_without_the_zone_are_named(account):
    account.write("--dns-name db.corp.example --clients 10.9.0.0/16,10.0.2.0/24,172.16.0.0/24")
    said = account.run("--dry-run")
    assert "db.corp.example exists, and points to 10.0.2.10" in said
    assert "clients in 10.9.0.0/16 are not served" in said
    assert "not checked that the clients in 172.16.0.0/24" in said
    assert "clients in 10.0.2.0/24" not in said


def test_address_that_the_gateway_leads_elsewhere_is_refused(account, undo):
    hub = account.region["transit_gateways"]["hub"]
    route = {
        "TransitGatewayRouteTableId": hub["route_tables"]["production"]["id"],
        "DestinationCidrBlock": f"{VIP}/32",
    }
    account.call("ec2", "CreateTransitGatewayRoute", Blackhole=True, **route)
    undo(account.call, "ec2", "DeleteTransitGatewayRoute", **route)
    account.write(WAYS["gateway"][1])
    assert "not to a node" in account.refusal()


def test_foreign_route_in_a_table_without_clients_is_refused(account, undo):
    route = {"RouteTableId": account.table("billing"), "DestinationCidrBlock": f"{VIP}/32"}
    account.call("ec2", "CreateRoute", NetworkInterfaceId=Ec2(account.lab).eni("billing"), **route)
    undo(account.call, "ec2", "DeleteRoute", **route)
    account.write(f"--ip {VIP} --clients 10.0.2.0/24")
    assert "would take that route too" in account.refusal()
    account.write(f"--ip {VIP} --route-tables {account.table('private-a')}")
    assert plan_of(account.run("--dry-run"))


def test_second_account_with_the_same_addresses_is_refused(account):
    account.write(f"--ip {VIP}")
    assert "none of the nodes" in account.refusal(env=neighbours.second_account(account.lab))


def test_failed_read_is_not_taken_for_absence(account, undo):
    account.write(f"--ip {VIP}")
    account.lab.fault("ec2", "denied", action="DescribeTags")
    undo(account.lab.control.clear_faults)
    assert "describe-tags failed" in account.refusal()


def test_limits_of_role_and_interface_are_refused_together(account, undo):
    node, cloud = account.lab.topology.nodes["n1"], Ec2(account.lab)
    profile = {"InstanceId": node.instance, "IamInstanceProfile": {"Name": "billing"}}
    made = account.call("ec2", "AssociateIamInstanceProfile", **profile)
    association = made["IamInstanceProfileAssociation"]["AssociationId"]
    undo(account.call, "ec2", "DisassociateIamInstanceProfile", AssociationId=association)
    large = policy("s3:GetObject", "arn:aws:s3:::" + "x" * 9500)
    account.call("iam", "PutRolePolicy", RoleName="billing", PolicyName="a", PolicyDocument=large)
    made = account.call("iam", "CreatePolicy", PolicyName="b", PolicyDocument=policy("ec2:Desc*"))
    boundary = {"RoleName": "billing", "PermissionsBoundary": made["Policy"]["Arn"]}
    account.call("iam", "PutRolePermissionsBoundary", **boundary)
    groups = [
        cloud.call("CreateSecurityGroup", VpcId=node_vpc(account), GroupName=n, Description=n)
        for n in "abcde"
    ]
    ids, eni = [group["GroupId"] for group in groups], {"NetworkInterfaceId": cloud.eni("n1")}
    cloud.call("ModifyNetworkInterfaceAttribute", Groups=ids, **eni)
    undo(cloud.call, "ModifyNetworkInterfaceAttribute", Groups=ids[:1], **eni)
    clients = ",".join(f"10.0.{number}.0/24" for number in range(8))
    account.write(f"--ip {VIP} --more-ports 1,2,3,4,5,6,7 --clients {clients}")
    said = account.refusal()
    for cause in (
        "billing is shared with i-",
        "IAM allows 10240",
        "boundary of billing denies",
        "6 security groups on",
        "64 inbound rules",
    ):
        assert cause in said


def node_vpc(account):
    return account.region["vpcs"]["main"]["id"]


def test_only_tables_and_records_of_the_service_are_planned(account):
    account.write(f"{WAYS['gateway'][1]} --dns-name shop.corp.example")
    before = account.state()
    done = account.operator.try_aws("web", "--dry-run", shell="bash --posix")
    assert (done.returncode, account.state()) == (0, before)
    assert set(re.findall(r"^\+ route (\S+)", done.stdout, re.MULTILINE)) == {
        account.table("private-a"),
        account.table("private-c"),
        account.table("office", "office"),
        account.region["transit_gateways"]["hub"]["route_tables"]["production"]["id"],
    }
    statements = json.loads(account.read("web/policy.json"))["Statement"]
    (writing,) = [s for s in statements if "route53:ChangeResourceRecordSets" in s["Action"]]
    assert len(writing["Resource"]) == 1
    assert "shop.corp.example" in writing["Condition"]["ForAllValues:StringEquals"].values()


@pytest.mark.parametrize(
    "way",
    ["--ip 10.9.77.1", "--dns-name www.billing.example", "--dns-name www.billing.example --ticket"],
)
def test_thing_of_another_team_can_be_named(account, way):
    account.write(way)
    assert plan_of(account.run("--dry-run", *offered(account.refusal())))


def test_udp_group_keeps_its_connections_and_a_foreign_role_gets_a_warning(account):
    group = {"Name": "udp", "Protocol": "UDP", "Port": 53, "VpcId": node_vpc(account)}
    arn = account.call("elasticloadbalancing", "CreateTargetGroup", **group)["TargetGroups"][0][
        "TargetGroupArn"
    ]
    off = {"Key": "target_health_state.unhealthy.connection_termination.enabled", "Value": "false"}
    account.call(
        "elasticloadbalancing", "ModifyTargetGroupAttributes", TargetGroupArn=arn, Attributes=[off]
    )
    ec2 = {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}}
    trust = {"Version": "2012-10-17", "Statement": [ec2 | {"Action": "sts:AssumeRole"}]}
    account.call("iam", "CreateRole", RoleName="own", AssumeRolePolicyDocument=json.dumps(trust))
    account.call("iam", "CreateInstanceProfile", InstanceProfileName="own")
    account.call("iam", "AddRoleToInstanceProfile", InstanceProfileName="own", RoleName="own")
    account.write(f"--probe-port 3990 --target-group {arn} --role own --more-ports udp/53")
    for option in ("--dry-run", "--terraform"):
        said = account.run(option)
        assert "cross_zone" in said
        assert "termination" not in said
        assert "not other regions" in said


def test_group_without_a_load_balancer_opens_nothing_beyond_the_clients(account):
    group = {"Name": "new", "Protocol": "TCP", "Port": 8080, "VpcId": node_vpc(account)}
    (made,) = account.call("elasticloadbalancing", "CreateTargetGroup", **group)["TargetGroups"]
    account.write(
        f"--probe-port 3990 --target-group {made['TargetGroupArn']} --clients 10.0.0.0/21"
    )
    said = account.run("--dry-run")
    assert set(re.findall(r"inbound (\S+) from (\S+)", said)) == {("tcp/8080", "10.0.0.0/21")}
    assert "Run this again when one does" in said


def test_table_without_a_subnet_gets_no_route_unless_it_is_named(account, undo):
    """A regional NAT gateway has such a table."""
    made = account.call("ec2", "CreateRouteTable", VpcId=node_vpc(account))["RouteTable"]
    table = made["RouteTableId"]
    undo(account.call, "ec2", "DeleteRouteTable", RouteTableId=table)
    of_vpc = [{"Name": "vpc-id", "Values": [node_vpc(account)]}]
    tables = account.call("ec2", "DescribeRouteTables", Filters=of_vpc)["RouteTables"]
    account.write(f"--ip {VIP}")
    routed = re.findall(r"^\+ route (\S+)", account.run("--dry-run"), re.MULTILINE)
    assert set(routed) == {one["RouteTableId"] for one in tables} - {table}
    assert f"+ route {table}" in account.run("--dry-run", "--adopt", table)


def test_table_has_room_for_500_routes(account, undo):
    undo(account.lab.control.settings, more_routes=0)
    account.write(f"--ip {VIP} --route-tables {account.table('private-a')}")
    account.lab.control.settings(more_routes=60)
    assert "L-93826ACB" not in account.run("--dry-run")
    account.lab.control.settings(more_routes=500)
    assert "L-93826ACB" in account.operator.try_aws("web", "--dry-run").stdout


def dry_run_with_cli(account, wrapper):
    """Run aws.sh with an `aws` that is this script, in which `real` is the CLI of the lab."""
    real = f'real() {{ {aws_cli.DIRECTORY}/aws "$@"; }}'
    install = 'mkdir -p /run/wrapped; printf %s "$1" >/run/wrapped/aws; chmod +x /run/wrapped/aws'
    script = f"#!/bin/bash\n{real}\n{wrapper}"
    account.lab.exec(account.operator.desk, "sh", "-ec", install, "sh", script)
    return account.operator.try_aws("web", "--dry-run", env=["PATH=/run/wrapped:/usr/bin:/bin"])


def test_error_format_of_the_user_does_not_hide_codes(account):
    """The CLI is newer than the lab's, and has cli_error_format=json in its configuration."""
    as_json = r"""
        [ "${AWS_CLI_ERROR_FORMAT-}" != legacy ] || { real "$@"; exit; }
        set -o pipefail
        { real "$@" 2>&1 >&3 | sed -E 's/^An error occurred \((\S+)\).*/{"Code": "\1"}/' >&2; } 3>&1"""
    account.write(f"--ip {VIP}")
    done = dry_run_with_cli(account, as_json)
    assert done.returncode == 0, done.stdout


@pytest.mark.parametrize("error", ["", "RequestLimitExceeded"])
def test_interface_of_a_managed_workload_is_seen(account, error):
    """The CLI is newer than the lab's, and EC2 hides the interface of billing from a plain list."""
    subnets = account.region["vpcs"]["main"]["subnets"]
    plain = ",".join(one["id"] for name, one in subnets.items() if name != "billing")
    hiding = f"""
        plain=() managed=
        for word; do
            case $word in
            --include-managed-resources) managed=yes ;;
            Name=vpc-id,*) plain+=("$word" FILTER) ;;
            *) plain+=("$word") ;;
            esac
        done
        [ -z "$managed" ] || [ -z "{error}" ] || {{ echo "An error occurred ({error})" >&2; exit 254; }}
        filter=
        [ "$2$managed" != describe-network-interfaces ] || filter=Name=subnet-id,Values={plain}
        set --
        for word in "${{plain[@]}}"; do
            if [ "$word" = FILTER ]; then set -- "$@" $filter; else set -- "$@" "$word"; fi
        done
        real "$@" """
    (group,) = account.call(
        "ec2", "DescribeSecurityGroups", Filters=[{"Name": "group-name", "Values": ["billing"]}]
    )["SecurityGroups"]
    account.write(f"--ip {VIP} --security-group {group['GroupId']}")
    done = dry_run_with_cli(account, hiding)
    assert done.returncode == 1
    assert (error or f"also open these ports on {Ec2(account.lab).eni('billing')}") in done.stdout


def test_nat_keeps_the_ports_of_the_cluster_closed(account, undo):
    table = account.call("ec2", "CreateRouteTable", VpcId=node_vpc(account))["RouteTable"]
    undo(account.call, "ec2", "DeleteRouteTable", RouteTableId=table["RouteTableId"])
    nat = "--service nat --clients 10.0.4.0/24"
    account.write(f"--route-tables {table['RouteTableId']}", service=nat)
    rules = re.findall(r"inbound (\w+)/(\d+)-(\d+)", account.run("--dry-run"))
    opened_ports = {(kind, n) for kind, low, high in rules for n in range(int(low), int(high) + 1)}
    assert opened_ports >= {("tcp", 443), ("udp", 123)}
    assert not opened_ports & {("tcp", 22), ("tcp", 2224), ("tcp", 7789), ("udp", 5405)}


def test_owner_of_a_shared_gateway_gets_its_part(account, undo):
    account.lab.control.give(account.ids["hub"], OWNER)
    undo(account.lab.control.give, account.ids["hub"], None)
    account.write(WAYS["gateway"][1])
    own, _, asked = account.run("--dry-run").partition(f"account {OWNER}")
    assert "create-transit-gateway-route" not in own
    assert "--transit-gateway-attachment-id tgw-attach-" in asked
    assert "allowed prefixes" in asked


def test_shared_vpc_needs_a_role_of_its_owner(account, undo):
    account.lab.control.give(node_vpc(account), OWNER)
    undo(account.lab.control.give, node_vpc(account), None)
    account.write(f"--ip {VIP}")
    assert "as role-arn" in account.refusal()
    assert f"{OWNER}:route-table/" in account.read(f"web/policy-{OWNER}.json")
    role = f"arn:aws:iam::{OWNER}:role/routes"
    account.write(f"--ip {VIP} --role-arn {role}")
    said = account.run("--dry-run")
    assert f"sts:AssumeRole on {role}" in said
    assert f"create-route --route-table-id {account.table('private-a')}" in said
    assert not [line for line in plan_of(said) if "rtb-" in line]
