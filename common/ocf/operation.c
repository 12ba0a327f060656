/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Small queries about the current action, and about the result of a write. */
#include "base/log.h"
#include "cluster/cluster_view.h"
#include "ocf/actions.h"

const char *
ocf_node(void)
{
    return getenv("OCF_RESKEY_CRM_meta_on_node");
}

bool
ocf_is_run_by_cluster(void)
{
    return ocf_node() != nullptr;
}

bool
ocf_may_change(const struct ocf_ctx *ctx)
{
    OCF_XML struct xml_document *view = nullptr;
    struct err e = {};

    if (ctx->operation != OCF_OP_MONITOR || !ocf_is_run_by_cluster() ||
        cluster_view_read(ctx->deadline, &view, &e) == -ERR_NOT_FOUND) {
        return true;
    }
    if (view == nullptr) {
        log_warning("monitor: changing nothing, because the resource may be unmanaged: %s", e.text);
        return false;
    }
    if (cluster_view_is_unmanaged(view, ctx->instance, ocf_node())) {
        log_notice("monitor: changing nothing, because the resource is unmanaged");
        return false;
    }
    return true;
}

enum lease_move
ocf_planned_move(const struct ocf_ctx *ctx)
{
    OCF_CIB struct cib c = {};

    if (ctx->agent->acquire_local == nullptr || !ocf_is_run_by_cluster() ||
        cib_read(ctx->deadline, &c, &(struct err){}) < 0) {
        return LEASE_NO_MOVE;
    }
    return lease_move_of(&c, (uint64_t)deadline_wall_s(ctx->deadline), ctx->instance, ocf_node());
}

bool
ocf_is_active_monitor(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_MONITOR && !ctx->role_stopped;
}

bool
ocf_is_promoted_monitor(void)
{
    const char *role = getenv("OCF_RESKEY_CRM_meta_role");

    /* Pacemaker of SLES 15 has the older name. */
    return role != nullptr && (strcmp(role, "Promoted") == 0 || strcmp(role, "Master") == 0);
}

bool
ocf_must_query_aws(const struct ocf_ctx *ctx)
{
    return ctx->operation == OCF_OP_START || ctx->role_stopped;
}

void
ocf_probe(struct ocf_ctx *ctx, struct ocf_probe *ret)
{
    *ret = (struct ocf_probe){.state = OCF_UNKNOWN, .local = OCF_UNKNOWN};
    ctx->agent->probe(ctx, ret);
}

enum ocf_acquired
ocf_write_result(int rc)
{
    if (rc == 0) {
        return OCF_ACQUIRE_ACCEPTED;
    }
    return err_class(rc) == ERR_CLASS_UNCERTAIN ? OCF_ACQUIRE_UNCONFIRMED : OCF_ACQUIRE_FAILED;
}
