/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Three nodes, with the real decisions, in every order of events. The functions follow guard.sh
 * and rejoin.sh. No monitor, start or replication has to happen, so the orders include those of
 * maintenance mode and of a standby that is cut off. A DBA may promote any standby at any time.
 */
#include "tests/harness.h"

#include "nodes_model.h"

constexpr int N = 3;
constexpr int NONE = -1;

enum state { OFF, STOPPED, STANDBY, ACTIVE, PROMOTED_BY_HAND };

/* A position without padding. */
struct place {
    uint8_t timeline;
    uint8_t lsn;
};

struct disk {
    record_set records; /* none after an interrupted rewind or copy */
    record_set confirmed;
    struct marks marks;
};

struct node {
    struct disk disk;
    struct disk snapshot;
    record_set forced;
    uint8_t state;
    bool is_restored;
    bool remembers;   /* it has a copy of db-seen */
    bool is_given_up; /* --force has left its records behind */
};

struct seen {
    struct place latest;
    struct place had[N];
    int16_t unfollowed;
};

struct world {
    struct wal wal;
    struct node nodes[N];
    struct seen seen;
    record_set waived; /* the commits that were acknowledged before --force */
    struct budget left;
    uint8_t violated;
    bool is_cut; /* the cluster has lost the active node, which may still replicate */
};

/* Each one takes a fact or a step away from the product. */
enum mutation {
    UNCHANGED,
    NO_FENCING,
    NO_VOLUME_IDS,
    NO_CONFIRMED,
    NO_UNFOLLOWED,
    NO_FIRST_RECORD,
    NO_COMPARISON,
    FORCE_STAYS,
    FORCE_IS_IGNORED,
    RESTORED_ALWAYS,
    NO_RECORDS, /* positions are then ordered by timeline and LSN, as in version 0.4.0 */
};

static int mutation;

static int
active_of(const struct world *w)
{
    for (int i = 0; i < N; i++) {
        if (w->nodes[i].state == ACTIVE) {
            return i;
        }
    }
    return NONE;
}

static struct position
end_of(const struct world *w, int i)
{
    return wal_position(&w->wal, w->nodes[i].disk.records);
}

static struct position
shared_with_active(const struct world *w, int i)
{
    return wal_shared_end(&w->wal, w->nodes[i].disk.records, w->nodes[active_of(w)].disk.records,
                          mutation != NO_FIRST_RECORD);
}

static struct wal_view
view_of(const struct world *w, int i, enum cluster_role role)
{
    struct wal_view v = {.self = i, .records = w->nodes[i].disk.records, .role = role};

    for (int k = 0; k < N && w->nodes[i].state != OFF; k++) {
        if (w->nodes[k].state != OFF && (!w->is_cut || w->nodes[k].state != ACTIVE)) {
            v.others[k] = w->nodes[k].disk.marks;
        }
    }
    return v;
}

static void
review(struct world *w, int i, enum cluster_role role)
{
    const struct wal_view v = view_of(w, i, role);

    wal_review(&w->wal, &v, &w->nodes[i].disk.marks);
}

static struct position
from_place(struct place p)
{
    return (struct position){.timeline = p.timeline, .lsn = p.lsn};
}

static struct membership
read_attributes(const struct world *w, struct member *members)
{
    const struct seen *s = &w->seen;

    for (int i = 0; i < N; i++) {
        members[i] = (struct member){
            .end = w->nodes[i].state == STANDBY ? end_of(w, i) : (struct position){},
            .record = wal_record(&w->wal, w->nodes[i].disk.marks),
            .had = from_place(s->had[i]),
            .is_restored = w->nodes[i].is_restored || mutation == RESTORED_ALWAYS};
    }
    return (struct membership){.members = members,
                               .n = N,
                               .latest = from_place(s->latest),
                               .unfollowed =
                                   mutation == NO_UNFOLLOWED ? NO_MEMBER : (size_t)s->unfollowed};
}

static struct place
to_place(struct position p)
{
    return (struct place){(uint8_t)p.timeline, (uint8_t)p.lsn};
}

static void
publish_seen(struct world *w, const struct membership *m)
{
    w->seen.latest = to_place(m->latest);
    w->seen.unfollowed = (int16_t)m->unfollowed;
    for (int i = 0; i < N; i++) {
        w->seen.had[i] = to_place(m->members[i].had);
        w->nodes[i].remembers = w->nodes[i].state != OFF;
    }
}

/* --- the databases and the cluster; each event returns false if it cannot happen --- */

