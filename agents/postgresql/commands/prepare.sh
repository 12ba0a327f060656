# SPDX-License-Identifier: GPL-2.0-or-later
# --- prepare and hand over ------------------------------------------------------------------------

# This file identifies the database that prepare has made, and the settings that it has used.
prepared=$own/prepared
# This file exists on the first node from the creation of the database until the hand-over.
before_hand_over=$own/before-hand-over
# This file exists on a standby that has reported its copy.
reported=$own/reported
# A standby reports its copy by a replication slot with this prefix and its place in $nodes. The slot keeps
# no WAL, and its creation does not wait for a synchronous standby.
slot_prefix=ocf_aws_has_copy_
drop_in=/etc/systemd/system/corosync.service.d/postgresql.conf
# How long a standby waits for the first node, which may be importing.
first_node_s=3600
# How long the cluster may take for one step.
step_s=600

# Replaces the file $2 by standard input, with the mode $1.
write_file() {
    (umask 077 && cat >"$2.new")
    chmod "$1" "$2.new"
    sync "$2.new"
    mv -f "$2.new" "$2"
    sync "${2%/*}"
}

# A database that is started meanwhile must not inherit the descriptor 8.
run_alone() {
    create_lock /run/ocf-aws-postgresql.lock
    exec 8>/run/ocf-aws-postgresql.lock
    flock --nonblock 8 || fail "Another command for the database is running on this node. Wait until it has ended."
}

install_drop_in() {
    install -d -m 755 "${drop_in%/*}"
    write_file 644 "$drop_in" <"$libexec/postgresql-rejoin.conf"
    systemctl daemon-reload
}

is_equipped() {
    [ -e "$drop_in" ] || [ -e "$had_data" ]
}

# Gives the root volume what a node with data needs.
equip() {
    if is_pair; then install_drop_in; else write_file 644 "$had_data" </dev/null; fi
}

# Waits until a command succeeds. The first argument says what has not happened otherwise.
await() {
    complaint=$1 limit=$(($(date +%s) + step_s))
    shift
    until "$@"; do
        [ "$(date +%s)" -le "$limit" ] || fail "$complaint after $step_s s. See: ocf-aws status" \
            --ja "$complaint ($step_s 秒経過)。ocf-aws status を確認してください"
        sleep 1
    done
}

settle() {
    crm_resource --wait --timeout="${step_s}s" >/dev/null ||
        fail "The cluster is still busy after $step_s s. See: ocf-aws status"
}

cluster_runs() {
    cibadmin --query --scope crm_config >/dev/null 2>&1
}

# A node whose cluster is stopped has the CIB on disk.
stored_cib() {
    cibadmin --query 2>/dev/null || cat /var/lib/pacemaker/cib/cib.xml 2>/dev/null
}

is_managed() {
    stored_cib | grep -q '<primitive [^>]*\bid="db"'
}

is_first() {
    for node in $nodes; do
        is_own "${node#*=}"
        return $?
    done
}

system_identifier() {
    as_postgres LC_ALL=C "$programs/pg_controldata" -D "$data" | sed -n 's/^Database system identifier: *//p'
}

# The records of earlier versions begin with the names of their agents.
settings_digest() {
    printf '%s\n' "$(is_pair && echo pgsql || echo pgsqlms)" "$nodes" "$network" "$active" "$programs" "$password" | sha256sum | cut -d ' ' -f 1
}

record_prepared() {
    identifier=$(system_identifier)
    replace_file "$prepared" "$identifier $(settings_digest)"
}

is_prepared_otherwise() {
    [ -e "$prepared" ] && [ "$(as_postgres cut -d ' ' -f 2 "$prepared")" != "$(settings_digest)" ]
}

require_prepared() {
    case $(as_postgres cat "$prepared" 2>/dev/null) in
    "$(system_identifier 2>/dev/null) $(settings_digest)") ;;
    "$(system_identifier 2>/dev/null) "*)
        fail "The database in $data was prepared with other settings or another password. Restore $settings and" \
            "$password_file. To begin again, stop the database, and move $data away on all nodes." \
            "To keep its contents, then import the data of the last active node."
        ;;
    *)
        fail "$data has files that prepare has not created; they are unchanged. Move them away. To take a" \
            "database over, name its new place in import= of $settings on the first node."
        ;;
    esac
    require_current_import
}

