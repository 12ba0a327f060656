/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/ec2_addresses.h"

#define VPC   "vpc-0123456789abcdef0"
#define OURS  "eni-0123456789abcdef0"
#define OTHER "eni-0fedcba9876543210"
#define THIRD "eni-00000003"
#define ALLOC "eipalloc-0123456789abcdef0"
#define ASSOC "eipassoc-0123456789abcdef0"
#define WEB   "52.9.0.12"

#define DENIES FAKE_EC2_ERROR("UnauthorizedOperation", "m")

static struct addr
ip(const char *text)
{
    struct addr a = {};

    assert_true(addr_parse(text, &a));
    return a;
}

/* --- Elastic IPs ---------------------------------------------------------------------------- */

#define ELASTIC_IPS(items)                                                                         \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<DescribeAddressesResponse "                      \
    "xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><requestId>r</"                            \
    "requestId><addressesSet>" items "</addressesSet></DescribeAddressesResponse>"
#define IDLE(address, allocation)                                                                  \
    "<item><publicIp>" address "</publicIp><allocationId>" allocation                              \
    "</allocationId><domain>vpc</domain><publicIpv4Pool>amazon</publicIpv4Pool></item>"
#define LEADS(address, allocation, association, eni, private)                                      \
    "<item><publicIp>" address "</publicIp><allocationId>" allocation                              \
    "</allocationId><domain>vpc</domain><instanceId>i-0123456789abcdef0</instanceId>"              \
    "<associationId>" association "</associationId><networkInterfaceId>" eni                       \
    "</networkInterfaceId><networkInterfaceOwnerId>123456789012</networkInterfaceOwnerId>"         \
    "<privateIpAddress>" private "</privateIpAddress></item>"

/* The code that is returned and the error that is told are the same. */
static int
checked(int rc, const struct err *e)
{
    if (rc < 0) {
        assert_int_equal(e->code, rc);
    }
    return rc;
}

static const struct ec2_elastic_ip untouched = {.allocation_id = "before"};

/* By allocation id, or by address when there is none. */
static int
describe(struct fake *f, const char *allocation_id, const char *public_ip,
         struct ec2_elastic_ip *ret, struct err *e)
{
    struct addr a = {};

    if (public_ip != nullptr) {
        a = ip(public_ip);
    }
    return checked(
        ec2_describe_elastic_ip(&f->session, allocation_id, &a, ret, fake_deadline(f, 30000), e),
        e);
}

static void
ec2_describe_elastic_ip_by_id_and_by_address(void **state)
{
    struct fake *f = *state;
    struct ec2_elastic_ip found = untouched;
    struct err e = {};
    struct addr web = ip(WEB);
    struct addr private = ip("10.0.1.10");

    FAKE_SCRIPT(
        f, {.status = 200, .answer = ELASTIC_IPS(LEADS(WEB, ALLOC, ASSOC, OTHER, "10.0.1.10"))},
        {.status = 200, .answer = ELASTIC_IPS(IDLE(WEB, ALLOC))});
    assert_int_equal(describe(f, ALLOC, "52.9.0.99", &found, &e), 0);
    assert_string_equal(f->requests[0].body, "Action=DescribeAddresses&Version=2016-11-15"
                                             "&AllocationId.1=" ALLOC);
    assert_false(f->requests[0].fresh);
    assert_string_equal(found.allocation_id, ALLOC);
    assert_string_equal(found.association_id, ASSOC);
    assert_string_equal(found.eni_id, OTHER);
    assert_true(addr_equal(&found.public_ip, &web));
    assert_true(addr_equal(&found.private_ip, &private));
    /* Nothing of what was there before stays. */
    assert_int_equal(describe(f, "", WEB, &found, &e), 0);
    assert_string_equal(f->requests[1].body, "Action=DescribeAddresses&Version=2016-11-15"
                                             "&PublicIp.1=" WEB);
    assert_string_equal(found.allocation_id, ALLOC);
    assert_string_equal(found.association_id, "");
    assert_string_equal(found.eni_id, "");
    assert_int_equal(found.private_ip.family, 0);
    assert_int_equal(e.code, 0);
}

