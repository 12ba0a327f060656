/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../lost_regions.h"
#include "../takeover.h"

/*
 * Tokyo is the node's own region, and Osaka has clients. Each region has a VPC and a TGW with one
 * route table each. Peerings connect Tokyo with Osaka, and Osaka with Singapore.
 */
#define TOKYO     "ap-northeast-1"
#define OSAKA     "ap-northeast-3"
#define SINGAPORE "ap-southeast-1"

#define V4 "10.1.0.10/32"

#define TGW_T "tgw-0000000a"
#define TGW_O "tgw-0000000b"
#define TGW_S "tgw-0000000c"
#define RTB_T "rtb-0000000a"
#define RTB_O "rtb-0000000b"
#define RTB_S "rtb-0000000c"
#define VPC_O "vpc-0000000b"
#define VPC_S "vpc-0000000c"

#define TGW_RTB_T "tgw-rtb-0000000a"
#define TGW_RTB_O "tgw-rtb-0000000b"
#define TGW_RTB_S "tgw-rtb-0000000c"
#define ATTACH_T  "tgw-attach-0000000a" /* of the region's VPC */
#define ATTACH_O  "tgw-attach-0000000b"
#define ATTACH_S  "tgw-attach-0000000c"
#define PEER_TO   "tgw-attach-000000ab"
#define PEER_OS   "tgw-attach-000000bc"
#define ELSEWHERE "tgw-attach-000000ff"

/* --- answers of AWS -------------------------------------------------------------------------- */

#define VPC_TABLES(items)                                                                          \
    "<DescribeRouteTablesResponse><routeTableSet>" items                                           \
    "</routeTableSet></DescribeRouteTablesResponse>"
#define ONE_TABLE(id, vpc, target, state)                                                          \
    "<item><routeTableId>" id "</routeTableId><vpcId>" vpc                                         \
    "</vpcId><routeSet><item><destinationCidrBlock>" V4 "</destinationCidrBlock>" target           \
    "<state>" state "</state></item></routeSet></item>"
#define VPC_TABLE(id, vpc, target) VPC_TABLES(ONE_TABLE(id, vpc, target, "active"))
#define TO_ENI(target)                                                                             \
    VPC_TABLE(RTB_T, FAKE_VPC, "<networkInterfaceId>" target "</networkInterfaceId>")
#define TO_TGW(id, vpc, target)                                                                    \
    VPC_TABLE(id, vpc, "<transitGatewayId>" target "</transitGatewayId>")
#define TABLES(id, tgw)                                                                            \
    "<R><transitGatewayRouteTables><item><transitGatewayRouteTableId>" id                          \
    "</transitGatewayRouteTableId><transitGatewayId>" tgw                                          \
    "</transitGatewayId><state>available</state></item></transitGatewayRouteTables></R>"
#define ATTACHMENT(id, tgw, type, resource, table)                                                 \
    "<item><transitGatewayAttachmentId>" id "</transitGatewayAttachmentId><transitGatewayId>" tgw  \
    "</transitGatewayId><resourceType>" type "</resourceType><resourceId>" resource                \
    "</resourceId><state>available</state><association><transitGatewayRouteTableId>" table         \
    "</transitGatewayRouteTableId><state>associated</state></association></item>"
#define ATTACHMENTS(items) "<R><transitGatewayAttachments>" items "</transitGatewayAttachments></R>"
#define PEERING(tgw1, region1, tgw2, region2)                                                      \
    "<item><requesterTgwInfo><transitGatewayId>" tgw1 "</transitGatewayId><region>" region1        \
    "</region></requesterTgwInfo><accepterTgwInfo><transitGatewayId>" tgw2                         \
    "</transitGatewayId><region>" region2                                                          \
    "</region></accepterTgwInfo><state>available</state></item>"
#define PEERINGS(items)                                                                            \
    "<R><transitGatewayPeeringAttachments>" items "</transitGatewayPeeringAttachments></R>"
#define TGW_ROUTE(attachment, type)                                                                \
    "<R><routeSet><item><destinationCidrBlock>" V4 "</"                                            \
    "destinationCidrBlock><transitGatewayAttachments><item><"                                      \
    "transitGatewayAttachmentId>" attachment                                                       \
    "</transitGatewayAttachmentId></item></transitGatewayAttachments><type>" type                  \
    "</type><state>active</state></item></routeSet></R>"
#define ROUTE(attachment)      TGW_ROUTE(attachment, "static")
#define PROPAGATED(attachment) TGW_ROUTE(attachment, "propagated")

#define AT(region) .url = "ec2." region "."
#define DENIED     .status = 403, .answer = FAKE_EC2_ERROR("UnauthorizedOperation", "m")
#define GIVES(region, what, text)                                                                  \
    {AT(region), .body = "Action=" what, .times = FAKE_ALWAYS, .status = 200, .answer = (text)}
#define GIVES_ONCE(region, what, text)                                                             \
    {AT(region), .body = "Action=" what, .status = 200, .answer = (text)}
#define HANGS(region) {AT(region), .times = FAKE_ALWAYS, .takes_ms = 60000}
#define TAKES_WRITES(region)                                                                       \
    {AT(region), .body = "Action=Replace", .times = FAKE_ALWAYS, .status = 200, .answer = "<R/>"}

/* NAME_IS is the inventory of a region, and NAME_LEADS its routes. */
#define TOKYO_IS                                                                                   \
    GIVES(TOKYO, "DescribeTransitGatewayRouteTables", TABLES(TGW_RTB_T, TGW_T)),                   \
        GIVES(TOKYO, "DescribeTransitGatewayAttachments",                                          \
              ATTACHMENTS(ATTACHMENT(ATTACH_T, TGW_T, "vpc", FAKE_VPC, TGW_RTB_T)                  \
                              ATTACHMENT(PEER_TO, TGW_T, "peering", TGW_O, TGW_RTB_T))),           \
        GIVES(TOKYO, "DescribeTransitGatewayPeeringAttachments",                                   \
              PEERINGS(PEERING(TGW_T, TOKYO, TGW_O, OSAKA)))
#define OSAKA_IS(peerings)                                                                         \
    GIVES(OSAKA, "DescribeTransitGatewayRouteTables", TABLES(TGW_RTB_O, TGW_O)),                   \
        GIVES(OSAKA, "DescribeTransitGatewayAttachments",                                          \
              ATTACHMENTS(ATTACHMENT(ATTACH_O, TGW_O, "vpc", VPC_O, TGW_RTB_O)                     \
                              ATTACHMENT(PEER_TO, TGW_O, "peering", TGW_T, TGW_RTB_O)              \
                                  ATTACHMENT(PEER_OS, TGW_O, "peering", TGW_S, TGW_RTB_O))),       \
        GIVES(OSAKA, "DescribeTransitGatewayPeeringAttachments", PEERINGS(peerings))
#define OSAKA_IS_LAST OSAKA_IS(PEERING(TGW_T, TOKYO, TGW_O, OSAKA))
#define OSAKA_LEADS_ON                                                                             \
    OSAKA_IS(PEERING(TGW_T, TOKYO, TGW_O, OSAKA) PEERING(TGW_O, OSAKA, TGW_S, SINGAPORE))
#define SINGAPORE_IS                                                                               \
    GIVES(SINGAPORE, "DescribeTransitGatewayRouteTables", TABLES(TGW_RTB_S, TGW_S)),               \
        GIVES(SINGAPORE, "DescribeTransitGatewayAttachments",                                      \
              ATTACHMENTS(ATTACHMENT(ATTACH_S, TGW_S, "vpc", VPC_S, TGW_RTB_S)                     \
                              ATTACHMENT(PEER_OS, TGW_S, "peering", TGW_O, TGW_RTB_S))),           \
        GIVES(SINGAPORE, "DescribeTransitGatewayPeeringAttachments",                               \
              PEERINGS(PEERING(TGW_O, OSAKA, TGW_S, SINGAPORE)))
