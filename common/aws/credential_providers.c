/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Get credentials from a provider: environment, instance role, container endpoint, web identity or
 * profile. providers_search(), at the end of this file, chooses the provider. credentials.c caches
 * and renews the credentials.
 */
#include "aws/credential_providers.h"

#include "aws/http_retry.h"
#include "aws/sts.h"
#include "base/address.h"
#include "base/json.h"
#include "base/parse.h"
#include "base/text.h"

#include <stdio.h>

constexpr int PROFILE_DEPTH = 4;      /* maximum length of a chain of source_profile settings */
constexpr int DURATION_MIN_S = 900;   /* shortest role session, per the STS API Reference */
constexpr int DURATION_MAX_S = 43200; /* longest role session, per the STS API Reference */
#define CONTAINER_HOST "http://169.254.170.2"
constexpr int CONTAINER_MS = 2000;
#define ROLE_PATH "meta-data/iam/security-credentials/"
/* Maximum number of characters in a role's name; IAM allows 64. */
constexpr int ROLE_NAME_MAX = 128;
constexpr int SILENT_PROFILE = 1; /* from_files() found no credential settings in the profile */

#define FIX_ENVIRONMENT "fix the environment of Pacemaker"

/* The arguments of providers_search(), which all providers need. */
struct search {
    const struct providers *providers;
    struct deadline deadline;
    struct aws_credentials *found;
    struct err *error;
};

/* Whether a key or the token is in quotes, which would be sent to AWS as a part of it. */
static bool
has_quotes(const char *key, const char *secret, const char *token)
{
    const char *const texts[] = {key, secret, token};

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        if (texts[i] != nullptr && (texts[i][0] == '"' || texts[i][0] == '\'')) {
            return true;
        }
    }
    return false;
}

static int
from_environment(const struct search *s)
{
    const struct credentials_options *o = s->providers->options;
    bool is_given = o->access_key != nullptr;
    const char *key = is_given ? o->access_key : aws_getenv("AWS_ACCESS_KEY_ID");
    const char *secret = is_given ? o->secret_key : aws_getenv("AWS_SECRET_ACCESS_KEY");
    const char *token = is_given ? nullptr : aws_getenv("AWS_SESSION_TOKEN");
    int rc = 0;

    if (has_quotes(key, secret, token)) {
        (void)err_set(s->error, ERR_NO_CREDENTIALS, "%s or one of its secrets is in quotes",
                      is_given ? "access_key" : "AWS_ACCESS_KEY_ID");
        return err_advise(s->error, "remove them");
    }
    rc = aws_credentials_set(s->found, key, secret, token);
    if (rc == 0) {
        (void)snprintf(s->found->source, sizeof(s->found->source), "the environment");
        return 0;
    }
    if (key == nullptr || secret == nullptr) {
        (void)err_set(s->error, ERR_NO_CREDENTIALS,
                      "AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY is not set");
    } else if (rc == -ERR_MALFORMED) {
        (void)err_set(s->error, ERR_NO_CREDENTIALS,
                      "invalid character in AWS_ACCESS_KEY_ID or its secrets (only printable ASCII "
                      "without blanks is allowed)");
    } else {
        (void)err_set(s->error, ERR_TOO_BIG, "AWS_ACCESS_KEY_ID or one of its secrets is too long");
    }
    return err_advise(s->error, FIX_ENVIRONMENT);
}

/* --- instance role and container ------------------------------------------------------------- */

/* Read credentials from the JSON answer of the metadata service or the container endpoint. */
static int
read_json(const struct search *s, const struct buf *body, const char *provider)
{
    OCF_JSON struct json_object *j = nullptr;
    const char *code = nullptr;
    const char *expiration = nullptr;

    if (json_parse(buf_str(body), body->len, JSON_OBJECT, &j, s->error) < 0) {
        return err_set(s->error, ERR_MALFORMED, "%s sent invalid credentials (%s)", provider,
                       s->error->text);
    }
    code = json_string(j, "Code");
    if (code != nullptr && strcmp(code, "Success") != 0) {
        (void)err_set(s->error, ERR_NO_CREDENTIALS, "%s has no credentials (%.60s)", provider,
                      code);
        return err_advise(s->error, "check the trust policy of the IAM role");
    }
    if (aws_credentials_set(s->found, json_string(j, "AccessKeyId"),
                            json_string(j, "SecretAccessKey"), json_string(j, "Token")) < 0) {
        return err_set(s->error, ERR_MALFORMED,
                       "%s sent credentials without a valid key and secret", provider);
    }
    expiration = json_string(j, "Expiration");
    s->found->expires_s = expiration == nullptr ? 0 : parse_utc_time(expiration);
    if (expiration != nullptr && s->found->expires_s == 0) {
        return err_set(s->error, ERR_MALFORMED, "%s sent credentials with an invalid Expiration",
                       provider);
    }
    return 0;
}

