# SPDX-License-Identifier: GPL-2.0-or-later
"""Corrections of EC2 in moto 5.2.5, and checks that moto lacks.

`install` corrects moto's models and answers. `check` refuses requests that EC2 refuses and moto
accepts. It runs before moto, because moto's ReplaceRoute removes the old target before it checks
the new one. Both use the parameter names of the EC2 Query API.
"""

import contextlib
import fnmatch
import ipaddress
import re
from collections.abc import Callable, Iterator
from typing import Any

import moto.ec2.models.instances
import moto.ec2.utils
from botocore.model import OperationModel, Shape
from moto.ec2.models.instances import Instance
from moto.ec2.models.route_tables import Route, RouteTable
from moto.ec2.responses import EC2Response

from lab.aws import instances, pages, security_groups, transit_gateways, vpcroutes
from lab.aws.errors import AwsError

Network = ipaddress.IPv4Network | ipaddress.IPv6Network

_TARGETS = (
    "CarrierGatewayId",
    "EgressOnlyInternetGatewayId",
    "GatewayId",
    "InstanceId",
    "LocalGatewayId",
    "NatGatewayId",
    "NetworkInterfaceId",
    "TransitGatewayId",
    "VpcEndpointId",
    "VpcPeeringConnectionId",
)
# Identifier parameters of the checked actions, with their prefix and their name in EC2's error
# codes.
_IDENTIFIERS = {
    "RouteTableId": ("rtb", "InvalidRouteTableId"),
    "NetworkInterfaceId": ("eni", "InvalidNetworkInterfaceId"),
    "InstanceId": ("i", "InvalidInstanceID"),
    "VpcId": ("vpc", "InvalidVpcID"),
    "TransitGatewayId": ("tgw", "InvalidTransitGatewayID"),
    "TransitGatewayIds": ("tgw", "InvalidTransitGatewayID"),
    "TransitGatewayRouteTableId": ("tgw-rtb", "InvalidRouteTableId"),
    "TransitGatewayRouteTableIds": ("tgw-rtb", "InvalidRouteTableId"),
    "TransitGatewayAttachmentId": ("tgw-attach", "InvalidTransitGatewayAttachmentID"),
    "TransitGatewayAttachmentIds": ("tgw-attach", "InvalidTransitGatewayAttachmentID"),
}
_TAG_LENGTHS = {"Key": 128, "Value": 256}
# Paged actions: the list in the answer, the smallest and largest page, and the ids that exclude
# paging.
_PAGED: dict[str, tuple[Any, ...]] = {
    "describe_route_tables": ("RouteTables", 5, 100),
    "describe_network_interfaces": ("NetworkInterfaces", 5, 1000, "NetworkInterfaceIds"),
    "describe_vpcs": ("Vpcs", 5, 1000),
    "describe_subnets": ("Subnets", 5, 1000),
}


# Corrections of moto's models.


def destination(route: Route) -> str:
    """Return the destination of a route: IPv4, IPv6 or a prefix list."""
    return (
        route.destination_cidr_block
        or route.destination_ipv6_cidr_block
        or route.destination_prefix_list_id
    )


def target(route: Route) -> str | None:
    """Return the id of a route's target, or "local"."""
    for value in (
        route.network_interface_id,
        route.instance_id,
        route.gateway_id,
        route.nat_gateway_id,
        route.transit_gateway_id,
        route.vpc_peering_connection_id,
        route.egress_only_internet_gateway_id,
        route.carrier_gateway_id,
    ):
        if value:
            return value
    return None


def _interface(route: Route) -> Any:
    """Return the ENI of a route; a route to an instance uses its primary ENI."""
    if route.interface is not None:
        return route.interface
    return route.instance.nics.get(0) if route.instance is not None else None


def _network_interface_id(route: Route) -> str | None:
    interface = _interface(route)
    return interface.id if interface is not None else None


def _instance_id(route: Route) -> str | None:
    interface = _interface(route)
    if interface is not None:
        return interface.instance.id if interface.instance is not None else None
    return route.instance.id if route.instance is not None else None


def _instance_owner_id(route: Route) -> str | None:
    return route.route_table.ec2_backend.account_id if _instance_id(route) else None


def _state(route: Route) -> str:
    """Return the state of a route. EC2 reports "blackhole" when the ENI is deleted or detached, its
    instance is not running, the VPC is not attached to the Transit Gateway, or the peering is gone.
    """
    table = route.route_table
    if route.vpc_pcx is not None:
        return "active" if route.vpc_pcx.status["Code"] == "active" else "blackhole"
    if route.transit_gateway is not None:
        attachment = transit_gateways.attached(
            table.ec2_backend, table.vpc_id, route.transit_gateway.id
        )
        return "active" if attachment is not None else "blackhole"
    interface = _interface(route)
    if interface is not None:
        attached = interface.instance
        present = interface.id in interface.ec2_backend.enis
        if not present or attached is None or attached.state in ("stopped", "terminated"):
            return "blackhole"
    elif route.instance is not None:
        return "blackhole"
    return "active"


