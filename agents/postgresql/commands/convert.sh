# SPDX-License-Identifier: GPL-2.0-or-later
# --- from PAF to ocf:aws:postgresql; see agents/ocf-aws/upgrade/paf.h ------------------------------

# PAF has found its programs here.
former_bindir=/srv/postgresql-bin
# A node has this permanent attribute from the conversion of its files until that of the resource.
attr_converted=db-converted

has_paf() {
    stored_cib | grep '<primitive [^>]*\bid="db"' | grep -q ' type="pgsqlms"'
}

require_converted() {
    ! has_paf || fail "Nothing was changed. The database has the agent of an earlier version. Run: ocf-aws upgrade" \
        --ja "何も変更していません。データベースは以前のバージョンのエージェントを使っています。次を実行してください: ocf-aws upgrade"
}

includes_agent_settings() {
    as_postgres grep -qxF "include_if_exists '$agent_settings'" "$own/node.conf"
}

has_former_files() {
    [ -e "$drop_in" ] || [ -e "$former_bindir" ] || ! includes_agent_settings
}

# A running standby keeps its source until the agent has compared it, so that a reload does not end the replication.
convert_node_conf() {
    conninfo=$(as_postgres sed -n '/^primary_conninfo/p' "$own/node.conf")
    if is_running && [ -e "$data/standby.signal" ]; then
        [ -d "$sockets" ] || install -d -m 2775 -o postgres -g postgres "$sockets"
        replace_file "$agent_settings" "$conninfo"
    fi
    # The comment above the setting goes with it.
    # shellcheck disable=SC2016 # for awk
    kept=$(as_postgres awk '/^#/ { comment = comment $0 "\n"; next }
        !/^primary_conninfo/ { print comment $0 } { comment = "" } END { printf "%s", comment }' "$own/node.conf")
    replace_file "$own/node.conf" "$(printf '%s\n' "$kept" && include_agent_settings)"
}

# The data and the root volume may be of different versions after a restore, so each part is judged by itself.
convert_files() {
    includes_agent_settings || convert_node_conf
    equip
    if [ -e "$drop_in" ]; then
        remove_durably "$drop_in"
        systemctl daemon-reload
    fi
    rm -rf --one-file-system "$former_bindir"
    replace_by_link "$copy" postgresql
}

# PAF must not act on converted files, even if the operator ends maintenance mode too early.
hold_clone() {
    cibadmin --modify --xml-text '<clone id="db-clone"><meta_attributes id="db-clone-convert" score="INFINITY">
        <nvpair id="db-clone-convert-maintenance" name="maintenance" value="true"/></meta_attributes></clone>'
    settle
}

# The cluster would demote a database without a score, and the new agent sets one only in its first monitor.
copy_score() {
    score=$(crm_attribute --node "$name" --name "$attr_score" --lifetime forever --query --quiet --default=-INFINITY)
    crm_attribute --node "$name" --name "$attr_score" --lifetime reboot --update="$score"
}

convert() {
    run_alone
    has_paf || fail "There is nothing to convert: the resource db does not use PAF."
    # A node that was added later has no database.
    if [ -e "$settings" ] || [ -e "$copy" ] || [ -e "$drop_in" ]; then
        if is_copy "$copy"; then take_settings; fi
        read_settings
        name=$(own_name)
        [ -e "$own/node.conf" ] || fail "There is no $own/node.conf. Mount its volume." \
            --ja "$own/node.conf がありません。ボリュームをマウントしてください。"
        ! as_postgres grep -qsiE '^\s*primary_conninfo' "$data/postgresql.conf" "$data/postgresql.auto.conf" ||
            fail "The cluster sets primary_conninfo. Remove it from postgresql.conf and postgresql.auto.conf in $data." \
                --ja "primary_conninfo はクラスターが設定します。$data の postgresql.conf と postgresql.auto.conf から削除してください。"
        begin_changes
        hold_clone
        convert_files
        copy_score
    fi
    crm_attribute --node "$(crm_node --name)" --name "$attr_converted" --update true
}

# Prints bindir and nodes for the resource, each on a line.
print_parameters() {
    if is_copy "$copy"; then read_copy; else read_settings; fi
    printf '%s\n' "$programs" "$nodes"
}
