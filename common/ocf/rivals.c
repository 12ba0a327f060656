/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Find the other resources of the cluster that hold what this resource would change. */
#include "ocf/rivals.h"

#include "aws/ec2_addresses.h"
#include "base/array.h"
#include "base/log.h"
#include "cluster/node_attribute.h"
#include "cluster/resources.h"
#include "cluster/rules.h"
#include "cluster/services.h"
#include "cluster/simulation.h"
#include "ocf/client.h"

#include <stdio.h>

constexpr int READ_CIB_MS = 2000; /* a cluster that hangs delays each start and stop by this time */

/* --- one rival -------------------------------------------------------------------------------- */

bool
rival_is(const struct rival *r, const char *type)
{
    return resource_has_type(r->cib, r->resource, type);
}

const char *
rival_parameter(const struct rival *r, const char *name)
{
    const char *value = rules_parameter(r->cib, r->resource, r->node_name, name);

    return value == nullptr ? "?"
                            : value; /* a value that depends on an unknown rule equals nothing */
}

bool
rival_lists_address(const struct rival *r, const char *name, const struct addr *a)
{
    for (const char *rest = rival_parameter(r, name);;) {
        OCF_FREE char *item = param_next_item(&rest);
        struct addr listed;

        if (item == nullptr) {
            return false;
        }
        if ((addr_parse(item, &listed) || addr_parse_cidr(item, &listed)) &&
            addr_equal(&listed, a)) {
            return true;
        }
    }
}

bool
rival_covers(const struct rival *r, const char *name, const char *id)
{
    const char *rest = rival_parameter(r, name);

    for (bool is_empty = true;; is_empty = false) {
        OCF_FREE char *item = param_next_item(&rest);
        const char *slash = item == nullptr ? nullptr : strrchr(item, '/');

        if (item == nullptr) {
            return is_empty;
        }
        if (strcmp(slash == nullptr ? item : slash + 1, id) == 0) {
            return true;
        }
    }
}

const struct cluster_node *
rival_node(const struct ocf_ctx *ctx, struct rival *r)
{
    OCF_CLEANUP(cluster_nodes_done) struct cluster_nodes nodes = {};

    if (!r->has_read_node &&
        cluster_nodes_read(cib_deadline(ctx->deadline), &nodes, &(struct err){}) == 0) {
        const struct cluster_node *found = cluster_nodes_find(&nodes, r->node_name);

        r->node = found == nullptr ? r->node : *found;
    }
    r->has_read_node = true;
    return &r->node;
}

const char *
rival_instance(struct ocf_ctx *ctx, struct rival *r, struct aws_session *session)
{
    const struct deadline d = deadline_cap(ctx->deadline, ctx->aws_params->client.api_timeout_ms);
    const struct cluster_node *node = rival_node(ctx, r);
    struct ec2_address_owner owner;
    struct instance_nic nic;
    struct err ignored = {};

    if (node->instance[0] == '\0' && node->n_addresses > 0 && !r->has_asked_ec2 &&
        ocf_nic(ctx, nullptr, &nic, &ignored) == 0 &&
        ec2_find_address_owners(session, nic.vpc_id, node->addresses, 1, &owner, d, &ignored) ==
            0) {
        memcpy(r->node.instance, owner.instance_id, sizeof(r->node.instance));
    }
    r->has_asked_ec2 = true;
    return node->instance;
}

/* --- all rivals ------------------------------------------------------------------------------- */

struct rivals {
    struct cib cib;
    struct simulation plan;
    bool has_plan;
    struct rival *items;
    size_t n;
};

static void
rivals_done(struct rivals *all)
{
    free(all->items);
    simulation_done(&all->plan);
    cib_done(&all->cib);
}

#define OCF_RIVALS OCF_CLEANUP(rivals_done)

/* Two stops at the same time must not each leave an address to the other. */
static bool
is_being_stopped(const struct cib *c, const char *id)
{
    return xml_select(c->status, ".//lrm_resource[@id='%s']/*[@operation='stop'][@op-status=-1]",
                      id) != nullptr;
}

