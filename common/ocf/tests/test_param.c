/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "ocf/aws_params.h"

struct params {
    const char *string;
    const char *name;
    const char *url;
    bool boolean;
    uint64_t duration;
    uint16_t port;
    struct addr address;
    char id[AWS_ID_MAX];
    struct param_addresses addresses;
    struct param_addresses optional;
    struct param_addresses cidrs;
    struct param_ids ids;
    struct param_ids regions;
    struct aws_roles roles;
    int choice;
};

#define ROW(name_, type_, member, ...)                                                             \
    {.name = (name_), .type = (type_), .offset = offsetof(struct params, member), __VA_ARGS__}

enum {
    STRING,
    NAME,
    URL,
    BOOLEAN,
    DURATION,
    PORT,
    ADDRESS,
    ADDRESS4,
    ID_ONE,
    ADDRESSES,
    OPTIONAL,
    CIDRS,
    IDS,
    REGIONS,
    ROLES,
    CHOICE
};

static const struct param rows[] = {
    [STRING] = ROW("string", PARAM_STRING, string, .max = 8),
    [NAME] = ROW("name", PARAM_STRING, name, .flags = PARAM_REQUIRED),
    [URL] = ROW("endpoint_url", PARAM_URL, url, .flags = 0),
    [BOOLEAN] = ROW("boolean", PARAM_BOOLEAN, boolean, .default_text = "true"),
    [DURATION] = ROW("api_timeout", PARAM_DURATION, duration, .default_text = "5s", .min = 100,
                     .max = 60000),
    [PORT] = ROW("port", PARAM_PORT, port, .default_text = "80"),
    [ADDRESS] = ROW("bind", PARAM_ADDRESS, address, .flags = 0),
    [ADDRESS4] = ROW("public_ip", PARAM_ADDRESS, address, .allowed = "IPv4"),
    [ID_ONE] = ROW("allocation_id", PARAM_ID, id, .allowed = "eipalloc"),
    [ADDRESSES] = ROW("ip", PARAM_ADDRESSES, addresses, .flags = PARAM_REQUIRED,
                      .shortdesc = {"Virtual IP addresses", ""}),
    [OPTIONAL] = ROW("more", PARAM_ADDRESSES, optional, .flags = 0),
    [CIDRS] = ROW("cidr_routes", PARAM_CIDRS, cidrs, .flags = 0),
    [IDS] = ROW("route_tables", PARAM_IDS, ids, .allowed = "rtb"),
    [REGIONS] = ROW("regions", PARAM_REGIONS, regions, .flags = 0),
    [ROLES] = ROW("role_arn", PARAM_ROLES, roles, .flags = 0),
    [CHOICE] = ROW("on_unknown", PARAM_CHOICE, choice, .allowed = "degraded|ok|fail"),
    {},
};

static const struct param_table tables[] = {{rows, 0}, {}};

static int
set(int row, const char *value, struct params *p, struct err *e)
{
    *p = (struct params){.choice = -1};
    return param_set(&rows[row], value, p, e);
}

#define LONG_64  "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx"
#define ADDR     "IPv4 or IPv6 addresses like 10.1.0.10, without a prefix length"
#define HOST     "a single address, without a prefix or with /32 or /128"
#define CIDR     "networks like 192.168.0.0/24 or 2001:db8::/64, without host bits"
#define ID       "ids like rtb-0123456789abcdef0, at most 200"
#define BASE_URL "http://HOST[:PORT][/PATH] or https://..."
#define TIME     "a duration from 100ms to 60s, like 5s or 500ms"

