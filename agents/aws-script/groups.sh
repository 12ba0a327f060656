# SPDX-License-Identifier: GPL-2.0-or-later
# Security groups. The services of a cluster share them, because an interface can have only five.
# Objects name a group as VPC/NAME, since a new one has no id yet. A rule is in|out,PROTOCOL,FROM,TO,NETWORK.
#   groups  ID VPC NAME LABEL REGION
#   rules   ID GROUP RULE DESCRIPTION
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

read_groups() {
    fetch "SecurityGroups[].[['groups', GroupId, VpcId, GroupName, Tags[?Key=='ocf-aws:cluster'] | [0].Value, '$at'],
        [IpPermissions, IpPermissionsEgress][].UserIdGroupPairs[].['references', '^', GroupId]]" \
        ec2 describe-security-groups --filters "Name=vpc-id,Values=$(pick 1 homes _ "$at" | joined ,)"
}

read_rules() {
    fetch "SecurityGroupRules[].[['rules', SecurityGroupRuleId, GroupId, join(',', [IsEgress && 'out' || 'in', IpProtocol,
        to_string(not_null(FromPort, '-1')), to_string(not_null(ToPort, '-1')), CidrIpv4 || CidrIpv6 || PrefixListId || ReferencedGroupInfo.GroupId]),
        Description], Tags[].['rule_tags', '^', Key]]" ec2 describe-security-group-rules --filters "Name=group-id,Values=$1"
    rows rule_tags | sed -n "s/^\([^ ]*\) \(ocf-aws-.*\):rule\$/\1 rule \2 - $at/p" >>"$work/marks"
    rm -f "$work/rule_tags"
}

group_id() { pick 1 groups _ "${1%%/*}" "${1#*/}" | grep . || echo NEW; }

# Print the interfaces, other than those of nodes, that have a group.
strangers_in() {
    for eni in $(pick 1 attached _ "$1"); do has own_interfaces "$eni" || is_former_node "$eni" || echo "$eni"; done
}

# Print the objects that depend on a group. An interface needs at least one.
dependents_of() {
    strangers_in "$1"
    pick 1 references _ "$1" | sed "/^$1\$/d"
    for eni in $(pick 1 attached _ "$1"); do [ "$(pick 2 attached "$eni")" != "$1" ] || echo "$eni"; done
}

# find_group ID VPC/NAME OWNER: OWNER is "ours" for the cluster's group, and "kept" for the user's.
find_group() (
    owner=$3 is_new=''
    read_rules "$1"
    # EC2 creates a group with rules for all outbound traffic, which an interrupted run may have left.
    if [ "$3" = ours ] && ! has attached _ "$1" && has rules _ "$1" && ! pick 3 rules _ "$1" | grep -qv '^out,-1,'; then
        is_new=yes
    else
        have closure "$2" - - kept
    fi
    users=$(words "$(dependents_of "$1")" | joined ' ')
    [ -z "$users" ] || owner=kept
    [ -n "$is_new" ] || for id in $(pick 1 rules _ "$1"); do
        rule=$(pick 3 rules "$id") unmarked=kept
        ! is_adopted "$id" || unmarked=ours
        its=$(owner_by_mark "$id" rule "$unmarked")
        have rule "$2" "$rule" - "$its"
        our_marks "$id" rule | as_present >>"$work/present"
        [ "$its" != kept ] || { owner=kept && users=${users:-rules that are not only for $name}; }
    done
    [ "$mode $3 $owner" != 'remove ours kept' ] || note "The security group $1 stays, because of $users."
    have group "$2" - - "$owner"
    for eni in $(pick 1 attached _ "$1"); do
        its=$(owner_by_mark "$eni" "group:$1" "$owner")
        if [ "$3" = ours ] && is_former_node "$eni" && [ -z "$(other_users "$eni" node)" ]; then its=ours; fi
        [ "$(pick 2 attached "$eni")" != "$1" ] || its=kept
        have attachment "$eni" "$2" - "$its"
    done
)

