/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Check that packets from a Transit Gateway find a route to the addresses of a resource. */
#include "vip/attachment_subnets.h"

#include "aws/errors.h"
#include "vip/not_checked.h"
#include "vip/routes.h"

#define SUBJECT "attachment-tables"

/* AWS puts an interface with this description into each subnet of an attachment. */
#define DESCRIPTION "Network Interface for Transit Gateway Attachment *"

/* A subnet that is not explicitly associated with a route table uses the VPC's main table. */
int
subnet_read_table(struct aws_session *s, const char *vpc_id, const char *subnet_id,
                  struct ec2_route_tables *ret, struct deadline d, struct err *e)
{
    struct ec2_table_query query = {.vpc_id = vpc_id, .subnet_id = subnet_id, .every_route = true};

    TRY(ec2_describe_route_tables(s, &query, ret, d, e));
    if (ret->n == 0) {
        query.subnet_id = "";
        TRY(ec2_describe_route_tables(s, &query, ret, d, e));
    }
    if (ret->n == 0) {
        return err_set(e, ERR_MALFORMED, "EC2 shows no route table for %s", subnet_id);
    }
    return 0;
}

/* A wider route to an appliance, such as a firewall, passes the packet on to another table. */
static bool
passes_on(const struct ec2_route_table *table, const struct addr *a)
{
    const struct ec2_route *route = ec2_lookup_route(table, a);

    return route != nullptr && (addr_equal(&route->destination, a) ||
                                (!route->blackhole && (resource_id_is(route->target, "eni") ||
                                                       resource_id_is(route->target, "vpce"))));
}

static void
check_address(const struct ocf_ctx *ctx, const struct attachment_subnets_input *in,
              const struct ec2_route_table *table, const char *subnet_id, const struct addr *a)
{
    const char *target = route_find_target(in->tables, in->vpc_id, a);
    OCF_BUF struct buf command = BUF_INIT(ERR_ADVICE_MAX);

    /* If no table of the VPC has the route, the agent has reported that. */
    if (target == nullptr || passes_on(table, a)) {
        return;
    }
    route_write_creation(in->session->region, table->id, a, target, &command);
    if (in->has_clients) {
        OCF_FINDING(ctx, "attachment-cuts-off-clients", "table", table->id, "subnet", subnet_id,
                    "address", CIDR_TEXT(a), "command", buf_str(&command));
    } else {
        OCF_FINDING(ctx, "attachment-lacks-route", "table", table->id, "subnet", subnet_id,
                    "address", CIDR_TEXT(a), "command", buf_str(&command));
    }
}

/* `seen` has the ids of the tables that were checked, each followed by a space. */
static int
check_subnet(const struct ocf_ctx *ctx, const struct attachment_subnets_input *in,
             const char *subnet_id, struct buf *seen, struct err *e)
{
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables found = {};
    OCF_BUF struct buf word = BUF_INIT(AWS_ID_MAX + 1);

    TRY(subnet_read_table(in->session, in->vpc_id, subnet_id, &found, ctx->deadline, e));
    for (const struct ec2_route_table *t = found.tables; t < found.tables + found.n; t++) {
        BUF_CAT(&word, t->id, " ");
        if (strstr(buf_str(seen), buf_str(&word)) != nullptr) {
            break;
        }
        buf_adds(seen, buf_str(&word));
        for (size_t i = 0; i < in->addresses->n; i++) {
            check_address(ctx, in, t, subnet_id, &in->addresses->items[i]);
        }
    }
    return 0;
}

/* Source: EC2 API Reference, DescribeNetworkInterfaces. */
static int
check_subnets(const struct ocf_ctx *ctx, const struct attachment_subnets_input *in, struct err *e)
{
    OCF_BUF struct buf seen = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_AWS_CALL struct aws_call c;
    const struct xml_node *set = nullptr;

    aws_call_init(&c, &ec2_service, "DescribeNetworkInterfaces");
    ec2_add_filter(&c, 1, "vpc-id", in->vpc_id);
    ec2_add_filter(&c, 2, "description", DESCRIPTION);
    if (aws_call_one(in->session, &c,
                     deadline_cap(ctx->deadline, ctx->aws_params->client.api_timeout_ms), e) < 0) {
        return e->code == -ERR_DENIED ? 0 : e->code;
    }
    set = xml_find(xml_root(c.answer, "DescribeNetworkInterfacesResponse"), "networkInterfaceSet");
    if (set == nullptr) {
        return aws_invalid_reply(e, ERR_MALFORMED, "%s: answer has no networkInterfaceSet",
                                 c.action);
    }
    for (const struct xml_node *n = xml_first(set); n != nullptr; n = xml_next(n)) {
        char subnet_id[AWS_ID_MAX];

        if (!ec2_copy_id(n, "subnetId", "subnet", subnet_id)) {
            return aws_invalid_reply(e, ERR_MALFORMED, "%s: interface has no subnet", c.action);
        }
        TRY(check_subnet(ctx, in, subnet_id, &seen, e));
    }
    return 0;
}

void
attachment_subnets_preflight(const struct ocf_ctx *ctx, const struct attachment_subnets_input *in)
{
    struct err e = {};

    if (in->addresses->n > 0 && check_subnets(ctx, in, &e) < 0) {
        not_checked(ctx, SUBJECT, &e);
    }
}
