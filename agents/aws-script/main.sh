# SPDX-License-Identifier: GPL-2.0-or-later
# Look, refuse, show the plan, and change.

usage() {
    cat <<END
usage: sh aws.sh [--dry-run] [--revoke | --remove [--with-fencing] | --terraform [--revoke]] [--adopt ID,...]
  --dry-run       show the plan, and change nothing
  --revoke        also take away what $name no longer needs; run cluster.sh first
  --remove        remove $name; run cluster.sh --remove first
  --with-fencing  with the last service, also remove the policy for fencing and the role
  --terraform     write the directory terraform, and change nothing
  --adopt ID,...  use or remove what is untagged or somebody else's; a refusal or note has the ID
END
}

read_options() {
    mode=add dry_run='' with_fencing='' adopted='' drops='' applying=''
    while [ $# -gt 0 ]; do
        case $1 in
        --dry-run) dry_run=yes ;;
        --with-fencing) with_fencing=yes ;;
        --revoke | --remove | --terraform)
            case $mode$1 in
            add*) mode=${1#--} ;;
            revoke--terraform | terraform--revoke) mode=terraform drops=yes ;;
            *) fail "--$mode and $1 exclude each other" ;;
            esac
            ;;
        --adopt=*) adopted=$(words "$adopted ${1#*=}") ;;
        --adopt)
            case ${2:--} in -*) fail "--adopt needs the IDs from a refusal or note" ;; esac
            adopted=$(words "$adopted $2")
            shift
            ;;
        --help) usage && exit 0 ;;
        *) usage >&2 && fail "$1 is no option" ;;
        esac
        shift
    done
    for word in kept _; do ! is_adopted $word || fail "--adopt $word: give an ID from a refusal or note"; done
    [ -z "$with_fencing" ] || [ "$mode" = remove ] || fail "--with-fencing needs --remove"
    ! among "$mode" 'revoke remove' || drops=yes
}

# This does not depend on the way in, because the service may have had another one before.
find_present() {
    at=$region
    find_nodes
    for at in $(pick 2 homes); do
        read_network
        read_groups
    done
    at=$region
    if [ -n "$calls_aws$drops" ] || [ "$mode" = terraform ]; then read_roles; fi
    find_label
    for at in $(recall region); do read_network; done
    at=$region
    read_named_gateways
    [ "$mode" = add ] || check_former_nodes
    find_marks
    [ -z "$calls_aws$drops" ] || find_roles
    find_grants
    find_groups
    find_routes
    find_forwarding
    find_target_groups
    find_records
}

list_wanted() {
    if [ "$mode" = terraform ] || is_terraformed; then remember node terraform; else remember node; fi
    remember options "$(options_digest)"
    [ -z "$booth_ip" ] || remember "booth:$booth_ip"
    [ -z "$routed$transit_gateway_ip" ] || want_routes
    want_gateways
    [ -z "$elastic_ip" ] || want_elastic_ip
    [ -z "$secondary_ip" ] || want_secondary_ips
    [ -z "$dns_name" ] || want_record
    [ -z "$target_group" ] || [ -z "$probe_port" ] || want_target_group
    [ -z "$notify_topic" ] || want_topic
    [ -z "$stops_instances" ] || want_fencing
    # With this, a start can tell a restored copy of the cluster from the original.
    [ -n "$stops_instances" ] || [ -z "$routed$transit_gateway_ip$elastic_ip$secondary_ip$dns_name" ] || allow ec2:DescribeInstances '*'
    check_instances
    want_groups
    [ -n "$calls_aws" ] || return 0
    want_roles
    own_needs | as_policy >policy.json
    for owner in $(pick 1 needs | sed '/^[0-9]/!d'); do
        pick 2 needs "$owner" | as_policy >"policy-$owner.json"
        for role in $(rows used_roles); do
            ask "$owner" "The role of the nodes is $(pick 2 roles "$role" | grep . || echo "arn:$partition:iam::$account:role/$role, once aws.sh has created it")."
        done
    done
}

show_requests() {
    for owner in $(pick 1 requests); do
        echo "For the owner, account $owner, unless it is done already:"
        rows requests "$owner" | sed 's/^[^ ]* */  /'
    done
}

end_if_refused() {
    # The bash of macOS goes on after a loop in a pipeline has failed.
    [ ! -e "$work/failures" ] || exit 1
    has refusals || return 0
    show_requests
    rows refusals | sed 's/^/aws.sh: /' >&2
    fail "nothing was changed"
}

show_plan() {
    each_step additions plan_step add
    if [ -n "$drops" ]; then
        each_step surplus plan_step drop
    elif has surplus; then
        echo "No longer needed, and left until you run this with --revoke, after cluster.sh:"
        each_step surplus list_step ' '
    fi
    if has untagged && [ "$mode" != terraform ]; then
        echo "Left, because no tag says that it belongs to $name:"
        each_step untagged list_step ' '
        if [ "$mode" = remove ]; then again=--remove${with_fencing:+ --with-fencing}; else again=--revoke; fi
        echo "If nothing else needs it: sh $0 $again --adopt $(words "$adopted $(pick 5 untagged)" | joined ,)"
    fi
    if [ "$mode$with_fencing" = remove ] && has policies; then
        note "Fencing and the role stay. When the cluster itself is gone, add --with-fencing."
    fi
}

main() {
    set -f
    export LC_ALL=C PYTHONIOENCODING=utf-8 AWS_PAGER='' AWS_DEFAULT_OUTPUT=text AWS_CLI_AUTO_PROMPT=off AWS_RETRY_MODE=standard
    export AWS_MAX_ATTEMPTS="${AWS_MAX_ATTEMPTS:-6}" AWS_CLI_ERROR_FORMAT=legacy
    work=$(mktemp -d "${TMPDIR:-/tmp}/ocf-aws.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    trap 'fail "interrupted; run this again to finish"' HUP INT TERM
    read_options "$@"
    command -v aws >/dev/null || fail "the AWS CLI is missing; run this in CloudShell, for example"
    cd "$(dirname "$0")" || exit

    find_present
    [ "$mode" = remove ] || list_wanted
    [ "$mode" != terraform ] || find_form_routes
    compare
    [ -z "$drops" ] || check_use
    check_policy_sizes
    check_group_quotas
    check_route_quotas
    if [ "$mode" != terraform ] && [ -z "$dry_run" ] && is_terraformed; then
        refuse "Terraform manages $name; run this with --terraform, and apply or destroy the result"
    fi
    end_if_refused

    if [ "$mode$dry_run" = terraform ]; then write_terraform; else show_plan; fi
    [ "$mode" != terraform ] || show_leftovers
    end_if_refused
    ! has new_shared_routes ||
        note "The other site lacks the permission to move the new routes. Once they exist, run its aws.sh (again), or a failover to it stays incomplete."
    rows notes | sed 's/^/Note: /'
    show_requests
    [ "$mode" != terraform ] || return 0
    if ! has additions && { [ -z "$drops" ] || ! has surplus; }; then
        echo "Nothing to do in account $account."
    elif [ -n "$dry_run" ]; then
        echo "This was a dry run. Nothing was changed."
    else
        echo "Changing:"
        applying=yes
        each_step additions apply_step add
        [ -z "$drops" ] || each_step surplus apply_step drop
        if has requests; then echo "Done in account $account. The owner's part above remains."; else echo "Done."; fi
        ! has new_shared_routes || echo "Now run aws.sh of the other site, even if it has run before."
    fi
}

for service in $services; do
    (
        describe "$service"
        main "$@"
    )
done
