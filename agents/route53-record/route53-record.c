/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Points a host name to the active node by changing its A and AAAA records in Route 53. */
#include "check/check.h"
#include "ocf/active_marker.h"
#include "ocf/link.h"
#include "ocf/region_guard.h"
#include "record.h"

/*
 * A marker file (ocf/active_marker.h) shows whether the resource is active on this node. The
 * records cannot show this, because they still point to the node after a stop.
 *
 * If the zone was deleted or the record has become an alias, moving the resource to another node
 * would not help. A monitor therefore reports DEGRADED in these cases. A start fails.
 */
static void
probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    struct err *why = &ret->why;

    ret->local = active_marker_state(ctx, why);
    link_probe(ctx, false, ret);
    if (ret->state != OCF_UNKNOWN || !record_is_misconfigured(why)) {
        return;
    }
    if (ctx->operation == OCF_OP_MONITOR || ctx->operation == OCF_OP_PROBE) {
        ret->state = OCF_DEGRADED;
    } else if (why->code == -ERR_NOT_FOUND) {
        /* Let Pacemaker try another node, which may have credentials for the right account. */
        why->code = -ERR_PARAM_LOCAL;
    }
}

/*
 * Create the marker file before the records are written. If the start is interrupted, the marker
 * file then tells a later probe that the records may have been changed. `rewrite` is ignored,
 * because a read from Route 53 always shows the latest write.
 */
static enum ocf_acquired
acquire(struct ocf_ctx *ctx, bool, struct err *e)
{
    const struct record *r = ctx->params;
    enum ocf_acquired result =
        active_marker_set(ctx, e) < 0 ? OCF_ACQUIRE_FAILED : link_take(ctx, false, e);
    bool has_started = result <= OCF_ACQUIRE_ACCEPTED && ctx->operation == OCF_OP_START;

    if (result == OCF_ACQUIRE_FAILED && e->code == -ERR_REJECTED && r->is_denied) {
        /* Exit with "insufficient privileges" even if IAM denies access to only one zone. */
        e->code = -ERR_DENIED;
    }
    for (size_t i = 0; has_started && i < r->n_zones; i++) {
        struct err leftover;

        if (checks_leftover(r, &r->zones[i], &leftover) < 0) {
            ocf_warn(ctx, "started, but some clients may not reach this node", &leftover);
        }
    }
    return result;
}

/* With delete_on_stop, the record may be gone, unless the stop is known to have left it. */
static int
acquire_local(struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;

    return r->delete_on_stop && !ctx->is_restart ? err_of(e, -ERR_NOT_FOUND)
                                                 : active_marker_set(ctx, e);
}

static int
release_local(struct ocf_ctx *ctx, struct err *)
{
    struct record *r = ctx->params;
    struct err why = {};

    r->was_active = active_marker_state(ctx, &why) == OCF_ACTIVE;
    active_marker_remove(ctx);
    visibility_forget(ctx);
    return 0;
}

/*
 * Delete the record if delete_on_stop is set. Otherwise the record stays for the next node.
 *
 * Only the node that was active deletes the record. The record cannot tell which node that was,
 * because the parameter `value` may be the same on all nodes.
 */
static int
release_remote(struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;

    if (!r->delete_on_stop || !r->was_active) {
        return 0;
    }
    TRY(link_read(ctx, e));
    record_warn_of_kept(ctx);
    return link_release(ctx, e);
}

/* If each node writes its own address, only the caller knows the region of another one. */
static int
locate(struct ocf_ctx *ctx, struct err *e)
{
    const struct record *r = ctx->params;

    TRY(link_read(ctx, e));
    for (const struct link *l = ctx->links.items; l < ctx->links.items + ctx->links.n; l++) {
        const struct zone *z = &r->zones[l->index];
        const struct route53_set *set =
            z->of[z->of[FAMILY_IPV4] != nullptr ? FAMILY_IPV4 : FAMILY_IPV6];

        if (l->fit == LINK_RIGHT || l->fit == LINK_DRIFTED) {
            ocf_print_location(z->id, OCF_LOCATION_HERE);
        } else if (l->fit == LINK_ELSEWHERE && r->value.word == VALUE_ADDRESSES) {
            ocf_print_location(z->id, OCF_LOCATION_ELSEWHERE);
        } else if (set != nullptr && set->values.n > 0 && set->values.items[0].family != 0) {
            ocf_print_location(z->id, ADDR_TEXT(&set->values.items[0]));
        }
    }
    return 0;
}

static void
done(struct ocf_ctx *ctx)
{
    struct record *r = ctx->params;

    for (size_t i = 0; i < ZONES_PER_NAME; i++) {
        route53_sets_done(&r->zones[i].sets);
    }
}

/* The monitor interval is long, because Route 53 allows an account only 10 requests a second. */
static const struct metadata_action actions[] = {
    {.name = "start", .timeout_s = 180},
    {.name = "stop", .timeout_s = 30},
    {.name = "monitor", .timeout_s = 30, .interval_s = 60},
    {.name = "reload-agent", .timeout_s = 60},
    {.name = "validate-all", .timeout_s = 30},
    {.name = "meta-data", .timeout_s = 5},
    {},
};

int
main(int argc, char **argv)
{
    static const struct param_table tables[] = {
        {record_rows, 0},
        {aws_params_interface_rows, offsetof(struct record, interface)},
        {aws_params_rows, offsetof(struct record, aws)},
        {aws_params_drift_rows, offsetof(struct record, aws)},
        {}};
    static const struct ocf_agent agent = {
        .metadata = {.name = "route53-record",
                     .shortdesc = "Route 53 host name of the active node",
                     .longdesc =
                         "Points a host name to the active node by changing its A and AAAA records "
                         "in private and public hosted zones of Route 53. The nodes may be in any "
                         "region. Route 53 accepts changes only in us-east-1 (in China: "
                         "cn-northwest-1), so DNS failover does not work while that region is "
                         "impaired.",
                     .tables = tables,
                     .actions = actions},
        .params_size = sizeof(struct record),
        .aws_offset = offsetof(struct record, aws),
        .links = &record_links,
        .check = record_check,
        .probe = probe,
        .acquire = acquire,
        .acquire_local = acquire_local,
        .is_in_effect = visibility_has_value,
        .release_local = release_local,
        .release_remote = release_remote,
        .preflight = checks_preflight,
        .locate = locate,
        .check_cluster = check_all,
        .done = done};

    return ocf_main(&agent, argc, argv);
}
