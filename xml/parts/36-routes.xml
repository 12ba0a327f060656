<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part if="has_routes" en="Routes" ja="ルート">
  <option name="route_tables" kind="route-table" argument="ID,..." en="The tables of the nodes' VPC that get routes. Default: all." ja="ルートを作成する、ノードの VPC のルートテーブル。既定値はすべて。"/>
  <set name="calls_aws" value="yes"/>
  <aws name="routes" value="{routed}" if="routed" en="The route tables lead these destinations to the active node." ja="ルートテーブルで稼働系ノードに向ける宛先。"/>
  <step of="aws" rank="30" uses="routed route_tables region_ips transit_gateways transit_gateway ticket" en="routes, and no source/destination check" ja="ルートの作成と、送信元/送信先チェックの無効化"><![CDATA[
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
]]></step>
  <step of="aws" rank="31" if="has_gateways"><![CDATA[
# route_in_gateway GATEWAY DESTINATION fixed|moving: lead its tables and its other VPCs towards the first node.
gateway_tables=''
home=$(take "$first" && echo "$network")
route_in_gateway() {
    attachments=$(aws ec2 describe-transit-gateway-attachments \
        --filters "Name=transit-gateway-id,Values=$1" Name=state,Values=available \
        --query "TransitGatewayAttachments[].join('=', [ResourceType=='vpc' && ResourceId || ResourceType, TransitGatewayAttachmentId])")
    next=$(value_of "$home" "$attachments")
    [ -n "$next" ] || [ "$3" = fixed ] || next=$(value_of peering "$attachments")
    [ -n "$next" ] || fail "$1 in $AWS_REGION has no attachment that leads to $home; attach the VPC, or peer the gateways"
    of_gateway=$(aws ec2 describe-transit-gateway-route-tables --filters "Name=transit-gateway-id,Values=$1" \
        --query 'TransitGatewayRouteTables[].TransitGatewayRouteTableId')
    for each in $of_gateway; do
        target=$(aws ec2 search-transit-gateway-routes --transit-gateway-route-table-id "$each" \
            --filters "Name=route-search.exact-match,Values=$(with_length "$2")" \
            --query 'Routes[].TransitGatewayAttachments[].TransitGatewayAttachmentId')
        [ "$3" = moving ] || [ "${target:-$next}" = "$next" ] ||
            fail "$each leads $2 to $target, not to $home; choose another address, or delete that route"
        [ -n "$target" ] || change ec2 create-transit-gateway-route --transit-gateway-route-table-id "$each" \
            --destination-cidr-block "$(with_length "$2")" --transit-gateway-attachment-id "$next"
        gateway_tables="$gateway_tables $(arn "transit-gateway-route-table/$each")"
    done
    for each in $attachments; do
        gateway_tables="$gateway_tables $(arn "transit-gateway-attachment/${each#*=}")"
        case $each in
        "$home"=*) ;;
        vpc-*) route_in_vpc "${each%=*}" "$2" --transit-gateway-id "$1" ;;
        esac
    done
}
]]></step>
</part>
