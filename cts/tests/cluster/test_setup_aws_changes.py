# SPDX-License-Identifier: GPL-2.0-or-later
"""aws.sh in the later life of a service: other options, a second service, a new node."""

import re

import pytest
from harness import aws_script, release
from harness.aws_script import EVERYTHING, offered, opened, plan_of
from harness.ec2 import Ec2
from lab.state import REPOSITORY, until
from lab.topology import PUBLIC_IP, VIP

pytestmark = [pytest.mark.long, pytest.mark.own_lab]


@pytest.fixture
def account(agents, worker_id):
    with opened(f"awslife_{worker_id}", "neighbourhood", agents) as found:
        yield found


def matching(account, *texts):
    return aws_script.matching(account.state(), *texts)


def routes_to(account, node):
    found = matching(account, "route rtb-", f"{VIP}/32", Ec2(account.lab).eni(node))
    return [key.split()[1] for key in found]


def fail_over(account):
    route = {"DestinationCidrBlock": f"{VIP}/32", "NetworkInterfaceId": Ec2(account.lab).eni("n2")}
    for table in routes_to(account, "n1"):
        account.call("ec2", "ReplaceRoute", RouteTableId=table, **route)
    assert routes_to(account, "n2")


def form(account, *options):
    account.run("--terraform", *options)
    return account.operator.run(account.operator.desk, "sh", "-c", "cat web/terraform/*.tf")


def test_former_options_work_until_they_are_revoked(account):
    first, cloud = account.state(), Ec2(account.lab)
    account.write(f"""--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/16
        --dns-name shop.corp.example --probe-port 3990 --target-group {{targets[web]}}""")
    account.run()
    fail_over(account)
    record = {
        "Name": "shop.corp.example",
        "Type": "A",
        "TTL": 10,
        "ResourceRecords": [{"Value": VIP}],
    }
    account.call(
        "route53",
        "ChangeResourceRecordSets",
        HostedZoneId=account.lab.control.topology()["zones"][1]["id"],
        ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]},
    )
    account.write(f"--ip {VIP} --check-port 8081")
    assert {line[0] for line in plan_of(account.run()) if ":web:node" not in line} == {"+"}
    assert not routes_to(account, "n1")
    assert account.table("billing") in routes_to(account, "n2")
    assert matching(account, "policy ", "shop.corp.example")
    assert '"Action":"DELETE"' in account.run("--terraform", "--revoke")
    account.run("--revoke")
    assert not matching(account, "shop.corp.example")
    assert not [c for c in account.changes(first) if "tgw-" in c or "target" in c or "/8080" in c]

    # Another team has taken one route over.
    cloud.set_route("billing", cloud.eni("billing"))
    account.run(*EVERYTHING)
    assert account.changes(first) == [f"+ route {account.table('billing')} {VIP}/32"]


def test_removal_leaves_what_another_service_uses(account):
    first = account.state()
    account.write(f"--ip {VIP} --more-ports 443")
    account.write("--ip 10.1.0.11 --check-port 443", name="shop")
    account.run()
    account.run(name="shop")
    assert "needs fencing for shop" in account.refusal(*EVERYTHING)
    account.run("--remove")
    assert not matching(account, ":web:")
    assert "Nothing to do" in account.run("--revoke", name="shop")
    said = account.run(*EVERYTHING, name="shop")
    assert "cannot fence" in said
    assert "turns the check on" in said
    assert account.state() == first


def test_new_first_node_gets_the_same_role_and_group(account):
    lab = account.lab
    old, other = lab.topology.nodes.values()
    account.write(f"--ip {VIP}")
    account.run()
    fail_over(account)
    new = lab.launch(like="n1", address="10.0.2.7")
    account.write(f"""--ip {VIP} --nodes n1=10.0.2.7,n2={other.enis[0].ip}
        --instances n1={new},n2={other.instance}""")
    account.call("ec2", "StopInstances", InstanceIds=[old.instance])
    until(lambda: matching(account, f"instance {old.instance}", '"stopped"'), 120, "n1 to stop", 1)
    before = account.state()
    account.run("--revoke", *offered(account.refusal("--revoke")))
    assert not {change.split()[1] for change in account.changes(before)} & {
        "role",
        "group",
        "route",
    }
    assert matching(account, "policy ", new)
    assert not matching(account, "policy ", old.instance)


def test_named_group_keeps_its_own_rules(account):
    (group,) = [key.split()[1] for key in matching(account, "group sg-", '"billing"')]
    first = account.state()
    account.write(f"--ip {VIP} --clients 10.0.0.0/8 --more-ports 443 --security-group {group}")
    assert "would also open these ports on eni-" in account.refusal()
    account.run("--adopt", f"shared:{group}")
    account.run()
    assert f"+ rule {group} in tcp/443-443 10.0.0.0/8" in account.changes(first)
    account.run(*EVERYTHING)
    assert account.state() == first


