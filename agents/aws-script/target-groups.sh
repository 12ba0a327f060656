# SPDX-License-Identifier: GPL-2.0-or-later
# The target group of a Network Load Balancer, which objects name as NAME/ID.
#   target_groups  NAME/ID TYPE VPC PROTOCOL BALANCER PORT
#   targets        NAME/ID TARGET STATE PORT
# A check is PROTOCOL|PORT|INTERVAL|TIMEOUT|HEALTHY|UNHEALTHY|CODES|PATH|CROSS-ZONE|TERMINATION. Its mark has the first one.
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

cross_zone=load_balancing.cross_zone.enabled
termination=target_health_state.unhealthy.connection_termination.enabled

target_group_arn() { echo "arn:$partition:elasticloadbalancing:$at:$account:targetgroup/$place"; }
attribute() { pick 3 attributes "$place" "$1" | grep . || echo "$2"; }

# AWS does not allow connection termination for UDP and TCP_UDP.
can_terminate() { among "$(pick 4 target_groups "$place")" 'TCP TLS'; }

# Print the nodes as targets. The service listens on the first interface.
node_targets() {
    nodes_for service | while read -r _ _ instance _ eni link address; do
        if has target_groups "$place" instance; then echo "$instance"; elif [ "$eni" = "$link" ]; then echo "$address"; else first 2 addresses "$eni"; fi
    done
}

# target_ports TARGET: a new target gets the port of the group.
target_ports() { pick 4 targets "$place" "$1" | grep . || pick 6 target_groups "$place"; }

# The health check has its own port, so a target on a wrong port would be healthy and serve nobody.
check_target_ports() (
    protocols=$(value_of "$(pick 4 target_groups "$place")" 'TCP=tcp TLS=tcp UDP=udp' 'tcp or udp')
    for number in $(for target in $(node_targets); do target_ports "$target"; done | sort -u); do
        for port in $ports; do port_range "$port"; done |
            awk -F , -v protocols="$protocols" -v n="$number" 'index(protocols, $1) && $2 <= n && n <= $3 { found = 1 } END { exit !found }' ||
            refuse "target-group $place sends clients to $protocols port $number, but $name has $ports; name a new group with the service's port, and point the listener to it after ocf-aws apply. If the service listens on $number too, add that to more-ports"
    done
)

# find_target_group NAME/ID
find_target_group() (
    place=$1
    fetch_unless TargetGroupNotFound "TargetGroups[].[['target_groups', '$1', TargetType, VpcId, Protocol, LoadBalancerArns[0], Port],
        ['checks', '^', HealthCheckProtocol, HealthCheckPort, HealthCheckIntervalSeconds, HealthCheckTimeoutSeconds, HealthyThresholdCount,
        UnhealthyThresholdCount, HealthCheckProtocol!='TCP' && Matcher.HttpCode || '', HealthCheckProtocol!='TCP' && HealthCheckPath || '']]" \
        elbv2 describe-target-groups --target-group-arns "$(target_group_arn)"
    has target_groups "$1" || exit 0
    fetch "Attributes[].['attributes', '$1', Key, Value]" elbv2 describe-target-group-attributes --target-group-arn "$(target_group_arn)"
    fetch "TargetHealthDescriptions[?TargetHealth.State!='draining' && TargetHealth.Reason!='Target.NotRegistered'].['targets', '$1', Target.Id,
        TargetHealth.State, Target.Port]" \
        elbv2 describe-target-health --target-group-arn "$(target_group_arn)"
    for target in $(pick 2 targets "$1"); do
        if among "$target" "$(node_targets)"; then unmarked=$target; else unmarked=kept; fi
        have target "$1" "$target" - "$(owner_by_mark _ "target:$(digest "$1"):$target" "$unmarked")"
    done
    check="$(rows checks "$1" | cut -d ' ' -f 2- | tr ' ' '|')|$(attribute $cross_zone use_load_balancer_configuration)|$(attribute $termination true)"
    owner=$(owner_by_mark _ "check:$1" kept)
    ! has marks _ "check:$1" "$us" "$check" || owner=kept
    if [ "$owner" = ours ] && has present target _ "$1" _ _ kept && ! is_adopted "$1"; then
        owner=kept
        [ -z "$drops" ] || note "The health check of $1 stays, because the group has other targets. To restore it: --adopt $1"
    fi
    have check "$1" - "$check" "$owner"
)

# Print the groups that the service has or had.
own_target_groups() { words "${target_group#*:targetgroup/} $(recall check)"; }

find_target_groups() (
    for at in $(pick 2 homes); do
        for place in $(own_target_groups); do find_target_group "$place"; done
    done
)

