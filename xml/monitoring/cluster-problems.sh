#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Prints a line for each problem of the cluster, and exits with 1 if there is one. Run it as root.
# クラスターの問題を 1 件につき 1 行で表示し、問題があれば 1 で終了します。root で実行してください。
set -u

sections=none,nodes,attributes,failures,fencing-failed,fencing-pending,maint-mode
if ! status=$(crm_mon -1 --include="$sections" 2>&1); then
    echo "no cluster on $(uname -n): $(echo "$status" | head -n 1)"
    exit 1
fi

echo "$status" | awk '
    /^[A-Z].*:$/ { attributes = /^Node Attributes:/; next }
    !/\*/ || /^ *\* (Guest|Remote)?Online: / { next }
    { sub(/^ *\* /, ""); gsub(/[ \t]+/, " ") }
    attributes && /^Node: / { node = $2; next }
    attributes && !/^(fencing-|restart-|aws-event |db-waiting |(reach|ready)-[^ ]* : 0)/ { next }
    { print (attributes ? node " " : "") $0; found = 1 }
    END { exit found }
'
