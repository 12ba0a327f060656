# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the data ready for the cluster, once all nodes are prepared. It runs on one node: the first one for a
# new service, and otherwise the active one.
[ -z "$watchdog_settings" ] || step data-sbd
case $data in
disk) step port-on-disk disk-facts left-data import ;;
replication) step replication-facts left-data import ;;
esac
[ "$service" != mariadb ] || step mariadb-import
[ "$data" != disk ] || step data-remote-disk data-disk-adoption data-disk
[ "$service" != scripts ] || step data-scripts
case $service:$data in
postgresql:replication) step data-replication ;;
postgresql:disk) step postgresql-version postgresql-rules data-postgresql ;;
systemd:disk | scripts:disk) step data-own ;;
mariadb:disk | nfs:disk | samba:disk) step "data-$service" ;;
nginx:disk) [ -z "$import" ] || step data-nginx ;;
esac
if [ -n "$import" ] && ! is_configured; then
    queue install -D -m 644 /dev/null "$unserved"
    queue sync --file-system "$unserved"
fi
