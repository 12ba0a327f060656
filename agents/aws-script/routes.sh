# SPDX-License-Identifier: GPL-2.0-or-later
# Routes, and the source/destination check. The script creates and deletes routes; only the cluster redirects them.
#   vpcs     ID OWNER REGION
#   blocks   VPC NETWORK
#   subnets  ID VPC NETWORK
#   tables   ID VPC|GATEWAY OWNER REGION TAGS
#   uses     TABLE SUBNET|main|gateway
#   routes   TABLE DESTINATION TARGET STATE ORIGIN INSTANCE
#   destinations  DESTINATION SERVICE
# The mark of a route has the target that it may have beside a node, or "any".
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

read_network() {
    once network "$at" || return 0
    fetch "Vpcs[].[['vpcs', VpcId, OwnerId, '$at'], CidrBlockAssociationSet[?CidrBlockState.State=='associated'].['blocks', '^', CidrBlock],
        Ipv6CidrBlockAssociationSet[?Ipv6CidrBlockState.State=='associated'].['blocks', '^', Ipv6CidrBlock]]" ec2 describe-vpcs
    fetch "RouteTables[].[['tables', RouteTableId, VpcId, OwnerId, '$at', length(Tags || '')],
        Associations[].['uses', '^', SubnetId || (Main && 'main') || 'gateway'],
        Routes[].['routes', '^', DestinationCidrBlock || DestinationIpv6CidrBlock || DestinationPrefixListId,
            NetworkInterfaceId || TransitGatewayId || NatGatewayId || VpcPeeringConnectionId || GatewayId || CoreNetworkArn ||
            LocalGatewayId || CarrierGatewayId || EgressOnlyInternetGatewayId, State, Origin, InstanceId]]" ec2 describe-route-tables
    read_marks
}

read_subnets() {
    ! once subnets "$at" || fetch "Subnets[].[['subnets', SubnetId, VpcId, CidrBlock],
        ['subnets', SubnetId, VpcId, Ipv6CidrBlockAssociationSet[0].Ipv6CidrBlock]]" ec2 describe-subnets
}

# Add a row for each network of the prefix lists in a table. The lists of gateway endpoints have only AWS's addresses.
read_prefix_lists() {
    rows routes "$1" | awk '$2 ~ /^pl-/ && $3 !~ /^vpce-/' | while read -r _ list target state _; do
        ! once list "$list" || try_fetch "Entries[].['entries', '$list', Cidr]" ec2 get-managed-prefix-list-entries --prefix-list-id "$list" ||
            is_adopted "$list" || refuse "the prefix list $list of $1 cannot be read. If it does not contain the address: --adopt $list"
        for network in $(pick 2 entries "$list"); do put routes "$1" "$network" "$target" "$state" list None; done
    done
}

# best_route TABLE NETWORK: print the route that packets take.
best_route() { rows routes "$1" | matching covering 2 "$2" | sed -n 1p; }
next_hop() { best_route "$@" | cut -d ' ' -f 3; }

# leads_to_node TARGET STATE INSTANCE: the interface of a terminated node is gone, and the agent takes its routes over.
leads_to_node() {
    has own_interfaces "$1" || is_former_node "$1" || { [ "${1%%-*} $2 $3" = 'eni blackhole None' ] && ! has interfaces "$1"; }
}

# shellcheck disable=SC2046 # a list
own_destinations() { with_length $(words "$routed $transit_gateway_ip $region_ips" | sed 's/.*=//'); }

list_destinations() { for destination in $(own_destinations); do put destinations "$destination" "$name"; done; }

