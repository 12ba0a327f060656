/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/standby.h"

#include "actions/comparison.h"

#include <sys/param.h>

/* This node's data beside that of the active database. */
struct relation {
    struct data_view data;
    struct source_view source;
    enum volume_state volumes;
    enum rewind_verdict verdict;
};

int
standby_rest(struct node *n)
{
    TRY(DO(n, note_resting, true));
    TRY(DO(n, shut_down));
    return DO(n, keep_closed);
}

static int
wake(struct node *n)
{
    TRY(DO(n, note_resting, false));
    return DO(n, start_standby);
}

/* --- while a database is active --- */

static bool
is_recorded(struct position end, const struct promotion *record)
{
    return position_exists(recorded_end(end, record));
}

/* A promotion that has failed is notified too, and a stray answers like an active database. */
static int
require_promoted(struct node *n, size_t member, const struct source_view *source)
{
    return source->record.state == RECORD_MISSING ||
                   (is_recorded(source->end, &source->record) &&
                    strcmp(source->record.node, n->names[member]) == 0)
               ? 0
               : err_set(n->e, ERR_CONFLICT, "the cluster has not promoted the database on %s",
                         n->names[member]);
}

/* ret->data must have been read, so that the answer of the active database is the later fact. */
static int
relate(struct node *n, size_t active, struct relation *ret)
{
    struct rewind_facts f = {.end = ret->data.end};
    struct claim claim = {.is_replicated = true};

    TRY(DO(n, ask, active, ret->data.end, &ret->source));
    TRY(require_promoted(n, active, &ret->source));
    record_review(n, &ret->data, CLUSTER_ROLE_UNKNOWN,
                  &(struct report){.member.record = ret->source.record}, 1);
    TRY(DO(n, review_volumes, &ret->volumes));
    TRY(DO(n, read_confirmed, &f.confirmed));
    f.shared = ret->source.shared;
    f.is_restored = ret->volumes != VOLUMES_OWN;
    f.record = ret->data.record.state;
    TRY(is_pair(n) ? DO(n, read_claim, &claim) : 0);
    f.was_alone = !claim.is_replicated;
    ret->verdict = may_rewind(&f);
    return 0;
}

static int
report_record(struct node *n, const struct server_view *view, const struct promotion *record)
{
    return DO(n, report, &(struct report){.run = pair_run(n, view), .member.record = *record});
}

static bool
is_vouched(struct node *n, const struct server_view *view)
{
    struct memory m = {};

    return run_is_alive(view->run) && DO(n, recall, &m) == 0 && pair_is_vouched(&m, view);
}

/* The active one of two nodes reads the run of its standby only when that makes a connection. */
static int
introduce(struct node *n, const struct promotion *record)
{
    struct server_view view = {};

    TRY(DO(n, store_claim, (struct claim){.is_replicated = true}));
    TRY(DO(n, look, &view));
    if (!is_vouched(n, &view)) {
        TRY(DO(n, set_score, n->self, SCORE_BARRED));
        TRY(DO(n, read_notes).source == NO_MEMBER ? 0 : DO(n, detach));
    }
    return report_record(n, &view, record);
}

/*
 * A database with records that the active one lacks must not connect to it. It cannot replicate,
 * but reports the end of these records as flushed, and PostgreSQL then acknowledges all commits up
 * to that LSN at once.
 */
static int
connect_covered(struct node *n, const struct server_view *view, size_t active,
                const struct relation *r)
{
    (void)DO(n, store_record, &r->source.record); /* see record_review() */
    TRY(is_pair(n) && view->role != SERVER_DOWN ? 0 : report_record(n, view, &r->source.record));
    TRY(view->role == SERVER_DOWN ? wake(n) : 0);
    TRY(is_pair(n) ? introduce(n, &r->source.record) : 0);
    return DO(n, admit, active, r->source.end.timeline);
}

