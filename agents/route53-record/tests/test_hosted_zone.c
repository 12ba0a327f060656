/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_instance.h"
#include "tests/route53_answers.h"

#include "../record.h"

#define NAME   "corp.example."
#define LISTS  "/hostedzonesbyname"
#define ASKS   "/hostedzone/"
#define LONG   "AAAAAAAAAAAAAAAAAAAAAAAAAA" /* for long ids */
#define OTHERS "vpc-0fedcba9876543210"

#define LISTED(zones)                                                                              \
    {.method = "GET", .url = LISTS, .status = 200, .answer = ZONES(zones, COMPLETE)}
/* A private zone, and the VPC that it is associated with. */
#define IN_VPC(id, vpc)                                                                            \
    {.method = "GET",                                                                              \
     .url = ASKS id,                                                                               \
     .status = 200,                                                                                \
     .answer = "<GetHostedZoneResponse" NS                                                         \
               ">" ZONE_OF(id, NAME, "true") "<VPCs><VPC><VPCId>" vpc                              \
                                             "</VPCId></VPC></VPCs></GetHostedZoneResponse>"}
#define REFUSED(id, status_, code)                                                                 \
    {.method = "GET", .url = ASKS id, .status = (status_), .answer = ERROR(code, "m")}

#define PRIVATE ZONE_OF("Z1", NAME, "true")
#define PUBLIC  ZONE_OF("Z2", NAME, "false")
#define SECOND  ZONE_OF("Z3", NAME, "true")

#define NAMED(visibility_)                                                                         \
    (struct record)                                                                                \
    {                                                                                              \
        .zone = NAME, .visibility = (visibility_)                                                  \
    }

/* Find the zones, and write their ids into `ret`, "Z1 Z2", or the text of the error. */
static int
find(struct fake *f, struct record r, bool refresh, char ret[ERR_TEXT_MAX])
{
    struct err e = {};
    FAKE_INSTANCE ctx;

    r.name = NAME;
    r.interface = FAKE_LINK;
    fake_instance_init(f, &ctx, nullptr);
    ctx.params = &r;
    assert_int_equal(record_parse_names(&r, &e), 0);
    if (hosted_zone_find(&ctx, refresh, &e) < 0) {
        (void)snprintf(ret, ERR_TEXT_MAX, "%s", MESSAGE(&e));
    } else {
        (void)snprintf(ret, ERR_TEXT_MAX, "%s%s%s", r.zones[0].id, r.n_zones > 1 ? " " : "",
                       r.zones[1].id);
    }
    return e.code;
}

static void
assert_finds(struct fake *f, struct record r, const char *expected)
{
    char found[ERR_TEXT_MAX];

    assert_int_equal(find(f, r, false, found), 0);
    assert_string_equal(found, expected);
}

static void
hosted_zone_find_by_id_asks_nobody(void **state)
{
    assert_finds(*state, (struct record){.hosted_zone_id = "Z0123"}, "Z0123");
    assert_finds(*state,
                 (struct record){.hosted_zone_id = "/hostedzone/Z0123", .visibility = ZONE_BOTH},
                 "Z0123");
}

/* The visibility selects between zones of the same name. Each id is requested only once. */
static void
hosted_zone_find_by_visibility_then_from_the_cache(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, LISTED(PUBLIC PRIVATE), LISTED(PUBLIC PRIVATE));
    assert_finds(f, NAMED(ZONE_PUBLIC), "Z2");
    assert_int_equal(f->n_requests, 1);
    assert_finds(f, NAMED(ZONE_BOTH), "Z1 Z2");
    assert_int_equal(f->n_requests, 2);
    assert_finds(f, NAMED(ZONE_BOTH), "Z1 Z2");
    assert_finds(f, NAMED(ZONE_PRIVATE), "Z1");
    assert_finds(f, NAMED(ZONE_PUBLIC), "Z2");
    assert_int_equal(f->n_requests, 2);
}

