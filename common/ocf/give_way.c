/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decide whether a start that IAM lets serve only some clients fails, so that Pacemaker tries a
 * node whose role may allow more. The nodes usually share a role, so the attempts must end with a
 * node that serves. Both of these must be known:
 *
 *   1. The scheduler would run the whole service on another node.
 *   2. This node has not given way lately. Its failure may expire before the others have tried.
 */
#include "cluster/services.h"
#include "cluster/simulation.h"
#include "ocf/actions.h"

#define GIVEN_WAY_KEY "given-way"
constexpr int GIVEN_WAY_MS = 3600000;

static bool
can_start_elsewhere(const struct ocf_ctx *ctx)
{
    OCF_CIB struct cib c = {};
    OCF_CLEANUP(services_done) struct services all = {};
    OCF_SIMULATION struct simulation plan = {};
    const struct service *s = nullptr;
    struct err e = {};

    if (cib_read_all(cib_deadline(ctx->deadline), &c, &e) < 0) {
        return false;
    }
    services_collect(&c, &all);
    s = services_containing(&c, &all, ctx->instance);
    if (s == nullptr) {
        return false;
    }
    simulation_ban(&c, ctx->instance, ocf_node());
    return simulation_run(&c, cib_deadline(ctx->deadline), &plan, &e) == 0 &&
           service_runs_in(plan.after, s, nullptr) &&
           simulation_instance(plan.after, ctx->instance, false, ocf_node()) == nullptr;
}

bool
ocf_give_way(const struct ocf_ctx *ctx)
{
    uint64_t ago_ms = 0;

    if (!ocf_is_run_by_cluster() ||
        (ocf_time_since(ctx, GIVEN_WAY_KEY, &ago_ms) && ago_ms < GIVEN_WAY_MS) ||
        !can_start_elsewhere(ctx)) {
        return false;
    }
    ocf_time_note(ctx, GIVEN_WAY_KEY);
    return ocf_time_since(ctx, GIVEN_WAY_KEY, &ago_ms); /* false if the time was not stored */
}
