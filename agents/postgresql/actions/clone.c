/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "actions/clone.h"

#include "actions/comparison.h"
#include "actions/pair.h"
#include "actions/standby.h"

#define STRAY "the database was opened for writing outside the cluster"

static bool
is_repairing(struct node *n)
{
    return DO(n, read_notes).repair == REPAIR_RUNNING;
}

/*
 * For a primary that the cluster has not opened. If it comes from a snapshot, it writes other
 * records at positions that its timeline already has, and no comparison would show that.
 */
static void
disown_if_restored(struct node *n)
{
    enum volume_state volumes = VOLUMES_OWN;

    if (DO(n, review_volumes, &volumes) == 0 && volumes == VOLUMES_RESTORED) {
        (void)DO(n, store_record,
                 &(struct promotion){.state = RECORD_STRAY, .node = n->names[n->self]});
    }
}

/* --- start and stop --- */

int
clone_start(struct node *n)
{
    struct server_view view = {};

    if (DO(n, is_unusable)) {
        (void)err_set(n->e, ERR_CONFLICT, "a rewind or a new copy has not finished");
        return err_advise(n->e, "run: ocf-aws discard %s", n->resource);
    }
    DO(n, forget_written);
    TRY(DO(n, look, &view));
    if (view.role == SERVER_PRIMARY) {
        disown_if_restored(n);
    }
    if (view.role == SERVER_PRIMARY || view.role == SERVER_ORPHANED) {
        TRY(DO(n, shut_down));
        view = (struct server_view){.role = SERVER_DOWN};
    }
    TRY(view.role == SERVER_DOWN ? DO(n, detach) : 0);
    int rc = standby_tend(n, &view);

    /* A standby that runs has started. Its monitors do the rest. */
    return view.role == SERVER_STANDBY ? 0 : rc;
}

static int
end_work(struct node *n)
{
    TRY(is_pair(n) ? DO(n, end_vouching) : 0);
    return DO(n, end_repair);
}

/* The commits of the other one of two nodes may wait until it reads this. */
static int
report_end_of_run(struct node *n)
{
    return DO(n, report, &(struct report){.run = RUN_NONE});
}

int
clone_stop(struct node *n)
{
    TRY(end_work(n));
    TRY(DO(n, shut_down));
    /* A failed stop gets the node fenced, and none of these matters that much. */
    (void)DO(n, note_resting, false);
    DO(n, forget_written);
    (void)DO(n, detach);
    (void)(is_pair(n) ? 0 : DO(n, report, nullptr));
    (void)DO(n, set_score, n->self, SCORE_NONE);
    (void)DO(n, explain, nullptr);
    /* Without this report, only a fencing lets these commits go on. */
    return is_pair(n) ? report_end_of_run(n) : 0;
}

/* --- promotion and demotion --- */

/* Until another database has the timeline of this one, no promotion is possible without it. */
static int
remember_own_promotion(struct node *n, struct comparison *c, bool keeps_timeline)
{
    struct member members[NODES_MAX];
    struct membership m = comparison_members(n, c, members);

    remember_promotion(&m, n->self);
    for (size_t i = 0; keeps_timeline && !is_pair(n) && i < n->n; i++) {
        if (i != n->self && members[i].had.timeline == c->data.end.timeline) {
            m.unfollowed = NO_MEMBER;
        }
    }
    comparison_keep(&m, &c->memory);
    return DO(n, remember, &c->memory, true);
}

static int
open_for_writing(struct node *n, const struct server_view *view, struct comparison *c)
{
    const bool is_forced = c->memory.forced == n->self;
    const bool reopens = can_reopen(n, view, &c->data);
    /* A primary that only goes on with its timeline is still covered by its record. */
    const struct promotion record =
        reopens ? record_reviewed(n, &c->data, CLUSTER_ROLE_ACTIVE, c->reports, n->n)
                : record_next(n, c);

    TRY(remember_own_promotion(n, c, reopens));
    TRY(is_pair(n) ? pair_require_told(n, c->reports, is_forced) : 0);
    TRY(view->role == SERVER_DOWN && !reopens ? DO(n, start_standby) : 0);
    TRY(DO(n, store_record, &record));
    TRY(c->volumes == VOLUMES_OWN ? 0 : DO(n, accept_volumes));
    TRY(DO(n, report, &(struct report){.is_active = true, .member.record = record}));
    TRY(is_pair(n) ? pair_go_alone(n, c->reports, is_forced) : 0);
    TRY(DO(n, note_resting, false));
    return reopens ? DO(n, start_primary) : DO(n, promote, c->data.end);
}

