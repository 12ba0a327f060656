# SPDX-License-Identifier: GPL-2.0-or-later
systemctl cat "$service_argument" >/dev/null || fail "$node has no unit $service_argument; install it"
leave_to_cluster "$service_argument"
