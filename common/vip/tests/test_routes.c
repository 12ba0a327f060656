/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The source/destination check. The agents' tests cover the routes themselves. */
#include "tests/fake_instance.h"

#include "vip/routes.h"

#define DENIED                                                                                     \
    {                                                                                              \
        .status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")                      \
    }
#define LOST                                                                                       \
    {                                                                                              \
        .error = ERR_NETWORK, .sent = true                                                         \
    }
#define CHECK_IS(value)                                                                            \
    {                                                                                              \
        .status = 200,                                                                             \
        .answer =                                                                                  \
            "<DescribeNetworkInterfacesResponse><networkInterfaceSet><item><"                      \
            "networkInterfaceId>" FAKE_ENI "</networkInterfaceId><vpcId>" FAKE_VPC                 \
            "</vpcId><sourceDestCheck>" value                                                      \
            "</sourceDestCheck></item></networkInterfaceSet></DescribeNetworkInterfacesResponse>"  \
    }

static const struct route_params disables = {.disable_source_dest_check = true};
static const struct route_params leaves = {.disable_source_dest_check = false};

/* The routes do not show whether the check is off, so a start repeats a call without an answer. */
static void
route_disable_source_dest_check_results(void **state)
{
    static const struct {
        struct fake_rule answer;
        bool rewrite;
        enum ocf_acquired result;
    } cases[] = {
        {{.body = "SourceDestCheck.Value=false", .status = 200, .answer = "<R/>"},
         true,
         OCF_ACQUIRE_ACCEPTED},
        {DENIED, true, OCF_ACQUIRE_FAILED},
        {LOST, true, OCF_ACQUIRE_REPEAT},
        {LOST, false, OCF_ACQUIRE_UNCONFIRMED},
    };
    struct err e = {0};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, NULL);
    assert_int_equal(route_disable_source_dest_check(&ctx, &leaves, FAKE_ENI, true, &e),
                     OCF_ACQUIRE_ACCEPTED);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        FAKE_SCRIPT(*state, cases[i].answer);
        assert_int_equal(
            route_disable_source_dest_check(&ctx, &disables, FAKE_ENI, cases[i].rewrite, &e),
            cases[i].result);
    }
}

static void
route_check_eni_states(void **state)
{
    struct err why = {0};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, NULL);
    FAKE_SCRIPT(*state, CHECK_IS("false"), CHECK_IS("true"), DENIED);
    assert_int_equal(route_check_eni(&ctx, FAKE_ENI, &why), OCF_ACTIVE);
    assert_int_equal(route_check_eni(&ctx, FAKE_ENI, &why), OCF_DEGRADED);
    assert_non_null(strstr(why.text, FAKE_ENI));
    assert_non_null(strstr(why.text, "disable_source_dest_check=true"));
    assert_int_equal(route_check_eni(&ctx, FAKE_ENI, &why), OCF_UNKNOWN);
    assert_int_equal(why.code, -ERR_DENIED);
}

static void
route_preflight_eni_writes_nothing(void **state)
{
    static const struct {
        const struct route_params *params;
        struct fake_rule answer;
        int exit_code;
    } cases[] = {
        {&disables,
         {.body = "&DryRun=true", .status = 412, .answer = FAKE_EC2_ERROR("DryRunOperation", "m")},
         0},
        {&disables, DENIED, 4},
        {&leaves, CHECK_IS("false"), 0},
        {&leaves, CHECK_IS("true"), 2},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        FAKE_INSTANCE ctx;

        fake_instance_init(*state, &ctx, NULL);
        FAKE_SCRIPT(*state, cases[i].answer);
        route_preflight_eni(&ctx, cases[i].params, FAKE_ENI);
        assert_int_equal(ctx.worst.exit_code, cases[i].exit_code);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(route_disable_source_dest_check_results),
        FAKE_TEST(route_check_eni_states),
        FAKE_TEST(route_preflight_eni_writes_nothing),
    };

    return cmocka_run_group_tests_name("routes", tests, NULL, NULL);
}
