# SPDX-License-Identifier: GPL-2.0-or-later
if [ -e "$pg_data/pg_hba.conf" ]; then
    compare_rules change
    [ -z "$edits" ] || queue replace_rules "$edits"
fi
