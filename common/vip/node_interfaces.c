/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Recognize the network interfaces of the cluster's nodes. */
#include "vip/node_interfaces.h"

#include "base/log.h"
#include "cluster/cib.h"

#include <sys/param.h>

int
node_interfaces_find(struct node_interfaces *m, struct aws_session *s, const char *vpc_id,
                     struct deadline d, struct err *e)
{
    struct addr addresses[ADDR_LIST_MAX];
    size_t n = MIN(m->nodes->n, ADDR_LIST_MAX);
    const struct owners_query query = {.session = s,
                                       .deadline = d,
                                       .kind = KNOWN_IDS_NODES,
                                       .vpc_id = vpc_id,
                                       .own_eni_id = "",
                                       .addresses = addresses,
                                       .n = n};
    int rc = 0;

    for (size_t i = 0; i < n; i++) {
        addresses[i] = m->nodes->items[i].addresses[0];
    }
    rc = known_ids_read_owners(m->ctx, &query, m->items, e);
    m->is_read_by_id = rc == READ_BY_ID;
    return MIN(rc, 0);
}

void
node_interfaces_remember(struct ocf_ctx *ctx, const char *vpc_id)
{
    const struct deadline d = deadline_cap(ctx->deadline, ctx->aws_params->client.api_timeout_ms);
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};
    struct node_interfaces m = {.ctx = ctx, .nodes = &nodes};
    struct err e = {};

    /* A failure is no finding, because the IAM policy need not allow the call. */
    if (cluster_nodes_read(cib_deadline(d), &nodes, &e) < 0 ||
        node_interfaces_find(&m, &ctx->client.session, vpc_id, d, &e) < 0) {
        log_info("the interfaces of the nodes are not known: %s", e.text);
    }
}

bool
node_interfaces_has(const struct node_interfaces *m, const char *eni_id, const char *instance_id)
{
    bool is_attached = instance_id[0] != '\0';

    for (size_t i = 0; i < ARRAY_LEN(m->items); i++) {
        if (strcmp(m->items[i].eni_id, eni_id) == 0 ||
            (is_attached && strcmp(m->items[i].instance_id, instance_id) == 0)) {
            return true;
        }
    }
    return is_attached && cluster_nodes_find_instance(m->nodes, instance_id) != nullptr;
}

bool
node_interfaces_are_complete(const struct node_interfaces *m)
{
    if (m->nodes->n == 0 || m->nodes->n > ADDR_LIST_MAX) {
        return false;
    }
    for (size_t i = 0; i < m->nodes->n; i++) {
        if (m->nodes->items[i].instance[0] == '\0' && m->items[i].eni_id[0] == '\0') {
            return false;
        }
    }
    return true;
}
