/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Pacemaker keeps the degraded result of a monitor when it cancels that monitor, as in maintenance
 * mode. The scheduler takes the result for a running monitor, and never starts it again. Only a
 * refresh always removes the result: --cleanup overlooks one whose failure-timeout has passed.
 */
#include "lost_monitors.h"

#include "base/log.h"
#include "cluster/resources.h"

constexpr int REFRESH_MS = 5000;

/* Degraded results without a later result of their monitor, and without a later start or stop. */
#define LAST_RESULTS                                                                               \
    "*[@uname='%s']/lrm/*/*[@provider='aws'][not(*[@interval=0][@op-status=-1])]"                  \
    "/*[@rc-code=190][@interval > 0][not(../*[@interval=0]/@call-id > @call-id)]"                  \
    "[not(../*[@id=../*[@rc-code=190]/@operation_key]/@call-id >= @call-id)]"

/* Return the time within which a monitor must have another result, or 0 if it need not run. */
static uint64_t
period_ms(const struct cib *c, const struct xml_node *resource, uint64_t interval_ms)
{
    OCF_FREE const struct xml_node **ops = resource_operations(resource, "monitor");

    if (cib_boolean(resource_meta(c, resource, "maintenance"), false)) {
        return 0;
    }
    for (size_t i = 0; ops[i] != nullptr; i++) {
        if (resource_op_interval_ms(c, ops[i]) == interval_ms) {
            return interval_ms + cib_duration_ms(resource_op_setting(c, ops[i], "timeout", "20s"));
        }
    }
    return 0;
}

/* --force spares the rest of a group. Of a clone it would take one instance, which may be
 * elsewhere. */
static void
refresh(const struct xml_node *resource, const char *node, struct deadline d)
{
    const char *id = resource_id(resource);
    const char *only = resource_is_cloned(resource) ? nullptr : "--force";
    const char *const argv[] = {"crm_resource", "--refresh", "--resource", id,
                                "--node",       node,        only,         nullptr};
    struct err e = {};

    log_warning("Pacemaker has not resumed the monitor of %s; refreshing it", id);
    if (cib_ask(argv, deadline_cap(d, REFRESH_MS), nullptr, &e) < 0) {
        log_warning("%s; the next monitor tries again", e.text);
    }
}

bool
lost_monitors_restart(const struct ocf_ctx *ctx, const struct cib *c, const char *node)
{
    OCF_FREE const struct xml_node **results = xml_select_all(c->status, LAST_RESULTS, node);
    bool is_done = true;

    for (const struct xml_node **r = results; *r != nullptr; r++) {
        const char *id = resource_id(xml_parent(*r));
        uint64_t limit_ms = period_ms(c, resource_find(c, id), cib_number(*r, "interval"));

        if (limit_ms == 0) {
            continue;
        }
        /* A monitor that is still degraded may have the same entries, as after an election. */
        if (!ocf_was_degraded_within(ctx, id, cib_attribute(*r, "interval"), limit_ms)) {
            refresh(resource_find(c, id), node, ctx->deadline);
        }
        is_done = false;
    }
    return is_done;
}
