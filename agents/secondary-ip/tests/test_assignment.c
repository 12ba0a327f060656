/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../assignment.h"
#include "ocf/link.h"

#include <crm/common/results.h>

#define V4S FAKE_MACS "local-ipv4s"
#define V6S FAKE_MACS "ipv6s"

#define FINE "<R><return>true</return></R>"
#define REFUSES(body_, status_, code)                                                              \
    {.body = (body_), .status = (status_), .answer = FAKE_EC2_ERROR(code, "m")}
#define INTERFACES(items)                                                                          \
    "<DescribeNetworkInterfacesResponse><networkInterfaceSet>" items                               \
    "</networkInterfaceSet></DescribeNetworkInterfacesResponse>"
#define INTERFACE(id, v4, v6)                                                                      \
    "<item><networkInterfaceId>" id "</networkInterfaceId><privateIpAddressesSet>" v4              \
    "</privateIpAddressesSet><ipv6AddressesSet>" v6 "</ipv6AddressesSet></item>"
#define V4(address, primary)                                                                       \
    "<item><privateIpAddress>" address "</privateIpAddress><primary>" primary "</primary></item>"
#define V6(address) "<item><ipv6Address>" address "</ipv6Address></item>"

constexpr int ADDRESSES_MAX = 4;

/* The resource of a case. */
static struct secondary
resource(const char *const addresses[ADDRESSES_MAX])
{
    struct secondary s = {.vip = {.interface = FAKE_LINK}};

    for (size_t i = 0; i < ADDRESSES_MAX && addresses[i] != nullptr; i++) {
        assert_true(addr_parse(addresses[i], &s.vip.addresses.items[s.vip.addresses.n++]));
    }
    return s;
}

static int
shown(struct ocf_ctx *ctx, struct secondary *s)
{
    ctx->params = s;
    return assignment_links.shown_by_imds(ctx);
}

/* --- what IMDS shows ------------------------------------------------------------------------ */

static void
shown_by_imds_all_of_them_and_none_as_primary(void **state)
{
    static const struct {
        const char *name;
        const char *addresses[ADDRESSES_MAX];
        const char *v4s; /* nullptr: 404 */
        const char *v6s;
        bool shown;
    } cases[] = {
        {"one", {"10.0.1.100"}, "10.0.1.10\n10.0.1.100", nullptr, true},
        {"one, after another", {"10.0.1.100"}, "10.0.1.10\n10.0.1.50\n10.0.1.100\n", nullptr, true},
        {"not there", {"10.0.1.100"}, "10.0.1.10", nullptr, false},
        {"one that begins like it", {"10.0.1.10"}, "10.0.1.9\n10.0.1.100", nullptr, false},
        {"one that it begins like", {"10.0.1.100"}, "10.0.1.9\n10.0.1.10", nullptr, false},
        {"one that ends like it", {"10.0.1.10"}, "10.0.1.9\n110.0.1.10", nullptr, false},
        {"two", {"10.0.1.100", "10.0.1.101"}, "10.0.1.10\n10.0.1.101\n10.0.1.100", nullptr, true},
        {"one of two", {"10.0.1.100", "10.0.1.101"}, "10.0.1.10\n10.0.1.101", nullptr, false},
        {"as the primary one", {"10.0.1.10"}, "10.0.1.10\n10.0.1.100", nullptr, false},
        {"one as the primary one",
         {"10.0.1.100", "10.0.1.10"},
         "10.0.1.10\n10.0.1.100",
         nullptr,
         false},
        {"IPv6", {"2001:db8::100"}, "10.0.1.10", "2001:db8::1\n2001:db8::100", true},
        {"IPv6, spelt otherwise",
         {"2001:DB8:0::100"},
         "10.0.1.10",
         "2001:0db8:0000:0000:0000:0000:0000:0100",
         true},
        {"IPv6, not there", {"2001:db8::100"}, "10.0.1.10", "2001:db8::1", false},
        {"both families",
         {"10.0.1.100", "2001:db8::100"},
         "10.0.1.10\n10.0.1.100",
         "2001:db8::100",
         true},
        {"one family of two",
         {"10.0.1.100", "2001:db8::100"},
         "10.0.1.10\n10.0.1.100",
         nullptr,
         false},
        {"an interface with IPv6 only", {"2001:db8::100"}, nullptr, "2001:db8::100", true},
        {"an interface with nothing", {"10.0.1.100"}, nullptr, nullptr, false},
        {"what is no address", {"10.0.1.100"}, "10.0.1.10\n10.0.1.100\nx", nullptr, false},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct secondary s = resource(cases[i].addresses);
        size_t before = f->n_requests;
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        fake_instance_init(f, &ctx, nullptr);
        FAKE_SCRIPT(
            f, {.url = V4S, .status = cases[i].v4s == nullptr ? 404 : 200, .answer = cases[i].v4s},
            {.url = V6S, .status = cases[i].v6s == nullptr ? 404 : 200, .answer = cases[i].v6s});
        assert_int_equal(shown(&ctx, &s) == 1, cases[i].shown);
        assert_int_equal(f->n_requests - before, i == 0 ? 6 : 2);
        assert_string_equal(f->requests[f->n_requests - 2].url, FAKE_IMDS V4S);
        assert_string_equal(f->requests[f->n_requests - 1].url, FAKE_IMDS V6S);
        assert_int_equal(f->requests[f->n_requests - 2].batch, f->n_waves); /* at once */
        assert_string_equal(s.nic.eni_id, FAKE_ENI);
    }
    assert_int_equal(fake_count(f, "Action="), 0);
    assert_int_equal(f->n_gets, 0);
}

