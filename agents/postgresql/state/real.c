/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "state/real.h"

#include "base/parse.h"
#include "server/life.h"
#include "server/recovery.h"
#include "server/rewind.h"
#include "server/volumes.h"
#include "state/attributes.h"
#include "state/commits.h"
#include "state/published.h"
#include "state/repair.h"

#include <inttypes.h>

/* The names of the notes. */
#define RESTING   "resting"
#define WORK      "recovery-work"
#define WORK_TIME "recovery-worked"
#define FAILED    "failed-as-active"
#define RESTARTED "restarted-after-failure"
#define SAVED     "saved-from"
#define CUT_OFF   "not-streaming"

/* This file has a position that two databases have had. No rewind goes back behind it. */
#define CONFIRMED(w) PATH("%s/confirmed", (w)->replica.directory)

constexpr int LINE_LEN = 1024;
/* A database that has failed as the active one leaves the standbys this long to take over. */
constexpr int STAND_BACK_MS = 5000;
/* PostgreSQL tries to connect several times in this time. */
constexpr int RECONNECTION_MS = 15000;
constexpr int RECEIPT_MS = 1000;
constexpr int RECEIPT_PAUSE_MS = 50;

void
world_done(struct world *w)
{
    wal_memory_free(w->memory);
    buf_done(&w->repair_error);
}

/* Returns whether a note has another text than this one, and stores that. */
static bool
changes_note(const struct world *w, const char *note, const struct buf *text)
{
    OCF_BUF struct buf last = BUF_INIT(LINE_LEN);

    if (ocf_entry_get(w->ctx, note, &last) && strcmp(buf_str(&last), buf_str(text)) == 0) {
        return false;
    }
    ocf_entry_put(w->ctx, note, text);
    return true;
}

int
world_look(struct world *w, const char *const names[], size_t n_names, struct err *e)
{
    OCF_BUF struct buf work = BUF_INIT(LINE_LEN);
    uint64_t idle_ms = 0;

    TRY(server_look(&w->server, names, n_names, &w->look, e));
    if (!w->look.is_recovering || w->look.may_idle || w->ctx->operation != OCF_OP_MONITOR) {
        return 0;
    }
    buf_addf(&work, "%d %" PRIu64, postmaster_find(&w->server).pid, w->look.work);
    if (changes_note(w, WORK, &work)) {
        ocf_time_note(w->ctx, WORK_TIME);
    } else if (ocf_time_since(w->ctx, WORK_TIME, &idle_ms) && idle_ms > RECOVERY_STALL_MS) {
        return err_set(e, ERR_TIMEOUT, "the recovery of PostgreSQL makes no progress");
    }
    return 0;
}

void
world_note_failure(const struct world *w)
{
    ocf_time_note(w->ctx, FAILED);
}

/* --- facts --- */

static bool
is_stalled(const struct world *w, const struct server_view *view)
{
    uint64_t since_ms = 0;

    if (view->role != SERVER_STANDBY || view->is_streaming) {
        ocf_entry_drop(w->ctx, CUT_OFF);
    } else if (!ocf_time_since(w->ctx, CUT_OFF, &since_ms)) {
        ocf_time_note(w->ctx, CUT_OFF);
    }
    return since_ms > RECONNECTION_MS;
}

static int
look(struct node *n, struct server_view *ret)
{
    struct world *w = world_of(n);
    int rc = world_look(w, n->names, n->n, n->e);

    *ret = w->look.view;
    ret->is_stalled = is_pair(n) && is_stalled(w, ret);
    if (rc == 0 && w->look.segment[0] != '\0' &&
        control_read(&w->server, &w->control, nullptr) == 0) {
        ret->replayed_lsn = segment_start(w->look.segment, w->control.segment_size).lsn;
    }
    return rc;
}

static int
read_data(struct node *n, struct data_view *ret)
{
    struct world *w = world_of(n);
    uint64_t since_ms = 0;

    TRY(control_read(&w->server, &w->control, n->e));
    TRY(data_read(&w->server, &w->control, &w->memory, ret, n->e));
    w->end = ret->end;
    if (ocf_time_since(w->ctx, RESTARTED, &since_ms) && since_ms < STAND_BACK_MS &&
        ret->state == DATA_STANDBY) {
        ret->state = DATA_UNCLEAN;
    }
    return 0;
}

/* A power loss may have damaged the file, which is written in place. */
static int
read_confirmed(struct node *n, struct position *ret)
{
    OCF_BUF struct buf line = BUF_INIT(LINE_LEN);
    struct world *w = world_of(n);

    TRY(file_read_line(&w->server, CONFIRMED(w), &line, n->e));
    if (!position_parse(buf_str(&line), &w->memory, ret)) {
        *ret = (struct position){};
    }
    return 0;
}

