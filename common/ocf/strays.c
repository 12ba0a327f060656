/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Find the links that lead to a standby node by mistake, as after a run of Terraform. Such a link
 * serves nobody, so a monitor can take it back without making a second owner. All of this must be
 * known, and a question without an answer leaves the link alone:
 *
 *   1. The resource is degraded, so another link still leads here. See ocf_repair_links().
 *   2. The cluster has quorum, and runs the resource on this node and on no other.
 *   3. The link leads to a node of this cluster that is online, and has probed the resource.
 *   4. No other resource claims the link.
 */
#include "base/log.h"
#include "cluster/cluster_view.h"
#include "cluster/resources.h"
#include "ocf/actions.h"
#include "ocf/rivals.h"

/* What the cluster knows. */
struct survey {
    struct ocf_ctx *ctx;
    struct xml_document *view;
    struct cib cib;
    struct cluster_nodes nodes;
};

static void
survey_done(struct survey *s)
{
    xml_done(&s->view);
    cib_done(&s->cib);
    cluster_nodes_done(&s->nodes);
}

static bool
is_standby(const struct survey *s, const struct cluster_node *node)
{
    /* Corosync notices the loss of a node before the CIB does. A remote node has no id there. */
    return strcmp(node->name, ocf_node()) != 0 && (node->is_member || node->corosync_id == 0) &&
           cluster_view_is_online(s->view, node->name) &&
           xml_select(s->cib.status, "node_state[@uname='%s']/lrm/*/*[@id='%s']/*[@op-status=0]",
                      node->name, s->ctx->instance) != nullptr;
}

static bool
may_be_stray(const struct link *l)
{
    return l->fit != LINK_RIGHT && !l->manual &&
           (resource_id_is(l->shown, "i") || l->shown_address.family != 0);
}

static bool
leads_to(struct ocf_ctx *ctx, const struct link *l, struct rival *standby)
{
    if (l->shown_address.family != 0) {
        return cluster_node_address_among(&standby->node, &l->shown_address, 1).family != 0;
    }
    return strcmp(l->shown, rival_instance(ctx, standby, &ctx->client.session)) == 0;
}

/*
 * Any other active resource counts that would hold the link if it ran on the standby. So does an
 * agent of resource-agents for the same route, such as aws-vpc-move-ip.
 */
static bool
is_claimed(const struct survey *s, const struct link *l, struct rival other)
{
    OCF_FREE const struct xml_node **all = resource_primitives(s->cib.resources);
    const struct link_ops *ops = s->ctx->agent->links;

    for (size_t i = 0; all[i] != nullptr; i++) {
        other.resource = all[i];
        other.id = resource_id(all[i]);
        if (all[i] == resource_find(&s->cib, s->ctx->instance) ||
            !cluster_view_is_active(s->view, other.id)) {
            continue;
        }
        if ((ops->is_held != nullptr && ops->is_held(s->ctx, l, &other)) ||
            (rival_is(&other, "aws-vpc-move-ip") &&
             rival_lists_address(&other, "ip", &l->address))) {
            log_info("monitor: %s; leaving it to %s", l->text, other.id);
            return true;
        }
    }
    return false;
}

/* Choose the links that lead to one standby. Returns whether there are any. */
static bool
choose_at(const struct survey *s, const struct cluster_node *node, bool *ret)
{
    struct rival standby = {
        .cib = &s->cib, .node_name = node->name, .node = *node, .has_read_node = true};
    bool has_any = false;

    for (size_t i = 0; i < s->ctx->links.n; i++) {
        const struct link *l = &s->ctx->links.items[i];

        if (may_be_stray(l) && leads_to(s->ctx, l, &standby) && !is_claimed(s, l, standby)) {
            ret[i] = has_any = true;
        }
    }
    return has_any;
}

bool
ocf_choose_strays(struct ocf_ctx *ctx, bool *ret)
{
    OCF_CLEANUP(survey_done) struct survey s = {.ctx = ctx};
    bool has_any = false;
    struct err e = {};

    for (size_t i = 0; i < ctx->links.n; i++) {
        has_any = has_any || may_be_stray(&ctx->links.items[i]);
    }
    if (!has_any || !ocf_is_run_by_cluster()) {
        return false;
    }
    if (cluster_view_read(ctx->deadline, &s.view, &e) < 0 ||
        cib_read_all(ctx->deadline, &s.cib, &e) < 0 ||
        cluster_nodes_read(cib_deadline(ctx->deadline), &s.nodes, &e) < 0) {
        log_info("the nodes of the cluster are not known: %s", e.text);
        return false;
    }
    if (!cluster_view_is_only_on(s.view, ctx->instance, ocf_node())) {
        return false;
    }
    has_any = false;
    for (const struct cluster_node *n = s.nodes.items; n < s.nodes.items + s.nodes.n; n++) {
        if (is_standby(&s, n) && choose_at(&s, n, ret)) {
            has_any = true;
        }
    }
    return has_any;
}
