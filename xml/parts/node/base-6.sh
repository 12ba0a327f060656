# SPDX-License-Identifier: GPL-2.0-or-later
for state in /run/systemd/netif/links/*; do
    [ -e "$state" ] || continue
    file=$(sed -n 's|^NETWORK_FILE=.*/||p' "$state")
    [ -n "$file" ] || continue
    mkdir -p "/etc/systemd/network/$file.d"
    printf '[Network]\nKeepConfiguration=yes\n' >"/etc/systemd/network/$file.d/ocf-aws.conf"
    networkctl reload
done
if systemctl is-enabled nm-cloud-setup.timer >/dev/null 2>&1; then
    systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service
fi