static void
shown_by_imds_not_without_imds_or_interface(void **state)
{
    struct fake *f = *state;
    struct secondary s = resource((const char *const[ADDRESSES_MAX]){"10.0.1.100"});
    FAKE_INSTANCE ctx;
    FAKE_INSTANCE half;

    fake_instance_init(f, &ctx, nullptr);
    s.vip.interface = "nope";
    assert_true(shown(&ctx, &s) < 0);
    assert_int_equal(f->n_requests, 0);
    s.vip.interface = FAKE_LINK;
    FAKE_SCRIPT(f, {.method = "PUT", .status = 403});
    assert_true(shown(&ctx, &s) < 0);
    /* Of two lists only one came. */
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, IMDS_GIVES(V4S, "10.0.1.10\n10.0.1.100"),
                {.url = V6S, .status = 403});
    fake_instance_init(f, &half, nullptr);
    assert_true(shown(&half, &s) < 0);
}

/* --- what AWS says -------------------------------------------------------------------------- */

#define OURS  FAKE_ENI
#define OTHER FAKE_ANOTHER
#define THIRD "eni-01234567" /* this node's id begins like it */

/* An address, and the interface that has it: "": none; with '!' before it: as its primary one. */
struct held {
    const char *address;
    const char *owner;
};

static struct secondary params;

/* Read the owners of a resource's addresses. */
static int
read_owners(struct fake *f, struct ocf_ctx *ctx, enum ocf_operation operation,
            const struct held held[ADDRESSES_MAX], struct err *e)
{
    static const struct ocf_agent agent = {.links = &assignment_links};
    OCF_BUF struct buf items = BUF_INIT(4096);
    OCF_BUF struct buf answer = BUF_INIT(4096);
    bool has[2] = {false, false}; /* IPv4, IPv6 */

    params = (struct secondary){.vip = {.interface = FAKE_LINK}};
    for (const struct held *h = held; h < held + ADDRESSES_MAX && h->address != nullptr; h++) {
        bool ipv6 = strchr(h->address, ':') != nullptr;
        bool primary = h->owner[0] == '!';

        has[ipv6] = true;
        assert_true(addr_parse(h->address, &params.vip.addresses.items[params.vip.addresses.n++]));
        if (h->owner[0] != '\0' && ipv6) {
            buf_addf(&items, INTERFACE("%s", "", V6("%s")), h->owner, h->address);
        } else if (h->owner[0] != '\0') {
            buf_addf(&items, INTERFACE("%s", V4("%s", "%s"), ""), h->owner + primary, h->address,
                     primary ? "true" : "false");
        }
    }
    buf_addf(&answer, INTERFACES("%s"), buf_str(&items));
    if (f->n_rules == 0) {
        FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    }
    FAKE_SCRIPT(f, {.body = "&Filter.1.Value.1=" FAKE_VPC,
                    .status = 200,
                    .answer = answer.data,
                    .times = has[0] + has[1]});
    fake_instance_init(f, ctx, &agent);
    ctx->params = &params;
    ctx->operation = operation;
    return link_read(ctx, e);
}

