/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Moves an IP address that lies outside the CIDR blocks of the VPC. The agent points the VPC's
 * routes for this address to the ENI of the active node.
 */
#include "check/check.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "route_tables.h"
#include "vip/client_subnets.h"
#include "vip/forwarding.h"
#include "vip/unseen_routes.h"

static const struct param rows[] = {
    {.name = "ip",
     .type = PARAM_ADDRESSES,
     .unique_group = "address",
     .offset = offsetof(struct route_table_vip, vip.addresses),
     .shortdesc = {"Virtual IP addresses", "仮想 IP アドレス"},
     .longdesc =
         {"One or more IPv4 or IPv6 addresses outside the networks of the VPC. Required, "
          "unless cidr_routes is set.",
          "VPC のネットワークに含まれない IPv4 または IPv6 アドレス (複数可)。cidr_routes を"
          "指定しない場合は必須です。"}},
    {.name = "cidr_routes",
     .type = PARAM_CIDRS,
     .flags = PARAM_RELOADABLE,
     .offset = offsetof(struct route_table_vip, cidr_routes),
     .shortdesc = {"Further networks routed to this node", "このノードに向ける追加ネットワーク"},
     .longdesc = {"Networks whose routes also move with the resource, without an address on the "
                  "interface: for a VPN or gateway node.",
                  "リソースと一緒にルートを切り替えるネットワーク。インターフェイスにアドレスは付与"
                  "しません。"
                  "VPN やゲートウェイのノード用です。"}},
    {.name = "route_tables",
     .type = PARAM_IDS,
     .flags = PARAM_RELOADABLE,
     .allowed = "rtb",
     .offset = offsetof(struct route_table_vip, route_tables),
     .shortdesc = {"Route tables to change", "変更するルートテーブル"},
     .longdesc =
         {"Ids of the route tables. Default: every table of the node's VPC that has a route "
          "for one of the addresses, unless that route leads to a gateway or to an instance "
          "outside the cluster.",
          "ルートテーブルの ID。省略時は、ノードの VPC でこのアドレスへのルートを持つ"
          "すべてのルートテーブル "
          "(そのルートがゲートウェイやクラスター外のインスタンスに向いているものを除く)。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct route_table_vip *p = ctx->params;

    if (p->vip.addresses.n + p->cidr_routes.n == 0) {
        return err_set(e, ERR_PARAM, "ip is not set, but required without cidr_routes");
    }
    if (p->routes.create_routes && p->route_tables.n == 0) {
        return err_set(e, ERR_PARAM, "create_routes=\"true\": needs route_tables=rtb-...");
    }
    if (p->vip.addresses.n + p->cidr_routes.n > PARAM_LIST_MAX) {
        return err_set(e, ERR_PARAM, "ip and cidr_routes: at most %d together", PARAM_LIST_MAX);
    }
    return ocf_check_interface(ctx, p->vip.interface, e);
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct route_table_vip *p = ctx->params;
    const struct deadline whole = ctx->deadline;

    ret->local = vip_look(ctx, &p->vip, &ret->why);
    ctx->deadline = known_ids_probe_deadline(ctx);
    link_probe(ctx, false, ret);
    ctx->deadline = whole;
    vip_conclude(ctx, &p->vip, ret);
}

/*
 * Check the routes before the address is added to the interface. An address without a route may
 * belong to another host, and adding the address here would cut this node off from that host.
 */
static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    struct route_table_vip *p = ctx->params;
    enum ocf_acquired check = OCF_ACQUIRE_NOTHING;

    if (route_tables_check(ctx, e) < 0 || vip_assign(ctx, &p->vip, &p->nic.link, e) < 0 ||
        replies_check_start(ctx, &p->vip.addresses, &p->nic, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    check = route_disable_source_dest_check(ctx, &p->routes, p->nic.eni_id, rewrite, e);
    return check > OCF_ACQUIRE_ACCEPTED ? check : link_take(ctx, rewrite, e);
}

static int
acquire_local(struct ocf_ctx *ctx, struct err *e)
{
    struct route_table_vip *p = ctx->params;

    return vip_acquire_local(ctx, &p->vip, &p->nic, e);
}

static bool
restore_local(struct ocf_ctx *ctx)
{
    struct route_table_vip *p = ctx->params;

    return vip_restore(ctx, &p->vip, &p->nic);
}

/*
 * Remove the addresses from this node. The routes stay, because the next node replaces them, and a
 * stop must not depend on AWS.
 */
static int
release_local(struct ocf_ctx *ctx, struct err *e)
{
    struct vip_params *v = &((struct route_table_vip *)ctx->params)->vip;
    int rc = 0;

    known_routes_drop(ctx);
    rc = vip_remove(ctx, v, e);
    vip_warn_of_left(ctx, v);
    return rc;
}

static struct forwarding_input
gateway_of(const struct route_table_vip *p)
{
    return (struct forwarding_input){.sysctl_dir = FORWARDING_SYSCTL_DIR,
                                     .interface = p->nic.link.name,
                                     .networks = &p->cidr_routes,
                                     .has_addresses = p->vip.addresses.n > 0};
}

static void
check_traffic(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct route_table_vip *p = ctx->params;
    const struct forwarding_input gateway = gateway_of(p);

    if (ctx->operation != OCF_OP_MONITOR) {
        route_tables_warn(ctx);
    }
    unseen_routes_note(ctx);
    route_check_traffic(ctx, &p->routes, &p->vip.addresses, &p->nic, ret);
    forwarding_check(ctx, &gateway, ret);
}

static void
follow_connections(struct ocf_ctx *ctx)
{
    vip_follow_connections(ctx, &((const struct route_table_vip *)ctx->params)->vip);
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct route_table_vip *p = ctx->params;
    struct err e = {};
    int rc = link_read(ctx, &e);
    const struct forwarding_input gateway = gateway_of(p);

    if (p->nic.eni_id[0] != '\0') {
        vip_preflight(ctx, &p->vip, &p->nic, VIP_OUTSIDE_VPC);
        forwarding_preflight(ctx, &gateway);
    }
    ocf_finding_of(ctx, "ec2:DescribeRouteTables", &e);
    if (rc == 0) {
        route_tables_preflight(ctx);
        route_tables_check_attachments(ctx);
        for (size_t i = 0; i < p->vip.addresses.n; i++) {
            route_preflight_edges(ctx, &p->tables, &p->vip.addresses.items[i]);
        }
        link_try(ctx, LINK_TAKE);
        route_preflight_owner(ctx, &p->tables);
        route_preflight_eni(ctx, &p->routes, p->nic.eni_id, vip_preflight_is_here(ctx, &p->vip));
    }
    if (rc == 0 && p->route_tables.n == 0) {
        node_interfaces_remember(ctx, p->nic.vpc_id);
    }
    if (rc == 0) {
        client_subnets_preflight(ctx,
                                 &(struct client_subnets_input){.session = &ctx->client.session,
                                                                .vpc_id = p->nic.vpc_id,
                                                                .addresses = &p->vip.addresses,
                                                                .clients = &p->routes.clients,
                                                                .tables = &p->tables});
    }
}

static void
done(struct ocf_ctx *ctx)
{
    struct route_table_vip *p = ctx->params;

    foreign_routes_done(&p->foreign);
    ec2_route_tables_done(&p->tables);
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {rows, 0},
        {aws_params_interface_rows, offsetof(struct route_table_vip, vip.interface)},
        {vip_rows, offsetof(struct route_table_vip, vip)},
        {route_create_rows, offsetof(struct route_table_vip, routes)},
        {route_rows, offsetof(struct route_table_vip, routes)},
        {open_connections_rows, offsetof(struct route_table_vip, vip.reset_connections)},
        {aws_params_rows, offsetof(struct route_table_vip, aws)},
        {aws_params_drift_rows, offsetof(struct route_table_vip, aws)},
        {}};
    static const struct ocf_agent agent = {
        .metadata = {.name = "route-table-vip",
                     .shortdesc = "Virtual IP address by VPC route tables",
                     .longdesc =
                         "Moves an IP address outside the networks of the VPC between nodes in any "
                         "Availability Zone: the address is added to the interface, and the VPC's "
                         "route tables send its packets to this node.",
                     .tables = tables,
                     .actions = ocf_standard_actions},
        .params_size = sizeof(struct route_table_vip),
        .aws_offset = offsetof(struct route_table_vip, aws),
        .links = &route_table_links,
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .acquire_local = acquire_local,
        .restore_local = restore_local,
        .release_local = release_local,
        .write_deferred = unseen_routes_write,
        .check_traffic = check_traffic,
        .follow_connections = follow_connections,
        .preflight = preflight,
        .check_cluster = check_all,
        .done = done};

    return tickler_or_ocf_main(&agent, argc, argv);
}