static void
param_set_bad_values_exact_message(void **)
{
    static const struct {
        int row;
        const char *value;
        const char *shown; /* NULL: the value */
        const char *allowed;
    } cases[] = {
        {STRING, "123456789", nullptr, "a text of at most 8 characters"},
        {STRING, "a\nb", "a b", "a text without control characters"},
        {STRING, "a\x7f", "a ", "a text without control characters"},
        {NAME, "", nullptr, "a non-empty text"},
        {URL, "ec2.example.com", nullptr, BASE_URL},
        {URL, "ftp://host", nullptr, BASE_URL},
        {URL, "https://", nullptr, BASE_URL},
        {URL, "https://host/?x", nullptr, BASE_URL},
        {URL, "https://host/#x", nullptr, BASE_URL},
        {URL, "https://user@host", "...@host", BASE_URL},
        {URL, "http://user:secret@proxy:3128", "...@proxy:3128", BASE_URL},
        {URL, "user:se@cret@proxy", "...@proxy", BASE_URL},
        {URL, "https://ho st", nullptr, BASE_URL},
        {URL, "HTTPS//host", nullptr, BASE_URL},
        {BOOLEAN, "maybe", nullptr, "true or false"},
        {BOOLEAN, "", nullptr, "true or false"},
        {BOOLEAN, "2", nullptr, "true or false"},
        {BOOLEAN, "true ", nullptr, "true or false"},
        {DURATION, "-1", nullptr, TIME},
        {DURATION, "", nullptr, TIME},
        {DURATION, "5x", nullptr, TIME},
        {DURATION, "5 s s", nullptr, TIME},
        {DURATION, " 5", nullptr, TIME},
        {DURATION, "1.5s", nullptr, TIME},
        {DURATION, "99ms", nullptr, TIME},
        {DURATION, "0", nullptr, TIME},
        {DURATION, "61s", nullptr, TIME},
        {DURATION, "60001ms", nullptr, TIME},
        {DURATION, "18446744073709551616", nullptr, TIME},
        {DURATION, "s", nullptr, TIME},
        {PORT, "0", nullptr, "a port number from 1 to 65535"},
        {PORT, "65536", nullptr, "a port number from 1 to 65535"},
        {PORT, "80 ", nullptr, "a port number from 1 to 65535"},
        {PORT, "-80", nullptr, "a port number from 1 to 65535"},
        {PORT, "0x50", nullptr, "a port number from 1 to 65535"},
        {PORT, "http", nullptr, "a port number from 1 to 65535"},
        {PORT, "99999999999999999999", nullptr, "a port number from 1 to 65535"},
        {ADDRESS, "", nullptr, "one IPv4 or IPv6 address like 10.1.0.10"},
        {ADDRESS, "10.1.0.10/24", nullptr, HOST},
        {ADDRESS, "10.1.0.10/128", nullptr, HOST},
        {ADDRESSES, "10.1.0.0/24", nullptr, HOST},
        {ADDRESSES, "2001:db8::/32", nullptr, HOST},
        {ADDRESSES, "10.1.0.10/", nullptr, HOST},
        {ADDRESSES, "10.1.0.10 10.1.0.10/32", nullptr, "a list with each item only once"},
        {IDS, "rtb-0123456789abcdef0,rtb-0123456789abcdef1,rtb-x", "rtb-x", ID},
        {IDS, "arn:aws:ec2:us-east-1:1:vpc/vpc-01234567", nullptr, ID},
        {IDS, "arn:aws:s3:::bucket/rtb-01234567", nullptr, ID},
        {ADDRESS, "10.1.0.10 10.1.0.11", nullptr, "one IPv4 or IPv6 address like 10.1.0.10"},
        {ADDRESS4, "2001:db8::1", nullptr, "one IPv4 address like 10.1.0.10"},
        {ID_ONE, "", nullptr, "one id like eipalloc-0123456789abcdef0"},
        {ID_ONE, "eipassoc-0123456789abcdef0", nullptr, "one id like eipalloc-0123456789abcdef0"},
        {ID_ONE, "eipalloc-01234567,", nullptr, "one id like eipalloc-0123456789abcdef0"},
        {ID_ONE, "eipalloc-0123456789abcdef00123456789abcdef0", nullptr,
         "one id like eipalloc-0123456789abcdef0"},
        {ADDRESSES, "", nullptr, ADDR},
        {ADDRESSES, " , ", nullptr, ADDR},
        {ADDRESSES, "10.1.0", nullptr, ADDR},
        {ADDRESSES, "10.1.0.10/24", nullptr, HOST},
        {ADDRESSES, "10.1.0.256", nullptr, ADDR},
        {ADDRESSES, "10.1.0.010", nullptr, ADDR},
        {ADDRESSES, "10.1.0.10;10.1.0.11", nullptr, ADDR},
        {ADDRESSES, "10.1.0.10 10.1.0.x", nullptr, ADDR},
        {ADDRESSES, "fe80::1%eth0", nullptr, ADDR},
        {ADDRESSES, LONG_64, "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx", ADDR},
        {ADDRESSES, "10.1.0.10 10.1.0.10", nullptr, "a list with each item only once"},
        {ADDRESSES, "2001:db8::1 2001:DB8:0::1", nullptr, "a list with each item only once"},
        {CIDRS, "192.168.0.0", nullptr, CIDR},
        {CIDRS, "192.168.0.1/24", nullptr, CIDR},
        {CIDRS, "192.168.0.0/33", nullptr, CIDR},
        {CIDRS, "192.168.0.0/24 192.168.0.0/24", nullptr, "a list with each item only once"},
        {IDS, "rtb-xyz", nullptr, ID},
        {IDS, "rtb-0123456789abcdef", nullptr, ID},   /* 16 digits */
        {IDS, "rtb-0123456789abcdef01", nullptr, ID}, /* 18 digits */
        {IDS, "eni-0123456789abcdef0", nullptr, ID},
        {IDS, "rtb-0123456789ABCDEF0", nullptr, ID},
        {IDS, "rtb", nullptr, ID},
        {IDS, LONG_64, "xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx", ID},
        {IDS, "rtb-01234567 rtb-01234567", nullptr, "a list with each item only once"},
        {CHOICE, "maybe", nullptr, "degraded, ok or fail"},
        {CHOICE, "", nullptr, "degraded, ok or fail"},
        {CHOICE, "degrade", nullptr, "degraded, ok or fail"},
        {CHOICE, "degraded|ok", nullptr, "degraded, ok or fail"},
        {CHOICE, "okay", nullptr, "degraded, ok or fail"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct params untouched = {.choice = -1};
        struct params p;
        struct err e = {};
        char expected[ERR_TEXT_MAX];

        (void)snprintf(
            expected, sizeof(expected), "%s=\"%s\": allowed is %s", rows[cases[i].row].name,
            cases[i].shown == nullptr ? cases[i].value : cases[i].shown, cases[i].allowed);
        assert_int_equal(set(cases[i].row, cases[i].value, &p, &e), -ERR_PARAM);
        assert_string_equal(e.text, expected);
        assert_int_equal(e.code, -ERR_PARAM);
        assert_memory_equal(&p, &untouched, offsetof(struct params, addresses));
        assert_int_equal(p.addresses.n + p.cidrs.n + p.ids.n, 0);
        assert_int_equal(p.choice, -1);
    }
}

static void
param_set_shows_whole_characters(void **)
{
    struct params p;
    struct err e = {};

    assert_int_equal(set(ADDRESSES, "10.1\u30020.10", &p, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "=\"10.1<U+3002>0.10\": allowed is "));
    /* At most 60 characters are shown, and no escape sequence is cut. */
    assert_int_equal(set(ADDRESSES, "x\u3042\u3042\u3042\u3042\u3042\u3042\u3042\u3042", &p, &e),
                     -ERR_PARAM);
    assert_non_null(
        strstr(e.text, "=\"x<U+3042><U+3042><U+3042><U+3042><U+3042><U+3042><U+3042>\": "));
}

static void
param_set_booleans(void **)
{
    static const struct {
        const char *value;
        bool expected;
    } cases[] = {{"true", true}, {"yes", true}, {"on", true},     {"y", true},   {"1", true},
                 {"TRUE", true}, {"Yes", true}, {"false", false}, {"no", false}, {"off", false},
                 {"n", false},   {"0", false},  {"FALSE", false}};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct params p = {.boolean = !cases[i].expected};

        assert_int_equal(param_set(&rows[BOOLEAN], cases[i].value, &p, nullptr), 0);
        assert_int_equal(p.boolean, cases[i].expected);
    }
}

