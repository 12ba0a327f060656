/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Compare the routes of a VPC with those that lead to this node, and write the difference. The
 * agents choose the route tables and the destinations.
 */
#include "vip/routes.h"

#include "base/log.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const struct param route_create_rows[] = {
    {.name = "create_routes",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct route_params, create_routes),
     .shortdesc = {"Create missing routes", "不足しているルートを作成する"},
     .longdesc =
         {"Create routes that are missing in the named route tables. Otherwise a missing route "
          "is an error, and the message contains the command that creates it.",
          "指定したルートテーブルに不足しているルートを作成します。false の場合はエラーとなり、"
          "作成用のコマンドをメッセージに表示します。"}},
    {0},
};

const struct param route_rows[] = {
    {.name = "disable_source_dest_check",
     .type = PARAM_BOOLEAN,
     .flags = PARAM_RELOADABLE,
     .default_text = "false",
     .offset = offsetof(struct route_params, disable_source_dest_check),
     .shortdesc = {"Turn off the source/destination check", "送信元/送信先チェックを無効にする"},
     .longdesc =
         {"Turn the source/destination check of the ENI off at start. While the check is on, "
          "AWS drops packets to the address.",
          "起動時に ENI の送信元/送信先チェックを無効にします。チェックが有効な間、このアドレス宛の"
          "パケットは AWS により破棄されます。"}},
    {0},
};

/* A plan while it is being made. */
struct plan_builder {
    const struct route_plan_input *in;
    struct route_plan plan;
    size_t n_wrong;
};

void
problem_note(char text[ERR_TEXT_MAX], size_t *n, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    if ((*n)++ == 0) {
        (void)vsnprintf(text, ERR_TEXT_MAX, format, args);
    }
    va_end(args);
}

void
problem_note_rest(char text[ERR_TEXT_MAX], size_t n)
{
    size_t used = strnlen(text, ERR_TEXT_MAX);

    if (n > 1) {
        (void)snprintf(text + used, ERR_TEXT_MAX - used, " (and %zu more problem%s)", n - 1,
                       n > 2 ? "s" : "");
    }
}

void
problem_note_route(char text[ERR_TEXT_MAX], size_t *n, const char *table_id,
                   const struct addr *destination, const char *target, bool blackhole)
{
    char buf[ADDR_TEXT_MAX];

    problem_note(text, n, "%s routes %s to %s%s", table_id, addr_cidr_text(destination, buf),
                 target[0] == '\0' ? "nothing" : target, blackhole ? " (blackhole)" : "");
}

static void
add_change(struct plan_builder *m, const char *table_id, const struct addr *destination,
           struct ec2_route_change c)
{
    c.destination = *destination;
    c.target = m->in->eni_id;
    (void)snprintf(c.table_id, sizeof(c.table_id), "%s", table_id);
    m->plan.changes[m->plan.n_changes++] = c;
}

static void
note_missing(struct plan_builder *m, const char *table_id, const struct addr *destination)
{
    struct route_plan_missing *missing = &m->plan.missing[m->plan.n_missing++];
    char text[ADDR_TEXT_MAX];

    missing->destination = *destination;
    (void)snprintf(missing->table_id, sizeof(missing->table_id), "%s", table_id);
    problem_note(m->plan.text, &m->n_wrong, "%s has no route to %s",
                 table_id[0] == '\0' ? "the VPC" : table_id, addr_cidr_text(destination, text));
    if (m->in->create && table_id[0] != '\0') {
        add_change(m, table_id, destination, (struct ec2_route_change){.create = true});
    }
}

static void
consider(struct plan_builder *m, const struct ec2_route_table *t, const struct addr *destination)
{
    const struct ec2_route *r = ec2_find_route(t, destination);

    if (r == NULL) {
        if (m->in->every_table) {
            note_missing(m, t->id, destination);
        }
        return;
    }
    if (strcmp(r->target, m->in->eni_id) == 0 && !r->blackhole) {
        m->plan.n_ours++;
        if (m->in->rewrite) {
            add_change(m, t->id, destination, (struct ec2_route_change){.rewrite = true});
        }
        return;
    }
    if (strcmp(r->target, m->in->eni_id) == 0) {
        m->plan.n_dead++;
    } else {
        m->plan.n_others++;
    }
    problem_note_route(m->plan.text, &m->n_wrong, t->id, destination, r->target, r->blackhole);
    add_change(m, t->id, destination, (struct ec2_route_change){0});
}