int
clone_promote(struct node *n)
{
    struct server_view view = {};
    struct comparison c = {};
    struct judgement j = {};

    TRY(DO(n, look, &view));
    if (view.role == SERVER_PRIMARY) {
        return DO(n, read_notes).is_announced ? 0 : err_set(n->e, ERR_CONFLICT, STRAY);
    }
    if (is_repairing(n) || DO(n, is_unusable) || view.role == SERVER_ORPHANED) {
        TRY(offer(n, SCORE_BARRED));
        return err_set(n->e, ERR_CONFLICT, "the database is not promoted: it is not intact");
    }
    TRY(DO(n, detach));
    TRY(DO(n, read_reports, c.reports));
    TRY(DO(n, recall, &c.memory));
    TRY(comparison_prepare(n, &view, &c));
    j = comparison_judge(n, &c, n->self);
    if (!j.is_allowed) {
        TRY(comparison_redirect(n, &c, n->self, &j));
        return err_set(n->e, ERR_CONFLICT, "the database is not promoted: %s", j.reason);
    }
    return open_for_writing(n, &view, &c);
}

/* The database stays down. If it is chosen again, it then keeps its unlogged tables and slots. */
int
clone_demote(struct node *n)
{
    TRY(end_work(n));
    TRY(DO(n, note_resting, true));
    TRY(DO(n, shut_down));
    /* None of these failures keeps the database open, and the next action repeats the steps. */
    (void)DO(n, keep_closed);
    (void)(is_pair(n) ? DO(n, let_commit_alone, false) : 0);
    (void)DO(n, report, nullptr);
    return 0;
}

/* --- notifications --- */

int
clone_after_start(struct node *n)
{
    const struct notes notes = DO(n, read_notes);
    struct server_view view = {};

    /* A node that had left the cluster has lost its copy of the memory. */
    if (notes.is_announced) {
        DO(n, forget_written);
        return 0;
    }
    if (notes.source != NO_MEMBER || notes.repair == REPAIR_RUNNING) {
        return 0;
    }
    /* All databases apply before the cluster chooses, so the former primary gets its turn. */
    TRY(DO(n, look, &view));
    return view.role == SERVER_STANDBY || (view.role == SERVER_DOWN && notes.is_resting)
               ? standby_tend(n, &view)
               : 0;
}

int
clone_after_stop(struct node *n)
{
    struct server_view view = {};

    if (!is_pair(n) || !DO(n, read_notes).is_announced) {
        return 0;
    }
    TRY(DO(n, look, &view));
    return view.role == SERVER_PRIMARY ? pair_after_stop(n, &view) : 0;
}

int
clone_before_promotion(struct node *n, size_t chosen)
{
    struct server_view view = {};
    struct comparison c = {};
    struct judgement j = {};

    if (is_repairing(n) || DO(n, is_unusable) || DO(n, look, &view) < 0 ||
        view.role == SERVER_PRIMARY) {
        (void)DO(n, detach);
        return DO(n, report, nullptr);
    }
    TRY(comparison_enter(n, &view, &c));
    /* A change of the scores makes the cluster choose again, before a promotion fails. */
    struct member members[NODES_MAX];
    const struct membership m = comparison_members(n, &c, members);

    if (!position_exists(members[chosen].end) ||
        !is_later(member_end(&members[newest_member(&m)]), member_end(&members[chosen]))) {
        return 0;
    }
    TRY(DO(n, recall, &c.memory));
    j = comparison_judge(n, &c, chosen);
    return j.is_allowed ? 0 : comparison_redirect(n, &c, chosen, &j);
}

/* Clients wait for this notification, so all that takes longer is left to the next monitor. */
int
clone_after_promotion(struct node *n, size_t active)
{
    struct server_view view = {};

    if (active == n->self || is_repairing(n)) {
        return 0;
    }
    TRY(DO(n, look, &view));
    return view.role == SERVER_STANDBY ? standby_connect(n, &view, active) : 0;
}

/* --- monitors --- */

/* The record of the active database never depends on those of other nodes. */
static int
announce(struct node *n, const struct server_view *view)
{
    struct data_view data = {};

    TRY(DO(n, read_data, &data));
    record_review(n, &data, CLUSTER_ROLE_ACTIVE, nullptr, 0);
    return DO(n, report,
              &(struct report){
                  .is_active = true, .run = pair_run(n, view), .member.record = data.record});
}