# Another service of the cluster has this address as its booth-ip.
is_shared_booth() { words "$(other_users _ "booth:${1%/*}")" | grep -q "^$label:"; }

# Declare the routes of our destinations that lead where the cluster or aws.sh may have pointed them.
find_routes() (
    rows marks _ _ "$us" | while read -r table _ _ _ at; do
        case $table in tgw-rtb-*) read_gateway_table "$table" None ;; esac
    done
    # Only the service that has an address knows whether the other site needs its routes.
    named=$(own_destinations && for address in $(words "$adopted" | matching inside 1 '0.0.0.0/0 ::/0'); do
        has destinations "$(with_length "$address")" || with_length "$address"
    done)
    for destination in $(words "$named $(recall route)"); do
        rows routes _ "$destination" | while read -r table _ target state origin instance; do
            among "$origin" 'CreateRoute static' || continue
            at=$(first 4 tables "$table") holder=$(first 2 tables "$table") unmarked=kept
            if { has homes "$holder" && leads_to_node "$target" "$state" "$instance"; } || is_on_gateway_path "$holder" "$destination" "$target"; then
                ! among "$destination" "$named" || unmarked=$destination
            elif ! among "$(pick 4 marks "$table" "route:$destination" "$us")" "any $target"; then
                ! has marks "$table" "route:$destination" "$us" || note "The route of $table for $destination stays: somebody has pointed it to $target."
                continue
            fi
            if has homes "$holder" && ! among "$table" "${route_tables:-$table} $adopted"; then unmarked=kept; fi
            ! is_shared_booth "$destination" || unmarked=kept
            if [ "$unmarked" != kept ] && is_for_both_sites "$destination" && ! is_adopted both-sites && { [ -n "$drops$form" ] || ! is_adopted "$destination"; }; then
                unmarked=kept
                [ -z "$drops" ] || has marks "$table" "route:$destination" ||
                    note "The untagged routes for $destination stay, because the other site needs them too. Only when $name is gone from both, add both-sites to --adopt."
            fi
            if ! has tables "$table" _ "$account"; then
                [ "$mode $unmarked" != "remove $destination" ] || ask "$(first 3 tables "$table")" "Delete the route for $destination from $table."
                unmarked=kept
            fi
            have route "$table" "$destination" "$target" "$(owner_by_mark "$table" "route:$destination" "$unmarked")"
        done
    done
)

find_forwarding() (
    has_routes=$(values_of routed)$(values_of transit_gateway_ip)
    # Routes of other services, or of nobody, need the check off on each node.
    others=$(for eni in $(rows own_interfaces); do rows routes _ _ "$eni"; done | while read -r table destination _; do
        has present route _ "$table" "$destination" _ ours || echo "$destination"
    done | sort -u)
    unknown=$(for destination in $others; do has destinations "$destination" && ! is_shared_booth "$destination" || echo "$destination"; done)
    for destination in $unknown; do
        if [ -z "$drops" ] || has marks _ "route:$destination" || is_shared_booth "$destination"; then continue; fi
        # The check does not concern a service that has never had routes.
        [ -n "$has_routes" ] || pick 4 present grant _ _ _ _ ours | grep -q '^ec2:ReplaceRoute|' || continue
        users=$(services_with_policy | joined ' ')
        advice="If only $name had that address, this deletes its routes: --adopt $destination"
        [ -z "$users" ] || advice="Leave them while another service ($users) may have that address."
        note "Untagged routes lead $destination to the nodes, so the source/destination check stays off. $advice"
    done
    for eni in $(words "$(pick 5 nodes) $(our_marks _ forwarding | cut -d ' ' -f 1)"); do
        at=$(pick 7 interfaces "$eni" _ _ _ False) unmarked=kept
        [ -n "$at" ] || continue
        if [ -n "$has_routes" ] || is_adopted "$eni"; then unmarked=$eni; fi
        owner=$(owner_by_mark "$eni" forwarding "$unmarked")
        if [ -n "$unknown" ]; then owner=kept; elif [ -n "$others" ] && [ "$owner" = ours ]; then owner=$eni; fi
        have forwarding "$eni" - - "$owner"
    done
)

# check_cover TABLE DESTINATION: a new route must not take addresses away from a network that is in use.
check_cover() {
    read_prefix_lists "$1"
    best_route "$1" "$2" | while read -r _ network target state _; do
        case $target in
        local) refuse "$2 is inside $network, the network of $(first 2 tables "$1"); choose another address" && continue ;;
        tgw-attach-*)
            if has present route _ "$1" "$network" || has homes "$(first 4 attachments "$target")"; then continue; fi
            target="$target ($(first 4 attachments "$target"))"
            ;;
        tgw-*)
            # This is usually a summary route. The gateway knows which networks exist.
            read_gateway "$target"
            behind=$(first 6 attachments _ "$target" vpc "$(first 2 tables "$1")")
            if [ "${behind:-None}" != None ]; then
                ! once cover "$name" "$behind" "$2" || check_cover "$behind" "$2"
                continue
            fi
            if has named_gateways "$target"; then continue; fi
            target="$target of account $(pick 2 gateways "$target")"
            ;;
        esac
        if [ "$state" = active ] && [ "${network#*/}" != 0 ] && ! is_adopted "$network" && once covered "$2" "$network"; then
            refuse "$2 is part of $network, which $1 leads to $target; choose another address. If nothing there uses it: --adopt $network"
        fi
    done
}

