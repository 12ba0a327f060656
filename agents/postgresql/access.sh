# SPDX-License-Identifier: GPL-2.0-or-later
# --- who may connect, and how ---------------------------------------------------------------------

# These lines enclose our rules at the top of pg_hba.conf. Databases of 0.3.0 and earlier lack them.
rules_begin='# BEGIN ocf-aws: the command secure rewrites these rules'
rules_end='# END ocf-aws'
rule_for_agent='local    all                   postgres    peer'

# The certificate is never verified, so no date matters. libpq would use certificates in ~/.postgresql.
unverified='sslrootcert=/nonexistent sslcert=/nonexistent'
# The channel binding of SCRAM proves instead that the other end of the TLS connection knows the password.
tls_options='sslmode=require channel_binding=require'
# This file in the data directory says that all nodes offer TLS. It is copied with pg_hba.conf.
tls_required=ocf-aws-tls-required

sockets=/run/postgresql

setting() {
    as_postgres "$programs/postgres" -C "$1" -D "$data"
}

# Turns the lines of a configuration file into comments that set one of the names in the pattern $1.
comment_out() {
    [ ! -e "$2" ] || as_postgres sed -i -E "s/^\s*($1)\b/#&/I" "$2"
}

as_network() {
    case $1 in *:*) echo "$1/128" ;; *) echo "$1/32" ;; esac
}

# Both regions have the same list, because they copy pg_hba.conf from each other.
admitted_addresses() {
    for entry in $nodes ${remote-} ${sources-}; do
        echo "${entry#*=}"
    done
}

# The role can read all files of the database, so no later rule for "all" may admit it. The virtual IP
# address is rejected, too: a demoted node has it for a moment, and must not replicate from itself.
rules_for_replicator() {
    if [ -e "$data/$tls_required" ]; then connection=hostssl; else connection='host   '; fi
    echo "$rules_begin"
    for entry in $(admitted_addresses); do
        echo "$connection  replication,postgres  replicator  $(as_network "$entry")  scram-sha-256"
    done
    echo "host     replication,all       replicator  all  reject"
    echo "local    replication,all       replicator  reject"
    echo "$rules_end"
}

# Prints pg_hba.conf without our rules.
other_rules() {
    ! is_restricted || as_postgres grep -qxF "$rules_end" "$data/pg_hba.conf" ||
        fail "$data/pg_hba.conf lacks the line \"$rules_end\". Add it after the rules for replicator."
    as_postgres sed "/^$rules_begin\$/,/^$rules_end\$/d" "$data/pg_hba.conf"
}

is_restricted() {
    as_postgres grep -qxF "$rules_begin" "$data/pg_hba.conf" && return 0
    [ $? = 1 ] || fail "$data/pg_hba.conf cannot be read."
    return 1
}

# Prints the pg_hba.conf of a database that accepts no client.
access_for_cluster() {
    echo "$rule_for_agent"
    if is_restricted; then
        as_postgres sed -n "/^$rules_begin\$/,/^$rules_end\$/p" "$data/pg_hba.conf"
        return 0
    fi
    [ -z "$active" ] || echo "host  replication  replicator  $(as_network "$active")  reject"
    for range in $network; do
        echo "host  replication,postgres  replicator  $range  scram-sha-256"
    done
}

# A client on the active node has the service's address as its source, which is in none of the networks.
access_for_clients() {
    echo "local    all                   all         peer"
    for range in samehost $network; do
        echo "host     all                   all         $range  scram-sha-256"
    done
}

# Puts our rules before those in the argument.
write_rules() {
    replace_file "$data/pg_hba.conf" "$(rules_for_replicator && printf '%s\n' "$1")"
}

