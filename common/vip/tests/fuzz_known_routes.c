/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the stored history of routes in the state directory. */
#include "tests/fuzz.h"

#include "vip/known_routes.h"

/* A monitor that finds no route reports a loss only for routes that are in the stored list. */
static void
compare(const char *text, const struct addr *destination, const struct buf *readable,
        struct buf *trace)
{
    OCF_FREE char *key = nullptr;
    OCF_BUF struct buf lost = KNOWN_ROUTES_EMPTY;
    const struct known_routes_input in = {
        .found = &KNOWN_ROUTES_EMPTY, .destinations = destination, .n_destinations = 1};
    FAKE_INSTANCE ctx;

    fuzz_node(&ctx);
    key = ocf_key(&ctx, "known-routes");
    cache_put(&ctx.cache, key, text, strlen(text));
    known_routes_update(&ctx, &in, &lost);
    FUZZ_CHECK(lost.len <= readable->len);
    FUZZ_CHECK(lost.len > 0 || readable->len == 0 || strcmp(text, buf_str(readable)) != 0);
    fuzz_say(trace, "%s", buf_str(&lost));
    cache_drop(&ctx.cache, key);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    OCF_BUF struct buf readable = KNOWN_ROUTES_EMPTY;
    struct known_route r;
    struct addr last = {};

    if (len > CACHE_ENTRY_MAX) {
        return;
    }
    for (const char *rest = text; known_routes_next(&rest, &r);) {
        size_t start = readable.len;
        const char *line = nullptr;

        FUZZ_CHECK(region_name_is_valid(r.region) && resource_id_is(r.table_id, "rtb"));
        known_routes_add(&readable, r.region, r.table_id, &r.destination);
        last = r.destination;
        line = buf_str(&readable) + start;
        FUZZ_CHECK(known_routes_next(&line, &r) && addr_equal(&r.destination, &last));
    }
    compare(text, &last, &readable, trace);
}
