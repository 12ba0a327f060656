# SPDX-License-Identifier: GPL-2.0-or-later
# Write the plan, and the CIB before and after it, into $work. A refusal ends the script.
compare() {
    LC_ALL=C ocf-aws setup-compare work="$work" removing="$removing" dry_run="$dry_run" this_node="$node" \
        nodes="$nodes" node_numbers="$node_numbers" recorded_instances="$recorded_instances" region="$region" \
        vpc="$vpc" vpc_networks="$vpc_networks" token="$token" quorum_device="$quorum_device" \
        wanted_options="$wanted_options" installed_options="$installed_options" without="$without" \
        >"$work/plan" 2>"$work/refusal" || fail "$(sed 's/^ocf-aws: //' "$work/refusal")"
}

# is_changing OPTION
is_changing() {
    grep -q "^[-+~] $1 " "$work/plan"
}

ocf-aws setup --help | grep -e --without >/dev/null ||
    fail "$node has an older ocf-aws than the one that has written this script; upgrade it"
if ! is_configured && ! is_removing; then
    [ "$node" = "$first_node" ] || fail "run this on $first_node"
fi
for entry in $node_numbers; do
    # Only cluster.xml and cluster.crm have the numbers, which change when a node is replaced.
    if is_configured || is_removing; then numbered=''; else numbered="[@id='${entry#*=}']"; fi
    cib_has "/nodes/node[@uname='${entry%=*}']$numbered" ||
        fail "the cluster has no node ${entry%=*} with the number ${entry#*=}; run ocf-aws setup on a node, without --nodes"
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
compare
