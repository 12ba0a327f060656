/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A series of monitors with a scripted resolver and a simulated clock. No query leaves the process.
 */
#include "tests/fake_instance.h"
#include "tests/route53_answers.h"

#include "../record.h"

#include <netdb.h>
#include <resolv.h>

#define NAME      "db.stage.corp.example."
#define ZONE      "corp.example."
#define HIDING    "stage.corp.example."
#define HIDDEN    "more specific zone " HIDING " hides " NAME
#define ADDRESS   "address" /* answers of the resolver; any other text is a zone without the name */
#define SILENCE   "silence"
#define OTHER_VPC "vpc-0fedcba9876543210"
constexpr int MINUTE_MS = 60000;

#define ZONE_IS(is_private, vpc)                                                                   \
    {.url = "/hostedzone/Z1",                                                                      \
     .status = 200,                                                                                \
     .answer = "<GetHostedZoneResponse>" ZONE_OF(                                                  \
         "Z1", ZONE, is_private) "<VPCs><VPC><VPCId>" vpc                                          \
                                 "</VPCId></VPC></VPCs></GetHostedZoneResponse>"}
#define DENIED(times_)                                                                             \
    {.url = "/hostedzone/Z1",                                                                      \
     .status = 403,                                                                                \
     .answer = ERROR("AccessDenied", "no"),                                                        \
     .times = (times_)}

static const char *next_answer;
static unsigned n_queries;

/* Replaces the function of libc. The answer has one record: an A record or an SOA record. */
int
res_nquery(res_state state, const char *name, int class, int type, unsigned char *answer, int size)
{
    static const unsigned char address[] = {0, 1, 0, 1, 0, 0, 0, 10, 0, 4, 10, 0, 9, 9};
    static const unsigned char soa[32] = {0, 6, 0, 1, 0, 0, 3, 132, 0, 22};
    bool has_address = strcmp(next_answer, ADDRESS) == 0;
    int len = NS_HFIXEDSZ;

    assert_true(class == ns_c_in && type == ns_t_a);
    n_queries++;
    if (strcmp(next_answer, SILENCE) == 0) {
        state->res_h_errno = TRY_AGAIN;
        return -1;
    }
    answer[has_address ? 7 : 9] = 1;
    len += dn_comp(has_address ? name : next_answer, answer + len, size - len, nullptr, nullptr);
    memcpy(answer + len, has_address ? address : soa, has_address ? sizeof(address) : sizeof(soa));
    state->res_h_errno = has_address ? 0 : HOST_NOT_FOUND;
    return has_address ? len + (int)sizeof(address) : -1;
}

/* The parameters that differ between the tests. */
static struct {
    const char *resolver;
    bool by_id;
    enum zone_visibility visibility;
} given;

static int
setup(void **state)
{
    given.resolver = "169.254.169.253";
    given.by_id = false;
    given.visibility = ZONE_PRIVATE;
    n_queries = 0;
    return fake_setup(state);
}

/* Run one monitor `after_ms` after the last one. Returns the fault that it reports, or "". */
static const char *
monitor(struct fake *f, uint64_t after_ms, const char *answer)
{
    static const struct route53_set set = {.type = "A"};
    static struct err why;
    OCF_FREE struct record *r = NEW(struct record, 1);
    FAKE_INSTANCE ctx;

    f->mono_ms += after_ms;
    fake_instance_init(f, &ctx, nullptr);
    ctx.params = r;
    r->name = NAME;
    r->interface = FAKE_LINK;
    r->hosted_zone_id = given.by_id ? "Z1" : nullptr;
    r->zone = given.by_id ? nullptr : ZONE;
    r->visibility = (int)given.visibility;
    r->zones[0].of[FAMILY_IPV4] = &set;
    r->wanted[FAMILY_IPV4].n = 1;
    assert_true(addr_parse("10.0.1.10", r->wanted[FAMILY_IPV4].items));
    assert_true(addr_parse(given.resolver, &r->resolver) && route53_id("Z1", r->zones[0].id));
    assert_int_equal(record_parse_names(r, &why), 0);
    next_answer = answer;
    return visibility_monitor(&ctx, &why) ? "" : why.text;
}

#define SCRIPT(f, ...) FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS, __VA_ARGS__)

/* The script is empty, so any request fails the test. The address is not that of this node. */
static void
any_address_or_silence_is_no_fault_and_costs_no_request(void **state)
{
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
    assert_string_equal(monitor(*state, 0, SILENCE), "");
    assert_string_equal(monitor(*state, 20 * MINUTE_MS, SILENCE), "");
}

