# SPDX-License-Identifier: GPL-2.0-or-later
"""VPC routes that moto 5.2.5 lacks: propagated ones, and those from prefix lists to interfaces.

The static routes of a gateway's VPN connections are propagated to each route table that has
propagation enabled. A static route to the same destination takes precedence.
"""

from collections.abc import Callable, Iterator
from typing import Any

from moto.core.responses import ActionResult, EmptyResult
from moto.ec2.models.route_tables import Route, RouteBackend, RouteTable
from moto.ec2.models.vpn_connections import VPNConnection
from moto.ec2.responses import EC2Response
from moto.ec2.utils import generate_route_id

from lab.aws.errors import AwsError

PROPAGATED = "EnableVgwRoutePropagation"


def _propagating(table: RouteTable) -> list[str]:
    """Return the gateways that propagate routes into a table, which moto's tables do not store."""
    return table.__dict__.setdefault("_propagating", [])


def _propagated(table: RouteTable) -> Iterator[Route]:
    backend = table.ec2_backend
    for gateway_id in _propagating(table):
        gateway = backend.get_vpn_gateway(gateway_id)
        if not _is_attached(gateway, table):
            continue
        for connection in backend.vpn_connections.values():
            if connection.vpn_gateway_id == gateway_id and connection.state == "available":
                for item in _static_routes(connection):
                    route = Route(table, item["DestinationCidrBlock"], None, gateway=gateway)
                    route.propagated = True
                    yield route


def _is_attached(gateway: Any, table: RouteTable) -> bool:
    attachment = gateway.attachments.get(table.vpc_id)
    return attachment is not None and attachment.state == "attached"


def _static_routes(connection: VPNConnection) -> list[dict[str, str]]:
    return connection.__dict__.setdefault("routes", [])


def _routes(table: RouteTable) -> list[Route]:
    """Return all routes of a table. Static routes are last, so that a dictionary by destination
    keeps them.
    """
    return [*_propagated(table), *table._routes.values()]


def _origin(original: Any) -> property:
    return property(
        lambda route: PROPAGATED if getattr(route, "propagated", False) else original.fget(route)
    )


def _create_route(original: Callable[..., Route]) -> Callable[..., Route]:
    def create_route(
        backend: Any,
        route_table_id: str,
        destination_cidr_block: str | None,
        destination_ipv6_cidr_block: str | None = None,
        destination_prefix_list_id: str | None = None,
        **target: Any,
    ) -> Route:
        """Store the prefix list of a route to a network interface, which moto drops."""
        wanted = (destination_cidr_block, destination_ipv6_cidr_block, destination_prefix_list_id)
        route = original(backend, route_table_id, *wanted, **target)
        if destination_prefix_list_id is not None:
            del route.route_table._routes[route.id]
            route.id = generate_route_id(route_table_id, None, None, destination_prefix_list_id)
            route.destination_prefix_list = backend.managed_prefix_lists[destination_prefix_list_id]
            route.route_table._routes[route.id] = route
        return route

    return create_route


def networks(route: Route) -> list[str]:
    """Return the destinations of a route: one, or those of its prefix list."""
    prefix_list = route.destination_prefix_list
    if prefix_list is None:
        return [route.destination_cidr_block or route.destination_ipv6_cidr_block]
    entries = prefix_list.entries.get(prefix_list.version) or []
    return [entry["Cidr"] for entry in entries]


# The actions.


def _enable(response: EC2Response) -> ActionResult:
    backend = response.ec2_backend
    table = backend.get_route_table(response._get_param("RouteTableId"))
    gateway = backend.get_vpn_gateway(response._get_param("GatewayId"))
    if not _is_attached(gateway, table):
        text = f"resource {gateway.id} is not attached to {table.vpc_id}"
        raise AwsError("Gateway.NotAttached", text)
    if gateway.id not in _propagating(table):
        _propagating(table).append(gateway.id)
    return EmptyResult()


def _disable(response: EC2Response) -> ActionResult:
    table = response.ec2_backend.get_route_table(response._get_param("RouteTableId"))
    gateway_id = response._get_param("GatewayId")
    if gateway_id in _propagating(table):
        _propagating(table).remove(gateway_id)
    return EmptyResult()


def _connection(response: EC2Response) -> VPNConnection:
    wanted = response._get_param("VpnConnectionId")
    connection = response.ec2_backend.vpn_connections.get(wanted)
    if connection is None:
        text = f"The vpnConnection ID '{wanted}' does not exist"
        raise AwsError("InvalidVpnConnectionID.NotFound", text)
    return connection


def _create(response: EC2Response) -> ActionResult:
    item = {
        "DestinationCidrBlock": response._get_param("DestinationCidrBlock"),
        "State": "available",
    }
    routes = _static_routes(_connection(response))
    if item not in routes:
        routes.append(item)
    return EmptyResult()


def _delete(response: EC2Response) -> ActionResult:
    routes = _static_routes(_connection(response))
    wanted = response._get_param("DestinationCidrBlock")
    routes[:] = [item for item in routes if item["DestinationCidrBlock"] != wanted]
    return EmptyResult()


_ACTIONS: dict[str, Callable[[EC2Response], ActionResult]] = {
    "create_vpn_connection_route": _create,
    "delete_vpn_connection_route": _delete,
    "disable_vgw_route_propagation": _disable,
    "enable_vgw_route_propagation": _enable,
}


def install() -> None:
    """Extend moto's route tables in this process; repeated calls have no effect."""
    if RouteTable.routes.fget is _routes:
        return
    Route.origin = _origin(Route.origin)
    RouteBackend.create_route = _create_route(RouteBackend.create_route)
    RouteTable.routes = property(_routes)
    RouteTable.propagating_vgws = property(
        lambda table: [{"GatewayId": gateway_id} for gateway_id in _propagating(table)]
    )
    for name, function in _ACTIONS.items():
        setattr(EC2Response, name, function)
