/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tell the routes of a resource from other routes to the same destination. */
#include "vip/foreign_routes.h"

#include "base/array.h"
#include "base/log.h"
#include "base/text.h"
#include "cluster/cib.h"
#include "ocf/actions.h"
#include "ocf/link.h"
#include "vip/routes.h"

#include <stdio.h>

/*
 * The decision about an interface. It holds until the end of the action, because a takeover that is
 * half done changes the routes on which rules 3, 5 and 7 rest.
 */
struct foreign_verdict {
    char eni_id[EC2_TARGET_MAX];
    bool is_for_address; /* the rules differ between addresses and networks */
    bool is_foreign;
};

/* One call of foreign_routes_separate(). */
struct survey {
    struct ocf_ctx *ctx;
    struct foreign_routes *f;
    const struct foreign_routes_input *in;
    const struct ec2_route_tables *tables;
    struct node_interfaces interfaces;
    const char *vpc_id; /* the VPC in which `interfaces` were looked up, or "" */
};

/* --- the nodes -------------------------------------------------------------------------------- */

static bool
is_cut_short(int rc)
{
    return rc == -ERR_TIMEOUT || rc == -ERR_DEADLINE || rc == -ERR_CANCELLED;
}

/*
 * Read the nodes once. A cluster that answers too late is an error, because the routes cannot be
 * told apart without the nodes.
 */
static int
read_nodes(const struct survey *s, struct err *e)
{
    OCF_CLEANUP(cib_done) struct cib c = {};
    struct err failure = {};
    int rc = 0;

    if (s->f->has_read_nodes) {
        return 0;
    }
    rc = cib_read(s->in->deadline, &c, &failure);
    s->f->has_ticket = rc == 0 && xml_select(c.root, "constraints/rsc_ticket") != nullptr;
    if (!is_cut_short(rc)) {
        rc = cluster_nodes_read(cib_deadline(s->in->deadline), &s->f->nodes, &failure);
    }
    if (is_cut_short(rc)) {
        cluster_nodes_done(&s->f->nodes);
        *e = failure;
        return rc;
    }
    if (rc < 0) {
        log_info("the nodes of the cluster are not known: %s", failure.text);
    }
    s->f->has_read_nodes = true;
    return 0;
}

/* Look up the interfaces of the nodes in a VPC. The IAM policy need not allow this. */
static int
find_interfaces(struct survey *s, const char *vpc_id, struct err *e)
{
    struct err failure = {};

    if (strcmp(s->vpc_id, vpc_id) == 0 || s->f->nodes.n == 0 || s->f->is_denied) {
        return 0;
    }
    if (node_interfaces_find(&s->interfaces, s->in->session, vpc_id, s->in->deadline, &failure) ==
        0) {
        s->vpc_id = vpc_id;
        return 0;
    }
    if (failure.code != -ERR_DENIED) {
        *e = failure;
        return e->code;
    }
    if (s->ctx->operation != OCF_OP_MONITOR) {
        ocf_warn(s->ctx, "nodes may not be recognized", &failure);
    }
    s->f->is_denied = true;
    return 0;
}

/*
 * Check whether the VPC can have no node but those that are known. If one node was found by its
 * Corosync address, a node whose address was not found is terminated or in another VPC.
 */
static bool
are_all_nodes_known(const struct node_interfaces *m)
{
    bool is_any_found = false;

    if (m->nodes->n > ARRAY_LEN(m->items)) {
        return false;
    }
    for (size_t i = 0; i < m->nodes->n; i++) {
        if (m->nodes->items[i].n_addresses == 0 && m->nodes->items[i].instance[0] == '\0') {
            return false;
        }
        is_any_found = is_any_found || m->items[i].eni_id[0] != '\0';
    }
    return is_any_found || node_interfaces_are_complete(m);
}

/* --- the rules -------------------------------------------------------------------------------- */

static bool
leads_to_interface(const struct ec2_route *r)
{
    return text_begins_with(r->target, "eni-") || text_begins_with(r->target, "i-");
}

static bool
is_abandoned(const struct ec2_route *r)
{
    return r->target[0] == '\0' ||
           (leads_to_interface(r) && r->blackhole && r->instance_id[0] == '\0');
}

