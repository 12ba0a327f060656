# SPDX-License-Identifier: GPL-2.0-or-later
# A service that was removed must not come back empty, or with older data than it has left.

is_import_of_left_data() {
    [ -d "$import" ] || return 1
    if [ -b "$left" ]; then
        [ "$(findmnt --noheadings --raw --output MAJ:MIN --target "$import" | tail -n 1)" = "$(mountpoint -x "$(realpath "$left")")" ]
    elif [ -e "$left" ]; then
        [ "$(realpath "$import")" = "$(realpath "$left")" ]
    else
        [ "$(realpath "$import")" = "$(realpath -m "$left.old")" ]
    fi
}

refuse_other_data() {
    case $left in
    /dev/*) steps="mount -t ext4 -o ro $left /mnt && ocf-aws setup --name $name --import /mnt/postgresql" ;;
    *) steps="ocf-aws setup --name $name --import $left$([ -e "$left" ] || echo .old)" ;;
    esac
    remedy="To import that data, if $node was the last active node, run: $steps"
    case $left:$data_place in /dev/*:/dev/*) remedy='To serve that data, attach its volumes, and name them with --disk.' ;; esac
    fail "$name has left its current data in $left, but would start ${import:+with a copy of }${import:-without it}.
  $remedy
  To go on without that data, or with your own copy of it, run: $how_to_forget
  Then run the scripts again."
}

how_to_forget="crm_attribute --name $left_property --delete"
# A replica gets its data from the other region.
if ! is_configured && ! is_removing && [ "$node" = "$first_node" ] && [ -z "$replica" ]; then
    left=$(property "$left_property")
    [ "$left" = none ] || { [ "$left" = "$data_place" ] && has_data; } || is_import_of_left_data || refuse_other_data
fi
