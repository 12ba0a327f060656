/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/ec2.h"

#define VPC "vpc-0123456789abcdef0"
#define A   "rtb-0000000a"
#define B   "rtb-0000000b"
#define ENI "eni-0123456789abcdef0"
#define VIP "10.1.0.10/32"

#define TABLE(id, routes)                                                                          \
    "<item><routeTableId>" id "</routeTableId><vpcId>" VPC "</vpcId><routeSet>" routes             \
    "</routeSet><associationSet/></item>"
#define ROUTE(destination, target)                                                                 \
    "<item><destinationCidrBlock>" destination "</destinationCidrBlock>" target                    \
    "<state>active</state><origin>CreateRoute</origin></item>"
#define ROUTE6(destination, target)                                                                \
    "<item><destinationIpv6CidrBlock>" destination "</destinationIpv6CidrBlock>" target            \
    "<state>active</state></item>"
#define TO_ENI(id) "<networkInterfaceId>" id "</networkInterfaceId>"
#define TO_US      ROUTE(VIP, TO_ENI(ENI))
#define ANSWER(tables, more)                                                                       \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<DescribeRouteTablesResponse "                    \
    "xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><requestId>r</requestId>"                  \
    "<routeTableSet>" tables "</routeTableSet>" more "</DescribeRouteTablesResponse>"

static struct addr
cidr(const char *text)
{
    struct addr a;

    assert_true(addr_parse_cidr(text, &a));
    return a;
}

/* The tables of the VPC, or those named, with routes to the destinations. */
struct question {
    const char *destinations[4];
    const char *ids[4];
};

static int
describe(struct fake *f, const struct question *question, struct ec2_route_tables *ret,
         struct err *e)
{
    struct addr destinations[4];
    char ids[4][AWS_ID_MAX];
    struct ec2_table_query q = {.vpc_id = VPC, .ids = ids, .destinations = destinations};

    while (q.n_destinations < 4 && question->destinations[q.n_destinations] != nullptr) {
        destinations[q.n_destinations] = cidr(question->destinations[q.n_destinations]);
        q.n_destinations++;
    }
    while (q.n_ids < 4 && question->ids[q.n_ids] != nullptr) {
        (void)snprintf(ids[q.n_ids], AWS_ID_MAX, "%s", question->ids[q.n_ids]);
        q.n_ids++;
    }
    return ec2_describe_route_tables(&f->session, &q, ret, fake_deadline(f, 30000), e);
}

/* The tables of the VPC with a route to VIP. */
static int
describe_vip(struct fake *f, struct ec2_route_tables *ret, struct err *e)
{
    return describe(f, &(struct question){.destinations = {VIP}}, ret, e);
}

static void
ec2_describe_route_tables_filters_by_vpc_and_destination(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(
        f, {.status = 200,
            .answer = ANSWER(TABLE(A, ROUTE("10.0.0.0/16", "<gatewayId>local</gatewayId>") TO_US)
                                 TABLE(B, ROUTE("10.1.0.11/32", TO_ENI("eni-0000000b"))),
                             "")});
    assert_int_equal(describe(f, &(struct question){.destinations = {VIP, "10.1.0.11/32"}}, &t, &e),
                     0);
    assert_string_equal(f->requests[0].body,
                        "Action=DescribeRouteTables&Version=2016-11-15&Filter.1.Name=vpc-id"
                        "&Filter.1.Value.1=" VPC "&Filter.2.Name=route.destination-cidr-block"
                        "&Filter.2.Value.1=10.1.0.10%2F32&Filter.2.Value.2=10.1.0.11%2F32"
                        "&MaxResults=25");
    assert_int_equal(f->n_requests, 1);
    assert_int_equal(t.n, 2);
    assert_string_equal(t.tables[0].id, A);
    assert_string_equal(t.tables[0].vpc_id, VPC);
    assert_int_equal(t.tables[0].n_routes, 1);
    assert_string_equal(t.tables[0].routes[0].target, ENI);
    assert_false(t.tables[0].routes[0].blackhole);
    assert_string_equal(t.tables[1].routes[0].target, "eni-0000000b");
}

