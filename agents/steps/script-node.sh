# SPDX-License-Identifier: GPL-2.0-or-later
# Prepares a node for a service, or undoes that. The old service stops as late as possible.
case $data in
disk) step disk-facts upgrades disk-stop ;;
replication) step replication-facts upgrades replication-remove ;;
*) step upgrades ;;
esac
[ "$service" != postgresql ] || step postgresql-remove
! is_removing || step remove

step hacluster units
[ "$data" != disk ] || step port-on-disk
[ "$data" = none ] || step instance-store left-data import import-served
[ -z "$user" ] || need_user "$user"
case $service in nginx | postgresql | mariadb | samba) step "$service" ;; systemd | scripts) step own ;; esac
[ "$service" != mariadb ] || [ -z "$import" ] || step mariadb-import

[ -z "$addresses" ] || step keep-address
[ -z "$has_ways" ] || step keepalive
[ -z "$labels" ] || step selinux-rules
[ -z "$watchdog_settings" ] || step sbd
[ "$data" != disk ] || step disk-volume drbd-file drbd-secret drbd-start
step stop-units
case $service:$data in
nfs:* | systemd:* | nat:*) step "$service" ;;
postgresql:disk) step postgresql-disk postgresql-version ;;
esac
[ -z "$forwards" ] || step forwarding
[ -z "$labels" ] || step selinux-labels
[ "$data" != replication ] || step replication
[ "$service" != postgresql ] || step postgresql-rules postgresql-clients
[ "$data" != disk ] || step disk-retry
# A test of the fencing may follow at once, and would lose what is not on disk.
queue sync --file-system /etc