/*
 * Get the credentials of the instance role. s->found->source is set as soon as the name of the role
 * is known, so even if this function fails, the caller can tell whether a role exists.
 */
static int
from_instance_role(const struct search *s)
{
    OCF_BUF struct buf names = BUF_INIT(ROLE_NAME_MAX);
    OCF_BUF struct buf body = BUF_INIT_SECRET(AWS_SECRET_MAX);
    char path[sizeof(ROLE_PATH) + ROLE_NAME_MAX];
    int rc = imds_get_one(s->providers->imds, ROLE_PATH, s->deadline, &names, s->error);
    int len = (int)strcspn(buf_str(&names), "\r\n");

    if (len > 0) {
        (void)snprintf(path, sizeof(path), ROLE_PATH "%.*s", len, names.data);
        if (!text_is_word(path)) {
            return err_set(s->error, ERR_MALFORMED, "metadata service sent an invalid role name");
        }
        (void)snprintf(s->found->source, sizeof(s->found->source), "instance role %.*s", len,
                       names.data);
        rc = imds_get_one(s->providers->imds, path, s->deadline, &body, s->error);
    }
    if (rc == -ERR_NOT_FOUND || (rc == 0 && len == 0)) {
        (void)err_set(s->error, ERR_NO_CREDENTIALS, "no IAM role on this instance");
        return err_advise(s->error, "attach an instance profile");
    }
    TRY(rc);
    return read_json(s, &body, "metadata service");
}

static bool
is_in_container(void)
{
    return aws_getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != nullptr ||
           aws_getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != nullptr;
}

/*
 * Check the URL of the container endpoint. Plain HTTP is allowed only for this host and for the
 * link-local endpoints of ECS and EKS. Only a port number may follow the host name. Otherwise
 * "http://127.0.0.1:x@example.com/" would pass the check, although its real host is example.com.
 */
static bool
is_allowed_container_url(const char *url)
{
    static const char *const networks[] = {"127.0.0.0/8", "::1/128", "169.254.170.2/32",
                                           "169.254.170.23/32", "fd00:ec2::23/128"};
    char host[64] = "";
    int end = 0;
    struct addr a;
    struct addr net;

    if (strncmp(url, "https://", 8) == 0) {
        return true;
    }
    if (sscanf(url, "http://[%63[^]]]%n", host, &end) != 1) {
        (void)sscanf(url, "http://%63[^:/?#]%n", host, &end);
    }
    if (end == 0 || strchr("/?#", url[end + strspn(url + end, ":0123456789")]) == nullptr) {
        return false;
    }
    for (size_t i = 0; addr_parse(host, &a) && i < ARRAY_LEN(networks); i++) {
        if (addr_parse_cidr(networks[i], &net) && addr_contains(&net, &a)) {
            return true;
        }
    }
    return strcmp(host, "localhost") == 0;
}

static int
add_container_authorization(struct http_job *job, struct err *e)
{
    const char *file = aws_getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    const char *value = aws_getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN");
    OCF_BUF struct buf token = BUF_INIT_SECRET(AWS_SECRET_MAX);

    if (file != nullptr) {
        TRY(profile_read_file(file, &token, e));
    } else if (value != nullptr && buf_adds(&token, value) < 0) {
        return err_set(e, ERR_TOO_BIG, "container authorization token is too long");
    }
    if (!text_is_printable(buf_str(&token))) {
        return err_set(e, ERR_PROFILE,
                       "container authorization token is not one line of printable ASCII");
    }
    if (token.len > 0) {
        http_job_add_header(job, "Authorization", token.data);
    }
    return 0;
}

static int
classify_container_answer(void *, struct http_job *job)
{
    long status = job->x.answer.status;

    if (job->error.code == 0 && status != 200) {
        return err_set(&job->error, status >= 500 ? ERR_SERVICE : ERR_NO_CREDENTIALS,
                       "container endpoint fails with HTTP status %ld", status);
    }
    return job->error.code;
}

