/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Make API calls to AWS: find the endpoint, sign the request, and turn the answer into XML or an
 * error. http_retry.c repeats the requests, and the single actions are in files such as ec2.c.
 */
#include "aws/call.h"

#include "aws/clock_skew.h"
#include "aws/errors.h"
#include "aws/http_retry.h"
#include "aws/sigv4.h"
#include "base/log.h"
#include "base/text.h"

#include <stdio.h>
#include <string.h>

#define URL_MAX         2048
#define HEADER_LINES    4
#define CONTENT_FORM    "application/x-www-form-urlencoded; charset=utf-8"
#define CONTENT_XML     "application/xml"
#define USER_AGENT_LINE "User-Agent: ocf-aws/" OCF_AWS_VERSION

/* A session used by the calls of a batch, with the credentials that sign these calls. */
struct signer {
    struct aws_session *session;
    const struct aws_credentials *credentials; /* memory of the session's credentials source; NULL:
                                                  not available, see `error` */
    struct err error;                          /* why there are no credentials */
};

/* Data that must live while the HTTP request of a call is sent. */
struct sending {
    struct signer *signer;
    struct deadline deadline;
    char url[URL_MAX];
    struct buf lines[HEADER_LINES]; /* header lines: Content-Type, X-Amz-Date,
                                       X-Amz-Security-Token, Authorization */
    size_t n_lines;
    unsigned generation; /* the session's `generation` when the request was signed */
};

struct call_batch {
    struct aws_session *session; /* session of all calls that do not name a session */
    struct aws_call *calls;
    size_t n_calls;
    struct sending *sending;
    struct signer *signers;
    size_t n_signers;
    uint64_t waited_ms; /* total time spent waiting for credentials of calls with a timeout */
    struct deadline deadline;
};

int
aws_credentials_set(struct aws_credentials *ret, const char *key_id, const char *secret,
                    const char *token)
{
    const char *text = token == NULL ? "" : token;
    int rc = 0;

    if (*key_id == '\0' || *secret == '\0' || !text_is_word(key_id) || !text_is_word(secret) ||
        !text_is_word(text)) {
        return -ERR_MALFORMED;
    }
    rc = buf_adds(&ret->access_key_id, key_id);
    rc = rc < 0 ? rc : buf_adds(&ret->secret_access_key, secret);
    return rc < 0 ? rc : buf_adds(&ret->session_token, text);
}

void
aws_credentials_done(struct aws_credentials *c)
{
    buf_done(&c->access_key_id);
    buf_done(&c->secret_access_key);
    buf_done(&c->session_token);
}

void
aws_call_init(struct aws_call *c, const struct aws_service *service, const char *action)
{
    *c = (struct aws_call){.service = service, .action = action, .body = BUF_INIT(AWS_FORM_MAX)};
    c->failed = buf_addf(&c->body, "Action=%s&Version=%s", action, service->version);
}

void
aws_call_init_rest(struct aws_call *c, const struct aws_service *service, const char *action,
                   const char *method, const char *path)
{
    *c = (struct aws_call){.service = service,
                           .action = action,
                           .method = method,
                           .path = path,
                           .body = BUF_INIT(AWS_FORM_MAX)};
}

void
aws_call_param(struct aws_call *c, const char *value, const char *name, ...)
{
    char field[128];
    va_list args;
    int n = 0;

    va_start(args, name);
    n = vsnprintf(field, sizeof(field), name, args);
    va_end(args);
    if (c->failed == 0) {
        c->failed =
            n < 0 || (size_t)n >= sizeof(field) ? -ERR_BUG : buf_addf(&c->body, "&%s=", field);
    }
    if (c->failed == 0) {
        c->failed = buf_add_uri(&c->body, value, "");
    }
}

void
aws_call_done(struct aws_call *c)
{
    buf_done(&c->body);
    if (c->secret) {
        xml_wipe(c->answer);
    }
    xml_free(c->answer);
    c->answer = NULL;
}