#define NOBODYS(address)     address " is assigned to no interface in AWS"
#define THEIRS(address, eni) address " is assigned to " eni ", not to this node"
#define PRIMARY(address)                                                                           \
    "ip=\"" address "\" is the primary address of " OURS ": use a secondary address"

static void
read_shows_the_state_by_the_owners(void **state)
{
    static const struct {
        struct held held[ADDRESSES_MAX];
        enum ocf_state state;
        const char *text;
    } cases[] = {
        {{{"10.0.1.100", OURS}, {"10.0.1.101", OURS}, {"2001:db8::1", OURS}}, OCF_ACTIVE, ""},
        {{{"10.0.1.100", ""}, {"10.0.1.101", ""}}, OCF_INACTIVE, NOBODYS("10.0.1.100")},
        {{{"10.0.1.100", THIRD}}, OCF_ELSEWHERE, THEIRS("10.0.1.100", THIRD)},
        {{{"10.0.1.100", OURS}, {"10.0.1.101", OURS}, {"10.0.1.102", ""}},
         OCF_DEGRADED,
         NOBODYS("10.0.1.102")},
        {{{"10.0.1.100", OTHER}, {"10.0.1.101", OURS}}, OCF_DEGRADED, THEIRS("10.0.1.100", OTHER)},
        {{{"10.0.1.100", OURS}, {"2001:db8::1", OTHER}},
         OCF_DEGRADED,
         THEIRS("2001:db8::1", OTHER)},
        {{{"10.0.1.100", OURS}, {"10.0.1.101", ""}, {"10.0.1.102", OTHER}},
         OCF_DEGRADED,
         NOBODYS("10.0.1.101") " (and 1 more problem)"},
        {{{"10.0.1.100", OURS}, {"10.0.1.101", "!" OTHER}},
         OCF_DEGRADED,
         THEIRS("10.0.1.101", OTHER)},
        {{{"10.0.1.100", "!" OURS}}, OCF_UNKNOWN, PRIMARY("10.0.1.100")},
        {{{"10.0.1.100", ""}, {"10.0.1.101", OURS}, {"10.0.1.102", "!" OURS}},
         OCF_UNKNOWN,
         PRIMARY("10.0.1.102")},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err why = {};
        FAKE_INSTANCE ctx;
        int rc = read_owners(*state, &ctx, OCF_OP_MONITOR, cases[i].held, &why);

        assert_int_equal(rc, cases[i].state == OCF_UNKNOWN ? -ERR_PARAM : 0);
        assert_int_equal(rc < 0 ? OCF_UNKNOWN : link_state(&ctx, &why), cases[i].state);
        assert_string_equal(why.text, cases[i].text);
    }
}

/* --- moving them ---------------------------------------------------------------------------- */

#define CALL(action, eni, rest) "Action=" action "&Version=2016-11-15&NetworkInterfaceId=" eni rest
#define IPV4(n, last)           "&PrivateIpAddress." #n "=10.0.1." #last
#define IPV6(n, last)           "&Ipv6Addresses." #n "=2001%3Adb8%3A%3A" #last
#define MOVE                    "&AllowReassignment=true"