/* List the other address resources that are active. Nothing is listed after an error. */
static void
read_rivals(const struct ocf_ctx *ctx, struct rivals *ret)
{
    const struct deadline d = deadline_cap(ctx->deadline, READ_CIB_MS);
    const char *here = getenv("OCF_RESKEY_CRM_meta_on_node");
    OCF_FREE const struct xml_node **resources = nullptr;
    char name[NODE_ATTRIBUTE_MAX];
    struct err e = {};

    if (cib_read_all(d, &ret->cib, &e) < 0) {
        log_debug("the other resources are not known: %s", e.text);
        return;
    }
    resources = resource_primitives(ret->cib.resources);
    for (size_t i = 0; resources[i] != nullptr; i++) {
        struct rival r = {.cib = &ret->cib, .resource = resources[i]};

        if (!resource_is_address(r.cib, r.resource) ||
            r.resource == resource_find(r.cib, ctx->instance)) {
            continue;
        }
        r.id = resource_id(r.resource);
        r.node_name = resource_active_node(r.cib->status, r.id, false);
        if (r.node_name[0] == '\0' || is_being_stopped(r.cib, r.id)) {
            continue;
        }
        if (here == nullptr && node_own_name(d, name, &e) < 0) {
            return;
        }
        here = here == nullptr ? name : here;
        r.is_here = strcmp(r.node_name, here) == 0;
        ARRAY_PUSH(&ret->items, &ret->n, &r);
    }
}

/* The scheduler takes time, so it is asked only after a rival has passed its test. */
static bool
stays(const struct ocf_ctx *ctx, struct rivals *all, const struct rival *r)
{
    struct err e = {};

    if (!all->has_plan &&
        simulation_run(&all->cib, cib_deadline(ctx->deadline), &all->plan, &e) < 0) {
        log_info("it is not known whether %s stays on %s: %s", r->id, r->node_name, e.text);
        all->plan.after = nullptr;
    }
    all->has_plan = true;
    return all->plan.after != nullptr &&
           simulation_instance(all->plan.after, r->id, false, r->node_name) != nullptr;
}

static const struct rival *
find(struct ocf_ctx *ctx, struct rivals *all, rival_test *test, const void *arg)
{
    for (size_t i = 0; i < all->n; i++) {
        if (test(ctx, &all->items[i], arg) && stays(ctx, all, &all->items[i])) {
            return &all->items[i];
        }
    }
    return nullptr;
}

/* Count the parameters with rules in which two resources differ on a node. */
static size_t
count_differences(const struct rival *r, const struct xml_node *own, const char *node)
{
    const struct xml_node *const both[] = {own, r->resource};
    size_t n = 0;

    for (size_t k = 0; k < ARRAY_LEN(both); k++) {
        OCF_FREE const struct xml_node **pairs = rules_ruled_parameters(both[k]);

        for (size_t i = 0; pairs[i] != nullptr; i++) {
            const char *name = cib_attribute(pairs[i], "name");
            const char *a = rules_parameter(r->cib, own, node, name);
            const char *b = rules_parameter(r->cib, r->resource, node, name);

            n += a != nullptr && b != nullptr && strcmp(a, b) != 0;
        }
    }
    return n;
}

/*
 * Whether the scheduler can use a node on which rules keep the two resources further apart than
 * here. Each such move increases the difference, so the service cannot go back and forth.
 */
static bool
may_fit_elsewhere(const struct ocf_ctx *ctx, const struct rival *r, const struct xml_node *own)
{
    const size_t n_here = count_differences(r, own, r->node_name);
    OCF_CIB struct cib copy = {};
    OCF_SIMULATION struct simulation plan = {};
    bool has_any = false;
    struct err e = {};

    cib_copy(r->cib, &copy);
    for (const struct xml_node *n = xml_first(r->cib->nodes); n != nullptr; n = xml_next(n)) {
        const char *node = cib_attribute(n, "uname");

        if (count_differences(r, own, node) > n_here) {
            has_any = true;
        } else {
            simulation_ban(&copy, ctx->instance, node);
        }
    }
    return has_any && (simulation_run(&copy, cib_deadline(ctx->deadline), &plan, &e) < 0 ||
                       simulation_instance(plan.after, ctx->instance, false, nullptr) != nullptr);
}

