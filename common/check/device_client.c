/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Turn the parameters of a fence device into the options of an AWS client, as its agent does. */
#include "check/device_client.h"

#include "base/array.h"
#include "base/text.h"

#include <limits.h>
#include <stdio.h>

constexpr int SECRET_MAX = 4096;
#define SECRETS "/var/lib/pacemaker/lrm/secrets"

/* Return a parameter, or nullptr if it is unset. Source: cibsecret(8). */
static const char *
parameter(struct device_client *c, const char *name)
{
    const char *value = cib_parameter(c->device, name);
    struct buf secret = BUF_INIT_SECRET(SECRET_MAX);
    char path[PATH_MAX];
    struct err ignored = {};

    if (value == nullptr || strcmp(value, "lrm://") != 0) {
        return value;
    }
    (void)snprintf(path, sizeof(path), SECRETS "/%s/%s", cib_attribute(c->device, "id"), name);
    /* If the file is missing on this node, the device fails here, and so does its check. */
    (void)!profile_read_file(path, &secret, &ignored);
    ARRAY_PUSH(&c->secrets, &c->n_secrets, &secret);
    return secret.data == nullptr ? value : text_trim(secret.data);
}

static void
read_roles(struct device_client *c)
{
    const char *value = parameter(c, "role_arn");
    OCF_FREE char *copy = must_have(strdup(value == nullptr ? "" : value));
    char *rest = copy;

    for (const char *item = nullptr; (item = strsep(&rest, " ,\t\n")) != nullptr;) {
        if (item[0] != '\0') {
            (void)aws_roles_add(&c->options.role_arn, item);
        }
    }
}

/* fence_aws uses boto3, which prefers the profile [default] to the role of the instance. */
static const char *
profile_of_boto3(void)
{
    struct profile_files files = {};
    struct err e = {};
    bool is_default =
        aws_getenv("AWS_ACCESS_KEY_ID") == nullptr && aws_getenv("AWS_PROFILE") == nullptr &&
        profile_files_read(nullptr, &files, &e) == 0 && profile_exists(&files, "default");

    profile_files_done(&files);
    return is_default ? "default" : nullptr;
}

static bool
is_same(const char *one, const char *other)
{
    return one == nullptr || other == nullptr ? one == other : strcmp(one, other) == 0;
}

struct device_client *
device_client_new(const struct xml_node *device, const struct aws_client *caller)
{
    struct device_client *c = NEW(struct device_client, 1);
    struct aws_options *o = &c->options;

    c->device = device;
    c->region = parameter(c, "region");
    c->is_outside_ec2 = c->region != nullptr && cib_boolean(parameter(c, "skip_race_check"), false);
    o->region = c->is_outside_ec2 ? c->region : nullptr;
    o->access_key = parameter(c, "access_key");
    o->secret_key = parameter(c, "secret_key");
    o->profile = parameter(c, "profile");
    o->credentials_file = parameter(c, "credentials_file");
    o->external_id = parameter(c, "external_id");
    o->endpoint_url = parameter(c, "endpoint_url");
    o->metadata_url = parameter(c, "metadata_url");
    o->proxy = parameter(c, "proxy");
    o->ca_file = parameter(c, "ca_file");
    o->api_timeout_ms = cib_duration_ms(cib_parameter(device, "api_timeout"));
    read_roles(c);
    if (cib_is(device, "type", "fence_aws")) {
        o->profile =
            o->profile == nullptr && o->access_key == nullptr ? profile_of_boto3() : o->profile;
        o->metadata_url = caller->options->metadata_url;
    }
    c->shares_transport = caller->transport.send != nullptr &&
                          is_same(o->proxy, caller->options->proxy) &&
                          is_same(o->ca_file, caller->options->ca_file);
    c->client = (struct aws_client){.options = o, .cache = caller->cache};
    if (c->shares_transport) {
        c->client.transport = caller->transport;
    }
    return c;
}

void
device_client_free(struct device_client *c)
{
    if (c->shares_transport) {
        c->client.transport = (struct http_transport){};
    }
    aws_client_done(&c->client);
    for (size_t i = 0; i < c->n_secrets; i++) {
        buf_done(&c->secrets[i]);
    }
    free(c->secrets);
    free(c);
}

int
device_client_session(struct device_client *c, struct deadline d, struct aws_session **ret,
                      struct err *e)
{
    return c->region == nullptr ? aws_client_session(&c->client, d, ret, e)
                                : aws_client_session_in(&c->client, c->region, d, ret, e);
}
