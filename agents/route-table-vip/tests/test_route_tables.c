/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../route_tables.h"
#include "ocf/link.h"

#define OURS  FAKE_ENI
#define OTHER "eni-00000000"
#define A     "rtb-0000000a"
#define B     "rtb-0000000b"
#define C     "rtb-0000000c"
#define V4    "10.1.0.10/32"
#define V6    "2001:db8::1/128"

#define FINE "<R><return>true</return></R>"
#define TABLE(id, routes)                                                                          \
    "<item><routeTableId>" id "</routeTableId><vpcId>" FAKE_VPC "</vpcId><routeSet>" routes        \
    "</routeSet></item>"
#define ROUTE(element, destination, target, state)                                                 \
    "<item><" element ">" destination "</" element "><networkInterfaceId>" target                  \
    "</networkInterfaceId><state>" state "</state></item>"
#define TO(target)   ROUTE("destinationCidrBlock", V4, target, "active")
#define DEAD(target) ROUTE("destinationCidrBlock", V4, target, "blackhole")
#define TO6(target)  ROUTE("destinationIpv6CidrBlock", V6, target, "active")
#define TABLES(tables)                                                                             \
    "<DescribeRouteTablesResponse><routeTableSet>" tables                                          \
    "</routeTableSet></DescribeRouteTablesResponse>"

/* What a case adds to a resource with the address V4. */
enum { WITH_V6 = 1, NAMES_A_B = 2, CREATES = 4 };

static struct route_table_vip p;
static char told[2048];

static void
begin(struct fake *f, struct ocf_ctx *ctx, unsigned options)
{
    static const struct ocf_agent agent = {.metadata = {.name = "route-table-vip"},
                                           .links = &route_table_links};

    foreign_routes_done(&p.foreign);
    ec2_route_tables_done(&p.tables);
    p = (struct route_table_vip){
        .vip = {.interface = FAKE_LINK, .addresses = {.n = 1}},
        .cidr_routes = {.n = (options & WITH_V6) != 0},
        .route_tables = {.items = {A, B}, .n = (options & NAMES_A_B) != 0 ? 2 : 0},
        .routes = {.create_routes = (options & CREATES) != 0}};
    assert_true(addr_parse_cidr(V4, &p.vip.addresses.items[0]));
    assert_true(addr_parse_cidr(V6, &p.cidr_routes.items[0]));
    if (f->n_rules == 0) {
        FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    }
    fake_instance_init(f, ctx, &agent);
    ctx->params = &p;
    ctx->operation = OCF_OP_START;
}

/* Read these tables by one call. */
static enum ocf_state
look(struct fake *f, struct ocf_ctx *ctx, const char *tables, struct err *why)
{
    size_t before = fake_count(f, "Action=");

    *why = (struct err){};
    FAKE_SCRIPT(f,
                {.body = p.route_tables.n > 0 ? "RouteTableId.2=" B : "Filter.1.Value.1=" FAKE_VPC,
                 .status = 200,
                 .answer = tables});
    assert_int_equal(link_read(ctx, why), 0);
    assert_int_equal(fake_count(f, "Action=") - before, 1);
    return link_state(ctx, why);
}

#define REPLACE(table, destination)                                                                \
    "ReplaceRoute&Version=2016-11-15&RouteTableId=" table destination "&NetworkInterfaceId=" OURS
#define CREATE(table, destination)                                                                 \
    "CreateRoute&Version=2016-11-15&RouteTableId=" table destination "&NetworkInterfaceId=" OURS
#define OF_V4 "&DestinationCidrBlock=10.1.0.10%2F32"
#define OF_V6 "&DestinationIpv6CidrBlock=2001%3Adb8%3A%3A1%2F128"

