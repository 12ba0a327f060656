# SPDX-License-Identifier: GPL-2.0-or-later
need exportfs 'the NFS server'
for unit in $units; do
    systemctl is-active --quiet "$unit" || continue
    served=$(exportfs -s) || cannot_look "$unit"
    [ -z "$served" ] || echo "$served" | while read -r each _; do
        spare "$unit" "$each"
    done
done
# nfsdcld would go on keeping the list of clients on the node's own disk, and they would lose their locks.
! is_unit_running nfsdcld || is_active_here || change "~ unit nfsdcld: stops now" systemctl stop nfsdcld
! is_disk_mounted || [ "$(stat -c %a "$directory/data")" != 777 ] ||
    note "each user of each client may replace the files in $directory/data; restrict that with chown and chmod"