# Prints why TLS cannot be turned on, or nothing. The argument has the rules of a database without TLS.
obstacle_to_tls() {
    if printf '%s\n' "$1" | grep -qE '^\s*host(no)?ssl\s'; then
        echo "it is off, and would change whom the hostssl or hostnossl rules of pg_hba.conf admit." \
            "Remove these rules, or set up TLS yourself"
    elif ! command -v openssl >/dev/null; then
        echo "openssl is missing. Install it"
    fi
}

require_tls_possible() {
    obstacle=$(obstacle_to_tls "$1")
    [ -z "$obstacle" ] || fail "Two regions need TLS, but $obstacle."
}

# Returns whether a new or imported database replicates over TLS. One region can do without it.
gets_tls() {
    [ -z "${remote-}" ] && [ "$(setting ssl)" = off ] || return 0
    obstacle=$(obstacle_to_tls "$(other_rules)")
    [ -n "$obstacle" ] || return 0
    echo "note: the nodes replicate without TLS, because ${obstacle%%. *}" >&2
    return 1
}

# A database that has TLS keeps its certificate. A new one reaches the other nodes with the data.
offer_tls() {
    has_tls=$(setting ssl)
    [ "$has_tls" = off ] || return 0
    present_rules=$(other_rules)
    require_tls_possible "$present_rules"
    output=$(as_postgres openssl req -x509 -newkey rsa:3072 -sha256 -nodes -days 36500 -subj /CN=ocf-aws \
        -keyout "$data/ocf-aws.key" -out "$data/ocf-aws.crt" 2>&1) ||
        fail "The nodes replicate over TLS, but openssl creates no certificate: $output"
    as_postgres chmod 600 "$data/ocf-aws.key" "$data/ocf-aws.crt"
    as_postgres sync "$data/ocf-aws.key" "$data/ocf-aws.crt" "$data"
    comment_out 'ssl|ssl_cert_file|ssl_key_file' "$data/postgresql.auto.conf"
    append "$data/postgresql.conf" <<E

# The nodes replicate over TLS. You may name a certificate of your own, on all nodes.
# ノード間のレプリケーションは TLS を使う。独自の証明書を使う場合は、全ノードで指定する。
ssl_cert_file = 'ocf-aws.crt'
ssl_key_file = 'ocf-aws.key'
ssl = on
E
}

# Writes the pg_hba.conf of a new or imported database, whose rules for clients are in the argument.
set_up_access() {
    rm -f "$data/$tls_required"
    if gets_tls; then
        offer_tls
        create_durably "$data/$tls_required"
    fi
    write_rules "$(printf '%s\n' "$rule_for_agent" "$1")"
}

# reserve_socket PORT: while a database is down, any user could take its socket or lock file in /tmp. So
# these are in $sockets, and a link of root has the name in /tmp from each boot on.
reserve_socket() {
    case $1 in '' | *[!0-9]*) fail "The port is \"$1\"; allowed is a number" ;; esac
    link=/tmp/.s.PGSQL.$1 tmpfiles=/etc/tmpfiles.d/ocf-aws-postgresql-$1.conf
    [ -L "$link" ] || ! is_held "$link.lock" || fail "A running database has the socket $link. Stop it first."
    printf '%s\n' "d $sockets 2775 postgres postgres - -" "L+ $link - - - - $sockets/${link##*/}" >"$tmpfiles"
    sync "$tmpfiles" "${tmpfiles%/*}"
    # systemd would keep the link of another user if it has the right target.
    [ ! -L "$link" ] || [ "$(stat -c %u "$link")" = 0 ] || rm "$link"
    systemd-tmpfiles --create "$tmpfiles"
}

socket_lock() {
    echo "$(realpath -m /tmp/.s.PGSQL.5432).lock"
}

# Prints the line of node.conf that moves the socket, if it has one. In postgresql.conf, it would be copied
# to nodes that lack the link.
socket_setting() {
    if [ -e "$own/node.conf" ]; then
        as_postgres sed -n '/^unix_socket_directories/p' "$own/node.conf"
    else
        echo "unix_socket_directories = '$sockets'"
    fi
}
