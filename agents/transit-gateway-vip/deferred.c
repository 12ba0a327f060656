/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Keep the list of deferred writes, and store it on this node. lost_regions.c makes the writes. */
#include "deferred.h"

#include "base/array.h"
#include "base/fields.h"
#include "base/log.h"
#include "base/state.h"

#include <stdio.h>

/* Never change these strings, because the next release reads the stored list after an upgrade. */
#define KEY          "pending"
#define UNDISCOVERED "*"

void
deferred_done(struct deferred_writes *p)
{
    free(p->items);
    *p = (struct deferred_writes){};
}

bool
deferred_is_empty(const struct deferred_writes *p)
{
    return !p->undiscovered_regions && p->n == 0;
}

struct deferred_item
deferred_item(const char *region, const char *table_id, const struct addr *destination,
              const char *seen)
{
    struct deferred_item item = {.destination = *destination};

    (void)snprintf(item.region, sizeof(item.region), "%s", region);
    (void)snprintf(item.table_id, sizeof(item.table_id), "%s", table_id);
    (void)snprintf(item.seen, sizeof(item.seen), "%s", seen);
    return item;
}

const struct deferred_item *
deferred_find(const struct deferred_writes *p, const struct deferred_item *route)
{
    for (size_t i = 0; i < p->n; i++) {
        const struct deferred_item *item = &p->items[i];

        if (strcmp(item->region, route->region) == 0 &&
            (item->table_id[0] == '\0' || (strcmp(item->table_id, route->table_id) == 0 &&
                                           addr_equal(&item->destination, &route->destination)))) {
            return item;
        }
    }
    return nullptr;
}

void
deferred_add(struct deferred_writes *p, const struct deferred_item *item)
{
    if (deferred_find(p, item) == nullptr) {
        ARRAY_PUSH(&p->items, &p->n, item);
    }
}

void
deferred_add_region(struct deferred_writes *p, const char *region)
{
    struct deferred_item item = deferred_item(region, "", &(struct addr){}, "");

    deferred_add(p, &item);
}

bool
deferred_has_region(const struct deferred_writes *p, const char *region)
{
    for (size_t i = 0; i < p->n; i++) {
        if (strcmp(p->items[i].region, region) == 0) {
            return true;
        }
    }
    return false;
}

/* --- the file -------------------------------------------------------------------------------- */

/* Add the next line to the list. Returns false if the line is malformed. */
static bool
parse_line(const char **rest, struct deferred_writes *p)
{
    char f[FIELDS_MAX][FIELD_MAX];
    size_t n = fields_next_line(rest, f);
    struct addr destination;

    if (n == 1 && strcmp(f[0], UNDISCOVERED) == 0 && !p->undiscovered_regions) {
        p->undiscovered_regions = true;
    } else if (n == 1 && region_name_is_valid(f[0])) {
        deferred_add_region(p, f[0]);
    } else if (n == 4 && region_name_is_valid(f[0]) &&
               (resource_id_is(f[1], "rtb") || resource_id_is(f[1], "tgw-rtb")) &&
               addr_parse_cidr(f[2], &destination)) {
        struct deferred_item item = deferred_item(f[0], f[1], &destination, f[3]);

        deferred_add(p, &item);
    } else {
        return false;
    }
    return true;
}

struct deferred_writes
deferred_load(const struct ocf_ctx *ctx)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    struct deferred_writes found = {};
    struct err e = {};
    const char *rest = nullptr;

    if (state_has(&ctx->cache, key, &e) <= 0) {
        if (e.code < 0) {
            log_warning("cannot read the deferred writes: %s", e.text);
        }
        return found;
    }
    (void)cache_get(&ctx->cache, key, &text);
    for (rest = buf_str(&text); *rest != '\0';) {
        if (!parse_line(&rest, &found)) {
            deferred_done(&found);
            break;
        }
    }
    if (found.n == 0) {
        log_info("the stored deferred writes are unreadable: deferring all other regions");
        found.undiscovered_regions = true;
    }
    return found;
}

void
deferred_store(const struct ocf_ctx *ctx, const struct deferred_writes *p)
{
    OCF_FREE char *key = ocf_key(ctx, KEY);
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    struct err e = {};
    int rc = 0;

    buf_adds(&text, p->undiscovered_regions ? UNDISCOVERED "\n" : "");
    for (size_t i = 0; i < p->n; i++) {
        const struct deferred_item *item = &p->items[i];

        if (item->table_id[0] == '\0') {
            buf_addf(&text, "%s\n", item->region);
        } else {
            buf_addf(&text, "%s %s %s %s\n", item->region, item->table_id,
                     CIDR_TEXT(&item->destination), fields_word(item->seen));
        }
    }
    if (deferred_is_empty(p)) {
        rc = state_remove(&ctx->cache, key, &e);
    } else if (text.overflowed || state_store(&ctx->cache, key, text.data, text.len, &e) < 0) {
        /*
         * Fall back to an empty file, which means that all writes are deferred. Remove the old file
         * first, because state_touch() does not truncate it.
         */
        cache_drop(&ctx->cache, key);
        rc = state_touch(&ctx->cache, key, &e);
    }
    if (rc < 0) {
        ocf_warn(ctx, "deferred writes not stored", &e);
    }
}

void
deferred_drop(const struct ocf_ctx *ctx)
{
    ocf_entry_drop(ctx, KEY);
}