static bool
env_is_true(const struct aws_session *s, const char *name)
{
    const char *value = s->getenv(name);

    return value != NULL && strcasecmp(value, "true") == 0;
}

/*
 * Find the base URL of a call. The first of these that is set is used: the parameter endpoint_url,
 * AWS_ENDPOINT_URL_<SERVICE>, AWS_ENDPOINT_URL, the URL in the profile, the standard endpoint.
 * When AWS_IGNORE_CONFIGURED_ENDPOINT_URLS is true, the environment and the profile are skipped.
 * Source: AWS SDKs and Tools Reference Guide, "Service-specific endpoints".
 */
static int
find_base_url(const struct aws_session *s, const struct aws_call *c,
              const struct endpoint *standard, struct buf *ret)
{
    OCF_BUF struct buf profile_url = BUF_INIT(URL_MAX);
    char name[64];
    const char *url = s->endpoint_url;

    if (url == NULL && env_is_true(s, "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")) {
        return buf_addf(ret, "https://%s", standard->host);
    }
    if (url == NULL) {
        (void)snprintf(name, sizeof(name), "AWS_ENDPOINT_URL_%s", c->service->env_name);
        url = s->getenv(name);
    }
    if (url == NULL || *url == '\0') {
        url = s->getenv("AWS_ENDPOINT_URL");
    }
    if ((url == NULL || *url == '\0') && s->config != NULL &&
        profile_endpoint_url(s->config, s->profile, c->service->env_name, &profile_url)) {
        url = buf_str(&profile_url);
    }
    if (url == NULL || *url == '\0') {
        return buf_addf(ret, "https://%s", standard->host);
    }
    return endpoint_expand(url, c->service->prefix, s->region, ret);
}

struct destination {
    struct http_url url;
    struct endpoint endpoint;
};

static int
find_destination(const struct aws_session *s, const struct aws_call *c, struct destination *ret,
                 struct err *e)
{
    struct endpoint_variant variant = {.dualstack = env_is_true(s, "AWS_USE_DUALSTACK_ENDPOINT"),
                                       .fips = env_is_true(s, "AWS_USE_FIPS_ENDPOINT")};
    OCF_BUF struct buf base = BUF_INIT(URL_MAX);
    int rc = endpoint_resolve(c->service->prefix, s->region, variant, &ret->endpoint, e);

    if (rc < 0) {
        return rc;
    }
    rc = find_base_url(s, c, &ret->endpoint, &base);
    if (rc < 0) {
        return err_set(e, ERR_PARAM, "endpoint_url is longer than %d characters", URL_MAX);
    }
    return http_url_parse(buf_str(&base), &ret->url, e);
}

/*
 * Add the header line "name: value" to the request. Some values are secrets, so every line is kept
 * in a buffer that is wiped when it is freed.
 */
static int
add_line(struct sending *out, struct http_request *q, const char *name, const char *value)
{
    struct buf *line = &out->lines[out->n_lines];
    int rc = 0;

    if (value == NULL || *value == '\0') {
        return 0;
    }
    out->n_lines++;
    *line = BUF_INIT_SECRET(2 * AWS_SECRET_MAX);
    rc = buf_adds(line, name);
    rc = rc < 0 ? rc : buf_adds(line, ": ");
    rc = rc < 0 ? rc : buf_adds(line, value);
    if (rc == 0) {
        q->headers[q->n_headers++] = line->data;
    }
    return rc;
}

static void
sending_clear(struct sending *out)
{
    while (out->n_lines > 0) {
        buf_done(&out->lines[--out->n_lines]);
    }
}