static void
route_tables_show_the_state_and_what_to_write(void **state)
{
    static const struct {
        unsigned options;
        const char *tables;
        enum ocf_state state;
        const char *reason;
        const char *writes[4];
    } cases[] = {
        {0, TABLES(TABLE(A, TO(OURS)) TABLE(B, TO(OURS))), OCF_ACTIVE, "", {nullptr}},
        {0,
         TABLES(TABLE(A, TO(OTHER))),
         OCF_ELSEWHERE,
         A " routes " V4 " to " OTHER,
         {REPLACE(A, OF_V4)}},
        {0,
         TABLES(TABLE(A, DEAD(OTHER))),
         OCF_ELSEWHERE,
         A " blackholes " V4 " (to " OTHER ")",
         {REPLACE(A, OF_V4)}},
        {0,
         TABLES(TABLE(A, DEAD(OURS))),
         OCF_DEGRADED,
         A " blackholes " V4 " (to " OURS "); run crm_resource --force-start",
         {REPLACE(A, OF_V4)}},
        {0,
         TABLES(TABLE(A, DEAD(""))),
         OCF_ELSEWHERE,
         A " blackholes " V4 " (to nothing)",
         {REPLACE(A, OF_V4)}},
        {0,
         TABLES(TABLE(A, TO(OURS "0"))),
         OCF_ELSEWHERE,
         A " routes " V4 " to " OURS "0",
         {REPLACE(A, OF_V4)}},
        {0,
         TABLES(TABLE(A, TO(OURS)) TABLE(B, TO(OTHER)) TABLE(C, TO("igw-1"))),
         OCF_DEGRADED,
         B " routes " V4 " to " OTHER "; run crm_resource --force-start",
         {REPLACE(B, OF_V4)}},
        /* A network is another destination than an address in it. */
        {0,
         TABLES(TABLE(A, ROUTE("destinationCidrBlock", "10.1.0.0/24", OTHER, "active") TO(OURS))),
         OCF_ACTIVE,
         "",
         {nullptr}},
        {0,
         TABLES(""),
         OCF_INACTIVE,
         "the VPC has no route to " V4 "; create the route to this node",
         {nullptr}},
        {CREATES,
         TABLES(""),
         OCF_INACTIVE,
         "the VPC has no route to " V4 "; create the route to this node",
         {nullptr}},
        {WITH_V6,
         TABLES(TABLE(A, TO(OURS))),
         OCF_DEGRADED,
         "the VPC has no route to " V6 "; create the route to this node",
         {nullptr}},
        {WITH_V6, TABLES(TABLE(A, TO(OURS)) TABLE(B, TO6(OURS))), OCF_ACTIVE, "", {nullptr}},
        {NAMES_A_B,
         TABLES(TABLE(A, TO(OURS)) TABLE(B, "")),
         OCF_DEGRADED,
         B " has no route to " V4 "; create the route to this node",
         {nullptr}},
        {NAMES_A_B,
         TABLES(TABLE(A, "") TABLE(B, "")),
         OCF_INACTIVE,
         A " has no route to " V4 " (and 1 more problem); create the route to this node",
         {nullptr}},
        {NAMES_A_B | WITH_V6 | CREATES,
         TABLES(TABLE(A, TO(OTHER)) TABLE(B, "")),
         OCF_ELSEWHERE,
         A " routes " V4 " to " OTHER " (and 3 more problems)",
         {REPLACE(A, OF_V4), CREATE(B, OF_V4), CREATE(A, OF_V6), CREATE(B, OF_V6)}},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};
        FAKE_INSTANCE ctx;

        print_message("  case %zu\n", i);
        begin(f, &ctx, cases[i].options);
        assert_int_equal(look(f, &ctx, cases[i].tables, &e), cases[i].state);
        assert_string_equal(MESSAGE(&e), cases[i].reason);
        for (size_t k = 0; k < 4 && cases[i].writes[k] != nullptr; k++) {
            FAKE_SCRIPT(f, {.body = cases[i].writes[k], .status = 200, .answer = FINE});
        }
        assert_int_equal(link_take(&ctx, false, &e), cases[i].writes[0] == nullptr
                                                         ? OCF_ACQUIRE_NOTHING
                                                         : OCF_ACQUIRE_ACCEPTED);
    }
}

/* A table that is only known by its route is missed by a monitor when it has lost the route. */
static void
route_tables_miss_a_table_that_has_lost_its_route(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE ctx;

    begin(f, &ctx, 0);
    assert_int_equal(look(f, &ctx, TABLES(TABLE(A, TO(OURS)) TABLE(B, TO(OURS))), &e), OCF_ACTIVE);
    ctx.operation = OCF_OP_MONITOR;
    assert_int_equal(look(f, &ctx, TABLES(TABLE(A, TO(OURS))), &e), OCF_DEGRADED);
    assert_string_equal(MESSAGE(&e),
                        B " has lost its route to " V4 "; create the route to this node");
    /* It does not keep the others from being written, and is not created. */
    assert_int_equal(route_tables_check(&ctx, &e), 0);
    assert_int_equal(link_take(&ctx, false, &e), OCF_ACQUIRE_NOTHING);
    ctx.operation = OCF_OP_PROBE;
    assert_int_equal(look(f, &ctx, TABLES(TABLE(A, TO(OURS))), &e), OCF_ACTIVE);
    ctx.operation = OCF_OP_MONITOR;
    assert_int_equal(look(f, &ctx, TABLES(""), &e), OCF_INACTIVE);
    ctx.operation = OCF_OP_START;
    assert_int_equal(look(f, &ctx, TABLES(""), &e), OCF_INACTIVE);
    assert_int_equal(ctx.links.n, 1);
}

