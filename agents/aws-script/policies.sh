# SPDX-License-Identifier: GPL-2.0-or-later
# The inline policies. A grant is ACTION|RESOURCE|CONDITION.
#   LABEL-fence      for fencing
#   LABEL.services   the pool of all services, since IAM has room for only about eight separate policies
#   LABEL.form.NAME  the pool of one Terraform form, which must not overwrite what others add
#   LABEL-NAME       the policy that version 0.4.0 has made for a service
# In a pool, a grant ends with |USER, the digest of a service's name. The Sid of a statement is its number, "for" and its
# users. The grants for records share a statement, in which the first user has the first name, and so on.
#   needs       USER GRANT           USER is a service, "fence", or another account
#   users       DIGEST SERVICE       of this script
#   policies    ROLE NAME
#   texts       ROLE/NAME JSON
#   statements  ROLE/NAME EFFECT ACTION,... RESOURCE,... CONDITION SID
#   granted     ROLE/NAME GRANT
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

# allow_in POLICY 'ACTION ...' 'RESOURCE ...' [CONDITION]
allow_in() (
    for action in $2; do
        for resource in $3; do put needs "$1" "$action|$resource|${4:-null}"; done
    done
)

allow() { allow_in "$name" "$@"; }

# Turn grants into rows of ACTION,... RESOURCE,... CONDITION [USER,...].
as_statements() {
    sort -u | awk -F '|' '{
            condition = $3; record = ""
            if (match($3, /RecordNames":"[^"]*"/)) {
                record = substr($3, RSTART + 13, RLENGTH - 13)
                condition = substr($3, 1, RSTART + 12) "@names" substr($3, RSTART + RLENGTH)
            }
            key = $1 " " $2 " " condition
            users[key] = users[key] ($4 == "" ? "" : "," $4)
            if (record != "") records[key] = records[key] "," record
        }
        END {
            for (key in users) {
                row = key; names = substr(records[key], 2)
                if (names != "") sub(/@names/, (names ~ /,/ ? "[" names "]" : names), row)
                print row, substr(users[key], 2)
            }
        }' |
        sort | awk '{ key = $1 " " $3 " " $4; all[key] = all[key] "," $2 } END { for (key in all) print substr(all[key], 2), key }' |
        sort | awk '{ key = $1 " " $3 " " $4; all[key] = all[key] "," $2 } END { for (key in all) print substr(all[key], 2), key }' | sort
}

as_policy() {
    as_statements | awk 'function list(text) { gsub(/,/, "\", \"", text); return "[\"" text "\"]" }
        BEGIN { printf "{\"Version\": \"2012-10-17\", \"Statement\": [" }
        { sid = $4; gsub(/,/, "", sid)
          printf "%s\n  {%s", (NR > 1 ? "," : ""), (sid == "" ? "" : "\"Sid\": \"" NR "for" sid "\",\n   ")
          printf "\"Effect\": \"Allow\",\n   \"Action\": %s,\n   \"Resource\": %s", list($1), list($2)
          printf "%s}", ($3 == "null" ? "" : ",\n   \"Condition\": " $3) }
        END { print "\n]}" }'
}

is_pool() { case ${1#*/} in ocf-aws-*.services | ocf-aws-*.form.*) ;; *) return 1 ;; esac; }

# read_policy ROLE/NAME
read_policy() {
    try_fetch "PolicyDocument.[['texts', '$1', to_string(@)], to_array(Statement)[].['statements', '^', Effect,
        join(',', to_array(Action || 'None')), join(',', to_array(Resource || 'None')), to_string(Condition), Sid]]" \
        iam get-role-policy --role-name "${1%/*}" --policy-name "${1#*/}"
}

