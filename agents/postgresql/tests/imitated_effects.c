/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The effects on an imitated node. They follow state/ and server/, and check the properties. */
#include "imitation.h"
#include "nodes_model.h"

#include <sys/param.h>

static struct machine *
own(const struct node *n)
{
    return &cluster_of(n)->nodes[n->self];
}

/* err_set() would take much of the time of a search. */
static int
fail(struct node *n)
{
    n->e->code = -ERR_SERVICE;
    return n->e->code;
}

/* A killed action runs on to its end, but has no more effects. */
static int
reach(struct node *n, const char *effect)
{
    struct trial *t = n->world;

    if (t->n_steps++ != t->mishap_step || t->mishap == MISHAP_NONE) {
        return trial_is_killed(t) ? fail(n) : 0;
    }
    t->struck = effect;
    if (t->mishap == MISHAP_OVERLAP) {
        t->meanwhile(t);
        return 0;
    }
    return fail(n);
}

/* A mishap can happen here. */
#define STEP(n) TRY(reach(n, __func__))

static struct place
to_place(struct position p)
{
    return (struct place){(uint8_t)p.timeline, (uint8_t)p.lsn};
}

static struct position
from_place(struct place p)
{
    return (struct position){.timeline = p.timeline, .lsn = p.lsn};
}

static struct position
bare_end(const struct machine *m)
{
    return from_place(to_place(history_end(m->disk.history)));
}

static uint8_t
to_byte(size_t member)
{
    return member == NO_MEMBER ? NOBODY : (uint8_t)member;
}

static size_t
from_byte(uint8_t member)
{
    return member == NOBODY ? NO_MEMBER : member;
}

/* --- facts --- */

static int
look(struct node *n, struct server_view *ret)
{
    const struct machine *m = own(n);

    *ret = (struct server_view){.role = m->disk.is_for_standby ? SERVER_STANDBY : SERVER_PRIMARY};
    STEP(n);
    ret->role = m->run.server;
    ret->is_open = database_runs(m);
    ret->replayed_lsn = ret->role == SERVER_STANDBY ? bare_end(m).lsn : 0;
    ret->is_streaming = m->run.is_connected;
    ret->received = ret->is_streaming ? bare_end(m) : (struct position){};
    for (size_t i = 0; i < N_NODES && ret->role == SERVER_PRIMARY; i++) {
        const struct machine *other = &cluster_of(n)->nodes[i];

        if (other->run.is_connected && other->run.source == n->self &&
            bare_end(other).timeline == bare_end(m).timeline) {
            ret->standbys[i] = bare_end(other);
        }
    }
    return 0;
}

static int
read_data(struct node *n, struct data_view *ret)
{
    const struct disk *d = &own(n)->disk;

    STEP(n);
    *ret = (struct data_view){.state = d->state,
                              .has_written = !d->is_for_standby || d->state != DATA_STANDBY,
                              .end = history_end(d->history),
                              .record = *record_numbered(d->record)};
    return 0;
}

static int
read_confirmed(struct node *n, struct position *ret)
{
    STEP(n);
    *ret = from_place(own(n)->disk.confirmed);
    return 0;
}

static int
review_volumes(struct node *n, enum volume_state *ret)
{
    STEP(n);
    *ret = own(n)->is_restored ? VOLUMES_RESTORED : VOLUMES_OWN;
    return 0;
}

static int
read_reports(struct node *n, struct report ret[NODES_MAX])
{
    STEP(n);
    for (size_t i = 0; i < N_NODES; i++) {
        const struct attributes *a = &cluster_of(n)->nodes[i].attributes;

        ret[i] = (struct report){.is_active = a->is_active,
                                 .is_ready = a->is_ready,
                                 .member = {.end = from_place(a->end),
                                            .record = *record_numbered(a->record),
                                            .is_restored = a->is_restored}};
    }
    return 0;
}

static bool
trusts_noted_memory(const struct machine *m)
{
    return m->run.is_announced && m->run.noted_memory.serial != 0;
}

