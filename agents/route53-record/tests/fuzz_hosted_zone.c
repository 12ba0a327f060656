/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Fuzz the search for hosted zones by name. The first two pieces of the input are the cached ids of
 * the private and the public zone. The others are answers of Route 53.
 */
#include "tests/fuzz.h"

#include "../record.h"

FUZZ_XML_MUTATOR

#define NAME "corp.example."
/* Without profile, credentials_file and endpoint_url. */
#define KEY(visibility) "route53-zone\n" visibility "\n" NAME "\n\n\n"

static const char *const keys[ZONES_PER_NAME] = {KEY("private"), KEY("public")};

/* The ids must be valid, and a second search must find the same in the cache. */
static void
check_ids(struct ocf_ctx *ctx, struct buf *trace)
{
    const struct record *r = ctx->params;
    char ids[ZONES_PER_NAME][ROUTE53_ID_MAX];
    struct err e = {};

    for (size_t i = 0; i < ZONES_PER_NAME; i++) {
        FUZZ_CHECK(route53_id(r->zones[i].id, ids[i]) && strcmp(r->zones[i].id, ids[i]) == 0);
        fuzz_word(ids[i]);
        fuzz_say(trace, "%s\n", ids[i]);
    }
    (void)fuzz_answers("-TLS", strlen("-TLS"));
    FUZZ_CHECK(hosted_zone_find(ctx, false, &e) == 0);
    FUZZ_CHECK(strcmp(r->zones[0].id, ids[0]) == 0 && strcmp(r->zones[1].id, ids[1]) == 0);
}

void
fuzz_run(const char *text, size_t len, struct buf *trace)
{
    struct record r = {.name = NAME, .zone = NAME, .visibility = ZONE_BOTH, .interface = FAKE_LINK};
    const char *rest = text;
    size_t rest_len = len;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fuzz_node(&ctx);
    ctx.params = &r;
    FUZZ_CHECK(record_parse_names(&r, &e) == 0);
    for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
        const char *piece = nullptr;
        size_t piece_len = 0;

        if (fuzz_next_piece(&rest, &rest_len, &piece, &piece_len) && piece_len > 0) {
            cache_put(&ctx.cache, keys[i], piece, piece_len);
        }
    }
    (void)fuzz_answers(rest == nullptr ? "" : rest, rest_len);
    if (hosted_zone_find(&ctx, false, &e) == 0) {
        check_ids(&ctx, trace);
    } else {
        fuzz_error(trace, e.code, &e);
    }
}
