/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Seal messages with AES-256-GCM. */
#include "jobs/letter.h"

#include "base/sha256.h"
#include "cluster/cib.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

constexpr int NONCE_LEN = 12;
constexpr int TAG_LEN = 16;
constexpr size_t KEY_FILE_MIN = 16;

static void
must(int result)
{
    if (result != 1) {
        no_memory();
    }
}

int
letter_key_read(struct deadline d, struct letter_key *ret, struct err *e)
{
    static const char *const argv[] = {"corosync-cmapctl", "-g", "totem.keyfile", nullptr};
    static const char purpose[] = "ocf-aws node jobs";
    OCF_BUF struct buf setting = BUF_INIT(POOL_TEXT_MAX);
    OCF_BUF struct buf secret = BUF_INIT_SECRET(POOL_TEXT_MAX);
    const char *equals =
        cib_ask(argv, d, &setting, nullptr) < 0 ? nullptr : strstr(buf_str(&setting), "= ");
    const char *path = equals == nullptr ? "/etc/corosync/authkey"
                                         : pool_copy(equals + 2, strcspn(equals + 2, "\n"));
    OCF_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC);
    const bool is_read = fd >= 0 && buf_read(&secret, fd) == 0;

    if (!is_read || secret.len < KEY_FILE_MIN) {
        return err_set(e, ERR_SYSTEM,
                       "%s: %s; run corosync-keygen on one node, and copy that file to the others",
                       path, is_read ? "too short" : strerror(errno));
    }
    must(hmac_sha256(secret.data, secret.len, purpose, strlen(purpose), ret->bytes) == 0);
    return 0;
}

/* `sealed` is the nonce, the tag and the encrypted text. Returns whether the tag is right. */
static bool
run_cipher(const struct letter_key *key, const char *place, bool encrypts, uint8_t *sealed,
           uint8_t *plain, int len)
{
    EVP_CIPHER_CTX *c = must_have(EVP_CIPHER_CTX_new());
    uint8_t *tag = sealed + NONCE_LEN;
    uint8_t *text = tag + TAG_LEN;
    int n = 0;

    must(EVP_CipherInit_ex(c, EVP_aes_256_gcm(), nullptr, key->bytes, sealed, encrypts));
    must(EVP_CipherUpdate(c, nullptr, &n, (const uint8_t *)place, (int)strlen(place)));
    must(EVP_CipherUpdate(c, encrypts ? text : plain, &n, encrypts ? plain : text, len));
    must(encrypts || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_SET_TAG, TAG_LEN, tag) == 1);
    const bool is_right = EVP_CipherFinal_ex(c, text + len, &n) == 1;

    must(!encrypts || EVP_CIPHER_CTX_ctrl(c, EVP_CTRL_GCM_GET_TAG, TAG_LEN, tag) == 1);
    EVP_CIPHER_CTX_free(c);
    return is_right;
}

/* Each key and value ends with a NUL. Further NULs spare base64 its padding. */
const char *
letter_seal(const struct letter_key *key, const char *attribute, const char *node,
            struct map message)
{
    OCF_BUF struct buf plain = BUF_INIT_SECRET(POOL_TEXT_MAX);

    EACH (p, message) {
        buf_add(&plain, p->key, strlen(p->key) + 1);
        buf_add(&plain, p->value, strlen(p->value) + 1);
    }
    do {
        must(buf_add(&plain, "", 1) == 0);
    } while ((NONCE_LEN + TAG_LEN + plain.len) % 3 != 0);
    const size_t len = NONCE_LEN + TAG_LEN + plain.len;
    OCF_FREE uint8_t *sealed = NEW(uint8_t, len);
    char *value = pool_keep(NEW(char, len / 3 * 4 + 1));

    must(RAND_bytes(sealed, NONCE_LEN));
    must(run_cipher(key, pool_format("%s %s", attribute, node), true, sealed, (uint8_t *)plain.data,
                    (int)plain.len));
    (void)EVP_EncodeBlock((uint8_t *)value, sealed, (int)len);
    return value;
}

bool
letter_open(const struct letter_key *key, const char *attribute, const char *node,
            const char *value, struct map *ret)
{
    OCF_FREE uint8_t *sealed = NEW(uint8_t, strlen(value));
    const int len =
        EVP_DecodeBlock(sealed, (const uint8_t *)value, (int)strlen(value)) - NONCE_LEN - TAG_LEN;
    char *plain = pool_keep(NEW(char, strlen(value) + 2));

    if (len <= 0 || !run_cipher(key, pool_format("%s %s", attribute, node), false, sealed,
                                (uint8_t *)plain, len)) {
        return false;
    }
    *ret = (struct map){};
    while (is_set(plain)) {
        char *text = plain + strlen(plain) + 1;

        map_set(ret, plain, text);
        plain = text + strlen(text) + 1;
    }
    return true;
}

const char *
letter_random(void)
{
    uint8_t bytes[SHA256_LEN];
    char hex[SHA256_HEX_SIZE];

    must(RAND_bytes(bytes, sizeof(bytes)));
    sha256_to_hex(bytes, hex);
    return pool_copy(hex, SHA256_LEN);
}
