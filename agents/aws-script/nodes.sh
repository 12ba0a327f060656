# SPDX-License-Identifier: GPL-2.0-or-later
# Find the instances of the nodes, and prove that they are the cluster's.
#   nodes       NAME REGION INSTANCE VPC FIRST-INTERFACE COROSYNC-INTERFACE ADDRESS
#   instances   ID REGION VPC STATE PROFILE TYPE NAME
#   interfaces  ID INSTANCE INDEX SUBNET SOURCE-CHECK DESCRIPTION REGION
#   addresses   INTERFACE ADDRESS
#   attached    INTERFACE GROUP
#   tag_counts  INTERFACE NUMBER
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

read_instances() {
    once instances "$at" || return 0
    fetch_with_managed "Reservations[].Instances[].[['instances', InstanceId, '$at', VpcId, State.Name, IamInstanceProfile.Arn, InstanceType,
        Tags[?Key=='Name'] | [0].Value], ['hibernating', InstanceId, HibernationOptions.Configured],
        ['scaled', InstanceId, Tags[?Key=='aws:autoscaling:groupName'] | [0].Value],
        NetworkInterfaces[].PrivateIpAddresses[].['hosts', '^', '$at', PrivateIpAddress],
        NetworkInterfaces[].Ipv6Addresses[].['hosts', '^', '$at', Ipv6Address]]" \
        ec2 describe-instances --page-size 1000 --filters Name=instance-state-name,Values=pending,running,stopping,stopped
}

read_interfaces() {
    once interfaces "$1" || return 0
    put homes "$1" "$at"
    fetch_with_managed "NetworkInterfaces[].[
        ['interfaces', NetworkInterfaceId, Attachment.InstanceId, Attachment.DeviceIndex, SubnetId, SourceDestCheck, Description, '$at'],
        PrivateIpAddresses[].['addresses', '^', PrivateIpAddress], Ipv6Addresses[].['addresses', '^', Ipv6Address],
        Groups[].['attached', '^', GroupId], ['tag_counts', '^', length(TagSet || '')]]" \
        ec2 describe-network-interfaces --page-size 1000 --filters "Name=vpc-id,Values=$1"
}

# candidates ADDRESS KNOWN-INSTANCE: other VPCs may have the same address.
candidates() (
    all=$(rows hosts _ "$at" | matching inside 3 "$1" | cut -d ' ' -f 1)
    if among "$2" "$all"; then echo "$2" && exit 0; fi
    for instance in $all; do
        if [ -z "$vpc" ] || ! is_inside "$1" "$vpc_networks" || has instances "$instance" _ "$vpc"; then echo "$instance"; fi
    done
)

# find_node NAME ADDRESS
find_node() (
    at=$(value_of "$1" "$regions" "$region") known=$(value_of "$1" "$all_instances")
    read_instances
    instance=$(candidates "$2" "$known" | joined ' ')
    case $instance in
    '')
        [ "$mode" = remove ] ||
            fail "no instance of account $account in $at has $2, the address of $1; use the cluster's account, or run ocf-aws plan again if the node has changed"
        note "$1 has no instance any more."
        exit 0
        ;;
    *' '*) fail "several instances have $2, the address of $1: $instance; set instances in the file" ;;
    esac
    [ "${known:-$instance}" = "$instance" ] || is_adopted "$instance" ||
        refuse "$1 was $known, but $instance has its address $2 now. If that is the node, set instances in the file, or: --adopt $instance"
    [ "$known" != "$instance" ] || put proofs "$instance"
    network=$(pick 3 instances "$instance")
    read_interfaces "$network"
    for eni in $(pick 1 interfaces _ "$instance"); do
        put own_interfaces "$eni"
        if is_inside "$2" "$(pick 2 addresses "$eni")"; then
            put nodes "$1" "$at" "$instance" "$network" "$(first 1 interfaces _ "$instance" 0)" "$eni" "$2"
        fi
    done
    has nodes "$1" || fail "EC2 does not list the interface of $instance yet; run this again"
)