static void
ec2_describe_route_tables_ipv6_filter(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200,
                    .answer = ANSWER(TABLE(A, "<item><destinationIpv6CidrBlock>2001:db8:0:0::1/128"
                                              "</destinationIpv6CidrBlock>" TO_ENI(
                                                  ENI) "<state>active</state></item>"),
                                     "")});
    assert_int_equal(describe(f, &(struct question){.destinations = {"2001:db8::1/128"}}, &t, &e),
                     0);
    assert_non_null(strstr(f->requests[0].body,
                           "&Filter.2.Name=route.destination-ipv6-cidr-block&Filter.2.Value.1="
                           "2001%3Adb8%3A%3A1%2F128"));
    assert_int_equal(t.n, 1);
    assert_int_equal(t.tables[0].n_routes, 1);
}

/* Filters are ANDed: a table with a route of one family only would be missed. */
static void
ec2_describe_route_tables_both_families_filtered_here(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(
        f, {.status = 200,
            .answer = ANSWER(TABLE(A, TO_US) TABLE(B, ROUTE("10.9.0.0/16", TO_ENI(ENI))), "")});
    assert_int_equal(
        describe(f, &(struct question){.destinations = {VIP, "2001:db8::1/128"}}, &t, &e), 0);
    assert_null(strstr(f->requests[0].body, "Filter.2"));
    assert_int_equal(t.n, 1);
    assert_string_equal(t.tables[0].id, A);
}

/* A region, not a VPC; and the two families in two queries, read into the same tables. */
static void
ec2_describe_route_tables_of_all_vpcs_by_halves(void **state)
{
    struct fake *f = *state;
    struct addr v4 = cidr(VIP);
    struct addr v6 = cidr("2001:db8::1/128");
    struct ec2_table_query queries[] = {{.destinations = &v4, .n_destinations = 1},
                                        {.destinations = &v6, .n_destinations = 1}};
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct ec2_pages pages[2];
    struct aws_call calls[2];

    FAKE_SCRIPT(f,
                {.body = "Filter.1.Name=route.destination-cidr-block&",
                 .status = 200,
                 .answer = ANSWER(TABLE(A, TO_US), "")},
                {.body = "Filter.1.Name=route.destination-ipv6-cidr-block&",
                 .status = 200,
                 .answer = ANSWER(TABLE(A, ROUTE6("2001:db8::1/128", TO_ENI(ENI)))
                                      TABLE(B, ROUTE6("2001:db8::1/128", TO_ENI(ENI))),
                                  "<nextToken>more</nextToken>")});
    for (size_t i = 0; i < 2; i++) {
        pages[i] = EC2_PAGES(EC2_TABLES_PAGE);
        ec2_init_describe_route_tables(&calls[i], &queries[i], &pages[i]);
    }
    assert_int_equal(aws_call_all(&f->session, calls, 2, fake_deadline(f, 30000)), 0);
    for (size_t i = 0; i < 2; i++) {
        struct err e = {};

        assert_null(strstr(f->requests[i].body, "vpc-id"));
        assert_int_equal(ec2_read_route_tables(&calls[i], &queries[i], &t, &pages[i], &e), 0);
        assert_int_equal(pages[i].ended, i == 0);
        assert_string_equal(pages[i].token, i == 0 ? "" : "more");
        aws_call_done(&calls[i]);
    }
    assert_int_equal(t.n, 2);
    assert_string_equal(t.tables[0].id, A);
    assert_int_equal(t.tables[0].n_routes, 2);
    assert_true(addr_equal(&t.tables[0].routes[0].destination, &v4));
    assert_true(addr_equal(&t.tables[0].routes[1].destination, &v6));
    assert_string_equal(t.tables[1].id, B);
}

static void
ec2_describe_route_tables_named_ids_kept_without_routes(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200, .answer = ANSWER(TABLE(A, TO_US) TABLE(B, ""), "")});
    assert_int_equal(describe(f, &(struct question){.destinations = {VIP}, .ids = {A, B}}, &t, &e),
                     0);
    assert_string_equal(f->requests[0].body, "Action=DescribeRouteTables&Version=2016-11-15"
                                             "&RouteTableId.1=" A "&RouteTableId.2=" B);
    assert_int_equal(t.n, 2);
    assert_int_equal(t.tables[1].n_routes, 0);
}

