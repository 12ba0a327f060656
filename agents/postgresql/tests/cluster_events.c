/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cluster_events.h"

#include "actions/clone.h"
#include "actions/standby.h"
#include "nodes_model.h"

/* The result is valid until the next call for this node. */
static struct node *
agent_on(struct trial *t, size_t i)
{
    static struct node nodes[N_NODES];
    static struct err errors[N_NODES];

    errors[i].code = 0;
    nodes[i] = (struct node){.effects = t->effects,
                             .world = t,
                             .resource = "db",
                             .names = {"0", "1", "2"},
                             .n = N_NODES,
                             .self = i,
                             .now_s = t->cluster->clock + 1U,
                             .e = &errors[i]};
    return &nodes[i];
}

static bool
succeeds(struct trial *t, size_t i, int (*action)(struct node *n))
{
    return action(agent_on(t, i)) == 0 && !trial_is_killed(t);
}

/* --- Pacemaker --- */

static bool
is_started(const struct machine *m)
{
    return m->belief == BELIEF_UNPROMOTED || m->belief == BELIEF_PROMOTED;
}

static int
count(const struct cluster *c, enum belief belief)
{
    return (c->nodes[0].belief == belief) + (c->nodes[1].belief == belief) +
           (c->nodes[2].belief == belief);
}

static bool
is_notifying(const struct cluster *c, enum notice notice)
{
    return c->nodes[0].notice == notice || c->nodes[1].notice == notice ||
           c->nodes[2].notice == notice;
}

static bool
is_promoting(const struct cluster *c)
{
    return c->chosen != NOBODY || is_notifying(c, NOTICE_PROMOTING) ||
           is_notifying(c, NOTICE_PROMOTED);
}

/* Probes and fencing come before all other actions. */
static bool
may_act(const struct cluster *c)
{
    return !c->is_unmanaged && !is_promoting(c) && count(c, BELIEF_UNPROBED) == 0 &&
           count(c, BELIEF_LOST) == 0;
}

static bool
is_idle(const struct cluster *c)
{
    return may_act(c) && !is_notifying(c, NOTICE_STARTED);
}

static void
end_notice(struct machine *m)
{
    m->notice = NOTICE_NONE;
    m->notice_about = 0;
}

static void
believe(struct cluster *c, size_t i, enum belief belief)
{
    c->nodes[i].belief = belief;
    if (belief != BELIEF_UNPROMOTED && c->chosen == i) {
        c->chosen = NOBODY;
    }
    if (!is_started(&c->nodes[i])) {
        end_notice(&c->nodes[i]);
    }
}

static void
notify_all(struct cluster *c, enum notice notice, size_t about)
{
    for (struct machine *m = c->nodes; m < c->nodes + N_NODES; m++) {
        if (is_started(m)) {
            m->notice = notice;
            m->notice_about = (uint8_t)about;
        }
    }
}

static bool
probe(struct trial *t, size_t i)
{
    static const enum belief beliefs[] = {[INSTANCE_STOPPED] = BELIEF_STOPPED,
                                          [INSTANCE_UNPROMOTED] = BELIEF_UNPROMOTED,
                                          [INSTANCE_PROMOTED] = BELIEF_PROMOTED,
                                          [INSTANCE_FAILED] = BELIEF_FAILED,
                                          [INSTANCE_FAILED_PROMOTED] = BELIEF_FAILED_PROMOTED};

    if (t->cluster->nodes[i].belief != BELIEF_UNPROBED) {
        return false;
    }
    const enum instance_state state = clone_probe(agent_on(t, i));

    believe(t->cluster, i, trial_is_killed(t) ? BELIEF_FAILED : beliefs[state]);
    return true;
}

static bool
monitor(struct trial *t, size_t i)
{
    const bool is_promoted = t->cluster->nodes[i].belief == BELIEF_PROMOTED;

    if (!is_started(&t->cluster->nodes[i])) {
        return false;
    }
    if (clone_monitor(agent_on(t, i), is_promoted) !=
            (is_promoted ? INSTANCE_PROMOTED : INSTANCE_UNPROMOTED) ||
        trial_is_killed(t)) {
        believe(t->cluster, i, is_promoted ? BELIEF_FAILED_PROMOTED : BELIEF_FAILED);
    }
    return true;
}

/* The ban after a mishap is assumed to expire. Any other one needs an operator. */
static bool
start(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->nodes[i].belief != BELIEF_STOPPED || c->nodes[i].is_banned || !may_act(c)) {
        return false;
    }
    const bool has_started = succeeds(t, i, clone_start);

    believe(c, i, has_started ? BELIEF_UNPROMOTED : BELIEF_FAILED);
    c->nodes[i].is_banned = !has_started && t->struck == nullptr;
    notify_all(c, NOTICE_STARTED, 0);
    return true;
}