static int
from_container(const struct search *s)
{
    static const struct http_retry_ops ops = {.classify = classify_container_answer};
    const char *relative = aws_getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    OCF_HTTP_JOB struct http_job job = {.x.request = {.method = "GET",
                                                      .url = job.url,
                                                      .server = "container endpoint",
                                                      .max_answer = AWS_SECRET_MAX,
                                                      .attempt_ms = CONTAINER_MS,
                                                      .direct = true,
                                                      .secret = true}};
    int len =
        snprintf(job.url, HTTP_URL_MAX, "%s%s", relative != nullptr ? CONTAINER_HOST : "",
                 relative != nullptr ? relative : getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"));

    if (!text_is_word(job.url)) {
        (void)err_set(s->error, ERR_PROFILE,
                      "invalid character in AWS_CONTAINER_CREDENTIALS_%s_URI (only printable ASCII "
                      "without blanks is allowed)",
                      relative != nullptr ? "RELATIVE" : "FULL");
        return err_advise(s->error, FIX_ENVIRONMENT);
    }
    if (len >= HTTP_URL_MAX || !is_allowed_container_url(job.url)) {
        (void)err_set(s->error, ERR_PROFILE,
                      "AWS_CONTAINER_CREDENTIALS_FULL_URI must use https (plain http is allowed "
                      "only for this host and the ECS and EKS endpoints)");
        return err_advise(s->error, FIX_ENVIRONMENT);
    }
    TRY(add_container_authorization(&job, s->error));
    if (http_retry_all(s->providers->imds->transport, &ops, &job, 1, s->deadline) < 0) {
        *s->error = job.error;
        return err_advise(s->error, "check the credentials agent of ECS or EKS");
    }
    (void)snprintf(s->found->source, sizeof(s->found->source), "container endpoint");
    return read_json(s, &job.x.answer.body, "container endpoint");
}

/* --- web identity ---------------------------------------------------------------------------- */

/*
 * Strip trailing white space from the buffer, and check that it holds a JSON Web Token: three
 * base64url parts separated by dots. The token is sent to AWS. Without this check, a user who can
 * configure the path could make the agent, which runs as root, send any file to AWS.
 */
static bool
is_web_identity(struct buf *b)
{
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    const char *part = buf_str(b);

    while (b->len > 0 && strchr(" \t\r\n", b->data[b->len - 1]) != nullptr) {
        b->data[--b->len] = '\0';
    }
    for (unsigned i = 0; i < 3; i++) {
        size_t len = strspn(part, letters);

        if (len == 0 || part[len] != (i < 2 ? '.' : '\0')) {
            return false;
        }
        part += len + 1;
    }
    return part == b->data + b->len + 1;
}

static int
from_web_identity(const struct search *s, struct sts_role role, const char *file)
{
    OCF_BUF struct buf text = BUF_INIT_SECRET(AWS_SECRET_MAX);

    TRY(profile_read_file(file, &text, s->error));
    if (!is_web_identity(&text)) {
        return err_set(s->error, ERR_PROFILE, "%s is not a web identity token (JWT)", file);
    }
    role.web_identity_token = buf_str(&text);
    return sts_assume_role(s->providers->session, nullptr, &role, s->found, s->deadline, s->error);
}

/* --- profiles -------------------------------------------------------------------------------- */

static int from_profile(const struct search *s, const struct profile_files *f, const char *profile,
                        unsigned depth);

/* Get the credentials that sign the AssumeRole call for a profile with role_arn. */
static int
from_profile_source(const struct search *s, const struct profile_files *f, const char *profile,
                    unsigned depth)
{
    const char *other = profile_value(f, profile, "source_profile");
    const char *provider = profile_value(f, profile, "credential_source");

    if (other != nullptr) {
        return from_profile(s, f, other, depth + 1);
    }
    if (provider == nullptr) {
        return err_set(s->error, ERR_PROFILE,
                       "profile \"%.60s\" has role_arn without source_profile or credential_source",
                       profile);
    }
    if (strcmp(provider, "Environment") == 0) {
        return from_environment(s);
    }
    if (strcmp(provider, "Ec2InstanceMetadata") == 0) {
        return from_instance_role(s);
    }
    if (strcmp(provider, "EcsContainer") == 0 && is_in_container()) {
        return from_container(s);
    }
    return err_set(s->error, ERR_PROFILE,
                   "credential_source \"%.40s\" must be Environment, Ec2InstanceMetadata or, in a "
                   "container, EcsContainer",
                   provider);
}

static int
from_profile_role(const struct search *s, const struct profile_files *f, const char *profile,
                  unsigned depth)
{
    const char *token_file = profile_value(f, profile, "web_identity_token_file");
    struct sts_role role = {.role_arn = profile_value(f, profile, "role_arn"),
                            .session_name = profile_value(f, profile, "role_session_name")};
    uint64_t seconds = 0;

    if (token_file != nullptr) {
        return from_web_identity(s, role, token_file);
    }
    role.external_id = profile_value(f, profile, "external_id");
    role.duration_s = profile_value(f, profile, "duration_seconds");
    if (role.duration_s != nullptr && (!parse_number(role.duration_s, &seconds) ||
                                       seconds < DURATION_MIN_S || seconds > DURATION_MAX_S)) {
        return err_set(s->error, ERR_PROFILE,
                       "profile \"%.60s\" has duration_seconds \"%.20s\", allowed is %d to %d",
                       profile, role.duration_s, DURATION_MIN_S, DURATION_MAX_S);
    }
    TRY(from_profile_source(s, f, profile, depth));
    return sts_assume_role(s->providers->session, s->found, &role, s->found, s->deadline, s->error);
}

/* `depth` is the number of source_profile settings that have led to this profile. */
static int
from_profile(const struct search *s, const struct profile_files *f, const char *profile,
             unsigned depth)
{
    const char *key = profile_value(f, profile, "aws_access_key_id");
    const char *secret = profile_value(f, profile, "aws_secret_access_key");
    const char *token = profile_value(f, profile, "aws_session_token");
    bool has_keys = key != nullptr && secret != nullptr;

    if (depth >= PROFILE_DEPTH) {
        return err_set(s->error, ERR_PROFILE,
                       "profile \"%.60s\" ends a source_profile chain of more than %d profiles",
                       profile, PROFILE_DEPTH);
    }
    if (!profile_exists(f, profile)) {
        return err_set(s->error, ERR_PROFILE,
                       "no profile \"%.60s\" in the credentials or config file", profile);
    }
    /*
     * If a source profile has both keys and a role, use the keys, as the SDKs do. This allows a
     * profile to name itself as source_profile, and to assume its role with its own keys.
     */
    if (profile_value(f, profile, "role_arn") != nullptr && (depth == 0 || !has_keys)) {
        return from_profile_role(s, f, profile, depth);
    }
    if (!has_keys && (profile_value(f, profile, "credential_process") != nullptr ||
                      profile_value(f, profile, "sso_session") != nullptr ||
                      profile_value(f, profile, "sso_account_id") != nullptr)) {
        (void)err_set(s->error, ERR_PROFILE,
                      "profile \"%.60s\" uses unsupported credential_process or SSO", profile);
        return err_advise(s->error, "use keys or a role");
    }
    if (!has_keys) {
        return err_set(s->error, ERR_PROFILE,
                       "profile \"%.60s\" needs aws_access_key_id and aws_secret_access_key, or "
                       "role_arn",
                       profile);
    }
    if (has_quotes(key, secret, token)) {
        (void)err_set(s->error, ERR_PROFILE, "profile \"%.60s\" has a key or token in quotes",
                      profile);
        return err_advise(s->error, "remove them");
    }
    if (aws_credentials_set(s->found, key, secret, token) < 0) {
        return err_set(s->error, ERR_PROFILE,
                       "profile \"%.60s\" has an invalid character in a key or token (only "
                       "printable ASCII without blanks is allowed)",
                       profile);
    }
    (void)snprintf(s->found->source, sizeof(s->found->source), "profile %.80s", profile);
    return 0;
}

/* Check whether a profile has any credential settings. Many profiles set only a region. */
static bool
has_credential_settings(const struct profile_files *f, const char *profile)
{
    static const char *const keys[] = {
        "aws_access_key_id",  "aws_secret_access_key", "aws_session_token", "role_arn",
        "source_profile",     "credential_source",     "sso_session",       "sso_account_id",
        "credential_process", "login_session"};

    for (size_t i = 0; i < ARRAY_LEN(keys); i++) {
        if (profile_value(f, profile, keys[i]) != nullptr) {
            return true;
        }
    }
    return false;
}

/*
 * Get the credentials of the profile `named`. If `named` is nullptr, use the profile [default],
 * which need not exist. Returns 0, SILENT_PROFILE or an error.
 */
static int
from_files(const struct search *s, const char *named)
{
    const char *profile = named != nullptr ? named : "default";
    OCF_CLEANUP(profile_files_done) struct profile_files f = {};
    unsigned line = 0;
    int rc = 0;

    TRY(profile_files_read(s->providers->options->credentials_file, &f, s->error));
    line = has_credential_settings(&f, profile) ? 0 : profile_line_with_keys(&f, profile);
    if (line > 0 && f.damage.code == 0) {
        /* The user wants these keys. The instance role may have other permissions. */
        (void)err_set(s->error, ERR_PROFILE, "profile \"%.60s\" has a misnamed key in line %u",
                      profile, line);
        return err_advise(s->error, "write aws_access_key_id=KEY, without export");
    }
    if (f.damage.code == 0 && !has_credential_settings(&f, profile) &&
        (named == nullptr || profile_exists(&f, profile))) {
        return SILENT_PROFILE;
    }
    rc = from_profile(s, &f, profile, 0);
    if (rc == -ERR_PROFILE && f.damage.code < 0) {
        /* Report the syntax error too, because the faulty line may hold the missing setting. */
        (void)err_set(s->error, ERR_PROFILE, "%s (%s)", f.damage.text, s->error->text);
        return err_advise(s->error, "correct this line");
    }
    return rc;
}

/* --- the order of the providers -------------------------------------------------------------- */

/*
 * Use the instance role, and fall back to the profile [default] only if the instance has no role.
 * The SDKs try [default] first, but early versions of these agents ignored that profile. If we
 * followed the SDKs, an upgrade could switch a working cluster from its instance role to outdated
 * keys in a file.
 */
static int
from_instance_role_or_default(const struct search *s)
{
    int role_rc = from_instance_role(s);
    bool has_role = s->found->source[0] != '\0';
    int rc = SILENT_PROFILE;

    if ((role_rc == -ERR_NO_CREDENTIALS && !has_role) || role_rc == -ERR_IMDS_DISABLED) {
        rc = from_files(s, nullptr);
    }
    return rc == SILENT_PROFILE ? role_rc : rc;
}

const char *
credentials_profile(const struct credentials_options *options)
{
    const char *profile =
        options->profile != nullptr ? options->profile : aws_getenv("AWS_PROFILE");

    return profile == nullptr && options->credentials_file != nullptr ? "default" : profile;
}

int
providers_search(const struct providers *p, struct deadline d, struct aws_credentials *ret,
                 struct err *e)
{
    const struct search s = {.providers = p, .deadline = d, .found = ret, .error = e};
    bool has_parameter = p->options->profile != nullptr || p->options->credentials_file != nullptr;
    const char *profile = credentials_profile(p->options);
    const struct sts_role web_role = {.role_arn = aws_getenv("AWS_ROLE_ARN")};
    const char *token_file = aws_getenv("AWS_WEB_IDENTITY_TOKEN_FILE");
    int rc = 0;

    /*
     * If AWS_ACCESS_KEY_ID is set without AWS_SECRET_ACCESS_KEY, use the profile that AWS_PROFILE
     * names. If AWS_PROFILE is not set either, from_environment() reports the missing key.
     */
    if (p->options->access_key != nullptr ||
        (!has_parameter && aws_getenv("AWS_ACCESS_KEY_ID") != nullptr &&
         (aws_getenv("AWS_SECRET_ACCESS_KEY") != nullptr || profile == nullptr))) {
        return from_environment(&s);
    }
    if (profile == nullptr && web_role.role_arn != nullptr && token_file != nullptr) {
        return from_web_identity(&s, web_role, token_file);
    }
    if (profile == nullptr) {
        return is_in_container() ? from_container(&s) : from_instance_role_or_default(&s);
    }
    rc = from_files(&s, profile);
    if (rc != SILENT_PROFILE) {
        return rc;
    }
    if (is_in_container()) {
        return from_container(&s);
    }
    rc = from_instance_role(&s);
    if (rc == -ERR_NO_CREDENTIALS) {
        (void)err_set(e, ERR_NO_CREDENTIALS,
                      "no IAM role on this instance, no keys in profile \"%.40s\"", profile);
        return err_advise(e, "attach an instance profile");
    }
    return rc;
}
