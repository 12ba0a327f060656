/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Moves a public address by associating an Elastic IP with the active node. */
#include "association.h"
#include "check/check.h"
#include "ocf/active_marker.h"
#include "ocf/client.h"
#include "ocf/link.h"
#include "public_subnet.h"
#include "vip/open_connections.h"
#include "vip/replies.h"

static const struct param rows[] = {
    {.name = "allocation_id",
     .type = PARAM_ID,
     .unique_group = "address",
     .allowed = "eipalloc",
     .offset = offsetof(struct elastic_ip, allocation_id),
     .shortdesc = {"Allocation id of the Elastic IP", "Elastic IP の割り当て ID"},
     .longdesc =
         {"Allocation id of the Elastic IP. Either this or public_ip is required; if both are "
          "set, they must name the same Elastic IP.",
          "Elastic IP の割り当て ID。これか public_ip が必須です。両方を指定する場合は同じ "
          "Elastic IP を指す必要があります。"}},
    {.name = "public_ip",
     .type = PARAM_ADDRESS,
     .unique_group = "address",
     .allowed = "IPv4",
     .offset = offsetof(struct elastic_ip, public_ip),
     .shortdesc = {"Public address of the Elastic IP", "Elastic IP のパブリックアドレス"},
     .longdesc =
         {"Public address of the Elastic IP. Either this or allocation_id is required; if both "
          "are set, they must name the same Elastic IP.",
          "Elastic IP のパブリックアドレス。これか allocation_id が必須です。両方を指定する"
          "場合は同じ Elastic IP を指す必要があります。"}},
    {.name = "private_ip",
     .type = PARAM_ADDRESS,
     .flags = PARAM_RELOADABLE,
     .allowed = "IPv4",
     .offset = offsetof(struct elastic_ip, private_ip),
     .shortdesc = {"Private address for the Elastic IP", "関連付け先のプライベートアドレス"},
     .longdesc = {"Private address of the interface to associate the Elastic IP with. Default: the "
                  "interface's primary address.",
                  "Elastic IP の関連付け先となる、インターフェイスのプライベートアドレス。省略時は"
                  "プライマリアドレス。"}},
    {},
};

static int
check(struct ocf_ctx *ctx, struct err *e)
{
    const struct elastic_ip *p = ctx->params;

    if (p->allocation_id[0] == '\0' && p->public_ip.family == 0) {
        return err_set(e, ERR_PARAM, "allocation_id or public_ip is required, none is set");
    }
    TRY(ocf_check_interface(ctx, p->interface, e));
    /* A failed start can stop the rest of a group, so pcs must be able to refuse the resource. */
    return ctx->operation == OCF_OP_VALIDATE ? association_check_rivals(ctx, e) : 0;
}

static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    ret->local = active_marker_state(ctx, &ret->why);
    link_probe(ctx, true, ret);
}

/* Replies to clients have the private address as their source, until AWS translates it. */
static struct param_addresses
sources_of(const struct elastic_ip *p)
{
    return (struct param_addresses){.items = {p->private_ip}, .n = p->private_ip.family != 0};
}

static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool rewrite, struct err *e)
{
    const struct elastic_ip *p = ctx->params;
    const struct param_addresses sources = sources_of(p);

    if (association_check_rivals(ctx, e) < 0 ||
        replies_check_start(ctx, &sources, &p->nic, e) < 0 || active_marker_set(ctx, e) < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    return link_take(ctx, rewrite, e);
}

static int
acquire_local(struct ocf_ctx *ctx, struct err *e)
{
    return active_marker_set(ctx, e);
}

static int
release_local(struct ocf_ctx *ctx, struct err *)
{
    active_marker_remove(ctx);
    return 0;
}

static int
release_remote(struct ocf_ctx *ctx, struct err *e)
{
    TRY(link_read(ctx, e));
    return link_release(ctx, e);
}

static void
check_traffic(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    const struct elastic_ip *p = ctx->params;
    const struct param_addresses sources = sources_of(p);

    replies_check(ctx, &sources, &p->nic, ret);
}

static void
follow_connections(struct ocf_ctx *ctx)
{
    const struct elastic_ip *p = ctx->params;
    struct client_addresses of = {.is_translated = true};

    of.local.n = association_known_private_ip(ctx, &of.local.items[0]);
    open_connections_follow(ctx, p->reset_connections, &of);
}

static void
preflight(struct ocf_ctx *ctx)
{
    const struct elastic_ip *p = ctx->params;
    struct param_addresses sources;
    struct addr displaced = {};
    struct err e = {};

    active_marker_preflight(ctx);
    if (link_read(ctx, &e) < 0) {
        ocf_finding_of(ctx, "ec2:DescribeAddresses", &e);
        if (e.code == -ERR_CONNECT || e.code == -ERR_TIMEOUT || e.code == -ERR_DEADLINE) {
            OCF_FINDING(ctx, "elastic-ip-needs-api");
        }
        return;
    }
    OCF_PASSED(ctx, p->now.eni_id[0] == '\0' ? "address-unassociated" : "address-associated",
               "allocation", p->now.allocation_id, "interface", p->now.eni_id);
    /* A start skips this check, because the IMDS requests would slow the start down. */
    if (association_find_displaced(ctx, &displaced)) {
        OCF_PASSED(ctx, "start-displaces", "displaced", ADDR_TEXT(&displaced), "private",
                   ADDR_TEXT(&p->private_ip), "public", ADDR_TEXT(&p->now.public_ip));
    }
    sources = sources_of(p);
    replies_preflight(ctx, &sources, &p->nic);
    link_try(ctx, LINK_TAKE);
    if (p->now.association_id[0] == '\0') {
        /* A policy that names the address would deny the dry run for a made-up association. */
        OCF_PASSED(ctx, "release-not-tried");
    } else {
        link_try(ctx, LINK_RELEASE);
    }
    public_subnet_check(ctx, &p->nic, &p->private_ip);
}

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {rows, 0},
        {aws_params_interface_rows, offsetof(struct elastic_ip, interface)},
        {open_connections_rows, offsetof(struct elastic_ip, reset_connections)},
        {aws_params_rows, offsetof(struct elastic_ip, aws)},
        {aws_params_drift_rows, offsetof(struct elastic_ip, aws)},
        {}};
    static const struct ocf_agent agent = {
        .metadata = {.name = "elastic-ip",
                     .shortdesc = "Elastic IP address",
                     .longdesc = "Moves an Elastic IP, a public IPv4 address, between nodes: it is "
                                 "associated with the network interface of the node that runs the "
                                 "resource.",
                     .tables = tables,
                     .actions = ocf_standard_actions},
        .params_size = sizeof(struct elastic_ip),
        .aws_offset = offsetof(struct elastic_ip, aws),
        .links = &association_links,
        .check = check,
        .probe = probe,
        .acquire = acquire,
        .acquire_local = acquire_local,
        .release_local = release_local,
        .release_remote = release_remote,
        .check_traffic = check_traffic,
        .follow_connections = follow_connections,
        .preflight = preflight,
        .check_cluster = check_all};

    return tickler_or_ocf_main(&agent, argc, argv);
}
