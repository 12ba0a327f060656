/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Assume an IAM role, and read the credentials that STS returns. credentials.c caches them. */
#include "aws/sts.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

static const struct aws_service service = {
    .prefix = "sts", .env_name = "STS", .version = "2011-06-15"};

/* Whether the date exists. timegm() accepts February 30, for example, and changes it to March 2. */
static bool
is_date(const struct tm *tm)
{
    struct tm date = {.tm_year = tm->tm_year, .tm_mon = tm->tm_mon, .tm_mday = tm->tm_mday};

    (void)timegm(&date);
    return date.tm_mday == tm->tm_mday;
}

int64_t
sts_parse_time(const char *text)
{
    struct tm tm = {0};
    const char *end = strptime(text, "%Y-%m-%dT%H:%M:%S", &tm);

    if (end == NULL || !is_date(&tm)) {
        return 0;
    }
    if (*end == '.') {
        end += 1 + strspn(end + 1, "0123456789");
    }
    return strcmp(end, "Z") == 0 || strcmp(end, "+00:00") == 0 ? (int64_t)timegm(&tm) : 0;
}

static int
read_credentials(const struct xml_node *n, struct aws_credentials *ret)
{
    const char *key = xml_text(n, "AccessKeyId");
    const char *secret = xml_text(n, "SecretAccessKey");
    const char *token = xml_text(n, "SessionToken");
    const char *expiration = xml_text(n, "Expiration");

    if (key == NULL || secret == NULL || token == NULL || expiration == NULL) {
        return -ERR_MALFORMED;
    }
    ret->expires_s = sts_parse_time(expiration);
    if (ret->expires_s == 0) {
        return -ERR_MALFORMED;
    }
    return aws_credentials_set(ret, key, secret, token);
}

int
sts_assume_role(struct aws_session *s, const struct sts_role *role, struct aws_credentials *ret,
                struct deadline d, struct err *e)
{
    bool web = role->web_identity_token != NULL;
    OCF_AWS_CALL struct aws_call c;
    struct aws_credentials found = AWS_CREDENTIALS_INIT;
    int rc = 0;

    aws_call_init(&c, &service, web ? "AssumeRoleWithWebIdentity" : "AssumeRole");
    c.secret = true;
    c.body.secret = true;
    c.anonymous = web;
    aws_call_param(&c, role->role_arn, "RoleArn");
    aws_call_param(&c, role->session_name, "RoleSessionName");
    if (role->external_id != NULL) {
        aws_call_param(&c, role->external_id, "ExternalId");
    }
    if (role->duration_s != NULL) {
        aws_call_param(&c, role->duration_s, "DurationSeconds");
    }
    if (web) {
        aws_call_param(&c, role->web_identity_token, "WebIdentityToken");
    }
    if (aws_call_one(s, &c, d, e) < 0) {
        return err_prefix(e, "%s", role->role_arn);
    }
    rc = read_credentials(
        xml_find(xml_root(c.answer, NULL), web ? "AssumeRoleWithWebIdentityResult/Credentials"
                                               : "AssumeRoleResult/Credentials"),
        &found);
    if (rc < 0) {
        aws_credentials_done(&found);
        return err_set(e, (enum err_code) - rc, "%s: answer has no usable credentials", c.action);
    }
    (void)snprintf(found.source, sizeof(found.source), "role %.80s", role->role_arn);
    *ret = found;
    return 0;
}