static bool
leads_to_node(const struct survey *s, const struct ec2_route *r)
{
    return strcmp(r->target, s->in->nic->eni_id) == 0 ||
           node_interfaces_has(&s->interfaces, r->target, r->instance_id);
}

static bool
is_for_address(const struct survey *s, const struct ec2_route *r)
{
    return addr_is_among(&r->destination, s->in->addresses->items, s->in->addresses->n);
}

/* The other interfaces to which this node's VPC routes a destination. */
struct rivals {
    bool exist;
    bool include_node;
};

static struct rivals
rivals_of(const struct survey *s, const struct ec2_route *route)
{
    struct rivals found = {};

    for (size_t i = 0; i < s->tables->n; i++) {
        const struct ec2_route_table *table = &s->tables->tables[i];
        const struct ec2_route *r = ec2_find_route(table, &route->destination);

        if (r != nullptr && strcmp(table->vpc_id, s->in->nic->vpc_id) == 0 &&
            leads_to_interface(r) && strcmp(r->target, route->target) != 0) {
            found.exist = true;
            found.include_node = found.include_node || leads_to_node(s, r);
        }
    }
    return found;
}

/* Rule 7: check whether an interface that is not known as a node's belongs to no node. */
static bool
is_surely_foreign(const struct survey *s)
{
    if (s->f->is_denied) {
        return false;
    }
    return s->interfaces.is_read_by_id || are_all_nodes_known(&s->interfaces);
}

/* Apply rules 3 to 7. Returns 1 if the route's interface is foreign, 0 if not, or an error. */
static int
judge_interface(struct survey *s, const char *vpc_id, const struct ec2_route *r, struct err *e)
{
    bool sees_rivals = strcmp(vpc_id, s->in->nic->vpc_id) == 0 && !s->in->is_read_by_id;
    bool needs_proof = !r->blackhole && !is_for_address(s, r);

    if (sees_rivals && !needs_proof && !rivals_of(s, r).exist) {
        return 0;
    }
    TRY(read_nodes(s, e));
    if (leads_to_node(s, r) || (s->f->has_ticket && !needs_proof)) {
        return 0;
    }
    TRY(find_interfaces(s, vpc_id, e));
    if (leads_to_node(s, r) || (sees_rivals && r->blackhole && !rivals_of(s, r).include_node)) {
        return 0;
    }
    if (!needs_proof && !is_surely_foreign(s)) {
        log_info("%s may belong to no cluster node, but counts as one", r->target);
        return 0;
    }
    return 1;
}

/* Check whether a start has left this very route, because IAM denied its change. */
static bool
was_left(const struct survey *s, const struct ec2_route_table *table, const struct ec2_route *r)
{
    OCF_BUF struct buf left = BUF_INIT(CACHE_ENTRY_MAX);
    struct link l = route_link(table->id, &r->destination, "");

    l.fit = LINK_ELSEWHERE;
    (void)snprintf(l.stored, sizeof(l.stored), "%.*s", AWS_ID_MAX - 1, r->target);
    return ocf_entry_get(s->ctx, OCF_LEFT_KEY, &left) && link_is_listed(&left, &l);
}

/* Returns 1 if a route is foreign, 0 if not, or an error. */
static int
judge(struct survey *s, const struct ec2_route_table *table, const struct ec2_route *r,
      struct err *e)
{
    struct foreign_verdict verdict = {.is_for_address = is_for_address(s, r)};
    int rc = 0;

