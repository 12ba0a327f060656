# SPDX-License-Identifier: GPL-2.0-or-later
# --- main -----------------------------------------------------------------------------------------

help() {
    cat <<E
usage: $0 COMMAND

  prepare                  on each node: create, import or copy the database
  hand-over                then on the first node: stop the database, for the cluster to start
  rejoin                   repair the stopped database of this node; two nodes run it before the cluster starts
  standby ADDRESS          copy the active database into the empty data directory
  resume [--force]         promote this database if none is; --force gives up commits that it lacks
  migrate                  on each of two nodes: replace the scripts in /srv by the installed programs
  secure                   on each node: admit only nodes for replication, and protect the socket
  repair-role              on the active node: restore the password and the rights of replicator
  reserve-socket PORT      link the socket in /tmp to /run/postgresql; needs no settings
  copy-data SOURCE TARGET  copy a stopped database with its configuration; needs no settings

With a cluster in each of two regions:

  release [--force]        stop the database here, for the other region to take over
  take-over [--force]      make this region the active one; --force gives up commits that it lacks
  discard                  give up the data of this node, and copy the active database

The settings are in $settings. For everyday work, see: ocf-aws --help
E
}

usage() {
    help >&2
    exit 2
}

# read_settings [FILE]
read_settings() {
    if [ ! -e "${1-$settings}" ]; then
        ! is_copy "$copy" || fail "This node still uses $copy. Run that instead, or: $(verb repair)"
        fail "There is no $settings. Run the node.sh that ocf-aws setup writes."
    fi
    # shellcheck source=/dev/null
    . "${1-$settings}"
    if [ -z "$nodes" ] || [ -z "$network" ]; then fail "$settings must set nodes= and network="; fi
    # These paths are written into scripts.
    for path in "$programs" "$data"; do
        case $path in
        /*[!A-Za-z0-9._/+@-]* | [!/]* | '' | /)
            fail "programs= or data= in $settings is \"$path\"; allowed is an absolute path of letters, digits and ._+@-"
            ;;
        esac
    done
    data=${data%/}
    [ ! -e "$data/$tls_required" ] || patience="$patience $tls_options" primary_options=$tls_options
    case $remote in *[!0-9A-Fa-f.:\ ]*) fail "remote= in $settings is \"$remote\"; allowed are addresses" ;; esac
    case $ticket in '' | *[!A-Za-z0-9_-]*) fail "ticket= in $settings is \"$ticket\"; allowed are letters, digits, - and _" ;; esac
}

read_password() {
    [ -s "$password_file" ] || fail "$password_file is missing or empty. It needs the same password on all nodes."
    case $(stat -L -c %U:%a "$password_file") in
    root:[46]00) password=$(cat "$password_file") ;;
    *) fail "Others than root can read $password_file. Run: chown root $password_file; chmod 600 $password_file" ;;
    esac
}

copy_from() {
    address=${1:?"the address of a running database is missing"}
    write_own_settings
    copy_database "$address"
    sync_set_up
}

resume_and_wait() {
    has_quorum || unchanged "The cluster does not run on this node, or has no quorum. See: ocf-aws status" \
        --ja "このノードのクラスターは、動いていないか、クォーラムがありません。ocf-aws status を確認してください"
    if [ "$(active_node)" != "$(own_name)" ]; then
        manages_database || unchanged "The database or a node is in maintenance mode. End that first." \
            --ja "データベースまたはノードがメンテナンスモードです。先に解除してください。"
        [ -z "$(find_in_cib "//*[@id='db-clone']//nvpair[@name='target-role'][@value='Stopped']")" ] ||
            unchanged "The database was stopped on purpose. Run: $(verb start)" \
                --ja "データベースは意図的に停止されています。次を実行してください: $(verb start)"
        resume "$1"
        await "$(say "No database is promoted" --ja "昇格したデータベースがありません")" has_promoted
        settle
    fi
    say "$(active_node) is the active node" --ja "稼働系は $(active_node) です"
}

case $#:${1-} in
1:--help | 1:help)
    help
    exit 0
    ;;
1:prepare | 1:hand-over | 1:rejoin | 2:standby | [12]:resume | 1:migrate | 1:convert | 1:print-parameters | [34]:copy-data) ;;
1:repair | 1:secure | 2:reserve-socket | 1:is-restored | 1:check-role | 1:check-password | 1:missing-programs | 1:repair-role) ;;
1:release | 1:take-over | 1:discard | 1:may-serve) ;;
2:release | 2:take-over) [ "$2" = --force ] || usage ;;
3:plan | 4:can-import | 1:can-hand-over) ;;
1:guard | 1:is-new | 1:begin | 1:probe | 1:watch | 1:unwatch) ;;
*) usage ;;
esac
[ "$(id -u)" = 0 ] || fail "Run $0 as root." --ja "$0 は root で実行してください。"
# The verbs of ocf-aws do more than the commands with their names.
if is_verb; then
    case $1 in rejoin | discard) set -- make-standby "$1" ;; esac
fi
case $1 in
can-import | copy-data | migrate | convert | print-parameters | repair | reserve-socket) ;;
plan) read_settings "$2" ;;
*) read_settings ;;
esac
case $1 in prepare | plan | make-standby | standby | resume | secure) require_converted ;; esac
case $1 in prepare | secure | can-hand-over | hand-over | standby | make-standby | discard | repair-role) read_password ;; esac
case $1 in
release | take-over | discard | is-new | begin | may-serve | probe | watch | unwatch)
    [ -n "$remote" ] || fail "$1 is for two regions, but $settings has no remote=." \
        --ja "$1 は 2 リージョン構成用ですが、$settings に remote= がありません。"
    ;;
resume | standby)
    [ ! -e "$passive" ] || fail "Nothing was changed. This node is passive: use take-over or discard. See: ocf-aws status" \
        --ja "何も変更していません。このノードは待機側のリージョンにあります。take-over か discard を使ってください。ocf-aws status を確認してください"
    ;;
esac
# A cleaner of /tmp may have removed the link to the socket.
case $1 in guard | watch | rejoin | make-standby | secure | repair-role)
    [ -L /tmp/.s.PGSQL.5432 ] || [ ! -e /etc/tmpfiles.d/ocf-aws-postgresql-5432.conf ] || (reserve_socket 5432) ||
        echo "the link to the socket in /tmp is missing" >&2
    ;;
esac
[ "$1" != rejoin ] || (complete_socket_move) || echo "the socket is not in /tmp; run: $(verb repair)" >&2
case $1 in
prepare) prepare ;;
plan) plan "$3" ;;
can-import) can_import "$2" "$3" "$4" ;;
can-hand-over) can_hand_over ;;
hand-over) hand_over ;;
migrate) migrate ;;
convert) convert ;;
print-parameters) print_parameters ;;
repair) repair ;;
standby) copy_from "$2" ;;
make-standby) make_standby "$2" ;;
resume) if is_verb; then resume_and_wait "${2-}"; else resume "${2-}"; fi ;;
secure) secure ;;
is-restored) compare_volumes && echo "$restored" ;;
check-role) check_role ;;
check-password) check_password ;;
missing-programs) missing_programs ;;
repair-role) repair_role ;;
reserve-socket) reserve_socket "$2" ;;
copy-data) copy_data "$2" "$3" "${4-}" ;;
release) release "${2-}" ;;
take-over) take_over "${2-}" ;;
discard) discard ;;
is-new) whether is_new_database ;;
begin) begin ;;
may-serve) may_serve ;;
probe) probe ;;
watch) watch ;;
unwatch) unwatch ;;
rejoin) rejoin_before_cluster 2>&1 ;; # corosync.service of Debian discards standard error
guard) guard ;;
esac
