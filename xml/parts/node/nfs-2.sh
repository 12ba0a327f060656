# SPDX-License-Identifier: GPL-2.0-or-later
# nfsdcld would go on keeping the list of clients on the node's own disk, and they would lose their locks.
is_active_here || ! systemctl is-active --quiet nfsdcld || systemctl stop nfsdcld