stop_database() {
    as_postgres "$programs/pg_ctl" -D "$data" -w -t "$recovery_s" stop >/dev/null
}

# No standby may connect yet, because the next attempt would erase what it has copied.
build_first() {
    if [ -n "$import" ]; then import_database; else create_database >/dev/null; fi
    start_database '-c listen_addresses= -c archive_mode=off' 8>&-
    [ -z "$import" ] || describe_import
    create_replicator
    [ -z "$remote" ] || found_lineage
    stop_database
    rm -f "$lock" "$rewinding" "$confirmed" "$replicated" "$alone" "$recorded_end" "$data/$promotion"
    accept_volumes
    create_durably "$before_hand_over"
}

awaits_copies() {
    [ "$(sql "SELECT current_setting('ocf_aws.awaits_copies', true)")" = on ]
}

start_first() {
    if is_running; then
        ! awaits_copies || return 0
        stop_database
    fi
    # After a power loss, rejoin may have left the database as a standby.
    rm -f "$data/standby.signal"
    start_database '-c ocf_aws.awaits_copies=on' 8>&-
}

# The argument is the complaint of psql.
require_no_rejection() {
    case $1 in
    *"authentication failed"* | *pg_hba.conf*)
        fail "The database of another node refuses this one. $password_file must be the same on all nodes," \
            "and nodes=, remote= or sources= there must have the address of this one; see $(verb repair): $1"
        ;;
    esac
}

# Waits for the active database, and sets $address to that of its node.
await_primary() {
    began=$(date +%s) told=''
    until address=$(ask_primary 'SELECT host(inet_server_addr())' 2>&1) && has_primary; do
        require_no_rejection "$address"
        [ $(($(date +%s) - began)) -le "$first_node_s" ] ||
            fail "No other node has an active database. Run prepare on the first node, and allow TCP 5432: $address"
        [ -n "$told" ] || echo "waiting for the active database on $(other_addresses)${remote:+ $remote}, TCP 5432"
        told=yes
        sleep 1
    done
    address=$primary_hosts
}

build_copy() {
    rm -f "$reported" "$before_hand_over"
    copy_database "$address"
}

# Prints each node but the first, with the name of its slot.
standby_slots() {
    place=0
    for node in $nodes; do
        place=$((place + 1))
        [ "$place" = 1 ] || echo "${node%%=*} $slot_prefix$place"
    done
}

