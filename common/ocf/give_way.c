/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Decide whether a start that IAM lets serve only some clients fails, so that Pacemaker tries a
 * node whose role may allow more. The nodes usually share a role, so the attempt must cost little,
 * and must end with a node that serves. All of this must be known:
 *
 *   1. Nothing but addresses of the service runs here, so no start or promotion is undone.
 *   2. The scheduler would run the whole service on another node.
 *   3. This node has not given way lately. Its failure may expire before the others have tried.
 */
#include "cluster/resources.h"
#include "cluster/simulation.h"
#include "findings/services.h"
#include "ocf/actions.h"

#define GIVEN_WAY_KEY "given-way"
constexpr int GIVEN_WAY_MS = 3600000;

static bool
has_begun_here(const struct cib *c, const struct service *s, const struct simulation *plan)
{
    for (size_t i = 0; i < s->n_members; i++) {
        const char *id = resource_id(s->members[i]);

        if (!resource_is_address(c, s->members[i]) &&
            simulation_instance(plan->before, id, false, ocf_node()) != nullptr) {
            return true;
        }
    }
    return false;
}

static bool
can_start_elsewhere(const struct ocf_ctx *ctx)
{
    OCF_CIB struct cib c = {};
    OCF_CLEANUP(services_done) struct services all = {};
    OCF_FINDINGS struct findings ignored = {};
    OCF_SIMULATION struct simulation plan = {};
    const struct service *s = nullptr;
    struct err e = {};

    if (cib_read_all(cib_deadline(ctx->deadline), &c, &e) < 0) {
        return false;
    }
    services_find(&c, &all, &ignored);
    s = services_containing(&c, &all, ctx->instance);
    if (s == nullptr) {
        return false;
    }
    simulation_ban(&c, ctx->instance, ocf_node());
    return simulation_run(&c, cib_deadline(ctx->deadline), &plan, &e) == 0 &&
           !has_begun_here(&c, s, &plan) && service_runs_in(plan.after, s, nullptr) &&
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