# want_route TABLE DESTINATION TARGET MARK: TARGET is for a missing route.
want_route() (
    place=$1 items=$2 value=$(pick 5 present route _ "$1" "$2") owner=$(first 3 tables "$1")
    users=$(rivals "$1" "route:$2")
    claim "route:$2"
    # The services of a cluster share its booth site.
    [ -z "$users" ] || [ "${2%/*}" = "$booth_ip" ] || refuse "the route for $2 belongs to $users; choose another address"
    if [ -z "$value" ]; then
        value=$3 taken=$(first 3 routes "$1" "$2" _ _ CreateRoute)$(first 3 routes "$1" "$2" _ _ static)
        if [ -n "$taken" ]; then
            refuse "$1 leads $2 to $(with_owner "$taken"), not to a node; choose another address or table. Deleting that route would cut its clients off" && exit 0
        fi
        ! is_for_both_sites "$2" || put new_shared_routes "$2"
        check_cover "$1" "$2"
        [ "$owner" = "$account" ] || ask "$owner" "$(region='' && add_route)"
    elif [ "${1%%-*} ${value%%-*} ${4%%-*}" = 'rtb tgw tgw' ] && ! has named_gateways "$value"; then
        refuse "$1 leads $2 to the former gateway $value, and aws.sh redirects no route. This cuts its clients off until you have run aws.sh again:" \
            "aws ec2 replace-route --region $at --route-table-id $1 --$(destination_option) $2 --transit-gateway-id $4"
    fi
    put routed_tables "$1" "$2"
    [ "$owner" = "$account" ] || exit 0
    ! needs_mark "$1" "route:$2" route "$1" "$2" || want_mark "route:$2" "$1" "$4"
    want route "$1" "$2" "$value"
)

# serving_tables VPC 'NETWORK ...' ['SUBNET ...']: print the tables of the subnets in these networks, and of further ones.
serving_tables() (
    main=$(for table in $(pick 1 tables _ "$1"); do pick 1 uses "$table" main; done)
    for subnet in $(rows subnets _ "$1" | matching overlapping 3 "$2" | cut -d ' ' -f 1) ${3-}; do
        pick 1 uses _ "$subnet" | grep . || echo "$main"
    done
    for table in $adopted; do pick 1 tables "$table" "$1"; done
)

