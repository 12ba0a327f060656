/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SHA256_H
#define OCF_AWS_SHA256_H

#include "base/macros.h"

constexpr int SHA256_LEN = 32;
constexpr int SHA256_HEX_SIZE = 2 * SHA256_LEN + 1; /* including the NUL */

/*!
 * \brief Compute the SHA-256 of \p data in lower-case hex
 *
 * \param[out] ret  unchanged on failure
 *
 * \return 0 or -ERR_SYSTEM
 */
int sha256_hex(const void *data, size_t len, char ret[SHA256_HEX_SIZE]) OCF_MUST_CHECK;

/*!
 * \brief Compute the HMAC-SHA-256 of \p data
 *
 * \param[out] ret  may be \p key itself; unchanged on failure
 *
 * \return 0 or -ERR_SYSTEM
 */
int hmac_sha256(const void *key, size_t key_len, const void *data, size_t len,
                uint8_t ret[SHA256_LEN]) OCF_MUST_CHECK;

/*! \brief Convert a digest to lower-case hex. */
void sha256_to_hex(const uint8_t digest[SHA256_LEN], char ret[SHA256_HEX_SIZE]);

#endif
