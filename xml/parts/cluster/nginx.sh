# SPDX-License-Identifier: GPL-2.0-or-later
copy() {
    cp -a "$import" "$new"
}
create_once "$directory/data" copy