# Two imports of one database have the same identifier.
require_copy_of_primary() {
    theirs=$(ask_primary "SELECT system_identifier || ' ' || encode(coalesce(pg_read_binary_file('$import_record', 0, 8192, true), ''), 'hex')
        FROM pg_control_system()")
    [ "$theirs" = "$(system_identifier) $(own_import_record | od -An -v -tx1 | tr -d ' \n')" ] ||
        fail "The data in $data is a copy of another database than that on $address. Move it away, and run prepare again."
}

# Prints the part of a query that has a row with the slot of this node while the first node waits for it.
missing_slot() {
    echo "FROM CAST('$(standby_slots | awk -v node="$name" '$1 == node { print $2 }')' AS name) slot
        WHERE current_setting('ocf_aws.awaits_copies', true) = 'on' AND slot NOT IN (SELECT slot_name FROM pg_replication_slots)"
}

report_copy() {
    [ ! -e "$reported" ] || has_primary || return 0
    await_primary
    require_copy_of_primary
    # A replaced node that has not joined its cluster yet finds a database that is handed over already.
    ask_primary "SELECT pg_create_physical_replication_slot(slot) $(missing_slot)" >/dev/null
    create_durably "$reported"
}

has_quorum() {
    crm_mon --output-as=xml 2>/dev/null | grep -q '<current_dc present="true".* with_quorum="true"'
}

# Returns whether this node must create the database. Only a cluster with quorum can tell a new first node
# from one that has replaced a lost one.
is_founder() {
    if ! is_first || [ -n "$replica" ] || is_managed || has_primary; then return 1; fi
    cluster_runs || fail "The cluster does not run on this node, so no new database is created. Start it."
    await "No new database is created, because the cluster has no quorum" has_quorum
    ! is_managed || return 1
    [ -z "$remote" ] || require_first_region unknown "No database was created. Remove $settings and $password_file, \
and run ocf-aws setup again with --replica."
}

# Until the hand-over, the operator may go back to the original, which cannot replace a link in /tmp.
keep_socket_in_tmp() {
    make_directory "$own"
    [ -L /tmp/.s.PGSQL.5432 ] || create_durably "$own/node.conf"
}

# The data may be older than this instance, or than the configuration that the cluster is going to get.
prepare_socket() {
    ! is_running || return 0
    if [ -n "$(socket_setting)" ] || { [ ! -e "$before_hand_over" ] && ! is_managed; }; then move_socket; fi
}

fill_empty_node() {
    if [ -n "$import" ] && ! is_managed; then keep_socket_in_tmp; fi
    write_own_settings
    [ -z "$remote" ] || mark_copied
    if is_founder; then
        [ -z "$import" ] || check_import_for_replication >/dev/null
        build_data build_first
        return 0
    fi
    await_primary
    build_data build_copy
    [ -z "$import" ] || move_socket
    if is_managed && cluster_runs; then crm_resource --resource db --node "$name" --refresh >/dev/null; fi
}

# Prints the paths of the missing programs of PostgreSQL that the commands and the hooks run.
missing_programs() {
    for program in pg_ctl postgres psql initdb pg_basebackup pg_controldata pg_isready pg_rewind pg_waldump; do
        [ -f "$programs/$program" ] && [ -x "$programs/$program" ] || echo "$programs/$program"
    done
}

check_version() {
    missing=$(missing_programs | head -n 1)
    [ -z "$missing" ] || fail "There is no $missing. Install PostgreSQL, on Red Hat also its package contrib, or" \
        "correct programs= in $settings."
    version=$(major_version)
    [ "$version" -ge 15 ] || fail "$programs has PostgreSQL $version, but the replication needs 15 or later. Install a newer one."
}

examine_node() {
    check_settings
    name=$(own_name)
    [ -z "$remote" ] || primary_options="host=$(echo "$(other_addresses) $remote" | tr ' ' ,) $patience"
    check_version
}

prepare() {
    run_alone
    examine_node
    if is_empty "$data"; then
        fill_empty_node
    elif ! is_managed; then
        require_prepared
    elif is_prepared_otherwise; then
        record_prepared
    fi
    is_pair || convert_files
    prepare_socket
    ! is_restricted || require_admitted_source
    equip
    if is_managed; then
        echo "$name has its data, and the cluster runs the database"
    elif [ -e "$before_hand_over" ]; then
        start_first
        echo "the database runs on $name; run node.sh on the other nodes, and then cluster.sh here"
    elif is_first || [ -n "$replica" ]; then
        echo "the database on $name is ready for the cluster"
    else
        report_copy
        echo "$name has a copy of the database"
    fi
}

require_all_copies() {
    slots=$(sql 'SELECT slot_name FROM pg_replication_slots')
    missing=$(standby_slots | while read -r node slot; do
        echo "$slots" | grep -qxF "$slot" || printf ' %s' "$node"
    done)
    [ -z "$missing" ] || fail "The database has not been copied to$missing. Run node.sh there."
}

check_hand_over() {
    is_first || fail "hand-over is for the first node, ${nodes%%=*}. Run it there."
    ! is_empty "$data" || fail "There is no database in $data. Run node.sh on each node."
    require_prepared
}

# The attributes of a database that was removed from the cluster would keep a new one from being promoted.
forget_former_database() {
    cibadmin --delete-all --force --xpath "/cib/configuration/nodes//nvpair[@name='$attr_data_status' or @name='$attr_score']"
    for attribute in "$attr_score" "$attr_status" "$attr_agent_lsn" "$attr_complete" "$attr_position" "$attr_restored" \
        "$attr_waiting" "$attr_promotion" "$attr_state" "$attr_memory" "$attr_member"; do
        holders=$(values "$attribute")
        for holder in $(echo "$holders" | cut -d ' ' -f 1); do
            withdraw "$attribute" "$holder"
        done
    done
}

hand_over() {
    run_alone
    if is_managed; then
        echo "the cluster has the database already"
        return 0
    fi
    check_hand_over
    if [ -e "$before_hand_over" ]; then
        start_first
        require_all_copies
        ! cluster_runs || forget_former_database
        remove_durably "$before_hand_over"
    fi
    if is_running; then
        sql "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
            WHERE starts_with(slot_name, '$slot_prefix')" >/dev/null
        stop_database
    fi
    move_socket
    echo "the database is stopped, and ready for the cluster"
}
