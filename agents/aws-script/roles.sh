# SPDX-License-Identifier: GPL-2.0-or-later
# The roles of the nodes. An instance has at most one, by way of an instance profile.
#   profiles  NAME ARN ROLE
#   roles     NAME ARN BOUNDARY LABEL

trust='{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"ec2.amazonaws.com"},"Action":"sts:AssumeRole"}]}'

profile_of() { pick 5 instances "$1" | sed 's,.*/,,'; }

read_role() {
    if [ "$1" = None ] || ! once role "$1"; then return 0; fi
    fetch_unless NoSuchEntity "[Role.['roles', RoleName, Arn, PermissionsBoundary.PermissionsBoundaryArn,
        Tags[?Key=='ocf-aws:cluster'] | [0].Value]]" iam get-role --role-name "$1"
    ! has roles "$1" || read_policies "$1"
}

read_roles() (
    fetch "InstanceProfiles[].['profiles', InstanceProfileName, Arn, Roles[0].RoleName]" iam list-instance-profiles
    for role in $node_role $(for instance in $(pick 3 nodes); do pick 3 profiles "$(profile_of "$instance")"; done); do
        read_role "$role"
    done
)

# Print the instances, other than nodes, that have a role.
strangers_with() {
    for shared in $(pick 2 profiles _ _ "$1"); do
        for instance in $(pick 1 instances _ _ _ _ "$shared"); do
            has nodes _ _ "$instance" || echo "$instance"
        done
    done | joined ' '
}

# Find the role and the profile that aws.sh has made.
find_roles() (
    owner=ours
    read_role "$label"
    if has roles "$label" && ! has roles "$label" _ _ "$label"; then
        owner=$label
        is_adopted "$label" || refuse "the role $label lacks the tag ocf-aws:cluster=$label. If it is this cluster's: --adopt $label"
    fi
    if [ -z "$with_fencing" ]; then
        owner=kept
    elif has roles "$label"; then
        fetch "AttachedPolicies[].['managed', '$label', PolicyName]" iam list-attached-role-policies --role-name "$label"
        ours="$label $label-fence $(pick 3 present grant | cut -d / -f 2)"
        users=$(words "$(strangers_with "$label") $(pick 2 managed "$label") $(pick 2 policies "$label") $(pick 1 profiles _ _ "$label")" |
            while read -r user; do among "$user" "$ours" || echo "$user"; done | joined ' ')
        [ -z "$users" ] || { owner=kept && note "The role $label stays, because of $users."; }
    fi
    ! has roles "$label" || have role "$label" - - "$owner"
    ! has profiles "$label" || have profile "$label" - - "$owner"
    ! has profiles "$label" _ "$label" || have membership "$label" - - "$owner"
    rows nodes | while read -r _ at instance _; do
        [ "$(profile_of "$instance")" != "$label" ] || have association "$instance" "$label" - "$owner"
    done
    [ -n "$with_fencing" ] || exit 0
    others=$(other_services)
    [ -z "$others" ] || refuse "the cluster still needs fencing for $others; leave out --with-fencing"
)

# Print the profile for a node that has none: that of the key "role", of another node, or a new one.
default_profile() {
    if [ -n "$node_role" ]; then
        first 1 profiles _ _ "$node_role"
    else
        { for instance in $(pick 3 nodes); do profile_of "$instance"; done && echo "$label"; } | sed '/^None$/d' | sed -n 1p
    fi
}

want_roles() (
    default=$(default_profile)
    [ -n "$default" ] || { refuse "role $node_role: no instance profile has a role of this name; create both" && exit 0; }
    rows nodes | while read -r node at instance _; do
        profile=$(profile_of "$instance")
        if among "$profile" "None $label"; then
            [ "$profile" != None ] || profile=$default
            want association "$instance" "$profile"
        fi
        at=$region role=$(pick 3 profiles "$profile")
        if [ "$profile" = "$label" ]; then
            role=$label
            for kind in role profile membership; do want "$kind" "$label" -; done
        fi
        if [ "${role:-None}" = None ]; then
            refuse "the instance profile $profile of $node has no role; add one"
        elif [ "${node_role:-$role}" != "$role" ]; then
            refuse "role $node_role: $node has the role $role, and an instance has only one; replace its profile, or name that role"
        else
            put used_roles "$role"
        fi
    done
    for role in $(rows used_roles); do
        want_grants "$role"
        check_sharing "$role"
        check_boundary "$role"
    done
)

