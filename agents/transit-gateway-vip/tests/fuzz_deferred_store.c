/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the deferred writes in the state directory. */
#include "tests/fuzz.h"

#include "../deferred.h"

static void
check_item(const struct deferred_writes *p, const struct deferred_item *item, struct buf *trace)
{
    FUZZ_CHECK(region_name_is_valid(item->region) && deferred_has_region(p, item->region));
    if (item->table_id[0] == '\0') {
        fuzz_say(trace, "%s\n", item->region);
        return;
    }
    FUZZ_CHECK(resource_id_is(item->table_id, "rtb") || resource_id_is(item->table_id, "tgw-rtb"));
    FUZZ_CHECK(strpbrk(item->seen, " \n") == nullptr);
    FUZZ_CHECK(deferred_find(p, item) == item);
    fuzz_say(trace, "%s %s %s ", item->region, item->table_id, item->seen);
    fuzz_say_addr(trace, &item->destination);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_BUF struct buf file = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf once = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf twice = BUF_INIT(CACHE_ENTRY_MAX);
    struct deferred_writes p;
    struct deferred_writes again;
    FAKE_INSTANCE ctx;

    fuzz_node(&ctx);
    if (buf_add(&file, text, len) < 0) {
        return;
    }
    ocf_entry_put(&ctx, "pending", &file);
    p = deferred_load(&ctx);
    FUZZ_CHECK(!deferred_is_empty(&p));
    for (size_t i = 0; i < p.n; i++) {
        check_item(&p, &p.items[i], trace);
    }
    fuzz_say(trace, "%d %zu\n", p.undiscovered_regions, p.n);

    /* Storing and loading the list again changes nothing. */
    deferred_store(&ctx, &p);
    FUZZ_CHECK(ocf_entry_get(&ctx, "pending", &once));
    again = deferred_load(&ctx);
    FUZZ_CHECK(p.undiscovered_regions == again.undiscovered_regions && p.n == again.n);
    deferred_store(&ctx, &again);
    FUZZ_CHECK(ocf_entry_get(&ctx, "pending", &twice));
    FUZZ_CHECK(strcmp(buf_str(&once), buf_str(&twice)) == 0);
    deferred_done(&p);
    deferred_done(&again);

    deferred_drop(&ctx);
    p = deferred_load(&ctx);
    FUZZ_CHECK(deferred_is_empty(&p));
}