want_target_group() (
    place=${target_group#*:targetgroup/} at=$(echo "$target_group" | cut -d : -f 4)
    if [ "$target_group" != "$(target_group_arn)" ] || ! has target_groups "$place"; then
        refuse "target-group $target_group: account $account has no such group in a region of the nodes" && exit 0
    fi
    network=$(pick 3 target_groups "$place")
    case $(pick 2 target_groups "$place"):$(pick 4 target_groups "$place") in
    *:HTTP* | *:GENEVE | alb:* | lambda:*) refuse "target-group $place is not for instances behind a Network Load Balancer; create one for TCP or UDP" ;;
    instance:*) [ "$(pick 4 nodes)" = "$network" ] || refuse "target-group $place takes only instances of $network; create one for the nodes' VPC" ;;
    esac
    users=$(other_users _ "check:$place")
    claim "check:$place"
    [ -z "$users" ] || { refuse "target-group $place belongs to $users; create another one" && exit 0; }
    [ -z "$ports" ] || check_target_ports
    [ -z "$checks_targets" ] || allow 'elasticloadbalancing:DescribeTargetHealth elasticloadbalancing:DescribeTargetGroups
        elasticloadbalancing:DescribeTargetGroupAttributes' '*'
    before=$(pick 5 present check _ "$place")
    codes=$(pick 8 checks "$place" | grep '^200' || echo 200-399)
    check="HTTP|$probe_port|5|2|2|2|$codes|/|true|true"
    can_terminate || check=${check%|*}\|${before##*|}
    for target in $(pick 4 present target _ "$place" _ _ kept); do
        is_adopted "$target" || { [ "$check" = "$before" ] && has marks _ "check:$place" "$us"; } ||
            refuse "target-group $place has the target $(with_owner "$target"), which is no node and would fail the new health check; create another group. To cut that target off from its clients: --adopt $target"
    done
    remember "check:$place" "$(first 4 marks _ "check:$place" "$us" | grep . || echo "$before")"
    want check "$place" - "$check"
    for target in $(node_targets); do
        what=target:$(digest "$place"):$target
        if [ -n "$form" ] || needs_mark _ "$what" target "$place" "$target"; then remember "$what"; fi
        want target "$place" "$target"
    done
    balancer=$(pick 5 target_groups "$place")
    fetch "NetworkInterfaces[].[['balancer_addresses', join('/', [PrivateIpAddress, '32'])],
        Ipv6Addresses[].['balancer_addresses', join('/', [Ipv6Address, '128'])]]" \
        ec2 describe-network-interfaces --filters "Name=description,Values=ELB ${balancer#*:loadbalancer/}"
    if [ "$balancer" = None ]; then
        note "No load balancer uses $place yet, so no rule admits one. Run this again when one does."
    elif ! has balancer_addresses; then
        refuse "EC2 lists no interface of ${balancer#*:loadbalancer/} yet; run this again when that load balancer is active"
    fi
    [ "$(attribute preserve_client_ip.enabled true)" = true ] ||
        note "$place hides the addresses of clients, so only the load balancer's own security group can limit them to the networks of the key clients."
)

# Set the variables of a check.
split_check() {
    IFS='|' read -r protocol port interval timeout healthy unhealthy codes path crosses terminates <<END
$1
END
}

set_check() (
    goal=$1 now=$(pick 5 present check _ "$place")
    split_check "$goal"
    set --
    [ "$protocol" = TCP ] || set -- --health-check-path "$path"
    [ "$protocol" = TCP ] || [ "$codes" = None ] || set -- "$@" --matcher "{\"HttpCode\":\"$codes\"}"
    [ "${goal%|*|*}" = "${now%|*|*}" ] || change elbv2 modify-target-group --target-group-arn "$(target_group_arn)" --health-check-protocol "$protocol" \
        --health-check-port "$port" --health-check-interval-seconds "$interval" --health-check-timeout-seconds "$timeout" \
        --healthy-threshold-count "$healthy" --unhealthy-threshold-count "$unhealthy" "$@"
    set --
    [ "$crosses" = "$(attribute $cross_zone use_load_balancer_configuration)" ] || set -- "Key=$cross_zone,Value=$crosses"
    [ "$terminates" = "$(attribute $termination true)" ] || set -- "$@" "Key=$termination,Value=$terminates"
    [ $# = 0 ] || change elbv2 modify-target-group-attributes --target-group-arn "$(target_group_arn)" --attributes "$@"
)

show_check() (
    split_check "$value"
    echo "health check of $place: $protocol on port $port every $interval s, cross-zone $crosses$(! can_terminate || echo ", connection termination $terminates")"
)

add_check() {
    set_check "$value"
    port=$(echo "$value" | cut -d '|' -f 2)
    ! has targets "$place" || has checks "$place" _ "$port" ||
        note "The targets of $place are unhealthy until ocf-aws apply has started the listener on port $port."
}

drop_check() { set_check "$(our_marks _ "check:$place" | awk 'NR == 1 { print $4 }')"; }

show_target() { for item in $items; do echo "target $item in $place, port $(target_ports "$item" | joined ,)"; done; }

# An address outside the VPC of the group has no Availability Zone.
is_far_target() { [ "${1%%-*}" != i ] && ! is_inside "$1" "$(pick 2 blocks "$(pick 3 target_groups "$place")")"; }

# change_targets register|deregister
change_targets() (
    set -- "$1-targets" --target-group-arn "$(target_group_arn)" --targets
    for item in $items; do
        for port in $(target_ports "$item"); do set -- "$@" "Id=$item,Port=$port$(! is_far_target "$item" || echo ,AvailabilityZone=all)"; done
    done
    change elbv2 "$@"
)

add_target() { change_targets register; }
drop_target() { change_targets deregister; }