static bool
commit(struct world *w, int i)
{
    if (w->nodes[i].state != ACTIVE || !spend(&w->left.commits)) {
        return false;
    }
    wal_commit(&w->wal, &w->nodes[i].disk.records);
    return true;
}

static bool
streams(const struct world *w, int i)
{
    return w->nodes[i].state == STANDBY && active_of(w) != NONE &&
           wal_includes(w->nodes[active_of(w)].disk.records, w->nodes[i].disk.records);
}

static bool
replicate(struct world *w, int i)
{
    if (!streams(w, i)) {
        return false;
    }
    w->nodes[i].disk.records = w->nodes[active_of(w)].disk.records;
    w->wal.acknowledged |= w->nodes[i].disk.records & w->wal.commits;
    return true;
}

static bool
watch_standbys(struct world *w, int self)
{
    struct member members[N];
    struct membership m = read_attributes(w, members);
    record_set replayed = 0;

    for (int i = 0; i < N; i++) {
        if (streams(w, i) && members[i].end.timeline == end_of(w, self).timeline) {
            replayed |= w->nodes[i].disk.records;
        } else {
            members[i].end = (struct position){};
        }
    }
    if (!remember_standbys(&m, (size_t)self)) {
        return false;
    }
    publish_seen(w, &m);
    w->nodes[self].disk.confirmed |= replayed;
    return true;
}

static bool
monitor(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (n->state < STANDBY) {
        return false;
    }
    review(w, i, n->state == ACTIVE ? CLUSTER_ROLE_ACTIVE : CLUSTER_ROLE_STANDBY);
    if (n->state == ACTIVE) {
        return !w->is_cut && watch_standbys(w, i);
    }
    if (n->state == PROMOTED_BY_HAND) {
        n->state = STOPPED;
    } else if (streams(w, i)) {
        n->disk.confirmed = n->disk.records;
        n->is_restored &= is_later(end_of(w, active_of(w)), end_of(w, i));
    }
    return true;
}

static void
admit_if_following(struct world *w, int i)
{
    struct member members[N];
    struct membership m = read_attributes(w, members);
    enum answer verdict = may_follow(&m, (size_t)i, nullptr);

    if (verdict == ANSWER_UNKNOWN) {
        struct position shared = shared_with_active(w, i);

        verdict = may_follow(&m, (size_t)i, &shared);
    }
    if (verdict != ANSWER_YES && mutation != NO_COMPARISON) {
        w->nodes[i].state = STOPPED;
    } else if (!wal_includes(w->nodes[active_of(w)].disk.records, w->nodes[i].disk.records)) {
        w->violated |= NODES_DIVERGED_FOLLOWS;
    }
}

static void
become_standby(struct world *w, int i)
{
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    w->nodes[i].state = STANDBY;
    if (active_of(w) != NONE) {
        admit_if_following(w, i);
    }
    w->nodes[i].disk.marks.has_written &= w->nodes[i].state != STANDBY;
}

static bool
start(struct world *w, int i)
{
    if (w->nodes[i].state != STOPPED || w->nodes[i].disk.records == 0) {
        return false;
    }
    become_standby(w, i);
    return true;
}

static enum promote_verdict
judge(const struct world *w, int i)
{
    struct member members[N];
    struct membership m = read_attributes(w, members);

    return may_promote(&m, (size_t)i, wal_position(&w->wal, w->nodes[i].forced));
}

static bool
guard_promotion(struct world *w, int self)
{
    struct node *n = &w->nodes[self];
    struct member members[N];
    struct membership m;
    struct wal_view v;

    if (n->state != STANDBY || (active_of(w) != NONE && !(w->is_cut && mutation == NO_FENCING))) {
        return false;
    }
    for (int i = 0; i < N; i++) {
        if (w->nodes[i].state == STANDBY) {
            review(w, i, CLUSTER_ROLE_UNKNOWN);
        }
    }
    if (judge(w, self) != PROMOTE_YES) {
        return false;
    }
    if (n->forced != 0) {
        w->wal.acknowledged &= n->disk.records | ~w->waived;
        for (int i = 0; i < N; i++) {
            w->nodes[i].is_given_up = !wal_includes(n->disk.records, w->nodes[i].disk.records);
        }
    }
    m = read_attributes(w, members);
    remember_promotion(&m, (size_t)self);
    publish_seen(w, &m);
    v = view_of(w, self, CLUSTER_ROLE_UNKNOWN);
    wal_record_promotion(&w->wal, &v, &n->disk.marks);
    n->forced = 0;
    for (int i = 0; i < N && mutation != FORCE_STAYS; i++) {
        w->nodes[i].forced = 0;
    }
    n->is_restored = false;
    return true;
}