# grants_in ROLE/NAME: in a pool, the user is None if the Sid does not tell it.
grants_in() {
    rows statements "$1" | awk -v pool="$(! is_pool "$1" || echo yes)" '{
        n = split($3, action, ","); m = split($4, resource, ",")
        sid = $6; users = sub(/^[0-9]+for/, "", sid) && sid ~ /^[0-9a-f]+$/ && length(sid) % 8 == 0 ? length(sid) / 8 : 0
        names = 0
        if (match($5, /RecordNames":\[[^]]*\]/)) {
            names = split(substr($5, RSTART + 14, RLENGTH - 15), record, ",")
            head = substr($5, 1, RSTART + 12); tail = substr($5, RSTART + RLENGTH)
            if (names != users) users = 0
        }
        for (k = 1; k <= (names ? names : pool && users ? users : 1); k++) {
            rest = (names ? head record[k] tail : $5) (!pool ? "" : "|" (users ? substr(sid, 8 * k - 7, 8) : "None"))
            for (i = 1; i <= n; i++) for (j = 1; j <= m; j++) print action[i] "|" resource[j] "|" rest
        }
    }'
}

read_policies() (
    fetch "PolicyNames[].['policies', '$1', @]" iam list-role-policies --role-name "$1"
    for policy in $(pick 2 policies "$1"); do
        read_policy "$1/$policy" || fail_to_fetch _ iam get-role-policy
        grants_in "$1/$policy" | awk -v place="$1/$policy" '{ print place, $0 }' >>"$work/granted"
    done
)

# grants_of ours|others: filter the grants of a pool.
grants_of() {
    awk -F '|' -v whose="$1" -v users=" $(pick 1 users | joined ' ') " '(index(users, " " $4 " ") > 0) == (whose == "ours")'
}

label_of_fencing() {
    for instance in $(pick 3 nodes) $(words "$all_instances" | cut -d = -f 2); do
        rows granted | sed -n "s,^[^/]*/\(ocf-aws-[^ ]*\)-fence ec2:StopInstances|.*/$instance|.*,\1,p"
    done | sed -n 1p
}

# Print the other services that have permissions. The name of a user is unknown once the nodes are terminated.
services_with_policy() (
    known=$(for user in $services $(pick 3 marks _ node | sed -n "s/^$label://p"); do echo "$(digest "$user")=$user"; done)
    {
        pick 2 policies | sed -n "s/^$label-//p"
        for user in $(rows granted | sed -n "s,^[^/]*/$label\.[^ ]* .*|,,p" | sort -u); do value_of "$user" "$known" "the-service-with-Sid-$user"; done
    } | while read -r user; do among "$label:$user" "$us $label:fence" || echo "$user"; done | sort -u
)

other_services() {
    { services_with_policy && words "$(other_users _ node)" | sed -n "s/^$label://p"; } | sort -u | joined ' '
}

find_grants() (
    for each in $services; do put users "$(digest "$each")" "$each"; done
    rows policies | while read -r role policy; do
        place=$role/$policy owner=ours
        case $policy in
        "$label-fence") [ -n "$with_fencing" ] || { [ "$mode" != remove ] && [ -n "$stops_instances" ]; } || owner=kept ;;
        "$label.services") ;;
        "$label".form.*) [ -n "$(pick 2 granted "$place" | grants_of ours)" ] || continue ;;
        "$label"-*) among "${policy#"$label"-}" "$services" || continue ;;
        *) continue ;;
        esac
        if [ "$owner" = ours ] && { rows statements "$place" | cut -d ' ' -f 1-5 | grep -Eq ' (Deny|None) |%20' || pick 2 granted "$place" | grep -q '|None$'; }; then
            refuse "the policy $policy of the role $role has a statement that aws.sh would lose; move it to a policy of your own"
        fi
        if is_pool "$place"; then
            for grant in $(pick 2 granted "$place" | grants_of ours); do have grant "$place" "$grant" - ours; done
            for grant in $(pick 2 granted "$place" | grants_of others); do have grant "$place" "$grant" - kept; done
        else
            for grant in $(pick 2 granted "$place"); do have grant "$place" "$grant" - "$owner"; done
        fi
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

