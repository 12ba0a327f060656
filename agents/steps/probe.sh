# SPDX-License-Identifier: GPL-2.0-or-later
# The probe of the agent itself, under a name of which it has no record.
is_found_by_probe() {
    code=0
    probe_said=$(OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=$name.trial OCF_RESKEY_CRM_meta_timeout=30000 \
        OCF_RESKEY_start=${start:-true} OCF_RESKEY_stop=${stop:-true} OCF_RESKEY_user=${user:-root} \
        OCF_RESKEY_check=$check OCF_RESKEY_check_port=$check_port OCF_RESKEY_check_url=$check_url \
        /usr/lib/ocf/resource.d/aws/generic-service monitor 2>&1) || code=$?
    case $code in
    0 | 1) return 0 ;;
    7) return 1 ;;
    *) fail "the checks cannot be tried on $node: $probe_said" ;;
    esac
}
