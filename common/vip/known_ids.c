/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Remember the ids that EC2 lists, and let a start read them when lists fail. */
#include "vip/known_ids.h"

#include "base/fields.h"
#include "base/log.h"
#include "ocf/region_guard.h"

#include <stdio.h>

#define KEY_FORMAT "known-ids %s %s" /* never change this name, see base/state.h */
#define TABLES     "tables"

#define FIRST_KEY "first-monitor"
constexpr int FIRST_MONITOR_MS = 1000;
constexpr int FIRST_WITHIN_MS = 60000;

/* A start usually confirms its writes within this time, and so waits for only one list. */
constexpr int PREFER_IDS_MS = OCF_READ_LAG_MS;

/* --- the entries ----------------------------------------------------------------------------- */

void
known_ids_store(const struct ocf_ctx *ctx, const char *kind, const char *place,
                const struct ec2_ids *ids)
{
    OCF_BUF struct buf before = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf now = BUF_INIT(CACHE_ENTRY_MAX);
    char key[FIELD_MAX];

    if (ids->n == 0 || ctx->operation == OCF_OP_PROBE || ctx->operation == OCF_OP_STOP) {
        return;
    }
    for (size_t i = 0; i < ids->n; i++) {
        buf_addf(&now, "%s\n", ids->items[i]);
    }
    (void)snprintf(key, sizeof(key), KEY_FORMAT, kind, place);
    if (!ocf_entry_get(ctx, key, &before) || strcmp(buf_str(&before), buf_str(&now)) != 0) {
        ocf_entry_put(ctx, key, &now);
    }
}

void
known_ids_store_tables(const struct ocf_ctx *ctx, const char *kind, const char *place,
                       const struct ec2_route_tables *tables)
{
    OCF_EC2_IDS struct ec2_ids ids = {};

    for (size_t i = 0; i < tables->n; i++) {
        ec2_ids_add(&ids, tables->tables[i].id);
    }
    known_ids_store(ctx, kind, place, &ids);
}

void
known_ids_load(const struct ocf_ctx *ctx, const char *kind, const char *place, struct ec2_ids *ret)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    char f[FIELDS_MAX][FIELD_MAX];
    char key[FIELD_MAX];

    (void)snprintf(key, sizeof(key), KEY_FORMAT, kind, place);
    if ((ctx->operation != OCF_OP_START && !ocf_is_asked_for_location(ctx)) ||
        !ocf_entry_get(ctx, key, &text)) {
        return;
    }
    for (const char *rest = buf_str(&text); fields_next_line(&rest, f) == 1;) {
        if (resource_id_is(f[0], "rtb") || resource_id_is(f[0], "eni") ||
            resource_id_is(f[0], "tgw-rtb") || resource_id_is(f[0], "tgw-attach")) {
            ec2_ids_add(ret, f[0]);
        }
    }
}

/* --- failed lists ---------------------------------------------------------------------------- */

void
known_ids_note_failure(struct ocf_ctx *ctx, const struct err *failure)
{
    log_notice("%s; reading by id", failure->text);
    ctx->list_error = *failure;
    ctx->list_error_ms = deadline_now_ms(ctx->deadline);
    if (ctx->operation == OCF_OP_START) {
        ocf_time_note(ctx, FIRST_KEY);
    }
}

bool
known_ids_are_preferred(const struct ocf_ctx *ctx)
{
    return ctx->list_error.code < 0 &&
           deadline_now_ms(ctx->deadline) - ctx->list_error_ms < PREFER_IDS_MS;
}

struct deadline
known_ids_probe_deadline(const struct ocf_ctx *ctx)
{
    uint64_t ago_ms = 0;

    if (!ocf_is_active_monitor(ctx) || ctx->aws_params->on_unknown == ON_UNKNOWN_FAIL ||
        !ocf_time_since(ctx, FIRST_KEY, &ago_ms)) {
        return ctx->deadline;
    }
    ocf_entry_drop(ctx, FIRST_KEY);
    /* The age ends the haste even if the entry cannot be removed. */
    return ago_ms < FIRST_WITHIN_MS ? deadline_cap(ctx->deadline, FIRST_MONITOR_MS) : ctx->deadline;
}