#define TOKYO_LEADS(eni, attachment)                                                               \
    GIVES(TOKYO, "DescribeRouteTables", TO_ENI(eni)),                                              \
        GIVES(TOKYO, "SearchTransitGatewayRoutes", ROUTE(attachment))
#define TOKYO_LEADS_FIRST(eni, attachment)                                                         \
    GIVES_ONCE(TOKYO, "DescribeRouteTables", TO_ENI(eni)),                                         \
        GIVES_ONCE(TOKYO, "SearchTransitGatewayRoutes", ROUTE(attachment))
#define TOKYO_IS_OURS  TOKYO_LEADS(FAKE_ENI, ATTACH_T)
#define TOKYO_IS_RIGHT TOKYO_IS, TOKYO_IS_OURS
#define OSAKA_LEADS(attachment)                                                                    \
    GIVES(OSAKA, "DescribeRouteTables", TO_TGW(RTB_O, VPC_O, TGW_O)),                              \
        GIVES(OSAKA, "SearchTransitGatewayRoutes", ROUTE(attachment))
#define SINGAPORE_LEADS(attachment)                                                                \
    GIVES(SINGAPORE, "DescribeRouteTables", TO_TGW(RTB_S, VPC_S, TGW_S)),                          \
        GIVES(SINGAPORE, "SearchTransitGatewayRoutes", ROUTE(attachment))

/* A deferred write: Osaka's TGW routes to `target`. */
#define OSAKA_ROUTE(target) OSAKA " " TGW_RTB_O " " V4 " " target "\n"

/* --- an action ------------------------------------------------------------------------------- */

/* An action of the agent, in a process of its own; a test may run several. */
struct action {
    struct fake *f;
    size_t first_request; /* index of this action's first request */
    struct ocf_ctx ctx;
    struct takeover t;
    struct err e;      /* after a probe, the text includes the advice */
    char output[4096]; /* what start() and repair() have written to stderr */
};

/* Begin an action with a script that contains only the answers of IMDS. */
static void
begin_action(struct action *a, void **state, enum ocf_operation operation)
{
    static const struct ocf_agent agent = {.metadata = {.name = "transit-gateway-vip"},
                                           .links = &takeover_links};
    struct fake *f = *state;

    *a = (struct action){
        .f = f, .first_request = f->n_requests, .t = {.vip = {.interface = FAKE_LINK}}};
    assert_true(addr_parse("10.1.0.10", &a->t.vip.addresses.items[a->t.vip.addresses.n++]));
    fake_instance_init(f, &a->ctx, &agent);
    a->ctx.operation = operation;
    a->ctx.params = &a->t;
    f->n_rules = 0;
    memset(f->used, 0, sizeof(f->used));
    FAKE_SCRIPT(f, {.method = "PUT", .times = FAKE_ALWAYS, .status = 200, .answer = "imds-token"},
                {.url = FAKE_IMDS FAKE_MACS "interface-id",
                 .times = FAKE_ALWAYS,
                 .status = 200,
                 .answer = FAKE_ENI},
                {.url = FAKE_IMDS FAKE_MACS "vpc-id",
                 .times = FAKE_ALWAYS,
                 .status = 200,
                 .answer = FAKE_VPC},
                {.url = FAKE_IMDS FAKE_MACS "subnet-id",
                 .times = FAKE_ALWAYS,
                 .status = 200,
                 .answer = FAKE_SUBNET});
}

static void
end_action(struct action *a)
{
    takeover_done(&a->ctx);
    fake_instance_done(&a->ctx);
}

#define ACTION OCF_CLEANUP(end_action) struct action

static enum ocf_state
look(struct action *a, bool writes_deferred)
{
    struct ocf_probe p = {.local = OCF_ACTIVE};

    takeover_probe(&a->ctx, &p);
    if (writes_deferred) {
        lost_regions_write_deferred(&a->ctx, &p);
    }
    a->e = p.why;
    (void)message_join(p.why.text, p.why.advice, a->e.text, sizeof(a->e.text));
    return p.state;
}

static enum ocf_state
probe(struct action *a)
{
    return look(a, false);
}

static enum ocf_state
monitor(struct action *a)
{
    return look(a, true);
}

/* Return 0 if all writes were accepted, else the error. */
static int
acquire(struct action *a)
{
    TRY(takeover_check(&a->ctx, &a->e));
    return takeover_acquire(&a->ctx, false, &a->e) > OCF_ACQUIRE_ACCEPTED ? a->e.code : 0;
}

/* A start as the framework does it: probe, acquire, probe. */
static int
start(struct action *a)
{
    struct fake_instance_stderr caught;
    enum ocf_state found = OCF_UNKNOWN;
    int rc = 0;

    fake_instance_stderr_begin(&caught);
    found = probe(a);
    rc = found == OCF_ACTIVE ? 0 : acquire(a);
    if (rc == 0) {
        found = probe(a);
    }
    fake_instance_stderr_end(&caught, a->output, sizeof(a->output));
    assert_true(rc < 0 || found == OCF_ACTIVE);
    return rc;
}

/* A monitor with on_drift=repair that finds a wrong route. */
static int
repair(struct action *a)
{
    struct fake_instance_stderr caught;
    int rc = 0;

    assert_int_equal(monitor(a), OCF_DEGRADED);
    fake_instance_stderr_begin(&caught);
    rc = acquire(a);
    fake_instance_stderr_end(&caught, a->output, sizeof(a->output));
    return rc;
}

/* The number of requests that contain a text in their URL or body. */
static size_t
n_with(const struct action *a, const char *part)
{
    size_t n = 0;

    for (size_t i = a->first_request; i < a->f->n_requests; i++) {
        const struct fake_request *q = &a->f->requests[i];

        n += strstr(q->url, part) != nullptr || strstr(q->body, part) != nullptr;
    }
    return n;
}

/* The number of round trips to a region. */
static size_t
n_round_trips(const struct action *a, const char *region)
{
    size_t n = 0;
    unsigned last = 0;

    for (size_t i = a->first_request; i < a->f->n_requests; i++) {
        const struct fake_request *q = &a->f->requests[i];

        if (strstr(q->url, region) != nullptr && q->batch != last) {
            n++;
            last = q->batch;
        }
    }
    return n;
}

/* The batch of the first or the last request to a region for an action. */
static unsigned
batch_of(const struct action *a, const char *region, const char *action, bool last)
{
    unsigned batch = 0;

    for (size_t i = a->first_request; i < a->f->n_requests && (last || batch == 0); i++) {
        const struct fake_request *q = &a->f->requests[i];

        if (strstr(q->url, region) != nullptr && strstr(q->body, action) != nullptr) {
            batch = q->batch;
        }
    }
    assert_true(batch > 0);
    return batch;
}

/* Write the file of deferred writes, as all releases do. */
static void
store(struct action *a, const char *lines)
{
    OCF_BUF struct buf text = BUF_INIT(4096);

    buf_adds(&text, lines);
    ocf_entry_put(&a->ctx, "pending", &text);
}

/* "": there is no file. */
static void
assert_deferred(struct action *a, const char *lines)
{
    OCF_BUF struct buf text = BUF_INIT(4096);

    assert_int_equal(ocf_entry_get(&a->ctx, "pending", &text), lines[0] != '\0');
    assert_string_equal(buf_str(&text), lines);
}

/* --- start ----------------------------------------------------------------------------------- */

