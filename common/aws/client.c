/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Open the AWS sessions of an action: find region, endpoint, role and credentials from the
 * options and the environment. The callers make the API calls.
 */
#include "aws/client.h"

#include "aws/clock_skew.h"
#include "base/log.h"

#include <stdio.h>

/* For programs without the parameter api_timeout, such as ocf-aws and instance-health. */
constexpr int AWS_API_TIMEOUT_MS = 5000;

/* --- HTTP and instance metadata -------------------------------------------------------------- */

int
aws_client_instance(struct aws_client *c, struct ec2_instance **ret, struct err *e)
{
    const struct aws_options *p = c->options;

    if (c->transport.send == nullptr) {
        const struct http_options options = {
            .proxy = p->proxy,
            .ca_file = p->ca_file != nullptr ? p->ca_file : aws_getenv("AWS_CA_BUNDLE")};

        TRY(http_open(&options, &c->transport, e));
    }
    if (c->instance.cache == nullptr) {
        c->instance.cache = c->cache;
        imds_init(&c->instance.imds, &c->transport, c->cache,
                  p->metadata_url != nullptr ? p->metadata_url : imds_default_url());
    }
    *ret = &c->instance;
    return 0;
}

int
aws_client_nic(struct aws_client *c, const char *interface, struct deadline d,
               struct instance_nic *ret, struct err *e)
{
    struct ec2_instance *instance = nullptr;

    TRY(aws_client_instance(c, &instance, e));
    return instance_nic(instance, interface, d, ret, e);
}

/* --- sessions -------------------------------------------------------------------------------- */

struct aws_remote {
    struct aws_remote *next;
    char region[AWS_REGION_MAX];
    struct aws_session session;
    /*
     * All sessions with the same role use the credentials of the first such session. In later ones,
     * this member only holds the role's ARN.
     */
    struct credential_chain credentials;
};

static void
init_credentials(struct aws_client *c, struct credential_chain *chain, const char *role_arn)
{
    const struct aws_options *p = c->options;
    const struct credentials_options options = {.profile = p->profile,
                                                .credentials_file = p->credentials_file,
                                                .access_key = p->access_key,
                                                .secret_key = p->secret_key,
                                                .role_arn = role_arn,
                                                .external_id = p->external_id};

    credentials_init(chain, options, &c->session, &c->instance.imds);
}

/*
 * Read the endpoints that a profile may set. An unreadable profile is ignored here, because
 * credentials_get() reports the error later if it needs the profile.
 */
static void
read_profile(struct aws_client *c)
{
    const struct credentials_options *options = &c->credentials.options;
    struct err e = {};

    c->session.profile = credentials_profile(options);
    if (c->session.profile == nullptr) {
        return;
    }
    if (profile_files_read(options->credentials_file, &c->config, &e) < 0) {
        log_debug("cannot read endpoints from the profile: %s", e.text);
        return;
    }
    c->session.config = &c->config;
}

int
aws_client_session(struct aws_client *c, struct deadline d, struct aws_session **ret, struct err *e)
{
    const struct aws_options *p = c->options;
    struct ec2_instance *instance = nullptr;

    TRY(aws_client_instance(c, &instance, e));
    if (c->session.region == nullptr) {
        c->region.max = 64;
        TRY(p->region != nullptr ? 0 : instance_region(instance, d, &c->region, e));
        c->recorder.dir = p->record_dir;
        c->session = (struct aws_session){
            .transport = c->transport,
            .credentials = &c->credentials.source,
            .region = p->region != nullptr ? p->region : buf_str(&c->region),
            .endpoint_url = p->endpoint_url,
            .cache = c->cache,
            .recorder = &c->recorder,
            .attempt_ms = p->api_timeout_ms > 0 ? p->api_timeout_ms : AWS_API_TIMEOUT_MS,
            .skew_s = clock_skew_get(c->cache, d),
        };
        init_credentials(c, &c->credentials, aws_role_of(&p->role_arn, c->session.region));
        read_profile(c);
    }
    *ret = &c->session;
    return 0;
}

static bool
has_role(const struct credential_chain *c, const char *role_arn)
{
    const char *own = c->options.role_arn;

    return own == role_arn || (own != nullptr && role_arn != nullptr && strcmp(own, role_arn) == 0);
}

int
aws_client_session_as(struct aws_client *c, const char *region, const char *role_arn,
                      struct deadline d, struct aws_session **ret, struct err *e)
{
    const struct aws_session *same_role = nullptr;
    struct aws_remote *new = nullptr;

    TRY(aws_client_session(c, d, ret, e));
    same_role = has_role(&c->credentials, role_arn) ? &c->session : nullptr;
    if (same_role != nullptr && strcmp(same_role->region, region) == 0) {
        return 0;
    }
    for (struct aws_remote *r = c->remotes; r != nullptr; r = r->next) {
        if (!has_role(&r->credentials, role_arn)) {
            continue;
        }
        if (strcmp(r->region, region) == 0) {
            *ret = &r->session;
            return 0;
        }
        same_role = &r->session;
    }
    new = NEW(struct aws_remote, 1);
    (void)snprintf(new->region, sizeof(new->region), "%s", region);
    init_credentials(c, &new->credentials, role_arn);
    new->session = c->session;
    new->session.region = new->region;
    new->session.credentials =
        same_role != nullptr ? same_role->credentials : &new->credentials.source;
    new->next = c->remotes;
    c->remotes = new;
    *ret = &new->session;
    return 0;
}

int
aws_client_session_in(struct aws_client *c, const char *region, struct deadline d,
                      struct aws_session **ret, struct err *e)
{
    return aws_client_session_as(c, region, aws_role_of(&c->options->role_arn, region), d, ret, e);
}

int
aws_client_session_for_eni(struct aws_client *c, struct deadline d, struct aws_session **ret,
                           struct err *e)
{
    OCF_BUF struct buf account = BUF_INIT(64);
    char in_arn[80];

    TRY(aws_client_session(c, d, ret, e));
    if (has_role(&c->credentials, nullptr)) {
        return 0;
    }
    TRY(instance_account(&c->instance, d, &account, e));
    (void)snprintf(in_arn, sizeof(in_arn), ":iam::%s:role/", buf_str(&account));
    if (strstr(c->credentials.options.role_arn, in_arn) != nullptr) {
        return 0;
    }
    return aws_client_session_as(c, c->session.region, nullptr, d, ret, e);
}

void
aws_client_done(struct aws_client *c)
{
    while (c->remotes != nullptr) {
        struct aws_remote *r = c->remotes;

        c->remotes = r->next;
        credentials_done(&r->credentials);
        free(r);
    }
    credentials_done(&c->credentials);
    profile_files_done(&c->config);
    imds_done(&c->instance.imds);
    http_close(&c->transport);
    buf_done(&c->region);
    *c = (struct aws_client){.options = c->options, .cache = c->cache};
}
