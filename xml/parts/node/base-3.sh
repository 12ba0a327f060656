# SPDX-License-Identifier: GPL-2.0-or-later
id -- "$service_user" >/dev/null || fail "$node has no user $service_user; create it, with the same number on all nodes"