def _route_filter(name: str) -> Callable[[Route], str | None] | None:
    attribute = {
        "route.destination-cidr-block": "destination_cidr_block",
        "route.destination-ipv6-cidr-block": "destination_ipv6_cidr_block",
        "route.destination-prefix-list-id": "destination_prefix_list_id",
        "route.egress-only-internet-gateway-id": "egress_only_internet_gateway_id",
        "route.instance-id": "instance_id",
        "route.origin": "origin",
        "route.state": "state",
    }.get(name)
    return (lambda route: getattr(route, attribute)) if attribute else None


def _table_filters(
    original: Callable[[RouteTable, str, str | None], Any],
) -> Callable[[RouteTable, str, str | None], Any]:
    def get_filter_value(
        table: RouteTable, filter_name: str, method_name: str | None = None
    ) -> Any:
        value = _route_filter(filter_name)
        if value is not None:
            return [item for item in map(value, table.routes) if item]
        if filter_name == "association.gateway-id":
            return [item for item in table._associations.values() if item.startswith("igw-")]
        return original(table, filter_name, method_name)

    return get_filter_value


def _filter_matching(
    original: Callable[[Any, str, Any], bool],
) -> Callable[[Any, str, Any], bool]:
    def is_filter_matching(thing: Any, name: str, wanted: Any) -> bool:
        """Return whether any value of an object matches any value of the filter, as on EC2.

        moto requires all values of the object to match.
        """
        values = thing.get_filter_value(name)
        if isinstance(values, list) and isinstance(wanted, list):
            return any(fnmatch.fnmatchcase(str(v), pattern) for v in values for pattern in wanted)
        return original(thing, name, wanted)

    return is_filter_matching


def _instance_check(instance: Instance) -> bool:
    """Return an instance's source/destination check, which is that of its primary interface."""
    primary = instance.__dict__.get("nics", {}).get(0)
    return bool(primary.source_dest_check) if primary is not None else True


def _set_instance_check(instance: Instance, value: bool | str) -> None:
    primary = instance.__dict__.get("nics", {}).get(0)
    if primary is not None:
        primary.source_dest_check = value in (True, "true")


def install() -> None:
    """Correct moto's models in this process; repeated calls have no effect."""
    if getattr(Route, "instance_owner_id", None) is not None:
        return
    Route.network_interface_id = property(_network_interface_id)
    Route.instance_id = property(_instance_id)
    Route.instance_owner_id = property(_instance_owner_id)
    Route.state = property(_state)
    RouteTable.get_filter_value = _table_filters(RouteTable.get_filter_value)
    moto.ec2.utils.is_filter_matching = _filter_matching(moto.ec2.utils.is_filter_matching)
    Instance.source_dest_check = property(_instance_check, _set_instance_check)
    instances.install()
    vpcroutes.install()
    EC2Response.describe_instances = pages.describe_instances
    for name, options in _PAGED.items():
        setattr(EC2Response, name, pages.paged(getattr(EC2Response, name), *options))


# Checks that moto lacks: parameters against EC2's service model.


def _serialized_name(name: str, shape: Shape) -> str:
    """Return the name of a structure's member in an EC2 query (botocore's serializer, class
    EC2).
    """
    own = shape.serialization.get("queryName")
    if own:
        return own
    location = shape.serialization.get("name", name)
    return location[0].upper() + location[1:]


def _walk(shape: Shape, parts: list[str]) -> Shape | None:
    """Return the shape of a parameter name such as Filter.1.Value.2; None if there is none."""
    for part in parts:
        if shape.type_name == "structure":
            members = {_serialized_name(n, s): s for n, s in shape.members.items()}
            if part not in members:
                return None
            shape = members[part]
        elif shape.type_name == "list" and part.isdigit():
            shape = shape.member
        else:
            return None
    return shape