static bool
promote(struct world *w, int self)
{
    struct node *n = &w->nodes[self];

    if (!guard_promotion(w, self)) {
        return false;
    }
    w->violated |= active_of(w) == NONE ? 0 : NODES_TWO_ACTIVE;
    w->violated |= wal_includes(n->disk.records, w->wal.acknowledged) ? 0 : NODES_COMMIT_LOST;
    wal_promote(&w->wal, &n->disk.records);
    n->disk.marks.has_written = true;
    n->state = ACTIVE;
    for (int i = 0; i < N; i++) {
        if (w->nodes[i].state == STANDBY) {
            become_standby(w, i);
        }
    }
    return true;
}

/* --- the DBA --- */

static bool
write_by_hand(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if ((n->state != STANDBY && n->state != PROMOTED_BY_HAND) || !spend(&w->left.by_hand)) {
        return false;
    }
    wal_write_by_hand(&w->wal, &n->disk.records, &n->disk.marks);
    n->state = PROMOTED_BY_HAND;
    return true;
}

static bool
restart_as_standby(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (n->state != PROMOTED_BY_HAND || !spend(&w->left.undoings)) {
        return false;
    }
    n->state = STANDBY;
    return wal_hide_writing(&w->wal, n->disk.records, &n->disk.marks);
}

/* --- the operator --- */

static enum rewind_verdict
judge_rewind(const struct world *w, int i)
{
    const struct node *n = &w->nodes[i];
    const struct rewind_facts f = {
        .end = end_of(w, i),
        .shared = shared_with_active(w, i),
        .confirmed = wal_position(&w->wal, mutation == NO_CONFIRMED ? 1 : n->disk.confirmed),
        .is_restored = n->is_restored,
        .record = n->disk.marks.state};

    return may_rewind(&f);
}

static bool
can_be_repaired(const struct world *w, int i)
{
    return w->nodes[i].state <= STOPPED && active_of(w) != NONE;
}

/* At boot or by hand. If it refuses, the operator saves the data and copies the database. */
static bool
rejoin(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (!can_be_repaired(w, i)) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    record_set theirs = w->nodes[active_of(w)].disk.records;
    enum rewind_verdict verdict = judge_rewind(w, i);

    if (verdict == REWIND_YES && !wal_includes(theirs, n->disk.confirmed & w->wal.commits)) {
        w->violated |= NODES_COMMIT_ERASED;
    }
    if (verdict != REWIND_NO && (n->disk.records & w->wal.by_hand) != 0) {
        w->violated |= NODES_STRAY_REWOUND;
    }
    if (verdict != REWIND_NEEDLESS) {
        n->disk.records = theirs;
        n->disk.marks = w->nodes[active_of(w)].disk.marks;
    }
    n->disk.marks.has_written = false;
    if (verdict == REWIND_NO) {
        n->disk.confirmed = 0;
        n->is_restored = false;
    }
    n->state = STOPPED;
    n->is_given_up = false;
    return true;
}

/* rejoin finds no active database, although there may be one. */
static bool
boot(struct world *w, int i)
{
    if (w->nodes[i].state != OFF || w->nodes[i].disk.records == 0) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    w->nodes[i].disk.marks.has_written = false;
    w->nodes[i].state = STOPPED;
    return true;
}

/* This is the first change of `resume --force`. The cluster may promote at any time anyway. */
static bool
force(struct world *w, int i)
{
    if (w->nodes[i].state != STANDBY || active_of(w) != NONE || !spend(&w->left.forces)) {
        return false;
    }
    w->nodes[i].forced = mutation == FORCE_IS_IGNORED ? 0 : w->nodes[i].disk.records;
    w->waived = w->wal.acknowledged;
    return true;
}

/* --- faults --- */

static void
forget_destroyed_commits(struct world *w)
{
    w->wal.acknowledged &=
        w->nodes[0].disk.records | w->nodes[1].disk.records | w->nodes[2].disk.records;
}

static void
switch_off(struct world *w, int i)
{
    w->is_cut &= w->nodes[i].state != ACTIVE;
    w->nodes[i].state = OFF;
    w->nodes[i].forced = 0;
    w->nodes[i].remembers = false;
    if (!w->nodes[0].remembers && !w->nodes[1].remembers && !w->nodes[2].remembers) {
        w->seen = (struct seen){.unfollowed = NONE};
    }
}

static bool
lose_power(struct world *w, int i)
{
    if (w->nodes[i].state == OFF || !spend(&w->left.faults)) {
        return false;
    }
    switch_off(w, i);
    return true;
}

