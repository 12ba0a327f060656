# SPDX-License-Identifier: GPL-2.0-or-later
# --- the facts of agents/drbd/decide/mirror.h -------------------------------------------------

# Reads the output of cibadmin, of crm_mon and of drbdsetup, in this order, and prints words NAME=VALUE.
# Pacemaker's tools print each tag on a line of its own.
summarize() {
    awk -v name="$name" -v self="$self" -v hosts="$hosts" '
    function get(key) {
        return match($0, " " key "=\"[^\"]*") ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) : ""
    }
    function is(key) { return get(key) == "true" }
    function flag(key, value) { print key "=" (value ? "yes" : "no") }

    $1 ~ /^<(configuration|status|summary|node_attributes|node_history)>/ { part = $1 }
    $1 == "<cib" { print "admin_epoch=" get("admin_epoch"), "epoch=" get("epoch") }
    part == "<configuration>" {
        if ($1 == "<node" && (node = get("uname")) != self && (hosts == "" || index(hosts, " " node " "))) {
            other = node
            n_others++
        }
        if ($1 == "<clone" || $1 == "<master") outer = get("id")
        if ($1 == "<group" || $1 == "</group>") in_service = get("id") == name
        if ($1 == "<primitive") member[primitive = get("id")] = in_service
        if (get("name") == name "-mirror") mark[node] = get("value")
        if (get("name") == "drbd_resource" && get("value") == name) { disk = primitive; clone = outer }
        if (get("name") == "mirror" && get("value") == name) watcher = primitive
        if (get("id") == name "-only-confirmed") asynchronous = 1
    }
    part == "<status>" {
        if ($1 == "<node_state") node = get("uname")
        failed = get("name")
        if (sub(/^fail-count-/, "", failed) && sub(/#start_0$/, "", failed) && member[failed] &&
            get("value") ~ /^(1000000|INFINITY)$/) barred[node] = 1
    }
    part == "<summary>" {
        if ($1 == "<current_dc") quorum = is("with_quorum")
        if ($1 == "<group" || $1 == "</group>") in_service = get("id") == name
        if ($1 == "<clone" && get("id") == clone && is("disabled")) barred[self] = barred[other] = 1
        if ($1 == "<resource") {
            resource = get("id")
            role = get("role")
            if (in_service && (role != "Started" || is("failed"))) incomplete = 1
            if ((in_service || resource == disk || resource == watcher) && !is("managed")) unmanaged = 1
        }
        if ($1 == "<node" && is("maintenance")) unmanaged = 1
        if ($1 == "<node" && is("standby")) barred[get("name")] = 1
        if ($1 == "<node" && get("name") == other) {
            if (resource == "") presence = is("online") ? "online" : is("unclean") ? "unclean" : "offline"
            if (in_service && role == "Started") serves = 1
            if (resource == disk && presence == "online") other_role = role
        }
    }
    part == "<node_attributes>" {
        if ($1 == "<node") node = get("name")
        if ($1 == "<attribute") attribute[node, get("name")] = get("value")
    }
    $1 == "<ban" && get("resource") == clone && get("id") ~ /^drbd-fence-by-handler/ { outdated[get("node")] = 1 }
    # A takeover lifts the bans of the marks and of the fence-peer handler.
    $1 == "<ban" && get("weight") ~ /^-(1000000|INFINITY)$/ &&
        (get("resource") == clone || get("resource") == name || member[get("resource")]) &&
        get("id") !~ "^(drbd-fence-by-handler|" name "-(only-confirmed|keeps-writes))" { barred[get("node")] = 1 }
    $1 == "exists" && $3 == "name:" name {
        for (i = 4; i <= NF; i++) { split($i, pair, ":"); drbd[$2, pair[1]] = pair[2] }
    }

    END {
        if (clone == "" || n_others != 1) exit 1
        print "other=" other, "clone=" clone, "disk=" drbd["device", "disk"]
        print "presence=" (presence == "" ? "offline" : presence)
        print "self_mark=" (self in mark ? mark[self] : "standby")
        print "other_mark=" (other in mark ? mark[other] : "standby")
        flag("self_running", drbd["resource", "role"] != "")
        flag("self_primary", drbd["resource", "role"] == "Primary")
        flag("was_refused", attribute[self, name "-restored"] != "")
        flag("other_restored", attribute[other, name "-restored"] != "")
        flag("other_running", other_role != "")
        flag("other_primary", other_role ~ /^(Promoted|Promoting|Master)$/ || drbd["connection", "role"] == "Primary")
        flag("other_usable", other_role != "" && attribute[other, "master-" disk] + 0 > 0)
        flag("other_serves", serves && !incomplete)
        flag("self_outdated", outdated[self])
        flag("other_outdated", outdated[other])
        flag("is_started", !incomplete)
        flag("is_asynchronous", asynchronous)
        flag("is_in_sync", drbd["device", "disk"] == "UpToDate" && drbd["peer-device", "peer-disk"] == "UpToDate")
        flag("is_managed", quorum && !unmanaged)
        flag("self_allowed", !barred[self])
        flag("other_allowed", !barred[other])
    }'
}