static void
ec2_describe_elastic_ip_other_address_never_taken_for_it(void **state)
{
    static const struct {
        const char *asked;
        const char *answered;
        const char *answer;
    } cases[] = {
        {WEB, "52.9.0.123", ELASTIC_IPS(LEADS("52.9.0.123", ALLOC, ASSOC, OTHER, "10.0.1.10"))},
        {"52.9.0.123", WEB, ELASTIC_IPS(LEADS(WEB, ALLOC, ASSOC, OTHER, "10.0.1.10"))},
        {WEB, "152.9.0.12", ELASTIC_IPS(LEADS("152.9.0.12", ALLOC, ASSOC, OTHER, "10.0.1.10"))},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_elastic_ip found = untouched;
        struct err e = {};

        print_message("  %s for %s\n", cases[i].answered, cases[i].asked);
        FAKE_SCRIPT(f, {.status = 200, .answer = cases[i].answer});
        assert_int_equal(describe(f, "", cases[i].asked, &found, &e), -ERR_MALFORMED);
        assert_non_null(strstr(e.text, cases[i].asked));
        assert_string_equal(found.allocation_id, "before");
    }
}

static void
ec2_describe_elastic_ip_wrong_answers_refused(void **state)
{
    static const struct {
        const char *name;
        const char *answer;
    } cases[] = {
        {"another id",
         ELASTIC_IPS(LEADS(WEB, "eipalloc-0123456789abcdef1", ASSOC, OTHER, "10.0.1.10"))},
        {"longer id", ELASTIC_IPS(IDLE(WEB, ALLOC "0"))},
        {"no item", ELASTIC_IPS("")},
        {"empty item", ELASTIC_IPS("<item/>")},
        {"wrong root", "<DescribeVpcsResponse><addressesSet>" IDLE(
                           WEB, ALLOC) "</addressesSet></DescribeVpcsResponse>"},
        {"no set", "<DescribeAddressesResponse/>"},
        {"truncated", "<DescribeAddressesResponse><addressesSet><item><publicIp>" WEB},
        {"no address",
         ELASTIC_IPS("<item><allocationId>" ALLOC "</allocationId><domain>vpc</domain></item>")},
        {"no allocation id", ELASTIC_IPS("<item><publicIp>" WEB "</publicIp></item>")},
        {"address is none", ELASTIC_IPS(IDLE("52.9.0", ALLOC))},
        {"address with a prefix", ELASTIC_IPS(IDLE(WEB "/32", ALLOC))},
        {"association of another kind",
         ELASTIC_IPS(LEADS(WEB, ALLOC, "rtbassoc-0123456789abcdef0", OTHER, "10.0.1.10"))},
        {"association too long",
         ELASTIC_IPS(LEADS(WEB, ALLOC, ASSOC "0123456789abcdef0123456789abcdef", OTHER,
                           "10.0.1."
                           "10"))},
        {"interface of another kind",
         ELASTIC_IPS(LEADS(WEB, ALLOC, ASSOC, "i-0123456789abcdef0", "10.0.1.10"))},
        {"private address is none", ELASTIC_IPS(LEADS(WEB, ALLOC, ASSOC, OTHER, "ip-10-0-1-10"))},
        {"an error with status 200", DENIES},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_elastic_ip found = untouched;
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        FAKE_SCRIPT(f, {.status = 200, .answer = cases[i].answer});
        assert_int_equal(describe(f, ALLOC, nullptr, &found, &e), -ERR_MALFORMED);
        assert_begins(e.text, "invalid reply, probably not from AWS API (");
        assert_string_equal(found.allocation_id, "before");
    }
}