static void
hiding_zone_is_named_at_once_with_one_request_in_all(void **state)
{
    SCRIPT(*state, ZONE_IS("true", FAKE_VPC));
    given.by_id = true;
    assert_string_equal(monitor(*state, 0, HIDING), HIDDEN);
    assert_string_equal(monitor(*state, 2 * MINUTE_MS, HIDING), HIDDEN);
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
}

static void
hiding_zone_is_named_without_the_permission(void **state)
{
    SCRIPT(*state, DENIED(2));
    for (unsigned i = 0; i < 12; i++) {
        assert_string_equal(monitor(*state, MINUTE_MS / 6, HIDING), HIDDEN);
    }
}

/* Without GetHostedZone, the id does not show whether the zone is private. */
static void
zone_that_cannot_be_read_by_its_id_is_a_warning(void **state)
{
    struct fake_instance_stderr capture;
    const char *fault = nullptr;
    char told[512];

    SCRIPT(*state, DENIED(1));
    given.by_id = true;
    fake_instance_stderr_begin(&capture);
    fault = monitor(*state, 0, HIDING);
    fake_instance_stderr_end(&capture, told, sizeof(told));
    assert_string_equal(fault, "");
    assert_non_null(strstr(told, "(zone " HIDING "); check that IAM allows route53:GetHostedZone"));
}

static void
cached_negative_answer_counts_only_when_it_must_have_expired(void **state)
{
    SCRIPT(*state, ZONE_IS("true", FAKE_VPC), ZONE_IS("true", FAKE_VPC));
    assert_string_equal(monitor(*state, 0, ZONE), "");
    assert_string_equal(monitor(*state, 15 * MINUTE_MS, ZONE), "");
    assert_string_equal(monitor(*state, 2 * MINUTE_MS, ZONE),
                        "resolver 169.254.169.253 has no address for " NAME " (zone " ZONE ")");
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
    assert_string_equal(monitor(*state, 0, ZONE), "");
}

static void
public_zone_is_never_a_fault(void **state)
{
    given.visibility = ZONE_PUBLIC;
    assert_string_equal(monitor(*state, 0, HIDING), "");
    assert_int_equal(n_queries, 0);
    SCRIPT(*state, ZONE_IS("false", ""));
    given.by_id = true;
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
    assert_string_equal(monitor(*state, 0, HIDING), "");
    assert_string_equal(monitor(*state, 20 * MINUTE_MS, ZONE), "");
}

static void
zone_of_another_vpc_counts_only_if_it_has_served_this_vpc(void **state)
{
    SCRIPT(*state, ZONE_IS("true", OTHER_VPC), ZONE_IS("true", OTHER_VPC));
    assert_string_equal(monitor(*state, 0, "example."), "");
    assert_string_equal(monitor(*state, 20 * MINUTE_MS, HIDING), "");
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
    assert_string_equal(monitor(*state, 0, "example."),
                        "private zone is not associated with " FAKE_VPC " (Z1)");
}

static void
resolver_outside_the_vpc_need_not_know_the_zone(void **state)
{
    SCRIPT(*state, ZONE_IS("true", FAKE_VPC));
    assert_string_equal(monitor(*state, 0, ADDRESS), "");
    given.resolver = "192.0.2.53";
    assert_string_equal(monitor(*state, 0, ZONE), "");
    assert_string_equal(monitor(*state, 20 * MINUTE_MS, ZONE), "");
}

static void
new_record_is_not_asked_for_until_the_name_servers_have_it(void **state)
{
    FAKE_INSTANCE start;

    fake_instance_init(*state, &start, nullptr);
    visibility_note_creation(&start);
    assert_string_equal(monitor(*state, MINUTE_MS, ZONE), "");
    assert_int_equal(n_queries, 0);
    assert_string_equal(monitor(*state, MINUTE_MS, ADDRESS), "");
    assert_int_equal(n_queries, 1);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup, fake_teardown)

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        TEST(any_address_or_silence_is_no_fault_and_costs_no_request),
        TEST(hiding_zone_is_named_at_once_with_one_request_in_all),
        TEST(hiding_zone_is_named_without_the_permission),
        TEST(zone_that_cannot_be_read_by_its_id_is_a_warning),
        TEST(cached_negative_answer_counts_only_when_it_must_have_expired),
        TEST(public_zone_is_never_a_fault),
        TEST(zone_of_another_vpc_counts_only_if_it_has_served_this_vpc),
        TEST(resolver_outside_the_vpc_need_not_know_the_zone),
        TEST(new_record_is_not_asked_for_until_the_name_servers_have_it),
    };

    return cmocka_run_group_tests_name("visibility", tests, nullptr, nullptr);
}
