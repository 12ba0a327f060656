/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make sure that a start takes an address only from a node of this cluster, and not from another
 * instance or service.
 */
#include "assignment.h"

#include "base/log.h"
#include "vip/node_interfaces.h"

static bool
is_elsewhere(const struct secondary *s, const struct ec2_address_owner *owner)
{
    return owner->eni_id[0] != '\0' && strcmp(owner->eni_id, s->nic.eni_id) != 0;
}

static bool
are_nodes(const struct node_interfaces *m, const struct secondary *s)
{
    for (size_t i = 0; i < s->vip.addresses.n; i++) {
        if (is_elsewhere(s, &s->owners[i]) &&
            !node_interfaces_has(m, s->owners[i].eni_id, s->owners[i].instance_id)) {
            return false;
        }
    }
    return true;
}

/* Check whether one address may be taken from the interface that has it. */
static int
check_owner(const struct node_interfaces *m, const struct addr *a,
            const struct ec2_address_owner *owner, struct err *e)
{
    const char *of = owner->instance_id[0] == '\0' ? "" : " of ";
    bool known = node_interfaces_has(m, owner->eni_id, owner->instance_id);
    const char *text = ADDR_TEXT(a);

    if (!known && node_interfaces_are_complete(m)) {
        (void)err_set(e, ERR_CONFLICT, "%s belongs to %s%s%s, not to a cluster node", text,
                      owner->eni_id, of, owner->instance_id);
        e->may_be_stale = true;
        return err_advise(e, "free it there");
    }
    if (owner->primary) {
        return err_set(e, ERR_PARAM,
                       "ip=\"%s\" is the primary address of %s: use a secondary address", text,
                       owner->eni_id);
    }
    if (!known && m->is_read_by_id) {
        (void)known_ids_await_list(m->ctx, e);
        e->code = -ERR_UNCERTAIN;
        return e->code;
    }
    if (!known) {
        log_warning("%s belongs to %s%s%s, which may be no cluster node: taking it", text,
                    owner->eni_id, of, owner->instance_id);
    }
    return 0;
}

int
owners_check(struct ocf_ctx *ctx, const struct secondary *s, struct err *e)
{
    struct cluster_nodes nodes = {};
    struct node_interfaces m = {.ctx = ctx, .nodes = &nodes};
    struct err no_cluster = {};
    int rc = 0;

    if (are_nodes(&m, s)) {
        return 0; /* no address of the resource is assigned to another interface */
    }
    if (cluster_nodes_read(ctx->deadline, &nodes, &no_cluster) < 0) {
        log_info("the nodes of the cluster are not known: %s", no_cluster.text);
    } else if (!are_nodes(&m, s)) {
        rc = node_interfaces_find(&m, &ctx->client.session, s->nic.vpc_id, ctx->deadline, e);
    }
    for (size_t i = 0; rc == 0 && i < s->vip.addresses.n; i++) {
        if (is_elsewhere(s, &s->owners[i])) {
            rc = check_owner(&m, &s->vip.addresses.items[i], &s->owners[i], e);
        }
    }
    cluster_nodes_done(&nodes);
    return rc;
}
