# SPDX-License-Identifier: GPL-2.0-or-later
systemctl cat "$service_unit" >/dev/null || fail "$node has no unit $service_unit; install it"
leave_to_cluster "$service_unit"
[ -z "$is_tried_later" ] || [ -z "$check$check_port$check_url" ] || is_configured || queue require_failing_checks