static void
calls_move_the_addresses_of_an_owner_together(void **state)
{
    enum { REPAIR, START, STOP };
    static const struct {
        int action;
        struct held held[ADDRESSES_MAX];
        const char *bodies[4];
    } cases[] = {
        {REPAIR,
         {{"10.0.1.100", OTHER}, {"10.0.1.101", OURS}, {"10.0.1.102", ""}, {"10.0.1.103", OTHER}},
         {CALL("AssignPrivateIpAddresses", OURS, IPV4(1, 100) IPV4(2, 103) MOVE),
          CALL("AssignPrivateIpAddresses", OURS, IPV4(1, 102))}},
        {REPAIR,
         {{"2001:db8::1", OTHER}, {"2001:db8::2", THIRD}},
         {CALL("UnassignIpv6Addresses", OTHER, IPV6(1, 1)),
          CALL("UnassignIpv6Addresses", THIRD, IPV6(1, 2)),
          CALL("AssignIpv6Addresses", OURS, IPV6(1, 1)),
          CALL("AssignIpv6Addresses", OURS, IPV6(1, 2))}},
        /* A working IPv6 address is never taken off this node's interface. */
        {START,
         {{"2001:db8::1", OURS}, {"10.0.1.100", OURS}, {"2001:db8::2", OTHER}},
         {CALL("UnassignIpv6Addresses", OTHER, IPV6(1, 2)),
          CALL("AssignIpv6Addresses", OURS, IPV6(1, 1)),
          CALL("AssignPrivateIpAddresses", OURS, IPV4(1, 100) MOVE),
          CALL("AssignIpv6Addresses", OURS, IPV6(1, 2))}},
        {STOP,
         {{"10.0.1.10", "!" OURS},
          {"10.0.1.100", OURS},
          {"10.0.1.101", OTHER},
          {"2001:db8::1", OURS}},
         {CALL("UnassignPrivateIpAddresses", OURS, IPV4(1, 100)),
          CALL("UnassignIpv6Addresses", OURS, IPV6(1, 1))}},
        {STOP,
         {{"10.0.1.100", OURS}, {"10.0.1.10", "!" OURS}},
         {CALL("UnassignPrivateIpAddresses", OURS, IPV4(1, 100))}},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};
        size_t n = 0;
        FAKE_INSTANCE ctx;

        assert_int_equal(read_owners(f, &ctx, cases[i].action == STOP ? OCF_OP_STOP : OCF_OP_START,
                                     cases[i].held, &e),
                         0);
        for (; n < 4 && cases[i].bodies[n] != nullptr; n++) {
            FAKE_SCRIPT(f, {.status = 200, .answer = FINE});
        }
        if (cases[i].action == STOP) {
            assert_int_equal(link_release(&ctx, &e), 0);
        } else {
            assert_int_equal(link_take(&ctx, cases[i].action == START, &e), OCF_ACQUIRE_ACCEPTED);
        }
        for (size_t k = 0; k < n; k++) {
            assert_string_equal(f->requests[f->n_requests - n + k].body, cases[i].bodies[k]);
        }
    }
}

/* Another interface may have got the address since the read: the next read shows which one. */
static void
refused_assignment_is_read_again_if_the_address_may_be_taken(void **state)
{
    static const struct {
        const char *address;
        struct fake_rule answer;
        unsigned n_reads_again; /* in nine attempts */
        int code;               /* of the other attempts */
    } cases[] = {
        {"2001:db8::1", REFUSES("Action=AssignIpv6", 400, "InvalidParameterValue"), 4,
         -ERR_REJECTED},
        {"2001:db8::1", REFUSES("Action=AssignIpv6", 403, "UnauthorizedOperation"), 0, -ERR_DENIED},
        {"10.0.1.100", REFUSES("Action=AssignPrivate", 400, "InvalidParameterValue"), 0,
         -ERR_REJECTED},
        {"10.0.1.100",
         {.status = 400,
          .answer = FAKE_EC2_ERROR("InvalidParameterValue",
                                   "[10.0.1.100] assigned, but move is not allowed.")},
         9,
         0},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        unsigned n_sleeps = f->n_sleeps;
        struct err e = {};
        FAKE_INSTANCE ctx;

        assert_int_equal(read_owners(f, &ctx, OCF_OP_START,
                                     (const struct held[ADDRESSES_MAX]){{cases[i].address, ""}},
                                     &e),
                         0);
        for (unsigned k = 0; k < 9; k++) {
            bool again = k < cases[i].n_reads_again;

            FAKE_SCRIPT(f, cases[i].answer);
            assert_int_equal(link_take(&ctx, true, &e),
                             again ? OCF_ACQUIRE_UNCONFIRMED : OCF_ACQUIRE_FAILED);
            assert_int_equal(e.code, again ? -ERR_UNCERTAIN : cases[i].code);
        }
        assert_int_equal(f->n_sleeps - n_sleeps, cases[i].n_reads_again);
    }
    assert_int_equal(fake_count(f, "AllowReassignment"), 0);
}

