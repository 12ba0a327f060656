# SPDX-License-Identifier: GPL-2.0-or-later
# Look, refuse, show the plan, and change.

usage() {
    cat <<END
usage: sh aws.sh [--dry-run] [--verbose] [--terraform] [--revoke | --remove [--with-fencing]] [--adopt ID,...]
Prepares AWS for: $services
  --dry-run       show the plan, and change nothing
  --verbose       also show the tags and the calls
  --terraform     write the directory terraform, and change nothing
  --revoke        also take away what is no longer needed; only in the script that ocf-aws apply writes
  --remove        remove the service; only in the script that ocf-aws remove writes
  --with-fencing  with the last service, also remove the policy for fencing and the role
  --adopt ID,...  use or remove what is untagged or somebody else's; a refusal or note has the ID
END
}

read_options() {
    mode=add form='' verbose='' dry_run='' with_fencing='' adopted='' drops='' applying=''
    while [ $# -gt 0 ]; do
        case $1 in
        --dry-run) dry_run=yes ;;
        --with-fencing) with_fencing=yes ;;
        --verbose) verbose=yes ;;
        --terraform) form=yes ;;
        --revoke | --remove)
            among "$mode" "add ${1#--}" || fail "--$mode and $1 exclude each other"
            mode=${1#--} drops=yes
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
    [ -z "$with_fencing" ] || [ -z "$form" ] || fail "--terraform and --with-fencing exclude each other; destroy the form instead"
}

# Nothing is taken away before the cluster has stopped using it.
check_stage() {
    case $stage:$mode in
    planned:add | applied:add | applied:revoke | removed:remove) ;;
    removed:*) fail "ocf-aws remove has written this script, so it only removes $services; run it with --remove. To prepare AWS, take the aws.sh of ocf-aws plan" ;;
    *:revoke) fail "--revoke would take away what the cluster still uses; run this without it, then ocf-aws apply, and then the aws.sh that apply writes with --revoke" ;;
    *) fail "--remove would cut off the clients of $services; run ocf-aws remove SERVICE, and then the aws.sh that it writes with --remove" ;;
    esac
}

# Set the variables that are the same for all services.
describe_cluster() {
    describe "${services%% *}"
    for pair in region=region nodes=nodes regions=regions node_role=role permissions_boundary=permissions-boundary; do
        values=$(values_of "${pair%=*}")
        value=$(printf '%s\n' "$values" | sed -n 1p)
        [ "$(words "$values")" = "$(words "$value")" ] || fail "the services differ in ${pair#*=}, which is the same for a whole cluster; correct the file"
        eval "${pair%=*}=\$value"
    done
    calls_aws=$(values_of calls_aws) stops_instances=$(values_of stops_instances)
    name=$(words "$services" | joined ', ') about='' label=''
    for each in $services; do mkdir "$work/of.$each"; done
    : >"$work/granted"
}

read_for_service() {
    for at in $(recall region); do read_network; done
    at=$region
    read_named_gateways
    list_destinations
}

find_for_service() {
    find_routes
    find_target_groups
    find_records
}

# This does not depend on the way in, because a service may have had another one before.
find_present() {
    at=$region
    find_nodes
    for at in $(pick 2 homes); do
        read_network
        read_groups
    done
    at=$region
    [ -z "$calls_aws$drops$form" ] || read_roles
    find_label
    each_service read_for_service
    [ -z "$drops$form" ] || check_former_nodes
    find_marks
    [ -z "$calls_aws$drops" ] || read_role "$label"
    find_grants
    [ -z "$calls_aws$drops" ] || find_roles
    find_groups
    each_service find_for_service
    find_forwarding
}

want_for_service() {
    if [ -n "$form" ] || is_terraformed; then remember node terraform; else remember node; fi
    remember options "$(options_digest)"
    [ -z "$booth_ip" ] || remember "booth:$booth_ip"
    [ -z "$routed$transit_gateway_ip" ] || want_routes
    want_gateways
    [ -z "$elastic_ip" ] || want_elastic_ip
    [ -z "$secondary_ip" ] || want_secondary_ips
    [ -z "$dns_name" ] || want_record
    [ -z "$target_group" ] || [ -z "$probe_port" ] || want_target_group
    [ -z "$notify_topic" ] || want_topic
    # With this, a start can tell a restored copy of the cluster from the original.
    [ -n "$stops_instances" ] || [ -z "$routed$transit_gateway_ip$elastic_ip$secondary_ip$dns_name" ] || allow ec2:DescribeInstances '*'
    check_instances
    want_groups
}

list_wanted() {
    each_service want_for_service
    [ -z "$stops_instances" ] || want_fencing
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

refuse_if_terraformed() { ! is_terraformed || refuse "Terraform manages $name; run this with --terraform, and apply the result"; }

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
    show_messages refusals 'aws.sh: ' >&2
    fail "nothing was changed"
}

show_plan() {
    each_step additions plan_step add
    [ -n "$verbose" ] || ! has additions mark || echo "+ tags that say what belongs to each service"
    if [ -n "$drops" ]; then
        each_step surplus plan_step drop
        [ -n "$verbose" ] || ! has surplus mark || echo "- tags that are no longer needed"
    elif [ -n "$(each_step surplus list_step ' ')" ]; then
        echo "No longer needed, and left until you run the aws.sh of ocf-aws apply with --revoke:"
        each_step surplus list_step ' '
    fi
    if has untagged && [ -z "$form" ]; then
        echo "Left, because no tag says that it belongs to $name:"
        each_step untagged list_step ' '
        if [ "$mode" = remove ]; then again=--remove${with_fencing:+ --with-fencing}; else again=--revoke; fi
        echo "If nothing else needs it$([ "$stage" != planned ] || echo ', after ocf-aws apply'): sh $0 $again --adopt $(words "$adopted $(pick 5 untagged)" | joined ,)"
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
    check_stage
    command -v aws >/dev/null || fail "the AWS CLI is missing; run this in CloudShell, for example"
    cd "$(dirname "$0")" || exit

    describe_cluster
    find_present
    [ "$mode" = remove ] || list_wanted
    [ -z "$form" ] || each_service find_form_routes
    spare_rule_marks
    compare
    [ -z "$drops" ] || check_use
    check_group_quotas
    check_route_quotas
    check_tag_quotas
    [ -n "$form$dry_run" ] || each_service refuse_if_terraformed
    end_if_refused

    if [ -n "$form" ] && [ -z "$dry_run" ]; then write_terraform; else show_plan; fi
    [ -z "$form" ] || show_leftovers
    end_if_refused
    ! has new_shared_routes ||
        note "The other site lacks the permission to move the new routes. Once they exist, run its aws.sh (again), or a failover to it stays incomplete."
    show_messages notes 'Note: '
    show_requests
    [ -z "$form" ] || return 0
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

main "$@"
