/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/imds.h"

#define BASE   "http://192.0.2.254"
#define TOKEN  "AQAEAtoken=="
#define SECOND "AQAEAsecond=="

#define GIVES_TOKEN(token)                                                                         \
    {.method = "PUT", .url = BASE "/latest/api/token", .status = 200, .answer = (token)}

/* A client, and what get() has found last. */
struct client {
    struct fake *f;
    struct imds imds;
    char value[256];
    struct err e;
};

static struct client *
new_client(struct fake *f)
{
    struct client *c = NEW(struct client, 1);

    c->f = f;
    imds_init(&c->imds, &f->transport, &f->cache, BASE);
    return c;
}

static void
free_client(struct client **c)
{
    imds_done(&(*c)->imds);
    free(*c);
}

#define CLIENT OCF_CLEANUP(free_client) struct client

static int
get(struct client *c, const char *path)
{
    OCF_BUF struct buf b = BUF_INIT(sizeof(c->value) - 1);
    int rc = 0;

    c->e = (struct err){};
    rc = imds_get_one(&c->imds, path, fake_deadline(c->f, 10000), &b, &c->e);
    assert_int_equal(c->e.code, rc);
    (void)snprintf(c->value, sizeof(c->value), "%s", buf_str(&b));
    return rc;
}

static void
imds_get_asks_with_a_session_token(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.method = "GET", .status = 200, .answer = "r1"});
    assert_int_equal(get(c, "meta-data/placement/region"), 0);
    assert_string_equal(c->value, "r1");
    assert_string_equal(fake_header(&f->requests[0], "X-aws-ec2-metadata-token-ttl-seconds"),
                        "21600");
    assert_string_equal(f->requests[1].url, BASE "/latest/meta-data/placement/region");
    assert_string_equal(fake_header(&f->requests[1], "X-aws-ec2-metadata-token"), TOKEN);
    for (size_t i = 0; i < 2; i++) {
        assert_true(f->requests[i].direct); /* a proxy must never see the token */
        assert_true(f->requests[i].attempt_ms <= 1000);
    }
    assert_true(f->requests[0].secret);
    assert_false(f->requests[1].secret);
}

static void
imds_get_token_is_shared_by_clients_through_the_cache(void **state)
{
    struct fake *f = *state;
    CLIENT *first = new_client(f);
    CLIENT *second = new_client(f);
    CLIENT *elsewhere = new_client(f);

    imds_init(&elsewhere->imds, &f->transport, &f->cache, "http://192.0.2.253");
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN),
                {.method = "GET", .header = TOKEN, .status = 200, .answer = "v", .times = 3},
                {.method = "PUT", .url = "192.0.2.253", .status = 200, .answer = SECOND},
                {.method = "GET", .header = SECOND, .status = 200, .answer = "w"});
    assert_int_equal(get(first, "a"), 0);
    assert_int_equal(get(first, "b"), 0);
    assert_int_equal(get(second, "c"), 0);
    assert_int_equal(fake_count(f, "api/token"), 1);
    assert_int_equal(get(elsewhere, "d"), 0); /* another service, another token */
    assert_string_equal(elsewhere->value, "w");
}

static void
imds_get_without_cache_works(void **state)
{
    struct fake *f = *state;
    const struct cache none = {.dir_fd = -1};
    CLIENT *c = new_client(f);

    imds_init(&c->imds, &f->transport, &none, BASE);
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.method = "GET", .status = 200, .answer = "v", .times = 2});
    assert_int_equal(get(c, "a"), 0);
    assert_int_equal(get(c, "b"), 0);
    assert_int_equal(fake_count(f, "api/token"), 1);
}