static int
add_signature(const struct call_batch *f, struct sending *out, const struct destination *to,
              const struct sigv4_request *unsigned_request, struct http_request *q)
{
    const struct aws_credentials *c = out->signer->credentials;
    struct sigv4_request r = *unsigned_request;
    struct sigv4_result result = {0};
    int rc = 0;

    r.host = to->url.host;
    r.region = to->endpoint.signing_region;
    r.time_s = deadline_wall_s(f->deadline) + out->signer->session->skew_s;
    rc = sigv4_sign(&r,
                    &(struct sigv4_credentials){.access_key_id = buf_str(&c->access_key_id),
                                                .secret_access_key = buf_str(&c->secret_access_key),
                                                .session_token = buf_str(&c->session_token)},
                    &result);
    if (rc < 0) {
        return rc;
    }
    rc = add_line(out, q, "X-Amz-Date", result.date);
    rc = rc < 0 ? rc : add_line(out, q, "X-Amz-Security-Token", result.token);
    rc = rc < 0 ? rc : add_line(out, q, "Authorization", buf_str(&result.authorization));
    sigv4_result_done(&result);
    return rc;
}

static int
fill_request(const struct call_batch *f, size_t i, const struct destination *to,
             struct http_request *q)
{
    const struct aws_call *c = &f->calls[i];
    struct sending *out = &f->sending[i];
    const char *path = c->path == NULL ? "/" : c->path;
    size_t path_len = strcspn(path, "?");
    OCF_FREE char *full_path = NULL;
    const char *type = c->body.len == 0 ? NULL : c->method == NULL ? CONTENT_FORM : CONTENT_XML;
    int rc = 0;

    if (asprintf(&full_path, "%s%.*s", to->url.path, (int)path_len, path) < 0) {
        return -ERR_NOMEM;
    }
    if (snprintf(out->url, URL_MAX, "%s%s%s", to->url.base, to->url.path, path) >= URL_MAX) {
        return -ERR_TOO_BIG;
    }
    *q = (struct http_request){.method = c->method == NULL ? "POST" : c->method,
                               .url = out->url,
                               .headers = {USER_AGENT_LINE, "Expect:"},
                               .n_headers = 2,
                               .body = c->body.len > 0 ? c->body.data : NULL,
                               .body_len = c->body.len,
                               .max_answer = AWS_ANSWER_MAX,
                               .attempt_ms = out->signer->session->attempt_ms,
                               .fresh = c->write,
                               .secret = c->secret};
    rc = add_line(out, q, "Content-Type", type);
    if (rc == 0 && !c->anonymous) {
        rc = add_signature(
            f, out, to,
            &(struct sigv4_request){.method = q->method,
                                    .path = full_path,
                                    .query = path[path_len] == '?' ? path + path_len + 1 : "",
                                    .content_type = type,
                                    .body = q->body,
                                    .body_len = q->body_len,
                                    .service = c->service->prefix},
            q);
    }
    return rc;
}

/* Build and sign the request of a call, before each attempt. */
static int
prepare(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    struct call_batch *f = arg;
    const struct aws_call *c = &f->calls[i];
    struct sending *out = &f->sending[i];
    const struct aws_session *s = out->signer->session;
    struct destination to = {0};
    struct err last_error = *e;
    int rc = c->failed;

    if (rc < 0) {
        return err_set(e, ERR_BUG, "%s: request cannot be built: %s", c->action, err_text(rc));
    }
    if (!c->anonymous && out->signer->credentials == NULL) {
        *e = out->signer->error;
        return e->code;
    }
    rc = route53_rate_wait(s->cache, c->service->prefix, c->service->rate, out->deadline, e);
    if (rc == -ERR_DEADLINE && last_error.code < 0) {
        *e = last_error; /* the error of the last attempt explains more than "timed out" */
        return e->code;
    }
    if (rc < 0) {
        return err_prefix(e, "%s", c->action);
    }
    rc = find_destination(s, c, &to, e);
    if (rc < 0) {
        return rc;
    }
    sending_clear(out);
    out->generation = s->generation;
    rc = fill_request(f, i, &to, &x->request);
    if (rc < 0) {
        rc = err_set(e, (enum err_code) - rc, "%s: request cannot be signed: %s", c->action,
                     err_text(rc));
    }
    http_url_done(&to.url);
    return rc;
}

/*
 * When this host's clock is wrong, AWS refuses the signature. Compare the clock with the Date
 * header of such a refusal, and correct the session's clock skew if the two times differ. Returns
 * true if the times differ.
 */
