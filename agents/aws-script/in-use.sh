# SPDX-License-Identifier: GPL-2.0-or-later
# Look for signs that the cluster still uses what the plan takes away. A stop gives up Elastic IPs and secondary
# addresses, and ends the answers to health checks. It leaves routes and records as they are.

is_running() { has instances "$(pick 2 interfaces "$1")" _ _ running; }

# A sign can outlast the service, for example if AWS did not answer during its stop.
refuse_in_use() {
    is_adopted in-use || refuse "$name seems to be in use: $1; $cluster_step first, and wait a minute. To cut its clients off: --adopt in-use"
}

check_held_addresses() (
    # A grant that only moves to another policy is not lost.
    allocations=$(rows difference surplus grant | grep -E "/$label-$name |\|$(digest "$name") " | sed -n 's,.*:elastic-ip/\([^|]*\)|.*,\1,p' |
        while read -r allocation; do has elastic "$allocation" || echo "$allocation"; done)
    [ -z "$allocations$elastic_ip" ] || fetch "Addresses[].['held', NetworkInterfaceId, PublicIp, AllocationId]" ec2 describe-addresses
    for eni in $(rows own_interfaces); do
        is_running "$eni" || continue
        { rows held "$eni" && rows addresses "$eni"; } | while read -r _ address allocation; do
            if among "$address" "$elastic_ip $secondary_ip"; then [ "$mode" = remove ]; else among "$allocation" "$allocations"; fi || continue
            refuse_in_use "$eni has $address"
        done
    done
)

check_healthy_targets() {
    for place in $(own_target_groups); do rows targets "$place" _ healthy; done | while read -r place target _; do
        if has wanted target _ "$place" "$target" || has present target _ "$place" "$target" _ kept; then continue; fi
        refuse_in_use "$target is healthy in $place"
    done
}

# The nodes have the digest of the keys of the last run as a mark.
options_digest() {
    digest "$routed|$region_ips|$route_tables|$transit_gateway|$transit_gateway_ip|$transit_gateways|$elastic_ip|$secondary_ip" \
        "$dns_name|$dns_zone|$target_group|$clients|$security_group|$service_rules|$gateway_rules|$role_arn|$transit_gateway_role_arn" \
        "$remote_nodes|${node_rules%%=*}${notify_topic:+|$notify_topic}"
}

# An outdated script would revoke what the service uses now.
check_age() {
    ! has difference additions mark _ "$name:options" _ _ '~' ||
        refuse "AWS was last prepared for other keys of $name, so this script may be outdated; take the aws.sh that the last ocf-aws apply has written. If this is it, run it without --revoke first"
}

# The cluster keeps booth while any service has a ticket, so another service must have its routes, ports and permissions.
check_booth() {
    others=$(other_services)
    if [ -z "$others" ] || is_adopted booth; then return 0; fi
    closed=$(for rule in $(pick 5 difference surplus rule | sed -n '/^in,.*,9929,9929,/p'); do has present rule _ _ "$rule" _ kept || echo "$rule"; done)
    if [ -n "$closed" ] || ! is_shared_booth "$1"; then
        refuse "booth would lose its routes or ports, and may keep a ticket for $others; run this after their removal. If one of them has booth-ip $1 already, it is enough to give it the booth-peers of $name, and to run its aws.sh. If none needs booth: --adopt booth"
    fi
}

# The routes of clients whose link is down only seem needless.
check_links() {
    is_adopted unreachable || for destination in $(pick 1 unreachable); do
        losing=$(rows difference surplus route _ _ "$destination" | awk '$6 ~ /^tgw-/ { print $4 }' | joined ' ')
        [ -z "$losing" ] ||
            refuse "$losing would lose the route for $destination while the Transit Gateway has no specific route from the nodes to $(pick 2 unreachable "$destination" | joined ' '); if a link is down, run this when it is back. If no client needs those routes, add: --adopt unreachable"
    done
}

check_service_use() {
    check_age
    for address in $(words "$booth_ip $(recall booth)"); do has wanted mark _ "$name:booth:$address" || check_booth "$address"; done
    check_held_addresses
    check_healthy_targets
    [ -z "$ticket" ] || for destination in $(pick 5 difference surplus route); do
        holders=$(far_holders "$destination" | joined ' ')
        if [ -n "$holders" ] && is_for_both_sites "$destination" && ! is_adopted both-sites; then
            refuse "$destination leads to $holders at the other site; run aws.sh there with --adopt $destination, which tags the routes that it needs. If no site needs them: --adopt both-sites"
        fi
    done
}

check_use() (
    pick 1 surplus | grep -qvx mark || exit 0
    cluster_step='run ocf-aws apply'
    [ "$mode" != remove ] || cluster_step='run ocf-aws remove'
    each_service check_service_use
    check_links
    for eni in $(pick 5 nodes); do
        is_running "$eni" || continue
        [ -z "$with_fencing" ] ||
            note "A node is still running. After --with-fencing, its cluster cannot fence through AWS, which blocks a failover. To undo it, run the aws.sh of ocf-aws plan."
        note "AWS cannot show whether a route, port or record is still in use. If the cluster has changed since this script was written, this cuts its clients off. To undo it, run the aws.sh of ocf-aws plan, and restart the service."
    done
)
