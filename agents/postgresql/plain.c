/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A database that runs on one node at a time, and knows nothing of the replication of its disk. */
#include "plain.h"

#include "base/log.h"
#include "server/life.h"
#include "state/real.h"

#include <crm/common/results.h>

static int
fail(const struct world *w, enum clients clients, const struct err *e)
{
    ocf_report(w->ctx, LOG_ERR, clients, nullptr, e);
    return PCMK_OCF_UNKNOWN_ERROR;
}

/* The address follows the start, so that waits until the database is open. */
static int
start(struct world *w, struct err *e)
{
    const struct server *s = &w->server;

    if (postmaster_find(s).state == POSTMASTER_ABSENT ||
        postmaster_find(s).state == POSTMASTER_STOPPING) {
        TRY(server_shut_down(s, e));
        TRY(server_launch(s, (const char *const[]){"-k", s->sockets, nullptr}, e));
    }
    int rc = server_await(s, nullptr, e);

    /* After a failed start, the recovery would begin again, and might never end. */
    if (rc == -ERR_DEADLINE) {
        ocf_warn(w->ctx, "started all the same", e);
        return 0;
    }
    return rc;
}

static int
monitor(struct world *w)
{
    const struct look *look = &w->look;
    struct err e = {};

    if (world_look(w, nullptr, 0, &e) < 0) {
        return fail(w, CLIENTS_LOST, &e);
    }
    if (look->view.role == SERVER_DOWN) {
        return PCMK_OCF_NOT_RUNNING;
    }
    if (look->view.role == SERVER_ORPHANED) {
        (void)err_set(&e, ERR_SERVICE, "the database has ended, and has left processes");
        return fail(w, CLIENTS_LOST, &e);
    }
    if (look->view.is_open || w->ctx->operation == OCF_OP_PROBE) {
        return PCMK_OCF_OK;
    }
    if (look->is_recovering || look->refusal.code == 0) {
        (void)err_set(&e, ERR_SERVICE, "PostgreSQL is still recovering");
        (void)err_advise(&e, "wait");
        ocf_report(w->ctx, LOG_WARNING, CLIENTS_LOST, nullptr, &e);
    } else {
        ocf_report(w->ctx, LOG_WARNING, CLIENTS_UNKNOWN, "not asked", &look->refusal);
    }
    return PCMK_OCF_DEGRADED;
}

int
plain_act(struct world *w)
{
    struct err e = {};

    switch (w->ctx->operation) {
    case OCF_OP_START:
        return start(w, &e) < 0 ? fail(w, CLIENTS_NOT_HERE, &e) : PCMK_OCF_OK;
    case OCF_OP_STOP:
        return server_shut_down(&w->server, &e) < 0 ? fail(w, CLIENTS_UNKNOWN, &e) : PCMK_OCF_OK;
    case OCF_OP_MONITOR:
    case OCF_OP_PROBE:
        return monitor(w);
    case OCF_OP_NOTIFY:
        return PCMK_OCF_OK;
    default:
        (void)err_set(&e, ERR_PARAM, "a database without the parameter nodes has no roles");
        (void)fail(w, CLIENTS_UNKNOWN, &e);
        return PCMK_OCF_UNIMPLEMENT_FEATURE;
    }
}
