# SPDX-License-Identifier: GPL-2.0-or-later
# A test of the fencing may follow at once, and would lose what is not on disk.
sync --file-system /etc
echo "$node is ready"