static int
recall(struct node *n, struct memory *ret)
{
    struct memory_copy best = {.unfollowed = NOBODY, .forced = NOBODY};

    STEP(n);
    for (size_t i = 0; i < N_NODES; i++) {
        const struct memory_copy *copy = &cluster_of(n)->nodes[i].attributes.memory;

        best = copy->serial > best.serial ? *copy : best;
    }
    best = trusts_noted_memory(own(n)) ? own(n)->run.noted_memory : best;
    *ret = (struct memory){.serial = best.serial,
                           .latest = from_place(best.latest),
                           .unfollowed = from_byte(best.unfollowed),
                           .forced = from_byte(best.forced),
                           .forced_end = from_place(best.forced_end)};
    for (size_t i = 0; i < N_NODES; i++) {
        ret->had[i] = from_place(best.had[i]);
    }
    return 0;
}

static bool
answers(const struct machine *m)
{
    return m->run.server == SERVER_PRIMARY && m->belief != BELIEF_LOST;
}

static int
ask(struct node *n, size_t member, struct position own_end, struct source_view *ret)
{
    const struct machine *source = &cluster_of(n)->nodes[member];

    STEP(n);
    if (!answers(source)) {
        return fail(n);
    }
    const uint64_t first_lsn = own_end.origin == nullptr ? 0 : own_end.origin->lsn + 1;
    const history_id theirs = history_until(source->disk.history, first_lsn);

    *ret = (struct source_view){.end = history_end(source->disk.history),
                                .record = *record_numbered(source->disk.record)};
    if (history_end(theirs).timeline != own_end.timeline ||
        theirs == history_until(own(n)->disk.history, first_lsn)) {
        ret->shared = shared_end(ret->end, own_end);
    }
    const uint64_t last_lsn = MIN(own_end.lsn, ret->shared.lsn);

    if (own(n)->is_restored && history_until(source->disk.history, last_lsn) !=
                                   history_until(own(n)->disk.history, last_lsn)) {
        ret->shared = (struct position){};
    }
    return 0;
}

static bool
receives_soon(struct node *n, struct position wanted)
{
    return reach(n, __func__) == 0 && own(n)->run.is_connected &&
           !is_later(from_place(to_place(wanted)), bare_end(own(n)));
}

static bool
is_offered(struct node *n)
{
    return own(n)->attributes.score >= SCORE_STANDBY;
}

static bool
is_unusable(struct node *n)
{
    return own(n)->disk.is_unusable;
}

static bool
may_change(struct node *n)
{
    return !cluster_of(n)->is_unmanaged;
}

static struct notes
read_notes(struct node *n)
{
    const struct running *r = &own(n)->run;

    return (struct notes){.is_resting = r->is_resting,
                          .is_announced = r->is_announced,
                          .source = from_byte(r->source),
                          .source_timeline = r->source_timeline,
                          .repair = r->repair,
                          .repair_error = ""};
}

/* --- the server --- */

static int
detach(struct node *n)
{
    struct running *r = &own(n)->run;

    STEP(n);
    r->has_noted_score = false;
    r->noted_score = SCORE_NONE;
    r->source = NOBODY;
    r->source_timeline = 0;
    r->is_connected = false;
    return 0;
}

static int
keep_closed(struct node *n)
{
    STEP(n);
    own(n)->disk.is_for_standby = true;
    return 0;
}

static int
launch(struct node *n)
{
    STEP(n);
    if (own(n)->run.server != SERVER_DOWN) {
        return fail(n);
    }
    cluster_of(n)->truth.violated |= own(n)->disk.is_unusable ? NODES_UNUSABLE_USED : 0;
    database_start(cluster_of(n), n->self);
    return 0;
}

static int
start_standby(struct node *n)
{
    TRY(detach(n));
    TRY(keep_closed(n));
    return launch(n);
}

static void
judge_opening(struct node *n)
{
    struct truth *t = &cluster_of(n)->truth;

    t->violated |= t->is_still_open ? NODES_TWO_ACTIVE : 0;
    t->violated |=
        (t->acknowledged & ~history_marks(own(n)->disk.history)) != 0 ? NODES_COMMIT_LOST : 0;
    /* A node that has missed its notification may follow without the record, like a stray. */
    for (size_t i = 0; i < N_NODES; i++) {
        t->excused |= cluster_of(n)->nodes[i].run.source == NOBODY ? 0 : 1U << i;
    }
    t->opened = (uint8_t)n->self;
    t->is_still_open = true;
    t->is_closed_cleanly = false;
    t->forced = NOBODY;
    t->waived = 0;
}