static bool
stop(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_FAILED || !is_idle(t->cluster)) {
        return false;
    }
    believe(t->cluster, i, succeeds(t, i, clone_stop) ? BELIEF_STOPPED : BELIEF_LOST);
    return true;
}

static void
demote(struct trial *t, size_t i)
{
    const bool is_sound = t->cluster->nodes[i].belief == BELIEF_PROMOTED;

    believe(t->cluster, i,
            succeeds(t, i, clone_demote) && is_sound ? BELIEF_UNPROMOTED : BELIEF_FAILED);
}

/* Of two promoted instances, either may have to go. */
static bool
demote_unwanted(struct trial *t, size_t i)
{
    const enum belief belief = t->cluster->nodes[i].belief;

    if (!is_idle(t->cluster) ||
        (belief != BELIEF_FAILED_PROMOTED &&
         (belief != BELIEF_PROMOTED || count(t->cluster, BELIEF_PROMOTED) == 1))) {
        return false;
    }
    demote(t, i);
    return true;
}

static bool
choose_any(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->nodes[i].belief != BELIEF_UNPROMOTED || !is_idle(c) || count(c, BELIEF_FAILED) > 0 ||
        count(c, BELIEF_PROMOTED) + count(c, BELIEF_FAILED_PROMOTED) > 0) {
        return false;
    }
    c->chosen = (uint8_t)i;
    notify_all(c, NOTICE_PROMOTING, i);
    return true;
}

static bool
choose_best(struct trial *t, size_t i)
{
    const struct machine *nodes = t->cluster->nodes;

    for (size_t k = 0; k < N_NODES; k++) {
        if (is_started(&nodes[k]) && nodes[k].attributes.score > nodes[i].attributes.score) {
            return false;
        }
    }
    return nodes[i].attributes.score >= SCORE_STANDBY && choose_any(t, i);
}

static bool
is_due(const struct cluster *c, size_t i)
{
    return c->chosen == i && !is_notifying(c, NOTICE_PROMOTING);
}

static bool
choose_again(struct trial *t, size_t i)
{
    if (!is_due(t->cluster, i)) {
        return false;
    }
    t->cluster->chosen = NOBODY;
    return true;
}

static void
give_up_others(struct cluster *c, size_t i)
{
    const history_id kept = c->nodes[i].disk.history;

    c->truth.acknowledged &= history_marks(kept) | (uint8_t)~c->truth.waived;
    c->truth.is_closed_cleanly = false;
    /* Of two branches, either may be the one that is left behind in the end. */
    for (size_t k = 0; k < N_NODES; k++) {
        if (!history_includes(kept, c->nodes[k].disk.history)) {
            c->truth.excused |= 1U << k | 1U << i;
        }
    }
}

/* The nodes are notified of a promotion that has failed, too. */
static bool
promote(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (!is_due(c, i)) {
        return false;
    }
    if (c->truth.forced == i) {
        give_up_others(c, i);
    }
    believe(c, i, succeeds(t, i, clone_promote) ? BELIEF_PROMOTED : BELIEF_FAILED_PROMOTED);
    notify_all(c, NOTICE_PROMOTED, i);
    return true;
}

/* Pacemaker ignores the result. A notification that is killed at once is one that is missed. */
static bool
notify(struct trial *t, size_t i)
{
    struct machine *m = &t->cluster->nodes[i];

    switch (m->notice) {
    case NOTICE_NONE:
        return false;
    case NOTICE_STARTED:
        (void)!clone_after_start(agent_on(t, i));
        break;
    case NOTICE_PROMOTING:
        (void)!clone_before_promotion(agent_on(t, i), m->notice_about);
        break;
    case NOTICE_PROMOTED:
        (void)!clone_after_promotion(agent_on(t, i), m->notice_about);
        break;
    }
    end_notice(m);
    return true;
}

static bool
fence(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_LOST || t->cluster->is_unmanaged) {
        return false;
    }
    cluster_switch_off(t->cluster, i);
    return true;
}

/* --- what goes on beside Pacemaker --- */

static bool
commit(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].run.server != SERVER_PRIMARY || !spend(&t->cluster->left.commits)) {
        return false;
    }
    database_commit(t->cluster, i);
    return true;
}

static bool
replicate(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].run.source == NOBODY) {
        return false;
    }
    database_replicate(t->cluster, i);
    return true;
}

