/* SPDX-License-Identifier: GPL-2.0-or-later */
/* EC2 associates an Elastic IP in a private subnet too, where it serves nobody. */
#include "public_subnet.h"

#include "aws/ec2.h"
#include "base/text.h"

/* `ocf-aws check` gives the whole validation 10 s. */
#define LIMIT_MS 3000

/* A default route to an endpoint or an interface may lead through a firewall to the gateway. */
static bool
may_lead_out(const struct ec2_route_table *t)
{
    for (size_t i = 0; i < t->n_routes; i++) {
        const struct ec2_route *r = &t->routes[i];
        bool is_firewall =
            r->destination.prefix_len == 0 &&
            (text_begins_with(r->target, "vpce-") || text_begins_with(r->target, "eni-"));

        if (r->destination.family == AF_INET && !r->blackhole &&
            (is_firewall || text_begins_with(r->target, "igw-"))) {
            return true;
        }
    }
    return false;
}

void
public_subnet_check(struct ocf_ctx *ctx, const struct instance_nic *nic)
{
    const struct ec2_table_query query = {
        .vpc_id = nic->vpc_id, .every_route = true, .with_subnets = true};
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables all = {0};
    const struct ec2_route_table *table = NULL;
    struct aws_session *session = NULL;
    struct err e = {0};

    if (ocf_aws(ctx, &session, &e) < 0 ||
        ec2_describe_route_tables(session, &query, &all, deadline_cap(ctx->deadline, LIMIT_MS),
                                  &e) < 0) {
        OCF_FINDING(ctx, "public-subnet-not-checked", "error", e.text);
        return;
    }
    ocf_passed(ctx, "ec2:DescribeRouteTables");
    table = ec2_table_of_subnet(&all, nic->subnet_id);
    if (table != NULL && !may_lead_out(table)) {
        OCF_FINDING(ctx, "subnet-not-public", "subnet", nic->subnet_id, "table", table->id);
    }
}
