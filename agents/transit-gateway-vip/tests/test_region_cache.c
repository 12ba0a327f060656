/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../region_cache.h"

#define OSAKA "ap-northeast-3"
#define KEY   "tgw-inventory " OSAKA

/* A TGW with two tables, a VPC, a peering with Tokyo and a VPN, as all releases write it. */
#define INVENTORY                                                                                  \
    "at 1000\n"                                                                                    \
    "table tgw-rtb-0000000a tgw-0000000a\n"                                                        \
    "table tgw-rtb-0000000b tgw-0000000a\n"                                                        \
    "attachment tgw-attach-0000000a tgw-0000000a vpc-0000000a tgw-rtb-0000000a\n"                  \
    "attachment tgw-attach-0000000b tgw-0000000a tgw-0000000b -\n"                                 \
    "attachment tgw-attach-0000000c tgw-0000000a - -\n"                                            \
    "peering tgw-0000000b ap-northeast-1 tgw-0000000a " OSAKA "\n"

static void
put(const struct ocf_ctx *ctx, const char *what, const char *content)
{
    OCF_BUF struct buf text = BUF_INIT(4096);

    buf_adds(&text, content);
    ocf_entry_put(ctx, what, &text);
}

static bool
is_cached(const struct ocf_ctx *ctx, const char *name)
{
    OCF_CLEANUP(tgw_region_clear) struct tgw_region r = {.name = ""};

    (void)snprintf(r.name, sizeof(r.name), "%s", name);
    region_cache_get(ctx, &r);
    assert_true(r.inventory == TGW_INVENTORY_CACHED ||
                r.tgw_tables.n + r.n_attachments + r.n_peerings == 0);
    return r.inventory == TGW_INVENTORY_CACHED;
}

static void
region_cache_get_put_keep_the_format(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(tgw_region_clear) struct tgw_region r = {.name = OSAKA};
    OCF_BUF struct buf text = BUF_INIT(4096);
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    f->mono_ms = 1000;
    put(&ctx, KEY, INVENTORY);
    region_cache_get(&ctx, &r);
    assert_false(r.answered);
    assert_int_equal(r.n_attachments, 3);
    assert_string_equal(r.attachments[2].resource_id, "");
    region_cache_drop(&ctx, &r);
    assert_false(is_cached(&ctx, OSAKA));
    region_cache_put(&ctx, &r);
    assert_true(ocf_entry_get(&ctx, KEY, &text));
    assert_string_equal(buf_str(&text), INVENTORY);
    assert_false(is_cached(&ctx, "ap-northeast-1"));
    ctx.instance = "vip2"; /* it may use another IAM role */
    assert_false(is_cached(&ctx, OSAKA));
}

static void
region_cache_get_expires_after_five_minutes(void **state)
{
    static const struct {
        uint64_t now_ms;
        bool cached;
    } cases[] = {
        {1000, true},
        {1000 + REGION_CACHE_MAX_AGE_MS - 1, true},
        {1000 + REGION_CACHE_MAX_AGE_MS, false},
        {999, false}, /* the clock starts again after a boot */
    };
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    put(&ctx, KEY, INVENTORY);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        f->mono_ms = cases[i].now_ms;
        assert_int_equal(is_cached(&ctx, OSAKA), cases[i].cached);
    }
}

static void
region_cache_get_misses_for_malformed_entries(void **state)
{
    static const char *const bad[] = {
        "",
        "at\n",
        "at 0\ntable tgw-rtb-0000000a tgw-0000000a\nnonsense\n",
        "at x\n",
        "at 0 0\n",
        "at 0\nat 0\n",
        "at 0\ntable tgw-rtb-0000000a\n",
        "at 0\ntable rtb-0000000a tgw-0000000a\n",
        "at 0\ntable tgw-rtb-0000000a vpc-0000000a\n",
        "at 0\ntable tgw-rtb-0000000a tgw-0000000a",
        "at 0\nattachment tgw-attach-0000000a tgw-0000000a vpc-0000000a\n",
        "at 0\nattachment vpc-0000000a tgw-0000000a vpc-0000000a -\n",
        "at 0\nattachment tgw-attach-0000000a tgw-0000000a vpc-0000000a rtb-0000000a\n",
        "at 0\nattachment tgw-attach-0000000a tgw-0000000a vpn-0000000a -\n",
        "at 0\npeering tgw-0000000a tokyo tgw-0000000b " OSAKA "\n",
        "at 0\npeering - " OSAKA " tgw-0000000b " OSAKA "\n",
        "at 0\ntable tgw-rtb-0000000a "
        "tgw-00000000000000000000000000000000000000000000000000000000000\n",
    };
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    f->mono_ms = 0;
    put(&ctx, KEY, "at 0\n");
    assert_true(is_cached(&ctx, OSAKA));
    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        put(&ctx, KEY, bad[i]);
        assert_false(is_cached(&ctx, OSAKA));
    }
}

static void
region_cache_put_and_get_names(void **state)
{
    static const struct param_ids two = {.items = {OSAKA, "ap-southeast-1"}, .n = 2};
    OCF_BUF struct buf too_many = BUF_INIT(4096);
    struct param_ids found;
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(region_cache_get_names(&ctx).n, 0);
    region_cache_put_names(&ctx, &two);
    found = region_cache_get_names(&ctx);
    assert_memory_equal(&found, &two, sizeof(two));
    for (unsigned i = 0; i <= REGIONS_MAX; i++) {
        buf_addf(&too_many, "xx-east-%u\n", i);
    }
    put(&ctx, "tgw-regions", buf_str(&too_many));
    assert_int_equal(region_cache_get_names(&ctx).n, REGIONS_MAX);
    put(&ctx, "tgw-regions", OSAKA "\ntokyo\n");
    assert_int_equal(region_cache_get_names(&ctx).n, 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(region_cache_get_put_keep_the_format),
        FAKE_TEST(region_cache_get_expires_after_five_minutes),
        FAKE_TEST(region_cache_get_misses_for_malformed_entries),
        FAKE_TEST(region_cache_put_and_get_names),
    };

    return cmocka_run_group_tests_name("region_cache", tests, nullptr, nullptr);
}