/* A failure is forgotten after a while. */
static bool
repair(struct trial *t, size_t i)
{
    struct running *r = &t->cluster->nodes[i].run;

    if (r->repair == REPAIR_NONE) {
        return false;
    }
    const bool has_failed = r->repair == REPAIR_RUNNING &&
                            clone_repair(agent_on(t, i), r->repair_source) < 0 &&
                            !trial_is_killed(t);

    r->repair = has_failed ? REPAIR_FAILED : REPAIR_NONE;
    r->repair_source = 0;
    return true;
}

static bool
boot(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_OFF) {
        return false;
    }
    believe(t->cluster, i, BELIEF_UNPROBED);
    return true;
}

/* --- the operator --- */

static bool
move(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->nodes[i].belief != BELIEF_PROMOTED || !is_idle(c) || !spend(&c->left.stops)) {
        return false;
    }
    demote(t, i);
    return true;
}

static bool
restart(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (!is_started(&c->nodes[i]) || !is_idle(c) || !spend(&c->left.stops)) {
        return false;
    }
    believe(c, i, c->nodes[i].belief == BELIEF_PROMOTED ? BELIEF_FAILED_PROMOTED : BELIEF_FAILED);
    return true;
}

static bool
probe_again(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->nodes[i].belief <= BELIEF_UNPROBED || is_promoting(c) || !spend(&c->left.pauses)) {
        return false;
    }
    believe(c, i, BELIEF_UNPROBED);
    return true;
}

static bool
begin_maintenance(struct trial *t, size_t i)
{
    if (i != 0 || !is_idle(t->cluster) || !spend(&t->cluster->left.pauses)) {
        return false;
    }
    t->cluster->is_unmanaged = true;
    return true;
}

static bool
end_maintenance(struct trial *t, size_t i)
{
    if (i != 0 || !t->cluster->is_unmanaged) {
        return false;
    }
    t->cluster->is_unmanaged = false;
    return true;
}

static bool
is_intact(const struct cluster *c, size_t i)
{
    return !c->nodes[i].disk.is_unusable && !database_is_stray(c, i) &&
           (c->truth.excused & 1U << i) == 0;
}

/* The command refuses while an instance is promoted, and asks that silent nodes be off. */
static bool
may_resume_on(const struct cluster *c, size_t i)
{
    return c->nodes[i].belief == BELIEF_UNPROMOTED && count(c, BELIEF_PROMOTED) == 0 &&
           !c->truth.is_still_open;
}

static void
accept_loss(struct trial *t, size_t i)
{
    if (clone_resume(agent_on(t, i), true) != -ERR_NOT_FOUND) {
        t->cluster->truth.forced = (uint8_t)i;
        t->cluster->truth.waived = t->cluster->truth.acknowledged;
    }
}

static bool
force(struct trial *t, size_t i)
{
    if (!may_resume_on(t->cluster, i) || !spend(&t->cluster->left.forces)) {
        return false;
    }
    accept_loss(t, i);
    return true;
}

static bool
resume(struct trial *t, size_t i)
{
    if (!may_resume_on(t->cluster, i)) {
        return false;
    }
    (void)!clone_resume(agent_on(t, i), false);
    return true;
}

/* The reason of a stray says what it is, and the operator prefers any other copy. */
static bool
is_worth_forcing(const struct cluster *c, size_t i)
{
    bool has_other_copy = false;

    for (const struct machine *m = c->nodes; m < c->nodes + N_NODES; m++) {
        has_other_copy |=
            m->attributes.advice == ADVICE_FORCE && !is_stray(record_numbered(m->disk.record));
    }
    return c->nodes[i].attributes.advice == ADVICE_FORCE &&
           !(has_other_copy && is_stray(record_numbered(c->nodes[i].disk.record)));
}

static bool
force_as_advised(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    bool is_needless = true;

    if (!may_resume_on(c, i) || !is_worth_forcing(c, i)) {
        return false;
    }
    for (size_t k = 0; k < N_NODES; k++) {
        is_needless &= is_intact(c, k) && !c->nodes[k].is_restored;
    }
    c->truth.violated |= is_needless ? NODES_NEEDLESS_FORCE : 0;
    accept_loss(t, i);
    return true;
}

/* The command has the instance stopped meanwhile. A failed start advises it in its exit reason. */
static bool
discard(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    struct machine *m = &c->nodes[i];

    if ((m->attributes.advice != ADVICE_DISCARD && !m->is_banned) || !is_idle(c) ||
        c->nodes[c->truth.opened].belief != BELIEF_PROMOTED || c->truth.opened == i) {
        return false;
    }
    c->truth.violated |= is_intact(c, i) ? NODES_NEEDLESS_OPERATOR : 0;
    if (succeeds(t, i, clone_stop)) {
        m->disk = (struct disk){};
        m->is_restored = false;
        m->is_banned = false;
        database_copy(c, i, c->truth.opened);
        believe(c, i, BELIEF_STOPPED);
    }
    return true;
}

