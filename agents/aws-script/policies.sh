# SPDX-License-Identifier: GPL-2.0-or-later
# The inline policies: one for the service, and one for fencing. A grant is ACTION|RESOURCE|CONDITION.
#   needs     POLICY GRANT           POLICY is the service, "fence", or another account
#   policies  ROLE NAME
#   texts     ROLE/NAME JSON
#   granted   ROLE/NAME GRANT
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

# allow_in POLICY 'ACTION ...' 'RESOURCE ...' [CONDITION]
allow_in() (
    for action in $2; do
        for resource in $3; do put needs "$1" "$action|$resource|${4:-null}"; done
    done
)

allow() { allow_in "$name" "$@"; }

# Turn grants into rows of ACTION,... RESOURCE,... CONDITION.
as_statements() {
    sort -u | awk -F '|' '{ key = $1 " " $3; all[key] = all[key] "," $2 } END { for (key in all) print key, substr(all[key], 2) }' |
        sort | awk '{ key = $3 " " $2; all[key] = all[key] "," $1 } END { for (key in all) print substr(all[key], 2), key }' | sort
}

as_policy() {
    as_statements | awk 'function list(text) { gsub(/,/, "\", \"", text); return "[\"" text "\"]" }
        BEGIN { printf "{\"Version\": \"2012-10-17\", \"Statement\": [" }
        { printf "%s\n  {\"Effect\": \"Allow\",\n   \"Action\": %s,\n   \"Resource\": %s", (NR > 1 ? "," : ""), list($1), list($2)
          printf "%s}", ($3 == "null" ? "" : ",\n   \"Condition\": " $3) }
        END { print "\n]}" }'
}

read_policies() (
    fetch "PolicyNames[].['policies', '$1', @]" iam list-role-policies --role-name "$1"
    for policy in $(pick 2 policies "$1"); do
        fetch "PolicyDocument.[['texts', '$1/$policy', to_string(@)], to_array(Statement)[].['statements', '^', Effect,
            join(',', to_array(Action || 'None')), join(',', to_array(Resource || 'None')), to_string(Condition)]]" \
            iam get-role-policy --role-name "$1" --policy-name "$policy"
        rows statements "$1/$policy" | awk '{ n = split($3, action, ","); m = split($4, resource, ",")
            for (i = 1; i <= n; i++) for (j = 1; j <= m; j++) print $1, action[i] "|" resource[j] "|" $5 }' >>"$work/granted"
    done
)

label_of_fencing() {
    for instance in $(pick 3 nodes) $(words "$all_instances" | cut -d = -f 2); do
        rows granted | sed -n "s,^[^/]*/\(ocf-aws-[^ ]*\)-fence ec2:StopInstances|.*/$instance|.*,\1,p"
    done | sed -n 1p
}

# Print the other services that have a policy.
services_with_policy() {
    pick 2 policies | sed -n "s/^$label-//p" | awk -v own="$name" '$0 != own && $0 != "fence"' | sort -u
}

other_services() {
    { services_with_policy && words "$(other_users _ node)" | sed -n "s/^$label://p"; } | sort -u | joined ' '
}

find_grants() (
    rows policies | while read -r role policy; do
        case $policy in
        "$label-$name") owner=ours ;;
        "$label-fence")
            owner=kept
            if [ -n "$with_fencing" ] || { [ "$mode" != remove ] && [ -n "$stops_instances" ]; }; then owner=ours; fi
            ;;
        *) continue ;;
        esac
        if [ "$owner" = ours ] && rows statements "$role/$policy" | grep -Eq ' (Deny|None) |%20'; then
            refuse "the policy $policy of the role $role has a statement that aws.sh would lose; move it to a policy of your own"
        fi
        for grant in $(pick 2 granted "$role/$policy"); do have grant "$role/$policy" "$grant" - "$owner"; done
    done
)

want_fencing() (
    allow_in fence 'ec2:DescribeInstances ec2:DescribeInstanceAttribute ec2:DescribeSpotInstanceRequests' '*'
    allow_in fence autoscaling:DescribeAutoScalingGroups '*'
    for at in $(pick 2 nodes); do
        types=$(for instance in $(pick 3 nodes _ "$at"); do pick 6 instances "$instance"; done | sort -u)
        # shellcheck disable=SC2086 # a list
        try_fetch "InstanceTypes[?InstanceStorageSupported].['stores', InstanceType]" ec2 describe-instance-types --instance-types $types ||
            note "Fencing erases an instance store, and EC2 did not say whether the nodes have one: $(last_error)"
        fetch "Volumes[?KmsKeyId].['keys', KmsKeyId]" \
            ec2 describe-volumes --filters "Name=attachment.instance-id,Values=$(pick 3 nodes _ "$at" | joined ,)"
    done
    rows nodes | while read -r node at instance _; do
        allow_in fence 'ec2:StopInstances ec2:StartInstances' "$(arn "instance/$instance")"
        # A start may also be checked against an instance's licence and its group of hosts, which other accounts can share.
        allow_in fence ec2:StartInstances "arn:$partition:license-manager:$at:*:license-configuration:* arn:$partition:resource-groups:$at:*:group/*"
        ! has stores "$(pick 6 instances "$instance")" || note "$node has an instance store, which fencing erases. Keep all data on EBS."
    done
    # An instance with encrypted volumes starts only with a grant for their key.
    allow_in fence kms:CreateGrant "$(rows keys)" '{"Bool":{"kms:GrantIsForAWSResource":"true"}}'
)

own_needs() { pick 2 needs "$name" && pick 2 needs fence; }

# widened ROLE/NAME: a policy keeps its grants until they are revoked.
widened() { pick 2 granted "$1" && pick 4 wanted grant _ "$1"; }

# IAM allows a role 10,240 characters of inline policies, without white space.
check_policy_sizes() (
    for role in $(pick 3 additions grant | cut -d / -f 1 | sort -u); do
        size=$({ pick 1 texts && pick 3 additions grant; } | sort -u | while read -r place; do
            [ "${place%/*}" = "$role" ] || continue
            if has additions grant _ "$place"; then widened "$place" | as_policy; else pick 2 texts "$place"; fi
        done | awk '{ gsub(/ |%20/, ""); n += length($0) } END { print n }')
        [ "$size" -le 10240 ] ||
            refuse "the inline policies of the role $role would have $size characters, and IAM allows 10240; turn others into managed policies, or name fewer --route-tables"
    done
)

show_grant() {
    echo "$items" | tr ' ' '\n' | as_statements |
        awk -v place="${place%/*} ${place#*/}" '{ print "policy " place ": " $1 " on " $2 ($3 == "null" ? "" : " if " $3) }'
}

# write_policy 'GRANT...'
write_policy() {
    document=POLICY
    [ -z "$applying" ] || document=$(echo "$1" | as_policy)
    change iam put-role-policy --role-name "${place%/*}" --policy-name "${place#*/}" --policy-document "$document"
}

add_grant() { write_policy "$(widened "$place")"; }

drop_grant() {
    if has wanted grant _ "$place"; then
        write_policy "$(pick 4 wanted grant _ "$place")"
    else
        change iam delete-role-policy --role-name "${place%/*}" --policy-name "${place#*/}"
    fi
}
