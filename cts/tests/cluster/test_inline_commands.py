# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands that the manual has inside its sentences and tables, each run in a cluster.

The cluster has a resource for each name that the commands use, so a command must succeed as it is.
"""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import pcsd
from harness.clusters import logged_lab, started_on
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.manual import administrator, instance, run
from harness.pages import english_pages, section, without_blocks
from harness.service_watch import SETTLE_S
from lab.handle import SERVICE, SERVICE_PORT, Lab
from lab.state import REPOSITORY, until
from lab.topology import REGION, SCENARIOS, VIP

pytestmark = [pytest.mark.long, pytest.mark.manual]

PROGRAMS = r"""
attrd_updater aws booth chronyc corosync-\w+ crm crm_\w+ curl df dig drbdadm fence_\w+ findmnt free
grep hostnamectl ip ipsec journalctl ls man nft passwd pcs ping ps sbd ss ssh-keygen stonith_admin
swanctl systemctl OCF_CHECK_LEVEL=10
"""
COMMAND = re.compile(rf"(?:{'|'.join(PROGRAMS.split())}) .*")

UNBLOCK = "pcs quorum unblock"
# For each reason, the beginnings of the commands that are not run here.
NOT_RUN = {
    "needs systemd or a daemon that the lab lacks": (
        "chronyc",
        "hostnamectl",
        "journalctl",
        "systemctl",
    ),
    "would change the host": ("passwd",),
    "needs a watchdog device": ("sbd query-watchdog", "sbd test-watchdog"),
    "needs the kernel module of DRBD": ("drbdadm",),
    "needs a proxy": ("curl -I -x",),
    "needs Libreswan": ("ipsec",),
    "needs the installed package": ("man",),
    "the lab has no Route 53 Resolver": ("aws route53resolver",),
    "needs the bucket of the stack": ("aws s3",),
    "needs a VPN; test_vpn.py validates the tunnels": (
        "OCF_CHECK_LEVEL=10 crm_resource -r tunnel",
    ),
    "has a test of its own here": (UNBLOCK,),
    "is a message": ("sbd refuses", "sbd resets"),
    "is run by test_crmsh_pages.py or test_documented_commands.py, for one of the nodes": (
        "crm node clearstate",
        "pcs cluster destroy",
        "pcs cluster stop --all",
        "pcs stonith confirm",
        "pcs stonith fence",
    ),
}
# The text names these commands without their arguments.
NAMES = {
    "aws sts",
    "crm cluster init",
    "crm cluster join",
    "crm resource clear",
    "crm resource move",
    "crm resource trace",
    "crm_resource --force-start",
    "pcs cluster setup",
    "pcs host auth",
    "pcs property set",
    "pcs resource ban",
    "pcs resource move",
    "pcs resource update",
    "OCF_CHECK_LEVEL=10 crm_resource --validate",
}
ALL_ON_N1 = """
crm_standby --node n2 --update on && crm_resource --wait
crm_standby --node n2 --delete && crm_resource --wait
"""
# Commands that make the situation which a command is for.
BEFORE = {
    "crm resource move db-clone n2": ALL_ON_N1,
    "pcs resource move db-clone n2 --promoted": ALL_ON_N1,
    "pcs resource move drbd-clone n2 --promoted": ALL_ON_N1,
    "swanctl --list-conns": "systemctl start strongswan",
    "swanctl --list-sas": "systemctl start strongswan",
    "pcs constraint delete db-not-here": "pcs constraint location add db-not-here web n1 1",
    "pcs tag remove TAG": "pcs tag create TAG vip",
}
# Corosync's package has the directory, which `pcs config` reads.
SET_UP = f"""
mkdir /etc/corosync/uidgid.d
echo AWS_REGION={REGION} >/run/variables
mount --bind /run/variables /etc/default/pacemaker
pcs cluster cib /tmp/cib.xml
change() {{ pcs -f /tmp/cib.xml "$@"; }}
change resource defaults update resource-stickiness=100 failure-timeout=60s
change resource create vip ocf:aws:route-table-vip ip={VIP} disable_source_dest_check=true --group db
change resource create server ocf:heartbeat:anything binfile=/usr/bin/python3 \\
    cmdline_options="{SERVICE} {SERVICE_PORT}" --group db