/* Without the id it could not be associated. */
static void
ec2_describe_elastic_ip_by_address_without_id_refused(void **state)
{
    struct fake *f = *state;
    struct ec2_elastic_ip found = untouched;
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200, .answer = ELASTIC_IPS(IDLE(WEB, ""))},
                {.status = 200,
                 .answer = ELASTIC_IPS("<item><publicIp>" WEB "</publicIp><domain>standard"
                                       "</domain></item>")});
    assert_int_equal(describe(f, "", WEB, &found, &e), -ERR_MALFORMED);
    assert_int_equal(describe(f, "", WEB, &found, &e), -ERR_MALFORMED);
    assert_string_equal(found.allocation_id, "before");
}

/* What a call returns: by the class the framework decides. */
struct refusal {
    struct fake_rule rule;
    int code;
};

#define REFUSES(status_, code) {.status = (status_), .answer = FAKE_EC2_ERROR(code, "m")}

static void
ec2_describe_elastic_ip_errors_by_class(void **state)
{
    static const struct refusal cases[] = {
        {REFUSES(400, "InvalidAllocationID.NotFound"), -ERR_NOT_FOUND},
        {REFUSES(400, "InvalidAddress.NotFound"), -ERR_NOT_FOUND},
        {REFUSES(400, "InvalidAllocationID.Malformed"), -ERR_REJECTED},
        {REFUSES(403, "UnauthorizedOperation"), -ERR_DENIED},
        {{.given_up = -ERR_CANCELLED}, -ERR_CANCELLED},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct ec2_elastic_ip found = untouched;
        struct err e = {};

        FAKE_SCRIPT(f, cases[i].rule);
        assert_int_equal(describe(f, ALLOC, nullptr, &found, &e), cases[i].code);
        assert_string_equal(found.allocation_id, "before");
        assert_string_equal(e.action, e.code == -ERR_CANCELLED ? "" : "ec2:DescribeAddresses");
    }
}

/* A read whose answer was lost is asked again; only a write is uncertain. */
static void
ec2_describe_elastic_ip_lost_answer_asked_again(void **state)
{
    struct fake *f = *state;
    struct ec2_elastic_ip found = untouched;
    struct err e = {};

    FAKE_SCRIPT(f, {.error = ERR_NETWORK, .sent = true},
                {.status = 200, .answer = ELASTIC_IPS(IDLE(WEB, ALLOC))});
    assert_int_equal(describe(f, ALLOC, nullptr, &found, &e), 0);
    assert_string_equal(found.allocation_id, ALLOC);
    assert_int_equal(f->n_requests, 2);
}

/* --- who has an address --------------------------------------------------------------------- */

#define INTERFACES(items)                                                                          \
    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<DescribeNetworkInterfacesResponse "              \
    "xmlns=\"http://ec2.amazonaws.com/doc/2016-11-15/\"><requestId>r</requestId>"                  \
    "<networkInterfaceSet>" items "</networkInterfaceSet></DescribeNetworkInterfacesResponse>"
#define INTERFACE(id, v4, v6)                                                                      \
    "<item><networkInterfaceId>" id "</networkInterfaceId><vpcId>" VPC "</vpcId>"                  \
    "<privateIpAddressesSet>" v4 "</privateIpAddressesSet><ipv6AddressesSet>" v6                   \
    "</ipv6AddressesSet></item>"
#define V4(address, primary)                                                                       \
    "<item><privateIpAddress>" address "</privateIpAddress><primary>" primary "</primary></item>"
#define V6(address) "<item><ipv6Address>" address "</ipv6Address></item>"
#define V6_PRIMARY(address)                                                                        \
    "<item><ipv6Address>" address "</ipv6Address><isPrimaryIpv6>true</isPrimaryIpv6></item>"

/* The addresses of a case, and the interfaces that have them. */
struct list {
    struct addr items[ADDR_LIST_MAX + 1];
    struct ec2_address_owner holders[ADDR_LIST_MAX + 1];
    size_t n;
};

struct held {
    const char *address;
    const char *eni_id; /* "": nobody has it */
};

