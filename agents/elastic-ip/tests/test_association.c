/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"

#include "../association.h"
#include "ocf/client.h"
#include "ocf/link.h"

#define WEB   "52.9.0.12"
#define ALLOC "eipalloc-0123456789abcdef0"
#define ASSOC "eipassoc-0123456789abcdef0"
#define LEAF  FAKE_MACS "ipv4-associations/" WEB
#define V4S   FAKE_MACS "local-ipv4s"

#define IMDS_GIVES_NIC                                                                             \
    IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, IMDS_GIVES(V4S, "10.0.1.10\n10.0.1.11\n10.0.1.1")

#define LEADS_TO(address, eni, private)                                                            \
    {.body = "Action=DescribeAddresses",                                                           \
     .status = 200,                                                                                \
     .answer = "<DescribeAddressesResponse><addressesSet><item><publicIp>" address                 \
               "</publicIp><allocationId>" ALLOC "</allocationId><associationId>" ASSOC            \
               "</associationId><networkInterfaceId>" eni                                          \
               "</networkInterfaceId><privateIpAddress>" private "</privateIpAddress></item></"    \
               "addressesSet></"                                                                   \
               "DescribeAddressesResponse>"}
#define LEADS_NOWHERE                                                                              \
    {.body = "Action=DescribeAddresses",                                                           \
     .status = 200,                                                                                \
     .answer = "<DescribeAddressesResponse><addressesSet><item><publicIp>" WEB                     \
               "</publicIp><allocationId>" ALLOC                                                   \
               "</allocationId></item></addressesSet></DescribeAddressesResponse>"}
#define REFUSES(status_, code)                                                                     \
    {.body = "Action=DescribeAddresses", .status = (status_), .answer = FAKE_EC2_ERROR(code, "m")}

static struct addr
ip(const char *text)
{
    struct addr a = {};

    assert_true(text == nullptr || addr_parse(text, &a));
    return a;
}

/* By address, and by allocation id when there is none. */
static struct elastic_ip
params(const char *public_ip, const char *private_ip)
{
    struct elastic_ip p = {
        .public_ip = ip(public_ip), .private_ip = ip(private_ip), .interface = FAKE_LINK};

    if (public_ip == nullptr) {
        (void)snprintf(p.allocation_id, sizeof(p.allocation_id), "%s", ALLOC);
    }
    return p;
}

static const struct ocf_agent agent = {.links = &association_links};

static int
shown(struct ocf_ctx *ctx, struct elastic_ip *p)
{
    ctx->params = p;
    return association_links.shown_by_imds(ctx);
}

static enum ocf_state
ask(struct ocf_ctx *ctx, struct elastic_ip *p, struct err *e)
{
    ctx->agent = &agent;
    ctx->params = p;
    return link_read(ctx, e) < 0 ? OCF_UNKNOWN : link_state(ctx, e);
}

/* --- what IMDS shows ------------------------------------------------------------------------ */

static void
shown_by_imds_asks_for_this_address_only(void **state)
{
    static const struct {
        const char *name;
        const char *private_ip;
        const char *answer; /* nullptr: 404 */
        bool shown;
    } cases[] = {
        {"leads here", nullptr, "10.0.1.10", true},
        {"leads here, with a line end", nullptr, "10.0.1.10\n", true},
        {"to an address that is not the primary one", nullptr, "10.0.1.11", false},
        {"to one that the primary one begins like", nullptr, "10.0.1.1", false},
        {"to the primary one among others", nullptr, "10.0.1.11\n10.0.1.10", true},
        {"does not", nullptr, nullptr, false},
        {"is empty", nullptr, "", false},
        {"to the address wanted", "10.0.1.10", "10.0.1.10", true},
        {"to one that begins like it", "10.0.1.1", "10.0.1.10", false},
        {"to one that it begins like", "10.0.1.10", "10.0.1.1", false},
        {"to another", "10.0.1.10", "10.0.1.11", false},
        {"among others", "10.0.1.11", "10.0.1.10\n10.0.1.11", true},
        {"what is no address", nullptr, "<html/>", false},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_NIC);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct elastic_ip p = params(WEB, cases[i].private_ip);
        size_t before = f->n_requests;
        FAKE_INSTANCE ctx;

        print_message("  %s\n", cases[i].name);
        fake_instance_init(f, &ctx, nullptr);
        FAKE_SCRIPT(f, {.url = LEAF,
                        .status = cases[i].answer == nullptr ? 404 : 200,
                        .answer = cases[i].answer});
        assert_int_equal(shown(&ctx, &p) == 1, cases[i].shown);
        assert_string_equal(f->requests[f->n_requests - 1].url, FAKE_IMDS LEAF);
        assert_int_equal(f->n_requests - before, i == 0 ? 6 : 1); /* warm: one request */
    }
    assert_int_equal(fake_count(f, "Action="), 0);
    assert_int_equal(f->n_gets, 0);
}