# choose_home_tables VPC 'NETWORK ...': set $chosen to the tables that carry the packets of these clients, and of the nodes.
choose_home_tables() {
    chosen=$(for table in $route_tables; do pick 1 tables "$table" "$1"; done)
    [ -z "$chosen" ] || return 0
    if [ "$(networks_of vpc "$1" | matching inside 1 "$2" | count)" = "$(networks_of vpc "$1" | count)" ]; then
        # Any other table has no clients, and may belong to a gateway, such as a regional NAT gateway.
        chosen=$(for table in $(pick 1 tables _ "$1"); do
            if is_adopted "$table" || pick 2 uses "$table" | grep -Eq '^(main|subnet-)'; then echo "$table"; fi
        done)
        return 0
    fi
    read_subnets
    read_entrances
    # Packets from a VPN or a Transit Gateway enter in the subnet of its interface.
    entrances=$(for table in $(pick 1 tables _ "$1"); do rows routes "$table"; done | matching overlapping 2 "$2" |
        awk '$3 ~ /^eni-/ { print $3 }' | sort -u | while read -r eni; do pick 4 interfaces "$eni"; done)
    chosen=$(words "$(serving_tables "$1" "$2 $(pick 7 nodes) $remote_nodes" "$entrances $(words "$(pick 4 entrances _ _ "$1")")
        $(for eni in $(pick 5 nodes _ _ _ "$1"); do pick 4 interfaces "$eni"; done)")")
}

# check_other_tables VPC DESTINATION: without route-tables, the agent also moves the routes outside $chosen.
check_other_tables() {
    [ -n "$route_tables" ] || rows routes _ "$2" _ _ CreateRoute | while read -r table _ taken _; do
        if ! has tables "$table" "$1" || among "$table" "$chosen" || has present route _ "$table" "$2" || has named_gateways "$taken"; then continue; fi
        refuse "$table leads $2 to $(with_owner "$taken"), not to a node, and the cluster would take that route too; choose another address"
    done
}

# current_target VPC|GATEWAY DESTINATION: print where most of its routes lead, which is towards the active node.
current_target() {
    rows present route _ _ "$2" | while read -r _ _ table _ target _; do
        ! has tables "$table" "$1" || pick 3 routes "$table" "$2" "$target" active
    done | sort | uniq -c | sort -k 1,1nr | awk 'NR == 1 { print $2 }'
}

# any_node VPC service|gateways: print the interface of a node, if possible of a running one.
any_node() {
    for state in running _; do
        nodes_for "$2" | while read -r _ _ instance _ eni _; do ! has instances "$instance" _ "$1" "$state" || echo "$eni"; done
    done | sed -n 1p
}

# allow_through ROLE KEY OWNER 'ACTION ...' 'RESOURCE ...': the agents change another account's routes in a role of that account.
allow_through() {
    if [ -n "$1" ]; then
        allow sts:AssumeRole "$1"
        [ "$(echo "$1" | cut -d : -f 5)" = "$3" ] || refuse "$2 $1: the role must be in account $3, which owns the routes"
    elif [ "$3" = "$account" ]; then
        allow "$4" "$5"
        return 0
    else
        refuse "the routes belong to account $3; ask it for the role above, and set that in the file as $2"
    fi
    allow_in "$3" "$4" "$5"
    ask "$3" "Create a role${1:+ $1} with the policy in policy-$3.json. It must trust the role of the nodes."
}

# moved_tables VPC|GATEWAY DESTINATION: the agents also move routes that aws.sh has not made.
moved_tables() {
    for table in $(pick 1 routed_tables _ "$2") $(rows present route _ _ "$2" | awk '$6 != "ours" { print $3 }'); do
        pick 1 tables "$table" "$1"
    done | sort -u
}

# allow_routes VPC 'TABLE ...'
allow_routes() (
    [ -n "$2" ] || exit 0
    owner=$(pick 2 vpcs "$1")
    allow_through "$role_arn" role-arn "$owner" 'ec2:DescribeRouteTables ec2:DescribeNetworkInterfaces' '*'
    allow_through "$role_arn" role-arn "$owner" ec2:ReplaceRoute "$(for table in $2; do arn "route-table/$table" "$owner"; done)"
)

