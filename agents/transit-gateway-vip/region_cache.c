/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Cache the names of the regions, and their Transit Gateway route tables, attachments and peerings,
 * on this node. regions.c decides when to use the cache.
 */
#include "region_cache.h"

#include "base/array.h"
#include "base/fields.h"
#include "vip/known_ids.h"

#include <stdio.h>

/*
 * Never change these formats, because the next release reads the entries after an upgrade. The
 * entry "tgw-regions" has one region name on each line. The entry "tgw-inventory REGION" has lines
 * of these kinds:
 *
 *   at MS                              first line: time of the read, in ms of the monotonic clock
 *   table ID TGW                       a TGW route table
 *   attachment ID TGW RESOURCE TABLE   an attachment; RESOURCE is "-" if it is neither a VPC nor a
 *                                      TGW; TABLE is "-" if the attachment has no route table
 *   peering TGW REGION TGW REGION      a peering: its two TGWs, each with its region
 */
#define REGIONS_KEY "tgw-regions"

/* The kinds of known ids. */
#define VPC_TABLES  "tables"
#define TGW_TABLES  "tgw-tables"
#define ATTACHMENTS "attachments"
#define PEERINGS    "peerings"

static const char *
inventory_key(const struct tgw_region *r, char out[FIELD_MAX])
{
    (void)snprintf(out, FIELD_MAX, "tgw-inventory %s", r->name);
    return out;
}

#define INVENTORY_KEY(r) inventory_key((r), (char[FIELD_MAX]){""})

static bool
copy_id(const char *word, const char *prefix, char ret[AWS_ID_MAX])
{
    return resource_id_is(word, prefix) && snprintf(ret, AWS_ID_MAX, "%s", word) > 0;
}

static bool
copy_region(const char *word, char ret[AWS_REGION_MAX])
{
    return region_name_is_valid(word) && snprintf(ret, AWS_REGION_MAX, "%s", word) > 0;
}

static bool
parse_attachment(char f[FIELDS_MAX][FIELD_MAX], struct tgw_attachment *ret)
{
    return copy_id(f[1], "tgw-attach", ret->id) && copy_id(f[2], "tgw", ret->tgw_id) &&
           (f[3][0] == '\0' || copy_id(f[3], "vpc", ret->resource_id) ||
            copy_id(f[3], "tgw", ret->resource_id)) &&
           (f[4][0] == '\0' || copy_id(f[4], "tgw-rtb", ret->table_id));
}

/* Add the next line of an inventory to a region. Returns false if the line is malformed. */
static bool
parse_line(const char **rest, struct tgw_region *r)
{
    char f[FIELDS_MAX][FIELD_MAX];
    size_t n = fields_next_line(rest, f);
    struct ec2_route_table t = {};
    struct tgw_attachment a = {};
    struct tgw_peering p = {};

    if (n == 3 && strcmp(f[0], "table") == 0 && copy_id(f[1], "tgw-rtb", t.id) &&
        copy_id(f[2], "tgw", t.tgw_id)) {
        ARRAY_PUSH(&r->tgw_tables.tables, &r->tgw_tables.n, &t);
    } else if (n == 5 && strcmp(f[0], "attachment") == 0 && parse_attachment(f, &a)) {
        ARRAY_PUSH(&r->attachments, &r->n_attachments, &a);
    } else if (n == 5 && strcmp(f[0], "peering") == 0 && copy_id(f[1], "tgw", p.tgw_id[0]) &&
               copy_region(f[2], p.region[0]) && copy_id(f[3], "tgw", p.tgw_id[1]) &&
               copy_region(f[4], p.region[1])) {
        ARRAY_PUSH(&r->peerings, &r->n_peerings, &p);
    } else {
        return false;
    }
    return true;
}

void
region_cache_get(const struct ocf_ctx *ctx, struct tgw_region *r)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    const char *rest = ocf_entry_get(ctx, INVENTORY_KEY(r), &text) ? buf_str(&text) : "";
    uint64_t now_ms = deadline_now_ms(ctx->deadline);
    uint64_t at_ms = 0;
    char f[FIELDS_MAX][FIELD_MAX];

    if (fields_next_line(&rest, f) != 2 || strcmp(f[0], "at") != 0 || !parse_number(f[1], &at_ms) ||
        at_ms > now_ms || now_ms - at_ms >= REGION_CACHE_MAX_AGE_MS) {
        return;
    }
    while (*rest != '\0') {
        if (!parse_line(&rest, r)) {
            tgw_region_clear(r);
            return;
        }
    }
    r->inventory = TGW_INVENTORY_CACHED;
}

