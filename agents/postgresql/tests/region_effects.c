/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The effects on an imitated node. They follow regions/, and check the properties. */
#include "actions/effects.h"
#include "region_world.h"

#include <assert.h>
#include <sys/param.h>

#define STEP(s)       TRY(visit_step(s, __func__, true))
#define LOCAL_STEP(s) TRY(visit_step(s, __func__, false))

static struct visit *
visit_of(const struct site *s)
{
    return s->world;
}

static struct globe_disk *
disk(const struct site *s)
{
    return &visit_of(s)->w->nodes[visit_of(s)->n].disk;
}

static struct globe_memory *
run(const struct site *s)
{
    return &visit_of(s)->w->nodes[visit_of(s)->n].run;
}

static struct globe_node *
node_of(const struct site *s, size_t peer)
{
    return &visit_of(s)->w->nodes[visit_node_of(visit_of(s), peer)];
}

/* err_set() would take much of the time of a search. */
static int
fail(struct site *s)
{
    s->e->code = -ERR_SERVICE;
    return s->e->code;
}

/* --- what an action meets --- */

int
visit_step(struct site *s, const char *effect, bool is_shared)
{
    enum { NOTHING, FAILURE, KILL, POWER_LOSS };
    static const char *const words[] = {"", ", with a failure of ", ", killed before ",
                                        ", with a power loss before "};
    struct visit *v = visit_of(s);
    const bool is_exposed = v->is_interruptible && !v->is_killed;
    const int mishap = is_exposed && v->w->left.mishaps > 0 ? course_pick(v->c, 4) : NOTHING;

    if (mishap != NOTHING) {
        v->w->left.mishaps--;
        course_tell(v->c, words[mishap]);
        course_tell(v->c, effect);
        v->is_disturbed = true;
        v->is_killed = mishap != FAILURE;
        if (mishap == POWER_LOSS) {
            globe_switch_off(v->w, v->n);
        }
    } else if (is_exposed && is_shared && v->w->left.overlaps > 0 && course_pick(v->c, 2) == 1) {
        v->w->left.overlaps--;
        v->is_disturbed = true;
        course_tell(v->c, ", and before ");
        course_tell(v->c, effect);
        course_overlap(v->c);
        v->is_killed = v->c->is_void || !run(s)->is_on;
    }
    s->now_s = v->w->clock + 1U;
    return mishap != NOTHING || v->is_killed ? fail(s) : 0;
}

/* The answer holds for the whole action. */
static bool
is_silent(struct visit *v, int k)
{
    static const char *const words[] = {", 0 is silent", ", 1 is silent", ", 2 is silent",
                                        ", 3 is silent", ", AWS is silent"};

    if ((v->asked & 1U << k) == 0 && !v->is_hindered && course_deviates(v->c, words[k])) {
        v->silent |= 1U << k;
    }
    v->asked |= 1U << k;
    return (v->silent & 1U << k) != 0;
}

/* A member that its own cluster cannot reach is fenced, which is a power loss. */
bool
visit_reaches(struct visit *v, int k)
{
    const struct globe_memory *its = &v->w->nodes[k].run;

    if (its->server == SERVER_DOWN || !(its->has_instance || v->w->nodes[k].disk.ran_as_copy)) {
        return false;
    }
    if (k % 2 != v->n % 2) {
        return !v->w->is_cut && !is_silent(v, k);
    }
    return k == v->n || its->has_instance || !is_silent(v, k);
}

bool
visit_reaches_aws(struct visit *v)
{
    return !is_silent(v, GLOBE_NODES);
}

bool
visit_sees_clients_gone(struct visit *v, const struct globe *w)
{
    const uint8_t grant = TICKET(w, v->n)->grant;

    return w->grants[grant].has_served && w->serving > grant && visit_reaches_aws(v);
}

int
visit_node_of(const struct visit *v, size_t peer)
{
    if (peer >= PEER_REMOTE) {
        return 1 - v->n % 2 + 2 * (int)(peer - PEER_REMOTE);
    }
    return peer == PEER_SIBLING && v->w->n_nodes == GLOBE_NODES ? SIBLING(v->n) : v->n;
}