static int
start_primary(struct node *n)
{
    STEP(n);
    own(n)->disk.is_for_standby = false;
    TRY(launch(n));
    judge_opening(n);
    return reach(n, "the end of start_primary");
}

static int
promote(struct node *n, struct position)
{
    struct truth *t = &cluster_of(n)->truth;

    STEP(n);
    if (!database_runs(own(n))) {
        return fail(n);
    }
    t->violated |= t->opened == n->self && t->is_closed_cleanly ? NODES_NEEDLESS_RECOVERY : 0;
    if (own(n)->run.server == SERVER_STANDBY) {
        database_promote(cluster_of(n), n->self, false);
    }
    judge_opening(n);
    return reach(n, "the end of promote");
}

static int
shut_down(struct node *n)
{
    STEP(n);
    database_stop(cluster_of(n), n->self);
    return 0;
}

static int
admit(struct node *n, size_t member, uint32_t timeline)
{
    struct running *r = &own(n)->run;

    STEP(n);
    r->is_connected &= r->source == member;
    r->source = (uint8_t)member;
    r->source_timeline = (uint8_t)timeline;
    return 0;
}

/* --- the disk --- */

static int
store_record(struct node *n, const struct promotion *p)
{
    struct cluster *c = cluster_of(n);

    STEP(n);
    own(n)->disk.record = record_number(p);
    /* The cluster adopts a timeline by --force, or if a DBA has begun it on the active node. */
    if (own(n)->belief == BELIEF_PROMOTED || (p->epoch > c->clock && c->truth.forced == n->self)) {
        c->truth.excused |= database_is_stray(c, n->self) ? ~(1U << n->self) & 7 : 0;
        c->truth.by_hand &= (uint8_t)~history_marks(own(n)->disk.history);
    }
    if (p->epoch > c->clock) {
        c->clock = (uint8_t)p->epoch;
        c->truth.is_closed_cleanly &= c->truth.opened == n->self;
    }
    return 0;
}

static int
store_confirmed(struct node *n, struct position p)
{
    struct disk *d = &own(n)->disk;

    STEP(n);
    d->confirmed = to_place(p);
    d->confirmed_marks = history_marks(history_until(d->history, p.lsn));
    return 0;
}

static int
accept_volumes(struct node *n)
{
    STEP(n);
    own(n)->is_restored = false;
    return 0;
}

static int
begin_repair(struct node *n, size_t member)
{
    STEP(n);
    own(n)->run.repair = REPAIR_RUNNING;
    own(n)->run.repair_source = (uint8_t)member;
    return 0;
}

static int
end_repair(struct node *n)
{
    STEP(n);
    own(n)->run.repair = REPAIR_NONE;
    own(n)->run.repair_source = 0;
    return 0;
}

static int
save_wal(struct node *n, size_t, struct position, struct position)
{
    STEP(n);
    ((struct trial *)n->world)->has_saved_wal = true;
    return 0;
}

static int
save_data(struct node *n, size_t, struct position)
{
    STEP(n);
    ((struct trial *)n->world)->has_saved_data = true;
    return 0;
}

static void
judge_rewind(struct node *n, const struct machine *source)
{
    const struct trial *t = n->world;
    const bool is_known =
        (own(n)->disk.confirmed_marks & ~history_marks(source->disk.history)) != 0;

    if (!t->has_saved_data && (is_known || !t->has_saved_wal)) {
        t->cluster->truth.violated |= NODES_COMMIT_ERASED;
    }
    t->cluster->truth.violated |= database_is_stray(t->cluster, n->self) ? NODES_STRAY_REWOUND : 0;
    t->cluster->truth.violated |= own(n)->disk.is_unusable ? NODES_UNUSABLE_USED : 0;
}