static int
read_detached(struct node *n, size_t active, struct data_view *ret)
{
    size_t source = DO(n, read_notes).source;

    TRY(source != NO_MEMBER && source != active ? DO(n, detach) : 0);
    return DO(n, read_data, ret);
}

int
standby_connect(struct node *n, const struct server_view *view, size_t active)
{
    struct relation r = {};

    TRY(read_detached(n, active, &r.data));
    TRY(relate(n, active, &r));
    return r.verdict == REWIND_NEEDLESS ? connect_covered(n, view, active, &r) : 0;
}

static int
show_fitness(struct node *n, bool has_all, uint64_t replayed_lsn, uint64_t end_lsn)
{
    /* `ocf-aws status` has findings for these reasons, which usually pass by themselves. */
    bool is_fit = has_all && has_little_to_replay(replayed_lsn, end_lsn);

    return offer(n, is_fit ? SCORE_STANDBY : SCORE_BARRED);
}

static int
set_aside(struct node *n, const struct server_view *view, size_t active, const struct relation *r)
{
    const struct notes notes = DO(n, read_notes);

    TRY(DO(n, detach));
    TRY(report_record(n, view, &r->data.record));
    TRY(standby_rest(n));
    TRY(is_pair(n) ? report_record(n, &(struct server_view){.run = RUN_NONE}, &r->data.record) : 0);
    if (r->verdict == REWIND_NO) {
        return bar(n, "%s; save what you need, and run: ocf-aws discard %s",
                   is_stray(&r->data.record)
                       ? "it was promoted outside the cluster"
                       : "it may have acknowledged commits that the active database lacks",
                   n->resource);
    }
    if (notes.repair == REPAIR_FAILED) {
        return bar(n, "has records that the active database lacks (%s); run: ocf-aws rejoin %s",
                   notes.repair_error, n->resource);
    }
    TRY(offer(n, SCORE_BARRED));
    return DO(n, begin_repair, active);
}

/*
 * The active one of two nodes lets commits wait for this run, which may never stream again, as when
 * the WAL that it needs is gone. While that node answers, no failover depends on the run.
 */
static int
end_stalled_run(struct node *n, const struct promotion *record)
{
    TRY(offer(n, SCORE_BARRED));
    TRY(DO(n, detach));
    TRY(standby_rest(n));
    return report_record(n, &(struct server_view){.run = RUN_NONE}, record);
}

static int
follow(struct node *n, const struct server_view *view, size_t active, uint64_t epoch)
{
    const struct notes notes = DO(n, read_notes);
    struct relation r = {};

    TRY(read_detached(n, active, &r.data));
    const bool is_compared = notes.source == active && r.data.record.epoch == epoch &&
                             is_recorded(r.data.end, &r.data.record) &&
                             notes.reported_run == pair_run(n, view);

    /* It connects again by itself. To ask a node that has just died would delay the failover. */
    if (is_compared && view->role == SERVER_STANDBY && !view->is_streaming) {
        if (view->is_stalled && is_vouched(n, view) &&
            DO(n, ask, active, (struct position){}, &r.source) == 0) {
            return end_stalled_run(n, &r.data.record);
        }
        TRY(DO(n, review_volumes, &r.volumes));
    } else if (relate(n, active, &r) < 0) {
        TRY(view->role == SERVER_DOWN ? standby_rest(n) : 0);
        /* With its run reported, one that streams would be at rest, and never be introduced. */
        TRY(is_pair(n) && !view->is_streaming ? report_record(n, view, &r.data.record) : 0);
        return view->role == SERVER_STANDBY && DO(n, is_offered)
                   ? n->e->code
                   : bar(n, "cannot be compared with the active database: %s", n->e->text);
    } else if (r.verdict != REWIND_NEEDLESS) {
        return set_aside(n, view, active, &r);
    } else {
        TRY(connect_covered(n, view, active, &r));
    }
    return show_fitness(n, r.volumes == VOLUMES_OWN && (!is_pair(n) || is_vouched(n, view)),
                        MAX(view->replayed_lsn, r.data.restart_lsn), r.data.end.lsn);
}