void
visit_judge_time(const struct visit *v, uint64_t complete_s)
{
    const struct globe *w = v->w;
    const uint8_t lacking = w->owed & ~globe_marks(w, v->n);

    for (uint64_t i = 0; i < complete_s; i++) {
        forbid(v->c, (lacking & 1U << i) != 0 && w->grants[w->beats[i].grant].node % 2 != v->n % 2,
               GLOBE_WRONG_TIME);
    }
}

/* --- facts about this node --- */

static void
read_files(const struct globe *w, const struct globe_disk *d, struct grant storage[GLOBE_GRANTS],
           struct database *ret)
{
    struct grant *first = storage + GLOBE_GRANTS;

    for (uint8_t i = d->lineage; i > FOUNDED; i = w->grants[i].parent) {
        const struct globe_grant *g = &w->grants[i];

        *--first = (struct grant){
            {.timeline = g->base_timeline, .lsn = g->base_lsn}, g->epoch, globe_names[g->node]};
    }
    *ret = (struct database){.role = d->lineage == 0 ? DATABASE_SILENT : DATABASE_PASSIVE,
                             .system = 1,
                             .record = *record_numbered(d->record),
                             .grants = first,
                             .n_grants = (size_t)(storage + GLOBE_GRANTS - first)};
}

static int
read_state(struct site *s, struct site_state *ret)
{
    struct visit *v = visit_of(s);
    const struct globe_disk *d = disk(s);
    const int source = d->source - 1;

    STEP(s);
    *ret = (struct site_state){.digest = d->lineage,
                               .is_passive = d->is_passive,
                               .is_rewinding = d->is_rewinding,
                               .is_new_copy = d->is_new_copy,
                               .origin = d->origin,
                               .superseded = {d->superseded.lineage, d->superseded.epoch},
                               .role = run(s)->server,
                               .ran_as_copy = d->ran_as_copy,
                               .source = NO_PEER,
                               .has_intent = run(s)->has_intent,
                               .intent_digest = run(s)->intent};
    if (source >= 0) {
        ret->source = source == SIBLING(v->n) ? PEER_SIBLING : PEER_REMOTE + (size_t)source / 2;
    }
    read_files(v->w, d, v->lineages[PEERS_MAX], &ret->own);
    return 0;
}

static int
read_data(struct site *s, struct data_view *ret)
{
    STEP(s);
    *ret = (struct data_view){.has_written = disk(s)->has_written,
                              .end = history_end(disk(s)->history),
                              .record = *record_numbered(disk(s)->record)};
    return 0;
}

static int
review_volumes(struct site *s, enum volume_state *ret)
{
    LOCAL_STEP(s);
    *ret = disk(s)->is_restored ? VOLUMES_RESTORED : VOLUMES_OWN;
    return 0;
}

static struct globe_beat
last_beat(const struct globe *w, int n)
{
    const uint8_t time = globe_time(w, n);

    return time == 0 ? (struct globe_beat){} : w->beats[time - 1];
}

/* A connection ends when its other end is found silent. */
static bool
streams(struct visit *v, int copy, int other_end)
{
    bool *is_connected = &v->w->nodes[copy].run.is_connected;

    if (*is_connected && visit_reaches(v, other_end)) {
        return true;
    }
    *is_connected &= globe_is_coarse(v->w);
    return false;
}

static struct copy_view
read_copy(struct site *s)
{
    struct visit *v = visit_of(s);

    if (visit_step(s, __func__, true) < 0 || !visit_reaches(v, v->n)) {
        return (struct copy_view){};
    }
    const struct globe_beat beat = last_beat(v->w, v->n);

    return (struct copy_view){.is_open = true,
                              .received = streams(v, v->n, disk(s)->source - 1)
                                              ? history_end(disk(s)->history)
                                              : (struct position){},
                              .epoch = v->w->grants[beat.grant].epoch,
                              .written_s = globe_time(v->w, v->n),
                              .current_s = globe_time(v->w, v->n),
                              .certain_s = beat.certain,
                              .acknowledged = {.timeline = beat.timeline, .lsn = beat.lsn}};
}

static bool
is_recoverable(struct site *s, struct position)
{
    return visit_step(s, __func__, false) == 0 && !disk(s)->is_new_copy;
}

/* --- facts about its cluster --- */

static struct ticket
ticket_of(const struct globe *w, struct globe_ticket t)
{
    return (struct ticket){.exists = true,
                           .is_granted = t.grant != 0,
                           .digest = t.grant,
                           .epoch = w->grants[t.grant].epoch,
                           .superseded = {t.superseded.lineage, t.superseded.epoch}};
}