static void
parse_duration_units_in_ms(void **)
{
    static const struct {
        const char *text;
        uint64_t ms;
    } cases[] = {
        {"0", 0},           {"10", 10000},
        {"10s", 10000},     {"10sec", 10000},
        {"500ms", 500},     {"500msec", 500},
        {"2m", 120000},     {"2min", 120000},
        {"1h", 3600000},    {"1hr", 3600000},
        {"30S", 30000},     {"30 s", 30000},
        {"2  Min", 120000}, {"5MS", 5},
        {"007", 7000},      {"18446744073709551ms", 18446744073709551},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        uint64_t ms = 1;

        assert_true(parse_duration(cases[i].text, &ms));
        assert_int_equal(ms, cases[i].ms);
    }
}

static void
parse_duration_overflow_refused_untouched(void **)
{
    static const char *const texts[] = {"18446744073709551615",
                                        "18446744073709551615h",
                                        "5124095576031h",
                                        "99999999999999999999ms",
                                        "-0",
                                        "+1",
                                        "1 S ",
                                        "1d",
                                        "1 ",
                                        "1s1s"};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        uint64_t ms = 42;

        assert_false(parse_duration(texts[i], &ms));
        assert_int_equal(ms, 42);
    }
}

static void
param_set_good_values_fill_the_struct(void **)
{
    struct params p;
    char text[ADDR_TEXT_MAX];

    assert_int_equal(set(STRING, "12345678", &p, nullptr), 0);
    assert_string_equal(p.string, "12345678");
    assert_int_equal(set(STRING, "\xe6\x9d\xb1", &p, nullptr), 0);
    assert_int_equal(set(URL, "https://{service}.example.com:8443/{region}", &p, nullptr), 0);
    assert_int_equal(set(URL, "http://[fd00:ec2::254]", &p, nullptr), 0);
    assert_int_equal(set(DURATION, "100ms", &p, nullptr), 0);
    assert_int_equal(p.duration, 100);
    assert_int_equal(set(DURATION, "1min", &p, nullptr), 0);
    assert_int_equal(p.duration, 60000);
    assert_int_equal(set(PORT, "65535", &p, nullptr), 0);
    assert_int_equal(p.port, 65535);
    assert_int_equal(set(CHOICE, "fail", &p, nullptr), 0);
    assert_int_equal(p.choice, ON_UNKNOWN_FAIL);
    assert_int_equal(set(CHOICE, "degraded", &p, nullptr), 0);
    assert_int_equal(p.choice, ON_UNKNOWN_DEGRADED);
    assert_int_equal(set(ADDRESSES, "10.1.0.10,10.1.0.1\t2001:db8::1\n", &p, nullptr), 0);
    assert_int_equal(p.addresses.n, 3);
    assert_string_equal(addr_cidr_text(&p.addresses.items[2], text), "2001:db8::1/128");
    assert_int_equal(set(OPTIONAL, "", &p, nullptr), 0);
    assert_int_equal(p.optional.n, 0);
    assert_int_equal(set(CIDRS, "192.168.0.0/24 192.168.0.0/25 0.0.0.0/0", &p, nullptr), 0);
    assert_int_equal(p.cidrs.n, 3);
    assert_int_equal(set(IDS, "rtb-01234567, rtb-0123456789abcdef0", &p, nullptr), 0);
    assert_int_equal(p.ids.n, 2);
    assert_string_equal(p.ids.items[1], "rtb-0123456789abcdef0");
    assert_int_equal(set(IDS, "", &p, nullptr), 0);
    assert_int_equal(p.ids.n, 0);
    assert_int_equal(set(REGIONS, "ap-northeast-1,us-gov-west-1 eusc-de-east-1", &p, nullptr), 0);
    assert_int_equal(p.regions.n, 3);
    assert_string_equal(p.regions.items[1], "us-gov-west-1");
}