def validate(operation: OperationModel, params: dict[str, str]) -> None:
    """Refuse unknown and missing parameters and values of the wrong type, as EC2 does."""
    shape = operation.input_shape
    for name, value in params.items():
        if name in ("Action", "Version"):
            continue
        leaf = _walk(shape, name.split(".")) if shape is not None else None
        if leaf is None:
            raise AwsError("UnknownParameter", f"The parameter {name} is not recognized")
        kind = leaf.type_name
        if kind == "boolean" and value not in ("true", "false"):
            message = (
                f"Value ({value}) for parameter {name} is invalid. Expected 'true' or 'false'."
            )
            raise AwsError("InvalidParameterValue", message)
        if kind in ("integer", "long") and not re.fullmatch(r"-?\d+", value):
            message = f"Value ({value}) for parameter {name} is invalid. Expected an integer."
            raise AwsError("InvalidParameterValue", message)
    for member in shape.required_members if shape is not None else []:
        name = _serialized_name(member, shape.members[member])
        if not any(key == name or key.startswith(name + ".") for key in params):
            message = f"The request must contain the parameter {name}"
            raise AwsError("MissingParameter", message)
    for name, value in params.items():
        prefix, code = _IDENTIFIERS.get(re.sub(r"\.\d+$", "", name), (None, None))
        if prefix and not re.fullmatch(rf"{prefix}-([0-9a-f]{{8}}|[0-9a-f]{{17}})", value):
            message = f'Invalid id: "{value}" (expecting "{prefix}-...")'
            raise AwsError(f"{code}.Malformed", message)


# Checks that moto lacks: routes.


def cidr_block(
    name: str, text: str, kind: Callable[..., Network] = ipaddress.ip_network
) -> Network:
    """Return the CIDR block of a parameter without host bits, as EC2 does. Raises AwsError."""
    try:
        if "/" not in text:
            raise ValueError(text)
        return kind(text, strict=False)
    except ValueError:
        message = f"Value ({text}) for parameter {name[0].lower()}{name[1:]} is invalid. "
        message += "This is not a valid CIDR block."
        raise AwsError("InvalidParameterValue", message) from None


def _network(params: dict[str, str]) -> Network | None:
    """Return the destination of a route request, and replace the parameter by its canonical form as
    EC2 does.
    """
    given = [
        name
        for name in ("DestinationCidrBlock", "DestinationIpv6CidrBlock", "DestinationPrefixListId")
        if name in params
    ]
    if len(given) != 1:
        message = "Exactly one of destinationCidrBlock, destinationIpv6CidrBlock and "
        message += "destinationPrefixListId should be provided."
        code = "InvalidParameterCombination" if given else "MissingParameter"
        raise AwsError(code, message)
    name = given[0]
    if name == "DestinationPrefixListId":
        return None
    kind = ipaddress.IPv6Network if "Ipv6" in name else ipaddress.IPv4Network
    network = cidr_block(name, params[name], kind)
    params[name] = str(network)
    return network


def with_one_interface(backend: Any, instance_id: str) -> Instance:
    """Return an instance that is used as the target of a route. Raises AwsError if it has several
    interfaces.
    """
    instance = backend.get_instance(instance_id)
    if len(instance.nics) != 1:
        message = f"There are multiple interfaces attached to instance '{instance_id}'. "
        message += "Please specify an interface ID for the operation instead."
        raise AwsError("InvalidInstanceID", message)
    return instance


def _check_target(backend: Any, table: RouteTable, params: dict[str, str]) -> None:
    targets = [name for name in _TARGETS if name in params]
    if len(targets) != 1:
        code = "InvalidParameterCombination" if targets else "MissingParameter"
        raise AwsError(code, "The request must contain exactly one target of the route")
    kind, value = targets[0], params[targets[0]]
    if kind == "NetworkInterfaceId":
        vpc = backend.get_network_interface(value).vpc_id
        what = "network interface"
    elif kind == "InstanceId":
        vpc, what = with_one_interface(backend, value).vpc_id, "instance"
    elif kind == "GatewayId" and value.startswith("igw-"):
        vpc, what = backend.get_internet_gateway(value).vpc.id, "network gateway"
    elif kind == "TransitGatewayId":
        # EC2 reports a missing gateway in the same way as one that the VPC is not attached to.
        if transit_gateways.attached(backend, table.vpc_id, value) is None:
            text = f"The transitGateway ID '{value}' does not exist."
            raise AwsError("InvalidTransitGatewayID.NotFound", text)
        return
    else:
        return
    if vpc != table.vpc_id:
        message = f"route table {table.id} and {what} {value} belong to different networks"
        raise AwsError("InvalidParameterValue", message)


def _check_destination(backend: Any, table: RouteTable, network: Network) -> None:
    """Refuse destinations inside the VPC unless they are a whole subnet."""
    vpc = backend.get_vpc(table.vpc_id)
    ipv6 = network.version == 6
    items = vpc.get_cidr_block_association_set(ipv6=ipv6)
    blocks = [ipaddress.ip_network(item["cidr_block"]) for item in items]
    if not any(
        block.prefixlen <= network.prefixlen and block.overlaps(network) for block in blocks
    ):
        return
    subnets = [subnet for zone in backend.subnets.values() for subnet in zone.values()]
    for subnet in subnets:
        if subnet.vpc_id != table.vpc_id:
            continue
        own = [subnet.cidr_block]
        if ipv6:
            own = [i["ipv6CidrBlock"] for i in subnet.ipv6_cidr_block_associations.values()]
        if str(network) in own:
            return
    message = "Route destination doesn't match any subnet CIDR blocks."
    raise AwsError("InvalidParameterValue", message)


