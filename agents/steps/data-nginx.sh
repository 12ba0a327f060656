# SPDX-License-Identifier: GPL-2.0-or-later
copy_site() {
    copy_import "$directory/data"
}

plan_filling copy_site data