static struct list
list_of(const struct held held[6])
{
    struct list list = {.n = 0};

    for (; held[list.n].address != nullptr; list.n++) {
        list.items[list.n] = ip(held[list.n].address);
        (void)snprintf(list.holders[list.n].eni_id, AWS_ID_MAX, "%s", held[list.n].eni_id);
    }
    return list;
}

/* Up to five addresses. */
#define LIST(...) list_of((const struct held[6]){__VA_ARGS__})

/* What a holder is before find(): a search that succeeds has to write it. */
#define BEFORE "before"

static int
find(struct fake *f, struct list *list, struct err *e)
{
    for (size_t i = 0; i < list->n; i++) {
        list->holders[i].primary = true;
    }
    return checked(ec2_find_address_owners(&f->session, VPC, list->items, list->n, list->holders,
                                           fake_deadline(f, 30000), e),
                   e);
}

#define MANAGED "&IncludeManagedResources=true"

static void
ec2_find_holders_does_without_managed_resources_if_refused(void **state)
{
    struct fake *f = *state;
    struct list list = LIST({"10.0.1.100", BEFORE});
    struct err e = {};

    FAKE_SCRIPT(
        f, {.body = MANAGED, .status = 400, .answer = FAKE_EC2_ERROR("UnknownParameter", "m")},
        {.status = 200, .answer = INTERFACES(INTERFACE(OTHER, V4("10.0.1.100", "false"), ""))});
    assert_int_equal(find(f, &list, &e), 0);
    assert_string_equal(list.holders[0].eni_id, OTHER);
    assert_int_equal(f->n_requests, 2);
    assert_string_equal(strrchr(f->requests[1].body, '&'), "&Filter.2.Value.1=10.0.1.100");
}

static void
ec2_find_holders_asks_for_each_family_at_once(void **state)
{
    struct fake *f = *state;
    struct list list =
        LIST({"10.0.1.100", BEFORE}, {"2001:DB8:0:0::100", BEFORE}, {"10.0.1.101", BEFORE});
    struct err e = {};

    FAKE_SCRIPT(f,
                {.body = "addresses.private-ip-address",
                 .status = 200,
                 .answer = INTERFACES(
                     INTERFACE(OURS, V4("10.0.1.10", "true") V4("10.0.1.101", "false"), "")
                         INTERFACE(OTHER, V4("10.0.1.11", "true") V4("10.0.1.100", "false"), ""))},
                {.body = "ipv6-addresses.ipv6-address",
                 .status = 200,
                 .answer = INTERFACES(INTERFACE(THIRD, V4("10.0.1.12", "true"),
                                                V6("2001:0db8::1") V6("2001:0db8:0::0100")))});
    assert_int_equal(find(f, &list, &e), 0);
    assert_int_equal(f->n_waves, 1);
    assert_int_equal(f->n_requests, 2);
    assert_string_equal(f->requests[0].body,
                        "Action=DescribeNetworkInterfaces&Version=2016-11-15"
                        "&Filter.1.Name=vpc-id&Filter.1.Value.1=" VPC
                        "&Filter.2.Name=addresses.private-ip-address"
                        "&Filter.2.Value.1=10.0.1.100&Filter.2.Value.2=10.0.1.101" MANAGED);
    assert_string_equal(f->requests[1].body, "Action=DescribeNetworkInterfaces&Version=2016-11-15"
                                             "&Filter.1.Name=vpc-id&Filter.1.Value.1=" VPC
                                             "&Filter.2.Name=ipv6-addresses.ipv6-address"
                                             "&Filter.2.Value.1=2001%3Adb8%3A%3A100" MANAGED);
    assert_string_equal(list.holders[0].eni_id, OTHER);
    assert_string_equal(list.holders[1].eni_id, THIRD); /* another spelling of the same */
    assert_string_equal(list.holders[2].eni_id, OURS);
    for (size_t i = 0; i < list.n; i++) {
        assert_false(list.holders[i].primary);
    }
}

