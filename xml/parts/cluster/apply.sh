# SPDX-License-Identifier: GPL-2.0-or-later
# generic-service keeps its old checks if the new ones fail, and its first monitor reports that.
require_passing_checks() {
    checked="/resources/*[@id='$anchor']/primitive[@type='generic-service']"
    cib_has "$checked" || return 0
    tries=120
    # Pacemaker records a degraded result beside the pending entry, and keeps that entry.
    while cib_has "/../status//lrm_resource[@id=/cib/configuration$checked/@id]/*[@operation='monitor'][@op-status=-1]
        [not(@transition-key = ../*[@op-status!=-1]/@transition-key)]"; do
        [ $((tries -= 1)) -gt 0 ] || fail "a monitor of $name has not ended; see: ocf-aws status"
        sleep 1
    done
    # The exit code also tells of problems that have nothing to do with this script.
    problem=$(ocf-aws status --brief "$anchor" | grep -F '[new-check-fails]') || return 0
    fail "$problem
  Make the service pass that check. Or go back: give ocf-aws setup the former check, and run the scripts again."
}

# A service may also be stopped on purpose, or wait for a ticket.
require_no_failed_start() {
    shown=$(crm_mon --output-as=xml --inactive --resource="$anchor") || fail "the cluster does not tell whether $name runs"
    case $shown in *' target_role="Stopped"'*) return 0 ;; esac
    for id in $(printf '%s\n' "$shown" | sed -n 's/.*<resource id="\([^":]*\).*/\1/p'); do
        printf '%s\n' "$shown" | grep -q "<resource id=\"${id}[\":].* active=\"true\".* failed=\"false\"" ||
            ! cib_has "/../status//lrm_resource[@id='$id']/*[@operation='start'][@op-status!=-1][@rc-code!=0]" ||
            fail "the cluster has $name, but $id has failed to start; see: ocf-aws status
  Correct the cause, and then run: crm_resource --cleanup --resource $id"
    done
}

apply_plan
if is_removing; then
    echo "the cluster does not have $name any more, and its data stays; now run node.sh --remove on each node, and then aws.sh --remove"
else
    require_no_failed_start
    ! is_configured || require_passing_checks
    echo "the cluster has $name; now run: ocf-aws check"
fi
