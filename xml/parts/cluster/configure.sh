# SPDX-License-Identifier: GPL-2.0-or-later
# patch_cib FILE: make all changes from before.xml to this file at once. Other changes of the meantime stay.
patch_cib() {
    crm_diff --no-version --original "$work/before.xml" --new "$work/$1" >"$work/patch.xml" && return 0
    [ $? = 1 ] || fail "crm_diff has failed"
    cibadmin --patch --xml-file "$work/patch.xml"
}

# settle TEXT
settle() {
    crm_resource --wait --timeout=15min || fail "$1; see: ocf-aws status"
    crm_mon --output-as=xml --inactive >"$work/status.xml"
}

# has_instance RESOURCE CONDITION
has_instance() {
    grep -q "<resource id=\"$1[\":].* $2" "$work/status.xml"
}

add_service() {
    patch_cib after.xml
    case $form in
    pcs) sh cluster.pcs ;;
    crm) crm configure load update cluster.crm ;;
    xml) cibadmin --modify --allow-create --scope configuration --xml-file cluster.xml ;;
    esac
    # crmsh would warn of attributes that it does not know, so cluster.crm lacks these. Version 4.6 knows the second.
    [ "$form" != crm ] || [ -z "$shown_name" ] ||
        crm_resource --resource "$anchor" --meta --set-parameter aws-service-name --parameter-value "$shown_name"
    [ "$form" != crm ] || [ -n "$has_health" ] ||
        crm_resource --resource health-clone --meta --set-parameter allow-unhealthy-nodes --parameter-value true
    settle "the cluster has $name, but is still starting it"
}

change_service() {
    patch_cib after.xml
    settle "the cluster has the change of $name, but is still applying it"
    ids=$(cat "$work/running")
    for id in $ids; do
        has_instance "$id" 'active="true".* failed="false"' ||
            fail "$id does not run after the change; see: ocf-aws status. To go back, give ocf-aws setup the old values of the plan above"
    done
}

# Pacemaker would stop deleted resources in any order, such as a disk before its database.
remove_service() {
    patch_cib stopped.xml
    settle "$name is still stopping, so run this again"
    ids=$(cat "$work/removed")
    for id in $ids; do
        # The marker for the quorum device may serve another service.
        [ "$id" = active ] || ! has_instance "$id" 'active="true"' || fail "$id has not stopped, so nothing is deleted; see: crm_mon -1"
    done
    # A later service of this name must not find the ticket granted.
    [ -z "$has_ticket" ] || crm_ticket --ticket "$ticket_name" --cleanup --force
    # The stop may have added constraints, as DRBD does.
    compare
    patch_cib after.xml
}

has_ticket=''
if is_removing && cib_has "/../status/tickets/*[@id='$ticket_name']" &&
    ! cib_has "/constraints/rsc_ticket[@ticket='$ticket_name'][@rsc!='$anchor']"; then
    has_ticket=yes
    change "- ticket $ticket_name"
fi
while IFS= read -r line; do
    case $line in
    note:*) printf '%s\n' "$line" ;;
    *) change "$line" ;;
    esac
done <"$work/plan"
if is_removing; then
    queue remove_service
elif is_configured; then
    queue change_service
    ! cib_has "/resources//*[@id='$anchor']/meta_attributes/nvpair[@name='target-role'][@value='Stopped']" ||
        note "$name is disabled, and stays so; crm_mon -1r shows the resources to enable"
else
    queue add_service
fi