static bool
in_any_table(const struct route_plan_input *in, const struct addr *destination)
{
    for (size_t i = 0; i < in->tables->n; i++) {
        if (ec2_find_route(&in->tables->tables[i], destination) != NULL) {
            return true;
        }
    }
    return false;
}

static int
note_lost(struct plan_builder *m)
{
    int rc = 0;

    for (size_t i = 0; m->in->lost != NULL && rc == 0 && i < m->in->lost->n; i++) {
        const struct route_history_item *route = &m->in->lost->items[i];
        char text[ADDR_TEXT_MAX];

        problem_note(m->plan.text, &m->n_wrong, "%s " ROUTE_HISTORY_WHAT " %s", route->table_id,
                     addr_cidr_text(&route->destination, text));
        rc = route_history_add(&m->plan.lost, route->region, route->table_id, &route->destination);
    }
    return rc;
}

int
route_plan_make(const struct route_plan_input *in, struct route_plan *ret)
{
    struct plan_builder m = {.in = in};
    size_t max = (in->tables->n + 1) * in->n_destinations + 1;

    m.plan.changes = calloc(max, sizeof(*m.plan.changes));
    m.plan.missing = calloc(max, sizeof(*m.plan.missing));
    if (m.plan.changes == NULL || m.plan.missing == NULL) {
        route_plan_done(&m.plan);
        return -ERR_NOMEM;
    }
    for (size_t k = 0; k < in->n_destinations; k++) {
        if (!in->every_table && !in_any_table(in, &in->destinations[k])) {
            note_missing(&m, "", &in->destinations[k]);
        }
        for (size_t i = 0; i < in->tables->n; i++) {
            consider(&m, &in->tables->tables[i], &in->destinations[k]);
        }
    }
    if (note_lost(&m) < 0) {
        route_plan_done(&m.plan);
        return -ERR_NOMEM;
    }
    problem_note_rest(m.plan.text, m.n_wrong);
    *ret = m.plan;
    return 0;
}

void
route_plan_done(struct route_plan *p)
{
    route_history_done(&p->lost);
    free(p->changes);
    free(p->missing);
    *p = (struct route_plan){0};
}

enum ocf_state
route_plan_state(const struct route_plan *p)
{
    size_t n_wrong = p->n_others + p->n_missing + p->n_dead + p->lost.n;

    if (n_wrong == 0) {
        return OCF_ACTIVE;
    }
    if (p->n_ours + p->n_dead > 0) {
        return OCF_DEGRADED;
    }
    return p->n_others > 0 ? OCF_ELSEWHERE : OCF_INACTIVE;
}

/*
 * Whether a new read is needed to find out if AWS has made a change: the answer was lost, or
 * somebody has created or deleted the route in the meantime.
 */
static bool
is_unconfirmed(int code)
{
    enum err_class class = err_class(code);

    return class == ERR_CLASS_UNCERTAIN || class == ERR_CLASS_NOT_FOUND;
}

/* List the wanted routes that exist. */
static int
find_known(const struct route_plan_input *in, const char *region, struct route_history *ret)
{
    int rc = 0;

    for (size_t i = 0; i < in->tables->n; i++) {
        const struct ec2_route_table *t = &in->tables->tables[i];

        for (size_t k = 0; rc == 0 && k < in->n_destinations; k++) {
            if (ec2_find_route(t, &in->destinations[k]) != NULL) {
                rc = route_history_add(ret, region, t->id, &in->destinations[k]);
            }
        }
    }
    return rc;
}

/*
 * Make a plan that also reports routes that have disappeared. If the user did not name the tables,
 * the agent finds the tables by their routes, so it does not find a table after the route was
 * deleted. The stored list of routes (route_history.h) shows which table had the route.
 */
static int
plan_with_known(const struct ocf_ctx *ctx, const char *region, struct route_plan_input *in,
                struct route_plan *ret)
{
    OCF_CLEANUP(route_history_done) struct route_history found = {0};
    OCF_CLEANUP(route_history_done) struct route_history lost = {0};
    struct route_history_input look = {
        .found = &found, .destinations = in->destinations, .n_destinations = in->n_destinations};
    int rc = in->every_table ? 0 : find_known(in, region, &found);

    if (rc == 0 && !in->every_table) {
        rc = route_history_update(ctx, &look, &lost);
    }
    in->lost = &lost;
    rc = rc < 0 ? rc : route_plan_make(in, ret);
    in->lost = NULL;
    return rc;
}