check_sharing() (
    [ "$1" = "$label" ] ||
        note "Other users of the role $1 get its permissions too. Only instances in $(pick 2 nodes | joined ' ') were checked, not other regions or services of AWS."
    strangers=$(strangers_with "$1")
    [ -n "$strangers" ] || exit 0
    if [ "$1" = "$node_role" ] || is_adopted "$1" || pick 3 present grant | cut -d / -f 1 | grep -Fqx "$1"; then
        note "The role $1 is shared: $strangers can use its permissions too."
    else
        refuse "the role $1 is shared with $strangers, which could then stop the nodes and move the address; give the nodes their own role, or: --adopt $1"
    fi
)

# A policy has no effect beyond the permissions boundary of its role.
check_boundary() (
    boundary=$(pick 3 roles "$1")
    boundary=${boundary:-${permissions_boundary:-None}}
    [ "${permissions_boundary:-$boundary}" = "$boundary" ] ||
        refuse "permissions-boundary is for a new role, and $1 exists with the boundary $boundary; change it in IAM"
    if [ "$boundary" = None ] || is_adopted "$boundary"; then exit 0; fi
    unknown="The permissions boundary $boundary of $1 could not be checked; it must allow policy.json."
    if ! version=$(look iam get-policy --policy-arn "$boundary" --query Policy.DefaultVersionId) ||
        ! limit=$(look iam get-policy-version --policy-arn "$boundary" --version-id "$version" --query 'to_string(PolicyVersion.Document)'); then
        if error_is NoSuchEntity; then refuse "permissions-boundary $boundary: IAM has no such policy"; else note "$unknown"; fi
        exit 0
    fi
    # Few instances have a licence or a group of hosts, so a boundary need not allow those.
    own_needs | sed '/:license-manager:/d; /:resource-groups:/d' | as_statements | while read -r actions resources _; do
        # shellcheck disable=SC2046 # lists
        try_fetch "EvaluationResults[?EvalDecision!='allowed'].['denied', '$1',
            MissingContextValues[0] || (ResourceSpecificResults[].MissingContextValues[] | [0]), EvalActionName]" \
            iam simulate-custom-policy --policy-input-list "$(echo '*|*|null' | as_policy)" \
            --permissions-boundary-policy-input-list "$limit" --action-names $(words "$actions") --resource-arns $(words "$resources") ||
            { note "$unknown" && break; }
    done
    if has denied "$1" None; then
        refuse "the permissions boundary of $1 denies $(pick 3 denied "$1" None | joined ' '); have it allow policy.json, or go on with: --adopt $boundary"
    elif has denied "$1"; then
        note "$unknown"
    fi
)

show_role() { echo "role $place"; }
drop_role() { change iam delete-role --role-name "$place"; }
add_role() {
    change iam create-role --role-name "$place" --assume-role-policy-document "$trust" --tags "Key=ocf-aws:cluster,Value=$label" \
        ${permissions_boundary:+--permissions-boundary "$permissions_boundary"}
}

show_profile() { echo "instance profile $place"; }
add_profile() { change iam create-instance-profile --instance-profile-name "$place" --tags "Key=ocf-aws:cluster,Value=$label"; }
drop_profile() { change iam delete-instance-profile --instance-profile-name "$place"; }

show_membership() { echo "role $place in its instance profile"; }
add_membership() { change iam add-role-to-instance-profile --instance-profile-name "$place" --role-name "$place"; }
drop_membership() { change iam remove-role-from-instance-profile --instance-profile-name "$place" --role-name "$place"; }

show_association() { echo "instance profile $items on $place"; }
add_association() { change ec2 associate-iam-instance-profile --instance-id "$place" --iam-instance-profile "Name=$items"; }
drop_association() {
    [ -n "$applying" ] || fetch "IamInstanceProfileAssociations[?State!='disassociated'].['associations', InstanceId, AssociationId]" \
        ec2 describe-iam-instance-profile-associations --filters "Name=instance-id,Values=$place"
    for association in $(pick 2 associations "$place"); do change ec2 disassociate-iam-instance-profile --association-id "$association"; done
}
