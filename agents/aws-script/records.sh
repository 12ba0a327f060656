# SPDX-License-Identifier: GPL-2.0-or-later
# The record in Route 53. The agent creates it, and aws.sh deletes it with the service. Its mark has the value ZONE/NAME.
#   zones    ID
#   records  ZONE/NAME TYPE VALUE,... JSON SET-IDENTIFIER
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

lower() { echo "$1" | tr '[:upper:]' '[:lower:]'; }

# Choose as the agent does: the only private zone of the name, or else that of the node's VPC.
read_zones() (
    fetch "HostedZones[?Name=='$(lower "$dns_zone").' && Config.PrivateZone].['namesakes', Id]" \
        route53 list-hosted-zones-by-name --dns-name "$(lower "$dns_zone")"
    for zone in $(rows namesakes | sed 's,.*/,,'); do
        fetch "VPCs[].['zone_vpcs', '$zone', VPCId, VPCRegion]" route53 get-hosted-zone --id "$zone"
        for network in $(pick 1 homes); do
            if has zone_vpcs "$zone" "$network" || [ "$(rows namesakes | count)" = 1 ]; then put zones "$zone"; fi
        done
    done
)

# are_own_addresses ADDRESS,...
are_own_addresses() (
    own="$(own_destinations) $(recall route) $(for eni in $(rows own_interfaces) $(pick 1 marks _ node "$us"); do
        pick 2 addresses "$eni" && pick 2 routes _ _ "$eni"
    done)"
    for address in $(words "$1"); do among "$address" "$own" || among "$(with_length "$address")" "$own" || exit 1; done
)

find_records() (
    [ -z "$dns_name" ] || read_zones
    for place in $(words "$(rows zones | sed "s,\$,/$(lower "$dns_name"),") $(for id in $(recall record); do pick 4 marks _ "record:$id" "$us"; done)"); do
        fetch_unless NoSuchHostedZone "ResourceRecordSets[?Name=='${place#*/}.' && contains(['A', 'AAAA', 'CNAME'], Type)].['records',
            '$place', Type, join(',', ResourceRecords[].Value || [AliasTarget.DNSName]), to_string(@), SetIdentifier]" route53 list-resource-record-sets \
            --no-paginate --cli-input-json "{\"HostedZoneId\": \"${place%/*}\", \"StartRecordName\": \"${place#*/}\"}"
        rows records "$place" _ _ _ None | while read -r _ type values _; do
            if are_own_addresses "$values"; then
                have record "$place" "$type" "$values" "$(owner_by_mark _ "record:$(digest "$place")" "${place#*/}")"
            elif [ -n "$drops" ]; then
                note "The record ${place#*/} stays: it points to $values, which is no node."
            fi
        done
    done
)

# other_site_has ZONE WHAT: with a ticket, the same service has marked the record in another region of the zone.
other_site_has() (
    [ -n "$ticket" ] || exit 1
    for at in $(pick 3 zone_vpcs "$1"); do
        has homes _ "$at" || try_fetch "Tags[?ends_with(Key, ':$name:$2') || (ends_with(Key, ':$name:node') && contains(Value, ';$2='))].['far_marks',
            '$name', '$2']" ec2 describe-tags --filters 'Name=key,Values=ocf-aws-*' ||
            note "The other site could not be looked for in $at: $(last_error)"
    done
    has far_marks "$name" "$2"
)

# A private zone answers only in its VPCs.
check_resolution() (
    associated=$(for zone in $(rows zones); do pick 2 zone_vpcs "$zone"; done)
    for network in $clients; do
        ! is_inside "$network" "$(for id in $associated; do pick 2 blocks "$id"; done)" || continue
        others=$(rows blocks | matching overlapping 2 "$network" | while read -r id _; do among "$id" "$associated" || echo "$id"; done | sort -u | joined ' ')
        if [ -n "$others" ]; then
            note "The clients in $network are not served by name in $others, unless their DNS forwards $host: the zone $dns_zone is not associated there. Associate it, or choose another domain if they have their own zone of that name."
        else
            note "It was not checked that the clients in $network can resolve $host. Their VPC needs the zone $dns_zone; other networks need an inbound endpoint of Route 53 Resolver."
        fi
    done
)

want_record() (
    host=$(lower "$dns_name")
    has zones || refuse "account $account has no private hosted zone $dns_zone for the nodes' VPC; create it for the VPCs of nodes and clients, or set dns-zone"
    ! has zones || check_resolution
    for zone in $(rows zones); do
        place=$zone/$host what=record:$(digest "$zone/$host")
        if has marks _ "$what" "$us" || is_adopted "$host" || other_site_has "$zone" "$what"; then is_ours=yes; else is_ours=''; fi
        [ -z "$(rivals _ "$what")" ] || refuse "$host belongs to $(rivals _ "$what"); choose another name"
        claim "$what"
        [ -n "$is_ours$(for network in $(pick 1 homes); do rows zone_vpcs "$zone" "$network"; done)" ] ||
            refuse "the zone $dns_zone ($zone) is not associated with the nodes' VPC; associate it. If only the clients need it: --adopt $host"
        rows records "$place" | while read -r _ type values _ identifier; do
            if [ "$identifier" != None ]; then
                refuse "$host has a routing policy, and the cluster needs a simple record; choose another name. Deleting the record would cut its clients off"
            elif has present record _ "$place" "$type"; then
                want record "$place" "$type" "$values"
                has marks _ "$what" "$us" || note "$host exists, and points to $values. It will follow $name, and that value is not restored."
            elif ! is_inside "$values" '0.0.0.0/0 ::/0' || [ "$type" = CNAME ]; then
                refuse "$host is an alias of $values, which the cluster does not replace; choose another name. Deleting the record would cut its clients off"
            elif [ -n "$is_ours" ] || among "$values" "$remote_nodes"; then
                note "$host points to $values. The cluster replaces that when the service starts here."
            else
                refuse "$host points to $values, which is no node; choose another name. To take its clients away from there${ticket:+, or if that is the other site}: --adopt $host"
            fi
        done
        if [ -n "$is_ours" ] || ! has records "$place"; then remember "$what" "$place"; fi
        allow route53:ListResourceRecordSets "arn:$partition:route53:::hostedzone/$zone"
        key=route53:ChangeResourceRecordSets
        allow $key "arn:$partition:route53:::hostedzone/$zone" \
            "{\"ForAllValues:StringEquals\":{\"${key}NormalizedRecordNames\":\"$host\",\"${key}RecordTypes\":[\"A\",\"AAAA\"]}}"
    done
    allow route53:ListHostedZonesByName '*'
    # The agent asks each zone of the name for its VPCs, also one that is created later.
    allow route53:GetHostedZone "arn:$partition:route53:::hostedzone/*"
    allow route53:GetChange "arn:$partition:route53:::change/*"
)

show_record() { echo "record ${place%/*} ${place#*/} $items $value"; }

# Route 53 refuses the call if the record has changed since it was read.
drop_record() {
    change route53 change-resource-record-sets --hosted-zone-id "${place%/*}" --change-batch \
        "{\"Changes\":[{\"Action\":\"DELETE\",\"ResourceRecordSet\":$(first 4 records "$place" "$items" "$value" | sed 's/%20/ /g')}]}"
}