static void
param_set_lists_at_and_over_their_limit(void **)
{
    OCF_BUF struct buf addresses = BUF_INIT(65536);
    OCF_BUF struct buf ids = BUF_INIT(65536);
    struct params p;
    struct err e = {};

    for (int i = 0; i < PARAM_LIST_MAX; i++) {
        assert_int_equal(buf_addf(&addresses, "10.1.0.%d ", i), 0);
    }
    assert_int_equal(set(ADDRESSES, buf_str(&addresses), &p, &e), 0);
    assert_int_equal(p.addresses.n, PARAM_LIST_MAX);
    assert_int_equal(buf_adds(&addresses, "10.2.0.1"), 0);
    assert_int_equal(set(ADDRESSES, buf_str(&addresses), &p, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "allowed is a list of at most 32 addresses"));
    for (int i = 0; i < PARAM_IDS_MAX; i++) {
        assert_int_equal(buf_addf(&ids, "rtb-%08x ", (unsigned)i), 0);
    }
    assert_int_equal(set(IDS, buf_str(&ids), &p, &e), 0);
    assert_int_equal(p.ids.n, PARAM_IDS_MAX);
    assert_int_equal(buf_adds(&ids, "rtb-ffffffff"), 0);
    assert_int_equal(set(IDS, buf_str(&ids), &p, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, ID));
}

static void
param_set_bad_regions_exact_message(void **)
{
    static const char *const bad[] = {
        "tokyo",
        "ap-northeast-1a",
        "ap-northeast",
        "ap-1",
        "AP-northeast-1",
        "ap--1",
        "-ap-northeast-1",
        "ap-northeast-1-",
        "ap-northeast-1 osaka",
        "ap-northeastnortheastnortheast-1", /* one letter too long */
        "ap-northeastnortheastnortheastnortheastnortheast-1",
    };
    char text[ERR_TEXT_MAX];
    struct params p;
    struct err e = {};

    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        (void)snprintf(text, sizeof(text),
                       "regions=\"%s\": allowed is region names like ap-northeast-1", bad[i]);
        assert_int_equal(set(REGIONS, bad[i], &p, &e), -ERR_PARAM);
        assert_string_equal(e.text, text);
        assert_int_equal(p.regions.n, 0);
    }
    assert_int_equal(set(REGIONS, "ap-northeast-1 ap-northeast-1", &p, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "allowed is a list with each item only once"));
}

#define ROLE(name) "arn:aws:iam::123456789012:role/" name

