/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "base/error.h"

#include <limits.h>

static void
err_class_every_code_has_class_and_text(void **)
{
    for (int code = 1; code < ERR_CODE_END; code++) {
        assert_int_not_equal(err_class(-code), ERR_CLASS_NONE);
        assert_true(strlen(err_text(-code)) > 0);
    }
    assert_int_equal(err_class(0), ERR_CLASS_NONE);
    assert_string_equal(err_text(0), "no error");
}

static void
err_class_documented_codes_keep_their_class(void **)
{
    /* What retry and the exit codes rest on. */
    static const struct {
        int code;
        enum err_class class;
    } cases[] = {
        {ERR_PARAM, ERR_CLASS_CONFIG},        {ERR_PARAM_LOCAL, ERR_CLASS_ENVIRONMENT},
        {ERR_SYSTEM, ERR_CLASS_ENVIRONMENT},  {ERR_TLS, ERR_CLASS_ENVIRONMENT},
        {ERR_NO_CREDENTIALS, ERR_CLASS_AUTH}, {ERR_CREDENTIALS, ERR_CLASS_AUTH},
        {ERR_CLOCK_SKEW, ERR_CLASS_AUTH},     {ERR_DENIED, ERR_CLASS_DENIED},
        {ERR_NOT_FOUND, ERR_CLASS_NOT_FOUND}, {ERR_CONFLICT, ERR_CLASS_CONFLICT},
        {ERR_THROTTLED, ERR_CLASS_THROTTLED}, {ERR_RESOLVE, ERR_CLASS_TRANSIENT},
        {ERR_CONNECT, ERR_CLASS_TRANSIENT},   {ERR_TIMEOUT, ERR_CLASS_TRANSIENT},
        {ERR_NETWORK, ERR_CLASS_TRANSIENT},   {ERR_SERVICE, ERR_CLASS_TRANSIENT},
        {ERR_UNCERTAIN, ERR_CLASS_UNCERTAIN}, {ERR_TOO_BIG, ERR_CLASS_PROTOCOL},
        {ERR_MALFORMED, ERR_CLASS_PROTOCOL},  {ERR_DEADLINE, ERR_CLASS_DEADLINE},
        {ERR_CANCELLED, ERR_CLASS_DEADLINE},  {ERR_BUG, ERR_CLASS_BUG},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        assert_int_equal(err_class(-cases[i].code), cases[i].class);
    }
}

static void
err_class_unknown_code_is_bug(void **)
{
    static const int codes[] = {1, ERR_DENIED, INT_MAX, -ERR_CODE_END, -1000, INT_MIN};

    for (size_t i = 0; i < ARRAY_LEN(codes); i++) {
        assert_int_equal(err_class(codes[i]), ERR_CLASS_BUG);
        assert_string_equal(err_text(codes[i]), err_text(-ERR_BUG));
    }
}

static void
err_set_clears_what_was_known(void **)
{
    struct err e = {.aws_code = "Old", .request_id = "old", .action = "ec2:Old"};

    assert_int_equal(err_set(&e, ERR_CONNECT, "host \"%s\": %d", "h", 7), -ERR_CONNECT);
    assert_int_equal(e.code, -ERR_CONNECT);
    assert_string_equal(e.text, "host \"h\": 7");
    assert_string_equal(e.aws_code, "");
    assert_string_equal(e.request_id, "");
    assert_string_equal(e.action, "");
    assert_int_equal(err_set(nullptr, ERR_TLS, "%s", "text"), -ERR_TLS);
}

static void
err_texts_are_one_line(void **)
{
    struct err e = {};

    (void)err_set(&e, ERR_PARAM, "%s", "a\nb\x01\x7f\xe3\x81\x82");
    assert_string_equal(e.text, "a b  <U+3042>");
    (void)err_prefix(&e, "%s", "c\r\nd");
    assert_string_equal(e.text, "c  d: a b  <U+3042>");
}

static void
err_texts_have_no_password_of_a_url(void **)
{
    struct err e = {};

    (void)err_set(&e, ERR_PROXY, "%s", "http://host:80/ for a@b");
    (void)err_add_detail(&e, "%s", "bad 'http://svc:p@ss/word@proxy:3128'");
    (void)err_prefix(&e, "%s", "postgresql://app:word@db");
    assert_string_equal(
        e.text, "postgresql://...@db: http://host:80/ for a@b (bad 'http://...@proxy:3128')");
}