find_groups() (
    named="$(values_of security_group) $(recall rules)"
    # The form has one file for the rules of all services.
    [ -z "$form" ] || named="$named $(rows marks | sed -n "s/^[^ ]* rules:\([^ ]*\) $label:.*/\1/p")"
    rows groups | while read -r id network title tag at; do
        if [ "$tag" = "$label" ]; then
            find_group "$id" "$network/$title" ours
        elif among "$id" "$named"; then
            find_group "$id" "$network/$title" kept
        fi
    done
)

# A rule that is dropped takes its marks with it.
spare_rule_marks() {
    rows present rule _ _ _ _ ours | while read -r _ at place rule _; do
        has wanted rule _ "$place" "$rule" || our_marks "$(pick 1 rules _ "$(group_id "$place")" "$rule")" rule | as_present | sed 's/ours$/kept/' >>"$work/present"
    done
}

# Turn [PROTOCOL/]FROM[-TO] or icmp into PROTOCOL,FROM,TO.
port_range() {
    case $1 in icmp) echo icmp,-1,-1 && return 0 ;; */*) set -- "${1%/*}" "${1#*/}" ;; *) set -- tcp "$1" ;; esac
    echo "$1,${2%-*},${2#*-}"
}

# networks_of PEER,... VPC
networks_of() {
    for peer in $(words "$1"); do
        case $peer in
        vpc) pick 2 blocks "$2" | sed /:/d ;;
        load-balancer) rows balancer_addresses ;;
        *) with_length "$peer" ;;
        esac
    done
}

# is_covered VPC/NAME RULE: another rule of this service allows as much. Those of other services may go at any time.
is_covered() {
    [ -n "$(pick 3 wanted_by rule "$1" _ "$name" | awk -F , -v rule="$2" 'BEGIN { split(rule, own, ",") }
        $1 == own[1] && $2 == own[2] && $3 + 0 <= own[3] + 0 && $4 + 0 >= own[4] + 0 { print $5 }' | matching covering 1 "${2##*,}")" ]
}

# want_rules VPC/NAME 'in|out:PORT,...=PEER,... ...' [unless-covered]
want_rules() (
    id=$(group_id "$1")
    for entry in $2; do
        listed=${entry%%=*} peers=$(networks_of "${entry#*=}" "${1%%/*}")
        for port in $(words "${listed#*:}"); do
            for peer in $peers; do
                rule=${listed%%:*},$(port_range "$port"),$peer
                case $rule in *,icmp,*:*) rule=${listed%%:*},icmpv6,-1,-1,$peer ;; esac
                if [ -n "${3-}" ] && is_covered "$1" "$rule"; then continue; fi
                want rule "$1" "$rule"
                for existing in $(pick 1 rules _ "$id" "$rule"); do
                    ! needs_mark "$existing" rule rule "$1" "$rule" || want_mark rule "$existing"
                done
            done
        done
    done
)

# open_ports INTERFACE VPC NAME RULES [unless-covered]: NAME is that of the group, unless the user has named one.
open_ports() (
    [ -n "$4" ] || exit 0
    place=$2/$3
    if [ -n "$security_group" ]; then
        id=$(for id in $security_group; do pick 1 groups "$id" "$2"; done | joined ' ')
        case $id in '' | *' '*) refuse "security-group $security_group: name exactly one group of $2" && exit 0 ;; esac
        place=$2/$(pick 3 groups "$id") strangers=$(strangers_in "$id" | joined ' ')
        if [ -n "$strangers" ] && ! has marks _ "rules:$id" "$us" && ! is_adopted "shared:$id"; then
            refuse "security-group $id would also open these ports on $strangers; leave the key out, or: --adopt shared:$id"
        fi
        remember "rules:$id"
        ! needs_mark "$1" "group:$id" attachment "$1" "$place" || want_mark "group:$id" "$1"
    elif has groups _ "$2" "$3" && ! has groups _ "$2" "$3" "$label"; then
        refuse "the security group $3 lacks the tag ocf-aws:cluster=$label; add the tag if it is this cluster's"
    fi
    if [ -z "$security_group" ] || has groups "$id" _ _ "$label"; then
        want group "$place" -
        want closure "$place" -
    fi
    want attachment "$1" "$place"
    ! once rules "$name" "$place" "$(digest "$4")" || want_rules "$place" "$4" "${5-}"
)

