/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Fuzz the stored history of routes in the state directory. */
#include "tests/fuzz.h"

#include "vip/known_routes.h"

/* What is read is written so that the same is read again. */
static void
round_trip(const struct known_routes *k)
{
    OCF_BUF struct buf once = BUF_INIT(CACHE_ENTRY_MAX);
    OCF_BUF struct buf twice = BUF_INIT(CACHE_ENTRY_MAX);
    struct known_routes again = {.n = 0};

    FUZZ_CHECK(known_routes_format(k, &once) == 0);
    FUZZ_CHECK(known_routes_parse(buf_str(&once), &again) == 0 && again.n == k->n);
    FUZZ_CHECK(known_routes_format(&again, &twice) == 0);
    FUZZ_CHECK(strcmp(buf_str(&once), buf_str(&twice)) == 0);
    known_routes_done(&again);
}

/* A monitor that finds nothing misses all that it can read, when it is about one of the routes. */
static void
compare(const char *text, size_t len, const struct known_routes *k, struct buf *trace)
{
    OCF_FREE char *key = NULL;
    static const struct known_routes nothing = {.n = 0};
    struct known_routes_input look = {.found = &nothing};
    struct known_routes lost = {.n = 0};
    FAKE_INSTANCE ctx;

    fuzz_node(&ctx);
    key = ocf_key(&ctx, "known-routes");
    cache_put(&ctx.cache, key, text, len);
    if (k->n > 0) {
        look.destinations = &k->items[0].destination;
        look.n_destinations = 1;
    }
    known_routes_update(&ctx, &look, &lost);
    FUZZ_CHECK((lost.n > 0) == (k->n > 0) && lost.n <= k->n);
    fuzz_say(trace, "%zu\n", lost.n);
    known_routes_done(&lost);
    cache_drop(&ctx.cache, key);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    struct known_routes k = {.n = 0};

    if (len > CACHE_ENTRY_MAX) {
        return;
    }
    if (known_routes_parse(text, &k) == 0) {
        for (size_t i = 0; i < k.n; i++) {
            FUZZ_CHECK(region_name_is_valid(k.items[i].region) &&
                       resource_id_is(k.items[i].table_id, "rtb"));
            fuzz_say(trace, "%s %s ", k.items[i].region, k.items[i].table_id);
            fuzz_say_addr(trace, &k.items[i].destination);
        }
        round_trip(&k);
    }
    compare(text, strlen(text), &k, trace);
    known_routes_done(&k);
}
