/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "aws/sigv4.h"
#include "base/error.h"

/*
 * The signature below follows the description in the IAM User Guide, "Create a signed AWS API
 * request"; it was made with Python's hashlib and hmac. A comparison with an SDK's signer is in
 * cts/tests/unit/test_sigv4.py.
 */

#define BODY      "Action=DescribeRouteTables&Version=2016-11-15"
#define SCOPE     "20261121/ap-northeast-1/ec2/aws4_request"
#define SIGNATURE "0d147251c83ea3bbaca7375a9be273efdeb15cc1eff01ec66d61fa2371f8bef4"

#define TOKEN "token/for+tests=="

static const struct sigv4_request ec2_call = {
    .method = "POST",
    .host = "ec2.ap-northeast-1.amazonaws.com",
    .target = "/",
    .content_type = "application/x-www-form-urlencoded; charset=utf-8",
    .body = BODY,
    .body_len = sizeof(BODY) - 1,
    .service = "ec2",
    .region = "ap-northeast-1",
    .time_s = 1795224225,
};

static char date[SIGV4_DATE_SIZE];
static char authorization[512];

/* Sign with keys that aws_credentials_set() has not checked. */
static int
sign(const struct sigv4_request *r, const char *key_id, const char *secret, const char *token)
{
    OCF_CLEANUP(aws_credentials_done)
    struct aws_credentials c = {.access_key_id = BUF_INIT(SIGV4_TEXT_MAX),
                                .secret_access_key = BUF_INIT(SIGV4_TEXT_MAX),
                                .session_token = BUF_INIT(SIGV4_TEXT_MAX)};
    OCF_BUF struct buf result = BUF_INIT(sizeof(authorization) - 1);
    int rc = 0;

    buf_adds(&c.access_key_id, key_id);
    buf_adds(&c.secret_access_key, secret);
    buf_adds(&c.session_token, token);
    rc = sigv4_sign(r, &c, date, &result);
    (void)snprintf(authorization, sizeof(authorization), "%s", buf_str(&result));
    return rc;
}

static void
sigv4_sign_ec2_call_gives_headers(void **)
{
    assert_int_equal(sign(&ec2_call, "AKIDEXAMPLE", "a/secret+for/tests", TOKEN), 0);
    assert_string_equal(date, "20261121T012345Z");
    assert_string_equal(authorization,
                        "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/" SCOPE
                        ", SignedHeaders=content-type;host;x-amz-date;x-amz-security-token"
                        ", Signature=" SIGNATURE);
}

static void
sigv4_sign_dates_are_utc(void **)
{
    static const struct {
        int64_t time_s;
        const char *date;
    } cases[] = {
        {0, "19700101T000000Z"},
        {951782400, "20000229T000000Z"},
        {1709164799, "20240228T235959Z"},
        {4102444800, "21000101T000000Z"},
        {253402300799, "99991231T235959Z"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct sigv4_request r = ec2_call;

        r.time_s = cases[i].time_s;
        assert_int_equal(sign(&r, "AKID", "s", ""), 0);
        assert_string_equal(date, cases[i].date);
    }
}

static void
sigv4_sign_empty_token_is_no_token(void **)
{
    assert_int_equal(sign(&ec2_call, "AKID", "s", ""), 0);
    assert_null(strstr(authorization, "x-amz-security-token"));
}

static void
sigv4_sign_control_characters_and_bad_dates_refused(void **)
{
    struct sigv4_request bad[11];

    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        bad[i] = ec2_call;
    }
    bad[0].method = "GET\n";
    bad[1].host = "host\r";
    bad[2].target = "/\n";
    bad[3].target = "/?a=\x7f";
    bad[4].content_type = "text\t";
    bad[5].service = "\nec2";
    bad[6].region = "\n";
    bad[7].target = "a/b";
    bad[8].target = "";
    bad[9].time_s = 253402300800; /* the year 10000 */
    bad[10].time_s = INT64_MIN;
    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        assert_int_equal(sign(&bad[i], "AKID", "s", TOKEN), -ERR_BUG);
        assert_string_equal(authorization, "");
    }
    assert_int_equal(sign(&ec2_call, "AKID\n", "s", ""), -ERR_CREDENTIALS);
    assert_int_equal(sign(&ec2_call, "AKID", "s", "a\r\nX-B: c"), -ERR_CREDENTIALS);
    assert_string_equal(authorization, "");
}

static void
sigv4_sign_oversized_text_is_told(void **)
{
    struct sigv4_request r = ec2_call;
    char text[SIGV4_TEXT_MAX + 1] = "";

    memset(text, 'q', sizeof(text) - 1);
    text[0] = '/';
    r.target = text;
    assert_int_equal(sign(&r, "AKID", "s", ""), -ERR_TOO_BIG);
    assert_int_equal(sign(&ec2_call, "AKID", text, ""), -ERR_TOO_BIG);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(sigv4_sign_ec2_call_gives_headers),
        cmocka_unit_test(sigv4_sign_dates_are_utc),
        cmocka_unit_test(sigv4_sign_empty_token_is_no_token),
        cmocka_unit_test(sigv4_sign_control_characters_and_bad_dates_refused),
        cmocka_unit_test(sigv4_sign_oversized_text_is_told),
    };

    return cmocka_run_group_tests_name("sigv4", tests, nullptr, nullptr);
}
