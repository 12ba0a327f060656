# SPDX-License-Identifier: GPL-2.0-or-later
# Transit Gateways. The address gets routes only where the network already connects the clients with the nodes.
#   named_gateways  ID REGION fixed|moving
#   gateways        ID OWNER
#   attachments     ID GATEWAY TYPE RESOURCE OWNER TABLE
#   entrances       ATTACHMENT GATEWAY VPC SUBNET,...
#   unreachable     DESTINATION NETWORK
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

# read_gateway_table TABLE GATEWAY
read_gateway_table() {
    once table "$1" || return 0
    put tables "$1" "$2" "$account" "$at" 0
    fetch_unless InvalidRouteTableID.NotFound "[['truncated', '$1', AdditionalRoutesAvailable], Routes[].['routes', '^',
        DestinationCidrBlock || PrefixListId, TransitGatewayAttachments[0].TransitGatewayAttachmentId || 'nowhere', State, Type, 'None']]" \
        ec2 search-transit-gateway-routes --transit-gateway-route-table-id "$1" --filters Name=state,Values=active,blackhole
    [ "$(pick 2 truncated "$1")" != True ] || is_adopted "$1" ||
        refuse "EC2 lists only 1000 routes of $1. If none of the others leads to the address or to clients: --adopt $1"
    read_prefix_lists "$1"
}

# Only the owner of a gateway sees its tables.
read_gateway() (
    once gateway "$1" || exit 0
    fetch "TransitGateways[].['gateways', TransitGatewayId, OwnerId]" ec2 describe-transit-gateways --filters "Name=transit-gateway-id,Values=$1"
    has gateways "$1" "$account" || exit 0
    fetch "TransitGatewayAttachments[].['attachments', TransitGatewayAttachmentId, TransitGatewayId, ResourceType, ResourceId,
        ResourceOwnerId, Association.TransitGatewayRouteTableId]" \
        ec2 describe-transit-gateway-attachments --filters "Name=transit-gateway-id,Values=$1" Name=state,Values=available,modifying
    fetch "TransitGatewayRouteTables[?State=='available'].['gateway_tables', TransitGatewayRouteTableId, '$1']" \
        ec2 describe-transit-gateway-route-tables --filters "Name=transit-gateway-id,Values=$1"
    for table in $(pick 1 gateway_tables _ "$1"); do read_gateway_table "$table" "$1"; done
)

read_entrances() {
    ! once entrances "$at" || fetch "TransitGatewayVpcAttachments[].['entrances', TransitGatewayAttachmentId, TransitGatewayId, VpcId,
        join(',', SubnetIds || [''])]" ec2 describe-transit-gateway-vpc-attachments --filters Name=state,Values=available,modifying
}

read_named_gateways() (
    [ -z "$transit_gateway" ] || [ -z "$ip" ] || put named_gateways "$transit_gateway" "$(value_of "${nodes%%=*}" "$regions" "$region")" fixed
    [ -z "$transit_gateway_ip" ] || for entry in $transit_gateways; do put named_gateways "${entry#*=}" "${entry%=*}" moving; done
    rows named_gateways | while read -r gateway at _; do
        read_network
        read_subnets
        read_entrances
        read_gateway "$gateway"
        if [ "$mode" = remove ] && has gateways "$gateway" && ! has gateways "$gateway" "$account"; then
            ask "$(pick 2 gateways "$gateway")" "Delete the routes for $(words "$ip $transit_gateway_ip" | joined ' ') from the tables of $gateway${ticket:+, unless the other site still has $name}."
        fi
    done
)

# The VPC may have the nodes of the other region's cluster.
is_other_site() {
    [ -n "$ticket" ] && has entrances _ _ "$1" && ! has vpcs "$1" _ "$region" &&
        { [ -z "$remote_nodes" ] || is_inside "$remote_nodes" "$(pick 2 blocks "$1")"; }
}

# With a ticket, the clusters of two regions share the routes of this destination.
is_for_both_sites() { [ -n "$ticket" ] && among "${1%/*}" "$transit_gateway_ip"; }

# far_holders DESTINATION: print the live interfaces at the other site to which an address leads.
far_holders() {
    rows routes _ "$1" _ active | while read -r table _ target _; do
        if [ "${target%%-*}" = eni ] && is_other_site "$(first 2 tables "$table")"; then echo "$target"; fi
    done | sort -u
}

# Without remote-nodes, only a mark tells the other site from another team that uses the address.
check_other_site() {
    [ -n "$remote_nodes" ] || for eni in $(far_holders "$1"); do
        is_adopted "$eni" || among "$name" "$(pick 3 marks "$eni" node | cut -d : -f 2)" ||
            refuse "$1 leads to $eni, which is not tagged as a node of $name; choose another address. If it is a node of the other site: --adopt $eni"
    done
}

