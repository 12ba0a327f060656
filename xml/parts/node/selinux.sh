# SPDX-License-Identifier: GPL-2.0-or-later
has_selinux() {
    command -v selinuxenabled >/dev/null && selinuxenabled
}

! has_selinux || need semanage 'the package policycoreutils-python-utils'