static void
ec2_describe_route_tables_exact_destination_only(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200,
                    .answer = ANSWER(TABLE(A, ROUTE(VIP, TO_ENI("eni-00000010"))
                                                  ROUTE("10.1.0.1/32", TO_ENI("eni-00000001"))
                                                      ROUTE("10.1.0.0/24", TO_ENI("eni-00000000"))
                                                          ROUTE("110.1.0.1/32", TO_ENI(ENI)) ROUTE(
                                                              "garbage", TO_ENI(ENI)) "<item/>"),
                                     "")});
    assert_int_equal(describe(f, &(struct question){.destinations = {"10.1.0.1/32"}}, &t, &e), 0);
    assert_int_equal(t.tables[0].n_routes, 1);
    assert_string_equal(t.tables[0].routes[0].target, "eni-00000001");
}

static void
ec2_describe_route_tables_targets_of_every_kind(void **state)
{
    static const struct {
        const char *xml;
        const char *target;
    } cases[] = {
        {TO_ENI("eni-1"), "eni-1"},
        {"<instanceId>i-1</instanceId><instanceOwnerId>1</instanceOwnerId>" TO_ENI("eni-1"),
         "eni-1"},
        {"<instanceId>i-1</instanceId>", "i-1"},
        {"<gatewayId>igw-1</gatewayId>", "igw-1"},
        {"<gatewayId>local</gatewayId>", "local"},
        {"<gatewayId>vpce-1</gatewayId>", "vpce-1"},
        {"<natGatewayId>nat-1</natGatewayId>", "nat-1"},
        {"<transitGatewayId>tgw-1</transitGatewayId>", "tgw-1"},
        {"<vpcPeeringConnectionId>pcx-1</vpcPeeringConnectionId>", "pcx-1"},
        {"<localGatewayId>lgw-1</localGatewayId>", "lgw-1"},
        {"<carrierGatewayId>cagw-1</carrierGatewayId>", "cagw-1"},
        {"<egressOnlyInternetGatewayId>eigw-1</egressOnlyInternetGatewayId>", "eigw-1"},
        {"<coreNetworkArn>arn:aws:networkmanager::1:core-network/1</coreNetworkArn>",
         "arn:aws:networkmanager::1:core-network/1"},
        {"<networkInterfaceId/><gatewayId>igw-1</gatewayId>", "igw-1"},
        {"", ""},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
        OCF_BUF struct buf answer = BUF_INIT(65536);
        struct err e = {};

        assert_int_equal(buf_addf(&answer, ANSWER(TABLE(A, ROUTE(VIP, "%s")), ""), cases[i].xml),
                         0);
        FAKE_SCRIPT(f, {.status = 200, .answer = answer.data});
        assert_int_equal(describe_vip(f, &t, &e), 0);
        assert_string_equal(t.tables[0].routes[0].target, cases[i].target);
    }
}

static void
ec2_describe_route_tables_blackhole_unless_active(void **state)
{
    static const struct {
        const char *state;
        bool blackhole;
    } cases[] = {{"<state>active</state>", false},
                 {"<state>blackhole</state>", true},
                 {"<state>something-new</state>", true},
                 {"", true}};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
        OCF_BUF struct buf answer = BUF_INIT(65536);
        struct err e = {};

        assert_int_equal(
            buf_addf(&answer,
                     ANSWER(TABLE(A, "<item><destinationCidrBlock>10.1.0.10/32"
                                     "</destinationCidrBlock>" TO_ENI(ENI) "%s</item>"),
                            ""),
                     cases[i].state),
            0);
        FAKE_SCRIPT(f, {.status = 200, .answer = answer.data});
        assert_int_equal(describe_vip(f, &t, &e), 0);
        assert_int_equal(t.tables[0].routes[0].blackhole, cases[i].blackhole);
    }
}

static void
ec2_describe_route_tables_follows_pages(void **state)
{
    struct fake *f = *state;
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    FAKE_SCRIPT(f,
                {.status = 200, .answer = ANSWER(TABLE(A, TO_US), "<nextToken>page/2</nextToken>")},
                {.body = "&NextToken=page%2F2",
                 .status = 200,
                 .answer = ANSWER(TABLE(B, TO_US), "<nextToken/>")});
    assert_int_equal(describe_vip(f, &t, &e), 0);
    assert_int_equal(t.n, 2);
    assert_null(strstr(f->requests[0].body, "NextToken"));
}

static void
ec2_describe_route_tables_endless_pages_end(void **state)
{
    struct fake *f = *state;
    struct ec2_route_tables t = {.n = 7};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200,
                    .answer = ANSWER(TABLE(A, TO_US), "<nextToken>again</nextToken>"),
                    .times = FAKE_ALWAYS});
    assert_int_equal(describe_vip(f, &t, &e), -ERR_TOO_BIG);
    assert_int_equal(e.code, -ERR_TOO_BIG);
    assert_int_equal(t.n, 7);
    assert_int_equal(f->n_requests, EC2_PAGES_MAX);
}