# is_on_gateway_path VPC|GATEWAY DESTINATION TARGET: such a route leads an address towards a node.
is_on_gateway_path() (
    case $2 in *.*/32 | */128) ;; *) exit 1 ;; esac
    behind=$(first 4 attachments "$3" "$1")
    ! has homes "$behind" || exit 0
    if among "${2%/*}" "$transit_gateway_ip"; then
        has named_gateways "$3" || has named_gateways "$behind" || is_other_site "$behind" || { [ "${3%%-*}" = eni ] && is_other_site "$1"; }
    else
        has named_gateways "$3" _ fixed && ! has homes "$1"
    fi
)

# client_attachments 'TABLE ...' 'NETWORK ...': print the attachments to which these tables send answers for the networks.
client_attachments() {
    for table in $1; do
        rows routes "$table" | matching inside 2 "$2"
        for network in $2; do best_route "$table" "$network"; done
    done | awk '$4 == "active" { print $3 }' | sort -u
}

# reaches_nodes TABLE 'TARGET ...': the table sends packets for a node to one of the targets. Another table isolates
# its users from the nodes, or leads through a firewall, which a new route would bypass.
reaches_nodes() (
    ! is_adopted "$1" || exit 0
    for address in $(pick 7 nodes) $remote_nodes; do
        ! among "$(next_hop "$1" "$address")" "$2" || exit 0
    done
    note "$1 gets no route, because it has no direct route to the nodes. If its clients need one: --adopt $1"
    exit 1
)

# want_client_routes VPC: lead $destination to $gateway.
want_client_routes() (
    target=$(current_target "$1" "$destination")
    if has homes "$1" || { [ "$motion" = moving ] && is_other_site "$1"; }; then
        [ "$motion" = moving ] || exit 0
        [ -n "$target" ] || [ "$1" != "$active" ] || target=$(any_node "$1" service)
        choose_home_tables "$1" "$served"
        ! has homes "$1" || check_other_tables "$1" "$destination"
        for table in $chosen; do want_route "$table" "$destination" "${target:-$gateway}" "$gateway"; done
        exit 0
    fi
    for table in $(words "$(serving_tables "$1" "$served")"); do
        read_prefix_lists "$table"
        # A summary route is enough, but transit-gateway-vip recognizes its clients by their routes.
        if [ "$motion $(next_hop "$table" "$destination")" = "fixed $gateway" ] && ! has routes "$table" "$destination"; then continue; fi
        if has routes "$table" "$destination" || reaches_nodes "$table" "$gateway"; then want_route "$table" "$destination" "$gateway" "$gateway"; fi
    done
)

# want_behind ATTACHMENT: bring the packets of its clients to the gateway.
want_behind() {
    rows attachments "$1" "$gateway" | while read -r _ _ type resource owner _; do
        case $type in
        vpc)
            if has vpcs "$resource"; then
                want_client_routes "$resource"
            else
                ask "$owner" "Route $destination to $gateway in the tables of $resource that have clients."
            fi
            ;;
        direct-connect-gateway) ask "$owner" "Add $destination to the allowed prefixes of the Direct Connect gateway $resource for $gateway. It advertises only those." ;;
        *peering) has named_gateways "$resource" _ "$motion" || ask "$owner" "Route $destination to $1 in the peered gateway $resource, and to that gateway in its VPCs." ;;
        *) note "The routers behind $resource must send $destination to $gateway. With BGP they learn the route; otherwise add it." ;;
        esac
    done
}

# find_unreachable 'TABLE ...': list the clients for which these tables have at most a default route, as while a link is down.
find_unreachable() (
    near=$(for id in $(pick 1 homes); do pick 2 blocks "$id"; done)
    far=$(for id in $(pick 4 attachments _ "$gateway" vpc); do pick 2 blocks "$id"; done | matching inside 1 "$served")
    known=$(for table in $1; do pick 2 routes "$table" _ _ active; done | sed '/\/0$/d')
    for network in $clients $remote_nodes $far; do
        [ -n "$(words "$known" | matching overlapping 1 "$network")" ] || is_inside "$network" "$near" || put unreachable "$destination" "$network"
    done
)

