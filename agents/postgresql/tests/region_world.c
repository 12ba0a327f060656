/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "region_world.h"

struct region_world
world_begin(uint8_t n_nodes, struct world_budget budget)
{
    return (struct region_world){
        .commits = 1U << 1,
        .owed = 1U << 1,
        .records = {{.timeline = 1},
                    {.timeline = 2, .lsn = 1, .grant = 1, .promotion = 1, .certain = 1}},
        .nodes = {{NODE_PRIMARY, 1, 1, 0},
                  {NODE_PASSIVE, 1, 1, 1},
                  {NODE_STANDBY, 1, 1, 0},
                  {NODE_PASSIVE, 1, 1, 1}},
        .grants = {[1] = {.base_timeline = 1}},
        .regions = {{.ticket = 1, .lineage = 1}},
        .n_nodes = n_nodes,
        .n_records = 1,
        .n_grants = 1,
        .serving = 1,
        .routes = 1,
        .has_records = true,
        .left = budget};
}

uint16_t
world_records(const struct region_world *w, int node)
{
    uint16_t bits = 0;

    for (uint8_t r = w->nodes[node].record; r != 0; r = w->records[r].parent) {
        bits |= 1U << r;
    }
    return bits;
}

bool
world_answers(const struct region_world *w, int asker, int node)
{
    uint8_t role = w->nodes[node].role;

    /* A member that its own cluster cannot reach is fenced, which is a power loss. */
    if (asker % 2 == node % 2 && (role == NODE_STANDBY || role == NODE_PRIMARY)) {
        return true;
    }
    return role != NODE_STOPPED && role != NODE_NEW && (w->now.silent & (1U << node)) == 0;
}

int
world_primary(const struct region_world *w, int region)
{
    for (int n = region; n < w->n_nodes; n += 2) {
        if (w->nodes[n].role == NODE_PRIMARY) {
            return n;
        }
    }
    return -1;
}

static struct position
position_of(const struct region_world *w, uint8_t record)
{
    return (struct position){.timeline = w->records[record].timeline,
                             .lsn = w->records[record].lsn};
}

/* The first record of a timeline also serves as the epoch of its promotion. */
static struct position
with_ancestry(const struct region_world *w, uint8_t record, bool has_epochs,
              struct position origins[WORLD_RECORDS])
{
    const struct world_record *r = &w->records[record];
    struct position p = position_of(w, record);

    if (record != 0) {
        origins[r->promotion] =
            with_ancestry(w, w->records[r->promotion].parent, has_epochs, origins);
        p.origin = &origins[r->promotion];
        p.epoch = has_epochs && !r->is_by_hand ? r->promotion : 0;
    }
    return p;
}

/* Each node has the record of the last promotion by a cluster that its data has gone through. */
static struct promotion
record_of(const struct region_world *w, int node, struct position origins[WORLD_RECORDS])
{
    const struct world_node *n = &w->nodes[node];
    struct position own_origins[WORLD_RECORDS];
    struct promotion held = {.state = RECORD_VALID, .node = "other"};
    const struct record_facts f = {
        .self = "self", .end = with_ancestry(w, n->record, false, own_origins), .own = &held};
    uint8_t r = n->record;

    while (w->records[r].is_by_hand) {
        r = w->records[r].parent;
    }
    held.epoch = w->records[r].promotion;
    held.base = with_ancestry(w, w->records[held.epoch].parent, true, origins);
    held = review_record(&f);
    if (is_stray(&held) && w->grants[n->lineage].base == n->record) {
        held = record_promotion(&f, WORLD_RECORDS);
        held.base.origin = nullptr;
    }
    return held;
}

void
world_ask(const struct region_world *w, int asker, int node, struct world_database *ret)
{
    static const enum database_role roles[] = {[NODE_STOPPED] = DATABASE_PASSIVE,
                                               [NODE_PASSIVE] = DATABASE_PASSIVE,
                                               [NODE_STANDBY] = DATABASE_STANDBY,
                                               [NODE_PRIMARY] = DATABASE_PRIMARY};
    const struct world_node *n = &w->nodes[node];
    struct grant *first = ret->grants + WORLD_GRANTS;
    uint8_t heartbeat = n->record;

    if (asker != node && !world_answers(w, asker, node)) {
        ret->d = (struct database){.role = DATABASE_SILENT};
        return;
    }
    for (uint8_t g = n->lineage; g != 0; g = w->grants[g].parent) {
        *--first = (struct grant){
            {.timeline = w->grants[g].base_timeline, .lsn = w->grants[g].base_lsn}, g, ""};
    }
    while ((w->commits & (1U << heartbeat)) == 0) {
        heartbeat = w->records[heartbeat].parent;
    }
    ret->d = (struct database){.role = roles[n->role],
                               .system = 1,
                               .written_s = heartbeat,
                               .end = position_of(w, n->record),
                               .grants = first,
                               .n_grants = (size_t)(ret->grants + WORLD_GRANTS - first),
                               .heartbeat_epoch = w->records[heartbeat].grant};
    if (w->has_records) {
        ret->d.record = record_of(w, node, ret->origins);
    }
}

struct position
world_shared_end(const struct region_world *w, int node, int source)
{
    const struct world_record *own = &w->records[w->nodes[node].record];
    struct position origins[2][WORLD_RECORDS];
    const struct position end =
        shared_end(with_ancestry(w, w->nodes[source].record, false, origins[0]),
                   with_ancestry(w, w->nodes[node].record, false, origins[1]));

    /* The first record of a stray timeline has another time; see begins_alike() of rejoin.sh. */
    if (own->is_by_hand && (world_records(w, source) & (1U << own->promotion)) == 0) {
        return (struct position){};
    }
    return (struct position){.timeline = end.timeline, .lsn = end.lsn};
}
