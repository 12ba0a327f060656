#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Sets up a node of cluster.yaml, whose user data install the packages and then run this script on both
# nodes. n1 creates the cluster as docs/set-up/cluster.md describes it, and destroys any other cluster on the nodes.
# The script succeeds when the web server runs and this node is able to take it over.
set -eu

if [ $# -ne 5 ] || { [ "$1" != n1 ] && [ "$1" != n2 ]; }; then
    echo "usage: $0 n1|n2 ADDRESS_OF_N1 ADDRESS_OF_N2 VIRTUAL_IP SECRET_ID" >&2
    exit 2
fi
name=$1 address1=$2 address2=$3 virtual_ip=$4 secret=$5

# shellcheck source=/dev/null
. "$(dirname "$0")/../defaults/recommended.conf"

NGINX_CONF=/etc/nginx/cluster.conf
# The other node may need that much longer to install its packages.
OTHER_NODE_S=600
MEMBERSHIP_S=120
RESOURCES_S=180

# await SECONDS WHAT COMMAND ...: repeat a command until it succeeds. The stack shows the last lines of a failure.
await() {
    seconds=$1 what=$2
    shift 2
    echo "waiting for $what"
    deadline=$(($(date +%s) + seconds))
    until output=$("$@" 2>&1); do
        if [ "$(date +%s)" -ge "$deadline" ]; then
            printf '%s\ngave up after %s s waiting for %s\n' "$output" "$seconds" "$what" >&2
            exit 1
        fi
        sleep 2
    done
}

set_names() {
    hostname "$name"
    echo "$name" >/etc/hostname
    printf '%s n1\n%s n2\n' "$address1" "$address2" >>/etc/hosts
    # Otherwise cloud-init writes both files again at the next boot.
    mkdir -p /etc/cloud/cloud.cfg.d
    printf 'preserve_hostname: true\nmanage_etc_hosts: false\n' >/etc/cloud/cloud.cfg.d/99-cluster.cfg
}

# The reasons are in docs/set-up/install.md.
prepare_system() {
    for state in /run/systemd/netif/links/*; do
        [ -e "$state" ] || continue
        file=$(sed -n 's|^NETWORK_FILE=.*/||p' "$state")
        [ -n "$file" ] || continue
        mkdir -p "/etc/systemd/network/$file.d"
        printf '[Network]\nKeepConfiguration=yes\n' >"/etc/systemd/network/$file.d/ocf-aws.conf"
        networkctl reload
    done
    echo "${cluster_packages:?},nginx,libnginx" | tr , '\n' |
        sed 's/.*/Unattended-Upgrade::Package-Blacklist:: "&";/' >/etc/apt/apt.conf.d/52ocf-aws-web
}

prepare_web_server() {
    # Only the cluster may start it.
    systemctl disable --now nginx
    cat >"$NGINX_CONF" <<EOF
user www-data;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
events { }
http {
    access_log off;
    server {
        listen $virtual_ip:80;
        return 200 "\$hostname\n";
    }
}
EOF
}

# The password is never an argument of a program, where all users could see it.
set_password() {
    password=$(aws secretsmanager get-secret-value --secret-id "$secret" --query SecretString --output text)
    printf 'hacluster:%s\n' "$password" | chpasswd
}

authenticate() {
    printf '%s\n' "$password" | pcs host auth -u hacluster n1 addr="$address1" n2 addr="$address2"
}

create_resources() {
    cib=$(mktemp)
    pcs cluster cib "$cib"
    cp "$cib" "$cib.before"
    pcs -f "$cib" property set stonith-max-attempts="${stonith_max_attempts:?}" \
        node-health-strategy="${node_health_strategy:?}"
    pcs -f "$cib" resource defaults update resource-stickiness="${stickiness:?}" \
        failure-timeout="${failure_timeout:?}"
    pcs -f "$cib" stonith create fence fence_ec2_instance pcmk_reboot_timeout="${fencing_timeout:?}" \
        pcmk_delay_base="n1:${fencing_delay:?};n2:0s" op monitor interval=60s
    pcs -f "$cib" resource create vip ocf:aws:route-table-vip ip="$virtual_ip" \
        op monitor interval=10s timeout=30s --group web
    pcs -f "$cib" resource create server ocf:heartbeat:nginx configfile="$NGINX_CONF" \
        external_monitor30_cmd=/usr/libexec/ocf-aws/nginx-accepts \
        op monitor interval=10s timeout=30s OCF_CHECK_LEVEL=30 --group web
    pcs -f "$cib" resource meta server failure-timeout="${service_failure_timeout:?}"
    pcs -f "$cib" constraint location server rule score=5000 \
        not_defined 'fail-count-server#monitor_10000' \
        or 'fail-count-server#monitor_10000' lt 3 or defined unknown-vip
    pcs -f "$cib" resource create health ocf:aws:instance-health clone
    pcs -f "$cib" resource meta health-clone allow-unhealthy-nodes=true
    pcs cluster cib-push "$cib" diff-against="$cib.before"
    rm "$cib" "$cib.before"
}

is_configured() {
    cibadmin --query --xpath "//primitive[@id='$1']"
}

# The option --wait of pcs fails if it asks a new node before Pacemaker has written that node into the CIB.
are_online() {
    crm_mon -1 | grep -F 'Online: [ n1 n2 ]'
}

is_running() {
    # The status ends with the failed actions and their reasons.
    crm_resource --resource "$1" --locate 2>&1 | grep 'is running on' || { crm_mon -1 | grep . && false; }
}

set_names
prepare_system
prepare_web_server
# Debian's packages have started a default cluster. While it exists, `pcs host auth` saves no tokens.
pcs cluster destroy --force
# This comes last, because n1 goes on as soon as n2 accepts the password.
set_password
if [ "$name" = n1 ]; then
    await "$OTHER_NODE_S" "pcsd on n2 (TCP 2224)" authenticate
    pcs cluster setup web n1 addr="$address1" n2 addr="$address2" --enable --start
    await "$MEMBERSHIP_S" "both nodes to join the cluster (Corosync, UDP 5405)" are_online
    create_resources
fi
await "$OTHER_NODE_S" "n1 to create the cluster" is_configured vip
for resource in fence vip server; do
    await "$RESOURCES_S" "the resource $resource to start" is_running "$resource"
done
OCF_CHECK_LEVEL=10 crm_resource --resource vip --validate
echo "the cluster is ready"
