# SPDX-License-Identifier: GPL-2.0-or-later
# Unattended upgrades would restart the cluster on all nodes in the same night.
timers='apt-daily-upgrade.timer dnf-automatic-install.timer'
# Without this setting, the general timer of dnf only downloads and notifies.
if grep -Eiqs '^apply_updates[[:space:]]*=[[:space:]]*(yes|true|on|1)' /etc/dnf/automatic.conf; then
    timers="$timers dnf-automatic.timer dnf5-automatic.timer"
fi
for timer in $timers; do
    if systemctl is-enabled "$timer" >/dev/null 2>&1; then
        change "~ unit $timer: disabled" systemctl disable --now "$timer"
    fi
done
if [ -d /etc/needrestart/conf.d ]; then
    plan_file /etc/needrestart/conf.d/ocf-aws.conf 644 "\$nrconf{override_rc}{qr(^(corosync|pacemaker))} = 0;" \
        "the upgrade of a library does not restart the cluster"
fi