static void
imds_get_stale_token_renewed_once_for_several(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    CLIENT *later = new_client(f);
    struct imds_item items[] = {{.path = "a"}, {.path = "b", .secret = true}, {.path = "c"}};

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN),
                {.method = "GET", .header = TOKEN, .status = 401, .times = 3}, GIVES_TOKEN(SECOND),
                {.url = "latest/a", .header = SECOND, .status = 200, .answer = "1"},
                {.url = "latest/b", .header = SECOND, .status = 200, .answer = "2"},
                {.url = "latest/c", .header = SECOND, .status = 200, .answer = "3"});
    assert_int_equal(imds_get(&c->imds, items, ARRAY_LEN(items), fake_deadline(f, 10000)), 0);
    assert_string_equal(buf_str(&items[0].value), "1");
    assert_string_equal(buf_str(&items[1].value), "2");
    assert_string_equal(buf_str(&items[2].value), "3");
    assert_true(items[1].value.secret);
    assert_int_equal(fake_count(f, "api/token"), 2);
    assert_int_equal(f->n_sleeps, 0);
    imds_items_done(items, ARRAY_LEN(items));
    /* The cache has the new one. */
    FAKE_SCRIPT(f, {.url = "latest/d", .header = SECOND, .status = 200, .answer = "4"});
    assert_int_equal(get(later, "d"), 0);
}

static void
imds_get_token_refused_twice_fails(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.method = "GET", .status = 401}, GIVES_TOKEN(SECOND),
                {.method = "GET", .status = 401});
    assert_int_equal(get(c, "a"), -ERR_CREDENTIALS);
    assert_string_equal(c->value, "");
}

static void
imds_get_renewal_fails_tells_why(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.method = "GET", .status = 401},
                {.method = "PUT", .status = 403});
    assert_int_equal(get(c, "a"), -ERR_IMDS_DISABLED);
}

/* Without a token a request would be one of version 1, which an instance may answer. */
static void
imds_get_renewal_fails_for_several_sends_nothing_without_a_token(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    struct imds_item items[] = {{.path = "x"}, {.path = "y"}, {.path = "z"}};

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN),
                {.method = "GET", .header = TOKEN, .status = 401, .times = 3},
                {.method = "PUT", .status = 403, .times = 3},
                {.method = "GET", .status = 200, .answer = "v", .times = FAKE_ALWAYS});
    assert_int_equal(imds_get(&c->imds, items, ARRAY_LEN(items), fake_deadline(f, 10000)),
                     -ERR_IMDS_DISABLED);
    for (size_t i = 0; i < ARRAY_LEN(items); i++) {
        assert_int_equal(items[i].error.code, -ERR_IMDS_DISABLED);
    }
    assert_int_equal(fake_count(f, "latest/x"), 1);
    assert_int_equal(fake_count(f, "latest/y"), 1);
    assert_int_equal(fake_count(f, "latest/z"), 1);
    imds_items_done(items, ARRAY_LEN(items));
}

static void
imds_get_renewal_fails_for_a_busy_one_sends_nothing_without_a_token(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    struct imds_item items[] = {{.path = "x"}, {.path = "y"}};

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.url = "latest/x", .header = TOKEN, .status = 401},
                {.url = "latest/y", .header = TOKEN, .status = 503},
                {.method = "PUT", .status = 404},
                {.url = "latest/y", .header = TOKEN, .status = 200, .answer = "2"});
    assert_int_equal(imds_get(&c->imds, items, ARRAY_LEN(items), fake_deadline(f, 10000)),
                     -ERR_NOT_FOUND);
    assert_string_equal(buf_str(&items[1].value), "2");
    imds_items_done(items, ARRAY_LEN(items));
}