static int
watch_active_of_two(struct node *n, const struct server_view *view)
{
    const struct notes notes = DO(n, read_notes);
    enum volume_state volumes = VOLUMES_OWN;

    TRY(DO(n, set_score, n->self, SCORE_ACTIVE));
    /* Somebody may have restarted it as a standby and promoted it since the last monitor. */
    if (!notes.is_announced || notes.reported_run != view->run) {
        TRY(pair_renew_memory(n));
        TRY(announce(n, view));
    }
    TRY(pair_lead(n, view));
    return DO(n, review_volumes, &volumes);
}

static int
watch_active(struct node *n, const struct server_view *view)
{
    struct comparison c = {};
    struct member members[NODES_MAX];
    bool is_known_timeline = false;

    TRY(offer(n, SCORE_ACTIVE));
    TRY(DO(n, recall, &c.memory));
    for (size_t i = 0; i < n->n; i++) {
        c.reports[i].member.end = view->standbys[i];
        is_known_timeline |= position_exists(view->standbys[i]) &&
                             view->standbys[i].timeline == c.memory.latest.timeline;
    }
    /* Somebody may have restarted it as a standby and promoted it since the last monitor. */
    TRY(is_known_timeline && DO(n, read_notes).is_announced ? 0 : announce(n, view));
    struct membership m = comparison_members(n, &c, members);

    if (remember_standbys(&m, n->self) || view->waits_for_none) {
        /* While a DBA lets commits go on alone, only this node is known to have them. */
        if (view->waits_for_none) {
            m.unfollowed = n->self;
            m.latest = view->flushed;
        }
        comparison_keep(&m, &c.memory);
        TRY(DO(n, remember, &c.memory, false));
        TRY(DO(n, store_confirmed, m.latest));
    }
    return DO(n, review_volumes, &c.volumes);
}

static enum instance_state
monitor_promoted(struct node *n)
{
    struct server_view view = {};

    if (DO(n, look, &view) == 0) {
        if (view.role == SERVER_PRIMARY) {
            (void)(is_pair(n) ? watch_active_of_two : watch_active)(n, &view);
            return INSTANCE_PROMOTED;
        }
        (void)err_set(n->e, ERR_SERVICE, "the active database %s",
                      view.role == SERVER_STANDBY ? "was restarted as a standby" : "has ended");
    }
    /* A standby takes over sooner than this database would recover. */
    const struct err why = *n->e;

    (void)DO(n, set_score, n->self, SCORE_BARRED);
    *n->e = why;
    return INSTANCE_FAILED_PROMOTED;
}

/* The stop that follows leaves the data as it is, so the next start finds it written, too. */
static enum instance_state
bar_primary(struct node *n)
{
    struct data_view data = {};

    (void)DO(n, report, nullptr);
    (void)DO(n, set_score, n->self, SCORE_BARRED);
    if (DO(n, read_data, &data) == 0) {
        record_review(n, &data, CLUSTER_ROLE_STANDBY, nullptr, 0);
    }
    (void)err_set(n->e, ERR_CONFLICT, STRAY);
    return INSTANCE_FAILED;
}

/* Returns the state of an instance whose server is not running. */
static enum instance_state
without_server(struct node *n, const struct server_view *view, const struct notes *notes)
{
    if (view->role == SERVER_ORPHANED) {
        (void)err_set(n->e, ERR_SERVICE, "the database has ended, and has left processes");
        return INSTANCE_FAILED;
    }
    return notes->is_resting ? INSTANCE_UNPROMOTED : INSTANCE_STOPPED;
}

enum instance_state
clone_monitor(struct node *n, bool is_promoted)
{
    const struct notes notes = DO(n, read_notes);
    struct server_view view = {};
    enum instance_state state = INSTANCE_UNPROMOTED;

    if (is_promoted) {
        return monitor_promoted(n);
    }
    if (notes.repair == REPAIR_RUNNING) {
        return INSTANCE_UNPROMOTED;
    }
    if (DO(n, look, &view) < 0) {
        return INSTANCE_FAILED;
    }
    if (view.role == SERVER_PRIMARY) {
        return bar_primary(n);
    }
    if (view.role != SERVER_STANDBY) {
        state = without_server(n, &view, &notes);
    } else if (standby_is_at_rest(n, &view, &notes)) {
        (void)!standby_watch(n, &view, &notes);
        return state;
    }
    if (state == INSTANCE_UNPROMOTED && DO(n, may_change)) {
        (void)!standby_tend(n, &view);
    }
    return state;
}

