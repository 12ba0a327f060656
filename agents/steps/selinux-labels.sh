# SPDX-License-Identifier: GPL-2.0-or-later
# Data that does not exist yet is labelled when it is created. The root of a new file system has no label.
restore_labels() {
    for entry in $labels; do
        path=${entry#*=}
        [ ! -e "$(dirname "$path")" ] || restorecon "$@" "$(dirname "$path")"
        [ ! -e "$path" ] || restorecon "$@" -R "$path"
    done
}

if has_selinux && { has_changes || [ -n "$(restore_labels -n -v)" ]; }; then
    change "~ SELinux labels of the files of the service" restore_labels
fi
