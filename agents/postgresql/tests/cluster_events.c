/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "cluster_events.h"

#include "actions/clone.h"
#include "actions/standby.h"
#include "imitated_pair.h"

#include <limits.h>

/* The result is valid until the next call in this trial. */
static struct node *
agent_on(struct trial *t, size_t i)
{
    static struct node nodes[2];
    static struct err errors[2];
    const bool is_overlapped = t->meanwhile != nullptr;

    errors[is_overlapped].code = 0;
    nodes[is_overlapped] = (struct node){.effects = t->effects,
                                         .world = t,
                                         .resource = "db",
                                         .names = {"0", "1", "2"},
                                         .n = t->cluster->n,
                                         .self = i,
                                         .now_s = t->cluster->clock + 1U,
                                         .e = &errors[is_overlapped]};
    return &nodes[is_overlapped];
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
           (c->n > 2 && c->nodes[2].belief == belief);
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
           count(c, BELIEF_LOST) == 0 && c->cut_loser == NOBODY && !is_notifying(c, NOTICE_STOPPED);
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
    for (struct machine *m = c->nodes; m < c->nodes + c->n; m++) {
        if (is_started(m) && (c->cut_loser == NOBODY || m == &c->nodes[about])) {
            m->notice = notice;
            m->notice_about = (uint8_t)about;
        }
    }
}

