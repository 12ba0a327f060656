# SPDX-License-Identifier: GPL-2.0-or-later
for program in smbd smbcontrol smbpasswd; do
    need "$program" Samba
done
need_user "$samba_user"
# A new installation shares directories only for printing.
for unit in $units; do
    case $unit in nmb*) continue ;; esac
    systemctl is-active --quiet "$unit" || continue
    served=$(testparm -s 2>/dev/null) || cannot_look "$unit"
    printf '%s\n' "$served" | sed -n 's/^\tpath = //p' | while read -r each; do
        case $each in /var/tmp | /var/spool/samba | /var/lib/samba/*) ;; *) spare "$unit" "$each" ;; esac
    done
done
plan_port "$directory/smb.conf" 'smb ports' "${prefix}samba"
