/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Two nodes, with the real decisions, in every order of events. The functions follow
 * postgresql-psql, postgresql-alert, lock.sh, rejoin.sh, resume.sh and the agent pgsql.
 */
#include "tests/harness.h"

#include "nodes_model.h"

constexpr int NONE = -1;

enum state { OFF, STOPPED, STANDBY, ACTIVE, PROMOTED_BY_HAND };
enum completeness { INCOMPLETE, COMPLETE, RESUMED };
enum notice { NO_NOTICE, HAS_STARTED, IS_GONE };

struct disk {
    record_set records; /* none after an interrupted rewind or copy */
    record_set confirmed;
    record_set recorded_end;
    record_set committed_alone; /* only the properties read this */
    struct marks marks;
    bool is_replicated;
    bool is_locked;
};

/* A power loss erases all of this. */
struct memory {
    record_set claimed_end;
    bool claims_alone;
    bool claims_restored;
    uint8_t state;
    uint8_t completeness;
    bool is_synchronous; /* its score is 100 */
    bool is_still_alone;
    bool awaits_standby;
    bool is_overdue;
    bool is_outdated; /* by db-data-status; a node that boots may bring back an older CIB */
    uint8_t notice;
};

struct node {
    struct disk disk;
    struct disk snapshot;
    struct memory memory;
    bool is_restored;
    bool is_given_up; /* the operator has forced the other node */
};

struct world {
    struct wal wal;
    struct node nodes[2];
    struct budget left;
    uint16_t violated;
    bool is_cut;
    bool in_maintenance;
};

/* Each one takes a fact or a step away from the product. */
enum mutation {
    UNCHANGED,
    NO_FENCING,
    NO_TRUST,
    NO_CATCHING_UP,
    NO_ALONE_IN_CLAIM,
    NO_ALONE_IN_REWIND,
    NO_VOLUME_IDS,
    NO_INTACT_IN_CLAIM,
    NO_FIRST_RECORD,
    NO_ACCEPTANCE,
    NO_COMPARISON_AT_START,
    NO_RECORDS, /* positions are then ordered by timeline and LSN, as in version 0.4.0 */
};

static int mutation;

static bool
is(const struct world *w, int i, enum state state)
{
    return w->nodes[i].memory.state == state;
}

static int
active_of(const struct world *w)
{
    if (is(w, 0, ACTIVE)) {
        return 0;
    }
    return is(w, 1, ACTIVE) ? 1 : NONE;
}

static bool
is_managed(const struct world *w)
{
    return !w->is_cut && !w->in_maintenance;
}

static bool
can_stream(const struct world *w, int i)
{
    return is(w, i, STANDBY) && is(w, !i, ACTIVE) && !w->is_cut &&
           wal_includes(w->nodes[!i].disk.records, w->nodes[i].disk.records);
}

static struct wal_view
view_of(const struct world *w, int i, enum cluster_role role)
{
    struct wal_view v = {.self = i, .records = w->nodes[i].disk.records, .role = role};

    if (!is(w, i, OFF) && !is(w, !i, OFF) && !w->is_cut) {
        v.others[0] = w->nodes[!i].disk.marks;
    }
    return v;
}

static void
review(struct world *w, int i, enum cluster_role role)
{
    const struct wal_view v = view_of(w, i, role);

    wal_review(&w->wal, &v, &w->nodes[i].disk.marks);
}

static void
record(struct world *w, int i)
{
    const struct wal_view v = view_of(w, i, CLUSTER_ROLE_UNKNOWN);

    wal_record_promotion(&w->wal, &v, &w->nodes[i].disk.marks);
}

static bool
is_known_stray(const struct world *w, int i)
{
    return w->nodes[i].disk.marks.state >= RECORD_OUTDATED;
}

/* --- the alert --- */

static struct claim
to_claim(const struct world *w, int i, record_set end, bool was_alone, bool was_restored)
{
    enum answer intact = mutation == NO_INTACT_IN_CLAIM ? ANSWER_UNKNOWN : ANSWER_NO;

    return (struct claim){.end = wal_position(&w->wal, end),
                          .record = wal_record(&w->wal, w->nodes[i].disk.marks),
                          .was_alone = end != 0 && was_alone && mutation != NO_ALONE_IN_CLAIM,
                          .is_restored = was_restored ? ANSWER_YES : intact};
}

