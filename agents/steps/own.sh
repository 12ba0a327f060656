# SPDX-License-Identifier: GPL-2.0-or-later
# Pacemaker stops a service wherever a probe finds it, and fences the node if the checks then still find it.
step probe

has_new_check() {
    [ -z "$service_unit" ] || is_changing check || is_changing check-port || is_changing check-url
}

# No node has the address of a new service yet, so the probe cannot show this mistake.
is_configured || for address in $addresses; do
    ! printf '%s\n' "$check" | grep -qwF "$address" ||
        fail "check names $address, where the active node answers, so it would pass on a standby too; let it ask localhost"
done
require_failing_checks() {
    ! is_found_by_probe ||
        fail "the checks find the service on $node, or hang, although the cluster has not started it there${probe_said:+ ($probe_said)}.
  If it runs, stop it. Otherwise give a check that fails without it, and a port that no other program uses."
}

# A unit that runs is tried when it has been stopped.
is_tried_later=''
if [ -n "$service_unit" ] && is_unit_running "$service_unit"; then
    is_tried_later=yes
elif [ -n "$check$check_port$check_url" ] && { ! is_configured || has_new_check; } && ! is_active_here; then
    require_failing_checks
fi
