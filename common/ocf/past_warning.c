/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Follow the degraded results of monitors, and end their traces in the cluster when a fault is
 * over. */
#include "cluster/degraded_result.h"
#include "ocf/actions.h"

#include <crm/common/results.h>
#include <stdio.h>

#define KEY "degraded" /* do not rename, as this entry must survive upgrades */

/* Returns true if there was nothing to remove. */
static bool
remove_failure(const struct ocf_ctx *ctx, const char *interval)
{
    return !ocf_is_run_by_cluster() ||
           !cib_boolean(getenv("OCF_RESKEY_CRM_meta_aws_clear_degraded"), true) ||
           degraded_result_remove(getenv("OCF_RESKEY_CRM_meta_on_node"), ctx->instance, interval,
                                  ctx->deadline);
}

void
ocf_end_past_warning(const struct ocf_ctx *ctx, int exit_code)
{
    OCF_FREE char *of_any_monitor = ocf_key(ctx, KEY);
    OCF_FREE char *of_this_monitor = NULL;
    char what[64];

    if (ctx->operation == OCF_OP_STOP && exit_code == PCMK_OCF_OK &&
        state_has(&ctx->cache, of_any_monitor, NULL) > 0) {
        (void)remove_failure(ctx, NULL);
        cache_drop(&ctx->cache, of_any_monitor);
    }
    if (ctx->interval == NULL) {
        return;
    }
    (void)snprintf(what, sizeof(what), KEY "%s", ctx->interval);
    of_this_monitor = ocf_key(ctx, what);
    if (exit_code == PCMK_OCF_DEGRADED) {
        (void)!state_touch(&ctx->cache, of_any_monitor, NULL);
        (void)!state_touch(&ctx->cache, of_this_monitor, NULL);
        ocf_show_fault(ctx);
    } else if (exit_code == PCMK_OCF_OK && state_has(&ctx->cache, of_this_monitor, NULL) > 0 &&
               ocf_hide_fault(ctx) && remove_failure(ctx, ctx->interval)) {
        /*
         * Pacemaker may record the last degraded result late. So keep the state file, and try again
         * in each monitor, until the CIB has no degraded result left.
         */
        cache_drop(&ctx->cache, of_this_monitor);
    }
}