static void
imds_get_refusals_are_told_apart(void **state)
{
    static const struct {
        const char *name;
        struct fake_rule rule;
        int code;
        const char *text;
    } cases[] = {
        {"disabled",
         {.method = "PUT", .status = 403},
         -ERR_IMDS_DISABLED,
         "is disabled (HTTP 403)"},
        {"no answer to the token", {.method = "PUT", .error = ERR_TLS}, -ERR_TLS, "not accepted"},
        {"proxy's page", GIVES_TOKEN("<html> <body>"), -ERR_MALFORMED, "invalid session token"},
        {"empty token", {.method = "PUT", .status = 200}, -ERR_MALFORMED, "session token"},
        {"token of two lines", GIVES_TOKEN("a\r\nX-Evil: 1"), -ERR_MALFORMED, "session token"},
        {"token with a NUL",
         {.method = "PUT", .status = 200, .answer = "a\0b", .answer_len = 3},
         -ERR_MALFORMED,
         "session token"},
        {"token not ASCII", GIVES_TOKEN("\xe6\x9d\xb1"), -ERR_MALFORMED, "session token"},
    };
    struct fake *f = *state;

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        CLIENT *c = new_client(f);
        size_t before = f->n_requests;

        print_message("  %s\n", cases[i].name);
        fake_script(f, &cases[i].rule, 1);
        assert_int_equal(get(c, "a"), cases[i].code);
        assert_non_null(strstr(c->e.text, cases[i].text));
        assert_int_equal(f->n_requests - before, 1);
    }
}

static void
imds_get_oversized_token_refused(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    char token[1026] = "";

    memset(token, 't', sizeof(token) - 1);
    FAKE_SCRIPT(f, GIVES_TOKEN(token));
    assert_int_equal(get(c, "a"), -ERR_TOO_BIG);
}

static void
imds_get_longest_token_sent_whole(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    char token[1025] = "";

    memset(token, 't', sizeof(token) - 1);
    FAKE_SCRIPT(f, GIVES_TOKEN(token), {.method = "GET", .status = 200, .answer = "v"});
    assert_int_equal(get(c, "a"), 0);
    assert_string_equal(fake_header(&f->requests[1], "X-aws-ec2-metadata-token"), token);
}

static void
imds_get_absent_path_is_not_found(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.status = 404, .answer = "<html>Not Found</html>"});
    assert_int_equal(get(c, "meta-data/nothing"), -ERR_NOT_FOUND);
    assert_string_equal(c->e.text, "metadata service has no meta-data/nothing");
    assert_string_equal(c->value, "");
}

static void
imds_get_items_different_fates_each_its_own(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    struct imds_item items[] = {{.path = "a"}, {.path = "b"}, {.path = "c"}};

    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.url = "/a", .status = 200, .answer = ""},
                {.url = "/b", .status = 404}, {.url = "/c", .status = 503},
                {.url = "/c", .status = 200, .answer = "3"});
    assert_int_equal(imds_get(&c->imds, items, ARRAY_LEN(items), fake_deadline(f, 10000)),
                     -ERR_NOT_FOUND);
    assert_int_equal(items[0].error.code, 0);
    assert_int_equal(items[0].value.len, 0);
    assert_int_equal(items[1].error.code, -ERR_NOT_FOUND);
    assert_int_equal(items[2].error.code, 0);
    assert_string_equal(buf_str(&items[2].value), "3");
    imds_items_done(items, ARRAY_LEN(items));
}

static void
imds_get_busy_service_retried(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    FAKE_SCRIPT(f, {.method = "PUT", .status = 503, .times = 3}, GIVES_TOKEN(TOKEN),
                {.method = "GET", .error = ERR_CONNECT}, {.method = "GET", .status = 503},
                {.method = "GET", .status = 200, .answer = "v"});
    assert_int_equal(get(c, "a"), 0);
    assert_string_equal(c->value, "v");
}

static void
imds_get_silent_service_ends_before_deadline(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    uint64_t begun_ms = f->mono_ms;

    FAKE_SCRIPT(f, {.takes_ms = UINT64_MAX, .times = FAKE_ALWAYS});
    assert_int_equal(get(c, "a"), -ERR_TIMEOUT);
    assert_non_null(strstr(c->e.advice, "hop limit")); /* IMDS's answers end there, silently */
    assert_true(f->mono_ms - begun_ms <= 10000);
    assert_true(f->n_requests >= 3);
}

static void
imds_get_cancelled_tells_so(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    f->cancel_sleep = 1;
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.method = "GET", .status = 503, .times = FAKE_ALWAYS});
    assert_int_equal(get(c, "a"), -ERR_CANCELLED);
}

