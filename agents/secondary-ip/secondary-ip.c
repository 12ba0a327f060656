/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Moves a secondary private IP address by assigning it to the ENI of the active node. */
#include "assignment.h"
#include "check/check.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "vip/known_ids.h"
#include "vip/node_interfaces.h"

static const struct param rows[] = {
    {.name = "ip",
     .type = PARAM_ADDRESSES,
     .flags = PARAM_REQUIRED,
     .unique_group = "address",
     .offset = offsetof(struct secondary, vip.addresses),
     .shortdesc = {"Secondary IP addresses", "セカンダリ IP アドレス"},
     .longdesc =
         {"One or more IPv4 or IPv6 addresses of the subnet, used as secondary addresses. All "
          "nodes must be in this subnet.",
          "サブネット内の IPv4 または IPv6 アドレス (複数可)。セカンダリアドレスとして"
          "使い、全ノードがこのサブネットに属する必要があります。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct secondary *s = ctx->params;

    return ocf_check_interface(ctx, s->vip.interface, e);
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct secondary *s = ctx->params;
    const struct deadline whole = ctx->deadline;

    ret->local = vip_look(ctx, &s->vip, &ret->why);
    ctx->deadline = known_ids_probe_deadline(ctx);
    link_probe(ctx, !s->vip.assign_address, ret);
    ctx->deadline = whole;
    vip_conclude(ctx, &s->vip, ret);
}

static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    struct secondary *s = ctx->params;

    if (owners_check(ctx, s, e) < 0) {
        return ocf_write_result(e->code);
    }
    if (vip_assign(ctx, &s->vip, &s->nic.link, e) < 0 ||
        replies_check_start(ctx, &s->vip.addresses, &s->nic, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    return link_take(ctx, rewrite, e);
}

static int
acquire_local(struct ocf_ctx *ctx, struct err *e)
{
    struct secondary *s = ctx->params;

    return vip_acquire_local(ctx, &s->vip, &s->nic, e);
}

static bool
restore_local(struct ocf_ctx *ctx)
{
    struct secondary *s = ctx->params;

    return vip_restore(ctx, &s->vip, &s->nic);
}

static int
release_local(struct ocf_ctx *ctx, struct err *e)
{
    struct secondary *s = ctx->params;

    return vip_remove(ctx, &s->vip, e);
}

/*
 * Remove the addresses from the local interface once EC2 has confirmed that they are secondary
 * addresses. This includes addresses that the operating system has added. If an address stayed,
 * this node could not reach the service on the next active node.
 */
static int
remove_secondary(struct ocf_ctx *ctx, const struct secondary *s, struct err *e)
{
    TRY(link_read(ctx, e));
    for (size_t i = 0; s->vip.assign_address && i < s->vip.addresses.n; i++) {
        if (strcmp(s->owners[i].eni_id, s->nic.eni_id) == 0 && !s->owners[i].primary) {
            TRY(netif_del_addr(&s->vip.addresses.items[i], e));
        }
    }
    return 0;
}

static int
release_remote(struct ocf_ctx *ctx, struct err *e)
{
    const struct secondary *s = ctx->params;
    int rc = remove_secondary(ctx, s, e);

    vip_warn_of_left(ctx, &s->vip);
    return rc < 0 ? rc : link_release(ctx, e);
}

static void
check_traffic(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct secondary *s = ctx->params;

    replies_check(ctx, &s->vip.addresses, &s->nic, ret);
}

static void
follow_connections(struct ocf_ctx *ctx)
{
    vip_follow_connections(ctx, &((const struct secondary *)ctx->params)->vip);
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct secondary *s = ctx->params;
    struct err e = {};
    int rc = link_read(ctx, &e);

    ocf_finding_of(ctx, "ec2:DescribeNetworkInterfaces", &e);
    if (rc < 0) {
        return;
    }
    if (owners_check(ctx, s, &e) < 0) {
        ocf_finding_of(ctx, "a start would fail", &e);
        return;
    }
    vip_preflight(ctx, &s->vip, &s->nic, VIP_INSIDE_SUBNET);
    link_try(ctx, LINK_TAKE);
    if (link_try(ctx, LINK_RELEASE)) {
        link_try(ctx, LINK_EVICT); /* try unassigning from the other node's interface too */
    }
    node_interfaces_remember(ctx, s->nic.vpc_id);
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {rows, 0},
        {aws_params_interface_rows, offsetof(struct secondary, vip.interface)},
        {vip_rows, offsetof(struct secondary, vip)},
        {open_connections_rows, offsetof(struct secondary, vip.reset_connections)},
        {aws_params_rows, offsetof(struct secondary, aws)},
        {aws_params_drift_rows, offsetof(struct secondary, aws)},
        {}};
    static const struct ocf_agent agent = {
        .metadata = {.name = "secondary-ip",
                     .shortdesc = "Secondary private IP address",
                     .longdesc =
                         "Moves a secondary private address of the subnet between nodes of "
                         "one Availability Zone: AWS assigns it to the network interface of "
                         "the node that runs the resource, where it is also configured.",
                     .tables = tables,
                     .actions = ocf_standard_actions},
        .params_size = sizeof(struct secondary),
        .aws_offset = offsetof(struct secondary, aws),
        .links = &assignment_links,
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .acquire_local = acquire_local,
        .restore_local = restore_local,
        .release_local = release_local,
        .release_remote = release_remote,
        .check_traffic = check_traffic,
        .follow_connections = follow_connections,
        .preflight = preflight,
        .check_cluster = check_all};

    return tickler_or_ocf_main(&agent, argc, argv);
}
