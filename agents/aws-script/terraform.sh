# SPDX-License-Identifier: GPL-2.0-or-later
# The wanted objects as Terraform. An object that the services of a cluster share is in a file that each form has.
# Names, ids and addresses need no escapes; a grant and the ARN of a boundary may.
# Terraform deletes what leaves the form, so the form keeps the objects of former keys until --revoke.
#   form_routes  TABLE DESTINATION SERVICE
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

is_terraformed() { has marks _ node "$us" terraform; }

# keeper KIND PLACE ITEM: print the service in whose file an object is. A route stays in the file that has it.
keeper() {
    { [ "$1" != route ] || pick 3 form_routes "$2" "$3"; pick 4 wanted_by "$@"; pick 4 found_by "$@"; echo "${services%% *}"; } | sed -n 1p
}

# The resource of a route table would delete a mark, so the nodes list the routes of the form as REGION+DESTINATION+TABLE+...
# The value of a tag has room for seven tables.
remember_form_routes() {
    rows kept_routes "$name" | sort | awk '{ key = $2 "+" $4; if (n[key]++ % 7 == 0) list[slot[key] = ++last] = key; list[slot[key]] = list[slot[key]] "+" $3 }
        END { for (i = 1; i <= last; i++) print i, list[i] }' | while read -r number list; do remember "routes:$number" "$list"; done
}

find_form_routes() {
    for number in $(recall routes); do pick 4 marks _ "routes:$number" "$us"; done | tr + ' ' | while read -r at destination listed; do
        read_network
        for table in $listed; do
            put form_routes "$table" "$destination" "$name"
            case $table in tgw-*) read_gateway_table "$table" None ;; esac
            for target in $(first 3 routes "$table" "$destination"); do have route "$table" "$destination" "$target" ours; done
        done
    done
}

keep_former_objects() {
    rows difference surplus | while read -r _ kind at place item value _; do
        case $kind:$place in mark:*:routes:* | check:* | forwarding:* | record:* | grant:*/"$label.services") continue ;; esac
        put wanted "$kind" "$at" "$place" "$item" "$value"
        [ "$kind" = mark ] ||
            note "The form keeps what is no longer needed. After ocf-aws apply, write it with --terraform --revoke, and apply it again."
    done
}

# A rule of the form has the label as its description, and stays while another service has a mark on it.
keep_shared_rules() {
    rows present rule | while read -r _ at place item _ owner; do
        id=$(pick 1 rules _ "$(group_id "$place")" "$item")
        [ -n "$drops" ] || for about in $(our_marks "$id" rule | awk '{ sub(/.*:/, "", $3); print $3 }'); do want rule "$place" "$item"; done
        if [ "$owner" = kept ] && has marks "$id" rule && has rules "$id" _ _ "$label" && ! has wanted rule _ "$place" "$item"; then shared_rule; fi
    done
}

# A pool that the services leave keeps the grants of others.
keep_shared_pools() {
    for place in $(pick 3 present grant | grep -F "/$label.form."); do
        has wanted grant _ "$place" || kind=grant terraform_grant
    done
}

# Destroying the form must not delete the routes that another site or service has made.
leave_out_shared_routes() {
    rows wanted | while read -r kind at place item value; do
        if [ "$kind" = route ] && has present route _ "$place" "$item" _ kept && ! has present route _ "$place" "$item" _ ours; then
            note "The form leaves out the existing routes for $item, which it shares with another site or service. Write the form again if they go."
        else
            printf '%s\n' "$kind $at $place $item $value"
            [ "$kind" != route ] || put kept_routes "$(keeper route "$place" "$item")" "$at" "$place" "$item"
        fi
    done >"$work/own"
    mv "$work/own" "$work/wanted"
}

