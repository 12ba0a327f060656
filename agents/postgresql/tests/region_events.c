/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the clusters, the clients, the operator and bad luck do in two regions. */
#include "region_events.h"

#include "actions/effects.h"
#include "actions/site_give_up.h"
#include "actions/site_takeover.h"
#include "actions/site_watch.h"

#include <assert.h>
#include <sys/param.h>

static struct globe_disk snapshots[GLOBE_NODES];

static bool
is_free(const struct course *c, int n)
{
    return c->w->nodes[n].run.is_on && (c->busy & 1U << n) == 0;
}

/* Only the outer one of two actions is interrupted. The result lasts until the next call. */
static struct visit *
begin_visit(struct course *c, int n)
{
    static struct visit visits[2];
    static struct err errors[2];
    const bool is_inner = c->busy != 0;
    struct visit *v = &visits[is_inner];

    memset(v, 0, offsetof(struct visit, lineages));
    v->site = (struct site){.effects = c->effects,
                            .world = v,
                            .names = {globe_names[n], globe_names[SIBLING(n)]},
                            .n = PEER_REMOTE + c->w->n_nodes / 2U,
                            .e = &errors[is_inner]};
    v->c = c;
    v->w = c->w;
    v->n = n;
    v->is_inner = is_inner;
    v->is_interruptible = !is_inner && !c->is_calm;
    c->busy |= is_inner ? 0 : 1U << n;
    return v;
}

static bool
end_visit(struct visit *v, int rc)
{
    v->c->busy = v->is_inner ? v->c->busy : 0;
    return rc == 0 && !v->is_killed;
}

/* --- inside a region, where the invariant of two nodes is assumed --- */

static bool
is_standby(const struct globe *w, int n)
{
    return w->nodes[n].run.has_instance && w->nodes[n].run.server == SERVER_STANDBY;
}

/* The standby is rewound and catches up at once, unless that would erase a commit. */
static bool
synchronize(struct globe *w, int primary)
{
    struct globe_node *own = &w->nodes[primary];
    struct globe_node *other = &w->nodes[SIBLING(primary)];

    if (!is_standby(w, SIBLING(primary)) ||
        (globe_marks(w, SIBLING(primary)) & ~globe_marks(w, primary)) != 0) {
        return false;
    }
    other->disk.history = own->disk.history;
    other->disk.record = own->disk.record;
    other->disk.is_restored = false;
    other->disk.is_replicated = own->disk.is_replicated = other->run.is_sure = true;
    return true;
}

static bool
is_wanted(const struct globe *w, int n)
{
    return w->nodes[n].run.is_member && TICKET(w, n)->grant != 0;
}

static void
stop_instance(struct globe *w, int n)
{
    struct globe_memory *run = &w->nodes[n].run;

    globe_stop_server(w, n);
    run->has_instance = run->is_promoted = run->is_sure = false;
    run->grant = 0;
}

/* The agent refuses on a passive node, and keeps a stray stopped. */
static void
tend_instance(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];
    const int primary = globe_primary(w, n % 2);

    if (!node->run.has_instance && is_wanted(w, n) && !node->disk.is_passive) {
        forbid(c, node->disk.lineage != TICKET(w, n)->grant, GLOBE_FOREIGN_MEMBER);
        globe_review(w, n);
        node->run.has_instance = true;
        node->run.admission = ADMISSION_NONE;
        node->run.server = record_numbered(node->disk.record)->state == RECORD_STRAY
                               ? SERVER_DOWN
                               : SERVER_STANDBY;
        node->disk.has_written = node->disk.ran_as_copy = false;
        node->disk.source = 0;
    }
    if (node->run.has_instance && node->run.server == SERVER_PRIMARY && primary != n) {
        globe_review(w, n);
        globe_stop_server(w, n);
    }
    if (primary == SIBLING(n) && !node->run.is_sure) {
        (void)synchronize(w, primary);
    }
}

/* --- the clusters --- */

/* A cluster that is hindered does not stop the primary, so the action must. */
static void
judge_revocation(const struct visit *v)
{
    forbid(v->c,
           v->has_revoked && v->is_hindered && !v->is_disturbed &&
               globe_primary(v->w, v->n % 2) == v->n,
           GLOBE_ACTS_LATER);
}

