/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Assume an IAM role, and read the credentials that STS returns. credentials.c caches the
 * credentials.
 */
#include "aws/sts.h"

#include "base/parse.h"

#include <ctype.h>
#include <stdio.h>
#include <time.h>

constexpr int SESSION_NAME_MAX = 64;

static const struct aws_service service = {
    .prefix = "sts", .env_name = "STS", .version = "2011-06-15"};

/*
 * Make a session name from the host name, so that CloudTrail shows which host has made a call.
 * Characters that are not allowed in a session name become '-'.
 */
static const char *
default_session_name(char out[SESSION_NAME_MAX])
{
    const char *name = aws_getenv("AWS_ROLE_SESSION_NAME");
    char host[65] = "";

    if (name != nullptr) {
        return name;
    }
    (void)gethostname(host, sizeof(host) - 1);
    for (char *p = host; *p != '\0'; p++) {
        if (!isalnum((unsigned char)*p) && strchr("-_.", *p) == nullptr) {
            *p = '-';
        }
    }
    (void)snprintf(out, SESSION_NAME_MAX, "ocf-aws-%.50s", host);
    return out;
}

static int
read_credentials(const struct xml_node *n, struct aws_credentials *ret)
{
    const char *token = xml_text(n, "SessionToken");
    const char *expiration = xml_text(n, "Expiration");
    int64_t expires_s = expiration == nullptr ? 0 : parse_utc_time(expiration);

    if (token == nullptr || expires_s == 0) {
        return -ERR_MALFORMED;
    }
    TRY(aws_credentials_set(ret, xml_text(n, "AccessKeyId"), xml_text(n, "SecretAccessKey"),
                            token));
    ret->expires_s = expires_s;
    return 0;
}

int
sts_assume_role(const struct aws_session *s, const struct aws_credentials *base,
                const struct sts_role *role, struct aws_credentials *ret, struct deadline d,
                struct err *e)
{
    bool web = role->web_identity_token != nullptr;
    struct aws_credentials_source fixed = {.current = base};
    struct aws_session session = *s;
    OCF_AWS_CALL struct aws_call c;
    char name[SESSION_NAME_MAX];
    int rc = 0;

    session.credentials = web ? nullptr : &fixed;
    aws_call_init(&c, &service, web ? "AssumeRoleWithWebIdentity" : "AssumeRole");
    c.secret = true;
    c.body.secret = true;
    aws_call_param(&c, role->role_arn, "RoleArn");
    aws_call_param(&c,
                   role->session_name != nullptr ? role->session_name : default_session_name(name),
                   "RoleSessionName");
    aws_call_param(&c, role->external_id, "ExternalId");
    aws_call_param(&c, role->duration_s, "DurationSeconds");
    aws_call_param(&c, role->web_identity_token, "WebIdentityToken");
    if (aws_call_one(&session, &c, d, e) < 0) {
        if (e->code == -ERR_DENIED && e->advice[0] == '\0') {
            const char *slash = strrchr(role->role_arn, '/');

            (void)err_advise(e, "check the trust policy of role %s",
                             slash == nullptr ? role->role_arn : slash + 1);
        }
        return err_add_detail(e, "%s", role->role_arn);
    }
    rc = read_credentials(
        xml_find(xml_root(c.answer, nullptr), web ? "AssumeRoleWithWebIdentityResult/Credentials"
                                                  : "AssumeRoleResult/Credentials"),
        ret);
    if (rc < 0) {
        return aws_invalid_reply(e, (enum err_code) - rc, "%s: answer has no usable credentials",
                                 c.action);
    }
    (void)snprintf(ret->source, sizeof(ret->source), "role %.80s", role->role_arn);
    return 0;
}
