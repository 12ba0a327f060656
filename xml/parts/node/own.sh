# SPDX-License-Identifier: GPL-2.0-or-later
id -- "$user" >/dev/null || fail "$node has no user $user; create it, with the same number on all nodes"