static void
watch(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_memory *run = &w->nodes[n].run;
    const uint8_t grant = TICKET(w, n)->grant;
    const bool had_server = run->server != SERVER_DOWN;
    struct visit *v = begin_visit(c, n);

    if (end_visit(v, site_watch(&v->site))) {
        run->admission += run->admission == ADMISSION_FRESH && !v->has_admitted;
        run->recalled = w->left.recalls && had_server && run->server != SERVER_DOWN ? grant + 1 : 0;
    }
    judge_revocation(v);
}

/* One monitor of db-copy, with the boot and the stop before it, and the start after it. */
static void
monitor(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_memory *run = &w->nodes[n].run;

    if ((c->busy & 1U << n) != 0) {
        return;
    }
    if (!run->is_on) {
        struct visit *v = begin_visit(c, n);

        run->is_on = true;
        if (!end_visit(v, site_probe(&v->site))) {
            return;
        }
    }
    if (run->has_instance && !is_wanted(w, n) && !course_deviates(c, ", before the stop")) {
        stop_instance(w, n);
    }
    tend_instance(c, n);
    watch(c, n);
    tend_instance(c, n);
}

static void
judge_promotion(struct course *c, int n, uint8_t grant)
{
    struct globe *w = c->w;
    const int rival = globe_primary(w, 1 - n % 2);
    const bool may_lose = grant > w->serving && w->grants[grant].is_forced;

    if (rival >= 0) {
        forbid(c, !w->grants[MAX(grant, w->nodes[rival].run.grant)].is_blind, GLOBE_TWO_PRIMARIES);
    }
    if (grant >= w->serving) {
        const uint8_t owed = w->owed | (grant > w->serving ? w->last : 0);

        forbid(c, !may_lose && (owed & ~globe_marks(w, n)) != 0, GLOBE_LOST_COMMIT);
        w->last = grant > w->serving ? 0 : w->last;
        w->owed = w->commits & globe_marks(w, n);
        w->serving = grant;
    }
    w->grants[grant].has_served = true;
}

/* The rules of two nodes. The last case is `resume`, which an operator runs after a power loss. */
static bool
is_promotable(const struct globe *w, int n)
{
    const struct globe_node *own = &w->nodes[n];
    const struct globe_node *other = &w->nodes[SIBLING(n)];

    if (!is_standby(w, n) || !is_wanted(w, n) || other->run.is_promoted || own->disk.is_restored ||
        is_stray(record_numbered(own->disk.record))) {
        return false;
    }
    if (own->run.is_sure) {
        return true;
    }
    if (is_standby(w, SIBLING(n))) {
        return (globe_marks(w, SIBLING(n)) & ~globe_marks(w, n)) == 0;
    }
    return !own->disk.is_replicated && w->has_lost_power;
}

static void
promote(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];

    if (!is_free(c, n) || !is_promotable(w, n)) {
        return;
    }
    const struct globe before = *w;
    const uint8_t grant = TICKET(w, n)->grant;
    const int rival = globe_primary(w, 1 - n % 2);
    struct visit *v = begin_visit(c, n);
    bool is_forbidden = false;

    node->run.is_promoted = true;
    if (!end_visit(v, site_may_serve(&v->site, &is_forbidden)) || !is_standby(w, n)) {
        node->run.is_promoted = false;
        return;
    }
    forbid(c,
           rival >= 0 && before.nodes[rival].run.grant > grant &&
               globe_primary(w, rival % 2) == rival &&
               ((!before.is_cut && visit_reaches(v, rival)) || visit_sees_clients_gone(v, &before)),
           GLOBE_RETURNED);
    judge_promotion(c, n, grant);
    globe_record_promotion(w, n);
    node->disk.is_replicated = w->nodes[SIBLING(n)].run.is_sure = false;
    node->run.is_sure = true;
    node->run.grant = grant;
    globe_begin_timeline(w, n, 0);
    (void)synchronize(w, n);
}

static void
replicate(struct course *c, int n)
{
    struct globe_node *node = &c->w->nodes[n];

    globe_connect(c, n);
    if (node->run.is_connected) {
        node->disk.history = history_until(c->w->nodes[node->disk.source - 1].disk.history,
                                           history_end(node->disk.history).lsn + 1);
    }
}

/* --- the clients --- */

static uint8_t
new_mark(struct globe *w)
{
    assert(w->n_marks < ARRAY_LEN(w->beats));
    return (uint8_t)(1U << w->n_marks++);
}

