# SPDX-License-Identifier: GPL-2.0-or-later
# On a replaced node the disk has failed to start, and so has what needs the role of the instance.
if is_configured && has_changes && ! is_disk_up; then
    primitives=$(cibadmin --query --scope resources)
    common=$(echo "$primitives" | sed -nE '/<primitive.* (class="stonith"|type="instance-health")/s/.* id="([^"]*)".*/\1/p')
    for id in $common "$anchor" "${prefix}volume-clone" "${prefix}drbd-clone"; do
        ! cib_has "/resources//*[@id='$id']" ||
            change "- failures of $id on $node" crm_resource --cleanup --resource "$id" --node "$node"
    done
fi
