/* SPDX-License-Identifier: GPL-2.0-or-later */
#ifndef OCF_AWS_REGION_WORLD_H
#define OCF_AWS_REGION_WORLD_H

#include "rules/lineage.h"

/*
 * The world of the model of two regions, and the facts that a node can read in it. All WAL is one
 * tree of records, and all lineages are one tree of grants. Both are numbered from 1 in the order
 * of time. Nodes with even numbers are in region 0.
 */

constexpr int WORLD_NODES = 4;
constexpr int WORLD_RECORDS = 14;
constexpr int WORLD_GRANTS = 8;

/* A promotion begins a timeline. Each other record is an acknowledged commit with a heartbeat. */
struct world_record {
    uint8_t parent, timeline, lsn;
    uint8_t grant;
    uint8_t promotion; /* the first record of its timeline */
    bool is_by_hand;   /* a DBA has made that promotion */
    uint8_t certain;   /* the last record at which the whole other region replicated */
};

struct world_grant {
    uint8_t parent, base, node;
    uint8_t base_timeline, base_lsn; /* as the lineage has them */
    bool is_forced;                  /* the command has announced a loss */
    bool is_blind;                   /* a node of the other region did not answer */
};

enum world_role { NODE_STOPPED, NODE_PASSIVE, NODE_STANDBY, NODE_PRIMARY, NODE_NEW };

struct world_node {
    uint8_t role, record, lineage;
    uint8_t source; /* the node that a copy has its data from, plus 1; 0 if the data has served */
};

struct world_region {
    uint8_t ticket;  /* the grant, or 0 */
    uint8_t lineage; /* of the members */
};

struct world_budget {
    uint8_t grants, commits, faults, by_hand;
};

/* These hold for one event. Any of them may hold for the next, so no world needs to store them. */
struct world_conditions {
    uint8_t silent; /* a bit for each node that is off or cannot be reached */
    bool is_api_down;
    bool is_in_maintenance;
};

struct region_world {
    uint16_t commits; /* a bit for each record that is one */
    uint16_t owed;    /* those that no --force has given up */
    struct world_record records[WORLD_RECORDS];
    struct world_grant grants[WORLD_GRANTS];
    struct world_node nodes[WORLD_NODES];
    struct world_region regions[2];
    uint8_t n_nodes, n_records, n_grants;
    uint8_t serving; /* the latest grant that has led to a promotion */
    uint8_t routes;  /* the grant under which they were last written */
    struct world_conditions now;
    struct world_budget left;
    bool has_records; /* of promotions; without them positions are ordered as in version 0.4.0 */
    uint8_t last;     /* the latest commit, if a superseded region has made it and still has it */
};

/* A database with the storage for its lineage and its ancestry. */
struct world_database {
    struct database d;
    struct grant grants[WORLD_GRANTS];
    struct position origins[WORLD_RECORDS];
};

/*! \brief Node 0 serves, and all others replicate. */
struct region_world world_begin(uint8_t n_nodes, struct world_budget budget);

/*! \brief Return a bit for each record that a node has. */
uint16_t world_records(const struct region_world *w, int node);

bool world_answers(const struct region_world *w, int asker, int node);

/*! \brief Return the primary of a region, or -1. */
int world_primary(const struct region_world *w, int region);

/*! \brief What \p asker learns about a node. It reads its own data even while that is stopped. */
void world_ask(const struct region_world *w, int asker, int node, struct world_database *ret);

/*! \brief What the history of timelines says, which knows only numbers and positions. */
struct position world_shared_end(const struct region_world *w, int node, int source);

#endif
