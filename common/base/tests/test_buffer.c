/* SPDX-License-Identifier: GPL-2.0-or-later */

/* This file defines explicit_bzero() itself: not as the inline function that this would make it. */
#undef _FORTIFY_SOURCE

#include "tests/harness.h"

#include "base/buffer.h"
#include "base/error.h"

/* Bytes wiped since the last look, seen by standing in for libc's function. */
static size_t wiped;

void
explicit_bzero(void *data, size_t len)
{
    volatile char *p = data;

    for (size_t i = 0; i < len; i++) {
        p[i] = 0;
    }
    wiped += len;
}

/* What a fortified caller calls. */
void __explicit_bzero_chk(void *data, size_t len, size_t size);

void
__explicit_bzero_chk(void *data, size_t len, size_t size)
{
    assert_true(len <= size);
    explicit_bzero(data, len);
}

static void
buf_str_nothing_added_is_empty(void **)
{
    OCF_BUF struct buf b = BUF_INIT(10);

    assert_string_equal(buf_str(&b), "");
    assert_null(b.data);
    assert_int_equal(buf_adds(&b, ""), 0);
    assert_string_equal(buf_str(&b), "");
}

static void
buf_add_pieces_are_joined_and_terminated(void **)
{
    OCF_BUF struct buf b = BUF_INIT(1000);
    char want[1001] = "";

    for (int i = 0; i < 1000; i++) {
        want[i] = (char)('a' + i % 26);
        assert_int_equal(buf_add(&b, &want[i], 1), 0);
        assert_int_equal(b.len, i + 1);
        assert_string_equal(b.data, want);
    }
}

static void
buf_add_nul_bytes_are_kept(void **)
{
    OCF_BUF struct buf b = BUF_INIT(10);

    assert_int_equal(buf_add(&b, "a\0b", 3), 0);
    assert_int_equal(buf_add(&b, "\0", 1), 0);
    assert_int_equal(b.len, 4);
    assert_memory_equal(b.data, "a\0b\0", 5);
}

static void
buf_add_beyond_maximum_refused_unchanged(void **)
{
    OCF_BUF struct buf b = BUF_INIT(8);

    assert_int_equal(buf_add(&b, "123456789", 9), -ERR_TOO_BIG);
    assert_null(b.data);
    assert_int_equal(buf_add(&b, "1", 1), -ERR_TOO_BIG); /* a text with a gap is of no use */
    buf_done(&b);
    assert_int_equal(buf_add(&b, "12345678", 8), 0);
    assert_int_equal(buf_add(&b, "", 0), 0);
    assert_false(b.overflowed);
    assert_int_equal(buf_add(&b, "9", 1), -ERR_TOO_BIG);
    assert_int_equal(buf_adds(&b, "9"), -ERR_TOO_BIG);
    assert_int_equal(buf_addf(&b, "%d", 9), -ERR_TOO_BIG);
    assert_int_equal(buf_add_uri(&b, "9", ""), -ERR_TOO_BIG);
    assert_true(b.overflowed);
    assert_string_equal(buf_str(&b), "12345678");
}

static void
buf_add_huge_length_does_not_overflow(void **)
{
    /* Hide the value: with link-time optimisation gcc warns about a copy that is never reached. */
    volatile size_t huge = SIZE_MAX;
    OCF_BUF struct buf b = BUF_INIT(8);

    assert_int_equal(buf_adds(&b, "1234"), 0);
    assert_int_equal(buf_add(&b, "x", huge), -ERR_TOO_BIG);
    assert_int_equal(buf_add(&b, "x", huge - 3), -ERR_TOO_BIG);
    assert_string_equal(buf_str(&b), "1234");
}

static void
buf_add_large_maximum_takes_no_memory_ahead(void **)
{
    OCF_BUF struct buf b = BUF_INIT(SIZE_MAX / 2 - 1);

    assert_int_equal(buf_adds(&b, "1234"), 0);
    assert_true(b.cap < 1024);
}