/* A page of `n` tables with `n_routes` each, laid out as AWS does: a line for each element. */
static void
add_page(struct buf *answer, size_t first, size_t n, size_t n_routes, const char *more)
{
    assert_int_equal(buf_adds(answer, "<DescribeRouteTablesResponse "
                                      "xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\">\n"
                                      "    <routeTableSet>\n"),
                     0);
    for (size_t i = first; i < first + n; i++) {
        assert_int_equal(buf_addf(answer,
                                  "        <item>\n"
                                  "            <routeTableId>rtb-%08zx</routeTableId>\n"
                                  "            <vpcId>" VPC "</vpcId>\n"
                                  "            <routeSet>\n",
                                  i),
                         0);
        for (size_t k = 0; k < n_routes; k++) {
            assert_int_equal(
                buf_addf(answer,
                         "                <item>\n"
                         "                    <destinationCidrBlock>10.%zu.%zu.10/32"
                         "</destinationCidrBlock>\n"
                         "                    <instanceId>i-0123456789abcdef0</instanceId>\n"
                         "                    <instanceOwnerId>123456789012</instanceOwnerId>\n"
                         "                    <networkInterfaceId>eni-0123456789abcdef0"
                         "</networkInterfaceId>\n"
                         "                    <origin>CreateRoute</origin>\n"
                         "                    <state>active</state>\n"
                         "                </item>\n",
                         k / 250 + 1, k % 250),
                0);
        }
        assert_int_equal(buf_adds(answer, "            </routeSet>\n        </item>\n"), 0);
    }
    assert_int_equal(
        buf_addf(answer, "    </routeTableSet>%s\n</DescribeRouteTablesResponse>", more), 0);
}

/* The quotas of AWS: 1,000 routes a table. Five of these tables are the smallest page. */
static void
ec2_describe_route_tables_takes_smaller_pages_when_one_is_too_big(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf big = BUF_INIT(4 * AWS_ANSWER_MAX);
    OCF_BUF struct buf first = BUF_INIT(AWS_ANSWER_MAX);
    OCF_BUF struct buf second = BUF_INIT(AWS_ANSWER_MAX);
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct err e = {};

    add_page(&big, 1, 10, 1000, "");
    add_page(&first, 1, 5, 1000, "<nextToken>2</nextToken>");
    add_page(&second, 6, 5, 1000, "");
    FAKE_SCRIPT(f, {.body = "&MaxResults=25", .status = 200, .answer = big.data},
                {.body = "&MaxResults=5&NextToken=2", .status = 200, .answer = second.data},
                {.body = "&MaxResults=5", .status = 200, .answer = first.data});
    assert_int_equal(describe_vip(f, &t, &e), 0);
    assert_int_equal(t.n, 10);
    for (size_t i = 0; i < t.n; i++) {
        assert_int_equal(t.tables[i].n_routes, 1);
    }
}

/* A token expires: the pages are begun again, but not for ever. */
static void
ec2_describe_route_tables_begins_again_when_a_token_is_refused(void **state)
{
    static const char refused[] =
        FAKE_EC2_ERROR("InvalidParameterValue", "Value ( 2 ) for parameter NextToken is invalid. "
                                                "The token is invalid.");
    struct fake *f = *state;

    for (unsigned times = 1; times <= 2; times++) {
        OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
        struct err e = {};
        int rc = 0;

        FAKE_SCRIPT(f, {.body = "NextToken=2", .status = 400, .answer = refused, .times = times},
                    {.body = "MaxResults=25",
                     .status = 200,
                     .answer = ANSWER(TABLE(A, TO_US), "<nextToken>2</nextToken>"),
                     .times = 2});
        if (times == 1) {
            FAKE_SCRIPT(
                f, {.body = "NextToken=2", .status = 200, .answer = ANSWER(TABLE(B, TO_US), "")});
        }
        rc = describe_vip(f, &t, &e);
        assert_int_equal(rc, times == 1 ? 0 : -ERR_REJECTED);
        assert_int_equal(t.n, times == 1 ? 2 : 0);
    }
}