# The new form lacks the permission to move these routes, and the mark of the record, so they must go first.
show_unmanaged_surplus() {
    rows difference surplus | while read -r _ kind at place items value sign; do
        case $kind in
        route) ! has form_routes "$place" "$items" || continue ;;
        rule) ! has rules _ "$(group_id "$place")" "$items" "$label" || continue ;;
        target) ! (us=$label:$(keeper target "$place" "$items") && is_terraformed) || continue ;;
        record) ;;
        *) continue ;;
        esac
        printf '%s\n' "$kind $at $place $items $value $sign"
    done | as_steps | sed '1!G;h;$!d' >"$work/unmanaged"
    has unmanaged || return 0
    echo "No longer needed, and unknown to Terraform. Delete it before you apply the form; a route that stays can make a failover fail:"
    each_step unmanaged plan_step drop
}

# The form has a pool of its own.
show_former_pool() {
    rows surplus grant | grep -F "/$label.services " >"$work/former_pool" || return 0
    echo "After you have applied the form, take away the permissions that aws.sh has given:"
    each_step former_pool apply_step drop
}

# Terraform deletes only what it manages.
show_leftovers() {
    verbose=yes
    [ -z "$drops" ] || show_unmanaged_surplus
    [ -z "$drops" ] || show_former_pool
    has untagged || return 0
    echo "Not in the form, because no tag says that it belongs to $name:"
    each_step untagged list_step ' '
    [ -n "$drops" ] || return 0
    echo "If nothing else needs it, delete it after you have applied the form:"
    sed '1!G;h;$!d' "$work/untagged" >"$work/leftovers"
    each_step leftovers apply_step drop
}

identifier() { echo "$label $*" | sed "s/ $label/ /g; s/[^A-Za-z0-9-]/_/g; s/__/_/; s/_*\$//"; }

heading() { echo '# Written by aws.sh --terraform. To change it, run ocf-aws plan and that command again.'; }

# resource FILE TYPE NAME EXISTING-ID LINE...: Terraform imports an existing object, unless it has it already.
resource() (
    file=$work/terraform/$label.$1.tf type=$2 title=$(identifier "$3") existing=$4
    shift 4
    case $type in aws_iam_*) ;; *) set -- "region = \"$at\"" "$@" && existing=${existing:+$existing@$at} ;; esac
    [ -e "$file" ] || heading >"$file"
    {
        printf '\nresource "%s" "%s" {\n' "$type" "$title"
        printf '%s\n' "$@" | sed '/^$/d; s/^/  /'
        echo '}'
        [ -z "$existing" ] || printf '\nimport {\n  to = %s.%s\n  id = "%s"\n}\n' "$type" "$title" "$existing"
    } >>"$file"
)

# Keep Terraform from reading text as a template.
as_literal() { sed 's/\([$%]\){/\1&/g'; }

# if_present ITEM ID
if_present() { ! has present "$kind" _ "$place" "$1" || echo "$2"; }

# The provider has this setting only as an argument of a resource that the user has.
by_hand() { put by_hand "$*"; }

cluster_tag() { echo "tags = { \"ocf-aws:cluster\" = \"$label\" }"; }