static struct claim
published_by(const struct world *w, int i)
{
    const struct memory *m = &w->nodes[i].memory;

    return to_claim(w, i, m->claimed_end, m->claims_alone, m->claims_restored);
}

static void
conclude(struct memory *m, enum answer verdict)
{
    if (m->completeness != RESUMED) {
        m->completeness = verdict == ANSWER_YES ? COMPLETE : INCOMPLETE;
    }
}

static void
alert(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    n->memory.claimed_end = n->disk.recorded_end;
    n->memory.claims_alone = !n->disk.is_replicated;
    n->memory.claims_restored = n->is_restored;
    if (active_of(w) != NONE) {
        n->memory.completeness = w->nodes[!i].memory.completeness = INCOMPLETE;
        return;
    }
    struct claim self = published_by(w, i);
    struct claim other = published_by(w, !i);
    enum answer verdict = is_complete(&self, &other, n->memory.is_still_alone);

    if (verdict != ANSWER_UNKNOWN) {
        conclude(&n->memory, verdict);
    }
    if (other.end.timeline != 0) {
        conclude(&w->nodes[!i].memory, is_complete(&other, &self, false));
    }
}

/* --- the databases and the cluster; each event returns false if it cannot happen --- */

static void
acknowledge_alone(struct world *w, struct node *n)
{
    record_set waiting = n->disk.records & w->wal.commits & ~w->wal.acknowledged;

    if (!n->memory.awaits_standby) {
        w->wal.acknowledged |= waiting;
        n->disk.committed_alone |= waiting;
    }
}

static bool
commit(struct world *w, int i)
{
    if (!is(w, i, ACTIVE) || !spend(&w->left.commits)) {
        return false;
    }
    wal_commit(&w->wal, &w->nodes[i].disk.records);
    acknowledge_alone(w, &w->nodes[i]);
    return true;
}

static bool
replicate(struct world *w, int i)
{
    if (!can_stream(w, i)) {
        return false;
    }
    w->nodes[i].disk.records = w->nodes[!i].disk.records;
    w->wal.acknowledged |= w->nodes[i].disk.records & w->wal.commits;
    return true;
}

static void
advance(const struct world *w, record_set *file, record_set records)
{
    if (is_later(wal_position(&w->wal, records), wal_position(&w->wal, *file))) {
        *file = records;
    }
}

static void
watch_standby(struct world *w, int i, enum notice notice, bool is_connected)
{
    struct node *n = &w->nodes[i];
    record_set flushed = is_connected ? w->nodes[!i].disk.records : 0;
    bool has_caught_up = flushed == n->disk.records || mutation == NO_CATCHING_UP;
    const struct standby_facts f = {.is_gone = notice == IS_GONE,
                                    .is_awaited = n->memory.awaits_standby,
                                    .is_streaming = is_connected && n->memory.awaits_standby,
                                    .is_trusted = n->disk.is_replicated && mutation != NO_TRUST,
                                    .has_started = notice == HAS_STARTED,
                                    .is_overdue = n->memory.is_overdue,
                                    .has_caught_up = has_caught_up ? ANSWER_YES : ANSWER_NO,
                                    .flushed = wal_position(&w->wal, flushed),
                                    .confirmed = wal_position(&w->wal, n->disk.confirmed)};
    enum standby_verdict verdict = may_commit_alone(&f);

    if (verdict == STANDBY_GONE || verdict == STANDBY_NONE) {
        n->disk.is_replicated = n->disk.is_locked = false;
        n->memory.is_still_alone = true;
        n->memory.awaits_standby = verdict == STANDBY_NONE && is_connected;
        advance(w, &n->disk.recorded_end, verdict == STANDBY_NONE ? n->disk.records : 0);
        acknowledge_alone(w, n);
    } else if (verdict == STANDBY_SYNCHRONOUS) {
        n->disk.is_replicated = n->disk.is_locked = true;
        n->disk.committed_alone = 0;
        n->memory.is_still_alone = false;
        advance(w, &n->disk.confirmed, flushed);
        advance(w, &n->disk.recorded_end, flushed);
    }
    n->memory.is_overdue = verdict == STANDBY_SUSPECT;
    if (!w->is_cut && !is(w, !i, OFF)) {
        w->nodes[!i].memory.is_synchronous =
            verdict == STANDBY_SYNCHRONOUS || verdict == STANDBY_AWAY;
        w->nodes[!i].memory.is_outdated = !w->nodes[!i].memory.is_synchronous;
    }
}