static int
review_volumes(struct node *n, enum volume_state *ret)
{
    return volumes_review(&world_of(n)->replica, ret, n->e);
}

static int
ask(struct node *n, size_t member, struct position own_end, struct source_view *ret)
{
    struct world *w = world_of(n);
    const char *address = w->addresses[member];
    enum volume_state volumes = VOLUMES_OWN;

    TRY(w->control.segment_size == 0 ? control_read(&w->server, &w->control, n->e) : 0);
    TRY(replica_ask(&w->replica, address, &w->control, own_end, &w->memory, ret, n->e));
    TRY(review_volumes(n, &volumes));
    /* A restored primary that somebody has started has other records on the same timeline. */
    return volumes == VOLUMES_OWN
               ? 0
               : replica_compare_records(&w->replica, address, &w->control, own_end, ret, n->e);
}

static bool
receives_soon(struct node *n, struct position wanted)
{
    const struct deadline d = deadline_cap(world_of(n)->server.deadline, RECEIPT_MS);
    struct server_view view = {};

    wanted.origin = nullptr;
    while (look(n, &view) == 0 && view.is_streaming) {
        if (!is_later(wanted, view.received)) {
            return true;
        }
        if (deadline_sleep(d, RECEIPT_PAUSE_MS) < 0) {
            break;
        }
    }
    return false;
}

static bool
is_unusable(struct node *n)
{
    return replica_is_unusable(&world_of(n)->replica);
}

static bool
may_change(struct node *n)
{
    return ocf_may_change(world_of(n)->ctx);
}

static struct notes
read_notes(struct node *n)
{
    struct world *w = world_of(n);
    OCF_BUF struct buf label = BUF_INIT(LINE_LEN);
    OCF_FREE char *resting = ocf_key(w->ctx, RESTING);
    struct notes notes = {.is_resting = state_has(&w->ctx->cache, resting, nullptr) > 0,
                          .source = NO_MEMBER};
    uint64_t timeline = 0;

    replica_source(&w->replica, &label);
    char *rest = label.data;
    const char *source = strsep(&rest, " ");

    if (rest != nullptr && parse_number(rest, &timeline)) {
        notes.source = member_named(n, source);
        notes.source_timeline = (uint32_t)timeline;
    }
    attributes_look(n, &notes);
    commits_look(n, &notes);
    repair_look(n, &notes);
    return notes;
}

/* --- the server --- */

static int
start_on(struct node *n, uint32_t timeline)
{
    const struct world *w = world_of(n);
    uint64_t since_ms = 0;

    TRY(replica_detach(&w->replica, n->e));
    TRY(replica_start(&w->replica, timeline, n->e));
    if (ocf_time_since(w->ctx, FAILED, &since_ms)) {
        ocf_entry_drop(w->ctx, FAILED);
        ocf_time_note(w->ctx, RESTARTED);
    }
    return 0;
}

static int
start_standby(struct node *n)
{
    return start_on(n, ANY_TIMELINE);
}

static int
start_primary(struct node *n)
{
    const struct server *s = &world_of(n)->server;

    /* With the node.conf of an old snapshot, its commits would never wait. */
    TRY(replica_check_settings(&world_of(n)->replica, n->e));
    TRY(data_set_for_standby(s, false, n->e));
    TRY(server_launch(s, (const char *const[]){nullptr}, n->e));
    return server_await(s, nullptr, n->e);
}

/* PostgreSQL takes a damaged record for the end of the WAL, and begins the new timeline there. */
static int
promote(struct node *n, struct position end)
{
    struct world *w = world_of(n);
    struct position now = {};

    TRY(replica_promote(&w->replica, &w->control, end, n->e));
    TRY(wal_find_timeline(&w->server, w->control.segment_size, &w->memory, &now, n->e));
    return now.origin != nullptr && now.origin->lsn >= end.lsn
               ? 0
               : err_set(n->e, ERR_MALFORMED, "the recovery has ended before the end of the WAL");
}

static int
shut_down(struct node *n)
{
    return server_shut_down(&world_of(n)->server, n->e);
}

static int
keep_closed(struct node *n)
{
    return data_set_for_standby(&world_of(n)->server, true, n->e);
}

/*
 * A standby that has read the beginning of a record asks its source for the next segment. If a new
 * timeline has begun before that record, it waits until the source has written so far.
 */
static int
drop_long_tail(struct node *n)
{
    struct world *w = world_of(n);
    struct data_view data = {};

    TRY(shut_down(n));
    TRY(read_data(n, &data));
    TRY(wal_cut_tail(&w->server, w->control.segment_size, data.end, n->e));
    return start_standby(n);
}

