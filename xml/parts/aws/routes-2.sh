# SPDX-License-Identifier: GPL-2.0-or-later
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
