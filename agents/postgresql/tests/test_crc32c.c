/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "tests/harness.h"

#include "server/crc32c.h"

static uint32_t
checksum(const void *data, size_t len)
{
    return ~crc32c_add(CRC32C_FIRST, data, len);
}

/* The blocks of 32 bytes are the examples of RFC 3720, appendix B.4. */
static void
known_inputs_have_their_checksums(void **)
{
    uint8_t block[32] = {};

    assert_int_equal(checksum("", 0), 0);
    assert_int_equal(checksum("123456789", 9), 0xE3069283);
    assert_int_equal(checksum(block, sizeof(block)), 0x8A9136AA);
    memset(block, 0xFF, sizeof(block));
    assert_int_equal(checksum(block, sizeof(block)), 0x62A8AB43);
    for (size_t i = 0; i < sizeof(block); i++) {
        block[i] = (uint8_t)i;
    }
    assert_int_equal(checksum(block, sizeof(block)), 0x46DD794E);
}

/* A record continues on the next page at any byte. */
static void
checksum_does_not_depend_on_the_pieces(void **)
{
    uint8_t bytes[100];
    uint32_t bytewise = CRC32C_FIRST;

    for (size_t i = 0; i < sizeof(bytes); i++) {
        bytes[i] = (uint8_t)(i * 167 + 13);
        bytewise = crc32c_add(bytewise, &bytes[i], 1);
    }
    for (size_t cut = 0; cut <= sizeof(bytes); cut++) {
        const uint32_t first = crc32c_add(CRC32C_FIRST, bytes, cut);

        assert_int_equal(crc32c_add(first, bytes + cut, sizeof(bytes) - cut), bytewise);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(known_inputs_have_their_checksums),
        cmocka_unit_test(checksum_does_not_depend_on_the_pieces),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