static int
admit(struct node *n, size_t member, uint32_t timeline)
{
    struct world *w = world_of(n);

    if (timeline != w->end.timeline &&
        wal_has_long_tail(&w->server, w->control.segment_size, w->end)) {
        TRY(drop_long_tail(n));
    }
    const uint32_t bound = recovery_timeline(&w->server);

    if (bound != ANY_TIMELINE && bound != timeline) {
        TRY(replica_fetch_history(&w->replica, w->addresses[member], timeline, n->e));
        TRY(shut_down(n));
        TRY(start_on(n, timeline));
    }
    return replica_admit(&w->replica, w->addresses[member],
                         PATH("%s %" PRIu32, n->names[member], timeline), n->e);
}

static int
detach(struct node *n)
{
    attributes_forget_score(n);
    return replica_detach(&world_of(n)->replica, n->e);
}

/* --- the disk --- */

static int
store_record(struct node *n, const struct promotion *p)
{
    return data_store_record(&world_of(n)->server, p, n->e);
}

static int
store_confirmed(struct node *n, struct position p)
{
    OCF_BUF struct buf line = BUF_INIT(LINE_LEN);
    struct position present;

    TRY(read_confirmed(n, &present));
    if (present.timeline == p.timeline && present.lsn == p.lsn) {
        return 0;
    }
    position_format(&line, p);
    buf_adds(&line, "\n");
    return file_overwrite(&world_of(n)->server, CONFIRMED(world_of(n)), buf_str(&line), n->e);
}

static int
accept_volumes(struct node *n)
{
    return volumes_accept(&world_of(n)->replica, n->e);
}

/* Each attempt at the same rewind would save the same records again. */
static int
save_once(struct node *n, size_t member, struct position from, const struct position *to)
{
    struct world *w = world_of(n);
    OCF_BUF struct buf last = BUF_INIT(LINE_LEN);
    OCF_BUF struct buf text = BUF_INIT(LINE_LEN);

    position_format(&text, from);
    position_format(&text, to == nullptr ? (struct position){} : *to);
    if (ocf_entry_get(w->ctx, SAVED, &last) && strcmp(buf_str(&last), buf_str(&text)) == 0) {
        return 0;
    }
    TRY(to == nullptr ? replica_save_data(&w->replica, w->addresses[member], n->e)
                      : replica_save_wal(&w->replica, w->addresses[member], from, *to, n->e));
    ocf_entry_put(w->ctx, SAVED, &text);
    return 0;
}

static int
save_wal(struct node *n, size_t member, struct position from, struct position to)
{
    return save_once(n, member, from, &to);
}

static int
save_data(struct node *n, size_t member, struct position from)
{
    return save_once(n, member, from, nullptr);
}

static int
rewind_data(struct node *n, size_t member)
{
    struct world *w = world_of(n);

    TRY(replica_rewind(&w->replica, w->addresses[member], n->e));
    ocf_entry_drop(w->ctx, SAVED);
    return 0;
}

static int
note_resting(struct node *n, bool is_resting)
{
    const struct ocf_ctx *ctx = world_of(n)->ctx;
    OCF_FREE char *key = ocf_key(ctx, RESTING);

    return is_resting ? state_touch(&ctx->cache, key, n->e) : state_remove(&ctx->cache, key, n->e);
}

const struct effects real_effects = {
    .look = look,
    .read_data = read_data,
    .read_confirmed = read_confirmed,
    .review_volumes = review_volumes,
    .read_reports = attributes_read_reports,
    .recall = attributes_recall,
    .ask = ask,
    .receives_soon = receives_soon,
    .is_offered = attributes_is_offered,
    .is_unusable = is_unusable,
    .may_change = may_change,
    .read_notes = read_notes,
    .start_standby = start_standby,
    .start_primary = start_primary,
    .promote = promote,
    .shut_down = shut_down,
    .keep_closed = keep_closed,
    .admit = admit,
    .detach = detach,
    .store_record = store_record,
    .store_confirmed = store_confirmed,
    .accept_volumes = accept_volumes,
    .begin_repair = repair_begin,
    .end_repair = repair_end,
    .save_wal = save_wal,
    .save_data = save_data,
    .rewind = rewind_data,
    .read_claim = commits_read_claim,
    .store_claim = commits_store_claim,
    .is_present = commits_is_present,
    .is_down = commits_is_down,
    .let_commit_alone = commits_let_alone,
    .enforce_waiting = commits_enforce_waiting,
    .await_receipt = commits_await_receipt,
    .begin_vouching = commits_begin_vouching,
    .end_vouching = commits_end_vouching,
    .note_link = attributes_note_link,
    .note_resting = note_resting,
    .report = attributes_report,
    .remember = attributes_remember,
    .set_score = attributes_set_score,
    .explain = attributes_explain,
    .forget_written = attributes_forget_written,
};
