# SPDX-License-Identifier: GPL-2.0-or-later
[ "$(id -u)" = 0 ] || fail "run this as root"
cd "$(dirname "$0")"
node=$(crm_node --name) || fail "the cluster does not run on this node; start it"
node_address=$(value_for "$node" "$nodes")
[ -n "$node_address" ] || fail "this node is $node, but the files are for $nodes; run ocf-aws setup again"
# The nodes of two clusters, such as for test and production, often have the same names.
if [ -n "$cluster_name" ]; then
    found=$(corosync-cmapctl -g totem.cluster_name) || fail "Corosync does not tell the name of this cluster"
    [ "$(printf %s "${found#* = }" | LC_ALL=C tr -c 'A-Za-z0-9._-' -)" = "$cluster_name" ] ||
        fail "this cluster is ${found#* = }, but the files are for $cluster_name; run ocf-aws setup here"
fi
[ -n "$(ip -o address show to "$node_address")" ] ||
    fail "the files are for a node $node with the address $node_address, which this one lacks; run ocf-aws setup again"
# A node that has not joined the others may have an old or empty configuration. An election takes some seconds.
tries=30
until crm_mon --output-as=xml 2>/dev/null | grep -q '<current_dc present="true".* with_quorum="true"'; do
    [ $((tries -= 1)) -gt 0 ] || fail "$node is not in a cluster with quorum; start the other nodes, and wait until crm_mon -1 shows them"
    sleep 1
done
if cib_has "/resources//*[@id='$anchor']"; then configured=yes; else configured=''; fi
