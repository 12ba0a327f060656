/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the cached region names and inventories in the state directory. */
#include "tests/fuzz.h"

#include "../region_cache.h"

#define REGION "ap-northeast-3"

static void
put(const struct ocf_ctx *ctx, const char *what, const char *text, size_t len)
{
    OCF_FREE char *key = nullptr;

    key = ocf_key(ctx, what);
    cache_put(&ctx->cache, key, text, len);
}

static void
say(const struct tgw_region *r, struct buf *trace)
{
    for (size_t i = 0; i < r->tgw_tables.n; i++) {
        fuzz_id(r->tgw_tables.tables[i].id, "tgw-rtb", false);
        fuzz_id(r->tgw_tables.tables[i].tgw_id, "tgw", false);
        FUZZ_CHECK(r->tgw_tables.tables[i].n_routes == 0);
        fuzz_say(trace, "%s %s\n", r->tgw_tables.tables[i].id, r->tgw_tables.tables[i].tgw_id);
    }
    for (size_t i = 0; i < r->n_attachments; i++) {
        const struct tgw_attachment *a = &r->attachments[i];

        fuzz_id(a->id, "tgw-attach", false);
        fuzz_id(a->tgw_id, "tgw", false);
        fuzz_id(a->table_id, "tgw-rtb", true);
        fuzz_id(a->resource_id, a->resource_id[0] == 'v' ? "vpc" : "tgw", true);
        fuzz_say(trace, "%s %s %s %s\n", a->id, a->tgw_id, a->resource_id, a->table_id);
    }
    for (size_t i = 0; i < r->n_peerings; i++) {
        for (size_t k = 0; k < 2; k++) {
            fuzz_id(r->peerings[i].tgw_id[k], "tgw", false);
            FUZZ_CHECK(region_name_is_valid(r->peerings[i].region[k]));
            fuzz_say(trace, "%s %s\n", r->peerings[i].tgw_id[k], r->peerings[i].region[k]);
        }
    }
}

static void
read_inventory(const struct ocf_ctx *ctx, struct buf *trace)
{
    OCF_BUF struct buf first = BUF_INIT(FUZZ_TRACE_MAX);
    OCF_BUF struct buf second = BUF_INIT(FUZZ_TRACE_MAX);
    struct tgw_region r = {.name = REGION};
    struct tgw_region again = {.name = REGION};

    region_cache_get(ctx, &r);
    if (r.inventory == TGW_INVENTORY_NONE) {
        FUZZ_CHECK(r.tgw_tables.n + r.n_attachments + r.n_peerings == 0);
        return;
    }
    say(&r, &first);
    region_cache_put(ctx, &r);
    region_cache_get(ctx, &again);
    FUZZ_CHECK(again.inventory == TGW_INVENTORY_CACHED);
    say(&again, &second);
    FUZZ_CHECK(strcmp(buf_str(&first), buf_str(&second)) == 0);
    FUZZ_CHECK(buf_adds(trace, buf_str(&first)) == 0);
    tgw_region_clear(&r);
    tgw_region_clear(&again);
}

static void
read_regions(const struct ocf_ctx *ctx, struct buf *trace)
{
    struct param_ids regions = region_cache_get_names(ctx);

    FUZZ_CHECK(regions.n <= REGIONS_MAX);
    for (size_t i = 0; i < regions.n; i++) {
        FUZZ_CHECK(region_name_is_valid(regions.items[i]));
        fuzz_say(trace, "%s\n", regions.items[i]);
    }
    region_cache_put_names(ctx, &regions);
    FUZZ_CHECK(region_cache_get_names(ctx).n == regions.n);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    FAKE_INSTANCE ctx;

    if (len > CACHE_ENTRY_MAX) {
        return;
    }
    fuzz_node(&ctx);
    put(&ctx, "tgw-inventory " REGION, text, len);
    put(&ctx, "tgw-regions", text, len);
    read_inventory(&ctx, trace);
    read_regions(&ctx, trace);
}
