# SPDX-License-Identifier: GPL-2.0-or-later
# The Elastic IP.
take "$first"
found=$(aws ec2 describe-addresses --public-ips "$elastic_ip" --query 'Addresses[].[AllocationId, NetworkInterfaceId]')
owner=$(echo "$found" | cut -f 2)
case "$interfaces None " in
*" $owner "*) ;;
*) fail "$elastic_ip is in use by $owner, which is no node; disassociate it, or allocate another address" ;;
esac
allow 'ec2:DescribeAddresses ec2:DescribeNetworkInterfaces' '*'
allow 'ec2:AssociateAddress ec2:DisassociateAddress' "$(arn "elastic-ip/$(echo "$found" | cut -f 1)") $(arns_of_nodes network-interface)"
