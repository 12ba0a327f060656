# SPDX-License-Identifier: GPL-2.0-or-later
# The apply that has imported the data may have ended before the service started.
! is_configured || [ ! -e "$unserved" ] || ! has_started || change "- $unserved, because the imported data has served" rm "$unserved"
