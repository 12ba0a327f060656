# SPDX-License-Identifier: GPL-2.0-or-later
# The secondary address.
[ "$(for member in $members; do take "$member" && echo "$subnet"; done | sort -u | wc -l)" = 1 ] ||
    fail "the nodes are in different subnets, between which $secondary_ip cannot move; take --ip instead of --secondary-ip"
actions=''
for each in $secondary_ip; do
    case $each in
    *:*) actions="$actions ec2:AssignIpv6Addresses ec2:UnassignIpv6Addresses" ;;
    *) actions="$actions ec2:AssignPrivateIpAddresses ec2:UnassignPrivateIpAddresses" ;;
    esac
done
allow ec2:DescribeNetworkInterfaces '*'
allow "$actions" "$(arns_of_nodes network-interface)"
