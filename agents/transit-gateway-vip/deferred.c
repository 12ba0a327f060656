/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keep a list of the route changes in other regions that could not be made yet, and store it on
 * this node. takeover.c makes these changes later.
 */
#include "deferred.h"

#include "base/array.h"
#include "base/fields.h"
#include "base/log.h"
#include "base/state.h"
#include "regions.h"

#include <stdio.h>
#include <string.h>

/* Never change KEY and UNDISCOVERED: later versions read the stored list, see base/state.h. */
#define KEY          "pending"
#define UNDISCOVERED "*"

/* --- the list -------------------------------------------------------------------------------- */

void
deferred_done(struct deferred_writes *p)
{
    free(p->items);
    *p = (struct deferred_writes){0};
}

bool
deferred_is_empty(const struct deferred_writes *p)
{
    return !p->all_regions && p->n == 0;
}

static bool
is_whole_region(const struct deferred_item *item)
{
    return item->table_id[0] == '\0';
}

int
deferred_add(struct deferred_writes *p, const struct deferred_item *item)
{
    for (size_t i = 0; i < p->n; i++) {
        const struct deferred_item *known = &p->items[i];

        if (strcmp(known->region, item->region) == 0 &&
            (is_whole_region(known) || (strcmp(known->table_id, item->table_id) == 0 &&
                                        addr_equal(&known->destination, &item->destination)))) {
            return 0;
        }
    }
    return ARRAY_ADD(&p->items, &p->n, SIZE_MAX, item);
}

int
deferred_add_region(struct deferred_writes *p, const char *region)
{
    struct deferred_item item = {.table_id = ""};

    (void)snprintf(item.region, sizeof(item.region), "%s", region);
    return deferred_add(p, &item);
}

bool
deferred_has_region(const struct deferred_writes *p, const char *region)
{
    for (size_t i = 0; i < p->n; i++) {
        if (strcmp(p->items[i].region, region) == 0) {
            return true;
        }
    }
    return p->all_regions;
}

enum deferred_route
deferred_check(const struct deferred_writes *p, const char *region, const char *table_id,
               const struct addr *destination, const char *target)
{
    for (size_t i = 0; i < p->n; i++) {
        const struct deferred_item *item = &p->items[i];

        if (strcmp(item->region, region) != 0) {
            continue;
        }
        if (is_whole_region(item)) {
            return DEFERRED_UNCHANGED;
        }
        if (strcmp(item->table_id, table_id) == 0 && addr_equal(&item->destination, destination)) {
            return strcmp(item->seen, target) == 0 ? DEFERRED_UNCHANGED : DEFERRED_CHANGED;
        }
    }
    return p->all_regions ? DEFERRED_UNCHANGED : DEFERRED_NONE;
}

/* --- on-disk format -------------------------------------------------------------------------- */

int
deferred_format(const struct deferred_writes *p, struct buf *ret)
{
    int rc = p->undiscovered_regions && p->n > 0 ? buf_adds(ret, UNDISCOVERED "\n") : 0;

    for (size_t i = 0; rc == 0 && i < p->n; i++) {
        const struct deferred_item *item = &p->items[i];
        char text[ADDR_TEXT_MAX];

        rc = is_whole_region(item)
                 ? buf_addf(ret, "%s\n", item->region)
                 : buf_addf(ret, "%s %s %s %s\n", item->region, item->table_id,
                            addr_cidr_text(&item->destination, text), fields_word(item->seen));
    }
    return rc;
}

static bool
read_item(char fields[FIELDS_MAX][FIELD_MAX], size_t n, struct deferred_item *ret)
{
    bool whole = n == 1;

    if ((!whole && n != 4) || !region_name_is_valid(fields[0])) {
        return false;
    }
    *ret = (struct deferred_item){0};
    (void)snprintf(ret->region, sizeof(ret->region), "%s", fields[0]);
    if (whole) {
        return true;
    }
    (void)snprintf(ret->table_id, sizeof(ret->table_id), "%s", fields[1]);
    (void)snprintf(ret->seen, sizeof(ret->seen), "%s", fields[3]);
    return (resource_id_is(fields[1], "rtb") || resource_id_is(fields[1], "tgw-rtb")) &&
           addr_parse_cidr(fields[2], &ret->destination);
}

