<!-- SPDX-License-Identifier: GPL-2.0-or-later -->
<part>
  <header of="cluster" en="Adds {name} to the cluster. Run it as root on {first_node}, after node.sh has run on all nodes: cluster.sh [pcs|crm|xml]"
    ja="{name} をクラスターに追加する。全ノードで node.sh を実行した後、{first_node} で root として実行する。"/>
  <step of="cluster" rank="1" uses="name resources node_numbers first_node"><![CDATA[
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
]]></step>
  <step of="cluster" rank="88" en="resources, fencing and settings of the cluster, by pcs, crmsh or XML" ja="リソース、フェンシング、クラスター設定の登録 (pcs、crmsh、XML のいずれか)"><![CDATA[
case $form in
pcs) sh cluster.pcs ;;
crm) crm configure load update cluster.crm ;;
xml) cibadmin --modify --allow-create --scope configuration --xml-file cluster.xml ;;
esac
]]></step>
  <step of="cluster" rank="88" if="!has_health"><![CDATA[
# crmsh before 4.6 does not know this attribute and would warn, so cluster.crm lacks it.
[ "$form" != crm ] || crm_resource --resource health-clone --meta --set-parameter allow-unhealthy-nodes --parameter-value true
]]></step>
  <step of="cluster" rank="88"><![CDATA[
crm_resource --wait --timeout=15min || fail "the cluster has $name, but is still starting it; see: ocf-aws status"
]]></step>
  <step of="cluster" rank="90"><![CDATA[
echo "the cluster has $name; now run: ocf-aws check"
]]></step>
</part>