int
route_plan_read(struct ocf_ctx *ctx, const struct instance_nic *nic, const struct param_ids *ids,
                const struct param_addresses *destinations, bool create, struct route_plan *ret,
                struct err *e)
{
    struct ec2_table_query query = {.vpc_id = nic->vpc_id,
                                    .ids = ids->items,
                                    .n_ids = ids->n,
                                    .destinations = destinations->items,
                                    .n_destinations = destinations->n};
    struct ec2_route_tables tables = {0};
    struct route_plan_input in = {.tables = &tables,
                                  .destinations = destinations->items,
                                  .n_destinations = destinations->n,
                                  .eni_id = nic->eni_id,
                                  .every_table = ids->n > 0,
                                  .create = create,
                                  .rewrite = ctx->operation == OCF_OP_START ||
                                             ctx->operation == OCF_OP_VALIDATE};
    struct route_plan plan = {0};
    struct aws_session *aws = NULL;
    int rc = ocf_aws(ctx, &aws, e);

    rc = rc < 0 ? rc : ec2_describe_route_tables(aws, &query, &tables, ctx->deadline, e);
    if (rc < 0) {
        return rc;
    }
    rc = plan_with_known(ctx, aws->region, &in, &plan);
    ec2_route_tables_done(&tables);
    if (rc < 0) {
        return err_of(e, rc);
    }
    route_plan_done(ret);
    *ret = plan;
    return 0;
}

/* Whether there are missing routes that the agent will not create. */
static bool
lacks_routes(const struct route_plan *p, const struct route_params *params)
{
    return p->n_missing > 0 && (!params->create_routes || p->missing[0].table_id[0] == '\0');
}

const char *
route_create_command(const struct route_plan_missing *missing, const char *region,
                     const char *eni_id, char out[ROUTE_COMMAND_MAX])
{
    char text[ADDR_TEXT_MAX];

    (void)snprintf(out, ROUTE_COMMAND_MAX,
                   "aws ec2 create-route%s%s --route-table-id %s --destination-%s %s "
                   "--network-interface-id %s",
                   region[0] == '\0' ? "" : " --region ", region,
                   missing->table_id[0] == '\0' ? "RTB" : missing->table_id,
                   missing->destination.family == AF_INET ? "cidr-block" : "ipv6-cidr-block",
                   addr_cidr_text(&missing->destination, text), eni_id);
    return out;
}

/* Report a missing route with the command that creates it. */
static int
tell_missing(const struct route_plan_missing *missing, const char *eni_id, struct err *e)
{
    char command[ROUTE_COMMAND_MAX];
    char text[ADDR_TEXT_MAX];

    (void)err_set(e, ERR_PARAM, "no route to %s in %s: %s",
                  addr_cidr_text(&missing->destination, text),
                  missing->table_id[0] == '\0' ? "the VPC's route tables" : missing->table_id,
                  route_create_command(missing, "", eni_id, command));
    e->may_be_stale = true;
    return e->code;
}

int
route_plan_check(const struct route_plan *p, const struct route_params *params, const char *eni_id,
                 struct err *e)
{
    return lacks_routes(p, params) ? tell_missing(&p->missing[0], eni_id, e) : 0;
}

/* Store an error with the id of the route table, unless an earlier error is stored already. */
static void
keep_first(struct err *first, const char *table_id, const struct err *error)
{
    if (first->code == 0) {
        *first = *error;
        (void)err_prefix(first, "%s", table_id);
    }
}

void
route_write_results_add(struct route_write_results *r, const char *table_id, bool rewrite,
                        const struct err *error)
{
    r->n++;
    if (is_unconfirmed(error->code)) {
        keep_first(&r->unconfirmed, table_id, error);
        r->rewrite_unconfirmed = r->rewrite_unconfirmed || rewrite;
    } else if (error->code < 0 && rewrite) {
        r->n_rewrites_failed++;
        keep_first(&r->rewrite_failed, table_id, error);
    } else if (error->code < 0 && r->n_failed++ == 0) {
        r->failed = *error;
        (void)snprintf(r->table_id, sizeof(r->table_id), "%s", table_id);
    }
}

enum ocf_acquired
route_write_results_sum(const struct ocf_ctx *ctx, const struct route_write_results *r,
                        struct err *e)
{
    size_t n_failed = r->n_failed + r->n_rewrites_failed;