static void
imds_get_oversized_values_refused_with_a_reason(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    OCF_FREE char *big = calloc(1, 65536 + 2);

    assert_non_null(big);
    memset(big, 'x', 65537);
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN), {.url = "/a", .status = 200, .answer = big});
    assert_int_equal(get(c, "a"), -ERR_TOO_BIG);
    /* Within IMDS's limit, and more than the caller has room for. */
    big[256] = '\0';
    FAKE_SCRIPT(f, {.url = "/b", .status = 200, .answer = big});
    assert_int_equal(get(c, "meta-data/b"), -ERR_TOO_BIG);
    assert_non_null(strstr(c->e.text, "meta-data/b"));
}

static void
imds_get_too_long_url_refused(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);
    char path[600] = "";

    memset(path, 'p', sizeof(path) - 1);
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN));
    assert_int_equal(get(c, path), -ERR_PARAM);
    assert_int_equal(f->n_requests, 1);
}

/* A token that someone else put into the cache is not sent on when it could not be one. */
static void
imds_get_damaged_cached_token_replaced(void **state)
{
    struct fake *f = *state;
    CLIENT *c = new_client(f);

    cache_put(&f->cache, "imds-token " BASE, "bad\r\ntoken", 10);
    FAKE_SCRIPT(f, GIVES_TOKEN(TOKEN),
                {.method = "GET", .header = ": " TOKEN, .status = 200, .answer = "v"});
    assert_int_equal(get(c, "a"), 0);
}

/* As botocore's utils.IMDSFetcher chooses it. */
static void
imds_url_by_environment(void **)
{
    static const struct {
        const char *endpoint;
        const char *mode;
        const char *url;
    } cases[] = {
        {nullptr, nullptr, "http://169.254.169.254"},
        {"", "", "http://169.254.169.254"},
        {nullptr, "IPv4", "http://169.254.169.254"},
        {nullptr, "ipv6", "http://[fd00:ec2::254]"},
        {nullptr, "IPv6", "http://[fd00:ec2::254]"},
        {"http://192.0.2.1:80", "IPv6", "http://192.0.2.1:80"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        fake_env("AWS_EC2_METADATA_SERVICE_ENDPOINT", cases[i].endpoint);
        fake_env("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", cases[i].mode);
        assert_string_equal(imds_default_url(), cases[i].url);
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(imds_get_asks_with_a_session_token),
        FAKE_TEST(imds_get_token_is_shared_by_clients_through_the_cache),
        FAKE_TEST(imds_get_without_cache_works),
        FAKE_TEST(imds_get_stale_token_renewed_once_for_several),
        FAKE_TEST(imds_get_token_refused_twice_fails),
        FAKE_TEST(imds_get_renewal_fails_tells_why),
        FAKE_TEST(imds_get_renewal_fails_for_several_sends_nothing_without_a_token),
        FAKE_TEST(imds_get_renewal_fails_for_a_busy_one_sends_nothing_without_a_token),
        FAKE_TEST(imds_get_refusals_are_told_apart),
        FAKE_TEST(imds_get_oversized_token_refused),
        FAKE_TEST(imds_get_longest_token_sent_whole),
        FAKE_TEST(imds_get_absent_path_is_not_found),
        FAKE_TEST(imds_get_items_different_fates_each_its_own),
        FAKE_TEST(imds_get_busy_service_retried),
        FAKE_TEST(imds_get_silent_service_ends_before_deadline),
        FAKE_TEST(imds_get_cancelled_tells_so),
        FAKE_TEST(imds_get_oversized_values_refused_with_a_reason),
        FAKE_TEST(imds_get_too_long_url_refused),
        FAKE_TEST(imds_get_damaged_cached_token_replaced),
        FAKE_TEST(imds_url_by_environment),
    };

    return cmocka_run_group_tests_name("imds", tests, nullptr, nullptr);
}
