# SPDX-License-Identifier: GPL-2.0-or-later
# importer COMMAND [ARGUMENT]
importer() {
    /usr/libexec/ocf-aws/import "$1" "$import_links" "$import" ${2:+"$2"}
}

# Only the first node imports. Once the copy has served, its source no longer matters.
is_importing() {
    [ -n "$import" ] && [ "$node" = "$first_node" ] && ! is_removing &&
        { ! is_configured || { [ -e "$unserved" ] && [ -d "$import" ] && ! has_started; }; }
}

require_current_copy() {
    reason=$(import_record | importer compare 2>&1) && return 0
    # The cluster may have started the service after apply had ended.
    ! is_configured || fail "apply has not seen $name run on its copy, and $reason.
  If clients have used $name in the cluster, its data is the current one; run on $node: rm $unserved
  Only if they have gone on using $import, run: ocf-aws remove $name
  Then apply the file again."
    fail "$name has data already, but $reason. Nothing is overwritten.
  To serve that data as it is, take import out of the file.
  To import again, which gives up whatever clients have written to that data, run on each node:
    $how_to_discard && $how_to_forget
  Then apply the file again."
}

must_copy=''
if is_importing; then
    if has_data; then
        require_current_copy
    elif ! is_configured; then
        [ -d "$import" ] || fail "$node has no directory $import; correct import"
        [ -n "$(ls -A --ignore=lost+found "$import/")" ] || fail "$import is empty; mount its volume, or correct import"
        must_copy=yes
    fi
fi