static void
takeover_start_own_region_first_in_four_and_three_round_trips(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_LEADS_FIRST(FAKE_ANOTHER, PEER_TO), TOKYO_IS_RIGHT, TAKES_WRITES(TOKYO),
                OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O), TAKES_WRITES(OSAKA));
    assert_int_equal(start(&a), 0);
    assert_string_equal(a.output, "");
    assert_int_equal(n_round_trips(&a, TOKYO), 4);
    assert_int_equal(n_round_trips(&a, OSAKA), 3);
    assert_true(batch_of(&a, TOKYO, "Action=Replace", true) <
                batch_of(&a, OSAKA, "Action=", false));
    assert_int_equal(n_with(&a, "Action=ReplaceRoute&"), 1);
    assert_int_equal(n_with(&a, "NetworkInterfaceId=" FAKE_ENI), 1);
    assert_int_equal(n_with(&a, "Action=ReplaceTransitGatewayRoute&"), 2);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" ATTACH_T), 1);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" PEER_TO), 1);
    assert_deferred(&a, "");
}

static void
takeover_start_writes_nothing_if_all_routes_are_right(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
    assert_int_equal(probe(&a), OCF_DEGRADED);
    assert_string_equal(a.e.text, OSAKA ": routes not read yet");
    assert_int_equal(n_with(&a, OSAKA), 0);
    assert_int_equal(start(&a), 0);
    assert_int_equal(n_with(&a, "Action=Replace"), 0);
    assert_true(n_with(&a, OSAKA) > 0);
}

static void
takeover_start_without_other_regions(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(
        a.f,
        GIVES(TOKYO, "DescribeTransitGatewayRouteTables", "<R><transitGatewayRouteTables/></R>"),
        GIVES(TOKYO, "DescribeTransitGatewayAttachments", ATTACHMENTS("")),
        GIVES(TOKYO, "DescribeTransitGatewayPeeringAttachments", PEERINGS("")),
        GIVES(TOKYO, "DescribeRouteTables", TO_ENI(FAKE_ENI)));
    assert_int_equal(probe(&a), OCF_ACTIVE);
    assert_int_equal(n_with(&a, "amazonaws.com"), 4);
}

/* The main purpose of deferred writes: a start succeeds although another region is down. */
static void
takeover_start_defers_an_unreachable_region_after_one_attempt(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_LEADS_FIRST(FAKE_ANOTHER, PEER_TO), TOKYO_IS_RIGHT, TAKES_WRITES(TOKYO),
                HANGS(OSAKA));
    assert_int_equal(start(&a), 0);
    assert_int_equal(deadline_left_ms(a.ctx.deadline), 30000 - 5000);
    assert_begins(a.output, "WARNING: " OSAKA " not updated: ");
    assert_deferred(&a, "*\n" OSAKA "\n");
    assert_int_equal(n_round_trips(&a, OSAKA), 1);
}

/*
 * Singapore answers, but its path to Tokyo leads through Osaka, which does not. Osaka has two TGWs,
 * and only Osaka can show a peering between them. So the changes that Singapore needs are unknown.
 */
#define OTHER_TGW_O "tgw-000000b2"
#define SINGAPORE_IS_BEHIND_OSAKA                                                                  \
    GIVES(SINGAPORE, "DescribeTransitGatewayRouteTables", TABLES(TGW_RTB_S, TGW_S)),               \
        GIVES(SINGAPORE, "DescribeTransitGatewayAttachments",                                      \
              ATTACHMENTS(ATTACHMENT(ATTACH_S, TGW_S, "vpc", VPC_S, TGW_RTB_S)                     \
                              ATTACHMENT(PEER_OS, TGW_S, "peering", OTHER_TGW_O, TGW_RTB_S))),     \
        GIVES(SINGAPORE, "DescribeTransitGatewayPeeringAttachments",                               \
              PEERINGS(PEERING(OTHER_TGW_O, OSAKA, TGW_S, SINGAPORE)))

static void
takeover_defers_a_region_whose_path_depends_on_an_unreachable_one(void **state)
{
    static const enum ocf_operation operations[] = {OCF_OP_START, OCF_OP_MONITOR};

    for (size_t i = 0; i < ARRAY_LEN(operations); i++) {
        ACTION a;

        begin_action(&a, state, operations[i]);
        a.t.named_regions = (struct param_ids){.items = {OSAKA, SINGAPORE}, .n = 2};
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, HANGS(OSAKA), SINGAPORE_IS_BEHIND_OSAKA,
                    SINGAPORE_LEADS(ATTACH_S));
        if (operations[i] == OCF_OP_START) {
            assert_int_equal(start(&a), 0);
        } else {
            assert_int_equal(monitor(&a), OCF_DEGRADED);
        }
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
        assert_deferred(&a, OSAKA "\n" SINGAPORE "\n");
    }
}

/* Each deferred write is stored with the target that the route had at the time of the start. */
static void
takeover_start_defers_failed_writes(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rule;
        const char *output;
    } cases[] = {
        {"no answer",
         {AT(OSAKA), .body = "Action=Replace", .times = FAKE_ALWAYS, .takes_ms = 60000},
         "WARNING: " OSAKA " not updated: " TGW_RTB_O ": "},
        {"permanent throttling",
         {AT(OSAKA), .body = "Action=Replace", .times = FAKE_ALWAYS, .status = 503,
          .answer = FAKE_EC2_ERROR("RequestLimitExceeded", "m")},
         "WARNING: " OSAKA " not updated: " TGW_RTB_O ": "},
        {"denied",
         {AT(OSAKA), .body = "Action=Replace", .times = FAKE_ALWAYS, DENIED},
         "WARNING: " OSAKA " not updated: " TGW_RTB_O
         ": IAM denies ec2:ReplaceTransitGatewayRoute"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_START);
        FAKE_SCRIPT(a.f, TOKYO_LEADS_FIRST(FAKE_ANOTHER, PEER_TO), TOKYO_IS_RIGHT,
                    TAKES_WRITES(TOKYO), OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O));
        fake_script(a.f, &cases[i].rule, 1);
        assert_int_equal(start(&a), 0);
        assert_true(deadline_left_ms(a.ctx.deadline) >= 25000);
        assert_begins(a.output, cases[i].output);
        assert_deferred(&a, OSAKA_ROUTE(ATTACH_O));
    }
}

/* Each route is written once, even if it seems right. The node's own region decides the result. */
static void
takeover_start_writes_other_regions_after_a_failed_rewrite(void **state)
{
    static const struct {
        struct fake_rule answer;
        enum ocf_acquired result;
    } cases[] = {
        {{AT(TOKYO), .body = "Action=Replace", .times = 2, .status = 200, .answer = "<R/>"},
         OCF_ACQUIRE_ACCEPTED},
        {{AT(TOKYO), .body = "Action=Replace", .times = 2, DENIED}, OCF_ACQUIRE_NOTHING},
        {{AT(TOKYO), .body = "Action=Replace", .times = 2, .takes_ms = 60000},
         OCF_ACQUIRE_REWRITE_UNCONFIRMED},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        begin_action(&a, state, OCF_OP_START);
        FAKE_SCRIPT(a.f, cases[i].answer, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O),
                    TAKES_WRITES(OSAKA));
        assert_int_equal(probe(&a), OCF_DEGRADED);
        assert_int_equal(takeover_acquire(&a.ctx, true, &a.e), cases[i].result);
        assert_int_equal(n_with(&a, "Action=Replace"), 4);
        assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" PEER_TO), 1);
    }
}

/* The start reads a route as right, cannot write it, and the monitor finds that the read was old.
 */
static void
takeover_monitor_repeats_a_failed_rewrite(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_MONITOR);
    store(&a, OSAKA_ROUTE(PEER_TO));
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O), TAKES_WRITES(OSAKA));
    assert_int_equal(monitor(&a), OCF_ACTIVE);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" PEER_TO), 1);
}

