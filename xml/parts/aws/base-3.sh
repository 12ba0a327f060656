# SPDX-License-Identifier: GPL-2.0-or-later
printf '{"Version": "2012-10-17", "Statement": [%s\n]}\n' "$statements" >policy.json

role_of() {
    aws iam get-instance-profile --instance-profile-name "$1" --query 'InstanceProfile.Roles[].RoleName'
}

# An instance has only one role. Nodes that have none get a new one.
for member in $members; do
    take "$member"
    if [ "$profile" = None ]; then
        role=$label
        change iam create-role --role-name "$role" --assume-role-policy-document '{"Version": "2012-10-17", "Statement": [
            {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}]}'
        change iam create-instance-profile --instance-profile-name "$role"
        attached=''
        [ -n "$dry_run" ] || attached=$(role_of "$role")
        [ -n "$attached" ] || change iam add-role-to-instance-profile --instance-profile-name "$role" --role-name "$role"
        # EC2 learns of a new profile some seconds later.
        tries=0
        until (change ec2 associate-iam-instance-profile --instance-id "$instance" --iam-instance-profile "Name=$role"); do
            [ $((tries += 1)) -lt 10 ] || fail "$node cannot get the role $role"
            sleep 3
        done
    else
        role=$(role_of "${profile##*/}")
        [ -n "$role" ] || fail "the profile of $node has no role; add one to $profile"
    fi
    change iam put-role-policy --role-name "$role" --policy-name "$label-$name" --policy-document file://policy.json
done