static void
refused_assignment_without_time_to_read_again_fails(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE ctx;

    assert_int_equal(read_owners(f, &ctx, OCF_OP_START,
                                 (const struct held[ADDRESSES_MAX]){{"2001:db8::1", ""}}, &e),
                     0);
    f->cancel_sleep = 1;
    FAKE_SCRIPT(f, REFUSES("Action=Assign", 400, "InvalidParameterValue"));
    assert_int_equal(link_take(&ctx, true, &e), OCF_ACQUIRE_FAILED);
    assert_int_equal(e.code, -ERR_REJECTED);
}

/* EC2 refuses to assign an IPv6 address that our interface has: it stays there all the time. */
static void
rewrite_of_an_ipv6_address_that_is_here_is_no_fault(void **state)
{
    struct fake *f = *state;
    struct err e = {};
    FAKE_INSTANCE ctx;

    assert_int_equal(read_owners(f, &ctx, OCF_OP_START,
                                 (const struct held[ADDRESSES_MAX]){{"2001:db8::1", OURS}}, &e),
                     0);
    FAKE_SCRIPT(f, REFUSES("Action=AssignIpv6Addresses", 400, "InvalidParameterValue"),
                IMDS_GIVES(V4S, "10.0.1.10"), IMDS_GIVES(V6S, "2001:db8::1"));
    assert_int_equal(link_take(&ctx, true, &e), OCF_ACQUIRE_ACCEPTED);
    assert_int_equal(f->n_sleeps, 0);
}

#define NOT_DENIED ": not denied (asked for a loopback address: there is no dry run)\n"
#define TRIED(action, eni, address)                                                                \
    REFUSES(CALL(action, eni, address), 400, "InvalidParameterValue")
#define LOOPBACK4 "&PrivateIpAddress.1=127.0.0.1"
#define LOOPBACK6 "&Ipv6Addresses.1=%3A%3A1"

/* No interface can have the loopback address: whoever is told so may make the call. */
static void
dry_runs_ask_for_the_loopback_address_where_a_failover_would_write(void **state)
{
    static const struct held held[ADDRESSES_MAX] = {{"10.0.1.100", OURS}, {"2001:db8::1", OTHER}};
    struct fake *f = *state;
    struct fake_instance_stderr caught;
    struct err e = {};
    char told[1024];
    FAKE_INSTANCE ctx;

    assert_int_equal(read_owners(f, &ctx, OCF_OP_VALIDATE, held, &e), 0);
    FAKE_SCRIPT(
        f, TRIED("AssignPrivateIpAddresses", OURS, LOOPBACK4),
        TRIED("AssignIpv6Addresses", OURS, LOOPBACK6),
        TRIED("UnassignPrivateIpAddresses", OURS, LOOPBACK4),
        TRIED("UnassignIpv6Addresses", OURS, LOOPBACK6),
        REFUSES(CALL("UnassignIpv6Addresses", OTHER, LOOPBACK6), 403, "UnauthorizedOperation"));
    fake_instance_stderr_begin(&caught);
    link_try(&ctx, LINK_TAKE);
    link_try(&ctx, LINK_RELEASE);
    link_try(&ctx, LINK_EVICT);
    fake_instance_stderr_end(&caught, told, sizeof(told));
    assert_string_equal(told, "ok: ec2:AssignPrivateIpAddresses" NOT_DENIED
                              "ok: ec2:AssignIpv6Addresses" NOT_DENIED
                              "ok: ec2:UnassignPrivateIpAddresses" NOT_DENIED
                              "ok: ec2:UnassignIpv6Addresses" NOT_DENIED
                              "ERROR: ec2:UnassignIpv6Addresses: IAM denies "
                              "ec2:UnassignIpv6Addresses; allow it in the IAM policy\n");
    assert_int_equal(fake_count(f, ".2="), 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(shown_by_imds_all_of_them_and_none_as_primary),
        FAKE_TEST(shown_by_imds_not_without_imds_or_interface),
        FAKE_TEST(read_shows_the_state_by_the_owners),
        FAKE_TEST(calls_move_the_addresses_of_an_owner_together),
        FAKE_TEST(refused_assignment_is_read_again_if_the_address_may_be_taken),
        FAKE_TEST(refused_assignment_without_time_to_read_again_fails),
        FAKE_TEST(rewrite_of_an_ipv6_address_that_is_here_is_no_fault),
        FAKE_TEST(dry_runs_ask_for_the_loopback_address_where_a_failover_would_write),
    };

    return cmocka_run_group_tests_name("assignment", tests, nullptr, nullptr);
}
