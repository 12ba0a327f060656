/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Cache credentials on this node, and renew them before they expire. If the parameter role_arn is
 * set, use the credentials to assume that role. credential_providers.c gets the credentials from
 * their provider.
 */
#include "aws/credentials.h"

#include "aws/sts.h"
#include "base/log.h"
#include "base/parse.h"

#include <stdio.h>
#include <sys/param.h>

/*
 * Credentials are renewed when a quarter of their lifetime is left. That margin is kept within the
 * two limits below.
 */
constexpr int RENEW_BEFORE_MIN_S = 300;
constexpr int RENEW_BEFORE_MAX_S = 3600;

/* After a failed renewal, all agents of the node wait this long. */
constexpr int RENEW_PAUSE_S = 60;
constexpr int RENEW_ATTEMPT_MS = 3000; /* timeout of a renewal if the old credentials still work */
constexpr int RENEW_AGAIN_S = 10;      /* minimum time between two renewals by this process */
constexpr int CACHE_KEY_MAX = 16384;

void
credentials_init(struct credential_chain *c, struct credentials_options options,
                 const struct aws_session *session, struct imds *imds)
{
    *c = (struct credential_chain){
        .options = options,
        .session = session,
        .imds = imds,
        .source = {.get = credentials_get, .denied = credentials_denied, .arg = c}};
}

void
credentials_done(struct credential_chain *c)
{
    aws_credentials_done(&c->current);
}

/* --- the cache ------------------------------------------------------------------------------- */

/*
 * The lines of a cache entry, in order. The last line, RENEW, is missing from entries written by
 * older versions of the agents.
 */
enum { KEY_ID, SECRET, TOKEN, EXPIRES, SOURCE, RENEW, N_LINES };

/* Build the key of the cache entry from every setting that affects the choice of credentials. */
static int
make_cache_key(const struct credential_chain *c, struct buf *ret)
{
    const char *parts[] = {
        c->options.profile != nullptr ? c->options.profile : getenv("AWS_PROFILE"),
        c->options.credentials_file,
        c->options.role_arn,
        c->options.external_id,
        c->imds->base_url,
        c->options.access_key != nullptr ? c->options.access_key : getenv("AWS_ACCESS_KEY_ID"),
        getenv("AWS_ROLE_ARN"),
        getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"),
        getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"),
        getenv("AWS_WEB_IDENTITY_TOKEN_FILE"),
        getenv("AWS_SHARED_CREDENTIALS_FILE"),
        getenv("AWS_CONFIG_FILE"),
        c->session->region,
        c->session->endpoint_url};

    buf_adds(ret, "credentials");
    for (size_t i = 0; i < ARRAY_LEN(parts); i++) {
        TRY(buf_addf(ret, "\n%s", parts[i] == nullptr ? "" : parts[i]));
    }
    return 0;
}

static void
write_cache(const struct credential_chain *c)
{
    const struct aws_credentials *found = &c->current;
    OCF_BUF struct buf key = BUF_INIT(CACHE_KEY_MAX);
    OCF_BUF struct buf text = BUF_INIT_SECRET(CACHE_ENTRY_MAX);

    if (found->expires_s == 0 || make_cache_key(c, &key) < 0) {
        return; /* long-term keys are always read from their source */
    }
    BUF_CAT(&text, buf_str(&found->access_key_id), "\n", buf_str(&found->secret_access_key), "\n",
            buf_str(&found->session_token), "\n");
    buf_addf(&text, "%lld\n%s\n%lld\n", (long long)found->expires_s, found->source,
             (long long)c->renew_s);
    cache_put(c->imds->cache, buf_str(&key), text.data, text.len);
}

static void
read_cache(struct credential_chain *c)
{
    OCF_BUF struct buf key = BUF_INIT(CACHE_KEY_MAX);
    OCF_BUF struct buf text = BUF_INIT_SECRET(CACHE_ENTRY_MAX);
    const char *lines[N_LINES];
    char *rest = nullptr;
    uint64_t expires_s = 0;
    uint64_t renew_s = 0;

    if (make_cache_key(c, &key) < 0 || !cache_get(c->imds->cache, buf_str(&key), &text)) {
        return;
    }
    rest = text.data;
    for (size_t i = 0; i < N_LINES; i++) {
        lines[i] = strsep(&rest, "\n");
    }
    /* lines[RENEW] is nullptr only if the entry has fewer than five complete lines. */
    if (lines[RENEW] == nullptr || !parse_number(lines[EXPIRES], &expires_s) || expires_s == 0 ||
        aws_credentials_set(&c->current, lines[KEY_ID], lines[SECRET], lines[TOKEN]) < 0) {
        return;
    }
    c->current.expires_s = (int64_t)expires_s;
    (void)snprintf(c->current.source, sizeof(c->current.source), "%s", lines[SOURCE]);
    c->renew_s =
        (int64_t)(parse_number(lines[RENEW], &renew_s) ? renew_s : expires_s - RENEW_BEFORE_MIN_S);
}

void
credentials_denied(void *arg)
{
    const struct credential_chain *c = arg;
    OCF_BUF struct buf key = BUF_INIT(CACHE_KEY_MAX);

    if (make_cache_key(c, &key) == 0) {
        cache_drop(c->imds->cache, buf_str(&key));
    }
}

/* --- renewal --------------------------------------------------------------------------------- */

/*
 * Assume the role that the parameter role_arn names. The AssumeRole call is signed with the node's
 * own credentials, which are cached separately. An instance role's credentials last six hours,
 * but an assumed role's expire after one hour. We can therefore repeat AssumeRole even while the
 * metadata service is down.
 */
