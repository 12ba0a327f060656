/* SPDX-License-Identifier: GPL-2.0-or-later */
/* EC2 associates an Elastic IP in a private subnet too, where it serves nobody. */
#include "public_subnet.h"

#include "aws/ec2.h"
#include "base/text.h"
#include "ocf/client.h"

/* `ocf-aws check` gives the whole validation 10 s. */
constexpr int LIMIT_MS = 3000;

/* A firewall also gets what comes in for the node, by the gateway's table. A NAT instance does not.
 */
static bool
is_firewall(const struct ec2_route_tables *all, const char *target, const struct addr *node)
{
    for (size_t i = 0; i < all->n; i++) {
        for (size_t k = 0; k < all->tables[i].n_routes; k++) {
            const struct ec2_route *r = &all->tables[i].routes[k];

            /* An appliance may have an interface for each side. No VPC is larger than /16. */
            if (r->destination.prefix_len >= 16 && addr_contains(&r->destination, node) &&
                text_begins_with(r->target, "eni-") && text_begins_with(target, "eni-")) {
                return true;
            }
        }
    }
    return text_begins_with(target, "vpce-");
}

static bool
may_lead_out(const struct ec2_route_tables *all, const struct ec2_route_table *t,
             const struct addr *node)
{
    for (size_t i = 0; i < t->n_routes; i++) {
        const struct ec2_route *r = &t->routes[i];

        if (r->destination.family == AF_INET && !r->blackhole &&
            (text_begins_with(r->target, "igw-") ||
             (r->destination.prefix_len == 0 && is_firewall(all, r->target, node)))) {
            return true;
        }
    }
    return false;
}

void
public_subnet_check(struct ocf_ctx *ctx, const struct instance_nic *nic, const struct addr *address)
{
    const struct ec2_table_query query = {
        .vpc_id = nic->vpc_id, .every_route = true, .with_subnets = true};
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables all = {};
    const struct ec2_route_table *table = nullptr;
    struct aws_session *session = nullptr;
    struct err e = {};

    if (ocf_aws(ctx, &session, &e) < 0 ||
        ec2_describe_route_tables(session, &query, &all, deadline_cap(ctx->deadline, LIMIT_MS),
                                  &e) < 0) {
        OCF_FINDING(ctx, "public-subnet-not-checked", "error", e.text);
        return;
    }
    OCF_FINDING(ctx, "passed", "what", "ec2:DescribeRouteTables");
    table = ec2_table_of_subnet(&all, nic->subnet_id);
    if (table == nullptr) {
        OCF_FINDING(ctx, "public-subnet-not-checked", "error",
                    catalogue_phrase("no-route-table", LANGUAGE_EN), "error_phrase",
                    "no-route-table");
    } else if (!may_lead_out(&all, table, address)) {
        OCF_FINDING(ctx, "subnet-not-public", "subnet", nic->subnet_id, "table", table->id);
    }
}