int
deferred_parse(const char *text, struct deferred_writes *ret)
{
    struct deferred_writes found = {0};
    int rc = *text == '\0' ? -ERR_MALFORMED : 0;

    while (rc == 0 && *text != '\0') {
        char fields[FIELDS_MAX][FIELD_MAX];
        struct deferred_item item;
        size_t n = fields_next_line(&text, fields);

        if (n == 1 && strcmp(fields[0], UNDISCOVERED) == 0 && !found.undiscovered_regions) {
            found.undiscovered_regions = true;
            continue;
        }
        rc = n > 0 && read_item(fields, n, &item) ? deferred_add(&found, &item) : -ERR_MALFORMED;
    }
    rc = rc == 0 && found.n == 0 ? -ERR_MALFORMED : rc;
    if (rc < 0) {
        deferred_done(&found);
        return rc;
    }
    *ret = found;
    return 0;
}

/* --- the node's state directory -------------------------------------------------------------- */

int
deferred_load(const struct ocf_ctx *ctx, struct deferred_writes *ret, struct err *e)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    int rc = ocf_key(ctx, KEY, &key, e);

    rc = rc < 0 ? rc : state_has(&ctx->cache, buf_str(&key), e);
    if (rc <= 0) {
        *ret = (struct deferred_writes){0};
        return rc;
    }
    (void)cache_get(&ctx->cache, buf_str(&key), &text);
    rc = deferred_parse(buf_str(&text), ret);
    if (rc == -ERR_MALFORMED) {
        log_info("the stored deferred writes are unreadable: deferring all other regions");
        *ret = (struct deferred_writes){.all_regions = true};
        return 0;
    }
    return rc < 0 ? err_of(e, rc) : 0;
}

int
deferred_store(const struct ocf_ctx *ctx, const struct deferred_writes *p, struct err *e)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    int rc = ocf_key(ctx, KEY, &key, e);

    if (rc < 0 || deferred_is_empty(p)) {
        return rc < 0 ? rc : state_remove(&ctx->cache, buf_str(&key), e);
    }
    if (!p->all_regions && deferred_format(p, &text) == 0 &&
        state_store(&ctx->cache, buf_str(&key), text.data, text.len, e) == 0) {
        return 0;
    }
    cache_drop(&ctx->cache, buf_str(&key)); /* state_touch() would keep the old content */
    return state_touch(&ctx->cache, buf_str(&key), e);
}

void
deferred_drop(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);

    if (ocf_key(ctx, KEY, &key, NULL) == 0) {
        cache_drop(&ctx->cache, buf_str(&key));
    }
}

/* --- the plan -------------------------------------------------------------------------------- */

static int
defer_route(struct deferred_writes *deferred, const struct takeover_plan_change *c)
{
    struct deferred_item item = {.destination = c->destination};

    (void)snprintf(item.region, sizeof(item.region), "%s", c->region);
    (void)snprintf(item.table_id, sizeof(item.table_id), "%s", c->table_id);
    (void)snprintf(item.seen, sizeof(item.seen), "%s", c->seen);
    return deferred_add(deferred, &item);
}

/*
 * Defer the writes to a region in which the changes could not be planned. If the region has
 * deferred writes from before, keep only these writes. Otherwise defer the writes to all routes of
 * the region.
 */
static int
defer_region(struct deferred_writes *deferred, const struct deferred_writes *before,
             const char *region)
{
    int rc = 0;

    if (before->all_regions || !deferred_has_region(before, region)) {
        return deferred_add_region(deferred, region);
    }
    for (size_t i = 0; rc == 0 && i < before->n; i++) {
        if (strcmp(before->items[i].region, region) == 0) {
            rc = deferred_add(deferred, &before->items[i]);
        }
    }
    return rc;
}

/*
 * Whether the plan may lack changes in a region, because this region or another region did not
 * answer.
 */
static bool
is_undecided(const struct takeover *t, size_t region)
{
    return !t->regions[region].answered || t->plan.regions[region].n_unknown > 0;
}