# Print the addresses from which the nodes reach $asked_addresses: the first of each family on the first interface.
asking_addresses() {
    for eni in $(pick 5 nodes); do
        ! is_inside "$asked_addresses" 0.0.0.0/0 || pick 2 addresses "$eni" | sed /:/d | sed -n 1p
        ! is_inside "$asked_addresses" ::/0 || pick 2 addresses "$eni" | sed /:/!d | sed -n 1p
    done
}

# asking_rules 'SOURCE ...' 'DESTINATION ...'
asking_rules() {
    [ -z "$1" ] || echo "in:$asked_port=$(words "$1" | joined ,)"
    [ -z "$2" ] || [ -z "$opens_outbound" ] || echo "out:$asked_port=$(words "$2" | joined ,)"
}

# Each node asks the service at the address of the clients, and tries its port at the Corosync addresses of the others.
want_asking() (
    askers=$(asking_addresses) members=$(pick 7 nodes) servers=$(nodes_for service | cut -d ' ' -f 7)
    rows nodes | while read -r node at _ network eni link _; do
        sources=$askers destinations=$asked_addresses title=$label
        if [ "$link" = "$eni" ]; then
            sources=$(words "$sources $members") destinations=$(words "$destinations $servers")
        else
            open_ports "$link" "$network" "$label-nodes" "$(asking_rules "$members" "$servers")" unless-covered
        fi
        if among "$node" "$gateways"; then sources='' title=$label-gateways; fi
        open_ports "$eni" "$network" "$title" "$(asking_rules "$sources" "$destinations")" unless-covered
    done
)

want_groups() {
    nodes_for service | while read -r _ at _ network eni _; do open_ports "$eni" "$network" "$label" "$service_rules"; done
    nodes_for gateways | while read -r _ at _ network eni _; do open_ports "$eni" "$network" "$label-gateways" "$gateway_rules"; done
    rows nodes | while read -r _ at _ network eni link _; do
        if [ "$link" = "$eni" ] && [ -z "$gateways" ]; then title=$label; else title=$label-nodes; fi
        open_ports "$link" "$network" "$title" "$node_rules"
    done
    [ -z "$asked_port" ] || want_asking
}

# Count the rules of one direction (in, out) and one family (0 for IPv4, 1 for IPv6), as the quota does.
count_rules() { awk -F , -v way="$1" -v six="$2" '$1 == way && ($5 ~ /:/) == six' | count; }

check_group_quotas() {
    rows additions attachment | while read -r _ at eni _; do
        check_quota L-2AFB9258 5 "$(rows attached "$eni" | count)" "$(rows difference additions attachment _ "$eni" | count)" \
            "security groups on $eni" "name one of its groups in the file as security-group"
    done
    rows additions rule | while read -r _ at place _; do
        for way in in out; do
            for six in 0 1; do
                check_quota L-0EA8095F 60 "$(pick 4 present rule _ "$place" | count_rules $way $six)" \
                    "$(pick 5 difference additions rule _ "$place" | count_rules $way $six)" \
                    "${way}bound rules in ${place#*/}" "use port ranges and fewer clients"
            done
        done
    done
}