def _check_route(backend: Any, params: dict[str, str]) -> RouteTable:
    table = backend.get_route_table(params["RouteTableId"])
    network = _network(params)
    prefix_list = params.get("DestinationPrefixListId")
    if prefix_list is not None and prefix_list not in backend.managed_prefix_lists:
        message = f"The prefix list ID '{prefix_list}' does not exist"
        raise AwsError("InvalidPrefixListID.NotFound", message)
    _check_target(backend, table, params)
    if network is not None:
        _check_destination(backend, table, network)
    return table


def _replace_route(backend: Any, params: dict[str, str]) -> None:
    _check_route(backend, params)


def _create_route(backend: Any, params: dict[str, str]) -> None:
    table = _check_route(backend, params)
    wanted = next(value for name, value in params.items() if name.startswith("Destination"))
    if any(destination(route) == wanted for route in table._routes.values()):
        raise AwsError("RouteAlreadyExists", f"The route identified by {wanted} already exists.")


def _delete_route(backend: Any, params: dict[str, str]) -> None:
    table = backend.get_route_table(params["RouteTableId"])
    network = _network(params)
    for route in table.routes:
        if route.local and destination(route) == str(network):
            message = f"cannot remove local route {network} in route table {table.id}"
            raise AwsError("InvalidParameterValue", message)


def _delete_interface(backend: Any, params: dict[str, str]) -> None:
    interface = backend.get_network_interface(params["NetworkInterfaceId"])
    if interface.instance is not None:
        message = f"Network interface '{interface.id}' is currently in use."
        raise AwsError("InvalidParameterValue", message)


def _detach_interface(backend: Any, params: dict[str, str]) -> None:
    for interface in backend.enis.values():
        if interface.attachment_id == params["AttachmentId"] and interface.device_index == 0:
            message = "The network interface at device index 0 cannot be detached."
            raise AwsError("OperationNotPermitted", message)


def _modify_instance(backend: Any, params: dict[str, str]) -> None:
    if "SourceDestCheck.Value" in params or params.get("Attribute") == "sourceDestCheck":
        with_one_interface(backend, params["InstanceId"])


def _check_tags(params: dict[str, str]) -> None:
    for name, value in params.items():
        found = re.search(r"\bTag\.\d+\.(Key|Value)$", name)
        if found and len(value) > (limit := _TAG_LENGTHS[found[1]]):
            message = f"Tag {found[1].lower()} exceeds the maximum length of {limit} characters"
            raise AwsError("InvalidParameterValue", message)


_CHECKS: dict[str, Callable[[Any, dict[str, str]], None]] = {
    "ReplaceRoute": _replace_route,
    "CreateRoute": _create_route,
    "DeleteRoute": _delete_route,
    "DeleteNetworkInterface": _delete_interface,
    "DetachNetworkInterface": _detach_interface,
    "ModifyInstanceAttribute": _modify_instance,
    **security_groups.CHECKS,
}


def check(backend: Any, action: str, params: dict[str, str]) -> None:
    """Refuse invalid requests as EC2 does; may replace values in `params` by canonical ones."""
    _check_tags(params)
    function = _CHECKS.get(action)
    if function is not None:
        function(backend, params)


def associate_ipv6(backend: Any, vpc_id: str, cidr6: str) -> None:
    """Add a given IPv6 block to a VPC. moto's AssociateVpcCidrBlock has no Ipv6CidrBlock and
    damages the VPC.
    """
    association = backend.associate_vpc_cidr_block(vpc_id, "", True)
    random_block, association["cidr_block"] = association["cidr_block"], cidr6
    for table in backend.route_tables.values():
        for key, route in list(table._routes.items()):
            if route.local and route.destination_ipv6_cidr_block == random_block:
                del table._routes[key]
                backend.create_route(table.id, None, destination_ipv6_cidr_block=cidr6, local=True)


@contextlib.contextmanager
def instance_id(wanted: str | None) -> Iterator[None]:
    """Set the id of the next instance, for a with statement; None lets moto choose it.

    The caller must prevent other instances from being created meanwhile.
    """
    if wanted is None:
        yield
        return
    genuine = moto.ec2.models.instances.random_instance_id
    moto.ec2.models.instances.random_instance_id = lambda: wanted
    try:
        yield
    finally:
        moto.ec2.models.instances.random_instance_id = genuine