/* Ids are told in parts: MaxResults is not for them. */
static void
ec2_describe_route_tables_names_fewer_ids_when_the_answer_is_too_big(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf big = BUF_INIT(4 * AWS_ANSWER_MAX);
    OCF_BUF struct buf first = BUF_INIT(AWS_ANSWER_MAX);
    OCF_BUF struct buf second = BUF_INIT(AWS_ANSWER_MAX);
    OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
    struct addr destination = cidr(VIP);
    char ids[10][AWS_ID_MAX];
    struct ec2_table_query q = {
        .ids = ids, .n_ids = ARRAY_LEN(ids), .destinations = &destination, .n_destinations = 1};
    struct err e = {};

    for (size_t i = 0; i < ARRAY_LEN(ids); i++) {
        (void)snprintf(ids[i], sizeof(ids[i]), "rtb-%08zx", i + 1);
    }
    add_page(&big, 1, 10, 1000, "");
    add_page(&first, 1, 5, 1000, "");
    add_page(&second, 6, 5, 1000, "");
    FAKE_SCRIPT(f, {.body = "&RouteTableId.10=rtb-0000000a", .status = 200, .answer = big.data},
                {.body = "&RouteTableId.5=rtb-00000005", .status = 200, .answer = first.data},
                {.body = "&RouteTableId.1=rtb-00000006", .status = 200, .answer = second.data});
    assert_int_equal(ec2_describe_route_tables(&f->session, &q, &t, fake_deadline(f, 30000), &e),
                     0);
    assert_int_equal(t.n, 10);
    assert_int_equal(fake_count(f, "MaxResults"), 0);
}

/* AWS uses the static one of two routes to a destination; a propagated one cannot be replaced. */
static void
ec2_describe_route_tables_static_route_wins_over_propagated(void **state)
{
#define ORIGIN(how) "<origin>" how "</origin><state>active</state>"
#define PROPAGATED(cidr, gateway, how)                                                             \
    "<item><destinationCidrBlock>" cidr "</destinationCidrBlock><gatewayId>" gateway               \
    "</gatewayId>" ORIGIN(how) "</item>"
#define STATIC(cidr)                                                                               \
    "<item><destinationCidrBlock>" cidr "</destinationCidrBlock>" TO_ENI(ENI)                      \
        ORIGIN("CreateRoute") "</item>"
    static const char answer[] =
        ANSWER(TABLE(A, PROPAGATED(VIP, "vgw-1", "EnableVgwRoutePropagation") STATIC(VIP))
                   TABLE(B, STATIC(VIP) PROPAGATED(VIP, "vgw-1", "EnableVgwRoutePropagation"))
                       TABLE("rtb-0000000c", PROPAGATED(VIP, "vgw-1", "Advertisement")),
               "");
    struct fake *f = *state;
    struct addr destination = cidr(VIP);

    for (int every = 0; every < 2; every++) {
        OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
        struct ec2_table_query q = {.vpc_id = VPC,
                                    .destinations = &destination,
                                    .n_destinations = every ? 0 : 1,
                                    .every_route = every};
        struct err e = {};

        FAKE_SCRIPT(f, {.status = 200, .answer = answer});
        assert_int_equal(
            ec2_describe_route_tables(&f->session, &q, &t, fake_deadline(f, 30000), &e), 0);
        assert_int_equal(t.n, every ? 3 : 2);
        for (size_t i = 0; i < 2; i++) {
            assert_int_equal(t.tables[i].n_routes, 1);
            assert_string_equal(ec2_find_route(&t.tables[i], &destination)->target, ENI);
        }
    }
}

/* A route to a prefix list has no destination of its own. */
static void
ec2_describe_route_tables_routes_to_prefix_lists(void **state)
{
    static const char answer[] =
        ANSWER(TABLE(A, "<item><destinationPrefixListId>pl-1</destinationPrefixListId>" TO_ENI(
                            ENI) "<state>active</state></item>" STATIC(VIP)),
               "");
    struct fake *f = *state;
    struct addr destination = cidr(VIP);

    for (int every = 0; every < 2; every++) {
        OCF_CLEANUP(ec2_route_tables_done) struct ec2_route_tables t = {.n = 0};
        struct ec2_table_query q = {.vpc_id = VPC,
                                    .destinations = &destination,
                                    .n_destinations = every ? 0 : 1,
                                    .every_route = every};
        struct err e = {};

        FAKE_SCRIPT(f, {.status = 200, .answer = answer});
        assert_int_equal(
            ec2_describe_route_tables(&f->session, &q, &t, fake_deadline(f, 30000), &e), 0);
        assert_int_equal(t.n, 1);
        assert_int_equal(t.tables[0].n_routes, 1);
        assert_int_equal(t.tables[0].has_prefix_lists, every);
    }
}