int
clone_repair(struct node *n, size_t active)
{
    struct relation r = {};

    TRY(DO(n, read_data, &r.data));
    TRY(relate(n, active, &r));
    if (r.verdict == REWIND_YES) {
        TRY(DO(n, save_wal, active, r.source.shared, r.data.end));
    } else if (r.verdict == REWIND_AFTER_SAVING) {
        TRY(DO(n, save_data, active, r.source.shared));
    } else {
        return 0;
    }
    return DO(n, rewind, active);
}

bool
standby_is_at_rest(const struct node *n, const struct server_view *view, const struct notes *notes)
{
    /* On a later timeline, it has missed a promotion of its source and lacks the record. */
    return view->is_streaming && notes->source != NO_MEMBER &&
           view->received.timeline <= notes->source_timeline &&
           notes->reported_run == pair_run(n, view);
}

int
standby_watch(struct node *n, const struct server_view *view, const struct notes *notes)
{
    enum volume_state volumes = VOLUMES_OWN;
    struct source_view active = {};

    /* Unlike the received LSN, the replayed one is always the end of a record. */
    if (view->replayed_lsn <= view->received.lsn) {
        TRY(DO(n, store_confirmed,
               (struct position){.timeline = view->received.timeline, .lsn = view->replayed_lsn}));
    }
    TRY(DO(n, review_volumes, &volumes));
    /* A restored node may have lost commits that it had confirmed, until it has caught up. */
    if (volumes == VOLUMES_RESTORED &&
        DO(n, ask, notes->source, (struct position){}, &active) == 0 &&
        DO(n, receives_soon, active.end)) {
        TRY(DO(n, accept_volumes));
        volumes = VOLUMES_OWN;
    }
    const bool is_trusted = !is_pair(n) || notes->is_offered || is_vouched(n, view);

    return show_fitness(n, volumes == VOLUMES_OWN && is_trusted, view->replayed_lsn,
                        view->received.lsn);
}

/* --- while none is active --- */

static int
apply(struct node *n, struct server_view view)
{
    struct comparison c = {};
    struct judgement j = {};

    TRY(comparison_enter(n, &view, &c));
    if (can_reopen(n, &view, &c.data) || is_stray(&c.data.record)) {
        TRY(standby_rest(n));
    } else if (view.role == SERVER_DOWN) {
        TRY(wake(n));
        TRY(DO(n, look, &view));
        TRY(comparison_enter(n, &view, &c));
    }
    TRY(DO(n, recall, &c.memory));
    j = comparison_judge(n, &c, n->self);
    if (j.is_allowed) {
        return offer(n, can_reopen(n, &view, &c.data) ? SCORE_ACTIVE : SCORE_STANDBY);
    }
    /* The others may not have noticed the loss yet. A change of the score would delay a failover.
     */
    return c.reports[n->self].is_ready && DO(n, is_offered) ? 0
                                                            : bar(n, "%s%s", j.reason, j.advice);
}

/* A node whose stop could not withdraw its report has an earlier record. */
static size_t
active_of(const struct node *n, const struct report *reports)
{
    size_t active = NO_MEMBER;

    for (size_t i = 0; i < n->n; i++) {
        if (i != n->self && reports[i].is_active &&
            (active == NO_MEMBER ||
             reports[i].member.record.epoch > reports[active].member.record.epoch)) {
            active = i;
        }
    }
    return active;
}

int
standby_tend(struct node *n, const struct server_view *view)
{
    struct report reports[NODES_MAX];

    if (DO(n, is_unusable)) {
        return bar(n, "a rewind or a new copy has not finished; run: ocf-aws discard %s",
                   n->resource);
    }
    TRY(DO(n, read_reports, reports));
    size_t active = active_of(n, reports);

    if (active != NO_MEMBER) {
        return follow(n, view, active, reports[active].member.record.epoch);
    }
    /* Its source may be about to report, and commits may depend on this connection. */
    return view->is_streaming ? 0 : apply(n, *view);
}