change constraint location db prefers n1=50
change resource create probe ocf:aws:nlb-health-probe port=3999
for name in web name local-job; do change resource create $name ocf:pacemaker:Dummy; done
change resource create database ocf:pacemaker:Stateful promotable db-clone
change resource create drbd ocf:pacemaker:Stateful promotable
change stonith create fence fence_ec2_instance --disabled
pcs cluster cib-push /tmp/cib.xml scope=configuration --wait
"""


def commands_in(text: str) -> list[str]:
    quoted = (" ".join(one.split()) for one in re.findall("`([^`]+)`", without_blocks(text)))
    return [one for one in quoted if COMMAND.fullmatch(one)]


IN_MANUAL = {command for page in english_pages() for command in commands_in(page.read_text())}
# test_crmsh_pages.py runs the first table of each.
TABLES = (("docs/set-up/cluster.md", "pcs and crmsh"), ("docs/operate/operations.md", "With crmsh"))
IN_TABLES = {
    command
    for page, title in TABLES
    for command in commands_in(
        re.search(r"(^\|.*\n)+", section(REPOSITORY / page, title), re.MULTILINE)[0]
    )
}
BEGINNINGS = tuple(beginning for beginnings in NOT_RUN.values() for beginning in beginnings)
TO_RUN = sorted(one for one in IN_MANUAL - IN_TABLES - NAMES if not one.startswith(BEGINNINGS))


def test_each_exception_is_in_the_manual() -> None:
    assert {*NAMES, *BEFORE} - IN_MANUAL == set()
    assert [one for one in BEGINNINGS if not any(c.startswith(one) for c in IN_MANUAL)] == []


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    scenario = SCENARIOS["dns"](2)
    balanced = SCENARIOS["nlb"](2)
    scenario |= {key: balanced[key] for key in ("target_groups", "load_balancers")}
    with logged_lab(lab_name("inline"), scenario=scenario, agents=agents) as lab:
        pcsd.start(lab, "n1", "n2")
        pcsd.authenticate(lab, "n1", "n1", "n2")
        run(lab, "n1", SET_UP)
        yield lab


@pytest.fixture(scope="module")
def values(lab: Lab) -> dict[str, str]:
    """What the reader puts in place of each placeholder."""
    cloud, eni = Ec2(lab), lab.topology.member("n1").enis[0]
    (zone, *_) = lab.control.aws(REGION, "route53", "ListHostedZones")["HostedZones"]
    record = {"Name": f"new.{zone['Name']}", "Type": "A", "TTL": 10}
    record["ResourceRecords"] = [{"Value": VIP}]
    batch = {"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]}
    change = lab.control.aws(
        REGION, "route53", "ChangeResourceRecordSets", HostedZoneId=zone["Id"], ChangeBatch=batch
    )
    (targets, *_) = lab.control.aws(REGION, "elasticloadbalancing", "DescribeTargetGroups")[
        "TargetGroups"
    ]
    return {
        "--hosted-zone-id ID": f"--hosted-zone-id {zone['Id']}",
        "--id ID": f"--id {change['ChangeInfo']['Id']}",
        "--role-arn ARN": f"--role-arn {lab.control.role_of('210987654321', 'other', [])}",
        "--target-group-arn ARN": f"--target-group-arn {targets['TargetGroupArn']}",
        "eni-...": eni.id,
        "i-...": instance(lab, "n1"),
        "i-NEW": instance(lab, "n1"),
        "i-UNCHANGED": instance(lab, "n2"),
        "rtb-...": cloud.table("private-a"),
        "sg-...": cloud.call("DescribeSecurityGroups")["SecurityGroups"][0]["GroupId"],
        "subnet-...": eni.subnet.id,
        "ADDRESS": eni.ip,
        "CLIENT": lab.topology.member("client").enis[0].ip,
        "DIRECTORY": "/srv",
        "FILE": "/etc/default/pacemaker",
        "NAME": record["Name"],
        "PID": "1",
        "REGION": REGION,
        "RESOLVER": "10.0.0.2",
        "RESOURCE": "vip",
        "URL": f"http://{VIP}:{SERVICE_PORT}/",
        "VPC": cloud.vpc(),
        "create ... --group": "create new ocf:pacemaker:Dummy --group",
        " ...": "",
    }


@pytest.fixture(scope="module")
def credentials(lab: Lab) -> str:
    """The command that gives the AWS CLI the reader's own key."""
    return " ".join(["export", f"AWS_REGION={REGION}", *administrator(lab)])


@pytest.mark.parametrize("command", TO_RUN)
def test_command(lab: Lab, values: dict[str, str], credentials: str, command: str) -> None:
    query = ["cibadmin", "--query", "--scope", "configuration"]
    before = lab.exec("n1", *query).stdout
    preparation = credentials if command.startswith("aws ") else BEFORE.get(command, "")
    for placeholder, value in values.items():
        command = command.replace(placeholder, value)
    try:
        run(lab, "n1", f"{preparation}\n{command}")
    finally:
        if lab.exec("n1", *query).stdout != before:
            lab.exec("n1", "cibadmin", "--replace", "--scope", "configuration", "-X", before)
            lab.exec("n1", "crm_resource", "--wait")


def test_first_node_goes_on_alone_after_both_were_off(lab: Lab) -> None:
    """This is the last test, because it leaves n2 stopped."""

    def shown() -> str:
        return lab.exec("n1", "crm_mon", "-1", check=False).stdout

    lab.stop_cluster("n2")
    lab.stop_cluster("n1")
    lab.start_cluster("n1")
    until(lambda: "partition WITHOUT quorum" in shown(), SETTLE_S, "n1 to wait for n2")
    # pcs asks for a confirmation if it has a terminal.
    run(lab, "n1", f"script -qec '{UNBLOCK}' /dev/null", answers="yes\n")
    until(lambda: started_on(lab, "server") == "n1", SETTLE_S, "the service to start")
