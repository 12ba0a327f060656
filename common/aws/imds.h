/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_IMDS_H
#define OCF_AWS_IMDS_H

#include "aws/http.h"
#include "base/state.h"

/*
 * The EC2 instance metadata service (IMDS). Only version 2 is used: a session token is fetched
 * first, and sent with every request. The token is cached on the node, so that agents seldom have
 * to fetch a token.
 * Source: EC2 User Guide, "Use the Instance Metadata Service to access instance metadata".
 */

#define IMDS_DEFAULT_URL "http://169.254.169.254"
#define IMDS_IPV6_URL    "http://[fd00:ec2::254]"
constexpr int IMDS_URL_MAX = 512;

/*
 * A client of the metadata service. The pointers refer to caller-owned memory, which must stay
 * valid until imds_done().
 */
struct imds {
    const struct http_transport *transport;
    const struct cache *cache;
    const char *base_url;
    int base_len;                 /* length of base_url without the slashes at its end */
    struct buf token;             /* session token; empty until the first request */
    char token_key[IMDS_URL_MAX]; /* key of the token in the cache */
    bool renewed;                 /* `token` is new, and no request has used it yet */
};

/* A value to fetch. */
struct imds_item {
    const char *path; /* path of the value, e.g. "meta-data/placement/region" */
    struct buf value; /* out: free with imds_items_done() */
    struct err error; /* out: code 0 when the value was fetched */
    bool secret;      /* wipe the value when it is freed */
};

/*!
 * \brief Find the base URL of the metadata service, as the AWS SDKs do
 *
 * AWS_EC2_METADATA_SERVICE_ENDPOINT sets the URL. If this variable is not set, the default is the
 * standard IPv6 URL if AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE is "IPv6", and the standard IPv4 URL
 * otherwise.
 */
const char *imds_default_url(void);

/*! \brief Set up a client without making a request. Free it with imds_done(). */
void imds_init(struct imds *m, const struct http_transport *transport, const struct cache *cache,
               const char *base_url);

void imds_done(struct imds *m);

/*!
 * \brief Fetch several values at the same time
 *
 * Requests with a temporary error are repeated until the deadline. If the session token has expired
 * (HTTP status 401), it is renewed once.
 *
 * \return 0 when all values were fetched, else the first error: -ERR_NOT_FOUND when a value does
 *         not exist (404); -ERR_IMDS_DISABLED when the service is switched off (403); TRANSIENT
 *         codes, including when the hop limit is too low for the answer to reach us
 */
int imds_get(struct imds *m, struct imds_item *items, size_t n, struct deadline d) OCF_MUST_CHECK;

void imds_items_done(struct imds_item *items, size_t n);

/*! \brief Fetch one value and append it to \p ret. Errors as imds_get(). */
int imds_get_one(struct imds *m, const char *path, struct deadline d, struct buf *ret,
                 struct err *e) OCF_MUST_CHECK;

#endif