def test_untagged_objects_are_spared(account):
    """Version 0.3.0 has tagged nothing. Only the routes go, and only if they are named."""
    first, way = account.state(), f"--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/16"
    account.write_as_release(release.FOURTH, way)
    account.operator.run_aws("web")
    fail_over(account)
    untagged = account.state()
    account.write(f"{way} --check-port 8081")
    assert {line[0] for line in plan_of(account.run("--revoke"))} == {"+"}
    assert not routes_to(account, "n1")
    said = account.run(*EVERYTHING)
    assert account.state() == untagged
    account.run(*EVERYTHING, *offered(said))
    assert not matching(account, "route ", f"{VIP}/32")
    assert {"role", "policy", "group", "rule"} <= {c.split()[1] for c in account.changes(first)}


def test_first_form_names_surplus_routes(account):
    account.write(f"--ip {VIP}")
    account.run()
    account.write(f"--ip {VIP} --clients 10.0.2.0/24")
    account.run()
    said = account.run("--terraform", "--revoke")
    assert f"delete-route --route-table-id {account.table('billing')}" in said


def test_booth_stays_for_another_service(account):
    booth, shop = "--booth-ip 10.1.1.10 --booth-peers 10.1.2.10", "--ticket --ip 10.1.0.11"
    account.write(f"--ticket --ip {VIP} {booth}")
    account.run()
    account.write(shop, name="shop")
    account.run(name="shop")
    assert "may keep a ticket for shop" in account.refusal("--remove")
    account.write(f"{shop} {booth}", name="shop")
    account.run(name="shop")
    account.run("--remove")
    assert not matching(account, f"{VIP}/32")
    assert matching(account, "route rtb-", "10.1.1.10/32")
    assert matching(account, " in udp/9929-9929 10.1.2.10/32")


def test_outdated_script_revokes_nothing(account):
    for address in (VIP, "10.1.0.20"):
        account.write(f"--ip {address}")
        account.run()
    account.write(f"--ip {VIP}")
    assert "may be outdated" in account.refusal("--revoke")


def test_script_with_former_remote_nodes_revokes_nothing(account):
    way = "--ticket --dns-name db.corp.example --remote-nodes 10.9.0.11"
    service = "--service postgresql --clients 10.0.0.0/16"
    account.write(f"{way},10.9.0.20", service=service)
    account.run()
    account.write(f"{way},10.9.0.10", service=service)
    assert "may be outdated" in account.refusal("--revoke")


def test_routes_stay_while_the_link_of_their_clients_is_down(account):
    account.write(f"--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/16")
    account.run()
    for table in account.region["transit_gateways"]["hub"]["route_tables"].values():
        route = {"TransitGatewayRouteTableId": table["id"], "DestinationCidrBlock": "10.2.0.0/16"}
        account.call("ec2", "CreateTransitGatewayRoute", Blackhole=True, **route)
    said = account.refusal("--revoke")
    assert "if a link is down" in said
    assert "- route tgw-rtb-" in account.run("--revoke", "--dry-run", *offered(said))


def test_form_has_the_targets_of_the_former_and_the_new_group(account):
    def write(port):
        group = {
            "Name": f"p{port}",
            "Protocol": "TCP",
            "Port": port,
            "VpcId": account.region["vpcs"]["main"]["id"],
        }
        (made,) = account.call("elasticloadbalancing", "CreateTargetGroup", **group)["TargetGroups"]
        account.write(
            f"--probe-port 3990 --target-group {made['TargetGroupArn']} --check-port {port}"
        )

    write(8080)
    assert ", port 8080" in account.run()
    write(8081)
    assert len(set(re.findall(r'group_attachment" (\S+)', form(account)))) == 4


def test_clients_on_the_former_gateway_are_named(account):
    account.write(f"--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/16")
    account.run()
    new = account.call("ec2", "CreateTransitGateway")["TransitGateway"]["TransitGatewayId"]
    for name in ("main", "office"):
        vpc = account.region["vpcs"][name]
        place = {"VpcId": vpc["id"], "SubnetIds": [next(iter(vpc["subnets"].values()))["id"]]}
        account.call("ec2", "CreateTransitGatewayVpcAttachment", TransitGatewayId=new, **place)
    account.write(f"--ip {VIP} --transit-gateway {new} --clients 10.2.0.0/16")
    assert f"{VIP}/32 --transit-gateway-id {new}" in account.refusal()


def test_service_in_use_is_not_cut_off(account):
    group, node = account.ids["targets"]["web"], account.lab.topology.nodes["n1"]
    account.write(f"--elastic-ip {PUBLIC_IP} --probe-port 3990 --target-group {group}")
    account.run()
    (address,) = account.call("ec2", "DescribeAddresses", PublicIps=[PUBLIC_IP])["Addresses"]
    held = {"AllocationId": address["AllocationId"], "NetworkInterfaceId": node.enis[0].id}
    account.call("ec2", "AssociateAddress", AllowReassociation=True, **held)
    server = f"setsid --fork python3 {REPOSITORY}/cts/lab/service.py 3990 >/dev/null 2>&1"
    account.lab.exec("n1", "sh", "-c", server)

    def is_healthy():
        return "'healthy'" in str(
            account.call("elasticloadbalancing", "DescribeTargetHealth", TargetGroupArn=group)
        )

    until(is_healthy, 120, "a healthy target", 1)
    removal = account.refusal("--remove")
    account.write("--dns-name shop.corp.example")
    for said in (removal, account.refusal("--revoke")):
        assert f"has {PUBLIC_IP}" in said
        assert "is healthy in" in said
    assert "cuts its clients off" in account.run("--remove", *offered(removal))