group_reference() {
    if has wanted group _ "$1"; then echo "aws_security_group.$(identifier "${1#*/} ${1%%/*}").id"; else echo "\"$(group_id "$1")\""; fi
}

terraform_role() {
    boundary=$(pick 3 roles "$place" | sed /^None/d)
    boundary=$(printf '%s\n' "${boundary:-$permissions_boundary}" | sed 's/["\\]/\\&/g' | as_literal)
    resource cluster-role aws_iam_role '' "$(if_present - "$place")" "name = \"$place\"" "assume_role_policy = jsonencode($trust)" \
        "${boundary:+permissions_boundary = \"$boundary\"}" "$(cluster_tag)"
}

terraform_profile() {
    resource cluster-role aws_iam_instance_profile '' "$(if_present - "$place")" "name = \"$place\"" "role = aws_iam_role.$(identifier).name" "$(cluster_tag)"
}

terraform_grant() {
    role="\"${place%/*}\"" policy=${place#*/} grants=$(pick 4 wanted grant _ "$place" && foreign_grants "$place")
    part=${policy#"$label"?}
    [ -e "$work/terraform/$label.$part.tf" ] || heading >"$work/terraform/$label.$part.tf"
    [ -n "$grants" ] || return 0
    ! has wanted role _ "${place%/*}" || role=aws_iam_role.$(identifier).name
    resource "$part" aws_iam_role_policy "$policy ${place%/*}" "$(if_present _ "${place%/*}:$policy")" "name = \"$policy\"" \
        "role = $role" "policy = jsonencode($(printf '%s\n' "$grants" | as_policy | as_literal))"
    # A file may refer only to those that outlast it.
    if among "$policy" "$label-fence $(pool_name)"; then part=.all; fi
    put prerequisites "$part" "aws_iam_role_policy.$(identifier "$policy ${place%/*}")"
}

# Only the nodes get marks here. The health check is in the user's own resource, so its mark needs no value.
form_marks() {
    rows wanted mark | awk '$3 ~ /^[^:]*:check:/ { $5 = "-" } $3 !~ /^[^:]*:(forwarding$|group:)/' | pack_marks tags_now
}

terraform_mark() {
    for item in $items; do
        resource "${place%%:*}" aws_ec2_tag "${place%%:*} $item ${place#*:}" '' "resource_id = \"$item\"" "key = \"$label:$place\"" "value = \"$value\""
    done
}

terraform_group() {
    resource "cluster-group${place#*/"$label"}" aws_security_group "${place#*/} ${place%%/*}" "$(if_present - "$(group_id "$place")")" \
        "name = \"${place#*/}\"" 'description = "Nodes of a cluster"' "vpc_id = \"${place%%/*}\"" "$(cluster_tag)"
}

rule_type() { echo "aws_vpc_security_group_$(value_of "${item%%,*}" 'in=ingress out=egress')_rule"; }

shared_rule() {
    echo "$item" | while IFS=, read -r _ protocol from to peer; do
        case $peer in *:*) family=6 ;; *) family=4 ;; esac
        resource cluster-rules "$(rule_type)" "$item $(digest "$place")" "$id" \
            "security_group_id = $(group_reference "$place")" "ip_protocol = \"$protocol\"" "from_port = $from" "to_port = $to" \
            "cidr_ipv$family = \"$peer\"" "description = \"$label\"" '# Each service that uses the rule tags it.' 'lifecycle { ignore_changes = [tags] }'
    done
}

# The mark refers to the rule, so Terraform rejects an outdated file of rules that lacks it.
terraform_rule() {
    for item in $items; do
        id=$(pick 1 rules _ "$(group_id "$place")" "$item")
        if has present rule _ "$place" "$item" _ kept && ! has rules "$id" _ _ "$label" && ! among "$label" "$(pick 3 marks "$id" rule | cut -d : -f 1)"; then
            note "The form leaves out the rule $item, which exists as $id for somebody else. Write the form again if that goes."
            continue
        fi
        shared_rule
        for user in $(pick 4 wanted_by rule "$place" "$item"); do
            resource "$user" aws_ec2_tag "$user $item $(digest "$place")" '' \
                "resource_id = $(rule_type).$(identifier "$item $(digest "$place")").id" "key = \"$label:$user:rule\"" 'value = "-"'
        done
    done
}

terraform_attachment() {
    for item in $items; do
        if has wanted group _ "$item"; then
            resource "cluster-group${item#*/"$label"}" aws_network_interface_sg_attachment "${item#*/} $place" \
                "$(if_present "$item" "${place}_$(group_id "$item")")" "network_interface_id = \"$place\"" "security_group_id = $(group_reference "$item")"
            by_hand "$place: if its resource lists security groups, add $(group_reference "$item")"
        else
            by_hand "$place: $(group_reference "$item") among its security groups"
        fi
    done
}

terraform_association() { by_hand "aws_instance $place: iam_instance_profile = \"$items\""; }
terraform_forwarding() { by_hand "aws_instance $(pick 2 interfaces "$place"): source_dest_check = false"; }

terraform_check() (
    split_check "$value"
    ending=$(! can_terminate || echo " in target_health_state, enable_unhealthy_connection_termination = $terminates;")
    by_hand "aws_lb_target_group ${place%/*}: load_balancing_cross_zone_enabled = $crosses;$ending" \
        "in health_check, protocol = \"$protocol\", port = $port, path = \"$path\"," \
        "matcher = \"$codes\", interval = $interval, timeout = $timeout, healthy_threshold = $healthy, unhealthy_threshold = $unhealthy"
)

terraform_target() {
    for item in $items; do
        user=$(keeper target "$place" "$item")
        resource "$user" aws_lb_target_group_attachment "$user $item $(digest "$place")" '' "target_group_arn = \"$(target_group_arn)\"" "target_id = \"$item\"" \
            "$(target_ports "$item" | sed -n '1s/^/port = /p')" \
            "$(! is_far_target "$item" || echo 'availability_zone = "all"')"
    done
}

terraform_route() { as_service "$(keeper route "$place" "$items")" route_resource "$at"; }

# route_resource REGION
route_resource() {
    at=$1
    case $place in
    tgw-*)
        type=aws_ec2_transit_gateway_route moved=transit_gateway_attachment_id
        set -- "transit_gateway_route_table_id = \"$place\"" "destination_cidr_block = \"$items\"" "$moved = \"$value\""
        ;;
    *)
        type=aws_route moved='network_interface_id, transit_gateway_id'
        set -- "route_table_id = \"$place\"" "$(destination_option | tr - _) = \"$items\"" "$(target_option | tr - _) = \"$value\""
        ;;
    esac
    ! is_for_both_sites "$items" ||
        note "The other site needs the form's routes for $items too. Before you remove only this site, take them out of the state by terraform state rm."
    # An existing route may be in another configuration.
    if has present route _ "$place" "$items" && ! has present route _ "$place" "$items" _ ours; then
        refuse "routes for $items exist already. Destroying this form would delete them. To import them: --adopt $items"
    fi
    resource "$name" $type "$name $place $items" "$(if_present "$items" "${place}_$items")" "$@" \
        "depends_on = [$({ pick 2 prerequisites .all && pick 2 prerequisites "$name"; } | joined ', ')]" '# The cluster moves the route.' "lifecycle { ignore_changes = [$moved] }"
}