static void
commit(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];

    if (globe_primary(w, n % 2) != n || !globe_spend(&w->left.commits)) {
        return;
    }
    const uint8_t time = globe_time(w, n);
    const uint8_t certain = time == 0 ? 0 : w->beats[time - 1].certain;
    const uint8_t mark = new_mark(w);

    globe_write(w, n, (struct wal_record){.mark = mark});
    w->beats[w->n_marks - 1] =
        (struct globe_beat){.grant = node->run.grant,
                            .certain = globe_copies(w, n) == w->n_nodes / 2 ? w->n_marks : certain,
                            .timeline = (uint8_t)history_end(node->disk.history).timeline,
                            .lsn = (uint8_t)history_end(node->disk.history).lsn};
    w->commits |= mark;
    w->owed |= node->run.grant == w->serving ? mark : 0;
    w->last = node->run.grant == w->serving ? 0 : mark;
    if (!synchronize(w, n)) {
        node->disk.is_replicated = w->nodes[SIBLING(n)].run.is_sure = false;
    }
}

static void
write_tail(struct course *c, int n)
{
    if (globe_primary(c->w, n % 2) == n && globe_spend(&c->w->left.tails)) {
        globe_write(c->w, n, (struct wal_record){});
    }
}

/* --- the operator --- */

static bool
consents(struct site *s, const struct takeover *t)
{
    struct visit *v = s->world;

    assert(t->is_forced);
    course_tell(v->c, v->has_consent ? "" : ", with --force");
    v->has_consent = true;
    visit_judge_time(v, t->complete_s);
    return true;
}

static void
begins_takeover(struct site *, const struct takeover *)
{
}

static void
run_takeover(struct course *c, int n, struct takeover *t)
{
    struct visit *v = begin_visit(c, n);

    t->consents = consents;
    t->begins = begins_takeover;
    (void)end_visit(v, site_take_over(&v->site, t));
}

/* --force only turns some refusals into a question, so one event covers both commands. */
static void
take_over(struct course *c, int n)
{
    struct globe *w = c->w;
    const uint8_t n_grants = w->n_grants;
    bool is_rival = false; /* the allowance of overlaps pays for it */

    for (int k = 0; k < w->n_nodes; k++) {
        is_rival |= (c->busy & 1U << k) != 0 && w->nodes[k].run.has_intent;
    }
    if (is_free(c, n) && (is_rival || globe_spend(&w->left.grants))) {
        run_takeover(c, n, &(struct takeover){.is_forced = true});
        w->left.grants += !is_rival && w->n_grants == n_grants;
    }
}

static void
begins_release(struct site *, const struct release *)
{
}

/* Without --force it does the same in fewer worlds. */
static void
release(struct course *c, int n)
{
    const struct globe_node *node = &c->w->nodes[n];
    struct release r = {.is_forced = true, .begins = begins_release};

    if (node->run.is_on && TICKET(c->w, n)->grant != 0) {
        struct visit *v = begin_visit(c, n);

        if (end_visit(v, site_release(&v->site, &r)) && r.verdict == RELEASE_YES) {
            forbid(c, v->has_revoked && v->is_unmanaged, GLOBE_ACTS_LATER);
            judge_revocation(v);
        }
    }
}

/* The new data is complete before the old is moved away. */
static int
replace(struct site *s, const struct discard *d)
{
    struct visit *v = s->world;
    struct globe *w = v->w;
    struct globe_disk *own = &w->nodes[v->n].disk;
    const struct globe_node *source = &w->nodes[visit_node_of(v, d->source)];
    const uint8_t had = globe_marks(w, v->n);

    TRY(visit_step(s, "the copy", true));
    if (source->run.server != SERVER_PRIMARY) {
        return 0;
    }
    const struct globe_disk fetched = source->disk;

    TRY(DO(s, shut_down));
    forbid(v->c, d->verdict == DISCARD_YES && (had & ~history_marks(fetched.history)) != 0,
           GLOBE_ERASED);
    globe_copy(own, &(struct globe_disk){});
    forbid(v->c, (w->owed & ~(globe_all_marks(w) | history_marks(fetched.history))) != 0,
           GLOBE_ERASED);
    w->last = d->verdict == DISCARD_WITH_LOSS ? 0 : w->last;
    TRY(DO(s, store_origin, d->source));
    TRY(visit_step(s, "the rename", false));
    globe_copy(own, &fetched);
    return 0;
}