static void
ec2_describe_route_tables_too_many_tables_refused(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf answer = BUF_INIT(AWS_ANSWER_MAX);
    struct ec2_route_tables t = {.n = 7};
    struct err e = {};

    assert_int_equal(buf_adds(&answer, "<DescribeRouteTablesResponse><routeTableSet>"), 0);
    for (unsigned i = 0; i <= EC2_TABLES_MAX; i++) {
        assert_int_equal(buf_addf(&answer, TABLE("rtb-%08x", TO_US), i), 0);
    }
    assert_int_equal(buf_adds(&answer, "</routeTableSet></DescribeRouteTablesResponse>"), 0);
    FAKE_SCRIPT(f, {.status = 200, .answer = answer.data});
    assert_int_equal(describe_vip(f, &t, &e), -ERR_TOO_BIG);
    assert_int_equal(t.n, 7);
}

static void
ec2_describe_route_tables_second_page_fails_gives_nothing(void **state)
{
    struct fake *f = *state;
    struct ec2_route_tables t = {.n = 7};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200, .answer = ANSWER(TABLE(A, TO_US), "<nextToken>2</nextToken>")},
                {.status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")});
    assert_int_equal(describe_vip(f, &t, &e), -ERR_DENIED);
    assert_int_equal(t.n, 7);
    assert_string_equal(e.action, "ec2:DescribeRouteTables");
}

static void
ec2_describe_route_tables_wrong_answers_refused(void **state)
{
    static const struct {
        const char *name;
        const char *answer;
    } cases[] = {
        {"wrong root", "<DescribeVpcsResponse><routeTableSet/></DescribeVpcsResponse>"},
        {"no set", "<DescribeRouteTablesResponse/>"},
        {"no id", ANSWER("<item><vpcId>" VPC "</vpcId></item>", "")},
        {"no VPC", ANSWER("<item><routeTableId>" A "</routeTableId></item>", "")},
        {"id of something else", ANSWER(TABLE("eni-0000000a", ""), "")},
        {"id with a surprise", ANSWER(TABLE("rtb-0000000a;x", ""), "")},
        {"VPC of another form",
         ANSWER("<item><routeTableId>" A "</routeTableId><vpcId>vpc 1</vpcId></item>", "")},
        {"target of two lines",
         ANSWER(TABLE(A, ROUTE(VIP, "<gatewayId>igw-1\nap-northeast-3</gatewayId>")), "")},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_route_tables t = {.n = 7};
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        FAKE_SCRIPT(f, {.status = 200, .answer = cases[i].answer});
        assert_int_equal(describe_vip(f, &t, &e), -ERR_MALFORMED);
        assert_int_equal(e.code, -ERR_MALFORMED);
        assert_begins(e.text, "invalid reply, probably not from AWS API (DescribeRouteTables: ");
        assert_int_equal(t.n, 7);
    }
}

static void
ec2_describe_route_tables_oversized_token_refused(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf answer = BUF_INIT(65536);
    struct ec2_route_tables t = {.n = 7};
    struct err e = {};
    char token[1025];

    memset(token, 't', sizeof(token) - 1);
    token[sizeof(token) - 1] = '\0';
    assert_int_equal(buf_addf(&answer, ANSWER("", "<nextToken>%s</nextToken>"), token), 0);
    FAKE_SCRIPT(f, {.status = 200, .answer = answer.data});
    assert_int_equal(describe_vip(f, &t, &e), -ERR_MALFORMED);
}

static void
ec2_describe_route_tables_unknown_id_not_found(void **state)
{
    struct fake *f = *state;
    struct ec2_route_tables t = {.n = 7};
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 400,
                    .answer = FAKE_EC2_ERROR("InvalidRouteTableID.NotFound",
                                             "The routeTable ID 'rtb-0000000b' does not exist")});
    assert_int_equal(describe(f, &(struct question){.destinations = {VIP}, .ids = {A, B}}, &t, &e),
                     -ERR_NOT_FOUND);
    assert_non_null(strstr(e.text, B));
}

