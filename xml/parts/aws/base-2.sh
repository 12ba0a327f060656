# SPDX-License-Identifier: GPL-2.0-or-later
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
