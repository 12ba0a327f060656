# SPDX-License-Identifier: GPL-2.0-or-later
# They would restart the cluster on all nodes in the same night.
if systemctl is-enabled apt-daily-upgrade.timer >/dev/null 2>&1; then
    change "~ unit apt-daily-upgrade.timer: disabled" systemctl disable --now apt-daily-upgrade.timer
fi
