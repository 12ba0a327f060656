# SPDX-License-Identifier: GPL-2.0-or-later
systemctl cat "$service_unit" >/dev/null || fail "$node has no unit $service_unit; install it"
if [ -n "$import" ] && ! is_configured && [ "$node" != "$first_node" ] && is_unit_running "$service_unit"; then
    fail "the unit $service_unit runs on $node, but import takes the data of $first_node. If that is not the current" \
        "data, copy it there. To go on, run on $node: systemctl stop $service_unit"
fi
leave_to_cluster "$service_unit"
[ -z "$is_tried_later" ] || [ -z "$check$check_port$check_url" ] || is_configured || queue require_failing_checks