/* --- the DBA --- */

static bool
stop_by_hand(struct trial *t, size_t i)
{
    if (!database_runs(&t->cluster->nodes[i]) || !spend(&t->cluster->left.by_hand)) {
        return false;
    }
    database_stop(t->cluster, i);
    return true;
}

static bool
start_by_hand(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    const struct machine *m = &c->nodes[i];

    if (m->belief == BELIEF_OFF || database_runs(m) || m->disk.is_unusable ||
        !spend(&c->left.by_hand)) {
        return false;
    }
    database_start(c, i);
    c->truth.is_closed_cleanly &= c->truth.opened != i;
    if (m->run.server == SERVER_PRIMARY && (c->truth.opened != i || m->is_restored)) {
        c->truth.excused |= 1U << i;
    }
    return true;
}

static bool
promote_by_hand(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].run.server != SERVER_STANDBY || !spend(&t->cluster->left.by_hand)) {
        return false;
    }
    database_promote(t->cluster, i, true);
    return true;
}

/* No action can notice such a stray in time once it is a standby again, so it is left out. */
static bool
would_hide(const struct cluster *c, size_t i)
{
    const struct machine *m = &c->nodes[i];
    const struct position end = history_end(m->disk.history);

    return position_exists(recorded_end(end, record_numbered(m->disk.record))) ||
           (m->run.source != NOBODY && m->run.source_timeline >= end.timeline);
}

static bool
restart_as_standby(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    struct disk *d = &c->nodes[i].disk;

    if (c->nodes[i].run.server != SERVER_PRIMARY || (database_is_stray(c, i) && would_hide(c, i)) ||
        !spend(&c->left.by_hand)) {
        return false;
    }
    database_stop(c, i);
    d->is_for_standby = true;
    database_start(c, i);
    c->truth.is_closed_cleanly &= c->truth.opened != i;
    return true;
}

/* --- faults --- */

static void
leave(struct cluster *c, size_t i, enum belief belief)
{
    believe(c, i, belief);
    c->nodes[i].attributes = (struct attributes){};
    if (count(c, BELIEF_OFF) + count(c, BELIEF_LOST) == N_NODES) {
        for (size_t k = 0; k < N_NODES; k++) {
            c->nodes[k].attributes = (struct attributes){};
        }
    }
}

void
cluster_switch_off(struct cluster *c, size_t i)
{
    database_crash(c, i, SERVER_DOWN);
    c->nodes[i].run = (struct running){.source = NOBODY};
    c->nodes[i].is_banned = false;
    leave(c, i, BELIEF_OFF);
}

static bool
lose_power(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief == BELIEF_OFF || !spend(&t->cluster->left.outages)) {
        return false;
    }
    cluster_switch_off(t->cluster, i);
    return true;
}

static bool
lose_all_power(struct trial *t, size_t first)
{
    if (first != 0 || count(t->cluster, BELIEF_OFF) > 1 || !spend(&t->cluster->left.outages)) {
        return false;
    }
    for (size_t i = 0; i < N_NODES; i++) {
        cluster_switch_off(t->cluster, i);
    }
    return true;
}

static bool
crash(struct trial *t, size_t i)
{
    if (!database_runs(&t->cluster->nodes[i]) || !spend(&t->cluster->left.stops)) {
        return false;
    }
    database_crash(t->cluster, i, SERVER_ORPHANED);
    return true;
}

/* Its database runs on, and standbys may connect to it again. */
static bool
cut_off(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief <= BELIEF_LOST || !spend(&t->cluster->left.pauses)) {
        return false;
    }
    database_disconnect(t->cluster, i);
    leave(t->cluster, i, BELIEF_LOST);
    return true;
}

/* So does a node on which Pacemaker is restarted in maintenance mode. */
static bool
return_unfenced(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_LOST) {
        return false;
    }
    believe(t->cluster, i, BELIEF_UNPROBED);
    return true;
}

/* All nodes have a snapshot from the beginning. This one is then the only one to be restored. */
static bool
take_snapshot(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (!spend(&c->left.snapshots)) {
        return false;
    }
    memset(c->snapshots, 0, sizeof(c->snapshots));
    c->snapshots[i] = c->nodes[i].disk;
    return true;
}