static bool
correct_clock(struct aws_session *s, struct deadline d, const struct http_exchange *x)
{
    int64_t host_s = deadline_wall_s(d);
    int64_t error_s = x->answer.date_s - (host_s + s->skew_s);

    if (x->answer.date_s == 0 || llabs(error_s) < CLOCK_SKEW_MIN_S) {
        return false;
    }
    s->skew_s = x->answer.date_s - host_s;
    s->generation++;
    if (s->cache != NULL) {
        clock_skew_learn(s->cache, d, x->answer.date_s);
    }
    log_warning("this host's clock differs from AWS's by %lld s: fix time synchronization "
                "(chrony or NTP)",
                (long long)s->skew_s);
    return true;
}

/* Classify an answer with an HTTP status other than 200. */
static int
classify_refusal(struct call_batch *f, size_t i, const struct http_exchange *x, struct err *e)
{
    const struct aws_call *c = &f->calls[i];
    struct aws_error_answer answer;
    enum err_code code = ERR_NONE;
    const char *advice = NULL;

    aws_read_error(&x->answer.body, &answer);
    code = aws_classify(&answer, x->answer.status);
    if (answer.code[0] == '\0') {
        /*
         * A proxy or gateway sent this answer. AWS may have received the request before the
         * failure.
         */
        code = code == ERR_SERVICE && c->write ? ERR_UNCERTAIN : code;
        return err_set(e, code, "%s: HTTP %ld without an AWS error code", c->action,
                       x->answer.status);
    }
    if (code == ERR_CREDENTIALS && correct_clock(f->sending[i].signer->session, f->deadline, x)) {
        code = ERR_CLOCK_SKEW;
    }
    (void)err_set(e, code, "%s: %s%s%s", c->action, answer.code,
                  answer.message[0] != '\0' ? ": " : "", answer.message);
    (void)snprintf(e->aws_code, sizeof(e->aws_code), "%s", answer.code);
    advice = code == ERR_DENIED ? aws_denial_advice(answer.message) : NULL;
    return advice == NULL ? e->code : err_advise(e, "%s", advice);
}

/*
 * If the answer to a write was lost or cannot be read, AWS may still have done the write: change
 * the error to ERR_UNCERTAIN.
 */
static int
classify_lost_answer(const struct aws_call *c, const struct http_exchange *x, struct err *e)
{
    enum err_class class = err_class(e->code);

    if (c->write && x->answer.sent && e->code != -ERR_CONNECT &&
        (class == ERR_CLASS_TRANSIENT || class == ERR_CLASS_PROTOCOL)) {
        e->code = -ERR_UNCERTAIN;
    }
    return e->code;
}

/*
 * Parse the answer of a call. The answers that are in memory at the same time may have at most
 * AWS_NODES_MAX XML nodes together.
 */
static int
read_answer(const struct call_batch *f, struct aws_call *c, const struct buf *body, struct err *e)
{
    size_t n_nodes = xml_nodes(buf_str(body), body->len);
    size_t n_all = n_nodes;
    int rc = 0;

    for (size_t i = 0; i < f->n_calls; i++) {
        n_all += f->calls[i].answer != NULL ? f->calls[i].n_nodes : 0;
    }
    if (n_all > AWS_NODES_MAX) {
        return err_set(e, ERR_TOO_BIG, "answer too large to be valid (over %d XML elements)",
                       AWS_NODES_MAX);
    }
    rc = xml_parse(buf_str(body), body->len, &c->answer, e);
    if (rc == 0) {
        c->n_nodes = n_nodes;
    }
    if (rc == 0 && c->read != NULL) {
        c->read(c, c->arg);
        xml_free(c->answer);
        c->answer = NULL;
    }
    return rc;
}

/* Whether an error concerns the host, so that its text needs no name of an action. */
static bool
is_network_error(int code)
{
    return err_class(code) == ERR_CLASS_TRANSIENT || code == -ERR_TLS;
}

