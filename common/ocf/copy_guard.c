/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fail the start of an address in a copy of a cluster; see cluster/cluster_copy.h. */
#include "ocf/copy_guard.h"

#include "cluster/cib.h"
#include "cluster/cluster_copy.h"

/* The id of the instance is usually cached, and IMDS answers within milliseconds. */
constexpr int IDENTIFY_MS = 3000;

int
ocf_refuse_in_copy(struct ocf_ctx *ctx, struct err *e)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};
    struct own_instance own;
    struct err why = {};

    if (ctx->agent->links == nullptr ||
        cluster_nodes_read(cib_deadline(ctx->deadline), &nodes, &why) < 0 ||
        !cluster_copy_has_records(&nodes)) {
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
