# SPDX-License-Identifier: GPL-2.0-or-later
# A database of an earlier version keeps its socket in /tmp.
configured=$sockets
! is_configured || configured=$(crm_resource --resource "${prefix}postgres" --get-parameter socketdir)
[ "$configured" != "$sockets" ] || /usr/libexec/ocf-aws/postgresql reserve-socket "$port"
