/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The calls that write routes, and the source/destination check. */
#include "tests/fake_instance.h"

#include "ocf/client.h"
#include "vip/routes.h"

#define DENIED {.status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")}
#define LOST   {.error = ERR_NETWORK, .sent = true}
#define CHECK_IS(value)                                                                            \
    {.status = 200,                                                                                \
     .answer =                                                                                     \
         "<DescribeNetworkInterfacesResponse><networkInterfaceSet><item><"                         \
         "networkInterfaceId>" FAKE_ENI "</networkInterfaceId><vpcId>" FAKE_VPC                    \
         "</vpcId><sourceDestCheck>" value                                                         \
         "</sourceDestCheck></item></networkInterfaceSet></DescribeNetworkInterfacesResponse>"}

#define V4                 "10.1.0.10/32"
#define V6                 "2001:db8::1/128"
#define RTB                "rtb-0000000a"
#define TGW                "tgw-0000000a"
#define TGW_RTB            "tgw-rtb-0000000a"
#define ATTACH             "tgw-attach-0000000a"
#define FORM(action, rest) "Action=" action "&Version=2016-11-15&" rest

static void
route_call_names_table_destination_and_target(void **)
{
    static const struct {
        const char *table_id;
        const char *destination;
        const char *target;
        enum link_fit fit;
        bool dry_run;
        const char *form;
    } cases[] = {
        {RTB, V4, FAKE_ENI, LINK_ELSEWHERE, false,
         FORM("ReplaceRoute", "RouteTableId=" RTB
                              "&DestinationCidrBlock=10.1.0.10%2F32&NetworkInterfaceId=" FAKE_ENI)},
        {RTB, V6, TGW, LINK_MISSING, true,
         FORM("CreateRoute",
              "RouteTableId=" RTB
              "&DestinationIpv6CidrBlock=2001%3Adb8%3A%3A1%2F128&TransitGatewayId=" TGW
              "&DryRun=true")},
        {TGW_RTB, V6, ATTACH, LINK_DRIFTED, true,
         FORM("ReplaceTransitGatewayRoute",
              "TransitGatewayRouteTableId=" TGW_RTB
              "&DestinationCidrBlock=2001%3Adb8%3A%3A1%2F128&TransitGatewayAttachmentId=" ATTACH
              "&DryRun=true")},
        {TGW_RTB, V4, ATTACH, LINK_MISSING, false,
         FORM("CreateTransitGatewayRoute",
              "TransitGatewayRouteTableId=" TGW_RTB
              "&DestinationCidrBlock=10.1.0.10%2F32&TransitGatewayAttachmentId=" ATTACH)},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct link l = route_link(cases[i].table_id, &(struct addr){}, cases[i].target);
        OCF_AWS_CALL struct aws_call c;

        l.fit = cases[i].fit;
        assert_true(addr_parse_cidr(cases[i].destination, &l.address));
        route_call(nullptr, &l, LINK_TAKE, cases[i].dry_run, &c);
        assert_string_equal(buf_str(&c.body), cases[i].form);
    }
}

/* If an object has gone since the read, a new read decides. */
static void
route_settle_tells_missing_objects_from_refusals(void **state)
{
    static const struct {
        const char *answer;
        int code;
    } cases[] = {
        {FAKE_EC2_ERROR("InvalidRoute.NotFound", "m"), -ERR_UNCERTAIN},
        {FAKE_EC2_ERROR("InvalidRouteTableID.NotFound", "m"), -ERR_UNCERTAIN},
        {FAKE_EC2_ERROR("InvalidTransitGatewayAttachmentID.NotFound", "m"), -ERR_UNCERTAIN},
        {FAKE_EC2_ERROR("InvalidParameterValue", "There is no route defined for '" V4 "'"),
         -ERR_UNCERTAIN},
        {FAKE_EC2_ERROR("InvalidParameterValue", "different networks"), -ERR_REJECTED},
        {FAKE_EC2_ERROR("RouteAlreadyExists", "m"), -ERR_CONFLICT},
        {FAKE_EC2_ERROR("IncorrectState", "m"), -ERR_CONFLICT},
        {FAKE_EC2_ERROR("UnauthorizedOperation", "m"), -ERR_DENIED},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_AWS_CALL struct aws_call c;

        aws_call_init(&c, &ec2_service, "ReplaceRoute");
        c.write = true;
        FAKE_SCRIPT(f, {.status = 400, .answer = cases[i].answer});
        assert_true(aws_call_all(&f->session, &c, 1, fake_deadline(f, 30000)) < 0);
        route_settle(&(struct ocf_ctx){}, nullptr, LINK_TAKE, &c);
        assert_int_equal(c.error.code, cases[i].code);
    }
}