static void
ec2_find_holders_exact_address_only(void **state)
{
    struct fake *f = *state;
    struct list list = LIST({WEB, BEFORE}, {"52.9.0.123", BEFORE}, {"10.0.1.1", BEFORE});
    struct err e = {};

    FAKE_SCRIPT(f,
                {.status = 200,
                 .answer = INTERFACES(INTERFACE(OURS, V4("52.9.0.123", "true"), "") INTERFACE(
                     OTHER, V4("110.0.1.1", "true") V4("10.0.1.10", "false"), V6("::10.0.1.1")))});
    assert_int_equal(find(f, &list, &e), 0);
    assert_string_equal(list.holders[0].eni_id, "");
    assert_string_equal(list.holders[1].eni_id, OURS);
    assert_true(list.holders[1].primary);
    assert_string_equal(list.holders[2].eni_id, "");
    assert_false(list.holders[0].primary);
    assert_false(list.holders[2].primary);
}

static void
ec2_find_holders_none_has_them(void **state)
{
    struct fake *f = *state;
    struct list list = LIST({"10.0.1.100", BEFORE});
    struct err e = {};

    FAKE_SCRIPT(f, {.status = 200, .answer = INTERFACES("")});
    assert_int_equal(find(f, &list, &e), 0);
    assert_string_equal(list.holders[0].eni_id, "");
    assert_false(list.holders[0].primary);
}

static void
ec2_find_holders_primary_of_both_families(void **state)
{
    struct fake *f = *state;
    struct list list =
        LIST({"10.0.1.10", BEFORE}, {"2001:db8::1", BEFORE}, {"2001:db8::2", BEFORE});
    struct err e = {};

    FAKE_SCRIPT(
        f,
        {.body = "Filter.2.Name=addresses.",
         .status = 200,
         .answer = INTERFACES(INTERFACE(OTHER, V4("10.0.1.10", "true"), ""))},
        {.body = "Filter.2.Name=ipv6-addresses.",
         .status = 200,
         .answer = INTERFACES(INTERFACE(OTHER, "", V6_PRIMARY("2001:db8::1") V6("2001:db8::2")))});
    assert_int_equal(find(f, &list, &e), 0);
    assert_true(list.holders[0].primary);
    assert_true(list.holders[1].primary);
    assert_false(list.holders[2].primary);
    assert_string_equal(list.holders[2].eni_id, OTHER);
}

static void
ec2_find_holders_no_address_asks_nothing(void **state)
{
    struct fake *f = *state;
    struct list list = {.n = 0};
    struct err e = {};

    f->get_error = -ERR_NO_CREDENTIALS; /* nor for credentials */
    assert_int_equal(find(f, &list, &e), 0);
    assert_int_equal(f->n_requests, 0);
    assert_int_equal(f->n_gets, 0);
}

static void
ec2_find_holders_wrong_answers_leave_the_result(void **state)
{
    static const struct {
        const char *name;
        const char *answer;
    } cases[] = {
        {"wrong root", "<DescribeVpcsResponse><networkInterfaceSet/></DescribeVpcsResponse>"},
        {"no set", "<DescribeNetworkInterfacesResponse/>"},
        {"truncated", "<DescribeNetworkInterfacesResponse><networkInterfaceSet><item>"},
        {"no id", INTERFACES("<item><vpcId>" VPC "</vpcId></item>")},
        {"id of something else", INTERFACES(INTERFACE("i-0123456789abcdef0", "", ""))},
        {"id too long", INTERFACES(INTERFACE(OURS "0123456789abcdef0123456789", "", ""))},
        {"an item without an address", INTERFACES(INTERFACE(OURS, "<item/>", ""))},
        {"what is no address", INTERFACES(INTERFACE(OURS, V4("10.0.1", "false"), ""))},
        {"right first, wrong then",
         INTERFACES(INTERFACE(OURS, V4("10.0.1.100", "false"), "") INTERFACE("junk", "", ""))},
    };
    struct fake *f = *state;
    struct list list = LIST({"10.0.1.100", BEFORE});

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct err e = {};

        print_message("  %s\n", cases[i].name);
        FAKE_SCRIPT(f, {.status = 200, .answer = cases[i].answer});
        assert_int_equal(find(f, &list, &e), -ERR_MALFORMED);
        assert_begins(e.text, "invalid reply, probably not from AWS API (");
        assert_string_equal(list.holders[0].eni_id, "before");
        assert_true(list.holders[0].primary);
    }
}

