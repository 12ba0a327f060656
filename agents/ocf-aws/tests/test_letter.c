/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Test that a message opens only unchanged, with its key, and in its place. */
#include "tests/harness.h"

#include "jobs/letter.h"

#include <openssl/evp.h>

static const struct letter_key key = {{1, 2, 3}};

static const char *
sealed_job(const char *text)
{
    struct map message = {};

    map_set(&message, "script", "node");
    map_set(&message, "empty", "");
    map_set(&message, "file password", text);
    return letter_seal(&key, LETTER_JOB, "n1", message);
}

static bool
opens(const char *value)
{
    struct map message = {};
    const bool is_open = letter_open(&key, LETTER_JOB, "n1", value, &message);

    assert_true(is_open || message.n == 0);
    return is_open;
}

static int
free_pool(void **)
{
    pool_done();
    return 0;
}

static void
message_comes_back_at_each_length(void **)
{
    for (const char *text = "a=b, \"c\"\n\t受注 \xff"; *text != '\0'; text++) {
        struct map message = {};

        assert_true(letter_open(&key, LETTER_JOB, "n1", sealed_job(text), &message));
        assert_string_equal(words(map_keys(message)), "script empty file password");
        assert_string_equal(map_get(message, "script"), "node");
        assert_string_equal(map_get(message, "empty"), "");
        assert_string_equal(map_get(message, "file password"), text);
    }
}

static void
empty_message_opens(void **)
{
    struct map message = map_of(list_of("old=value"));

    assert_true(letter_open(&key, LETTER_JOB, "n1",
                            letter_seal(&key, LETTER_JOB, "n1", (struct map){}), &message));
    assert_int_equal(message.n, 0);
}

static void
value_hides_its_text_and_never_repeats(void **)
{
    const char *value = sealed_job("Tiger");
    uint8_t bytes[256];
    const int len = EVP_DecodeBlock(bytes, (const uint8_t *)value, (int)strlen(value));

    assert_true(len > 0);
    assert_null(memmem(bytes, (size_t)len, "Tiger", strlen("Tiger")));
    assert_string_not_equal(value, sealed_job("Tiger"));
}

static void
another_key_node_or_attribute_does_not_open(void **)
{
    const char *value = sealed_job("Tiger");
    struct map message = {};

    for (size_t i = 0; i < sizeof(key.bytes); i++) {
        struct letter_key other = key;

        other.bytes[i] ^= 1U;
        assert_false(letter_open(&other, LETTER_JOB, "n1", value, &message));
    }
    assert_false(letter_open(&key, LETTER_JOB, "n2", value, &message));
    assert_false(letter_open(&key, LETTER_JOB, "n11", value, &message));
    assert_false(letter_open(&key, LETTER_ANSWER, "n1", value, &message));
    assert_true(opens(value));
}

static void
no_bit_can_change(void **)
{
    const char *value = sealed_job("Tiger");
    uint8_t bytes[256];
    uint8_t changed[2 * sizeof(bytes)];
    const int len = EVP_DecodeBlock(bytes, (const uint8_t *)value, (int)strlen(value));

    for (int bit = 0; bit < 8 * len; bit++) {
        bytes[bit / 8] ^= (uint8_t)(1U << (bit % 8));
        (void)EVP_EncodeBlock(changed, bytes, len);
        assert_false(opens((const char *)changed));
        bytes[bit / 8] ^= (uint8_t)(1U << (bit % 8));
    }
    (void)EVP_EncodeBlock(changed, bytes, len);
    assert_true(opens((const char *)changed));
}

static void
shortened_lengthened_or_other_text_does_not_open(void **)
{
    const char *value = sealed_job("Tiger");

    for (size_t len = 0; len < strlen(value); len++) {
        assert_false(opens(pool_copy(value, len)));
        assert_false(opens(value + len + 1));
    }
    assert_false(opens(pool_format("%sAAAA", value)));
    assert_false(opens(LETTER_PLAIN "session the key cannot be read"));
    assert_false(opens("===="));
}

static void
challenges_differ(void **)
{
    const char *first = letter_random();

    assert_int_equal(strlen(first), 32);
    assert_int_equal(strspn(first, "0123456789abcdef"), 32);
    assert_string_not_equal(first, letter_random());
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(message_comes_back_at_each_length),
        cmocka_unit_test(empty_message_opens),
        cmocka_unit_test(value_hides_its_text_and_never_repeats),
        cmocka_unit_test(another_key_node_or_attribute_does_not_open),
        cmocka_unit_test(no_bit_can_change),
        cmocka_unit_test(shortened_lengthened_or_other_text_does_not_open),
        cmocka_unit_test(challenges_differ),
    };

    return cmocka_run_group_tests(tests, nullptr, free_pool);
}