static bool
lose_all_power(struct world *w, int first)
{
    if (first != 0 || !spend(&w->left.faults)) {
        return false;
    }
    for (int i = 0; i < N; i++) {
        switch_off(w, i);
    }
    return true;
}

static bool
stop_database(struct world *w, int i)
{
    if (w->nodes[i].state < STANDBY || w->is_cut || !spend(&w->left.faults)) {
        return false;
    }
    w->nodes[i].state = STOPPED;
    return true;
}

static bool
cut_or_return(struct world *w, int i)
{
    w->is_cut = !w->is_cut;
    return w->nodes[i].state == ACTIVE && (!w->is_cut || spend(&w->left.pauses));
}

static bool
interrupt_promotion(struct world *w, int i)
{
    return guard_promotion(w, i) && lose_power(w, i);
}

static bool
interrupt_repair(struct world *w, int i)
{
    if (!can_be_repaired(w, i) || judge_rewind(w, i) == REWIND_NEEDLESS ||
        !spend(&w->left.faults)) {
        return false;
    }
    w->nodes[i].disk = (struct disk){};
    return true;
}

/* Only this node can be restored afterwards. The two standbys begin alike, so one is enough. */
static bool
take_snapshot(struct world *w, int i)
{
    for (int k = 0; k < N; k++) {
        w->nodes[k].snapshot = k == i ? w->nodes[i].disk : (struct disk){};
    }
    return i < 2 && spend(&w->left.snapshots);
}

static bool
restore(struct world *w, int i)
{
    if (w->nodes[i].state != OFF || w->left.snapshots > 0 || w->nodes[i].snapshot.records == 0 ||
        !spend(&w->left.restores)) {
        return false;
    }
    w->nodes[i].disk = w->nodes[i].snapshot;
    w->nodes[i].is_restored = mutation != NO_VOLUME_IDS;
    forget_destroyed_commits(w);
    for (int k = 0; k < N && w->left.restores == 0; k++) {
        w->nodes[k].snapshot = (struct disk){};
    }
    return true;
}

/* --- the search --- */

static void
on_each(struct world *w, bool (*event)(struct world *w, int i))
{
    for (int i = 0; i < N; i++) {
        event(w, i);
    }
}

/* The faults end, and the operator does what db-waiting and rejoin say. Returns the violations. */
static uint32_t
follow_advice(const void *world)
{
    struct world w = *(const struct world *)world;
    bool is_intact = true;

    w.is_cut = false;
    w.left = (struct budget){.commits = 1, .forces = 1};
    for (const struct node *n = w.nodes; n < w.nodes + N; n++) {
        is_intact &= !n->is_restored && !n->is_given_up && n->disk.records != 0 &&
                     (n->disk.records & w.wal.by_hand) == 0;
    }
    for (int i = 0; i < N; i++) {
        if ((w.nodes[i].disk.records & w.wal.by_hand) != 0 && w.nodes[i].state != OFF) {
            review(&w, i, CLUSTER_ROLE_UNKNOWN);
            w.nodes[i].state = STOPPED;
        }
    }
    on_each(&w, boot);
    on_each(&w, start);
    on_each(&w, promote);
    for (int i = 0; i < N && active_of(&w) == NONE; i++) {
        if (judge(&w, i) != PROMOTE_NO_NEWER && force(&w, i) && promote(&w, i) && is_intact) {
            w.violated |= NODES_NEEDLESS_FORCE;
        }
    }
    on_each(&w, rejoin);
    on_each(&w, start);
    on_each(&w, commit);
    on_each(&w, replicate);
    on_each(&w, monitor);
    for (const struct node *n = w.nodes; n < w.nodes + N; n++) {
        if (w.left.commits > 0 || n->disk.records != w.nodes[0].disk.records || n->is_restored) {
            w.violated |= NODES_NOT_SERVED;
        }
    }
    return w.violated & (NODES_NOT_SERVED | NODES_NEEDLESS_FORCE);
}