/* 52.9.0.12 and 52.9.0.123: another leaf, so neither is ever taken for the other. */
static void
shown_by_imds_longer_and_shorter_address_told_apart(void **state)
{
    struct fake *f = *state;
    struct elastic_ip web = params(WEB, nullptr);
    struct elastic_ip other = params("52.9.0.123", nullptr);
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    FAKE_SCRIPT(f, IMDS_GIVES_NIC,
                IMDS_GIVES(FAKE_MACS "ipv4-associations/52.9.0.123", "10.0.1.10"),
                IMDS_LACKS(LEAF));
    assert_int_equal(shown(&ctx, &other), 1);
    assert_string_equal(f->requests[f->n_requests - 1].url,
                        FAKE_IMDS FAKE_MACS "ipv4-associations/52.9.0.123");
    assert_int_equal(shown(&ctx, &web), 0);
    assert_string_equal(f->requests[f->n_requests - 1].url, FAKE_IMDS LEAF);
}

static void
shown_by_imds_not_without_imds_or_interface(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, nullptr);
    FAKE_INSTANCE ctx;
    FAKE_INSTANCE disabled;
    FAKE_INSTANCE silent;

    fake_instance_init(f, &ctx, nullptr);
    p.interface = "nope";
    assert_true(shown(&ctx, &p) < 0);
    assert_int_equal(f->n_requests, 0);
    p.interface = FAKE_LINK;
    FAKE_SCRIPT(f, {.method = "PUT", .status = 403});
    fake_instance_init(f, &disabled, nullptr);
    assert_true(shown(&disabled, &p) < 0);
    FAKE_SCRIPT(f, {.takes_ms = UINT64_MAX, .times = FAKE_ALWAYS});
    fake_instance_init(f, &silent, nullptr);
    assert_true(shown(&silent, &p) < 0);
}