/* One family's answer is no use without the other's. */
static void
ec2_find_holders_one_family_lost_is_its_error(void **state)
{
    struct fake *f = *state;
    struct list list = LIST({"10.0.1.100", BEFORE}, {"2001:db8::100", BEFORE});

    for (unsigned v6_fails = 0; v6_fails < 2; v6_fails++) {
        static const char *const filters[] = {"Filter.2.Name=addresses.",
                                              "Filter.2.Name=ipv6-addresses."};
        struct err e = {};

        FAKE_SCRIPT(f, {.body = filters[v6_fails], .status = 403, .answer = DENIES},
                    {.body = filters[1 - v6_fails],
                     .status = 200,
                     .answer = INTERFACES(
                         INTERFACE(OURS, V4("10.0.1.100", "false"), V6("2001:db8::100")))});
        assert_int_equal(find(f, &list, &e), -ERR_DENIED);
        assert_string_equal(e.action, "ec2:DescribeNetworkInterfaces");
        assert_string_equal(list.holders[0].eni_id, "before");
        assert_string_equal(list.holders[1].eni_id, "before");
    }
}

static void
ec2_find_holders_cancelled_tells_so(void **state)
{
    struct fake *f = *state;
    struct list list = LIST({"10.0.1.100", BEFORE}, {"2001:db8::100", BEFORE});
    struct err e = {};

    f->cancel_sleep = 1;
    FAKE_SCRIPT(f, {.body = "Filter.2.Name=addresses.", .status = 403, .answer = DENIES},
                REFUSES(503, "RequestLimitExceeded"));
    assert_int_equal(find(f, &list, &e), -ERR_CANCELLED);
    assert_string_equal(list.holders[0].eni_id, "before");
}

static void
ec2_find_holders_more_than_an_interface_has_refused(void **state)
{
    struct fake *f = *state;
    struct list list = {.holders = {{.eni_id = "before"}}, .n = ADDR_LIST_MAX + 1};
    struct err e = {};

    assert_int_equal(find(f, &list, &e), -ERR_BUG);
    assert_string_equal(list.holders[0].eni_id, "before");
    assert_int_equal(f->n_requests, 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(ec2_describe_elastic_ip_by_id_and_by_address),
        FAKE_TEST(ec2_describe_elastic_ip_other_address_never_taken_for_it),
        FAKE_TEST(ec2_describe_elastic_ip_wrong_answers_refused),
        FAKE_TEST(ec2_describe_elastic_ip_by_address_without_id_refused),
        FAKE_TEST(ec2_describe_elastic_ip_errors_by_class),
        FAKE_TEST(ec2_describe_elastic_ip_lost_answer_asked_again),
        FAKE_TEST(ec2_find_holders_does_without_managed_resources_if_refused),
        FAKE_TEST(ec2_find_holders_asks_for_each_family_at_once),
        FAKE_TEST(ec2_find_holders_exact_address_only),
        FAKE_TEST(ec2_find_holders_none_has_them),
        FAKE_TEST(ec2_find_holders_primary_of_both_families),
        FAKE_TEST(ec2_find_holders_no_address_asks_nothing),
        FAKE_TEST(ec2_find_holders_wrong_answers_leave_the_result),
        FAKE_TEST(ec2_find_holders_one_family_lost_is_its_error),
        FAKE_TEST(ec2_find_holders_cancelled_tells_so),
        FAKE_TEST(ec2_find_holders_more_than_an_interface_has_refused),
    };

    return cmocka_run_group_tests_name("ec2_addresses", tests, nullptr, nullptr);
}