static int
read_ticket(struct site *s, struct ticket *ret)
{
    const struct visit *v = visit_of(s);

    STEP(s);
    *ret = ticket_of(v->w, *TICKET(v->w, v->n));
    return 0;
}

static bool
recall_ticket(struct site *s, struct ticket *ret)
{
    struct visit *v = visit_of(s);

    if (run(s)->recalled == 0 || course_pick(v->c, 2) == 0) {
        return false;
    }
    course_tell(v->c, ", with a recalled ticket");
    *ret = ticket_of(v->w, (struct globe_ticket){.grant = (uint8_t)(run(s)->recalled - 1)});
    return true;
}

static int
read_cluster(struct site *s, struct cluster_state *ret)
{
    struct visit *v = visit_of(s);

    STEP(s);
    *ret = (struct cluster_state){.is_managed = !course_deviates(v->c, ", in maintenance mode"),
                                  .has_instance = run(s)->has_instance,
                                  .active = globe_primary(v->w, v->n % 2) < 0 ? nullptr : ""};
    if (ret->is_managed && course_deviates(v->c, ", while fencing is due")) {
        ret->unclean = "";
    }
    v->is_unmanaged = !ret->is_managed;
    v->is_hindered = !ret->is_managed || ret->unclean != nullptr;
    return 0;
}

static int
read_shown(struct site *s, enum shown ret[PEER_REMOTE])
{
    const struct visit *v = visit_of(s);

    STEP(s);
    for (size_t i = 0; i < PEER_REMOTE; i++) {
        ret[i] = globe_copies(v->w, visit_node_of(v, i)) > 0 ? SHOWN_SENDING : SHOWN_NOTHING;
        ret[i] = node_of(s, i)->run.shows_unusable ? SHOWN_UNUSABLE : ret[i];
    }
    return 0;
}

static int
would_promote(struct site *s, bool *ret)
{
    LOCAL_STEP(s);
    *ret = !course_deviates(visit_of(s)->c, ", on a node with a ban");
    visit_of(s)->is_hindered |= !*ret;
    return 0;
}

/* --- facts about the others --- */

static void
describe_one(struct visit *v, size_t peer, struct database *ret)
{
    const int k = visit_node_of(v, peer);
    const struct globe_node *node = &v->w->nodes[k];

    read_files(v->w, &node->disk, v->lineages[peer], ret);
    ret->end.timeline = history_end(node->disk.history).timeline;
    ret->end.lsn = history_end(node->disk.history).lsn;
    ret->heartbeat_epoch = v->w->grants[last_beat(v->w, k).grant].epoch;
    ret->written_s = globe_time(v->w, k);
    if (node->run.has_instance) {
        ret->role =
            node->run.server == SERVER_PRIMARY && k != v->n ? DATABASE_PRIMARY : DATABASE_STANDBY;
    } else if (node->run.server == SERVER_PRIMARY) {
        ret->record = (struct promotion){.state = RECORD_STRAY, .node = ""};
    }
}

static void
describe(struct site *s, size_t first, size_t end, struct database ret[PEERS_MAX])
{
    struct visit *v = visit_of(s);
    const bool works = visit_step(s, __func__, true) == 0;

    v->saw_active = v->saw_silence = false;
    for (size_t i = first; i < end; i++) {
        const int k = visit_node_of(v, i);

        if (works && ((i == PEER_SIBLING && k == v->n) || visit_reaches(v, k))) {
            describe_one(v, i, &ret[i]);
        } else {
            ret[i] = (struct database){.role = DATABASE_SILENT};
            v->silent |= works ? 0 : 1U << k;
            v->asked |= works ? 0 : 1U << k;
        }
        v->saw_active |= i >= PEER_REMOTE && ret[i].role >= DATABASE_STANDBY;
        v->saw_silence |= i >= PEER_REMOTE && ret[i].role == DATABASE_SILENT;
    }
}