/* A page may end between the public zone and the private one of the same name. */
static void
hosted_zone_find_on_the_second_page(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f,
                {.url = LISTS,
                 .status = 200,
                 .answer = ZONES(PUBLIC, "<IsTruncated>true</IsTruncated><NextDNSName>" NAME
                                         "</NextDNSName><NextHostedZoneId>Z1</NextHostedZoneId>")},
                {.url = "hostedzoneid=Z1",
                 .status = 200,
                 .answer = ZONES(PRIVATE ZONE_OF("Z9", "corp.example.org.", "true"), COMPLETE)});
    assert_finds(f, NAMED(ZONE_PRIVATE), "Z1");
}

#define SAYS(text)      "zone=\"" NAME "\": " text
#define LONG_PUBLIC(id) ZONE_OF(id LONG, NAME, "false")

static void
hosted_zone_find_none_or_several_says_what_there_is(void **state)
{
    static const struct {
        struct fake_rule answer;
        int visibility;
        const char *says;
    } cases[] = {
        {LISTED(""), ZONE_PRIVATE,
         SAYS("this account has no private zone of this name; check zone, then role_arn")},
        {LISTED(ZONE_OF("Z9", "a." NAME, "false")), ZONE_PUBLIC,
         SAYS("this account has no public zone of this name; check zone, then role_arn")},
        {LISTED(PUBLIC), ZONE_PRIVATE,
         SAYS(
             "there is no private zone of this name, only a public one (Z2); set zone_visibility")},
        {LISTED(PRIVATE SECOND), ZONE_PUBLIC,
         SAYS("there is no public zone of this name, only a private one (Z1, Z3); set "
              "zone_visibility")},
        {LISTED(PRIVATE), ZONE_BOTH,
         SAYS(
             "there is no public zone of this name, only a private one (Z1); set zone_visibility")},
        {LISTED(PUBLIC ZONE_OF("Z4", NAME, "false")), ZONE_PUBLIC,
         SAYS("2 public zones have this name (Z2, Z4); set hosted_zone_id")},
        {LISTED(LONG_PUBLIC("Z1") LONG_PUBLIC("Z2") LONG_PUBLIC("Z3") LONG_PUBLIC("Z4")
                    LONG_PUBLIC("Z5") LONG_PUBLIC("Z6")),
         ZONE_PUBLIC,
         SAYS("6 public zones have this name (Z1" LONG ", Z2" LONG ", Z3" LONG ", Z4" LONG
              ", Z5" LONG "); set hosted_zone_id")},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char said[ERR_TEXT_MAX];

        fake_script(f, &cases[i].answer, 1);
        assert_int_equal(find(f, NAMED(cases[i].visibility), false, said), -ERR_PARAM_LOCAL);
        assert_string_equal(said, cases[i].says);
    }
}

/* Of several private zones, the one associated with the node's VPC is selected. */
static void
hosted_zone_find_private_one_by_its_vpc(void **state)
{
#define AMBIGUOUS SAYS("2 private zones have this name (Z1, Z3); set hosted_zone_id")
    static const struct {
        struct fake_rule answers[2];
        int rc;
        const char *says;
    } cases[] = {
        {{IN_VPC("Z1", FAKE_VPC), IN_VPC("Z3", OTHERS)}, 0, "Z1"},
        {{IN_VPC("Z1", OTHERS), IN_VPC("Z3", FAKE_VPC)}, 0, "Z3"},
        {{IN_VPC("Z1", OTHERS), IN_VPC("Z3", OTHERS)}, -ERR_PARAM_LOCAL, AMBIGUOUS},
        {{IN_VPC("Z1", FAKE_VPC "0"), IN_VPC("Z3", OTHERS)}, -ERR_PARAM_LOCAL, AMBIGUOUS},
        {{IN_VPC("Z1", FAKE_VPC), IN_VPC("Z3", FAKE_VPC)}, -ERR_PARAM_LOCAL, AMBIGUOUS},
        {{IN_VPC("Z1", FAKE_VPC), REFUSED("Z3", 403, "AccessDenied")}, -ERR_DENIED, nullptr},
        {{IN_VPC("Z1", OTHERS), REFUSED("Z3", 404, "NoSuchHostedZone")}, -ERR_NOT_FOUND, nullptr},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, IMDS_GIVES_TOKEN, IMDS_GIVES_IDS);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        bool is_cached = i > 0 && cases[i - 1].rc == 0; /* a failure caches nothing */
        char said[ERR_TEXT_MAX];

        FAKE_SCRIPT(f, LISTED(PRIVATE PUBLIC SECOND));
        fake_script(f, cases[i].answers, 2);
        assert_int_equal(find(f, NAMED(ZONE_PRIVATE), is_cached, said), cases[i].rc);
        assert_true(cases[i].says == nullptr || strcmp(said, cases[i].says) == 0);
    }
}

