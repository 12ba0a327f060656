/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The action validate-all: warn of unknown parameters and unencrypted endpoints, and with
 * OCF_CHECK_LEVEL=10 also check the cluster and AWS.
 */
#include "base/log.h"
#include "base/text.h"
#include "cluster/daemon_environment.h"
#include "findings/finding_text.h"
#include "findings/validation.h"
#include "ocf/actions.h"
#include "ocf/region_guard.h"

#include <crm/common/results.h>
#include <stdio.h>
#include <strings.h>

constexpr int VALUE_SHOWN_MAX = 60;

/* Whether a variable is set by Pacemaker or the OCF standard, and not by the user. */
static bool
is_foreign(const char *name)
{
    static const char *const names[] = {"CRM_meta_", "OCF_CHECK_LEVEL", "crm_feature_set",
                                        "trace_ra",  "trace_file",      "__"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        if (text_begins_with(name, names[i])) {
            return true;
        }
    }
    return false;
}

/* Without a warning, a parameter with a spelling error would be ignored silently. */
static void
warn_of_unknown(const struct ocf_ctx *ctx, const char *name, const char *value)
{
    const struct metadata_agent *agent = &ctx->agent->metadata;
    const char *near = param_nearest(agent->tables, name);
    OCF_FREE char *shown = must_have(strndup(value, VALUE_SHOWN_MAX));

    if (near == nullptr) { /* the value may be a secret, so do not print it */
        OCF_FINDING(ctx, "unknown-parameter", "parameter", name, "agent", agent->name);
    } else if (strcmp(near, name) != 0) {
        OCF_FINDING(ctx, "misspelt-parameter", "parameter", name, "value", shown, "agent",
                    agent->name, "near", near);
    } else {
        return;
    }
    log_warning("validate-all: %s has no parameter %s", agent->name, name);
}

/*
 * Warn of a URL without TLS. The signature of a request protects the secret key, but without TLS
 * anybody on the network path could read the request and its session token.
 */
static void
warn_of_clear_url(const struct ocf_ctx *ctx, const char *name, const char *url)
{
    const char *rest = text_after_userinfo(url);

    if (strncasecmp(url, "http://", 7) == 0) {
        char shown[128];

        (void)snprintf(shown, sizeof(shown), "%s%.100s", rest == nullptr ? "" : "http://...@",
                       rest == nullptr ? url : rest);
        OCF_FINDING(ctx, "unencrypted-endpoint", "parameter", name, "url", shown);
        log_warning("validate-all: %s: requests to AWS are not encrypted", name);
    }
}

static void
check_environment(const struct ocf_ctx *ctx)
{
    const char *url = ctx->aws_params->client.endpoint_url;

    for (char **entry = environ; *entry != nullptr; entry++) {
        const char *value = strchr(*entry, '=');
        char variable[80];
        const char *name = variable + strlen(PARAM_PREFIX);

        if (value == nullptr) {
            continue;
        }
        (void)snprintf(variable, sizeof(variable), "%.*s", (int)(value - *entry), *entry);
        if (text_begins_with(variable, PARAM_PREFIX) && !is_foreign(name)) {
            warn_of_unknown(ctx, name, value + 1);
        }
        /* Without the parameter endpoint_url, the environment may have a URL for each service. */
        if (url == nullptr && text_begins_with(variable, "AWS_ENDPOINT_URL")) {
            warn_of_clear_url(ctx, variable, value + 1);
        }
    }
    if (url != nullptr) {
        warn_of_clear_url(ctx, "endpoint_url", url);
    }
}

void
ocf_adopt_environment(const struct ocf_ctx *ctx)
{
    OCF_BUF struct buf changed = BUF_INIT(MESSAGE_MAX);

    if (daemon_environment_adopt(&changed) && changed.len > 0) {
        OCF_FINDING(ctx, "other-environment", "variables", buf_str(&changed));
    }
}

void
ocf_print_findings(const struct ocf_ctx *ctx)
{
    if (ctx->findings != nullptr && validation_is_asked()) {
        validation_print(ctx->findings);
    }
}

int
ocf_validate(struct ocf_ctx *ctx)
{
    const struct finding *worst = nullptr;
    char reason[EXIT_REASON_MAX + 1];

    if (ocf_is_asked_for_location(ctx)) {
        return ocf_locate(ctx);
    }
    check_environment(ctx);
    if (ctx->depth < 10) {
        return PCMK_OCF_OK;
    }
    /* A program that asks for the findings checks the cluster once, for all resources. */
    if (ctx->agent->check_cluster != nullptr && !validation_is_asked()) {
        struct findings of_cluster = {};

        ctx->agent->check_cluster(ctx->instance, &ctx->client, ctx->deadline, &of_cluster);
        ocf_take_findings(ctx, &of_cluster);
    }
    if (ctx->agent->preflight != nullptr) {
        ctx->agent->preflight(ctx);
    }
    ocf_follow_connections(ctx);
    worst = findings_worst_exit(ctx->findings);
    if (worst == nullptr) {
        return PCMK_OCF_OK;
    }
    finding_reason(worst, reason);
    ocf_print_line(OCF_REASON_PREFIX "%s", reason);
    return finding_exit_code(worst);
}