    if (r->n_failed > 0) {
        *e = r->failed;
        if (n_failed < r->n && err_class(e->code) == ERR_CLASS_DENIED) {
            /* The exit code does not say "denied" then, so the text must. */
            (void)snprintf(e->text, sizeof(e->text), "IAM denies %s on %s (%zu of %zu routes)",
                           e->action, r->table_id, n_failed, r->n);
            if (e->advice[0] == '\0') {
                err_advise(e, "allow it in the IAM policy");
            }
        } else {
            (void)err_prefix(e, "%s (%zu of %zu routes failed)", r->table_id, n_failed, r->n);
        }
        e->code = n_failed < r->n ? -ERR_REJECTED : e->code;
        return OCF_ACQUIRE_FAILED;
    }
    if (r->unconfirmed.code < 0) {
        *e = r->unconfirmed;
        e->code = -ERR_UNCERTAIN;
        return r->rewrite_unconfirmed ? OCF_ACQUIRE_REWRITE_UNCONFIRMED : OCF_ACQUIRE_UNCONFIRMED;
    }
    if (r->rewrite_failed.code < 0 &&
        ocf_rewrite_result(ctx, &r->rewrite_failed) == OCF_ACQUIRE_FAILED) {
        *e = r->rewrite_failed;
        return OCF_ACQUIRE_FAILED;
    }
    return r->n == r->n_rewrites_failed ? OCF_ACQUIRE_NOTHING : OCF_ACQUIRE_ACCEPTED;
}

enum ocf_acquired
route_disable_source_dest_check(struct ocf_ctx *ctx, const struct route_params *params,
                                const char *eni_id, bool rewrite, struct err *e)
{
    struct aws_session *aws = NULL;
    int rc = params->disable_source_dest_check ? ocf_aws_for_eni(ctx, &aws, e) : 0;

    if (rc == 0 && aws != NULL) {
        rc = ec2_set_source_dest_check(aws, eni_id, false, false, ctx->deadline, e);
    }
    /*
     * The routes do not show whether the source/destination check is off. If the answer to this
     * write is lost, the write must be repeated.
     */
    return rewrite && err_class(rc) == ERR_CLASS_UNCERTAIN ? OCF_ACQUIRE_REPEAT
                                                           : ocf_write_result(rc);
}

/* Remove from the plan the writes of routes that lead to the ENI already. */
static void
drop_rewrites(struct route_plan *p)
{
    size_t n = 0;

    for (size_t i = 0; i < p->n_changes; i++) {
        if (!p->changes[i].rewrite) {
            p->changes[n++] = p->changes[i];
        }
    }
    p->n_changes = n;
}

enum ocf_acquired
route_plan_apply(struct ocf_ctx *ctx, struct route_plan *p, const struct route_params *params,
                 const char *eni_id, bool rewrite, struct err *e)
{
    struct route_write_results results = {.n = 0};
    enum ocf_acquired result = OCF_ACQUIRE_NOTHING;
    int rc = route_plan_check(p, params, eni_id, e);

    if (rc < 0) {
        return OCF_ACQUIRE_FAILED;
    }
    result = route_disable_source_dest_check(ctx, params, eni_id, rewrite, e);
    if (result > OCF_ACQUIRE_ACCEPTED) {
        return result;
    }
    if (!rewrite) {
        drop_rewrites(p);
    }
    if (p->n_changes == 0) {
        return OCF_ACQUIRE_NOTHING;
    }
    for (size_t i = 0; i < p->n_changes; i++) {
        p->changes[i].timeout_ms = p->changes[i].rewrite ? ctx->aws_params->api_timeout_ms : 0;
    }
    rc = ec2_change_routes(&ctx->client.session, p->changes, p->n_changes, false, ctx->deadline);
    if (rc == -ERR_CANCELLED || rc == -ERR_NOMEM) {
        (void)err_of(e, rc);
        return OCF_ACQUIRE_FAILED;
    }
    for (size_t i = 0; i < p->n_changes; i++) {
        const struct ec2_route_change *c = &p->changes[i];
        char text[ADDR_TEXT_MAX];

        log_info("%s: route %s to %s: %s", c->table_id, addr_cidr_text(&c->destination, text),
                 c->target, c->error.code == 0 ? "written" : c->error.text);
        route_write_results_add(&results, c->table_id, c->rewrite, &c->error);
    }
    return route_write_results_sum(ctx, &results, e);
}

/* Whether the dry runs of two changes used the same API action and had the same result. */
static bool
have_same_result(const struct ec2_route_change *a, const struct ec2_route_change *b)
{
    return a->create == b->create &&
           resource_id_is(a->table_id, "tgw-rtb") == resource_id_is(b->table_id, "tgw-rtb") &&
           a->error.code == b->error.code && strcmp(a->error.aws_code, b->error.aws_code) == 0;
}

