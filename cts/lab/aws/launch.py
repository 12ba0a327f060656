# SPDX-License-Identifier: GPL-2.0-or-later
"""Creates instances with their interfaces: those of the lab's machines, and those without one."""

import ipaddress
from typing import Any

from lab.aws import ec2_corrections
from lab.aws.cloud import Cloud
from lab.aws.lab_json import lookup

IMAGE = "ami-0123456789abcdef0"
TYPE = "t3.micro"


def _tagged(kind: str, tags: dict[str, str]) -> dict[str, Any]:
    pairs = [{"Key": key, "Value": value} for key, value in tags.items()]
    return {"TagSpecifications": [{"ResourceType": kind, "Tags": pairs}]} if tags else {}


def interfaces(
    cloud: Cloud, vpc: dict[str, Any], name: str, machine: dict[str, Any]
) -> list[dict[str, Any]]:
    """Create the interfaces of a machine of lab.json; returns their entries for the topology."""
    ec2 = cloud.client("ec2", machine["region"])
    primary: dict[str, Any] = {key: machine.get(key) for key in ("subnet", "ip", "ip6")}
    groups = [
        lookup(vpc.get("security_groups", {}), group, f"{name}: security group")["id"]
        for group in machine.get("security_groups", [])
    ]
    created = []
    for index, wanted in enumerate([primary, *machine.get("extra_enis", [])]):
        subnet = lookup(vpc["subnets"], wanted["subnet"], f"{name}: subnet")
        options = _tagged("network-interface", {"Name": f"{name}:{index}" if index else name})
        if wanted.get("ip6"):
            options["Ipv6Addresses"] = [{"Ipv6Address": wanted["ip6"]}]
        if groups:
            options["Groups"] = groups
        eni = ec2.create_network_interface(
            SubnetId=subnet["id"], PrivateIpAddress=wanted["ip"], **options
        )["NetworkInterface"]
        if not wanted.get("source_dest_check", machine.get("source_dest_check", True)):
            ec2.modify_network_interface_attribute(
                NetworkInterfaceId=eni["NetworkInterfaceId"], SourceDestCheck={"Value": False}
            )
        network = ipaddress.ip_network(subnet["cidr"])
        created.append(
            {
                "id": eni["NetworkInterfaceId"],
                "mac": eni["MacAddress"],
                "device_index": index,
                "interface": f"eth{index}",
                "subnet": wanted["subnet"],
                "subnet_id": subnet["id"],
                "ip": wanted["ip"],
                "ip6": wanted.get("ip6"),
                "cidr": subnet["cidr"],
                "cidr6": subnet.get("cidr6"),
                "gateway": str(network.network_address + 1),
            }
        )
    return created


def instance(
    cloud: Cloud,
    region: str,
    enis: list[str],
    tags: dict[str, str],
    role: str | None = None,
    instance_id: str | None = None,
) -> str:
    """Create a running instance with existing interfaces; returns its id."""
    profile = {"IamInstanceProfile": {"Name": role}} if role else {}
    with ec2_corrections.instance_id(instance_id):
        return cloud.client("ec2", region).run_instances(
            ImageId=IMAGE,
            InstanceType=TYPE,
            MinCount=1,
            MaxCount=1,
            NetworkInterfaces=[
                {"DeviceIndex": index, "NetworkInterfaceId": eni} for index, eni in enumerate(enis)
            ],
            **_tagged("instance", tags),
            **profile,
        )["Instances"][0]["InstanceId"]
