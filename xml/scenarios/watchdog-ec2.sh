#!/bin/sh
# SPDX-License-Identifier: GPL-2.0-or-later
# Makes the configuration of watchdog-ec2.xml with pcs. docs/sheets/watchdog-ec2.md has the reasons,
# and docs/watchdog.md the steps. Run it once, on one node, after watchdog.sh: it adds only the
# fencing levels. Keep watchdog-node.sh in the same directory, and give both the same settings.
# Change first: the name of the service's group, web.
#
# watchdog-ec2.xml と同じ設定を pcs で作成する。
# 設定理由は docs/ja/sheets/watchdog-ec2.md に、手順は docs/ja/watchdog.md にある。
# フェンシングレベルだけを追加するため、watchdog.sh の後に 1 つのノードで 1 回だけ実行する。
# 同じディレクトリに watchdog-node.sh を置き、両方に同じ設定値を指定する。
# 要変更: サービスのグループ名 (web)。
#
#   watchdog-ec2.sh token=3000 nodes=2 next_level_after=10
set -eu

values=$("$(dirname "$0")/watchdog-node.sh" values "$@")
eval "$values"
if [ "${next_level_after:?}" -eq 0 ]; then
    echo "${0##*/}: give next_level_after=SECONDS, as to watchdog-node.sh install" >&2
    exit 1
fi

cib=$(mktemp)
trap 'rm -f "$cib" "$cib.before"' EXIT
pcs cluster cib "$cib"
cp "$cib" "$cib.before"

change() {
    pcs -f "$cib" "$@"
}

change stonith create fence fence_ec2_instance next_level_after="${next_level_after}s" \
    pcmk_reboot_timeout=180s pcmk_reboot_retries=1 pcmk_action_limit=-1 \
    op start timeout=60s op monitor interval=60s timeout=60s
change constraint order start web "then" start fence kind=Optional symmetrical=false
change stonith create watchdog fence_watchdog op monitor interval=60s timeout=60s
change stonith level add 1 'regexp%.*' fence
change stonith level add 2 'regexp%.*' watchdog

pcs cluster cib-push "$cib" diff-against="$cib.before"
