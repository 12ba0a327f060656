# SPDX-License-Identifier: GPL-2.0-or-later
# Pacemaker stops a service wherever a probe finds it, and fences the node if the checks then still find it.

# The probe of the agent itself, under a name of which it has no record.
is_found_by_probe() {
    code=0
    probe_said=$(OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=$name.trial OCF_RESKEY_CRM_meta_timeout=30000 \
        OCF_RESKEY_start=$start OCF_RESKEY_stop=$stop OCF_RESKEY_user=${user:-root} \
        OCF_RESKEY_check=$check OCF_RESKEY_check_port=$check_port OCF_RESKEY_check_url=$check_url \
        /usr/lib/ocf/resource.d/aws/generic-service monitor 2>&1) || code=$?
    case $code in
    0 | 1) return 0 ;;
    7) return 1 ;;
    *) fail "the checks cannot be tried on $node: $probe_said" ;;
    esac
}

# No node has the address of a new service yet, so the probe cannot show this mistake.
is_configured || for address in $addresses; do
    ! printf '%s\n' "$check" | grep -qwF "$address" ||
        fail "--check names $address, where the active node answers, so it would pass on a standby too; let it ask localhost"
done
if ! is_active_here && is_found_by_probe; then
    found="the checks find the service on $node, or hang, although the cluster has not started it there${probe_said:+ ($probe_said)}.
  If it runs, stop it. Otherwise give a check that fails without it, and a port that no other program uses."
    if [ -n "$dry_run" ]; then note "$found"; else fail "$found"; fi
fi
