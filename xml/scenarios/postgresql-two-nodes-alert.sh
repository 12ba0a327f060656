#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# The alert agent of postgresql-two-nodes.xml. It tells the other node whether that one has all commits,
# and tells the active database when the other node has been fenced. If it fails, no commit is lost:
# the cluster then waits.
#
# Copy this file to /srv on both nodes, with mode 755. Pacemaker runs it as hacluster.
#
# postgresql-two-nodes.xml のアラートエージェント。
# 相手ノードに全コミットがあるかどうかを相手に、相手のフェンシングの完了を稼働系のデータベースに伝える。
# 失敗してもコミットは失われず、クラスターが待機するだけである。
# 両ノードの /srv にモード 755 で置く。
set -eu

# See postgresql-two-nodes-psql.sh.
state=/srv/postgresql-state

# A node that has booted cannot know whether the other one went on alone meanwhile, and its copy of the
# CIB may be outdated. It is only promoted once the other node has set its attribute db-complete.
tell_other_node() {
    status=$(crm_mon --output-as=xml)
    other=$(echo "$status" |
        sed -n 's/^ *<node name="\([^"]*\)".* online="true".* unclean="false".* type="member".*/\1/p' |
        grep -vxF "${CRM_alert_node:?}") || return 0
    if [ -e "$state/replicated" ] && ! echo "$status" | grep -q '<resource id="db" .* role="Promoted"'; then
        attrd_updater --node "$other" --name db-complete --update true
    else
        attrd_updater --node "$other" --name db-complete --delete
    fi
}

case ${CRM_alert_kind:?} in
fencing)
    # Unfencing is reported in the same way.
    case ${CRM_alert_desc:?} in "Operation on "*) exit 0 ;; esac
    # The cluster notifies the database of the fencing that it has scheduled, but not of an operator's.
    [ "${CRM_alert_rc:?}" != 0 ] || touch "$state/fenced-${CRM_alert_node:?}"
    ;;
resource)
    [ "${CRM_alert_rsc:?}" = db ] || exit 0
    # Alerts run in parallel. An earlier one must not overwrite the answer of a later one.
    exec 9<"$0"
    flock 9
    tell_other_node
    ;;
esac
