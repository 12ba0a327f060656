# SPDX-License-Identifier: GPL-2.0-or-later
fail() {
    echo "aws.sh: $*" >&2
    exit 1
}

case $* in
'' | --dry-run) dry_run=$* ;;
*) fail "the only option is --dry-run" ;;
esac
command -v aws >/dev/null || fail "the AWS CLI is missing; run this in CloudShell, for example"
cd "$(dirname "$0")"
export AWS_PAGER='' AWS_DEFAULT_OUTPUT=text

use_region() {
    export AWS_REGION="$1" AWS_DEFAULT_REGION="$1"
}

# Show and make a change. That it was made before is no error.
change() {
    printf aws
    for word in "$@"; do
        case $word in *[!A-Za-z0-9_./:=,-]*) printf " '%s'" "$word" ;; *) printf ' %s' "$word" ;; esac
    done
    echo
    [ -n "$dry_run" ] || answer=$(aws "$@" 2>&1) || case $answer in
    *AlreadyExists\)* | *.Duplicate\)*) echo "  (exists already)" ;;
    *) fail "$answer" ;;
    esac
}

# value_of KEY 'KEY=VALUE ...' DEFAULT
value_of() {
    for pair in $2; do
        [ "${pair%%=*}" != "$1" ] || { echo "${pair#*=}" && return 0; }
    done
    echo "${3-}"
}

# Print the instances that pass some filters, each with its VPC, subnet, profile and first interface.
find_instances() {
    # shellcheck disable=SC2016 # JMESPath
    aws ec2 describe-instances --filters Name=instance-state-name,Values=pending,running,stopping,stopped "$@" \
        --query 'Reservations[].Instances[].[InstanceId, VpcId, SubnetId, IamInstanceProfile.Arn,
            NetworkInterfaces[?Attachment.DeviceIndex==`0`] | [0].NetworkInterfaceId]'
}

# Set the variables of a node from its entry in $members.
take() {
    # shellcheck disable=SC2034 # not each service needs all
    IFS='|' read -r node address at instance network subnet profile eni <<END
$1
END
    use_region "$at"
}

members='' interfaces=''
for entry in $nodes; do
    node=${entry%%=*} address=${entry#*=}
    at=$(value_of "$node" "$regions" "$region")
    use_region "$at"
    case $address in
    *:*) filter=Name=network-interface.ipv6-addresses.ipv6-address,Values=$address ;;
    *) filter=Name=network-interface.addresses.private-ip-address,Values=$address ;;
    esac
    # Other VPCs may have the same address.
    found=$(find_instances "$filter" "Name=vpc-id,Values=${vpc:-*}")
    [ -n "$found" ] || found=$(find_instances "$filter")
    [ "$(echo "$found" | wc -l)" = 1 ] || found=$(echo "$found" | grep "^$(value_of "$node" "$all_instances" none)") ||
        fail "several instances in $at have $address, the address of $node; give --instances to ocf-aws setup"
    [ -n "$found" ] || fail "no instance in $at has $address, the address of $node; is this the account of the cluster?"
    members="$members $node|$address|$at|$(echo "$found" | tr '\t' '|')"
    take "${members##* }"
    interfaces="$interfaces $eni"
    echo "$node is $instance in $network"
done
first=${members# } first=${first%% *}
take "$first"
# The name of what this script creates. It stays when a new instance takes the address over.
label=ocf-aws-$(echo "$network-$address" | tr : - | cut -c -56)
caller=$(aws sts get-caller-identity --query Arn)
partition=$(echo "$caller" | cut -d : -f 2) account=$(echo "$caller" | cut -d : -f 5)

arn() {
    echo "arn:$partition:ec2:$AWS_REGION:$account:$1"
}

# Print the ARN of the instance or of the network-interface of each node.
arns_of_nodes() {
    for member in $members; do
        take "$member"
        if [ "$1" = instance ]; then arn "$1/$instance"; else arn "$1/$eni"; fi
    done
}

json_list() {
    echo "$1" | tr ' ' '\n' | sort -u | sed '/^$/d; s/.*/"&"/' | paste -s -d ,
}

# allow 'ACTION ...' 'RESOURCE ...' [CONDITION]: add a statement to the policy.
statements=''
allow() {
    statements="${statements:+$statements,}
  {\"Effect\": \"Allow\",
   \"Action\": [$(json_list "$1")],
   \"Resource\": [$(json_list "$2")]${3:+, \"Condition\": $3}}"
}
