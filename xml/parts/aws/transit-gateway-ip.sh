# SPDX-License-Identifier: GPL-2.0-or-later
tables='' gateway_tables=''
for destination in $transit_gateway_ip; do
    take "$first"
    route_in_vpc "$network" "$destination" --network-interface-id "$eni"
    for entry in $transit_gateways; do
        use_region "${entry%=*}"
        route_in_gateway "${entry#*=}" "$destination" moving
    done
done
allow 'ec2:DescribeTransitGatewayRouteTables ec2:DescribeTransitGatewayAttachments
    ec2:DescribeTransitGatewayPeeringAttachments ec2:SearchTransitGatewayRoutes' '*'
allow ec2:ReplaceRoute "$tables"
allow ec2:ReplaceTransitGatewayRoute "$gateway_tables"
