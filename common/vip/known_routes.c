/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Remember which routes led to this node, so that a monitor notices a route that somebody has
 * deleted. The callers read the current routes from AWS.
 */
#include "vip/known_routes.h"

#include "base/fields.h"
#include "base/log.h"
#include "base/program.h"
#include "cluster/cib.h"
#include "ocf/actions.h"

#include <crm/common/results.h>
#include <stdio.h>

#define KEY        "known-routes" /* never change this name, see base/state.h */
#define SHARED_KEY "lost-routes"  /* the list that the meta attribute has */
#define ATTRIBUTE  "aws-lost-routes"
#define UNREAD     "unread\n"   /* instead of that list, between a start and the first monitor */
constexpr int SHARED_MAX = 100; /* routes in the meta attribute */
#define LINE_FORMAT  "%s %s %s\n"
#define LINE_LEN_MAX (AWS_REGION_MAX + AWS_ID_MAX + ADDR_TEXT_MAX + 1)

void
known_routes_add(struct buf *list, const char *region, const char *table_id,
                 const struct addr *destination)
{
    buf_addf(list, LINE_FORMAT, region, table_id, CIDR_TEXT(destination));
}

bool
known_routes_next(const char **rest, struct known_route *ret)
{
    char f[FIELDS_MAX][FIELD_MAX];

    return fields_next_line(rest, f) == 3 && region_name_is_valid(f[0]) &&
           resource_id_is(f[1], "rtb") && addr_parse_cidr(f[2], &ret->destination) &&
           snprintf(ret->region, AWS_REGION_MAX, "%s", f[0]) < AWS_REGION_MAX &&
           snprintf(ret->table_id, AWS_ID_MAX, "%s", f[1]) < AWS_ID_MAX;
}

static bool
has(const struct buf *list, const struct known_route *r)
{
    char line[LINE_LEN_MAX];

    (void)snprintf(line, sizeof(line), LINE_FORMAT, r->region, r->table_id,
                   CIDR_TEXT(&r->destination));
    return strstr(buf_str(list), line) != nullptr;
}

static bool
is_intact(const char *list)
{
    struct known_route r;

    while (*list != '\0') {
        if (!known_routes_next(&list, &r)) {
            return false;
        }
    }
    return true;
}

/* Add the routes of `more` that `list` lacks. A damaged list adds nothing. */
static void
merge(struct buf *list, const char *more)
{
    struct known_route r;

    for (const char *rest = is_intact(more) ? more : ""; known_routes_next(&rest, &r);) {
        if (!has(list, &r)) {
            known_routes_add(list, r.region, r.table_id, &r.destination);
        }
    }
}

/* --- the meta attribute ---------------------------------------------------------------------- */

/* Whether this action may use the meta attribute. A start by the cluster must not wait for that. */
static bool
may_ask_cluster(const struct ocf_ctx *ctx)
{
    if (ctx->operation == OCF_OP_START) {
        return !ocf_is_run_by_cluster();
    }
    return ocf_is_run_by_cluster() &&
           (ocf_is_active_monitor(ctx) || ctx->operation == OCF_OP_RELOAD);
}

/*
 * Returns false if the attribute could not be read. Without the attribute, crm_resource succeeds
 * with a message that has no route. It returns CRM_EX_NOSUCH if the resource is not configured.
 */
static bool
read_attribute(const struct ocf_ctx *ctx, struct buf *ret)
{
    const char *const argv[] = {"crm_resource",    "--resource", ctx->instance, "--meta",
                                "--get-parameter", ATTRIBUTE,    nullptr};
    OCF_BUF struct buf value = BUF_INIT(CACHE_ENTRY_MAX);
    struct err e = {};
    int rc = program_run(argv, nullptr, cib_deadline(ctx->deadline), &value, &e);

    if (rc > 0 && rc != CRM_EX_NOSUCH) {
        rc = err_set(&e, ERR_SYSTEM, "crm_resource returned %d", rc);
    }
    if (rc < 0) {
        log_info("cannot read the meta attribute " ATTRIBUTE ": %s", e.text);
    }
    for (size_t i = 0; rc == 0 && i < value.len; i++) {
        if (value.data[i] == ',' || value.data[i] == ' ') {
            value.data[i] = value.data[i] == ',' ? ' ' : '\n';
        }
    }
    if (rc == 0) {
        merge(ret, buf_str(&value));
    }
    return rc >= 0;
}

static void
store_shared(const struct ocf_ctx *ctx, const struct buf *list)
{
    if (list->len > 0) {
        ocf_entry_put(ctx, SHARED_KEY, list);
    } else {
        ocf_entry_drop(ctx, SHARED_KEY);
    }
}

/* Get the routes of the meta attribute. Pacemaker is asked once after each start. */
static void
load_shared(const struct ocf_ctx *ctx, struct buf *ret)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);

    if (!ocf_entry_get(ctx, SHARED_KEY, &text)) {
        return;
    }
    if (strcmp(buf_str(&text), UNREAD) != 0) {
        merge(ret, buf_str(&text));
    } else if (may_ask_cluster(ctx) && read_attribute(ctx, ret)) {
        store_shared(ctx, ret);
    }
}

