# SPDX-License-Identifier: GPL-2.0-or-later
for unit in $units; do
    leave_to_cluster "$unit"
done