/* The rival belongs to the same service, and the two fit together on no other node either. */
static bool
is_everywhere(const struct ocf_ctx *ctx, const struct rival *r)
{
    const struct xml_node *own = resource_find(r->cib, ctx->instance);
    OCF_CLEANUP(services_done) struct services all = {};
    const struct service *service = nullptr;

    if (own == nullptr || !r->is_here) {
        return false;
    }
    services_collect(r->cib, &all);
    service = services_containing(r->cib, &all, r->id);
    return service != nullptr && service == services_containing(r->cib, &all, ctx->instance) &&
           !may_fit_elsewhere(ctx, r, own);
}

bool
rivals_find(struct ocf_ctx *ctx, rival_test *test, const void *arg, struct found_rival *ret)
{
    OCF_RIVALS struct rivals all = {};
    const struct rival *r = nullptr;

    read_rivals(ctx, &all);
    r = find(ctx, &all, test, arg);
    (void)snprintf(ret->id, sizeof(ret->id), "%s", r == nullptr ? "" : r->id);
    ret->is_everywhere = r != nullptr && is_everywhere(ctx, r);
    return r != nullptr;
}

/* --- what they hold --------------------------------------------------------------------------- */

static bool
holds_link(struct ocf_ctx *ctx, struct rival *r, const void *link)
{
    return (r->is_here || ctx->operation != OCF_OP_STOP) &&
           ctx->agent->links->is_held(ctx, link, r);
}

static bool
can_have_rivals(const struct ocf_ctx *ctx)
{
    return ctx->links.n > 0 && ctx->agent->links->is_held != nullptr;
}

int
rivals_check_links(struct ocf_ctx *ctx, struct err *e)
{
    OCF_RIVALS struct rivals all = {};

    if (can_have_rivals(ctx)) {
        read_rivals(ctx, &all);
    }
    for (size_t i = 0; i < ctx->links.n && all.n > 0; i++) {
        const struct link *l = &ctx->links.items[i];
        bool is_taken = !l->manual && (l->fit == LINK_ELSEWHERE || l->fit == LINK_DRIFTED);
        const struct rival *r = is_taken ? find(ctx, &all, holds_link, l) : nullptr;

        if (r != nullptr) {
            (void)err_set(e, is_everywhere(ctx, r) ? ERR_PARAM : ERR_CONFLICT,
                          "in use by the resource %s on %s (%s)", r->id, r->node_name, l->text);
            e->may_be_stale = true;
            return err_advise(e, "change or delete one of the two");
        }
    }
    return 0;
}

void
rivals_spare_links(struct ocf_ctx *ctx)
{
    OCF_RIVALS struct rivals all = {};

    if (can_have_rivals(ctx)) {
        read_rivals(ctx, &all);
    }
    for (size_t i = 0; i < ctx->links.n; i++) {
        const struct rival *r = find(ctx, &all, holds_link, &ctx->links.items[i]);

        if (r != nullptr) {
            log_notice("stop: nothing is released at AWS, because %s uses it too", r->id);
            ctx->links.items[i].manual = true;
        }
    }
}

static bool
has_added(struct ocf_ctx *, struct rival *r, const void *address)
{
    return r->is_here && rival_lists_address(r, "ip", address) &&
           cib_boolean(rival_parameter(r, "assign_address"), true);
}

void
rivals_spare_addresses(struct ocf_ctx *ctx, struct param_addresses *ip)
{
    OCF_RIVALS struct rivals all = {};
    size_t n_kept = 0;

    read_rivals(ctx, &all);
    for (size_t i = 0; i < ip->n; i++) {
        const struct rival *r = find(ctx, &all, has_added, &ip->items[i]);

        if (r == nullptr) {
            ip->items[n_kept++] = ip->items[i];
        } else {
            log_notice("stop: %s stays, because %s uses it too", ADDR_TEXT(&ip->items[i]), r->id);
        }
    }
    ip->n = n_kept;
}
