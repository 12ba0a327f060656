# SPDX-License-Identifier: GPL-2.0-or-later
# Only the node that is active before the removal is known to have all data. An earlier record may be outdated.
if is_configured || ! is_removing; then
    last_active=''
    if is_removing; then
        shown=$(crm_mon --output-as=xml) || fail "the cluster does not tell where $name is active"
        last_active=$(printf '%s\n' "$shown" |
            sed -nE "/<resource id=\"${data_resource}[\":].* role=\"(Promoted|Master)\"/{n;s/.*<node name=\"([^\"]*)\".*/\1/p;}")
    fi
    left_node=$(property "$left_node_property")
    if [ -n "$last_active" ]; then
        change "+ property $left_node_property: $last_active has the newest data" \
            crm_attribute --type crm_config --name "$left_node_property" --update "$last_active"
    elif [ "$left_node" != none ]; then
        change "- property $left_node_property, which names $left_node" crm_attribute --type crm_config --name "$left_node_property" --delete
    fi
fi