/* IMDS knows addresses only: that of an allocation id is known once AWS has told it. */
static void
shown_by_imds_by_allocation_id_once_it_is_known(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(nullptr, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;
    FAKE_INSTANCE next;

    fake_instance_init(f, &ctx, nullptr);
    assert_true(shown(&ctx, &p) < 0);
    assert_int_equal(f->n_requests, 0);
    FAKE_SCRIPT(f, IMDS_GIVES_NIC, LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"));
    assert_int_equal(ask(&ctx, &p, &e), OCF_ACTIVE);
    FAKE_SCRIPT(f, IMDS_GIVES(LEAF, "10.0.1.10"));
    fake_instance_init(f, &next, nullptr);
    assert_int_equal(shown(&next, &p), 1);
    assert_int_equal(fake_count(f, "Action="), 1);
    /* What is no address was not put there by us. */
    cache_put(&f->cache, ALLOC, "junk", 4);
    assert_true(shown(&next, &p) < 0);
}

/* --- what AWS says -------------------------------------------------------------------------- */

static void
read_compares_interface_and_address(void **state)
{
    static const struct {
        const char *wanted; /* private address; nullptr: the primary one */
        struct fake_rule answer;
        enum ocf_state state;
        const char *text;
    } cases[] = {
        {nullptr, LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"), OCF_ACTIVE, ""},
        {"10.0.1.10", LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"), OCF_ACTIVE, ""},
        {"10.0.1.1", LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"), OCF_DEGRADED,
         WEB " is associated with 10.0.1.10, another address of " FAKE_ENI},
        {"10.0.1.10", LEADS_TO(WEB, FAKE_ENI, "10.0.1.1"), OCF_DEGRADED,
         WEB " is associated with 10.0.1.1, another address of " FAKE_ENI},
        {"10.0.1.10", LEADS_TO(WEB, FAKE_ANOTHER, "10.0.1.10"), OCF_ELSEWHERE,
         WEB " is associated with " FAKE_ANOTHER ", not with this node"},
        {nullptr, LEADS_TO(WEB, "eni-01234567", "10.0.1.11"), OCF_ELSEWHERE,
         WEB " is associated with eni-01234567, not with this node"},
        {nullptr, LEADS_NOWHERE, OCF_INACTIVE, WEB " is associated with no interface"},
        {"10.0.1.10", LEADS_NOWHERE, OCF_INACTIVE, WEB " is associated with no interface"},
    };

    FAKE_SCRIPT(*state, IMDS_GIVES_NIC);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct elastic_ip p = params(i % 2 == 0 ? WEB : nullptr, cases[i].wanted);
        struct err why = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(*state, &ctx, nullptr);
        FAKE_SCRIPT(*state, cases[i].answer);
        assert_int_equal(ask(&ctx, &p, &why), cases[i].state);
        assert_string_equal(why.text, cases[i].text);
    }
    assert_int_equal(fake_count(*state, "&PublicIp.1=" WEB), ARRAY_LEN(cases) / 2);
    assert_int_equal(fake_count(*state, "&AllocationId.1=" ALLOC), ARRAY_LEN(cases) / 2);
}

#define ASSOCIATE                                                                                  \
    "Action=AssociateAddress&Version=2016-11-15&AllocationId=" ALLOC "&NetworkInterfaceId"         \
    "=" FAKE_ENI
#define DISASSOCIATE "Action=DisassociateAddress&Version=2016-11-15&AssociationId="

/* A release names the association only, so it cannot end that of the next node. */
static void
calls_take_the_address_from_anybody_and_release_only_their_own(void **)
{
    static const struct {
        struct link link;
        const char *private_ip;
        enum link_change change;
        bool dry_run;
        const char *body;
    } cases[] = {
        {{.fit = LINK_ELSEWHERE}, nullptr, LINK_TAKE, false, ASSOCIATE "&AllowReassociation=true"},
        {{.fit = LINK_DRIFTED},
         "10.0.1.11",
         LINK_TAKE,
         true,
         ASSOCIATE "&PrivateIpAddress=10.0.1.11&AllowReassociation=true&DryRun=true"},
        {{.fit = LINK_RIGHT}, nullptr, LINK_RELEASE, false, DISASSOCIATE ASSOC},
        {{.fit = LINK_ELSEWHERE}, nullptr, LINK_RELEASE, true, DISASSOCIATE ASSOC "&DryRun=true"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct elastic_ip p = {.private_ip = ip(cases[i].private_ip),
                               .nic = {.eni_id = FAKE_ENI},
                               .now = {.allocation_id = ALLOC, .association_id = ASSOC}};
        OCF_AWS_CALL struct aws_call c;

        association_links.call(&(struct ocf_ctx){.params = &p}, &cases[i].link, cases[i].change,
                               cases[i].dry_run, &c);
        assert_string_equal(buf_str(&c.body), cases[i].body);
    }
}

static void
read_by_both_must_agree(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(nullptr, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    FAKE_SCRIPT(f, IMDS_GIVES_NIC, LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"),
                LEADS_TO(WEB, FAKE_ENI, "10.0.1.10"));
    p.public_ip = ip(WEB);
    assert_int_equal(ask(&ctx, &p, &e), OCF_ACTIVE);
    p.public_ip = ip("52.9.0.13");
    assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
    assert_int_equal(e.code, -ERR_PARAM);
    assert_string_equal(MESSAGE(&e), "public_ip=\"52.9.0.13\": allocation_id=\"" ALLOC "\" is " WEB
                                     "; set only one");
}

/* The public address that our private one has is found, and not that of another private one. */
static void
elastic_ip_find_displaced_by_the_private_address(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, "10.0.1.10");
    struct addr displaced = ip("52.9.0.2");
    struct addr found = {};
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS,
                IMDS_GIVES(FAKE_MACS "public-ipv4s", "52.9.0.1\n52.9.0.2"),
                IMDS_GIVES(FAKE_MACS "ipv4-associations/52.9.0.1", "10.0.1.11"),
                IMDS_GIVES(FAKE_MACS "ipv4-associations/52.9.0.2", "10.0.1.10"),
                IMDS_LACKS(FAKE_MACS "public-ipv4s"));
    assert_int_equal(ocf_nic(&ctx, FAKE_LINK, &p.nic, &e), 0);
    ctx.params = &p;
    assert_true(association_find_displaced(&ctx, &found));
    assert_true(addr_equal(&found, &displaced));
    assert_false(association_find_displaced(&ctx, &found));
}

#define NO_SUCH ": this account has no such Elastic IP in this region"

/* An Elastic IP that the account has given back is lost; a start fails on this node only. */
static void
read_not_there_is_loss_or_configuration(void **state)
{
    static const struct {
        enum ocf_operation operation;
        enum ocf_state verdict;
    } cases[] = {
        {OCF_OP_MONITOR, OCF_INACTIVE}, {OCF_OP_PROBE, OCF_INACTIVE},
        {OCF_OP_START, OCF_UNKNOWN},    {OCF_OP_STOP, OCF_UNKNOWN},
        {OCF_OP_RELOAD, OCF_UNKNOWN},   {OCF_OP_VALIDATE, OCF_UNKNOWN},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_NIC);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct elastic_ip by_id = params(nullptr, nullptr);
        struct elastic_ip by_address = params(WEB, nullptr);
        struct err e = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(f, &ctx, nullptr);
        ctx.operation = cases[i].operation;
        if (cases[i].verdict == OCF_INACTIVE) {
            FAKE_SCRIPT(f, IMDS_LACKS(LEAF)); /* before it is believed */
        }
        FAKE_SCRIPT(f, REFUSES(400, "InvalidAllocationID.NotFound"),
                    REFUSES(400, "InvalidAddress.NotFound"));
        assert_int_equal(ask(&ctx, &by_id, &e), cases[i].verdict);
        assert_int_equal(e.code,
                         cases[i].verdict == OCF_UNKNOWN ? -ERR_PARAM_LOCAL : -ERR_NOT_FOUND);
        assert_string_equal(e.text, "allocation_id=\"" ALLOC "\"" NO_SUCH);
        assert_int_equal(ask(&ctx, &by_address, &e), cases[i].verdict);
        assert_int_equal(e.code,
                         cases[i].verdict == OCF_UNKNOWN ? -ERR_PARAM_LOCAL : -ERR_NOT_FOUND);
        assert_string_equal(e.text, "public_ip=\"" WEB "\"" NO_SUCH);
    }
}

/* Waiting does not help, and AWS knows the reason. */
static void
read_refused_tells_the_words_of_aws(void **state)
{
    static const enum ocf_operation operations[] = {OCF_OP_START, OCF_OP_VALIDATE, OCF_OP_MONITOR};
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    for (size_t i = 0; i < ARRAY_LEN(operations); i++) {
        struct elastic_ip p = params(WEB, nullptr);
        struct err e = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(f, &ctx, nullptr);
        ctx.operation = operations[i];
        FAKE_SCRIPT(f, {.status = 400,
                        .answer = FAKE_EC2_ERROR(
                            "AuthFailure",
                            "You do not have permission to access the specified resource.")});
        assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
        assert_int_equal(e.code, -ERR_PARAM_LOCAL);
        assert_string_equal(e.text, "public_ip=\"" WEB "\": You do not have permission to access "
                                    "the specified resource.");
    }
    assert_int_equal(f->n_renewals, 0);
}

/* Credentials of another account must not stop what leads here. */
static void
read_not_there_but_shown_by_imds_is_degraded(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    ctx.operation = OCF_OP_MONITOR;
    FAKE_SCRIPT(f, IMDS_GIVES_NIC, IMDS_GIVES(LEAF, "10.0.1.10"),
                REFUSES(400, "InvalidAddress.NotFound"));
    assert_int_equal(ask(&ctx, &p, &e), OCF_DEGRADED);
    assert_string_equal(e.text, "public_ip=\"" WEB "\"" NO_SUCH);
}

static void
read_failures_are_unknown(void **state)
{
    static const struct {
        struct fake_rule rule;
        int code;
    } cases[] = {
        {REFUSES(403, "UnauthorizedOperation"), -ERR_DENIED},
        {{.status = 200, .answer = "<DescribeAddressesResponse/>"}, -ERR_MALFORMED},
        {LEADS_TO("52.9.0.123", FAKE_ENI, "10.0.1.10"), -ERR_MALFORMED},
        {{.given_up = -ERR_CANCELLED}, -ERR_CANCELLED},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct elastic_ip p = params(WEB, nullptr);
        struct err e = {};
        FAKE_INSTANCE ctx;

        fake_instance_init(f, &ctx, nullptr);
        FAKE_SCRIPT(f, cases[i].rule);
        assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
        assert_int_equal(e.code, cases[i].code);
    }
}

/* The service runs, and IMDS answers as if it were none: that tells nothing of the Elastic IP. */
static void
read_without_what_imds_always_has_is_unknown(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    p.interface = nullptr;
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_LACKS("/latest/meta-data/mac"));
    assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
    assert_int_equal(e.code, -ERR_MALFORMED);
}

/* Which is the primary address, IMDS alone tells: while it does not, any of the NIC will do. */
static void
elastic_ip_primary_address_unknown_any_will_do(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, IMDS_LACKS(V4S), IMDS_GIVES(LEAF, "10.0.1.11"),
                LEADS_TO(WEB, FAKE_ENI, "10.0.1.11"), IMDS_LACKS(V4S),
                LEADS_TO(WEB, FAKE_ENI, "10.0.1.11"), IMDS_GIVES(V4S, "10.0.1.10\n10.0.1.11"));
    assert_int_equal(shown(&ctx, &p), 1);
    assert_int_equal(ask(&ctx, &p, &e), OCF_ACTIVE);
    assert_int_equal(p.private_ip.family, 0);
    /* Once it is known, another one is not as it should be. */
    assert_int_equal(ask(&ctx, &p, &e), OCF_DEGRADED);
    assert_string_equal(e.text, WEB " is associated with 10.0.1.11, another address of " FAKE_ENI);
}

