# SPDX-License-Identifier: GPL-2.0-or-later
# --- the instances of the other region ------------------------------------------------------------
# A passive region knows only the addresses of the other one. The active database therefore has
# "ADDRESS REGION VPC" of its node as the comment of the table ocf_aws.heartbeat.

# Writes the comment after each grant, and once an hour, because a restored dump can replace it.
record_place() {
    period="$(ticket_epoch) $(date +%F-%H)"
    ! grep -qsxF "$period" /run/ocf-aws-postgresql.place || return 0
    place=$(ocf-aws print-place) &&
        sql_briefly "COMMENT ON TABLE ocf_aws.heartbeat IS '$(own_address) $place'" &&
        echo "$period" >/run/ocf-aws-postgresql.place
}

# Prints "REGION VPC" of the other region, or nothing.
remote_place() {
    comment=$(sql_briefly "SELECT obj_description(to_regclass('ocf_aws.heartbeat'), 'pg_class')" 2>/dev/null) || return 0
    case " $remote " in *" ${comment%% *} "*) echo "${comment#* }" | grep -xE '[a-z0-9-]+ vpc-[0-9a-f]+' || true ;; esac
}

# This only informs the operator, so it never fails.
show_remote_instances() {
    place=$(remote_place)
    if [ -n "$place" ]; then
        ocf-aws show-instances "$place $remote" || true
    else
        say "this copy does not tell the place of the other region; look in EC2 for the instances with $remote" \
            --ja "このコピーには相手のリージョンの場所の記録がありません。アドレスが $remote のインスタンスを EC2 で確認してください"
    fi
}
