/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fail the start of an address in a copy of a cluster; see cluster/copy_rule.h. */
#include "ocf/copy_guard.h"

#include "cluster/cib.h"
#include "cluster/cluster_copy.h"

#include <sys/param.h>

/* The id of the instance is usually cached, and IMDS answers within milliseconds. */
constexpr int IDENTIFY_MS = 3000;

/* A probe must not time out for the sake of the other nodes. */
constexpr int TELL_MS = 2000;

static bool
is_guarded(const struct ocf_ctx *ctx, struct deadline d, struct cluster_nodes *ret)
{
    return ctx->agent->links != nullptr &&
           cluster_nodes_read(cib_deadline(d), ret, &(struct err){}) == 0 &&
           cluster_copy_has_records(ret);
}

void
ocf_tell_instance(struct ocf_ctx *ctx)
{
    const struct deadline d =
        deadline_cap(ctx->deadline, MIN(TELL_MS, deadline_left_ms(ctx->deadline) / 2));
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};
    struct own_instance own;

    if (ocf_is_run_by_cluster() && is_guarded(ctx, d, &nodes)) {
        own_instance_guess(&ctx->client, &nodes, d, &own);
        cluster_copy_tell(&own, d);
    }
}

int
ocf_refuse_in_copy(struct ocf_ctx *ctx, struct err *e)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};
    struct own_instance own;
    struct err why = {};

    if (!is_guarded(ctx, ctx->deadline, &nodes)) {
        return 0;
    }
    (void)!own_instance_identify(&ctx->client, &nodes, deadline_cap(ctx->deadline, IDENTIFY_MS),
                                 &own, &why);
    if (cluster_copy_check(&ctx->client, &nodes, &own, ctx->deadline, &why) != CLUSTER_IS_COPY) {
        return 0;
    }
    *e = why;
    return e->code;
}
