/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Compute digests with OpenSSL, for signatures and for the names of state files. */
#include "base/sha256.h"

#include "base/error.h"

#include <limits.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

void
sha256_to_hex(const uint8_t digest[SHA256_LEN], char ret[SHA256_HEX_SIZE])
{
    static const char hex[] = "0123456789abcdef";

    for (size_t i = 0; i < SHA256_LEN; i++) {
        ret[2 * i] = hex[digest[i] >> 4];
        ret[2 * i + 1] = hex[digest[i] & 15];
    }
    ret[SHA256_HEX_SIZE - 1] = '\0';
}

int
sha256_hex(const void *data, size_t len, char ret[SHA256_HEX_SIZE])
{
    uint8_t digest[SHA256_LEN];

    /*
     * Tell OpenSSL to skip its cleanup at exit, which is slow and unnecessary. The option must be
     * set before any other use of OpenSSL, and every action calls this function first.
     */
    if (OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr) != 1 ||
        EVP_Digest(data, len, digest, nullptr, EVP_sha256(), nullptr) != 1) {
        return -ERR_SYSTEM;
    }
    sha256_to_hex(digest, ret);
    return 0;
}

int
hmac_sha256(const void *key, size_t key_len, const void *data, size_t len, uint8_t ret[SHA256_LEN])
{
    uint8_t mac[SHA256_LEN];

    /* Check the length of the key, because HMAC() takes it as an int. */
    if (key_len > INT_MAX ||
        HMAC(EVP_sha256(), key, (int)key_len, data, len, mac, nullptr) == nullptr) {
        return -ERR_SYSTEM;
    }
    memcpy(ret, mac, sizeof(mac));
    explicit_bzero(mac, sizeof(mac));
    return 0;
}