static void
takeover_start_leaves_a_route_to_another_gateway_alone(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, TAKES_WRITES(OSAKA),
                GIVES(OSAKA, "DescribeRouteTables",
                      VPC_TABLE(RTB_O, VPC_O, "<gatewayId>vgw-0000000b</gatewayId>")),
                GIVES(OSAKA, "SearchTransitGatewayRoutes", ROUTE(ATTACH_O)));
    assert_int_equal(start(&a), 0);
    assert_int_equal(n_with(&a, "Action=ReplaceRoute"), 0);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" PEER_TO), 1);
}

static void
takeover_start_ends_by_a_signal_while_it_writes_another_region(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O),
                {AT(OSAKA), .body = "Action=Replace", .given_up = -ERR_CANCELLED});
    assert_int_equal(start(&a), -ERR_CANCELLED);
}

static void
takeover_start_warns_if_it_may_not_read_another_region(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, {AT(OSAKA), .times = FAKE_ALWAYS, DENIED});
    assert_int_equal(start(&a), 0);
    assert_non_null(strstr(a.output, OSAKA " not updated: IAM denies ec2:Describe"));
    assert_non_null(strstr(a.output, "allow it for Resource \"*\""));
}

static void
takeover_start_fails_if_a_write_in_its_own_region_fails(void **state)
{
    static const struct {
        const char *name;
        const char *body;
        int code;
        const char *text;
    } cases[] = {
        {"route of the VPC", "Action=ReplaceRoute&", -ERR_DENIED, TOKYO ": " RTB_T ": "},
        {"route of the TGW", "Action=ReplaceTransitGatewayRoute&", -ERR_DENIED,
         TOKYO ": " TGW_RTB_T ": "},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_START);
        FAKE_SCRIPT(a.f, {AT(TOKYO), .body = cases[i].body, DENIED}, TAKES_WRITES(TOKYO), TOKYO_IS,
                    TOKYO_LEADS(FAKE_ANOTHER, PEER_TO));
        assert_int_equal(start(&a), cases[i].code);
        assert_begins(a.e.text, cases[i].text);
        assert_int_equal(n_with(&a, OSAKA), 0);
        assert_false(a.t.all_written);
        assert_deferred(&a, "");
    }
}

/* The error excludes only the nodes of this VPC, because another VPC may have the route. */
static void
takeover_start_without_a_route_in_its_vpc_shows_the_command(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS, GIVES(TOKYO, "DescribeRouteTables", VPC_TABLES("")),
                GIVES(TOKYO, "SearchTransitGatewayRoutes", ROUTE(PEER_TO)));
    assert_int_equal(probe(&a), OCF_INACTIVE);
    assert_int_equal(takeover_check(&a.ctx, &a.e), -ERR_PARAM_LOCAL);
    assert_true(a.e.may_be_stale); /* the route may have been created a moment ago */
    assert_int_equal(start(&a), -ERR_PARAM_LOCAL);
    assert_string_equal(a.e.text, TOKYO ": VPC has no route to " V4 " (" FAKE_VPC ")");
    assert_non_null(strstr(a.e.advice, "aws ec2 create-route --region " TOKYO));
    assert_int_equal(n_with(&a, "Action=Replace"), 0);
}

/* A start does not fail because of a problem that it cannot fix. */
static void
takeover_start_warns_of_a_propagated_route(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS, GIVES(TOKYO, "DescribeRouteTables", TO_ENI(FAKE_ENI)),
                GIVES(TOKYO, "SearchTransitGatewayRoutes", PROPAGATED(ELSEWHERE)), OSAKA_IS_LAST,
                OSAKA_LEADS(PEER_TO));
    assert_int_equal(start(&a), 0);
    assert_begins(a.output, "WARNING: " TOKYO ": " TGW_RTB_T " ");
    assert_non_null(strstr(a.output, "propagated"));
    assert_non_null(strstr(a.output, "aws ec2 create-transit-gateway-route --region " TOKYO));
    assert_non_null(strstr(a.output, ATTACH_T "\n")); /* not cut */
    assert_int_equal(n_with(&a, "Action=Replace"), 0);
}

static void
takeover_start_finds_the_regions_behind_others(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_LEADS_ON, OSAKA_LEADS(PEER_TO), SINGAPORE_IS,
                SINGAPORE_LEADS(ATTACH_S), TAKES_WRITES(SINGAPORE));
    assert_int_equal(start(&a), 0);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=" PEER_OS), 1);
    assert_int_equal(n_round_trips(&a, SINGAPORE), 3);
    assert_int_equal(a.t.cached_regions.n, 2);
}

static void
takeover_start_uses_only_the_named_regions(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_START);
    a.t.named_regions = (struct param_ids){.items = {OSAKA}, .n = 1};
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_LEADS_ON, OSAKA_LEADS(PEER_TO));
    assert_int_equal(start(&a), 0);
    assert_true(n_with(&a, OSAKA) > 0);
    assert_int_equal(a.t.n_regions, 2); /* without Singapore */
}

/* --- probe ----------------------------------------------------------------------------------- */

static void
takeover_probe_reads_its_own_region_and_writes_nothing(void **state)
{
    static const struct {
        const char *eni;
        const char *attachment;
        enum ocf_state state;
    } cases[] = {
        {TO_ENI(FAKE_ENI), ROUTE(ATTACH_T), OCF_ACTIVE},
        {TO_ENI(FAKE_ENI), ROUTE(PEER_TO), OCF_DEGRADED},
        {TO_ENI(FAKE_ANOTHER), ROUTE(ATTACH_T), OCF_ELSEWHERE},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        begin_action(&a, state, OCF_OP_PROBE);
        FAKE_SCRIPT(a.f, TOKYO_IS, GIVES(TOKYO, "DescribeRouteTables", cases[i].eni),
                    GIVES(TOKYO, "SearchTransitGatewayRoutes", cases[i].attachment));
        assert_int_equal(probe(&a), cases[i].state);
        assert_int_equal(n_with(&a, OSAKA), 0);
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
        assert_true(cases[i].state == OCF_ACTIVE ||
                    strncmp(a.e.text, TOKYO ": ", strlen(TOKYO ": ")) == 0);
    }
}

static void
takeover_probe_is_unknown_if_its_own_region_is_unreachable(void **state)
{
    static const enum ocf_operation operations[] = {OCF_OP_PROBE, OCF_OP_START, OCF_OP_MONITOR};

    for (size_t i = 0; i < ARRAY_LEN(operations); i++) {
        ACTION a;

        begin_action(&a, state, operations[i]);
        FAKE_SCRIPT(a.f, HANGS(TOKYO));
        assert_int_equal(probe(&a), OCF_UNKNOWN);
        assert_begins(a.e.text, TOKYO ": ");
        assert_true(a.e.code < 0);
    }
}

/* --- monitor --------------------------------------------------------------------------------- */

static void
takeover_monitor_needs_one_round_trip_with_a_cached_inventory(void **state)
{
    struct fake *f = *state;

    for (unsigned i = 0; i < 3; i++) {
        ACTION a;

        f->mono_ms += i == 2 ? REGION_CACHE_MAX_AGE_MS : 10000;
        begin_action(&a, state, OCF_OP_MONITOR);
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
        assert_int_equal(monitor(&a), OCF_ACTIVE);
        assert_int_equal(n_round_trips(&a, TOKYO), i == 1 ? 1 : 2);
        assert_int_equal(n_round_trips(&a, OSAKA), i == 1 ? 1 : 2);
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
        /* From the second monitor on the regions are known, and are read in parallel. */
        assert_true(i == 0 ||
                    batch_of(&a, TOKYO, "Action=", false) == batch_of(&a, OSAKA, "Action=", false));
    }
}