static void change_state(struct world *w, int i, enum state state);

static bool
monitor(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (w->in_maintenance || n->memory.state < STANDBY) {
        return false;
    }
    review(w, i, is(w, i, ACTIVE) ? CLUSTER_ROLE_ACTIVE : CLUSTER_ROLE_STANDBY);
    if (is(w, i, PROMOTED_BY_HAND)) {
        if (!w->is_cut) {
            change_state(w, i, STOPPED);
        }
        return true;
    }
    if (is(w, i, ACTIVE)) {
        watch_standby(w, i, NO_NOTICE, can_stream(w, !i));
        return true;
    }
    if (can_stream(w, i)) {
        advance(w, &n->disk.confirmed, n->disk.records);
        n->memory.is_still_alone = false;
        n->is_restored &= n->disk.records != w->nodes[!i].disk.records;
    }
    advance(w, &n->disk.recorded_end, n->disk.records);
    return true;
}

static bool
notify(struct world *w, int i)
{
    struct memory *m = &w->nodes[i].memory;

    if (m->notice == NO_NOTICE || !is_managed(w)) {
        return false;
    }
    watch_standby(w, i, m->notice, can_stream(w, !i));
    m->notice = NO_NOTICE;
    alert(w, i);
    return true;
}

/* In maintenance mode the operator starts and stops the database, and nobody is told. */
static void
change_state(struct world *w, int i, enum state state)
{
    struct memory *m = &w->nodes[i].memory;

    m->state = (uint8_t)state;
    m->awaits_standby = m->is_overdue = false;
    m->notice = NO_NOTICE;
    if (w->in_maintenance) {
        return;
    }
    m->is_synchronous = false;
    if (is(w, !i, ACTIVE)) {
        w->nodes[!i].memory.notice = state == STANDBY ? HAS_STARTED : IS_GONE;
    }
    alert(w, i);
}

static bool
start(struct world *w, int i)
{
    struct disk *d = &w->nodes[i].disk;

    if (!is(w, i, STOPPED) || d->is_locked || d->records == 0 || w->is_cut ||
        w->nodes[!i].memory.notice != NO_NOTICE) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    if (is_known_stray(w, i)) {
        d->is_locked = true;
        return true;
    }
    d->marks.has_written = false;
    change_state(w, i, STANDBY);
    advance(w, &w->nodes[i].disk.recorded_end, d->records);
    return true;
}

static bool
promote(struct world *w, int i)
{
    struct node *n = &w->nodes[i];
    bool is_free = (is_managed(w) && active_of(w) == NONE) || (w->is_cut && mutation == NO_FENCING);

    if (!is(w, i, STANDBY) || !is_free || n->is_restored || n->memory.is_outdated ||
        (!n->memory.is_synchronous && n->memory.completeness == INCOMPLETE)) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    if (is_known_stray(w, i)) {
        return false;
    }
    record(w, i);
    w->violated |= active_of(w) == NONE ? 0 : NODES_TWO_ACTIVE;
    w->violated |= wal_includes(n->disk.records, w->wal.acknowledged) ? 0 : NODES_COMMIT_LOST;
    wal_promote(&w->wal, &n->disk.records);
    n->disk.marks.has_written = n->disk.is_locked = true;
    n->disk.is_replicated = false;
    w->nodes[!i].memory.is_synchronous = false;
    w->nodes[!i].memory.is_outdated = !is(w, !i, OFF);
    change_state(w, i, ACTIVE);
    if (is(w, !i, STANDBY)) {
        review(w, !i, CLUSTER_ROLE_UNKNOWN);
    }
    return true;
}