/* Two timelines with the same number and origin differ in their first record. */
static int
ask(struct site *s, size_t peer, struct position own_end, struct source_view *ret)
{
    struct visit *v = visit_of(s);
    const struct globe_node *source = node_of(s, peer);
    const uint64_t first_lsn = own_end.origin == nullptr ? 0 : own_end.origin->lsn + 1;

    STEP(s);
    if (source->run.server != SERVER_PRIMARY || !visit_reaches(v, visit_node_of(v, peer))) {
        return fail(s);
    }
    const history_id theirs = history_until(source->disk.history, first_lsn);

    *ret = (struct source_view){.end = history_end(source->disk.history),
                                .record = *record_numbered(source->disk.record)};
    if (history_end(theirs).timeline != own_end.timeline ||
        theirs == history_until(disk(s)->history, first_lsn)) {
        ret->shared = shared_end(ret->end, own_end);
    }
    v->saw_cover =
        source->run.is_promoted && history_includes(source->disk.history, disk(s)->history);
    return 0;
}

static int
count_copies(struct visit *v)
{
    int count = 0;

    EACH_REMOTE(k, v->w, v->n)
    {
        count += v->w->nodes[k].disk.source == v->n + 1 && streams(v, k, k);
    }
    return count;
}

static bool
has_remote_copy(struct site *s)
{
    return visit_step(s, __func__, true) == 0 && count_copies(visit_of(s)) > 0;
}

static int
have_clients_left(struct site *s, uint64_t, bool, enum answer *ret)
{
    STEP(s);
    *ret = visit_sees_clients_gone(visit_of(s), visit_of(s)->w) ? ANSWER_YES : ANSWER_UNKNOWN;
    return 0;
}

/* --- the server --- */

static int
shut_down(struct site *s)
{
    STEP(s);
    globe_stop_server(visit_of(s)->w, visit_of(s)->n);
    return 0;
}

static int
start_standby(struct site *s, bool is_copy)
{
    if (run(s)->server != SERVER_DOWN) {
        return fail(s);
    }
    run(s)->server = SERVER_STANDBY;
    disk(s)->source = 0;
    disk(s)->ran_as_copy = is_copy;
    disk(s)->has_written = disk(s)->is_new_copy = false;
    return 0;
}

static int
admit(struct site *s, size_t source)
{
    struct visit *v = visit_of(s);

    STEP(s);
    run(s)->admission = source == NO_PEER ? ADMISSION_NONE : ADMISSION_FRESH;
    v->has_admitted = source != NO_PEER;
    forbid(v->c, v->has_admitted && !v->saw_cover, GLOBE_MIXED);
    globe_connect(v->c, v->n);
    return 0;
}

static int
start_copy(struct site *s, size_t source, struct position)
{
    STEP(s);
    TRY(start_standby(s, true));
    if (source == NO_PEER) {
        return 0;
    }
    disk(s)->source = (uint8_t)(visit_node_of(visit_of(s), source) + 1);
    return admit(s, source);
}

/* The event of a commit writes the row. */
static int
beat(struct site *s, uint64_t, enum copies *ret)
{
    STEP(s);
    const int count = count_copies(visit_of(s));

    *ret = count == 0 ? COPIES_NONE : COPIES_SOME;
    *ret = count == visit_of(s)->w->n_nodes / 2 ? COPIES_ALL : *ret;
    return 0;
}

static int
save_wal(struct site *s, size_t, struct position, struct position)
{
    LOCAL_STEP(s);
    visit_of(s)->has_saved_wal = true;
    return 0;
}

static int
rewind_to(struct site *s, size_t source)
{
    struct visit *v = visit_of(s);
    const struct globe_node *from = node_of(s, source);
    const struct globe_node *sibling = node_of(s, PEER_SIBLING);

    STEP(s);
    if (run(s)->server != SERVER_DOWN || from->run.server != SERVER_PRIMARY) {
        return fail(s);
    }
    forbid(v->c, sibling->disk.is_rewinding && sibling->run.wants_turn[TURN_REWIND],
           GLOBE_BOTH_REWOUND);
    forbid(v->c,
           !v->has_saved_wal || (globe_marks(v->w, v->n) & ~history_marks(from->disk.history)) != 0,
           GLOBE_ERASED);
    disk(s)->is_rewinding = true;
    TRY(visit_step(s, "the end of the rewind", true));
    if (from->run.server != SERVER_PRIMARY) {
        return fail(s);
    }
    globe_copy(disk(s), &from->disk);
    v->saw_cover = true;
    return 0;
}