# The marks of terminated nodes are gone, but the policy for fencing still names their instances.
find_terminated_cluster() (
    read_roles
    for role in $(pick 3 profiles | sed -n '/^ocf-aws-/p'); do read_role "$role"; done
    label=$(label_of_fencing)
    if [ -z "$label" ]; then
        advice="No policy for fencing names the nodes. If they are terminated, delete the cluster's objects ocf-aws-* by hand."
        has proofs || fail "account $account has none of the nodes ${all_instances:-$nodes}; use the credentials of the cluster's account. $advice"
        note "$advice" && exit 0
    fi
    put proofs "$label"
    for instance in $(rows granted | sed -n "s,^[^/]*/$label-fence ec2:StopInstances|.*/\(i-[^|]*\)|.*,\1,p"); do
        ! has instances "$instance" || is_adopted "$instance" || refuse_unknown_node "$instance"
    done
    for at in $(words "$region $regions" | sed 's/.*=//'); do
        read_network
        fetch "SecurityGroups[].['former_homes', '$at', VpcId]" ec2 describe-security-groups --filters "Name=tag:ocf-aws:cluster,Values=$label"
        for table in $(for each in $services; do pick 1 marks _ _ "$label:$each" node "$at"; done); do put former_homes "$at" "$(first 2 tables "$table")"; done
        for network in $(pick 2 former_homes "$at"); do read_interfaces "$network"; done
    done
    [ -z "$(values_of dns_name)$(values_of target_group)$(values_of security_group)" ] ||
        note "The tags of the nodes are gone. Look for a record, targets or a health check of $name, and remove them by hand."
)

find_nodes() {
    fetch "[['caller', Arn]]" sts get-caller-identity
    partition=$(rows caller | cut -d : -f 2) account=$(rows caller | cut -d : -f 5)
    read_network
    if [ -n "$vpc" ]; then
        has vpcs "$vpc" || fail "account $account has no $vpc in $at, the VPC of the cluster; use the credentials of the cluster's account"
        put proofs "$vpc"
        read_interfaces "$vpc"
    fi
    for entry in $nodes; do find_node "${entry%%=*}" "${entry#*=}"; done
    has nodes || find_terminated_cluster
    if ! has proofs; then
        [ -z "$all_instances" ] || fail "account $account has none of the nodes $all_instances; use the credentials of the cluster's account"
        note "Only their addresses identify the nodes. Check the account above, or set instances in the file."
    fi
    echo "Account $account"
    rows nodes | awk '{ print $1 " is " $3 " in " $4 }'
}

# Set the label, which names what this script creates. Once AWS has it, it stays when nodes are replaced.
find_label() {
    label=$(for eni in $(pick 5 nodes); do pick 3 marks "$eni" node; done | cut -d : -f 1 | sort -u | joined ' ')
    case $label in *' '*) fail "the nodes' interfaces have the tags of several clusters: $label; delete those of the cluster that a node has left" ;; esac
    [ -n "$label" ] || label=$(label_of_fencing)
    if [ -z "$label" ]; then
        # Clusters often have the same name, and the names of IAM are global.
        label=ocf-aws-$(printf '%s\n' "${cluster_name:-cluster}" | sed 's/[^A-Za-z0-9_]/-/g' | cut -c -24)
        label=$label-$(digest "$(pick 1 homes | sort) $(words "$nodes" | cut -d = -f 2 | sort)")
    fi
    all_of_us=$(for each in $services; do echo "$label:$each"; done | joined ' ')
    us=$all_of_us
}

# with_owner ID: print an interface or instance with the name by which its owner knows it.
with_owner() (
    instance=$(pick 2 interfaces "$1")
    title=$({ pick 7 instances "${instance:-$1}" && pick 6 interfaces "$1" && echo "$instance"; } | sed '/^None$/d; s/%20/ /g' | sed -n 1p)
    printf '%s\n' "$1${title:+ ($title)}"
)

is_former_node() { ! has own_interfaces "$1" && (us=$all_of_us && has_mark "$1" node); }

refuse_unknown_node() {
    refuse "$1 was set up as a node, but this script does not know it; run ocf-aws plan again. If it has left the cluster: --adopt $1"
}

# A script that is older than a node must not take that node's ports and fencing away. A fenced node is stopped.
check_former_nodes() (
    for eni in $(rows marks _ node | awk -v label="$label:" 'index($3, label) == 1 { print $1 }'); do
        instance=$(pick 2 interfaces "$eni")
        if ! has own_interfaces "$eni" && has instances "$instance" && ! is_adopted "$instance"; then refuse_unknown_node "$instance"; fi
    done
)

# nodes_for service|gateways: print the rows of the nodes that run the service, or that forward packets.
nodes_for() {
    rows nodes | awk -v job="$1" -v set=" $gateways " 'set == "  " || (index(set, " " $1 " ") > 0) == (job == "gateways")'
}

# arn RESOURCE [ACCOUNT]
arn() { echo "arn:$partition:ec2:$at:${2:-$account}:$1"; }

interface_arns() { rows nodes | while read -r _ at _ _ eni _; do arn "network-interface/$eni"; done; }

# For some calls that name an interface, EC2 may also ask for a permission on its instance.
instance_arns() { rows nodes | while read -r _ at instance _; do arn "instance/$instance"; done; }
