# SPDX-License-Identifier: GPL-2.0-or-later
# The standby reads this file without the journal, so it must exist when the disk is unmounted.
# The user of the service may own the directory, and have a link of this name.
write_time() {
    rm -f "$directory/.ocf-aws-time"
    date +%s | dd of="$directory/.ocf-aws-time" conv=excl status=none
}