/* pg_rewind does nothing if the histories show both databases on one timeline. */
static int
rewind_data(struct node *n, size_t member)
{
    struct cluster *c = cluster_of(n);
    const struct machine *source = &c->nodes[member];
    struct machine *m = own(n);

    STEP(n);
    if (m->run.server != SERVER_DOWN) {
        return fail(n);
    }
    if (m->disk.state == DATA_UNCLEAN) {
        m->disk.is_for_standby = false;
        database_start(c, n->self);
        database_stop(c, n->self);
        TRY(keep_closed(n));
    }
    if (!answers(source) || database_runs(m)) {
        return fail(n);
    }
    const struct position end = history_end(m->disk.history);
    const struct position theirs = history_end(source->disk.history);

    if (end.timeline == theirs.timeline && position_exists(shared_end(theirs, end))) {
        return 0;
    }
    judge_rewind(n, source);
    m->disk.is_unusable = true;
    TRY(reach(n, "the middle of pg_rewind"));
    if (!answers(source)) {
        return fail(n);
    }
    database_copy(c, n->self, member);
    return 0;
}

/* --- notes and attributes --- */

static int
note_resting(struct node *n, bool is_resting)
{
    STEP(n);
    own(n)->run.is_resting = is_resting;
    return 0;
}

static int
report(struct node *n, const struct report *r)
{
    static const struct report none;
    struct attributes *a = &own(n)->attributes;

    STEP(n);
    r = r == nullptr ? &none : r;
    a->is_active = r->is_active;
    a->is_ready = r->is_ready;
    a->is_restored = r->member.is_restored;
    a->end = to_place(r->member.end);
    a->record = record_number(&r->member.record);
    own(n)->run.is_announced = r->is_active;
    return 0;
}

/* Each other node gets a copy, even one that is off. */
static int
remember(struct node *n, const struct memory *m, bool is_awaited)
{
    struct running *r = &own(n)->run;
    struct memory_copy copy = {.serial = (uint8_t)m->serial,
                               .unfollowed = to_byte(m->unfollowed),
                               .forced = to_byte(m->forced),
                               .latest = to_place(m->latest),
                               .forced_end = to_place(m->forced_end)};

    for (size_t i = 0; i < N_NODES; i++) {
        copy.had[i] = to_place(m->had[i]);
    }
    if (trusts_noted_memory(own(n)) && memcmp(&copy, &r->noted_memory, sizeof(copy)) == 0) {
        return 0;
    }
    STEP(n);
    copy.serial++;
    r->noted_memory = (struct memory_copy){};
    for (size_t i = 0; i < N_NODES; i++) {
        if (i != n->self || is_awaited) {
            cluster_of(n)->nodes[i].attributes.memory = copy;
            STEP(n);
        }
    }
    r->noted_memory = copy;
    return 0;
}

/* A node does not know that another one has changed its score. */
static int
set_score(struct node *n, size_t member, enum score score)
{
    struct running *r = &own(n)->run;

    if (member == n->self && r->has_noted_score && r->noted_score == score) {
        return 0;
    }
    STEP(n);
    cluster_of(n)->nodes[member].attributes.score = (uint8_t)score;
    if (member == n->self) {
        r->has_noted_score = true;
        r->noted_score = (uint8_t)score;
    }
    return 0;
}

static int
explain(struct node *n, const char *why)
{
    STEP(n);
    own(n)->attributes.advice = why == nullptr                              ? ADVICE_NONE
                                : strstr(why, "ocf-aws discard") != nullptr ? ADVICE_DISCARD
                                : strstr(why, "--force") != nullptr         ? ADVICE_FORCE
                                                                            : ADVICE_WAIT;
    return 0;
}

static void
forget_written(struct node *n)
{
    struct running *r = &own(n)->run;

    if (!trial_is_killed(n->world)) {
        r->is_announced = false;
        r->has_noted_score = false;
        r->noted_score = SCORE_NONE;
        r->noted_memory = (struct memory_copy){};
    }
}

const struct effects imitated_effects = {
    .look = look,
    .read_data = read_data,
    .read_confirmed = read_confirmed,
    .review_volumes = review_volumes,
    .read_reports = read_reports,
    .recall = recall,
    .ask = ask,
    .receives_soon = receives_soon,
    .is_offered = is_offered,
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
    .begin_repair = begin_repair,
    .end_repair = end_repair,
    .save_wal = save_wal,
    .save_data = save_data,
    .rewind = rewind_data,
    .note_resting = note_resting,
    .report = report,
    .remember = remember,
    .set_score = set_score,
    .explain = explain,
    .forget_written = forget_written,
};