void
deferred_update(const struct ocf_ctx *ctx, struct takeover *t)
{
    static const struct deferred_writes nothing = {.n = 0};
    const struct deferred_writes *before = ctx->operation == OCF_OP_START ? &nothing : &t->deferred;
    /*
     * If a region did not answer, a monitor keeps the old deferred writes, but defers no new ones.
     */
    bool adds_regions = ctx->operation != OCF_OP_MONITOR;
    bool undiscovered_regions = adds_regions || before->undiscovered_regions || before->all_regions;
    struct deferred_writes deferred = {.undiscovered_regions =
                                           t->named_regions.n == 0 && undiscovered_regions};
    bool any_unreachable = false;
    struct err e = {0};
    int rc = 0;

    for (size_t i = 1; rc == 0 && i < t->n_regions; i++) {
        const char *name = t->regions[i].name;

        if (is_undecided(t, i) && (adds_regions || deferred_has_region(before, name))) {
            rc = defer_region(&deferred, before, name);
            any_unreachable |= !t->regions[i].answered;
        }
    }
    deferred.undiscovered_regions = deferred.undiscovered_regions && any_unreachable;
    for (size_t i = 0; rc == 0 && i < t->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &t->plan.changes[i];

        if (c->error.code < 0 && strcmp(c->region, t->regions[0].name) != 0) {
            rc = defer_route(&deferred, c);
        }
    }
    rc = rc < 0 ? err_of(&e, rc) : deferred_store(ctx, &deferred, &e);
    if (rc < 0) {
        ocf_warn(ctx, "deferred writes not stored", &e);
    }
    deferred_done(&t->deferred);
    t->deferred = deferred;
}

const struct takeover_plan_change *
deferred_first_failed(const struct takeover *t, size_t region)
{
    for (size_t i = 0; i < t->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &t->plan.changes[i];

        if (c->error.code < 0 && !c->rewrite && strcmp(c->region, t->regions[region].name) == 0) {
            return c;
        }
    }
    return NULL;
}

/* Find the first problem of a region. Returns NULL if the region has no problem. */
static const struct takeover_plan_problem *
first_problem(const struct takeover *t, size_t region)
{
    for (size_t i = 0; i < t->plan.n_problems; i++) {
        if (strcmp(t->plan.problems[i].region, t->regions[region].name) == 0) {
            return &t->plan.problems[i];
        }
    }
    return NULL;
}

void
deferred_warn(const struct ocf_ctx *ctx, const struct takeover *t)
{
    for (size_t i = 0; i < t->n_regions; i++) {
        const struct tgw_region *r = &t->regions[i];
        const struct takeover_plan_change *failed = deferred_first_failed(t, i);
        const struct takeover_plan_problem *problem = first_problem(t, i);
        char prefix[TGW_REGION_MAX + AWS_ID_MAX + 32];
        struct err e = {0};

        if (!r->answered) {
            (void)snprintf(prefix, sizeof(prefix), "%s not updated", r->name);
            ocf_warn(ctx, prefix, &r->error);
        } else if (failed != NULL) {
            (void)snprintf(prefix, sizeof(prefix), "%s not updated: %s", r->name, failed->table_id);
            ocf_warn(ctx, prefix, &failed->error);
        } else if (problem != NULL) {
            (void)err_set(&e, ERR_PARAM, "%s", problem->text);
            ocf_warn(ctx, r->name, &e);
        }
    }
}

void
deferred_filter_plan(struct takeover *t)
{
    size_t n = 0;

    for (size_t i = 0; i < t->plan.n_changes; i++) {
        const struct takeover_plan_change *c = &t->plan.changes[i];
        enum deferred_route result =
            deferred_check(&t->deferred, c->region, c->table_id, &c->destination, c->seen);

        if (result == DEFERRED_UNCHANGED) {
            t->plan.changes[n++] = *c;
        } else if (result == DEFERRED_CHANGED) {
            log_notice("%s: deferred write of %s dropped: the route was changed since", c->region,
                       c->table_id);
        }
    }
    t->plan.n_changes = n;
}