static bool
opens_as_standby(struct site *s, struct position)
{
    struct visit *v = visit_of(s);

    if (visit_step(s, __func__, false) < 0 || start_standby(s, false) < 0) {
        return false;
    }
    if (v->w->left.recoveries == 0 || course_pick(v->c, 2) == 0) {
        return true;
    }
    course_tell(v->c, ", with data that opens only after a promotion");
    return !globe_spend(&v->w->left.recoveries);
}

static int
complete_recovery(struct site *s, struct position)
{
    LOCAL_STEP(s);
    TRY(start_standby(s, false));
    globe_begin_timeline(visit_of(s)->w, visit_of(s)->n, 0);
    return shut_down(s);
}

/* --- the disk --- */

static int
store_passive(struct site *s, bool is_passive)
{
    LOCAL_STEP(s);
    disk(s)->is_passive = is_passive;
    return 0;
}

static int
store_origin(struct site *s, size_t source)
{
    LOCAL_STEP(s);
    disk(s)->origin = source == PEER_SIBLING ? ORIGIN_SIBLING : ORIGIN_REMOTE;
    disk(s)->origin = source == NO_PEER ? ORIGIN_SERVED : disk(s)->origin;
    return 0;
}

/* The operator has long gone when a monitor concludes a takeover. */
static void
judge_conclusion(struct visit *v)
{
    EACH_REMOTE(k, v->w, v->n)
    {
        forbid(v->c,
               !v->has_granted && !v->is_disturbed && v->w->nodes[k].run.has_instance &&
                   visit_reaches(v, k),
               GLOBE_ACTS_LATER);
    }
}

static int
store_lineage(struct site *s, const struct database *of)
{
    const struct globe *w = visit_of(s)->w;

    STEP(s);
    if (of == nullptr) {
        judge_conclusion(visit_of(s));
    }
    disk(s)->lineage = of == nullptr ? run(s)->intent : FOUNDED;
    for (uint8_t i = FOUNDED + 1; of != nullptr && of->n_grants > 0 && i <= w->n_grants; i++) {
        if (w->grants[i].epoch == of->grants[of->n_grants - 1].epoch) {
            disk(s)->lineage = i;
        }
    }
    return 0;
}

static int
store_record(struct site *s, const struct promotion *p)
{
    struct globe *w = visit_of(s)->w;

    STEP(s);
    disk(s)->record = record_number(p);
    w->clock = (uint8_t)MAX(w->clock, p->epoch);
    return 0;
}

static int
store_superseded(struct site *s, struct supersession by)
{
    LOCAL_STEP(s);
    disk(s)->superseded = (struct globe_supersession){(uint8_t)by.digest, (uint8_t)by.epoch};
    return 0;
}

static int
store_replicated(struct site *s, bool is_replicated)
{
    LOCAL_STEP(s);
    disk(s)->is_replicated = is_replicated;
    return 0;
}

/* No other event comes between the choice of an epoch and this, so each grant has its own. */
static int
note_intent(struct site *s, const struct grant *next)
{
    struct visit *v = visit_of(s);
    struct globe *w = v->w;

    LOCAL_STEP(s);
    run(s)->has_intent = true;
    run(s)->intent = next == nullptr ? 0 : ++w->n_grants;
    if (next != nullptr) {
        assert(w->n_grants < GLOBE_GRANTS);
        w->clock = (uint8_t)next->epoch;
        w->grants[w->n_grants] = (struct globe_grant){.parent = disk(s)->lineage,
                                                      .node = (uint8_t)v->n,
                                                      .epoch = w->clock,
                                                      .base_timeline = (uint8_t)next->base.timeline,
                                                      .base_lsn = (uint8_t)next->base.lsn};
    }
    return 0;
}

static int
drop_intent(struct site *s)
{
    LOCAL_STEP(s);
    run(s)->has_intent = run(s)->is_overridden = false;
    run(s)->intent = 0;
    return 0;
}

/* --- the cluster --- */