show_group() { echo "security group ${place#*/} in ${place%%/*}"; }
drop_group() { change ec2 delete-security-group --group-id "$(group_id "$place")"; }
add_group() {
    change ec2 create-security-group --vpc-id "${place%%/*}" --group-name "${place#*/}" --description 'Nodes of a cluster' \
        --tag-specifications "ResourceType=security-group,Tags=[{Key=ocf-aws:cluster,Value=$label}]" --query GroupId
    [ -z "$applying" ] || put groups "$(cat "$work/answer")" "${place%%/*}" "${place#*/}" "$label" "$at"
}

show_closure() { echo "no default outbound rule in ${place#*/}"; }
add_closure() {
    defaults=DEFAULT
    if [ -n "$applying" ]; then
        insist ec2 describe-security-groups --group-ids "$(group_id "$place")" --query 'to_string(SecurityGroups[0].IpPermissionsEgress)'
        defaults=$(cat "$work/answer")
    fi
    change ec2 revoke-security-group-egress --group-id "$(group_id "$place")" --ip-permissions "$defaults"
}

show_rule() {
    echo "$items" | tr ' ' '\n' | awk -F , -v group="${place#*/}" '{
        print "rule " group ": " $1 "bound " ($2 == -1 ? "all" : $2) ($3 == -1 ? "" : "/" $3 ($3 == $4 ? "" : "-" $4)), ($1 == "in" ? "from" : "to"), $5 }'
}

# One call adds the rules that have the same direction and the same services.
add_rule() {
    rows wanted_by rule "$place" | ITEMS=" $items " awk -v label="$label" '
        index(ENVIRON["ITEMS"], " " $3 " ") { if (!($3 in tags)) order[++n] = $3; tags[$3] = tags[$3] ",{Key=" label ":" $4 ":rule,Value=-}" }
        END {
            for (i = 1; i <= n; i++) {
                split(order[i], part, ",")
                key = (part[1] == "in" ? "ingress " : "egress ") substr(tags[order[i]], 2)
                if (!(key in permissions)) calls[++m] = key
                permissions[key] = permissions[key] " IpProtocol=" part[2] ",FromPort=" part[3] ",ToPort=" part[4] "," \
                    (part[5] ~ /:/ ? "Ipv6Ranges=[{CidrIpv6=" : "IpRanges=[{CidrIp=") part[5] "}]"
            }
            for (i = 1; i <= m; i++) print calls[i] permissions[calls[i]]
        }' >"$work/authorizations"
    while read -r way tags permissions; do
        # shellcheck disable=SC2086 # a list
        change ec2 "authorize-security-group-$way" --group-id "$(group_id "$place")" \
            --ip-permissions $permissions --tag-specifications "ResourceType=security-group-rule,Tags=[$tags]"
    done <"$work/authorizations"
}

drop_rule() {
    id=$(group_id "$place")
    for way in in=ingress out=egress; do
        ids=$(for item in $items; do [ "${item%%,*}" != "${way%=*}" ] || pick 1 rules _ "$id" "$item"; done)
        # shellcheck disable=SC2086 # a list
        [ -z "$ids" ] || change ec2 "revoke-security-group-${way#*=}" --group-id "$id" --security-group-rule-ids $ids
    done
}

# set_groups 'DROPPED ...': the call replaces all groups of the interface, so they are read again just before it.
set_groups() {
    ids=$(pick 2 attached "$place")
    if [ -n "$applying" ]; then
        insist ec2 describe-network-interfaces --network-interface-ids "$place" --query 'NetworkInterfaces[].Groups[].[GroupId]'
        ids=$(cat "$work/answer")
    fi
    ids=$(words "$ids $(for item in $(pick 4 wanted attachment _ "$place"); do group_id "$item"; done)")
    for item in $1; do ids=$(echo "$ids" | sed "/^$(group_id "$item")\$/d"); done
    # shellcheck disable=SC2086 # a list
    change ec2 modify-network-interface-attribute --network-interface-id "$place" --groups $ids
}

show_attachment() { for item in $items; do echo "security group ${item#*/} on $place"; done; }
add_attachment() { set_groups ''; }
drop_attachment() { set_groups "$items"; }
