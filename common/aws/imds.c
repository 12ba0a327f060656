/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read instance metadata with IMDSv2, and cache the session token on this node. The callers, such
 * as instance.c, choose the metadata paths to read.
 */
#include "aws/imds.h"

#include "aws/http_retry.h"
#include "aws/profile.h"
#include "base/text.h"

#include <stdio.h>

#define TOKEN_PATH  "api/token"
#define TOKEN_TTL_S "21600" /* lifetime of a session token: six hours, the maximum */
constexpr int TOKEN_MAX = 1024;
constexpr int VALUE_MAX = 65536;
constexpr int ATTEMPT_MS = 1000; /* timeout of an attempt; IMDS normally answers in a few ms */

const char *
imds_default_url(void)
{
    const char *url = aws_getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT");
    const char *mode = aws_getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE");

    if (url != nullptr) {
        return url;
    }
    return mode != nullptr && strcasecmp(mode, "IPv6") == 0 ? IMDS_IPV6_URL : IMDS_DEFAULT_URL;
}

void
imds_init(struct imds *m, const struct http_transport *transport, const struct cache *cache,
          const char *base_url)
{
    *m = (struct imds){.transport = transport,
                       .cache = cache,
                       .base_url = base_url,
                       .base_len = (int)strlen(base_url),
                       .token = BUF_INIT_SECRET(TOKEN_MAX)};
    while (m->base_len > 0 && base_url[m->base_len - 1] == '/') {
        m->base_len--;
    }
    (void)snprintf(m->token_key, sizeof(m->token_key), "imds-token %.*s", m->base_len, base_url);
}

void
imds_done(struct imds *m)
{
    buf_done(&m->token);
}

/* Build a GET request for a metadata value, or a PUT request for a session token. */
static int
prepare(void *arg, struct http_job *job)
{
    struct imds *m = arg;
    const struct imds_item *item = job->item;
    bool is_token = strcmp(item->path, TOKEN_PATH) == 0;

    if (snprintf(job->url, IMDS_URL_MAX, "%.*s/latest/%s", m->base_len, m->base_url, item->path) >=
        IMDS_URL_MAX) {
        return err_set(&job->error, ERR_PARAM, "metadata URL is too long: %.100s", m->base_url);
    }
    job->x.request = (struct http_request){.method = is_token ? "PUT" : "GET",
                                           .url = job->url,
                                           .server = "metadata service",
                                           .max_answer = is_token ? TOKEN_MAX : VALUE_MAX,
                                           .attempt_ms = ATTEMPT_MS,
                                           .direct = true,
                                           .secret = item->secret};
    if (is_token) {
        http_job_add_header(job, "X-aws-ec2-metadata-token-ttl-seconds", TOKEN_TTL_S);
    } else {
        http_job_add_header(job, "X-aws-ec2-metadata-token", buf_str(&m->token));
    }
    m->renewed = false;
    return 0;
}

static int
classify(void *arg, struct http_job *job)
{
    const struct imds *m = arg;
    struct imds_item *item = job->item;
    struct err *e = &job->error;

    if (e->code < 0) {
        return err_advise(e, "check the firewall of this node%s",
                          e->code == -ERR_TIMEOUT ? ", then IMDS hop limit" : "");
    }
    switch (job->x.answer.status) {
    case 200:
        item->value = job->x.answer.body;
        job->x.answer.body = (struct buf){};
        return 0;
    case 401:
        (void)err_set(e, ERR_CREDENTIALS, "metadata service refuses the session token");
        return err_advise(e, "look for a proxy in front of IMDS");
    case 403:
        (void)err_set(e, ERR_IMDS_DISABLED, "metadata service is disabled (HTTP 403)");
        return err_advise(e, "enable it in the metadata options of the instance");
    case 404:
        return err_set(e, ERR_NOT_FOUND, "metadata service has no %s", item->path);
    default:
        (void)err_set(e, ERR_SERVICE, "metadata service fails with HTTP status %ld (%s)",
                      job->x.answer.status, m->base_url);
        return err_advise(e, "look for a program that overloads IMDS");
    }
}

/* A token is sent in a header line, so it must not contain blanks or line breaks. */
static bool
is_plausible_token(const struct buf *b)
{
    return b->len > 0 && strlen(b->data) == b->len && text_is_word(b->data);
}

/*
 * Fetch a new session token. On failure, keep the old token. Otherwise the token header would be
 * empty, libcurl would drop it, and later requests would use IMDSv1.
 */
static int
fetch_token(struct imds *m, struct deadline d, struct err *e)
{
    const struct http_retry_ops ops = {.prepare = prepare, .classify = classify, .arg = m};
    struct imds_item item = {.path = TOKEN_PATH, .secret = true};
    OCF_HTTP_JOB struct http_job job = {.item = &item};
    int rc = http_retry_all(m->transport, &ops, &job, 1, d);

    *e = job.error;
    TRY(rc);
    if (!is_plausible_token(&item.value)) {
        buf_done(&item.value);
        return err_set(e, ERR_MALFORMED, "metadata service sent an invalid session token (%s)",
                       m->base_url);
    }
    buf_done(&m->token);
    m->token = item.value;
    m->renewed = true;
    cache_put(m->cache, m->token_key, m->token.data, m->token.len);
    return 0;
}

/*
 * Renew a token that IMDS has rejected. If IMDS rejects several parallel requests, the token is
 * renewed only once.
 */
static int
refresh(void *arg, struct http_job *job)
{
    struct imds *m = arg;

    if (job->error.code == -ERR_IMDS_DISABLED) {
        return job->error.code;
    }
    return m->renewed ? 0 : fetch_token(m, job->deadline, &job->error);
}

/*
 * Take the session token from the cache, or fetch a new token. A cached token is used until IMDS
 * rejects it with status 401. This costs one extra request every six hours but, unlike tracking the
 * expiry time, works even if the clock is wrong.
 */
static int
get_token(struct imds *m, struct deadline d, struct err *e)
{
    if (m->token.len > 0 ||
        (cache_get(m->cache, m->token_key, &m->token) && is_plausible_token(&m->token))) {
        return 0;
    }
    buf_done(&m->token);
    return fetch_token(m, d, e);
}

int
imds_get(struct imds *m, struct imds_item *items, size_t n, struct deadline d)
{
    const struct http_retry_ops ops = {
        .prepare = prepare, .classify = classify, .refresh = refresh, .arg = m};
    OCF_FREE struct http_job *jobs = NEW(struct http_job, n);
    struct err e = {};
    int rc = get_token(m, d, &e);

    for (size_t i = 0; i < n; i++) {
        jobs[i].item = &items[i];
        jobs[i].error = e;
    }
    if (rc == 0) {
        rc = http_retry_all(m->transport, &ops, jobs, n, d);
    }
    for (size_t i = 0; i < n; i++) {
        items[i].error = jobs[i].error;
        http_job_done(&jobs[i]);
    }
    return rc;
}

void
imds_items_done(struct imds_item *items, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        buf_done(&items[i].value);
    }
}

int
imds_get_one(struct imds *m, const char *path, struct deadline d, struct buf *ret, struct err *e)
{
    struct imds_item item = {.path = path, .secret = ret->secret};
    int rc = imds_get(m, &item, 1, d);

    if (rc < 0) {
        *e = item.error;
    } else if (buf_add(ret, buf_str(&item.value), item.value.len) < 0) {
        rc = err_set(e, ERR_TOO_BIG, "metadata service sent too much for %s", path);
    }
    buf_done(&item.value);
    return rc;
}