static int
assume_role(const struct credential_chain *c, struct deadline d, struct aws_credentials *ret,
            struct err *e)
{
    const struct sts_role role = {.role_arn = c->options.role_arn,
                                  .external_id = c->options.external_id};
    const struct credentials_options without_role = {
        .profile = c->options.profile, .credentials_file = c->options.credentials_file};
    OCF_CLEANUP(credentials_done) struct credential_chain chain;
    const struct aws_credentials *base = nullptr;
    int rc = 0;

    credentials_init(&chain, without_role, c->session, c->imds);
    rc = credentials_get(&chain, false, d, &base, e);
    if (rc == 0) {
        rc = sts_assume_role(c->session, base, &role, ret, d, e);
    }
    if (rc == -ERR_CREDENTIALS && base != nullptr && base->expires_s != 0) {
        rc = credentials_get(&chain, true, d, &base, e);
        if (rc == 0) {
            rc = sts_assume_role(c->session, base, &role, ret, d, e);
        }
    }
    if (rc == -ERR_DENIED) {
        credentials_denied(&chain);
    }
    return rc;
}

/* Fetch new credentials. Store them in `c`, and in the cache for the other agents of this node. */
static int
fetch(struct credential_chain *c, int64_t now_s, struct deadline d, struct err *e)
{
    OCF_CLEANUP(aws_credentials_done) struct aws_credentials found = {};
    int64_t before_s = 0;

    TRY(c->options.role_arn != nullptr
            ? assume_role(c, d, &found, e)
            : providers_search(&(struct providers){&c->options, c->session, c->imds}, d, &found,
                               e));
    log_debug("credentials from %s", found.source);
    aws_credentials_done(&c->current);
    c->current = found;
    found = (struct aws_credentials){};
    before_s = MAX(RENEW_BEFORE_MIN_S, (c->current.expires_s - now_s) / 4);
    before_s = MIN(RENEW_BEFORE_MAX_S, before_s);
    c->renew_s = c->current.expires_s == 0 ? INT64_MAX : c->current.expires_s - before_s;
    write_cache(c);
    /*
     * The metadata service may send credentials that have expired or soon will. Use such
     * credentials for at least RENEW_AGAIN_S, so that the metadata service is not asked again for
     * each call.
     */
    c->renew_s = MAX(c->renew_s, now_s + RENEW_AGAIN_S);
    return 0;
}

/*
 * Renew credentials that will soon expire, and keep the old credentials if the renewal fails. The
 * renewal may use only half of the remaining time, which leaves the other half for the API call.
 *
 * If the provider cannot be reached, even expired credentials are kept. They may still work,
 * because AWS extends their validity during an outage of the metadata service.
 * Source: botocore, InstanceMetadataFetcher._evaluate_expiration().
 */
static int
renew_or_keep(struct credential_chain *c, int64_t now_s, struct deadline d, struct err *e)
{
    struct deadline limit =
        deadline_cap(deadline_cap(d, deadline_left_ms(d) / 2), RENEW_ATTEMPT_MS);
    int64_t left_s = c->current.expires_s - now_s;
    int rc = fetch(c, now_s, limit, e);
    enum err_class class = err_class(rc);
    bool unreachable = class == ERR_CLASS_TRANSIENT || class == ERR_CLASS_THROTTLED ||
                       class == ERR_CLASS_PROTOCOL || class == ERR_CLASS_DEADLINE;

    if (rc == 0 || rc == -ERR_CANCELLED || (left_s <= 0 && !unreachable)) {
        return rc;
    }
    log_warning("credentials %s %lld s%s and cannot be renewed: %s",
                left_s > 0 ? "expire in" : "expired", llabs(left_s), left_s > 0 ? "" : " ago",
                e->text);
    c->renew_s = now_s + RENEW_PAUSE_S;
    write_cache(c);
    return 0;
}

/*
 * Fetch new credentials after AWS has rejected the current ones. To protect the provider from a
 * flood of requests, do so at most once every RENEW_AGAIN_S seconds.
 */
static int
replace_refused(struct credential_chain *c, int64_t now_s, struct deadline d, struct err *e)
{
    if (deadline_now_ms(d) < c->renew_again_ms) {
        (void)err_set(e, ERR_CREDENTIALS, "AWS rejects the credentials (less than %d s old)",
                      RENEW_AGAIN_S);
        return err_advise(e, "check the IAM role of this node");
    }
    TRY(fetch(c, now_s, d, e));
    c->renew_again_ms = deadline_now_ms(d) + RENEW_AGAIN_S * MS_PER_S;
    return 0;
}

int
credentials_get(void *arg, bool renew, struct deadline d, const struct aws_credentials **ret,
                struct err *e)
{
    struct credential_chain *c = arg;
    int64_t now_s = deadline_wall_s(d) + c->session->skew_s;
    /* renew_or_keep() can store an error and still succeed, so keep its error separate from `e`. */
    struct err failure = {};
    int rc = 0;

    if (!renew && c->current.access_key_id.len == 0) {
        read_cache(c);
    }
    if (renew) {
        rc = replace_refused(c, now_s, d, &failure);
    } else if (c->current.access_key_id.len == 0) {
        rc = fetch(c, now_s, d, &failure);
    } else if (now_s >= c->renew_s) {
        rc = renew_or_keep(c, now_s, d, &failure);
    }
    if (rc < 0) {
        *e = failure;
        return rc;
    }
    *ret = &c->current;
    return 0;
}