int
known_ids_await_list(const struct ocf_ctx *ctx, struct err *e)
{
    *e = ctx->list_error;
    (void)err_advise(e, "%s", message_advice(&ctx->list_error));
    e->code = -ERR_SERVICE; /* a start takes ERR_THROTTLED as the end of its time */
    return e->code;
}

/* Check whether a read by id follows the list that has failed with `e`. If so, clear the error. */
static bool
give_up_list(struct ocf_ctx *ctx, struct err *e)
{
    if (!ec2_may_answer_by_id(e->code)) {
        return false;
    }
    known_ids_note_failure(ctx, e);
    *e = (struct err){};
    return true;
}

/* If a read by id has only run out of time, the error of the list explains more. */
static int
end_read_by_id(const struct ocf_ctx *ctx, int rc, struct err *e)
{
    if (deadline_has_cut_short(ctx->deadline, rc)) {
        *e = ctx->list_error;
    }
    return rc < 0 ? e->code : READ_BY_ID;
}

/* --- reads ----------------------------------------------------------------------------------- */

int
known_ids_read_tables(struct ocf_ctx *ctx, struct ec2_table_query query,
                      struct ec2_route_tables *ret, struct err *e)
{
    struct aws_session *s = &ctx->client.session;
    OCF_EC2_IDS struct ec2_ids known = {};

    known_ids_load(ctx, TABLES, query.vpc_id, &known);
    if (known.n == 0 || !known_ids_are_preferred(ctx)) {
        query.page_ms = known.n == 0 ? 0 : s->attempt_ms;
        if (ec2_describe_route_tables(s, &query, ret, ctx->deadline, e) == 0) {
            known_ids_store_tables(ctx, TABLES, query.vpc_id, ret);
            return 0;
        }
        if (known.n == 0 || !give_up_list(ctx, e)) {
            return e->code;
        }
    }
    query.ids = known.items;
    query.n_ids = known.n;
    query.skips_deleted = true;
    query.page_ms = 0;
    return end_read_by_id(ctx, ec2_describe_route_tables(s, &query, ret, ctx->deadline, e), e);
}

static int
list_owners(const struct ocf_ctx *ctx, const struct owners_query *q, struct deadline d,
            struct ec2_address_owner *ret, struct err *e)
{
    OCF_EC2_IDS struct ec2_ids ids = {};

    TRY(ec2_find_address_owners(q->session, q->vpc_id, q->addresses, q->n, ret, d, e));
    for (size_t i = 0; i < q->n; i++) {
        ec2_ids_add(&ids, ret[i].eni_id);
    }
    known_ids_store(ctx, q->kind, q->vpc_id, &ids);
    return 0;
}

int
known_ids_read_owners(struct ocf_ctx *ctx, const struct owners_query *q,
                      struct ec2_address_owner *ret, struct err *e)
{
    OCF_EC2_IDS struct ec2_ids known = {};
    struct deadline d = q->deadline;
    int rc = 0;

    if (strcmp(q->session->region, ctx->client.session.region) != 0) {
        return ec2_find_address_owners(q->session, q->vpc_id, q->addresses, q->n, ret, d, e);
    }
    /* Both kinds are read, because an address may have moved to any node since the last list. */
    known_ids_load(ctx, KNOWN_IDS_NODES, q->vpc_id, &known);
    known_ids_load(ctx, KNOWN_IDS_OWNERS, q->vpc_id, &known);
    if (known.n == 0 && ctx->list_error.code == 0) {
        return list_owners(ctx, q, d, ret, e);
    }
    /* Even without ids, a start that reads its tables by id goes on, with the recorded instances.
     */
    if (known.n == 0 || !known_ids_are_preferred(ctx)) {
        rc = list_owners(ctx, q, deadline_cap(d, q->session->attempt_ms), ret, e);
        if (rc == 0 || !give_up_list(ctx, e)) {
            return rc;
        }
    }
    ec2_ids_add(&known, q->own_eni_id);
    rc = ec2_find_address_owners_among(q->session, &known, q->addresses, q->n, ret, d, e);
    return end_read_by_id(ctx, rc, e);
}