/* Who forces against a node that is just taking over also answers for the outcome of that. */
static int
grant(struct site *s, uint64_t, uint64_t digest)
{
    struct visit *v = visit_of(s);
    struct globe *w = v->w;
    struct globe_grant *g = &w->grants[digest];

    STEP(s);
    forbid(v->c, v->saw_active || TICKET(w, v->n)->grant != 0, GLOBE_OVERRIDDEN);
    forbid(v->c, v->is_hindered, GLOBE_ACTS_LATER);
    g->is_forced = v->has_consent || run(s)->is_overridden;
    g->is_blind = (v->has_consent && v->saw_silence) || run(s)->is_overridden;
    EACH_REMOTE(k, w, v->n)
    {
        w->nodes[k].run.is_overridden |= g->is_blind && w->nodes[k].run.has_intent;
    }
    TICKET(w, v->n)->grant = (uint8_t)digest;
    v->has_granted = true;
    w->granted = (uint8_t)MAX(w->granted, digest);
    return visit_step(s, "the answer to the grant", true);
}

static int
revoke_ticket(struct site *s, const struct supersession *why)
{
    struct visit *v = visit_of(s);
    struct globe_ticket *t = TICKET(v->w, v->n);

    STEP(s);
    if (why != nullptr) {
        forbid(v->c, t->grant == v->w->granted, GLOBE_STOPPED);
        t->superseded = (struct globe_supersession){(uint8_t)why->digest, (uint8_t)why->epoch};
    }
    v->has_revoked = t->grant != 0;
    t->grant = 0;
    return 0;
}

static int
set_member(struct site *s, size_t peer, bool is_member)
{
    STEP(s);
    node_of(s, peer)->run.is_member = is_member;
    return 0;
}

static int
choose(struct site *s)
{
    LOCAL_STEP(s);
    globe_choose(visit_of(s)->w, visit_of(s)->n);
    return 0;
}

static int
ask_turn(struct site *s, enum turn what, bool *ret_is_alone)
{
    const struct globe_memory *sibling = &node_of(s, PEER_SIBLING)->run;

    STEP(s);
    run(s)->wants_turn[what] = true;
    TRY(visit_step(s, "the look at the sibling's turn", true));
    *ret_is_alone = sibling == run(s) || !sibling->wants_turn[what];
    return 0;
}

static int
end_turn(struct site *s, enum turn what)
{
    LOCAL_STEP(s);
    run(s)->wants_turn[what] = false;
    return 0;
}

static int
show(struct site *s, enum shown state, uint64_t complete_s)
{
    struct visit *v = visit_of(s);

    LOCAL_STEP(s);
    v->c->shown[v->n] = state;
    run(s)->shows_unusable = state == SHOWN_UNUSABLE;
    forbid(v->c,
           state == SHOWN_CUT_OFF && disk(s)->origin != ORIGIN_REMOTE &&
               TICKET(v->w, v->n)->superseded.lineage == disk(s)->lineage,
           GLOBE_FORGOTTEN);
    if (state == SHOWN_FOLLOWING || state == SHOWN_CUT_OFF || state == SHOWN_SUPERSEDED) {
        visit_judge_time(v, complete_s);
    }
    return 0;
}

/* --- the routes are written at each promotion, and a cluster knows at once that they were --- */

static int
tend_ways(struct site *s)
{
    return visit_step(s, __func__, false);
}

static void
note_places(struct site *, uint64_t, bool)
{
}

const struct site_effects globe_effects = {
    .read_state = read_state,
    .read_data = read_data,
    .review_volumes = review_volumes,
    .read_copy = read_copy,
    .is_recoverable = is_recoverable,
    .read_ticket = read_ticket,
    .recall_ticket = recall_ticket,
    .read_cluster = read_cluster,
    .read_shown = read_shown,
    .would_promote = would_promote,
    .describe = describe,
    .ask = ask,
    .has_remote_copy = has_remote_copy,
    .have_clients_left = have_clients_left,
    .shut_down = shut_down,
    .start_copy = start_copy,
    .admit = admit,
    .beat = beat,
    .save_wal = save_wal,
    .rewind = rewind_to,
    .opens_as_standby = opens_as_standby,
    .complete_recovery = complete_recovery,
    .store_passive = store_passive,
    .store_origin = store_origin,
    .store_lineage = store_lineage,
    .store_record = store_record,
    .store_superseded = store_superseded,
    .store_replicated = store_replicated,
    .note_intent = note_intent,
    .drop_intent = drop_intent,
    .grant = grant,
    .revoke = revoke_ticket,
    .set_member = set_member,
    .choose = choose,
    .ask_turn = ask_turn,
    .end_turn = end_turn,
    .show = show,
    .guard_ways = tend_ways,
    .forget_failures = tend_ways,
    .note_places = note_places,
};
