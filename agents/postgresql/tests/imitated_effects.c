/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The effects on an imitated node. They follow state/ and server/, and check the properties. */
#include "imitated_pair.h"
#include "imitation.h"

#include <sys/param.h>

int
effect_reach(struct node *n, const char *effect)
{
    struct trial *t = n->world;

    if (t->n_steps++ != t->mishap_step || t->mishap == MISHAP_NONE) {
        return trial_is_killed(t) ? effect_fail(n) : 0;
    }
    t->struck = effect;
    if (t->mishap == MISHAP_OVERLAP) {
        t->meanwhile(t);
        return 0;
    }
    return effect_fail(n);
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

/* A node that has left the cluster cannot reach the attributes, but its workers go on. */
#define ATTRIBUTE_STEP(n)                                                                          \
    TRY(machine_of(n)->belief == BELIEF_LEFT ? effect_fail(n) : effect_reach(n, __func__))

/* The attributes of a member, as this node's side of a cut has them. */
static struct attributes *
attributes_of(const struct node *n, size_t member)
{
    struct cluster *c = cluster_of(n);

    return c->cut_loser == NOBODY || member == n->self ? &c->nodes[member].attributes
                                                       : &c->beyond[n->self];
}

/* --- facts --- */

static int
look(struct node *n, struct server_view *ret)
{
    const struct machine *m = machine_of(n);

    *ret = (struct server_view){.role = m->disk.is_for_standby ? SERVER_STANDBY : SERVER_PRIMARY};
    STEP(n);
    ret->role = m->run.server;
    ret->run = database_runs(m) ? m->run.id : RUN_NONE;
    ret->is_open = database_runs(m);
    ret->replayed_lsn = ret->role == SERVER_STANDBY ? bare_end(m).lsn : 0;
    ret->is_streaming = m->run.is_connected;
    ret->is_stalled = is_pair(n) && ret->role == SERVER_STANDBY && !ret->is_streaming;
    ret->received = ret->is_streaming ? bare_end(m) : (struct position){};
    for (size_t i = 0; i < n->n && ret->role == SERVER_PRIMARY; i++) {
        struct place end;

        ret->links[i] = database_sender(cluster_of(n), n->self, i, &end);
        if (end.timeline == bare_end(m).timeline) {
            ret->standbys[i] = from_place(end);
        }
    }
    return 0;
}

static int
read_data(struct node *n, struct data_view *ret)
{
    const struct disk *d = &machine_of(n)->disk;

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
    *ret = from_place(machine_of(n)->disk.confirmed);
    return 0;
}

static int
review_volumes(struct node *n, enum volume_state *ret)
{
    STEP(n);
    *ret = machine_of(n)->is_restored ? VOLUMES_RESTORED : VOLUMES_OWN;
    return 0;
}

static int
read_reports(struct node *n, struct report ret[NODES_MAX])
{
    ATTRIBUTE_STEP(n);
    for (size_t i = 0; i < n->n; i++) {
        const struct attributes *a = attributes_of(n, i);

        ret[i] = (struct report){.is_active = a->is_active,
                                 .is_ready = a->is_ready,
                                 .run = a->run,
                                 .member = {.end = from_place(a->end),
                                            .record = *record_numbered(a->record),
                                            .is_restored = a->is_restored,
                                            .was_alone = a->was_alone,
                                            .is_sure = a->is_sure}};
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
    bool is_own = false;

    ATTRIBUTE_STEP(n);
    for (size_t i = 0; i < n->n; i++) {
        const struct memory_copy *copy = &attributes_of(n, i)->memory;

        if (copy->serial > best.serial ||
            (copy->serial == best.serial && copy->serial != 0 && i == n->self)) {
            best = *copy;
            is_own = i == n->self;
        }
    }
    best = trusts_noted_memory(machine_of(n)) ? machine_of(n)->run.noted_memory : best;
    *ret = (struct memory){.serial = best.serial,
                           .latest = from_place(best.latest),
                           .unfollowed = from_byte(best.unfollowed),
                           .forced = from_byte(best.forced),
                           .forced_end = from_place(best.forced_end),
                           .vouched_run = best.vouched_run,
                           .has_own_copy = !trusts_noted_memory(machine_of(n)) && is_own};
    for (size_t i = 0; i < n->n; i++) {
        ret->had[i] = from_place(best.had[i]);
    }
    return 0;
}

static bool
answers(const struct node *n, const struct machine *m)
{
    return m->run.server == SERVER_PRIMARY && m->belief != BELIEF_LOST &&
           !cluster_of(n)->cuts_databases;
}

static int
ask(struct node *n, size_t member, struct position own_end, struct source_view *ret)
{
    const struct machine *source = &cluster_of(n)->nodes[member];

    STEP(n);
    if (!answers(n, source)) {
        return effect_fail(n);
    }
    const uint64_t first_lsn = own_end.origin == nullptr ? 0 : own_end.origin->lsn + 1;
    const history_id theirs = history_until(source->disk.history, first_lsn);

    *ret = (struct source_view){.end = history_end(source->disk.history),
                                .record = *record_numbered(source->disk.record)};
    if (history_end(theirs).timeline != own_end.timeline ||
        theirs == history_until(machine_of(n)->disk.history, first_lsn)) {
        ret->shared = shared_end(ret->end, own_end);
    }
    const uint64_t last_lsn = MIN(own_end.lsn, ret->shared.lsn);

    if (machine_of(n)->is_restored && history_until(source->disk.history, last_lsn) !=
                                          history_until(machine_of(n)->disk.history, last_lsn)) {
        ret->shared = (struct position){};
    }
    return 0;
}

static bool
receives_soon(struct node *n, struct position wanted)
{
    return effect_reach(n, __func__) == 0 && machine_of(n)->run.is_connected &&
           !is_later(from_place(to_place(wanted)), bare_end(machine_of(n)));
}

static bool
is_offered(struct node *n)
{
    return machine_of(n)->attributes.score >= SCORE_STANDBY;
}

static bool
is_unusable(struct node *n)
{
    return machine_of(n)->disk.is_unusable;
}

static bool
may_change(struct node *n)
{
    return !cluster_of(n)->is_unmanaged;
}

static struct notes
read_notes(struct node *n)
{
    const struct running *r = &machine_of(n)->run;

    return (struct notes){.is_resting = r->is_resting,
                          .is_announced = r->is_announced,
                          .is_offered = r->has_noted_score && r->noted_score >= SCORE_STANDBY,
                          .reported_run = r->noted_run,
                          .source = from_byte(r->source),
                          .source_timeline = r->source_timeline,
                          .repair = r->repair,
                          .repair_error = "",
                          .commits_alone = r->is_told_alone,
                          .is_vouching = r->vouching.is_running,
                          .link = r->noted_link};
}

/* --- the server --- */

static int
detach(struct node *n)
{
    struct running *r = &machine_of(n)->run;

    STEP(n);
    r->has_noted_score = false;
    r->noted_score = SCORE_NONE;
    r->source = NOBODY;
    r->source_timeline = 0;
    r->is_connected = false;
    r->is_told_alone = false;
    return 0;
}

static int
keep_closed(struct node *n)
{
    STEP(n);
    machine_of(n)->disk.is_for_standby = true;
    return 0;
}

static int
launch(struct node *n)
{
    STEP(n);
    if (machine_of(n)->run.server != SERVER_DOWN) {
        return effect_fail(n);
    }
    cluster_of(n)->truth.violated |= machine_of(n)->disk.is_unusable ? NODES_UNUSABLE_USED : 0;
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
    t->violated |= (t->acknowledged & ~history_marks(machine_of(n)->disk.history)) != 0
                       ? NODES_COMMIT_LOST
                       : 0;
    /* A node that has missed its notification may follow without the record, like a stray. */
    for (size_t i = 0; i < n->n; i++) {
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
    machine_of(n)->disk.is_for_standby = false;
    TRY(launch(n));
    judge_opening(n);
    return effect_reach(n, "the end of start_primary");
}

static int
promote(struct node *n, struct position)
{
    struct truth *t = &cluster_of(n)->truth;

    STEP(n);
    if (!database_runs(machine_of(n))) {
        return effect_fail(n);
    }
    t->violated |= t->opened == n->self && t->is_closed_cleanly ? NODES_NEEDLESS_RECOVERY : 0;
    if (machine_of(n)->run.server == SERVER_STANDBY) {
        database_promote(cluster_of(n), n->self, false);
    }
    judge_opening(n);
    return effect_reach(n, "the end of promote");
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
    struct running *r = &machine_of(n)->run;

    STEP(n);
    cluster_of(n)->truth.given_up &= (uint8_t)~(1U << n->self);
    r->is_connected &= r->source == member;
    r->is_told_alone = false;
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
    machine_of(n)->disk.record = record_number(p);
    c->truth.given_up &= p->state == RECORD_SUPERSEDED ? (uint8_t)~(1U << n->self) : UINT8_MAX;
    /* The cluster adopts a timeline by --force, or if a DBA has begun it on the active node. */
    if (machine_of(n)->belief == BELIEF_PROMOTED ||
        (p->epoch > c->clock && c->truth.forced == n->self)) {
        c->truth.excused |=
            database_is_stray(c, n->self) ? ((1U << n->n) - 1) & ~(1U << n->self) : 0;
        c->truth.by_hand &= (uint8_t)~history_marks(machine_of(n)->disk.history);
    }
    if (p->epoch > c->clock) {
        const enum belief former = c->nodes[c->truth.opened].belief;

        /* A database that was left running without Pacemaker must only acknowledge no commit. */
        c->truth.is_still_open &= c->n > 2 || (former != BELIEF_LEFT && former != BELIEF_UNPROBED);
        c->clock = (uint8_t)p->epoch;
        c->truth.is_closed_cleanly &= c->truth.opened == n->self;
    }
    return 0;
}

static int
store_confirmed(struct node *n, struct position p)
{
    struct disk *d = &machine_of(n)->disk;

    STEP(n);
    d->confirmed = to_place(p);
    d->confirmed_marks = history_marks(history_until(d->history, p.lsn));
    return 0;
}

static int
accept_volumes(struct node *n)
{
    STEP(n);
    machine_of(n)->is_restored = false;
    return 0;
}

static int
begin_repair(struct node *n, size_t member)
{
    STEP(n);
    machine_of(n)->run.repair = REPAIR_RUNNING;
    machine_of(n)->run.repair_source = (uint8_t)member;
    return 0;
}

static int
end_repair(struct node *n)
{
    STEP(n);
    machine_of(n)->run.repair = REPAIR_NONE;
    machine_of(n)->run.repair_source = 0;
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
    const uint8_t alone = t->cluster->truth.alone[n->self];
    const bool is_known =
        ((machine_of(n)->disk.confirmed_marks | alone) & ~history_marks(source->disk.history)) != 0;

    if (!t->has_saved_data && (is_known || !t->has_saved_wal)) {
        t->cluster->truth.violated |= NODES_COMMIT_ERASED;
    }
    t->cluster->truth.violated |= database_is_stray(t->cluster, n->self) ? NODES_STRAY_REWOUND : 0;
    t->cluster->truth.violated |= machine_of(n)->disk.is_unusable ? NODES_UNUSABLE_USED : 0;
}

/* pg_rewind does nothing if the histories show both databases on one timeline. */
static int
rewind_data(struct node *n, size_t member)
{
    struct cluster *c = cluster_of(n);
    const struct machine *source = &c->nodes[member];
    struct machine *m = machine_of(n);

    STEP(n);
    if (m->run.server != SERVER_DOWN) {
        return effect_fail(n);
    }
    if (m->disk.state == DATA_UNCLEAN) {
        m->disk.is_for_standby = false;
        database_start(c, n->self);
        database_stop(c, n->self);
        TRY(keep_closed(n));
    }
    if (!answers(n, source) || database_runs(m)) {
        return effect_fail(n);
    }
    const struct position end = history_end(m->disk.history);
    const struct position theirs = history_end(source->disk.history);

    if (end.timeline == theirs.timeline && position_exists(shared_end(theirs, end))) {
        return 0;
    }
    judge_rewind(n, source);
    m->disk.is_unusable = true;
    TRY(effect_reach(n, "the middle of pg_rewind"));
    if (!answers(n, source)) {
        return effect_fail(n);
    }
    database_copy(c, n->self, member);
    return 0;
}

/* --- notes and attributes --- */

static int
note_resting(struct node *n, bool is_resting)
{
    STEP(n);
    machine_of(n)->run.is_resting = is_resting;
    return 0;
}

static int
report(struct node *n, const struct report *r)
{
    static const struct report none;
    struct attributes *a = &machine_of(n)->attributes;

    STEP(n);
    r = r == nullptr ? &none : r;
    a->is_active = r->is_active;
    a->is_ready = r->is_ready;
    a->is_restored = r->member.is_restored;
    a->was_alone = r->member.was_alone;
    a->is_sure = r->member.is_sure;
    a->run = (identity)r->run;
    a->end = to_place(r->member.end);
    a->record = record_number(&r->member.record);
    machine_of(n)->run.is_announced = r->is_active;
    machine_of(n)->run.noted_run = a->run;
    return 0;
}

/* Each other node gets a copy, even one that is off. */
static int
remember(struct node *n, const struct memory *m, bool is_awaited)
{
    struct running *r = &machine_of(n)->run;
    struct memory_copy copy = {.serial = (uint8_t)m->serial,
                               .unfollowed = to_byte(m->unfollowed),
                               .forced = to_byte(m->forced),
                               .vouched_run = (identity)m->vouched_run,
                               .latest = to_place(m->latest),
                               .forced_end = to_place(m->forced_end)};

    for (size_t i = 0; i < n->n; i++) {
        copy.had[i] = to_place(m->had[i]);
    }
    if (trusts_noted_memory(machine_of(n)) && memcmp(&copy, &r->noted_memory, sizeof(copy)) == 0) {
        return 0;
    }
    ATTRIBUTE_STEP(n);
    copy.serial++;
    r->noted_memory = (struct memory_copy){};
    for (size_t i = 0; i < n->n; i++) {
        if (i != n->self) {
            attributes_of(n, i)->memory = copy;
            STEP(n);
        }
    }
    if (is_awaited) {
        attributes_of(n, n->self)->memory = copy;
        STEP(n);
    }
    r->noted_memory = copy;
    return 0;
}

/* A node does not know that another one has changed its score. */
static int
set_score(struct node *n, size_t member, enum score score)
{
    struct running *r = &machine_of(n)->run;

    if (member == n->self && r->has_noted_score && r->noted_score == score) {
        return 0;
    }
    STEP(n);
    attributes_of(n, member)->score = (uint8_t)score;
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
    machine_of(n)->attributes.advice = why == nullptr                              ? ADVICE_NONE
                                       : strstr(why, "ocf-aws discard") != nullptr ? ADVICE_DISCARD
                                       : strstr(why, "--force") != nullptr         ? ADVICE_FORCE
                                       : strstr(why, "ocf-aws resume") != nullptr  ? ADVICE_RESUME
                                                                                   : ADVICE_WAIT;
    return 0;
}

static void
forget_written(struct node *n)
{
    struct running *r = &machine_of(n)->run;

    if (!trial_is_killed(n->world)) {
        r->is_announced = false;
        r->noted_run = 0;
        r->noted_link = 0;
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
    .read_claim = imitated_read_claim,
    .store_claim = imitated_store_claim,
    .is_present = imitated_is_present,
    .is_down = imitated_is_down,
    .let_commit_alone = imitated_let_commit_alone,
    .enforce_waiting = imitated_enforce_waiting,
    .await_receipt = imitated_await_receipt,
    .begin_vouching = imitated_begin_vouching,
    .end_vouching = imitated_end_vouching,
    .note_link = imitated_note_link,
    .note_resting = note_resting,
    .report = report,
    .remember = remember,
    .set_score = set_score,
    .explain = explain,
    .forget_written = forget_written,
};
