/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_WORLD_H
#define OCF_AWS_POSTGRESQL_WORLD_H

#include "actions/effects.h"
#include "ocf/agent.h"
#include "server/look.h"
#include "server/replication.h"

/* A real node, as the effects see it. */
struct world {
    struct ocf_ctx *ctx;
    struct server server;
    struct replica replica;
    char addresses[NODES_MAX][ADDR_TEXT_MAX]; /* of the members, and then of the other region */
    size_t n_remote;
    const char *ticket;
    struct control control; /* as the last read of the data has found it */
    struct position end;    /* likewise */
    struct look look;       /* the last one */
    struct wal_memory *memory;
    struct buf repair_error;
    /* What the confirmation of a report has read. The next reader takes it. */
    struct report reports[NODES_MAX];
    bool has_fresh_reports;
};

static inline struct world *
world_of(const struct node *n)
{
    return n->world;
}

#endif
