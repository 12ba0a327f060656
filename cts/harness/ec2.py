# SPDX-License-Identifier: GPL-2.0-or-later
"""Prepares and inspects the EC2 state of a lab, for tests of agents."""

import json
from collections.abc import Iterable
from collections.abc import Set as AbstractSet
from typing import Any

from lab.aws.request_log import is_read
from lab.handle import Lab
from lab.topology import REGION, VIP, VIP6

from harness.agent_runner import Outcome

ROLE = "ocf-aws-node"
ROUTE, ROUTE6 = f"{VIP}/32", f"{VIP6}/128"
END_TIMEOUT_S = 10
# With answers as slow as this, parallel calls overlap, also on a busy machine.
SLOW_MS = 1500


def actions_of(policy: dict[str, Any]) -> list[str]:
    """Return all actions that a policy allows, sorted."""
    lists = [statement["Action"] for statement in policy["Statement"]]
    return sorted(name for item in lists for name in ([item] if isinstance(item, str) else item))


class Ec2:
    """The EC2 state of a lab and the nodes' addresses."""

    def __init__(self, lab: Lab, region: str = REGION):
        self.lab, self.region = lab, region

    def call(self, operation: str, **params: Any) -> Any:
        """Call EC2 without any checks."""
        return self.lab.control.aws(self.region, "ec2", operation, **params)

    def remove_faults(self) -> None:
        """Remove all faults, and restore the policies of the nodes' role."""
        self.lab.clear_faults()
        self.lab.control.settings(
            read_delay_s=0, imds_delay_s=0, clock_offset_s=0, latency_ms=0, quotas=False
        )
        self.lab.control.set_policy(ROLE, None)

    def eni(self, name: str, index: int = 0) -> str:
        return self.lab.topology.member(name).enis[index].id

    def table(self, name: str) -> str:
        (found,) = (table["id"] for table in self._tables() if table["name"] == name)
        return found

    def vpc(self) -> str:
        return self.lab.topology.vpcs[0].id

    def _tables(self) -> list[dict[str, Any]]:
        return self.lab.state()["regions"][self.region]["route_tables"]

    def targets(self, destination: str = ROUTE) -> dict[str, str]:
        """Return the target of the route by the name of each route table that has it."""
        return {
            table["name"]: route["target"]
            for table in self._tables()
            for route in table["routes"]
            if route["destination"] == destination
        }

    def owners(self, destination: str = ROUTE) -> AbstractSet[str | None]:
        return set(self.lab.route_owners(destination).values())

    def change_route(
        self, verb: str, table: str, destination: str = ROUTE, eni: str | None = None
    ) -> None:
        """Call CreateRoute, ReplaceRoute or DeleteRoute."""
        family = "DestinationIpv6CidrBlock" if ":" in destination else "DestinationCidrBlock"
        params = {"RouteTableId": self.table(table), family: destination}
        if eni:
            params["NetworkInterfaceId"] = eni
        self.call(f"{verb}Route", **params)

    def set_route(self, table: str, eni: str, destination: str = ROUTE) -> None:
        """Set the target of a table's route, and create the route if it is missing."""
        verb = "Replace" if table in self.targets(destination) else "Create"
        self.change_route(verb, table, destination, eni)

    def move_routes(self, to: str, destination: str = ROUTE) -> None:
        """Lead the route to a machine in every table that has it."""
        for table in self.targets(destination):
            self.change_route("Replace", table, destination, self.eni(to))

    def addresses(self, where: str) -> dict[str, dict[str, Any]]:
        """Return the entries in the output of `ip` on a node by address, each with its ifname."""
        links = json.loads(self.lab.exec(where, "ip", "-j", "address").stdout)
        return {
            info["local"]: {**info, "ifname": link["ifname"]}
            for link in links
            for info in link["addr_info"]
        }

    def has(self, where: str, address: str = VIP) -> bool:
        return address in self.addresses(where)

    def remove(self, where: str, *addresses: str) -> None:
        """Remove addresses from a node's interfaces; missing ones are ignored."""
        present = self.addresses(where)
        for address in present.keys() & set(addresses):
            prefixed = f"{address}/{present[address]['prefixlen']}"
            interface = present[address]["ifname"]
            self.lab.exec(where, "ip", "address", "del", prefixed, "dev", interface)

    def writes(self, outcome: Outcome, *regions: str) -> list[str]:
        """Return the write calls of an action, in some regions or in all."""
        return [call for call in outcome.calls("ec2", *regions) if not is_read(call)]

    def set_check(self, eni: str, on: bool) -> None:
        """Set the source/destination check of an interface."""
        check = {"Value": on}
        self.call("ModifyNetworkInterfaceAttribute", NetworkInterfaceId=eni, SourceDestCheck=check)

    # --- Elastic IPs ---

    def allocate(self, public_ip: str) -> str:
        """Allocate this Elastic IP; returns its allocation id."""
        return self.call("AllocateAddress", Domain="vpc", Address=public_ip)["AllocationId"]

    def elastic_ip(self, public_ip: str) -> dict[str, Any]:
        """Return an Elastic IP from DescribeAddresses."""
        (found,) = self.call("DescribeAddresses", PublicIps=[public_ip])["Addresses"]
        return found

    def elastic_ip_target(self, public_ip: str) -> tuple[str, str] | None:
        """Return the interface and the private address of an Elastic IP."""
        found = self.elastic_ip(public_ip)
        if "NetworkInterfaceId" not in found:
            return None
        return found["NetworkInterfaceId"], found["PrivateIpAddress"]

    def associate(self, public_ip: str, eni: str, private_ip: str | None = None) -> None:
        """Associate an Elastic IP with an interface, even if it is associated already."""
        more = {"PrivateIpAddress": private_ip} if private_ip else {}
        allocation = self.elastic_ip(public_ip)["AllocationId"]
        self.call("AssociateAddress", AllocationId=allocation, NetworkInterfaceId=eni, **more)

    def disassociate(self, public_ip: str) -> None:
        if self.elastic_ip_target(public_ip):
            self.call("DisassociateAddress", PublicIp=public_ip)

    # --- secondary addresses ---

    def interface_of(self, address: str) -> str | None:
        """Return the interface that has a private address."""
        six = ":" in address
        name = "ipv6-addresses.ipv6-address" if six else "addresses.private-ip-address"
        filters = [{"Name": name, "Values": [address]}]
        found = self.call("DescribeNetworkInterfaces", Filters=filters)["NetworkInterfaces"]
        return found[0]["NetworkInterfaceId"] if found else None

    def unassign(self, addresses: Iterable[str]) -> None:
        """Unassign addresses from the interfaces that have them."""
        for address in addresses:
            eni = self.interface_of(address)
            if eni and ":" in address:
                self.call("UnassignIpv6Addresses", NetworkInterfaceId=eni, Ipv6Addresses=[address])
            elif eni:
                options = {"NetworkInterfaceId": eni, "PrivateIpAddresses": [address]}
                self.call("UnassignPrivateIpAddresses", **options)

    def assign(self, eni: str, *addresses: str) -> None:
        """Assign addresses to an interface, even if others have them."""
        self.unassign(addresses)
        for address in addresses:
            if ":" in address:
                self.call("AssignIpv6Addresses", NetworkInterfaceId=eni, Ipv6Addresses=[address])
            else:
                options = {"NetworkInterfaceId": eni, "PrivateIpAddresses": [address]}
                self.call("AssignPrivateIpAddresses", **options)