static int
classify(void *arg, size_t i, struct http_exchange *x, struct err *e)
{
    struct call_batch *f = arg;
    struct aws_call *c = &f->calls[i];
    int rc = 0;

    if (x->error.code == 0 && x->answer.status != 200) {
        rc = classify_refusal(f, i, x, e);
    } else {
        *e = x->error;
        rc = e->code < 0 ? e->code : read_answer(f, c, &x->answer.body, e);
        if (rc < 0 && (c->write || !is_network_error(rc))) {
            (void)err_prefix(e, "%s", c->action);
        }
        if (rc < 0) {
            rc = classify_lost_answer(c, x, e);
        }
    }
    if (rc < 0) {
        (void)snprintf(e->request_id, sizeof(e->request_id), "%s", x->answer.request_id);
        (void)snprintf(e->action, sizeof(e->action), "%s:%s", c->service->prefix, c->action);
    }
    buf_done(&x->answer.body);
    return rc;
}

static bool
have_same_source(const struct signer *a, const struct signer *b)
{
    return a->session->credentials.get == b->session->credentials.get &&
           a->session->credentials.arg == b->session->credentials.arg;
}

/*
 * Renew the credentials of a call that AWS has refused, and give the new credentials to all
 * sessions with the same credentials source.
 */
static int
refresh(void *arg, size_t i, int code, struct deadline d, struct err *e)
{
    struct call_batch *f = arg;
    struct signer *p = f->sending[i].signer;
    const struct aws_credentials_source *source = &p->session->credentials;
    struct err refusal = *e;
    int rc = 0;

    if (f->calls[i].anonymous) {
        return code;
    }
    if (f->sending[i].generation != p->session->generation) {
        return 0; /* credentials or clock skew were already renewed after the request was signed */
    }
    rc = source->get(source->arg, true, d, &p->credentials, e);
    if (rc < 0) {
        /*
         * If the credentials provider cannot be reached, report that. Otherwise report AWS's
         * refusal.
         */
        if (err_class(rc) != ERR_CLASS_TRANSIENT) {
            *e = refusal;
        }
        return rc;
    }
    for (size_t k = 0; k < f->n_signers; k++) {
        if (have_same_source(&f->signers[k], p)) {
            /* The source has freed the old credentials, so no signer may still point to them. */
            f->signers[k].credentials = p->credentials;
            f->signers[k].session->generation++;
        }
    }
    return 0;
}

static struct deadline
deadline_of(void *arg, size_t i)
{
    const struct call_batch *f = arg;

    return f->sending[i].deadline;
}

/* Store the same error in all calls. */
static int
fail_all(struct aws_call *calls, size_t n, const struct err *e)
{
    for (size_t i = 0; i < n; i++) {
        calls[i].error = *e;
    }
    return e->code;
}

static struct signer *
find_or_add_signer(struct call_batch *f, const struct aws_call *c)
{
    struct aws_session *s = c->session != NULL ? c->session : f->session;

    for (size_t i = 0; i < f->n_signers; i++) {
        if (f->signers[i].session == s) {
            return &f->signers[i];
        }
    }
    f->signers[f->n_signers].session = s;
    return &f->signers[f->n_signers++];
}

/*
 * Returns the time limit for getting the credentials of a signer: the longest timeout among all
 * calls that use the same credentials source. 0: only the deadline counts, because one of these
 * calls has no timeout.
 */
static uint64_t
credentials_timeout(const struct call_batch *f, const struct signer *p)
{
    uint64_t timeout_ms = 0;

    for (size_t i = 0; i < f->n_calls; i++) {
        const struct aws_call *c = &f->calls[i];

        if (c->anonymous || !have_same_source(f->sending[i].signer, p)) {
            continue;
        }
        if (c->timeout_ms == 0) {
            return 0;
        }
        timeout_ms = c->timeout_ms > timeout_ms ? c->timeout_ms : timeout_ms;
    }
    return timeout_ms;
}

/*
 * Get the credentials of one signer, or store the error in the signer. The signers of a batch are
 * served in turn and share one timeout, so ten roles that do not answer delay the batch no longer
 * than one such role.
 */
