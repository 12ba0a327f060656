# SPDX-License-Identifier: GPL-2.0-or-later
# On a replaced node the cluster has failed to start the disk.
! is_configured || is_disk_up || crm_resource --cleanup --node "$node"
