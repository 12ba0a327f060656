# SPDX-License-Identifier: GPL-2.0-or-later
with_length() {
    case $1 in */*) echo "$1" ;; *:*) echo "$1/128" ;; *) echo "$1/32" ;; esac
}

# route_in_vpc VPC DESTINATION OPTION TARGET: create the missing routes, and add the tables to $tables.
tables=''
route_in_vpc() {
    cidr=$(with_length "$2")
    case $cidr in *:*) option=--destination-ipv6-cidr-block ;; *) option=--destination-cidr-block ;; esac
    found=$(aws ec2 describe-route-tables --filters "Name=vpc-id,Values=$1" --query "
        RouteTables[?!(Associations[?GatewayId])].join('=', [RouteTableId,
        Routes[?(DestinationCidrBlock=='$cidr' || DestinationIpv6CidrBlock=='$cidr') && State=='active'] | [0] |
        (NetworkInterfaceId || TransitGatewayId || NatGatewayId || GatewayId || VpcPeeringConnectionId || State || 'none')])")
    if [ -n "$route_tables" ] && [ "$3" = --network-interface-id ]; then
        all=$found found=''
        for table in $route_tables; do
            found="$found $table=$(value_of "$table" "$all")"
        done
    fi
    next_hop=$4
    for table in $found; do
        [ -n "${table#*=}" ] || fail "${table%=*} is no route table of $1; correct --route-tables"
        # In a later run, the other routes show which node or which region is active.
        case ${table#*=} in eni-* | tgw-*) next_hop=${table#*=} ;; esac
        # The cluster of another region may have the address already.
        case $ticket:$3:${table#*=} in yes:--transit-gateway-id:eni-*) continue ;; esac
        echo "$interfaces none $transit_gateway $transit_gateways" | grep -qw -- "${table#*=}" ||
            fail "${table%=*} leads $cidr to ${table#*=}, which is no node; choose another address, or delete that route"
    done
    case $next_hop in eni-*) via=--network-interface-id ;; *) via=--transit-gateway-id ;; esac
    for table in $found; do
        [ "${table#*=}" != none ] || change ec2 create-route --route-table-id "${table%=*}" "$option" "$cidr" "$via" "$next_hop"
        tables="$tables $(arn "route-table/${table%=*}")"
    done
}

allow 'ec2:DescribeRouteTables ec2:DescribeNetworkInterfaces' '*'
prepared=''
for member in $members; do
    take "$member"
    if ! echo "$prepared" | grep -qw "$network"; then
        for destination in $(value_of "$at" "$region_ips" "$routed"); do
            route_in_vpc "$network" "$destination" --network-interface-id "$eni"
        done
    fi
    prepared="$prepared $network"
    change ec2 modify-network-interface-attribute --network-interface-id "$eni" --no-source-dest-check
done
[ -z "$tables" ] || allow ec2:ReplaceRoute "$tables"
allow ec2:ModifyNetworkInterfaceAttribute "$(arns_of_nodes network-interface)"
