# SPDX-License-Identifier: GPL-2.0-or-later
for unit in $units; do
    served=$(directory_of "$unit") || cannot_look "$unit"
    [ -n "$served" ] || continue
    files=$(find "$served/base" -ignore_readdir_race -printf '%f\n') || cannot_look "$unit"
    # The files of a new database have numbers below 16384.
    echo "$files" | awk '$0 + 0 >= 16384 { exit 1 }' || spare "$unit" "$served"
done
