#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The alert agent of postgresql-two-nodes.xml. It finds out which database has all commits,
# and tells the active database when the other node has been fenced. If it fails, no commit is lost:
# the cluster then waits.
#
# Copy this file to /srv on both nodes, with mode 755. Pacemaker runs it as hacluster.
#
# postgresql-two-nodes.xml のアラートエージェント。
# 全コミットを持つデータベースを判定し、相手ノードのフェンシングの完了を稼働系のデータベースに伝える。
# 失敗してもコミットは失われず、クラスターが待機するだけである。
# 両ノードの /srv にモード 755 で置く。
set -eu

# See postgresql-two-nodes-psql.sh.
state=/srv/postgresql-state
script=/srv/postgresql-node.sh

# Prints the nodes that have an attribute, each with the value. The query fails if no node has it.
values() {
    attrd_updater --query --all --name "$1" 2>/dev/null |
        sed -n 's/^name="[^"]*" host="\([^"]*\)" value="\(..*\)"$/\1 \2/p'
}

value() {
    values "$1" | awk -v node="$2" '$1 == node { sub(/^[^ ]* /, ""); print }'
}

# Sets an attribute of a node, or removes it if the value is empty.
set_attribute() {
    if [ "$(value "$1" "$2")" = "$3" ]; then
        return 0
    elif [ -n "$3" ]; then
        attrd_updater --node "$2" --name "$1" --update "$3"
    else
        attrd_updater --node "$2" --name "$1" --delete
    fi
}

# Sets db-position to what this database has, and to "alone" if the other one may lack its commits. Of two
# nodes that do so at the same time, at least one then sees both values.
report() {
    own=''
    if [ -s "$state/end" ]; then
        if [ -e "$state/replicated" ]; then kind=replicated; else kind=alone; fi
        own="$(cat "$state/end") $kind"
    fi
    attrd_updater --private --node "$self" --name db-position --update "$own"
    until [ "$(value db-position "$self")" = "$own" ]; do sleep 0.1; done
}

# Returns whether a database has all commits, given its db-position and that of the other node.
is_complete() {
    [ -n "$1" ] && [ "${2#* }" = replicated ] &&
        [ "$(printf '%s\n' "${1% *}" "${2% *}" | LC_ALL=C sort | tail -n 1)" = "${1% *}" ]
}

# Sets db-complete of a node, unless the operator has decided.
conclude() {
    [ "$(value db-complete "$1")" = resumed ] || set_attribute db-complete "$1" "$2"
}

# A node that has booted cannot know whether the other one went on alone meanwhile, or whether it was
# restored, and its copy of the CIB may be outdated. It is only promoted with the attribute db-complete.
compare() {
    report
    if values db-status | grep -q ' PRI$'; then
        for attribute in db-complete db-waiting; do
            for node in $(values "$attribute" | cut -d ' ' -f 1); do
                set_attribute "$attribute" "$node" ''
            done
        done
        return 0
    fi
    other=$(values db-position | awk -v node="$self" '$1 != node { print $1 }')
    theirs=$(value db-position "$other")
    if is_complete "$own" "$theirs" || { [ -e "$state/alone" ] && [ "${theirs#* }" != alone ]; }; then
        conclude "$self" true
    elif [ -n "$other" ]; then
        conclude "$self" ''
    fi
    if is_complete "$theirs" "$own"; then
        conclude "$other" true
    elif [ -n "$other" ]; then
        conclude "$other" ''
    fi
    # A synchronous standby is about to take over.
    [ "$(value master-db "$self")" != 100 ] || return 0
    advice="no database is promoted; if this lasts, start both nodes and try on each: $script resume"
    set_attribute db-waiting "$self" "$advice"
}

case ${CRM_alert_kind:?} in
fencing)
    # Unfencing is reported in the same way.
    case ${CRM_alert_desc:?} in "Operation on "*) exit 0 ;; esac
    # The cluster notifies the database of the fencing that it has scheduled, but not of an operator's.
    node=$(echo "${CRM_alert_node:?}" | tr '[:upper:]' '[:lower:]')
    [ "${CRM_alert_rc:?}" != 0 ] || touch "$state/fenced-$node"
    ;;
resource)
    [ "${CRM_alert_rsc:?}" = db ] || exit 0
    # Alerts run in parallel. An earlier one must not overwrite the answer of a later one.
    exec 9<"$0"
    flock 9
    self=${CRM_alert_node:?}
    compare
    ;;
esac