/* --- the DBA --- */

/* PostgreSQL runs recovery_end_command also then. */
static bool
write_by_hand(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if ((!is(w, i, STANDBY) && !is(w, i, PROMOTED_BY_HAND)) || !spend(&w->left.by_hand)) {
        return false;
    }
    wal_write_by_hand(&w->wal, &n->disk.records, &n->disk.marks);
    n->disk.is_replicated = false;
    n->memory.state = PROMOTED_BY_HAND;
    return true;
}

static bool
restart_as_standby(struct world *w, int i)
{
    if (!is(w, i, PROMOTED_BY_HAND) || !spend(&w->left.undoings)) {
        return false;
    }
    w->nodes[i].memory.state = STANDBY;
    return wal_hide_writing(&w->wal, w->nodes[i].disk.records, &w->nodes[i].disk.marks);
}

/* --- the operator --- */

static enum rewind_verdict
judge_rewind(const struct world *w, int i)
{
    const struct disk *d = &w->nodes[i].disk;
    const struct rewind_facts f = {.end = wal_position(&w->wal, d->records),
                                   .shared = wal_shared_end(&w->wal, d->records,
                                                            w->nodes[!i].disk.records,
                                                            mutation != NO_FIRST_RECORD),
                                   .confirmed = wal_position(&w->wal, d->confirmed),
                                   .was_alone = !d->is_replicated && mutation != NO_ALONE_IN_REWIND,
                                   .is_restored = w->nodes[i].is_restored,
                                   .record = d->marks.state};

    return may_rewind(&f);
}

static bool
can_be_repaired(const struct world *w, int i)
{
    return w->nodes[i].memory.state <= STOPPED && is(w, !i, ACTIVE) && !w->is_cut;
}

