# SPDX-License-Identifier: GPL-2.0-or-later
# The labels are on the disk, which is mounted only here until the cluster starts the service.
if command -v selinuxenabled >/dev/null && selinuxenabled; then
    restorecon -R "$directory"
fi
