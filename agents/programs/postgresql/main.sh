# SPDX-License-Identifier: GPL-2.0-or-later
# --- main -----------------------------------------------------------------------------------------

usage() {
    echo "usage: $0 first | standby ADDRESS | stop | rejoin | resume [--force]" >&2
    exit 2
}

[ -e "$settings" ] || fail "There is no $settings. The node.sh of ocf-aws setup writes it."
case ${1-} in first | standby) password=$(cat "$password_file") ;; esac
run_command "$@"