/*
 * The cluster would demote a second active database by the scores, and might choose the real one.
 * And a former primary that somebody starts after a boot may have been replaced by a node that is
 * still silent. It has no standby, because none connects without a comparison.
 */
static bool
is_foreign(struct node *n, const struct server_view *view, const struct notes *notes)
{
    struct report reports[NODES_MAX];
    struct data_view data = {};
    bool is_vouched = notes->is_announced || notes->commits_alone;

    for (size_t i = 0; i < n->n; i++) {
        is_vouched = is_vouched || position_exists(view->standbys[i]);
    }
    if (DO(n, read_reports, reports) < 0 || DO(n, read_data, &data) < 0) {
        return !is_vouched;
    }
    data.record = record_reviewed(n, &data, CLUSTER_ROLE_UNKNOWN, reports, n->n);
    for (size_t i = 0; i < n->n; i++) {
        if (i != n->self && reports[i].is_active &&
            reports[i].member.record.epoch >= data.record.epoch) {
            return true;
        }
    }
    return is_stray(&data.record) || data.record.state == RECORD_SUPERSEDED ||
           (!is_vouched && data.record.state != RECORD_MISSING);
}

static enum instance_state
probe_primary(struct node *n, const struct server_view *view, const struct notes *notes)
{
    if (is_foreign(n, view, notes)) {
        disown_if_restored(n);
        (void)err_set(n->e, ERR_CONFLICT, STRAY);
        return INSTANCE_FAILED;
    }
    /* Without a score, as after a restart of Pacemaker, it would be demoted before its monitor. */
    (void)DO(n, set_score, n->self, SCORE_ACTIVE);
    (void)!(notes->is_announced ? announce(n, view) : 0);
    return INSTANCE_PROMOTED;
}

enum instance_state
clone_probe(struct node *n)
{
    const struct notes notes = DO(n, read_notes);
    struct server_view view = {};

    DO(n, forget_written);
    if (notes.repair == REPAIR_RUNNING) {
        return INSTANCE_UNPROMOTED;
    }
    if (DO(n, look, &view) < 0) {
        return view.role == SERVER_PRIMARY ? INSTANCE_FAILED_PROMOTED : INSTANCE_FAILED;
    }
    if (view.role == SERVER_PRIMARY) {
        return probe_primary(n, &view, &notes);
    }
    if (view.role == SERVER_STANDBY) {
        return INSTANCE_UNPROMOTED;
    }
    const enum instance_state state = without_server(n, &view, &notes);

    /* The node may be back before the other one has seen it down, and then stay in standby mode. */
    return is_pair(n) && state == INSTANCE_STOPPED && report_end_of_run(n) < 0 ? INSTANCE_FAILED
                                                                               : state;
}

/* --- the operator --- */

int
clone_resume(struct node *n, bool is_forced)
{
    const struct notes notes = DO(n, read_notes);
    struct server_view view = {};
    struct comparison c = {};
    struct judgement j = {};

    TRY(DO(n, look, &view));
    if (notes.repair == REPAIR_RUNNING || DO(n, is_unusable) ||
        (view.role != SERVER_STANDBY && (view.role != SERVER_DOWN || !notes.is_resting))) {
        return err_set(n->e, ERR_NOT_FOUND, "the cluster has not started this database");
    }
    /* An absent node may have more of this timeline, or a later promotion. A standby gets a new
     * one. */
    if (is_forced && view.role == SERVER_DOWN) {
        TRY(DO(n, start_standby));
        TRY(DO(n, note_resting, false));
        TRY(DO(n, look, &view));
    }
    TRY(comparison_enter(n, &view, &c));
    TRY(DO(n, recall, &c.memory));
    is_forced =
        (is_forced && c.volumes != VOLUMES_TORN) || comparison_judge(n, &c, n->self).is_resumable;
    if (is_forced) {
        /* Each node gets a copy of this memory, which must not tell it that it has never left. */
        c.memory.unfollowed = is_pair(n) ? NO_MEMBER : c.memory.unfollowed;
        c.memory.forced = n->self;
        c.memory.forced_end = c.reports[n->self].member.end;
    }
    j = comparison_judge(n, &c, n->self);
    if (!j.is_allowed) {
        return err_set(n->e, ERR_CONFLICT, "%s", j.reason);
    }
    /* A consent that was refused must not count later. */
    TRY(is_forced ? DO(n, remember, &c.memory, true) : 0);
    return offer(n, SCORE_ACTIVE);
}