/* The VPC has a new attachment, and the routes lead to it. The next monitor accepts that. */
static void
takeover_monitor_reads_the_inventory_after_a_problem(void **state)
{
    static const enum ocf_state states[] = {OCF_ACTIVE, OCF_DEGRADED, OCF_ACTIVE, OCF_ACTIVE};
    static const unsigned trips[] = {2, 1, 2, 1};
    struct fake *f = *state;

    for (unsigned i = 0; i < ARRAY_LEN(states); i++) {
        ACTION a;

        f->mono_ms += 10000;
        begin_action(&a, state, OCF_OP_MONITOR);
        if (i > 0) {
            FAKE_SCRIPT(
                a.f,
                GIVES(TOKYO, "DescribeTransitGatewayAttachments",
                      ATTACHMENTS(ATTACHMENT(ELSEWHERE, TGW_T, "vpc", FAKE_VPC, TGW_RTB_T)
                                      ATTACHMENT(PEER_TO, TGW_T, "peering", TGW_O, TGW_RTB_T))),
                TOKYO_LEADS(FAKE_ENI, ELSEWHERE));
        }
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
        assert_int_equal(monitor(&a), states[i]);
        assert_int_equal(n_round_trips(&a, TOKYO), trips[i]);
    }
}

static void
takeover_monitor_reports_the_region_before_the_problem(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rules[2]; /* before the rules for all cases */
        enum ocf_state state;
        const char *text;
    } cases[] = {
        {"all routes lead to this node", {{.url = nullptr}}, OCF_ACTIVE, ""},
        {"another region leads elsewhere",
         {GIVES_ONCE(OSAKA, "SearchTransitGatewayRoutes", ROUTE(ELSEWHERE))},
         OCF_DEGRADED,
         OSAKA ": " TGW_RTB_O " misroutes " V4 " (to " ELSEWHERE ")"},
        {"another region does not answer", {HANGS(OSAKA)}, OCF_DEGRADED, OSAKA ": "},
        {"another region denies access",
         {{AT(OSAKA), .times = FAKE_ALWAYS, DENIED}},
         OCF_DEGRADED,
         OSAKA ": IAM denies ec2:Describe"},
        {"another region lacks a route",
         {GIVES_ONCE(OSAKA, "SearchTransitGatewayRoutes", "<R><routeSet/></R>")},
         OCF_DEGRADED,
         OSAKA ": " TGW_RTB_O " lacks the route (to " V4
               "): aws ec2 create-transit-gateway-route "},
        {"the own region has a wrong route",
         {GIVES_ONCE(TOKYO, "SearchTransitGatewayRoutes", ROUTE(ELSEWHERE))},
         OCF_DEGRADED,
         TOKYO ": " TGW_RTB_T " misroutes " V4 " (to " ELSEWHERE ")"},
        {"another node is active",
         {GIVES_ONCE(TOKYO, "DescribeRouteTables", TO_ENI(FAKE_ANOTHER))},
         OCF_ELSEWHERE,
         TOKYO ": " RTB_T " misroutes " V4 " (to " FAKE_ANOTHER ")"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_MONITOR);
        if (cases[i].rules[0].url != nullptr) {
            fake_script(a.f, cases[i].rules, 1);
        }
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
        assert_int_equal(monitor(&a), cases[i].state);
        assert_begins(a.e.text, cases[i].text);
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
    }
}

/* The names of the regions are cached, so Singapore is read although Osaka does not answer. */
static void
takeover_monitor_knows_the_region_behind_an_unreachable_one(void **state)
{
    struct fake *f = *state;
    ACTION first;
    ACTION later;

    begin_action(&first, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(f, TOKYO_IS_RIGHT, OSAKA_LEADS_ON, OSAKA_LEADS(PEER_TO), SINGAPORE_IS,
                SINGAPORE_LEADS(PEER_OS));
    assert_int_equal(monitor(&first), OCF_ACTIVE);
    assert_true(n_with(&first, SINGAPORE) > 0);
    assert_int_equal(first.t.cached_regions.n, 2);

    f->mono_ms += REGION_CACHE_MAX_AGE_MS;
    begin_action(&later, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(f, TOKYO_IS_RIGHT, HANGS(OSAKA), HANGS(SINGAPORE));
    assert_int_equal(monitor(&later), OCF_DEGRADED);
    assert_true(n_with(&later, SINGAPORE) > 0);
    assert_int_equal(later.t.cached_regions.n, 2);
}

/* The framework probes several times before it reports a loss. */
static void
takeover_monitor_tries_an_unreachable_region_once(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(a.f, TOKYO_IS, TOKYO_LEADS(FAKE_ANOTHER, ATTACH_T), HANGS(OSAKA));
    assert_int_equal(probe(&a), OCF_ELSEWHERE);
    assert_int_equal(probe(&a), OCF_ELSEWHERE);
    assert_int_equal(n_round_trips(&a, OSAKA), 1);
    assert_int_equal(n_round_trips(&a, TOKYO), 3);
    assert_int_equal(deadline_left_ms(a.ctx.deadline), 25000);
}

/* A region to which no peering leads leaves the cache once all regions have answered. */
static void
takeover_monitor_drops_a_region_without_peerings(void **state)
{
    static const struct param_ids before = {.items = {OSAKA, SINGAPORE}, .n = 2};
    ACTION a;
    struct param_ids after;

    begin_action(&a, state, OCF_OP_MONITOR);
    region_cache_put_names(&a.ctx, &before);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO),
                GIVES(SINGAPORE, "DescribeTransitGatewayRouteTables",
                      "<R><transitGatewayRouteTables/></R>"),
                GIVES(SINGAPORE, "DescribeTransitGatewayAttachments", ATTACHMENTS("")),
                GIVES(SINGAPORE, "DescribeTransitGatewayPeeringAttachments", PEERINGS("")),
                GIVES(SINGAPORE, "DescribeRouteTables", VPC_TABLES("")));
    assert_int_equal(monitor(&a), OCF_ACTIVE);
    after = region_cache_get_names(&a.ctx);
    assert_int_equal(after.n, 1);
    assert_string_equal(after.items[0], OSAKA);
}

/* A region that does not answer has lost no route. */
static void
takeover_monitor_reports_a_lost_route(void **state)
{
    static const struct {
        struct fake_rule osaka[2];
        enum ocf_state state;
        const char *text;
    } cases[] = {
        {{OSAKA_LEADS(PEER_TO)}, OCF_ACTIVE, ""},
        {{HANGS(OSAKA)}, OCF_DEGRADED, OSAKA ": fake: no answer in time"},
        {{GIVES(OSAKA, "DescribeRouteTables", VPC_TABLES("")),
          GIVES(OSAKA, "SearchTransitGatewayRoutes", ROUTE(PEER_TO))},
         OCF_DEGRADED,
         OSAKA ": " RTB_O " has lost its route to " V4 "; create the route"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        begin_action(&a, state, OCF_OP_MONITOR);
        fake_script(a.f, cases[i].osaka, cases[i].osaka[1].url == nullptr ? 1 : 2);
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST);
        assert_int_equal(monitor(&a), cases[i].state);
        assert_begins(a.e.text, cases[i].text);
    }
}

/* --- deferred writes ------------------------------------------------------------------------- */

/* What becomes of a write. */
enum write { NONE, ACCEPTED, LOST, REFUSED };