static const struct route_params disables = {.disable_source_dest_check = true};
static struct route_params leaves = {.disable_source_dest_check = false};

/* The routes do not show whether the check is off, so a start repeats a call without an answer. */
static void
route_disable_source_dest_check_results(void **state)
{
    static const struct {
        struct fake_rule answer;
        bool rewrite;
        enum ocf_acquired result;
    } cases[] = {
        {{.body = "Action=ModifyNetworkInterfaceAttribute&Version=2016-11-15"
                  "&NetworkInterfaceId=" FAKE_ENI "&SourceDestCheck.Value=false",
          .status = 200,
          .answer = "<R/>"},
         true,
         OCF_ACQUIRE_ACCEPTED},
        {LOST, true, OCF_ACQUIRE_REPEAT},
        {LOST, false, OCF_ACQUIRE_UNCONFIRMED},
    };
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(*state, &ctx, nullptr);
    assert_int_equal(route_disable_source_dest_check(&ctx, &leaves, FAKE_ENI, true, &e),
                     OCF_ACQUIRE_ACCEPTED);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct route_params params = disables;

        FAKE_SCRIPT(*state, cases[i].answer);
        assert_int_equal(
            route_disable_source_dest_check(&ctx, &params, FAKE_ENI, cases[i].rewrite, &e),
            cases[i].result);
    }
}

static void
route_disable_source_dest_check_denied_fails_unless_it_is_off(void **state)
{
    static const struct {
        struct fake_rule read;
        enum ocf_acquired result;
        int code;
    } cases[] = {
        {CHECK_IS("false"), OCF_ACQUIRE_ACCEPTED, 0},
        {CHECK_IS("true"), OCF_ACQUIRE_FAILED, -ERR_DENIED},
        {DENIED, OCF_ACQUIRE_FAILED, -ERR_DENIED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct route_params params = disables;
        struct err e = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(*state, &ctx, nullptr);
        FAKE_SCRIPT(*state, DENIED, cases[i].read);
        assert_int_equal(route_disable_source_dest_check(&ctx, &params, FAKE_ENI, true, &e),
                         cases[i].result);
        assert_int_equal(e.code, cases[i].code);
        assert_string_equal(e.action, e.code == 0 ? "" : "ec2:ModifyNetworkInterfaceAttribute");
    }
}

#define TURNS_OFF {.body = "SourceDestCheck.Value=false", .status = 200, .answer = "<R/>"}
#define MAY_TURN_OFF                                                                               \
    {.body = "&DryRun=true", .status = 412, .answer = FAKE_EC2_ERROR("DryRunOperation", "m")}
#define REFUSED {.status = 400, .answer = FAKE_EC2_ERROR("InvalidParameterValue", "m")}

/* Run check_traffic() of an action that begins `after_s` seconds after the previous one. */
static struct ocf_probe
check_after(struct fake *f, unsigned after_s, enum ocf_operation operation, unsigned depth,
            const struct route_params *params)
{
    static const struct param_addresses none = {.n = 0};
    static const struct instance_nic nic = {.eni_id = FAKE_ENI};
    struct ocf_probe p = {.state = OCF_ACTIVE, .local = OCF_ACTIVE};
    struct aws_session *aws = nullptr;
    FAKE_INSTANCE ctx;

    f->mono_ms += after_s * MS_PER_S;
    fake_instance_init(f, &ctx, nullptr);
    ctx.operation = operation;
    ctx.depth = depth;
    assert_int_equal(ocf_aws(&ctx, &aws, &p.why), 0);
    route_check_traffic(&ctx, params, &none, &nic, &p);
    return p;
}

static enum ocf_state
monitor_after(struct fake *f, unsigned after_s, const struct route_params *params)
{
    return check_after(f, after_s, OCF_OP_MONITOR, 0, params).state;
}

static void
route_check_traffic_reads_the_check_once_a_minute(void **state)
{
    struct fake *f = *state;
    struct ocf_probe p;

    FAKE_SCRIPT(f, CHECK_IS("false"), CHECK_IS("true"), CHECK_IS("false"));
    assert_int_equal(monitor_after(f, 0, &leaves), OCF_ACTIVE);
    assert_int_equal(monitor_after(f, 59, &leaves), OCF_ACTIVE);
    p = check_after(f, 1, OCF_OP_MONITOR, 0, &leaves);
    assert_int_equal(p.state, OCF_DEGRADED);
    assert_non_null(strstr(p.why.advice, FAKE_ENI " --no-source-dest-check"));
    assert_int_equal(monitor_after(f, 59, &leaves), OCF_DEGRADED);
    assert_int_equal(monitor_after(f, 1, &leaves), OCF_ACTIVE);
    assert_int_equal(f->n_requests, 3);
}

static void
route_check_traffic_failed_read_raises_no_alarm(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, DENIED, CHECK_IS("true"), REFUSED, DENIED, DENIED);
    assert_int_equal(monitor_after(f, 0, &disables), OCF_ACTIVE);
    assert_int_equal(monitor_after(f, 59, &disables), OCF_ACTIVE);
    assert_int_equal(monitor_after(f, 1, &leaves), OCF_DEGRADED);
    assert_int_equal(monitor_after(f, 60, &leaves), OCF_DEGRADED); /* the last result counts */
    assert_int_equal(monitor_after(f, 60, &leaves), OCF_ACTIVE);
    assert_int_equal(check_after(f, 0, OCF_OP_MONITOR, 10, &leaves).state, OCF_UNKNOWN);
}