static void
err_texts_are_ascii(void **)
{
    static const struct {
        const char *text;
        const char *expected;
    } cases[] = {
        {"\xc3\xa4 \xe3\x81\x82 \xf0\x9f\x98\x80", "<U+00E4> <U+3042> <U+1F600>"},
        {"\xed\x9f\xbf\xee\x80\x80\xf4\x8f\xbf\xbf", "<U+D7FF><U+E000><U+10FFFF>"},
        {"cut \xe3\x81", "cut ??"},
        {"cut \xf0\x9f\x98", "cut ???"},
        {"\xe3\x81x", "??x"},
        {"alone \x80\xff", "alone ??"},
        {"too long \xc0\x80 \xe0\x80\x80 \xf0\x80\x80\x80", "too long ?? ??? ????"},
        {"half a pair \xed\xa0\x80", "half a pair ???"},
        {"beyond the last \xf4\x90\x80\x80", "beyond the last ????"},
        {"not in XML \xef\xbf\xbe \xef\xbf\xbf \xef\xbf\xbd", "not in XML ??? ??? <U+FFFD>"},
        {"\x1b[2J\x1b]0;title\a", " [2J ]0;title "},
        {"csi \xc2\x9b"
         "31m nel \xc2\x85 nbsp \xc2\xa0",
         "csi  31m nel   nbsp <U+00A0>"},
    };
    struct err e = {};

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        (void)err_set(&e, ERR_PARAM, "%s", cases[i].text);
        assert_string_equal(e.text, cases[i].expected);
    }
    /* Cut by the reader of an answer, in the middle of a character. */
    (void)err_set(&e, ERR_REJECTED, "%.4s", "ab\xe3\x81\x82");
    assert_string_equal(e.text, "ab??");
}

static void
err_of_has_the_text_of_its_code(void **)
{
    struct err e = {.advice = "old"};

    assert_int_equal(err_of(&e, -ERR_CANCELLED), -ERR_CANCELLED);
    assert_int_equal(e.code, -ERR_CANCELLED);
    assert_string_equal(e.text, "ended by a signal");
    assert_string_equal(e.advice, "");
    assert_int_equal(err_of(nullptr, -ERR_TOO_BIG), -ERR_TOO_BIG);
}

static void
err_advise_is_one_line_beside_the_text(void **)
{
    struct err e = {};

    (void)err_set(&e, ERR_DENIED, "not allowed");
    assert_int_equal(err_advise(&e, "allow\n%s", "it"), -ERR_DENIED);
    (void)err_prefix(&e, "rtb-1");
    assert_string_equal(e.text, "rtb-1: not allowed");
    assert_string_equal(e.advice, "allow it");
    (void)err_advise(&e, "%2000d", 1);
    assert_int_equal(strlen(e.advice), ERR_ADVICE_MAX - 1);
}

static void
err_prefix_goes_before_and_keeps_the_rest(void **)
{
    struct err e = {};

    (void)err_set(&e, ERR_DENIED, "not allowed");
    (void)snprintf(e.aws_code, sizeof(e.aws_code), "UnauthorizedOperation");
    assert_int_equal(err_prefix(&e, "rtb-%d", 1), -ERR_DENIED);
    assert_int_equal(err_prefix(&e, "start"), -ERR_DENIED);
    assert_string_equal(e.text, "start: rtb-1: not allowed");
    assert_string_equal(e.aws_code, "UnauthorizedOperation");
}

static void
err_long_texts_are_cut(void **)
{
    char text[2 * ERR_TEXT_MAX];
    struct err e = {};

    memset(text, 'x', sizeof(text) - 1);
    text[sizeof(text) - 1] = '\0';
    (void)err_set(&e, ERR_DENIED, "%s", text);
    assert_int_equal(strlen(e.text), ERR_TEXT_MAX - 1);
    assert_int_equal(err_prefix(&e, "rtb-1"), -ERR_DENIED);
    assert_int_equal(strncmp(e.text, "rtb-1: xxx", 10), 0);
    assert_int_equal(strlen(e.text), ERR_TEXT_MAX - 1);
    text[0] = 'y';
    (void)err_prefix(&e, "%s", text);
    assert_int_equal(e.text[0], 'y');
    assert_int_equal(strlen(e.text), ERR_TEXT_MAX - 1);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(err_class_every_code_has_class_and_text),
        cmocka_unit_test(err_class_documented_codes_keep_their_class),
        cmocka_unit_test(err_class_unknown_code_is_bug),
        cmocka_unit_test(err_set_clears_what_was_known),
        cmocka_unit_test(err_texts_are_one_line),
        cmocka_unit_test(err_texts_have_no_password_of_a_url),
        cmocka_unit_test(err_texts_are_ascii),
        cmocka_unit_test(err_of_has_the_text_of_its_code),
        cmocka_unit_test(err_advise_is_one_line_beside_the_text),
        cmocka_unit_test(err_prefix_goes_before_and_keeps_the_rest),
        cmocka_unit_test(err_long_texts_are_cut),
    };

    return cmocka_run_group_tests_name("error", tests, nullptr, nullptr);
}