static void
route_tables_named_table_that_does_not_exist_stops_no_service(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE ctx;

    begin(f, &ctx, NAMES_A_B);
    FAKE_SCRIPT(
        f,
        {.status = 400, .answer = FAKE_EC2_ERROR("InvalidRouteTableID.NotFound", "m"), .times = 5});
    assert_int_equal(link_read(&ctx, &e), -ERR_PARAM);
    assert_true(e.may_be_stale);
    ctx.operation = OCF_OP_MONITOR;
    assert_int_equal(link_read(&ctx, &e), 0);
    assert_int_equal(link_state(&ctx, &e), OCF_DEGRADED);
    assert_int_equal(route_tables_check(&ctx, &e), -ERR_CONFLICT);
}

#define COMMAND(table, option)                                                                     \
    ": aws ec2 create-route --route-table-id " table " --destination-" option                      \
    " --network-interface-id " OURS

static void
route_tables_check_gives_the_command_for_a_missing_route(void **state)
{
    static const struct {
        unsigned options;
        const char *tables;
        const char *text;
    } cases[] = {
        {0, TABLES(""),
         "no route to " V4 " in any route table of the VPC" COMMAND("RTB", "cidr-block " V4)},
        {WITH_V6 | CREATES, TABLES(TABLE(A, TO(OURS))),
         "no route to " V6 " in any route table of the VPC" COMMAND("RTB", "ipv6-cidr-block " V6)},
        {NAMES_A_B, TABLES(TABLE(A, TO(OURS)) TABLE(B, "")),
         "no route to " V4 " in " B COMMAND(B, "cidr-block " V4)},
        {NAMES_A_B | CREATES, TABLES(TABLE(A, TO(OURS)) TABLE(B, "")), nullptr},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fake_instance_stderr caught;
        struct err e = {};
        FAKE_INSTANCE ctx;

        begin(*state, &ctx, cases[i].options);
        (void)look(*state, &ctx, cases[i].tables, &e);
        fake_instance_stderr_begin(&caught);
        route_tables_preflight(&ctx);
        fake_instance_stderr_end(&caught, told, sizeof(told));
        assert_int_equal(route_tables_check(&ctx, &e), cases[i].text == nullptr ? 0 : -ERR_PARAM);
        if (cases[i].text == nullptr) {
            assert_string_equal(told, "ok: routes: 1 here, 0 elsewhere, 1 to create\n");
            continue;
        }
        assert_string_equal(MESSAGE(&e), cases[i].text);
        assert_begins(told + strlen("ERROR: "), cases[i].text);
        assert_int_equal(fake_instance_exit_code(&ctx), 6);
    }
}

static void
route_that_has_gone_since_the_read_is_read_again(void **state)
{
    static const char *const answers[] = {
        FAKE_EC2_ERROR("InvalidParameterValue", "There is no route defined for"),
        FAKE_EC2_ERROR("InvalidRouteTableID.NotFound", "m"),
        FAKE_EC2_ERROR("InvalidParameterValue", "m")};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(answers); i++) {
        struct err e = {};
        FAKE_INSTANCE ctx;

        begin(f, &ctx, 0);
        (void)look(f, &ctx, TABLES(TABLE(A, TO(OTHER))), &e);
        FAKE_SCRIPT(f, {.status = 400, .answer = answers[i]});
        assert_int_equal(link_take(&ctx, true, &e),
                         i < 2 ? OCF_ACQUIRE_UNCONFIRMED : OCF_ACQUIRE_FAILED);
        assert_begins(e.text, A ": ReplaceRoute fails with Invalid");
    }
}

static void
route_dry_run_names_destination_and_table(void **state)
{
    struct fake *f = *state;
    struct fake_instance_stderr caught;
    struct err e = {};
    FAKE_INSTANCE ctx;

    begin(f, &ctx, 0);
    (void)look(f, &ctx, TABLES(TABLE(A, TO(OURS)) TABLE(B, TO(OTHER))), &e);
    FAKE_SCRIPT(f, {.body = "&DryRun=true",
                    .status = 412,
                    .answer = FAKE_EC2_ERROR("DryRunOperation", "m"),
                    .times = 2});
    fake_instance_stderr_begin(&caught);
    link_try(&ctx, LINK_TAKE);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "ok: ReplaceRoute of " V4 " in " A " and 1 more\n");
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(route_tables_show_the_state_and_what_to_write),
        FAKE_TEST(route_tables_miss_a_table_that_has_lost_its_route),
        FAKE_TEST(route_tables_named_table_that_does_not_exist_stops_no_service),
        FAKE_TEST(route_tables_check_gives_the_command_for_a_missing_route),
        FAKE_TEST(route_that_has_gone_since_the_read_is_read_again),
        FAKE_TEST(route_dry_run_names_destination_and_table),
    };

    /* Do not ask a cluster that runs on this host. */
    (void)setenv("PATH", "/nonexistent", 1);
    return cmocka_run_group_tests_name("route_tables", tests, nullptr, nullptr);
}