# want_home_routes VPC ADDRESS|NETWORK
want_home_routes() (
    destination=$(with_length "$2") job=service served=${clients:-0.0.0.0/0}
    if [ "$destination" = "$2" ]; then job=gateways served=0.0.0.0/0; fi
    choose_home_tables "$1" "$served"
    [ -n "$chosen" ] || refuse "no route table of $1 is visible; its owner, account $(pick 2 vpcs "$1"), must associate one with each shared subnet"
    check_other_tables "$1" "$destination"
    target=$(current_target "$1" "$destination")
    for table in $chosen; do want_route "$table" "$destination" "${target:-$(any_node "$1" $job)}" node; done
    [ -n "$route_tables" ] || chosen=$(moved_tables "$1" "$destination")
    allow_routes "$1" "$chosen"
    has vpcs "$1" "$account" ||
        ask "$(pick 2 vpcs "$1")" "Route $destination alike in the tables of $1 that have clients and are not shared, and add them to the policy."
)

want_routes() (
    for table in $route_tables; do
        has homes "$(first 2 tables "$table")" || refuse "route-tables: $table is no route table of the nodes' VPC"
    done
    rows homes | while read -r network at; do
        for destination in $(value_of "$at" "$region_ips" "$routed"); do want_home_routes "$network" "$destination"; done
    done
    rows nodes | while read -r _ at _ _ eni _; do
        ! needs_mark "$eni" forwarding forwarding "$eni" - || want_mark forwarding "$eni"
        want forwarding "$eni" -
    done
    allow ec2:DescribeNetworkInterfaces '*'
    # Only the resources of addresses turn the check off themselves.
    [ "$routed$transit_gateway_ip" = "$routes" ] || allow ec2:ModifyNetworkInterfaceAttribute "$(interface_arns) $(instance_arns)"
)

check_route_quotas() (
    for table in $(pick 3 additions route | sed /^tgw/d); do
        at=$(pick 4 tables "$table")
        for family in 0.0.0.0/0 ::/0; do
            check_quota L-93826ACB 500 "$(rows routes "$table" | sed /Propagation/d | matching inside 2 $family | count)" \
                "$(rows additions route _ "$table" | matching inside 6 $family | count)" "routes in $table" "leave it out of route-tables"
        done
    done
)

show_route() { echo "route $place $items to $value"; }
destination_option() { case $items in *:*) echo destination-ipv6-cidr-block ;; *) echo destination-cidr-block ;; esac; }
target_option() { case $value in eni-*) echo network-interface-id ;; *) echo transit-gateway-id ;; esac; }

add_route() {
    case $place in
    tgw-*) change ec2 create-transit-gateway-route --transit-gateway-route-table-id "$place" --destination-cidr-block "$items" \
        --transit-gateway-attachment-id "$value" ;;
    *) change ec2 create-route --route-table-id "$place" "--$(destination_option)" "$items" "--$(target_option)" "$value" ;;
    esac
}

drop_route() {
    case $place in
    tgw-*) change ec2 delete-transit-gateway-route --transit-gateway-route-table-id "$place" --destination-cidr-block "$items" ;;
    *) change ec2 delete-route --route-table-id "$place" "--$(destination_option)" "$items" ;;
    esac
    ! has wanted route _ _ "$items" || { [ "${value%%-*}" = tgw ] && ! among "${items%/*}" "$(values_of transit_gateway_ip)"; } ||
        note "The monitor of $items reports a deleted route until you run on the active node: crm_resource --resource RESOURCE --force-start"
}

show_forwarding() { echo "no source/destination check on $place$([ "$sign" != - ] || echo ' (taking this away turns the check on)')"; }
add_forwarding() { change ec2 modify-network-interface-attribute --network-interface-id "$place" --no-source-dest-check; }
drop_forwarding() { change ec2 modify-network-interface-attribute --network-interface-id "$place" --source-dest-check; }
