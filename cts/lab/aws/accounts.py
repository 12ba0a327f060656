# SPDX-License-Identifier: GPL-2.0-or-later
"""Resources that other accounts own and share with the lab's account.

The lab has the state of one account. A VPC or a Transit Gateway can be given to another account, as
if that account shared it by RAM, and an Elastic IP, as if a NAT gateway or a load balancer held it.
Machines and their interfaces stay with the lab's account.

Sources: VPC User Guide, "Responsibilities and permissions for owners and participants" (shared
subnets); Transit Gateways guide, "Transit gateway sharing considerations": only the owner may use
the APIs of route tables. A participant sees the gateway and the attachments of its own VPCs.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from moto.ec2.models.route_tables import RouteTable
from moto.ec2.models.subnets import Subnet
from moto.ec2.models.vpcs import VPC

from lab.aws import addresses
from lab.aws.errors import AwsError
from lab.aws.transit_gateways import Gateway


class Accounts:
    """The owners of shared resources; `home` is the machines' account, which owns everything
    else.
    """

    def __init__(self, home: str) -> None:
        self._home = home
        self._owners: dict[str, str] = {}

    def install(self) -> None:
        """Let the models in this process name their true owners."""

        def owner_of(attribute: str) -> property:
            return property(
                lambda item: self._owners.get(getattr(item, attribute), item.ec2_backend.account_id)
            )

        VPC.owner_id = Gateway.owner_id = owner_of("id")
        Subnet.owner_id = RouteTable.owner_id = owner_of("vpc_id")

    def give(self, resource: str, account: str | None) -> None:
        """Make another account the owner of a resource; None gives it back."""
        if account in (None, self._home):
            self._owners.pop(resource, None)
        else:
            self._owners[resource] = account

    def owner(self, resource: str) -> str:
        """Return the account that owns a resource."""
        return self._owners.get(resource, self._home)

    def owner_in(self, backend: Any, resource: str) -> str:
        """Return the account in the ARN of a resource: a route table has that of its VPC or gateway,
        and an attachment that of its VPC, or else of its gateway.
        """
        if (table := backend.route_tables.get(resource)) is not None:
            return self.owner(table.vpc_id)
        if (table := backend.transit_gateways_route_tables.get(resource)) is not None:
            return self.owner(table.gateway)
        if (attachment := backend.transit_gateway_attachments.get(resource)) is not None:
            joined = attachment.join.resource
            return self.owner(joined if joined in backend.vpcs else attachment.gateway)
        return self._home

    def _owners_of(self, backend: Any, action: str) -> dict[str, Callable[[Any], set[str]]]:
        """Return the lists of moto's backend, with the accounts that see an item of each."""

        def table(item: Any) -> set[str]:
            shared = any(eni.subnet.vpc_id == item.vpc_id for eni in backend.enis.values())
            explicit = any(name.startswith("subnet-") for name in item._associations.values())
            return {self.owner(item.vpc_id), *([self._home] if shared and explicit else [])}

        def attachment(item: Any) -> set[str]:
            return {self.owner(item.gateway), self.owner_in(backend, item.id)}

        if "TransitGateway" in action:
            return {
                "transit_gateways_route_tables": lambda item: {self.owner(item.gateway)},
                "transit_gateway_attachments": attachment,
            }
        # The state of a VPC's route depends on attachments, even if the account does not see them.
        return {
            "route_tables": table,
            "enis": lambda item: {self._home, self.owner(item.subnet.vpc_id)},
        }

    @contextmanager
    def view(self, backend: Any, account: str, action: str) -> Iterator[None]:
        """Restrict moto's EC2 backend to the resources an account sees, for a with statement that
        holds the cloud's lock.
        """
        if not self._owners and account == self._home:
            yield
            return
        seen_by = self._owners_of(backend, action)
        whole = {name: getattr(backend, name) for name in seen_by}
        shown = {
            name: {key: item for key, item in whole[name].items() if account in accounts(item)}
            for name, accounts in seen_by.items()
        }
        try:
            for name, items in shown.items():
                setattr(backend, name, items)
            yield
        finally:
            for name, items in whole.items():
                setattr(backend, name, items)

    def check_write(self, backend: Any, account: str, params: dict[str, str]) -> None:
        """Refuse to change another account's resource. EC2's code is documented for Elastic IPs
        only.
        """
        if not self._owners and account == self._home:
            return
        owners = []
        table = backend.route_tables.get(params.get("RouteTableId"))
        if table is not None:
            owners.append(self.owner(table.vpc_id))
        table = backend.transit_gateways_route_tables.get(params.get("TransitGatewayRouteTableId"))
        if table is not None:
            owners.append(self.owner(table.gateway))
        tagged = [value for name, value in params.items() if name.startswith("ResourceId.")]
        tables = {*backend.route_tables, *backend.transit_gateways_route_tables}
        owners += [self.owner_in(backend, resource) for resource in tagged if resource in tables]
        address = addresses.named(backend, params["Action"], params).get("AllocationId", "")
        if self._owners.get(address, account) != account:
            text = "You do not have permission to access the specified resource."
            raise AwsError("AuthFailure", text)
        if params.get("NetworkInterfaceId") in backend.enis and "RouteTableId" not in params:
            owners.append(self._home)
        if any(owner != account for owner in owners):
            text = "You are not authorized to perform this operation."
            raise AwsError("UnauthorizedOperation", text, 403)
