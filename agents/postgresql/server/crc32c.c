/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Eight bytes in each step. Source: Kounavis and Berry, "Slicing-by-8", 2005. */
#include "server/crc32c.h"

#include <endian.h>

constexpr uint32_t POLYNOMIAL = 0x82F63B78;
constexpr size_t SLICES = 8;

static uint32_t table[SLICES][256];

static void
fill_table(void)
{
    for (uint32_t byte = 0; byte < 256; byte++) {
        uint32_t crc = byte;

        for (size_t slice = 0; slice < SLICES; slice++) {
            for (int bit = 0; bit < 8; bit++) {
                crc = (crc >> 1) ^ ((crc & 1) != 0 ? POLYNOMIAL : 0);
            }
            table[slice][byte] = crc;
        }
    }
}

uint32_t
crc32c_add(uint32_t crc, const void *data, size_t len)
{
    const uint8_t *bytes = data;

    if (table[0][1] == 0) {
        fill_table();
    }
    for (; len >= SLICES; len -= SLICES, bytes += SLICES) {
        uint64_t word = 0;

        memcpy(&word, bytes, SLICES);
        word = le64toh(word) ^ crc;
        crc = 0;
#pragma GCC unroll 8
        for (size_t i = 0; i < SLICES; i++) {
            crc ^= table[SLICES - 1 - i][(word >> (8 * i)) & 0xFF];
        }
    }
    for (; len > 0; len--, bytes++) {
        crc = (crc >> 8) ^ table[0][(crc ^ *bytes) & 0xFF];
    }
    return crc;
}
