/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Remember which routes led to this node, so that a monitor notices a route that somebody has
 * deleted. The callers read the routes.
 */
#include "vip/route_history.h"

#include "base/array.h"
#include "base/fields.h"

#include <stdio.h>
#include <string.h>

#define KEY "known-routes" /* never change this name, see base/state.h */

void
route_history_done(struct route_history *k)
{
    free(k->items);
    *k = (struct route_history){0};
}

static bool
is_same(const struct route_history_item *a, const struct route_history_item *b)
{
    return strcmp(a->region, b->region) == 0 && strcmp(a->table_id, b->table_id) == 0 &&
           addr_equal(&a->destination, &b->destination);
}

static bool
has(const struct route_history *k, const struct route_history_item *route)
{
    for (size_t i = 0; i < k->n; i++) {
        if (is_same(&k->items[i], route)) {
            return true;
        }
    }
    return false;
}

static int
add(struct route_history *k, const struct route_history_item *route)
{
    return has(k, route) ? 0 : ARRAY_ADD(&k->items, &k->n, SIZE_MAX, route);
}

int
route_history_add(struct route_history *k, const char *region, const char *table_id,
                  const struct addr *destination)
{
    struct route_history_item route = {.destination = *destination};

    (void)snprintf(route.region, sizeof(route.region), "%s", region);
    (void)snprintf(route.table_id, sizeof(route.table_id), "%s", table_id);
    return add(k, &route);
}

int
route_history_format(const struct route_history *k, struct buf *ret)
{
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < k->n; i++) {
        char text[ADDR_TEXT_MAX];

        rc = buf_addf(ret, "%s %s %s\n", k->items[i].region, k->items[i].table_id,
                      addr_cidr_text(&k->items[i].destination, text));
    }
    return rc;
}

int
route_history_parse(const char *text, struct route_history *ret)
{
    struct route_history found = {0};
    int rc = 0;

    while (rc == 0 && *text != '\0') {
        char f[FIELDS_MAX][FIELD_MAX];
        struct addr destination;
        bool fits = fields_next_line(&text, f) == 3 && region_name_is_valid(f[0]) &&
                    resource_id_is(f[1], "rtb") && addr_parse_cidr(f[2], &destination);

        rc = fits ? route_history_add(&found, f[0], f[1], &destination) : -ERR_MALFORMED;
    }
    if (rc < 0) {
        route_history_done(&found);
        return rc;
    }
    *ret = found;
    return 0;
}

/* Read the list. The result is an empty list if the file is missing or damaged. */
static int
load(const struct ocf_ctx *ctx, const char *key, struct route_history *ret)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    int rc = cache_get(&ctx->cache, key, &text) ? route_history_parse(buf_str(&text), ret) : 0;

    return rc == -ERR_NOMEM ? rc : 0;
}

static void
store(const struct ocf_ctx *ctx, const char *key, const struct route_history *k)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);

    if (route_history_format(k, &text) == 0) {
        cache_put(&ctx->cache, key, text.data, text.len);
    } else {
        cache_drop(&ctx->cache, key); /* the list is too long for a file */
    }
}

static bool
is_wanted(const struct route_history_input *look, const struct route_history_item *route)
{
    for (size_t i = 0; i < look->n_destinations; i++) {
        if (addr_equal(&look->destinations[i], &route->destination)) {
            return true;
        }
    }
    return false;
}

/*
 * Find the wanted routes of the old list that do not exist any more. If `misses` is true, add these
 * routes to `lost`, and keep them in the list. The list also keeps the routes of a region that did
 * not answer, but these routes do not count as lost.
 */
static int
sort(const struct route_history_input *look, const struct route_history *before, bool misses,
     struct route_history *now, struct route_history *lost)
{
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < before->n; i++) {
        const struct route_history_item *route = &before->items[i];
        bool answered = look->has_answered == NULL || look->has_answered(route->region, look->arg);

        if (has(look->found, route) || !is_wanted(look, route)) {
            continue;
        }
        rc = answered && misses ? add(lost, route) : 0;
        rc = rc == 0 && (misses || !answered) ? add(now, route) : rc;
    }
    return rc;
}

static bool
is_same_list(const struct route_history *a, const struct route_history *b)
{
    for (size_t i = 0; i < a->n; i++) {
        if (!has(b, &a->items[i])) {
            return false;
        }
    }
    return a->n == b->n;
}

int
route_history_update(const struct ocf_ctx *ctx, const struct route_history_input *look,
                     struct route_history *ret_lost)
{
    bool monitors = ocf_is_active_monitor(ctx);
    bool begins = ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD;
    bool misses = monitors || ctx->operation == OCF_OP_VALIDATE;
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);
    OCF_CLEANUP(route_history_done) struct route_history before = {0};
    OCF_CLEANUP(route_history_done) struct route_history now = {0};
    struct route_history lost = {0};
    int rc = ocf_key(ctx, KEY, &key, NULL);

    rc = rc < 0 ? rc : load(ctx, buf_str(&key), &before);
    for (size_t i = 0; rc == 0 && i < look->found->n; i++) {
        rc = add(&now, &look->found->items[i]);
    }
    rc = rc < 0 ? rc : sort(look, &before, misses, &now, &lost);
    if (rc < 0) {
        route_history_done(&lost);
        return rc;
    }
    if ((monitors || begins) && !is_same_list(&before, &now)) {
        store(ctx, buf_str(&key), &now);
    }
    *ret_lost = lost;
    return 0;
}

void
route_history_drop(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf key = BUF_INIT(OCF_KEY_MAX);

    if (ocf_key(ctx, KEY, &key, NULL) == 0) {
        cache_drop(&ctx->cache, buf_str(&key));
    }
}
