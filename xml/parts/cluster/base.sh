# SPDX-License-Identifier: GPL-2.0-or-later
fail() {
    echo "cluster.sh: $*" >&2
    exit 1
}

[ "$(id -u)" = 0 ] || fail "run this as root"
cd "$(dirname "$0")"
case $* in
'') if command -v pcs >/dev/null; then form=pcs; elif command -v crm >/dev/null; then form=crm; else form=xml; fi ;;
pcs | crm) command -v "$1" >/dev/null || fail "$1 is not installed; give xml instead" && form=$1 ;;
xml) form=xml ;;
*) fail "\"$*\" is no form of the configuration; allowed are pcs, crm and xml" ;;
esac
configuration=$(cibadmin --query --scope configuration) || fail "the cluster does not run on this node; start it"
[ "$(crm_node --name)" = "$first_node" ] || fail "run this on $first_node"
for entry in $node_numbers; do
    cibadmin --query --xpath "//nodes/node[@uname='${entry%=*}'][@id='${entry#*=}']" >/dev/null 2>&1 ||
        fail "the cluster has no node ${entry%=*} with the number ${entry#*=}; run ocf-aws setup on a node, without --nodes"
done

present='' missing=''
for id in $resources; do
    if echo "$configuration" | grep -qF " id=\"$id\""; then present="$present $id"; else missing="$missing $id"; fi
done
if [ -z "$missing" ]; then
    echo "the cluster has all resources of $name already, and they stay as they are"
    exit 0
fi
[ -z "$present" ] || fail "the cluster has$present, but not$missing. Nothing is replaced: run ocf-aws setup again" \
    "if another service has brought them, or else delete them or choose another --name"