want_in_own_gateway() (
    # These attachments lead to nodes.
    inner=$(rows attachments _ "$gateway" | while read -r id _ _ resource _; do
        if has homes "$resource" || { [ "$motion" = moving ] && has named_gateways "$resource"; }; then echo "$id"; fi
    done)
    returning=$(for id in $inner; do pick 6 attachments "$id" "$gateway"; done)
    target=$({
        current_target "$gateway" "$destination"
        pick 1 attachments _ "$gateway" vpc "$active"
        [ "$motion" = fixed ] || for id in $(pick 1 attachments _ "$gateway" _ "$(first 2 entrances _ _ "$active")") \
            $(client_attachments "$(pick 1 tables _ "$gateway")" "$(first 2 blocks "$active")"); do ! among "$id" "$inner" || echo "$id"; done
    } | sed -n 1p)
    [ -n "$target" ] || { refuse "$gateway has no attachment that leads to $active; attach the VPC, or peer the gateways" && exit 0; }
    [ -z "$drops" ] || find_unreachable "$returning"
    outer=$(client_attachments "$returning" "$served $remote_nodes") mark=$target
    if [ "$motion" = moving ]; then outer=$(words "$inner $outer") mark=any; fi
    for id in $outer; do
        table=$(pick 6 attachments "$id" "$gateway")
        if [ "${table:-None}" = None ] || [ "$motion $id" = "fixed $target" ]; then continue; fi
        among "$id" "$inner" || has routes "$table" "$destination" || reaches_nodes "$table" "$inner" || continue
        ! once route "$name" "$table" "$destination" || want_route "$table" "$destination" "$target" "$mark"
        want_behind "$id"
    done
    for table in $(pick 1 tables _ "$gateway"); do
        ! is_adopted "$table" || want_route "$table" "$destination" "$target" "$mark"
    done
    [ "$motion" = fixed ] || exit 0
    [ -n "$(moved_tables "$gateway" "$destination")" ] || note "$gateway gets no route, because none of the clients $served is behind it."
    for network in $clients; do
        is_inside "$network" "$(pick 2 blocks "$active")" || [ -n "$(client_attachments "$returning" "$network")" ] ||
            note "The clients in $network are not served: $gateway has no route from the nodes to them. If they are behind it, add that, and run this again. Clients behind VPC peering need dns-name without ip."
    done
)

want_in_shared_gateway() (
    target=$(first 1 entrances _ "$gateway" "$active")
    [ -n "$target" ] || [ "$motion" = moving ] || refuse "$gateway of account $owner has no attachment of $active; attach the VPC"
    ask "$owner" "Check that no network behind $gateway uses $destination. Then, for each table of it that serves $served:"
    ask "$owner" "$(region='' place=tgw-rtb-ID items=$destination value=${target:-PEERING} && add_route)"
    ask "$owner" "Have the clients' networks route $destination to $gateway. A Direct Connect gateway needs it among its allowed prefixes."
    for network in $(pick 3 entrances _ "$gateway"); do want_client_routes "$network"; done
)

allow_gateway() (
    resources="$(arn 'transit-gateway-route-table/*' "$owner") $(arn 'transit-gateway-attachment/*' '*')"
    if [ "$owner" = "$account" ]; then
        resources=$(for table in $(moved_tables "$gateway" "$destination"); do arn "transit-gateway-route-table/$table"; done
            rows attachments _ "$gateway" | while read -r id _ type resource its _; do
                if has homes "$resource" || [ "$type" = peering ]; then arn "transit-gateway-attachment/$id" && arn "transit-gateway-attachment/$id" "$its"; fi
            done)
    fi
    set -- "${transit_gateway_role_arn:-$role_arn}" transit-gateway-role-arn "$owner"
    allow_through "$@" ec2:ReplaceTransitGatewayRoute "$resources"
    allow_through "$@" 'ec2:DescribeTransitGatewayRouteTables ec2:DescribeTransitGatewayAttachments
        ec2:DescribeTransitGatewayPeeringAttachments ec2:SearchTransitGatewayRoutes' '*'
    for network in $(pick 3 entrances _ "$gateway"); do allow_routes "$network" "$(moved_tables "$network" "$destination")"; done
)

want_gateways() {
    rows named_gateways | while read -r gateway at motion; do
        owner=$(pick 2 gateways "$gateway") served=${clients:-0.0.0.0/0} moved=$transit_gateway_ip
        [ -n "$owner" ] || { refuse "account $account sees no Transit Gateway $gateway in $at; correct the id, or have it shared" && continue; }
        [ "$motion" = moving ] || moved=$ip
        has homes _ "$at" || remember "region:$at"
        for address in $moved; do
            destination=$(with_length "$address")
            ! is_for_both_sites "$destination" || check_other_site "$destination"
            table=$(rows present route _ _ "$destination" | awk '$5 ~ /^eni-/ && !n++ { print $3 }')
            active=$(first 2 tables "$table" | grep . || first 4 nodes)
            if [ "$owner" = "$account" ]; then want_in_own_gateway; else want_in_shared_gateway; fi
            [ "$motion" = fixed ] || allow_gateway
        done
    done
    [ -z "$transit_gateway_ip" ] || for network in $(pick 1 homes); do
        [ -n "$(for gateway in $(pick 2 entrances _ _ "$network"); do rows named_gateways "$gateway" _ moving; done)" ] ||
            refuse "transit-gateways has no gateway to which $network is attached; add it"
    done
}
