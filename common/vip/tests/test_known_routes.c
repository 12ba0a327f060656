/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/fake_program.h"

#include "vip/known_routes.h"

#define TOKYO "ap-northeast-1"
#define OSAKA "ap-northeast-3"
#define V4    "10.1.0.10/32"
#define V6    "2001:db8:200::10/128"
#define A     "rtb-0000000a"
#define B     "rtb-0000000b"

#define LINES TOKYO " " A " " V4 "\n" TOKYO " " B " " V6 "\n" OSAKA " " A " " V4 "\n"

static struct addr
cidr(const char *text)
{
    struct addr a;

    assert_true(addr_parse_cidr(text, &a));
    return a;
}

#define LIST OCF_BUF struct buf

static void
known_routes_next_reads_what_add_writes(void **)
{
    LIST again = KNOWN_ROUTES_EMPTY;
    struct known_route r;

    for (const char *rest = LINES; known_routes_next(&rest, &r);) {
        known_routes_add(&again, r.region, r.table_id, &r.destination);
    }
    assert_string_equal(buf_str(&again), LINES);
}

/* Regions in `arg`, a text, have told all. */
static bool
is_in(const char *region, const void *arg)
{
    return strstr(arg, region) != nullptr;
}

/* What is missed when AWS shows `found`, as lines. */
static void
compare(struct fake *f, enum ocf_operation operation, bool standby, const char *found,
        const char *answered, const char *lost)
{
    static const char *const wanted[] = {V4, V6};
    struct addr destinations[] = {cidr(wanted[0]), cidr(wanted[1])};
    LIST now = KNOWN_ROUTES_EMPTY;
    LIST missed = KNOWN_ROUTES_EMPTY;
    struct known_routes_input look = {.found = &now,
                                      .destinations = destinations,
                                      .n_destinations = ARRAY_LEN(destinations),
                                      .has_answered = answered == nullptr ? nullptr : is_in,
                                      .arg = answered};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    ctx.operation = operation;
    ctx.role_stopped = standby;
    buf_adds(&now, found);
    known_routes_update(&ctx, &look, &missed);
    assert_string_equal(buf_str(&missed), lost);
}

#define ALL_OF_TOKYO TOKYO " " A " " V4 "\n" TOKYO " " B " " V4 "\n"
#define ONE_OF_TOKYO TOKYO " " A " " V4 "\n"
#define TOKYO_LOST   TOKYO " " B " " V4 "\n"
#define ONE_OF_OSAKA OSAKA " " A " " V4 "\n"

static void
known_routes_compare_misses_in_a_monitor_until_the_next_start(void **state)
{
    struct fake *f = *state;
    FAKE_INSTANCE ctx;

    /* Nothing is known, and nothing missed. */
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_START, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    /* Neither do those who only look make it known, nor a standby node. */
    compare(f, OCF_OP_PROBE, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, true, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_VALIDATE, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    /* It has come back, and goes again. */
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    compare(f, OCF_OP_RELOAD, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
    /* After a stop it is no matter of this node. */
    compare(f, OCF_OP_START, false, ALL_OF_TOKYO, nullptr, "");
    fake_instance_init(f, &ctx, nullptr);
    known_routes_drop(&ctx);
    compare(f, OCF_OP_VALIDATE, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
}

static void
known_routes_compare_learns_in_a_monitor(void **state)
{
    struct fake *f = *state;

    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
}

static void
known_routes_compare_misses_nothing_of_a_silent_region(void **state)
{
    struct fake *f = *state;

    compare(f, OCF_OP_START, false, ONE_OF_TOKYO ONE_OF_OSAKA, TOKYO OSAKA, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, TOKYO, "");
    /* A start looks at its own region first, and not all others have to answer then. */
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, TOKYO, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, TOKYO OSAKA, ONE_OF_OSAKA);
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, TOKYO OSAKA, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, TOKYO OSAKA, "");
}

static void
known_routes_compare_forgets_what_is_not_wanted(void **state)
{
    struct fake *f = *state;
    struct addr destination = cidr(V6);
    LIST nothing = KNOWN_ROUTES_EMPTY;
    LIST lost = KNOWN_ROUTES_EMPTY;
    struct known_routes_input look = {
        .found = &nothing, .destinations = &destination, .n_destinations = 1};
    FAKE_INSTANCE ctx;

    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    fake_instance_init(f, &ctx, nullptr);
    known_routes_update(&ctx, &look, &lost);
    assert_int_equal(lost.len, 0);
    compare(f, OCF_OP_MONITOR, false, "", nullptr, "");
}

static void
known_routes_compare_without_a_list_that_can_be_read_misses_nothing(void **state)
{
    static const char *const damaged[] = {
        "nonsense\n",
        ONE_OF_TOKYO "\n",
        TOKYO " " A "\n",
        TOKYO " " A " " V4, /* cut off */
        TOKYO " " A " " V4 " x\n",
        TOKYO " " A " 10.1.0.10\n", /* no prefix */
        TOKYO " tgw-rtb-0000000a " V4 "\n",
        "tokyo " A " " V4 "\n",
        TOKYO "  " A " " V4 "\n",
        LINES OSAKA,
    };
    struct fake *f = *state;
    OCF_FREE char *key = nullptr;
    LIST nothing = KNOWN_ROUTES_EMPTY;
    LIST lost = KNOWN_ROUTES_EMPTY;
    struct known_routes_input look = {.found = &nothing};
    FAKE_INSTANCE ctx;

    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    fake_instance_init(f, &ctx, nullptr);
    key = ocf_key(&ctx, "known-routes");
    for (size_t i = 0; i < ARRAY_LEN(damaged); i++) {
        cache_put(&f->cache, key, damaged[i], strlen(damaged[i]));
        compare(f, OCF_OP_MONITOR, false, "", nullptr, "");
    }
    ctx.cache = (struct cache){.dir_fd = -1, .dir = "/run/x/ocf-aws", .error = ENOSPC};
    known_routes_update(&ctx, &look, &lost);
    assert_int_equal(lost.len, 0);
}

static void
known_routes_compare_more_than_an_entry_holds_is_forgotten(void **state)
{
    struct fake *f = *state;
    struct addr destination = cidr(V4);
    LIST found = KNOWN_ROUTES_EMPTY;
    LIST lost = KNOWN_ROUTES_EMPTY;
    struct known_routes_input look = {
        .found = &found, .destinations = &destination, .n_destinations = 1};
    char table_id[AWS_ID_MAX];
    FAKE_INSTANCE ctx;

    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    fake_instance_init(f, &ctx, nullptr);
    ctx.operation = OCF_OP_START;
    for (unsigned i = 0; i < 6400; i++) {
        (void)snprintf(table_id, sizeof(table_id), "rtb-%08x", i);
        known_routes_add(&found, TOKYO, table_id, &destination);
    }
    known_routes_update(&ctx, &look, &lost);
    compare(f, OCF_OP_MONITOR, false, "", nullptr, "");
}

#define ON_NODE "OCF_RESKEY_CRM_meta_on_node"
#define GET     "--resource\nvip\n--meta\n--get-parameter\naws-lost-routes\n"
#define SET(value)                                                                                 \
    "--resource\nvip\n--meta\n--set-parameter\naws-lost-routes\n--parameter-value\n" value "\n"
#define DELETE "--resource\nvip\n--meta\n--delete-parameter\naws-lost-routes\n"
#define WORD_B TOKYO "," B "," V4

static void
join_cluster(const char *inherited)
{
    fake_program("crm_resource", "echo \"$INHERITED\"");
    (void)fake_program_arguments();
    fake_env(ON_NODE, "n1");
    fake_env("INHERITED", inherited);
}

static void
a_loss_is_shared_once_and_until_it_ends(void **state)
{
    struct fake *f = *state;

    join_cluster(nullptr);
    compare(f, OCF_OP_START, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), GET);
    fake_program("crm_resource", "exit 1");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    fake_program("crm_resource", "exit 0");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    compare(f, OCF_OP_MONITOR, false, "", OSAKA, "");
    assert_string_equal(fake_program_arguments(), SET(WORD_B) SET(WORD_B));
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), DELETE);
}

