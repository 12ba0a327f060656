# SPDX-License-Identifier: GPL-2.0-or-later
# Several interfaces may have the same file.
files=$(for link in /run/systemd/netif/links/*; do
    [ ! -e "$link" ] || sed -n 's|^NETWORK_FILE=.*/||p' "$link"
done | sort -u)
for file in $files; do
    plan_file "/etc/systemd/network/$file.d/ocf-aws.conf" 644 "$(printf '[Network]\nKeepConfiguration=yes')" \
        "systemd-networkd keeps the addresses of the cluster" networkctl reload
done
if systemctl is-enabled nm-cloud-setup.timer >/dev/null 2>&1; then
    change "~ unit nm-cloud-setup: disabled" systemctl disable --now nm-cloud-setup.timer nm-cloud-setup.service
fi
