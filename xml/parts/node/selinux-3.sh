# SPDX-License-Identifier: GPL-2.0-or-later
# Data that does not exist yet is labelled when it is created. The root of a new file system has no label.
if has_selinux; then
    for entry in $labels; do
        path=${entry#*=}
        [ ! -e "$(dirname "$path")" ] || restorecon "$(dirname "$path")"
        [ ! -e "$path" ] || restorecon -R "$path"
    done
fi
