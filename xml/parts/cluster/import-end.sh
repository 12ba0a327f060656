# SPDX-License-Identifier: GPL-2.0-or-later
end_import() {
    ! has_started || rm -f "$unserved"
}

! is_importing || queue end_import
