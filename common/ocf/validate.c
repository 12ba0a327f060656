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
#include <strings.h>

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

/*
 * Warn of unknown parameters. Without a warning, a parameter with a spelling error would be ignored
 * silently.
 */
static void
warn_of_unknown(const struct metadata_agent *agent, const char *name, const char *value)
{
    const char *near = param_nearest(agent->tables, name);

    if (near == NULL) { /* the value may be a secret, so do not print it */
        ocf_print_line("WARNING: %s: %s has no such parameter", name, agent->name);
    } else if (strcmp(near, name) != 0) {
        ocf_print_line("WARNING: %s=\"%.60s\": %s has no such parameter; did you mean %s?", name,
                       value, agent->name, near);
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

int
ocf_validate(struct ocf_ctx *ctx)
{
    const char *url = ctx->aws_params->endpoint_url;
    unsigned n_cluster_errors = 0;

    for (char **entry = environ; *entry != NULL; entry++) {
        const char *value = strchr(*entry, '=');
        char variable[80];
        const char *name = variable + strlen(PARAM_PREFIX);

        if (value == NULL) {
            continue;
        }
        (void)snprintf(variable, sizeof(variable), "%.*s", (int)(value - *entry), *entry);
        if (text_begins_with(variable, PARAM_PREFIX) && !is_foreign(name)) {
            warn_of_unknown(&ctx->agent->metadata, name, value + 1);
        }
        /* Without the parameter endpoint_url, the environment may have a URL for each service. */
        if (url == NULL && text_begins_with(variable, "AWS_ENDPOINT_URL")) {
            warn_of_clear_url(variable, value + 1);
        }
    }
    if (url != NULL) {
        warn_of_clear_url("endpoint_url", url);
    }
    if (ctx->depth < 10) {
        return ctx->worst.exit_code;
    }
    ocf_check_cluster(ctx);
    n_cluster_errors = ctx->n_errors;
    if (ctx->agent->preflight != NULL) {
        ctx->agent->preflight(ctx);
        if (ctx->worst.exit_code != PCMK_OCF_OK) {
            ocf_print_reason(ctx->worst.text, "");
        }
    }
    if (n_cluster_errors > 0 && ctx->n_errors == n_cluster_errors &&
        getenv("OCF_AWS_UNATTENDED") != NULL) {
        ocf_print_line(OCF_CAN_START_LINE);
    }
    return ctx->worst.exit_code;
}
