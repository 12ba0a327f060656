/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "aws/endpoint.h"
#include "base/text.h"

/* A comparison of every region with an SDK's rules is in cts/tests/unit/test_endpoints.py. */

constexpr unsigned DUALSTACK = ENDPOINT_DUALSTACK;
constexpr unsigned FIPS = ENDPOINT_FIPS;

static void
endpoint_resolve_known_regions_give_hosts(void **)
{
    static const struct {
        const char *service;
        const char *region;
        unsigned variant;
        const char *host;
        const char *signing_region;
    } cases[] = {
        {"ec2", "ap-northeast-1", 0, "ec2.ap-northeast-1.amazonaws.com", "ap-northeast-1"},
        {"ec2", "ap-northeast-1", DUALSTACK, "ec2.ap-northeast-1.api.aws", "ap-northeast-1"},
        {"ec2", "us-east-1", FIPS, "ec2-fips.us-east-1.amazonaws.com", "us-east-1"},
        {"ec2", "us-east-1", FIPS | DUALSTACK, "ec2-fips.us-east-1.api.aws", "us-east-1"},
        {"ec2", "us-gov-west-1", FIPS, "ec2.us-gov-west-1.amazonaws.com", "us-gov-west-1"},
        {"sts", "cn-north-1", 0, "sts.cn-north-1.amazonaws.com.cn", "cn-north-1"},
        {"sts", "us-isob-east-1", 0, "sts.us-isob-east-1.sc2s.sgov.gov", "us-isob-east-1"},
        {"elasticloadbalancing", "eusc-de-east-1", 0,
         "elasticloadbalancing.eusc-de-east-1.amazonaws.eu", "eusc-de-east-1"},
        {"route53", "ap-northeast-1", 0, "route53.amazonaws.com", "us-east-1"},
        {"route53", "cn-north-1", 0, "route53.amazonaws.com.cn", "cn-northwest-1"},
        {"route53", "us-gov-east-1", 0, "route53.us-gov.amazonaws.com", "us-gov-west-1"},
        {"route53", "us-iso-west-1", 0, "route53.c2s.ic.gov", "us-iso-east-1"},
        {"ec2", "ap-future-9", 0, "ec2.ap-future-9.amazonaws.com", "ap-future-9"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct endpoint found = {.host = ""};
        struct err e = {};

        assert_int_equal(
            endpoint_resolve(cases[i].service, cases[i].region, cases[i].variant, &found, &e), 0);
        assert_string_equal(found.host, cases[i].host);
        assert_string_equal(found.signing_region, cases[i].signing_region);
    }
}

static void
endpoint_resolve_bad_region_refused_untouched(void **)
{
    static const char *const regions[] = {
        "",
        "-",
        "ap-northeast-1-",
        "-ap-northeast-1",
        "ap northeast 1",
        "AP-NORTHEAST-1",
        "ap-northeast-1.example.com",
        "ap-northeast-1/",
        "ap-northeast-1\n",
        "ap-northeast-1#",
        "user@ap-northeast-1",
        "cn-north-1:80",
        "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", /* 40 */
    };

    for (size_t i = 0; i < ARRAY_LEN(regions); i++) {
        struct endpoint found = {.host = "before"};
        struct err e = {};
        char shown[64];

        text_one_line(regions[i], shown, sizeof(shown));
        assert_int_equal(endpoint_resolve("ec2", regions[i], 0, &found, &e), -ERR_PARAM);
        assert_string_equal(found.host, "before");
        assert_non_null(strstr(e.text, shown));
        assert_non_null(strstr(e.text, "are allowed"));
    }
}

static void
endpoint_resolve_longest_region_fits(void **)
{
    struct endpoint found = {.host = ""};
    char longest[ENDPOINT_REGION_MAX] = "cn-";

    memset(longest + 3, 'a', sizeof(longest) - 4);
    assert_int_equal(
        endpoint_resolve("elasticloadbalancing", longest, FIPS | DUALSTACK, &found, nullptr), 0);
    assert_string_equal(found.signing_region, longest);
    assert_non_null(strstr(found.host, ".api.amazonwebservices.com.cn"));
}

static void
endpoint_resolve_oversized_service_is_bug(void **)
{
    struct endpoint found = {.host = "before"};
    char service[200];

    memset(service, 's', sizeof(service) - 1);
    service[sizeof(service) - 1] = '\0';
    assert_int_equal(endpoint_resolve(service, "us-east-1", 0, &found, nullptr), -ERR_BUG);
    assert_string_equal(found.host, "before");
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(endpoint_resolve_known_regions_give_hosts),
        cmocka_unit_test(endpoint_resolve_bad_region_refused_untouched),
        cmocka_unit_test(endpoint_resolve_longest_region_fits),
        cmocka_unit_test(endpoint_resolve_oversized_service_is_bug),
    };

    return cmocka_run_group_tests_name("endpoint", tests, nullptr, nullptr);
}