write_terraform() {
    mkdir "$work/terraform"
    for part in cluster-rules $services; do heading >"$work/terraform/$label.$part.tf"; done
    [ -n "$drops" ] || keep_former_objects
    keep_shared_rules
    leave_out_shared_routes
    keep_shared_pools
    each_service remember_form_routes
    [ "$mode" = remove ] || by_hand 'provider "aws", if it manages the interfaces of the nodes: ignore_tags { key_prefixes = ["ocf-aws-"] }'
    # The resources of the profile and the group include the first two kinds, and the agent writes the record.
    { rows wanted | sed '/^membership /d; /^closure /d; /^record /d; /^mark /d' && form_marks; } | as_steps >"$work/form"
    each_step form apply_step terraform
    end_if_refused
    mkdir -p terraform
    rows by_hand | sed 's/^/# Set in your own /' >>"$work/terraform/$label.${services%% *}.tf"
    (set +f && cp "$work"/terraform/*.tf terraform)
    [ -e terraform/provider.tf ] || cat >terraform/provider.tf <<END
terraform {
  required_providers {
    aws = { source = "hashicorp/aws", version = ">= 6.0" }
  }
}

provider "aws" {
  region              = "$region"
  allowed_account_ids = ["$account"]
}
END
    echo "Wrote $PWD/terraform. Nothing at AWS was changed."
    ! has by_hand || echo 'The services also need these arguments in your own resources:'
    rows by_hand | sed 's/^/  /'
}
