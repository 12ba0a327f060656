# SPDX-License-Identifier: GPL-2.0-or-later
# All users may create files. The server treats a client's root as nobody.
create_export() {
    if [ -n "$import" ]; then cp -a "$import" "$new"; else install -d -m 777 "$new"; fi
}
create_once "$directory/data" create_export
mkdir -p "$directory/state"
