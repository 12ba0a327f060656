/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_SIGV4_H
#define OCF_AWS_SIGV4_H

#include "base/buffer.h"

/*
 * AWS Signature Version 4 for the two kinds of request that the agents send: a form posted to "/",
 * and a Route 53 request with a path and query string built by route53.c. sigv4_sign() depends only
 * on its parameters, and not on the clock, the environment or the network.
 * Source: IAM User Guide, "Create a signed AWS API request".
 */

constexpr int AWS_SECRET_MAX = 16384;

/*
 * AWS credentials. A zeroed struct means that there are no credentials. The buffers hold secrets
 * and are wiped when they are freed.
 */
struct aws_credentials {
    struct buf access_key_id;
    struct buf secret_access_key;
    struct buf session_token; /* empty for long-term keys */
    int64_t expires_s;        /* expiry time in seconds since 1970, or 0 for never */
    char source[96];          /* origin for the log, e.g. "instance role ocf-aws-node" */
};

/*!
 * \brief Validate an access key and session token, and store them in \p c
 *
 * The strings must be printable ASCII without blanks, because they are sent in HTTP header lines.
 *
 * \param[in]  token  session token; nullptr or "" for long-term keys
 * \param[out] c      untouched on failure
 *
 * \return 0; -ERR_MALFORMED when the key id or the secret is nullptr or empty, or a string contains
 * an invalid character; -ERR_TOO_BIG when a string is longer than AWS_SECRET_MAX
 */
int aws_credentials_set(struct aws_credentials *c, const char *key_id, const char *secret,
                        const char *token) OCF_MUST_CHECK;

/*! \brief Wipe and free the buffers of \p c. */
void aws_credentials_done(struct aws_credentials *c);

/* The request to sign. All pointers refer to caller-owned memory. */
struct sigv4_request {
    const char *method;
    const char *host; /* value of the Host header, which omits a default port */
    /*
     * Path and query string, percent-encoded as they are sent: "/PATH?name=value&...". The path has
     * no "." or "..". The query string is optional, and sorted by name.
     */
    const char *target;
    const char *content_type; /* value of the Content-Type header, or nullptr to omit it */
    const char *body;         /* may be nullptr when body_len is 0 */
    size_t body_len;
    const char *service; /* signing name of the service, e.g. "ec2" */
    const char *region;  /* signing region */
    int64_t time_s;      /* time of the request, seconds since 1970 */
};

#define SIGV4_DATE_SIZE sizeof("20261231T235959Z")
/* Maximum size of a canonical request. The longest part is the session token, at a few KiB. */
constexpr int SIGV4_TEXT_MAX = 65536;

/*!
 * \brief Sign a request. A session token is signed as the header X-Amz-Security-Token
 *
 * \param[out] ret_date           value of the header X-Amz-Date
 * \param[out] ret_authorization  receives the value of the header Authorization, which is a secret
 *
 * \return 0; -ERR_TOO_BIG; -ERR_SYSTEM when libcrypto fails; -ERR_CREDENTIALS when the credentials
 *         have control characters; -ERR_BUG when the request has control characters, a path without
 *         a leading '/' or a time after the year 9999
 */
int sigv4_sign(const struct sigv4_request *r, const struct aws_credentials *c,
               char ret_date[SIGV4_DATE_SIZE], struct buf *ret_authorization) OCF_MUST_CHECK;

#endif
