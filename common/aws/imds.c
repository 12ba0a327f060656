/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Read instance metadata with IMDSv2, and keep its session token on this node. instance.c knows
 * which values there are.
 */
#include "aws/imds.h"

#include "aws/http_retry.h"
#include "base/log.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#define TOKEN_TTL_S     "21600" /* lifetime of a session token: six hours, the maximum */
#define TOKEN_MAX       1024
#define VALUE_MAX       65536
#define URL_MAX         512
#define ATTEMPT_MS      1000 /* timeout of an attempt; IMDS normally answers in a few ms */
#define TOKEN_CACHE_KEY "imds-token "

/* Size of the header line with a session token. */
#define TOKEN_HEADER_MAX (TOKEN_MAX + sizeof("X-aws-ec2-metadata-token: "))

/* The state of one call of imds_get(). */
struct fetch {
    struct imds *m;
    struct imds_item *items;
    char (*urls)[URL_MAX];
    char token_header[TOKEN_HEADER_MAX];
};

const char *
imds_url_of(const char *(*getenv_fn)(const char *))
{
    const char *url = getenv_fn("AWS_EC2_METADATA_SERVICE_ENDPOINT");
    const char *mode = getenv_fn("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE");

    if (url != NULL && *url != '\0') {
        return url;
    }
    return mode != NULL && strcasecmp(mode, "IPv6") == 0 ? IMDS_IPV6_URL : IMDS_DEFAULT_URL;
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
}

void
imds_done(struct imds *m)
{
    buf_done(&m->token);
}

/* Classify the result of a request. */
static int
classify_status(const struct imds *m, const char *path, const struct http_exchange *x,
                struct err *e)
{
    if (x->error.code < 0) {
        *e = x->error;
        err_advise(e, "%s",
                   e->code == -ERR_TIMEOUT ? "check the node's firewall, IMDS hop limit"
                                           : "check the node's firewall");
        return err_prefix(e, "metadata service");
    }
    switch (x->answer.status) {
    case 200:
        return 0;
    case 401:
        return err_set(e, ERR_CREDENTIALS, "metadata service refuses the session token");
    case 403:
        return err_set(e, ERR_IMDS_DISABLED,
                       "metadata service refuses (403): enable it for this instance");
    case 404:
        return err_set(e, ERR_NOT_FOUND, "metadata service has no %s", path);
    default:
        return err_set(e, ERR_SERVICE, "metadata service %s answers with HTTP status %ld",
                       m->base_url, x->answer.status);
    }
}

static int
make_url(const struct imds *m, const char *path, char out[URL_MAX], struct err *e)
{
    int n = snprintf(out, URL_MAX, "%.*s/latest/%s", m->base_len, m->base_url, path);

    return n < 0 || n >= URL_MAX
               ? err_set(e, ERR_PARAM, "metadata URL is too long: %.100s", m->base_url)
               : 0;
}

static int
prepare_token(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    struct fetch *f = arg;
    int rc = make_url(f->m, "api/token", f->urls[i], e);

    if (rc < 0) {
        return rc;
    }
    x->request =
        (struct http_request){.method = "PUT",
                              .url = f->urls[i],
                              .headers = {"X-aws-ec2-metadata-token-ttl-seconds: " TOKEN_TTL_S},
                              .n_headers = 1,
                              .max_answer = TOKEN_MAX,
                              .attempt_ms = ATTEMPT_MS,
                              .direct = true,
                              .secret = true};
    return 0;
}

/*
 * Check a token. The token is sent in a header line, so it must not contain blanks or line breaks.
 */
static bool
is_plausible_token(const struct buf *b)
{
    for (size_t i = 0; i < b->len; i++) {
        if (b->data[i] <= ' ' || b->data[i] > '~') {
            return false;
        }
    }
    return b->len > 0;
}

static int
classify_token(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    const struct fetch *f = arg;
    int rc = classify_status(f->m, "api/token", x, e);

    (void)i;
    if (rc == 0 && !is_plausible_token(&x->answer.body)) {
        return err_set(e, ERR_MALFORMED, "metadata service %s sent an invalid session token",
                       f->m->base_url);
    }
    return rc;
}

static void
token_key(const struct imds *m, char key[URL_MAX])
{
    (void)snprintf(key, URL_MAX, TOKEN_CACHE_KEY "%.*s", m->base_len, m->base_url);
}

