# SPDX-License-Identifier: GPL-2.0-or-later
apply_plan
if is_removing; then
    echo "the cluster does not have $name any more, and its data stays; now run node.sh --remove on each node, and then aws.sh --remove"
else
    echo "the cluster has $name; now run: ocf-aws check"
fi
