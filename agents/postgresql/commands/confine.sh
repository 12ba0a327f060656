# SPDX-License-Identifier: GPL-2.0-or-later
# --- replicated data stays on its nodes -----------------------------------------------------------

# confine CLONE NODE...: gives the clone of an earlier version what xml/parts/41-data-nodes.xml gives a new one.
confine() {
    _clone=$1 _id=$1-on-data-nodes _terms=''
    shift
    _constraints=$(cibadmin --query --scope constraints)
    case $_constraints in *" id=\"$_id\""*) return 0 ;; esac
    for _node; do
        # With a wrong name, the rule would stop the data on its node.
        cibadmin --query --xpath "//nodes/node[@uname='$_node']" >/dev/null 2>&1 ||
            fail "$_node has a copy of the data, but is no node of the cluster. Add it first." \
                --ja "$_node はデータの複製先ですが、クラスターのノードではありません。先に追加してください。"
        _terms="$_terms<expression id=\"$_id-not-$_node\" attribute=\"#uname\" operation=\"ne\" value=\"$_node\"/>"
    done
    begin_changes
    cibadmin --modify --scope configuration --xml-text "<configuration>
        <resources><clone id=\"$_clone\"><meta_attributes id=\"$_id-meta\">
            <nvpair id=\"$_id-max\" name=\"clone-max\" value=\"$#\"/></meta_attributes></clone></resources>
        <constraints><rsc_location id=\"$_id\" rsc=\"$_clone\" resource-discovery=\"never\">
            <rule id=\"$_id-rule\" score=\"-INFINITY\" boolean-op=\"and\">$_terms</rule></rsc_location></constraints>
        </configuration>"
    say "$_clone now runs only on these nodes: $*" --ja "$_clone を次のノードに限定しました: $*"
}