static void
read_without_node_or_keys_is_unknown(void **state)
{
    struct fake *f = *state;
    struct elastic_ip p = params(WEB, nullptr);
    struct err e = {};
    FAKE_INSTANCE ctx;

    fake_instance_init(f, &ctx, nullptr);
    p.interface = "nope";
    assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
    assert_int_equal(e.code, -ERR_PARAM_LOCAL);
    p.interface = FAKE_LINK;
    f->get_error = -ERR_NO_CREDENTIALS;
    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    assert_int_equal(ask(&ctx, &p, &e), OCF_UNKNOWN);
    assert_int_equal(e.code, -ERR_NO_CREDENTIALS);
    assert_int_equal(fake_count(f, "Action="), 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(shown_by_imds_asks_for_this_address_only),
        FAKE_TEST(shown_by_imds_longer_and_shorter_address_told_apart),
        FAKE_TEST(shown_by_imds_not_without_imds_or_interface),
        FAKE_TEST(shown_by_imds_by_allocation_id_once_it_is_known),
        FAKE_TEST(read_compares_interface_and_address),
        FAKE_TEST(calls_take_the_address_from_anybody_and_release_only_their_own),
        FAKE_TEST(read_by_both_must_agree),
        FAKE_TEST(elastic_ip_find_displaced_by_the_private_address),
        FAKE_TEST(read_not_there_is_loss_or_configuration),
        FAKE_TEST(read_refused_tells_the_words_of_aws),
        FAKE_TEST(read_not_there_but_shown_by_imds_is_degraded),
        FAKE_TEST(read_failures_are_unknown),
        FAKE_TEST(read_without_what_imds_always_has_is_unknown),
        FAKE_TEST(elastic_ip_primary_address_unknown_any_will_do),
        FAKE_TEST(read_without_node_or_keys_is_unknown),
    };

    return cmocka_run_group_tests_name("association", tests, nullptr, nullptr);
}