static void
takeover_monitor_makes_only_deferred_writes(void **state)
{
    static const struct fake_rule writes[] = {
        [ACCEPTED] = {.status = 200, .answer = "<R/>"},
        [LOST] = {.takes_ms = 60000},
        [REFUSED] = {DENIED},
    };
    static const struct {
        const char *name;
        const char *deferred;
        const char *shows; /* Osaka's TGW table */
        enum write write;
        enum ocf_state state;
        const char *text;
        const char *deferred_after;
    } cases[] = {
        {"no deferred writes", "", ROUTE(ATTACH_O), NONE, OCF_DEGRADED, OSAKA ": " TGW_RTB_O, ""},
        {"a whole region", OSAKA "\n", ROUTE(ATTACH_O), ACCEPTED, OCF_ACTIVE, "", ""},
        {"an unchanged route", OSAKA_ROUTE(ATTACH_O), ROUTE(ATTACH_O), ACCEPTED, OCF_ACTIVE, "",
         ""},
        {"a route with another target", OSAKA_ROUTE(ATTACH_O), ROUTE(ELSEWHERE), NONE, OCF_DEGRADED,
         OSAKA ": " TGW_RTB_O " misroutes " V4 " (to " ELSEWHERE ")", ""},
        {"a route that is right now", OSAKA_ROUTE(ATTACH_O), ROUTE(PEER_TO), NONE, OCF_ACTIVE, "",
         ""},
        {"the answer to the write is lost", OSAKA "\n", ROUTE(ATTACH_O), LOST, OCF_DEGRADED,
         OSAKA ": ", OSAKA_ROUTE(ATTACH_O)},
        {"the write is denied", OSAKA "\n", ROUTE(ATTACH_O), REFUSED, OCF_DEGRADED,
         OSAKA ": IAM denies ec2:ReplaceTransitGatewayRoute (for " TGW_RTB_O "); ",
         OSAKA_ROUTE(ATTACH_O)},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct fake_rule write = writes[cases[i].write];
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_MONITOR);
        deferred_drop(&a.ctx);
        if (cases[i].deferred[0] != '\0') {
            store(&a, cases[i].deferred);
        }
        write.url = "ec2." OSAKA ".";
        write.body = "Action=Replace";
        write.times = FAKE_ALWAYS;
        fake_script(a.f, &write, 1);
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST,
                    GIVES(OSAKA, "DescribeRouteTables", TO_TGW(RTB_O, VPC_O, TGW_O)),
                    GIVES(OSAKA, "SearchTransitGatewayRoutes", cases[i].shows));
        assert_int_equal(monitor(&a), cases[i].state);
        assert_int_equal(n_with(&a, "Action=Replace") > 0, cases[i].write != NONE);
        if (cases[i].state != OCF_ACTIVE) {
            assert_begins(a.e.text, cases[i].text);
        }
        assert_deferred(&a, cases[i].deferred_after);
    }
}

/* A lost region gets a third of the time at most, however long api_timeout is. */
static void
takeover_monitor_keeps_deferred_writes_of_an_unreachable_region(void **state)
{
    static const char *const deferred[] = {OSAKA "\n", OSAKA_ROUTE(ATTACH_O)};

    for (size_t i = 0; i < ARRAY_LEN(deferred); i++) {
        struct aws_params patient;
        ACTION a;

        begin_action(&a, state, OCF_OP_MONITOR);
        patient = *a.ctx.aws_params;
        patient.client.api_timeout_ms = 60000;
        fake_instance_set_params(&a.ctx, &patient);
        store(&a, deferred[i]);
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, HANGS(OSAKA));
        assert_int_equal(monitor(&a), OCF_DEGRADED);
        assert_begins(a.e.text, OSAKA ": ");
        assert_deferred(&a, deferred[i]);
        assert_uint_in_range(deadline_left_ms(a.ctx.deadline), 19000, 25000);
    }
}

/* All regions answer. The routes of Osaka and Singapore are wrong, and can be replaced. */
#define ALL_ANSWER                                                                                 \
    TOKYO_IS_RIGHT, OSAKA_LEADS_ON, OSAKA_LEADS(ATTACH_O), TAKES_WRITES(OSAKA), SINGAPORE_IS,      \
        SINGAPORE_LEADS(ATTACH_S), TAKES_WRITES(SINGAPORE)

#define TOKYO_DRIFTS TOKYO_IS, TOKYO_LEADS(FAKE_ENI, PEER_TO), TAKES_WRITES(TOKYO)
#define ONLY_SINGAPORE_IS_LOST                                                                     \
    OSAKA_LEADS_ON, OSAKA_LEADS(ATTACH_O), TAKES_WRITES(OSAKA), HANGS(SINGAPORE)
#define GOES_ON nullptr

static void
takeover_defers_and_writes_lost_regions(void **state)
{
    static const struct {
        const char *name;
        const char *before; /* the deferred writes; "-": no file; GOES_ON: after the last case */
        enum { START, MONITOR, REPAIR } action;
        struct fake_rule aws[24];
        const char *reason;     /* how a monitor's reason begins; nullptr: the resource is active */
        const char *written[3]; /* the targets of all writes */
        const char *after;
    } cases[] = {
        {"a start defers a whole region: another node may have written it since the older list",
         OSAKA_ROUTE(ELSEWHERE),
         START,
         {TOKYO_IS_RIGHT, HANGS(OSAKA)},
         .after = "*\n" OSAKA "\n"},
        {"the region answers, and leads to another one that is lost",
         GOES_ON,
         MONITOR,
         {TOKYO_IS_RIGHT, ONLY_SINGAPORE_IS_LOST},
         SINGAPORE ": ",
         {PEER_TO},
         "*\n" SINGAPORE "\n"},
        {"that one answers, too",
         GOES_ON,
         MONITOR,
         {OSAKA_LEADS(PEER_TO), ALL_ANSWER},
         nullptr,
         {PEER_OS},
         ""},

        {"a full disk: all other regions are deferred",
         "",
         MONITOR,
         {TOKYO_IS_RIGHT, ONLY_SINGAPORE_IS_LOST},
         SINGAPORE ": ",
         {PEER_TO},
         "*\n" SINGAPORE "\n"},
        {"a full disk: so are those behind a lost one",
         "",
         MONITOR,
         {TOKYO_IS_RIGHT, HANGS(OSAKA)},
         OSAKA ": ",
         .after = "*\n" OSAKA "\n"},
        {"all of them answer", GOES_ON, MONITOR, {ALL_ANSWER}, nullptr, {PEER_TO, PEER_OS}, ""},

        {"a deferred region is read even if no known peering leads to it",
         OSAKA "\n" SINGAPORE "\n",
         MONITOR,
         {TOKYO_IS_RIGHT, HANGS(OSAKA), HANGS(SINGAPORE)},
         "cannot read routes in " OSAKA ", " SINGAPORE " (",
         .after = OSAKA "\n" SINGAPORE "\n"},
        {"a drift does not hide a lost region",
         "-",
         MONITOR,
         {TOKYO_DRIFTS, HANGS(OSAKA)},
         TOKYO ": " TGW_RTB_T " misroutes " V4 " (to " PEER_TO ") (and no answer from " OSAKA ")",
         .after = ""},
        {"another node may be active in a lost region that was not deferred",
         OSAKA "\n",
         MONITOR,
         {TOKYO_IS_RIGHT, ONLY_SINGAPORE_IS_LOST},
         SINGAPORE ": ",
         .after = OSAKA "\n"},

        {"a repair defers no new region",
         "-",
         REPAIR,
         {TOKYO_DRIFTS, HANGS(OSAKA)},
         .written = {ATTACH_T},
         ""},
        {"a repair writes only its own region while one is lost",
         "-",
         REPAIR,
         {TOKYO_DRIFTS, ONLY_SINGAPORE_IS_LOST},
         .written = {ATTACH_T},
         ""},
        {"it keeps a deferred region then",
         OSAKA "\n",
         REPAIR,
         {TOKYO_DRIFTS, ONLY_SINGAPORE_IS_LOST},
         .written = {ATTACH_T},
         OSAKA "\n"},
        {"it keeps the region if it writes nothing",
         OSAKA "\n",
         REPAIR,
         {TOKYO_IS_RIGHT, ONLY_SINGAPORE_IS_LOST},
         .after = OSAKA "\n"},
        {"it keeps a deferred route",
         OSAKA_ROUTE(ATTACH_O),
         REPAIR,
         {TOKYO_IS_RIGHT, ONLY_SINGAPORE_IS_LOST},
         .after = OSAKA_ROUTE(ATTACH_O)},
    };
    const char *resource = nullptr;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        size_t n = 0;
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, cases[i].action == START ? OCF_OP_START : OCF_OP_MONITOR);
        resource = cases[i].before == GOES_ON ? resource : cases[i].name;
        a.ctx.instance = resource;
        if (cases[i].before != GOES_ON && strcmp(cases[i].before, "-") != 0) {
            store(&a, cases[i].before);
        }
        for (const struct fake_rule *rule = cases[i].aws; rule->url != nullptr; rule++) {
            fake_script(a.f, rule, 1);
        }
        if (cases[i].action == MONITOR) {
            assert_int_equal(monitor(&a), cases[i].reason == nullptr ? OCF_ACTIVE : OCF_DEGRADED);
            assert_begins(a.e.text, cases[i].reason == nullptr ? "" : cases[i].reason);
        } else {
            assert_int_equal(cases[i].action == START ? start(&a) : repair(&a), 0);
        }
        for (; cases[i].written[n] != nullptr; n++) {
            assert_int_equal(n_with(&a, cases[i].written[n]), 1);
        }
        assert_int_equal(n_with(&a, "Action=Replace"), n);
        assert_deferred(&a, cases[i].after);
    }
}