def test_cluster_is_removed_after_its_instances(account):
    account.write(f"--ip {VIP}")
    account.run()
    for node in ("n1", "n2"):
        account.lab.terminate(node)
    account.run_unchecked(*EVERYTHING)
    left = {key.split()[0] for key in matching(account, "ocf-aws-")}
    assert not left & {"role", "profile", "policy", "group"}
    assert not matching(account, f"{VIP}/32")


def test_standby_site_knows_production_and_leaves_its_routes(agents):
    def write(region):
        nodes = [one for one in account.lab.topology.nodes.values() if one.region == region]
        addresses = ",".join(f"{one.name}={one.enis[0].ip}" for one in nodes)
        instances = ",".join(f"{one.name}={one.instance}" for one in nodes)
        account.write(f"""--ticket --transit-gateway-ip {VIP} --transit-gateways {{hubs}}
            --region {region} --nodes {addresses} --instances {instances} --dns-name {name}""")

    with opened("awspair", "regions", agents, node_count=4) as account:
        control, name = account.lab.control, "shop.corp.example"
        regions = list(dict.fromkeys(one.region for one in account.lab.topology.nodes.values()))
        found = control.topology()["regions"]
        vpcs = [{"VPCRegion": one, "VPCId": found[one]["vpcs"]["main"]["id"]} for one in regions]
        private = {
            "VPC": vpcs[0],
            "HostedZoneConfig": {"PrivateZone": True},
            "CallerReference": "a",
        }
        made = account.call("route53", "CreateHostedZone", Name="corp.example", **private)
        zone = made["HostedZone"]["Id"].split("/")[-1]
        account.call("route53", "AssociateVPCWithHostedZone", HostedZoneId=zone, VPC=vpcs[1])
        write(regions[0])
        account.operator.run_aws("web")
        record = {"Name": name, "Type": "A", "TTL": 10, "ResourceRecords": [{"Value": "10.0.2.10"}]}
        batch = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
        account.call("route53", "ChangeResourceRecordSets", HostedZoneId=zone, ChangeBatch=batch)
        write(regions[1])
        said = account.run("--dry-run")
        assert "when the service starts here" in said
        assert "The other site lacks the permission" in said
        own = form(account, "--adopt", f"{VIP}/32")
        assert 'resource "aws_route"' in own
        assert "import {" not in own

        # Somebody has deleted the tags.
        for region in regions:
            for tag in control.aws(region, "ec2", "DescribeTags")["Tags"]:
                if tag["Key"].startswith("ocf-aws-"):
                    mark = {"Resources": [tag["ResourceId"]], "Tags": [{"Key": tag["Key"]}]}
                    control.aws(region, "ec2", "DeleteTags", **mark)
        said = account.refusal()
        assert "not tagged as a node of web" in said
        assert f"--adopt {name}" in said
        said = account.run("--remove", "--adopt", f"{VIP}/32")
        assert "the other site needs them" in said
        assert not plan_of(said)


def test_form_keeps_former_objects_and_those_of_another_service(account):
    account.write(f"--ip {VIP} --dns-name shop.corp.example")
    account.run()
    account.write("--ip 10.1.0.11", name="shop")
    account.run(name="shop")
    account.write("--ip 10.1.0.20 --check-port 8081")
    other = "mkdir web/terraform; echo '# of shop' >web/terraform/ocf-aws-x.shop.tf"
    account.operator.run(account.operator.desk, "sh", "-c", other)
    former = [f'"{VIP}/32"', "shop.corp.example", "from_port = 8080"]
    before = form(account)
    account.run()  # instead of an apply
    after = form(account, "--revoke")
    assert [text for text in former if text in before and text not in after] == former
    assert "# of shop" in after


def test_ports_of_the_nodes_are_opened_on_the_interface_of_corosync(agents):
    with opened("awslink", "two-interfaces", agents) as account:
        nodes = account.lab.topology.nodes.values()
        second = ",".join(f"{one.name}={one.enis[1].ip}" for one in nodes)
        account.write(f"--ip {VIP},2001:db8:200::10 --disk n1=vol-1,n2=vol-2 --nodes {second}")
        account.run()
        # The nodes also ask each other's service.
        clients, peer = "10.0.0.0/16", "10.0.2.50/32"
        for index, port, source in ((0, 8080, clients), (1, 8080, peer), (1, 7789, "")):
            (group,) = {key.split()[1] for key in matching(account, f" in tcp/{port}-", source)}
            users = {key.split()[1] for key in matching(account, "interface-group", group)}
            assert users == {one.enis[index].id for one in nodes}
