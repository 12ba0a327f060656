/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Moves an IP address between regions by changing routes of VPCs and Transit Gateways. */
#include "check/check.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "ocf/region_guard.h"
#include "plan.h"
#include "return_path.h"
#include "takeover.h"
#include "vip/attachment_subnets.h"
#include "vip/client_subnets.h"
#include "vip/unseen_routes.h"

#include <sys/param.h>

#define FOREIGN_ADVICE "if its subnets must reach this resource, point it to a transit gateway"

static const struct param rows[] = {
    {.name = "ip",
     .type = PARAM_ADDRESSES,
     .flags = PARAM_REQUIRED,
     .unique_group = "address",
     .offset = offsetof(struct takeover, vip.addresses),
     .shortdesc = {"Virtual IP addresses", "仮想 IP アドレス"},
     .longdesc = {"One or more IPv4 or IPv6 addresses outside the networks of all VPCs. Each VPC "
                  "whose route table has a route for the address is a client, in any region.",
                  "どの VPC のネットワークにも含まれない IPv4 または IPv6 アドレス (複数可)。"
                  "ルートテーブルにこのアドレスへのルートを持つ VPC は、リージョンを問わず"
                  "クライアントになります。"}},
    {.name = "regions",
     .type = PARAM_REGIONS,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct takeover, named_regions),
     .shortdesc = {"Regions whose routes are changed", "ルートを変更するリージョン"},
     .longdesc =
         {"Names of the regions where the agent changes routes. The node's own region is "
          "always included. Default: all regions connected by Transit Gateway peerings.",
          "エージェントがルートを変更するリージョンの名前。ノード自身のリージョンは常に"
          "対象です。省略時は、Transit Gateway ピアリングで接続されたすべてのリージョン。"}},
    {.name = "transit_gateway_role_arn",
     .type = PARAM_ROLES,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct takeover, tgw_roles),
     .shortdesc = {"IAM role for the Transit Gateways", "Transit Gateway 用の IAM ロール"},
     .longdesc =
         {"ARN of an IAM role in the account that owns the Transit Gateways. It is needed for "
          "shared Transit Gateways, because AWS shows their route tables and attachments only to "
          "the owner. If the owner differs between regions, list REGION=ARN for each, as with "
          "role_arn. Default: the same credentials as for VPC route tables.",
          "Transit Gateway を所有するアカウントの IAM ロールの ARN。共有された Transit Gateway の"
          "ルートテーブルとアタッチメントは所有アカウントからしか参照できないため、その場合に必要"
          "です。所有アカウントがリージョンごとに異なる場合は、role_arn と同様に「リージョン=ARN」"
          "の形式で列挙します。省略時は、VPC のルートテーブルと同じ認証情報を使用します。"}},
    {.name = "create_routes",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct takeover, routes.create_routes),
     .shortdesc = {"Create missing Transit Gateway routes",
                   "不足している Transit Gateway のルートを作成する"},
     .longdesc = {"Create routes that are missing in the Transit Gateway route tables between a "
                  "client and this node. Otherwise a missing route is reported with the command "
                  "that creates it. Routes of VPCs are never created.",
                  "クライアントとこのノードの間にある Transit Gateway ルートテーブルに不足している"
                  "ルートを作成します。false の場合は、作成用のコマンドとともに報告します。VPC の"
                  "ルートは作成しません。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct takeover *t = ctx->params;

    return ocf_check_interface(ctx, t->vip.interface, e);
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct takeover *t = ctx->params;
    const struct deadline whole = ctx->deadline;

    ret->local = vip_look(ctx, &t->vip, &ret->why);
    ctx->deadline = known_ids_probe_deadline(ctx);
    takeover_probe(ctx, ret);
    ctx->deadline = whole;
    vip_conclude(ctx, &t->vip, ret);
}

/*
 * Check the routes before adding the address to the interface. If this node's VPC has no route for
 * the address, the address may belong to another host, and adding it here would cut this node off
 * from that host.
 */