/* An exit reason may refer to validate-all, which then finds the regions before the monitor. */
static void
takeover_monitor_writes_regions_that_a_preflight_has_found(void **state)
{
    ACTION started;
    ACTION validated;
    ACTION monitored;

    begin_action(&started, state, OCF_OP_START);
    FAKE_SCRIPT(started.f, TOKYO_IS_RIGHT, HANGS(OSAKA));
    assert_int_equal(start(&started), 0);
    assert_deferred(&started, "*\n" OSAKA "\n");

    begin_action(&validated, state, OCF_OP_VALIDATE);
    FAKE_SCRIPT(validated.f, ALL_ANSWER);
    assert_int_equal(regions_begin(&validated.ctx, &validated.t, &validated.e), 0);
    assert_int_equal(regions_read_rest(&validated.ctx, &validated.t, &validated.e), 0);
    assert_int_equal(validated.t.n_regions, 3);

    begin_action(&monitored, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(monitored.f, ALL_ANSWER);
    assert_int_equal(monitor(&monitored), OCF_ACTIVE);
    assert_deferred(&monitored, "");
}

/* The parameter `regions` was set after the start. The start deferred undiscovered regions, but
   named regions are not discovered. */
static void
takeover_monitor_writes_no_named_region_that_was_not_deferred(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_MONITOR);
    a.t.named_regions = (struct param_ids){.items = {OSAKA, SINGAPORE}, .n = 2};
    store(&a, "*\n" OSAKA "\n");
    FAKE_SCRIPT(
        a.f, TOKYO_IS_RIGHT, HANGS(OSAKA), SINGAPORE_IS,
        GIVES(SINGAPORE, "DescribeRouteTables",
              VPC_TABLE(RTB_S, VPC_S, "<networkInterfaceId>" FAKE_ANOTHER "</networkInterfaceId>")),
        GIVES(SINGAPORE, "SearchTransitGatewayRoutes", ROUTE(ATTACH_S)), TAKES_WRITES(SINGAPORE));
    assert_int_equal(monitor(&a), OCF_DEGRADED);
    assert_int_equal(n_with(&a, "Action=Replace"), 0);
}

/* Shortly after this node's own write a wrong route may be a stale read, not a takeover. */
static void
takeover_monitor_waits_until_reads_show_its_own_writes(void **state)
{
    static const struct {
        uint64_t ago_ms;
        bool kept;
    } cases[] = {{0, true}, {OCF_READ_LAG_MS - 1000, true}, {OCF_READ_LAG_MS, false}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        begin_action(&a, state, OCF_OP_MONITOR);
        store(&a, OSAKA "\n");
        ocf_time_note(&a.ctx, "tgw-wrote");
        a.f->mono_ms += cases[i].ago_ms;
        a.ctx.deadline.at_ms += cases[i].ago_ms;
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_LEADS_ON, OSAKA_LEADS(ATTACH_O), SINGAPORE_IS,
                    GIVES(SINGAPORE, "DescribeRouteTables", TO_TGW(RTB_S, VPC_S, "tgw-000000ff")),
                    GIVES(SINGAPORE, "SearchTransitGatewayRoutes", ROUTE(ATTACH_S)));
        assert_int_equal(monitor(&a), OCF_DEGRADED);
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
        assert_deferred(&a, cases[i].kept ? OSAKA "\n" : "");
    }
}

/* Deferred writes must not replace routes of another node. */
static void
takeover_monitor_writes_nothing_after_a_takeover(void **state)
{
    static const struct {
        const char *name;
        const char *tokyo;
        const char *tokyo_tgw;
        const char *singapore;
        const char *singapore_tgw;
        enum ocf_state state;
        bool kept;
    } cases[] = {
        {"the own region leads to another node", TO_ENI(FAKE_ANOTHER), ROUTE(ATTACH_T),
         TO_TGW(RTB_S, VPC_S, TGW_S), ROUTE(PEER_OS), OCF_ELSEWHERE, false},
        {"the own region has a wrong route", TO_ENI(FAKE_ENI), ROUTE(PEER_TO),
         TO_TGW(RTB_S, VPC_S, TGW_S), ROUTE(PEER_OS), OCF_DEGRADED, true},
        {"another region was taken over", TO_ENI(FAKE_ENI), ROUTE(ATTACH_T),
         TO_TGW(RTB_S, VPC_S, "tgw-000000ff"), ROUTE(ATTACH_S), OCF_DEGRADED, false},
        {"another region has a wrong route", TO_ENI(FAKE_ENI), ROUTE(ATTACH_T),
         TO_TGW(RTB_S, VPC_S, TGW_S), ROUTE(ATTACH_S), OCF_DEGRADED, true},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_MONITOR);
        store(&a, OSAKA "\n");
        FAKE_SCRIPT(a.f, TOKYO_IS, OSAKA_LEADS_ON, SINGAPORE_IS,
                    GIVES(TOKYO, "DescribeRouteTables", cases[i].tokyo),
                    GIVES(TOKYO, "SearchTransitGatewayRoutes", cases[i].tokyo_tgw),
                    OSAKA_LEADS(ATTACH_O),
                    GIVES(SINGAPORE, "DescribeRouteTables", cases[i].singapore),
                    GIVES(SINGAPORE, "SearchTransitGatewayRoutes", cases[i].singapore_tgw));
        assert_int_equal(monitor(&a), cases[i].state);
        assert_int_equal(n_with(&a, "Action=Replace"), 0);
        assert_deferred(&a, cases[i].kept ? OSAKA "\n" : "");
    }
}

/* With on_drift=repair a monitor writes all regions in parallel. */
static void
takeover_repair_writes_each_route_once(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(a.f, TOKYO_IS, TOKYO_LEADS(FAKE_ENI, PEER_TO), OSAKA_IS_LAST, OSAKA_LEADS(ATTACH_O),
                TAKES_WRITES(TOKYO),
                {AT(OSAKA), .body = "Action=Replace", .times = FAKE_ALWAYS, .status = 400,
                 .answer = FAKE_EC2_ERROR("IncorrectState", "m")});
    assert_int_equal(repair(&a), 0);
    assert_int_equal(batch_of(&a, TOKYO, "Action=Replace", false),
                     batch_of(&a, OSAKA, "Action=Replace", true));
    assert_int_equal(n_with(&a, "Action=Replace"), 2);
    assert_deferred(&a, OSAKA_ROUTE(ATTACH_O));
}

