# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates the stack of lab.json, and describes its VPC and its machines in the topology.

A VPC or machine with the key "resource" is that resource of the stack.
"""

import functools
import hashlib
import operator
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from lab.aws.cloud import Cloud
from lab.aws.cloudformation.services import PACKAGE, Services, hosts
from lab.aws.cloudformation.stack import Stack
from lab.aws.endpoints import Endpoint
from lab.aws.lab_json import need
from lab.state import REPOSITORY

_CONTROL = """Package: ocf-aws
Version: 0
Architecture: all
Maintainer: root <root@localhost>
Description: the files of xml/; the nodes of a lab have the agents of the build
"""


def endpoints(lab: dict[str, Any]) -> list[Endpoint]:
    """Return the endpoints that only a lab with a stack has. Raises LabError."""
    if "stack" not in lab:
        return []
    need(lab["stack"], "stack", "name", "region", "template", "parameters")
    region = lab["stack"]["region"]
    return [Endpoint(service, region, names=names) for service, names in hosts(region).items()]


def build(cloud: Cloud, topology: dict[str, Any]) -> tuple[Stack, Services]:
    """Create the stack. A parameter that is a list stands for the id of a VPC, subnet or route table
    of lab.json, such as ["main", "subnets", "private-a"]. Raises LabError.
    """
    wanted = topology["stack"]
    package = Path(topology["package"]).read_bytes() if "package" in topology else _package()
    vpcs = topology["regions"][wanted["region"]]["vpcs"]
    parameters = {"Package": PACKAGE, "PackageSha256": hashlib.sha256(package).hexdigest()}
    for name, value in wanted["parameters"].items():
        is_path = isinstance(value, list)
        parameters[name] = (
            functools.reduce(operator.getitem, value, vpcs)["id"] if is_path else value
        )
    stack = Stack(cloud, wanted["region"], wanted["name"], Path(wanted["template"]), parameters)
    for vpc in vpcs.values():
        if "resource" in vpc:
            vpc |= _vpc(stack, vpc["resource"])
    for name, machine in (topology["nodes"] | topology["clients"]).items():
        if "resource" in machine:
            machine |= _machine(stack, machine["resource"], vpcs[machine["vpc"]])
            cloud.owners[machine["instance"]] = name
    return stack, Services(stack.account, package)


def _package() -> bytes:
    """Return a Debian package of xml/, which takes much less time than `make deb`."""
    with tempfile.TemporaryDirectory() as directory:
        tree, package = Path(directory, "tree"), Path(directory, "package.deb")
        shutil.copytree(REPOSITORY / "xml", tree / "usr" / "share" / "ocf-aws", symlinks=True)
        (tree / "DEBIAN").mkdir()
        (tree / "DEBIAN" / "control").write_text(_CONTROL)
        build = ["dpkg-deb", "--root-owner-group", "-Zgzip", "--build"]
        subprocess.run([*build, tree, package], check=True, stdout=subprocess.DEVNULL)
        return package.read_bytes()


def _vpc(stack: Stack, resource: str) -> dict[str, Any]:
    ec2, vpc_id = stack.account.ec2, stack.resources[resource]["Ref"]
    names = {attributes["Ref"]: name for name, attributes in stack.resources.items()}
    (vpc,) = ec2.describe_vpcs(VpcIds=[vpc_id])["Vpcs"]
    subnets = ec2.describe_subnets(Filters=[{"Name": "vpc-id", "Values": [vpc_id]}])["Subnets"]
    return {
        "id": vpc_id,
        "cidr": vpc["CidrBlock"],
        "subnets": {
            names[item["SubnetId"]]: {
                "id": item["SubnetId"],
                "cidr": item["CidrBlock"],
                "cidr6": None,
            }
            for item in subnets
        },
    }


def _machine(stack: Stack, resource: str, vpc: dict[str, Any]) -> dict[str, Any]:
    instance = stack.resources[resource]["Ref"]
    (reservation,) = stack.account.ec2.describe_instances(InstanceIds=[instance])["Reservations"]
    (eni,) = reservation["Instances"][0]["NetworkInterfaces"]
    subnet = next(name for name, item in vpc["subnets"].items() if item["id"] == eni["SubnetId"])
    place = {"subnet": subnet, "ip": eni["PrivateIpAddress"], "ip6": None}
    primary = {"id": eni["NetworkInterfaceId"], "mac": eni["MacAddress"], "device_index": 0}
    return {"instance": instance, **place, "enis": [primary | place]}