static void
hosted_zone_find_error_of_aws_is_told(void **state)
{
    struct fake *f = *state;
    char said[ERR_TEXT_MAX];

    FAKE_SCRIPT(f, {.url = LISTS, .status = 403, .answer = ERROR("AccessDenied", "no")},
                {.url = LISTS, .times = FAKE_ALWAYS, .error = ERR_CONNECT});
    assert_int_equal(find(f, NAMED(ZONE_PRIVATE), false, said), -ERR_DENIED);
    assert_int_equal(find(f, NAMED(ZONE_PRIVATE), false, said), -ERR_CONNECT);
}

static void
hosted_zone_find_refreshes_ids_of_a_name(void **state)
{
    struct fake *f = *state;
    char said[ERR_TEXT_MAX];

    FAKE_SCRIPT(f, LISTED(PUBLIC PRIVATE),
                LISTED(ZONE_OF("Z7", NAME, "true") ZONE_OF("Z8", NAME, "false")));
    assert_finds(f, NAMED(ZONE_BOTH), "Z1 Z2");
    assert_int_equal(find(f, (struct record){.hosted_zone_id = "Z1"}, true, said), 0);
    assert_finds(f, NAMED(ZONE_BOTH), "Z1 Z2");
    assert_int_equal(find(f, NAMED(ZONE_BOTH), true, said), 0);
    assert_finds(f, NAMED(ZONE_BOTH), "Z7 Z8");
}

/* Zones that were cached for one account are not used for another. */
static void
hosted_zone_find_remembers_by_account(void **state)
{
    static const struct aws_params accounts[] = {
        {.client.profile = nullptr},
        {.client.role_arn = {.items = {{.arn = "arn:aws:iam::1:role/r"}}, .n = 1}},
        {.client.role_arn = {.items = {{.region = "eu-west-1", .arn = "arn:aws:iam::1:role/r"}},
                             .n = 1}},
        {.client.profile = "other"},
        {.client.credentials_file = "/other"},
        {.client.endpoint_url = "https://aws.test"},
    };
    struct fake *f = *state;

    FAKE_SCRIPT(f, LISTED(ZONE_OF("Z0", NAME, "true")), LISTED(ZONE_OF("Z1", NAME, "true")),
                LISTED(ZONE_OF("Z2", NAME, "true")), LISTED(ZONE_OF("Z3", NAME, "true")),
                LISTED(ZONE_OF("Z4", NAME, "true")), LISTED(ZONE_OF("Z5", NAME, "true")));
    for (size_t i = 0; i < 2 * ARRAY_LEN(accounts); i++) {
        size_t k = i % ARRAY_LEN(accounts);
        char id[] = {'Z', (char)('0' + k), '\0'};

        assert_finds(f, (struct record){.zone = NAME, .aws = accounts[k]}, id);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(hosted_zone_find_by_id_asks_nobody),
        FAKE_TEST(hosted_zone_find_by_visibility_then_from_the_cache),
        FAKE_TEST(hosted_zone_find_on_the_second_page),
        FAKE_TEST(hosted_zone_find_none_or_several_says_what_there_is),
        FAKE_TEST(hosted_zone_find_private_one_by_its_vpc),
        FAKE_TEST(hosted_zone_find_error_of_aws_is_told),
        FAKE_TEST(hosted_zone_find_refreshes_ids_of_a_name),
        FAKE_TEST(hosted_zone_find_remembers_by_account),
    };

    return cmocka_run_group_tests_name("hosted_zone", tests, nullptr, nullptr);
}