static void
the_next_node_asks_again_for_a_loss_that_it_could_not_read(void **state)
{
    struct fake *f = *state;

    join_cluster(WORD_B);
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    fake_program("crm_resource", "exit 102");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
    join_cluster(WORD_B);
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST);
    assert_string_equal(fake_program_arguments(), GET);
}

static void
the_next_node_inherits_a_loss_until_the_operator_accepts_it(void **state)
{
    struct fake *f = *state;

    join_cluster(WORD_B " " OSAKA "," A "," V6);
    compare(f, OCF_OP_VALIDATE, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, TOKYO, "");
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, TOKYO_LOST OSAKA " " A " " V6 "\n");
    assert_string_equal(fake_program_arguments(), GET);
    fake_env(ON_NODE, nullptr);
    compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), DELETE);
    fake_env(ON_NODE, "n1");
    compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), "");
}

static void
an_inherited_loss_that_has_ended_is_deleted_by_the_first_monitor(void **state)
{
    struct fake *f = *state;

    join_cluster(WORD_B);
    compare(f, OCF_OP_START, false, ALL_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), "");
    compare(f, OCF_OP_MONITOR, false, ALL_OF_TOKYO, nullptr, "");
    assert_string_equal(fake_program_arguments(), GET DELETE);
}

static void
a_damaged_attribute_is_ignored(void **state)
{
    static const char *const damaged[] = {"", " ", ",,", "yes", TOKYO "," B, WORD_B ",x"};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(damaged); i++) {
        join_cluster(damaged[i]);
        compare(f, OCF_OP_START, false, ONE_OF_TOKYO, nullptr, "");
        compare(f, OCF_OP_MONITOR, false, ONE_OF_TOKYO, nullptr, "");
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_routes_next_reads_what_add_writes),
        FAKE_TEST(known_routes_compare_misses_in_a_monitor_until_the_next_start),
        FAKE_TEST(known_routes_compare_learns_in_a_monitor),
        FAKE_TEST(known_routes_compare_misses_nothing_of_a_silent_region),
        FAKE_TEST(known_routes_compare_forgets_what_is_not_wanted),
        FAKE_TEST(known_routes_compare_without_a_list_that_can_be_read_misses_nothing),
        FAKE_TEST(known_routes_compare_more_than_an_entry_holds_is_forgotten),
        FAKE_TEST(a_loss_is_shared_once_and_until_it_ends),
        FAKE_TEST(the_next_node_asks_again_for_a_loss_that_it_could_not_read),
        FAKE_TEST(the_next_node_inherits_a_loss_until_the_operator_accepts_it),
        FAKE_TEST(an_inherited_loss_that_has_ended_is_deleted_by_the_first_monitor),
        FAKE_TEST(a_damaged_attribute_is_ignored),
    };

    return cmocka_run_group_tests_name("known_routes", tests, fake_program_setup,
                                       fake_program_teardown);
}