void
region_cache_put(const struct ocf_ctx *ctx, const struct tgw_region *r)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);

    buf_addf(&text, "at %llu\n", (unsigned long long)deadline_now_ms(ctx->deadline));
    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        const struct ec2_route_table *t = &r->tgw_tables.tables[i];

        buf_addf(&text, "table %s %s\n", t->id, t->tgw_id);
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];

        buf_addf(&text, "attachment %s %s %s %s\n", a->id, a->tgw_id, fields_word(a->resource_id),
                 fields_word(a->table_id));
    }
    for (size_t i = 0; i < r->n_peerings; i++) {
        const struct tgw_peering *p = &r->peerings[i];

        buf_addf(&text, "peering %s %s %s %s\n", p->tgw_id[0], p->region[0], p->tgw_id[1],
                 p->region[1]);
    }
    ocf_entry_put(ctx, INVENTORY_KEY(r), &text);
}

void
region_cache_drop(const struct ocf_ctx *ctx, const struct tgw_region *r)
{
    ocf_entry_drop(ctx, INVENTORY_KEY(r));
}

void
region_cache_put_ids(const struct ocf_ctx *ctx, const struct tgw_region *r)
{
    OCF_EC2_IDS struct ec2_ids attachments = {};
    OCF_EC2_IDS struct ec2_ids peerings = {};

    if (r->inventory == TGW_INVENTORY_NEW) {
        for (size_t i = 0; i < r->n_attachments; i++) {
            ec2_ids_add(&attachments, r->attachments[i].id);
            if (resource_id_is(r->attachments[i].resource_id, "tgw")) {
                ec2_ids_add(&peerings, r->attachments[i].id);
            }
        }
        known_ids_store(ctx, ATTACHMENTS, r->name, &attachments);
        known_ids_store(ctx, PEERINGS, r->name, &peerings);
        known_ids_store_tables(ctx, TGW_TABLES, r->name, &r->tgw_tables);
    }
    known_ids_store_tables(ctx, VPC_TABLES, r->name, &r->vpc_tables);
}

bool
region_cache_get_ids(const struct ocf_ctx *ctx, const char *region, struct tgw_ids *ret)
{
    known_ids_load(ctx, VPC_TABLES, region, &ret->vpc_tables);
    known_ids_load(ctx, TGW_TABLES, region, &ret->tgw_tables);
    known_ids_load(ctx, ATTACHMENTS, region, &ret->attachments);
    known_ids_load(ctx, PEERINGS, region, &ret->peerings);
    return ret->vpc_tables.n + ret->tgw_tables.n > 0;
}

void
region_cache_ids_done(struct tgw_ids *ids)
{
    ec2_ids_done(&ids->vpc_tables);
    ec2_ids_done(&ids->tgw_tables);
    ec2_ids_done(&ids->attachments);
    ec2_ids_done(&ids->peerings);
}

struct param_ids
region_cache_get_names(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);
    const char *rest = ocf_entry_get(ctx, REGIONS_KEY, &text) ? buf_str(&text) : "";
    struct param_ids found = {.n = 0};
    char f[FIELDS_MAX][FIELD_MAX];

    while (*rest != '\0' && found.n < REGIONS_MAX) {
        if (fields_next_line(&rest, f) != 1 || !copy_region(f[0], found.items[found.n++])) {
            return (struct param_ids){.n = 0};
        }
    }
    return found;
}

void
region_cache_put_names(const struct ocf_ctx *ctx, const struct param_ids *regions)
{
    OCF_BUF struct buf text = BUF_INIT(CACHE_ENTRY_MAX);

    for (size_t i = 0; i < regions->n; i++) {
        buf_addf(&text, "%s\n", regions->items[i]);
    }
    ocf_entry_put(ctx, REGIONS_KEY, &text);
}