static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    struct takeover *t = ctx->params;

    if (takeover_check(ctx, e) < 0 || vip_assign(ctx, &t->vip, &t->nic.link, e) < 0 ||
        replies_check_start(ctx, &t->vip.addresses, &t->nic, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    return takeover_acquire(ctx, rewrite, e);
}

static int
acquire_local(struct ocf_ctx *ctx, struct err *e)
{
    struct takeover *t = ctx->params;

    return vip_acquire_local(ctx, &t->vip, &t->nic, e);
}

static bool
restore_local(struct ocf_ctx *ctx)
{
    struct takeover *t = ctx->params;

    return vip_restore(ctx, &t->vip, &t->nic);
}

/* A stop makes no AWS call. The routes stay as they are until the next active node changes them. */
static int
release_local(struct ocf_ctx *ctx, struct err *e)
{
    struct takeover *t = ctx->params;
    int rc = 0;

    deferred_drop(ctx);
    known_routes_drop(ctx);
    rc = vip_remove(ctx, &t->vip, e);
    vip_warn_of_left(ctx, &t->vip);
    return rc;
}

/* Print how many routes are correct in each region, and the problems that the user must solve. */
static void
report_plan(struct ocf_ctx *ctx, const struct takeover *t)
{
    for (const struct tgw_region *r = t->regions; r < t->regions + t->n_regions; r++) {
        const struct plan_count n = plan_count(ctx, r);

        if (r->answered) {
            OCF_PASSED(ctx, "region-routes-counted", "region", r->name, "right", NUMBER(n.right),
                       "wrong", NUMBER(n.to_write));
        } else {
            ocf_finding_of(ctx, r->name, &r->error);
        }
    }
    for (size_t i = 0; i < ctx->links.n; i++) {
        struct err problem = plan_problem(&ctx->links.items[i]);

        if (plan_is_lost_route(&ctx->links.items[i])) {
            route_report_lost(ctx, &ctx->links.items[i]);
        } else if (problem.code == -PLAN_BARRIER) {
            ocf_warn(ctx, ctx->links.items[i].region, &problem); /* it prevents no takeover */
        } else if (problem.code < 0) {
            (void)err_prefix(&problem, "%s", ctx->links.items[i].region);
            ocf_finding_error(ctx, &problem);
        }
    }
}

static void
check_traffic(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct takeover *t = ctx->params;

    if (ctx->operation != OCF_OP_MONITOR) {
        foreign_routes_warn(ctx, &t->foreign, FOREIGN_ADVICE);
    }
    unseen_routes_note(ctx);
    route_check_traffic(ctx, &t->routes, &t->vip.addresses, &t->nic, ret);
}

/* Clients come through a Transit Gateway if one of its tables has a route to an address. */
static void
check_attachments(const struct ocf_ctx *ctx, const struct takeover *t)
{
    const struct tgw_region *r = &t->regions[0];
    struct attachment_subnets_input input = {.session = r->session,
                                             .vpc_id = t->nic.vpc_id,
                                             .addresses = &t->vip.addresses,
                                             .tables = &r->vpc_tables};

    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        input.has_clients = input.has_clients || r->tgw_tables.tables[i].n_routes > 0;
    }
    if (r->tgw_tables.n > 0) {
        attachment_subnets_preflight(ctx, &input);
    }
    for (size_t i = 0; i < t->vip.addresses.n; i++) {
        route_preflight_edges(ctx, &r->vpc_tables, &t->vip.addresses.items[i]);
    }
}

static void
follow_connections(struct ocf_ctx *ctx)
{
    vip_follow_connections(ctx, &((const struct takeover *)ctx->params)->vip);
}