static int
fetch_token(struct imds *m, struct deadline d, struct err *e)
{
    static const struct http_retry_ops ops = {.prepare = prepare_token, .classify = classify_token};
    char url[1][URL_MAX];
    char key[URL_MAX];
    struct fetch f = {.m = m, .urls = url};
    struct http_exchange x = {0};
    int rc = http_retry_all(m->transport, &ops, &f, &x, e, 1, d);

    /* After a failure keep the old token. Without a token, libcurl would not send the header. */
    if (rc == 0) {
        buf_done(&m->token);
        m->token = x.answer.body;
        x.answer.body = (struct buf){0};
        token_key(m, key);
        cache_put(m->cache, key, m->token.data, m->token.len);
    }
    http_exchange_done(&x);
    return rc;
}

/*
 * Take the session token from the cache, or fetch a new token. The cache does not store when the
 * token expires. IMDS refuses an expired token with status 401, and the token is renewed then. This
 * method costs one more request every six hours, but does not depend on the clock.
 */
static int
get_token(struct imds *m, struct deadline d, struct err *e)
{
    char key[URL_MAX];

    if (m->token.len > 0) {
        return 0;
    }
    token_key(m, key);
    if (cache_get(m->cache, key, &m->token) && is_plausible_token(&m->token)) {
        return 0;
    }
    buf_clear(&m->token);
    return fetch_token(m, d, e);
}

static int
prepare_value(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    struct fetch *f = arg;
    int rc = make_url(f->m, f->items[i].path, f->urls[i], e);

    if (rc < 0) {
        return rc;
    }
    (void)snprintf(f->token_header, sizeof(f->token_header), "X-aws-ec2-metadata-token: %s",
                   buf_str(&f->m->token));
    x->request = (struct http_request){.method = "GET",
                                       .url = f->urls[i],
                                       .headers = {f->token_header},
                                       .n_headers = 1,
                                       .max_answer = VALUE_MAX,
                                       .attempt_ms = ATTEMPT_MS,
                                       .direct = true,
                                       .secret = f->items[i].secret};
    return 0;
}

static int
classify_value(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    const struct fetch *f = arg;

    return classify_status(f->m, f->items[i].path, x, e);
}

static int
refresh_token(void *arg, size_t i, int code, struct deadline d, struct err *e)
{
    struct fetch *f = arg;
    char sent[TOKEN_HEADER_MAX];

    (void)i;
    if (code == -ERR_IMDS_DISABLED) {
        return code;
    }
    /*
     * If the current token is not the token that was sent, another request has renewed it already.
     */
    (void)snprintf(sent, sizeof(sent), "X-aws-ec2-metadata-token: %s", buf_str(&f->m->token));
    if (strcmp(sent, f->token_header) != 0) {
        return 0;
    }
    return fetch_token(f->m, d, e);
}

static int
fetch_values(struct imds *m, struct imds_item *items, size_t n, struct deadline d)
{
    static const struct http_retry_ops ops = {
        .prepare = prepare_value, .classify = classify_value, .refresh = refresh_token};
    OCF_FREE struct http_exchange *x = calloc(n, sizeof(*x));
    OCF_FREE struct err *errs = calloc(n, sizeof(*errs));
    OCF_FREE char(*urls)[URL_MAX] = calloc(n, URL_MAX);
    struct fetch f = {.m = m, .items = items, .urls = urls};
    int rc = 0;

    if (x == NULL || errs == NULL || urls == NULL) {
        for (size_t i = 0; i < n; i++) {
            (void)err_set(&items[i].error, ERR_NOMEM, "out of memory");
        }
        return -ERR_NOMEM;
    }
    rc = http_retry_all(m->transport, &ops, &f, x, errs, n, d);
    for (size_t i = 0; i < n; i++) {
        items[i].error = errs[i];
        if (errs[i].code == 0) {
            items[i].value = x[i].answer.body;
            x[i].answer.body = (struct buf){0};
        }
        http_exchange_done(&x[i]);
    }
    explicit_bzero(f.token_header, sizeof(f.token_header));
    return rc;
}

int
imds_get(struct imds *m, struct imds_item *items, size_t n, struct deadline d)
{
    struct err e = {0};
    int rc = get_token(m, d, &e);

    if (rc == 0) {
        return fetch_values(m, items, n, d);
    }
    for (size_t i = 0; i < n; i++) {
        items[i].error = e;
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

    if (rc == 0) {
        rc = buf_add(ret, buf_str(&item.value), item.value.len);
        if (rc < 0) {
            (void)err_set(&item.error, (enum err_code) - rc, "metadata service: %s: %s", path,
                          err_text(rc));
        }
    }
    if (rc < 0 && e != NULL) {
        *e = item.error;
    }
    imds_items_done(&item, 1);
    return rc;
}