    if (is_abandoned(r) || strcmp(r->target, s->in->nic->eni_id) == 0 || was_left(s, table, r)) {
        return 0;
    }
    if (!leads_to_interface(r)) {
        return s->in->is_own == nullptr || !s->in->is_own(table, r, s->in->arg);
    }
    for (size_t i = 0; i < s->f->n_verdicts; i++) {
        if (strcmp(s->f->verdicts[i].eni_id, r->target) == 0 &&
            s->f->verdicts[i].is_for_address == verdict.is_for_address) {
            return s->f->verdicts[i].is_foreign;
        }
    }
    if (s->in->is_own == nullptr || !s->in->is_own(table, r, s->in->arg)) {
        rc = judge_interface(s, table->vpc_id, r, e);
    }
    TRY(rc);
    if (rc == 1 && (s->in->is_read_by_id || s->interfaces.is_read_by_id)) {
        return rc; /* the verdict is not kept, because a list may change it */
    }
    verdict.is_foreign = rc == 1;
    (void)snprintf(verdict.eni_id, sizeof(verdict.eni_id), "%s", r->target);
    ARRAY_PUSH(&s->f->verdicts, &s->f->n_verdicts, &verdict);
    return rc;
}

/* --- the list --------------------------------------------------------------------------------- */

static void
forget_region(struct foreign_routes *f, const char *region)
{
    size_t n_kept = 0;

    for (size_t i = 0; i < f->n; i++) {
        if (strcmp(f->items[i].region, region) != 0) {
            f->items[n_kept++] = f->items[i];
        }
    }
    f->n = n_kept;
}

static int
list_foreign(struct survey *s, const struct ec2_route_table *table, struct err *e)
{
    for (const struct ec2_route *r = table->routes; r < table->routes + table->n_routes; r++) {
        struct foreign_route found = {.region = s->in->session->region,
                                      .route = *r,
                                      .cuts_off_clients =
                                          is_for_address(s, r) &&
                                          strcmp(table->vpc_id, s->in->nic->vpc_id) == 0};
        int is_foreign = judge(s, table, r, e);

        TRY(is_foreign);
        if (is_foreign) {
            (void)snprintf(found.table_id, sizeof(found.table_id), "%s", table->id);
            ARRAY_PUSH(&s->f->items, &s->f->n, &found);
        }
    }
    return 0;
}

static void
remove_listed(const struct foreign_routes *f, struct ec2_route_tables *all)
{
    size_t n_kept = 0;

    for (struct ec2_route_table *table = all->tables; table < all->tables + all->n; table++) {
        for (size_t i = 0; i < f->n; i++) {
            const struct ec2_route *r = ec2_find_route(table, &f->items[i].route.destination);

            if (r != nullptr && strcmp(f->items[i].table_id, table->id) == 0) {
                table->routes[r - table->routes] = table->routes[--table->n_routes];
            }
        }
        if (table->n_routes > 0) {
            all->tables[n_kept++] = *table;
        } else {
            free(table->routes);
        }
    }
    all->n = n_kept;
}

int
foreign_routes_separate(struct ocf_ctx *ctx, struct foreign_routes *f,
                        const struct foreign_routes_input *in, struct ec2_route_tables *tables,
                        struct err *e)
{
    struct survey s = {.ctx = ctx,
                       .f = f,
                       .in = in,
                       .tables = tables,
                       .interfaces = {.ctx = ctx, .nodes = &f->nodes},
                       .vpc_id = ""};

    forget_region(f, in->session->region);
    for (size_t i = 0; i < tables->n; i++) {
        TRY(list_foreign(&s, &tables->tables[i], e));
    }
    remove_listed(f, tables);
    return in->is_read_by_id || s.interfaces.is_read_by_id ? READ_BY_ID : 0;
}

int
foreign_route_describe(const struct foreign_route *r, struct err *e)
{
    /* The exit reason leaves out a text in parentheses if there is no room for it. */
    return err_set(e, ERR_CONFLICT, "%s routes %s to no cluster node (to %s)", r->table_id,
                   CIDR_TEXT(&r->route.destination), r->route.target);
}

void
foreign_routes_warn(const struct ocf_ctx *ctx, const struct foreign_routes *f, const char *advice)
{
    for (size_t i = 0; i < f->n; i++) {
        struct err e = {};

        (void)foreign_route_describe(&f->items[i], &e);
        (void)err_advise(&e, "%s", advice);
        ocf_warn(ctx, "route left alone", &e);
    }
}

void
foreign_routes_done(struct foreign_routes *f)
{
    free(f->items);
    free(f->verdicts);
    cluster_nodes_done(&f->nodes);
    *f = (struct foreign_routes){};
}