own_needs() { for each in $services fence; do pick 2 needs "$each"; done; }

pool_name() {
    [ -n "$form" ] || { echo "$label.services" && return 0; }
    { pick 3 present grant | sed -n "s,^[^/]*/\($label\.form\..*\),\1,p" && echo "$label.form.${services%% *}"; } | sed -n 1p
}

# list_grants ROLE move|stay: print ROLE/NAME GRANT. With "stay", a service that has a policy of its own goes on using it.
list_grants() (
    pool=$1/$(pool_name)
    for grant in $(pick 2 needs fence); do echo "$1/$label-fence $grant"; done
    rows users | while read -r user each; do
        place=$pool suffix=\|$user
        if [ "$2" = stay ] && has policies "$1" "$label-$each"; then place=$1/$label-$each suffix=''; fi
        for grant in $(pick 2 needs "$each"); do echo "$place $grant$suffix"; done
    done
)

# role_size ROLE: count the characters of its policies, once they also have the table "granting". IAM ignores white space.
role_size() {
    { pick 1 texts && pick 1 granting; } | sort -u | while read -r place; do
        [ "${place%/*}" = "$1" ] || continue
        if has granting "$place"; then { pick 2 granted "$place" && pick 2 granting "$place"; } | as_policy; else pick 2 texts "$place"; fi
    done | awk '{ gsub(/ |%20/, ""); n += length($0) } END { print n + 0 }'
}

# want_grants ROLE: a service leaves its own policy for the pool only if the role has room for both.
want_grants() (
    for way in move stay; do
        list_grants "$1" $way >"$work/granting"
        size=$(role_size "$1")
        [ "$size" -gt 10240 ] || break
    done
    if [ "$size" -gt 10240 ] && rows granting | grep -Fxvq -f "$work/granted"; then
        refuse "the inline policies of the role $1 would have $size characters, and IAM allows 10240; turn others into managed policies, or name fewer route-tables"
    fi
    while read -r place grant; do want grant "$place" "$grant"; done <"$work/granting"
)

show_grant() {
    printf '%s\n' "$items" | tr ' ' '\n' | as_statements | USERS=$(rows users) awk -v place="${place%/*} ${place#*/}" '
        BEGIN { n = split(ENVIRON["USERS"], word); for (i = 1; i < n; i += 2) service[word[i]] = word[i + 1] }
        { m = split($4, user, ","); users = ""
          for (i = 1; i <= m; i++) users = users (i > 1 ? ", " : " for ") service[user[i]]
          print "policy " place ": " $1 " on " $2 ($3 == "null" ? "" : " if " $3) (n > 2 && m == n / 2 ? " for all services" : users) }'
}

# foreign_grants ROLE/NAME: print what other services have in a pool.
foreign_grants() { ! is_pool "$1" || grants_in "$1" | grants_of others; }

# write_policy 'GRANT...': the call replaces the grants of other services too, so a pool is read again just before it.
write_policy() {
    if [ -n "$applying" ] && is_pool "$place"; then
        rm -f "$work/statements"
        read_policy "$place" || error_is NoSuchEntity || fail "iam get-role-policy failed; remove the cause, and run this again to finish: $(last_error)"
    fi
    grants=$({ printf '%s\n' "$1" && foreign_grants "$place"; } | awk NF) document=POLICY
    if [ -z "$grants" ]; then
        change iam delete-role-policy --role-name "${place%/*}" --policy-name "${place#*/}"
    else
        [ -z "$applying$form" ] || document=$(printf '%s\n' "$grants" | as_policy | tr -d ' \n')
        change iam put-role-policy --role-name "${place%/*}" --policy-name "${place#*/}" --policy-document "$document"
    fi
}

# A policy keeps its grants until they are revoked.
add_grant() { write_policy "$(pick 4 present grant _ "$place" _ _ ours && pick 4 wanted grant _ "$place")"; }
drop_grant() { write_policy "$(pick 4 wanted grant _ "$place")"; }