/* Print the result of changes[first], and how many changes have the same result. */
static void
report_dry_run(struct ocf_ctx *ctx, const struct ec2_route_change *changes, size_t first, size_t n)
{
    const struct ec2_route_change *c = &changes[first];
    char text[ADDR_TEXT_MAX];
    char more[32] = "";
    char what[2 * AWS_ID_MAX + ADDR_TEXT_MAX + 96];
    size_t n_same = 0;

    for (size_t i = 0; i < n; i++) {
        if (have_same_result(c, &changes[i])) {
            if (i < first) {
                return; /* printed already */
            }
            n_same++;
        }
    }
    if (n_same > 1) {
        (void)snprintf(more, sizeof(more), " and %zu more", n_same - 1);
    }
    (void)snprintf(what, sizeof(what), "%s%s%s%sRoute of %s in %s%s",
                   c->session == NULL ? "" : c->session->region, c->session == NULL ? "" : ": ",
                   c->create ? "Create" : "Replace",
                   resource_id_is(c->table_id, "tgw-rtb") ? "TransitGateway" : "",
                   addr_cidr_text(&c->destination, text), c->table_id, more);
    ocf_finding_of(ctx, what, &c->error);
}

void
route_preflight_changes(struct ocf_ctx *ctx, struct ec2_route_change *changes, size_t n)
{
    if (n > 0 &&
        ec2_change_routes(&ctx->client.session, changes, n, true, ctx->deadline) == -ERR_NOMEM) {
        ocf_finding(ctx, -ERR_NOMEM, "out of memory");
        return;
    }
    for (size_t i = 0; i < n; i++) {
        report_dry_run(ctx, changes, i, n);
    }
}

enum ocf_state
route_check_eni(struct ocf_ctx *ctx, const char *eni_id, struct err *why)
{
    struct aws_session *aws = NULL;
    struct ec2_eni eni = {0};

    if (ocf_aws_for_eni(ctx, &aws, why) < 0 ||
        ec2_describe_eni(aws, eni_id, &eni, ctx->deadline, why) < 0) {
        return OCF_UNKNOWN;
    }
    if (eni.source_dest_check) {
        (void)err_set(
            why, ERR_PARAM_LOCAL,
            "the source/dest check of %s is on: set disable_source_dest_check=true or turn "
            "it off by hand",
            eni_id);
        return OCF_DEGRADED;
    }
    return OCF_ACTIVE;
}

void
route_preflight_eni(struct ocf_ctx *ctx, const struct route_params *params, const char *eni_id)
{
    struct aws_session *aws = NULL;
    struct err e = {0};

    if (params->disable_source_dest_check) {
        if (ocf_aws_for_eni(ctx, &aws, &e) == 0) {
            (void)!ec2_set_source_dest_check(aws, eni_id, false, true, ctx->deadline, &e);
        }
        ocf_finding_of(ctx, "ec2:ModifyNetworkInterfaceAttribute", &e);
    } else if (route_check_eni(ctx, eni_id, &e) == OCF_ACTIVE) {
        ocf_finding(ctx, 0, "source/dest check of %s is off", eni_id);
    } else {
        ocf_finding_of(ctx, "source/dest check", &e);
    }
}

void
route_plan_preflight(struct ocf_ctx *ctx, struct route_plan *p, const struct route_params *params,
                     const char *eni_id)
{
    bool lacking = lacks_routes(p, params);

    for (size_t i = 0; lacking && i < p->n_missing; i++) {
        struct err e = {0};

        (void)tell_missing(&p->missing[i], eni_id, &e);
        ocf_finding(ctx, -ERR_PARAM, "%s", e.text);
    }
    for (size_t i = 0; i < p->lost.n; i++) {
        char text[ADDR_TEXT_MAX];

        ocf_finding(ctx, -ERR_CONFLICT, "%s " ROUTE_HISTORY_WHAT " %s: " ROUTE_HISTORY_REMEDY,
                    p->lost.items[i].table_id, addr_cidr_text(&p->lost.items[i].destination, text));
    }
    if (!lacking) {
        ocf_finding(ctx, 0, "routes: %zu here, %zu elsewhere, %zu to create", p->n_ours,
                    p->n_others + p->n_dead, p->n_missing);
    }
    route_preflight_changes(ctx, p->changes, p->n_changes);
    route_preflight_eni(ctx, params, eni_id);
}
