/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/fake_http.h"

#include "aws/sns.h"

#define ARN "arn:aws:sns:ap-northeast-1:123456789012:ops"
#define ACCEPTED                                                                                   \
    "<PublishResponse><PublishResult><MessageId>1</MessageId></PublishResult></PublishResponse>"
#define REFUSAL(code) "<ErrorResponse><Error><Code>" code "</Code></Error></ErrorResponse>"

static int
publish(struct fake *f, const char *arn, const char *subject)
{
    const struct sns_message m = {"abc", "failover", subject, "a&b=c+\n"};
    struct err e = {};

    return sns_publish(&f->session, arn, &m, fake_deadline(f, 9000), &e);
}

static void
sns_publish_encodes_the_texts(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, {.status = 200, .answer = ACCEPTED});
    assert_int_equal(publish(f, ARN, "x\r\xff&"), 0);
    assert_string_equal(f->requests[0].url, "https://sns.ap-northeast-1.amazonaws.com/");
    assert_non_null(strstr(f->requests[0].body, "&Subject=x%20%3F%26&Message=a%26b%3Dc%2B%0A&"));
    assert_null(strstr(f->requests[0].body, "MessageDeduplicationId"));
}

static void
sns_publish_long_subject_cut_between_characters(void **state)
{
    struct fake *f = *state;
    OCF_BUF struct buf subject = BUF_INIT(1000);
    OCF_BUF struct buf expected = BUF_INIT(1000);

    buf_adds(&subject, "x");
    buf_adds(&expected, "&Subject=x");
    for (int i = 0; i < 33; i++) {
        buf_adds(&subject, "\u3042");
        buf_adds(&expected, i < 31 ? "%E3%81%82" : "");
    }
    buf_adds(&expected, "...&");
    FAKE_SCRIPT(f, {.status = 200, .answer = ACCEPTED});
    assert_int_equal(publish(f, ARN, buf_str(&subject)), 0);
    assert_non_null(strstr(f->requests[0].body, buf_str(&expected)));
}

static void
sns_publish_fifo_topic_gets_digest_of_id(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, {.status = 200, .answer = ACCEPTED});
    assert_int_equal(publish(f, ARN ".fifo", "x"), 0);
    assert_non_null(strstr(f->requests[0].body, "GroupId=ocf-aws&MessageDeduplicationId=ba7816bf"));
}

static void
sns_publish_other_answers_are_errors(void **state)
{
    struct fake *f = *state;

    FAKE_SCRIPT(f, {.status = 403, .answer = REFUSAL("AuthorizationError")},
                {.status = 404, .answer = REFUSAL("NotFound")},
                {.status = 200, .answer = "<PublishResponse/>"});
    assert_int_equal(publish(f, ARN, "x"), -ERR_DENIED);
    assert_int_equal(publish(f, ARN, "x"), -ERR_NOT_FOUND);
    assert_int_equal(publish(f, ARN, "x"), -ERR_MALFORMED);
}

static void
sns_topic_region_only_of_a_topic(void **)
{
    static const char *const wrong[] = {
        "",
        "ops",
        ARN ":subscription",
        ARN "*",
        ARN "\n",
        "arn:aws:sqs:ap-northeast-1:123456789012:ops",
        "arn:aws:sns:a.example/-1:123456789012:ops",
        "arn:aws:sns:ap-nooooooooooooooooooooooooooooooooooortheast-1:123456789012:ops"};
    char region[ENDPOINT_REGION_MAX];

    assert_true(sns_topic_region("arn:aws-us-gov:sns:us-gov-west-1:123456789012:a.fifo", region));
    assert_string_equal(region, "us-gov-west-1");
    for (size_t i = 0; i < ARRAY_LEN(wrong); i++) {
        assert_false(sns_topic_region(wrong[i], region));
    }
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        FAKE_TEST(sns_publish_encodes_the_texts),
        FAKE_TEST(sns_publish_long_subject_cut_between_characters),
        FAKE_TEST(sns_publish_fifo_topic_gets_digest_of_id),
        FAKE_TEST(sns_publish_other_answers_are_errors),
        FAKE_TEST(sns_topic_region_only_of_a_topic),
    };

    return cmocka_run_group_tests_name("sns", tests, nullptr, nullptr);
}
