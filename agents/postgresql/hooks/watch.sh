# SPDX-License-Identifier: GPL-2.0-or-later
# --- each monitor of ocf:ocf-aws:remote-copy ------------------------------------------------------
# Standard output is for the states of the node.

watch_primary() {
    # A database that is full cannot tell. Its copies can, and the other region is asked.
    copies=$(beat) || copies=unknown
    case $copies in
    all | some) echo sending ;;
    none) echo unprotected ;;
    esac
    [ "$copies" = all ] || require_latest_grant "$(whether [ "$copies" = some ])" clients_left_by_monitor
    record_place >&2 || true
}

watch_member() {
    if [ -e "$passive" ]; then
        echo "behind $(heartbeat time)"
        stop_passive
        rejoin >&2 7>&-
        remove_durably "$passive"
    fi
    guard_ways
    attrd_updater --name "$attr_member" --update true
    if is_running && [ ! -e "$data/standby.signal" ]; then watch_primary; else echo member; fi
    record_reached
}

# Returns whether the resource db has stopped on this node, which is passive from then on.
retire() {
    located=$(crm_resource --resource db-clone --locate --quiet 2>/dev/null) || return 1
    if is_running || echo "$located" | grep -qxF "$name"; then return 1; fi
    withdraw "$attr_member" "$name"
    create_durably "$passive" || return 1
    withdraw "$attr_complete" "$name"
    # If this fails, `ocf-aws status` shows the failed resource, and take-over tries again.
    [ -n "$ticket_state" ] || forget_redirection
}

watch() {
    if [ ! -e "$data/$lineage" ] || [ -e "$rewinding" ]; then
        echo unusable
        return 0
    fi
    hold_watch --nonblock || return 0
    name=$(own_name)
    resume_takeover
    read_ticket
    if may_be_member; then
        watch_member
    elif [ -e "$passive" ] || retire; then
        watch_passive
    else
        echo member
    fi
}

# A restart of the cluster in maintenance mode erases the attribute, without which the database would stop.
probe() {
    read_ticket
    if may_be_member && [ ! -e "$passive" ]; then attrd_updater --name "$attr_member" --update true; fi
}

unwatch() {
    recovery_s=60
    [ ! -d "$guards" ] || find "$guards" -lname "$libexec/postgresql" -delete
    [ ! -e "$passive" ] || hold_watch --wait 30 || fail "The copy of the database is busy."
    stop_passive
}