/* One that is undisturbed and erases nothing only does what the replication does. */
static void
discard(struct course *c, int n)
{
    const struct globe_disk *own = &c->w->nodes[n].disk;
    const bool has_data = own->lineage != 0 && !own->is_rewinding;

    if (is_free(c, n) && own->is_passive) {
        struct visit *v = begin_visit(c, n);
        struct discard d = {.has_cluster = true, .replace = replace};

        (void)end_visit(v, site_discard(&v->site, &d));
        c->is_void |= has_data && d.verdict == DISCARD_YES && !v->is_disturbed && !v->is_inner;
    }
}

static void
set_up_as_first(struct course *c, int n)
{
    if (c->w->nodes[n].disk.lineage == 0 && is_free(c, n)) {
        struct visit *v = begin_visit(c, n);
        struct database peers[PEERS_MAX];

        v->is_interruptible = false;
        DO(&v->site, describe, PEER_REMOTE, PEER_REMOTE + 1, peers);
        if (may_found(peers[PEER_REMOTE].role == DATABASE_SILENT ? ANSWER_UNKNOWN : ANSWER_YES,
                      visit_reaches_aws(v) ? ANSWER_YES : ANSWER_UNKNOWN)) {
            forbid(c, visit_reaches(v, 1 - n % 2) || visit_reaches_aws(v), GLOBE_EMPTY);
        }
        (void)end_visit(v, 0);
    }
}

static void
promote_by_hand(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];
    const bool is_open =
        node->run.has_instance ? globe_primary(w, n % 2) >= 0 : node->disk.ran_as_copy;

    if (node->run.server == SERVER_STANDBY && is_open && globe_spend(&w->left.by_hand)) {
        globe_begin_timeline(w, n, new_mark(w));
        node->run.is_sure = false;
    }
}

/* --- faults --- */

static void
lose_power(struct course *c, int n)
{
    const struct globe_memory *run = &c->w->nodes[n].run;

    if ((globe_is_coarse(c->w) ? run->has_instance : run->is_on) &&
        globe_spend(&c->w->left.faults)) {
        globe_switch_off(c->w, n);
    }
}

/* Nothing can bring back a commit that only the replaced volume had, so that case is left out. */
static void
restore(struct course *c, int n)
{
    struct globe after = *c->w;

    after.nodes[n].disk = snapshots[n];
    after.nodes[n].disk.is_restored = true;
    if ((TICKET(&after, n)->grant == 0 || after.nodes[SIBLING(n)].run.is_sure) &&
        globe_all_marks(&after) == globe_all_marks(c->w) && globe_spend(&after.left.faults)) {
        globe_switch_off(&after, n);
        *c->w = after;
    }
}

static void
cut(struct course *c, int n)
{
    struct globe *w = c->w;

    if (n == 0 && (w->is_cut || globe_spend(&w->left.cuts))) {
        w->is_cut = !w->is_cut;
        for (int k = 0; k < w->n_nodes; k++) {
            w->nodes[k].run.is_connected &= w->nodes[k].disk.source == SIBLING(k) + 1;
        }
    }
}

const struct globe_event globe_events[] = {
    {"is monitored", monitor, true},
    {"is promoted", promote, true},
    {"receives a record", replicate, true},
    {"commits", commit, false},
    {"writes a record that its standby lacks", write_tail, false},
    {"take-over", take_over, false},
    {"release", release, false},
    {"discard", discard, false},
    {"set-up without --replica", set_up_as_first, false},
    {"is promoted by hand", promote_by_hand, false},
    {"loses its power", lose_power, false},
    {"is restored", restore, false},
    {"and its region are cut off, or joined again", cut, false},
    {},
};

/* --- the way back --- */

void
globe_settle(struct course *c)
{
    for (int round = 0; round < 40; round++) {
        const struct globe before = *c->w;

        for (const struct globe_event *e = globe_events; e->is_usual; e++) {
            for (int n = 0; n < c->w->n_nodes; n++) {
                e->happen(c, n);
            }
        }
        if (!globe_differs(&before, c->w)) {
            return;
        }
    }
    c->violated |= GLOBE_DEAD_END;
}

