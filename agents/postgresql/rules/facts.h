/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_POSTGRESQL_FACTS_H
#define OCF_AWS_POSTGRESQL_FACTS_H

#include "rules/nodes.h"

/* What a node can find out about its database. The folder server/ fills these structs. */

constexpr size_t NODES_MAX = 9;

enum server_role {
    SERVER_DOWN,
    SERVER_ORPHANED, /* processes are left, but no postmaster */
    SERVER_STANDBY,
    SERVER_PRIMARY,
};

/* A run is the life of one postmaster. Each has a number of its own, above these two. */
constexpr uint64_t RUN_UNKNOWN = 0;
constexpr uint64_t RUN_NONE = 1;

static inline bool
run_is_alive(uint64_t run)
{
    return run > RUN_NONE;
}

/* The connection of a standby that streams, and has no record that it was not sent. */
struct sender {
    uint64_t id; /* 0 if there is none */
    uint64_t flushed_lsn;
    bool is_awaited; /* it is in synchronous_standby_names */
};

/* The running server. Finding this out starts no program. */
struct server_view {
    enum server_role role;
    uint64_t run;
    bool is_open;          /* it has answered a query; otherwise only the next member is known */
    uint64_t replayed_lsn; /* of a standby, or less; 0 if not known */
    bool is_held;          /* its replay is paused or delayed, which a promotion ends */
    bool is_streaming;
    bool is_stalled; /* a standby of two that has not streamed for longer than a reconnection takes
                      */
    struct position received; /* of a standby that streams */
    /* Of a primary: what the standby of each member has replayed of its timeline. */
    struct position standbys[NODES_MAX];
    struct sender links[NODES_MAX];
    bool waits_for_none;     /* synchronous_standby_names is empty */
    struct position flushed; /* without its ancestry */
};

enum data_state {
    DATA_STANDBY, /* it runs as a standby, or has last run as one, or is a new copy */
    DATA_CLOSED,  /* it was shut down as a primary */
    DATA_UNCLEAN, /* it runs as a primary, or has crashed as one and is in or just out of recovery
                   */
};

/* The data directory. */
struct data_view {
    enum data_state state;
    bool is_full;         /* its volume has no room for a new timeline */
    bool has_written;     /* as in struct record_facts */
    struct position end;  /* with its whole ancestry */
    uint64_t restart_lsn; /* where a recovery begins */
    struct promotion record;
};

/* What one of two nodes has on disk about the other. */
struct claim {
    bool is_replicated;   /* that has each commit which this one has acknowledged */
    uint64_t vouched_run; /* commits wait until this run of the other database has ended */
};

/* The active database, as another node sees it. */
struct source_view {
    struct position end;
    struct position shared; /* as in struct rewind_facts */
    struct promotion record;
};

enum volume_state {
    VOLUMES_OWN, /* or their ids are not known */
    VOLUMES_RESTORED,
    VOLUMES_TORN, /* only a tablespace was restored, which no replay repairs */
};

#endif
