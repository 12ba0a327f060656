# SPDX-License-Identifier: GPL-2.0-or-later
# This file exists from just before the cluster gets the service until cluster.sh has seen it run.
unserved=/etc/ocf-aws/$name.unserved

# importer COMMAND [ARGUMENT]
importer() {
    /usr/libexec/ocf-aws/import "$1" "$import_links" "$import" ${2:+"$2"}
}

has_started() {
    shown=$(crm_mon --output-as=xml --inactive --resource="$anchor") || fail "the cluster does not tell whether $name runs"
    echo "$shown" | grep -qE '<resource .* role="(Promoted|Master)"' ||
        ! echo "$shown" | grep '<resource ' | grep -qE ' (active="false"|failed="true"|pending=)'
}

# Only the first node imports. Once the copy has served, its source no longer matters.
is_importing() {
    [ -n "$import" ] && [ "$node" = "$first_node" ] && ! is_removing &&
        { ! is_configured || { [ -e "$unserved" ] && [ -d "$import" ] && ! has_started; }; }
}

require_current_copy() {
    reason=$(import_record | importer compare 2>&1) && return 0
    # The cluster may have started the service after cluster.sh had ended.
    ! is_configured || fail "cluster.sh has not seen $name run on its copy, and $reason.
  If clients have used $name in the cluster, its data is the current one; run: rm $unserved
  Only if they have gone on using $import, run cluster.sh --remove.
  Then run the scripts again."
    fail "$name has data already, but $reason. Nothing is overwritten.
  To serve that data as it is, run: ocf-aws setup --name $name --without import
  To import again, which gives up whatever clients have written to that data, run cluster.sh --remove,
  and on each node: sh $PWD/node.sh --remove && $how_to_discard && $how_to_forget
  Then run the scripts again."
}

[ -x /usr/libexec/ocf-aws/import ] || fail "ocf-aws on $node is older than the one that has written this script; upgrade it"
must_copy=''
if is_importing; then
    if has_data; then
        require_current_copy
    elif ! is_configured; then
        [ -d "$import" ] || fail "$node has no directory $import; correct --import"
        [ -n "$(ls -A --ignore=lost+found "$import/")" ] || fail "$import is empty; mount its volume, or correct --import"
        must_copy=yes
    fi
fi