/* --- interfaces ----------------------------------------------------------------------------- */

#define INTERFACE(check)                                                                           \
    "<DescribeNetworkInterfacesResponse><networkInterfaceSet><item>"                               \
    "<networkInterfaceId>" ENI "</networkInterfaceId><vpcId>" VPC "</vpcId>" check                 \
    "</item></networkInterfaceSet></DescribeNetworkInterfacesResponse>"

static void
ec2_get_source_dest_check_reads_the_check(void **state)
{
    static const struct {
        const char *answer;
        bool check;
    } cases[] = {{INTERFACE("<sourceDestCheck>true</sourceDestCheck>"), true},
                 {INTERFACE("<sourceDestCheck>false</sourceDestCheck>"), false},
                 {INTERFACE(""), true}};
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        bool is_on = !cases[i].check;
        struct err e = {};

        FAKE_SCRIPT(
            f, {.body = "&NetworkInterfaceId.1=" ENI, .status = 200, .answer = cases[i].answer});
        assert_int_equal(
            ec2_get_source_dest_check(&f->session, ENI, &is_on, fake_deadline(f, 30000), &e), 0);
        assert_int_equal(is_on, cases[i].check);
    }
}

static void
ec2_get_source_dest_check_failures_leave_the_result(void **state)
{
    static const struct {
        long status;
        const char *answer;
        int code;
    } cases[] = {
        {400, FAKE_EC2_ERROR("InvalidNetworkInterfaceID.NotFound", "m"), -ERR_NOT_FOUND},
        {200, "<DescribeNetworkInterfacesResponse/>", -ERR_MALFORMED},
        {200, "<Other/>", -ERR_MALFORMED},
        {200,
         "<DescribeNetworkInterfacesResponse><networkInterfaceSet><item><networkInterfaceId>"
         "eni-00000000</networkInterfaceId><vpcId>" VPC "</vpcId></item></networkInterfaceSet>"
         "</DescribeNetworkInterfacesResponse>",
         -ERR_MALFORMED},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        bool is_on = false;
        struct err e = {};

        FAKE_SCRIPT(f, {.status = cases[i].status, .answer = cases[i].answer});
        assert_int_equal(
            ec2_get_source_dest_check(&f->session, ENI, &is_on, fake_deadline(f, 30000), &e),
            cases[i].code);
        assert_int_equal(e.code, cases[i].code);
        assert_false(is_on);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(ec2_describe_route_tables_filters_by_vpc_and_destination),
        FAKE_TEST(ec2_describe_route_tables_ipv6_filter),
        FAKE_TEST(ec2_describe_route_tables_both_families_filtered_here),
        FAKE_TEST(ec2_describe_route_tables_named_ids_kept_without_routes),
        FAKE_TEST(ec2_describe_route_tables_exact_destination_only),
        FAKE_TEST(ec2_describe_route_tables_targets_of_every_kind),
        FAKE_TEST(ec2_describe_route_tables_blackhole_unless_active),
        FAKE_TEST(ec2_describe_route_tables_follows_pages),
        FAKE_TEST(ec2_describe_route_tables_endless_pages_end),
        FAKE_TEST(ec2_describe_route_tables_takes_smaller_pages_when_one_is_too_big),
        FAKE_TEST(ec2_describe_route_tables_begins_again_when_a_token_is_refused),
        FAKE_TEST(ec2_describe_route_tables_names_fewer_ids_when_the_answer_is_too_big),
        FAKE_TEST(ec2_describe_route_tables_static_route_wins_over_propagated),
        FAKE_TEST(ec2_describe_route_tables_routes_to_prefix_lists),
        FAKE_TEST(ec2_describe_route_tables_too_many_tables_refused),
        FAKE_TEST(ec2_describe_route_tables_second_page_fails_gives_nothing),
        FAKE_TEST(ec2_describe_route_tables_wrong_answers_refused),
        FAKE_TEST(ec2_describe_route_tables_oversized_token_refused),
        FAKE_TEST(ec2_describe_route_tables_unknown_id_not_found),
        FAKE_TEST(ec2_describe_route_tables_of_all_vpcs_by_halves),
        FAKE_TEST(ec2_get_source_dest_check_reads_the_check),
        FAKE_TEST(ec2_get_source_dest_check_failures_leave_the_result),
    };

    return cmocka_run_group_tests_name("ec2", tests, nullptr, nullptr);
}