/* The operator takes --force only where a refusal names it, and no node does without. */
static bool
take_over_as_advised(struct course *c, bool is_forced)
{
    for (int n = 0; n < c->w->n_nodes; n++) {
        struct takeover t = {};

        if (c->shown[n] != SHOWN_RELEASED && c->shown[n] != SHOWN_CUT_OFF &&
            c->shown[n] != SHOWN_SUPERSEDED) {
            continue;
        }
        run_takeover(c, n, &t);
        const enum standing worst = MAX(t.facts.remote, t.facts.sibling);

        if (is_forced && t.end == END_REFUSED &&
            (worst == STANDING_DIVERGED || worst == STANDING_SILENT)) {
            t.is_forced = true;
            run_takeover(c, n, &t);
        }
        if (t.end == END_GRANTED) {
            return true;
        }
    }
    return false;
}

/* A node has lost its power between its grant and its lineage. */
static void
release_as_advised(struct course *c, int n)
{
    struct takeover own = {};
    struct takeover other = {};

    if (c->shown[n] == SHOWN_WAITING) {
        run_takeover(c, n, &own);
        run_takeover(c, SIBLING(n) < c->w->n_nodes ? SIBLING(n) : n, &other);
    }
    if (own.end == END_OTHER_DATA && other.end == END_OTHER_DATA) {
        release(c, n);
        globe_settle(c);
    }
}

/* A node has lost its power between its lineage and the choice, so its agent asks for --force. */
static void
resume_as_advised(struct course *c, int n)
{
    struct globe *w = c->w;
    struct globe_node *node = &w->nodes[n];
    const struct globe_grant *g = &w->grants[TICKET(w, n)->grant];

    if (node->run.has_instance && g->node == n && !g->has_served && w->has_lost_power) {
        globe_choose(w, n);
        node->run.server = SERVER_STANDBY;
        globe_settle(c);
    }
}

static int
any_primary(const struct globe *w)
{
    return MAX(globe_primary(w, 0), globe_primary(w, 1));
}

void
globe_follow_advice(struct course *c)
{
    struct globe *w = c->w;

    globe_settle(c);
    for (int n = 0; n < w->n_nodes; n++) {
        release_as_advised(c, n);
        resume_as_advised(c, n);
    }
    if (any_primary(w) < 0 && (take_over_as_advised(c, false) || take_over_as_advised(c, true))) {
        globe_settle(c);
    }
    const int primary = any_primary(w);

    /* A copy that has missed a grant learns of it by the next heartbeat. */
    w->left.commits = 1;
    commit(c, MAX(primary, 0));
    globe_settle(c);
    for (int n = 0; n < w->n_nodes && primary >= 0; n++) {
        if (c->shown[n] == SHOWN_KEPT || c->shown[n] == SHOWN_UNUSABLE) {
            discard(c, n);
            globe_settle(c);
        } else if (w->nodes[n].run.has_instance && w->nodes[n].run.server == SERVER_DOWN) {
            globe_copy(&w->nodes[n].disk, &w->nodes[primary].disk); /* the agent's own discard */
            w->nodes[n].run.server = SERVER_STANDBY;
        }
    }
    globe_settle(c);
    forbid(c, primary < 0 || c->shown[primary] != SHOWN_SENDING, GLOBE_DEAD_END);
    for (int n = 0; n < w->n_nodes && primary >= 0; n++) {
        forbid(c,
               c->shown[n] != (n % 2 == primary % 2 ? SHOWN_MEMBER : SHOWN_FOLLOWING) &&
                   n != primary,
               GLOBE_DEAD_END);
        forbid(c, w->nodes[n].disk.lineage != w->nodes[primary].disk.lineage, GLOBE_DEAD_END);
        forbid(c, globe_marks(w, n) != globe_marks(w, primary), GLOBE_DEAD_END);
    }
}

struct globe
globe_new(uint8_t n_nodes)
{
    const history_id first = history_append(0, (struct wal_record){.begins_timeline = true});
    struct globe w = {.n_nodes = n_nodes, .n_grants = FOUNDED};
    struct course c = {.w = &w, .effects = &globe_effects, .is_calm = true};

    for (int n = 0; n < n_nodes; n++) {
        w.nodes[n].disk =
            (struct globe_disk){.history = first, .lineage = FOUNDED, .is_passive = true};
    }
    globe_follow_advice(&c);
    assert(c.violated == 0 && w.owed == 1);
    for (int n = 0; n < n_nodes; n++) {
        snapshots[n] = w.nodes[n].disk;
    }
    return w;
}
