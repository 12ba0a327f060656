/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The action validate-all: warn of unknown parameters and unencrypted endpoints, and with
 * OCF_CHECK_LEVEL=10 also check the cluster and AWS.
 */
#include "base/log.h"
#include "base/text.h"
#include "ocf/actions.h"

#include <crm/common/results.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* Whether a variable is set by Pacemaker or the OCF standard, and not by the user. */
static bool
is_foreign(const char *name)
{
    static const char *const names[] = {"CRM_meta_", "OCF_CHECK_LEVEL", "crm_feature_set",
                                        "trace_ra",  "trace_file",      "__"};

    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        if (strncmp(name, names[i], strlen(names[i])) == 0) {
            return true;
        }
    }
    return false;
}

/*
 * Warn of unknown parameters. Without a warning, a parameter with a spelling error would be ignored
 * silently.
 */
static void
warn_of_unknown(const struct ocf_agent *agent)
{
    for (char **entry = environ; *entry != NULL; entry++) {
        const char *name = *entry + strlen(PARAM_PREFIX);
        struct err text = {0};
        char bare[64];
        const char *near = NULL;

        if (strncmp(*entry, PARAM_PREFIX, strlen(PARAM_PREFIX)) != 0 || is_foreign(name)) {
            continue;
        }
        (void)snprintf(bare, sizeof(bare), "%.*s", (int)strcspn(name, "="), name);
        if (param_known(agent->metadata.tables, bare)) {
            continue;
        }
        near = param_nearest(agent->metadata.tables, bare);
        if (near == NULL) { /* do not print the value: it may be another program's secret */
            (void)err_set(&text, ERR_PARAM, "%s: %s has no such parameter", bare,
                          agent->metadata.name);
        } else {
            (void)err_set(
                &text, ERR_PARAM, "%s=\"%.60s\": %s has no such parameter; did you mean %s?", bare,
                strchr(name, '=') == NULL ? "" : strchr(name, '=') + 1, agent->metadata.name, near);
        }
        ocf_print_line("WARNING: %s", text.text);
        log_warning("validate-all: %s has no parameter %s", agent->metadata.name, bare);
    }
}

/*
 * Warn of a URL without TLS. The signature of a request protects the secret key, but without TLS
 * anybody on the network path could read the request and its session token.
 */
static void
warn_of_clear_url(const char *name, const char *url)
{
    const char *rest = text_after_userinfo(url);

    if (strncasecmp(url, "http://", 7) == 0) {
        ocf_print_line("WARNING: %s=\"%s%.100s\": requests go there unencrypted, with the session "
                       "token: use https://",
                       name, rest == NULL ? "" : "http://...@", rest == NULL ? url : rest);
        log_warning("validate-all: %s: requests to AWS are not encrypted", name);
    }
}

/*
 * Warn of endpoint URLs without TLS. The URLs come from the parameter endpoint_url. If this
 * parameter is not set, the environment may have one URL for each service.
 */
static void
warn_of_clear_text(const struct ocf_ctx *ctx)
{
    static const char prefix[] = "AWS_ENDPOINT_URL";

    if (ctx->aws_params->endpoint_url != NULL) {
        warn_of_clear_url("endpoint_url", ctx->aws_params->endpoint_url);
        return;
    }
    for (char **entry = environ; *entry != NULL; entry++) {
        const char *value = strchr(*entry, '=');
        char name[64];

        if (value != NULL && strncmp(*entry, prefix, strlen(prefix)) == 0) {
            (void)snprintf(name, sizeof(name), "%.*s", (int)(value - *entry), *entry);
            warn_of_clear_url(name, value + 1);
        }
    }
}

int
ocf_validate(struct ocf_ctx *ctx)
{
    warn_of_unknown(ctx->agent);
    warn_of_clear_text(ctx);
    if (ctx->depth < 10) {
        return ctx->worst.exit_code;
    }
    ocf_check_cluster(ctx);
    if (ctx->agent->preflight != NULL) {
        ctx->agent->preflight(ctx);
        if (ctx->worst.exit_code != PCMK_OCF_OK) {
            ocf_print_reason(ctx->worst.text);
        }
    }
    return ctx->worst.exit_code;
}
