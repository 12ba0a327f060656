# SPDX-License-Identifier: GPL-2.0-or-later
# The wanted objects as Terraform. An object that the services of a cluster share has a file of its own, which is the
# same for each of them. No text of the user gets here but names, ids and addresses, which need no escapes.
# shellcheck disable=SC2030,SC2031 # subshells keep variables local

identifier() { echo "$label $*" | sed "s/ $label/ /g; s/[^A-Za-z0-9-]/_/g; s/__/_/; s/_*\$//"; }

# resource FILE TYPE NAME EXISTING-ID LINE...: Terraform imports an existing object, unless it has it already.
resource() (
    file=$work/terraform/$label.$1.tf type=$2 title=$(identifier "$3") existing=$4
    shift 4
    case $type in aws_iam_*) ;; *) set -- "region = \"$at\"" "$@" && existing=${existing:+$existing@$at} ;; esac
    [ -e "$file" ] || echo '# Written by aws.sh --terraform. To change it, run ocf-aws setup and that command again.' >"$file"
    {
        printf '\nresource "%s" "%s" {\n' "$type" "$title"
        printf '%s\n' "$@" | sed '/^$/d; s/^/  /'
        echo '}'
        [ -z "$existing" ] || printf '\nimport {\n  to = %s.%s\n  id = "%s"\n}\n' "$type" "$title" "$existing"
    } >>"$file"
)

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
    boundary=${boundary:-$permissions_boundary}
    resource cluster-role aws_iam_role '' "$(if_present - "$place")" "name = \"$place\"" "assume_role_policy = jsonencode($trust)" \
        "${boundary:+permissions_boundary = \"$boundary\"}" "$(cluster_tag)"
}

terraform_profile() {
    resource cluster-role aws_iam_instance_profile '' "$(if_present - "$place")" "name = \"$place\"" "role = aws_iam_role.$(identifier).name" "$(cluster_tag)"
}

terraform_grant() {
    role="\"${place%/*}\"" policy=${place#*/}
    ! has wanted role _ "${place%/*}" || role=aws_iam_role.$(identifier).name
    resource "${policy#"$label"-}" aws_iam_role_policy "$policy ${place%/*}" "$(if_present _ "${place%/*}:$policy")" "name = \"$policy\"" \
        "role = $role" "policy = jsonencode($(pick 4 wanted grant _ "$place" | as_policy))"
    put prerequisites "aws_iam_role_policy.$(identifier "$policy ${place%/*}")"
}

# Terraform's state says what is the service's, and the resource of a route table would delete a mark. Only the nodes get one.
terraform_mark() {
    [ "$place" != node ] || for item in $items; do
        resource "$name" aws_ec2_tag "$name $item" '' "resource_id = \"$item\"" "key = \"$us:node\"" "value = \"$value\""
    done
}

terraform_group() {
    resource "cluster-group${place#*/"$label"}" aws_security_group "${place#*/} ${place%%/*}" "$(if_present - "$(group_id "$place")")" \
        "name = \"${place#*/}\"" 'description = "Nodes of a cluster"' "vpc_id = \"${place%%/*}\"" "$(cluster_tag)"
}

terraform_rule() {
    for item in $items; do
        id=$(pick 1 rules _ "$(group_id "$place")" "$item")
        if has present rule _ "$place" "$item" _ kept; then
            note "The form leaves out the rule $item, which exists as $id for somebody else. Write the form again if that goes."
            continue
        fi
        echo "$item" | while IFS=, read -r way protocol from to peer; do
            case $peer in *:*) family=6 ;; *) family=4 ;; esac
            resource "$name" "aws_vpc_security_group_$(value_of "$way" 'in=ingress out=egress')_rule" "$name $item $(digest "$place")" "$id" \
                "security_group_id = $(group_reference "$place")" "ip_protocol = \"$protocol\"" "from_port = $from" "to_port = $to" \
                "cidr_ipv$family = \"$peer\"" "tags = { \"$us:rule\" = \"-\" }"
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
    by_hand "aws_lb_target_group ${place%/*}: load_balancing_cross_zone_enabled = $crosses; in target_health_state," \
        "enable_unhealthy_connection_termination = $terminates; in health_check, protocol = \"$protocol\", port = $port, path = \"$path\"," \
        "matcher = \"$codes\", interval = $interval, timeout = $timeout, healthy_threshold = $healthy, unhealthy_threshold = $unhealthy"
)

terraform_target() {
    for item in $items; do
        resource "$name" aws_lb_target_group_attachment "$name $item" '' "target_group_arn = \"$(target_group_arn)\"" "target_id = \"$item\"" \
            "$(! is_far_target "$item" || echo 'availability_zone = "all"')"
    done
}

terraform_route() {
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
    # An existing route may be in another configuration, such as that of the other region's cluster.
    if has present route _ "$place" "$items" && ! has present route _ "$place" "$items" _ ours && ! has marks _ node "$us" terraform; then
        refuse "routes for $items exist already. Destroying this form would delete them. To import them: --adopt $items"
    fi
    resource "$name" $type "$name $place $items" "$(if_present "$items" "${place}_$items")" "$@" \
        "depends_on = [$(rows prerequisites | joined ', ')]" '# The cluster moves the route.' "lifecycle { ignore_changes = [$moved] }"
}

write_terraform() {
    mkdir "$work/terraform"
    # The resources of the profile and the group include the first two kinds, and the agent writes the record.
    rows wanted | sed '/^membership /d; /^closure /d; /^record /d' | as_steps >"$work/form"
    each_step form apply_step terraform
    end_if_refused
    mkdir -p terraform
    rows by_hand | sed 's/^/# Set in your own /' >>"$work/terraform/$label.$name.tf"
    (set +f && rm -f terraform/ocf-aws-*.tf && cp "$work"/terraform/*.tf terraform)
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
    ! has by_hand || { echo 'The service also needs these arguments in your own resources:' && rows by_hand | sed 's/^/  /'; }
}