static void
get_credentials(struct call_batch *f, struct signer *p)
{
    const struct aws_credentials_source *source = &p->session->credentials;
    uint64_t timeout_ms = credentials_timeout(f, p);
    uint64_t begun_ms = deadline_now_ms(f->deadline);
    struct deadline d = f->deadline;

    for (const struct signer *other = f->signers; other < p; other++) {
        if (have_same_source(other, p) && (other->credentials != NULL || other->error.code < 0)) {
            p->credentials = other->credentials;
            p->error = other->error;
            return;
        }
    }
    if (timeout_ms > 0) {
        d = deadline_cap(d, timeout_ms > f->waited_ms ? timeout_ms - f->waited_ms : 0);
    }
    p->error.code = source->get(source->arg, false, d, &p->credentials, &p->error);
    if (timeout_ms > 0) {
        f->waited_ms += deadline_now_ms(f->deadline) - begun_ms;
    }
}

/* Get credentials for all signed calls. Returns 0, or -ERR_CANCELLED after a signal. */
static int
get_all_credentials(struct call_batch *f, struct err *e)
{
    for (size_t i = 0; i < f->n_calls; i++) {
        struct signer *p = f->sending[i].signer;

        if (f->calls[i].anonymous || p->credentials != NULL || p->error.code < 0) {
            continue;
        }
        get_credentials(f, p);
        if (p->error.code == -ERR_CANCELLED) {
            *e = p->error;
            return e->code;
        }
    }
    return 0;
}

static int
send_batch(struct call_batch *f)
{
    static const struct http_retry_ops ops = {
        .prepare = prepare, .classify = classify, .refresh = refresh, .deadline = deadline_of};
    size_t n = f->n_calls;
    OCF_FREE struct http_exchange *x = calloc(n, sizeof(*x));
    OCF_FREE struct err *errs = calloc(n, sizeof(*errs));
    int rc = 0;

    if (x == NULL || errs == NULL) {
        struct err e;

        (void)err_set(&e, ERR_NOMEM, "out of memory");
        return fail_all(f->calls, n, &e);
    }
    for (size_t i = 0; i < n; i++) {
        uint64_t timeout_ms = f->calls[i].timeout_ms;

        f->sending[i].deadline =
            timeout_ms == 0 ? f->deadline : deadline_cap(f->deadline, timeout_ms);
    }
    rc = http_retry_all(&f->session->transport, &ops, f, x, errs, n, f->deadline);
    for (size_t i = 0; i < n; i++) {
        const struct aws_credentials_source *source = &f->sending[i].signer->session->credentials;

        f->calls[i].error = errs[i];
        sending_clear(&f->sending[i]);
        http_exchange_done(&x[i]);
        if (errs[i].code == -ERR_DENIED && source->denied != NULL) {
            source->denied(source->arg);
        }
    }
    return rc;
}

int
aws_call_all(struct aws_session *s, struct aws_call *calls, size_t n, struct deadline d)
{
    OCF_FREE struct sending *sending = calloc(n, sizeof(*sending));
    OCF_FREE struct signer *signers = calloc(n, sizeof(*signers));
    struct call_batch f = {.session = s,
                           .calls = calls,
                           .n_calls = n,
                           .sending = sending,
                           .signers = signers,
                           .deadline = d};
    struct err e = {0};

    if (n > 0 && (sending == NULL || signers == NULL)) {
        (void)err_set(&e, ERR_NOMEM, "out of memory");
        return fail_all(calls, n, &e);
    }
    for (size_t i = 0; i < n; i++) {
        sending[i].signer = find_or_add_signer(&f, &calls[i]);
    }
    return get_all_credentials(&f, &e) < 0 ? fail_all(calls, n, &e) : send_batch(&f);
}

int
aws_call_one(struct aws_session *s, struct aws_call *c, struct deadline d, struct err *e)
{
    int rc = aws_call_all(s, c, 1, d);

    if (rc < 0) {
        *e = c->error;
    }
    return rc;
}
