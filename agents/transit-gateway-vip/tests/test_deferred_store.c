/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../deferred.h"
#include "base/state.h"

#define OSAKA     "ap-northeast-3"
#define SINGAPORE "ap-southeast-1"
#define V4        "10.1.0.10/32"
#define V6        "2001:db8:200::10/128"
#define RTB       "rtb-0000000a"
#define TGW_RTB   "tgw-rtb-0000000a"
#define SEEN      "tgw-attach-0000000a"

#define LINES OSAKA " " TGW_RTB " " V4 " " SEEN "\n" OSAKA " " RTB " " V6 " -\n" SINGAPORE "\n"

#define LIST OCF_CLEANUP(deferred_done) struct deferred_writes

static struct deferred_writes
load(const struct ocf_ctx *ctx, const char *lines)
{
    OCF_BUF struct buf text = BUF_INIT(1024);

    buf_adds(&text, lines);
    ocf_entry_put(ctx, "pending", &text);
    return deferred_load(ctx);
}

static void
assert_all_regions_deferred(struct deferred_writes p)
{
    assert_true(p.undiscovered_regions);
    assert_int_equal(p.n, 0);
    assert_false(deferred_is_empty(&p));
}

static void
deferred_load_store_keep_the_format_without_duplicates(void **state)
{
    static const struct {
        const char *loaded;
        const char *stored;
    } cases[] = {
        {LINES, LINES},
        {"*\n" SINGAPORE "\n", "*\n" SINGAPORE "\n"},
        {LINES LINES, LINES},
        {LINES SINGAPORE " " RTB " " V4 " " SEEN "\n", LINES},
        {LINES OSAKA " " RTB " " V6 " " SEEN "\n", LINES},
        {LINES OSAKA " " RTB " " V4 " -\n", LINES OSAKA " " RTB " " V4 " -\n"},
    };
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf text = BUF_INIT(1024);
        LIST p = load(&ctx, cases[i].loaded);

        deferred_drop(&ctx);
        deferred_store(&ctx, &p);
        assert_true(ocf_entry_get(&ctx, "pending", &text));
        assert_string_equal(buf_str(&text), cases[i].stored);
    }
}

/* The file shows that there are deferred writes, but not which. */
static void
deferred_load_of_an_unreadable_file_defers_all_regions(void **state)
{
    static const char *const bad[] = {
        "",
        "\n",
        "*\n",
        "*\n*\n" OSAKA "\n",
        "* " OSAKA "\n",
        " \n",
        OSAKA, /* cut off before the end of the line */
        OSAKA " \n",
        "osaka\n",
        OSAKA " " RTB "\n",
        OSAKA " " RTB " " V4 "\n",
        OSAKA " " RTB " " V4 " " SEEN,
        OSAKA " " RTB " " V4 " " SEEN " more\n",
        OSAKA " " RTB " 10.1.0.10 " SEEN "\n", /* no prefix */
        OSAKA " " RTB "  " V4 " " SEEN "\n",
        OSAKA " vpc-0000000a " V4 " " SEEN "\n",
        OSAKA "\n" SINGAPORE "\nx",
        OSAKA "\n\n",
        OSAKA " " RTB " " V4
              " xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
              "xxxxxxxxxxxxxxxxxxx\n",
    };
    OCF_FREE char *key = nullptr;
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        assert_all_regions_deferred(load(&ctx, bad[i]));
    }
    deferred_drop(&ctx);
    key = ocf_key(&ctx, "pending");
    assert_int_equal(state_touch(&ctx.cache, key, &e), 0);
    assert_all_regions_deferred(deferred_load(&ctx));
}

static void
deferred_find_finds_the_route_or_its_region(void **state)
{
    static const struct {
        const char *region;
        const char *table_id;
        const char *destination;
        int index; /* in LINES; -1: none */
    } cases[] = {
        {OSAKA, TGW_RTB, V4, 0},
        {OSAKA, TGW_RTB, V6, -1},
        {OSAKA, RTB, V4, -1},
        {OSAKA, RTB, V6, 1},
        {SINGAPORE, RTB, V4, 2},
        {SINGAPORE, TGW_RTB, V6, 2},
        {"ap-northeast-1", TGW_RTB, V4, -1},
    };
    LIST p = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    p = load(&ctx, LINES);
    assert_string_equal(p.items[1].seen, "");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct deferred_item route =
            deferred_item(cases[i].region, cases[i].table_id, &(struct addr){}, "");

        assert_true(addr_parse_cidr(cases[i].destination, &route.destination));
        assert_ptr_equal(deferred_find(&p, &route),
                         cases[i].index < 0 ? nullptr : &p.items[cases[i].index]);
    }
    assert_true(deferred_has_region(&p, OSAKA));
    assert_true(deferred_has_region(&p, SINGAPORE));
    assert_false(deferred_has_region(&p, "ap-northeast-1"));
}

static bool
has_no_writes(const struct ocf_ctx *ctx)
{
    LIST p = deferred_load(ctx);

    return deferred_is_empty(&p);
}

static void
deferred_store_of_an_empty_list_and_drop_remove_the_file(void **state)
{
    LIST p = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    assert_true(has_no_writes(&ctx));
    p = load(&ctx, LINES);
    deferred_store(&ctx, &(struct deferred_writes){});
    assert_true(has_no_writes(&ctx));
    deferred_store(&ctx, &p);
    assert_false(has_no_writes(&ctx));
    deferred_drop(&ctx);
    deferred_drop(&ctx);
    assert_true(has_no_writes(&ctx));
    deferred_store(&ctx, &p);
    ctx.instance = "vip2";
    assert_true(has_no_writes(&ctx));
}

static void
deferred_store_of_a_long_list_defers_all_regions(void **state)
{
    LIST p = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    p = load(&ctx, LINES);
    for (unsigned i = 0; i < 6000; i++) {
        struct deferred_item item = p.items[1];

        (void)snprintf(item.table_id, sizeof(item.table_id), "tgw-rtb-%08x", i);
        deferred_add(&p, &item);
    }
    deferred_store(&ctx, &p);
    assert_all_regions_deferred(deferred_load(&ctx));
}

static void
deferred_store_warns_of_a_missing_directory(void **state)
{
    struct fake_instance_stderr caught;
    char output[256];
    LIST p = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    ctx.cache = (struct cache){.dir_fd = -1, .dir = "/run/x/ocf-aws", .error = ENOSPC};
    deferred_add_region(&p, OSAKA);
    fake_instance_stderr_begin(&caught);
    deferred_store(&ctx, &p);
    deferred_drop(&ctx);
    fake_instance_stderr_end(&caught, output, sizeof(output));
    assert_string_equal(output, "WARNING: deferred writes not stored: cannot use /run/x/ocf-aws: "
                                "No space left on device; free space\n");
    assert_true(has_no_writes(&ctx));
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(deferred_load_store_keep_the_format_without_duplicates),
        FAKE_TEST(deferred_load_of_an_unreadable_file_defers_all_regions),
        FAKE_TEST(deferred_find_finds_the_route_or_its_region),
        FAKE_TEST(deferred_store_of_an_empty_list_and_drop_remove_the_file),
        FAKE_TEST(deferred_store_of_a_long_list_defers_all_regions),
        FAKE_TEST(deferred_store_warns_of_a_missing_directory),
    };

    return cmocka_run_group_tests_name("deferred_store", tests, nullptr, nullptr);
}
