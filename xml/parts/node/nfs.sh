# SPDX-License-Identifier: GPL-2.0-or-later
need exportfs 'the NFS server'
for unit in $units; do
    systemctl is-active --quiet "$unit" || continue
    served=$(exportfs -s) || cannot_look "$unit"
    [ -z "$served" ] || echo "$served" | while read -r each _; do
        spare "$unit" "$each"
    done
done
