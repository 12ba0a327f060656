/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Remember which routes led to this node, so that a monitor notices a route that somebody has
 * deleted. The callers read the current routes from AWS.
 */
#include "vip/known_routes.h"

#include "base/array.h"
#include "base/fields.h"

#include <stdio.h>

#define KEY "known-routes" /* never change this name, see base/state.h */

void
known_routes_done(struct known_routes *k)
{
    free(k->items);
    *k = (struct known_routes){0};
}

static bool
has(const struct known_routes *k, const struct known_routes_item *route)
{
    for (size_t i = 0; i < k->n; i++) {
        if (strcmp(k->items[i].table_id, route->table_id) == 0 &&
            strcmp(k->items[i].region, route->region) == 0 &&
            addr_equal(&k->items[i].destination, &route->destination)) {
            return true;
        }
    }
    return false;
}

static void
add(struct known_routes *k, const struct known_routes_item *route)
{
    if (!has(k, route)) {
        ARRAY_PUSH(&k->items, &k->n, route);
    }
}

void
known_routes_add(struct known_routes *k, const char *region, const char *table_id,
                 const struct addr *destination)
{
    struct known_routes_item route = {.destination = *destination};

    (void)snprintf(route.region, sizeof(route.region), "%s", region);
    (void)snprintf(route.table_id, sizeof(route.table_id), "%s", table_id);
    add(k, &route);
}

int
known_routes_format(const struct known_routes *k, struct buf *ret)
{
    for (size_t i = 0; i < k->n; i++) {
        TRY(buf_addf(ret, "%s %s %s\n", k->items[i].region, k->items[i].table_id,
                     CIDR_TEXT(&k->items[i].destination)));
    }
    return 0;
}

int
known_routes_parse(const char *text, struct known_routes *ret)
{
    struct known_routes found = {0};

    while (*text != '\0') {
        char f[FIELDS_MAX][FIELD_MAX];
        struct addr destination;

        if (fields_next_line(&text, f) != 3 || !region_name_is_valid(f[0]) ||
            !resource_id_is(f[1], "rtb") || !addr_parse_cidr(f[2], &destination)) {
            known_routes_done(&found);
            return -ERR_MALFORMED;
        }
        known_routes_add(&found, f[0], f[1], &destination);
    }
    *ret = found;
    return 0;
}

static bool
is_wanted(const struct known_routes_input *look, const struct known_routes_item *route)
{
    for (size_t i = 0; i < look->n_destinations; i++) {
        if (addr_equal(&look->destinations[i], &route->destination)) {
            return true;
        }
    }
    return false;
}

static bool
is_same_list(const struct known_routes *a, const struct known_routes *b)
{
    for (size_t i = 0; i < a->n; i++) {
        if (!has(b, &a->items[i])) {
            return false;
        }
    }
    return a->n == b->n;
}

void
known_routes_update(const struct ocf_ctx *ctx, const struct known_routes_input *look,
                    struct known_routes *ret_lost)
{
    bool begins = ctx->operation == OCF_OP_START || ctx->operation == OCF_OP_RELOAD;
    bool reports = ocf_is_active_monitor(ctx) || ctx->operation == OCF_OP_VALIDATE;
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_CLEANUP(known_routes_done) struct known_routes before = {0};
    OCF_CLEANUP(known_routes_done) struct known_routes now = {0};

    if (ocf_entry_get(ctx, KEY, &text)) {
        (void)!known_routes_parse(buf_str(&text), &before); /* a damaged list counts as empty */
    }
    for (size_t i = 0; i < look->found->n; i++) {
        add(&now, &look->found->items[i]);
    }
    for (size_t i = 0; i < before.n; i++) {
        const struct known_routes_item *route = &before.items[i];

        if (has(look->found, route) || !is_wanted(look, route)) {
            continue;
        }
        if (look->has_answered != NULL && !look->has_answered(route->region, look->arg)) {
            add(&now, route); /* the region was not read, so the route may still exist */
        } else if (reports) {
            add(&now, route);
            add(ret_lost, route);
        }
    }
    if ((ocf_is_active_monitor(ctx) || begins) && !is_same_list(&before, &now)) {
        buf_clear(&text);
        /* If the list is too long, `text` overflows, and ocf_entry_put() removes the entry. */
        (void)!known_routes_format(&now, &text);
        ocf_entry_put(ctx, KEY, &text);
    }
}

void
known_routes_drop(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}
