# SPDX-License-Identifier: GPL-2.0-or-later
# --- main -----------------------------------------------------------------------------------------

usage() {
    echo "usage: postgresql-node.sh first | standby ADDRESS | stop | rejoin | resume [--force]" >&2
    exit 2
}

run_command "$@"
