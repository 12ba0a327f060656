/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Hold AWS credentials, and sign a request with them. A signature has three stages: the canonical
 * request, the string to sign, and a chain of HMACs.
 */
#include "aws/sigv4.h"

#include "base/error.h"
#include "base/sha256.h"
#include "base/text.h"

#include <time.h>

#define ALGORITHM  "AWS4-HMAC-SHA256"
#define TERMINATOR "aws4_request"
#define DAY_LEN    (sizeof("20261231") - 1)
constexpr int SECRET_KEY_MAX = 1024;

int
aws_credentials_set(struct aws_credentials *c, const char *key_id, const char *secret,
                    const char *token)
{
    const char *const texts[] = {key_id, secret, token == nullptr ? "" : token};
    struct buf *const places[] = {&c->access_key_id, &c->secret_access_key, &c->session_token};

    if (key_id == nullptr || *key_id == '\0' || secret == nullptr || *secret == '\0') {
        return -ERR_MALFORMED;
    }
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        if (!text_is_word(texts[i])) {
            return -ERR_MALFORMED;
        }
        if (strlen(texts[i]) > AWS_SECRET_MAX) {
            return -ERR_TOO_BIG;
        }
    }
    aws_credentials_done(c);
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        *places[i] = BUF_INIT_SECRET(AWS_SECRET_MAX);
        buf_adds(places[i], texts[i]);
    }
    return 0;
}

void
aws_credentials_done(struct aws_credentials *c)
{
    buf_done(&c->access_key_id);
    buf_done(&c->secret_access_key);
    buf_done(&c->session_token);
}

/* Refuse control characters, because a line feed in any of these strings would add a header. */
static int
check_request(const struct sigv4_request *r, const struct aws_credentials *c)
{
    const char *const parts[] = {r->method,       r->host,    r->target,
                                 r->content_type, r->service, r->region};

    if (!text_is_printable(buf_str(&c->access_key_id)) ||
        !text_is_printable(buf_str(&c->session_token))) {
        return -ERR_CREDENTIALS;
    }
    for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
        if (parts[i] != nullptr && !text_is_printable(parts[i])) {
            return -ERR_BUG;
        }
    }
    return r->target[0] == '/' ? 0 : -ERR_BUG;
}

/* Compute the digest of the canonical request. */
static int
digest_request(const struct sigv4_request *r, const char *amz_date, const char *token,
               const char *signed_headers, char digest[SHA256_HEX_SIZE])
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(SIGV4_TEXT_MAX);
    const char *query = strchrnul(r->target, '?');
    char body_digest[SHA256_HEX_SIZE];

    TRY(sha256_hex(r->body, r->body_len, body_digest));
    BUF_CAT(&text, r->method, "\n");
    /*
     * For all services except S3, the canonical path is percent-encoded a second time, so '%'
     * becomes "%25", and "//" is reduced to "/".
     */
    for (const char *p = r->target; p < query; p++) {
        if (p[0] != '/' || p[1] != '/') {
            buf_add_uri(&text, (const char[]){*p, '\0'}, "/");
        }
    }
    BUF_CAT(&text, "\n", *query == '?' ? query + 1 : "", "\n");
    if (r->content_type != nullptr) {
        BUF_CAT(&text, "content-type:", r->content_type, "\n");
    }
    BUF_CAT(&text, "host:", r->host, "\nx-amz-date:", amz_date, "\n");
    if (token[0] != '\0') {
        BUF_CAT(&text, "x-amz-security-token:", token, "\n");
    }
    TRY(BUF_CAT(&text, "\n", signed_headers, "\n", body_digest));
    return sha256_hex(text.data, text.len, digest);
}

/*
 * Compute an HMAC for each part of the scope and for the string to sign. The result of each HMAC is
 * the key of the next one. The last result is the signature.
 */
static int
compute_signature(const struct sigv4_request *r, const char *secret_access_key, const char *date,
                  const char *string_to_sign, char ret_signature[SHA256_HEX_SIZE])
{
    OCF_BUF struct buf key = BUF_INIT_SECRET(SECRET_KEY_MAX);
    const char *const messages[] = {r->region, r->service, TERMINATOR, string_to_sign};
    uint8_t mac[SHA256_LEN];
    int rc = 0;

    TRY(BUF_CAT(&key, "AWS4", secret_access_key));
    rc = hmac_sha256(key.data, key.len, date, DAY_LEN, mac);
    for (size_t i = 0; rc == 0 && i < ARRAY_LEN(messages); i++) {
        rc = hmac_sha256(mac, SHA256_LEN, messages[i], strlen(messages[i]), mac);
    }
    if (rc == 0) {
        sha256_to_hex(mac, ret_signature);
    }
    explicit_bzero(mac, sizeof(mac));
    return rc;
}

int
sigv4_sign(const struct sigv4_request *r, const struct aws_credentials *c,
           char ret_date[SIGV4_DATE_SIZE], struct buf *ret_authorization)
{
    OCF_BUF struct buf signed_headers = BUF_INIT(SIGV4_TEXT_MAX);
    OCF_BUF struct buf scope = BUF_INIT(SIGV4_TEXT_MAX);
    OCF_BUF struct buf to_sign = BUF_INIT(SIGV4_TEXT_MAX);
    time_t time_s = (time_t)r->time_s;
    struct tm tm = {};
    char digest[SHA256_HEX_SIZE];
    char signature[SHA256_HEX_SIZE];

    TRY(check_request(r, c));
    /* strftime() fails for a year after 9999, because the date is then too long. */
    if (gmtime_r(&time_s, &tm) == nullptr ||
        strftime(ret_date, SIGV4_DATE_SIZE, "%Y%m%dT%H%M%SZ", &tm) != SIGV4_DATE_SIZE - 1) {
        return -ERR_BUG;
    }
    BUF_CAT(&signed_headers, r->content_type != nullptr ? "content-type;" : "", "host;x-amz-date",
            c->session_token.len > 0 ? ";x-amz-security-token" : "");
    TRY(digest_request(r, ret_date, buf_str(&c->session_token), buf_str(&signed_headers), digest));
    buf_add(&scope, ret_date, DAY_LEN);
    TRY(BUF_CAT(&scope, "/", r->region, "/", r->service, "/", TERMINATOR));
    TRY(BUF_CAT(&to_sign, ALGORITHM, "\n", ret_date, "\n", buf_str(&scope), "\n", digest));
    TRY(compute_signature(r, buf_str(&c->secret_access_key), ret_date, buf_str(&to_sign),
                          signature));
    return BUF_CAT(ret_authorization, ALGORITHM, " Credential=", buf_str(&c->access_key_id), "/",
                   buf_str(&scope), ", SignedHeaders=", buf_str(&signed_headers),
                   ", Signature=", signature);
}