/* Only the active one of two nodes does anything then. A stop that fails is notified too. */
static void
notify_stop(struct cluster *c, size_t i)
{
    if (c->n == 2 && c->nodes[1 - i].belief == BELIEF_PROMOTED && c->cut_loser == NOBODY) {
        c->nodes[1 - i].notice = NOTICE_STOPPED;
        c->nodes[1 - i].notice_about = 0;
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

    if (t->cluster->nodes[i].belief != BELIEF_UNPROBED ||
        (t->cluster->n == 2 && is_promoting(t->cluster))) {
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

    if (c->nodes[i].belief != BELIEF_STOPPED || c->nodes[i].is_banned || c->nodes[i].is_held ||
        !may_act(c)) {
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
    notify_stop(t->cluster, i);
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

    for (size_t k = 0; k < t->cluster->n; k++) {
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
    c->truth.given_up = c->n == 2 ? 2U >> i : 0;
    /* Of two branches, either may be the one that is left behind in the end. */
    for (size_t k = 0; k < c->n; k++) {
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
    case NOTICE_STOPPED:
        (void)!clone_after_stop(agent_on(t, i));
        break;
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
    if ((t->cluster->nodes[i].belief != BELIEF_LOST && t->cluster->cut_loser != i) ||
        t->cluster->is_unmanaged) {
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
vouch(struct trial *t, size_t i, int n_effects)
{
    if (!t->cluster->nodes[i].run.vouching.is_running) {
        return false;
    }
    imitated_vouch(agent_on(t, i), n_effects);
    return true;
}

static bool
vouch_on(struct trial *t, size_t i)
{
    return vouch(t, i, INT_MAX);
}

static bool
vouch_a_little(struct trial *t, size_t i)
{
    return vouch(t, i, 1);
}

static bool
drop_dead_link(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].run.dead_link == 0) {
        return false;
    }
    t->cluster->nodes[i].run.dead_link = 0;
    return true;
}

/* The cluster has done all that it can do before a node returns, or an operator helps. */
static bool
wait_in_vain(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->n != 2 || c->nodes[i].belief != BELIEF_PROMOTED || c->nodes[i].run.commits_alone ||
        c->nodes[1 - i].run.is_connected) {
        return false;
    }
    c->truth.violated |= NODES_NEEDLESS_WAITING;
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
hold(struct trial *t, size_t i)
{
    if (t->cluster->n != 2 || !restart(t, i)) {
        return false;
    }
    t->cluster->nodes[i].is_held = true;
    return true;
}

static bool
let_go(struct trial *t, size_t i)
{
    if (!t->cluster->nodes[i].is_held) {
        return false;
    }
    t->cluster->nodes[i].is_held = false;
    return true;
}

static bool
probe_again(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->nodes[i].belief <= BELIEF_UNPROBED || is_promoting(c) || c->cut_loser != NOBODY ||
        !spend(&c->left.pauses)) {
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
may_force_on(const struct cluster *c, size_t i)
{
    return c->nodes[i].belief == BELIEF_UNPROMOTED && count(c, BELIEF_PROMOTED) == 0 &&
           !c->truth.is_still_open && c->cut_loser == NOBODY;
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
    if (!may_force_on(t->cluster, i) || !spend(&t->cluster->left.forces)) {
        return false;
    }
    accept_loss(t, i);
    return true;
}

/* A node that --force has given up cannot know that before it has met the other one. */
static bool
is_unaware(const struct cluster *c, size_t i)
{
    return (c->truth.given_up & 1U << i) != 0 &&
           (c->nodes[1 - i].attributes.end.timeline == 0 || c->cut_loser != NOBODY);
}

static bool
resume(struct trial *t, size_t i)
{
    const struct cluster *c = t->cluster;
    const bool sees_none_promoted = c->cut_loser != NOBODY || count(c, BELIEF_PROMOTED) == 0;

    if (c->nodes[i].belief != BELIEF_UNPROMOTED || !sees_none_promoted || is_unaware(c, i)) {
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

    for (const struct machine *m = c->nodes; m < c->nodes + c->n; m++) {
        has_other_copy |=
            m->attributes.advice == ADVICE_FORCE && !is_stray(record_numbered(m->disk.record));
    }
    return c->nodes[i].attributes.advice == ADVICE_FORCE &&
           !(has_other_copy && is_stray(record_numbered(c->nodes[i].disk.record)));
}

static bool
are_all_intact(const struct cluster *c)
{
    for (size_t i = 0; i < c->n; i++) {
        if (!is_intact(c, i) || c->nodes[i].is_restored) {
            return false;
        }
    }
    return true;
}

static bool
resume_as_advised(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].attributes.advice != ADVICE_RESUME || !resume(t, i)) {
        return false;
    }
    t->cluster->truth.violated |= are_all_intact(t->cluster) ? NODES_NEEDLESS_OPERATOR : 0;
    return true;
}

static bool
force_as_advised(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (!may_force_on(c, i) || !is_worth_forcing(c, i)) {
        return false;
    }
    c->truth.violated |= are_all_intact(c) ? NODES_NEEDLESS_FORCE : 0;
    accept_loss(t, i);
    return true;
}

static bool
may_discard_on(const struct cluster *c, size_t i)
{
    return is_idle(c) && c->nodes[c->truth.opened].belief == BELIEF_PROMOTED &&
           c->truth.opened != i;
}

/* The command has the instance stopped meanwhile. */
static void
copy_anew(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;
    struct machine *m = &c->nodes[i];

    if (!succeeds(t, i, clone_stop)) {
        believe(c, i, BELIEF_LOST);
        return;
    }
    m->disk = (struct disk){.is_replicated = c->n == 2};
    m->is_restored = false;
    m->is_banned = false;
    c->truth.given_up = 0;
    database_copy(c, i, c->truth.opened);
    believe(c, i, BELIEF_STOPPED);
    notify_stop(c, i);
}

/* A failed start advises it in its exit reason. */
static bool
discard_as_advised(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if ((c->nodes[i].attributes.advice != ADVICE_DISCARD && !c->nodes[i].is_banned) ||
        !may_discard_on(c, i)) {
        return false;
    }
    c->truth.violated |= is_intact(c, i) ? NODES_NEEDLESS_OPERATOR : 0;
    copy_anew(t, i);
    return true;
}

static bool
discard(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->n != 2 || !may_discard_on(c, i) || c->nodes[i].belief <= BELIEF_UNPROBED ||
        c->nodes[1 - i].run.server != SERVER_PRIMARY || !spend(&c->left.forces)) {
        return false;
    }
    copy_anew(t, i);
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
    if (count(c, BELIEF_OFF) + count(c, BELIEF_LEFT) + count(c, BELIEF_LOST) == c->n) {
        for (size_t k = 0; k < c->n; k++) {
            c->nodes[k].attributes = (struct attributes){};
        }
    }
}

static void
end_cut(struct cluster *c)
{
    c->cut_loser = NOBODY;
    c->cuts_databases = false;
    memset(c->beyond, 0, sizeof(c->beyond));
}

void
cluster_switch_off(struct cluster *c, size_t i)
{
    const bool had_instance = c->nodes[i].belief > BELIEF_STOPPED;

    database_fall_silent(c, i);
    database_crash(c, i, SERVER_DOWN);
    c->nodes[i].run = (struct running){.source = NOBODY};
    c->nodes[i].is_banned = false;
    leave(c, i, BELIEF_OFF);
    end_cut(c);
    if (had_instance) {
        notify_stop(c, i);
    }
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
    if (first != 0 || count(t->cluster, BELIEF_OFF) > t->cluster->n - 2 ||
        !spend(&t->cluster->left.outages)) {
        return false;
    }
    for (size_t i = 0; i < t->cluster->n; i++) {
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
    if (t->cluster->n == 2 || t->cluster->nodes[i].belief <= BELIEF_LOST ||
        !spend(&t->cluster->left.pauses)) {
        return false;
    }
    database_disconnect(t->cluster, i);
    leave(t->cluster, i, BELIEF_LOST);
    return true;
}

/* So does one of three nodes on which Pacemaker is restarted in maintenance mode. */
static bool
return_unfenced(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_LOST) {
        return false;
    }
    believe(t->cluster, i, BELIEF_UNPROBED);
    return true;
}

/* Both of two nodes keep their quorum, so their monitors go on, and so does what has begun. */
static bool
cut_corosync(struct trial *t, size_t loser)
{
    struct cluster *c = t->cluster;

    if (c->n != 2 || c->cut_loser != NOBODY || c->nodes[0].belief <= BELIEF_LOST ||
        c->nodes[1].belief <= BELIEF_LOST || !spend(&c->left.pauses)) {
        return false;
    }
    c->cut_loser = (uint8_t)loser;
    return true;
}

static bool
cut_network(struct trial *t, size_t loser)
{
    if (!cut_corosync(t, loser)) {
        return false;
    }
    t->cluster->cuts_databases = true;
    database_fall_silent(t->cluster, 0);
    database_fall_silent(t->cluster, 1);
    return true;
}

/* Where both sides have a value, pacemaker-attrd keeps that of the node itself. */
static bool
meet_again(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->cut_loser != i) {
        return false;
    }
    for (size_t k = 0; k < 2; k++) {
        struct attributes *a = &c->nodes[k].attributes;

        a->memory = a->memory.serial == 0 ? c->beyond[1 - k].memory : a->memory;
        a->score = a->score == SCORE_NONE ? c->beyond[1 - k].score : a->score;
    }
    end_cut(c);
    return true;
}

static bool
break_connection(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->n != 2 || !c->nodes[i].run.is_connected || !spend(&c->left.pauses)) {
        return false;
    }
    database_disconnect(c, i);
    return true;
}

/* Its database runs on, even after maintenance mode. */
static bool
end_pacemaker(struct trial *t, size_t i)
{
    struct cluster *c = t->cluster;

    if (c->n != 2 || !c->is_unmanaged || c->cut_loser != NOBODY ||
        c->nodes[i].belief <= BELIEF_LOST || !spend(&c->left.stops)) {
        return false;
    }
    leave(c, i, BELIEF_LEFT);
    return true;
}

/* See attributes_watch_daemon(). */
static bool
start_pacemaker(struct trial *t, size_t i)
{
    if (t->cluster->nodes[i].belief != BELIEF_LEFT) {
        return false;
    }
    DO(agent_on(t, i), forget_written);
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
    /* It cannot know which of its commits it had acknowledged alone. */
    c->truth.excused |= c->n == 2 && !c->nodes[i].disk.is_replicated ? 1U << i : 0;
    c->snapshots[i] = (struct disk){};
    if (c->left.restores == 0) {
        memset(c->snapshots, 0, sizeof(c->snapshots));
    }
    for (size_t k = 0; k < c->n; k++) {
        kept |= history_marks(c->nodes[k].disk.history);
    }
    /* Two nodes can tell in these cases that the original volume may have more. */
    if (c->n > 2 || (c->nodes[i].disk.is_replicated && !c->nodes[1 - i].is_restored)) {
        c->truth.acknowledged &= kept;
    }
    c->truth.is_closed_cleanly &= c->truth.opened != i;
    c->truth.n_restores++;
    c->truth.alone[i] = 0;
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
    {"notices that its standby is gone", drop_dead_link, EVENT_USUAL, OVERLAPS_ALL},
    {"starts Pacemaker again", start_pacemaker, EVENT_USUAL, OVERLAPS_NONE},
    {"goes on with its vouching", vouch_on, EVENT_BESIDE, OVERLAPS_ALL},
    {"takes one step of its vouching", vouch_a_little, EVENT_BESIDE, OVERLAPS_ALL},
    {"lets its commits wait in vain", wait_in_vain, EVENT_ADVISED, OVERLAPS_NONE},
    {"may be started again", let_go, EVENT_USUAL, OVERLAPS_NONE},
    {"boots", boot, EVENT_USUAL, OVERLAPS_NONE},
    {"discard, as advised", discard_as_advised, EVENT_ADVISED, OVERLAPS_NONE},
    {"resume, as advised", resume_as_advised, EVENT_ADVISED, OVERLAPS_NONE},
    {"resume --force, as advised", force_as_advised, EVENT_ADVISED, OVERLAPS_NONE},
    {"is chosen by a late score", choose_any, EVENT_DISORDER, OVERLAPS_NONE},
    {"is no longer chosen", choose_again, EVENT_DISORDER, OVERLAPS_NONE},
    {"resume", resume, EVENT_DISORDER, OVERLAPS_NONE},
    {"returns without being fenced", return_unfenced, EVENT_DISORDER, OVERLAPS_NONE},
    {"meets the other node before it is fenced", meet_again, EVENT_DISORDER, OVERLAPS_ALL},
    {"writes a commit", commit, EVENT_OTHER, OVERLAPS_ALL},
    {"is demoted for a move", move, EVENT_OTHER, OVERLAPS_NONE},
    {"is to be restarted", restart, EVENT_OTHER, OVERLAPS_NONE},
    {"is to stay stopped", hold, EVENT_OTHER, OVERLAPS_NONE},
    {"ends Pacemaker", end_pacemaker, EVENT_OTHER, OVERLAPS_OTHER_NODES},
    {"is to be probed again", probe_again, EVENT_OTHER, OVERLAPS_NONE},
    {"begins maintenance mode", begin_maintenance, EVENT_OTHER, OVERLAPS_NONE},
    {"resume --force", force, EVENT_OTHER, OVERLAPS_NONE},
    {"discard", discard, EVENT_OTHER, OVERLAPS_NONE},
    {"is stopped by hand", stop_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is started by hand", start_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is promoted by hand", promote_by_hand, EVENT_OTHER, OVERLAPS_ALL},
    {"is restarted by hand as a standby", restart_as_standby, EVENT_OTHER, OVERLAPS_ALL},
    {"loses its power", lose_power, EVENT_OTHER, OVERLAPS_OTHER_NODES},
    {"and all others lose their power", lose_all_power, EVENT_OTHER, OVERLAPS_NONE},
    {"crashes", crash, EVENT_OTHER, OVERLAPS_ALL},
    {"is cut off", cut_off, EVENT_OTHER, OVERLAPS_OTHER_NODES},
    {"loses Corosync's link, and will lose the fencing", cut_corosync, EVENT_OTHER, OVERLAPS_ALL},
    {"loses the network, and will lose the fencing", cut_network, EVENT_OTHER, OVERLAPS_ALL},
    {"loses its connection", break_connection, EVENT_OTHER, OVERLAPS_ALL},
    {"gets a snapshot", take_snapshot, EVENT_OTHER, OVERLAPS_NONE},
    {"is restored", restore, EVENT_OTHER, OVERLAPS_NONE},
    {},
};