static void
buf_addf_formats_behind(void **)
{
    OCF_BUF struct buf b = BUF_INIT(1000);
    char want[600];

    assert_int_equal(buf_addf(&b, "%s", ""), 0);
    assert_int_equal(buf_addf(&b, "%s-%03d", "a", 7), 0);
    assert_int_equal(buf_addf(&b, "%%%500d", 1), 0);
    (void)snprintf(want, sizeof(want), "a-007%%%500d", 1);
    assert_string_equal(buf_str(&b), want);
    assert_int_equal(b.len, strlen(want));
}

static void
buf_add_uri_encodes_by_rfc3986(void **)
{
    static const struct {
        const char *text;
        const char *keep;
        const char *want;
    } cases[] = {
        {"", "", ""},
        {"AZaz09-._~", "", "AZaz09-._~"},
        {"a b+c", "", "a%20b%2Bc"},
        {"/a/b", "", "%2Fa%2Fb"},
        {"/a/b", "/", "/a/b"},
        {"%41", "", "%2541"},
        {"\x01\x7f\xff", "", "%01%7F%FF"},
        {"\xe6\xbc\xa2", "/~", "%E6%BC%A2"},
        {"!*'()", "", "%21%2A%27%28%29"},
        {"@[`{", "", "%40%5B%60%7B"},
        {"!*'()", "!*", "!*%27%28%29"},
    };

    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        OCF_BUF struct buf b = BUF_INIT(100);

        assert_int_equal(buf_add_uri(&b, cases[i].text, cases[i].keep), 0);
        assert_string_equal(buf_str(&b), cases[i].want);
    }
}

static void
buf_add_xml_escapes_for_elements_and_attributes(void **)
{
    OCF_BUF struct buf b = BUF_INIT(40);

    assert_int_equal(buf_add_xml(&b, "a=\"<b>\" & \xe6\xbc\xa2"), 0);
    assert_string_equal(buf_str(&b), "a=&quot;&lt;b&gt;&quot; &amp; \xe6\xbc\xa2");
    assert_int_equal(buf_add_xml(&b, "&&&"), -ERR_TOO_BIG);
}

static void
buf_done_buffer_is_usable_again(void **)
{
    struct buf b = BUF_INIT(4);

    assert_int_equal(buf_adds(&b, "1234"), 0);
    buf_done(&b);
    buf_done(&b);
    assert_string_equal(buf_str(&b), "");
    assert_int_equal(buf_adds(&b, "5678"), 0);
    assert_int_equal(buf_adds(&b, "9"), -ERR_TOO_BIG);
    buf_done(&b);
}

static void
buf_secret_every_copy_is_wiped(void **)
{
    struct buf b = BUF_INIT_SECRET(1000);
    size_t allocated = 0;
    size_t cap = 0;

    wiped = 0;
    for (int i = 0; i < 1000; i++) {
        assert_int_equal(buf_add(&b, "s", 1), 0);
        if (b.cap != cap) {
            allocated += cap; /* the old memory, which the new one replaced */
            cap = b.cap;
        }
    }
    assert_int_equal(wiped, allocated);
    assert_true(allocated > 0);
    buf_done(&b);
    assert_int_equal(wiped, allocated + cap);
}

static void
buf_plain_is_not_wiped(void **)
{
    struct buf b = BUF_INIT(1000);

    wiped = 0;
    assert_int_equal(buf_addf(&b, "%900d", 1), 0);
    buf_done(&b);
    assert_int_equal(wiped, 0);
}

int
main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(buf_str_nothing_added_is_empty),
        cmocka_unit_test(buf_add_pieces_are_joined_and_terminated),
        cmocka_unit_test(buf_add_nul_bytes_are_kept),
        cmocka_unit_test(buf_add_beyond_maximum_refused_unchanged),
        cmocka_unit_test(buf_add_huge_length_does_not_overflow),
        cmocka_unit_test(buf_add_large_maximum_takes_no_memory_ahead),
        cmocka_unit_test(buf_addf_formats_behind),
        cmocka_unit_test(buf_add_uri_encodes_by_rfc3986),
        cmocka_unit_test(buf_add_xml_escapes_for_elements_and_attributes),
        cmocka_unit_test(buf_done_buffer_is_usable_again),
        cmocka_unit_test(buf_secret_every_copy_is_wiped),
        cmocka_unit_test(buf_plain_is_not_wiped),
    };

    return cmocka_run_group_tests_name("buffer", tests, nullptr, nullptr);
}
