# SPDX-License-Identifier: GPL-2.0-or-later
# Fencing. An instance with encrypted volumes starts only with a grant for their key.
allow 'ec2:DescribeInstances ec2:DescribeInstanceAttribute ec2:DescribeSpotInstanceRequests' '*'
allow 'ec2:StopInstances ec2:StartInstances' "$(arns_of_nodes instance)"
keys=''
for member in $members; do
    take "$member"
    keys="$keys $(aws ec2 describe-volumes --filters "Name=attachment.instance-id,Values=$instance" --query 'Volumes[].KmsKeyId')"
done
keys=$(echo "$keys" | xargs)
[ -z "$keys" ] || allow kms:CreateGrant "$keys" '{"Bool": {"kms:GrantIsForAWSResource": "true"}}'