/* rejoin finds no active database, although there may be one. The cluster then probes. */
static bool
boot(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (n->memory.state > STOPPED || w->is_cut) {
        return false;
    }
    w->nodes[!i].memory.is_outdated &= !is(w, i, OFF);
    n->memory.state = STOPPED;
    n->memory.is_still_alone = false;
    if (n->disk.records != 0) {
        n->disk.recorded_end = n->disk.records;
        n->disk.is_locked = false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    alert(w, i);
    return true;
}

/* At boot or by hand. If it refuses, the operator saves the data and copies the database. */
static bool
rejoin(struct world *w, int i)
{
    struct node *n = &w->nodes[i];
    record_set theirs = w->nodes[!i].disk.records;

    if (!can_be_repaired(w, i)) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    enum rewind_verdict verdict = judge_rewind(w, i);
    record_set known = (n->disk.confirmed | n->disk.committed_alone) & w->wal.commits;

    w->violated |= verdict == REWIND_YES && !wal_includes(theirs, known) ? NODES_COMMIT_ERASED : 0;
    if (verdict != REWIND_NO && (n->disk.records & w->wal.by_hand) != 0) {
        w->violated |= NODES_STRAY_REWOUND;
    }
    if (verdict != REWIND_NEEDLESS) {
        n->disk.records = theirs;
        n->disk.marks = w->nodes[!i].disk.marks;
        n->disk.marks.has_written = false;
    }
    w->violated |= wal_includes(theirs, n->disk.records) ? 0 : NODES_DIVERGED_FOLLOWS;
    if (verdict == REWIND_NO) {
        n->disk.confirmed = 0;
        n->is_restored = false;
    }
    n->disk.committed_alone = 0;
    n->disk.is_replicated = true;
    n->is_given_up = false;
    return boot(w, i);
}

/* A start as far as lock.sh goes, and its alert. Any stop counts as a shutdown here. */
static bool
unlock(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (!is(w, i, STOPPED) || !n->disk.is_locked || n->disk.records == 0 || !is_managed(w)) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    if (is_known_stray(w, i) && !is(w, !i, ACTIVE)) {
        return true;
    }
    if (is(w, !i, ACTIVE)) {
        if (judge_rewind(w, i) != REWIND_NEEDLESS && mutation != NO_COMPARISON_AT_START) {
            return false;
        }
        w->violated |=
            wal_includes(w->nodes[!i].disk.records, n->disk.records) ? 0 : NODES_DIVERGED_FOLLOWS;
        n->disk.committed_alone = 0;
        n->disk.is_replicated = true;
        n->memory.is_still_alone = n->is_given_up = false;
    }
    n->disk.recorded_end = n->disk.records;
    n->disk.is_locked = false;
    alert(w, i);
    return true;
}

/* Make the first changes of resume, of which there are three. */
static bool
resume_partly(struct world *w, int i, bool is_forced, int n_changes)
{
    struct node *n = &w->nodes[i];

    if (is(w, i, OFF) || is(w, i, PROMOTED_BY_HAND) || active_of(w) != NONE ||
        n->disk.records == 0 || w->is_cut) {
        return false;
    }
    review(w, i, CLUSTER_ROLE_UNKNOWN);
    struct claim ours = to_claim(w, i, n->disk.records, !n->disk.is_replicated, n->is_restored);
    struct claim theirs = published_by(w, !i);

    if (is_forced) {
        w->nodes[!i].is_given_up = true;
        w->wal.acknowledged &= n->disk.records;
        if (is_known_stray(w, i)) {
            record(w, i);
        }
    } else if (may_resume(&ours, &theirs, n->memory.completeness != INCOMPLETE) != RESUME_YES ||
               (n->is_given_up && is(w, !i, OFF) && n->disk.marks.state != RECORD_SUPERSEDED)) {
        return false;
    }
    n->disk.recorded_end = n->disk.records;
    n->is_restored &= mutation == NO_ACCEPTANCE;
    n->memory.completeness = n_changes >= 2 ? RESUMED : n->memory.completeness;
    n->memory.is_outdated &= n_changes < 2;
    n->disk.is_locked &= n_changes < 3;
    return true;
}

static bool
resume(struct world *w, int i)
{
    return resume_partly(w, i, false, 3);
}

static bool
force(struct world *w, int i)
{
    return spend(&w->left.forces) && resume_partly(w, i, true, 3);
}

static bool
interrupt_resume_early(struct world *w, int i)
{
    return resume_partly(w, i, false, 1) ||
           (spend(&w->left.forces) && resume_partly(w, i, true, 1));
}

static bool
interrupt_resume_late(struct world *w, int i)
{
    return resume_partly(w, i, false, 2) ||
           (spend(&w->left.forces) && resume_partly(w, i, true, 2));
}

/* At its end, the monitors notice what the operator has stopped. */
static bool
toggle_maintenance(struct world *w, int first)
{
    if (first != 0 || w->is_cut || (!w->in_maintenance && !spend(&w->left.pauses))) {
        return false;
    }
    w->in_maintenance = !w->in_maintenance;
    for (int i = 0; i < 2 && !w->in_maintenance; i++) {
        if (!is(w, i, OFF)) {
            alert(w, i);
        }
    }
    return true;
}

/* --- faults --- */

static bool
lose_power(struct world *w, int i)
{
    if (is(w, i, OFF) || !spend(&w->left.faults)) {
        return false;
    }
    w->nodes[i].memory = (struct memory){};
    w->is_cut = false;
    return true;
}

/* A node may also be back before it is fenced. */
static bool
confirm_fencing(struct world *w, int i)
{
    if (!is(w, i, OFF) || !is(w, !i, ACTIVE)) {
        return false;
    }
    w->nodes[!i].memory.notice = IS_GONE;
    return true;
}

static bool
stop_database(struct world *w, int i)
{
    if (w->nodes[i].memory.state < STANDBY || w->is_cut || !spend(&w->left.faults)) {
        return false;
    }
    change_state(w, i, STOPPED);
    return true;
}

/* The database stops in its recovery, and the other one is no longer marked as outdated. */
static bool
fail_promotion(struct world *w, int i)
{
    struct node *n = &w->nodes[i];

    if (!is(w, i, STANDBY) || active_of(w) != NONE || !is_managed(w) || !n->memory.is_synchronous) {
        return false;
    }
    n->disk.is_locked = true;
    w->nodes[!i].memory.is_outdated = !n->disk.is_replicated && !is(w, !i, OFF);
    return stop_database(w, i);
}

static bool
cut_or_return(struct world *w, int i)
{
    w->is_cut = !w->is_cut;
    return is(w, i, ACTIVE) && !is(w, !i, OFF) && (!w->is_cut || spend(&w->left.pauses));
}

static bool
interrupt_repair(struct world *w, int i)
{
    if (!can_be_repaired(w, i) || judge_rewind(w, i) == REWIND_NEEDLESS ||
        !spend(&w->left.faults)) {
        return false;
    }
    w->nodes[i].disk.recorded_end = w->nodes[i].disk.records;
    w->nodes[i].disk.records = 0;
    return true;
}

static bool
take_snapshot(struct world *w, int i)
{
    w->nodes[i].snapshot = w->nodes[i].disk;
    return w->left.restores > 0 && spend(&w->left.snapshots);
}

static bool
restore(struct world *w, int i)
{
    if (!is(w, i, OFF) || !spend(&w->left.restores)) {
        return false;
    }
    w->nodes[i].disk = w->nodes[i].snapshot;
    w->nodes[i].is_restored = mutation != NO_VOLUME_IDS;
    w->wal.acknowledged &= w->nodes[0].disk.records | w->nodes[1].disk.records;
    if (w->left.restores == 0) {
        w->nodes[0].snapshot = w->nodes[1].snapshot = (struct disk){};
    }
    return true;
}

/* --- the search --- */

static void
on_each(struct world *w, bool (*event)(struct world *w, int i))
{
    event(w, 0);
    event(w, 1);
}

static void
try_on_each(struct world *w, bool (*command)(struct world *w, int i))
{
    for (int i = 0; i < 2 && active_of(w) == NONE; i++) {
        w->left.forces = 1;
        command(w, i);
        start(w, i);
        promote(w, i);
    }
}

/* The faults end, and the operator does what db-waiting and rejoin say. Returns the violations. */
static uint32_t
follow_advice(const void *world)
{
    struct world w = *(const struct world *)world;
    bool is_intact = w.wal.by_hand == 0;

    w.is_cut = false;
    w.left = (struct budget){.commits = 1, .faults = 1};
    toggle_maintenance(&w, 0);
    for (int i = 0; i < 2; i++) {
        is_intact &= !w.nodes[i].is_restored && !w.nodes[i].is_given_up;
        if (is(&w, i, PROMOTED_BY_HAND)) {
            monitor(&w, i);
        }
        if (is(&w, i, OFF)) {
            boot(&w, i);
        }
    }
    try_on_each(&w, resume);
    w.violated |= active_of(&w) == NONE && is_intact ? NODES_NEEDLESS_FORCE : 0;
    try_on_each(&w, force);
    int standby = !active_of(&w);

    if (!can_stream(&w, standby)) {
        stop_database(&w, standby);
        rejoin(&w, standby);
    }
    on_each(&w, commit);
    for (int round = 0; round < 2; round++) {
        notify(&w, !standby);
        start(&w, standby);
        replicate(&w, standby);
        on_each(&w, monitor);
    }
    if (w.left.commits > 0 || !w.nodes[standby].memory.is_synchronous ||
        w.nodes[standby].is_restored) {
        w.violated |= NODES_NOT_SERVED;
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
        {"is notified", notify},
        {"starts its database", start},
        {"removes its lock file for a start", unlock},
        {"is promoted", promote},
        {"fails its promotion", fail_promotion},
        {"rejoins, or is copied again", rejoin},
        {"runs rejoin, as at boot, and finds no active database", boot},
        {"resume", resume},
        {"resume --force", force},
        {"is promoted by hand, or writes after that", write_by_hand},
        {"is started by hand as a standby again", restart_as_standby},
        {"resume, forced if it refuses, ends after its first change", interrupt_resume_early},
        {"resume, forced if it refuses, ends after its second change", interrupt_resume_late},
        {"begins or ends maintenance mode", toggle_maintenance},
        {"loses its power", lose_power},
        {"is known to be fenced", confirm_fencing},
        {"stops its database", stop_database},
        {"is cut off, or returns", cut_or_return},
        {"is interrupted in a rewind or a copy", interrupt_repair},
        {"gets a snapshot", take_snapshot},
        {"is restored", restore},
    };
    uint32_t violated = 0;

    for (size_t e = 0; e < ARRAY_LEN(events); e++) {
        for (int i = 0; i < 2; i++) {
            struct world w = *(const struct world *)world;

            if (events[e].happen(&w, i) && memcmp(&w, world, sizeof(w)) != 0) {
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
    for (int i = 0; i < 2; i++) {
        w.nodes[i].disk =
            (struct disk){.records = 1, .marks = MARKS_FIRST(i), .is_replicated = i == 1};
        w.nodes[i].disk.marks.state = mutation == NO_RECORDS ? RECORD_MISSING : RECORD_VALID;
        w.nodes[i].memory.state = i == 0 ? ACTIVE : STANDBY;
    }
    on_each(&w, monitor);
    on_each(&w, monitor);
    for (int i = 0; i < 2; i++) {
        alert(&w, i);
        w.nodes[i].snapshot = w.nodes[i].disk;
    }
    return nodes_search(&m, r, &w);
}

static const struct budget faults = {.commits = 1, .faults = 3, .pauses = 1};
static const struct budget one_restore = {.commits = 1, .faults = 2, .snapshots = 1, .restores = 1};
static const struct budget restores = {.commits = 1, .faults = 2, .pauses = 1, .restores = 2};
static const struct budget forced = {.commits = 1, .faults = 3, .forces = 1};
static const struct budget dba = {
    .commits = 1, .faults = 2, .pauses = 1, .by_hand = 1, .undoings = 1};
static const struct budget dba_forces = {.commits = 1, .faults = 1, .forces = 1, .by_hand = 1};

static void
two_nodes_violate_no_property(void **)
{
    const struct nodes_run runs[] = {
        {.name = "two nodes, faults", .budget = faults},
        {.name = "two nodes, one restore", .budget = one_restore},
        {.name = "two nodes, both restored", .budget = restores},
        {.name = "two nodes, --force", .budget = forced},
        {.name = "two nodes, a DBA", .budget = dba},
        {.name = "two nodes, a DBA and --force", .budget = dba_forces},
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
        {"without fencing", faults, NO_FENCING, NODES_TWO_ACTIVE},
        {"as the plain agent", faults, NO_TRUST, NODES_COMMIT_LOST},
        {"without catching up", faults, NO_CATCHING_UP, NODES_COMMIT_LOST},
        {"without `alone` in db-position", faults, NO_ALONE_IN_CLAIM, NODES_COMMIT_LOST},
        {"without `alone` in rejoin", forced, NO_ALONE_IN_REWIND, NODES_COMMIT_ERASED},
        {"without ids of volumes", one_restore, NO_VOLUME_IDS, NODES_COMMIT_LOST},
        {"without `no` in db-restored", forced, NO_INTACT_IN_CLAIM, NODES_COMMIT_LOST},
        {"with timelines known by number", forced, NO_FIRST_RECORD, NODES_DIVERGED_FOLLOWS},
        {"with a start that compares nothing", faults, NO_COMPARISON_AT_START,
         NODES_DIVERGED_FOLLOWS},
        {"with a resume that accepts no volume", restores, NO_ACCEPTANCE, NODES_NOT_SERVED},
        {"with a DBA, and the order of 0.4.0", dba, NO_RECORDS, NODES_COMMIT_LOST},
    };
    uint32_t missed = 0;

    for (size_t i = 0; i < ARRAY_LEN(runs); i++) {
        missed |= runs[i].violates & ~search(&runs[i]);
    }
    assert_int_equal(missed, 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(two_nodes_violate_no_property),
        cmocka_unit_test(each_mutation_violates_its_property),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
