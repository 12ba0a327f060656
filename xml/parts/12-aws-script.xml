<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="aws" en="Prepares AWS for {name}. Run it as an administrator; --dry-run changes nothing at AWS."
    ja="{name} 用に AWS を設定する。管理者権限で実行する。--dry-run を付けると AWS を変更しない。"/>
  <aws name="ports" value="{ports}" if="ports" en="These TCP ports are open for {clients}." ja="{clients} に開放する TCP ポート。"/>
  <aws name="node-ports" value="{node_ports}" if="node_ports" en="These ports are open between the nodes, beside those of the cluster." ja="クラスター自体のポートに加えて、ノード間で開放するポート。"/>
  <notice if="!ports !routes" en="aws.sh opens no port for clients; give --port if it should." ja="aws.sh はクライアント用のポートを開放しません。必要なら --port を指定してください。"/>
  <step of="aws" rank="1" uses="nodes all_instances region regions vpc"><![CDATA[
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
]]></step>
  <step of="aws" rank="80" uses="ports clients node_ports remote_nodes balancer_ports vpc_networks" en="a security group for the ports" ja="ポートを開放するセキュリティグループ"><![CDATA[
# open_port PROTOCOL/PORT NETWORK
open_port() {
    case $2 in
    *:*) range="Ipv6Ranges=[{CidrIpv6=$2}]" ;;
    *) range="IpRanges=[{CidrIp=$2}]" ;;
    esac
    change ec2 authorize-security-group-ingress --group-id "$group" \
        --ip-permissions "IpProtocol=${1%/*},FromPort=${1#*/},ToPort=${1#*/},$range"
}

prepare_group() {
    change ec2 create-security-group --vpc-id "$network" --group-name "$label" --description 'Nodes of a cluster'
    group=$(aws ec2 describe-security-groups --query 'SecurityGroups[].GroupId' \
        --filters "Name=vpc-id,Values=$network" "Name=group-name,Values=$label")
    [ -n "$group$dry_run" ] || fail "EC2 does not list the new security group yet; run this again"
    group=${group:-NEW}
    for port in $ports; do
        for source in $clients; do open_port "tcp/$port" "$source"; done
    done
    for port in $balancer_ports; do
        for source in ${vpc_networks:-$clients}; do open_port "tcp/$port" "$source"; done
    done
    for port in $node_ports; do
        for entry in $nodes $remote_nodes; do
            case $entry in *:*) open_port "$port" "${entry#*=}/128" ;; *) open_port "$port" "${entry#*=}/32" ;; esac
        done
    done
}

prepared=''
for member in $members; do
    take "$member"
    [ "$prepared" = "$network" ] || prepare_group
    prepared=$network
    groups=$(aws ec2 describe-network-interfaces --network-interface-ids "$eni" --query 'NetworkInterfaces[].Groups[].GroupId')
    # shellcheck disable=SC2086 # a list
    echo "$groups" | grep -qw "$group" ||
        change ec2 modify-network-interface-attribute --network-interface-id "$eni" --groups $groups "$group"
done
]]></step>
  <step of="aws" rank="90" uses="name" if="calls_aws" en="the smallest policy (policy.json), in the role of the nodes or in a new one" ja="最小限のポリシー (policy.json) を、ノードのロールまたは新しいロールに付与"><![CDATA[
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
]]></step>
</part>