static void
route_check_traffic_turns_the_check_off_if_it_may(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, CHECK_IS("true"), DENIED, TURNS_OFF, CHECK_IS("true"), TURNS_OFF, DENIED,
                TURNS_OFF, CHECK_IS("false"));
    assert_int_equal(monitor_after(f, 0, &disables), OCF_DEGRADED);
    assert_int_equal(monitor_after(f, 10, &disables), OCF_ACTIVE);
    assert_int_equal(monitor_after(f, 10, &disables), OCF_ACTIVE);
    assert_int_equal(check_after(f, 0, OCF_OP_RELOAD, 0, &disables).state, OCF_ACTIVE);
    assert_int_equal(check_after(f, 0, OCF_OP_START, 0, &disables).state, OCF_ACTIVE);
    assert_int_equal(check_after(f, 0, OCF_OP_START, 0, &disables).state, OCF_ACTIVE);
    assert_int_equal(check_after(f, 60, OCF_OP_START, 0, &leaves).state, OCF_ACTIVE);
    assert_int_equal(f->n_requests, 8);
}

static void
route_preflight_eni_writes_nothing(void **state)
{
    static const struct {
        struct fake_rule read;
        struct fake_rule dry_run;
        bool is_here;
        int exit_code;
    } cases[] = {
        {CHECK_IS("false"), MAY_TURN_OFF, true, 0},
        {CHECK_IS("true"), MAY_TURN_OFF, false, 0},
        {CHECK_IS("true"), MAY_TURN_OFF, true, 2},
        {DENIED, MAY_TURN_OFF, true, 0},
        {CHECK_IS("false"), DENIED, false, 0},
        {CHECK_IS("true"), DENIED, false, 4},
        {DENIED, DENIED, false, 4},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        FAKE_INSTANCE ctx;

        fake_instance_init(*state, &ctx, nullptr);
        FAKE_SCRIPT(*state, cases[i].read, cases[i].dry_run);
        route_preflight_eni(&ctx, &disables, FAKE_ENI, cases[i].is_here);
        assert_int_equal(fake_instance_exit_code(&ctx), cases[i].exit_code);
    }
    for (int exit_code = 0; exit_code <= 2; exit_code += 2) {
        static const struct fake_rule reads[] = {CHECK_IS("false"), CHECK_IS("true")};
        FAKE_INSTANCE ctx;

        fake_instance_init(*state, &ctx, nullptr);
        FAKE_SCRIPT(*state, reads[exit_code != 0]);
        route_preflight_eni(&ctx, &leaves, FAKE_ENI, false);
        assert_int_equal(fake_instance_exit_code(&ctx), exit_code);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(route_call_names_table_destination_and_target),
        FAKE_TEST(route_settle_tells_missing_objects_from_refusals),
        FAKE_TEST(route_disable_source_dest_check_results),
        FAKE_TEST(route_disable_source_dest_check_denied_fails_unless_it_is_off),
        FAKE_TEST(route_check_traffic_reads_the_check_once_a_minute),
        FAKE_TEST(route_check_traffic_failed_read_raises_no_alarm),
        FAKE_TEST(route_check_traffic_turns_the_check_off_if_it_may),
        FAKE_TEST(route_preflight_eni_writes_nothing),
    };

    return cmocka_run_group_tests_name("routes", tests, nullptr, nullptr);
}