/* A monitor that finds all routes right, and caches the inventory. */
static void
fill_cache(void **state)
{
    ACTION a;

    begin_action(&a, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
    assert_int_equal(monitor(&a), OCF_ACTIVE);
}

/* A cached inventory may lack an attachment that has replaced another one. */
static void
takeover_repair_reads_the_inventory(void **state)
{
    static const char new_peering[] =
        ATTACHMENTS(ATTACHMENT(ATTACH_O, TGW_O, "vpc", VPC_O, TGW_RTB_O)
                        ATTACHMENT("tgw-attach-000000ee", TGW_O, "peering", TGW_T, TGW_RTB_O));
    ACTION a;

    fill_cache(state);
    begin_action(&a, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT,
                GIVES(OSAKA, "DescribeTransitGatewayRouteTables", TABLES(TGW_RTB_O, TGW_O)),
                GIVES(OSAKA, "DescribeTransitGatewayAttachments", new_peering),
                GIVES(OSAKA, "DescribeTransitGatewayPeeringAttachments",
                      PEERINGS(PEERING(TGW_T, TOKYO, TGW_O, OSAKA))),
                OSAKA_LEADS(ELSEWHERE), TAKES_WRITES(OSAKA));
    assert_int_equal(repair(&a), 0);
    assert_int_equal(n_with(&a, "Action=Replace"), 1);
    assert_int_equal(n_with(&a, "TransitGatewayAttachmentId=tgw-attach-000000ee"), 1);
}

/* The second read, before the writes, may show a takeover that the probe did not show. */
static void
takeover_repair_does_not_take_over_its_own_region(void **state)
{
    ACTION a;

    fill_cache(state);
    begin_action(&a, state, OCF_OP_MONITOR);
    FAKE_SCRIPT(a.f, TOKYO_LEADS_FIRST(FAKE_ENI, PEER_TO), TOKYO_IS,
                TOKYO_LEADS(FAKE_ANOTHER, PEER_TO), OSAKA_IS_LAST, OSAKA_LEADS(PEER_TO));
    assert_int_equal(repair(&a), -ERR_CONFLICT);
    assert_string_equal(a.e.text, TOKYO
                        ": no route leads to this node any more: a monitor does not take over");
    assert_int_equal(n_with(&a, "Action=Replace"), 0);
}

/*
 * If all routes of a VPC lead to an ENI, a node in that VPC has taken over, and on_drift=repair
 * must not change them. A single route to an ENI among others is a mistake, and is repaired.
 */
#define OSAKA_ENI "<networkInterfaceId>" FAKE_ANOTHER "</networkInterfaceId>"
#define OSAKA_TGW "<transitGatewayId>" TGW_O "</transitGatewayId>"

static void
takeover_repair_does_not_take_over_another_region(void **state)
{
    static const struct {
        const char *name;
        const char *tables;
        const char *route;
        int code;
    } cases[] = {
        {"the whole region", VPC_TABLE(RTB_O, VPC_O, OSAKA_ENI), ROUTE(ATTACH_O), -ERR_CONFLICT},
        {"the whole VPC", VPC_TABLE(RTB_O, VPC_O, OSAKA_ENI), ROUTE(PEER_TO), -ERR_CONFLICT},
        {"one of two tables",
         VPC_TABLES(ONE_TABLE(RTB_O, VPC_O, OSAKA_ENI, "active")
                        ONE_TABLE("rtb-000000b2", VPC_O, OSAKA_TGW, "active")),
         ROUTE(PEER_TO), 0},
        {"an ENI that is gone", VPC_TABLES(ONE_TABLE(RTB_O, VPC_O, OSAKA_ENI, "blackhole")),
         ROUTE(PEER_TO), 0},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        ACTION a;

        print_message("  %s\n", cases[i].name);
        begin_action(&a, state, OCF_OP_MONITOR);
        FAKE_SCRIPT(a.f, TOKYO_IS_RIGHT, OSAKA_IS_LAST,
                    GIVES(OSAKA, "DescribeRouteTables", cases[i].tables),
                    GIVES(OSAKA, "SearchTransitGatewayRoutes", cases[i].route),
                    TAKES_WRITES(OSAKA));
        assert_int_equal(repair(&a), cases[i].code);
        assert_int_equal(n_with(&a, "Action=Replace"), cases[i].code < 0 ? 0 : 1);
        if (cases[i].code < 0) {
            assert_string_equal(a.e.text, OSAKA
                                ": the routes lead to another node: a monitor does not take over");
        }
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(takeover_start_own_region_first_in_four_and_three_round_trips),
        FAKE_TEST(takeover_start_writes_nothing_if_all_routes_are_right),
        FAKE_TEST(takeover_start_without_other_regions),
        FAKE_TEST(takeover_start_defers_an_unreachable_region_after_one_attempt),
        FAKE_TEST(takeover_defers_a_region_whose_path_depends_on_an_unreachable_one),
        FAKE_TEST(takeover_start_defers_failed_writes),
        FAKE_TEST(takeover_start_writes_other_regions_after_a_failed_rewrite),
        FAKE_TEST(takeover_monitor_repeats_a_failed_rewrite),
        FAKE_TEST(takeover_start_leaves_a_route_to_another_gateway_alone),
        FAKE_TEST(takeover_start_ends_by_a_signal_while_it_writes_another_region),
        FAKE_TEST(takeover_start_warns_if_it_may_not_read_another_region),
        FAKE_TEST(takeover_start_fails_if_a_write_in_its_own_region_fails),
        FAKE_TEST(takeover_start_without_a_route_in_its_vpc_shows_the_command),
        FAKE_TEST(takeover_start_warns_of_a_propagated_route),
        FAKE_TEST(takeover_start_finds_the_regions_behind_others),
        FAKE_TEST(takeover_start_uses_only_the_named_regions),
        FAKE_TEST(takeover_probe_reads_its_own_region_and_writes_nothing),
        FAKE_TEST(takeover_probe_is_unknown_if_its_own_region_is_unreachable),
        FAKE_TEST(takeover_monitor_needs_one_round_trip_with_a_cached_inventory),
        FAKE_TEST(takeover_monitor_reads_the_inventory_after_a_problem),
        FAKE_TEST(takeover_monitor_reports_the_region_before_the_problem),
        FAKE_TEST(takeover_monitor_knows_the_region_behind_an_unreachable_one),
        FAKE_TEST(takeover_monitor_tries_an_unreachable_region_once),
        FAKE_TEST(takeover_monitor_drops_a_region_without_peerings),
        FAKE_TEST(takeover_monitor_reports_a_lost_route),
        FAKE_TEST(takeover_monitor_makes_only_deferred_writes),
        FAKE_TEST(takeover_monitor_keeps_deferred_writes_of_an_unreachable_region),
        FAKE_TEST(takeover_defers_and_writes_lost_regions),
        FAKE_TEST(takeover_monitor_writes_regions_that_a_preflight_has_found),
        FAKE_TEST(takeover_monitor_writes_no_named_region_that_was_not_deferred),
        FAKE_TEST(takeover_monitor_waits_until_reads_show_its_own_writes),
        FAKE_TEST(takeover_monitor_writes_nothing_after_a_takeover),
        FAKE_TEST(takeover_repair_writes_each_route_once),
        FAKE_TEST(takeover_repair_reads_the_inventory),
        FAKE_TEST(takeover_repair_does_not_take_over_its_own_region),
        FAKE_TEST(takeover_repair_does_not_take_over_another_region),
    };

    /* Do not ask a cluster that runs on this host. */
    (void)setenv("PATH", "/nonexistent", 1);
    return cmocka_run_group_tests_name("takeover", tests, nullptr, nullptr);
}
