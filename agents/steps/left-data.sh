# SPDX-License-Identifier: GPL-2.0-or-later
# A service that was removed must not come back empty, or with older data than it has left.

# is_left_data DIRECTORY
is_left_data() {
    [ -d "$1" ] || return 1
    if [ -b "$left" ]; then
        [ "$(findmnt --noheadings --raw --output MAJ:MIN --target "$1" | tail -n 1)" = "$(mountpoint -x "$(realpath "$left")")" ]
    else
        [ "$(realpath "$1")" = "$(realpath -m "$left_directory")" ]
    fi
}

left_record() {
    case $left in
    /dev/*) [ ! -b "$left" ] || debugfs -c -D -R 'cat /.ocf-aws-import' "$left" 2>/dev/null ;;
    *) read_record "$left_directory/ocf-aws-import" ;;
    esac
}

# The operator may have gone back to the original of an import. This sets $origin and $doubt.
has_origin_changed() {
    record=$(left_record) || fail "$left cannot be read; to go on without its data, run: $how_to_forget"
    origin=$(printf '%s\n' "$record" | sed -n '1s/^source=//p')
    [ -d "$origin" ] && ! is_left_data "$origin" &&
        ! doubt=$(printf '%s\n' "$record" | /usr/libexec/ocf-aws/import compare "$import_links" "$origin" 2>&1)
}

how_to_keep() {
    case $left:$data_place:$left_node in
    /dev/*:/dev/*) echo "To serve that data, attach its volumes, and name them with disk." ;;
    *:none)
        echo "No node was active at the removal. To import that data, first name the last active node by:" \
            "crm_attribute --name $left_node_property --update NODE"
        ;;
    /dev/*:"$node") echo "To import that data, run: mount -t ext4 -o ro $left /mnt, and give import: /mnt/postgresql" ;;
    *:"$node")
        if [ -d "$left_directory" ]; then
            echo "To import that data, give import: $left_directory"
        else
            echo "That directory is missing. To keep its data, mount its volume, or move it back."
        fi
        ;;
    *)
        echo "$left_node was the last active node, so the data on $node may be older. To import that data, apply $name" \
            "with its former keys and its data in $left, make $node the active node, and remove $name again."
        ;;
    esac
}

refuse_other_data() {
    # The user of the service can write the record, so its path is quoted.
    ! has_origin_changed || fail "$name has left a copy of $origin in $left, but $doubt. Choose the one that clients have used last.
  If that is the original, give import: $(quote "$origin"), and run: $how_to_forget
  Otherwise keep the copy. $(how_to_keep)
  Then apply the file again."
    fail "$name has left its data in $left, but would start ${import:+with a copy of $node:}${import:-without it}.
  $(how_to_keep)
  To go on without that data, or with your own copy of it, run: $how_to_forget
  Then apply the file again."
}

# A name proves nothing, because earlier imports leave their sources beside the data.
find_renamed_data() {
    for candidate in "$left"?* "$import"; do
        # The name becomes part of a command for the operator.
        case ${candidate#"$left"} in *[!A-Za-z0-9/._-]*) continue ;; esac
        [ ! -d "$candidate" ] || [ "$(identity_of "$candidate" "$left")" != "$(cat "$left_identity")" ] || left_directory=$candidate
    done
}

require_left_data() {
    left_node=$(property "$left_node_property")
    left_directory=$left
    [ -e "$left" ] || [ ! -e "$left_identity" ] || find_renamed_data
    { [ "$left" = "$data_place" ] && has_data; } || { [ "$left_node" = "$node" ] && is_left_data "$import"; } || refuse_other_data
    ! has_origin_changed || note "the data from $left lacks later writes to its original: $doubt"
}

left_property=$name-setup-left-data left_node_property=$name-setup-left-node
how_to_forget="crm_attribute --name $left_property --delete"
# A replica gets its data from the other region.
if ! is_configured && ! is_removing && [ "$node" = "$first_node" ] && [ -z "$replica" ]; then
    left=$(property "$left_property")
    [ "$left" = none ] || require_left_data
fi
