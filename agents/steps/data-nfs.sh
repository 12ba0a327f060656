# SPDX-License-Identifier: GPL-2.0-or-later
# The server treats the root of a client as the user 65534, so at first only that root may write.
create_export() {
    if [ -n "$import" ]; then copy_import "$directory/data"; else install -d -o 65534 -g 65534 -m 755 "$directory/data"; fi
    install -d "$directory/state"
}

plan_filling create_export data