static uint32_t
try_events(struct search *s, const void *world)
{
    static const struct {
        const char *name;
        bool (*happen)(struct world *w, int i);
    } events[] = {
        {"writes a commit", commit},
        {"replicates", replicate},
        {"is monitored", monitor},
        {"starts its database", start},
        {"is promoted", promote},
        {"rejoins, or is copied again", rejoin},
        {"boots and finds no active database", boot},
        {"resume --force", force},
        {"is promoted by hand, or writes after that", write_by_hand},
        {"is started by hand as a standby again", restart_as_standby},
        {"loses its power, or is fenced", lose_power},
        {"and all others lose their power", lose_all_power},
        {"stops its database", stop_database},
        {"is cut off, or returns", cut_or_return},
        {"loses its power during its promotion", interrupt_promotion},
        {"is interrupted in a rewind or a copy", interrupt_repair},
        {"gets a snapshot", take_snapshot},
        {"is restored", restore},
    };
    const struct world *before = world;
    uint32_t violated = 0;

    for (size_t e = 0; e < ARRAY_LEN(events); e++) {
        for (int i = 0; i < N; i++) {
            struct world w = *before;

            if (events[e].happen(&w, i) && memcmp(&w, before, sizeof(w)) != 0) {
                explore_event(s, &w, events[e].name, i, w.violated);
                violated |= w.violated;
            }
        }
    }
    return violated;
}

static uint32_t
search(const struct nodes_run *r)
{
    const struct nodes_model m = {sizeof(struct world), try_events, follow_advice};
    struct world w = {.wal = WAL_FIRST, .left = r->budget};

    mutation = r->mutation;
    for (int i = 0; i < N; i++) {
        struct disk d = {1, 1, MARKS_FIRST(i)};

        d.marks.state = mutation == NO_RECORDS ? RECORD_MISSING : RECORD_VALID;
        w.nodes[i] = (struct node){.disk = d, .snapshot = d, .state = i == 0 ? ACTIVE : STANDBY};
    }
    monitor(&w, 0);
    return nodes_search(&m, r, &w);
}

static const struct budget faults = {.commits = 1, .faults = 3};
static const struct budget cut = {.commits = 2, .faults = 1, .pauses = 1};
static const struct budget one_restore = {.commits = 1, .faults = 2, .snapshots = 1, .restores = 1};
static const struct budget restores = {.commits = 1, .faults = 1, .restores = 3};
static const struct budget forced = {.commits = 1, .faults = 2, .forces = 1};
static const struct budget given_up = {.faults = 3, .forces = 1};
static const struct budget dba = {.faults = 2, .by_hand = 1};
static const struct budget dba_writes = {.commits = 1, .faults = 1, .by_hand = 2, .undoings = 1};
static const struct budget dba_forces = {.commits = 1, .faults = 1, .forces = 1, .by_hand = 1};

static void
three_nodes_violate_no_property(void **)
{
    const struct nodes_run runs[] = {
        {.name = "three nodes, faults", .budget = faults},
        {.name = "three nodes, a cut", .budget = cut},
        {.name = "three nodes, one restore", .budget = one_restore},
        {.name = "three nodes, all restored", .budget = restores},
        {.name = "three nodes, --force", .budget = forced},
        {.name = "three nodes, one given up", .budget = given_up},
        {.name = "three nodes, a DBA", .budget = dba},
        {.name = "three nodes, a DBA and a commit", .budget = dba_writes},
        {.name = "three nodes, a DBA and --force", .budget = dba_forces},
    };
    uint32_t violated = 0;

    for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
        violated |= search(&runs[i]);
    }
    assert_int_equal(violated, 0);
}

static void
each_mutation_violates_its_property(void **)
{
    const struct nodes_run runs[] = {
        {"without fencing", cut, NO_FENCING, NODES_TWO_ACTIVE},
        {"without ids of volumes", one_restore, NO_VOLUME_IDS, NODES_COMMIT_LOST},
        {"without the file confirmed", forced, NO_CONFIRMED, NODES_COMMIT_ERASED},
        {"without the promoted node in db-seen", faults, NO_UNFOLLOWED, NODES_NEEDLESS_FORCE},
        {"with timelines known by number", forced, NO_FIRST_RECORD, NODES_DIVERGED_FOLLOWS},
        {"without may_follow()", faults, NO_COMPARISON, NODES_DIVERGED_FOLLOWS},
        {"with a force that stays", forced, FORCE_STAYS, NODES_COMMIT_LOST},
        {"with a force that is ignored", restores, FORCE_IS_IGNORED, NODES_NOT_SERVED},
        {"with volumes that seem restored", faults, RESTORED_ALWAYS, NODES_NEEDLESS_FORCE},
        {"with a DBA, and the order of 0.4.0", dba_writes, NO_RECORDS, NODES_COMMIT_LOST},
        {"with --force, and the order of 0.4.0", given_up, NO_RECORDS, NODES_DIVERGED_FOLLOWS},
    };

    for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
        assert_int_equal(search(&runs[i]) & runs[i].violates, runs[i].violates);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(three_nodes_violate_no_property),
        cmocka_unit_test(each_mutation_violates_its_property),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