static bool
restore(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    uint8_t kept = 0;

    if (c->nodes[i].belief != BELIEF_OFF || c->left.snapshots > 0 || c->snapshots[i].history == 0 ||
        !spend(&c->left.restores)) {
        return false;
    }
    c->nodes[i].disk = c->snapshots[i];
    c->nodes[i].is_restored = true;
    c->snapshots[i] = (struct disk){};
    if (c->left.restores == 0) {
        memset(c->snapshots, 0, sizeof(c->snapshots));
    }
    for (size_t k = 0; k < N_NODES; k++) {
        kept |= history_marks(c->nodes[k].disk.history);
    }
    c->truth.acknowledged &= kept;
    c->truth.is_closed_cleanly &= c->truth.opened != i;
    c->truth.n_restores++;
    return true;
}

const struct event cluster_events[] = {
    {"is probed", probe, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"is demoted", demote_unwanted, EVENT_USUAL, OVERLAPS_NONE},
    {"is stopped", stop, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"is started", start, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"is notified", notify, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"is promoted", promote, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"is chosen", choose_best, EVENT_USUAL, OVERLAPS_NONE},
    {"replicates", replicate, EVENT_USUAL, OVERLAPS_ALL},
    {"is monitored", monitor, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"ends its repair", repair, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"ends maintenance mode", end_maintenance, EVENT_USUAL, OVERLAPS_NONE},
    {"is fenced", fence, EVENT_USUAL, OVERLAPS_OTHER_NODES},
    {"boots", boot, EVENT_USUAL, OVERLAPS_NONE},
    {"discard, as advised", discard, EVENT_ADVISED, OVERLAPS_NONE},
    {"resume --force, as advised", force_as_advised, EVENT_ADVISED, OVERLAPS_NONE},
    {"is chosen by a late score", choose_any, EVENT_DISORDER, OVERLAPS_NONE},
    {"is no longer chosen", choose_again, EVENT_DISORDER, OVERLAPS_NONE},
    {"resume", resume, EVENT_DISORDER, OVERLAPS_NONE},
    {"returns without being fenced", return_unfenced, EVENT_DISORDER, OVERLAPS_NONE},
    {"writes a commit", commit, EVENT_OTHER, OVERLAPS_ALL},
    {"is demoted for a move", move, EVENT_OTHER, OVERLAPS_NONE},
    {"is to be restarted", restart, EVENT_OTHER, OVERLAPS_NONE},
    {"is to be probed again", probe_again, EVENT_OTHER, OVERLAPS_NONE},
    {"begins maintenance mode", begin_maintenance, EVENT_OTHER, OVERLAPS_NONE},
    {"resume --force", force, EVENT_OTHER, OVERLAPS_NONE},
    {"is stopped by hand", stop_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is started by hand", start_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is promoted by hand", promote_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is restarted by hand as a standby", restart_as_standby, EVENT_OTHER, OVERLAPS_ALL},
    {"loses its power", lose_power, EVENT_OTHER, OVERLAPS_OTHER_NODES},
    {"and all others lose their power", lose_all_power, EVENT_OTHER, OVERLAPS_NONE},
    {"crashes", crash, EVENT_OTHER, OVERLAPS_ALL},
    {"is cut off", cut_off, EVENT_OTHER, OVERLAPS_OTHER_NODES},
    {"gets a snapshot", take_snapshot, EVENT_OTHER, OVERLAPS_NONE},
    {"is restored", restore, EVENT_OTHER, OVERLAPS_NONE},
    {},
};

struct cluster
cluster_new(void)
{
    struct cluster c = {.chosen = NOBODY, .truth.forced = NOBODY};
    const history_id first = history_append(0, (struct wal_record){.begins_timeline = true});

    for (size_t i = 0; i < N_NODES; i++) {
        c.nodes[i].disk = (struct disk){.history = first, .is_for_standby = i != 0};
        cluster_switch_off(&c, i);
    }
    database_start(&c, 0);
    database_stop(&c, 0);
    return c;
}

bool
cluster_is_whole(const struct cluster *c)
{
    const struct machine *active = &c->nodes[c->truth.opened];

    for (const struct machine *m = c->nodes; m < c->nodes + N_NODES; m++) {
        if (m->is_restored || m->attributes.advice != ADVICE_NONE ||
            m->disk.history != active->disk.history ||
            (m != active &&
             (m->belief != BELIEF_UNPROMOTED || !m->run.is_connected ||
              m->run.source != c->truth.opened || m->attributes.score != SCORE_STANDBY))) {
            return false;
        }
    }
    return active->belief == BELIEF_PROMOTED && active->run.server == SERVER_PRIMARY &&
           active->attributes.score == SCORE_ACTIVE;
}