# Sets $facts, and the variables that the steps need. The configuration is read first, because a change
# succeeds only if it is still the same.
look() {
    cib=$(cibadmin --query) || fail "The cluster does not run on this node. Start it." \
        --ja "このノードではクラスターが動いていません。起動してください。"
    cluster=$(crm_mon --output-as=xml --inactive) || fail "The state of the cluster cannot be read." \
        --ja "クラスターの状態を読み取れません。"
    drbd='' hosts=''
    # The cluster may have further nodes, which only vote.
    [ "$(printf '%s\n' "$cib" | grep -c '<node ')" -le 2 ] || hosts=$(drbdadm dump "$name" | awk '$1 == "on" { printf " %s ", $2 }')
    [ ! -e /proc/drbd ] || drbd=$(drbdsetup events2 --now all) || fail "The state of DRBD cannot be read." \
        --ja "DRBD の状態を読み取れません。"
    facts=$(printf '%s\n' "$cib" "$cluster" "$drbd" | summarize) ||
        fail "The cluster has no disk \"$name\" on two nodes. Give the name of the DRBD resource." \
            --ja "クラスターに、2 ノードで複製するディスク \"$name\" がありません。DRBD のリソース名を指定してください。"
    for fact in $facts; do
        case $fact in
        admin_epoch=*) admin_epoch=${fact#*=} ;;
        epoch=*) epoch=${fact#*=} ;;
        other=*) other=${fact#*=} ;;
        clone=*) clone=${fact#*=} ;;
        disk=*) disk=${fact#*=} ;;
        esac
    done
    self_restored=no
    if holds self_running=no; then
        compare_volume || fail "The volume below $name cannot be identified. Check that it is attached, and no copy of it." \
            --ja "$name の下位ボリュームを特定できません。ボリュームがアタッチされ、そのコピーはアタッチされていないことを確認してください。"
        # This reads the metadata and locks the device, which would disturb a start by the cluster.
        disk=stopped
        if [ "$command:$has_acted" = take-over:no ]; then disk=$(drbdadm dstate "$name") || disk=unreadable; fi
    fi
    case ${disk%/*} in UpToDate | Consistent | Outdated) self_usable=yes ;; *) self_usable=no ;; esac
    facts="$facts self_restored=$self_restored self_usable=$self_usable is_forced=$is_forced has_acted=$has_acted"
}

# holds NAME=VALUE
holds() {
    for fact in $facts; do
        [ "$fact" != "$1" ] || return 0
    done
    return 1
}

ask() {
    # shellcheck disable=SC2086 # a list of words
    /usr/libexec/ocf-aws/decide "mirror-$1" $facts ${2-}
}