static void
param_set_roles_of_regions(void **)
{
    static const struct {
        const char *value;
        const char *tokyo;
        const char *osaka;
    } cases[] = {
        {"", nullptr, nullptr},
        {ROLE("all"), ROLE("all"), ROLE("all")},
        {"ap-northeast-1=" ROLE("a"), ROLE("a"), nullptr},
        {"ap-northeast-1=" ROLE("a") ", ap-northeast-3=" ROLE("b"), ROLE("a"), ROLE("b")},
        {"ap-northeast-1=" ROLE("a") "\n" ROLE("c"), ROLE("a"), ROLE("c")},
        {ROLE("c") ",ap-northeast-3=" ROLE("b"), ROLE("c"), ROLE("b")},
        {"arn:aws-us-gov:iam::123456789012:role/p/q/a=b+@._-c",
         "arn:aws-us-gov:iam::123456789012:"
         "role/p/q/a=b+@._-c",
         "arn:aws-us-gov:iam::123456789012:role/p/q/a=b+@._-c"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *const expected[] = {cases[i].tokyo, cases[i].osaka};
        static const char *const regions[] = {"ap-northeast-1", "ap-northeast-3"};
        struct params p;

        print_message("  %s\n", cases[i].value);
        assert_int_equal(set(ROLES, cases[i].value, &p, nullptr), 0);
        for (size_t k = 0; k < 2; k++) {
            const char *found = aws_role_of(&p.roles, regions[k]);

            assert_int_equal(found == nullptr, expected[k] == nullptr);
            assert_true(found == nullptr || strcmp(found, expected[k]) == 0);
        }
    }
}

#define FORM "ARN or REGION=ARN, like arn:aws:iam::123456789012:role/NAME"

/* The message shows only the invalid item of the list. */
static void
param_set_bad_roles_exact_message(void **)
{
    static const struct {
        const char *value;
        const char *shown;
        const char *allowed;
    } cases[] = {
        {"my-role", "my-role", FORM},
        {ROLE("") "x arn:aws:iam::12345:role/x", "arn:aws:iam::12345:role/x", FORM},
        {"arn:aws:iam::1234567890123:role/x", "arn:aws:iam::1234567890123:role/x", FORM},
        {"arn:aws:iam::123456789012:user/x", "arn:aws:iam::123456789012:user/x", FORM},
        {"arn:gcp:iam::123456789012:role/x", "arn:gcp:iam::123456789012:role/x", FORM},
        {"arn:aws:sts::123456789012:role/x", "arn:aws:sts::123456789012:role/x", FORM},
        {ROLE(""), ROLE(""), FORM},
        {ROLE("path/"), ROLE("path/"), FORM},
        {ROLE("r\xc3\xb6le"), ROLE("r<U+00F6>le"), FORM},
        {"tokyo=" ROLE("x"), "tokyo=" ROLE("x"), FORM},
        {"=" ROLE("x"), "=" ROLE("x"), FORM},
        {"ap-northeast-1=", "ap-northeast-1=", FORM},
        {"ap-northeast-1", "ap-northeast-1", FORM},
        {"ap-northeastnortheastnortheastnortheastnorth-1=x",
         "ap-northeastnortheastnortheastnortheastnorth-1=x", FORM},
        {"ap-northeast-1=" ROLE("a") " ap-northeast-1=" ROLE("a"), "ap-northeast-1=" ROLE("a"),
         "only one role for each region"},
        {ROLE("a") " " ROLE("b"), ROLE("b"), "only one ARN without a region"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char text[ERR_TEXT_MAX];
        struct err e = {};
        struct params p;

        (void)snprintf(text, sizeof(text), "role_arn=\"%s\": allowed is %s", cases[i].shown,
                       cases[i].allowed);
        assert_int_equal(set(ROLES, cases[i].value, &p, &e), -ERR_PARAM);
        assert_string_equal(e.text, text);
        assert_int_equal(p.roles.n, 0);
    }
}

static void
param_set_roles_bounded_in_number_and_length(void **)
{
    char list[AWS_ROLES_MAX * 80 + 80] = "";
    char arn[AWS_ARN_MAX + 64];
    size_t len = 0;
    struct params p;

    for (unsigned i = 0; i < AWS_ROLES_MAX; i++) {
        len +=
            (size_t)snprintf(list + len, sizeof(list) - len, "us-east-%u=" ROLE("r%u") " ", i, i);
    }
    assert_int_equal(set(ROLES, list, &p, nullptr), 0);
    assert_int_equal(p.roles.n, AWS_ROLES_MAX);
    assert_string_equal(aws_role_of(&p.roles, "us-east-39"), ROLE("r39"));
    (void)snprintf(list + len, sizeof(list) - len, ROLE("one-more"));
    assert_int_equal(set(ROLES, list, &p, nullptr), -ERR_PARAM);
    for (size_t size = AWS_ARN_MAX; size <= sizeof(arn); size += 32) {
        memset(arn, 'x', sizeof(arn));
        memcpy(arn, ROLE(""), strlen(ROLE("")));
        arn[size - 1] = '\0';
        assert_int_equal(set(ROLES, arn, &p, nullptr), size == AWS_ARN_MAX ? 0 : -ERR_PARAM);
    }
}

static void
param_load_defaults_and_environment(void **)
{
    struct params p = {.string = nullptr};
    struct err e = {};

    fake_env("OCF_RESKEY_ip", "10.1.0.10");
    fake_env("OCF_RESKEY_name", "n");
    fake_env("OCF_RESKEY_port", ""); /* an empty value counts as not set */
    fake_env("OCF_RESKEY_on_unknown", "ok");
    assert_int_equal(param_load(tables, &p, &e), 0);
    assert_int_equal(p.addresses.n, 1);
    assert_int_equal(p.port, 80);
    assert_int_equal(p.duration, 5000);
    assert_true(p.boolean);
    assert_int_equal(p.choice, ON_UNKNOWN_OK);
    assert_null(p.string);
    assert_null(p.url);
}

/* Values with characters from web pages, mails and Japanese input methods. */
static void
param_tidy_environment_takes_what_was_meant(void **)
{
    static const struct {
        const char *name;
        const char *value;
        const char *expected;
    } cases[] = {
        {"ip", " 10.1.0.10\n", "10.1.0.10"},
        {"ip", "10.1.0.10\u3000", "10.1.0.10"},
        {"ip", "\ufeff\u00a010.1.0.10\u200b \t", "10.1.0.10"},
        {"ip", "\uff11\uff10.1\uff0e0.\uff11\uff10", "10.1.0.10"},
        {"ip", "10.1.0.10\uff0c\u300010.1.0.11", "10.1.0.10, 10.1.0.11"},
        {"ip", "10.1.0.10\u3002", "10.1.0.10\u3002"},
        {"ip", "\uff5e\uff5f", "~\uff5f"},
        {"ip", "\xef\xbc", "\xef\xbc"},
        {"ip", " \u3000", ""},
        {"ip", "", ""},
        {"ip", "10.1.\u200b0.10", "10.1.\u200b0.10"},
        {"name", "\u3000\uff44\uff42 x ", "\uff44\uff42 x"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        char name[32];

        (void)snprintf(name, sizeof(name), PARAM_PREFIX "%s", cases[i].name);
        assert_int_equal(setenv(name, cases[i].value, 1), 0);
        param_tidy_environment(tables);
        assert_string_equal(getenv(name), cases[i].expected);
        (void)unsetenv(name);
    }
    param_tidy_environment(tables);
    assert_null(getenv(PARAM_PREFIX "ip"));
}

static void
param_tidy_environment_converts_names_of_regions_and_interfaces(void **)
{
    static const struct param_table shared[] = {
        {aws_params_rows, 0}, {aws_params_interface_rows, 0}, {}};

    assert_int_equal(setenv(PARAM_PREFIX "region", "\uff41\uff50\uff0dnortheast\uff0d\uff11", 1),
                     0);
    assert_int_equal(setenv(PARAM_PREFIX "interface", "\u3000\uff45\uff54\uff48\uff11\u00a0", 1),
                     0);
    assert_int_equal(setenv(PARAM_PREFIX "profile", "\uff41", 1), 0);
    param_tidy_environment(shared);
    assert_string_equal(getenv(PARAM_PREFIX "region"), "ap-northeast-1");
    assert_string_equal(getenv(PARAM_PREFIX "interface"), "eth1");
    assert_string_equal(getenv(PARAM_PREFIX "profile"), "\uff41"); /* any text may be a profile */
    (void)unsetenv(PARAM_PREFIX "region");
    (void)unsetenv(PARAM_PREFIX "interface");
    (void)unsetenv(PARAM_PREFIX "profile");
}

static void
param_load_required_missing_or_empty_refused(void **)
{
    struct params p = {.string = nullptr};
    struct err e = {};

    fake_env("OCF_RESKEY_name", "n");
    assert_int_equal(param_load(tables, &p, &e), -ERR_PARAM);
    assert_string_equal(e.text, "ip is not set, but required: Virtual IP addresses");
    fake_env("OCF_RESKEY_ip", "");
    assert_int_equal(param_load(tables, &p, &e), -ERR_PARAM);
    assert_string_equal(e.text, "ip=\"\": allowed is " ADDR);
}

static void
param_load_tells_the_first_and_sets_the_rest(void **)
{
    struct params p = {.string = nullptr};
    struct err e = {};

    fake_env("OCF_RESKEY_name", "n");
    fake_env("OCF_RESKEY_api_timeout", "-1");
    fake_env("OCF_RESKEY_port", "http");
    fake_env("OCF_RESKEY_ip", "10.1.0.10");
    assert_int_equal(param_load(tables, &p, &e), -ERR_PARAM);
    assert_non_null(strstr(e.text, "api_timeout=\"-1\""));
    assert_int_equal(p.addresses.n, 1); /* a stop needs it */
    assert_int_equal(p.port, 80);       /* the default */
}

static void
param_load_wrong_value_leaves_the_default(void **)
{
    const struct param_table shared[] = {{aws_params_rows, 0}, {aws_params_drift_rows, 0}, {}};
    struct aws_params p = {.client.region = nullptr};

    fake_env("OCF_RESKEY_api_timeout", "soon");
    fake_env("OCF_RESKEY_on_drift", "pray");
    assert_int_equal(param_load(shared, &p, &(struct err){}), -ERR_PARAM);
    assert_int_equal(p.client.api_timeout_ms, 5000);
    assert_int_equal(p.on_drift, ON_DRIFT_AUTO);
}

static void
param_load_several_tables_each_at_its_base(void **)
{
    struct two {
        char before[3];
        struct params own;
        struct aws_params aws;
    } p = {.before = ""};
    const struct param_table both[] = {{rows, offsetof(struct two, own)},
                                       {aws_params_rows, offsetof(struct two, aws)},
                                       {aws_params_drift_rows, offsetof(struct two, aws)},
                                       {}};

    fake_env("OCF_RESKEY_name", "n");
    fake_env("OCF_RESKEY_ip", "10.1.0.10");
    fake_env("OCF_RESKEY_region", "eu-west-1");
    fake_env("OCF_RESKEY_on_drift", "repair");
    assert_int_equal(param_load(both, &p, &(struct err){}), 0);
    assert_int_equal(p.own.addresses.n, 1);
    assert_string_equal(p.aws.client.region, "eu-west-1");
    assert_int_equal(p.aws.client.api_timeout_ms, 5000);
    assert_int_equal(p.aws.on_drift, ON_DRIFT_REPAIR);
    assert_null(p.aws.client.proxy);
}

static void
param_nearest_of_unknown_names(void **)
{
    static const struct {
        const char *unknown;
        const char *nearest;
    } cases[] = {
        {"ip", "ip"},
        {"on_unknown", "on_unknown"},
        {"ipp", "ip"},
        {"IP", "ip"},
        {"route_table", "route_tables"},
        {"routetables", "route_tables"},
        {"on_unknwon", "on_unknown"},
        {"apitimeout", "api_timeout"},
        {"cidrs_route", "cidr_routes"},
        {"zzzzzz", nullptr},
        {"", nullptr},
        {LONG_64 "x", nullptr},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *nearest = param_nearest(tables, cases[i].unknown);

        print_message("  %s\n", cases[i].unknown);
        if (cases[i].nearest == nullptr) {
            assert_null(nearest);
        } else {
            assert_non_null(nearest);
            assert_string_equal(nearest, cases[i].nearest);
        }
    }
}

/* The defaults of the shared parameters must be valid values. */
static void
param_defaults_of_the_shared_rows_are_valid(void **)
{
    struct aws_params p;

    assert_int_equal(
        param_set(aws_params_drift_rows, aws_params_drift_rows->default_text, &p, nullptr), 0);
    for (const struct param *row = aws_params_rows; row->name != nullptr; row++) {
        struct err e = {};

        if (row->default_text != nullptr) {
            assert_int_equal(param_set(row, row->default_text, &p, &e), 0);
        }
        assert_non_null(row->shortdesc.en);
        assert_non_null(row->shortdesc.ja);
        assert_non_null(row->longdesc.en);
        assert_non_null(row->longdesc.ja);
    }
}

static void
param_set_one_address_and_one_id(void **)
{
    struct params p;
    char text[ADDR_TEXT_MAX];

    assert_int_equal(set(ADDRESS, "2001:DB8::1", &p, nullptr), 0);
    assert_string_equal(addr_text(&p.address, text), "2001:db8::1");
    assert_int_equal(set(ADDRESS4, "52.9.0.12", &p, nullptr), 0);
    assert_string_equal(addr_text(&p.address, text), "52.9.0.12");
    assert_int_equal(set(ID_ONE, "eipalloc-0123456789abcdef0", &p, nullptr), 0);
    assert_string_equal(p.id, "eipalloc-0123456789abcdef0");
}

static void
param_number_digits_only_and_only_what_fits(void **)
{
    static const char *const bad[] = {
        "", "-1", "+1", " 1", "1 ", "1s", "0x1", "1.5", "18446744073709551616"};
    uint64_t value = 7;

    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        assert_false(parse_number(bad[i], &value));
        assert_int_equal(value, 7);
    }
    assert_true(parse_number("18446744073709551615", &value));
    assert_int_equal(value, UINT64_MAX);
    assert_true(parse_number("007", &value));
    assert_int_equal(value, 7);
}

/* The value may be exactly one of the allowed words instead of addresses. */
static void
param_set_word_in_the_place_of_addresses(void **)
{
    static const struct param row =
        ROW("value", PARAM_ADDRESSES, addresses, .allowed = "private|public");
    static const char *const wrong[] = {
        "", "priv", "private|public", "privat ", "public private", "public 10.0.0.1", ","};
    struct params p = {.port = 0};
    struct err e = {};

    assert_int_equal(param_set(&row, "public", &p, &e), 0);
    assert_int_equal(p.addresses.word, 2);
    assert_int_equal(p.addresses.n, 0);
    assert_int_equal(param_set(&row, "Private", &p, &e), 0);
    assert_int_equal(p.addresses.word, 1);
    assert_int_equal(param_set(&row, "10.0.0.1 2001:db8::1", &p, &e), 0);
    assert_int_equal(p.addresses.word, 0);
    assert_int_equal(p.addresses.n, 2);
    for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
        print_message("%s\n", wrong[i]);
        assert_int_equal(param_set(&row, wrong[i], &p, &e), -ERR_PARAM);
        assert_int_equal(p.addresses.n, 2);
    }
    assert_string_equal(e.text, "value=\",\": allowed is private or public, or IPv4 or IPv6 "
                                "addresses like 10.1.0.10");
}

/* The struct is all that an agent sees, so equal structs give equal state files. */
static void
param_set_equivalent_spellings_give_the_same_struct(void **)
{
    static const struct {
        int row;
        const char *plain;
        const char *other;
    } cases[] = {
        {ADDRESS, "10.1.0.10", "10.1.0.10/32"},
        {ADDRESS4, "52.0.0.1", "52.0.0.1/32"},
        {ADDRESSES, "10.1.0.10 2001:db8::1", "10.1.0.10/32\u30012001:DB8::1/128"},
        {CIDRS, "10.1.0.0/16,10.2.0.0/16", "10.1.0.0/16\u3001 10.2.0.0/16\u3001"},
        {REGIONS, "us-east-1 us-east-2", "us-east-1\uff64us-east-2"},
        {ROLES, "arn:aws:iam::123456789012:role/a", "\u3001arn:aws:iam::123456789012:role/a"},
        {IDS, "rtb-01234567 rtb-0123456789abcdef0",
         "rtb-01234567\u3001arn:aws-cn:ec2:cn-north-1:123456789012:route-table/"
         "rtb-0123456789abcdef0"},
        {ID_ONE, "eipalloc-01234567",
         "arn:aws:ec2:us-east-1:123456789012:elastic-ip/eipalloc-01234567"},
        {CHOICE, "fail", "Fail"},
        {CHOICE, "ok", "OK"},
        {DURATION, "30s", "30 S"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_FREE struct params *plain = NEW(struct params, 1);
        OCF_FREE struct params *other = NEW(struct params, 1);

        print_message("  %s\n", cases[i].other);
        assert_int_equal(param_set(&rows[cases[i].row], cases[i].plain, plain, nullptr), 0);
        assert_int_equal(param_set(&rows[cases[i].row], cases[i].other, other, nullptr), 0);
        assert_true(addr_equal(&plain->address, &other->address));
        assert_int_equal(plain->addresses.n, other->addresses.n);
        assert_int_equal(plain->cidrs.n, other->cidrs.n);
        for (size_t k = 0; k < PARAM_LIST_MAX; k++) {
            assert_true(addr_equal(&plain->addresses.items[k], &other->addresses.items[k]));
            assert_true(addr_equal(&plain->cidrs.items[k], &other->cidrs.items[k]));
        }
        assert_string_equal(plain->id, other->id);
        assert_memory_equal(&plain->ids, &other->ids, sizeof(plain->ids));
        assert_memory_equal(&plain->regions, &other->regions, sizeof(plain->regions));
        assert_string_equal(plain->roles.items[0].arn, other->roles.items[0].arn);
        assert_int_equal(plain->choice, other->choice);
        assert_int_equal(plain->duration, other->duration);
    }
}

static void
param_set_examples_of_durations_are_allowed(void **)
{
    static const struct {
        uint64_t min;
        uint64_t max;
        const char *allowed;
    } cases[] = {
        {100, 600000, "a duration from 100ms to 600s, like 5s, 500ms or 2min"},
        {0, 600000, "a duration from 0ms to 600s, like 5s or 2min"},
        {10000, 600000, "a duration from 10000ms to 600s, like 2min"},
        {10000, 60000, "a duration from 10000ms to 60s"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct param row = {
            .name = "t", .type = PARAM_DURATION, .min = cases[i].min, .max = cases[i].max};
        uint64_t ms = 0;
        struct err e = {};

        assert_int_equal(param_set(&row, "x", &ms, &e), -ERR_PARAM);
        assert_string_equal(e.text + strlen("t=\"x\": allowed is "), cases[i].allowed);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(param_number_digits_only_and_only_what_fits),
        FAKE_TEST(param_set_bad_values_exact_message),
        FAKE_TEST(param_set_shows_whole_characters),
        FAKE_TEST(param_set_booleans),
        FAKE_TEST(parse_duration_units_in_ms),
        FAKE_TEST(parse_duration_overflow_refused_untouched),
        FAKE_TEST(param_set_good_values_fill_the_struct),
        FAKE_TEST(param_set_lists_at_and_over_their_limit),
        FAKE_TEST(param_set_bad_regions_exact_message),
        FAKE_TEST(param_set_roles_of_regions),
        FAKE_TEST(param_set_bad_roles_exact_message),
        FAKE_TEST(param_set_roles_bounded_in_number_and_length),
        FAKE_TEST(param_load_defaults_and_environment),
        FAKE_TEST(param_tidy_environment_takes_what_was_meant),
        FAKE_TEST(param_tidy_environment_converts_names_of_regions_and_interfaces),
        FAKE_TEST(param_load_required_missing_or_empty_refused),
        FAKE_TEST(param_load_tells_the_first_and_sets_the_rest),
        FAKE_TEST(param_load_wrong_value_leaves_the_default),
        FAKE_TEST(param_load_several_tables_each_at_its_base),
        FAKE_TEST(param_nearest_of_unknown_names),
        FAKE_TEST(param_defaults_of_the_shared_rows_are_valid),
        FAKE_TEST(param_set_one_address_and_one_id),
        FAKE_TEST(param_set_word_in_the_place_of_addresses),
        FAKE_TEST(param_set_equivalent_spellings_give_the_same_struct),
        FAKE_TEST(param_set_examples_of_durations_are_allowed),
    };

    return cmocka_run_group_tests_name("param", tests, nullptr, nullptr);
}