static void
preflight(struct ocf_ctx *ctx)
{
    struct takeover *t = ctx->params;
    struct err e = {};
    int rc = regions_begin(ctx, t, &e);

    if (t->nic.eni_id[0] != '\0') {
        vip_preflight(ctx, &t->vip, &t->nic, VIP_OUTSIDE_VPC);
    }
    if (rc < 0 || regions_read_rest(ctx, t, &e) < 0) {
        ocf_finding_of(ctx, "regions", &e);
        return;
    }
    if (t->regions[0].answered) {
        plan_make(ctx, t);
    }
    report_plan(ctx, t);
    foreign_routes_warn(ctx, &t->foreign, FOREIGN_ADVICE);
    return_path_check(ctx, t);
    check_attachments(ctx, t);
    link_try(ctx, LINK_TAKE);
    route_preflight_owner(ctx, &t->regions[0].vpc_tables);
    route_preflight_eni(ctx, &t->routes, t->nic.eni_id, vip_preflight_is_here(ctx, &t->vip));
    if (t->regions[0].answered) {
        node_interfaces_remember(ctx, t->nic.vpc_id);
        client_subnets_preflight(
            ctx, &(struct client_subnets_input){.session = t->regions[0].session,
                                                .vpc_id = t->nic.vpc_id,
                                                .addresses = &t->vip.addresses,
                                                .clients = &t->routes.clients,
                                                .tables = &t->regions[0].vpc_tables});
    }
}

static bool
routes_to_interface(const struct ec2_route_tables *all)
{
    for (const struct ec2_route_table *t = all->tables; t < all->tables + all->n; t++) {
        for (size_t i = 0; i < t->n_routes; i++) {
            if (resource_id_is(t->routes[i].target, "eni")) {
                return true;
            }
        }
    }
    return false;
}

/* A read by id may miss the routes to an interface. This node's VPC would have such routes. */
static bool
is_conclusive(const struct takeover *t, const struct tgw_region *r)
{
    for (size_t i = 0; i < r->vpc_tables.n; i++) {
        if (r->list_error.code == 0 || strcmp(r->vpc_tables.tables[i].vpc_id, t->nic.vpc_id) == 0) {
            return true;
        }
    }
    return routes_to_interface(&r->vpc_tables);
}

/* Only the region of the active node routes the addresses to an interface. */
static int
locate(struct ocf_ctx *ctx, struct err *e)
{
    struct takeover *t = ctx->params;
    uint64_t *limit_ms = &t->aws.client.api_timeout_ms;

    /* A list that hangs must leave time for the read by id. */
    *limit_ms = MIN(*limit_ms, deadline_left_ms(ctx->deadline) / 2 + 1);
    TRY(regions_begin(ctx, t, e));
    TRY(regions_read_rest(ctx, t, e));
    for (size_t i = 0; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];

        if (r->answered && is_conclusive(t, r)) {
            bool is_here = routes_to_interface(&r->vpc_tables) == (i == 0);

            ocf_print_location(r->name, is_here ? OCF_LOCATION_HERE : OCF_LOCATION_ELSEWHERE);
        }
    }
    return 0;
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {rows, 0},
        {aws_params_interface_rows, offsetof(struct takeover, vip.interface)},
        {vip_rows, offsetof(struct takeover, vip)},
        {route_rows, offsetof(struct takeover, routes)},
        {open_connections_rows, offsetof(struct takeover, vip.reset_connections)},
        {aws_params_rows, offsetof(struct takeover, aws)},
        {aws_params_drift_rows, offsetof(struct takeover, aws)},
        {}};
    static const struct ocf_agent agent = {
        .metadata =
            {.name = "transit-gateway-vip",
             .shortdesc = "Virtual IP address across regions by Transit Gateways",
             .longdesc =
                 "Moves an IP address outside the networks of all VPCs between nodes in any "
                 "region: the address is added to the interface, and the routes of VPCs and "
                 "Transit Gateways in all regions send its packets to this node. If another region "
                 "does not answer, the start succeeds, and a monitor changes the routes there "
                 "later.",
             .tables = tables,
             .actions = ocf_standard_actions},
        .params_size = sizeof(struct takeover),
        .aws_offset = offsetof(struct takeover, aws),
        .links = &takeover_links,
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .acquire_local = acquire_local,
        .restore_local = restore_local,
        .release_local = release_local,
        .write_deferred = takeover_write_deferred,
        .check_traffic = check_traffic,
        .follow_connections = follow_connections,
        .preflight = preflight,
        .locate = locate,
        .check_cluster = check_all,
        .done = takeover_done};

    return tickler_or_ocf_main(&agent, argc, argv);
}