static int
write_attribute(const struct ocf_ctx *ctx, const char *list, struct err *e)
{
    OCF_BUF struct buf value = BUF_INIT(CACHE_ENTRY_MAX);
    const char *argv[] = {
        "crm_resource", "--resource", ctx->instance, "--meta", "--delete-parameter",
        ATTRIBUTE,      nullptr,      nullptr,       nullptr};
    struct known_route r;

    for (size_t n = 0; n < SHARED_MAX && known_routes_next(&list, &r); n++) {
        buf_addf(&value, "%s%s,%s,%s", n == 0 ? "" : " ", r.region, r.table_id,
                 CIDR_TEXT(&r.destination));
    }
    if (value.len > 0) {
        argv[4] = "--set-parameter";
        argv[6] = "--parameter-value";
        argv[7] = buf_str(&value);
    }
    return cib_ask(argv, ctx->deadline, nullptr, e);
}

/* Change the meta attribute from `shared` to `lost`. After a failure the next monitor tries again.
 */
static void
share(const struct ocf_ctx *ctx, const struct buf *shared, const struct buf *lost)
{
    OCF_BUF struct buf unread = BUF_INIT(sizeof(UNREAD));
    struct err e = {};

    if (ctx->operation == OCF_OP_START && ocf_is_run_by_cluster()) {
        buf_adds(&unread, UNREAD);
        store_shared(ctx, &unread);
    }
    if (!may_ask_cluster(ctx) || strcmp(buf_str(shared), buf_str(lost)) == 0) {
        return;
    }
    if (write_attribute(ctx, buf_str(lost), &e) == 0) {
        store_shared(ctx, lost);
    } else {
        log_info("cannot change the meta attribute " ATTRIBUTE ": %s", e.text);
    }
}

/* --- the list -------------------------------------------------------------------------------- */

/* The lists of one call of known_routes_update(). */
struct lists {
    struct buf before;
    struct buf now;
    struct buf shared; /* what the meta attribute has */
    struct buf lost;   /* what it must have */
};

static void
lists_done(struct lists *l)
{
    buf_done(&l->before);
    buf_done(&l->now);
    buf_done(&l->shared);
    buf_done(&l->lost);
}

/* Decide about a known route that AWS has not shown. */
static void
judge_absent(const struct ocf_ctx *ctx, const struct known_routes_input *in,
             const struct known_route *r, struct lists *l, struct buf *ret_lost)
{
    bool is_read = in->has_answered == nullptr || in->has_answered(r->region, in->arg);

    if (is_read && ctx->operation == OCF_OP_START) {
        return;
    }
    known_routes_add(&l->now, r->region, r->table_id, &r->destination);
    if (is_read || has(&l->shared, r)) {
        known_routes_add(&l->lost, r->region, r->table_id, &r->destination);
    }
    if (is_read && (ocf_is_active_monitor(ctx) || ctx->operation == OCF_OP_VALIDATE)) {
        known_routes_add(ret_lost, r->region, r->table_id, &r->destination);
    }
}

void
known_routes_update(const struct ocf_ctx *ctx, const struct known_routes_input *in,
                    struct buf *ret_lost)
{
    bool begins = ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD;
    OCF_CLEANUP(lists_done)
    struct lists l = {BUF_INIT(CACHE_ENTRY_MAX), BUF_INIT(CACHE_ENTRY_MAX),
                      BUF_INIT(CACHE_ENTRY_MAX), BUF_INIT(CACHE_ENTRY_MAX)};
    struct known_route r;

    if (!ocf_entry_get(ctx, KEY, &l.before) || !is_intact(buf_str(&l.before))) {
        buf_done(&l.before);
        l.before = BUF_INIT(CACHE_ENTRY_MAX);
    }
    load_shared(ctx, &l.shared);
    merge(&l.before, buf_str(&l.shared));
    buf_adds(&l.now, buf_str(in->found));
    for (const char *rest = buf_str(&l.before); known_routes_next(&rest, &r);) {
        if (!has(in->found, &r) &&
            addr_is_among(&r.destination, in->destinations, in->n_destinations)) {
            judge_absent(ctx, in, &r, &l, ret_lost);
        }
    }
    if (!ocf_is_active_monitor(ctx) && !begins) {
        return;
    }
    if (strcmp(buf_str(&l.before), buf_str(&l.now)) != 0) {
        ocf_entry_put(ctx, KEY, &l.now); /* removes the entry if `now` has overflowed */
    }
    share(ctx, &l.shared, &l.lost);
}

void
known_routes_drop(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
    ocf_entry_drop(ctx, SHARED_KEY);
}

void
known_routes_forget(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf shared = BUF_INIT(CACHE_ENTRY_MAX);
    struct err e = {};

    load_shared(ctx, &shared);
    if (shared.len > 0 && write_attribute(ctx, "", &e) < 0) {
        log_warning("cannot delete the meta attribute " ATTRIBUTE ": %s", e.text);
    }
    known_routes_drop(ctx);
}
