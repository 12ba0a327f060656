# SPDX-License-Identifier: GPL-2.0-or-later
if is_configured; then
    [ ! -e "$unserved" ] || ! has_started || change "- $unserved, because the imported data has served" rm "$unserved"
elif is_importing; then
    queue install -D -m 644 /dev/null "$unserved"
    queue sync --file-system "$unserved"
fi
